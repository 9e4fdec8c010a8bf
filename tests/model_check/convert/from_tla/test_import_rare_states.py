"""``prove Foo.tla`` is not green for a module that fails only after 450 steps.

No walk of translation validation goes that far, so the translation itself has to be right. Each
module counts ``x`` up to ``N``, and ``Far`` holds at 450.
"""

from unittest.mock import patch

import pytest

from ballotproof.model_check.convert.from_tla.cross_check import CrossCheckSummary
from ballotproof.model_check.convert.from_tla.module import import_as_text, import_model
from ballotproof.model_check.runs import tla_import
from ballotproof.model_check.tla.large_stack import run_on_large_stack
from ballotproof.model_check.tla.model.loading import load

from ...native.tla.test_native import put
from ...tla.test_command import run

ABSTRACT = r"""---- MODULE Abstract ----
EXTENDS Integers
VARIABLE z
Spec == z = 0 /\ [][z' = z + 1 /\ z + z # 900]_z
====
"""
UNDEFINED = "<<1>>[IF Far THEN 2 ELSE 1]"


def write(folder, claim, first="0", step="y' = y", more=""):
    is_temporal = claim.startswith(("[]", "A!"))
    text = rf"""EXTENDS Integers, FiniteSets, Sequences, Bags
CONSTANTS N, Node, Nil  VARIABLES x, y
Far == x + x = 900  {more}
Init == x = 0 /\ y = {first}
Next == x < N /\ x' = x + 1 /\ {step}
Claim == {claim}
Inv == x >= 0 /\ {"TRUE" if is_temporal else "Claim"}"""
    (folder / "Abstract.tla").write_text(ABSTRACT, encoding="utf-8")
    configuration = "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE"
    configuration += " PROPERTY Claim" * is_temporal
    return put(folder, text, configuration + " CONSTANTS N = 2 Node = {a, b} Nil = Nil")


def prove(path):
    with patch.object(tla_import, "cross_check_import", return_value=CrossCheckSummary(1, 1)):
        done = run("prove", str(path), "--jobs", "1")
    return done.exit_code, " ".join(done.output.split())


def check_far(path):
    return run("check", str(path), "--const", "N=452", "--engine", "interpret").exit_code


VIOLATED = {
    "liveness": ("[]<>(x < 450)",),
    "refinement": ("A!Spec", "0", "y' = y", "A == INSTANCE Abstract WITH z <- x"),
    "an interval ends before it starts": (
        r"y = <<>> /\ (Far => y \notin [1..(449 - x) -> Nat])",
        "<<>>", "y' = IF x < 0 THEN <<1>> ELSE <<>>"),
    "EXCEPT outside the domain": (
        "[][Far => y' # y]_x", '[k \\in {"a", "b"} |-> 0]',
        """y' = IF Far THEN [y EXCEPT !["c"] = @ + 1] ELSE y""", ),
    "the empty tuple is None and a sequence": (
        r"y = <<>> /\ (Far => y # IF x < 0 THEN <<1>> ELSE <<>>)",
        "<<>>", r"\E n \in Node : y' = IF x < 0 THEN <<1, n>> ELSE y"),
    "a field is the tag of one class only": (
        'y.kind = "q"', '[kind |-> "q"]',
        """y' = IF Far THEN [type |-> "a", kind |-> "p"] ELSE y"""),
    "a function primes its argument": (
        "[][Far => G[x] = x']_x", "0", "y' = y", r"G[i \in Int] == (i + y - y)'"),
    "a LET name under ENABLED": (
        "y = 0", "0", r"LET d == x' = 0 IN y' = IF Far /\ ENABLED d THEN 1 ELSE 0"),
    "an action as an argument of ENABLED": (
        "[][Far => ~Can(x' = 0)]_x", "0", "y' = y", "Can(A) == ENABLED A"),
    "a variable as an argument of ENABLED": (
        "Far => ~Can(x)", "0", "y' = y", "Can(v) == ENABLED (v' = 0)"),
    "two empty products": (
        r"Far => [i \in {n \in Node : x < 0}, j \in {1} |-> x]"
        r" # [i \in {n \in Node : x < 0}, j \in {1, 2} |-> x]",),
    "SubSeq up to a negative literal": (
        r"y = <<1, 2>> /\ (Far => SubSeq(y, 1, -1) # <<>>)", "<<1, 2>>"),
    "a key is None": (
        r'Far => [k \in {"a"} |-> x] \notin [a : Int]', '"a"', "y' = IF x < 0 THEN 1 ELSE y"),
}  # fmt: skip


