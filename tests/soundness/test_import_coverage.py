"""A wrong translation behind a rare guard is found by validation, or named as not cross-checked.

Each mutant reverts one fix of the TLA+ import. Its module fails only with ``N = 37``.
"""

import json
import re
from contextlib import ExitStack, contextmanager
from pathlib import Path
from unittest.mock import patch

import pytest

from ballotproof.model_check.convert.from_tla import (
    admissible_configurations,
    cross_check,
    definitions,
    except_clauses,
    membership,
    module,
    operators,
)
from ballotproof.model_check.convert.from_tla.base_translator import BaseTranslator
from ballotproof.model_check.convert.from_tla.context import TranslationContext
from ballotproof.model_check.convert.from_tla.expressions import ExpressionTranslator
from ballotproof.model_check.convert.from_tla.restrictions import Restrictions
from ballotproof.model_check.convert.from_tla.types import TypeInference
from ballotproof.model_check.convert.from_tla.values import ValueCodeBuilder
from ballotproof.model_check.discovery.tla_model import DiscoveredTlaModel, TlaModel
from ballotproof.model_check.runs import tla_import
from ballotproof.model_check.validation import boundary_states

from ..model_check.convert.from_tla.test_import_rare_constants import (
    INSTANCE,
    NOT_PROVED,
    Case,
    optional,
    prove_without_validation,
)
from ..model_check.convert.from_tla.test_import_validation import write
from ..model_check.tla.test_command import run
from .rewriting import rewritten

ORIGIN = TranslationContext, "declare_constant", " from {origin or name}", ""
OTHER_CLASS = (
    ValueCodeBuilder,
    "dispatch_on_record_class",
    "if record is not classes[-1] or",
    "if True or",
)
BOX = ValueCodeBuilder, "dispatch_on_record_class", "if make_other is None or", "if True or"
UNBOXED = TypeInference, "may_be_record_as_pairs", 'form.of.box == "seq"', "False"
NAMESAKE = (
    ExpressionTranslator,
    "declare_sort_for_named_set",
    "if owner and (",
    "if e.name == sort.name or owner and (",
)
CAST = BaseTranslator, "record_possibly_failing_cast", "self.risky.append(", "("
KIND = (
    operators,
    "cast_operand_to_kind",
    "operand = t.cast_to_family(operand, kind)",
    "return operand",
)
RECORDS_ONLY = (
    membership,
    "guard_test_with_is_function",
    "    parts = [",
    "    if records:\n        return test(x)\n    parts = [",
)
EDITS = {
    "two elements with one name": [ORIGIN],
    "a CHOOSE and a constant with one name": [ORIGIN],
    "a constant is named like the bound of Nat": [
        (ExpressionTranslator, "translate_application", ', *self.narrowing.root.constants}', "}")],
    "a bound name is that of a class": [
        (TranslationContext, "declare_local", ", *self.types.shadowed", "")],
    "recursion captures an argument of its instance": [
        (definitions, "translate_recursive_helper_call",
            "may_read_bound_names(t, defined)", "not defined.scope.module")],
    "DOMAIN of a record or a sequence": [BOX, OTHER_CLASS],
    "EXCEPT of a record or a sequence": [
        BOX, OTHER_CLASS, (except_clauses, "make_except", '"seq") is not None', '"seq") is f')],
    "a record or a sequence is a function": [RECORDS_ONLY, BOX, OTHER_CLASS],
    "None is no function": [RECORDS_ONLY, OTHER_CLASS],
    "a function in a box is a record": [UNBOXED],
    "a function in a box is in a set of records": [UNBOXED],
    "DOMAIN of None": [OTHER_CLASS],
    "EXCEPT of None": [OTHER_CLASS, CAST],
    "an equivalence with None": [KIND, CAST],
}  # fmt: skip
MUTANTS = {name: (NOT_PROVED[name], edits) for name, edits in EDITS.items()} | {
    "a definition of an instance is named like a sort": (
        Case(r"A \subseteq I(B)!Set", more=INSTANCE, other="B = {c}",
            constants=("Set = {c, d}", "A = {c, d}", "B = {c, d}")), [NAMESAKE]),
    "a set that becomes a sort has no value": (
        Case(r"\A t \in T : t = t", more="T == {1, <<2>>[IF Rare THEN 2 ELSE 1]}"),
        [(ExpressionTranslator, "record_sort_assumptions", "self.narrowing.partial.add(", "(")]),
    "None is a finite set": (Case("IsFiniteSet(x)", optional("{1}")), [KIND, CAST]),
    "the length of None": (Case("Len(x) > z", optional("<<1, 2>>")), [KIND, CAST]),
    "None is the test of equal branches": (
        Case("z = IF x THEN 0 ELSE 0", optional("TRUE")), [CAST]),
    "a typed model value is compared with a string": (
        Case(r'\A t \in T : t # "none"', constants=("T = {t_1, t_2}",)),
        [(module._ModuleTranslator, "__init__", "lessons.mixes_kinds |=", "_ =")]),
    "a constraint has no value": (
        Case(first=optional("[f |-> 1]"), more="Small == x.f < 2",
            configuration="CONSTRAINT Small"),
        [(module._ModuleTranslator, "translate_properties",
            "self.t.narrowing.partial.add(claim.name)", "pass")]),
}  # fmt: skip


