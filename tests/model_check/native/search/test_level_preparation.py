"""No search can tell that levels leave the table, are sorted, or are expanded in groups."""

import random
from array import array

import pytest

from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits
from ballotproof.model_check.native.kernels import join_kernel_sources
from ballotproof.model_check.native.lower.packing import Packing
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram
from ballotproof.model_check.native.program import scratch_layout
from ballotproof.model_check.native.program.level_sort_key import generate_sort_functions
from ballotproof.model_check.native.search import (
    compressed_states,
    level_preparation,
    program_search,
    store,
)
from ballotproof.model_check.native.search.breadth_first_search import explore_natively
from ballotproof.model_check.support.resources import Resources
from ballotproof.spec.lang import Model, Protocol, Set, action, invariant, require

from ....agree.test_native import agree
from .test_breadth_first_search import Broken, Node, counting, interpreter
from .test_checkpoint import PAXOS, explored, figures


class Gathering(Protocol):
    """Each step adds an element, until one leads back to the start."""

    here: Set[Node]

    def init(self) -> None:
        self.here = Set()

    @action
    def come(self, x: Node) -> None:
        self.here.add(x)

    @action
    def break_up(self) -> None:
        require(len(self.here) == 6)
        self.here = Set()

    @invariant
    def somebody_is_missing(self) -> bool:
        return any(x not in self.here for x in Node)


@pytest.fixture
def swept(monkeypatch):
    """All is done from the first level on; how many states had left the table at each sorting."""
    past, sort = [], store.Shard.sort_level
    monkeypatch.setattr(store.Shard, "sort_level", lambda s: past.append(s.past) or sort(s))
    monkeypatch.setattr(store, "STATES", 64)
    monkeypatch.setattr(program_search, "STATES_TO_DIVIDE", 30)
    monkeypatch.setattr(program_search, "BUDGET", 300)
    monkeypatch.setattr(level_preparation, "WIDE", 0)
    monkeypatch.setattr(level_preparation, "SORTED", 0)
    monkeypatch.setattr(level_preparation, "RENUMBERED", -100)
    monkeypatch.setattr(compressed_states, "FROM_STATES", 0)
    monkeypatch.setattr(compressed_states, "FROM_BYTES", 0)
    return past


@pytest.mark.parametrize("threads", [1, 3])
def test_a_step_that_leads_back_brings_all_states_back(threads, swept):
    model = Model(name="m", protocol=Gathering, sizes={Node: 8})
    for claims in ((), None):
        swept.clear()
        agree(model, Limits(), InterpretedProgram, claims, Resources(threads=threads))
        assert sum([x for x in swept if x][-threads:]) == 256 - 8 - 1


@pytest.mark.parametrize(("threads", "held"), [(1, 1 << 30), (2, 1 << 30), (2, 700)])
def test_with_checkpoints_and_disk(threads, held, request, tmp_path, monkeypatch):
    whole = figures(explored(PAXOS))
    swept = request.getfixturevalue("swept")
    monkeypatch.setattr(store, "MOST_HELD", held)
    assert figures(explored(PAXOS, Resources(threads=threads))) == whole
    assert max(swept) > 300
    often = Resources(threads=threads, checkpoint=tmp_path, every_s=0.0)
    explored(PAXOS, often, Limits(states=3_000))
    swept.clear()
    assert figures(explored(PAXOS, Resources(checkpoint=tmp_path, resume=True))) == whole
    assert swept or held < 3_000


@pytest.mark.parametrize("threads", [1, 2])
def test_levels_are_sorted_while_they_are_in_the_table(threads, swept):
    for claims in ((), ("no_second_message",)):
        agree(
            counting(2, protocol=Broken),
            Limits(),
            CompiledProgram,
            claims,
            Resources(threads=threads),
        )
    assert set(swept) == {0}


CROWDED = """
LOOKAHEAD = 4
HASHES = 4
BUCKET = 12

def hash_stored_state(st, n, tmp):
    return wmul(ld8(st, n * STRIDE) & 3, 1 << 61)

def state_has_key(st, par, more, n, rec, k):
    return key_equals(st, n * STRIDE, rec, k)

def found(st, tab, n, tmp):
    fetch_key(st, n * STRIDE, tmp, KEY)
    return find_state(st, 0, 0, tab, 9, tmp, KEY, hash_stored_state(st, n, tmp))
"""
"""Four hashes with the same eight bits, whose buckets overflow into each other."""


@pytest.mark.parametrize("size", [1, 7, 8, 14, 25])
def test_sorting_is_stable_touches_no_other_level_and_keeps_the_table_true(size):
    chance = random.Random(size)
    bits = sum(1 << i for i in chance.sample(range(8 * size), 5))
    functions = f"{Packing.dense((8,) * size).text()}\n{generate_sort_functions(bits)}"
    text = f"STRIDE = {size}\nKEY = 0\n{functions}"
    code = CompiledProgram(
        text + join_kernel_sources("hash_table") + CROWDED,
        checked=True,
        exported=("sort_level", "rehash", "found"),
    )
    states = [bytes([x]) + chance.randbytes(size - 1) for x in chance.sample(range(256), 100)]
    keys, parents = code.allocate(25 * size), code.allocate(200, half=True)
    code.view(keys, 0, 100 * size)[:] = b"".join(states)
    code.view(parents, 0, 400)[:] = array("i", range(100)).tobytes()
    table, scratch = code.allocate(8 * 9), code.allocate(8)
    code.function("rehash")(keys, table, 0, 100, 0, 9, scratch)
    code.function("sort_level")(
        keys, parents, 9, 100, code.allocate(32, half=True), table, 9, scratch
    )
    assert [code.function("found")(keys, table, i, scratch) for i in range(100)] == [*range(100)]
    level = sorted(range(9, 100), key=lambda i: int.from_bytes(states[i], "little") & bits)
    assert [parents[i] for i in range(100)] == [*range(9), *level]
    assert code.view(keys, 0, 100 * size) == b"".join(states[parents[i]] for i in range(100))


@pytest.mark.parametrize("claims", [(), ("above_minus_two",), ("no_second_message",)])
def test_groups_find_what_single_states_do(claims, monkeypatch):
    system, found = interpreter(counting(2, protocol=Broken)), []
    for group, crowd in ((1, 1), (64, 1), (64, 1_000)):
        monkeypatch.setattr(scratch_layout, "GROUP", group)
        monkeypatch.setattr(scratch_layout, "GROUP_STEPS", crowd)
        result = explore_natively(system, PropertyChecker(system, claims), code=InterpretedProgram)
        found.append((figures(result), result.findings))
    assert found[0] == found[1] == found[2]


@pytest.mark.parametrize("threads", [1, 2])
def test_code_that_is_not_tuned_stops_at_the_same_state(threads, swept):
    def plain(text):
        assert "\nTUNED = 1\n" in text
        return InterpretedProgram(text.replace("\nTUNED = 1\n", "\nTUNED = 0\n"))

    system, resources = interpreter(counting(2, protocol=Broken)), Resources(threads=threads)
    for claims, most in (((), 150), (("no_second_message",), None)):
        one, other = (
            explore_natively(
                system,
                PropertyChecker(system, claims),
                Limits(states=most),
                code=x,
                resources=resources,
            )
            for x in (InterpretedProgram, plain)
        )
        assert (figures(one), one.findings) == (figures(other), other.findings)
