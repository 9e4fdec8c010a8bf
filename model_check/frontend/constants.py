"""Translate Python objects that are constants: of a module, of a class, or default values."""

from __future__ import annotations

from collections import deque
from enum import Enum
from typing import Any

from ...spec.lang.errors import Span
from ...spec.lang.stored_types import adopt_record_class
from ...spec.lang.values import TotalOrder
from ..ir import nodes as n
from ..ir import sorts as ir
from .annotations import error_factory
from .builders import make_tuple
from .coercion import NOTHING, strip_optional, try_coerce
from .context import MethodContext
from .python_sorts import DequeSort, DictSort, ListSort, MutableSetSort, mutable_part_sorts

__all__ = [
    "can_be_ir_literal",
    "make_literal",
    "make_string_literal",
    "translate_initial_value",
    "translate_python_constant",
]


def can_be_ir_literal(value: Any) -> bool:
    """Return whether a Python value can be an IR literal. A subclass of int may override operators,
    and a combination of flags is not a member, so neither can."""
    if isinstance(value, Enum):
        return any(value is member for member in type(value))
    return type(value) in (bool, int)


def make_literal(m: MethodContext, value: bool | int | Enum, span: Span) -> n.Expr:
    """Build the IR literal for a constant from the source, the module or the class."""
    if isinstance(value, Enum):
        sort = m.declared.annotations.translate_enum_class(type(value))
        return n.Literal(sort.members.index(value.name), sort, span=span)
    return n.Literal(value, ir.BOOL if isinstance(value, bool) else ir.INT, span=span)


def make_string_literal(m: MethodContext, text: str | bytes, span: Span) -> n.Expr:
    """Build the literal for a string. A new one is noted, and the protocol translated again."""
    annotations, member = m.declared.annotations, ir.enum_member_name_for_string(text)
    known = member in annotations.strings
    if not known:
        annotations.new_strings.add(member)
    index = annotations.strings.index(member) if known else 0
    return n.Literal(index, annotations.string_sort(), span=span)


def translate_python_constant(m: MethodContext, value: Any, span: Span) -> n.Expr | None:
    """Translate an immutable object, or return None if it is not a value of the language."""
    if value is None:
        return n.Literal(None, NOTHING, span=span)
    if can_be_ir_literal(value):
        return make_literal(m, value, span)
    if type(value) in (str, bytes):
        return make_string_literal(m, value, span)
    if issubclass(type(value), TotalOrder) and value.index == 0:
        order = m.declared.annotations.translate_sort_class(type(value))
        assert isinstance(order, ir.ElementSort)
        return n.LeastElement(order, span=span)
    if adopt_record_class(type(value)):
        sort = m.declared.annotations.translate_record_class(type(value), error_factory(span))
        return None if mutable_part_sorts(sort) else translate_initial_value(m, value, sort, span)
    if type(value) not in (tuple, frozenset):
        return None
    listed = value if type(value) is tuple else sorted(value, key=repr)
    items = tuple(x for part in listed if (x := translate_python_constant(m, part, span)))
    if len(items) < len(listed):
        return None
    of = items[0].sort if items else ir.NEVER
    if type(value) is tuple:
        return make_tuple(*items) if items[1:] else n.Seq(items, ir.SeqSort(of), span=span)
    return n.SetOf(items, ir.SetSort(of), span=span) if all(x.sort == of for x in items) else None


def translate_initial_value(
    m: MethodContext, value: Any, sort: ir.Sort, at: Span, seen: set[int] | None = None
) -> n.Expr | None:
    """Translate a new copy of an object, or return None if it is not a value of this sort, or if
    it has one mutable object twice. ``seen`` has the ``id`` of those that were translated."""
    own, seen = strip_optional(sort), set() if seen is None else seen
    if adopt_record_class(type(value)):
        own = m.declared.annotations.translate_record_class(type(value), error_factory(at))
        parts = [(getattr(value, name), its) for name, its in own.fields]
    elif (type(value), type(own)) in ((list, ListSort), (set, MutableSetSort), (deque, DequeSort)):
        assert isinstance(own, ListSort | MutableSetSort)
        parts = [(x, own.of) for x in (sorted(value, key=repr) if type(value) is set else value)]
    elif type(value) is dict and type(own) is DictSort and not own.is_map:
        parts = [x for k, v in value.items() for x in ((k, own.key), (v, own.value))]
    else:
        constant = translate_python_constant(m, value, at)
        fits = constant is not None and (value is None or not mutable_part_sorts(sort))
        return try_coerce(constant, sort) if fits and constant is not None else None
    if (mutable_part_sorts(own) and id(value) in seen) or getattr(
        value, "maxlen", None
    ) is not None:
        return None
    seen.add(id(value))
    items = tuple(e for x, its in parts if (e := translate_initial_value(m, x, its, at, seen)))
    if len(items) < len(parts):
        return None
    if isinstance(own, ir.RecordSort):
        return try_coerce(n.Record(own, items, span=at), sort)
    if isinstance(own, DictSort):
        pairs = zip(items[::2], items[1::2], strict=True)
        items = tuple(n.Tuple(x, own.pair_sort, span=at) for x in pairs)
    return try_coerce((n.Seq if isinstance(own, ListSort) else n.SetOf)(items, own, span=at), sort)
