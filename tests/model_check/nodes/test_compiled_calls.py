"""Tables that native code fills have the entries that Python gives."""

from dataclasses import replace
from random import Random

import pytest

from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.checking.languages import node_code
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.ir import nodes as n
from ballotproof.model_check.native.step import compiled_node, expressions, writer
from ballotproof.model_check.nodes import compiled_calls
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.local_graph import Label
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.nodes import paxos

from .differential import generate_model
from .generated_nodes import LAYERED

pytestmark = pytest.mark.critical


def compare_entries(model, steps):
    """Walk at random, and compare each entry that is looked up with a new call in Python. Return
    the number of entries from native code, and the number that differ."""
    rng, wrong = Random(0), 0
    with model.universe() as universe:
        graph = tabulate(model, universe, is_translated=True).graph
        node = compiled_node.CompiledNode(compiled_node.compile_steps(model), model, universe)
        calls = compiled_calls.CompiledCalls(graph, node)
        graph.handlers.compiled = calls

        def describe(state, outcomes):
            if any(x.error for x in outcomes):
                return "error"
            return {(*graph.states_after(state, x), x.sends, x.reply) for x in outcomes}

        def depends_on_more(place, state, given):
            """Whether Python gives another answer if the fields that were not read are others."""
            if (answer := calls._ask(place, state, given)) is None:
                return False
            other = rng.choice([x for x in graph.states[-200:] if x[0] == state[0]] or [state])
            slots = calls._list_reads(place, answer)
            mixed = tuple(x if i in slots else other[i] for i, x in enumerate(state))
            found = graph.handlers.call(mixed, given)
            return not (calls._agree(place, mixed, answer, found) or node.is_full)

        for _ in range(steps):
            local = rng.randrange(len(graph.states) * rng.randrange(4) // 4, len(graph.states))
            if graph.error_of(local) or graph.is_in_tick([local]):
                continue
            inbox = [i for i, x in enumerate(graph.messages) if x.to == graph.node_of[local]]
            labels = [Label("receive", x) for x in rng.sample(inbox, min(len(inbox), 4))]
            graph.trace = []
            for label in (*labels, *graph.list_stimuli(local)):
                graph.outcomes(local, label)
            for _, (target, _) in list(graph.steps_of_time(local)):
                graph.pass_barrier(graph.pass_barrier(target))
            for state, given in graph.trace:
                tabulated = describe(state, graph.handlers.effects(state, given))
                wrong += tabulated != describe(state, graph.handlers.call(state, given))
                wrong += depends_on_more(graph.node_of[local], state, given)
    return calls.used, wrong


@pytest.mark.parametrize(
    "base", ["nodes.paxos", "nodes.raft", "nodes.abd", "nodes.lease", "nodes.multi_paxos"]
)
def test_the_entries_of_a_base(base):
    used, wrong = compare_entries(find_models(base)[0].model, 300)
    assert (used > 50, wrong) == (True, 0)


@pytest.mark.parametrize("first", [0, LAYERED])
def test_the_entries_of_generated_classes(first, tmp_path, sample):
    used = 0
    for seed in range(first, first + (3 if sample else 8)):
        model = generate_model(seed, tmp_path)
        try:
            read(model.protocol, model)
        except SpecError:
            continue
        own, wrong = compare_entries(model, 200)
        assert wrong == 0, seed
        used += own
    assert used > 0


def test_the_comparison_notices_a_read_that_is_not_noted(monkeypatch):
    note = writer.FunctionWriter.note_access

    def forget(f, field, *, is_write=False):
        if is_write or field != 1:
            note(f, field, is_write=is_write)

    monkeypatch.setattr(writer.FunctionWriter, "note_access", forget)
    assert compare_entries(paxos.MODELS[0], 200)[1] > 0


@pytest.fixture
def check_reduced(monkeypatch):
    monkeypatch.setattr(node_code, "SMALL_STATES", 1)
    monkeypatch.setattr(compiled_calls, "CALLS_BEFORE_COMPILING", 20)
    return lambda: check(replace(paxos.MODELS[0], expect=None))


def test_after_a_wrong_lowering_python_searches_again(check_reduced, monkeypatch):
    right = check_reduced()
    monkeypatch.setitem(expressions.COMPARISONS, n.Le, "<")
    again = check_reduced()
    assert isinstance(right, Holds)
    assert isinstance(again, Holds)
    notes = ["again in Python" in " ".join(x.evidence.remarks.notes) for x in (right, again)]
    assert notes == [False, True]


def test_python_goes_on_when_the_heap_is_full(monkeypatch):
    monkeypatch.setattr(compiled_node, "FEW_VALUES", 256)
    used, wrong = compare_entries(paxos.MODELS[0], 300)
    assert wrong == 0
    monkeypatch.undo()
    assert 0 < used < compare_entries(paxos.MODELS[0], 300)[0]
