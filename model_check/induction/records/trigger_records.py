"""Make the record of a query that a proof's own triggers have proved. Nothing here is trusted."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial

from ...backends.fol.signature import EncodingOptions
from ...backends.fol.terms import conjuncts
from ..argument.goals import Subgoal, join_subgoals
from ..argument.search import MODERATE, ProofSearch
from ..certificates.flat_form import FlatForm
from ..solving.queries import GOALS_PER_QUERY, QueryEncoder
from .format import MOST_STEPS, Part, Parts
from .proof_instances import GuidedSearch
from .steps import write_steps

__all__ = ["TriggerRecorder"]

SEEDS = 3
PARTS_PER_SUBGOAL = 8
"""A long goal is recorded in pieces, since a certificate's ground prover is slow on the whole."""


class TriggerRecorder:
    """Records the queries of one proof, within Z3's ``resources`` for each attempt."""

    def __init__(self, encoders: Callable[[EncodingOptions], QueryEncoder], resources: int) -> None:
        self._encoders, self._resources, self._flat = encoders, resources, FlatForm()

    def record(self, search: ProofSearch, style: EncodingOptions) -> Parts:
        """Return the parts of a query that ``style`` proves, each of which has been replayed once.
        If the instances of any are not found, the one part has only the lemmas."""
        parts: Parts = {}
        for subgoal in _list_pieces(search):
            if (part := self._find_part(search, subgoal, style)) is None:
                return {"": Part((*search.query.hypotheses,))}
            parts[subgoal.address] = part
        return parts

    def _find_part(
        self, search: ProofSearch, subgoal: Subgoal, own: EncodingOptions
    ) -> Part | None:
        lemmas, query = search.query.hypotheses, replace(search.query, goal=subgoal.formula)
        others = replace(own, shallow=not own.shallow), replace(own, integers="all")
        for style, seed in (*((own, x) for x in range(SEEDS)), *((x, 0) for x in others)):
            encoder = self._encoders(style)
            formulas = [f for _, f in encoder.query_to_named_assertions(query)]
            proof = self._flat.refute(
                formulas, encoder.signature, style, resources=self._resources, seed=seed
            )
            if proof is None or not search.try_instances(
                subgoal, lemmas, MODERATE,
                start=partial(GuidedSearch, encoder.signature, self._flat, proof),
            ):  # fmt: skip
                continue
            proved = search.proved.pop()
            for names in dict.fromkeys(
                (proved.used if subgoal.address else (*lemmas,), (*lemmas,))
            ):
                scope = search.scope_of(subgoal, names, "")
                assert scope is not None
                part = Part(names, write_steps(scope, proved.instances or ()))
                if scope.steps <= MOST_STEPS and search.replay(subgoal, part):
                    return part
        return None


def _list_pieces(search: ProofSearch) -> Iterator[Subgoal]:
    whole = Subgoal(search.query.goal)
    if len(conjuncts(whole.formula)) <= GOALS_PER_QUERY:
        yield whole
        return
    parts = search.split(whole)
    for i in range(0, len(parts), PARTS_PER_SUBGOAL):
        yield join_subgoals(parts[i : i + PARTS_PER_SUBGOAL])
