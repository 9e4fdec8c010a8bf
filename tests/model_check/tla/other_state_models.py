"""Every way to bind or store an expression, times every way to read it in another state.

A model has its formula in both polarities. The steps on which a guard is true determine the number
of states, and an invariant and an action property must agree with the guard.
"""

import random
from contextlib import suppress
from dataclasses import replace
from functools import cache
from itertools import product

from .binding_models import BINDINGS, Binding, Generator, Module, OutOfScopeError
from .random_models import files

# How a value holds the expression $A, and how that is taken out of the value $v.
STORES = {
    "function": (r"[k? \in {0} |-> $A]", "$v[0]"),
    "infinite function": (r"[k? \in Nat |-> $A]", "$v[0]"),
    "lazy function": (r"[k? \in SUBSET {} |-> $A]", "$v[{}]"),
    "recursive entry": (r"(LET g?[k? \in 0..1] == IF k? = 0 THEN $A ELSE g?[0] IN g?)", "$v[0]"),
    "function in a record": (r"[f |-> [k? \in {0} |-> $A]]", "$v.f[0]"),
    "EXCEPT": (r"[[k? \in 0..1 |-> $A] EXCEPT ![1] = FALSE]", "$v[0]"),
    "filter": (r"{k? \in {0} : $A}", r"(0 \in $v)"),
    "infinite filter": (r"{k? \in Nat : $A}", r"(0 \in $v)"),
    "tuple": ("<<$A>>", "$v[1]"),
}
CARRIERS = ["parameter", "LET", "RECURSIVE", "\\E", "@", "SelectSeq", "CHOOSE", "set map"]
FIRST = r"LAMBDA S? : CHOOSE e? \in S? : TRUE"
RELATIONS = "Reflexive Irreflexive Asymmetric PartiallyOrdered TotallyOrdered"
LIBRARY = {
    "TLC": ["SortSeq(<<$A, ~$A>>, LAMBDA $a, n? : $B = ($a # n?) \\/ n?)[1]"],
    "Bags": [r"BagIn(TRUE, BagOfAll(LAMBDA $a : $B, SetToBag({$A})))"],
    "Folds": [
        f"MapThenFoldSet(LAMBDA n?, $a : $B, $A, LAMBDA n? : 0, {FIRST}, {{0}})",
        f"MapThenFoldSet(LAMBDA m?, n? : m?, 0, LAMBDA $a : $B, {FIRST}, {{$A}})",
    ],
    "Bags, BagsExt": [
        "FoldBag(LAMBDA $a, n? : $B, $A, SetToBag({$A}))",
        f"MapThenFoldBag(LAMBDA $a, n? : $B, $A, LAMBDA n? : $A, {FIRST}, SetToBag({{0}}))",
    ],
    "Functions": [
        r"DOMAIN RestrictDomain([n? \in {$A} |-> 0], LAMBDA $a : $B) # {}",
        "DOMAIN RestrictValues(<<$A>>, LAMBDA $a : $B) # {}",
        "Pointwise(<<$A>>, <<0>>, LAMBDA $a, n? : $B)[1]",
        "FoldFunction(LAMBDA n?, $a : $B, $A, <<0>>)",
        "FoldFunctionOnSet(LAMBDA $a, n? : $B, 0, <<$A>>, {1})",
    ],
    "FiniteSetsExt": [
        "FoldSet(LAMBDA n?, $a : $B, $A, {0})",
        "ReduceSet(LAMBDA n?, $a : $B, {0}, $A)",
        "MapThenSumSet(LAMBDA $a : IF $B THEN 1 ELSE 0, {$A}) = 1",
        "Quantify({$A}, LAMBDA $a : $B) = 1",
        r"ChooseUnique({$A}, LAMBDA $a : $B \/ TRUE)",
    ],
    "Relation": [f"Is{x}Under(LAMBDA $a, n? : $B, {{$A}})" for x in RELATIONS.split()],
    "SequencesExt": [
        "IsSorted(<<$A, $A>>, LAMBDA $a, n? : $B)",
        "SelectInSeq(<<$A>>, LAMBDA $a : $B) = 1",
        "SelectInSubSeq(<<$A>>, 1, 1, LAMBDA $a : $B) = 1",
        "SelectLastInSeq(<<$A>>, LAMBDA $a : $B) = 1",
        "SelectLastInSubSeq(<<$A>>, 1, 1, LAMBDA $a : $B) = 1",
        "RemoveFirstMatch(<<$A>>, LAMBDA $a : $B) = <<>>",
        "FoldSeq(LAMBDA n?, $a : $B, $A, <<0>>)",
        "FoldLeft(LAMBDA $a, n? : $B, $A, <<0>>)",
        "FoldRight(LAMBDA n?, $a : $B, <<0>>, $A)",
        "FoldLeftDomain(LAMBDA $a, n? : $B, $A, <<0>>)",
        "FoldRightDomain(LAMBDA n?, $a : $B, <<0>>, $A)",
    ],
}
HOMES = {call: home for home, calls in LIBRARY.items() for call in calls}


def carry_stored(carrier: Binding, store: str, load: str) -> Binding:
    formula = carrier.formula.replace("$A", store)
    return replace(carrier, formula=formula, use=load.replace("$v", carrier.use))


