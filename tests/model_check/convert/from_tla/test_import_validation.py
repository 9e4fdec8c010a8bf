"""``prove Foo.tla`` claims no more than is true when expressions coincide in the configured model.

Each module holds as configured and fails with other constants. Translation validation
finds that; without it, the translation alone gives no unconditional proof.
"""

import inspect
import json
import shlex
from pathlib import Path
from unittest.mock import patch

import pytest

from ballotproof.model_check.convert.from_tla import protocol
from ballotproof.model_check.convert.from_tla.cross_check import CrossCheckSummary
from ballotproof.model_check.discovery.tla_model import DiscoveredTlaModel, TlaModel
from ballotproof.model_check.runs import tla_import

from ...native.tla.test_native import put
from ...tla.test_command import MODULES, run

HEAD = "EXTENDS Integers, FiniteSets, Sequences, TLC\n"
CASES = {
    "a literal is the whole sort": (
        r"""CONSTANTS Node, Primary, Backup  VARIABLE s
Init == s = {Primary, Backup}
Next == \E n \in Node : s' = s \cup {n}
Inv == s = Node""",
        "Node = {a, b} Primary = a Backup = b",
        "Node = {a, b, extra1}",
        None,
    ),
    "a named set is the power set": (
        r"""CONSTANTS Node, F  VARIABLE down
Tolerated == {S \in SUBSET Node : Cardinality(S) <= F}
Init == \E T \in Tolerated : down = T
Next == \E S \in SUBSET Node : down' = S
Inv == \E T \in Tolerated : down \subseteq T""",
        "Node = {a, b} F = 2",
        "Node = {a, b, extra1}",
        None,
    ),
    "a computed set is empty": (
        r"""CONSTANT Node  VARIABLE up
Quorum == {S \in SUBSET Node : Cardinality(S) >= 2}
Init == up = Node
Next == \E n \in Node : up' = up \cup {n}
Inv == (\A n \in Node : n \in up) /\ \E Q \in Quorum : Q \subseteq up""",
        "Node = {a, b, c}",
        "Node = {a}",
        "Quorum is not empty",
    ),
    "a function on part of a sort": (
        r"""CONSTANTS Node, Voter, Boss  VARIABLE ok
Init == ok = [n \in Voter |-> TRUE]
Next == ok' = [ok EXCEPT ![Boss] = TRUE]
Inv == ok[Boss]""",
        "Node = {a, b, c} Voter = {a, b} Boss = a",
        "Boss = c",
        "each use of ok has a value",
    ),
    "halves do not intersect": (
        r"""CONSTANT Node  VARIABLE x
Quorum == {S \in SUBSET Node : Cardinality(S) * 2 >= Cardinality(Node)}
Init == x = 0
Next == UNCHANGED x
Inv == \A P, Q \in Quorum : \E n \in P : n \in Q""",
        "Node = {a, b, c}",
        "Node = {a, b, c, extra1}",
        "quorums intersect",
    ),
    "a number is negative": (
        """CONSTANT N  VARIABLE x
Init == x = N
Next == UNCHANGED x
Inv == x >= 0""",
        "N = 0",
        "N = -1",
        None,
    ),
}


def write(folder, text, constants):
    configuration = f"INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE CONSTANTS {constants}"
    return str(put(folder, HEAD + text, configuration))


@pytest.mark.parametrize("name", CASES)
def test_the_failing_configuration_is_named_with_a_command_that_shows_it(name, tmp_path):
    text, constants, failing, _ = CASES[name]
    done = run("prove", write(tmp_path, text, constants), "--jobs", "1")
    assert (done.exit_code, f"because with {failing}: " in done.output) == (12, True), done.output
    _, *command = shlex.split(done.output.rpartition("\n`")[2].partition("`")[0])
    assert run(*command).exit_code in (12, 65)


