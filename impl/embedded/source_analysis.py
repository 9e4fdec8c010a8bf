"""Analyse a command's source text for calls that are not deterministic, and for changes.

Both analyses cover the command and the methods that it reaches through ``self``. They do not follow
other calls, and find nothing without source text; :mod:`.consistency_audit` catches what they miss.
"""

from __future__ import annotations

import ast
import inspect
import textwrap
import zlib
from collections.abc import Iterator
from types import FunctionType, ModuleType

__all__ = ["compute_code_fingerprint", "find_nondeterministic_call"]

NONDETERMINISTIC = frozenset({
    "time.time", "time.time_ns", "time.monotonic", "time.monotonic_ns", "time.perf_counter",
    "time.perf_counter_ns", "datetime.now", "datetime.utcnow", "datetime.today", "date.today",
    "uuid.uuid1", "uuid.uuid4", "uuid.uuid6", "uuid.uuid7", "posix.urandom", "posix.getpid",
})  # fmt: skip
"""Functions, by their module or class. All those of ``random`` and ``secrets`` count as well."""


def _parse_reachable_methods(
    kind: type, name: str
) -> Iterator[tuple[FunctionType, ast.FunctionDef]]:
    """Yield the syntax tree of each definition of a method, and of the methods that it uses."""
    names = [name]
    for current in names:
        for base in kind.__mro__:
            member = vars(base).get(current)
            function = getattr(member, "fget", None) or getattr(member, "__func__", member)
            if not isinstance(function, FunctionType):
                continue
            function = inspect.unwrap(function)
            try:
                tree = ast.parse(textwrap.dedent(inspect.getsource(function))).body[0]
            except (OSError, SyntaxError, TypeError):
                break
            if not isinstance(tree, ast.FunctionDef):
                break
            yield function, tree
            used = [x for x in ast.walk(tree) if isinstance(x, ast.Attribute)]
            for x in used:
                if ast.unparse(x.value) in ("self", "cls", "super()") and x.attr not in names:
                    names.append(x.attr)
            if not any(ast.unparse(x.value) == "super()" for x in used):
                break


def compute_code_fingerprint(kind: type, name: str) -> int:
    """Return a checksum of a command's code, or 0 without source text. Comments, docstrings, layout
    and the annotations of parameters do not count."""
    checksum = 0
    for _, tree in _parse_reachable_methods(kind, name):
        body = tree.body[1:] if ast.get_docstring(tree) is not None else tree.body
        parts = [*tree.args.defaults, *filter(None, tree.args.kw_defaults), *body]
        checksum = zlib.crc32("\n".join(map(ast.unparse, parts)).encode(), checksum)
    return checksum


def _resolve_global(function: FunctionType, x: ast.expr) -> object:
    """Return what a dotted name refers to, if it begins with a global name of the function."""
    if isinstance(x, ast.Name) and x.id not in function.__code__.co_varnames:
        return function.__globals__.get(x.id)
    if isinstance(x, ast.Attribute):
        owner = _resolve_global(function, x.value)
        if isinstance(owner, ModuleType | type):
            return getattr(owner, x.attr, None)
    return None


def _is_nondeterministic(called: object) -> bool:
    if not inspect.isroutine(called):
        return False
    owner = getattr(called, "__self__", None)
    home = getattr(owner, "__name__", None) or getattr(called, "__module__", None)
    if type(owner).__module__ == "random":  # its functions are methods of a hidden instance
        return True
    return home == "secrets" or f"{home}.{called.__name__}" in NONDETERMINISTIC


def find_nondeterministic_call(kind: type, name: str) -> tuple[str, str] | None:
    """Return the place and the text of a call that reads a clock or a source of randomness."""
    for function, tree in _parse_reachable_methods(kind, name):
        for x in ast.walk(tree):
            if isinstance(x, ast.Call) and _is_nondeterministic(_resolve_global(function, x.func)):
                code = function.__code__
                return f"{code.co_filename}:{code.co_firstlineno + x.lineno - 1}", ast.unparse(x)
    return None
