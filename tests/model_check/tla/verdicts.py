"""Small models with the verdict of TLC (April 2026, one worker).

The verdict is ``holds``, ``violated``, ``rejected`` before the search, or ``error`` during it;
``refused`` marks a model that TLC begins to check and that is refused here.
"""

from __future__ import annotations

from dataclasses import dataclass, field

COUNTER = """EXTENDS Integers, Sequences, FiniteSets, TLC
VARIABLE n
Init == n = 0
Next == n' = (n + 1) % 4
Spec == Init /\\ [][Next]_n
"""
SPEC = "SPECIFICATION Spec "
BASE = {"Base": COUNTER + "Start == 0\nBegin == n = Start\nLimit == 9\nSmall == n < Limit"}
LIMITED = {"Base": "EXTENDS Naturals\nCONSTANT K\nVARIABLE v\nStep == v' = K"}


@dataclass(frozen=True)
class Case:
    """``text`` follows COUNTER unless it begins with EXTENDS. ``says`` is in the error message."""

    verdict: str
    text: str
    configuration: str = SPEC
    says: str = ""
    others: dict[str, str] = field(default_factory=dict)

    @property
    def modules(self) -> dict[str, str]:
        own = self.text if self.text.startswith("EXTENDS") else COUNTER + self.text
        texts = {**self.others, "It": own}
        return {name: f"---- MODULE {name} ----\n{text}\n====\n" for name, text in texts.items()}


def rejected(text: str, says: str, configuration: str = SPEC, **others: str) -> Case:
    return Case("rejected", text, configuration, says, others)


def accepted(text: str, configuration: str = SPEC, **others: str) -> Case:
    return Case("holds", text, configuration, others=others)


def broken(text: str, configuration: str, **others: str) -> Case:
    return Case("violated", text, configuration, others=others)


INV = SPEC + "INVARIANT Inv "
STEPS = "INIT Start NEXT Step INVARIANT Inv CHECK_DEADLOCK FALSE "
LEVEL = 'Level == TLCGet("level")\n'

NAMES = [
    rejected("Inv == n < 3\nInv == n < 9", "Inv is already a definition", INV),
    rejected("Inv == \\A n \\in {0} : n < 3", "n is already a variable", INV),
    rejected("F(n) == 1", "n is already a variable"),
    rejected("F(a, a) == 1", "a is already a parameter"),
    rejected("F == LET Next == 1 IN 2", "Next is already a definition"),
    rejected("F == \\E a \\in {1} : {a : a \\in {2}} = {}", "a is already a parameter"),
    rejected("F == SelectSeq(<<>>, LAMBDA n : TRUE)", "n is already a variable"),
    rejected("Len(q) == 0", "defined by the module Sequences"),
    rejected("CONSTANT n", "n is already a variable"),
    rejected("THEOREM Init == TRUE", "Init is already a definition"),
    rejected("F == [a |-> 1, a |-> 2]", "field a twice"),
    rejected("F == Missing", "Missing is not defined"),
    rejected("F == G\nG == 1", "move line 8"),
    rejected("F(i) == F(i)", "RECURSIVE F(_)"),
    rejected("RECURSIVE F(_)", "never defined"),
    rejected("F == @", "EXCEPT"),
    rejected("F == Len(<<>>, 1)", "Len takes 1 argument"),
    rejected("F == SelectSeq(<<>>, Append)", "Append must be an operator of 1 value"),
    rejected("f[i \\in {1}] == i\nG == f[1, 2]", "takes 1 argument"),
    rejected("EXTENDS Sequences\nASSUME 1 + 1 = 2", "add Naturals to EXTENDS", ""),
    rejected("EXTENDS Naturals\nASSUME -1 < 0", "add Integers to EXTENDS", ""),
    rejected("EXTENDS Base", "depends on itself", Base="EXTENDS It"),
    rejected("I == INSTANCE Base WITH v <- n", "nothing is substituted for K", **LIMITED),
    rejected("I == INSTANCE Base WITH v <- n, K <- 1, L <- 2", "no constant or var", **LIMITED),
    rejected("I == INSTANCE Base\nF == I!Hidden", "I has no Hidden", Base="LOCAL Hidden == 1"),
    rejected("F == TRUE \\/ TRUE /\\ FALSE", "add parentheses"),
    rejected("F == TRUE => TRUE => FALSE", "add parentheses"),
    accepted("F == \\E later \\in {1} : TRUE\nlater == 1\nG == LET a == 1 IN a\nH(a) == a"),
    accepted("VARIABLE n\nINSTANCE Naturals"),
    accepted("Hidden == 2\nINSTANCE Base", Base="LOCAL Hidden == 1"),
    accepted("RECURSIVE F(_), G(_)\nF(i) == G(i)\nG(i) == IF i = 0 THEN 0 ELSE F(i - 1)"),
    broken("Inv == n < 3\nINSTANCE Base", INV, Base="Inv == TRUE"),
    broken("EXTENDS A, B", INV, A=COUNTER + "Inv == n < 3", B="Inv == TRUE"),
    broken("EXTENDS A\nINSTANCE B", INV, A=COUNTER + "Inv == n < 3", B="Inv == TRUE"),
]

