"""Lower changes in place to assignments of whole fields and locals.

A *place* is an expression that selects a part of a field or local, such as ``self.log[n]``. To
change the object there, its root is assigned a copy with that part replaced. A *reference* is a
name for a place, as in ``node = self.nodes[n]``: each use of the name reads the place again.
:mod:`.analysis.shared_mutation` checks that Python could not tell either from the change of one
object.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import replace

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import Span
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.walk import may_raise_error, statements_in, subexpressions
from .analysis.local_uses import is_mutated_through_name
from .builders import (
    fresh_variable,
    make_bool_literal,
    make_int_literal,
    unwrap_from_option,
    wrap_in_option,
)
from .coercion import strip_optional
from .context import (
    AliasOfPlace,
    HelperHasEffectsError,
    InPlaceChange,
    MethodContext,
    ProtocolContext,
)
from .dict_encoding import make_dict_with_entry, match_dict_lookup, underlying_map
from .python_sorts import DictSort, is_mutable
from .scope import LocalBinding, Scope

__all__ = [
    "ELEMENT",
    "PINNED",
    "aliasing_marks",
    "count_reads_of_root",
    "lower_in_place_change",
    "make_alias_to_place",
    "replace_record_field",
    "replace_sequence_element",
    "save_in_temporary",
    "save_keys_of_place",
    "snapshot_invalidated_references",
    "split_place_into_root_and_path",
]

ELEMENT = "[]"
"""The step of a path that selects any element or entry. Other steps are names of fields."""
PINNED = "pinned_value"
"""The name of a generated variable that keeps a value while its place changes."""


def _split_last_selector(d: ProtocolContext, e: n.Expr) -> tuple[n.Expr, str | None] | None:
    """Return what ``e`` selects a part of, and the step; None if it selects nothing."""
    match e:
        case n.MapGet() | n.SeqItem() | n.TupleItem():
            return e.of, ELEMENT
        case n.Attr() if isinstance(e.of.sort, ir.RecordSort):
            return e.of, e.name
        case n.Unwrap() | n.Cast():
            return e.of, None
        case n.If(then=n.Some(of=of), orelse=n.Literal(value=None)) if is_mutable(of.sort):
            return (of, None) if e.sort == ir.OptionSort(of.sort) else None  # as from `.get(key)`
        case n.Call() if given := match_dict_lookup(d, e):
            return given[0], ELEMENT
        case n.Fold() if total := underlying_map(d, e):
            return total, None
        case _:
            return None


def split_place_into_root_and_path(d: ProtocolContext, e: n.Expr) -> tuple[n.Expr, tuple[str, ...]]:
    path: tuple[str, ...] = ()
    while (found := _split_last_selector(d, e)) is not None:
        e, path = found[0], path if found[1] is None else (found[1], *path)
    return e, path


def _is_assignable_local(m: MethodContext, root: n.Expr, scope: Scope) -> bool:
    return isinstance(root, n.Var) and root.name in m.assignable_locals(scope)


def aliasing_marks(d: ProtocolContext, block: tuple[n.Stmt, ...]) -> list[object]:
    """Return what the spans of a block say about its objects. Equality of nodes ignores that, so
    one block may stand for an equal one only if these are equal too."""
    marks: list[object] = []
    for s in statements_in(block):
        change = d.changes.get(id(s.span))
        marks += change and (change.path, change.replaces, change.stored), s.span in d.wrong_kind
    return marks + [id(e.span) in d.references and id(e.span) for e in subexpressions(block)]


# ------------------------------------------------------------------------------------ changes
def lower_in_place_change(
    m: MethodContext,
    place: n.Expr,
    new: n.Expr,
    scope: Scope,
    node: ast.expr,
    *,
    stored: tuple[n.Expr, ...] = (),
    replaces: str | None = None,
) -> n.Stmt:
    """Make the object at ``place``, which ``node`` denotes, equal to ``new``.

    The change puts the values ``stored`` into the object, and may replace its parts at the step
    ``replaces``.
    """
    d, at = m.declared, m.span(node)
    root, path = split_place_into_root_and_path(d, place)
    sort = place.sort
    changed = DictSort(sort.key, sort.value) if isinstance(sort, DictSort | ir.MapSort) else sort
    if (total := underlying_map(d, place)) is not None and not isinstance(new.sort, ir.MapSort):
        advice = (
            f"write it as `self.{m.referenced_field_name(total)}` here, so that it may lose keys"
        )
        raise m.make_error(Diagnostic.READ_ONLY, node, target=ast.unparse(node), advice=advice)
    while (found := _split_last_selector(d, place)) is not None:
        new, place = _rebuild_with_replaced_part(d, place, new, scope, at), found[0]
    d.changes[id(at)] = InPlaceChange(at, changed, str(sort), root, path, replaces, stored)
    scope.forget_attribute(replaces or "")
    if isinstance(root, n.Field):
        m.check_may_write(node)
        return m.make_field_assignment(root.name, new, at)
    if isinstance(root, n.Var) and _is_assignable_local(m, root, scope):
        return n.Let(root.name, new, span=at)
    if isinstance(root, n.Var) and root.name in m.parameters and m.is_in_value_returning_helper:
        raise HelperHasEffectsError
    advice = (
        "change it through its field, as in `self.log[i]`, and loop over the keys or indices; "
        "a change to a copy would not reach the state"
    )
    raise m.make_error(Diagnostic.READ_ONLY, node, target=ast.unparse(node), advice=advice)


def _rebuild_with_replaced_part(
    d: ProtocolContext, part: n.Expr, new: n.Expr, scope: Scope, at: Span
) -> n.Expr:
    """Build the value of which ``part`` selects a part, with ``new`` in its stead."""
    match part:
        case n.MapGet():
            return make_dict_with_entry(part.of, part.key, new, scope, at)
        case n.Call():
            return make_dict_with_entry(part.args[0], part.args[1], new, scope, at)
        case n.SeqItem():
            return replace_sequence_element(part.of, part.index, new, at)
        case n.Attr():
            return replace_record_field(part.of, part.name, new, at)
        case n.TupleItem(of=of) if isinstance(of.sort, ir.TupleSort):
            old = (n.TupleItem(of, i, x, span=at) for i, x in enumerate(of.sort.items))
            return n.Tuple(
                tuple(new if x.index == part.index else x for x in old), of.sort, span=at
            )
        case n.Unwrap():
            return n.Some(new, part.of.sort, span=at)
        case n.If() if isinstance(new, n.Some):
            return new.of
        case _:
            return new


def replace_sequence_element(items: n.Expr, index: n.Expr, new: n.Expr, at: Span) -> n.Expr:
    """Build a sequence with one element replaced. The caller checks the index."""
    sort = items.sort
    before = n.Slice(items, None, index, sort, span=at)
    after = n.Slice(items, n.Add(index, make_int_literal(1, at), span=at), None, sort, span=at)
    return n.Concat(
        n.Concat(before, n.Seq((new,), sort, span=at), sort, span=at), after, sort, span=at
    )


def replace_record_field(record: n.Expr, name: str, new: n.Expr, at: Span) -> n.Expr:
    """Build a record with one field replaced."""
    sort = record.sort
    assert isinstance(sort, ir.RecordSort)
    parts = (new if f == name else n.Attr(record, f, x, span=at) for f, x in sort.fields)
    return n.Record(sort, tuple(parts), span=at)


# --------------------------------------------------------------------------------- references
def save_in_temporary(
    m: MethodContext, e: n.Expr, scope: Scope, statements: list[n.Stmt]
) -> n.Expr:
    """Return an expression that keeps the present value of ``e``; add the statement it needs."""

    def is_constant(x: n.Expr) -> bool:
        if isinstance(x, n.TupleItem | n.Attr | n.Tuple):
            return all(map(is_constant, x.items if isinstance(x, n.Tuple) else [x.of]))
        return isinstance(x, n.Literal | n.Var) and not _is_assignable_local(m, x, scope)

    if is_constant(e):
        return e
    kept = fresh_variable(scope, PINNED, e.sort, e.span)
    statements.append(n.Let(kept.name, e, span=e.span))
    return kept


def count_reads_of_root(d: ProtocolContext, root: n.Expr, e: n.Expr) -> int:
    """Count the parts of ``e`` that are the root of a place, or call a helper that reads it."""
    field = root.name if isinstance(root, n.Field) else None
    return sum(
        x == root or (isinstance(x, n.Call) and field in d.functions[x.function].reads)
        for x in subexpressions(e)
    )


def save_keys_of_place(
    m: MethodContext, place: n.Expr, scope: Scope, statements: list[n.Stmt]
) -> n.Expr:
    """Return an expression that still selects this place after a change of the object there, which
    its keys may read; add the statements it needs."""
    root = split_place_into_root_and_path(m.declared, place)[0]
    if not isinstance(root, n.Field | n.Var) or count_reads_of_root(m.declared, root, place) < 2:
        return place
    return _rebuild_place_with_saved_keys(
        place, root, lambda e: save_in_temporary(m, e, scope, statements)
    )


def make_alias_to_place(
    m: MethodContext,
    name: str,
    place: n.Expr,
    scope: Scope,
    statements: list[n.Stmt],
    *,
    optional: bool = False,
) -> n.Expr | None:
    """Return the expression that a name for a mutable object stands for, and add the statements
    that fix its keys. Return None if ``place`` is not a part of a field or of a caller's local."""
    d, at = m.declared, replace(place.span)
    root, path = split_place_into_root_and_path(d, place)
    is_borrowed = isinstance(root, n.Var) and root.name in m.borrowed
    sort = strip_optional(place.sort) if optional else place.sort
    if not is_mutable(sort) or not (isinstance(root, n.Field) or is_borrowed):
        return None
    assert isinstance(root, n.Field | n.Var)

    def pin(e: n.Expr) -> n.Expr:
        return save_in_temporary(m, e, scope, statements)

    pinned = _rebuild_place_with_saved_keys(place, replace(root, span=at), pin)
    marker = scope.names.fresh(name)
    d.references[id(at)] = AliasOfPlace(at, name, marker, root, path)
    evaluated = pinned if may_raise_error(pinned) else make_bool_literal(True, at)
    statements.append(n.Let(marker, evaluated, span=at))
    return pinned


