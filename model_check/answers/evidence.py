"""What a verdict rests on: the instance, the search, and what it saw."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from dataclasses import field

from ... import __version__
from ...spec.lang.classes import dataclass
from ..explore.claims import Kind
from ..explore.fingerprint import Fingerprint
from ..explore.system import NoEffect, RequireCount
from .bounds import Bounds

__all__ = ["ActionCoverage", "DeadAction", "Evidence", "Property", "Remarks", "versions"]


@dataclass(frozen=True, slots=True)
class Property:
    """A claim that was checked."""

    kind: Kind
    name: str


@dataclass(frozen=True, slots=True)
class ActionCoverage:
    """How often an action was taken.

    **Units** ``transitions`` counts steps, one for each choice of parameters; ``enabled_in`` the
    states in which it could be taken; ``discovered`` the states first met by it.
    """

    name: str
    transitions: int
    enabled_in: int
    discovered: int


@dataclass(frozen=True, slots=True)
class DeadAction:
    """An action that was never enabled, and how far its guards got.

    ``requires`` were counted over ``states`` of the states; the first that never held is the one
    to look at.
    """

    name: str
    states: int
    requires: tuple[RequireCount, ...]

    @property
    def blocking(self) -> RequireCount | None:
        """The first guard that was asked and never held."""
        return next((r for r in self.requires if r.asked and not r.held), None)


@dataclass(frozen=True, slots=True, kw_only=True)
class Remarks:
    """What the text report needs to know besides the evidence. The JSON document omits it."""

    reference: str = "plain Python"
    """The semantics against which the engine was cross-checked."""
    proviso: str = ""
    """An unverified assumption on which "holds" depends."""
    notes: tuple[str, ...] = ()
    """Further lines about the search."""
    steps_cut: bool = False
    """Whether a constraint on steps excluded any."""
    assumptions_only: bool = False
    """Whether the model has no behaviours, so that only its assumptions were checked."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Evidence:
    """What a verdict rests on: the instance, the search, and what it saw.

    **Units** ``transitions`` counts one step for each action and choice of parameters, out of each
    expanded state; it is no property of the model and differs between tools. ``depth`` counts
    states, initial states being at depth 1; it is None when the search does not measure it.
    ``outside`` counts the states one step beyond the constraint: checked, but not among ``states``.
    With ``permutations``, states that so many exchanges of elements make of each other count once:
    states, transitions and the counts of actions are those of one state of each orbit.
    ``memory_bytes`` is what the whole process needed at most; 0 when that was not measured.
    ``disk_bytes`` is the size of the states on disk, where they did not fit into memory.
    ``checkpoint`` is the directory from which the search can be taken up again, ``stopped_by`` what
    the system said when it refused to go on. ``fingerprint`` says how states were told apart, if
    fingerprints were asked for: then a state may be omitted.
    ``engine`` names the engines that have done the work, ``engine_note`` says why another has not.
    ``outside_at_least``: not all states beyond the constraint were kept and counted.
    ``at_least``: walks met more states than were kept; counts of states are lower bounds.
    ``found_by_walk`` is the number of the random walk that broke a claim. ``gates`` is the size of
    the formula of a bounded check, which visits no states. ``unjudged`` are claims that were not
    looked at: about the long run, because not every state was, or of a kind that a bounded check
    cannot judge. ``warnings`` are what is written and had no effect, as the front end and the
    engine tell it. ``not_seen`` counts the blocks of the text that are reached from none of the
    states which were looked at, where these were not all. ``growing`` says in lines what seems to
    have no bound, so that the search would not end. ``cut_off``: a constraint allows no state
    but the initial ones. ``cross_checked`` counts the states on which translation validation has
    compared the engine with plain Python, or with the evaluator of TLA+; ``not_cross_checked`` are
    the formulas that it has left out.
    """

    model: str
    protocol: str
    bounds: Bounds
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
    fingerprint: Fingerprint | None = None
    at_least: bool = False
    outside_at_least: bool = False
    complete: bool = False
    levels: tuple[int, ...] = ()
    properties: tuple[Property, ...] = ()
    actions: tuple[ActionCoverage, ...] = ()
    dead: tuple[DeadAction, ...] = ()
    vacuous: tuple[str, ...] = ()
    unreached: tuple[str, ...] = ()
    unjudged: tuple[str, ...] = ()
    warnings: tuple[NoEffect, ...] = ()
    not_seen: int = 0
    growing: tuple[str, ...] = ()
    cut_off: bool = False
    cross_checked: int = 0
    not_cross_checked: tuple[str, ...] = ()
    seed: int | None = None
    found_by_walk: int | None = None
    versions: Mapping[str, str] = field(default_factory=dict)
    remarks: Remarks = field(default=Remarks(), repr=False)

    @property
    def states_per_s(self) -> float:
        return self.states / self.seconds if self.seconds > 0 else 0.0

    @property
    def unit(self) -> str:
        """What ``states`` counts."""
        return "state" if self.permutations is None else "orbit"

    @property
    def claims_nothing(self) -> bool:
        """Whether there was nothing to judge, so that no verdict says anything of the protocol."""
        return not self.properties and not self.unjudged

    @property
    def is_vacuous(self) -> bool:
        """Whether part of the model said or did nothing, as far as a complete search can tell;
        or is of a kind that a bounded check cannot judge."""
        if self.gates is not None:
            return bool(self.warnings or self.unjudged)
        silent = self.dead or self.vacuous or self.warnings or self.claims_nothing
        return self.complete and (bool(silent) or not self.states)


def versions() -> Mapping[str, str]:
    """What made the verdict."""
    return {"ballotproof": __version__, "python": sys.version.split()[0]}
