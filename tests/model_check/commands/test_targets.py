"""No command answers for another file than the user means, without saying so."""

from __future__ import annotations

import pytest

from tests.model_check.commands.test_ci import MODULES, SPEC, afresh, counter, write


@pytest.fixture(autouse=True)
def elsewhere(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("words", ["check .", "check a/c.py b/c.py/one", "prove a/c.py b/c.py"])
def test_neighbours_of_one_name_are_not_taken_for_each_other(words: str) -> None:
    for folder, most in (("a", 2), ("b", 3)):
        write({f"{folder}/c.py": SPEC.format(rules="twin"), f"{folder}/twin.py": f"MOST = {most}"})
    code, said = afresh(*words.split())
    assert code == 64
    assert "are both imported as twin" in said


@pytest.mark.parametrize(
    ("file", "name", "own"),
    [("lease.py", "lease", "lease.py"), ("consensus/c.py", "consensus", "./consensus")],
)
def test_a_shipped_name_that_hides_the_users_own(file: str, name: str, own: str) -> None:
    assert "warning" not in afresh("check", name)[1]
    write({file: counter("MOST = 3")})
    assert f"for your own, write {own}\n" in afresh("check", name)[1]
    said = afresh("check", own)[1]
    assert "small violated" in said
    assert "warning" not in said


def test_a_file_without_its_ending() -> None:
    write({"counts.py": counter("MOST = 2")})
    assert "did you mean counts.py?" in afresh("check", "counts")[1]


def test_tla_is_sent_to_the_command_that_takes_it() -> None:
    write(MODULES)
    assert "`ballotproof import specs/Up.tla`" in afresh("mutate", "specs/Up.tla")[1]
    assert "--config specs/Up.cfg" in afresh("check", "specs/Up.cfg")[1]
    assert "`ballotproof check specs` checks them" in afresh("bound", "specs")[1]
    write({"specs/c.py": counter("MOST = 2")})
    assert "the TLA+ modules there are left out" in afresh("bound", "specs")[1]
    said = afresh("check", "specs")[1]
    assert "left out" not in said
    assert "specs/Up.tla" in said
    assert "specs/c.py" in said


@pytest.mark.parametrize("end", ["MODELS", "PROOFS"])
def test_what_prove_says_to_add_is_a_proof(end: str) -> None:
    """Without models it is offered an instance as well."""
    text = counter("MOST = 2").partition(end)[0]
    write({"c.py": text})
    write({"c.py": text + afresh("prove", "c.py")[1].partition("add:")[2]})
    code, said = afresh("prove", "c.py", "--jobs", "1")
    assert code == 0, said
