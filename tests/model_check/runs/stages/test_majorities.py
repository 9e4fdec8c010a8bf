"""Majorities are assumed only for a variant that needs them, and whose models have them."""

from unittest.mock import Mock

import pytest

from ballotproof.model_check.runs.plans.stage import NotApplicable, Open
from ballotproof.model_check.runs.stages import majorities
from ballotproof.spec.nodes import raft

from .scripted import PROVE, PROVED, UNPROVED, Concluded, new_turn, proof_subject, stub

pytestmark = pytest.mark.critical


@pytest.mark.parametrize(
    ("script", "answers", "outcome"),
    [
        ({}, {}, Concluded(PROVED)),
        ({PROVE: [UNPROVED]}, {}, Open("the base's lemmas do not suffice")),
        ({"start.inherited": None}, {}, majorities.NO_COUNT),
        ({}, {"has_majorities": False}, NotApplicable("a model has other quorums than majorities")),
        ({}, {"_are_proved": True}, majorities.NO_COUNT),
    ],
)
def test_majorities_are_assumed_only_where_they_fit(script, answers, outcome, monkeypatch):
    defaults = {"has_majorities": True, "assumed_majorities": (), "_are_proved": False}
    defaults |= {"_list_counting_actions": [], "quorum_tests_of": [], "_as_argument": None}
    stub(monkeypatch, majorities, with_overrides=None, **defaults | answers)
    variant = {"start.inherited": Mock(), "start.overrides": [], "start.models": []}
    variant |= {"start.proof.protocol": raft.MODELS[0].protocol, PROVE: [PROVED]}
    assert majorities.run(proof_subject(variant | script), new_turn()) == outcome


def test_only_an_action_that_compares_a_count_of_the_nodes_needs_majorities(monkeypatch):
    counted, action = Mock(), Mock()
    counted.measure.of.name = "Id"
    stub(monkeypatch, majorities, _may_count=True)
    stub(monkeypatch, majorities, QueryEncoder=Mock(thresholds=Mock(found={1: counted})))
    conditions = Mock(**{"spec.actions": [action]})
    found = [majorities._list_counting_actions(conditions, x) for x in ("Id", "Command")]
    assert found == [[action.name], []]


def test_no_obligation_is_not_taken_for_all_obligations():
    subject = Mock()
    assert majorities._are_proved(subject, None, [])
    subject.begin_phase.assert_not_called()
