"""The native engine gives the answers of the interpreter: states, steps, depth, verdict, length.

Goal: machine code is trusted because nothing distinguishes it from the interpreter but speed.
Method: the same searches by both, on every shipped model and on random specifications. The source
that the native engine generates is also run by CPython, which needs no compiler: most models are
compared in this way, some by machine code, some as it ships; most of them with every index and
every packed value checked, so that checked and unchecked programs agree too.

What an engine meets first within one level of the search is its own business. So where a claim
breaks, the length of the counterexample is compared, and the counts only where the search is
complete.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.discovery.discover import FoundModel, shipped_models
from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Exploration, Limits, RuntimeErrorFound
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.machine.runtime import Code, CompiledProgram, InterpretedProgram
from ballotproof.model_check.native.search.breadth_first_search import explore_natively
from ballotproof.model_check.support.resources import NO_RESOURCES, Resources
from ballotproof.spec.commit.transaction_commit import ResourceManager
from ballotproof.spec.commit.two_phase import TwoPhase
from ballotproof.spec.consensus import Value
from ballotproof.spec.lang import Model
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.paxos.single_decree import SingleDecree
from ballotproof.spec.voting import Acceptor, Ballot

from ..model_check import every_construct
from .models import cases, covering
from .random_specs import from_seed
from .settings import quickly
from .test_regressions import AGREE, module
from .two_engines import loaded

MODELS = [f for f in shipped_models() if not f.model.slow]
CONSTRUCTS = [FoundModel("every_construct", model) for model in every_construct.MODELS]

MOST = 500
"""States up to which a shipped model is compared."""

BY_MACHINE = (
    "commit.two_phase/5-resource-managers",
    "paxos.single_decree/3-acceptors-2-ballots",
    "paxos.crash/2-acceptors-2-ballots-1-restart",
    "raft.election/3-servers-1-term-1-restart",
    "raft.election/3-servers-1-term-queues",
    "raft.ongaro/r2a-2-servers-term-2-log-1",
)
"""Models that are compared as a whole, by machine code: the kinds of networks, and of states."""

SEEDS = range(40)

Outcome = Exploration | str
CHECKED: Callable[[str], Code] = partial(CompiledProgram, checked=True, cache=False)

_BY_INTERPRETER = {id(f.model): {} for f in MODELS + CONSTRUCTS}
"""What the interpreter has found in the models with which many tests compare."""


def outcome(search: Callable[[], Exploration]) -> Outcome:
    """What a search finds; the code of the mistake that it meets, if any."""
    try:
        return search()
    except RuntimeErrorFound as found:
        return found.error.code


def both(
    model: Model,
    limits: Limits,
    code: Callable[[str], Code],
    selected: tuple[str, ...] | None,
    resources: Resources,
    checked: bool,
    system: Interpreter | None = None,
) -> tuple[Outcome, Outcome]:
    """The outcomes of the native search and of the interpreter's."""
    system = system or Interpreter(read(model.protocol, model), model)
    deadlock = model.deadlock and selected is None

    def claims() -> PropertyChecker:
        return PropertyChecker(system, selected, deadlock=deadlock)

    def mine() -> Exploration:
        return explore_natively(
            system, claims(), limits, code=code, resources=resources, checked=checked
        )

    known = _BY_INTERPRETER.get(id(model), {})
    if (limits, selected) not in known:
        known[limits, selected] = outcome(lambda: breadth_first(system, claims(), limits))
    return outcome(mine), known[limits, selected]


def shortest(found: Exploration) -> int | None:
    paths = [f.path for f in found.findings if f.path is not None]
    return min(len(p.steps) for p in paths) if paths else None


def counted(found: Exploration) -> dict[str, Any]:
    """All that does not depend on the order within a level."""
    return {
        "initial": found.initial,
        "states": found.states,
        "transitions": found.transitions,
        "depth": found.depth,
        "levels": found.levels,
        "outside": found.outside,
        "actions": {a: (c.transitions, c.enabled_in) for a, c in found.actions.items()},
        "unreached": set(found.unreached),
        "vacuous": set(found.vacuous),
        "findings": {(f.kind, f.name) for f in found.findings},
    }


def first_mistakes(system: Interpreter, selected: tuple[str, ...] | None) -> set[str]:
    """The codes of the mistakes in the first level of a search that has any."""
    claims = PropertyChecker(system, selected)
    codes: set[str] = set()

    def tried(ask: Callable[..., Any], *states: Any) -> Any:
        try:
            return ask(*states)
        except SpecError as error:
            codes.add(error.code)
            return ()

    level = set(filter(system.is_within_constraints, system.initial()))
    seen = set(level)
    while level and not codes:
        steps = {(s, t.target) for s in level for t in tried(system.successors, s)}
        for source, target in steps:
            tried(claims.check_step, source, target)
            tried(claims.check_state, target)
        level = {t for _, t in steps if tried(system.is_within_constraints, t)} - seen
        seen |= level
    return codes