@contextmanager
def mutated(name, folder):
    """Yield the path of a module whose import is wrong within the context."""
    case, edits = MUTANTS[name]
    path, merged = case.write(folder), {}
    for owner, function, old, new in edits:
        merged.setdefault((owner, function), []).append((old, new))
    # A constant that the import has lost would be named in the headline: a second defence.
    every_constant = patch.object(
        Restrictions, "constants_with_counterpart", lambda self: set(self.root.constants)
    )
    with ExitStack() as stack, every_constant:
        for place, (first, *more) in merged.items():
            stack.enter_context(rewritten(*place, *first, *more))
        yield str(path)


def uncovered(path):
    return tla_import.import_module_as_inductive_proof(
        DiscoveredTlaModel("It", TlaModel(Path(path)))
    ).import_not_cross_checked


@pytest.mark.slow
@pytest.mark.parametrize("name", MUTANTS)
def test_without_validation_the_mutant_gives_a_false_proof(name, tmp_path):
    with mutated(name, tmp_path) as path:
        done = prove_without_validation(path)
    assert done.exit_code == 0, done.output


@pytest.mark.parametrize("name", [
    x if i % 4 == 0 else pytest.param(x, marks=pytest.mark.slow) for i, x in enumerate(MUTANTS)
])  # fmt: skip
def test_validation_finds_the_rare_constant(name, tmp_path):
    with mutated(name, tmp_path) as path:
        done = run("prove", path, "--jobs", "1")
    assert (done.exit_code, "because with N = 37" in done.output) == (12, True), done.output


@pytest.mark.slow
@pytest.mark.parametrize("name", MUTANTS)
def test_if_the_constant_is_not_found_the_guarded_line_is_named(name, tmp_path):
    with (
        mutated(name, tmp_path) as path,
        patch.object(admissible_configurations, "DIRECTED_CHANGES", 0),
    ):
        assert any(re.fullmatch(r"It\.tla:(\d-)?7", x) for x in uncovered(path))


GUARDED = r"""CONSTANTS S, N  VARIABLES x, y
Large == N > 1000000
Hidden == IF N > 0 THEN 1 ELSE 2
Init == x = 0 /\ y = 0
Next == \/ x = 370 /\ y = 512 /\ x' = x /\ y' = 0
        \/ /\ x' = 0 /\ y' = 0
           /\ Large

        \/ x' = x /\ y' = y
Inv == /\ x >= 0
       /\ Large =>
            x + Hidden > 0
       /\ \A s \in S : y >= 0"""


def test_the_verdict_names_the_lines_that_no_state_executes(tmp_path):
    """``Hidden`` is evaluated by constant folding, but never used. The first disjunct is reached
    through the module's literals, and the second is evaluated but never true."""
    path = write(tmp_path, GUARDED, "S = {a, b} N = 1")
    text = Path(path).read_text(encoding="utf-8").splitlines()
    first = 1 + next(i for i, line in enumerate(text) if line.startswith("Hidden"))
    lines = [f"It.tla:{x}" for x in (first, f"{first + 3}-{first + 4}", first + 9)]
    (proof,) = json.loads(run("prove", path, "--json", "--jobs", "1").stdout)["proofs"]
    assert proof["import_not_cross_checked"] == lines
    said = f"note: not cross-checked: parts of {', '.join(lines)}\n"
    assert said in run("prove", path, "--jobs", "1", "--quiet").stderr


