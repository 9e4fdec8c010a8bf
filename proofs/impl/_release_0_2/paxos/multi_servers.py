"""The model of the Multi-Paxos core: servers that run ``impl/paxos/multi``, as a protocol.

It keeps the contract of the cluster model, and allows more: any server may receive any message,
whatever its address, and any timer may expire at any time.

The core's ``step`` is ``handle_input`` followed by ``finish_step``. Each is an action here, so the
second is proved once and not after each handler. Nothing else can happen between the two.
"""

from __future__ import annotations

from types import ModuleType
from typing import TYPE_CHECKING, Any

from .....impl import core as host
from .....impl.paxos import ballot
from .....impl.paxos.multi import (
    acceptor_reply_handlers,
    acceptors,
    leaders,
    learners,
    lower_ballot_rules,
    step,
)
from .....impl.paxos.multi import messages as wire
from .....impl.paxos.multi import server as core
from .....spec.lang import (
    Const,
    Map,
    Protocol,
    Set,
    Sort,
    SubsetOf,
    TotalOrder,
    action,
    assumption,
    invariant,
    record,
    require,
)
from .....spec.lang.cluster import Cluster
from .....spec.lang.instantiation import instantiate
from .....spec.lang.restriction import contracts_of, restrict, trust
from .....spec.lang.stored_types import FrozenDict

__all__ = ["Command", "Group", "Id", "MultiPaxosCore", "ballot", "core", "host", "step", "wire"]

# Type checkers see the core with its own types, which these must therefore match.
# pyright: reportInvalidTypeForm=false
if TYPE_CHECKING:
    Id: Any = None
    Group: Any = None
    Command: Any = None
    Applied: Any = None
else:

    class Id(TotalOrder, prefix="s"):
        """The number of a server."""

    class Group(SubsetOf[Id]):
        """The founders, or a group that an administrator asks for. Groups need not overlap."""

    class Command(Sort):
        """A client's command."""

    @record
    class Applied:
        """The state of an application that has executed the slots up to this one."""

        through: int


def members_of(groups: wire.Groups) -> tuple[Id, ...]:
    return tuple(n for n in Id if any(n in members for members in dict(groups).values()))


if not TYPE_CHECKING:
    host, ballot, wire, core, *_, step = instantiate(
        *(host, ballot, wire, core, leaders, lower_ballot_rules, learners, acceptors),
        *(acceptor_reply_handlers, step),
        without=(
            *("Receive.now", "TimerExpired.now"),
            *("Options.__post_init__", "Reconfigure.__post_init__"),
        ),
        NodeId=Id,
        Members=Group,
        members_of=members_of,
        Command=Command,
        ApplicationState=Applied,
        BLANK=Applied(0),
        Table=FrozenDict,
        by_slot=FrozenDict,
    )

_finish_stage = step.finish_step


def _finish_step(
    before: core.Server, s: core.Server, effects: core.Effects
) -> tuple[core.Server, core.Effects]:
    after, first, messages, entries = _finish_stage(before, s)
    return after, (*first, *effects, *messages, *entries)


if not TYPE_CHECKING:  # a copy, since the instance's own `step` calls the current form
    _names = vars(step) | {"finish_step": _finish_step}
    step = ModuleType(step.__name__)
    vars(step).update(_names)


