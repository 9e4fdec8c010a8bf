"""Random TLA+ models for the differential test against TLC: two modules and a configuration.

``Base`` is a small state machine. ``It`` extends or instantiates it, states properties, and may
refine another instance of it. The grammar treats the processes alike, so SYMMETRY is sound.
"""

from __future__ import annotations

import random
import re

from . import drawn

# In a production, `k` is a phrase of the kind k, and `k+i` one that also knows the new name $ of
# the kind i. Kinds: i number, b truth value, S set of numbers, p process, t predicate of a step.
LEAVES = {
    "i": "x; x; y; y; 0; 1; 2; K; Limit; Cardinality(s); Total",
    "b": "x = 0; x < 2; y = 1; x # y; x > y; s = {}; Low; TRUE; y \\in s",
    "S": "s; s; {x}; 0..K; {0, 2}; 0..y",
    "t": "x' >= x; y' = y; x' # y; s \\subseteq s'; Total' >= Total; UNCHANGED x; Low'",
}
FORMS = {
    "i": r"""`i` + `i`; `i` * `i`; IF `b` THEN `i` ELSE `i`; Shift(`i`); Cardinality(`S`);
        LET $ == `i` IN $ + `i+i`; CHOOSE $ \in `S` \cup {3} : $ >= `i` % 4;
        Cardinality({$ \in Proc : f[$] = `i`}); Apply(LAMBDA $ : `i+i`, `i`); Apply(Shift, `i`);
        [a |-> `i`, b |-> `i`].b; <<`i`, `i`>>[1 + (`i` % 2)]; CASE `b` -> `i` [] OTHER -> `i`""",
    "b": r"""`i` < `i`; `i` = `i`; `i` # `i`; `b` /\ `b`; `b` \/ `b`; `b` \/ `b`; ~`b`; `b` => `b`;
        `b` <=> `b`; `i` \in `S`; `S` \subseteq `S`; \E $ \in `S` : `b+i`; \A $ \in `S` : `b+i`;
        \A $ \in Proc : f[$] <= `i`; \E $ \in Proc : f[$] = `i`; Guard(`i`)""",
    "S": r"""`S` \cup `S`; `S` \ `S`; {`i`, `i`}; {$ \in `S` : `b+i`}; {`i+i` : $ \in `S`}""",
    "t": r"""`t` \/ `t`; `t` \/ `t`; `t` /\ `t`; `b` => `t`; (`b`)'; (`i`)' >= `i`; ~`t`;
        UNCHANGED (`i`); Grows(`i`); [`t`]_x; <<`t`>>_<<x, y>>; IF `t` THEN `t` ELSE `b`""",
}
# ? stands for the variable.
NUMBER_UPDATES = r"""?' = `i` % 3; ?' = (? + 1) % 3; ?' = (? + 1) % 3; ? < 2 /\ ?' = ? + 1;
    ?' \in {$ % 3 : $ \in `S`}; \E $ \in `S` : ?' = `i+i` % 3; ?' = 0 \/ ?' = `i` % 3;
    IF `b` THEN ?' = `i` % 3 ELSE UNCHANGED ?; Assign(?, `i` % 3); Put(?', `i` % 3);
    CASE `b` -> ?' = 0 [] `b` -> ?' = 1 [] OTHER -> ?' = 2; ?' \in 0..2 /\ ?' # `i`;
    LET $ == ?' IN $ = `i` % 3; (`b` => ?' = 1) /\ ?' \in 0..2; [?' = `i` % 3]_?;
    <<?' \in 0..2>>_?; \A $ \in {`i` % 3} : ?' = $; Count(?', `i` % 3); next? = `i` % 3;
    \E $ \in 0..1, $$ \in 0..1 : ?' = (`i+i` + 2 * $$) % 3; Do(LAMBDA $ : ?' = `i+i` % 3)"""
