"""Vacuity checks for a proof: its assumptions are satisfiable, and each action can happen.

A proof from assumptions that no instance satisfies, or about actions that are never enabled, is
vacuous. The proof's finite instances serve as witnesses: their quorums and constants satisfy the
assumptions, and searches and random walks take each action in a state that satisfies all
invariants.
"""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import field, replace
from itertools import islice, product
from typing import cast

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import SpecError
from ...spec.lang.linearization import LinearizationPoints
from ...spec.lang.model import Model
from ...spec.lang.network import SetNetwork
from ...spec.lang.node import node_types
from ...spec.lang.nodes.description import is_cluster, roles_of
from ...spec.lang.restriction import contracts_of
from ..answers.counterexample import Behaviour, behaviour_from_path
from ..backends.interpret import Interpreter
from ..explore.reachable import ReachableStates
from ..explore.search import Path
from ..explore.system import State, Transition
from ..frontend.read import read_for_proof
from ..ir.any_order import depends_on_order
from ..ir.nodes import PropertyKind
from .obligations.proof_obligations import VerificationConditions

__all__ = [
    "three_node_instances",
    "InvariantViolation",
    "NonVacuityEvidence",
    "find_non_vacuity_witnesses",
    "find_unmet_premises",
]

MAX_SEARCHED_STATES = 3_000
"""This many states are searched breadth-first, unless a few random walks take every action."""

MIN_SEARCHED_STATES = 300
"""This many states are always searched, since a false invariant often fails early."""

MAX_NOVEL_STATES = 8_000
"""The search by novelty visits at most this many states."""

FEW_WALKS = 20
WALKS = 400
SWARM_WALKS = 40
STEPS = 60


@dataclass(frozen=True, slots=True)
class InvariantViolation:
    """A behaviour of an instance, and the invariants that its last state violates."""

    claims: tuple[str, ...]
    model: Model
    behaviour: Behaviour

    @property
    def refutes_only_points(self) -> bool:
        """Whether it shows only that the calls do not fit the one order that a proof has named."""
        has_points = issubclass(self.model.protocol, LinearizationPoints)
        return has_points and self.claims == ("linearizable",)


@dataclass(slots=True)
class NonVacuityEvidence:
    """What the instances of a proof show about its assumptions and actions.

    ``false`` maps each violated assumption to an instance that violates it. ``fired`` maps each
    action to an instance in which it was taken, and ``dead`` lists the actions never taken.
    ``broken`` is a reachable violation, which means that the invariants are false and not merely
    unproved. ``enabling`` has, for each action in ``fired``, a reachable state that enables it,
    with its system. ``untriggered`` lists the ranked ``leads_to`` properties whose premise was
    never seen true while the conclusion was false.
    """

    instances: tuple[str, ...] = ()
    false: dict[str, str] = field(default_factory=dict)
    fired: dict[str, str] = field(default_factory=dict)
    dead: tuple[str, ...] = ()
    untriggered: tuple[str, ...] = ()
    broken: InvariantViolation | None = None
    enabling: dict[str, tuple[Interpreter, State]] = field(default_factory=dict, compare=False)
    unmeetable: tuple[str, ...] = ()
    """The inherited goals whose premise is false in every reachable state of every instance."""

    @property
    def is_vacuity_ruled_out(self) -> bool:
        """Whether the assumptions hold, every action was taken, and no invariant was violated."""
        missing = self.dead or self.untriggered or self.unmeetable
        return bool(self.instances) and not (self.false or missing or self.broken)


