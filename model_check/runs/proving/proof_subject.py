"""What the stages of an automatic proof share: the given lemmas, the prover and the bug search."""

from __future__ import annotations

import math
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ....spec.lang.errors import SOURCE_MAPS, Span, Unsupported
from ....spec.lang.lemmas import lemmas_of
from ....spec.lang.nodes.description import is_cluster
from ....spec.lang.nodes.life_cycle import is_users
from ...induction.inference.concepts import authors_lemmas
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.search import SearchLimits
from ...induction.inference.starting_proof import StartingProof
from ...induction.obligations.proof_obligations import VerificationConditions, generate_obligations
from ...induction.solving.cache import CachedProof
from ...induction.solving.forgotten_loops import list_forgotten_loops
from ...induction.solving.prover import RESOURCES, ProverSettings
from ...induction.solving.queries import QueryEncoder, is_trivially_preserved
from ...induction.solving.strategies import default_encoding
from ...induction.vacuity_witnesses import InvariantViolation, NonVacuityEvidence
from ...ir import nodes as n
from ...support.supervision import tell_supervisor
from ..plans.stage import Outcome, conclude
from .inference_result import InferenceResult, LocalReport
from .prove import ProofResult, prove, stop_proof
from .refutation import Refuter
from .stuck_report import tell_standing
from .tally import Tally

QUERY_RESOURCES = 1_600_000
"""The default limit for one query, in Z3's resource units; other lemmas may be easier to prove."""

PATIENCE_S = 25.0
"""Inference proves most small protocols within this time, and then needs no excuse."""

WRONG_POINTS = (
    "the proof's linearization points do not fit this code, although no run was found that is not "
    "linearizable; define them in a proof with the base LinearizationPoints"
)


class GivenLemmas(NamedTuple):
    """The hypotheses and goals of a proof. Inherited lemmas are ``optional``. Those of the
    ``authors`` are goals, until a reachable state violates them."""

    conditions: VerificationConditions
    names: list[str]
    unused: list[str]
    authors: list[str]
    optional: list[str]
    false: Sequence[str]


def read_given_lemmas(start: StartingProof, false: Sequence[str]) -> GivenLemmas:
    conditions = generate_obligations(start.proof)
    if start.proof.is_argument:  # its author has told the lemmas from the claims
        added = (x for x in authors_lemmas(conditions) if x not in lemmas_of(start.proof.protocol))
        claims = [x for x in added if is_users(getattr(start.proof.protocol, x))]
        conditions = replace(conditions, goals=(*conditions.goals, *claims))
    names = list(conditions.invariants_by_name)
    steps = [p.name for p in conditions.steps if p.name not in conditions.goals]
    # A step invariant is never a hypothesis.
    if unused := [*steps, *false] if start.inherited else [*false]:
        conditions = replace(
            conditions,
            invariants=tuple(p for p in conditions.invariants if p.name not in unused),
            steps=tuple(p for p in conditions.steps if p.name not in unused),
        )
    may_drop = start.inherited or start.may_drop_lemmas
    lemmas = [x for x in conditions.invariants_by_name if may_drop and x not in conditions.goals]
    authors = [x for x in authors_lemmas(conditions) if x in lemmas]
    if not (conditions.goals or start.inherited):  # otherwise none would be needed
        authors = lemmas
    optional = [x for x in lemmas if x not in authors]
    return GivenLemmas(conditions, names, unused, authors, optional, false)


class Status:
    """Tells the user how far an attempt has come; see :func:`.infer.infer_lemmas_and_prove`."""

    def __init__(
        self,
        report: Callable[[str], None],
        show: Callable[[InferenceResult], None] | None,
        keep: Callable[[InferenceResult], None],
    ) -> None:
        self._report, self.show, self.keep = report, show, keep
        self.stage = self.text = "reading the protocol"
        self._start_s = time.monotonic()
        self.notice: Callable[[], InferenceResult] | None = None
        """Makes what is shown once the attempt has taken ``PATIENCE_S``."""

    def begin_stage(self, name: str) -> None:
        self.stage = name

    def report(self, text: str) -> None:
        self.text = f"{self.stage}: {text}"
        self._report(self.text)
        if self.notice and self.show and time.monotonic() > self._start_s + PATIENCE_S:
            notice, self.notice = self.notice, None
            self.show(notice())

    def show_once(self, made: InferenceResult) -> None:
        if self.show:
            self.show(made)
        self.show = None


