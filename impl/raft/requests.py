"""The requests that the host and its clients make of a server, and the outputs they get.

**Book** ``docs/book/02_step.md``. **Proof** ``proofs/impl/raft.py``.
"""

from __future__ import annotations

from enum import Enum

from msgspec import Struct

from ..core import NodeId
from .log import Command, Data, Entry, Index, Term
from .records import Snapshot

__all__ = [
    "Accepted",
    "AddLearner",
    "AddVoter",
    "Applied",
    "Change",
    "ChangeMembership",
    "Compact",
    "ForgetLeader",
    "Output",
    "Propose",
    "Read",
    "ReadReady",
    "Reason",
    "Rejected",
    "Remove",
    "Request",
    "Restored",
    "Transfer",
    "Transition",
    "Unreachable",
]

ReadName = int
"""The host's name for a read, which is opaque to the protocol. In the proof, a contract stands for
it."""


# ------------------------------------------------------------------------------------ requests
class Propose(Struct, frozen=True, tag=True):
    """A client asks for a command to be applied. Answered by :class:`Accepted` or
    :class:`Rejected`."""

    command: Command


class Read(Struct, frozen=True, tag=True):
    """A client wants to read the state machine. The host chooses ``name``, which is returned in
    :class:`ReadReady` or :class:`Rejected`. **Units** ``now`` in ticks of the host's clock."""

    name: ReadName
    now: int = 0
    may_use_lease: bool = True
    """If false, a quorum confirms this read even under a lease."""


class AddVoter(Struct, frozen=True, tag=True):
    """Add a voting member, or promote a learner."""

    node: NodeId


class AddLearner(Struct, frozen=True, tag=True):
    """Add a member that receives the log but does not vote, or demote a voter."""

    node: NodeId


class Remove(Struct, frozen=True, tag=True):
    """Remove a voter or a learner from the cluster."""

    node: NodeId


Change = AddVoter | AddLearner | Remove
"""In the proof, a contract stands for it."""


class Transition(Enum):
    """How to get from one configuration to the next (thesis, 4.1 and 4.3)."""

    AUTOMATIC = "automatic"
    """Directly if at most one voter changes; otherwise through a joint configuration."""
    JOINT = "joint"
    """Always through a joint configuration, which the leader leaves automatically."""
    EXPLICIT = "explicit"
    """Always through a joint configuration, which is left only on a request with no changes."""


class ChangeMembership(Struct, frozen=True, tag=True):
    """Change the membership. With no changes, leave the joint configuration. Answered by
    :class:`Accepted` or :class:`Rejected`."""

    changes: tuple[Change, ...]
    transition: Transition = Transition.AUTOMATIC


class Transfer(Struct, frozen=True, tag=True):
    """Transfer leadership to a voter (thesis, 3.10). Only a rejection is reported; success shows as
    a new leader."""

    to: NodeId


class Compact(Struct, frozen=True, tag=True):
    """The host has a snapshot of its state machine after the entry at ``index``. It is ignored if
    that entry is not committed, or if a later snapshot exists."""

    index: Index
    data: Data
    keeps_entries: bool = True
    """If false, no entry up to ``index`` is kept for lagging followers."""


class Unreachable(Struct, frozen=True, tag=True):
    """The host knows that messages to this server are being lost, so the leader only probes it."""

    node: NodeId


class ForgetLeader(Struct, frozen=True, tag=True):
    """The host knows that the leader is gone, so elections need not wait. Leaders and candidates
    ignore this, and so do all servers with lease reads, which rely on the wait."""


Request = Propose | Read | ChangeMembership | Transfer
"""The requests that can be rejected."""


# ------------------------------------------------------------------------------------- outputs
class Accepted(Struct, frozen=True, tag=True):
    """A request's entry is in this leader's log. Either it is applied at this index with this term,
    or it is lost and another entry is applied there."""

    index: Index
    term: Term


class Reason(Enum):
    """Why a request was rejected. It has had no effect, and may be retried."""

    NO_LEADER = "this server does not lead"
    TRANSFER = "leadership is being handed over"
    BUSY = "too many entries wait to be committed"
    EARLY = "the leader has committed nothing of its own term yet"
    PENDING = "another change of the membership is not committed yet"
    JOINT = "the configuration is joint and has to be left first, or is not and cannot be left"
    INVALID = (
        "the request makes no sense: nothing changes, nobody is left, or there is no such voter"
    )


class Rejected(Struct, frozen=True, tag=True):
    """A request was rejected. ``leader`` is this server's presumed leader."""

    request: Request
    reason: Reason
    leader: NodeId | None


class Applied(Struct, frozen=True, tag=True):
    """The entry at this index is committed: apply it. Indices come without gaps."""

    index: Index
    entry: Entry


class Restored(Struct, frozen=True, tag=True):
    """Replace the state machine with this snapshot. :class:`Applied` continues after it."""

    snapshot: Snapshot


class ReadReady(Struct, frozen=True, tag=True):
    """The state machine may now be read for this request. Everything committed before the request,
    at least up to ``index``, has already been delivered."""

    name: ReadName
    index: Index


Output = Accepted | Rejected | Applied | Restored | ReadReady
