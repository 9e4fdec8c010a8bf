"""A small world fits the protocol, and its counterexample is one in plain Python."""

import re
import shutil
from pathlib import Path

import pytest

from ballotproof.model_check.induction.argument import prover
from ballotproof.model_check.induction.argument.fitting import FittedWorlds
from ballotproof.model_check.induction.argument.search import ProofSearch
from ballotproof.model_check.induction.argument.small_world import SmallWorld

from ....docs.command import run_here
from .drafts import RELAY, define, list_failures, prove, read_answer

DRAFTS = Path(__file__).resolve().parents[3] / "data/draft_lemmas"


def prove_draft(folder, name, *options, edit=("", "")):
    shutil.copytree(DRAFTS, folder, dirs_exist_ok=True)
    text = (file := folder / name).read_text("utf-8")
    assert edit[0] in text
    file.write_text(text.replace(*edit), "utf-8")
    return run_here(["prove", name, "--jobs=1", *options], folder)


def advice_of(said, name):
    return next(x["advice"] for x in read_answer(said)[1][name]["handlers"] if x["advice"])


@pytest.mark.parametrize(
    ("name", "edit"),
    [
        ("singleton.py", ("", "")),
        ("from_four.py", ("", "")),
        ("from_four.py", ("= 4", "= 1000")),
    ],
)
def test_a_world_takes_its_sizes_and_integers_from_the_model(tmp_path, name, edit):
    _, said = prove_draft(tmp_path, name, "--json", edit=edit)
    assert list_failures(read_answer(said)[1]["sent_once"]) == {"request(Put)": "not inductive"}


def test_a_world_without_a_state_suggests_no_lemmas(tmp_path, monkeypatch):
    monkeypatch.setattr(FittedWorlds, "_model", None)
    monkeypatch.setattr(ProofSearch, "try_instances", lambda *_, **__: False)
    _, said = prove_draft(tmp_path, "from_four.py", "--json", "--obligation=sent_once")
    advice = advice_of(said, "sent_once")
    assert (advice["obstacle"], advice["line"]) == ("no small state", "")


def test_a_model_that_python_contradicts_is_not_shown(tmp_path, monkeypatch):
    """The witness lies beyond the integers of a small world, so there the lemma is false."""
    monkeypatch.setattr(ProofSearch, "try_instances", lambda *_, **__: False)
    monkeypatch.setattr(ProofSearch, "_attempt", lambda *_: False)
    beyond = "any(k > m.stamp.number + 9 for k in range(m.stamp.number + 12))"
    lemma = define("beyond", f"all({beyond} for m in self.notes)", "follows_from=[]")
    _, said = prove(tmp_path, lemma, "--json", "--no-cache", "--obligation=beyond")
    assert advice_of(said, "beyond")["obstacle"] == "spurious counterexample"
    monkeypatch.setattr(prover, "is_true_counterexample", lambda *_: True)
    _, said = prove(tmp_path, lemma, "--json", "--no-cache", "--obligation=beyond")
    assert list_failures(read_answer(said)[1]["beyond"]) == {"any state": "not inductive"}


def test_a_state_that_breaks_another_lemma_is_not_shown(tmp_path, monkeypatch):
    solve = SmallWorld.solve

    def forget_lemmas(world, resources):
        world._lemmas.clear()
        return solve(world, resources)

    monkeypatch.setattr(SmallWorld, "solve", forget_lemmas)
    monkeypatch.setattr(ProofSearch, "try_instances", lambda *_, **__: False)
    monkeypatch.setattr(ProofSearch, "_attempt", lambda *_: False)
    _, said = prove(
        tmp_path, define("plain", "True"), "--json", "--no-cache", "--obligation=copy/goal"
    )
    assert advice_of(said, "goal")["obstacle"] == "spurious counterexample"


WEIGHTS = RELAY.replace(
    "    notes: Set[Note]", "    notes: Set[Note]\n    load: Map[Site, int]"
).replace("self.notes = Set()", "self.notes = Set()\n        self.load = fill(Site, 1)")


@pytest.mark.parametrize(
    ("bound", "answer"), [("2 * len(Site)", "undecided"), ("1", "not inductive")]
)
def test_a_sum_is_exact_in_a_small_world_and_named_as_the_obstacle(tmp_path, bound, answer):
    lemmas = define("light", "all(self.load[s] <= 1 for s in Site)")
    total = f"sum(self.load[s] for s in Site) <= {bound}"
    lemmas += define("total", total, "follows_from=[light]")
    _, said = prove(tmp_path, lemmas, "--json", "--obligation=total", protocol=WEIGHTS)
    assert list_failures(read_answer(said)[1]["total"]) == {"any state": answer}
    assert answer != "undecided" or "a sum" in advice_of(said, "total")["reason"]


