"""Translate the methods and statements that change a list, set, dict or dataclass in place."""

from __future__ import annotations

import ast
from collections import defaultdict
from functools import partial

from ....spec.lang.diagnostics import Diagnostic
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.walk import subexpressions
from ..analysis.local_uses import METHODS
from ..analysis.stand_ins import refuse_inexact_equality
from ..builders import (
    fresh_variable,
    make_assertion,
    make_generator,
    make_int_literal,
    make_let_expression,
    make_reversed_sequence,
)
from ..coercion import cast_with_type_test, make_filter_to_element_sort, unwrap_optional
from ..context import MethodContext
from ..dict_encoding import (
    is_dict_of_values,
    make_dict_lookup,
    make_dict_with_entry,
    make_dict_without_key,
    make_has_key_test,
    underlying_map,
)
from ..dispatch import (
    ITERATORS,
    register_statement,
    translate_expression,
    translate_immutable_value,
)
from ..places import (
    ELEMENT,
    count_reads_of_root,
    lower_in_place_change,
    replace_record_field,
    replace_sequence_element,
    save_in_temporary,
    save_keys_of_place,
    split_place_into_root_and_path,
)
from ..python_sorts import (
    CounterSort,
    DequeSort,
    DictSort,
    ListSort,
    MutableRecordSort,
    MutableSetSort,
    UnorderedListSort,
    is_mutable,
    mutable_part_sorts,
    reinterpret_as_sort,
)
from ..scope import Scope
from ..strict_evaluation import make_type_test_evaluate_operand
from .builtins import translate_as_set
from .collections import (
    make_signed_index,
    translate_index,
    translate_map_key,
    translate_slice_bounds,
)
from .dicts import translate_dict_get, translate_key_membership, write_dict_of_pairs
from .lists import translate_count_or_index, translate_ordered_iterable
from .only_best import make_only_value
from .ordering import build_insertion_sort

__all__ = [
    "translate_in_place_operator",
    "translate_item_or_attribute_assignment",
    "translate_mutating_call",
]

Effect = tuple[list[n.Stmt], n.Expr | None]
"""The statements of a call, and its value."""


def translate_mutating_call(
    m: MethodContext, of: n.Expr, func: ast.Attribute, node: ast.Call, scope: Scope
) -> Effect | None:
    """Translate the call of a method that changes ``of``, or return None if it is not one."""
    sort = of.sort
    if isinstance(sort, MutableSetSort) and func.attr == "pop" and m.refuses_ties:
        m.expect_arguments(node, 0, "pop")
        change = _MutationBuilder(m, of, func.value, scope)
        first, x = change.evaluate_into_local(make_only_value(m, of, node, scope), "removed")
        return [first, *change.assign_new_value(n.WithoutElement(of, x, sort, span=change.at))], x
    if func.attr not in next((x for kind, x in METHODS.items() if type(sort) is kind), ()):
        return None
    if isinstance(sort, DictSort) and sort.is_map:
        return None
    change = _MutationBuilder(m, of, func.value, scope)
    if func.attr == "clear":
        m.expect_arguments(node, 0, "clear")
        empty = (n.Seq if isinstance(sort, ListSort) else n.SetOf)((), sort, span=change.at)
        return change.assign_new_value(
            make_let_expression(scope, of, lambda _: empty), replaces=ELEMENT
        ), None
    if isinstance(sort, ListSort):
        return _translate_list_mutation(change, sort, func.attr, node)
    if isinstance(sort, DictSort):
        return _translate_dict_mutation(change, sort, func.attr, node)
    assert isinstance(sort, ir.SetSort)
    (argument,) = m.expect_arguments(node, 1, func.attr)
    return _translate_set_mutation(change, sort, func.attr, argument), None


