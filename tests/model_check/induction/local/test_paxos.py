"""Safe variants of Paxos obey its rules. An unsafe one does not, for the solver alone too."""

import re

import pytest

from ballotproof.model_check.induction.local.attempts import Attempts
from ballotproof.model_check.runs.proving.local_report import describe_failure
from ballotproof.model_check.runs.proving.refutation import Refuter
from ballotproof.model_check.runs.stages import local_proof

from ....affected import ROOT
from ....docs.command import run_here
from .attempts import attempt

UNSAFE = {
    "spec/broken/node_paxos_own_value": "proposals_are_safe",
    "spec/broken/node_paxos_ignored_promise": "votes_keep_promises",
    "spec/broken/node_paxos_forgotten_vote": "vote_is_remembered",
    "spec/broken/node_multi_paxos_first_report": "proposals_are_safe",
    "spec/broken/node_multi_paxos_no_op_over_reported": "proposals_are_safe",
    "spec/broken/node_multi_paxos_ballot_reuse": "round_is_used",
    "tests/data/deep_bugs/paxos_accept_keeps_promise": "vote_is_promised",
    "tests/data/deep_bugs/paxos_small_phase_2": "sound quorums",
    "tests/data/base_bugs/accept_no_promise_bug": "votes_are_promised",
}


@pytest.mark.critical
@pytest.mark.parametrize("name", UNSAFE)
def test_the_solver_alone_refuses_a_known_bug(name):
    """Other tests show a failing run of each."""
    is_proved, proof = attempt(ROOT / f"{name}.py", samples=False)
    assert (is_proved, proof.result.failure.list_chain()[0].goal) == (False, UNSAFE[name])


def test_a_lost_fact_is_the_cause_of_a_property_that_it_implied(tmp_path):
    file = tmp_path / "early.py"
    file.write_text(
        "from ballotproof.spec.nodes.paxos import *\n"
        "class Early(Paxos):\n"
        "    def propose(self, value: Value) -> None:\n"
        "        super().propose(value)\n"
        "        self.output(value)\n",
        "utf-8",
    )
    chain = attempt(file, samples=False)[1].result.failure.list_chain()
    assert [x.goal for x in chain] == ["outputs_are_chosen", "agreement"]
    assert run_here(["check", file.name], tmp_path)[0] == 12


@pytest.mark.parametrize("name", ["paxos", "multi_paxos"])
def test_a_base_keeps_all_its_facts(name):
    is_proved, proof = attempt(ROOT / "spec" / "nodes" / f"{name}.py")
    assert is_proved, describe_failure(proof).failure
    assert proof.result.lost == {}


