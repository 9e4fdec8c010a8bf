"""Scalar replacement of aggregates, for a loop that changes the fields of one object.

The front end writes ``node.log.append(x)`` as an assignment of all of ``self.nodes``. Here each
attribute that the loop changes becomes a state field of its own, such as ``nodes.log``, so that the
analyses of loops over state fields apply to it.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import NamedTuple

from . import nodes as n
from . import walk
from .sorts import RecordSort

__all__ = ["SplitLoop", "attributes_read", "split_object_fields", "substitute"]

Functions = Callable[[str], n.Function]


class SplitLoop(NamedTuple):
    """A loop, with the statements that load its new fields and store them again."""

    load: tuple[n.Assign, ...]
    loop: n.Loop
    store: n.Assign


class _NotOneObjectError(Exception):
    """The loop uses the field in some other way than through the object."""


def substitute(e: n.Expr, old: n.Expr, new: n.Expr) -> n.Expr:
    """Replace a variable or field. Names are bound once, so nothing is captured."""
    return new if e == old else walk.map_children(lambda x: substitute(x, old, new), e)


def split_object_fields(loop: n.Loop, function: Functions | None = None) -> SplitLoop | None:
    """Split the first object of which the loop changes only attributes; return None if there is
    none. ``function`` looks up the helpers that the loop calls."""
    for name in sorted(walk.fields_written(loop.body)):
        try:
            return _Splitter(loop, name, function).split()
        except _NotOneObjectError:
            continue
    return None


class _Splitter:
    def __init__(self, loop: n.Loop, field: str, function: Functions | None) -> None:
        self.loop, self.field, self.function = loop, field, function
        writes = [
            s for s in walk.statements_in(loop.body) if isinstance(s, n.Assign) and s.field == field
        ]
        self.first = value = writes[0].value
        self.place: n.Expr = n.Field(field, value.sort)
        if isinstance(value, n.MapPut):
            self.place = n.MapGet(self.place, value.key, value.value.sort)
            if not isinstance(value.key, n.Var) or value.key.name in walk.bound_names((loop,)):
                raise _NotOneObjectError
        if not isinstance(self.place.sort, RecordSort):
            raise _NotOneObjectError
        self.record = self.place.sort
        changed = {self.change(s)[0] for s in writes}
        self.parts = {
            name: n.Field(f"{field}.{name}", sort, span=loop.span)
            for name, sort in self.record.fields
            if name in changed
        }

    def change(self, s: n.Assign) -> tuple[str, n.Expr]:
        """Return the one attribute that an assignment changes, and its new value."""
        new = s.value
        if isinstance(self.place, n.MapGet):
            if not isinstance(new, n.MapPut) or (new.of, new.key) != (
                self.place.of,
                self.place.key,
            ):
                raise _NotOneObjectError
            new = new.value
        if not isinstance(new, n.Record) or new.sort != self.record:
            raise _NotOneObjectError
        pairs = zip(self.record.fields, new.args, strict=True)
        changes = [(name, x) for (name, sort), x in pairs if x != n.Attr(self.place, name, sort)]
        if len(changes) != 1:
            raise _NotOneObjectError
        return changes[0]

    def whole(self, names: set[str] | None = None) -> n.Expr:
        """Build the object, with the present values of these attributes, or of all."""
        parts = (
            self.parts[x]
            if x in self.parts and (names is None or x in names)
            else n.Attr(self.place, x, sort)
            for x, sort in self.record.fields
        )
        return n.Record(self.record, tuple(parts), span=self.loop.span)

    def rewrite(self, e: n.Expr) -> n.Expr:
        match e:
            case n.Attr(of, name) if of == self.place:
                return replace(self.parts[name], span=e.span) if name in self.parts else e
            case n.LetIn(name, value, body) if value == self.place:
                return self.rewrite(substitute(body, n.Var(name, value.sort), value))
            case n.Call(name, arguments) if self.function is not None:
                if self.field in self.function(name).reads:
                    raise _NotOneObjectError
                given = (
                    self.whole(attributes_read(self.function, name, i))
                    if x == self.place
                    else self.rewrite(x)
                    for i, x in enumerate(arguments)
                )
                return replace(e, args=tuple(given))
            case _ if e == self.place:
                return self.whole()
            case n.Field(self.field):
                raise _NotOneObjectError
            case _:
                return walk.map_children(self.rewrite, e)

    def assign_part(self, s: n.Stmt) -> n.Stmt:
        if isinstance(s, n.EffectCall):
            callee = self.function and self.function(s.function)
            if callee is None or self.field in (*callee.reads, *callee.writes):
                raise _NotOneObjectError
        if not isinstance(s, n.Assign) or s.field != self.field:
            return s
        name, value = self.change(s)
        return replace(s, field=self.parts[name].name, value=value)

    def split(self) -> SplitLoop:
        body = walk.rewrite_statements(self.assign_part, self.loop.body)
        body = tuple(walk.map_statement_expressions(self.rewrite, s) for s in body)
        load = (n.Assign(x.name, n.Attr(self.place, k, x.sort)) for k, x in self.parts.items())
        new = self.whole()
        if isinstance(self.first, n.MapPut):
            new = replace(self.first, value=new)
        return SplitLoop(tuple(load), replace(self.loop, body=body), n.Assign(self.field, new))


def attributes_read(function: Functions, name: str, position: int) -> set[str] | None:
    """Return the attributes of an argument that a helper reads; None if it uses the whole."""
    callee = function(name)
    given = n.Var(*callee.parameters[position])
    found: set[str] = set()
    uses = 0
    for e in walk.subexpressions(callee.body):
        uses += e == given
        if isinstance(e, n.Attr) and e.of == given:
            found.add(e.name)
            uses -= 1
        for i, argument in enumerate(e.args) if isinstance(e, n.Call) else ():
            assert isinstance(e, n.Call)
            if argument == given and (more := attributes_read(function, e.function, i)) is not None:
                found |= more
                uses -= 1
    return None if uses else found
