"""Search larger instances of node code with a fixed amount of work, several at a time.

Which instance comes next depends on the earlier results. So other processors search those that are
likely to, and the caller still asks for one after another. Its results do not depend on them.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing, suppress
from dataclasses import replace
from enum import Enum, auto
from functools import partial

from ....spec.lang.errors import BallotproofError
from ....spec.lang.model import Model
from ...answers.verdict import Holds, Violated
from ...checking.check import check, raise_if_interrupted
from ...support.resources import Resources
from ...support.worker_pool import run_in_parallel
from ..options import Options

__all__ = ["BriefSearches", "Ending", "identify_instance"]


class Ending(Enum):
    """How a search without a violation has ended."""

    COMPLETE = auto()
    UNFINISHED = auto()


def identify_instance(model: Model) -> tuple[object, ...]:
    """Return what tells the larger instances of some models apart. It cannot be hashed."""
    return model.protocol, model.sizes, model.constants


class BriefSearches:
    """``work`` is that of each search; see :func:`~...checking.check.check`."""

    def __init__(self, options: Options, work: float, jobs: int) -> None:
        self._options, self._work, self._jobs = options, work, jobs
        self._known: list[tuple[Model, Ending | None]] = []

    def search(self, model: Model, likely: Sequence[Model], most: int) -> Ending | Violated:
        """Search one instance. At most ``most`` will be asked for from now on, probably from the
        front of ``likely``. **Errors** those of ``check``."""
        if not self._is_known(model):
            self._search_ahead([model, *likely], min(self._jobs, most))
        known = (end for x, end in self._known if x == replace(model, name=x.name))
        return next(known, None) or self._search(model, self._options.threads)

    def _is_known(self, model: Model) -> bool:
        return any(identify_instance(x) == identify_instance(model) for x, _ in self._known)

    def _search_ahead(self, models: Sequence[Model], most: int) -> None:
        chosen = list[Model]()
        for model in models:
            is_new = identify_instance(model) not in map(identify_instance, chosen)
            if is_new and len(chosen) < most and not self._is_known(model):
                chosen.append(model)
        if len(chosen) > 1:
            tasks = [partial(self._search_in_worker, x) for x in chosen]
            with closing(run_in_parallel(tasks, len(tasks))) as results:
                self._known += zip(chosen, results, strict=True)

    def _search_in_worker(self, model: Model) -> Ending | None:
        """A counterexample or an error cannot leave its process, so the caller finds it again."""
        with suppress(BallotproofError):
            return result if isinstance(result := self._search(model, 1), Ending) else None
        return None

    def _search(self, model: Model, threads: int | None) -> Ending | Violated:
        options = self._options
        resources = Resources(threads=threads, memory_bytes=options.memory_bytes)
        verdict = check(model, cache=options.cache, resources=resources, most_work=self._work)
        if isinstance(raise_if_interrupted(verdict), Holds):
            return Ending.COMPLETE
        return verdict if isinstance(verdict, Violated) else Ending.UNFINISHED
