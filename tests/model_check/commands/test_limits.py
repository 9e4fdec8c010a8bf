"""A command ends at its limits whatever it is doing, says where, and keeps its results."""

import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import jsonschema
import pytest

from ballotproof.model_check.runs.limits.processes import list_family
from benchmarks.checking.limits import FILES, NODE, SPECIFICATION

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="/proc")

SCHEMA = json.loads((Path(__file__).parents[3] / "docs/reference/verdict.schema.json").read_bytes())
OWN = {
    "false.py": SPECIFICATION.replace("<= len", "< len"),
    "large.py": NODE.replace("BODY", "name += str(len(name * 10**8))"),
    "ready.py": "import time\nprint('ready', flush=True)\nwhile True: time.sleep(0.1)",
    "busy.py": "print('ready', flush=True)\nsum(range(10**14))",
    "chatty.py": "while True:\n    try: print('waiting' * 99)\n    except: pass",
}


@pytest.fixture(autouse=True)
def _among_the_files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, text in (FILES | OWN).items():
        Path(name).write_text(text, encoding="utf-8")


def start(line):
    return subprocess.Popen(
        [sys.executable, "-m", "ballotproof", *line.split()],
        stdout=subprocess.PIPE,
        text=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),  # noqa: PLW1509  # a background job ignores it
    )


def answer(line):
    with start(f"{line} --json") as process:
        document = json.loads(process.stdout.read())
    jsonschema.validate(document, SCHEMA)
    assert document["exit_code"] == process.returncode
    return document


@pytest.mark.parametrize(("command", "code"), [("prove", 14), ("check", 20)])
def test_code_that_catches_every_interrupt_is_stopped(command, code):
    document = answer(f"{command} retries.py --time 0.5")
    assert (document["exit_code"], document["why"]) == (code, "time limit")


def test_an_allocation_is_stopped_and_an_earlier_violation_is_kept():
    document = answer("check false.py large.py flags.py --memory 300MiB")
    assert document["exit_code"] == 12
    assert [x["verdict"] for x in document["models"]] == ["violated", "unknown", "unknown"]
    assert "large.py:8: on_request() had not returned" in document["stopped_by"]


def test_ci_writes_its_reports():
    document = answer("ci flags.py large.py --memory 300MiB --no-cache --junit report.xml")
    assert [x["exit_code"] for x in document["results"]] == [0, 20]
    assert "memory limit of 300 MiB" in Path("report.xml").read_text(encoding="utf-8")


@pytest.mark.slow
@pytest.mark.nightly
def test_an_endless_handler_is_named():
    with start("check counts.py --time 5") as process:
        said = process.stdout.read()
    assert "counts.py:8: on_request() had not returned" in said
    assert "never enabled" not in said


@pytest.mark.slow
@pytest.mark.nightly
def test_an_endless_while_is_named_without_a_time_limit(capfd):
    with start("check loops.py") as process:
        assert not process.stdout.read()
    assert process.returncode == 65
    assert "loops.py:8:15: error[BP521]" in capfd.readouterr().err


@pytest.mark.parametrize(("name", "code"), [("SIGINT", 130), ("SIGTERM", -15), ("SIGKILL", -9)])
def test_a_signal_ends_the_work_too(name, code):
    with start("check ready.py --time 1h") as process:
        assert process.stdout.readline() == "ready\n"
        assert len(list_family(process.pid)) == 2
        os.kill(process.pid, getattr(signal, name))
        process.communicate(timeout=60)  # until no process has the pipe open
    assert process.returncode == code


def test_ctrl_c_ends_a_loop_in_c():
    with start("check busy.py --time 1h") as process:
        assert process.stdout.readline() == "ready\n"
        process.send_signal(signal.SIGINT)
        process.communicate(timeout=60)
    assert process.returncode == 130


def test_a_suspended_command_ends_with_its_supervisor():
    terminal, keyboard = os.openpty()  # with a terminal, the command has a session of its own
    words = [sys.executable, "-m", "ballotproof", "check", "ready.py", "--time", "1h"]
    with subprocess.Popen(words, stdin=keyboard, stdout=subprocess.PIPE) as process:
        assert process.stdout.readline() == b"ready\n"
        process.send_signal(signal.SIGTSTP)
        os.waitpid(process.pid, os.WUNTRACED)
        process.kill()
        assert process.communicate(timeout=60)[0] == b""  # until no process has the pipe open
    os.close(terminal)
    os.close(keyboard)


def test_what_the_users_code_prints_does_not_wait_for_a_slow_reader():
    with start("check chatty.py --time 0.5") as process:
        for _ in range(1200):
            if not process.stdout.read(4096):
                break
            time.sleep(0.05)
        else:
            process.kill()
    assert process.returncode == 20


def test_a_proof_is_kept_if_its_report_is_late():
    late = """
from ballotproof.model_check.cli import main
from ballotproof.model_check.runs.stages import proof as proofs
from ballotproof.model_check.support.supervision import tell_supervisor
proofs.warn_of_vacuous_proof = lambda *_: tell_supervisor(time_s=0.1) or sum(range(10**12))
main()
"""
    words = ["prove", "voting", "--obligation", "init/agreement", "--time", "1h"]
    done = subprocess.run(
        [sys.executable, "-c", late, *words], capture_output=True, text=True, check=False
    )
    assert done.returncode == 14
    assert "while preparing the report" in done.stdout
    assert "are proved; 1 of 1 proof obligation" in done.stdout
