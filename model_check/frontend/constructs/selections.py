"""Translate ``product(xs, repeat=k)`` and ``combinations(xs, k)`` for any ``k``.

Both become sets, so their reader may not depend on their order. A combination is itself a list in
no defined order.
"""

from __future__ import annotations

import ast
import itertools

from ....spec.lang.diagnostics import Diagnostic
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import (
    fresh_variable,
    make_assertion,
    make_generator,
    make_int_literal,
    make_let_expression,
    make_tuple,
)
from ..coercion import has_unknown_element_sort
from ..context import MethodContext
from ..dispatch import Keep, TranslatedIterable, register_iterator_function, translate_expression
from ..python_sorts import UnorderedListSort, mutable_part_sorts, reinterpret_as_sort
from ..scope import Scope
from .builtins import translate_as_set
from .collections import translate_iteration_source
from .lists import translate_iterable_to_list, translate_pairs_of_sequence
from .set_functions import build_sequences, build_subsets


def _translate_size(m: MethodContext, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate a number for which Python raises an error if it is negative."""
    at = m.span(node)

    def checked(k: n.Expr) -> n.Expr:
        check = make_assertion(scope, n.Le(make_int_literal(0, at), k, span=at), at)
        return n.LetIn(check.name, check.value, k, ir.INT, span=at)

    return make_let_expression(scope, translate_expression(m, node, scope, ir.INT), checked)


@register_iterator_function(itertools.product)
def translate_product(
    m: MethodContext, node: ast.Call, scope: Scope, keep: Keep
) -> TranslatedIterable:
    """Translate the product that the normal form has left, of values that are all different."""
    match node:
        case ast.Call(_, [of], [ast.keyword("repeat", size)]) if (
            m.method in m.declared.annotations.normal_forms
        ):
            found = translate_iteration_source(m, of, scope)
        case _:
            raise m.make_error(Diagnostic.FOREIGN_CALL, node, name=ast.unparse(node.func))
    is_set = isinstance(found.domain.sort, ir.SetSort) or isinstance(found.domain, n.Range)
    is_plain = found.element(x := n.Var("x", found.sort)) is x
    is_written = isinstance(found.domain, n.Seq) and _are_different_literals(found.domain.items)
    if not (found.keys_of or (is_plain and (is_set or is_written))):
        raise m.unsupported_error(of, "a product of values that may repeat", "give it a set")
    values = translate_as_set(m, of, scope, None)
    assert isinstance(values.sort, ir.SetSort)
    sort = ir.SeqSort(values.sort.of)
    return TranslatedIterable(
        build_sequences(m, node, values, sort, _translate_size(m, size, scope)), sort
    )


def _are_different_literals(items: tuple[n.Expr, ...]) -> bool:
    return 0 < len({x.value for x in items if isinstance(x, n.Literal)}) == len(items)


@register_iterator_function(itertools.combinations)
def translate_combinations(
    m: MethodContext, node: ast.Call, scope: Scope, keep: Keep
) -> TranslatedIterable:
    """Translate the combinations of an iterable. For pairs, see also :mod:`.pair_quantifiers`."""
    (source, size), at = m.expect_arguments(node, 2, "combinations"), m.span(node)
    if isinstance(size, ast.Constant) and size.value == 2 and type(size.value) is int:
        return translate_pairs_of_sequence(m, node, scope)
    rows = translate_iterable_to_list(m, source, scope, None)
    assert isinstance(rows.sort, UnorderedListSort | ir.SeqSort)
    if mutable_part_sorts(of := rows.sort.of) or has_unknown_element_sort(of):
        raise m.unsupported_error(source, "combinations of these values", "combine their indices")
    if isinstance(rows.sort, ir.SeqSort):
        i = fresh_variable(scope, "i", ir.INT, at)
        indices = n.Range(
            make_int_literal(0, at), n.Size(rows, span=at), ir.SeqSort(ir.INT), span=at
        )
        row = make_tuple(i, n.SeqItem(rows, i, of, span=at))
        each = (make_generator(i, indices),)
        rows = n.Fold(n.FoldOp.SET, row, each, UnorderedListSort(of, row.sort), span=at)
    listed = m.declared.annotations.note_python_sort_used(rows.sort)
    assert isinstance(listed, UnorderedListSort)
    part = fresh_variable(scope, "part", ir.SetSort(listed.row), at)
    every = build_subsets(m, node, reinterpret_as_sort(rows, part.sort), listed.row)

    def of_size(k: n.Expr) -> n.Expr:
        fitting = make_generator(part, every, n.Eq(n.Size(part, span=at), k, span=at))
        return n.Fold(n.FoldOp.SET, part, (fitting,), every.sort, span=at)

    domain = make_let_expression(scope, _translate_size(m, size, scope), of_size)
    return TranslatedIterable(domain, part.sort, lambda x: reinterpret_as_sort(x, listed))
