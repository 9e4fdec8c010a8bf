"""Divide a program into units that are compiled, cached and optimised separately.

Each long generated function is a unit. Others call it through a word that holds its address, so
one unit is replaced without touching the rest. A unit's text has only what it uses, and is its
cache key: after an edit, a unit whose text is the same is not compiled again.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..kernels import split_statements
from .compiler import Program
from .interface import SWITCHES

__all__ = ["Units"]

SHORTEST = 4_000
"""A shorter function is compiled with its callers. An object of its own would take longer."""

NAME = re.compile(r"\b[A-Za-z_]\w*")


class Units:
    """The units of a program. ``sizes`` has the characters of each."""

    def __init__(self, program: Program) -> None:
        self._program = program
        self._texts: dict[str, str] = {}
        self._mentions: dict[str, list[str]] = {}
        self.sizes: dict[str, int] = {}
        # A checked program reports lines of the whole text.
        for text in () if program.checked else split_statements(program.source):
            if not text.startswith("def "):
                self._texts[text.partition(" = ")[0]] = text
                continue
            name = text[4 : text.index("(")]
            self._texts[name] = text.rstrip()
            is_generated = " -> " not in text.partition(":\n")[0]  # kernels have annotations
            if is_generated and len(text) >= SHORTEST and name not in program.exported + SWITCHES:
                self.sizes[name] = len(text)

    def extract(self, functions: tuple[str, ...]) -> Program:
        """Return these functions with all that they use. The units that they call become
        parameters."""
        if not self.sizes:
            return self._program._replace(exported=functions)
        used, called = list(functions), list[str]()
        for name in used:  # grows while it is read
            for other in self._list_mentions(name):
                if other not in used and other not in called:
                    (called if other in self.sizes else used).append(other)
        source = "\n".join(["", *(self._texts[x] for x in used), ""])
        return Program(source, functions, (*self._program.parameters, *called))

    def list_called(self, program: Program) -> Iterable[str]:
        """Return the units that an extracted program calls."""
        return (x for x in program.parameters if x in self.sizes)

    def _list_mentions(self, name: str) -> list[str]:
        if name not in self._mentions:
            found = self._texts.keys() & NAME.findall(self._texts[name])
            self._mentions[name] = sorted(found)
        return self._mentions[name]