def agree(
    model: Model,
    limits: Limits,
    code: Callable[[str], Code],
    selected: tuple[str, ...] | None = None,
    resources: Resources = NO_RESOURCES,
    *,
    checked: bool = False,
    system: Interpreter | None = None,
) -> None:
    """**Errors** AssertionError where the engines differ; Unsupported."""
    mine, theirs = both(model, limits, code, selected, resources, checked, system)
    if isinstance(mine, str) or isinstance(theirs, str):
        # Within a level one may break a claim, meet the limit, or make another mistake first.
        ended = theirs if isinstance(mine, str) else mine
        if isinstance(ended, Exploration):
            assert ended.halted or ended.stopped is not None
        elif mine != theirs:
            assert {mine, theirs} <= first_mistakes(
                system or Interpreter(read(model.protocol, model), model), selected
            )
        return
    if mine.stopped is not None and theirs.stopped is not None:
        assert mine.levels == theirs.levels
    elif mine.stopped is None and theirs.stopped is None:
        assert shortest(mine) == shortest(theirs)
        assert mine.halted == theirs.halted
        if not mine.halted:
            assert counted(mine) == counted(theirs)
    else:
        assert mine.halted or theirs.halted


@pytest.mark.critical
@pytest.mark.parametrize("found", cases(covering(MODELS)) + CONSTRUCTS, ids=lambda f: f.identity)
def test_generated_source_agrees_with_the_interpreter(found: FoundModel) -> None:
    agree(found.model, Limits(states=MOST), InterpretedProgram, checked=True)


@pytest.mark.critical
@pytest.mark.parametrize("identity", BY_MACHINE)
def test_machine_code_agrees_with_the_interpreter(identity: str) -> None:
    (found,) = [f for f in shipped_models() if f.identity == identity]
    agree(found.model, Limits(), CHECKED, checked=True)


def test_of_two_mistakes_in_one_level_either_may_be_told() -> None:
    text = """
        class Drawn(Protocol):
            n: int
            def init(self, high: bool) -> None:
                self.n = 1 if high else 0
            @action
            def act(self) -> None:
                self.n = 2 // self.n
        MODEL = Model(name="x", protocol=Drawn, sizes={}, integers=(0, 1))
    """
    with loaded(module(text)) as (model,):
        system = Interpreter(read(model.protocol, model), model)
        assert first_mistakes(system, ()) == {"BP511", "BP515"}
        agree(model, Limits(), InterpretedProgram, system=system)


def test_random_specifications_agree(sample: bool) -> None:
    """With all claims, of which most soon break, and without, so that all states are seen."""
    for seed in SEEDS[:8] if sample else SEEDS:
        with loaded(from_seed(seed).text) as (model,), quickly(seed):
            system = Interpreter(read(model.protocol, model), model)
            try:
                agree(
                    model, Limits(states=200), InterpretedProgram, None, checked=True, system=system
                )
                agree(model, Limits(states=200), InterpretedProgram, (), system=system)
            except (AssertionError, SpecError) as error:
                raise AssertionError(f"seed {seed}: {error}") from error


@pytest.mark.critical
@pytest.mark.parametrize("name", AGREE)
def test_specifications_on_which_engines_once_disagreed(name: str) -> None:
    with loaded(module(AGREE[name])) as (model,):
        for selected in (None, ()):
            agree(model, Limits(states=200), InterpretedProgram, selected)


@pytest.mark.slow
@pytest.mark.nightly
def test_random_specifications_agree_by_machine_code() -> None:
    """With all settings as they ship."""
    for seed in range(1_000, 1_150):
        with loaded(from_seed(seed).text) as (model,):
            for selected in (None, ()):
                agree(model, Limits(states=300), CHECKED, selected, checked=True)


def explored(model: Model) -> Exploration:
    system = Interpreter(read(model.protocol, model), model)
    return explore_natively(system, PropertyChecker(system))


def paxos(ballots: int) -> Model:
    sizes = {Acceptor: 3, Ballot: ballots, Value: 2}
    return Model(name="paxos", protocol=SingleDecree, sizes=sizes)


@pytest.mark.critical
def test_counts_of_tlc() -> None:
    found = explored(paxos(3))
    assert (found.states, found.depth, found.levels[:8]) == (
        185_369,
        25,
        [1, 3, 12, 28, 75, 192, 447, 960],
    )
    found = explored(Model(name="7", protocol=TwoPhase, sizes={ResourceManager: 7}))
    assert (found.states, found.depth, found.transitions) == (296_448, 23, 2_744_705)


@pytest.mark.slow
@pytest.mark.nightly
def test_counts_beyond_the_reach_of_the_interpreter() -> None:
    """8,220,065 is confirmed by the orbits of a search with symmetry (docs/theory)."""
    found = explored(paxos(4))
    assert (found.states, found.depth) == (8_220_065, 33)
    found = explored(Model(name="8", protocol=TwoPhase, sizes={ResourceManager: 8}))
    assert (found.states, found.depth) == (1_745_408, 26)
