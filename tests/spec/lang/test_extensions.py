"""A subclass of a record means in every engine, and in the host, what it means in Python."""

import re

import pytest

from ballotproof.impl.host.nodes.node_class import NodeClass
from ballotproof.impl.host.nodes.schema import explain_lost_meaning
from ballotproof.running import LocalCluster
from ballotproof.spec.lang.errors import SpecError

from ...docs.command import run_here

KINDS = """
from dataclasses import replace
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort, prefix="s"): ...
@record
class Item:
    is_on: bool
    def flipped(self) -> bool:
        return not self.is_on
@record
class Big(Item):
    size: int
@record
class Huge(Big): ...
@record
class Carry:
    item: Item | None
class Keeper(Node[Id, Carry, bool]):
    kept: Durable[tuple[Item, ...]] = ()
    def on_request(self, request: bool) -> None:
        self.send(self.me, Carry(Big(True, 2) if request else Huge(False, 3)))
        self.send(self.me, Carry(Item(request)))
    def on_message(self, sender: Id, message: Carry) -> None:
        x = message.item
        if x is not None and len(self.kept) == 0:
            self.kept += (x,)
            BODY
class Keepers(Cluster[Keeper]):
    @invariant
    def all_true(self) -> bool:
        return all(x for _, x in self.outputs)
MODELS = [Model(name="m", protocol=Keepers, sizes={Id: 1})]
"""
MATCH = "match {}:\n    case {}: self.output({})\n    case _: self.output({})"
CASES = {
    "self.output(isinstance(x, Item))": 0,
    "self.output(not isinstance(x, Huge) or isinstance(x, Big))": 0,
    "self.output(not isinstance(x, Big) or x.size == 2)": 12,
    "self.output(x == Item(x.is_on))": 12,
    "self.output(x.flipped() != x.is_on)": 0,
    "self.output(replace(x, is_on=x.is_on) == x)": 0,
    "self.output(not isinstance(replace(x, is_on=True), Huge))": 12,
    "self.output(x in all_values(Item))": 12,
    "self.output(x not in frozenset({x}) ^ frozenset({x, Item(True)}))": 0,
    MATCH.format("x", "Big(_, size)", "size == 2", True): 12,
    MATCH.format("x", "Big() as y", "y == x", "x == Item(x.is_on)"): 0,
    MATCH.format("message", "Carry(Item(is_on))", "is_on == x.is_on", False): 0,
}


def write(folder, body, text=KINDS):
    file = folder / "kinds.py"
    file.write_text(text.replace("BODY", body.replace("\n", "\n" + " " * 12)))
    return str(file)


@pytest.mark.critical
@pytest.mark.sampled(2)
@pytest.mark.parametrize(("body", "code"), CASES.items())
def test_the_engines_agree_with_python(body, code, tmp_path):
    file, counts = write(tmp_path, body), set()
    for engine in ("python", "interpret", "native"):
        found, said = run_here(["check", file, "--no-grow", f"--engine={engine}"], tmp_path)
        assert found == code, said
        counts.add(re.search(r"\d+ steps" if code else r"\d+ states", said)[0])
    assert len(counts) == 1
    found, said = run_here(["prove", file, "--jobs=1"], tmp_path)
    assert found == code, said


def test_a_trace_with_a_subclass_is_replayed(tmp_path):
    file = write(tmp_path, "self.output(not isinstance(x, Huge))")
    assert run_here(["check", file, "--itf=run.json"], tmp_path)[0] == 12
    code, said = run_here(["replay", "run.json"], tmp_path)
    assert (code, "Huge(" in said) == (12, True), said


@pytest.mark.critical
def test_a_stored_subclass_survives_a_restart_and_its_run_conforms(tmp_path):
    asked = "request: bool) -> None:\n"
    answer = "        if self.kept: self.output(self.kept[0] == Huge(False, 3))\n"
    file = write(tmp_path, "self.output(True)", KINDS.replace(asked, asked + answer))
    with LocalCluster(file, 1, tmp_path / "data", trace=True, timeout=120) as cluster:
        cluster.request(False)
        cluster.kill("s1")
        cluster.start("s1")
        assert cluster.request(True) is True
    code, said = run_here(["conform", *map(str, cluster.traces)], tmp_path)
    assert code == 0, said


@pytest.mark.critical
def test_a_store_is_refused_by_code_that_lacks_a_stored_subclass(tmp_path):
    code = NodeClass(write(tmp_path, "pass"), 1)
    assert explain_lost_meaning(code.identity, "Keeper", code.durable, code.extensions) is None
    assert "a stored Big is not of" in explain_lost_meaning(code.identity, "Keeper", code.durable)


def test_the_host_refuses_a_subclass_whose_changes_it_would_miss(tmp_path):
    with pytest.raises(SpecError, match="a base class and a mutable field"):
        NodeClass(write(tmp_path, "pass", KINDS.replace("size: int", "size: list[int]")), 1)
