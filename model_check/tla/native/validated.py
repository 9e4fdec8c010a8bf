"""The native search as the commands run it: with translation validation before its result."""

from __future__ import annotations

from ...explore.search import Why
from .cross_check import CrossCheck
from .packing import PackingSearch
from .probes import PackedProbe, Probe

__all__ = ["ValidatedSearch"]


class ValidatedSearch(PackingSearch):
    """**Errors** InternalError from ``run`` if the evaluator disagrees on a sample of states."""

    cross_check: CrossCheck | None = None

    def probe(self) -> Probe:
        return PackedProbe(self, self.packed) if self.packed else Probe(self)

    def conclude(self) -> None:
        found = self.found
        if found.broken or found.stopped in (Why.MEMORY, Why.INTERRUPTED):
            return
        look = self.runner.resume()
        self.cross_check = CrossCheck(self.probe())
        try:
            self.cross_check.run()
        except MemoryError:
            found.stopped = found.stopped or Why.MEMORY
        self.runner.look = look
        found.cross_checked = len(self.cross_check.checked)
