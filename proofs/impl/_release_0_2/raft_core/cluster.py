"""Servers that run the Raft core, with their disks and the network, and the properties to prove.

The core's ``step`` calls a handler, then for a leader ``follow_up``, ``hand_over`` and ``confirm``,
and last ``finish_step``. Each is an action here, so the later ones are proved once and not after
each handler. No other server moves until the step is finished.

A timer may fire at any time. A message stays in the network, so it may be lost, repeated or
reordered. A crash in the middle of a step is a restart before it, or one after it with the loss of
some messages.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from typing import Self

from msgspec.structs import replace

from .....spec.lang import (
    Const,
    Map,
    Protocol,
    Set,
    action,
    assumption,
    fill,
    invariant,
    require,
    step_invariant,
)
from .....spec.lang.restriction import restrict, trust
from .instance import (
    Choices,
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
    Value,
    core,
)

__all__ = ["RaftCore"]

Role, Timer = core.Role, core.Timer

Spans = tuple[tuple[int, int], ...]
ChoiceFields = tuple[
    tuple[Id, ...], bool, int, frozenset[Id], tuple[Spans, ...], Spans, tuple[int, ...],
    int, int, int, int
]  # fmt: skip
"""``Choices`` as a tuple, since a constant cannot be a record."""


class RaftCore(Protocol):
    """Servers that run the Raft core, with any settings."""

    # The fields of `Config`.
    heartbeat_ticks = Const[int]()
    election_ticks = Const[int]()
    most_entries = Const[int]()
    most_bytes = Const[int]()
    window = Const[int]()
    backtrack = Const[bool]()
    pre_vote = Const[bool]()
    check_quorum = Const[bool]()
    lease_ticks = Const[int]()
    chunk_bytes = Const[int]()
    keep_entries = Const[int]()
    most_uncommitted = Const[int]()

    choices = Const[frozenset[ChoiceFields]]()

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
    applied: Set[tuple[int, int, Entry]]
    """Each entry that a server has ever applied, after the server's term and the entry's index."""
    highest: int
    """The highest index that any server has applied."""
    taken: Set[tuple[int, Data]]
    """Each image that a host has taken of its state machine, after the last index in it."""
    restored: Set[tuple[int, int, Data]]
    """The last index, last term and image of each snapshot that has replaced a state machine."""
    answered: Set[tuple[ReadName, int]]
    """Each read that was answered, with its index."""
    clock: int
    due: Map[Id, int]
    """The true time, and a time before which each server's election timer must not fire."""
    timely: bool
    """Whether no election timer has fired early, and every clock that was read was true."""

    @assumption
    def valid_config(self) -> bool:
        """A part of what ``Config`` checks."""
        lease_fits = self.check_quorum and self.lease_ticks < self.election_ticks
        return self.keep_entries >= 0 and (self.lease_ticks == 0 or lease_fits)

    def init(self, founders: Group, anyone: Id) -> None:
        require(anyone in founders)
        self.founders = founders
        self.disks = fill(Id, core.Durable())
        self.servers = Map({a: self.recover(a, core.Durable(), False)[0] for a in Id})
        self.running = None
        self.before = self.servers[anyone]
        self.has_led = False
        self.sent = Map({(a, b): frozenset() for a in Id for b in Id})
        self.leaders = Set()
        self.applied = Set()
        self.highest = 0
        self.taken = Set()
        self.restored = Set()
        self.answered = Set()
        self.clock = 0
        self.due = fill(Id, 0)
        self.timely = True

    # ------------------------------------------------------------------------------- the host
    def recover(
        self, node: Id, disk: core.Durable, joins: bool
    ) -> tuple[core.Server, core.Effects]:
        config = core.Config(
            self.heartbeat_ticks,
            self.election_ticks,
            self.most_entries,
            self.most_bytes,
            self.window,
            self.backtrack,
            self.pre_vote,
            self.check_quorum,
            self.lease_ticks,
            self.chunk_bytes,
            self.keep_entries,
            self.most_uncommitted,
        )
        initial = Configuration(
            self.founders, self.founders, Shape.EMPTY if joins else Shape.SIMPLE
        )
        return core.recovered(node, initial, disk, config)

    def handle(self, node: Id, given: core.Input) -> None:
        require(self.running is None)
        self.running = node
        self.before = self.servers[node]
        self.proceed(node, core.handle_input(self.servers[node], given))
        self.has_led = self.leads(node)

    def set_election_timer(self, node: Id, effects: core.Effects) -> None:
        waits = {
            e.least for e in effects if isinstance(e, core.SetTimer) and e.timer is Timer.ELECTION
        }
        if any(x < self.election_ticks for x in waits):
            self.due[node] = self.clock
        elif any(x >= self.election_ticks for x in waits):
            self.due[node] = self.clock + self.election_ticks

    def proceed(self, node: Id, result: tuple[core.Server, core.Effects]) -> None:
        server, effects = result
        self.servers[node] = server
        self.set_election_timer(node, effects)
        assert not any(isinstance(e, core.Persist) for e in effects), "a handler makes a record"
        outputs = {e.value for e in effects if isinstance(e, core.Deliver)}
        assert all(isinstance(x, core.Accepted | core.Rejected) for x in outputs)
        last = core.Accepted(server.log.last_index, server.term)
        assert all(x == last for x in outputs if isinstance(x, core.Accepted))
        for to in Id:
            self.sent[node, to] |= {
                e.message for e in effects if isinstance(e, core.Send) and e.to == to
            }

    def store_and_deliver(self, node: Id, result: tuple[core.Server, core.Effects]) -> None:
        server, effects = result
        self.servers[node] = server
        self.set_election_timer(node, effects)
        assert not any(isinstance(e, core.Send) for e in effects)
        if any(isinstance(e, core.Persist) for e in effects):
            first = effects[0]
            assert isinstance(first, core.Persist), "an effect precedes the record"
            assert not any(isinstance(e, core.Persist) for e in effects[1:]), "two records"
            self.disks[node] = core.written(self.disks[node], first.record)
        outputs = {e.value for e in effects if isinstance(e, core.Deliver)}
        assert all(x.index <= server.commit for x in outputs if isinstance(x, core.Applied))
        assert all(x.index <= server.commit for x in outputs if isinstance(x, core.ReadReady))
        for x in outputs:
            if isinstance(x, core.Applied):
                self.applied.add((server.term, x.index, x.entry))
            if isinstance(x, core.Restored):
                self.restored.add((x.snapshot.index, x.snapshot.term, x.snapshot.data))
            if isinstance(x, core.ReadReady):
                self.answered.add((x.name, x.index))
        self.highest = max(self.highest, server.commit)
        if server.role is Role.LEADER:
            self.leaders.add((server.term, node))

    @action
    def restart(self, node: Id, joins: bool, synced: int) -> None:
        """A server crashes, and recovers from its disk. One that ``joins`` is not told the
        founders. A leader sends entries before it syncs them, so it may lose those of its term
        that it has not committed."""
        s, disk = self.servers[node], self.disks[node]
        require(self.running is None)
        require(synced in range(s.commit, s.log.last_index + 1))
        is_whole = synced == s.log.last_index
        require(is_whole or (self.leads(node) and s.log.term_at(synced + 1) == s.term))
        lost = s.log.last_index - synced
        self.disks[node] = replace(disk, log=disk.log.with_entries(disk.log.last_index - lost, ()))
        self.due[node] = self.clock
        self.store_and_deliver(node, self.recover(node, self.disks[node], joins))

    @action
    def tick(self) -> None:
        self.clock += 1

    @action
    def choose(self, node: Id, x: ChoiceFields) -> None:
        """The choices of a server change, which they may before each action."""
        require(x in self.choices)
        choices = Choices(x[0], x[1], x[2], x[3], x[4], x[5], x[6], x[7], x[8], x[9], x[10])
        s = self.servers[node]
        self.servers[node] = replace(s, log=replace(s.log, choices=choices))

    # --------------------------------------------------------------------- the rest of a step
    @action
    def follow_up(self, node: Id) -> None:
        s = self.servers[node]
        require(self.running == node and self.leads(node))
        require(self.before.role is not Role.LEADER or s.commit > self.before.commit)
        self.proceed(node, core.follow_up(s))

    @action
    def hand_over(self, node: Id) -> None:
        s = self.servers[node]
        require(self.running == node and self.has_led)
        self.proceed(node, (s, core.hand_over(self.before, s)))

    @action
    def confirm(self, node: Id) -> None:
        require(self.running == node and self.leads(node))
        self.proceed(node, core.confirm(self.servers[node]))

    @action
    def finish_step(self, node: Id) -> None:
        """A timer marks the place of the step's earlier effects."""
        require(self.running == node)
        self.running = None
        assert delivers_in_order(self.before, self.servers[node])
        marker: core.Effects = (core.heartbeat_timer(self.before),)
        self.store_and_deliver(node, core.finish_step(self.before, self.servers[node], marker))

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
        self.timely = self.timely and self.clock >= self.due[node]
        self.handle(node, core.TimerExpired(Timer.ELECTION, self.now(node)))

    @action
    def heartbeat_timeout(self, node: Id) -> None:
        self.timely = self.timely and self.now(node) == self.clock
        self.handle(node, core.TimerExpired(Timer.HEARTBEAT, self.now(node)))

    @action
    def quorum_timeout(self, node: Id) -> None:
        self.handle(node, core.TimerExpired(Timer.QUORUM, self.now(node)))

    @action
    def transfer_timeout(self, node: Id) -> None:
        self.handle(node, core.TimerExpired(Timer.TRANSFER, self.now(node)))

    @action
    def propose(self, node: Id, value: Value) -> None:
        self.handle(node, core.Propose(Command(value)))

    @action
    def read(self, node: Id) -> None:
        self.timely = self.timely and self.now(node) == self.clock
        self.handle(node, core.Read(ReadName(self.highest), self.now(node)))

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
        self.handle(node, core.ForgetLeader())

    @action
    def compact(self, node: Id, index: int) -> None:
        require(index in range(self.servers[node].log.last_index + 1))
        choices = self.log(node).choices
        data = Data(choices.image, 0, max(0, choices.size))
        self.taken.add((index, data))
        self.handle(node, core.Compact(index, data))

    # ------------------------------------------------------------------------------- Figure 3
    def log(self, node: Id) -> Log:
        return self.servers[node].log

    def now(self, node: Id) -> int:
        return self.log(node).choices.now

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
    def median_correct(self) -> bool:
        """All voters or a majority have reached their median, whatever their numbers are."""
        by = {a: self.log(a).choices.reached for a in Id}
        n = Everyone().median(by)
        return all(by[a] >= n for a in Id) or 2 * sum(by[a] >= n for a in Id) > len(Id)

    # -------------------------------------------------------------------- snapshots and reads
    @invariant
    def snapshots_intact(self) -> bool:
        """A snapshot that is restored is one whole image that a host has taken at its index."""
        return all((i, data) in self.taken for i, _, data in self.restored)

    def has_mistimed_leases(self) -> bool:
        return self.lease_ticks != 0 and not self.timely

    @invariant
    def reads_fresh(self) -> bool:
        """A read sees all that any server had applied when it arrived. With leases, that needs
        true clocks."""
        return self.has_mistimed_leases() or all(name.applied <= i for name, i in self.answered)


