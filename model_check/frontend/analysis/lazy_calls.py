"""Refuse a call of a generator function whose result could be told from a list.

:mod:`..normal_form.generators` makes that list. It means the same if it is read once, if nothing
that it depends on changes while it is read, and if it has no error after its reader has stopped.
"""

from __future__ import annotations

import ast

from ....spec.lang.errors import SpecError
from ...ir import nodes as n
from ...ir import walk
from ...ir.object_fields import attributes_read, split_object_fields
from ..context import Callee, MethodContext
from ..normal_form.generators import is_lazy_function
from ..python_sorts import mutable_part_sorts

__all__ = [
    "check_lazy_call",
    "check_loop_over_lazy_call",
    "lazy_call_error",
    "returns_list_instead",
]

EXHAUSTING = ("frozenset", "list", "max", "min", "set", "sorted", "sum", "tuple")
"""The functions that read an iterable to its end."""


def lazy_call_error(m: MethodContext, node: ast.AST) -> SpecError:
    advice = "let the helper return a list, or write `list(...)` around the call"
    return m.unsupported_error(node, "this use of a generator", advice)


def returns_list_instead(m: MethodContext, callee: Callee) -> bool:
    """Return whether a function is translated in a normal form that replaces its lazy result."""
    function = callee.function
    return function in m.declared.annotations.normal_forms and is_lazy_function(function)


def check_lazy_call(m: MethodContext, callee: Callee, node: ast.Call, call: n.Call) -> None:
    """A ``for`` statement is checked later, when its body is known."""
    if not returns_list_instead(m, callee):
        return
    parents = {x: parent for parent in ast.walk(m.node) for x in ast.iter_child_nodes(parent)}
    calls = (x for x in parents if isinstance(x, ast.Call) and m.span(x) == call.span)
    for x in [x for x in calls if ast.dump(x.func) == ast.dump(node.func)] or [node]:
        match parents.get(x):
            case ast.Call(ast.Name(name), [_]) if name in EXHAUSTING:
                continue
            case ast.Starred():
                continue
            case ast.For() as loop:
                m.lazy_domains[loop.lineno] = call
                jumps = (y for y in ast.walk(loop) if isinstance(y, ast.Break | ast.Return))
                may_stop = any(jumps)
            case ast.comprehension(iter=domain) as clause if domain is x:
                may_stop = isinstance(parents[clause], ast.GeneratorExp)
            case ast.Compare(_, [ast.In() | ast.NotIn()], [domain]) if domain is x:
                may_stop = True
            case _:
                raise lazy_call_error(m, node)
        body = m.declared.functions[call.function].body
        if may_stop and any(map(_may_fail, walk.subexpressions(body))):
            raise lazy_call_error(m, node)


def _may_fail(e: n.Expr) -> bool:
    return isinstance(e, n.Call) or walk.is_partial_operation(e)


def check_loop_over_lazy_call(m: MethodContext, node: ast.For, loop: n.Loop) -> None:
    """The body may change only attributes of the node that the generator does not read."""
    if (call := m.lazy_domains.get(node.lineno)) is None:
        return
    d, statements = m.declared, [*walk.statements_in(loop.body)]
    called = (d.functions[x.function] for x in statements if isinstance(x, n.EffectCall))
    written = walk.fields_written(loop.body).union(*(x.writes for x in called))
    changes = [d.changes[id(x.span)] for x in statements if id(x.span) in d.changes]
    given = [x for x in call.args if mutable_part_sorts(x.sort)]
    is_safe = written.isdisjoint(d.functions[call.function].reads)
    is_safe &= not given or all(isinstance(x.root, n.Field) for x in changes)
    if is_safe and any(walk.fields_read(x) & written for x in given):
        split = split_object_fields(loop, d.functions.__getitem__)
        read = attributes_read(d.functions.__getitem__, call.function, 0)
        parts = [x.value for x in split.load if isinstance(x.value, n.Attr)] if split else []
        is_safe = read is not None and given == [call.args[0]] and bool(parts)
        is_safe &= all(x.of == call.args[0] and x.name not in (read or ()) for x in parts)
    if not is_safe:
        raise lazy_call_error(m, node.iter)
