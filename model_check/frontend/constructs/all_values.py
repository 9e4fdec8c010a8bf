"""Translate ``all_values(Type)`` to set comprehensions over the values of the type's parts."""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import fields
from functools import reduce
from types import NoneType, UnionType
from typing import Any, Union, cast, get_args, get_origin

from ....spec.lang.choices import is_sequence_type, listed_values, unbounded_type_error
from ....spec.lang.model import is_class
from ....spec.lang.source import written_hints_of
from ....spec.lang.stored_types import adopt_record_class
from ....spec.lang.values import Sort
from ...ir import nodes as n
from ...ir import sorts as ir
from ..builders import make_int_literal
from ..context import MethodContext
from ..dispatch import translate_expression
from ..scope import Scope
from ..strict_evaluation import force_evaluation
from .builtins import translate_as_set
from .set_functions import build_sequences, build_subsets

__all__ = ["translate_all_values"]


def translate_all_values(m: MethodContext, node: ast.Call, scope: Scope) -> n.Expr:
    given = {k.arg: k.value for k in node.keywords}
    kind = _resolve_record_class_or_union(m, node.args[0], scope) if len(node.args) == 1 else None
    if kind is None or not given.keys() <= {"ints", "max_length"}:
        advice = "give it record classes, as in `all_values(Vote | Append, ints=range(3))`"
        raise m.unsupported_error(node, "this call of all_values()", advice)
    bounds: dict[str | None, n.Expr] = {}
    for name, written in given.items():
        if name == "ints":
            bound = m.coerce(translate_as_set(m, written, scope, None), ir.SetSort(ir.INT), written)
        else:
            bound = translate_expression(m, written, scope, ir.INT)
        bounds[name] = bound
    builder = _AllValuesBuilder(m, node, scope, bounds.get("ints"), bounds.get("max_length"))
    m.require_hashable(builder.sort_of_annotation(kind), node)
    result = builder.make_set_of_all_values(kind)
    for bound in reversed(bounds.values()):  # Python evaluates one that the type does not need too
        result = force_evaluation(bound, result)
    return result


def _resolve_record_class_or_union(m: MethodContext, node: ast.expr, scope: Scope) -> Any:
    """Return the record class or sort, or the union of them, that an expression names; or None."""
    if isinstance(node, ast.BinOp) and isinstance(node.op, ast.BitOr):
        left, right = (_resolve_record_class_or_union(m, x, scope) for x in (node.left, node.right))
        return None if left is None or right is None else left | right
    found = m.resolve_object(node, scope)
    classes = get_args(found) if get_origin(found) in (Union, UnionType) else (found,)
    return found if all(adopt_record_class(x) or is_class(x, Sort) for x in classes) else None


class _AllValuesBuilder:
    """Builds the set of all values of each type, within the bounds of one call."""

    def __init__(
        self,
        m: MethodContext,
        node: ast.Call,
        scope: Scope,
        ints: n.Expr | None,
        max_length: n.Expr | None,
    ) -> None:
        self.m, self.node, self.scope, self.at = m, node, scope, m.span(node)
        self.ints, self.max_length = ints, max_length

    def sort_of_annotation(self, kind: Any) -> ir.Sort:
        if (known := self.m.declared.annotations).is_extended(kind):  # only the class itself
            return known.translate_record_class(kind, self.m.error_factory(self.node))
        return self.m.declared.annotations.translate_value_type(
            kind, self.m.error_factory(self.node)
        )

    def make_set_of_all_values(self, kind: Any) -> n.Expr:
        sort, origin, parts, at = (
            self.sort_of_annotation(kind),
            get_origin(kind),
            get_args(kind),
            self.at,
        )
        if (listed := listed_values(kind)) is not None:
            literals = (ast.copy_location(ast.Constant(x), self.node) for x in listed)
            items = tuple(translate_expression(self.m, x, self.scope, sort) for x in literals)
            return n.SetOf(items, ir.SetSort(sort), span=at)
        if kind is int and self.ints is not None:
            return self.ints
        if origin in (Union, UnionType):
            sets = (self.values_of_union_member(part, sort) for part in parts)
            return reduce(lambda a, b: n.UnionOf(a, b, ir.SetSort(sort), span=at), sets)
        if kind is not str and isinstance(sort, ir.ElementSort | ir.SubsetSort | ir.EnumSort):
            return n.WholeSort(sort, ir.SetSort(sort), span=at)
        if origin is frozenset:
            return build_subsets(
                self.m,
                self.node,
                self.make_set_of_all_values(parts[0]),
                self.sort_of_annotation(parts[0]),
            )
        if is_sequence_type(kind) and isinstance(sort, ir.SeqSort) and self.max_length is not None:
            return self.make_sequences_up_to_length(parts[0], sort, self.max_length)
        if isinstance(sort, ir.TupleSort):
            return self.make_cartesian_product(
                parts, sort, lambda items: n.Tuple(items, sort, span=at)
            )
        if isinstance(sort, ir.RecordSort):
            hints = tuple(written_hints_of(kind)[f.name] for f in fields(cast("Any", kind)))
            return self.make_cartesian_product(
                hints, sort, lambda items: n.Record(sort, items, span=at)
            )
        raise unbounded_type_error(kind, at)

    def values_of_union_member(self, part: Any, sort: ir.Sort) -> n.Expr:
        """Build the values of one member of a union, as values of the union's sort."""
        if part is NoneType:
            return n.SetOf((n.Literal(None, sort, span=self.at),), ir.SetSort(sort), span=self.at)
        return self.make_cartesian_product(
            (part,), sort, lambda items: self.m.coerce(items[0], sort, self.node)
        )

    def make_cartesian_product(
        self, kinds: tuple[Any, ...], sort: ir.Sort, make: Callable[[tuple[n.Expr, ...]], n.Expr]
    ) -> n.Expr:
        """Build the set of what ``make`` returns for one value of each of these types."""
        loops = [
            self.fresh_generator(self.sort_of_annotation(kind), self.make_set_of_all_values(kind))
            for kind in kinds
        ]
        item = make(tuple(x for x, _ in loops))
        if not loops:
            return n.SetOf((item,), ir.SetSort(sort), span=self.at)
        return n.Fold(
            n.FoldOp.SET, item, tuple(g for _, g in loops), ir.SetSort(sort), span=self.at
        )

    def make_sequences_up_to_length(self, of: Any, sort: ir.SeqSort, max_length: n.Expr) -> n.Expr:
        at = self.at
        end = n.Add(max_length, make_int_literal(1, at), span=at)
        length, lengths = self.fresh_generator(
            ir.INT, n.Range(make_int_literal(0, at), end, ir.SeqSort(ir.INT), span=at)
        )
        row, rows = self.fresh_generator(
            sort, build_sequences(self.m, self.node, self.make_set_of_all_values(of), sort, length)
        )
        return n.Fold(n.FoldOp.SET, row, (lengths, rows), ir.SetSort(sort), span=at)

    def fresh_generator(self, sort: ir.Sort, domain: n.Expr) -> tuple[n.Var, n.Generator]:
        name = self.scope.names.fresh("part")
        return n.Var(name, sort, span=self.at), n.Generator(name, sort, domain, None, span=self.at)