class MultiPaxosCore(Protocol):
    """Servers that run the Multi-Paxos core."""

    heartbeat_ticks = Const[int]()
    election_ticks = Const[int]()
    window = Const[int]()
    most_entries = Const[int]()
    most_waiting = Const[int]()

    founders: Group  # it never changes
    servers: Map[Id, core.Server]
    before: core.Server | None  # the server that is in the middle of a step, as it was
    sent: Set[tuple[Id, wire.Message]]  # with its sender; it only grows
    requested: Set[wire.Entry]
    executed: Set[tuple[int, wire.Entry]]  # all that any application was ever given
    installed: Set[tuple[int, Applied]]  # the same for snapshots
    is_stored: bool  # whether the last step has left its durable state on the disk

    @property
    def options(self) -> core.Options:
        """The options, which are the same on all servers."""
        return core.Options(
            self.heartbeat_ticks,
            self.election_ticks,
            self.window,
            self.most_entries,
            self.most_waiting,
        )

    @assumption
    def options_valid(self) -> bool:
        """What ``Options`` checks."""
        return self.window >= 1 and self.most_entries >= 1

    def init(self, founders: Group) -> None:
        self.founders = founders
        disk = core.initial_durable_state(founders)
        self.servers = Map({n: core.recover(n, disk, self.options)[0] for n in Id})
        self.before = None
        self.sent = Set()
        self.requested = Set()
        self.executed = Set()
        self.installed = Set()
        self.is_stored = True

    # ------------------------------------------------------------------------------- the host
    def handle(self, n: Id, given: core.Input) -> None:
        require(self.before is None)
        self.before = self.servers[n]
        handled, effects = step.handle_input(self.servers[n], given)
        self.servers[n] = handled
        self.carry_out(n, effects)

    @action
    def finish(self, n: Id) -> None:
        """A server finishes its step. A timer marks the place of its handler's effects."""
        before = self.before
        require(before is not None and before.me == n)
        assert before is not None
        marker: core.Effects = (core.make_heartbeat_timer_effect(before),)
        after, effects = _finish_step(before, self.servers[n], marker)
        self.servers[n] = after
        self.before = None
        if any(isinstance(e, host.Persist) for e in effects):
            first = effects[0]
            assert isinstance(first, host.Persist), "a crash could come before the record"
            self.is_stored = core.apply_record(before.durable, first.record) == after.durable
            self.carry_out(n, effects[1:])
        else:
            self.is_stored = before.durable == after.durable
            self.carry_out(n, effects)

    @action
    def restart(self, n: Id) -> None:
        """A server crashes, and recovers from its disk: by `stored`, that is its durable state."""
        require(self.before is None)
        recovered, effects = core.recover(n, self.servers[n].durable, self.options)
        self.servers[n] = recovered
        self.carry_out(n, effects)

    def carry_out(self, n: Id, effects: core.Effects) -> None:
        is_late = any(isinstance(e, host.Persist) for e in effects)
        assert not is_late, "only the first effect of a step may be a record"
        for effect in effects:
            match effect:
                case host.Send(_, message):
                    self.sent.add((n, message))
                case host.Deliver(core.SlotChosen(slot, entry)):
                    self.executed.add((slot, entry))
                case host.Deliver(core.SnapshotInstalled(snapshot)):
                    self.installed.add((snapshot.through, snapshot.state))
                case _:
                    pass

    def sent_by(self, sender: Id) -> frozenset[wire.Message]:
        return frozenset(m for a, m in self.sent if a == sender)

    # --------------------------------------------------------------------------------- inputs
    @action
    def propose(self, n: Id, command: Command) -> None:
        """A client asks for a command."""
        self.handle(n, core.Propose(command))
        self.requested.add(wire.Execute(command))

    @action
    def change_membership(self, n: Id, members: Group) -> None:
        """An administrator asks for a new group."""
        self.handle(n, core.ChangeMembership(members))
        self.requested.add(wire.Reconfigure(members))

    @action
    def compact(self, n: Id, through: int) -> None:
        """An application has taken a snapshot at a slot that it has executed."""
        require(through in range(1, self.servers[n].last_executed_slot + 1))
        self.handle(n, core.Compact(through, Applied(through)))

    @action
    def on_election_timeout(self, n: Id) -> None:
        """The election timer expires."""
        self.handle(n, host.TimerExpired(core.Timer.ELECTION))

    @action
    def on_heartbeat_timeout(self, n: Id) -> None:
        """The heartbeat timer expires."""
        self.handle(n, host.TimerExpired(core.Timer.HEARTBEAT))

    @action
    def on_prepare(self, n: Id, sender: Id, m: wire.Prepare) -> None:
        """A request for a promise arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    @action
    def on_promise(self, n: Id, sender: Id, m: wire.Promise) -> None:
        """A promise arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    @action
    def on_accept(self, n: Id, sender: Id, m: wire.Accept) -> None:
        """A proposal arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    @action
    def on_accepted(self, n: Id, sender: Id, m: wire.Accepted) -> None:
        """A vote arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    @action
    def on_refused(self, n: Id, sender: Id, m: wire.Refused) -> None:
        """A refusal arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    @action
    def on_heartbeat(self, n: Id, sender: Id, m: wire.Heartbeat) -> None:
        """A heartbeat arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    @action
    def on_missing(self, n: Id, sender: Id, m: wire.Missing) -> None:
        """A request for chosen entries arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    @action
    def on_chosen(self, n: Id, sender: Id, m: wire.Chosen) -> None:
        """A batch of chosen entries arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    @action
    def on_install(self, n: Id, sender: Id, m: wire.Install) -> None:
        """A snapshot arrives."""
        require(m in self.sent_by(sender))
        self.handle(n, host.Receive(sender, m))

    # ----------------------------------------------------------------------------- properties
    @invariant
    def agreement(self) -> bool:
        """No two servers execute different entries in one slot, before or after a restart."""
        return all(e == f for i, e in self.executed for j, f in self.executed if i == j)

    @invariant
    def validity(self) -> bool:
        """Only no-ops and requested entries are executed."""
        return all(self.is_valid(e) for _, e in self.executed)

    def is_valid(self, e: wire.Entry) -> bool:
        return isinstance(e, wire.Noop) or e in self.requested

    @invariant
    def snapshots_match(self) -> bool:
        """An installed snapshot has the state of an application at the slot that it names."""
        return all(state.through == through for through, state in self.installed)

    @invariant
    def stored(self) -> bool:
        """The record of a step brings the disk up to date with the durable state in memory."""
        return self.is_stored


restrict(
    MultiPaxosCore,
    conditions=[
        "the model of 0.2.0 applies (pre_vote and check_quorum on, `step` trusted, no sessions)"
    ],
)
trust(
    MultiPaxosCore,
    **contracts_of(Cluster),
    step="`step` calls `handle_input` and then `finish_step`, which only passes on the effects "
    "that it is given, and delivers the slots in order",
    by_slot="`dict()` of its table is the dict that it was given, and equal dicts stay equal",
    members_of="it returns servers; they only address messages",
)
