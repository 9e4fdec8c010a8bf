"""The refinement mapping for Raft with chunked snapshots, to
:class:`spec.raft.snapshots.SnapshotsInParts`.

In the specification a snapshot is one message, and its earlier parts only show that there is a
leader. Here each chunk is both. It carries its whole snapshot (:class:`ChunkWithFullSnapshot`),
which no core reads. The first chunk sent counts as sending the message, and the chunk that
completes the snapshot as receiving it; the others change nothing.

Every byte of a snapshot is marked with its host and index, so a mixture of two snapshots is never a
valid one. The first byte holds no entry, so there are at least two chunks of one byte each.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from typing import Any, ClassVar

from msgspec.structs import asdict, replace

from ....spec.lang import Network
from ....spec.raft import snapshots as text
from ....spec.raft.election import Server
from ....spec.raft.replication import Raft
from ...core import NodeId, Receive, Send
from ...raft import log, messages, server
from ...raft import step as program
from ..cluster_transition_system import Packet, ServerInputEvent
from ..specification_oracle import Action
from .snapshots import Entries, SnapshotRefinement

__all__ = ["ChunkedSnapshotRefinement"]

TORN = log.Entry(0, None)
"""An impossible entry, which stands for a byte of another snapshot."""

ENTRIES = 16
"""The number of different entries that can be encoded, and also of marks."""


class ChunkWithFullSnapshot(messages.InstallSnapshot, frozen=True):
    """A chunk, annotated with all bytes of its snapshot."""

    whole: bytes = b""


class ChunkedSnapshotRefinement(SnapshotRefinement):
    """Figure 2 with tiny snapshots that are sent byte by byte. Only the ``candidates`` start
    elections and take snapshots."""

    protocol: ClassVar[type[Raft]] = text.SnapshotsInParts

    def __init__(
        self,
        servers: int = 3,
        terms: int = 1,
        commands: int = 0,
        crashes: int = 0,
        candidates: Iterable[NodeId] = (0, 1, 2),
    ) -> None:
        super().__init__(servers, terms, commands, crashes)
        self.config = replace(self.config, chunk_bytes=1)
        self.candidates = frozenset(candidates)

    # ----------------------------------------------------------------------------- cluster
    def inputs(self, core: server.Server) -> Iterable[server.Input]:
        return super().inputs(core) if core.me in self.candidates else ()

    def encode_snapshot(self, node: NodeId, entries: Entries) -> bytes:
        mark = 4 * node + len(entries)
        return bytes(
            [mark * ENTRIES, *(mark * ENTRIES + encode_entry_as_small_int(e) for e in entries)]
        )

    def decode_snapshot(self, data: bytes) -> Entries:
        mark = data[0] // ENTRIES
        return tuple(
            decode_entry_from_small_int(x % ENTRIES) if x // ENTRIES == mark else TORN
            for x in data[1:]
        )

    def step(
        self, core: server.Server, given: server.Input
    ) -> tuple[server.Server, Sequence[server.Effect]]:
        after, effects = program.step(core, given)
        return after, [attach_full_snapshot_to_chunk(after, effect) for effect in effects]

    # -------------------------------------------------------------------------- refinement
    def message(self, packet: Packet) -> Any:
        source, dest = self.server[packet.sender], self.server[packet.to]
        match packet.message:
            case ChunkWithFullSnapshot(term, last_index, last_term, whole=whole):
                entries = tuple(map(self.entry, self.decode_snapshot(whole)))
                at, last = self.term[term], self.term[last_term]
                return text.InstallSnapshot(source, dest, at, last_index, last, entries)
            case messages.SnapshotReply(term):
                return text.PartReply(source, dest, self.term[term])
            case _:
                return super().message(packet)

    def signs(self, packet: Packet) -> Iterable[Hashable]:
        match packet.message:
            case ChunkWithFullSnapshot(term):
                source, dest = self.server[packet.sender], self.server[packet.to]
                yield text.Part(source, dest, self.term[term])
            case _:
                pass

    def abstract(
        self, servers: Sequence[tuple[Any, ...]], messages: Iterable[Any]
    ) -> Mapping[str, Any]:
        sent = list(messages)
        parts: Network[Any] = Network()
        for m in sent:
            if isinstance(m, text.Part | text.PartReply):
                parts.send(m)
        rest = [m for m in sent if not isinstance(m, text.Part | text.PartReply)]
        return {**super().abstract(servers, rest), "parts": parts}

    def undisturbed(
        self, event: ServerInputEvent, s: Server, before: Any, after: Any, sent: frozenset[Any]
    ) -> Iterator[list[Action]]:
        """Yield the steps for both cases: a chunk may or may not complete its snapshot."""
        parts: list[Action] = [("send_part", (s, m.dest)) for m in sent if isinstance(m, text.Part)]
        for steps in super().undisturbed(event, s, before, after, sent):
            yield [*steps, *parts]
            match event.given:
                case Receive(sender, ChunkWithFullSnapshot() as m):
                    (part,) = self.signs(Packet(sender, event.node, m))
                    yield [("handle_part", (part,)), *steps[1:], *parts]
                case _:
                    pass

    def first(self, event: ServerInputEvent, s: Server, before: Any) -> list[Action]:
        match event.given:
            case Receive(sender, messages.SnapshotReply() as m):
                return [("handle_part_reply", (self.message(Packet(sender, event.node, m)),))]
            case _:
                return super().first(event, s, before)


def attach_full_snapshot_to_chunk(s: server.Server, effect: server.Effect) -> server.Effect:
    """Annotate an effect that sends a chunk with its whole snapshot."""
    match effect:
        case Send(to, messages.InstallSnapshot() as m):
            sending = s.progress_of(to).sending
            assert sending is not None
            return Send(to, ChunkWithFullSnapshot(**asdict(m), whole=sending.snapshot.data))
        case _:
            return effect


def encode_entry_as_small_int(e: log.Entry) -> int:
    return 2 * e.term + (e.payload is not None)


def decode_entry_from_small_int(code: int) -> log.Entry:
    return log.Entry(code // 2, b"command" if code % 2 else None)