class _MutationBuilder:
    """The change of the object ``of``, which ``node`` denotes."""

    def __init__(self, m: MethodContext, of: n.Expr, node: ast.expr, scope: Scope) -> None:
        self.m, self.of, self.node, self.scope, self.at = m, of, node, scope, m.span(node)

    def assign_new_value(
        self, new: n.Expr, *stored: n.Expr, replaces: str | None = None
    ) -> list[n.Stmt]:
        m, scope = self.m, self.scope
        return [
            lower_in_place_change(
                m, self.of, new, scope, self.node, stored=stored, replaces=replaces
            )
        ]

    def translate_stored_value(self, node: ast.expr, sort: ir.Sort) -> n.Expr:
        return translate_immutable_value(self.m, node, self.scope, sort)

    def evaluate_into_local(self, e: n.Expr, name: str) -> tuple[n.Stmt, n.Var]:
        """Return a statement that evaluates ``e`` now, and the local that holds its value."""
        x = fresh_variable(self.scope, name, e.sort, e.span)
        return n.Let(x.name, e, span=e.span), x

    def refuse_iterator_over_mutated_object(self, items: n.Expr, node: ast.expr) -> list[n.Stmt]:
        """Refuse an iterator that could see the change which consumes it. The statements read its
        locals again after the change, so that :mod:`..analysis.shared_mutation` checks them."""
        m, d, scope = self.m, self.m.declared, self.scope
        called = m.resolve_object(node.func, scope) if isinstance(node, ast.Call) else None
        if not isinstance(node, ast.GeneratorExp) and id(called) not in ITERATORS:
            return []
        root, parts = split_place_into_root_and_path(d, self.of)[0], list(subexpressions(items))
        sets = _sets_read_during_iteration(items) if isinstance(node, ast.GeneratorExp) else []
        if count_reads_of_root(d, root, items) or root in sets:
            advice = "write a `for` loop, or `list(...)` around it if it must not see the change"
            raise m.unsupported_error(node, "an iterator that reads what it changes", advice)
        bound = {g.name for x in parts if isinstance(x, n.Fold) for g in x.generators}
        bound |= {x.name for x in parts if isinstance(x, n.LetIn)}
        parts += (x for x in sets if x.sort == self.of.sort)
        free = {x.name: x for x in parts if isinstance(x, n.Var) and x.name not in bound}
        return [
            self.evaluate_into_local(x, "read")[0]
            for x in free.values()
            if mutable_part_sorts(x.sort)
        ]

    def make_spliced_list(self, low: n.Expr, high: n.Expr, *middle: n.Expr) -> n.Expr:
        """Build the list with the part from ``low`` to ``high`` replaced by these sequences."""
        of, at = self.of, self.at
        result: n.Expr = n.Slice(of, None, low, of.sort, span=at)
        for part in (*middle, n.Slice(of, high, None, of.sort, span=at)):
            result = n.Concat(result, part, of.sort, span=at)
        return result

    def translate_removal_at_index(self, index: n.Expr) -> Effect:
        assert isinstance(self.of.sort, ListSort)
        first, x = self.evaluate_into_local(
            n.SeqItem(self.of, index, self.of.sort.of, span=self.at), "removed"
        )
        rest = self.make_spliced_list(
            index, n.Add(index, make_int_literal(1, self.at), span=self.at)
        )
        return [first, *self.assign_new_value(rest, replaces=ELEMENT)], x

    def translate_signed_index(self, node: ast.expr) -> n.Expr:
        """Translate an index that counts from the end if it is negative."""
        i = self.translate_stored_value(node, ir.INT)
        if isinstance(i, n.Literal) and int(i.value or 0) >= 0:
            return i
        return make_signed_index(self.of, i)


def _sets_read_during_iteration(items: n.Expr) -> list[n.Expr]:
    """Return the variables and fields that a generator may read as a ``set`` after its first
    iterable. As the operand of an operator, a ``set`` has the sort of a frozenset."""
    if not isinstance(items, n.Fold) or items.op is not n.FoldOp.SET:
        return []
    first = {id(x) for x in subexpressions(items.generators[0].domain)}
    return [
        reinterpret_as_sort(x, MutableSetSort(x.sort.of))
        for x in subexpressions(items)
        if isinstance(x, n.Var | n.Field) and isinstance(x.sort, ir.SetSort) and id(x) not in first
    ]


