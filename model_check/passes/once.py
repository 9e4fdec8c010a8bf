"""What is made of a specification alone is made once.

The models of one protocol share their IR, and so do the engines and the rounds of one search.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast
from weakref import finalize

from ..ir import nodes as n

__all__ = ["once"]

F = TypeVar("F", bound=Callable[..., Any])


def once(make: F) -> F:
    """Keep each result as long as its specification lives. It goes by identity: specifications that
    are equal may stand at different places in the source."""
    made: dict[object, Any] = {}

    @wraps(make)
    def kept(spec: n.Spec, **options: bool) -> Any:
        key = id(spec), *options.items()
        if key not in made:
            made[key] = make(spec, **options)
            finalize(spec, made.pop, key, None)
        return made[key]

    return cast("F", kept)
