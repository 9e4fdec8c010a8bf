"""TLC's value for every built-in operator, applied to every combination of some operands.

``python -m benchmarks.tlc_operators CLASS_PATH`` asks TLC again and stores its answers.
tests/model_check/tla/test_operator_table.py compares ours with them.
"""

from __future__ import annotations

import itertools
import json
import lzma
import re
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from ballotproof.model_check.tla.evaluate.sets import LazySet
from ballotproof.model_check.tla.evaluate.values import Function, LazyFunction, Value, show
from benchmarks.java import JAVA
from benchmarks.oracles import tlc_community_operators as community
from benchmarks.oracles.tlc_community_operators import split

__all__ = [
    "ALL_OPERANDS",
    "FORMS",
    "LAZY_FORMS",
    "PLAIN_FORMS",
    "cases",
    "spell",
    "stored_answers",
    "write_module",
]

DRIVER = Path(__file__).parents[1] / "peers" / "TlcOperators.java"
ANSWERS = Path(__file__).parents[2] / "tests/model_check/tla/tlc_operators.json.xz"

FEW_OPERANDS = split(r"""
    0; 1; 2; TRUE; "f"; m; A_1; {}; {1}; {"f"}; <<>>; <<1, 2>>; [f |-> 1]; <<<<1>>>>
""")
"""The operands of a form that has three."""
OPERANDS = FEW_OPERANDS + split(r"""
    -1; 3; FALSE; ""; "fg"; B_1; 1..2; {0, 2}; {TRUE}; {m}; {m, 1}; {A_1}; {{}}; {{1}, {2}};
    {<<1, 2>>}; {<<1>>, <<"f", 2>>}; {[f |-> 1]}; <<1>>; <<TRUE>>; <<"f", 2>>; <<0, -1>>; <<m>>;
    [i \in 1..2 |-> 2]; [f |-> "f", g |-> 2]; [f |-> [f |-> 1]]; 0 :> 1 @@ 2 :> 2; m :> 1;
    A_1 :> 2; TRUE :> 1; <<1, 2>> :> 1; {1} :> 1; [i \in {1, 2} |-> 1]; [i \in {"f"} |-> 1];
    [i \in {} |-> 1]
""")

INFIX = split(r"""
    =; #; /\; \/; =>; <=>; \in; \notin; \subseteq; \cup; \cap; \; \X; +; -; *; \div; %; ^; <; >;
    <=; >=; ..; \o; :>; @@; (+); (-); \sqsubseteq
""")
UNARY = split("""
    ~; -; SUBSET; UNION; DOMAIN; Len; Head; Tail; Cardinality; IsFiniteSet; Permutations; TLCEval;
    ToString; IsABag; BagToSet; SetToBag; BagUnion; SubBag; BagCardinality
""")
CONSTRUCTS = split(r"""
    a[b]; a.f; a[b, c]; a[b][c]; {a, b}; <<a, b>>; [f |-> a, g |-> b]; [a -> b]; [f : a, g : b];
    a \cup {b}; a \ {b}; <<a, b>> = <<b, c>>; {a} = {b}; a \in {b, c}; IF a THEN b ELSE 0;
    CASE a -> 1 [] b -> 2; CASE a -> 1 [] OTHER -> 2; Append(a, b); SubSeq(a, b, c);
    SelectSeq(a, LAMBDA x : x = b); SelectSeq(a, LAMBDA x : x); SortSeq(a, LAMBDA x, y : x < y);
    Assert(a, b); BagIn(a, b); CopiesIn(a, b); BagOfAll(LAMBDA x : b, a);
    BagOfAll(LAMBDA x : IF x = 1 THEN b ELSE c, a);
    [a EXCEPT ![b] = c]; [a EXCEPT ![b] = 7]; [a EXCEPT ![b] = @ + 1]; [a EXCEPT !.f = b];
    [a EXCEPT ![b][c] = 7]; [a EXCEPT ![b].f = 7]; [a EXCEPT ![b, c] = 7];
    [a EXCEPT ![b] = 7, ![c] = @]; [[x \in a |-> 0] EXCEPT ![b] = 7];
    [x \in a |-> b]; [x \in a |-> x][b]; [x \in a, y \in b |-> x]; [x, y \in a |-> x][b];
    [x, y \in a |-> x][b, c]; [<<x, y>> \in a |-> y]; DOMAIN [x \in a |-> 0];
    LET F[x \in a] == x IN F[b]; [x \in Nat |-> x][a];
    \A x \in a : b; \E x \in a : b; \A x \in a : x = b; \E x \in a : x = b; \E x \in a : x;
    \A x \in a, y \in b : FALSE; \E x \in a, y \in b : TRUE; \E <<x, y>> \in a : x = b;
    CHOOSE x \in a : b; CHOOSE x \in a : x # b; CHOOSE <<x, y>> \in a : TRUE;
    {x \in a : b}; {x \in a : x = b}; {<<x, y>> \in a : TRUE}; {b : x \in a};
    {<<x, y>> : x \in a, y \in b}; {y : <<x, y>> \in a}; {a[x] : x \in DOMAIN a}
""")
LAZY_SETS = split(r"""
    Nat; Int; STRING; BOOLEAN; Seq(b); Seq(Nat); SUBSET b; SUBSET Nat; [b -> c]; [b -> Nat];
    [Nat -> b]; [f : b]; [f : Nat]; b \X c; Nat \X b; b..c; 1..b; DOMAIN b; UNION b; Nat \cup b;
    Nat \ b; Nat \cap b; b \cup c; b \cap c; b \ c; {x \in b : TRUE}; {x \in Nat : x > b}
""")
USES_OF_SETS = split(r"""
    a \in S; a \subseteq S; S \subseteq a; a = S; a \cap S; a \ S; Cardinality(S); IsFiniteSet(S);
    \E x \in S : TRUE; CHOOSE x \in S : TRUE
""")
PLAIN_FORMS = [
    *(f"a {operator} b" for operator in INFIX),
    *(f"{operator}(a)" for operator in UNARY),
    *CONSTRUCTS,
]
LAZY_FORMS = [f"({s})".join(re.split(r"\bS\b", use)) for use in USES_OF_SETS for s in LAZY_SETS]
FORMS = PLAIN_FORMS + LAZY_FORMS
ALL_OPERANDS = list(dict.fromkeys(OPERANDS + community.OPERANDS))


