"""The default report starts with its verdict, is short, and hides nothing that limits it."""

import json
import re
from io import StringIO
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from ballotproof.impl.refine.recovery.stall_report import _describe_changes
from ballotproof.model_check.answers.instance_bounds import InstanceBounds
from ballotproof.model_check.answers.instance_words import describe_instances, is_smaller
from ballotproof.model_check.answers.progress import Progress
from ballotproof.model_check.cli import main
from ballotproof.model_check.rounds.scripts import PlainStep
from ballotproof.spec.lang.nodes.variants import cluster_for
from ballotproof.spec.nodes.raft import MODELS, Command, Id, Raft, Submit
from ballotproof.spec.nodes.raft_members import AddServer, RemoveServer

RING = """from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort, prefix="s"):
    '''A replica.'''

class Member(Node[Id, bool, int]):
    term: Durable[int] = 0
    noise: int = 0

    def on_request(self, request: bool) -> None:
        self.term += 1
        self.noise = self.term % 2

class Ring(Cluster[Member]):
    max_term = Const[int]()

    @constraint
    def few(self) -> bool:
        return all(self.nodes[n].term <= self.max_term for n in Id)

    @invariant
    def low(self) -> bool:
        return all(self.nodes[n].term + self.nodes[n].noise CLAIM for n in Id)

MODELS = [Model(name="m", protocol=Ring, sizes={Id: SIZE}, constants={"max_term": MOST})]
"""
COUNTER = """from ballotproof import *

class Counter(Protocol):
    step = Const[int]()
    count: int
    other: int

    def init(self) -> None:
        self.count = 0
        self.other = 0

    @action
    def add(self) -> None:
        require(self.other >= 0)
        self.count += self.step
        self.other += 1

    @assumption
    def rises(self) -> bool:
        return self.step > 0

    @invariant
    def fine(self) -> bool:
        return self.count CLAIM

MODELS = [Model(name="m", protocol=Counter, constants={"step": 1})]
"""
numbers = count()


@pytest.fixture(autouse=True)
def _in_a_new_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def run(command, text, *options):
    (file := Path(f"short_{next(numbers)}.py")).write_text(text, "utf-8")
    result = CliRunner().invoke(main, [command, str(file), "--jobs=1", *options])
    return result.exit_code, result.output


def ring(claim=">= 0", size=2, most=2):
    return RING.replace("CLAIM", claim).replace("SIZE", str(size)).replace("MOST", str(most))


def test_a_pass_has_the_protocols_nouns_and_the_counts_of_its_stages():
    code, said = run("check", ring())
    text = " ".join(said.split())
    assert (code, len(said.splitlines()) <= 5) == (0, True), said
    assert re.match(r"No bug found in Ring. low holds in every run on \d replicas with terms", text)
    assert "Liveness was not checked." in text
    assert said.splitlines()[-1].startswith("  next: ")
    [model] = json.loads(run("check", ring(), "--json")[1])["models"]
    runs = re.match(r"sampled: ([\d,]+) runs", model["stages"][0]["covered"][0])[1]
    assert f"{runs} random runs on " in text


def test_a_constraint_that_is_more_than_a_limit_is_named():
    narrow = ring().replace("<= self.max_term for", "<= self.max_term - 1 for")
    assert "the constraint few" in " ".join(run("check", narrow, "--no-grow")[1].split())
    assert "few" not in run("check", ring(), "--no-grow")[1]


@pytest.mark.critical
def test_a_search_that_a_limit_has_ended_is_no_pass():
    code, said = run("check", COUNTER.replace("CLAIM", ">= 0"), "--max-states", "5")
    assert (code, "every run" in said) == (20, False), said
    assert said.startswith("No verdict on Counter: stopped at the state limit.")


@pytest.mark.critical
def test_gaps_and_waivers_are_shown():
    idle = "    @action\n    def idle(self) -> None:\n        require(self.other < 0)\n"
    text = COUNTER.replace("CLAIM", "< 4").replace("other >= 0", "other < 2")
    text = text.replace("    @assumption", f"{idle}        self.other = 0\n\n    @assumption")
    code, said = run("check", text)
    assert (code, "gap: idle was never enabled" in said) == (15, True), said
    assert said.startswith("No bug found in Counter, but not everything was checked (1 gap")
    code, said = run("check", text + 'WAIVED = {"Counter.idle": "not yet"}\n')
    assert (code, "waived: Counter.idle: not yet" in said) == (0, True), said


