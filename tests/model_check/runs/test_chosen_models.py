"""A file without MODELS gets instances that fit a budget, so its check always ends."""

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.runs.stages import progress
from ballotproof.model_check.runs.variant_checks import chosen_models

COUNTING = """from ballotproof import Cluster, Const, Node, Sort, action, constraint, invariant

class Id(Sort, prefix="n"): ...

class Counter(Node[Id, int, int]):
    count: int = 0

    def on_request(self, request: bool) -> None:
        self.count += 1
        self.broadcast(self.count)

    def on_message(self, sender: Id, message: int) -> None:
        self.count = max(self.count, message)

class Group(Cluster[Counter]):
    @invariant
    def is_positive(self) -> bool:
        return all(self.nodes[n].count >= 0 for n in Id)
"""
BOUND = """
    max_count = Const[int]()

    @constraint
    def few(self) -> bool:
        return all(self.nodes[n].count <= self.max_count for n in Id)
"""
SECOND_ROLE = """class Other(Sort): ...

class Idle(Node[Other, int]):
    def on_message(self, sender: Id, message: int) -> None: ...

class Group(Cluster[Counter, Idle]):
"""
OWN_ACTION = """class Group(Cluster[Counter]):
    @action
    def lie(self, liar: Id, to: Id) -> None:
        self.sent.add((liar, to, 1))

"""
VARIANT = """from ballotproof.spec.nodes.raft import Raft
PROGRESS = False

class NoOp(Raft):
    def become_leader(self) -> None:
        super().become_leader()
        self.append(None)
"""
COUNTING_VARIANT = """from ballotproof import Durable
from ballotproof.spec.nodes.raft import Id, Message, Raft

class Counting(Raft):
    received: Durable[int] = 0

    def on_message(self, sender: Id, message: Message) -> None:
        self.received += 1
        super().on_message(sender, message)
"""


def check(tmp_path, name, text, *flags):
    (file := tmp_path / f"chosen_{name}.py").write_text(text, "utf-8")
    shown = [] if "--quiet" in flags else ["--details"]
    result = CliRunner().invoke(main, ["check", str(file), "--effort", "0.02", *shown, *flags])
    return result.exit_code, " ".join(result.output.split())


def test_a_protocol_from_scratch_gets_sizes_and_bounds(tmp_path):
    code, out = check(tmp_path, "bounded", COUNTING + BOUND)
    assert (code, "holds for Id=3; max_count=2" in out) == (0, True), out


@pytest.mark.parametrize(
    ("name", "cluster", "flags", "sizes"),
    [
        ("roles", SECOND_ROLE, [], "Id=2, Other=2"),
        ("one_given", SECOND_ROLE, ["--size", "Other=1"], "Id=2, Other=1"),
        ("action", OWN_ACTION, [], "Id=3"),
    ],
    ids=["two roles", "one size is given", "an action"],
)
def test_so_does_one_that_could_have_a_traitor(name, cluster, flags, sizes, tmp_path):
    text = COUNTING.replace("class Group(Cluster[Counter]):\n", cluster) + BOUND
    code, out = check(tmp_path, name, text, "--no-grow", *flags)
    assert (code, f"holds for {sizes}; max_count=2" in out) == (0, True), out


def test_its_bug_can_be_replayed(tmp_path):
    code, out = check(tmp_path, "wrong", COUNTING.replace(">= 0", "< 5") + BOUND)
    words = out.partition("to replay: ballotproof ")[2].split()
    replayed = CliRunner().invoke(main, words[: words.index("--run") + 2])
    assert (code, replayed.exit_code) == (12, 12), out


def test_without_a_bound_it_ends_without_a_verdict(tmp_path, monkeypatch):
    monkeypatch.setattr(chosen_models, "FIRST_WORK", 100_000)
    monkeypatch.setattr(chosen_models, "FURTHER_WORK", 100_000)
    code, out = check(tmp_path, "endless", COUNTING)
    assert (code, "no instance that `check` chose fits" in out) == (20, True), out


def test_a_counter_does_not_keep_the_models_of_progress_from_ending(tmp_path, monkeypatch):
    monkeypatch.setattr(chosen_models, "FIRST_WORK", 100_000)
    monkeypatch.setattr(chosen_models, "FURTHER_WORK", 100_000)
    monkeypatch.setattr(progress, "MOST_S", 0.3)
    code, out = check(tmp_path, "counting", COUNTING_VARIANT, "--jobs", "1")
    assert (code, "progress is unknown: stopped at the time limit" in out) == (20, True), out


def test_a_smaller_instance_replaces_an_inherited_one_and_the_report_says_so(tmp_path, monkeypatch):
    monkeypatch.setattr(chosen_models, "FIRST_WORK", 1)
    code, out = check(tmp_path, "variant", VARIANT)
    assert (code, "3-servers-2-terms-with-max-term-1: holds" in out) == (0, True), out
    assert ("was too long" in out, "searched completely" in out) == (True, False)
    assert "with-max-term-1" not in check(tmp_path, "asked", VARIANT, "--no-grow")[1]


def test_the_report_does_not_depend_on_the_number_of_processes(tmp_path):
    text = VARIANT.replace("PROGRESS = False", "")
    one, two = (check(tmp_path, "jobs", text, "--quiet", "--jobs", x) for x in "12")
    assert one == two
    assert all(x in one[1] for x in ("contract: ", "progress holds", "searched completely"))
