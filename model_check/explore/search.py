"""What all search algorithms share: limits, paths, results, and a base class that keeps count."""

from __future__ import annotations

import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from copy import copy
from dataclasses import field, fields, replace
from enum import Enum
from typing import Any, ClassVar, NamedTuple

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import SpecError
from ..support.time_limit import Deadline
from .fingerprint_statistics import FingerprintStatistics
from .native_probe import NativeCodeProbe
from .property_checks import PropertyChecker, PropertyKind, ViolatedProperty
from .system import LivenessInstance, State, System, Transition

__all__ = [
    "NOT_VALIDATED",
    "ActionCount",
    "DeadEnd",
    "Exploration",
    "Finding",
    "LimitReached",
    "Limits",
    "NativeLivenessCheck",
    "NativeLivenessResult",
    "Path",
    "Report",
    "RuntimeErrorFound",
    "Search",
    "SearchContext",
    "SearchCounts",
    "SearchProgress",
    "SimulationSettings",
    "StopReason",
    "ValidationSamples",
    "path_through_states",
]


class StopReason(Enum):
    """Why a search ended before it had seen all states. The values appear in JSON output."""

    STATES = "state limit"
    TIME = "time limit"
    MEMORY = "out of memory"
    DISK = "the disk cannot be written"
    WORKERS = "workers were lost again and again"
    INTERRUPTED = "interrupted"
    DEPTH = "depth limit"
    SAMPLED = "sampling only"
    SOLVER = "the solver gave up"
    UNSUPPORTED = "a requested property was not checked"
    CONSTRAINT = "cut off by a constraint"
    VIEW = "merged by a view"
    NOTHING = "nothing was explored"
    IMPORT = "left out by the import"
    RECOVERY = "no recovery within the limit"
    BUDGET = "budget of work"  # of a model that expects `NoViolationFound()`


@dataclass(frozen=True, slots=True)
class Limits:
    """When a search stops. **Units** ``depth`` counts states on a path, the first included."""

    states: int | None = None
    seconds: float | None = None
    depth: int | None = None


NO_LIMITS = Limits()


@dataclass(frozen=True, slots=True, kw_only=True)
class SimulationSettings:
    """The settings of a random simulation. ``steps`` is the greatest length of a walk."""

    MANY: ClassVar[int] = 1 << 40
    """More walks than can be taken, so that a time or state limit ends the simulation."""

    seed: int
    number: int = 100
    steps: int = 100
    first: int = 0


@dataclass(frozen=True, slots=True)
class Path:
    """A behaviour of the system: an initial state, and the steps taken from it."""

    initial: State
    steps: tuple[Transition, ...] = ()

    @property
    def last(self) -> State:
        return self.steps[-1].target if self.steps else self.initial

    def states(self) -> list[State]:
        """Return all states in order, the initial one first."""
        return [self.initial, *(step.target for step in self.steps)]

    def extended_by(self, step: Transition) -> Path:
        return Path(self.initial, (*self.steps, step))

    def extended_by_action(
        self, system: System, action: str, arguments: tuple[object, ...]
    ) -> Path | None:
        """Return the path extended by the step with this action and arguments; None if there is
        none."""
        for step in system.successors(self.last):
            if step.action == action and step.arguments == arguments:
                return self.extended_by(step)
        return None


class DeadEnd(NamedTuple):
    """Why a goal is out of reach: without the nodes ``down``, only the states ``region`` are
    reachable, and none is a goal. ``bound`` is the constraint that has cut further ones off.
    ``steps`` lead from the end of the faults to the region; ``is_shown`` if the path has them."""

    down: frozenset[Any]
    region: Sequence[State]
    bound: str
    steps: int = 0
    is_shown: bool = True


@dataclass(frozen=True, slots=True)
class Finding:
    """A violated property, with a behaviour that violates it in its last state or its last step.

    There is no behaviour when a ``@reachable`` state is never reached. A liveness counterexample is
    infinite: its last step leads back to the state with the number ``loop`` (the initial state is
    0). If ``loop`` is the number of the last state, the behaviour stops there. ``claim`` has the
    arguments of a liveness property. Under random timing, it is finite and has a ``dead_end``.
    """

    kind: PropertyKind
    name: str
    path: Path | None
    loop: int | None = None
    claim: LivenessInstance | None = None
    dead_end: DeadEnd | None = None
    obligation: int | None = None
    """The number of the false conjunct of a liveness property."""