LEVELS = [
    rejected("F == (n')'", "the primed expression is an action"),
    rejected("P(a) == a'\nF == P(n')", "argument 1 of P"),
    rejected("F == UNCHANGED Next", "argument 1 of UNCHANGED"),
    rejected("F == ENABLED Spec", "argument 1 of ENABLED"),
    rejected("F == {Spec}", "temporal formula"),
    rejected("F == [](n' > n)", "[][A]_vars"),
    rejected("F == <>[Next]_n", "<><<A>>_vars"),
    rejected("F == Next ~> Init", "state predicates"),
    rejected("F == Next /\\ Spec", "joins an action and a temporal formula"),
    rejected("F == WF_(n')(Next)", "the subscript"),
    rejected("ASSUME n = 0", "an assumption is a state expression"),
    rejected("I == INSTANCE Base WITH v <- n, K <- n", "substituted for K", **LIMITED),
    rejected("I == INSTANCE Base WITH v <- n', K <- 1", "substituted for v", **LIMITED),
    rejected("I(a) == INSTANCE Base WITH v <- n, K <- a\nF == I(n)!Step", "of I", **LIMITED),
    rejected("Inv == n' > n", "Inv is an action", INV),
    rejected("Inv == [](n < 9)", "Inv is a temporal formula", INV),
    rejected("Grows == [n' > n]_n", "[][A]_vars", SPEC + "PROPERTY Grows"),
    rejected("Grows == Init /\\ n' > n", "[][A]_vars", SPEC + "PROPERTY Grows"),
    rejected("S == Init /\\ [Next]_n", "[][A]_vars", "SPECIFICATION S"),
    rejected("S == Spec /\\ [](n < 2)", "CONSTRAINT", "SPECIFICATION S"),
    rejected("", "both SPECIFICATION and INIT", SPEC + "INIT Init NEXT Next"),
    rejected("CONSTANT K\nNow == n", "uses a variable", SPEC + "CONSTANT K <- Now"),
    accepted("I == INSTANCE Base WITH K <- n", Base="CONSTANT K\nSame == K"),
    accepted("Can(A) == ENABLED A\nInv == Can(Next)", INV),
    broken(
        "Can(A) == ENABLED A\nStep == n < 2 /\\ Next\nGoes == []Can(Step)",
        "INIT Init NEXT Step PROPERTY Goes CHECK_DEADLOCK FALSE",
    ),
]

AGAIN = "EXTENDS Base\nTwo == 2\nB == INSTANCE Base\n"
LIMIT = INV + "CONSTANT Limit <- Two"
REPLACEMENTS = [
    broken(AGAIN + "Inv == B!Small", LIMIT, **BASE),
    accepted(AGAIN + "Inv == B!Limit = 9 /\\ Limit = 2", LIMIT, **BASE),
    accepted(AGAIN + "Inv == B!Limit = 2", INV + "CONSTANT Limit <- [Base]Two", **BASE),
    accepted(AGAIN + "Inv == B!Limit = 1", INV + "CONSTANT Limit = [Base]1", **BASE),
    accepted(AGAIN + "Inv == Limit = 1", LIMIT + " Two = 1", **BASE),
    broken(AGAIN + "Inv == B!Small", INV + "CONSTANT Limit = 1", **BASE),
    broken(AGAIN + "I(a) == INSTANCE Base WITH n <- a\nInv == I(n)!Small", LIMIT, **BASE),
    broken(AGAIN + "Inv == LET I == INSTANCE Base IN I!Small", LIMIT, **BASE),
    broken(
        AGAIN + "M == INSTANCE Mid\nInv == M!Less",
        LIMIT,
        Mid="VARIABLE n\nLOCAL INSTANCE Base\nLess == Small",
        **BASE,
    ),
    accepted(
        "EXTENDS Naturals\nVARIABLE n\nINSTANCE Base\nTwo == 2\nInv == Small /\\ Limit = 2",
        LIMIT,
        **BASE,
    ),
    accepted(
        "EXTENDS Base\nNine == n = 9\nB == INSTANCE Base WITH n <- 9\nInv == B!Is",
        INV + "CONSTANT Here <- Nine",
        Base=COUNTER + "Here == n < 0\nIs == Here",
    ),
    broken("Few == 0..2\nInv == n \\in Nat", INV + "CONSTANT Nat <- [Naturals]Few"),
    broken(
        AGAIN + "Yes == n < 9",
        SPEC + "INVARIANT Small CONSTANT Limit <- Two Small <- [Base]Yes",
        **BASE,
    ),
    rejected(AGAIN, "no module Nowhere", SPEC + "CONSTANT Limit <- [Nowhere]Two", **BASE),
    rejected(AGAIN, "replaced itself", SPEC + "CONSTANT Limit <- Two Two <- Start", **BASE),
    rejected(AGAIN + "F(a) == a", "takes 0 arguments", SPEC + "CONSTANT Limit <- F", **BASE),
]

COUNTING = "ASSUME TLCSet(1, 0)\nCount == TLCSet(1, TLCGet(1) + 1)\n"
REGISTERS = [
    broken(LEVEL + "Start == n = 1\nStep == n < 3 /\\ n' = Level'\nInv == n < 3", STEPS),
    broken(LEVEL + "Start == n = Level\nStep == UNCHANGED n\nInv == n > 0", STEPS),
    accepted(LEVEL + "Inv == Level = n + 1\nASSUME Level = 0", INV),
    accepted(LEVEL + "First == Level + n = 1", SPEC + "PROPERTY First"),
    accepted(LEVEL + "Up == [][Level' = Level + 1]_n", SPEC + "PROPERTY Up"),
    broken(LEVEL + "C == Level < 5\nInv == Level < 5", INV + "CONSTRAINT C"),
    broken(
        LEVEL + "Start == n \\in 0..1\nStep == n' = CASE n = 0 -> 2 [] n = 1 -> 5 [] n = 5 -> 2 "
        "[] OTHER -> 7\nC == n = 2 => Level > 2\nInv == n # 7",
        STEPS + "CONSTRAINT C",
    ),
    broken(
        LEVEL + "Start == Init\nStep == Level < 200 /\\ UNCHANGED n\nV == <<n, Level>>\n"
        "Inv == Level < 150",
        STEPS + "VIEW V",
    ),
    accepted(COUNTING + "Post == TLCGet(1) = 5", SPEC + "CONSTRAINT Count POSTCONDITION Post"),
    accepted(COUNTING + "Post == TLCGet(1) = 4", SPEC + "INVARIANT Count POSTCONDITION Post"),
    accepted(
        'Post == TLCGet("distinct") = 4 /\\ TLCGet("stats").diameter = 4',
        SPEC + "POSTCONDITION Post",
    ),
    Case("refused", LEVEL + "Deep == <>(Level > n)", SPEC + "PROPERTY Deep", "liveness"),
]

