"""A violation fits a screen and names its line; forms of real histories are read or explained."""

import pytest
from click.testing import CliRunner

from ballotproof.model_check.cli import main


def events(*calls):
    return "".join(
        f"{{:type :invoke, :f :{f}, :value {given}, :process 0}}\n"
        f"{{:type :ok, :f :{f}, :value {got}, :process 0}}\n"
        for f, given, got in calls
    )


STALE = events(*[("write", n % 3, n % 3) for n in range(100)], ("read", "nil", 2))
STAMPED = "".join(
    f"2026-01-01 00:00:01,000{{GMT}}\tINFO\t[worker 0] jepsen.util: [ 100 ] 0\t{x}\n"
    for x in (":invoke\t:write\t1", ":ok\t:write\t1", ":invoke\t:read\tnil", ":ok\t:read\t2")
)
STEPS = "[[:w 1 5]]"


@pytest.mark.parametrize(
    ("text", "code", "said"),
    [
        (STALE, 12, "history:202"),
        (events(("read", "nil", 0), ("write", 7, 7)), 12, "`--initial 0`"),
        (STAMPED, 12, "history:4"),
        (
            events(("write", STEPS, STEPS), ("read", "[[:r 1 nil]]", "[[:r 1 5]]")),
            0,
            "serializable",
        ),
        (events(("write", STEPS, STEPS), ("read", "nil", STEPS)), 0, "key-value store"),
        (events(("read", "[1 nil]", "[1 nil]"), ("cas", "[1 2 3]", "[1 2 3]")), 64, "[old new]"),
    ],
    ids=["long", "initial", "stamped", "transactions", "register", "triple"],
)
def test_the_report(tmp_path, text, code, said):
    (file := tmp_path / "history").write_text(text, encoding="utf-8")
    result = CliRunner().invoke(main, ["linearize", str(file)])
    assert (result.exit_code, said in result.output) == (code, True), result.output
    assert len(result.output.splitlines()) < 24
