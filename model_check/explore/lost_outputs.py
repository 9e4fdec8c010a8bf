"""Add to a cluster of node code the crashes that come between a handler's write and its outputs.

The field ``outputs`` has all that handlers gave, which is the worst case for safety. For liveness
the worst case is an output that never left its node. So a step that adds outputs gets twins that
add only some of them, and that end with a restart of the node. A twin counts as that restart.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import combinations
from typing import Any

from .environment import TracedStep, Traffic
from .search import Path
from .system import PythonSystem, State, Transition

__all__ = ["LostOutputs"]


class LostOutputs:
    """Stands for both a system and its :class:`Traffic`. It has no twins until :meth:`explore`."""

    def __init__(self, system: PythonSystem, traffic: Traffic) -> None:
        self._system, self._traffic = system, traffic
        self._twins: dict[State, dict[Transition, tuple[Transition, ...]]] = {}
        """For each state, its twins, each with the interrupted steps before its restart."""
        self.actions, self.initial = system.actions, system.initial
        self.arguments_by_name = system.arguments_by_name
        self.evaluate_premise_and_conclusion = system.evaluate_premise_and_conclusion
        self.drop, self.satisfies = traffic.drop, traffic.satisfies

    def successors(self, state: State) -> list[Transition]:
        return [*self._system.successors(state), *self._twins.get(state, ())]

    def steps(self, state: State) -> Iterator[TracedStep]:
        yield from self._traffic.steps(state)
        for action, arguments, target in self._twins.get(state, ()):
            yield action, arguments, target, (frozenset(), frozenset())

    def explore(self, searched: Sequence[State], poll: Callable[[], None]) -> list[State]:
        """Return the searched states, and then those that differ from one by lost outputs."""
        inside = set(map(self._without_outputs, searched))
        states, seen = list(searched), set(searched)
        for state in states:  # grows while it is read
            poll()
            steps = self._system.successors(state)
            twins = dict(x for step in steps for x in self._interrupt(state, step, poll))
            twins = self._twins[state] = {x: way for x, way in twins.items() if x not in steps}
            for _, _, target in (*steps, *twins):
                if target not in seen:
                    seen.add(target)
                    is_searched = self._without_outputs(target) in inside
                    if is_searched and self._system.is_within_constraints(target):
                        states.append(target)
        return states

    def _without_outputs(self, state: State) -> State:
        return self._traffic.with_outputs(state, frozenset())

    def _interrupt(
        self, state: State, step: Transition, poll: Callable[[], None]
    ) -> Iterator[tuple[Transition, tuple[Transition, ...]]]:
        old = self._traffic.outputs(state)
        new = sorted(self._traffic.outputs(step.target) - old, key=repr)
        for kept in (x for size in range(len(new)) for x in combinations(new, size)):
            poll()
            cut = step._replace(target=self._traffic.with_outputs(step.target, old.union(kept)))
            for restart in self._system.successors(cut.target):
                if restart.action == "restart" and self._node(restart) == self._node(step):
                    yield restart, (cut,)

    def _node(self, step: Transition) -> Any:
        return self.arguments_by_name(step).get("node")

    def split_twins(self, path: Path) -> Path:
        """Return a path with each twin as two steps: the interrupted one, and the restart."""
        steps = list[Transition]()
        for state, step in zip(path.states(), path.steps, strict=False):
            steps += [*self._twins.get(state, {}).get(step, ()), step]
        return Path(path.initial, tuple(steps))

    def restore_outputs(self, split: Path) -> Path | None:
        """Return the same steps in the cluster model; None if one of them needs the loss."""
        path = Path(split.initial)
        for step in split.steps:
            wanted = self._without_outputs(step.target)
            alike = (x for x in self._system.successors(path.last) if x[:2] == step[:2])
            same = next((x for x in alike if self._without_outputs(x.target) == wanted), None)
            if same is None:
                return None
            path = path.extended_by(same)
        return path
