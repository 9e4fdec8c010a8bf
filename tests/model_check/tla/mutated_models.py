"""Valid TLA+ models with one or two tokens changed, to find what TLC rejects and we accept.

The changed definitions are unused, so that only parsing and semantic analysis can reject them.
"""

from __future__ import annotations

import random
import re

from .random_models import files

LIBRARY = """CONSTANT k, H(_)
VARIABLE w
Val == <<k, H(w)>>
Op(a) == one :: a' = w"""
ROOT = r"""EXTENDS Integers
CONSTANT c
VARIABLE x
Init == x = 0
Next == x' = 1 - x
Id(e) == e
Ap(G(_), e) == G(e)
Inv == x \in {0, 1}
Two == 2
Spec == Init /\ [][Next]_x /\ WF_x(Next)
Live == <>(x = 1)
I == INSTANCE M WITH k <- c, w <- x, H <- Id
"""
UNITS = r"""
A == \A i, j \in {1}, <<m, n>> \in {} : lab(i, j, m, n) :: i = j
A(p) == la :: (lb :: p) + (lc :: 2) ; B == A(1)!la!lb
A == {i \in {1} : la(i) :: TRUE} ; B == A!la(1)
A == \E i : LET B == la :: i IN lb(i) :: B
A == [x EXCEPT ![1].f = @ + 1, !.g = (2)]
A == [i \in {1} |-> [f |-> i, g |-> "s"]][1].f
A == [f : {1}, g : [{1} -> BOOLEAN]]
A == CASE x = 1 -> 2 [] x = 2 -> 3 [] OTHER -> 4
A == IF x > 1 THEN -x ELSE CHOOSE i \in {} : i
A == {<<i, j>> : i \in SUBSET {1}, j \in DOMAIN x}
A == Ap(LAMBDA i : i + 1, 2) + Ap(Id, x) + Ap(I!Op, 1)
A(_ ++ _, -. _, _ ^+) == 1 ++ 2 ^+
a ** b == a ; a ^# == a ; A(G(_, _)) == G(1, 2) ; B == A( ** )
f[i \in Nat, j \in Nat] == f[i, j] ; LOCAL A == f[1, 2]
RECURSIVE A(_), B ; A(i) == B ; B == A(1) ; ASSUME TRUE
A == LET RECURSIVE B(_) B(i) == B(i) f[i \in {}] == 1 IN B(1)
RECURSIVE f ; f[i \in {}] == 1 ; J == INSTANCE Naturals
A == [][Next]_<<x>> /\ <><<Next>>_x /\ SF_x(Next) /\ (Inv ~> Inv)
A == ENABLED (Next \cdot Next) /\ UNCHANGED <<x>> /\ x' = 1
A == \EE i, j : [](i = j)
A == Inv!2!1 + Next!<< + I!Val!2 + Id(1)!: ; B == Inv!1'
A == \A i \in {1} : LET B == i IN B ; C == A!1
A == LET B(i) == i + 1 IN 2 ; C == A!B(1) + A!1
A == I!Op(1) /\ I!Val /\ I!Op(x)!one
J(p) == INSTANCE M WITH k <- p, w <- x, H <- LAMBDA i : i ; A == J(1)!Val
LOCAL INSTANCE M WITH k <- 1, w <- 2, H <- Id ; A == Op(Val)
A == LET J == INSTANCE FiniteSets IN J!Cardinality({})
---- MODULE N ---- ; CONSTANT d ; B == d ; ==== ; J == INSTANCE N WITH d <- 1 ; A == J!B
ASSUME A == c = c ; AXIOM B == TRUE ; THEOREM T == Spec => []Inv ; C == T /\ A
THEOREM T == ASSUME NEW i \in {1}, NEW G(_), VARIABLE y PROVE G(i) = y' ; A == 1
THEOREM T == Inv BY Init DEF Inv, I!Val ; USE T DEF Id ; HIDE T
THEOREM Inv ; <1>1. Init OBVIOUS ; <1> DEFINE B == 1 ; <1>2. QED BY <1>1 DEF B
A == 1 .. 2 \X {3} \cup {\h1F} \ UNION {} ; ---- ; B == ~ TRUE => 2 ^ 3 \div 4 >= 1
""".strip().split("\n")
PLAIN = "INIT Init NEXT Next CONSTANT c = 1"
CONFIGURATIONS = (
    PLAIN + " INVARIANT Inv CONSTRAINT Inv ACTION_CONSTRAINT Next CHECK_DEADLOCK TRUE",
    "SPECIFICATION Spec PROPERTY Live Spec CONSTANT c <- Two",
    'SPECIFICATION Spec CONSTANTS c = {a, "s", 1} Two = [It] 3 Op <- [M] Id',
    PLAIN + " Id(1) = 2 VIEW Init ALIAS Inv",
)
TOKEN = re.compile(
    r'"\w*"|<1>\w*\.?|[WS]F_|\]_|>>_|\\?\w+|<<|>>|\[\]|<>|/\\|\\/|[-+*^#=<>|~.:]+|\S'
)
INSERTIONS = [
    *sorted({token for unit in UNITS for token in TOKEN.findall(unit)}),
    *["la ::", "la(i) ::", "! 1", "! la", "'", "(1)", "(_)", "Spec", "Next", "; ASSUME TRUE ;"] * 4,
]


def mutate(text: str, insertions: list[str], rng: random.Random) -> str:
    """Delete, insert, replace or move a few tokens."""
    tokens = TOKEN.findall(text)
    for _ in range(rng.choice([1, 1, 2])):
        i, kind = rng.randrange(len(tokens)), rng.randrange(6)
        pool = rng.choice([tokens, insertions])
        if kind == 0:
            del tokens[i : i + rng.randint(1, 3)]
        elif kind < 3:
            tokens.insert(i + 1, rng.choice(insertions))
        elif kind < 5:
            alike = [x for x in pool if x.isalnum() == tokens[i].isalnum()]
            tokens[i] = rng.choice(alike)
        else:
            tokens.insert(rng.randrange(len(tokens)), tokens.pop(i))
    return re.sub(" ?; ?", "\n", " ".join(tokens)).replace("F_ ", "F_")


def mutated_model(seed: int) -> dict[str, str]:
    """Return the files of a model by name."""
    rng = random.Random(seed)
    unit, configuration = "", PLAIN
    if seed % 8:
        unit = mutate(rng.choice(UNITS), INSERTIONS, rng)
    else:
        insertions = TOKEN.findall(" ".join(CONFIGURATIONS) + " x I Ap Nat SYMMETRY POSTCONDITION")
        configuration = mutate(rng.choice(CONFIGURATIONS), insertions, rng)
    return files({"It": ROOT + unit, "M": LIBRARY}, configuration)
