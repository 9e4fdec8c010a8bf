"""Compile TLA+ binders and constructors to Python: quantifiers, sets, functions and records."""

from __future__ import annotations

import ast
from collections.abc import Callable, Sequence
from typing import Any

from .. import syntax as s
from ..errors import TlaError
from ..names import Local, Scope
from .frames import Frame
from .levels import mentions
from .reader import Reader
from .sets import MANY, LazySet
from .values import function

__all__ = ["BINDERS", "compile_bounds", "compile_domain_and_rule"]


def compile_bounds(
    x: Reader, bounds: Sequence[s.Bound], scope: Scope, frame: Frame, e: s.Expr
) -> tuple[list[tuple[ast.expr, ast.expr]], Scope]:
    """Compile quantifier bounds. Return the loop target and the set for each name or pattern, and
    the scope in which the names are bound."""
    found, names = [], {}
    for bound in bounds:
        if bound.domain is None:
            raise TlaError(
                f"{', '.join(bound.names)} may be anything at all",
                f"say from which set, as in `{bound.names[0]} \\in S`",
                e.at,
                "TLA202",
            )
        over = compile_iterable(x, bound.domain, scope, frame)
        codes = {name: x.code.fresh(name) for name in bound.names}
        names.update({name: Local(code) for name, code in codes.items()})
        if bound.tuple:
            found.append((tuple_target(x, list(codes.values())), over))
        else:
            found += [(x.code.store(code), over) for code in codes.values()]
    return found, scope.inside(names)


def tuple_target(x: Reader, codes: Sequence[str]) -> ast.expr:
    return ast.Tuple([x.code.store(c) for c in codes], ast.Store(), **x.code.where)


def compile_iterable(x: Reader, e: s.Expr, scope: Scope, frame: Frame) -> ast.expr:
    """Compile a set for iteration. A small constant set is sorted, so that every run iterates in
    the same order. An integer range is not built as a set."""
    known = x.known(e, scope)
    if known is not None and isinstance(known[0], frozenset) and len(known[0]) <= MANY:
        return x.code.call("listing", x.code.name(x.ordered(known[0])))
    if known is None and isinstance(e, s.Apply) and e.name == "..":
        low, high = (x.number(a, scope, frame) for a in e.args)
        after = x.code.binary(high, ast.Add(), x.code.constant(1))
        return x.code.call("each", x.code.call("range", low, after))
    return x.code.call("each", x.expression(e, scope, frame))


def compile_generators(
    x: Reader, bounds: Sequence[s.Bound], scope: Scope, frame: Frame, e: s.Expr
) -> tuple[list[ast.comprehension], Scope]:
    found, inside = compile_bounds(x, bounds, scope, frame, e)
    return [ast.comprehension(target, over, [], 0) for target, over in found], inside


def compile_quantifier(x: Reader, e: s.Quantified, scope: Scope, frame: Frame) -> ast.expr:
    if e.kind in ("\\AA", "\\EE"):
        raise x.temporal(e)
    over, inside = compile_generators(x, e.bounds, scope, frame, e)
    body = x.truth(e.body, inside, frame)
    return x.code.call("all" if e.kind == "\\A" else "any", x.code.generator(body, over))


def compile_choose(x: Reader, e: s.Choose, scope: Scope, frame: Frame, field: str = "") -> ast.expr:
    """Compile a CHOOSE. If ``field`` is given, only that field of the result is used."""
    if e.bound.domain is None:
        where = x.code.constant(f"{e.at.line}:{e.at.column + 1}")
        name = x.code.fresh("other")
        inside = scope.inside({n: Local(name) for n in e.bound.names})
        value = x.code.call("anything_else", where)
        body = x.code.call("unless_false", x.truth(e.body, inside, frame), x.code.name(name))
        return x.code.call(x.code.function([name], body), value)
    over = x.expression(e.bound.domain, scope, frame)
    test = compile_predicate(x, e.bound, s.Apply("/\\", (e.body,), at=e.body.at), scope, frame)
    if x.choices is None:
        return x.code.call("choose", over, test)
    line = x.code.constant(x.code.where["lineno"])
    return x.code.call("chosen", line, over, test, x.code.constant(field))


