"""The types of a node's data: their limits, and which edits of them keep what is stored.

A store spells out the types of its fields (``describe_type``). Values are stored by name, so an
edit keeps their meaning if each value of the old type is read as the same value of the new one.
"""

from __future__ import annotations

import ast
import dataclasses
import dis
import inspect
import re
from collections.abc import Iterable, Iterator, Mapping
from enum import Enum
from types import NoneType
from typing import Any, Literal, NamedTuple, Union

from ....model_check.observed.logs.typed_json import describe_type, field_types, split_type
from ....spec.lang.callees import is_user_function
from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.nodes.extensions import NO_EXTENSIONS, Extensions, with_extensions
from ....spec.lang.source import class_span, method_ast, span_of
from ....spec.lang.values import Sort

__all__ = [
    "check_size",
    "explain_lost_meaning",
    "has_own_equality",
    "reachable_types",
    "refuse_mutable_extensions",
    "refuse_namesakes",
    "refuse_undeclared_attributes",
]

MOST_DEPTH, MOST_PARTS = 60, 20_000
"""The limits of a type when it is written out. Each level takes several stack frames."""


def _parts(kind: Any) -> Iterable[Any]:
    cls, arguments = split_type(kind)
    try:
        fields = field_types(kind)
    except NameError:  # a name that exists only for type checkers
        return ()
    if fields is not None:
        return fields.values()
    return () if cls is Literal else [x for x in arguments if not isinstance(x, list)]


def reachable_types(kinds: Iterable[Any], extensions: Extensions = NO_EXTENSIONS) -> list[Any]:
    """List these types and all that they contain, each once."""
    found = list(dict.fromkeys(kinds))
    seen = set(found)
    for kind in found:  # the list grows during iteration
        for part in (*_parts(kind), *extensions.get(kind, ())):
            if part not in seen and len(found) <= MOST_PARTS:
                seen.add(part)
                found.append(part)
    return found


def refuse_undeclared_attributes(kinds: Iterable[Any]) -> None:
    """Refuse a mutable record whose methods set an attribute that a store would not keep.

    **Errors** BP134.
    """
    for kind in reachable_types(kinds):
        cls, fields = split_type(kind)[0], field_types(kind)
        members = () if fields is None else (x for base in cls.__mro__ for x in vars(base).values())
        for method in map(inspect.unwrap, filter(is_user_function, members)):
            for name in _list_assigned_attributes(method):
                if name not in (fields or ()) and not isinstance(
                    getattr(cls, name, None), property
                ):
                    what = f"the undeclared attribute {name}"
                    error = Diagnostic.CLASS_WITH_BEHAVIOUR.error(
                        span_of(method), cls=cls.__name__, what=what
                    )
                    raise error.advised(
                        f"a restart would lose it; declare `{name}: ...` as a field"
                    )


def _list_assigned_attributes(method: Any) -> Iterator[str]:
    if any(x.opname == "STORE_ATTR" for x in dis.get_instructions(method.__code__)):
        for node in ast.walk(method_ast(method)):
            if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
                if ast.unparse(node.value) in method.__code__.co_varnames[:1]:
                    yield node.attr


def check_size(node_class: type[Any], kinds: Iterable[Any]) -> None:
    """Refuse types that are too large to be written out. **Errors** BP132."""
    waiting: list[tuple[Any, tuple[Any, ...]]] = [(x, ()) for x in kinds]
    for _ in range(MOST_PARTS):
        if not waiting:
            return
        kind, around = waiting.pop()
        if len(around) > MOST_DEPTH:
            break
        if kind not in around:
            waiting += [(x, (*around, kind)) for x in _parts(kind)]
    error = Diagnostic.TOO_DEEP.error(class_span(node_class), name=node_class.__name__)
    raise error.advised(
        f"its types may have {MOST_DEPTH} levels, and {MOST_PARTS:,} parts when they are written "
        "out; use a list or a dict in place of nested records"
    )