STAYS = SPEC + "PROPERTY P"
EVALUATION = [
    *(
        broken(f"{operator}\nP == [][{step}]_n", STAYS, Base="VARIABLE v\nValue == v")
        for operator, step in [
            ("Op(a) == LET b == a IN UNCHANGED b", "Op(n)"),
            ("Op(a) == LET b(z) == a + z IN b(0)' = b(0)", "Op(n)"),
            ("Op(a) == LET b(z) == a' + z IN b(0) = a", "Op(n)"),
            ("Op(F(_)) == F(0)' = F(0)", "Op(LAMBDA z : n + z)"),
            ("Op(F(_), a) == F(a)", "Op(LAMBDA z : z' = z, n)"),
            ("Op(F(_), a) == F(a)\nSame(z) == z' = z", "Op(Same, n)"),
            ("I(a) == INSTANCE Base WITH v <- a\nOp(a) == UNCHANGED I(a)!Value", "Op(n)"),
        ]
    ),
    broken(
        "Sum(a) == LET RECURSIVE F(_)\n F(i) == IF i = 0 THEN a ELSE LET r == F(i - 1) IN r + n\n"
        " IN F(2)\nInv == Sum(1) < 7",
        INV,
    ),
    broken("All == n < 9 /\\ n < 8 /\\ n < 3\nInv == All!2", INV),
    broken("All == /\\ (n < 9 /\\ n < 2)\nInv == All!1", INV),
    broken("All == WF_(n > 5)(n < 9)\nInv == All!1", INV),
    broken("All == n < 2 /\\ TRUE\nE == TRUE /\\ TRUE\nInv == All!1", INV + "CONSTANT All <- E"),
    broken("All == n < 2\nE == TRUE\nInv == All!:", INV + "CONSTANT All <- E"),
    broken("THEOREM All == n < 9 /\\ n < 2\nInv == All!>>", INV),
    rejected("All == <<TRUE, TRUE, FALSE>>\nInv == All!>>", "no part >>", INV),
    rejected("All(a, b) == a /\\ b\nInv == All(TRUE)!1", "takes 2 arguments", INV),
    rejected("All == TRUE /\\ FALSE\nInv == All!1!:", "subexpression reference", INV),
    Case(
        "refused",
        "I(a) == INSTANCE Base WITH K <- a\nAll == I(n < 2)!Both(TRUE)\nInv == All!1",
        INV,
        "no part 1",
        {"Base": "CONSTANT K\nBoth(b) == K /\\ b"},
    ),
    Case("error", "Inv == (CHOOSE v : v = n) # n", INV),
    Case("error", "Inv == 0 ^ n >= 0", INV),
    Case("error", "Inv == IsFiniteSet(n)", INV),
    Case("error", "Inv == Assert(n < 9, 1 \\div 0)", INV),
    broken("P == TRUE\nQ == 1 = 2", SPEC + "POSTCONDITION Q POSTCONDITION P"),
    Case("refused", "P == n >= 0", SPEC + "POSTCONDITION P", "uses a variable"),
]

TWO = """EXTENDS Naturals
VARIABLES u, v
Apart == u' = u /\\ v' = v + 1
Can(action) == ENABLED action
Direct == ENABLED Apart
Passed == Can(Apart)
Named == LET step == Apart IN ENABLED step
Seven == ENABLED (u' = 7)
Fair == WF_u(u' = 7)"""
ALIASED = "I == INSTANCE Two WITH u <- n, v <- n\n"
FIXED = "I == INSTANCE Two WITH u <- 0, v <- n\n"
PROPERTY = SPEC + "PROPERTY P"
EVALUATION += [
    broken(FIXED + "Inv == ~I!Seven", INV, Two=TWO),
    broken("VARIABLE m\nStart == Init /\\ m = 0\nInv == n # 1\n"
           "Step == Next /\\ (\\A <<a>> \\in {<<1>>} : a \\in {n'}) /\\ m' = m", STEPS),
    broken("EXTENDS Naturals, Sequences, TLC\nCONSTANT S, c\nVARIABLE q\nInit == q = <<>>\n"
           "Next == \\E s \\in S : Len(q) < 3 /\\ q' = Append(q, s)\nSym == Permutations(S)\n"
           "C == q = <<>> \\/ q[1] # c\nInv == Len(q) < 3",
           "INIT Init NEXT Next INVARIANT Inv CONSTRAINT C SYMMETRY Sym "
           "CONSTANT S = {a, b, d} c = a"),
    broken(FIXED + "P == I!Fair", PROPERTY, Two=TWO),
    broken("I == INSTANCE More WITH u <- 0, v <- n\nInv == ~I!Also", INV, Two=TWO,
           More="EXTENDS Two\nAlso == ENABLED (u' = 7)"),
    broken("I(k) == INSTANCE Two WITH u <- k, v <- n\nInv == \\A k \\in {0} : ~I(k)!Seven", INV,
           Two=TWO),
    accepted(ALIASED + "Inv == I!Direct /\\ I!Can(Next) /\\ ~I!Can(I!Apart)", INV, Two=TWO),
    Case("refused", ALIASED + "Inv == I!Passed", INV, "the same variable", {"Two": TWO}),
    Case("refused", ALIASED + "Inv == I!Named", INV, "the same variable", {"Two": TWO}),
    Case("refused", "P == ~<>(n + 1)", PROPERTY, "1"),
    Case("refused", "P == (n + 1) ~> FALSE", PROPERTY, "1"),
]  # fmt: skip

