"""The recoveries on tables take the steps, and give the verdicts, of those in the interpreter."""

from dataclasses import replace
from random import Random

import pytest

from ballotproof import Cluster, faults_end, random_timing
from ballotproof.model_check.answers import verdict
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.checking.recovery_on_tables import NoStall, look_for_stall_on_tables
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.environment import Environment, Events
from ballotproof.model_check.explore.recovery import SelectedSteps
from ballotproof.model_check.explore.search import Limits, SearchContext, StopReason
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.recovery_steps import TabulatedRecoverySteps
from ballotproof.model_check.nodes.traffic import TabulatedTraffic
from ballotproof.model_check.runs.stages.progress import progress_models_of
from ballotproof.spec.nodes import abd, paxos, raft

WALKS, STEPS = 4, 25


@pytest.mark.critical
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
def test_prepared_steps_are_those_that_are_selected_from_all_events(written, faults):
    fairness = [random_timing(), faults_end(*faults)]
    model, rng = replace(written, fairness=fairness, symmetry=None), Random(0)
    with model.universe() as universe:
        tables, environment = tabulate(model, universe, is_translated=True), Environment(model)
        assert TabulatedRecoverySteps.fits(tables, environment)
        sorts = [*universe.elements.values()]
        events, busy = Events(tables, TabulatedTraffic(tables), environment, sorts), 0
        for down in events.all_choices_of_down() * WALKS:
            fast, slow = (
                TabulatedRecoverySteps(tables, events.environment, down),
                SelectedSteps(events, down),
            )
            (state,) = tables.initial()
            for _ in range(STEPS):
                timers_wait = rng.random() < 0.8
                targets, is_busy = fast.take(state, timers_wait=timers_wait)
                wanted, must_wait = slow.take(state, timers_wait=timers_wait)
                assert (targets.keys(), is_busy) == (wanted.keys(), must_wait)
                state, busy = rng.choice([*targets] or [state]), busy + is_busy
    assert busy


class Sleepy(raft.Raft):
    def on_start(self) -> None:
        if self.current_term == 0:
            super().on_start()


class Deaf(raft.Raft):
    def on_append_reply(self, sender: raft.Id, m: raft.AppendReply) -> None:
        if m.success:
            super().on_append_reply(sender, m)


class Crashing(raft.Raft):
    def become_leader(self) -> None:
        assert self.current_term < 4
        super().become_leader()


class SleepyCluster(raft.RaftCluster, Cluster[Sleepy]): ...


class DeafCluster(raft.RaftCluster, Cluster[Deaf]): ...


class CrashingCluster(raft.RaftCluster, Cluster[Crashing]): ...


def progress_model(cluster, name):
    models = progress_models_of([replace(raft.MODELS[0], protocol=cluster)])
    return next(x for x in models if x.name == f"progress: {name}")


@pytest.mark.critical
@pytest.mark.parametrize(
    ("cluster", "name", "holds"),
    [
        (raft.RaftCluster, "conflicts are repaired", True),
        (raft.RaftCluster, "a stable leader commits", True),
        (SleepyCluster, "a majority commits", False),
        (DeafCluster, "a server catches up", False),
    ],
)
def test_the_tables_agree_with_the_interpreter(cluster, name, holds):
    model = progress_model(cluster, name)
    assert look_for_stall_on_tables(model, SearchContext(Limits())) == (
        NoStall() if holds else None
    )
    assert isinstance(check(model, engine=Engine.INTERPRET), verdict.Holds) == holds


def test_an_error_in_a_recovery_is_left_to_the_ordinary_check():
    model = progress_model(CrashingCluster, "conflicts are repaired")
    assert look_for_stall_on_tables(model, SearchContext(Limits())) is None


@pytest.mark.critical
@pytest.mark.parametrize(
    ("cluster", "result"), [(raft.RaftCluster, NoStall(StopReason.STATES)), (SleepyCluster, None)]
)
def test_a_search_that_is_cut_short_says_so_and_still_examines_its_states(cluster, result):
    model = progress_model(cluster, "a majority commits")
    assert look_for_stall_on_tables(model, SearchContext(Limits(states=150))) == result