@dataclass(slots=True)
class ActionCount:
    """The counts of one action: its steps, the states that enable it, the states that it found."""

    transitions: int = 0
    enabled_in: int = 0
    discovered: int = 0


@dataclass(slots=True)
class SearchCounts:
    """The figures that a search keeps up to date."""

    states: int = 0
    transitions: int = 0
    depth: int = 0
    """The states on the longest of the shortest paths from an initial state; 0 if not measured."""
    initial: int = 0
    outside: int = 0
    """States outside the constraint. They are checked, but neither expanded nor in ``states``."""
    levels: list[int] = field(default_factory=list)
    """The number of new states at each depth."""
    frontier: int = 0
    walks: int = 0
    actions: dict[str, ActionCount] = field(default_factory=dict)
    seconds: float = 0.0

    def as_progress(self) -> SearchProgress:
        """Return the current figures. ``levels`` and ``actions`` are shared, and not copied."""
        return SearchProgress(*[getattr(self, x.name) for x in fields(SearchCounts)])


@dataclass(slots=True)
class SearchProgress(SearchCounts):
    """What a running search reports."""

    waiting: str = ""
    """What the search waits for while it explores nothing."""
    growing: tuple[str, ...] = ()
    """Lines about variables that seem unbounded (:mod:`.unbounded_growth`)."""
    notice: str = ""
    """A finding that the user should hear of at once, while the search goes on."""
    work: float | None = None
    """What a reduced search of node code has done, in units of about a microsecond."""


@dataclass(slots=True)
class ValidationSamples:
    """What a search leaves for translation validation and coverage, besides its expanded states."""

    deepest: Sequence[State] = ()
    """Expanded states at the greatest depth, where these are not the last to be expanded."""
    reachable_states: Sequence[State] = ()
    """States that satisfy the ``@reachable`` properties."""
    enabling: dict[str, State] = field(default_factory=dict)
    """A state that enables each action, if the expanded states are only a sample."""
    covering: Sequence[State] = ()
    """Those, and a state for each branch that was taken."""
    probe: NativeCodeProbe | None = None
    """Runs the native code of the search, if it used any."""


@dataclass(slots=True)
class Exploration(SearchCounts):
    """The result of a search."""

    findings: list[Finding] = field(default_factory=list)
    halted: bool = False
    """Whether a violation ended the search."""
    stopped: StopReason | None = None
    """The limit that ended it."""
    stopped_by: str = ""
    """Details, such as the operating system's message if it refused something."""
    unreached: tuple[str, ...] = ()
    vacuous: tuple[str, ...] = ()
    long_run: bool = False
    """Whether liveness was checked too, except for the properties in ``undecided``."""
    undecided: tuple[str, ...] = ()
    cut: bool = False
    """Whether a step constraint excluded a step."""
    at_least: bool = False
    """Random walks met more states than could be stored, so all state counts are lower bounds."""
    outside_at_least: bool = False
    again: bool = True
    """Whether the walk that found a violation can be repeated from its number alone."""

    memory_bytes: int = 0
    """The peak of the whole process, or 0 if it was not measured."""
    disk_bytes: int = 0
    checkpoint: str | None = None
    """The directory from which the search can be resumed."""
    fingerprint: FingerprintStatistics | None = None

    samples: ValidationSamples = field(default_factory=ValidationSamples)
    cross_checked: int = 0
    """The states that were compared by a search that validates itself."""
    not_cross_checked: Sequence[str] = ()
    """The formulas that such a search left out."""

    expanded: Sequence[State] = ()
    """After a native search, these may be only a sample."""
    admitted_steps: set[tuple[State, State]] = field(default_factory=set)
    """The steps that satisfied the constraints, if those depend on more than the states."""
    sifter: Callable[[Exploration, Sequence[str]], NativeLivenessCheck] | None = None
    """Given this result and the names of properties, returns a native liveness check."""
    last_path: Callable[[], Path] | None = None
    """Returns a shortest path to the last state that a breadth-first search found."""
    confirm_symmetry: Callable[[], bool] | None = None
    """Tries to show that the SYMMETRY of a TLA+ model has hidden nothing from the search."""

    @property
    def complete(self) -> bool:
        """Every state within the bounds was expanded: neither a limit nor a finding ended it."""
        return self.stopped is None and not self.halted

    def raise_if_interrupted(self) -> Exploration:
        """Return this search, for a task that must not continue with a part of it after Ctrl-C."""
        if self.stopped is StopReason.INTERRUPTED:
            raise KeyboardInterrupt
        return self

    def leave_liveness_undecided(self, names: Sequence[str], why: StopReason) -> None:
        """Record that behaviours are missing, so none of these properties is known to hold."""
        if self.findings:
            violated = {finding.name for finding in self.findings}
            self.undecided = tuple(name for name in names if name not in violated)
        else:
            self.stopped = why


