"""What the stages of `prove` make of each answer of a search and of the prover."""

from dataclasses import dataclass
from typing import Any
from unittest.mock import MagicMock, Mock

import pytest

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.induction.replicated_log.last_proof import LastProofCache
from ballotproof.model_check.induction.vacuity_witnesses import InvariantViolation
from ballotproof.model_check.runs.plans.names import AGAIN, GIVEN, MAJORITIES, THEOREM
from ballotproof.model_check.runs.plans.stage import (
    CannotRun,
    NotApplicable,
    Open,
    Passed,
    Postponed,
)
from ballotproof.model_check.runs.proving import log_proofs
from ballotproof.model_check.runs.proving.inference_result import MISREADINGS, LogReport
from ballotproof.model_check.runs.stages import (
    base_record,
    bug_search,
    contract_proof,
    given_lemmas,
    last_proof,
    log_theorem,
    plumbing,
    proof,
    refusals,
)

from .scripted import (
    BRIEF,
    BUG,
    EMPTY,
    MODELS,
    PROVE,
    PROVED,
    REFUTED,
    SWARM,
    UNPROVED,
    VIOLATED,
    Concluded,
    new_turn,
    proof_subject,
    stub,
)

pytestmark = pytest.mark.critical

VARIANT = {"start.inherited": Mock(name="the proof of the base"), "given.conditions.goals": ()}
LEMMAS = "given.conditions.invariants"


@pytest.mark.parametrize(
    ("stage", "script"),
    [
        (bug_search.before_proof, {SWARM: BUG}),
        (bug_search.before_proof, {BRIEF: BUG, "is_variant_of_log": True}),
        (bug_search.before_inference, {SWARM: BUG}),
        (bug_search.before_inference, {BRIEF: BUG, "start.note": "the base's proof does not fit"}),
    ],
)
def test_a_bug_that_a_search_finds_is_reported(stage, script, monkeypatch):
    stub(monkeypatch, bug_search, is_cluster=True)
    assert stage(proof_subject(script), new_turn()) == REFUTED
    assert stage(proof_subject(script | {SWARM: None, BRIEF: None}), new_turn()) == Passed()


def test_unreadable_node_code_ends_the_plan():
    script = {"obligations_without_first_order_form.return_value": ["step/safe"]}
    outcome = refusals.refuse_unreadable_code(proof_subject(script), new_turn())
    assert outcome == Concluded(EMPTY, "no lemma can help until the prover reads this")
    assert refusals.refuse_unreadable_code(proof_subject(), new_turn()) == Passed()


@pytest.mark.parametrize(
    ("script", "outcome"),
    [
        ({MODELS: BUG}, REFUTED),
        ({SWARM: BUG}, REFUTED),
        ({PROVE: [PROVED]}, Concluded(PROVED)),
        ({PROVE: [UNPROVED]}, Concluded(EMPTY, "no lemmas were inferred: too large")),
        ({PROVE: [VIOLATED]}, Concluded(EMPTY, "no lemmas were inferred: too large")),
    ],
)
def test_a_protocol_can_be_decided_after_inference_has_refused_it(script, outcome):
    turn = new_turn({"inferring lemmas": CannotRun("too large")})
    assert refusals.prove_without_inference(proof_subject(script), turn) == outcome


def test_the_last_proof_counts_only_if_it_still_holds(monkeypatch):
    def prove_after_a_failure(*_, is_refuted, **__):
        assert not is_refuted(["step/safe"])
        return UNPROVED

    stub(monkeypatch, LastProofCache, __init__=None, read=Mock())
    assert last_proof.run(proof_subject({PROVE: [PROVED]}), new_turn()) == Concluded(PROVED)
    failing = {PROVE: prove_after_a_failure}
    assert last_proof.run(proof_subject(failing), new_turn()) == Open(
        "the last proof no longer holds"
    )
    assert last_proof.run(proof_subject(failing | {SWARM: BUG}), new_turn()) == REFUTED


