"""Translate actions, helper methods and calls of helpers. Each helper becomes an IR function."""

from __future__ import annotations

import ast
import inspect
from collections import Counter
from collections.abc import Callable
from typing import Any

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import Span, SpecError
from ...spec.lang.execute import inherited
from ...spec.lang.source import sound_hints, span_of, statements_in
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.sorts import subsort
from ..ir.wellformed import always_returns
from .coercion import some
from .method import Declared, Method, getattr_static
from .reading import block, describe, expr, head, operand
from .scope import Local, Names, Scope
from .truth_uses import is_only_tested

__all__ = [
    "action", "call", "check_function", "is_natural", "overridden", "parameters", "perform",
]  # fmt: skip

Function = Callable[..., Any]
NATURAL = (ir.ElementSort, ir.SubsetSort, ir.EnumSort, ir.BoolSort)


# ------------------------------------------------------------------------------------- calls
def call(m: Method, target: Function, node: ast.Call, scope: Scope, after: bool) -> n.Expr:
    """Translate a call of a helper that returns a value."""
    function = _function(m.declared, target, after, m.span(node))
    if function.result is None:
        raise m.fail(Diagnostic.NO_VALUE, node, name=target.__name__)
    m.reads.update(dict.fromkeys(function.reads))
    args = _arguments(m, target, function, node, scope)
    made = n.Call(function.name, args, function.result, span=m.span(node))
    return m.as_truth(made, filter(m.is_truth_only, args)) if made.sort == ir.BOOL else made


def perform(m: Method, target: Function, node: ast.Call, scope: Scope) -> list[n.Stmt]:
    """Translate a call of a helper, or of an overridden action, for its side effects."""
    hints, _ = sound_hints(target)
    if hints.get("return") is type(None) or target.__name__ == "init":
        m.only_looks(node)
    function = _function(m.declared, target, False, m.span(node))
    if function.result is not None:
        raise m.fail(Diagnostic.EXPRESSION_STATEMENT, node)
    m.reads.update(dict.fromkeys(function.reads))
    m.writes.update(dict.fromkeys(function.writes))
    drawn = m.declared.drawn.get(function.name, set())
    names = [p for p, _ in function.parameters]
    given = [*zip(names, node.args, strict=False), *((k.arg, k.value) for k in node.keywords)]
    for name, argument in given:
        if isinstance(argument, ast.Name) and name in drawn and not scope.nested:
            local = scope.locals.get(argument.id)
            if local is not None and local.undecided:
                # The callee chooses it, so no other argument may depend on it or convert it.
                others = (x for _, other in given if other is not argument for x in ast.walk(other))
                if not any(isinstance(x, ast.Name) and x.id == argument.id for x in others):
                    if subsort(local.expr.sort, dict(function.parameters)[name]):
                        scope.rebind(argument.id, Local(local.expr))
    args = _arguments(m, target, function, node, scope)
    m.forget(function.writes, scope)  # the call invalidates the narrowing of these fields
    return [n.Perform(function.name, args, span=m.span(node))]


def _arguments(
    m: Method, target: Function, function: n.Function, node: ast.Call, scope: Scope
) -> tuple[n.Expr, ...]:
    name, names = target.__name__, [p for p, _ in function.parameters]
    given: dict[str, ast.expr] = dict(zip(names, node.args, strict=False))
    for keyword in node.keywords:
        if keyword.arg is None or keyword.arg not in names or keyword.arg in given:
            raise m.fail(Diagnostic.KEYWORD_ARGUMENTS, keyword.value, name=name)
        given[keyword.arg] = keyword.value
    if len(given) != len(names) or len(node.args) > len(names):
        raise m.wrong_count(node, name, len(names))
    made = []
    for p, sort in function.parameters:
        tested = sort == ir.BOOL and is_only_tested(
            target, p, returns_bool=function.result == ir.BOOL
        )
        made.append((operand if tested else expr)(m, given[p], scope, sort))
    return tuple(made)


def overridden(m: Method, name: str, at: Span) -> Function:
    """Return the function that ``super().name`` refers to."""
    try:
        found: Function = inherited(m.declared.protocol, m.method, name)
    except SpecError as error:
        error.span = at
        raise
    return found


