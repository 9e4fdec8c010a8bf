"""The model of the Multi-Paxos core: servers that run ``impl/paxos/multi``, as a protocol.

It keeps the contract of the cluster model, and allows more: any server may receive any message,
whatever its address, and any timer may expire at any time.

The core's ``step`` is ``handle_input`` followed by ``finish_step``. Each is an action here, so the
second is proved once and not after each handler. Nothing else can happen between the two. The
property `step_composed` is about ``step`` itself (``multi_stages.py``).
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ....impl import core as host
from ....impl.paxos import ballot
from ....impl.paxos.multi import (
    acceptor_reply_handlers,
    acceptors,
    leaders,
    learners,
    lower_ballot_rules,
    step,
)
from ....impl.paxos.multi import messages as wire
from ....impl.paxos.multi import server as core
from ....spec.lang import (
    Const,
    Map,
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
from ....spec.lang.cluster import Cluster
from ....spec.lang.instantiation import instantiate
from ....spec.lang.restriction import contracts_of, trust
from ....spec.lang.stored_types import FrozenDict
from ..service import replicated_log, sorts
from .multi_stages import Outcomes, is_composed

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
        """The state of an application: a numbered image."""

        image: int


def members_of(groups: wire.Groups) -> tuple[Id, ...]:
    return tuple(n for n in Id if any(n in members for members in dict(groups).values()))


if not TYPE_CHECKING:
    (replicated_log,) = instantiate(replicated_log, replacing={sorts: {"Call": Command}})
    host, ballot, wire, core, *_, step = instantiate(
        *(host, ballot, wire, core, leaders, lower_ballot_rules, learners, acceptors),
        *(acceptor_reply_handlers, step),
        without=(
            *("Receive.now", "TimerExpired.now"),
            *("Options.__post_init__", "Reconfigure.__post_init__"),
        ),
        replacing={
            host: {"NodeId": Id, "Members": Group},
            wire: {
                "Command": Command,
                "ApplicationState": Applied,
                "BLANK": Applied(0),
                "Table": FrozenDict,
                "by_slot": FrozenDict,
            },
            core: {"members_of": members_of},
        },
    )


Queue = tuple[wire.Entry, ...]


class MultiPaxosCore(replicated_log.ReplicatedLog):
    """Servers that run the Multi-Paxos core."""

    heartbeat_ticks = Const[int]()
    election_ticks = Const[int]()
    window = Const[int]()
    most_entries = Const[int]()
    most_waiting = Const[int]()
    image_names = Const[frozenset[int]]()  # any set
    outcomes = Const[Outcomes]()

    founders: Group  # it never changes
    servers: Map[Id, core.Server]
    before: core.Server | None  # the server that is in the middle of a step, as it was
    sent: Set[tuple[Id, wire.Message]]  # with its sender; it only grows
    requested: frozenset[wire.Entry]  # those that have left a leader's queue for a slot
    executed: Set[tuple[int, wire.Entry]]  # all that any application was ever given
    taken: Set[tuple[int, int]]  # the last slot and the name of each image of an application
    installed: Set[tuple[int, int]]  # the same, of each that an application was given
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
        self.requested = frozenset()
        self.executed = Set()
        self.taken = Set()
        self.installed = Set()
        self.is_stored = True

    # ------------------------------------------------------------------------------- the host
    def handle(self, n: Id, given: core.Input, asked: wire.Entry | None = None) -> None:
        require(self.before is None)
        self.before = self.servers[n]
        handled, effects = step.handle_input(self.servers[n], given)
        assert keeps_queue(self.servers[n], handled, effects, asked), "a rejected entry is kept"
        self.servers[n] = handled
        self.carry_out(n, effects)

    @action
    def finish(self, n: Id) -> None:
        """A server finishes its step: the host stores the record first, and executes last."""
        before = self.before
        require(before is not None and before.me == n)
        assert before is not None
        after, first, messages, entries = step.finish_step(before, self.servers[n])
        self.dequeue(queue_of(self.servers[n]), queue_of(after), first + messages)
        self.servers[n] = after
        self.before = None
        if any(isinstance(e, host.Persist) for e in first):
            record = first[0]
            assert isinstance(record, host.Persist), "a crash could come before the record"
            self.is_stored = core.apply_record(before.durable, record.record) == after.durable
            self.carry_out(n, first[1:])
        else:
            self.is_stored = before.durable == after.durable
            self.carry_out(n, first)
        self.carry_out(n, messages)
        in_order = delivers_in_order(before.last_executed_slot, after, entries)
        assert in_order, "a gap in the deliveries"
        self.execute(entries)

    def dequeue(self, old: Queue, new: Queue, effects: core.Effects) -> None:
        """A leader rejects its whole queue, or takes requests from the front."""
        count = len(old) - len(new)
        assert new == old[max(0, count) :], "the queue is reordered"
        if rejected_by(effects):
            assert not new
            assert all(e in old for e in rejected_by(effects))
        else:
            self.requested |= {old[i] for i in range(count)}

    @action
    def restart(self, n: Id) -> None:
        """A server crashes, and recovers from its disk: by `stored`, that is its durable state."""
        require(self.before is None)
        recovered, effects = core.recover(n, self.servers[n].durable, self.options)
        self.servers[n] = recovered
        entries = effects[: len(effects) - 1]
        assert delivers_in_order(0, recovered, entries), "a gap in the deliveries"
        self.execute(entries)
        self.carry_out(n, effects[len(effects) - 1 :])

    def carry_out(self, n: Id, effects: core.Effects) -> None:
        is_late = any(isinstance(e, host.Persist) for e in effects)
        assert not is_late, "only the first effect of a step may be a record"
        outputs = {e.value for e in effects if isinstance(e, host.Deliver)}
        assert all(isinstance(x, core.Rejected) for x in outputs), "a delivery comes too early"
        for effect in effects:
            if isinstance(effect, host.Send):
                self.sent.add((n, effect.message))

    def execute(self, entries: core.Effects) -> None:
        for effect in entries:
            match effect:
                case host.Deliver(core.SlotChosen(slot, entry)):
                    self.executed.add((slot, entry))
                case host.Deliver(core.SnapshotInstalled(snapshot)):
                    self.installed.add((snapshot.through, snapshot.state.image))  # type: ignore[attr-defined]  # it is `Applied`
                case _:
                    pass

    def sent_by(self, sender: Id) -> frozenset[wire.Message]:
        return frozenset(m for a, m in self.sent if a == sender)

    # --------------------------------------------------------------------------------- inputs
    @action
    def propose(self, n: Id, command: Command) -> None:
        """A client asks for a command."""
        self.handle(n, core.Propose(command), wire.Execute(command))

    @action
    def change_membership(self, n: Id, members: Group) -> None:
        """An administrator asks for a new group."""
        self.handle(n, core.ChangeMembership(members), wire.Reconfigure(members))

    @action
    def compact(self, n: Id, through: int, name: int) -> None:
        """An application has taken a snapshot at a slot that it has executed."""
        require(through in range(1, self.servers[n].last_executed_slot + 1))
        require(name in self.image_names)
        self.taken.add((through, name))
        self.handle(n, core.Compact(through, Applied(name)))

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
    def history(self) -> replicated_log.History:
        """This core has no reads outside the log."""
        return replicated_log.History(
            frozenset(e.command for e in self.requested if isinstance(e, wire.Execute)),  # type: ignore[misc]  # a `Call` is a `Command` here
            frozenset((slot, call_in(e)) for slot, e in self.executed),
            frozenset(self.taken),
            frozenset(self.installed),
            max((slot for slot, _ in self.executed), default=0),
            frozenset(),
        )

    @invariant
    def agreement(self) -> bool:
        """No two servers execute different entries in one slot, before or after a restart."""
        return all(e == f for i, e in self.executed for j, f in self.executed if i == j)

    @invariant
    def validity(self) -> bool:
        """Only no-ops and requested entries are executed, and never a rejected request."""
        return all(self.is_valid(e) for _, e in self.executed)

    def is_valid(self, e: wire.Entry) -> bool:
        return isinstance(e, wire.Noop) or e in self.requested

    @invariant
    def snapshots_match(self) -> bool:
        """An installed snapshot has the state of an application at the slot that it names."""
        return all(x in self.taken for x in self.installed)

    @invariant
    def stored(self) -> bool:
        """The record of a step brings the disk up to date with the durable state in memory."""
        return self.is_stored

    @invariant
    def step_composed(self) -> bool:
        """Whatever its two stages return, a step returns their final state, and then the record,
        the other effects and the entries, in this order."""
        return is_composed(self.outcomes)


def queue_of(s: core.Server) -> Queue:
    return () if s.leading is None else s.leading.waiting


def rejected_by(effects: core.Effects) -> set[wire.Entry]:
    outputs = {e.value for e in effects if isinstance(e, host.Deliver)}
    return {x.entry for x in outputs if isinstance(x, core.Rejected)}


def keeps_queue(
    s: core.Server, after: core.Server, effects: core.Effects, asked: wire.Entry | None
) -> bool:
    """Whether a handler queues or rejects the request, and else keeps the queue or drops it."""
    old, new, rejected = queue_of(s), queue_of(after), rejected_by(effects)
    if asked is not None:
        return new == (old if rejected else (*old, asked)) and all(e == asked for e in rejected)
    return (new == old and not rejected) or (not new and all(e in old for e in rejected))


def call_in(e: wire.Entry) -> Command | None:
    return e.command if isinstance(e, wire.Execute) else None


def delivers_in_order(executed: int, s: core.Server, effects: core.Effects) -> bool:
    """Whether the effects take an application from this slot to the server's last executed one:
    they are a later snapshot, if there is one, and then each later entry."""
    start, last, snapshot = 0, executed, s.durable.snapshot
    if snapshot.through > executed:
        if not (len(effects) > 0 and installs(effects[0], snapshot.through)):
            return False
        start, last = 1, snapshot.through
    return len(effects) - start == s.last_executed_slot - last and all(
        executes(effects[start + k], last + 1 + k) for k in range(s.last_executed_slot - last)
    )


def installs(e: core.Effect, through: int) -> bool:
    match e:
        case host.Deliver(core.SnapshotInstalled(snapshot)):
            return snapshot.through == through
        case _:
            return False


def executes(e: core.Effect, slot: int) -> bool:
    match e:
        case host.Deliver(core.SlotChosen(chosen)):
            return chosen == slot
        case _:
            return False


trust(
    MultiPaxosCore,
    **contracts_of(Cluster),
    by_slot="`dict()` of its table is the dict that it was given, and equal dicts stay equal",
    members_of="it returns servers; they only address messages",
)

COMPANIONS = {
    MultiPaxosCore: {"searches": "ballotproof.proofs.impl.searches.after_failure::_MULTI_PAXOS"}
}
