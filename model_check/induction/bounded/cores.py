"""Unsat cores on finite instances: the lemmas that each proof obligation depends on.

If an obligation holds on an instance, the solver reports the hypotheses that it used, and this core
is then minimised by deletion. The result proves the obligation on that instance only. A proof for
every size seldom needs more, however, and is much easier with few hypotheses than with all.

The cores of all obligations together form the dependency graph of the proof.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ....spec.lang.errors import Unsupported
from ....spec.lang.model import Model
from ...backends.circuit.solver import SolverName, solver_version
from ...native.machine.cache import hash_key_parts
from ..obligations.proof_obligations import ObligationKind, ProofObligation, VerificationConditions
from ..solving.cache import JsonCache, instance_cache_key
from .finite_instance import (
    FiniteInstance,
    ObligationStatus,
    adapt_model_to_proof,
    fastest_installed_sat_solver,
    try_encode_instance,
)

__all__ = ["Cores", "NotInductive", "OnDemand", "cores", "cores_on"]

Cores = dict[str, tuple[str, ...] | None]
"""For each obligation's name, the lemmas that suffice for it, in source order; None if the
obligation fails or is undecided."""


NOT_INDUCTIVE = "not inductive"
"""The start of the reason of a proof obligation that a finite instance refutes."""


class NotInductive(Exception):
    """An obligation fails on a finite instance, so it cannot be proved."""


class OnDemand:
    """Computes unsat cores lazily, one obligation at a time, on the first instance of a proof.

    Each core is cached under a hash of its inputs, so editing one action keeps the other cores.
    """

    def __init__(self, conditions: VerificationConditions, *, cache: bool = True) -> None:
        self.conditions = conditions
        self.solver = fastest_installed_sat_solver()
        self._store = JsonCache("cores", tuple[str, ...], enabled=cache)
        self._finite: FiniteInstance | None = None
        self._impossible = not conditions.proof.instances

    def core(self, cell: ProofObligation) -> tuple[str, ...] | None:
        """Return the lemmas that suffice for an obligation; None if they cannot be determined.

        **Errors** NotInductive when the obligation fails on the instance.
        """
        if self._impossible or cell.part in (ObligationKind.INITIATION, ObligationKind.IMPLIED):
            return None
        if cell.property_name in self.conditions.premises:
            return None
        name = self._cache_key(cell)
        if (found := self._store.get(name)) is not None:
            return found
        finite = self.finite()
        if finite is None:
            return None
        try:
            status = finite.check_obligation(cell)
        except Unsupported:  # an action is too large to encode; the prover needs no core
            self._finite, self._impossible = None, True
            return None
        match status:
            case ObligationStatus.HOLDS:
                made = _minimise_core(finite, cell, finite.unsat_core(cell))
                self._store.put(name, made)
                return made
            case ObligationStatus.FAILS:
                raise NotInductive(
                    f"{NOT_INDUCTIVE} in the instance `{finite.model.name}`; "
                    f"`prove --bounded --obligation {cell.name}` shows the step"
                )
            case _:
                return None

    def finite(self) -> FiniteInstance | None:
        """Return the instance, encoding it on first use; None if it cannot be encoded."""
        if self._finite is None and not self._impossible:
            self._finite = try_encode_instance(
                self.conditions, self.conditions.proof.instances[0], self.solver
            )
            self._impossible = self._finite is None
        return self._finite

    def _cache_key(self, cell: ProofObligation) -> str:
        c = self.conditions
        return hash_key_parts(
            [
                "core 1",
                repr([(f.name, f.sort) for f in c.spec.fields]),
                *(repr(replace(p, doc="")) for p in (*c.invariants, *c.assumptions)),
                "" if cell.action is None else repr((cell.action.parameters, cell.action.body)),
                "" if cell.goal is None else repr(replace(cell.goal, doc="")),
                cell.name,
                _instance_cache_key_for_proof(c, c.proof.instances[0]),
                f"{self.solver.value} {solver_version(self.solver)}",
            ]
        )


def cores(
    conditions: VerificationConditions,
    *,
    solver: SolverName = SolverName.Z3,
    resources: int | None = None,
    cache: bool = True,
) -> Cores:
    """Return, for each obligation, the union of its cores on all instances not marked slow.

    An obligation that fails on one of them has no core. Results are cached on disk under a hash of
    their inputs.

    **Errors** Unsupported when an instance cannot be encoded.
    """
    quick = [m for m in conditions.proof.instances if not m.slow]
    made: Cores = {}
    for model in quick:
        for cell, lemmas in _cached_cores(
            conditions, model, solver, resources, cache=cache
        ).items():
            before = made.get(cell, ())
            if before is None or lemmas is None:
                made[cell] = None
            else:
                made[cell] = _in_source_order(conditions, {*before, *lemmas})
    return made


def _cached_cores(
    conditions: VerificationConditions,
    model: Model,
    solver: SolverName,
    resources: int | None,
    *,
    cache: bool,
) -> Cores:
    store = JsonCache("cores", Cores, enabled=cache)
    name = hash_key_parts(
        [
            "cores 1",
            repr(conditions.spec),
            repr([p.name for p in (*conditions.invariants, *conditions.steps)]),
            _instance_cache_key_for_proof(conditions, model),
            repr(resources),
            f"{solver.value} {solver_version(solver)}",
        ]
    )
    if (found := store.get(name)) is not None:
        return found
    made = cores_on(FiniteInstance(conditions, model, solver=solver, resources=resources))
    store.put(name, made)
    return made


def _instance_cache_key_for_proof(conditions: VerificationConditions, model: Model) -> str:
    """Serialise everything that determines an instance, for use in a cache key."""
    instance = adapt_model_to_proof(conditions.proof, model)
    return repr(
        (instance_cache_key(instance), instance.lengths, instance.integers, str(instance.network))
    )


def cores_on(finite: FiniteInstance) -> Cores:
    """Return the cores on one instance.

    **Cost** per obligation, up to one query for each lemma of its core; most are easy.
    """
    made: Cores = {}
    for cell in finite.conditions.obligations:
        if cell.part is ObligationKind.INITIATION:
            continue
        if cell.part is ObligationKind.CONSECUTION and finite.is_property_unaffected_by_action(
            cell
        ):
            made[cell.name] = (cell.property_name,)
        elif finite.check_obligation(cell) is ObligationStatus.HOLDS:
            made[cell.name] = _minimise_core(finite, cell, finite.unsat_core(cell))
        else:
            made[cell.name] = None
    return made


def _minimise_core(
    finite: FiniteInstance, cell: ProofObligation, core: frozenset[str]
) -> tuple[str, ...]:
    """Drop lemmas one at a time, last in the source first, while the rest suffice."""
    left = _in_source_order(finite.conditions, core)
    for name in reversed(left):
        if name in left:
            rest = tuple(x for x in left if x != name)
            if finite.check_obligation(cell, rest) is ObligationStatus.HOLDS:
                left = _in_source_order(finite.conditions, finite.unsat_core(cell, rest))
    return left


def _in_source_order(conditions: VerificationConditions, names: Iterable[str]) -> tuple[str, ...]:
    chosen = set(names)
    return tuple(p.name for p in conditions.invariants if p.name in chosen)
