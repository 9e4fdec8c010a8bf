"""Evaluate at compile time the expressions that do not depend on the state.

The interpreter evaluates them, so the values are in its representation (:mod:`...backends.codec`).
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import cache

from ...backends.codec import Codec, Value
from ...backends.prelude import in_canonical_order
from ...backends.python.stateless_compiler import StateFreeExpressionCompiler
from ...ir import nodes as n
from ...ir import walk

__all__ = ["EVALUATION_ERRORS", "StaticEvaluationError", "StaticEvaluator", "can_fail"]

EVALUATION_ERRORS = (LookupError, ValueError, ZeroDivisionError)

Env = Mapping[str, Value]


class StaticEvaluationError(Exception):
    """The expression has no value, for example because None is used as one."""


def can_fail(e: n.Expr) -> bool:
    """Test whether an expression can raise an error where it stands. A cast cannot, because it
    follows its test."""
    return any(
        walk.is_partial_operation(x) and not isinstance(x, n.Cast) for x in walk.subexpressions(e)
    )


class StaticEvaluator:
    """Evaluates expressions without a state."""

    def __init__(self, spec: n.Spec, codec: Codec) -> None:
        self._python = StateFreeExpressionCompiler(spec, codec)
        self._free: dict[int, tuple[n.Expr, frozenset[str] | None]] = {}
        self._functions: dict[int, Callable[..., Value]] = {}
        self._variables: dict[int, tuple[n.Expr, set[str]]] = {}
        self._derived: dict[tuple[int, ...], tuple[object, n.Expr]] = {}

    def free_variables_if_static(self, e: n.Expr) -> frozenset[str] | None:
        """Return the variables on which an expression depends, or None if it depends on the
        state."""
        known = self._free.get(id(e))
        if known is None:
            known = self._free[id(e)] = (e, self._compute_free_variables(e))
        return known[1]

    def mentioned_variables(self, e: n.Expr) -> set[str]:
        """Return all variables that an expression mentions."""
        if id(e) not in self._variables:
            self._variables[id(e)] = e, walk.variable_names(e)
        return self._variables[id(e)][1]

    def intern_derived_expression(
        self, of: tuple[object, ...], make: Callable[[], n.Expr]
    ) -> n.Expr:
        """Build an expression from others once, and return the same object each time, so that
        caches keyed by identity recognise it."""
        key = tuple(map(id, of))
        if key not in self._derived:
            self._derived[key] = of, make()
        return self._derived[key][1]

    def interned_negation(self, e: n.Expr) -> n.Expr:
        return self.intern_derived_expression((e,), lambda: n.Not(e, span=e.span))

    def _compute_free_variables(self, e: n.Expr) -> frozenset[str] | None:
        match e:
            case n.Field() | n.NextField():
                return None
            case n.Var():
                return frozenset({e.name})
            case n.Not():
                return self.free_variables_if_static(e.of)  # the same object, so in the same order
            case n.Fold():
                return self._free_variables_of_fold(e)
            case n.MapComprehension():
                inner = self.free_variables_if_static(e.value)
                return None if inner is None else inner - set(e.names)
            case n.LetIn():
                value, body = (
                    self.free_variables_if_static(e.value),
                    self.free_variables_if_static(e.body),
                )
                return None if value is None or body is None else value | (body - {e.name})
            case _:
                found: frozenset[str] = frozenset()
                for part in walk.children(e):
                    inner = self.free_variables_if_static(part)
                    if inner is None:
                        return None
                    found |= inner
                return found

    def _free_variables_of_fold(self, e: n.Fold) -> frozenset[str] | None:
        found: frozenset[str] = frozenset()
        bound: set[str] = set()
        for g in e.generators:
            domain = self.free_variables_if_static(g.domain)
            if domain is None:
                return None
            found |= domain - bound
            bound.add(g.name)
            if g.where is not None:
                where = self.free_variables_if_static(g.where)
                if where is None:
                    return None
                found |= where - bound
        body = self.free_variables_if_static(e.body)
        default = frozenset() if e.default is None else self.free_variables_if_static(e.default)
        if body is None or default is None:
            return None
        return found | (body - bound) | default

    # -------------------------------------------------------------------------- evaluation
    def evaluate_cached(self, e: n.Expr, env: Env) -> Value:
        """Evaluate an expression, with memoisation. **Errors** StaticEvaluationError."""
        function = self.as_memoised_function(e)
        given = [env[x] for x in self.free_variables_if_static(e) or ()]
        try:
            return function(*given)
        except EVALUATION_ERRORS:
            raise StaticEvaluationError from None

    def as_memoised_function(self, e: n.Expr) -> Callable[..., Value]:
        """Return an expression as a memoised function of its :meth:`free_variables_if_static`, in
        that set's iteration order. The function raises one of ``EVALUATION_ERRORS`` where there is
        no value."""
        found = self._functions.get(id(e))  # the id stays unique: _free keeps the expression alive
        if found is None:
            free = self.free_variables_if_static(e)
            assert free is not None
            found = self._functions[id(e)] = self._compile_function(e, list(free))
        return found

    def _compile_function(self, e: n.Expr, names: list[str]) -> Callable[..., Value]:
        if isinstance(e, n.Literal):
            return lambda: e.value
        if isinstance(e, n.Var):
            return lambda x: x
        if isinstance(e, n.Not):
            inner = self.as_memoised_function(e.of)
            return cache(lambda *given: not inner(*given))
        return cache(self._python.compile_expression(e, names))


def sorted_elements(found: frozenset[Value]) -> list[Value]:
    """Return the elements of a set in a fixed order."""
    return list(in_canonical_order(found))
