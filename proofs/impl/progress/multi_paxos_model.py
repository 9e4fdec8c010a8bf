"""Servers that run the Multi-Paxos core, and whose faults may end.

Until `settle`, this is the model of the safety proof, with timers that fire only if the core has
set them. `settle` may come in any state, with any earlier messages in flight. From then on:

- The `healthy` servers stay up, and each message for them arrives once. The others take no step.
- Time passes in *periods*. In each, the messages that were in flight at its start arrive in any
  order, each heartbeat timer fires, and the client retries. Up to `slack` other things happen, for
  any value of `slack`. So delays are bounded, but by no particular bound.
- No other client writes until the client is answered.
- `leader` is left alone: no other server begins a ballot, or gets a majority for one.
- After the first periods, which `grace` counts, its election timer is slow. Without a ballot, it
  waits for the timers of those that follow another server, and then for the answers to its poll.
  With one, it waits for `PATIENCE` periods.

An assumption that a step can break is no guard: the step ends `settled`, and the theorem then
speaks of the next `settle`.
"""

# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import Const, action, assumption, leads_to, require, weakly_fair
from ..paxos.multi_servers import Command, Group, Id, MultiPaxosCore, core, host, wire

__all__ = ["FAIRNESS", "PATIENCE", "Packets", "SettlingMultiPaxos"]

PATIENCE = 4
"""The rest of the current period, one for a heartbeat, and two for it and its reply to arrive."""

Packets = frozenset[tuple[Id, Id, wire.Message]]
"""Messages with their senders and addressees."""


