"""The runner of old programs chooses the public tests, and reports each changed outcome."""

import pytest

from .cases import Case, read_if_public
from .run import PASSED, find_reason, list_differences


@pytest.mark.parametrize(
    ("helper", "is_public"),
    [
        ("from ballotproof.impl.raft.log import Entry", True),
        ("from ballotproof import paxos", True),
        ("from ballotproof.model_check.cli import main", False),
        ("from ballotproof.spec.lang.errors import Span", False),
        ("from ballotproof.paxos import _DEFAULT", False),
        ("import ballotproof\nballotproof.paxos.Node._flow", False),
    ],
)
def test_a_test_is_public_if_its_helpers_are(helper, is_public, tmp_path):
    (folder := tmp_path / "tests" / "part").mkdir(parents=True)
    (folder / "helper.py").write_text(helper, "utf-8")
    (folder / "test_it.py").write_text("from . import helper", "utf-8")
    assert (read_if_public(folder / "test_it.py", tmp_path) is not None) is is_public


@pytest.mark.parametrize(
    ("kind", "then", "today", "differs"),
    [
        ("host", PASSED, "exit code 1", True),
        ("host", "exit code 1", "exit code 1", False),
        ("variant", PASSED, "exit code 1", True),
        ("example", "exit code 12", PASSED, True),
        ("project", PASSED, PASSED, False),
    ],
)
def test_a_changed_outcome_is_a_difference(kind, then, today, differs):
    found = list_differences(Case(kind, "x"), lambda: {"x": (today, "")}, lambda: {"x": (then, "")})
    assert found == [("x", then, today, "")] * differs


def test_a_corrected_result_covers_one_outcome():
    corrected = [{"cases": ["example a*"], "outcome": "exit code 12", "reason": "a real bug"}]
    assert find_reason("example a.py", "exit code 12", corrected) == "a real bug"
    assert find_reason("example a.py", "exit code 70", corrected) is None
