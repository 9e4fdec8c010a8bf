"""What ``prove`` takes from a file or a folder, and what it says of the rest."""

import json

import pytest

from ...docs.command import run_here

LOCK = """
from ballotproof import *
class Id(Sort): ...
class Lock(Protocol):
    inside: Set[Id]
    def init(self) -> None: self.inside = Set()
    def is_free(self) -> bool: return not any(x in self.inside for x in Id)
    @action
    def enter(self, x: Id) -> None: require(self.is_free()); self.inside.add(x)
    @action
    def leave(self, x: Id) -> None: require(x in self.inside); self.inside.discard(x)
    @invariant
    def mutex(self) -> bool: return all(a == b for a in self.inside for b in self.inside)
MODELS = [Model(name="two", protocol=Lock, sizes={Id: 2})]
"""
IMPORTS = "from ballotproof import *\nfrom lock import Id, Lock\nMODELS = []\n"
BAD = """
class Bad(Lock):
    def is_free(self) -> bool: return True
MODELS += [Model(name="bad", protocol=Bad, sizes={{Id: 2}}, expect={})]
""".format
KNOWN = BAD('Violated("mutex")')
SAVED = """
from ballotproof import Proof
from lock import MODELS as INSTANCES, Lock
PROOFS = [Proof(name="saved", protocol=Lock, of=Lock, instances=INSTANCES)]
"""
LEFT_OUT = "Bad was left out, since it is expected to violate mutex"


def prove(folder, files, *words):
    for name, text in files.items():
        (folder / f"{name}.py").write_text(text, "utf-8")
    return run_here(["prove", *words, "--jobs", "1"], folder)


@pytest.mark.parametrize(
    ("files", "code", "proofs"),
    [
        ({}, 0, ["lock.py"]),
        ({"proof": SAVED}, 0, ["proof.py"]),
        ({"proof": SAVED, "bad": IMPORTS + BAD(None)}, 12, ["proof.py", "bad.py"]),
        ({"bad": IMPORTS + KNOWN}, 0, ["lock.py"]),
    ],
    ids=["inferred", "saved", "unsafe", "known bug"],
)
def test_a_folder_stands_for_its_protocols(files, code, proofs, tmp_path):
    found, said = prove(tmp_path, {"lock": LOCK, **files}, ".", "--json")
    assert (found, [x["module"] for x in json.loads(said)["proofs"]]) == (code, proofs), said


def test_a_class_in_a_folder_that_gets_no_proof_is_a_gap(tmp_path):
    hidden = IMPORTS.replace("MODELS = []", "class Outer:\n    class Inner(Lock): ...")
    code, said = prove(tmp_path, {"lock": LOCK, "other": hidden}, ".")
    assert (code, "Outer.Inner" in said) == (15, True), said


def test_a_known_bug_is_left_out_beside_a_correct_class(tmp_path):
    code, said = prove(tmp_path, {"lock": LOCK + KNOWN}, "lock.py")
    assert (code, "Lock is proved" in said, f"waived: {LEFT_OUT}" in said) == (0, True, True), said
    (remark,) = json.loads(prove(tmp_path, {}, "lock.py", "--json")[1])["warnings"]
    assert (remark["kind"], remark["message"]) == ("waived", LEFT_OUT)


@pytest.mark.parametrize("target", ["bad.py", "lock.py::Bad"])
def test_a_known_bug_that_is_named_alone_is_refuted(target, tmp_path):
    code, said = prove(tmp_path, {"lock": LOCK + KNOWN, "bad": IMPORTS + KNOWN}, target)
    assert (code, "left out" in said) == (12, False), said


PERMITS = """
from ballotproof import *
class Id(Sort): ...
class Semaphore(Protocol):
    permits = Const[int]()
    holders: Set[Id]
    def init(self) -> None: self.holders = Set()
    @action
    def take(self, x: Id) -> None: require(len(self.holders) < self.permits); self.holders.add(x)
    @action
    def steal(self, x: Id, y: Id) -> None:
        require(y in self.holders); self.holders.discard(y); self.holders.add(x)
    @invariant
    def bounded(self) -> bool: return len(self.holders) <= self.permits
    @assumption
    def positive(self) -> bool: return self.permits >= 1
MODELS = [Model(name="one", protocol=Semaphore, sizes={Id: 2}, constants={"permits": 1})]
"""


def test_a_model_that_python_does_not_confirm_is_no_counterexample(tmp_path):
    """The invariant is inductive, but the formulas know too little of the size of a set."""
    code, said = prove(tmp_path, {"permits": PERMITS}, "permits.py")
    assert (code, "steal/bounded: undecided" in said) == (14, True), said
    assert "not inductive" not in said
