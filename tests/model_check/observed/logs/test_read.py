"""The end of a file whose writer was killed."""

from __future__ import annotations

from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.commands.group import main
from ballotproof.model_check.observed.logs.read import read_logs
from ballotproof.model_check.observed.logs.recorder import Recorder
from ballotproof.spec.lang.errors import UsageError

HEAD = b'{"spec": "raft.election", "sizes": {"Server": 3, "Term": 2}}\n'
FIRST = b'{"step": "timeout", "with": {"s": "s1", "t": "t1"}, "at": 1}\n'
LAST = (
    '{"step": "request_vote", "with": {"s": "s1", "r": "s2"}, "at": 20, "note": '
    '["ü", "\\u00fc", -1.5e3, true, null, [], {"a": 0}]}\n'
).encode()


def test_wherever_the_last_line_is_cut_off(tmp_path: Path) -> None:
    file = tmp_path / "s1.ndjson"
    for size in range(1, len(LAST) - 1):
        file.write_bytes(HEAD + FIRST + LAST[:size])
        logs = read_logs([file])
        assert (len(logs.lines), logs.cut) == (1, [f"{file}:3"]), LAST[:size]


@pytest.mark.parametrize("end", [b"", b"\n"])
def test_a_last_line_that_is_all_there(tmp_path: Path, end: bytes) -> None:
    file = tmp_path / "s1.ndjson"
    file.write_bytes(HEAD + FIRST + LAST.removesuffix(b"\n") + end)
    logs = read_logs([file])
    assert (len(logs.lines), logs.cut) == (2, [])


@pytest.mark.parametrize(
    "text",
    [
        HEAD + LAST[:30] + b"\n" + FIRST,
        HEAD + FIRST + LAST[:30] + b"\n",
        HEAD + FIRST + b'{"step" "timeout"',
        HEAD + FIRST + b'"step',
        HEAD + FIRST + b"step",
        HEAD + FIRST + b'{"step": "time\xffout"}',
        HEAD[:-3],
    ],
)
def test_anything_else_is_no_log(tmp_path: Path, text: bytes) -> None:
    file = tmp_path / "s1.ndjson"
    file.write_bytes(text)
    with pytest.raises(UsageError, match=r"s1\.ndjson"):
        read_logs([file])


def test_it_is_said(tmp_path: Path) -> None:
    one, two = tmp_path / "s1.ndjson", tmp_path / "s2.ndjson"
    one.write_bytes(HEAD + FIRST + LAST[:30])
    two.write_bytes(HEAD)
    result = CliRunner().invoke(main, ["conform", str(one), str(two)])
    assert result.exit_code == 0
    assert f"  {one}:3: the last line is cut off, and not read\n" in result.output


def test_a_number_is_one_however_it_is_written(tmp_path: Path) -> None:
    """Tables write whole numbers with a point."""
    file = tmp_path / "s1.ndjson"
    file.write_bytes(HEAD.replace(b"3", b"3.0") + FIRST.replace(b"1}", b"1.0}"))
    logs = read_logs([file])
    assert logs.head.sizes == {"Server": 3, "Term": 2}
    assert logs.lines[0].at == 1


def test_a_head_alone_is_not_called_explained(tmp_path: Path) -> None:
    (tmp_path / "s1.ndjson").write_bytes(HEAD)
    said = CliRunner().invoke(main, ["conform", str(tmp_path / "s1.ndjson")]).output
    assert said.startswith("not fully checked: the log has no step and no state\n")


def test_a_decreasing_clock_is_reported(tmp_path: Path) -> None:
    file = tmp_path / "s1.ndjson"
    file.write_bytes(HEAD + LAST + FIRST)
    assert read_logs([file]).disorder == [f"{file}:3"]


@pytest.mark.parametrize(
    ("text", "code", "message"),
    [(HEAD + LAST, 64, "is not an etcd trace"), (b'{"level": "info"}\n', 0, "has no event")],
)
def test_a_file_after_an_etcd_trace_is_not_dropped_silently(
    tmp_path: Path, text: bytes, code: int, message: str
) -> None:
    trace, file = Path(__file__).parents[3] / "data/version_1/logs/etcd.ndjson", tmp_path / "s1"
    file.write_bytes(text)
    result = CliRunner().invoke(main, ["conform", str(trace), str(file)])
    assert result.exit_code == code
    assert f"{file} {message}" in result.output


STARTS_WRONG = """
from ballotproof import Model, Protocol, action, invariant

class Counter(Protocol):
    x: int

    def init(self) -> None:
        self.x = 0

    @action
    def repair(self) -> None:
        self.x = 1

    @invariant
    def positive(self) -> bool:
        return self.x > 0

MODELS = [Model(name="m", protocol=Counter)]
"""


@pytest.mark.parametrize("head", ['{"sizes": {}}', '{"unseen": []}'])
def test_a_header_alone_needs_a_valid_initial_state(tmp_path: Path, head: str) -> None:
    spec, log = tmp_path / "starts_wrong.py", tmp_path / "s1.ndjson"
    spec.write_text(STARTS_WRONG, encoding="utf-8")
    log.write_text(head, encoding="utf-8")
    result = CliRunner().invoke(main, ["conform", str(log), "--spec", str(spec)])
    assert result.exit_code == 12
    assert f"{log}:1: positive is violated" in result.output


def test_nan_is_not_recorded_as_none(tmp_path: Path) -> None:
    log = tmp_path / "s1.ndjson"
    with log.open("w", encoding="utf-8") as file:
        Recorder(file, "raft.election").record("s1", voted_for=float("nan"))
    assert read_logs([log]).lines[0].state == {"voted_for": {"s1": "NaN"}}
