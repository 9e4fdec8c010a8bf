"""The state of emitting one Python function: its lines, its names, and the variable that currently
holds each local and cell."""

from __future__ import annotations

import contextlib
import linecache
from collections.abc import Callable, Iterable, Iterator
from dataclasses import field
from functools import singledispatch

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span, Unsupported, shown_path
from ...ir import nodes as n
from ...ir import walk
from ...ir.show import show_stmt
from ...ir.sorts import RecordSort, record_alternatives
from ..state_layout import StateCell
from .source_text import format_tuple, is_name_or_number, to_identifier, unique_name
from .tables import ModuleSourceAndConstants

__all__ = [
    "CONTINUE",
    "NEVER",
    "RETURN",
    "EmittedIterable",
    "FieldSplitByClass",
    "FunctionBuilder",
    "GuardFailureCode",
    "VariableVersion",
    "emit_expression",
]  # fmt: skip


@dataclass(frozen=True)
class VariableVersion:
    """The Python variable that currently holds a local or cell.

    ``level`` is the number of parameter loops that were open when it was created. At the same level
    it may be overwritten; at a deeper level the next iteration still needs it. NEVER marks a
    variable that may not be overwritten at all, and UNSET a cell that ``init`` has not assigned
    yet.
    """

    name: str
    level: int


NEVER = -1
UNSET = -2


@dataclass(frozen=True)
class GuardFailureCode:
    """The code to run when a guard fails; ``leaves`` says that it works from inside any loop."""

    lines: tuple[str, ...]
    leaves: bool = False


CONTINUE = GuardFailureCode(("continue",))
RETURN = GuardFailureCode(("return",), leaves=True)


@dataclass(frozen=True)
class EmittedIterable:
    """The source of an iterable; ``pairs`` says that its elements come with a number of copies."""

    text: str
    pairs: bool = False

    def loop_target(self, name: str) -> str:
        return f"{name}, _" if self.pairs else name


@dataclass(frozen=True)
class FieldSplitByClass:
    """The cells of a field that is split by record class. Asking for a name marks the cell as
    read."""

    cells: tuple[StateCell, ...]
    named: Callable[[StateCell], str]

    @property
    def record_classes(self) -> list[RecordSort | None]:
        return [c.record for c in self.cells]

    def cell_variables(self, records: Iterable[RecordSort] | None = None) -> list[str]:
        """Return the names of the cells of these classes, or of all."""
        wanted = None if records is None else set(records)
        return [self.named(c) for c in self.cells if wanted is None or c.record in wanted]


@singledispatch
def emit_expression(e: n.Expr, f: FunctionBuilder) -> str:
    """Emit the Python expression for ``e`` at the current point of the function ``f``."""
    raise Unsupported(f"{e.span}: the interpreter does not support {type(e).__name__}")


