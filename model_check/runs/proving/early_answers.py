"""Print the answer for each of an author's lemmas when it is known, while a long proof goes on."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence

from ...induction.obligations.names import IN_ANY_STATE
from ...induction.obligations.proof_obligations import ObligationKind, VerificationConditions
from ...induction.solving.handler_answers import Answer, Obstacle
from ...induction.solving.prover import ObligationResult
from .lemma_table import NOT_IMPLIED, LemmaRow, explain_lemma

__all__ = ["EarlyAnswers"]

QUIET_S = 15.0
"""A proof that ends sooner has only its report. After that, the answers so far are printed."""


class EarlyAnswers:
    """Collects the results of one proof. ``show`` gets the lines of each lemma's answer once."""

    def __init__(self, show: Callable[[Sequence[str]], None]) -> None:
        self._show, self._start_s = show, time.monotonic()
        self._holding: set[str] = set()
        self._answered: set[str] = set()
        self._waiting: list[str] = []
        self._has_explained = False

    def add(self, conditions: VerificationConditions, result: ObligationResult) -> None:
        if result.status.holds:
            self._holding.add(result.name)
        name = result.key.claim
        if name not in self._answered and (lines := self._describe(conditions, name, result)):
            self._answered.add(name)
            self._waiting += lines
        if self._waiting and time.monotonic() >= self._start_s + QUIET_S:
            self._show(self._waiting)
            self._waiting = []

    def _describe(
        self, conditions: VerificationConditions, name: str, result: ObligationResult
    ) -> list[str]:
        """Return a lemma's answer if this result settles it. The first failure is explained."""
        if result.status.holds:
            steps = (
                x.name
                for x in conditions.obligations
                if x.property_name == name and x.part is not ObligationKind.DEFINED
            )
            is_done = result.name == f"{IN_ANY_STATE}/{name}" or self._holding.issuperset(steps)
            is_own = name in conditions.justifications
            return [f"  {name} holds, if the other lemmas do"] if is_own and is_done else []
        final = (
            x
            for x in result.handlers
            if x.answer is Answer.NOT_INDUCTIVE
            or (x.advice is not None and x.advice.obstacle is not Obstacle.LITTLE_EFFORT)
        )
        if (failure := next(final, None)) is None:
            return []
        lines = [f"  {name} is {failure.answer.value} for {failure.handler}"]
        if failure.handler == IN_ANY_STATE and failure.answer is Answer.NOT_INDUCTIVE:
            lines = [f"  {name} is {NOT_IMPLIED}"]
        if not self._has_explained:
            claim, self._has_explained = conditions.invariants_by_name.get(name), True
            row = LemmaRow(
                name=name, place=str(claim.span) if claim else "", answer=failure.answer,
                edited=False, handlers=[failure], uses=[],
            )  # fmt: skip
            lines += (f"  {x}" for x in explain_lemma(row, failure))
        return lines
