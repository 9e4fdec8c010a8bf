"""Random TLA+ modules whose variables and expressions have random types, and their shrinking.

A type is a string in prefix notation, so `SQi` is a set of sequences of numbers:

    b truth    i number    p process    s string    k number or name    n element of a named range
    SX set     QX sequence    BX bag    OX X or Nil    NX X or "none"    GX tagged record
    TXY pair   RXY record     UXY either    DXY function on all of X     FXY on some of X

Two more stand for sets: `AX` is all of X, cut to a few values, and `IX` is only tested.

A form is a text with holes, as in :mod:`.drawn`: `X+Y+Z` is an expression of type X that knows the
new names $ of type Y and $$ of type Z. X, Y and Z are type variables. A hole that starts with `!`
is a constant, and one with `^` knows no bound names. What precedes `==>` is defined at top level.
"""

import random
import re
from collections.abc import Iterator
from functools import cache
from itertools import product, repeat
from typing import NamedTuple

VALUES = 5
ARITY = dict.fromkeys("SQBONGAI", 1) | dict.fromkeys("TRUDF", 2)
KEYS = ["p", "p", "p", "s", "s", "i", "i", "n", "b", "k", "Tpi", "Tpp", "Op"]
SIMILAR = """X=OX X=UXY i=n i=k QX=FiX QX=TXY QX=DnX QX=DiX DXY=FXY BX=FXi RXY=FsX RXY=DsX s=Ns
    Qi=Bi RXY=Bs GX=FsX GX=RXY TXY=QY TXY=UTXYQY QX=FYX SX=SY FXY=FZY p=s"""
