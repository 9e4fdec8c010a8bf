"""Run the Raft core and its proved model side by side (``proofs/impl/side_by_side.py``).

The model takes each real step by its own actions, under their guards. Before each action it is
given the ``Choices`` that the real code has made, which the contracts accept only if they allow
them. The states, the disks and the effects must then be equal.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cache, partial
from itertools import pairwise
from random import Random
from typing import Any

from msgspec.structs import astuple, replace

from ....impl.core import Receive, Send, TimerExpired
from ....impl.raft import elections, membership, reads, replication, requests, server, snapshots
from ....impl.raft import step as real_step
from ....impl.raft.configuration import Configuration
from ....impl.raft.log import Entry, Log
from ....impl.raft.messages import AppendReply, InstallSnapshot
from ....impl.raft.progress import Sending
from ....impl.raft.records import Durable
from ....impl.raft.server import Effects, Incoming, Input, Server
from ....spec.lang.instantiation import instantiate
from ....spec.lang.protocol import Disabled
from ....spec.lang.values import Universe
from ..service.sorts import Call
from ..side_by_side import Abstraction, require_same, seeds
from . import instance
from .cluster import ConfigFields, RaftCore
from .instance import Command, Data, Group, Id, ReadName, Shape, core
from .storms import Storm

__all__ = ["same_steps"]

STEPS = 500
"""The length of a storm: enough for several terms, snapshots and changes of membership."""

HANDLERS = {
    "RequestVote": "on_request_vote", "VoteReply": "on_vote_reply", "PreVote": "on_pre_vote",
    "PreVoteReply": "on_pre_vote_reply", "TimeoutNow": "on_timeout_now",
    "AppendEntries": "on_append_entries", "AppendReply": "on_append_reply",
    "InstallSnapshot": "on_install_snapshot", "SnapshotReply": "on_snapshot_reply",
}  # fmt: skip

Stage = tuple[str, Server, Server]
"""The model's action for a stage of a real step, and the real states before and after it."""


@seeds(32)
def same_steps(chance: Random) -> None:
    """The model can take each step of a storm, with the same state and effects."""
    storm = Storm(chance)
    constants = dict.fromkeys(("configs", "choices"), Table(lambda _: None))
    leases = {"longest_lease": storm.config.lease_ticks}
    with Universe({Id: tuple(map(Id.element, storm.nodes))}, constants | leases):
        storm.observe = Comparison(storm).compare
        storm.run(STEPS)


class Table:
    """An endless sequence whose items are computed when they are read. It contains everything."""

    def __init__(self, item: Callable[[int], Any]) -> None:
        self.item = item

    def __getitem__(self, i: int) -> Any:
        return self.item(i)

    def __len__(self) -> int:
        return 1 << 30

    def __contains__(self, _: object) -> bool:
        return True


@cache
def make_stage_finder() -> Callable[[Server, Input], list[Stage]]:
    """Return a function that lists the stages which the real ``step`` calls."""
    found: list[Stage] = []

    def noted(action: str, module: Any, name: str, position: int) -> Any:
        def stage(*arguments: Any) -> Any:
            result = getattr(module, name)(*arguments)
            found.append((action, arguments[position], result[0]))
            return result

        return {name: stage}

    (traced,) = instantiate(
        real_step,
        replacing={
            real_step: noted("handle", real_step, "handle_input", 0)
            | noted("hand_over", real_step, "continue_transfer", 1)
            | noted("finish_step", real_step, "finish_step", 1),
            membership: noted("follow_up", membership, "follow_up", 0),
            reads: noted("confirm", reads, "confirm", 0),
        },
    )

    def find(before: Server, given: Input) -> list[Stage]:
        found.clear()
        traced.step(before, given)
        return list(found)

    return find


