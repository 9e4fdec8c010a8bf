"""TLCGet and TLCSet. What is not implemented exactly as in TLC is refused by name.

The counters of TLC's search ("distinct", "queue", ...) depend on the order in which it works, so
they have a value only in a POSTCONDITION, when the search is over. ``TLCGet("level")`` is compiled
by :mod:`.expressions`.

**Source** ``tlc2/module/TLCGetSet.java`` of tlaplus/tlaplus.
"""

from __future__ import annotations

from ....spec.lang.errors import Span
from ..errors import EvaluationError, TlaError
from .values import Function, Value, show

__all__ = [
    "AT_FIRST",
    "REGISTERS",
    "get_register",
    "is_user_register",
    "set_register",
    "unsupported_error",
]

AT_FIRST: dict[Value, Value] = {
    "level": 1,
    "config": Function({"mode": "bfs", "deadlock": True, "worker": 1}),
}
REGISTERS = dict(AT_FIRST)
"""The values stored by TLCSet, and those that the search reports about itself."""

FINAL = ("diameter", "distinct", "queue", "stats")
COMPOSITION = "-Dtlc2.tool.impl.Tool.cdot"
"""The property that lets TLC evaluate ``\\cdot``, which is always evaluated here."""


def unsupported_error(what: str, advice: str, at: Span | None = None) -> TlaError:
    return TlaError(f"{what} is not supported", advice, at, "TLA202")


def is_user_register(key: Value) -> bool:
    """Whether a key names one of the module's own registers, with no special meaning to TLC."""
    return (type(key) is int and key >= 0) or (type(key) is str and key.startswith("s:"))


def get_register(key: Value) -> Value:
    """Evaluate ``TLCGet(key)``. **Errors** TlaError."""
    if is_user_register(key):
        if key not in REGISTERS:
            raise EvaluationError(f"TLCGet({show(key)}): nothing was set", "call TLCSet first")
        return REGISTERS[key]
    if key == "level":
        raise unsupported_error('TLCGet("level") with a computed argument', 'write TLCGet("level")')
    if type(key) is str and key in REGISTERS:
        return REGISTERS[key]
    if type(key) is str and key.startswith("-D"):
        return "true" if key == COMPOSITION else key
    if key in FINAL:
        advice = 'use it in a POSTCONDITION only; TLCGet("level") gives the depth of a state'
        raise unsupported_error(f"TLCGet({show(key)}) during the search", advice)
    raise unsupported_error(f"TLCGet({show(key)})", "remove it, or check this model with TLC")


def set_register(key: Value, value: Value) -> bool:
    """Evaluate ``TLCSet(key, value)``. **Errors** TlaError."""
    if is_user_register(key):
        REGISTERS[key] = value
    elif key != COMPOSITION and not (key in ("exit", "pause") and value is False):
        advice = "remove it; --time, --depth and --max-states end a search early"
        raise unsupported_error(f"TLCSet({show(key)}, ...)", advice)
    return True
