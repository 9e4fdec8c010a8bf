"""Check the effects of untranslated code against its declarations, as a host does."""

from __future__ import annotations

import reprlib
from dataclasses import is_dataclass
from types import NoneType
from typing import Any

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ...spec.lang.node import Node, node_types, operation_types
from ...spec.lang.nodes.life_cycle import field_hints, find_mistyped_part, stored_copy
from ...spec.lang.nodes.objects import find_path
from ...spec.lang.nodes.roles import cluster_types, takes
from ...spec.lang.nodes.shapes import NotUnderstood
from ...spec.lang.source import show_type
from ...spec.lang.stored_types import alternatives
from ...spec.lang.values import Sort
from .values import Values

__all__ = ["DeclaredTypes", "find_type_error"]

NEEDED = {"set_timer": "define on_timeout()", "reply": "write `linearizable_as = ...`"}


def find_type_error(value: Any, kind: Any) -> SpecError | None:
    if (found := find_mistyped_part(value, kind)) is None:
        return None
    part, expected = found
    if isinstance(part, type):
        error = Diagnostic.FOREIGN_OBJECT.error(name=part.__name__, kind="a class")
        return error.advised(f"make an instance: `{part.__name__}(...)`")
    shown = f"the {type(part).__name__} {reprlib.repr(part)}"
    if is_dataclass(part):  # its text names its class
        shown = reprlib.repr(part)
    error = Diagnostic.EXPECTED.error(expected=show_type(expected), found=shown)
    return error.advised(_advise_on_type(part, alternatives(expected)))


def _advise_on_type(value: Any, kinds: tuple[Any, ...]) -> str | None:
    for name, kind in field_hints(type(value)).items():
        if {*alternatives(kind)} & {*kinds} - {NoneType}:
            return f"give its field `.{name}`, and not the whole {type(value).__name__}"
    if len(records := [x for x in kinds if field_hints(x)]) == 1 and not is_dataclass(value):
        return f"write `{records[0].__name__}({', '.join(field_hints(records[0]))})`"
    if NoneType in kinds and any(isinstance(x, type) and issubclass(x, Sort) for x in kinds):
        return "such a value comes only from a request or a message; write `None` for no value"
    return None


class DeclaredTypes:
    """Numbers the values that leave the nodes of one role."""

    def __init__(self, cls: type[Any], classes: tuple[type[Any], ...], values: Values) -> None:
        own, operations = node_types(cls), operation_types(cls)
        self._cls, self._classes, self._values = cls, classes, values
        self._sender = own.id.element(0)
        self._kinds = {"send": cluster_types(classes).message, "output": own.output or Any}
        if own.timer is not None:
            self._kinds["set_timer"] = own.timer
        if operations is not None:
            self._kinds["reply"] = operations[1]
        self._accepted: dict[tuple[str, int], int] = {}
        self._timers: dict[Any, int] = {}

    def number(self, effect: str, value: Any) -> int:
        """Return the number of a value as it arrives. **Errors** SpecError."""
        try:
            key = effect, self._values.number(value)
        except NotUnderstood as error:
            path = find_path({"value": value}, error.culprit)
            raise self._error(f"gives {effect}() {error} in `{path}`", "give plain data") from None
        if key not in self._accepted:
            self._check(effect, value)
            number = self._values.number(stored_copy(value, self._kinds[effect], is_sent=True))
            if effect == "set_timer":  # a host tells timers apart by ==
                number = self._timers.setdefault(value, number)
            self._accepted[key] = number
        return self._accepted[key]

    def _check(self, effect: str, value: Any) -> None:
        if effect not in self._kinds:
            raise self._error(f"cannot carry out {effect}()", f"{NEEDED[effect]} in the node class")
        if error := find_type_error(value, self._kinds[effect]):
            cls = type(value)
            if is_dataclass(cls) and {*cls.__mro__}.isdisjoint(alternatives(self._kinds[effect])):
                error = error.advised(f"add {cls.__name__} to that type, or give another value")
                if effect == "output":
                    error.advice = (
                        f"output a {show_type(self._kinds[effect])}, or add `| {cls.__name__}` to "
                        "the third type in `Node[...]`"
                    )
                elif effect == "send" and Node in self._cls.__bases__:
                    error.advice = (
                        f"add {cls.__name__} to that type, the second in `Node[...]`, with `|`"
                    )
                elif effect == "send" and Node not in self._cls.__bases__:
                    error.advice = (
                        f"a variant declares a message by `def on_message(self, sender: "
                        f"{type(self._sender).__name__}, message: Message | {cls.__name__})`; "
                        "handle it there, and pass others to `super().on_message(sender, message)`"
                    )
            elif effect == "set_timer" and type(value) in (int, float):
                error.advice = 'write `self.set_timer("name", delay_ms)`, with the name first'
            elif effect == "set_timer":
                error.advice = (
                    f"write `timer: {cls.__name__}` in on_timeout(), or give its type here"
                )
            elif effect == "send" and not is_dataclass(cls) and not isinstance(value, type):
                error.advice = (
                    "send a record: declare `@record class Hello: ...`, and send `Hello()`"
                )
            raise error
        given = self._classes, "on_message", self._sender, value
        if effect == "send" and not any(takes(x, *given) for x in self._classes):
            raise self._error(
                f"cannot carry out send(): no recipient takes it from a {self._cls.__name__}",
                "add the sender's sort and the message's class to the types of on_message()",
            )

    def _error(self, problem: str, advice: str) -> SpecError:
        return Diagnostic.NODE_CLASS.error(cls=self._cls.__name__, problem=problem, advice=advice)