@pytest.mark.critical
@pytest.mark.parametrize("name", VIOLATED)
def test_a_violated_property_is_not_proved(name, tmp_path):
    path = write(tmp_path, *VIOLATED[name])
    assert check_far(path) in (12, 13)
    code, said = prove(path)
    assert code in (12, 14, 64), said
    assert "could not be replayed" not in said


@pytest.mark.parametrize(("module", "condition"), [
    (("y = 0", "0", "y' = IF Far THEN Head(<<>>) ELSE 0"), "ill-typed part of It.tla:6"),
    (("y = 0", "0", r"y' = IF Far THEN CHOOSE i \in {} : TRUE ELSE 0"), "ill-typed part"),
    (("y = 0", "0", r"y' = (CHOOSE r \in [a : {0}] : ~Far).a"), "each use of CHOOSE"),
    (('y.type = "q"', '[type |-> "q"]', "y' = IF Far THEN Nil ELSE y"), "ill-typed part"),
    (("Far => Cardinality(y) >= 0", "<<1>>"), "ill-typed part of It.tla:7"),
    (("Far => Len(y) >= 0", "{1}"), "ill-typed part"),
    ((r"Far => \A v \in y : v = v", "<<1>>"), "ill-typed part"),
    ((r"y = {1} /\ (Far => y)", "{1}"), "ill-typed part"),
    (("Far => IsFiniteSet(x)",), "ill-typed part"),
    (("Far => (x <=> x)",), "ill-typed part"),
    ((r"Far => \A <<i, j>> \in {<<x, 1, 2>>} : j = 1",), "ill-typed part"),
    ((r"Far => y \notin Nat", '"a"'), "no values of different kinds"),
    ((r'y.b = 0 /\ y[IF Far THEN "c" ELSE "b"] = 0', "[b |-> 0]"), "each use of y"),
    ((rf"DOMAIN [k \in Node |-> {UNDEFINED}] = Node",), "the operands at It.tla:7"),
    ((rf"y = 0 /\ y \in {{0}} \cup {{{UNDEFINED}}}",), "the operands at It.tla:7"),
    ((rf"y = 0 /\ y \in {{0, {UNDEFINED}}}",), "the operands at It.tla:7"),
    ((rf"y = 0 /\ y \notin 1..{UNDEFINED}",), "the operands at It.tla:7"),
    ((rf"{{}} \subseteq {{{UNDEFINED}}}",), "the operands at It.tla:7"),
    ((rf"\A i \in 1..(0 - x), j \in {{{UNDEFINED}}} : i = j",), "the operands at It.tla:7"),
    ((r"y = <<1>> /\ <<y[1], y[1] \div (450 - x)>>[1] = 1", "<<1>>"), "the operands at It.tla:7"),
    (("y = 0", "0", f"IF {UNDEFINED} = 1 THEN y' = y ELSE y' = y"), "the operands at It.tla:6"),
    (("TRUE", r"[n \in Node |-> 0]",
      rf"\E n \in Node : y' = [y EXCEPT ![n] = {UNDEFINED}, ![n] = 0]"), "operands at It.tla:6"),
    (("Far => y <= y", r"CHOOSE n \in Node : x = 0"), "ill-typed part"),
    ((r"Far => y \notin Nat", "[a |-> 1]"), "no values of different kinds"),
    ((r"y = <<1>> /\ (Far => y # {})", "<<1>>"), "no values of different kinds"),
    ((r"Far => y \notin Seq(Nat)", "[a |-> 1]"), "no values of different kinds"),
    ((r"Far => y \notin [a : Nat]", "<<1>>"), "no values of different kinds"),
    (("Far => [a |-> x] # <<1>>",), "no values of different kinds"),
    (("Far => y.type # 1", '[type |-> "q"]'), "no values of different kinds"),
])  # fmt: skip
def test_a_lost_evaluation_error_is_in_the_headline(module, condition, tmp_path):
    path = write(tmp_path, *module)
    assert check_far(path) == 65
    code, said = prove(path)
    assert (code, condition in said) == (0, True), said


