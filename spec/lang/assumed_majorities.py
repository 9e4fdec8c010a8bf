"""Declare that a proof covers only the quorum system of majorities."""

from __future__ import annotations

from typing import Any

from .errors import UsageError
from .model import Model
from .quorum import majority
from .values import QuorumOf

__all__ = ["Majorities", "assumed_majorities", "has_majorities"]


class Majorities:
    """An attribute of a class of lemmas, which says that these quorums are the majorities.

    A proof otherwise covers all quorums that intersect, and so knows of no relation between them
    and a count such as ``2 * len(votes) > len(Id)``. The verdict names the assumption.

    >>> from ballotproof.spec.nodes.raft import Quorum
    >>> class Lemmas:
    ...     assumed_quorums = Majorities(Quorum)
    >>> assumed_majorities(Lemmas) == (Quorum,)
    True
    """

    def __init__(self, quorums: type[QuorumOf[Any]]) -> None:
        given: object = quorums
        if not (isinstance(given, type) and issubclass(given, QuorumOf)):
            name = getattr(given, "__name__", repr(given))
            raise UsageError(
                f"Majorities({name}) needs a subclass of QuorumOf, as in `Majorities(Quorum)`"
            )
        self.quorums = quorums


def assumed_majorities(protocol: type[Any]) -> tuple[type[QuorumOf[Any]], ...]:
    """Return the sorts of quorums that a class, or a base of it, declares to be majorities."""
    members = {name: x for cls in reversed(protocol.__mro__) for name, x in vars(cls).items()}
    return tuple(dict.fromkeys(x.quorums for x in members.values() if isinstance(x, Majorities)))


def has_majorities(model: Model, sort: type[QuorumOf[Any]]) -> bool:
    """Return whether a model's quorums of this sort are the majorities, as they are by default."""
    if sort not in model.quorums:
        return True
    size = len(model.universe().elements[sort.base()])
    return {frozenset(q) for q in model.quorums[sort](size)} == {*majority(size)}
