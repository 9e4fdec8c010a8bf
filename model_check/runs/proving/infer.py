"""Prove a protocol without lemmas from its author: infer them, and hand them to the prover.

This is the driver of ``prove --auto``. The search (:mod:`...induction.inference`) is not trusted:
its result is the source of a proof, which :func:`.prove.prove` checks like any other. If the prover
leaves an obligation open, the search learns from a larger instance and tries again.
"""

from __future__ import annotations

import math
import sys
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import islice
from typing import TYPE_CHECKING

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import SOURCE_MAPS, BallotproofError, SpecError, Unsupported
from ....spec.lang.model import Model
from ...answers.counterexample import Behaviour
from ...answers.verdict import ExitCode, Unknown, Verdict, violations_of
from ...checking.check import check
from ...explore.search import Limits, StopReason
from ...induction.inference.concrete_replay import (
    explain_failed_replay,
    models_covering_actions,
    replay_counterexample,
    replay_violation,
)
from ...induction.inference.history import declare_histories
from ...induction.inference.instance_encoding import InstanceSizes
from ...induction.inference.instance_sizes import (
    initial_instance_sizes,
    next_larger_sizes,
    next_smaller_sizes,
    sizes_from_solver_model,
)
from ...induction.inference.lemma import Claim
from ...induction.inference.lemma_cache import LemmaCache
from ...induction.inference.proof_hints import (
    add_inferred_lemmas,
    lemmas_by_name,
    proved_hypotheses,
)
from ...induction.inference.proof_source import ProofSource
from ...induction.inference.search import (
    LemmaSearch,
    RandomWalkViolationError,
    SearchLimits,
    SearchPausedError,
)
from ...induction.inference.starting_proof import StartingProof, hints_with_own_invariants
from ...induction.obligations.proof_obligations import generate_obligations
from ...induction.solving.prover import ProofStatus, ProverSettings
from ...induction.solving.queries import QueryEncoder, is_trivially_preserved
from ...induction.solving.strategies import FIRST_TRY_RESOURCES, default_encoding
from ...induction.vacuity_witnesses import (
    InvariantViolation,
    NonVacuityEvidence,
    find_non_vacuity_witnesses,
)
from ...support.time_limit import interrupt_after
from .prove import ProofResult, cpu_time_s, prove

if TYPE_CHECKING:
    from ...sweep.incomplete_searches import ResumableSwarmSearch

__all__ = [
    "DEFAULT_SECONDS",
    "QUERY_RESOURCES",
    "InferenceResult",
    "UnresolvedCti",
    "infer_lemmas_and_prove",
]

DEFAULT_SECONDS = 600.0
GRACE_S = 2.0
"""A phase that has not stopped by itself this long after the deadline is interrupted."""

QUERY_RESOURCES = 1_600_000
"""The default limit for one query, in Z3's resource units; other lemmas may be easier to prove."""

NOT_FIRST_ORDER = "small instances are safe, but a proof for every size cannot be stated"

TURN_S = 15.0
"""The processor time after which a search for lemmas gives way to another; twice for the first."""

MAX_ROUNDS = 8
CHECKED_STATES = 300_000
"""This many states of the user's models are searched for a violation."""

FEW_OPEN = 5
"""With at most this many open obligations, inherited lemmas get a thorough try before a search."""

FIRST_TURNS, LAST_TURNS = 2, 10
"""The turns of random search before lemmas are inferred, and before the attempt is given up. A
turn takes about a second."""


@dataclass(frozen=True, slots=True)
class UnresolvedCti:
    """A counterexample to induction that no lemma excludes: a step that violates ``claim``."""

    claim: str
    obligation: str
    model: Model
    behaviour: Behaviour


@dataclass(frozen=True, kw_only=True)
class InferenceResult:
    """The lemmas that were inferred, and the prover's ``result`` for them.

    ``invariants`` are those that the proof started with. ``reason`` says why the search stopped
    short, if it did. ``states`` were sampled in ``instances``, and ``proposed`` lemmas answered
    ``counterexamples`` to induction.
    """

    source: ProofSource
    result: ProofResult
    invariants: Collection[str]
    reason: str = ""
    obstacle: UnresolvedCti | None = None
    interrupted: bool = False
    instances: int = 0
    states: int = 0
    counterexamples: int = 0
    proposed: int = 0

    @property
    def code(self) -> ExitCode:
        """The exit code of the command."""
        return ExitCode.INTERRUPTED if self.interrupted else self.result.code


