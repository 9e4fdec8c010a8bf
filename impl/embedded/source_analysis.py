"""Analyse a command's source text for calls that are not deterministic, and for changes.

These analyses give early answers only. They see no library or setting, and nothing without source
text; :mod:`.receipts` and :mod:`.consistency_audit` check the outcomes.
"""

from __future__ import annotations

import ast
import inspect
import linecache
import sys
import textwrap
import zlib
from collections.abc import Iterable, Iterator
from functools import lru_cache
from numbers import Number
from types import CodeType, FunctionType, ModuleType

__all__ = [
    "compute_code_fingerprint",
    "compute_deep_fingerprint",
    "is_application_code",
    "is_application_module",
    "is_nondeterministic",
    "name_routine",
    "parse_function",
    "parse_reachable_functions",
    "resolve_global",
]

NONDETERMINISTIC = frozenset({
    "time.time", "time.time_ns", "time.monotonic", "time.monotonic_ns", "time.perf_counter",
    "time.perf_counter_ns", "datetime.now", "datetime.utcnow", "datetime.today", "date.today",
    "uuid.uuid1", "uuid.uuid4", "uuid.uuid6", "uuid.uuid7", "posix.urandom", "posix.getpid",
    "posix.getppid", "posix.getrandom", "posix.times", "time.process_time", "time.thread_time",
    "time.clock_gettime", "time.clock_gettime_ns", "uuid.getnode", "_socket.gethostname",
    "time.process_time_ns", "time.thread_time_ns", "platform.node", "tempfile.mktemp",
    "tempfile.mkstemp", "tempfile.mkdtemp", "_thread.get_ident", "_thread.get_native_id",
})  # fmt: skip
"""Functions, by their module or class. All those of ``random`` and ``secrets`` count as well."""


_parse = lru_cache(256)(ast.parse)


@lru_cache(1024)
def parse_function(function: FunctionType | CodeType) -> ast.FunctionDef | None:
    try:
        tree = _parse(textwrap.dedent(inspect.getsource(function))).body[0]
    except (OSError, SyntaxError, TypeError):
        return None
    return tree if isinstance(tree, ast.FunctionDef) else None


@lru_cache(1024)
def _list_references(tree: ast.AST) -> list[ast.Name | ast.Attribute]:
    return [x for x in ast.walk(tree) if isinstance(x, ast.Name | ast.Attribute)]


def _list_statements(tree: ast.FunctionDef) -> list[ast.stmt]:
    return tree.body[1:] if ast.get_docstring(tree) is not None else tree.body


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
            if (tree := parse_function(function)) is None:
                break
            yield function, tree
            used = [x for x in _list_references(tree) if isinstance(x, ast.Attribute)]
            for x in used:
                if ast.unparse(x.value) in ("self", "cls", "super()") and x.attr not in names:
                    names.append(x.attr)
            if not any(ast.unparse(x.value) == "super()" for x in used):
                break


def compute_code_fingerprint(kind: type, name: str) -> int:
    """Return a checksum of a command's code, or 0 without source text. Comments, docstrings, layout
    and the annotations of parameters do not count. It covers the methods reached through ``self``,
    and is the only checksum in the calls of earlier releases."""
    checksum = 0
    for _, tree in _parse_reachable_methods(kind, name):
        parts = [*tree.args.defaults, *filter(None, tree.args.kw_defaults), *_list_statements(tree)]
        checksum = zlib.crc32("\n".join(map(ast.unparse, parts)).encode(), checksum)
    return checksum


def resolve_global(function: FunctionType, x: ast.expr) -> object:
    """Return what a dotted name refers to, if it begins with a global name of the function."""
    if isinstance(x, ast.Name) and x.id not in function.__code__.co_varnames:
        return function.__globals__.get(x.id)
    if isinstance(x, ast.Attribute):
        owner = resolve_global(function, x.value)
        if isinstance(owner, ModuleType | type):
            return getattr(owner, x.attr, None)
    return None


def name_routine(called: object) -> str:
    """Return the name of a function with its module or class; empty for any other object."""
    if not inspect.isroutine(called):
        return ""
    owner = getattr(called, "__self__", None)
    home = getattr(owner, "__name__", None) or getattr(called, "__module__", None)
    if type(owner).__module__ == "random":  # its functions are methods of a hidden instance
        home = "random"
    return f"{home}.{getattr(called, '__name__', '')}"


def is_nondeterministic(called: object) -> bool:
    """Return whether a function reads a clock or a source of randomness."""
    name, is_method = name_routine(called), hasattr(called, "__self__")
    is_random = name.startswith("secrets.") or (is_method and name.startswith("random."))
    return is_random or name in NONDETERMINISTIC


