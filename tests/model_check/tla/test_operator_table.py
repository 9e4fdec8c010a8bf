"""The evaluator and the kernel against TLC's answers for every operator and unusual operands.

Operands are state variables, so that nothing is folded, and no translation validation helps.
"""

import re
from array import array
from collections import Counter
from ctypes import memmove

import pytest

from ballotproof.model_check.native.tla.heap import NotCompilable
from ballotproof.model_check.native.tla.kernel import layout as at
from ballotproof.model_check.native.tla.model_kernel import ModelKernel
from ballotproof.model_check.tla import syntax as s
from ballotproof.model_check.tla.errors import TlaError
from ballotproof.model_check.tla.evaluate.evaluator import Evaluator
from ballotproof.model_check.tla.model.loading import load
from ballotproof.model_check.tla.system import TlaSystem
from benchmarks.oracles import tlc_community_operators as community
from benchmarks.oracles import tlc_operators as table

FAILURES = (TlaError, ArithmeticError, LookupError, TypeError, ValueError)
TLC_IS_WRONG = {("IsFiniteSet(([b -> Nat]))", ("0", "{}", "0"))}


class Engines:
    """Both engines for some forms. An answer is the spelling of a value, or "" for none."""

    def __init__(self, folder, forms):
        self.machine = Evaluator(load(table.write_module(folder, forms)))
        self.kernel = ModelKernel(TlaSystem(self.machine), 1 << 28, 1, lambda: None)
        self.kernel.choose_row_layout(reduced=False)
        self.kernel.allocate_buffers(8)
        self.values = {x: self.compile(f"V{i}")(()) for i, x in enumerate(table.ALL_OPERANDS)}
        self.numbers = {x: self.kernel.heap.encode(value) for x, value in self.values.items()}

    def compile(self, name):
        return self.machine.compile_formula_to_function(
            (s.Apply(name), self.machine.model.root.scope)
        )

    def answers(self, index, cases):
        """Return the evaluator's answer and the kernel's for each case."""
        try:
            function = self.compile(f"F{index}")
        except FAILURES:  # a constant without a value
            return [("", "")] * len(cases)
        try:
            node = self.kernel.program.compile_operand(self.kernel.term_of_formula(function))
        except NotCompilable:
            return [(self.evaluate(function, case), "") for case in cases]
        return [(self.evaluate(function, case), self.run(node, case)) for case in cases]

    def evaluate(self, function, case):
        try:
            return table.spell(function(tuple(map(self.values.get, case))))
        except FAILURES:
            return ""

    def run(self, node, case):
        kernel = self.kernel
        row = array("i", map(self.numbers.get, case * 2)).tobytes()
        memmove(kernel.words[at.PARENTS], row, len(row))
        number = kernel.runner.call("evaluate_on_step", node)
        return "" if number == at.BAD else self.spell(number)

    def spell(self, number):
        """A set that Python cannot hold, such as {{1}, {TRUE}}, is no answer to compare."""
        heap = self.kernel.heap
        try:
            text = table.spell(heap.decode(number))
        except NotCompilable:
            return ""
        if heap.conflated:
            heap.conflated, heap.values, heap.numbers = False, {}, {}
            return ""
        return text


def count_differences(folder, questions):
    """A question is a text, the form that it stands for, and cases with TLC's answers."""
    engines, counts, wrong = Engines(folder, [text for text, _, _ in questions]), Counter(), []
    for i, (text, form, tlc) in enumerate(questions):
        for case, (ours, native) in zip(tlc, engines.answers(i, tlc), strict=True):
            expected = tlc[case]
            differs = ours and expected and ours != expected and (form, case) not in TLC_IS_WRONG
            if differs or native not in ("", ours, expected):
                wrong.append((text, case, expected, ours, native))
            counts["only TLC stops"] += bool(ours and not expected)
            counts["only we stop"] += bool(expected and not ours)
            counts["native"] += bool(native)
    assert not wrong
    return counts


def stored(forms):
    answers = table.stored_answers()
    return {form: dict(zip(table.cases(form), answers[form], strict=True)) for form in forms}


@pytest.mark.parametrize(
    ("forms", "tlc_stops", "we_stop"),
    [
        (table.PLAIN_FORMS, 826, 955),
        pytest.param(table.LAZY_FORMS, 5318, 14440, marks=pytest.mark.slow),
        pytest.param(community.FORMS, 1273, 1458, marks=pytest.mark.slow),
    ],
    ids=["plain", "lazy sets", "community"],
)
def test_a_value_is_that_of_tlc(forms, tlc_stops, we_stop, tmp_path):
    """Where only one side stops, DIFFERENCES.md says why. Those counts must not grow."""
    counts = count_differences(tmp_path, [(f, f, tlc) for f, tlc in stored(forms).items()])
    assert (counts["only TLC stops"], counts["only we stop"]) == (tlc_stops, we_stop)
    assert counts["native"] > (1_000 if forms is community.FORMS else 10_000)


def with_a_constant(forms, operands):
    return [
        (
            re.sub(rf"\b{name}\b", lambda _, x=x: f"({x})", form),
            form,
            {case: answer for case, answer in tlc.items() if case[place] == x},
        )
        for form, tlc in stored(forms).items()
        for place, name in enumerate("abc")
        if re.search(rf"\b{name}\b", form) and len(set(re.findall(r"\b[abc]\b", form))) > 1
        for x in operands
    ]


@pytest.mark.slow
def test_a_constant_operand_changes_no_value(tmp_path):
    questions = with_a_constant(table.PLAIN_FORMS, ["1", '"f"', "m", "{}", "{1}", "<<1, 2>>"])
    assert count_differences(tmp_path, questions)["native"] > 3_000
