"""A protocol is checked from Python in a line, and the answer means what it says."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof import Deadlocks, Holds, Model, Violated, api, check, verify
from ballotproof.examples import seat_liveness
from ballotproof.model_check.answers import verdict as verdicts
from ballotproof.model_check.checking.check import check as check_model
from ballotproof.model_check.checking.languages import python
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.explore.system import Note
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.voting import MODELS

from ..model_check import fair_lock
from .locks import Client, Endless, Lease, Repaired, Until

COMMAND = Path(sys.executable).with_name("ballotproof")
LOCKS = Path(__file__).with_name("locks.py")


def test_a_broken_protocol_is_false() -> None:
    result = check(Lease, {Client: 2})
    assert not result
    assert not result.ok
    assert not result.verdict
    assert result.counterexample is not None
    assert result.counterexample.steps == 4
    assert [s.call() for s in result.counterexample.behaviour.steps] == [  # type: ignore[union-attr]
        "grant(c1)",
        "tick()",
        "tick()",
        "grant(c2)",
    ]


def test_one_that_holds_is_true() -> None:
    result = check(Repaired, {Client: 2})
    assert result
    assert result.verdict
    assert result.states == 133
    assert result.counterexample is None


def test_one_that_is_not_known_is_false() -> None:
    result = check(Repaired, {Client: 2}, max_states=5)
    assert not result
    assert "stopped at the state limit" in str(result)


def test_a_verdict_is_the_expectation_that_it_meets() -> None:
    """`Holds` means one thing, wherever it is imported from."""
    held = check(Repaired, {Client: 2}).verdict
    broken = check(Lease, {Client: 2}).verdict
    assert isinstance(held, Holds)
    assert isinstance(held, verdicts.Holds)
    assert (held.states, held.depth) == (133, 9)
    assert isinstance(broken, Violated)
    assert not isinstance(broken, Holds)
    assert (broken.property, broken.steps, broken.cycle) == ("one_holder", 4, None)
    assert str(broken) == "one_holder violated in 4 steps for Client=2"


def test_a_deadlock_is_one() -> None:
    model = Model(name="1", protocol=Until, constants={"limit": 1}, deadlock=True)
    stuck = check(model).verdict
    assert isinstance(stuck, Deadlocks)
    assert stuck.steps == 1
    assert not stuck


def test_it_prints_what_the_command_prints(tmp_path: Path) -> None:
    shutil.copy(LOCKS, tmp_path)
    run = subprocess.run(
        [COMMAND, "check", "locks.py::Lease", "--size", "Client=2"],
        capture_output=True,
        text=True,
        check=False,
        cwd=tmp_path,
        env={"COLUMNS": "100"},
    )
    printed, said = str(check(Lease, {Client: 2})).splitlines(), run.stdout.splitlines()
    assert said.pop().startswith("  next: ")
    begin = printed.index("  0  initial state")
    same = [i for i, x in enumerate(said) if " transitions, " not in x and "stated at" not in x]
    assert len(printed) == len(said)
    assert [printed[i] for i in same if i >= begin] == [said[i] for i in same if i >= begin]


def test_what_had_no_effect_is_told(monkeypatch: pytest.MonkeyPatch) -> None:
    """The front end tells; an answer shows it, and ``--strict`` ends with 15."""
    idle = Note("believed is called by nobody", None, "leave it out")
    monkeypatch.setattr(python, "warn_of_unused_code", lambda _: [idle])
    assert check(Repaired, {Client: 2}).verdict.evidence.warnings == (idle,)
    target = ["check", f"{LOCKS}::Repaired", "--size", "Client=2"]
    told = CliRunner().invoke(main, target)
    assert "note: believed is called by nobody\n    leave it out" in told.stdout
    assert told.exit_code == 0
    assert CliRunner().invoke(main, [*target, "--strict"]).exit_code == 15


def test_a_model_can_be_given() -> None:
    assert check(MODELS[0]).states == 599
    assert "as expected" in check(MODELS[0]).report(details=True)
    changed = check(MODELS[0], {next(iter(MODELS[0].sizes)): 1})
    assert changed.states < 599
    assert "expected" not in str(changed)


def test_what_is_missing_is_said_with_what_to_type() -> None:
    with pytest.raises(UsageError, match=r"write check\(Lease, \{Client: 2\}\)"):
        check(Lease)
    with pytest.raises(UsageError, match=r'write check\(Until, constants=\{"limit": 2\}\)'):
        check(Until)
    with pytest.raises(UsageError, match=r"write the class, not its name: \{Client: ...\}"):
        check(Lease, {"Client": 2})  # type: ignore[dict-item]
    with pytest.raises(UsageError, match=r"write \{Client: 2\}"):
        check(Lease, 2)  # type: ignore[arg-type]
    with pytest.raises(UsageError, match="neither a protocol nor a model"):
        check(Client)  # type: ignore[arg-type]
    with pytest.raises(UsageError, match=r"check\(Lease, \{Client: 2\}\)"):
        check_model(Lease)  # type: ignore[arg-type]


def test_verify_is_a_test_in_a_line(tmp_path: Path) -> None:
    assert verify(Repaired, {Client: 2}).states == 133
    shutil.copy(LOCKS, tmp_path)
    test = tmp_path / "test_lease.py"
    test.write_text(
        "from ballotproof import verify\nfrom locks import Client, Lease\n\n\n"
        "def test_lease(): verify(Lease, {Client: 2})\n",
        encoding="utf-8",
    )
    run = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", str(test)],
        capture_output=True,
        text=True,
        check=False,
        cwd=tmp_path,
    )
    assert run.returncode == 1
    assert "AssertionError: one_holder violated in 4 steps for Client=2" in run.stdout
    assert "4  grant(c2)" in run.stdout
    assert "api.py" not in run.stdout


# ---------------------------------------------------------------------------------------- files
CALLS = ["grant(c1)", "tick()", "tick()", "grant(c2)"]


def test_it_is_saved_by_suffix(tmp_path: Path) -> None:
    result = check(Lease, {Client: 2})
    for name in ("lease.html", "lease.svg", "lease.itf.json"):
        result.save(tmp_path / name)

    page = (tmp_path / "lease.html").read_text(encoding="utf-8")
    assert "one_holder violated in 4 steps" in page
    assert "&lt;b&gt;believes&lt;/b&gt; &amp; knows" in page
    assert "<b>" not in page
    assert "src=" not in page
    data = page.partition('<script type="application/json">')[2].partition("</script>")[0]
    assert [m["call"] for m in json.loads(data)["moments"]][1:] == CALLS
    assert json.loads(data)["end"][0] == "one_holder is false after 4 steps"

    drawing = ET.parse(tmp_path / "lease.svg").getroot()
    said = ["".join(text.itertext()) for text in drawing.iter("{http://www.w3.org/2000/svg}text")]
    assert [s for s in said if s.endswith(")")] == CALLS
    assert {"elsewhere", "c1", "c2", "mine_until[c2]: 0 -> 5"} <= set(said)

    run = subprocess.run(
        [COMMAND, "replay", "lease.itf.json", "--protocol", f"{LOCKS}::Lease"],
        capture_output=True,
        text=True,
        check=False,
        cwd=tmp_path,
    )
    assert "all 4 steps are real; broken: one_holder" in run.stdout, run.stderr


def test_a_notebook_draws_it() -> None:
    shown = check(Lease, {Client: 2})._repr_html_()
    assert "<svg" in shown
    assert "<b>" not in shown
    assert "<svg" not in check(Repaired, {Client: 2})._repr_html_()


def test_what_cannot_be_saved_says_why(tmp_path: Path) -> None:
    held, broken = check(Repaired, {Client: 2}), check(Lease, {Client: 2})
    held.save(tmp_path / "held.html")
    assert "133 states" in (tmp_path / "held.html").read_text(encoding="utf-8")
    with pytest.raises(UsageError, match=r"no counterexample.*\.html"):
        held.save(tmp_path / "held.svg")
    with pytest.raises(UsageError, match=r"end the name in \.html, \.svg or \.itf\.json"):
        broken.save(tmp_path / "broken.png")
    with pytest.raises(UsageError, match="No such file"):
        broken.save(tmp_path / "nowhere" / "broken.html")


def test_a_search_without_end_says_so_while_it_goes_on(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(python, "LOOK_S", 0.0)
    check(Repaired, {Client: 2})
    assert capsys.readouterr().err == ""
    check(Endless, {Client: 2}, max_states=5_000)
    assert capsys.readouterr().err.startswith("note: `now` keeps growing (")


def test_one_property_may_be_named_by_itself() -> None:
    assert check(Lease, {Client: 2}, properties="one_holder").counterexample.steps == 4


@pytest.mark.parametrize("ask", [check, verify])
def test_ctrl_c_stops_the_caller(ask, monkeypatch) -> None:
    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(api._InfiniteStateSpaceWarner, "warn_once_if_growing", interrupt)
    with pytest.raises(KeyboardInterrupt):
        ask(Repaired, {Client: 2})


def test_symmetry_and_fairness() -> None:
    assert verify(Repaired, {Client: 2}, symmetry=True).states < 133
    assert verify(fair_lock.MODELS[0], fairness=fair_lock.STRONG)
    assert not check(fair_lock.MODELS[2], fairness=[])


def test_resources_reach_machine_code(monkeypatch) -> None:
    def natively(*_, resources, **__):
        raise UsageError(f"{resources.threads} {resources.memory_bytes} {resources.forget_outside}")

    monkeypatch.setattr(
        "ballotproof.model_check.checking.languages.python_search.search_natively", natively
    )
    with pytest.raises(UsageError, match=f"3 {1 << 30} True"):
        verify(Repaired, {Client: 2}, threads=3, memory="1GiB", forget_outside=True)
    for wrong in ({"threads": 0}, {"threads": "2"}, {"memory": "much"}, {"memory": 4}):
        with pytest.raises(UsageError, match="; write "):
            check(Repaired, {Client: 2}, **wrong)


def test_fairness_may_be_an_iterator() -> None:
    model = seat_liveness.MODELS[-1]
    assert check(model.protocol, model.sizes, fairness=iter(model.fairness))
