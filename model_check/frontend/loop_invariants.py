"""Translate a ``@loop_invariant``, and its arguments at its loop (:mod:`..ir.loop_invariants`)."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable
from typing import Any

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ...spec.lang.source import span_of
from ...spec.lang.syntax_trees import locate, names_in
from ..ir import nodes as n
from ..ir import sorts as ir
from ..ir.loop_invariants import ARGUMENTS, PROGRESS
from ..ir.wellformed import always_returns
from .context import MethodContext, ProtocolContext
from .dispatch import translate_block, translate_expression
from .scope import LocalBinding, NameAllocator, Scope, without_versions

__all__ = ["list_argument_names", "misuse_of", "translate_arguments", "translate_loop_invariant"]

BEFORE, ME = "before", "me"


def list_argument_names(invariant: Callable[..., Any]) -> list[str]:
    """Return the parameters whose values the node's method supplies."""
    names = [*inspect.signature(invariant).parameters][1:]
    return [x for x in names if x not in (BEFORE, *PROGRESS)]


def misuse_of(invariant: Callable[..., Any], problem: str, fix: str) -> SpecError:
    return Diagnostic.LEMMA.error(
        span_of(invariant), problem=f"{invariant.__name__} {problem}", fix=fix
    )


def translate_arguments(m: MethodContext, loop: ast.For | ast.While, scope: Scope) -> list[n.Stmt]:
    """Return a statement for each invariant of a loop. Only a proof has any."""
    result: list[n.Stmt] = []
    for invariant, place in m.declared.annotations.loop_invariants.items():
        if place == (m.method, loop.lineno) and m.is_node_method:
            names = [] if m.declared.annotations.is_partial else list_argument_names(invariant)
            nodes = (_find_argument(m, invariant, x, loop, scope) for x in names)
            inner = scope.fork()
            inner.narrowed.clear()  # a round may change what is known before the loop
            values = tuple(translate_expression(m, locate(x, loop), inner) for x in nodes)
            whole = n.Tuple(values, ir.TupleSort(tuple(x.sort for x in values)), span=m.span(loop))
            result.append(n.Let(scope.names.fresh(ARGUMENTS), whole, span=span_of(invariant)))
    return result


def _find_argument(
    m: MethodContext, invariant: Callable[..., Any], name: str, loop: ast.stmt, scope: Scope
) -> ast.expr:
    owner = m.node.args.args[0].arg
    if name == ME:
        return ast.Attribute(ast.Name(owner, ast.Load()), ME, ast.Load())
    known = [x for x in scope.locals if x not in scope.maybe_unassigned and x != owner]
    versions = [x for x in known if without_versions(x) == name]
    if not versions:
        names = ", ".join(dict.fromkeys((BEFORE, ME, *PROGRESS, *map(without_versions, known))))
        problem = f"has the parameter {name}, which has no value when its loop begins"
        raise misuse_of(invariant, problem, f"let it take some of: {names}")
    return ast.Name(([x for x in versions if x in names_in(loop)] or versions)[-1], ast.Load())


def translate_loop_invariant(d: ProtocolContext, method: Callable[..., Any]) -> n.Function:
    """Return an invariant as a helper whose ``before`` reads next fields. **Errors** SpecError."""
    m = MethodContext(d, method, pure="step_invariant", result=ir.BOOL)
    scope, parameters = Scope({}, NameAllocator()), list[tuple[str, ir.Sort]]()
    for x in m.node.args.args[1:]:
        if x.arg == BEFORE:
            m.after_name = BEFORE
            continue
        if x.annotation is None:
            raise m.make_error(Diagnostic.PARAMETER_WITHOUT_TYPE, x, name=x.arg)
        sort = m.evaluate_annotation(x.annotation)
        scope.names.used.add(x.arg)
        scope.locals[x.arg] = LocalBinding(n.Var(x.arg, sort, span=m.span(x)))
        parameters.append((x.arg, sort))
    body = translate_block(m, m.node.body, scope)
    if not m.skipped_statements and not always_returns(body):
        m.errors.add(Diagnostic.MISSING_RETURN.error(span_of(method), name=m.name))
    m.errors.raise_if_any()
    return n.Function(m.name, (*parameters,), body, ir.BOOL, (*m.reads,), (), span=span_of(method))
