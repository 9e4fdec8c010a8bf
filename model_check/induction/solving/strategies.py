"""Proof strategies: which lemmas, encoding style and resource limit to try, and in which order.

With too few lemmas an obligation does not follow; with too many, the solver is swamped by
quantifier instances. So small sets of lemmas come first, with low limits that then rise. The order
of the sets is: those of earlier proofs, those that the property's docstring cites, the unsat core
on a finite instance, heuristic guesses, and finally all invariants.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from ....spec.lang.classes import dataclass
from ...backends.fol.signature import EncodingOptions
from ...ir import walk
from ..obligations.proof_obligations import ObligationKind, ProofObligation, VerificationConditions

__all__ = [
    "BY_DEPTH",
    "BY_POSITIONS",
    "BY_READS",
    "FIRST_TRY_RESOURCES",
    "WITHOUT_TRIGGERS",
    "LemmaHint",
    "ProofStrategy",
    "assumes_own_invariant",
    "default_encoding",
    "escalating_strategies",
    "fallback_encodings",
    "first_attempt_encoding",
    "guess_lemma_sets",
    "mbqi_strategy",
    "seeded_strategy",
    "strategies_by_reads",
    "strategies_with_opaque_subformulas",
    "strategies_without_triggers",
    "strategy_by_goals",
]

BY_READS = EncodingOptions(tags=False, by_reads=True)
"""The main style of ``Proof(triggers="reads")``."""

WITHOUT_TRIGGERS = replace(BY_READS, by_reads=False)
"""The same formulas, as the record of such a proof has them."""

BY_POSITIONS = replace(BY_READS, by_positions=True)
"""That of ``Proof(triggers="positions")``."""

BY_DEPTH = replace(BY_POSITIONS, by_depth=True)
"""That of a written argument."""

FIRST_TRY_RESOURCES = 200_000
"""The limit for a first attempt, in Z3's resource units: one or two tenths of a second."""


@dataclass(frozen=True, slots=True)
class LemmaHint:
    """A set of lemmas that may prove an obligation. ``name`` says where it comes from; ``style`` is
    the encoding in which it succeeded before, if any."""

    name: str
    lemmas: tuple[str, ...]
    style: EncodingOptions | None = None
    split: bool = False


@dataclass(frozen=True, slots=True)
class ProofStrategy:
    """One way to try an obligation. ``split`` makes one query for each combination of outcomes of
    the action's branch conditions. ``models`` adds model-based quantifier instantiation (MBQI)."""

    name: str
    lemmas: tuple[str, ...]
    style: EncodingOptions
    resources: int
    split: bool = False
    models: bool = False


def default_encoding(conditions: VerificationConditions) -> EncodingOptions:
    """Return the encoding style that works best overall."""
    if conditions.is_argument or conditions.by_search:
        return BY_DEPTH
    if conditions.proof.triggers != "tags":
        return BY_READS if conditions.proof.triggers == "reads" else BY_POSITIONS
    return EncodingOptions(order=conditions.proof.order, integers="looked up", named=True)


def first_attempt_encoding(conditions: VerificationConditions) -> EncodingOptions:
    """Return the main style with records sealed where possible, which is faster but proves less."""
    if default_encoding(conditions).by_reads:
        return default_encoding(conditions)
    return replace(
        default_encoding(conditions), sealed=bool(conditions.opaque_record_rewriter.records)
    )


def fallback_encodings(main: EncodingOptions) -> dict[str, EncodingOptions]:
    """Return the fallback encoding styles, by the label that reports show for each."""
    other = "axioms" if main.order == "int" else "int"
    return {
        "at all places": replace(main, integers="places"),
        "all unfolded": replace(main, integers="places", named=False),
        f"order as {other}": replace(main, order=other),
        "at all integers": replace(main, integers="all", named=False),
        "integers untagged": replace(main, integers="untagged", named=False),
    }


def escalating_strategies(
    main: EncodingOptions,
    hints: Iterable[LemmaHint],
    limits: Sequence[int],
    *,
    styles: int | None = None,
) -> Iterator[ProofStrategy]:
    """Yield, for each limit, every distinct set of lemmas in the main style and then in others.

    ``styles`` is the number of alternative styles to use. By default all are used, followed by case
    splitting.
    """
    sets: dict[tuple[str, ...], str] = {}
    for h in hints:
        sets.setdefault(h.lemmas, h.name)
    for limit in limits:
        for lemmas, name in sets.items():
            yield ProofStrategy(name, lemmas, main, limit)
        for said, style in list(fallback_encodings(main).items())[:styles]:
            for lemmas, name in sets.items():
                yield ProofStrategy(f"{name}, {said}", lemmas, style, limit)
        if styles is None:
            for lemmas, name in sets.items():
                yield ProofStrategy(f"{name}, by cases", lemmas, main, limit, split=True)


