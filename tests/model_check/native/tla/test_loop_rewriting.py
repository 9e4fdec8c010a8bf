"""Hoisted guards and shared filters keep the steps and the errors that the evaluator finds."""

from random import Random
from unittest.mock import patch

import pytest

from ballotproof.model_check.native.tla.compile import program, tag_filters, unswitching
from ballotproof.model_check.native.tla.search.breadth_first import TlaSearch

from .test_native import outcome, put

MODULE = r"""EXTENDS Integers, FiniteSets
VARIABLES sent, up, n
Init == sent = [kind : 0..2, to : 1..2] \cup ODD /\ up \in {{}, {1, 3}} /\ n = 0
Next == n < 3 /\ up' = up /\ ((n' = n + 1 /\ sent' = sent) \/ (BODY))"""
PREFIXES = [
    r"\E j \in 1..(3 \div (2 - n)) : j > 1", r"\E k \in up : i /= k", r"3 \div (3 - i) > 0",
    r"\E l \in (IF n = 2 THEN 7 ELSE up) : l > 0", "LET a == i + n IN a > 1 /\\ a < 5", "i < 3",
]  # fmt: skip
GUARDS = ["n = 1", "n > 7", "n < 2", r"1 \div n > 0", r"n \in up"]
SCANS = [
    r"\E m \in sent : m.kind = 1 /\ m.to = i", r"~\E m \in sent : m.kind = 1 /\ m.to = 3",
    r"~\E m \in sent : m.kind = 1 /\ 1 \div (2 - m.to) > n", r"\E m \in sent : m.kind = 1",
    r"Cardinality({m \in sent : m.kind = 1}) > i", r"{m \in sent : m.kind = 1 /\ m.to < 2} /= {}",
    r"\A j \in up : \E m \in sent : m.kind = 1 /\ m.to <= j",
]  # fmt: skip
ODD = ["{}", "{}", "{[to |-> 1]}", "{[a |-> 1, b |-> 1, to |-> 1]}"]


def agreed_outcome(folder, parts, odd="{}"):
    effect = r"n' = n /\ sent' = {x \in sent : x.to /= i}"
    body = r"\E i \in up : " + r" /\ ".join([*parts, effect])
    text = MODULE.replace("BODY", body).replace("ODD", odd)
    path = put(folder, text, "INIT Init NEXT Next CHECK_DEADLOCK FALSE")
    found = outcome(path, "native")
    assert found == outcome(path, "interpret"), text
    return found


@pytest.fixture(autouse=True)
def without_validation(monkeypatch):
    """It would report the errors that the kernel has lost."""
    monkeypatch.setattr(TlaSearch, "_cross_check_with_evaluator", lambda _: None)


def test_hoisted_guards_agree_with_the_evaluator(tmp_path):
    hoisted, errors = set(), 0

    def find(*given):
        found = unswitching.find_invariant_guard(*given)
        hoisted.update([seed] * (found is not None))
        return found

    with patch.object(program, "find_invariant_guard", find):
        for seed in range(40):
            random = Random(seed)
            parts = [*random.sample(PREFIXES, 2), random.choice(GUARDS)]
            errors += agreed_outcome(tmp_path, parts) is None
    assert len(hoisted) > 10
    assert 5 < errors < 38


def test_shared_filters_agree_with_the_evaluator(tmp_path):
    rewritten, errors = set(), 0

    def rewrite(t, loop, slot):
        found = tag_filters.filter_by_tag(t, loop, slot)
        rewritten.update([(loop.op, found.op)] * (found is not loop))
        return found

    with patch.object(program, "filter_by_tag", rewrite):
        for seed in range(30):
            random = Random(seed)
            parts = [f"({x})" for x in random.sample(SCANS, 3)]
            errors += agreed_outcome(tmp_path, parts, random.choice(ODD)) is None
    assert {loop for loop, found in rewritten if found == "let"} == {
        "any",
        "eager_exists",
        "filter",
    }
    assert ("filter", "filter") in rewritten
    assert 5 < errors < 25
