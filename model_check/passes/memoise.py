"""Memoise functions of a specification.

The models of one protocol share their IR, and so do the engines and the rounds of one search.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast
from weakref import finalize

from ..ir import nodes as n

__all__ = ["memoise_per_spec"]

F = TypeVar("F", bound=Callable[..., Any])


def memoise_per_spec(make: F) -> F:
    """Cache each result for the lifetime of its specification. The key is its identity, because
    equal specifications may have different spans."""
    result: dict[object, Any] = {}

    @wraps(make)
    def memoised(spec: n.Spec, **options: bool) -> Any:
        key = id(spec), *options.items()
        if key not in result:
            result[key] = make(spec, **options)
            finalize(spec, result.pop, key, None)
        return result[key]

    return cast("F", memoised)
