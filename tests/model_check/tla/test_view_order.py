"""A large native search under a VIEW is not green if TLC's order leads to a violation."""

from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.languages import tla

from .checking import report_of, traces_of
from .test_native import checked, put

# TLC takes the first name fastest, and explores hidden = <<1, 0>>; native code explores <<0, 1>>.
MODULE = r"""EXTENDS Naturals, TLC
CONSTANT P
VARIABLES step, hidden, count, owner
Init == step = 0 /\ hidden = <<>> /\ count = 0 /\ owner \in P
Pick == step = 0 /\ \E i, j \in 0..1 : i # j /\ hidden' = <<i, j>> /\ step' = 1 /\ count' = count
Use == step = 1 /\ GUARD /\ step' = 2 /\ UNCHANGED <<hidden, count>>
Idle == IDLE /\ count' = count + 1 /\ UNCHANGED <<step, hidden>>
Next == (Pick \/ Use \/ Idle) /\ owner' \in P
Inv == step < 2
View == <<step, owner>>
All == Permutations(P)"""
GIVEN = "INIT Init NEXT Next INVARIANT Inv VIEW View CHECK_DEADLOCK FALSE CONSTANT P = {a, b} "


def check_as_large(tmp_path, guard, idle="FALSE", more=""):
    path = put(tmp_path, MODULE.replace("GUARD", guard).replace("IDLE", idle), GIVEN + more)
    with patch.multiple(tla, REPEATED_STEPS=0, VIEW_ALLOWANCE=100):
        return checked(path, "native")


@pytest.mark.parametrize("more", ["", "SYMMETRY All"])
@pytest.mark.parametrize("guard", ["hidden = <<1, 0>>", "hidden = <<0, 1>>"])
def test_a_violation_is_found_whichever_rival_leads_to_it(guard, more, tmp_path):
    verdict, _ = check_as_large(tmp_path, guard, more=more)
    assert traces_of(verdict)["Inv"].states()[-1]["step"] == 2


def test_a_search_of_all_rivals_removes_the_proviso(tmp_path):
    verdict, _ = check_as_large(tmp_path, "hidden = <<1, 1>>", idle="TRUE")
    assert (isinstance(verdict, Holds), verdict.evidence.states) == (True, 4)
    assert "is sound" not in report_of(verdict)


def test_tlcs_order_decides_if_the_rivals_are_too_many(tmp_path):
    verdict, _ = check_as_large(tmp_path, "hidden = <<1, 1>>", idle="count >= 0")
    assert (verdict.evidence.engine, verdict.evidence.states) == ("evaluate", 4)
    assert "if VIEW is sound" in report_of(verdict)


@pytest.mark.parametrize("more", ["", "SYMMETRY All"])
@pytest.mark.parametrize("idle", ["TRUE", "count >= 0"])
def test_one_search_is_enough_without_rivals(idle, more, tmp_path):
    """Nothing reads ``hidden``, and states with another ``count`` are on another level."""
    verdict, search = check_as_large(tmp_path, "FALSE", idle, more)
    assert (verdict.evidence.engine, search.kernel.formulas.rival_variables) == ("native", ())
    assert "if VIEW is sound" in report_of(verdict)


def test_a_small_search_without_rivals_is_not_repeated(tmp_path):
    path = put(tmp_path, MODULE.replace("GUARD", "FALSE").replace("IDLE", "TRUE"), GIVEN)
    with patch.object(tla, "OrderedSearch") as repeated:
        verdict, _ = checked(path, "native")
    assert (isinstance(verdict, Holds), repeated.call_count) == (True, 0)
