"""Group the results of a ``check`` by the user's variant that they belong to."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence

from ....spec.lang.model import Model
from ....spec.lang.nodes.description import roles_of
from ....spec.lang.protocol import Protocol
from ....spec.lang.source import annotated_names
from ...answers.text_report import ModelResult

__all__ = ["LARGER_INSTANCE", "group_by_variant", "is_same_variant"]

LARGER_INSTANCE = "larger instance"
"""The name under which a failure beyond the models of a variant is reported."""


def group_by_variant(
    results: Sequence[ModelResult],
) -> Iterator[tuple[list[ModelResult], list[type[Protocol]]]]:
    """Yield the results of each variant that had no error, and its classes. A variant has several
    if its change is mixed into several bases, as into one with history variables."""
    groups: dict[object, tuple[list[ModelResult], list[type[Protocol]]]] = {}
    for result in results:
        model = result.found.model
        if isinstance(model, Model) and _is_users_variant(model.protocol):
            key = _change_of(model.protocol)
            listed = getattr(sys.modules.get(model.protocol.__module__), "MODELS", ())
            classes = [m.protocol for m in listed if isinstance(m, Model)]
            related = [x for x in classes if is_same_variant(x, model.protocol)]
            groups.setdefault(key, ([], related))[0].append(result)
    return (x for x in groups.values() if all(result.error is None for result in x[0]))


def is_same_variant(one: type[Protocol], other: type[Protocol]) -> bool:
    """Whether two classes have the same change of a user."""
    return _is_users_variant(one) and _change_of(one) == _change_of(other)


def _is_users_variant(protocol: type[Protocol]) -> bool:
    extends = any(Protocol in base.__mro__[1:] for base in getattr(protocol, "__bases__", ()))
    return extends and not protocol.__module__.startswith("ballotproof.spec.")


def _change_of(protocol: type[Protocol]) -> object:
    """Return a protocol's file, its node classes, and the user's classes that contribute to it."""
    return (
        protocol.__module__,
        roles_of(protocol),
        tuple(
            cls
            for cls in protocol.__mro__
            if not cls.__module__.startswith("ballotproof.spec.")
            if annotated_names(cls) or any(not name.startswith("__") for name in vars(cls))
        ),
    )
