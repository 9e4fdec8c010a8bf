"""States as bytes: nothing is lost, and nothing but the state decides."""

from __future__ import annotations

import random

from hypothesis import given
from hypothesis import strategies as st

from ballotproof.model_check.native.lower.packing import Packing
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram

WIDTHS = st.lists(st.integers(0, 63), min_size=1, max_size=5).map(tuple)


MASKS = st.lists(st.integers(0, (1 << 63) - 1), min_size=1, max_size=5).map(tuple)


@given(MASKS, st.data())
def test_words_survive_of_which_some_bits_are_kept(
    masks: tuple[int, ...], data: st.DataObject
) -> None:
    packing = Packing(masks)
    words = [data.draw(st.integers(0, (1 << 63) - 1)) & mask for mask in masks]
    assert packing.unpack(packing.pack(words)) == words


@given(WIDTHS, st.data())
def test_words_survive(widths: tuple[int, ...], data: st.DataObject) -> None:
    packing = Packing.dense(widths)
    words = [data.draw(st.integers(0, (1 << w) - 1)) for w in widths]
    key = packing.pack(words)
    assert len(key) == packing.size
    assert packing.unpack(key) == words


def program(packing: Packing) -> str:
    """The functions of a packing, called through names that are exported."""
    return f"""{packing.text()}

def run(m, q, st, b):
    pack(m, 0, q, 0)
    return put_key(q, 0, st, b)

def receive_records(q, st, b, m):
    fetch_key(st, b, q, 0)
    unpack(q, 0, m, 0)
    return key_equals(st, b, q, 0)

def recount_steps(q, st, b, k):
    fetch_key(st, b, q, 0)
    sto(q, k, ld(q, k) ^ 1)
    return key_equals(st, b, q, 0)
"""


def test_a_bit_that_is_not_kept_is_noticed() -> None:
    packing = Packing((0b1101, 0b11), ((3, (0b10, 0)), (5, (0, 0b100))))
    for code in (
        InterpretedProgram(packing.text()),
        CompiledProgram(
            packing.text().replace("def check_dropped_bits(", "def run("), checked=True, cache=False
        ),
    ):
        ask = code.function("check_dropped_bits" if isinstance(code, InterpretedProgram) else "run")
        given_words = code.allocate(2)
        for words, number in (([0b1101, 3], None), ([0b10, 0], 3), ([0, 0b100], 5), ([2, 4], 3)):
            given_words[0], given_words[1] = words
            assert packing.violated_bound_id(words) == number
            assert ask(given_words, 0) == (0 if number is None else -2 - number)


def test_machine_code_packs_as_python_does() -> None:
    chance = random.Random(0)
    dense = ((1,), (63,), (64 - 7, 7), (57, 63, 45), (3, 63, 63, 1), (8,), (0, 5), (63, 2))
    packings = [Packing.dense(widths) for widths in dense]
    packings += [
        Packing(tuple(chance.getrandbits(63) & chance.getrandbits(63) for _ in range(n)))
        for n in (1, 2, 5)
    ]
    packings += [Packing((0b111000, 0b110011, 1 << 62)), Packing((0, 0b1010101010))]
    for packing in packings:
        widths = packing.masks
        source = program(packing)
        for code in (
            InterpretedProgram(source),
            CompiledProgram(source, checked=True, cache=False),
        ):
            given_words, back = code.allocate(len(widths)), code.allocate(len(widths))
            key = code.allocate(packing.words)
            stored = code.allocate(3 * packing.size // 8 + 2)
            states = [[chance.getrandbits(63) & m for m in packing.masks] for _ in range(3)]
            for at, words in enumerate(states):
                for i, word in enumerate(words):
                    given_words[i] = word
                code.function("run")(given_words, key, stored, at * packing.size)
            for at, words in enumerate(states):
                start = at * packing.size
                with code.view(stored, start, packing.size) as view:
                    assert bytes(view) == packing.pack(words)
                assert code.function("receive_records")(key, stored, start, back) == 1
                assert [back[i] for i in range(len(widths))] == words
                for k in range(packing.words):
                    assert code.function("recount_steps")(key, stored, start, k) == 0
