"""The evidence for a verdict: the instance, the kind of search, and its statistics."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from dataclasses import field

from ... import __version__
from ...spec.lang.classes import dataclass
from ..explore.fingerprint_statistics import FingerprintStatistics
from ..explore.property_checks import PropertyKind
from ..explore.system import GuardStatistics, Remark, Waiver
from .instance_bounds import InstanceBounds
from .stages import StageRecord

__all__ = [
    "ActionCoverage",
    "CheckedProperty",
    "DeadAction",
    "Evidence",
    "ReportOnlyDetails",
    "software_versions",
]


@dataclass(frozen=True, slots=True)
class CheckedProperty:
    """A property that was checked."""

    kind: PropertyKind
    name: str


@dataclass(frozen=True, slots=True)
class ActionCoverage:
    """How often an action was taken.

    **Units** ``transitions`` counts steps, one for each choice of arguments; ``enabled_in`` counts
    the states that enable it, and ``discovered`` the new states that it found.
    """

    name: str
    transitions: int
    enabled_in: int
    discovered: int


@dataclass(frozen=True, slots=True)
class DeadAction:
    """An action that was never enabled, with counts for its guards.

    The ``requires`` were counted over ``states`` states. The first that never held is the cause.
    """

    name: str
    states: int
    requires: tuple[GuardStatistics, ...]

    @property
    def blocking_guard(self) -> GuardStatistics | None:
        """The first guard that was evaluated and never held."""
        return next((r for r in self.requires if r.asked and not r.held), None)


@dataclass(frozen=True, slots=True, kw_only=True)
class ReportOnlyDetails:
    """What the text report needs to know besides the evidence. The JSON document omits it."""

    reference: str = "plain Python"
    """The semantics against which the engine was cross-checked."""
    proviso: str = ""
    """An unverified assumption on which "holds" depends."""
    qualifier: str = ""
    """What a result of one line says in place of the notes."""
    caveat: str = ""
    """What the headline adds for a variant: its change is untested, or a violation is auxiliary."""
    notes: tuple[str, ...] = ()
    """Further lines about the search."""
    of_stages: tuple[str, ...] = ()
    """The lines of the stages that ran beside the written models."""
    pages: tuple[str, ...] = ()
    """The pages of the manual that explain a failure in the lab."""
    costs: tuple[str, ...] = ()
    """The notes that are the table of costs of a pass in the lab."""
    postconditions: tuple[str, ...] = ()
    """The properties of the kind ``REACHABLE`` that are TLA+ postconditions."""
    steps_cut: bool = False
    """Whether a constraint on steps excluded any."""
    assumptions_only: bool = False
    """Whether the model has no behaviours, so that only its assumptions were checked."""
    is_translated: bool = True
    """False for node code that only plain Python can run."""
    interrupted: bool = False
    """Whether Ctrl-C ended the search, which a verdict with violations does not otherwise tell."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Evidence:
    """The instance, the kind of search, and its statistics.

    **Counts** ``transitions`` counts one step for each action and choice of arguments out of each
    expanded state; it is not a property of the model, and differs between tools. ``depth`` counts
    states, with initial states at depth 1; it is None if the search does not measure it.
    ``outside`` counts the states one step outside the constraint, which are checked but not among
    ``states``. With ``outside_at_least``, not all of those were stored and counted. With
    ``at_least``, walks met more states than were stored, so state counts are lower bounds.
    ``permutations`` is the order of the symmetry group: with it, all counts are of one state of
    each orbit. ``gates`` is the size of the formula of a bounded check, which visits no states.

    **Resources** ``memory_bytes`` is the peak of the whole process, or 0 if it was not measured.
    ``disk_bytes`` is the size of the states that did not fit into memory. ``checkpoint`` is the
    directory from which the search can be resumed. ``stopped_by`` is the operating system's message
    if it refused something, or the stage in which time ran out. ``fingerprint`` is set if
    fingerprints were requested, in which case a state may have been omitted.

    **Engines** ``engine`` names the engines that did the work, and ``engine_note`` says why another
    did not. ``found_by_walk`` is the number of the random walk that found a violation.
    ``cross_checked`` counts the states on which translation validation compared the engine with
    plain Python, or with the TLA+ evaluator; ``not_cross_checked`` are the formulas that it left
    out.

    **Warnings** ``unjudged`` are the properties that were not checked: liveness after an incomplete
    search, and kinds that a bounded check does not support. ``warnings`` are the gaps, the
    notes and the waivers. ``not_seen`` counts the blocks that a sample of the states did
    not reach. ``growing`` has lines about variables that seem unbounded, so that the search would
    not end. With ``cut_off``, a constraint allows only the initial states.

    **Stages** The first model of a user's protocol has a record of each stage of ``check``, and so
    has the result of a later stage that fails.
    """

    model: str
    protocol: str
    bounds: InstanceBounds
    engine: str
    engine_note: str = ""
    search: str
    permutations: int | None = None
    states: int = 0
    transitions: int = 0
    depth: int | None = None
    initial: int = 0
    outside: int = 0
    walks: int = 0
    gates: int | None = None
    seconds: float = 0.0
    memory_bytes: int = 0
    disk_bytes: int = 0
    checkpoint: str | None = None
    stopped_by: str = ""
    fingerprint: FingerprintStatistics | None = None
    at_least: bool = False
    outside_at_least: bool = False
    complete: bool = False
    levels: tuple[int, ...] = ()
    properties: tuple[CheckedProperty, ...] = ()
    actions: tuple[ActionCoverage, ...] = ()
    dead: tuple[DeadAction, ...] = ()
    vacuous: tuple[str, ...] = ()
    unreached: tuple[str, ...] = ()
    unjudged: tuple[str, ...] = ()
    warnings: tuple[Remark, ...] = ()
    not_seen: int = 0
    growing: tuple[str, ...] = ()
    cut_off: bool = False
    cross_checked: int = 0
    not_cross_checked: tuple[str, ...] = ()
    seed: int | None = None
    found_by_walk: int | None = None
    stages: tuple[StageRecord, ...] = ()
    versions: Mapping[str, str] = field(default_factory=dict)
    remarks: ReportOnlyDetails = field(default=ReportOnlyDetails(), repr=False)

    @property
    def states_per_s(self) -> float:
        return self.states / self.seconds if self.seconds > 0 else 0.0

    @property
    def states_or_orbits_label(self) -> str:
        """What ``states`` counts."""
        return "state" if self.permutations is None else "orbit"

    @property
    def has_no_properties(self) -> bool:
        """Whether the model has no property, so that the verdict is vacuous."""
        return not self.properties and not self.unjudged

    @property
    def entries(self) -> set[str]:
        """The actions and properties of which a gap or a waiver speaks, so that no note has to."""
        return {x.entry.rpartition(".")[2] for x in self.warnings}

    @property
    def is_vacuous(self) -> bool:
        """Whether a complete search shows that a part of the model had no effect, or a bounded
        check had to leave a property out."""
        remarked = any(not isinstance(x, Waiver) for x in self.warnings)
        if self.gates is not None:
            return bool(remarked or self.unjudged)
        silent = self.dead or self.vacuous or remarked or self.has_no_properties
        return self.complete and (bool(silent) or not self.states)


def software_versions() -> Mapping[str, str]:
    """Return the versions of the software that produced the verdict."""
    return {"ballotproof": __version__, "python": sys.version.split()[0]}
