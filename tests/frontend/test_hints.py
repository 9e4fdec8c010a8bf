"""Following a diagnostic's hint gives a specification that is accepted and means what was meant."""

# ruff: noqa: E501  # a text stays on one line

from __future__ import annotations

from typing import NamedTuple

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from ..agree.two_engines import compare, loaded
from .idioms import Idiom


class Hint(NamedTuple):
    """The advice for ``wrong`` contains ``advice``; following it replaces ``old`` by ``new``. The
    claim of the idiom states what the user meant."""

    code: str
    wrong: Idiom
    advice: str
    old: str
    new: str


def quoted(code: str, wrong: Idiom, old: str, new: str) -> Hint:
    """A hint that spells out the new text."""
    return Hint(code, wrong, f"`{new}`", old, new)


XS = Idiom(fields="xs: list[int]\nys: list[int]", init="self.xs = [1]\nself.ys = []")
UP = Idiom(fields="up: Set[int]", init="self.up = Set()")
GREW = "len(self.log) == 3 + self.n"

HINTS = [
    Hint("BP105", Idiom(fields="t: float", init="self.t = 0", claim="self.t == 0"), "`int`", "float", "int"),
    Hint("BP106", Idiom(fields="d: Map[int, int]", init="self.d = {}", claim="not self.d"), "`dict[int, ...]`", "Map[int", "dict[int"),
    Hint("BP107", Idiom(fields="b: list[Bag[int]]", init="self.b = []"), "list[T]", "Bag", "list"),
    quoted("BP126", Idiom(top="from functools import cached_property", methods="@cached_property\ndef one(self) -> int:\n    return 1", claim="self.one == 1"), "@cached_property", "@property"),
    Hint("BP127", Idiom(methods="def grow(self) -> int:\n    self.log += (1,)\n    return 1", step="require(0 < self.grow())", claim=GREW), "name its result", "require(0 < self.grow())", "result = self.grow(); require(0 < result)"),
    Hint("BP201", Idiom(step="if self.n > 2: raise ValueError"), "`require(...)`", "if self.n > 2: raise ValueError", "require(not self.n > 2)"),
    Hint("BP202", Idiom(step="while self.n > 5: self.n = 1\nelse: self.log += (1,)", claim=GREW), "`if not (...):`", "else:", "if not (self.n > 5):"),
    quoted("BP206", Idiom(fields="e: Entry", init="self.e = Entry(0, 1)", step="self.e.term = self.n", claim="self.e.term == self.n"), "self.e.term = self.n", "self.e = Entry(self.n, self.e.value)"),
    quoted("BP215", Idiom(step="self.log == (3, 1, 2)"), "self.log == (3, 1, 2)", "require(self.log == (3, 1, 2))"),
    quoted("BP216", Idiom(step="self.log.append(4)", claim=GREW), "self.log.append(4)", "self.log = self.log + (4,)"),
    quoted("BP216", Idiom(claim="all(self.acked.get(a) == 1 for a in Node)"), "self.acked.get(a)", "self.acked[a]"),
    Hint("BP217", XS._replace(step="self.xs.insert(0, self.xs.pop() + 1)", claim="self.xs == [self.n + 1]"), "`x = self.xs.pop()` first", "self.xs.insert(0, self.xs.pop()", "x = self.xs.pop(); self.xs.insert(0, x"),
    Hint("BP224", UP._replace(step="old = self.up\nself.up.add(self.n)\nrequire(self.n not in old)"), "`frozenset(self.up)`", "old = self.up", "old = frozenset(self.up)"),
    Hint("BP227", XS._replace(step="self.ys = self.xs\nself.xs.append(1)", claim="len(self.ys) == self.n"), "`list(x)`", "ys = self.xs", "ys = list(self.xs)"),
    Hint("BP227", XS._replace(step="for x in self.xs:\n    self.xs.append(x)", claim="len(self.xs) == [1, 2, 4][self.n]"), "`list(x)`", "in self.xs", "in list(self.xs)"),
    Hint("BP228", XS._replace(step="old = self.xs\nself.xs = [2]\nself.ys = list(old)", claim="self.ys == [[], [1], [2]][self.n]"), "copy the value", "old = self.xs", "old = list(self.xs)"),
    Hint("BP229", Idiom(fields="rows: list[list[int]]", init="self.rows = [[]]", step="for row in self.rows: row.append(1)", claim="self.rows == [[1] * self.n]"), "through its field", "row in self.rows: row", "i in range(len(self.rows)): self.rows[i]"),
    Hint("BP304", Idiom(claim="zip(self.log, self.log) != []"), "`list(zip(...))`", "zip(self.log, self.log)", "list(zip(self.log, self.log))"),
    quoted("BP306", Idiom(step="self.log = self.log + [4]", claim=GREW), "[4]", "(4,)"),
    quoted("BP307", Idiom(step="self.acked = {a: 1 for a in Node}"), "{a: 1 for a in Node}", "Map({a: 1 for a in Node})"),
    quoted("BP310", Idiom(claim="self.log is self.log"), "self.log is self.log", "self.log == self.log"),
    quoted("BP314", Idiom(claim="self.log[::-1] == (2, 1, 3)"), "self.log[::-1]", "tuple(reversed(self.log))"),
    Hint("BP315", Idiom(top="LAST = -1", claim="self.log[LAST] == 2"), "`log[-1]`", "[LAST]", "[-1]"),
    quoted("BP317", Idiom(step="require(self.n > 0, 'late')"), "require(self.n > 0, 'late')", "require(self.n > 0)  # late"),
    Hint("BP325", Idiom(step="require(self.n > 0 and (k := self.n) < 3)"), "separate statement", "require(self.n > 0 and (k := self.n)", "k = self.n; require(self.n > 0 and k"),
    Hint("BP326", Idiom(claim="len(tuple(x for x in {1, 2})) == 2"), "`sorted(...)`", "tuple(x for", "sorted(x for"),
    Hint("BP332", Idiom(claim="Node == frozenset(Node)"), "`frozenset(Node)`", "return Node", "return frozenset(Node)"),
    Hint("BP333", UP._replace(claim="self.up <= {1}"), "`frozenset(self.up)`", "self.up <=", "frozenset(self.up) <="),
    quoted("BP336", Idiom(fields="s: frozenset[int]", init="self.s = {1}", claim="1 in self.s"), "{1}", "frozenset({1})"),
    quoted("BP339", Idiom(claim="all(self.acked[a] <= self.acked[b] for a, b in combinations(Node, 2))"), "for a, b in combinations(Node, 2)", "for a in Node for b in Node if a != b"),
    Hint("BP339", Idiom(claim="next(x for x in {1, 2} if x > 1) == 2"), "`the(...)`", "next(", "the("),
    Hint("BP340", Idiom(claim="len({[1], [1]}) == 1"), "use a tuple", "[1], [1]", "(1,), (1,)"),
    Hint("BP404", XS._replace(step="self.xs = self.log", claim="len(self.xs) == (3 if self.n else 1)"), "`list(self.log)`", "xs = self.log", "xs = list(self.log)"),
    Hint("BP412", Idiom(step="seen = []\nseen.append(1)\nrequire(seen == [1])"), "`seen: list[", "seen = []", "seen: list[int] = []"),
]  # fmt: skip


@pytest.mark.parametrize("hint", HINTS, ids=lambda hint: hint.code)
def test_following_the_hint_works(hint: Hint) -> None:
    text = hint.wrong.text
    with loaded(text) as (model,), pytest.raises(SpecError) as raised:
        read(model.protocol, model)
    error = raised.value.each[0]
    assert error.code == hint.code
    assert hint.advice in error.advice
    assert text.count(hint.old) == 1
    with loaded(text.replace(hint.old, hint.new)) as (model,):
        found = compare(model)
    assert (found.states, found.broken, found.codes) == (3, set(), set())
