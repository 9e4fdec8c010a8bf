"""The next-state interface between the input languages and the search algorithms.

:class:`System` is all that a search requires. Each further ability is a small protocol of its own,
which a caller tests for with ``isinstance``. States are opaque and hashable.

There are three implementations: the interpreter (:mod:`..backends.interpret`) and plain Python
(:mod:`..backends.plain_python`), which must agree on every model, and TLA+ (:mod:`..tla.system`).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Container, Hashable, Iterable, Mapping, Sequence
from enum import Enum
from typing import Any, ClassVar, NamedTuple, Protocol, runtime_checkable

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Span

__all__ = [
    "OUT_OF_TIME",
    "GuardStatistics",
    "LivenessInstance",
    "Notation",
    "PythonSystem",
    "State",
    "System",
    "SystemWithBatchInvariants",
    "SystemWithCustomNotation",
    "SystemWithFastSuccessors",
    "SystemWithLiveness",
    "SystemWithPredicateLiveness",
    "SystemWithPremises",
    "SystemWithPrints",
    "SystemWithReachability",
    "SystemWithRefinements",
    "SystemWithStepConstraint",
    "SystemWithStepProjection",
    "SystemWithStreamedInitialStates",
    "SystemWithTerminalStates",
    "TemporalOperator",
    "Transition",
    "Gap",
    "InitialProperty",
    "LargerQuorums",
    "Mistake",
    "Note",
    "Remark",
    "Waiver",
    "deduplication_key_function",
]

State = Hashable


class Transition(NamedTuple):
    """One step: its action, its arguments (opaque, see ``arguments_by_name``) and its target."""

    action: str
    arguments: tuple[Any, ...]
    target: State


class TemporalOperator(Enum):
    """The temporal operator of a liveness property that is written in Python."""

    EVENTUALLY = "eventually"
    LEADS_TO = "leads_to"
    ALWAYS_EVENTUALLY = "always_eventually"
    EVENTUALLY_ALWAYS = "eventually_always"


@dataclass(frozen=True, slots=True)
class LivenessInstance:
    """A liveness property for one choice of its parameters, which are opaque like a step's."""

    name: str
    form: TemporalOperator
    arguments: tuple[Any, ...] = ()


@dataclass(frozen=True, slots=True)
class GuardStatistics:
    """How often one ``require`` of an action was evaluated (``asked``) and how often it held.

    ``line`` and ``text`` identify the ``require``.
    """

    line: int
    text: str
    asked: int
    held: int


@dataclass(frozen=True, slots=True)
class Remark:
    """What a verdict says besides its result: a :class:`Gap`, a :class:`Note` or a :class:`Waiver`.
    An ``urgent`` one is printed even where the verdict takes only one line. ``entry`` is the name
    under which a file can waive a gap; a gap without one has to be closed."""

    message: str
    place: Span | None = None
    advice: str = ""
    urgent: bool = False
    entry: str = ""

    label: ClassVar[str]


class Note(Remark):
    """Advice, such as a branch that was never taken. It fails only under ``--strict``."""

    label = "note"


@dataclass(frozen=True, slots=True)
class Gap(Remark):
    """Something that the user has written was not checked, so the command fails."""

    urgent: bool = True

    label = "gap"


class Mistake(Gap):
    """The checker would not run what the user means, so it refuses the file before any search."""


@dataclass(frozen=True, slots=True)
class LargerQuorums(Gap):
    """Larger quorums than the minimal ones matter. ``quorums`` are the options that add them."""

    quorums: tuple[str, ...] = ()


class Waiver(Remark):
    """The user's file accepts that something is not checked."""

    label = "waived"


class InitialProperty(Note):
    """A TLA+ property speaks only of the initial states, and was checked there."""


class UntestedChange(Note):
    """The change of a variant has altered no step."""


@dataclass(frozen=True, slots=True)
class UnreachedLine(Note):
    """A statement or a part of one has not run. ``block`` is the enclosing `if`, and whether the
    statement is in its `else`."""

    block: tuple[Span, bool] | None = None


