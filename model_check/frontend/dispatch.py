"""Dispatch each Python syntax node to the function that translates it to the IR.

To support a construct, add one function to a file of :mod:`.constructs`::

    @expression(ast.IfExp)
    def conditional(
        m: Method, node: ast.IfExp, scope: Scope, expect: ir.Sort | None
    ) -> n.Expr: ...

``@statement`` does the same for statements, and ``@builtin`` for built-in functions by name. Each
function takes the method's context, the node, and the scope at that point.
"""

from __future__ import annotations

import ast
import builtins
import re
from collections.abc import Callable
from typing import Any, TypeVar

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ..ir import nodes as n
from ..ir import sorts as ir
from .coercion import COLLECTIONS, narrow, nonempty_test
from .context import MethodContext
from .error_recovery import (
    depends_on_earlier_error,
    header_nodes,
    make_placeholder,
    mark_names_unknown,
    nested_blocks,
)
from .scope import Scope, dotted_path
from .truthiness import result_variables

__all__ = [
    "BUILTINS",
    "EXPRESSIONS",
    "STATEMENTS",
    "builtin",
    "builtin_name",
    "conditional_branches",
    "describe_node",
    "expression",
    "keyword_node",
    "statement",
    "to_bool",
    "translate_block",
    "translate_condition",
    "translate_expression",
    "translate_immutable_value",
    "translate_operand",
]  # fmt: skip

Expression = Callable[[MethodContext, Any, Scope, ir.Sort | None], n.Expr]
Statement = Callable[[MethodContext, Any, Scope], list[n.Stmt]]
E = TypeVar("E", bound=Expression)
S = TypeVar("S", bound=Statement)

EXPRESSIONS: dict[type[ast.expr], Expression] = {}
STATEMENTS: dict[type[ast.stmt], Statement] = {}
BUILTINS: dict[str, Expression] = {}
_NAMES: dict[int, str] = {}


def expression(*kinds: type[ast.expr]) -> Callable[[E], E]:
    """Register the translator of these expression nodes. It receives the expected sort, if any."""
    return _register_in(EXPRESSIONS, kinds)


def statement(*kinds: type[ast.stmt]) -> Callable[[S], S]:
    """Register the translator of these statement nodes. It updates the scope."""
    return _register_in(STATEMENTS, kinds)


def builtin(*names: str) -> Callable[[E], E]:
    """Register the translator of calls of these built-in functions."""
    _NAMES.update({id(getattr(builtins, name)): name for name in names})
    return _register_in(BUILTINS, names)


def builtin_name(value: object) -> str | None:
    """Return the name of a supported built-in function, or None for any other object."""
    return _NAMES.get(id(value))


def _register_in(table: dict[Any, Any], keys: tuple[Any, ...]) -> Callable[[Any], Any]:
    def register(f: Any) -> Any:
        table.update(dict.fromkeys(keys, f))
        return f

    return register


# ------------------------------------------------------------------------------- expressions
def translate_expression(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None = None
) -> n.Expr:
    """Translate an expression whose value is used. ``expect`` is the required sort, if any."""
    e = translate_operand(m, node, scope, expect)
    if m.is_truth_only(e):
        raise m.make_error(Diagnostic.NOT_A_TRUTH_VALUE, node)
    m.used_as_value.update(result_variables(e))
    return e


def translate_operand(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None = None
) -> n.Expr:
    """Translate an expression that may be truth-only (see ``MethodContext.is_truth_only``)."""
    e = translate_without_narrowing(m, node, scope, expect)
    known = scope.narrowed.get(dotted_path(node) or "")
    if known is not None and e.sort != known:
        e = narrow(e, known)
    if expect is None:
        return e
    refuse_mutable_set(m, node, scope)
    if m.is_truth_only(e) and expect != ir.BOOL:
        raise m.make_error(Diagnostic.NOT_A_TRUTH_VALUE, node)
    result = m.coerce(m.require_immutable(e, node), expect, node)
    return m.mark_truth_only(result, [e]) if m.is_truth_only(e) else result


def translate_without_narrowing(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None = None
) -> n.Expr:
    """Translate an expression with its declared sort, without narrowing."""
    read = EXPRESSIONS.get(type(node))
    if read is None:
        raise m.unsupported_error(node, f"this {describe_node(node)}")
    return read(m, node, scope, expect)


