"""Trace validation: search for a behaviour of the specification that matches a log.

A log is incomplete, so the set of all states that the specification may be in is tracked. Each line
replaces that set by the successors under the step that the line describes. If no step matches,
unlogged steps are tried, fewest first, up to a limit. The log is rejected at the first line after
which no state remains. If invariants are checked, only behaviours that satisfy them count.

**Cost** The cost of a line does not depend on the length of the log, provided that the line
identifies its message and the specification does not scan all sent messages. It grows with the
number of possible states, and exponentially with the number of consecutive unlogged steps.
Invariants are evaluated in each possible state.
"""

from __future__ import annotations

import inspect
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import islice, product
from typing import Any, get_args

from ....spec.lang.errors import UsageError
from ....spec.lang.execute import Snapshot, node_sort
from ....spec.lang.mistakes import innermost_span
from ....spec.lang.model import Model
from ....spec.lang.protocol import Disabled, methods_of
from ...answers.rendering import render_call
from ...answers.suggestions import suggest_word
from .execution import IncrementalExecution, ValuePattern, contains_match, elements_of_collection
from .json_values import mismatches
from .read import LogLine
from .type_errors import action_argument_errors, value_type_errors

__all__ = [
    "TraceAccepted",
    "TraceRejected",
    "TraceValidator",
    "check_unlogged_actions",
    "validate_trace",
]

MOST_STATES = 20_000


@dataclass(frozen=True, slots=True)
class TraceAccepted:
    """A log that matches the specification.

    ``states`` is the number of states possible at the end. ``taken`` counts the actions of one
    matching behaviour, and ``unseen`` the steps of it that were not logged.
    """

    lines: int
    states: int
    unseen: int
    taken: Counter[str]


@dataclass(frozen=True, slots=True)
class TraceRejected:
    """The first line that no behaviour matches, with a description of the nearest miss.

    ``violated`` names an invariant if some behaviours match, but none satisfies the invariants.
    """

    line: LogLine
    number: int
    why: tuple[str, ...]
    violated: str | None = None


ActionPath = tuple[Any, ...]
"""The path to a state as a linked list, last step first: action name, whether unlogged, rest."""
Reached = list[tuple[Snapshot, ActionPath]]


