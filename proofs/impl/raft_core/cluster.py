"""Servers that run the Raft core, with their disks and the network, and the properties to prove.

The core's ``step`` calls a handler, then for a leader ``follow_up``, ``hand_over`` and ``confirm``,
and last ``finish_step``. Each is an action here, so the later ones are proved once and not after
each handler. No other server moves until the step is finished. The property `step_composed` is
about ``step`` itself: it calls these stages as the actions do, and returns all their effects in
order (``stages.py``).

The host gives each server a ``Config`` when it starts, and asserts that the core keeps it. So an
assumption that reads a server's settings reads the host's. Each server has its own clock, which may
run at any rate. A timer may fire at any time. The field `timely` notes whether the clocks and
timers have kept the bound on drift; once they have not, reads under leases count for nothing.

A message stays in the network, so it may be lost, repeated or reordered. A crash in the middle of a
step is a restart before it, or one after it with the loss of some messages.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from typing import Self

from msgspec.structs import replace

from ....spec.lang import Const, Map, Set, action, fill, invariant, require, step_invariant
from ....spec.lang.restriction import trust
from ..restarts import may_lose_suffix
from ..service.replicated_log import History, ReplicatedLog
from ..service.sorts import Call
from .instance import (
    Choices,
    ChunkTable,
    Command,
    Configuration,
    Data,
    Entry,
    Everyone,
    Group,
    Id,
    Log,
    ReadName,
    Shape,
    Spans,
    core,
)
from .stages import Outcomes, is_composed, may_follow_up

__all__ = ["RaftCore"]

Role, Timer = core.Role, core.Timer

ChoiceFields = tuple[
    tuple[Id, ...], bool, int, frozenset[Id], tuple[Spans, ...], ChunkTable, tuple[int, ...],
    int, int, int, int
]  # fmt: skip
ConfigFields = tuple[int, int, int, int, int, bool, bool, bool, int, int, int, int]
"""``Choices`` and ``Config`` as tuples, since a constant cannot be a record."""


class RaftCore(ReplicatedLog):
    """Servers that run the Raft core, each with any settings."""

    longest_lease = Const[int]()
    """No server has more ``lease_ticks``."""
    configs = Const[frozenset[ConfigFields]]()
    choices = Const[frozenset[ChoiceFields]]()
    outcomes = Const[Outcomes]()

    founders: Group
    servers: Map[Id, core.Server]
    running: Id | None
    before: core.Server
    """The server that is in the middle of a step, and its state before that step."""
    has_led: bool
    """Whether its handler has left it as the leader."""
    disks: Map[Id, core.Durable]
    sent: Map[tuple[Id, Id], frozenset[core.Message]]
    """The messages from one server to another."""
    leaders: Set[tuple[int, Id]]
    """Each server that has ever led, with its term."""
    accepted: Set[Call]
    """The commands that were proposed, and not rejected."""
    receipts: Set[tuple[int, Entry]]
    """The index of each ``Accepted`` for a command, and the entry with its term and the command."""
    applied: Set[tuple[int, int, Entry]]
    """Each entry that a server has ever applied, after the server's term and the entry's index."""
    highest: int
    """The highest index that any server has applied."""
    taken: Set[tuple[int, Data]]
    """Each image that a host has taken of its state machine, after the last index in it."""
    restored: Set[tuple[int, int, Data]]
    """The last index, last term and image of each snapshot that has replaced a state machine."""
    answered: Set[tuple[int, int]]
    """The name and the index of each read that was answered."""
    clocks: Map[Id, int]
    origins: Map[Id, int]
    """The ticks that each clock has counted, and what it adds to them."""
    due: Map[tuple[Id, Id], int]
    """The first server's election timer must not fire before the second has counted this far."""
    timely: bool
    """Whether every clock has counted `longest_lease` during each full election timeout of any
    server, none was set while its server ran, and no server without leases forgot its leader."""

    def init(self, founders: Group, anyone: Id, x: ConfigFields) -> None:
        require(x in self.configs)
        require(anyone in founders and self.allows(config_of(x)))
        self.founders = founders
        self.disks = fill(Id, core.Durable())
        self.servers = Map({a: self.recover(a, core.Durable(), False, x)[0] for a in Id})
        assert all(self.servers[a].config == config_of(x) for a in Id), "the settings are changed"
        self.running = None
        self.before = self.servers[anyone]
        self.has_led = False
        self.sent = Map({(a, b): frozenset() for a in Id for b in Id})
        self.leaders = Set()
        self.accepted = Set()
        self.receipts = Set()
        self.applied = Set()
        self.highest = 0
        self.taken = Set()
        self.restored = Set()
        self.answered = Set()
        self.clocks = fill(Id, 0)
        self.origins = fill(Id, 0)
        self.due = Map({(a, b): 0 for a in Id for b in Id})
        self.timely = True

    # ------------------------------------------------------------------------------- the host
    def allows(self, c: core.Config) -> bool:
        """The servers agree on nothing, except that all have CheckQuorum if one has leases."""
        is_loyal = c.check_quorum or self.longest_lease == 0
        return c.keep_entries >= 0 and 0 <= c.lease_ticks <= self.longest_lease and is_loyal

    def recover(
        self, node: Id, disk: core.Durable, joins: bool, x: ConfigFields
    ) -> tuple[core.Server, core.Effects]:
        shape = Shape.EMPTY if joins else Shape.SIMPLE
        initial = Configuration(self.founders, self.founders, shape)
        return core.recovered(node, initial, disk, config_of(x))

    def handle(self, node: Id, given: core.Input, call: Call | None = None) -> None:
        require(self.running is None)
        self.running = node
        self.before = self.servers[node]
        server, effects = core.handle_input(self.servers[node], given)
        _check_replies(self.servers[node], given, server, effects)
        self.proceed(node, (server, effects), call)
        self.has_led = self.leads(node)

    def _continue_step(self, node: Id, result: tuple[core.Server, core.Effects]) -> None:
        assert not any(isinstance(e, core.Deliver) for e in result[1]), "a reply has no request"
        self.proceed(node, result)

    def set_election_timer(self, node: Id, effects: core.Effects) -> None:
        full = self.servers[node].config.election_ticks
        waits = {
            e.least for e in effects if isinstance(e, core.SetTimer) and e.timer is Timer.ELECTION
        }
        timers = {e for e in effects if isinstance(e, core.SetTimer)}
        assert full < 0 or all(e.least <= e.most for e in timers), "a timer's range is empty"
        if any(x < full for x in waits):
            self.await_clocks(node, 0)
        elif any(x >= full for x in waits):
            self.await_clocks(node, self.longest_lease)

    def await_clocks(self, node: Id, ticks: int) -> None:
        for a in Id:
            self.due[node, a] = self.clocks[a] + ticks

    def proceed(
        self, node: Id, result: tuple[core.Server, core.Effects], call: Call | None = None
    ) -> None:
        server, effects = result
        assert server.config == self.servers[node].config, "the settings are changed"
        self.servers[node] = server
        self.set_election_timer(node, effects)
        assert not any(isinstance(e, core.Persist) for e in effects), "a handler makes a record"
        outputs = {e.value for e in effects if isinstance(e, core.Deliver)}
        rejected = {x.request for x in outputs if isinstance(x, core.Rejected)}
        if call is not None and not rejected:  # by `_check_replies`, the reply names the last entry
            self.accepted.add(call)
            self.receipts.add((server.log.last_index, Entry(self.before.term, Command(call))))
        for to in Id:
            self.sent[node, to] |= {
                e.message for e in effects if isinstance(e, core.Send) and e.to == to
            }

    def set_timers(self, node: Id, effects: core.Effects) -> None:
        """Carry out effects that only set timers and reject reads."""
        self.set_election_timer(node, effects)
        assert all(isinstance(e, core.SetTimer) or rejects_read(e) for e in effects)

    def store(self, node: Id, server: core.Server, record: core.Effects) -> None:
        self.servers[node] = server
        assert len(record) <= 1, "two records"
        if record:
            first = record[0]
            assert isinstance(first, core.Persist), "an effect precedes the record"
            self.disks[node] = core.written(self.disks[node], first.record)
        self.highest = max(self.highest, server.commit)
        if server.role is Role.LEADER:
            self.leaders.add((server.term, node))

    def deliver(self, node: Id, entries: core.Effects) -> None:
        server = self.servers[node]
        outputs = {e.value for e in entries if isinstance(e, core.Deliver)}
        for x in outputs:
            if isinstance(x, core.Applied):
                self.applied.add((server.term, x.index, x.entry))
            if isinstance(x, core.Restored):
                self.restored.add((x.snapshot.index, x.snapshot.term, x.snapshot.data))

    def answer(self, node: Id, reads: core.Effects) -> None:
        assert all(isinstance(e, core.Deliver) for e in reads)
        outputs = {e.value for e in reads if isinstance(e, core.Deliver)}
        commit = self.servers[node].commit
        assert all(isinstance(x, core.ReadReady) and x.index <= commit for x in outputs)
        for x in outputs:
            if isinstance(x, core.ReadReady) and not self.has_mistimed_leases():
                self.answered.add((x.name.applied, x.index))

    @action
    def restart(self, node: Id, joins: bool, synced: int, x: ConfigFields) -> None:
        """A server crashes, and recovers from its disk. One that ``joins`` is not told the
        founders. A leader sends entries before it syncs them, so it may lose those of its term
        that it has not committed."""
        s, disk = self.servers[node], self.disks[node]
        require(x in self.configs)
        require(self.running is None and self.allows(config_of(x)))
        require(synced in range(s.commit, s.log.last_index + 1))
        is_whole = synced == s.log.last_index
        is_own = is_whole or s.log.term_at(synced + 1) == s.term
        require(is_whole or may_lose_suffix(self.leads(node), s.commit, synced, is_own))
        lost = s.log.last_index - synced
        self.disks[node] = replace(disk, log=disk.log.with_entries(disk.log.last_index - lost, ()))
        self.origins[node] = s.choices.origin
        self.await_clocks(node, 0)
        recovered, effects = self.recover(node, self.disks[node], joins, x)
        assert recovered.config == config_of(x), "the settings are changed"
        assert restores_state_machine(recovered, effects), "the snapshot is not delivered"
        self.store(node, recovered, ())
        self.set_election_timer(node, effects)
        self.deliver(node, effects)

    @action
    def tick(self, node: Id) -> None:
        self.clocks[node] += 1

    @action
    def set_clock(self, node: Id) -> None:
        self.origins[node] = self.servers[node].choices.origin
        self.timely = False

    @action
    def choose(self, node: Id, x: ChoiceFields) -> None:
        """The choices of a server change, which they may before each action."""
        require(x in self.choices)
        choices = Choices(x[0], x[1], x[2], x[3], x[4], x[5], x[6], x[7], x[8], x[9], x[10])
        self.servers[node] = replace(self.servers[node], choices=choices)

    # --------------------------------------------------------------------- the rest of a step
    @action
    def follow_up(self, node: Id) -> None:
        s = self.servers[node]
        require(self.running == node and self.leads(node))
        require(may_follow_up(self.before.role, self.before.commit, s.commit))
        self._continue_step(node, core.follow_up(s))

    @action
    def hand_over(self, node: Id) -> None:
        s = self.servers[node]
        require(self.running == node and self.has_led)
        self._continue_step(node, core.continue_transfer(self.before, s))

    @action
    def confirm(self, node: Id) -> None:
        require(self.running == node and self.leads(node))
        self._continue_step(node, core.confirm(self.servers[node]))

    @action
    def finish_step(self, node: Id) -> None:
        """The host stores the record before the step's other effects, and then delivers."""
        require(self.running == node)
        self.running = None
        server, record, more, entries, reads = core.finish_step(self.before, self.servers[node])
        assert server.config == self.servers[node].config, "the settings are changed"
        assert delivers_in_order(self.before.commit, server, entries), "a gap in the deliveries"
        self.store(node, server, record)
        self.set_timers(node, more)
        self.deliver(node, entries)
        self.answer(node, reads)

    # ----------------------------------------------------------------------------- the inputs
    @action
    def on_request_vote(self, node: Id, sender: Id, m: core.RequestVote) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def on_vote_reply(self, node: Id, sender: Id, m: core.VoteReply) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def on_pre_vote(self, node: Id, sender: Id, m: core.PreVote) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def on_pre_vote_reply(self, node: Id, sender: Id, m: core.PreVoteReply) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def on_timeout_now(self, node: Id, sender: Id, m: core.TimeoutNow) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def on_append_entries(self, node: Id, sender: Id, m: core.AppendEntries) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def on_append_reply(self, node: Id, sender: Id, m: core.AppendReply) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def on_install_snapshot(self, node: Id, sender: Id, m: core.InstallSnapshot) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def on_snapshot_reply(self, node: Id, sender: Id, m: core.SnapshotReply) -> None:
        require(m in self.sent[sender, node])
        self.handle(node, core.Receive(sender, m, self.now(node)))

    @action
    def election_timeout(self, node: Id) -> None:
        self.timely = self.timely and all(self.clocks[a] >= self.due[node, a] for a in Id)
        self.handle(node, core.TimerExpired(Timer.ELECTION, self.now(node)))

    @action
    def heartbeat_timeout(self, node: Id) -> None:
        self.handle(node, core.TimerExpired(Timer.HEARTBEAT, self.now(node)))

    @action
    def quorum_timeout(self, node: Id) -> None:
        self.handle(node, core.TimerExpired(Timer.QUORUM, self.now(node)))

    @action
    def transfer_timeout(self, node: Id) -> None:
        self.handle(node, core.TimerExpired(Timer.TRANSFER, self.now(node)))

    @action
    def propose(self, node: Id, call: Call) -> None:
        self.handle(node, core.Propose(Command(call)), call)

    @action
    def read(self, node: Id) -> None:
        may_use_lease = self.servers[node].choices.hint >= 0
        self.handle(node, core.Read(ReadName(self.highest), self.now(node), may_use_lease))

    @action
    def change_membership(self, node: Id, voters: Group | None, how: core.Transition) -> None:
        self.handle(node, core.ChangeMembership(() if voters is None else (voters,), how))

    @action
    def transfer(self, node: Id, to: Id) -> None:
        self.handle(node, core.Transfer(to))

    @action
    def unreachable(self, node: Id, peer: Id) -> None:
        self.handle(node, core.Unreachable(peer))

    @action
    def forget_leader(self, node: Id) -> None:
        self.timely = self.timely and self.servers[node].config.lease_ticks != 0
        self.handle(node, core.ForgetLeader())

    @action
    def compact(self, node: Id, index: int) -> None:
        require(index in range(self.servers[node].log.last_index + 1))
        choices = self.servers[node].choices
        data = Data(choices.image, 0, max(0, choices.size))
        self.taken.add((index, data))
        self.handle(node, core.Compact(index, data, choices.hint >= 0))

    # ------------------------------------------------------------------------------- Figure 3
    def log(self, node: Id) -> Log:
        return self.servers[node].log

    def now(self, node: Id) -> int:
        return self.origins[node] + self.clocks[node]

    def leads(self, node: Id) -> bool:
        return self.servers[node].role is Role.LEADER

    @invariant
    def election_safety(self) -> bool:
        """At most one server is ever elected in a term."""
        return all(a == b for t, a in self.leaders for u, b in self.leaders if t == u)

    @step_invariant
    def leader_append_only(self, after: Self) -> bool:
        """A leader never overwrites or deletes an entry, except by compaction."""
        return all(
            after.log(a).last_index >= self.log(a).last_index
            and agree_up_to(self.log(a), after.log(a), self.log(a).last_index)
            for a in Id
            if self.leads(a) and after.leads(a) and after.servers[a].term == self.servers[a].term
        )

    @invariant
    def log_matching(self) -> bool:
        """Two logs with the same term at an index have the same entries up to there."""
        return all(
            agree_up_to(self.log(a), self.log(b), i)
            for a in Id
            for b in Id
            for i in range(self.log(a).base, self.log(a).last_index + 1)
            if i >= self.log(b).base and self.log(b).holds(i, self.log(a).term_at(i))
        )

    @invariant
    def leader_completeness(self) -> bool:
        """An entry that is applied in a term is in the log of each leader of that term or a later
        one, unless that leader has compacted it."""
        return all(
            i <= self.log(a).last_index and self.log(a).at(i) == entry
            for term, i, entry in self.applied
            for a in Id
            if self.leads(a) and self.servers[a].term >= term and i > self.log(a).base
        )

    @invariant
    def state_machine_safety(self) -> bool:
        """All servers apply the same entry at an index, before and after restarts. A snapshot that
        is restored ends in that entry too."""
        return all(
            x == y for _, i, x in self.applied for _t, j, y in self.applied if i == j
        ) and all(
            x.term == term for _, i, x in self.applied for j, term, _d in self.restored if i == j
        )

    @invariant
    def accepted_identifies(self) -> bool:
        """An entry that is applied with the index and term of a receipt has its command. A
        command is applied nowhere else, so one that was lost there may be proposed again."""
        return all(
            x == y
            for _, i, x in self.applied
            for j, y in self.receipts
            if i == j and x.term == y.term
        ) and all(call_in(x) is None or (i, x) in self.receipts for _, i, x in self.applied)

    @invariant
    def median_correct(self) -> bool:
        """All voters or a majority have reached their median, whatever their numbers are."""
        by = {a: self.servers[a].choices.reached for a in Id}
        n = Everyone().median(by)
        return all(by[a] >= n for a in Id) or 2 * sum(by[a] >= n for a in Id) > len(Id)

    @invariant
    def step_composed(self) -> bool:
        """A step returns its disk write before any message or delivery, and entries before reads.
        Each of its stages is an action of this model, and it returns their final state."""
        return is_composed(self.outcomes)

    # -------------------------------------------------------------------- snapshots and reads
    @invariant
    def snapshots_intact(self) -> bool:
        """A snapshot that is restored is one whole image that a host has taken at its index."""
        return all((i, data) in self.taken for i, _, data in self.restored)

    def has_mistimed_leases(self) -> bool:
        return self.longest_lease != 0 and not self.timely

    def history(self) -> History:
        return History(
            frozenset(self.accepted),
            frozenset((i, call_in(x)) for _, i, x in self.applied),
            frozenset((i, data.image) for i, data in self.taken),
            frozenset((i, data.image) for i, _, data in self.restored),
            self.highest,
            frozenset(self.answered),
        )


