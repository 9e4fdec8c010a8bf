"""Models for each place that writes a register with each place that reads it, or reads a counter.

The reader observes ``10 * value + x``. What TLC observes is recorded, and gives its verdict on any
claim about the observations. To record it again:
``python -m tests.model_check.tla.register_places CLASS_PATH``.
"""

from __future__ import annotations

import re
import sys
import tempfile
from itertools import product
from pathlib import Path
from typing import NamedTuple
from unittest.mock import patch

from benchmarks.oracles import tlc_oracle

RECORDED = Path(__file__).with_suffix(".txt")
PLACES = {
    "constant": "INVARIANT UsesConstant",
    "assume": "",
    "init": "",
    "next": "",
    "enabled": "INVARIANT Enabled",
    "invariant": "INVARIANT Invariant",
    "constraint": "CONSTRAINT Constraint",
    "action_constraint": "ACTION_CONSTRAINT ActionConstraint",
    "view": "VIEW View",
    "state": "PROPERTY State",
    "always": "PROPERTY Always",
    "action": "PROPERTY Action",
    "liveness": "PROPERTY Liveness",
    "fairness": "PROPERTY Liveness",
    "possible": "_POSSIBLE Possible",
    "post": "POSTCONDITION Post",
}
STATELESS = ("constant", "assume", "post")
CLAIMS = (*STATELESS, "enabled", "invariant", "state", "always", "action")
"""The places where FALSE is a violation. The others need Assert."""
COUNTERS = ("level", "distinct", "generated", "queue", "diameter")
VARIANTS = {"plain": "", "symmetry": "SYMMETRY Symmetry", "live": "PROPERTY Liveness"}
MODULE = r"""---- MODULE M ----
EXTENDS Integers, TLC
CONSTANT S
VARIABLES x, y
ASSUME TLCSet(1, 0)
Constant == {constant}
ASSUME {assume}
Targets == <<{{2, 3}}, {{3}}, {{4}}, {{4}}, {{4, 5}}, {{0}}>>
Init == (x = 1 \/ x = 0 \/ x = 1) /\ y \in S /\ {init}
Next == x' \in Targets[x + 1] /\ y' = y /\ {next}
Spec == Init /\ [][Next]_<<x, y>> /\ WF_x(x' \in Targets[x + 1] /\ y' = y /\ {fairness})
UsesConstant == x < 9 /\ Constant
Enabled == ENABLED (x' = x /\ y' = y /\ {enabled})
Invariant == x < 9 /\ {invariant}
Constraint == {constraint} /\ x # 2
ActionConstraint == {action_constraint} /\ x' # x
View == <<x, y, {view}>>
State == x < 9 /\ {state}
Always == [](x < 9 /\ {always})
Action == [][IF {action} THEN x' < 9 ELSE ~Assert(x' # x, "observed")]_x
Liveness == []<>({liveness} /\ x = 4)
Possible == {possible} /\ x = 4
Post == {post}
Symmetry == Permutations(S)
====
"""


class Case(NamedTuple):
    """``value`` is ``stored``, ``counted``, or a counter, whose ``writer`` is ``search``."""

    variant: str
    writer: str
    reader: str
    value: str

    def write(self, folder: Path, claim: str) -> Path:
        """Write the model whose reader evaluates ``claim``, with the observation for ``@``."""
        written, read = ("7" if p in STATELESS else "x" for p in (self.writer, self.reader))
        key = f'"{self.value}"' if self.value in COUNTERS else 1
        claim = claim.replace("@", f"(10 * TLCGet({key}) + {read})")
        parts = dict.fromkeys(PLACES, "TRUE")
        parts[self.writer] = f"TLCSet(1, {written if self.value == 'stored' else 'TLCGet(1)'} + 1)"
        claim = claim if self.reader in CLAIMS else f'Assert({claim}, "observed")'
        parts[self.reader] += rf" /\ {claim}"
        entries = {PLACES.get(self.writer, ""), PLACES[self.reader], VARIANTS[self.variant]}
        values = "{a, b}" if self.variant == "symmetry" else "{a}"
        module = folder / "M.tla"
        module.write_text(MODULE.format_map(parts))
        module.with_suffix(".cfg").write_text(
            " ".join([f"SPECIFICATION Spec CONSTANT S = {values}", *sorted(entries)])
        )
        return module


USES = [*product(PLACES, PLACES, ("stored", "counted")), *product(["search"], PLACES, COUNTERS)]
CASES = [
    *(Case("plain", *use) for use in USES),
    *(Case("symmetry", *use) for use in USES[::7]),
    *(Case("live", *use) for use in USES[3::11]),
]


def read_observations() -> dict[Case, list[int] | None]:
    """Return what TLC observes in each case; None where it reports an error."""
    rows = map(str.split, RECORDED.read_text().splitlines())
    return {Case(*row[:4]): None if "error" in row else [*map(int, row[4:])] for row in rows}


def record_observations(class_path: str) -> None:
    with (
        tempfile.TemporaryDirectory() as folder,
        tlc_oracle.Tlc(class_path) as tlc,
        patch.object(tlc_oracle, "parse_answer", wraps=tlc_oracle.parse_answer) as parse,
        RECORDED.open("w", buffering=1) as file,
    ):
        for case in CASES:
            verdict = tlc.answer(case.write(Path(folder), "PrintT(@)"), "").verdict
            assert verdict in ("holds", "error"), (case, verdict)
            seen = dict.fromkeys(re.findall(r"(?m)^-?\d+$", parse.call_args.args[0]))
            print(*case, *(seen if verdict == "holds" else ["error"]), file=file)


if __name__ == "__main__":
    record_observations(sys.argv[1])