CONFIGURATIONS = [
    broken("Inv == n < 3", SPEC + "(* a (* b *) \\* *) INVARIANT Inv"),
    accepted("Inv == n < 3", SPEC + "(* INVARIANT (* b *) Inv *)"),
    rejected("Inv == n < 3", "not closed", SPEC + "(* (* *) INVARIANT Inv"),
    rejected("Inv == n < 3", "write INVARIANT", SPEC + "TYPE Inv"),
    rejected("", "given twice", SPEC + "CHECK_DEADLOCK TRUE CHECK_DEADLOCK FALSE"),
    Case("refused", "", "CHECK_DEADLOCK FALSE", "nothing says which behaviours"),
    Case("refused", "CONSTANT K", "CONSTANT K = 2", "nothing says which behaviours"),
    rejected("Inv == n < 3", "no value for Z", SPEC + "CONSTANT Z = 1\nInvariant Inv"),
    Case("refused", "P == n = 9", SPEC + "CONSTANT Z = 1\n_PERIODIC P", "not supported"),
    Case("refused", "CONSTANT K", SPEC + "CONSTANT K = Nat", "model value named Nat"),
    Case("refused", "CONSTANT K", SPEC + "CONSTANT K = BOOLEAN", "model value named BOOLEAN"),
    accepted("CONSTANT K\nInv == n \\in K", INV + "CONSTANT K <- Nat"),
    broken("CONSTANT K\nInv == n < 3 \\/ BOOLEAN \\in K", INV + "CONSTANT K = {BOOLEAN, Int}"),
    broken("CONSTANT K\nInv == Len(K) # n + 4", INV + r'CONSTANT K = "a\\b"'),
    accepted(
        "CONSTANT K\nInv == \\A k \\in K : Len(k) = 4", INV + r'CONSTANT K = {"a\"b", "a\nb"}'
    ),
    Case(
        "refused",
        "Low(i) == [][n < i]_n\nS == Spec /\\ \\A i \\in {2} : WF_n(Next) /\\ Low(i)",
        "SPECIFICATION S",
        "under a quantifier",
    ),
]


def using(module: str, verdict: str, formula: str, says: str = "") -> Case:
    return Case(verdict, f"INSTANCE {module}\nInv == {formula}", INV, says)


EMOJI = '"a\U0001f600"'
LIBRARY = [
    using("TLCExt", "refused", 'AssertError("other", Head(<<>>) = n)', "AssertError compares"),
    using("TLCExt", "holds", '~AssertError("other", n = n)'),
    using("Json", "refused", 'ToJsonObject(<<n>>) # "{\\"0\\":1}"', "ToJsonObject of a sequence"),
    using("Bitwise", "refused", "shiftR(n, 32) = 0", "shiftR by 32"),
    using("Bitwise", "holds", "shiftR(n, 31) = 0"),
    using("UndirectedGraphs", "holds",
          "Cardinality(UndirectedSubgraph([node |-> {n, 9}, edge |-> {{n, 9}}])) = 5"),
    using("SVG", "violated", "PointOnLine([x |-> -1, y |-> n], [x |-> 0, y |-> 0], 2).x < 0"),
    using("SVG", "violated", 'Circle("5%", n, 1, <<>>).attrs.cx = "5%"'),
    using("SVG", "holds",
          'SVGElemToString([Group(<<>>, <<>>) EXCEPT !.innerText = "<<"]) = "<g>&lt;&lt;</g>"'),
    using("DyadicRationals", "violated", "Add(Zero, [num |-> n, den |-> 2]).den = 1 + (n % 2)"),
    using("DyadicRationals", "violated", "Add(Half(One), [num |-> n, den |-> 3]).den # 3"),
    Case("refused", f"Inv == Len(IF n = 3 THEN {EMOJI} ELSE \"\") < 3", INV, "as two"),
    Case("refused", f"Inv == SubSeq({EMOJI}, 1, n % 3) # {EMOJI} => n # 2", INV, "as two"),
    Case("refused", f"Inv == Len(Tail({EMOJI})) + n < 5", INV, "as two"),
    accepted(f"Inv == {EMOJI} \\o ToString(n) # {EMOJI}", INV),
    broken("Inv == (* \U0001f600 *) /\\ n < 3\n" + " " * 16 + "/\\ FALSE => TRUE", INV),
    broken("Inv == (* \U0001f600  *)\t/\\ n < 3\n" + " " * 24 + "/\\ FALSE => TRUE", INV),
]  # fmt: skip