def test_a_lemma_about_a_sort_applies_although_the_step_names_no_element(tmp_path, monkeypatch):
    monkeypatch.setattr(ProofSearch, "_attempt", lambda *_: False)
    protocol = WEIGHTS.replace(
        "class Name(Sort): ...", "class Name(Sort): ...\nclass Meta(Sort): ..."
    )
    protocol = protocol.replace("Map[Site, int]", "Map[Meta, int]").replace(
        "fill(Site", "fill(Meta"
    )
    protocol = protocol.replace("Name: 1", "Name: 1, Meta: 1")
    between = "all(m.stamp.number >= -self.load[k] >= -1 for m in self.notes for k in Meta)"
    lemmas = define("between", between)
    lemmas += define("high", "all(m.stamp.number >= -1 for m in self.notes)", "follows_from=[]")
    lemmas += define("one", "all(self.load[k] == 1 for k in Meta)")
    code, said = prove(tmp_path, lemmas, "--no-cache", "--certify=out", protocol=protocol)
    assert code == 0, said


@pytest.mark.critical
def test_majorities_hold_for_every_use_of_their_sort_and_only_if_declared(tmp_path):
    code, said = prove_draft(tmp_path, "poll_lemmas.py", "--certify=out")
    assert (code, "assumes that Quorum means a majority" in said) == (0, True), said
    without = "    assumed_quorums = Majorities(Quorum)\n", ""
    _, said = prove_draft(tmp_path, "poll_lemmas.py", "--json", edit=without)
    assert read_answer(said)[1]["outputs_are_chosen"]["answer"] == "not inductive"


@pytest.mark.critical
def test_a_majority_is_not_everybody(tmp_path):
    everybody = (
        "any(self.is_chosen(x, q) for q in Quorum)",
        "all(self.is_chosen(x, q) for q in Quorum)",
    )
    _, said = prove_draft(tmp_path, "poll_lemmas.py", "--json", edit=everybody)
    assert list_failures(read_answer(said)[1]["outputs_are_chosen"]) == {
        "receive(Pick)": "not inductive"
    }


PEERS = """
from ballotproof import Cluster, Model, Node, Sort, invariant, lemma, record


class Id(Sort): ...


@record
class Ping:
    n: int


class Peer(Node[Id, Ping, int]):
    seen: dict[Id, int] = {{}}

    def on_request(self, request: Ping) -> None:
        self.broadcast(Ping(1))

    def on_message(self, sender: Id, message: Ping) -> None:
        if {guard}:
            self.seen[sender] = message.n
        {statement}


class Peers(Cluster[Peer]):
    def requests(self, node: Id) -> frozenset[Ping]:
        return frozenset({{Ping(1)}})

    @invariant
    def goal(self) -> bool:
        return {goal}


class Lemmas(Peers):
    @lemma
    def all_ones(self) -> bool:
        return all(m.n == 1 for _, _, m in self.sent)

    @lemma
    def kept(self) -> bool:
        return all(v == 1 for n in Id for v in self.nodes[n].seen.values())


MODELS = [Model(name="three", protocol=Peers, sizes={{Id: 3}})]
"""


def prove_peers(
    folder,
    statement,
    *options,
    guard="not self.seen",
    goal="all(x >= 0 for _, x in self.outputs)",
):
    text = PEERS.format(statement=statement, guard=guard, goal=goal)
    (folder / "peers.py").write_text(text, "utf-8")
    return run_here(["prove", "peers.py", "--jobs=1", *options], folder)


@pytest.mark.parametrize(
    ("statement", "name", "obstacle"),
    [
        ("self.send(next(k for k in self.seen), Ping(1))", "defined", "translation"),
        (
            "for k in self.seen:\n            self.send(k, Ping(1))\n            break",
            "all_ones",
            "loop",
        ),
    ],
)
def test_what_only_the_formulas_allow_is_no_counterexample(tmp_path, statement, name, obstacle):
    code, said = prove_peers(tmp_path, statement, "--json")
    row, advice = read_answer(said)[1][name], advice_of(said, name)
    assert (code, row["answer"], advice["obstacle"]) == (14, "undecided", obstacle)
    assert advice["allowed"]
    assert not any(x["counterexample"] for x in row["handlers"])


def test_an_error_that_python_raises_is_a_counterexample(tmp_path):
    statement = "self.output(min(v for k, v in self.seen.items() if k == sender or len(Id) > 2))"
    _, said = prove_peers(tmp_path, statement, "--json")
    assert list_failures(read_answer(said)[1]["defined"]) == {"receive": "not inductive"}


def test_a_majority_that_only_the_goal_names_has_a_member(tmp_path):
    seen = "self.nodes[n].seen"
    goal = f"all(2 * len({seen}) <= len(Id) or min({seen}.values()) == 1 for n in Id)"
    code, said = prove_peers(tmp_path, "pass", "--certify=out", guard="True", goal=goal)
    assert code == 0, said


def test_a_row_is_undecided_if_its_steps_are_and_the_advice_for_a_count_helps(tmp_path):
    least = "min(sorted({}, reverse=True)[: len(Id) // 2 + 1])"
    statement = f"if 2 * len(self.seen) > len(Id): self.output({least})"
    _, said = prove_peers(tmp_path, statement.format("self.seen.values()"), "--details")
    assert re.search(r"goal +undecided +not implied by the lemmas, receive\(Ping\)\n", said), said
    assert "it depends on a count that is used as a number" in said
    code, said = prove_peers(tmp_path, statement.format("(self.seen.get(n, 0) for n in Id)"))
    assert code == 0, said
