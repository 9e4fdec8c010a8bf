"""What docs/reference/limits.md says of files: up to a limit they are read, past it not at all."""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.support import text_files

PROTOCOL = """\
from ballotproof import *
class Deep(Protocol):
    n: int
    def init(self) -> None:
        self.n = 0
    @invariant
    def small(self) -> bool:
        return self.n < 2
    @action
    def go(self) -> None:
        {}
MODELS = [Model(name="m", protocol=Deep)]
"""

DEEP = {
    "elif": "        el".join(f"if self.n == {i}: self.n = {i + 1}\n" for i in range(200)),
    "else": "self.n = " + "".join(f"{i + 1} if self.n == {i} else " for i in range(200)) + "0",
    "sum": "self.n = 1" + " + self.n" * 200,
    "calls": "self.n = " + "min(2, " * 199 + "self.n + 1" + ")" * 199,
}


def run(*words: object) -> tuple[int, str]:
    done = CliRunner().invoke(main, list(map(str, words)))
    return done.exit_code, done.output


@pytest.mark.parametrize("kind", DEEP)
def test_a_deep_text_is_checked(kind: str, tmp_path: Path) -> None:
    path = tmp_path / f"deep_{kind}.py"
    path.write_text(PROTOCOL.format(DEEP[kind]), encoding="utf-8")
    code, said = run("check", path)
    assert code == 12, said
    assert "2 steps" in said


@pytest.mark.parametrize(
    ("text", "code", "told"),
    [("self.n = self.n" + " * 1 // 1" * 102, 65, "BP132"), ("\n" * 100_000, 64, "100,000 lines")],
    ids=["deep", "long"],
)
def test_a_text_past_a_limit_is_refused(text: str, code: int, told: str, tmp_path: Path) -> None:
    path = tmp_path / "past.py"
    path.write_text(PROTOCOL.format(text), encoding="utf-8")
    found, said = run("check", path)
    assert (found, told in said) == (code, True), said


@pytest.mark.parametrize("command", ["replay", "conform"])
def test_a_large_trace_is_refused_unread(command: str, tmp_path: Path) -> None:
    path = tmp_path / "large.json"
    with path.open("wb") as file:
        file.truncate((1 << 30) + 1)
    code, said = run(command, path)
    path.unlink()
    assert code == 64
    assert "1,073,741,825 bytes, and a trace has 1 GiB at most" in said


def test_values_of_a_history_nest_200_deep(tmp_path: Path) -> None:
    path, value = tmp_path / "deep.ndjson", "[" * 200 + "]" * 200
    events = [
        f'{{"process": 0, "type": "{kind}", "f": "{f}", "value": {value}}}\n'
        for f in ("write", "read")
        for kind in ("invoke", "ok")
    ]
    events[2] = events[2].replace(value, "null")
    path.write_text("".join(events), encoding="utf-8")
    assert run("linearize", path)[0] == 0


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16", "utf-32-be"])
def test_events_are_counted_exactly_without_being_read(encoding: str, tmp_path: Path) -> None:
    path = tmp_path / "many"
    path.write_text('{"process"}' * 200_000, encoding=encoding)
    assert text_files.words_occur_more_often_than(path, ['"process"'], 199_999)
    assert not text_files.words_occur_more_often_than(path, ['"process"'], 200_000)


def test_the_ending_of_a_file_may_be_in_capitals(tmp_path: Path) -> None:
    path = tmp_path / "LOUD.PY"
    path.write_text(PROTOCOL.format("self.n += 1"), encoding="utf-8")
    assert run("check", path)[0] == 12
