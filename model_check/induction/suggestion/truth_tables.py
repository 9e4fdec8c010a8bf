"""Truth tables of literals over sampled states, from which candidate clauses are mined.

Each scope has one table, with a row for each combination of literal values that occurs for some
binding in some state. A column is an int with one bit per row. A set of literals is a candidate if
one of them is true in every row, that is, if the union of their columns has all bits set.

**Cost** Python evaluates each literal once per binding and state; the rest is bit arithmetic.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import field
from typing import Any

from ....spec.lang.classes import dataclass
from ....spec.lang.execute import Execution, Snapshot
from ....spec.lang.protocol import Protocol
from ...ir import nodes as n
from .candidates import Candidate, compile_subclass
from .vocabulary import (
    QUORUM_WEIGHT,
    Literal,
    QuantifierScope,
    enumerate_literals,
    enumerate_scopes,
)

__all__ = ["TruthTable", "TruthTables"]

MAX_PAIRED_LITERALS = 220
"""Clauses of two literals are built from this many of a scope's simplest literals."""

MAX_TRIPLE_LITERALS = 60
"""Clauses of three literals are built from this many signed literals."""

Row = tuple[bool, ...]


@dataclass
class TruthTable:
    """The literals of one scope, and their distinct rows of values in order of appearance."""

    scope: QuantifierScope
    literals: Sequence[Literal]
    method: str
    rows: dict[Row, None] = field(default_factory=dict)

    def column_bitsets(self, rows: Iterable[Row]) -> list[tuple[int, int]]:
        """Return for each literal the bit sets of the rows where it is true and where it is
        false."""
        rows = list(rows)
        full = (1 << len(rows)) - 1
        made = []
        for i in range(len(self.literals)):
            bits = sum(1 << r for r, row in enumerate(rows) if row[i])
            made.append((bits, full ^ bits))
        return made

    def mine_candidates(self) -> Iterator[Candidate]:
        """Yield the clauses that hold in every row and are not subsumed: those of one or two
        literals, and those of three simple ones."""
        if not self.rows:
            return
        full = (1 << len(self.rows)) - 1
        columns = self.column_bitsets(self.rows)
        order = sorted(
            range(len(self.literals)), key=lambda i: self._literal_complexity(self.literals[i])
        )
        signed = [(i, s, columns[i][not s]) for i in order for s in (True, False)]
        for i, s, bits in signed:
            if bits == full:
                yield self._make_candidate((i, s))
        left = [x for x in signed[: 2 * MAX_PAIRED_LITERALS] if x[2] not in (0, full)]
        pairs: set[tuple[tuple[int, bool], tuple[int, bool]]] = set()
        for (i, s, a), (j, t, b) in itertools.combinations(left, 2):
            if a | b == full and i != j:
                pairs.add(((i, s), (j, t)))
                yield self._make_candidate((i, s), (j, t))
        for x, y, z in itertools.combinations(left[:MAX_TRIPLE_LITERALS], 3):
            if x[2] | y[2] | z[2] == full and len({x[0], y[0], z[0]}) == 3:
                named = [(i, s) for i, s, _ in (x, y, z)]
                if not pairs & set(itertools.combinations(named, 2)):
                    yield self._make_candidate(*named)

    def _literal_complexity(self, literal: Literal) -> tuple[bool, int]:
        return literal.weight == QUORUM_WEIGHT, len(literal.text)

    def _make_candidate(self, *chosen: tuple[int, bool]) -> Candidate:
        said = [(self.literals[i], s) for i, s in chosen]
        said.sort(key=lambda x: (x[0].weight, x[1]))
        return Candidate(self.scope, tuple(said))


class TruthTables:
    """The truth tables of all scopes of a protocol."""

    def __init__(self, base: type[Protocol], spec: n.Spec) -> None:
        self.tables: list[TruthTable] = []
        body: list[str] = []
        helpers: dict[str, list[str]] = {}
        for number, scope in enumerate(enumerate_scopes(spec)):
            literals = sorted(
                enumerate_literals(spec, scope), key=lambda x: (x.weight, len(x.text))
            )
            if not literals:
                continue
            table = TruthTable(scope, literals, f"table_{number}")
            self.tables.append(table)
            helpers |= {h.name: h.source_lines() for x in literals for h in x.helpers}
            row = ", ".join(f"bool({x.text})" for x in literals)
            loops = scope.generators or "for _ in [0]"
            body += [
                f"    def {table.method}(self) -> list:",
                f"        return [({row},) {loops}]",
            ]
        lines = [line for h in helpers.values() for line in h]
        self.cls = compile_subclass(base, [*lines, *body])
        self._functions: Mapping[str, Callable[[Any], list[Row]]] = vars(self.cls)

    def evaluate_rows(self, execution: Execution, state: Snapshot) -> list[list[Row]]:
        """Evaluate the literals in a state, giving each table one row per binding."""
        with execution.universe:
            thawed = execution.thaw(state)
            object.__setattr__(thawed, "__class__", self.cls)  # the same fields, more methods
            return [self._functions[t.method](thawed) for t in self.tables]

    def add_reachable_state(self, execution: Execution, state: Snapshot) -> None:
        """Add the rows of a reachable state."""
        for table, rows in zip(self.tables, self.evaluate_rows(execution, state), strict=True):
            table.rows.update(dict.fromkeys(rows))
