"""The errors of a replicated object. Each class says whether the command took effect."""

from __future__ import annotations

__all__ = [
    "CommandFailed",
    "Diverged",
    "EncodingError",
    "IncompatibleClass",
    "InvalidClass",
    "InvalidSettings",
    "OutcomeUnknown",
    "ReplicationError",
    "Stopped",
    "Unavailable",
]


class ReplicationError(Exception):
    """The base class of the errors of ``ballotproof.raft``."""


class InvalidClass(ReplicationError, TypeError):
    """The class cannot be replicated as it is written. Nothing was changed."""


class InvalidSettings(ReplicationError, ValueError):
    """A replica cannot start, or a member cannot be changed, as requested. Nothing was changed."""


class EncodingError(ReplicationError, TypeError):
    """A value cannot be encoded. If it is an argument, the command was not sent; if it is a
    command's result, the command took effect."""


class CommandFailed(ReplicationError):
    """The command ran, and raised an exception that cannot be passed on as it is."""


class Unavailable(ReplicationError, TimeoutError):
    """No quorum answered in time. The call had no effect, and may be repeated."""


class OutcomeUnknown(ReplicationError, TimeoutError):
    """The command was sent but not confirmed. It takes effect once or not at all."""

    ticket: str | None = None
    """Pass this to ``resolve`` of any replica to learn which. None if that cannot be known."""


class Stopped(ReplicationError):
    """The replica is not running. The call had no effect."""


class IncompatibleClass(ReplicationError):
    """The class does not fit the stored state or a logged command. The replica stops, and its data
    is intact. Or another replica's class does not fit a call, which then had no effect."""


class Diverged(ReplicationError):
    """Replicas computed different states from the same commands. The replica stops, and no snapshot
    contains the disputed state."""
