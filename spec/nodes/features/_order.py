"""Refuse a class that combines features in a way that cannot work, and say what to write."""

from __future__ import annotations

from typing import Any

from ...lang.diagnostics import Diagnostic
from ...lang.source import class_span
from ..raft_members import RaftMembers
from ..raft_snapshots import RaftSnapshots

__all__ = ["refuse_wrong_bases"]


def refuse_wrong_bases(cls: type[Any], feature: type[Any]) -> None:
    """The features may come in any order, but before the bases with members and with snapshots,
    whose methods they wrap. **Errors** BP150."""
    order = cls.__mro__
    bases = sorted(cls.__bases__, key=lambda x: not issubclass(x, feature))
    names = [x.__name__ for x in bases]
    if early := [x for x in (RaftSnapshots, RaftMembers) if x in order[: order.index(feature)]]:
        problem = f"has {early[0].__name__} before a feature, which must override its methods"
    elif issubclass(cls, RaftMembers) and _forgets_members(cls):
        problem = "has members and snapshots, but its snapshots would forget the members"
        kept = (x.__name__ for x in bases if x not in (RaftSnapshots, RaftMembers))
        names = [*kept, "RaftMembersSnapshots"]
    else:
        return
    advice = f"write `class {cls.__name__}({', '.join(names)}):`"
    raise Diagnostic.NODE_CLASS.error(
        class_span(cls), cls=cls.__name__, problem=problem, advice=advice
    )


def _forgets_members(cls: type[Any]) -> bool:
    return getattr(cls, "placeholder_at", None) is RaftSnapshots.placeholder_at