def snapshot_invalidated_references(
    m: MethodContext,
    node: ast.stmt,
    translated: list[n.Stmt],
    before: dict[str, LocalBinding],
    scope: Scope,
) -> list[n.Stmt]:
    """Return the statements to put before a simple statement that may replace or remove what a
    reference names. The name then stands for the object that was there, which can still be read."""
    d, result = m.declared, list[n.Stmt]()
    for name, local in before.items():
        if scope.locals.get(name) is not local:
            continue
        x = d.references.get(id(split_place_into_root_and_path(d, local.expr)[0].span))
        if x is None or not isinstance(x.root, n.Field) or name in scope.maybe_unassigned:
            continue
        writes = (s for s in statements_in(tuple(translated)) if isinstance(s, n.Assign))
        changes = (d.changes.get(id(s.span)) for s in writes if s.field == x.root.name)
        paths = (() if c is None else (*c.path, c.replaces) for c in changes)
        if x.name == name and any(x.path[: len(p)] == p for p in paths):
            if _is_only_read_after(m, node, name):
                scope.locals[name] = LocalBinding(save_in_temporary(m, local.expr, scope, result))
    return result


def _is_only_read_after(m: MethodContext, node: ast.stmt, name: str) -> bool:
    code = (x for x in ast.walk(m.node) if isinstance(x, ast.stmt | ast.Name))
    later = [x for x in code if x.lineno > (node.end_lineno or 0)]
    is_used = any(isinstance(x, ast.Name) and x.id == name for x in later)
    return is_used and not any(is_mutated_through_name(m, x, name) for x in later)