def test_a_long_run_of_a_specification_keeps_every_step_and_names_what_it_leaves_out():
    code, said = run("check", COUNTER.replace("CLAIM", "< 60"))
    assert (code, said.count("  add()"), said.count("violated")) == (12, 60, 1), said
    assert len(said.splitlines()) <= 100
    assert "left out: the initial state, count, other; see --details" in said


def test_a_long_run_of_nodes_is_abridged_to_its_first_and_last_steps():
    code, said = run("check", ring("< 120", size=1, most=200), "--no-grow")
    assert (code, len(said.splitlines()) <= 100) == (12, True), said
    steps = int(re.search(r"low violated in (\d+) steps", said)[1])
    shown = len(re.findall(r"client -> s1", said))
    assert f"{steps - shown} other steps" in said
    assert f"{steps}  client -> s1" in said


def test_a_proof_names_its_assumption():
    code, said = run("prove", COUNTER.replace("CLAIM", ">= 0"))
    assert (code, len(said.splitlines()) <= 4) == (0, True), said
    assert " ".join(said.split()).startswith(
        "Counter is proved for every size: fine holds in every run. "
        "The proof assumes that `self.step > 0` (rises)."
    )


def raft_instance(servers, terms, quorum, **more):
    constants = ("max_term", str(terms)), ("max_log", "1")
    quorums = (("Quorum", f"any {quorum} of {servers}"),)
    return InstanceBounds(sizes=(("Id", servers),), quorums=quorums, constants=constants, **more)


def test_instances_share_what_is_alike_and_name_only_unusual_quorums():
    instances = [raft_instance(3, 2, 2), raft_instance(2, 3, 2)]
    assert describe_instances(MODELS[0].protocol, instances) == (
        "on 3 servers with terms up to 2 and on 2 servers with terms up to 3, "
        "all with log length up to 1"
    )
    assert "any 3 of 3" in describe_instances(MODELS[0].protocol, [raft_instance(3, 2, 3)])


def test_a_larger_instance_stands_only_for_one_with_the_same_faults():
    assert is_smaller(raft_instance(2, 2, 2), raft_instance(3, 2, 2))
    assert not is_smaller(raft_instance(2, 3, 2), raft_instance(3, 2, 2))
    assert not is_smaller(raft_instance(2, 2, 2, restarts=1), raft_instance(3, 2, 2))


def test_a_stall_names_the_changes_of_members_after_the_faults():
    with MODELS[0].universe():
        a, b = ids = [*Id]
        command = next(iter(Command))
    requests = Submit(command), RemoveServer(b), RemoveServer(b), AddServer(b)
    steps = [PlainStep("request", (a, x)) for x in requests]
    cluster = SimpleNamespace(code=SimpleNamespace(ids=ids))
    assert [*_describe_changes(cluster, steps)] == [
        "After the faults, clients ask for RemoveServer(s2), then AddServer(s2)."
    ]
    assert [*_describe_changes(cluster, steps[:1])] == []


def test_a_terminal_shows_the_answer_so_far_until_the_report():
    class Terminal(StringIO):
        def isatty(self):
            return True

    progress = Progress(screen := Terminal())
    progress.show_answer("so far: no bug")
    assert "so far: no bug\n" in screen.getvalue()
    progress.clear()
    assert screen.getvalue().endswith("\r\x1b[K\x1b[A\x1b[K")


class Counting(Raft):
    def is_election_quorum(self, servers: frozenset[Id]) -> bool:
        return 2 * len(servers) > len(Id)

    def is_commit_quorum(self, servers: frozenset[Id]) -> bool:
        return 2 * len(servers) > len(Id)


class Stricter(Counting):
    def is_commit_quorum(self, servers: frozenset[Id]) -> bool:
        return Raft.is_commit_quorum(self, servers)


@pytest.mark.parametrize(("node", "is_read"), [(Counting, False), (Stricter, True)])
def test_quorums_are_named_only_if_the_code_reads_them(node, is_read):
    said = describe_instances(cluster_for(node), [raft_instance(3, 2, 3)])
    assert ("as Quorum" in said) == is_read
