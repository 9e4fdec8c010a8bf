"""A large native search under a VIEW is not green if TLC's order leads to a violation."""

from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.checking.languages import tla_reductions, tla_search
from ballotproof.model_check.checking.search_plan import SearchOrder
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.spec.lang.errors import SpecError

from ...tla.checking import report_of, traces_of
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
    with patch.multiple(tla_reductions, REPEATED_STEPS=0, VIEW_ALLOWANCE=100, NATIVE_FACTOR=0):
        return checked(path, "native")


@pytest.mark.parametrize("more", ["", "SYMMETRY All"])
@pytest.mark.parametrize("guard", ["hidden = <<1, 0>>", "hidden = <<0, 1>>"])
def test_a_violation_is_found_whichever_rival_leads_to_it(guard, more, tmp_path):
    verdict, _ = check_as_large(tmp_path, guard, more=more)
    assert traces_of(verdict)["Inv"].states()[-1]["step"] == 2


def test_a_search_of_all_rivals_removes_the_proviso(tmp_path):
    verdict, _ = check_as_large(tmp_path, "hidden = <<step, step>>", idle="TRUE")
    assert (isinstance(verdict, Holds), verdict.evidence.states) == (True, 4)
    assert "is sound" not in report_of(verdict)


def test_tlcs_order_decides_if_the_rivals_are_too_many(tmp_path):
    verdict, _ = check_as_large(tmp_path, "hidden = <<step, step>>", idle="count >= 0")
    assert (verdict.evidence.engine, verdict.evidence.states) == ("evaluate", 4)
    assert "if VIEW is sound" in report_of(verdict)


@pytest.mark.parametrize("more", ["", "SYMMETRY All"])
@pytest.mark.parametrize("idle", ["TRUE", "count >= 0"])
def test_one_search_is_enough_without_rivals(idle, more, tmp_path):
    """Nothing reads ``hidden``, and states with another ``count`` are on another level."""
    verdict, search = check_as_large(tmp_path, "FALSE", idle, more)
    assert (verdict.evidence.engine, search.kernel.formulas.rival_variables) == ("native", ())
    assert "if VIEW is sound" in report_of(verdict)


@pytest.mark.parametrize("guard", ["hidden = <<1, 1>>", "hidden[1] + hidden[2] > 1"])
def test_values_that_no_test_tells_apart_are_no_rivals(guard, tmp_path):
    verdict, search = check_as_large(tmp_path, guard)
    assert (isinstance(verdict, Holds), search.kernel.formulas.rival_variables) == (True, ())
    assert "if VIEW is sound" in report_of(verdict)


@pytest.mark.parametrize("value", ["0", "1"])
@pytest.mark.parametrize("guard", [
    "hidden # <<>> /\\ hidden[1] = VALUE",
    "hidden[1] = step - VALUE",
    "\\E i \\in 1..step : hidden[i] = VALUE",
    "LET f[n \\in Nat] == IF n = 0 THEN hidden[1] ELSE f[n - 1] IN f[step] = VALUE",
])  # fmt: skip
def test_every_way_to_read_a_hidden_variable_makes_rivals(guard, value, tmp_path):
    verdict, _ = check_as_large(tmp_path, guard.replace("VALUE", value))
    assert traces_of(verdict)["Inv"].states()[-1]["step"] == 2


UPDATED = r"""EXTENDS Naturals, Sequences, TLC
VARIABLES step, hidden, log
Init == step = 0 /\ hidden = 0 /\ log = <<0>>
Pick == step = 0 /\ \E i, j \in step..1 : i # j /\ hidden' = i /\ step' = 1 /\ log' = <<i>>
Next == Pick \/ (step = 1 /\ step' = 2 /\ hidden' = hidden /\ log' = NEW)
View == step"""
HIDING = "INIT Init NEXT Next VIEW View CHECK_DEADLOCK FALSE"


