"""TLA+ models for the differential test of name binding and evaluation order.

TLC passes an argument by name and evaluates it where it is used; we pass many by value. Each model
is one point of the product of how a name is bound (up to three times), what it is bound to, how it
is used, and where the formula stands. The steps on which the formula is true determine the number
of states, or the verdict.
"""

from __future__ import annotations

import random
import re
from dataclasses import dataclass, field

from .random_models import files

CONSTANT, STATE, ACTION, TEMPORAL = range(4)

BASE = r"""EXTENDS Integers, Sequences
VARIABLES x, y
vars == <<x, y>>
Inc == x < 2 /\ x' = x + 1
Hop == Inc /\ y' \in 0..7
Mark == y' \in 2^x .. 2^(x + 1) - 1
Unwind == y > 0 /\ x > 0 /\ x' = x - 1 /\ y' = y + 10 * x
Ap(F(_), v) == F(v)"""

ARGUMENTS = {
    "number": {
        CONSTANT: ["1", "2", "1 \\div 0"],
        STATE: ["x", "x", "x", "2 - x", "<<1, 2>>[x]", "IF ENABLED Inc THEN 1 ELSE 2"],
        ACTION: ["x'", "x'", "x' - x"],
    },
    "truth": {
        CONSTANT: ["TRUE", "FALSE", "1 \\div 0 = 1"],
        STATE: ["x = 1", "x \\in {0, 2}", "ENABLED Inc"],
        ACTION: ["Inc", "Hop", "x' = 1", "x' = 0 \\/ x' = 2", "UNCHANGED x"],
    },
}

# Each use of the name @: its text, the highest level of the name, and its own least level.
USES = {
    "number": [
        ("@ = 1", ACTION, CONSTANT),
        ("@ \\in {0, 2}", ACTION, CONSTANT),
        ("TRUE", ACTION, CONSTANT),
        ("x = 0 \\/ @ = 1", ACTION, STATE),
        ("x' = @", ACTION, ACTION),
        ("@' = 1", STATE, ACTION),
        ("@' > @", STATE, ACTION),
        ("@ = 1 /\\ @' = 2", STATE, ACTION),
        ("@' = 2 /\\ @ = 1", STATE, ACTION),
        ("UNCHANGED @", STATE, ACTION),
        ("UNCHANGED <<@, 1>>", STATE, ACTION),
        ("\\E i \\in {@} : i' = @'", STATE, ACTION),
        ("[i \\in {0} |-> @]'[0] = @ + 1", STATE, ACTION),
        ("@ = 0 \\/ ENABLED (Inc /\\ ENABLED (x' = 0 /\\ @ = 0))", ACTION, STATE),
        ("ENABLED (x' = 0 /\\ @' = 1)", STATE, STATE),
        ("ENABLED (Inc /\\ @' = 2)", STATE, STATE),
        ("ENABLED (Inc /\\ @ = 1)", ACTION, STATE),
        ("ENABLED (@ = 1)", ACTION, STATE),
        ("@ = 1 /\\ ENABLED (x' = 0 /\\ @ = 1)", ACTION, STATE),
        ("@ < 2 /\\ (ENABLED (Inc /\\ @ = 1))'", STATE, ACTION),
        ("ENABLED <<Inc>>_(@)", STATE, STATE),
        ("(@ = 0 /\\ Hop) \\cdot Hop", ACTION, ACTION),
        ("Hop \\cdot (Hop /\\ @ = 1)", ACTION, ACTION),
        ("@ < 2 /\\ (Hop \\cdot (Hop /\\ @ = 1))", ACTION, ACTION),
        ("[Inc]_(@)", STATE, ACTION),
        ("<<x' \\in 0..1>>_(@)", STATE, ACTION),
        ("WF_(@)(Inc)", STATE, TEMPORAL),
        ("<>(@ = 2)", STATE, TEMPORAL),
        ("(@ = 0) ~> (@ = 1)", STATE, TEMPORAL),
        ("@ = 0 => [](@ = 0)", STATE, TEMPORAL),
        ("[][@' < @]_(@)", STATE, TEMPORAL),
    ],
    "truth": [
        ("@", ACTION, CONSTANT),
        ("~@", ACTION, CONSTANT),
        ("TRUE", ACTION, CONSTANT),
        ("IF @ THEN x # 0 ELSE x = 0", ACTION, STATE),
        ("x = 0 \\/ @", ACTION, STATE),
        ("@'", STATE, ACTION),
        ("@ /\\ ~(@')", STATE, ACTION),
        ("UNCHANGED @", STATE, ACTION),
        ("ENABLED @", ACTION, STATE),
        ("ENABLED (Inc /\\ @')", STATE, STATE),
        ("ENABLED (x' = 2 /\\ @)", ACTION, STATE),
        ("ENABLED (@ /\\ x' = 2)", ACTION, STATE),
        ("~@ /\\ ENABLED @", ACTION, STATE),
        ("(ENABLED @)'", ACTION, ACTION),
        ("(Hop /\\ @) \\cdot Hop", ACTION, ACTION),
        ("Hop \\cdot (Hop /\\ @)", ACTION, ACTION),
        ("(Hop /\\ @) \\cdot (Hop /\\ @)", ACTION, ACTION),
        ("[@]_x", ACTION, ACTION),
        ("<<@>>_x", ACTION, ACTION),
        ("[Inc]_(@)", STATE, ACTION),
        ("WF_x(Inc /\\ @)", ACTION, TEMPORAL),
        ("[]<>@", STATE, TEMPORAL),
        ("@ => []@", STATE, TEMPORAL),
        ("[][@]_x", ACTION, TEMPORAL),
        ("[]<><<@>>_x", ACTION, TEMPORAL),
    ],
}