restrict(
    RaftCore,
    conditions=["the model of 0.2.0 applies (one clock, one Config, `step` trusted, no sessions)"],
)
trust(
    RaftCore,
    host="the host keeps the contract of impl.core and loses no disk, but a leader may send "
    "entries before it syncs them; hosts are tested, not proved",
    step="`step` calls the handler and the later stages in turn, passes on their effects, and "
    "delivers entries before reads",
    chunked_log="the chunked log behaves like a tuple of entries, and bisect_right like a search",
    configurations="a configuration is one or two sets of voters, and placed.py a table by index",
    median="a joint configuration takes the lower median of its two sets of voters",
    chunks="the bytes of a snapshot are split and joined at their offsets",
    selections="`members`, `may_stand` and `still_pending` return, the last only pending reads",
)


def delivers_in_order(before: core.Server, s: core.Server) -> bool:
    """Whether a step delivers a newer snapshot first, and then each newly committed entry."""
    effects, snapshot = core.deliver_committed(before, s), s.snapshot
    start, applied = 0, before.commit
    if snapshot is not None and snapshot.index > applied:
        first = effects[0]
        if not (isinstance(first, core.Deliver) and isinstance(first.value, core.Restored)):
            return False
        start, applied = 1, snapshot.index
    return len(effects) - start == s.commit - applied and all(
        applies(effects[start + k], applied + 1 + k) for k in range(s.commit - applied)
    )


def applies(e: core.Effect, index: int) -> bool:
    if not isinstance(e, core.Deliver):
        return False
    x = e.value
    return isinstance(x, core.Applied) and x.index == index


def agree_up_to(a: Log, b: Log, n: int) -> bool:
    """Whether two logs have the same entries up to index n, where neither is compacted."""
    return all(a.at(i) == b.at(i) for i in range(a.base + 1, n + 1) if i > b.base)
