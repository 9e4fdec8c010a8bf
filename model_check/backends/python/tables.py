"""What the functions of a generated module share: names, cells, and constant tables."""

from __future__ import annotations

import builtins
import keyword
from abc import ABC, abstractmethod

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import Sort, SubsetSort
from .. import prelude
from ..cells import Cells
from ..codec import Codec
from .text import identifier, tidy, unused

__all__ = ["Routine", "Tables"]

RESERVED = {
    *keyword.kwlist,
    *keyword.softkwlist,
    *dir(builtins),
    *prelude.__all__,
    "asked",
    "held",
    "out",
    "state",
    "successors",
    "initial",
}
OPERATIONS = {
    "add": "adding",
    "bag_add": "bag_adding",
    "bag_remove": "bag_removing",
    "bag_size": "bag_sizing",
    "discard": "discarding",
    "order": "ordering",
    "put": "putting",
}
"""The operations of the prelude, and the names of their memo tables."""


@dataclass(frozen=True)
class Routine:
    """A generated function: its name, and the cells it takes, before and after a step."""

    name: str
    cells: tuple[int, ...] = ()
    after: tuple[int, ...] = ()


class Tables(ABC):
    """The source of the generated module so far, with its names and constant tables."""

    def __init__(self, spec: n.Spec, codec: Codec, cells: Cells) -> None:
        self.spec = spec
        self.codec = codec
        self.cells = cells
        self.names = set(RESERVED)
        self.in_text = names_in(spec)
        self.functions = {f.name: self.name(f.name) for f in spec.functions}
        self.actions = {a.name: self.name(a.name) for a in spec.actions}
        self.properties = {p.name: self.name(p.name) for p in spec.properties}
        self.images = {r.name: self.name(r.name) for r in spec.refinements}
        self.tables: dict[str, str] = {}
        self.blocks: list[list[str]] = []
        self.helpers: dict[str, Routine] = {}
        self._table_names: dict[object, str] = {}

    def text(self, *, tidied: bool = False) -> str:
        """Return the module's source; ``tidied`` for display, which takes longer than running
        it."""
        blocks = self.blocks
        if tidied:
            blocks = [[first, *map(tidy, rest)] for first, *rest in blocks]
        head = [
            f'"""{self.spec.name}, generated from its specification."""',
            "",
            "from ballotproof.model_check.backends.prelude import *",
            *([""] if self.tables else []),
            *(f"{name} = {value}" for name, value in self.tables.items()),
        ]
        return "\n".join("\n".join(block) + "\n\n" for block in [head, *blocks])

    def name(self, wanted: str) -> str:
        """Allocate a fresh module-level name."""
        made = unused(identifier(wanted), self.names | self.in_text)
        self.names.add(made)
        return made

    def table(self, key: object, wanted: str, value: str) -> str:
        """Return the name of a module-level constant, defining it on first use."""
        if key not in self._table_names:
            self._table_names[key] = name = self.name(wanted)
            self.tables[name] = value
        return self._table_names[key]

    def operation(self, name: str) -> str:
        """Return the name of the memo table for an operation on cells."""
        self.table("same", "SAME", "{}")
        return self.table(("operation", name), OPERATIONS[name], f"Remembered({name}, SAME)")

    def members(self, sort: SubsetSort) -> str:
        """Return the name of the table of each subset's members."""
        return self.table(("members", sort), sort.name.upper(), repr(self.codec.members(sort)))

    def member_sets(self, sort: SubsetSort) -> str:
        sets = tuple(map(frozenset, self.codec.members(sort)))
        return self.table(("sets", sort), f"{sort.name.upper()}_SETS", repr(sets))

    def constant(self, name: str, sort: Sort) -> str:
        value = repr(self.codec.constant(name, sort))
        simple = len(value) <= 12 and not value.startswith("frozenset")
        return value if simple else self.table(("constant", name), name.upper(), value)

    @abstractmethod
    def helper(self, name: str) -> Routine:
        """Return the generated function of a helper, emitting it on first use."""


def names_in(spec: n.Spec) -> set[str]:
    """Return every name that a local can have, so that no function or table gets it."""
    bodies = [
        *(a.body for a in (spec.init, *spec.actions)),
        *(f.body for f in spec.functions),
        *(p.body for p in spec.properties),
    ]
    found = {p.name for a in (spec.init, *spec.actions) for p in a.parameters}
    found.update(x.name for p in spec.properties for x in p.parameters)
    found.update(name for f in spec.functions for name, _ in f.parameters)
    for body in bodies:
        found.update(walk.names_bound(body))
    return {identifier(name) for name in found}