def infer_lemmas_and_prove(
    start: StartingProof,
    settings: ProverSettings,
    *,
    seconds: float | None = None,
    states: int | None = None,
    cache: bool = True,
    least: bool = False,
    report: Callable[[str], None] = lambda _: None,
) -> InferenceResult:
    """Infer the lemmas that a proof lacks and prove it, within a time limit.

    About ``states`` reachable states are sampled in each instance. After Ctrl-C the result has what
    was found so far.

    **Errors** as :func:`.prove.prove`.
    """
    deadline_s = time.monotonic() + (DEFAULT_SECONDS if seconds is None else seconds)
    limits = SearchLimits(deadline_s=deadline_s, states=states or SearchLimits().states)
    run = _InferenceRun(
        start, replace(settings, deadline_s=deadline_s), limits, report, cache, least
    )
    try:
        with interrupt_after(max(deadline_s - time.monotonic(), 0) + GRACE_S):
            return run.check_uncovered_networks(run.run())
    except TimeoutError:
        return run.build_incomplete_result("the time limit was reached")
    except KeyboardInterrupt:
        return replace(run.build_incomplete_result("interrupted"), interrupted=True)


def _violation_from_verdict(verdict: Verdict, model: Model) -> InvariantViolation | None:
    """Return the counterexample of a search, if any. **Errors** KeyboardInterrupt."""
    if isinstance(verdict, Unknown) and verdict.why is StopReason.INTERRUPTED:
        raise KeyboardInterrupt
    for x in violations_of(verdict):
        if x.counterexample.behaviour is not None:
            return InvariantViolation((x.name,), model, x.counterexample.behaviour)
    return None


class _RefutedError(Exception):
    """Ends the search for lemmas; its argument is the violation."""


