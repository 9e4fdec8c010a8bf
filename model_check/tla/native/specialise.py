"""The Python that the evaluator has made of a module, as terms.

That code has already settled names, instances, primes and the order of assignments, so both engines
mean the same by them. Here definitions are written out where they are used, short loops over
constants are unrolled, and what is constant then is computed. An expression for which there is no
term becomes a call of its own Python.
"""

from __future__ import annotations

import ast
import operator
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from itertools import chain, islice
from typing import Any

from ..evaluate import sets, strict, values
from ..evaluate.expressions import ExpressionCompiler
from ..evaluate.levels import IMPURE
from ..evaluate.library import MODULES
from ..evaluate.values import Function, Value, sort_values
from .community import COMMUNITY, Operator
from .heap import Unfit
from .kernel import layout as at
from .operators import called, record, set_of, tuple_of
from .terms import Procedure, Term, Terms

__all__ = ["ANYTHING", "Specialiser"]

MOST_ACTIONS, MOST_FORMULAS = 96, 12
"""So many copies of an action, and of any other formula, may be made by unrolling."""
FEW_TERMS, MANY_TERMS = 700, 30_000
"""Unrolling ends with so many terms in one root: at first, and in a search that turns out long."""

ANYTHING = values.ModelValue("anything", -1)
"""The value of a variable of which a fair action says nothing."""

USUAL = frozenset({"truth", "number", "member", "cup", "cap", "without", "subset", "interval"})
"""Functions that take nothing but plain values."""
IMPURE_NAMES: dict[object, str] = {
    some[name]: name for some in MODULES.values() for name in IMPURE if name in some
}

SIGNS: dict[type[ast.AST], Callable[..., Value]] = {
    ast.Lt: operator.lt, ast.LtE: operator.le, ast.Gt: operator.gt, ast.GtE: operator.ge,
    ast.Add: operator.add, ast.Sub: operator.sub, ast.Mult: operator.mul,
    ast.FloorDiv: operator.floordiv, ast.Not: operator.not_, ast.USub: operator.neg,
}  # fmt: skip


class Closure:
    """Code that is no value (an operator, a value for later, a recursive function, the rest of an
    action) with the names and the depth of the place where it stands."""

    def __init__(self, code: ast.expr | ast.FunctionDef, names: Names, depth: int) -> None:
        self.code, self.names, self.depth = code, names, depth


Thing = Term | Closure | tuple[Term, ...]
"""What a name stands for; a tuple is a state."""
Names = Mapping[str, Thing]


class _NoTerm(Exception):
    """The expression around this is for Python."""


