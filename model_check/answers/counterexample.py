"""Behaviours and counterexamples: the one trace type for both input languages.

A state maps variable names to values of the model's language, so a behaviour can be printed, drawn,
written as ITF and replayed without the engine that found it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import field, replace
from typing import Any, assert_never

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Span, shown_path
from ..explore.property_checks import PropertyKind
from ..explore.search import Path
from ..explore.system import Notation, System, SystemWithCustomNotation, SystemWithPrints
from .ansi_colours import PLAIN, Colouriser
from .node_steps import format_node_step, is_cluster_state
from .state_diff import differences, format_whole_state
from .value_formatting import render_call

__all__ = [
    "Behaviour",
    "Counterexample",
    "Step",
    "ViolatedProperty",
    "behaviour_from_path",
    "notation_of",
]

State = Mapping[str, Any]


class PythonNotation:
    """Implements :class:`~..explore.system.Notation` for specifications in Python."""

    def format_action_call(self, action: str, arguments: Iterable[Any]) -> str:
        return render_call(action, arguments)

    def format_whole_state(self, state: State) -> list[str]:
        return format_whole_state(state)

    def differences(self, before: State, after: State) -> list[str]:
        return differences(before, after)


PYTHON_NOTATION = PythonNotation()


@dataclass(frozen=True, slots=True)
class Step:
    """An action with its arguments, and the state that it leads to.

    ``place`` is where a TLA+ action is defined. ``printed`` has the lines that a handler prints.
    """

    action: str
    arguments: Mapping[str, Any]
    state: State
    place: Span | None = field(default=None, compare=False, repr=False)
    notation: Notation = field(default=PYTHON_NOTATION, compare=False, repr=False)
    printed: tuple[str, ...] = field(default=(), compare=False, repr=False)

    def call(self) -> str:
        """Return the action with its arguments: ``promise(a1, Prepare(b0))``, or for node code
        ``s1 -> s2: Ask(term=1)``."""
        if is_cluster_state(self.state) and (text := format_node_step(self.action, self.arguments)):
            return text
        return self.notation.format_action_call(self.action, self.arguments.values())


@dataclass(frozen=True, slots=True)
class Behaviour:
    """An initial state and a sequence of steps; with ``loop``, an infinite behaviour (a lasso).

    The last step of a lasso leads back to the state with the number ``loop``; the initial state is
    0. If ``loop`` is the number of the last state, the behaviour stops there. If a TLA+ ALIAS has
    replaced the states that are shown, ``unaliased`` has the real ones. A run of node code may be
    divided into ``rounds``, each a node that acts and a number of steps. ``_failing`` describes a
    further step, which raises an error.
    """

    initial: State
    steps: tuple[Step, ...]
    loop: int | None = None
    notation: Notation = field(default=PYTHON_NOTATION, compare=False, repr=False)
    unaliased: tuple[State, ...] | None = field(default=None, repr=False)
    rounds: tuple[tuple[Any, int], ...] = field(default=(), compare=False, repr=False)
    _failing: str | None = field(default=None, compare=False, repr=False)

    @property
    def stops(self) -> bool:
        """Whether the behaviour stutters for ever after its last step."""
        return self.loop == len(self.steps)

    def for_ever(self) -> str:
        """Say how a lasso continues after its last step; empty for a finite behaviour."""
        if self.loop is None:
            return ""
        if self.stops:
            return "nothing happens any more"
        return f"back to step {self.loop + 1}, and so on for ever"

    def _repr_pretty_(self, printer: Any, cycle: bool) -> None:
        """Print the behaviour in Hypothesis and IPython."""
        printer.text("\n".join(["", *self.text()]))

    def states(self) -> list[State]:
        return [self.initial, *(step.state for step in self.steps)]

    def unaliased_states(self) -> list[State]:
        """Return the values of the variables in each state, whatever an ALIAS shows."""
        return self.states() if self.unaliased is None else list(self.unaliased)

    @property
    def last(self) -> State:
        return self.steps[-1].state if self.steps else self.initial

    @property
    def is_of_nodes(self) -> bool:
        """Whether this is a behaviour of a cluster of node code."""
        return is_cluster_state(self.initial)

    def text(self, paint: Colouriser = PLAIN, marked: Mapping[int, str] | None = None) -> list[str]:
        """Return the whole initial state, then the numbered steps, each with what it changed.
        ``marked`` has a text to add to some steps."""
        width = len(str(len(self.steps)))
        indent = " " * (width + 4)
        lines = [f"  {0:>{width}}  {paint('action', 'initial state')}"]
        lines += [indent + line for line in self.notation.format_whole_state(self.initial)]
        if self.loop == 0 and self.steps:
            lines.append(indent + paint("action", "the cycle starts here"))
        before = self.initial
        for number, step in enumerate(self.steps, start=1):
            place = step.place
            where = "" if place is None else f"  \\* {shown_path(place.file)}:{place.line}"
            where += (marked or {}).get(number, "")
            lines.append(f"  {number:>{width}}  {paint('action', step.call())}{where}")
            lines += [f"{indent}| {line}" for line in step.printed]
            changed = self.notation.differences(before, step.state) or ["(nothing changes)"]
            lines += [indent + _colour_diff_line(line, paint) for line in changed]
            if number == self.loop:
                mark = (
                    "it stops in this state:" if self.stops else "the cycle starts in this state:"
                )
                lines.append(indent + paint("action", mark))
                lines += [f"{indent}  {x}" for x in self.notation.format_whole_state(step.state)]
            before = step.state
        if self.loop is not None:
            lines.append(indent + paint("action", self.for_ever()))
        return lines


def _colour_diff_line(line: str, paint: Colouriser) -> str:
    place, mark, rest = line.partition(": + ")
    if mark:
        return f"{place}: {paint('added', '+ ' + rest)}"
    place, mark, rest = line.partition(": - ")
    return f"{place}: {paint('removed', '- ' + rest)}" if mark else line


@dataclass(frozen=True, slots=True)
class ViolatedProperty:
    """A violated property, with its docstring and its place in the source.

    ``because`` says which values make it false of the last state or step, as far as that is known.
    """

    kind: PropertyKind
    name: str
    doc: str = ""
    place: str | None = None
    because: tuple[str, ...] = ()
    is_mapping: bool = field(default=True, repr=False)
    """Whether a refinement is a mapping, and not the initial predicate of a TLA+ PROPERTY."""
    is_postcondition: bool = field(default=False, repr=False)
    """Whether a property of the kind ``REACHABLE`` is a TLA+ POSTCONDITION."""
    missed: str = field(default="", repr=False)
    """Of a stall on a clock, the sentence that says who misses which goal."""
    blame: str = field(default="", repr=False)
    """Of such a stall, the sentence that names the step which causes it, if one is known."""

    def with_reasons(self, *reasons: str) -> ViolatedProperty:
        """Return the property with further reasons why it is false."""
        return replace(self, because=(*self.because, *reasons))

    def with_abstract_states_as_reason(self, *images: State) -> ViolatedProperty:
        """Return a refinement with the image of the last step, or of the initial state, as its
        reason."""
        lines = ["there it would be"]
        first, *rest = images
        if rest:
            lines = ["the mapping makes of it"]
            changed = differences(first, rest[0])
        else:
            changed = format_whole_state(first)
        return replace(self, because=(*lines, *(f"  {line}" for line in changed)))


@dataclass(frozen=True, slots=True)
class Counterexample:
    """A violated property and a behaviour that violates it: in its last state, in its last step, or
    as a lasso. The behaviour is None if a ``@reachable`` property is never reached."""

    claim: ViolatedProperty
    behaviour: Behaviour | None

    @property
    def steps(self) -> int:
        """The number of steps; of a lasso, those before its cycle."""
        if self.behaviour is None:
            return 0
        loop = self.behaviour.loop
        return len(self.behaviour.steps) if loop is None else loop

    @property
    def cycle(self) -> int | None:
        """The number of steps in the cycle of a lasso; None for a finite behaviour."""
        if self.behaviour is None or self.behaviour.loop is None:
            return None
        return len(self.behaviour.steps) - self.behaviour.loop

    @property
    def is_told_by_headline(self) -> bool:
        """Whether the first line about the violated property only repeats the verdict."""
        if self.claim.kind is PropertyKind.LIVENESS:
            return self.cycle is not None or bool(self.claim.missed)
        return self.claim.kind not in (PropertyKind.REFINEMENT, PropertyKind.DEADLOCK)

    def text(self, paint: Colouriser = PLAIN) -> list[str]:
        """Return the steps, followed by the violated property and the reasons."""
        steps = [] if self.behaviour is None else [*self.behaviour.text(paint), ""]
        return [*steps, *self.describe_violated_property_lines(paint)]

    def describe_violated_property_lines(self, paint: Colouriser = PLAIN) -> list[str]:
        """Say which property is violated, where, and with which values."""
        claim = self.claim
        steps = self.steps
        after = f"after {steps} step{'s' * (steps != 1)}" if steps else "in the initial state"
        match claim.kind:
            case PropertyKind.INVARIANT:
                head = f"{claim.name} is false {after}"
            case PropertyKind.STEP_INVARIANT:
                head = f"{claim.name} is false of step {steps}"
            case PropertyKind.REFINEMENT if not claim.is_mapping:
                head = f"{claim.name} is false {after}"
            case PropertyKind.REACHABLE if claim.is_postcondition:
                head = f"postcondition {claim.name} is false at the end of the search"
                head += ", which got this far" * (self.behaviour is not None)
            case PropertyKind.REFINEMENT:
                head = (
                    f"step {steps} has no abstract counterpart under {claim.name}"
                    if steps
                    else f"the initial state is mapped to none by {claim.name}"
                )
            case PropertyKind.DEADLOCK:
                head = f"nothing can happen any more {after}"
            case PropertyKind.LIVENESS if self.behaviour is None:
                head = f"the goal of {claim.name} is out of reach after some faults"
            case PropertyKind.LIVENESS if self.cycle is None:
                head = f"the goal of {claim.name} is out of reach {after}"
            case PropertyKind.LIVENESS:
                head = f"{claim.name} is false of this behaviour"
            case PropertyKind.REACHABLE:
                head = f"{claim.name} is never true"
            case _:
                assert_never(claim.kind)
        lines = [paint("bad", head)]
        if claim.doc:
            lines.append(f"  {claim.doc}")
        lines += [f"  {reason}" for reason in claim.because]
        if claim.place is not None:
            lines.append(f"  stated at {claim.place}")
        return lines


def notation_of(system: System) -> Notation:
    """Return the syntax in which the values of a system are printed."""
    return system.notation if isinstance(system, SystemWithCustomNotation) else PYTHON_NOTATION


def behaviour_from_path(system: System, path: Path, loop: int | None = None) -> Behaviour:
    """Convert a path of opaque states to a printable behaviour."""
    if isinstance(system, SystemWithCustomNotation):
        return _path_to_behaviour_in_custom_notation(system, system, path, loop)
    printing = system if isinstance(system, SystemWithPrints) else None
    return Behaviour(
        system.show(path.initial),
        tuple(
            Step(
                step.action,
                system.arguments_by_name(step),
                system.show(step.target),
                printed=() if printing is None else tuple(printing.list_prints(source, step)),
            )
            for source, step in zip(path.states(), path.steps, strict=False)
        ),
        loop,
    )


def _path_to_behaviour_in_custom_notation(
    system: System, presentation: SystemWithCustomNotation, path: Path, loop: int | None
) -> Behaviour:
    variables = tuple(system.show(state) for state in path.states())
    aliases = presentation.aliased_state_values(path.states())
    initial, *rest = aliases or variables
    notation = presentation.notation
    steps = tuple(
        Step(
            step.action,
            system.arguments_by_name(step),
            state,
            presentation.action_source_span(step),
            notation,
        )
        for step, state in zip(path.steps, rest, strict=True)
    )
    return Behaviour(initial, steps, loop, notation, variables if aliases else None)
