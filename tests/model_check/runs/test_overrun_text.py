"""A killed command blames the user's code only if it has stopped making progress."""

import os
import signal

import pytest

from ballotproof.model_check.commands.limits import report
from ballotproof.model_check.runs.limits import jobs, overrun_text
from ballotproof.model_check.runs.limits.watch import Facts, Overrun
from ballotproof.model_check.support.supervision import tell_supervisor
from ballotproof.model_check.support.user_code import Call

STACK = [Call("/mine.py", 7, "agreement"), Call(str(overrun_text.CHECKER / "cli.py"), 1, "main")]


@pytest.mark.parametrize(("told_s", "is_blamed"), [(239.0, False), (100.0, True), (0.0, True)])
def test_only_code_that_is_stuck_is_blamed(told_s, is_blamed):
    facts = Facts(time_s=240, memory_bytes=None, progress="proving 3 of 9", progress_at_s=told_s)
    *lines, advice = overrun_text.describe_overrun(
        facts, Overrun(False, 242, [STACK]), is_proof=True
    )
    assert any("agreement() had not returned" in x for x in lines) == is_blamed
    assert (advice == "  next: run this again with a larger --time") != is_blamed


def test_a_report_that_more_time_would_not_change_keeps_its_own_advice():
    facts = Facts(time_s=240, memory_bytes=None, draft=(14, "proofs", None, ""), next_step="fix it")
    *_, advice = overrun_text.describe_overrun(facts, Overrun(False, 242, []), is_proof=True)
    assert advice == "fix it"


def test_the_proof_that_was_stopped_is_not_called_finished(capsys, monkeypatch):
    monkeypatch.setattr(report.INVOCATION, "wants_json", False)
    facts = Facts(time_s=240, memory_bytes=None, draft=(14, "proofs", None, "second: 1 open"))
    facts.results.append((0, "proofs", None, "first: proved"))
    assert report.report_overrun("prove", {}, facts, Overrun(False, 242, [])) == 14
    lines = capsys.readouterr().out.splitlines()
    assert lines[-2:] == ["  finished: first: proved", "  last attempt: second: 1 open"]


@pytest.mark.skipif(not hasattr(os, "fork"), reason="needs fork")
def test_the_command_hears_how_far_the_proof_of_a_job_has_come(monkeypatch):
    """The limit of the whole command may come before that of the job."""
    told = []
    monkeypatch.setattr(jobs, "tell_supervisor", lambda **x: told.append(x) or tell_supervisor(**x))
    said = {"subject": "mine.py/inferred", "progress": "393 of 454", "is_proof": True}

    def work(_):
        tell_supervisor(**said)
        signal.pause()

    class Heard(Exception): ...

    def is_late(_):
        if said in told:
            raise Heard
        return False

    monkeypatch.setattr(jobs.Watch, "is_late", is_late)
    with pytest.raises(Heard):
        list(jobs.run_supervised_jobs([jobs.Job(work, lambda: None, "--time")], 1, bool))
    reading = [Call(str(overrun_text.CHECKER / "frontend" / "read.py"), 1, "read")]
    assert [
        *overrun_text.describe_overrun(Facts(18, None, **said), Overrun(False, 19, [reading]))
    ] == [
        "unknown: stopped at the time limit of 18 s while working on the proof",
        "  mine.py/inferred",
        "  so far: 393 of 454",
        "  next: run this again with a larger --time",
    ]
