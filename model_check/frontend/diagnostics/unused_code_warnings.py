"""Warn of unused methods, fields, constants and model sizes.

A method that is never called is usually a misspelt override.
"""

from __future__ import annotations

import ast
import inspect
import linecache
import re
from collections.abc import Callable, Iterator
from difflib import SequenceMatcher
from enum import Enum
from pathlib import Path
from typing import Any

from ....spec.lang.model import Model, constants_of, sorts_of
from ....spec.lang.network import has_network_field
from ....spec.lang.node import EFFECTS
from ....spec.lang.nodes.description import (
    LOG_METHODS,
    is_cluster,
    is_layer,
    is_model_method,
    roles_of,
)
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.nodes.roles import node_fields
from ....spec.lang.protocol import RESTART_HOOK, Protocol, field_names
from ....spec.lang.source import (
    annotated_names,
    class_ast,
    member_span,
    method_ast,
    methods_in_class_body,
    name_span,
    span_in,
    span_of,
    tree_of,
)
from ...explore.system import Gap, Mistake, Note, Remark
from ..analysis.shared_mutation import suggest_copy
from ..read import find_cross_step_aliases, refinement_targets
from .idle_node_code import is_misspelt, warn_of_idle_node_code
from .impossible_comparisons import warn_of_impossible_comparisons
from .node_code_warnings import warn_of_node_code
from .uncalled_methods import has_result, is_meant_to_run
from .unchecked_code_warnings import (
    is_used_in_sibling_file,
    warn_of_unchecked_methods,
    warn_of_unchecked_variants,
    warn_of_unlisted_models,
    warn_of_unused_network,
)

__all__ = ["warn_of_cross_step_aliases", "warn_of_unused_code", "warn_of_unused_parts"]

Function = Callable[..., Any]
Part = tuple[str, list[ast.Attribute]]


def warn_of_unused_code(model: Model, *, may_share: bool = True) -> Iterator[Remark]:
    """Yield warnings for the parts of a protocol and its model that have no effect. It is
    translated only if its fields ``may_share`` an object."""
    yield from warn_of_unused_parts(model.protocol)
    yield from warn_of_unused_network(model)
    if may_share:
        yield from warn_of_cross_step_aliases(model)
    if model.span is not None:
        yield from warn_of_unlisted_models(model.span.file)
    yield from warn_of_unchecked_variants(model)
    sorts = sorts_of(model.protocol)
    for argument, given in (("sizes", model.sizes), ("quorums", model.quorums)):
        for sort in given:
            if sort not in sorts:
                name = sort.__name__
                message = f"{model.protocol.__name__} does not use the sort {name}"
                yield Note(message, model.at(argument, name), f"remove {name} from `{argument}`")


def warn_of_cross_step_aliases(model: Model) -> Iterator[Remark]:
    """Warn of sharing that has no effect here, although it has one in a running program."""
    for x in find_cross_step_aliases(model, refinement_targets(model.protocol).values()):
        *others, last = (f"self.{name}" for name in x.fields)
        places = f"{', '.join(others)} and {last}" if others else f"two parts of {last}"
        advice = f"copy it here, as in `{suggest_copy(x.shown)}`"
        line = linecache.getline(x.stored.file, x.stored.line)
        if filled := re.search(r"= fill\((\w+), (.+)\)", line.partition("#")[0]):
            advice = f"give each key its own: `Map({{k: {filled[2]} for k in {filled[1]}}})`"
        yield Mistake(
            f"{places} may now share a {x.shown}, which line {x.changed.line} changes in place: "
            "translated code has a copy for each, but a running program would share it",
            x.stored,
            advice,
        )


_found: dict[type[Protocol], tuple[Remark, ...]] = {}


def warn_of_unused_parts(protocol: type[Protocol]) -> tuple[Remark, ...]:
    """Return the warnings that depend on the protocol alone, and on no instance."""
    if protocol not in _found:
        files = {class_ast(c)[0] for c in protocol.__mro__ if c not in (Protocol, object)}
        nodes = (x for role in roles_of(protocol) for x in role.__mro__ if is_users(x))
        readers = files | {class_ast(x)[0] for x in nodes}
        parts = [p for file in readers for p in _attribute_uses(tree_of(file))]
        _found[protocol] = (
            *(x for file in sorted(files) for x in _warn_of_dedented_methods(protocol, file)),
            *_warn_of_uncalled_helpers(protocol, parts),
            *_warn_of_unread_fields(protocol, parts),
            *_warn_of_misspelt_attributes(protocol, parts),
            *_warn_of_missing_self(protocol),
            *warn_of_unchecked_methods(protocol),
            *warn_of_impossible_comparisons(protocol),
            *warn_of_node_code(protocol),
            *warn_of_idle_node_code(protocol),
        )
    return _found[protocol]