class SettlingMultiPaxos(MultiPaxosCore):
    """Servers that run the Multi-Paxos core, of which a majority may become healthy."""

    slack = Const[int]()

    armed: frozenset[tuple[Id, core.Timer]]  # the timers that are set
    is_postponed: bool  # whether the last handler has set the election timer
    settled: bool  # whether the faults have ended, and the assumptions have held since
    group: Group
    healthy: Group  # the members that stay up and connected
    audible: frozenset[Id]  # those, and the senders of the messages that were in flight
    leader: Id  # the one that is left alone
    retried: frozenset[Command]  # the one command of its client
    wanted: wire.Entry  # its entry
    answered_at: int  # the last slot of the step in which `leader` has executed it, or 0
    has_polled: bool  # whether a poll that it began after the grace is open
    due: Packets  # those that arrive in this period
    later: Packets  # the others in flight
    beating: frozenset[Id]  # the others whose heartbeat timer must fire in it, given a ballot
    is_timer_due: bool
    is_retry_due: bool
    spare: int  # what is left of the slack
    patience: int  # the periods until the quorum check of `leader` may come
    grace: int  # the periods in which the timers from before the faults ended may fire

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
        self.is_postponed = False
        self.group = founders
        self.healthy = founders
        self.audible = frozenset()
        self.leader = Id.first()
        self.retried = frozenset()
        self.wanted = wire.Noop()
        self.due = frozenset()
        self.later = frozenset()
        self.beating = frozenset()
        self.spare = self.answered_at = self.patience = self.grace = 0

    def own(self) -> core.Server:
        return self.servers[self.leader]

    @action
    def delay(self, n: Id, sender: Id, m: wire.Message) -> None:
        """A message is still in flight when the faults end."""
        require(not self.settled and m in self.sent_by(sender))
        self.later |= {(sender, n, m)}

    @action
    def settle(self, leader: Id, healthy: Group, group: Group, command: Command) -> None:
        """The faults end. The leader may be in any state, and far behind, but it has promised a
        higher ballot than any that another healthy server leads."""
        require(not self.settled and self.before is None and leader in healthy)
        require(has_only(self.servers[leader], group) and is_majority_of(healthy, group))
        own = self.servers[leader]
        require(all(is_outdated(self.servers[a], own, group) for a in healthy if a != leader))
        self.settled = True
        self.leader = leader
        self.healthy = healthy
        self.group = group
        self.retried = frozenset({command})
        self.wanted = wire.Execute(command)
        self.has_polled = self.is_timer_due = self.is_retry_due = False
        self.answered_at = 0
        self.due = frozenset()
        self.later = frozenset((a, to, m) for a, to, m in self.later if to in healthy)
        self.audible = frozenset(healthy) | {a for a, _to, _m in self.later}
        self.grace = PATIENCE + 1 + max(0, self.slack)

    def is_elected(self, n: Id) -> bool:
        x = self.servers[n].leading
        return x is not None and 2 * sum(a in x.promised_by for a in self.group) > len(self.group)

    def rivals(self) -> frozenset[Id]:
        """The other healthy servers that have a ballot."""
        return frozenset(
            a for a in self.healthy if a != self.leader and self.servers[a].leading is not None
        )

    def stragglers(self) -> frozenset[Id]:
        """Those that have a ballot, or follow a third server."""
        me = self.leader
        return frozenset(a for a in self.healthy if a != me and not yields_to(self.servers[a], me))

    # ----------------------------------------------------------------------------------- time
    @action
    def begin_period(self) -> None:
        """All that was due has happened. A ballot without a majority times out within the grace."""
        require(self.settled and self.before is None and not self.due)
        require(not (self.is_retry_due and self.answered_at == 0))
        require(not (self.is_timer_due and self.has_timer_to_fire()))
        require(not any(a in self.beating for a in self.rivals()))
        require(self.grace != 2 or all(self.is_elected(a) for a in self.rivals()))
        self.due = self.later
        self.later = frozenset()
        self.beating = frozenset(self.healthy)
        self.is_timer_due = self.is_retry_due = True
        self.spare = self.slack
        self.patience = PATIENCE if self.grace > 0 else max(0, self.patience - 1)
        self.grace = max(0, self.grace - 1)

    def has_timer_to_fire(self) -> bool:
        if self.own().leading is not None:
            return (self.leader, core.Timer.HEARTBEAT) in self.armed
        is_armed = (self.leader, core.Timer.ELECTION) in self.armed
        return is_armed and self.grace <= 0 and not self.has_polled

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
        require((n, timer) in self.armed and (not self.settled or n in self.healthy))
        self.take_turn(is_awaited and (self.is_timer_due or n != self.leader))
        self.is_timer_due = self.is_timer_due and not (is_awaited and n == self.leader)
        self.armed -= {(n, timer)}

    @action
    def on_heartbeat_timeout(self, n: Id) -> None:
        """The heartbeat timer expires."""
        is_awaited = self.own().leading is not None if n == self.leader else n in self.beating
        self.expire(n, core.Timer.HEARTBEAT, is_awaited)
        self.beating -= {n}
        super().on_heartbeat_timeout(n)

    def has_waited(self, s: core.Server) -> bool:
        """Whether the election timer of `leader` may fire, in this state of it."""
        if s.leading is None:
            return not self.has_polled and not self.stragglers()
        return self.patience <= 0

    @action
    def on_election_timeout(self, n: Id) -> None:
        """The election timer expires."""
        s, is_own = self.servers[n], n == self.leader
        require(self.has_waited(s) or not (self.settled and is_own) or self.grace > 0)
        is_stuck = s.leading is not None and not self.is_elected(n)
        is_overdue = is_stuck if self.grace > 0 else not yields_to(s, self.leader)
        self.expire(n, core.Timer.ELECTION, s.leading is None if is_own else is_overdue)
        self.has_polled = self.has_polled or (is_own and self.grace <= 0 and s.leading is None)
        super().on_election_timeout(n)
        self.note_new_ballot(n, s.durable.round)

    def note_new_ballot(self, n: Id, last_round: int) -> None:
        is_new = self.servers[n].durable.round != last_round
        self.settled = self.settled and (n == self.leader or not is_new)

    # ------------------------------------------------------------------------------- the host
    def handle(self, n: Id, given: core.Input, asked: wire.Entry | None = None) -> None:
        super().handle(n, given, asked)
        s = self.servers[n]
        self.has_polled = self.has_polled and self.own().leading is None
        needs_group = n == self.leader or s.leading is not None
        self.settled = self.settled and (not needs_group or has_only(s, self.group))

    def set_timers(self, n: Id, effects: core.Effects) -> None:
        timers = {e for e in effects if isinstance(e, host.SetTimer)}
        assert all(has_proper_length(self.options, e) for e in timers), "a timer defeats the timing"
        self.armed |= {(n, e.timer) for e in effects if isinstance(e, host.SetTimer)}
        self.is_postponed = any(e.timer is core.Timer.ELECTION for e in timers)
        if n == self.leader and self.is_postponed:
            self.patience = PATIENCE

    @action
    def finish(self, n: Id) -> None:
        """The host answers its client when it executes the command."""
        before = self.before
        super().finish(n)
        if before is not None and n == self.leader and self.answered_at == 0:
            old = max(before.last_executed_slot, self.own().durable.snapshot.through)
            last = self.own().last_executed_slot
            if any(old < slot <= last and e == self.wanted for slot, e in self.executed):
                self.answered_at = last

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
        """The client asks, or asks again. Once it is answered, anybody may write."""
        is_retry = n == self.leader and n in self.healthy and command in self.retried
        is_allowed = (
            n in self.healthy if self.answered_at > 0 else is_retry and self.answered_at == 0
        )
        require(not self.settled or is_allowed)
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
        require(not self.settled or (sender in self.audible and n in self.healthy))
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
        had_won = self.is_elected(n)
        super().on_promise(n, sender, m)
        self.settled = self.settled and (n == self.leader or had_won or not self.is_elected(n))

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
        promised = self.servers[n].durable.promised
        is_followed = promised is None or m.ballot >= promised
        assert self.is_postponed == is_followed, "a timeout is started at a bad time"

    @action
    def on_missing(self, n: Id, sender: Id, m: wire.Missing) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_missing(n, sender, m)
        assert not self.is_postponed, "a poll keeps a server from standing"

    @action
    def on_chosen(self, n: Id, sender: Id, m: wire.Chosen) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        last_round = self.servers[n].durable.round
        super().on_chosen(n, sender, m)
        self.note_new_ballot(n, last_round)

    @action
    def on_install(self, n: Id, sender: Id, m: wire.Install) -> None:
        require(m in self.sent_by(sender))
        self.arrive(n, sender, m)
        super().on_install(n, sender, m)

    def laggards(self) -> frozenset[Id]:
        return frozenset(
            a for a in self.healthy if self.servers[a].last_executed_slot < self.answered_at
        )

    def is_served(self) -> bool:
        """Between steps, a server has delivered all that it has executed."""
        return self.answered_at > 0 and not self.laggards() and self.before is None

    @leads_to
    def executes(self) -> tuple[bool, bool]:
        """Once the faults have ended, the client is answered and each healthy server executes its
        command, if the assumptions last."""
        return self.settled, self.is_served() or not self.settled


def has_proper_length(options: core.Options, e: host.SetTimer[core.Timer]) -> bool:
    """The model has no durations, so this checks that the core's can give the timing that it
    assumes: heartbeats keep their interval, and the election timeout is random."""
    ticks = options.election_ticks
    if e.timer is core.Timer.HEARTBEAT:
        return e.most <= options.heartbeat_ticks
    return e.least == ticks and e.most == 2 * ticks


def is_outdated(s: core.Server, other: core.Server, group: Group) -> bool:
    """Whether any ballot that a server leads is in this group, and below the other's promise."""
    x, promised = s.leading, other.durable.promised
    return x is None or (has_only(s, group) and promised is not None and x.ballot < promised)


def has_only(s: core.Server, group: Group) -> bool:
    return all(at <= s.last_executed_slot + 1 and x == group for at, x in dict(s.groups).items())


def is_majority_of(servers: Group, group: Group) -> bool:
    return all(n in group for n in servers) and 2 * sum(n in servers for n in group) > len(group)


def yields_to(s: core.Server, leader: Id) -> bool:
    return s.leading is None and (s.leader is None or s.leader in (s.me, leader))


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
