"""A user's base gives its variants what ours do: instances, goals of progress, lemmas, searches."""

import pytest

from ballotproof.model_check.discovery.companions import companions_of
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.paxos import single_decree

from ...docs.command import run_here

BASE = """
from ballotproof import *
class Id(Sort): ...
class Lock(Protocol):
    holders: Set[Id]
    is_free: bool
    def init(self) -> None:
        self.holders = Set()
        self.is_free = True
    @action
    def take(self, n: Id) -> None:
        require(self.is_free)
        self.is_free = False
        self.holders.add(n)
    @invariant
    def exclusive(self) -> bool:
        return all(a == b for a in self.holders for b in self.holders)
MODELS = [Model(name="two", protocol=Lock, sizes={Id: 2})]
COMPANIONS = {Lock: {"instances": ["all Id=9"], "progress": "lock_goal", "proof": "lock_proof"}}
"""
GOAL = """
from lock import *
class Taken(Lock):
    @eventually
    def is_taken(self) -> bool:
        return len(self.holders) > 0
MODELS = [Model(name="taken", protocol=Taken, sizes={Id: 2}, fairness=[weakly_fair("take")])]
"""
PROOF = """
from lock import *
class Lemmas(Lock):
    @invariant
    def free_is_empty(self) -> bool:
        return all(not self.is_free for _ in self.holders)
INSTANCES = [Model(name="two", protocol=Lemmas, sizes={Id: 2})]
PROOFS = [Proof(name="any", protocol=Lemmas, of=Lock, instances=INSTANCES)]
"""


def write(folder, base=BASE):
    for name, text in {"lock": base, "lock_goal": GOAL, "lock_proof": PROOF}.items():
        (folder / f"{name}.py").write_text(text)


def run_variant(command, old, new, folder):
    assert run_here(["new", "mine", "--base", "lock.py"], folder)[0] == 0
    file = folder / "mine.py"
    file.write_text(file.read_text().replace(old, new))
    return run_here([command, "mine.py", "--details"], folder)


@pytest.mark.parametrize(
    ("command", "old", "new", "code", "text"),
    [
        ("check", "= False", "= len(Id) == 9", 12, "Id=9"),
        ("check", "self.holders.add(n)", "self.holders.discard(n)", 13, "is_taken"),
        ("prove", "= False", "= not self.is_free", 0, "has the lemmas of Lemmas"),
    ],
)
def test_a_variant_gets_the_companions_of_its_base(command, old, new, code, text, tmp_path):
    write(tmp_path)
    found, said = run_variant(command, old, new, tmp_path)
    assert (found, text in said) == (code, True), said


def test_the_declared_searches_follow_a_failed_proof(tmp_path):
    broken = BASE.replace("= False", "= len(Id) == 9")
    write(tmp_path, broken.replace('"progress": "lock_goal"', '"searches": "nine"'))
    models = 'MODELS = [Model(name="nine", protocol=Lock, sizes={Id: 9})]'
    (tmp_path / "nine.py").write_text(f"from lock import *\n{models}\n")
    code, said = run_here(["prove", "lock_proof.py", "--jobs=1"], tmp_path)
    assert (code, "the model `nine`" in said) == (12, True), said


@pytest.mark.parametrize(
    ("old", "new", "text"),
    [
        ('"proof"', '"proofs"', "has the key 'proofs'"),
        ('["all Id=9"]', '"Id=9"', "needs a list"),
        ("Id=9", "Id 9", 'write it as "Id=5'),
        ("lock_goal", "missing", "No module named 'missing'"),
    ],
)
def test_a_wrong_declaration_is_explained(old, new, text, tmp_path):
    write(tmp_path, BASE.replace(old, new))
    code, said = run_variant("check", "= False", "= not self.is_free", tmp_path)
    assert (code in (64, 65), text in said) == (True, True), said


@pytest.mark.parametrize(
    ("declared", "said"),
    [
        ("proof", "needs a dict"),
        ({"only_if_named": "yes"}, "needs True or False"),
        ({"proof": 1}, "needs the name of a module"),
        ({"instances": "Id=5"}, "needs a list of texts"),
    ],
)
def test_a_value_of_the_wrong_type_is_refused(declared, said, monkeypatch):
    monkeypatch.setattr(single_decree, "COMPANIONS", {single_decree.SingleDecree: declared}, False)
    with pytest.raises(UsageError, match=said):
        companions_of(single_decree.SingleDecree)