def test_constants_that_reach_the_lines_end_the_warning(tmp_path):
    text = r"""CONSTANT N  VARIABLE x
Init == x = 0
Next == x' = IF N > 1000000 THEN x + 2 ELSE x + 1
Inv == x >= 0"""
    words = ["prove", write(tmp_path, text, "N = 1"), "--jobs", "1"]
    result = run(*words)
    assert (result.exit_code, "`--const NAME=VALUE`" in result.stdout) == (0, True)
    answer = json.loads(run(*words, "--strict", "--json").stdout)
    assert (answer["exit_code"], answer["proofs"][0]["exit_code"]) == (15, 15)
    result = run(*words, "--strict", "--const", "N=1000001")
    assert (result.exit_code, "note: " in result.output) == (0, False)


@pytest.mark.parametrize(
    ("initial", "invariant", "code", "said"),
    [
        (
            "x = {} /\\ y = {1}",
            r"y = {1} /\ \A a \in x, b \in y : FALSE",
            0,
            "proved for every size",
        ),
        (r"\E a \in S : y = a /\ (x = a \/ x \in S \ {a})", r"x = y \/ S # {y}", 0, "every size;"),
        (r"\E a \in S : y = a /\ (x = a \/ x \in S \ {a})", "x = y", 12, "violates Inv"),
        (r"\E a \in 1..N : y = a /\ (x = 7 \/ x \in a..2)", "x > 0", 0, "every size;"),
        # Only the initial state in which ``a..2`` is empty violates it.
        (r"\E a \in 1..N : y = a /\ (x = 7 \/ x \in a..2)", "y < 3", 12, "N = 3"),
        (
            r"\E a \in 1..N : y = a /\ (x = <<7, 7>> \/ x \in {<<i, i>> : i \in a..2})",
            "x[1] > 0",
            65,
            "may be empty",
        ),
    ],
)
def test_empty_sets_are_no_internal_error(tmp_path, initial, invariant, code, said):
    text = f"""CONSTANTS S, N  VARIABLES x, y
Init == {initial}
Next == UNCHANGED <<x, y>>
Inv == {invariant}"""
    result = run("prove", write(tmp_path, text, "S = {a, b} N = 2"), "--jobs", "1")
    assert (result.exit_code, said in result.output) == (code, True), result.output


def test_a_wrong_step_behind_a_guard_on_the_state_is_found(tmp_path):
    text = r"""VARIABLES x, r
Init == x = 0 /\ r = 0
Next == x' = x /\ r' = IF x = 370 THEN -5 ELSE r
Inv == r >= 0"""

    def import_wrongly(text, source, load=tla_import._load_translated_models):
        assert text.count("-5") == 1
        return load(text.replace("-5", "5"), source)

    path = write(tmp_path, text, "")
    with patch.object(tla_import, "_load_translated_models", import_wrongly):
        assert run("prove", path, "--jobs", "1").exit_code == 70
        with patch.object(boundary_states, "MOST_STATES", 0):
            assert run("prove", path, "--jobs", "1").exit_code == 70
            with patch.object(cross_check, "DIRECTED_CALLS", 0):
                assert len(uncovered(path)) == 1


def test_a_wrong_value_at_a_threshold_is_found_although_every_line_is_covered(tmp_path):
    text = r"""VARIABLE x
Init == x = 0
Next == x' = x + 1
Inv == (x < 54321) = (x <= 54321)"""

    def import_wrongly(text, source, load=tla_import._load_translated_models):
        assert text.count("<= 54321") == 1
        return load(text.replace("<= 54321", "< 54321"), source)

    words = "prove", write(tmp_path, text, ""), "--jobs", "1"
    with patch.object(tla_import, "_load_translated_models", import_wrongly):
        assert run(*words).exit_code == 70
        with patch.object(boundary_states, "MOST_STATES", 0):
            assert run(*words).exit_code == 0


def test_a_constant_is_in_the_headline_even_if_no_rule_records_its_use(tmp_path):
    text = r"""CONSTANTS Faulty, Mode  VARIABLE x
Init == x = 0
Next == x' = x \/ (\E f \in Faulty : x' = 1) \/ (Mode = "fast" /\ x' = 2)
Inv == x = 0"""
    with patch.object(Restrictions, "record_fixed_constants"):
        done = run("prove", write(tmp_path, text, 'Faulty = {} Mode = "slow"'), "--jobs", "1")
    assert done.exit_code == 0
    assert "Faulty is empty" in done.output
    assert 'Mode is "slow"' in done.output
