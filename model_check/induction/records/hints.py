"""The record of a ``Proof`` with triggers that the search by subgoals does not prove.

It has no instances, but says for each obligation which lemmas have sufficed, and in which style.
The prover tries that first, as it does with the entries of its cache after an edit.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ...backends.fol.signature import EncodingOptions
from ..obligations.proof_obligations import VerificationConditions
from ..solving.cache import CachedProof
from ..solving.prover import ObligationResult
from ..solving.strategies import (
    LemmaHint,
    default_encoding,
    fallback_encodings,
    first_attempt_encoding,
    strategies_by_reads,
    strategies_with_opaque_subformulas,
)
from .format import Hint

__all__ = ["RECORDED", "read_hints", "write_hints"]

RECORDED = "the record"
"""The name of a strategy that a record has suggested."""


def _list_styles(conditions: VerificationConditions) -> dict[str, EncodingOptions]:
    """A record can choose only among styles that the prover would try anyway."""
    main, hint = default_encoding(conditions), LemmaHint("", ("",))
    if main.by_reads:
        strategies, found = strategies_by_reads(main, hint, 1, False), {}
    else:
        strategies = strategies_with_opaque_subformulas(main, [hint], 1)
        found = {"sealed": first_attempt_encoding(conditions), **fallback_encodings(main)}
    return {"": main, **found, **{x.name.removeprefix(", "): x.style for x in strategies}}


def write_hints(
    conditions: VerificationConditions, results: Iterable[ObligationResult]
) -> dict[str, Hint]:
    names = {style: name for name, style in reversed(_list_styles(conditions).items())}
    return {
        x.name: Hint(x.lemmas, names[x.known.style], x.known.split)
        for x in results
        if x.known is not None and x.known.style in names
    }


def read_hints(
    conditions: VerificationConditions, hints: Mapping[str, Hint]
) -> dict[str, CachedProof]:
    """Return entries for the prover's memory. No digest is empty, so none counts as a proof."""
    styles, known = _list_styles(conditions), conditions.invariants_by_name
    return {
        name: CachedProof(
            digest="",
            lemmas=tuple(y for y in x.lemmas if y.removesuffix("'") in known),
            style=styles[x.style],
            split=x.split,
            strategy=RECORDED,
            work=0,
            seconds=0.0,
        )
        for name, x in hints.items()
        if x.style in styles
    }
