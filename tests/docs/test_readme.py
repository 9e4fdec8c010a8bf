"""What the README shows is what happens."""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from .command import run
from .pages import ROOT, agrees, blocks, links, sessions

README = ROOT / "README.md"


@pytest.fixture
def first_example(tmp_path: Path) -> Path:
    """A folder with ``lease.py`` and ``test_lease.py``, as they stand there."""
    lease, test = (b.text for b in blocks(README) if b.language == "python")
    (tmp_path / "lease.py").write_text(lease, encoding="utf-8")
    (tmp_path / "test_lease.py").write_text(test, encoding="utf-8")
    return tmp_path


@pytest.mark.costly
def test_it_is_typed(first_example: Path) -> None:
    """Under the project's strict settings, for which `make types` has left a cache."""
    command = [sys.executable, "-m", "mypy", str(first_example / "lease.py")]
    result = subprocess.run(command, capture_output=True, text=True, check=False, cwd=ROOT)
    assert result.returncode == 0, result.stdout + result.stderr


def test_its_bug_is_found_as_shown(first_example: Path) -> None:
    (session,) = sessions(README)
    program, *arguments = shlex.split(session.command)
    assert program == "ballotproof"
    code, text = run(arguments, first_example)
    assert code == 12
    assert agrees(session.output, text), text


@pytest.mark.costly
def test_its_change_of_raft_is_refuted(tmp_path: Path) -> None:
    script = next(b.text for b in blocks(README) if b.language == "sh")
    new, check = (x.split() for x in re.findall(r"(?m)^ballotproof ([^#\n]*)", script))
    assert run(new, tmp_path)[0] == 0
    file = tmp_path / "my_raft.py"
    text, count = re.subn(r"return \(m\.last_log_term.*", "return True", file.read_text("utf-8"))
    file.write_text(text, "utf-8")
    code, said = run(check, tmp_path)
    assert (count, code, "state_machine_safety violated" in said) == (1, 12, True)
    for page in (README, ROOT / "docs" / "how_to" / "counterexamples.md"):
        shown = next(b.text for b in blocks(page) if b.language == "text")
        assert agrees(f"...\n{shown.strip()}\n...", said), said
    assert len(said.splitlines()) <= 50


def test_the_repair_holds_as_said(first_example: Path) -> None:
    lease = first_example / "lease.py"
    lease.write_text(lease.read_text(encoding="utf-8").replace("+ 3", "+ 2"), encoding="utf-8")
    code, text = run(["check", "lease.py", "--size", "Client=2"], first_example)
    assert code == 0
    assert "133 states" in text


@pytest.mark.costly
def test_the_test_fails_with_the_story(first_example: Path) -> None:
    result = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "test_lease.py"],
        capture_output=True,
        text=True,
        check=False,
        cwd=first_example,
    )
    assert result.returncode == 1, result.stdout + result.stderr
    assert "grant(c2)" in result.stdout
    assert "At most one client believes that it has the lock." in result.stdout


def test_links_lead_somewhere() -> None:
    for target in links(README):
        assert (ROOT / target).exists(), target
