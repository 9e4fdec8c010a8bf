"""Find values of one process that reach a command: its environment, a file, or a clock or the
order of a set that was read at import.

A backward slice (Weiser, "Program Slicing", 1981) leads from each name in a command to all that
the application's source text assigns to it. It keeps the *path* of attributes and constant keys
that is read, so one local setting does not taint the whole configuration. Log statements are left
out, since they may well show a replica's own name.
"""

from __future__ import annotations

import ast
import builtins
import inspect
import linecache
import os
import re
import sys
from collections import defaultdict
from collections.abc import Collection, Iterator
from contextlib import suppress
from enum import Enum
from functools import lru_cache
from importlib.util import resolve_name
from logging import Logger
from types import FunctionType, ModuleType
from typing import Any, NamedTuple

from .codec import is_record_or_enum_class, list_fields
from .nondeterminism import differs_between_replicas, name_constant_sets, parse_helpers, shows_order
from .source_analysis import (
    is_application_code,
    is_application_module,
    is_nondeterministic,
    name_routine,
)
from .unsaved_state import MUTATORS

__all__ = ["list_outside_values"]

ENVIRONMENT = frozenset({
    "os.getenv", "os.getenvb", "posix.getcwd", "posix.getlogin", "posix.getuid", "posix.uname",
    "posix.cpu_count", "getpass.getuser", "socket.getfqdn", "platform.uname", "Path.cwd",
    "Path.home", "posixpath.expanduser", "posixpath.expandvars", "argparse.parse_args",
    "argparse.parse_known_args", "posix.listdir", "posix.scandir", "posix.stat", "posix.access",
    "os.walk", "glob.glob", "glob.iglob", "genericpath.exists", "genericpath.isfile",
    "genericpath.isdir", "genericpath.getsize", "genericpath.getmtime", "builtins.input",
    "_sqlite3.connect", "shelve.open", "configparser.read", "request.urlopen",
})  # fmt: skip
"""Functions that tell how or where a process was started, or what its machine has stored."""
FILE_READERS = frozenset({
    "open", "read_text", "read_bytes", "exists", "is_file", "is_dir", "stat", "iterdir", "glob",
    "rglob",
})  # fmt: skip
"""Methods of a path. Few expressions show their type, so these are known by name."""
OUTSIDE_MODULES = ("subprocess", "tarfile", "zipfile")
LOADERS = ("configure", "from_", "load", "read", "reload")
"""How the methods begin by which an object of settings fills itself."""
CONSTRUCTORS = ("__init__", "__post_init__")
LONGEST_PATH = 4
"""A loop such as ``x = x.next`` would otherwise never end."""

Path = tuple[object, ...]
Function = ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda


def _split(x: ast.AST) -> tuple[ast.AST, Path]:
    """Split ``a.b["c"]`` into ``a`` and its path, which ends before a key that is computed."""
    match x:
        case ast.Attribute(owner, step) | ast.Subscript(owner, ast.Constant(step)):
            root, path = _split(owner)
            return root, (*path, step)
        case _:
            return x, ()


def _find_changed(call: ast.Call) -> ast.expr | None:
    """Return what a call changes, as far as its name tells."""
    match call:
        case ast.Call(ast.Name("setattr" | "shuffle") | ast.Attribute(_, "shuffle"), [owner, *_]):
            return owner
        case ast.Call(ast.Attribute(owner, name)) if name in MUTATORS or name.startswith(LOADERS):
            return owner
        case _:
            return None


