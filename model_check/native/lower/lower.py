"""From the IR to functions on words: what the machine does for each action and property."""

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
    """A method that writes a function: once more, compact, if that has become too long."""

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
        """``act_k(st, s, out, o, tmp)``: write the successors by one action of the state at
        ``st[s:]`` to ``out[o:]``, and return where they end."""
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
        """``name(st, s, tmp)``: whether a property holds in a state."""
        function = Body(self.program, self.layout, self.static)
        function.span = value.span
        function.load("st", "s", "w")
        return self._asking(name, "st, s, tmp", function, value)

    @_function
    def step_property(self, name: str, value: n.Expr, *, still: bool = False) -> Written:
        """``name(st, s, out, t, tmp)``: whether a property holds of a step; with ``still``, of one
        that changes nothing, ``name(st, s, tmp)``."""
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
        """``name(st, s, out, t, tmp)``: whether the image of a step is a step or a stuttering."""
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
        """``arrives_k(st, s, out, t, tmp)``: whether one action leads from the state at ``st[s:]``
        to that at ``out[t:]``."""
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
