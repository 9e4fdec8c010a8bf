"""Separate what a variant changes from the combination of all its bases.

The classes of the variant's own file are the change, and all other classes together are the base.
For ``class Bug(CheckQuorum, Lease)``, the base's ``has_lease`` is thus that of ``Lease``.
"""

from __future__ import annotations

import inspect
from collections.abc import Sequence
from types import FunctionType
from typing import Any, NamedTuple

from ...spec.lang.node import Node, durable_fields
from ...spec.lang.nodes.life_cycle import field_hints, is_users
from ...spec.lang.protocol import Protocol
from ...spec.lang.source import annotated_names
from .phrases import join_names

__all__ = ["Override", "VariantChange", "change_of", "describe_difference"]

MOST_NAMED = 5


class Override(NamedTuple):
    """A method of the variant, and the ``original`` that it replaces in the class ``base``."""

    own: FunctionType
    original: FunctionType
    base: str


class VariantChange(NamedTuple):
    """``own`` are the classes that make the change, and ``bases`` those that they extend, each in
    the order in which Python looks for a method."""

    own: tuple[type[Any], ...]
    bases: tuple[type[Any], ...]

    @property
    def base_name(self) -> str:
        return " with ".join(x.__name__ for x in self.bases)

    @property
    def base_fields(self) -> list[str]:
        return [*dict.fromkeys(name for x in self.bases for name in field_hints(x))]

    def list_overrides(self) -> dict[str, Override]:
        """Return the changed methods. One that only the variant's own classes have counts if one
        of them overrides another."""
        inherited = [x for x in self.own[0].__mro__ if x not in self.own]
        found = dict[str, Override]()
        for name in dict.fromkeys(x for cls in self.own for x in vars(cls) if x[:2] != "__"):
            first, *others = (x for x in self.own[0].__mro__ if name in vars(x))
            owner = next((x for x in others if x in inherited), next(iter(others), None))
            if owner is None or first not in self.own:
                continue
            own, original = _as_function(vars(first)[name]), _as_function(vars(owner)[name])
            if own and original and own is not original:
                base = next((x for x in self.bases if issubclass(x, owner)), owner)
                found[name] = Override(own, original, base.__name__)
        return found

    def list_weakened_fields(self) -> dict[str, str]:
        """Return the fields of a node that are no longer durable, each with a base that has it."""
        kept = durable_fields(self.own[0])
        pairs = ((name, x.__name__) for x in reversed(self.bases) for name in durable_fields(x))
        declared = {name for x in self.own for name in annotated_names(x)}  # and not by a base
        return {name: base for name, base in pairs if name in declared and name not in kept}

    def list_changed_names(self) -> list[str]:
        is_node = issubclass(self.own[0], Node)
        return [*self.list_overrides(), *(self.list_weakened_fields() if is_node else ())]


def change_of(cls: type[Any]) -> VariantChange | None:
    """Return the change of a node class or a specification; None if it extends no other one.

    If its file only combines classes, all classes of the user are the change. If all classes are
    in one file, the class itself is.
    """
    root = Node if issubclass(cls, Node) else Protocol
    in_file = _split(cls, root, [x for x in cls.__mro__ if x.__module__ == cls.__module__])
    if in_file is None:
        return _split(cls, root, [cls])
    if in_file.list_changed_names() or not is_users(cls):
        return in_file
    return _split(cls, root, [*filter(is_users, cls.__mro__)]) or in_file


def describe_difference(variant: str, base: str, names: Sequence[str]) -> str:
    """
    >>> describe_difference("Mine", "Raft", ["append", "commit"])
    'Mine differs from Raft in append and commit.'
    """
    rest = [f"{len(names) - MOST_NAMED + 1} more"] if names[MOST_NAMED:] else []
    return (
        f"{variant} differs from {base} in {join_names([*names[: MOST_NAMED - len(rest)], *rest])}."
    )


def _split(cls: type[Any], root: type[Any], own: Sequence[type[Any]]) -> VariantChange | None:
    rest = [x for x in cls.__mro__ if x not in own and root in x.__mro__[1:]]
    bases = tuple(x for x in rest if not any(x in y.__mro__[1:] for y in rest))
    return VariantChange(tuple(own), bases) if bases else None


def _as_function(member: object) -> FunctionType | None:
    """Return a plain method or the getter of a property."""
    member = member.fget if isinstance(member, property) else member
    if not isinstance(member, FunctionType) or member.__code__.co_flags & inspect.CO_GENERATOR:
        return None
    return member
