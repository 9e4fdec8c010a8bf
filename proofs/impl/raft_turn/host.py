"""A Raft host's turn: what ``impl/raft/turn.py`` allows before a sync is safe with any core.

**Theorem** Whichever suffix of its unsynced records a crash loses, the other servers and the
clients have seen a host that the proof of the core allows: one that stores each step before the
next, except for a leader's uncommitted entries.

**The link to the core's proof** Take a run of such hosts, and delete each step that a crash has
undone and that nobody has seen. By `crash_is_a_restart`, what remains is at every moment a run of
the core's model, so that model's properties hold. Two things may come from a step that is deleted
later. An applied entry has an index that a lasting step has committed (`applies_committed`), so by
State Machine Safety it is that step's entry. A read index is a lower bound, and stays one.
This paragraph is an argument, and is not checked by the prover.

The core is arbitrary here. A step may write any record, and end in any role and commit index.
"""

# The module's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from typing import Self

from msgspec import Struct
from msgspec.structs import replace

from ....impl.raft import records, server, turn
from ....impl.raft.server import Role
from ....spec.lang import Const, Protocol, Set, action, invariant, require, step_invariant
from ....spec.lang.instantiation import instantiate
from ....spec.lang.restriction import trust
from ..restarts import may_lose_suffix

__all__ = ["Entry", "Log", "RaftHost", "Server", "Snapshot", "agree_up_to", "may_restart", "rules"]


class Entry(Struct, frozen=True):
    term: int
    payload: int


class Snapshot(Struct, frozen=True):
    index: int


class Log(Struct, frozen=True):
    """``slots[n]`` is the entry at index n."""

    base: int = 0
    slots: tuple[Entry, ...] = (Entry(0, 0),)

    @property
    def last_index(self) -> int:
        return len(self.slots) - 1

    def term_at(self, n: int) -> int:
        assert n >= self.base
        return self.slots[n].term

    def holds(self, n: int, term: int) -> bool:
        return n < self.base or (n <= self.last_index and self.term_at(n) == term)


class Server(Struct, frozen=True):
    """What a server has on its disk, its role and its commit index."""

    term: int = 0
    voted_for: int | None = None
    log: Log = Log()
    snapshot: Snapshot | None = None
    counts: bool = True
    role: Role = Role.FOLLOWER
    commit: int = 0


class Record(Struct, frozen=True):
    term: int
    voted_for: int | None
    behind: int | None
    entries: tuple[Entry, ...]
    snapshot: Snapshot | None
    base: int
    counts: bool


(rules,) = instantiate(turn, replacing={records: {"Record": Record}, server: {"Server": Server}})
Position = rules.LogPosition

RecordFields = tuple[
    int, int | None, int | None, tuple[tuple[int, int], ...], int | None, int, bool
]
"""A ``Record`` as a tuple, since a constant cannot be a record."""


