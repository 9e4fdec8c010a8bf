"""Translate the Python code that the evaluator generates for a module into terms.

That code has resolved names, instances, primes and the order of assignments for both engines. This
partial evaluator inlines, unrolls short loops and folds constants. What has no term calls Python.
"""

from __future__ import annotations

import ast
import operator
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from itertools import chain, islice
from typing import Any

from ....tla import operator_table as ops
from ....tla.evaluate import sets, strict, values
from ....tla.evaluate.ast_builder import list_nodes
from ....tla.evaluate.binders import LOOP_WRAPPERS
from ....tla.evaluate.built_in_modules import MODULES
from ....tla.evaluate.expressions import ExpressionCompiler
from ....tla.evaluate.tlc_order import in_tlc_order, is_sortable
from ....tla.evaluate.values import Function, Value
from ..heap import NotCompilable
from ..kernel import layout as at
from .community_terms import COMMUNITY, Operator
from .except_clauses import except_term, split_except_into_function_and_clauses
from .operators import (
    call_term,
    evaluate_if_empty_term,
    expect_tuples_term,
    order_tracking_choose_term,
    pack_into_tuple,
    record_term,
    set_of,
    with_lazy_operands,
)
from .terms import RecursiveOperator, Term, TermFactory

__all__ = ["ANYTHING", "TermTranslator"]

MOST_ACTIONS, MOST_FORMULAS = 96, 12
"""The most copies of an action, and of any other formula, that unrolling may make."""
FEW_TERMS, MANY_TERMS = 700, 30_000
"""Unrolling ends at this many terms in one formula: at first, and in a long search."""

ANYTHING = values.ModelValue("anything", -1)
"""The value of a variable that a fair action leaves unconstrained."""

USUAL = frozenset({
    "expect_boolean", "expect_number", "member", "cup", "cap", "set_difference", "subset",
    "interval",
})  # fmt: skip
"""Functions that take nothing but plain values."""
IMPURE_NAMES: dict[object, str] = {
    some[name]: name
    for some in MODULES.values()
    for name in ops.names_with(ops.IMPURE)
    if name in some
}

SIGNS: dict[type[ast.AST], Callable[..., Value]] = {
    ast.Lt: operator.lt, ast.LtE: operator.le, ast.Gt: operator.gt, ast.GtE: operator.ge,
    ast.Add: operator.add, ast.Sub: operator.sub, ast.Mult: operator.mul,
    ast.FloorDiv: operator.floordiv, ast.Not: operator.not_, ast.USub: operator.neg,
}  # fmt: skip


class Closure:
    """Code that is not a value, with the names and the depth of the place where it is defined.

    It is an operator, a deferred value, a recursive function or the rest of an action.
    """

    def __init__(self, code: ast.expr | ast.FunctionDef, names: Names, depth: int) -> None:
        self.code, self.names, self.depth = code, names, depth


Thing = Term | Closure | tuple[Term, ...]
"""What a name stands for; a tuple is a state."""
Names = Mapping[str, Thing]


class _UntranslatableExpression(Exception):
    """The enclosing expression has no term, and must be evaluated in Python."""


