"""The comparison of two checkouts, and that with TLC on real models, without running either."""

from pathlib import Path

import pytest

from benchmarks.checking import paired
from benchmarks.process import ROOT, Failed, Took


def pretend(monkeypatch: pytest.MonkeyPatch, seconds: float, states: int) -> None:
    """The old checkout takes one second for 7 states."""

    def run_python(checkout: paired.Checkout, *_: str, folder: Path = ROOT) -> Took:
        cpu_s, count = (1.0, 7) if checkout.cache.name == "old" else (seconds, states)
        return Took(f"  {count} states, depth 2\n", cpu_s, cpu_s, 1 << 20)

    monkeypatch.setattr(paired.Checkout, "run_python", run_python)


@pytest.mark.parametrize(("seconds", "speed", "code"), [(0.5, "200%", 0), (1.25, "80%", 1)])
def test_the_exit_code_says_whether_the_bars_are_met(
    seconds: float,
    speed: str,
    code: int,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    pretend(monkeypatch, seconds, 7)
    assert paired.main([str(ROOT), "--models", r"\.tla"]) == code
    assert f"3 models: median {speed} (at least 95%), worst {speed}" in capsys.readouterr().out


def test_checkouts_must_count_the_same_states(monkeypatch: pytest.MonkeyPatch) -> None:
    pretend(monkeypatch, 1.0, 8)
    old, new = (paired.Checkout(ROOT, Path(name)) for name in ("old", "new"))
    with pytest.raises(Failed, match="the old checkout has"):
        paired.compare(old, new, paired.Command("It", ()), 1.0)
