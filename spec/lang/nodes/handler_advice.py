"""Fit the diagnostic of an exception to node code: the user's own line, and advice for a handler.

A variant often fails in its base's file, which its author has never opened. And the usual advice,
``require``, is for the actions of a specification.
"""

from __future__ import annotations

import ast
import inspect
import re
import sys
import traceback
from dataclasses import FrozenInstanceError
from difflib import get_close_matches
from types import FrameType
from typing import Any

from ..callees import names_in
from ..diagnostics import Diagnostic
from ..errors import Span, SpecError
from ..node import node_types
from ..source import member_span, node_at, span_of, text_of
from .description import is_node_class, roles_of
from .life_cycle import is_user_module

__all__ = ["advise_on_constant", "advise_on_missing_name", "fit_to_handler", "is_users"]

PACKAGE = __name__.partition(".")[0]


def is_users(definition: object) -> bool:
    """Return whether a class or function is neither ours nor of the standard library."""
    module = getattr(definition, "__module__", "")
    return is_user_module(module) and not module.startswith(f"{PACKAGE}.")


def fit_to_handler(error: SpecError, raised: BaseException) -> SpecError:
    """Return the error, changed if a method of a node has raised it."""
    frames = [x for x, _ in traceback.walk_tb(raised.__traceback__)]
    frames = [x for x in frames if is_node_class(type(x.f_locals.get("self")))]
    if not frames or error.span is None:
        return error
    if error.code == Diagnostic.PYTHON_ERROR.code:
        error.advice = "correct the expression, or guard it with an `if`"
    cls = type(frames[-1].f_locals["self"])
    own = [x for c in filter(is_users, cls.__mro__) for x in vars(c).values()]
    methods = [x for x in own if inspect.isfunction(x) and not x.__name__.startswith("__")]
    error.advised(_advise(error, raised, cls, frames[-1]))
    ours = (x for x in frames if x.f_globals["__name__"].startswith(f"{PACKAGE}."))
    if methods and any(x.f_code.co_filename == error.span.file for x in ours):
        _blame_variant(error, raised, cls, methods)
    return error


def advise_on_missing_name(name: str, cls: type[Any]) -> str | None:
    """Return the import or the ``self.`` that gives a method of a node class some name."""
    if hasattr(cls, name) or name in cls.__dataclass_fields__:
        return f"write `self.{name}`"
    homes = [PACKAGE, *(x.__module__ for x in reversed(cls.__mro__[1:]) if is_node_class(x))]
    home = next((x for x in homes if hasattr(sys.modules.get(x), name) and ".lang" not in x), None)
    return home and f"add `from {home} import {name}`"


def advise_on_constant(error: SpecError, name: str, cluster: type[Any]) -> SpecError:
    """Move the error of an unbound constant from a model of the base to the user's declaration."""
    bases = (sys.modules[x.__module__] for x in cluster.__mro__ if not is_users(x))
    file = error.span and error.span.file
    base = next((x for x in bases if file and getattr(x, "__file__", None) == file), None)
    owners = [x for x in (*roles_of(cluster), cluster) if is_users(x) and name in dir(x)]
    if base is None or not owners or not roles_of(cluster):
        return error
    error.span = member_span(owners[0], name) or error.span
    return error.advised(
        f"the models of the base do not set it; give `--const {name}=...`, or write a plain value "
        f"here, or copy each model with `replace(model, protocol={owners[0].__name__}, "
        f'constants={{**model.constants, "{name}": ...}}, expect=None)` into your MODELS'
    )


def _advise(
    error: SpecError, raised: BaseException, cls: type[Any], frame: FrameType
) -> str | None:
    assert error.span is not None
    match raised, node_at(error.span):
        case IndexError(), ast.Subscript(value, position):
            sequence, index = ast.unparse(value), ast.unparse(position)
            if index in ("0", "-1"):
                return f"test for an empty one first: `... if {sequence} else ...`"
            guard = f"test it first: `0 <= {index} < len({sequence})`"
            if isinstance(position, ast.Name | ast.Attribute):
                return f"if {index} counts from 1, write `{sequence}[{index} - 1]`; or {guard}"
            return guard
        case KeyError(), ast.Subscript(value, key) if error.code == Diagnostic.KEY_MISSING.code:
            table, name = ast.unparse(value), ast.unparse(key)
            return f"test `{name} in {table}` first, or write `{table}.get({name}, default)`"
        case NameError(name=str(name)), _:
            return advise_on_missing_name(name, cls)
        case AttributeError(name="append", obj=tuple()), _:
            return "a tuple cannot change; assign a longer one, as in `self.log += (entry,)`"
        case AttributeError(name="add" | "remove" | "discard", obj=frozenset()), _:
            return "a frozenset cannot change; assign another, with `|= {x}` or `-= {x}`"
        case FrozenInstanceError(), ast.Attribute(record, name):
            copy = f"dataclasses.replace({ast.unparse(record)}, {name}=...)"
            return f"a record cannot change; make another, with `{copy}`"
        case AttributeError(name=str(name), obj=owner), _:
            return _advise_on_attribute(name, owner, cls)
        case RuntimeError(), _ if "during iteration" in str(raised):
            return "loop over a copy, as in `for key in list(self.table):`"
        case RecursionError(), ast.Call(ast.Attribute(ast.Name("self"), name)):
            return f"to call the method of the base, write `super().{name}(...)`"
        case TypeError(), ast.Call() as call if error.code == Diagnostic.PYTHON_ERROR.code:
            return _advise_on_call(call, cls, frame)
        case TypeError(), ast.Subscript(value, position, ast.Store()) if "tuple" in str(raised):
            old, i = ast.unparse(value), ast.unparse(position)
            return f"a tuple cannot change; write `{old} = {old}[: {i}] + (x,) + {old}[{i} + 1 :]`"
        case TypeError(), _ if "concatenate tuple" in str(raised):
            return "a tuple of one item needs a comma, as in `self.log += (entry,)`"
        case _:
            return None