def compile_predicate(
    x: Reader, bound: s.Bound, body: s.Expr, scope: Scope, frame: Frame
) -> ast.expr:
    """Compile to ``lambda x: body``, where ``x`` may be a tuple pattern."""
    codes = {name: x.code.fresh(name) for name in bound.names}
    inside = scope.inside({name: Local(code) for name, code in codes.items()})
    test = x.code.function(list(codes.values()), x.expression(body, inside, frame))
    return x.code.call("spread", test) if bound.tuple else test


def compile_set_filter(x: Reader, e: s.Filter, scope: Scope, frame: Frame) -> ast.expr:
    assert e.bound.domain is not None
    known = x.known(e.bound.domain, scope)
    if known is not None and isinstance(known[0], LazySet) and not known[0].finite:
        over = x.expression(e.bound.domain, scope, frame)
        return x.code.call("Filtered", over, compile_predicate(x, e.bound, e.body, scope, frame))
    (target,), inside = compile_generators(x, (e.bound,), scope, frame, e)
    target.ifs = [x.truth(e.body, inside, frame)]
    return x.code.call("set_of", x.code.comprehension(load_target(x, target.target), [target]))


def compile_set_map(x: Reader, e: s.Image, scope: Scope, frame: Frame) -> ast.expr:
    over, inside = compile_generators(x, e.bounds, scope, frame, e)
    body = x.expression(e.body, inside, frame)
    return x.code.call("set_of", x.code.comprehension(body, over))


def compile_function_literal(
    x: Reader, e: s.FunctionLiteral, scope: Scope, frame: Frame
) -> ast.expr:
    r"""Compile ``[x \in S |-> e]``. It is a tuple if S is 1..n, which is usually known
    statically."""
    code = x.code
    known = constant_domain(x, e, scope)
    domains = [found[0] for b in e.bounds if b.domain and (found := x.known(b.domain, scope))]
    if any(isinstance(domain, LazySet) and not domain.finite for domain in domains):
        return code.call("LazyFunction", *compile_domain_and_rule(x, e, scope, frame))
    over, inside = compile_generators(x, e.bounds, scope, frame, e)
    body = x.expression(e.body, inside, frame)
    keys = [load_target(x, g.target) for g in over]
    key = keys[0] if len(keys) == 1 else code.tuple(keys)
    if known is not None and len(over) == 1 and len(known):
        shape = function(dict.fromkeys(known, 0))
        if isinstance(shape, tuple):
            over[0].iter = code.call("range", code.constant(1), code.constant(len(shape) + 1))
            return code.call("tuple", code.comprehension(body, over))
        return code.call("Function", code.entries(key, body, over))
    return code.call("function", code.entries(key, body, over))


def constant_domain(x: Reader, e: s.FunctionLiteral, scope: Scope) -> Any:
    """Return a function's domain if it is a single constant set, else None."""
    if len(e.bounds) != 1 or len(e.bounds[0].names) != 1 or e.bounds[0].domain is None:
        return None
    known = x.known(e.bounds[0].domain, scope)
    return None if known is None else known[0]


def load_target(x: Reader, target: Any) -> ast.expr:
    if isinstance(target, ast.Tuple):
        return x.code.tuple([load_target(x, i) for i in target.elts])
    return x.code.name(target.id)


def compile_domain_and_rule(
    x: Reader, e: s.FunctionLiteral, scope: Scope, frame: Frame
) -> tuple[ast.expr, ast.expr]:
    """Compile a function's domain, and the Python function that computes one entry."""
    code = x.code
    if len(e.bounds) == 1 and len(e.bounds[0].names) == 1:
        domain = e.bounds[0].domain
        assert domain is not None
        return x.expression(domain, scope, frame), compile_predicate(
            x, e.bounds[0], e.body, scope, frame
        )
    _, inside = compile_bounds(x, e.bounds, scope, frame, e)
    names = [n for b in e.bounds for n in b.names]
    codes = {n: inside.names[n].code for n in names}  # type: ignore[union-attr]  # bind makes Locals
    body, parameters = x.expression(e.body, inside, frame), []
    for bound in e.bounds:
        own = [codes[name] for name in bound.names]
        if bound.tuple and len(e.bounds) > 1:
            whole = code.fresh("parts")
            body, own = (
                code.call(code.call("spread", code.function(own, body)), code.name(whole)),
                [whole],
            )
        parameters += own
    rule = code.function(parameters, body)
    sets = [b.domain for b in e.bounds if b.domain for _ in (b.names[:1] if b.tuple else b.names)]
    parts = [x.expression(of, scope, frame) for of in sets]
    return parts[0] if len(parts) == 1 else code.call("Products", *parts), code.call("spread", rule)