@pytest.mark.parametrize("name", CASES)
def test_the_translation_alone_claims_nothing_false(name, tmp_path):
    text, constants, _, condition = CASES[name]
    with patch.object(tla_import, "cross_check_import", return_value=CrossCheckSummary(1, 1)):
        done = run("prove", write(tmp_path, text, constants), "--jobs", "1")
    if condition is None:
        assert "proved for" not in done.output
        assert done.exit_code in (12, 14), done.output
    else:
        assert (done.exit_code, condition in " ".join(done.output.split())) == (0, True), (
            done.output
        )


def test_a_configuration_that_an_assumption_excludes_is_not_searched(tmp_path):
    text, constants, _, _ = CASES["halves do not intersect"]
    done = run("prove", write(tmp_path, text + "\nASSUME Cardinality(Node) % 2 = 1", constants))
    assert done.exit_code == 0, done.output


def test_fixed_sets_that_overlap_are_spelled_out(tmp_path):
    text = r"""CONSTANTS Node, Voter, Old  VARIABLE ok
Init == ok = [n \in Voter |-> TRUE]
Next == UNCHANGED ok
Inv == ok \in [Old -> BOOLEAN] /\ \A n \in Voter : ok[n]"""
    done = run("prove", write(tmp_path, text, "Node = {a, b, c} Voter = {a, b} Old = {a, b}"))
    assert "if Voter is {a, b} and Old is {a, b}" in " ".join(done.output.split())


@pytest.mark.parametrize(("text", "constants", "condition"), [
    (r"""CONSTANT N  VARIABLE x
Init == x = 5 \/ x \in 1..N-4
Next == x > 0 /\ x' = x - 1
Inv == x <= N""", "N = 8", "no case of the initial predicate chooses from an empty set"),
    (r"""CONSTANT N  VARIABLES x, y
Init == x = 0 /\ y = 0
Same(v) == v' = v
Next == \/ x < N /\ x' = x + 1 /\ y' = y - 1
        \/ LET total == x + y IN x > 6 /\ x' = 0 /\ y' = 1 /\ ~Same(total)
Inv == x + y = 0""", "N = 3", None),
    (r"""CONSTANTS N, M  VARIABLES x, n
ASSUME N % 2 = 0 /\ M % 2 = 0
A == INSTANCE Buffer WITH Size <- N
B == INSTANCE Buffer WITH Size <- M
Init == x \in A!Slot /\ n = 0
Next == UNCHANGED x /\ n' = 1 - n
Inv == x \in B!Slot /\ n \in {0, 1}""", "N = 2 M = 2", "all sets called Slot are equal"),
    (r"""CONSTANTS Node, Boss, K  VARIABLE x
Init == x = CHOOSE n \in Node : K > 5 => n # Boss
Next == UNCHANGED x
Inv == x = CHOOSE n \in Node : TRUE""", "Node = {a, b, c} Boss = a K = 1", "K is 1"),
    (r"""CONSTANT N  VARIABLE idle
Worker == 2..N
Init == idle = Worker
Next == UNCHANGED idle
Inv == \E w \in Worker : w \in idle""", "N = 3", "Worker is not empty"),
    (r"""CONSTANT N  VARIABLE r
Init == r = [n |-> 0, ok |-> TRUE]
Next == r.n < N /\ r' = [r EXCEPT !.n = @ + 1]
Inv == r.n >= 0 /\ \A i \in 7..r.n : r.okay""", "N = 3", "the ill-typed part of It.tla:6 is never"),
    (r"""CONSTANTS N, S, Nil  VARIABLE x
Boss == IF N > 4 THEN Nil ELSE CHOOSE s \in S : TRUE
Init == x = Boss
Next == UNCHANGED x
Inv == x = Boss /\ x \in S""", "N = 2 S = {a, b, c} Nil = Nil", "N is 2"),
    (r"""CONSTANT N  VARIABLE x
Faulty == (N - 1) \div 3
Process == 1..Faulty
Init == x = {}
Next == \E p \in Process : x' = {p}
Inv == \E p \in Process : x \subseteq {p}""", "N = 7", "Process is not empty"),
    (r"""CONSTANT N  VARIABLES x, y
Init == x = <<1>> /\ y = 1
Next == x' = (IF N > 4 THEN <<>> ELSE <<2>>) /\ y' = y
Inv == y = 1 /\ x[1] \in Int""", "N = 2", "each use of the operands at It.tla:6 has a value"),
    (r"""CONSTANT N  VARIABLE x
Init == x = 0
Next == x' = 0
Inv == x = 0 /\ 10 \div (6 - N) \in Int""", "N = 2", "the operands at It.tla:6 has a value"),
    *[(f"CONSTANT N  VARIABLE x\nInit == x = 0\nNext == {step}\nInv == x = 0", "N = 2", condition)
      for step, condition in [
        (r"x' = [a |-> 0, b |-> 1 \div (30 - N)].a", "the operands at It.tla:5 has a value"),
        (r"x' = <<0, 1 \div (30 - N)>>[1]", "the operands at It.tla:5 has a value"),
        (r"x' = IF 1 \div (30 - N) > 0 THEN 0 ELSE 0", "the operands at It.tla:5 has a value"),
        (r"x' = 0 \/ (1 \div (30 - N) > 0 /\ x \notin Int /\ x' = 1)", "conjuncts before It.tla:5"),
        (r"x' = <<0, 0>>[N] /\ N = 2", "the assignments of Next has a value"),
        (r"x' = 0 /\ PrintT(<<0, 0>>[N])", "each use of PrintT has a value"),
        (r"(N > 5 => x # TRUE) /\ x' = 0", "no values of different kinds are compared"),
        (r"(\A b \in BOOLEAN : x = 0 \/ <<0, 0>>[N] = 0) /\ x' = 0", "the disjuncts at It.tla:5"),
        (r"(CASE x < 0 -> FALSE [] OTHER -> (x = 0 \/ 1 \div (30 - N) > 0)) /\ x' = 0", None),
        (r"(x \in Int \/ 1 \div (30 - N) > 0) /\ x' = 0", None),
        (r"(x = 0 \/ 1 \div (30 - N) > 0) /\ x' = 0", None),
    ]],
])  # fmt: skip
def test_failures_far_from_the_configuration(text, constants, condition, tmp_path):
    buffer = "---- MODULE Buffer ----\nEXTENDS Naturals\nCONSTANT Size\nSlot == 1..Size\n====\n"
    (tmp_path / "Buffer.tla").write_text(buffer, encoding="utf-8")
    with patch.object(tla_import, "cross_check_import", return_value=CrossCheckSummary(1, 1)):
        done = run("prove", write(tmp_path, text, constants), "--jobs", "1")
    output = " ".join(done.output.split())
    assert done.exit_code == (0 if condition else 14), output
    assert condition in output if condition else "proved for" not in output


