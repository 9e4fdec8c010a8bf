"""Servers that run the Raft core, and whose faults may end.

Until `settle`, this is the model of the safety proof. Then all messages are lost. A later message
arrives exactly once, and a timer fires only if the core has set it. While a server leads, time
passes in periods, as in ``multi_paxos_model.py``. Otherwise timers are slower than messages.

The safety proof lets the contracts return nearly anything. Here they must also keep the lower
bounds at the end of this file, which ``raft_bounds.py`` tests on the code that they replace.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import Const, Map, action, leads_to, require, weakly_fair
from ....spec.lang.restriction import contracts_of, trust
from ..raft_core.cluster import ConfigFields, RaftCore, Role, Timer, call_in
from ..raft_core.instance import Entry, Group, Id, core
from ..service.sorts import Call

__all__ = ["FAIRNESS", "SettlingRaft"]


class SettlingRaft(RaftCore):
    """Servers that run the Raft core, of which a quorum may become healthy."""

    slack = Const[int]()

    armed: frozenset[tuple[Id, Timer]]  # the timers that are set
    settled: bool  # whether the faults have ended, and the assumptions have held since
    healthy: Group  # the voters that stay up and connected
    leader: Id  # the only one that stands for election
    wanted: frozenset[Call]  # the one call that its client retries
    arriving: Map[tuple[Id, Id], frozenset[core.Message]]  # those that must, in this period
    is_heartbeat_due: bool
    is_retry_due: bool
    spare: int  # what is left of the slack

    def init(self, founders: Group, anyone: Id, x: ConfigFields) -> None:
        super().init(founders, anyone, x)
        self.armed = frozenset(
            (a, e.timer)
            for a in Id
            for e in self.recover(a, core.Durable(), False, x)[1]
            if isinstance(e, core.SetTimer)
        )
        self.settled = self.is_heartbeat_due = self.is_retry_due = False
        self.healthy = founders
        self.leader = anyone
        self.wanted = frozenset()
        self.arriving = Map({(a, b): frozenset() for a in Id for b in Id})
        self.spare = 0

    def own(self) -> core.Server:
        return self.servers[self.leader]

    @action
    def settle(self, leader: Id, healthy: Group, call: Call) -> None:
        """The faults end. Of the healthy servers, no other leads or has a more up-to-date log. They
        may have any terms, votes and conflicting entries."""
        s = self.servers[leader]
        require(not self.settled and self.running is None)
        require(leader in healthy and any(a != leader for a in healthy))
        require(s.configuration.quorum(frozenset(healthy)) and is_in_scope(s, healthy))
        require(all(yields_to(self.servers[a], s) for a in healthy if a != leader))
        require(self.leads(leader) or (leader, Timer.ELECTION) in self.armed)
        require(not self.leads(leader) or (tracks(s, healthy) and has_sound_windows(s)))
        self.settled = True
        self.leader = leader
        self.healthy = healthy
        self.wanted = frozenset({call})
        self.sent = Map({(a, b): frozenset() for a in Id for b in Id})
        self.arriving = Map({(a, b): frozenset() for a in Id for b in Id})

    # ----------------------------------------------------------------------------------- time
    @action
    def begin_period(self) -> None:
        """All that was due has happened."""
        require(self.settled and self.running is None and self.leads(self.leader))
        require(not any(len(self.arriving[a, b]) > 0 for a in self.healthy for b in self.healthy))
        require(not self.is_retry_due and not self.is_heartbeat_due)
        self.arriving = Map({(a, b): self.sent[a, b] for a in Id for b in Id})
        self.is_heartbeat_due = self.is_retry_due = True
        self.spare = self.slack

    def take_turn(self, is_due: bool) -> None:
        require(not self.settled or is_due or self.spare > 0)
        self.spare -= 1 if self.settled and not is_due else 0

    def expire(self, node: Id, timer: Timer) -> None:
        require((node, timer) in self.armed)
        self.armed -= {(node, timer)}

    def is_silent(self) -> bool:
        """Whether nothing is in flight. No snapshot ever is, so the solver is spared that case."""
        return all(
            isinstance(m, core.InstallSnapshot)
            for a in self.healthy
            for b in self.healthy
            for m in self.sent[a, b]
        )

    @action
    def election_timeout(self, node: Id) -> None:
        """After the faults, only the first half of another server's timeout passes."""
        is_last = node == self.leader and not any(self.servers[a].recent for a in self.healthy)
        require(not self.settled or (node in self.healthy and not self.leads(self.leader)))
        require(not self.settled or self.servers[node].recent or (is_last and self.is_silent()))
        self.expire(node, Timer.ELECTION)
        super().election_timeout(node)

    @action
    def heartbeat_timeout(self, node: Id) -> None:
        require(not self.settled or (node == self.leader and self.leads(node)))
        self.take_turn(self.is_heartbeat_due)
        self.is_heartbeat_due = False
        self.expire(node, Timer.HEARTBEAT)
        super().heartbeat_timeout(node)

    @action
    def quorum_timeout(self, node: Id) -> None:
        """The timeout is assumed to be long enough for the leader to pass its check."""
        require(not self.settled or (node == self.leader and self.leads(node)))
        self.take_turn(False)
        super().quorum_timeout(node)
        self.settled = self.settled and self.leads(node)

    # ------------------------------------------------------------------------------- the host
    def handle(self, node: Id, given: core.Input, call: Call | None = None) -> None:
        super().handle(node, given, call)
        self.settled = self.settled and keeps_bounds(self.own(), self.healthy)

    def set_election_timer(self, node: Id, effects: core.Effects) -> None:
        super().set_election_timer(node, effects)
        self.armed |= {(node, e.timer) for e in effects if isinstance(e, core.SetTimer)}

    @action
    def propose(self, node: Id, call: Call) -> None:
        """A client asks, or asks again."""
        require(not self.settled or call in self.wanted)
        require(not self.settled or (node == self.leader and self.leads(node)))
        self.take_turn(self.is_retry_due)
        self.is_retry_due = False
        super().propose(node, call)

    def admit(self, node: Id, sender: Id, m: core.Message) -> None:
        require(not self.settled or (sender in self.healthy and node in self.healthy))
        self.take_turn(m in self.arriving[sender, node] or not self.leads(self.leader))

    def consume(self, node: Id, sender: Id, m: core.Message) -> None:
        self.arriving[sender, node] -= {m}
        self.sent[sender, node] = frozenset(
            x for x in self.sent[sender, node] if x != m or not self.settled
        )

    @action
    def on_pre_vote(self, node: Id, sender: Id, m: core.PreVote) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_pre_vote(node, sender, m)
        self.consume(node, sender, m)

    @action
    def on_pre_vote_reply(self, node: Id, sender: Id, m: core.PreVoteReply) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_pre_vote_reply(node, sender, m)
        self.consume(node, sender, m)

    @action
    def on_request_vote(self, node: Id, sender: Id, m: core.RequestVote) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_request_vote(node, sender, m)
        self.consume(node, sender, m)

    @action
    def on_vote_reply(self, node: Id, sender: Id, m: core.VoteReply) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_vote_reply(node, sender, m)
        self.consume(node, sender, m)

    @action
    def on_append_entries(self, node: Id, sender: Id, m: core.AppendEntries) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_append_entries(node, sender, m)
        self.consume(node, sender, m)

    @action
    def on_append_reply(self, node: Id, sender: Id, m: core.AppendReply) -> None:
        require(m in self.sent[sender, node])
        self.admit(node, sender, m)
        super().on_append_reply(node, sender, m)
        self.consume(node, sender, m)
        self.settled = self.settled and (
            not self.leads(node) or has_median(self.own(), self.healthy)
        )

    # ------------------------------------------------------- what happens only during the faults
    @action
    def restart(self, node: Id, joins: bool, synced: int, x: ConfigFields) -> None:
        require(not self.settled)
        self.armed -= {(node, timer) for timer in Timer}
        super().restart(node, joins, synced, x)

    @action
    def on_timeout_now(self, node: Id, sender: Id, m: core.TimeoutNow) -> None:
        require(not self.settled)
        super().on_timeout_now(node, sender, m)

    @action
    def on_install_snapshot(self, node: Id, sender: Id, m: core.InstallSnapshot) -> None:
        require(not self.settled)
        super().on_install_snapshot(node, sender, m)

    @action
    def on_snapshot_reply(self, node: Id, sender: Id, m: core.SnapshotReply) -> None:
        require(not self.settled)
        super().on_snapshot_reply(node, sender, m)

    @action
    def transfer_timeout(self, node: Id) -> None:
        require(not self.settled)
        super().transfer_timeout(node)

    @action
    def read(self, node: Id) -> None:
        require(not self.settled)
        super().read(node)

    @action
    def change_membership(self, node: Id, voters: Group | None, how: core.Transition) -> None:
        require(not self.settled)
        super().change_membership(node, voters, how)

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

    @action
    def compact(self, node: Id, index: int) -> None:
        require(not self.settled)
        super().compact(node, index)

    def is_wanted(self, entry: Entry) -> bool:
        call = call_in(entry)
        return call is not None and call in self.wanted

    def is_executed(self) -> bool:
        """`finish_step` asserts that a step delivers all that it commits."""
        slots, commit = self.own().log.slots, self.own().commit
        return any(self.is_wanted(slots[i]) for i in range(len(slots)) if 0 < i <= commit)

    @leads_to
    def executes(self) -> tuple[bool, bool]:
        """Once the faults have ended, the retried command is applied, if the assumptions last."""
        return self.settled, self.is_executed() or not self.settled


