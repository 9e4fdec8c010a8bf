"""A proof with ``triggers="reads"`` replays its record, and no record proves an unsafe twin."""

import json
import random
import re

import pytest

from ballotproof.model_check.induction.certificates import produce
from ballotproof.model_check.induction.records.proof_instances import GuidedSearch
from ballotproof.model_check.induction.records.trigger_records import TriggerRecorder
from ballotproof.model_check.induction.solving import prover as by_triggers
from ballotproof.spec.lang.execute import Execution

from ....agree.two_engines import loaded
from ....docs.command import run_here
from ..argument.drafts import read_answer
from .forgery import mutate_queries

COPIES = """
from ballotproof import *


class Site(Sort): ...


@record
class Note:
    number: int


class Copies(Protocol):
    written: Set[Note]
    held: Map[Site, Set[Note]]
    shown: Set[Note]

    def init(self) -> None:
        self.written = Set()
        self.held = Map({s: Set() for s in Site})
        self.shown = Set()

    @action
    def write(self, s: Site) -> None:
        self.written.add(Note(0))
        self.held[s].add(Note(0))

    @action
    def copy(self, s: Site, other: Site, m: Note) -> None:
        require(m in self.held[other])
        self.written.add(Note(m.number + 1))
        self.held[s].add(Note(m.number + 1))

    @action
    def show(self, s: Site, m: Note) -> None:
        require(m in self.held[s])
        self.shown.add(m)

    @invariant
    def goal(self) -> bool:
        return all(n in self.written for n in self.shown)

    @constraint
    def few(self) -> bool:
        return len(self.written) <= 2


class Lemmas(Copies):
    @invariant
    def backed(self) -> bool:
        return all(all(n in self.written for n in self.held[s]) for s in Site)


MODEL = Model(name="small", protocol=Lemmas, sizes={Site: 2})
PROOFS = [
    Proof(
        name="p", protocol=Lemmas, of=Copies, instances=[MODEL], triggers="reads",
        lemmas={"goal": ("backed",)},
    )
]
"""
UNSAFE = COPIES.replace("self.shown.add(m)", "self.shown.add(m if m.number != 77 else Note(-1))")
"""No run of the small model finds this bug, so only the solver stands in its way."""


def prove(folder, *options, text=COPIES):
    (folder / "copies.py").write_text(text, "utf-8")
    return run_here(["prove", "copies.py", "--jobs=1", "--no-cache", *options], folder)


def list_queries(data):
    return data["proofs"]["Lemmas/p"]["by_triggers"]


@pytest.fixture(scope="module")
def lock(tmp_path_factory):
    code, said = prove(folder := tmp_path_factory.mktemp("lock"), "--lock")
    assert code == 0, said
    assert re.search(r"wrote copies.lock: the instances of \d+ subgoals\n", said)
    return (folder / "copies.lock").read_text("utf-8")


@pytest.fixture
def folder(tmp_path, lock):
    (tmp_path / "copies.lock").write_text(lock, "utf-8")
    return tmp_path


def count_calls(monkeypatch, owner, name):
    calls, plain = [], getattr(owner, name)
    monkeypatch.setattr(owner, name, lambda *x, **named: calls.append(x) or plain(*x, **named))
    return calls


def test_it_replays_with_any_seed_and_gives_the_certificate(folder, monkeypatch):
    matched = count_calls(monkeypatch, by_triggers, "solve_with_z3")
    asked = count_calls(monkeypatch, produce._RefutationProducer, "solver_configurations_to_try")
    code, said = prove(folder, "--seeds=5", "--certify=out", "--json")
    assert (code, read_answer(said)[0]["certificate"]["verified"], matched) == (0, True, [])
    replayed = len(asked)
    assert prove(folder, "--no-lock", "--certify=out")[0] == 0
    assert matched
    assert len(asked) - replayed >= replayed + 3


def test_the_instances_come_from_the_proof_by_triggers(tmp_path, monkeypatch, lock):
    """The search by models adds none, even for the nested quantifier of `backed`."""
    monkeypatch.setattr(GuidedSearch, "_add_best", lambda *_: False)
    assert prove(tmp_path, "--lock")[0] == 0
    assert (tmp_path / "copies.lock").read_text("utf-8") == lock
    steps = list_queries(json.loads(lock))["show/goal held"][""]["steps"]
    assert any(x.startswith("instance #") for x in steps)


def test_only_a_stale_obligation_goes_to_the_triggers(folder, lock, monkeypatch):
    data = json.loads(lock)
    list_queries(data)["show/goal held"][""]["steps"] = []
    (folder / "copies.lock").write_text(json.dumps(data), "utf-8")
    with monkeypatch.context() as patch:
        tried = count_calls(patch, by_triggers.Prover, "try_strategy")
        code, said = prove(folder, "--certify=out")
    assert (code, "copies.lock is out of date" in said, "certified: " in said) == (0, True, True)
    recorded = {x.split()[0] for x in list_queries(data)}  # the other obligations have no query
    assert {x[1].name for x in tried} & recorded == {"show/goal"}
    assert prove(folder, "--lock")[0] == 0
    assert (folder / "copies.lock").read_text("utf-8") == lock


def test_a_query_without_instances_is_left_to_the_triggers(tmp_path, monkeypatch):
    monkeypatch.setattr(TriggerRecorder, "_find_part", lambda *_: None)
    assert "of which it has only the lemmas" in prove(tmp_path, "--lock")[1]
    code, said = prove(tmp_path)
    assert (code, "out of date" in said) == (0, False)


def test_the_unsafe_twin_fails_after_77_copies():
    with loaded(UNSAFE.replace("Site: 2", "Site: 1") + "MODELS = [MODEL]") as (model,):
        execution = Execution(model)
        (state,) = execution.initial()
        for action in ("write", *["copy"] * 77):
            state = next(x.state for x in execution.steps_of(action, state) if x.state != state)
        assert execution.holds("goal", state)
        assert not all(execution.holds("goal", x.state) for x in execution.steps_of("show", state))


@pytest.mark.critical
@pytest.mark.parametrize("seed", [None, "circle", *range(6)])
def test_an_unsafe_twin_is_not_proved_from_the_record_or_a_mutant_of_it(folder, lock, seed):
    """The circle assumes the goal after the step, which would prove it without any instance."""
    data = json.loads(lock)
    if seed == "circle":
        list_queries(data)["show/goal held"][""]["lemmas"] += ["goal'", "backed'"]
    elif seed is not None:
        mutate_queries(list_queries(data), ("backed", "goal"), random.Random(seed))
    (folder / "copies.lock").write_text(json.dumps(data), "utf-8")
    code, said = prove(folder, text=UNSAFE)
    assert (code, "show/goal" in said) == (14, True)
    assert prove(folder)[0] == 0
