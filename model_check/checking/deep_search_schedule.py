"""Share one processor between the exact unrolling of ``bound`` and its deep search.

The deep search never changes the result of an exact search that finishes, so its time is lost if
there is no bug. It therefore gets a small part of the time that the exact search is predicted to
need, but gets it in advance. If the exact search cannot finish in time, the deep search gets most.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Collection, Iterator, Sequence

from ..backends.circuit.circuit import Circuit
from ..backends.circuit.deep_search import DeepSearch
from ..backends.circuit.unroll import Unrolling
from ..backends.interpret import Interpreter
from ..explore.search import Finding

__all__ = ["DeepSearchSchedule"]

HEAD_START_S = 0.02
FULL_SHARE = 8.0
"""After a head start, the deep search gets at most this many CPU seconds for each exact one."""

QUICK_S = 1.0
ADVANCE = 0.1
"""It gets this part of the predicted remaining time of the exact search, beyond ``QUICK_S``."""
MAX_EXPONENT = 3
"""The prediction fits a power of the depth to the costs so far, but no higher one than this."""

FULL_SHARE_S = 15.0
"""Once the deep search has had this long, its share falls to a tenth."""


def predict_total_s(costs_s: Sequence[float], depth: int) -> float:
    """Extrapolate the cumulative costs of depths 0, 1 and so on to a greater depth.

    >>> [round(predict_total_s([d**p for d in range(5)], 40)) for p in (1, 2)]
    [40, 1600]
    """
    last, half = len(costs_s) - 1, len(costs_s) // 2
    exponent = 1.0
    if half < last and costs_s[-1] > costs_s[half] > 0:
        exponent = min(MAX_EXPONENT, math.log(costs_s[-1] / costs_s[half], last / half))
    return costs_s[-1] * math.pow(depth / last, exponent)


class DeepSearchSchedule:
    """Runs a deep search whenever the exact circuit checks its limits. With ``first``, a finding
    ends the exact search with TimeoutError. Otherwise ``on_finding`` is told of each."""

    def __init__(
        self,
        system: Interpreter,
        depth: int,
        spare: Callable[[], int],
        on_finding: Callable[[], None],
        *,
        first: bool,
        seconds: float | None,
    ) -> None:
        self._system, self._depth, self._spare, self._first = system, depth, spare, first
        self._on_finding, self._limit_s = on_finding, math.inf if seconds is None else seconds
        self._costs_s: list[float] = []  # the time of the exact search up to each completed depth
        self._search: DeepSearch | None = None
        self._exact = Circuit()
        self._turns: Iterator[None] = iter(())
        self._start_s = self._used_s = 0.0

    @property
    def finding(self) -> Finding | None:
        return None if self._search is None else self._search.finding

    def run_beside(self, unrolling: Unrolling, names: Collection[str]) -> None:
        """Start or continue to search for violations of the named properties. Call this whenever
        the exact search has completed a depth."""
        if self._search is None:
            spec, self._exact = unrolling.spec, unrolling.circuit
            selected = [p for p in spec.properties if p.name in names]
            self._search = DeepSearch(spec, self._system, selected, self._depth, self._new_circuit)
            self._turns, self._start_s = self._search.turns(), time.process_time()
            self._exact.on_limit_check = self._take_turns
        self._costs_s.append(time.process_time() - self._start_s - self._used_s)

    def stop(self) -> None:
        self._exact.on_limit_check, self._turns = None, iter(())

    def _new_circuit(self) -> Circuit:
        circuit = Circuit(self._spare)
        circuit.deadline_s = self._exact.deadline_s
        return circuit

    def _allowance_s(self, exact_s: float) -> float:
        """Return the time that the deep search may have had when the exact one has had this."""
        path = None if self.finding is None else self.finding.path
        depth = self._depth if path is None else len(path.steps)
        total_s = predict_total_s([*self._costs_s, exact_s], depth)
        earned_s = FULL_SHARE * (exact_s - HEAD_START_S)
        if not self._first and (total_s <= self._limit_s or path is not None):
            earned_s = min(earned_s, ADVANCE * (total_s - exact_s - QUICK_S))
        return min(earned_s, FULL_SHARE_S + (earned_s - FULL_SHARE_S) / 10)

    def _take_turns(self) -> None:
        origin_s, known = time.process_time() - self._used_s, self.finding
        allowed_s = self._allowance_s(origin_s - self._start_s)
        for _ in self._turns if self._used_s < allowed_s else ():
            self._used_s = time.process_time() - origin_s
            if self.finding is not known:
                if self._first:
                    raise TimeoutError
                self._on_finding()
                return
            self._exact.check_deadline()
            if self._used_s >= allowed_s:
                return