@dataclass(frozen=True)
class Binding:
    """A way to bind a name. In each text, $A is the argument, $B the body, $a a new name, $D a set
    that has the argument's value, and ? a number that makes a definition's name unique.

    The body refers to the argument as ``use``. ``module`` is the text of a module M?.
    """

    formula: str
    definitions: str = ""
    use: str = "$a"
    module: str = ""
    configuration: str = ""
    renames: bool = False  # the module calls the variables p and q


OPERATOR = "Op?($a) == $B"
RECURSIVE = "RECURSIVE R?(_, _)\nR?($a, n?) == IF n? = 0 THEN $B ELSE R?($a, n? - 1)"
MUTUAL = (
    "RECURSIVE R?(_, _), S?(_, _)\nR?($a, n?) == IF n? = 0 THEN $B ELSE S?($a, n? - 1)\n"
    "S?($a, n?) == R?($a, n?)"
)
WITH_VARIABLE = "EXTENDS Base\nVARIABLE v?\n$inner\nOp == $B"
WITH_CONSTANT = "CONSTANT c\nVal == c"
BINDINGS = {
    "parameter": Binding("Op?($A)", OPERATOR),
    "infix operator": Binding("(($A) $infix 0)", "$a $infix n? == $B"),
    "operator as argument": Binding("Ap(Op?, $A)", OPERATOR),
    "LAMBDA": Binding("Ap(LAMBDA $a : $B, $A)"),
    "LAMBDA that captures": Binding("Op?(LAMBDA n? : $A)", "Op?($a(_)) == $B", "$a(0)"),
    "SelectSeq": Binding("SelectSeq(<<$A>>, LAMBDA $a : $B) # <<>>"),
    "definition": Binding("$B", "D? == $A", "D?"),
    "LET": Binding("LET $a == $A IN $B"),
    "LET operator": Binding("LET Op?($a) == $B IN Op?($A)"),
    "LET operator that captures": Binding("LET $a(n?) == $A IN $B", use="$a(0)"),
    "RECURSIVE": Binding("R?($A, 1)", RECURSIVE),
    "RECURSIVE to a variable depth": Binding("R?($A, 1 + (y % 2))", RECURSIVE),
    "RECURSIVE identity": Binding(
        "$B", "RECURSIVE R?(_, _)\nR?(e, n) == IF n = 0 THEN e ELSE R?(e, n - 1)", "R?($A, 2)"
    ),
    "mutual RECURSIVE": Binding("S?($A, 1)", MUTUAL),
    "LET RECURSIVE": Binding(f"LET {RECURSIVE} IN R?($A, 5)"),
    "mutual LET RECURSIVE": Binding(f"LET {MUTUAL} IN S?($A, 1)"),
    "function": Binding("F?[$A]", "F?[$a \\in $D] == $B"),
    "function literal": Binding("[$a \\in $D |-> $B][$A]"),
    "function that captures": Binding("LET $a[n? \\in {0}] == $A IN $B", use="$a[0]"),
    "recursive function": Binding(
        "LET F?[$a \\in $D, n? \\in 0..1] == IF n? = 0 THEN $B ELSE F?[$a, 0] IN F?[$A, 1]"
    ),
    "recursive function that captures": Binding(
        "LET $a[n? \\in 0..1] == IF n? = 0 THEN $A ELSE $a[0] IN $B", use="$a[1]"
    ),
    "\\E": Binding("\\E $a \\in {$A} : $B"),
    "\\A": Binding("\\A $a \\in {$A} : $B"),
    "CHOOSE": Binding("(CHOOSE $a \\in {$A} \\X BOOLEAN : $a[2] = $B)[2]", use="$a[1]"),
    "set filter": Binding("{$a \\in {$A} : $B} # {}"),
    "set map": Binding("TRUE \\in {$B : $a \\in {$A}}"),
    "@": Binding("[<<$A>> EXCEPT ![1] = $B][1]", use="@"),
    "INSTANCE parameter": Binding(
        "I?($A)!Op", "I?($a) == INSTANCE M? WITH v? <- $a", "v?", WITH_VARIABLE
    ),
    "INSTANCE parameter for a constant": Binding(
        "$B", "I?(p) == INSTANCE M? WITH c <- p", "I?($A)!Val", WITH_CONSTANT
    ),
    "WITH variable": Binding("I?!Op", "I? == INSTANCE M? WITH v? <- $A", "v?", WITH_VARIABLE),
    "WITH variable in LET": Binding(
        "LET I? == INSTANCE M? WITH v? <- $A IN I?!Op", "", "v?", WITH_VARIABLE
    ),
    "WITH constant": Binding(
        "LET I? == INSTANCE M? WITH c <- $A IN $B", "", "I?!Val", WITH_CONSTANT
    ),
    "WITH operator": Binding(
        "I?!Call($A)",
        OPERATOR + "\nI? == INSTANCE M? WITH F <- Op?",
        module="CONSTANT F(_)\nCall(a) == F(a)",
    ),
    "parameter in an instance": Binding(
        "I?!Op($A)", "I? == INSTANCE M?", module="EXTENDS Base\n$inner\nOp($a) == $B"
    ),
    "parameter in an instance that renames": Binding(
        "I?!Op($A)",
        "I? == INSTANCE M? WITH p <- x, q <- y",
        module=BASE + "\n$inner\nOp($a) == $B",
        renames=True,
    ),
    "subexpression": Binding("Op?($A)!2", "Op?($a) == FALSE /\\ $B"),
    "replaced operator": Binding(
        "Old?($A)", OPERATOR + "\nOld?(p) == p = p", configuration="CONSTANT Old? <- Op?"
    ),
    "replaced constant operator": Binding(
        "Old?($A)", OPERATOR + "\nCONSTANT Old?(_)", configuration="CONSTANT Old? <- Op?"
    ),
    "replaced definition": Binding(
        "$B", "Old? == x\nD? == $A", "Old?", configuration="CONSTANT Old? <- D?"
    ),
}