class _Module:
    """The syntax tree of a module, and what is assigned to each name of each scope in it."""

    def __init__(self, file: str, source: str) -> None:
        self.file, self.tree = file, ast.parse(source)
        self.parents = {y: x for x in ast.walk(self.tree) for y in ast.iter_child_nodes(x)}
        self.names = defaultdict[ast.AST, set[str]](set)
        self.functions: dict[tuple[int, str], list[ast.AST]] = defaultdict(list)
        self.classes: dict[str, list[ast.AST]] = defaultdict(list)
        self.calls: dict[str, list[ast.Call]] = defaultdict(list)
        written = [x for node in self.parents for x in self._list_writes(node)]
        outer = [x for x in self.parents if isinstance(x, ast.Global | ast.Nonlocal)]
        for name, place, path, _ in written:
            if path is None:
                self.names[self._find_enclosing(place)].add(name)
        for declaration in outer:
            self.names[self._find_enclosing(declaration)] -= {*declaration.names}
        self.values = defaultdict[tuple[ast.AST, str], list[tuple[Path, ast.AST]]](list)
        for name, place, path, value in written:
            self.values[self.find_scope(name, place), name].append((path or (), value))

    def _list_writes(self, x: ast.AST) -> Iterator[tuple[str, ast.AST, Path | None, ast.AST]]:
        """Yield a name, where it is written, the path that changes or None for all, and a value."""
        match x:
            case ast.Name(ctx=ast.Store()) | ast.Attribute(ctx=ast.Store()) | ast.Subscript(
                ctx=ast.Store()
            ):  # fmt: skip
                yield from self._list_changes(x, self._find_assigned(x))
            case ast.Call(called):
                self.calls[ast.unparse(called)].append(x)
            case ast.Expr(ast.Call() as call) if owner := _find_changed(call):
                changes = self._list_changes(owner, call)
                yield from ((name, at, path or (), value) for name, at, path, value in changes)
            case ast.alias(name, asname):
                yield asname or name.partition(".")[0], x, None, x
            case ast.arg(name):
                yield name, x, None, x
            case ast.ClassDef(name):
                self.classes[name].append(x)
                yield name, x, None, x
            case ast.FunctionDef(name):
                self.functions[min([x.lineno, *(y.lineno for y in x.decorator_list)]), name] += [x]
                yield name, x, None, x
            case ast.Lambda():
                self.functions[x.lineno, "<lambda>"].append(x)
            case _:
                pass

    def _find_assigned(self, target: ast.AST) -> ast.AST | None:
        match parent := self.parents[target]:
            case ast.Tuple(targets) | ast.List(targets):
                whole = self._find_assigned(parent)
                if isinstance(whole, ast.Tuple) and isinstance(self.parents[parent], ast.Assign):
                    pairs = dict[ast.AST, ast.AST](zip(targets, whole.elts, strict=False))
                    return pairs[target] if len(targets) == len(whole.elts) else whole
                return whole
            case ast.Starred():
                return self._find_assigned(parent)
            case _:
                sources = (getattr(parent, n, None) for n in ("value", "iter", "context_expr"))
                return next(filter(None, sources), None)

    def _list_changes(
        self, target: ast.AST, value: ast.AST | None
    ) -> Iterator[tuple[str, ast.AST, Path | None, ast.AST]]:
        root, path = _split(target)
        while isinstance(root, ast.Subscript):
            root, path = _split(root.value)
        if isinstance(root, ast.Name) and value is not None:
            yield root.id, root, None if root is target else path, value
            while target is not self.tree:
                if isinstance(target := self.parents[target], ast.If | ast.Match):
                    yield root.id, root, path, next(ast.iter_child_nodes(target))

    def list_settings(self, parameter: ast.arg) -> Iterator[ast.AST]:
        """Yield the arguments of each call, if the parameter's function assigns globals."""
        owner = self._find_enclosing(parameter)
        if isinstance(owner, ast.FunctionDef) and ast.Global in map(type, owner.body):
            yield from (y for x in self.calls[owner.name] for y in (*x.args, *x.keywords))

    def find_lasting_write(self, value: ast.AST) -> ast.stmt | None:
        """Return the statement that gives a value to a global or an attribute, unless the module
        sorts that later."""
        if not isinstance(x := self.parents.get(value), ast.For | ast.Assign | ast.AnnAssign):
            return None
        if isinstance(self._find_enclosing(x), Function) and not ast.unparse(x).startswith("self."):
            return None
        names = (ast.unparse(y) for y in ast.walk(x) if isinstance(y, ast.Name | ast.Attribute))
        return None if any(self.calls.get(f"{name}.sort") for name in names) else x

    def _find_enclosing(self, x: ast.AST) -> ast.AST:
        while x is not self.tree and not isinstance(x := self.parents[x], Function | ast.ClassDef):
            pass
        return x

    def find_scope(self, name: str, x: ast.AST) -> ast.AST:
        scope = first = self._find_enclosing(x)
        while scope is not self.tree and (
            name not in self.names[scope] or (isinstance(scope, ast.ClassDef) and scope != first)
        ):
            scope = self._find_enclosing(scope)
        return scope


