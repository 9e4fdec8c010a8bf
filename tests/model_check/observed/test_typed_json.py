"""Values come back from their JSON form as they were, and nothing ill-typed gets through."""

import json
from collections import Counter, deque
from dataclasses import dataclass
from enum import Enum
from typing import Generic, Literal, NamedTuple, TypeVar

import pytest

from ballotproof import Sort
from ballotproof.model_check.observed.logs.typed_json import TypedJson, describe_type

T = TypeVar("T")


class Id(Sort): ...


class Role(Enum):
    LEADER = 0


class Pair(NamedTuple):
    round: int
    leader: Id


@dataclass(frozen=True)
class Box(Generic[T]):
    item: T | None = None


ONE = Id.element(0)
VALUES = TypedJson({ONE: "s1"}, {ONE: "i1"})


@pytest.mark.parametrize(
    ("kind", "value", "typed"),
    [
        (str, "007", "007"),
        (str | None, "12", "12"),
        (int, -(2**70), str(-(2**70))),
        (list[bytes], [b"\xff"], r"[b'\xff']"),
        (Role | Pair, Role.LEADER, "Role.LEADER"),
        (Role | Pair, Pair(1, ONE), "Pair(1, leader=s1)"),
        (Box[Id], Box(ONE), '{"item": "i1"}'),
        (Box[int], Box(), "Box"),
        (Literal["a", 1], "a", "a"),
        (dict[int, set[Id]], {2: {ONE}, 1: set()}, "{2: {s1}, 1: []}"),
        (Counter[str], Counter({"is": 2}), '{"is": 2}'),
        (tuple[bool, deque[int]], (True, deque([1])), "(True, [1])"),
    ],
)
def test_a_value_comes_back(kind, value, typed):
    data = json.loads(json.dumps(VALUES.encode(value, kind)))
    assert repr(VALUES.decode(data, kind)) == repr(VALUES.parse(typed, kind)) == repr(value)
    VALUES.parse(VALUES.example(kind), kind)


@pytest.mark.parametrize(
    "typed",
    ["Pair(1)", "Pair(True, s1)", "Pair(1, s2)", "Pair(1, s1, round=1)", "Box()", "(", "1.5"],
)
def test_an_ill_typed_value_is_refused(typed):
    with pytest.raises(ValueError, match="is not of the type"):
        VALUES.parse(typed, Pair)


def test_what_would_not_come_back_is_refused():
    with pytest.raises(ValueError, match="ambiguous"):
        VALUES.encode(ONE, str | Id)
    with pytest.raises(ValueError, match="float cannot be stored or sent"):
        describe_type(Box[float])
