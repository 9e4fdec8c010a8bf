"""Find what an author has written only for the proof: lemmas, and helpers that name a concept."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from inspect import signature
from types import FunctionType

from ....spec.lang.errors import SpecError
from ....spec.lang.proof import Proof
from ....spec.lang.source import hints_of, show_type
from ...discovery.discover import PROOFS
from ...ir import nodes as n
from ..obligations.proof_obligations import VerificationConditions
from . import terms as t
from .predicates import Predicate, arguments_with
from .whole_values import VariableSort

__all__ = ["authors_lemmas", "concept_predicates"]

PACKAGE = PROOFS.rpartition(".")[0]


def _authors_methods(proof: Proof) -> Iterator[tuple[str, FunctionType]]:
    """Yield the methods of a proof's class that come from neither the language nor a shipped
    proof."""
    shipped = f"{PROOFS}.", f"{PACKAGE}.spec."
    members = {k: v for cls in reversed(proof.protocol.__mro__) for k, v in vars(cls).items()}
    for name, method in members.items():
        if isinstance(method, FunctionType) and not method.__module__.startswith(shipped):
            if not method.__code__.co_filename.startswith("<"):  # as generated source is named
                yield name, method


def authors_lemmas(conditions: VerificationConditions) -> list[str]:
    """Return the invariants that the author has added to the protocol in the proof's class."""
    proof, invariants = conditions.proof, conditions.invariants_by_name
    return [x for x, _ in _authors_methods(proof) if x in invariants and not hasattr(proof.of, x)]


def concept_predicates(
    proof: Proof, spec: n.Spec, variables: Sequence[VariableSort]
) -> list[Predicate]:
    """Return the helpers with a truth value that nothing calls. ``spec`` is not inlined."""
    sorts = {str(x): x for x in variables}
    called = {f.name for f in spec.functions}
    made = []
    for name, method in _authors_methods(proof):
        if name not in called and not hasattr(method, "__kind__"):
            with suppress(SpecError, KeyError):  # it has parameters that no lemma can supply
                hints, names = hints_of(method), list(signature(method).parameters)[1:]
                own = tuple(sorts[show_type(hints[x])] for x in names)
                formula = t.call(t.field(name), *arguments_with(len(own), {}))
                made += [Predicate(own, formula, name)] * (hints["return"] is bool)
    return made