START = "Init == x \\in 0..2 /\\ y = 0\n"
STEPS = START + "Next == Unwind \\/ (y = 0 /\\ %s /\\ Mark)\n"
ANY_STEP = STEPS % "x' \\in 0..2"
COUNTER = "Init == x = 0 /\\ y = 0\nNext == Inc /\\ y' = y\nSpec == Init /\\ [][Next]_vars /\\ "
FAIR = COUNTER + "WF_vars(Next)\nClaim == "
SAFETY, LIVENESS = "INIT Init NEXT Next", "SPECIFICATION Spec PROPERTY Claim"

# Each place of the formula $E: the text, the configuration, and the levels that it may have. $k is
# a value of x.
PLACES = {
    "Init": ("Init == x \\in 0..2 /\\ $E /\\ y \\in 1..2^x\nNext == UNCHANGED vars", SAFETY, STATE),
    "first in Init": (
        "Init == $E /\\ x \\in 0..2 /\\ y \\in 1..2^x\nNext == UNCHANGED vars", SAFETY, STATE,
    ),
    "Next": (STEPS % "x' \\in 0..2 /\\ $E", SAFETY, ACTION),
    "first in Next": (STEPS % "$E /\\ x' \\in 0..2", SAFETY, ACTION),
    "last in Next": (START + "Next == Unwind \\/ (y = 0 /\\ $E)", SAFETY, ACTION),
    "value in Next": (STEPS % "x' \\in 0..2 /\\ Mark /\\ $E = TRUE", SAFETY, ACTION),
    "ENABLED in Next": (STEPS % "x' \\in 0..2 /\\ ENABLED (Hop /\\ $E)", SAFETY, ACTION),
    "invariant": (ANY_STEP + "Claim == x = $k => $E", SAFETY + " INVARIANT Claim", STATE),
    "action property": (
        ANY_STEP + "Claim == [][x = $k /\\ x' = ($k + 1) % 3 /\\ y = 0 => $E]_vars",
        SAFETY + " PROPERTY Claim", ACTION,
    ),
    "constraint": (ANY_STEP + "Bound == $E", SAFETY + " CONSTRAINT Bound", STATE),
    "action constraint": (
        ANY_STEP + "Bound == y > 0 \\/ $E", SAFETY + " ACTION_CONSTRAINT Bound", ACTION,
    ),
    "fair action": (COUNTER + "WF_vars(Next /\\ $E)\nClaim == <>(x > $k % 2)", LIVENESS, ACTION),
    "liveness": (FAIR + "<>(x = $k /\\ $E)", LIVENESS, STATE),
    "fairness": (COUNTER + "$E\nClaim == <>(x > $k % 2)", LIVENESS, TEMPORAL),
    "temporal property": (FAIR + "$E", LIVENESS, TEMPORAL),
}  # fmt: skip


