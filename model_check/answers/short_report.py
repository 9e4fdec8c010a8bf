"""The one form of a report of ``check`` or ``prove``: the verdict in a sentence, then what it
covers or what caused it, the gaps and notes, and the next command. ``--details`` has the rest."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from ..explore.system import Gap, Remark
from .ansi_colours import Colouriser
from .phrases import pluralise
from .terminal import wrap_words
from .verdict import ExitCode

__all__ = ["Report", "colour_role_of", "explain_failed_pass"]

OPEN = ExitCode.VACUOUS, ExitCode.INCONCLUSIVE, ExitCode.LIMIT, ExitCode.INTERRUPTED


class Report(NamedTuple):
    """``covered`` are sentences that continue the ``verdict``. The ``body``, such as a
    counterexample, is laid out already. Each of the ``remarks`` starts a line."""

    verdict: str
    code: ExitCode
    covered: Sequence[str] = ()
    body: Sequence[str] = ()
    remarks: Sequence[str] = ()
    next_command: str = ""

    def format(self, paint: Colouriser, width: int) -> list[str]:
        lines, left = list[str](), len(self.verdict)
        for line in wrap_words(" ".join([self.verdict, *self.covered]), "", "", width):
            head = line[: max(left, 0)]
            lines.append((head and paint(colour_role_of(self.code), head)) + line[len(head) :])
            left -= len(line) + 1
        last = [*self.remarks, *[f"next: {self.next_command}"] * bool(self.next_command)]
        return [*lines, *self.body, *(f"  {x}" for x in last)]


def colour_role_of(code: ExitCode) -> str:
    return "good" if code is ExitCode.HOLDS else "open" if code in OPEN else "bad"


def explain_failed_pass(remarks: Iterable[Remark]) -> str:
    """Say why a command that has found no fault exits with 15."""
    gaps = len({(x.message, x.place) for x in remarks if isinstance(x, Gap)})
    if not gaps:
        return "--strict does not accept a note (exit code 15)"
    return f"not everything was checked ({pluralise(gaps, 'gap')}, exit code 15)"