@pytest.mark.parametrize("stage", [proof.look_for_vacuity, proof.certify])
def test_an_attempt_without_an_answer_is_not_examined(stage):
    assert stage(Mock(answer=None), new_turn()) is proof.NO_ANSWER


@pytest.mark.parametrize("code", [ExitCode.INCONCLUSIVE, ExitCode.LIMIT])
def test_an_open_attempt_is_no_fault_of_the_protocol(code):
    outcome = proof.run(Mock(attempt=lambda: Mock(code=code, result=Mock(scope=None))), new_turn())
    assert (type(outcome), outcome.code, outcome.is_final) == (Open, code, True)


@dataclass
class Fields:
    """Stands for any record that a stage only copies."""

    result: Any = None
    code: Any = ExitCode.HOLDS
    conditions: Any = None
    witnesses: Any = None
    results: Any = None
    broken: Any = None
    proved_clauses: Any = ()
    is_local: bool = False
    inference: Any = None
    found: Any = None
    cti: Any = None
    candidate: Any = None
    protocol: Any = None
    of: Any = None


@pytest.mark.parametrize("is_core", [True, False])
def test_an_open_proof_of_a_core_is_explained_by_its_own_search(is_core, monkeypatch):
    stub(monkeypatch, proof, has_core_search=is_core)
    subject = MagicMock(answer=Fields(code=ExitCode.INCONCLUSIVE, found=Mock()))
    subject.run.options.quiet = False
    proof.explain(subject, new_turn())
    assert (subject.answer.candidate is None, subject.answer.cti is None) == (not is_core, is_core)


@pytest.mark.parametrize(
    ("selected", "is_proved", "broken", "expected"),
    [
        (["safe"], True, BUG, ("NotApplicable", ExitCode.HOLDS, ())),
        ([], True, BUG, ("Passed", ExitCode.HOLDS, ("order",))),
        ([], False, None, ("Passed", ExitCode.HOLDS, ())),
        ([], False, BUG, ("Refuted", ExitCode.SAFETY, ())),
    ],
)
def test_order_is_proved_refuted_or_left_out(selected, is_proved, broken, expected, monkeypatch):
    stub(monkeypatch, contract_proof, contract_of=Mock(), model_without_sort_sizes=None)
    stub(
        monkeypatch,
        contract_proof,
        plan_clauses=Mock(evident=(), monitored=("order",), left_out={}),
    )
    stub(
        monkeypatch,
        contract_proof,
        describe_comparison=(),
        key_of_clause="order",
        find_doubt=None,
    )
    stub(monkeypatch, contract_proof, methods_of=(), monitored=None)
    stub(monkeypatch, contract_proof, prove_clause=is_proved, refute_written_proof=broken)
    subject = MagicMock(answer=Fields(Fields(conditions=Mock(proof=Fields()), witnesses=Fields())))
    subject.run.options.selected_properties, subject.answer.found = selected, Mock()
    kind = type(contract_proof.run(subject, turn := new_turn())).__name__
    assert turn.covered == ["left to `check`: progress (contract)"] * (kind == "Passed")
    assert (kind, subject.answer.code, subject.answer.result.proved_clauses) == expected


# ------------------------------------------------------------------------------- the given lemmas
NOTHING = Mock(broken=None, false=())
FALSE_LEMMA = Mock(broken=Mock(claims=("lemma",)))


@pytest.fixture
def try_lemmas(monkeypatch):
    """The arguments are the answers of the search of the instances, and the further lemmas."""

    def run(script, found=(NOTHING,), switches=(), weaker=None):
        stub(monkeypatch, given_lemmas, generate_obligations=None)
        stub(monkeypatch, given_lemmas, hints_with_own_invariants={}, proved_hypotheses={})
        stub(monkeypatch, given_lemmas, weaken_false_lemma=weaker)
        monkeypatch.setattr(given_lemmas.ProofSource, "proof", None)
        monkeypatch.setattr(given_lemmas, "find_non_vacuity_witnesses", Mock(side_effect=found))
        monkeypatch.setattr(given_lemmas, "adapt_to_switches", Mock(side_effect=[*switches, None]))
        subject = proof_subject(VARIANT | {"given.optional": ["lemma"]} | script)
        return given_lemmas.run(subject, new_turn()), subject

    return run


