"""A user's text stays text in a job's log, on a terminal and in every file of a report."""

import json
import re
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main
from benchmarks.checking.limits import NODE

TEXT = r"##[error]x \x1b]0;title\x07 \r\x9b caf\udce9"
# Later versions of Python cannot compile a docstring with a lone surrogate.
DOCSTRING = TEXT if sys.version_info < (3, 13) else TEXT.removesuffix(r"\udce9")
LOUD = (
    NODE.replace("BODY", f'print("{TEXT}"); self.name = "{TEXT}"; name *= 2')
    .replace("count: int = 0", 'count: float = 0.0\n    name: str = ""')
    .replace("        return all", f'        "::warning::{DOCSTRING}"\n        return all')
    .replace('name="one"', f'name="{TEXT}"')
) + f'print("  ::error::{TEXT}")\n'
CONTROL = re.compile("[\0-\x08\x0b-\x1f\x7f-\x9f]")


@pytest.fixture
def run(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", "summary.md")

    def run(line, text=LOUD):
        Path(file := f"{tmp_path.name}.py").write_text(text, encoding="utf-8")
        return CliRunner().invoke(main, [*line.split(), file], catch_exceptions=False)

    return run


def test_the_reports_of_ci_stand_where_github_ignores_commands(run):
    done = run("ci -j1 --junit r.xml --sarif r.sarif --gitlab r.json --markdown r.md")
    first, *lines, last, annotation = done.stdout.splitlines()
    assert done.exit_code == 12
    assert last == f"::{first.removeprefix('::stop-commands::')}::"
    assert r"       | ##[error]x \x1b]0;title\x07 " in lines
    assert annotation.startswith("::error file=")
    assert not CONTROL.search(done.output)


@pytest.mark.parametrize("text", [LOUD, f'raise ValueError("\\n::error::{TEXT}")\n{NODE}'])
def test_other_commands_escape_them(run, text):
    said = run("check", text).output
    assert r"##\[error]x \x1b]0;title\x07" in said
    assert not re.search(r"(?m)^\s*::|##\[", said)
    assert not CONTROL.search(said)


@pytest.mark.parametrize("line", ["check --json --itf r.json --html r.html", "ci --json -j1"])
def test_a_lone_surrogate_is_spelled_out_in_json(run, line):
    done = run(line, LOUD.rpartition("print(")[0])
    assert json.loads(done.stdout)["exit_code"] == 12
    assert r"caf\\udce9" in done.stdout
    assert "##[" not in done.stdout
