"""What a log says of a value: the quick look agrees with the long one."""

from __future__ import annotations

from enum import Enum, auto
from typing import Any

from hypothesis import given
from hypothesis import strategies as st

from ballotproof.model_check.observed.logs.json_values import (
    decode_if_unambiguous,
    describe_mismatches,
    encode_value,
    logged_json_matches_value,
)
from ballotproof.spec.lang import record


class Kind(Enum):
    ASK = auto()
    TELL = auto()


@record
class Entry:
    term: int
    value: int | None


@record
class Message:
    kind: Kind
    index: int
    granted: bool
    entries: tuple[Entry, ...]
    seen: frozenset[int]


@record
class Other:
    index: int


small = st.integers(0, 2)
entries = st.builds(Entry, small, st.none() | small)
values = st.one_of(
    small,
    st.booleans(),
    st.none(),
    st.builds(Other, small),
    entries,
    st.builds(
        Message,
        st.sampled_from(Kind),
        small,
        st.booleans(),
        st.lists(entries, max_size=2).map(tuple),
        st.frozensets(small, max_size=2),
    ),
)


@st.composite
def sayings(draw: st.DrawFn) -> Any:
    """The whole of some value, or less."""

    def less(said: Any) -> Any:
        if isinstance(said, dict):
            return {k: less(x) for k, x in said.items() if k == "has" or draw(st.booleans())}
        return [less(x) for x in said] if isinstance(said, list) else said

    said = less(encode_value(draw(values)))
    if isinstance(said, dict) and "seen" in said and draw(st.booleans()):
        said["seen"] = {"lacks": [draw(small)]}
    return said


@given(sayings(), values)
def test_what_looks_quickly_refuses_nothing_that_fits(said: Any, value: Any) -> None:
    found = list(describe_mismatches(said, value, "it"))
    assert logged_json_matches_value(said, value) is not bool(found)
    for only in decode_if_unambiguous(said, type(value)):
        assert (only == value) is not bool(found)


@given(values)
def test_what_is_said_whole_is_so(value: Any) -> None:
    """And can be nothing else, unless it has a set, of which a log may say less."""
    assert logged_json_matches_value(encode_value(value), value)
    known = decode_if_unambiguous(encode_value(value), type(value))
    assert known == (() if value is None or isinstance(value, Message) else (value,))


def test_a_value_of_several_kinds() -> None:
    assert decode_if_unambiguous(None, Entry | None) == (None,)
    assert decode_if_unambiguous({"term": 1, "value": 2}, Entry | Other) == ()
    assert decode_if_unambiguous({"is": "Other", "index": 1}, Entry | Other) == (Other(1),)
    assert decode_if_unambiguous([1, 2], tuple[int, ...]) == ((1, 2),)
    assert decode_if_unambiguous([1, True], tuple[int, bool]) == ((1, True),)
    assert decode_if_unambiguous([1], tuple[int, bool]) == ()
