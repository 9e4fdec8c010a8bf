"""A headline that says "K is E" also says what is assumed of an untranslated definition ``E``."""

import pytest

from ..model_check.tla.test_command import run

MODULE = r"""---- MODULE Replaced ----
EXTENDS Integers
CONSTANTS N, M, S, Z, K
VARIABLE x
Rare == 7 * N + 3 * M = 5444 /\ 2 * N - 5 * M = -723
E == {definition}
Init == N + M > 0 /\ x = 0
Next == x' = x
Inv == x = 0 /\ (Rare => {claim})
====
"""
CONFIGURATION = "INIT Init NEXT Next INVARIANT Inv CONSTANTS N = 1 M = 1 S = {a, b} Z = Z K <- E"


@pytest.mark.parametrize(
    ("definition", "claim", "condition"),
    [
        (
            r"IF Rare THEN Z ELSE CHOOSE s \in S : TRUE",
            r"K \in S",
            "has its configured type and K is in S",
        ),
        (r"CHOOSE s \in S : ~Rare", "K = K", "has its configured type and K is in S"),
        (
            "IF Rare THEN {{Z}} ELSE {S, {}}",
            r"\A q \in K : q \subseteq S",
            "is a non-empty set of its configured type",
        ),
    ],
)
def test_the_type_of_a_replaced_constant_is_a_condition(tmp_path, definition, claim, condition):
    path = tmp_path / "Replaced.tla"
    path.write_text(MODULE.format(definition=definition, claim=claim))
    path.with_suffix(".cfg").write_text(CONFIGURATION)
    done = run("prove", str(path))
    assert f"if K is E and K {condition};" in " ".join(done.output.split())
