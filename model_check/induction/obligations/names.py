"""The names of proof obligations and of their hypotheses, as values and as text.

Reports, ``--obligation``, ``Proof(lemmas=...)``, the cache and lock files have them as text.
Only this module knows how that text is put together.
"""

from __future__ import annotations

from typing import NamedTuple

__all__ = ["IN_ANY_STATE", "ObligationKey", "is_primed", "primed", "unprimed"]

IN_ANY_STATE = "any state"
"""The subject of an obligation that is about one state, and no step."""


class ObligationKey(NamedTuple):
    """Identifies an obligation within its proof. As text it is ``accept/agreement``.

    ``subject`` is an action, ``any state``, or a property whose definedness is claimed. ``claim``
    is a property, or the word for definedness. A key of ``Proof(lemmas=...)`` that stands for all
    obligations of a property has an empty subject.
    """

    subject: str
    claim: str

    @classmethod
    def parse(cls, text: str) -> ObligationKey:
        subject, _, claim = text.rpartition("/")
        return cls(subject, claim)

    @classmethod
    def of_implication(cls, invariant: str) -> ObligationKey:
        """Return the key of the obligation that an invariant follows from others."""
        return cls(IN_ANY_STATE, invariant)

    def __str__(self) -> str:
        return f"{self.subject}/{self.claim}" if self.subject else self.claim


def primed(lemma: str) -> str:
    """Return the name of the hypothesis that a lemma holds after the step."""
    return f"{lemma}'"


def is_primed(hypothesis: str) -> bool:
    return hypothesis.endswith("'")


def unprimed(hypothesis: str) -> str:
    """Return the lemma of a hypothesis, whether that is about the state before or after a step."""
    return hypothesis.removesuffix("'")