@dataclass
class TraceValidator:
    """Matches the lines of a log against the states and steps of a specification."""

    model: Model
    hidden: int
    unseen: Sequence[str] | None
    invariants: Sequence[str] = ()
    step_invariants: Sequence[str] = ()
    violated: str | None = None
    """The invariant that last ruled out a state or step."""
    execution: IncrementalExecution = field(init=False)
    names: dict[str, list[str]] = field(init=False)
    known: frozenset[str] = field(init=False)

    def __post_init__(self) -> None:
        self.execution = IncrementalExecution(self.model)
        self.names = {
            name: list(inspect.signature(method).parameters)[1:]
            for name, method in self.execution.actions.items()
        }
        self.known = frozenset((*self.execution.actions, "restart"))
        if self.unseen is None:
            self.unseen = list(self.execution.actions)

    def satisfies_invariants(self, before: Snapshot | None, state: Snapshot) -> bool:
        """Return whether a step, or an initial state, satisfies the checked invariants."""
        holds = self.execution.holds
        broken = [name for name in self.invariants if not holds(name, state)]
        if before is not None:
            broken += [name for name in self.step_invariants if not holds(name, before, state)]
        self.violated = broken[0] if broken else self.violated
        return not broken

    def check_line_types(self, line: LogLine) -> None:
        """Check a line against the specification's names and types. **Errors** UsageError."""
        if not self.known.issuperset(line.steps):
            check_actions(self.model, line.steps, f"{line.place}: ")
        with self.execution.universe:
            found = [
                x for name, said in line.state.items() for x in self.field_type_errors(name, said)
            ]
            steps = [self.argument_type_errors(name, line.arguments) for name in line.steps]
        nearest = min(steps, key=len, default=None)
        found += nearest or []
        if found:
            raise UsageError(f"{line.place}: {found[0]}")

    def field_type_errors(self, name: str, said: Any) -> Iterator[str]:
        if name in self.execution.fields:
            yield from value_type_errors(said, self.execution.fields[name][0], name)
        else:
            it, fields = self.model.protocol.__name__, self.execution.fields
            yield f"{it} has no {name}; {suggest_word(name, fields)}"

    def argument_type_errors(self, name: str, said: dict[str, Any]) -> list[str]:
        if name in self.execution.actions:
            return list(
                action_argument_errors(self.execution.actions[name], said, self.names[name])
            )
        if not self.model.restarts:
            return ['the log allows no restart; its first line may, as in `"restarts": 1`']
        odd = [x for x in said if x != "node"]
        if odd:
            return [f"restart has no argument {odd[0]}; {suggest_word(odd[0], ['node'])}"]
        node = node_sort(self.model.protocol)
        return [x for key, value in said.items() for x in value_type_errors(value, node, key)]

    def name_arguments(self, name: str, arguments: tuple[Any, ...]) -> dict[str, Any]:
        return dict(zip(self.names.get(name, ["node"]), arguments, strict=False))

    def candidate_arguments(
        self, name: str, state: Snapshot, line: LogLine | None = None
    ) -> Iterator[tuple[Any, ...]]:
        """Yield the possible arguments of an action; with a line, only those that may match it."""
        execution = self.execution
        with execution.universe:
            if name in execution.actions:
                method = execution.actions[name]
                said = {} if line is None else self.argument_patterns(method, line.arguments)
                if said is not None:
                    yield from execution.matching_arguments(
                        method, lambda: execution.thaw(state), said
                    )
            else:
                for step in list(execution.steps_of(name, state)):
                    yield step.arguments

    def argument_patterns(
        self, method: Callable[..., Any], arguments: dict[str, Any]
    ) -> dict[str, ValuePattern] | None:
        """Return a line's patterns for an action's parameters; None if it names an unknown one."""
        plan = self.execution.parameter_plan(method)
        if not arguments.keys() <= {*plan.names}:
            return None
        return {
            name: ValuePattern.from_json(said, plan.hints[name]) for name, said in arguments.items()
        }

    def matching_successors(self, line: LogLine, state: Snapshot) -> Iterator[tuple[str, Snapshot]]:
        """Yield the successors of a state that match a line; the state itself if it has no step."""
        if not line.steps:
            if not self.state_mismatches(line, state):
                yield "", state
            return
        for name in line.steps:
            if name not in self.execution.actions:
                for step in self.execution.steps_of(name, state):
                    if not self.argument_mismatches(line, name, step.arguments):
                        if not self.state_mismatches(line, step.state):
                            yield name, step.state
                continue
            for arguments in self.candidate_arguments(name, state, line):
                new = self.execution.take(state, name, arguments)
                if new is not None and not self.state_mismatches(line, new):
                    yield name, new

    def argument_mismatches(
        self, line: LogLine, name: str, arguments: tuple[Any, ...]
    ) -> list[str]:
        found = self.name_arguments(name, arguments)
        return [
            x
            for key, said in line.arguments.items()
            for x in (mismatches(said, found[key], key) if key in found else [f"it has no {key}"])
        ]

    def state_mismatches(self, line: LogLine, state: Snapshot) -> list[str]:
        if not line.state:
            return []
        with self.execution.universe:
            there = self.execution.thaw(state)
            found: list[str] = []
            for name, said in line.state.items():
                value = getattr(there, name)
                held = elements_of_collection(value)
                if held is None or not isinstance(said, dict):
                    found += mismatches(said, value, name)
                    continue
                kind = get_args(self.execution.fields[name][0])[0]
                for x in said.get("has", ()):
                    if not contains_match(held, ValuePattern.from_json(x, kind)):
                        found.append(f"{name} lacks {x}")
                for x in said.get("lacks", ()):
                    if contains_match(held, ValuePattern.from_json(x, kind)):
                        found.append(f"{name} has {x}")
        return found

    def unlogged_successors(self, state: Snapshot) -> Iterator[tuple[str, Snapshot]]:
        for name in self.unseen or ():
            for step in self.execution.steps_of(name, state):
                if step.state != state:
                    yield name, step.state


def check_unlogged_actions(model: Model, unseen: Sequence[str] | None) -> None:
    """Check that the names allowed to go unlogged are actions. **Errors** UsageError."""
    check_actions(model, unseen or (), "unseen: ")


def check_actions(model: Model, names: Iterable[str], place: str) -> None:
    """Check that each name is an action of the model. **Errors** UsageError."""
    known = [*methods_of(model.protocol, "action"), "restart"]
    for name in names:
        if name not in known:
            it = model.protocol.__name__
            raise UsageError(f"{place}{it} has no action {name}; {suggest_word(name, known)}")