trust(
    RaftCore,
    host="the host keeps the contract of impl.core and loses no disk, but a leader may send "
    "entries before it syncs them; hosts are tested, not proved",
    drift="for reads under a lease: every clock counts the longest lease during any server's "
    "election timeout",
    chunked_log="the chunked log behaves like a tuple of entries, and bisect_right like a search",
    configurations="a configuration is one or two sets of voters, and placed.py a table by index",
    median="a joint configuration takes the lower median of its two sets of voters",
    chunks="the bytes of a snapshot are split and joined at their offsets",
    selections="`members`, `may_stand` and `still_pending` return, the last only pending reads",
)


def config_of(x: ConfigFields) -> core.Config:
    return core.Config(x[0], x[1], x[2], x[3], x[4], x[5], x[6], x[7], x[8], x[9], x[10], x[11])


def call_in(entry: Entry) -> Call | None:
    payload = entry.payload
    return payload.call if isinstance(payload, Command) else None


def _check_replies(
    s: core.Server, given: core.Input, after: core.Server, effects: core.Effects
) -> None:
    """A request is rejected without any effect, or carried out. Other inputs get no reply."""
    outputs = {e.value for e in effects if isinstance(e, core.Deliver)}
    if not isinstance(given, core.Propose | core.ChangeMembership | core.Read | core.Transfer):
        assert not outputs, "a reply has no request"
    elif any(isinstance(x, core.Rejected) for x in outputs):
        rejected = {x.request for x in outputs if isinstance(x, core.Rejected)}
        assert all(x == given for x in rejected), "another request is rejected"
        assert all(isinstance(x, core.Rejected) for x in outputs), "a request gets two replies"
        assert all(isinstance(e, core.Deliver) for e in effects), "a rejected request has an effect"
        assert after == s, "a rejected request changes the server"
    elif isinstance(given, core.Read):
        assert not outputs, "a read is accepted as an entry"
        assert _awaits(s, given, after), "a read is dropped"
    elif isinstance(given, core.Transfer):
        assert not outputs, "a transfer is accepted as an entry"
        assert after.transfer == given.to, "a transfer is dropped"
    else:
        index = s.log.last_index + 1
        assert outputs, "a request gets no reply"
        assert all(x == core.Accepted(index, s.term) for x in outputs), "another entry is named"
        assert after.log.last_index == index, "an accepted request is dropped"
        assert _is_entry_of(s, given, after.log.at(index)), "the entry is not the request's"


