"""Advice for a file of node code that cannot be imported: where a name is, and how it is used."""

from __future__ import annotations

import ast
import inspect
import pkgutil
import sys
import traceback
from difflib import get_close_matches
from importlib import import_module
from pathlib import Path
from types import ModuleType

from ...spec import nodes as bases
from ...spec.lang.errors import Span, shown_path
from ...spec.lang.model import Model, is_class
from ...spec.lang.nodes.description import is_node_class
from ...spec.lang.source import node_at, tree_of
from ...spec.lang.values import Sort

__all__ = ["advise_on_import", "advise_on_loading"]

PACKAGE = __name__.partition(".")[0]


def advise_on_import(
    error: ImportError, at: Span | None, without_lemmas: tuple[str, ...]
) -> str | None:
    """Return advice for an ``import`` statement that fails. ``without_lemmas`` are how the names
    begin of the proof modules that Raft's rules have replaced."""
    imports = (x for x in ast.walk(tree_of(at.file)) if isinstance(x, ast.ImportFrom)) if at else ()
    statement = next((x for x in imports if at and x.lineno == at.line), None)
    if statement is None or at is None:
        return None
    source, names = statement.module or "", [x.name for x in statement.names]
    if any(f"{source}.{x}".startswith(without_lemmas) for x in names):
        return _advise_on_lemmas_of_feature(at.file)
    if isinstance(error, ModuleNotFoundError):
        last = source.rpartition(".")[2]
        is_ours = source.startswith((PACKAGE, "spec.", "nodes.")) or last == source
        if is_ours and last in _list_bases():
            base = import_module(f"{bases.__name__}.{last}")
            if all(x == "*" or hasattr(base, x) for x in names):  # else it is a file of the user's
                return f"write `from {base.__name__} import {', '.join(names)}`"
        if not source.startswith(PACKAGE):
            return None
    elif not source.startswith(PACKAGE):
        return None
    module = sys.modules.get(source)
    missing = next((x for x in names if not hasattr(module, x)), "")
    if home := _find_home(missing, at.file, _list_bases()):
        return f"import {missing} by `from {home} import {missing}`"
    if module is None:
        listed = f"the bases are in {bases.__name__}: {', '.join(_list_bases())}"
        return listed if "node" in source else None
    classes = [k for k, x in vars(module).items() if getattr(x, "__module__", "") == source]
    if close := get_close_matches(missing, [x for x in dir(module) if x[0] != "_"], 3):
        return f"did you mean `{'` or `'.join(close)}`?"
    return (
        f"that module defines {', '.join(classes)}" if source.startswith(bases.__name__) else None
    )


def _advise_on_lemmas_of_feature(file: str) -> str:
    """A saved proof imports its variant from the file beside it."""
    sources = (x.module for x in ast.walk(tree_of(file)) if isinstance(x, ast.ImportFrom))
    beside = (Path(file).with_name(f"{x}.py") for x in sources)
    variant = next((shown_path(str(x)) for x in beside if x.is_file()), "VARIANT.py")
    return (
        "features, members and snapshots are proved by the rules of Raft, and have no lemmas; "
        f"write this proof again with `ballotproof prove {variant} --write {shown_path(file)} "
        "--force`"
    )


