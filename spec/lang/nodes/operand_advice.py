"""Advice for an operation that Python refuses in node code, from the values of its operands.

Python's message names types, as in "unsupported operand type(s)". The advice says what those values
are in a cluster, and how such a value is used.
"""

from __future__ import annotations

import ast
import re
import sys
from contextlib import suppress
from dataclasses import fields, is_dataclass
from enum import Enum, EnumType
from inspect import getattr_static
from types import FrameType
from typing import Any, get_origin

from ..errors import Span, SpecError
from ..mistakes import UNKNOWN, evaluate_in_frame
from ..model import is_class
from ..node import node_types
from ..source import show_type, span_in, suggest_close_name, tree_of, written_hints_of
from ..values import Const, Map, Sort, TotalOrder
from .description import is_cluster, is_node_class, roles_of
from .life_cycle import field_hints, find_mistyped_part, is_users

__all__ = ["advise_on_comparison", "advise_on_element", "advise_on_operands", "name_members"]

EMPTY = {set: "set()", frozenset: "frozenset()", list: "[]", tuple: "()", dict: "{}"}
ORDERINGS = (ast.Lt, ast.LtE, ast.Gt, ast.GtE)


def advise_on_operands(at: Span, frame: FrameType, me: Any) -> str | None:
    """Return advice for the operation at a place, in a method of the node or cluster ``me``."""

    def value_of(e: ast.expr) -> Any:
        """A call of a handler could have effects, so only those of built-ins are repeated."""
        calls = (x.func for x in ast.walk(e) if isinstance(x, ast.Call))
        if not all(isinstance(x, ast.Name) and x.id in ("len", "min", "max") for x in calls):
            return UNKNOWN
        copy = ast.parse(ast.unparse(e), mode="eval").body
        if (
            isinstance(e, ast.Attribute)
            and ast.unparse(e.value) == "self"
            and "self" not in frame.f_locals
        ):
            return getattr(me, e.attr, UNKNOWN)  # a generator expression has a frame of its own
        return evaluate_in_frame(copy, frame)

    operation = _find_operation(at)
    if (
        is_cluster(type(me))
        and operation
        and (advice := _advise_in_cluster(operation, me, value_of))
    ):
        return advice
    for part in ast.walk(operation) if operation and is_node_class(type(me)) else ():
        if isinstance(part, ast.Attribute) and ast.unparse(part.value) == "self":
            if advice := _advise_on_wrong_default(type(me), part.attr):
                return advice
    if operation and (advice := _advise_on_loop_over_dict(at, operation, value_of)):
        return advice
    match operation:
        case ast.Call(ast.Attribute(_, "send"), [to, _]):
            return _advise_on_recipient(value_of(to))
        case ast.Call(ast.Name() as sort) | ast.Subscript(ast.Name() as sort) if is_class(
            value_of(sort), Sort
        ):
            return advise_on_element(value_of(sort))
        case ast.Call(ast.Name("min" | "max" | "sorted"), [first, *_]):
            return _advise_on_order(_find_element(value_of(first)), "key=lambda x: x.index")
        case ast.Compare(left, [op], [right]) if isinstance(op, ORDERINGS):
            by_index = ast.Compare(
                ast.Attribute(left, "index"), [op], [ast.Attribute(right, "index")]
            )
            a, b = value_of(left), value_of(right)
            if type(a) is type(b):
                return _advise_on_order(a, ast.unparse(by_index))
            return _advise_on_number(left, a) or _advise_on_number(right, b)
        case ast.BinOp(left, op, right) | ast.AugAssign(left, op, right):
            a, b = value_of(left), value_of(right)
            said = _advise_on_update(ast.unparse(left), a, op, right, b)
            return said or _advise_on_number(left, a) or _advise_on_number(right, b)
        case ast.Subscript(owner, key, context):
            return _advise_on_subscript(ast.unparse(owner), value_of(owner), key, context)
        case ast.Attribute(owner, name, context) | ast.Call(ast.Attribute(owner, name, context)):
            return _advise_on_member(ast.unparse(owner), value_of(owner), name, context)
        case _:
            return None


