"""A loop of ``init`` over a sort may fill a field, once that field has a value."""

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from ..agree.two_engines import compare, loaded

SOURCE = """
from ballotproof.spec.lang import *

class Node(Sort): ...
@record
class Ping:
    dest: Node
class Tested(Protocol):
    field: {type}
    def init(self) -> None:
        {before}
        for node in Node:
            {statement}
        {after}
    @action
    def stay(self) -> None:
        pass

MODELS = [Model(name="tested", protocol=Tested, sizes={{Node: 2}})]
"""

LOOPS = [
    ("Network[Ping]", "Network()", "self.field.send(Ping(node))"),
    ("Set[Node]", "Set()", "self.field.add(node)"),
    ("set[Node]", "set()", "self.field.clear()"),
    ("Bag[Node]", "Bag()", "self.field.add(node)"),
    ("set[Node]", "set()", "self.field.add(node)"),
    ("frozenset[Node]", "frozenset()", "self.field |= {node}"),
    ("int", "0", "self.field += 1"),
    ("Map[Node, int]", "Map({x: 0 for x in Node})", "self.field[node] = 1"),
    ("Map[Node, int]", "Map({x: 0 for x in Node})", "self.field[node] += 1"),
    ("dict[Node, int]", "{}", "self.field[node] = 1"),
]


@pytest.mark.parametrize(("type_", "value", "statement"), LOOPS)
def test_the_loop_agrees_with_python(type_, value, statement):
    text = SOURCE.format(type=type_, before=f"self.field = {value}", statement=statement, after="")
    with loaded(text) as (model,):
        assert compare(model).codes == set()


@pytest.mark.parametrize(("type_", "value", "statement"), LOOPS)
def test_a_loop_before_the_first_assignment_is_refused(type_, value, statement):
    text = SOURCE.format(type=type_, before="", statement=statement, after=f"self.field = {value}")
    with loaded(text) as (model,), pytest.raises(SpecError) as raised:
        read(model.protocol, model)
    assert raised.value.code == "BP142"