# The first literal of a type is the simplest.
LITERALS = {
    "b": "TRUE; FALSE; Flag",
    "i": "0; 1; 2; 1; 2; 3; -1; N",
    "p": r"Boss; Boss; Aide; Aide; CHOOSE $ \in Proc : TRUE",
    "s": '"a"; "b"; "c"',
    "k": '1; 2; Own',
    "n": r"1; N; CHOOSE $ \in Slot : TRUE",
    "SX": "{}; {`X`}; {`X`, `X`}; {`X`, `X`}; `AX`",
    "Sp": "Some",
    "Si": "Nums; 1..N",
    "SSp": "Quorum; Quorum",
    "QX": "<<>>; <<`X`>>; <<`X`>>; <<`X`, `X`>>",
    "BX": "EmptyBag; SetToBag({`X`}); SetToBag({`X`}) (+) SetToBag({`X`})",
    "OX": "Nil; `X`; IF `b` THEN `X` ELSE Nil",
    "NX": '"none"; `X`; IF `b` THEN "none" ELSE `X`',
    "GX": """[type |-> "c"]; [type |-> "a", v |-> `X`]; [type |-> "b", v |-> `X`, w |-> `i`];
        [type |-> "a", v |-> `X`]""",
    "TXY": "<<`X`, `Y`>>",
    "RXY": "[a |-> `X`, b |-> `Y`]",
    "UXY": "`X`; `Y`; IF `b` THEN `X` ELSE `Y`; IF `b` THEN `X` ELSE `Y`",
    "DXY": r"[$ \in `AX` |-> `Y+X`]",
    "FXY": r"<<>>; `X` :> `Y`; [$ \in `SX` |-> `Y+X`]; [$ \in `SX` |-> `Y+X`]",
    "Ab": "BOOLEAN", "Ai": "0..2", "Ap": "Proc", "As": '{"a", "b", "c"}',
    "Ak": "Keys", "An": "Slot",
    "ASX": "SUBSET {`!X`, `!X`}", "ASp": "SUBSET Proc", "AQX": "[1..2 -> {`!X`, `!X`}]",
    "ABX": "{`!BX`}", "AOX": r"`AX` \cup {Nil}", "ANX": r'`AX` \cup {"none"}',
    "AGX": r'[type : {"a"}, v : `AX`] \cup [type : {"c"}]', "ATXY": r"`AX` \X `AY`",
    "ARXY": "[a : `AX`, b : {`!Y`}]", "AUXY": "`AX`; `AY`", "ADXY": "[`AX` -> {`!Y`}]",
    "AFXY": "[{`!X`} -> `AY`]",
    "IX": "`SX`; `AX`", "Ii": "Nat; Int", "Is": "STRING", "ISX": "SUBSET `IX`; SUBSET `IX`",
    "IQX": "Seq(`IX`); Seq(`IX`); [1..`i` -> `IX`]", "IOX": r"`IX` \cup {Nil}; `IX`",
    "INX": r'{"none"} \cup `IX`; `IX`', "IBX": "[`SX` -> `Ii`]",
    "IGX": r"""[type : {"a"}, v : `IX`] \cup [type : {"c"}]; [type : `Is`, v : `IX`];
        [type : `Ss`, v : `IX`, w : `Ii`]""",
    "ITXY": r"`IX` \X `IY`; `IX` \X `IY`; Seq(`IX`)",
    "IRXY": r'[a : `IX`, b : `IY`]; [a : `IX`, b : `IY`]; [a : `IX`]; [`Ss` -> `IX`]',
    "IUXY": r"`IX` \cup `IY`; `IX`; `IY`", "IDXY": "[`AX` -> `IY`]; [`AX` -> `IY`]; [`SX` -> `IY`]",
    "IFXY": r"[`SX` -> `IY`]; UNION {[$ -> `IY`] : $ \in SUBSET `SX`}",
    "IFiX": "Seq(`IX`)", "IFsX": "[a : `IX`]",
}  # fmt: skip
GENERIC = r"""IF `b` THEN `X` ELSE `X`; IF `b` THEN `X` ELSE `X`; CASE `b` -> `X` [] OTHER -> `X`;
    CASE `b` -> `X` [] `b` -> `X`; LET $ == `Y` IN `X+Y`; LET $ == `Y` $$ == `Z+Y` IN `X+Y+Z`;
    LET o$($) == `X+Y` IN IF `b` THEN o$(`Y`) ELSE o$(`Y`); o$ == `^X` ==> o$; o$ == `!X` ==> o$;
    o$($, $$) == `^X+Y+Z` ==> o$(`Y`, `Z`); o$($) == LET $$ == `^Z+Y` IN `^X+Y+Z` ==> o$(`Y`);
    Either(`b`, `X`, `X`); Twice(LAMBDA $ : `X+X`, `X`); LET o$($) == `X+X` IN Twice(o$, `X`);
    `DYX`[`Y`]; `DYX`[`Y`]; `FYX`[`Y`]; `QX`[`i`]; Head(`QX`); Last(`QX`); `TXY`[1]; `TYX`[2];
    `RXY`.a; `RYX`.b; `RXY`["a"]; `RXX`[`s`]; `TXX`[`i`]; `GX`.v; `DsX`.a; `FsX`.b; `OX`; `UXY`;
    `DTYZX`[`Y`, `Z`]; Get(`FYX`, `Y`, `X`); Get(`QX`, `i`, `X`); Get(`GX`, "v", `X`);
    LET $ == `OX` IN IF $ = Nil THEN `X+OX` ELSE $; LET $ == `NX` IN IF $ # "none" THEN $ ELSE `X`;
    LET $ == `OY` IN IF $ # Nil /\ `b+Y` THEN `X+Y` ELSE `X+OY`;
    LET $ == `GY` $$ == $.v IN IF $.type = "c" THEN `X+GY` ELSE `X+GY+Y`;
    LET $ == `QY` $$ == Head($) IN IF $ = <<>> THEN `X` ELSE `X+QY+Y`;
    LET $ == `UYZ` IN IF $ \in `IY` THEN `X+Y` ELSE `X`;
    CHOOSE $ \in `SX` : `b+X`; CHOOSE $ \in `SX` \cup {`X`} : TRUE; (CHOOSE $ \in `SGX` : `b+GX`).v;
    (CHOOSE $ \in `SRXi` : \A $$ \in `SRXi` : $.b >= $$.b).a;
    FoldSet(LAMBDA $, $$ : `X+Y+X`, `X`, `SY`); FoldLeft(LAMBDA $, $$ : `X+X+Y`, `X`, `QY`);
    FoldFunction(LAMBDA $, $$ : `X+Y+X`, `X`, `FZY`); FoldRight(LAMBDA $, $$ : `X+Y+X`, `QY`, `X`);
    LET f$[$ \in 0..2] == IF $ = 0 THEN `X` ELSE LET $$ == f$[$ - 1] IN `X+i+X` IN f$[`i` % 3];
    LET f$[$ \in `AY`] == `X+Y` IN f$[`Y`];
    LET RECURSIVE o$(_, _) o$($, $$) == IF $ <= 0 THEN `X+i+Y` ELSE o$($ - 1, `Y+i+Y`)
        IN o$(`i`, `Y`);
    RECURSIVE o$(_) o$($) == IF $ = <<>> THEN `^X` ELSE LET $$ == o$(Tail($)) IN `^X+QY+X`
        ==> o$(`QY`);
    RECURSIVE o$(_, _) o$(s$, $) == IF s$ = {} THEN $ ELSE LET $$ == CHOOSE e$ \in s$ : TRUE
        IN o$(s$ \ {$$}, `^X+X+Y`) ==> o$(`SY`, `X`);
    ---- MODULE Mo$ ---- VARIABLE $ D($$) == `^X+Y+Z` ====
        ==> o$ == INSTANCE Mo$ WITH $ <- `^Y` ==> o$!D(`Z`);
    ---- MODULE Mo$ ---- VARIABLE $ CONSTANT $$ D == `^X+Y+Z` ====
        ==> o$($) == INSTANCE Mo$ WITH $$ <- `!Z` ==> IF `b` THEN o$(`Y`)!D ELSE o$(`Y`)!D;
    ---- MODULE Mo$ ---- CONSTANTS F(_), c D == F(F(c)) ====
        ==> LET o$ == INSTANCE Mo$ WITH F <- LAMBDA $ : `!X+X`, c <- `X` IN o$!D"""
