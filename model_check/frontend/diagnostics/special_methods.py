"""An allow-list of what records, sorts, enumerations and protocols may define or inherit.

The IR gives these classes the meaning that the language defines for them. A special method, a
descriptor or a metaclass could change that meaning in Python alone. The check inspects the class
objects and not their text, so it also sees base classes, decorators and later assignments.
"""

from __future__ import annotations

import dataclasses
import dis
import inspect
from collections.abc import Iterable, Iterator
from enum import Enum
from typing import Any, get_origin

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.protocol import Protocol, field_names
from ....spec.lang.source import class_span, member_span, written_hints_of
from ....spec.lang.stored_types import (
    FrozenDict,
    is_named_tuple,
    is_struct,
    nested_types,
    stored_type,
)
from ....spec.lang.values import Const, Sort, SubsetOf

__all__ = [
    "OPERATORS",
    "PRINTING",
    "RECORD_BASE_ADVICE",
    "check_protocol_class",
    "check_value_class",
    "find_deepcopy_obstacle",
    "has_generated_order",
]

HARMLESS = frozenset({
    "__abstractmethods__", "__annotate__", "__annotate_func__", "__annotations__",
    "__annotations_cache__", "__class_getitem__", "__classdictcell__", "__dataclass_fields__",
    "__dataclass_params__", "__dataclass_transform__", "__dict__", "__doc__", "__final__",
    "__firstlineno__", "__format__", "__init_subclass__", "__match_args__", "__module__",
    "__orig_bases__", "__parameters__", "__qualname__", "__repr__", "__slotnames__", "__slots__",
    "__static_attributes__", "__str__", "__type_params__", "__weakref__",
    "__callable_proto_members_only__", "__non_callable_proto_members__", "__protocol_attrs__",
    "__msgspec_cache__",  # msgspec adds it to each class that it decodes
})  # fmt: skip
"""Special names that only describe or print a class, or whose effect is inspected elsewhere."""

_ARITHMETIC = (
    "add", "and", "divmod", "floordiv", "lshift", "matmul", "mod", "mul", "or", "pow", "rshift",
    "sub", "truediv", "xor",
)  # fmt: skip
NEVER_APPLIED = frozenset({
    "__abs__", "__bool__", "__bytes__", "__call__", "__contains__", "__delitem__", "__dir__",
    "__enter__", "__exit__", "__float__", "__ge__", "__getitem__", "__gt__", "__index__", "__int__",
    "__invert__", "__iter__", "__le__", "__len__", "__lt__", "__neg__", "__next__", "__pos__",
    "__reversed__", "__rich__", "__rich_repr__", "__setitem__", "__sizeof__",
    *(f"__{side}{name}__" for name in _ARITHMETIC for side in ("", "r", "i")),
})  # fmt: skip
"""Operations that the front end refuses on records, members, elements and whole states. The
exceptions are those that the language itself defines, such as ``<`` of a ``TotalOrder``."""

OPERATORS = ("__lt__", "__le__", "__gt__", "__ge__", "__contains__", "__getitem__", "__len__")
"""Those that a record may define: the front end calls them where their operator is written."""
PRINTING = ("__repr__", "__str__")

ON_ENUMS = frozenset({"__getnewargs__", "__init__", "__new__", "__new_member__", "__reduce_ex__"})
"""These run only while the members are being created."""
ON_PROTOCOLS = NEVER_APPLIED | {
    "__copy__", "__deepcopy__", "__eq__", "__getstate__", "__hash__", "__init__", "__ne__",
    "__post_init__", "__reduce__", "__reduce_ex__", "__setstate__",
}  # fmt: skip
"""A whole state is never an operand, and the engines neither copy it nor call ``__init__``."""
ON_METACLASSES = frozenset({"__init__", "__new__", "__prepare__"})
SORT_OPTIONS = frozenset({"_pool", "origin", "prefix"})

_TRUSTED_MODULES = frozenset(
    {"abc", "builtins", "enum", "msgspec", "msgspec._core", "typing", Sort.__module__}
)
_NO_EFFECT = frozenset(
    {"RESUME", "NOP", "LOAD_CONST", "LOAD_COMMON_CONSTANT", "RETURN_VALUE", "RETURN_CONST"}
)
_RELATED = "a subclass relation with"
RECORD_BASE_ADVICE = (
    "a record cannot extend a record; repeat the fields, or nest the base record as a field"
)
_ADVICE = {
    _RELATED: RECORD_BASE_ADVICE,
    "methods that another": "write one decorator, as in `@dataclass(frozen=True, order=True)`",
    "the abstract method": "define that method in the record, or Python cannot create one",
    "__slots__": "remove `__slots__`, or write `@dataclass(slots=True)`",
    "its own __no_type_check__": "remove `@no_type_check`, which hides the annotations",
    "a base class whose": "remove that base class",
}
"""The advice for each problem that begins with these words."""


