"""The message and the exit code of each kind of error."""

from __future__ import annotations

from pathlib import Path

from ...spec.lang.errors import (
    BallotproofError,
    CheckpointError,
    SpecError,
    Unsupported,
    UsageError,
)
from .saved_proofs import advise_renewal
from .verdict import (
    ExitCode,
    FailsWithOtherConstantsError,
    FalseAssumptionError,
    TimeLimitError,
)

__all__ = ["error_message_and_exit_code"]


def error_message_and_exit_code(error: BallotproofError) -> tuple[str, ExitCode]:
    """Return the message and exit code of an error."""
    match error:
        case SpecError():
            renewal = error.span and advise_renewal(Path(error.span.file))
            return f"{error}\n{renewal}" if renewal else str(error), ExitCode.SPEC
        case CheckpointError():
            return f"error: {error}", ExitCode.SPEC
        case FalseAssumptionError():
            return f"error: {error}", ExitCode.ASSUMPTION
        case FailsWithOtherConstantsError():
            return f"error: {error}", ExitCode.SAFETY
        case TimeLimitError():
            return f"unknown: {error}", ExitCode.INCONCLUSIVE
        case UsageError() | Unsupported():
            return f"error: {error}", ExitCode.USAGE
        case _:
            return f"internal error: {error}\nPlease report it.", ExitCode.INTERNAL
