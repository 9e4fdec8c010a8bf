"""Search for lemmas, guided by counterexamples to induction (CTIs) on small instances.

1. Sample reachable states (:mod:`.simulation`). A lemma must hold in all of them.
2. Ask a SAT solver for a step that violates a property, or a lemma that the properties rest on,
   from a state in which all hold (:mod:`.consecution`). If there is none, the search is done.
3. Add the simplest lemma of the lowest *tier* that excludes that state (:mod:`.separation`).
4. If no lemma of a tier excludes it, every invariant of that tier contains the state and its
   successors. They count as samples for that tier, and the lemmas that they violate are dropped. If
   they violate a property, a further tier is opened: more predicates, literals and variables.

The first tiers also learn from runs in which quorums need not intersect. What holds there follows
from the text of the actions alone: where a message came from, what only grows, what is sent once.
Those lemmas come first, so that the few that carry the argument are learnt from realistic states.

No quantified formula reaches a solver in this loop, and candidates are never enumerated.

**Source** ours. Steps 3 and 4 follow PDH in O. Padon et al., "Induction Duality" (POPL 2022) in
spirit, and finite instances stand in for all sizes as in A. Goel, K. Sakallah, "On Symmetry and
Quantification" (NFM 2021).
"""

from __future__ import annotations

import math
import time
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import combinations, product

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Unsupported
from ....spec.lang.nodes.description import is_cluster
from ...backends.circuit.circuit import Circuit
from ..obligations.proof_obligations import VerificationConditions
from .bit_parallel import SampledStates
from .consecution import ConsecutionChecker, Counterexample
from .envelopes import find_implied_recipients
from .instance_encoding import DEFINED, EncodedInstance, InstanceSizes
from .instance_sizes import larger_in_all_sorts, with_more_ballots
from .languages import CLUSTER_TIERS, QUORUM_TIERS, TIERS, UNIVERSAL_TIERS
from .lemma import Claim, Lemma
from .lemma_cache import StoredLemma, restore_lemmas
from .minimisation import drop_redundant_lemmas, ease_of_use, fewest_hypotheses
from .novelty import NoveltySearch
from .possibility import derive_possibilities
from .predicates import Predicate, Role, Stage
from .sample_store import REACHABLE, RELAXED, SampleBlock, SampleStore
from .separation import SeparatingLemmaFinder
from .simulation import BitParallelWalker, RandomWalkBatch
from .vocabulary import PredicateVocabulary
from .work import MILLION, WorkMeter

__all__ = [
    "SMALL_INSTANCE",
    "LemmaSearch",
    "RandomWalkViolationError",
    "SearchLimits",
    "SearchPausedError",
    "TooManyGatesError",
]

GRACE_S = 3.0
"""The time for finding a counterexample to show, after the search has stopped."""

MINIMISING = TRIAL = 6 * MILLION
"""The work for dropping redundant lemmas, and for an attempt that seldom pays."""

CONFLICTS = 1_500
"""The limit for a query in any instance but the first, until the prover has failed."""

MANY_COUNTEREXAMPLES = 150
SMALL_INSTANCE = 30_000
WIDE_TIER = 4
"""A search that needs this tier seldom succeeds, so its turn soon ends."""

WALK_LENGTH, NOVELTY_ROUNDS = 48, 12
FEW_LEMMAS = 10
"""A search that has proposed more lemmas than this takes more care to refute them."""


@dataclass(frozen=True, slots=True, kw_only=True)
class SearchLimits:
    """About how many ``states`` are sampled in each instance, and the value of
    ``time.monotonic()`` at which the search raises TimeoutError. An instance whose encoding needs
    more than ``gates`` is not used."""

    states: int = 24_000
    deadline_s: float | None = None
    seed: int = 0
    gates: float = math.inf


class TooManyGatesError(Unsupported):
    """The encoding of an instance is beyond the limit of the search."""


class RandomWalkViolationError(Exception):
    """A random walk has reached a state that violates ``claim``, a goal of the proof."""

    def __init__(
        self, instance: EncodedInstance, claim: str, walks: RandomWalkBatch, states: int
    ) -> None:
        super().__init__(claim)
        self.instance, self.claim, self.walks, self.states = instance, claim, walks, states


