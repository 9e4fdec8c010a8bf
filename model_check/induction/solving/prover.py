"""Discharge the proof obligations of a proof with Z3, optionally in parallel and confirmed by
cvc5.

The file is long because the order of the strategies is easiest to follow in one place.
"""

from __future__ import annotations

import math
import re
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import field, replace
from enum import Enum
from functools import partial
from itertools import chain, islice
from pathlib import Path

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import InternalError, Unsupported
from ...backends.fol.assertions import describe_problem
from ...backends.fol.opaque_subformulas import abstract_shared_subformulas
from ...backends.fol.seeded_triggers import with_seeded_triggers
from ...backends.fol.signature import EncodingOptions
from ...backends.fol.solver import (
    SolverAnswer,
    SolverResult,
    cvc5_version,
    solve_with_cvc5,
    solve_with_z3,
)
from ...backends.fol.terms import Term, conjuncts, function_symbols_in, negate
from ...ir import nodes as n
from ..bounded.cores import NOT_INDUCTIVE, NotInductive, OnDemand
from ..file_names import unique_file_names
from ..obligations.names import ObligationKey, primed
from ..obligations.proof_obligations import (
    ANY_STATE,
    ObligationKind,
    ProofObligation,
    VerificationConditions,
)
from ..records.format import Parts
from .cache import CachedProof, CachedProofs, hash_obligation_inputs
from .handler_answers import HandlerAnswer
from .portfolio import solve_in_parts
from .queries import Query, QueryEncoder, is_trivially_preserved
from .strategies import (
    BY_DEPTH,
    BY_POSITIONS,
    BY_READS,
    FIRST_TRY_RESOURCES,
    LemmaHint,
    ProofStrategy,
    assumes_own_invariant,
    default_encoding,
    escalating_strategies,
    fallback_encodings,
    first_attempt_encoding,
    guess_lemma_sets,
    mbqi_strategy,
    seeded_strategy,
    strategies_by_reads,
    strategies_with_opaque_subformulas,
    strategies_without_triggers,
    strategy_by_goals,
)

__all__ = [
    "RESOURCES",
    "TIME_LIMIT",
    "ObligationResult",
    "ProofStatus",
    "Prover",
    "ProverSettings",
    "TooManyOpenError",
]


RESOURCES = 10_000_000
"""The default limit for one query, in Z3's resource units: about ten seconds."""

TIME_LIMIT = "the time limit was reached"

SINGLE_PROCESS_S = 1.0

FIRST_SHARE = 2_000_000
"""The work after which an obligation lets the others take their turn. Each turn doubles it."""
PAUSED = "its share of the solver's work is spent"

SAME_FORMULA = "same formula"
"""The strategy in the cache entry of an obligation that needs no solver."""


class ProofStatus(Enum):
    """Whether and how a proof obligation was discharged."""

    UNCHANGED = "unchanged"  # the action writes nothing that the property reads
    PROVED = "proved"
    KNOWN = "known"  # the same query was proved in an earlier run
    IMPLIED = "implied"  # the invariant follows from others, which are proved
    INHERITED = "inherited"  # the invariant is proved of a protocol that this one refines
    UNKNOWN = "unknown"
    UNSUPPORTED = "unsupported"

    @property
    def holds(self) -> bool:
        return self in (
            ProofStatus.UNCHANGED,
            ProofStatus.PROVED,
            ProofStatus.KNOWN,
            ProofStatus.IMPLIED,
            ProofStatus.INHERITED,
        )


@dataclass(frozen=True, slots=True)
class ObligationResult:
    """The result for one proof obligation.

    ``lemmas`` are the invariants that it follows from, as far as the solver reports them.
    ``confirmed`` is None if cvc5 was not run.

    **Units** ``work`` is in Z3's resource units; ``seconds`` is processor time.
    """

    key: ObligationKey
    status: ProofStatus
    strategy: str = ""
    lemmas: tuple[str, ...] = ()
    work: int = 0
    seconds: float = 0.0
    reason: str = ""
    confirmed: bool | None = None
    stable: tuple[int, int] | None = None
    known: CachedProof | None = None
    model_sizes: tuple[tuple[str, int], ...] = ()
    """The size of each sort in a model that refutes the obligation, if the solver has found one."""
    unchanged: CachedProof | None = None
    """The cache entry of an invariant that was found to be the same formula after the action."""
    failures: tuple[tuple[str, str], ...] = ()
    """The digest of each strategy that has newly failed, with the solver's reason."""
    handlers: tuple[HandlerAnswer, ...] = ()
    """For a written argument, the answer for each handler of the action, unless all hold."""
    record: tuple[tuple[str, Parts], ...] = ()
    """For a written argument, the record of each query that was solved in this run."""
    searched: int = 0
    """How many of those queries needed more than the record that the prover was given."""

    @property
    def name(self) -> str:
        return str(self.key)


@dataclass(frozen=True, slots=True, kw_only=True)
class ProverSettings:
    """The prover's options. ``resources`` is the limit for one query, in Z3's resource units. No
    query starts after ``deadline_s``, a value of ``time.monotonic()``. Without ``thorough``, only
    the strategies that usually succeed are tried."""

    resources: int = RESOURCES
    deadline_s: float | None = None
    thorough: bool = True
    is_inferred: bool = False
    """Whether the lemmas were inferred, and so not written with triggers in mind."""
    largest_share: float = math.inf
    """An obligation that needs more work in one turn stays open."""
    most_open: float = math.inf
    """With more open obligations, the prover gives up and raises :class:`TooManyOpenError`."""
    jobs: int = 1
    solver: str = "z3"
    seeds: int = 0
    smtlib: Path | None = None
    lock: bool = False
    """Whether to make a record for a lock file. Every obligation is then solved again."""


class TooManyOpenError(Exception):
    """More obligations are open than ``ProverSettings.most_open``; the others were not tried."""


Problem = list[tuple[str, Term]]
"""The named assertions of one solver query."""


