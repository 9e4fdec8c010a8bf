"""A protocol that is typed at Python's prompt works like one in a file."""

from __future__ import annotations

import os
import subprocess
import sys
from contextlib import suppress

import pytest

COUNTER = """\
class Counter(Protocol):
    last: Map[Node, Mark]
    def init(self) -> None:
        self.last = fill(Node, Mark(0))
    @action
    def step(self, n: Node) -> None:
        require(self.last[n].count < 2)
        self.last[n] = Mark(self.last[n].count + 1)
    @invariant
    def small(self) -> bool:
        return all(self.last[n].count < 2 for n in Node)
"""
TWICE = COUNTER.replace("    @invariant", "        self.last[n] = Mark(0)\n" * 2 + "    @invariant")
SESSION = f"""\
from ballotproof import *
class Node(Sort): ...

@record
class Mark:
    count: int

{COUNTER}
First = Counter
{COUNTER.replace("< 2 for", "< 3 for")}
check(First, {{Node: 1}}), check(Counter, {{Node: 2}})
{TWICE}
check(Counter, {{Node: 3}})
exit()
"""


@pytest.mark.critical
def test_each_version_is_read_from_its_own_text(tmp_path):
    pytest.importorskip("readline")
    ours, theirs = pytest.importorskip("pty").openpty()
    settings = {"HOME": str(tmp_path), "TERM": "dumb", "PYTHON_BASIC_REPL": "1"}
    streams = {"stdin": theirs, "stdout": theirs, "stderr": theirs}
    shown = b""
    with subprocess.Popen([sys.executable, "-q"], env=os.environ | settings, **streams):
        os.close(theirs)
        os.write(ours, SESSION.encode())
        with suppress(OSError):  # how a terminal ends
            while more := os.read(ours, 4096):
                shown += more
        os.close(ours)
    said = shown.decode()
    assert "small violated in 2 steps for Node=1>, <Counter: holds for Node=2>" in said, said
    if sys.version_info < (3, 13):  # the history drops a repeated line: no other text is taken
        assert "error[BP101]" in said
