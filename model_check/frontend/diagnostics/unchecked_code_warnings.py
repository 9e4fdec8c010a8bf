"""Warn of properties, actions and models that a file declares but that are never checked."""

from __future__ import annotations

import ast
import os
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from types import ModuleType
from typing import Any, get_origin

from ....spec.lang.contract.binding import lacks_agreement
from ....spec.lang.errors import SpecError
from ....spec.lang.model import Model, is_class
from ....spec.lang.network import Network
from ....spec.lang.node import node_types
from ....spec.lang.nodes.description import (
    description_of,
    is_cluster,
    is_node_class,
)
from ....spec.lang.nodes.life_cycle import is_users
from ....spec.lang.nodes.roles import roles_with_unrecorded_outputs
from ....spec.lang.nodes.variants import advise_on_missing_base, implying_node
from ....spec.lang.protocol import Protocol, fields_of, is_abstract, methods_of, persistence
from ....spec.lang.source import (
    class_ast,
    class_span,
    methods_in_class_body,
    name_span,
    show_type,
    span_in,
    span_of,
    tree_of,
)
from ....spec.lang.stored_types import alternatives
from ...explore.system import Gap, Note, Remark
from ..context import ProtocolContext
from ..declarations import check_methods, is_language_decorator

__all__ = [
    "is_used_in_sibling_file",
    "warn_of_method_errors",
    "warn_of_overwritten_model_list",
    "warn_of_unchecked_methods",
    "warn_of_unchecked_variants",
    "warn_of_unlisted_models",
    "warn_of_unused_network",
]

MAX_SIBLING_FILES = 200
"""How many files of a folder are searched for uses, in case the folder is very large."""


def warn_of_unchecked_methods(protocol: type[Protocol]) -> Iterator[Remark]:
    """Warn of decorated functions that are not checked, or are overridden in another role."""
    classes = [c for c in protocol.__mro__ if c not in (Protocol, object)]
    modules = {class_ast(c)[0]: sys.modules[c.__module__] for c in classes}
    for file, module in sorted(modules.items()):
        yield from _warn_of_stray_decorators(file, module, classes)
    yield from _warn_of_overrides_changing_decorator(classes)
    yield from _warn_of_unlisted_requests(protocol)
    if lacks_agreement(protocol):
        message = f"{protocol.__name__} does not check the agreement that its nodes promise"
        advice = advise_on_missing_base(protocol) or "leave out `agreement=` in the contract"
        yield Gap(message, class_span(protocol), advice, entry="agreement")
    for role in roles_with_unrecorded_outputs(protocol):
        own, output = node_types(role), show_type(description_of(protocol).types.output)
        yield Gap(
            f"no property sees the outputs of {role.__name__}, since it declares no type for them",
            class_span(role),
            f"declare it, as in `Node[{show_type(own.id)}, {show_type(own.message)}, {output}]`",
            entry="outputs",
        )


def _warn_of_unlisted_requests(protocol: type[Protocol]) -> Iterator[Remark]:
    """Warn of the requests that a variant adds, if it inherits a list that cannot have them."""
    owner = next((x for x in protocol.__mro__ if "requests" in vars(x)), None)
    if owner is None or not is_cluster(owner):
        return
    old, new = (alternatives(description_of(x).types.request) for x in (owner, protocol))
    for added in (x for x in new if x is not None and x not in old and Any not in old):
        yield Gap(
            f"no client sends {show_type(added)}, since {owner.__name__} lists the requests",
            class_span(protocol),
            f"define requests() in {protocol.__name__} too, and include it",
            entry=show_type(added),
        )


def warn_of_unchecked_variants(model: Model) -> Iterator[Remark]:
    """Report the models of a variant that are not called ``MODELS``."""
    if (node := implying_node(model.protocol)) and (module := sys.modules.get(node.__module__)):
        for statement in () if hasattr(module, "MODELS") else tree_of(class_ast(node)[0]).body:
            match statement:
                case ast.Assign([ast.Name(name)], value) if _creates_model(value):
                    if name.upper() in ("MODEL", "MODELS"):
                        at, advice = span_in(class_ast(node)[0], value), "write `MODELS = [...]`"
                        message = f"{name} is not called MODELS, so the base's models were checked"
                        yield Gap(message, at, advice)
                case _:
                    pass


def warn_of_method_errors(model: Model) -> Iterator[Remark]:
    """Yield, as warnings, the method errors that can lose an action or property. This is for
    commands that run arbitrary Python without translating it."""
    declared = ProtocolContext(model.protocol, model)
    try:
        check_methods(declared)
        declared.errors.raise_if_any()
    except SpecError as errors:
        yield from (Gap(x.message, x.span, x.advice) for x in errors.each)


