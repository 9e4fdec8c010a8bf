"""Membership changes: one server at a time, or by joint consensus (6; thesis, chapter 4).

A configuration takes effect as soon as it is in the log (4.1). Only one change may be pending, and
none may start before the leader has committed an entry of its own term. Without that rule, two
leaders could each consider a different configuration the latest (D. Ongaro, "bug in single-server
membership changes", raft-dev, 10 July 2015).

**Book** ``docs/book/10_membership.md``. **Proof** ``proofs/impl/raft.py``, above all
``changes_anchored`` and ``adjacent_overlap``.
"""

from __future__ import annotations

from msgspec.structs import replace

from ..core import Deliver, NodeId, Send
from .check_quorum import quorum_timer
from .configuration import Configuration
from .log import Entry, Index
from .messages import PreVoteReply
from .placed import Placed, followed_by, latest
from .progress import Progress
from .replication import replicate
from .requests import (
    Accepted,
    AddLearner,
    AddVoter,
    Change,
    ChangeMembership,
    Reason,
    Transition,
)
from .server import Effects, Role, Server, append_own, members, progress_at, rejected

__all__ = ["change_membership", "changed", "follow_up", "may_stop"]


def change_membership(s: Server, asked: ChangeMembership) -> tuple[Server, Effects]:
    if s.role is not Role.LEADER:
        return s, rejected(s, asked, Reason.NO_LEADER)
    if s.transfer is not None:
        return s, rejected(s, asked, Reason.TRANSFER)
    if latest(s.configurations).index > s.commit:
        return s, rejected(s, asked, Reason.PENDING)
    if s.commit < s.reads.first:
        return s, rejected(s, asked, Reason.EARLY)
    here = s.configuration
    if here.joint == bool(asked.changes):
        return s, rejected(s, asked, Reason.JOINT)
    new = changed(here, asked.changes, asked.transition) if asked.changes else here.left()
    if new is None:
        return s, rejected(s, asked, Reason.INVALID)
    index = s.log.last_index + 1
    s, sent = append_configuration(s, new)
    # The next quorum check may need a new voter, which gets a whole timeout to reply.
    return s, (*quorum_timer(s), *sent, Deliver(Accepted(index, s.term)))


def changed(
    c: Configuration, changes: tuple[Change, ...], transition: Transition
) -> Configuration | None:
    """Return the next configuration for these changes, applied in order: the final one, or a joint
    one. Return None if they change nothing, or would leave no voter.

    Majorities of two configurations that differ by one voter intersect, so no joint configuration
    is needed between them (4.1).
    """
    final = with_changes(c, changes)
    if final is None or not final.voters:
        return None
    old, new = frozenset(c.voters), frozenset(final.voters)
    if transition is Transition.AUTOMATIC and len((old - new) | (new - old)) <= 1:
        return final
    return c.joined_with(final, transition is not Transition.EXPLICIT)


def with_changes(c: Configuration, changes: tuple[Change, ...]) -> Configuration | None:
    """Return the voters and learners after these changes, or None if they stay the same. In the
    proof, a contract stands for it."""
    voters, learners = set(c.voters), set(c.learners)
    for change in changes:
        voters.discard(change.node)
        learners.discard(change.node)
        if isinstance(change, AddVoter):
            voters.add(change.node)
        elif isinstance(change, AddLearner):
            learners.add(change.node)
    if voters == set(c.voters) and learners == set(c.learners):
        return None
    return Configuration(tuple(sorted(voters)), tuple(sorted(learners)))


def append_configuration(s: Server, new: Configuration) -> tuple[Server, Effects]:
    """Append a configuration to the leader's log, where it takes effect at once. New members start
    with unknown progress, and removed members are sent nothing more."""
    s = append_own(s, Entry(s.term, new))
    s = replace(s, configurations=followed_by(s.configurations, Placed(s.log.last_index, new)))
    return replicate(replace(s, progress=tuple((n, kept_progress(s, n)) for n in members(s))))


def kept_progress(s: Server, node: NodeId) -> Progress:
    known = progress_at(s, node)
    return Progress(next=s.log.last_index) if known is None else known


def follow_up(s: Server) -> tuple[Server, Effects]:
    """Continue a change once its configuration and an entry of the current term are committed:
    leave a joint configuration, or step down if no longer a voter (4.2.2)."""
    placed = latest(s.configurations)
    if placed.index > s.commit or s.commit < s.reads.first:
        return s, ()
    here = placed.configuration
    if here.joint:
        return append_configuration(s, here.left()) if here.automatic else (s, ())
    if here.votes(s.me):
        return s, ()
    return replace(s, role=Role.FOLLOWER, leader=None), ()


def has_left(s: Server, node: NodeId) -> bool:
    """Whether the latest configuration is committed, and lacks this server."""
    return 0 < latest(s.configurations).index <= s.commit and node not in members(s)


def tell_if_removed(
    s: Server, candidate: NodeId, result: tuple[Server, Effects]
) -> tuple[Server, Effects]:
    """Add to the answer to a candidate that it was removed. It stands because no leader sends it
    anything, not even the entry that removes it."""
    if not has_left(s, candidate):
        return result
    return result[0], (*result[1], Send(candidate, PreVoteReply(0, False, s.commit)))


def may_stop(s: Server, node: NodeId, change: Index | None = None) -> bool:
    """Whether a removed server may be switched off: a configuration without it is committed, so no
    election or commit needs it again (4.2.2).

    A configuration from before its addition lacks it too. So this server must know the log up to
    ``change``, the index of the removal. Without that, it must lead or know of the addition.
    """
    added = [x.index for x in s.configurations if node in x.configuration.members]
    if change is None and not added and s.role is not Role.LEADER:
        return False
    since = max(1, change or 0, *added)
    return (has_left(s, node) and s.commit >= since) or (node == s.me and s.removed_by >= since)
