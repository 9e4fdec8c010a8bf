"""`pytest specs/` gives a test for each model and proof of a file, with the story of what fails."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main

LEASE = '''\
from ballotproof import *


class Client(Sort):
    """Whoever wants the lock."""


class Lock(Protocol):
    """A lock that anybody takes."""

    held: Set[Client]

    def init(self) -> None:
        self.held = Set()

    @action
    def take(self, c: Client) -> None:
        require({guard})
        self.held.add(c)

    @invariant
    def one_holder(self) -> bool:
        """At most one has the lock."""
        return all(c == d for c in self.held for d in self.held)


MODELS = [
    Model(name="two", protocol=Lock, sizes={{Client: 2}}),
    Model(name="alone", protocol=Lock, sizes={{Client: 1}}, expect=Holds(states=2)),
    Model(name="wrong count", protocol=Lock, sizes={{Client: 1}}, expect=Holds(states=3)),
    Model(name="many", protocol=Lock, sizes={{Client: 3}}, slow=True),
]
PROOFS = [Proof(name="any size", protocol=Lock, of=Lock, instances=MODELS[:1])]
'''


def run(folder: Path, *options: str) -> str:
    """What pytest says of a folder, in a process of its own."""
    plugin = ["-p", "no:ballotproof", "-p", "ballotproof.pytest_plugin", "-p", "no:cacheprovider"]
    plugin += ["-p", "no:hypothesispytest"]  # it takes long to load
    command = [sys.executable, "-m", "pytest", *plugin, "-rs", *options, str(folder)]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    return done.stdout


@pytest.fixture
def specs(tmp_path: Path) -> Path:
    (tmp_path / "pytest.ini").write_text("[pytest]\n", encoding="utf-8")
    (tmp_path / "lock.py").write_text(LEASE.format(guard="not self.held"), encoding="utf-8")
    # Lists of this name are usual where models learn; such files are not even imported.
    (tmp_path / "learning.py").write_text("MODELS = [1 / 0]\n", encoding="utf-8")
    return tmp_path


def test_models_and_proofs_are_tests(specs: Path) -> None:
    said = run(specs, "-v")
    assert re.findall(r"lock.py::(\S+) (\w+)", said) == [
        ("two", "PASSED"),
        ("alone", "PASSED"),
        ("wrong-count", "FAILED"),
        ("many", "SKIPPED"),
        ("prove/any-size", "PASSED"),
    ]
    assert "number of states should be 3 and is 2" in said
    assert "--slow-models checks it too" in said


def test_what_fails_tells_its_story(specs: Path) -> None:
    (specs / "lock.py").write_text(LEASE.format(guard="c == c"), encoding="utf-8")
    said = run(specs, "-k", "two or any-size")
    assert "one_holder violated in 2 steps, on 2 clients" in said
    assert re.search(r"2  take\(c2\)\n +held: \+ c2", said)
    assert "Bug found in Lock: a reachable state violates one_holder" in said
    assert "Traceback" not in said
    assert "pytest_plugin.py" not in said


def test_a_mistake_is_told_with_its_place(specs: Path) -> None:
    (specs / "lock.py").write_text(LEASE.format(guard="self.hedl"), encoding="utf-8")
    said = run(specs, "-k", "two")
    assert re.search(r"lock\.py:\d+", said)
    assert "hedl" in said
    assert "Traceback" not in said


def test_under_xdist_stories_and_protocols_without_models_are_told(specs: Path) -> None:
    text = LEASE.format(guard="not self.held").partition("MODELS")[0]
    (specs / "lock.py").write_text(text, encoding="utf-8")
    wrong = LEASE.format(guard="c == c").partition("PROOFS")[0]
    (specs / "wrong.py").write_text(wrong, encoding="utf-8")
    far = "from theirs import *\nMODELS = [Model(name='m', protocol=Theirs)]"
    (specs / "far.py").write_text(far, encoding="utf-8")
    said = run(specs, "-n", "2", "--basetemp=.temporary")  # else it clears away earlier runs
    assert "3 failed, 1 passed, 1 skipped, 1 error" in said
    assert "one_holder violated in 2 steps" in said
    assert "no model checks Lock" in said
    assert "No module named 'theirs'" in said


def test_a_project_fails_on_a_protocol_that_nothing_checks(tmp_path):
    settings = "[tool.pytest.ini_options]\n[tool.ballotproof]\nspecs = ['specs']\n"
    (tmp_path / "pyproject.toml").write_text(settings, encoding="utf-8")
    (specs := tmp_path / "specs").mkdir()
    protocol, _, rest = LEASE.format(guard="not self.held").partition("MODELS")
    for file in (specs / "forgotten.py", specs / "imported.py", tmp_path / "outside.py"):
        file.write_text(protocol, encoding="utf-8")
    models = f"from ballotproof import *\nfrom imported import Client, Lock\nMODELS{rest}"
    (specs / "models.py").write_text(models.partition("PROOFS")[0], encoding="utf-8")
    said = run(tmp_path, "-rf", "-k", "not wrong")
    assert re.findall(r"(?m)^FAILED (\S+)", said) == ["specs/forgotten.py::unchecked"], said
    assert "no model checks Lock" in said


def test_nothing_is_said_of_files_that_were_not_asked_for(specs: Path) -> None:
    (specs / "asked").mkdir()
    for name in ("outside.py", "asked/inside.py"):
        (specs / name).write_text(LEASE.format(guard="True").partition("MODELS")[0])
    assert re.findall(r"(\w+\.py):\S+ no model checks", run(specs / "asked")) == ["inside.py"]


def test_it_can_be_switched_off(specs: Path) -> None:
    (specs / "pytest.ini").write_text("[pytest]\nballotproof = false\n", encoding="utf-8")
    assert "no tests ran" in run(specs)


def test_a_model_that_claims_nothing_fails(tmp_path: Path) -> None:
    text = LEASE.format(guard="True").partition("MODELS = ")[0]
    text += 'MODELS = [Model(name="two", protocol=Lock, sizes={Client: 2}, properties=[])]\n'
    (tmp_path / "pytest.ini").write_text("[pytest]\n", encoding="utf-8")
    (tmp_path / "lock.py").write_text(text, encoding="utf-8")
    said = run(tmp_path)
    assert "gap: no property is stated" in said
    assert "1 failed" in said


TANK = """\
---- MODULE {name} ----
EXTENDS Naturals
VARIABLE level
Init == level = 0
Next == level' = (level + 1) % {capacity}
Fits == level <= 3
====
"""


def test_tla_modules_are_collected_and_fail_where_ci_fails(tmp_path: Path) -> None:
    (tmp_path / "pytest.ini").write_text("[pytest]\n", encoding="utf-8")
    (tmp_path / "Tank.toolbox").mkdir()
    modules = {"Tank": 4, "Spill": 5, "Wrong": 0, "Alone": 5, "Tank.toolbox/Spill": 5}
    for name, capacity in modules.items():
        file = tmp_path / f"{name}.tla"
        file.write_text(TANK.format(name=file.stem, capacity=capacity), encoding="utf-8")
        if name != "Alone":
            file.with_suffix(".cfg").write_text("INIT Init NEXT Next INVARIANT Fits", "utf-8")
    said = run(tmp_path, "-rA")
    assert "3 failed, 1 passed" in said
    assert "Fits violated in 4 steps" in said
    assert "Alone.tla has no Alone.cfg, so it was not checked" in said
    assert "Traceback" not in said
    in_ci = CliRunner().invoke(main, ["ci", "--jobs", "1", str(tmp_path)]).stdout
    failed_in_ci = set(re.findall(r"FAIL  \S+\.tla/(\w+):", in_ci))
    assert (
        set(re.findall(r"FAILED \S+::(\w+)", said))
        == failed_in_ci
        == {"Spill", "Wrong", "unchecked"}
    )


def test_a_proof_warns_of_a_stray_invariant(specs: Path) -> None:
    stray = "class Forgotten:\n    @invariant\n    def never(self) -> bool:\n        return False\n"
    (specs / "lock.py").write_text(LEASE.format(guard="not self.held") + stray, encoding="utf-8")
    assert "never() is in Forgotten" in run(specs, "-k", "prove")


def test_the_test_that_new_writes_does_not_repeat_the_models(tmp_path):
    def files_of_tests(*words):
        command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "--strict-markers"]
        done = subprocess.run(
            [*command, *words], capture_output=True, text=True, check=True, cwd=tmp_path
        )
        return [line.partition("::")[0] for line in done.stdout.splitlines() if "::" in line]

    command = [sys.executable, "-m", "ballotproof.model_check.cli", "new", "my_lock"]
    subprocess.run(command, capture_output=True, check=True, cwd=tmp_path)
    assert set(files_of_tests(".")) == {"my_lock.py"}
    assert set(files_of_tests("test_my_lock.py")) == {"test_my_lock.py"}
