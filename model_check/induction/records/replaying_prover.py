"""Prove each obligation of a ``Proof(triggers="reads")`` from its record, and else by its hints.

Such a proof is too large for the search, so its record is about its own encoding. An edit then
costs only the obligations that no longer replay.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import field, replace
from functools import cached_property

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Unsupported
from ...backends.fol.solver import SharedContext
from ..argument.search import ProofSearch
from ..obligations.proof_obligations import ProofObligation
from ..solving.cache import CachedProof, hash_obligation_inputs
from ..solving.prover import Prover
from ..solving.queries import QueryEncoder
from ..solving.results import ObligationResult, ProofStatus
from ..solving.strategies import BY_READS, WITHOUT_TRIGGERS
from .format import Parts
from .trigger_records import TriggerRecorder

__all__ = ["ReplayingProver"]

STRATEGY = "from the record"


@dataclass
class ReplayingProver(Prover):
    """``record`` has the parts of each query. With ``ProverSettings.lock``, each result has those
    of its own queries."""

    record: Mapping[str, Parts] = field(default_factory=dict)
    _shared: SharedContext = field(default_factory=SharedContext)

    @cached_property
    def _plain(self) -> QueryEncoder:
        return self.encoder_for_options(BY_READS).with_other_hints(WITHOUT_TRIGGERS)

    @cached_property
    def _recorder(self) -> TriggerRecorder:
        return TriggerRecorder(self.encoder_for_options, self.settings.resources)

    def prove_obligation(
        self, obligation: ProofObligation, among: Sequence[str] | None = None
    ) -> ObligationResult:
        start_s, recorded = time.process_time(), dict[str, Parts]()
        with suppress(Unsupported):  # the hints report it
            names = (
                self._plain.name_in_record(obligation, x)
                for x in self._plain.queries(obligation, ())
            )
            recorded = {x: self.record.get(x, {}) for x in names}
        is_ground = all(x.steps is not None for own in recorded.values() for x in own.values())
        is_complete = bool(recorded) and all(recorded.values())
        needs_triggers = self.settings.smtlib is not None or self.settings.solver != "z3"
        is_replayable = is_complete and is_ground and not needs_triggers
        if is_replayable and (found := self._replay(obligation, among, recorded)):
            return replace(found, seconds=time.process_time() - start_s)
        result = super().prove_obligation(obligation, among)
        if result.status is not ProofStatus.PROVED or result.known is None:
            return result
        if self.settings.lock:
            searches = self._list_searches(obligation, result.lemmas, {})
            made = ((k, self._recorder.record(x, result.known.style)) for k, x in searches)
            result = replace(result, record=(*made,))
        return replace(result, searched=int(is_replayable or bool(recorded and not is_complete)))

    def _replay(
        self, obligation: ProofObligation, among: Sequence[str] | None, parts: Mapping[str, Parts]
    ) -> ObligationResult | None:
        """A lemma of the record counts only if the obligation may assume it."""
        wanted = {x for own in parts.values() for part in own.values() for x in part.lemmas}
        lemmas = tuple(x for x in self.usable_hypothesis_names(obligation, among) if x in wanted)
        searches = self._list_searches(obligation, lemmas, parts)
        if not all(x.follow_record() for _, x in searches):
            return None
        work, seeds = sum(x.work for _, x in searches), self.settings.seeds
        stable = sum(
            all(x.follow_record() for _, x in self._list_searches(obligation, lemmas, parts, seed))
            for seed in range(1, seeds + 1)
        )
        known = CachedProof(
            digest=hash_obligation_inputs(self.conditions, obligation, lemmas, (BY_READS, False)),
            lemmas=lemmas,
            style=BY_READS,
            split=False,
            strategy=STRATEGY,
            work=work,
            seconds=0.0,
        )
        return ObligationResult(
            obligation.key, ProofStatus.PROVED, STRATEGY, lemmas, work,
            stable=(stable, seeds) if seeds else None, known=known,
            record=(*parts.items(),) if self.settings.lock else (),
        )  # fmt: skip

    def _list_searches(
        self,
        obligation: ProofObligation,
        lemmas: Sequence[str],
        parts: Mapping[str, Parts],
        seed: int = 0,
    ) -> list[tuple[str, ProofSearch]]:
        """Return a search for each query of an obligation, with the query's name."""
        found = []
        for query in self._plain.queries(obligation, lemmas):
            name = self._plain.name_in_record(obligation, query)
            search = ProofSearch(
                lambda _: self._plain, query, self.settings,
                own=obligation.property_name, cited=lemmas,
                record=parts.get(name, {}), shared=self._shared, seed=seed,
            )  # fmt: skip
            found.append((name, search))
        return found
