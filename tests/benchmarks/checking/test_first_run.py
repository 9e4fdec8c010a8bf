"""The method of the first runs, with stand-ins for the installation and the peers."""

from pathlib import Path

from benchmarks import installation
from benchmarks.checking import first_run, spin, tlc
from benchmarks.row import Settings


def test_every_first_run_has_an_empty_cache_of_its_own(monkeypatch, tmp_path):
    (tmp_path / "bin").mkdir()
    command = tmp_path / "bin" / "ballotproof"
    command.write_text('#!/bin/sh\ncd "$BALLOTPROOF_CACHE" && ls && touch code && echo $PYTHONPATH')
    command.chmod(0o755)
    monkeypatch.setattr(installation, "install", lambda: tmp_path)
    for _ in range(2):
        assert Path(installation.first_run("check").output.split(":")[0]) == tmp_path


def test_spin_is_compared_with_and_without_its_compilation(monkeypatch):
    ours_s = iter([1.0, 4.0, 2.0] * 4)
    monkeypatch.setattr(spin, "found", lambda: True)
    monkeypatch.setattr(tlc, "found", lambda: True)
    monkeypatch.setattr(spin, "verify", lambda *_, **__: spin.Explored(7, 9, 3, 10.0, 10.0, 0, 4.0))
    monkeypatch.setattr(first_run, "check_python_model", lambda *_: (7, next(ours_s)))
    monkeypatch.setattr(first_run, "BESIDE_TLC", {})
    without, with_it, *_ = first_run.python_models(Settings())
    assert (without.note, without.figure[:9]) == ("Spin without its compilation", "5.0 times")
    assert (with_it.note, with_it.figure[:9]) == ("Spin with its compilation", "7.0 times")
    assert without.what.endswith("(tuned)")