def validate_trace(
    model: Model,
    lines: Iterable[LogLine],
    hidden: int = 3,
    unseen: Sequence[str] | None = None,
    *,
    invariants: bool = False,
) -> TraceAccepted | TraceRejected:
    """Search for a behaviour of the model that matches the log.

    Up to ``hidden`` consecutive steps may be unlogged. With ``invariants``, the behaviour must
    satisfy the invariants and step invariants.

    **Errors** UsageError for a name or value that the specification lacks, wherever it is in the
    log, and if too many states remain possible; SpecError when the specification raises an error.
    """
    check_unlogged_actions(model, unseen)
    search = TraceValidator(model, hidden, unseen)
    if invariants:
        search.invariants = list(methods_of(model.protocol, "invariant"))
        search.step_invariants = list(methods_of(model.protocol, "step_invariant"))
    initial = list(search.execution.initial())
    states: Reached = [(state, ()) for state in initial if search.satisfies_invariants(None, state)]
    lines = list(lines)
    for line in lines:
        search.check_line_types(line)
    count = 0
    for count, line in enumerate(lines, 1):
        search.violated = search.violated if count == 1 else None
        found, tried = _advance_states(search, line, states)
        if not found:
            violated, search.invariants, search.step_invariants = search.violated, (), ()
            before = states if count > 1 else [(state, ()) for state in initial]
            if violated is not None and _advance_states(search, line, before)[0]:
                why = f"{violated} is violated by every behaviour that fits the log up to here"
                return TraceRejected(line, count, (why,), violated)
            return TraceRejected(line, count, _describe_nearest_miss(search, line, tried))
        settled = search.execution.commit_states([state for state, _ in found])
        states = [(state, way) for state, (_, way) in zip(settled, found, strict=True)]
    ways = states[0][1] if states else ()
    taken: Counter[str] = Counter()
    hidden_count = 0
    while ways:
        name, was_hidden, ways = ways
        if name:
            taken[name] += 1
            hidden_count += was_hidden
    return TraceAccepted(count, len(states), hidden_count, taken)


def _advance_states(
    search: TraceValidator, line: LogLine, states: Reached
) -> tuple[Reached, list[Snapshot]]:
    """Return the possible states after a line or, if there are none, the states that were tried.

    Usually one state has one successor, and then nothing is hashed.
    """
    level, seen = states, dict[Snapshot, ActionPath]()
    for depth in range(search.hidden + 1):
        found: Reached = [
            (new, (name, False, way))
            for old, way in level
            for name, new in search.matching_successors(line, old)
            if not name or search.satisfies_invariants(old, new)
        ]
        if len(found) > 1:
            distinct: dict[Snapshot, ActionPath] = {}
            for state, way in found:
                distinct.setdefault(state, way)
            found = list(distinct.items())
        if found:
            return found, []
        seen = seen or dict(states)
        if depth == search.hidden:
            break
        further: dict[Snapshot, ActionPath] = {}
        for state, way in level:
            for name, new in search.unlogged_successors(state):
                if new not in seen and search.satisfies_invariants(state, new):
                    further[new] = seen[new] = (name, True, way)
        if len(seen) > MOST_STATES:
            raise UsageError(
                f"{line.place}: more than {MOST_STATES:,} states are possible here; log more "
                "details, or list fewer actions as unseen"
            )
        level = list(further.items())
    return [], list(seen)


def _describe_nearest_miss(
    search: TraceValidator, line: LogLine, states: Sequence[Snapshot]
) -> tuple[str, ...]:
    """Describe the step that comes closest to matching the line."""
    best: tuple[int, list[str]] = (99, ["no step leads to what this line says"])
    for state in states[:200]:
        if not line.steps:
            wrong = search.state_mismatches(line, state)
            best = min(best, (len(wrong), wrong), key=lambda x: x[0])
            continue
        for name in line.steps:
            for arguments in islice(search.candidate_arguments(name, state), MOST_STATES):
                unlike = search.argument_mismatches(line, name, arguments)
                call = render_call(name, arguments)
                if unlike:
                    rank = (60 + len(unlike), [f"nearest is {call}, and", *unlike])
                else:
                    rank = _explain_step_failure(search, line, state, name, arguments, call)
                best = min(best, rank, key=lambda x: x[0])
    if best[0] >= 60:  # no candidate was the logged step itself, so a guard may have refused it
        for state, name in product(states[:1], line.steps):
            for arguments in islice(search.candidate_arguments(name, state, line), 1):
                if not search.argument_mismatches(line, name, arguments):
                    call = render_call(name, arguments)
                    return (
                        *best[1],
                        *_explain_step_failure(search, line, state, name, arguments, call)[1],
                    )
    return tuple(best[1])


def _explain_step_failure(
    search: TraceValidator,
    line: LogLine,
    state: Snapshot,
    name: str,
    arguments: tuple[Any, ...],
    call: str,
) -> tuple[int, list[str]]:
    execution = search.execution
    if name not in execution.actions:
        return 50, [f"{call} leads elsewhere"]
    new = execution.take(state, name, arguments)
    if new is not None:
        wrong = search.state_mismatches(line, new)
        return len(wrong), [f"after {call}", *wrong]
    with execution.universe:
        try:
            execution.actions[name](execution.thaw(state), *arguments)
        except Disabled as disabled:
            span = innermost_span(disabled)
            shown = [] if span is None else [f"at {span}", *span.excerpt().splitlines()]
            return 30, [f"{call} is not possible here", *shown]
    return 40, [f"{call} is not possible here"]
