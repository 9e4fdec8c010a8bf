"""The kernel's completed tables and their quotient, against the definitions in plain Python."""

import itertools

import pytest

from ballotproof import TotalOrder
from ballotproof.model_check.native.kernels import local_steps_layout as at
from ballotproof.model_check.nodes import step_table
from ballotproof.model_check.nodes.kernel import load_kernel
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.quotient import Completion, Quotient
from ballotproof.model_check.nodes.tables import Tables
from ballotproof.spec.lang.errors import InternalError

from .differential import generate_model
from .generated_nodes import LAYERED

pytestmark = pytest.mark.critical


def complete(model, universe):
    """Complete the tables for three growing alphabets. Return None if they are large."""
    sort, size = max(model.sizes.items(), key=lambda x: x[1])
    ids = [sort.element(i) for i in range(size)]
    orders = [ids] if issubclass(sort, TotalOrder) else itertools.permutations(ids)
    turns = [dict(zip(ids, x, strict=True)) for x in orders]
    system = tabulate(model, universe, is_translated=True, permutations=turns)
    tables = Tables(system.graph, [system.predicates["safe"]])
    table = step_table.StepTable(load_kernel(), tables)
    for _ in range(3):
        for message in range(len(system.graph.messages)):
            tables.admit(message)
        completion = Completion(table)
        while not completion.advance(1000):
            if table.r.words[at.LOCALS] > 600:
                return None
    return completion


def list_entries(tables, local):
    graph = tables.graph
    if tables.describe(local).zone & 1:
        return []
    received = (graph.receive(local, x) for x in tables.inboxes[graph.node_of[local]][1:])
    return [[(local, 0), *x] for x in ([e for _, e in graph.spontaneous(local)], *received)]


def name_by_first(keys):
    first = {}
    return {x: first.setdefault(key, x) for x, key in keys}


def require_quotient(completion):
    table, quotient = completion.table, Quotient(completion, lambda: None)
    tables, ours = (
        table.tables,
        [table.read(i, at.IN_ORDER) for i in range(table.r.words[at.REACHED])],
    )
    rows = {x: list_entries(tables, x) for x in map(table.real, ours)}
    old, classes = (
        {},
        name_by_first((x, (*map(tables.describe, table.graph.images(x)),)) for x in rows),
    )
    effects = {}
    while old != classes:
        effects = {
            x: [frozenset((classes[y], b) for y, b in e) for e in row] for x, row in rows.items()
        }
        old, classes = classes, name_by_first((x, (classes[x], *effects[x])) for x in rows)
    assert classes == {table.real(x): table.real(quotient.classes.halves[x]) for x in ours}
    for local in {quotient.classes.halves[x] for x in ours if rows[table.real(x)]}:
        futures = [table.real(local)]
        for x in futures:
            futures += {y for entry in effects[x] for y, _ in entry if rows[y]}.difference(futures)
        columns = zip(*([frozenset({(x, 0)}), *effects[x][1:]] for x in futures), strict=True)
        place, width = (table.read(local, x) for x in (at.PLACE, at.COLUMNS))
        grouping = quotient.groups.halves[place : place + width].tolist()
        assert grouping == [*name_by_first(enumerate(columns)).values()]
    return quotient.size < len(ours)


def test_the_quotient_is_the_coarsest_bisimulation(tmp_path, sample):
    merged, count = 0, 10 if sample else 40
    for seed in (*range(count), *range(LAYERED, LAYERED + count // 2)):
        model = generate_model(seed, tmp_path)
        with model.universe() as universe:
            if completion := complete(model, universe):
                merged += require_quotient(completion)
    assert merged >= count // 3


def test_a_forgotten_read_is_noticed(tmp_path, monkeypatch):
    find_steps = step_table.find_steps
    monkeypatch.setattr(step_table, "find_steps", lambda *x: (find_steps(*x)[0], []))
    model = generate_model(0, tmp_path)
    with model.universe() as universe, pytest.raises(InternalError, match="differs"):
        complete(model, universe).table.compare_with_graph(100)