FORMS = {
    "b": r"""`b` /\ `b`; `b` \/ `b`; `b` /\ `b`; `b` \/ `b`; `b` => `b`; `b` <=> `b`; ~`b`;
        `i` < `i`; `i` >= `i`; `n` <= `n`; `X` = `X`; `X` = `X`; `X` # `X`; `X` # `X`;
        `X` \in `SX`; `X` \notin `SX`; `X` \in `IX`; `X` \in `IX`; `X` \in `IX`; `X` \notin `IX`;
        `SX` \subseteq `IX`; `SX` \subseteq `SX`; \A $ \in `SX` : `b+X`; \E $ \in `SX` : `b+X`;
        \E $ \in `SX`, $$ \in `SY` : `b+X+Y`; \A $ \in `SX` : \A $$ \in `SY+X` : `b+X+Y`;
        \A <<$, $$>> \in `STXY` : `b+X+Y`; \A $ \in `SX` : `b+X` => `b+X`; `OX` = Nil;
        \E $ \in `SGX` : $.type = `s` /\ `b+GX`; `GX`.type = `s`; `GX`.type \in `Ss`;
        "v" \in DOMAIN `GX`; IsPrefix(`QX`, `QX`); IsSuffix(`QX`, `QX`); Contains(`QX`, `X`);
        BagIn(`X`, `BX`); `BX` \sqsubseteq `BX`; IsABag(`BX`); IsInjective(`FXY`);
        IsFiniteSet(`SX`); ENABLED `e`; ENABLED `e`""",
    "i": r"""`i` + `i`; `i` - `i`; `i` * `i`; -`i`; `i` % 3; `i` \div 2; `i` \div `i`; `i` % `i`;
        2 ^ (`i` % 3); Len(`QX`); Cardinality(`SX`); Cardinality(`SX`); Max(`Si`); Min(`Si`);
        Largest(`Si`); Sum(`Si`); SumSet(`Si`); Quantify(`SX`, LAMBDA $ : `b+X`); `GX`.w; `n`; `k`;
        FoldSet(LAMBDA $, $$ : `i+X` + $$, `i`, `SX`); BagCardinality(`BX`); CopiesIn(`X`, `BX`);
        `BX`[`X`]; SumFunction(`DXi`); LET $ == `i` $$ == `i` IN IF $ < $$ THEN $ ELSE $$;
        LET s$ == `Si` IN CHOOSE $ \in s$ : \A $$ \in s$ : $ <= $$""",
    "s": "`GX`.type",
    "k": "`i`",
    "SX": r"""`SX` \cup `SX`; `SX` \cup {`X`}; `SX` \ {`X`}; `SX` \cap `IX`; `SX` \ `IX`;
        {$ \in `SX` : `b+X`}; {`X+Y` : $ \in `SY`}; {`X+Y+Z` : $ \in `SY`, $$ \in `SZ`};
        {`X+Y+Z` : <<$, $$>> \in `STYZ`}; UNION `SSX`; UNION {`SX+Y` : $ \in `SY`}; DOMAIN `FXY`;
        DOMAIN `DXY`; Range(`FYX`); ToSet(`QX`); BagToSet(`BX`); DOMAIN `BX`; `SOX` \ {Nil};
        {$.v : $ \in {$$ \in `SGX` : $$.type # "c"}}; SymDiff(`SX`, `SX`); `IX` \cap `SX`""",
    "Si": "`i`..`i`; `i`..`i`; DOMAIN `QX`; DOMAIN `TXY`",
    "Ss": "DOMAIN `GX`; DOMAIN `RXY`",
    "SSX": "SUBSET `SX`; SUBSET `SX`; kSubset(2, `SX`)",
    "STXY": r"`SX` \X `SY`; `SX` \X `SY`; {<<$, $$>> \in `STXY` : `b+X+Y`}",
    "SRXY": "[a : `SX`, b : `SY`]; [a : `SX`, b : `SY`]",
    "SGX": "[type : `Ss`, v : `SX`]",
    "SFXY": "[`SX` -> `SY`]; [`SX` -> `SY`]",
    "SDXY": "[`AX` -> `SY`]; [`AX` -> `SY`]",
    "SQX": "[1..`i` -> `SX`]; SeqOf(`SX`, 1); Prefixes(`QX`)",
    "IX": r"""`IX` \cup `IX`; `IX` \cap `IX`; `IX` \ `IX`; {$ \in `IX` : `b+X`};
        IF `b` THEN `IX` ELSE `IX`; o$ == `^IX` ==> o$; UNION {`IX+Y` : $ \in `SY`}""",
    "QX": r"""Append(`QX`, `X`); Append(`QX`, `X`); Tail(`QX`); `QX` \o `QX`; `TXX`; `DnX`; `FiX`;
        [`QX` EXCEPT ![`i`] = `X`]; [`QX` EXCEPT ![`i`] = LET $ == @ IN `X+X`]; Reverse(`QX`);
        SubSeq(`QX`, `i`, `i`); SelectSeq(`QX`, LAMBDA $ : `b+X`); [$ \in 1..`i` |-> `X+i`];
        Front(`QX`); SetToSeq(`SX`); Remove(`QX`, `X`); FlattenSeq(`QQX`); RemoveAt(`QX`, `i`);
        LET q$ == `QY` IN [$ \in DOMAIN q$ |-> LET $$ == q$[$] IN `X+i+Y`]""",
    "BX": r"""SetToBag(`SX`); `BX` (+) `BX`; `BX` (-) `BX`; `BX` (+) SetToBag({`X`});
        `BX` (-) SetToBag({`X`}); BagAdd(`BX`, `X`); BagRemove(`BX`, `X`); With(`X`, `BX`);
        Without(`X`, `BX`)""",
    "GX": """[`GX` EXCEPT !.v = `X`]; [`GX` EXCEPT !.w = @ + 1]; [`GX` EXCEPT !.type = `s`];
        [type |-> `s`, v |-> `X`]""",
    "TXY": "[`TXY` EXCEPT ![1] = `X`]; [`TXY` EXCEPT ![2] = LET $ == @ IN `Y+Y`]",
    "RXY": """[`RXY` EXCEPT !.a = `X`]; [`RXY` EXCEPT !.b = `Y`, !.a = LET $ == @ IN `X+X`];
        [a |-> `X`] @@ `RXY`; [`RXY` EXCEPT ![`s`] = @]""",
    "RQXY": "[`RQXY` EXCEPT !.a[`i`] = `X`]",
    "DXY": r"""[`DXY` EXCEPT ![`X`] = `Y`]; [`DXY` EXCEPT ![`X`] = LET $ == @ IN `Y+Y`];
        [`DXY` EXCEPT ![`X`] = `Y`, ![`X`] = LET $ == @ IN `Y+Y`]; `FXY` @@ `DXY`;
        [`DXY` EXCEPT ![`OX`] = `Y`]; LET f$[$ \in `AX`] == `Y+X` IN f$""",
    "DXDYZ": "[`DXDYZ` EXCEPT ![`X`][`Y`] = `Z`]; [`DXDYZ` EXCEPT ![`X`] = `DYZ`, ![`X`][`Y`] = @]",
    "DXRYZ": "[`DXRYZ` EXCEPT ![`X`].a = `Y`, ![`X`].b = `Z`]",
    "DXGY": "[`DXGY` EXCEPT ![`X`].v = `Y`]",
    "DTXYZ": r"[$ \in `AX`, $$ \in `AY` |-> `Z+X+Y`]; [`DTXYZ` EXCEPT ![`X`, `Y`] = `Z`]",
    "FXY": """`FXY` @@ `FXY`; [`FXY` EXCEPT ![`X`] = `Y`]; `DXY`; Restrict(`DXY`, `SX`);
        [`FXY` EXCEPT ![`X`] = LET $ == @ IN `Y+Y`]""",
    "FiX": r"`QX`; [$ \in `i`..`i` |-> `X+i`]",
    "FsX": "`RXX`",
    "FXi": "`BX`",
    "FTXYZ": r"[$ \in `SX`, $$ \in `SY` |-> `Z+X+Y`]; [<<$, $$>> \in `STXY` |-> `Z+X+Y`]",
}
UNTYPED = r"""FoldSeq(LAMBDA $, $$ : <<$>> \o $$, <<>>, `QX`); InsertAt(`QX`, `i`, `X`);
    ReplaceAt(`QX`, `i`, `X`); Cons(`X`, `QX`); IsStrictPrefix(`QX`, `QX`); SumBag(`Bi`);
    LongestCommonPrefix(`SQX`); BagRemoveAll(`BX`, `X`); FlattenSet(`SSX`); SetToSeqs({`X`, `X`});
    FoldBag(LAMBDA $, $$ : Append($, $$), <<>>, `BX`); Permutations({`X`, `X`}); `i` ^ `i`;
    FoldFunction(LAMBDA $, $$ : Append($$, $), <<>>, `FXY`); kSubset(`i`, `SX`); Len(`QX`);
    CHOOSE $ \in {`X`, `X`, `X`} : TRUE; `X` = `X`; `X` \in {`X`, `X`}; `X` \in `IX`; `Y` \in `IX`;
    `X` \in UNION {`IX`, `IX`}; `X` \in {$ \in `IX` : `b+X`}; Cardinality({`X`, `X`}); DOMAIN `X`;
    [`X` EXCEPT ![`Y`] = `Z`]; `X`[`Y`]; {$ \in [`SX` -> `SY`] : `b+FXY`}; <<`X`, `Y`>> = `TXY` """
