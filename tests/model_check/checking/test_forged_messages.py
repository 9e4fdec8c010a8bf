"""The Byzantine reduction gives the verdicts of the full search, or is not applied."""

import random
from collections import Counter
from dataclasses import replace

import pytest

from ballotproof.model_check.answers.verdict import violations_of
from ballotproof.model_check.backends.circuit import monotonicity
from ballotproof.model_check.checking import forged_messages
from ballotproof.model_check.checking.check import RuntimeErrorWithTrace, SearchOrder, check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.explore.cpu_limit import CpuLimit
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.runs.budgets import OF_SPECIFICATION
from ballotproof.model_check.runs.variant_checks.long_searches import LongSearchNotice
from ballotproof.spec.lang import BagNetwork, Holds
from ballotproof.spec.lang.errors import SpecError

from ...agree.two_engines import loaded

TEXT = """
from __future__ import annotations
from ballotproof import *
class Node(Sort): ...
@record
class Vote:
    sender: Node
    yes: bool
class Abstract(Protocol):
    flag: bool
    def init(self) -> None:
        self.flag = False
    @action
    def lift(self) -> None:
        self.flag = True
class Poll(Protocol):
    liar: Node
    sent: Set[Vote]
    level: int
    def init(self, liar: Node) -> None:
        self.liar = liar
        self.sent = Set()
        self.level = 0
    def count(self, yes: bool) -> int:
        return sum(1 for m in self.sent if m.yes == yes)
    @action
    def forge(self, m: Vote) -> None:
        require(m in all_values(Vote))
        require(m.sender == self.liar and {forgeable})
        self.sent.add(m)
    @action
    def vote(self, n: Node, yes: bool) -> None:
        require(n != self.liar and not any(m.sender == n for m in self.sent))
        self.sent.add(Vote(n, yes))
    @action
    def advance(self, yes: bool) -> None:
        require(self.level < 2 and ({guard}))
        {effect}
    @invariant
    def safe(self) -> bool:
        return {safe}
    {extra}
MODELS = [Model(name="m", protocol=Poll, sizes={{Node: 2}})]
"""

DEFAULTS = {
    "forgeable": "True",
    "guard": "self.count(yes) >= 2",
    "effect": "self.level += 1",
    "safe": "self.level < 3",
    "extra": "",
}
TESTS = [
    "self.count(True) >= 2", "self.count(False) == 1", "self.count(True) > self.count(False)",
    "Vote(self.liar, True) in self.sent", "any(m.sender != self.liar for m in self.sent)",
    "self.level == 1", "self.level < 2", "len(self.sent) > 2", "all(m.yes for m in self.sent)",
    "2 // len(self.sent) >= 0", "2 // (3 - len(self.sent)) >= 0",
]  # fmt: skip
EFFECTS = [
    "self.level = self.count(yes)",
    "self.level = 2 if ({}) else 1",
    "self.sent.discard(Vote(self.liar, yes)); self.level += 1",
    "self.sent.add(Vote(self.liar, yes)); self.level += 1",
]
EXTRAS = [
    "@constraint\n    def extra(self) -> bool: return {}",
    "@reachable\n    def extra(self) -> bool: return {}",
    "@step_invariant\n    def extra(self, after: Poll) -> bool:"
    " return after.level == self.level or ({})",
    "@step_invariant\n    def extra(self, after: Poll) -> bool:"
    " return len(after.sent) == len(self.sent) or ({})",
    "@refines(Abstract)\n    def extra(self) -> Abstract: return Abstract(flag={})",
]


def poll(**parts):
    return loaded(TEXT.format(**DEFAULTS | parts))


def is_reduced(verdict):
    return "sent at the start" in verdict.evidence.search


def random_parts(chance):
    def condition():
        parts = [
            chance.choice(["", "not "]) + x for x in chance.sample(TESTS, chance.randint(1, 2))
        ]
        return chance.choice([" and ", " or "]).join(parts)

    parts = {
        "forgeable": chance.choice(["m not in self.sent", "m.yes", f"({condition()})"]),
        "guard": condition(),
        "effect": chance.choice(EFFECTS).format(condition()),
        "safe": condition(),
        "extra": chance.choice(EXTRAS).format(condition()),
    }
    changed = chance.sample([*parts, "extra"], chance.randint(1, 2))
    return {"safe": "self.level < 2"} | {name: parts[name] for name in changed}


def compare_with_full_search(seed):
    """Return whether the reduction was applied to a random protocol; None after an error."""

    def run(model):
        try:
            verdict = check(model, engine=Engine.INTERPRET, keep_going=True)
        except RuntimeErrorWithTrace:
            return None, None
        return {v.name for v in violations_of(verdict)}, is_reduced(verdict)

    with poll(**random_parts(random.Random(seed))) as (written,):
        model = replace(written, deadlock=True, symmetry=bool(seed % 2))
        violated, reduced = run(model)
        if reduced is not False:
            assert violated == run(replace(model, forging=[]))[0], f"seed {seed}"
    return reduced