EVALUATION += LIBRARY
PAIR = "EXTENDS Integers, TLC\nVARIABLES a, b\nInit == a = 0 /\\ b = 0\n"
PAIR_CHECKS = "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE "
MATCHED = 'Start == Init\nInv == TRUE\nP == [](n < 4 => [](TLCGet("queue") = 1 \\/ n >= 4))\n'
ORDER = [
    *(
        broken(
            PAIR + f"Next == \\/ a = 0 /\\ a' = 1 /\\ {choice}\n"
            f"        \\/ a = 1 /\\ b = {first} /\\ a' = 2 /\\ b' = b\nInv == a < 2\nV == a",
            PAIR_CHECKS + "VIEW V",
        )
        for choice, first in [
            ('b\' \\in {"z", "y"}', '"z"'),
            ("\\E i, j \\in 0..1 : i # j /\\ b' = <<i, j>>", "<<1, 0>>"),
            ("b' \\in {{9}, {1, 2}, {8}}", "{8}"),
        ]
    ),
    broken('Inv == TLCGet("distinct") < 3', INV),
    broken('Get(k) == TLCGet(k)\nInv == Get("distinct") < 3', INV),
    accepted('Inv == TLCGet("queue") = IF n = 0 THEN 1 ELSE 0', INV),
    accepted('Inv == TLCGet("diameter") = n + 1 /\\ TLCGet("stats").generated = n + 1', INV),
    accepted('Inv == TLCGet("duration") >= 0 * n', INV),
    accepted('Inv == TLCSet("exit", n = 2) /\\ n < 3', INV),
    accepted(COUNTING + "Start == Init\nStep == Next /\\ Count\nInv == TLCGet(1) = n", STEPS),
    accepted(
        "Start == Init\nStep == (n < 9 \\/ n < 8) /\\ Next /\\ (TRUE \\/ TRUE)\nInv == TRUE\n"
        'Post == TLCGet("generated") = 9',
        STEPS + "POSTCONDITION Post",
    ),
    accepted("Three == n = 3\nWrap == n' < n", SPEC + "_POSSIBLE Three Wrap"),
    broken("Three == n = 3\nNine == n' = 9", SPEC + "_POSSIBLE Three Nine"),
    accepted("INSTANCE TLCExt\nInv == Len(Trace) = n + 1 /\\ Trace[Len(Trace)].n = n", INV),
    broken("INSTANCE TLCExt\nInv == TLCGetAndSet(1, +, 1, 0) < 3", INV),
    broken('INSTANCE TLCExt\nAt == n\nInv == TLCEvalDefinition("At") < 3', INV),
    accepted(
        "INSTANCE TLCExt\nPost == ToTrace(CounterExample) = <<>>", SPEC + "POSTCONDITION Post"
    ),
    accepted(MATCHED + "Step == n < 4 /\\ n' = n + 1", STEPS + "PROPERTY P"),
    broken(MATCHED + "Step == n < 2 /\\ n' = n + 1", STEPS + "PROPERTY P"),
    broken(MATCHED + "Step == n < 4 /\\ n' \\in {n + 1, n + 2}", STEPS + "PROPERTY P"),
]

UP = "Start == Init\nInv == n # 3\n"
ASSIGNMENTS = [
    broken(UP + "new == n'\nStep == new = n + 1", STEPS),
    broken(UP + "Step == (LET new == n' IN new) = n + 1", STEPS),
    broken(UP + "F[i \\in 1..2] == n' = n + i\nStep == F[1]", STEPS),
    broken(UP + "Step == \\A i \\in {1}, j \\in {n} : n' = i + j", STEPS),
    broken("Start == n = {}\nStep == n' \\subseteq 1..2\nInv == n # {2}", STEPS),
    broken(
        UP + "RECURSIVE Pos(_)\nPos(q) == q = <<>> \\/ (Head(q) >= 0 /\\ Pos(Tail(q)))\n"
        "Step == Next /\\ Pos(<<n', n, 1, 2, 3, 4>>)",
        STEPS,
    ),
    broken(
        PAIR + "RECURSIVE R(_)\n"
        "R(k) == IF k = 0 THEN a' = (a + 1) % 5 ELSE R(k - 1) \\/ (k = 6 /\\ a' = 9)\n"
        "Next == R(a + 2) /\\ b' = a'\nInv == b < 9",
        PAIR_CHECKS,
    ),
    accepted("P == [][Next \\cdot (n' = n)]_n", STAYS),
    broken("P == [][Next \\cdot Next]_n", STAYS),
    broken("Q(F(_)) == F(n)\nP == Q(LAMBDA v : [](v < 3))", STAYS),
    *(
        Case("error", f"Inv == \\A <<i, j>> \\in {{{element}}} : n >= 0", INV)
        for element in ('"ab"', "{1, 2}", "[x |-> 1, y |-> 2]")
    ),
    Case("error", 'Inv == n = 0 \\/ "a" \\notin Nat', INV),
    Case("error", "Inv == n \\notin STRING", INV),
    accepted("Inv == n \\in 0..2000000000 /\\ SUBSET (0..n + 30) \\subseteq SUBSET (0..50)", INV),
]

READING = [
    broken("Inv == n < 3 \\* (* \nX == 1 \\* *)", INV),
    broken('S == "(*"\nInv == n < 3\nT == "*)"', INV),
    broken('(* \\* *)\nInv == n < 3\n(* (* ==== *) " *)', INV),
    broken("(* --algorithm X begin ??? end *)\nInv == n < 3", INV),
    accepted("AXIOM FALSE"),
    broken("---- MODULE In ----\nOk == n < 3\n====\nI == INSTANCE In\nInv == I!Ok", INV),
    broken("CONSTANT F(_)\nInv == F(n)", INV + "CONSTANT F(0) = TRUE F(1) = FALSE"),
    broken("CONSTANT _ ++ _\nInv == n ++ 1 < 4", INV + "CONSTANT ++ <- +"),
    rejected("P(k) == [](n < k)", "takes arguments", STAYS),
    Case("refused", "Sym == {1}", SPEC + "SYMMETRY Sym", "no permutation"),
    Case(
        "refused",
        "CONSTANT a, b\nSym == {a :> a @@ b :> a}",
        SPEC + "SYMMETRY Sym CONSTANT a = a b = b",
        "no permutation",
    ),
]


def undefined(formula: str, more: str = "", configuration: str = INV) -> Case:
    """The formula has no value when n is 3, and is not evaluated before."""
    return Case("error", f"{more}\nInv == n = 3 => ({formula}) \\in BOOLEAN", configuration)


TYPED = INV + "CONSTANT A = A_a B = B_b M = m"
CLASHES = r"""n \in SUBSET {1}; n \in [{1} -> {2}]; n \in [a : {1}]; n \in Seq({1});
    n \in {1} \X {2}; "a" \in 0..n; (n = 3) \in {0, 1}; n \in {"a"}; {n} \in SUBSET STRING;
    <<n>> = <<"a">>; [a |-> n] = [a |-> {}]; {n} = {"a"}; <<n>> = [a |-> n]; <<n>> \in [a : Nat];
    [a |-> n] \in Seq(Nat); <<n>> \in {<<"a">>, <<"b">>}; "a" \in DOMAIN <<n>>; {n} \subseteq {{}};
    {n} \ {"a"} = {}; {n} \cap {"a"} = {}; {n} \cup {"a"} = {}; Cardinality({n, "a"}) = 2;
    Cardinality({<<n>>, <<"a">>}) = 2; n \in DOMAIN [a |-> n]; [a |-> n] \in [a : STRING];
    [(n :> 0) EXCEPT !["a"] = 1] = <<>>; SUBSET {n} \subseteq 1..4; n \in (SUBSET {1}) \cup {{2}}"""