UPDATES = {
    "x": NUMBER_UPDATES.replace("?", "x"),
    "y": NUMBER_UPDATES.replace("?", "y"),
    "s": r"s' = `S` \cap 0..1; s' = {}; s' \in SUBSET (s \cup {x % 2}); s' \subseteq `S` \cap 0..1",
    "f": r"""f' = [f EXCEPT ![p] = 1 - @]; f' = [f EXCEPT ![p] = `i` % 2];
        f[p] = 0 /\ f' = [f EXCEPT ![p] = 1]; f' = [$ \in Proc |-> IF $ = p THEN 0 ELSE f[$]]""",
}
INITIAL = r"""x = 0 /\ y = 0; x \in 0..1 /\ y = x; x = K % 3 /\ y \in {0, 2};
    (x = 0 \/ x = 2) /\ Put(y, 1); \E v \in 0..1 : x = v /\ y = 1 - v; Count(x, 1) /\ y = 0;
    x = 0 /\ y = Limit % 3; first = 1 /\ y = 0"""
BASE = r"""EXTENDS Integers, FiniteSets
CONSTANTS K, Proc
VARIABLES x, y, s, f
vars == <<x, y, s, f>>
first == x
nextx == x'
nexty == y'
Limit == 2
Shift(n) == n + K
Guard(n) == n < Limit
Low == x + y < 2
Total == x + y + Cardinality(s)
Apply(F(_), n) == F(n)
Do(F(_)) == \E n \in 0..1 : F(n)
Assign(v, n) == v' = n
Put(v, n) == v = n
Grows(v) == v' > v
RECURSIVE Count(_, _)
Count(v, n) == IF n = 0 THEN v = 0 ELSE v = n \/ Count(v, n - 1)"""
TEMPORAL = r"""[]<>`T`; <>[]`T`; <>`T`; `T` ~> `T`; `T` ~> `T`; [](`T` => <>`T`); `L` \/ `L`;
    `L` /\ `L`; `L` => `L`; ~`L`; [](`T` => []`T`); <>(`T` /\ <>`T`); []<><<`A`>>_vars;
    <>[][`A`]_vars; `F`; `F`; \A $ \in Proc : []<>(f[$] = 0); \E $ \in 0..2 : <>[](x = $);
    IF `T` THEN `L` ELSE `L`; `T` => `L`; []<>`T` \/ <>[]`T`; `T` ~> []`T`"""
FAIRNESS = r"""WF_vars(`A`); WF_vars(`A`); SF_vars(`A`); SF_vars(`A`); WF_x(`A`); SF_<<y, s>>(`A`);
    WF_vars(Next); WF_vars(Next); \A $ \in Proc : WF_vars(C($)); \A $ \in Proc : SF_f(C($));
    WF_Total(`A`)"""
CONDITIONAL_FAIRNESS = r"""[]<>`T`; (`F` \/ `F`); (<>[]`T` => []<>`T`); <>`T`; ([]<>`T` => []<>`T`);
    ([]<>`T` => []<><<`A`>>_vars); ([]<><<`A`>>_vars => []<>`T`); (<>[]`T` => `F`);
    (<>[]`T` \/ []<>`T` \/ []<>`T`); (`F` => `F`)"""
ACTIONS = r"A; B; A; B; Next; A \/ B; \E $ \in Proc : C($); A /\ `t`; `b` /\ B"
STATE = r"""`b`; `b`; `b`; x = 0; x = 1; y # 2; ENABLED (`A`); ~ENABLED <<`A`>>_x"""
VIEWS = r"""vars; <<x, y, s, f>>; <<x, s, f>>; <<y, f>>; <<x + y, s, f>>; <<x, y, s = {}, f>>;
    <<x, y>>; <<Total, x, y, s, f>>"""
