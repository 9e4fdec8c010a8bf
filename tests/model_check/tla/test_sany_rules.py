"""Labels, references, RECURSIVE and module structures are accepted only where TLC accepts them.

Method: each text has one choice, written ``«valid¦faulty»``. TLC rejects the faulty text, or gives
it another meaning than it seems to have.
"""

import re

import pytest

from benchmarks.oracles.tlc_oracle import our_answer

from .differential import write_model
from .mutated_models import LIBRARY, PLAIN, ROOT
from .random_models import files

MODULES = {
    "M": LIBRARY,
    "First": "CONSTANT d\nD1 == d",
    "Second": "CONSTANT d\nD2 == d",
    "Constants": "EXTENDS First, Second",
    "Left": "VARIABLE x",
    "Right": "VARIABLE x\nGet == x",
    "Variables": "EXTENDS Left, Right",
    "Closed": "One == 1\nSet == {1}\nOther == Set",
    "Higher": "CONSTANT h\nCall(G(_)) == G(1)\nSkip(G(_)) == 2\nRead(i) == h",
    "Outer": "---- MODULE In ----\n====",
}
CASES = r"""
RECURSIVE A ; «INSTANCE FiniteSets¦ASSUME TRUE» ; A == 1
RECURSIVE A ; «¦USE TRUE» ; A == 1
RECURSIVE A ; «¦CONSTANT d» ; A == 1 @ d = 1
RECURSIVE A(_) ; A(«g¦G(_)») == 1
RECURSIVE A ; A == «1¦INSTANCE Naturals»
A == \A i \in {} : la«(i)¦» :: TRUE
A(p) == la«¦(p)» :: p
A == \E i : LET B == la :: i IN «la¦HIDE»(i) :: lb :: B
A == (la :: 1) + («lb¦la» :: 2)
A == [x EXCEPT ![la :: 1] = «¦lb ::» 2]
ASSUME «T ==¦» la :: TRUE
f[i \in {}] == la(i) :: 1 ; B == f!la(1) + f!«1¦2»
A == I!Op(x)!«one¦two»
A == I!Op«(x)¦»!one
A == Ap(I!Op!«one¦two», 1)
A == I!Val!«2¦3»
A == «Inv¦x»!1
A == Next!«2¦1»'
A == CASE x -> 1 [] OTHER -> 2 ; B == A!2!«2¦1»
THEOREM T == ASSUME Inv PROVE Init ; A == T«!1¦»
A(«W_b¦WF_b») == 1
A == 1 + «Next¦Spec»
A(G(_), a) == G(a) ; B(F(_), b) == A(F, b) ; C == B(I!Op, x«¦'»)
---- MODULE N ---- ; CONSTANT G(_) ; B == G(Spec) ; ==== ; INSTANCE N WITH G <- LAMBDA i : «i¦{i}»
---- MODULE N ---- ; EXTENDS Outer ; ---- MODULE «Own¦In» ---- ; ==== ; ====
«¦INSTANCE Closed» ; ---- MODULE N ---- ; INSTANCE Closed ; ==== ; J == INSTANCE N ; A == J!One
J == INSTANCE Constants WITH d <- 1 ; ASSUME J!«D1¦D2» = 1
J == INSTANCE Variables «¦WITH x <- 0» ; A == x >= J!Get @ INVARIANT A
ASSUME LET J == INSTANCE Closed IN J!«Other¦Set» = {2} @ Set = [Closed]{2}
ASSUME LET J == INSTANCE Closed IN J!One = 2 @ One «= [Closed]2¦<- [Closed]Two»
J(p) == INSTANCE Closed ; ASSUME J(1)!Set = 2 @ Set «= [Closed]2¦<- [Closed]Two»
A == 1 @ Id(1«)¦]» = 2
""".strip().split("\n")
"""``;`` ends a line, and ``@`` begins the additions to the configuration."""


def model_of(case, *, is_valid):
    chosen = re.sub("«(.*)¦(.*)»", r"\1" if is_valid else r"\2", case)
    text, _, entries = chosen.replace(" ; ", "\n").partition("@")
    return files({"It": ROOT + text, **MODULES}, PLAIN + entries)


@pytest.mark.parametrize("case", CASES)
def test_only_the_valid_text_is_accepted(case, tmp_path):
    assert our_answer(write_model(model_of(case, is_valid=True), tmp_path)).verdict == "holds"
    assert our_answer(write_model(model_of(case, is_valid=False), tmp_path)).verdict == "error"


@pytest.mark.parametrize(("name", "verdict"), [("D1", "holds"), ("D2", "error")])
def test_the_configuration_binds_the_first_declaration_of_a_constant(name, verdict, tmp_path):
    text = ROOT.replace("Integers", "Integers, Constants") + f"ASSUME {name} = 1"
    model = files({"It": text, **MODULES}, PLAIN + " d = 1")
    assert our_answer(write_model(model, tmp_path)).verdict == verdict


@pytest.mark.parametrize(
    ("formula", "verdict"),
    [
        ("J!Call(LAMBDA i : h) = 2", "error"),
        ("J!Call(Read) = 2", "error"),
        ("LET Pass(G(_)) == J!Call(G) IN Pass(Read) = 2", "error"),
        ("LET Pass(a) == J!Call(LAMBDA i : a) IN Pass(h) = 2", "holds"),
        ("[](LET Z == h IN x < 2 => J!Call(LAMBDA i : Z) = 2)", "holds"),
        ("J!Skip(Read) = 2 /\\ J!Call(J!Read) = 7", "holds"),
        ("LET K == INSTANCE Higher IN K!Call(Read) = 2", "holds"),
        ("LET K == INSTANCE Closed IN [](x < K!One)", "holds"),
        ("[](LET K == INSTANCE Closed IN x < K!One)", "error"),
    ],
)
def test_a_name_is_refused_where_dynamic_scoping_changes_it(formula, verdict, tmp_path):
    text = ROOT.replace("Integers", "Integers, Higher")
    text += f"J == INSTANCE Higher WITH h <- 7\nC == INSTANCE Closed\nP == Inv /\\ {formula}"
    model = files({"It": text, **MODULES}, PLAIN + " h = 2 One <- [Closed]Two PROPERTY P")
    assert our_answer(write_model(model, tmp_path)).verdict == verdict