def check_value_class(cls: type[Any], others: Iterable[type[Any]]) -> None:
    """Refuse a record, sort or enumeration with behaviour of its own; ``others`` are the classes
    of the specification that were accepted before. **Errors** BP134."""
    if issubclass(cls, Enum):
        problems = _find_enum_problems(cls)
    else:
        problems = (
            _find_sort_problems(cls)
            if issubclass(cls, Sort)
            else _find_record_problems(cls, others)
        )
    for what in (*problems, *_find_metaclass_problems(cls)):
        error = Diagnostic.CLASS_WITH_BEHAVIOUR.error(class_span(cls), cls=cls.__name__, what=what)
        raise error.advised(next((x for k, x in _ADVICE.items() if what.startswith(k)), None))


def check_protocol_class(cls: type[Protocol], *, constructed: bool = False) -> None:
    """Refuse a protocol that intercepts access to its fields. A refinement mapping calls the
    constructor of its abstract protocol, which is then ``constructed``. **Errors** BP134."""
    allowed = ON_PROTOCOLS - {"__init__"} if constructed else ON_PROTOCOLS
    problems = [
        (None, what)
        for what in (
            *_find_disallowed_special_methods(cls, allowed),
            *_find_metaclass_problems(cls),
        )
    ]
    for name, what in (*problems, *_find_protocol_member_problems(cls)):
        span = member_span(cls, name) if name is not None else None
        error = Diagnostic.CLASS_WITH_BEHAVIOUR.error(
            span or class_span(cls), cls=cls.__name__, what=what
        )
        raise error.advised(
            "only the Python engine would run it; remove it, and write what it does in the "
            "actions or in a helper method"
        )


def _find_protocol_member_problems(cls: type[Protocol]) -> Iterator[tuple[str, str]]:
    fields = field_names(cls)
    for name, (_, value) in _attributes_with_defining_class(cls).items():
        if isinstance(value, Const) and (type(value) is not Const or value.name != name):
            yield name, f"a constant {name} that is not its own `Const[...]()`"
        elif name in fields and (inspect.isdatadescriptor(value) or inspect.isfunction(value)):
            yield name, f"a method or property with the name of the field {name}"
        elif name == "init" and not inspect.isfunction(value):
            yield name, "an init that is not a plain method"


def _find_record_problems(cls: type[Any], others: Iterable[type[Any]]) -> Iterator[str]:
    if is_named_tuple(cls):
        yield from _find_named_tuple_problems(cls)
        return
    if is_struct(cls):
        yield from _find_struct_problems(cls)
        return
    generated = vars(cls).get("__generated__")
    if generated is None:
        yield "no @record or @dataclass decorator"
        return
    for name in sorted({"__eq__", "__init__"} - generated.keys() - vars(cls).keys()):
        yield f"no generated {name}"
    attributes = _attributes_with_defining_class(cls)
    intact = {name for name, value in generated.items() if vars(cls).get(name) is value}
    if _is_method_returning_constant(attributes.get("__post_init__", (cls, None))[1]):
        intact.add("__post_init__")
    yield from _find_disallowed_special_methods(
        cls, NEVER_APPLIED | intact | {"__generated__", "__record__"}
    )
    for name in sorted(generated.keys() - vars(cls).keys()):
        yield f"no generated {name}"
    for base in cls.__mro__[1:-1]:
        if base.__module__ == "builtins":
            yield f"the base class {base.__name__}"
    fields = [f.name for f in dataclasses.fields(cls)]
    for name in inspect.signature(generated.get("__init__", object.__init__)).parameters:
        if name not in fields and name in cls.__dataclass_fields__:
            yield f"the init-only field {name}"
    for name in fields:
        value = attributes.get(name, (cls, None))[1]
        if inspect.isdatadescriptor(value) and not inspect.ismemberdescriptor(value):
            yield f"a descriptor for the field {name}"
    positional = getattr(cls, "__match_args__", ())
    if type(positional) is not tuple or not all(x in fields for x in positional):
        yield "a __match_args__ that is not a tuple of field names"
    for other in others:
        if other is not cls and (issubclass(cls, other) or issubclass(other, cls)):
            yield f"{_RELATED} {other.__name__}"
    yield from _find_construction_problems(cls)
    if not _are_methods_generated_for_fields(cls, generated):
        yield "methods that another decorator has generated"


