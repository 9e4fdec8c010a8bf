"""The directory of members and of the ranges that each group owns, in the first group's state.

The directory holds the desired state. The leader of each group reconciles its own configuration
with it, one change at a time, and the leader of the first group carries out moves
(:mod:`.maintenance`).
"""

from __future__ import annotations

from bisect import bisect_right

from msgspec import Struct

from ..core import NodeId
from .errors import EtcdError, GrpcCode, RequestError, StaleRequestRetry
from .request_types_and_json import Answer, Int, Key, Message
from .spans import END, Span

__all__ = [
    "MOST_GROUPS",
    "AddMember",
    "Announce",
    "Begin",
    "Change",
    "Cut",
    "Directory",
    "Finish",
    "Forget",
    "Found",
    "Join",
    "Member",
    "Merge",
    "Promote",
    "RangeMove",
    "Readdress",
    "RemoveMember",
    "Split",
]  # fmt: skip

MOST_GROUPS, MOST_RANGES, MOST_NAMES = 64, 4096, 999


class Member(Struct):
    """``peer`` is HOST:PORT. ``url`` is for clients, and empty until the member has caught up."""

    peer: str
    url: str = ""
    learner: bool = False
    leaving: bool = False
    disk: int = 0


class RangeMove(Struct, frozen=True):
    """A move of a range between groups. Moves are numbered by ``epoch`` and never overlap."""

    epoch: int
    span: Span
    source: int
    target: int


class Found(Message, frozen=True):
    """Found the cluster with its initial members."""

    peers: dict[NodeId, str]


class Announce(Message, frozen=True):
    """A member announces its client URL and the identity of its disk."""

    node: NodeId
    url: str
    disk: int


class AddMember(Message, frozen=True):
    peer: str
    learner: bool


class Readdress(Message, frozen=True):
    node: NodeId
    peer: str


class Promote(Message, frozen=True):
    node: NodeId


class RemoveMember(Message, frozen=True):
    node: NodeId


class Forget(Message, frozen=True):
    """Delete a leaving member, which no group's configuration contains any more."""

    node: NodeId


class Split(Message, frozen=True):
    """Split a range, so that a new one begins at this key."""

    key: Key = b""


class Merge(Message, frozen=True):
    """Merge the range that begins at this key with the previous one."""

    key: Key = b""


class Cut(Message, frozen=True):
    """An automatic split, which no operator requested and which servers may undo."""

    key: Key


class Join(Message, frozen=True):
    """The next step in undoing a Cut: a move to the previous range's group, or else the merge."""

    key: Key


class Begin(Message, frozen=True):
    """Begin moving the range that contains this key. The number after the last group creates
    one."""

    key: Key = b""
    group: Int = 0


class Finish(Message, frozen=True):
    """Finish the move with this epoch."""

    epoch: int


Change = (
    Found | Announce | AddMember | Readdress | Promote | RemoveMember | Forget
    | Split | Merge | Cut | Join | Begin | Finish
)  # fmt: skip


