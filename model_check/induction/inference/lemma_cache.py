"""Keep the lemmas of a search, so that the next one starts from them.

A lemma is stored by the texts of its predicates, and is only a candidate when it is read. So an
edit of the protocol needs no invalidation, and nothing that is stored is executed.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import product

from ....spec.lang.proof import Proof
from ...native.machine.cache import hash_key_parts
from ..solving.cache import JsonCache
from .lemma import RELATIONS, Lemma, Literal, VariableComparison
from .lemma_source import is_expressible_in_python
from .predicates import Predicate
from .sample_store import MAX_VARIABLES
from .term_source import format_term
from .terms import alpha_normalise

__all__ = ["LemmaCache", "StoredLemma", "restore_lemmas"]

StoredLemma = tuple[int, list[tuple[str, tuple[int, ...], bool]], list[tuple[int, str, int]]]
"""A lemma's tier, literals and constraints."""


class LemmaCache:
    """The cache entry of one protocol, which proofs with lemmas of the user's share."""

    def __init__(self, proof: Proof, *, enabled: bool) -> None:
        self._name = hash_key_parts([proof.of.__module__, proof.of.__qualname__])
        self._kept = JsonCache("lemmas", list[StoredLemma], enabled=enabled)

    def read(self) -> list[StoredLemma]:
        """Return the lemmas of the last search."""
        return self._kept.get(self._name) or []

    def write(self, lemmas: Iterable[tuple[Lemma, int]]) -> None:
        """Replace them by some lemmas with their tiers."""
        made: list[StoredLemma] = [
            (tier, [(_key_of(p), xs, value) for p, xs, value in x.literals], [*x.constraints])
            for x, tier in lemmas
        ]
        self._kept.put(self._name, made)


@lru_cache(maxsize=4096)
def _key_of(p: Predicate) -> str:
    return format_term(alpha_normalise(p.formula))


def restore_lemmas(
    stored: Iterable[StoredLemma], tier: int, predicates: Sequence[Predicate]
) -> Iterator[Lemma]:
    """Yield the lemmas of a tier that are well-sorted over some predicates."""
    for _, literals, constraints in (
        x for x in stored if x[0] == tier and 0 < len(x[1]) <= MAX_VARIABLES
    ):
        options = [
            [
                Literal(p, xs, value)
                for p in predicates
                if _key_of(p) == text and len(p.sorts) == len(xs)
            ]
            for text, xs, value in literals
        ]
        for chosen in product(*options):  # `$0 > 0` exists for each kind of ints
            uses = {use for p, xs, _ in chosen for use in zip(xs, p.sorts, strict=True)}
            sorts = dict(uses)
            if sorted(x for x, _ in uses) != list(range(min(len(uses), MAX_VARIABLES))):
                continue
            if all(
                op in RELATIONS and i in sorts and sorts[i] == sorts.get(j)
                for i, op, j in constraints
            ):
                made = Lemma(
                    tuple(sorts[i] for i in sorted(sorts)),
                    chosen,
                    tuple(VariableComparison(*x) for x in constraints),
                )
                if is_expressible_in_python(made):
                    yield made
