"""Machine code does what CPython does with the same source."""

from __future__ import annotations

import random
import re
import threading
from pathlib import Path

import pytest

from ballotproof.model_check.native.machine import cache, emit, object_code, runtime
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram
from ballotproof.spec.lang.errors import InternalError

SOURCE = '''
LIMIT = 5
T = (7, -3, 0x7fffffffffffffff, 11)

def lookup(i):
    """A helper that is not exported."""
    return T[i & 3] if i > 0 or i < -2 else -i

def run(m, h, x, y):
    a = x + y * 3 - (x & y) | (y ^ 6)
    b = 0
    while x > 0:
        x = x - 1
        if x == 3:
            continue
        if b > 40 and not (y == 2):
            break
        b = b + (x << 1) - (y >> 1)
    if (a < b) != (y <= x) and min(a, b) < max(x, LIMIT):
        b = ~b
    elif a == b or popcount(a & 0xff) > 3:
        b = -b
    else:
        pass
    sto(m, y & 7, a)
    sto32(h, 3, -y)
    stu(m, y & 31, a ^ b)
    st8(m, x & 63, b)
    b = b ^ ldu(m, a & 15) ^ ld8(m, y & 63) ^ match_bytes(m, y & 31, b & 255)
    c = ctz(a | 64) + lshr(-1, 60) + wmul(a, -6962139563870052059)
    return wmul(c, 3) ^ b ^ lookup(y) ^ ld(m, y & 7) ^ ld32(h, 3)

def rehash(m, i, x):
    sto(m, i, x)
    return ld(m, i)

def receive_records(x):
    return unset if x else 1
    unset = 3
'''


@pytest.mark.parametrize("checked", [False, True])
def test_the_same_result_as_cpython(checked: bool) -> None:
    compiled, interpreted = (
        CompiledProgram(SOURCE, checked=checked, cache=False),
        InterpretedProgram(SOURCE),
    )
    chance = random.Random(1)
    run, same = compiled.function("run"), interpreted.function("run")
    words, halves = compiled.allocate(8), compiled.allocate(8, half=True)
    their_words, their_halves = interpreted.allocate(8), interpreted.allocate(8, half=True)
    for _ in range(2_000):
        x, y = chance.randrange(-5, 30), chance.randrange(-9, 20)
        assert run(words, halves, x, y) == same(their_words, their_halves, x, y), (x, y)
    assert [words[i] for i in range(8)] == list(their_words)
    assert [halves[i] for i in range(8)] == list(their_halves)


def test_a_local_is_zero_until_it_is_assigned() -> None:
    for code in (CompiledProgram(SOURCE, cache=False), InterpretedProgram(SOURCE)):
        assert code.function("receive_records")(1) == 0


def test_a_checked_program_says_that_it_left_its_memory() -> None:
    code = CompiledProgram(SOURCE, checked=True, cache=False)
    memory = code.allocate(4)
    store = code.function("rehash")
    assert store(memory, 3, 42) == 42
    for outside in (4, -1, 1 << 40):
        with pytest.raises(InternalError, match=r"index .* into \d+ elements"):
            store(code.allocate(4), outside, 42)


def test_memory_is_zero_and_keeps_its_content_when_it_grows() -> None:
    code = CompiledProgram(SOURCE, cache=False)
    for half in (False, True):
        memory = code.allocate(3, half=half)
        memory[1] = -7
        larger = code.grow(memory, 5, half=half)
        assert [larger[i] for i in range(5)] == [0, -7, 0, 0, 0]


