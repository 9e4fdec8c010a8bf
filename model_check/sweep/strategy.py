"""What the searches of a sweep have in common: they run in turns, and each turn has a result."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Generator
from contextlib import contextmanager

from ...spec.lang.classes import dataclass
from ...spec.lang.model import Model
from ..answers.expectation import Outcome, outcome_of
from ..answers.verdict import Deadlocked, Unknown, Verdict, Violated
from ..checking.check import RuntimeErrorWithTrace
from ..discovery.discover import FoundModel
from ..discovery.model_overrides import Overrides
from ..explore.search import StopReason
from ..support.shell import join_words

__all__ = [
    "FIRST_TURN_S",
    "TURN_GROWTH",
    "Announce",
    "PortfolioSearch",
    "SearchAttempt",
    "is_violation",
    "naming_instance",
]

FIRST_TURN_S = 4.0
TURN_GROWTH = 8
"""An exhaustive search that does not end in its turn starts over later, with this many times as
long a turn."""

Announce = Callable[[str], None]
"""Called with the name of an instance before it is searched."""


def is_violation(verdict: Verdict) -> bool:
    return isinstance(verdict, Violated | Deadlocked)


@contextmanager
def naming_instance(origin: FoundModel, overrides: Overrides) -> Generator[None]:
    """Add to a run-time error in the block the instance in which its steps can be taken."""
    try:
        yield
    except RuntimeErrorWithTrace as error:
        error.instance = join_words([origin.identity, *overrides.words()])
        raise


@dataclass(frozen=True, slots=True)
class SearchAttempt:
    """The search of one instance, ``model``, which is ``origin`` changed by ``overrides``. If it
    has ``failed``, the sweep ends and reports it."""

    strategy: str
    origin: FoundModel
    overrides: Overrides
    model: Model
    verdict: Verdict
    failed: bool
    note: str = ""
    run: str = ""  # the argument of `check --run` for a failure of the search by rounds

    @property
    def outcome(self) -> Outcome:
        expect = self.model.expect
        outcome = outcome_of(self.verdict, expect)
        return outcome_of(self.verdict, None) if self.failed and outcome.as_expected else outcome

    @property
    def is_sampled(self) -> bool:
        return self.strategy == "random" or self.verdict.evidence.seed is not None

    @property
    def was_interrupted(self) -> bool:
        return isinstance(self.verdict, Unknown) and self.verdict.why is StopReason.INTERRUPTED


class PortfolioSearch(ABC):
    """One search of the portfolio.

    ``attempts`` has the best result for each instance, and ``notes`` what could not be done.
    """

    name: str

    def __init__(self) -> None:
        self.attempts: dict[object, SearchAttempt] = {}
        self.notes: list[str] = []
        self.used_s = 0.0

    @abstractmethod
    def next_time_slice_s(self) -> float | None:
        """Return how long the next turn may take; None if nothing is left to do."""

    @abstractmethod
    def search_for_time_slice(self, seconds: float, announce: Announce) -> SearchAttempt | None:
        """Search for at most ``seconds``. Return None if no instance was searched.

        **Errors** SpecError for an error of the specification.
        """
