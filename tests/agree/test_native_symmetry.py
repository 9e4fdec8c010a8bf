"""The native engine explores one state of each orbit, and says what the interpreter says of them.

Goal: the representative of an orbit is one and the same whatever state of it is given; then counts,
depths and lengths under symmetry are those of the interpreter, which knows every state of an orbit,
and the sizes of the orbits add up to the number of all states.
Method: both searches by orbits on every quick model and on random specifications; and the law of
representatives itself, for every state met and every permutation. The generated source is run by
CPython here, and by machine code for some models.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.backends.symmetry import Permutation
from ballotproof.model_check.discovery.discover import FoundModel, shipped_models
from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Exploration, Limits, RuntimeErrorFound
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.lower import code_writer
from ballotproof.model_check.native.lower.adaptive_bounds import Bounds, OutOfBounds
from ballotproof.model_check.native.lower.int_flow import find_int_flow_groups
from ballotproof.model_check.native.lower.permutation_orders import (
    adjacent_swaps_through_all_permutations,
    generators_and_tour_of_group,
)
from ballotproof.model_check.native.machine.runtime import Code, InterpretedProgram
from ballotproof.model_check.native.program.builder import generate_program
from ballotproof.model_check.native.search.bound_estimation import (
    as_cell_tuple,
    estimate_bounds,
    successor_states,
)
from ballotproof.model_check.native.search.breadth_first_search import explore_natively
from ballotproof.model_check.passes.inline import inline
from ballotproof.spec.consensus import Value
from ballotproof.spec.lang import Model
from ballotproof.spec.lang.errors import SpecError, Unsupported
from ballotproof.spec.lang.model import Holds
from ballotproof.spec.paxos.single_decree import SingleDecree
from ballotproof.spec.voting import Acceptor, Ballot

from ..model_check import every_construct
from .models import covering
from .random_specs import from_seed
from .settings import quickly
from .test_native import CHECKED, counted, outcome, shortest
from .two_engines import loaded

MODELS = [f for f in shipped_models() if not f.model.slow]
ONE_OF_EACH = list({f.module: f for f in MODELS}.values())
CONSTRUCTS = [FoundModel("every_construct", model) for model in every_construct.MODELS]
BY_IDENTITY = {f.identity: f for f in shipped_models()}

MOST = 60
"""Orbits up to which a shipped model is compared."""

LARGEST_GROUP = 120
"""The interpreter looks at every state of an orbit."""

SEEDS = (*range(12), 1032)  # in 1032 a step leaves the bounds of the model

# identity, orbits
WHOLE = [
    ("voting/3-acceptors-2-ballots", 77),
    ("commit.two_phase/5-resource-managers", 314),
]


def system_of(model: Model) -> Interpreter:
    return Interpreter(read(model.protocol, model), model)


def agree(
    model: Model,
    limits: Limits,
    code: Callable[[str], Code],
    selected: tuple[str, ...] | None = None,
) -> None:
    """**Errors** AssertionError where the engines differ; Unsupported."""
    system = system_of(model)
    symmetry = system.symmetry()
    if symmetry.order == 1 or symmetry.order > LARGEST_GROUP:
        return

    def claims() -> PropertyChecker:
        return PropertyChecker(system, selected, deadlock=model.deadlock and selected is None)

    mine = outcome(lambda: explore_natively(system, claims(), limits, code=code, symmetry=symmetry))
    theirs = outcome(lambda: breadth_first(system, claims(), limits, orbit=symmetry.orbit))
    if isinstance(mine, str) or isinstance(theirs, str):
        ended = theirs if isinstance(mine, str) else mine
        assert mine == theirs or (
            isinstance(ended, Exploration) and (ended.halted or ended.stopped is not None)
        )
    elif mine.stopped is not None and theirs.stopped is not None:
        assert mine.levels == theirs.levels
    elif mine.stopped is None and theirs.stopped is None:
        assert shortest(mine) == shortest(theirs)
        assert mine.halted == theirs.halted
        if not mine.halted:
            assert counted(mine) == counted(theirs)
    else:
        assert mine.halted or theirs.halted


@pytest.mark.critical
@pytest.mark.parametrize("found", ONE_OF_EACH[::3] + CONSTRUCTS, ids=lambda f: f.identity)
def test_orbits_agree_with_the_interpreter(found: FoundModel) -> None:
    agree(found.model, Limits(states=MOST), InterpretedProgram)


@pytest.mark.slow
@pytest.mark.parametrize("found", covering(MODELS), ids=lambda f: f.identity)
def test_more_orbits_agree_with_the_interpreter(found: FoundModel) -> None:
    agree(found.model, Limits(states=2_000), CHECKED)
    lawful(found.model, 300)


@pytest.mark.critical
@pytest.mark.parametrize(("identity", "orbits"), WHOLE)
def test_orbits_add_up(identity: str, orbits: int) -> None:
    """By machine code, to the end: the states of all orbits are all states."""
    model = BY_IDENTITY[identity].model
    system = system_of(model)
    symmetry = system.symmetry()
    found = explore_natively(system, PropertyChecker(system), code=CHECKED, symmetry=symmetry)
    assert isinstance(model.expect, Holds)
    assert (found.states, found.depth, found.complete) == (orbits, model.expect.depth, True)
    assert sum(len({s, *symmetry.orbit(s)}) for s in found.expanded) == model.expect.states


def test_counts_of_tlc_and_of_an_independent_search() -> None:
    """Three ballots: TLC with symmetry sets finds 17,153 (docs/reference/counts)."""
    model = Model(name="", protocol=SingleDecree, sizes={Acceptor: 3, Ballot: 3, Value: 2})
    system = system_of(model)
    found = explore_natively(system, PropertyChecker(system), symmetry=system.symmetry())
    assert (found.states, found.depth) == (17_153, 25)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("ballots", "values", "orbits", "depth"), [(4, 2, 710_709, 33), (4, 3, 748_439, 33)]
)
def test_counts_beyond_the_reach_of_the_interpreter(
    ballots: int, values: int, orbits: int, depth: int
) -> None:
    """Both are confirmed by an independent search by canonical forms, whose orbits add up."""
    sizes = {Acceptor: 3, Ballot: ballots, Value: values}
    model = Model(name="", protocol=SingleDecree, sizes=sizes)
    system = system_of(model)
    found = explore_natively(
        system, PropertyChecker(system, ("agreement",)), symmetry=system.symmetry()
    )
    assert (found.states, found.depth) == (orbits, depth)


def test_random_specifications_agree() -> None:
    """With all claims, of which most soon break, and without, so that all states are seen."""
    refused = []
    for seed in SEEDS:
        with loaded(from_seed(seed).text) as (model,), quickly(seed):
            try:
                for selected in (None, ()):
                    agree(model, Limits(states=60), InterpretedProgram, selected)
            except Unsupported:
                refused.append(seed)
            except (AssertionError, SpecError) as error:
                raise AssertionError(f"seed {seed}: {error}") from error
    assert refused == []


REFUSED = (1077, 1084, 1140, 1142, 1152)
"""The seeds that the native engine refuses under the line limit of the next test."""


@pytest.mark.nightly("1075", "1100", "1125", "1150", "1175")
@pytest.mark.slow
@pytest.mark.parametrize("start", range(1_000, 1_200, 25))
def test_more_random_specifications_agree(start: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(code_writer, "MOST_LINES", 3_000)  # the few that are longer take an hour
    refused = []
    for seed in range(start, start + 25):
        with loaded(from_seed(seed).text) as (model,), quickly(seed):
            try:
                agree(model, Limits(states=1_000), InterpretedProgram, ())
                lawful(model, 300)
            except (RuntimeErrorFound, SpecError):
                pass
            except Unsupported:
                refused.append(seed)
            except AssertionError as error:
                raise AssertionError(f"seed {seed}: {error}") from error
    assert refused == [seed for seed in REFUSED if start <= seed < start + 25]


# ------------------------------------------------------------------- the law of representatives
def lawful(model: Model, states: int) -> None:
    """**Errors** AssertionError if a state and a permutation of it have other representatives."""
    system = system_of(model)
    symmetry = system.symmetry()
    if symmetry.order == 1 or symmetry.order > LARGEST_GROUP:
        return
    bounds = Bounds(find_int_flow_groups(inline(system.spec)))
    estimate_bounds(system, bounds)
    bounds.equalise_related_int_bounds()
    idle = replace(system.spec, actions=(), properties=(), refinements=())  # no step is taken
    source = generate_program(inline(idle), system.codec, bounds, (), {}, symmetry)
    code = InterpretedProgram(source.text)
    memory, scratch = code.allocate(source.words), code.allocate(max(1, source.scratch_words))

    def words_of(state: Any) -> list[int]:
        return source.layout.state_to_words(system.cells.cells_to_fields(as_cell_tuple(state)))

    def representative(words: list[int]) -> list[int]:
        for i, word in enumerate(words):
            memory[i] = word
        code.function("canonical")(memory, 0, scratch)
        return list(memory)

    waiting = list(dict.fromkeys(system.initial()))
    seen = set(waiting)
    for state in waiting:  # grows while it is read
        try:
            alike = [words_of(s) for s in (state, *symmetry.orbit(state))]
        except OutOfBounds:  # the search would begin again with more room
            continue
        mine = representative(alike[0])
        assert mine in alike, state
        assert all(representative(words) == mine for words in alike), state
        if len(waiting) < states:
            new = dict.fromkeys(x for x in successor_states(system, state) if x not in seen)
            seen.update(new)
            waiting += new


@pytest.mark.critical
@pytest.mark.parametrize("found", ONE_OF_EACH + CONSTRUCTS, ids=lambda f: f.identity)
def test_one_representative_for_each_orbit(found: FoundModel) -> None:
    try:
        lawful(found.model, 25)
    except SpecError:
        assert found.module == "every_construct" or found.module.startswith("broken"), found


def test_one_representative_for_each_orbit_of_random_specifications() -> None:
    refused = []
    for seed in SEEDS:
        with loaded(from_seed(seed).text) as (model,), quickly(seed):
            try:
                lawful(model, 25)
            except SpecError:
                pass
            except Unsupported:
                refused.append(seed)
            except AssertionError as error:
                raise AssertionError(f"seed {seed}: {error}") from error
    assert refused == []


# ------------------------------------------------------------------------------- orders of things
@pytest.mark.parametrize("count", [1, 2, 3, 4, 5])
def test_plain_changes_bring_things_into_every_order_once(count: int) -> None:
    things = list(range(count))
    met = {tuple(things)}
    for k in adjacent_swaps_through_all_permutations(count):
        things[k], things[k + 1] = things[k + 1], things[k]
        assert tuple(things) not in met
        met.add(tuple(things))
    assert len(met) == [1, 2, 6, 24, 120][count - 1]


def test_a_tour_meets_every_member_of_a_group() -> None:
    name = next(i for i in BY_IDENTITY if i.startswith("paxos.flexible/grid"))
    system = system_of(BY_IDENTITY[name].model)
    (grid,) = [f for f in system.symmetry().factors if f.members]
    generators, steps = generators_and_tour_of_group(grid.members)
    here: Permutation = grid.members[0]
    met = [here]
    for k in steps:
        here = {s: [generators[k][s][i] for i in to] for s, to in here.items()}
        met.append(here)
    shown = {tuple(tuple(p[s]) for s in grid.members[0]) for p in met}
    assert shown == {tuple(tuple(p[s]) for s in grid.members[0]) for p in grid.members}
    assert len(grid.members) == grid.order == 4
