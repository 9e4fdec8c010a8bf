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
from .coercion import COLLECTIONS, narrow, not_empty
from .method import Method
from .recovery import blocks_in, follows, head_of, leave_open, stand_in
from .scope import Scope, path_of
from .truth_uses import result_variables

__all__ = [
    "BUILTINS", "EXPRESSIONS", "STATEMENTS", "block", "boolean", "builtin", "builtin_name",
    "describe", "expr", "expression", "head", "operand", "outcomes", "statement", "stored",
    "truth_of",
]  # fmt: skip

Expression = Callable[[Method, Any, Scope, ir.Sort | None], n.Expr]
Statement = Callable[[Method, Any, Scope], list[n.Stmt]]
E = TypeVar("E", bound=Expression)
S = TypeVar("S", bound=Statement)

EXPRESSIONS: dict[type[ast.expr], Expression] = {}
STATEMENTS: dict[type[ast.stmt], Statement] = {}
BUILTINS: dict[str, Expression] = {}
_NAMES: dict[int, str] = {}


def expression(*kinds: type[ast.expr]) -> Callable[[E], E]:
    """Register the translator of these expression nodes. It receives the expected sort, if any."""
    return _into(EXPRESSIONS, kinds)


def statement(*kinds: type[ast.stmt]) -> Callable[[S], S]:
    """Register the translator of these statement nodes. It updates the scope."""
    return _into(STATEMENTS, kinds)


def builtin(*names: str) -> Callable[[E], E]:
    """Register the translator of calls of these built-in functions."""
    _NAMES.update({id(getattr(builtins, name)): name for name in names})
    return _into(BUILTINS, names)


def builtin_name(value: object) -> str | None:
    """Return the name of a supported built-in function, or None for any other object."""
    return _NAMES.get(id(value))


def _into(table: dict[Any, Any], keys: tuple[Any, ...]) -> Callable[[Any], Any]:
    def enter(f: Any) -> Any:
        table.update(dict.fromkeys(keys, f))
        return f

    return enter


# ------------------------------------------------------------------------------- expressions
def expr(m: Method, node: ast.expr, scope: Scope, expect: ir.Sort | None = None) -> n.Expr:
    """Translate an expression whose value is used. ``expect`` is the required sort, if any."""
    e = operand(m, node, scope, expect)
    if m.is_truth_only(e):
        raise m.fail(Diagnostic.NOT_A_TRUTH_VALUE, node)
    m.used_as_value.update(result_variables(e))
    return e


def operand(m: Method, node: ast.expr, scope: Scope, expect: ir.Sort | None = None) -> n.Expr:
    """Translate an expression that may be truth-only (see ``MethodContext.is_truth_only``)."""
    e = plain(m, node, scope, expect)
    known = scope.narrowed.get(path_of(node) or "")
    if known is not None and e.sort != known:
        e = narrow(e, known)
    if expect is None:
        return e
    no_set(m, node, scope)
    if m.is_truth_only(e) and expect != ir.BOOL:
        raise m.fail(Diagnostic.NOT_A_TRUTH_VALUE, node)
    made = m.coerce(m.value(e, node), expect, node)
    return m.as_truth(made, [e]) if m.is_truth_only(e) else made


def plain(m: Method, node: ast.expr, scope: Scope, expect: ir.Sort | None = None) -> n.Expr:
    """Translate an expression with its declared sort, without narrowing."""
    read = EXPRESSIONS.get(type(node))
    if read is None:
        raise m.outside(node, f"this {describe(node)}")
    return read(m, node, scope, expect)


def boolean(m: Method, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate a condition. Sets, bags and sequences are true when not empty, as in Python."""
    return truth_of(m, operand(m, node, scope), node)


def truth_of(m: Method, e: n.Expr, node: ast.expr) -> n.Expr:
    """Build the IR for Python's ``bool(e)``."""
    if e.sort == ir.BOOL:
        return e
    if isinstance(e.sort, COLLECTIONS):
        return not_empty(e)
    raise m.fail(Diagnostic.CONDITION_NOT_BOOL, node, type=m.shown(e))


def stored(m: Method, node: ast.expr, scope: Scope, expect: ir.Sort | None = None) -> n.Expr:
    """Translate an expression that becomes part of a value, and so must be immutable."""
    no_set(m, node, scope)
    return m.value(expr(m, node, scope, expect), node)


def outcomes(node: ast.expr) -> list[ast.expr]:
    """Return the branches of a nested conditional expression, or the expression itself."""
    return [*outcomes(node.body), *outcomes(node.orelse)] if isinstance(node, ast.IfExp) else [node]


def no_set(m: Method, node: ast.expr, scope: Scope) -> None:
    """Raise BP336 if an expression is a mutable Python ``set`` where a frozenset is needed."""
    if is_set(node, scope):
        raise m.fail(Diagnostic.SET_DISPLAY, node, text=ast.unparse(node))


def is_set(node: ast.expr, scope: Scope) -> bool:
    """Return whether an expression evaluates to a mutable ``set``, allowed only as an operand."""
    match node:
        case ast.Set() | ast.SetComp():
            return True
        case ast.BinOp(left=left):
            return is_set(left, scope)
        case ast.IfExp(body=body, orelse=orelse):
            return is_set(body, scope) or is_set(orelse, scope)
        case ast.Name(id=name):
            return name in scope.names.sets
        case _:
            return False


# -------------------------------------------------------------------------------- statements
def block(m: Method, body: list[ast.stmt], scope: Scope) -> tuple[n.Stmt, ...]:
    """Translate a list of statements, updating ``scope`` as they bind and narrow names.

    An error is recorded in ``m``, and translation continues with the next statement.
    """
    made: list[n.Stmt] = []
    for i, node in enumerate(body):
        match node:
            case ast.Expr(value=ast.Constant(value=str())) if i == 0:
                continue  # a docstring
            case _ if scope.dead:
                break  # unreachable; mypy skips it too
            case _:
                try:
                    made += _statement(m, node, scope)
                except SpecError as error:
                    if not _is_consequence(m, node):
                        m.mistakes.add(error)
                    leave_open(m, head_of(node), scope)
                    for inner in blocks_in(node):
                        block(m, inner, scope.fork())
                    made += stand_in(m, node, scope)
    return tuple(made)


def _is_consequence(m: Method, node: ast.stmt) -> bool:
    """Return whether an error in this statement may follow from one that is already recorded. The
    first error is never suppressed: the statement would silently be missing from the IR."""
    return bool(m.mistakes or m.declared.mistakes) and follows(m, node)


def _statement(m: Method, node: ast.stmt, scope: Scope) -> list[n.Stmt]:
    if type(node) not in STATEMENTS:
        word = _keyword(node)
        error = m.fail(Diagnostic.STATEMENT, head(node, word), statement=word)
        if isinstance(node, ast.Assert) and m.pure is not None:
            error.advised(
                f"write `return {ast.unparse(node.test)}`: a property returns True or False"
            )
        raise error
    return STATEMENTS[type(node)](m, node, scope)


def _keyword(node: ast.stmt) -> str:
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


def head(node: ast.stmt, word: str) -> ast.stmt:
    """Return a node that spans only a statement's keyword, to underline in a diagnostic."""
    end = node.col_offset + len(word)
    return ast.Pass(
        lineno=node.lineno, col_offset=node.col_offset, end_lineno=node.lineno, end_col_offset=end
    )


def describe(node: ast.AST) -> str:
    """Describe the type of a syntax node in words: ``Starred`` becomes "starred"."""
    return re.sub(r"(?<!^)(?=[A-Z])", " ", type(node).__name__).lower()
