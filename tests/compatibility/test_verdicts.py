"""A sample of protocols gets the verdicts that releases 0.5.0 and 0.6.0 gave it."""

import json

import pytest

from .samples import DATA
from .verdicts import COMMANDS, verdict_of

RECORDED = json.loads((DATA / "version_7" / "verdicts.json").read_bytes())
CORRECTED = {"check stages/half_own_requests.py --effort 0.2 --jobs 1 --strict": [12, "one_leader"]}
"""Release 0.5.0 only warned of this protocol, in which four nodes can elect two leaders."""


def test_the_next_release_has_recorded_the_same_verdicts():
    assert json.loads((DATA / "version_8" / "verdicts.json").read_bytes()) == RECORDED | CORRECTED


@pytest.mark.slow
@pytest.mark.nightly(*COMMANDS[3:])
@pytest.mark.parametrize("command", COMMANDS)
def test_a_verdict_is_as_recorded(command, tmp_path):
    assert verdict_of(command, tmp_path) == (RECORDED | CORRECTED)[command]
