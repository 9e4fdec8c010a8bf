"""Entries of CONSTANTS that affect each other, or that TLC does not apply."""

import pytest

from ballotproof.model_check.checking.compare_tla import TlaModuleComparison
from ballotproof.model_check.convert.replay_module import format_constant_entry
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.tla.errors import TlaError
from ballotproof.model_check.tla.model.config import read_configuration
from ballotproof.model_check.tla.model.loading import load
from benchmarks.oracles.tlc_oracle import our_answer

from ...native.tla.test_native import put
from ..test_command import run

BASE = "---- MODULE Base ----\nA == 1\nF(a) == 1\n====\n"
HEAD = """EXTENDS Integers, Base
CONSTANT C
VARIABLE x
Init == x = 0
Next == x' = x
---- MODULE Inner ----
B == 1
====
I == INSTANCE Base
J == INSTANCE Inner
THEOREM Claim == TRUE
ASSUME Given == TRUE
Y == 9
Z == 8
G(a) == 9
H(a) == 8
"""


def answer(folder, entries, formula="TRUE"):
    (folder / "Base.tla").write_text(BASE)
    (folder / "Derived.tla").write_text("---- MODULE Derived ----\nEXTENDS Base\n====\n")
    module = put(
        folder,
        f"{HEAD}K == INSTANCE Derived\nInv == x = 0 /\\ {formula}",
        f"INIT Init NEXT Next INVARIANT Inv CONSTANTS C = 0 {entries}",
    )
    return our_answer(module, Engine.AUTO)


@pytest.mark.parametrize(
    ("entries", "formula"),
    [
        ("A <- [Base]Y  Y <- Z", "I!A = 8"),
        ("F <- [Base]G  G <- H", "I!F(0) = 8"),
        ("A <- [Base]C  C <- Y", "I!A = 9"),
        ("A <- [Base]Y  A <- [Derived]Y  Y <- Z", "A = 8"),
    ],
)
def test_a_replacement_in_a_module_follows_those_of_the_root(entries, formula, tmp_path):
    assert answer(tmp_path, entries, formula).verdict == "holds"


@pytest.mark.parametrize(
    ("entries", "message"),
    [
        ("I!A = 3", "in one instance alone"),
        ("Claim = FALSE", "TLC does not replace Claim"),
        ("Given <- Y", "TLC does not replace Given"),
        ("I <- J", "TLC does not replace I"),
        ("BOOLEAN = {TRUE}", "TLC does not replace BOOLEAN"),
        ('STRING = {"a"}', "TLC does not replace STRING"),
        ("Nat = [Naturals]{1}", "TLC does not replace Nat"),
        ("B = [Inner]3", "TLC does not replace B"),
        ("C <- A  A = [Base]3", "replaced itself"),
        ("Y <- A  A <- [Base]Z", "replaced itself"),
        ("A <- [Derived]Z  A <- [Base]Y", "share one A"),
        ("A = [Derived]1  A = [Base]2", "share one A"),
        ("Y = Z + 1  Z = Y + 1", "depends on itself: Y -> Z -> Y"),
    ],
)
def test_an_entry_that_tlc_reads_otherwise_is_refused(entries, message, tmp_path):
    assert message in answer(tmp_path, entries).detail


COMPUTED = """EXTENDS Integers, TLC
CONSTANTS A, B
VARIABLE x
Init == x = 0
Next == x' = x
D == 1
E == D + 1
R == RandomElement(1..10000)
Inv == x = 0 /\\ A = """


@pytest.mark.parametrize(
    ("entries", "value"),
    [
        ("A = [i \\in 1..2 |-> TRUE]  B = 0", "<<TRUE, TRUE>>"),
        ("A = [up |-> FALSE]  B = 0", "[up |-> FALSE]"),
        ("A = [n |-> BOOLEAN]  B = 0", "[n |-> {TRUE, FALSE}]"),
        ("A = [n |-> B]  B <- E", "[n |-> 2]"),
        ("A = [n |-> B]  B = 2 * 3", "[n |-> 6]"),
        ("A = 10 - E  B = 0  D = 2 * 3", "3"),
        ("A = 10 - B  B <- E  D = 2 * 3", "3"),
        ("A = <<B, E>>  B = 3", "<<3, 2>>"),
        ("A = {<<E>>}  B = 3  D = 5", "{<<6>>}"),
        ("A = <<x>>  B = x", "<<B>>"),
        ("A = [n |-> m]  B = m", "[n |-> B]"),
        ("A <- D  B = 0  D = 2 * 3", "6"),
        ("A = E + 0  B = 0  E <- D  D = 2 * 3", "6"),
        ("A = D + 0  B = 0  D = D + 1", "2"),
        ("A = 1 + 1  A = 3  B = 0", "3"),
        ("A = 3  A = 1 + 1  B = 0", "2"),
        ("A = R + 1  B = 0", "R + 1"),
        ("A = {(B)}  B = 3", "{3}"),
        ("A = {D (* (1) *)}  B = D", "{B}"),
    ],
)
def test_a_name_in_a_configured_expression_has_its_final_value(entries, value, tmp_path):
    given = f"INIT Init NEXT Next INVARIANT Inv CONSTANTS {entries}"
    assert our_answer(put(tmp_path, COMPUTED + value, given), Engine.AUTO).verdict == "holds"


