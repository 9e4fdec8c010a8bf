"""What wellformed refuses, stage by stage; and that it accepts what the front end makes."""

from __future__ import annotations

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.ir.sorts import (
    BOOL,
    INT,
    OptionSort,
    SeqSort,
    SetSort,
    UnionSort,
    is_subsort,
)
from ballotproof.model_check.ir.wellformed import LoweringStage, check_wellformed
from ballotproof.spec.lang.errors import InternalError, Span
from ballotproof.spec.lang.model import Model

from .. import build as b
from ..every_construct import MODELS

P, X = n.Var("p", BOOL), n.Var("x", INT)
NODES = n.WholeSort(b.NODE, SetSort(b.NODE))
ASKS = n.ClassFilter(b.SENT, b.ASK, SetSort(b.ASK))
M = n.Var("m", b.ASK)
DRAWN = (n.Parameter("m", b.ASK, drawn=True),)
TRUE = n.Literal(True, BOOL)


def refused(spec: n.Spec, stage: LoweringStage, *words: str) -> None:
    with pytest.raises(InternalError) as error:
        check_wellformed(spec, stage)
    for word in words:
        assert word in str(error.value)


@pytest.mark.parametrize("model", MODELS, ids=lambda m: m.name)
def test_what_the_front_end_makes_is_accepted(model: Model) -> None:
    check_wellformed(read(model.protocol, model), LoweringStage.READ)


def test_a_small_specification_is_accepted() -> None:
    draw = b.action("take", n.Choose("m", b.ASK, b.SENT), b.send(M), parameters=DRAWN)
    for stage in LoweringStage:
        check_wellformed(b.spec(b.action("step", b.add(1)), draw), stage)


def test_the_node_and_its_place_are_named() -> None:
    span = Span("paxos.py", 7, 4, 7, 9)
    spec = b.spec(b.action("step", n.Require(n.Lt(X, b.lit(1), span=span))))
    refused(spec, LoweringStage.READ, "x is not bound", "`x`")
    wrong = n.Lt(b.COUNT, n.Literal(True, BOOL), span=span)
    spec = b.spec(b.action("step", n.Require(wrong)))
    refused(spec, LoweringStage.READ, "paxos.py:7:5", "int and bool", "`count < True`")


@pytest.mark.parametrize(
    ("e", "words"),
    [
        (n.Add(b.lit(1), TRUE), "expected int, found bool"),
        (n.Not(b.lit(1)), "expected bool, found int"),
        (n.Literal(None, INT), "None of sort int"),
        (n.Literal(True, INT), "bool of sort int"),
        (n.LeastElement(b.NODE), "no first element"),
        (n.Field("nothing", INT), "no field nothing"),
        (n.Field("count", BOOL), "is a int"),
        (n.Constant("nothing", INT), "no constant"),
        (n.NextField("count", INT), "no state after a step"),
        (n.Record(b.ASK, ()), "wrong number of fields"),
        (n.Record(b.ASK, (b.lit(1),)), "expected Ballot"),
        (n.Attr(n.Record(b.ASK, (n.LeastElement(b.BALLOT),)), "node", b.NODE), "no field node"),
        (n.Unwrap(b.COUNT, INT), "never None"),
        (n.IsNone(b.COUNT), "never None"),
        (n.Eq(b.COUNT, TRUE), "never bool"),
        (n.Lt(n.LeastElement(b.BALLOT), b.lit(1)), "Ballot and int"),
        (n.MapGet(b.PROMISED, b.lit(1), OptionSort(b.BALLOT)), "expected Node"),
        (n.MapGet(b.COUNT, b.lit(1), INT), "not a map"),
        (n.In(b.COUNT, b.SENT), "never Ask"),
        (n.SeqItem(b.LOG, TRUE, INT), "expected int"),
        (n.If(TRUE, b.lit(1), TRUE, INT), "expected int, found bool"),
        (n.Call("nothing", (), INT), "no helper nothing"),
        (b.every("m", ASKS, b.lit(1)), "expected bool"),
        (n.Size(b.COUNT), "not a domain"),
        (n.Fold(n.FoldOp.MAX, TRUE, (), BOOL), "has no order"),
        (n.Fold(n.FoldOp.ANY, TRUE, (), BOOL, default=TRUE), "default that is never taken"),
        (n.SetOf((b.lit(1),), SetSort(BOOL)), "expected bool"),
        (n.SubsetMembers(b.COUNT, SetSort(b.NODE)), "no members"),
        (n.Tuple((b.lit(1),), INT), "implied tuple[int]"),
    ],
)
def test_sorts_must_be_those_of_the_parts(e: n.Expr, words: str) -> None:
    refused(b.spec(b.action("step", n.Let("y", e))), LoweringStage.READ, words)