class Recorded(RaftCore):
    """The model, which notes its effects: those of the record apart, since they come first."""

    def note(self, kind: str, effects: core.Effects) -> None:
        vars(self)[kind] += effects

    def recover(self, node: Id, disk: core.Durable, joins: bool, x: ConfigFields) -> Any:
        result = super().recover(node, disk, joins, x)
        vars(self)["recovery"] = result[1]
        return result

    def proceed(self, node: Id, result: Any, call: Call | None = None) -> None:
        super().proceed(node, result, call)
        self.note("effects", result[1])

    def store(self, node: Id, server: core.Server, record: core.Effects) -> None:
        super().store(node, server, record)
        self.note("record", record)

    def set_timers(self, node: Id, effects: core.Effects) -> None:
        super().set_timers(node, effects)
        self.note("effects", effects)

    def deliver(self, node: Id, entries: core.Effects) -> None:
        super().deliver(node, entries)
        self.note("outputs", entries)

    def answer(self, node: Id, reads: core.Effects) -> None:
        super().answer(node, reads)
        self.note("outputs", reads)


class Comparison:
    """Compares the steps of one storm. Images of state machines and commands are numbered."""

    def __init__(self, storm: Storm) -> None:
        self.founders, self.config = storm.founders, astuple(storm.config)
        self.numbers: dict[bytes, int] = {}
        self.images: dict[tuple[int, int], bytes] = {}  # of each transfer, by its term and index
        self.chunks: dict[tuple[int, int], list[core.InstallSnapshot]] = {}  # by sender, recipient
        self.entries: dict[Entry, Any] = {}
        ids = ("me", "voted_for", "leader", "transfer", "to", "sender", "node")
        self.abstract = abstract = Abstraction(
            vars(core),
            {
                **dict.fromkeys(ids, Id.element),
                "votes": lambda x: frozenset(map(Id.element, x)),
                "progress": lambda x: tuple([(Id.element(a), abstract(p)) for a, p in x]),
                "name": ReadName,
                "data": lambda x: Data(self.number(x), 0, len(x)),
                "configurations": lambda x: make_table(tuple(map(abstract, x))),
                bytes: lambda x: Command(Call.element(self.number(x))),
                Configuration: self.convert_configuration,
                Log: self.convert_log,
                Incoming: self.convert_incoming,
            },
        )
        self.model: Any = Recorded.__new__(Recorded)
        self.model.init(make_group(storm.founders), Id.element(storm.founders[0]), self.config)
        for s in storm.servers:  # one that joins has restarted at once
            self.compare(s, Durable(), None, s, Durable(), storm.recover(s.me)[1])

    # ------------------------------------------------------------------------ from code to model
    def number(self, data: bytes) -> int:
        return self.numbers.setdefault(data, len(self.numbers))

    def convert_configuration(self, c: Configuration) -> Any:
        joint = Shape.AUTOMATIC if c.automatic else Shape.EXPLICIT
        shape = joint if c.outgoing else Shape.SIMPLE if c.voters else Shape.EMPTY
        new = make_group(c.voters or self.founders)
        return instance.Configuration(new, make_group(c.outgoing) if c.outgoing else new, shape)

    def convert_log(self, log: Log) -> Any:
        known = self.entries
        entries = [known.get(x) or known.setdefault(x, self.abstract(x)) for x in log.entries]
        return make_log(log.base, log.base_term, tuple(entries))

    def convert_incoming(self, x: Incoming) -> Any:
        image = self.images[x.term, x.last_index]
        assert snapshots.join_chunks(x) == image[: x.received], "the chunks are joined wrongly"
        whole = Data(self.number(image), 0, x.received)
        return core.Incoming(x.term, x.last_index, x.received, (whole,))

    def note_chunk(self, sender: Server, to: int, m: InstallSnapshot) -> None:
        sending = sender.progress_of(to).sending
        assert sending is not None
        image, end = sending.snapshot.data, m.offset + len(m.data)
        assert m.data == image[m.offset : end], "a chunk is not a part of its snapshot"
        self.images[m.term, m.last_index] = image
        chunk = self.abstract.convert_record(m, data=Data(self.number(image), m.offset, end))
        self.chunks.setdefault((sender.me, to), []).append(self.abstract.remember(m, chunk))

    def choose(self, stage: Stage, given: Input, effects: Effects) -> None:
        """Give the model the choices that the code has made in a stage."""
        action, before, after = stage
        self.model.clocks[Id.element(after.me)] = getattr(given, "now", 0)
        reached = after.commit if after.commit > before.commit else 0
        progress_of = partial(replication.stored_by, after)
        if action == "confirm":
            reached, progress_of = after.reads.confirmed, partial(reads.round_of, before)
        voters = after.configuration.electorate if reached else ()
        backers = frozenset(Id.element(a) for a in voters if progress_of(a) >= reached)
        names = [p.name for p in before.reads.pending] if action == "finish_step" else []
        waiting = tuple(names.index(p.name) for p in after.reads.pending) if names else ()
        image = given.data if isinstance(given, requests.Compact) else b""

        def cut(n: int) -> Any:
            batches = replication.next_batches(after, n, max(1, after.config.window))
            return tuple((i, i + len(x)) for i, x in batches)

        def send(index: int, arrived: int, sent: int, mode: int) -> Any:
            sendings = (p.sending for _, p in after.progress if p.sending)
            (snapshot, *_) = (x.snapshot for x in sendings if x.snapshot.index == index)
            sending = Sending(snapshot, arrived, sent)
            parts, end = snapshots.next_chunks(after, sending, mode == 2, mode == 1)
            return tuple((at, len(part)) for at, part in parts), end

        chunks = Table(
            lambda i: Table(lambda j: Table(lambda k: Table(lambda x: send(i, j, k, x))))
        )
        members = tuple(map(Id.element, server.members(after)))
        self.model.choose(
            Id.element(after.me),
            (
                *(members, elections.may_stand(before), reached, backers, Table(cut), chunks),
                *(waiting, self.number(image), len(image), 0, find_hint(after, given, effects)),
            ),
        )

    def handle(self, node: Id, before: Server, given: Input) -> None:
        """Take the model's action for an input."""
        model, abstract = self.model, self.abstract
        match given:
            case Receive(sender, m):
                self.receive(node, Id.element(sender), abstract(m))
            case TimerExpired(timer):
                getattr(model, f"{timer.value}_timeout")(node)
            case requests.Propose(command):
                model.propose(node, abstract(command).call)
            case requests.Read(name):
                model.highest = name  # the model's name for the read
                model.read(node)
            case requests.ChangeMembership(changes, transition):
                final = membership.with_changes(before.configuration, changes)
                voters = make_group(final.voters if final else ()) if changes else None
                asked = core.ChangeMembership((voters,) if changes else (), abstract(transition))
                model.change_membership(node, voters, abstract.remember(given, asked).transition)
            case requests.Compact(index):
                model.compact(node, index)
            case requests.Transfer(to):
                model.transfer(node, Id.element(to))
            case requests.Unreachable(peer):
                model.unreachable(node, Id.element(peer))
            case requests.ForgetLeader():
                model.forget_leader(node)

    def receive(self, node: Id, sender: Id, m: core.Message) -> None:
        self.model.sent[sender, node] = frozenset({m})
        getattr(self.model, HANDLERS[type(m).__name__])(node, sender, m)

    def receive_again(self, node: Id, sender: int, m: InstallSnapshot, after: Server) -> None:
        """The code keeps chunks that are early. In the model they arrive again, before the last
        one does. The replies to them are lost."""
        model, last = self.model, self.abstract(m)
        goal = m.size if after.incoming is None else after.incoming.received
        for chunk in self.find_missing_chunks(node, sender, last, goal):
            self.receive(node, Id.element(sender), chunk)
            model.finish_step(node)
            vars(model)["effects"] = ()
            self.receive(node, Id.element(sender), last)
            model.finish_step(node)

    def find_missing_chunks(self, node: Id, sender: int, last: Any, goal: int) -> Iterator[Any]:
        while (x := self.model.servers[node].incoming) is not None and x.received < goal:
            found = [
                m
                for m in self.chunks[sender, node.index]
                if (m.term, m.last_index) == (x.term, x.last_index) == (last.term, last.last_index)
                and m.offset <= x.received < m.data.end <= goal
            ]
            if not found:
                return
            yield found[0]

    # ---------------------------------------------------------------------------------- one step
    def compare(  # an `Observer`
        self,
        before: Server,
        old_disk: Durable,
        given: Input | None,
        after: Server,
        disk: Durable,
        effects: Effects,
    ) -> None:
        model, abstract, node = self.model, self.abstract, Id.element(before.me)
        for e in effects:
            if isinstance(e, Send) and isinstance(e.message, InstallSnapshot):
                self.note_chunk(after, e.to, e.message)
        model.servers[node], model.disks[node] = abstract(before), abstract(old_disk)
        for history in (model.accepted, model.receipts, model.applied, model.answered):
            history.__init__()  # it would only cost time
        noted = vars(model)
        noted.update(record=(), effects=(), outputs=())
        try:
            if given is None:
                joins = before.me not in self.founders
                model.restart(node, joins, before.log.last_index, self.config)
            else:
                self.take_step(before, given, after, effects)
        except Disabled:
            raise AssertionError(f"the proved model cannot take {given!r:.200}") from None
        returned = noted["record"] + noted["effects"] + noted["outputs"]
        what = given or "a restart"
        require_same(returned if given else noted["recovery"], abstract(effects), "effects", what)
        require_same(normalise(model.servers[node]), abstract(after), "server", what)
        stored = replace(model.disks[node], log=normalise_log(model.disks[node].log))
        require_same(stored, abstract(disk), "disk", what)

    def take_step(self, before: Server, given: Input, after: Server, effects: Effects) -> None:
        node = Id.element(before.me)
        for stage in make_stage_finder()(before, given):
            if stage[0] != "finish_step" or stage[1].reads.pending:
                self.choose(stage, given, effects)
            if stage[0] == "handle":
                self.handle(node, before, given)
            else:
                getattr(self.model, stage[0])(node)
        if isinstance(given, Receive) and isinstance(given.message, InstallSnapshot):
            self.receive_again(node, given.sender, given.message, after)


