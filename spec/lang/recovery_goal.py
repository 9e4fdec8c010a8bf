"""What a cluster of node code must achieve on a clock, once its faults have ended."""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any, Literal, NamedTuple

__all__ = ["RecoveryGoal"]


class RecoveryGoal(NamedTuple):
    """A base declares one in the dict ``RECOVERY`` of its progress module, for all its variants.

    ``goal`` and ``timeout_ms`` are as for ``check_recovery``. ``is_quorum(node, ids)`` says whether
    some nodes may decide in one node's view, and so also who its members are; by default a majority
    of each role may. ``is_behind(node, other)`` says whether a node must still catch up with
    another although no client asks for anything.

    ``list_due_requests(node)`` gives further requests, such as changes of membership, that a node
    should carry out now, or None if it is not the one to decide. While all nodes are up, a client
    repeats such a request until it is no longer due, and then another. ``term_of(node)`` is a
    number that grows with each election, and so should not grow without faults. The
    ``promises`` are functions of a :class:`~.trial.Trial`; ``check`` adds those of the node class.
    ``may_return(node, id)`` says whether a removed voter is a learner, and so must catch up.
    ``check`` sets ``keeps_learners`` if it sees that such a server still gets the log, and
    ignores ``may_return`` if one that may not return still applies commands. Otherwise it notes
    as ``idle_messages`` the further classes that reach such a server without the log.
    With ``survives_one_way``, the nodes that are not healthy may stay up with one-way links.
    """

    goal: Literal["apply", "reply", "output"]
    timeout_ms: int = 200
    is_quorum: Callable[[Any, frozenset[Any]], bool] | None = None
    is_behind: Callable[[Any, Any], bool] | None = None
    list_due_requests: Callable[[Any], Collection[Any] | None] | None = None
    term_of: Callable[[Any], int] | None = None
    promises: tuple[Callable[[Any], None], ...] = ()
    may_return: Callable[[Any, Any], bool] | None = None
    survives_one_way: bool = False
    keeps_learners: bool = False
    idle_messages: frozenset[type] = frozenset()
