"""The pasts and recoveries on packed states, against those on ordinary states of the tables."""

from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from ballotproof import Cluster, Model, Node, Sort, faults_end, random_timing
from ballotproof.model_check.explore.environment import Environment, Events
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, SearchContext, StopReason
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.packed_recovery import PackedRecoverySteps, PastSearch
from ballotproof.model_check.nodes.packed_states import PackedStates
from ballotproof.model_check.nodes.recovery_steps import TabulatedRecoverySteps
from ballotproof.model_check.nodes.traffic import TabulatedTraffic
from ballotproof.spec.nodes import abd, paxos, raft

from .differential import generate_model, list_all_states

pytestmark = pytest.mark.critical

WALKS, STEPS = 4, 25


def compare_pasts(model):
    """Return whether the search of pasts has taken fewer states; None if there are too many."""
    with model.universe() as universe:
        tables = tabulate(model, universe, is_translated=True)
        if not isinstance(states := list_all_states(tables), list):
            return None
        wanted = {}
        for state in filter(tables.is_within_constraints, states):
            targets = {x.target.locals for x in tables.successors(state)} - {state.locals}
            wanted.setdefault(state.locals, set()).update(targets)
        search = PastSearch(tables, PropertyChecker(tables, ()), SearchContext())
        found, unpack = search.run(), search.packed.unpack_locals
        if tables.reads_network:  # the caller then discards the search
            return None
        ours = {unpack(x): {*map(unpack, y - {x})} for x, y in search.successors.items()}
    assert ours == wanted, model
    return found.states < len(states)


@pytest.mark.parametrize("model", [raft.MODELS[0], abd.MODELS[0]], ids=["raft", "abd"])
def test_the_pasts_of_a_base_have_all_local_states_and_their_steps(model, monkeypatch):
    monkeypatch.setattr(f"{list_all_states.__module__}.MOST_STATES", 60_000)
    nodes = next(iter(model.sizes))
    assert compare_pasts(replace(model, sizes={**model.sizes, nodes: 2}))


def test_so_do_those_of_generated_classes(tmp_path, sample):
    seeds = range(6 if sample else 30)
    assert Counter(compare_pasts(generate_model(x, tmp_path)) for x in seeds)[True]


class Id(Sort): ...


class Echo(Node[Id, int]):
    """It sends ever new messages, and never changes."""

    def on_start(self) -> None:
        self.send(self.me, 0)

    def on_message(self, sender: Id, message: int) -> None:
        self.send(sender, message + 1)


class Echoes(Cluster[Echo]): ...


def test_messages_that_carry_a_counter_do_not_keep_the_search_from_its_limit():
    model = Model(name="echo", protocol=Echoes, sizes={Id: 1})
    with model.universe() as universe:
        tables = tabulate(model, universe, is_translated=True)
        search = PastSearch(tables, PropertyChecker(tables), SearchContext(Limits(states=20)))
        assert search.run().stopped is StopReason.STATES


@pytest.mark.parametrize(
    ("written", "faults"),
    [
        *(
            pytest.param(x, (), id=x.name)
            for x in (raft.MODELS[1], raft.MODELS[3], paxos.MODELS[1], abd.MODELS[0])
        ),
        pytest.param(raft.MODELS[1], ("request",), id="without clients"),
    ],
)
def test_packed_steps_are_those_of_the_tables(written, faults):
    fairness = [random_timing(), faults_end(*faults)]
    model, rng, busy = replace(written, fairness=fairness, symmetry=None), Random(0), 0
    with model.universe() as universe:
        tables, environment = tabulate(model, universe, is_translated=True), Environment(model)
        sorts, packed = [*universe.elements.values()], PackedStates(tables)
        events = Events(tables, TabulatedTraffic(tables), environment, sorts)
        for down in events.all_choices_of_down() * WALKS:
            fast = PackedRecoverySteps(packed, environment, down)
            slow = TabulatedRecoverySteps(tables, environment, down)
            state = packed.pack_locals(tables.graph.initial)
            for _ in range(STEPS):
                timers_wait = rng.random() < 0.8
                targets, is_busy = fast.take(state, timers_wait=timers_wait)
                unpacked = {packed.unpack(x): action for x, action in targets.items()}
                wanted = slow.take(packed.unpack(state), timers_wait=timers_wait)
                assert (unpacked, is_busy) == wanted
                state, busy = rng.choice([*targets] or [state]), busy + is_busy
    assert busy