@pytest.mark.parametrize(
    ("script", "outcome"),
    [
        ({PROVE: [PROVED]}, Concluded(PROVED)),
        ({PROVE: [VIOLATED]}, Concluded(EMPTY, "a given lemma is false")),
        ({PROVE: [UNPROVED, PROVED, PROVED]}, Concluded(PROVED)),
        ({PROVE: [UNPROVED, UNPROVED], BRIEF: BUG}, REFUTED),
    ],
    ids=["at once", "false", "with more effort", "a bug"],
)
def test_the_lemmas_of_a_base_decide(script, outcome, try_lemmas):
    assert try_lemmas(script)[0] == outcome


@pytest.mark.parametrize("answers", [[UNPROVED, UNPROVED], [UNPROVED, PROVED, UNPROVED]])
def test_lemmas_that_stay_open_are_handed_on(answers, try_lemmas):
    outcome, _ = try_lemmas({PROVE: answers})
    assert outcome.reason == "further lemmas are needed"
    turn = new_turn({GIVEN: outcome})
    assert given_lemmas.retry(proof_subject({PROVE: [PROVED]}), turn) == Concluded(PROVED)
    again = given_lemmas.retry(proof_subject({PROVE: [UNPROVED]}), turn)
    assert again.reason == "the base's lemmas do not suffice"


def test_a_violated_property_is_reported_without_the_lemmas_that_fail_with_it(try_lemmas):
    broken = InvariantViolation(claims=("lemma", "safe"), model=Mock(), behaviour=Mock())
    assert try_lemmas({}, [Mock(broken=broken)])[0].value.claims == ("safe",)


def test_nothing_is_proved_from_a_false_assumption(try_lemmas):
    script = {PROVE: [PROVED]}
    assert try_lemmas(script, [Mock(broken=None, false=["resilience"])])[0] == Concluded(EMPTY)


@pytest.mark.parametrize(
    ("repair", "dropped"),
    [({"switches": ["new"]}, ()), ({"weaker": "new"}, ()), ({}, ("lemma",))],
)
def test_a_false_lemma_is_repaired_or_else_dropped(repair, dropped, try_lemmas):
    outcome, subject = try_lemmas({PROVE: [PROVED]}, [FALSE_LEMMA, NOTHING], **repair)
    assert outcome == Concluded(PROVED)
    assert subject.prove.call_args.args[0].dropped == dropped
    assert [x.args for x in subject.begin_with.call_args_list] == [("new",) for _ in repair]


def test_lemmas_about_switches_give_an_open_proof_another_try(try_lemmas):
    script = {PROVE: [UNPROVED, UNPROVED, PROVED]}
    assert try_lemmas(script, [NOTHING] * 2, ["new"])[0] == Concluded(PROVED)
    assert try_lemmas(script | {SWARM: BUG}, [NOTHING] * 2, ["new"])[0] == REFUTED


# ---------------------------------------------------------------------------- the theorem of logs
LOG = LogReport({})
AFTER_GIVEN = {GIVEN: Open("further lemmas are needed")}
SELECTED, STUCK = (Mock(), "", LOG, {}), (None, "a lemma is missing", LOG, {})


@pytest.fixture
def theorem(monkeypatch):
    """Node code that is read as a log, and for which lemmas are selected."""
    stub(monkeypatch, log_proofs, guess_history=Mock(), describe_guess=LOG)
    stub(monkeypatch, log_proofs, attempt_log_proof=SELECTED)
    stub(monkeypatch, LastProofCache, __init__=None, write=None)
    stub(monkeypatch, log_theorem, companions_of=Mock(inferred="proof"))
    return lambda **answers: stub(monkeypatch, log_proofs, **answers)


