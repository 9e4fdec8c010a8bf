"""Random TLA+ modules, mostly with a meaning: each expression is drawn for a type."""

import random
import re

# In a form, `t` is an expression of the type t, `t+u` one that also knows the new name $ of type u,
# and `t+u+v` one that knows $ and $$. Types: b truth, i number, p process, S set of numbers, P set
# of processes, q sequence, f function of processes, r record, R set of records, B bag of numbers.
LEAVES = {
    "b": ["TRUE", "FALSE", "n > 1", "s = {}", "w = p1"],
    "i": ["0", "1", "2", "-1", "n", "n", "f[w]", "Len(q)"],
    "p": ["p1", "p2", "w", "w"],
    "S": ["s", "s", "{}", "0..2"],
    "P": ["Proc", "{w}"],
    "q": ["q", "q", "<<>>", "<<2, 1>>"],
    "f": ["f"],
    "B": ["SetToBag(s)", "BagAdd(n :> 2, 1)"],
    "r": ["[k |-> n, by |-> w]", '[by |-> p2, k |-> 0, say |-> "no"]'],
    "R": ["net", "net", "[k : 0..1, by : Proc]"],
}
FORMS = {
    "b": r"""`b` /\ `b`; `b` \/ `b`; `b` => `b`; `b` <=> `b`; ~`b`; `i` < `i`; `i` >= `i`;
        `i` = `i`; `i` <= `i`; `i` > `i`;
        `p` # `p`; `S` = `S`; `q` = `q`; `f` = `f`; `i` \in `S`; `r` \notin `R`; `S` \subseteq `S`;
        \A $ \in `S` : `b+i`; \E $ \in `R` : $.k > 0 /\ `b+r`; \A $ \in `R` : $.by = p1 => `b+r`;
        \E $ \in `P`, $$ \in `S` : `b+p+i`; \E $ \in SUBSET `P` : `b+P`; `f` \in [`P` -> `S`];
        `q` \in Seq(`S`); `q` \in [1..2 -> Nat]; `S` \in SUBSET (Nat \ `S`); `i` \in DOMAIN `q`;
        `R` \subseteq [k : `S`, by : `P`] \cup [k : Int, by : Proc, say : STRING];
        <<`i`, `p`>> \in `S` \X `P`; <<`i`, `S`>> = <<`i`, `S`>>; `i` \in `i`..`i`;
        \E <<$, $$>> \in `S` \X `P` : `b+i+p`; ENABLED (n' \in `S` /\ n' > `i`); Even(`i` % 5);
        "say" \in DOMAIN `r`; IsPrefix(`q`, `q`); Contains(`q`, `i`); BagIn(`i`, `B`); `B` = `B`;
        `S` \in {$ \in SUBSET Nat : `b+S`}; `i` \in 0..20""",
    "i": r"""`i` + `i`; `i` - `i`; `i` * `i`; -`i`; `i` % 3; `i` \div 2; 2 ^ (`i` % 3); `f`[`p`];
        `r`.k; Len(`q`); Cardinality(`S`); Cardinality(`R`); Sum(`S`); Head(Append(`q`, 1));
        Or(q # <<>>, Head(q), `i`); Twice(LAMBDA $ : `i+i`, `i`); (`i` * 1000000007) % 5;
        FoldSet(LAMBDA $, $$ : $ + $$ + `i`, 0, `S`); CASE `b` -> `i` [] OTHER -> `i`;
        LET g$[$ \in 0..3] == IF $ = 0 THEN `i` ELSE g$[$ - 1] + `i+i` IN g$[`i` % 4];
        [$ \in 0..1, $$ \in Proc |-> `i+i+p`][`i` % 2, `p`]; Tower[`i` % 3];
        Max(`S` \cup {0}); Min(`S` \cup {1}); SumSet(`S`); Quantify(`R`, LAMBDA $ : `b+r`);
        FoldLeft(LAMBDA $, $$ : `i+i+i` - $, `i`, `q`); FoldFunction(-, `i`, `f`); SumFunction(`f`);
        Last(<<0>> \o `q`); BagCardinality(`B`); CopiesIn(`i`, `B`); ReduceSet(-, `S`, `i`);
        FoldBag(LAMBDA $, $$ : `i+i+i` - $, 1, `B`); SumFunction(Restrict(`f`, `P`));
        CHOOSE $ \in `S` \cup {3} : $ = 3 \/ `b+i`; (`q` \o <<0>>)[1 + (`i` % 2)]""",
    "p": r"`r`.by; CHOOSE $ \in Proc : $ = p3 \/ `b+p`",
    "S": r"""{`i`, `i`}; `S` \cup `S`; `S` \cap `S`; `S` \ `S`; `i`..2; {$ \in `S` : `b+i`};
        {`i+r` : $ \in `R`}; {`i+i+p` : $ \in `S`, $$ \in `P`}; UNION {`S+p` : $ \in `P`};
        DOMAIN `q`; Range(`f`); `S` \cap Nat; `S` \ Nat; CHOOSE $ \in {`S`, `S`} : TRUE;
        DOMAIN (`q` @@ (`i` :> 0))""",
    "P": r"{`p`, `p`}; `P` \ `P`; {$ \in `P` : `b+p`}; DOMAIN `f`",
    "q": r"""<<`i`, `i`>>; Append(`q`, `i`); Tail(<<`i`>> \o `q`); [`q` EXCEPT ![`i`] = @ + 1];
        SelectSeq(`q`, LAMBDA $ : `b+i`); [$ \in 1..(`i` % 3) |-> `i+i`]; SubSeq(q, 2, Len(q));
        (1 :> `i`) @@ `q`; Reverse(`q`); CHOOSE $ \in {`q`, `q`} : TRUE; Front(`q`);
        SetToSeq(`S`)""",
    "B": "SetToBag(`S`); `B` (+) `B`; `B` (-) `B`; BagAdd(`B`, `i`); BagRemove(`B`, `i`)",
    "f": r"""[$ \in Proc |-> `i+p`]; [`f` EXCEPT ![`p`] = `i`, ![`p`] = @ - 1]; (`p` :> `i`) @@ `f`;
        CHOOSE $ \in [Proc -> {`i`, 1}] : $[`p`] = 1; [<<`f`>> EXCEPT ![1][`p`] = @ + `i`][1]""",
    "r": r"""[k |-> `i`, by |-> `p`]; [`r` EXCEPT !.k = `i`]; CHOOSE $ \in `R` \cup {`r`} : TRUE;
        [k |-> 0, by |-> `p`, say |-> "n" \o (IF `b` THEN "o" ELSE "ay")]""",
    "R": r"`R` \cup {`r`}; `R` \ {`r`}; {$ \in `R` : `b+r`}; [k : {`i`}, by : `P`]",
}
ANY = ["IF `b` THEN `?` ELSE `?`", r"LET $ == `i` IN IF `b+i` THEN `?+i` ELSE `?+i`"]
CHANGES = {
    "n": ["n' = `i` % 4", r"n' \in `S` \cap 0..3"],
    "w": ["w' = `p`", r"w' \in `P`"],
    "s": [r"s' = `S` \cap -1..3", r"IF `b` THEN s' = {n} ELSE UNCHANGED s"],
    "q": ["q' = Short(`q`)"],
    "f": ["f' = `f`", r"f' = `f` \/ f' = f"],
    "net": ["net' = `R`", r"net' = net \cup {`r`}"],
}
HEAD = r"""EXTENDS Integers, Sequences, FiniteSets, TLC, SequencesExt, BagsExt
CONSTANTS p1, p2, p3
VARIABLES n, w, s, q, f, net
Proc == {p1, p2, p3}
RECURSIVE Sum(_), Even(_), Odd(_)
Sum(S) == IF S = {} THEN n ELSE LET x == CHOOSE x \in S : TRUE IN x + Sum(S \ {x})
Even(i) == IF i = 0 THEN w # p2 ELSE Odd(i - 1)
Odd(i) == IF i = 0 THEN n = 2 ELSE Even(i - 1)
Tower[i \in Nat] == IF i = 0 THEN Len(q) ELSE 2 * Tower[i - 1]
Or(test, a, b) == IF test THEN a ELSE b
Twice(F(_), x) == F(F(x))
Short(x) == IF Len(x) > 2 THEN SubSeq(x, 2, 3) ELSE x
Init == /\ n \in 0..2 /\ w \in {p1, p2} /\ s \in {{}, {1, n}} /\ q = <<n>>
        /\ f = [p \in Proc |-> IF p = w THEN 1 ELSE n] /\ net = {[k |-> 1, by |-> w]}
"""


