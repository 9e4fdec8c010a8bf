"""The failed proof of a core shows a run of its code, or else a counterexample to induction."""

import dataclasses
import inspect
import re
from dataclasses import replace

import pytest
import z3
from click.testing import CliRunner

from ballotproof.impl.paxos import single_decree
from ballotproof.impl.paxos.multi import acceptor_reply_handlers
from ballotproof.impl.raft import elections, membership, reads, replication, sessions, step, turn
from ballotproof.model_check.answers.ansi_colours import PLAIN
from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.proofs import find_proofs
from ballotproof.model_check.induction.candidate_model import _Description
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.runs.options import Options
from ballotproof.model_check.runs.proving import core_search, proof_answer, proofs, prove
from ballotproof.model_check.runs.proving.core_failures import find_handler, format_core_run
from ballotproof.model_check.runs.proving.proof_report import format_proof_report
from ballotproof.model_check.runs.proving.proofs import ProofRun
from ballotproof.model_check.runs.proving.prove_json import answer_to_json
from ballotproof.model_check.support.time_limit import Deadline
from ballotproof.proofs.impl.raft_turn import host, lemmas
from ballotproof.proofs.impl.searches import after_failure, raft_rules, random_runs
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.instantiation import instantiate

from .changed_files import edit, plant


def search_of(target):
    (found,) = find_proofs(target)
    return core_search.CoreSearch(found.proof, Deadline())


@pytest.mark.parametrize("protocol", after_failure.WORLDS)
def test_no_random_run_of_a_shipped_core_fails_or_breaks_a_rule(protocol, monkeypatch):
    monkeypatch.setattr(random_runs, "MISREAD", ())
    focus = "snapshot change read lease transfer restart"
    assert after_failure.find_random_run(protocol, focus, 30_000) is None


def test_an_instance_without_fairness_refutes_no_liveness():
    proof = next(x.proof for x in find_proofs("paxos.live") if x.proof.rankings)
    unfair = [dataclasses.replace(x, fairness=()) for x in proof.instances]
    search = core_search.CoreSearch(dataclasses.replace(proof, instances=unfair), Deadline())
    search.search(["an open obligation"])
    assert (search.run, len(search.tried)) == (None, 1)


def test_an_error_in_the_rules_is_not_blamed_on_the_core(monkeypatch):
    monkeypatch.setattr(raft_rules.RaftRules, "check_copy", lambda *_: {}["new field"])
    assert after_failure.find_random_run("RaftCore", "", 500) is None


RAFT, SERVICE, PAXOS = "impl.raft/any-size", "impl.raft/service", "impl.paxos.single_decree"
BUGS = [
    (RAFT, elections.on_request_vote, "s.voted_for in (None, sender)", "True", "election_safety"),
    (RAFT, elections.up_to_date, "return (", "return True or (", "leader_completeness"),
    (RAFT, reads.is_ready, "p.round <= s.reads.confirmed and ", "", "reads_fresh"),
    (RAFT, replication.on_append_entries, "min(m.commit, match)", "m.commit", "no_errors"),
    (RAFT, step.step, "(*record, *effects,", "(*effects, *record,", "record_first"),
    (SERVICE, sessions.perform, "< session.answered", "< 0", "service"),
    (PAXOS, single_decree.on_promise, "if highest is None else", "or", "agreement"),
]  # fmt: skip


@pytest.mark.parametrize(("target", "function", "old", "new", "violated"), BUGS)
def test_a_bug_has_a_short_run(target, function, old, new, violated, monkeypatch):
    search = search_of(target)
    plant(function, old, new, monkeypatch)
    assert search.search_briefly([f"{function.__module__}/{function.__name__}"])
    assert search.run.violated == violated
    assert len(search.run.steps) <= 22
    assert len(list(format_core_run(search.run, [function.__name__], details=False))) <= 24


def test_the_report_marks_the_handler_and_quotes_its_line(monkeypatch):
    search = search_of(RAFT)
    plant(elections.on_request_vote, "s.voted_for in (None, sender)", "True", monkeypatch)
    search.search(["on_request_vote/one_vote"])
    text = "\n".join(format_core_run(search.run, ["on_request_vote"], details=True))
    assert len(re.findall(r"(?m)^  \* +\d+  s\d gets RequestVote\(term=1,", text)) == 2
    assert re.search(
        r"ends at .*elections.py:\d+\n +return s, \(election_timer\(s\), reply\)", text
    )


def test_runs_that_break_a_rule_are_continued_to_a_violation(monkeypatch):
    old = "s.last_executed_slot < m.through or "
    plant(acceptor_reply_handlers.on_promise, old, "", monkeypatch)
    assert after_failure.find_random_run("MultiPaxosCore", "", 500_000).violated == "agreement"


