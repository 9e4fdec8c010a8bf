"""The features of a production Raft: they keep their promises, combine, and run."""

import re
from collections import Counter
from dataclasses import replace
from itertools import combinations, islice
from pathlib import Path
from random import Random

import pytest

from ballotproof.impl.refine.recovery import promises
from ballotproof.impl.refine.recovery.variant_cluster import VariantCluster
from ballotproof.impl.refine.recovery.variants import find_stall, instance_for_recovery
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.discovery.companions import companions_of, load_companion
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.running import LocalCluster
from ballotproof.scenarios import Scenario
from ballotproof.spec import broken
from ballotproof.spec.lang import Model
from ballotproof.spec.lang.cluster import Cluster
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.leniency import as_in_host
from ballotproof.spec.lang.node import hosted_by
from ballotproof.spec.lang.nodes.extensions import find_extensions
from ballotproof.spec.nodes import features, progress, raft
from ballotproof.spec.nodes.features import lease_reads
from ballotproof.spec.nodes.features.feature import Feature
from ballotproof.spec.nodes.features.read_index import AskIndex, ReadAt
from ballotproof.spec.nodes.raft_members import RaftMembers
from ballotproof.spec.nodes.raft_snapshots import InstallSnapshot, RaftSnapshots, SnapshotsCluster

from ...docs.command import run_here
from ...docs.pages import DOCS, saved_files
from .test_bases import assert_conforms
from .test_feature_bases import ask_until

FEATURES = [x for x in features.__all__ if x != "ProductionRaft"]
MODULES = {x: getattr(features, x).__module__.rpartition(".")[2] for x in features.__all__}
BUGS = sorted(Path(broken.__file__).with_name("features").glob("[!_]*.py"))
NIGHTLY = [pytest.mark.slow, pytest.mark.nightly]
HEAD = "from ballotproof.spec.nodes.features import *\n\n\n"


def run_on(text, folder, *command):
    (folder / "mine.py").write_text(text, "utf-8")
    return run_here([*command, "mine.py", "--jobs", "1"], folder)


def combine(*names):
    """The text of a class with these features; one that another brings along comes last."""
    ordered = sorted(names, key=lambda x: x == "ReadIndex")
    return f"{HEAD}class Mine({', '.join(ordered)}): ...\n"


def on_a_clock(names, folder):
    """Return a model of three such nodes, and the goal of Raft with their promises."""
    (file := folder / f"with_{'_'.join(names)}.py").write_text(combine(*names), "utf-8")
    model = find_models(str(file))[0].model
    node = model.protocol.node_class
    model = instance_for_recovery(replace(model, sizes={**model.sizes, raft.Id: 3}))
    named = [(x, companions_of(x).promise) for x in node.__mro__]
    tried = tuple(load_companion(x, name) for x, name in named if name)
    return model, progress.RECOVERY[raft.RaftCluster]._replace(promises=tried)


class Plain(Feature): ...


class PlainCluster(raft.RaftCluster, Cluster[Plain]): ...


def test_the_common_base_has_the_states_of_raft():
    model = raft.MODELS[0]
    evidence = check(replace(model, protocol=PlainCluster, expect=None)).evidence
    assert (evidence.states, evidence.depth) == (model.expect.states, model.expect.depth)


def test_only_a_feature_with_members_has_configurations_among_its_entries():
    """The check of the order of the bases names `RaftMembers`, but is no part of a node's code."""
    assert raft.Entry not in find_extensions([Plain])
    assert raft.Entry in find_extensions([features.JointConsensus])


@pytest.mark.parametrize("name", features.__all__)
def test_a_feature_recovers_and_its_promise_is_really_tried(name, monkeypatch, tmp_path):
    tried, expect = Counter(), promises.ClusterTrial.expect

    def count(trial, holds, otherwise):
        tried[trial._claim] += 1
        expect(trial, holds, otherwise)

    monkeypatch.setattr(promises.ClusterTrial, "expect", count)
    model, goal = on_a_clock([name], tmp_path)
    stall = find_stall(model, goal, raft.Submit, 30, 0, lambda _: None)
    assert stall is None, "\n".join(stall.lines)
    assert len(tried) >= min(len(goal.promises), 2)


