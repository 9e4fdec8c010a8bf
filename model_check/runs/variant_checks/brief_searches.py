"""Search larger instances of node code with a fixed amount of work, several at a time.

Which instance comes next depends on the earlier results. So other processors search those that are
likely to, and the caller still asks for one after another. Its results do not depend on them.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import ExitStack, suppress
from enum import Enum, auto
from functools import cached_property
from typing import NamedTuple

from ....spec.lang.errors import BallotproofError
from ....spec.lang.model import Model
from ...answers.verdict import Holds, Violated
from ...checking.check import check, raise_if_interrupted
from ...support.resources import Resources
from ...support.worker_pool import POLL_S, forked_pool_calling
from ..options import Options

__all__ = ["BriefSearches", "Candidate", "Ending", "identify_instance"]


class Ending(Enum):
    """How a search without a violation has ended."""

    COMPLETE = auto()
    UNFINISHED = auto()


def identify_instance(model: Model) -> tuple[object, ...]:
    """Return what tells the larger instances of some models apart. It cannot be hashed."""
    return model.protocol, model.sizes, model.constants


class Candidate(NamedTuple):
    """An instance, and the numbers from which another process builds the same one."""

    path: tuple[int, ...]
    model: Model


class BriefSearches(ExitStack):
    """``work`` is that of each search; see :func:`~...checking.check.check`. ``follow`` returns the
    instance of a path. The end of the block ends the searches that nobody has asked for."""

    def __init__(
        self, options: Options, work: float, jobs: int, follow: Callable[[Sequence[int]], Model]
    ) -> None:
        super().__init__()
        self._options, self._work, self._jobs, self._follow = options, work, jobs, follow
        self._started: list[tuple[tuple[object, ...], Future[Ending | None]]] = []

    def search(
        self, wanted: Candidate, likely: Sequence[Candidate], most: int
    ) -> Ending | Violated:
        """Search one instance. At most ``most`` will be asked for from now on, probably from the
        front of ``likely``. **Errors** those of ``check``."""
        coming = list[Candidate]()
        for x in (wanted, *likely):
            if len(coming) < most and all(_identify(x) != _identify(y) for y in coming):
                coming.append(x)
        is_shared = self._find(wanted) or min(self._jobs, len(coming)) > 1
        ending = self._search_ahead(coming) if is_shared else None
        return ending or self._search(wanted.model, self._options.threads)

    def _find(self, candidate: Candidate) -> Future[Ending | None] | None:
        return next((x for key, x in self._started if key == _identify(candidate)), None)

    @cached_property
    def _submit(self) -> Callable[[Sequence[int]], Future[Ending | None]]:
        return self.enter_context(forked_pool_calling(self._search_in_worker, self._jobs))

    def _search_ahead(self, coming: Sequence[Candidate]) -> Ending | None:
        """Keep all workers busy until the first of these searches has ended."""
        while not ((first := self._find(coming[0])) and first.done()):
            running = [x for _, x in self._started if not x.done()]
            new = next((x for x in coming if not self._find(x)), None)
            if new is not None and len(running) < self._jobs:
                self._started.append((_identify(new), self._submit(new.path)))
            else:
                wait(running, POLL_S, FIRST_COMPLETED)
        return first.result()

    def _search_in_worker(self, path: Sequence[int]) -> Ending | None:
        """A counterexample or an error cannot leave its process, so the caller finds it again."""
        with suppress(BallotproofError):
            result = self._search(self._follow(path), 1)
            return result if isinstance(result, Ending) else None
        return None

    def _search(self, model: Model, threads: int | None) -> Ending | Violated:
        options = self._options
        resources = Resources(threads=threads, memory_bytes=options.memory_bytes)
        verdict = check(model, cache=options.cache, resources=resources, most_work=self._work)
        if isinstance(raise_if_interrupted(verdict), Holds):
            return Ending.COMPLETE
        return verdict if isinstance(verdict, Violated) else Ending.UNFINISHED


def _identify(candidate: Candidate) -> tuple[object, ...]:
    """Two written models may lead to the same sizes, with other properties."""
    return candidate.path[0], *identify_instance(candidate.model)