class SearchPausedError(Exception):
    """A search has had its turn. Another call of :meth:`LemmaSearch.run` continues it."""


class LemmaSearch:
    """The search for one proof. Its invariants ``optional`` are dropped if they cannot be kept.

    ``claims`` has the tier of each hypothesis, and ``obstacle`` is the last CTI of a goal.
    The search pauses when its ``meter`` has passed ``pause_at``.
    """

    def __init__(
        self,
        conditions: VerificationConditions,
        optional: Collection[str],
        limits: SearchLimits,
        report: Callable[[str], None] = lambda _: None,
        *,
        exact: bool = False,
        whole: bool = True,
        other_order: bool = False,
        earlier: Sequence[StoredLemma] = (),
    ) -> None:
        self.conditions, self.limits, self.report = conditions, limits, report
        self.vocabulary = PredicateVocabulary(conditions, exact=exact, whole=whole)
        self.claims: dict[Claim, int] = dict.fromkeys(conditions.invariants_by_name, REACHABLE)
        names = [p.name for p in (*conditions.invariants, *conditions.steps)]
        self.goals: list[Claim] = [*(x for x in names if x not in optional), DEFINED]
        self.obstacle: Counterexample | None = None
        self.on_counterexample: Callable[[Counterexample], None] = lambda _: None
        self.walks: dict[EncodedInstance, RandomWalkBatch] = {}
        self.counterexamples = self.proposed = 0
        self.meter, self.pause_at = WorkMeter(), math.inf
        self.proved: Mapping[str, frozenset[Claim]] = {}
        self._simulators: dict[EncodedInstance, BitParallelWalker] = {}
        self._checkers: dict[EncodedInstance, ConsecutionChecker] = {}
        self._explorers: dict[tuple[SampleStore, int], NoveltySearch] = {}
        self._earlier = earlier
        self._stores: list[SampleStore] = []
        self._predicates: list[Predicate] = []
        self._stages, self._may_ignore_recipients = 0, not other_order
        self._avoided: frozenset[Predicate] = frozenset()
        self._shrunk: set[str] = set()
        protocol = self.vocabulary.protocol
        has_quorums = bool(protocol.subsets or protocol.weighted)
        self._languages = TIERS if has_quorums == other_order else QUORUM_TIERS
        is_node_code = is_cluster(conditions.proof.of)
        if has_quorums and not other_order and is_node_code and protocol.clocks is None:
            self._languages = CLUSTER_TIERS
        self._tiers: list[list[SeparatingLemmaFinder]] = []
        self._local: set[Claim] = set()
        self._failures: Counter[Claim] = Counter()
        self.fewest: dict[tuple[Claim, str], list[Claim]] = {}
        """The minimal hypotheses of each claim and action, if the last run has found them."""
        self._spare: dict[Claim, int] = {}

    @property
    def instances(self) -> list[EncodedInstance]:
        """The instances, in the order in which they were added."""
        return list(self._checkers)

    @property
    def checkers(self) -> list[ConsecutionChecker]:
        """The checker of each instance."""
        return list(self._checkers.values())

    @property
    def lemmas(self) -> list[Lemma]:
        """The inferred lemmas among the claims."""
        return [x for x in self.claims if isinstance(x, Lemma)]

    @property
    def sample_count(self) -> int:
        """The number of samples, in which a state may occur several times."""
        return sum(x.samples.present.bit_count() for x in self.walks.values())

    def encode_and_sample_instance(self, bounds: InstanceSizes, *, most: float = math.inf) -> None:
        """Learn from one more instance. One whose assumptions cannot hold is ignored. One
        whose size is above ``most`` only gives samples.

        **Errors** RandomWalkViolationError; Unsupported when the instance is too large.
        """
        sizes = ", ".join(f"{name}={size}" for name, size in bounds.sizes.items())
        self.report(f"sampling states of {sizes or 'the protocol'}")
        instance = self._encode_instance(bounds)
        simulator = BitParallelWalker(instance, self.limits.seed)
        walks = simulator.walk_from_initial_states(self._groups, WALK_LENGTH, instance.admissible)
        if not walks.samples.present:
            return
        for claim, states in simulator.violating_states_by_property(
            walks.samples, WALK_LENGTH
        ).items():
            if claim in self.goals:
                raise RandomWalkViolationError(instance, claim, walks, states)
            self.claims.pop(claim, None)
        self.walks[instance], self._simulators[instance] = walks, simulator
        if instance.size <= most:
            checker = ConsecutionChecker(instance, self.proved)
            checker.conflict_limit = CONFLICTS if self._checkers else None
            self._checkers[instance] = checker
        if self._stores:
            self._open_store(instance)

    def _encode_instance(self, bounds: InstanceSizes) -> EncodedInstance:
        def refuse_if_too_large() -> None:
            if len(circuit) > self.limits.gates:
                self.meter.release(circuit)
                circuit.on_limit_check = None  # the cycle would keep its memory
                raise TooManyGatesError("a small instance of the protocol is too large to encode")

        circuit = Circuit()
        circuit.deadline_s, circuit.on_limit_check = self.limits.deadline_s, refuse_if_too_large
        instance = EncodedInstance(self.conditions, self.vocabulary, bounds, circuit, self.meter)
        circuit.on_limit_check = None
        return instance

    def is_refuted_by_instance(self, bounds: InstanceSizes) -> bool:
        """Return whether the claims fail on a further instance. Only then does the solver keep it,
        and not if the answer takes long."""
        before, known = dict(self.claims), self.instances
        self.encode_and_sample_instance(bounds)
        for instance in self.instances[len(known) :]:
            instance.circuit.on_limit_check = partial(self._stop_after, self.meter.spent + TRIAL)
            try:
                is_needed = self.find_counterexample() is not None
            except SearchPausedError:
                is_needed = False
            instance.circuit.on_limit_check = None
            if is_needed:
                return True
            del self._checkers[instance]
        return before != self.claims

    def is_refuted_by_harder_queries(self) -> bool:
        """Return whether a query that the SAT solver gave up has a counterexample after all."""
        reopened = [checker.insist() for checker in self.checkers]
        return any(reopened) and self.find_counterexample() is not None

    def _stop_after(self, work: float) -> None:
        if self.meter.spent > work:
            raise SearchPausedError

    @property
    def _groups(self) -> int:
        return max(1, round(self.limits.states / WALK_LENGTH / 64))

    def _open_store(self, instance: EncodedInstance) -> None:
        self._stores.append(store := SampleStore(instance, self._predicates))
        if self._languages[0][0].is_local:
            walks = self._simulators[instance].walk_from_initial_states(
                self._groups, WALK_LENGTH, instance.without_intersection
            )
            self._learn(store, walks.samples, RELAXED, keep=True)
        self._learn(store, self.walks[instance].samples, REACHABLE, keep=True)

    def run(self, when_hard: Callable[[], None] = lambda: None) -> bool:
        """Extend the claims until they are inductive on all instances, and return whether that
        succeeded. They are then minimal: without any of them, some instance has a CTI.
        ``when_hard`` is called now and then in a long search, whose cause may be a deep bug."""
        if not self.walks:
            raise Unsupported(
                "no small instance satisfies the assumptions and has an initial state"
            )
        tiers = max(3, len(self._tiers))
        self.claims, self._spare, self.fewest = self.claims | self._spare, {}, {}
        while cti := self.find_counterexample():
            self._stop_after(self.pause_at if self._tiers else math.inf)
            self.counterexamples += 1
            self.report(f"{len(self.lemmas)} lemmas after {self.counterexamples} counterexamples")
            if self.counterexamples % MANY_COUNTEREXAMPLES == 0 or len(self._tiers) > tiers:
                tiers = len(self._languages)
                when_hard()
            if cti.claim in self.goals:
                self.obstacle = cti
            self.on_counterexample(cti)
            if not self._block_cti_or_drop_claim(cti) and not self._open_tier():
                return False
        if self._add_degenerate_instance() or self._is_refuted_by_larger_instance():
            return self.run(when_hard)
        self.obstacle = None
        self._drop_redundant_lemmas()
        return True

    def avoid_predicate_of(self, claims: Collection[Claim]) -> bool:
        """Stop using the most complex quantified predicate of some lemmas, from which the prover
        gets nowhere. Return whether there is one."""
        lemmas = sorted((x for x in claims if isinstance(x, Lemma)), key=lambda x: -x.complexity)
        used = (y.predicate for x in lemmas for y in x.literals if not y.value)
        if p := next((p for p in used if p.role is Role.CONCLUSION), None):
            self._avoided |= {p}
            self.claims, self._spare = (
                {
                    x: tier
                    for x, tier in (self.claims | self._spare).items()
                    if isinstance(x, str) or all(y.predicate != p for y in x.literals)
                },
                {},
            )
        return p is not None

    def restart_with_universal_lemmas(self) -> bool:
        """Give up the lemmas that have inner quantifiers, and return whether there were any.

        Such lemmas may be inductive in every finite instance without a first-order proof of it.
        """
        plain = {*self.vocabulary.quantifier_free, *self.vocabulary.never_true}
        nested = [x for x in self.lemmas if any(y.predicate not in plain for y in x.literals)]
        if nested:
            self.claims = {
                x: 0 if isinstance(x, Lemma) else tier
                for x, tier in self.claims.items()
                if x not in nested
            }
            self._predicates = [p for p in self._predicates if p in plain]
            self._languages, self._spare, self._tiers, self._stores = UNIVERSAL_TIERS, {}, [], []
            self._open_tier()
        return bool(nested)

    # -------------------------------------------------------------------------- counterexamples
    def hypotheses_used_for(
        self, claim: Claim, instances: Sequence[EncodedInstance] = ()
    ) -> list[Claim]:
        """Return the claims that the solver has used to preserve one."""
        used = {x for xs in self.hypotheses_by_action(claim, instances).values() for x in xs}
        return [x for x in self.claims if x in used]

    def hypotheses_by_action(
        self, claim: Claim, instances: Sequence[EncodedInstance] = ()
    ) -> dict[str, set[Claim]]:
        """Return the same for each action that needs any."""
        made: dict[str, set[Claim]] = {}
        for instance in instances or self.instances:
            for action, used in self._checkers[instance].hypotheses_by_action(claim).items():
                made.setdefault(action, set()).update(used)
        return made

    def _invariants_supporting_goals(self, instances: Sequence[EncodedInstance]) -> Iterator[Claim]:
        """Yield the goals, and what they rest on once the caller has checked them."""
        needed = list(self.goals)
        for claim in needed:
            yield claim
            needed += [x for x in self.hypotheses_used_for(claim, instances) if x not in needed]

    def find_counterexample(self) -> Counterexample | None:
        """Return a CTI of a claim that the goals rest on, from the first instances if possible."""
        for number in range(1, len(self.instances) + 1):
            instances = self.instances[:number]
            for claim in self._invariants_supporting_goals(instances):
                for instance in instances:
                    if cti := self._checkers[instance].find_counterexample(claim, self.claims):
                        return cti
        return None

    def extend_deadline(self) -> None:
        """End the search, but leave time to find a counterexample to show."""
        for instance in self.walks:
            instance.circuit.deadline_s = time.monotonic() + GRACE_S
            instance.circuit.on_limit_check = None

    @property
    def is_unpromising(self) -> bool:
        """Whether the search has come to the wide tiers, in which it seldom succeeds."""
        return len(self._tiers) > WIDE_TIER

    def _block_cti_or_drop_claim(self, cti: Counterexample) -> bool:
        """Add a lemma against a CTI, or give up the claim that it violates. Return False if the
        language is too weak."""
        if not self._tiers:
            return False
        instance, simulator = cti.instance, self._simulators[cti.instance]
        store = next(x for x in self._stores if x.instance is instance)
        if cti.is_initial:
            self._learn(store, simulator.walk_from_state(cti.after, WALK_LENGTH), REACHABLE)
            return self._give_up(cti.claim)
        if isinstance(cti.claim, Lemma) and self.proposed > FEW_LEMMAS:
            self._failures[cti.claim] += 1
            self._try_to_refute(cti.claim, cti, store)
            if cti.claim not in self.claims or self._drop_if_dispensable(cti.claim):
                return True
        top = min(self.claims.get(cti.claim, REACHABLE), len(self._tiers) - 1)
        outside = self._checkers[instance].predicates_outside_slice(cti, self._predicates)
        tier, lemma = self._find_lemma(store, cti, min(top, 1), outside) if outside else (0, None)
        if not (is_sliced := lemma is not None):
            tier, lemma = self._find_lemma(store, cti, top, frozenset())
        if tier and not is_sliced:
            samples = simulator.walk_from_state(cti.after, WALK_LENGTH // 4)
            if tier == len(self._tiers):
                violated = simulator.violating_states_by_property(samples, samples.frames)
                if not {cti.claim, *violated}.isdisjoint(self.goals):
                    return False
            self._learn(store, samples, tier - 1, keep=True)
        if lemma is None:
            return self._give_up(cti.claim)
        self.claims[lemma] = tier
        self.proposed += 1
        if self.proposed == 2 * FEW_LEMMAS:
            self._add_larger_instance()
        if self.proposed % (3 * FEW_LEMMAS) == FEW_LEMMAS:
            self._sample_rare_states()
        return True

    def _add_larger_instance(self) -> None:
        """Refute the lemmas that hold only because there are few nodes, ballots or entries."""
        last = max(self.instances, key=lambda x: x.size)
        if last.size < SMALL_INSTANCE // 2:
            larger = larger_in_all_sorts(last.bounds, last.protocol)
            with suppress(Unsupported):
                most = SMALL_INSTANCE // 2 if last.size < SMALL_INSTANCE // 5 else 0
                self.encode_and_sample_instance(larger, most=most)
        elif (first := self.instances[0]).size < SMALL_INSTANCE // 3:
            ballots = [*filter(first.protocol.is_ballot, self.vocabulary.sorts)]
            with suppress(Unsupported):
                self.encode_and_sample_instance(with_more_ballots(first.bounds, ballots))

    def _is_refuted_by_larger_instance(self) -> bool:
        """Try more entries, nodes and ballots before the prover does, which is slow to fail."""
        first, last = self.instances[0], max(self.instances, key=lambda x: x.size)
        wanted = []
        if self.conditions.uses_sequences and all(x.bounds.lengths < 3 for x in self.walks):
            wanted += [last.bounds._replace(lengths=3)] * (last.size < SMALL_INSTANCE // 5)
        if self.proposed > FEW_LEMMAS and last.size < SMALL_INSTANCE // 5:
            # Among three nodes, a sender and its recipient are a majority already.
            counted = {x.name: 4 for x in last.protocol.counted if last.bounds.sizes[x.name] == 3}
            wanted.append(last.bounds._replace(sizes={**last.bounds.sizes, **counted}))
        if self.proposed > FEW_LEMMAS and first.size < SMALL_INSTANCE // 3:
            wanted.append(self._with_more_ballots(first))
        for bounds in (x for x in wanted if all(x != y.bounds for y in self.walks)):
            with suppress(Unsupported):
                if self.is_refuted_by_instance(bounds):
                    return True
        return False

    def _with_more_ballots(self, instance: EncodedInstance) -> InstanceSizes:
        """Enlarge the orders of which some lemma names three values, and so may use up all."""
        sorts = {x for lemma in self.lemmas for x in lemma.sorts if lemma.sorts.count(x) > 2}
        return with_more_ballots(instance.bounds, [*filter(instance.protocol.is_ballot, sorts)])

    def _add_degenerate_instance(self) -> bool:
        """Add the instance with one element of a sort of which a lemma may need "another one"."""
        first = self.instances[0].bounds
        for lemma in self.lemmas:
            guarded = {x for p, xs, value in lemma.literals if value and p.clauses for x in xs}
            for i, relation, j in lemma.constraints:
                name = str(lemma.sorts[i])
                if (
                    relation == "!="
                    and not {i, j} <= guarded
                    and name in first.sizes.keys() - self._shrunk
                ):
                    self._shrunk.add(name)
                    self.encode_and_sample_instance(first._replace(sizes={**first.sizes, name: 1}))
                    return True
        return False

    def _sample_rare_states(self) -> None:
        """Continue the search for novel states in the first instances."""
        facts = [p for p in self._predicates if p.clauses and p.stage is Stage.BASIC]
        for store, tier in product(self._stores[:3], (RELAXED, REACHABLE)):
            if first := next((x.samples for x in store.blocks if x.tier == tier), None):
                if (store, tier) not in self._explorers:
                    walker = self._simulators[store.instance]
                    self._explorers[store, tier] = NoveltySearch(walker, facts, first)
                for samples in self._explorers[store, tier].explore(NOVELTY_ROUNDS):
                    self._learn(store, samples, tier, keep=True)

    def _walk_from_violations(
        self, store: SampleStore, cubes: Sequence[Lemma], blocks: list[SampleBlock]
    ) -> None:
        simulator, starts = self._simulators[store.instance], []
        for cube in cubes:
            simulator.random.shuffle(blocks)
            if start := store.find_violation(cube, blocks, simulator.random.getrandbits(30)):
                starts.append(start)
        if starts:
            samples = simulator.walk_from_samples(starts, WALK_LENGTH // 2)
            self._learn(store, samples, min(x.tier for x in blocks))

    def _find_lemma(
        self, store: SampleStore, cti: Counterexample, top: int, without: frozenset[Predicate]
    ) -> tuple[int, Lemma | None]:
        """Return the lowest tier that excludes a CTI with its lemma, or the tier above ``top``."""
        for tier in range(top + 1):
            for finder in self._tiers[tier]:
                if without and finder.language.literals > 4:
                    continue
                if lemma := finder.find_separating_lemma(
                    store, cti.before, without | self._avoided
                ):
                    (self._local.add if finder.language.is_local else self._local.discard)(lemma)
                    return tier, lemma
        return top + 1, None

    def _drop_if_dispensable(self, lemma: Lemma) -> bool:
        """Drop a lemma that is hard to preserve, if the claims that rest on it can do without."""
        if self._failures[lemma].bit_count() > 1:  # ever more rarely
            return False
        rest = {x: tier for x, tier in self.claims.items() if x != lemma}
        needed = [x for x in self._invariants_supporting_goals(self.instances) if x != lemma]
        for instance, claim in product(self.instances, needed):
            if self._checkers[instance].find_counterexample(claim, rest, only_using=lemma):
                return False
        self.claims = rest
        return True

    def _give_up(self, claim: Claim) -> bool:
        if claim not in self.goals:
            self.claims.pop(claim, None)
        return claim not in self.goals

    def _try_to_refute(self, lemma: Lemma, cti: Counterexample, store: SampleStore) -> None:
        """Walk on from samples that nearly violate a lemma, and with the constants of its CTI."""
        simulator, tier = self._simulators[cti.instance], self.claims[lemma]
        blocks = store.blocks_of_tier(tier, False)
        if lemma in self._local and self._failures[lemma] % 2:
            blocks = [x for x in store.blocks if x.tier == RELAXED]
        parts = combinations(lemma.literals, len(lemma.literals) - 1)
        self._walk_from_violations(store, [replace(lemma, literals=x) for x in parts] * 10, blocks)
        if lemma in self.claims and cti.instance.parameter_inputs:
            constants = [x for x in cti.instance.parameter_inputs if x in cti.before]
            self._learn(
                store,
                simulator.walk_with_given_constants([constants], 1, WALK_LENGTH).samples,
                REACHABLE,
            )

    def _learn(
        self, store: SampleStore, samples: SampledStates, tier: int, *, keep: bool = False
    ) -> None:
        """Drop the lemmas up to a tier that some states violate, and then keep those states."""
        block = store.evaluate(samples, tier)
        false = [
            x
            for x in self.lemmas
            if (x in self._local if tier == RELAXED else self.claims[x] <= tier)
            and store.find_violation(x, [block])
        ]
        self._spare = {
            x: k
            for x, k in self._spare.items()
            if isinstance(x, Lemma) and not (k <= tier and store.find_violation(x, [block]))
        }
        for lemma in false:
            del self.claims[lemma]
        if false or keep:
            store.add(block)

    def _open_tier(self) -> bool:
        """Start to use the next language, and return whether there is one."""
        if len(self._tiers) == len(self._languages):
            return False
        languages, known = self._languages[len(self._tiers)], len(self._predicates)
        if not self._stages and self._may_ignore_recipients:
            largest = max(self.walks, key=lambda x: x.size)
            self.vocabulary.ignore_recipients(find_implied_recipients(self.walks[largest]))
        while self._stages <= max(x.stage for x in languages):
            self._add_predicates(self.vocabulary.translate_stage(Stage(self._stages)))
            if self._stages == Stage.DERIVED:
                instance = max(self.instances, key=lambda x: x.size)
                given = self._checkers[instance], self.walks[instance], self._predicates
                self._add_predicates(self.vocabulary.translate_new(derive_possibilities(*given)))
            self._stages += 1
        bounds = [p for p in self.vocabulary.never_true if p in self._predicates]
        if not self._stores:
            for p in bounds:
                self.claims[Lemma.never(p)] = REACHABLE
            for instance in self.walks:
                self._open_store(instance)
        elif known < len(self._predicates):
            for store in self._stores:
                store.use_predicates(self._predicates)
        usable = [p for p in self._predicates if p not in bounds]
        shared = usable, self.vocabulary.sorts, self._stores, len(self._tiers)
        self._tiers.append([SeparatingLemmaFinder(*shared, x) for x in languages])
        tier = len(self._tiers) - 1
        if tier == WIDE_TIER and self.pause_at < math.inf:
            self.pause_at = min(self.pause_at, self.meter.spent + TRIAL)
        for lemma in restore_lemmas(self._earlier, tier, usable):
            if not any(
                x.find_violation(lemma, x.blocks_of_tier(tier, False)) for x in self._stores
            ):
                self.claims[lemma] = tier
        if all(x.is_local for x in languages) or any(
            tier < x[0] < REACHABLE for x in self._earlier
        ):
            self._open_tier()
        return True

    def _add_predicates(self, predicates: Sequence[Predicate]) -> None:
        """Use those predicates that differ from all others, and can raise no error."""
        instance = max(self.instances, key=lambda x: x.size)
        seen = {(p.sorts, *instance.ground_atoms(p).values()) for p in self._predicates}
        for p in predicates:
            atoms = instance.ground_atoms(p).values()
            if (p.sorts, *atoms) not in seen and instance.is_always_defined(p):
                seen.add((p.sorts, *atoms))
                self._predicates.append(p)

    def _drop_redundant_lemmas(self) -> None:
        """Keep the claims that are needed. The others return if the search has to go on."""
        self.report(f"minimising {len(self.lemmas)} lemmas")
        self._spare = {x: self.claims[x] for x in self.lemmas}
        needed = list(self._invariants_supporting_goals(self.instances))
        self.fewest = {}
        if len(needed) > 2 * FEW_LEMMAS:
            needed = self._find_fewest_hypotheses()
        claims = {x: tier for x, tier in self.claims.items() if x in needed}
        if self.fewest:
            self.claims = claims
        else:
            self.claims = drop_redundant_lemmas(self.checkers, self.goals, claims, MINIMISING)

    def _find_fewest_hypotheses(self) -> list[Claim]:
        """Give each obligation minimal hypotheses, starting from the goals, and return the claims
        that this needs. An unsat core of many lemmas has far too many for the prover."""
        needed = list(self.goals)
        ranked = sorted(self._invariants_supporting_goals(self.instances), key=ease_of_use)
        ranked = [x for x in ranked if x in self.claims]
        for claim in needed:
            for action in self.hypotheses_by_action(claim):
                usable = sorted(ranked, key=lambda x: x not in needed)
                used = fewest_hypotheses(self.checkers, claim, action, usable)
                self.fewest[claim, action] = used
                needed += [x for x in used if x not in needed]
        return needed