def _translate_list_mutation(
    c: _MutationBuilder, sort: ListSort, name: str, node: ast.Call
) -> Effect:
    m, of, at = c.m, c.of, c.at
    match name:
        case "append":
            x = c.translate_stored_value(m.expect_arguments(node, 1, name)[0], sort.of)
            return c.assign_new_value(
                n.Concat(of, n.Seq((x,), sort, span=at), sort, span=at), x
            ), None
        case "extend":
            return _translate_list_extend(c, sort, m.expect_arguments(node, 1, name)[0]), None
        case "insert":
            where, what = m.expect_arguments(node, 2, name)
            i, x = (
                n.Max(c.translate_signed_index(where), make_int_literal(0, at), ir.INT, span=at),
                c.translate_stored_value(what, sort.of),
            )
            return c.assign_new_value(
                c.make_spliced_list(i, i, n.Seq((x,), sort, span=at)), x, replaces=ELEMENT
            ), None
        case "pop" if not node.args and not node.keywords:
            return c.translate_removal_at_index(
                n.Sub(n.Size(of, span=at), make_int_literal(1, at), span=at)
            )
        case "appendleft":
            x = c.translate_stored_value(m.expect_arguments(node, 1, name)[0], sort.of)
            longer = n.Concat(n.Seq((x,), sort, span=at), of, sort, span=at)
            return c.assign_new_value(longer, x, replaces=ELEMENT), None
        case "pop" | "popleft" if isinstance(sort, DequeSort):
            m.expect_arguments(node, 0, name)
            return c.translate_removal_at_index(make_int_literal(0, at))
        case "pop":
            return c.translate_removal_at_index(
                c.translate_signed_index(m.expect_arguments(node, 1, name)[0])
            )
        case "remove":
            first, i_ = c.evaluate_into_local(
                translate_count_or_index(m, of, name, node, c.scope), "index"
            )
            return [first, *c.translate_removal_at_index(i_)[0]], None
        case "reverse":
            m.expect_arguments(node, 0, name)
            return c.assign_new_value(make_reversed_sequence(of, c.scope), replaces=ELEMENT), None
        case _:
            if node.args or any(
                k.arg == "key" for k in node.keywords
            ):  # it would see an empty list
                advice = (
                    f"write `{ast.unparse(c.node)}[:] = sorted({ast.unparse(c.node)}, key=...)`"
                )
                raise m.unsupported_error(node, "sort() with a key", advice)
            return c.assign_new_value(
                build_insertion_sort(m, c.node, node, c.scope), replaces=ELEMENT
            ), None


def _translate_list_extend(c: _MutationBuilder, sort: ListSort, node: ast.expr) -> list[n.Stmt]:
    more = c.m.coerce(
        translate_ordered_iterable(c.m, node, c.scope, sort.of), ListSort(sort.of), node
    )
    return c.assign_new_value(
        n.Concat(c.of, more, sort, span=c.at), more
    ) + c.refuse_iterator_over_mutated_object(more, node)