def is_application_code(x: object, kind: type) -> bool:
    """Return whether a function or class is in the package of ``kind``, or in no installed one."""
    return is_application_module(str(getattr(x, "__module__", "")), kind)


def is_application_module(module: str, kind: type) -> bool:
    if module == f"{__package__}.command_context":
        return False
    package, file = module.partition(".")[0], getattr(sys.modules.get(module), "__file__", None)
    return package == kind.__module__.partition(".")[0] or not (
        package in sys.stdlib_module_names or "-packages" in (file or "-packages")
    )


_IMPLICIT_METHODS = ("__init__", "__post_init__", "__eq__", "__hash__", "__lt__", "__call__")


def parse_reachable_functions(
    kind: type, names: Iterable[str], records: Iterable[type] = (), also: Iterable[object] = ()
) -> dict[FunctionType, ast.FunctionDef]:
    """Parse these methods, and the application's functions and classes that they name. The state
    may hold ``records`` whose class they do not name, so the methods of those count by name.
    ``also`` are further functions to start from."""
    held = {c for x in records for c in x.__mro__ if is_application_code(c, kind)}
    found: dict[FunctionType, ast.FunctionDef] = {}
    classes, attributes = set[type](), set[str]()
    pending: list[object] = [f for n in names for f, _ in _parse_reachable_methods(kind, n)]
    pending.extend(also)
    while pending:
        size = len(found) + len(classes)
        for item in pending:
            x = item.fget if isinstance(item, property) else item
            if isinstance(x, type):
                classes.update(c for c in x.__mro__ if is_application_code(c, kind))
            elif inspect.isroutine(x):
                x = inspect.unwrap(getattr(x, "__func__", x))
            if not isinstance(x, FunctionType) or x in found or not is_application_code(x, kind):
                continue
            if tree := parse_function(x):
                found[x] = tree
                used = [n for statement in tree.body for n in _list_references(statement)]
                attributes.update(n.attr for n in used if isinstance(n, ast.Attribute))
                pending.extend(resolve_global(x, n) for n in used)
        if len(found) + len(classes) == size:
            break
        pending = [
            member
            for c in (classes | held).difference(kind.__mro__)
            for n, member in vars(c).items()
            if n in attributes or (c in classes and n in _IMPLICIT_METHODS)
        ]
    return found


@lru_cache(1024)
def _dump(tree: ast.AST) -> str:
    """Like ``ast.dump``, without annotations and the empty fields that Python versions add."""
    parts = [type(tree).__name__]
    for name, value in ast.iter_fields(tree):
        if name not in ("annotation", "returns") and value not in (None, []):
            items = value if isinstance(value, list) else [value]
            parts += [name, *(_dump(x) if isinstance(x, ast.AST) else ascii(x) for x in items)]
    return f"({' '.join(parts)})"


@lru_cache(64)
def _dump_module_assignments(source: str) -> dict[str, str]:
    try:
        statements = _parse(source).body
    except SyntaxError:
        return {}
    return {
        target.id: _dump(x.value)
        for x in statements
        if isinstance(x, ast.Assign | ast.AnnAssign) and x.value is not None
        for target in (x.targets if isinstance(x, ast.Assign) else [x.target])
        if isinstance(target, ast.Name)
    }


def compute_deep_fingerprint(kind: type, *names: str, records: Iterable[type] = ()) -> int:
    """Return a checksum of these methods with their helpers and constants, or 0 without source
    text. A module's constant counts by its text, since its value may be a replica's own name."""
    parts: set[str] = set()
    for function, tree in parse_reachable_functions(kind, names, records).items():
        given, body = tree.args, _list_statements(tree)
        positional = [*given.posonlyargs, *given.args]
        pairs = [
            *zip(reversed(positional), reversed(given.defaults), strict=False),
            *zip(given.kwonlyargs, given.kw_defaults, strict=True),
        ]
        defaults = {x.arg: value for x, value in pairs if value is not None}
        order = [] if tree.name in names else [x.arg for x in positional]
        parts.add(" ".join([tree.name, *order, *map(_dump, body)]))
        parts.update(f"{tree.name} {n}={_dump(value)}" for n, value in defaults.items())
        source = "".join(linecache.getlines(function.__code__.co_filename))
        assignments = _dump_module_assignments(source)
        for x in (x for part in (*body, *defaults.values()) for x in _list_references(part)):
            if isinstance(x, ast.Attribute):
                if x.attr.isupper() and isinstance(value := getattr(kind, x.attr, None), Number):
                    parts.add(f"{x.attr}={value}")
            elif x.id in assignments and not isinstance(resolve_global(function, x), type | None):
                parts.add(f"{x.id}={assignments[x.id]}")
    return zlib.crc32("\n".join(sorted(parts)).encode())
