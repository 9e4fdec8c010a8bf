"""Servers that run the Multi-Paxos core, and whose faults may end.

Until `settle`, this is the model of the safety proof. Then all messages are lost. A later message
reaches only its addressee, exactly once, and a timer fires only if the core has set it.

Time then passes in *periods*. In each, the messages that were in flight at its start arrive in any
order, the leader's heartbeat timer fires, and its client retries. Up to `slack` other things may
happen too, for any value of `slack`. So delays are bounded, but by no particular bound.
"""

# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import Const, action, assumption, leads_to, require, weakly_fair
from ..paxos.multi_servers import Command, Group, Id, MultiPaxosCore, core, host, wire

__all__ = ["FAIRNESS", "Packets", "SettlingMultiPaxos"]

Packets = frozenset[tuple[Id, Id, wire.Message]]
"""Messages with their senders and addressees."""


class SettlingMultiPaxos(MultiPaxosCore):
    """Servers that run the Multi-Paxos core, of which a majority may become healthy."""

    slack = Const[int]()

    armed: frozenset[tuple[Id, core.Timer]]  # the timers that are set
    settled: bool  # whether the faults have ended, and the group has not changed since
    group: Group
    healthy: Group  # the members that stay up and connected
    leader: Id  # the only one whose timers fire
    retried: frozenset[Command]  # the one command of its client
    wanted: wire.Entry  # its entry
    has_polled: bool  # whether a poll that it began after the faults is open
    due: Packets  # those that arrive in this period
    later: Packets  # the others in flight
    is_timer_due: bool
    is_retry_due: bool
    spare: int  # what is left of the slack

    @assumption
    def has_queue(self) -> bool:
        """``Options`` checks this too."""
        return self.most_waiting >= 1

    def init(self, founders: Group) -> None:
        super().init(founders)
        disk = core.initial_durable_state(founders)
        self.armed = frozenset(
            (n, e.timer)
            for n in Id
            for e in core.recover(n, disk, self.options)[1]
            if isinstance(e, host.SetTimer)
        )
        self.settled = self.has_polled = self.is_timer_due = self.is_retry_due = False
        self.group = founders
        self.healthy = founders
        self.leader = Id.first()
        self.retried = frozenset()
        self.wanted = wire.Noop()
        self.due = frozenset()
        self.later = frozenset()
        self.spare = 0

    def own(self) -> core.Server:
        return self.servers[self.leader]

    @action
    def settle(self, leader: Id, healthy: Group, group: Group, command: Command) -> None:
        """The faults end. The leader may be in any state, and far behind. The other healthy
        servers have given up any other leader or ballot, as they do when their timers fire."""
        require(not self.settled and self.before is None and leader in healthy)
        require(has_only(self.servers[leader], group) and is_majority_of(healthy, group))
        require(all(yields_to(self.servers[a], leader) for a in healthy if a != leader))
        self.settled = True
        self.leader = leader
        self.healthy = healthy
        self.group = group
        self.retried = frozenset({command})
        self.wanted = wire.Execute(command)
        self.has_polled = self.is_timer_due = self.is_retry_due = False
        self.due = frozenset()
        self.later = frozenset()

    # ----------------------------------------------------------------------------------- time
    @action
    def begin_period(self) -> None:
        """All that was due has happened."""
        require(self.settled and self.before is None and not self.due)
        require(not self.is_retry_due and not (self.is_timer_due and self.has_timer_to_fire()))
        self.due = self.later
        self.later = frozenset()
        self.is_timer_due = self.is_retry_due = True
        self.spare = self.slack

    def has_timer_to_fire(self) -> bool:
        if self.own().leading is not None:
            return (self.leader, core.Timer.HEARTBEAT) in self.armed
        return (self.leader, core.Timer.ELECTION) in self.armed and not self.has_polled

    @action
    def hasten(self, n: Id, sender: Id, m: wire.Message) -> None:
        """A message is faster than it must be."""
        require(m in frozenset(x for a, to, x in self.later if a == sender and to == n))
        require(self.settled and self.spare > 0)
        self.spare -= 1
        self.later -= {(sender, n, m)}
        self.due |= {(sender, n, m)}

    def take_turn(self, is_due: bool) -> None:
        require(self.before is None and (not self.settled or is_due or self.spare > 0))
        if self.settled and not is_due:
            self.spare -= 1

    def expire(self, n: Id, timer: core.Timer, is_awaited: bool) -> None:
        require((n, timer) in self.armed and (not self.settled or n == self.leader))
        self.take_turn(self.is_timer_due and is_awaited)
        self.is_timer_due = self.is_timer_due and not is_awaited
        self.armed -= {(n, timer)}

    @action
    def on_heartbeat_timeout(self, n: Id) -> None:
        """The heartbeat timer expires."""
        self.expire(n, core.Timer.HEARTBEAT, self.own().leading is not None)
        super().on_heartbeat_timeout(n)

    @action
    def on_election_timeout(self, n: Id) -> None:
        """After the faults, the timeout is long enough for the answers to a poll or a ballot."""
        s = self.servers[n]
        require(
            not self.settled or has_heard_quorum(s) or (s.leading is None and not self.has_polled)
        )
        self.expire(n, core.Timer.ELECTION, s.leading is None)
        self.has_polled = True
        super().on_election_timeout(n)

    # ------------------------------------------------------------------------------- the host
    def handle(self, n: Id, given: core.Input, asked: wire.Entry | None = None) -> None:
        super().handle(n, given, asked)
        self.has_polled = self.has_polled and self.own().leading is None
        self.settled = self.settled and has_only(self.own(), self.group)

    def set_timers(self, n: Id, effects: core.Effects) -> None:
        self.armed |= {(n, e.timer) for e in effects if isinstance(e, host.SetTimer)}

    def carry_out(self, n: Id, effects: core.Effects) -> None:
        super().carry_out(n, effects)
        self.set_timers(n, effects)
        for e in effects:
            if isinstance(e, host.Send) and self.settled and e.to in self.healthy:
                self.later |= {(n, e.to, e.message)}

    @action
    def restart(self, n: Id) -> None:
        """A server crashes, and loses its timers."""
        require(not self.settled)
        self.armed -= {(n, core.Timer.ELECTION), (n, core.Timer.HEARTBEAT)}
        self.set_timers(n, core.recover(n, self.servers[n].durable, self.options)[1])
        super().restart(n)

    @action
    def change_membership(self, n: Id, members: Group) -> None:
        """An administrator asks for a new group."""
        require(not self.settled)
        super().change_membership(n, members)

    @action
    def propose(self, n: Id, command: Command) -> None:
        """A client asks, or asks again."""
        require(
            not self.settled or (n == self.leader and n in self.healthy and command in self.retried)
        )
        self.take_turn(self.is_retry_due)
        self.is_retry_due = False
        super().propose(n, command)

    @action
    def compact(self, n: Id, through: int, name: int) -> None:
        """Applications go on taking snapshots."""
        require(not self.settled or n in self.healthy)
        self.take_turn(False)
        super().compact(n, through, name)

    def arrive(self, n: Id, sender: Id, m: wire.Message) -> None:
        require(not self.settled or (sender in self.healthy and n in self.healthy))
        require(not self.settled or (sender, n, m) in self.due)
        self.due -= {(sender, n, m)}

    @action
    def on_prepare(self, n: Id, sender: Id, m: wire.Prepare) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_prepare(n, sender, m)

    @action
    def on_promise(self, n: Id, sender: Id, m: wire.Promise) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_promise(n, sender, m)

    @action
    def on_accept(self, n: Id, sender: Id, m: wire.Accept) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_accept(n, sender, m)

    @action
    def on_accepted(self, n: Id, sender: Id, m: wire.Accepted) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_accepted(n, sender, m)

    @action
    def on_refused(self, n: Id, sender: Id, m: wire.Refused) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_refused(n, sender, m)

    @action
    def on_heartbeat(self, n: Id, sender: Id, m: wire.Heartbeat) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_heartbeat(n, sender, m)

    @action
    def on_missing(self, n: Id, sender: Id, m: wire.Missing) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_missing(n, sender, m)

    @action
    def on_chosen(self, n: Id, sender: Id, m: wire.Chosen) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_chosen(n, sender, m)

    @action
    def on_install(self, n: Id, sender: Id, m: wire.Install) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_install(n, sender, m)

    def is_executed(self) -> bool:
        return any(e == self.wanted for _, e in self.executed)

    @leads_to
    def executes(self) -> tuple[bool, bool]:
        """Once the faults have ended, the retried command is executed, unless the leader first
        learns of a change of the group."""
        return self.settled, self.is_executed() or not self.settled


