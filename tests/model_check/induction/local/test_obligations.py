"""What the contexts of a local proof owe and assume. A small base keeps these tests quick."""

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.induction.local.attempts import Attempts
from ballotproof.model_check.induction.local.obligations import (
    ANY_STATE,
    DEFINED,
    FIRST_STATE,
    LATER_STEP,
    Obligations,
)
from ballotproof.model_check.induction.local.solver import Axioms, Limits, Solver
from ballotproof.model_check.induction.solving.prover import ProverSettings

from .attempts import begin

pytestmark = pytest.mark.critical

TEXT = """
from ballotproof import Cluster, invariant, step_invariant
from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.paxos import History
from ballotproof.spec.nodes.paxos import *

class Mine(Paxos): ...

class Mines(PaxosCluster, Cluster[Mine]):
    @step_invariant
    def stays(self, after: "Mines") -> bool:
        return all(after.nodes[s].promised == self.nodes[s].promised for s in Id)

    @invariant
    def divides(self) -> bool:
        return all(0 // self.nodes[s].round == 0 for s in Id)

@fact
def to_itself(h: History, sender: Id, to: Id, m: Prepare) -> bool:
    return sender == to

@fact
def below_itself(h: History, node: Mine) -> bool:
    return node.round in range(node.round)
"""


@pytest.fixture(scope="module")
def obligations(tmp_path_factory):
    (file := tmp_path_factory.mktemp("owed") / "owed_by_paxos.py").write_text(TEXT, "utf-8")
    proof = begin(file)
    return Obligations(proof.subject, proof.written)


def test_a_step_invariant_is_owed_also_where_no_single_node_acts(obligations, monkeypatch):
    monkeypatch.setattr(obligations, "_find_acting_node", lambda *_: None)
    steps = [x for x in obligations.list_contexts() if x.case and "for errors" not in x.name]
    assert {"stays" in x.goals for x in steps} == {True}


def test_a_message_of_one_class_does_not_stand_for_one_of_another(obligations):
    """A class may have no message that satisfies its facts, and would then prove anything."""
    (later,) = (x for x in obligations.list_contexts() if x.name == LATER_STEP)
    classes = {}
    for fact in (x for x in obligations.facts if x.name in later.goals):
        symbols = {x.function for x in t.subterms(later.goals[fact.name]()) if x.function}
        for switch in (x for x in symbols if x.name.startswith("exists.")):
            classes.setdefault(switch, set()).add(fact.about)
    assert len(classes) > 1
    assert {len(x) for x in classes.values()} == {1}


def test_a_kept_answer_serves_only_the_same_assumptions(obligations):
    goal, other = (t.apply_function(t.Function(x, (), t.BOOL)) for x in ("goal", "other"))
    answers = {}

    def prove(assumed):
        solver = Solver(Axioms(obligations.subject.vocabulary, ()), depth=8, answers=answers)
        solver.assume([assumed])
        return solver.prove(goal, (), Limits(1_000_000))

    assert [prove(x([goal, other])) for x in (t.conjunction, t.disjunction)] == [(), None]


def follows(obligations, context, goal):
    (found,) = (x for x in obligations.list_contexts() if x.name == context)
    formula = {**found.rules, **found.goals}[goal]()
    attempts = Attempts(obligations, found, ProverSettings(), {}, 0)
    return attempts.prove(goal, formula, (), is_guess=True) is not None


def test_each_invariant_must_be_free_of_errors(obligations):
    assert not follows(obligations, ANY_STATE, DEFINED)


def test_a_fact_about_a_message_tells_its_sender_from_its_recipient(obligations):
    goal = "to_itself of Prepare"
    contexts = [x.name for x in obligations.list_contexts() if x.name.startswith("request")]
    assert follows(obligations, FIRST_STATE, goal)
    assert not follows(obligations, contexts[-1], goal)


def test_a_range_does_not_have_its_end(obligations):
    assert follows(obligations, FIRST_STATE, "round_is_used")
    assert not follows(obligations, FIRST_STATE, "below_itself")
