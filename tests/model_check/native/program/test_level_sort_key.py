"""Levels are sorted by the state bits that the guards of the actions test."""

from ballotproof.model_check.native.lower import terms as t
from ballotproof.model_check.native.lower.code_writer import assemble_function, make_if_header
from ballotproof.model_check.native.lower.packing import Packing
from ballotproof.model_check.native.program import level_sort_key

PACKING = Packing.dense((8, 8))
W0, W1, LOCAL = t.Name("w0"), t.Name("w1"), t.Name("x1")


def test_nested_guards_select_the_bits_of_state_words_only() -> None:
    outer = t.conjunction([t.is_bit_set(W0, 1), t.is_bit_set(LOCAL, 5)])
    inner = t.less(t.Bits(W1, 2, 3), LOCAL)
    lines = [make_if_header(outer), [make_if_header(inner), ["x2 = w0 & 128"]]]
    guards = assemble_function("f", "st", lines).guards
    assert guards == (outer, inner)
    assert level_sort_key.choose_sort_key_bits(guards, {}, PACKING) == 0b00011100_00000010


def test_frequent_tests_come_first_unless_properties_are_memoised_by_others(monkeypatch) -> None:
    monkeypatch.setattr(level_sort_key, "SORTED_BITS", 1)
    guards = [t.is_bit_set(W0, 0), t.is_bit_set(W0, 3), t.is_bit_set(W0, 3)]
    assert level_sort_key.choose_sort_key_bits(guards, {}, PACKING) == 0b1000
    assert level_sort_key.choose_sort_key_bits(guards, {"ld(st, s)": 1}, PACKING) == 0b0001
