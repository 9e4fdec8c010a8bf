"""Built-in operators on edge values, against TLC of April 2026 and the community modules."""

import pytest

from ballotproof.model_check.tla.evaluate.built_in_modules import MODULES
from ballotproof.model_check.tla.semantics.symbols import exports_of_built_in_module

from .test_command import run
from .test_verdicts import written
from .verdicts import COUNTER, INV, Case

HEAD = COUNTER.replace(
    "TLC", "TLC, Bags, SequencesExt, BagsExt, Graphs, VectorClocks, Randomization, Json, IOUtils"
)
HEAD += """Out == [node |-> {n}, edge |-> {<<n, 9>>}]
In == [node |-> {n}, edge |-> {<<9, n>>}]
Row[i \\in 1..2] == IF i = 1 THEN n ELSE Row[1]
Rec[i \\in {"a", "b"}] == IF i = "a" THEN n ELSE Rec["a"]
"""

TRUE = [
    r'IsSuffix(<<>>, "") /\ IsSuffix("", <<n>>) /\ Reverse("") = <<>>',
    r"RemoveAt(<<n, 2>>, 0) = <<n, 2>>",
    r"ReplaceAt(0 :> n, 0, 7) = (0 :> 7)",
    r"ReplaceSubSeqAt(0, <<n>>, <<2>>, <<2, 3>>) = <<n, 2, 3>>",
    r"SortSeq(<<{n, 8}, {9}, {n}>>, \subseteq) = <<{n, 8}, {9}, {n}>>",
    r"~BagIn(1, <<0, n>>) /\ BagIn(2, <<0, n + 1>>)",
    r"BagAdd(<<0, n>>, 2) = <<0, n + 1>>",
    r"BagRemove(<<0, n + 2>>, 2) = <<0, n + 1>> /\ BagRemove(<<n, 1>>, 2) = <<n>>",
    r"BagRemove(<<0, n>>, 1) = <<-1, n>> /\ BagRemove(<<n>>, 5) = <<n>>",
    r"BagRemoveAll(<<0, n>>, 2) = <<0>>",
    r"~IsDag(Out) /\ ~IsTreeWithRoot(Out, n) /\ ~IsTreeWithRoot(EmptyGraph, n)",
    r"Roots(In) = {n} /\ Leaves(Out) = {n} /\ InDegree(In, n) = 0 /\ OutDegree(Out, n) = 0",
    r"AllSuccessors(Out, {n}) = {} /\ AllPredecessors(In, {n}) = {}",
    r"Successors(In, 9) = {n} /\ Predecessors(Out, 9) = {n}",
    r"~IsCausalOrder(<<[a |-> n], [a |-> n]>>, LAMBDA c : c)",
    r"IsCausalOrder(<<[a |-> n], [a |-> n + 1], [b |-> 1]>>, LAMBDA c : c)",
    r"Row \in Seq(Nat) /\ Row \in Nat \X Nat /\ Rec \in [a : Nat, b : Nat]",
    r'Nat \X Nat = [1..2 -> Nat] /\ [a : Nat] = [{"a"} -> Nat] /\ Nat \X Nat # [1..3 -> Nat]',
    r"[a : Nat, b : Int] \in {[b : Int, a : Nat], {[a |-> n]}}",
    r"Quantify({Nat \X {n} \X Nat, Nat \X Nat, [1..2 -> Nat]}, LAMBDA s : TRUE) = 2",
    r"{[a : Nat, b : {n}], [b : {n}, a : Nat]} = {[a : Nat, b : {n}]}",
    '(([a : Nat] :> n) @@ ([{"a"} -> Nat] :> 9))[[{"a"} -> Nat]] = n',
    r"<<n>> \in UNION {[1..i -> Nat \ {9}] : i \in 0..3}",
    r"Cardinality(SUBSET {Seq({n}), Seq({9})}) = 4",
    r"~IsFiniteSet(Nat \ {n}) /\ ~IsFiniteSet(Seq({n})) /\ Seq({n}) # Seq({9})",
    r'ToJson("a\nb") = "\"a\\nb\"" /\ zeroPadN(-1, 3) = "0-1"',
    r'zeroPadN(TRUE, 5) = "0TRUE" /\ PrintT(ToJson({n} :> 1))',
    '"a\tb" = "a\\tb"',
]