def test_a_name_is_bound_once_on_each_path() -> None:
    inner = b.every("m", ASKS, TRUE)
    twice = b.every("m", ASKS, inner)
    refused(b.spec(b.action("s", n.Require(twice))), LoweringStage.READ, "m is bound already")
    either = n.Branch(TRUE, (n.Let("y", b.lit(1)),), (n.Let("y", b.lit(2)),))
    check_wellformed(
        b.spec(b.action("s", either, n.Require(n.Lt(b.COUNT, n.Var("y", INT))))), LoweringStage.READ
    )
    one_side = n.Branch(TRUE, (n.Let("y", b.lit(1)),), ())
    after = n.Require(n.Lt(b.COUNT, n.Var("y", INT)))
    refused(b.spec(b.action("s", one_side, after)), LoweringStage.READ, "y is not bound")


def test_a_local_keeps_its_sort() -> None:
    body = (n.Let("y", b.lit(1)), n.Let("y", TRUE))
    refused(b.spec(b.action("s", *body)), LoweringStage.READ, "expected int, found bool")


def test_choices_stand_at_the_top_once_for_each_drawn_parameter() -> None:
    choose = n.Choose("m", b.ASK, b.SENT)
    nested = b.action("s", n.Branch(TRUE, (choose,), ()), parameters=DRAWN)
    refused(b.spec(nested), LoweringStage.READ, "not at the top level")
    twice = b.action("s", choose, choose, parameters=DRAWN)
    refused(b.spec(twice), LoweringStage.READ, "not drawn, or chosen already")
    missing = b.action("s", b.add(1), parameters=DRAWN)
    refused(
        b.spec(missing), LoweringStage.EFFECTS_INLINED, "not one Choose for each drawn parameter"
    )
    early = b.action("s", b.send(M), choose, parameters=DRAWN)
    refused(b.spec(early), LoweringStage.READ, "m is not bound")
    undrawn = b.action("s", parameters=(n.Parameter("m", b.ASK),))
    refused(b.spec(undrawn), LoweringStage.READ, "must be drawn")


def test_properties_only_look() -> None:
    for statement, words in (
        (b.add(1), "changes the state"),
        (n.Require(TRUE), "a guard in a property"),
        (n.Choose("m", b.ASK, b.SENT), "a choice in a property"),
    ):
        bad = b.invariant("claim", statement, n.Return(TRUE))
        refused(b.spec(properties=(bad,)), LoweringStage.READ, words)
    endless = b.invariant("claim", n.Branch(TRUE, (n.Return(TRUE),), ()))
    refused(b.spec(properties=(endless,)), LoweringStage.READ, "may end without a value")


def test_the_state_after_is_for_step_invariants_and_their_helpers() -> None:
    after = n.Le(b.COUNT, n.NextField("count", INT))
    helper = n.Function("grows", (), (n.Return(after),), BOOL, ("count",), ())
    ask = n.Return(n.Call("grows", (), BOOL))
    step = n.Property("counts", n.PropertyKind.STEP_INVARIANT, (ask,))
    check_wellformed(b.spec(functions=(helper,), properties=(step,)), LoweringStage.READ)
    state = b.invariant("counts", ask)
    spec = b.spec(functions=(helper,), properties=(state,))
    refused(spec, LoweringStage.READ, "no state after a step here")


def test_stages_leave_less_and_less() -> None:
    helper = n.Function("more", (), (b.add(1),), None, ("count",), ("count",))
    value = n.Function("two", (), (n.Return(b.lit(2)),), INT, (), ())
    performs = b.spec(b.action("s", n.EffectCall("more", ())), functions=(helper,))
    check_wellformed(performs, LoweringStage.READ)
    refused(performs, LoweringStage.EFFECTS_INLINED, "called for their effect")
    returns = b.spec(b.action("s", n.Return(None)))
    check_wellformed(returns, LoweringStage.READ)
    refused(returns, LoweringStage.EFFECTS_INLINED, "a return in an action")
    calls = b.spec(b.action("s", n.Let("y", n.Call("two", (), INT))), functions=(value,))
    check_wellformed(calls, LoweringStage.EFFECTS_INLINED)
    refused(calls, LoweringStage.INLINED, "helpers were not inlined")
    long = b.invariant("claim", n.Let("y", b.lit(1)), n.Return(TRUE))
    check_wellformed(b.spec(properties=(long,)), LoweringStage.EFFECTS_INLINED)
    refused(b.spec(properties=(long,)), LoweringStage.INLINED, "not one Return")


def test_declarations_have_names_of_their_own() -> None:
    refused(b.spec(b.action("s"), b.action("s")), LoweringStage.READ, "action s declared twice")


def test_records_are_values_of_their_unions() -> None:
    assert is_subsort(b.ASK, b.MESSAGE)
    assert not is_subsort(b.MESSAGE, b.ASK)
    assert is_subsort(OptionSort(b.ASK), OptionSort(b.MESSAGE))
    assert is_subsort(SeqSort(b.ASK), SeqSort(b.MESSAGE))
    assert is_subsort(UnionSort((b.REPLY, b.ASK)), b.MESSAGE)
    assert not is_subsort(INT, OptionSort(INT))
