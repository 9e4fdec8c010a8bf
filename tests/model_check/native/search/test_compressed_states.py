"""Frozen states are the states that they were, and no search can tell."""

import random
from array import array
from unittest.mock import Mock

import pytest

from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.native.kernels import join_kernel_sources
from ballotproof.model_check.native.lower.packing import Packing
from ballotproof.model_check.native.machine import emit
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram
from ballotproof.model_check.native.program.compression import compression_constants
from ballotproof.model_check.native.search import compressed_states, program_search, store
from ballotproof.model_check.native.search.compressed_states import CompressedStates
from ballotproof.model_check.support.resources import Resources

from ....agree.test_native import agree
from ..kept import native, system_of
from .test_breadth_first_search import Broken, counting
from .test_checkpoint import FIVE, figures


@pytest.fixture(autouse=True)
def at_once(monkeypatch):
    """All that can be is frozen, and tables are made anew on the way."""
    for name in ("FROM_BYTES", "FROM_STATES"):
        monkeypatch.setattr(compressed_states, name, 0)
    monkeypatch.setattr(compressed_states, "AT_ONCE", 128)
    monkeypatch.setattr(store, "STATES", 64)
    made = []
    monkeypatch.setattr(
        store, "CompressedStates", lambda *given: made.append(CompressedStates(*given)) or made[-1]
    )
    return made


def filled(size, keys, parents, *, compiled=True):
    figures = {**compression_constants(size), "STRIDE": size, "LOW_HALF": (1 << 32) - 1}
    text = "".join(f"{name} = {x}\n" for name, x in figures.items())
    text += f"{Packing.dense((8,) * size).text()}\n{join_kernel_sources('compression')}"
    names = ("compress_blocks", "decompress_states", "state_has_key")
    code = (
        CompiledProgram(text, checked=True, cache=False, exported=names)
        if compiled
        else InterpretedProgram(text)
    )
    memories = code.allocate(len(keys) // 8 + 2), code.allocate(len(parents) // 4 + 1, half=True)
    for memory, data in zip(memories, (keys, parents), strict=True):
        code.view(memory, 0, len(data))[:] = data
    made = CompressedStates(code, size)
    for end in (len(parents) // 12, len(parents) // 4):
        assert made.reserve_if_worth_it(end, 1)
        made.compress(*memories, end)
    return code, made, memories


@pytest.mark.parametrize("compiled", [False, True, "without BMI2"])
@pytest.mark.parametrize("size", [1, 7, 8, 14, 21])
def test_any_keys_come_back_and_no_others_are_known(size, compiled, monkeypatch):
    if compiled == "without BMI2":
        monkeypatch.setattr(emit, "llvm", Mock(wraps=emit.llvm, get_host_cpu_features=dict))
    chance = random.Random(size)
    values = [b"\0", b"\0\xff", b"\xff", bytes(range(256)), bytes(range(256)), b"\0\xff", b"\1\2"]
    keys = [bytes(chance.choices(values[i // 64], k=size)) for i in range(420)]
    parents = array(
        "i", [chance.choice([i, i - 2**31, 2**31 - 1][: 1 + i // 128]) for i in range(420)]
    )
    code, made, memories = filled(size, b"".join(keys), parents.tobytes(), compiled=compiled)
    assert made.count == 384
    for first in range(0, 384, 100):
        its_keys, its_parents, states = made.decompress(memories[1], first, 420)
        assert bytes(code.view(its_keys, 0, states * size)) == b"".join(keys[first:][:states])
        assert [its_parents[i] for i in range(states)] == list(parents[first:][:states])
    record = code.allocate(4)
    for number, key in enumerate(keys):
        other = (int.from_bytes(key) ^ 1 << number % (8 * size)).to_bytes(size)
        for asked in (key, other):
            code.view(record, 0, size)[:] = asked
            assert code.function("state_has_key")(*memories, made.memory, number, record, 0) == (
                asked == key
            )


def test_pages_that_are_given_back_hold_nothing_that_is_needed(monkeypatch):
    monkeypatch.setattr(compressed_states, "AT_ONCE", 1 << 14)
    states = 1_200_010
    keys, parents = array("q", range(states)), array("i", range(states))
    _, made, memories = filled(8, keys.tobytes(), parents.tobytes())
    assert made.saved_bytes() > 9 * states
    for number in range(0, made.count, 997):
        key, parent, _ = made.decompress(memories[1], number, number + 1)
        assert key[0] == parent[0] == number
    assert memories[0][made.count] == memories[1][made.count] == made.count


@pytest.mark.parametrize("threads", [1, 3])
def test_searches_agree_with_the_interpreter(threads, at_once, monkeypatch):
    monkeypatch.setattr(program_search, "STATES_TO_DIVIDE", 100)
    broken = find_models("broken.paxos_own_value/3-acceptors-2-ballots")[0]
    for model, claims in ((counting(3, 3, protocol=Broken), ()), (broken.model, None)):
        agree(model, Limits(), CompiledProgram, claims, Resources(threads=threads))
        assert any(x.count for x in at_once)
        at_once.clear()


@pytest.mark.parametrize("held", [3_000, 1 << 30])
def test_they_go_to_disk_and_into_checkpoints_as_they_were(held, tmp_path, monkeypatch, at_once):
    def searched(most=None, **resources):
        system = system_of(FIVE)
        return native(
            system, PropertyChecker(system), Limits(states=most), resources=Resources(**resources)
        )

    whole = searched()
    assert not at_once[-1].count
    monkeypatch.setattr(store, "MOST_HELD", held)
    assert searched(6_000, threads=1, checkpoint=tmp_path).stopped is StopReason.STATES
    assert any(x.count for x in at_once)
    assert figures(searched(threads=2, checkpoint=tmp_path, resume=True)) == figures(whole)
