"""Check the properties of :mod:`.host` on a real replica, from what it does and not from its rules.

A monitor also checks what the model assumes of the core and of its log.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from ....impl.cluster.messages import AskIndex, Forward, Note, TellIndex
from ....impl.cluster.trace import Tracer
from ....impl.core import Deliver, NodeId, Persist, Send
from ....impl.raft.log import Entry
from ....impl.raft.messages import AppendEntries
from ....impl.raft.records import Record
from ....impl.raft.requests import Applied, Read, ReadReady, Restored
from ....impl.raft.server import Effects, Input, Server
from . import host

__all__ = ["History", "Monitor"]


@dataclass
class History:
    """The entries that any server has applied, and the model's ``certain``."""

    applied: dict[int, host.Entry] = field(default_factory=lambda: {0: host.Entry(0, 0)})
    certain: int = 0
    payloads: dict[object, int] = field(default_factory=dict)

    def abstract_entry(self, x: Entry) -> host.Entry:
        return host.Entry(x.term, self.payloads.setdefault(x.payload, len(self.payloads)))

    def abstract_log(self, s: Server) -> host.Log:
        log = s.log
        compacted = (self.applied[i] for i in range(log.base + 1))
        made = host.Log(log.base, (*compacted, *map(self.abstract_entry, log.entries)))
        assert made.last_index == log.last_index
        for n in (log.base, s.commit, log.last_index):
            term = log.term_at(n)
            assert made.term_at(n) == term
            for x in ((n - 1, term), (n, term), (n, term + 1), (n + 1, term)):
                assert made.holds(*x) == log.holds(*x)
        return made

    def note_applied(self, index: int, entry: host.Entry) -> None:
        assert index <= self.certain, "a crash can undo the commit of an applied entry"
        assert self.applied.setdefault(index, entry) == entry, "two entries are applied at an index"


class Monitor(Tracer):
    """Watches one start of one server, as its tracer."""

    def __init__(self, history: History) -> None:
        super().__init__()
        self.history = history
        self.cores: list[Server] = []
        self.states: list[host.Server] = []
        self.synced = self.seen = 0
        self.records: list[tuple[int, Record]] = []
        """The records that were not yet given to the disk, each after its step."""
        self.sent: dict[int, tuple[int, Note]] = {}
        """The step of each message, by its identity."""
        self.askers: dict[int, tuple[NodeId, int]] = {}
        self.ready: dict[tuple[NodeId, TellIndex], int] = {}

    def add_state(self, s: Server) -> host.Server:
        is_same = bool(self.cores) and self.cores[-1].log is s.log
        log = self.states[-1].log if is_same else self.history.abstract_log(s)
        snapshot = None if s.snapshot is None else host.Snapshot(s.snapshot.index)
        assert log.base <= s.commit <= log.last_index
        self.cores.append(s)
        self.states.append(
            host.Server(s.term, s.voted_for, log, snapshot, s.counts, s.role, s.commit)
        )
        return self.states[-1]

    def record_replica_start(
        self, group: int, now: int, founders: tuple[NodeId, ...], core: Server
    ) -> None:
        self.add_state(core)

    def record_step(
        self,
        group: int,
        now: int,
        given: Input,
        core: Server,
        effects: Effects,
        early: Callable[[Note], bool],
        askers: Mapping[int, tuple[NodeId, int]],
    ) -> None:
        step, before, after = len(self.states), self.states[-1], self.add_state(core)
        record = None
        if isinstance(given, Read):
            self.askers[given.name] = askers[given.name]
        for e in effects:
            if isinstance(e, Persist):
                self.records.append((step, record := e.record))
            elif isinstance(e, Send):
                self.sent.setdefault(id(e.message), (step, e.message))
                assert not isinstance(e.message, AppendEntries) or e.message.commit <= core.commit
            elif isinstance(e, Deliver) and isinstance(x := e.value, ReadReady):
                asker, name = self.askers[x.name]
                self.ready.setdefault((asker, TellIndex(name, x.index)), step)
        self.check_record(before, record, after)

    def check_record(self, before: host.Server, x: Record | None, after: host.Server) -> None:
        """The step is the model's ``step`` or ``write``."""
        fields = x or before
        assert (after.term, after.voted_for, after.counts) == (
            fields.term, fields.voted_for, fields.counts
        )  # fmt: skip
        if x is None or x.snapshot is None:
            slots = before.log.slots
            if x is not None and x.behind is not None:
                slots = (*slots[: x.behind + 1], *map(self.history.abstract_entry, x.entries))
            assert after.log == host.Log(before.log.base, slots)
            assert after.snapshot == before.snapshot

    def reveal(self, step: int) -> None:
        self.seen, states = max(self.seen, step), self.states
        self.history.certain = max(self.history.certain, states[step].commit)
        for k in range(self.synced, self.seen):
            assert host.may_restart(states[self.seen], states[k]), (
                "a crash can undo a step that others have seen"
            )

    def note_sent(self, to: NodeId, note: Note) -> None:
        if isinstance(note, TellIndex):
            assert (to, note) in self.ready, "the core has not granted this read index"
            self.reveal(self.ready[to, note])
        elif not isinstance(note, AskIndex | Forward):
            self.reveal(self.sent[id(note)][0])

    def record_applied_entry(self, group: int, x: Applied | Restored) -> None:
        index = x.index if isinstance(x, Applied) else x.snapshot.index
        if index > self.history.certain:
            self.reveal(len(self.states) - 1)
        self.note_machine_at(index)

    def note_machine_at(self, index: int) -> None:
        log = self.states[-1].log
        for disk in self.states[self.synced :]:
            assert host.agree_up_to(disk.log, log, index), "an applied entry is not on the disk"
        self.history.note_applied(index, log.slots[index])