def _find_construction_problems(cls: type[Any]) -> Iterator[str]:
    """Describe what makes Python raise an error whenever it creates a record of this class."""
    for name in sorted(getattr(cls, "__abstractmethods__", ())):
        yield f"the abstract method {name}()"
    for f in () if cls.__dictoffset__ else dataclasses.fields(cls):
        if not inspect.ismemberdescriptor(inspect.getattr_static(cls, f.name, None)):
            yield f"__slots__ without the field {f.name}"


def _are_methods_generated_for_fields(cls: type[Any], generated: dict[str, Any]) -> bool:
    """Return whether a dataclass's methods agree with its declared fields and options. A second
    decorator replaces the declarations, and keeps the methods of the first; an assignment can put
    one generated method in the place of another."""
    fields = sorted(dataclasses.fields(cls), key=lambda f: bool(f.kw_only))
    _, *parameters = inspect.signature(cls.__init__).parameters.values()
    owners = {
        x.__qualname__.removesuffix(f".{name}")
        for name, x in generated.items()
        if name not in HARMLESS and _is_dataclass_generated(cls, x)
    }
    compared = getattr(getattr(cls.__eq__, "__code__", None), "co_names", ())
    return (
        [(p.name, p.kind is p.KEYWORD_ONLY) for p in parameters]
        == [(f.name, bool(f.kw_only)) for f in fields]
        and len(owners) == 1
        and all(f.name in compared for f in fields)
        and bool(cls.__dataclass_params__.frozen) == ("__setattr__" in generated)
    )


def find_deepcopy_obstacle(cls: type[Any]) -> str | None:
    """Return the special name because of which ``deepcopy`` may not give an equal value, or None.

    It fails to assign the slots of a frozen dataclass, unless ``@dataclass(slots=True)`` has
    generated a ``__setstate__``.
    """
    if issubclass(cls, Enum):
        is_standard = getattr(cls.__reduce_ex__, "__module__", None) == "enum"
        return None if is_standard or hasattr(cls, "__deepcopy__") else "__reduce_ex__"
    if not hasattr(cls, "__dataclass_params__") or hasattr(cls, "__setstate__"):
        return None
    members = (inspect.getattr_static(cls, f.name, None) for f in dataclasses.fields(cls))
    has_slots = any(map(inspect.ismemberdescriptor, members))
    return "__slots__" if has_slots and cls.__dataclass_params__.frozen else None


def _find_named_tuple_problems(cls: type[Any]) -> Iterator[str]:
    made = {"__getnewargs__", "__new__", "__record__", "__replace__"}
    yield from _find_disallowed_special_methods(cls, made)
    if cls.__new__.__code__.co_filename != "<string>":
        yield "its own __new__"
    if cls.__match_args__ != cls._fields or not cls._fields:
        yield "no fields, or its own __match_args__"
    positions = tuple(range(len(cls._fields)))
    for i, name in enumerate(cls._fields):
        getter = vars(cls)[name]
        if type(getter).__name__ != "_tuplegetter" or getter.__get__(positions) != i:
            yield f"a descriptor for the field {name}"


def _find_struct_problems(cls: type[Any]) -> Iterator[str]:
    yield from _find_disallowed_special_methods(cls, {"__record__"})
    for base in cls.__mro__[1:]:
        if not _is_trusted_class(base):
            yield f"{_RELATED} {base.__name__}"
            return
    if not cls.__struct_config__.eq:
        yield "no generated __eq__"
    for name in cls.__struct_fields__:
        hint = written_hints_of(cls)[name]
        if not inspect.ismemberdescriptor(vars(cls)[name]):
            yield f"a descriptor for the field {name}"
        parts = (x for x in nested_types(hint) if x is not ... and get_origin(x) is not FrozenDict)
        if any(stored_type(x) not in (x, str) for x in parts):
            yield f"the mutable field {name}, which a struct cannot hash"


def has_generated_order(cls: type[Any] | None) -> bool:
    """Return whether a record is compared field by field, by ``@dataclass(order=True)``."""
    if cls is not None and is_struct(cls):
        return bool(cls.__struct_config__.order)
    members = vars(cls or object)
    generated = members.get("__generated__", {})
    names = ("__lt__", "__le__", "__gt__", "__ge__")
    return all(x in generated and generated[x] is members.get(x) for x in names)


