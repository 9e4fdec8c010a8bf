"""Compile the built-in operators of TLA+, and provide the run-time helpers that the code calls."""

from __future__ import annotations

import ast
from collections.abc import Callable
from functools import reduce
from operator import or_
from typing import Any

from .. import syntax as s
from ..errors import EvaluationError
from ..names import Defined, Local, Scope
from . import strict
from .frames import Frame, early
from .haste import work
from .natives import choose
from .reader import Reader
from .registers import REGISTERS, get_register, set_register
from .sets import Filtered, Functions, LazySet, Products, Records, Subsets, interval
from .values import (
    Function,
    LazyFunction,
    Missing,
    ModelValue,
    Value,
    apply,
    contains,
    domain,
    function,
    same,
    show,
)

__all__ = ["ANY", "BUILT_IN", "HELPERS"]


# ------------------------------------------------------------------------ run-time helpers
def put(f: Value, key: Value, value: Value) -> Value:
    """Compute ``[f EXCEPT ![key] = value]``. As in TLA+, a key outside the domain changes
    nothing."""
    if f.__class__ is Function:
        if not contains(f, key):
            return f
        made = Function(f)
        made[key] = value
        return made
    if f.__class__ is tuple:
        if key.__class__ is not int or not 0 < key <= len(f):
            return f
        return (*f[: key - 1], value, *f[key:])
    if isinstance(f, LazyFunction):
        if isinstance(f.domain, LazySet) and not f.domain.finite:
            return LazyFunction(f.domain, lambda x: value if same(x, key) else f.apply(x))
        return put(f.force(), key, value)
    raise EvaluationError(f"{show(f)} is not a function, so it cannot be changed at {show(key)}",
                          "use EXCEPT on functions and records")  # fmt: skip


def alter(f: Value, path: tuple[Value, ...], new: Callable[[Value], Value]) -> Value:
    """Compute an EXCEPT with a path of keys, where ``new`` maps the old value to the new one."""
    key, *rest = path
    if not contains(domain(f), key):
        return f
    old = apply(f, key)
    return put(f, key, alter(old, tuple(rest), new) if rest else new(old))


def recursive(over: Any, make: Callable[[Value], Callable[[Value], Value]]) -> LazyFunction:
    """Create a recursive function: ``make`` receives the function and returns its rule."""
    made = LazyFunction(over, lambda _: None)
    made._rule = make(made)
    return made


def spread(f: Callable[..., Value]) -> Callable[[Value], Value]:
    return lambda parts: f(*parts)


class Later:
    """A thunk: a value that is computed on first use."""

    __slots__ = ("_make", "_value")

    def __init__(self, make: Callable[[], Value]) -> None:
        self._make: Callable[[], Value] | None = make
        self._value: Value = None

    def __call__(self) -> Value:
        if self._make is not None:
            self._value = self._make()
            self._make = None
        return self._value


def attempt(make: Callable[[], Value]) -> Value:
    """Evaluate an argument, and defer any error until the value is used."""
    try:
        return make()
    except (EvaluationError, ArithmeticError, LookupError, TypeError, AttributeError) as error:
        return Missing(error)


def anything_else(where: str) -> Value:
    """Evaluate an unbounded CHOOSE: a new model value, which is in none of the module's sets."""
    return ModelValue.named(f"CHOOSE@{where}")


def unless_false(fits: bool, value: Value) -> Value:
    """Return the value of an unbounded CHOOSE, provided that it satisfies the predicate."""
    if not fits:
        raise EvaluationError(
            "a CHOOSE without a set can only give one value that is new to the model",
            "write `CHOOSE x \\in S : ...`, or give the definition a value in the configuration",
        )
    return value


def no_case() -> Value:
    raise EvaluationError("no arm of the CASE is true", "add `[] OTHER -> ...`")


def union(s: Any) -> Any:
    """Compute ``UNION s``."""
    if all(not isinstance(x, LazySet) or x.finite for x in strict.a_set(s)):
        return strict.set_of([x for part in s for x in strict.each(part)])
    return reduce(or_, s)


def between(low: int, x: Value, high: int) -> bool:
    if isinstance(x, Missing):
        raise x.error
    return x.__class__ is int and bool(low <= x <= high)


def listing(items: tuple[Value, ...]) -> tuple[Value, ...]:
    """Charge the work of iterating over a constant set, and return its elements."""
    work(len(items))
    return items


def too_early(name: str) -> Value:
    raise EvaluationError(*early(name))


def both_ways(a: Value, b: Value) -> bool:
    return strict.truth(a) is strict.truth(b)


def power(a: int, b: int) -> int:
    strict.number(a)
    if strict.number(b) < 0:
        raise EvaluationError(f"{a} ^ {b} is not an integer", "use exponents from 0 on")
    if a == b == 0:
        raise EvaluationError("0 ^ 0 is undefined", "guard the expression with a condition")
    return int(a**b)


def remainder(a: int, b: int) -> int:
    strict.number(a)
    if strict.number(b) <= 0:
        raise EvaluationError(f"{a} % {b}: the divisor must be positive", "use a positive divisor")
    return a % b


HELPERS: dict[str, Any] = {
    "Filtered": Filtered, "Function": Function, "Functions": Functions, "Later": Later,
    "LazyFunction": LazyFunction, "LazySet": LazySet, "Products": Products, "Records": Records,
    "Subsets": Subsets, "all": all, "alter": alter, "any": any, "anything_else": anything_else,
    "apply": apply, "attempt": attempt, "both_ways": both_ways, "choose": choose,
    "domain": domain, "function": function, "interval": interval,
    "no_case": no_case, "power": power, "put": put, "range": range, "recursive": recursive,
    "remainder": remainder, "spread": spread, "tuple": tuple, "union": union,
    "unless_false": unless_false, "between": between, "listing": listing, "too_early": too_early,
    "level": lambda: REGISTERS["level"],
    "get_register": get_register, "set_register": set_register,
    **{name: getattr(strict, name) for name in strict.__all__},
}  # fmt: skip