def test_the_verdict_says_how_much_was_compared():
    (proof,) = json.loads(run("prove", f"{MODULES}/Vote.tla", "--json").stdout)["proofs"]
    states, configurations = proof["import_states"], proof["import_configurations"]
    assert (states, configurations, proof["import_not_cross_checked"]) == (242, 18, [])
    said = f"{states} states in {configurations} configurations cross-checked against the TLA+"
    assert said in run("prove", f"{MODULES}/Vote.tla").output


def test_every_kind_of_value_has_its_counterpart(tmp_path):
    text = r"""CONSTANTS Node, Voter, Nil, N  VARIABLES table, log, sent, mixed, pairs
ASSUME N \in 0..3
Init == /\ table = [n \in Voter |-> [p \in Node \X Node |-> Nil]] /\ log = [i \in 0..N |-> "new"]
        /\ sent = {} /\ mixed = {0} /\ pairs = <<>>
Next == \E n \in Voter, m \in Node :
        /\ table' = [table EXCEPT ![n][m, n] = m] /\ log' = [i \in 0..N |-> "old"]
        /\ sent' = sent \cup {[type |-> "ask", to |-> <<m, N>>]}
        /\ mixed' = (IF m = n THEN {Nil} ELSE {N}) /\ pairs' = [k \in sent |-> n]
Inv == \A x \in sent : x.to[2] = N"""
    path = write(tmp_path, text, "Node = {a, b} Voter = {a} Nil = Nil N = 1")
    found = tla_import.import_module_as_inductive_proof(
        DiscoveredTlaModel("It", TlaModel(Path(path)))
    )
    assert found.import_cross_checked == (413, 21)


