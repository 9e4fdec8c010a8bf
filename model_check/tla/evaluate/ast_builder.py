"""Build Python syntax trees whose nodes carry the locations of the TLA+ source.

When an evaluation fails, the Python traceback therefore identifies the TLA+ expression.
"""

from __future__ import annotations

import ast
import warnings
from collections.abc import Sequence
from types import CodeType, TracebackType
from typing import Any, TypedDict

from ....spec.lang.errors import Span

__all__ = [
    "FILENAME",
    "AstBuilder",
    "compile_ast_to_bytecode",
    "free_names",
    "is_cheap_and_total",
    "list_nodes",
    "span_from_traceback",
]

LOAD = ast.Load()
FILENAME = "<tla>"
FILE = 1_000_000
"""A Python line number is the file's index times this, plus the TLA+ line."""
EAGER_CALLERS = (
    "apply_except_at_path",
    "choose",
    "chosen",
    "evaluate_deferring_error",
    "evaluate_if_empty",
)
"""Run-time helpers that call a function before they return, and do not keep it."""


class AstLocation(TypedDict):
    """A source location, in the attributes that Python's ``ast`` nodes use."""

    lineno: int
    col_offset: int
    end_lineno: int
    end_col_offset: int


NamedValues = Sequence[tuple[str, ast.expr]]


