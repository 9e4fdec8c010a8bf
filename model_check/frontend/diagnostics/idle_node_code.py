"""Warn of what a user has written for a node, and that can never run or have an effect.

In a variant, the base's code runs in its place, so the check would pass without testing anything.
"""

from __future__ import annotations

import ast
import sys
from collections.abc import Iterator
from dataclasses import is_dataclass
from difflib import SequenceMatcher, get_close_matches
from inspect import getattr_static, isfunction
from pathlib import Path
from typing import Any

from ....spec.lang.callees import names_in, reachable_functions
from ....spec.lang.contract import Contract
from ....spec.lang.errors import Span, SpecError
from ....spec.lang.node import EFFECTS, HANDLERS, may_be_called_back, overrides
from ....spec.lang.nodes.description import LOG_METHODS, is_layer, is_node_class, roles_of
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.source import annotated_names, class_ast, method_ast, name_span, span_in, tree_of
from ...explore.system import Gap, Mistake, Note, Remark
from .lost_effects import warn_of_lost_effects
from .unchecked_code_warnings import is_used_in_sibling_file

__all__ = ["is_misspelt", "warn_of_idle_node_code"]

Warnings = Iterator[Remark]

NEEDED_HANDLERS = ("on_start", "on_message", "on_timeout")
"""A base does nothing without these. A variant may well take its requests in another way."""
OWN_CONSTANT = "the base reads the constant of its own file; override the methods that use it"
LEAST_LIKENESS = 0.6
"""A name of the base is suggested from this ratio of difflib on, as by ``get_close_matches``."""
MISSPELT = 0.8
"""From this ratio on, which one wrong letter of five still reaches, the name counts as a typo."""
SAME_PARAMETERS = 0.25
"""What the same names of parameters add to that ratio."""


def warn_of_idle_node_code(cluster: type[Any]) -> Warnings:
    """Yield nothing for a protocol that is not node code."""
    if not (roles := roles_of(cluster)):
        return
    functions = [f for cls in (cluster, *roles) for f in reachable_functions(cls)]
    # A misspelt override may call `super()` by its own wrong name, which is no use of it.
    named = {x for f in functions for x in names_in(f.__code__) if x != f.__name__}
    for role in roles:
        for cls in (x for x in role.__mro__ if is_users(x)):
            try:
                class_ast(cls)
            except SpecError:  # it has no source text
                continue
            yield from _warn_of_members(cluster, role, cls, named)
            yield from _warn_of_constants(role, cls)
    for cls in (x for x in cluster.__mro__ if is_users(x) and not is_layer(x)):
        yield from _warn_of_node_methods(cluster, cls)


def _warning(message: str, at: Span, advice: str) -> Remark:
    return Note(message, at, advice, urgent=True)


def is_misspelt(name: str, inherited: str) -> bool:
    """Whether a member that nothing uses has nearly the name of an inherited one."""
    likeness = SequenceMatcher(None, name.lower(), inherited.lower()).ratio()
    return likeness >= MISSPELT or sorted(name) == sorted(inherited)


def _is_used_nearby(name: str, file: str, *, in_siblings: bool = False) -> bool:
    """Whether the file reads such an attribute."""
    reads = (x for x in ast.walk(tree_of(file)) if isinstance(x, ast.Attribute))
    is_read = any(x.attr == name and ast.unparse(x.value) != "super()" for x in reads)
    return is_read or (in_siblings and is_used_in_sibling_file(name, Path(file)))


def _is_of_another_feature(role: type[Any], name: str) -> bool:
    """Whether a class with features of Raft has a method that only further ones would call."""
    if not any(x.__name__ == "Feature" and not is_users(x) for x in role.__mro__):
        return False
    from ....spec.nodes import features  # noqa: PLC0415  # it is slow, unless the role has done so

    return any(hasattr(getattr(features, x), name) for x in features.__all__)


