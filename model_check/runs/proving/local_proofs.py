"""Prove a variant by the theorem of its machine: one handler at a time, without lemmas."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import cache, partial
from inspect import isfunction
from typing import Any

from ....spec.lang.contract.binding import contract_of
from ....spec.lang.contract.clauses import Validity
from ....spec.lang.contract.monitoring import INVARIANTS
from ....spec.lang.errors import InternalError, UsageError
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.protocol import methods_of
from ....spec.machine.description import MachineDescription
from ...checking.clause_plan import plan_clauses
from ...induction.bounded.finite_instance import adapt_model_to_proof
from ...induction.inference.whole_values import component_sorts
from ...induction.local.answers import AnswerStore
from ...induction.local.facts import Fact, list_members, list_members_beside, select_facts
from ...induction.local.guesses import Guesses
from ...induction.local.obligations import (
    LATER_STEP,
    MIRROR,
    OTHERS_STEP,
    Context,
    Obligations,
    facts_in,
)
from ...induction.local.prover import Failure, FinishedProof, LocalProver, LocalResult
from ...induction.local.runs import Sampler, Step
from ...induction.local.subject import STYLE, LocalSubject
from ...induction.local.theorem import prove_theorem
from ...induction.obligations.names import ObligationKey
from ...induction.obligations.proof_obligations import (
    VerificationConditions,
    generate_obligations,
    model_without_sort_sizes,
)
from ...induction.solving.prover import ObligationResult, ProofStatus, ProverSettings
from ...induction.vacuity_witnesses import (
    find_non_vacuity_witnesses,
    three_node_instances,
)
from ...induction.validation.branches import compare_changed_branches
from ...induction.validation.instances import ValidationSummary, validate_proof
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import MapSort
from .clause_proofs import decide_class_tests, list_monitors, restore_lemmas
from .earlier_checks import EarlierChecks
from .prove import ProofResult

RUNS, RUNS_FOR_EXCEPTIONS = 4, 12
"""The runs that are sampled before an attempt. They take about a tenth of a second each."""
MOST_CALLS = 1000
VALIDITY_METHODS = [k for k, x in vars(Validity).items() if isfunction(x)]
PASS_NODES_ON = n.Attr, n.MapGet, n.MapPut, n.MapComprehension, n.If, n.LetIn, n.Call


class LocalProof:
    """An attempt on the cluster of ``conditions``, which have no lemmas.

    **Errors** Unsupported if its code has no formulas; UnreadableError if a fact has none.
    """

    def __init__(
        self,
        conditions: VerificationConditions,
        machine: MachineDescription,
        settings: ProverSettings,
        *,
        cache: bool,
        has_clauses: bool,
    ) -> None:
        self.conditions, self._settings, self._cache = _keep_goals(conditions), settings, cache
        cluster = conditions.proof.of
        self._owed = _list_owed_clauses(conditions, settings) if has_clauses else []
        monitored, self._clauses = _add_monitors(self.conditions, self._owed)
        (self.node,) = roles_of(cluster)
        members = [*vars(machine.facts).values()] if machine.facts else []
        members += [*list_members(self.node, cluster), *list_members_beside(conditions.proof)]
        self.subject = subject = LocalSubject(monitored, machine, members)
        self.written = self._name_apart(select_facts(members, self.node, cluster, subject.messages))
        self.guesses = Guesses(subject, cluster, self.written)
        self.facts = {x.name: x for x in (*self._name_apart(self.guesses.guess()), *self.written)}
        self.sampler = self._make_sampler()
        self.violations: dict[str, Step] = {}
        self.result = LocalResult(set())
        self.lost_again: dict[str, Failure] = {}
        """What the attempt with exceptions has lost, if that has failed too."""
        self.watch: Callable[[Context, str], None] = lambda *_: None
        """That of :class:`.LocalProver`."""
        self._repeated = Counter[tuple[str, str]]()
        self._required = (*self.conditions.goals, *INVARIANTS.values(), MIRROR)

    def _name_apart(self, facts: Iterable[Fact]) -> list[Fact]:
        return [x._replace(is_namesake=x.name in self.subject.names) for x in facts]

    def _make_sampler(self) -> Sampler:
        subject, instance = self.subject, self.conditions.proof.instances[0]
        model = next(three_node_instances(self.conditions, instance), instance)
        limits = {x: MOST_CALLS for x in ("max_calls",) if x in model.constants}
        limits |= {x: 10**9 for x in ("max_time_ms",) if x in model.constants}
        model = replace(model, constants={**model.constants, **limits})
        return Sampler(model, subject.description.theorem, subject.view, subject.description.ids)

    def prove(self, report: Callable[[str], None], has_bug: Callable[[], bool] = bool) -> bool:
        """Return whether the goals are proved. To fail takes the solver far longer than to succeed,
        so at the first sign of trouble it asks whether the code ``has_bug``.

        **Errors** TimeoutError; SpecError if a run of the code raises an error.
        """
        # This refuses a fact without a formula, before a run calls it.
        Obligations(self.subject, [x for x in self.written if is_users(x.function)])
        self.violations = self.sampler.find_violations([*self.facts.values()], RUNS)
        if not self.violations.keys() <= self.facts.keys():
            return False  # a rule is broken
        if self.list_broken() and has_bug():
            return False
        if self.guesses.has_patterns:  # their instances often hold only in some cases
            self._weaken(self.violations, RUNS)
            if not self.violations.keys() <= self.facts.keys():
                return False
        self._attempt(report, has_bug)
        if self.result.failure and (has_bug() or not self._attempt_again(report)):
            return False
        for fact in (self.facts[x] for x in sorted(self.result.alive & self.violations.keys())):
            if self.obligations.has_cuts:  # the history of a run lacks the steps within a handler
                return False
            if is_users(fact.function) and not fact.is_guess:
                raise UsageError(
                    f"{fact.place}: the fact {fact.function.__name__} raises an error in a run of "
                    "the code; test first that each index and key exists"
                )
            raise InternalError(f"the fact {fact.name} was proved, but is false in a run")
        for seed in range(1, self._settings.seeds + 1):
            report(f"seed {seed}")
            self._repeated.update(self._start_prover(seed=seed).list_proved_again(self.result))
        if is_users(self.subject.description.theorem):  # the tests prove those that are shipped
            prove_theorem(self.subject.description, self._settings.jobs)
        return True

    @property
    def has_all_clauses(self) -> bool:
        """Whether the finished proof has each clause of the contract that needs a monitor."""
        return all(x in self._clauses and INVARIANTS[x] in self.result.alive for x in self._owed)

    def list_broken(self) -> list[str]:
        """Return the rules that a sampled run has broken, and then the written facts."""
        written = {x.name for x in self.written}
        return [x for x in self.violations if x not in self.facts] + [
            x for x in self.violations if x in written
        ]

    def _attempt(self, report: Callable[[str], None], has_bug: Callable[[], bool] = bool) -> None:
        # A written fact stays although it is false: where it fails is the cause of what follows.
        facts = [x for k, x in self.facts.items() if not (x.is_guess and k in self.violations)]
        self.obligations = obligations = Obligations(self.subject, facts)
        lemmas = [x for names in self._clauses.values() for x in names]
        self._start_prover = partial(
            LocalProver,
            obligations,
            self._settings,
            AnswerStore(self.node.__qualname__, enabled=self._cache),
            guesses={x.name for x in facts if x.is_guess},
            refuted=[x.name for x in facts if x.name in self.violations],
            of_clauses=lemmas,
        )
        # A core may stand for a rule and a property, and a failure may have come between the two.
        cut = self.result.failure and self.result.failure.context.name
        earlier = {key: core for key, core in self.result.cores.items() if key[0] != cut}
        self.prover = self._start_prover(earlier=earlier, watch=self.watch)
        names = [*(x.name for x in obligations.facts), *obligations.built_in, *lemmas]
        lost = {k: x for k, x in self.result.lost.items() if k in self.violations}
        self.result = self.prover.prove(
            names, (*self.conditions.goals, MIRROR), report, has_bug, lost
        )

    def _attempt_again(self, report: Callable[[str], None]) -> bool:
        """After a failure, guess what is left of the lost facts, and return whether that finishes
        the proof. If not, the first failure is the one to report."""
        first, lost, count = (self.result, self.prover), self.result.lost, len(self.facts)
        # Most other losses only follow from these, and would multiply the guesses.
        causes = [x for x in self.written if x.name in lost and lost[x.name].cause is None]
        failed = [*self.violations, *(x.name for x in causes)]
        if self.guesses.has_patterns:  # the runs may have missed the case in which one is false
            failed += (x for x in lost if x in self.facts and self.facts[x].is_guess)
        self._weaken(failed, RUNS_FOR_EXCEPTIONS)
        unstable = (x for x in causes if lost[x.name].context.name in (OTHERS_STEP, LATER_STEP))
        self._add_guesses((y for x in unstable for y in self.guesses.lift(x)), RUNS_FOR_EXCEPTIONS)
        has_more = any(x not in self.violations for x in [*self.facts][count:])
        if has_more and self.violations.keys() <= self.facts.keys():
            self._attempt(report)
        if self.result.failure:
            self.lost_again = self.result.lost
            self.result, self.prover = first
        return not self.result.failure

    def _weaken(self, failed: Iterable[str], runs: int) -> None:
        """Add the guesses for some failed facts, but not those that no sampled run has tested."""
        made = self.guesses.weaken([self.facts[x] for x in failed if x in self.facts])
        claims = [*filter(None, dict.fromkeys(made.values()))]
        tested = self.sampler.find_violations(claims, runs) if claims else {}
        kept = (x for x, claim in made.items() if not (claim and tested) or claim.name in tested)
        self._add_guesses(kept, runs)

    def _add_guesses(self, guesses: Iterable[Fact], runs: int) -> None:
        new = {x.name: x for x in self._name_apart(guesses) if x.name not in self.facts}
        self.facts |= new  # a name keeps its meaning, so its proofs stay valid
        if new:
            self.violations = self.sampler.find_violations([*new.values()], runs) | self.violations

    def validate(self) -> ProofResult:
        """Compare the formulas with plain Python, and return the result of the finished proof.

        **Errors** Disagreement.
        """
        result, encoder = self.result, self.subject.encoder
        lost = result.lost.keys()
        kept = tuple(x for x in encoder.conditions.invariants if x.name not in lost)
        conditions = replace(encoder.conditions, invariants=kept)
        earlier = EarlierChecks(conditions, enabled=self._cache)
        if (checks := earlier.read()) is not None and checks.styles == [STYLE]:
            found, validated = checks.witnesses, checks.validated
        else:
            found, validated = find_non_vacuity_witnesses(conditions), ValidationSummary()
            if not (found.broken or found.false):
                branches = compare_changed_branches(encoder, cache=self._cache)
                validated = validate_proof(conditions, lambda _: encoder, [STYLE], found, 0)
                validated = validated._replace(branches=branches)
                earlier.write(found, [STYLE], validated, None)
        seeds = self._settings.seeds
        results = (
            ObligationResult(
                ObligationKey(*key),
                ProofStatus.PROVED,
                "local",
                facts_in(core),
                stable=(self._repeated[key], seeds) if seeds else None,
            )
            for key, core in result.cores.items()
            if key[1] not in lost
        )
        clauses = self._clauses if found.is_vacuity_ruled_out else ()  # as in any other proof
        return ProofResult(
            self.conditions,
            {x.name: x for x in results},
            found,
            None,
            0.0,
            validated=validated,
            uses_cache=self._cache,
            proved_clauses=tuple(x for x in clauses if INVARIANTS[x] in result.alive),
            local=FinishedProof(self.obligations, self.prover.contexts, result, self._required),
        )

    def list_contexts(self) -> Iterator[Context]:
        return Obligations(self.subject, ()).list_contexts()

    def list_needed(self) -> list[Fact]:
        """Return the facts on which the finished proof depends."""
        needed = self.result.list_needed(self._required)
        return [x for name, x in self.facts.items() if name in needed]


def _keep_goals(conditions: VerificationConditions) -> VerificationConditions:
    invariants = tuple(x for x in conditions.invariants if x.name in conditions.goals)
    return replace(conditions, invariants=invariants)


def _observes_whole_nodes(spec: n.Spec) -> bool:
    """Return whether any expression does more with a node than pass it on or read its fields."""
    nodes = spec.field("nodes").sort
    assert isinstance(nodes, MapSort)
    bodies = [x.body for x in (spec.init, *spec.actions)]
    bodies += (*(x.body for x in spec.functions), *(x.body for x in spec.properties))
    has_node = cache(lambda sort: nodes.value in component_sorts(sort))
    return any(
        not isinstance(e, PASS_NODES_ON) and any(has_node(x.sort) for x in walk.children(e))
        for body in bodies
        for e in walk.subexpressions(body)
    )


def _list_owed_clauses(conditions: VerificationConditions, settings: ProverSettings) -> list[str]:
    proof = conditions.proof
    if contract_of(proof.protocol) is None:
        return []
    plan = plan_clauses(model_without_sort_sizes(proof, proof.protocol))
    owed = (*plan.monitored, *plan.left_out, *(plan.evident if settings.certifies else ()))
    return [x for x in INVARIANTS if x in owed]


def _add_monitors(
    conditions: VerificationConditions, clauses: list[str]
) -> tuple[VerificationConditions, dict[str, list[str]]]:
    """Return the conditions with the monitors of order and validity, and the invariants of each.
    A monitor changes no step, so what holds with it holds without it. One that would replace a
    method of the cluster is left out, since a property may call that. All are if the code compares
    nodes, since it would compare the monitors' fields too."""
    proof, added = conditions.proof, dict[str, list[str]]()
    cluster: Any = proof.protocol
    if not clauses or _observes_whole_nodes(conditions.spec):
        return conditions, {}
    for clause in clauses:
        for monitor in list_monitors(proof.of, clause)[:1]:
            made = monitor(cluster)
            names = [x for x in methods_of(made, "invariant") if x != "linearizable"]
            helpers = VALIDITY_METHODS if clause == "validity" else ()
            if not any(hasattr(cluster, x) for x in (*names, *helpers)):
                cluster = restore_lemmas(made, cluster, keeps_loops=True, keeps_steps=True)
                added[clause] = names
    if not added:
        return conditions, {}
    goals = [*conditions.goals, *(x for names in added.values() for x in names)]
    monitored = replace(proof, protocol=cluster, of=cluster, goals=goals)
    instances = [adapt_model_to_proof(monitored, x) for x in proof.instances]
    conditions = _keep_goals(generate_obligations(replace(monitored, instances=instances)))
    return replace(conditions, spec=decide_class_tests(conditions.spec)), added