OUT_OF_TIME = Note(
    "the time limit ended the checks for vacuity", advice="raise --time to complete them"
)


class System(Protocol):
    """A finitely branching transition system with named safety properties.

    **Errors** every method, here and in the other protocols, raises SpecError when the
    specification has a run-time error.
    """

    actions: tuple[str, ...]
    invariants: tuple[str, ...]
    step_invariants: tuple[str, ...]

    key: Callable[[State], Hashable] | None
    """A search explores only the first of several states with equal keys. None means that each
    state is its own key."""

    def initial(self) -> Sequence[State]:
        """Return the initial states, each once."""
        ...

    def successors(self, state: State) -> Sequence[Transition]:
        """Return every step out of ``state``, self loops included, one per action and choice."""
        ...

    def is_within_constraints(self, state: State) -> bool:
        """Whether the state satisfies every state constraint."""
        ...

    def broken_invariants(self, state: State, only: Container[str] | None = None) -> Sequence[str]:
        """Return the invariants that are false in ``state``. With ``only``, evaluate no others."""
        ...

    def broken_step_invariants(
        self, state: State, target: State, only: Container[str] | None = None
    ) -> Sequence[str]:
        """Return the step invariants that the step violates. With ``only``, evaluate no others."""
        ...

    def show(self, state: State) -> Mapping[str, Any]:
        """Return the value of each variable, as objects of the model's language."""
        ...

    def arguments_by_name(self, transition: Transition) -> Mapping[str, Any]:
        """Return the arguments of a step by parameter name, as objects of the model's language."""
        ...


def deduplication_key_function(system: System) -> Callable[[State], Hashable]:
    """Return ``system.key``, or the identity if the system has no key function."""
    return system.key or (lambda state: state)


# ------------------------------------------------------------------- further kinds of property
@runtime_checkable
class SystemWithTerminalStates(Protocol):
    """A system in which some states without successors are not deadlocks."""

    def is_terminal(self, state: State) -> bool:
        """Whether a ``@terminal`` property allows a behaviour to end in ``state``."""
        ...


@runtime_checkable
class SystemWithReachability(Protocol):
    """A system with properties that some reachable state must satisfy."""

    reachables: tuple[str, ...]

    def satisfied_reachability_properties(
        self, state: State, names: Iterable[str]
    ) -> Sequence[str]:
        """Return those of the named ``@reachable`` properties that are true in ``state``."""
        ...


@runtime_checkable
class SystemWithRefinements(Protocol):
    """A system with refinement mappings to abstract systems."""

    refinements: tuple[str, ...]

    def broken_initial_refinements(self, state: State) -> Sequence[str]:
        """Return the refinements that map this initial state to a state that is not initial."""
        ...

    def broken_refinements(self, state: State, target: State) -> Sequence[str]:
        """Return the refinements that map the step to neither a step nor a stuttering step."""
        ...

    def abstract_state(self, name: str, state: State) -> Mapping[str, Any]:
        """Return the abstract state to which a refinement maps ``state``, field by field."""
        ...


@runtime_checkable
class SystemWithPrints(Protocol):
    """A system whose steps run code that may print."""

    def list_prints(self, source: State, step: Transition) -> Sequence[str]:
        """Return the lines that a step prints."""
        ...


@runtime_checkable
class SystemWithPremises(Protocol):
    """A system that can detect vacuous invariants."""

    def invariants_with_premise(self) -> Sequence[str]:
        """Return the invariants that have a premise: ``all(... if premise)``, ``implies(...)``."""
        ...

    def invariants_with_true_premise(self, state: State, names: Iterable[str]) -> Sequence[str]:
        """Return those of the named invariants of which a premise is true in ``state``."""
        ...


@runtime_checkable
class SystemWithLiveness(Protocol):
    """A system with liveness properties; :mod:`.liveness` checks them after the search."""

    liveness: tuple[str, ...]


