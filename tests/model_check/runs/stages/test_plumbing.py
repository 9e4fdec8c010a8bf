"""What the stage of routine lemmas makes of its samples, and of each answer of the prover."""

from unittest.mock import MagicMock, Mock

import pytest

from ballotproof.model_check.ir import sorts
from ballotproof.model_check.runs.plans.stage import NotApplicable, Open
from ballotproof.model_check.runs.stages import plumbing
from ballotproof.spec.lang.errors import SpecError

from .scripted import (
    BUG,
    OBLIGATION,
    PROVE,
    PROVED,
    REFUTED,
    UNPROVED,
    VIOLATED,
    Concluded,
    new_turn,
    proof_result,
    proof_subject,
    result_of,
    stub,
)

pytestmark = pytest.mark.critical


@pytest.fixture
def generate(monkeypatch):
    def run(result, samples=True):
        source = MagicMock(lemmas=[], is_late=False)
        stub(monkeypatch, plumbing, _sample=samples and Mock(), list_candidates=[], _keep_lemmas=1)
        stub(
            monkeypatch,
            plumbing,
            _read=(source, None),
            _select=Mock(results={}, needed=[]),
            replace=source,
        )
        script = {
            PROVE: [result],
            "given.conditions.invariant_order_indices": {},
            "given.false": [],
        }
        subject = proof_subject(script)
        subject.build_inference_result = lambda _, result, reason="": result_of(result, reason)
        return plumbing.run(subject, new_turn()), subject

    return run


def test_generated_lemmas_decide_only_through_the_prover(generate):
    assert generate(PROVED)[0] == Concluded(PROVED)
    assert generate(VIOLATED)[0] == REFUTED
    assert generate(PROVED, samples=None)[0] == NotApplicable("no instance can be sampled")


@pytest.mark.parametrize("broken", [None, BUG])
def test_generated_lemmas_are_kept_unless_a_run_breaks_one(broken, generate):
    outcome, subject = generate(proof_result(UNPROVED.code, [OBLIGATION], broken))
    assert (type(outcome), subject.begin_with.called) == (Open, broken is None)


SENT = Mock(sort=sorts.SetSort(sorts.INT), network=None)
SENT.name = "sent"
TWO, THREE = (Mock(sizes={"Id": x}) for x in (2, 3))


@pytest.mark.parametrize(
    ("instances", "fields", "sampled"),
    [([TWO], [SENT], THREE), ([], [SENT], None), ([THREE], [], None)],
    ids=["three nodes", "no instance", "no set network"],
)
def test_states_are_sampled_with_three_nodes(instances, fields, sampled, monkeypatch):
    stub(monkeypatch, plumbing, list_lawful_instances=instances, three_node_instances=iter([THREE]))
    stub(monkeypatch, plumbing, read_for_proof=Mock(fields=fields), depends_on_order=False)
    monkeypatch.setattr(plumbing, "Interpreter", lambda _, model: model)
    monkeypatch.setattr(plumbing, "Samples", lambda model, _: model)
    assert plumbing._sample(Mock()) is sampled


def test_an_error_that_no_candidate_has_caused_is_raised(monkeypatch):
    error = SpecError("BP101", "no", "", None)
    monkeypatch.setattr(plumbing, "generate_obligations", Mock(side_effect=[error, None]))
    stub(monkeypatch, plumbing, replace=Mock())
    with pytest.raises(SpecError):
        plumbing._read(Mock(lemmas=[]))


def test_each_lemma_lists_the_lemmas_that_its_proofs_have_used():
    def result(claim):
        return Mock(key=Mock(claim=claim), lemmas=("needed'", "dropped", claim))

    results = {x: result(x) for x in ("own", "dropped")}
    source = Mock(**{"start.proof.last": ["own"], "start.proof.of": object})
    assert plumbing._list_support(Mock(results=results, needed=["needed"]), source) == {
        "own": ("needed",)
    }