def _awaits(s: core.Server, asked: core.Read, after: core.Server) -> bool:
    """Whether the read is pending: for a new round, unless the host lets it use a lease."""
    count, pending = len(s.reads.pending), after.reads.pending
    return (
        len(pending) == count + 1
        and pending[count].name == asked.name
        and (asked.may_use_lease or pending[count].round > s.reads.round)
    )


def _is_entry_of(s: core.Server, given: core.Input, entry: Entry) -> bool:
    if isinstance(given, core.Propose):
        return entry == Entry(s.term, given.command)
    new = entry.payload
    return (
        isinstance(given, core.ChangeMembership)
        and isinstance(new, Configuration)
        and entry.term == s.term
        and _is_requested(s.configuration, given, new)
    )


def _is_requested(old: Configuration, asked: core.ChangeMembership, new: Configuration) -> bool:
    if not asked.changes:
        return new == old.left()
    return (
        new.new == asked.changes[0]
        and (new.joint or asked.transition is core.Transition.AUTOMATIC)
        and (new.shape is Shape.EXPLICIT) == (asked.transition is core.Transition.EXPLICIT)
    )


def delivers_in_order(applied: int, s: core.Server, effects: core.Effects) -> bool:
    """Whether the effects take a state machine from this index to the commit index: they are a
    newer snapshot, if there is one, and then each later entry."""
    start, last, snapshot = 0, applied, s.snapshot
    if snapshot is not None and snapshot.index > applied:
        if not (len(effects) > 0 and restores(effects[0], snapshot)):
            return False
        start, last = 1, snapshot.index
    return len(effects) - start == s.commit - last and all(
        applies(effects[start + k], last + 1 + k) for k in range(s.commit - last)
    )