def advise_on_loading(error: BaseException, at: Span | None) -> str | None:
    """Return advice for an exception in a declaration at the top level of a file."""
    if at is None:
        return None
    if isinstance(error, NameError) and error.name:
        return _advise_on_name(error.name, at)
    frames = [x for x, _ in traceback.walk_tb(error.__traceback__)]
    names = next((x.f_globals for x in frames if x.f_code.co_filename == at.file), {})
    is_misuse = isinstance(error, TypeError)
    match node_at(at) or _find_class(at):
        case ast.ClassDef(name, written) if is_misuse:
            return _advise_on_bases(name, [names.get(ast.unparse(x)) for x in written])
        case ast.Call(ast.Name("Durable" | "Volatile" as mark)):
            return f"{mark} is part of the type, as in `count: {mark}[int] = 0`"
        case ast.Call(ast.Name(name)) if is_node_class(names.get(name)):
            return f"name the class without parentheses, `{name}`; the cluster creates its nodes"
        case ast.Call(ast.Name(name)) if is_misuse and is_class(names.get(name), Sort):
            return (
                f"a model gives an element of {name} by its number, from 1, as in "
                '`constants={"leader": 1}`; a class declares it as '
                f"`leader = Const[{name}]()`"
            )
        case ast.Call(ast.Name(name), _, given) if names.get(name) is Model:
            known = [*inspect.signature(Model).parameters]
            if unknown := next((x.arg for x in given if x.arg and x.arg not in known), None):
                close = "".join(f"`{x}=`, or " for x in get_close_matches(unknown, known, 1, 0.75))
                return (
                    f"write {close}`sizes={{Id: 3}}` for a number of nodes or values, or "
                    f'`constants={{"{unknown}": ...}}` for a constant'
                )
            return None
        case ast.Subscript(ast.Name("Node")):
            return "write `Node[Id, Message]`, or `Node[Id, Message, Output]` if it has outputs"
        case _:
            return None


def _list_bases() -> list[str]:
    names = (x.name for x in pkgutil.iter_modules(bases.__path__))
    return [x for x in names if not x.endswith(("progress", "intermediate"))]


def _find_home(name: str, file: str, others: list[str]) -> str | None:
    """Return the module to import a name from: the package, a base that the file imports already or
    one that it extends, or else one of some ``others``."""
    if name in import_module(PACKAGE).__all__:
        return PACKAGE
    if name == "fact":
        return f"{PACKAGE}.spec.machine.language"
    imported = (getattr(x, "module", None) or "" for x in tree_of(file).body)
    homes = [x for x in imported if x.startswith(f"{bases.__name__}.") and x in sys.modules]
    nodes = [x for home in homes for x in vars(sys.modules[home]).values() if is_node_class(x)]
    homes += [x.__module__ for cls in nodes for x in cls.__mro__ if ".lang." not in x.__module__]
    for home in (*homes, *(f"{bases.__name__}.{x}" for x in others)):
        if home.startswith(bases.__name__) and hasattr(module := import_module(home), name):
            if getattr(getattr(module, name), "__module__", home).startswith((PACKAGE, "types")):
                return home
    return None


def _advise_on_name(name: str, at: Span) -> str | None:
    for x in tree_of(at.file).body:
        is_class = isinstance(x, ast.ClassDef) and x.name == name
        if x.lineno > at.line and (is_class or ast.unparse(x).startswith(f"{name} =")):
            return f"{name} is defined later, in line {x.lineno}; move it above this line"
    if (home := _find_home(name, at.file, [])) not in (None, PACKAGE):
        return f"add `from {home} import {name}`"
    for module in ("dataclasses", "enum", "typing"):
        if home is None and name in import_module(module).__all__:
            return f"add `from {module} import {name}`"
    if home is None and _find_class(at):
        home = _find_home(name, at.file, _list_bases())
        return home and f"add `from {home} import {name}`"
    return None


def _find_class(at: Span) -> ast.ClassDef | None:
    classes = (x for x in tree_of(at.file).body if isinstance(x, ast.ClassDef))
    return next((x for x in classes if x.lineno == at.line), None)


def _advise_on_bases(name: str, given: list[object]) -> str | None:
    for module in (x for x in given if isinstance(x, ModuleType)):
        own = (x for x in vars(module).values() if getattr(x, "__module__", "") == module.__name__)
        if node := next(filter(is_node_class, own), None):
            short = module.__name__.rpartition(".")[2]
            return f"{short} is a module; write `class {name}({short}.{node.__name__})`"
    classes = [x for x in given if isinstance(x, type)]
    for i, base in enumerate(classes):
        if later := next((x for x in classes[i + 1 :] if issubclass(x, base)), None):
            return f"{later.__name__} extends {base.__name__} already; leave out {base.__name__}"
    return None
