"""Servers that run the Raft core, and whose faults may end.

Until `settle`, this is the model of the safety proof, with timers that fire only if the core has
set them. `settle` may come in any state, and keeps the messages in flight. From then on:

- The `healthy` servers stay up, and each message for them arrives once. The others take no step.
- `leader` is left alone: no other server begins or wins an election, and nobody is handed the
  leadership. Its own election timer waits until nobody leads, no message is in flight, and the
  minimum timeouts of the others have passed.
- While a server leads, time passes in *periods*. In each, the messages among the healthy that were
  in flight at its start arrive in any order, each leader's heartbeat timer fires, and the client
  retries until it is answered. Up to `slack` other things happen, for any value of `slack`. A
  quorum check takes `PATIENCE` periods.
- No other client writes. The `healthy` servers are voters, so no learner takes a step.
- The hosts ask for no change of members and no transfer. They may compact any log at any time.

An assumption that a step can break is no guard: the step ends `settled`, and the theorem then
speaks of the next `settle`. ``raft_bounds.py`` has what is assumed of the contracts.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import Const, Map, action, assumption, leads_to, require, weakly_fair
from ....spec.lang.restriction import contracts_of, trust
from ..raft_core.cluster import ConfigFields, RaftCore, Role, Timer, call_in
from ..raft_core.instance import Entry, Group, Id, core
from ..service.sorts import Call
from .raft_bounds import (
    addresses_voters,
    cuts_batches,
    has_median,
    lets_voter_stand,
    repeats_chunks,
)

__all__ = ["FAIRNESS", "PATIENCE", "SettlingRaft", "is_covered"]

PATIENCE = 4
"""The rest of the current period, one for a heartbeat, and two for it and its reply to arrive."""


def is_covered(c: core.Config) -> bool:
    """The settings that progress needs, beside those of safety. ``Config`` checks them too."""
    return c.window >= 0 and 0 < c.heartbeat_ticks < c.election_ticks


class SettlingRaft(RaftCore):
    """Servers that run the Raft core, of which a quorum may become healthy."""

    healthy = Const[frozenset[Id]]()
    audible = Const[frozenset[Id]]()
    """Those whose messages still arrive after the faults: the healthy, and any others."""
    leader = Const[Id]()
    slack = Const[int]()

    armed: frozenset[tuple[Id, Timer]]  # the timers that are set
    is_postponed: bool  # whether the last effects have restarted a whole election timeout
    is_exact: bool  # whether the contracts have kept their lower bounds
    settled: bool  # whether the faults have ended, and the assumptions have held since
    is_leaderless: bool  # whether no healthy server leads
    wanted: frozenset[Call]  # the one call that the client retries
    target: int  # the first index at which `leader` has accepted it in its present term, or 0
    answered_at: int  # the index whose entry has answered the client, or 0
    arriving: Map[tuple[Id, Id], frozenset[core.Message]]  # those that must, in this period
    beating: frozenset[Id]  # those whose heartbeat timer must fire in it, if they lead
    is_retry_due: bool
    spare: int  # what is left of the slack
    patience: int  # the periods until the quorum timer of `leader` may fire
    grace: int  # the periods within which its timer of an earlier transfer must fire

    @assumption
    def is_leader_healthy(self) -> bool:
        return self.leader in self.healthy

    @assumption
    def is_connected(self) -> bool:
        return all(a in self.audible for a in self.healthy)

    def allows(self, c: core.Config) -> bool:
        return super().allows(c) and is_covered(c)

    def init(self, founders: Group, anyone: Id, x: ConfigFields) -> None:
        super().init(founders, anyone, x)
        self.armed = frozenset(
            (a, e.timer)
            for a in Id
            for e in self.recover(a, core.Durable(), False, x)[1]
            if isinstance(e, core.SetTimer)
        )
        self.is_exact = self.is_leaderless = True
        self.is_postponed = self.settled = self.is_retry_due = False
        self.wanted = frozenset()
        self.arriving = Map({(a, b): frozenset() for a in Id for b in Id})
        self.beating = frozenset()
        self.target = self.answered_at = self.spare = self.patience = self.grace = 0

    def own(self) -> core.Server:
        return self.servers[self.leader]

    @action
    def lose(self, node: Id, sender: Id, m: core.Message) -> None:
        """During the faults a message may arrive any number of times, until it is lost."""
        require(not self.settled and m in self.sent[sender, node])
        self.sent[sender, node] -= {m}
        self.arriving[sender, node] -= {m}

    @action
    def settle(self, call: Call) -> None:
        """The faults end. Another healthy server may lead, but only in an earlier term."""
        rivals = frozenset(a for a in self.healthy if a != self.leader and self.leads(a))
        require(not self.settled and self.running is None)
        require(self.is_well_chosen() and all(self.has_members(a) for a in rivals))
        require(all(self.servers[a].term < self.own().term for a in rivals))
        self.settled = self.is_exact
        self.note_leaders()
        self.wanted = frozenset({call})
        self.target = self.answered_at = self.patience = 0
        self.grace = PATIENCE + max(0, self.slack)

    def has_members(self, a: Id) -> bool:
        """Whether the healthy servers are voters here, and no change is under way."""
        c = self.servers[a].configuration
        return not c.joint and all(c.votes(b) for b in self.healthy)

    def has_quorum(self) -> bool:
        return self.has_members(self.leader) and self.is_quorum_healthy()

    def is_quorum_healthy(self) -> bool:
        """Whether the healthy servers are a quorum. One server is a majority only of itself, so the
        second condition follows from the first; the prover lacks that rule of counting."""
        c = self.own().configuration
        return c.quorum(self.healthy) and (self.has_follower() or len(c.voters) == 1)

    def has_follower(self) -> bool:
        return any(a != self.leader for a in self.healthy)

    def is_well_chosen(self) -> bool:
        """Whether `leader` is the most up-to-date server of a quorum."""
        return self.has_quorum() and all(
            is_as_recent(self.own(), self.servers[a]) for a in self.healthy
        )

    def note_leaders(self) -> None:
        self.is_leaderless = not any(self.leads(a) for a in self.healthy)

    def proceed(
        self, node: Id, result: tuple[core.Server, core.Effects], call: Call | None = None
    ) -> None:
        super().proceed(node, result, call)
        self.note_leaders()

    # ----------------------------------------------------------------------------------- time
    @action
    def begin_period(self) -> None:
        """All that was due has happened."""
        require(self.running is None and not self.is_leaderless)
        require(not any(len(self.arriving[a, b]) > 0 for a in self.healthy for b in self.healthy))
        require(not any(a in self.beating and self.leads(a) for a in self.healthy))
        require(not (self.is_retry_due and self.is_client_waiting()))
        require(self.grace > 1 or (self.leader, Timer.TRANSFER) not in self.armed)
        self.arriving = Map({(a, b): self.sent[a, b] for a in Id for b in Id})
        self.beating = self.healthy
        self.is_retry_due = True
        self.spare = self.slack
        self.patience = max(0, self.patience - 1)
        self.grace = max(0, self.grace - 1)

    def take_turn(self, node: Id, is_due: bool) -> None:
        require(not self.settled or (node in self.healthy and (is_due or self.spare > 0)))
        self.spare -= 1 if self.settled and not is_due else 0

    def expire(self, node: Id, timer: Timer, is_due: bool) -> None:
        require((node, timer) in self.armed)
        self.take_turn(node, is_due)
        self.armed -= {(node, timer)}

    def is_left_alone(self) -> bool:
        is_silent = not any(len(self.sent[a, b]) > 0 for a in self.audible for b in self.healthy)
        has_waited = not any(self.servers[a].recent for a in self.healthy)
        return self.is_leaderless and is_silent and has_waited

    @action
    def election_timeout(self, node: Id) -> None:
        """After the faults, only the first half of another server's timeout passes."""
        is_last = node == self.leader and self.is_left_alone()
        require(not self.settled or self.servers[node].recent or self.leads(node) or is_last)
        self.expire(node, Timer.ELECTION, self.is_leaderless)
        self.note_bound(lets_voter_stand(self.servers[node]))
        super().election_timeout(node)
        self.note_addresses(node)

    @action
    def heartbeat_timeout(self, node: Id) -> None:
        self.expire(node, Timer.HEARTBEAT, node in self.beating)
        self.beating -= {node}
        self.note_bound(not self.leads(node) or repeats_chunks(self.servers[node]))
        super().heartbeat_timeout(node)
        self.note_batches(node)

    @action
    def quorum_timeout(self, node: Id) -> None:
        require(not self.settled or node != self.leader or self.patience <= 0)
        self.expire(node, Timer.QUORUM, False)
        super().quorum_timeout(node)

    @action
    def transfer_timeout(self, node: Id) -> None:
        self.expire(node, Timer.TRANSFER, node == self.leader)
        super().transfer_timeout(node)

    def set_election_timer(self, node: Id, effects: core.Effects) -> None:
        super().set_election_timer(node, effects)
        s, timers = self.servers[node], {e for e in effects if isinstance(e, core.SetTimer)}
        assert all(has_proper_length(s, e) for e in timers), "a timer defeats the assumed timing"
        self.armed |= {(node, e.timer) for e in effects if isinstance(e, core.SetTimer)}
        self.is_postponed = any(
            e.timer is Timer.ELECTION and e.least >= s.config.election_ticks for e in timers
        )
        if node == self.leader and any(e.timer is Timer.QUORUM for e in timers):
            self.patience = PATIENCE

    # ------------------------------------------------------------------------------ the contracts
    def note_bound(self, is_kept: bool) -> None:
        self.is_exact = self.is_exact and is_kept
        self.settled = self.settled and is_kept

    def note_batches(self, node: Id) -> None:
        self.note_bound(not self.leads(node) or cuts_batches(self.servers[node]))

    def note_addresses(self, node: Id) -> None:
        self.note_bound(addresses_voters(self.servers[node], self.healthy))
        self.note_batches(node)
        self.note_sole_median(node)

    def note_median(self, node: Id) -> None:
        is_counting = node == self.leader and self.leads(node) and self.has_quorum()
        self.note_bound(not is_counting or has_median(self.own(), self.healthy))

    def note_sole_median(self, node: Id) -> None:
        """A leader without followers commits an entry in the step that appends it."""
        if not self.has_follower():
            self.note_median(node)

    @action
    def follow_up(self, node: Id) -> None:
        super().follow_up(node)
        self.note_addresses(node)

    @action
    def confirm(self, node: Id) -> None:
        super().confirm(node)
        self.note_batches(node)

    # -------------------------------------------------------------------------------- the clients
    def is_client_waiting(self) -> bool:
        return self.answered_at == 0 and self.leads(self.leader)

    def is_wanted(self, entry: Entry) -> bool:
        call = call_in(entry)
        return call is not None and call in self.wanted

    @action
    def propose(self, node: Id, call: Call) -> None:
        """The client asks, or asks again. It is rejected while the leader's backlog is full."""
        is_retry = node == self.leader and call in self.wanted and self.is_client_waiting()
        require(not self.settled or is_retry)
        self.take_turn(node, self.is_retry_due)
        self.is_retry_due = False
        super().propose(node, call)
        self.note_batches(node)
        self.note_sole_median(node)
        if self.target == 0 and self.log(node).last_index > self.before.log.last_index:
            self.target = self.log(node).last_index

    def handle(self, node: Id, given: core.Input, call: Call | None = None) -> None:
        super().handle(node, given, call)
        if not self.leads(self.leader):
            self.target = 0

    @action
    def finish_step(self, node: Id) -> None:
        """The step delivers all that it has committed. The host answers when that is the entry for
        which it has a receipt."""
        super().finish_step(node)
        if self.settled and self.answered_at == 0 and 0 < self.target <= self.own().commit:
            assert self.is_wanted(self.own().log.slots[self.target]), "another command is answered"
            self.answered_at = self.target

    @action
    def read(self, node: Id) -> None:
        self.take_turn(node, False)
        super().read(node)
        self.note_batches(node)

    @action
    def compact(self, node: Id, index: int) -> None:
        self.take_turn(node, False)
        super().compact(node, index)

    # -------------------------------------------------------------------------------- the network
    def admit(self, node: Id, sender: Id, m: core.Message) -> None:
        require(not self.settled or sender in self.audible)
        self.take_turn(node, m in self.arriving[sender, node] or self.is_leaderless)

    def consume(self, node: Id, sender: Id, m: core.Message) -> None:
        self.arriving[sender, node] -= {m}
        self.sent[sender, node] = frozenset(
            x for x in self.sent[sender, node] if x != m or not self.settled
        )

    def has_stood_or_won(self, node: Id) -> bool:
        """Whether the last handler has begun or won an election."""
        s = self.servers[node]
        has_won = self.leads(node) and self.before.role is not Role.LEADER
        return has_won or (s.term > self.before.term and s.voted_for == node)

    def note_leader_message(self, term: int) -> None:
        """A message of a former leader may make another server the better choice."""
        assert self.is_postponed == (term >= self.before.term), "a timeout is started at a bad time"
        self.settled = self.settled and self.is_well_chosen()

    @action
    def on_pre_vote(self, node: Id, sender: Id, m: core.PreVote) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_pre_vote(node, sender, m)
        is_voter = self.before.configuration.votes(node)
        assert not (self.is_postponed and is_voter), "a poll keeps a voter from standing"
        self.consume(node, sender, m)

    @action
    def on_pre_vote_reply(self, node: Id, sender: Id, m: core.PreVoteReply) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_pre_vote_reply(node, sender, m)
        self.consume(node, sender, m)
        self.note_addresses(node)
        self.settled = self.settled and (node == self.leader or not self.has_stood_or_won(node))

    @action
    def on_request_vote(self, node: Id, sender: Id, m: core.RequestVote) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_request_vote(node, sender, m)
        is_granted = self.servers[node].voted_for == sender
        assert is_granted or not self.is_postponed, (
            "a refused candidate keeps a voter from standing"
        )
        self.consume(node, sender, m)

    @action
    def on_vote_reply(self, node: Id, sender: Id, m: core.VoteReply) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_vote_reply(node, sender, m)
        self.consume(node, sender, m)
        self.note_addresses(node)
        self.settled = self.settled and (node == self.leader or not self.has_stood_or_won(node))

    @action
    def on_timeout_now(self, node: Id, sender: Id, m: core.TimeoutNow) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_timeout_now(node, sender, m)
        self.consume(node, sender, m)
        self.note_addresses(node)
        self.settled = self.settled and not self.has_stood_or_won(node)

    @action
    def on_append_entries(self, node: Id, sender: Id, m: core.AppendEntries) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_append_entries(node, sender, m)
        self.consume(node, sender, m)
        self.note_leader_message(m.term)

    @action
    def on_append_reply(self, node: Id, sender: Id, m: core.AppendReply) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_append_reply(node, sender, m)
        self.consume(node, sender, m)
        self.note_batches(node)
        self.note_median(node)

    @action
    def on_install_snapshot(self, node: Id, sender: Id, m: core.InstallSnapshot) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_install_snapshot(node, sender, m)
        self.consume(node, sender, m)
        self.note_leader_message(m.term)

    @action
    def on_snapshot_reply(self, node: Id, sender: Id, m: core.SnapshotReply) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_snapshot_reply(node, sender, m)
        self.consume(node, sender, m)

    # ------------------------------------------------------- what happens only during the faults
    @action
    def restart(self, node: Id, joins: bool, synced: int, x: ConfigFields) -> None:
        require(not self.settled)
        self.armed -= {(node, timer) for timer in Timer}
        super().restart(node, joins, synced, x)

    @action
    def change_membership(self, node: Id, voters: Group | None, how: core.Transition) -> None:
        require(not self.settled)
        super().change_membership(node, voters, how)
        self.note_addresses(node)

    @action
    def transfer(self, node: Id, to: Id) -> None:
        require(not self.settled)
        super().transfer(node, to)

    @action
    def unreachable(self, node: Id, peer: Id) -> None:
        require(not self.settled)
        super().unreachable(node, peer)

    @action
    def forget_leader(self, node: Id) -> None:
        require(not self.settled)
        super().forget_leader(node)

    # ------------------------------------------------------------------------------- the theorem
    def is_served(self) -> bool:
        """Between steps, a server has delivered all that it has committed."""
        has_spread = all(self.servers[a].commit >= self.answered_at for a in self.healthy)
        return self.answered_at > 0 and has_spread and self.running is None

    @leads_to
    def executes(self) -> tuple[bool, bool]:
        """Once the faults have ended, the client is answered and each healthy server applies its
        command, if the assumptions last."""
        return self.settled, self.is_served() or not self.settled


