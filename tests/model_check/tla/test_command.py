"""TLA+ modules on the command line."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from ballotproof.model_check.commands.group import main

from .tlc import found
from .tlc import run as tlc

MODULES = Path(__file__).parent / "modules"


def run(*arguments: str) -> Result:
    return CliRunner().invoke(main, list(arguments))


def test_check_of_a_module(tmp_path: Path) -> None:
    trace = tmp_path / "trace.itf.json"
    found = run("check", f"{MODULES}/Ferry.tla", "--quiet", "--itf", str(trace))
    assert found.exit_code == 11
    assert "deadlock in 10 steps for Passenger={p1, p2, p3}; Room=2" in found.output
    assert len(json.loads(trace.read_text())["states"]) == 11


def test_constants_claims_and_the_document() -> None:
    one = ["--const", "Room=1", "--const", "Passenger={a, b}", "--invariant", "NotTooMany"]
    found = run("check", f"{MODULES}/Ferry.tla", "--no-deadlock", "--json", *one)
    assert found.exit_code == 0
    (model,) = json.loads(found.stdout)["models"]
    assert model["bounds"]["constants"] == {"Passenger": "{a, b}", "Room": "1"}
    assert model["properties"] == [{"kind": "invariant", "name": "NotTooMany"}]


def test_import_prints_a_specification() -> None:
    found = run("import", f"{MODULES}/Vote.tla")
    assert found.exit_code == 0
    assert "class Vote(Protocol):" in found.output


@pytest.mark.parametrize(("arguments", "code", "says"), [
    (["Ferry.tla", "--size", "A=2"], 64, "--size is for specifications in Python"),
    (["Ferry.tla", "voting", "--config", "Ferry.cfg"], 64, "are for one module"),
    (["Ferry.tla", "--invariant", "Nope"], 65, "error[TLA112]: Ferry does not define Nope"),
    (["Ferries.tla"], 64, "there is no file"),
    (["Ferry.tla", "--config", "nowhere.cfg"], 64, "nowhere.cfg: No such file"),
])  # fmt: skip
def test_mistakes(arguments: list[str], code: int, says: str) -> None:
    found = run("check", f"{MODULES}/{arguments[0]}", *arguments[1:])
    assert found.exit_code == code
    assert says in found.output


def test_a_counterexample_is_a_module_that_replays_it(tmp_path: Path) -> None:
    for file in ("Ferry.tla", "Ferry.cfg", "Crossed.tla"):
        (tmp_path / file).write_text((MODULES / file).read_text())
    module = tmp_path / "Again.tla"
    assert run("check", f"{tmp_path}/Ferry.tla", "--replay-module", str(module)).exit_code == 11
    again = run("check", str(module))
    assert again.exit_code == 12
    assert "Replaying violated in 10 steps" in again.output
    if found():
        assert tlc(module, deadlock=True, quick=True).broken == "Replaying"


def test_random_walks() -> None:
    found = run("simulate", f"{MODULES}/Ferry.tla", "--seed", "3", "--no-deadlock", "--walks", "50")
    assert found.exit_code == 14
    assert "nothing violated in 50 random walks" in found.output
    stuck = run("simulate", f"{MODULES}/Ferry.tla", "--seed", "3", "--json")
    assert stuck.exit_code == 11
    (model,) = json.loads(stuck.stdout)["models"]
    assert model["violations"][0]["steps"] == model["states"] - 1 == 12


def test_a_module_without_configuration_does_not_hold(tmp_path: Path) -> None:
    (tmp_path / "It.tla").write_text("---- MODULE It ----\nVARIABLE x\n====")
    found = run("check", f"{tmp_path}/It.tla")
    assert found.exit_code == 65
    assert "write `SPECIFICATION Spec`" in found.output


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_files_as_windows_saves_them(encoding: str, tmp_path: Path) -> None:
    for file in ("Ferry.tla", "Ferry.cfg", "Crossed.tla"):
        (tmp_path / file).write_text((MODULES / file).read_text(), encoding, newline="\r\n")
    assert "deadlock in 10 steps" in run("check", f"{tmp_path}/Ferry.tla").output


def test_capitals_in_the_suffix_and_an_empty_configuration(tmp_path) -> None:
    module = tmp_path / "It.TLA"
    module.write_text("---- MODULE It ----\nVARIABLE x\n====\n", encoding="utf-8")
    (tmp_path / "It.cfg").touch()
    found = run("check", str(module))
    assert found.exit_code == 65
    assert "nothing says which behaviours of It to check" in found.output


@pytest.mark.parametrize("selection", [(), ("--property", "Small")])
@pytest.mark.parametrize("is_invariant", [False, True])
def test_a_state_predicate_as_a_property(
    tmp_path: Path, selection: tuple[str, ...], *, is_invariant: bool
) -> None:
    module = tmp_path / "It.tla"
    module.write_text(
        "---- MODULE It ----\nVARIABLE x\nInit == x = 0\nNext == x' = 1\nSmall == x = 0\n===="
    )
    configuration = "INIT Init NEXT Next PROPERTY Small" + " INVARIANT Small" * is_invariant
    module.with_suffix(".cfg").write_text(configuration)
    result = run("check", str(module), "--strict", *selection)
    assert result.exit_code == (12 if is_invariant else 15)
    assert ("only initial states are checked" in result.output) is not is_invariant

    trace = str(tmp_path / "trace.itf.json")
    for command in ("bound", "simulate", "check"):
        assert run(command, str(module), "--invariant", "Small", "--itf", trace).exit_code == 12
    assert run("replay", trace).exit_code == 12