def _translate_set_mutation(
    c: _MutationBuilder, sort: ir.SetSort, name: str, argument: ast.expr
) -> list[n.Stmt]:
    m, of, at, frozen = c.m, c.of, c.at, ir.SetSort(sort.of)
    if name == "add":
        x = c.translate_stored_value(argument, sort.of)
        refuse_inexact_equality(m, sort.of, sort.of, argument)
        return c.assign_new_value(n.WithElement(of, x, sort, span=at), x)
    if name in ("discard", "remove"):
        given = translate_immutable_value(m, argument, c.scope)
        taken = cast_with_type_test(given, sort.of) if name == "discard" else None
        fits, x = taken or (None, m.coerce(given, sort.of, argument))
        m.refuse_unhashable_lookup(given.sort, argument)
        removal = c.assign_new_value(n.WithoutElement(of, x, sort, span=at))
        if name == "remove":
            return [make_assertion(c.scope, n.In(x, of, span=at), at), *removal]
        if fits is None:
            return removal
        test = make_let_expression(
            c.scope, of, lambda _: make_type_test_evaluate_operand(given, fits)
        )
        return [n.Branch(test, tuple(removal), (), span=at)]
    others = translate_as_set(m, argument, c.scope, None)
    after = c.refuse_iterator_over_mutated_object(others, argument)
    if isinstance(argument, ast.GeneratorExp) and name == "intersection_update":
        advice = "write a set, `{... for ...}`: Python may stop the generator early"
        raise m.unsupported_error(argument, f"a generator in {name}()", advice)
    if name == "update":
        others = m.coerce(others, frozen, argument)
        return c.assign_new_value(n.UnionOf(of, others, sort, span=at), others) + after
    if not ir.is_subsort(others.sort, frozen):
        others = make_filter_to_element_sort(others, frozen) or others
    others = m.coerce(others, frozen, argument)
    return (
        c.assign_new_value(
            (n.SetMinus if name == "difference_update" else n.Intersect)(of, others, sort, span=at)
        )
        + after
    )


def _translate_dict_mutation(
    c: _MutationBuilder, sort: DictSort, name: str, node: ast.Call
) -> Effect:
    m, of, at, scope = c.m, c.of, c.at, c.scope
    if name == "update":
        (argument,) = m.expect_arguments(node, 1, name)
        is_dict = type(sort) is not DictSort or isinstance(argument, ast.Dict | ast.DictComp)
        written = None if is_dict else write_dict_of_pairs(m, argument, argument, scope)
        more = c.translate_stored_value(written or argument, sort)
        first, new = c.evaluate_into_local(more, "more")
        pair = fresh_variable(scope, "entry", sort.pair_sort, at)
        replaced = make_has_key_test(m, new, n.TupleItem(pair, 0, sort.key, span=at), scope, at)
        kept = n.Fold(
            n.FoldOp.SET, pair, (make_generator(pair, of, n.Not(replaced, span=at)),), sort, span=at
        )
        return [
            first,
            *c.assign_new_value(n.UnionOf(kept, new, sort, span=at), new, replaces=ELEMENT),
            *(c.refuse_iterator_over_mutated_object(more, argument) if written else ()),
        ], None
    given = m.expect_arguments(node, 1 if name == "pop" and len(node.args) < 2 else 2, name)
    if name == "pop" and len(given) == 2:
        first, x = c.evaluate_into_local(translate_dict_get(m, of, node, scope), "removed")
        there, key = translate_key_membership(
            m, of, translate_immutable_value(m, given[0], scope), scope, node
        )
        removal = c.assign_new_value(make_dict_without_key(of, key, scope, at), replaces=ELEMENT)
        return [first, n.Branch(there, tuple(removal), (), span=at)], x
    key = translate_map_key(m, given[0], sort, scope)
    if name == "pop":
        return _translate_key_removal(c, key)
    statements: list[n.Stmt] = []
    key, value = (
        save_in_temporary(m, key, scope, statements),
        c.translate_stored_value(given[1], sort.value),
    )
    total = underlying_map(m.declared, of) or of
    entry = make_dict_lookup(m, save_keys_of_place(m, of, scope, statements), key, scope, at)
    added = c.assign_new_value(make_dict_with_entry(total, key, value, scope, at), value)
    there = make_let_expression(scope, value, lambda _: make_has_key_test(m, of, key, scope, at))
    return [*statements, n.Branch(there, (), tuple(added), span=at)], entry


def _translate_key_removal(c: _MutationBuilder, key: n.Expr) -> Effect:
    first, x = c.evaluate_into_local(make_dict_lookup(c.m, c.of, key, c.scope, c.at), "removed")
    return [
        first,
        *c.assign_new_value(make_dict_without_key(c.of, key, c.scope, c.at), replaces=ELEMENT),
    ], x