def is_as_recent(s: core.Server, other: core.Server) -> bool:
    return (other.log.last_term, other.log.last_index) <= (s.log.last_term, s.log.last_index)


def has_proper_length(s: core.Server, e: core.SetTimer) -> bool:
    """The model has no durations, so this checks that the core's can give the timing that it
    assumes: heartbeats are the fastest, and a timeout that starts an election is random."""
    ticks = s.config.election_ticks
    if e.timer is Timer.HEARTBEAT:
        return e.most <= s.config.heartbeat_ticks
    if e.timer is Timer.ELECTION:
        return e.most <= 2 * ticks and (s.recent or e.least + ticks <= e.most)
    return ticks <= e.least and e.most <= 2 * ticks


trust(
    SettlingRaft,
    **contracts_of(RaftCore),
    lower_bounds="voters are addressed and may stand, no batch is empty, the median is the highest "
    "index of a quorum, and a heartbeat repeats the first bytes that are not acknowledged",
)

FAIRNESS = [
    weakly_fair(
        SettlingRaft.begin_period,
        SettlingRaft.finish_step,
        SettlingRaft.propose,
        SettlingRaft.election_timeout,
        SettlingRaft.heartbeat_timeout,
        SettlingRaft.transfer_timeout,
        SettlingRaft.on_pre_vote,
        SettlingRaft.on_pre_vote_reply,
        SettlingRaft.on_request_vote,
        SettlingRaft.on_vote_reply,
        SettlingRaft.on_timeout_now,
        SettlingRaft.on_append_entries,
        SettlingRaft.on_append_reply,
        SettlingRaft.on_install_snapshot,
        SettlingRaft.on_snapshot_reply,
    )
]
"""The cluster does not stop while it can take one of these steps."""
