"""Syntax trees to the IR: one function for each construct, found by the kind of its node.

A construct is added in one place, a function in a file of :mod:`.constructs`::

    @expression(ast.IfExp)
    def conditional(
        m: Method, node: ast.IfExp, scope: Scope, expect: ir.Sort | None
    ) -> n.Expr: ...

``@statement`` does the same for statements, ``@builtin`` for functions of Python by their names.
Each takes the method that is read, the node, and the scope: what the names mean at that point.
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
    """The function reads expressions of these kinds; it is told the sort that is wanted, if any."""
    return _into(EXPRESSIONS, kinds)


def statement(*kinds: type[ast.stmt]) -> Callable[[S], S]:
    """The function reads statements of these kinds, and changes the scope as they do."""
    return _into(STATEMENTS, kinds)


def builtin(*names: str) -> Callable[[E], E]:
    """The function reads calls of these functions of Python."""
    _NAMES.update({id(getattr(builtins, name)): name for name in names})
    return _into(BUILTINS, names)


def builtin_name(value: object) -> str | None:
    """The name of the built-in function that this object is, if the language has it."""
    return _NAMES.get(id(value))


def _into(table: dict[Any, Any], keys: tuple[Any, ...]) -> Callable[[Any], Any]:
    def enter(f: Any) -> Any:
        table.update(dict.fromkeys(keys, f))
        return f

    return enter


# ------------------------------------------------------------------------------- expressions
def expr(m: Method, node: ast.expr, scope: Scope, expect: ir.Sort | None = None) -> n.Expr:
    """An expression; ``expect`` is the sort wanted, if the context fixes one."""
    e = operand(m, node, scope, expect)
    if m.is_truth_only(e):
        raise m.fail(Diagnostic.NOT_A_TRUTH_VALUE, node)
    m.used_as_value.update(result_variables(e))
    return e


def operand(m: Method, node: ast.expr, scope: Scope, expect: ir.Sort | None = None) -> n.Expr:
    """An expression that may be a bool only as far as its truth goes: ``Method.is_truth_only``."""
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
    """An expression as it is declared, whatever tests have shown."""
    read = EXPRESSIONS.get(type(node))
    if read is None:
        raise m.outside(node, f"this {describe(node)}")
    return read(m, node, scope, expect)


def boolean(m: Method, node: ast.expr, scope: Scope) -> n.Expr:
    """A condition. Sets, bags and sequences are true when not empty, as in Python."""
    return truth_of(m, operand(m, node, scope), node)


def truth_of(m: Method, e: n.Expr, node: ast.expr) -> n.Expr:
    """What ``bool(e)`` is in Python."""
    if e.sort == ir.BOOL:
        return e
    if isinstance(e.sort, COLLECTIONS):
        return not_empty(e)
    raise m.fail(Diagnostic.CONDITION_NOT_BOOL, node, type=m.shown(e))


def stored(m: Method, node: ast.expr, scope: Scope, expect: ir.Sort | None = None) -> n.Expr:
    """An expression that becomes part of a value: a field that changes in place cannot."""
    no_set(m, node, scope)
    return m.value(expr(m, node, scope, expect), node)


def outcomes(node: ast.expr) -> list[ast.expr]:
    """The expressions of which a conditional expression gives one; of any other, itself."""
    return [*outcomes(node.body), *outcomes(node.orelse)] if isinstance(node, ast.IfExp) else [node]


def no_set(m: Method, node: ast.expr, scope: Scope) -> None:
    """**Errors** BP336 if an expression is one of Python's sets: a frozenset is wanted."""
    if is_set(node, scope):
        raise m.fail(Diagnostic.SET_DISPLAY, node, text=ast.unparse(node))


def is_set(node: ast.expr, scope: Scope) -> bool:
    """Whether Python makes a set of an expression, which serves as an operand only."""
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
    """Statements in order; ``scope`` is changed as they bind names and test values.

    A mistake is noted in ``m``, and the statements after it are read all the same.
    """
    made: list[n.Stmt] = []
    for i, node in enumerate(body):
        match node:
            case ast.Expr(value=ast.Constant(value=str())) if i == 0:
                continue  # a docstring
            case _ if scope.dead:
                break  # never executed, and mypy does not look at it either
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
    """Whether an error in this statement may follow from one that is already recorded. The first
    error is never left out: the statement would silently be missing from the IR."""
    return bool(m.mistakes or m.declared.mistakes) and follows(m, node)


def _statement(m: Method, node: ast.stmt, scope: Scope) -> list[n.Stmt]:
    if type(node) not in STATEMENTS:
        word = _keyword(node)
        error = m.fail(Diagnostic.STATEMENT, head(node, word), statement=word)
        if isinstance(node, ast.Assert) and m.pure is not None:
            error.advised(f"write `return {ast.unparse(node.test)}`: a claim answers True or False")
        raise error
    return STATEMENTS[type(node)](m, node, scope)


def _keyword(node: ast.stmt) -> str:
    """The word with which a statement begins."""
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
    """Only the first word of a statement, for a caret that does not run on."""
    end = node.col_offset + len(word)
    return ast.Pass(
        lineno=node.lineno, col_offset=node.col_offset, end_lineno=node.lineno, end_col_offset=end
    )


def describe(node: ast.AST) -> str:
    """The kind of a syntax node in words: ``Starred`` becomes "starred"."""
    return re.sub(r"(?<!^)(?=[A-Z])", " ", type(node).__name__).lower()
