"""Prove the clause order for every size, beside a finished proof of a cluster.

The invariant concerns one node at a time: its own count of applied entries equals the monitor's.
It needs none of the protocol's lemmas, so it is a second, small proof, and a written proof need not
know of it. It leaves out only the obligations that no handler raises an error. The finished proof
has shown those, and the monitor has no operation that can fail.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ....spec.lang.contract.binding import bind_contract
from ....spec.lang.contract.monitoring import guess_applied_counts, with_order_lemmas
from ....spec.lang.errors import SpecError, Unsupported
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.proof import Proof
from ....spec.lang.protocol import methods_of
from ...induction.bounded.finite_instance import adapt_model_to_proof
from ...induction.obligations.proof_obligations import ObligationKind, generate_obligations
from ...induction.solving.cache import ProofCache
from ...induction.solving.prover import ProofStatus, Prover, ProverSettings
from ...induction.vacuity_witnesses import find_non_vacuity_witnesses
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import RecordSort
from .prove import cross_check_encodings_with_python

__all__ = ["prove_order"]

Classes = dict[str, RecordSort | None]
"""The class of the record in each local, or None if it is not known."""


def prove_order(finished: Proof, settings: ProverSettings, *, cache: bool) -> bool:
    """Return whether order is proved. **Errors** InternalError if a formula differs from Python."""
    if (binding := bind_contract(roles := roles_of(finished.of))) is None:
        return False
    if any(x is not binding.declaration.role and node_types(x).output is not None for x in roles):
        return False  # another role may apply entries too, and has no monitor
    for field in guess_applied_counts(binding):
        with suppress(SpecError, Unsupported):  # the clause is then reported as not proved
            if _is_inductive(_state_proof(finished, field), settings, cache=cache):
                return True
    return False


def _state_proof(finished: Proof, field: str) -> Proof:
    cluster = with_order_lemmas(finished.of, field)
    goals = [x for x in methods_of(cluster, "invariant") if x != "linearizable"]
    proof = Proof(
        name="order",
        protocol=cluster,
        of=cluster,
        goals=goals,
        lemmas={x: tuple(y for y in goals if y != x) for x in goals},
        candidates=[x for x in methods_of(cluster, "invariant") if x not in goals],
        network=finished.network,
        quorums_intersect=finished.quorums_intersect,
    )
    return replace(proof, instances=[adapt_model_to_proof(proof, x) for x in finished.instances])


def _is_inductive(proof: Proof, settings: ProverSettings, *, cache: bool) -> bool:
    conditions = generate_obligations(proof)
    actions = tuple(
        replace(x, body=_decide_class_tests(x.body, {})) for x in conditions.spec.actions
    )
    conditions = replace(conditions, spec=replace(conditions.spec, actions=actions))
    store = ProofCache(proof, enabled=cache)
    prover = Prover(conditions, replace(settings, thorough=False, smtlib=None), store.read())
    results = []
    for obligation in conditions.obligations:
        if obligation.part is not ObligationKind.DEFINED:
            results.append(prover.prove_obligation(obligation))
            if not results[-1].status.holds:
                return False
    if not any(x.status is ProofStatus.PROVED for x in results):
        return True  # the cache has only what was validated
    witnesses = find_non_vacuity_witnesses(conditions)
    if witnesses.broken:
        return False
    cross_check_encodings_with_python(prover, results, witnesses)
    store.add_proofs({x.name: x.known for x in results if x.known is not None})
    return True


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