class AstBuilder:
    """Creates Python ``ast`` nodes at ``where``, the location of the text being compiled."""

    def __init__(self) -> None:
        self.files: list[str] = []
        self.where: AstLocation = {
            "lineno": 1,
            "col_offset": 0,
            "end_lineno": 1,
            "end_col_offset": 0,
        }
        self.made = 0
        self.states: set[str] = set()
        self.deferred = {"unset"}  # the names that may hold an error in the place of a value

    def tla_span_of_generated_line(self, line: int) -> Span:
        """Return the TLA+ line from which a line of generated code was compiled."""
        file, row = divmod(line, FILE)
        return Span(self.files[file], row, 0, row, 0)

    def set_source_location(self, at: Span) -> AstLocation:
        """Set the current location, and return the previous one so that it can be restored."""
        before = self.where
        if at.file.startswith("<"):
            return before
        if at.file not in self.files:
            self.files.append(at.file)
        base = self.files.index(at.file) * FILE
        self.where = {
            "lineno": base + at.line,
            "col_offset": at.column,
            "end_lineno": base + at.end_line,
            "end_col_offset": at.end_column,
        }
        return before

    def fresh_name(self, name: str) -> str:
        """Return a name that no other generated code uses."""
        self.made += 1
        plain = name if name.isalnum() else "".join(c if c.isalnum() else "_" for c in name)
        return f"{plain}_{self.made}"

    def fresh_state_name(self, name: str) -> str:
        """Return a fresh name for a variable that holds a whole state."""
        made = self.fresh_name(name)
        self.states.add(made)
        return made

    # ------------------------------------------------------------------- deferred errors
    def fresh_parameter_name(self, name: str, *, deferred: bool) -> str:
        """Return a fresh name for an argument, whose error may be ``deferred`` until it is read."""
        made = self.fresh_name(name)
        if deferred:
            self.deferred.add(made)
        return made

    def read(self, name: str) -> ast.expr:
        """Build the value of a name. As in TLC, reading an argument without a value is an error."""
        found = self.name(name)
        return self.call("expect_value", found) if name in self.deferred else found

    def pass_on(self, value: ast.expr) -> ast.expr:
        """If code only reads an argument, leave out the test for its error."""
        if isinstance(value, ast.Call) and getattr(value.func, "id", "") == "expect_value":
            return value.args[0]
        return value

    def defer_error(self, value: ast.expr) -> ast.expr:
        """Build code that gives a value, or its error as a DeferredArgumentError."""
        if is_cheap_and_total(passed := self.pass_on(value)):
            return passed
        return self.call("evaluate_deferring_error", self.lambda_([], value))

    # ----------------------------------------------------------------------- expressions
    def name(self, name: str) -> ast.expr:
        return ast.Name(name, LOAD, **self.where)

    def store_name(self, name: str) -> ast.expr:
        return ast.Name(name, ast.Store(), **self.where)

    def constant(self, value: Any) -> ast.expr:
        return ast.Constant(value, **self.where)

    def call(self, function: str | ast.expr, *args: ast.expr) -> ast.expr:
        called = self.name(function) if isinstance(function, str) else function
        return ast.Call(called, list(args), [], **self.where)

    def lambda_(self, names: Sequence[str], body: ast.expr) -> ast.expr:
        """Build ``lambda names: body``."""
        return ast.Lambda(self.arguments(names), body, **self.where)

    def arguments(self, names: Sequence[str]) -> ast.arguments:
        return ast.arguments([], [ast.arg(n, **self.where) for n in names], None, [], [], None, [])

    def tuple(self, items: Sequence[ast.expr]) -> ast.expr:
        return ast.Tuple(list(items), LOAD, **self.where)

    def subscript(self, of: ast.expr, index: ast.expr) -> ast.expr:
        return ast.Subscript(of, index, LOAD, **self.where)

    def compare(self, left: ast.expr, op: ast.cmpop, right: ast.expr) -> ast.expr:
        return ast.Compare(left, [op], [right], **self.where)

    def binary(self, left: ast.expr, op: ast.operator, right: ast.expr) -> ast.expr:
        return ast.BinOp(left, op, right, **self.where)

    def unary(self, op: ast.unaryop, of: ast.expr) -> ast.expr:
        return ast.UnaryOp(op, of, **self.where)

    def and_(self, parts: Sequence[ast.expr]) -> ast.expr:
        if not parts:
            return self.constant(True)
        return parts[0] if len(parts) == 1 else ast.BoolOp(ast.And(), list(parts), **self.where)

    def or_(self, parts: Sequence[ast.expr]) -> ast.expr:
        return ast.BoolOp(ast.Or(), list(parts), **self.where)

    def conditional(self, test: ast.expr, then: ast.expr, orelse: ast.expr) -> ast.expr:
        return ast.IfExp(test, then, orelse, **self.where)

    def comprehension(self, body: ast.expr, generators: list[ast.comprehension]) -> ast.expr:
        return ast.ListComp(body, generators, **self.where)

    def generator(self, body: ast.expr, generators: list[ast.comprehension]) -> ast.expr:
        return ast.GeneratorExp(body, generators, **self.where)

    def dict_comprehension(
        self, key: ast.expr, value: ast.expr, generators: list[ast.comprehension]
    ) -> ast.expr:
        return ast.DictComp(key, value, generators, **self.where)

    # ------------------------------------------------------------------------ statements
    def let(self, values: NamedValues, body: ast.expr) -> ast.expr:
        """Bind names to values, in order, around an expression."""
        for name, value in reversed(values):
            body = self.call(self.lambda_([name], body), value)
        return body

    def assign(self, name: str, value: ast.expr) -> ast.stmt:
        return ast.Assign([self.store_name(name)], value, **self.where)

    def assign_all(self, values: NamedValues) -> list[ast.stmt]:
        return [self.assign(name, value) for name, value in values]

    def if_statement(
        self, test: ast.expr, then: list[ast.stmt], orelse: list[ast.stmt] | None = None
    ) -> ast.stmt:
        return ast.If(test, then or [ast.Pass(**self.where)], orelse or [], **self.where)

    def for_statement(self, target: ast.expr, over: ast.expr, body: list[ast.stmt]) -> ast.stmt:
        return ast.For(target, over, body or [ast.Pass(**self.where)], [], **self.where)

    def expression_statement(self, value: ast.expr) -> ast.stmt:
        return ast.Expr(value, **self.where)

    def return_statement(self, value: ast.expr) -> ast.stmt:
        return ast.Return(value, **self.where)

    def function_definition(
        self, name: str, names: Sequence[str], body: list[ast.stmt]
    ) -> ast.stmt:
        made = ast.FunctionDef(name, self.arguments(names), body, [], **self.where)
        setattr(made, "type_params", [])  # noqa: B010  # required since Python 3.12
        return made