@pytest.mark.parametrize(
    "claim",
    [
        'CopiesIn("a", SetToBag({x})) = 0',
        '~BagIn("a", SetToBag({x}))',
        "[<<x>> EXCEPT !.a = 0] # <<>>",
        "[[a |-> x] EXCEPT ![1] = 0].a = x",
    ],
)
def test_a_key_of_another_kind_is_an_error(claim, tmp_path):
    assert check_far(write(tmp_path, f"Far => {claim}")) == 65


@pytest.mark.critical
def test_index_zero_is_not_the_last_item(tmp_path):
    path = write(tmp_path, r"y = <<1>> /\ (Far => y[0] = 1)", "<<1>>")
    assert (check_far(path), prove(path)[0]) == (65, 14)


@pytest.mark.parametrize(("module", "condition"), [
    (('Far => y[1] >= 0', "EmptyBag", "y' = y (+) SetToBag({2})"), "each use of y"),
    (("Far => SelectSeq(y, LAMBDA v : TRUE) # <<>>", r"[i \in 0..1 |-> x]"), "ill-typed part"),
    ((r"Far => y \notin [f : Nat]", "[k \\in {TRUE} |-> 1]"), "different kinds"),
    (("Far => y # [f |-> x]", "[k \\in {TRUE} |-> 1]"), "different kinds"),
])  # fmt: skip
def test_a_lost_evaluation_error_is_declared(module, condition, tmp_path):
    path = write(tmp_path, *module)
    assert check_far(path) == 65
    assert condition in run_on_large_stack(lambda: import_as_text(load(path)))


@pytest.mark.parametrize("module", [
    ("TRUE", r"[n \in Node |-> 0]", rf"y' = [n \in Node |-> {UNDEFINED}]"),
    ("TRUE", "<<0>>", rf"y' = [i \in 1..2 |-> {UNDEFINED}]"),
    (rf"x \in {{n \in Nat : {UNDEFINED} = 1}}",),
    (rf"{UNDEFINED} \in {{1, 2}}",),
])  # fmt: skip
def test_an_error_that_the_import_keeps_needs_no_condition(module, tmp_path):
    assert "restrict(" not in run_on_large_stack(
        lambda: import_as_text(load(write(tmp_path, *module)))
    )


def test_a_bound_name_differs_from_the_temporaries_of_a_swap(tmp_path):
    text = r"""VARIABLES x, y
Init == x = 0 /\ y = 1
Next == \E new_y_1 \in {0, 1} : x' = y /\ y' = IF new_y_1 = 0 THEN x ELSE 0"""
    path = put(tmp_path, text, "INIT Init NEXT Next")
    assert "new_y_1_: int" in run_on_large_stack(lambda: import_as_text(load(path)))


def test_choose_takes_strings_in_the_order_of_tlc(tmp_path):
    path = write(tmp_path, r'Far => (CHOOSE v \in {"zz", "aa"} : x >= 0) = "aa"')
    assert check_far(path) == 12
    assert ".ZZ, Label.AA)" in run_on_large_stack(lambda: import_as_text(load(path)))


@pytest.mark.parametrize("module", [
    ("y = Boss", r"CHOOSE n \in Node : TRUE", "y' = y", r"Boss == CHOOSE n \in Node : TRUE"),
    (r"y = Node /\ (CHOOSE n \in y : TRUE) = CHOOSE n \in Node : TRUE", "Node"),
])  # fmt: skip
def test_the_first_element_of_a_sort_is_the_same_everywhere(module, tmp_path):
    code, said = prove(write(tmp_path, *module))
    assert (code, "proved for every size;" in said) == (0, True), said


def test_the_domain_of_a_bag_has_each_element_once(tmp_path):
    step = """y' = y (+) SetToBag({"m"})"""
    path = write(tmp_path, "Far => Cardinality(BagToSet(y)) = x", "EmptyBag", step)
    assert "len(self.y)" not in run_on_large_stack(lambda: import_as_text(load(path)))