def cases(form: str) -> list[tuple[str, ...]]:
    """Return the operands to try for the variables a, b and c."""
    used = [bool(re.search(rf"\b{name}\b", form)) for name in "abc"]
    pool = FEW_OPERANDS if all(used) else OPERANDS
    if form in community.FORMS:
        pool = community.FEW_OPERANDS if all(used) else community.OPERANDS
        pool = pool if sum(used) > 1 else ALL_OPERANDS
    return list(itertools.product(*(pool if is_used else pool[:1] for is_used in used)))


def write_module(folder: Path, forms: Sequence[str]) -> Path:
    """Write a module that defines F0, F1, ... as the forms, and V0, V1, ... as the operands."""
    lines = [
        "---- MODULE Table ----",
        "EXTENDS Integers, Sequences, FiniteSets, Bags, TLC",
        community.HEADER if forms[0] in community.FORMS else "",
        "CONSTANTS m, A_1, B_1 VARIABLES a, b, c",
        r"Init == a = 0 /\ b = 0 /\ c = 0",
        "Next == UNCHANGED <<a, b, c>>",
        *(f"V{i} == {operand}" for i, operand in enumerate(ALL_OPERANDS)),
        *(f"F{i} == {form}" for i, form in enumerate(forms)),
        "====",
    ]
    configuration = "INIT Init NEXT Next CONSTANTS m = m A_1 = A_1 B_1 = B_1"
    (folder / "Table.cfg").write_text(configuration, encoding="utf-8")
    (folder / "Table.tla").write_text("\n".join(lines), encoding="utf-8")
    return folder / "Table.tla"


def spell(value: Value) -> str:
    """Return a text that depends neither on how a value is stored nor on the order of its parts."""
    match value:
        case LazyFunction() | LazySet():
            return spell(value.force())
        case frozenset():
            return "{" + ",".join(sorted(map(spell, value))) + "}"
        case tuple() | Function():
            pairs = value.items() if isinstance(value, Function) else enumerate(value, 1)
            return "(" + ",".join(sorted(f"{spell(k)}:{spell(x)}" for k, x in pairs)) + ")"
        case _:
            return show(value)


def stored_answers() -> dict[str, list[str]]:
    """Return for each form TLC's answers in the order of :func:`cases`; "" stands for an error."""
    answers: dict[str, list[str]] = json.loads(lzma.decompress(ANSWERS.read_bytes()))
    return answers


def ask_tlc(class_path: str, forms: Sequence[str]) -> dict[str, list[str]]:
    questions = "".join(
        f"F{i} " + " ".join(f"V{ALL_OPERANDS.index(x)}" for x in case) + "\n"
        for i, form in enumerate(forms)
        for case in cases(form)
    )
    with tempfile.TemporaryDirectory() as folder:
        write_module(Path(folder), forms)
        options = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-StackTraceInThrowable"]
        command = [*JAVA, *options, "-cp", class_path, str(DRIVER), "answers"]
        subprocess.run(
            command, input=questions, text=True, cwd=folder, check=True, stdout=subprocess.DEVNULL
        )
        lines = iter(Path(folder, "answers").read_text(encoding="utf-8").splitlines())
    return {form: [next(lines) for _ in cases(form)] for form in forms}


if __name__ == "__main__":
    table = ask_tlc(sys.argv[1], FORMS) | ask_tlc(sys.argv[1], community.FORMS)
    ANSWERS.write_bytes(lzma.compress(json.dumps(table).encode()))
