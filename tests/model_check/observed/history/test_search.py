"""The quick ways to judge a history agree with the plain one, and stay quick."""

from __future__ import annotations

from random import Random

import pytest

from ballotproof.model_check.observed.history.exhaustive import search_all_linearizations
from ballotproof.model_check.observed.history.linearize import (
    Budget,
    Linearizable,
    NotLinearizable,
    linearize,
)
from ballotproof.model_check.observed.history.objects import (
    KEY_VALUE,
    QUEUE,
    REGISTER,
    SharedObject,
)
from ballotproof.model_check.observed.history.operation import History, Operation
from ballotproof.model_check.observed.history.search import LinearizationSearch
from ballotproof.model_check.observed.history.zones import UniqueWriteRegisterChecker

from .simulated import simulated

HISTORIES, SEED = 120, 1


def possible(history: History, shared: SharedObject) -> bool:
    return search_all_linearizations(history, shared, lambda: None).complete


@pytest.mark.parametrize("values", [2, 5, 1000])
@pytest.mark.parametrize(
    ("shared", "texts"),
    [(REGISTER, False), (REGISTER, True), (QUEUE, False)],
    ids=["register", "texts", "queue"],
)
def test_verdicts_are_those_of_the_plain_judge(
    shared: SharedObject, texts: bool, values: int
) -> None:
    random = Random(SEED)
    seen = set()
    for number in range(HISTORIES):
        clients, length = random.randint(2, 6), random.randint(3, 22)
        lies = random.choice([0, 0.05])
        history = simulated(random, shared, clients, length, values, lies, texts=texts)
        wanted, at = possible(history, shared), f"seed {SEED}, history {number}"
        seen.add(wanted)
        assert LinearizationSearch(history.operations, shared).run(10**6, lambda: None) is wanted, (
            at
        )
        found = linearize(history, shared)
        if isinstance(found, NotLinearizable):
            assert not wanted, at
            assert not possible(found.history, shared), at
            before = found.history.returns[:-1]
            assert not before or possible(found.history.until(before[-1]), shared), at
        else:
            assert isinstance(found, Linearizable), at
            assert wanted, at
            follows(found.order, history, shared)
    assert seen == {True, False}


def follows(order: tuple[Operation, ...], history: History, shared: SharedObject) -> None:
    """Whether this is an order that explains the history."""
    assert {op for op in history if not op.pending} <= set(order) <= set(history)
    assert len(set(order)) == len(order)
    state, earliest = shared.initial, 0
    for op in order:
        state = shared.step(state, op)
        assert state is not None
        earliest = max(earliest, op.called)
        assert op.returned is None or earliest < op.returned


def test_many_writes_at_a_time_are_sorted() -> None:
    """Of 60 writes at a time each may be the last; a search would try them one after the other."""
    ops = [Operation(i, "write", i, i, 200 - i) for i in range(1, 61)]
    ops += [Operation(0, "read", None, 201 + 2 * i, 202 + 2 * i, 1 + i) for i in range(2)]
    assert UniqueWriteRegisterChecker(ops).apply
    budget = Budget(configurations=1)
    found = linearize(History.of(ops), REGISTER, budget)
    assert isinstance(found, NotLinearizable)
    assert found.last == ops[-1]


def test_an_easy_contradiction_is_found_before_a_hard_order() -> None:
    """Each key has its share of the budget."""
    hard = [
        Operation((k, i), "cas", (i % 5, (i + 2) % 5), 40 * k + i, 40 * k + 20 + i, True, "a")
        for k in range(9)
        for i in range(1, 16)
    ]
    easy = [Operation(0, "cas", (1, 2), 1000, 1001, True, "b")]
    budget = Budget(configurations=3_000)
    found = linearize(History.of([*hard, *easy]), KEY_VALUE, budget)
    assert isinstance(found, NotLinearizable)
    assert found.key == "b"


def test_texts_grow() -> None:
    """As in the laboratory course 6.824 of MIT: a read shows in which order they were appended."""
    ops = [Operation(i, "append", f"{i},", i, 20 + i) for i in range(1, 10)]
    ops.append(Operation(0, "read", None, 30, 31, "9,8,7,6,5,4,3,2,1,"))
    budget = Budget()
    assert isinstance(linearize(History.of(ops), REGISTER, budget), Linearizable)
    assert budget.used == 9
    ops[-1] = Operation(0, "read", None, 30, 31, "9,8,7,6,5,4,3,2,2,")
    assert isinstance(linearize(History.of(ops), REGISTER), NotLinearizable)
