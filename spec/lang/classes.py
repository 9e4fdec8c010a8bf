"""A ``@dataclass`` that generates its methods lazily, to keep start-up fast.

The standard decorator compiles up to six methods for each class, which takes a millisecond, and a
check loads two hundred classes. Here the standard decorator only collects the fields, so
``fields``, ``replace``, ``match`` and msgspec work as usual. A method is generated on first lookup,
from code that all classes of the same shape share. Type checkers see the standard decorator.
"""

from __future__ import annotations

import dataclasses
import sys
from collections.abc import Callable, Sequence
from dataclasses import MISSING, FrozenInstanceError, fields
from functools import cache, partial
from reprlib import recursive_repr
from types import CodeType, FunctionType, MemberDescriptorType
from typing import TYPE_CHECKING, Any

__all__ = ["dataclass", "replace"]


def _lazy_dataclass(cls: Any = None, /, **options: bool) -> Any:
    return partial(_process_class, **options) if cls is None else _process_class(cls, **options)


def _process_class(
    cls: Any,
    *,
    init: bool = True,
    eq: bool = True,
    frozen: bool = False,
    slots: bool = False,
    kw_only: bool = False,
) -> Any:
    own = {name for name, value in vars(cls).items() if value is not None}
    # Otherwise dataclasses calls the slow `inspect.signature`.
    cls.__doc__ = cls.__doc__ or cls.__name__
    # With frozen=True the standard decorator compiles methods, and without it, it rejects frozen
    # bases. So the bases are unfrozen for the moment.
    bases = {getattr(base, "__dataclass_params__", None) for base in cls.__mro__[1:]}
    thawed = [base for base in bases if frozen and base is not None and base.frozen]
    for base in thawed:
        base.frozen = False
    try:
        collect = dataclasses.dataclass(
            init=False, repr=False, eq=False, slots=slots, kw_only=kw_only
        )
        cls = collect(cls)
    finally:
        for base in thawed:
            base.frozen = True
    parameters = cls.__dataclass_params__
    parameters.init, parameters.repr, parameters.eq, parameters.frozen = init, True, eq, frozen

    methods: dict[str, object] = {"__repr__": _dataclass_repr}
    if init:
        methods["__init__"] = _LazyMethod(cls, "__init__", partial(_generate_init, frozen=frozen))
    if eq:
        methods["__eq__"] = _LazyMethod(cls, "__eq__", _generate_eq)
        methods["__hash__"] = _LazyMethod(cls, "__hash__", _generate_hash) if frozen else None
    if frozen:
        methods |= {"__setattr__": _frozen_setattr, "__delattr__": _frozen_delattr}
    if frozen and slots:
        methods |= {"__getstate__": _slots_getstate, "__setstate__": _slots_setstate}
    for name in methods.keys() - own:
        setattr(cls, name, methods[name])
    return cls


def _replace(original: Any, /, **changes: Any) -> Any:
    """``dataclasses.replace`` with generated code, for the passes that rebuild every IR node."""
    return _generate_replace(original.__class__)(original, **changes)


if TYPE_CHECKING:
    from dataclasses import dataclass, replace
else:
    dataclass, replace = _lazy_dataclass, _replace


class _LazyMethod:
    """A descriptor that generates a method on first lookup and replaces itself with it."""

    def __init__(self, cls: type, name: str, make: Callable[[Any], FunctionType]) -> None:
        self.cls, self.name, self.make = cls, name, make

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        method = self.make(self.cls)
        method.__qualname__ = f"{self.cls.__qualname__}.{self.name}"
        setattr(self.cls, self.name, method)
        return method if instance is None else method.__get__(instance, owner)


@cache
def _compile_template(text: str) -> CodeType:
    return next(c for c in compile(text, "<string>", "exec").co_consts if isinstance(c, CodeType))


def _instantiate_template(text: str, names: Sequence[str], known: dict[str, Any]) -> FunctionType:
    """Build a function from source in which ``_0``, ``_1`` and so on are placeholders for names."""
    code = _compile_template(text)
    real = {f"_{i}": name for i, name in enumerate(names)}.get
    renamed = code.replace(
        co_names=tuple(real(x, x) for x in code.co_names),
        co_varnames=tuple(real(x, x) for x in code.co_varnames),
    )
    return FunctionType(renamed, known)


class _DefaultFactoryMarker:
    def __repr__(self) -> str:
        return "<factory>"