@pytest.mark.parametrize("new", [
    "<<1 \\div (1 - hidden)>>",
    "Append(log, Assert(hidden = 0, 1))",
    "CASE hidden = 0 -> log",
    "[log EXCEPT ![1] = log[hidden + 1]]",
    "LET v == 1 % (1 - log[1]) IN <<v, v>>",
])  # fmt: skip
def test_an_error_in_the_new_value_of_a_hidden_variable_is_found(new, tmp_path):
    with pytest.raises(SpecError, match="TLA300"):
        checked(put(tmp_path, UPDATED.replace("NEW", new), HIDING), "native")


@pytest.mark.parametrize("new", ["Append(log, hidden + 1)", "[log EXCEPT ![1] = @ + hidden]"])
def test_a_history_variable_makes_no_rivals(new, tmp_path):
    verdict, search = checked(put(tmp_path, UPDATED.replace("NEW", new), HIDING), "native")
    assert (isinstance(verdict, Holds), search.kernel.formulas.rival_variables) == (True, ())


TYPED = r"""EXTENDS Naturals, Sequences, FiniteSets, TLC
VARIABLES step, hidden
Other == CHOOSE v : v \notin {}
Init == step = 0 /\ hidden = GOOD
Pick == step = 0 /\ step' = 1
        /\ \E i, j \in step..1 : i # j /\ hidden' = IF i = 1 THEN BAD ELSE GOOD
RECURSIVE Use(_)
Use(n) == IF n > 0 THEN Use(n - 1) ELSE hidden' = NEW
Next == Pick \/ (step = 1 /\ step' = 2 /\ ACTION)
View == step"""


def check_update(tmp_path, action="hidden' = NEW", **parts):
    text = TYPED.replace("ACTION", action)
    for name, part in parts.items():
        text = text.replace(name, str(part))
    return checked(put(tmp_path, text, HIDING + " CONSTANT Other = Other"), "native")


UPDATES = [  # a value, one for which the update fails, and the update
    ("0", '"a"', "hidden + 1"),
    ("<<>>", "0", "Append(hidden, step)"),
    ("<<>>", "{}", "hidden \\o <<step>>"),
    ("{0}", '{"a"}', "hidden \\cup {step}"),
    ("{[a |-> 0]}", "{[a |-> TRUE]}", "hidden \\cup {[a |-> step]}"),
    ("[a |-> 0]", '[a |-> "a"]', "[hidden EXCEPT !.a = @ + 1]"),
    ("[a |-> <<0>>]", "[a |-> 0]", "[hidden EXCEPT !.a[1] = step]"),
    ("[a |-> 0]", "0", '("b" :> 1) @@ hidden'),
    ("[a |-> 0]", "<<>>", "[hidden EXCEPT !.a = step]"),
    ("1", "Other", "[<<step>> EXCEPT ![hidden] = 0]"),
    ("<<>>", "<<0>>", "[hidden EXCEPT ![1] = 1 \\div (step - 1)]"),
]


@pytest.mark.parametrize(("good", "bad", "new"), UPDATES)
def test_a_hidden_value_of_another_type_is_an_error_if_tlc_explores_it(good, bad, new, tmp_path):
    """TLC explores the state with i = 1, and native code the other."""
    with pytest.raises(SpecError, match="TLA300"):
        check_update(tmp_path, GOOD=good, BAD=bad, NEW=new)


@pytest.mark.parametrize(("one", "other", "new"), [
    ("0", "1", "hidden + 1"),
    ("{}", "{[a |-> <<0>>]}", "hidden \\cup {[a |-> <<step, step>>]}"),
    ("[a |-> 0, b |-> <<>>]", "[a |-> 1, b |-> <<1>>]",
     "[hidden EXCEPT !.a = @ + (1 \\div step), !.b = Append(@, \"b\")]"),
])  # fmt: skip
def test_hidden_values_of_one_type_need_no_second_search(one, other, new, tmp_path):
    verdict, search = check_update(tmp_path, GOOD=one, BAD=other, NEW=new)
    assert (isinstance(verdict, Holds), search.kernel.formulas.rival_variables) == (True, ())


