"""Room for values that are only computed with, found before the first program is made.

Such values share a few bounds, which grow each time the search meets one, and each time the program
is compiled again. A specification that builds many collections would need dozens of programs, and
the largest collection would set the room of all. So the interpreter runs it on some states and
tells what it builds, and each sort gets bounds of its own. Bounds decide only time and memory.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial
from typing import Any

from ....spec.lang.errors import SpecError
from ...backends.interpret import Interpreter
from ...explore.system import State
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import Sort
from ...passes.inline import inline
from ..lower.bounds import Bounds, observe

__all__ = ["survey"]

MANY = 12
"""With fewer comprehensions that build a collection, and no helper with a loop, it does not pay."""


def pays(spec: n.Spec) -> bool:
    if any(isinstance(x, n.Loop) for f in spec.functions for x in walk.statements_in(f.body)):
        return True
    bodies = [a.body for a in spec.actions] + [f.body for f in spec.functions]
    bodies += [p.body for p in spec.properties]
    found = (e for body in bodies for e in walk.everything_in(body))
    return sum(isinstance(e, n.Fold) and e.op in (n.Op.SET, n.Op.SEQ) for e in found) >= MANY


def survey(system: Interpreter, bounds: Bounds, states: Iterable[State]) -> None:
    """Make room for what the actions and claims compute in these states."""
    if not pays(system.spec):
        return
    names: dict[tuple[str, Sort], str] = {}

    def noted(kind: str, e: n.Expr, sort: Sort) -> n.Expr:
        return n.Call(
            names.setdefault((kind, sort), f"noted.{len(names)}"), (e,), sort, span=e.span
        )

    def watched(e: n.Expr) -> n.Expr:
        match e := walk.map_children(watched, e):
            case n.Fold(op=n.Op.LOOP):
                return replace(e, body=noted("local", e.body, e.sort))
            case n.Fold(op=n.Op.SET | n.Op.SEQ | n.Op.MIN | n.Op.MAX) | n.SetOf() | n.UnionOf():
                return noted("temporary", e, e.sort)
            case _:
                return e

    def block(body: tuple[n.Stmt, ...]) -> tuple[n.Stmt, ...]:
        return tuple(walk.map_statement(watched, x) for x in body)

    def note(place: str, sort: Sort, value: Any) -> Any:
        observe(sort, value, place, bounds, system.codec)
        return value

    spec = inline(system.spec)
    spec = replace(
        spec,
        actions=tuple(replace(a, body=block(a.body)) for a in spec.actions),
        properties=tuple(replace(p, body=block(p.body)) for p in spec.properties),
    )
    helpers = tuple(
        n.Function(name, (("x", sort),), (n.Return(n.Var("x", sort)),), sort, (), ())
        for (_, sort), name in names.items()
    )
    twin = Interpreter(replace(spec, functions=helpers), system.model)
    for (kind, sort), name in names.items():
        twin.replace_helper(name, cache(partial(note, bounds.set_apart(kind, sort), sort)))
    with suppress(SpecError):  # the search itself will meet the mistake
        for state in states:
            twin.broken_invariants(state)
            for step in twin.successors(state)[:1] if twin.within(state) else ():
                twin.broken_step_invariants(state, step.target)