def _warn_of_members(
    cluster: type[Any], role: type[Any], cls: type[Any], named: set[str]
) -> Warnings:
    file, tree = class_ast(cls)
    others = [x for x in role.__mro__ if x is not cls]
    inherited = {name: x for c in reversed(others) for name, x in vars(c).items()}
    is_variant = sum(map(is_node_class, role.__mro__)) > 2  # itself, a base and `Node`
    for member in tree.body:
        if isinstance(member, ast.FunctionDef | ast.AsyncFunctionDef):
            yield from warn_of_lost_effects(role, cls, file, member)
        match member:
            case ast.FunctionDef(name) if not name.startswith("__"):
                yield from _warn_of_statements(role, file, member)
                if is_variant:
                    yield from _warn_of_replaced_method(role, inherited, file, member)
                if name in inherited or member.decorator_list:
                    continue
                at, is_of_cluster = name_span(file, member), name in dir(cluster)
                is_step = is_of_cluster and not _is_called_on_self(role, name)
                if name in named and not (is_of_cluster and is_variant) and not is_step:
                    continue
                meant = _guess_method(member, inherited) if is_variant else None
                handler = None if is_variant else _guess_missing_handler(role, member)
                is_override = f"super().{name}(" in ast.unparse(member)
                is_callback = not is_override and may_be_called_back(role, name, named)
                is_typo = meant is not None and meant not in vars(cls) and is_misspelt(name, meant)
                is_combined = _is_of_another_feature(role, name)
                is_advice = not (is_typo or is_override or handler or is_of_cluster or is_combined)
                if is_callback or _is_used_nearby(name, file, in_siblings=is_advice):
                    continue
                if is_combined:
                    advice = "to check it, add the feature that calls it to the bases"
                elif handler:
                    advice = f"rename it to {handler}, which the host calls"
                elif is_of_cluster:
                    advice = _advise_moving(cluster)
                elif meant:
                    advice = f"write `def {meant}(...)` to override that method"
                elif is_node_class(cls) or is_variant:
                    advice = "call it from a handler, or remove it"
                else:
                    continue  # a library's class has methods for other callers
                message = f"{name}() is never called, so it was not checked"
                if (is_typo or is_override) and not is_combined:
                    yield Mistake(f"{name}() overrides nothing, and is never called", at, advice)
                elif is_combined or handler or is_of_cluster:
                    yield Gap(message, at, advice, entry=f"{cls.__name__}.{name}")
                else:
                    yield _warning(message, at, advice)
            case ast.Assign([ast.Name(name)]) | ast.AnnAssign(ast.Name(name)):
                is_new = name not in inherited or isinstance(vars(cls).get(name), type)
                if is_new and (advice := _advise_on_setting(cluster, role, name)):
                    if not _is_used_nearby(name, file):
                        at = span_in(file, member)
                        yield Gap(
                            f"{name} has no effect in {cls.__name__}",
                            at,
                            advice,
                            entry=f"{cls.__name__}.{name}",
                        )
            case _:
                pass


def _warn_of_constants(role: type[Any], cls: type[Any]) -> Warnings:
    """Warn of a constant in a variant's file that has the name of one in its base's file, and that
    nothing reads."""
    file, bases = class_ast(cls)[0], (x for x in role.__mro__ if not is_users(x))
    theirs = {
        name
        for base in filter(is_node_class, bases)
        for name, value in vars(sys.modules[base.__module__]).items()
        if name.isupper() and isinstance(value, int)
    }
    tree = tree_of(file)
    read = {x.id for x in ast.walk(tree) if isinstance(x, ast.Name) and type(x.ctx) is ast.Load}
    for statement in tree.body:
        match statement:
            case ast.Assign([ast.Name(name)]) | ast.AnnAssign(ast.Name(name)):
                if name in theirs - read:
                    yield Gap(
                        f"{name} has no effect", span_in(file, statement), OWN_CONSTANT, entry=name
                    )
            case _:
                pass


