"""A cached verdict is not reused after an edit that changes its scope but not the IR."""

from __future__ import annotations

import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from ballotproof import Model, columns, rows
from ballotproof.model_check.runs.cache_keys import VerdictCacheKeys
from ballotproof.spec.paxos.flexible import (
    Acceptor,
    Ballot,
    FlexibleVoting,
    Phase1Quorum,
    Phase2Quorum,
    Value,
)
from ballotproof.spec.raft import election

pytestmark = pytest.mark.critical

HELPERS = """\
class Recovery:
    pass
"""
ABSTRACT = """\
from ballotproof.spec.lang import *


class Abstract(Protocol):
    limit = Const[int | None]()
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True
# end
"""
CONCRETE = """\
from abstract import Abstract
from ballotproof import *
from helpers import Recovery


class Concrete(Recovery, Protocol):
    limit = Const[int | None]()
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @refines(Abstract)
    def abstract(self) -> Abstract:
        return Abstract(done=self.done)


MODELS = [Model(name="one", protocol=Concrete, constants={"limit": 1})]
PROOFS = [
    Proof(name="all", protocol=Concrete, of=Concrete, refinements=["abstract"], instances=MODELS)
]
"""


def run_ci() -> str:
    command = [sys.executable, "-B", "-m", "ballotproof", "ci", "concrete.py"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


@pytest.mark.parametrize(
    ("file", "old", "new", "expected"),
    [
        ("abstract.py", "# end", 'restrict(Abstract, conditions=["nobody lies"])', "nobody lies"),
        ("abstract.py", "int | None", "int", "has the constant or sort limit"),
        ("helpers.py", "pass", "def on_restart(self, n): pass", "without crashes"),
    ],
)
def test_an_edit_of_another_file_invalidates_a_cached_proof(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, file: str, old: str, new: str, expected: str
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    texts = {"helpers.py": HELPERS, "abstract.py": ABSTRACT, "concrete.py": CONCRETE}
    for name, text in texts.items():
        Path(name).write_text(text, encoding="utf-8")
    assert "proved for every size; refines Abstract" in run_ci()
    assert "(2 cached)" in run_ci()
    Path(file).write_text(texts[file].replace(old, new), encoding="utf-8")
    assert expected in run_ci()


def test_two_quorum_systems_of_the_same_size_have_different_keys():
    sizes = {Acceptor: 4, Ballot: 2, Value: 2}
    systems = [{Phase1Quorum: rows(2, 2), Phase2Quorum: columns(2, 2)}]
    systems += [{Phase1Quorum: columns(2, 2), Phase2Quorum: rows(2, 2)}, systems[0]]
    models = [Model(name="grid", protocol=FlexibleVoting, sizes=sizes, quorums=x) for x in systems]
    first, other, again = map(VerdictCacheKeys().compute_key, models)
    assert first == again != other


def test_the_key_of_a_model_with_restarts_does_not_depend_on_an_earlier_model():
    without, restarting = (replace(election.MODELS[0], restarts=n) for n in (0, 1))
    keys = VerdictCacheKeys()
    keys.compute_key(without)
    assert keys.compute_key(restarting) == VerdictCacheKeys().compute_key(restarting)