VALUELESS = r'Head(<<>>); 1 + "a"; CHOOSE $ \in {} : TRUE; Nil.v; 1 \div 0; <<1, 2>>[3]; `Y`; `Y`'
# The import turns these into statements that change part of a field. `=` is another such value.
UPDATES = {
    "X": "IF `b` THEN `=` ELSE `=`",
    "BX": "`=` (+) SetToBag({`X`}); `=` (-) SetToBag({`X`}); With(`X`, `=`); BagRemove(`=`, `X`)",
    "SX": r"`=` \cup {`X`}; `=` \ {`X`}; `=` \cup {`X`, `X`}; `=` \ {`X`, `X`}",
    "QX": "Append(`=`, `X`); [`=` EXCEPT ![`i`] = `X`]; [`=` EXCEPT ![`i`] = LET $ == @ IN `X+X`]",
    "DXY": """[`=` EXCEPT ![`X`] = `Y`]; [`=` EXCEPT ![`X`] = LET $ == @ IN `Y+Y`];
        [`=` EXCEPT ![`X`] = `=`[`X`]]; [`=` EXCEPT ![`X`] = IF `b` THEN @ ELSE `Y`];
        [`=` EXCEPT ![`OX`] = `Y`];
        LET f$ == `=` IN [$ \\in `AX` |-> LET $$ == f$[$] IN `Y+X+Y`]""",
    "DXDYZ": r"""[`=` EXCEPT ![`X`][`Y`] = `Z`]; [`=` EXCEPT ![`X`][`Y`] = `=`[`X`][`Y`]];
        [`=` EXCEPT ![`X`] = [$ \in `AY` |-> `!Z+Y`]]; [`=` EXCEPT ![`X`] = @, ![`X`][`Y`] = @]""",
    "DXi": "[`=` EXCEPT ![`X`] = @ + 1]; [`=` EXCEPT ![`X`] = @ - `i`]",
    "DXGY": "[`=` EXCEPT ![`X`].v = `Y`]",
}
STORED = "Bi Bp BGi BOi SGi SGp SRpi Dpi Dpp Dsi Dki DpOi DpGi DpSp DpDpi DpDsp DsDpOp DTppi Qi"
# `a` gives values to the same variables as the whole, and ? is the one variable, of type X.
ACTIONS = r"""`b` /\ `a`; `b` /\ `a`; `a` \/ `a`; \E $ \in `SY` : `a+Y`; IF `b` THEN `a` ELSE `a`;
    \E $ \in `SY` : `b+Y` /\ `a+Y`; \E $ \in `SY`, $$ \in `AZ` : `a+Y+Z`; LET $ == `Y` IN `a+Y`;
    CASE `b` -> `a` [] OTHER -> `a`; o$($) == `^a+Y` ==> o$(`Y`); Either(`b`, `a`, `a`);
    \E $ \in `SGY` : $.type = `s` /\ `a+GY`; \E <<$, $$>> \in `STYZ` : `a+Y+Z`;
    CASE `b` -> `a` [] `b` -> `a`; `a` /\ `a`; LET o$($) == `a+Y` IN o$(`Y`) \/ o$(`Y`);
    \E $ \in `SOY` : IF $ = Nil THEN `a+OY` ELSE `a+Y`; LET $ == `b` IN ($ => `a`) /\ (~$ => `a`);
    ---- MODULE Mo$ ---- VARIABLE $ D == `^a+Y` ==== ==> o$($) == INSTANCE Mo$ ==> o$(`Y`)!D"""