def _advise_on_wrong_default(cls: type[Any], name: str) -> str | None:
    """Return advice if the initial value of a node's field does not have the field's type."""
    with suppress(SpecError):  # an invalid annotation has its own error
        if get_origin(alias := getattr_static(cls, name, None)) is not None:
            if get_origin(alias) is Const:
                return f"write `{name} = Const[...]()` in the class, with parentheses"
            return f"write `{name}: ... = ...` in the class, with the type after a colon"
        if name == "me" or name not in cls.__dataclass_fields__:
            return None
        field, kind = cls.__dataclass_fields__[name], written_hints_of(cls)[name]
        value = field.default_factory() if callable(field.default_factory) else field.default
        if (wrong := find_mistyped_part(value, kind)) is None or wrong[0] is not value:
            return None
        said = f"{name} is declared as {show_type(kind)}, but starts as {value!r}"
        if empty := EMPTY.get(get_origin(kind) or kind):
            return f"{said}, which is a {type(value).__name__}; write `= {empty}` in the class"
        if type(value) is tuple and len(value) == 1:
            return f"{said}; remove the comma after its value in the class"
        if value is None:
            return f"{said}; declare it as `{show_type(kind)} | None`, and test it before each use"
        return f"{said}; change one of the two in the class"
    return None


def advise_on_comparison(left: Any, right: Any) -> str | None:
    """Return advice for ``==`` between values of different types."""
    for value, other in ((left, right), (right, left)):
        if isinstance(value, Enum) and isinstance(other, str | int):
            return name_members(type(value), str(other))
        if isinstance(value, Sort) and isinstance(other, str | int):
            return advise_on_element(type(value))
    return None


def _find_operation(at: Span) -> ast.AST | None:
    """Return the expression or statement at a place. For a chain, Python gives only its end."""
    kinds = (ast.expr, ast.AugAssign)
    nodes = (x for x in ast.walk(tree_of(at.file)) if isinstance(x, kinds))
    return next((x for x in nodes if x.lineno == at.line and span_in(at.file, x) == at), None)


def _advise_on_loop_over_dict(at: Span, operation: ast.AST, value_of: Any) -> str | None:
    """Return advice if the operation takes the keys of a dict of nodes for its values or items."""
    used = {x.id for x in ast.walk(operation) if isinstance(x, ast.Name)}
    for loop in ast.walk(tree_of(at.file)):
        if isinstance(loop, ast.For):
            first, last, loops = loop.lineno, loop.end_lineno, [(loop.target, loop.iter)]
        elif isinstance(loop, ast.GeneratorExp | ast.ListComp | ast.SetComp):
            first, last = loop.lineno, loop.end_lineno
            loops = [(x.target, x.iter) for x in loop.generators]
        else:
            continue
        for target, source in loops if first <= at.line <= (last or first) else ():
            if isinstance(table := value_of(source), dict) and isinstance(
                _find_element(table), Sort
            ):
                text = ast.unparse(source)
                is_number = isinstance(operation, ast.Compare | ast.BinOp)
                if operation is target or (is_number and ast.unparse(target) in used):
                    form = "items" if operation is target else "values"
                    return f"a loop over {text} gives its keys; write `{text}.{form}()`"
    return None


def _find_element(value: Any) -> Any:
    if isinstance(value, type) and issubclass(value, Sort):
        return value.element(0)
    is_collection = isinstance(value, tuple | list | set | frozenset | dict)
    return next(iter(value), None) if is_collection else value


def name_members(enum: EnumType, written: str) -> str:
    """Return the advice to write the member of an enumeration that a text may stand for."""
    names = [*enum.__members__]
    meant = [x for x in names if x.lower() == written.lower()] or names
    choices = " or ".join(f"`{enum.__name__}.{x}`" for x in meant)
    return f"write {choices}, with `from {enum.__module__} import {enum.__name__}` if needed"


def advise_on_element(sort: type[Sort]) -> str:
    """Return advice for node code that takes an element of a sort for a number or a text."""
    name = sort.__name__
    said = f"an element of {name} is no number or text; loop over all with `for x in {name}`"
    if issubclass(sort, TotalOrder):
        return f"{said}, and write `{name}.first()` for a fixed one"
    return f"{said}. For a fixed one, {_ask_for_order(sort, f'{name}.first()', 'x.index == 0')}"


def _ask_for_order(sort: type[Sort], ordered: str, by_index: str) -> str:
    if is_users(sort):
        return (
            f"write `class {sort.__name__}(TotalOrder)`, from ballotproof, which allows {ordered}"
        )
    return (
        f"write `{by_index}`. The base's {sort.__name__} has no order, so `check` then runs the "
        "code as plain Python, and `prove` refuses it"
    )


