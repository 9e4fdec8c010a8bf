"""Prove a protocol without lemmas from its author: infer them, and hand them to the prover.

This is the driver of ``prove --auto``. The search (:mod:`...induction.inference`) is not trusted:
its result is the source of a proof, which :func:`.prove.prove` checks like any other. If the prover
leaves an obligation open, the search learns from a larger instance and tries again.
"""

from __future__ import annotations

import math
import sys
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import islice

from ....spec.lang.errors import SOURCE_MAPS, BallotproofError, SpecError, Unsupported
from ....spec.lang.nodes.description import is_cluster
from ....spec.lang.reflection_cache import caching_reflection
from ...answers.verdict import ExitCode
from ...backends.fol.solver import storing_answers
from ...discovery.companions import companions_of
from ...induction.inference.concepts import authors_lemmas
from ...induction.inference.concrete_replay import (
    explain_failed_replay,
    models_covering_actions,
    replay_violation,
)
from ...induction.inference.consecution import Counterexample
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
from ...induction.inference.work import MILLION
from ...induction.obligations.proof_obligations import generate_obligations
from ...induction.replicated_log.last_proof import LastProofCache
from ...induction.solving.cache import AnswerCache, CachedProof
from ...induction.solving.prover import (
    FIRST_SHARE,
    RESOURCES,
    ObligationResult,
    ProofStatus,
    ProverSettings,
    TooManyOpenError,
)
from ...induction.solving.queries import QueryEncoder, is_trivially_preserved
from ...induction.solving.strategies import FIRST_TRY_RESOURCES, default_encoding
from ...induction.vacuity_witnesses import (
    InvariantViolation,
    NonVacuityEvidence,
    find_non_vacuity_witnesses,
)
from ...support.time_limit import interrupt_after
from .inference_result import MISREADINGS, InferenceResult, LogReport, UnresolvedCti
from .inherited_lemmas import adapt_to_new_quorums, adapt_to_switches, weaken_false_lemma
from .open_obligations import describe_obstacle
from .prove import ProofResult, cpu_time_s, prove
from .refutation import Refuter

__all__ = [
    "DEFAULT_SECONDS",
    "QUERY_RESOURCES",
    "InferenceResult",
    "UnresolvedCti",
    "infer_lemmas_and_prove",
]

DEFAULT_SECONDS = 600.0
GRACE_S = 0.3
"""A phase that has not stopped by itself this long after the deadline is interrupted."""

QUERY_RESOURCES = 1_600_000
"""The default limit for one query, in Z3's resource units; other lemmas may be easier to prove."""

NOT_FIRST_ORDER = "small instances are safe, but a proof for every size cannot be stated"

WRONG_POINTS = (
    "the proof's linearization points do not fit this code, although no run was found that is not "
    "linearizable; define them in a proof with the base LinearizationPoints"
)

TURN = 15 * MILLION
"""The work after which a search for lemmas gives way to another; twice for the first."""

MAX_ROUNDS = 8
SHOW_AFTER = 4 * MILLION
"""The work after which an open obligation is shown, while the search goes on."""

FEW_OPEN = 5
"""With at most this many open obligations, or a twentieth of all, inherited lemmas get a thorough
try before a search."""

FIRST_TURNS, LAST_TURNS = 2, 10
"""The turns of random search before lemmas are inferred, and before the attempt is given up. A
turn takes about a second."""