def test_the_order_of_features_changes_no_run(tmp_path):
    """The same seed gives the same faults, so the nodes must send the same messages."""
    names = [x for x in FEATURES if x != "ReadIndex"]

    def list_messages(order):
        model, goal = on_a_clock(order, tmp_path)
        with model.universe(), as_in_host():
            cluster = VariantCluster(model, goal, raft.Submit, (), Random(0))
            # Timers that one step sets draw their delays in the order of the classes.
            cluster.start_timer = lambda n, timer, least, _: VariantCluster.start_timer(
                cluster, n, timer, *[least + 37 * n + len(timer)] * 2
            )
            cluster.rng.random = lambda: 0.0
            for n in cluster.nodes:
                cluster.restart(n)
            for turn in range(60):
                allowed = cluster.list_allowed(turn % 3)
                cluster.give(turn % 3, allowed[7 * turn % len(allowed)])
                if turn % 17 == 16:
                    cluster.restart(turn % 3)
                cluster.run(100)
            return sorted(map(repr, cluster.posted))

    first = list_messages(names)
    assert {"Batch", "Poll", "Renew"} <= set(re.findall(r"\w+", "".join(first)))
    for seed in range(3):
        assert list_messages(Random(seed).sample(names, len(names))) == first


@pytest.mark.parametrize(
    ("bases", "right"),
    [
        ((RaftSnapshots, features.PreVote), "PreVote, RaftSnapshots"),
        ((features.PreVote, RaftMembers, features.Transfer), "PreVote, Transfer, RaftMembers"),
        ((features.SnapshotChunks, RaftMembers), "SnapshotChunks, RaftMembersSnapshots"),
    ],
)
def test_bases_that_cannot_work_are_refused_with_the_right_ones(bases, right):
    with pytest.raises(SpecError) as refusal:

        class Mine(*bases): ...

    assert refusal.value.advice == f"write `class Mine({right}):`"


@pytest.mark.slow
def test_the_variant_of_the_guide_breaks_the_promise_of_a_transfer(tmp_path):
    code, said = run_on(saved_files(DOCS / "how_to" / "features.md")["mine.py"], tmp_path, "check")
    assert (code, "A transfer to a healthy server succeeds" in said) == (13, True), said


@pytest.mark.parametrize(
    ("names", "missing", "cluster"),
    [
        ("CheckQuorum, AsyncDisk", "acknowledged_is_on_disk", "AsyncDiskCluster"),
        ("SnapshotChunks", "states_agree", "SnapshotsCluster"),
    ],
)
@pytest.mark.critical
def test_a_cluster_without_the_invariant_of_a_feature_is_a_warning(
    names, missing, cluster, tmp_path
):
    text = f"from ballotproof import Cluster\nfrom {raft.__name__} import RaftCluster\n"
    text += f"{combine(names)}\n\nclass Own(RaftCluster, Cluster[Mine]): ...\n"
    code, said = run_on(text, tmp_path, "check", "--no-grow", "--strict", "--size=Id=1")
    assert (code, f"Mine is not checked against {missing}" in said) == (15, True), said
    assert f"extend {cluster}" in said


NO_TRANSFERS = """
    def on_request(self, request: Submit) -> None:
        super().on_request(request)
"""


@pytest.mark.slow
def test_a_promise_that_is_never_tried_is_a_warning(tmp_path):
    text = combine("Transfer").replace(" ...\n", NO_TRANSFERS)
    text = f"from ballotproof.spec.nodes.raft import Submit\n{text}"
    code, said = run_on(text, tmp_path, "check", "--effort=0.02", "--strict")
    assert (code, "never tried: A transfer to a healthy" in said) == (15, True), said


class Reader(features.ReadIndex, features.AsyncApply, RaftSnapshots): ...


class Readers(SnapshotsCluster, Cluster[Reader]): ...


def test_a_snapshot_answers_the_read_that_waits_for_it():
    bounds = {"max_term": 1, "max_log": 1, "max_calls": 2}
    sizes = {raft.Id: 3, raft.Command: 1}
    with Scenario(Model(name="3", protocol=Readers, sizes=sizes, constants=bounds)) as run:
        a, b, late = run.ids
        run.timeout(a, "timer")
        run.exchange(a, b)
        run.request(a, raft.Submit(*raft.Command))
        run.exchange(a, b)
        run.timeout(a, "apply")
        run.timeout(a, "snapshot")
        run.request(late, raft.Read())
        run.deliver(late, a, AskIndex)
        run.exchange(a, b)
        run.deliver(a, late, ReadAt)
        assert run.nodes[late].is_reading
        run.timeout(a, "timer")
        run.deliver(a, late, InstallSnapshot)
        assert (run.nodes[late].is_reading, run.violated) == (False, [])