COLLECTS = """
class Mine(Paxos):
    promises: dict[Id, Promise] = {}

    def on_request(self, request: Propose) -> None:
        self.promises = {}
        super().on_request(request)

    def on_promise(self, sender: Id, m: Promise) -> None:
        if self.wanted is None or m.ballot != self.ballot:
            return
        self.promises[sender] = m
        if self.is_phase_1_quorum(frozenset(self.promises)):
            votes = [x.accepted for x in self.promises.values() if x.accepted is not None]
            self.propose(max(votes, key=lambda x: x.ballot).value if votes else self.wanted)
"""
VOTES_AT_ONCE = """
class Mine(Paxos):
    def propose(self, value: Value) -> None:
        super().propose(value)
        if self.promised is None or self.ballot >= self.promised:
            self.promised, self.accepted = self.ballot, Accept(self.ballot, value)
            self.on_accepted(self.me, Accepted(self.ballot))
"""
IDIOMS = {
    "best of a list": (COLLECTS, "max(", "min("),
    "own vote": (VOTES_AT_ONCE, "self.ballot >= self.promised", "self.round > 0"),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", IDIOMS)
def test_an_idiom_is_proved_and_its_unsafe_twin_is_not(name, tmp_path):
    text, old, new = IDIOMS[name]
    for stem, source in (("safe", text), ("twin", text.replace(old, new))):
        head = "from ballotproof.spec.nodes.paxos import *"
        (tmp_path / f"{stem}_{name[:3]}.py").write_text(head + source, "utf-8")
    is_proved, proof = attempt(tmp_path / f"safe_{name[:3]}.py")
    assert is_proved, describe_failure(proof).failure
    is_proved, proof = attempt(tmp_path / f"twin_{name[:3]}.py", samples=False)
    assert not is_proved
    del proof.sampler.find_violations
    assert proof.sampler.find_violations([], 200).keys() == {proof.result.failure.goal}


BY_BALLOT = """
class Mine(Paxos):
    def is_phase_1_quorum(self, nodes: frozenset[Id]) -> bool:
        return len(nodes) > 0 if self.round <= 1 else super().is_phase_1_quorum(nodes)

    def is_phase_2_quorum(self, nodes: frozenset[Id]) -> bool:
        return all(n in nodes for n in Id) if self.round == 1 else super().is_phase_2_quorum(nodes)
"""
BY_PROPOSER = """
class Mine(Paxos):
    def is_phase_1_quorum(self, nodes: frozenset[Id]) -> bool:
        return all(n in nodes for n in Id)

    def is_phase_2_quorum(self, nodes: frozenset[Id]) -> bool:
        return self.me in nodes
"""
UNSTORED_VOTE = """
class Mine(Paxos):
    def on_accept(self, sender: Id, m: Accept) -> None:
        if self.promised is None or m.ballot >= self.promised:
            if self.accepted is None or m.ballot > self.accepted.ballot:
                self.accepted = m
            self.send(sender, Accepted(m.ballot))
"""
CHANGES = {
    "ballot": (BY_BALLOT, "self.round <= 1", "self.round <= 2", "sound quorums"),
    "proposer": (BY_PROPOSER, "all(n in nodes for n in Id)", "self.me in nodes", "sound quorums"),
    "vote": (
        UNSTORED_VOTE,
        "m.ballot >= self.promised",
        "m.ballot.round > 0",
        "votes_keep_promises",
    ),
}


@pytest.mark.critical
@pytest.mark.parametrize("name", CHANGES)
def test_quorums_may_depend_on_the_ballot_and_a_reply_is_a_vote(name, tmp_path):
    text, old, new, rule = CHANGES[name]
    safe, twin = (tmp_path / f"{x}_{name}.py" for x in ("safe", "twin"))
    for file, source in ((safe, text), (twin, text.replace(old, new))):
        file.write_text(f"from ballotproof.spec.nodes.paxos import *\n{source}", "utf-8")
    is_proved, proof = attempt(safe)
    assert is_proved, describe_failure(proof).failure
    is_proved, proof = attempt(twin, samples=False)
    assert (is_proved, proof.result.failure.goal) == (False, rule)
    del proof.sampler.find_violations
    proof.violations = proof.sampler.find_violations([], 200)
    assert proof.violations.keys() == {rule}
    said = "\n".join(describe_failure(proof).failure)
    assert ("of a sampled run" in said) is (rule != "sound quorums"), said


@pytest.mark.parametrize(("error", "code"), [(TimeoutError, 14), (KeyboardInterrupt, 130)])
@pytest.mark.parametrize("has_stalled", [True, False])
def test_a_stopped_proof_names_its_stalled_goal(has_stalled, error, code, tmp_path, monkeypatch):
    prove = Attempts.prove

    def prove_or_stop(self, name, *others, **options):
        if (self._context.name, name) == ("receive Promise", "proposals_are_safe"):
            raise error
        return prove(self, name, *others, **options)

    monkeypatch.setattr(Attempts, "prove", prove_or_stop)
    monkeypatch.setattr(local_proof, "STALL_S", 0 if has_stalled else 1e9)
    monkeypatch.setattr(local_proof, "STALL_SHARE", 0)
    write_example(tmp_path)
    status, said = run_here(["prove", "announce.py", "--jobs=1", "--no-cache"], tmp_path)
    stuck = "stuck: the handler of Promise may break the rule proposals_are_safe"
    assert (status, stuck in said, "write the fact" in said) == (code, has_stalled, has_stalled)
    assert ("larger --time" in said) is (error is TimeoutError and not has_stalled)


WEIGHTS = """
from ballotproof.spec.nodes.paxos import *
class Mine(Paxos):
    def is_phase_1_quorum(self, nodes: frozenset[Id]) -> bool:
        return 2 * sum({0} if n == Id.first() else 1 for n in nodes) > len(Id) + {0} - 1

    def is_phase_2_quorum(self, nodes: frozenset[Id]) -> bool:
        return self.is_phase_1_quorum(nodes)
"""


@pytest.mark.parametrize(("weight", "are_lemmas_tried"), [(3, False), (1, True)])
def test_the_lemmas_of_the_base_are_not_tried_if_a_minority_is_a_quorum(
    weight, are_lemmas_tried, tmp_path, monkeypatch
):
    """The rules cannot read a sum of weights. With equal ones, the quorums are the majorities."""

    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(Refuter, "LAST_TURNS", 1)
    monkeypatch.setattr("ballotproof.model_check.runs.stages.last_proof.run", interrupt)
    text = WEIGHTS.format(weight).replace("sum(1 if", "sum(len({n}) if")
    (tmp_path / f"weights_{weight}.py").write_text(text, "utf-8")
    code, said = run_here(["prove", f"weights_{weight}.py", "--jobs=1"], tmp_path)
    expected = (130, False) if are_lemmas_tried else (14, True)
    assert (code, "since a minority passes" in " ".join(said.split())) == expected, said


def write_example(folder, old="", new=""):
    page = (ROOT / "docs" / "reference" / "paxos_rules.md").read_text("utf-8")
    source = re.findall(r"(?s)```python\n(.*?)```", page)[0]
    assert old in source
    (folder / "announce.py").write_text(source.replace(old, new), "utf-8")


def test_the_example_of_the_manual_is_proved_saved_and_certified(tmp_path):
    write_example(tmp_path)
    code, said = run_here(["prove", "announce.py", "--write", "saved.py", "--details"], tmp_path)
    assert (code, "also proved, of the contract: validity" in said) == (0, True), said
    assert "h.is_chosen(1, m.value)" in (tmp_path / "saved.py").read_text("utf-8")
    code, said = run_here(["prove", "saved.py", "--certify", "certificate", "--details"], tmp_path)
    assert (code, "certified:" in said, "obeys the rules" in said) == (0, True, True), said


@pytest.mark.slow
def test_a_value_that_is_announced_too_early_is_refuted(tmp_path):
    write_example(tmp_path, " and self.proposed is None")
    assert not attempt(tmp_path / "announce.py", samples=False)[0]
    assert run_here(["prove", "announce.py"], tmp_path)[0] == 12


@pytest.mark.slow
def test_the_example_of_the_manual_passes_check(tmp_path):
    """A burst of requests raises a round further than a rival may retry, and is no stall."""
    write_example(tmp_path)
    code, said = run_here(["check", "announce.py"], tmp_path)
    assert code == 0, said


def test_a_bug_is_found_after_a_broken_rule_although_a_message_has_a_dict(tmp_path):
    file = ROOT / "benchmarks" / "trials" / "later_variants" / "third_paxos" / "boost_bug.py"
    code, said = run_here(["prove", str(file), "--jobs", "1"], tmp_path)
    assert (code, "agreement" in said) == (12, True), said