def _warn_of_dedented_methods(protocol: type[Protocol], file: str) -> Iterator[Remark]:
    """Warn of methods that are defined outside their class by wrong indentation."""
    tree = tree_of(file)
    for node in tree.body:
        if isinstance(node, ast.FunctionDef) and [a.arg for a in node.args.args[:1]] == ["self"]:
            if not any(isinstance(x, ast.Name) and x.id == node.name for x in ast.walk(tree)):
                message = f"{node.name}() is outside the class, so it is not part of the protocol"
                above = [
                    x for x in tree.body if isinstance(x, ast.ClassDef) and x.lineno < node.lineno
                ]
                owner = above[-1].name if above and is_cluster(protocol) else protocol.__name__
                advice = f"indent it like the methods of {owner}"
                yield Gap(message, name_span(file, node), advice, entry=node.name)


def _warn_of_missing_self(protocol: type[Protocol]) -> Iterator[Remark]:
    """Warn of assignments that lack ``self.``: to an unread local with the name of a field."""
    fields = set(field_names(protocol))
    for cls in [c for c in protocol.__mro__ if c not in (Protocol, object)]:
        for method in filter(inspect.isfunction, methods_in_class_body(cls).values()):
            if alike := fields.intersection(method.__code__.co_varnames):
                nodes = list(ast.walk(method_ast(method)))
                alike -= {
                    x.id for x in nodes if isinstance(x, ast.Name) and type(x.ctx) is ast.Load
                }
                for x in [t for s in nodes if isinstance(s, ast.Assign) for t in s.targets]:
                    if isinstance(x, ast.Name) and x.id in alike:
                        at = span_in(method.__code__.co_filename, x)
                        message = f"{x.id} is a local here, and is never read"
                        yield Note(message, at, f"write `self.{x.id}` for the field")


def _warn_of_unread_fields(protocol: type[Protocol], parts: list[Part]) -> Iterator[Remark]:
    """Warn of fields and constants that are never read."""
    classes = [c for c in protocol.__mro__ if c not in (Protocol, object)]
    read = {x.attr for _, attributes in parts for x in attributes if isinstance(x.ctx, ast.Load)}
    read.update(node_fields(roles_of(protocol)).values())
    read.update(
        x for c in classes if is_layer(c) and has_network_field(c) for x in annotated_names(c)
    )
    for name in [*field_names(protocol), *constants_of(protocol)]:
        owner = next((c for c in classes if name in {*vars(c), *annotated_names(c)}), protocol)
        if name not in read and not is_used_in_sibling_file(name, Path(class_ast(owner)[0])):
            at = member_span(protocol, name)
            yield Note(f"{name} is never read", at, "use it in a guard or a property, or remove it")


def _warn_of_misspelt_attributes(protocol: type[Protocol], parts: list[Part]) -> Iterator[Remark]:
    """Yield the unused class attributes that nearly override one in a base of the user's."""
    used = {x.attr for _, attributes in parts for x in attributes}
    for owner in (protocol, *roles_of(protocol)):
        classes = [x for x in owner.__mro__ if is_users(x) and not is_layer(x)]
        for i, cls in enumerate(classes):
            own = {name for name, x in vars(cls).items() if isinstance(x, int | str | Enum)}
            inherited = {name for base in classes[i + 1 :] for name in vars(base)} & used
            others = (vars(x) for x in owner.__mro__ if x is not cls)
            for name in sorted(own.difference(used, *others)):
                meant = [x for x in sorted(inherited - {*vars(cls)}) if is_misspelt(name, x)]
                if meant:
                    message = f"{name} overrides nothing, and is never read"
                    advice = f"write `{meant[0]}` to override that attribute"
                    yield Mistake(message, member_span(cls, name), advice)