_parse_module = lru_cache(64)(_Module)


class _Place(NamedTuple):
    """A node of a module with these ``globals``, and the path that is read from its value."""

    module: _Module
    globals: dict[str, Any]
    node: ast.AST
    path: Path = ()

    def at(self, node: ast.AST, path: Path = ()) -> _Place:
        return _Place(self.module, self.globals, node, path[:LONGEST_PATH])

    def evaluate(self, x: ast.AST) -> object:
        """Return the value of a global name, or of an attribute of a module or class."""
        if isinstance(x, ast.Name) and self.module.find_scope(x.id, x) is self.module.tree:
            return self.globals.get(x.id, vars(builtins).get(x.id))
        if isinstance(x, ast.Attribute):
            owner = self.evaluate(x.value)
            return getattr(owner, x.attr, None) if isinstance(owner, ModuleType | type) else None
        return None

    def list_values(self, scope: ast.AST, name: str, path: Path) -> Iterator[_Place]:
        for changed, value in self.module.values.get((scope, name), ()):
            if all(a == b for a, b in zip(changed, path, strict=False)):
                yield self.at(value, path[len(changed) :])


class _Slicer:
    """Each ``follow`` method yields where a value comes from. None stands for a cause."""

    def __init__(self, kind: type) -> None:
        self.kind = kind
        modules = (x for name, x in [*sys.modules.items()] if is_application_module(name, kind))
        classes = {kind, *(y for x in modules for y in vars(x).values() if isinstance(y, type))}
        self.method_names = {n for x in classes if is_application_code(x, kind) for n in dir(x)}

    def open(self, namespace: dict[str, Any], file: str | None = None) -> Iterator[_Place]:
        """Yield a module, if it is the application's and has source text."""
        file = file or namespace.get("__file__") or ""
        if is_application_module(str(namespace.get("__name__")), self.kind):
            with suppress(SyntaxError):
                module = _parse_module(file, "".join(linecache.getlines(file)))
                yield _Place(module, namespace, module.tree)

    def open_class(self, kind: type) -> Iterator[_Place]:
        for base in kind.__mro__:
            for home in self.open(getattr(sys.modules.get(base.__module__), "__dict__", {})):
                yield from map(home.at, home.module.classes.get(base.__name__, ()))

    def is_log(self, place: _Place, x: ast.AST) -> bool:
        """Whether a statement only prints, logs, or tells a global object such as a metric."""
        match x:
            case ast.If(_, body, otherwise):
                return all(self.is_log(place, y) for y in (*body, *otherwise))
            case ast.Expr(ast.Call(called)):
                while isinstance(root := _split(called)[0], ast.Call):
                    called = root.func
                if ast.unparse(root) == "self" and (path := _split(called)[1]):
                    return isinstance(getattr(self.kind, str(path[0]), None), Logger)
                if re.fullmatch(r"_?log(ger)?\.(debug|info|warning|error)", ast.unparse(called)):
                    return True
                if isinstance(value := place.evaluate(root), ModuleType):
                    return value.__name__ in ("logging", "warnings", "sys")
                return value is print or not (value is None or callable(value))
            case _:
                return False

    def reads_file(self, place: _Place, called: object, x: ast.Call) -> bool:
        """Whether a call reads a file. One that opens it only to write passes nothing on."""
        options = [*x.args[called is open :], *(keyword.value for keyword in x.keywords)]
        if any(re.fullmatch("'[wax][bt]?'", ast.unparse(mode)) for mode in options):
            return False
        if isinstance(x.func, ast.Attribute) and x.func.attr in FILE_READERS:
            owner = x.func.value
            is_path = "Path(" in ast.unparse(owner) or isinstance(
                place.evaluate(owner), os.PathLike
            )
            return is_path or x.func.attr not in self.method_names
        return called is open

    def follow(self, place: _Place) -> Iterator[_Place | None]:
        x, path = place.node, place.path
        if statement := place.module.find_lasting_write(x):
            if shows_order(statement, name_constant_sets(x, place.evaluate)):
                yield None
        match x:
            case ast.Attribute() | ast.Subscript(_, ast.Constant()):
                root, steps = _split(x)
                yield place.at(root, steps + path)
            case ast.Name(name, ast.Load()):
                yield from self.follow_name(place, name)
            case ast.alias():
                yield from self.follow_import(place, x)
            case ast.Dict(keys, values) if path and all(isinstance(k, ast.Constant) for k in keys):
                read = [v for k, v in zip(keys, values, strict=True) if vars(k)["value"] == path[0]]
                yield from (place.at(v, path[1:]) for v in read or values)
            case ast.Call():
                yield from self.follow_call(place, x)
            case ast.FunctionDef(_, given, body):
                yield from (place.at(y) for y in (given, *body))
            case ast.Assign([ast.Name(name)]) | ast.AnnAssign(ast.Name(name)) if (
                place.module.find_scope(name, x) is not place.module.tree
            ):
                pass  # a local variable counts where it is read
            case ast.arg():
                yield from map(place.at, place.module.list_settings(x))
            case ast.ClassDef() | ast.Import() | ast.ImportFrom():
                pass
            case _ if not self.is_log(place, x):
                yield from map(place.at, ast.iter_child_nodes(x))
            case _:
                pass

    def follow_name(self, place: _Place, name: str) -> Iterator[_Place | None]:
        scope, path = place.module.find_scope(name, place.node), place.path
        if scope is place.module.tree:
            yield from self.follow_value(place.globals.get(name), path)
            if name not in place.module.names[scope]:
                yield from place.list_values(scope, "*", (name, *path))
        if name not in ("self", "cls"):
            yield from place.list_values(scope, name, path)
        elif path and isinstance(owner := place.module.parents.get(scope), ast.ClassDef):
            is_ours = any(x.node is owner for x in self.open_class(self.kind))
            kind = self.kind if is_ours else place.globals.get(owner.name)
            if isinstance(kind, type) and path[0] not in _list_field_names(kind):
                yield from self.follow_value(kind, path)

    def follow_import(self, place: _Place, x: ast.alias) -> Iterator[_Place | None]:
        statement, name, path = place.module.parents[x], x.name, place.path
        if isinstance(statement, ast.ImportFrom):
            path = path if name == "*" else (name, *path)
            name = "." * statement.level + (statement.module or "")
        elif x.asname is None:
            name = name.partition(".")[0]
        with suppress(ImportError):
            module = sys.modules.get(resolve_name(name, place.globals.get("__package__")))
            yield from self.follow_value(module, path)

    def follow_value(self, value: Any, path: Path) -> Iterator[_Place | None]:
        """Follow an object that exists. Only source text shows where a number came from."""
        is_environment = value is os.environ or value is sys.argv
        is_environment |= callable(value) and getattr(value, "__module__", "") in OUTSIDE_MODULES
        if is_environment or is_nondeterministic(value) or name_routine(value) in ENVIRONMENT:
            yield None
        elif inspect.isroutine(value):
            function = inspect.unwrap(getattr(value, "__func__", value))
            if isinstance(function, FunctionType):
                code = function.__code__
                for home in self.open(function.__globals__, code.co_filename):
                    key = code.co_firstlineno, code.co_name
                    yield from map(home.at, home.module.functions.get(key, ()))
        elif isinstance(value, dict | list | tuple):  # a decorator may have filled it
            held: dict[object, Any] = value if isinstance(value, dict) else dict(enumerate(value))
            for x in [held[path[0]]] if path and path[0] in held else held.values():
                if callable(x):
                    yield from self.follow_value(x, ())
        elif path and isinstance(name := path[0], str):
            homes = [*self.open(vars(value))] if isinstance(value, ModuleType) else []
            homes += self.open_class(value) if isinstance(value, type) else ()
            for home in homes:
                yield from home.list_values(home.node, name, path[1:])
                if name in home.module.names[home.node]:
                    break  # it overrides those of the bases
            member = inspect.getattr_static(value, name, None)
            if isinstance(member, classmethod) and isinstance(value, type):
                member = getattr(value, name)
            if value is not None:
                yield from self.follow_value(member, path[1:])

    def follow_call(self, place: _Place, x: ast.Call) -> Iterator[_Place | None]:
        called, path = place.evaluate(x.func), place.path
        differs = called is not hash and differs_between_replicas(called, x)
        if differs or self.reads_file(place, called, x):
            yield None
        fields = _list_field_names(called) if is_record_or_enum_class(called) else []
        given: dict[object, ast.expr] = dict(zip(fields, x.args, strict=False))
        given |= {keyword.arg: keyword.value for keyword in x.keywords}
        if isinstance(called, type):
            yield from self.follow_new_instance(called, path, given)
        match x:
            case ast.Call(ast.Attribute(owner, "get"), [ast.Constant(key), *_]) if (
                isinstance(table := place.evaluate(owner), dict) and key in table
            ):
                yield place.at(owner, (key, *path))
            case _:
                yield place.at(x.func)
        if path and isinstance(called, type) and path[0] in (*given, *fields):
            yield from (place.at(y, path[1:]) for n, y in given.items() if n in (path[0], None))
        else:
            yield from map(place.at, [*x.args, *x.keywords])

    def follow_new_instance(
        self, kind: type, path: Path, given: Collection[object] = ()
    ) -> Iterator[_Place | None]:
        """Follow the defaults and the constructor, as far as they set the attribute of the path."""
        if path and inspect.isroutine(inspect.getattr_static(kind, str(path[0]), None)):
            yield from self.follow_value(kind, path)
            path = ()
        for name in path[:1] or _list_field_names(kind):
            if name not in given and None not in given:
                yield from self.follow_value(kind, (name, *path[1:]))
        for home in self.open_class(kind):
            for made in (x for n in CONSTRUCTORS for x in home.list_values(home.node, n, ())):
                yield from made.list_values(made.node, "self", path) if path else [made]


