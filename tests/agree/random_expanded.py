"""Random specifications with what the front end expands: ``@recursive``, ``the``, ``subsets``,
``sequences``, ``functions`` and ``replace``.

They are those of :mod:`.random_specs` with more ways to make a value, so the constructs stand
wherever a value or a domain can. Their seeds are a series of their own.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ballotproof.model_check.ir import sorts as ir
from ballotproof.model_check.ir.sorts import BOOL, INT

from .choices import Choices, seeded
from .random_expressions import Domain
from .random_specs import HEADER, Method, RandomSpec, Writer
from .random_statements import Lines, Mode, Statements, stem
from .random_values import MANY, UNTYPED, WANTED, Make
from .vocabulary import Expr, Helper, Local, Scope, StateField, fits

__all__ = ["from_seed"]

SETS_OF_CHOICES = 2
"""So many a method has at most: within each other their sizes multiply."""


def from_seed(seed: int) -> RandomSpec:
    """The specification that a seed stands for."""
    text = ExpandingWriter(seeded(seed)).module()
    return RandomSpec(text.replace(HEADER[0], f"{HEADER[0]}\nfrom dataclasses import replace"))


class Expanding(Statements):
    """Draws statements, with the constructs among their values and domains."""

    left = SETS_OF_CHOICES
    nested = 0

    def value(self, sort: ir.Sort, scope: Scope, depth: int, typed: int = UNTYPED) -> Expr:
        """There are sets of bools here, and ``a < b in group`` would be a chain. A bool may ask
        for bools at any depth, so that has to be ended."""
        if sort != BOOL:
            return super().value(sort, scope, depth, typed)
        if self.nested > 3:
            return Expr(self.c.pick(("False", "True")), BOOL)
        self.nested += 1
        e = super().value(sort, scope, depth, typed)
        self.nested -= 1
        return e if e.path else replace(e, text=f"({e.text})")

    def _general(
        self, sort: ir.Sort, scope: Scope, depth: int, typed: int
    ) -> list[tuple[int, Make]]:
        ways = super()._general(sort, scope, depth, typed)
        inner = sort.of if isinstance(sort, ir.OptionSort) else sort
        if self.can(sort, scope) and not isinstance(inner, ir.UnionSort):
            ways.append((2, lambda: self.the(sort, scope, depth)))
        ways += [
            (8, partial(self.call, state, h, scope, depth))
            for state, h in scope.value_helpers()
            if h.name == "again" and fits(h.result, sort) and self._callable(h, scope)
        ]
        if self.left and sort == INT:
            ways.append((2, lambda: Expr(f"len({self.choices(scope).text})", INT, 0, MANY)))
        if self.left and sort == BOOL:
            ways.append((2, lambda: self.among(scope, depth)))
        return ways

    def the(self, sort: ir.Sort, scope: Scope, depth: int) -> Expr:
        """Of values that are known to be one or, where mistakes are allowed, of any."""
        text, inner = self.generators(scope, depth - 1)
        e, other = self.value(sort, inner, max(0, depth - 2)), self.value(sort, scope, 0)
        values = f"{e.text} {text}"
        if self.may_fail(scope) and self.c.chance(40):
            return scope.read(f"the({values})", e.sort)
        made = f"(the({values}) if len(frozenset({values})) == 1 else {other.text})"
        return scope.read(made, e.sort if fits(other.sort, e.sort) else other.sort)

    def construct(self, record: ir.RecordSort, scope: Scope, depth: int) -> Expr:
        """Often another record with some fields replaced, in any order."""
        known = self.known(record, scope)
        if not self.c.chance(70 if known else 15):
            return super().construct(record, scope, depth)
        old = self.c.pick(known) if known else self.value(record, scope, depth)
        fields = self.c.some(record.fields, 1, 2)[:: self.c.pick((1, -1))]
        given = [f"{x}={self.value(sort, scope, depth, WANTED).text}" for x, sort in fields]
        return Expr(f"replace({', '.join([old.text, *given])})", record)

    def among(self, scope: Scope, depth: int) -> Expr:
        d = self.choices(scope)
        if not self.can(d.sort, scope):
            return Expr(f"(not {d.text})", BOOL)
        return Expr(f"({self.value(d.sort, scope, depth - 1).text} in {d.text})", BOOL)

    def domain(
        self, scope: Scope, depth: int, *, ordered: bool = False, binding: ir.Sort | None = None
    ) -> Domain:
        hides = self._hides
        if self.left and not ordered and binding is None and self.c.chance(25):
            d = self.choices(scope)
        else:
            d = super().domain(scope, depth, ordered=ordered, binding=binding)
        if not hides:  # a comprehension within the domain must not let a later variable hide one
            self._hides = ()
        return d

    def choices(self, scope: Scope) -> Domain:
        """All subsets, sequences or functions."""
        self.left -= 1
        a = self.few(scope)
        match self.c.below(3):
            case 0:
                return Domain(f"subsets({a.text})", ir.SetSort(a.sort), heap=True)
            case 1:
                length = f"min({self.number(scope, 0).text}, {min(2, self.world.length)})"
                return Domain(f"sequences({a.text}, {length})", ir.SeqSort(a.sort), heap=True)
            case _:
                b = self.few(scope)
                pairs = ir.SetSort(ir.TupleSort((a.sort, b.sort)))
                return Domain(f"functions({a.text}, {b.text})", pairs, heap=True)

    def few(self, scope: Scope) -> Domain:
        """Three values at most, which may be stored; among them none, and the same one twice."""
        d = super().domain(scope, self.c.below(2))
        small = d.most <= 3 or isinstance(d.sort, ir.ElementSort | ir.EnumSort)
        if small and (d.high or 0) <= self.world.high:
            return d
        sorts = [s for s in (BOOL, INT, *self.world.named()) if self.can(s, scope)]
        sort = self.c.pick(sorts)
        return Domain(self.set_display(ir.SetSort(sort), scope, 0), sort)


class ExpandingWriter(Writer):
    """Writes one module."""

    def __init__(self, choices: Choices) -> None:
        super().__init__(choices)
        self.s = Expanding(choices, self.world)

    def method(self, *given, **named) -> Lines:
        self.s.left = SETS_OF_CHOICES
        return super().method(*given, **named)

    def sources(self, scope: Scope) -> list[tuple[ir.Sort, int | None, int | None, str]]:
        if not (self.s.left and self.c.chance(30)):
            return super().sources(scope)
        d = self.s.choices(scope)
        text = d.text.replace("{", "{{").replace("}", "}}")
        return [(d.sort, None, None, f"require({{x}} in {text})")]

    def init(self, fields: list[StateField], inherited: tuple[StateField, ...]) -> Lines:
        lines = super().init(fields, inherited)
        return lines + self.recursion() if not inherited and self.c.chance(60) else lines

    def recursion(self) -> Lines:
        """A helper that counts down or eats a sequence, calling itself directly or by way of
        another. Its depth is just enough or, where mistakes are allowed, one short."""
        c, s, world, scope = self.c, self.s, self.world, self.scope()
        s.left = 1
        measure, ended, less, depth = c.pick(
            [
                (INT, "rest <= 0", "rest - 1", world.high + 1),
                (ir.SeqSort(INT), "not rest", "rest[1:]", world.length + 1),
            ]
        )
        depth -= world.partial and c.chance(50)
        others = tuple((scope.fresh(stem(x)), x) for x in c.some(s.sorts(), 0, 1))
        parameters = [(scope.fresh("rest"), measure), *others]
        for x, sort in parameters:
            scope.bind(x, Local(sort))
        held = [f.sort for f in world.fields]
        result = c.pick([x for x in (BOOL, INT, *held) if s.can(x, scope, WANTED)])
        helper = Helper("again", others, result, frozenset(), frozenset(), not world.partial)
        called = c.pick(("again", "again", "back"))
        call = f"self.{called}({less}, {s.arguments(helper, scope, 1)})"
        last = s.value(result, scope, 1, WANTED).text
        if c.chance(25):
            body = [f"return {last} if {ended} else {call}"]
        else:
            body = [f"if {ended}:", f"    return {last}", f"below = {call}"]
            scope.bind(scope.fresh("below"), Local(result))
            more, returned = s.block(scope, Mode(acts=False, result=result), c.below(2), 1)
            other = Expr("below", result) if returned else s.value(result, scope, 2, WANTED)
            choice = f"return below if {s.condition(scope, 0).text} else {other.text}"
            body += more if returned else [*more, choice]
        lines = self.method("again", parameters, f"recursive(depth={depth})", body, str(result))
        if called == "back":
            back = [f"return self.again({', '.join(x for x, _ in parameters)})"]
            lines += self.method("back", parameters, None, back, str(result))
        reads = self.read_in(body)
        world.helpers.append(replace(helper, parameters=tuple(parameters), reads=reads))
        self.helpers.append(Method("again", parameters))
        return lines
