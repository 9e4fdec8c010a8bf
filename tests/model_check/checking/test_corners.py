"""Corners in which a verdict was wider than its check, or a command ended in a traceback."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

import pytest
from click.testing import CliRunner

from ballotproof import Model, check
from ballotproof.examples.lease import Client, Lease
from ballotproof.model_check.answers.verdict import Unknown
from ballotproof.model_check.checking import check as checking
from ballotproof.model_check.checking.languages import python_search
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.depth_first import depth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.random_walk import random_walks
from ballotproof.model_check.explore.search import Limits, SearchContext, StopReason

from ..graph import Graph

COUNTER = """
from ballotproof import *

class Counter(Protocol):
    n: int

    def init(self) -> None:
        self.n = 0

    @action
    def step(self) -> None:
        require(self.n < 2)
        self.n += 1

    @invariant
    def small(self) -> bool:
        return self.n < 3

MODELS = [Model(name="one", protocol=Counter, integers=(0, 3))]
"""
PROOF = "PROOFS = [Proof(name='p', protocol=Counter, of=Counter, instances=MODELS)]\n"


CLASSES = """
from ballotproof import *

class Node(Sort): ...

@record
class Ping:
    source: Node

@record
class Pong:
    source: Node

class Counter(Protocol):
    sent: Set[Ping | Pong]

    def init(self) -> None:
        self.sent = Set()

    @action
    def send(self, a: Node, b: Node) -> None:
        if a == b:
            self.sent.add(Ping(a))
        else:
            self.sent.add(Pong(a))

    @invariant
    def only_pings(self) -> bool:
        return all(m in self.sent.of(Ping) for m in self.sent)

MODELS = [Model(name="too small to show it", protocol=Counter, sizes={Node: 1})]
"""


@pytest.fixture
def run(tmp_path, monkeypatch):
    """Runs a command line, in which SPEC stands for a file with the text."""
    monkeypatch.chdir(tmp_path)
    file = tmp_path / f"{tmp_path.name}.py"

    def invoke(line, text=None):
        if text is not None:
            file.write_text(text)
        done = CliRunner().invoke(main, line.replace("SPEC", file.name).split())
        return done.exit_code, done.output

    return invoke


@pytest.mark.parametrize(
    "search", [breadth_first, depth_first, partial(random_walks, seed=0, walks=20, steps=2)]
)
@pytest.mark.parametrize("wrong", [0, 1])
def test_an_initial_state_that_a_step_leads_to_is_judged_as_initial(search, wrong):
    graph = Graph({0: [("a", 1)], 1: [("a", 0)]}, initial=(0, 1), bad_images={"r": {wrong}})
    found = search(graph, PropertyChecker(graph), SearchContext(keep_going=True))
    assert [(f.name, f.path.states()) for f in found.findings] == [("r", [wrong])]
    assert (found.initial, found.states) == (2, 2)


@pytest.mark.parametrize("search", [breadth_first, depth_first])
@pytest.mark.parametrize("shape", [{"initial": (0, 1)}, {"outside": {2}}])
def test_a_limit_of_depth_hides_nothing_within_it(search, shape):
    graph = Graph({0: [("a", 1)], 1: [("a", 2)]}, bad={"x": {2}}, **shape)
    assert [f.name for f in search(graph, PropertyChecker(graph), Limits(depth=2)).findings] == [
        "x"
    ]


@pytest.mark.parametrize("why", [StopReason.TIME, StopReason.INTERRUPTED])
def test_the_long_run_is_not_judged_on_some_of_the_states(why, tmp_path, monkeypatch):
    """After machine code the interpreter lists the states again, and may be stopped in that."""
    file = tmp_path / f"never_{why.name}.py"
    text = COUNTER.replace("@invariant", "@eventually").replace("< 3", "> 1")
    file.write_text(text.replace("integers=(0, 3)", "fairness=[weakly_fair('step')]"))

    def stopped(system, claims, _):
        return replace(breadth_first(system, claims, Limits(states=2)), stopped=why)

    monkeypatch.setattr(python_search, "search_natively", lambda *given, **_: breadth_first(*given))
    monkeypatch.setattr(python_search, "breadth_first", stopped)
    verdict = checking.check(find_models(str(file))[0].model, engine=Engine.NATIVE)
    assert isinstance(verdict, Unknown)
    assert (verdict.why, verdict.evidence.unjudged) == (why, ("small",))


def test_properties_may_come_from_a_generator():
    model = Model(name="m", protocol=Lease, sizes={Client: 2}, properties=iter(["one_holder"]))
    assert check(model).counterexample.steps == 4


def test_a_deadlock_in_the_initial_state_is_replayed(run):
    assert run("check SPEC --deadlock --itf t.json", COUNTER.replace("< 2", "< 0"))[0] == 11
    assert run("replay t.json")[0] == 11


@pytest.mark.parametrize("command", ["prove", "prove --bounded"])
def test_a_proof_without_initial_states_is_vacuous(run, command):
    text = COUNTER.replace("init(self) -> None:", "init(self, b: bool) -> None:\n        NEVER")
    assert run(f"{command} SPEC -j 1", text.replace("NEVER", "require(b != b)") + PROOF)[0] == 15


@pytest.mark.parametrize("command", ["prove", "prove --bounded --obligation init/defined"])
def test_a_mistake_in_init_is_the_authors(run, command):
    text = COUNTER.replace("self.n = 0", "self.n = 1 // (1 if b else 0)")
    text = text.replace("init(self)", "init(self, b: bool)")
    code, said = run(f"{command} SPEC -j 1", text + PROOF)
    assert (code, "1 // (1 if" in said) == (65, True)


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("check SPEC --config A.cfg", "--config is for TLA+"),
        ("check SPEC --replay-module A.tla", "--replay-module is for TLA+"),
        ("check A.tla --size A=1", "--size is for specifications in Python"),
    ],
)
def test_an_option_without_effect_is_refused(run, line, said):
    code, output = run(line, COUNTER)
    assert (code, said in output) == (64, True)


def test_coverage_is_shown_of_each_of_several_models(run):
    more = "MODELS += [Model(name='two', protocol=Counter)]\n"
    assert run("check SPEC --coverage", COUNTER + more)[1].count("each line was reached") == 2


def test_nothing_is_kept_outside_the_folder_that_is_named(run, tmp_path, monkeypatch):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "home" / "kept"))
    assert run("mutate SPEC -j 1 --limit 1", COUNTER + PROOF)[0] == 0
    assert [x.name for x in (tmp_path / "home").iterdir()] == ["kept"]


@pytest.mark.parametrize(("other", "code"), [("Pong(a)", 14), ("Ping(b)", 0)])
def test_a_record_is_not_among_those_of_another_class(run, other, code):
    text = CLASSES.replace("Pong(a)", other) + PROOF
    assert run("prove SPEC -j 1 --no-cache --resources 20000", text)[0] == code
