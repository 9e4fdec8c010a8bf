"""Turn the lemmas of a search into a proof, with the hypotheses that each obligation needs."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from ...ir import walk
from ..obligations.names import unprimed
from ..obligations.proof_obligations import ObligationKind, VerificationConditions
from ..solving.prover import ObligationResult
from .finiteness import maximum_lemmas
from .instance_encoding import DEFINED
from .lemma import Claim, Lemma
from .lemma_source import LemmaWriter
from .minimisation import ease_of_use, fewest_hypotheses, without_needless_hypotheses
from .predicates import Role
from .proof_source import ProofSource
from .search import SMALL_INSTANCE, LemmaSearch
from .starting_proof import hints_with_own_invariants

__all__ = ["add_inferred_lemmas", "lemmas_by_name", "proved_hypotheses"]


def add_inferred_lemmas(
    source: ProofSource, search: LemmaSearch, hard: Collection[str] = ()
) -> ProofSource:
    """Add the lemmas, simplest first. The obligations ``hard`` get minimal hints of their own."""
    conditions, given = search.conditions, search.conditions.invariants_by_name
    fields = (f.name for f in conditions.spec.fields)
    writer = LemmaWriter({*dir(conditions.proof.protocol), *fields})
    lemmas = sorted(search.lemmas, key=lambda x: x.complexity)
    written = {x: writer.lemma_to_source(x) for x in lemmas}
    maxima = maximum_lemmas(conditions.spec) if hard or search.fewest else []
    finite = [writer.lemma_to_source(x) for x in maxima]
    partial = {x for x, p in given.items() if x in search.claims and walk.may_raise_error(p.value)}
    bounds = {*map(Lemma.never, search.vocabulary.never_true)}

    def used_for(claim: Claim) -> list[Claim]:
        if not search.fewest:
            return search.hypotheses_used_for(claim)
        return [x for (own, _), used in search.fewest.items() if own == claim for x in used]

    defining = used_for(DEFINED)

    def name_of(claim: Claim) -> str:
        return claim if isinstance(claim, str) else written[claim].name

    def names_of(claims: Iterable[Claim]) -> tuple[str, ...]:
        """The prover does not assume that an invariant which holds is also defined, and it
        needs bounds that the narrow ints of an instance imply."""
        used = set(claims)
        used.update(defining if used & partial else ())
        used.update(bounds if used & bounds else ())
        return tuple(name_of(x) for x in search.claims if x in used)

    dropped = [*source.dropped, *(x for x in given if x not in search.claims)]
    claims = [x for x in dict.fromkeys((*search.goals, *search.claims)) if x != DEFINED]
    support = {name_of(x): names_of(used_for(x)) for x in claims}
    hints = hints_with_own_invariants(source.start, conditions, dropped)
    hints = {name: used for name, used in hints.items() if name in search.proved}
    hints |= {
        cell.name: names_of(defining)
        for cell in conditions.obligations
        if defining and cell.part is ObligationKind.DEFINED and not conditions.is_initiation(cell)
        if cell.name in hard
        or (not source.start.inherited and cell.property_name in ("", *partial))
    }
    for claim in claims:
        for action, used in search.hypotheses_by_action(claim).items():
            name, fewest = f"{action}/{name_of(claim)}", search.fewest.get((claim, action))
            some = sorted((x for x in search.claims if x in used), key=ease_of_use)
            if name in hard and fewest:
                chosen = _revise_hypotheses(search, claim, action, some)
                hints[name] = (*names_of(chosen), *(x.name for x in finite))
            elif name in hard:
                hints[name] = names_of(fewest_hypotheses(search.checkers, claim, action, some))
                hints[name] += tuple(x.name for x in finite)
            elif fewest and finite and _assumes_quorum(claim):
                hints[name] = (*names_of(fewest), *(x.name for x in finite))
            elif fewest and action and names_of(fewest) != support[name_of(claim)]:
                hints[name] = names_of(fewest)
    return replace(
        source, lemmas=[*written.values(), *finite], support=support, dropped=dropped, hard=hints
    )


def _revise_hypotheses(
    search: LemmaSearch, claim: Claim, action: str, core: Sequence[Claim]
) -> Sequence[Claim]:
    """Choose again after the prover has failed: it had too many lemmas, or lacked one that these
    instances do not need."""
    fewest = search.fewest[claim, action]
    if max(x.size for x in search.instances) < SMALL_INSTANCE:  # else the SAT solver gives up
        least = without_needless_hypotheses(search.checkers, claim, action, fewest)
        if 4 * len(least) <= 3 * len(fewest):
            return least
    return fewest if 2 * len(fewest) > len(search.claims) else [*fewest, *core]


def _assumes_quorum(claim: Claim) -> bool:
    return isinstance(claim, Lemma) and any(
        x.predicate.role is Role.PREMISE for x in claim.literals
    )


def lemmas_by_name(source: ProofSource, search: LemmaSearch) -> dict[str, Claim]:
    """Return the lemmas of a search by their names in the source that was made from them."""
    lemmas = sorted(search.lemmas, key=lambda x: x.complexity)
    return {x.name: lemma for x, lemma in zip(source.lemmas, lemmas, strict=False)}


def proved_hypotheses(
    conditions: VerificationConditions, results: Mapping[str, ObligationResult]
) -> dict[str, frozenset[Claim]]:
    """Return the invariants that each proved obligation rests on, which spares the search it."""
    made: dict[str, frozenset[Claim]] = {
        name: frozenset(unprimed(x) for x in r.lemmas)
        for name, r in results.items()
        if r.status.holds
    }
    defined = [x.name for x in conditions.obligations if x.part is ObligationKind.DEFINED]
    if all(name in made for name in defined):
        made[DEFINED] = frozenset(x for name in defined for x in made[name])
    return made