class RaftHost(Protocol):
    """A host of one core, with its disk, its state machine and its clients' reads."""

    any_records = Const[frozenset[RecordFields]]()
    any_numbers = Const[frozenset[int]]()

    turn: rules.Turn
    states: tuple[Server, ...]
    """The core's state at its start, and after each step since."""
    synced: int
    syncing: int | None
    """The steps up to ``synced`` are on the disk, and those up to ``syncing`` are being synced.
    The records of all later steps are the queue of which a crash may lose any suffix."""
    seen: int
    """The last step that another server or a client may have seen."""
    certain: int
    """The highest index committed by a step, of any server, that no crash undoes."""
    known: Set[Position]
    """Committed entries. A hint file or a receipt may have any of them."""
    applied: int
    questions: Set[tuple[int, int]]
    """Each request for a read index, by name, with the index that its reads must see."""
    asked: Set[int]
    told: Set[tuple[int, int]]
    """The requests in the network, and the replies with their indices. Both outlast restarts."""
    answered: Set[tuple[int, int]]
    """The index that each answered read had to see, and the one that it saw."""

    def init(self) -> None:
        self.certain = 0
        self.known = Set()
        self.asked = Set()
        self.told = Set()
        self.answered = Set()
        self.start(Server(), 0)

    def core(self) -> Server:
        return self.states[len(self.states) - 1]

    def start(self, s: Server, origin: int) -> None:
        self.turn = rules.started(s, origin)
        self.states = (s,)
        self.synced = 0
        self.syncing = None
        self.seen = 0
        self.known.add(position(s, s.commit))
        self.applied = 0
        self.questions = Set()

    def reveal(self, step: int) -> None:
        self.seen = max(self.seen, step)
        self.certain = max(self.certain, self.states[step].commit)

    # ------------------------------------------------------------------------ core and disk
    @action
    def step(self, role: Role, commit: int) -> None:
        """The core takes a step without a record."""
        s = self.core()
        require(commit in range(s.log.base, s.log.last_index + 1))
        self.states = (*self.states, replace(s, role=role, commit=commit))

    @action
    def write(self, x: RecordFields, role: Role, commit: int) -> None:
        """The core takes a step with a record. One with a snapshot may leave any log."""
        require(x in self.any_records)
        require(commit in self.any_numbers)
        s, behind, index = self.core(), x[2], x[4]
        entries = tuple(Entry(e[0], e[1]) for e in x[3])
        snapshot = None if index is None else Snapshot(index)
        record = Record(x[0], x[1], behind, entries, snapshot, x[5], x[6])
        after = Server(x[0], x[1], s.log, s.snapshot, x[6], role, commit)
        if snapshot is not None:
            after = replace(after, snapshot=snapshot, log=Log(x[5], entries))
        elif behind is not None:
            require(s.log.base <= behind <= s.log.last_index)
            after = replace(after, log=Log(s.log.base, s.log.slots[: behind + 1] + entries))
        require(0 <= after.log.base <= commit <= after.log.last_index)
        self.turn = rules.with_record(self.turn, s, record)
        self.states = (*self.states, after)

    @action
    def begin_sync(self) -> None:
        require(self.syncing is None)
        self.turn = rules.begin_sync(self.turn, self.core())
        self.syncing = len(self.states) - 1

    @action
    def end_sync(self) -> None:
        """The messages that have waited for this sync leave."""
        step = self.syncing
        require(step is not None)
        assert step is not None
        self.turn = rules.end_sync(self.turn)
        self.synced = step
        self.syncing = None
        self.reveal(step)
        self.known.add(position(self.states[step], self.states[step].commit))

    @action
    def restart(self, last: int, commit: int, origin: int) -> None:
        """A crash loses the records after step ``last``. The core recovers with the commit index
        of its snapshot."""
        require(last in range(self.synced, len(self.states)))
        disk = self.states[last]
        require(commit in range(disk.log.base, disk.commit + 1))
        require(origin in self.any_numbers)
        require(all(name <= origin for name in self.asked))
        self.certain = max(self.certain, disk.commit)
        self.start(replace(disk, role=Role.FOLLOWER, commit=commit), origin)

    # ------------------------------------------------------------------------ before a sync
    @action
    def may_send(self) -> None:
        """Any message of any step so far leaves, also a reply to a follower's read."""
        require(rules.may_send(self.turn, self.core()))
        self.reveal(len(self.states) - 1)

    @action
    def with_announcement(self, commit: int) -> None:
        """An AppendEntries arrives. Its step has been seen, so its sender never undoes it."""
        require(commit in self.any_numbers)
        self.certain = max(self.certain, commit)
        self.turn = rules.with_announcement(self.turn, commit)

    @action
    def may_apply(self, index: int) -> None:
        """The state machine gets an entry or a snapshot that the core has delivered. If no lasting
        step has committed it yet, clients see the current step."""
        require(index in range(self.applied + 1, self.core().commit + 1))
        require(rules.may_apply(self.turn, self.core(), index))
        if index > self.certain:
            self.reveal(len(self.states) - 1)
        self.known.add(position(self.core(), index))
        self.applied = index

    @action
    def with_hint(self, hint: Position) -> None:
        """The log is replayed on the word of a hint, however old."""
        require(hint in self.known)
        self.turn = rules.with_hint(self.turn, self.core(), hint)
        self.applied = max(self.applied, self.turn.replayed.index)

    # -------------------------------------------------------------------------------- reads
    @action
    def with_question(self) -> None:
        """Reads have arrived, and the leader is asked for their index."""
        self.turn = rules.with_question(self.turn)
        self.questions.add((self.turn.question, self.certain))
        self.asked.add(self.turn.question)

    @action
    def tell(self, name: int, index: int) -> None:
        """A leader replies. The core's proof shows that its index covers all that is committed."""
        require(name in self.asked)
        require(index in self.any_numbers)
        require(index >= self.certain)
        self.told.add((name, index))

    @action
    def may_answer(self, question: tuple[int, int], reply: tuple[int, int]) -> None:
        require(question in self.questions)
        require(reply in self.told)
        require(reply[0] == question[0] and rules.may_answer(reply[1], self.applied))
        self.answered.add((question[1], self.applied))

    # --------------------------------------------------------------------------- properties
    @invariant
    def crash_is_a_restart(self) -> bool:
        """Of the data that other servers have seen, a crash loses only a leader's uncommitted
        entries."""
        return all(
            may_restart(self.states[self.seen], self.states[k])
            for k in range(self.synced, self.seen)
        )

    @invariant
    def stable_is_synced(self) -> bool:
        """What the host reports as stored is the state at the last finished sync."""
        return self.turn.stable == self.states[self.synced]

    @invariant
    def applies_committed(self) -> bool:
        """No crash undoes the commit of an entry that was applied or replayed."""
        return self.applied <= self.certain

    @step_invariant
    def applies_stored(self, after: Self) -> bool:
        """An entry is applied or replayed only if it is known to be committed, and is on the disk
        with all before it, whatever a crash loses."""
        return after.applied <= self.applied or (
            all(
                agree_up_to(self.states[k].log, self.core().log, after.applied)
                for k in range(self.synced, len(self.states))
            )
            and position(self.core(), after.applied) in after.known
        )

    @invariant
    def hints_true(self) -> bool:
        """The host writes only committed entries to its hint file."""
        return rules.committed_position(self.turn) in self.known

    @invariant
    def reads_fresh(self) -> bool:
        """A read, also on a follower, sees all that any server had applied when it arrived."""
        return all(needed <= seen for needed, seen in self.answered)