@caching_reflection()
def infer_lemmas_and_prove(
    start: StartingProof,
    settings: ProverSettings,
    *,
    seconds: float | None = None,
    states: int | None = None,
    cache: bool = True,
    least: bool = False,
    report: Callable[[str], None] = lambda _: None,
    show: Callable[[InferenceResult], None] = lambda _: None,
    keep: Callable[[InferenceResult], None] = lambda _: None,
) -> InferenceResult:
    """Infer the lemmas that a proof lacks and prove it, within a time limit.

    About ``states`` reachable states are sampled in each instance. After Ctrl-C the result has what
    was found so far. A long search calls ``show`` once with such a result. ``keep`` gets the
    result that should be reported if the process is killed from then on.

    **Errors** as :func:`.prove.prove`.
    """
    deadline_s = time.monotonic() + (DEFAULT_SECONDS if seconds is None else seconds)
    limits = SearchLimits(deadline_s=deadline_s, states=states or SearchLimits().states)
    run = _InferenceRun(
        start, replace(settings, deadline_s=deadline_s), limits, report, cache, least
    )
    run.show, run.keep, timed_out = show, keep, False
    try:
        with (
            interrupt_after(max(deadline_s - time.monotonic(), 0) + GRACE_S),
            storing_answers(AnswerCache(enabled=cache) if is_cluster(start.proof.of) else None),
        ):
            made = run.run()
            while run.drop_refuted_lemmas(made):
                made = run.run()
            made = run.check_uncovered_networks(made)
    except TimeoutError:
        made = run.failure or run.build_incomplete_result("the time limit was reached")
        timed_out = True
    except KeyboardInterrupt:
        made = replace(run.build_incomplete_result("interrupted"), interrupted=True)
    if made.code in (ExitCode.INCONCLUSIVE, ExitCode.INTERRUPTED) and run.log_failure is not None:
        made = run.explain_log_failure(run.log_failure, is_interrupted=made.interrupted)
    spent_s, cpu_s = time.monotonic() - run.start_s, cpu_time_s() - run.start_cpu_s
    result = replace(made.result, seconds=spent_s, cpu_s=cpu_s)
    return replace(made, result=result, other_argument=run.other_argument, timed_out=timed_out)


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
        self.settings, self.limits, self._report = settings, limits, report
        self.stage = self.status = "reading the protocol"
        self.cache, self.least = cache, least
        self.lemma_cache = LemmaCache(start.proof, enabled=cache)
        self.last_proofs = LastProofCache(start.proof.of, enabled=cache)
        self.show: Callable[[InferenceResult], None] | None = None
        self.keep: Callable[[InferenceResult], None] = lambda _: None
        self.false_lemmas: list[str] = []
        self.refuted: dict[str, str] = {}
        self.unpreserved: dict[str, str] = {}
        self.log_failure: InferenceResult | None = None
        self.other_argument = ""
        self.begin_with(start)
        self.refuter = Refuter(
            start.models,
            self.conditions.goals,
            self.report_phase_and_time_left,
            restarts=start.proof.restarts,
            may_grow=not self.is_imported_from_tla,
        )

    def begin_with(self, start: StartingProof) -> None:
        """Forget all searches, and take the hypotheses and goals from a proof.

        Inherited lemmas are ``optional``. Those of the author are goals, until a reachable state
        violates them."""
        self.start, conditions = start, generate_obligations(start.proof)
        self.given = list(conditions.invariants_by_name)
        steps = [p.name for p in conditions.steps if p.name not in conditions.goals]
        self.unused = [
            *steps * bool(start.inherited),
            *self.false_lemmas,
        ]  # a step invariant is never a hypothesis
        self.conditions = conditions = (
            replace(
                conditions,
                invariants=tuple(p for p in conditions.invariants if p.name not in self.unused),
                steps=tuple(p for p in conditions.steps if p.name not in self.unused),
            )
            if self.unused
            else conditions
        )
        may_drop = start.inherited or start.may_drop_lemmas
        lemmas = [
            x for x in conditions.invariants_by_name if may_drop and x not in conditions.goals
        ]
        self.authors = [x for x in authors_lemmas(conditions) if x in lemmas]
        self.optional = [x for x in lemmas if x not in self.authors]
        self.search: LemmaSearch | None = None
        self.histories: dict[LemmaSearch, Sequence[str]] = {}
        self.proved: dict[str, frozenset[Claim]] = {}
        self.last: tuple[ProofSource, ProofResult] | None = None
        self.failure: InferenceResult | None = None
        """The result of the first search, if it has failed while others go on."""
        self.nearly_proved: ProofSource | None = None
        """The given lemmas, if only a few of their obligations are open after a short try."""
        self.open_in_base: InferenceResult | None = None
        """The result of the base's lemmas, if a thorough try has left a few obligations open."""
        self._exact: LemmaSearch | None = None

    def drop_refuted_lemmas(self, made: InferenceResult) -> bool:
        """Start again if a result refutes only lemmas of the author, and return whether it does."""
        broken = made.result.witnesses.broken
        if broken is None or not set(broken.claims) <= set(self.authors):
            return False
        self.note_refuted(broken)
        self.false_lemmas += broken.claims
        self.begin_with(self.start)
        return True

    def note_refuted(self, broken: InvariantViolation) -> None:
        action = broken.behaviour.steps[-1].action if broken.behaviour.steps else "init"
        self.refuted |= dict.fromkeys(broken.claims, action)

    def list_stages(self) -> Iterator[tuple[str, Callable[[], InferenceResult | None]]]:
        """Yield each stage that comes before general inference, with its name for the status line.
        The first that returns a result ends the run."""
        if is_cluster(self.start.proof.of):
            yield "checking the last proof", self.try_last_proof
            yield "reading the protocol", self.refuse_unreadable_code
        yield "adapting the base's lemmas", self.adapt_quorums
        if not self.start.proof.instances:
            return
        yield "looking for a bug", self.look_for_bug_before_proof
        is_variant = is_cluster(self.start.proof.of) and self.start.inherited is not None
        if is_variant and self.fits_inferred_proof:
            yield "starting from the base's lemmas", partial(self.try_log_theorem, is_brief=True)
        fails_slowly = self.is_variant_of_log or self.start.proof.triggers != "positions"
        if is_variant and (
            self.fits_inferred_proof or (fails_slowly and self.outgrows_base_lemmas)
        ):
            yield "applying the theorem of logs", self.try_log_theorem
        yield "trying the given lemmas", self.try_given_lemmas
        again = "trying the given lemmas again", self.try_given_lemmas_thoroughly
        # With these triggers the second try is short, and some obligations always need it.
        is_short = self.start.proof.triggers == "positions"
        if is_short:
            yield again
        if is_cluster(self.start.proof.of) and self.log_failure is None:
            yield "applying the theorem of logs", self.try_log_theorem
        if not is_short:
            yield again
        yield "looking for a bug", self.look_for_bug_before_inference
        if is_cluster(self.start.proof.of) and self.log_failure is None:
            yield "choosing an argument", self.announce_other_argument

    def report(self, text: str) -> None:
        self.status = f"{self.stage}: {text}"
        self._report(self.status)

    def explain_log_failure(
        self, made: InferenceResult, *, is_interrupted: bool
    ) -> InferenceResult:
        """Return the answer of the theorem of logs. If it was cut short, say how far it came."""
        if made.is_exhausted:
            return replace(made, interrupted=is_interrupted)
        cause = "interrupted" if is_interrupted else made.reason
        return replace(made, reason=f"{cause} while {self.status}", interrupted=is_interrupted)

    def run(self) -> InferenceResult:
        try:
            for name, attempt in self.list_stages():
                self.stage = name
                if settled := attempt():
                    return settled
            self.stage = "inferring lemmas"
            made = self.infer_and_prove_lemmas()
            if made.obstacle and (violation := self.refuter.continue_swarm_search(LAST_TURNS)):
                return self.build_refuted_result(violation)
            return made
        except RandomWalkViolationError as found:
            self.report(f"replaying a violation of {found.claim}")
            if (
                violation := replay_violation(self.find_violation_in_smaller_instance(found))
                or replay_violation(found)
                or self.refuter.violation_in_models
            ) is None:
                return self.build_incomplete_result(explain_failed_replay(found))
            if self.is_imported_from_tla and found.instance.subsets:
                return self.recheck_with_module_quorums(violation)
            return self.build_refuted_result(violation)
        except _RefutedError as refuted:
            return self.build_refuted_result(*refuted.args)
        except Unsupported as error:
            with suppress(Unsupported):
                if (
                    violation := self.refuter.violation_in_models
                    or self.refuter.continue_swarm_search(FIRST_TURNS)
                ):
                    return self.build_refuted_result(violation)
            if self.last is None and self.start.proof.instances:
                self.prove(ProofSource(self.start, dropped=self.unused), self.settings)
            return self.build_incomplete_result(f"no lemmas were inferred: {error}")

    @property
    def has_no_lemmas_of_user(self) -> bool:
        return bool(self.start.inherited) or self.start.proof.protocol is self.start.proof.of

    @property
    def log_prover_settings(self) -> ProverSettings:
        return replace(self.settings, resources=max(self.settings.resources, RESOURCES))

    @property
    def is_variant_of_log(self) -> bool:
        """Whether the inherited lemmas are about a node's sequences, and so slow to check."""
        is_inherited = is_cluster(self.start.proof.of) and self.start.inherited is not None
        return is_inherited and self.conditions.uses_sequences

    @property
    def fits_inferred_proof(self) -> bool:
        """Whether the base declares an inferred proof, which is checked sooner than its written
        one. That has only the lemmas that the base's own goals need."""
        assert self.start.inherited is not None
        base = self.start.inherited.of
        has_own_goals = not all(hasattr(base, x) for x in self.conditions.goals)
        return bool(companions_of(base).inferred) and not has_own_goals

    @property
    def outgrows_base_lemmas(self) -> bool:
        """Whether a message that the base's lemmas know nothing about can change a log or cause an
        output. Those lemmas then take a minute to fail."""
        from ...induction.replicated_log.blame import has_new_message_for_log  # noqa: PLC0415  # slow to load

        assert self.start.inherited is not None
        return has_new_message_for_log(self.start.proof.of, self.start.inherited.of)

    def refuse_unreadable_code(self) -> InferenceResult | None:
        if not (refused := self.obligations_without_first_order_form()):
            return None
        self.prove(ProofSource(self.start, dropped=self.unused), self.settings, refused)
        return self.build_incomplete_result("no lemma can help until the prover reads this")

    def adapt_quorums(self) -> None:
        if (adapted := adapt_to_new_quorums(self.start, self.prove_some)) is not self.start:
            self.begin_with(adapted)

    def try_last_proof(self) -> InferenceResult | None:
        """Check the proof that the theorem of replicated logs gave before the latest edit. Return
        None as soon as a part of it fails. **Errors** _RefutedError."""
        if not self.has_no_lemmas_of_user or (last := self.last_proofs.read()) is None:
            return None

        def look_for_bug(_: Sequence[str]) -> bool:
            if violation := self.refuter.continue_swarm_search(FIRST_TURNS):
                raise _RefutedError(violation)
            return False

        settings = replace(self.log_prover_settings, most_open=0)
        try:
            source = last.to_source(self.start)
            result = self.prove(source, settings, is_refuted=look_for_bug)
        except (TooManyOpenError, *MISREADINGS):
            return None
        if result.code is not ExitCode.HOLDS:
            self.last = None
            return None
        log = LogReport(last.meaning, last.lemmas, is_from_last_proof=True)
        return replace(self.build_inference_result(source, result), log=log)

    def try_log_theorem(self, *, is_brief: bool = False) -> InferenceResult | None:
        """Apply the theorem of replicated logs. If that fails, general inference gets its turn,
        and ``log_failure`` is the answer unless it succeeds. An attempt that ``is_brief`` samples
        few runs, and leaves any failure to a full one."""
        from . import log_proofs as logs  # noqa: PLC0415  # slow to load

        start, report, history = self.start, self.report_phase_and_time_left, None
        try:
            if self.has_no_lemmas_of_user:
                report("guessing what the fields mean")
                history = logs.guess_history(start, logs.BRIEF_SHARE if is_brief else 1)
        except MISREADINGS as error:
            if is_brief:
                return None
            self.start = replace(start, note=logs.describe_misreading(error))
            report(self.start.note)
        if history is None:
            return None
        unproved = self.build_incomplete_result("the time limit was reached")

        def keep(log: LogReport) -> None:
            self.log_failure = replace(unproved, log=log)
            self.keep(self.log_failure)

        keep(logs.describe_guess(history))
        turns = 0 if self.is_variant_of_log else FIRST_TURNS  # a variant has had these turns
        if violation := self.refuter.continue_swarm_search(turns):
            return self.build_refuted_result(violation)
        source, reason, log, closed = logs.attempt_log_proof(
            start,
            history,
            report,
            cache=self.cache,
            settings=self.log_prover_settings,
            keep=keep,
            is_brief=is_brief,
        )
        if log.is_outside and history.meaning.is_single and not start.inherited:
            self.log_failure = None  # a register has ballots too
            return None
        if source is not None:
            result = self.prove(source, self.log_prover_settings, closed=closed)
            if result.code is ExitCode.HOLDS:
                self.last_proofs.write(source, log.meaning, log.lemmas)
            reason = "the prover does not confirm the selected lemmas"
            unproved = replace(self.build_inference_result(source, result), log=log)
            if result.code is not ExitCode.INCONCLUSIVE:
                return unproved
        if is_brief:
            self.log_failure = self.last = None
            return None
        # The theorem may not even fit the base, whereas its lemmas say what the variant changes.
        failure = self.open_in_base or replace(unproved, reason=reason, log=log)
        self.log_failure = replace(failure, is_exhausted=True)
        self.keep(self.log_failure)
        self.show_once(self.log_failure)
        if violation := self.refuter.continue_swarm_search(LAST_TURNS):
            return self.build_refuted_result(violation)
        return None

    def announce_other_argument(self) -> None:
        """Tell the author of a new protocol that only general inference is left."""
        from . import log_proofs as logs  # noqa: PLC0415  # slow to load

        if self.start.inherited or not self.has_no_lemmas_of_user or self.start.note:
            return
        self.other_argument, is_urgent = logs.explain_other_argument(self.start)
        if is_urgent and self.show:
            self.show(replace(self.build_incomplete_result(""), other_argument=self.other_argument))

    def check_uncovered_networks(self, made: InferenceResult) -> InferenceResult:
        """Model-check the user's models on the networks that a successful proof does not cover."""
        scope, others = made.result.scope, self.start.models_on_other_networks
        if not others or scope is None or not (scope.absences or scope.network):
            return made
        self.last = None  # an interrupt or the time limit must not leave the proof as the answer
        self.failure = None
        violation = self.refuter.model_check(others)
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
        models = own
        with suppress(BallotproofError):
            for model in resized:
                model.universe()  # its constants may not fit these sizes
            models = [*own, *resized]
        if real := self.refuter.model_check(models):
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

    def look_for_bug_before_proof(self) -> InferenceResult | None:
        """Search a variant, since that is sooner done than the solver gives up on a large proof."""
        turns = FIRST_TURNS if self.conditions.uses_sequences else 1
        if violation := self.refuter.continue_swarm_search(turns if self.start.inherited else 0):
            return self.build_refuted_result(violation)
        if self.is_variant_of_log and (violation := self.refuter.check_models_briefly()):
            return self.build_refuted_result(violation)
        return None

    def try_given_lemmas(self) -> InferenceResult | None:
        """Look for a violation in the user's instances, and try the inherited lemmas as they are,
        without those that are seen to be false."""
        is_node_code, is_long = is_cluster(self.start.proof.of), self.is_variant_of_log
        dropped = list(self.unused)
        while True:
            self.report_phase_and_time_left("searching the instances")
            source = ProofSource(self.start, dropped=tuple(dropped))
            found = find_non_vacuity_witnesses(
                generate_obligations(source.proof) if dropped else self.conditions
            )
            if found.broken is None or not set(found.broken.claims) <= set(self.optional):
                break
            if self.begin_with_switches():
                continue
            self.note_refuted(found.broken)
            name = found.broken.claims[0]
            if self.start.inherited and (weaker := weaken_false_lemma(self.start, name, dropped)):
                self.begin_with(weaker)
            else:
                dropped += found.broken.claims
        if found.broken is not None:
            claims = tuple(x for x in found.broken.claims if x not in self.optional)
            claims = tuple(x for x in claims if x not in self.authors) or claims
            return self.build_refuted_result(replace(found.broken, claims=claims))
        if found.false:
            return self.build_inference_result(source, self.build_empty_proof_result(found))
        has_lemmas, is_nearly_proved = self.start.inherited or self.optional or self.authors, False
        open_ones: Sequence[ObligationResult] = ()
        if has_lemmas:
            source = replace(
                source, hard=hints_with_own_invariants(self.start, self.conditions, dropped)
            )
            if not (result := self.prove(source, self.quick_prover_settings)).unproved:
                return self.build_incomplete_result("")
            self.proved = proved_hypotheses(result.conditions, result.results)
            names = (x.name.partition("/") for x in reversed(result.unproved))
            self.unpreserved = dict(reversed({claim: action for action, _, claim in names}.items()))
            open_ones = result.unproved
            is_nearly_proved = len(open_ones) <= max(FEW_OPEN, len(result.results) // 20)
        # A handler is a large step, whose hardest obligations need more than the quick pass.
        may_suffice = self.start.inherited and is_node_code and is_nearly_proved
        brief = replace(self.settings, largest_share=4 * FIRST_SHARE)
        if may_suffice and self.proves_each(source, brief, [x.name for x in open_ones]):
            return self.build_incomplete_result("")
        if may_suffice and not is_long and (violation := self.refuter.check_models_briefly()):
            return self.build_refuted_result(violation)
        if self.begin_with_switches():
            return self.look_for_bug_before_proof() or self.try_given_lemmas()
        self.nearly_proved = source if may_suffice else None
        return None

    def try_given_lemmas_thoroughly(self) -> InferenceResult | None:
        if self.nearly_proved is None:
            return None
        # The lemmas of a large base need the effort that its own written proof gets.
        is_large = self.start.proof.triggers == "positions"
        settings = self.log_prover_settings if is_large else self.settings
        if not self.prove(self.nearly_proved, settings).unproved:
            return self.build_incomplete_result("")
        self.open_in_base = self.build_incomplete_result("the base's lemmas do not suffice")
        return None

    def look_for_bug_before_inference(self) -> InferenceResult | None:
        # A variant that its base's proof does not fit has had no search yet.
        has_note = is_cluster(self.start.proof.of) and bool(self.start.note)
        is_unfit = has_note and not self.start.inherited
        if is_unfit and (violation := self.refuter.check_models_briefly()):
            return self.build_refuted_result(violation)
        turns = FIRST_TURNS if self.start.inherited or is_unfit else 0
        if violation := self.refuter.continue_swarm_search(turns):
            return self.build_refuted_result(violation)
        return None

    def begin_with_switches(self) -> bool:
        """Add the lemmas about a variant's switches, and return whether there are new ones."""
        if switched := adapt_to_switches(self.start, self.prove_some):
            self.begin_with(switched)
        return switched is not None

    def proves_each(self, source: ProofSource, settings: ProverSettings, hard: list[str]) -> bool:
        """Return whether a proof holds, but give up at the first ``hard`` obligation that fails."""
        whole = self.last
        try:
            if any(self.prove(source, settings, [x]).unproved for x in hard):
                return False
        finally:
            self.last = whole  # a part must never be the answer
        return not self.prove(source, settings).unproved

    def report_phase_and_time_left(self, text: str) -> float:
        """Report a phase, and return the seconds that are left. **Errors** TimeoutError."""
        if (seconds := (self.limits.deadline_s or math.inf) - time.monotonic()) <= 0:
            raise TimeoutError
        self.report(text)
        return seconds

    def look_for_deep_bug(self) -> None:
        """Give the swarm search a turn. **Errors** _RefutedError."""
        if violation := self.refuter.continue_swarm_search(1):
            raise _RefutedError(violation)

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
        # A base's lemmas have the argument about quorums, so plain lemmas come first.
        is_repair = bool(self.start.inherited) and not is_cluster(self.start.proof.of)
        search = LemmaSearch(*given, other_order=is_repair, earlier=self.lemma_cache.read())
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

    @property
    def exact_search(self) -> LemmaSearch:
        given = self.conditions, self.optional, self.limits, self.report
        self._exact = self._exact or LemmaSearch(*given, exact=True)
        return self._exact

    def search_in_turns(self, first: LemmaSearch) -> InferenceResult:
        """Let a long search take turns with others. If none succeeds, return its own result."""
        others, waiting, failure = self.other_searches(first), [first], None
        while waiting:
            search = waiting.pop(0)
            search.pause_at = search.meter.spent + TURN * (2 if search is first else 1)
            try:
                made = self.search_and_prove(search)
                if made.code is not ExitCode.INCONCLUSIVE or made.reason == NOT_FIRST_ORDER:
                    return made
                if search is first:
                    self.failure = failure = replace(made, is_exhausted=True)
                    self.show_once(failure)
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
                conditions = generate_obligations(
                    ProofSource(self.start, dropped=self.false_lemmas, history=history).proof
                )
                made = LemmaSearch(conditions, self.optional, self.limits, self.report, exact=exact)
                self.histories[made] = history
                yield made
        given = self.conditions, self.optional, replace(self.limits, seed=1), self.report
        yield LemmaSearch(*given, exact=exact, whole=False, other_order=True)

    def sample_first_instances(self, search: LemmaSearch) -> None:
        """Continue with a search. Its walks give the proof instances, if the user gave none."""
        self.search = search
        if search.walks:
            return
        search.proved = self.proved
        search.on_counterexample = partial(self.show_obstacle_if_due, search)
        first, *others = initial_instance_sizes(search.vocabulary.protocol)
        search.encode_and_sample_instance(first)
        for bounds in others:
            with suppress(Unsupported):
                search.encode_and_sample_instance(bounds)
        if not self.start.proof.instances and search.walks:
            models = models_covering_actions(*list(search.walks.items())[-1])
            self.start = replace(self.start, proof=replace(self.start.proof, instances=models))

    def show_obstacle_if_due(self, search: LemmaSearch, cti: Counterexample) -> None:
        """Show a counterexample to a property or to a lemma of the author, which the user knows."""
        is_known = cti.claim in search.goals or search.meter.spent > 2 * SHOW_AFTER
        if self.show and search.meter.spent > SHOW_AFTER and is_known:
            source = self.lemmas_to_proof_source(search)
            obstacle = describe_obstacle(search, source, cti)
            found = self.build_empty_proof_result(NonVacuityEvidence(instances=()))
            self.show_once(
                InferenceResult(
                    source=source, result=found, invariants=self.given, obstacle=obstacle
                )
            )

    def show_once(self, made: InferenceResult) -> None:
        if (show := self.show) and (made.obstacle or made.log or self.open_in_base):
            show(made)
        self.show = None

    def search_and_prove(self, search: LemmaSearch) -> InferenceResult:
        self.sample_first_instances(search)
        if refused := self.obligations_without_first_order_form():
            if violation := self.refuter.violation_in_models:
                return self.build_refuted_result(violation)
            self.prove(ProofSource(self.start, dropped=self.unused), self.settings, refused)
            return self.build_incomplete_result(NOT_FIRST_ORDER)
        if not (has_lemmas := search.run(self.look_for_deep_bug)):
            if violation := self.refuter.violation_in_models:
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
            if search.vocabulary.protocol.clocks and (real := self.refuter.violation_in_models):
                return self.build_refuted_result(real)  # no instance has the real durations
            is_refuted = self.add_instances_until_lemmas_fail(search, result)
            if not is_refuted and not search.is_refuted_by_harder_queries():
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
            search.pause_at = search.meter.spent + TURN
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
        """Yield the sizes of the models that the prover has found, and larger ones. A model need
        not be minimal, so one that is far larger than all instances comes last."""
        known = [x.bounds for x in search.instances]
        largest = max(known, key=lambda x: sum(x.sizes.values()))
        sizes = [dict(r.model_sizes) for r in (result.unproved if result else ()) if r.model_sizes]
        if result is not None and (broken := result.witnesses.broken) is not None:
            pools = broken.model.universe().elements
            sizes.insert(0, {x.__name__: len(pool) for x, pool in pools.items()})
        models = [sizes_from_solver_model(largest, x) for x in sizes]
        yield from (x for x in models if sum(x.sizes.values()) <= sum(largest.sizes.values()) + 2)
        yield from next_larger_sizes(known, search.vocabulary.protocol)
        yield from models

    def lemmas_to_proof_source(
        self, search: LemmaSearch, hard: Collection[str] = ()
    ) -> ProofSource:
        bare = ProofSource(self.start, dropped=self.unused, history=self.histories.get(search, ()))
        return add_inferred_lemmas(bare, search, hard)

    def prove_some(self, start: StartingProof, selection: Sequence[str]) -> ProofResult:
        whole = self.last
        try:
            return self.prove(ProofSource(start), self.quick_prover_settings, selection)
        finally:
            self.last = whole  # a part must never be the answer

    def prove(
        self,
        source: ProofSource,
        settings: ProverSettings,
        selection: Sequence[str] = (),
        is_refuted: Callable[[Sequence[str]], bool] | None = None,
        closed: Mapping[str, CachedProof] | None = None,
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
            related=source.start.inherited,
            is_refuted=is_refuted,
            closed=closed,
        )
        self.last = source, result
        if result.unproved and time.monotonic() >= (settings.deadline_s or 0):
            raise TimeoutError
        return result

    # ------------------------------------------------------------------------------------ results
    def build_refuted_result(self, violation: InvariantViolation) -> InferenceResult:
        if violation.refutes_only_points:
            real = self.refuter.violation_in_models or self.refuter.continue_swarm_search(
                LAST_TURNS
            )
            if real is None or real.refutes_only_points:
                return self.build_incomplete_result(WRONG_POINTS)
            violation = real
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
        source = (
            ProofSource(self.start, dropped=self.false_lemmas)
            if search is None
            else self.lemmas_to_proof_source(search)
        )
        if search is not None and (cti := search.obstacle) is not None:
            search.extend_deadline()
            with suppress(TimeoutError, KeyboardInterrupt):
                cti = search.find_counterexample() or cti
            search.extend_deadline()
            with suppress(TimeoutError, KeyboardInterrupt):
                obstacle = describe_obstacle(search, source, cti)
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
        made = InferenceResult(
            source=source,
            result=result,
            invariants=self.given,
            reason=reason,
            obstacle=obstacle,
            refuted=self.refuted,
            unpreserved=self.unpreserved,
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
            is_exhausted=search.is_unpromising,
        )