# --------------------------------------------------------------------------------- functions
def _key(d: Declared, method: Function, after: bool = False) -> str:
    """Return a helper's unique IR name. Different functions can share a qualified name."""
    if method not in d.names:
        resolved = getattr_static(d.protocol, method.__name__)
        name = method.__name__ if resolved is method else method.__qualname__
        d.names[method] = Names(set(d.names.values())).fresh(name)
    return f"{d.names[method]}'" if after else d.names[method]


def _function(d: Declared, method: Function, after: bool, at: Span) -> n.Function:
    """Return the IR function of a helper, translating it on first use. There is one copy for each
    state (before or after the step) and for each depth of the recursions that it is part of."""
    key, depth = _key(d, method, after), getattr(method, "__depth__", None)
    if method in d.refused:
        raise d.refused[method]
    around = Counter(_key(d, x) for x in d.recursing if x in _reached(d, method))
    key += "".join(f".{name}.{count}" for name, count in sorted(around.items()))
    if key in d.open:
        raise Diagnostic.RECURSIVE_HELPER.error(at, name=method.__name__)
    if key not in d.functions:
        before = d.recursing
        d.open.append(key)
        d.recursing = [*before, method] if depth else before
        try:
            ended = before.count(method) == depth
            d.functions[key] = (
                _too_deep(d, key, method, at) if ended else _read(d, key, method, after)
            )
        finally:
            d.open.pop()
            d.recursing = before
    return d.functions[key]


def _reached(d: Declared, method: Function) -> set[Function]:
    """Return all methods that a method may call, directly or transitively."""
    reached: set[Function] = set()
    names: set[str] = set()
    codes = [method.__code__]
    for code in codes:  # the list grows during iteration
        codes += [x for x in code.co_consts if inspect.iscode(x)]
        found = [vars(cls).get(x) for x in set(code.co_names) - names for cls in d.protocol.__mro__]
        functions = list(filter(inspect.isfunction, found))
        codes += [x.__code__ for x in functions]
        reached.update(functions)
        names.update(code.co_names)
    return reached


def _too_deep(d: Declared, key: str, method: Function, at: Span) -> n.Function:
    """Build the stub for a call beyond the declared recursion depth. It raises a run-time error,
    which the Python engine then explains."""
    m = Method(d, method)
    result = _result(m)
    if result is None:
        raise Diagnostic.RECURSIVE_HELPER.error(at, name=method.__name__)
    given = tuple((p.name, p.sort) for p in parameters(m, Scope({}, Names()), draws=False))
    nothing = n.At(
        n.Seq((), ir.SeqSort(result), span=at), n.Literal(0, ir.INT, span=at), result, span=at
    )
    return n.Function(key, given, (n.Return(nothing, span=at),), result, (), (), span=at)


def _read(d: Declared, key: str, method: Function, after: bool) -> n.Function:
    m = Method(d, method, after=after)
    kind = getattr(method, "__kind__", None)
    is_action = kind == "action" or m.name == "init"
    m.pure = None if is_action else kind
    scope = Scope({}, Names())
    with m.mistakes.noted():
        m.result = _result(m)
    given = parameters(m, scope, draws=is_action)
    _refuse_if_unclear(m)
    statements = block(m, m.node.body, scope)
    if m.result is not None and not m.gaps and not always_returns(statements):
        m.mistakes.add(Diagnostic.MISSING_RETURN.error(span_of(method), name=m.name))
    if is_action:
        _all_chosen(m, given, scope)
        d.drawn[key] = {p.name for p in given if p.drawn}
    if m.returns_truth_only:
        d.truth_only.add(key)
    m.mistakes.into(d.mistakes)
    return n.Function(
        key,
        tuple((p.name, p.sort) for p in given),
        statements,
        m.result,
        tuple(m.reads),
        tuple(m.writes),
        doc=inspect.getdoc(method) or "",
        span=span_of(method),
    )


