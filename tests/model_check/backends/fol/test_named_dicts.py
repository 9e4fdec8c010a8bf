"""A dict that a handler computes gets a name, which means that dict in every layer."""

import pytest

from ballotproof.model_check.backends.fol import named_dicts
from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.backends.fol.named_dicts import NamedDicts

from ....docs.command import run_here
from ...induction.argument.drafts import list_failures, read_answer

MERGE = """
from dataclasses import dataclass

from ballotproof import *
from ballotproof import Cluster, Node


class Id(Sort): ...


@record
class Put:
    slot: int


@dataclass(frozen=True)
class Report:
    entries: dict[int, int]


class Merger(Node[Id, Report]):
    best: dict[int, int] = {}

    def on_request(self, request: Put) -> None:
        self.broadcast(Report({request.slot: request.slot + 1, 0: 1}))

    def on_message(self, sender: Id, message: Report) -> None:
        for slot, value in message.entries.items():
            if slot not in self.best or value > self.best[slot]:
                self.best[slot] = value
        self.best = {k: x for k, x in self.best.items() if x < 3 or k == max(self.best)}


class Merging(Cluster[Merger]):
    def requests(self, node: Id) -> frozenset[Put]:
        return frozenset({Put(1), Put(2), Put(3)})

    @invariant
    def above(self) -> bool:
        return all(x > k for n in Id for k, x in self.nodes[n].best.items())


class Lemmas(Merging):
    @lemma
    def sent_above(self) -> bool:
        return all(x > k for _, _, m in self.sent for k, x in m.entries.items())


MODELS = [Model(name="one", protocol=Merging, sizes={Id: 1})]
"""


@pytest.fixture
def named(monkeypatch):
    """The symbols that have been made. Even a small dict gets them."""
    made, abbreviate = [], NamedDicts._abbreviate
    monkeypatch.setattr(named_dicts, "LARGE_GUARDS", 2)
    monkeypatch.setattr(
        NamedDicts, "_abbreviate", lambda *x: made.append(abbreviate(*x)) or made[-1]
    )
    return made


def prove(folder, text, *options):
    (folder / "merge.py").write_text(text, "utf-8")
    return run_here(["prove", "merge.py::Lemmas", "--jobs=1", "--no-cache", *options], folder)


def test_a_proof_with_names_is_compared_with_python_and_certified(tmp_path, named):
    code, said = prove(tmp_path, MERGE, "--certify=out", "--details")
    assert (code, bool(named)) == (0, True), said
    assert "could not be evaluated" not in said


@pytest.mark.critical
@pytest.mark.parametrize(
    "edit", [("[slot] = value", "[slot] = value - 1"), ("{k: x for", "{k: k for")]
)
def test_an_unsafe_twin_has_a_counterexample(tmp_path, named, edit):
    _, said = prove(tmp_path, MERGE.replace(*edit), "--json")
    assert list_failures(read_answer(said)[1]["above"])["receive(Report)"] == "not inductive"
    assert named


@pytest.mark.critical
def test_the_comparison_with_python_notices_a_wrong_meaning(tmp_path, named, monkeypatch):
    abbreviate = NamedDicts._abbreviate

    def add_one(names, term, *rest):
        name = abbreviate(names, term, *rest)
        variables, meaning = names.meanings[name.function]
        if term.sort == t.INT:
            names.meanings[name.function] = variables, t.add(meaning, t.int_literal(1))
        return name

    monkeypatch.setattr(NamedDicts, "_abbreviate", add_one)
    code, said = prove(tmp_path, MERGE)
    assert (code not in (0, 14), "in plain Python" in " ".join(said.split())) == (True, True), said