def test_a_first_index_that_is_computed_from_a_constant_fixes_it(tmp_path):
    claim = r"Far => 3 \in DOMAIN [[a |-> N] EXCEPT !.a = [i \in (@ + 1)..(@ + 1) |-> 0]].a"
    assert "N is 2" in run_on_large_stack(lambda: import_as_text(load(write(tmp_path, claim))))


MESSAGES = """{[type |-> "a", n |-> 1], [type |-> "b", n |-> 2]}"""


@pytest.mark.parametrize(("first", "step", "declared"), [
    ("0", r"""ENABLED (Assert(~Far, "") /\ y' = 1) /\ y' = y""", "an Assert"),
    ("0", r"""IF Far THEN Assert(FALSE, "") /\ FALSE ELSE y' = y""", "an Assert"),
    ("0", r"""(y' = y \/ (Assert(~Far, "") /\ \E i \in {} : y' = i))""", "an Assert"),
    ("0", rf"Assert(TRUE, {UNDEFINED}) /\ y' = y", "the message at"),
    ("0", rf"(IF {UNDEFINED} = 1 THEN y' = 1 ELSE y' = 2) /\ ~Far", "the assignments of Next"),
    ("0", rf"(IF Far THEN y' = 1 /\ {UNDEFINED} = 1 ELSE y' = 2) /\ ~Far", "the assignments of"),
    (MESSAGES, r"""\E m \in y : <<1>>[IF Far THEN m.n ELSE 1] = 1 /\ m.type = "a" /\ y' = y""",
     "before the type test of m"),
    (MESSAGES, r"""\E m \in y : m.type = "a" /\ <<1>>[IF Far THEN m.n ELSE 1] = 1 /\ y' = y""", ""),
    ("0", r"""Assert(x >= 0, <<"x", x>>) /\ (IF Far THEN FALSE ELSE y' = y)""", ""),
])  # fmt: skip
def test_an_error_that_a_method_would_skip_is_declared(first, step, declared, tmp_path):
    path = write(tmp_path, "TRUE", first, step)
    path.write_text(path.read_text("utf-8").replace("Bags", "Bags, TLC"), "utf-8")
    assert check_far(path) == (65 if declared else 0)
    text = run_on_large_stack(lambda: import_as_text(load(path)))
    restrictions = text.partition("restrict(")[2]
    assert declared in restrictions if declared else not restrictions, text


@pytest.mark.parametrize("name", ["after", "r_after"])
def test_a_variable_is_not_taken_for_the_next_state(name, tmp_path):
    text = rf"""EXTENDS Integers, SequencesExt  VARIABLES x, {name}
Init == x = 0 /\ {name} = [f |-> 0]
Next == x < 2 /\ x' = x + 1 /\ {name}' = [f |-> x + 1]
Claim == [][x > 450 => FoldLeft(LAMBDA a, b : x' - {name}.f, 0, <<1>>) = 0]_x"""
    path = put(tmp_path, text, "INIT Init NEXT Next PROPERTY Claim CHECK_DEADLOCK FALSE")
    assert "a fold over two states" in " ".join(run("import", str(path)).output.split())


@pytest.mark.parametrize("is_searched", [False, True])
def test_a_fair_action_that_could_hide_a_deadlock_is_declared(is_searched, tmp_path):
    text = r"""EXTENDS Integers  VARIABLE x
Init == x = 0
Back == x = 450 /\ x' = 0
Spec == Init /\ [][x < 450 /\ x' = (x + 1) % 3]_x /\ WF_x(Back)
Claim == <>(x = 0)"""
    model = load(put(tmp_path, text, "SPECIFICATION Spec PROPERTY Claim"))
    result = run_on_large_stack(lambda: import_model(model, with_expectation=is_searched))
    assert ("Back_fair adds no step to Next" in result.text) != is_searched


