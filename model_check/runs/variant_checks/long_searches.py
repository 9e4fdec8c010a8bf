"""Say early that the search of a written model of node code is unlikely to end soon."""

from __future__ import annotations

from dataclasses import replace

from ....spec.lang.model import Model
from ...answers.progress import estimate_remaining_states
from ...explore.search import Report, SearchProgress
from ...rounds.instances import Growth

__all__ = ["LongSearchNotice"]

LONG_S = 10.0
"""A search whose end cannot be estimated after this time seldom ends within a minute."""
LEAST = {"max_calls": 2}
"""Below this, a bound empties a property: one call cannot show a stale read."""


class LongSearchNotice:
    """Passes the progress of a search on, and adds a notice once."""

    def __init__(self, model: Model, report: Report) -> None:
        self._model, self._report, self._is_given = model, report, False

    def __call__(self, so_far: SearchProgress) -> None:
        if not self._is_given and so_far.seconds >= LONG_S and not so_far.notice:
            if estimate_remaining_states(so_far.levels, so_far.frontier) is None:
                so_far, self._is_given = replace(so_far, notice=self._advise()), True
        self._report(so_far)

    def _advise(self) -> str:
        """The highest bound usually costs most, since each multiplies the states."""
        constants = self._model.constants
        said = f"note: the search of `{self._model.name}` is unlikely to end soon"
        if bounds := [x for x in Growth(self._model).bounds if constants[x] > LEAST.get(x, 1)]:
            name = max(bounds, key=constants.__getitem__)
            return f"{said}; lower {name} in the model, for example to {constants[name] - 1}"
        return f"{said}; lower its sizes, or bound what grows by a @constraint"