def find_non_vacuity_witnesses(conditions: VerificationConditions) -> NonVacuityEvidence:
    """Check the assumptions and look for each action in the proof's instances: briefly in all of
    them, and then thoroughly.

    **Errors** SpecError when an instance raises an error at run time.
    """
    proof = conditions.proof
    wanted = {a.name for a in conditions.spec.actions}
    goals = (x.goal for x in conditions.rankings)
    found = NonVacuityEvidence(
        untriggered=tuple(p.name for p in goals if p.kind is PropertyKind.LEADS_TO)
    )
    models = [_without_encoding_bounds(m, restarts=proof.restarts) for m in proof.instances]
    found.instances = tuple(m.name for m in models)
    for model in models:
        for name, holds in proof.evaluate_assumptions(model).items():
            if not holds and name not in found.false:
                found.false[name] = model.name
    claims = frozenset(conditions.invariants_by_name)
    searches: dict[int, _WitnessSearch] = {}
    for thorough, (i, model) in product((False, True), enumerate(models)):
        if (wanted <= found.fired.keys() and not found.untriggered) or found.false or found.broken:
            break
        if i not in searches:
            # Without a network field, the proof's own translation serves, and it is cached.
            has_network = any(f.network is not None for f in conditions.spec.fields)
            alike = model if has_network else replace(model, network=proof.network or SetNetwork())
            system = Interpreter(read_for_proof(alike), model)
            searches[i] = _WitnessSearch(system, model, wanted, claims, found)
            if proof.scenario and searches[i].follow_scenario(proof.scenario):
                break
        searches[i].run(thorough=thorough)
    if models and not (found.false or found.broken):
        for model in three_node_instances(conditions, models[0]):
            system = Interpreter(read_for_proof(model), model)
            _WitnessSearch(system, model, wanted, claims, found).search_by_swarm()
    found.dead = tuple(sorted(wanted - found.fired.keys()))
    return found


def find_unmet_premises(conditions: VerificationConditions) -> tuple[list[str], bool]:
    """Return the goals whose premise was never seen to hold, and whether every state of the proof's
    instances was searched."""
    proof, complete = conditions.proof, True
    unmet = list(conditions.goals) if proof.instances else []
    for model in (_without_encoding_bounds(m, restarts=proof.restarts) for m in proof.instances):
        system = Interpreter(read_for_proof(model), model)
        unmet = [x for x in unmet if x in system.invariants_with_premise()]
        search = _PremiseSearch(system, model, unmet)
        complete &= search.is_done or search.run_until_met()
        if not unmet:
            break
    return unmet, complete


def three_node_instances(conditions: VerificationConditions, model: Model) -> Iterator[Model]:
    """Yield an instance of a cluster with three nodes, if it meets the assumptions. Nodes have too
    many states to encode a counterexample to induction, so only a run can explain a failure."""
    for node_class in roles_of(model.protocol):
        three = replace(model, name="3 nodes", sizes={**model.sizes, node_types(node_class).id: 3})
        with suppress(SpecError):  # a constant may need the original size
            if all(conditions.proof.evaluate_assumptions(three).values()):
                yield three


def _without_encoding_bounds(model: Model, *, restarts: bool) -> Model:
    """Remove the bounds that engines need to encode a state, which random walks may exceed."""
    free = replace(model, lengths=None, integers=None)
    return replace(free, restarts=max(1, model.restarts)) if restarts else free


