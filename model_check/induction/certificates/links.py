"""Prove that the prover's weakest preconditions agree with the stated transitions. Untrusted.

The prover simplifies a property while it substitutes a step into it, and its proofs are about the
result. The checker only primes symbols. A *link* is the proof that leads from one to the other.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple

from ...support.worker_pool import run_in_parallel
from ..solving.results import RESOURCES
from .arguments import refute_briefly
from .checker import Premises, needed_links
from .formula_translation import without_hints
from .ground_prover import Step, refute
from .quantifier_instances import QuantifierInstantiator
from .transition_system import CertificateTransitionSystem

__all__ = ["add_links"]


class Attempt(NamedTuple):
    """One query for a link. ``resources`` is Z3's limit, and ``models`` lets it build models. The
    other fields are as for :meth:`.CertificateTransitionSystem.link_query`."""

    resources: int
    guarded: bool = False
    models: bool = False
    lean: bool = False
    deep: bool = False
    opaque: bool = False


ATTEMPTS = (
    Attempt(500_000),
    Attempt(1_000_000, models=True),
    Attempt(3_000_000, guarded=True),
    Attempt(3_000_000, guarded=True, models=True),
)
"""The search comes after the first of these, and the others are the last resort."""

ATTEMPTS_BY_READS = (
    Attempt(500_000),
    Attempt(3_000_000, lean=True),
    Attempt(3_000_000, guarded=True),
    Attempt(6_000_000, lean=True),
    Attempt(1_000_000, models=True),
    Attempt(3_000_000, deep=True),
    Attempt(6_000_000, deep=True, opaque=True),
)
"""Each attempt has its own tuning of Z3. On the large formulas of a core, building models can
take minutes within a higher limit. The search is slower than these attempts."""

MOST_LINKS_WITH_MODELS = 300
"""In a larger proof of code, Z3 may not return from building a model, whatever its limit."""


def add_links(
    statement: CertificateTransitionSystem,
    entries: list[dict[str, Any]],
    jobs: int,
    report: Callable[[int, int, str], None] | None,
) -> list[str]:
    """Add the links of each property to one of its entries. Return those that were not found."""
    system = statement.as_system()
    shared = QuantifierInstantiator(statement.translate)

    attempts = ATTEMPTS_BY_READS if statement.style.by_reads else ATTEMPTS
    needed = needed_links(entries)
    may_build_models = not statement.style.by_reads or len(needed) <= MOST_LINKS_WITH_MODELS

    def prove(place: str, name: str, converse: bool, premises: Premises) -> dict[str, Any] | None:
        renaming = statement.link_renaming(place, name)
        for seed, (resources, guarded, models, lean, deep, opaque) in enumerate(attempts):
            may_search = seed == 1 and not (statement.style.by_reads or renaming)
            if may_search and (steps := _search(statement, place, name, converse, premises)):
                return statement.numbering.encode_refutation(steps)
            if models and not may_build_models:
                continue
            query = statement.link_query(
                place, name, converse=converse, guarded=guarded, lean=lean, deep=deep, opaque=opaque
            )
            instantiator, translate = shared, statement.translate
            if opaque:  # the laws of quorums are about hidden conditions
                translate = translate.with_other_hints(replace(statement.style, laws=False))
            if renaming or lean or opaque:
                instantiator = QuantifierInstantiator(translate, renaming, by_lookups=lean)
            instances = instantiator.find_refuting_instantiations(
                query,
                replace(statement.style, shallow=True) if lean else statement.style,
                resources=resources,
                seed=seed,
                models=models,
            )
            if instances is not None and (steps := refute(system.terms, premises, instances)):
                return statement.numbering.encode_refutation(steps)
        return None

    tasks: dict[tuple[str, str], Callable[[], dict[str, Any] | None]] = {
        (place, name): partial(prove, place, name, converse, premises)
        for (place, name), converse in needed.items()
        if (premises := system.link(place, name, converse)) is not None
    }
    entry_of = {entry["obligation"][2]: entry for entry in entries}
    unlinked = []
    found = zip(tasks, run_in_parallel(list(tasks.values()), jobs), strict=True)
    for done, ((place, name), refutation) in enumerate(found, 1):
        if refutation is None:
            unlinked.append(f"{place}/{name}")
        else:
            entry_of[name].setdefault("links", {})[f"{place}/{name}"] = refutation
        if report is not None:
            report(done, len(tasks), f"certificate of {place}/{name}")
    return unlinked


def _search(
    statement: CertificateTransitionSystem,
    place: str,
    name: str,
    converse: bool,
    premises: Premises,
) -> list[Step] | None:
    """Search for the link of an invariant, in a proof with tags."""
    query = statement.link_query(place, name, converse=converse, guarded=False)
    plain = replace(
        query, facts=(*map(without_hints, query.facts),), goal=without_hints(query.goal)
    )
    return refute_briefly(statement, statement.translate, None, plain, premises, RESOURCES)
