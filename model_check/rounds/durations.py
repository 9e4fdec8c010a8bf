"""Find the lengths of time that matter to a protocol, from which the search makes its ticks."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator
from types import CodeType

from ...spec.lang.callees import named_objects, names_in
from ...spec.lang.model import Model
from ...spec.lang.nodes.description import roles_of
from ..nodes.shared_state import SharedState

__all__ = ["find_durations"]

LEAST_MS = 5
"""A smaller number in the code is more likely a count."""


def find_durations(model: Model) -> list[int]:
    """Return the model's ticks, and the larger ints that its nodes' code names."""
    cluster = model.protocol
    numbers = [x.default for cls in roles_of(cluster) for x in dataclasses.fields(cls)]
    for function in SharedState(roles_of(cluster), {}).functions:
        numbers += [*_list_literals(function.__code__), *named_objects(function)]
        for name in names_in(function.__code__):
            numbers.append(model.constants.get(name))
            numbers += [vars(x).get(name) for cls in roles_of(cluster) for x in cls.__mro__]
    named = {x for x in numbers if type(x) is int and x >= LEAST_MS}
    return sorted(named | {x for x in model.constants["ticks_ms"] if x > 1}) or [1]


def _list_literals(code: CodeType) -> Iterator[object]:
    for x in code.co_consts:
        yield from _list_literals(x) if isinstance(x, CodeType) else [x]