def _warn_of_replaced_method(
    role: type[Any], inherited: dict[str, Any], file: str, mine: ast.FunctionDef
) -> Warnings:
    """Warn of an override that lacks ``super()``, if no code of the user's does the base's work."""

    def is_method(name: str) -> bool:
        return isfunction(inherited.get(name))

    name, theirs = mine.name, inherited.get(mine.name)
    if not isfunction(theirs) or is_users(theirs):
        return
    members = (x for c in filter(is_users, role.__mro__) for x in vars(c).items())
    own = {k: x for k, x in members if isfunction(x) and not k.startswith("__")}
    here = {x.attr for x in ast.walk(mine) if isinstance(x, ast.Attribute)}
    anywhere = {x for f in own.values() for x in names_in(f.__code__)}
    calls = {*filter(is_method, names_in(theirs.__code__))}
    stored = _list_stored_fields(method_ast(theirs))
    if name in here:
        return
    if name == "on_message":  # its work is to pass on each class of message
        calls = {x for x in calls if x.startswith("on_")} or calls
        kinds = {x for x in names_in(theirs.__code__) if is_dataclass(theirs.__globals__.get(x))}
        tested = {x for k, f in own.items() if k in (name, *here) for x in names_in(f.__code__)}
        # An override that calls `super()` by its own name does not make anything call it.
        called = {x for k, f in own.items() for x in names_in(f.__code__) if x != k}
        is_lost = called.isdisjoint({name, *calls}) and tested.isdisjoint(kinds)
    elif name in NEEDED_HANDLERS:
        is_lost = here.isdisjoint({*calls, *own.keys() - inherited.keys()})
    else:  # it only keeps a record in new fields
        written = _list_stored_fields(mine)
        new_fields = {x for c in filter(is_users, role.__mro__) for x in annotated_names(c)}
        is_record = (
            bool(written)
            and written <= new_fields
            and here.isdisjoint({*own, *filter(is_method, inherited)})
        )
        moved = {x for f in own.values() for x in _list_stored_fields(method_ast(f))} & stored
        is_lost = is_record and not moved and anywhere.isdisjoint(calls - {*EFFECTS})
    if is_lost and (calls or stored):
        call = f"super().{name}({', '.join(x.arg for x in mine.args.args[1:])})"
        work = f"calls {min(calls)}()" if calls and not stored else f"sets {min(stored)}"
        message = f"{name}() replaces that of the base, which {work}"
        where = "for the base's messages" if name == "on_message" else "in it"
        yield _warning(message, name_span(file, mine), f"call `{call}` {where}")


def _list_stored_fields(method: ast.AST) -> set[str]:
    return {
        x.attr
        for x in ast.walk(method)
        if isinstance(x, ast.Attribute) and type(x.ctx) is ast.Store
    }


def _advise_moving(cluster: type[Any]) -> str:
    bases = ", ".join(x.__name__ for x in cluster.__bases__)
    return f"move it to the cluster, `class {cluster.__name__}({bases}):`"


def _advise_on_setting(cluster: type[Any], role: type[Any], name: str) -> str:
    """Say where an attribute of a node class belongs, if its name has a meaning elsewhere."""
    shipped = [x for x in (*role.__mro__, *cluster.__mro__) if not is_users(x) and not is_layer(x)]
    if isinstance(value := getattr_static(role, name, None), type) and issubclass(value, Contract):
        return f"name its classes: `{value.__name__}(request=..., output=...)`"
    if name in ("PROGRESS", "MODELS"):
        return "write it outside the class"
    if name in ("restart", "timeout", "loses_outputs") and not getattr_static(role, name, True):
        return _advise_moving(cluster)
    if any(name in vars(x) for x in shipped if roles_of(x)):
        return f"give `--const {name}=...`" if name.startswith("max_") else _advise_moving(cluster)
    bases: list[Any] = [x for x in shipped if is_node_class(x)]
    if name.isupper() and any(name in vars(sys.modules[x.__module__]) for x in bases):
        return OWN_CONSTANT
    fields = {k for x in bases for k in x.__dataclass_fields__}
    close = get_close_matches(name, fields, 1, 0.8)
    return f"write `{close[0]}` to change that field of the base" if close else ""


def _is_called_on_self(role: type[Any], name: str) -> bool:
    return any(name in names_in(x.__code__) for x in reachable_functions(role))


