"""The long run keeps the limits of a search, and does not lose its checkpoint."""

import re
import shutil
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.checking import check as checking
from ballotproof.model_check.checking.languages import python_search
from ballotproof.model_check.cli import main
from ballotproof.model_check.explore import liveness
from ballotproof.model_check.explore.search import Search, StopReason
from ballotproof.model_check.native.machine import runtime
from ballotproof.model_check.native.search import breadth_first_search, memory_budget
from ballotproof.model_check.native.search import liveness as long_run
from ballotproof.model_check.support.resources import Resources

from ... import fair_lock


@pytest.fixture(autouse=True)
def _without_llvm(monkeypatch, tmp_path):
    monkeypatch.setattr(python_search, "WORTH_SIFTING", 0)
    monkeypatch.setattr(
        runtime, "CompiledProgram", lambda text, **_: runtime.InterpretedProgram(text)
    )
    monkeypatch.setattr(memory_budget, "resident_memory_bytes", lambda: 100 << 20)
    monkeypatch.chdir(tmp_path)
    shutil.copy(fair_lock.__file__, "own_lock.py")


def run(command, code):
    result = CliRunner().invoke(main, command.split())
    assert result.exit_code == code, result.output
    return result.output


def interrupt(*_):
    raise KeyboardInterrupt


def test_an_interrupted_judgement_is_resumed_elsewhere_with_new_time(monkeypatch, tmp_path):
    with monkeypatch.context() as patch:
        patch.setattr(liveness._LivenessChecker, "check_property", interrupt)
        patch.setattr(Search, "elapsed_s", lambda _: 7200.0)
        assert "resume c" in run("check own_lock.py/strong --checkpoint c --threads 2", 130)
    monkeypatch.chdir("c")
    moved = (tmp_path / "own_lock.py").rename(tmp_path / "moved")
    assert "is a search of own_lock.py" in run("resume .", 64)
    moved.rename(tmp_path / "own_lock.py")
    said = run("resume . --time 1h --details", 0)
    assert "8 states, depth 4" in said
    assert "to resume" not in said
    assert not list(Path().iterdir())


def test_the_limit_that_is_advised_will_do(monkeypatch):
    monkeypatch.setattr(long_run._StateGraph, "needed_bytes", lambda *_: 1 << 30)
    said = run("check own_lock.py/strong --checkpoint c --memory 1GiB", 20)
    (advice,) = re.findall(r"--memory \w+", said)
    assert "as expected" in run(f"resume c {advice} --details", 0)
    assert not list(Path("c").iterdir())


@pytest.mark.parametrize("worth", [0, 1000], ids=["native", "interpreted"])
def test_the_peak_counts_the_long_run(monkeypatch, worth):
    claim = liveness._LivenessChecker.check_property

    def swollen(*given):
        monkeypatch.setattr(memory_budget, "resident_memory_bytes", lambda: 1 << 40)
        return claim(*given)

    monkeypatch.setattr(python_search, "WORTH_SIFTING", worth)
    monkeypatch.setattr(liveness._LivenessChecker, "check_property", swollen)
    resources = Resources(memory_bytes=1 << 30) if worth else Resources(memory_bytes=1 << 41)
    verdict = checking.check(fair_lock.MODELS[2], resources=resources)
    assert verdict.evidence.memory_bytes == 1 << 40
    assert verdict.why is StopReason.MEMORY if worth else verdict


@pytest.mark.parametrize("option", ["--threads 1", "--disk d", "--hash-only 64"])
def test_options_of_machine_code_choose_it(option):
    assert "engine native" in run(f"check consensus::Consensus/3-values {option} --details", 0)


@pytest.mark.parametrize("before", [0, 1 << 40])
def test_the_peak_of_the_process_counts_if_this_search_has_set_it(monkeypatch, before):
    monkeypatch.setattr(
        breadth_first_search, "peak_resident_bytes", iter([before, 1 << 40]).__next__
    )
    verdict = checking.check(fair_lock.MODELS[2], resources=Resources(threads=1))
    assert (verdict.evidence.memory_bytes == 1 << 40) == (before == 0)
