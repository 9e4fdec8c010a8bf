"""Values of clients: which are the same, and that those that differ look different."""

from __future__ import annotations

import itertools

import pytest

from ballotproof.model_check.observed.history.linearize import (
    Linearizable,
    NotLinearizable,
    linearize,
)
from ballotproof.model_check.observed.history.objects import QUEUE, REGISTER
from ballotproof.model_check.observed.history.operation import History, Operation
from ballotproof.model_check.observed.history.values import (
    MapValue,
    Symbol,
    Value,
    format_value,
    values_equal,
)

VALUES: list[Value] = [
    None, True, False, 0, 1, 7, 1.5, "1", "0", "7", "1.5", "true", "false", "null", "nothing", "",
    " ", "a", "a b", "a, b", '"a"', "[a]", (), ("a",), ("a", "b"), ("a, b",), (1,), (True,), ("1",),
    MapValue(()), MapValue((("a", 1),)), MapValue((("a", True),)), "{}", ":a", Symbol(":a"), b"a",
    "b'a'",
]  # fmt: skip


def test_values_that_differ_look_different() -> None:
    for a, b in itertools.combinations(VALUES, 2):
        assert not values_equal(a, b), (a, b)
        assert format_value(a) != format_value(b), (a, b)


def test_numbers_are_one_type() -> None:
    assert values_equal(1, 1.0)
    assert values_equal((1, "x"), (1.0, "x"))
    assert format_value(1) == format_value(1.0)
    assert format_value("b") == "b"


@pytest.mark.parametrize(("put", "got"), [(0, False), (1, True), (True, 1), ((1,), (True,))])
def test_true_is_not_one(put: Value, got: Value) -> None:
    for shared, write, read in ((REGISTER, "write", "read"), (QUEUE, "enqueue", "dequeue")):
        ops = [Operation(0, write, put, 1, 2), Operation(0, read, None, 3, 4, got)]
        assert isinstance(linearize(History.of(ops), shared), NotLinearizable)
        ops[1] = Operation(0, read, None, 3, 4, put)
        assert isinstance(linearize(History.of(ops), shared), Linearizable)


def test_states_that_differ_in_true_and_one_are_both_tried() -> None:
    """Both writes are done when the first order is given up; what is remembered of it is no reason
    to pass over the other."""
    ops = [
        Operation(0, "write", 1, 1, 5),
        Operation(1, "write", True, 2, 6),
        Operation(2, "read", None, 7, 8, 1),
    ]
    assert isinstance(linearize(History.of(ops), REGISTER), Linearizable)
    ops[2] = Operation(2, "read", None, 7, 8, True)
    assert isinstance(linearize(History.of(ops), REGISTER), Linearizable)
