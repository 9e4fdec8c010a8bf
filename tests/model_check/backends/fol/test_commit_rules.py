"""Each spelling of Raft's commit rule is proved to commit only what a majority has.

The frame is a leader alone, which asserts that of each index that it commits. A rule that is off by
one has a call that fails this assertion, and must not be proved.
"""

from dataclasses import replace
from itertools import product
from textwrap import indent

import pytest

from ballotproof.model_check.induction.argument.prover import ArgumentProver
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.spec.lang.nodes.description import roles_of

from ....agree.two_engines import loaded
from .commit_rules import (
    COUNTED,
    FRAME,
    ONE_AT_A_TIME,
    RANKED,
    RULES,
    WRONG,
    write_rule,
)


def has_failing_call(rule):
    """Whether plain Python fails the assertion for a leader of three, with logs up to length 2."""
    with loaded(write_rule(rule).replace("Id: 2", "Id: 3")) as (model,):
        (leader,) = roles_of(model.protocol)
        leader.output = lambda *_: None
        with model.universe() as universe:
            me, *others = universe.elements[next(iter(model.sizes))]
            for size, *match in product(range(3), repeat=3):
                node = leader(me=me)
                node.size, node.match = size, dict(zip(others, match, strict=True))
                try:
                    node.on_request(True)
                except AssertionError:
                    return True
    return False


def is_proved(rule, *, thorough):
    with loaded(write_rule(rule)) as (model,):
        conditions = generate_obligations(build_starting_proof(model.protocol, [model]).proof)
        own = [x for x in conditions.obligations if x.action_name == "request"]
        results = Prover(conditions, ProverSettings(resources=500_000, thorough=thorough)).prove(
            own
        )
    return all(x.status.holds for x in results.values())


@pytest.mark.parametrize("name", RULES)
def test_a_rule_is_proved(name):
    assert not has_failing_call(RULES[name])
    assert is_proved(RULES[name], thorough=True)


@pytest.mark.critical
@pytest.mark.parametrize("name", WRONG)
def test_a_rule_that_commits_too_much_is_not(name):
    assert has_failing_call(WRONG[name])
    assert not is_proved(WRONG[name], thorough=False)


def test_the_last_item_of_a_sorted_list_is_the_greatest():
    """This needs `Multiset.kth_greatest`, as the medians need `encode_kth_greatest`."""
    listed = "sorted([self.size if p == self.me else self.match[p] for p in Id])"
    assert is_proved(f"assert {listed}[-1] >= self.size", thorough=False)


@pytest.mark.parametrize(
    ("rule", "right", "wrong"),
    [
        (ONE_AT_A_TIME, "m > self.done", "m >= self.done"),
        (RANKED, "2 * c >", "2 * c + 2 >"),
        (COUNTED, "c = 0", "c = 1"),
    ],
    ids=["one at a time", "ranked", "counted"],
)
def test_a_rule_is_proved_without_triggers_but_not_its_twin(rule, right, wrong):
    """That is the prover which a variant of Raft gets if it counts."""

    def is_argued(text):
        with loaded(FRAME.replace("RULE", indent(text, " " * 8))) as (model,):
            proof = build_starting_proof(model.protocol, [model]).proof
            conditions = generate_obligations(replace(proof, triggers="automatic"))
            own = [x for x in conditions.obligations if x.action_name == "request"]
            results = ArgumentProver(conditions, ProverSettings(thorough=False)).prove(own)
        return all(x.status.holds for x in results.values())

    assert has_failing_call(rule.replace(right, wrong))
    assert [is_argued(rule), is_argued(rule.replace(right, wrong))] == [True, False]
