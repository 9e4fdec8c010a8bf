"""A whole proof ends with its theorem, its assumptions and its file; no other answer does."""

import pytest
from click.testing import CliRunner

from ballotproof import __version__
from ballotproof.model_check.cli import main

COUNTER = """from ballotproof import *

class Counter(Protocol):
    step = Const[int]()
    count: int

    def init(self) -> None:
        self.count = 0

    @action
    def add(self) -> None:
        self.count += self.step

    @assumption
    def rises(self) -> bool:
        return self.step > 0

    @invariant
    def positive(self) -> bool:
        return self.count >= 0

    @invariant
    def other(self) -> bool:
        return self.count CLAIM

MODELS = [Model(name="m", protocol=Counter, constants={"step": 1})]
PROOFS = [Proof(name="p", protocol=Counter, of=Counter, goals=["positive"], instances=MODELS)]
"""


@pytest.fixture
def prove(tmp_path, monkeypatch):
    def run(name, claim, *flags, kind="invariant"):
        text = COUNTER.replace("@invariant\n    def other", f"@{kind}\n    def other")
        (tmp_path / name).write_text(text.replace("CLAIM", claim), "utf-8")
        result = CliRunner().invoke(main, ["prove", name, "--jobs", "1", "--details", *flags])
        return " ".join(result.stdout.split())

    monkeypatch.chdir(tmp_path)
    return run


def test_the_sentences_name_only_what_is_proved(prove):
    said = prove("summed.py", "!= -1")
    assert said.partition("It is proved that ")[2].startswith(
        "the property positive holds in every run of Counter, for every size. The proof assumes "
        f"that `self.step > 0` (rises). It was checked by ballotproof {__version__}. To cite it, "
        "keep summed.py and the files that it imports."
    )
    assert "proof obligations proved" in said


def test_a_saved_proof_is_cited_with_all_that_it_needs(prove):
    said = prove("mine.py", "!= -1", "--auto", "--write", "saved.py")
    assert "To cite it, keep saved.py, mine.py and the files that they import." in said


def test_a_false_goal_gets_no_such_sentence(prove):
    said = prove("unsummed.py", "< 2")
    assert ("false: " in said, "It is proved" in said) == (True, False)


def test_a_property_that_is_left_out_is_named(prove):
    said = prove("left_out.py", "< 0", kind="eventually")
    assert "for every size. The proof does not cover other. " in said
    said = prove("reached.py", "> 1", kind="reachable")
    assert "for every size. Whether some run reaches other is left to `check`. " in said


LIARS = """from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort): ...

@record
class Ping:
    is_good: bool

class Echo(Node[Id, Ping]):
    heard: bool = False

    def on_message(self, sender: Id, m: Ping) -> None:
        self.heard = True

class Liars(Cluster[Echo]):
    faulty = Const[frozenset[Id]]()
    #MORE
    @assumption
    def one_is_honest(self) -> bool:
        honest = {n for n in Id if n not in self.faulty}
        return len(honest) > 0

    @action
    def lie(self, liar: Id, to: Id, m: Ping) -> None:
        require(m in all_values(Ping))
        require(liar in self.faulty)
        self.sent.add((liar, to, m))

    @invariant
    def only_liars_send(self) -> bool:
        return all(s in self.faulty for s, _, m in self.sent)

MODELS = [Model(name="m", protocol=Liars, sizes={Id: 2}, constants={"faulty": {1}})]
"""


@pytest.mark.parametrize("restarts", [True, False])
def test_the_faults_of_the_model_are_named(tmp_path, monkeypatch, restarts):
    monkeypatch.chdir(tmp_path)
    file = tmp_path / f"liars_{restarts}.py"
    file.write_text(LIARS.replace("#MORE", "" if restarts else "restart = None"), "utf-8")
    said = " ".join(CliRunner().invoke(main, ["prove", file.name, "--jobs=1"]).stdout.split())
    assert "In the model, messages may be lost, repeated, delayed and reordered; " in said
    assert ("nodes may crash" in said, "that no node restarts" in said) == (restarts, not restarts)
    assert (
        "a sender may lie, by the action `lie`, if `m in all_values(Ping)` and "
        f"`liar in self.faulty`. The proof assumes that `one_is_honest` in {file.name} is true"
    ) in said
