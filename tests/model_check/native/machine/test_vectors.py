"""States that are taken abreast get the successors and representatives of those taken alone."""

import re
from contextlib import nullcontext, suppress
from functools import partial

import pytest

from ballotproof.model_check.backends.interpret import Interpreter
from ballotproof.model_check.explore.claims import Claims
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.frontend.read import read
from ballotproof.model_check.native.lower import write
from ballotproof.model_check.native.lower.bounds import Bounds
from ballotproof.model_check.native.machine import machine, objects, vectors
from ballotproof.model_check.native.machine.abreast import abreast, has_vectors
from ballotproof.model_check.native.machine.machine import Compiled, Interpreted
from ballotproof.model_check.native.program.programs import made_program
from ballotproof.model_check.native.search.room import observe_state, targets_of
from ballotproof.spec.lang import BagNetwork, Model
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.raft.election import Election, Server, Term

from ....agree.random_specs import from_seed
from ....agree.settings import quickly
from ....agree.test_constructs import text_of
from ....agree.test_native import MODELS, agree, cases
from ....agree.two_engines import loaded
from ..program.test_kernel import PAXOS, TWO_PHASE

pytestmark = pytest.mark.skipif(not has_vectors(), reason="needs a processor with AVX-512")

CALLED = ("listed", "presort", "represented", "canonical")
ELECTION = Model(
    name="3 servers",
    protocol=Election,
    sizes={Server: 3, Term: 2},
    network=BagNetwork(capacity=3, loses=True),
)


def check_representative(code, source, tmp, t, y):
    if isinstance(code, Compiled):
        for k in range(source.words):
            tmp[source.saved + k] = tmp[t + k]
        code.function("represented")(t, y, tmp)
        code.function("canonical")(tmp, source.saved, tmp)
        assert all(tmp[t + k] == tmp[source.saved + k] for k in range(source.words))


def steps(code, source, groups):
    """For each group and action: the failure, or the counts and each state's successors."""
    at = {x: int(n) for x, n in re.findall(r"^(\w+) = (\d+)$", source.text, re.MULTILINE)}
    tmp, counts = code.memory(source.scratch), code.memory(2 * source.actions)
    for group in groups:
        for j, words in enumerate(group):
            tmp[at["THOROUGH"] + j] = j % 3 == 1
            for k, word in enumerate(words):
                tmp[at["OLDS"] + j * source.words + k] = word
                tmp[at["OLD_COLUMNS"] + k * at["GROUP"] + j] = word
        for a in range(source.actions):
            tmp[at["ENABLED"]] = 0
            moves = code.function("listed")(a, len(group), counts, tmp)
            if not 0 <= moves <= at["CROWD"]:
                yield moves if len(group) == 1 else "to be tried again at half the size"
                continue
            found = [[] for _ in group]
            code.function("presort")(moves, tmp)
            for y in range(moves):
                j, t = divmod(tmp[at["MOVES"] + y], 1 << 32)
                found[j].append([tmp[t + k] for k in range(source.words)])
                check_representative(code, source, tmp, t, y)
            yield found, counts[a], counts[source.actions + a], tmp[at["ENABLED"]]


def compare(model):
    """On the first states, of which some have no room for their successors; the assembly."""
    system, bounds, states = Interpreter(read(model.protocol, model), model), Bounds(), []
    with suppress(SpecError):
        states += system.initial()[:20]
        for state in states:
            if len(states) < 150:
                states += [x for x in targets_of(system, state) if x not in states][:30]
    for state in states:
        observe_state(system, bounds, state, set())
    source = made_program(system, Claims(system, system.step_invariants), bounds, system.symmetry())
    words = [source.layout.pack(system.cells.whole(x)) for x in states]
    groups = [words[-64:], words[:61], words[-9:], [], *([x] for x in words[::9])]
    fast = Compiled(source.text, cache=False, exported=CALLED, quick=False)
    plain = Interpreted(source.text)
    assert list(steps(fast, source, groups)) == list(steps(plain, source, groups))
    return "".join(abreast(source.text)[1].values())


@pytest.fixture
def unoptimised(monkeypatch):
    make = objects.object_code
    monkeypatch.setattr(objects, "object_code", lambda text, _: make(text, objects.Tier.QUICK))
    monkeypatch.setattr(vectors, "QUEUE", 12)
    monkeypatch.setattr(vectors, "QUEUED", 0)


def test_messages_in_a_list_are_queued(unoptimised):
    assert "ptr noalias %queue" in compare(ELECTION)


def test_messages_as_bits(unoptimised):
    assert compare(PAXOS).count("define ") == 5  # four actions, and the sorting


def test_an_action_so_deep_that_its_blocks_are_flattened(unoptimised, monkeypatch):
    monkeypatch.setattr(write, "FLAT", 1)
    monkeypatch.setattr(vectors, "PASSED_OVER", 0)
    with loaded(text_of("require(self.n > 0); self.n -= 1")) as (model,):
        compare(model)


def test_vectors_take_over_within_a_search(unoptimised, monkeypatch):
    monkeypatch.setattr(machine, "PATIENCE_S", 0)
    made = []
    agree(TWO_PHASE, Limits(), lambda x: made.append(Compiled(x, cache=False)) or made[-1])
    assert made[-1].tier is objects.Tier.BEST


@pytest.mark.parametrize(
    "seed", [pytest.param(x, marks=[pytest.mark.slow] * (x not in (0, 3))) for x in range(600)]
)
def test_random_specifications(seed, unoptimised, monkeypatch):
    monkeypatch.setattr(vectors, "PASSED_OVER", (0, 200, 10**6)[seed % 3])
    if seed % 2:
        monkeypatch.setattr("ballotproof.model_check.native.lower.layout.LARGEST_SET_BITS", 2)
    with loaded(from_seed(seed).text) as (model,), quickly(seed) if seed >= 300 else nullcontext():
        compare(model)


@pytest.mark.slow
@pytest.mark.parametrize("found", cases(MODELS), ids=lambda f: f.identity)
def test_whole_searches(found):
    agree(found.model, Limits(states=3_000), partial(Compiled, cache=False, quick=False))