# --------------------------------------------------------------------------------- statements
def translate_in_place_operator(
    m: MethodContext, node: ast.AugAssign, scope: Scope
) -> list[n.Stmt] | None:
    """Translate ``+=`` of a list, and ``|=``, ``&=`` and ``-=`` of a set, which keep the object.
    Return None for an immutable target."""
    of = unwrap_optional(translate_expression(m, node.target, scope), passed_on=True)
    if not is_mutable(of.sort) and not isinstance(of.sort, UnorderedListSort):
        return None
    advice = "use += on a list, and |=, &= or -= with a set on a set"
    is_update = is_dict_of_values(of.sort) and isinstance(node.op, ast.BitOr)
    if not (is_update or isinstance(of.sort, ListSort | MutableSetSort)):
        value = ast.copy_location(ast.BinOp(node.target, node.op, node.value), node)
        translate_expression(m, value, scope)  # its error has the better advice
        raise m.unsupported_error(node, f"this operator on {of.sort}", advice)
    if not isinstance(node.target, ast.Name) and not m.is_self(
        getattr(node.target, "value", node.target), scope
    ):
        holder = of.of if isinstance(of, n.Unwrap) else of  # Python assigns the result too
        owner = getattr(holder, "of", holder).sort
        if not isinstance(holder, n.Call) and not isinstance(
            owner, ListSort | ir.MapSort | MutableRecordSort
        ):
            advice = "call its method instead, such as `.extend(...)` or `.update(...)`"
            raise m.make_error(
                Diagnostic.READ_ONLY, node.target, target=ast.unparse(node.target), advice=advice
            )
    if isinstance(node.target, ast.Attribute) and not isinstance(
        of.of if isinstance(of, n.Unwrap) else of, n.Field | n.Attr
    ):
        raise m.make_error(Diagnostic.ASSIGN_TARGET, node.target)  # a property
    change = _MutationBuilder(m, of, node.target, scope)
    if isinstance(of.sort, DictSort):
        call = ast.copy_location(ast.Call(node.target, [node.value], []), node)
        return _translate_dict_mutation(change, of.sort, "update", call)[0]
    if isinstance(of.sort, ListSort) and isinstance(node.op, ast.Add):
        return _translate_list_extend(change, of.sort, node.value)
    names: dict[type, str] = {
        ast.BitOr: "update",
        ast.Sub: "difference_update",
        ast.BitAnd: "intersection_update",
    }
    name = names.get(type(node.op))
    other = translate_expression(m, node.value, scope)
    is_set = type(other.sort) in (ir.SetSort, MutableSetSort) and not m.mutable_field_kind(other)
    if isinstance(of.sort, MutableSetSort) and name is not None and is_set:
        return _translate_set_mutation(change, of.sort, name, node.value)
    raise m.unsupported_error(node, f"this operator on {of.sort} and {m.show_type(other)}", advice)


def translate_item_or_attribute_assignment(
    m: MethodContext, target: ast.Attribute | ast.Subscript, value: ast.expr, scope: Scope
) -> list[n.Stmt] | None:
    """Translate an assignment to a part of a mutable object; return None for an immutable one."""
    of = unwrap_optional(translate_expression(m, target.value, scope), passed_on=True)
    c, sort = _MutationBuilder(m, of, target.value, scope), of.sort
    at = m.span(target)
    if isinstance(target, ast.Attribute):
        if not isinstance(sort, MutableRecordSort) or (wanted := sort.field(target.attr)) is None:
            return None
        x = c.translate_stored_value(_as_plain_dict(m, sort, target, value, scope), wanted)
        new = replace_record_field(of, target.attr, x, at)
        if len(sort.fields) == 1:  # the object is still evaluated
            new = make_let_expression(scope, of, lambda _: new)
        return c.assign_new_value(new, x, replaces=target.attr)
    if isinstance(sort, DictSort | ir.MapSort) and not isinstance(target.slice, ast.Slice):
        key, x = (
            translate_map_key(m, target.slice, sort, scope),
            c.translate_stored_value(value, sort.value),
        )
        refuse_inexact_equality(m, sort.key, sort.key, target.slice)
        new = make_dict_with_entry(underlying_map(m.declared, of) or of, key, x, scope, at)
        if isinstance(sort, DictSort) and sort.is_map:  # a Map gains no keys
            new = make_let_expression(scope, make_dict_lookup(m, of, key, scope, at), lambda _: new)
        return c.assign_new_value(new, key, x, replaces=ELEMENT)
    if not isinstance(sort, ListSort):
        return None
    if isinstance(target.slice, ast.Slice):
        more = m.coerce(translate_ordered_iterable(m, value, scope, sort.of), sort, value)
        return c.assign_new_value(
            c.make_spliced_list(*_translate_slice_range(c, target), more), more, replaces=ELEMENT
        )
    index, x = translate_index(m, of, target.slice, scope), c.translate_stored_value(value, sort.of)
    new = make_let_expression(
        scope,
        n.SeqItem(of, index, sort.of, span=at),
        lambda _: replace_sequence_element(of, index, x, at),
    )
    return c.assign_new_value(new, x, replaces=ELEMENT)