def _list_field_names(kind: Any) -> list[str]:
    """List the attributes that each instance has for itself, and whose default is in the class."""
    if is_record_or_enum_class(kind):
        return [] if issubclass(kind, Enum) else [name for name, _, _ in list_fields(kind)]
    return []


def list_outside_values(
    kind: type, commands: Collection[str], records: Collection[type], saved: Collection[str]
) -> Iterator[str]:
    """Yield each cause in the commands, and in the first values of the ``saved`` attributes."""
    slicer, seen = _Slicer(kind), set[tuple[ast.AST, Path]]()
    starts = {"__init__": [*slicer.follow_new_instance(kind, ())]}
    starts["__init__"] += (x for name in saved for x in slicer.follow_value(kind, (name,)))
    for name in commands:
        helpers = parse_helpers(kind, name, records)
        starts[name] = [x for helper in helpers for x in slicer.follow_value(helper, ())]
    for name, found in starts.items():
        pending = [*filter(None, found)]
        for place in pending:
            if (place.node, place.path) in seen:
                continue
            seen.add((place.node, place.path))
            sources = [*slicer.follow(place)]
            pending += filter(None, sources)
            if None in sources:
                x = place.node
                while isinstance(parent := place.module.parents[x], ast.Attribute):
                    x = parent
                yield (
                    f"{place.module.file}:{vars(x)['lineno']}: {kind.__name__}.{name} depends on "
                    f"{ast.unparse(x)}, which may differ on each replica; pass the value as an "
                    "argument of a command"
                )