def _is_method_returning_constant(value: object) -> bool:
    """Return whether this is a plain method that takes only ``self`` and returns a constant."""
    if not inspect.isfunction(value):
        return False
    code = value.__code__
    instructions = {x.opname for x in dis.get_instructions(code)}
    return (code.co_argcount, code.co_kwonlyargcount) == (1, 0) and instructions <= _NO_EFFECT


def _find_sort_problems(cls: type[Sort]) -> Iterator[str]:
    defined = {name for base in cls.__mro__[:-1] if _is_trusted_class(base) for name in vars(base)}
    yield from _find_disallowed_special_methods(cls, NEVER_APPLIED - defined)
    ours = defined | (vars(object).keys() - NEVER_APPLIED)
    ours -= SORT_OPTIONS | HARMLESS
    # Each element has these attributes itself, and only a data descriptor takes precedence.
    per_element = {"index", "members"} if issubclass(cls, SubsetOf) else {"index"}
    for name, (owner, value) in _attributes_with_defining_class(cls).items():
        intercepted = name in per_element and inspect.isdatadescriptor(value)
        if (name in ours or intercepted) and not _is_trusted_class(owner):
            yield _describe_attribute_origin(cls, owner, name)


def _find_enum_problems(cls: type[Enum]) -> Iterator[str]:
    generated = {
        name
        for name, found in _attributes_with_defining_class(cls).items()
        if _is_dataclass_generated(*found)
    }
    if cls.__hash__ is object.__hash__ and cls.__eq__ is object.__eq__:
        generated.add("__hash__")  # members are compared by identity
    if getattr(getattr(cls, "__replace__", None), "__module__", "") == "dataclasses":
        generated.add("__replace__")  # since Python 3.13
    yield from _find_disallowed_special_methods(cls, NEVER_APPLIED | ON_ENUMS | generated)
    if _attributes_with_defining_class(cls)["__hash__"][1] is None:
        yield "a base class whose values cannot be hashed"
    members = list(cls)
    for name, member in cls.__members__.items():
        if not any(member is x for x in members):
            continue  # zero or several flags: refused where it is used
        if member.name != name or [x for x in members if x == member] != [member]:
            yield f"a member {name} that is not distinct from the others"


def _is_dataclass_generated(owner: type[Any], value: object) -> bool:
    """Return whether ``@dataclass`` generated this method of a mixin."""
    written = inspect.isfunction(value) and value.__code__.co_filename == "<string>"
    return written and "__dataclass_fields__" in vars(owner)


def _find_metaclass_problems(cls: type[Any]) -> Iterator[str]:
    for _ in _find_disallowed_special_methods(type(cls), ON_METACLASSES):
        yield f"the metaclass {type(cls).__name__}"


def _find_disallowed_special_methods(cls: type[Any], allowed: Iterable[str]) -> Iterator[str]:
    """Describe the special methods of a class that neither Python nor the language provides."""
    accepted = HARMLESS.union(allowed)
    trusted = [base for base in cls.__mro__ if _is_trusted_class(base)]
    for name, (owner, value) in _attributes_with_defining_class(cls).items():
        if name[:2] == name[-2:] == "__" and name not in accepted and owner not in trusted:
            if _is_harmless_attribute(name, value, trusted):
                continue
            # `enum` copies some methods of the base classes into each enumeration.
            if not any(name in vars(base) and vars(base)[name] is value for base in trusted[:-1]):
                yield _describe_attribute_origin(cls, owner, name)


def _is_harmless_attribute(name: str, value: object, trusted: list[type[Any]]) -> bool:
    """Return whether this is plain data such as ``__author__``, or the hook of a
    ``typing.Protocol``."""
    if name == "__subclasshook__":
        return getattr(value, "__module__", None) == "typing"
    data = type(value) in (bool, int, str, tuple, list, set, frozenset)
    return data and name != "__no_type_check__" and not any(name in vars(x) for x in trusted)


def _attributes_with_defining_class(cls: type[Any]) -> dict[str, tuple[type[Any], Any]]:
    """Map each attribute that Python finds on a class to its defining class and its value."""
    return {name: (base, x) for base in reversed(cls.__mro__) for name, x in vars(base).items()}


def _is_trusted_class(cls: type[Any]) -> bool:
    return cls is Protocol or cls.__module__ in _TRUSTED_MODULES


def _describe_attribute_origin(cls: type[Any], owner: type[Any], name: str) -> str:
    return f"its own {name}" if owner is cls else f"{name} from its base class {owner.__name__}"