def test_a_hidden_variable_that_only_a_deep_recursion_reads_is_compared(tmp_path):
    with pytest.raises(SpecError, match="TLA300"):
        check_update(tmp_path, "Use(9)", GOOD=1, BAD=0, NEW="1 \\div hidden")


MANY = r"""EXTENDS Naturals
VARIABLES step, hidden, copy
Init == step = 0 /\ hidden = 0 /\ copy = 0
Pick == step = 0 /\ hidden' \in 1..3000 /\ step' = 1 /\ copy' = copy
Use == step \in 1..2 /\ step' = step + 1 /\ USE
Next == Pick \/ Use
View == step
P == """


@pytest.mark.parametrize(("use", "kind", "claim"), [
    ("UNCHANGED <<hidden, copy>>", "INVARIANT", "hidden # 2777"),
    ("hidden' = hidden /\\ copy' = hidden", "INVARIANT", "copy # 2777"),
    ("hidden' = hidden + 5000 /\\ copy' = copy", "INVARIANT", "hidden # 7777"),
    ("UNCHANGED <<hidden, copy>>", "PROPERTY", "[][step = 1 => hidden' # 2777]_step"),
])  # fmt: skip
def test_one_rival_among_many_equivalent_values_is_found(use, kind, claim, tmp_path):
    given = f"INIT Init NEXT Next VIEW View CHECK_DEADLOCK FALSE {kind} P"
    with patch.object(tla_reductions, "REPEATED_STEPS", 0):
        verdict, _ = checked(put(tmp_path, MANY.replace("USE", use) + claim, given), "native")
    assert [*traces_of(verdict)] == ["P"]


def test_a_small_search_without_rivals_is_not_repeated(tmp_path):
    path = put(tmp_path, MODULE.replace("GUARD", "FALSE").replace("IDLE", "TRUE"), GIVEN)
    with patch.object(tla_search, "TlcOrderSearch") as repeated:
        verdict, _ = checked(path, "native")
    assert (isinstance(verdict, Holds), repeated.call_count) == (True, 0)


def model_with(tmp_path, guard, idle="FALSE", invariant="step < 2"):
    text = MODULE.replace("GUARD", guard).replace("IDLE", idle).replace("step < 2", invariant)
    return TlaModel(put(tmp_path, text.replace("<<step, owner>>", "<<step, count>>"), GIVEN))


def test_a_depth_first_search_finds_what_tlcs_order_finds(tmp_path):
    verdict = check(model_with(tmp_path, "hidden = <<1, 0>>"), order=SearchOrder.DEPTH_FIRST)
    assert traces_of(verdict)["Inv"].states()[-1]["step"] == 2


def test_a_depth_first_search_keeps_its_result_if_tlcs_order_agrees(tmp_path):
    verdict = check(model_with(tmp_path, "FALSE"), order=SearchOrder.DEPTH_FIRST)
    assert (isinstance(verdict, Holds), verdict.evidence.engine_note) == (True, "")


def test_tlcs_order_is_followed_however_many_more_states_it_has(tmp_path):
    model = model_with(tmp_path, "FALSE", "hidden = <<1, 0>>", invariant="count < 50")
    with patch.multiple(tla_reductions, VIEW_ALLOWANCE=0, NATIVE_FACTOR=0):
        assert [*traces_of(check(model, engine=Engine.NATIVE))] == ["Inv"]
        assert check(model, engine=Engine.NATIVE, limits=Limits(states=30)).why is StopReason.STATES


ASYMMETRIC = r"""EXTENDS Naturals, TLC
CONSTANTS a, b
VARIABLES step, hidden
Init == step = 0 /\ hidden = {}
Next == step = 0 /\ step' = 1 /\ \E i, j \in {a, b} : i # j /\ hidden' = {i}
Inv == hidden # {b}
View == step
All == Permutations({a, b})"""