class _InferenceRun:
    """One attempt at a proof. ``search`` exists once the proof as it was given has failed."""

    def __init__(
        self,
        start: StartingProof,
        settings: ProverSettings,
        limits: SearchLimits,
        report: Callable[[str], None],
        cache: bool,
        least: bool,
    ) -> None:
        self.start_s, self.start_cpu_s = time.monotonic(), cpu_time_s()
        self.settings, self.limits, self.report = settings, limits, report
        self.cache, self.least = cache, least
        self.lemma_cache = LemmaCache(start.proof, enabled=cache)
        self.start, self.conditions = start, generate_obligations(start.proof)
        steps = [p.name for p in self.conditions.steps if p.name not in self.conditions.goals]
        self.unused = steps if start.inherited else []  # a step invariant is never a hypothesis
        if self.unused:
            kept = tuple(p for p in self.conditions.steps if p.name not in steps)
            self.conditions = replace(self.conditions, steps=kept)
        self.optional = [
            x
            for x in self.conditions.invariants_by_name
            if (start.inherited or start.may_drop_lemmas) and x not in self.conditions.goals
        ]
        self.search: LemmaSearch | None = None
        self.histories: dict[LemmaSearch, Sequence[str]] = {}
        self.proved: dict[str, frozenset[Claim]] = {}
        self.last: tuple[ProofSource, ProofResult] | None = None

    def run(self) -> InferenceResult:
        try:
            is_cluster = hasattr(self.start.proof.of, "node_class")
            if is_cluster and (refused := self.obligations_without_first_order_form()):
                self.prove(ProofSource(self.start, dropped=self.unused), self.settings, refused)
                return self.build_incomplete_result("no lemma can help until the prover reads this")
            if self.start.proof.instances and (settled := self.try_refuting_or_existing_lemmas()):
                return settled
            made = self.infer_and_prove_lemmas()
            if made.obstacle and (violation := self.continue_swarm_search(LAST_TURNS)):
                return self.build_refuted_result(violation)
            return made
        except RandomWalkViolationError as found:
            self.report(f"replaying a violation of {found.claim}")
            if (
                violation := replay_violation(self.find_violation_in_smaller_instance(found))
                or replay_violation(found)
            ) is None:
                return self.build_incomplete_result(explain_failed_replay(found))
            if self.is_imported_from_tla and found.instance.subsets:
                return self.recheck_with_module_quorums(violation)
            return self.build_refuted_result(violation)
        except _RefutedError as refuted:
            return self.build_refuted_result(*refuted.args)
        except Unsupported as error:
            with suppress(Unsupported):
                if violation := self.violation_in_user_models or self.continue_swarm_search(
                    FIRST_TURNS
                ):
                    return self.build_refuted_result(violation)
            if self.last is None and self.start.proof.instances:
                self.prove(ProofSource(self.start, dropped=self.unused), self.settings)
            return self.build_incomplete_result(f"no lemmas were inferred: {error}")

    def check_uncovered_networks(self, made: InferenceResult) -> InferenceResult:
        """Model-check the user's models on the networks that a successful proof does not cover."""
        scope, others = made.result.scope, self.start.models_on_other_networks
        if not others or scope is None or not (scope.absences or scope.network):
            return made
        self.last = None  # an interrupt or the time limit must not leave the proof as the answer
        self.start = replace(self.start, models=others)
        violation = self.model_check_user_models()
        return made if violation is None else self.build_refuted_result(violation)

    @property
    def is_imported_from_tla(self) -> bool:
        """Whether the protocol is an import of a TLA+ module, which defines its quorums itself."""
        return getattr(sys.modules[self.start.proof.of.__module__], "__file__", "") in SOURCE_MAPS

    def recheck_with_module_quorums(self, violation: InvariantViolation) -> InferenceResult:
        """Report a violation under other quorums only if the module's own have one too."""
        own = self.start.proof.instances[:1]
        sizes = violation.model.sizes
        name = ", ".join(f"{sort.__name__}={size}" for sort, size in sizes.items())
        resized = [replace(m, name=name, sizes=sizes) for m in own]
        self.start = replace(self.start, models=own)
        with suppress(BallotproofError):
            for model in resized:
                model.universe()  # its constants may not fit these sizes
            self.start = replace(self.start, models=[*own, *resized])
        if real := self.model_check_user_models():
            return self.build_refuted_result(real)
        sorts = " and ".join(sort.__name__ for sort in violation.model.quorums)
        return self.build_incomplete_result(
            f"{', '.join(violation.claims)} needs more facts about {sorts} than the import "
            f"keeps: it fails in `{violation.model.name}`"
        )

    def find_violation_in_smaller_instance(
        self, found: RandomWalkViolationError
    ) -> RandomWalkViolationError:
        """Return a violation in an instance that is as small as the walks can find."""
        assert self.search is not None
        for bounds in next_smaller_sizes(found.instance.bounds):
            try:
                self.search.encode_and_sample_instance(bounds)
            except RandomWalkViolationError as smaller:
                return self.find_violation_in_smaller_instance(smaller)
            except TimeoutError:
                break
        return found

    def try_refuting_or_existing_lemmas(self) -> InferenceResult | None:
        """Look for a violation in the user's instances, and try the inherited lemmas as they are,
        without those that are seen to be false."""
        turns = FIRST_TURNS if self.conditions.uses_sequences else 1
        if violation := self.continue_swarm_search(turns if self.start.inherited else 0):
            return self.build_refuted_result(
                violation
            )  # sooner than the solver gives up on a large proof
        dropped = list(self.unused)
        while True:
            self.report_phase_and_time_left("searching the instances")
            source = ProofSource(self.start, dropped=tuple(dropped))
            found = find_non_vacuity_witnesses(
                generate_obligations(source.proof) if dropped else self.conditions
            )
            if found.broken is None or not set(found.broken.claims) <= set(self.optional):
                break
            dropped += found.broken.claims
        if found.broken is not None:
            claims = tuple(x for x in found.broken.claims if x not in self.optional)
            return self.build_refuted_result(replace(found.broken, claims=claims))
        if found.false:
            return self.build_inference_result(source, self.build_empty_proof_result(found))
        has_lemmas, is_nearly_proved = self.start.inherited or self.optional, False
        if has_lemmas:
            source = replace(
                source, hard=hints_with_own_invariants(self.start, self.conditions, dropped)
            )
            if not (result := self.prove(source, self.quick_prover_settings)).unproved:
                return self.build_incomplete_result("")
            self.proved = proved_hypotheses(result.conditions, result.results)
            is_nearly_proved = len(result.unproved) <= FEW_OPEN
        is_cluster = hasattr(self.start.proof.of, "node_class")
        if self.start.inherited and is_cluster and is_nearly_proved:
            # A handler is a large step, whose hardest obligations need more than the quick pass.
            if not self.prove(source, self.settings).unproved:
                return self.build_incomplete_result("")
        if self.start.inherited and (violation := self.continue_swarm_search(FIRST_TURNS)):
            return self.build_refuted_result(violation)
        return None

    def report_phase_and_time_left(self, text: str) -> float:
        """Report a phase, and return the seconds that are left. **Errors** TimeoutError."""
        if (seconds := (self.limits.deadline_s or math.inf) - time.monotonic()) <= 0:
            raise TimeoutError
        self.report(text)
        return seconds

    def look_for_deep_bug(self) -> None:
        """Give the swarm search a turn. **Errors** _RefutedError."""
        if violation := self.continue_swarm_search(1):
            raise _RefutedError(violation)

    def continue_swarm_search(self, turns: int) -> InvariantViolation | None:
        """Continue the swarm search of the user's models and of larger ones."""
        if self.is_imported_from_tla or not self.start.models or not self.conditions.goals:
            return None
        for search in islice(self.swarm_search_schedule, turns):
            seconds = self.report_phase_and_time_left(f"random search of `{search.model.name}`")
            if violation := _violation_from_verdict(
                search.search_for_time_slice(seconds), search.model
            ):
                return violation
        return None

    @cached_property
    def swarm_search_schedule(self) -> Iterator[ResumableSwarmSearch]:
        from ...sweep.search_before_proof import schedule_swarm_searches  # noqa: PLC0415  # slow to load

        restarts = self.start.proof.restarts
        return schedule_swarm_searches(self.start.models, self.conditions.goals, restarts=restarts)

    @cached_property
    def violation_in_user_models(self) -> InvariantViolation | None:
        return self.model_check_user_models() or self.continue_swarm_search(1)

    def model_check_user_models(self) -> InvariantViolation | None:
        """Model-check the user's own models, which finds a deep violation that walks may miss."""
        goals, states = self.conditions.goals, CHECKED_STATES
        for model in sorted(self.start.models, key=lambda m: m.slow) if goals else ():
            seconds = self.report_phase_and_time_left(f"checking the model `{model.name}`")
            model = replace(model, properties=goals, expect=None, deadlock=False, fairness=())  # noqa: PLW2901
            verdict = check(model, limits=Limits(states=states, seconds=seconds))
            if violation := _violation_from_verdict(verdict, model):
                return violation
            if (states := states - verdict.evidence.states) <= 0:
                break
        return None

    @property
    def quick_prover_settings(self) -> ProverSettings:
        return replace(self.settings, thorough=False, is_inferred=not self.start.inherited)

    @property
    def last_prover_settings(self) -> ProverSettings:
        """All strategies. Inferred lemmas get less effort, since others may be easier."""
        if self.start.inherited or self.settings.resources != QUERY_RESOURCES:
            return self.settings
        return replace(self.settings, is_inferred=True, resources=QUERY_RESOURCES // 4)

    def infer_and_prove_lemmas(self) -> InferenceResult:
        """Search the generalised protocol, and if that gives no verdict, the exact one."""
        given = self.conditions, self.optional, self.limits, self.report
        search = LemmaSearch(*given, earlier=self.lemma_cache.read())
        if not search.vocabulary.protocol.is_exact:
            if not self.start.proof.instances:
                self.sample_first_instances(self.exact_search)
            try:
                made = self.search_in_turns(search)
                if made.code is not ExitCode.INCONCLUSIVE or made.reason == NOT_FIRST_ORDER:
                    return made
            except RandomWalkViolationError:
                self.sample_first_instances(self.exact_search)
                self.add_instances_until_lemmas_fail(self.exact_search, None, every=True)
            search = self.exact_search
        return self.search_in_turns(search)

    @cached_property
    def exact_search(self) -> LemmaSearch:
        return LemmaSearch(self.conditions, self.optional, self.limits, self.report, exact=True)

    def search_in_turns(self, first: LemmaSearch) -> InferenceResult:
        """Let a long search take turns with others. If none succeeds, return its own result."""
        others, waiting, failure = self.other_searches(first), [first], None
        while waiting:
            search = waiting.pop(0)
            search.pause_at_s = time.process_time() + TURN_S * (2 if search is first else 1)
            try:
                made = self.search_and_prove(search)
                if made.code is not ExitCode.INCONCLUSIVE or made.reason == NOT_FIRST_ORDER:
                    return made
                failure = made if search is first else failure
            except SearchPausedError:
                waiting.append(search)
            except (RandomWalkViolationError, SpecError, Unsupported):
                if search is first:
                    raise
            finally:
                self.search = first
            waiting[:0] = islice(others, 1)
        assert failure is not None
        return failure

    def other_searches(self, first: LemmaSearch) -> Iterator[LemmaSearch]:
        """Yield searches with a history variable, if the protocol forgets something, and one
        with other samples and another order of languages."""
        exact = first.vocabulary.protocol.is_exact
        if self.start.inherited:  # its instances are too large to encode again
            return
        for history in declare_histories(first.instances[0]):
            with suppress(SpecError, Unsupported, NameError):  # an annotation may not be in scope
                conditions = generate_obligations(ProofSource(self.start, history=history).proof)
                made = LemmaSearch(conditions, self.optional, self.limits, self.report, exact=exact)
                self.histories[made] = history
                yield made
        given = self.conditions, self.optional, replace(self.limits, seed=1), self.report
        yield LemmaSearch(*given, exact=exact, other_order=True)

    def sample_first_instances(self, search: LemmaSearch) -> None:
        """Continue with a search. Its walks give the proof instances, if the user gave none."""
        self.search = search
        if search.walks:
            return
        search.proved = self.proved
        first, *others = initial_instance_sizes(search.vocabulary.protocol)
        search.encode_and_sample_instance(first)
        for bounds in others:
            with suppress(Unsupported):
                search.encode_and_sample_instance(bounds)
        if not self.start.proof.instances and search.walks:
            models = models_covering_actions(*list(search.walks.items())[-1])
            self.start = replace(self.start, proof=replace(self.start.proof, instances=models))

    def search_and_prove(self, search: LemmaSearch) -> InferenceResult:
        self.sample_first_instances(search)
        if refused := self.obligations_without_first_order_form():
            if violation := self.violation_in_user_models:
                return self.build_refuted_result(violation)
            self.prove(ProofSource(self.start, dropped=self.unused), self.settings, refused)
            return self.build_incomplete_result(NOT_FIRST_ORDER)
        if not (has_lemmas := search.run(self.look_for_deep_bug)):
            if violation := self.violation_in_user_models:
                return self.build_refuted_result(violation)
            self.add_instances_until_lemmas_fail(search, None, every=True)  # for a violation
        reason = "no lemma of the language excludes a counterexample to induction"
        for _ in range(MAX_ROUNDS if has_lemmas else 0):
            source, result = self.prove_inferred_lemmas(search)
            broken = result.witnesses.broken
            if broken and not set(broken.claims).isdisjoint(search.goals):
                return self.build_refuted_result(broken)
            if not result.unproved and not broken:
                break
            if not self.add_instances_until_lemmas_fail(search, result):
                reason = "the lemmas are inductive on all instances that were tried"
                if any(r.status is ProofStatus.UNSUPPORTED for r in result.unproved):
                    reason = NOT_FIRST_ORDER
                    break
                if not self.prove(source, self.last_prover_settings).unproved:
                    break
                hints = [(source.hard or {}).get(r.name, ()) for r in result.unproved]
                used = [
                    x
                    for name, x in lemmas_by_name(source, search).items()
                    if any(name in h for h in hints)
                ]
                if (
                    not search.avoid_predicate_of(used)
                    and not search.restart_with_universal_lemmas()
                ):
                    break
            search.pause_at_s = time.process_time() + TURN_S
            if not search.run(self.look_for_deep_bug):
                break
        return self.build_incomplete_result(reason)

    def prove_inferred_lemmas(self, search: LemmaSearch) -> tuple[ProofSource, ProofResult]:
        """Try with little effort, and then with minimal hints for what remains open."""
        settings, source = self.quick_prover_settings, self.lemmas_to_proof_source(search)
        little = FIRST_TRY_RESOURCES if settings.is_inferred else settings.resources
        result = self.prove(source, replace(settings, resources=min(little, settings.resources)))
        is_hard = all(
            r.status is ProofStatus.UNKNOWN and not r.model_sizes for r in result.unproved
        )
        if result.unproved and is_hard:
            source = self.lemmas_to_proof_source(search, {r.name for r in result.unproved})
            result = self.prove(source, settings)
        return source, result

    def obligations_without_first_order_form(self) -> list[str]:
        """Return the obligations that no lemma can help with, so that none is searched for."""
        encoder, found = QueryEncoder(self.conditions, default_encoding(self.conditions)), []
        for cell in self.conditions.obligations:
            if cell.property_name not in self.optional and not is_trivially_preserved(cell):
                try:
                    encoder.queries(cell, ())
                except Unsupported:
                    found.append(cell.name)
        return found

    def add_instances_until_lemmas_fail(
        self, search: LemmaSearch, result: ProofResult | None, *, every: bool = False
    ) -> bool:
        """Add further instances until the lemmas fail on one, and return whether they do."""
        for bounds in self.next_instance_sizes(search, result):
            if all(bounds != x.bounds for x in search.walks):
                with suppress(Unsupported):
                    if every:
                        search.encode_and_sample_instance(bounds, most=0)
                    elif search.is_refuted_by_instance(bounds):
                        return True
        return False

    def next_instance_sizes(
        self, search: LemmaSearch, result: ProofResult | None
    ) -> Iterator[InstanceSizes]:
        """Yield the sizes of the models that the prover has found, and then larger ones."""
        largest = max((x.bounds for x in search.instances), key=lambda x: sum(x.sizes.values()))
        if result is not None:
            if (broken := result.witnesses.broken) is not None:
                pools = broken.model.universe().elements
                yield sizes_from_solver_model(
                    largest, {x.__name__: len(pool) for x, pool in pools.items()}
                )
            for sizes in dict.fromkeys(r.model_sizes for r in result.unproved if r.model_sizes):
                yield sizes_from_solver_model(largest, dict(sizes))
        yield from next_larger_sizes(
            [x.bounds for x in search.instances], search.vocabulary.protocol
        )

    def lemmas_to_proof_source(
        self, search: LemmaSearch, hard: Collection[str] = ()
    ) -> ProofSource:
        bare = ProofSource(self.start, dropped=self.unused, history=self.histories.get(search, ()))
        return add_inferred_lemmas(bare, search, hard)

    def prove(
        self, source: ProofSource, settings: ProverSettings, selection: Sequence[str] = ()
    ) -> ProofResult:
        def report(done: int, of: int, name: str) -> None:
            self.report(f"proving {done} of {of}: {name}")

        self.report_phase_and_time_left("proving")
        result = prove(
            source.proof,
            settings,
            selection=selection,
            cache=self.cache,
            least=self.least,
            report=report,
            related=self.start.inherited,
        )
        self.last = source, result
        if result.unproved and time.monotonic() >= (settings.deadline_s or 0):
            raise TimeoutError
        return result

    # ------------------------------------------------------------------------------------ results
    def build_refuted_result(self, violation: InvariantViolation) -> InferenceResult:
        source = ProofSource(self.start)
        found = NonVacuityEvidence(instances=(violation.model.name,), broken=violation)
        return self.build_inference_result(source, self.build_empty_proof_result(found))

    def build_incomplete_result(self, reason: str) -> InferenceResult:
        """Return the prover's last result, or the lemmas so far if the search has gone on since."""
        search, obstacle = self.search, None
        is_searching = search is not None and search.obstacle is not None
        if not is_searching and self.last is not None and self.last[1].witnesses.broken is None:
            source, result = self.last
            return self.build_inference_result(source, result, reason if result.unproved else "")
        source = ProofSource(self.start) if search is None else self.lemmas_to_proof_source(search)
        if search is not None and is_searching and (cti := search.find_final_cti_to_report()):
            names = {x: name for name, x in lemmas_by_name(source, search).items()}
            claim = names.get(cti.claim) or str(cti.claim).strip("/")
            name = claim if cti.step is None else f"{cti.step.action.name}/{claim}"
            obstacle = UnresolvedCti(claim, name, *replay_counterexample(cti))
        found = NonVacuityEvidence(instances=tuple(m.name for m in self.start.proof.instances))
        return self.build_inference_result(
            source, self.build_empty_proof_result(found), reason, obstacle
        )

    def build_empty_proof_result(self, found: NonVacuityEvidence) -> ProofResult:
        return ProofResult(self.conditions, {}, found, None, 0.0, partial=True)

    def build_inference_result(
        self,
        source: ProofSource,
        result: ProofResult,
        reason: str = "",
        obstacle: UnresolvedCti | None = None,
    ) -> InferenceResult:
        spent_s, cpu_s = time.monotonic() - self.start_s, cpu_time_s() - self.start_cpu_s
        result = replace(result, seconds=spent_s, cpu_s=cpu_s)
        given = self.conditions.invariants_by_name.keys()
        made = InferenceResult(
            source=source, result=result, invariants=given, reason=reason, obstacle=obstacle
        )
        if (search := self.search) is None:
            return made
        if search.lemmas:  # a finished search is repeated from the start, so its output is stable
            is_open = result.code is ExitCode.INCONCLUSIVE
            self.lemma_cache.write((x, search.claims[x]) for x in search.lemmas if is_open)
        return replace(
            made,
            instances=len(search.instances),
            states=search.sample_count,
            counterexamples=search.counterexamples,
            proposed=search.proposed,
        )