class Drawer:
    def __init__(self, seed: int) -> None:
        self.draw = random.Random(seed)
        self.made = 0

    def filled(self, form: str, names: dict[str, str], depth: int) -> str:
        self.made += 1
        new = f"x{self.made}", f"y{self.made}"

        def hole(found: re.Match[str]) -> str:
            kind, *bound = found[1].split("+")
            return self.of(kind, names | dict(zip(new, bound, strict=False)), depth)

        return re.sub("`(.*?)`", hole, form.strip().replace("$$", new[1]).replace("$", new[0]))

    def of(self, kind: str, names: dict[str, str], depth: int) -> str:
        if not depth or self.draw.random() < 0.15:
            known = [name for name in names if names[name] == kind]
            return f"({self.draw.choice(LEAVES[kind] + 5 * known)})"
        form = self.draw.choice(FORMS[kind].split(";") + ANY).replace("?", kind)
        return f"({self.filled(form, names, depth - 1)})"

    def action(self) -> str:
        changed = self.draw.sample(list(CHANGES), 2)
        over, kind = self.draw.choice([("Proc", "p"), ("net", "r"), ("s", "i"), ("{1}", "i")])
        forms = [r"`b` \/ `b`", *(self.draw.choice(CHANGES[v]) for v in changed)]
        parts = [f"({self.filled(form, {'c': kind}, 3)})" for form in forms]
        parts.append(f"UNCHANGED <<{', '.join(v for v in CHANGES if v not in changed)}>>")
        return rf"\E c \in {over} : " + r" /\ ".join(parts)

    def temporal(self, depth: int) -> str:
        if not depth:
            states = [f"x {sign} {i}" for sign in "=#<" for i in range(4)]
            return f"({self.draw.choice([*states, 'y', 'WF_x(A)', 'SF_x(B)', '<><<C>>_x'])})"
        forms = ["[]<>?", "<>[]?", "<>?", "<>?", "? ~> ?", r"<>? \/ []?", "[]<>? => <>?"]
        forms = forms if depth == 1 else ["<>?", "(x = 1) ~> ?", r"? \/ []y"]
        return re.sub(r"\?", lambda _: self.temporal(depth - 1), f"({self.draw.choice(forms)})")


