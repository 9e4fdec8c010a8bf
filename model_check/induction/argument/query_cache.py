"""Remember which lemmas proved a query, by the text of its formulas.

The cache of :mod:`.handler_cache` misses after any edit of a handler, and after a field is added.
Many queries are then still the same, since their lemmas do not read what has changed. No name is
part of the key, so a variant shares those with its base.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import astuple, replace

from ...backends.fol.solver import z3_version
from ...backends.fol.terms import Term
from ...native.machine.cache import hash_key_parts
from ..solving.cache import PROOFS_PER_OBLIGATION, JsonCache, encoder_source_hash
from ..solving.queries import Query, QueryEncoder

__all__ = ["QueryCache"]

Available = Mapping[str, Callable[[], Term]]
"""The hypotheses that a query may assume, each encoded on demand."""


class QueryCache:
    """For a goal and its facts, the last few proofs: their lemmas, under the digest of the whole
    query with those lemmas. Each goal is a file, so worker processes share them."""

    def __init__(self, encoder: QueryEncoder, *, enabled: bool) -> None:
        self._encoder, self._enabled = encoder, enabled
        self._kept = JsonCache("queries", dict[str, list[str]], enabled=enabled)
        # A proof may use an axiom that only an unused lemma has brought in. Axioms follow from the
        # sorts and the assumptions, which are among the facts of every query.
        sorts = sorted(repr(astuple(x)) for x in encoder.conditions.spec.sorts)
        sorts += [x.name for x in encoder.conditions.majorities]
        self._shared = hash_key_parts([encoder_source_hash(), z3_version(), *sorts])

    def look_up(
        self, query: Query, available: Available, *, skip: bool = False
    ) -> tuple[list[str], bool]:
        """Return lemmas that have proved this goal, and whether they still say the same."""
        if skip or not self._enabled:
            return [], False
        known = self._kept.get(self._digest(query, available, ())) or {}
        for digest, used in known.items():
            if available.keys() >= {*used} and digest == self._digest(query, available, used):
                return used, True
        return next(iter(known.values()), []), False

    def add(self, query: Query, available: Available, used: list[str]) -> None:
        if self._enabled:
            name = self._digest(query, available, ())
            known = {self._digest(query, available, used): used, **(self._kept.get(name) or {})}
            self._kept.put(name, dict([*known.items()][:PROOFS_PER_OBLIGATION]))

    def _digest(self, query: Query, available: Available, used: Iterable[str]) -> str:
        query = replace(query, hypotheses={x: available[x]() for x in used})
        text = self._encoder.signature.to_smtlib(self._encoder.query_to_named_assertions(query))
        return hash_key_parts([self._shared, text])