@pytest.mark.parametrize("for_proof", [False, True])
def test_a_fair_action_could_hide_a_deadlock_for_other_constants(for_proof, tmp_path):
    text = r"""EXTENDS Integers  CONSTANT N  VARIABLE x
Back == x = 1 /\ x' = 0
Spec == x = 0 /\ [][x < N /\ x' = 1 - x]_x /\ WF_x(Back)
Claim == <>(x = 0)"""
    model = load(put(tmp_path, text, "SPECIFICATION Spec PROPERTY Claim CONSTANT N = 2"))
    result = run_on_large_stack(lambda: import_model(model, for_proof=for_proof))
    assert "Back_fair adds no step to Next" in result.text


TAGGED = """y' = IF Far THEN [type |-> "c"] ELSE IF x = 0 THEN [type |-> "b"] ELSE y"""
EQUAL_ARMS = {
    "the tag after an EXCEPT": (
        '[y EXCEPT !.v = 1].type = "a"', '[type |-> "a", v |-> 0, w |-> 0]',
        """y' = IF Far THEN [type |-> "b", v |-> 0, w |-> 0] ELSE y"""),
    "a field that is not None in one arm": (
        r"(IF y # Nil /\ x < 0 THEN [v |-> y] ELSE [v |-> y]).v # Nil", "0",
        "y' = IF Far THEN Nil ELSE y"),
    "a test of the class": (
        r'(IF y.type # "c" /\ x < 0 THEN y.type = "a" ELSE y.type = "a") \/ y.type = "b"',
        '[type |-> "a"]', TAGGED),
    "a test of the class under ENABLED": (
        r"""(ENABLED IF y.type # "c" /\ x < 0 THEN y.type = "a" /\ x' = 1"""
        r""" ELSE y.type = "a" /\ x' = 2) \/ y.type = "b" """, '[type |-> "a"]', TAGGED),
}  # fmt: skip


@pytest.mark.parametrize("name", EQUAL_ARMS)
def test_arms_with_one_text_do_not_share_what_is_known_in_the_first(name, tmp_path):
    """Unless the translation is right, the comparison leaves the invariant out."""
    path = write(tmp_path, *EQUAL_ARMS[name])
    model = load(path, constants=("N=452",))
    assert 'Violated("Inv", steps=451)' in run_on_large_stack(lambda: import_as_text(model))


def test_choose_takes_model_values_in_the_order_of_tlc(tmp_path):
    """TLC reads the string "b" first, so the model value b precedes a."""
    text = r"""EXTENDS Integers  CONSTANTS Name, Node, a  VARIABLES x, y
Init == x = 0 /\ y = a
Next == x < 4 /\ x' = x + 1 /\ y' = IF x = 2 THEN CHOOSE n \in Node : x > 0 ELSE y
Inv == y = a"""
    configuration = 'INIT Init NEXT Next INVARIANT Inv CONSTANTS Name = "b" Node = {a, b} a = a'
    model = load(put(tmp_path, text, configuration + " CHECK_DEADLOCK FALSE"))
    assert 'Violated("Inv", steps=3)' in run_on_large_stack(lambda: import_as_text(model))


APPLY_RECURSIVELY = """
Ap(F(_), p) == LET RECURSIVE R(_, _)
                   R(q, n) == IF n = 0 THEN F(q) ELSE R(q, n - 1)
               IN R(p, 1)
Same(p) == TRUE
Kept(p) == p' = p
RECURSIVE Repeat(_, _)
Repeat(p, n) == IF n = 0 THEN Same(p) ELSE Repeat(p, n - 1)"""


@pytest.mark.parametrize(("claim", "step"), [
    ("[][Far => Ap(Kept, x)]_x", "y' = y"),
    ("[][Far => Repeat(x, 1)]_x", "y' = y"),
    ("y = 0", "LET v == x + x IN y' = IF Far THEN Ap(LAMBDA z : z' - z, v) ELSE 0"),
])  # fmt: skip
def test_a_recursion_does_not_take_a_primed_argument_by_value(claim, step, tmp_path):
    path = write(tmp_path, claim, "0", step, APPLY_RECURSIVELY)
    configuration = path.with_suffix(".cfg")
    configuration.write_text(configuration.read_text("utf-8") + " Same <- Kept", "utf-8")
    assert check_far(path) == 12
    code, said = prove(path)
    assert code in (14, 65), said
    assert "recursion with a primed argument" in said
