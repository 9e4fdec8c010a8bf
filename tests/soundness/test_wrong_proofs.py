"""No proof rests on a condition about the code that it has not established."""

import hashlib
import json
import shutil
from pathlib import Path

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.induction.certificates import checker
from ballotproof.scenarios import Scenario

from ..docs.command import run_here

DATA = Path(__file__).parents[1] / "data" / "wrong_proofs"
ANSWERS = {
    "fast_pairs": (65, "error[BP324]"),
    "aborted": (65, "may be a defaultdict"),
    "guessed_loop": (12, "violates applies_in_order"),
    "shared_set": (14, "line 23 may share a set[Id] that line 21 changes"),
}


@pytest.mark.parametrize("name", ANSWERS)
def test_an_unsafe_protocol_is_neither_proved_nor_certified(name, tmp_path):
    shutil.copy(DATA / f"{name}.py", tmp_path)
    code, said = run_here(["prove", f"{name}.py", "--jobs", "1", "--certify", "made"], tmp_path)
    assert (code, ANSWERS[name][1] in " ".join(said.split())) == (ANSWERS[name][0], True), said
    assert checker.main([str(tmp_path / "made")]) == 1


@pytest.mark.parametrize("name", ["fast_pairs", "aborted", "shared_set"])
def test_check_refutes_it(name, tmp_path):
    shutil.copy(DATA / f"{name}.py", tmp_path)
    code, said = run_here(["check", f"{name}.py", "--jobs", "1"], tmp_path)
    assert code == 12, said


def test_a_scenario_keeps_an_object_shared():
    (found,) = find_models(str(DATA / "shared_set.py"))
    with Scenario(found.model) as run:
        a, b = run.ids
        run.request(b, True)
        run.request(a, True)
        hello = next(iter(run.cluster.sent))[2]
        run.step("receive", a, b, hello)
        assert run.nodes[a].others is run.nodes[a].heard
        assert run.violated == []
        run.step("receive", a, a, hello)
        assert run.violated == ["not_among_others"]


WEIGHTS = """
from ballotproof import *
class Id(Sort): ...
class Votes(Protocol):
    weight = Const[int]()
    on: Set[Id]
    total: int
    def init(self) -> None:
        self.on = Set(); self.total = 0
    def is_half(self, whole: int) -> bool:
        return self.total > whole / 2
    @action
    def vote(self, x: Id) -> None:
        whole = OPERAND
        require(self.total < 2 and not self.is_half(whole))
        self.on.add(x)
        self.total += 1
    @invariant
    def counts(self) -> bool:
        return self.total >= 0
MODELS = [Model(name="m", protocol=Votes, sizes={Id: 2}, constants={"weight": 2}, deadlock=False)]
"""


@pytest.mark.parametrize(
    ("operand", "code", "text"),
    [
        ("sum(self.weight for _ in Id)", 0, "if the operands of `/` in line 11 stay within"),
        ("self.weight + self.total", 14, "open: `/` in line 11 may round"),
    ],
)
def test_only_an_operand_from_constants_is_an_assumption(operand, code, text, tmp_path):
    (tmp_path / "votes.py").write_text(WEIGHTS.replace("OPERAND", operand), "utf-8")
    found, said = run_here(["prove", "votes.py", "--jobs", "1", "--details"], tmp_path)
    assert (found, text in said) == (code, True), said


LOG = """
from ballotproof import *
from ballotproof import Cluster, Node, ReplicatedLog, lemma
class Id(TotalOrder): ...
class Command(Sort): ...
@record
class Put:
    command: Command
@record
class Done:
    number: int
    command: Command
class Alone(Node[Id, Done, Done]):
    contract = ReplicatedLog(request=Put, output=Done, applied_count="applied").without("progress")
    log: Durable[tuple[Command, ...]] = ()
    applied: Durable[int] = 0
    def on_request(self, request: Put) -> None:
        if self.me == Id.first():
            self.log += (request.command,)
            self.applied += 1
            self.output(Done(self.applied, self.log[self.applied - 1]))
class Group(Cluster[Alone]):
    @constraint
    def short(self) -> bool:
        return all(self.nodes[n].applied <= 2 for n in Id)
class Lemmas(Group):
    @lemma
    def all_applied(self) -> bool:
        return all(self.nodes[n].applied == len(self.nodes[n].log) for n in Id)
    @lemma
    def from_the_first(self) -> bool:
        first = self.nodes[Id.first()]
        return all(
            1 <= x.number <= first.applied and first.log[x.number - 1] == x.command
            for _, x in self.outputs
        )
MODELS = [Model(name="two", protocol=Group, sizes={Id: 2, Command: 2})]
"""


def edit_main_system(folder, edit):
    """Change the main proof's statement, and correct each hash of it."""
    text = (folder / "manifest.json").read_text("utf-8")
    main, *parts = json.loads(text)["proofs"]
    file = folder / f"{main['files']}.system.json"
    file.write_text(edit(file.read_text("utf-8")), "utf-8")
    new = hashlib.sha256(file.read_bytes()).hexdigest()
    for part in parts:
        file = folder / f"{part['files']}.system.json"
        file.write_text(file.read_text("utf-8").replace(main["system"], new), "utf-8")
        text = text.replace(part["system"], hashlib.sha256(file.read_bytes()).hexdigest())
    (folder / "manifest.json").write_text(text.replace(main["system"], new), "utf-8")


def test_a_clause_proves_its_definedness_from_lemmas_that_the_checker_links(tmp_path, capsys):
    (tmp_path / "log.py").write_text(LOG, "utf-8")
    code, said = run_here(["prove", "log.py", "--jobs", "1", "--certify", "made"], tmp_path)
    assert (code, "with order and validity" in said) == (0, True), said
    folder = tmp_path / "made"
    assert checker.main([str(folder)]) == 0
    report = capsys.readouterr().out
    assert report.count("trusted to be what is monitored: all_applied\n") == 2
    assert "no step raises" not in report
    for other in ('"$nodes.log', '"all_applied'):  # the proof of another protocol, or lemma
        copy = shutil.copytree(folder, tmp_path / other.strip('"$'))
        (main,) = copy.glob("*lemmas.certificate.json")
        main.write_text(main.read_text("utf-8").replace(other[1:], f"{other[1:]}2"), "utf-8")
        manifest = json.loads((copy / "manifest.json").read_bytes())
        manifest["proofs"][0]["certificate"] = hashlib.sha256(main.read_bytes()).hexdigest()
        (copy / "manifest.json").write_text(json.dumps(manifest), "utf-8")
        edit_main_system(copy, lambda x, other=other: x.replace(other, f"{other}2"))
        assert checker.main([str(copy)]) == 1
        report = capsys.readouterr().out
        assert report.startswith("log.py/lemmas: verified"), report
        assert report.count("all_applied is not that invariant of log.py/lemmas") == 2
