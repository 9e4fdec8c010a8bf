"""How a server starts: for the first time, after a crash, or after its disk was lost.

**Book** ``docs/book/08_recovery.md``. **Proof** ``proofs/impl/raft.py``, above all ``stored`` and
``commit_true``.
"""

from __future__ import annotations

from ..core import Deliver, NodeId, Persist
from .config import Config
from .configuration import Configuration
from .log import Index
from .placed import Placed, configurations_with, only
from .records import Durable, Record
from .requests import Restored
from .server import Effect, Effects, Server, election_timer

__all__ = ["recovered"]


def recovered(
    me: NodeId,
    initial: Configuration,
    disk: Durable,
    config: Config,
    lost: bool = False,
) -> tuple[Server, Effects]:
    """Start or restart a server from its disk, as a follower that waits for a leader.

    Applied entries are delivered again: the snapshot at once, and later entries once they are known
    to be committed.

    ``initial`` is the founding configuration, the same on all founders. A server that joins later
    starts with the empty ``Configuration(())``.

    ``lost`` means that this server was a member before, and its disk is gone or cannot be trusted.
    It may have voted or acknowledged entries without remembering it. So from now on it stores what
    it is sent but counts towards no quorum: it does not vote, and its copies commit nothing.
    Replace it with a server under a new number, and never reuse the old number.
    """
    first: Index = 0
    if disk.snapshot is not None:
        first, initial = disk.snapshot.index, disk.snapshot.configuration
    later = tuple(disk.log.between(first, disk.log.last_index))
    s = Server(
        me,
        config,
        configurations_with(only(Placed(first, initial)), first, later),
        disk.term,
        disk.voted_for,
        disk.log,
        disk.snapshot,
        disk.counts and not lost,
        commit=first,
        recent=config.check_quorum,
    )
    effects: list[Effect] = []
    if s.counts != disk.counts:
        effects.append(Persist(Record(s.term, s.voted_for, counts=s.counts)))
    if s.snapshot is not None:
        effects.append(Deliver(Restored(s.snapshot)))
    return s, (*effects, election_timer(s))