def test_code_is_kept_and_a_damaged_file_is_made_anew(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv(cache.VARIABLE, str(tmp_path))
    monkeypatch.setattr(runtime, "PATIENCE_S", 1.0)
    made: list[str] = []
    compile_ = object_code.compile_assembly

    def counted(text: str, tier: object_code.Tier, **_) -> bytes:
        made.append(text)
        return compile_(text, tier)

    monkeypatch.setattr(object_code, "compile_assembly", counted)

    def result() -> int:
        code = CompiledProgram(SOURCE)
        return code.function("rehash")(code.allocate(4), 2, 9)

    assert [result(), result()] == [9, 9]
    assert len(made) == 1
    (kept,) = tmp_path.iterdir()
    kept.write_bytes(kept.read_bytes()[:-1])
    assert result() == 9
    assert len(made) == 2
    CompiledProgram(SOURCE.replace("LIMIT = 5", "LIMIT = 6"))
    CompiledProgram(SOURCE, checked=True)
    assert len(list(tmp_path.iterdir())) == 3


@pytest.mark.parametrize(
    "line", ["import os", "x = [1]", "for i in x: pass", "return x ** 2", "return open(x)"]
)
def test_what_is_no_program_is_refused(line: str) -> None:
    with pytest.raises(InternalError, match="generated"):
        emit.to_llvm(f"def run(x):\n    {line}\n", ("run",))


ONCE = """
def run(p, x):
    a = x + 1
    if a > 3:
        b = a * 2
        c = b
    else:
        c = 7
    d = d + 1
    while x > 0:
        x = x - 1
        e = x
        f = e + g
        g = e
    return a + b + c + d + f
"""


def test_a_local_without_memory_is_assigned_in_one_place_that_every_use_has_passed() -> None:
    assert set(re.findall(r"%\.(\w) = alloca", emit.to_llvm(ONCE, ("run",)))) == set("xbcdfg")


@pytest.mark.parametrize("x", [-1, 0, 2, 3, 9])
def test_locals_with_and_without_memory_mean_the_same(x: int) -> None:
    compiled, interpreted = CompiledProgram(ONCE, cache=False), InterpretedProgram(ONCE)
    assert compiled.function("run")(0, x) == interpreted.function("run")(0, x)


def test_code_that_has_run_for_a_while_is_optimised_and_kept_so(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv(cache.VARIABLE, str(tmp_path))
    code = CompiledProgram(ONCE)
    run = code.function("run")
    assert code.tier is object_code.Tier.QUICK
    first = run(0, 10_000_000)
    assert run(0, 10_000_000) == first
    assert code.tier > object_code.Tier.QUICK
    assert CompiledProgram(ONCE).tier is code.tier


def test_code_with_little_before_it_stays_quick_and_is_not_tuned(monkeypatch) -> None:
    text = "N = 1\nTUNED = 1\ndef run(x):\n    return x + TUNED\n"
    monkeypatch.setattr(runtime, "PATIENCE_S", 3.2 / len(text))
    monkeypatch.setattr(runtime.time, "thread_time", iter(range(999)).__next__)
    monkeypatch.setattr(runtime, "FOR_BEST", 8)
    for ahead, calls in ((0, [7, 48, 5, 0]), (10, [1, 5, 54, 0])):
        code = CompiledProgram(text, cache=False)
        code.set_remaining_work_estimate(ahead)
        seen = [(code.function("run")(0), code.tier) for _ in range(60)]
        assert [seen.count((x is object_code.Tier.BEST, x)) for x in object_code.Tier] == calls


def test_fair_code_runs_while_the_best_is_compiled_in_the_background(monkeypatch) -> None:
    text = "N = 1\nTUNED = 1\ndef run(x):\n    return x + TUNED\n"
    monkeypatch.setattr(runtime, "PATIENCE_S", 3.2 / len(text))
    monkeypatch.setattr(runtime.time, "thread_time", iter(range(999)).__next__)
    compile_now, may_finish = runtime.compile_to_object, threading.Event()

    def compile_when_allowed(program, tier):
        if tier is object_code.Tier.BEST:
            may_finish.wait()
        return compile_now(program, tier)

    monkeypatch.setattr(runtime, "compile_to_object", compile_when_allowed)
    code = CompiledProgram(text, cache=False)
    with code.optimising_in_background():
        results = {code.function("run")(0) for _ in range(60)}
        tier = code.tier
        may_finish.set()
    assert (results, tier) == ({0}, object_code.Tier.FAIR)
    assert (code.tier, code.function("run")(0)) == (object_code.Tier.BEST, 1)


def test_a_translation_is_used_again_only_where_it_means_the_same() -> None:
    run = "def run(x):\n    return T[x] + N + other(x)\n"
    other = "def other(x):\n    return {}\n".format
    for entry, constant, result in ((1, 10, 0), (2, 10, 0), (2, 20, 0), (2, 20, 300)):
        text = f"T = ({entry},)\nN = {constant}\n{run}{other(result)}"
        assert CompiledProgram(text, cache=False).function("run")(0) == entry + constant + result
    with pytest.raises(InternalError, match="other"):
        emit.to_llvm(f"T = (2,)\nN = 20\n{run}", ("run",))


def number(chance, depth):
    if not depth:
        return chance.choice(["a", "b", "c", "x", "y", "0", "3", "OFF", "ld(m, 1)"])
    p, q, t = (
        number(chance, depth - 1),
        number(chance, chance.randrange(depth)),
        truth(chance, depth - 1),
    )
    return chance.choice([
        f"({p} {chance.choice('+-&|^')} {q})", f"({p} if {t} else {q})", t, f"mod({p}, {q})",
        f"div({p}, {q})", f"(T[a] if 0 <= a and a < 3 else {p})",
        f"(({p} >> b) if 0 <= b and b < 9 else {q})", f"gather({p}, 0b1011010)",
    ])  # fmt: skip


def truth(chance, depth):
    if depth and chance.random() < 0.6:
        parts = [truth(chance, depth - 1) for _ in range(chance.randint(2, 3))]
        return f"({chance.choice(['', 'not '])}({chance.choice([' and ', ' or ']).join(parts)}))"
    p, q = number(chance, depth), number(chance, 0)
    return chance.choice([f"(not {p})", f"({p} {chance.choice(['<', '<=', '==', '>'])} {q})"])


def statements(chance, depth, in_loop):
    for _ in range(chance.randint(1, 4)):
        kind = chance.randrange(8 if depth else 4)
        if kind < 3:
            yield f"{chance.choice('abcx')} = ({number(chance, 2)} & 127) - 9"
        elif kind == 3:
            ends = ["break", "continue"] * in_loop + ["return a - b"] * (depth < 2)
            yield chance.choice([f"sto(m, 1, {number(chance, 1)} & 7)", *ends])
        elif kind < 7:
            for head in [f"if {truth(chance, 2)}:", "else:"][: chance.randint(1, 2)]:
                yield head
                yield from ("    " + x for x in statements(chance, depth - 1, in_loop))
        else:
            yield f"while {truth(chance, 1)} and n < 9:"
            yield from ("    " + x for x in ["n = n + 1", *statements(chance, depth - 1, True)])


@pytest.mark.parametrize("tier", object_code.Tier)
@pytest.mark.parametrize("checked", [False, True])
def test_random_programs_mean_the_same(checked, tier, monkeypatch) -> None:
    """Values that are used again, operands computed ahead, locals without memory, dead blocks."""
    make = object_code.compile_assembly
    monkeypatch.setattr(object_code, "compile_assembly", lambda text, _, **__: make(text, tier))
    chance = random.Random(3 * checked + tier)
    names = tuple(f"f{i}" for i in range(25))
    source = "OFF = 0\nT = (4, -1, 2)\n"
    for name in names:
        body = [*statements(chance, 3, False), "return a + 200 * b + 40000 * c ^ x"]
        body += [f"{x} = 0" for x in "abc"]
        source += "\n    ".join([f"def {name}(m, x, y):", *body]) + "\n"
    codes = (
        CompiledProgram(source, checked=checked, cache=False, exported=names, quick=False),
        InterpretedProgram(source),
    )
    for name in names * 20:
        x, y = chance.randrange(-3, 9), chance.randrange(-3, 9)
        mine, theirs = (code.function(name)(code.allocate(2), x, y) for code in codes)
        assert mine == theirs, (name, x, y)


@pytest.mark.parametrize("words", [1, 2, 3, 4, 7, 9])
def test_vectors_compare_and_copy_so_many_words_and_no_more(words: int) -> None:
    text = f"def run(p, q):\n    return words_equal(p, 1, q, 2, {words})\n"
    text += f"def rehash(p, q):\n    return copy_words(p, 1, q, 2, {words})\n"
    for code in (
        InterpretedProgram(text),
        CompiledProgram(text),
        CompiledProgram(text, quick=False),
    ):
        for at in range(words + 2):
            p, q, inside = code.allocate(words + 2), code.allocate(words + 3), 1 <= at <= words
            p[at] = -(1 << 63) >> at
            assert code.function("run")(p, q) == (not inside)
            code.function("rehash")(p, q)
            assert q[at + 1] == p[at] * inside


def test_the_compiler_works_after_it_has_given_back_its_pages() -> None:
    code = CompiledProgram(
        "def run(x):\n    return x\ndef repartition(x):\n    return x + 1\n", cache=False
    )
    assert (code.free_compiler_memory(), code.free_compiler_memory()) == (True, False)
    assert code.function("repartition")(1) == 2
    assert code.free_compiler_memory()
