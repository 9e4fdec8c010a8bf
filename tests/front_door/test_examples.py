"""The files that the manual speaks of come with the package, and work from any folder."""

from __future__ import annotations

from pathlib import Path

import pytest

from ballotproof.examples import lease
from ballotproof.model_check.discovery.discover import example_modules, find_models, find_protocol

from ..docs.command import run


def test_one_is_checked_by_name(tmp_path: Path) -> None:
    code, text = run(["check", "examples.lease", "--itf", "bug.itf.json"], tmp_path)
    assert code == 12
    assert "one_holder violated in 4 steps" in text
    assert run(["replay", "bug.itf.json"], tmp_path)[0] == 12
    assert run(["check", "examples.attempts::OneRound"], tmp_path)[0] == 0


def test_a_target_names_one_or_all() -> None:
    assert [f.identity for f in find_models("examples.lease")] == ["examples.lease/two-clients"]
    assert (
        find_models("lease")
        == find_models("examples.lease/two-clients")
        == find_models("examples.lease")
    )
    assert find_protocol("examples.lease::Lease") is lease.Lease
    assert {f.module.partition("::")[0] for f in find_models("examples")} == {*example_modules()}


def test_they_are_listed(tmp_path: Path) -> None:
    code, text = run(["example"], tmp_path)
    assert code == 0
    assert [f"examples.{line.split()[0]}" for line in text.splitlines()] == example_modules()


def test_one_is_written_and_checked(tmp_path: Path) -> None:
    assert run(["example", "lease", "--save"], tmp_path)[0] == 0
    text = (tmp_path / "lease.py").read_text(encoding="utf-8")
    assert run(["example", "lease"], tmp_path) == (0, text)
    assert run(["check", "lease.py", "--size", "Client=2"], tmp_path)[0] == 12


def test_nothing_is_overwritten(tmp_path: Path) -> None:
    (tmp_path / "lease.py").write_text("mine", encoding="utf-8")
    code, text = run(["example", "lease", "--save"], tmp_path)
    assert (code, "lease.py is there already" in text) == (64, True)
    assert (tmp_path / "lease.py").read_text(encoding="utf-8") == "mine"


@pytest.mark.parametrize(("name", "said"), [("lase", "did you mean lease?"), ("x", "there are ")])
def test_an_unknown_one_is_told(name: str, said: str, tmp_path: Path) -> None:
    code, text = run(["example", name], tmp_path)
    assert (code, said in text) == (64, True)
