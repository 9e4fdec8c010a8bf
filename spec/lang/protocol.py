"""A protocol: state fields, the initial states, and the actions that change them.

Python's own execution of a method defines its meaning: every engine must agree with it.
"""

from __future__ import annotations

from abc import ABC, ABCMeta
from collections.abc import Callable
from contextlib import suppress
from types import FunctionType
from typing import (
    Annotated,
    Any,
    TypeAlias,
    TypeVar,
    dataclass_transform,
    get_args,
    get_origin,
)

from .diagnostics import Diagnostic
from .errors import SpecError
from .method_roles import with_role
from .source import annotated_names, called_from, class_span, written_hints_of
from .stored_types import stored_type
from .total_dicts import is_total_dict
from .values import Map, Set

__all__ = ["Disabled", "Durable", "Protocol", "Volatile", "action", "implies", "require"]

T = TypeVar("T")
F = TypeVar("F", bound=Callable[..., Any])

Durable: TypeAlias = Annotated[T, "durable"]
"""A field that survives a crash: ``term: Durable[Map[Server, Term]]``."""

Volatile: TypeAlias = Annotated[T, "volatile"]
"""A field that a restart sets back to its initial value: ``role: Volatile[Map[Server, Role]]``."""


class Disabled(Exception):
    """Raised by :func:`require`: the action is not enabled with these arguments in this state."""


def require(condition: bool) -> None:
    """State a guard: the action is enabled only if the condition holds."""
    if not condition:
        raise Disabled


def implies(premise: bool, conclusion: bool) -> bool:
    """Return ``not premise or conclusion``, evaluating the conclusion only if the premise holds."""
    return (not premise) or conclusion


def action(f: F) -> F:
    """Declare an action: an atomic step, whose parameters are nondeterministic choices.

    A parameter ranges over the elements of its sort, its enumeration, or bool. A parameter that is
    a record, an int or another value needs a ``require(m in ...)`` that gives its domain.
    """
    return with_role("action", f)


@dataclass_transform(kw_only_default=True)
class Protocol:
    """The base class of every specification.

    A subclass declares its state as annotated fields and gives them values in :meth:`init`. A
    variant is a subclass that overrides what differs; ``super().action(...)`` keeps the rest.
    """

    def __init__(self, **state: Any) -> None:
        declared = fields_of(type(self))
        for name in state:
            if name not in declared:
                raise _unknown_field_error(type(self), name)
        for name in declared:
            if name not in state:
                raise Diagnostic.STATE_FIELD_MISSING.error(
                    called_from(), name=name, protocol=type(self).__name__
                )
        self.__dict__.update(state)

    def init(self, *choices: Any, **named: Any) -> None:
        """Set every field. Parameters and ``require`` make several initial states."""
        raise Diagnostic.NO_INIT.error(class_span(type(self)), protocol=type(self).__name__)

    def __setattr__(self, name: str, value: Any) -> None:
        if name not in fields_of(type(self)):
            raise _unknown_field_error(type(self), name)
        self.__dict__[name] = value

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self) and self.__dict__ == other.__dict__

    __hash__ = None  # type: ignore[assignment]  # mutable

    def __repr__(self) -> str:
        inside = ", ".join(f"{name}={value!r}" for name, value in self.__dict__.items())
        return f"{type(self).__name__}({inside})"


def _unknown_field_error(protocol: type[Protocol], name: str) -> SpecError:
    return Diagnostic.UNKNOWN_STATE_FIELD.error(
        called_from(),
        name=name,
        protocol=protocol.__name__,
        fields=", ".join(fields_of(protocol)) or "none",
    )


_fields: dict[type[Protocol], dict[str, Any]] = {}


def fields_of(protocol: type[Protocol]) -> dict[str, Any]:
    """Return the state fields in order of declaration, base class first, with their stored types.

    ``Durable`` and ``Volatile`` still wrap the types; :func:`persistence` reads them.
    """
    if protocol not in _fields:
        hints = written_hints_of(protocol)
        names = (name for name in field_names(protocol) if name in hints)
        _fields[protocol] = {x: _stored_field_type(protocol, x, hints[x]) for x in names}
    return _fields[protocol]


def _stored_field_type(protocol: type[Protocol], name: str, annotation: Any) -> Any:
    inner, mark = persistence(annotation)
    if get_origin(inner) is set or is_total_dict(protocol, name, inner):
        container: Any = Set if get_origin(inner) is set else Map
        with suppress(TypeError):  # the front end reports the wrong number of arguments
            inner = container[get_args(inner)]
        annotation = inner if mark is None else Annotated[inner, mark]
    return stored_type(annotation, whole=True)


def field_names(protocol: type[Protocol]) -> list[str]:
    """Return the state fields in order of declaration, base class first."""
    classes = reversed(protocol.__mro__)
    names = (name for cls in classes for name in annotated_names(cls))
    return list(dict.fromkeys(name for name in names if not name.startswith("_")))


def persistence(annotation: Any) -> tuple[Any, str | None]:
    """Split ``Durable[T]`` or ``Volatile[T]`` into (T, "durable" or "volatile"); else (T, None)."""
    if get_origin(annotation) is Annotated:
        inner, *marks = get_args(annotation)
        return inner, next((m for m in marks if m in ("durable", "volatile")), None)
    return annotation, None


RESTART_HOOK = "on_restart"


def restart_hook(protocol: type[Protocol]) -> Callable[..., Any] | None:
    """Return the method ``on_restart(node)``, which a restart runs after it has reset the node's
    volatile fields; or None if the protocol has no such helper."""
    found = getattr(protocol, RESTART_HOOK, None)
    return found if isinstance(found, FunctionType) and not hasattr(found, "__kind__") else None


def can_restart(protocol: type[Protocol]) -> bool:
    """Return whether the protocol says what a restart changes."""
    marks = (persistence(annotation)[1] for annotation in fields_of(protocol).values())
    return "volatile" in marks or restart_hook(protocol) is not None


def is_abstract(cls: type[Any]) -> bool:
    """Whether a class names ``ABC`` or ``ABCMeta`` itself, or has an ``@abstractmethod`` left."""
    has_metaclass = isinstance(cls, ABCMeta) and not any(
        isinstance(x, ABCMeta) for x in cls.__bases__
    )
    members = {name: x for base in reversed(cls.__mro__) for name, x in vars(base).items()}
    is_incomplete = any(getattr(x, "__isabstractmethod__", False) is True for x in members.values())
    return ABC in cls.__bases__ or has_metaclass or is_incomplete


def methods_of(protocol: type[Protocol], kind: str) -> dict[str, Callable[..., Any]]:
    """Return the methods marked ``kind``, base class first. An override keeps its position."""
    names: dict[str, Any] = {}
    for cls in reversed(protocol.__mro__):
        names.update(vars(cls))  # an override replaces the value and keeps the position
    return {
        name: method
        for name, method in names.items()
        if isinstance(method, FunctionType) and getattr(method, "__kind__", None) == kind
    }