@dataclass
class FunctionBuilder:
    """Builds the source of one generated function."""

    module: ModuleSourceAndConstants
    blank: bool = False  # in init: no cell has a value yet
    counting: bool = False
    unguarded: bool = False  # may run on values that the enclosing guards exclude
    lines: list[str] = field(default_factory=list)
    depth: int = 1
    level: int = 0
    fail: GuardFailureCode = RETURN
    locals: dict[str, VariableVersion] = field(default_factory=dict)
    unbound: dict[str, n.Parameter] = field(default_factory=dict)
    read: set[int] = field(default_factory=set)
    read_after: set[int] = field(default_factory=set)
    guard_number: int = 0

    def __post_init__(self) -> None:
        self.codec = self.module.codec
        self.names: set[str] = set()
        first = UNSET if self.blank else NEVER
        self.before = {
            c.number: VariableVersion(self.fresh_name(c.name), first)
            for c in self.module.cells.all_cells
        }
        self.now = dict(self.before)
        self.after = {
            c.number: self.fresh_name(f"after_{c.name}") for c in self.module.cells.all_cells
        }
        self.commented: Span | None = None

    # ---------------------------------------------------------------------------- writing
    def write_line(self, line: str) -> None:
        self.lines.append("    " * self.depth + line)

    @contextlib.contextmanager
    def indented(self) -> Iterator[None]:
        self.depth += 1
        start = len(self.lines)
        yield
        if all(line.lstrip().startswith("#") for line in self.lines[start:]):
            self.write_line("pass")
        self.depth -= 1

    def emit_failure_unless_true(self, text: str, fail: GuardFailureCode) -> None:
        """Emit ``if not text:`` followed by ``fail``."""
        self.write_line(f"if (not {text}):")
        self.emit_guard_failure(fail)

    def emit_guard_failure(self, fail: GuardFailureCode) -> None:
        with self.indented():
            for line in fail.lines:
                self.write_line(line)

    def emit_statement_comment(self, s: n.Stmt) -> None:
        """Emit a statement's line of the specification as a comment, once."""
        if s.span == self.commented and s.span.line:
            return
        self.commented = s.span
        written = linecache.getline(s.span.file, s.span.line).strip() if s.span.line else ""
        where = f"{s.span.line}: " if s.span.line else ""
        text = written or show_stmt(s).split("\n")[0]
        self.lines.append("    " * self.depth + f"# {where}{text}")

    def emit_declaration_comment(
        self, d: n.Action | n.Function | n.Property | n.Refinement
    ) -> None:
        if d.span.line:
            where = f"{shown_path(d.span.file)}:{d.span.line}"
            self.lines.append("    " * self.depth + f"# {where} {d.name}")

    # ------------------------------------------------------------------------------ names
    def fresh_name(self, wanted: str) -> str:
        """Return a Python name that neither the function nor the module uses yet. No later name
        of the module can be the same, which this one would hide."""
        result = unique_name(to_identifier(wanted), self.names, self.module.names)
        self.names.add(result)
        self.module.in_text.add(result)
        return result

    def allocate_local_name(self, name: str) -> str:
        """Allocate the Python name of an immutable local: a parameter or a loop variable."""
        result = self.fresh_name(name)
        self.locals[name] = VariableVersion(result, NEVER)
        return result

    @contextlib.contextmanager
    def scope(self) -> Iterator[None]:
        """Open a scope: its bindings are dropped at the end, and their Python names are freed."""
        names, known = set(self.names), dict(self.locals)
        yield
        self.names, self.locals = names, known

    def emit_with_single_evaluation(self, text: str, use: Callable[[str], str]) -> str:
        """Emit an expression that uses the value of ``text`` several times but evaluates it
        once."""
        if is_name_or_number(text):
            return use(text)
        with self.scope():
            name = self.fresh_name("x")
            return f"(lambda {name}: {use(name)})({text})"

    def assign_temporary(self, text: str, wanted: str) -> str:
        """Assign ``text`` to a temporary, unless it is a name or number, and return that."""
        if is_name_or_number(text):
            return text
        name = self.fresh_name(wanted)
        self.write_line(f"{name} = {text}")
        return name

    # ------------------------------------------------------------------------------- cells
    def use_cell_variable(self, cell: StateCell) -> str:
        """Return the variable that currently holds a cell, and mark the cell as read."""
        self.read.add(cell.number)
        return self.now[cell.number].name

    def use_next_state_cell_variable(self, cell: StateCell) -> str:
        self.read_after.add(cell.number)
        return self.after[cell.number]

    def emit_state_tuple(self) -> str:
        return format_tuple([self.now[c.number].name for c in self.module.cells.all_cells])

    def class_tag_of_cell(self, cell: StateCell) -> int:
        """Return the record tag of a cell that holds one record class."""
        assert cell.record is not None
        return self.codec.tags[cell.record]

    def emit_class_filter(self, text: str, cell: StateCell, bag: bool) -> str:
        """Emit the elements of a collection that belong to a cell's record class."""
        tag = self.class_tag_of_cell(cell)
        return f"frozenset([x for x in {text} if x{'[0]' * bag}[0] == {tag}])"

    def cells_of_split_field(self, e: n.Expr) -> FieldSplitByClass | None:
        """Return the cells of a Set or Bag field that is split by class, and otherwise None."""
        if not isinstance(
            e, n.Field | n.NextField
        ) or not self.module.cells.is_split_by_record_class(e.name):
            return None
        named = (
            self.use_cell_variable if isinstance(e, n.Field) else self.use_next_state_cell_variable
        )
        return FieldSplitByClass(self.module.cells.of_field[e.name], named)

    # --------------------------------------------------------------------------- versions
    def writable_variable(
        self, slots: dict[int, VariableVersion] | dict[str, VariableVersion], key: int | str
    ) -> str:
        """Return the variable to which a new value of a local or cell is assigned."""
        table: dict[int | str, VariableVersion] = slots  # type: ignore[assignment]  # each table has one key type
        slot = table.get(key)
        if slot is not None and slot.level == self.level:
            return slot.name
        if slot is None:
            name = self.fresh_name(str(key))
        elif slot.level == UNSET:
            name = slot.name
        else:
            name = self.fresh_name(f"new_{slot.name.removeprefix('new_')}")
        table[key] = VariableVersion(name, self.level)
        return name

    def make_assigned_variables_writable(self, body: Iterable[n.Stmt]) -> None:
        """Before a branch or loop, copy what it assigns into writable variables, so that both
        branches and every iteration assign the same ones."""
        body = tuple(body)
        numbers: dict[int, None] = {}
        for s in walk.statements_in(body):
            if isinstance(s, n.Assign):
                numbers.update(dict.fromkeys(self.assigned_cells(s)))
        for number in numbers:
            self._copy_to_writable(self.now, number)
        for s in walk.statements_in(body):
            if isinstance(s, n.Let):
                self._copy_to_writable(self.locals, s.name)

    def _copy_to_writable(
        self, slots: dict[int, VariableVersion] | dict[str, VariableVersion], key: int | str
    ) -> None:
        table: dict[int | str, VariableVersion] = slots  # type: ignore[assignment]  # each table has one key type
        old = table.get(key)
        new = self.writable_variable(slots, key)
        if old is not None and old.level != UNSET and old.name != new:
            if isinstance(key, int):
                self.read.add(key)
            self.write_line(f"{new} = {old.name}")

    def assigned_cells(self, s: n.Assign) -> list[int]:
        """Return the cells that an assignment can change."""
        cells = self.module.cells.of_field[s.field]
        value = s.value
        if len(cells) == 1 or not isinstance(value, n.WithElement | n.WithoutElement):
            return [c.number for c in cells]
        if not (isinstance(value.collection, n.Field) and value.collection.name == s.field):
            return [c.number for c in cells]
        return [c.number for c in cells if c.record in record_alternatives(value.element.sort)]
