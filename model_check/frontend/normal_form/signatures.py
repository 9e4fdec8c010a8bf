"""Remove the annotations of a helper that name no single type, so that its calls decide.

**Keeps the meaning** always, since Python ignores annotations. A call whose arguments do not fit
the body is refused.
"""

from __future__ import annotations

import typing
from collections.abc import Callable
from typing import Any

from ....spec.lang.node import HANDLERS
from ....spec.lang.source import valid_hints_and_errors
from ....spec.lang.stored_types import nested_types
from ..specialisation import is_abstract_collection
from .variables import Function

__all__ = ["remove_vague_annotations"]

VAGUE = (Any, object, typing.Self, dict, frozenset, list, set, tuple)


def _is_vague(hint: object) -> bool:
    parts = nested_types(hint)
    return any(isinstance(x, typing.TypeVar) or any(x is y for y in VAGUE) for x in parts)


def remove_vague_annotations(tree: Function, method: Callable[..., Any]) -> None:
    hints = valid_hints_and_errors(method)[0]
    for x in tree.args.args if tree.name not in HANDLERS else ():
        if _is_vague(hint := hints.get(x.arg)) and not is_abstract_collection(hint):
            x.annotation = None
    if _is_vague(hints.get("return")):
        tree.returns = None
