"""Rows are tuples, and a helper that resumes has the value of the one that is written."""

from __future__ import annotations

import operator
from random import Random

import pytest

from ballotproof.model_check.observed.logs import shared_sequences
from ballotproof.model_check.observed.logs.incremental_execution import IncrementalExecution
from ballotproof.model_check.observed.logs.shared_sequences import (
    SharedSequence,
    appended_elements,
    make_incremental_fold,
    to_shared_sequence_if_long,
)
from ballotproof.spec.lang import Model, Protocol, action, require
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.execute import Execution

Log = tuple[int, ...]


@pytest.fixture(autouse=True)
def all_are_rows(monkeypatch):
    monkeypatch.setattr(shared_sequences, "SHORT", 0)


def test_a_row_is_the_tuple_whatever_becomes_of_others():
    chance = Random(1)
    pairs = [((0, 1), to_shared_sequence_if_long((0, 1), ()))]
    for _ in range(400):
        (a, x), (b, y) = chance.choices(pairs, k=2)
        part = slice(chance.choice((None, 0, 1)), chance.randrange(6))
        more = (chance.randrange(2),)
        pairs += [
            (a[part] + more, to_shared_sequence_if_long(x[part] + more, y)),
            ((a + b)[:9], (x + y)[:9]),
        ]
        for f in (
            operator.eq,
            operator.ne,
            operator.lt,
            operator.ge,
            operator.add,
            appended_elements,
        ):
            assert f(x, y) == f(a, y) == f(x, b) == f(a, b)
        for f in (len, bool, hash, repr, list, frozenset, max, lambda z: (*z, 1 in z, z[-1])):
            assert f(x) == f(a)
    assert all(type(x) is SharedSequence and tuple(x) == a for a, x in pairs)


class Ledger(Protocol):
    log: Log
    least: int

    def init(self) -> None:
        self.log = ()
        self.least = 0

    @action
    def write(self, keep: int, x: int) -> None:
        require(keep in range(len(self.log) + 1))
        require(x in range(4))
        self.log = self.log[:keep] + (x,) if x else (*self.log, x)  # noqa: RUF005  # both ways
        self.least = x

    @action
    def read(self, at: int) -> None:
        require(at in range(9))
        self.least = self.log[at]

    def latest(self, log: Log) -> int:
        """The place behind the last 3."""
        return max((i + 1 for i in range(len(log)) if log[i] == 3), default=0)

    def total(self, log: Log) -> int:
        return sum(y for x in log for y in range(x))

    def large(self, log: Log) -> int:
        return sum(1 for x in log if x > self.least)

    def fails_if_read_on(self, log: Log) -> bool:
        return any(i == 0 or 1 // log[i] > 0 for i in range(len(log)))

    def from_the_end(self, log: Log) -> int:
        return min((len(log) - i for i in range(len(log)) if log[i] == 3), default=0)

    def repeated(self, log: Log) -> int:
        return sum(1 for x in log for y in log if x == y)

    def with_a_start(self, log: Log) -> int:
        return sum((x for x in log), start=5)


LEDGER = Model(name="one", protocol=Ledger)
FOLDS = [Ledger.latest, Ledger.total, Ledger.large, Ledger.fails_if_read_on]
OTHERS = [Ledger.from_the_end, Ledger.repeated, Ledger.with_a_start]


def test_helpers_have_their_values_along_a_log_that_is_cut_and_grows():
    assert all(map(make_incremental_fold, FOLDS))
    assert not any(map(make_incremental_fold, OTHERS))
    chance, plain, follower = Random(2), Execution(LEDGER), IncrementalExecution(LEDGER)
    (there,), (here,) = plain.initial(), follower.initial()
    for _ in range(60):
        chosen = max(0, len(there[0]) - chance.choice((0, 0, 0, 2))), chance.randrange(4)
        there, here = plain.take(there, "write", chosen), follower.take(here, "write", chosen)
        assert (here, type(here[0])) == (there, SharedSequence)
        for helper in FOLDS + OTHERS:
            end = chance.choice((None, chance.randrange(len(here[0]))))
            found = getattr(follower.thaw(here), helper.__name__)(here[0][:end])
            assert found == helper(plain.thaw(there), there[0][:end])


def test_an_index_past_the_end_of_a_row():
    follower = IncrementalExecution(LEDGER)
    (empty,) = follower.initial()
    one = follower.take(empty, "write", (0, 1))
    follower.take(one, "write", (1, 1))
    with pytest.raises(SpecError, match="index 1 is outside a sequence of length 1"):
        follower.take(one, "read", (1,))