def span_from_traceback(trace: TracebackType | None, files: Sequence[str]) -> Span | None:
    """Return the location of the innermost TLA+ expression in a traceback."""
    found = None
    while trace is not None:
        code = trace.tb_frame.f_code
        if code.co_filename == FILENAME:
            positions = list(code.co_positions())[trace.tb_lasti // 2]
            line, end_line, column, end_column = positions
            if line is not None and line >= 1 and files:
                file, row = divmod(line, FILE)
                found = Span(
                    files[file], row, column or 0, (end_line or line) % FILE, end_column or 0
                )
        trace = trace.tb_next
    return found


def is_cheap_and_total(code: ast.expr) -> bool:
    """Whether code always has a value and costs nothing to evaluate."""
    match code:
        case ast.Constant() | ast.Name() | ast.Lambda():
            return True
        case ast.Subscript(ast.Name(), ast.Constant()):
            return True
        case ast.Tuple(items):
            return all(map(is_cheap_and_total, items))
        case _:
            return False


def list_nodes(tree: ast.AST) -> list[ast.AST]:
    """List the nodes of generated code as ``ast.walk`` does, several times as fast. The contexts of
    names are left out."""
    nodes: list[Any] = [tree]
    for node in nodes:  # grows while it is read
        kind = type(node)
        if kind is ast.Call:  # it has no keywords
            nodes.append(node.func)
            nodes += node.args
        elif kind is not ast.Name and kind is not ast.Constant:
            for field in kind._fields:
                part: Any = getattr(node, field, None)
                if isinstance(part, ast.AST):
                    nodes.append(part)
                elif part.__class__ is list:
                    nodes += part
    return nodes


def free_names(tree: ast.AST) -> list[str]:
    """List the names that a piece of code reads and does not bind."""
    own: set[str] = set()
    used: dict[str, None] = {}
    for node in list_nodes(tree):
        if isinstance(node, ast.arg):
            own.add(node.arg)
        elif isinstance(node, ast.FunctionDef):
            own.add(node.name)
        elif isinstance(node, ast.Name):
            if isinstance(node.ctx, ast.Store):
                own.add(node.id)
            else:
                used[node.id] = None
    return [name for name in used if name not in own]


def capture_assigned_names_by_value(tree: ast.AST) -> None:
    """Turn ``lambda: i`` into ``lambda *, i=i: i`` if the tree assigns to ``i``.

    A Python closure reads the latest value of a loop variable, and a lazy function, set or LET
    definition may be evaluated after the iteration that created it.
    """
    assigned: set[str] = set()
    called_at_once: set[ast.AST] = set()
    escaping: list[ast.Lambda] = []
    for node in list_nodes(tree):  # a call comes before its parts
        if isinstance(node, ast.Name):
            if isinstance(node.ctx, ast.Store):
                assigned.add(node.id)
        elif isinstance(node, ast.Call):
            is_eager = isinstance(node.func, ast.Name) and node.func.id in EAGER_CALLERS
            called_at_once.update(node.args if is_eager else [node.func])
        elif isinstance(node, ast.Lambda) and node not in called_at_once:
            escaping.append(node)
    for function in escaping if assigned else ():
        names = [x for x in list_nodes(function.body) if isinstance(x, ast.Name)]
        own = {x.id for x in names if isinstance(x.ctx, ast.Store)}
        free = {x.id: x for x in names if x.id in assigned and x.id not in own}
        function.args.kwonlyargs = [ast.copy_location(ast.arg(n), x) for n, x in free.items()]
        function.args.kw_defaults = [*free.values()]


def compile_ast_to_bytecode(tree: ast.Expression | ast.Module, mode: str) -> CodeType:
    """Compile a Python syntax tree. Syntax warnings are suppressed, because the same problems raise
    errors on evaluation."""
    capture_assigned_names_by_value(tree)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", SyntaxWarning)
        return compile(tree, FILENAME, mode)
