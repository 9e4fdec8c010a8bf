"""Statement and branch coverage: the interpreter, instrumented with a counter at each statement.

Coverage is measured over explored states instead of test runs. Subexpressions that are evaluated
conditionally have counters too. Helpers that only properties call are excluded, because no step
reaches them.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace
from functools import partial
from itertools import pairwise

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Span
from ..explore.system import State, Transition
from ..ir import nodes as n
from ..ir.sorts import BOOL
from ..ir.walk import (
    children,
    map_children,
    map_statement_expressions,
    statements_in,
    subexpressions,
)
from ..passes.inline_effects import inline_effects
from .interpret import Interpreter, execute_generated_source
from .python import emit_module

__all__ = ["CoveragePoint", "InstrumentedInterpreter"]

MARK = re.compile(r"^ *\w*coverage_marker_(\d+)\w* = True$", re.MULTILINE)
MARK_OF_PART = re.compile(r"lambda \w*coverage_marker_(\d+)\w*(?=:)")
"""These match the markers of coverage points in the generated source."""

TRUE = n.Literal(True, BOOL)


@dataclass
class CoveragePoint:
    """A coverage point: a statement or subexpression, and how often it was reached.

    ``inside`` is the enclosing `if` or `for`, and ``orelse`` says in which of its blocks. A
    ``part`` is a branch of `a if c else b`, or an operand after `and`, `or` or a premise; it is
    inside a statement or another part.
    """

    span: Span
    inside: Span | None
    orelse: bool = False
    count: int = 0
    part: bool = False


class InstrumentedInterpreter:
    """The transition system of an interpreter, instrumented to count the statements it reaches.

    Its states are those of the interpreter. ``witnesses`` has the states from which a coverage
    point was first reached, each with the actions that may have reached it.
    """

    def __init__(self, of: Interpreter) -> None:
        self.of = of
        self.places: list[CoveragePoint] = []
        self.witnesses: dict[State, list[str]] = {}
        self._numbers: dict[Span, int] = {}
        spec = of.read
        called: dict[str, n.Function] = {}
        written = [a for a in spec.actions if not a.added]  # without the model's fault actions
        bodies = [spec.init.body, *(a.body for a in spec.actions)]  # a restart calls on_restart
        for body in bodies:  # the list grows during iteration
            names = [e.function for e in subexpressions(body) if isinstance(e, n.Call)]
            names += [s.function for s in statements_in(body) if isinstance(s, n.EffectCall)]
            new = [spec.function(name) for name in dict.fromkeys(names) if name not in called]
            called |= {f.name: f for f in new}
            bodies += [f.body for f in new]
        marked = replace(
            spec,
            init=replace(spec.init, body=self._instrument_block(spec.init.body, None)),
            actions=tuple(
                replace(a, body=self._instrument_block(a.body, None)) if a in written else a
                for a in spec.actions
            ),
            functions=tuple(map(self._instrument_function, called.values())),
            properties=(),
            refinements=(),
        )
        emitted = emit_module(inline_effects(marked), of.codec, of.cells, {}, {})
        text = MARK.sub(r"\g<0>; __reached__[\1] += 1", emitted.text)  # a loop may read the marker
        text = MARK_OF_PART.sub(r"\g<0>, __marker__=__reach__(\1)", text)
        names_of = execute_generated_source(text, spec, "marked")
        self._reached: list[int] = [0] * len(self.places)
        names_of.update(__reached__=self._reached, __reach__=self._record_coverage_hit)
        self._initial, self._successors = names_of["initial"], names_of["successors"]
        self._open = [
            (action.name, names_of[routine.name], _coverage_points_in_action(action, marked))
            for routine, action in zip(emitted.actions, marked.actions, strict=True)
        ]

    # ----------------------------------------------------------------------- instrumentation
    def _instrument_function(self, f: n.Function) -> n.Function:
        if all(s.span == f.span for s in f.body):  # generated, with the location of its call
            return f
        return replace(f, body=self._instrument_block(f.body, None))

    def _instrument_block(
        self, body: tuple[n.Stmt, ...], inside: Span | None, *, orelse: bool = False
    ) -> tuple[n.Stmt, ...]:
        result: list[n.Stmt] = []
        counted = {inside, self.of.read.init.span}  # the latter is the span of generated statements
        for s in body:
            changed: n.Stmt
            parts = partial(self._instrument_expression, inside=s.span)
            match s:
                case n.Branch():
                    then = self._instrument_block(s.then, s.span)
                    other = self._instrument_block(s.orelse, s.span, orelse=True)
                    changed = replace(s, test=parts(s.test), then=then, orelse=other)
                case n.Loop():
                    changed = replace(
                        s, domain=parts(s.domain), body=self._instrument_block(s.body, s.span)
                    )
                case _:
                    changed = map_statement_expressions(parts, s)
            if s.span.line and s.span not in counted:  # one line may be lowered to many statements
                counted.add(s.span)
                result.append(
                    n.Let(
                        self._register_coverage_point(CoveragePoint(s.span, inside, orelse)),
                        TRUE,
                        span=s.span,
                    )
                )
            result.append(changed)
        return tuple(result)

    def _instrument_expression(self, e: n.Expr, inside: Span) -> n.Expr:
        sometimes = _conditionally_evaluated_children(e)

        def instrument_child(x: n.Expr) -> n.Expr:
            if x.span not in sometimes:
                return self._instrument_expression(x, inside)
            name = self._register_coverage_point(
                CoveragePoint(x.span, sometimes[x.span] or inside, part=True)
            )
            return n.LetIn(name, TRUE, self._instrument_expression(x, x.span), x.sort, span=x.span)

        return map_children(instrument_child, e)

    def _register_coverage_point(self, place: CoveragePoint) -> str:
        number = self._numbers.setdefault(place.span, len(self.places))
        if number == len(self.places):
            self.places.append(place)
        return f"coverage_marker_{number}"

    def _record_coverage_hit(self, number: int) -> None:
        self._reached[number] += 1

    # ------------------------------------------------------------------------------ counting
    def initial(self) -> list[State]:
        """Return the initial states, each once."""
        return list(dict.fromkeys(self._initial()))

    def successors(self, state: State) -> list[Transition]:
        """Return every step from a state."""
        unreached = self._reached.count(0)
        result: list[Transition] = self._successors(state)
        if self._reached.count(0) < unreached:
            self.witnesses[state] = list(self.of.actions)
        return result

    def run_uncovered_actions(self, state: State) -> None:
        """Execute only those actions in a state that have an unreached coverage point."""
        for name, action, marks in self._open:
            if marks:
                action(state, [])
                if any(map(self._reached.__getitem__, marks)):
                    marks[:] = [mark for mark in marks if not self._reached[mark]]
                    self.witnesses.setdefault(state, []).append(name)

    def coverage_points(self) -> list[CoveragePoint]:
        """Return the coverage points with their current counts."""
        for place, count in zip(self.places, self._reached, strict=True):
            place.count = count
        return self.places

    def is_covered(self, spans: Iterable[Span] | None = None) -> bool:
        """Return whether all coverage points, or all those at ``spans``, have been reached."""
        if spans is None:
            return all(self._reached)
        return all(self._reached[self._numbers[span]] for span in spans)


def _coverage_points_in_action(action: n.Action, spec: n.Spec) -> list[int]:
    """Return the numbers of the coverage points in an action and in its callees."""
    bodies, called, marks = [action.body], set[str](), []
    for body in bodies:  # the list grows during iteration
        for x in (*statements_in(body), *subexpressions(body)):
            if isinstance(x, n.Let | n.LetIn) and x.value is TRUE:
                marks.append(int(x.name.removeprefix("coverage_marker_")))
            elif isinstance(x, n.Call | n.EffectCall) and x.function not in called:
                called.add(x.function)
                bodies.append(spec.function(x.function).body)
    return marks


def _conditionally_evaluated_children(e: n.Expr) -> dict[Span, Span | None]:
    """Return the children that are evaluated conditionally, each with the one that it follows.

    Nodes that the front end generated are excluded: their children's spans are not consecutive.
    """
    match e:
        case n.If() if _are_consecutive_in_source((e.then, e.test, e.orelse)):
            return {e.then.span: None, e.orelse.span: None}
        case n.And() | n.Or() | n.Implies() if _are_consecutive_in_source(children(e)):
            later = [x.span for x in children(e)][1:]
            return dict(zip(later, (None, *later), strict=False))
        case _:
            return {}


def _are_consecutive_in_source(parts: Iterable[n.Expr]) -> bool:
    pairs = pairwise(x.span for x in parts)
    return all(a.line and (a.end_line, a.end_column) < (b.line, b.column) for a, b in pairs)
