"""The reduced search whose kernel calls compiled handlers, against one with only Python's."""

import math
from dataclasses import replace

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.kernels import local_steps_layout as at
from ballotproof.model_check.nodes import step_table
from ballotproof.model_check.nodes.compiled_calls import CompiledCalls, use_compiled_handlers
from ballotproof.model_check.nodes.direct_calls import DirectCalls
from ballotproof.model_check.nodes.effects import NativeCodeDisagrees
from ballotproof.model_check.nodes.kernel import load_kernel
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.nodes.quotient import Completion
from ballotproof.model_check.nodes.tables import Tables
from ballotproof.spec.lang.errors import InternalError, SpecError
from ballotproof.spec.nodes import paxos

from .differential import generate_model, run_reduced
from .generated_nodes import LAYERED

pytestmark = pytest.mark.critical

MOST_LOCALS = 3_000


def compare_table(model, entries):
    """Fill a table for growing alphabets, and compare random entries with those of tables that have
    no compiled code. Return the number of calls that the kernel has made by itself."""
    with model.universe() as universe:
        graph = tabulate(model, universe, is_translated=True).graph
        use_compiled_handlers(graph, model, universe, model)
        table = step_table.StepTable(load_kernel(), tables := Tables(graph, []))
        for _ in range(5):
            for message in range(len(graph.messages)):
                tables.admit(message)
            completion = Completion(table)
            while table.r.words[at.LOCALS] < MOST_LOCALS and not completion.advance(1000):
                pass
        graph.handlers.compiled = None
        graph.handlers.effects = graph.handlers.call_in_python
        table.compare_with_graph(entries)
    return table.r.words[at.DIRECT_CALLS]


@pytest.mark.parametrize(
    "base", ["nodes.paxos", "nodes.raft", "nodes.abd", "nodes.lease", "nodes.multi_paxos"]
)
def test_the_table_of_a_base(base, sample):
    assert compare_table(find_models(base)[0].model, 300 if sample else 3_000) > 0


def search(model, *, is_compiled):
    """Return the combinations that the reduced search reaches, and the violated properties."""
    with model.universe() as universe:
        system = tabulate(model, universe, is_translated=True)
        if is_compiled:
            use_compiled_handlers(system.graph, model, universe, model)
        seen, found = run_reduced(system, head_start=math.inf)
        if seen == "error":
            return seen
        graph = system.graph
        return len(seen), found.states, [x.name for x in found.findings], graph.enabled


@pytest.mark.parametrize("first", [0, LAYERED])
def test_generated_classes_give_the_same_tables_and_searches(first, tmp_path, sample):
    calls = 0
    for seed in range(first, first + 12):
        if sample and calls and seed >= first + 3:
            break
        model = generate_model(seed, tmp_path)
        try:
            read(model.protocol, model)
        except SpecError:
            continue
        calls += compare_table(model, 300)
        assert search(model, is_compiled=True) == search(model, is_compiled=False), seed
    assert calls > 0


def test_the_comparison_notices_a_lesson_without_its_reads(monkeypatch):
    find = DirectCalls.find_lesson

    def forget(calls, local, message):
        lesson = find(calls, local, message)
        return lesson and lesson._replace(fields=[])

    monkeypatch.setattr(DirectCalls, "find_lesson", forget)
    with pytest.raises(InternalError):
        compare_table(paxos.MODELS[0], 300)


def test_some_calls_of_the_kernel_are_repeated_in_python(monkeypatch):
    repeat = CompiledCalls.repeat_in_python

    def disagree(calls, fields, given):
        monkeypatch.setattr(CompiledCalls, "_agree", lambda *_: False)
        repeat(calls, fields, given)

    monkeypatch.setattr(CompiledCalls, "repeat_in_python", disagree)
    with pytest.raises(NativeCodeDisagrees):
        compare_table(replace(paxos.MODELS[1], expect=None), 0)