def compile_function_set(x: Reader, e: s.FunctionSet, scope: Scope, frame: Frame) -> ast.expr:
    parts = (x.expression(p, scope, frame) for p in (e.domain, e.range))
    return x.code.call("Functions", *parts)


def compile_record(
    x: Reader, e: s.RecordLiteral | s.RecordSet, scope: Scope, frame: Frame
) -> ast.expr:
    keys: list[ast.expr | None] = [x.code.constant(name) for name, _ in e.fields]
    values = [x.expression(value, scope, frame) for _, value in e.fields]
    kind = "Function" if isinstance(e, s.RecordLiteral) else "Records"
    return x.code.call(kind, ast.Dict(keys, values, **x.code.where))


def compile_set_literal(x: Reader, e: s.SetLiteral, scope: Scope, frame: Frame) -> ast.expr:
    items = [x.expression(i, scope, frame) for i in e.items]
    return x.code.call("set_of", x.code.tuple(items))


def compile_tuple_literal(x: Reader, e: s.TupleLiteral, scope: Scope, frame: Frame) -> ast.expr:
    return x.code.tuple([x.expression(i, scope, frame) for i in e.items])


def compile_function_application(x: Reader, e: s.Index, scope: Scope, frame: Frame) -> ast.expr:
    of = x.expression(e.function, scope, frame)
    keys = [x.expression(a, scope, frame) for a in e.args]
    return x.code.call("apply", of, keys[0] if len(keys) == 1 else x.code.tuple(keys))


def compile_field_access(x: Reader, e: s.Dot, scope: Scope, frame: Frame) -> ast.expr:
    if isinstance(e.record, s.Choose) and x.choices is not None:
        chosen = compile_choose(x, e.record, scope, frame, e.field)
        return x.code.call("apply", chosen, x.code.constant(e.field))
    return x.code.call("apply", x.expression(e.record, scope, frame), x.code.constant(e.field))


def compile_except(x: Reader, e: s.Except, scope: Scope, frame: Frame) -> ast.expr:
    """Compile ``[f EXCEPT ![a].b = e]``, applying the updates in order."""
    found = x.expression(e.function, scope, frame)
    for update in e.updates:
        path = [x.expression(p, scope, frame) for p in update.path]
        if len(path) == 1 and not mentions(update.value, s.AT):
            found = x.code.call("put", found, path[0], x.expression(update.value, scope, frame))
            continue
        old = x.code.fresh("old")
        inside = scope.inside({s.AT: Local(old)})
        new = x.code.function([old], x.expression(update.value, inside, frame))
        found = x.code.call("alter", found, x.code.tuple(path), new)
    return found


def compile_if(x: Reader, e: s.If, scope: Scope, frame: Frame) -> ast.expr:
    test = x.truth(e.test, scope, frame)
    return x.code.conditional(test, *(x.expression(p, scope, frame) for p in (e.then, e.orelse)))


def compile_case(x: Reader, e: s.Case, scope: Scope, frame: Frame) -> ast.expr:
    found = x.code.call("no_case") if e.other is None else x.expression(e.other, scope, frame)
    for test, value in reversed(e.arms):
        found = x.code.conditional(
            x.truth(test, scope, frame), x.expression(value, scope, frame), found
        )
    return found


def compile_lambda(x: Reader, e: s.Lambda, scope: Scope, frame: Frame) -> ast.expr:
    return x.function(e, scope, len(e.names), frame)


BINDERS: dict[type[Any], Callable[[Reader, Any, Scope, Frame], ast.expr]] = {
    s.Quantified: compile_quantifier,
    s.Choose: compile_choose,
    s.Filter: compile_set_filter,
    s.Image: compile_set_map,
    s.FunctionLiteral: compile_function_literal,
    s.FunctionSet: compile_function_set,
    s.RecordLiteral: compile_record,
    s.RecordSet: compile_record,
    s.SetLiteral: compile_set_literal,
    s.TupleLiteral: compile_tuple_literal,
    s.Index: compile_function_application,
    s.Dot: compile_field_access,
    s.Except: compile_except,
    s.If: compile_if,
    s.Case: compile_case,
    s.Lambda: compile_lambda,
}
"""The function that compiles each kind of node."""
