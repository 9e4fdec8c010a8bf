"""A protocol that is defined in the cells of a notebook works like one in a file.

Method: the cells of `lease.ipynb` are run one after another by IPython, as a notebook does.
"""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest

NOTEBOOK = Path(__file__).with_name("lease.ipynb")

PROGRAM = """
import json, sys
from IPython.core.interactiveshell import InteractiveShell

shell = InteractiveShell.instance(colors="nocolor")
for cell in json.loads(sys.stdin.read()):
    found = shell.run_cell(cell, store_history=True)
if found.success:
    print(found.result._repr_html_())
"""


def run(*more: str) -> str:
    """What the notebook shows, with some cells more, and its last result as HTML."""
    pytest.importorskip("IPython")
    cells = json.loads(NOTEBOOK.read_text(encoding="utf-8"))["cells"]
    texts = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM],
        input=json.dumps([*texts, *more]),
        capture_output=True,
        text=True,
        check=True,
    )
    return done.stdout


def test_it_defines_and_checks_a_protocol() -> None:
    shown = run()
    assert "Out[4]: <Lease: one_holder violated in 4 steps for Client=2>" in shown
    assert "<svg" in shown
    assert "Bug found in Lease: one_holder violated in 4 steps, on 2 clients." in shown
    assert "stated at In[3]:" in shown


@pytest.mark.critical
def test_a_cell_that_is_changed_counts_anew() -> None:
    """Also the sort, which has no methods that would know their cell."""
    cells = json.loads(NOTEBOOK.read_text(encoding="utf-8"))["cells"]
    client, lease = ("".join(cell["source"]) for cell in cells[2:4])
    shown = run(client, lease.replace("+ 3", "+ 2"), "check(Lease, {Client: 2})")
    assert "Out[7]: <Lease: holds for Client=2>" in shown


def test_a_mistake_is_told_without_a_traceback() -> None:
    wrong = "class Wrong(Lease):\n    @action\n    def tick(self) -> None:\n        self.now = '3'"
    shown = run(wrong, "check(Wrong, {Client: 2})")
    assert "In[5]:4:20: error[BP" in shown
    assert "Traceback" not in shown
    assert "api.py" not in shown