TYPED_CLASHES = r"<<n, A>> = <<n, B>>; A = n; A \in 0..n; <<M, n>>[1] \in SUBSET {1}; A \in {n}"
EXCEPT_KEYS = r"""SubSeq(<<n>>, 1, n - 3) EXCEPT !.a; <<n>> EXCEPT ![M]; [a |-> n] EXCEPT ![M];
    [i \in 0..1 |-> n] EXCEPT ![M]; <<n, <<>> >> EXCEPT ![2][n, n];
    [i \in Nat |-> n] EXCEPT !.a"""
EXCEPT_OUTSIDE = r"""[[i \in {} |-> n] EXCEPT !.a = 1] = <<>>; [n :> 1 EXCEPT ![M] = 9][n] = 1;
    [Empty EXCEPT ![n][n] = @ + 1, !.a = 1] = <<>>;
    [[i \in {0, 1} |-> n] EXCEPT ![M] = 9, ![1] = @ + 1][1] = n + 1;
    [("a" :> n) @@ [b |-> 1] EXCEPT ![M].c = 9] = [a |-> n, b |-> 1];
    \A f \in {-1 :> n @@ 1 :> n, 0 :> n @@ 2 :> n} : [f EXCEPT ![M] = 9] = f;
    [<<n>> EXCEPT ![n + 2] = <<n>>[n + 2]] = <<n>>; [[a |-> n] EXCEPT !.b = Head(<<>>)].a = n"""
EXCEPT_ERRORS = r"""<<1>> EXCEPT ![n - 2] = <<n>>[n]; [i \in n..0 |-> n] EXCEPT !.a = 1;
    [i \in {} |-> n] EXCEPT ![1][<<n>>[n]] = 1; [i \in {1} |-> <<>>] EXCEPT ![1].a = n"""
ERROR_COMES_FIRST = r"""n \in {"a", n}; n \in {0, "a"}; {n, 0} \subseteq {i \in Nat : 1 \div i > 1};
    [zz |-> 0, yy |-> n] \in [{"zz", "yy"} -> {i \in Nat : 1 \div i > 1}]"""
DECIDED = r"""CONSTANT A, B, M
Inv == /\ <<n, 1>> # <<n + 1, "a">> /\ {n} # {"a", "b"} /\ <<M, n>> # <<n, n>> /\ <<A>> # <<M>>
       /\ M \notin {n} /\ M \notin 0..n /\ "a" \notin n..-1 /\ <<M, n>>[1] \notin [a : Nat]
       /\ <<M, n>>[1] \in {M} \cup SUBSET {n} /\ Cardinality({M, n}) = 2
       /\ [t |-> "x", v |-> n] \in [t : {"y"}, v : STRING] \cup [t : {"x"}, v : Nat]
       /\ [t |-> "x", v |-> n] \notin {[t |-> "y", v |-> "a"]} /\ (n + 2 :> 0) \notin {1} \X {2}"""
KINDS = [
    *map(undefined, CLASHES.split(";")),
    *(undefined(formula, "CONSTANT A, B, M", TYPED) for formula in TYPED_CLASHES.split(";")),
    *(
        undefined(f"n \\in DOMAIN [{update} = 2]", "CONSTANT A, B, M", TYPED)
        for update in EXCEPT_KEYS.split(";")
    ),
    accepted(DECIDED, TYPED),
    *(
        accepted(f"CONSTANT A, B, M\nEmpty == [i \\in {{}} |-> 0]\nInv == {formula}", TYPED)
        for formula in EXCEPT_OUTSIDE.split(";")
    ),
    *(undefined(f"[{update}] = <<>>") for update in EXCEPT_ERRORS.split(";")),
    *map(undefined, ERROR_COMES_FIRST.split(";")),
    accepted('Inv == n \\in {n, "a"}', INV),
    accepted(
        "CONSTANT A, B, M\nInv == [(A :> n) EXCEPT ![M] = 9][A] = [[a |-> n] EXCEPT !.b = 9].a",
        TYPED,
    ),
    Case("error", 'Step == n\' = "a"\nP == [][FALSE]_n', "INIT Init NEXT Step PROPERTY P"),
    Case("error", 'Start == n = {1}\nStep == n\' = n \\cup {"a"}\nInv == TRUE', STEPS),
]

FIRST = [
    broken(f"{more}\nInv == n < 3 \\/ (CHOOSE v \\in {{{values}}} : n >= 0) # {first}", INV + given)
    for more, given, values, first in [
        ("", "", '"zeta", "alpha"', '"zeta"'),
        ("", "", '"zeta", "Next"', '"Next"'),
        ("", "", '"zeta", "b"', '"b"'),  # a parameter in Naturals
        ('S == {"alpha" : i \\in {"zeta"}}', "", '"alpha", "zeta"', '"zeta"'),
        ("CONSTANT K", 'CONSTANT K = "zeta"', '"Next", "zeta"', '"zeta"'),
        ("CONSTANT K", "CONSTANT K = m", "n, K", "K"),
        ("", "", "[zz |-> n, aa |-> 1], [zz |-> n + 1, aa |-> 0]", "[zz |-> n, aa |-> 1]"),
        ("", "", "<<n, n>>, (7 :> n), (0 :> n @@ 1 :> n)", "(7 :> n)"),
        ("", "", '"ze" \\o (IF n = 3 THEN "ta" ELSE ""), "zeta", "alpha"', '"zeta"'),
    ]
]
FIRST += [
    undefined(r"\E v \in {n + 9, n - 3} : 6 \div v >= 0"),
    undefined(r"\E v \in {<<n>>, <<>>, <<n, n>>} : Head(v) = n"),
    undefined(r"\A v \in {{n, 1}, {n}} : Cardinality(v) = 1 /\ Head(<<>>)"),
    undefined(r'\E v \in {"zeta", "alpha"} : ("alpha" :> n)[v] = n'),
    undefined(r"\E i \in 0..1, j \in 0..1 : (i = 0 /\ j = 1) \/ (i = 1 /\ Head(<<>>) = n)"),
    accepted(r"Inv == \E v \in {<<n, n>>, <<n>>} : Len(v) = 1 \/ v[3] = 0", INV),
]

