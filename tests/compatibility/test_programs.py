"""Programs that were written for a release give the results that they gave there, unedited."""

import pytest

from .programs import recorded, result_of
from .samples import DATA

FRAMES = "version_8", "python frames.py"
"""`paxos.Message` cannot have both the `Prepare` of 0.5.0, and that of 0.6.0 with `paced`."""


def cases():
    for version in ("version_4", "version_5", "version_6", "version_7", "version_8"):
        for command in recorded(version):
            marks = []
            if command.startswith(("prove raft", "prove decree")):
                marks = [pytest.mark.slow, pytest.mark.nightly]
            if (version, command) != FRAMES:
                yield pytest.param(version, command, marks=marks, id=f"{version} {command}")


@pytest.mark.parametrize(("version", "command"), list(cases()))
def test_a_program_gives_its_recorded_result(version, command, tmp_path):
    assert result_of(command, version, tmp_path) == recorded(version)[command]


def test_a_host_with_flow_control_loses_only_its_mark_until_it_asks_for_it(tmp_path):
    version, command = FRAMES
    *same, keeps_mark = recorded(version)[command]["output"]
    assert keeps_mark == "True"
    assert result_of(command, version, tmp_path) == {"exit_code": 0, "output": [*same, "False"]}

    text = (DATA / version / "programs" / "frames.py").read_text("utf-8")
    text = text.replace("paxos.Message", "paxos.PacedMessage")
    (tmp_path / "asks.py").write_text(text.replace("3))", "3), flow_control=True)", 1), "utf-8")
    assert result_of("python asks.py", version, tmp_path) == recorded(version)[command]