def test_new_writes_a_combination(tmp_path):
    wanted = ["--feature=read-index", "--feature=LeaseReads", "--feature=joint_consensus"]
    command = ["new", "mine", *wanted, "--base=nodes.raft_snapshots", "--change=may_serve_read"]
    code, said = run_here(command, tmp_path)
    assert (code, "has_lease" in said) == (0, True), said
    exec(text := (tmp_path / "mine.py").read_text("utf-8"), {"__name__": __name__})
    assert "class Mine(LeaseReads, JointConsensus, RaftMembersSnapshots):" in text
    code, said = run_here(["new", "other", "--feature=prevot"], tmp_path)
    assert (code, "write one of async_apply" in said) == (64, True), said


@pytest.mark.slow
@pytest.mark.parametrize(
    "pair",
    [
        *islice(combinations(FEATURES, 2), 1),
        *(pytest.param(x, marks=NIGHTLY) for x in islice(combinations(FEATURES, 2), 1, None)),
    ],
    ids="+".join,
)
def test_a_pair_of_features_passes(pair, tmp_path):
    code, said = run_on(combine(*pair), tmp_path, "check", "--details", "--effort", "0.1")
    assert (code, "no stall" in said, "as plain Python" in said) == (0, True, False), said
    assert "never tried" not in said


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize(
    "names", [["ProductionRaft"], ["LeaseReads", "ProductionRaft"]], ids="+".join
)
def test_all_features_pass_together(names, tmp_path):
    code, said = run_on(combine(*names), tmp_path, "check", "--details", "--effort", "1")
    assert (code, "no stall" in said, "as plain Python" in said) == (0, True, False), said


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize(
    "names",
    [
        *(["PreVote"], ["CheckQuorum"], ["Transfer"], ["AsyncApply"], ["CheckQuorum", "AsyncDisk"]),
        ["PreVote", "CheckQuorum", "Transfer", "ReadIndex", "AsyncApply", "AsyncDisk"],
    ],
    ids="+".join,
)
def test_a_class_with_features_is_proved(names, tmp_path):
    code, said = run_on(combine(*names), tmp_path, "prove")
    assert (code, "proved for every size" in said) == (0, True), said


@pytest.mark.slow
@pytest.mark.nightly
def test_a_bug_of_the_disk_is_refuted_in_spite_of_its_record(tmp_path):
    text = next(x for x in BUGS if "flush_race" in x.stem).read_text("utf-8")
    code, said = run_on(text, tmp_path, "prove")
    assert code == 12, said


class LateApply(features.LeaseReads, features.AsyncApply): ...


class LateApplyCluster(raft.RaftCluster, Cluster[LateApply]): ...


def test_a_read_under_a_lease_ignores_a_late_answer_to_the_read_before():
    """The leader has yet to apply a write that a follower has already shown to its client."""
    bounds = {"max_term": 1, "max_log": 2, "max_calls": 5, "max_time_ms": 1000}
    model = replace(
        lease_reads.MODELS[0],
        protocol=LateApplyCluster,
        sizes={raft.Id: 2, raft.Command: 2},
        constants={**bounds, "ticks_ms": frozenset({50, 300})},
    )
    cluster, delivered = object.__new__(LateApplyCluster), set()
    with model.universe(), hosted_by(cluster):
        (leader, follower), (old, new) = raft.Id, raft.Command

        def deliver():
            while waiting := {*cluster.sent} - delivered:
                delivered.add(envelope := min(waiting, key=repr))
                cluster.receive(envelope[1], envelope[0], envelope[2])

        def expire(node, timer, after_ms):
            cluster.tick(after_ms, frozenset())
            cluster.timeout(node, timer)
            deliver()

        def call(node, request):
            cluster.request(node, request)
            deliver()

        cluster.init()
        cluster.start(leader)
        cluster.start(follower)
        expire(leader, "timer", 300)
        call(leader, raft.Submit(old))
        expire(leader, "apply", 300)  # the lease ends too
        call(leader, raft.Read())
        (answer,) = (m for _, _, m in cluster.sent if isinstance(m, ReadAt))
        call(leader, raft.Submit(new))
        expire(follower, "apply", 50)
        expire(leader, "timer", 50)
        expire(follower, "apply", 50)
        call(follower, raft.Read())
        call(leader, raft.Read())
        cluster.receive(leader, leader, answer)
        expire(leader, "apply", 50)
        assert {a: x for a, _, x in cluster.returns} == {0: old, 1: old, 3: new, 4: new}


