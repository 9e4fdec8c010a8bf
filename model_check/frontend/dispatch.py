"""Dispatch each Python syntax node to the function that translates it to the IR.

To support a construct, add one function to a file of :mod:`.constructs`::

    @register_expression(ast.IfExp)
    def translate_conditional(
        m: MethodContext, node: ast.IfExp, scope: Scope, expect: ir.Sort | None
    ) -> n.Expr: ...

``@register_statement`` does the same for statements, and ``@register_builtin`` for built-in
functions by name. Each function takes the method's context, the node, and the scope at that point.
"""

from __future__ import annotations

import ast
import builtins
import re
from collections.abc import Callable
from functools import partial
from typing import Any, NamedTuple, TypeVar

from ...spec.lang.diagnostics import Diagnostic
from ...spec.lang.errors import SpecError
from ..ir import nodes as n
from ..ir import sorts as ir
from .analysis.aliasing import is_certainly_set, is_mutable_set, may_be_untracked_mutable_set
from .analysis.field_flow import check_frozensets_used_as_mutable, restore_omitted_reads
from .analysis.local_type_inference import infer_from_insertions
from .analysis.stand_ins import find_inexact_uses, refuse_inexact_truth
from .analysis.truthiness import possible_result_variables
from .builders import make_bool_literal, make_int_literal
from .coercion import (
    COLLECTIONS,
    NOTHING,
    make_nonempty_test,
    narrow_to_sort,
    strip_optional,
    unwrap_optional,
)
from .context import MethodContext
from .diagnostics.error_recovery import (
    depends_on_earlier_error,
    make_placeholder_statements,
    mark_names_unknown,
    nested_blocks,
    nodes_outside_nested_blocks,
)
from .dict_encoding import map_to_pairs
from .places import snapshot_invalidated_references
from .python_sorts import (
    CounterSort,
    DictSort,
    MutableSetSort,
    NamedTupleSort,
    UnorderedListSort,
    is_mutable,
    reinterpret_as_sort,
)
from .scope import Scope, dotted_path
from .strict_evaluation import force_evaluation

__all__ = [
    "BUILTINS",
    "EXPRESSIONS",
    "ITERATORS",
    "PRELUDES",
    "STATEMENTS",
    "Keep",
    "TranslatedIterable",
    "builtin_name",
    "conditional_branches",
    "make_node_spanning_keyword",
    "make_truthiness_test",
    "node_type_in_words",
    "register_builtin",
    "register_expression",
    "register_iterator_function",
    "register_statement",
    "sort_supports_len",
    "translate_block",
    "translate_condition",
    "translate_expression",
    "translate_immutable_value",
    "translate_value_or_condition",
]  # fmt: skip

Expression = Callable[[MethodContext, Any, Scope, ir.Sort | None], n.Expr]
Statement = Callable[[MethodContext, Any, Scope], list[n.Stmt]]
E = TypeVar("E", bound=Expression)
S = TypeVar("S", bound=Statement)

EXPRESSIONS: dict[type[ast.expr], Expression] = {}
STATEMENTS: dict[type[ast.stmt], Statement] = {}
BUILTINS: dict[str, Expression] = {}
_NAMES: dict[int, str] = {}


class TranslatedIterable(NamedTuple):
    """An iterable: for each value of ``sort`` in ``domain`` it yields ``element`` of that value.
    ``keys_of`` is the dict, if these are its keys."""

    domain: n.Expr
    sort: ir.Sort
    element: Callable[[n.Expr], n.Expr] = lambda x: x
    keys_of: n.Expr | None = None


Keep = Callable[[n.Expr], n.Expr]
"""Fixes the present value of an expression, for a loop whose body may change what it reads."""
Iterate = Callable[[MethodContext, ast.Call, Scope, Keep], TranslatedIterable]

ITERATORS: dict[int, Iterate] = {}
PRELUDES: list[Callable[[MethodContext, ast.stmt, Scope], tuple[list[n.Stmt], bool]]] = []
"""These translate what must precede a statement, and say whether that is all of it."""


def register_iterator_function(function: object) -> Callable[[Iterate], Iterate]:
    """Register the translator of a function whose result can only be iterated over."""
    return _make_registering_decorator(ITERATORS, (id(function),))


def register_expression(*kinds: type[ast.expr]) -> Callable[[E], E]:
    """Register the translator of these expression nodes. It receives the expected sort, if any."""
    return _make_registering_decorator(EXPRESSIONS, kinds)


def register_statement(*kinds: type[ast.stmt]) -> Callable[[S], S]:
    """Register the translator of these statement nodes. It updates the scope."""
    return _make_registering_decorator(STATEMENTS, kinds)


def register_builtin(*names: str) -> Callable[[E], E]:
    """Register the translator of calls of these built-in functions."""
    _NAMES.update({id(getattr(builtins, name)): name for name in names})
    return _make_registering_decorator(BUILTINS, names)


def builtin_name(value: object) -> str | None:
    """Return the name of a supported built-in function, or None for any other object."""
    return _NAMES.get(id(value))