# ------------------------------------------------------------------------------------- code
Make = Callable[["Reader", s.Apply, Scope, Frame], ast.expr]
ELEMENT = s.Apply("the element")


def called(name: str) -> Make:
    """Create the compiler for an operator that calls the run-time helper ``name``."""
    return lambda x, e, scope, frame: x.code.call(
        name, *[x.expression(a, scope, frame) for a in e.args]
    )


def compared(op: Callable[[], ast.cmpop]) -> Make:
    def make(x: Reader, e: s.Apply, scope: Scope, frame: Frame) -> ast.expr:
        left, right = (x.number(a, scope, frame) for a in e.args)
        return x.code.compare(left, op(), right)

    return make


def computed(op: Callable[[], ast.operator]) -> Make:
    def make(x: Reader, e: s.Apply, scope: Scope, frame: Frame) -> ast.expr:
        left, right = (x.number(a, scope, frame) for a in e.args)
        return x.code.binary(left, op(), right)

    return make


def member(x: Reader, e: s.Apply, scope: Scope, frame: Frame) -> ast.expr:
    r"""Compile ``x \in S``, without building S where its form allows a direct test."""
    code = x.code
    item, over = e.args
    if isinstance(over, s.Apply) and over.name == ".." and x.folded(over, scope) is None:
        low, high = (x.number(a, scope, frame) for a in over.args)
        value = x.expression(item, scope, frame)
        return code.call("between", low, value, high)
    if (test := described(x, over, scope)) is not None:
        name = code.fresh("element")
        body = x.truth(test[0], test[1].inside({ELEMENT.name: Local(name)}), frame)
        return code.call(code.function([name], body), x.expression(item, scope, frame))
    return code.call("member", x.expression(item, scope, frame), x.expression(over, scope, frame))


def described(x: Reader, e: s.Expr, scope: Scope) -> tuple[s.Expr, Scope] | None:
    r"""Rewrite the membership of ELEMENT in sets such as ``{f \in [S -> T] : P}`` and ``UNION {[S
    -> T] : ...}``. These serve as types, and are far too large to enumerate."""
    match e:
        case s.Apply(_, ()) if isinstance(found := x.levels.find(e, scope)[0], Defined):
            body = found.definition.body
            return None if isinstance(body, s.Instance) else described(x, body, found.scope)
        case s.Filter(s.Bound((name,), domain, False), test) if domain and is_large(domain):
            named = s.Let((s.Definition(name, (), ELEMENT, at=e.at),), test, at=e.at)
            return s.Apply(
                "/\\", (s.Apply("\\in", (ELEMENT, domain), at=e.at), named), at=e.at
            ), scope
        case s.Apply("UNION", (s.Image(part, bounds),)) if is_large(part):
            return s.Quantified(
                "\\E", bounds, s.Apply("\\in", (ELEMENT, part), at=e.at), at=e.at
            ), scope
        case _:
            return None


def is_large(e: s.Expr) -> bool:
    return isinstance(e, s.FunctionSet) or (isinstance(e, s.Apply) and e.name in ("SUBSET", "Seq"))


def opposite(make: Make) -> Make:
    return lambda x, e, scope, frame: x.code.unary(ast.Not(), make(x, e, scope, frame))


def junction(x: Reader, e: s.Apply, scope: Scope, frame: Frame) -> ast.expr:
    parts = [x.truth(a, scope, frame) for a in e.args]
    return x.code.both(parts) if e.name == "/\\" else x.code.either(parts)


def implied(x: Reader, e: s.Apply, scope: Scope, frame: Frame) -> ast.expr:
    left, right = (x.truth(a, scope, frame) for a in e.args)
    return x.code.either([x.code.unary(ast.Not(), left), right])


def negated(x: Reader, e: s.Apply, scope: Scope, frame: Frame) -> ast.expr:
    return x.code.unary(ast.Not(), x.truth(e.args[0], scope, frame))


def minus(x: Reader, e: s.Apply, scope: Scope, frame: Frame) -> ast.expr:
    return x.code.unary(ast.USub(), x.number(e.args[0], scope, frame))


ANY = -1

BUILT_IN: dict[tuple[str, int], Make] = {
    ("/\\", ANY): junction,
    ("\\/", ANY): junction,
    ("=>", 2): implied,
    ("<=>", 2): called("both_ways"),
    ("~", 1): negated,
    ("=", 2): called("equal"),
    ("#", 2): opposite(called("equal")),
    ("\\in", 2): member,
    ("\\notin", 2): opposite(member),
    ("<", 2): compared(ast.Lt),
    (">", 2): compared(ast.Gt),
    ("<=", 2): compared(ast.LtE),
    (">=", 2): compared(ast.GtE),
    ("\\subseteq", 2): called("subset"),
    ("\\cup", 2): called("cup"),
    ("\\cap", 2): called("cap"),
    ("\\", 2): called("without"),
    ("+", 2): computed(ast.Add),
    ("-", 2): computed(ast.Sub),
    ("*", 2): computed(ast.Mult),
    ("\\div", 2): computed(ast.FloorDiv),
    ("%", 2): called("remainder"),
    ("^", 2): called("power"),
    ("-.", 1): minus,
    ("..", 2): called("interval"),
    ("UNION", 1): called("union"),
    ("DOMAIN", 1): called("domain"),
    ("SUBSET", 1): called("Subsets"),
    ("\\X", ANY): called("Products"),
}
"""The compiler for each operator, by name and number of arguments; ANY means any number."""