def test_random_protocols_have_the_violations_of_the_full_search():
    counts = Counter(map(compare_with_full_search, range(80)))
    assert counts == {True: 28, False: 31, None: 21}


def test_the_verdict_names_the_reduction():
    with poll() as (model,):
        reduced, full = check(model).evidence, check(replace(model, forging=[])).evidence
    assert (reduced.states, full.states) == (14, 40)
    assert reduced.search == "breadth first, 2 forged messages sent at the start"
    assert not reduced.warnings


@pytest.mark.parametrize(
    "options", [{}, {"engine": Engine.NATIVE}, {"order": SearchOrder.DEPTH_FIRST}], ids=str
)
def test_a_counterexample_forges_only_what_it_needs(options):
    with poll(safe="self.level < 1") as (model,):
        verdict = check(model, **options)
    assert is_reduced(verdict)
    steps = verdict.violations[0].counterexample.behaviour.steps
    assert [step.action for step in steps] == ["vote", "forge", "advance"]


def test_the_path_to_an_error_forges_only_what_it_needs():
    with poll(safe="1 // (1 - self.level) > 0") as (model,):
        with pytest.raises(RuntimeErrorWithTrace) as raised:
            check(model)
        assert [x.action for x in raised.value.behaviour.steps] == ["vote", "forge", "advance"]


@pytest.mark.parametrize(
    ("parts", "reason"),
    [
        ({"guard": "self.count(yes) == 1"}, "advance (line"),
        ({"safe": "self.level < 2 or len(self.sent) > 2"}, "safe (line"),
        ({"forgeable": "len(self.sent) < 1"}, "cannot send them in every state"),
        ({"extra": EXTRAS[0].format("len(self.sent) < 3")}, "depends on them"),
        ({"extra": "@eventually\n    def live(self) -> bool: return True"}, "liveness"),
    ],
)
def test_the_report_says_why_the_full_search_runs(parts, reason):
    with poll(**parts) as (model,):
        verdict = check(model)
    assert not is_reduced(verdict)
    assert reason in verdict.evidence.remarks.notes[0]


def test_only_a_set_network_is_reduced():
    text = TEXT.format(**DEFAULTS).replace("Set", "Network").replace("sent.add", "sent.send")
    with loaded(text) as (model,):
        assert is_reduced(check(model))
        assert not is_reduced(check(replace(model, network=BagNetwork(2))))


def test_expected_counts_are_of_the_full_search_unless_the_actions_are_named():
    with poll() as (written,):
        model = replace(written, expect=Holds(states=40))
        assert check(model).evidence.states == 40
        assert check(replace(model, forging=["forge"])).evidence.states == 14


@pytest.mark.parametrize("forging", ["forge", True, ["forged"]])
def test_forging_must_list_actions(forging):
    with poll() as (model,), pytest.raises(SpecError, match="forging"):
        check(replace(model, forging=forging))


def test_a_budget_ends_the_proof_of_monotonicity(monkeypatch):
    """The full search then takes its place. `--max-states` alone is no such budget."""
    monkeypatch.setattr(forged_messages, "WORK_PER_STATE", 0)
    with poll() as (model,):
        limited = check(model, limits=Limits(states=100), work_limit=0)
        assert is_reduced(check(model, limits=Limits(states=100)))
    assert (is_reduced(limited), limited.evidence.states) == (False, 40)
    assert "takes too long for its budget" in limited.evidence.remarks.notes[0]


def test_a_limit_on_cpu_time_ends_the_proof_of_monotonicity(monkeypatch):
    """After a sampled violation, a written model has such a limit."""
    monkeypatch.setattr(forged_messages, "WORK_PER_REPORT", 1)
    seen = []
    with poll() as (model,):
        verdict = check(model, report=CpuLimit(0, seen.append))
    assert (verdict.why, verdict.evidence.states) == (StopReason.TIME, 0)
    assert [x.waiting for x in seen] == ["proving monotonicity"]


@pytest.mark.parametrize(("weight", "notices"), [(1, 0), (10**8, 1)])
def test_only_a_long_proof_of_monotonicity_is_called_too_large(weight, notices, monkeypatch):
    monkeypatch.setattr(forged_messages, "WORK_PER_REPORT", 1)
    monkeypatch.setattr(monotonicity, "WORK_PER_PROPAGATION", weight)
    seen = []
    with poll() as (model,):
        assert is_reduced(
            check(model, report=LongSearchNotice(model, seen.append, OF_SPECIFICATION))
        )
    assert any(x.waiting for x in seen)
    assert sum("too large to finish" in x.notice for x in seen) == notices
