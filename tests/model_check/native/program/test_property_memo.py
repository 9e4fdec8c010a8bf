"""A claim that is remembered has the answer of one that is asked."""

import random

import pytest

from ballotproof.model_check.native.machine.runtime import CompiledProgram
from ballotproof.model_check.native.program import property_memo

from .test_builder import PAXOS, TWO_PHASE, generated


@pytest.mark.parametrize(
    ("use", "bits"),
    [
        ("w0 & 0x60 == 32", 0x60),
        ("((w0 >> 2) & 1) + (w0 & 1)", 5),
        ("(w0 >> x) & 1", property_memo.ALL),
        ("popcount(w0 >> 2) & 1", property_memo.ALL),
        ("1 + w0 & 4", property_memo.ALL),
        ("(w0 & 1 << x)", property_memo.ALL),
        ("(w0 & 12 + x)", property_memo.ALL),
        ("g(st, s)", None),
        ("ld(out, t + x)", None),
    ],
)
def test_bits_count_as_read_unless_a_mask_plainly_hides_them(use, bits):
    read = property_memo.find_state_bits_read(
        f"def f(st, s, tmp):\n    w0 = ld(st, s)\n    return {use}"
    )
    assert read == (bits and {"ld(st, s)": bits})


@pytest.mark.parametrize("model", [PAXOS, TWO_PHASE], ids=["paxos", "two-phase"])
def test_of_any_states_and_steps(model, monkeypatch):
    """Each differs in one bit from one of which all held, as a key without that bit would not."""
    monkeypatch.setattr(property_memo, "PLACES_BITS", 3)
    monkeypatch.setattr(property_memo, "LEAST_TEXT", 0)
    answers = []
    for share in (0, 0.6, 2):
        monkeypatch.setattr(property_memo, "MOST_SHARE", share)
        source = generated(model)
        assert ("k0 = ~" in source.text) == bool(share)
        code = CompiledProgram(source.text, exported=("check_invariants", "check_step"))
        check, steps = code.function("check_invariants"), code.function("check_step")
        words, scratch = code.allocate(2), code.allocate(source.scratch_words)
        chance, found = random.Random(0), []
        for _ in range(4_000):
            words[1] = words[0] ^ 1 << chance.randrange(source.packing.bits)
            a = chance.randrange(source.action_count)
            holds = all(check(words, 1, b, scratch) == 1 for b in range(source.action_count))
            steps(words, 0, words, 0, a, scratch)
            found.append((holds, steps(words, 0, words, 1, a, scratch) == 1))
            words[0] = words[holds]
        answers.append(found)
    assert len(set(answers[0])) == 4
    assert answers[0] == answers[1] == answers[2]