@pytest.mark.usefixtures("theorem")
def test_only_a_confirmed_proof_by_the_theorem_counts_and_is_kept():
    outcome = log_theorem.run(proof_subject({PROVE: [UNPROVED]}), new_turn(AFTER_GIVEN))
    assert outcome.reason == "the prover does not confirm the selected lemmas"
    assert LastProofCache.write.call_count == 0
    assert log_theorem.run(proof_subject({PROVE: [PROVED]}), new_turn(AFTER_GIVEN)) == Concluded(
        PROVED
    )
    assert LastProofCache.write.call_count == 1


@pytest.mark.parametrize("answers", [[BUG, None], [None, BUG]], ids=["before", "after"])
def test_a_bug_is_looked_for_around_the_theorem(answers, theorem):
    theorem(attempt_log_proof=STUCK)
    subject = proof_subject({"refuter.continue_swarm_search.side_effect": answers})
    assert log_theorem.run(subject, new_turn(AFTER_GIVEN)) == REFUTED


def test_a_failure_of_the_theorem_is_kept(theorem):
    theorem(attempt_log_proof=STUCK)
    assert log_theorem.run(proof_subject(), new_turn(AFTER_GIVEN)).value.is_exhausted


@pytest.mark.parametrize(
    "answers",
    [
        {"guess_history": None},
        {"attempt_log_proof": (None, "", LogReport({}, is_outside=True), {})},
    ],
    ids=["no history", "a register"],
)
def test_the_theorem_is_not_blamed_where_there_is_no_log(answers, theorem):
    theorem(**answers)
    assert log_theorem.run(proof_subject(), new_turn(AFTER_GIVEN)) is log_theorem.NO_LOG


def test_a_misreading_is_told(theorem, monkeypatch):
    theorem(describe_misreading="misread")
    log_proofs.guess_history.side_effect = MISREADINGS[0].__new__(MISREADINGS[0])
    monkeypatch.setattr(log_theorem, "replace", lambda _, note: Mock(note=note))
    subject = proof_subject(VARIANT)
    assert log_theorem.run(subject, new_turn()) is log_theorem.NO_LOG
    assert subject.start.note == "misread"


@pytest.mark.usefixtures("theorem")
def test_the_theorem_comes_first_if_the_base_has_an_inferred_proof():
    script, stage = VARIANT | {PROVE: [PROVED]}, log_theorem.run
    assert stage(proof_subject(script), new_turn()) == Concluded(PROVED)
    assert isinstance(stage(proof_subject(), new_turn()), NotApplicable)


@pytest.mark.parametrize(
    ("triggers", "earlier", "until"),
    [("tags", [], GIVEN), ("positions", [], GIVEN), ("positions", [GIVEN], AGAIN)],
)
def test_the_theorem_waits_for_lemmas_that_are_quicker(triggers, earlier, until):
    turn = new_turn(dict.fromkeys(earlier, Passed()))
    assert log_theorem.run(proof_subject({"start.proof.triggers": triggers}), turn).until == until


@pytest.mark.usefixtures("theorem")
@pytest.mark.parametrize("inferred", ["", "proof"])
def test_the_theorem_waits_for_a_second_try_unless_it_is_known_to_fit_the_base(
    inferred, monkeypatch
):
    """Otherwise a variant is told of a fact that its base breaks too."""
    stub(monkeypatch, log_theorem, companions_of=Mock(inferred=inferred))
    subject = proof_subject(VARIANT | {"is_variant_of_log": True, PROVE: [PROVED]})
    outcome = log_theorem.run(subject, new_turn({GIVEN: Passed()}))
    waiting = Postponed("the given lemmas are quicker", AGAIN)
    assert outcome == (Concluded(PROVED) if inferred else waiting)