def of_values(seed: int) -> tuple[str, str]:
    """A module that computes much, and its configuration."""
    d = Drawer(seed)
    lines = [f"{name} == {d.action()}" for name in "ABC"]
    lines.append(r"Next == A \/ B \/ " + d.draw.choice(["C", "C", "C", r"(C \cdot A)"]))
    lines += [
        d.filled(form, {}, 2)
        for form in (
            r"Inv == `b` \/ `b`",
            r"Within == n < 2 \/ `b`",
            r"Allowed == n' >= n \/ `b`",
            r"Steps == [][`b` \/ `i`' >= `i`]_<<n, s>>".replace("`i`'", "(f[w] + Sum(s))'"),
        )
    ]
    config = "CONSTANTS p1 = p1 p2 = p2 p3 = p3 INIT Init NEXT Next INVARIANT Inv PROPERTY Steps "
    return HEAD + "\n".join(lines), config + d.draw.choice(
        ["", "CONSTRAINT Within", "ACTION_CONSTRAINT Allowed"]
    )


def of_behaviours(seed: int) -> tuple[str, str]:
    """A small graph with fairness and claims about the long run."""
    d = Drawer(seed)
    lines = ["EXTENDS Naturals", "VARIABLES x, y"]
    for name in "ABC":
        pairs = ", ".join(f"<<{d.draw.randrange(5)}, {d.draw.randrange(5)}>>" for _ in range(4))
        lines.append(rf"{name} == \E e \in {{{pairs}}} : x = e[1] /\ x' = e[2]")
    fair = [
        f"{d.draw.choice(['WF', 'SF', 'SF'])}_x({name})"
        for name in d.draw.sample("ABC", d.draw.choice([2, 3, 3]))
    ]
    lines.append(r"Next == (A /\ y' = ~y) \/ ((B \/ C) /\ y' = y)")
    lines.append(r"Spec == x \in 0..1 /\ y = FALSE /\ [][Next]_<<x, y>> /\ " + r" /\ ".join(fair))
    lines += [f"P{i} == {d.temporal(1 + i // 4)}" for i in range(6)]
    return "\n".join(lines), "SPECIFICATION Spec PROPERTIES P0 P1 P2 P3 P4 P5 CHECK_DEADLOCK FALSE"