class _WitnessSearch:
    """Searches one instance until every action was taken or an invariant is violated."""

    def __init__(
        self,
        system: Interpreter,
        model: Model,
        wanted: set[str],
        claims: frozenset[str],
        found: NonVacuityEvidence,
    ) -> None:
        self.system = system
        self.model = model
        self.wanted = wanted
        self.claims = frozenset[str]() if depends_on_order(system.spec) else claims
        self.found = found
        self.chance = random.Random(0)

    @property
    def is_done(self) -> bool:
        found = self.found
        return (self.wanted <= found.fired.keys() and not found.untriggered) or bool(found.broken)

    def run(self, *, thorough: bool) -> None:
        if not self.system.initial():
            return
        self.search_breadth_first(MAX_SEARCHED_STATES if thorough else MIN_SEARCHED_STATES)
        for _ in range(WALKS if thorough else FEW_WALKS):
            if not self.is_done:
                self.random_walk(self.chance)
        for _ in range(FEW_WALKS if "host" in contracts_of(self.model.protocol) else 0):
            if not self.is_done:
                self.walk_with_prompt_reactions()
        if not thorough and not self.is_done:
            self.search_by_novelty()
        if not thorough and self.found.broken:  # there may be a shorter counterexample
            again = _WitnessSearch(
                self.system, self.model, self.wanted, self.claims, NonVacuityEvidence()
            )
            again.search_breadth_first(MAX_SEARCHED_STATES, every=True)
            self.found.broken = again.found.broken or self.found.broken

    def search_by_swarm(self) -> None:
        """Take random walks, each with its own weights of the actions: some have hardly any
        restarts or timeouts, and so get far. **Source** A. Groce et al., "Swarm Testing" (2012)."""
        actions = sorted(a.name for a in self.system.spec.actions)
        for _ in range(SWARM_WALKS * min(len(self.system.initial()), 4)):
            weights = {x: self.chance.choice((0.03, 0.3, 1)) for x in actions}
            weights["receive"] = 1
            path = Path(self.chance.choice(list(self.system.initial())))
            for _step in range(STEPS):
                if self.check_and_record_invariant_violation(path):
                    return
                steps = [x for x in self.system.successors(path.last) if x.target != path.last]
                if not steps or not self.system.is_within_constraints(path.last):
                    break
                (step,) = self.chance.choices(steps, [weights.get(x.action, 1) for x in steps])
                path = path.extended_by(step)

    def walk_with_prompt_reactions(self) -> None:
        """Take a random walk that prefers new reactions: steps not taken yet, of actions
        that were not enabled at first. Nodes then finish a round before the next timeout."""
        path = Path(self.chance.choice(list(self.system.initial())))
        spontaneous = {x.action for x in self.system.successors(path.last)}
        taken: set[object] = set()
        for _ in range(3 * STEPS):
            if self.is_done or self.check_and_record_invariant_violation(path):
                return
            steps = self.system.successors(path.last)
            if not steps or not self.system.is_within_constraints(path.last):
                return
            for step in steps:
                self.record_action_taken(path.last, step)
            new = [x for x in steps if (x.action, x.arguments) not in taken]
            reactions = [x for x in new if x.action not in spontaneous]
            if not reactions or self.chance.random() < 0.1:
                action = self.chance.choice(sorted({x.action for x in steps}))
                reactions = [x for x in steps if x.action == action]
            step = self.chance.choice(reactions)
            taken.add((step.action, step.arguments))
            path = path.extended_by(step)

    def search_by_novelty(self) -> None:
        """Search only through states in which some part has a new value, and again from wherever
        an action is first taken. That reaches actions which need a long chain of particular steps.

        **Source** N. Lipovetzky and H. Geffner, "Width and Serialization of Classical Planning
        Problems" (ECAI 2012): serialized iterated width, with width 1.
        """
        starts = [Path(state) for state in self.system.initial()]
        taken: set[str] = set()
        paths = (x for start in starts for x in _paths_to_novel_states(self.system, start))
        for path, steps in islice(paths, MAX_NOVEL_STATES):
            for step in steps:
                if step.action not in taken:
                    if self.check_and_record_invariant_violation(path):
                        return
                    taken.add(step.action)
                    self.record_action_taken(path.last, step)
                    starts.append(path.extended_by(step))
            if self.wanted <= self.found.fired.keys():
                return

    def search_breadth_first(self, most: int, *, every: bool = False) -> None:
        states = ReachableStates(self.system.initial(), self.system.successors)
        for visit in islice(states, max(most, len(states))):
            if self.is_done and visit.number >= MIN_SEARCHED_STATES and not every:
                return
            if self.check_and_record_invariant_violation(states.path_to(visit)):
                return
            for step in states.expand(visit):
                self.record_action_taken(visit.state, step)

    def random_walk(self, chance: random.Random) -> None:
        """Take a random walk that picks an enabled action uniformly, and then its arguments."""
        path = Path(chance.choice(list(self.system.initial())))
        for _ in range(STEPS):
            if (
                self.is_done
                or self.check_and_record_invariant_violation(path)
                or not self.system.is_within_constraints(path.last)
            ):
                return
            by_action: dict[str, list[Transition]] = {}
            for step in self.system.successors(path.last):
                if step.target != path.last:
                    by_action.setdefault(step.action, []).append(step)
                self.record_action_taken(path.last, step)
            if not by_action:
                return
            path = path.extended_by(chance.choice(by_action[chance.choice(sorted(by_action))]))

    def follow_scenario(self, scenario: Sequence[str]) -> bool:
        """Take these steps for as long as they change the state; return whether that was enough.
        Of several that match, one that was not taken yet comes first."""
        system = self.system
        path = next(map(Path, system.initial()), None)
        for words in map(str.split, scenario):
            if path is None or self.check_and_record_invariant_violation(path):
                break
            steps = sorted(system.successors(path.last), key=self._describe_step)
            for step in steps:
                self.record_action_taken(path.last, step)
            named = [x for x in steps if self._describe_step(x)[: len(words)] == words]
            changes = [x for x in named if x.target != path.last]
            taken = [(x.action, x.arguments) for x in path.steps]
            changes.sort(key=lambda x: (x.action, x.arguments) in taken)
            path = path.extended_by(changes[0]) if changes else None
        return self.is_done

    def _describe_step(self, step: Transition) -> list[str]:
        arguments = map(str, self.system.arguments_by_name(step).values())
        return " ".join((step.action, *arguments)).split()

    def record_action_taken(self, source: State, step: Transition) -> None:
        if step.action not in self.found.fired:
            self.found.fired[step.action] = self.model.name
            self.found.enabling[step.action] = self.system, source

    def record_satisfied_antecedents(self, state: State) -> None:
        system = self.system
        self.found.untriggered = tuple(
            name
            for name in self.found.untriggered
            if (True, False)
            not in (
                system.evaluate_premise_and_conclusion(x, state)
                for x in system.liveness_instances(name)
            )
        )

    def check_and_record_invariant_violation(self, path: Path) -> bool:
        """Record the path if its last state violates an invariant; return whether any path has."""
        self.record_satisfied_antecedents(path.last)
        false = self.system.broken_invariants(path.last)
        claims = tuple(name for name in false if name in self.claims)  # the others are candidates
        if claims and self.found.broken is None:
            self.found.broken = InvariantViolation(
                claims, self.model, behaviour_from_path(self.system, path)
            )
        return self.found.broken is not None


