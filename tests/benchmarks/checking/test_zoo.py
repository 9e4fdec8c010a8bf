"""What ``make zoo`` prints, and when it fails."""

from __future__ import annotations

import pytest

from benchmarks.checking import zoo
from benchmarks.process import Failed


def test_a_mistake_is_shown_with_method_and_length(capsys: pytest.CaptureFixture[str]) -> None:
    assert zoo.main(["twopc_blocking"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert lines[1].split()[:7] == ["twopc_blocking", "released", "lasso", "2", "+", "0", "56"]
    assert lines[3] == "1 of 1 mistakes found"
    assert lines[4].startswith("wall time: median ")


def test_one_that_is_missed_fails_the_run(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def missed(*arguments: str) -> None:
        raise Failed

    monkeypatch.setattr(zoo, "ours", missed)
    assert zoo.main(["twopc_blocking"]) == 1
    assert "0 of 1 mistakes found" in capsys.readouterr().out


def test_a_word_that_names_nothing_is_no_success() -> None:
    assert zoo.main(["nothing of the kind"]) == 64
