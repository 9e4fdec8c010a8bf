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


VARIANTS = {
    "a subclass is sent to another role": (12, "all_true violated", """
class Far(Sort): ...
class Reader(Node[Far, Item, bool]):
    def on_message(self, sender: Id, message: Item) -> None: self.output(message.is_on)
class Own(Keeper):
    def on_request(self, request: bool) -> None: self.broadcast(Big(False, 1))
class Mine(Keepers, Cluster[Own, Reader]): ...
SIZES = {Id: 1, Far: 1}"""),
    "a mixin adds a message": (12, "all_true violated", """
class Mixin:
    def on_request(self, request: bool) -> None: self.broadcast(Item(False))
    def on_message(self, sender: Id, message: Carry | Item) -> None: self.output(False)
class Own(Mixin, Keeper): ...
class Mine(Keepers, Cluster[Own]): ..."""),
    "an inherited list lacks a request": (15, "no client sends Carry", """
class Listed(Keepers):
    def requests(self, node: Id) -> frozenset[bool]: return frozenset({True})
class Own(Keeper):
    def on_request(self, request: bool | Carry) -> None: super().on_request(True)
class Mine(Listed, Cluster[Own]): ..."""),
    "a role extends a role": (65, "extends Keeper, which is another role", """
class Far(Sort): ...
class Own(Keeper, Node[Far, Carry, bool]): ...
class Mine(Keepers, Cluster[Keeper, Own]): ..."""),
}  # fmt: skip


@pytest.mark.parametrize(("code", "text", "variant"), VARIANTS.values(), ids=VARIANTS)
def test_a_variant_gets_its_verdict(code, text, variant, tmp_path):
    models = 'MODELS = [Model(name="m", protocol=Mine, sizes=SIZES)]'
    base = KINDS.partition("MODELS")[0]
    file = write(tmp_path, "self.output(True)", f"{base}SIZES = {{Id: 1}}{variant}\n{models}\n")
    found, said = run_here(["check", f"{file}::Mine", "--no-grow", "--strict"], tmp_path)
    assert (found, text in said) == (code, True), said
