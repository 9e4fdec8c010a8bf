"""What the README and the first check show is what happens."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from .command import run
from .first_examples import LEASE, LEASE_TEST, README, VARIANT
from .pages import DOCS, ROOT, agrees, blocks, links, texts


@pytest.fixture
def first_example(tmp_path: Path) -> Path:
    for name, text in {"my_raft": VARIANT, "lease": LEASE, "test_lease": LEASE_TEST}.items():
        (tmp_path / f"{name}.py").write_text(text, encoding="utf-8")
    return tmp_path


def test_it_is_typed(first_example: Path) -> None:
    """Under the project's strict settings, for which `make types` has left a cache."""
    command = [sys.executable, "-m", "mypy", str(first_example / "my_raft.py")]
    result = subprocess.run(command, capture_output=True, text=True, check=False, cwd=ROOT)
    assert result.returncode == 0, result.stdout + result.stderr


def test_the_front_page_has_the_same_variant() -> None:
    assert texts(DOCS / "index.md", "python") == [VARIANT]


def test_its_change_of_raft_is_refuted(first_example: Path) -> None:
    code, said = run(["check", "my_raft.py"], first_example)
    assert (code, "state_machine_safety violated" in said) == (12, True)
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