# `t` is a predicate of a step.
PROPERTIES = r"""[][`t`]_<<x, y, z>>; [][`t`]_<<x, y, z>>; [][`t`]_x; [][`t`]_(`X`);
    [][`t`]_y /\ [][`t`]_<<x, z>>; \A $ \in `!SX` : [][`t+X`]_<<y, `Y+X`>>; [][UNCHANGED `X`]_z;
    [][<<`t`>>_(`X`) => `t`]_<<x, y, z>>; [][[`t`]_(`X`)]_<<x, y, z>>; [][`e`]_<<x, y, z>>;
    LET $ == `X` IN [][$' = `X+X` \/ `t+X`]_$;
    ---- MODULE Mo$ ---- VARIABLE $ D == [][$' = `^X+X`]_$ ====
        ==> o$ == INSTANCE Mo$ WITH $ <- `^X` ==> o$!D"""
# For an instance of the whole module.
SUBSTITUTIONS = r"""x <- y, y <- x; Boss <- Aide, Aide <- Boss; N <- N + 1; Flag <- ~Flag;
    Some <- Proc \ Some; Nums <- 0..N; Nil <- Own, Own <- Nil; Quorum <- SUBSET Some"""
ASSIGNMENTS = r"? \in `SX`; ? = `X`; ? = `X`; ? = `X`; ? = `X`; ? \in {`X`, `X`}"
LIBRARY = r"""Slot == 1..N
Keys == {1, 2, Own}
Either(c, a, b) == IF c THEN a ELSE b
Twice(F(_), a) == F(F(a))
Get(f, k, d) == IF k \in DOMAIN f THEN f[k] ELSE d
Largest(S) == IF S = {} THEN -1 ELSE CHOOSE a \in S : \A b \in S : a >= b
RECURSIVE Sum(_) Sum(S) == IF S = {} THEN 0 ELSE LET a == CHOOSE a \in S : TRUE IN a + Sum(S \ {a})
With(m, B) == IF m \in DOMAIN B THEN [B EXCEPT ![m] = @ + 1] ELSE B @@ (m :> 1)
Without(m, B) == IF m \in DOMAIN B THEN [B EXCEPT ![m] = @ - 1] ELSE B"""
CONSTANTS = {
    "Proc": "{p1, p2, p3}", "Boss": "p1", "Aide": "p2", "Some": "{p2, p3}", "Nil": "Nil", "N": "2",
    "Own": "Own", "Flag": "TRUE", "Nums": "{1, 2}", "Quorum": "{{p1, p2}, {p2, p3}, {p1, p3}}",
}  # fmt: skip


class Node(NamedTuple):
    """An expression. One of the same ``type`` may replace it, and so may the ``simplest`` text."""

    type: str
    parts: tuple["str | Node", ...]
    simplest: str = ""

    def render(self, definitions: list[str]) -> str:
        """Return the text, and append the definitions that it needs."""
        text = "".join(x if isinstance(x, str) else x.render(definitions) for x in self.parts)
        *defined, text = text.split(" ==> ")
        definitions += [x for x in defined if x not in definitions]
        return text if not self.type or re.fullmatch(r'[\w"]+|{}|<<>>', text) else f"({text})"

    def descendants(self) -> Iterator["Node"]:
        for part in self.parts:
            if isinstance(part, Node):
                yield part
                yield from part.descendants()

    def simplifications(self) -> Iterator["Node"]:
        """Yield this expression with one part replaced, the outermost parts first."""
        if self.simplest:
            yield Node(self.type, (self.simplest,))
            yield from (x for x in self.descendants() if x.type == self.type)
        for i, part in enumerate(self.parts):
            for other in part.simplifications() if isinstance(part, Node) else ():
                yield self._replace(parts=(*self.parts[:i], other, *self.parts[i + 1 :]))


@cache
def first_type(text: str) -> str:
    needed = length = 1
    while needed := needed - 1 + ARITY.get(text[length - 1], 0):
        length += 1
    return text[:length]