def is_in_scope(s: core.Server, healthy: Group) -> bool:
    """Whether a server has no snapshot, no limit on commands, and no other work in progress."""
    return (
        s.snapshot is None
        and s.transfer is None
        and len(s.reads.pending) == 0
        and s.config.most_uncommitted == 0
        and s.config.window >= 0
        and not s.configuration.joint
        and all(s.configuration.votes(a) for a in healthy)
    )


def yields_to(s: core.Server, leader: core.Server) -> bool:
    is_behind = (s.log.last_term, s.log.last_index) <= (leader.log.last_term, leader.log.last_index)
    return s.role is not Role.LEADER and s.counts and is_behind


# ------------------------------------------------------------------- lower bounds of the contracts
def keeps_bounds(s: core.Server, healthy: Group) -> bool:
    """A voter may stand, `members` has each voter once, and no batch is empty."""
    members, cuts, last = s.choices.members, s.choices.cuts, s.log.last_index
    return (
        s.choices.stands
        and all(a in members for a in healthy)
        and all(members[i] != members[j] for i in range(len(members)) for j in range(i))
        and len(cuts) == last
        and all(len(cuts[n]) > 0 and cuts[n][0][0] == n for n in range(last))
        and all(n <= start < end <= last for n in range(last) for start, end in cuts[n])
    )


