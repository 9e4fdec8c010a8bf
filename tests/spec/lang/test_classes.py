"""Our `@dataclass` makes classes that behave as those of the standard one."""

import copy
import dataclasses
import inspect
import itertools
from dataclasses import field
from typing import ClassVar

import msgspec
import pytest

from ballotproof.spec.lang.classes import dataclass, replace


def behaviour(decorator, options):
    @decorator(**options)
    class Base:
        place: int = field(default=0, compare=False, repr=False, kw_only=True)

    @decorator(**options)
    class Pair(Base):
        MOST: ClassVar[int] = 3
        other: int
        hash: str = "x"
        rest: tuple = field(default_factory=tuple)
        fixed: int = field(default=7, init=False)
        made: frozenset = field(default_factory=frozenset, init=False, hash=False)

        def __post_init__(self):
            if self.other > self.MOST:
                raise ValueError(self.other)

    @dataclasses.dataclass(**options)
    class Theirs(Pair):
        more: int = 1

    @decorator(**options)
    class Own(Pair):
        def __eq__(self, other):
            return True

        def __hash__(self):
            return 5

        def __repr__(self):
            return "own"

    one = Pair(other=1, place=2)
    change = replace if decorator is dataclass else dataclasses.replace
    for do in (
        lambda: (one, one.place, Pair.__match_args__, hasattr(one, "__dict__")),
        lambda: inspect.signature(Pair),
        lambda: Pair(1, "y", (2,)),
        Pair,
        lambda: Pair(other=4),
        lambda: Pair(other=1, fixed=2),
        lambda: [one == x for x in (Pair(other=1), Pair(other=2), Theirs(other=1), 1)],
        lambda: hash(one) == hash((1, "x", (), 7)),
        lambda: (Own(other=1), hash(Own(other=1)), Own(other=1) == 2),
        lambda: (copy.deepcopy(one), dataclasses.replace(one, hash="z")),
        lambda: (change(one), change(one, rest=None).place, change(Theirs(other=1), more=None)),
        lambda: change(one, other=4),
        lambda: msgspec.json.decode(msgspec.json.encode(one), type=Pair),
        lambda: setattr(one, "other", 2),
        lambda: delattr(one, "other"),
    ):
        try:
            yield repr(do())
        except (TypeError, ValueError, AttributeError) as error:
            yield repr(error)


@pytest.mark.parametrize("chosen", list(itertools.product([False, True], repeat=4)))
def test_as_the_standard_decorator(chosen):
    options = dict(zip(("frozen", "slots", "eq", "kw_only"), chosen, strict=True))
    assert [*behaviour(dataclass, options)] == [*behaviour(dataclasses.dataclass, options)]
