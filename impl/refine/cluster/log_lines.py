"""The lines of a log, as ``ballotproof conform`` reads them."""

from __future__ import annotations

from typing import Any

__all__ = ["COMMANDS", "Line", "make_log_line"]

Line = dict[str, Any]

COMMANDS = 61
"""The number of commands that a log distinguishes, by their checksums."""


def make_log_line(step: str, **arguments: object) -> Line:
    return {"step": step, "with": arguments, "state": {}}
