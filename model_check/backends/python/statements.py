"""Emit statements: loops over parameters, guards, and assignments to new variable versions."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from typing import assert_never

from ....spec.lang.errors import InternalError
from ...ir import nodes as n
from ...ir import walk
from ...ir.show import show_stmt
from ...ir.sorts import (
    BagSort,
    MapSort,
    OptionSort,
    RecordSort,
    SeqSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    UnionSort,
    records_of,
)
from .claims import guard, result
from .collections import conjuncts, domain_of, universe, updated
from .function import CONTINUE, UNSET, Domain, Fail, Function, python

__all__ = ["statement", "steps"]


def steps(a: n.Action, f: Function, reached: Callable[[], None]) -> None:
    """Emit the body of an action. ``reached`` emits the code for each enabled choice."""
    f.unbound = {p.name: p for p in a.parameters if not p.drawn}
    depth = f.depth
    for s in a.body if f.counting else _single_guards(a.body):
        lets = {x.name for x in walk.statements_in((s,)) if isinstance(x, n.Let)}
        _open_loops(walk.variables((s,)) | lets, f)
        statement(s, f)
    _open_loops(f.unbound, f)
    reached()
    f.depth = depth


def _single_guards(body: Iterable[n.Stmt]) -> Iterator[n.Stmt]:
    """Split conjunctive guards, so that each conjunct is tested once its parameters are bound."""
    for s in body:
        if isinstance(s, n.Require) and isinstance(s.condition, n.And):
            yield from (n.Require(p, span=s.span) for p in conjuncts(s.condition))
        else:
            yield s


def _open_loops(mentioned: Iterable[str], f: Function) -> None:
    """Emit loops over the parameters in ``mentioned`` that are not bound yet."""
    wanted = set(mentioned)
    for name in [x for x in f.unbound if x in wanted]:
        p = f.unbound.pop(name)
        _open_loop(_parameter(name, f), universe(p.sort, f), f)


def _parameter(name: str, f: Function) -> str:
    return f.locals[name].name if name in f.locals else f.bound(name)


def _open_loop(target: str, domain: str, f: Function) -> None:
    f.write(f"for {target} in {domain}:")
    f.depth += 1
    f.level += 1
    f.fail = CONTINUE


def statement(s: n.Stmt, f: Function) -> None:
    """Emit one statement, after a comment with its source line."""
    f.comment(s)
    match s:
        case n.Require():
            if f.counting:
                f.write(f"asked[{f.guard_number}] += 1")
            guard(s.condition, f, f.fail)
            if f.counting:
                f.write(f"held[{f.guard_number}] += 1")
                f.guard_number += 1
        case n.Choose():
            _choose(s, f)
        case n.Let():
            value = python(s.value, f)
            f.write(f"{f.write_to(f.locals, s.name)} = {value}")
        case n.Assign():
            _assign(s, f)
        case n.Branch():
            _branch(s, f)
        case n.Loop():
            _loop(s, f)
        case n.Return():
            assert s.value is not None
            result(s.value, f)
        case n.Perform():
            raise InternalError(f"{s.span}: `{show_stmt(s)}` was not inlined")
        case _:
            assert_never(s)


def _branch(s: n.Branch, f: Function) -> None:
    f.keep_versions((*s.then, *s.orelse))
    f.write(f"if {python(s.test, f)}:")
    _block(s.then, f)
    rest = s.orelse
    # Python allows only 100 indentation levels.
    while len(rest) == 1 and isinstance(rest[0], n.Branch):
        f.write(f"elif {python(rest[0].test, f)}:")
        _block(rest[0].then, f)
        rest = rest[0].orelse
    if rest:
        f.write("else:")
        _block(rest, f)


def _block(body: tuple[n.Stmt, ...], f: Function) -> None:
    with f.indented():
        for s in body:
            statement(s, f)


# ---------------------------------------------------------------------------------- choices
def _choose(s: n.Choose, f: Function) -> None:
    domain = _chosen_from(s, f)
    name = _parameter(s.name, f)
    if f.counting:
        listed = f.new("choices")
        f.write(f"{listed} = list({domain.text})")
        f.write(f"asked[{f.guard_number}] += 1")
        f.write(f"held[{f.guard_number}] += len({listed}) > 0")
        f.guard_number += 1
        domain = replace(domain, text=listed)
    _open_loop(domain.target(name), domain.text, f)


def _chosen_from(s: n.Choose, f: Function) -> Domain:
    """Emit the distinct values of a drawn parameter, in an order that is the same in every run."""
    assert isinstance(s.domain.sort, SetSort | BagSort | SeqSort | SubsetSort)
    wanted = records_of(s.sort)
    split = f.split(s.domain)
    if split is not None:
        names = split.names(wanted)
        text = names[0] if len(names) == 1 else f"({', '.join(f'*{x}' for x in names)})"
        domain = Domain(text, isinstance(s.domain.sort, BagSort))
    else:
        domain = domain_of(s.domain, f)
        if isinstance(s.domain.sort, SeqSort) and not isinstance(s.domain, n.Range):
            domain = Domain(f"dict.fromkeys({domain.text})")
        if set(records_of(s.domain.sort.of)) - set(wanted):
            tags = sorted(f.codec.tags[r] for r in wanted)
            tag = f"x{'[0]' * domain.pairs}[0]"
            test = f"{tag} == {tags[0]}" if len(tags) == 1 else f"{tag} in {tuple(tags)}"
            domain = replace(domain, text=f"[x for x in {domain.text} if {test}]")
    if _holds_none(s.sort) and not isinstance(s.domain.sort, SeqSort):
        if domain.text.isidentifier():  # a set, not a list built from several
            ordered = f"{f.module.operation('order')}[{domain.text},]"
        else:
            ordered = f"order({domain.text})"
        domain = replace(domain, text=ordered)
    return domain


def _holds_none(sort: Sort) -> bool:
    """Return whether a value of this sort can contain None."""
    match sort:
        case OptionSort():
            return True
        case RecordSort():
            return any(_holds_none(s) for _, s in sort.fields)
        case UnionSort():
            return any(map(_holds_none, sort.records))
        case TupleSort():
            return any(map(_holds_none, sort.items))
        case SeqSort() | SetSort() | BagSort():
            return _holds_none(sort.of)
        case MapSort():
            return _holds_none(sort.value)
        case _:
            return False


# ------------------------------------------------------------------------------------ loops
def _loop(s: n.Loop, f: Function) -> None:
    f.keep_versions(s.body)
    domain = domain_of(s.domain, f)
    outer = f.fail
    guarded = any(isinstance(x, n.Require) for x in walk.statements_in(s.body))
    failed = ""
    if guarded and not outer.leaves:
        failed = f.new("failed")
        f.write(f"{failed} = False")
        f.fail = Fail((f"{failed} = True", "break"))
    f.write(f"for {domain.target(f.bound(s.name))} in {domain.text}:")
    _block(s.body, f)
    del f.locals[s.name]
    f.fail = outer
    if failed:
        f.write(f"if {failed}:")
        f.do(outer)


# ------------------------------------------------------------------------------ assignments
def _assign(s: n.Assign, f: Function) -> None:
    cells = f.module.cells.of_field[s.field]
    if not f.module.cells.split(s.field):
        text = python(s.value, f)
        f.write(f"{f.write_to(f.now, cells[0].number)} = {text}")
        return
    for cell, text in zip(cells, _parts(s.value, s.field, f), strict=True):
        slot = f.now[cell.number]
        if slot.level == UNSET or text != slot.name:
            f.write(f"{f.write_to(f.now, cell.number)} = {text}")


def _parts(e: n.Expr, field_name: str, f: Function) -> list[str]:
    """Emit a set or bag of records as one expression for each cell of the assigned field."""
    cells = f.module.cells.of_field[field_name]
    bag = isinstance(e.sort, BagSort)
    split = f.split(e)
    if split is not None and split.records == [c.record for c in cells]:
        return split.names()
    match e:
        case n.With() | n.Without():
            texts = _parts(e.collection, field_name, f)
            changed = records_of(e.element.sort)
            x = python(e.element, f)
            if len(changed) > 1:
                x = f.named(x, "value")
            for i, cell in enumerate(cells):
                if cell.record in changed:
                    new = updated(e, texts[i], x, f)
                    if len(changed) > 1:
                        new = f"({new} if {x}[0] == {f.tag(cell)} else {texts[i]})"
                    texts[i] = new
            return texts
        case n.SetOf(items=()):
            return ["frozenset()"] * len(cells)
        case n.UnionOf() | n.Minus():
            return _combined(e, field_name, f)
        case _:
            whole = f.named(python(e, f), "value")
            return [f.part(whole, c, bag) for c in cells]


def _combined(e: n.UnionOf | n.Minus, field_name: str, f: Function) -> list[str]:
    """Emit a union or difference cell by cell, skipping cells that the right side cannot affect."""
    left = _parts(e.left, field_name, f)
    assert isinstance(e.right.sort, SetSort)
    cells = f.module.cells.of_field[field_name]
    there = records_of(e.right.sort.of)
    right = _parts(e.right, field_name, f) if len(there) > 1 else [python(e.right, f)] * len(left)
    operator = "|" if isinstance(e, n.UnionOf) else "-"
    return [
        f"({a} {operator} {b})" if c.record in there else a
        for a, b, c in zip(left, right, cells, strict=True)
    ]