def has_only(s: core.Server, group: Group) -> bool:
    return all(at <= s.last_executed_slot + 1 and x == group for at, x in dict(s.groups).items())


def is_majority_of(servers: Group, group: Group) -> bool:
    return all(n in group for n in servers) and 2 * sum(n in servers for n in group) > len(group)


def yields_to(s: core.Server, leader: Id) -> bool:
    return s.leading is None and (s.leader is None or s.leader in (s.me, leader))


def has_heard_quorum(s: core.Server) -> bool:
    x = s.leading
    return x is not None and s.is_quorum(s.last_executed_slot + 1, x.promised_by - x.silent)


FAIRNESS = [
    weakly_fair(
        SettlingMultiPaxos.begin_period,
        SettlingMultiPaxos.finish,
        SettlingMultiPaxos.propose,
        SettlingMultiPaxos.on_election_timeout,
        SettlingMultiPaxos.on_heartbeat_timeout,
        SettlingMultiPaxos.on_prepare,
        SettlingMultiPaxos.on_promise,
        SettlingMultiPaxos.on_accept,
        SettlingMultiPaxos.on_accepted,
        SettlingMultiPaxos.on_refused,
        SettlingMultiPaxos.on_heartbeat,
        SettlingMultiPaxos.on_missing,
        SettlingMultiPaxos.on_chosen,
        SettlingMultiPaxos.on_install,
    )
]
"""The cluster does not stop while it can take one of these steps."""
