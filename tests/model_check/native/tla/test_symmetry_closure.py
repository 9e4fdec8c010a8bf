"""Expanding the images of states that make a choice gives the verdict of a search without SYMMETRY.

Method: a step notes whether a fixed element of P is the one that the state has picked. Each fault
is put behind both answers in turn, so the search with SYMMETRY misses it once.
"""

from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import RuntimeErrorWithTrace, check
from ballotproof.model_check.checking.languages import tla_reductions
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.native.tla.search import symmetry_closure
from ballotproof.spec.lang.errors import InternalError

from ...tla.checking import report_of
from .test_compression import compressing
from .test_native import put
from .test_resources import MODULE as GOSSIP
from .test_resources import answer, natively

MODULE = r"""EXTENDS SequencesExt, FiniteSetsExt
CONSTANTS P, Faulty
VARIABLES x, phase, hit
Init == x = {} /\ phase = 0 /\ hit = FALSE
Both == P \cup x
RECURSIVE First(_, _)
First(S, n) == IF n = 0 THEN CHOOSE p \in S : TRUE ELSE First(S, n - 1)
Note(b) == hit' = b /\ phase' = 2 /\ x' = x
Pick == phase = 0 /\ \E p \in P : x' = {p} /\ phase' = 1 /\ hit' = hit
Count == phase >= 2 /\ phase' = phase + 1 /\ UNCHANGED <<x, hit>>
Is(n) == phase = n /\ hit = Faulty
Next == Pick \/ (phase = 1 /\ CHOICE) \/ (GUARD /\ Count)
All == Permutations(P)
Within == phase < 6
Inv == ~Is(4)
Edge == ~Is(6)
Steps == [][~Is(4)]_phase
Chooses == Is(4) => (CHOOSE p \in Both \ x : TRUE) # (CHOOSE p \in Both : TRUE)"""
PLAIN = r"Note((CHOOSE p \in Both : TRUE) \in x)"
CHOICES = [
    PLAIN,
    r"LET q == CHOOSE p \in Both : TRUE IN x # {} /\ Note(q \in x)",
    r"IF (CHOOSE p \in Both : TRUE) \in x THEN Note(TRUE) ELSE Note(FALSE)",
    r"IF x = {} THEN Note(TRUE) ELSE \E q \in x : Note(q = SetToSeq(Both)[1])",
    r"\E q \in {CHOOSE p \in Both : TRUE} : Note(q \in x)",
    r"\E b \in BOOLEAN : b = (First(Both, phase) \in x) /\ Note(b)",
    r"\E q \in P : q \in x /\ Note(q = FoldSet(LAMBDA p, last : p, q, Both))",
]


@pytest.fixture(autouse=True)
def _try_every_model(monkeypatch):
    monkeypatch.setattr(tla_reductions, "WORTH_IMAGES", 0)
    monkeypatch.setattr(symmetry_closure, "MOST_CHOOSING", 1)


def verdicts(folder, choice=PLAIN, guard="TRUE", more=""):
    """Yield the verdicts with SYMMETRY and without it, for a fault behind each answer."""
    for faulty in ("TRUE", "FALSE"):
        module = MODULE.replace("CHOICE", choice).replace("GUARD", guard)
        given = f"CONSTANTS P = {{a, b, c}} Faulty = {faulty} INIT Init NEXT Next {more}"
        reduced = natively(TlaModel(put(folder, module, f"{given} SYMMETRY All")))
        yield reduced, check(TlaModel(put(folder, module, given)), engine=Engine.INTERPRET)


@pytest.mark.parametrize("choice", CHOICES)
def test_a_violation_is_found_wherever_the_choice_is(choice, tmp_path):
    for reduced, whole in verdicts(tmp_path, choice, more="CONSTRAINT Within INVARIANT Inv"):
        assert answer(reduced) == answer(whole) == {"Inv": 4}


@pytest.mark.parametrize("choice", CHOICES)
def test_a_model_that_holds_is_searched_once(choice, tmp_path):
    reduced, whole = next(verdicts(tmp_path, choice, more="CONSTRAINT Within"))
    assert (type(reduced), reduced.evidence.states, whole.evidence.states) == (Holds, 6, 16)
    assert "expanded under every permutation" in report_of(reduced)


@pytest.mark.parametrize(("guard", "more", "expected"), [
    ("~Is(4)", "", {"deadlock": 4}),
    ("TRUE", "INVARIANT Edge", {"Edge": 6}),
    ("TRUE", "PROPERTY Steps", {"Steps": 5}),
])  # fmt: skip
def test_every_kind_of_violation_is_found(guard, more, expected, tmp_path):
    for reduced, whole in verdicts(tmp_path, guard=guard, more=f"CONSTRAINT Within {more}"):
        assert answer(reduced) == answer(whole) == expected


@pytest.mark.parametrize("negation", ["", "~"])
def test_an_error_is_found(negation, tmp_path):
    guard = rf"(phase = 4 /\ {negation}hit => x[1])"
    with pytest.raises(RuntimeErrorWithTrace):
        next(verdicts(tmp_path, guard=guard, more="CONSTRAINT Within"))


def test_a_choice_in_a_property_needs_the_second_search(tmp_path):
    found = [*verdicts(tmp_path, more="CONSTRAINT Within INVARIANT Chooses")]
    assert [isinstance(x, Holds) for pair in found for x in pair] == [True, True, False, False]
    assert "searched without it" in report_of(found[0][0])


@pytest.mark.parametrize(("share", "said"), [(0.2, "every permutation"), (0.1, "without it")])
def test_guards_limit_the_states_that_may_choose(share, said, tmp_path):
    """One of the seven stored states is in phase 1."""
    with patch.object(symmetry_closure, "MOST_CHOOSING", share):
        reduced, _ = next(verdicts(tmp_path, more="CONSTRAINT Within"))
    assert said in report_of(reduced)


@pytest.mark.parametrize("choice", CHOICES)
def test_validation_stops_a_guard_that_exempts_a_choice(choice, tmp_path):
    """No property is checked, so nothing else can notice."""
    with (
        patch.object(symmetry_closure, "_condition_to_reach_choose", lambda t, *_: t.false),
        pytest.raises(InternalError, match="than SYMMETRY implies"),
    ):
        next(verdicts(tmp_path, choice, more="CONSTRAINT Within"))


def test_many_states_in_a_compressed_store(tmp_path):
    step = r"last # <<>> /\ last' = <<[from |-> CHOOSE p \in knows[last[1].from] : TRUE]>>"
    step += r" /\ count = 4 /\ b' = 3 /\ UNCHANGED <<knows, count, a>>"
    module = GOSSIP.replace(r"Tell \/ Tick", rf"Tell \/ Tick \/ ({step})")
    given = "CONSTANT P = {p1, p2, p3} SPECIFICATION Spec SYMMETRY All INVARIANT Safe"
    model = TlaModel(put(tmp_path, module, given))
    with compressing() as counts:
        with patch.object(symmetry_closure, "AT_ONCE", 5):
            once = natively(model, threads=3)
        with patch.object(symmetry_closure, "MOST_NEW", -1):
            twice = natively(model)
    assert (answer(once), type(once), max(counts) > 64) == (answer(twice), Holds, True)
    assert "expanded under every permutation" in report_of(once)
    assert "searched without it" in report_of(twice)
