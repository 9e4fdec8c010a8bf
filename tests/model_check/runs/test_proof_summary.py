"""A whole proof ends with its theorem, its assumptions and its file; no other answer does."""

import pytest
from click.testing import CliRunner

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
        result = CliRunner().invoke(main, ["prove", name, "--jobs", "1", *flags])
        return " ".join(result.stdout.split())

    monkeypatch.chdir(tmp_path)
    return run


def test_the_sentences_name_only_what_is_proved(prove):
    said = prove("summed.py", "!= -1")
    assert said.partition("It is proved that ")[2].startswith(
        "the property positive holds in every run of Counter, for every size. The proof assumes "
        "that `rises` is true. To cite it, keep summed.py and the files that it imports."
    )
    assert "proof obligation" not in said
    assert "proof obligations proved" in prove("detailed.py", "!= -1", "--details")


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