def test_a_threshold_that_no_literal_shows_is_found(tmp_path):
    text = r"""CONSTANT N  VARIABLE x
Init == x = 0
Next == x' = 0
Inv == x = 0 /\ (N + N = 900 => x # "a")"""
    done = run("prove", write(tmp_path, text, "N = 2"))
    assert (done.exit_code, "because with N = 450: " in done.output) == (12, True), done.output


def test_an_error_that_only_the_module_has_is_refused_with_its_state(tmp_path):
    text = r"""VARIABLES x, q
Init == x = 0 /\ q = <<0>>
Next == x' = q[1] /\ Len(q) > 0 /\ UNCHANGED q
Inv == x = 0 /\ (q = <<>> \/ q = <<0>>)"""
    declared = " ".join(run("prove", write(tmp_path, text, "")).output.split())
    assert "if each use of the assignments of Next has a value and It.tla:5 has a value" in declared
    with patch.object(protocol, "has_guard_after_matching_update", return_value=False):
        done = run("prove", write(tmp_path, text, ""))
        assert run("prove", write(tmp_path, text.replace(r"q = <<>> \/ ", ""), "")).exit_code == 0
    assert done.exit_code == 65, done.output
    assert "It.tla:5:14: error[TLA300]: no proof can exclude this error" in done.output
    assert "    q = <<>>\n" in done.output


def test_an_error_at_a_later_element_of_a_guard_becomes_a_proof_obligation(tmp_path):
    text = r"""VARIABLE q
Init == q = <<0, 0>>
Next == (\E i \in 1..2 : q[i] = 0) /\ UNCHANGED q
Inv == Len(q) > 0 /\ q[1] = 0"""
    found = tla_import.import_module_as_inductive_proof(
        DiscoveredTlaModel("It", TlaModel(Path(write(tmp_path, text, ""))))
    )
    assert list(inspect.signature(found.proof.of.Next).parameters) == ["self", "i"]


def test_an_action_that_may_leave_a_variable_unspecified_is_named(tmp_path):
    text = "CONSTANT N  VARIABLE x\nInit == x = 0\nNext == x > N \\/ x' = 0\nInv == x = 0"
    done = run("prove", write(tmp_path, text + "\nASSUME N > 0", "N = 2"))
    assert "if Assumption and no step of Next leaves a variable unspecified" in done.output


def test_a_constant_stays_in_a_sort_that_other_constants_define(tmp_path):
    text = r"""CONSTANTS A, B, Boss  VARIABLE s
Node == {A, B}
Init == s = Node
Next == \E n \in Node : s' = s \cup {n}
Inv == Boss \in s"""
    done = run("prove", write(tmp_path, text, "A = a B = b Boss = a"))
    assert done.exit_code == 0, done.output


def test_a_module_without_quorums_is_not_told_about_quorums(tmp_path):
    text = r"""CONSTANT Node  VARIABLE x
Init == x = {}
Next == \E n \in Node : x' = x \cup {n}
Inv == \E S \in SUBSET Node : S = x"""
    done = run("prove", write(tmp_path, text, "Node = {a, b}"))
    assert "Inv needs more facts about NodeSet than the import keeps" in done.output


@pytest.mark.parametrize(
    ("assumption", "code", "said"),
    [("N >= 0", 12, "so it is a tautology"), ("N > 1", 0, "proved for every size")],
)
def test_a_property_that_tlc_rejects_with_other_constants(assumption, code, said, tmp_path):
    text = f"""CONSTANT N  VARIABLE x
ASSUME {assumption}
Init == x = 0
Next == x' = 1
Inv == x >= 0
Small == N > 1 => [](x <= 1)"""
    done = run("prove", write(tmp_path, text, "N = 2 PROPERTY Small"), "--jobs", "1")
    assert (done.exit_code, said in done.output) == (code, True), done.output
