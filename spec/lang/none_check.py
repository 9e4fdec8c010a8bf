"""Detect None in a non-optional position. Python stores it silently; in a state it is an error."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import fields
from functools import cache
from itertools import chain
from types import NoneType, UnionType
from typing import Any, Final, Literal, Union, get_args, get_origin

from .network import Network
from .source import hints_of
from .values import Map

__all__ = ["make_none_check"]

Test = Callable[[Any], bool]


def make_none_check(annotation: Any) -> Test:
    """Return a predicate: does a value of this type contain None where that is not optional?

    >>> wrong = make_none_check(tuple[int | None, frozenset[int]])
    >>> wrong((None, frozenset({1}))), wrong((1, frozenset({None})))
    (False, True)
    """
    origin, arguments = get_origin(annotation), get_args(annotation)
    if origin in (Union, UnionType):
        kinds = {get_origin(a) or a: make_none_check(a) for a in arguments if a is not NoneType}
        if NoneType not in arguments:
            kinds[NoneType] = _is_none
        return lambda x: kinds.get(type(x), _check_extension)(x)
    if getattr(annotation, "__record__", False):
        named = [
            (f.name, make_none_check(hints_of(annotation)[f.name])) for f in fields(annotation)
        ]

        def has_none(x: Any) -> bool:
            if type(x) is not annotation and isinstance(x, annotation):
                return _check_extension(x)
            return x is None or any(wrong(getattr(x, name)) for name, wrong in named)

        return has_none
    if origin is Literal:
        return lambda x: x is None and None not in arguments
    if origin is Final:
        return make_none_check(arguments[0])
    if origin is None or not arguments:
        return _is_none
    if origin is tuple and arguments[-1] is not Ellipsis:
        parts = list(map(make_none_check, arguments))
        return lambda x: x is None or any(wrong(y) for wrong, y in zip(parts, x, strict=False))
    each = make_none_check(arguments[1] if origin is Map else arguments[0])
    if origin is Map:
        return lambda x: x is None or any(each(entry[1]) for entry in x.items())
    if origin is Network:
        return lambda x: x is None or any(map(each, chain(x._bag, *x._queues.values())))
    return lambda x: x is None or any(map(each, x))


_check_of_class = cache(make_none_check)


def _check_extension(x: Any) -> bool:
    """Check a record by its own class, which extends the declared one."""
    cls: Any = type(x)
    return hasattr(cls, "__record__") and _check_of_class(cls)(x)


def _is_none(x: Any) -> bool:
    return x is None
