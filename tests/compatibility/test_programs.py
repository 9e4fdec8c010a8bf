"""Programs that were written for a release give the results that they gave there, unedited."""

import pytest

from .programs import recorded, result_of


def cases():
    for version in ("version_4", "version_5", "version_6", "version_7", "version_8"):
        for command in recorded(version):
            marks = []
            if command.startswith(("prove raft", "prove decree")):
                marks = [pytest.mark.slow, pytest.mark.nightly]
            yield pytest.param(version, command, marks=marks, id=f"{version} {command}")


@pytest.mark.parametrize(("version", "command"), list(cases()))
def test_a_program_gives_its_recorded_result(version, command, tmp_path):
    assert result_of(command, version, tmp_path) == recorded(version)[command]