def _make_registering_decorator(
    table: dict[Any, Any], keys: tuple[Any, ...]
) -> Callable[[Any], Any]:
    def register(f: Any) -> Any:
        table.update(dict.fromkeys(keys, f))
        return f

    return register


# ------------------------------------------------------------------------------- expressions
def translate_expression(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None = None
) -> n.Expr:
    """Translate an expression whose value is used. ``expect`` is the required sort, if any."""
    e = translate_value_or_condition(m, node, scope, expect)
    if m.is_usable_only_as_condition(e):
        raise m.make_error(Diagnostic.NOT_A_TRUTH_VALUE, node)
    m.used_as_value.update(possible_result_variables(e))
    return e


def translate_value_or_condition(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None = None
) -> n.Expr:
    """Translate an expression that may be usable only as a condition, such as ``xs or ys``."""
    wanted = expect and strip_optional(expect)
    if expect and isinstance(wanted, MutableSetSort) and is_mutable_set(node, scope):
        return m.coerce(_translate_as_mutable_set(m, node, scope, wanted), expect, node)
    e = translate_without_narrowing(m, node, scope, expect)
    if isinstance(wanted, DictSort) and isinstance(e, n.Field | n.NextField) and wanted.is_map:
        if e.sort == ir.MapSort(wanted.key, wanted.value):
            e = map_to_pairs(m, e, wanted, scope)
    known = scope.narrowed.get(dotted_path(node) or "")
    if known is not None and e.sort != known:
        e = narrow_to_sort(e, known)
    if expect is None:
        return e
    refuse_mutable_set(m, node, scope)
    if m.is_usable_only_as_condition(e) and expect != ir.BOOL:
        raise m.make_error(Diagnostic.NOT_A_TRUTH_VALUE, node)
    result = m.coerce(m.require_immutable(e, node), expect, node)
    return (
        m.mark_usable_only_as_condition(result, [e]) if m.is_usable_only_as_condition(e) else result
    )


def _translate_as_mutable_set(
    m: MethodContext, node: ast.expr, scope: Scope, sort: MutableSetSort
) -> n.Expr:
    """Translate a set display, comprehension or operation where a ``set`` is expected."""
    if isinstance(node, ast.IfExp):
        return translate_without_narrowing(m, node, scope, sort)
    if isinstance(node, ast.NamedExpr):
        node = node.target
    if isinstance(node, ast.Name):
        advice = f"write `set({node.id})`, or annotate it where it is assigned: `{node.id}: {sort}`"
        raise m.unsupported_error(node, "storing a set whose type is not declared", advice)
    if not is_certainly_set(m.node, node):
        advice = f"write `set({ast.unparse(node)})`"
        raise m.unsupported_error(node, "storing a set that may be a frozenset", advice)
    frozen = ir.SetSort(sort.of)
    return reinterpret_as_sort(
        m.coerce(translate_without_narrowing(m, node, scope, frozen), frozen, node), sort
    )


def translate_without_narrowing(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None = None
) -> n.Expr:
    """Translate an expression with its declared sort, without narrowing."""
    if node in m.evaluated:
        return m.evaluated[node]
    read = EXPRESSIONS.get(type(node))
    if read is None:
        raise m.unsupported_error(node, f"this {node_type_in_words(node)}")
    e = read(m, node, scope, expect)
    if is_mutable(strip_optional(e.sort)):
        m.declared.annotations.note_python_sort_used(
            e.sort
        )  # so that :mod:`.analysis.shared_mutation` checks this protocol
    elif type(strip_optional(e.sort)) is ir.SetSort and may_be_untracked_mutable_set(node, scope):
        raise m.unsupported_error(node, "a set in this expression", "write `frozenset(...)`")
    return e


def translate_condition(m: MethodContext, node: ast.expr, scope: Scope) -> n.Expr:
    """Translate a condition. Sets, bags and sequences are true when not empty, as in Python."""
    return make_truthiness_test(m, translate_value_or_condition(m, node, scope), node)


def make_truthiness_test(m: MethodContext, e: n.Expr, node: ast.expr) -> n.Expr:
    """Build the IR for Python's ``bool(e)``."""
    if e.sort == ir.BOOL:
        return e
    refuse_inexact_truth(m, e.sort, node)
    if sort_supports_len(e.sort):
        return make_nonempty_test(e)
    if e.sort == ir.INT:
        return n.Not(n.Eq(e, make_int_literal(0, e.span), span=e.span), span=e.span)
    if e.sort == NOTHING:
        return force_evaluation(e, make_bool_literal(False, e.span))
    if isinstance(e.sort, ir.OptionSort):
        present = n.Not(n.IsNone(e, span=e.span), span=e.span)
        if all(_is_always_truthy(m, x) for x in ir.record_alternatives(e.sort.of) or [e.sort.of]):
            return present
        if e.sort.of in (ir.BOOL, ir.INT) or sort_supports_len(e.sort.of):
            return n.And((present, make_truthiness_test(m, unwrap_optional(e), node)), span=e.span)
    raise m.make_error(Diagnostic.CONDITION_NOT_BOOL, node, type=m.show_type(e))