LEVELS = [
    'Late == <<TheWhole, TLCGet("level") > 2>>',
    'Gap == TLCGet("level") # 3 \\/ TheWithin',
]
RENAMED = {"x": "u", "y": "v", "s": "t", "f": "g"}


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.names = 0

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def pick(self, productions: str, depth: int = 1, bound: tuple[str, ...] = ()) -> str:
        """Expand one of the productions, which semicolons separate."""
        self.names += 1
        new = f"n{self.names}"
        text = self.random.choice(productions.split(";")).strip()
        text = text.replace("$$", f"m{self.names}").replace("$", new)

        def expand(hole: re.Match[str]) -> str:
            kind, plus, _ = hole[1].partition("+")
            return f"({self.phrase(kind, depth, (*bound, new) if plus else bound)})"

        return re.sub("`(.*?)`", expand, text)

    def phrase(self, kind: str, depth: int, bound: tuple[str, ...]) -> str:
        if kind == "L":
            return self.pick(TEMPORAL if depth > 0 else "[]<>`T`; <>[]`T`; <>`T`", depth - 1)
        if kind in "TFA":
            return self.pick({"T": STATE, "F": FAIRNESS, "A": ACTIONS}[kind], 0)
        if depth <= 0 or self.chance(0.3):
            return self.pick(";".join([LEAVES[kind], *(bound * 4 if kind == "i" else ())]))
        return self.pick(FORMS[kind], depth - 1, bound)

    def action(self, *, of_process: bool = False) -> str:
        changed = self.random.sample("xxyys", self.random.choice([1, 1, 2]))
        changed = list(dict.fromkeys(changed + ["f"] * of_process))
        parts = [self.pick(UPDATES[v]) for v in changed]
        if rest := [v for v in UPDATES if v not in changed]:
            parts.append(f"UNCHANGED <<{', '.join(rest)}>>")
        self.random.shuffle(parts)
        if self.chance(0.5):
            parts.insert(0, self.pick("`b`"))
        if self.chance(0.2):
            parts.append(self.pick("`t`"))
        return " /\\ ".join(f"({part})" for part in parts)

    def base(self) -> str:
        fairness = [self.pick("`F`") for _ in range(self.random.choice([0, 1, 2, 2, 3]))]
        if self.chance(0.15):
            fairness.append(self.pick(CONDITIONAL_FAIRNESS))
        extra = r"; ; ; ; ; \/ (~ENABLED A /\ x' = 0 /\ UNCHANGED <<y, s, f>>); \/ UNCHANGED vars"
        lines = [
            BASE,
            rf"Init == ({self.pick(INITIAL)}) /\ s = {{}} /\ f = [q \in Proc |-> 0]",
            f"A == {self.action()}",
            f"B == {self.action()}",
            f"C(p) == {self.action(of_process=True)}",
            rf"Next == A \/ B \/ (\E q \in Proc : C(q)) {self.pick(extra)}",
            "Spec == " + r" /\ ".join(["Init", "[][Next]_vars", *fairness]),
            "Inv == " + self.pick(r"`b` \/ `b` \/ `T`; `b` \/ `b` \/ Total < 4; `T` \/ `T`", 2),
            "Step == " + self.pick(r"[][`t` \/ `t`]_vars; [][`t` \/ `A`]_x; [][`A` \/ `t`]_y", 2),
            f"Live == {self.pick(TEMPORAL)}",
            "Within == " + self.pick(r"Total < 4; `b` \/ `b`; x < 2 \/ `b`"),
            "Allowed == " + self.pick(r"`t` \/ `t`; x' >= x \/ `t`"),
            f"View == {self.pick(VIEWS)}",
            "Whole == " + self.pick("vars; <<x, y, y + 1, s, f>>; <<Total, x, y, f, s>>"),
        ]
        return "\n".join(lines)

    def root(self, base: str) -> tuple[str, str]:
        """Return the root module, and the prefix of the names that it takes from ``Base``."""
        head = "EXTENDS Integers, FiniteSets, TLC\nCONSTANTS K, Proc\n"
        same = head + "VARIABLES x, y, s, f\n"
        renamed = head + "VARIABLES u, v, t, g\n"
        renaming = ", ".join(f"{old} <- {new}" for old, new in RENAMED.items())
        k = self.pick("K; K; K + 1; 1")
        return self.random.choice(
            [
                *[("EXTENDS Base, TLC", "")] * 4,
                (f"{same}INSTANCE Base", ""),
                (f"{same}INSTANCE Base WITH x <- y, y <- x, K <- {k}", ""),
                (f"{renamed}I == INSTANCE Base WITH {renaming}, K <- {k}", "I!"),
                (f"{renamed}I(k) == INSTANCE Base WITH {renaming}, K <- k", f"I({k})!"),
                (f"{head}---- MODULE Inner ----\n{inner(base)}\n====\n"
                 f"VARIABLES u, v, t, g\nI == INSTANCE Inner WITH {renaming}", "I!"),
            ]
        )  # fmt: skip

    def model(self) -> dict[str, str]:
        base = self.base()
        root, prefix = self.root(base)
        taken = (
            "Spec",
            "Init",
            "Next",
            "Inv",
            "Step",
            "Live",
            "Within",
            "Allowed",
            "View",
            "Whole",
        )
        lines = [root, *(f"The{name} == {prefix}{name}" for name in taken)]
        lines += ["Three == 3", "Wide(n) == n # 1", "Same(n) == n", "Perms == Permutations(Proc)"]
        config = ["CONSTANTS Proc = {p1, p2}", self.pick("K = 1; K = 1; K = 2; K <- Three")]
        if "MODULE Inner" not in root and self.chance(0.4):
            named = "Limit <- [Base]Three; Guard <- [Base]Wide; Shift <- [Base]Same"
            plain = "; Limit <- Three; Limit = 1; Guard <- Wide; Shift <- Same; Low = TRUE"
            config.append(self.pick(named + plain * (not prefix)))
        checks = self.pick("Inv; Inv; Step; Inv Step; Live; Live; Live; Live; Refines; Deadlock")
        if checks == "Refines" and "MODULE Inner" in root:
            checks = "Live"
        if checks == "Refines":
            lines += self.refinement(renamed=bool(prefix))
        temporal = checks in ("Live", "Refines")
        both = "INIT TheInit NEXT TheNext"
        config.append(both if not temporal and self.chance(0.3) else "SPECIFICATION TheSpec")
        names = checks.replace("Deadlock", "").split()
        config += [f"{'INVARIANT' if x == 'Inv' else 'PROPERTY'} The{x}" for x in names]
        options = {
            "CHECK_DEADLOCK FALSE": checks != "Deadlock",
            "CONSTRAINT TheWithin": self.chance(0.2),
            "ACTION_CONSTRAINT TheAllowed": self.chance(0.15),
            "SYMMETRY Perms": not temporal and self.chance(0.3),  # TLC is unsound for liveness
            "VIEW TheView": not temporal and self.chance(0.3),  # and for this, if it merges states
            "VIEW TheWhole": temporal and self.chance(0.15),
        }
        config += [option for option, chosen in options.items() if chosen]
        if "MODULE Inner" not in root and not options["VIEW TheView"] and self.chance(0.1):
            lines += LEVELS
            config = [x for x in config if not x.startswith(("VIEW", "SYMMETRY"))]
            config.append(self.pick("VIEW Late; CONSTRAINT Gap; VIEW Late CONSTRAINT Gap"))
        return files({"Base": base, "It": "\n".join(lines)}, "\n".join(config))

    def refinement(self, *, renamed: bool) -> list[str]:
        mapping = self.pick(
            r"""x <- x, y <- y; x <- x + 0, y <- y; x <- y, y <- x; x <- x, y <- y % 2;
            x <- x, y <- 0; x <- <<x, y>>[1], y <- IF x = 2 THEN 1 ELSE y"""
        )
        mapping += ", s <- s, f <- f"
        if renamed:
            mapping = re.sub(r"\b[xysf]\b(?! <-)", lambda name: RENAMED[name[0]], mapping)
        formula = self.pick(r"R!Spec; R!Spec; R!Live; R!Step; []R!Inv; R!Init /\ []R!Within")
        return [f"R == INSTANCE Base WITH {mapping}", f"TheRefines == {formula}"]


def inner(base: str) -> str:
    """Return ``Base`` as an inner module, which sees the constants of the module around it."""
    return base.split("\n", 2)[2]


def files(modules: dict[str, str], config: str) -> dict[str, str]:
    texts = {f"{n}.tla": f"---- MODULE {n} ----\n{text}\n====\n" for n, text in modules.items()}
    return {**texts, "It.cfg": config + "\n"}


def random_model(seed: int) -> dict[str, str]:
    """Return the files of a model by name. Some are those that the engines are compared on."""
    if seed % 20 == 0:
        module, config = drawn.of_behaviours(seed)
        return files({"It": module}, re.sub(r"P0.*P5", f"P{seed // 20 % 6}", config))
    if seed % 20 == 10:
        module, config = drawn.of_values(seed)
        module += '\nShallow == TLCGet("level") < 3'
        return files({"It": module}, f"{config} CONSTRAINT Shallow CHECK_DEADLOCK FALSE")
    return Generator(seed).model()
