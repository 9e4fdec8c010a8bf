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
from ..codec import Codec
from ..state_layout import StateLayout
from .source_text import tidy_line, to_identifier, unique_name

__all__ = ["GeneratedFunction", "ModuleSourceAndConstants"]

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
    "in_canonical_order": "ordering",
    "put": "putting",
}
"""The operations of the prelude, and the names of their memo tables."""


@dataclass(frozen=True)
class GeneratedFunction:
    """A generated function: its name, and the cells it takes, before and after a step."""

    name: str
    cells: tuple[int, ...] = ()
    after: tuple[int, ...] = ()


class ModuleSourceAndConstants(ABC):
    """The source of the generated module so far, with its names and constant tables."""

    def __init__(self, spec: n.Spec, codec: Codec, cells: StateLayout) -> None:
        self.spec = spec
        self.codec = codec
        self.cells = cells
        self.names = set(RESERVED)
        self.in_text = all_local_names_in_spec(spec)
        self.functions = {f.name: self.fresh_global_name(f.name) for f in spec.functions}
        self.actions = {a.name: self.fresh_global_name(a.name) for a in spec.actions}
        self.properties = {p.name: self.fresh_global_name(p.name) for p in spec.properties}
        self.images = {r.name: self.fresh_global_name(r.name) for r in spec.refinements}
        self.tables: dict[str, str] = {}
        self.blocks: list[list[str]] = []
        self.helpers: dict[str, GeneratedFunction] = {}
        self._table_names: dict[object, str] = {}

    def source_text(self, *, tidied: bool = False) -> str:
        """Return the module's source; ``tidied`` for display, which takes longer than running
        it."""
        blocks = self.blocks
        if tidied:
            blocks = [[first, *map(tidy_line, rest)] for first, *rest in blocks]
        head = [
            f'"""{self.spec.name}, generated from its specification."""',
            "",
            "from ballotproof.model_check.backends.prelude import *",
            *([""] if self.tables else []),
            *(f"{name} = {value}" for name, value in self.tables.items()),
        ]
        return "\n".join("\n".join(block) + "\n\n" for block in [head, *blocks])

    def fresh_global_name(self, wanted: str) -> str:
        """Allocate a fresh module-level name."""
        result = unique_name(to_identifier(wanted), self.names, self.in_text)
        self.names.add(result)
        return result

    def intern_module_constant(self, key: object, wanted: str, value: str) -> str:
        """Return the name of a module-level constant, defining it on first use."""
        if key not in self._table_names:
            self._table_names[key] = name = self.fresh_global_name(wanted)
            self.tables[name] = value
        return self._table_names[key]

    def memo_table_name(self, name: str) -> str:
        """Return the name of the memo table for an operation on cells."""
        self.intern_module_constant("same", "SAME", "{}")
        return self.intern_module_constant(
            ("operation", name), OPERATIONS[name], f"MemoTable({name}, SAME)"
        )

    def subset_members_table_name(self, sort: SubsetSort) -> str:
        """Return the name of the table of each subset's members."""
        return self.intern_module_constant(
            ("members", sort),
            sort.name.upper(),
            repr(self.codec.member_indices_of_all_subsets(sort)),
        )

    def subset_member_sets_table_name(self, sort: SubsetSort) -> str:
        sets = tuple(map(frozenset, self.codec.member_indices_of_all_subsets(sort)))
        return self.intern_module_constant(("sets", sort), f"{sort.name.upper()}_SETS", repr(sets))

    def emit_constant(self, name: str, sort: Sort) -> str:
        value = repr(self.codec.encoded_constant_value(name, sort))
        simple = len(value) <= 12 and not value.startswith("frozenset")
        return (
            value
            if simple
            else self.intern_module_constant(("constant", name), name.upper(), value)
        )

    @abstractmethod
    def emit_helper(self, name: str) -> GeneratedFunction:
        """Return the generated function of a helper, emitting it on first use."""


def all_local_names_in_spec(spec: n.Spec) -> set[str]:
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
        found.update(walk.bound_names(body))
    return {to_identifier(name) for name in found}
