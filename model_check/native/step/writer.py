"""Write the functions of a step program, in the language of :mod:`..machine.emit`."""

from __future__ import annotations

import re
from collections.abc import Generator, Sequence
from contextlib import contextmanager
from enum import Enum, auto
from typing import NamedTuple

from ....spec.lang.errors import Span, Unsupported
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir import walk
from ...support.user_code import is_users_file
from . import layout as at

__all__ = [
    "FunctionWriter",
    "Parameter",
    "ParameterKind",
    "ProgramWriter",
    "Role",
    "is_mask",
    "is_record",
    "item_sort",
    "list_fields_read",
]

MOST_INDENTS, MOST_LOOPS = 90, 18
"""Python's parser allows 100 levels of blocks, and its compiler 20 nested loops."""
DELAY = re.compile(r"delay_ms(_\d+)?")
"""An inlined call numbers its parameters, and binds them just before its body."""


def is_mask(sort: ir.Sort) -> bool:
    """Whether the values of a sort are sets with a bit for each member. The empty set is 0 in both
    representations, so that of an unknown sort may count as either."""
    if not isinstance(sort, ir.SetSort):
        return False
    if isinstance(sort.of, ir.EnumSort):
        return len(sort.of.members) <= at.MOST_MEMBERS
    return isinstance(sort.of, ir.ElementSort | ir.BoolSort) or sort.of is ir.NEVER


def is_record(sort: ir.Sort) -> bool:
    return isinstance(sort, ir.RecordSort | ir.UnionSort)


def list_fields_read(body: Sequence[n.Stmt], spec: n.Spec) -> list[str]:
    """Return the fields that some statements read, also through the helpers that they call."""
    calls = (x for x in walk.subexpressions(body) if isinstance(x, n.Call))
    return sorted(walk.fields_read(body).union(*(spec.function(x.function).reads for x in calls)))


def item_sort(spec: n.Spec, field: str, index: int) -> ir.Sort:
    """Return the sort of one item of the tuples in a field such as ``sent``."""
    sort = spec.field(field).sort
    assert isinstance(sort, ir.SetSort)
    assert isinstance(sort.of, ir.TupleSort)
    return sort.of.items[index]


class ParameterKind(Enum):
    """What a word of ``PARAMETERS`` says of its sort or name."""

    SIZE = auto()
    CONSTANT = auto()
    ALL_VALUES = auto()  # as a sequence
    WHOLE_SET = auto()
    SUBSET_MEMBERS = auto()  # a sequence with the mask of each subset
    FIRST_NODE = auto()  # the number of the first node of a role
    DESCRIPTOR = auto()  # what the search knows of the sort, for a box
    IS_SELECTED = auto()  # whether a property or constraint applies


class Parameter(NamedTuple):
    """Something that differs between the instances of a protocol."""

    kind: ParameterKind
    sort: ir.Sort = ir.BOOL
    name: str = ""


class Role(NamedTuple):
    """The field of the cluster that holds the nodes of one class."""

    field: str
    id: ir.ElementSort
    record: ir.RecordSort


class ProgramWriter:
    """What the functions of one program share: the places of fields, and the parameters."""

    def __init__(self, spec: n.Spec, node_fields: Sequence[str]) -> None:
        self.spec = spec
        self.tags = {record: tag for tag, record in enumerate(spec.records)}
        self.roles = {name: _find_role(spec.field(name)) for name in node_fields}
        self.row_sorts = {x.record for x in self.roles.values()}
        self.network = "sent" if self.roles else None
        others = [x.name for x in spec.fields if x.name not in (self.network, *self.roles)]
        self.addresses = {name: at.FIELDS + i for i, name in enumerate(others)}
        self.first_row = at.FIELDS + len(others)
        self.row_width = 2 + max((len(x.fields) for x in self.row_sorts), default=0)
        self.parameters: dict[Parameter, int] = {}
        self.helpers: dict[str, str] = {}
        """The name in the program of each helper that is called, in the order of first use."""
        self.blocks: dict[Span, int] = {}
        self.branches: dict[Span, int] = {}
        """A number for each block of an ``if``, by the place of its first statement."""
        self.lines_only = set[Span]()
        """Those of ``branches`` that begin no block: other statements, and parts of them."""
        self.functions: list[str] = []

    def parameter(self, kind: ParameterKind, sort: ir.Sort = ir.BOOL, name: str = "") -> str:
        """Return the text that reads a parameter."""
        place = self.parameters.setdefault(Parameter(kind, sort, name), len(self.parameters))
        if place >= at.MOST_PARAMETERS:
            raise Unsupported(f"it has over {at.MOST_PARAMETERS:,} sorts, constants and properties")
        return f"M[{at.PARAMETERS + place}]"

    def helper(self, name: str) -> str:
        return self.helpers.setdefault(name, f"helper_{len(self.helpers)}")

    def first_node(self, role: ir.Sort) -> str:
        """Return the number of the first node of a role, given by its sort of ids."""
        return self.parameter(ParameterKind.FIRST_NODE, role) if len(self.roles) > 1 else "0"

    def item_sort(self, field: str, index: int) -> ir.Sort:
        return item_sort(self.spec, field, index)

    @contextmanager
    def function(self, name: str, parameters: Sequence[str]) -> Generator[FunctionWriter]:
        f = FunctionWriter(self)
        with f.block(f"def {name}({', '.join(map(f.local, parameters))}):"):
            yield f
            f.write("return 0")
        self.functions.append("\n".join(f.lines))


