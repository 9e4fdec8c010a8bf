"""``impl/raft/sessions.py``, imported once more with sorts for its types, and with contracts."""

# The module below exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

import bisect
from typing import Any

from ....impl.raft import log
from ....impl.raft import sessions as real
from ....spec.lang.instantiation import instantiate
from .sorts import Command, Response, State

__all__ = ["is_sorted", "sessions"]

Machine = dict[tuple[State, Command], tuple[State, Response]]
"""Any deterministic state machine."""


def run(machine: Machine, state: State, command: Command) -> tuple[State, Response]:
    return machine[state, command]


def is_sorted(table: tuple[sessions.Session, ...]) -> bool:
    return all(table[i].name < table[j].name for j in range(len(table)) for i in range(j))


def bisect_left(table: tuple[sessions.Session, ...], name: int, key: int) -> int:
    assert is_sorted(table)
    return max((i + 1 for i in range(len(table)) if table[i].name < name), default=0)


TYPES = {"State": State, "Response": Response, "Machine": {State: Machine}}

sessions: Any = instantiate(
    real,
    replacing={
        log: {"Command": Command},
        bisect: {"bisect_left": bisect_left},
        real: {**TYPES, "run": run, "_name": 0, "_OPERATIONS": None, "_TABLES": None},
    },
)[0]