def match(pattern: str, type_: str, known: dict[str, str]) -> dict[str, str] | None:
    """Extend the ``known`` type variables so that the pattern becomes the type."""
    known = dict(known)
    for letter in pattern:
        part = known.setdefault(letter, first_type(type_)) if letter in "XYZ" else letter
        if not type_.startswith(part):
            return None
        type_ = type_[len(part) :]
    return known


@cache
def split_forms(forms: str) -> list[str]:
    return [" ".join(form.split()) for form in forms.split(";")]


@cache
def forms_for(type_: str, *, literal: bool) -> list[tuple[str, dict[str, str]]]:
    return [
        (form, known)
        for pattern, forms in (LITERALS if literal else FORMS).items()
        if (known := match(pattern, type_, {})) is not None
        for form in split_forms(forms)
    ]


def substitute(pattern: str, known: dict[str, str]) -> str:
    return "".join(known.get(letter, letter) for letter in pattern)


@cache
def simplest_literal(type_: str) -> str:
    form, known = forms_for(type_, literal=True)[0]
    form = form.replace("$", f"j{type_}")
    return re.sub(r"`!?(\w+).*?`", lambda x: f"({simplest_literal(substitute(x[1], known))})", form)


class ModuleDrawer:
    """``names`` maps what an expression may read, such as `x`, `x'` and `u3`, to its type."""

    def __init__(self, seed: int) -> None:
        self.draw, self.made = random.Random(seed), 0
        self.level = 0  # names are numbered by nesting, so that different scopes share them
        self.drawn: list[tuple[Node, dict, int]] = []
        self.records: dict[str, str] = {}
        self.loosely_typed = self.draw.choice([0.05, 0.2, 0.4, 0.5])
        self.processes = self.draw.choice(["Proc", "Proc", "Proc", "Some"])
        self.is_incremental = False
        self.barred = set(self.draw.choice(["", "", "UNk"]))
        self.variables = {
            name: next(filter(self.admits, map(self.type, repeat(depth))))
            for name, depth in zip("xyz", (self.draw.choice([1, 2, 2, 3]), 1, 0), strict=True)
        }
        self.valueless = self.draw.choice([0, 0.03, 0.1, 0.2])

    def type(self, depth: int) -> str:
        choice = self.draw.choice
        if not depth or self.draw.random() < 0.15:
            return choice("iiiiiipppssbbkn")
        kind = choice("SSSSQQQDDDDFFBOONGGTRU")
        parts = [self.type(depth - 1) for _ in range(ARITY[kind])]
        return kind + "".join([choice(KEYS), parts[1]] if kind in "DF" else parts)

    def similar_type(self, type_: str) -> str:
        """Replace one part of a type by one that shares values with it."""
        part = first_type(type_[(i := self.draw.choice([0, *range(len(type_))])) :])
        pairs = [x.split("=")[::way] for x in SIMILAR.split() for way in (1, -1)]
        free = {x: self.type(self.draw.randrange(2)) for x in "XYZ"}
        others = [
            substitute(b, free | x) for a, b in pairs if (x := match(a, part, {})) is not None
        ]
        return type_[:i] + self.draw.choice(others) + type_[i + len(part) :]

    def admits(self, types: str) -> bool:
        """Mostly keep to one type of each kind of record. The import merges them, and then refuses
        more, or declares a condition that excuses every lost error."""
        records = dict(self.records)
        found = [first_type(types[i:]) for i, kind in enumerate(types) if kind in "RGU"]
        if all(records.setdefault(x[0], x) == x for x in found) and not self.barred & {*types}:
            self.records = records
            return True
        return self.draw.random() < self.loosely_typed

    def instantiate(self, forms: list, names: dict) -> tuple[str, dict]:
        """Choose a form and its type variables, mostly so that a name fits a hole."""
        types = [first_type(t[i:]) for t in names.values() for i in (0, 0, *range(len(t)))]
        while True:
            form, known = self.draw.choice(forms)
            holes = [x.lstrip("!^").split("+")[0] for x in form.split("`")[1::2]]
            for hole in (x for x in holes if {*x} & {*"XYZ"} - known.keys()):
                fits = [x for t in types if (x := match(hole, t, known))]
                known = self.draw.choice(fits) if fits and self.draw.random() < 0.85 else known
            known = {x: known.get(x) or self.type(self.draw.randrange(2)) for x in "XYZ"}
            if self.admits(substitute("".join(holes), known)):
                return form, known

    def fill(self, forms: list, names: dict, depth: int, targets: tuple = ()) -> tuple:
        """Fill the holes of one of the forms."""
        form, known = self.instantiate(forms, names)
        form = self.processes if form == "Proc" else form
        self.made, level, is_top = self.made + 1, self.level, "==>" in form
        form = form.replace("o$", f"Op{self.made}") if is_top else form
        new = ("u0", "w0") if is_top else (f"u{level}", f"w{level}")
        parts: list = form.replace("$$", new[1]).replace("$", new[0]).split("`")
        for i in range(1, len(parts), 2):
            type_, *bound = substitute(parts[i].lstrip("!^"), known).split("+")
            kept = {"!": "", "^": "xyz"}.get(parts[i][0], "xyzuw")
            inside = {x: t for x, t in names.items() if x[0] in kept}
            inside |= zip(new, bound, strict=False)
            self.level = 1 if parts[i][0] == "^" else level + ("$" in form)
            if type_ == "a":
                parts[i] = self.action(targets, inside, depth)
            elif type_ == "=":
                parts[i] = self.update(targets[0], inside, depth)
            elif type_ == "t":
                primed = {f"{x}'": t for x, t in self.variables.items()}
                parts[i] = self.expression("b", inside | primed, depth)
            elif type_ == "e":
                inside = {x: t for x, t in inside.items() if "'" not in x}
                changed = (self.draw.choice("xyz") + "'",) if "z" in inside else ()
                parts[i] = self.action(changed, inside, depth)
            else:
                deep = 0 if "`=`" in form else depth
                parts[i] = self.expression(type_, inside, deep)
        self.level = level
        return tuple(parts)

    def expression(self, type_: str, names: dict, depth: int) -> Node:
        chance, choice = self.draw.random, self.draw.choice
        fitting, inside = [x for x, t in names.items() if t == type_], names
        forms, is_value = forms_for(type_, literal=True), type_[0] not in "AI"
        if chance() < 0.1:  # many rules look for equal texts
            for node, needed, level in self.drawn[:-15:-1]:
                if node.type == type_ and level >= self.level and needed.items() <= names.items():
                    return node
        if (
            names
            and is_value
            and type_ != "b"
            and -1 <= depth < 1
            and chance() < self.loosely_typed
        ):
            other = self.expression(self.similar_type(type_), names, depth)
            return Node(type_, (other,), simplest_literal(type_))
        if names and is_value and 0 <= depth < 2 and chance() < self.valueless:
            forms = [(x, {}) for x in split_forms(VALUELESS)]
        elif fitting and chance() < (0.75 if depth <= 0 else 0.2 / depth):
            forms = [(x, {}) for x in (*fitting, fitting[-1])]
        elif depth > 0 and {"x'", "y'", "z'"} <= {*names} and is_value and chance() < 0.1:
            forms, inside = [("`X`'", {"X": type_})], {x: names[x] for x in names if "'" not in x}
        elif depth >= -(type_ == "b" and bool(names)) and chance() < (0.95 if depth > 0 else 0.4):
            own = forms_for(type_, literal=False)
            generic = [(x, {"X": type_}) for x in split_forms(GENERIC)] * (is_value and depth >= 0)
            pool = (own if chance() < 0.7 else generic) or forms
            drawn = [choice(pool) for _ in range(4)]
            reading = [x for x in drawn if reads_a_name(*x, names)]
            forms = (reading * 3 + drawn) if depth > 0 else reading or forms
        node = Node(type_, self.fill(forms, inside, depth - 1), simplest_literal(type_))
        self.drawn.append((node, names, self.level))
        return node

    def update(self, name: str, names: dict, depth: int) -> Node:
        """Draw a chain of changes that starts at a variable. ``depth`` falls from 0."""
        type_ = self.variables[name]
        forms = [
            (form, known)
            for pattern, forms in UPDATES.items()
            if (known := match(pattern, type_, {})) is not None
            for form in split_forms(forms)
        ]
        if self.draw.random() < -0.4 * depth:
            return Node(type_, (name,))
        return Node(type_, self.fill(forms, names, depth - 1, (name,)), name)

    def action(self, targets: tuple, names: dict, depth: int) -> Node:
        """Draw a formula that gives values to the ``targets``, which are primed except in Init."""
        chance, types = self.draw.random, {x: self.variables[x[0]] for x in targets}
        if not targets:
            return self.expression("b", names, depth)
        simplest = r" /\ ".join(
            f"{x} = {x[0] if x[1:] else f'({simplest_literal(t)})'}" for x, t in types.items()
        )
        if depth > 0 and chance() < 0.35:
            parts = self.fill([(x, {}) for x in split_forms(ACTIONS)], names, depth - 1, targets)
        elif targets[1:] or (depth >= 0 and chance() < 0.1):
            first = self.action(targets[:1], names, depth)
            assigned = {targets[0]: types[targets[0]]} if depth >= 0 else {}
            rest = self.action(targets[1:], names | assigned, min(depth, 0))
            parts = (first, r" /\ ", rest)
        elif targets[0][1:] and chance() < (0.5 if depth == 0 else 0):
            parts = (f"UNCHANGED {targets[0][0]}",)
        elif self.is_incremental and targets[0] in ("x'", "y'"):
            parts = (f"{targets[0]} = ", self.update(targets[0][0], names, 0))
        elif self.is_incremental and types[targets[0]][0] == "B":
            parts = (f"{targets[0]} = EmptyBag",)
        else:
            forms = split_forms(ASSIGNMENTS)[depth < 0 :]
            form = self.draw.choice(forms).replace("?", targets[0])
            parts = self.fill([(form, {"X": types[targets[0]]})], names, depth)
        return Node("a" + "".join(targets), parts, simplest)

    def decorate(self, step: Node) -> Node:
        """Sometimes give an action a subscript."""
        form = self.draw.choice(["[?]_<<x, y, z>>", "<<?>>_x", "<<?>>_<<y, z>>", *"?" * 9])
        before, after = form.split("?")
        return step._replace(parts=(before, step, after))

    def values(self) -> Node:
        """Define `Of_x1` and so on as values of each variable, after adding some simple ones."""
        self.variables |= {"xi": "i", "xp": "p", "xs": "s", "xb": "b"}
        parts = []
        for (name, type_), i in product(self.variables.items(), range(VALUES)):
            parts += [f"Of_{name}{i} == ", self.expression(type_, {}, -1), "\n"]
        return Node("", tuple(parts))

    def arbitrary_application(self) -> Node:
        """Give any form an operand of any type. TLC accepts more than the types of the forms."""
        choice, names = self.draw.choice, self.variables
        texts = [GENERIC, UNTYPED, UNTYPED, *(x for t, x in FORMS.items() if t != "IX")]
        parts = [*self.fill([(choice(split_forms(";".join(texts))), {})], names, -1)]
        holes = [i for i in range(1, len(parts), 2) if parts[i].type[0] in ARITY]
        i = choice(holes or range(1, len(parts), 2))
        if parts[i].type[0] != "a":
            near = self.similar_type(parts[i].type.replace("A", "S").replace("I", "S"))
            type_ = choice([near, near, names["x"], names["y"], self.type(1), self.type(2)])
            self.level = 1
            parts[i], self.level = self.expression(type_, names, -1), 0
        return Node("?", tuple(parts))

    def any_expression(self) -> Node:
        self.records = {x: t for x, t in self.records.items() if t in str(self.variables)}
        type_ = self.draw.choice(["b", "b", "b", self.type(1), *self.variables.values()])
        if self.draw.random() < 0.7:
            return self.arbitrary_application()
        node = self.expression(type_, self.variables, self.draw.choice([1, 2]))
        return node if 2 < len([*node.descendants()]) < 40 else self.any_expression()

    def module(self) -> Node:
        """The variable `pc` selects an action, so that an error in one does not hide the others."""
        choice, names = self.draw.choice, self.variables
        self.loosely_typed, self.valueless = self.loosely_typed / 3, self.valueless / 2
        initial_depth = choice([-1, 0, 1])
        if self.draw.random() < 0.6:
            self.is_incremental, self.records, self.loosely_typed = True, {}, 0.02
            stored, initial_depth = choice(STORED.split()), -1
            names |= {"x": stored, "y": choice([stored, "p", "Oi", "Gi"]), "z": choice("ip")}
            self.valueless /= 4
        primed = {f"{x}'": t for x, t in names.items()}
        initial = self.action(tuple(names), {}, initial_depth)
        if self.draw.random() < 0.4:
            cases = (initial, r" \/ ", self.action(tuple(names), {}, initial_depth + 1))
            initial = initial._replace(parts=cases)
        parts = [r"Init == pc \in 0..2 /\ ", initial, "\nNext =="]
        for i, depth in enumerate([-1, 1, 2 - self.is_incremental]):
            step = self.action(
                tuple(self.draw.sample(list(primed), 3)),
                names if i or self.is_incremental else {},
                depth,
            )
            step = self.decorate(step) if i == 1 else step
            parts += [f"\n  \\/ pc = {i} /\\ (pc' = pc /\\ ", step, ")"]
            if i == 0 and self.draw.random() < 0.25:
                parts += [r" \cdot (pc' = pc /\ ", self.action(tuple(primed), names, 1), ")"]
        parts += ["\nInv == pc < 3 /\\ ", self.expression("b", names, choice([0, 1]))]
        steps = self.fill([(x, {}) for x in split_forms(PROPERTIES)], names, choice([-1, 0, 0, 1]))
        parts += ["\nSteps == ", Node("property", steps, "[][TRUE]_x")]
        if self.draw.random() < 0.25:
            given = ", ".join(self.draw.sample(split_forms(SUBSTITUTIONS), 3))
            parts.append(Node("", (f"\nWITH {given}",), " "))
        return Node("", tuple(parts))