class SystemWithPredicateLiveness(System, SystemWithLiveness, Protocol):
    """A system whose liveness properties each apply one :class:`TemporalOperator` to state
    predicates."""

    def liveness_instances(self, name: str) -> Sequence[LivenessInstance]:
        """Return a liveness property once for each choice of its parameters."""
        ...

    def evaluate_premise_and_conclusion(
        self, claim: LivenessInstance, state: State
    ) -> tuple[bool, bool]:
        """Evaluate the premise and the conclusion in ``state``. A missing premise is True."""
        ...

    def liveness_arguments_by_name(self, claim: LivenessInstance) -> Mapping[str, Any]:
        """Return the arguments of a liveness property by parameter name, as Python objects."""
        ...


# ---------------------------------------------------------------------- how a search proceeds
@runtime_checkable
class SystemWithStepConstraint(Protocol):
    """A system that bounds the search by steps as well as by states, like ACTION_CONSTRAINT.

    The properties of an excluded step and of its target are checked, but the search does not
    continue from that target.
    """

    reevaluates: bool
    """Whether constraints and properties depend on more than the state. A search then evaluates
    them for every generated step, as TLC does, and not once for each distinct state."""

    def allows_step(self, state: State, target: State) -> bool:
        """Whether the step satisfies every step constraint."""
        ...


@runtime_checkable
class SystemWithStreamedInitialStates(Protocol):
    """A system whose initial states may be too many to list before a limit applies."""

    def for_each_initial(self, visit: Callable[[State], None]) -> None:
        """Call ``visit`` with each initial state, possibly more than once. It may raise."""
        ...


@runtime_checkable
class SystemWithFastSuccessors(Protocol):
    """A system that lists steps faster if it need not build :class:`Transition` objects."""

    def successor_tuples(self, state: State) -> Sequence[tuple[str, Any, State]]:
        """Return what ``successors`` returns, as plain tuples. TLA+ leaves the arguments out."""
        ...


@runtime_checkable
class SystemWithBatchInvariants(Protocol):
    """A system that checks many states faster together than one by one."""

    def all_states_satisfy_invariants(
        self, states: Collection[State], invariants: Iterable[str]
    ) -> bool:
        """Whether all the states are known to satisfy the constraints and the invariants."""
        ...


@runtime_checkable
class SystemWithStepProjection(Protocol):
    """A system that knows which part of a state its step properties read."""

    def step_property_projection(self, names: Iterable[str]) -> Callable[[State], Hashable] | None:
        """Return the projection onto what the named properties read; None if there is none."""
        ...


# ---------------------------------------------------------------------- how a trace is shown
class Notation(Protocol):
    """The syntax in which one language prints values, steps and states."""

    def format_action_call(self, action: str, arguments: Iterable[Any]) -> str:
        """Return an action applied to its arguments."""
        ...

    def format_whole_state(self, state: Mapping[str, Any]) -> list[str]:
        """Return a whole state, one line for each variable."""
        ...

    def differences(self, before: Mapping[str, Any], after: Mapping[str, Any]) -> list[str]:
        """Return one line for each change between two states."""
        ...


@runtime_checkable
class SystemWithCustomNotation(Protocol):
    """A system whose traces are not printed in the notation of Python."""

    notation: Notation

    def action_source_span(self, transition: Transition) -> Span | None:
        """Return where the action of a step is defined, if that is known."""
        ...

    def aliased_state_values(self, states: Sequence[State]) -> Sequence[Mapping[str, Any]] | None:
        """Return what to print in place of each state of a path; None to print the variables."""
        ...


class PythonSystem(
    SystemWithPredicateLiveness,
    SystemWithTerminalStates,
    SystemWithReachability,
    SystemWithRefinements,
    SystemWithPremises,
    Protocol,
):
    """The abilities that every engine for a specification in Python has."""

    def guard_statistics_of_action(
        self, action: str, states: Iterable[State]
    ) -> Sequence[GuardStatistics]:
        """Count each ``require`` of an action that was never enabled, over the given states."""
        ...
