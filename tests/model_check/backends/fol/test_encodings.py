"""Each input gets the formulas that `tests/golden/formulas.txt` records.

The inputs were chosen to enter the most guards of the backend in the least time. Other tests
compare their formulas with plain Python or prove them, but `make test` has time for only a few.
To add an input, add a line with its source and its text or name, and run with `UPDATE_GOLDEN=1`.
"""

import re

import pytest

from ....agree.paper_programs import write_node
from ...frontend.edge_cases import write_case
from ...frontend.idioms import IDIOMS
from ...golden import GOLDEN, check
from . import commit_rules, rewritten_loops
from .encodings import encode_text
from .statements import write_statement

LOOPS = rewritten_loops.READ | rewritten_loops.REFUSED
RULES = commit_rules.RULES | commit_rules.WRONG
SOURCES = {
    "case": ("step", write_case),
    "commit rule": ("request", lambda x: commit_rules.write_rule(RULES[x])),
    "handler": ("timeout", lambda x: write_node(x.replace("\\t", "\t"))),
    "idiom": ("step", lambda x: IDIOMS[x].text),
    "loop": ("request", lambda x: rewritten_loops.write(LOOPS[x], "{Case((), 1, (2,))}")),
    "statement": ("step", lambda x: f"{write_statement(x)}MODELS = [SMALL]"),
}
"""The action of each source, and the function that writes its module."""


@pytest.mark.critical
def test_each_input_has_its_recorded_formulas():
    recorded, rows = (GOLDEN / "formulas.txt").read_text("utf-8"), []
    for source, key in re.findall(r"(?m)^(\w[\w ]*): (.*)", recorded):
        action, write = SOURCES[source]
        rows.append(f"{source}: {key}\n  {encode_text(write(key), action)}\n")
    assert {x.partition(":")[0] for x in rows} == SOURCES.keys()
    check("".join(rows), "formulas.txt")