# Of processes, which are all alike: a an action, e the record of one, g a function of them.
PARTS = {
    "p": "c; c; w; g[`p`].to; `e`.to",
    "i": r"""0; 1; g[c].k; `e`.k; t[1]; t[2]; t[1 + (`i` % 2)]; Len(`e`.log); (`i` + 1) % 3;
        Cardinality(DOMAIN `e`) % 3; [t EXCEPT ![1 + (`i` % 2)] = `i`][2];
        LET $[$j \in 0..2] == IF $j = 0 THEN `i` ELSE $[$j - 1] IN $[`i`]""",
    "b": r"""w # c; c \in on; t[1] = 0; `i` <= `i`; `e` # `e`; `p` = `p`; `b` \/ `b`; `g` = g;
        \A $ \in on : g[$].k <= `i`; \E $ \in P : `g`[$].k = `i`""",
    "e": r"""g[c]; g[c]; g[w]; `g`[`p`]; [`e` EXCEPT !.k = `i`]; [`e` EXCEPT !.to = `p`];
        [`e` EXCEPT !.log = IF `b` THEN <<`i`>> ELSE <<0, `i`>>]; IF `b` THEN `e` ELSE `e`;
        LET $ == `e` IN [$ EXCEPT !.k = $.log[1]]""",
    "g": r"""g; [g EXCEPT ![c].k = (@ + 1) % 3]; [g EXCEPT ![w] = g[c]]; [`g` EXCEPT ![`p`] = `e`];
        [`g` EXCEPT ![c].k = `i`]; IF `b` THEN `g` ELSE `g`; [$ \in P |-> g[g[$].to]]""",
    "a": r"""g' = `g` /\ UNCHANGED <<w, t, on>>; g' = `g` /\ w' = `p` /\ UNCHANGED <<t, on>>;
        t' = [t EXCEPT ![2] = `i`] /\ on' = on \cup {`p`} /\ UNCHANGED <<g, w>>;
        t' = [t EXCEPT ![1] = t[2], ![3] = 0] /\ on' = on \ {c} /\ UNCHANGED <<g, w>>;
        g' = `g` /\ g'[`p`].k # `i` /\ t' = <<t[2], `i`>> /\ UNCHANGED <<w, on>>""",
}


def of_processes(seed: int) -> tuple[str, str]:
    """A module that reads and changes parts of functions, and its configuration."""
    draw = random.Random(seed)

    def filled(form: str, depth: int) -> str:
        def hole(found: re.Match[str]) -> str:
            forms = PARTS[found[1]].split(";")
            return f"({filled(draw.choice(forms if depth else forms[:3]), depth - 1)})"

        return re.sub("`(.)`", hole, form.strip().replace("$", f"x{depth}"))

    module = r"""EXTENDS Naturals, Sequences, FiniteSets, TLC
CONSTANT P
VARIABLES g, w, t, on
Init == /\ w \in P /\ t \in {<<0, 1>>, <<2, 0>>} /\ on = {w}
        /\ \E f \in [P -> 0..1] : g = [p \in P |-> [k |-> f[p], to |-> p, log |-> <<0>>]]
A == \E c \in P : `a`
B == \E c \in on : `b` /\ (`a` \/ `a`)
C == \E c \in P : IF `b` THEN `a` ELSE `b` /\ `a`
Next == A \/ B \/ C
Typed == g \in [P -> [k : 0..2, to : P, log : Seq(0..1)]]
Inv == \A c \in on : g[c].k < 2 \/ (`b` /\ `b`)
Within == \A c \in P : g[c].k < 2 \/ `b`
All == Permutations(P)"""
    more = [x for x in ("CONSTRAINT Within", "SYMMETRY All") if draw.random() < 0.4]
    given = "CONSTANT P = {p1, p2, p3} INIT Init NEXT Next INVARIANT Typed Inv "
    return filled(module, 3), given + " ".join(more)