def refuse_namesakes(kinds: Iterable[Any]) -> None:
    """Refuse two sorts, or two members of one union, with the same name: values are stored and sent
    by name, so one would be read as the other. **Errors** BP136."""
    types = reachable_types(kinds)
    groups = [[x for x in types if isinstance(x, type) and issubclass(x, Sort)]]
    groups += [[*parts] for cls, parts in map(split_type, types) if cls is Union]
    for group in groups:
        named: dict[str, Any] = {}
        for cls in (split_type(x)[0] for x in group):
            if isinstance(cls, type) and named.setdefault(cls.__name__, cls) is not cls:
                other = named[cls.__name__].__module__
                raise Diagnostic.SAME_NAME.error(class_span(cls), name=cls.__name__, module=other)


def refuse_mutable_extensions(kinds: Iterable[Any], extensions: Extensions) -> None:
    """Refuse a subclass with mutable parts that these types allow without naming it. The host
    watches a value for changes by its declared type. **Errors** BP134."""
    declared = reachable_types(kinds)
    added = (x for x in reachable_types(declared, extensions) if x not in declared)
    for cls in filter(field_types, added):
        for part in (split_type(x)[0] for x in reachable_types([cls])):
            is_frozen = getattr(getattr(part, "__dataclass_params__", None), "frozen", True)
            if part.__hash__ is None or not is_frozen:
                error = Diagnostic.CLASS_WITH_BEHAVIOUR.error(
                    class_span(cls), cls=cls.__name__, what="a base class and a mutable field"
                )
                raise error.advised("use tuples and frozensets in a record that extends another")


def has_own_equality(kind: Any) -> bool:
    """Return whether two values of this type can be equal although they are stored differently."""
    cls, parts = split_type(kind)
    if cls is Union:  # named tuples of two classes can be equal, and so can True and 1
        classes = [x for x, _ in map(split_type, parts) if isinstance(x, type)]
        return any(sum(issubclass(x, base) for x in classes) > 1 for base in (tuple, int, str))
    if field_types(kind) is None:
        return False
    if dataclasses.is_dataclass(cls) and not all(x.compare for x in dataclasses.fields(cls)):
        return True
    return inspect.isfunction(cls.__eq__) and cls.__eq__.__code__.co_filename != "<string>"


# ------------------------------------------------------------------------------ stored types
class _Stored(NamedTuple):
    """One alternative of a stored type. A record has ``fields``, a container ``arguments``, and an
    enumeration ``members``. A type is a list of alternatives."""

    name: str
    fields: dict[str, list[_Stored]] | None = None
    arguments: list[list[_Stored]] | None = None
    members: list[str] | None = None


_TOKEN = re.compile(r"""b?'(?:[^'\\]|\\.)*'|b?"(?:[^"\\]|\\.)*"|<[^>]*>|\.\.\.|-?\w+|\S""")
SEQUENCE, SET, MAPPING = (
    ("list", "deque", "tuple"),
    ("set", "frozenset", "Set"),
    ("dict", "Counter"),
)


def _parse(tokens: list[str]) -> list[_Stored]:
    """Read a type from the end of a list of tokens. **Errors** IndexError."""
    name, bracket = tokens.pop(), tokens.pop() if tokens[-1] in "([" else ""
    found = _Stored(name)
    if bracket == "[":
        arguments = [_parse(tokens)]
        while tokens.pop() == ",":
            arguments.append(_parse(tokens))
        found = _Stored(name, arguments=arguments)
    elif bracket and tokens[-1] != ")" and tokens[-2] != ":":
        found = _Stored(name, members=[x.name for x in _parse(tokens)])
        tokens.pop()
    elif bracket:
        fields = {}
        while (field := tokens.pop()) != ")":
            if field != ",":
                tokens.pop()
                fields[field] = _parse(tokens)
        found = _Stored(name, fields)
    return [found, *(_parse(tokens) if tokens[-1] == "|" and tokens.pop() else ())]


def _parse_text(text: str) -> list[_Stored]:
    return _parse(["end", *reversed(_TOKEN.findall(text))])


