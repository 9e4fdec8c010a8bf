"""Let a cluster's properties follow a variant that changes the type of the outputs."""

from __future__ import annotations

from dataclasses import fields, is_dataclass
from typing import Any, Generic, TypeVar

from ..stored_types import alternatives, union_of
from .description import description_of, is_cluster

__all__ = ["OutputClass"]

T = TypeVar("T")

_CHOSEN: dict[tuple[type[Any], type[Any]], Any] = {}
"""The answers, by the given class and the cluster. They are kept outside the attribute, because the
checker refuses plain Python that changes anything which its cluster reaches."""


class OutputClass(Generic[T]):
    """The outputs of which a property speaks, as an attribute of a cluster for ``isinstance``.

    It is the given class as long as the nodes may output that, so a variant can add outputs of its
    own. If a variant replaces the type, it stands for the records that have the fields of the given
    record, or for all outputs if no record was given.
    """

    def __init__(self, kind: type[T]) -> None:
        self._kind = kind

    def __get__(self, instance: object, owner: type[Any]) -> type[T]:
        if (key := (self._kind, owner)) not in _CHOSEN:
            _CHOSEN[key] = self._choose(owner) if is_cluster(owner) else self._kind
        found: type[T] = _CHOSEN[key]
        return found

    def _choose(self, cluster: type[Any]) -> Any:
        kind: type[Any] = self._kind
        declared = alternatives(description_of(cluster).types.output)
        classes = [x for x in declared if isinstance(x, type)]
        if any(issubclass(x, kind) or issubclass(kind, x) for x in classes):
            return kind
        if not (needed := _field_names(kind)):
            return object
        return union_of(x for x in classes if needed <= _field_names(x)) or kind


def _field_names(kind: type[Any]) -> set[str]:
    return {x.name for x in fields(kind)} if is_dataclass(kind) else {*getattr(kind, "_fields", ())}
