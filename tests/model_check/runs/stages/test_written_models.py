"""What the stage of the written models makes of the exit code of each."""

from unittest.mock import Mock

import pytest

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.runs.plans.stage import CutShort, Established, Open, Refuted
from ballotproof.model_check.runs.stages import written_models

from .scripted import new_turn

pytestmark = pytest.mark.critical

HOLDS, SAFETY, LIVENESS = ExitCode.HOLDS, ExitCode.SAFETY, ExitCode.LIVENESS
UNENDED = "the search of a written model did not end"


@pytest.mark.parametrize(
    ("codes", "outcome"),
    [
        ([HOLDS, HOLDS], Established()),
        ([HOLDS, ExitCode.LIMIT], Open(UNENDED, code=ExitCode.LIMIT, is_final=True)),
        ([ExitCode.INTERRUPTED, HOLDS], CutShort(is_interrupt=True)),
        ([LIVENESS, HOLDS], Refuted(LIVENESS, replaces=(LIVENESS,))),
        ([SAFETY, HOLDS], Refuted(SAFETY, replaces=(SAFETY, LIVENESS, ExitCode.SPEC))),
    ],
)
def test_only_complete_searches_establish_the_claim(codes, outcome):
    subject = written_models.WrittenModels(codes)
    subject.search = lambda code, _: Mock(code=code, outcome=None, error=None, may_be_safe=False)
    assert written_models.run(subject, new_turn()) == outcome