def explain_lost_meaning(
    stored: str, name: str, durable: Mapping[str, Any], extensions: Extensions = NO_EXTENSIONS
) -> str | None:
    """Say why a class cannot take over the data of the class that ``stored`` describes, such as
    ``Elector(term: int)``; return None if it can."""
    try:
        old, *_ = _parse_text(stored)
    except (IndexError, RecursionError):
        old = _Stored(stored)
    if old.name != name or old.fields is None:
        return f"that is not the class {name}"
    for field, kind in old.fields.items():
        if field not in durable:
            return f"the durable field {field} is missing"
        if (why := next(_losses(kind, durable[field], extensions), None)) is not None:
            return f"in the field {field}, {why}"
    return None


def _json_shape(kind: Any) -> str:
    """Name the values that the decoder of a union cannot tell apart."""
    cls, parts = split_type(kind)
    if field_types(kind) is not None:
        return str(cls.__name__)
    if cls is Literal:
        return "text" if any(isinstance(x, str | bytes | Enum) for x in parts) else "int"
    return cls.__name__ if cls in (NoneType, bool, int) else "array" if parts else "text"


def _losses(old: list[_Stored], kind: Any, extensions: Extensions) -> Iterator[str]:
    cls, parts = split_type(kind)
    options = with_extensions(parts if cls is Union else (kind,), extensions)
    shapes = [_json_shape(x) for x in options]
    is_ambiguous = len(set(shapes)) < len(shapes)
    if is_ambiguous and old != _parse_text(describe_type(kind, extensions=extensions)):
        yield f"a stored value could be read as another member of {describe_type(kind)}"
    for x in old:
        reasons = [next(_losses_of_alternative(x, option, extensions), None) for option in options]
        if None not in reasons:
            lost = f"a stored {x.name} is not of the type {describe_type(kind)}"
            yield next(filter(None, reasons), lost)


def _losses_of_alternative(old: _Stored, kind: Any, extensions: Extensions) -> Iterator[str]:
    """Yield what is lost, or an empty text if the two types have nothing in common."""
    (cls, parts), fields = split_type(kind), field_types(kind)
    name = "None" if cls is NoneType else getattr(cls, "__name__", "")
    if cls is Literal:
        if old.name not in map(repr, parts):
            yield ""
    elif old.arguments is not None:
        yield from _losses_of_container(old.name, old.arguments, name, parts, extensions)
    elif old.name != name:
        literal = {"'": str, '"': str, "-": int, **dict.fromkeys("0123456789", int)}
        if literal.get(old.name[0]) is not cls:
            yield ""
    elif old.members is not None:
        known = getattr(cls, "__members__", {})
        yield from (f"{name}.{x} is missing" for x in old.members if x not in known)
    elif old.fields is not None and fields is not None:
        yield from (f"{name}.{x} is missing" for x in old.fields if x not in fields)
        for field, parameter in inspect.signature(cls).parameters.items():
            if field in old.fields:
                yield from _losses(old.fields[field], fields[field], extensions)
            elif parameter.default is parameter.empty:
                yield f"the new field {name}.{field} has no default"
    elif old.fields is not None or issubclass(cls, Enum):
        yield ""


def _losses_of_container(
    old: str, stored: list[list[_Stored]], new: str, parts: tuple[Any, ...], extensions: Extensions
) -> Iterator[str]:
    was_fixed = old == "tuple" and stored[-1][0].name != "..."
    is_fixed = new == "tuple" and parts[-1] is not ...
    if (old != new and not any({old, new} <= {*x} for x in (SEQUENCE, SET, MAPPING))) or (
        is_fixed and not (was_fixed and len(stored) == len(parts))
    ):
        yield ""
    elif is_fixed or old not in SEQUENCE:
        for x, part in zip(stored, parts, strict=True):
            yield from _losses(x, part, extensions)
    else:
        for x in stored if was_fixed else stored[:1]:
            yield from _losses(x, parts[0], extensions)
