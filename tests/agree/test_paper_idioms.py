"""The Python that people write from papers, as node code: the translation against plain Python."""

# ruff: noqa: E501  # a text stays on one line

from textwrap import indent

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.nodes.description import roles_of

from .two_engines import compare, loaded

FRAME = """\
from __future__ import annotations
from collections import Counter
from dataclasses import dataclass, field
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): ...
@record
class Reply:
    at: tuple[int, int] | None
    value: int
    deps: frozenset[int]
@dataclass
class Slot:
    count: int = 0
    last: int | None = 0
    acks: set[int] = field(default_factory=set)
class Peer(Node[Id, bool]):
    n: int = 0
    out: int = 0
    slots: dict[int, Slot] = {{}}
    replies: dict[int, Reply] = {{}}
{fields}
    def slot(self, k: int) -> Slot:
        return self.slots.setdefault(k, Slot())
    def ensure(self, k: int) -> Slot:
        if k not in self.slots:
            self.slots[k] = Slot(self.n)
        return self.slots[k]
    def existing(self, k: int) -> Slot:
        return self.slots[k]
    def either(self, k: int) -> Slot:
        if k in self.slots:
            return self.slots[k]
        return Slot()
    def on_request(self, request: bool) -> None:
        if self.n == 3:
            return
        self.n += 1
        k = 1 if request else 0
        self.replies[self.n] = Reply((k, 0) if request else None, k, frozenset({{self.n}}))
{body}
class Peers(Cluster[Peer]):
    restart = None
    @invariant
    def small(self) -> bool:
        return all(self.nodes[s].n <= 3 for s in Id)
MODELS = [Model(name="m", protocol=Peers, sizes={{Id: {size}}})]
"""
VOTED = "voted = [r for r in self.replies.values() if r.at is not None]\n"
COUNTED = "v, c = Counter(r.value for r in self.replies.values()).most_common(1)[0]\n"

ACCEPTED = {
    "a name for what a helper returns": "s = self.slot(k)\ns.count += 1\ns.acks.add(self.n)",
    "several fields at once": "s = self.ensure(k)\ns.count, s.last = self.n, s.count",
    "a helper without an effect": "self.slot(k).count = 1\ns = self.existing(k)\ns.last = None",
    "a field of the result": "self.slot(k).count = len(self.slots)\nself.slot(0).last = None",
    "an update of the result": "self.slot(k).count += len(self.slots)\nself.slot(k).acks.add(k)",
    "a field of setdefault": "self.slots.setdefault(k, Slot()).count += 2",
    "a key that changes later": "s = self.slot(k)\nk = 1 - k\ns.count += k + 1",
    "union of a list": "ds = [r.deps for r in self.replies.values()]\n"
    "self.out = sum(frozenset().union(*ds))",
    "union of a generator": "self.out = sum({7}.union({8}, *(r.deps for r in self.replies.values())))",
    "difference": "self.out = len({1, 2}.difference(*[r.deps for r in self.replies.values()]))",
    "a tie in an unused field": f"{VOTED}if voted:\n    self.out = max(voted, key=lambda r: r.at).value",
    "the best of a generator": "if request:\n    self.out = max((r for r in self.replies.values() if r.value), key=lambda r: r.value).value",
    "the best of a generator, whole": "self.out = min((i for i in self.replies.keys()), key=lambda i: -i)",
    "the highest count": "self.out = Counter(r.value for r in self.replies.values()).most_common(1)[0][1]",
    "the value of a majority": f"{COUNTED}if 2 * c > self.n:\n    self.out = v + c",
    "a loop over counts": "counts = Counter(r.value for r in self.replies.values())\n"
    "self.out = sum(v * c for v, c in counts.most_common())",
    "one of equal values": "vs = [r.value for r in self.replies.values() if r.at is not None]\n"
    "if vs:\n    self.out = vs[0]",
    "the only element": "vs = {r.value for r in self.replies.values()}\n"
    "if len(vs) == 1:\n    self.out = next(iter(vs))",
}  # fmt: skip
FAILING = {
    "a tie in the used field": (
        "BP522",
        f"{VOTED}if voted:\n    self.out = len(max(voted, key=lambda r: r.at).deps)",
    ),
    "a tied value that is read": ("BP522", f"{COUNTED}self.out = v"),
    "a tied most common value": ("BP522", "self.out = Counter([0, 1]).most_common(1)[0][0]"),
    "a tie in a loop": ("BP522", "top = -1\nfor i, r in self.replies.items():\n    if r.value > top:\n        top, self.out = r.value, i"),
    "one of different values": ("BP522", "self.out = [r.value for r in self.replies.values()][0]"),
    "one of two elements": ("BP522", "vs = {k, 0}\nself.out = next(iter(vs))"),
    "a key that is None": ("BP512", "self.out = max(self.replies.values(), key=lambda r: r.at).value"),
    "a missing entry": ("BP503", "s = self.existing(k)\ns.count = 1"),
}  # fmt: skip
REFUSED = {
    "a replaced entry": ("BP228", "s = self.slot(k)\nself.slots[0] = Slot()\ns.count = 1"),
    "a copy or an entry": ("BP227", "s = self.either(k)\ns.count = 1"),
    "the oldest entry": ("BP407", "self.out = list(self.replies)[0]"),
    "the second most common value": ("BP301", "self.out = Counter([k]).most_common(2)[1][0]"),
}


