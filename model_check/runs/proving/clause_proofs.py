"""Prove the clauses order and validity for every size, beside a finished proof of a cluster.

For order, a node's own count of applied entries equals the monitor's. For validity, each command in
the state was submitted. Neither needs the protocol's lemmas, so each is a small proof of its own,
and a written proof need not know of it. Both assume that no step raises an error. The finished
proof has shown that, and a monitor has no operation that can fail.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any

from ....spec.lang.contract.binding import bind_contract
from ....spec.lang.contract.monitoring import (
    guess_applied_counts,
    why_not_monitored,
    with_order_lemmas,
    with_validity_lemmas,
)
from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import methods_of
from ...induction.bounded.finite_instance import adapt_model_to_proof
from ...induction.obligations.proof_obligations import ObligationKind, generate_obligations
from ...induction.solving.cache import ProofCache
from ...induction.solving.prover import ProofStatus, Prover, ProverSettings
from ...induction.vacuity_witnesses import NonVacuityEvidence, find_non_vacuity_witnesses
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import RecordSort
from .prove import ProofResult, cross_check_encodings_with_python

__all__ = ["prove_clause"]

Classes = dict[str, RecordSort | None]
"""The class of the record in each local, or None if it is not known."""


def prove_clause(
    finished: Proof, clause: str, settings: ProverSettings, *, cache: bool, whole: bool = False
) -> ProofResult | None:
    """Return the proof of order or validity, or None if none is found. Only a ``whole`` result has
    witnesses if all of it comes from the cache.

    **Errors** InternalError if a formula differs from Python.
    """
    for make_cluster in _list_attempts(finished.of, clause):
        with suppress(SpecError, Unsupported):  # the clause is then reported as not proved
            proof = _state_proof(finished, clause, make_cluster())
            if result := _prove_by_induction(proof, settings, cache=cache, whole=whole):
                return result
    return None


def _list_attempts(cluster: type[Any], clause: str) -> list[Callable[[], type[Any]]]:
    binding = bind_contract(roles := roles_of(cluster))
    if binding is None or why_not_monitored(cluster, clause):
        return []
    if clause == "validity":
        return [partial(with_validity_lemmas, cluster)]
    if any(x is not binding.declaration.role and node_types(x).output is not None for x in roles):
        return []  # another role may apply entries too, and has no monitor
    return [partial(with_order_lemmas, cluster, x) for x in guess_applied_counts(binding)]


def _state_proof(finished: Proof, name: str, cluster: type[Any]) -> Proof:
    goals = [x for x in methods_of(cluster, "invariant") if x != "linearizable"]
    proof = Proof(
        name=name,
        protocol=cluster,
        of=cluster,
        goals=goals,
        lemmas={x: tuple(y for y in goals if y != x) for x in goals},
        candidates=[x for x in methods_of(cluster, "invariant") if x not in goals],
        network=finished.network,
        quorums_intersect=finished.quorums_intersect,
    )
    return replace(proof, instances=[adapt_model_to_proof(proof, x) for x in finished.instances])


def _prove_by_induction(
    proof: Proof, settings: ProverSettings, *, cache: bool, whole: bool
) -> ProofResult | None:
    conditions = generate_obligations(proof)
    actions = tuple(
        replace(x, body=_decide_class_tests(x.body, {})) for x in conditions.spec.actions
    )
    spec = replace(conditions.spec, actions=actions)
    conditions = replace(conditions, spec=spec, excludes_errors=True)
    store = ProofCache(proof, enabled=cache)
    prover = Prover(conditions, replace(settings, thorough=False, smtlib=None), store.read())
    results = {}
    for obligation in conditions.obligations:
        if obligation.part is not ObligationKind.DEFINED:
            results[obligation.name] = prover.prove_obligation(obligation)
            if not results[obligation.name].status.holds:
                return None
    witnesses = NonVacuityEvidence()
    # The cache has only what was validated.
    if whole or any(x.status is ProofStatus.PROVED for x in results.values()):
        witnesses = find_non_vacuity_witnesses(conditions)
        if witnesses.broken:
            return None
        cross_check_encodings_with_python(prover, results.values(), witnesses)
        store.add_proofs({k: x.known for k, x in results.items() if x.known is not None})
    return ProofResult(conditions, results, witnesses, None, 0.0, uses_cache=cache)


def _decide_class_tests(body: Sequence[n.Stmt], classes: Classes) -> tuple[n.Stmt, ...]:
    """Drop the monitor's ``isinstance`` where a handler has just constructed the output (constant
    propagation). In a loop, its count then grows in every round, and the prover takes it for an
    induction variable. ``classes`` is updated to what is known after the block."""
    made: list[n.Stmt] = []
    for s in body:
        match s:
            case n.Let(name, value):
                classes[name] = _find_class(value, classes)
                made.append(s)
            case n.Branch(n.IsRecord(n.Var(name)) as test) if classes.get(name) is not None:
                taken = s.then if classes[name] == test.record else s.orelse
                made += _decide_class_tests(taken, classes)
            case n.Branch():
                then, orelse = (_decide_class_tests(x, dict(classes)) for x in (s.then, s.orelse))
                classes.update(walk.bound_names((s,)))
                made.append(replace(s, then=then, orelse=orelse))
            case n.Loop():
                classes.update(walk.bound_names((s,)))
                made.append(replace(s, body=_decide_class_tests(s.body, dict(classes))))
            case _:
                classes.update(walk.bound_names((s,)))
                made.append(s)
    return tuple(made)


def _find_class(e: n.Expr, classes: Classes) -> RecordSort | None:
    match e:
        case n.Record():
            return e.sort
        case n.Var(name):
            return classes.get(name)
        case n.Cast(of):
            return _find_class(of, classes)
        case n.LetIn(name, value, body):
            return _find_class(body, classes | {name: _find_class(value, classes)})
        case _:
            return None