def _advise_on_attribute(name: str, owner: Any, cls: type[Any]) -> str | None:
    if owner is super:
        return f"write `super().{name}`"
    if owner is None:
        return None
    is_node = isinstance(owner, cls | super)
    fields = [*getattr(cls if is_node else owner, "__dataclass_fields__", ())]
    known = [x for x in {*dir(cls if is_node else owner), *fields} - {name} if x[0] != "_"]
    alike = [x for x in fields if name in x.split("_")] or get_close_matches(name, known, 1)
    guess = f"did you mean `{'` or `'.join(alike)}`? " if alike else ""
    if isinstance(owner, super):
        return f"{guess}The base has no method {name}(), and a field is read from `self`"
    if not is_node:
        return None if hasattr(owner, "__record__") else guess.strip()
    ids = node_types(cls).id.__name__
    return (
        f"{guess}A node sees only its own fields: {', '.join(fields)}. All nodes are `{ids}`, as "
        f"in `len({ids})`. Declare a new field in the class, as in `{name}: int = 0`"
    )


def _advise_on_call(call: ast.Call, cls: type[Any], frame: FrameType) -> str | None:
    """Show the parameters of a method of the node, or of a record."""
    match call.func:
        case ast.Attribute(ast.Name("self") | ast.Call(ast.Name("super")), name):
            if not inspect.isfunction(callee := getattr(cls, name, None)):
                return f"{name} is no method; leave out the parentheses"
            parameters = [*inspect.signature(callee).parameters]
            if parameters[:1] != ["self"]:
                return f"write `def {name}({', '.join(['self', *parameters])})`"
            return f"write `{ast.unparse(call.func)}({', '.join(parameters[1:])})`"
        case ast.Name(name) if isinstance(record := frame.f_globals.get(name), type):
            if "__dataclass_fields__" in vars(record):
                return f"write `{name}({', '.join(inspect.signature(record).parameters)})`"
            is_bare = is_users(record) and "__init__" not in vars(record)
            return f"write `@record`, from ballotproof, above `class {name}`" if is_bare else None
        case _:
            return None


def _blame_variant(
    error: SpecError, raised: BaseException, cls: type[Any], methods: list[Any]
) -> None:
    """Find the user's part in an error of the base's code: an override with other parameters, one
    that leaves out what the base does to the field, or else the last call of the user's."""
    assert error.span is not None
    used = set(re.findall(r"self\.(\w+)", text_of(error.span)))
    for method in methods:
        name = method.__name__
        base = next(
            (vars(x)[name] for x in cls.__mro__ if not is_users(x) and name in vars(x)), None
        )
        if not inspect.isfunction(base):
            continue
        wanted, names = [*inspect.signature(base).parameters], {*names_in(method.__code__)}
        if name in used and method.__code__.co_argcount != len(wanted):
            error.blamed = span_of(method)
            error.advice = f"keep the parameters of the base: `def {name}({', '.join(wanted)})`"
            return
        text = inspect.getsource(base)
        forgotten = [x for x in sorted(used - names) if f"self.{x} = " in text]
        if forgotten and "super" not in names:
            error.blamed = span_of(method)
            call = f"super().{name}({', '.join(wanted[1:])})"
            error.advice = f"the base's {name}() sets {forgotten[0]}; call `{call}` first"
            break
    files = {x.__code__.co_filename for x in methods}
    for x in (x for x in traceback.extract_tb(raised.__traceback__) if x.filename in files):
        line, column = x.lineno or 1, x.colno or 0
        error.blamed = Span(x.filename, line, column, x.end_lineno or line, x.end_colno or column)