def restores_state_machine(s: core.Server, effects: core.Effects) -> bool:
    """Whether the effects take an empty state machine to the commit index, and then set timers."""
    start, snapshot = 0, s.snapshot
    if snapshot is not None:
        if not (len(effects) > 0 and restores(effects[0], snapshot)):
            return False
        start = 1
    return s.commit == s.snapshot_index and all(
        isinstance(effects[k], core.SetTimer) for k in range(start, len(effects))
    )


def restores(e: core.Effect, snapshot: core.Snapshot) -> bool:
    if not isinstance(e, core.Deliver):
        return False
    x = e.value
    return isinstance(x, core.Restored) and x.snapshot == snapshot


def rejects_read(e: core.Effect) -> bool:
    if not isinstance(e, core.Deliver):
        return False
    x = e.value
    return isinstance(x, core.Rejected) and isinstance(x.request, core.Read)


def applies(e: core.Effect, index: int) -> bool:
    if not isinstance(e, core.Deliver):
        return False
    x = e.value
    return isinstance(x, core.Applied) and x.index == index


def agree_up_to(a: Log, b: Log, n: int) -> bool:
    """Whether two logs have the same entries up to index n, where neither is compacted."""
    return all(a.at(i) == b.at(i) for i in range(a.base + 1, n + 1) if i > b.base)


COMPANIONS = {RaftCore: {"searches": "ballotproof.proofs.impl.searches.after_failure::_RAFT"}}