class NativeLivenessResult(NamedTuple):
    """What native code found out about one liveness obligation.

    ``spoken`` is whether its premise is ever true. ``states`` contain a violating behaviour or a
    run-time error, and are empty if the obligation holds. If native code is not sure of the
    violation, ``otherwise`` has the states to search when ``states`` contain none.
    """

    spoken: bool
    states: Sequence[State]
    otherwise: Sequence[State] | None = None


NativeLivenessCheck = Callable[[Any, Callable[[], None]], NativeLivenessResult]
"""A liveness check in native code. It takes the ``subject`` of a
:class:`.liveness.LivenessObligation`, and a function to call periodically, which may raise."""


class RuntimeErrorFound(Exception):
    """The specification has a run-time error in the last state of ``path`` (exit code 65)."""

    def __init__(self, error: SpecError, path: Path | None) -> None:
        super().__init__(str(error))
        self.error = error
        self.path = path


NOT_VALIDATED = "before the search was validated"
"""Said of a time limit or Ctrl-C that has ended translation validation."""


class LimitReached(Exception):
    """A limit was reached. ``by`` has details, if there are any."""

    def __init__(self, why: StopReason, by: str = "") -> None:
        super().__init__(why.value)
        self.why = why
        self.by = by


class _StopAtViolation(Exception):
    """A property is violated, and the search stops at the first violation."""


Report = Callable[[SearchProgress], None]
REPORT_EVERY_S = 0.2


class SearchContext:
    """What the searches of one check share: the limits, one deadline, and the progress callback.

    The time limit starts when the context is created, so a search that is restarted or repeated
    gets the time that is left. With ``keep_going``, a search continues after a violation.
    """

    def __init__(
        self, limits: Limits = NO_LIMITS, *, keep_going: bool = False, report: Report | None = None
    ) -> None:
        self._limits, self.keep_going, self.report = limits, keep_going, report
        self.deadline = Deadline(limits.seconds)

    @staticmethod
    def of(given: SearchContext | Limits) -> SearchContext:
        """Bare limits stand for a silent search that starts now and stops at a violation."""
        return SearchContext(given) if isinstance(given, Limits) else given

    @property
    def limits(self) -> Limits:
        """The limits, with the time that is left."""
        return replace(self._limits, seconds=self.deadline.left_s)

    def with_state_limit(self, states: int | None) -> SearchContext:
        changed = copy(self)
        changed._limits = replace(self._limits, states=states)
        return changed

    def with_report(self, report: Report | None) -> SearchContext:
        changed = copy(self)
        changed.report = report
        return changed


