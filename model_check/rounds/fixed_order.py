"""Sample, in native code, handlers whose result may depend on the order of a set or dict.

They are compiled for one fixed order (``read_in_fixed_order``), which need not be Python's. So a
failing run counts only if plain Python repeats it step by step, and the search goes on if not. It
adds to the sampling in Python, which has the true order of each dict but takes far fewer runs.
"""

from __future__ import annotations

from ...spec.lang.errors import SpecError, Unsupported
from ..native.step import layout as at
from .compiled_steps import Disagreement
from .kernel import memory as mem
from .sampler import Sampler
from .search import FailingRun, RoundSearch

__all__ = ["FixedOrderSearch"]

MOST_UNCONFIRMED = 64
"""If a run depends on a few ties, one of this many will have Python's choices. Code that relies on
the order of a dict fails all the time, and each repetition in Python takes milliseconds."""


class FixedOrderSearch(RoundSearch):
    _unconfirmed = 0

    def run(self, work: float) -> FailingRun | None:
        self.validates = False
        try:
            return self._search_compiled(work)
        except (Disagreement, SpecError, Unsupported):  # the sampling in Python stands by itself
            return None

    def _confirm(self, sampler: Sampler) -> FailingRun | None:
        try:
            return super()._confirm(sampler)
        except Disagreement:
            self._unconfirmed += 1
            if self._unconfirmed > MOST_UNCONFIRMED:
                raise
            sampler.words[at.STATUS] = sampler.words[mem.ORIGIN] = 0
            return None