def is_used_in_sibling_file(name: str, file: Path) -> bool:
    """Return whether a sibling file, such as a variant or a test, uses an attribute outside a
    comment. It must also mention this module; otherwise it may be an unrelated copy. That may
    silence a note, but never a gap."""
    module = re.compile(rb"\b%s\b" % re.escape(os.fsencode(file.stem)))
    use = re.compile(rb"\.%s\b" % name.encode())
    others = [other for other in file.parent.glob("*.py") if other != file]
    for other in others[:MAX_SIBLING_FILES]:
        with suppress(OSError):  # a folder, an editor's lock file, or no permission
            text = re.sub(rb"(?m)(^|\s)#.*", b"", other.read_bytes())
            if use.search(text) and module.search(text):
                return True
    return False


# ---------------------------------------------------------------------------------- decorators
def _warn_of_stray_decorators(
    file: str, module: ModuleType, checked: list[type[Any]]
) -> Iterator[Remark]:
    tree = tree_of(file)
    for node, scope in _functions_with_scopes(tree, tree):
        marks = [x for x in node.decorator_list if is_language_decorator(x, module)]
        if not marks or "recursive" in ast.unparse(marks[0]):
            continue
        if isinstance(scope, ast.ClassDef):
            is_checked = vars(module).get(scope.name) in checked
            if is_checked or _may_belong_to_protocol(scope, node.name, file, module):
                continue
            where = f"is in {scope.name}, which is neither a protocol nor a base of one"
        elif _is_name_read(node.name, scope):
            continue
        elif isinstance(scope, ast.FunctionDef):
            where = f"is nested in {scope.name}()"
        elif [a.arg for a in node.args.args[:1]] == ["self"]:
            continue  # already reported as a method outside its class
        else:
            where = "is outside the class"
        message = f"{node.name}() {where}, so `@{ast.unparse(marks[0])}` has no effect"
        advice = "make it a method of the protocol"
        if isinstance(scope, ast.ClassDef) and not scope.bases:
            advice += f"; if only other files extend {scope.name}, give it the base `abc.ABC`"
        yield Gap(message, name_span(file, node), advice, entry=node.name)