def _rebuild_place_with_saved_keys(
    e: n.Expr, root: n.Expr, pin: Callable[[n.Expr], n.Expr]
) -> n.Expr:
    match e:
        case n.If(then=n.Some() as some):
            is_there = pin(e.test)

            def pin_if_there(key: n.Expr) -> n.Expr:
                if not may_raise_error(key):
                    return pin(key)
                boxed = wrap_in_option(key)
                nothing = n.Literal(None, boxed.sort, span=e.span)
                return unwrap_from_option(
                    pin(n.If(is_there, boxed, nothing, boxed.sort, span=e.span)), key.sort
                )

            then = replace(some, of=_rebuild_place_with_saved_keys(some.of, root, pin_if_there))
            return replace(e, test=is_there, then=then)
        case n.MapGet():
            return replace(e, of=_rebuild_place_with_saved_keys(e.of, root, pin), key=pin(e.key))
        case n.SeqItem():
            return replace(
                e, of=_rebuild_place_with_saved_keys(e.of, root, pin), index=pin(e.index)
            )
        case n.TupleItem() | n.Attr() | n.Unwrap() | n.Cast():
            return replace(e, of=_rebuild_place_with_saved_keys(e.of, root, pin))
        case n.Call():
            return replace(
                e, args=(_rebuild_place_with_saved_keys(e.args[0], root, pin), pin(e.args[1]))
            )
        case n.Fold(body=n.Tuple(items=[key, n.MapGet() as entry]) as pair):  # a view
            return replace(e, body=replace(pair, items=(key, replace(entry, of=root))))
        case _:
            return root