class Effort(NamedTuple):
    """How the search and the prover work. With ``least``, the prover minimises its hypotheses.
    With ``locks``, a variant starts from the lock file of its base."""

    limits: SearchLimits
    cache: bool
    least: bool
    locks: bool = False


class ProofSubject:
    """A protocol that is to be proved."""

    def __init__(
        self, start: StartingProof, settings: ProverSettings, effort: Effort, status: Status
    ) -> None:
        self.settings, self.effort, self.status = settings, effort, status
        self.start, self.given = start, read_given_lemmas(start, ())
        self.open_draft: tuple[ProofSource, ProofResult] | None = None
        """The latest draft, if it has open obligations. The loop of :mod:`.drafts` keeps it."""
        self.stopped: ProofResult | None = None
        """What the prover had done of a whole draft, if it was stopped in one."""
        self._encoder: QueryEncoder | None = None
        self._loops: dict[Span, n.Loop] = {}
        self.refuted: dict[str, str] = {}
        self.unpreserved: dict[str, str] = {}
        self.local: LocalReport | None = None
        if self.is_node_code:
            status.notice = partial(self.build_incomplete_result, "")
        self.refuter = Refuter(
            start.models,
            self.given.conditions.goals,
            self.begin_phase,
            restarts=start.proof.restarts,
            may_grow=not self.is_imported_from_tla,
        )

    def begin_with(self, start: StartingProof, false: Sequence[str] = ()) -> None:
        """Take the lemmas from another proof, or leave out further ones that are ``false``."""
        self.given = read_given_lemmas(start, [*self.given.false, *false])
        self.start, self.open_draft = start, None

    @property
    def is_node_code(self) -> bool:
        return is_cluster(self.start.proof.of)

    @property
    def has_no_lemmas_of_user(self) -> bool:
        return bool(self.start.inherited) or self.start.proof.protocol is self.start.proof.of

    @property
    def is_variant_of_log(self) -> bool:
        """Whether the inherited lemmas are about a node's sequences, and so slow to check."""
        is_inherited = is_cluster(self.start.proof.of) and self.start.inherited is not None
        return is_inherited and self.given.conditions.uses_sequences

    @property
    def is_imported_from_tla(self) -> bool:
        """Whether the protocol is an import of a TLA+ module, which defines its quorums itself."""
        return getattr(sys.modules[self.start.proof.of.__module__], "__file__", "") in SOURCE_MAPS

    @property
    def log_prover_settings(self) -> ProverSettings:
        return replace(self.settings, resources=max(self.settings.resources, RESOURCES))

    @property
    def quick_prover_settings(self) -> ProverSettings:
        return replace(self.settings, thorough=False, is_inferred=not self.start.inherited)

    def note_refuted(self, broken: InvariantViolation) -> None:
        action = broken.behaviour.steps[-1].action if broken.behaviour.steps else "init"
        self.refuted |= dict.fromkeys(broken.claims, action)

    def begin_phase(self, text: str) -> float:
        """Report a phase, and return the seconds that are left. **Errors** TimeoutError."""
        if (seconds := (self.effort.limits.deadline_s or math.inf) - time.monotonic()) <= 0:
            raise TimeoutError
        self.status.report(text)
        return seconds

    def _encode_given(self) -> QueryEncoder:
        conditions = self.given.conditions
        if self._encoder is None or self._encoder.conditions is not conditions:
            self._encoder = QueryEncoder(conditions, default_encoding(conditions))
        return self._encoder

    def forgotten_loops(self) -> list[n.Loop]:
        """Return the loops that have neither a formula nor an invariant."""
        self._loops = list_forgotten_loops(self._encode_given())
        return [*self._loops.values()]

    def obligations_without_first_order_form(self) -> list[str]:
        """Return the obligations that no lemma can help with, so that none is searched for."""
        encoder, found = self._encode_given(), []
        for obligation in self.given.conditions.obligations:
            if obligation.property_name not in self.given.optional and not is_trivially_preserved(
                obligation
            ):
                try:
                    encoder.queries(obligation, ())
                except Unsupported:
                    found.append(obligation.name)
        return found

    def prove_some(self, start: StartingProof, selection: Sequence[str]) -> ProofResult:
        return self.prove_part(ProofSource(start), self.quick_prover_settings, selection)

    def prove_part(
        self, source: ProofSource, settings: ProverSettings, selection: Sequence[str]
    ) -> ProofResult:
        """Try some obligations, which is never the answer. **Errors** TimeoutError."""
        if (result := self.prove(source, settings, selection)).unproved:
            self.begin_phase("proving")
        return result

    def prove(
        self,
        source: ProofSource,
        settings: ProverSettings,
        selection: Sequence[str] = (),
        is_refuted: Callable[[Sequence[str]], bool] | None = None,
        closed: Mapping[str, CachedProof] | None = None,
    ) -> ProofResult:
        """Run the prover. A stage does not call this, but yields a :class:`.drafts.Draft`."""

        def report(done: int, of: int, name: str) -> None:
            self.status.report(f"proving {done} of {of}: {name}")

        self.begin_phase("proving")
        tally = Tally() if selection else Tally(tell_standing)
        self.stopped = None
        try:
            result = prove(
                source.proof,
                settings,
                selection=selection,
                cache=self.effort.cache,
                least=self.effort.least,
                report=report,
                related=source.start.inherited,
                is_refuted=is_refuted,
                tally=tally,
                closed=closed,
                locks=self.effort.locks,
            )
        except (TimeoutError, KeyboardInterrupt):
            if tally.conditions is not None and not selection:
                self.stopped = stop_proof(tally, source.proof)
            raise
        if result.is_stopped and not selection:
            self.stopped = result
        else:
            tell_supervisor(stuck=(None, ""))  # the search for lemmas goes on
        return result

    # ------------------------------------------------------------------------------------ results
    def conclude(self, made: InferenceResult) -> Outcome:
        """Return the outcome of a result that ends the plan. A proof stands only once the user's
        models on the networks that it does not cover have been searched."""
        scope, others = made.result.scope, self.start.models_on_other_networks
        if others and scope is not None and (scope.absences or scope.network):
            self.open_draft = None
            if violation := self.refuter.model_check(others):
                return self.refute(violation)
        return conclude(made.code, made, made.reason or "an obligation is open")

    def refute(self, violation: InvariantViolation) -> Outcome:
        return self.conclude(self.build_refuted_result(violation))

    def build_refuted_result(self, violation: InvariantViolation) -> InferenceResult:
        if violation.refutes_only_points:
            real = self.refuter.violation_in_models or self.refuter.continue_swarm_search(
                Refuter.LAST_TURNS
            )
            if real is None or real.refutes_only_points:
                return self.build_incomplete_result(WRONG_POINTS)
            violation = real
        source = ProofSource(self.start)
        found = NonVacuityEvidence(instances=(violation.model.name,), broken=violation)
        return self.build_inference_result(source, self.build_empty_proof_result(found))

    def build_incomplete_result(self, reason: str) -> InferenceResult:
        """Return the result of the open draft, or an empty one."""
        if self.open_draft is not None:
            return self.build_inference_result(*self.open_draft, reason)
        source = ProofSource(self.start, dropped=self.given.false)
        found = NonVacuityEvidence(instances=tuple(m.name for m in self.start.proof.instances))
        return self.build_inference_result(source, self.build_empty_proof_result(found), reason)

    def build_empty_proof_result(self, found: NonVacuityEvidence) -> ProofResult:
        return ProofResult(self.given.conditions, {}, found, None, 0.0, partial=True)

    def build_inference_result(
        self, source: ProofSource, result: ProofResult, reason: str = ""
    ) -> InferenceResult:
        return InferenceResult(
            source=source,
            result=result,
            invariants=self.given.names,
            reason=reason,
            refuted=self.refuted,
            unpreserved=self.unpreserved,
            forgotten_loops=(*self._loops,),
        )