def _functions_with_scopes(
    node: ast.AST, scope: ast.AST
) -> Iterator[tuple[ast.FunctionDef, ast.AST]]:
    """Yield each function with the module, class or function in whose scope it is defined."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.FunctionDef):
            yield child, scope
        if not isinstance(child, ast.expr):
            opens = isinstance(child, ast.FunctionDef | ast.ClassDef)
            yield from _functions_with_scopes(child, child if opens else scope)


def _is_name_read(name: str, scope: ast.AST) -> bool:
    names = (x for x in ast.walk(scope) if isinstance(x, ast.Name))
    return any(x.id == name and isinstance(x.ctx, ast.Load) for x in names)


def _may_belong_to_protocol(node: ast.ClassDef, method: str, file: str, module: ModuleType) -> bool:
    """Return whether a class may be a protocol, be a mixin of one, or lend it this method."""
    tree = tree_of(file)
    if node in tree.body:
        result = vars(module).get(node.name)
        if is_node_class(result):
            return False
        if isinstance(result, type) and (is_abstract(result) or _is_protocol_or_base(result)):
            return True
    elif node.bases:  # a local class, which may not exist yet
        return True
    for x in ast.walk(tree):
        match x:
            case ast.ClassDef(bases=bases) if any(_is_name_read(node.name, b) for b in bases):
                if x not in tree.body:  # it may not exist yet
                    return True
            case ast.Return(ast.Name(name)) if name == node.name:
                return True
            case ast.Attribute(ast.Name(name), attr) if (name, attr) == (node.name, method):
                return True
            case _:
                pass
    return False


def _is_protocol_or_base(cls: type[Any]) -> bool:
    """A subclass does not count if it is abstract or in another file, since no check is owed."""
    heirs = (x for x in type.__subclasses__(cls) if x.__module__ == cls.__module__)
    return (is_class(cls, Protocol) and not is_abstract(cls)) or any(
        map(_is_protocol_or_base, heirs)
    )


def _warn_of_overrides_changing_decorator(classes: list[type[Any]]) -> Iterator[Remark]:
    """Warn of overrides that remove an inherited action or property by having another decorator."""
    members: dict[str, list[tuple[type[Any], Any]]] = {}
    for cls in classes:
        for name, value in vars(cls).items():
            members.setdefault(name, []).append((cls, value))
    for name, ((cls, method), *hidden) in members.items():
        new = getattr(methods_in_class_body(cls).get(name), "__kind__", None) if hidden else None
        for base, value in hidden if new else ():
            if value is None:  # removed on purpose
                break
            if is_cluster(base) and is_users(base) and not is_users(value):
                continue  # the contract has added it, and adds it again under another name
            old = getattr(value, "__kind__", None)
            if old not in (None, new, "constraint", "terminal"):
                message = (
                    f"{name} is marked @{new} in {cls.__name__}, "
                    f"which removes the @{old} of that name in {base.__name__}"
                )
                advice = f"rename it; to remove the inherited one, write `{name} = None`"
                yield Gap(message, span_of(method), advice, entry=name)
                break


# -------------------------------------------------------------------------------------- models
def warn_of_unused_network(model: Model) -> Iterator[Remark]:
    """Warn of a network model that nothing in the protocol depends on."""
    protocol, name = model.protocol, model.protocol.__name__
    kinds = [get_origin(persistence(x)[0]) for x in fields_of(protocol).values()]
    if model.network is not None and Network not in kinds and not methods_of(protocol, "refines"):
        message = f"network has no effect: no field of {name} is a Network"
        yield Note(message, model.at("network"), "keep the messages in a `Network[...]`")


def warn_of_unlisted_models(file: str) -> Iterator[Remark]:
    """Warn of models that are created at the top level of a file but never added to MODELS."""
    tree = tree_of(file)
    if not any(_is_assignment_to_models_list(x) for x in ast.walk(tree) if isinstance(x, ast.stmt)):
        return
    yield from warn_of_overwritten_model_list(file, "MODELS")
    for statement in tree.body:
        match statement:
            case ast.Expr(value) if _creates_model(value):
                message = "this model is not added to MODELS, so it is not checked"
                yield Gap(message, span_in(file, value), "write `MODELS += [Model(...)]`")
            case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(
                ast.Name(name), _, ast.expr() as value
            ) if name != "MODELS" and _creates_model(value):
                if not _is_name_read(name, tree):
                    message = f"{name} is not in MODELS, so it is not checked"
                    advice = "add it to MODELS, or remove it"
                    yield Gap(message, span_in(file, value), advice, entry=name)
            case ast.For(body=body) if not _is_name_read("MODELS", statement):
                if not any(isinstance(x, ast.Break) for x in ast.walk(statement)):
                    for x in filter(_is_assignment_to_models_list, body):
                        message = (
                            "MODELS is replaced in each iteration, so only the last is checked"
                        )
                        yield Gap(message, span_in(file, x), "write `MODELS += [...]`")
            case _:
                pass


def warn_of_overwritten_model_list(file: str, name: str) -> Iterator[Remark]:
    """Warn of assignments that replace the entries of MODELS or PROOFS before they are read."""
    filled = 0
    for statement in tree_of(file).body:
        names = [x for x in ast.walk(statement) if isinstance(x, ast.Name) and x.id == name]
        reads = sum(isinstance(x.ctx, ast.Load) for x in names)
        match statement:
            case ast.Assign([ast.Name(given) as target], value) | ast.AnnAssign(
                ast.Name(given) as target, _, ast.expr() as value
            ) if given == name:
                if filled and not reads:
                    message = f"{name} is replaced, so the entries of line {filled} are not checked"
                    yield Gap(message, span_in(file, target), f"write `{name} += [...]`")
                empty = isinstance(value, ast.List | ast.Tuple) and not value.elts
                filled = 0 if empty else statement.lineno
            case ast.AugAssign(ast.Name(given)) | ast.Expr(
                ast.Call(ast.Attribute(ast.Name(given), "append" | "extend"))
            ) if given == name:
                filled = statement.lineno
            case _ if reads:
                filled = 0
            case _:
                pass


def _is_assignment_to_models_list(statement: ast.stmt) -> bool:
    match statement:
        case ast.Assign([ast.Name("MODELS")]) | ast.AnnAssign(ast.Name("MODELS")):
            return True
        case _:
            return False


def _creates_model(value: ast.expr) -> bool:
    """Return whether an expression is a new model, or a list that has one."""
    match value:
        case ast.Call(ast.Name("Model") | ast.Attribute(attr="Model"), keywords=keywords):
            return any(x.arg == "protocol" for x in keywords)
        case ast.List(parts) | ast.Tuple(parts):
            return any(map(_creates_model, parts))
        case ast.ListComp(element):
            return _creates_model(element)
        case ast.BinOp(left, ast.Add(), right):
            return _creates_model(left) or _creates_model(right)
        case _:
            return False
