"""The kernel and the simulator against plain definitions of what they compute."""

from __future__ import annotations

import random
from dataclasses import replace
from itertools import combinations, product
from pathlib import Path

import pytest

from ballotproof.model_check.backends.circuit.circuit import Circuit
from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore.reachable import ReachableStates
from ballotproof.model_check.induction.inference.bit_parallel import (
    evaluator_of_state,
    load_kernels,
)
from ballotproof.model_check.induction.inference.instance_encoding import (
    EncodedInstance,
    InstanceSizes,
)
from ballotproof.model_check.induction.inference.instance_sizes import initial_instance_sizes
from ballotproof.model_check.induction.inference.simulation import (
    BitParallelWalker,
    iterate_set_bit_positions,
)
from ballotproof.model_check.induction.inference.starting_proof import build_starting_proof
from ballotproof.model_check.induction.inference.vocabulary import PredicateVocabulary
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.native.kernels import join_kernel_sources
from ballotproof.model_check.native.machine.runtime import Code, InterpretedProgram


def find_cube(code: Code, rows: list[int], places: list[int], most: int) -> list[int] | None:
    """Ask the kernel for at most ``most`` atoms of 128 that hit every row; the target is zero."""
    atoms, table, cube = code.allocate(1280), code.allocate(2 * len(rows)), code.allocate(96)
    for i, row in enumerate(rows):
        bits = sum(1 << place for k, place in enumerate(places) if row >> k & 1)
        table[2 * i], table[2 * i + 1] = bits & (1 << 64) - 1, bits >> 64
    cube[2], cube[3] = most, 1
    scratch = [code.allocate(400) for _ in range(3)]
    if code.function("find_separating_cube")(
        atoms, 128, table, len(rows), code.allocate(2), cube, *scratch
    ):
        return [places.index(cube[4 + i]) for i in range(cube[0])]
    return None


@pytest.mark.parametrize("is_native", [True, False])
def test_a_hitting_set_is_found_exactly_if_there_is_one(is_native: bool) -> None:
    code = load_kernels() if is_native else InterpretedProgram(join_kernel_sources("hitting_set"))
    chance, answers = random.Random(0), set()
    for _ in range(150):
        places = chance.sample([*range(63), *range(64, 127)], 9)
        rows = [chance.getrandbits(9) & chance.getrandbits(9) for _ in range(chance.randint(1, 12))]
        most = chance.randint(2, 4)
        sets = (sum(1 << k for k in chosen) for chosen in combinations(range(9), most))
        found = find_cube(code, rows, places, most)
        assert (found is not None) == any(all(row & x for row in rows) for x in sets)
        assert found is None or all(any(row >> k & 1 for k in found) for row in rows)
        assert found is None or len(found) <= most
        answers.add(found is None)
    assert answers == {True, False}


def encode(name, sizes):
    (found,) = find_models(str(Path(__file__).parent / "cases" / name))
    start = build_starting_proof(found.model.protocol, [found.model])
    conditions = generate_obligations(start.proof)
    vocabulary = PredicateVocabulary(conditions, exact=True)
    instance = EncodedInstance(conditions, vocabulary, InstanceSizes(sizes), Circuit())
    return instance, Interpreter(conditions.spec, found.model)


def decode(instance, state):
    return tuple(instance.decode_field(f, state) for f in instance.conditions.spec.fields)


def sample(instance, groups, length):
    walker = BitParallelWalker(instance, 0)
    samples = walker.walk_from_initial_states(groups, length, instance.admissible).samples
    positions = iterate_set_bit_positions(samples.present)
    distinct = {tuple(samples.true_inputs_of_state(i)) for i in positions}
    return [dict.fromkeys(x, 1) for x in sorted(distinct)]


def test_the_walks_reach_exactly_the_states_that_the_interpreter_does() -> None:
    instance, system = encode("epochs.py", {"Node": 3, "Epoch": 4})
    states = ReachableStates(system.initial(), system.successors)
    reachable = {system.cells.cells_to_fields(visit.state) for visit in states}
    assert {decode(instance, x) for x in sample(instance, 32, 12)} == reachable


def test_factored_states_have_the_successors_that_the_interpreter_gives():
    """The case has objects in a dict, optional records, and logs and sets inside messages."""
    instance, system = encode("nested_values.py", {"Node": 2, "Value": 2})
    states = sample(instance, 2, 9)
    taken = set()
    for state in random.Random(0).sample(states, 120):
        is_true = evaluator_of_state(instance.circuit, state)
        found = set()
        for step in (x for x in instance.steps if is_true(x.enabled)):
            after = state | {x: int(is_true(new)) for x, new in step.changes.items()}
            found.add(decode(instance, {x: 1 for x in after if after[x]}))
            taken.add(step.action.name)
        successors = system.successors(system.cells.fields_to_cells(decode(instance, state)))
        assert found == {system.cells.cells_to_fields(x[-1]) for x in successors}
    assert taken == {a.name for a in instance.spec.actions}


def test_pairs_in_a_table_take_only_steps_that_the_interpreter_takes():
    """The table has room for a few pairs only, so the instance may lack some steps."""
    (found,) = find_models(str(Path(__file__).parent / "cases" / "stamps.py"))
    conditions = generate_obligations(
        build_starting_proof(found.model.protocol, [found.model]).proof
    )
    vocabulary = PredicateVocabulary(conditions, exact=True)
    sizes = initial_instance_sizes(vocabulary.protocol)[0]
    instance = EncodedInstance(conditions, vocabulary, sizes, Circuit())
    model = replace(found.model, sizes={x: sizes.sizes[x.__name__] for x in found.model.sizes})
    system, taken = Interpreter(conditions.spec, model), set()
    for state in random.Random(0).sample(sample(instance, 2, 24), 120):
        is_true = evaluator_of_state(instance.circuit, state)
        successors = system.successors(system.cells.fields_to_cells(decode(instance, state)))
        real = {system.cells.cells_to_fields(x[-1]) for x in successors}
        for step in (x for x in instance.steps if is_true(x.enabled)):
            after = state | {x: int(is_true(new)) for x, new in step.changes.items()}
            assert decode(instance, {x: 1 for x in after if after[x]}) in real
            taken.add(step.action.name)
    assert taken == {a.name for a in instance.spec.actions}


def test_a_state_is_marked_for_every_new_pair_of_facts():
    code, chance, frames, count = load_kernels(), random.Random(0), 3, 9
    seen, known = code.allocate(count**2), set()
    for _ in range(6):
        facts = [sum(1 << x for x in chance.sample(range(192), 9)) for _ in range(count)]
        columns, marks = code.allocate((count + 1) * frames), code.allocate(frames + count)
        for i, frame in product(range(count), range(frames)):
            columns[(i + 1) * frames + frame] = facts[i] >> 64 * frame & (1 << 64) - 1
        code.function("mark_novel_states")(columns, frames, count, seen, marks)
        marked = int.from_bytes(marks.view(0, 8 * frames), "little")
        together = {(i, j): facts[i] & facts[j] for j in range(count) for i in range(j + 1)}
        new = [x for pair, x in together.items() if x and pair not in known]
        assert all(x & marked for x in new)
        assert marked.bit_count() <= len(new)
        known |= {pair for pair, x in together.items() if x}
    assert len(known) > 2 * count
