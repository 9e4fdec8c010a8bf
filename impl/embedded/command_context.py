"""The time and the random values of a command. The caller's replica puts both into the log."""

from __future__ import annotations

import time
from contextvars import ContextVar
from random import Random
from typing import Any

__all__ = ["command_random", "command_time", "running_command"]

running_command: ContextVar[list[Any]] = ContextVar("running command")
"""The logged call that is being applied and, once it has asked for one, its generator."""


def command_time() -> float:
    """Return the time at which the running command was called, as ``time.time()`` on its caller's
    replica gave it. Outside a replicated command, return the present time."""
    running = running_command.get(None)
    return time.time() if not running else float(running[0].time)


def command_random() -> Random:
    """Return a generator that gives the running command the same values on every replica. Its seed
    is in the log, so do not use it for secrets. Outside a replicated command, return a new one."""
    running = running_command.get(None)
    if not running:
        return Random()
    if len(running) == 1:
        running.append(Random(f"{running[0].seed} {running[0].time}"))
    generator: Random = running[1]
    return generator