def test_a_run_that_breaks_only_a_rule_leaves_the_proof_open(monkeypatch, tmp_path):
    old, new = "if s.commit < s.reads.first:", "if s.commit < s.reads.first - 1:"
    search = search_of(RAFT)
    plant(membership.change_membership, old, new, monkeypatch)
    monkeypatch.setattr(core_search, "BRIEF_STEPS", 5_000)
    assert not search.search_briefly(["change_membership/changes_anchored"])
    run = search.rule_run
    assert [x.handler for x in run.steps][-1] == "change_membership"
    assert len(run.steps) <= 6

    monkeypatch.setattr(core_search.CoreSearch, "search", lambda s, _: vars(s).update(found))
    found = {"rule_run": run, "tried": ["random runs"]}
    answer, text = answer_for_turn(*LATE_BUG, monkeypatch, tmp_path)
    assert answer.code is ExitCode.INCONCLUSIVE
    assert "the last step breaks this rule: A change waits for the last one" in text
    assert "No violation of the theorem was found in random runs. The change may be safe" in text
    assert (answer_to_json(answer).run, answer_to_json(answer).rule_run) == (None, run)


def test_the_search_of_node_code_follows_the_random_runs(monkeypatch):
    search = search_of(RAFT)
    monkeypatch.setattr(core_search, "RANDOM_STEPS", 0)
    monkeypatch.setattr(core_search, "SEARCH_S", 600.0)
    plant(step.build_persist_effects, " and before.voted_for == after.voted_for", "", monkeypatch)
    search.search(["finish_step/stored"])
    text = "\n".join(format_core_run(search.run, [], details=False))
    assert "the model `Figure 2, 3 servers`" in text
    assert "the disk differs from the memory" in text


@pytest.mark.parametrize(
    ("focus", "name"),
    [("compact/x", "snapshots"), ("follow_up/x", "membership"), ("on_pre_vote/x", "pre-vote")],
)
def test_the_node_code_has_the_feature_in_question(focus, name):
    assert after_failure.choose_model("RaftCore", focus).name.startswith(name)


def test_a_failed_contract_test_has_a_run_too(monkeypatch):
    (found,) = find_proofs(SERVICE)

    def broken(_):
        plant(sessions.perform, "< session.answered", "< 0", monkeypatch)
        raise AssertionError

    found = replace(found, proof=replace(found.proof, contract_tests=[broken]))
    with pytest.raises(SpecError, match=r"(?s)`broken`.*a run of the code.*not Known"):
        ProofRun(Options(jobs=1, cache=False)).prove(found)


def test_after_the_time_limit_a_core_is_not_read(monkeypatch):
    monkeypatch.setattr(prove, "generate_obligations", None)
    result = CliRunner().invoke(main, ["prove", "impl.raft", "--time", "0.000001"])
    assert result.exit_code == ExitCode.INCONCLUSIVE
    assert "unknown: stopped at the time limit before the proof `turn` was read" in result.output


NEXT = "question=t.question + 1"
LATE_BUG = NEXT, f"{NEXT}, announced=t.announced + (1 if t.question == 19 else 0)"
"""It needs more steps than the search takes."""


def answer_for_turn(old, new, monkeypatch, folder):
    edit(turn, inspect.getsource(turn).replace(old, new), folder, monkeypatch)
    proof = replace(instantiate(host, lemmas)[-1].TURN_PROOF, contract_tests=())
    for module in (proofs, proof_answer):
        monkeypatch.setattr(module, "is_shipped_core", lambda _: True)
    monkeypatch.setattr(core_search, "SEARCH_S", 600.0)
    monkeypatch.setattr(core_search, "INSTANCE_STATES", 1500)
    found = replace(find_proofs("impl.raft/turn")[0], proof=proof)
    answer = ProofRun(Options(jobs=1, cache=False)).prove(found)
    return answer, " ".join(" ".join(format_proof_report(answer, PLAIN)).split())


def test_a_run_makes_the_verdict_false(monkeypatch, tmp_path):
    answer, text = answer_for_turn(" and s.commit <= u.intact", "", monkeypatch, tmp_path)
    assert answer.code is ExitCode.SAFETY
    assert ": a run of the code violates crash_is_a_restart" in text
    assert answer_to_json(answer).run.violated == "crash_is_a_restart"


def test_without_a_run_the_change_may_be_safe(monkeypatch, tmp_path):
    answer, text = answer_for_turn(*LATE_BUG, monkeypatch, tmp_path)
    assert answer.code is ExitCode.INCONCLUSIVE
    assert "counterexample to induction for with_question/commits_certain" in text
    assert "turn.question = 19" in text
    assert "The change may be safe" in text
    assert "--effort" not in text


def test_a_value_that_depends_on_a_quantifier_is_not_shown():
    x, term = z3.Ints("x $term")
    groups = z3.Function("$groups", z3.IntSort(), z3.IntSort())
    solver = z3.Solver()
    solver.add(term == 3, groups(1) == 5, groups(2) == 6)
    assert solver.check() == z3.sat
    place = groups(z3.If(z3.Exists([x], x * x == 2), 1, 2))
    assert _Description(solver.model()).list_values([], [place, term]) == ("term = 3",)


@pytest.mark.parametrize("target", ["impl.paxos.multi/any-size", "impl.paxos.single_decree"])
def test_a_restart_of_paxos_is_handled_by_recover(target):
    (found,) = find_proofs(target)
    handler = find_handler(generate_obligations(found.proof), "restart")
    assert (handler.name, "proofs" in handler.span.file) == ("recover", False)