def test_each_feature_has_two_known_bugs_with_their_reports():
    for module in map(MODULES.get, FEATURES):
        texts = [x.read_text("utf-8") for x in BUGS if x.stem.startswith(module)]
        assert sum("https://github.com/" in x for x in texts) >= 2, module


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [x.stem if "flush_race" in x.stem else pytest.param(x.stem, marks=NIGHTLY) for x in BUGS],
)
def test_a_known_bug_is_found(name, tmp_path):
    code, said = run_here(["check", f"broken.features.{name}", "--effort=1", "--jobs=1"], tmp_path)
    assert code in (12, 13), said


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("name", features.__all__)
def test_three_processes_go_on_after_all_are_killed(name, tmp_path):
    target = f"nodes.features.{MODULES[name]}"
    with LocalCluster(target, 3, tmp_path / "data", trace=True, timeout=0.5) as cluster:
        ask_until(cluster, raft.Submit("c1"), cluster.names, lambda x: "c1" in str(x))
        cluster.kill(*cluster.names)
        cluster.start(*(names := ["s2", "s3"]))
        if issubclass(getattr(features, name), features.ReadIndex):
            assert ask_until(cluster, raft.Read(), names, bool) == "c1"
        ask_until(cluster, raft.Submit("c2"), names, lambda x: "c2" in str(x))
    assert_conforms(cluster, tmp_path)


LONE_COMMAND = '''
from ballotproof.spec.nodes.{base} import *


class Batching({node}):
    """An idle leader holds a command until another one comes."""

    held: Command | None = None

    def on_request(self, request: Submit) -> None:
        if self.role != Role.LEADER:
            super().on_request(request)
        elif self.held is None:
            self.held = request.command
            {flush}
        else:
            super().on_request(Submit(self.held))
            super().on_request(request)
            self.held = None

    def on_timeout(self, timer: str) -> None:
        if timer != "flush":
            super().on_timeout(timer)
        elif (held := self.held) is not None:
            self.held = None
            super().on_request(Submit(held))
'''


@pytest.mark.parametrize(("base", "node"), [("raft", "Raft"), ("multi_paxos", "MultiPaxos")])
@pytest.mark.parametrize("flush", ["", 'self.set_timer("flush", 10)'], ids=["never", "by a timer"])
def test_a_batch_must_be_flushed_without_a_further_command(base, node, flush, tmp_path):
    file = tmp_path / f"batching_{base}_{len(flush)}.py"
    file.write_text(LONE_COMMAND.format(base=base, node=node, flush=flush), "utf-8")
    model = next(x.model for x in find_models(str(file)) if 3 in x.model.sizes.values())
    cluster = next(x for x in model.protocol.__mro__ if companions_of(x).progress)
    goal = load_companion(cluster, companions_of(cluster).progress).RECOVERY[cluster]
    stall = find_stall(instance_for_recovery(model), goal, None, 24, 0, lambda _: None)
    assert (stall is None) == bool(flush)
    assert flush or "a single command while clients send nothing more" in stall.lines[1]


CALLS_AND_CLOCK = """
from ballotproof.spec.nodes.raft import *


class Timed(Raft):
    linearizable_as = Register
    max_drift_percent = 10
    now: int = 0
"""


def test_check_chooses_the_bounds_of_calls_and_clocks(tmp_path):
    (file := tmp_path / "timed.py").write_text(CALLS_AND_CLOCK, "utf-8")
    chosen = {"max_calls": 2, "ticks_ms": {raft.ELECTION_TIMEOUT_MS}, "max_time_ms": 600}
    assert {name: find_models(str(file))[0].model.constants[name] for name in chosen} == chosen
