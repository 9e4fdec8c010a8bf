"""``ballotproof survey``: three ways to one table, and the worst of all decides.

Method: files of a user's in which one of the ways goes wrong, and shipped specifications in which
none does.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from ballotproof.model_check.commands import main_results
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.commands.survey import proofs_for_models
from ballotproof.model_check.discovery.discover import (
    find_models,
    find_proofs,
    shipped_models,
    shipped_proofs,
)
from ballotproof.model_check.runs.options import Options

COUNTER = """\
from ballotproof.spec.lang import *

class Node(Sort): ...

class Counter(Protocol):
    count: int

    def init(self) -> None:
        self.count = 0

    @action
    def step(self, n: Node) -> None:
        require(self.count < {most})
        self.count += 1

    @invariant
    def small(self) -> bool:
        "It stays small."
        return {small}

MODELS = [Model(name="two", protocol=Counter, sizes={{Node: 2}}, {model})]
PROOFS = [Proof(name="any size", protocol=Counter, of=Counter, instances=MODELS)]
"""

HOLDS = "expect=Holds(states=4, depth=4)"


def survey(*arguments: str) -> Result:
    return CliRunner(env={"COLUMNS": "100", "BALLOTPROOF_CACHE": "off"}).invoke(
        main, ["survey", *arguments]
    )


def counter(folder: Path, small: str, model: str = HOLDS, most: int = 3) -> str:
    file = folder / "counter.py"
    file.write_text(COUNTER.format(small=small, model=model, most=most))
    return str(file)


def cells(result: Result, name: str) -> list[str]:
    """The row of a specification in the table: it is the last line that begins with its name."""
    line = [x for x in result.stdout.splitlines() if x.startswith(name + " ")][-1]
    return re.split(r"  +", line)[1:-1]


def test_a_row_has_what_three_ways_found() -> None:
    result = survey("consensus", "broken.paxos_own_value", "--quiet")
    assert result.exit_code == 0
    assert cells(result, "specification") == [
        "models", "states", "explored", "4 steps", "every size",
    ]  # fmt: skip
    assert cells(result, "consensus") == ["1", "4", "holds", "holds", "6 of 6"]
    assert cells(result, "broken.paxos_own_value") == ["1", "3,648", "violated", "holds", "-"]
    assert "2 models passed" in result.stdout
    assert "1 proof for every size" in result.stdout
    assert "!" not in result.stdout


def test_a_file_has_models_and_proofs_of_its_own(tmp_path: Path) -> None:
    result = survey(counter(tmp_path, "self.count <= 3"), "--details")
    assert result.exit_code == 0
    assert cells(result, str(tmp_path / "counter.py"))[:4] == ["1", "4", "holds", "holds"]
    assert "proved for every size" in result.stdout


FEW = """
class Few(Counter):
    @assumption
    def few(self) -> bool:
        return all(a == b or b == c or a == c for a in Node for b in Node for c in Node)

MODELS = MODELS + [Model(name="few", protocol=Few, sizes={Node: 2})]
PROOFS += [Proof(name="few", protocol=Few, of=Few, instances=MODELS[1:])]
"""


def test_two_proofs_have_two_rows_and_one_is_not_for_every_size(tmp_path: Path) -> None:
    file = Path(counter(tmp_path, "self.count <= 3"))
    file.write_text(file.read_text() + FEW)
    verdict, *_, first, second = survey(str(file), "--quiet").stdout.splitlines()
    assert re.search(r"/any-size +5 of 5$", first)
    assert re.search(r"/few +5 of 5 \(small sizes\)$", second)
    assert verdict.endswith("1 proof for every size, 1 for small sizes only")


def test_a_broken_claim_is_found_by_all_three(tmp_path: Path) -> None:
    result = survey(counter(tmp_path, "self.count < 3", model=""), "--quiet")
    assert result.exit_code == 12
    row = cells(result, str(tmp_path / "counter.py"))
    assert row[2:4] == ["violated!", "violated!"]
    assert row[4].endswith("!")
    assert "small is false after 3 steps" in result.stdout
    assert "(exit code 12)" in result.stdout


def test_what_lies_deeper_than_the_bound_is_found_by_the_search_alone(tmp_path: Path) -> None:
    file = counter(tmp_path, "self.count < 3", model="expect=Violated('small', steps=3)")
    result = survey(file, "--depth", "2", "--quiet")
    assert cells(result, file)[2:4] == ["violated", "holds"]
    assert result.exit_code == 12  # the proof claims what an instance of it breaks


def test_an_open_condition_is_told_and_decides(tmp_path: Path) -> None:
    """True in every state that is reached, and not inductive."""
    file = counter(tmp_path, "self.count != -1")
    result = survey(file, "--quiet")
    assert result.exit_code == 14
    assert cells(result, file)[2:4] == ["holds", "holds"]
    assert cells(result, file)[4].endswith("!")
    assert "step/small" in result.stdout


def test_other_counts_than_expected_decide(tmp_path: Path) -> None:
    file = counter(tmp_path, "self.count <= 3", model="expect=Holds(states=5, depth=4)")
    result = survey(file, "--quiet")
    assert result.exit_code == 1
    assert cells(result, file)[2:4] == ["holds!", "holds"]


def test_a_mistake_in_one_model_leaves_the_others(tmp_path: Path) -> None:
    file = counter(tmp_path, "self.count < 10 // 0")
    result = survey(file, "consensus", "--quiet")
    assert result.exit_code == 65
    assert cells(result, file)[2:4] == ["error!", "error!"]
    assert cells(result, "consensus")[2:4] == ["holds", "holds"]


def test_wrong_usage_has_its_code() -> None:
    assert survey("no_such_protocol").exit_code == 64
    assert survey("consensus", "--depth", "0").exit_code == 64


def test_every_shipped_proof_has_a_row() -> None:
    """Without a target, whatever is shipped with a proof is proved."""
    found = [f for f in shipped_models() if not f.model.slow]
    assert [p.identity for p in proofs_for_models(found, Options())] == [
        p.identity for p in shipped_proofs() if not p.proof.slow
    ]


def test_a_model_that_claims_only_liveness_is_explored_and_not_bounded() -> None:
    result = CliRunner().invoke(main, ["survey", "detector"])
    assert result.exit_code == 0, result.output
    assert "3 models passed, explored, 2 of them also by Z3" in result.output


def test_the_proofs_in_a_folder_are_proved(tmp_path: Path) -> None:
    file = counter(tmp_path, "self.count != -1")  # true, but not inductive
    of_folder = survey(str(tmp_path))
    assert of_folder.exit_code == survey(file).exit_code == 14
    assert cells(of_folder, file)[-1].endswith("!")


@pytest.mark.parametrize("jobs", [1, 2])
def test_a_failed_main_result_is_shown_and_decides(jobs, tmp_path, monkeypatch) -> None:
    file = counter(tmp_path, "self.count != -1")  # true, but not inductive
    rows = [main_results.Row("counter", x, file, 1) for x in ("check", "bound", "prove")]
    monkeypatch.setattr(main_results, "ROWS", rows)
    monkeypatch.setattr(main_results, "count_processors", lambda: jobs)
    result = survey("--main")
    assert result.exit_code == 14
    for text in ("holds in 4 states", "holds for 4 steps", "FAIL", "step/small", "2 of 3 passed"):
        assert text in result.stdout
    assert survey("--main", file).exit_code == 64


def test_each_main_result_names_something_shipped() -> None:
    for row in main_results.ROWS:
        if row.command == "prove":
            assert len(find_proofs(row.target)) == 1
        else:
            assert find_models(row.target)