def write(body, fields="", size=1):
    return FRAME.format(body=indent(body, " " * 8), fields=indent(fields, " " * 4), size=size)


def refusal_of(text):
    with pytest.raises(SpecError) as raised, loaded(text) as (model,):
        read(model.protocol, model)
    return raised.value


@pytest.mark.parametrize("name", ACCEPTED)
def test_an_idiom_agrees_with_plain_python(name):
    with loaded(write(ACCEPTED[name])) as (model,):
        found = compare(model)
    assert (found.states, found.broken, found.codes) == (15, set(), set())


@pytest.mark.parametrize("name", FAILING)
def test_both_engines_find_the_same_error(name):
    code, body = FAILING[name]
    with loaded(write(body)) as (model,):
        assert compare(model).codes == {code}


@pytest.mark.parametrize("name", REFUSED)
def test_what_values_cannot_express_is_refused(name):
    code, body = REFUSED[name]
    assert refusal_of(write(body)).code == code


def test_the_advice_on_a_shared_object_fits_a_node():
    error = refusal_of(write(REFUSED["a copy or an entry"][1]))
    assert "self.nodes" not in str(error)
    assert "`self.entries[key].seen = True`" in error.advice
    with loaded(write("if k in self.slots:\n    self.slots[k].count = 1")) as (model,):
        assert compare(model).codes == set()


def test_a_loop_that_fills_a_dict_is_read_as_it_stands():
    loop = "for r in self.replies.values():\n    if r.at is not None:\n        self.best[r.value] = r.at[0]"
    with loaded(write(loop, "best: dict[int, int] = {}")) as (model,):
        assert compare(model).codes == set()


def test_the_advice_on_a_loop_that_merges_records_is_read():
    """Without the call in its key, the loop is read as it stands."""
    body = "    if r.value not in self.best or self.best[r.value].value < r.value:\n        self.best[r.value] = r"
    field = "best: dict[int, Reply] = {}"
    body = body.replace("[r.value]", "[abs(r.value)]").replace("if r.value", "if abs(r.value)")
    first = "own = frozenset({Reply(None, self.n, frozenset()), Reply(None, 0, frozenset())})\n"
    error = refusal_of(write(f"{first}for r in own:\n{body}", field))
    head, best, new, old = error.advice.split("`")[1::2]
    with loaded(write(f"{first}{head}\n    {best}\n{body.replace(old, new)}", field)) as (model,):
        assert compare(model).codes == set()


def test_a_default_may_have_every_element_of_a_sort():
    fields = (
        "members: frozenset[Id] = frozenset(Id)\nwaiting: set[Id] = set(Id)\n"
        "next: dict[Id, int] = {p: 1 for p in Id}\nlast: dict[Id, int | None] = dict.fromkeys(Id, None)"
    )
    body = "self.waiting.discard(self.me)\nself.next[self.me] += len(self.members)"
    with loaded(write(body, fields, size=2)) as (model,):
        assert compare(model).codes == set()
        with model.universe() as universe:
            one, other = universe.elements[next(iter(model.sizes))]
            (peer,) = roles_of(model.protocol)
            made = peer(me=one)
    assert made.members == made.waiting == {one, other}
    assert (made.next, made.last) == ({one: 1, other: 1}, {one: None, other: None})


@pytest.mark.parametrize("default", ["frozenset(p for p in Id if p)", "frozenset(list(Id)[:1])"])
def test_a_default_that_tells_elements_apart_is_refused(default):
    assert refusal_of(write("pass", f"members: frozenset[Id] = {default}")).code == "BP501"


def test_a_record_that_contains_its_own_type_runs_as_plain_python():
    block = "@record\nclass Block:\n    view: int\n    parent: Block | None\nclass Peer("
    text = write("self.head = Block(k, self.head)", "head: Block | None = None")
    text = text.replace("class Peer(", block)
    with loaded(text) as (model,):
        verdict = check(model)
    assert isinstance(verdict, Holds)
    assert not verdict.evidence.remarks.is_translated
    assert refusal_of(text).message == "a Block would contain another Block"