def test_an_equal_name_in_an_instance_is_no_dependency(tmp_path):
    assert answer(tmp_path, "A = Y + 0  Y = I!A + 1", "A = 2").verdict == "holds"


@pytest.mark.parametrize(
    ("overrides", "count"),
    [("A=B", 1), ("A={B,E,m}", 2), ("A=(B)", 0), ("A=A", 0), ("A={B} B=B", 0), ("A=TRUE", 0)],
)
def test_an_override_that_reads_a_constant_as_a_model_value_warns(overrides, count, tmp_path):
    module = put(tmp_path, COMPUTED + "0", "INIT Init NEXT Next CONSTANTS B = 3")
    warnings = load(module, constants=tuple(overrides.split())).root.library.warnings
    assert sum("is a model value" in warning for warning in warnings) == count


@pytest.mark.parametrize(
    "value", ["3 B==4", "3 ASSUME FALSE", "3 CONSTANT N", "3 ==== 4", "INSTANCE Integers"]
)
def test_an_override_is_one_expression(value, tmp_path):
    module = put(tmp_path, COMPUTED + "0", "INIT Init NEXT Next CONSTANTS B = 3")
    with pytest.raises(TlaError, match="is no value for A"):
        load(module, constants=(f"A={value}",))


@pytest.mark.parametrize(
    ("entries", "formula"),
    [
        ("G(1) = <<C>>", "G(1) = <<0>>"),
        ("G(<<C, 1>>) = (Y)  Y = 1 + 1", "G(<<0, 1>>) = 2"),
        ("G(1) = C  Y = C", "G(1) = Y /\\ Y # 0"),
        ("Y = 72", '(CHOOSE y \\in {"71", "72"} : TRUE) = "71"'),
        ("Y = G(1) + 1  G(1) = Z + 1", "Y = 10"),
        (r'G("\t,") = "\n"', r'G("\\t,") = "\\n"'),
        ("G(b) = 1  G(a) = 2  Y = {a, b}", "G(CHOOSE y \\in Y : TRUE) = 1"),
        ("Y = CHOOSE v : v # 1  Z = CHOOSE v : v # 2", "Y # Z"),
        ("Y <- CHOOSE v : v # 1  Z <- CHOOSE v : v # 2", "Y # Z"),
        ("\n    Y = (/\\ FALSE => TRUE\n         /\\ FALSE)", "~Y"),
    ],
)
def test_an_entry_has_the_value_that_is_written(entries, formula, tmp_path):
    assert answer(tmp_path, entries, formula).verdict == "holds"


def test_a_replay_module_keeps_the_arguments_of_an_entry():
    text = "CONSTANT G(1, a) = 2"
    assert format_constant_entry(read_configuration(text, "M.cfg").constants[0]) == text


@pytest.mark.parametrize("entry", ["E <- D + 1", "E = D + 1", "E <- B  B = (A)  A <- D"])
def test_compare_follows_the_names_in_a_configured_expression(entry, tmp_path):
    def model(bound):
        (folder := tmp_path / bound).mkdir()
        text = f"{COMPUTED.split('D ==', maxsplit=1)[0]}D == {bound}\nE == 0\nInv == x < E"
        text = text.replace("CONSTANTS A, B", "A == 0\nB == 0")
        return TlaModel(put(folder, text, f"INIT Init NEXT Next INVARIANT Inv CONSTANT {entry}"))

    assert TlaModuleComparison(model("1"), model("9")).reworded == ["Inv"]


@pytest.mark.parametrize(
    ("words", "value"),
    [("check --no-deadlock", '<<"bfs", FALSE>>'), ("simulate --walks 1", '<<"simulate", TRUE>>')],
)
def test_a_configured_expression_reads_the_settings_of_the_search(words, value, tmp_path):
    entries = 'A = <<B.mode, B.deadlock>>  B = TLCGet("config")'
    module = put(
        tmp_path, COMPUTED + value, f"INIT Init NEXT Next INVARIANT Inv CONSTANT {entries}"
    )
    assert run(*words.split(), str(module)).exit_code == (14 if "simulate" in words else 0)


def test_a_register_that_only_the_configuration_uses_is_read_in_tlc_order(tmp_path):
    text = """EXTENDS Integers, TLC
VARIABLE x
Store == TRUE
Stored == 0
Init == x = 0
Next == x' \\in 0..2 /\\ Store
Inv == x > 0 => Stored = 2"""
    entries = "Store <- TLCSet(1, x')  Stored <- TLCGet(1)"
    module = put(tmp_path, text, f"INIT Init NEXT Next INVARIANT Inv CONSTANTS {entries}")
    assert run("check", str(module)).exit_code == 12


def test_an_empty_config_option_warns(tmp_path):
    module = put(tmp_path, COMPUTED + "0", "INIT Init NEXT Next CONSTANTS A = 0 B = 0")
    assert "--config is empty" in run("check", str(module), "--config", "").stderr


@pytest.mark.parametrize("entries", ["A = 1  B = {b, a}  D = a", "A = a  B = {a}"])
def test_an_override_orders_names_as_an_edit_of_the_configuration_does(entries, tmp_path):
    given = f"INIT Init NEXT Next INVARIANT Inv CONSTANTS {entries}"
    module = put(tmp_path, COMPUTED + "CHOOSE v \\in B : TRUE", given)
    assert run("check", str(module), "--const", "B={a,b}", "--const", "A=b").exit_code == 0