@dataclass
class Module:
    """The definitions of one module, in the order in which they are needed."""

    is_root: bool
    definitions: list[str] = field(default_factory=list)


class OutOfScopeError(Exception):
    """The chosen bindings cannot be nested in this order."""


@dataclass
class Generator:
    use: str
    domain: str
    bindings: dict[str, Binding] = field(default_factory=BINDINGS.copy)
    modules: dict[str, str] = field(default_factory=dict)
    configuration: str = ""

    def bind(self, kinds: list[str], argument: str, module: Module, in_scope: str = "") -> str:
        """Return the formula that binds ``argument`` in each way in turn, and then uses it.

        Each new name is the first that is not ``in_scope``, so that a call often has an argument
        with the name of a parameter.
        """
        if not kinds:
            return f"({self.use.replace('@', argument)})"
        binding, number = self.bindings[kinds[0]], str(len(kinds))
        is_local = "$B" in binding.formula
        if (in_scope and "$A" in binding.definitions) or (
            binding.configuration and not module.is_root
        ):
            raise OutOfScopeError
        name = next(x for x in "abc" if not (is_local and x in in_scope))

        def fill(text: str) -> str:
            infix = ["++", "**", "//"][len(kinds) - 1]
            text = text.replace("?", number).replace("$a", name).replace("$infix", infix)
            return text.replace("$D", self.domain).replace("$A", argument)

        home = Module(is_root=False) if "$B" in binding.module else module
        body = self.bind(kinds[1:], fill(binding.use), home, in_scope * is_local + name)
        if binding.module:
            text = fill(binding.module.replace("$inner", "\n".join(home.definitions)))
            text = text.replace("$B", body)
            if binding.renames:
                if "INSTANCE" in text:
                    raise OutOfScopeError
                text = re.sub(r"(?<![^\W_])[xy]\b", lambda name: "pq"[name[0] == "y"], text)
            self.modules[f"M{number}"] = text
        module.definitions.append(fill(binding.definitions).replace("$B", body))
        self.configuration += " " + fill(binding.configuration)
        return f"({fill(binding.formula).replace('$B', body)})"


def choose_point(rng: random.Random) -> tuple[list[str], str, str, str, str]:
    """Return the bindings, type, argument, use and place. Few have a level error."""
    while True:
        kind, place = rng.choice(list(ARGUMENTS)), rng.choice(list(PLACES))
        level = rng.choice([CONSTANT] + [STATE] * 5 + [ACTION] * 6)
        use, highest, least = rng.choice(USES[kind])
        result = least if use.startswith("ENABLED") else max(level, least)
        allowed = PLACES[place][2]
        fits = level <= highest and (result == allowed or result < allowed < TEMPORAL)
        if "\\cdot" in use and place in ("Next", "first in Next", "ENABLED in Next"):
            place = "last in Next"  # TLC applies the conjuncts around \cdot to both of its steps
        elif place == "last in Next" and "\\cdot" not in use:
            continue
        bindings = rng.choices(list(BINDINGS), k=rng.choice([1, 2, 2, 2, 3]))
        if highest == STATE and ("RECURSIVE" in str(bindings) or "WITH operator" in bindings):
            fits = fits and rng.random() < 0.2  # these may not prime a parameter
        if "@" in bindings and kind == "truth" and "ENABLED" in use + place:
            continue  # TLC stops at ENABLED @
        if fits or rng.random() < 0.01:
            return bindings, kind, rng.choice(ARGUMENTS[kind][level]), use, place


def binding_model(seed: int) -> dict[str, str]:
    """Return the files of a model by name."""
    rng = random.Random(seed)
    while True:
        bindings, kind, argument, use, place = choose_point(rng)
        generator = Generator(use, "-2..2" if kind == "number" else "BOOLEAN")
        root = Module(is_root=True)
        try:
            formula = generator.bind(bindings, f"({argument})", root)
        except OutOfScopeError:
            continue
        text, configuration, _ = PLACES[place]
        lines = [
            f"\\* {' / '.join(bindings)}; {argument}; {use}; {place}",
            "EXTENDS Base",
            *filter(None, root.definitions),
            text.replace("$k", str(rng.randrange(3))).replace("$E", formula),
            "a == 7",  # a later definition of a name that was bound
        ]
        modules = {"It": "\n".join(lines), "Base": BASE, **generator.modules}
        return files(modules, f"{configuration}{generator.configuration} CHECK_DEADLOCK FALSE")
