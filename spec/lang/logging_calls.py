"""Calls of ``logging``: a running node makes them, and a model only evaluates their arguments."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import Any

from .mutable_values import current_host
from .protocol import Protocol

__all__ = ["LEVELS", "is_logger", "silence_in_model"]

LEVELS = ("debug", "info", "warning", "error", "critical")


def is_logger(value: object) -> bool:
    """Return whether the ``LEVELS`` of this object only write to a log."""
    if (logging := sys.modules.get("logging")) is None:  # it is slow to load
        return False
    return value is logging or type(value) in (logging.Logger, logging.RootLogger)


def silence_in_model(owner: object, level: str) -> Callable[..., Any]:
    """Return a method of ``owner``; for a logger in a model, a function that does nothing."""
    host = current_host.get(None)
    if is_logger(owner) and (isinstance(host, Protocol) or getattr(host, "is_model", False)):
        return lambda *_, **__: None
    method: Callable[..., Any] = getattr(owner, level)
    return method
