"""Each text at the edge of the language that is accepted agrees with plain Python.

`UPDATE_GOLDEN=1` records how they run; a difference from Python is never recorded.
`test_acceptance.py` has their refusals.
"""

import os
import re
from contextlib import ExitStack
from unittest.mock import Mock

import pytest

from ballotproof.model_check.frontend.constructs import call_statements
from ballotproof.model_check.frontend.diagnostics.unused_code_warnings import warn_of_unused_code
from ballotproof.model_check.frontend.read import read
from ballotproof.spec.lang.errors import SpecError

from ...agree.paper_programs import check_handler
from ...agree.two_engines import compare, loaded
from .acceptance import describe, read_text
from .edge_cases import CASES, FILE, split_into_parts, write_case


def outcome_of(case):
    """Return how a case runs, or nothing if it is refused without a warning."""
    parts = split_into_parts(case)
    if "handler" in parts:
        return check_handler(parts["handler"].replace("\n", ";")).removeprefix("refused")
    with ExitStack() as stack:
        try:
            (model,) = stack.enter_context(loaded(write_case(case)))
            if parts.keys() & {"node", "cluster"}:
                return " | ".join(map(describe, warn_of_unused_code(model)))
            spec = read(model.protocol, model)
        except SpecError:
            return ""
        try:
            found = compare(model, spec=spec, states=10)
        except SpecError as error:
            return f"{error.code} {describe(error)}"
    return " ".join(["agrees", *sorted(found.codes), *sorted(found.broken)])


WITH_WARNINGS = [x for x in CASES if split_into_parts(x).keys() & {"node", "cluster"}]


@pytest.mark.parametrize("case", [x for x in CASES if x not in WITH_WARNINGS])
def test_a_text_has_its_outcome(case):
    compare_outcome(case)


@pytest.mark.critical
def test_node_code_has_its_warnings():
    """It has no parameters, so that `make test` runs every case."""
    for case in WITH_WARNINGS:
        compare_outcome(case)


def compare_outcome(case):
    outcome = outcome_of(case)
    if os.environ.get("UPDATE_GOLDEN"):
        entry, line = rf"(?m)^{re.escape(case)}\n(  .*\n)?", f"  {outcome}\n" if outcome else ""
        FILE.write_text(
            re.sub(entry, lambda _: f"{case}\n{line}", FILE.read_text("utf-8")), "utf-8"
        )
    else:
        assert outcome == CASES[case] or (outcome.startswith("agrees") and not CASES[case]), case


def test_an_assertion_is_refused_if_python_would_skip_it(monkeypatch):
    monkeypatch.setattr(call_statements, "sys", Mock(flags=Mock(optimize=1)))
    assert "run Python without -O" in read_text(write_case("assert self.n > 0"))