TEXTS = [
    broken(f"Inv == n < 3 \\/ ToString({value}) # {text}", INV)
    for value, text in [
        ("0..n", '"0..3"'),
        ("n..0", '"{}"'),
        ("{n, 2}", '"{2, 3}"'),
        ("<<1..n, {n}>>", '"<<1..3, {3}>>"'),
        ("[zz |-> n, Next |-> 1]", '"[zz |-> 3, Next |-> 1]"'),
        ('{"zeta", IF n = 3 THEN "alpha" ELSE ""}', r'"{\"zeta\", \"alpha\"}"'),
        (r'<<n, "\n">>', r'"<<3, \"\\n\">>"'),
    ]
]
TEXTS += [
    Case("refused", 'F(v) == ToString(v)\nInv == F(0..n) # "0..3"', INV, "may write 0..0"),
    Case("refused", 'Inv == ToString(SUBSET {n}) # ""', INV, "is not certain"),
    accepted("F(v) == ToString(v)\nInv == Assert(n < 9, F(0..n)) /\\ PrintT(F(SUBSET {n}))", INV),
]

GUARD = "Start == Init\nInv == TRUE\nEither(a, b) == a \\/ b\nStep == "
GUARDS = r"""n = 3 \/ 6 \div (3 - n) > 0; Either(n = 3, 6 \div (3 - n) > 0); TRUE \/ Head(<<>>);
    \E i \in 0..n : 6 \div (3 - i) > 0; \A i \in {n} : i = 3 \/ 6 \div (3 - i) > 0;
    n < 3 \/ ((n = 3 \/ Head(<<>>)) /\ FALSE); n = 3 => (n > 0 \/ Head(<<>>));
    LET g == n >= 0 \/ Head(<<>>) IN IF n < 3 THEN TRUE ELSE g /\ g"""
BRANCHES = [Case("error", GUARD + f"({guard}) /\\ Next", STEPS) for guard in GUARDS.split(";")]
BRANCHES += [
    accepted(GUARD + r"Next /\ (n = 3 \/ 6 \div (3 - n) > 0)", STEPS),
    accepted(GUARD + r"(n = 3 \/ 6 \div (3 - n) > 0) = TRUE /\ Next", STEPS),
    accepted(GUARD + r"(n # 3 => 6 \div (3 - n) > 0) /\ Next", STEPS),
    accepted(r"Inv == ENABLED ((n >= 0 \/ Head(<<>>)) /\ Next)", INV),
    Case("error", r"Inv == ~ENABLED ((n >= 0 \/ Head(<<>>)) /\ n' = 1 /\ n' = 2)", INV),
    Case("error", r"P == (n > 9) ~> (6 \div (3 - n) > 0)", STAYS),
]
DEEP = "RECURSIVE G(_)\nG(k) == IF k > 0 THEN G(k - 1) ELSE n = 3 \\/ 6 \\div (3 - n) > 0\n"
BRANCHES += [
    Case("error", GUARD + r"Either(n > 9, Either(n = 3, 6 \div (3 - n) > 0)) /\ Next", STEPS),
    Case("error", GUARD + r"[i \in 0..3 |-> i = 3 \/ 6 \div (3 - i) > 0][n] /\ Next", STEPS),
    Case("error", GUARD + r"(LET F[i \in 0..3] == i >= 0 \/ Head(<<>>) IN F[n]) /\ Next", STEPS),
    Case("error", DEEP + GUARD + r"G(n + 2) /\ Next", STEPS),
    accepted(DEEP + GUARD + r"Next /\ G(n + 2)", STEPS),
    accepted(DEEP + GUARD + r"G(n + 2) = TRUE /\ Next", STEPS),
    accepted(
        "F == [i \\in 0..3 |-> i = 3 \\/ 6 \\div (3 - i) > 0]\n" + GUARD + r"F[n] /\ Next", STEPS
    ),
]
BRANCHES += [
    Case("error", GUARD + rf"n < 1500 /\ n' = n + 1 /\ Assert(TRUE, {message})", STEPS)
    for message in (r"1 \div (1234 - n)", r"SUBSET {1 \div (1234 - n)}")
]
SKIPPED_OPERANDS = r"""<<>> \in Seq({E}); <<1, 1>> \notin {2} \X (1..E); 1 \in Nat \cup {E};
    [b |-> 1] \notin [a : SUBSET {E}]; {} \subseteq SUBSET {E}; <<>> \in [{} -> {E}]"""
FAR = "Start == Init\nStep == n' = (n + 1) % 1500\nE == 1 \\div (1234 - n)\nInv == "
BRANCHES += [Case("error", FAR + text, STEPS) for text in SKIPPED_OPERANDS.split(";")]
FOLDED = "FoldSet(LAMBDA a, b : a, SUBSET {E}, {TRUE})"
BRANCHES += [Case("error", "INSTANCE FiniteSetsExt\n" + FAR + FOLDED, STEPS)]
EVALUATION += [*KINDS, *FIRST, *TEXTS, *BRANCHES]