def _find_role(field: n.FieldDecl) -> Role:
    match field.sort:
        case ir.MapSort(ir.ElementSort() as key, ir.RecordSort() as record):
            return Role(field.name, key, record)
        case _:
            raise Unsupported(f"the field {field.name} has the sort {field.sort}")


class FunctionWriter:
    """The lines of one function. ``names`` has the text that stands for each variable of the IR."""

    def __init__(self, program: ProgramWriter) -> None:
        self.program = program
        self.lines: list[str] = []
        self.names: dict[str, str] = {}
        self._locals: dict[str, str] = {}
        self._depth = self._loops = self._temporaries = 0
        self._touched = set[int]()  # the fields that every path to this line has noted
        self.delay_ms = "0"
        """The local for the latest argument ``delay_ms`` of the cluster model's ``set_timer``."""

    def write(self, line: str) -> None:
        self.lines.append("    " * self._depth + line)

    def record_as_taken(self, span: Span, *, begins_block: bool = False) -> None:
        """Let the program record that a place has run. Of shipped code, only blocks count."""
        branches = self.program.branches
        if begins_block:
            self.program.lines_only.discard(span)
        elif not (span.line and is_users_file(span.file)):
            return
        elif span not in branches:
            self.program.lines_only.add(span)
        if (number := branches.setdefault(span, len(branches))) < at.MOST_BRANCHES:
            self.write(f"M[{at.TAKEN + number}] = 1")

    def let(self, text: object) -> str:
        """Evaluate a text now, and return the new temporary that has its value."""
        self._temporaries += 1
        self.write(f"t{self._temporaries} = {text}")
        return f"t{self._temporaries}"

    def local(self, name: str) -> str:
        """Return the local for a variable that statements assign."""
        self.names[name] = self._locals.setdefault(name, f"v_{len(self._locals)}")
        if DELAY.fullmatch(name):
            self.delay_ms = self.names[name]
        return self.names[name]

    def note_access(self, field: int, *, is_write: bool = False) -> None:
        """Record in the journal that a field of a node is read or assigned. If it is not the first
        access, the store goes just beyond the end of ``TOUCHES``, which saves a branch."""
        if field >= at.MOST_TRACKED_FIELDS:
            return
        if is_write:
            self.write(f"M[{at.WRITTEN}] |= {1 << field}")
        if field not in self._touched:
            self._touched.add(field)
            entry = ~field if is_write else field
            self.write(f"M[{at.TOUCHES} + popcount(M[{at.TOUCHED}])] = {entry}")
            self.write(f"M[{at.TOUCHED}] |= {1 << field}")

    def note_whole_row(self, record: ir.Sort) -> None:
        assert isinstance(record, ir.RecordSort)
        for field in range(len(record.fields)):
            self.note_access(field)

    @contextmanager
    def block(self, head: str) -> Generator[None]:
        is_loop = head.startswith("while ")
        self.write(head)
        self._depth += 1
        self._loops += is_loop
        if self._depth > MOST_INDENTS or self._loops > MOST_LOOPS:
            raise Unsupported("its blocks nest too deeply")
        length, touched = len(self.lines), {*self._touched}
        yield
        self._touched = touched
        if len(self.lines) == length:
            self.write("pass")
        self._depth -= 1
        self._loops -= is_loop

    @contextmanager
    def binding(self, name: str, text: str) -> Generator[None]:
        """Let a variable of an expression stand for a temporary."""
        outer = self.names.get(name)
        self.names[name] = text
        yield
        if outer is not None:
            self.names[name] = outer
