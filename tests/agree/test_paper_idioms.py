"""The Python that people write from papers, as node code: the translation against plain Python."""

# ruff: noqa: E501  # a text stays on one line

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.nodes.description import roles_of

from .aliasing_programs import check_program
from .paper_idioms import ACCEPTED, FAILING, REFUSED, write
from .two_engines import compare, loaded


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


def test_the_advice_on_a_shared_object_fits_a_node():
    error = refusal_of(write(REFUSED["a copy or an entry"]))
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


@pytest.mark.parametrize("name", REFUSED)
def test_what_values_cannot_express_is_refused_or_agrees(name):
    assert check_program(write(REFUSED[name])) in ("refused", "agrees")
