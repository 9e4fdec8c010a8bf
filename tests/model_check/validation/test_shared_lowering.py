"""The instances that validate one proof share its lowering, and must not disturb each other."""

import pytest

from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.spec.lang import Proof

from ...agree.from_text import PROVING
from ...agree.two_engines import loaded

LOOKUP = """
from __future__ import annotations
from ballotproof.spec.lang import *

class Node(Sort): pass

class Lookup(Protocol):
    terms: Map[Node, int]
    load: Map[Node, int]

    def init(self) -> None:
        self.terms = fill(Node, 1)
        self.load = fill(Node, 0)

    @action
    def step(self) -> None:
        for n in Node:
            self.load[n] = {0: 2}.get(self.terms[n], 1)

    @invariant
    def small(self) -> bool:
        return all(self.load[n] <= 2 for n in Node)

MODELS = [Model(name="m", protocol=Lookup, sizes={Node: 1})]
"""


@pytest.mark.parametrize("order", ["axioms", "int"])
def test_an_axiom_about_an_element_of_the_larger_instance_is_left_to_that_instance(order):
    """Reading ``load`` at a second node defines a function; the smaller instance has one node."""
    with loaded(LOOKUP) as (model,):
        protocol = model.protocol
        proof = Proof(name="p", protocol=protocol, of=protocol, instances=[model], order=order)
        assert prove(proof, PROVING, cache=False).scope is not None