class _PremiseSearch(_WitnessSearch):
    """Searches one instance, and removes each invariant whose premise holds from ``unmet``."""

    def __init__(self, system: Interpreter, model: Model, unmet: list[str]) -> None:
        super().__init__(system, model, set(), frozenset(), NonVacuityEvidence())
        self.unmet = unmet

    @property
    def is_done(self) -> bool:
        return not self.unmet

    def run_until_met(self) -> bool:
        """Return whether the answer is certain: all premises were met, or all states searched."""
        system = self.system
        if is_cluster(self.model.protocol):  # uniform walks restart too often
            self.search_by_swarm()
            prompt = _PremiseSearch(system, self.model, self.unmet)  # with its own random numbers
            for _ in range(FEW_WALKS if system.initial() else 0):
                prompt.walk_with_prompt_reactions()
        for _ in range(FEW_WALKS if system.initial() else 0):
            self.random_walk(self.chance)
        states = ReachableStates(system.initial(), system.successors)
        for visit in islice(states, MAX_SEARCHED_STATES):
            if self.check_and_record_invariant_violation(Path(visit.state)):
                return True
            if system.is_within_constraints(visit.state):
                list(states.expand(visit))
        if len(states) <= MAX_SEARCHED_STATES:
            return True
        for _ in range(WALKS):
            self.random_walk(self.chance)
        return self.is_done

    def check_and_record_invariant_violation(self, path: Path) -> bool:
        for name in self.system.invariants_with_true_premise(path.last, tuple(self.unmet)):
            self.unmet.remove(name)
        return self.is_done


def _paths_to_novel_states(
    system: Interpreter, start: Path
) -> Iterator[tuple[Path, Sequence[Transition]]]:
    """Yield extensions of a path breadth-first, each with the steps that can follow it. A state is
    skipped unless one of its cells has a value, or an element, that no earlier one had."""
    seen: set[tuple[int, object]] = set()

    def is_novel(state: State) -> bool:
        before = len(seen)
        for i, cell in enumerate(cast("tuple[object, ...]", state)):
            seen.update((i, x) for x in (cell if isinstance(cell, frozenset) else (cell,)))
        return len(seen) > before

    is_novel(start.last)
    states = ReachableStates([start.last])
    for visit in states:
        steps = system.successors(visit.state) if system.is_within_constraints(visit.state) else ()
        yield Path(start.initial, (*start.steps, *states.path_to(visit).steps)), steps
        states.discover_targets(visit, (step for step in steps if is_novel(step.target)))
