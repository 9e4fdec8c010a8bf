"""Adapt the lemmas that a variant inherits, before any new ones are searched for."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from dataclasses import replace

from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.values import SubsetOf
from ...induction.inference.overrides import (
    changed_parameter_sorts,
    quorum_tests_of,
    weakenings_of,
    with_other_quorums,
)
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.starting_proof import StartingProof, with_overrides
from ...induction.inference.switches import HAS_SWITCH, propose_switch_lemmas
from ...induction.obligations.names import ObligationKey
from ...induction.obligations.proof_obligations import generate_obligations
from ...induction.vacuity_witnesses import find_non_vacuity_witnesses
from ...ir import nodes as n
from ...ir import walk
from .prove import ProofResult

__all__ = ["adapt_to_new_quorums", "adapt_to_switches", "weaken_false_lemma"]


def adapt_to_new_quorums(
    start: StartingProof, prove: Callable[[StartingProof, Sequence[str]], ProofResult]
) -> StartingProof:
    """If an action takes another sort of quorums, let the lemmas that it breaks speak of that sort.
    So do those that count the same fields as they, or as the action. ``prove`` tries some
    obligations."""
    if (known := start.inherited) is None:
        return start
    for action, old, new in changed_parameter_sorts(known.of, start.proof.of):
        if not (issubclass(old, SubsetOf) and issubclass(new, SubsetOf)):
            continue
        tests = quorum_tests_of(start.proof.protocol, start.proof.of, old)
        conditions = generate_obligations(start.proof)
        lemmas = [x for x in tests if x in conditions.invariants_by_name]
        result = prove(start, [str(ObligationKey(action, x)) for x in lemmas]) if lemmas else None
        broken = [x.key.claim for x in result.unproved] if result else []
        counted = {field for x in broken for field in tests.get(x, ())}
        (body,) = (a.body for a in conditions.spec.actions if a.name == action)
        for e in walk.subexpressions(body):
            if any(isinstance(x, n.SubsetMembers) for x in walk.children(e)):
                counted |= walk.fields_read(e)
        methods = (getattr(start.proof.protocol, x) for x, read in tests.items() if read & counted)
        with suppress(SpecError, Unsupported):
            start = with_overrides(
                start, [with_other_quorums(x, old, new, counted) for x in methods]
            )
    return start


def adapt_to_switches(
    start: StartingProof, prove: Callable[[StartingProof, Sequence[str]], ProofResult]
) -> StartingProof | None:
    """Return the proof with the largest inductive set of lemmas about a variant's switches, unless
    there are none or it has them already."""
    if start.inherited is None:
        return None
    with suppress(SpecError, Unsupported):
        lemmas = [*propose_switch_lemmas(start.proof.of, start.inherited.of)]
        if any(hasattr(start.proof.protocol, x.name) for x in lemmas):
            return None
        given = generate_obligations(start.proof)
        unused = [x for x in given.invariants_by_name if x not in given.goals]
        alone = replace(start, proof=replace(start.proof, candidates=unused, lemmas={}, last=()))
        while names := {x.name for x in lemmas}:
            trial = with_overrides(alone, lemmas)
            obligations = generate_obligations(trial.proof).obligations
            result = prove(trial, [x.name for x in obligations if x.property_name in names])
            failed = {x.key.claim for x in result.unproved}
            if broken := result.witnesses.broken:
                failed.update(broken.claims)
            if names.isdisjoint(failed):
                has_hook = hasattr(start.proof.protocol, HAS_SWITCH.name)
                return with_overrides(start, [HAS_SWITCH, *lemmas] if has_hook else lemmas)
            lemmas = [x for x in lemmas if x.name not in failed]
    return None


def weaken_false_lemma(
    start: StartingProof, name: str, dropped: Collection[str]
) -> StartingProof | None:
    """Return the proof with a lemma that claims one thing less, and that the instances satisfy."""
    for override in weakenings_of(getattr(start.proof.protocol, name)):
        with suppress(SpecError, Unsupported):
            weaker = with_overrides(start, [override])
            proof = ProofSource(weaker, dropped=tuple(dropped)).proof
            broken = find_non_vacuity_witnesses(generate_obligations(proof)).broken
            if broken is None or name not in broken.claims:
                return weaker
    return None
