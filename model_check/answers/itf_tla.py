"""Encode a behaviour of a TLA+ model in the Informal Trace Format (ITF).

**Source** Apalache ADR-015, https://apalache-mc.org/docs/adr/015adr-trace.html
"""

from __future__ import annotations

from typing import Any

from ..tla.evaluate.values import Function, Value, in_order
from ..tla.notation import forced
from .counterexample import Behaviour

__all__ = ["itf"]

MOST_NUMBER = 2**53


def itf(behaviour: Behaviour, source: str) -> dict[str, Any]:
    """Return the behaviour as an ITF document. It has the variables, whatever ALIAS shows."""
    calls = ["", *(step.call() for step in behaviour.steps)]
    states = behaviour.variables()
    document: dict[str, Any] = {
        "#meta": {"format": "ITF", "source": source},
        "vars": list(states[0]),
        "states": [
            {
                "#meta": {"index": i, **({"action": call} if call else {})},
                **{name: encoded(value) for name, value in state.items()},
            }
            for i, (state, call) in enumerate(zip(states, calls, strict=True))
        ],
    }
    if behaviour.loop is not None:
        document["loop"] = behaviour.loop
    return document


def encoded(value: Value) -> Any:
    value = forced(value)
    match value:
        case bool() | str():
            return value
        case int():
            return value if abs(value) < MOST_NUMBER else {"#bigint": str(value)}
        case tuple():
            return [encoded(x) for x in value]
        case frozenset():
            return {"#set": [encoded(x) for x in in_order(value)]}
        case Function() if all(isinstance(k, str) for k in value):
            return {k: encoded(v) for k, v in value.items()}
        case Function():
            return {"#map": [[encoded(k), encoded(value[k])] for k in in_order(value)]}
        case _:
            return str(value)
