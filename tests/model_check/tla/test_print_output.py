"""Print and PrintT in actions and invariants: what is printed, how often, and by which engine."""

import json

import pytest

from .test_command import run
from .test_verdicts import written
from .verdicts import STEPS, Case

LONG = "Start == n = 0\nStep == n < 1500 /\\ n' = n + 1\n"


def checked(text, folder, *options, command="check"):
    path = written(Case("holds", text, STEPS), folder)
    found = run(command, str(path), "--json", *options)
    return found.exit_code, found.stderr.splitlines(), json.dumps(json.loads(found.stdout))


@pytest.mark.parametrize("engine", ["auto", "native", "interpret"])
def test_each_evaluation_prints_once_in_the_order_of_tlc(engine, tmp_path):
    text = r"""Start == PrintT("start") /\ n = 0
Step == \E i \in 1..2 : PrintT(<<n, i>>) /\ n' = n + i
Inv == Print(n, n < 3)"""
    code, lines, _ = checked(text, tmp_path, "--engine", engine)
    expected = ['"start"', "0", "<<0, 1>>", "1", "<<0, 2>>", "2", "<<1, 1>>", "<<1, 2>>", "3"]
    assert (code, lines) == (12, expected)


@pytest.mark.parametrize(("engine", "states"), [("native", 1000), ("interpret", 1501)])
def test_a_long_search_prints_for_its_first_states(engine, states, tmp_path):
    code, lines, _ = checked(LONG + "Inv == PrintT(n)", tmp_path, "--engine", engine)
    assert (code, lines) == (0, [*map(str, range(states))])
    report = run("check", str(tmp_path / "It.tla"), "--engine", engine).stdout
    assert ("only for the first 1,000 states" in report) == (engine == "native")


@pytest.mark.parametrize(
    ("result", "expected_code"),
    [("FALSE", 12), ("1 \\div (n - n) = 0", 65)],
    ids=["false", "error"],
)
def test_an_error_path_prints_at_any_depth(result, expected_code, tmp_path):
    text = LONG + f'Inv == n < 1200 \\/ (PrintT("reached") /\\ {result})'
    code, lines, _ = checked(text, tmp_path)
    assert (code, lines.count('"reached"')) == (expected_code, 1)


def test_a_model_that_only_mentions_print_stays_native(tmp_path):
    code, lines, report = checked(LONG + 'Inv == n >= 0 \\/ Print("never", FALSE)', tmp_path)
    assert (code, lines) == (0, [])
    assert '"engine": "native"' in report


def test_a_simulation_prints_for_its_violation(tmp_path):
    code, lines, _ = checked(LONG + "Inv == Print(n, n < 5)", tmp_path, command="simulate")
    assert (code, lines) == (12, ["5"])


def test_printing_leaves_the_registers_alone(tmp_path):
    text = r"""ASSUME TLCSet(1, 0)
Start == n = 0
Step == n < 2 /\ n' = n + 1
Inv == TLCSet(1, TLCGet(1) + 1) /\ Print(TLCGet(1), TLCGet(1) = n + 1)"""
    assert checked(text, tmp_path)[:2] == (0, ["1", "2", "3"])


def test_a_search_with_random_values_says_that_it_is_silent(tmp_path):
    text = "Start == n = 0\nStep == n' = RandomElement(0..1)\nInv == PrintT(n)"
    found = run("check", str(written(Case("holds", text, STEPS), tmp_path)))
    assert not found.stderr
    assert "Print and PrintT are silent" in found.stdout


def test_expensive_properties_shorten_the_output(tmp_path):
    text = LONG + "Inv == PrintT(n) /\\ \\A i \\in 1..2000 : i + n > 0"
    code, lines, _ = checked(text, tmp_path, "--engine", "native")
    assert (code, lines) == (0, [*map(str, range(55))])
