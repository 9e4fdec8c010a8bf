"""The standing of each obligation while a proof goes on. It outlasts a time limit or Ctrl-C."""

from __future__ import annotations

import math
import time
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import replace

from ...induction.obligations.names import IN_ANY_STATE
from ...induction.obligations.proof_obligations import ProofObligation, VerificationConditions
from ...induction.solving.queries import is_trivially_preserved
from ...induction.solving.results import NOT_TRIED, ObligationResult, ProofStatus, Standing

__all__ = ["STALL_S", "STALL_SHARE", "Tally"]

STALL_S, STALL_SHARE = 3.0, 0.25
"""A proof has stalled if it has proved nothing for this long, and for this share of its time."""


class Tally:
    """Watches a prover. ``tell`` is called before each step that may not return in time."""

    def __init__(self, tell: Callable[[Tally], None] = lambda _: None) -> None:
        self.tell = tell
        self.conditions: VerificationConditions | None = None
        self.results: dict[str, ObligationResult] = {}
        self.counts = Counter[Standing]()
        self.start_s = self._advanced_s = time.monotonic()
        self._open: dict[str, ObligationResult] = {}
        """The obligations that were tried and are not proved."""
        self._running: dict[str, float] = {}

    def begin(self, conditions: VerificationConditions, wanted: Sequence[ProofObligation]) -> None:
        self.conditions = conditions
        for x in (x for x in wanted if x.name not in self.results):
            untried = ObligationResult(x.key, ProofStatus.UNKNOWN, reason=NOT_TRIED)
            is_trivial = is_trivially_preserved(x)
            self._store(ObligationResult(x.key, ProofStatus.UNCHANGED) if is_trivial else untried)

    def start(self, so_far: ObligationResult) -> None:
        """Note what the result of a running obligation would be if it were stopped now."""
        if not (self._running or self._open):  # loading the proof is no stall
            self._advanced_s = time.monotonic()
        self._running.setdefault(so_far.name, time.monotonic())
        self._store(so_far)
        self.tell(self)

    def add(self, result: ObligationResult) -> None:
        """Note the result of a turn, which a later one may improve."""
        started_s = self._running.pop(result.name, None)
        if result.status.holds and started_s is not None:
            self._advanced_s = time.monotonic()
        self._store(result, 0.0 if started_s is None else time.monotonic() - started_s)
        if self._is_optional(result) and not (result.status.holds or result.is_unfinished):
            self.counts[self.results.pop(result.name).standing] -= 1
            del self._open[result.name]

    def _is_optional(self, result: ObligationResult) -> bool:
        """Whether it derives an invariant that the steps may preserve instead."""
        conditions, (subject, name) = self.conditions, result.key
        if conditions is None or subject != IN_ANY_STATE or name in conditions.inherited:
            return False
        why = conditions.justifications.get(name)
        return name in conditions.invariants_by_name and not (why and why.is_derived)

    def _store(self, result: ObligationResult, spent_s: float = 0.0) -> None:
        if result.standing is Standing.NOT_TRIED and result.name not in self.results:
            if self._is_optional(result):
                return
        if (earlier := self._open.pop(result.name, None)) is not None:
            spent_s += earlier.seconds
            if result.is_unfinished and not earlier.is_unfinished:
                result = earlier  # it says more
            elif result.standing is Standing.NOT_TRIED:
                result = earlier
        if result.standing in (Standing.REFUTED, Standing.UNDECIDED):
            result = self._open[result.name] = replace(result, seconds=spent_s)
        if result.name in self.results:
            self.counts[self.results[result.name].standing] -= 1
        self.results[result.name] = result
        self.counts[result.standing] += 1

    def list_open(self) -> list[ObligationResult]:
        """Return what was tried and is not proved, with the wall time that it has taken so far."""
        now_s = time.monotonic()
        return [
            replace(x, seconds=x.seconds + now_s - self._running[k]) if k in self._running else x
            for k, x in self._open.items()
        ]

    @property
    def stalls_at_s(self) -> float:
        """From when on more time is unlikely to help, unless another obligation is proved."""
        if self.counts[Standing.REFUTED]:
            return 0.0
        patience_s = (self._advanced_s - self.start_s) * STALL_SHARE / (1 - STALL_SHARE)
        return self._advanced_s + max(STALL_S, patience_s) if self._open else math.inf
