"""Translate Python objects that are constants: of a module, of a class, or default values."""

from __future__ import annotations

from enum import Enum
from typing import Any

from ...spec.lang.errors import Span
from ..ir import nodes as n
from ..ir import sorts as ir
from .builders import make_tuple
from .coercion import NOTHING
from .context import MethodContext

__all__ = ["can_be_ir_literal", "make_literal", "make_string_literal", "translate_python_constant"]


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


def make_string_literal(m: MethodContext, text: str, span: Span) -> n.Expr:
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
    if type(value) is str:
        return make_string_literal(m, value, span)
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
