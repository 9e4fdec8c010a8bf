"""The comparison with TLC on real models, without TLC and without those models."""

from pathlib import Path

import pytest

from benchmarks.__main__ import TABLE
from benchmarks.checking import real_models
from benchmarks.checking.real_models import RealModel
from benchmarks.oracles.tlc_oracle import our_answer
from benchmarks.process import Failed
from benchmarks.row import Settings


@pytest.fixture
def checkouts(tmp_path: Path) -> Path:
    (folder := tmp_path / "owner+name").mkdir()
    (folder / "It.tla").write_text(
        r"""---- MODULE It ----
EXTENDS Naturals CONSTANTS Max, P VARIABLES n, p
Init == n = 0 /\ p \in P
Next == n' = (n + 1) % Max /\ p' = p
===="""
    )
    (folder / "It.cfg").write_text("CONSTANTS Max = 9 P = {a,\n b} INIT Init NEXT Next")
    return tmp_path


@pytest.mark.parametrize(
    ("model", "states"),
    [
        (RealModel("owner+name/It"), 18),
        (RealModel("owner+name/It", depth=4), 8),
        (RealModel("owner+name/It", constants={"Max": "5", "P": "{a, b, c}"}), 15),
    ],
)
def test_a_copy_has_the_changed_bounds(model: RealModel, states: int, checkouts: Path) -> None:
    with model.copy_from(checkouts) as module:
        assert our_answer(module).states == states


def test_a_failed_model_loses_no_other_row(checkouts: Path) -> None:
    models = [RealModel(f"owner+name/{name}") for name in ("It", "Missing", "It")]
    settings, figures = Settings(1, checkouts=checkouts, tlc_class_path=""), [10.0, 30.0]
    rows = real_models.measure("it", "", models, lambda *_: (figures.pop(), "so"), settings)
    assert [next(rows).figure[:7] for _ in models] == ["30 time", "FAILED:", "10 time"]
    assert next(rows).figure == "20 times in CPU time; worst 10"
    with pytest.raises(Failed, match="1 of 3 models failed"):
        next(rows)


def test_a_row_is_a_median_and_tuned_models_are_set_apart(checkouts: Path) -> None:
    models = [RealModel("owner+name/It", tuning=x) for x in ("", "", "tuned")]
    figures = iter([9.0, 1.0, 4.0, 6.0, 70.0, 5.0, 90.0, 80.0, 99.0])
    settings = Settings(checkouts=checkouts, tlc_class_path="")
    rows = real_models.measure("it", "", models, lambda *_: (next(figures), "so"), settings)
    assert [(row.what, row.figure.split()[0]) for row in rows] == [
        ("owner+name: It", "4"),
        ("owner+name: It", "6"),
        ("owner+name: It (tuned)", "90"),
        ("it, median of 3", "6"),
        ("it, median of 2 not used for tuning", "5"),
    ]


def test_real_models_say_what_they_need() -> None:
    (row,) = real_models.search(Settings())
    assert row.figure == "not measured: needs --checkouts and --tlc-class-path"


def test_the_stored_rows_mark_the_models_used_for_tuning() -> None:
    stored = TABLE.read_text(encoding="utf-8")
    others = (*real_models.UNBOUNDED, real_models.TRACE)
    shown = [x for x in others if "/".join(x.path.split("/")[-2:]) + " " in stored]
    assert [x for x in (*real_models.SEARCHED, *shown) if f" {x} |" not in stored] == []
