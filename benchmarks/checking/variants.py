"""What whoever changes a rule waits for: whole commands on variants of Raft, from the shell."""

from __future__ import annotations

import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from ..process import BYTECODE, Failed, Took, run
from ..row import Row, Settings
from ..spread import Spread

__all__ = ["compared", "unchanged_project"]

OWN_TERM = "        require(self.term_at(self.log[s], n) == self.term[s])\n"

FIVE_MODELS = """
from ballotproof.spec.raft.replication import Term, Value

MODELS[:] = [replace(m, sizes={Server: 2, Term: 2, Value: 1}) for m in MODELS[:5]]
"""


def unchanged_project(settings: Settings) -> list[Row]:
    """Small instances, since the cost of a known answer does not depend on its states."""
    with TemporaryDirectory() as name:
        folder = Path(name)
        text = _variant(folder).read_text(encoding="utf-8") + FIVE_MODELS
        for number in range(10):
            (folder / f"variant_{number}.py").write_text(text, encoding="utf-8")
        _, *again = [_ours(folder, "ci", "variant_*.py") for _ in range(1 + settings.repeats)]
    if not all("50 passed (50 cached)" in took.output for took in again):
        raise Failed(f"not every answer was known:\n{again[-1].output}")
    return [_row("ci again, on 50 unchanged models of 10 variants of Raft", again, 2, 1)]


def compared(settings: Settings) -> list[Row]:
    """The mistake of Figure 8, which shows after 17 steps."""
    first: list[Took] = []
    edited: list[Took] = []
    for _ in range(settings.repeats):
        with TemporaryDirectory() as name:
            file = _variant(Path(name))
            text = file.read_text(encoding="utf-8")
            for runs, line in ((first, ""), (edited, OWN_TERM.replace("==", "<="))):
                file.write_text(text.replace(OWN_TERM, line), encoding="utf-8")
                runs.append(_ours(file.parent, "compare", file.name, code=12))
    if not all("Raft forbids, after 17 steps" in took.output for took in first + edited):
        raise Failed(f"the difference was not found:\n{first[0].output}")
    return [
        _row("compare of Raft and a variant of one line: 7 instances and the proof", first, 20, 5),
        _row("the same after another edit of that line", edited, 20, 5),
    ]


def _variant(folder: Path) -> Path:
    _ours(folder, "new", "mine", "--base", "raft.replication", "--change", "advance_commit")
    return folder / "mine.py"


def _ours(folder: Path, *arguments: str, code: int = 0) -> Took:
    variables = {BYTECODE: "", "BALLOTPROOF_CACHE": str(folder / ".kept" / "native")}
    command = [sys.executable, "-m", "ballotproof", *arguments]
    return run(command, folder=folder, variables=variables, accepted=(code,))


def _row(what: str, runs: list[Took], bar_s: int, stretch_s: int) -> Row:
    wall, cpu = Spread(tuple(x.wall_s for x in runs)), Spread(tuple(x.cpu_s for x in runs))
    figure = f"{wall.shown(1, 's')}; CPU {cpu.shown(1, 's')}"
    return Row(what, figure, f"{bar_s} s", f"{stretch_s} s")