def _result(m: Method) -> ir.Sort | None:
    """Return the result sort of a helper, or None if it returns nothing. **Errors** BP117."""
    returns = m.hints().get("return")
    if m.node.returns is None:
        raise Diagnostic.HELPER_WITHOUT_RETURN_TYPE.error(span_of(m.method), name=m.name)
    if returns is None or returns is type(None):
        return None
    return m.declared.annotations.value(returns, m.failing_at(m.node.returns))


def _refuse_if_unclear(m: Method) -> None:
    """Raise the errors in a helper's signature, since its callers cannot be checked without it."""
    try:
        m.mistakes.report()
    except SpecError as error:
        m.declared.refused[m.method] = error
        raise


def action(d: Declared, name: str, method: Function) -> n.Action:
    """Translate a method to an IR action, in which drawn parameters become choices."""
    m, scope = Method(d, method), Scope({}, Names())
    d.open.append(_key(d, method))
    given = parameters(m, scope, draws=True)
    statements = block(m, m.node.body, scope)
    d.open.pop()
    _all_chosen(m, given, scope)
    m.mistakes.into(d.mistakes)
    doc = inspect.getdoc(method) or ""
    return n.Action(name, tuple(given), statements, doc=doc, span=span_of(method))


def parameters(m: Method, scope: Scope, *, draws: bool) -> list[n.Parameter]:
    """Translate a method's parameters and bind them in ``scope``. With ``draws``, a parameter whose
    sort is not enumerable must be drawn from a domain by ``require(x in ...)``."""
    args = m.node.args
    check_function(m)
    for bad in (args.vararg, args.kwarg, *args.kwonlyargs, *args.posonlyargs):
        if bad is not None:
            m.mistakes.add(m.fail(Diagnostic.PARAMETER_STAR, bad))
            m.unclear.add(bad.arg)
    if args.defaults:
        m.mistakes.add(m.fail(Diagnostic.PARAMETER_DEFAULT, args.defaults[0]))
    hints, made = m.hints(), []
    for argument in args.args[1:]:
        name, span = argument.arg, m.span(argument)
        _check_name(m, argument)
        if argument.annotation is None:
            m.mistakes.add(m.fail(Diagnostic.PARAMETER_WITHOUT_TYPE, argument, name=name))
        sort = None
        if name in hints and argument.annotation is not None:
            with m.mistakes.noted():
                fail = m.failing_at(argument.annotation)
                sort = m.declared.annotations.value(hints[name], fail)
        if sort is None:
            m.unclear.add(name)
            continue
        drawn = draws and not is_natural(sort)
        scope.names.used.add(name)
        scope.locals[name] = Local(n.Var(name, sort, span=span), undecided=drawn)
        made.append(n.Parameter(name, sort, drawn, span=span))
    return made


def _check_name(m: Method, parameter: ast.arg) -> None:
    if parameter.arg.startswith("__") and not parameter.arg.endswith("__"):
        advice = "remove the leading underscores: inside a class, Python mangles the name"
        m.mistakes.add(m.outside(parameter, f"the private name {parameter.arg}", advice))


def check_function(m: Method) -> None:
    """Record what changes the meaning of a whole function even where it is never executed.

    The class body is checked earlier; this also sees a function that is assigned to the class.
    """
    code, args = m.method.__code__, m.node.args
    if code.co_flags & (inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR):
        m.mistakes.add(Diagnostic.ASYNC_OR_GENERATOR.error(span_of(m.method), name=m.name))
    if not (args.posonlyargs or args.args or args.vararg):
        m.mistakes.add(Diagnostic.NO_SELF.error(span_of(m.method), name=m.name))
    for node in statements_in(m.node):
        if isinstance(node, ast.Global | ast.Nonlocal):
            word = describe(node)
            m.mistakes.add(m.fail(Diagnostic.STATEMENT, head(node, word), statement=word))


def _all_chosen(m: Method, given: list[n.Parameter], scope: Scope) -> None:
    """Record BP109 for each drawn parameter that was never given a domain."""
    for parameter in given:
        if parameter.drawn and scope.locals[parameter.name].undecided:
            m.mistakes.add(m.no_domain(parameter.name, parameter.sort, parameter.span))


def is_natural(sort: ir.Sort) -> bool:
    """Return whether a parameter of this sort ranges over all its values without a domain."""
    return isinstance(some(sort), NATURAL)