trust(
    RaftHost,
    host="a host calls the rules as this model does, and its files keep what was synced, in order; "
    "the Raft hosts are tested against the model",
    link="the runs of this model are those of the core's model, without the steps that nobody saw",
    names="a server's random names for its reads differ from those of its earlier starts",
    chunked_log="the chunked log behaves like a tuple of entries",
)


def may_restart(s: Server, disk: Server) -> bool:
    """Whether the core's model lets a server in the state ``s`` restart from this disk."""
    synced = disk.log.last_index
    is_whole = synced == s.log.last_index
    is_own = only_lacks_own_entries(disk, s)
    return is_own if is_whole else may_lose_suffix(s.role is Role.LEADER, s.commit, synced, is_own)


def only_lacks_own_entries(disk: Server, s: Server) -> bool:
    synced = disk.log.last_index
    return (
        disk.term == s.term
        and disk.voted_for == s.voted_for
        and disk.counts == s.counts
        and disk.snapshot == s.snapshot
        and disk.log.base == s.log.base
        and agree_up_to(disk.log, s.log, synced)
        and (synced == s.log.last_index or s.log.slots[synced + 1].term == s.term)
    )


def agree_up_to(a: Log, b: Log, n: int) -> bool:
    """Whether both logs reach index n, and have the same entries up to there."""
    return (
        n <= a.last_index
        and n <= b.last_index
        and all(a.slots[i] == b.slots[i] for i in range(1, n + 1))
    )


def position(s: Server, index: int) -> Position:
    return Position(s.log.slots[index].term, index)
