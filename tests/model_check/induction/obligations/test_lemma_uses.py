"""Which invariants an obligation may assume after its step."""

from unittest.mock import Mock

import pytest

from ballotproof.model_check.induction.obligations.lemma_uses import LemmaUses
from ballotproof.model_check.induction.obligations.proof_obligations import (
    ANY_STATE,
    ObligationKind,
)
from ballotproof.spec.lang.errors import InternalError

pytestmark = pytest.mark.critical

ORDER = {"a": 0, "b": 1, "c": 2}


def new_rule(inherited=()):
    return LemmaUses(
        Mock(inherited=inherited, invariants_by_name=ORDER, invariant_order_indices=ORDER)
    )


def obligation(kind, claim="b", action="step"):
    return Mock(part=ObligationKind[kind], property_name=claim, action=action)


@pytest.mark.parametrize(
    ("given", "inherited", "allowed"),
    [
        (obligation("CONSECUTION"), (), ["a'"]),
        (obligation("CONSECUTION"), ("c",), []),
        (obligation("STEP"), (), ["a'", "b'", "c'"]),
        (obligation("STEP"), ("c",), []),
        (obligation("STEP", action=ANY_STATE), (), []),
        (obligation("DEFINED"), (), []),
    ],
)
def test_only_earlier_invariants_may_be_assumed(given, inherited, allowed):
    assert new_rule(inherited).list_after_step(given) == allowed


def test_an_implied_invariant_comes_after_its_premises():
    (rule := new_rule()).add_implication("a", ("c",))
    assert rule.list_after_step(obligation("CONSECUTION")) == []


def test_a_circle_through_an_implication_is_an_error():
    (rule := new_rule()).add_implication("a", ("b",))
    rule.require_no_circle([(obligation("CONSECUTION"), ["a"])])
    with pytest.raises(InternalError, match="rest on each other"):
        rule.require_no_circle([(obligation("CONSECUTION"), ["a'"])])