@pytest.mark.parametrize("is_urgent", [True, False])
def test_an_urgent_notice_of_another_argument_is_shown_at_once(is_urgent, theorem):
    theorem(explain_other_argument=("it has no log", is_urgent))
    subject, turn = proof_subject(), new_turn({THEOREM: log_theorem.NO_LOG})
    assert log_theorem.announce_other_argument(subject, turn) == Passed("it has no log")
    assert (subject.status.show.called, subject.status.notice is None) == (is_urgent, is_urgent)


def test_routine_lemmas_are_generated_only_for_node_code():
    subject = proof_subject({"is_node_code": False})
    assert isinstance(plumbing.run(subject, new_turn()), NotApplicable)
    subject.begin_phase.assert_not_called()


@pytest.mark.parametrize(
    ("script", "queries", "earlier", "outcome"),
    [
        ({}, ["query"], [MAJORITIES], Concluded(PROVED)),
        ({}, ["query"], [], Postponed("a count may need majorities", MAJORITIES)),
        ({}, [], [MAJORITIES], NotApplicable("its base has no record")),
        ({"effort.least": True}, ["query"], [], NotApplicable("its base has no record")),
    ],
)
def test_the_record_of_a_base_is_tried_after_majorities(
    script, queries, earlier, outcome, monkeypatch
):
    stub(monkeypatch, base_record, read_own_record=Mock(queries=queries), counts_votes=True)
    stub(monkeypatch, base_record, replace=Mock())
    variant = VARIANT | {"is_variant_of_log": True, "effort.least": False, PROVE: [PROVED]}
    turn = new_turn(dict.fromkeys(earlier, Passed()))
    assert base_record.run(proof_subject(variant | script), turn) == outcome


def test_a_run_that_breaks_a_given_lemma_ends_each_further_try(try_lemmas):
    false = Concluded(EMPTY, "a given lemma is false")
    assert try_lemmas({PROVE: [UNPROVED, PROVED, VIOLATED]})[0] == false
    turn = new_turn({GIVEN: try_lemmas({PROVE: [UNPROVED, UNPROVED]})[0]})
    assert given_lemmas.retry(proof_subject({PROVE: [VIOLATED]}), turn) == false


@pytest.mark.usefixtures("theorem")
def test_a_run_that_breaks_the_lemmas_of_the_theorem_ends_the_plan():
    assert log_theorem.run(proof_subject({PROVE: [VIOLATED]}), new_turn(AFTER_GIVEN)) == REFUTED


def test_a_doubt_about_an_unproved_clause_is_a_gap(monkeypatch):
    stub(monkeypatch, contract_proof, describe_comparison=())
    stub(monkeypatch, contract_proof, find_doubt=Mock(reason="it skips"))
    contract_proof._explain(int, ["order"], turn := new_turn())
    assert [x.message for x in turn.warnings] == ["order was not proved: it skips"]
    assert not turn.ticks


def test_the_same_quorums_need_no_new_start(monkeypatch):
    subject = proof_subject()
    stub(monkeypatch, given_lemmas, adapt_to_new_quorums=subject.start)
    assert given_lemmas.adapt_quorums(subject, new_turn()) == NotApplicable("no quorum has changed")


@pytest.mark.parametrize(
    ("script", "attempts"),
    [({"start.inherited": None, "given.optional": []}, 0), ({"is_node_code": False}, 1)],
    ids=["no lemmas", "a specification"],
)
def test_only_a_variant_of_node_code_gets_a_second_try(script, attempts, try_lemmas):
    outcome, subject = try_lemmas(script | {PROVE: [UNPROVED, PROVED, PROVED]})
    assert (outcome.value.nearly_proved, subject.prove.call_count) == (None, attempts)


def test_a_forgotten_loop_is_named_before_the_search_for_lemmas(monkeypatch):
    stub(monkeypatch, refusals, has_effects=False)
    subject = proof_subject({"forgotten_loops.return_value": ["a loop"]})
    assert refusals.refuse_unreadable_code(subject, new_turn()) == Passed()
    subject.status.show_once.assert_called_once()