def _advise_on_order(value: Any, by_index: str) -> str | None:
    if isinstance(value, Sort) and not isinstance(value, TotalOrder):
        return _ask_for_order(type(value), "`<`, min and max", by_index)
    if is_dataclass(value) and not isinstance(value, type):
        names = ", ".join(x.name for x in fields(value))
        return f"a {type(value).__name__} has no order; compare one of its fields: {names}"
    if isinstance(value, Enum):
        return f"the members of {type(value).__name__} have no order; compare them with `==`"
    return None


def _advise_on_number(operand: ast.expr, value: Any) -> str | None:
    """Return advice for a value that stands where a number should."""
    text = ast.unparse(operand)
    if isinstance(value, tuple | list | set | frozenset | dict):
        return f"{text} is a {type(value).__name__}; for its size, write `len({text})`"
    if isinstance(value, type) and issubclass(value, Sort):
        return f"for the number of its elements, write `len({text})`"
    if isinstance(value, Sort):
        return advise_on_element(type(value))
    if is_dataclass(value) and not isinstance(value, type):
        numbers = [
            f"`{text}.{x.name}`" for x in fields(value) if type(getattr(value, x.name)) is int
        ]
        return f"{text} is a {type(value).__name__}; use a field" + "".join(
            f", such as {x}" for x in numbers[:1]
        )
    if callable(value) and not isinstance(value, type):
        return f"{text} is a method; call it, as in `{text}(...)`"
    return None


def _advise_on_update(
    name: str, old: Any, op: ast.operator, right: ast.expr, new: Any
) -> str | None:
    """Return advice for an attempt to add something to a set or a tuple."""
    item = ast.unparse(right)
    if isinstance(right, ast.List | ast.Set | ast.Tuple) and len(right.elts) == 1:
        item = ast.unparse(right.elts[0])
    elif isinstance(new, tuple | list | set | frozenset):
        item = f"*{item}"
    elif type(new) is int and not isinstance(op, ast.BitOr):
        return None
    if isinstance(old, set | frozenset) and isinstance(op, ast.Add | ast.BitOr | ast.Sub):
        sign = "-" if isinstance(op, ast.Sub) else "|"
        return f"{name} is a set, and so must the other side be: `{name} {sign}= {{{item}}}`"
    if isinstance(old, tuple) and isinstance(op, ast.Add):
        return f"{name} is a tuple; add another, with a comma: `{name} += ({item},)`"
    return None


def _advise_on_recipient(to: Any) -> str | None:
    if isinstance(to, type | tuple | list | set | frozenset):
        return "send() takes one node; loop over the recipients, or write `self.broadcast(message)`"
    if is_node_class(type(to)):
        return "a node's own name is `self.me`"
    if is_dataclass(to):
        return "the recipient comes first: `self.send(to, message)`"
    if isinstance(to, int | str):
        return "a recipient is a node, such as `sender`, `self.me` or `x` in `for x in Id`"
    return None


def _advise_on_subscript(
    name: str, owner: Any, key: ast.expr, context: ast.expr_context
) -> str | None:
    if is_dataclass(owner):
        field = key.value if isinstance(key, ast.Constant) else None
        field = field if isinstance(field, str) else next((x.name for x in fields(owner)), "field")
        return f"a record has fields; write `{name}.{field}`"
    if isinstance(owner, tuple) and isinstance(context, ast.Del):
        return f"a tuple cannot change; assign what remains, as in `{name} = {name}[:i]`"
    if any(isinstance(x, ast.Div) for x in ast.walk(key)):
        return "`/` gives a float; write `//` for an index"
    if isinstance(owner, set | frozenset):
        return f"a set has no positions; loop over it, or test `x in {name}`"
    return None