def _as_plain_dict(
    m: MethodContext, record: ir.Sort, target: ast.Attribute, value: ast.expr, scope: Scope
) -> ast.expr:
    """Return the value for a field. One that is a defaultdict must stay one, with its factory."""
    known = m.declared.annotations
    fields = known.default_dicts.get(known.python_class_of_sort(record) or object, {})
    if (factory := fields.get(target.attr)) is None:
        return value
    if isinstance(value, ast.Call) and not value.keywords:
        if [m.resolve_object(x, scope) for x in (value.func, *value.args)] == [
            defaultdict,
            factory,
        ]:
            return ast.copy_location(ast.Dict([], []), value)
    advice = f"assign `defaultdict({factory.__name__})`, and then call `.update(...)`"
    raise m.unsupported_error(value, "this value for a defaultdict", advice)


def _translate_slice_range(c: _MutationBuilder, node: ast.Subscript) -> tuple[n.Expr, n.Expr]:
    """Return where the part of a list that a slice selects begins and ends."""
    low, high = translate_slice_bounds(c.m, c.of, node, c.scope)
    low = low or make_int_literal(0, c.at)
    if high is None:
        return low, n.Size(c.of, span=c.at)
    checked = n.Slice(c.of, None, high, c.of.sort, span=c.at)  # an error if it is negative
    return low, n.Max(low, n.Size(checked, span=c.at), ir.INT, span=c.at)


@register_statement(ast.Delete)
def translate_del(m: MethodContext, node: ast.Delete, scope: Scope) -> list[n.Stmt]:
    result: list[n.Stmt] = []
    for target in node.targets:
        if not isinstance(target, ast.Subscript):
            raise m.make_error(Diagnostic.STATEMENT, target, statement="del")
        of = unwrap_optional(translate_expression(m, target.value, scope), passed_on=True)
        c, is_slice = (
            _MutationBuilder(m, of, target.value, scope),
            isinstance(target.slice, ast.Slice),
        )
        if isinstance(of.sort, ListSort) and is_slice:
            result += c.assign_new_value(
                c.make_spliced_list(*_translate_slice_range(c, target)), replaces=ELEMENT
            )
        elif isinstance(of.sort, ListSort):
            result += c.translate_removal_at_index(translate_index(m, of, target.slice, scope))[0]
        elif isinstance(of.sort, CounterSort) and not is_slice:  # the key may be missing
            key = translate_map_key(m, target.slice, of.sort, scope)
            rest = make_let_expression(
                scope, key, partial(make_dict_without_key, of, scope=scope, at=c.at)
            )
            result += c.assign_new_value(rest, replaces=ELEMENT)
        elif type(of.sort) is DictSort and not of.sort.is_map and not is_slice:
            result += _translate_key_removal(c, translate_map_key(m, target.slice, of.sort, scope))[
                0
            ]
        else:
            raise m.make_error(Diagnostic.STATEMENT, target, statement="del")
    return result