REPLACED = "K(a) == a\nN(a) == n < 9\n"
TRIVIAL = [
    rejected(REPLACED + "Inv == K(n')", "INVARIANT", INV + "CONSTANT K <- N"),
    rejected("CONSTANT K(_)\nN(a) == ENABLED a\nInv == K(n' = 1)", "Inv", INV + "CONSTANT K <- N"),
    accepted("K == n' = 1\nN == TRUE\nInv == K", INV + "CONSTANT K <- N"),
    rejected("Inv == TRUE \\/ UNCHANGED 1", "not written as one", INV),
    rejected("K(a) == a = 1\nP == K(1) => K((1)')", "is an action", SPEC + "PROPERTY P"),
    accepted("K(a) == n = 0\nP == K((1)') /\\ ENABLED ((1)' = 1)", SPEC + "PROPERTY P"),
    rejected("A == 1 = 2", "is a constant", SPEC + "ACTION_CONSTRAINT A"),
    accepted("A == 1 = 1", SPEC + "ACTION_CONSTRAINT A"),
    rejected("P == n = 1", "is a constant", SPEC + "_POSSIBLE P CONSTANT P = TRUE"),
    broken("P == (1)' = 1 /\\ n = 3\nA == n < 3", SPEC + "_POSSIBLE P ACTION_CONSTRAINT A"),
    rejected("CONSTANT K(_)\nN(a) == n = 0\nASSUME K(1)", "N uses a", SPEC + "CONSTANT K <- N"),
    rejected("P == <>[]TRUE => TRUE", "tautology", STAYS),
    rejected("P == \\A i \\in {} : <>(n = i)", "tautology", STAYS),
    rejected("CONSTANT K\nP == K > 1 => <>(n = 9)", "tautology", STAYS + " CONSTANT K = 1"),
    accepted("P == <>TRUE", STAYS),
    rejected("P == (\\A i \\in {} : <>(n = i)) /\\ <>(n = 0)", "tautology", STAYS),
    rejected("CONSTANT K", "K has no value"),
    rejected("CONSTANT K(_)", "K has no value"),
    rejected('CONSTANT K\nD == TLCGet("diameter")', "diameter", SPEC + "CONSTANT K <- D"),
    rejected("THEOREM T == TRUE\nHIDE T, TRUE", "HIDE takes only"),
    accepted("THEOREM T == TRUE\nHIDE T DEF Next"),
]

ACTS = "INIT Init NEXT Step INVARIANT Inv"
FUNCTIONS_AS_ACTIONS = [
    broken(f"Inv == n < 2\nG(k) == [i \\in 1..2 |-> n' = i + k]\n{text}", ACTS)
    for text in (
        "Step == G(1)[1]",
        "Op(F) == F[2]\nStep == Op([i \\in 1..2 |-> n' = i])",
        "Step == (LET H == G(n) IN H)[1]",
    )
]

LAZY_VALUES = [
    broken(text, INV)
    for text in (
        "Inv == [i \\in 1..2 |-> [k \\in Nat |-> i + n]][1][5] = 2 + n",
        "Inv == 1 \\in [i \\in 1..2 |-> {k \\in Nat : k < i + n - n}][1]",
        "F(Op(_)) == LET f[k \\in 0..1] == IF k = 0 THEN Op(0) ELSE f[0] IN f\n"
        "Inv == [i \\in 1..2 |-> F(LAMBDA k : i + n)][1][1] = 2 + n",
        "F(v) == TLCSet(1, 2) /\\ v = 1\nInv == TLCSet(1, 1) /\\ F(TLCGet(1))",
        "F(v) == v = 1 /\\ TLCSet(1, 2) /\\ v = 2\nInv == TLCSet(1, 1) /\\ F(TLCGet(1))",
        "F(u) == TLCGet(1) = 1 \\/ u\nInv == TLCSet(1, 1) /\\ F(TLCSet(1, 2)) /\\ TLCGet(1) = 2",
        "Inv == TLCSet(1, 1) /\\ LET v == TLCGet(1) IN (IF TLCSet(1, 2) THEN v + v ELSE v) = 2",
    )
] + [
    broken(f"Start == n = <<0, 0>>\nInv == n[1] # 2\n{text}", STEPS)
    for text in (
        "Step == \\E i \\in 1..2 :\n"
        "  LET j == i  f[k \\in 1..2] == IF k = 1 THEN j + j ELSE f[1] IN n' = f",
        "A(v) == TLCSet(1, 2) /\\ n' = <<v, v>>\nStep == TLCSet(1, 1) /\\ A(TLCGet(1))",
        "Step == TLCSet(1, 1) /\\ LET v == TLCGet(1) IN v = 1 /\\ TLCSet(1, 2) /\\ n' = <<v, v>>",
        "Step == LET v == RandomElement(1..99999) IN v # v /\\ n' = <<2, 2>>",
        "G(k) == LET v == RandomElement(1..k) IN v # v\nStep == G(99999) /\\ n' = <<2, 2>>",
    )
]
NUMBERED = [f"i_{k}" for k in range(1, 30)]
"""Names that the generated code may also use."""
BINDERS = [
    broken(
        "".join(f"{name} == 2\n" for name in NUMBERED)
        + f"Start == n = 0\nStep == \\A i \\in {{1}} : n' = {' + '.join(NUMBERED)}\nInv == n # 58",
        STEPS,
    ),
    Case("error", "Inv == [i \\in <<1, 2>> |-> n][1] = n", INV),
    Case("error", "f[i \\in <<1, 2>>] == IF i = 1 THEN n ELSE f[1]\nInv == f[2] = n", INV),
]

CASES = [*TRIVIAL, *CONFIGURATIONS, *NAMES, *LEVELS, *REPLACEMENTS, *REGISTERS, *EVALUATION]
CASES += [Case("error", "V == <<n, Nat>>", SPEC + "VIEW V")]
CASES += [*ORDER, *ASSIGNMENTS, *READING, *FUNCTIONS_AS_ACTIONS, *LAZY_VALUES, *BINDERS]
