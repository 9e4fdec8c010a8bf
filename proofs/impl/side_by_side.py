"""What the comparisons of the cores with their proved models share.

The prover reads an instance of a core, in which sorts and contracts replace some definitions. A
comparison runs the core as the hosts import it through *storms*: random runs with faults. It maps
the state before each step to the model's types, lets the model take the step, and requires the same
state and effects. That is a test of a forward simulation (Lynch and Vaandrager, 1995).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from enum import Enum
from random import Random
from typing import Any, TypeVar

__all__ = ["Abstraction", "Wire", "require_same", "seeds"]

F = TypeVar("F", bound=Callable[..., Any])
Convert = Callable[[Any], Any]


def seeds(count: int) -> Callable[[F], F]:
    """Let a costly contract test run with this many seeds."""

    def mark(test: F) -> F:
        vars(test)["seeds"] = count
        return test

    return mark


class Abstraction:
    """Converts the values of a core to those of its instance, whose classes are in ``names``.

    A record becomes the record of the same name. ``rules`` has the exceptions, by class or by the
    name of a field.
    """

    def __init__(self, names: Mapping[str, Any], rules: Mapping[type | str, Convert]) -> None:
        self.names, self.rules = names, rules
        self.known: dict[int, tuple[Any, Any]] = {}  # by identity; keeps the key alive

    def __call__(self, x: Any) -> Any:
        kind = type(x)
        if x is None or kind is int or kind is bool:
            return x
        if (known := self.known.get(id(x))) is not None:
            return known[1]
        if kind in self.rules:
            result = self.rules[kind](x)
        elif kind is tuple or kind is frozenset:
            result = kind(map(self, x))
        elif isinstance(x, Enum):
            result = self.names[kind.__name__][x.name]
        else:
            result = self.convert_record(x)
        return self.remember(x, result)

    def convert_record(self, x: Any, **given: Any) -> Any:
        cls, rules = self.names[type(x).__name__], self.rules
        values = []
        for name in cls.__match_args__:
            if not hasattr(x, name):  # the instance adds it, with a default
                break
            value = given[name] if name in given else getattr(x, name)
            is_done = name in given or value is None
            values.append(value if is_done else rules.get(name, self)(value))
        return cls(*values)

    def remember(self, x: Any, result: Any) -> Any:
        self.known[id(x)] = x, result
        return result


def require_same(model: Any, real: Any, what: str, given: object) -> None:
    """**Errors** AssertionError, which names the first part that differs."""
    if model == real:
        return
    while True:
        parts: Iterable[tuple[str, Any, Any]] = ()
        if type(model) is type(real) and (names := getattr(type(model), "__match_args__", ())):
            parts = ((f".{x}", getattr(model, x), getattr(real, x)) for x in names)
        elif isinstance(model, tuple) and isinstance(real, tuple) and len(model) == len(real):
            parts = ((f"[{i}]", x, real[i]) for i, x in enumerate(model))
        if (part := next((x for x in parts if x[1] != x[2]), None)) is None:
            raise AssertionError(
                f"after {given!r:.150}, {what} is {real!r:.200} in the code, but {model!r:.200} in "
                "the proved model"
            )
        what, model, real = what + part[0], part[1], part[2]


class Wire:
    """A network that mostly delivers in order. It loses, repeats and reorders at random rates, and
    cuts off the servers in ``isolated``."""

    def __init__(self, chance: Random) -> None:
        self.chance = chance
        self.loss, self.repetition, self.disorder = (
            chance.choice((0.0, 0.03, 0.15)),
            chance.choice((0.0, 0.03, 0.1)),
            chance.choice((0.0, 0.1, 0.7)),
        )
        self.isolated: set[int] = set()
        self.queue: list[tuple[int, int, Any]] = []
        self.old: list[tuple[int, int, Any]] = []

    def send(self, sender: int, to: int, message: Any) -> None:
        self.old.append((sender, to, message))
        if not self.isolated & {sender, to} and self.chance.random() >= self.loss:
            self.queue.append(self.old[-1])

    def receive(self) -> tuple[int, int, Any]:
        """Return a sender, a recipient and a message. The queue must not be empty."""
        chance = self.chance
        if chance.random() < self.repetition:
            return chance.choice(self.old[-chance.choice((5, 50, 5000)) :])
        is_late = chance.random() < self.disorder
        return self.queue.pop(chance.randrange(len(self.queue)) if is_late else 0)