def has_median(s: core.Server, healthy: Group) -> bool:
    """A quorum has reached the median, and not every healthy follower is beyond it."""
    n, backers = s.choices.reached, s.choices.backers
    return (
        s.me in backers
        and n <= s.log.last_index
        and s.configuration.quorum(backers)
        and all(s.configuration.votes(a) for a in backers)
        and all(any(a == b for b, _ in s.progress) for a in backers)
        and all(p.counts and p.match >= n for a, p in s.progress if a in backers and a != s.me)
        and any(p.match <= n for a, p in s.progress if a in healthy and a != s.me)
    )


def tracks(s: core.Server, healthy: Group) -> bool:
    """What those bounds leave behind in a leader: a record for each voter, and no two for one."""
    known = s.progress
    return all(any(a == b for b, _ in known) for a in healthy) and all(
        known[i][0] != known[j][0] for i in range(len(known)) for j in range(i)
    )


def has_sound_windows(s: core.Server) -> bool:
    """The same: only unacknowledged entries fill a window."""
    return all(is_sound(p, s.config.window) for _, p in s.progress)


def is_sound(p: core.Progress, window: int) -> bool:
    size = len(p.inflight)
    is_open = size == 0 or (p.match + 1 < p.next and p.inflight[size - 1] < p.next)
    is_pipelined = p.flow is core.Flow.REPLICATE and window > 0 and is_open
    return p.counts and p.match < p.next and (p.flow is core.Flow.PROBE or is_pipelined)


trust(
    SettlingRaft,
    **contracts_of(RaftCore),
    lower_bounds="voters are addressed and may stand, no batch is empty, the median is the highest "
    "index of a quorum, and an earlier leader's records of its followers reflect that",
)

FAIRNESS = [
    weakly_fair(
        SettlingRaft.begin_period,
        SettlingRaft.finish_step,
        SettlingRaft.propose,
        SettlingRaft.election_timeout,
        SettlingRaft.heartbeat_timeout,
        SettlingRaft.on_pre_vote,
        SettlingRaft.on_pre_vote_reply,
        SettlingRaft.on_request_vote,
        SettlingRaft.on_vote_reply,
        SettlingRaft.on_append_entries,
        SettlingRaft.on_append_reply,
    )
]
"""The cluster does not stop while it can take one of these steps."""