def _warn_of_uncalled_helpers(protocol: type[Protocol], parts: list[Part]) -> Iterator[Remark]:
    """Warn of helpers that no property, action or ``init`` reaches, and suggest the base class
    method that each may be meant to override."""
    classes = [c for c in protocol.__mro__ if c not in (Protocol, object)]
    helpers = {
        name for c in classes for name, x in methods_in_class_body(c).items() if _is_helper(name, x)
    }
    seen = set(LOG_METHODS if is_cluster(protocol) else ())  # `prove` calls these
    uses = [(where, {x.attr for x in its}) for where, its in parts]
    named = _reachable_attributes(uses, helpers - seen)
    uncalled = helpers - seen - named
    for i, cls in enumerate(classes):
        for name, method in methods_in_class_body(cls).items():
            if not _is_helper(name, method) or name in seen:
                continue
            seen.add(name)
            if name in named:
                continue
            if is_model_method(method) or (
                is_cluster(protocol)
                and name in (*EFFECTS, "draw_below", "inbox", "requests", "_crash")
            ):
                continue  # parts of the cluster model, which a node class need not use
            meant = _find_similar_method(
                method,
                [x for base in classes[i + 1 :] for x in methods_in_class_body(base).items()],
            )
            if is_cluster(protocol) and hasattr(getattr(protocol, meant or "", None), "__kind__"):
                meant = None  # without a decorator, it would only switch that property off
            message, at = f"{name}() is never called", span_of(method)
            advice = _suggest_missing_decorator(method)
            advice = f"write `def {meant}(...)` to override that method" if meant else advice
            file = Path(class_ast(cls)[0])
            if meant and meant not in vars(cls) and is_users(cls) and is_misspelt(name, meant):
                yield Mistake(message, at, advice)
            elif is_users(cls) and is_meant_to_run(protocol, cls, name, uncalled):
                if "@action" in advice and is_used_in_sibling_file(name, file):
                    advice += f"\nif it is only a helper of other files, call it `_{name}`"
                yield Gap(message, at, advice, entry=name)
            elif not is_used_in_sibling_file(name, file):
                yield Note(message, at, advice, urgent=is_users(cls) and advice != "remove it")


def _is_helper(name: str, member: object) -> bool:
    unmarked = inspect.isfunction(member) and getattr(member, "__kind__", None) is None
    return unmarked and not hasattr(member, "__loop__") and name not in ("init", RESTART_HOOK)


def _reachable_attributes(parts: list[tuple[str, set[str]]], helpers: set[str]) -> set[str]:
    """Return the attributes named outside helpers, and transitively in the helpers so named."""
    reached: set[str] = set()
    waiting = [attributes for where, attributes in parts if where not in helpers]
    while waiting:
        new = waiting.pop() - reached
        reached |= new
        waiting += [attributes for where, attributes in parts if where in new & helpers]
    return reached


def _suggest_missing_decorator(method: Function) -> str:
    """Suggest the decorator that a method may lack: a property returns a bool, and an action
    returns nothing."""
    mine = method_ast(method)
    match mine.returns:
        case ast.Name("bool") if len(mine.args.args) == 1:
            return "write `@invariant` above it, or remove it"
        case _ if not has_result(mine):
            return "write `@action` above it, or remove it"
        case _:
            return "remove it"


def _attribute_uses(tree: ast.Module) -> Iterator[Part]:
    """Yield the attributes that each method, and each other statement of a file, refers to."""
    for statement in tree.body:
        for part in statement.body if isinstance(statement, ast.ClassDef) else [statement]:
            attributes = [x for x in ast.walk(part) if isinstance(x, ast.Attribute)]
            yield getattr(part, "name", ""), attributes


def _find_similar_method(method: Function, others: list[tuple[str, Any]]) -> str | None:
    """Return the method most similar to this one by name, parameters and result, or None. Most
    methods without a result look alike, so for those only the name counts."""
    mine = method_ast(method)
    likeness: dict[str, float] = {}
    for name, other in others:
        if inspect.isfunction(other) and name != "init":
            its = method_ast(other)
            same_kind = getattr(other, "__kind__", None) is None
            same_shape = len(its.args.args) == len(mine.args.args) and same_kind
            same_result = ast.dump(its.returns or its) == ast.dump(mine.returns or mine)
            like = SequenceMatcher(None, method.__name__, name).ratio()
            likeness.setdefault(name, like + (same_shape and same_result and has_result(mine)))
    best = max(likeness, key=likeness.__getitem__, default="")
    return best if likeness.get(best, 0) > 0.7 else None
