"""A padded tuple stands for a plain one, so each operation is tried on both."""

import copy
import operator

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ballotproof.spec.lang.padding import LONGEST_PLAIN, PaddedTuple, padded

ITEMS = st.lists(st.integers(0, 2), max_size=4).map(tuple)
PAIRS = st.builds(
    lambda filler, n, rest: (PaddedTuple(filler, n, rest), (filler,) * n + rest),
    st.integers(0, 2),
    st.integers(1, 4),
    ITEMS,
)
BOUND = st.none() | st.integers(-9, 9)
BINARY = (
    operator.add,
    operator.eq,
    operator.ne,
    operator.lt,
    operator.le,
    operator.gt,
    operator.ge,
)


def outcome(function, *arguments):
    try:
        result = function(*arguments)
    except (IndexError, ValueError) as error:
        return type(error)
    return [*result] if isinstance(result, tuple) else result


@given(PAIRS, PAIRS, st.integers(-9, 9), BOUND, BOUND, st.sampled_from([None, -1, 2]))
def test_every_operation_agrees_with_a_plain_tuple(pair, other, i, start, stop, step):
    for function in (
        len,
        hash,
        bool,
        copy.deepcopy,
        lambda x: [*reversed(x)],
        lambda x: (*x,),
        lambda x: x[i],
        lambda x: x[start:stop:step],
        lambda x: i in x,
        lambda x: x.count(i),
        lambda x: x.index(i),
        lambda x: x * 2,
        lambda x: 2 * x,
    ):
        assert outcome(function, pair[0]) == outcome(function, pair[1])
    for function in BINARY:
        assert len({repr(outcome(function, a, b)) for a in pair for b in other}) == 1


def test_no_method_of_tuple_reads_the_empty_base():
    inherited = {x for x in vars(tuple) if x not in vars(PaddedTuple)}
    assert inherited <= {"__class_getitem__", "__getattribute__", "__getnewargs__"}


@pytest.mark.parametrize("count", [LONGEST_PLAIN + 1, 10**12])
def test_what_raft_does_with_a_log_keeps_it_small(count):
    log = padded("gone", count, ("a", "b"))[: count + 1]
    log += ("c",)
    assert (type(log), log.rest, len(log), log[-1]) == (PaddedTuple, ("a", "c"), count + 2, "c")
    assert (type(log[count:]), log[count:]) == (tuple, ("a", "c"))