class Search(ABC):
    """The base class of searches. It keeps the counts, the time and the findings.

    A subclass chooses the order of states in :meth:`explore`. For each state that it expands, it
    calls :meth:`report_progress` and :meth:`count_steps` once, and it passes every violation to
    :meth:`record_violations`.
    """

    can_keep_going = True
    """If not, the search halts at every violation, and its caller may start another."""

    def __init__(
        self, system: System, claims: PropertyChecker, context: SearchContext | Limits
    ) -> None:
        self.system = system
        self.claims = claims
        self.context = context = SearchContext.of(context)
        self.limits = context.limits
        self.keep_going = context.keep_going and self.can_keep_going
        self.result = Exploration(actions={name: ActionCount() for name in system.actions})
        self._broken: set[ViolatedProperty] = set()
        self._start_s = time.monotonic()
        watched = context.report is not None or self.limits.seconds is not None
        self._next_look_s = 0.0 if watched else float("inf")

    @abstractmethod
    def explore(self) -> None:
        """Visit states until there are no more. **Errors** LimitReached when a limit is met."""

    @abstractmethod
    def current_path(self) -> Path | None:
        """Return the path to the state being evaluated, for the report of an error in it."""

    @abstractmethod
    def finish(self) -> None:
        """Complete the counts that are not kept up to date during the search."""

    def run(self) -> Exploration:
        """Explore, and return the result however the search ends. **Errors** RuntimeErrorFound."""
        result = self.result
        try:
            self.explore()
        except _StopAtViolation:
            result.halted = True
        except LimitReached as stop:
            result.stopped, result.stopped_by = stop.why, stop.by
        except KeyboardInterrupt:
            result.stopped = StopReason.INTERRUPTED
        except MemoryError:
            result.stopped = StopReason.MEMORY
        except SpecError as error:
            raise RuntimeErrorFound(error, self.current_path()) from error
        self.finish()
        result.unreached = self.claims.unsatisfied_reachability_properties
        result.vacuous = self.claims.invariants_with_unmet_premise
        result.samples.reachable_states = self.claims.reachable_states
        if result.complete:
            result.findings += [
                Finding(PropertyKind.REACHABLE, name, None) for name in result.unreached
            ]
        result.seconds = self.elapsed_s()
        return result

    # --------------------------------------------------------------------------- on the way
    def report_progress(self) -> None:
        """Report progress and enforce the time limit. **Errors** LimitReached."""
        elapsed = self.elapsed_s()
        if elapsed < self._next_look_s:
            return
        self.result.seconds = elapsed
        if self.context.report is not None:
            self.context.report(self.describe_progress())
        limit = self.limits.seconds
        if limit is not None and elapsed >= limit:
            raise LimitReached(StopReason.TIME)
        self._next_look_s = elapsed + REPORT_EVERY_S
        if limit is not None:
            self._next_look_s = min(self._next_look_s, limit)

    def describe_progress(self) -> SearchProgress:
        return self.result.as_progress()

    def elapsed_s(self) -> float:
        return time.monotonic() - self._start_s

    @property
    def start_time_and_limits(self) -> tuple[float, Limits]:
        """When the search began, and its limits as counted from then."""
        return self._start_s, self.limits

    @start_time_and_limits.setter
    def start_time_and_limits(self, clock: tuple[float, Limits]) -> None:
        self._start_s, self.limits = clock

    def count_steps(self, steps: Sequence[Transition]) -> None:
        """Count the steps out of one state."""
        self.result.transitions += len(steps)
        enabled = set()
        for step in steps:
            self.result.actions[step.action].transitions += 1
            enabled.add(step.action)
        for action in enabled:
            self.result.actions[action].enabled_in += 1

    def record_violations(
        self, broken: Sequence[ViolatedProperty], path: Callable[[], Path]
    ) -> None:
        """Record the first counterexample of each property, and halt unless ``keep_going``."""
        new = [claim for claim in broken if claim not in self._broken]
        if not new:
            return
        self._broken.update(new)
        self.claims.mark_violations_reported(new)
        made = path()
        self.result.findings += [Finding(claim.kind, claim.name, made) for claim in new]
        if not self.keep_going:
            raise _StopAtViolation

    def record_liveness_counterexample(self, finding: Finding) -> None:
        """Record a counterexample that has a cycle, and halt unless ``keep_going``."""
        self.result.findings.append(finding)
        if not self.keep_going:
            raise _StopAtViolation


def path_through_states(system: System, states: Iterable[State]) -> Path:
    """Return the path through these states, using the first step between each pair.

    Searches store only states and parents, so the steps are computed again here.
    """
    first, *rest = states
    steps: list[Transition] = []
    source = first
    for target in rest:
        steps.append(next(t for t in system.successors(source) if t.target == target))
        source = target
    return Path(first, tuple(steps))
