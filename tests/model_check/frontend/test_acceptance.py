"""The front end gives each input the refusal or the IR that `tests/golden/front_end.txt` records.

A test has no parameters, since a level would then run only some of them. `make test` runs the
critical tests, and CI the others. An edit of `Cluster` changes the digests of all node code.
"""

import os

import pytest

from ...agree import aliasing_programs, handlers, operand_programs, paper_idioms, random_aliasing
from ...agree.paper_programs import write_node
from . import edge_cases, faulty_nodes, second_names, steps
from .acceptance import read_table, read_text, write_table
from .idioms import IDIOMS
from .normal_form import conditions


def compare_section(name, texts):
    table, found = read_table(), {key: read_text(x) for key, x in texts.items()}
    if os.environ.get("UPDATE_GOLDEN"):
        write_table(table | {name: found})
        return
    recorded = table.get(name, {})
    changes = [
        f"{key}\n  recorded: {recorded.get(key)}\n  found:    {found.get(key)}"
        for key in recorded | found
        if recorded.get(key) != found.get(key)
    ]
    advice = "if that is meant, run `UPDATE_GOLDEN=1 pytest -m '' tests/model_check/frontend`"
    assert not changes, "\n".join([f"{len(changes)} rows of {name!r} differ; {advice}", *changes])


@pytest.mark.critical
def test_the_edge_cases():
    compare_section("edge cases", {x: edge_cases.write_case(x) for x in edge_cases.CASES})


@pytest.mark.critical
def test_the_idioms():
    texts = {name: x.text for name, x in IDIOMS.items()}
    compare_section("idioms", {k: x for k, x in texts.items() if "helper_module" not in x})
    bodies = paper_idioms.ACCEPTED | paper_idioms.REFUSED
    bodies |= {name: x for name, (_, x) in paper_idioms.FAILING.items()}
    compare_section("idioms of nodes", {k: paper_idioms.write(x) for k, x in bodies.items()})


@pytest.mark.critical
def test_the_near_misses_of_actions():
    compare_section("steps", {x: steps.write_step(x) for x in steps.NEAR_MISSES})
    compare_section("second names", second_names.NEAR_MISSES)
    compare_section("faulty nodes", faulty_nodes.NEAR_MISSES)


@pytest.mark.slow
def test_the_handlers_from_papers():
    compare_section("handlers", {name: write_node(x) for name, _, x in handlers.WRITTEN})


@pytest.mark.critical
def test_the_limits_of_the_rewrites():
    sections = {
        "conditions of rewrites": [x for cases in conditions.CASES.values() for _, x in cases],
        "near misses": handlers.NEAR_MISSES.values(),
        "loops in the order of a dict": handlers.LOOPS.values(),
    }
    for name, programs in sections.items():
        compare_section(name, {x.replace("\t", "\\t"): write_node(x) for x in programs})


def test_the_programs_with_two_names_for_a_value():
    numbers = range(aliasing_programs.SAMPLE)
    for family in aliasing_programs.FAMILIES:
        texts = {f"program {x}": aliasing_programs.write_program(family, x) for x in numbers}
        compare_section(f"aliasing, {family}", texts)
    texts = {f"seed {x}": random_aliasing.Writer(x).program() for x in numbers}
    compare_section("aliasing, random", texts)


def test_the_operators_with_their_operands():
    for family in operand_programs.FAMILIES:
        compare_section(f"operands, {family}", dict(operand_programs.write_sample(family)))
