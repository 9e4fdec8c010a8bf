"""What a simulated run reports: its steps, the clients' history, violations, and the result."""

from __future__ import annotations

from typing import Any

from msgspec import Struct

from ..observed import Observed

__all__ = ["DataLoss", "Observed", "Operation", "Result", "Violation"]


class Violation(Exception):
    """The cluster violated a safety property. ``property_name`` is its name in the specification,
    if it has one there."""

    def __init__(self, message: str, property_name: str = "") -> None:
        super().__init__(message)
        self.property_name = property_name


class DataLoss(Violation):
    """A disk does not hold what its store had acknowledged."""


class Operation(Struct):
    """One operation as a client saw it; ``called`` and ``returned`` are positions in the
    history."""

    client: int
    name: str
    key: str
    argument: Any
    called: int
    returned: int | None = None
    result: Any = None


class Result(Struct):
    """The outcome of a run. ``events`` counts all events at servers and clients. ``violation``
    describes the violated property, if any, and ``lost`` tells whether it was a :class:`DataLoss`.
    ``faults`` counts the faults of real stores."""

    events: int
    time: int
    history: list[Operation]
    violation: str | None
    applied: int
    journal: list[str] | None = None
    faults: dict[str, int] = {}
    lost: bool = False
