"""Draw the nodes before and after the step that breaks a fact, with a row for each field.

The step is the last of a sampled run, or else a candidate model of the solver.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any

from ...answers.value_formatting import record_fields, render
from ...backends.fol import terms as t
from ...backends.fol.execute import SymbolicActionResult
from ...backends.fol.values import (
    MapValue,
    OptionValue,
    RecordValue,
    SeqValue,
    SetValue,
    TupleValue,
    UnionValue,
    Value,
    guarded_record_alternatives,
    set_contains,
)
from ...ir.sorts import INT, MapSort, RecordSort, SetSort, Sort, TupleSort
from ..candidate_model import find_model_of_query
from ..obligations.proof_obligations import ProofObligation
from ..solving.queries import Query, QueryEncoder
from .runs import Run

__all__ = ["draw_candidate_step", "draw_last_step", "find_servers"]

MOST_ENTRIES = 3
"""This many entries of a sequence are shown. The solver is asked for short ones first."""
NUMBERS = range(-1, 7)
"""The values that are looked for in a dict. The solver is asked for small ones first."""
MOST_ROWS, MOST_CHARACTERS = 8, 28
"""With these limits, a table fits a screen together with the rest of its report."""

Column = Mapping[str, str]
Show = Callable[[Sequence[str]], str]
"""Formats a symbolic value, given the values of all watched terms."""


def _draw(
    node: str, before: Column, after: Column, others: Mapping[str, Column], fields: Collection[str]
) -> Iterator[str]:
    """The rows are the ``fields`` and those that change. A blank means that one has not changed."""
    changed = {x for x in before if before[x] != after[x]}
    known = [x for x in before if before[x] != "..."]
    ranked = sorted(known, key=lambda x: (x not in fields, x not in changed))
    shown = [x for x in before if x in ranked[:MOST_ROWS] and (x in fields or x in changed)]
    if not shown:
        return
    rows = [["", f"{node} before", f"{node} after", *others]]
    for x in shown:
        cells = before[x], after[x] * (x in changed), *(y.get(x, "") for y in others.values())
        rows.append([x, *map(_shorten, cells)])
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        yield "  ".join(x.ljust(n) for x, n in zip(row, widths, strict=True)).rstrip()


def _shorten(cell: str) -> str:
    return cell if len(cell) <= MOST_CHARACTERS else f"{cell[: MOST_CHARACTERS - 3]}..."


def draw_last_step(run: Run, fields: Collection[str]) -> list[str]:
    """Draw the node that takes the last step of a run, beside two others of its class."""

    def show(value: Any) -> str:
        if isinstance(value, tuple | list) and not hasattr(value, "_fields"):
            return f"[{', '.join(render(x).removeprefix(type(x).__name__) for x in value)}]"
        if isinstance(value, dict):
            return f"{{{', '.join(f'{show(k)}: {show(x)}' for k, x in value.items())}}}"
        return render(value)

    def column(state: Any) -> Column:
        return {name: show(x) for name, x in record_fields(state) if name != "me"}

    *earlier, last = run.steps
    nodes = {**run.initial, **{x.node: x.state for x in earlier}}
    peers = [x for x in nodes if type(x) is type(last.node) and x != last.node]
    with run.universe:
        peers.sort(key=lambda x: x != last.sender)
        others = {render(x): column(nodes[x]) for x in peers[:2]}
        before, after = column(nodes[last.node]), column(last.state)
        return [*_draw(render(last.node), before, after, others, fields)]


class _Watch:
    """Collects the terms whose values a table needs. Of a collection of servers, it looks only at
    the ``servers`` that take part in the step."""

    def __init__(self, servers: Mapping[str, t.Term], sort: Sort) -> None:
        self.terms: list[t.Term] = []
        self._servers, self._sort = servers, sort

    def _scalar(self, term: t.Term) -> Show:
        self.terms.append(term)
        index = len(self.terms) - 1
        return lambda values: values[index]

    def watch(self, value: Value | None, sort: Sort | None = None) -> Show:
        match value:
            case t.Term():
                return self._scalar(value)
            case OptionValue(some, inner):
                is_there, shown = self._scalar(some), self.watch(inner)
                return lambda x: shown(x) if is_there(x) == "True" else "None"
            case RecordValue(_, parts) | TupleValue(parts):
                each = [self.watch(x) for x in parts]
                return lambda x: f"({', '.join(y(x) for y in each)})"
            case SeqValue():
                return self._sequence(value)
            case SetValue() if isinstance(sort, SetSort):
                return self._collection(value, sort.of)
            case _:
                return lambda _: "..."

    def _sequence(self, value: SeqValue) -> Show:
        length = self._scalar(value.length)
        entries = [self.watch(value.at(t.int_literal(i))) for i in range(MOST_ENTRIES)]

        def show(values: Sequence[str]) -> str:
            count = max(0, int(length(values)))
            shown = [x(values) for x in entries[:count]] + ["..."] * (count > MOST_ENTRIES)
            return f"[{', '.join(shown)}]"

        return show

    def _collection(self, value: SetValue, element: Sort) -> Show:
        members: list[tuple[Show, Show, str]] = []
        for server in self._servers.values():
            if element == self._sort:
                elements: dict[str, Value] = {"": server}
            elif element == TupleSort((self._sort, INT)):
                elements = {f": {x}": TupleValue((server, t.int_literal(x))) for x in NUMBERS}
            else:
                return lambda _: "..."
            name = self._scalar(server)
            members += [
                (self._scalar(set_contains(value, y)), name, x) for x, y in elements.items()
            ]

        def show(values: Sequence[str]) -> str:
            shown = (
                name(values) + rest for is_in, name, rest in members if is_in(values) == "True"
            )
            return f"{{{', '.join([*dict.fromkeys(shown), '...'])}}}"

        return show

    def column(self, node: Value) -> dict[str, Show]:
        (_, record), *_ = guarded_record_alternatives(node)
        parts = zip(record.sort.fields, record.parts, strict=True)
        return {name: self.watch(x, sort) for (name, sort), x in parts if name != "me"}


def find_servers(case: SymbolicActionResult) -> dict[str, t.Term]:
    """Return the node that takes a step, and the sender of its message if that has its role."""
    given = {x: case.parameters[x] for x in ("node", "sender") if x in case.parameters}
    bare = {k: x.parts[0] if isinstance(x, RecordValue) else x for k, x in given.items()}
    found = {k: x for k, x in bare.items() if isinstance(x, t.Term)}
    return {k: x for k, x in found.items() if "node" in found and x.sort == found["node"].sort}


def draw_candidate_step(
    encoder: QueryEncoder, obligation: ProofObligation, query: Query, fields: Collection[str]
) -> list[str]:
    """Describe the step of a query's candidate model by its input and a table. Return nothing if
    the solver finds no model."""
    action = obligation.action
    if action is None or obligation.goal is None:
        found = find_model_of_query(encoder, obligation, query)
        return [", ".join(found.values)] if found else []
    case = encoder.action_cases(action)[query.case]
    if not (given := find_servers(case)):
        return []
    table, sort = next(
        (x.name, x.sort.key)
        for x in encoder.conditions.spec.fields
        if isinstance(x.sort, MapSort) and isinstance(x.sort.value, RecordSort)
        if encoder.signature.sort_name(x.sort.key) == given["node"].sort
    )
    nodes, later, watch = encoder.before[table], case.fields[table], _Watch(given, sort)
    assert isinstance(nodes, MapValue)
    assert isinstance(later, MapValue)
    before = {name: watch.column(nodes.at(x)) for name, x in given.items()}
    after, inputs = watch.column(later.at(given["node"])), list[tuple[str, Show]]()
    for name, value in case.parameters.items():
        if name == "sender":
            inputs += [(name, watch.watch(given[name]) if name in given else lambda _: "sender")]
        elif name != "node":
            is_record = isinstance(value, RecordValue | UnionValue)
            inputs += [(name, _watch_input(watch, value) if is_record else watch.watch(value))]
    found = find_model_of_query(encoder, obligation, query, watch.terms)
    if found is None:
        return []
    values = found.watched

    def fill(column: Mapping[str, Show]) -> Column:
        return {name: show(values) for name, show in column.items()}

    said = {name: show(values) for name, show in inputs}
    is_other = "sender" in given and said["sender"] != "node"
    others = {"sender": fill(before["sender"])} if is_other else {}
    read = {x for x in after if any(y.startswith(f"{table}.{x}[node") for y in found.values)}
    step = ", ".join(["node", *(x if x == y else f"{x}={y}" for x, y in said.items())])
    rows = _draw("node", fill(before["node"]), fill(after), others, {*fields, *read})
    return [f"{action.name}({step})", *rows]


def _watch_input(watch: _Watch, value: Value) -> Show:
    cases = [
        (watch.watch(is_it), x.sort, [watch.watch(y) for y in x.parts])
        for is_it, x in guarded_record_alternatives(value)
    ]

    def show(values: Sequence[str]) -> str:
        _, sort, parts = max(cases, key=lambda x: x[0](values) == "True")
        named = (f"{name}={x(values)}" for (name, _), x in zip(sort.fields, parts, strict=True))
        return f"{sort.name}({', '.join(named)})"

    return show
