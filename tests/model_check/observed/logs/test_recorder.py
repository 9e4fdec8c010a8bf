"""The manual's script records a run of PySyncObj that ``conform`` explains."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest

from .test_trace_validation import told

SCRIPT = Path(__file__).parents[4] / "docs/how_to/record_pysyncobj.py"


def test_a_run_of_pysyncobj_is_explained(tmp_path: Path) -> None:
    pytest.importorskip("pysyncobj", reason="PySyncObj is not installed")
    assert len(SCRIPT.read_text(encoding="utf-8").splitlines()) < 60
    printed = subprocess.run([sys.executable, SCRIPT], capture_output=True, text=True, check=True)
    lines = [json.loads(line) for line in printed.stdout.splitlines()]
    code, output = told(tmp_path, *lines)
    assert code == 0, output
    assert "       2  become_leader" in output
    lines[-1]["state"]["commit"] = dict.fromkeys(lines[-1]["state"]["commit"], 9)
    assert told(tmp_path, *lines)[0] == 12