def _guess_missing_handler(role: type[Any], mine: ast.FunctionDef) -> str | None:
    """Return a handler that the class lacks, and that takes as many parameters as this method."""
    count = len(mine.args.args) - 1
    fitting = [k for k, x in HANDLERS.items() if len(x) == count and not overrides(role, k)]
    words = {*mine.name.split("_"), *(x.arg for x in mine.args.args)}
    return next((x for x in fitting if count == 2 or words & {x[3:], *HANDLERS[x]}), None)


def _guess_method(mine: ast.FunctionDef, inherited: dict[str, Any]) -> str | None:
    parameters = tuple(x.arg for x in mine.args.args)

    def likeness(name: str) -> float:
        code = inherited[name].__code__
        is_same = parameters[1:] != () and code.co_varnames[: code.co_argcount] == parameters
        return SequenceMatcher(None, mine.name.lower(), name).ratio() + SAME_PARAMETERS * is_same

    names = [k for k, x in inherited.items() if isfunction(x) and not k.startswith("__")]
    best = max(names, key=likeness)
    return best if likeness(best) >= LEAST_LIKENESS else None


def _warn_of_statements(role: type[Any], file: str, method: ast.FunctionDef) -> Warnings:
    nodes = [x for statement in method.body for x in ast.walk(statement)]
    read = {x.id for x in nodes if isinstance(x, ast.Name) and type(x.ctx) is ast.Load}
    last, is_test = method.body[-1], getattr(method.returns, "id", "") == "bool"
    is_stub = isinstance(getattr(last, "value", None), ast.Constant)
    has_return = any(isinstance(x, ast.Return) for x in nodes)
    lost_result = last if is_test and not (is_stub or has_return) else None

    def is_method(e: ast.expr) -> bool:
        is_own = isinstance(e, ast.Attribute) and ast.unparse(e.value) in ("self", "super()")
        return is_own and isfunction(getattr_static(role, getattr(e, "attr", ""), None))

    for node in nodes:
        conditions: list[ast.expr] = []
        match node:
            case ast.Assign([ast.Name(name) as target]) if name not in read:
                if name in role.__dataclass_fields__:
                    message = f"{name} is a local here, and is never read"
                    yield _warning(message, span_in(file, target), f"write `self.{name}`")
            case ast.FunctionDef(name) if name not in read and not node.decorator_list:
                message = f"{name}() is inside {method.name}(), and is never called"
                yield Gap(
                    message, name_span(file, node), "indent it like the other methods", entry=name
                )
            case ast.Expr(value) if isinstance(value, ast.Compare) or node is lost_result:
                advice = "write `return` before it" + ", or `=` to assign" * (
                    node is not lost_result
                )
                yield _warning("this value is not used", span_in(file, node), advice)
            case ast.Expr(test) | ast.If(test) | ast.UnaryOp(ast.Not(), test):
                conditions = [test]
            case ast.BoolOp(ast.And(), values):
                conditions = values
            case _:
                pass
        for x in filter(is_method, conditions):
            advice = f"add its arguments: `{ast.unparse(x)}(...)`"
            yield _warning("this names a method without calling it", span_in(file, x), advice)


def _warn_of_node_methods(cluster: type[Any], cls: type[Any]) -> Warnings:
    """Warn of a method of a cluster that was meant to override one of its nodes."""
    file, tree = class_ast(cls)
    for member in (x for x in tree.body if isinstance(x, ast.FunctionDef)):
        name = member.name
        owners = [x for x in roles_of(cluster) if isfunction(getattr_static(x, name, None))]
        is_inherited = any(name in vars(x) for x in cluster.__mro__ if x is not cls)
        if not owners or is_inherited or member.decorator_list or name in (*LOG_METHODS, *EFFECTS):
            continue
        own = (class_ast(x)[1] for x in cluster.__mro__ if is_users(x) and not is_layer(x))
        if not any(f"self.{name}" in ast.unparse(x) for x in own):
            node = owners[0].__name__
            home = node if is_users(owners[0]) else f"a node class, `class Mine({node}):`"
            message = f"{name}() is never called, since {cls.__name__} is a cluster, and no node"
            yield Gap(message, name_span(file, member), f"move it to {home}", entry=name)
