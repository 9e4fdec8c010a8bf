"""What the search for lemmas makes of each answer of its engines: only the prover can prove."""

from unittest.mock import Mock

import pytest

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.induction.inference.search import SearchLimits, TooManyGatesError
from ballotproof.model_check.induction.solving.prover import ProofStatus, ProverSettings
from ballotproof.model_check.runs.plans.names import GIVEN
from ballotproof.model_check.runs.plans.stage import Passed
from ballotproof.model_check.runs.proving.proof_subject import QUERY_RESOURCES
from ballotproof.model_check.runs.stages import inference
from ballotproof.model_check.runs.stages.inference import NOT_FIRST_ORDER, Inference
from ballotproof.spec.lang.errors import Unsupported

from .scripted import (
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
    proof_result,
    proof_subject,
    stub,
)

pytestmark = pytest.mark.critical

NO_LEMMA = Concluded(EMPTY, "no lemma of the language excludes a counterexample to induction")
INDUCTIVE = Concluded(EMPTY, "the lemmas are inductive on all instances that were tried")
UNSUPPORTED = proof_result(
    ExitCode.INCONCLUSIVE, [Mock(status=ProofStatus.UNSUPPORTED, model_sizes=())]
)
SMALL, LARGE = Mock(sizes={"Node": 2}), Mock(sizes={"Node": 3})
RUNS = "run.side_effect"
IS_REFUTED = "is_refuted_by_instance.side_effect"


@pytest.fixture(autouse=True)
def engines(monkeypatch):
    stub(monkeypatch, inference, LemmaCache=Mock(), add_inferred_lemmas=Mock(hard={}))
    stub(monkeypatch, inference, lemmas_by_name={}, next_larger_sizes=[LARGE], is_cluster=True)
    stub(monkeypatch, inference, declare_histories=[], describe_obstacle="a step")
    stub(monkeypatch, inference, sizes_from_solver_model=SMALL, next_smaller_sizes=[])


def new_search(script=None):
    """Return a search that finds lemmas, which hold on all instances."""
    instance = Mock(bounds=SMALL)
    search = Mock(walks=[instance], instances=[instance], goals={"safe"}, lemmas=[], obstacle=None)
    lacking = "is_refuted_by_instance is_refuted_by_harder_queries avoid_predicate_of "
    lacking += "restart_with_universal_lemmas"
    answers = {f"{x}.return_value": False for x in lacking.split()}
    answers |= {"meter.spent": 0, "vocabulary.protocol.clocks": ()}
    search.configure_mock(**answers | (script or {}))
    return search


@pytest.fixture
def infer(monkeypatch):
    """The subject is a variant, which gets only one search."""

    def run(script, search):
        stub(monkeypatch, Inference, start_search=search)
        subject = proof_subject({"start.inherited": Mock()} | script)
        return inference.run(subject, new_turn({GIVEN: Passed()})), subject

    return run


