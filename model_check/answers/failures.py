"""The messages of exceptions that are none of our errors."""

from __future__ import annotations

import sys
import tempfile
import traceback

from ... import __version__
from ...spec.lang.mistakes import explained
from .errors import error_message_and_exit_code
from .verdict import ExitCode

__all__ = ["describe_failure"]


def describe_failure(error: BaseException) -> tuple[ExitCode, str]:
    """Return the exit code and the message. That of a bug ends with the file of its traceback."""
    if isinstance(error, KeyboardInterrupt):
        return ExitCode.INTERRUPTED, "interrupted"
    if isinstance(error, MemoryError):
        traceback.clear_frames(error.__traceback__)
        return ExitCode.LIMIT, "unknown: the system grants no more memory; try a smaller input"
    if isinstance(error, SystemExit):  # of the user's code
        text, code = error_message_and_exit_code(explained(error))
        return code, text
    with tempfile.NamedTemporaryFile(
        "w", prefix="ballotproof-", suffix=".txt", delete=False, encoding="utf-8", errors="replace"
    ) as report:
        report.write(f"ballotproof {__version__}, Python {sys.version.split()[0]}\n")
        report.write(f"{sys.argv}\n\n")
        traceback.print_exception(error, file=report)
    return ExitCode.INTERNAL, (
        f"internal error: {type(error).__name__}: {error}\n"
        f"This is a bug in ballotproof, not in your specification. Please report it with\n"
        f"{report.name}"
    )