def find_hint(after: Server, given: Input, effects: Effects) -> int:
    """Return the index to which a follower or a leader has backtracked."""
    if isinstance(given, requests.Read):
        return 0 if given.may_use_lease else -1
    if isinstance(given, requests.Compact):
        return 0 if given.keeps_entries else -1
    if not isinstance(given, Receive):
        return 0
    if isinstance(given.message, AppendReply):
        return after.progress_of(given.sender).next - 1
    replies = (e.message for e in effects if isinstance(e, Send))
    refusals = (m.refused for m in replies if isinstance(m, AppendReply) and m.refused)
    return next((x.hint_index for x in refusals), 0)


@cache
def make_group(nodes: tuple[int, ...]) -> Group:
    assert len(set(nodes)) == len(nodes), "a configuration has a voter twice"
    return Group.subset(0, frozenset(map(Id.element, nodes)))


def make_log(base: int, base_term: int, entries: tuple[Any, ...]) -> Any:
    return instance.Log(base, (instance.Entry(base_term, None),) * (base + 1) + entries)


def make_table(placed: tuple[Any, ...]) -> Any:
    first, last = placed[0], placed[-1]
    slots: list[Any] = [None] * (last.index + 1 if len(placed) > 1 else 0)
    for earlier, x in pairwise(placed):
        assert earlier.index < x.index, "the configurations are not in order"
        slots[x.index] = x.configuration
    return instance.Configurations(first, last, tuple(slots))


def normalise_log(log: Any) -> Any:
    """Forget the compacted entries, which no handler can read."""
    return make_log(log.base, log.base_term, log.slots[log.base + 1 :])


def normalise(s: core.Server) -> core.Server:
    table, incoming = s.configurations, s.incoming
    later = enumerate(table.slots[table.first.index + 1 :], table.first.index + 1)
    placed = (table.first, *[instance.Placed(i, c) for i, c in later if c is not None])
    return replace(
        s,
        choices=instance.Choices(),
        log=normalise_log(s.log),
        configurations=replace(make_table(placed), last=table.last),
        incoming=incoming and replace(incoming, ahead=()),
    )