def reads_a_name(form: str, known: dict[str, str], names: dict[str, str]) -> bool:
    """Whether a name fits a hole that takes a compound value."""
    holes = [x for x in form.split("`")[1::2] if x.isalpha() and (x[1:] or not known)]
    return any(match(x, t, known) is not None for x in holes for t in names.values())


def render_module(module: Node) -> tuple[str, str]:
    """Return the body of a module and its configuration. A last line that starts with WITH moves
    the rest into a module that is instantiated."""
    lines: list[str] = []
    body = module.render(lines)
    words = set(re.findall(r"\w+", " ".join([*lines, body])))
    lines[:0] = [x for x in LIBRARY.split("\n") if re.findall(r"[A-Z][a-z]+", x)[0] in words]
    words |= {"Proc", *re.findall(r"\w+", " ".join(lines))}
    constants = [x for x in CONSTANTS if x in words]
    head = [
        "EXTENDS Integers, Sequences, FiniteSets, TLC, SequencesExt, BagsExt",
        f"CONSTANTS {', '.join(constants)} VARIABLES pc, x, y, z"
        + ", xi, xp, xs, xb" * ("Init" not in words),
    ]
    body, _, substitutions = body.partition("\nWITH ")
    if substitutions:
        lines = [head.pop(), *lines, body, "===="]
        head.append("---- MODULE Whole ----")
        lines += [lines[0], f"Inner == INSTANCE Whole WITH {substitutions}"]
        body = "\n".join(f"{x} == Inner!{x}" for x in ("Init", "Next", "Inv", "Steps"))
    given = " ".join(f"{x} = {CONSTANTS[x]}" for x in constants)
    checked = "INIT Init NEXT Next INVARIANT Inv PROPERTY Steps CHECK_DEADLOCK FALSE"
    return "\n".join([*head, *lines, body]), f"CONSTANTS {given} " + checked * ("Init" in words)