def _generate_init(cls: Any, *, frozen: bool) -> FunctionType:
    """Python 3.14 asks for this while it decorates a subclass, when ``cls`` appears unfrozen."""
    every = fields(cls)
    home = getattr(sys.modules.get(cls.__module__), "__dict__", {})  # for `get_type_hints`
    known: dict[str, Any] = {**home, "_new": _DefaultFactoryMarker()}
    defaults: dict[str, Any] = {}
    lines = []
    for i, f in enumerate(every):
        value = f"_{i}"
        if f.default_factory is not MISSING:
            defaults[f.name], known[f"_make{i}"] = known["_new"], f.default_factory
            value = f"_make{i}() if _{i} is _new else _{i}" if f.init else f"_make{i}()"
        elif f.default is not MISSING:
            defaults[f.name] = known[f"_default{i}"] = f.default
            value = value if f.init else f"_default{i}"
        elif not f.init:
            continue
        if not frozen:
            lines.append(f"self._{i} = {value}")
        elif isinstance(slot := getattr(cls, f.name, None), MemberDescriptorType):
            known[f"_set{i}"] = slot.__set__
            lines.append(f"_set{i}(self, {value})")
        else:
            known["_set"], known[f"_name{i}"] = object.__setattr__, f.name
            lines.append(f"_set(self, _name{i}, {value})")
    lines.append("self.__post_init__()" if hasattr(cls, "__post_init__") else "pass")
    placed = {f"_{i}": f.name for i, f in enumerate(every) if f.init and not f.kw_only}
    named = {f"_{i}": f.name for i, f in enumerate(every) if f.init and f.kw_only}
    head = ", ".join(["self", *placed, *"*" * bool(named), *named])
    result = _instantiate_template(
        f"def __init__({head}): {'; '.join(lines)}", [f.name for f in every], known
    )
    result.__defaults__ = tuple(defaults[x] for x in placed.values() if x in defaults)
    result.__kwdefaults__ = {x: defaults[x] for x in named.values() if x in defaults}
    result.__annotations__ = {f.name: f.type for f in every if f.init} | {"return": None}
    return result


@cache
def _generate_replace(cls: Any) -> Callable[..., Any]:
    names = [f.name for f in fields(cls) if f.init]
    values = (f"{x}=self.{x} if {x} is _same else {x}" for x in names)
    head = ", ".join(["self", *(f"{x}=_same" for x in names)])
    result: Callable[..., Any] = eval(
        f"lambda {head}: _class({', '.join(values)})", {"_class": cls, "_same": object()}
    )
    return result


def _field_tuple_source(of: str, names: Sequence[str]) -> str:
    return f"({''.join(f'{of}._{i},' for i in range(len(names)))})"


def _generate_eq(cls: Any) -> FunctionType:
    names = [f.name for f in fields(cls) if f.compare]
    ours, theirs = _field_tuple_source("self", names), _field_tuple_source("other", names)
    text = (
        f"def __eq__(self, other): return {ours} == {theirs} "
        "if other.__class__ is self.__class__ else NotImplemented"
    )
    return _instantiate_template(text, names, globals())


def _generate_hash(cls: Any) -> FunctionType:
    names = [f.name for f in fields(cls) if (f.compare if f.hash is None else f.hash)]
    return _instantiate_template(
        f"def __hash__(self): return hash({_field_tuple_source('self', names)})", names, globals()
    )


@cache
def _repr_field_names(cls: Any) -> tuple[str, ...]:
    return tuple(f.name for f in fields(cls) if f.repr)


@recursive_repr()
def _dataclass_repr(self: Any) -> str:
    cls: Any = type(self)
    parts = [f"{name}={getattr(self, name)!r}" for name in _repr_field_names(cls)]
    return f"{cls.__qualname__}({', '.join(parts)})"


def _is_frozen_attribute(self: Any, name: str) -> bool:
    """Return whether an attribute is frozen. A subclass that is not a dataclass may add its own."""
    return name in self.__dataclass_fields__ or "__dataclass_fields__" in vars(type(self))


def _frozen_setattr(self: Any, name: str, value: object) -> None:
    if _is_frozen_attribute(self, name):
        raise FrozenInstanceError(f"cannot assign to field {name!r}")
    object.__setattr__(self, name, value)


def _frozen_delattr(self: Any, name: str) -> None:
    if _is_frozen_attribute(self, name):
        raise FrozenInstanceError(f"cannot delete field {name!r}")
    object.__delattr__(self, name)


def _slots_getstate(self: Any) -> list[Any]:
    return [getattr(self, f.name) for f in fields(self)]


def _slots_setstate(self: Any, state: Sequence[Any]) -> None:
    for f, value in zip(fields(self), state, strict=True):
        object.__setattr__(self, f.name, value)