class Specialiser:
    def __init__(self, x: ExpressionCompiler) -> None:
        self.x = x
        self.width = width = len(x.root.variables)
        self.t = t = Terms(2 * width + 2)
        self.now = tuple(map(t.slot, range(width)))
        self.then = tuple(map(t.slot, range(width, 2 * width)))
        self.copies, self.budget, self.enough = 1, FEW_TERMS, 0
        self.rolled: set[ast.expr] = set()  # loops that were too large to unroll
        self.labelled = False
        self.known: dict[object, Term] = {}
        self.open: dict[object, tuple[Procedure, list[Thing | None]]] = {}

    def root(self, function: Callable[..., Any] | None, *, labelled: bool = False) -> Term:
        """A function of no state, one or two; TRUE for None. **Errors** Unfit."""
        if function is None:
            return self.t.true
        code, self.labelled = self.x.sources[function.__name__], labelled
        names = dict(zip(parameters(code), (self.now, self.then), strict=False))
        names.pop("add", None)
        self.enough = len(self.t.made) + self.budget
        try:
            return self.block(code.body, names)
        except _NoTerm:
            raise Unfit("an operator in the place of a value") from None

    def unroll_more(self) -> bool:
        """Spend more time on the roots to come; whether that changes anything."""
        changes = bool(self.rolled) and self.budget < MANY_TERMS
        self.budget, self.rolled, self.known = MANY_TERMS, set(), {}
        return changes

    @contextmanager
    def at_depth(self, depth: int) -> Iterator[None]:
        before, self.t.depth = self.t.depth, depth
        try:
            yield
        finally:
            self.t.depth = before

    # -------------------------------------------------------------------------- statements
    def block(self, body: Sequence[ast.stmt], names: Names) -> Term:
        if isinstance(body[0], ast.Return) and body[0].value is not None:
            return self.term(body[0].value, names)
        return self.t.junction("or", self.statements(body, names))

    def statements(self, body: Sequence[ast.stmt], names: Names) -> Iterator[Term]:
        t = self.t
        for i, statement in enumerate(body):
            match statement:
                case ast.Assign([ast.Name("found" | "add")]) | ast.Return(ast.Name("found")):
                    pass
                case ast.Assign([ast.Name(name)], ast.Subscript() as variable):
                    names = {**names, name: self.term(variable, names)}
                case ast.Assign([ast.Name(name)], value):
                    yield self.assigned(name, value, body[i + 1 :], names)
                    return
                case ast.FunctionDef(name):
                    names = {**names, name: Closure(statement, names, t.depth)}
                case ast.If(test, then, orelse):
                    guard = self.term(test, names)
                    yes = t.false if guard is t.false else self.block(then, names)
                    no = self.block(orelse, names) if orelse and guard is not t.true else t.false
                    yield t.both(guard, yes) if no is t.false else t("if", guard, yes, no)
                case ast.For():
                    yield self.chosen(statement, names)
                case ast.Expr(value) | ast.Return(ast.expr() as value):
                    yield self.plain(value, names)
                case _:
                    assert isinstance(statement, ast.Pass)

    def assigned(self, name: str, value: ast.expr, rest: Sequence[ast.stmt], names: Names) -> Term:
        def then(things: list[Thing]) -> Term:
            return self.t.junction("or", self.statements(rest, {**names, name: things[0]}))

        return self.given([(name, value)], names, then)

    def chosen(self, loop: ast.For, names: Names) -> Term:
        over = self.domain(loop.iter, names)
        return self.loop(
            "any", loop.target, over, names, lambda n: self.block(loop.body, n), MOST_ACTIONS
        )

    def step(self, e: ast.expr, names: Names) -> Term:
        label = 0
        if self.labelled:
            assert isinstance(e, ast.Tuple)
            label, e = ast.literal_eval(e.elts[0]), e.elts[1]
        changed = {i: x for i, x in enumerate(self.state(e, names)) if x is not self.now[i]}
        origin = self.t.slot(2 * self.width)
        return self.t("step", origin, *changed.values(), data=(label, *changed))

    # ------------------------------------------------------------------------- expressions
    def term(self, e: ast.expr, names: Names) -> Term:
        try:
            return self.plain(e, names)
        except _NoTerm:
            return self.by_python(e, names)

    def plain(self, e: ast.expr, names: Names) -> Term:
        t = self.t
        match e:
            case ast.Name(name):
                found = names[name] if name in names else t.constant(self.x.globals[name])
                if isinstance(found, Term):
                    return found
            case ast.Constant(value):
                return t.constant(ANYTHING if value is None else value)
            case ast.Call(function, args):
                return self.call(function, args, names)
            case ast.Subscript(of, ast.Constant(int(index))):
                return self.state(of, names)[index]
            case ast.IfExp(test, then, orelse):
                guard = self.term(test, names)
                if guard in (t.true, t.false):
                    return self.term(then if guard is t.true else orelse, names)
                return t("if", guard, self.term(then, names), self.term(orelse, names))
            case ast.BoolOp(op, parts):
                joined = "and" if isinstance(op, ast.And) else "or"
                return t.junction(joined, (self.term(part, names) for part in parts))
            case ast.Compare(left, [ast.AST() as which], [right]) | ast.BinOp(left, which, right):
                return self.apply(SIGNS[type(which)], [left, right], names)
            case ast.UnaryOp(prefix, of):
                return self.apply(SIGNS[type(prefix)], [of], names)
            case ast.Tuple(items):
                return self.apply(tuple_of, items, names)
            case _:
                pass
        raise _NoTerm

    def apply(self, function: Callable[..., Value], args: Sequence[ast.expr], names: Names) -> Term:
        return called(self.t, function, *[self.term(arg, names) for arg in args])

    def state(self, e: ast.expr, names: Names) -> tuple[Term, ...]:
        match e:
            case ast.Name(name) if isinstance(found := names[name], tuple):
                return found
            case ast.Tuple(items):
                return tuple([self.term(item, names) for item in items])
            case ast.BinOp(left, _, right):
                return self.state(left, names) + self.state(right, names)
            case _:
                raise _NoTerm

    def call(self, function: ast.expr, args: list[ast.expr], names: Names) -> Term:
        if not isinstance(function, ast.Name):
            return self.enter(Closure(function, names, self.t.depth), args, names)
        name = function.id
        if name in names:
            return self.enter(names[name], args, names)
        if name in self.x.sources:
            return self.defined(self.x.sources[name], args, names)
        if name in USUAL:
            return self.apply(self.x.globals[name], args, names)
        if impure := IMPURE_NAMES.get(self.x.globals.get(name)):
            raise Unfit(impure)
        found = self.collected(name, args, names) or self.special(name, args, names)
        if found is not None:
            return found
        if any(self.closure(arg, names) for arg in args):
            return self.higher(function, args, names)
        return self.apply(self.x.globals[name], args, names)

    def special(self, name: str, args: list[ast.expr], names: Names) -> Term | None:
        t = self.t
        match name, args:
            case "level", []:
                return t.slot(2 * self.width + 1)
            case "add", [state]:
                return self.step(state, names)
            case "apply", [of, key] if (rule := self.closure(of, names)) is not None:
                return t.let(self.term(key, names), lambda x: self.by_rule(rule, x))
            case "update_path", [of, ast.Tuple(path), new]:
                parts = [self.term(x, names) for x in (of, *path)]
                return t.lets(parts, lambda f, *keys: self.altered(f, keys, new, names))
            case "choose", [over, test]:
                return t.loop("choose", self.term(over, names), lambda x: self.of(test, x, names))
            case "Function" | "Records", [ast.Dict(keys, items)]:
                pairs = zip(keys, items, strict=True)
                fields = {ast.literal_eval(k): self.term(v, names) for k, v in pairs if k}
                if name == "Records":
                    return t("product", record(t, fields))
                if all(field.known for field in fields.values()):
                    return t.constant(Function({k: v.value for k, v in fields.items()}))
                return record(t, fields)
            case "chosen", [ast.Constant(line), over, test, ast.Constant(field)]:
                return self.watched(
                    line, field, self.term(over, names), lambda x: self.of(test, x, names)
                )
            case "watched", [ast.Constant(line), over]:
                return t.let(self.term(over, names), lambda s: t("watched", s, s, data=(line,)))
            case _:
                return None

    def watched(self, line: object, field: object, over: Term, test: Operator) -> Term:
        """A CHOOSE that notes if several elements fit, and differ in the field that is used."""
        t = self.t
        if over.op == "interval":
            return t.loop("choose", over, test)

        def among(fitting: Term) -> Term:
            first = t("head", t("ordered", fitting))
            found = t("otherwise", first, t.loop("choose", over, test))
            if field:
                seen = t.loop("image", fitting, lambda x: t.applied(x, t.constant(field)))
                one = t("equal", t("size", seen, data=(at.SET,)), t.constant(1))
                return t("watched", t("if", one, seen, fitting), found, data=(line,))
            return t("watched", fitting, found, data=(line,))

        return t.let(t.loop("filter", over, test), among, needed=False)

    def altered(self, f: Term, keys: Sequence[Term], new: ast.expr, names: Names) -> Term:
        if not keys:
            return self.of(new, f, names)
        t, key = self.t, keys[0]
        inner = self.altered(t.applied(f, key), keys[1:], new, names)
        return t("put", f, key, inner, data=(1,))

    # ------------------------------------------------------------------------------- loops
    def collected(self, name: str, args: list[ast.expr], names: Names) -> Term | None:
        """Quantifiers, and the sets and functions that are made element by element."""
        match name, args:
            case "all" | "any", [ast.GeneratorExp(body, loops)]:
                return self.nested(name, loops, body, names)
            case "set_of", [ast.Tuple(items)]:
                return self.apply(set_of, items, names)
            case "set_of", [ast.ListComp(_, [ast.comprehension(ifs=[test])] as loops)]:
                return self.nested("filter", loops, test, names)
            case "set_of", [ast.ListComp(body, loops)]:
                return self.nested("image", loops, body, names)
            case _, [ast.ListComp(body, [_] as loops) | ast.DictComp(_, body, [_] as loops)]:
                return self.nested("function", loops, body, names)
            case _, [ast.DictComp(_, body, loops)]:
                over = called(self.t, sets.Products, *[self.domain(g.iter, names) for g in loops])
                target = ast.Tuple([g.target for g in loops], ast.Store())
                return self.loop("function", target, over, names, lambda n: self.term(body, n))
            case _:
                return None

    def nested(self, op: str, loops: list[ast.comprehension], body: ast.expr, names: Names) -> Term:
        if not loops:
            return self.term(body, names)
        first, *rest = loops
        over = self.domain(first.iter, names)
        made = self.loop(op, first.target, over, names, lambda n: self.nested(op, rest, body, n))
        return self.t("union", made) if rest and op == "image" else made

    def domain(self, e: ast.expr, names: Names) -> Term:
        """The set that a loop goes through."""
        match e:
            case ast.Call(ast.Name("each" | "iterate_constant_set"), [inner]):
                return self.domain(inner, names)
            case ast.Call(ast.Name("range"), [low, ast.BinOp(high)]):
                return self.apply(sets.interval, [low, high], names)
            case ast.Call(ast.Name("range"), [_, ast.Constant(int(end))]):
                return self.t.constant(sets.interval(1, end - 1))
            case ast.Name(name) if name in self.x.sorted:
                return self.t.constant(self.x.sorted[name])
            case _:
                return self.term(e, names)

    def loop(
        self,
        op: str,
        target: ast.expr,
        over: Term,
        names: Names,
        body: Callable[[Names], Term],
        most: int = MOST_FORMULAS,
    ) -> Term:
        t, copies = self.t, self.copies

        def of(x: Term) -> Term:
            return self.matched(target, x, names, body)

        short = isinstance(over.value, frozenset) and copies * len(over.value) <= most
        if op not in ("any", "all") or not short or target in self.rolled:
            return t.loop(op, over, of)
        if len(t.made) > self.enough and len(over.value) > 1:
            self.rolled.add(target)
            return t.loop(op, over, of)
        self.copies *= len(over.value)
        try:
            before = len(t.made)
            parts = (of(t.constant(x)) for x in sort_values(over.value))
            first = list(islice(parts, 1))
            if (
                len(over.value) < 3
                or before + (len(t.made) - before) * len(over.value) <= self.enough
            ):
                return t.junction("or" if op == "any" else "and", chain(first, parts))
        finally:
            self.copies = copies
        self.rolled.add(target)
        return t.loop(op, over, of)

    def matched(
        self, target: ast.expr, x: Term, names: Names, body: Callable[[Names], Term]
    ) -> Term:
        """A body in which a name stands for a value, or several for the parts of a tuple."""
        if isinstance(target, ast.Name):
            return body({**names, target.id: x})
        assert isinstance(target, ast.Tuple)
        t, parts = self.t, target.elts

        def rest(i: int, known: Names) -> Term:
            if i == len(parts):
                return body(known)
            item = called(t, values.apply, x, t.constant(i + 1))
            return self.matched(parts[i], item, known, lambda more: rest(i + 1, more))

        fits = t("equal", t("size", x, data=(at.TUPLE,)), t.constant(len(parts)))
        return t("if", fits, rest(0, names), t.bad)

    def of(self, function: ast.expr, x: Term, names: Names) -> Term:
        """A function of one value that is written in place, applied."""
        match function:
            case ast.Lambda(ast.arguments(args=[only]), body):
                return self.term(body, {**names, only.arg: x})
            case ast.Call(ast.Name("unpack_argument"), [ast.Lambda(_, body) as inner]):
                target = ast.Tuple([self.x.code.store(n) for n in parameters(inner)], ast.Store())
                return self.matched(target, x, names, lambda n: self.term(body, n))
            case _:
                raise _NoTerm

    # ------------------------------------------------------------------------- definitions
    def closure(self, e: ast.expr, names: Names) -> Closure | None:
        match e:
            case ast.Name(name) if isinstance(found := names.get(name), Closure):
                return found
            case ast.Lambda() | ast.Call(
                ast.Name("Thunk" | "recursive_function" | "unpack_argument")
            ):
                return Closure(e, names, self.t.depth)
            case ast.Call(ast.Name(name), args) if name in self.x.sources:
                code = self.x.sources[name]
                rule = code.body[0].value if isinstance(code.body[0], ast.Return) else None
                given = [names[a.id] for a in args if isinstance(a, ast.Name) and a.id in names]
                if rule is not None and is_recursive(rule) and len(given) == len(args):
                    inside = dict(zip(parameters(code), given, strict=True))
                    return Closure(rule, inside, self.t.depth)
            case _:
                pass
        return None

    def given(
        self,
        args: Sequence[tuple[str, ast.expr]],
        names: Names,
        body: Callable[[list[Thing]], Term],
    ) -> Term:
        """A body that is given what the arguments for some parameters stand for."""
        if not args:
            return body([])
        name, e = args[0]

        def then(first: Thing) -> Term:
            return self.given(args[1:], names, lambda rest: body([first, *rest]))

        match e:
            case _ if name in self.x.code.states:
                return then(self.state(e, names))
            case ast.Call(ast.Name("defer_error"), [ast.Lambda(_, value)]):
                return self.t.let(self.term(value, names), then, needed=False)
            case _:
                code = self.closure(e, names)
                return then(code) if code else self.t.let(self.term(e, names), then)

    def enter(self, closure: Thing, args: list[ast.expr], names: Names) -> Term:
        if not isinstance(closure, Closure):
            raise _NoTerm
        match closure.code:
            case ast.Call(ast.Name("Thunk"), [ast.Lambda() as later]):
                with self.at_depth(self.t.depth if self.open else closure.depth):
                    return self.body(closure, later, [])
            case ast.Lambda() | ast.FunctionDef() as code if len(code.args.args) == len(args):
                pairs = list(zip(parameters(code), args, strict=True))
                return self.given(pairs, names, lambda things: self.body(closure, code, things))
            case _:
                raise _NoTerm

    def body(
        self, closure: Closure | None, code: ast.Lambda | ast.FunctionDef, things: list[Thing]
    ) -> Term:
        key = (closure or code, self.t.depth, *things, *[p for p, _ in self.open.values()])
        if key not in self.known:
            names = dict(closure.names) if closure else {}
            names.update(zip(parameters(code), things, strict=True))
            if isinstance(code, ast.Lambda):
                self.known[key] = self.term(code.body, names)
            else:
                self.known[key] = self.block(code.body, names)
        return self.known[key]

    def defined(self, code: ast.FunctionDef, args: list[ast.expr], names: Names) -> Term:
        def called_with(things: list[Thing]) -> Term:
            # With the lowest slots that are free, all uses of a definition are one term.
            lowest = max([2 * self.width + 2, *map(depth_of, things)])
            with self.at_depth(self.t.depth if self.open else lowest):
                if code.name in self.x.recursive:
                    return self.recursive(code, things, lambda xs: self.body(None, code, xs))
                return self.body(None, code, things)

        if len(args) != len(code.args.args):
            raise _NoTerm
        return self.given(list(zip(parameters(code), args, strict=True)), names, called_with)

    def recursive(
        self, which: object, things: list[Thing], body: Callable[[list[Thing]], Term]
    ) -> Term:
        """A call of what calls itself. States and operators must be the same in all its calls."""
        t = self.t
        fixed: list[Thing | None] = [None if isinstance(x, Term) else x for x in things]
        args = [x for x in things if isinstance(x, Term)]
        if which in self.open:
            procedure, expected = self.open[which]
            if fixed != expected:
                raise _NoTerm
            return t("call", *args, data=(procedure,))
        first, around = t.depth, 0
        slots = map(t.slot, range(first, first + len(args)))
        inner = [next(slots) if x is None else x for x in fixed]
        while True:  # until its calls know what it reads
            procedure = Procedure(first, around, t.bad)
            self.open[which] = procedure, fixed
            try:
                with self.at_depth(first + len(args)):
                    procedure.body = body(inner)
            finally:
                del self.open[which]
            around |= procedure.body.slots & ((1 << first) - 1)
            if around == procedure.around:
                return t("call", *args, data=(procedure,))

    def by_rule(self, f: Closure, x: Term) -> Term:
        """``f[x]`` for ``f[x \\in S] == ...`` that speaks of itself."""
        match f.code:
            case ast.Call(_, [over, ast.Lambda(ast.arguments(args=[itself]), rule)]):
                names = {**f.names, itself.arg: f}
            case _:
                raise _NoTerm

        def body(things: list[Thing]) -> Term:
            (key,) = things
            assert isinstance(key, Term)
            inside = called(self.t, strict.member, key, self.term(over, names))
            return self.t("if", inside, self.of(rule, key, names), self.t.bad)

        return self.recursive(f, [x], body)

    # ------------------------------------------------------------------------------ Python
    def higher(self, function: ast.Name, args: list[ast.expr], names: Names) -> Term:
        """A built-in operator that takes operators. Unless it has a term, it is Python's, of values
        that the kernel finds."""
        code, make = self.x.code, COMMUNITY.get(self.x.globals[function.id])
        pairs = [(f"argument{i}", arg) for i, arg in enumerate(args)]
        call = code.call(function, *[code.name(name) for name, _ in pairs])

        def of(things: list[Thing]) -> Term:
            given = [x if isinstance(x, Term) else self.operator(x) for x in things]
            if make is not None and all(given):
                return make(self.t, *given)
            return self.by_python(call, {f"argument{i}": x for i, x in enumerate(things)})

        return self.given(pairs, names, of)

    def operator(self, thing: Thing) -> Operator | None:
        if not isinstance(thing, Closure) or not isinstance(code := thing.code, ast.Lambda):
            return None

        def applied(*args: Term) -> Term:
            if len(args) != len(code.args.args):
                raise _NoTerm
            return self.body(thing, code, list(args))

        return applied

    def by_python(self, e: ast.expr, names: Names) -> Term:
        if self.x.impure:  # its results would be remembered
            raise Unfit(self.x.impure)
        needed: dict[Term, int] = {}
        make = self.rebuilt(Closure(e, names, 0), needed)
        return self.t.python(lambda *given: make(given), *needed)

    def rebuilt(self, thing: Thing, needed: dict[Term, int]) -> Callable[[Sequence[Value]], Value]:
        """How Python gets a thing from the values of terms, which are added to those needed."""
        if isinstance(thing, Term):
            return operator.itemgetter(needed.setdefault(thing, len(needed)))
        if isinstance(thing, tuple):
            parts = [self.rebuilt(x, needed) for x in thing]
            return lambda given: tuple([part(given) for part in parts])
        if isinstance(thing.code, ast.FunctionDef):
            raise _NoTerm
        nodes = list(ast.walk(thing.code))
        used = {
            n.id: thing.names[n.id]
            for n in nodes
            if isinstance(n, ast.Name) and n.id in thing.names
        }
        read = self.variables(nodes)
        for name, x in used.items():
            if isinstance(x, tuple):
                used[name] = tuple(v if i in read else self.t.false for i, v in enumerate(x))
        function = self.x.run_code(self.x.code.lambda_(list(used), thing.code))
        parts = [self.rebuilt(x, needed) for x in used.values()]
        return lambda given: function(*[part(given) for part in parts])

    def variables(self, nodes: list[ast.AST]) -> set[object]:
        """The variables that some code reads, also by way of definitions."""
        found: set[object] = set()
        seen: set[str] = set()
        for node in nodes:  # grows while it is read
            match node:
                case ast.Subscript(ast.Name(name), ast.Constant(i)) if name in self.x.code.states:
                    found.add(i)
                case ast.Name("level"):
                    raise Unfit("TLCGet")
                case ast.Name(name) if name in self.x.sources and name not in seen:
                    seen.add(name)
                    nodes += ast.walk(self.x.sources[name])
                case _:
                    pass
        return found


def parameters(code: ast.Lambda | ast.FunctionDef) -> list[str]:
    return [a.arg for a in code.args.args]


def is_recursive(e: ast.expr) -> bool:
    return (
        isinstance(e, ast.Call)
        and isinstance(e.func, ast.Name)
        and e.func.id == "recursive_function"
    )


def depth_of(thing: Thing) -> int:
    """The first slot after all that it reads."""
    if isinstance(thing, tuple):
        return max([x.slots for x in thing], default=0).bit_length()
    return thing.depth if isinstance(thing, Closure) else thing.slots.bit_length()