UNREADABLE = {"obligations_without_first_order_form.return_value": ["step/safe"]}
CASES = {
    "proved": ({PROVE: [PROVED]}, {}, Concluded(PROVED)),
    "no lemmas": ({}, {RUNS: [False]}, NO_LEMMA),
    "no lemmas, but a bug": ({MODELS: BUG}, {RUNS: [False]}, REFUTED),
    "an obstacle is a deep bug": ({SWARM: BUG}, {RUNS: [False], "obstacle": Mock()}, REFUTED),
    "a bug during the search": ({SWARM: BUG}, {RUNS: lambda look: look()}, REFUTED),
    "unreadable": (UNREADABLE, {}, Concluded(EMPTY, NOT_FIRST_ORDER)),
    "unreadable, with a bug": (UNREADABLE | {MODELS: BUG}, {}, REFUTED),
    "an unreadable lemma": ({PROVE: [UNSUPPORTED]}, {}, Concluded(EMPTY, NOT_FIRST_ORDER)),
    "a goal is violated": ({PROVE: [VIOLATED]}, {}, REFUTED),
    "a bug with real durations": (
        {PROVE: [UNPROVED], MODELS: BUG},
        {"vocabulary.protocol.clocks": ["lease"]},
        REFUTED,
    ),
    "proved with all strategies": ({PROVE: [UNPROVED, PROVED]}, {}, Concluded(PROVED)),
    "a lemma is false after all": ({PROVE: [UNPROVED, VIOLATED]}, {}, INDUCTIVE),
    "open": ({PROVE: [UNPROVED, UNPROVED]}, {}, INDUCTIVE),
    "a larger instance helps": (
        {PROVE: [UNPROVED, UNPROVED, UNPROVED]},
        {IS_REFUTED: [True, False], RUNS: [True, True]},
        INDUCTIVE,
    ),
    "a larger instance ends the search": (
        {PROVE: [UNPROVED]},
        {IS_REFUTED: [True], RUNS: [True, False]},
        NO_LEMMA,
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_a_search_has_its_outcome(case, infer):
    script, answers, outcome = CASES[case]
    assert infer(script, new_search(answers))[0] == outcome


def test_a_verdict_about_the_generalised_protocol_needs_no_exact_search(infer):
    search = new_search({"vocabulary.protocol.is_exact": False})
    assert infer({PROVE: [PROVED]}, search)[0] == Concluded(PROVED)
    assert Inference.start_search.call_count == 1


def test_a_failed_search_shows_its_obstacle_and_samples_larger_instances(infer):
    search = new_search({RUNS: [False], "obstacle": Mock()})
    _, subject = infer({}, search)
    assert subject.status.show_once.call_args.args[0].obstacle == "a step"
    search.encode_and_sample_instance.assert_called_once_with(LARGE, most=0)


@pytest.mark.parametrize(("spent", "shown"), [(0, 0), (inference.SHOW_AFTER + 1, 1)])
def test_an_obstacle_is_shown_once_the_search_is_long(spent, shown):
    subject = proof_subject()
    search = new_search({"meter.spent": spent})
    Inference(subject, {}).show_obstacle_if_due(search, Mock(claim="safe"))
    assert subject.status.show_once.call_count == shown


def test_the_instance_that_violates_a_lemma_is_tried_first(monkeypatch):
    broken = Mock(**{"model.universe.return_value.elements": {int: [0, 1]}})
    monkeypatch.setattr(inference, "sizes_from_solver_model", lambda _, sizes: Mock(sizes=sizes))
    result = proof_result(ExitCode.SAFETY, broken=broken)
    sizes = Inference(proof_subject(), {}).next_instance_sizes(new_search(), result)
    assert next(sizes).sizes == {"int": 2}


@pytest.mark.parametrize(
    ("inherited", "given", "used"),
    [(None, QUERY_RESOURCES, QUERY_RESOURCES // 4), (None, 7, 7), (1, *[QUERY_RESOURCES] * 2)],
)
def test_only_inferred_lemmas_get_less_than_the_default_effort(inherited, given, used):
    script = {"start.inherited": inherited, "settings": ProverSettings(resources=given)}
    assert Inference(proof_subject(script), {}).last_prover_settings.resources == used


OTHER_QUORUMS = Mock(claims=["safe"], model=Mock(sizes={}, quorums={int: []}))


@pytest.mark.parametrize(
    ("replayed", "script", "code"),
    [
        (BUG, {}, ExitCode.SAFETY),
        (None, {}, ExitCode.INCONCLUSIVE),
        (OTHER_QUORUMS, {"is_imported_from_tla": True}, ExitCode.INCONCLUSIVE),
        (
            OTHER_QUORUMS,
            {"is_imported_from_tla": True, "refuter.model_check.return_value": BUG},
            ExitCode.SAFETY,
        ),
    ],
    ids=["replayed", "not replayed", "other quorums", "the module's quorums"],
)
def test_a_walk_refutes_only_if_the_protocol_can_take_it(replayed, script, code, monkeypatch):
    stub(monkeypatch, inference, replay_violation=replayed, explain_failed_replay="abstract")
    stage = Inference(proof_subject({"start.proof.instances": []} | script), {})
    stage.search = new_search()
    assert stage.replay(Mock()).code is code


def test_a_stop_before_the_first_search_has_a_report():
    assert Inference(proof_subject(), {}).build_incomplete_result("late").reason == "late"


def test_an_open_search_of_the_generalised_protocol_is_followed_by_an_exact_one(infer):
    search = new_search({"vocabulary.protocol.is_exact": False, RUNS: [False, False]})
    assert infer({}, search)[0] == NO_LEMMA
    assert Inference.start_search.call_count == 2


@pytest.mark.parametrize("is_exact", [True, False])
def test_a_proof_without_instances_gets_those_of_the_exact_protocol(is_exact, infer, monkeypatch):
    def sample(bounds):
        search.walks = {Mock(bounds=bounds): []}

    search = new_search({"vocabulary.protocol.is_exact": is_exact, "walks": {}})
    search.encode_and_sample_instance = sample
    stub(monkeypatch, inference, initial_instance_sizes=[SMALL], models_covering_actions=["model"])
    monkeypatch.setattr(inference, "replace", lambda x, **new: vars(x).update(new) or x)
    script = {"start.proof.instances": [], PROVE: [PROVED]}
    script |= dict.fromkeys(("settings", "quick_prover_settings"), Mock(resources=1, is_inferred=0))
    outcome, subject = infer(script, search)
    assert (outcome, subject.start.proof.instances) == (Concluded(PROVED), ["model"])
    assert Inference.start_search.call_count == (1 if is_exact else 2)


def test_a_refusal_of_the_generalised_protocol_needs_no_exact_search(infer):
    search = new_search({"vocabulary.protocol.is_exact": False})
    assert infer(UNREADABLE, search)[0] == Concluded(EMPTY, NOT_FIRST_ORDER)
    assert Inference.start_search.call_count == 1


def test_a_hard_obligation_is_tried_again_with_minimal_hints(infer):
    hard = proof_result(ExitCode.INCONCLUSIVE, [Mock(status=ProofStatus.UNKNOWN, model_sizes=())])
    assert infer({PROVE: [hard, PROVED]}, new_search())[0] == Concluded(PROVED)
    assert inference.add_inferred_lemmas.call_args.args[2] == {hard.unproved[0].name}


def test_no_larger_instance_follows_from_none():
    search = new_search({"instances": []})
    assert [*Inference(proof_subject(), {}).next_instance_sizes(search, None)] == []


def test_a_verdict_of_one_search_ends_the_others(infer, monkeypatch):
    stub(monkeypatch, Inference, other_searches=iter([other := new_search()]))
    assert infer({PROVE: [VIOLATED]}, new_search())[0] == REFUTED
    other.run.assert_not_called()


def test_a_lemma_that_a_run_breaks_is_not_replaced_by_another(infer):
    search = new_search({"avoid_predicate_of.return_value": True})
    assert infer({PROVE: [UNPROVED, VIOLATED]}, search)[0] == INDUCTIVE


def test_the_lemmas_of_an_open_search_are_kept_for_the_next(infer):
    infer({}, new_search({RUNS: [False], "lemmas": ["lemma"], "claims": {"lemma": "claim"}}))
    assert [*inference.LemmaCache().write.call_args.args[0]] == [("lemma", "claim")]


@pytest.mark.parametrize("is_log", [True, False])
def test_only_a_variant_of_a_log_has_a_limit_on_gates(is_log, monkeypatch):
    stub(monkeypatch, inference, LemmaSearch=Mock())
    subject = proof_subject({"is_variant_of_log": is_log, "effort.limits": SearchLimits()})
    Inference(subject, {}).start_search()
    assert (inference.LemmaSearch.call_args.args[2].gates == inference.GATES_OF_LOG) == is_log


def test_too_many_gates_end_the_search_and_another_refusal_skips_the_instance(monkeypatch):
    stub(monkeypatch, inference, initial_instance_sizes=[SMALL, LARGE])
    answers = [None, Unsupported("too many choices"), None, TooManyGatesError("too large")]
    search = new_search({"walks": {}, "encode_and_sample_instance.side_effect": answers})
    Inference(proof_subject(), {}).sample_first_instances(search)
    with pytest.raises(TooManyGatesError):
        Inference(proof_subject(), {}).sample_first_instances(search)
