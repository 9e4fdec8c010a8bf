"""What a command line names is checked, or the command says that it was left out."""

import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main

PROTOCOLS = """\
from ballotproof import *

class Node(Sort): ...

class Good(Protocol):
    flag: bool

    def init(self) -> None:
        self.flag = False

    @action
    def step(self, n: Node) -> None:
        self.flag = False

    @invariant
    def low(self) -> bool:
        return not self.flag

class Bad(Good):
    @action
    def step(self, n: Node) -> None:
        self.flag = True

def model(protocol, name="m", **more):
    return Model(name=name, protocol=protocol, sizes={Node: 2}, **more)

def proof(protocol, *instances, **more):
    every = [model(protocol), *instances]
    return Proof(name="p", protocol=protocol, of=protocol, instances=every, **more)
"""
NEVER = """
class Never(Good):
    @reachable
    def high(self) -> bool:
        return self.flag

MODELS = [model(Never)]
"""
BOTH = "MODELS = [model(Good), model(Bad)]"
SLOW_MODEL = "MODELS = [model(Good), model(Bad, slow=True)]"
SLOW_PROOF = """\
MODELS = [model(Good), model(Bad, expect=Violated("low"))]
PROOFS = [proof(Good, model(Good, "large", slow=True)), proof(Bad, slow=True)]"""
ORBITS = """\
MODELS = [model(Bad, properties=[], symmetry=False, expect=Holds({}))]
MODELS += [model(Good, "good", slow=True), model(Bad, "low", expect=Violated("low"), slow=True)]"""


@pytest.mark.parametrize(
    ("lists", "command", "code", "said"),
    [
        (BOTH, "check specs/a.py::Bad specs/a.py::Good", 12, "Bug found in Bad: low violated"),
        (BOTH, "bound specs/a.py::Bad specs/a.py::Good", 12, "1 passed, 1 failed"),
        (BOTH, "check specs/a.py::Good specs/a.py::Good --details", 0, "specs/a.py: m (Good)"),
        (BOTH, "check specs", 12, "no model checks Good"),
        (BOTH, "check specs/a.py::Good --size Node=3 --size Node=1", 0, "Node=3 is replaced"),
        (BOTH, "simulate specs/a.py --sample --itf trace.json", 64, "--itf is for one model"),
        (BOTH, "ci specs --junit report --sarif ./report", 64, "give each its own"),
        (SLOW_MODEL, "check specs/a.py", 0, "1 slow model left out"),
        (SLOW_PROOF, "prove specs/a.py/p", 0, "1 slow proof left out"),
        (SLOW_PROOF, "prove specs/a.py::Bad specs/a.py::Good", 12, "1 proved, 1 failed"),
        (SLOW_PROOF, "prove --bounded specs/a.py::Good", 0, "1 slow instance left out"),
        (
            NEVER,
            "bound specs/a.py::Never --property low --property high --strict",
            15,
            "not checked: high",
        ),
        (NEVER, "bound specs/a.py::Never", 0, "not checked: high"),
        (ORBITS.format("orbits=77"), "check specs/a.py", 0, "cannot tell whether"),
        (ORBITS.format("orbits=77, depth=9"), "check specs/a.py", 1, "depth should be 9"),
        (ORBITS.format("orbits=2, states=2"), "check specs/a.py --details", 0, "  as expected"),
    ],
)
def test_the_answer(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, lists: str, command: str, code: int, said: str
) -> None:
    (tmp_path / "specs").mkdir()
    (tmp_path / "specs/a.py").write_text(f"{PROTOCOLS}\n{lists}\n")
    (tmp_path / "specs/b.py").write_text(PROTOCOLS)
    monkeypatch.chdir(tmp_path)
    try:
        result = CliRunner().invoke(main, command.split())
    finally:
        sys.modules.pop("a", None)
    assert (result.exit_code, said in result.output) == (code, True), result.output
