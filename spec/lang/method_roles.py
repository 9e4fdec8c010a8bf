"""Record a method's role (action or property) without changing its role in another class."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from functools import update_wrapper
from types import FunctionType
from typing import Any, TypeVar, cast

__all__ = ["copy_function", "with_role"]

F = TypeVar("F", bound=Callable[..., Any])


def with_role(kind: str, f: F) -> F:
    """Return ``f`` tagged with the role ``kind``. A function that already has a role, or that is
    borrowed from elsewhere, is copied: ``bounded = constraint(Base.small)`` must not constrain
    ``Base``."""
    result: Any = f
    if isinstance(result, FunctionType) and (hasattr(result, "__kind__") or _is_borrowed(result)):
        result = copy_function(result)
    setattr(result, "__kind__", kind)  # noqa: B010  # read by the front end and by execute
    return cast("F", result)


def _is_borrowed(f: FunctionType) -> bool:
    """Return whether the decorator is applied in the body of a class that does not have ``f``
    yet."""
    frame = inspect.currentframe()
    while frame is not None and frame.f_globals.get("__package__") == __package__:
        frame = frame.f_back
    if frame is None or frame.f_code.co_flags & inspect.CO_OPTIMIZED:  # in a function
        return False
    names = frame.f_locals
    if names is frame.f_globals or any(f is member for member in names.values()):
        return False
    return "__qualname__" in names and f.__qualname__.rpartition(".")[0] != names["__qualname__"]


def copy_function(f: FunctionType) -> FunctionType:
    result = FunctionType(f.__code__, f.__globals__, f.__name__, f.__defaults__, f.__closure__)
    result.__kwdefaults__ = f.__kwdefaults__
    update_wrapper(result, f)
    del vars(result)["__wrapped__"]
    vars(result).update(vars(f))
    return result
