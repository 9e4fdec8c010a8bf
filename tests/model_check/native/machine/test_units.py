"""Long functions are cached and optimised one by one, and none is ever stale."""

import pytest

from ballotproof.model_check.native.machine import cache, object_code, runtime, units
from ballotproof.model_check.native.machine.object_code import Tier
from ballotproof.model_check.native.machine.runtime import CompiledProgram, InterpretedProgram
from ballotproof.model_check.support.time_limit import Deadline, polling

LONG = "    x = x + 0\n" * 20
TEXT = f"""N = 3
T = (5, 7)
def small(x):
    return x + N
def inner(x):
{LONG}    return T[x & 1] + x
def often(x):
{LONG}    return 2 * inner(x)
def seldom(x):
{LONG}    return 11 * small(x)
def run(n):
    total = seldom(n)
    while n > 0:
        n = n - 1
        total = total + often(n)
    return total
"""


@pytest.fixture
def compiled(tmp_path, monkeypatch):
    """The entry point and tier of each compilation."""
    made, compile_now = [], runtime.compile_to_object

    def record(program, tier):
        made.append((*program.exported, tier))
        return compile_now(program, tier)

    monkeypatch.setenv(cache.VARIABLE, str(tmp_path))
    monkeypatch.setattr(units, "SHORTEST", len(LONG))
    monkeypatch.setattr(runtime, "PATIENCE_S", 1e9)
    monkeypatch.setattr(runtime, "compile_to_object", record)
    return made


@pytest.mark.parametrize(
    ("old", "new", "again"),
    [
        ("N = 3", "N = 3\nUNUSED = 1", []),
        ("N = 3", "N = 4", ["seldom"]),
        ("x + N", "x - N", ["seldom"]),
        ("(5, 7)", "(5, 8)", ["inner"]),
        ("2 * inner", "3 * inner", ["often"]),
        ("2 * inner", "2 * seldom", ["often"]),
        ("total + often", "total - often", ["run"]),
        (f"{LONG}    return T", "    return T", ["often"]),  # which now contains it
    ],
)
def test_an_edit_compiles_only_what_it_changes(old, new, again, compiled):
    before = CompiledProgram(TEXT).function("run")(9)
    assert before == InterpretedProgram(TEXT).function("run")(9)
    compiled.clear()
    edited = TEXT.replace(old, new)
    assert CompiledProgram(edited).function("run")(9) == InterpretedProgram(edited).function("run")(
        9
    )
    assert [name for name, _ in compiled] == again
    assert CompiledProgram(TEXT).function("run")(9) == before


@pytest.mark.parametrize("own_loader", [True, False])
def test_only_hot_units_are_optimised_one_in_each_pause(own_loader, compiled, monkeypatch):
    if not own_loader:
        monkeypatch.setattr(object_code, "try_load_elf", lambda *_: None)
    run = CompiledProgram(TEXT).function("run")
    expected = run(runtime.HOT)
    monkeypatch.setattr(runtime, "PATIENCE_S", -1.0)
    monkeypatch.setattr(runtime, "PAUSE_S", -1.0)
    for wanted in (["run"], ["often"], ["inner"], []):
        compiled.clear()
        assert run(runtime.HOT) == expected
        assert compiled == [(name, Tier.BEST) for name in wanted]


def test_a_deadline_stops_the_compiler_between_units(compiled):
    with polling(Deadline(0)), pytest.raises(TimeoutError):
        CompiledProgram(TEXT)
    assert compiled == []
