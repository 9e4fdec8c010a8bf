"""The entry point of lowering: generate one function for each action and property."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Concatenate, ParamSpec

from ...ir import nodes as n
from . import terms as t
from .action import Action, Arrival
from .expressions import Body
from .layout import Layout
from .static import Static
from .terms import Const
from .write import Program, Written, written

__all__ = ["Lowering"]

P = ParamSpec("P")


def _function(
    write: Callable[Concatenate[Lowering, P], Written],
) -> Callable[Concatenate[Lowering, P], Written]:
    """Decorate a method that writes a function, so that it is retried with loops if the unrolled
    form is too long. The method's name becomes part of a bound's name, which checkpoints store."""

    @wraps(write)
    def writing(self: Lowering, /, *args: P.args, **named: P.kwargs) -> Written:
        name = f"{self.prefix}{write.__name__} {args[0]}"
        return self.program.function(name, lambda: write(self, *args, **named))

    return writing


class Lowering:
    """Writes the functions of one specification into a program."""

    def __init__(self, spec: n.Spec, layout: Layout, program: Program, prefix: str = "") -> None:
        self.spec = spec
        self.layout = layout
        self.program = program
        self.prefix = prefix
        self.static = Static(layout.spec, layout.codec)

    @_function
    def action(self, number: int) -> Written:
        """Generate ``act_k(st, s, out, o, tmp)``, which writes the successors of ``st[s:]`` under
        one action to ``out[o:]`` and returns their end."""
        action = self.spec.actions[number]
        name = f"{self.prefix}act_{number}"
        function = Action(self.program, self.layout, self.static, action)
        function.span = action.span
        function.load("st", "s", "w")
        function.write()
        function.span = action.span
        function.line("return o")
        return self._finished(name, "st, s, out, o, tmp", function, function.successors)

    @_function
    def property(self, name: str, value: n.Expr) -> Written:
        """Generate ``name(st, s, tmp)``, which tests a property in a state."""
        function = Body(self.program, self.layout, self.static)
        function.span = value.span
        function.load("st", "s", "w")
        return self._asking(name, "st, s, tmp", function, value)

    @_function
    def step_property(self, name: str, value: n.Expr, *, still: bool = False) -> Written:
        """Generate ``name(st, s, out, t, tmp)``, which tests a property of a step. With ``still``,
        generate ``name(st, s, tmp)`` for a stuttering step."""
        function = Body(self.program, self.layout, self.static)
        function.span = value.span
        function.load("st", "s", "w")
        if still:
            function.after = dict(function.fields)
            return self._asking(name, "st, s, tmp", function, value)
        function.load("out", "t", "v", after=True)
        return self._asking(name, "st, s, out, t, tmp", function, value)

    @_function
    def refinement(self, name: str, r: n.Refinement, abstract: Lowering) -> Written:
        """Generate ``name(st, s, out, t, tmp)``, which tests that a step maps to an abstract step
        or to stuttering."""
        words = abstract.layout.words
        places = self.program.scratch(words), self.program.scratch(words)
        images = []
        function = Body(self.program, self.layout, self.static)
        function.span = r.span
        for source, index, prefix in (("st", "s", "w"), ("out", "t", "v")):
            function.load(source, index, prefix)
            images.append([function.assigned(x) for x in function.image(r, abstract.layout)])
        before, after = images
        same = t.both(map(t.equal, before, after))
        function.line(f"if {t.show(same)}:")
        function.lines.append(["return 1"])
        for at, image in zip(places, images, strict=True):
            for i, x in enumerate(image):
                function.line(f"sto(tmp, {at + i}, {t.show(x)})")
        for i in range(len(abstract.spec.actions)):
            arrives = abstract.arrival(i)
            function.line(f"r = {arrives.name}(tmp, {places[0]}, tmp, {places[1]}, tmp)")
            function.lines += ["if r != 0:", ["return r"]]
        function.line("return 0")
        return self._finished(name, "st, s, out, t, tmp", function)

    @_function
    def arrival(self, number: int) -> Written:
        """Generate ``arrives_k(st, s, out, t, tmp)``, which tests whether one action leads from
        ``st[s:]`` to ``out[t:]``."""
        action = self.spec.actions[number]
        function = Arrival(self.program, self.layout, self.static, action)
        function.span = action.span
        function.load("st", "s", "w")
        function.load("out", "t", "v", after=True)
        function.write()
        function.span = action.span
        function.line("return 0")
        return self._finished(f"{self.prefix}arrives_{number}", "st, s, out, t, tmp", function)

    def _asking(self, name: str, parameters: str, function: Body, value: n.Expr) -> Written:
        term = function.test(value)
        pure = not function.lines[function.loaded :]
        constant = term.value if isinstance(term, Const) and pure else None
        function.line(f"return {t.show(term)}")
        return self._finished(name, parameters, function, constant=constant)

    def _finished(
        self,
        name: str,
        parameters: str,
        function: Body,
        successors: int = 0,
        constant: int | None = None,
    ) -> Written:
        lines = function.used_lines()
        made = written(name, parameters, lines, constant=constant, successors=successors)
        if constant is None:
            self.program.functions.append(made)
        return made
