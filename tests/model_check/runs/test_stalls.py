"""A stall is reported only if it outlasts the model's bounds, and its report names the cause."""

from dataclasses import replace
from pathlib import Path

import pytest

from ballotproof import Cluster
from ballotproof.impl.refine.recovery.variants import find_stall
from ballotproof.model_check.answers.result import Result
from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore import recovery as dead_ends
from ballotproof.model_check.rounds.suspects import list_suspects
from ballotproof.model_check.runs.options import Options
from ballotproof.model_check.runs.plans.stage import CannotRun, Open, Passed, Refuted, Turn
from ballotproof.model_check.runs.stages import progress, recovery
from ballotproof.model_check.runs.variant_checks.recovery import choose_instance
from ballotproof.model_check.runs.variant_checks.subject import Subject
from ballotproof.model_check.support.time_limit import Deadline
from ballotproof.spec.nodes import raft

DATA = Path(__file__).parents[2] / "data"


def run_stage(stage, file, **options):
    turn = Turn(Deadline(None), {})
    subject = Subject(find_models(str(DATA / file)), Options(threads=1, **options))
    return stage.run(subject, turn), turn


def progress_model(model, name):
    return next(x for x in progress.progress_models_of([model]) if name in x.name)


def report_of(outcome):
    result = outcome.value()
    return " ".join(Result(result.found.model, result.outcome.verdict).report().split())


class Forgetful(raft.Raft):
    """Only a new command makes the leader send its entries."""

    def on_timeout(self, timer: str) -> None:
        if self.role == raft.Role.LEADER:
            self.set_timer("timer", raft.HEARTBEAT_MS)
        else:
            super().on_timeout(timer)


class ForgetfulCluster(raft.RaftCluster, Cluster[Forgetful]): ...


class Leaping(raft.Raft):
    """A server stands only in every ninth term."""

    def start_election(self) -> None:
        if self.current_term % 9 == 0:
            super().start_election()
        else:
            self.enter_term(self.current_term + 1)
            self.set_timer("timer", raft.ELECTION_TIMEOUT_MS)


class LeapingCluster(raft.RaftCluster, Cluster[Leaping]): ...


def test_a_stable_leader_may_append_a_held_command_but_needs_no_new_one():
    buffered = find_models(str(DATA / "stages/buffered_command.py"))[0].model
    assert isinstance(check(progress_model(buffered, "a stable leader")), Holds)
    forgetful = replace(raft.MODELS[0], protocol=ForgetfulCluster)
    assert check(progress_model(forgetful, "a stable leader")).property == "leader_finishes"


def test_a_recovery_may_need_far_more_room_than_the_bound(monkeypatch):
    model = progress_model(replace(raft.MODELS[0], protocol=LeapingCluster), "a server catches up")
    monkeypatch.setattr(dead_ends, "STATES_BEYOND", 10)
    assert isinstance(check(model), Holds)
    monkeypatch.setattr(dead_ends, "WALKS_BEYOND", 0)
    assert check(model).property == "commits_new_command"


def test_running_out_of_servers_to_remove_is_only_a_warning():
    outcome, turn = run_stage(progress, "stages/removed_for_good.py")
    assert isinstance(outcome, Open)
    assert ["runs out of voters" in x.message for x in turn.warnings] == [True]


def test_a_dead_end_names_the_stuck_node_and_the_step():
    outcome, _ = run_stage(progress, "base_bugs/removed_leader_bug.py")
    assert isinstance(outcome, Refuted)
    assert "s2 is stuck: it waits for an answer to RequestVote from s1" in report_of(outcome)
    assert "step 10 is the cause" in report_of(outcome)


def test_a_stall_on_a_clock_names_the_condition_and_the_step_that_made_it_true():
    outcome, _ = run_stage(recovery, "stages/stuck_transfer.py", effort=1)
    assert "`if self.is_transferring or self.is_stuck:`" in report_of(outcome)
    assert "is_stuck=True since " in report_of(outcome)


VARIANT = """from ballotproof import Cluster, require
from ballotproof.spec.nodes import raft

class Server(raft.Raft):
    def on_request(self, request: raft.Submit) -> None:
        require({condition})
        super().on_request(request)

class Group(raft.RaftCluster, Cluster[Server]):
    def requests(self, node: raft.Id) -> list[raft.Submit]:
        return [raft.Submit(x) for x in raft.Command if len(self.nodes[node].log) < self.max_log]
"""


@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        ("self.role == raft.Role.LEADER", Passed),
        ("self.current_term == 1", Refuted),
        ("len(self.log) < 0", CannotRun),
    ],
)
def test_a_require_is_a_rule_unless_it_may_be_a_bound(tmp_path, condition, expected):
    file = tmp_path / f"requiring_{expected.__name__}.py"
    file.write_text(VARIANT.format(condition=condition), "utf-8")
    assert type(run_stage(recovery, file, effort=0.3)[0]) is expected


def test_the_clock_confirms_a_stall_that_the_kernel_suspects():
    found = find_models(str(DATA / "published_bugs/prevote_lower_term_bug.py"))
    subject = Subject(found, Options())
    (goal, _), model = progress.choose_recovery(subject), choose_instance(found[0].model)
    suspects = list_suspects(model, 2_000, 0, is_one_decision=False)
    assert find_stall(model, goal, raft.Submit, 1, 0, id) is None
    assert find_stall(model, goal, raft.Submit, 1, 0, id, suspects=suspects).past


NEEDS_REMOVED = """
    def advance_commit(self, index: int) -> None:
        has_heard_all = all(self.match_index.get(s, 0) > 0 for s in Id if s != self.me)
        if len(self.logged_members()) == len(Id) or has_heard_all:
            super().advance_commit(index)


class Group"""


@pytest.mark.slow
@pytest.mark.parametrize("is_buggy", [False, True])
def test_after_a_change_of_members_the_own_quorums_say_who_may_be_down(tmp_path, is_buggy):
    text = (DATA / "published_bugs/single_server_change.py").read_text("utf-8")
    file = tmp_path / f"changing_{is_buggy}.py"
    file.write_text(text.replace("class Group", NEEDS_REMOVED) if is_buggy else text, "utf-8")
    model = progress_model(find_models(str(file))[0].model, "a server catches up")
    asked = progress._ask_own_quorums(model, raft.Id, "commits_new_command")
    assert not isinstance(check(model), Holds)
    assert [x.constants["stays_down"] for x in asked] == [1, 2, 3]
    assert all(isinstance(check(x), Holds) for x in asked) != is_buggy


def test_the_kernel_suspects_no_state_of_raft():
    assert list_suspects(choose_instance(raft.MODELS[1]), 500, 0, is_one_decision=False) == []