class TermTranslator:
    def __init__(self, x: ExpressionCompiler) -> None:
        self.x = x
        self.width = width = len(x.root.variables)
        self.t = t = TermFactory(2 * width + 2)
        self.now = tuple(map(t.slot, range(width)))
        self.then = tuple(map(t.slot, range(width, 2 * width)))
        self.copies, self.budget, self.enough = 1, FEW_TERMS, 0
        self.rolled: set[ast.expr] = set()  # loops that were too large to unroll
        self.labelled = False
        self.formulas: dict[object, Term] = {}  # of whole functions of the evaluator
        self.known: dict[object, Term] = {}
        self.open: dict[object, tuple[RecursiveOperator, list[Thing | None]]] = {}
        self.fuses_clauses = True  # of an EXCEPT

    def translate_function(
        self, function: Callable[..., Any] | None, *, labelled: bool = False
    ) -> Term:
        """Translate a function of up to two states; None gives TRUE. **Errors** NotCompilable."""
        if function is None:
            return self.t.true
        code, self.labelled = self.x.sources[function.__name__], labelled
        names = dict(zip(parameter_names(code), (self.now, self.then), strict=False))
        names.pop("add", None)
        self.enough = len(self.t.made) + self.budget
        try:
            return self.translate_block(code.body, names)
        except _UntranslatableExpression:
            raise NotCompilable("an operator in the place of a value") from None

    def increase_unrolling_limit(self) -> bool:
        """Allow more unrolling from now on, and return whether that would change anything."""
        changes = bool(self.rolled) and self.budget < MANY_TERMS
        self.budget, self.rolled, self.known = MANY_TERMS, set(), {}
        return changes

    @contextmanager
    def at_binding_depth(self, depth: int) -> Iterator[None]:
        before, self.t.depth = self.t.depth, depth
        try:
            yield
        finally:
            self.t.depth = before

    # -------------------------------------------------------------------------- statements
    def translate_block(self, body: Sequence[ast.stmt], names: Names) -> Term:
        if isinstance(body[0], ast.Return) and body[0].value is not None:
            return self.translate_expression(body[0].value, names)
        return self.t.junction("or", self.translate_statements(body, names))

    def translate_statements(self, body: Sequence[ast.stmt], names: Names) -> Iterator[Term]:
        t = self.t
        for i, statement in enumerate(body):
            match statement:
                case ast.Assign([ast.Name("found" | "add")]) | ast.Return(ast.Name("found")):
                    pass
                case ast.Assign([ast.Name(name)], ast.Subscript() as variable):
                    names = {**names, name: self.translate_expression(variable, names)}
                case ast.Assign([ast.Name(name)], value):
                    yield self.translate_assignment(name, value, body[i + 1 :], names)
                    return
                case ast.FunctionDef(name):
                    names = {**names, name: Closure(statement, names, t.depth)}
                case ast.If(ast.Constant("action"), then):
                    action = self.translate_block(then, names)
                    yield t("action", action) if action.acts else action
                case ast.If(test, then, orelse):
                    guard = self.translate_expression(test, names)
                    yes = t.false if guard is t.false else self.translate_block(then, names)
                    no = (
                        self.translate_block(orelse, names)
                        if orelse and guard is not t.true
                        else t.false
                    )
                    yield t.conjunction(guard, yes) if no is t.false else t("if", guard, yes, no)
                case ast.For():
                    yield self.translate_exists_loop(statement, names)
                case ast.Expr(ast.Call(ast.Name("enter_recursive_action"))):
                    yield t.bad  # beyond the inlined calls, the evaluator takes over the state
                    return
                case ast.Expr(value) | ast.Return(ast.expr() as value):
                    yield self.translate_without_fallback(value, names)
                case _:
                    assert isinstance(statement, ast.Pass)

    def translate_assignment(
        self, name: str, value: ast.expr, rest: Sequence[ast.stmt], names: Names
    ) -> Term:
        def translate_rest(things: list[Thing]) -> Term:
            return self.t.junction(
                "or", self.translate_statements(rest, {**names, name: things[0]})
            )

        return self.bind_arguments([(name, value)], names, translate_rest)

    def translate_exists_loop(self, loop: ast.For, names: Names) -> Term:
        over = self.translate_iterable(loop.iter, names)
        return self.translate_loop(
            "any",
            loop.target,
            over,
            names,
            lambda n: self.translate_block(loop.body, n),
            MOST_ACTIONS,
        )

    def translate_successor_state(self, e: ast.expr, names: Names) -> Term:
        label = 0
        if self.labelled:
            assert isinstance(e, ast.Tuple)
            label, e = ast.literal_eval(e.elts[0]), e.elts[1]
        changed = {
            i: x for i, x in enumerate(self.translate_state(e, names)) if x is not self.now[i]
        }
        origin = self.t.slot(2 * self.width)
        return self.t("step", origin, *changed.values(), data=(label, *changed))

    # ------------------------------------------------------------------------- expressions
    def translate_expression(self, e: ast.expr, names: Names) -> Term:
        try:
            return self.translate_without_fallback(e, names)
        except _UntranslatableExpression:
            return self.fall_back_to_python(e, names)

    def translate_without_fallback(self, e: ast.expr, names: Names) -> Term:
        t = self.t
        match e:  # the frequent cases have no subpatterns, which are slow
            case ast.Name():
                found = names[e.id] if e.id in names else t.constant(self.x.globals[e.id])
                if isinstance(found, Term):
                    return found
            case ast.Call():
                return self.translate_call(e.func, e.args, names)
            case ast.Constant():
                return t.constant(ANYTHING if e.value is None else e.value)
            case ast.Subscript(of, ast.Constant(int(index))):
                return self.translate_state(of, names)[index]
            case ast.IfExp(test, then, orelse):
                guard = self.translate_expression(test, names)
                if guard in (t.true, t.false):
                    return self.translate_expression(then if guard is t.true else orelse, names)
                return t(
                    "if",
                    guard,
                    self.translate_expression(then, names),
                    self.translate_expression(orelse, names),
                )
            case ast.BoolOp(op, parts):
                joined = "and" if isinstance(op, ast.And) else "or"
                return t.junction(
                    joined, (self.translate_expression(part, names) for part in parts)
                )
            case ast.Compare(left, [ast.AST() as which], [right]) | ast.BinOp(left, which, right):
                return self.translate_helper(SIGNS[type(which)], [left, right], names)
            case ast.UnaryOp(prefix, of):
                return self.translate_helper(SIGNS[type(prefix)], [of], names)
            case ast.Tuple(items):
                return self.translate_helper(pack_into_tuple, items, names)
            case _:
                pass
        raise _UntranslatableExpression

    def translate_helper(
        self, function: Callable[..., Value], args: Sequence[ast.expr], names: Names
    ) -> Term:
        return call_term(self.t, function, *[self.translate_expression(arg, names) for arg in args])

    def translate_state(self, e: ast.expr, names: Names) -> tuple[Term, ...]:
        match e:
            case ast.Name(name) if isinstance(found := names[name], tuple):
                return found
            case ast.Tuple(items):
                return tuple([self.translate_expression(item, names) for item in items])
            case ast.BinOp(left, _, right):
                return self.translate_state(left, names) + self.translate_state(right, names)
            case _:
                raise _UntranslatableExpression

    def translate_call(self, function: ast.expr, args: list[ast.expr], names: Names) -> Term:
        if not isinstance(function, ast.Name):
            return self.inline_closure_call(Closure(function, names, self.t.depth), args, names)
        name = function.id
        if name == "expect_value":  # an argument without a value is an undefined term
            return self.translate_without_fallback(args[0], names)
        if name in names:
            return self.inline_closure_call(names[name], args, names)
        if name in self.x.sources:
            return self.inline_definition(self.x.sources[name], args, names)
        if name in USUAL or (
            name == "apply" and not any(self.try_make_closure(x, names) for x in args)
        ):
            return self.translate_helper(self.x.globals[name], args, names)
        if impure := IMPURE_NAMES.get(self.x.globals.get(name)):
            raise NotCompilable(impure)
        found = self.translate_comprehension(name, args, names) or self.translate_intrinsic(
            name, args, names
        )
        if found is not None:
            return found
        if any(self.try_make_closure(arg, names) for arg in args):
            return self.higher_order_term(function, args, names)
        return self.translate_helper(self.x.globals[name], args, names)

    def translate_intrinsic(self, name: str, args: list[ast.expr], names: Names) -> Term | None:
        t = self.t
        match name, args:
            case "evaluate_for_display" | "evaluate_deferring_error", [ast.Lambda(_, value)]:
                return self.translate_expression(value, names)
            case "level", []:
                return t.slot(2 * self.width + 1)
            case "add", [state]:
                return self.translate_successor_state(state, names)
            case "apply", [of, key] if (rule := self.try_make_closure(of, names)) is not None:
                return t.let(
                    self.translate_expression(key, names),
                    lambda x: self.apply_recursive_function(rule, x),
                )
            case "apply_except_at_path", _:
                of, clauses = split_except_into_function_and_clauses(args, fused=self.fuses_clauses)
                updates = [
                    (
                        [self.translate_expression(key, names) for key in path],
                        partial(self.inline_lambda, new, names=names),
                    )
                    for path, new in clauses
                ]
                return except_term(t, self.translate_expression(of, names), updates)
            case "choose", [over, test]:
                return t.loop(
                    "choose",
                    self.translate_expression(over, names),
                    lambda x: self.inline_lambda(test, x, names),
                )
            case "Function" | "Records", [ast.Dict(keys, items)]:
                pairs = zip(keys, items, strict=True)
                fields = {
                    ast.literal_eval(k): self.translate_expression(v, names) for k, v in pairs if k
                }
                if name == "Records":
                    return t("product", record_term(t, fields))
                if all(field.is_constant for field in fields.values()):
                    return t.constant(Function({k: v.value for k, v in fields.items()}))
                return record_term(t, fields)
            case "chosen", [ast.Constant(line), over, test, ast.Constant(field)]:
                return order_tracking_choose_term(
                    t,
                    line,
                    field,
                    self.translate_expression(over, names),
                    lambda x: self.inline_lambda(test, x, names),
                )
            case "watched", [ast.Constant(line), over]:
                return t.let(
                    self.translate_expression(over, names),
                    lambda s: t("order_dependent", s, s, data=(line,)),
                )
            case _:
                return None

    # ------------------------------------------------------------------------------- loops
    def translate_comprehension(self, name: str, args: list[ast.expr], names: Names) -> Term | None:
        """Translate quantifiers, and sets and functions that are built element by element."""
        match name, args:
            case "all" | "any" | "eager_exists", [ast.GeneratorExp(body, loops)]:
                return self.translate_nested_loops(name, loops, body, names)
            case "set_of", [ast.Tuple(items)]:
                return self.translate_helper(set_of, items, names)
            case "set_of", [ast.ListComp(_, [ast.comprehension(ifs=[test])] as loops)]:
                return self.translate_nested_loops("filter", loops, test, names)
            case "set_of", [ast.ListComp(body, loops)]:
                return self.translate_nested_loops("image", loops, body, names)
            case _, [ast.ListComp(body, [_] as loops) | ast.DictComp(_, body, [_] as loops)]:
                return self.translate_nested_loops("function", loops, body, names)
            case _, [ast.DictComp(_, body, loops)]:
                over = call_term(
                    self.t, sets.Products, *[self.translate_iterable(g.iter, names) for g in loops]
                )
                target = ast.Tuple([g.target for g in loops], ast.Store())
                return self.translate_loop(
                    "function", target, over, names, lambda n: self.translate_expression(body, n)
                )
            case _:
                return None

    def translate_nested_loops(
        self, op: str, loops: list[ast.comprehension], body: ast.expr, names: Names
    ) -> Term:
        if not loops:
            return self.translate_expression(body, names)
        first, *rest = loops
        over = self.translate_iterable(first.iter, names)
        made = self.translate_loop(
            op, first.target, over, names, lambda n: self.translate_nested_loops(op, rest, body, n)
        )
        return self.t("union", made) if rest and op == "image" else made

    def translate_iterable(self, e: ast.expr, names: Names) -> Term:
        """Translate the set that a loop iterates over."""
        match e:
            case ast.Call(ast.Name(wrapper), [inner]) if wrapper in LOOP_WRAPPERS:
                return self.translate_iterable(inner, names)
            case ast.Call(ast.Name("expect_tuples"), [inner]):
                return expect_tuples_term(self.t, self.translate_iterable(inner, names))
            case ast.Call(ast.Name("evaluate_if_empty"), [inner, ast.Lambda(_, ast.Tuple(rest))]):
                over, *others = (self.translate_iterable(x, names) for x in (inner, *rest))
                return evaluate_if_empty_term(self.t, over, others)
            case ast.Call(ast.Name("range"), [low, ast.BinOp(high)]):
                return self.translate_helper(sets.interval, [low, high], names)
            case ast.Call(ast.Name("range"), [_, ast.Constant(int(end))]):
                return self.t.constant(sets.interval(1, end - 1))
            case ast.Name(name) if name in self.x.sorted:
                return self.t.constant(self.x.sorted[name])
            case _:
                return self.translate_expression(e, names)

    def translate_loop(
        self,
        op: str,
        target: ast.expr,
        over: Term,
        names: Names,
        body: Callable[[Names], Term],
        most: int = MOST_FORMULAS,
    ) -> Term:
        t, copies = self.t, self.copies

        def body_for_element(x: Term) -> Term:
            return self.bind_pattern(target, x, names, body)

        short = isinstance(over.value, frozenset) and copies * len(over.value) <= most
        if op not in ("any", "eager_exists", "all") or not short or target in self.rolled:
            return t.loop(op, over, body_for_element)
        if (len(t.made) > self.enough and len(over.value) > 1) or not is_sortable(over.value):
            self.rolled.add(target)
            return t.loop(op, over, body_for_element)
        self.copies *= len(over.value)
        try:
            before = len(t.made)
            parts = (body_for_element(t.constant(x)) for x in in_tlc_order(over.value))
            first = list(islice(parts, 1))
            if (
                len(over.value) < 3
                or before + (len(t.made) - before) * len(over.value) <= self.enough
            ):
                if op == "eager_exists":
                    return t.strict_disjunction(*first, *parts)
                return t.junction("or" if op == "any" else "and", chain(first, parts))
        finally:
            self.copies = copies
        self.rolled.add(target)
        return t.loop(op, over, body_for_element)

    def bind_pattern(
        self, target: ast.expr, x: Term, names: Names, body: Callable[[Names], Term]
    ) -> Term:
        """Build a body in which a name is bound to a value, or several to the parts of a tuple."""
        if isinstance(target, ast.Name):
            return body({**names, target.id: x})
        assert isinstance(target, ast.Tuple)
        t, parts = self.t, target.elts

        def bind_remaining(i: int, known: Names) -> Term:
            if i == len(parts):
                return body(known)
            item = call_term(t, values.apply, x, t.constant(i + 1))
            return self.bind_pattern(
                parts[i], item, known, lambda more: bind_remaining(i + 1, more)
            )

        fits = t("equal", t("size", x, data=(at.TUPLE,)), t.constant(len(parts)))
        return t("if", fits, bind_remaining(0, names), t.bad)

    def inline_lambda(self, function: ast.expr, x: Term, names: Names) -> Term:
        """Apply a lambda expression of one parameter."""
        match function:
            case ast.Lambda(ast.arguments(args=[only]), body):
                return self.translate_expression(body, {**names, only.arg: x})
            case ast.Call(ast.Name("spread_tuple_argument"), [ast.Lambda(_, body) as inner]):
                stores = [self.x.code.store_name(n) for n in parameter_names(inner)]
                target = ast.Tuple(stores, ast.Store())
                return self.bind_pattern(
                    target, x, names, lambda n: self.translate_expression(body, n)
                )
            case _:
                raise _UntranslatableExpression

    # ------------------------------------------------------------------------- definitions
    def try_make_closure(self, e: ast.expr, names: Names) -> Closure | None:
        if isinstance(e, (ast.Constant, ast.Subscript)):
            return None
        if isinstance(passed := self.x.code.pass_on(e), ast.Name):
            return found if isinstance(found := names.get(passed.id), Closure) else None
        if isinstance(passed, ast.Call) and getattr(passed.func, "id", "") == "apply":
            return None  # the most frequent case
        match passed:
            case ast.Lambda() | ast.Call(
                ast.Name("Thunk" | "make_recursive_function" | "spread_tuple_argument")
            ):
                return Closure(e, names, self.t.depth)
            case ast.Call(ast.Name(name), args) if name in self.x.sources:
                code = self.x.sources[name]
                rule = code.body[0].value if isinstance(code.body[0], ast.Return) else None
                given = [names[a.id] for a in args if isinstance(a, ast.Name) and a.id in names]
                if rule is not None and is_recursive_function(rule) and len(given) == len(args):
                    inside = dict(zip(parameter_names(code), given, strict=True))
                    return Closure(rule, inside, self.t.depth)
            case _:
                pass
        return None

    def bind_arguments(
        self,
        args: Sequence[tuple[str, ast.expr]],
        names: Names,
        body: Callable[[list[Thing]], Term],
    ) -> Term:
        """Build a body with the values of some arguments."""
        if not args:
            return body([])
        name, e = args[0]

        def bind_remaining(first: Thing) -> Term:
            return self.bind_arguments(args[1:], names, lambda rest: body([first, *rest]))

        if name in self.x.code.states:
            return bind_remaining(self.translate_state(e, names))
        if code := self.try_make_closure(e, names):
            return bind_remaining(code)
        match e:
            case ast.Call(ast.Name("evaluate_deferring_error")):
                needed = False
            case _:
                needed = not (isinstance(e, ast.Name) and e.id in self.x.code.deferred)
        return self.t.let(self.translate_expression(e, names), bind_remaining, needed=needed)

    def inline_closure_call(self, closure: Thing, args: list[ast.expr], names: Names) -> Term:
        if not isinstance(closure, Closure):
            raise _UntranslatableExpression
        match closure.code:
            case ast.Call(ast.Name("Thunk"), [ast.Lambda() as later]):
                with self.at_binding_depth(self.t.depth if self.open else closure.depth):
                    return self.translate_body(closure, later, [])
            case ast.Lambda() | ast.FunctionDef() as code if len(code.args.args) == len(args):
                pairs = list(zip(parameter_names(code), args, strict=True))
                return self.bind_arguments(
                    pairs, names, lambda things: self.translate_body(closure, code, things)
                )
            case _:
                raise _UntranslatableExpression

    def translate_body(
        self, closure: Closure | None, code: ast.Lambda | ast.FunctionDef, things: list[Thing]
    ) -> Term:
        key = (closure or code, self.t.depth, *things, *[p for p, _ in self.open.values()])
        if key not in self.known:
            names = dict(closure.names) if closure else {}
            names.update(zip(parameter_names(code), things, strict=True))
            if isinstance(code, ast.Lambda):
                self.known[key] = self.translate_expression(code.body, names)
            else:
                self.known[key] = self.translate_block(code.body, names)
        return self.known[key]

    def inline_definition(self, code: ast.FunctionDef, args: list[ast.expr], names: Names) -> Term:
        def recursive_body(things: list[Thing]) -> Term:
            lazy = [name in self.x.code.deferred for name in parameter_names(code)]
            marked = [
                self.t.possibly_undefined(x) if is_lazy and isinstance(x, Term) else x
                for x, is_lazy in zip(things, lazy, strict=True)
            ]
            return self.translate_body(None, code, marked)

        def called_with(things: list[Thing]) -> Term:
            # With the lowest slots that are free, all uses of a definition are one term.
            lowest = max([2 * self.width + 2, *map(first_free_slot, things)])
            with self.at_binding_depth(self.t.depth if self.open else lowest):
                if code.name in self.x.recursive:
                    return self.translate_recursive_call(code, things, recursive_body)
                return self.translate_body(None, code, things)

        if len(args) != len(code.args.args):
            raise _UntranslatableExpression
        return self.bind_arguments(
            list(zip(parameter_names(code), args, strict=True)), names, called_with
        )

    def translate_recursive_call(
        self, which: object, things: list[Thing], body: Callable[[list[Thing]], Term]
    ) -> Term:
        """Translate a recursive call. States and operators must be the same in all its calls."""
        t = self.t
        fixed: list[Thing | None] = [None if isinstance(x, Term) else x for x in things]
        args = [x for x in things if isinstance(x, Term)]
        if which in self.open:
            procedure, expected = self.open[which]
            if fixed != expected:
                raise _UntranslatableExpression
            return t("call", *args, data=(procedure,))
        first, around = t.depth, 0
        slots = map(t.slot, range(first, first + len(args)))
        inner = [next(slots) if x is None else x for x in fixed]
        while True:  # until its calls know what it reads
            procedure = RecursiveOperator(first, around, t.bad)
            self.open[which] = procedure, fixed
            try:
                with self.at_binding_depth(first + len(args)):
                    procedure.body = body(inner)
            finally:
                del self.open[which]
            around |= procedure.body.slots & ((1 << first) - 1)
            if around == procedure.around:
                return t("call", *args, data=(procedure,))

    def apply_recursive_function(self, f: Closure, x: Term) -> Term:
        r"""Translate ``f[x]`` for a recursive function ``f[x \\in S] == ...``."""
        match f.code:
            case ast.Call(_, [over, ast.Lambda(ast.arguments(args=[itself]), rule)]):
                names = {**f.names, itself.arg: f}
            case _:
                raise _UntranslatableExpression

        def body(things: list[Thing]) -> Term:
            (key,) = things
            assert isinstance(key, Term)
            inside = call_term(self.t, strict.member, key, self.translate_expression(over, names))
            return self.t("if", inside, self.inline_lambda(rule, key, names), self.t.bad)

        return self.translate_recursive_call(f, [x], body)

    # ------------------------------------------------------------------------------ Python
    def higher_order_term(self, function: ast.Name, args: list[ast.expr], names: Names) -> Term:
        """Translate a higher-order built-in operator. Without a term for it, Python is called."""
        code, make = self.x.code, COMMUNITY.get(self.x.globals[function.id])
        pairs = [(f"argument{i}", arg) for i, arg in enumerate(args)]
        call = code.call(function, *[code.name(name) for name, _ in pairs])

        def call_with_operands(things: list[Thing]) -> Term:
            given = [x if isinstance(x, Term) else self.closure_as_term_operator(x) for x in things]
            if make is not None and all(given):
                return with_lazy_operands(self.t, things, make(self.t, *given))
            return self.fall_back_to_python(call, {f"argument{i}": x for i, x in enumerate(things)})

        return self.bind_arguments(pairs, names, call_with_operands)

    def closure_as_term_operator(self, thing: Thing) -> Operator | None:
        if not isinstance(thing, Closure) or not isinstance(code := thing.code, ast.Lambda):
            return None

        def apply_operator(*args: Term) -> Term:
            if len(args) != len(code.args.args):
                raise _UntranslatableExpression
            return self.translate_body(thing, code, list(args))

        return apply_operator

    def fall_back_to_python(self, e: ast.expr, names: Names) -> Term:
        if self.x.impure:  # its results would be memoised
            raise NotCompilable(self.x.impure)
        needed: dict[Term, int] = {}
        make = self.make_python_value_rebuilder(Closure(e, names, 0), needed)
        return self.t.python_call(lambda *given: make(given), *needed)

    def make_python_value_rebuilder(
        self, thing: Thing, needed: dict[Term, int]
    ) -> Callable[[Sequence[Value]], Value]:
        """Return a function that rebuilds a thing from the values of terms, added to ``needed``."""
        if thing is self.t.bad:
            return lambda _: self.x.globals["unset"]
        if isinstance(thing, Term):
            return operator.itemgetter(needed.setdefault(thing, len(needed)))
        if isinstance(thing, tuple):
            parts = [self.make_python_value_rebuilder(x, needed) for x in thing]
            return lambda given: tuple([part(given) for part in parts])
        if isinstance(thing.code, ast.FunctionDef):
            raise _UntranslatableExpression
        nodes = list_nodes(thing.code)
        used = {
            n.id: thing.names[n.id]
            for n in nodes
            if isinstance(n, ast.Name) and n.id in thing.names
        }
        read = self.variables_read(nodes)
        for name, x in used.items():
            if isinstance(x, tuple):
                used[name] = tuple(v if i in read else self.t.false for i, v in enumerate(x))
        function = self.x.eval_python_ast(self.x.code.lambda_(list(used), thing.code))
        parts = [self.make_python_value_rebuilder(x, needed) for x in used.values()]
        return lambda given: function(*[part(given) for part in parts])

    def variables_read(self, nodes: list[ast.AST]) -> set[object]:
        """Return the variables that some code reads, directly or through definitions."""
        found: set[object] = set()
        seen: set[str] = set()
        for node in nodes:  # grows while it is read
            match node:
                case ast.Subscript(ast.Name(name), ast.Constant(i)) if name in self.x.code.states:
                    found.add(i)
                case ast.Name("level"):
                    raise NotCompilable("TLCGet")
                case ast.Name(name) if name in self.x.sources and name not in seen:
                    seen.add(name)
                    nodes += list_nodes(self.x.sources[name])
                case _:
                    pass
        return found


def parameter_names(code: ast.Lambda | ast.FunctionDef) -> list[str]:
    return [a.arg for a in code.args.args]


def is_recursive_function(e: ast.expr) -> bool:
    return (
        isinstance(e, ast.Call)
        and isinstance(e.func, ast.Name)
        and e.func.id == "make_recursive_function"
    )


def first_free_slot(thing: Thing) -> int:
    """Return the first slot after all that a term, closure or state reads."""
    if isinstance(thing, tuple):
        return max([x.slots for x in thing], default=0).bit_length()
    return thing.depth if isinstance(thing, Closure) else thing.slots.bit_length()
