"""What the reports for CI systems say of a pass with a warning."""

import pytest

from ballotproof.model_check.answers.ci_reports import (
    ReportEntry,
    SourceLocation,
    format_github_annotations,
    format_junit,
    format_markdown_summary,
)

CUT = "the time limit ended the checks beyond the models"


@pytest.mark.parametrize(
    ("write", "mark"),
    [
        (format_github_annotations, "::warning file=a.py,line=3,"),
        (format_junit, "<system-out>"),
        (format_markdown_summary, "⚠️"),
    ],
)
def test_a_pass_that_was_cut_short_does_not_look_like_a_full_one(write, mark):
    given = {"name": "a.py/m", "code": 0, "headline": "holds", "text": ""}
    clean, cut = (
        write([ReportEntry(**given, at=SourceLocation("a.py", 3), warnings=x)])
        for x in ((), (CUT,))
    )
    assert (mark in cut, CUT in cut, mark in clean) == (True, True, False)