def _advise_on_member(text: str, owner: Any, name: str, context: ast.expr_context) -> str | None:
    if isinstance(owner, type) and hasattr(owner, name) and not is_node_class(owner):
        return None
    if isinstance(owner, EnumType):
        return name_members(owner, name)
    if isinstance(owner, type) and issubclass(owner, Sort):
        return advise_on_element(owner)
    if isinstance(owner, Sort) and not hasattr(owner, name):
        return (
            f"{text} is only a name, without fields or methods. Nodes share nothing: send a "
            "message, and read its fields in on_message()"
        )
    if isinstance(owner, tuple | list | set | frozenset | dict) and name in (
        "size",
        "length",
        "len",
    ):
        return f"write `len({text})`"
    if is_node_class(owner):
        return f"write `super().{name}(...)`"
    if isinstance(context, ast.Store) and isinstance(
        derived := getattr_static(type(owner), name, None), property
    ):
        read = [x for x in derived.fget.__code__.co_names if x in vars(owner) and x != "me"]  # type: ignore[union-attr]  # it was read
        return (
            f"{name} is computed; assign {' or '.join(f'`{text}.{x}`' for x in read) or 'a field'}"
        )
    if isinstance(owner, tuple) and name in TUPLE_FORMS:
        return f"a tuple cannot change; write `{text} {TUPLE_FORMS[name].format(text)}`"
    if isinstance(owner, frozenset) and name in SET_FORMS:
        return f"a frozenset cannot change; write `{text} {SET_FORMS[name]}`"
    if isinstance(owner, set | list) and name in ("add", "append") and not hasattr(owner, name):
        return f"write `{text}.{'add' if isinstance(owner, set) else 'append'}(x)`"
    return None


TUPLE_FORMS = {
    "append": "+= (x,)", "add": "+= (x,)", "extend": "+= tuple(xs)", "pop": "= {}[:-1]",
    "clear": "= ()",
}  # fmt: skip
SET_FORMS = {
    "add": "|= {x}", "append": "|= {x}", "update": "|= frozenset(xs)", "remove": "-= {x}",
    "discard": "-= {x}", "clear": "= frozenset()",
}  # fmt: skip
"""The assignments that stand for the methods of a list and of a set."""


def _advise_in_cluster(operation: ast.AST, cluster: Any, value_of: Any) -> str | None:
    """A property sees the nodes in ``self.nodes``, and pairs in ``self.outputs``."""
    roles = roles_of(type(cluster))
    ids = node_types(roles[0]).id.__name__

    def loop(field: str) -> str:
        return f"`all(self.nodes[n].{field} ... for n in {ids})`"

    for part in ast.walk(operation):
        owner = value_of(part.value) if isinstance(part, ast.Attribute) else None
        name = getattr(part, "attr", "")
        is_field = any(name in x.__dataclass_fields__ or hasattr(x, name) for x in roles)
        if owner is cluster and name == "outputs" and not hasattr(cluster, name):
            return f"declare the type of the outputs, as in `Node[{ids}, Message, Output]`"
        if owner is cluster and is_field and not hasattr(cluster, name):
            return f"`self` is the whole cluster here; read each node, as in {loop(name)}"
        if isinstance(owner, Sort) and is_field:
            return f"write `self.nodes[{ast.unparse(part.value)}].{name}`"  # type: ignore[attr-defined]  # it has an owner
        if type(owner) is tuple and owner and isinstance(owner[0], Sort):
            return "unpack it, as in `for node, value in self.outputs`"
        if isinstance(owner, Map) and not hasattr(owner, name):
            return f"read each node, as in {loop(name if is_field else 'field')}"
        if is_node_class(type(owner)) and name in ("outputs", "sent", "timers"):
            return f"the cluster has them, with their node: `for node, ... in self.{name}`"
        if is_node_class(cls := type(owner)) and not hasattr(owner, name):
            written = getattr(sys.modules.get(type(cluster).__module__), "__dict__", {}).values()
            for variant in (x for x in written if is_node_class(x) and x not in roles):
                if name in variant.__dataclass_fields__:
                    return (
                        f"this cluster runs {cls.__name__}; add `Cluster[{variant.__name__}]` as "
                        "its last base, with `Cluster` from ballotproof"
                    )
            known = [*field_hints(cls)]
            guess = suggest_close_name(name, known, "did you mean `{}`? ") or ""
            return f"{guess}its fields are {', '.join(known)}"
    if re.search(r"self\.(outputs|sent)(\[|\.(values|items|keys|get)\b)", ast.unparse(operation)):
        return (
            "that is a set of tuples; write `for node, value in self.outputs`, or `for sender, to, "
            "message in self.sent`"
        )
    if "self.nodes" in ast.unparse(operation) and not isinstance(operation, ast.Attribute):
        return f"the keys of `self.nodes` are the elements of {ids}; write {loop('field')}"
    return None