BINDERS = {
    **{f"{s} in {c}": carry_stored(BINDINGS[c], *STORES[s]) for s in STORES for c in CARRIERS},
    **{f"{s} at once": Binding("$B", use=b.replace("$v", a)) for s, (a, b) in STORES.items()},
    "tuple pattern": Binding(r"\E <<$a, n?>> \in {<<$A, 0>>} : $B"),
    "own entry": Binding(r"LET $a[n? \in 0..1] == IF n? = 0 THEN $A ELSE $B IN $a[1]", use="$a[0]"),
    "function definition": Binding("$B", r"D?[n \in {0}] == $A", "D?[0]"),
    "TLCEval": Binding("LET $a == TLCEval($A) IN $B"),
    "TLCEval as argument": Binding("Op?(TLCEval($A))", "Op?($a) == $B"),
    **{call: Binding(call) for call in HOMES},
    **BINDINGS,
}

# The bound expression, its use as @, and whether that is a state predicate.
READS = [
    ("x = 1", "@'", False),
    ("x' = 1", r"ENABLED (x' = 0 /\ ~@)", True),
    ("x = 1", r"ENABLED (x' = 1 /\ @')", True),
    ("x' = 1", r"~@ /\ ENABLED (x' = 1 /\ @) /\ ~@", False),
    ("x = 1", r"@ /\ ~(@') /\ @", False),
    ("x = 1", r"(ENABLED (x' = 0 /\ @))'", False),
    ("x = 1", "UNCHANGED @", False),
    ("x' = 1", "ENABLED @", True),
    ("x = 1", "ENABLED <<x' = 1>>_(@)", True),
    ("x' = 1 - x", r"@ /\ (ENABLED (x' = 0 /\ @))'", False),
    ("x = 1", "[x' = 1]_(@)", False),
    ("x = 1", "<<x' = 1>>_(@)", False),
]
BASE = r"""EXTENDS Integers, Sequences%s
VARIABLES x, y
Ap(F(_), v) == F(v)"""
START = r"""Init == x \in 0..1 /\ y = 0
Yes == x' \in 0..1 /\ y' \in 2^(1 + 2 * x + x') .. 2^(2 + 2 * x + x') - 1
No == x' \in 0..1 /\ y' = -1 - x"""
AFTER = r"Next == y = 0 /\ x' \in 0..1 /\ (($E /\ Yes) \/ (~$E /\ No))"
STEPS = "\nSteps == [][IF y' > 0 THEN $E ELSE ~$E]_y"
INVARIANT = "\nInv == (y \\in {2, 16} => $E) /\\ (y = -1 - x => ~$E)"
SAFETY = "INIT Init NEXT Next"
FAIR = "Next == x' = 1 - x /\\ y' = y\nLive == <>(x = 1)\nSpec == Init /\\ [][Next]_<<x, y>> /\\ "
LIVENESS = "SPECIFICATION Spec PROPERTY Live"
PLACES = {
    "after": (AFTER + STEPS, SAFETY + " PROPERTY Steps"),
    "invariant": (AFTER + INVARIANT, SAFETY + " INVARIANT Inv"),
    "before": (r"Next == y = 0 /\ $E /\ Yes", SAFETY),
    "negated before": (r"Next == y = 0 /\ ~$E /\ Yes", SAFETY),
    "fair action": (FAIR + r"WF_x(Next /\ $E)", LIVENESS),
    "fairness": (FAIR + "$E", LIVENESS),
}
FAIRNESS = [("x = 1", "WF_(@)(x' = 1 - x /\\ y' = y)"), ("x' = 1", r"WF_x(x' = 1 /\ y' = y /\ @)")]
Point = tuple[tuple[str, ...], str, str, str]


def model_at(binders: tuple[str, ...], argument: str, use: str, place: str) -> dict[str, str]:
    generator, root = Generator(use, "BOOLEAN", BINDERS), Module(is_root=True)
    formula = generator.bind([*binders], f"({argument})", root)
    text, configuration = PLACES[place]
    lines = ["EXTENDS Base", *filter(None, root.definitions), START, text.replace("$E", formula)]
    homes = {HOMES.get(x, "TLC") for x in binders if x in HOMES or "TLCEval" in x}
    base = BASE % "".join(f", {home}" for home in sorted(homes))
    modules = {"It": "\n".join(lines), "Base": base, **generator.modules}
    return files(modules, f"{configuration}{generator.configuration} CHECK_DEADLOCK FALSE")


@cache
def list_points() -> list[Point]:
    """Return the product for one binder, and then a sample for two nested binders."""
    uses = [
        (argument, use, place)
        for place, (argument, use, is_state) in product([*PLACES][:-1], READS)
        if is_state or place != "invariant"
    ] + [(*read, "fairness") for read in FAIRNESS]
    points = [((binder,), *use) for use in uses for binder in BINDERS]
    rng, nested = random.Random(0), [x for x in BINDERS if x not in HOMES]
    for _ in range(600):
        point = tuple(rng.choices(nested, k=2)), *rng.choice(uses[:16])
        with suppress(OutOfScopeError):
            model_at(*point)
            points.append(point)
    return points


def other_state_model(seed: int) -> dict[str, str]:
    """Return the files of a model by name."""
    return model_at(*list_points()[seed])