class Directory(Struct):
    """The members and ranges of the cluster.

    Range n begins at ``starts[n]`` and belongs to group ``owners[n]``. ``groups`` holds the initial
    voters of each group except the first. ``named`` counts all members ever added. ``automatic``
    lists the starts created by a Cut. ``arrivals`` holds the epoch of the last move into each
    group.
    """

    members: dict[NodeId, Member] = {}
    named: int = 0
    groups: dict[int, tuple[NodeId, ...]] = {}
    starts: tuple[bytes, ...] = (b"",)
    owners: tuple[int, ...] = (0,)
    epoch: int = 0
    move: RangeMove | None = None
    automatic: tuple[bytes, ...] = ()
    arrivals: dict[int, int] = {}

    def find_range_index(self, key: bytes) -> int:
        return bisect_right(self.starts, key) - 1

    def span_of_range(self, n: int) -> Span:
        return self.starts[n], self.starts[n + 1] if n + 1 < len(self.starts) else END

    def split_span_by_group(self, span: Span) -> list[tuple[Span, int]]:
        """Split a span by ranges, and return each part with its group. There is at least one."""
        (start, end), found = span, list[tuple[Span, int]]()
        n = self.find_range_index(start)
        while n + 1 < len(self.starts) and self.starts[n + 1] < end:
            found.append(((start, self.starts[n + 1]), self.owners[n]))
            n += 1
            start = self.starts[n]
        return [*found, ((start, end), self.owners[n])]

    def voters(self) -> list[NodeId]:
        """List the members that have started and are meant to vote."""
        return sorted(n for n, m in self.members.items() if m.url and not (m.learner or m.leaving))

    def is_removed(self, node: NodeId) -> bool:
        return node < self.named and node not in self.members

    def get_member(self, node: NodeId) -> Member:
        if node not in self.members:
            raise EtcdError.NO_MEMBER()
        return self.members[node]

    def apply_change(self, x: Change) -> Answer:
        """Apply a directory command. **Errors** RequestError; StaleRequestRetry while a move is in
        progress."""
        if self.move is not None and isinstance(x, Split | Merge | Cut | Join | Begin):
            raise StaleRequestRetry
        match x:
            case Found(peers):
                if not self.named:
                    self.members = {n: Member(peer) for n, peer in peers.items()}
                    self.named = max(peers) + 1
            case Announce(node, url, disk):
                member = self.get_member(node)
                member.url, member.disk = url, member.disk or disk
            case AddMember(peer, learner):
                self._check_address_unused(peer, self.named)
                if self.named >= MOST_NAMES:
                    raise RequestError(
                        GrpcCode.EXHAUSTED, f"all {MOST_NAMES} names of servers are used"
                    )
                self.members[self.named] = Member(peer, learner=learner)
                self.named += 1
                return {"node": self.named - 1}
            case Readdress(node, peer):
                self._check_address_unused(peer, node)
                self.get_member(node).peer = peer
            case Promote(node):
                if not self.get_member(node).learner:
                    raise EtcdError.NO_LEARNER()
                if not self.get_member(node).url:
                    raise EtcdError.LEARNER_LAGS()
                self.get_member(node).learner = False
            case RemoveMember(node):
                if self.voters() == [node]:
                    raise EtcdError.FEW_MEMBERS()
                self.get_member(node).leaving = True
            case Forget(node):
                self.members.pop(node, None)
            case Split(key):
                if key not in self.automatic:
                    self._split_range(key)
                self.automatic = tuple(k for k in self.automatic if k != key)
            case Merge(key):
                self._merge_ranges(key)
            case Cut(key):
                self._split_range(key)
                self.automatic += (key,)
            case Join(key):
                if key in self.automatic:
                    self._begin_move(
                        self.find_range_index(key), self.owners[self.find_range_index(key) - 1]
                    )
                    if self.move is None:
                        self._merge_ranges(key)
            case Begin(key, group):
                self._begin_move(self.find_range_index(key), group)
            case Finish(epoch):
                if self.move is not None and self.move.epoch == epoch:
                    n = self.find_range_index(self.move.span[0])
                    self.owners = (*self.owners[:n], self.move.target, *self.owners[n + 1 :])
                    self.arrivals[self.move.target] = epoch
                    self.move = None
        return {}

    def find_range_starting_at(self, key: bytes) -> int:
        """Return the index of the range that begins at this key, which must not be the first."""
        if key not in self.starts[1:]:
            raise RequestError(GrpcCode.PRECONDITION, "no two ranges meet at this key")
        return self.find_range_index(key)

    def _check_address_unused(self, peer: str, node: NodeId) -> None:
        if any(m.peer == peer for n, m in self.members.items() if n != node):
            raise EtcdError.PEER_EXISTS()

    def _split_range(self, key: bytes) -> None:
        if key in self.starts:
            raise RequestError(GrpcCode.PRECONDITION, "a range begins at this key already")
        if len(self.starts) >= MOST_RANGES:
            raise RequestError(
                GrpcCode.EXHAUSTED, f"there are {MOST_RANGES} ranges; merge some first"
            )
        n = self.find_range_index(key) + 1
        self.starts = (*self.starts[:n], key, *self.starts[n:])
        self.owners = self.owners[:n] + self.owners[n - 1 :]

    def _merge_ranges(self, key: bytes) -> None:
        n = self.find_range_starting_at(key)
        if self.owners[n - 1] != self.owners[n]:
            raise StaleRequestRetry
        self.starts = self.starts[:n] + self.starts[n + 1 :]
        self.owners = self.owners[:n] + self.owners[n + 1 :]
        self.automatic = tuple(k for k in self.automatic if k != key)

    def _begin_move(self, n: int, group: int) -> None:
        last = min(len(self.groups) + 1, MOST_GROUPS - 1)
        if not 0 <= group <= last:
            raise RequestError(GrpcCode.INVALID, f"the group is a number from 0 to {last}")
        if group > len(self.groups):
            if not self.voters():
                raise StaleRequestRetry
            self.groups[group] = tuple(self.voters())
        if group != self.owners[n]:
            self.epoch += 1
            self.move = RangeMove(self.epoch, self.span_of_range(n), self.owners[n], group)
