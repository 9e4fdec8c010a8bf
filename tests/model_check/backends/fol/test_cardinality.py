"""A count beside a small number means as a formula what it means to the interpreter."""

import pytest

from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.spec.lang import Proof
from ballotproof.spec.lang.errors import Unsupported

from ....agree.two_engines import loaded
from .test_agrees_with_running import compare

TEXT = """
from ballotproof.spec.lang import *

class Node(Sort): ...

class P(Protocol):
    up: Set[Node]
    log: tuple[bool, ...]

    def init(self) -> None:
        self.up = Set()
        self.log = ()

    @action
    def join(self, a: Node) -> None:
        require({guard})
        self.up.add(a)
        self.log = (*self.log, True)
{claims}
MODELS = [Model(name="it", protocol=P, sizes={{Node: 3}})]
"""


def claiming(*claims, guard="len(self.log) < 4"):
    each = "\n    @invariant\n    def claim_{}(self) -> bool:\n        return {}\n"
    text = "".join(each.format(*numbered) for numbered in enumerate(claims))
    return loaded(TEXT.format(guard=guard, claims=text))


@pytest.mark.parametrize(
    "count",
    [
        "len(self.up)",
        "len({a in self.up for a in Node})",
        "sum(1 for a in Node if a not in self.up)",
        "sum(a != b for a in self.up for b in Node if b in self.up)",
        "sum(1 for x in self.log)",
        "sum(1 for _ in self.up for _ in self.up)",
        "sum(self.log[i] for i in range(len(self.log)))",
    ],
)
def test_comparisons(count):
    forms = ["{} >= 0", "{} == 0", "{} <= 1", "1 != {}", "{} > 1", "{} < 2", "{} == 2", "3 <= {}"]
    with claiming(*(form.format(count) for form in forms)) as (model,):
        compare(model)


@pytest.mark.parametrize("claim", ["sum(1 for x in self.log) <= 9", "len(self.up) < len(self.log)"])
def test_what_stays_without_a_form(claim):
    with claiming(claim) as (model,), pytest.raises(Unsupported, match="no first-order form"):
        compare(model)


@pytest.mark.parametrize(
    ("claim", "proved"),
    [
        ("sum(1 for a in Node if a in self.up) <= 2", True),
        ("sum(1 for a in Node if a in self.up) <= 1", False),
        ("len(Node) <= 3 or sum(self.log[0] for a in Node) >= 0", False),
    ],
)
def test_proofs(claim, proved):
    with claiming(claim, guard="len(self.up) < 2") as (model,):
        proof = Proof(name="it", protocol=model.protocol, of=model.protocol, instances=[model])
        assert (prove(proof, ProverSettings(resources=100_000), cache=False).code == 0) == proved