@pytest.mark.parametrize("steps", [0, tla_reductions.REPEATED_STEPS])
def test_states_that_an_unsound_symmetry_merges_are_rivals(steps, tmp_path):
    given = "INIT Init NEXT Next INVARIANT Inv VIEW View SYMMETRY All CHECK_DEADLOCK FALSE"
    path = put(tmp_path, ASYMMETRIC, given + " CONSTANTS a = a b = b")
    with patch.object(tla_reductions, "REPEATED_STEPS", steps):
        assert [*traces_of(checked(path, "native")[0])] == ["Inv"]


INLINED = r"""EXTENDS Naturals
VARIABLES step, hidden, table, log
Look == LET k == hidden + 1 IN <<table[k], k, k>>
Init == step = 0 /\ hidden = 0 /\ table = <<0>> /\ log = <<0>>
Pick == step = 0 /\ \E i, j \in 0..1 : i # j /\ hidden' = i /\ log' = log
Use == step = 1 /\ log' = [table EXCEPT ![2 - step] = <<@, Look>>] /\ hidden' = hidden
Next == (Pick \/ Use) /\ step' = step + 1 /\ table' = table
View == step"""


def test_a_definition_inside_an_except_may_apply_the_function_elsewhere(tmp_path):
    """The name k gets the slot that has the key of the EXCEPT."""
    with pytest.raises(SpecError, match="TLA300"):
        checked(put(tmp_path, INLINED, HIDING), "native")


REVISITED = r"""EXTENDS Naturals, TLC
CONSTANT P
VARIABLES hidden, owner, step
Init == step = 0 /\ owner \in P /\ hidden = owner
Next == step' = (step + 1) % 3 /\ owner' = owner
        /\ IF step < 2 THEN hidden' = hidden ELSE hidden' \in P \ {owner}
Inv == step = 1 => hidden = owner
View == <<step, owner>>
All == Permutations(P)"""


@pytest.mark.parametrize("steps", [0, tla_reductions.REPEATED_STEPS])
def test_a_hidden_variable_that_decides_tlcs_permutation_makes_rivals_of_any_level(steps, tmp_path):
    path = put(tmp_path, REVISITED, GIVEN + "SYMMETRY All")
    with patch.object(tla_reductions, "REPEATED_STEPS", steps):
        assert [*traces_of(checked(path, "native")[0])] == ["Inv"]


def test_a_hidden_model_value_that_is_not_permuted_needs_no_second_search(tmp_path):
    text = REVISITED.replace("CONSTANT P", "CONSTANT P, Q, First")
    text = text.replace("hidden = owner", "hidden = First").replace(r"P \ {owner}", r"Q \ {First}")
    path = put(tmp_path, text, GIVEN + "Q = {q, r} First = q SYMMETRY All")
    with patch.object(tla_reductions, "REPEATED_STEPS", 0):
        verdict, search = checked(path, "native")
    assert search.kernel.formulas.rival_variables == ()
    assert "if VIEW is sound" in report_of(verdict)


MANY_HIDDEN = r"""EXTENDS Naturals
VARIABLES hidden, step
Init == step = 0 /\ hidden = 0
Next == step < 5 /\ hidden + step < 99 /\ step' = step + 1 /\ hidden' \in 0..20
View == step"""


@pytest.mark.parametrize("factor", [0, tla_reductions.NATIVE_FACTOR])
def test_a_much_larger_native_search_is_preferred_to_the_evaluator(factor, tmp_path):
    with patch.multiple(tla_reductions, REPEATED_STEPS=0, VIEW_ALLOWANCE=0, NATIVE_FACTOR=factor):
        verdict, _ = checked(put(tmp_path, MANY_HIDDEN, HIDING), "native")
    assert verdict.evidence.states == 6
    assert ("if VIEW is sound" in report_of(verdict)) == (factor == 0)