def translate_condition(m: MethodContext, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate a condition. Sets, bags and sequences are true when not empty, as in Python."""
    return to_bool(m, translate_operand(m, node, scope), node)


def to_bool(m: MethodContext, e: n.Expr, node: ast.expr) -> n.Expr:
    """Build the IR for Python's ``bool(e)``."""
    if e.sort == ir.BOOL:
        return e
    if isinstance(e.sort, COLLECTIONS):
        return nonempty_test(e)
    raise m.make_error(Diagnostic.CONDITION_NOT_BOOL, node, type=m.show_type(e))


def translate_immutable_value(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None = None
) -> n.Expr:
    """Translate an expression that becomes part of a value, and so must be immutable."""
    refuse_mutable_set(m, node, scope)
    return m.require_immutable(translate_expression(m, node, scope, expect), node)


def conditional_branches(node: ast.expr) -> list[ast.expr]:
    """Return the branches of a nested conditional expression, or the expression itself."""
    return (
        [*conditional_branches(node.body), *conditional_branches(node.orelse)]
        if isinstance(node, ast.IfExp)
        else [node]
    )


def refuse_mutable_set(m: MethodContext, node: ast.expr, scope: Scope) -> None:
    """Raise BP336 if an expression is a mutable Python ``set`` where a frozenset is needed."""
    if is_mutable_set(node, scope):
        raise m.make_error(Diagnostic.SET_DISPLAY, node, text=ast.unparse(node))


def is_mutable_set(node: ast.expr, scope: Scope) -> bool:
    """Return whether an expression evaluates to a mutable ``set``, allowed only as an operand."""
    match node:
        case ast.Set() | ast.SetComp():
            return True
        case ast.BinOp(left=left):
            return is_mutable_set(left, scope)
        case ast.IfExp(body=body, orelse=orelse):
            return is_mutable_set(body, scope) or is_mutable_set(orelse, scope)
        case ast.Name(id=name):
            return name in scope.names.sets
        case _:
            return False


# -------------------------------------------------------------------------------- statements
def translate_block(m: MethodContext, body: list[ast.stmt], scope: Scope) -> tuple[n.Stmt, ...]:
    """Translate a list of statements, updating ``scope`` as they bind and narrow names.

    An error is recorded in ``m``, and translation continues with the next statement.
    """
    result: list[n.Stmt] = []
    for i, node in enumerate(body):
        match node:
            case ast.Expr(value=ast.Constant(value=str())) if i == 0:
                continue  # a docstring
            case _ if scope.dead:
                break  # unreachable; mypy skips it too
            case _:
                try:
                    result += _translate_statement(m, node, scope)
                except SpecError as error:
                    if not _is_cascading_error(m, node):
                        m.errors.add(error)
                    mark_names_unknown(m, header_nodes(node), scope)
                    for inner in nested_blocks(node):
                        translate_block(m, inner, scope.fork())
                    result += make_placeholder(m, node, scope)
    return tuple(result)


def _is_cascading_error(m: MethodContext, node: ast.stmt) -> bool:
    """Return whether an error in this statement may follow from one that is already recorded. The
    first error is never suppressed: the statement would silently be missing from the IR."""
    return bool(m.errors or m.declared.errors) and depends_on_earlier_error(m, node)


def _translate_statement(m: MethodContext, node: ast.stmt, scope: Scope) -> list[n.Stmt]:
    if type(node) not in STATEMENTS:
        word = _statement_keyword(node)
        error = m.make_error(Diagnostic.STATEMENT, keyword_node(node, word), statement=word)
        if isinstance(node, ast.Assert) and m.pure is not None:
            error.advised(
                f"write `return {ast.unparse(node.test)}`: a property returns True or False"
            )
        raise error
    return STATEMENTS[type(node)](m, node, scope)


def _statement_keyword(node: ast.stmt) -> str:
    """Return the keyword with which a statement begins."""
    match node:
        case ast.FunctionDef():
            return "def"
        case ast.ClassDef():
            return "class"
        case ast.AsyncFunctionDef() | ast.AsyncFor() | ast.AsyncWith():
            return "async"
        case _:
            return ast.unparse(node).split()[0].rstrip(":")


def keyword_node(node: ast.stmt, word: str) -> ast.stmt:
    """Return a node that spans only a statement's keyword, to underline in a diagnostic."""
    end = node.col_offset + len(word)
    return ast.Pass(
        lineno=node.lineno, col_offset=node.col_offset, end_lineno=node.lineno, end_col_offset=end
    )


def describe_node(node: ast.AST) -> str:
    """Describe the type of a syntax node in words: ``Starred`` becomes "starred"."""
    return re.sub(r"(?<!^)(?=[A-Z])", " ", type(node).__name__).lower()
