"""What partial-order reduction would save on the shipped models (docs/decisions/search.md).

A reduced search takes only some steps of a state, if they change nothing that a claim reads, and
commute with all that can happen before one of them. What claims read is taken from their text.
What commutes is looked up in the whole graph of states, which no analysis of a text can improve on;
and steps are put off even round a cycle. So the figures flatter the reduction.
"""

from __future__ import annotations

import statistics
from collections.abc import Hashable, Iterable, Iterator, Sequence
from typing import Any

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.discovery.discover import FoundModel, shipped_models
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.ir import walk
from ballotproof.model_check.ir.read_write_sets import (
    Component,
    components_read,
    components_written,
)
from ballotproof.model_check.passes.inline import inline
from ballotproof.spec.lang import Holds, Model

from ..row import Row, Settings

__all__ = ["Graph", "partial_orders"]

LEAST, MOST = 200, 25_000
"""States of the models that are taken."""


def read_by(said: Iterable[n.Expr]) -> set[Component]:
    return {x for e in said for after in (False, True) for x in components_read(e, after=after)}


def watched(claims: Sequence[n.Property], refinements: Sequence[n.Refinement]) -> set[Component]:
    said = [e for p in claims for s in p.body for e in walk.direct_expressions(s)]
    for r in refinements:
        said += [*(b.value for b in r.bindings), *(e for _, e in r.mapping)]
    return read_by(said)


def free_actions(spec: n.Spec) -> list[str]:
    """The actions that the text allows to take first: they write nothing that a claim reads, and
    conflict with no action that does. Messages are taken never to conflict."""
    visible = watched(spec.properties, spec.refinements)
    writes = {a.name: components_written(spec, a) for a in spec.actions}
    reads = {
        a.name: read_by(e for s in walk.statements_in(a.body) for e in walk.direct_expressions(s))
        for a in spec.actions
    }

    def conflict(a: str, b: str) -> bool:
        shared = writes[a] & (reads[b] | writes[b]) | writes[b] & reads[a]
        return any(record is None for _, record in shared)

    seen = [a for a in writes if writes[a] & visible]
    return [a for a in writes if a not in seen and not any(conflict(a, b) for b in seen)]


class Graph:
    """All states of a model by number, and for each where its steps lead, but those that stay."""

    def __init__(self, model: Model) -> None:
        self.system = system = Interpreter(read(model.protocol, model), model)
        self.spec = inline(system.spec)
        self.states: list[Any] = list(system.initial())
        self.initial = len(self.states)
        self.steps: list[dict[int, int]] = []
        numbers = {state: i for i, state in enumerate(self.states)}
        labels: dict[tuple[str, Hashable], int] = {}
        for state in self.states:  # grows while it is read
            self.steps.append({})
            for step in system.successors(state):
                if step.target != state and system.is_within_constraints(step.target):
                    if numbers.setdefault(step.target, len(numbers)) == len(self.states):
                        self.states.append(step.target)
                    label = labels.setdefault((step.action, step.arguments), len(labels))
                    self.steps[-1][label] = numbers[step.target]
        self.actions = [action for action, _ in labels]

    def commute(self, state: int, a: int, b: int) -> bool:
        """A step that is no longer there is taken to change nothing."""
        x, y = self.steps[state].get(a, state), self.steps[state][b]
        return self.steps[x].get(b, x) == self.steps[y].get(a, y)

    def groups(self, state: int) -> Iterator[frozenset[int]]:
        """The steps of a state, those together that do not commute."""
        left = set(self.steps[state])
        while left:
            group = [left.pop()]
            for a in group:  # grows while it is read
                group += [b for b in left if not self.commute(state, a, b)]
                left.difference_update(group)
            yield frozenset(group)

    def persistent(self, start: int, group: frozenset[int]) -> bool:
        """Whether all that can happen without these steps commutes with them."""
        seen, work = {start}, [start]
        while work:
            state = work.pop()
            for b, target in self.steps[state].items():
                if b not in group:
                    if not all(self.commute(state, a, b) for a in group):
                        return False
                    if target not in seen:
                        seen.add(target)
                        work.append(target)
        return True

    def reduced(
        self,
        claims: Sequence[n.Property],
        refinements: Sequence[n.Refinement] = (),
        actions: Sequence[str] | None = None,
    ) -> int:
        """How many states a reduced search for these visits; it may prefer ``actions``, or any."""
        parts = watched(claims, refinements)
        cells = [
            c for c in self.system.cells.all_cells if (c.field, c.record and c.record.name) in parts
        ]
        visible = [[state[c.number] for c in cells] for state in self.states]
        work = list(range(self.initial))
        seen = set(work)
        while work:
            state = work.pop()
            steps = self.steps[state]
            hidden = {a for a, target in steps.items() if visible[target] == visible[state]}
            hidden = {a for a in hidden if actions is None or self.actions[a] in actions}
            groups = (
                sorted((g for g in self.groups(state) if g <= hidden), key=len) if hidden else []
            )
            taken = next((g for g in groups if self.persistent(state, g)), frozenset(steps))
            new = {steps[a] for a in taken} - seen
            seen |= new
            work += new
        return len(seen)


def partial_orders(settings: Settings) -> list[Row]:
    """Of each protocol the largest model that holds and is not too large."""
    del settings
    largest: dict[str, tuple[int, FoundModel]] = {}
    for found in shipped_models():
        expect = found.model.expect
        states = (expect.states or 0) if isinstance(expect, Holds) else 0
        if not found.module.startswith("broken.") and not found.model.symmetry:
            if largest.get(found.module, (LEAST,))[0] < states <= MOST:
                largest[found.module] = states, found
    whole: dict[str, float] = {}
    free: dict[str, float] = {}
    first: dict[str, float] = {}
    for name, (_, found) in largest.items():
        graph = Graph(found.model)
        spec, states = graph.spec, len(graph.states)
        whole[name] = states / graph.reduced(spec.properties, spec.refinements)
        first[name] = states / graph.reduced(spec.properties_of_kind(n.PropertyKind.INVARIANT)[:1])
        if free_actions(spec):
            free[name] = states / graph.reduced(
                spec.properties, spec.refinements, free_actions(spec)
            )
    return [
        _row("all claims, where the text has independent actions", free),
        _row("all claims", whole),
        _row("the first invariant alone", first),
    ]


def _row(claims: str, gains: dict[str, float]) -> Row:
    best = sorted(gains.items(), key=lambda pair: -pair[1])[:5]
    return Row(
        f"times fewer states with an ideal partial-order reduction, {claims}",
        f"{len(gains)} protocols, median {statistics.median(gains.values()):.2f}; the greatest: "
        + ", ".join(f"{name} {gain:.2f}" for name, gain in best),
    )