ERRORS = [
    "Ancestors(In, 9)",
    "Descendants(Out, 9)",
    "AntiFunction(<<n, n>>)",
    "SumBag(<<0, n + 1>>)",
    "FoldBag(+, 0, <<0, n + 1>>)",
    "IndexFirstSubSeq(<<9>>, <<n>>)",
    r"InsertAt(<<1, 2>>, 0, n)",
    r"InsertAt(<<1, 2>>, 4, n)",
    r"RemoveAt(<<n, 2>>, -1)",
    r"ReplaceSubSeqAt(5, <<n>>, <<2>>, <<2, 3>>)",
    r"SelectInSeq(<<n>>, LAMBDA x : x)",
    r"Quantify({n}, LAMBDA x : x)",
    r"SumSet(<<n, 2>>)",
    r"SetToSeq(<<n, 2>>)",
    r"SetToBag(<<n, 2>>)",
    r"Inverse(<<n, 9>>, {1}, {9})",
    r'Head("ab")',
    r'atoi("1_0")',
    r"IsFiniteSet({x \in Nat : x < n})",
    r"{x \in Nat : x < n} = {}",
    r"Nat \ {n} = Nat \ {9}",
    r"Seq({n}) \subseteq Seq({n, 9})",
    r"Nat \X {} = {n}",
    r"Seq({}) \in {{<<>>}, {<<n>>}}",
    "Cardinality(SUBSET {Seq({}), {<<>>}})",
    r"Cardinality(SUBSET {Nat \cup {n}, Nat})",
    r"Cardinality({n} \X {[Nat -> {}], {}})",
    r"SetToSeq({Nat \X {}, {}})",
    r"SetToBag({<<{x \in Nat : x < n}>>} \cup {<<0..(n - 1)>>})",
    r"{x \in Nat : x < 2} \in {{0, 1}, {n}}",
    r"Nat \cup {n} \in {{x} : x \in n..20} \cup {Nat}",
    r"Quantify({Nat, Nat \cup {n}}, LAMBDA s : TRUE)",
    r"Seq({n, 1 - n}) = Seq(BOOLEAN)",
    r"Seq({0, 1}) \subseteq Seq({n = 0, n # 0})",
    r"[{n + 1} -> Nat] = [{TRUE} -> Nat]",
    r'Seq({n}) # Seq({"a"})',
    "IsPrefix(<<TRUE>>, <<n + 1, 2>>)",
    'Remove(<<n>>, "a")',
    "Successors(In, TRUE)",
    r"MapThenFoldSet(+, 0, LAMBDA x : x, LAMBDA s : 9, {n})",
    "ToJsonArray([a |-> n])",
    'JsonSerialize("unwritten", n)',
    r"CausalOrder(<<<<n>>>>, LAMBDA e : e, LAMBDA e : e.node, LAMBDA c : DOMAIN c)",
]


def exit_code(text, folder, *options):
    return run("check", str(written(Case("", HEAD + text, INV), folder)), *options).exit_code


@pytest.mark.parametrize("engine", ["interpret", "native"])
def test_values(engine, tmp_path):
    text = "Inv ==\n" + "\n".join(f"  /\\ {fact}" for fact in TRUE)
    assert exit_code(text, tmp_path, "--engine", engine) == 0


@pytest.mark.parametrize("engine", ["interpret", "native"])
@pytest.mark.parametrize(
    ("formula", "code"),
    [
        ("ReplaceAt(<<n>>, Nil, 1) = <<n>>", 65),
        ("ReplaceAt(0 :> n, Nil, 1) = 0 :> n", 0),
        (r"[u \in {}, w \in Nil |-> n] = <<>>", 65),
        (r"[u \in 9..n, w \in n |-> n] = <<>>", 65),
        (r"[u \in 9..n, w \in <<n>> |-> n] = <<>>", 0),
        (r"\A w \in n, u \in 9..n : FALSE", 65),
        (r"\A w \in Nat, u \in 9..n : FALSE", 65),
        (r"\A w \in SUBSET (1..25), u \in 9..n : FALSE", 0),
    ],
)
def test_an_operand_that_changes_nothing_is_checked(formula, code, engine, tmp_path):
    text = f"{HEAD}CONSTANT Nil\nInv == n > 0 => {formula}"
    path = written(Case("", text, INV + "CONSTANT Nil = Nil"), tmp_path)
    assert run("check", str(path), "--engine", engine).exit_code == code


def test_every_implemented_operator_is_exported_by_its_module():
    for module, operators in MODULES.items():
        assert operators.keys() <= exports_of_built_in_module(module).symbols.keys(), module


@pytest.mark.parametrize("expression", ERRORS)
def test_errors(expression, tmp_path):
    path = written(Case("", HEAD + f"Inv == Len(<<{expression}>>) = 1", INV), tmp_path)
    found = run("check", str(path))
    assert found.exit_code == 65
    assert "TLA300" in found.output


@pytest.mark.parametrize(
    ("formula", "code"),
    [
        (r"Int \subseteq Real /\ 1 \in Real /\ -Infinity < 0 /\ 0 < Infinity", 0),
        (r"~(Real \subseteq Int) /\ Real \notin SUBSET Int", 0),
        (r"(Real \ {0}) \subseteq Int", 65),
        ("Infinity - Infinity # Infinity - Infinity", 65),
        ("1 + (-Infinity) = -Infinity", 65),
    ],
)
def test_reals(formula, code, tmp_path):
    path = tmp_path / "It.tla"
    path.write_text(f"---- MODULE It ----\nEXTENDS Reals\nASSUME {formula}\n====")
    path.with_suffix(".cfg").write_text("")
    assert run("check", str(path)).exit_code == code


@pytest.mark.parametrize(("content", "code"), [("[2.5, -2.5]", 0), ("[2, null]", 65)])
def test_json_has_the_values_of_tlc(content, code, tmp_path):
    (tmp_path / "read.json").write_text(content)
    text = f'Inv == JsonDeserialize("{(tmp_path / "read.json").as_posix()}") = <<2, -2>>'
    assert exit_code(text, tmp_path) == code


def test_random_subsets_vary_in_size(tmp_path):
    text = r"Inv == \A s \in RandomSetOfSubsets(200, 5, 1..10) : Cardinality(s) = 5"
    assert exit_code(text, tmp_path) == 12


def test_a_walk_ignores_the_view_of_the_given_configuration(tmp_path):
    path = written(Case("", "Inv == n < 3\nParity == n % 2", "SPECIFICATION Spec"), tmp_path)
    (tmp_path / "Other.cfg").write_text(INV + "VIEW Parity")
    assert run("simulate", str(path), "--config", str(tmp_path / "Other.cfg")).exit_code == 12
