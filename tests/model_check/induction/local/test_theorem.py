"""Each machine's theorem is proved, from premises that can hold, and needs each rule."""

import pytest

from ballotproof.model_check.backends.fol import terms as t
from ballotproof.model_check.induction.local.runs import Sampler
from ballotproof.model_check.induction.local.theorem import read_theorem
from ballotproof.proofs.machine import multi_paxos_facts, paxos_facts
from ballotproof.proofs.machine.raft import MACHINE
from ballotproof.spec.lang import Model
from ballotproof.spec.machine.language import Kind, members_of
from ballotproof.spec.machine.lemmas import Method, lemmas_of
from ballotproof.spec.nodes.raft import Command, Id, RaftCluster

pytestmark = pytest.mark.critical


MACHINES = {"raft": MACHINE, "paxos": paxos_facts.MACHINE, "multi_paxos": multi_paxos_facts.MACHINE}
RULES = [(k, x) for k in ("raft", "paxos") for x in members_of(MACHINES[k].theorem, Kind.RULE)]


@pytest.fixture(scope="module", params=MACHINES)
def theorem(request):
    return read_theorem(MACHINES[request.param])


def test_each_lemma_is_proved_with_the_first_seed(theorem):
    assert [x.name for x in theorem.list_queries() if not theorem.is_proved(x)] == []


def test_no_query_has_contradictory_premises(theorem, sample):
    queries = [*theorem.list_queries()][:: 12 if sample else 1]
    absurd = (x._replace(goal=t.conjunction((x.goal, t.negate(x.goal)))) for x in queries)
    assert [x.name for x in absurd if theorem.is_proved(x)] == []


@pytest.mark.parametrize(("theorem", "rule"), RULES, indirect=["theorem"])
def test_the_proof_needs_each_rule(theorem, rule):
    formula = theorem.state_rules()[rule]
    without = (
        x._replace(premises=[p for p in x.premises if p is not formula])
        for x in theorem.list_queries()
        if formula in x.premises
    )
    assert not all(map(theorem.is_proved, without))


def test_the_lemmas_hold_in_plain_python_after_runs_of_raft(sample):
    """So the formulas mean what the text does."""
    constants = {"max_term": 4, "max_log": 3}
    model = Model(name="", protocol=RaftCluster, sizes={Id: 3, Command: 2}, constants=constants)
    sampler = Sampler(model, MACHINE.theorem, MACHINE.view, Id)
    lemmas = [k for k, x in lemmas_of(MACHINE.theorem).items() if x.method is not Method.STEP]
    committed = 0
    with sampler.execution.universe:
        for _ in range(3 if sample else 5):
            *_, last = sampler.draw_run()
            committed += last.state.total()
            for name in lemmas:
                lemma = getattr(last.state, name)
                is_about_server = lemma.__code__.co_argcount > 1
                assert all(map(lemma, Id)) if is_about_server else lemma(), name
    assert committed
