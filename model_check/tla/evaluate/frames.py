"""Where the code being made finds the values of the state variables, in a state and in the next."""

from __future__ import annotations

import ast
from dataclasses import field, replace

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from ..errors import TlaError
from ..names import Variable
from .code import Code

__all__ = ["CLOSED", "Frame", "Parts", "Whole", "early"]


def early(name: str) -> tuple[str, str]:
    """What is wrong, and what to write."""
    advice = f"write `{name} = ...` in a conjunct before this one"
    return f"{name} is used before it has a value", advice


@dataclass(eq=False, slots=True)
class Whole:
    """A state that is known as a whole: the Python name ``code`` holds the tuple. It is ``ahead``
    of the state that the search is at by that many steps; None if TLC gives it no level."""

    code: str
    ahead: int | None = 0

    def read(self, code: Code, variable: Variable, at: Span) -> ast.expr:
        return code.item(code.name(self.code), code.constant(variable.index))

    def all(self, code: Code) -> ast.expr:
        return code.name(self.code)


@dataclass(eq=False, slots=True)
class Parts:
    """A state being made: the names that hold the values found so far, by variable. It is
    ``branched`` where other ways through the action have found others: this may be no way."""

    size: int
    prime: str = "'"
    codes: dict[int, str] = field(default_factory=dict)
    branched: bool = False
    ahead: int | None = 1

    def read(self, code: Code, variable: Variable, at: Span) -> ast.expr:
        if variable.index not in self.codes:
            name = f"{variable.name}{self.prime}"
            if self.branched:
                return code.call("too_early", code.constant(name))
            raise TlaError(*early(name), at, "TLA201")
        return code.name(self.codes[variable.index])

    def all(self, code: Code, *, open_ended: bool = False) -> ast.expr:
        """What has no value yet is a mistake to read, or, if ``open_ended``, None."""
        unset = code.constant(None) if open_ended else code.name("unset")
        return code.tuple(
            [code.name(self.codes[i]) if i in self.codes else unset for i in range(self.size)]
        )

    def with_(self, index: int, name: str) -> Parts:
        return replace(self, codes={**self.codes, index: name})


@dataclass(eq=False, slots=True)
class Frame:
    """The state that an expression speaks of, and the next one for what has a prime."""

    now: Whole | Parts | None
    then: Whole | Parts | None = None

    def next(self) -> Frame:
        return Frame(self.then)


CLOSED = Frame(None)
"""For constant expressions."""
