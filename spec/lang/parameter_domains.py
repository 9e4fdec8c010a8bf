"""Find and run the part of an action's source code that gives a parameter its values."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterator
from dataclasses import field
from functools import lru_cache
from typing import Any

from .classes import dataclass
from .diagnostics import Diagnostic
from .guards import Interval, conjuncts, guarded_parameter
from .instrumentation import (
    BEST_ELEMENTS,
    INTERVAL,
    instrument_statements,
    instrumented_globals,
)
from .mutable_values import call_with_mutable_values
from .nodes.extensions import signature_of
from .protocol import Protocol, require
from .resolution import closure_of, resolve_expression
from .source import hints_of, method_ast, span_of
from .ties import TieChoice, tie_choices

__all__ = [
    "DomainSource",
    "action_parameters",
    "find_domain_source",
    "list_domain_sources",
    "find_super_method",
    "parameter_names",
    "tie_source",
]


@dataclass(frozen=True)
class DomainSource:
    """The source code that computes a parameter's domain: preceding statements and an expression.

    If another action gives the domain, ``parent`` is its name, ``parameter`` is the position or
    name of the parameter there, and the expression is a dict of the other arguments. That action is
    called on ``super()``, or with ``on_self`` on ``self``.
    """

    prefix: tuple[ast.stmt, ...]
    domain: ast.expr
    parent: str | None = None
    parameter: int | str = 0
    on_self: bool = False
    _compiled: dict[tuple[str, ...], Callable[..., Any]] = field(default_factory=dict)

    @property
    def statement_index(self) -> int:
        """The number of preceding statements."""
        return len(self.prefix)

    def callee(self, protocol: type[Protocol], method: Callable[..., Any]) -> Any:
        """Return the other action that gives the domain."""
        assert self.parent is not None
        if not self.on_self:
            return find_super_method(protocol, method, self.parent)
        found = getattr(protocol, self.parent, None)
        if not inspect.isfunction(found) or found is method:
            raise Diagnostic.RECURSIVE_HELPER.error(span_of(method), name=self.parent)
        return found

    def evaluate(self, method: Callable[..., Any], state: Protocol, chosen: dict[str, Any]) -> Any:
        names = tuple(chosen)
        if names not in self._compiled:
            self._compiled[names] = self._compile(method, names)
        return call_with_mutable_values(self._compiled[names], method, state, chosen)

    def _compile(self, method: Callable[..., Any], chosen: tuple[str, ...]) -> Callable[..., Any]:
        """Compile the source to a function of ``self`` and the parameters chosen so far. It has the
        same closure as the method, so ``super()`` works."""
        closed = closure_of(method)
        self_name = next(iter(inspect.signature(method).parameters))
        text: list[ast.stmt] = [*self.prefix, ast.Return(self._evaluable_domain(method, chosen))]
        body = instrument_statements(text, method)
        inner = ast.FunctionDef(
            "domain", _make_parameter_list([self_name, *chosen]), body, [], None, None
        )
        returned = ast.Return(ast.Name("domain", ast.Load()))
        outer = ast.FunctionDef(
            "made", _make_parameter_list([*closed]), [inner, returned], [], None, None
        )
        module = ast.fix_missing_locations(ast.Module([outer], []))
        namespace: dict[str, Any] = {}
        code = compile(module, method.__code__.co_filename, "exec")
        exec(code, instrumented_globals(method), namespace)  # runs the specification's own code
        function: Callable[..., Any] = namespace["made"](*closed.values())
        return function

    def _evaluable_domain(self, method: Callable[..., Any], chosen: tuple[str, ...]) -> ast.expr:
        """Return the domain expression, without the callee's arguments that use unchosen
        parameters."""
        if self.parent is None or not isinstance(self.domain, ast.Dict):
            return self.domain
        unknown = {*parameter_names(method)} - {*chosen}
        pairs = [
            (k, v)
            for k, v in zip(self.domain.keys, self.domain.values, strict=True)
            if not any(isinstance(x, ast.Name) and x.id in unknown for x in ast.walk(v))
        ]
        return ast.Dict([k for k, _ in pairs], [v for _, v in pairs])


@lru_cache(maxsize=256)
def tie_source(method: Callable[..., Any], tie: TieChoice) -> DomainSource:
    """Return the source code that computes the possible results of a call with ties."""
    has_default = ast.copy_location(ast.Constant(tie.has_default), tie.call)
    given = [tie.call.func, *tie.call.args, tie.key, has_default]
    best = ast.copy_location(ast.Call(ast.Name(BEST_ELEMENTS, ast.Load()), given, []), tie.call)
    return DomainSource(tuple(method_ast(method).body[: tie.statement]), best)


def action_parameters(protocol: type[Protocol], method: Callable[..., Any]) -> dict[str, Any]:
    """Return the types of what a step of an action chooses: its parameters, and then its ties."""
    hints = hints_of(signature_of(protocol, method))
    declared = {name: hints.get(name) for name in parameter_names(method)}
    return declared | {tie.name: tie.annotation for tie in tie_choices(protocol, method)}


def _make_parameter_list(names: list[str]) -> ast.arguments:
    return ast.arguments([], [ast.arg(name) for name in names], None, [], [], None, [])


_sources: dict[tuple[Any, str], DomainSource | None] = {}


def find_domain_source(method: Callable[..., Any], parameter: str) -> DomainSource | None:
    """Find the domain of a parameter: the first ``require(parameter in ...)`` or
    ``self.network.receive(parameter)`` at the top level of the method, or a call of another
    action."""
    key = (method, parameter)
    if key not in _sources:
        _sources[key] = next(list_domain_sources(method, parameter), None)
    return _sources[key]


def list_domain_sources(method: Callable[..., Any], parameter: str) -> Iterator[DomainSource]:
    """Yield each statement that could give a parameter its domain, in order."""
    body = [x for s in method_ast(method).body for x in _split_guard(method, s)]
    self_name = method.__code__.co_varnames[0]
    for i, statement in enumerate(body):
        if not isinstance(statement, ast.Expr) or not isinstance(call := statement.value, ast.Call):
            continue
        before = tuple(body[:i])
        match call.func, call.args:
            case func, [guard] if (
                (found := guarded_parameter(guard))
                and found[0] == parameter
                and resolve_expression(method, func) is require
            ):
                if isinstance(domain := found[1], Interval):
                    bounds = [x if isinstance(x, ast.expr) else ast.Constant(x) for x in domain]
                    interval = ast.Call(ast.Name(INTERVAL, ast.Load()), bounds, [])
                    domain = ast.copy_location(interval, guard)
                yield DomainSource(before, domain)
            case ast.Attribute(value=of, attr=callee), _ if (
                on_self := isinstance(of, ast.Name) and of.id == self_name
            ) or (isinstance(of, ast.Call) and resolve_expression(method, of.func) is super):
                given: dict[int | str, ast.expr] = dict(enumerate(call.args))
                given.update((k.arg, k.value) for k in call.keywords if k.arg is not None)
                for place, argument in given.items():
                    if isinstance(argument, ast.Name) and argument.id == parameter:
                        places: list[ast.expr | None] = [ast.Constant(k) for k in given]
                        values = ast.Dict(places, [*given.values()])
                        yield DomainSource(before, values, callee, place, on_self)
            case ast.Attribute(value=network, attr="receive"), [ast.Name(name)] if (
                name == parameter
            ):
                yield DomainSource(before, network)
            case _:
                pass


def _split_guard(method: Callable[..., Any], statement: ast.stmt) -> list[ast.stmt]:
    """Rewrite ``require(a and b)`` to two guards. Other statements stay as they are."""
    match statement:
        case ast.Expr(ast.Call(func, [ast.BoolOp() as guard], [])) if (
            resolve_expression(method, func) is require
        ):
            calls = (ast.copy_location(ast.Call(func, [x], []), x) for x in conjuncts(guard))
            return [ast.copy_location(ast.Expr(call), call) for call in calls]
        case _:
            return [statement]


def find_super_method(protocol: type[Protocol], method: Callable[..., Any], name: str) -> Any:
    """Return the function that ``super().name`` refers to inside ``method``."""
    mro, owner = protocol.__mro__, _defining_class(method)
    if owner is None or owner not in mro:
        problem = f"{method.__name__}() is not written in the body of {protocol.__name__} or a base"
        raise Diagnostic.SUPER_CALL.error(span_of(method), method=name, problem=problem)
    above = next((cls for cls in mro[mro.index(owner) + 1 :] if name in vars(cls)), Protocol)
    if above is not Protocol and inspect.isfunction(found := vars(above)[name]):
        return found
    problem = f"no base class of {owner.__name__} has a method {name}"
    raise Diagnostic.SUPER_CALL.error(span_of(method), method=name, problem=problem)


def _defining_class(method: Callable[..., Any]) -> type[Any] | None:
    """Return the class after which ``super()`` searches: the one in whose body the method is
    written, even if another class has borrowed it."""
    return closure_of(method).get("__class__")


@lru_cache(maxsize=1024)
def parameter_names(method: Callable[..., Any]) -> tuple[str, ...]:
    """Return the names of a method's parameters after ``self``."""
    return tuple(inspect.signature(method).parameters)[1:]