def sort_supports_len(sort: ir.Sort) -> bool:
    """Return whether ``len`` of a value is the size of what represents it."""
    is_dict = isinstance(sort, DictSort) and not sort.is_map
    return is_dict or isinstance(sort, (*COLLECTIONS, UnorderedListSort))


def _is_always_truthy(m: MethodContext, sort: ir.Sort) -> bool:
    if isinstance(sort, NamedTupleSort | ir.TupleSort):
        return True
    cls = m.declared.annotations.python_class_of_sort(ir.untag(sort))
    names = ("__bool__", "__len__")
    return cls is not None and not any(x in vars(base) for base in cls.__mro__ for x in names)


def translate_immutable_value(
    m: MethodContext, node: ast.expr, scope: Scope, expect: ir.Sort | None = None
) -> n.Expr:
    """Translate an expression that becomes part of a value, and so must be immutable."""
    if expect is None:
        refuse_mutable_set(m, node, scope)
    e = translate_expression(m, node, scope, expect)
    if isinstance(strip_optional(e.sort), UnorderedListSort):
        raise m.make_error(Diagnostic.TUPLE_FROM_SET, node, type="the source of this list")
    if isinstance(strip_optional(e.sort), CounterSort) and not isinstance(expect, CounterSort):
        raise m.unsupported_error(node, "a Counter inside a value", "write `dict(...)` around it")
    return m.require_immutable(e, node)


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


# -------------------------------------------------------------------------------- statements
def translate_block(m: MethodContext, body: list[ast.stmt], scope: Scope) -> tuple[n.Stmt, ...]:
    """Translate a list of statements, updating ``scope`` as they bind and narrow names.

    An error is recorded in ``m``, and translation continues with the next statement.
    """
    result: list[n.Stmt] = []
    for inexact in find_inexact_uses(m) if body is m.node.body else ():
        m.errors.add(inexact)
    for i, node in enumerate(body):
        match node:
            case ast.Expr(value=ast.Constant(value=str())) if i == 0:
                continue  # a docstring
            case _ if scope.dead:
                break  # unreachable; mypy skips it too
            case _:
                try:
                    before = dict(scope.locals) if m.declared.references else {}
                    translated = _translate_statement(m, node, scope)
                    check_frozensets_used_as_mutable(m.declared, tuple(translated))
                    result += restore_omitted_reads(m, node, translated, scope)
                    if before and not nested_blocks(node):
                        result += snapshot_invalidated_references(
                            m, node, translated, before, scope
                        )
                    result += translated
                except SpecError as error:
                    m.declared.annotations.failed_methods[m.method] = None
                    if not _is_cascading_error(m, node):
                        m.errors.add(error)
                    infer_from_insertions(
                        m,
                        nodes_outside_nested_blocks(node),
                        partial(_infer_expression_sort, m, scope),
                    )
                    mark_names_unknown(m, nodes_outside_nested_blocks(node), scope)
                    for inner in nested_blocks(node):
                        translate_block(m, inner, scope.fork())
                    result += make_placeholder_statements(m, node, scope)
    return tuple(result)


def _infer_expression_sort(m: MethodContext, scope: Scope, node: ast.expr) -> ir.Sort:
    return translate_expression(m, node, scope).sort


def _is_cascading_error(m: MethodContext, node: ast.stmt) -> bool:
    """Return whether an error in this statement may follow from one that is already recorded. The
    first error is never suppressed: the statement would silently be missing from the IR."""
    return bool(m.errors or m.declared.errors) and depends_on_earlier_error(m, node)


def _translate_statement(m: MethodContext, node: ast.stmt, scope: Scope) -> list[n.Stmt]:
    if type(node) not in STATEMENTS:
        word = _statement_keyword(node)
        raise m.make_error(
            Diagnostic.STATEMENT, make_node_spanning_keyword(node, word), statement=word
        )
    match node, m.node.returns:
        case ast.Return(ast.Call(ast.Attribute()) as call), ast.Constant(None) if not any(
            x.needs_domain for x in scope.locals.values()
        ):  # the call may have effects, and nobody reads its result
            parts = (ast.copy_location(x, node) for x in (ast.Expr(call), ast.Return(None)))
            return [y for x in parts for y in _translate_statement(m, x, scope)]
        case _:
            pass
    result: list[n.Stmt] = []
    for prelude in PRELUDES:
        statements, is_complete = prelude(m, node, scope)
        result += statements
        if is_complete:
            return result
    return result + STATEMENTS[type(node)](m, node, scope)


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


def make_node_spanning_keyword(node: ast.stmt, word: str) -> ast.stmt:
    """Return a node that spans only a statement's keyword, to underline in a diagnostic."""
    end = node.col_offset + len(word)
    return ast.Pass(
        lineno=node.lineno, col_offset=node.col_offset, end_lineno=node.lineno, end_col_offset=end
    )


def node_type_in_words(node: ast.AST) -> str:
    """Describe the type of a syntax node in words: ``Starred`` becomes "starred"."""
    return re.sub(r"(?<!^)(?=[A-Z])", " ", type(node).__name__).lower()
