"""The entry point of lowering: generate one function for each action and property."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial, wraps
from typing import Concatenate, ParamSpec

from ...ir import nodes as n
from . import terms as t
from .action import SuccessorWriter, TransitionTestWriter, find_key_of_wide_records
from .code_writer import GeneratedFunction, ProgramWriter, assemble_function
from .expressions import ExpressionWriter
from .layout import Layout
from .static_evaluation import StaticEvaluator
from .terms import Const

__all__ = ["Lowering"]

P = ParamSpec("P")


def _with_compact_fallback(
    write: Callable[Concatenate[Lowering, P], GeneratedFunction],
) -> Callable[Concatenate[Lowering, P], GeneratedFunction]:
    """Decorate a method that writes a function, so that it is retried with loops if the unrolled
    form is too long. The method's name becomes part of a bound's name, which checkpoints store."""

    @wraps(write)
    def write_with_fallback(
        self: Lowering, /, *args: P.args, **named: P.kwargs
    ) -> GeneratedFunction:
        name = f"{self.prefix}{write.__name__} {args[0]}"
        return self.program.generate_unrolled_or_compact(name, lambda: write(self, *args, **named))

    return write_with_fallback


class Lowering:
    """Writes the functions of one specification into a program.

    A function's name begins with a fixed word for its kind, so the user's names cannot make two
    functions share one.
    """

    def __init__(
        self, spec: n.Spec, layout: Layout, program: ProgramWriter, prefix: str = ""
    ) -> None:
        self.spec = spec
        self.layout = layout
        self.program = program
        self.prefix = prefix
        self.static = StaticEvaluator(layout.spec, layout.codec)

    def generate_action(self, number: int) -> GeneratedFunction:
        """Generate ``act_k(st, s, out, o, tmp)``, which writes the successors of ``st[s:]`` under
        one action to ``out[o:]`` and returns their end."""
        # The compact form of a node's step is specialised for the node, and as fast as unrolled.
        return self.program.generate_unrolled_or_compact(
            f"{self.prefix}generate_action {number}",
            partial(self._write_action, number),
            unrolling_pays=not find_key_of_wide_records(self.spec.actions[number], self.layout),
        )

    def _write_action(self, number: int) -> GeneratedFunction:
        action = self.spec.actions[number]
        name = f"act_{self.prefix}{number}"
        function = SuccessorWriter(self.program, self.layout, self.static, action)
        function.span = action.span
        function.write_state_loads("st", "s", "w")
        function.write_action()
        function.span = action.span
        function.add_line("return o")
        return self._finish_function(name, "st, s, out, o, tmp", function, function.successors)

    @_with_compact_fallback
    def generate_state_predicate(self, name: str, value: n.Expr) -> GeneratedFunction:
        """Generate ``name(st, s, tmp)``, which tests a property in a state."""
        function = ExpressionWriter(self.program, self.layout, self.static)
        function.span = value.span
        function.write_state_loads("st", "s", "w")
        return self._finish_predicate(name, "st, s, tmp", function, value)

    @_with_compact_fallback
    def generate_step_predicate(
        self, name: str, value: n.Expr, *, still: bool = False
    ) -> GeneratedFunction:
        """Generate ``name(st, s, out, t, tmp)``, which tests a property of a step. With ``still``,
        generate ``name(st, s, tmp)`` for a stuttering step."""
        function = ExpressionWriter(self.program, self.layout, self.static)
        function.span = value.span
        function.write_state_loads("st", "s", "w")
        if still:
            function.after = dict(function.fields)
            return self._finish_predicate(name, "st, s, tmp", function, value)
        function.write_state_loads("out", "t", "v", after=True)
        return self._finish_predicate(name, "st, s, out, t, tmp", function, value)

    @_with_compact_fallback
    def generate_refinement_test(
        self, name: str, r: n.Refinement, abstract: Lowering
    ) -> GeneratedFunction:
        """Generate ``name(st, s, out, t, tmp)``, which tests that a step maps to an abstract step
        or to stuttering."""
        words = abstract.layout.words
        places = self.program.allocate_scratch(words), self.program.allocate_scratch(words)
        images = []
        function = ExpressionWriter(self.program, self.layout, self.static)
        function.span = r.span
        for source, index, prefix in (("st", "s", "w"), ("out", "t", "v")):
            function.write_state_loads(source, index, prefix)
            images.append(
                [
                    function.assign_to_local(x)
                    for x in function.lower_refinement_mapping(r, abstract.layout)
                ]
            )
        before, after = images
        same = t.conjunction(map(t.equal, before, after))
        function.add_line(f"if {t.to_source(same)}:")
        function.lines.append(["return 1"])
        for at, image in zip(places, images, strict=True):
            for i, x in enumerate(image):
                function.add_line(f"sto(tmp, {at + i}, {t.to_source(x)})")
        for i in range(len(abstract.spec.actions)):
            arrives = abstract.generate_transition_test(i)
            function.add_line(f"r = {arrives.name}(tmp, {places[0]}, tmp, {places[1]}, tmp)")
            function.lines += ["if r != 0:", ["return r"]]
        function.add_line("return 0")
        return self._finish_function(name, "st, s, out, t, tmp", function)

    @_with_compact_fallback
    def generate_transition_test(self, number: int) -> GeneratedFunction:
        """Generate ``arrives_k(st, s, out, t, tmp)``, which tests whether one action leads from
        ``st[s:]`` to ``out[t:]``."""
        action = self.spec.actions[number]
        function = TransitionTestWriter(self.program, self.layout, self.static, action)
        function.span = action.span
        function.write_state_loads("st", "s", "w")
        function.write_state_loads("out", "t", "v", after=True)
        function.write_action()
        function.span = action.span
        function.add_line("return 0")
        return self._finish_function(
            f"arrives_{self.prefix}{number}", "st, s, out, t, tmp", function
        )

    def _finish_predicate(
        self, name: str, parameters: str, function: ExpressionWriter, value: n.Expr
    ) -> GeneratedFunction:
        term = function.lower_condition(value)
        pure = not function.lines[function.loaded :]
        constant = term.value if isinstance(term, Const) and pure else None
        function.add_line(f"return {t.to_source(term)}")
        return self._finish_function(name, parameters, function, constant=constant)

    def _finish_function(
        self,
        name: str,
        parameters: str,
        function: ExpressionWriter,
        successors: int = 0,
        constant: int | None = None,
    ) -> GeneratedFunction:
        lines = function.lines_without_dead_loads()
        made = assemble_function(name, parameters, lines, constant=constant, successors=successors)
        if constant is None:
            self.program.functions.append(made)
        return made
