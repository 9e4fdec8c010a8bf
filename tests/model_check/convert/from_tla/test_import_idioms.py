"""A definition becomes ``max`` or a bag operation only if it has no special case."""

import pytest

from ...native.tla.test_native import put
from ...tla.test_command import run

LARGEST = r"CHOOSE m \in S : \A o \in S : m >= o"
RECURSIVE = r"""LET F[T \in SUBSET S] == IF T = {} THEN -1 ELSE
    LET a == CHOOSE a \in T : TRUE  b == F[T \ {a}] IN IF a >= b THEN a ELSE b IN F[S]"""


def import_text(tmp_path, definitions):
    text = f"EXTENDS Integers, FiniteSets, TLC\nVARIABLE x\n{definitions}"
    result = run("import", str(put(tmp_path, text, "INIT Init NEXT Next")))
    assert result.exit_code == 0, result.output
    return result.output


@pytest.mark.parametrize(("body", "is_recognised"), [
    (LARGEST, True),
    (r"CHOOSE m \in S : ~ \E o \in S : o > m", True),
    (f"IF S = {{}} THEN 0 ELSE {LARGEST}", True),
    (RECURSIVE, True),
    (rf"IF 5 \in S THEN 0 ELSE {LARGEST}", False),
    (rf"IF Five \in S THEN 0 ELSE {LARGEST}", False),
    (rf"IF S = {{}} \/ 5 \in S THEN 5 ELSE {LARGEST}", False),
    (rf"IF S = {{}} \/ Cardinality(S) > 9 THEN 9 ELSE {LARGEST}", False),
])  # fmt: skip
def test_maximum(tmp_path, body, is_recognised):
    text = f"Five == 5\nTop(S) == {body}\nInit == x = 1\nNext == x' = Top({{x, 2}})"
    assert ("as on samples" in import_text(tmp_path, text)) is is_recognised


@pytest.mark.parametrize(("count", "is_recognised"), [
    ("@ + 1", True),
    ("IF @ = 50 THEN 1 ELSE @ + 1", False),
    ("IF @ = 2 + 2 THEN 1 ELSE @ + 1", False),
    ('IF m = "b" THEN 1 ELSE @ + 1', False),
    ("IF Cardinality(DOMAIN b) > 2 THEN 1 ELSE @ + 1", False),
])  # fmt: skip
def test_adding_to_a_bag(tmp_path, count, is_recognised):
    text = rf"""With(m, b) == IF m \in DOMAIN b THEN [b EXCEPT ![m] = {count}] ELSE b @@ (m :> 1)
Init == x = <<>>
Next == (\A k \in DOMAIN x : x[k] < 2) /\ x' = With("a", x)"""
    assert ("as on samples" in import_text(tmp_path, text)) is is_recognised