def strategies_with_opaque_subformulas(
    main: EncodingOptions, hints: Iterable[LemmaHint], most: int
) -> Iterator[ProofStrategy]:
    """Yield strategies that give the solver less: subformulas made opaque, or quorum axioms
    omitted.

    They succeed quickly if that suffices, and otherwise the solver soon runs out of instances.
    """
    bare = replace(main, named=False, laws=False)
    for h in hints:
        if h.lemmas:
            little, more = min(most, FIRST_TRY_RESOURCES), min(most, 5 * FIRST_TRY_RESOURCES)
            for said, style, limit in (
                ("closed", replace(bare, closed="all"), little),
                ("quorums closed", replace(bare, closed="quorums"), more),
                ("without laws", bare, more),
                ("quorums closed, with laws", replace(bare, closed="quorums", laws=True), little),
            ):
                yield ProofStrategy(f"{h.name}, {said}", h.lemmas, style, limit)


def mbqi_strategy(main: EncodingOptions, hint: LemmaHint, limit: int) -> ProofStrategy:
    """Return the strategy that leaves instantiation to the solver's candidate models. It decides
    stratified formulas, and so can also refute an obligation.

    Tags only hinder it. An order among the integers needs them, since they say which are in it.
    """
    style = replace(main, tags=main.order == "int", named=False, integers="untagged")
    return ProofStrategy(f"{hint.name}, by models", hint.lemmas, style, limit, models=True)


def seeded_strategy(main: EncodingOptions, hint: LemmaHint, limit: int) -> ProofStrategy:
    """Return the strategy that instantiates quantifier alternations with few terms."""
    style = replace(mbqi_strategy(main, hint, limit).style, seeded=True)
    return ProofStrategy(f"{hint.name}, from seeds", hint.lemmas, style, limit, models=True)


def strategy_by_goals(main: EncodingOptions, hint: LemmaHint, limit: int) -> ProofStrategy:
    """Return the strategy for an invariant over several messages, which has a case for each
    combination of old and new ones."""
    style = replace(seeded_strategy(main, hint, limit).style, by_goals=True)
    return ProofStrategy(f"{hint.name}, by goals", hint.lemmas, style, limit, models=True)


def strategies_without_triggers(
    main: EncodingOptions, hint: LemmaHint, limit: int
) -> Iterator[ProofStrategy]:
    """Yield strategies that do not rely on the terms by which lemmas are usually instantiated."""
    by_models = mbqi_strategy(main, hint, limit)
    yield seeded_strategy(main, hint, 2 * limit)
    yield by_models
    yield ProofStrategy(
        f"{hint.name}, by premises",
        hint.lemmas,
        replace(main, by_premises=True),
        limit,
        models=True,
    )
    yield replace(by_models, style=replace(by_models.style, tags=True, order="int"))
    said = "at all integers"
    yield ProofStrategy(f"{hint.name}, {said}", hint.lemmas, fallback_encodings(main)[said], limit)


def strategies_by_reads(
    main: EncodingOptions, hint: LemmaHint, limit: int, split: bool
) -> Iterator[ProofStrategy]:
    """Yield the variations of a style with read triggers. Few obligations need the quorum axioms,
    and ``shallow`` then only changes the order in which the solver splits cases."""
    bare = replace(main, laws=False)
    shallow = replace(bare, shallow=True)
    for said, style, most in (
        (", without laws", bare, limit // 4),
        ("", main, limit // 8),
        (", without laws, shallow", shallow, limit),
        (", without laws", bare, limit),
        (", without laws, at all keys", replace(shallow, integers="all"), limit),
    ):
        yield ProofStrategy(hint.name + said, hint.lemmas, style, max(1, most), split)


def assumes_own_invariant(obligation: ProofObligation) -> bool:
    """Return whether an obligation has its own property as a hypothesis."""
    return obligation.part is ObligationKind.CONSECUTION or (
        obligation.part is ObligationKind.DEFINED and obligation.action is None
    )


def guess_lemma_sets(
    conditions: VerificationConditions, obligation: ProofObligation, own: tuple[str, ...]
) -> Mapping[str, list[str]]:
    """Return heuristic sets of lemmas: none, those over the same fields, and all."""
    fields = fields_accessed_by_obligation(obligation)
    near = [
        x for x, p in conditions.invariants_by_name.items() if walk.fields_read(p.body) <= fields
    ]
    return {
        "goal only": list(own),
        "shared fields": [*own, *near],
        "all lemmas": list(conditions.invariants_by_name),
    }


def fields_accessed_by_obligation(obligation: ProofObligation) -> set[str]:
    """Return the fields that the property reads, and those that the action reads or writes."""
    found: set[str] = set()
    if obligation.action is not None:
        found |= walk.fields_read(obligation.action.body) | walk.fields_written(
            obligation.action.body
        )
    if obligation.goal is not None:
        found |= walk.fields_read(obligation.goal.body)
    return found