@dataclass
class Prover:
    """Discharges the obligations of one proof, trying a sequence of strategies on each."""

    conditions: VerificationConditions
    settings: ProverSettings
    memory: CachedProofs = field(default_factory=dict)
    cores: OnDemand | None = None
    _lowerings: dict[EncodingOptions, QueryEncoder] = field(default_factory=dict)
    _implied: dict[str, tuple[str, ...]] = field(default_factory=dict)
    _positions: dict[str, int] = field(default_factory=dict)
    _in_haste: bool = False
    failures: dict[str, str] = field(default_factory=dict)
    """The strategies that have failed, also in earlier runs. They are not tried again."""
    _share: float = math.inf

    def encoder_for_options(self, style: EncodingOptions) -> QueryEncoder:
        """Return the cached encoder for a style. ``closed`` and ``seeded`` are applied to its
        formulas later."""
        style = replace(style, closed="", seeded=False, by_goals=False)
        if style not in self._lowerings:
            main = BY_POSITIONS if style.by_positions else BY_READS
            main = BY_DEPTH if style.by_depth else main
            if (style.by_reads or style.by_depth) and style != main:
                self._lowerings[style] = self.encoder_for_options(main).with_other_hints(style)
            else:
                self._lowerings[style] = QueryEncoder(self.conditions, style)
        return self._lowerings[style]

    def with_hints(self, lemmas: Mapping[str, Sequence[str]], settings: ProverSettings) -> Prover:
        """Return a prover for the same proof with other ``lemmas=``. It shares the formulas and
        the memory of this one."""
        proof = replace(self.conditions.proof, lemmas={k: (*x,) for k, x in lemmas.items()})
        conditions = replace(self.conditions, proof=proof)
        conditions.ir_serialisation_cache.update(self.conditions.ir_serialisation_cache)
        return Prover(conditions, settings, self.memory, _lowerings=self._lowerings)

    def prove(
        self,
        obligations: Sequence[ProofObligation],
        report: Callable[[ObligationResult], None] | None = None,
        is_refuted: Callable[[Sequence[str]], bool] | None = None,
    ) -> dict[str, ObligationResult]:
        """Prove these obligations and return the results in their order.

        ``report`` is called with each result as it arrives. The first round tries only the likely
        strategies. An invariant that remains unproved may still follow from others; after that
        check, the second round tries all strategies on the remaining obligations. Before that,
        ``is_refuted`` gets their names; if it finds the theorem false, the costly ones are skipped.
        """
        found: dict[str, ObligationResult] = {}
        implied: dict[str, ObligationResult] = {}
        left, open_count = obligations, 0
        for in_haste in (True, False):
            self._in_haste = in_haste
            new = self.find_implied_invariants(left)
            implied |= {r.key.claim: r for r in new}
            waiting = []
            for obligation in obligations:
                before = found.get(obligation.name)
                if obligation.property_name in implied and obligation.part in (
                    ObligationKind.INITIATION,
                    ObligationKind.CONSECUTION,
                ):
                    if before is None or before.status is not ProofStatus.IMPLIED:
                        lemmas = implied[obligation.property_name].lemmas
                        new.append(
                            ObligationResult(obligation.key, ProofStatus.IMPLIED, lemmas=lemmas)
                        )
                elif before is None or not self.is_lemma_use_non_circular(
                    obligation, before.lemmas
                ):
                    waiting.append(obligation)
            for result in chain(new, self._prove_in_turns(waiting)):
                if result.status.holds or not self._in_haste:
                    found[result.name] = result
                    if report is not None:
                        report(result)
                    if (
                        open_count := open_count + (not result.status.holds)
                    ) > self.settings.most_open:
                        raise TooManyOpenError
            left = [obligation for obligation in obligations if obligation.name not in found]
            if (
                in_haste
                and left
                and is_refuted
                and is_refuted([obligation.name for obligation in left])
            ):
                self.settings = replace(self.settings, thorough=False)
        order = [
            *(r.name for r in implied.values()),
            *(obligation.name for obligation in obligations),
        ]
        return {name: found[name] for name in order}

    def is_lemma_use_non_circular(self, obligation: ProofObligation, lemmas: Iterable[str]) -> bool:
        """Return whether a proof from these lemmas is not circular, given the known
        implications."""
        after = set(lemmas) - self.conditions.invariants_by_name.keys()
        return not after or after.issubset(self.post_state_hypotheses(obligation))

    def _prove_in_turns(self, obligations: Sequence[ProofObligation]) -> Iterator[ObligationResult]:
        """Give every obligation a share of the solver's work before any gets a larger one."""
        self._share = FIRST_SHARE
        while obligations:
            paused = set[str]()
            for result in self._prove_all(obligations):
                self.failures.update(result.failures)
                if result.reason == PAUSED and self._share < self.settings.largest_share:
                    paused.add(result.name)
                else:
                    yield result
            obligations, self._share = [x for x in obligations if x.name in paused], 2 * self._share
        self._share = math.inf

    def _prove_all(self, obligations: Sequence[ProofObligation]) -> Iterator[ObligationResult]:
        """Yield the result of each obligation, in any order.

        The first round starts worker processes only after it has run for longer than it takes to
        start them and to rebuild the formulas in each.
        """
        waiting: deque[ProofObligation] = deque()
        for obligation in obligations:
            if (quick := self.trivial_or_cached_result(obligation)) is None:
                waiting.append(obligation)
            else:
                yield quick
        until_s = time.process_time() + SINGLE_PROCESS_S * self._in_haste
        while waiting:
            jobs = min(self.settings.jobs, len(waiting))
            if jobs > 1 and time.process_time() >= until_s:
                from ...support.worker_pool import run_in_parallel  # noqa: PLC0415  # slow to load

                tasks = [partial(self.prove_obligation, obligation) for obligation in waiting]
                yield from run_in_parallel(tasks, jobs, in_order=False)
                return
            yield self.prove_obligation(waiting.popleft())

    def find_implied_invariants(
        self, obligations: Sequence[ProofObligation]
    ) -> list[ObligationResult]:
        """Find the invariants that follow from other invariants in every state.

        A lemma is tried only if its docstring cites other lemmas, and only from those. A premise
        may itself be implied by others, but never by its own conclusion, so there is no cycle.
        """
        wanted = {
            c.property_name: c.goal
            for c in obligations
            if c.part is ObligationKind.CONSECUTION and c.goal is not None
        }
        found = []
        order = self.conditions.invariant_order_indices
        for p in sorted(wanted.values(), key=lambda p: -order[p.name]):  # the last ones first
            among = [
                x
                for x in self.conditions.invariants_by_name
                if not self.is_derived_from_invariant(x, p.name)
            ]
            if p.name not in self.conditions.goals:
                reasons = self.conditions.lemmas_cited_in_docstring(p.name)
                if self.conditions.proof.triggers == "positions":
                    reasons = (
                        *self.conditions.proof.lemmas.get(
                            str(ObligationKey.of_implication(p.name)), ()
                        ),
                    )
                among = [x for x in among if x in reasons]
            if not among:
                continue
            obligation = self.conditions.implied_invariant_obligation(p)
            known = self.trivial_or_cached_result(obligation)
            if known is None or not set(known.lemmas) <= set(among):
                known = self.prove_obligation(obligation, among)
            if known.status.holds:
                found.append(known)
                self.record_implied_invariant(p.name, known.lemmas)
        return found

    def record_implied_invariant(self, claim: str, lemmas: tuple[str, ...]) -> None:
        """Record that an invariant follows from ``lemmas`` in every state, as proved elsewhere."""
        self._implied[claim] = lemmas
        self._positions = {}

    def is_derived_from_invariant(self, name: str, claim: str) -> bool:
        """Return whether ``name`` is ``claim``, or is implied by invariants that depend on it."""
        return claim in self._with_premises(name)

    def _with_premises(self, name: str) -> list[str]:
        found = [name]
        for x in found:  # the list grows during iteration
            found += [y for y in self._implied.get(x, ()) if y not in found]
        return found

    def position_in_proof_order(self, name: str) -> int:
        """Return an invariant's position in the proof order; an implied one has that of its last
        premise."""
        order = self.conditions.invariant_order_indices
        if name not in self._implied:
            return order[name]
        return max(
            (order[x] for x in self._with_premises(name) if x not in self._implied), default=0
        )

    def post_state_hypotheses(self, obligation: ProofObligation) -> list[str]:
        """Return the primed invariants that may be assumed in the post-state: those whose
        preservation does not depend on this obligation."""
        if self.conditions.inherited:  # they hold after a step only once it is shown to refine
            return []
        if obligation.part is ObligationKind.STEP and obligation.action is not ANY_STATE:
            return [primed(x) for x in self.conditions.invariants_by_name]
        if obligation.part is not ObligationKind.CONSECUTION:
            return []
        here = self.conditions.invariant_order_indices[obligation.property_name]
        if not self._positions:
            names = self.conditions.invariants_by_name
            self._positions = {x: self.position_in_proof_order(x) for x in names}
        return [primed(x) for x, position in self._positions.items() if position < here]

    # --------------------------------------------------------------------------- one obligation
    def trivial_or_cached_result(self, obligation: ProofObligation) -> ObligationResult | None:
        """Return the result of an obligation that needs no solver: the action changes nothing
        relevant, or the cache has a proof. Otherwise return None."""
        if is_trivially_preserved(obligation):
            assert obligation.goal is not None
            lemmas = (obligation.goal.name,)
            return ObligationResult(obligation.key, ProofStatus.UNCHANGED, lemmas=lemmas)
        if self.settings.seeds or self.settings.smtlib is not None or self.settings.lock:
            return None
        for known in self.memory.get(obligation.name, ()):
            if self.settings.solver != "z3" and known.confirmed != (cvc5_version() or ""):
                continue
            if not self.is_lemma_use_non_circular(obligation, known.lemmas):
                continue
            how = (known.style, known.split)
            if (
                hash_obligation_inputs(self.conditions, obligation, known.lemmas, how)
                == known.digest
            ):
                if known.strategy == SAME_FORMULA:
                    return ObligationResult(
                        obligation.key, ProofStatus.UNCHANGED, lemmas=known.lemmas
                    )
                return ObligationResult(
                    obligation.key,
                    ProofStatus.KNOWN,
                    known.strategy,
                    known.lemmas,
                    known.work,
                    confirmed=True if known.confirmed else None,
                    known=known,
                )
        return None

    def prove_obligation(
        self, obligation: ProofObligation, among: Sequence[str] | None = None
    ) -> ObligationResult:
        """Try strategies until one proves the obligation from ``among`` (default: any
        invariants)."""
        start_s = time.process_time()
        best = "no strategy"
        sizes: tuple[tuple[str, int], ...] = ()
        failed, work = dict[str, str](), 0
        try:
            if obligation.part is ObligationKind.CONSECUTION and self.is_syntactically_preserved(
                obligation
            ):
                return self.build_unchanged_result(obligation)
            for strategy in self.strategies(obligation, among):
                if time.monotonic() >= (self.settings.deadline_s or math.inf):
                    best = TIME_LIMIT
                    break
                if (
                    self.failures
                    and (key := self._digest_of(obligation, strategy)) in self.failures
                ):
                    best = self.failures[key] or best
                    continue
                if work >= self._share:
                    best = PAUSED
                    break
                reply = self.try_strategy(obligation, strategy)
                if reply.answer is SolverAnswer.UNKNOWN:
                    key, work = self._digest_of(obligation, strategy), work + reply.work
                    self.failures[key] = failed[key] = reply.reason
                if reply.answer is SolverAnswer.UNSATISFIABLE:
                    result = self.build_proved_result(obligation, strategy, reply)
                    return replace(result, seconds=time.process_time() - start_s)
                if reply.answer is SolverAnswer.SATISFIABLE and not strategy.style.named:
                    if among is None and set(strategy.lemmas) >= set(
                        self.usable_hypothesis_names(obligation, None)
                    ):
                        best, sizes = self._describe_model(obligation, strategy, reply), reply.sizes
                        break
                best = reply.reason or best
        except Unsupported as error:
            return ObligationResult(obligation.key, ProofStatus.UNSUPPORTED, reason=str(error))
        except NotInductive as error:
            best = str(error)
        if obligation.part is ObligationKind.DEFINED and not self._in_haste and best != PAUSED:
            best += self.locate_undefined_expression(obligation)
        seconds = time.process_time() - start_s
        return ObligationResult(
            obligation.key,
            ProofStatus.UNKNOWN,
            seconds=seconds,
            reason=best,
            model_sizes=sizes,
            failures=(*failed.items(),),
        )

    def _digest_of(self, obligation: ProofObligation, strategy: ProofStrategy) -> str:
        how = (strategy.style, strategy.split)
        inputs = hash_obligation_inputs(self.conditions, obligation, strategy.lemmas, how)
        return f"{inputs} {strategy.resources} {strategy.models}"

    def _describe_model(
        self, obligation: ProofObligation, strategy: ProofStrategy, reply: SolverResult
    ) -> str:
        """Say what a solver's model shows. It is no counterexample if a function in it may have
        values that the real one has not."""
        lowering = self.encoder_for_options(strategy.style)
        queries = lowering.queries(obligation, strategy.lemmas)
        formulas = (f for q in queries for _, f in lowering.query_to_named_assertions(q))
        symbols = (f for x in formulas for f in function_symbols_in(x))
        if what := next(filter(None, map(lowering.signature.approximated.get, symbols)), None):
            return f"it does not follow from the bounds that are known of {what}"
        return _describe_solver_counterexample(reply.sizes)

    def locate_undefined_expression(self, obligation: ProofObligation) -> str:
        """Return a line about the first expression that is not shown to be defined, if any."""
        lowering = self.encoder_for_options(default_encoding(self.conditions))
        limit = min(self.settings.resources, FIRST_TRY_RESOURCES)
        with suppress(Unsupported):
            for q in lowering.queries(obligation):
                parts = {q.goal, *conjuncts(q.goal)}
                for goal, e in list(lowering.partial_expressions.items()):
                    is_late = time.monotonic() >= (self.settings.deadline_s or math.inf)
                    if is_late or parts.isdisjoint((goal, *conjuncts(goal))):
                        continue
                    problem = lowering.query_to_named_assertions(replace(q, goal=goal))
                    reply = solve_with_z3(lowering.signature, problem, resources=limit)
                    if reply.answer is not SolverAnswer.UNSATISFIABLE:
                        return f"\n    {e.span}: {_describe_undefined(e)}"
        return ""

    def is_syntactically_preserved(self, obligation: ProofObligation) -> bool:
        """Return whether the invariant is the same formula in the post-state as in the
        pre-state."""
        return not self.encoder_for_options(first_attempt_encoding(self.conditions)).queries(
            obligation, ()
        )

    def build_unchanged_result(self, obligation: ProofObligation) -> ObligationResult:
        """Finding that a formula is unchanged needs no solver, but costs as much as encoding it."""
        lemmas, style = (obligation.property_name,), first_attempt_encoding(self.conditions)
        entry = CachedProof(
            digest=hash_obligation_inputs(self.conditions, obligation, lemmas, (style, False)),
            lemmas=lemmas,
            style=style,
            split=False,
            strategy=SAME_FORMULA,
            work=0,
            seconds=0.0,
        )
        return ObligationResult(
            obligation.key, ProofStatus.UNCHANGED, lemmas=lemmas, unchanged=entry
        )

    def strategies(
        self, obligation: ProofObligation, among: Sequence[str] | None = None
    ) -> Iterator[ProofStrategy]:
        """Yield the strategies to try, those with small resource limits first.

        The lemmas come, in this order, from earlier proofs, from the proof's source, from the unsat
        core on a finite instance, and from heuristics.

        **Errors** NotInductive when the obligation fails on the finite instance.
        """
        main = default_encoding(self.conditions)
        most = self.settings.resources
        named = self.lemma_hints_from_source(obligation, among)
        for h in self.lemma_hints_from_cache(obligation, among):
            yield ProofStrategy(
                h.name, h.lemmas, h.style or main, min(most, 10 * FIRST_TRY_RESOURCES), h.split
            )
        if main.by_reads:
            yield from self.read_trigger_strategies(obligation, named, among)
            return
        small, little, more = (
            min(most, x)
            for x in (FIRST_TRY_RESOURCES // 4, FIRST_TRY_RESOURCES, 3 * FIRST_TRY_RESOURCES)
        )
        if among is not None:
            yield from self.cheap_implication_strategies(obligation, among)
            if self.settings.thorough and not self._in_haste:
                yield from strategies_with_opaque_subformulas(
                    main, self.explicitly_named_lemma_hints(obligation, among), most
                )
                yield from escalating_strategies(main, named, [little], styles=2)
                yield from escalating_strategies(
                    main, self.heuristic_lemma_hints(obligation, among), [little], styles=0
                )
            return
        yield from self.first_choice_strategies(obligation, named)
        yield from escalating_strategies(main, named, [small], styles=0)
        if self._in_haste:
            return
        if self.settings.is_inferred:
            for h in (named[0], self.heuristic_lemma_hints(obligation)[-1]):
                yield strategy_by_goals(main, h, min(most, 5 * FIRST_TRY_RESOURCES))
                yield seeded_strategy(main, h, min(most, 5 * FIRST_TRY_RESOURCES))
        yield seeded_strategy(main, named[0], little)
        yield from self.shallow_strategies(
            obligation, named, min(most, 3 * FIRST_TRY_RESOURCES // 2)
        )
        yield from self.mbqi_strategies(obligation, named, more)
        yield from escalating_strategies(main, named, [little], styles=0)
        if not self.settings.thorough:
            return
        yield strategy_by_goals(main, named[0], more)
        yield from strategies_with_opaque_subformulas(
            main, self.explicitly_named_lemma_hints(obligation), most
        )
        yield from escalating_strategies(main, named, [little], styles=2)
        yield from escalating_strategies(main, named, [more], styles=2)
        cores = self.unsat_core_hints(obligation)
        yield from strategies_with_opaque_subformulas(main, cores[:1], most)
        yield from self.shallow_strategies(obligation, cores, min(most, 8 * FIRST_TRY_RESOURCES))
        found = [*named, *cores]
        yield from escalating_strategies(main, found, [little, min(most, 8 * FIRST_TRY_RESOURCES)])
        yield from self.mbqi_strategies(obligation, [*cores, *named], most)
        yield from escalating_strategies(
            main, [*found, *self.heuristic_lemma_hints(obligation)], [most]
        )

    def read_trigger_strategies(
        self, obligation: ProofObligation, named: Sequence[LemmaHint], among: Sequence[str] | None
    ) -> Iterator[ProofStrategy]:
        """Yield the strategies of ``Proof(triggers="reads")``. They try only the implications that
        the author names."""
        main, most = default_encoding(self.conditions), self.settings.resources
        if (
            obligation.part is ObligationKind.IMPLIED
            and obligation.name not in self.conditions.proof.lemmas
        ):
            return
        if main.by_positions:
            limit = min(most, 8 * FIRST_TRY_RESOURCES) if self._in_haste else most
            for hint in named[:1] if self._in_haste else dict.fromkeys((named[0], named[-1])):
                yield ProofStrategy(hint.name, hint.lemmas, main, limit)
            return
        if named[0].name == "goal only":
            yield from escalating_strategies(
                main, named[:1], [min(most, FIRST_TRY_RESOURCES)], styles=0
            )
            named = named[1:]
        split = obligation.part is ObligationKind.DEFINED and obligation.action is not None
        if self.conditions.proof.rankings:  # their lemmas range over all classes of messages
            narrow = replace(main, laws=False, integers="read")
            name = f"{named[0].name}, without laws, at reads only"
            yield ProofStrategy(name, named[0].lemmas, narrow, most, split)
        yield from strategies_by_reads(main, named[0], min(most, 10 * FIRST_TRY_RESOURCES), split)
        if self.settings.thorough and not self._in_haste:
            yield from strategies_by_reads(main, named[0], most, split)
            cited = (*named[0].lemmas, *named[-1].lemmas)
            usable = self.usable_hypothesis_names(obligation, among)
            wider = self.make_lemma_hint(obligation, named[-1].name, cited, usable)
            yield from strategies_by_reads(main, wider, min(most, 5 * FIRST_TRY_RESOURCES), split)

    def shallow_strategies(
        self, obligation: ProofObligation, hints: Sequence[LemmaHint], limit: int
    ) -> Iterator[ProofStrategy]:
        """Yield the style that suits arguments about several quorums, from the most promising hint
        and from all invariants."""
        first = first_attempt_encoding(self.conditions)
        has_ranges = self.conditions.uses_ranges
        is_apt = has_ranges or self.encoder_for_options(first).signature.subsets
        if is_apt and not self.conditions.uses_sequences:
            style = replace(default_encoding(self.conditions), shallow=True)
            if has_ranges:  # they are of ballots or terms, and no sequence can trigger them
                style = replace(style, integers="all")
            chosen = [h for h in hints if h.lemmas != (obligation.property_name,)][:1]
            half = (limit + 1) // 2  # to Z3, 0 means no limit
            for h in (*chosen, self.heuristic_lemma_hints(obligation)[-1]):
                narrow = replace(style, by_premises=True)
                yield ProofStrategy(f"{h.name}, shallow, by premises", h.lemmas, narrow, half)
                yield ProofStrategy(f"{h.name}, shallow", h.lemmas, style, limit)

    def mbqi_strategies(
        self, obligation: ProofObligation, hints: Sequence[LemmaHint], limit: int
    ) -> Iterator[ProofStrategy]:
        """Yield MBQI from the first hint and from all invariants, and then from all hypotheses in
        the form that may refute the obligation. On sequences, only few lemmas let it end."""
        main = default_encoding(self.conditions)
        if not self.conditions.uses_sequences:
            for hint in (*hints[:1], self.heuristic_lemma_hints(obligation)[-1]):
                style = replace(main, by_premises=True)
                yield ProofStrategy(
                    f"{hint.name}, by premises", hint.lemmas, style, limit, models=True
                )
            every = LemmaHint("all lemmas", tuple(self.usable_hypothesis_names(obligation, None)))
            yield mbqi_strategy(main, every, limit)
        if self.settings.is_inferred or self.settings.thorough:
            yield from strategies_without_triggers(main, hints[0], limit)

    def first_choice_strategies(
        self, obligation: ProofObligation, named: Sequence[LemmaHint]
    ) -> Iterator[ProofStrategy]:
        """Yield the strategies that prove nearly every obligation, from the author's own lemmas."""
        first, most = first_attempt_encoding(self.conditions), self.settings.resources
        small, ample = min(most, FIRST_TRY_RESOURCES // 4), min(most, 3 * FIRST_TRY_RESOURCES // 2)
        written = [h for h in named if h.name == "lemmas of the text"]
        yield from escalating_strategies(first, written or named[:1], [small], styles=0)
        if self.settings.is_inferred:
            limit = max(24 * small, 4 * most)
            yield strategy_by_goals(default_encoding(self.conditions), named[0], limit)
            yield from strategies_without_triggers(
                default_encoding(self.conditions), named[0], 2 * small
            )
            return
        for h in self.explicitly_named_lemma_hints(obligation):
            if written and h.name == written[0].name:
                yield from islice(strategies_with_opaque_subformulas(first, [h], small), 1)
        reasons = [h for h in named if h.name == "reasons of the text"]
        yield from escalating_strategies(first, written or reasons, [ample], styles=0)

    def cheap_implication_strategies(
        self, obligation: ProofObligation, among: Sequence[str]
    ) -> Iterator[ProofStrategy]:
        """Yield cheap strategies for an implication; most invariants are not implied by others."""
        first, most = first_attempt_encoding(self.conditions), self.settings.resources
        small = min(most, FIRST_TRY_RESOURCES // 4)
        hints = [h for h in self.explicitly_named_lemma_hints(obligation, among) if h.lemmas]
        yield from escalating_strategies(first, hints, [small], styles=0)
        for h in hints:
            yield from islice(strategies_with_opaque_subformulas(first, [h], most), 2)
            yield ProofStrategy(
                f"{h.name}, all unfolded",
                h.lemmas,
                fallback_encodings(first)["all unfolded"],
                small,
            )
        if obligation.name in self.conditions.proof.lemmas:  # the author says that it is implied
            yield from escalating_strategies(first, hints, [most], styles=0)
        yield ProofStrategy("all lemmas", tuple(among), first, min(most, FIRST_TRY_RESOURCES // 8))

    # --------------------------------------------------------------------------- lemma selection
    def make_lemma_hint(
        self, obligation: ProofObligation, name: str, lemmas: Iterable[str], among: Iterable[str]
    ) -> LemmaHint:
        """Build a hint from lemmas in source order, adding the obligation's own invariant if it is
        a hypothesis."""
        own = [obligation.property_name] if assumes_own_invariant(obligation) else []
        wanted = {*lemmas, *own}
        return LemmaHint(name, tuple(x for x in among if x in wanted))

    def usable_hypothesis_names(
        self, obligation: ProofObligation, among: Sequence[str] | None
    ) -> list[str]:
        """Return the names of all invariants, primed or not, that the obligation may assume."""
        return [
            *(self.conditions.invariants_by_name if among is None else among),
            *self.post_state_hypotheses(obligation),
        ]

    def lemma_hints_from_cache(
        self, obligation: ProofObligation, among: Sequence[str] | None
    ) -> list[LemmaHint]:
        """Return the sets of lemmas that proved this obligation in earlier runs."""
        usable = self.usable_hypothesis_names(obligation, among)
        return [
            replace(
                self.make_lemma_hint(obligation, known.strategy, known.lemmas, usable),
                style=known.style,
                split=known.split,
            )
            for known in self.memory.get(obligation.name, ())
            if known.strategy != SAME_FORMULA
        ]

    def lemma_hints_from_source(
        self, obligation: ProofObligation, among: Sequence[str] | None = None
    ) -> list[LemmaHint]:
        """Return the sets of lemmas that the proof's source suggests.

        These are the ``lemmas=`` entries for the obligation or its property; the lemmas that the
        property's docstring cites, also primed; and the lemmas that those cite in turn.
        """
        usable = self.usable_hypothesis_names(obligation, among)
        written = self.conditions.proof.lemmas
        found = [
            self.make_lemma_hint(obligation, "lemmas of the text", written[x], usable)
            for x in (obligation.name, obligation.property_name)
            if x in written
        ]
        if assumes_own_invariant(obligation):
            found.append(self.make_lemma_hint(obligation, "goal only", (), usable))
        reasons = self.conditions.lemmas_cited_in_docstring(obligation.property_name)
        after = [primed(x) for x in reasons]
        further = [y for x in reasons for y in (x, *self.conditions.lemmas_cited_in_docstring(x))]
        found.append(self.make_lemma_hint(obligation, "reasons of the text", reasons, usable))
        found.append(
            self.make_lemma_hint(
                obligation, "reasons of the text, kept", [*reasons, *after], usable
            )
        )
        found.append(self.make_lemma_hint(obligation, "their reasons", further, usable))
        return found

    def explicitly_named_lemma_hints(
        self, obligation: ProofObligation, among: Sequence[str] | None = None
    ) -> list[LemmaHint]:
        """Return exactly the lemmas that the source names; then the same with the obligation's own
        invariant, which an author need not name."""
        written = self.conditions.proof.lemmas
        here = next(
            (written[x] for x in (obligation.name, obligation.property_name) if x in written), ()
        )
        reasons = self.conditions.lemmas_cited_in_docstring(obligation.property_name)
        sets = {"lemmas of the text": here, "reasons of the text": reasons}
        usable = self.conditions.invariants_by_name if among is None else among
        bare = [LemmaHint(x, tuple(y for y in usable if y in ls)) for x, ls in sets.items()]
        own = [self.make_lemma_hint(obligation, h.name, h.lemmas, usable) for h in bare if h.lemmas]
        return list(dict.fromkeys([*bare, *own]))

    def unsat_core_hints(self, obligation: ProofObligation) -> list[LemmaHint]:
        """Return the unsat core on a finite instance, alone and with the cited lemmas.

        **Errors** NotInductive when the obligation fails on that instance.
        """
        core = None if self.cores is None else self.cores.core(obligation)
        if core is None:
            return []
        usable = self.usable_hypothesis_names(obligation, None)
        reasons = self.conditions.lemmas_cited_in_docstring(obligation.property_name)
        after = [primed(x) for x in reasons]
        return [
            self.make_lemma_hint(obligation, "core of the instance", core, usable),
            self.make_lemma_hint(obligation, "core and reasons", [*core, *reasons], usable),
            self.make_lemma_hint(
                obligation, "core and reasons, kept", [*core, *reasons, *after], usable
            ),
        ]

    def heuristic_lemma_hints(
        self, obligation: ProofObligation, among: Sequence[str] | None = None
    ) -> list[LemmaHint]:
        """Return sets of lemmas chosen by the fields that they read, and finally all lemmas."""
        usable = self.usable_hypothesis_names(obligation, among)
        own = (obligation.property_name,) if assumes_own_invariant(obligation) else ()
        made = guess_lemma_sets(self.conditions, obligation, own)
        return [
            self.make_lemma_hint(obligation, name, lemmas, usable) for name, lemmas in made.items()
        ]

    def try_strategy(
        self, obligation: ProofObligation, strategy: ProofStrategy, seed: int = 0
    ) -> SolverResult:
        """Send all queries of an obligation to Z3. The reply is unsatisfiable if each query is."""
        used: dict[str, None] = {}
        work = 0
        lowering = self.encoder_for_options(strategy.style)
        if strategy.style.by_positions:
            queries, own = lowering.queries(obligation, strategy.lemmas), obligation.property_name

            def encoder(style: EncodingOptions) -> QueryEncoder:
                """Only one with the signature of the queries knows their symbols."""
                return self.encoder_for_options(replace(style, by_depth=strategy.style.by_depth))

            return solve_in_parts(encoder, queries, own, strategy.resources, seed)
        problems, special = self.build_smt_problems(lowering, obligation, strategy)
        if problems and not special:
            return SolverResult(SolverAnswer.UNKNOWN)
        for problem in problems:
            reply = SolverResult(SolverAnswer.UNKNOWN)
            for version, models in _versions_of(problem, strategy, lowering):
                reply = solve_with_z3(
                    lowering.signature,
                    version,
                    resources=strategy.resources,
                    seed=seed,
                    models=models,
                )
                work += reply.work
                if reply.answer is not SolverAnswer.UNKNOWN:
                    break
            if reply.answer is not SolverAnswer.UNSATISFIABLE:
                return replace(reply, work=work)
            used.update(dict.fromkeys(reply.used))
        return SolverResult(SolverAnswer.UNSATISFIABLE, used=tuple(used), work=work)

    def build_smt_problems(
        self, lowering: QueryEncoder, obligation: ProofObligation, strategy: ProofStrategy
    ) -> tuple[list[Problem], bool]:
        """Return the assertions of each query under a strategy, and whether the strategy is worth
        running.

        A strategy that hides subformulas or omits axioms is worth running only if that changes a
        query.
        """
        style = strategy.style
        special = not style.closed and style.laws
        made = []
        questions = lowering.queries(obligation, strategy.lemmas)
        if strategy.split and obligation.part is ObligationKind.DEFINED:
            questions = [part for q in questions for part in q.split_goal()]
        if style.by_goals:
            questions = [part for q in questions for part in q.split_into_cases()]
        sorts = frozenset(lowering.signature.subsets) if style.closed == "quorums" else None
        for q in questions:
            for extra in self.branch_condition_combinations(q) if strategy.split else [()]:
                problem = lowering.query_to_named_assertions(q, extra)
                shorter = abstract_shared_subformulas(problem, sorts) if style.closed else None
                changed = (
                    shorter is not None if style.closed else lowering.omits_relevant_axioms(problem)
                )
                special = special or changed
                made.append(shorter or problem)
        return made, special

    def branch_condition_combinations(self, q: Query) -> list[tuple[Term, ...]]:
        """Return every combination of outcomes of the action's first six branch conditions."""
        made: list[tuple[Term, ...]] = [()]
        for test in q.tests[:6]:
            made = [(*b, f) for b in made for f in (test, negate(test))]
        return made

    def build_proved_result(
        self, obligation: ProofObligation, strategy: ProofStrategy, reply: SolverResult
    ) -> ObligationResult:
        """Build the result of a proved obligation, keeping only the lemmas used if they suffice.

        This also runs cvc5, the stability check and the SMT-LIB export, where requested.
        """
        lemmas = strategy.lemmas
        used = tuple(x for x in lemmas if x in reply.used)
        if used != lemmas and not strategy.style.by_positions:
            again = self.try_strategy(obligation, replace(strategy, lemmas=used))
            if again.answer is SolverAnswer.UNSATISFIABLE:
                lemmas, reply = used, again
        confirmed = self.confirm_with_cvc5(obligation, replace(strategy, lemmas=lemmas))
        style = strategy.style
        how = (style, strategy.split)
        known = CachedProof(
            digest=hash_obligation_inputs(self.conditions, obligation, lemmas, how),
            lemmas=lemmas,
            style=style,
            split=strategy.split,
            strategy=strategy.name,
            work=reply.work,
            seconds=0.0,
            confirmed=(cvc5_version() or "") if confirmed else "",
        )
        stable = self.count_successful_random_seeds(obligation, replace(strategy, lemmas=lemmas))
        self.export_smtlib(obligation, replace(strategy, lemmas=lemmas))
        return ObligationResult(
            obligation.key,
            ProofStatus.PROVED,
            strategy.name,
            lemmas,
            reply.work,
            confirmed=confirmed,
            stable=stable,
            known=known,
        )

    # ----------------------------------------------------------------- confirmation and export
    def confirm_with_cvc5(
        self, obligation: ProofObligation, strategy: ProofStrategy
    ) -> bool | None:
        """Return whether cvc5 confirms the proof; None if confirmation was not requested.

        **Errors** InternalError when cvc5 contradicts Z3.
        """
        if self.settings.solver == "z3":
            return None
        lowering = self.encoder_for_options(strategy.style)
        problems, _ = self.build_smt_problems(lowering, obligation, strategy)
        if all(self.cvc5_finds_unsat(obligation, problem, lowering) for problem in problems):
            return True
        return self.cvc5_proves_each_conjunct(obligation, strategy)

    def cvc5_finds_unsat(
        self, obligation: ProofObligation, problem: Problem, lowering: QueryEncoder
    ) -> bool:
        """Return whether cvc5, with any of its option sets, refutes a query that Z3 has refuted."""
        for options in CVC5_OPTION_SETS:
            reply = solve_with_cvc5(
                lowering.signature, problem, resources=CVC5_RESOURCES, options=options
            )
            if reply.answer is SolverAnswer.UNSATISFIABLE:
                return True
            if reply.answer is SolverAnswer.SATISFIABLE:
                raise InternalError(
                    f"solvers disagree on {obligation.name}: Z3 refutes what cvc5 finds "
                    "satisfiable; --smtlib DIR writes the query"
                )
        return False

    def cvc5_proves_each_conjunct(
        self, obligation: ProofObligation, strategy: ProofStrategy
    ) -> bool:
        """Return whether cvc5 proves the obligation from the same lemmas in another encoding, with
        one query for each conjunct of the property.

        These encodings may omit axioms, so a model that cvc5 finds is not a counterexample.
        """
        main = default_encoding(self.conditions)
        for laws, shut, options in CVC5_STYLES:
            style = replace(main, named=False, laws=laws, closed=shut)
            lowering = self.encoder_for_options(style)
            replies = (
                solve_with_cvc5(
                    lowering.signature, problem, resources=CVC5_RESOURCES, options=options
                )
                for q in lowering.queries(obligation, strategy.lemmas)
                for part in conjuncts(q.goal)
                for problem in [
                    self.assertions_with_opaque_subformulas(lowering, replace(q, goal=part), style)
                ]
            )
            if all(reply.answer is SolverAnswer.UNSATISFIABLE for reply in replies):
                return True
        return False

    def assertions_with_opaque_subformulas(
        self, lowering: QueryEncoder, q: Query, style: EncodingOptions
    ) -> Problem:
        """Return a query's assertions, with subformulas made opaque if the style asks for it."""
        problem = lowering.query_to_named_assertions(q)
        return (abstract_shared_subformulas(problem, None) if style.closed else None) or problem

    def count_successful_random_seeds(
        self, obligation: ProofObligation, strategy: ProofStrategy
    ) -> tuple[int, int] | None:
        """Return how many random seeds prove the obligation with this strategy at the full resource
        limit, and how many were tried."""
        if not self.settings.seeds:
            return None
        strategy = replace(strategy, resources=self.settings.resources)
        done = sum(
            self.try_strategy(obligation, strategy, seed).answer is SolverAnswer.UNSATISFIABLE
            for seed in range(1, self.settings.seeds + 1)
        )
        return done, self.settings.seeds

    def obligation_file_name(self, obligation: ProofObligation) -> str:
        """Return a file name that is unique to the obligation, even where file names ignore
        case."""
        conditions = self.conditions
        every = (
            *conditions.obligations,
            *map(conditions.implied_invariant_obligation, conditions.invariants),
        )
        return unique_file_names([c.name for c in every], lambda x: re.sub("[/ ]", "-", x))[
            obligation.name
        ]

    def export_smtlib(self, obligation: ProofObligation, strategy: ProofStrategy) -> None:
        """Write the queries of an obligation as SMT-LIB files, if that was requested."""
        if self.settings.smtlib is None:
            return
        lowering = self.encoder_for_options(strategy.style)
        problems, _ = self.build_smt_problems(lowering, obligation, strategy)
        self.write_smtlib_files(
            obligation, strategy.lemmas, map(lowering.signature.to_smtlib, problems)
        )

    def write_smtlib_files(
        self, obligation: ProofObligation, lemmas: Sequence[str], queries: Iterable[str]
    ) -> None:
        if self.settings.smtlib is None:
            return
        self.settings.smtlib.mkdir(parents=True, exist_ok=True)
        for number, text in enumerate(queries):
            name = self.obligation_file_name(obligation) + (f"-{number}" if number else "")
            head = [
                f"; {obligation.name}, of {self.conditions.proof.protocol.__name__}",
                f"; lemmas: {', '.join(lemmas) or 'none'}; expected: unsat",
                "(set-info :smt-lib-version 2.6)",
                "(set-info :status unsat)",
                "(set-logic ALL)",
            ]
            file = self.settings.smtlib / f"{name}.smt2"
            file.write_text("\n".join(head) + f"\n{text}(check-sat)\n", encoding="utf-8")


def _versions_of(
    problem: Problem, strategy: ProofStrategy, lowering: QueryEncoder
) -> Iterator[tuple[Problem, bool]]:
    """Yield the equisatisfiable forms of a query that a strategy tries, and whether each gets
    MBQI."""
    if strategy.style.by_goals:
        yield with_seeded_triggers(problem, frozenset(lowering.signature.subsets)), False
    is_seeded = strategy.style.seeded
    yield with_seeded_triggers(problem) if is_seeded else problem, strategy.models or is_seeded


def _describe_undefined(e: n.Expr) -> str:
    if (problem := describe_problem(e)) is not None:
        return f"this {problem}"
    match e:
        case n.Size() | n.Fold(n.FoldOp.SUM):
            return (
                "two of the counted records may have the same sender; add a lemma that excludes "
                "that, or count the senders, as in `len({m.sender for m in messages})`"
            )
        case n.Slice():
            return "a bound of this slice may be negative"
        case n.SeqItem():
            return "an index may be out of range, or an assertion false"
        case n.Unwrap() | n.Fold(n.FoldOp.MIN | n.FoldOp.MAX):
            return "a value may be missing: None, an absent key, or the extreme of no elements"
        case _:
            return "the result may depend on the order of this set"


def _describe_solver_counterexample(sizes: Iterable[tuple[str, int]]) -> str:
    where = ", ".join(f"{sort}={size}" for sort, size in sizes if "/" not in sort)
    return f"{NOT_INDUCTIVE}: the solver has found a counterexample{f' with {where}' * bool(where)}"


CVC5_RESOURCES = 60_000
CVC5_OPTION_SETS: tuple[tuple[tuple[str, str], ...], ...] = (
    (),
    (("enum-inst", "true"),),
    (("finite-model-find", "true"),),
)
"""The cvc5 options to try in turn, each for ``CVC5_RESOURCES`` of cvc5's resource units."""


OWN_PATTERNS = (("user-pat", "interleave"),)
CVC5_STYLES = ((False, "", OWN_PATTERNS), (False, "all", OWN_PATTERNS), (True, "", ()))
"""The encodings that cvc5 gets if it fails on Z3's. Each says whether the quorum axioms are
included, which subformulas are opaque, and whether cvc5 adds its own triggers to ours."""
