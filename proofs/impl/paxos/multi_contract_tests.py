"""Compare the Multi-Paxos core with its proved model: ``proofs/impl/side_by_side.py``."""

# Type checkers cannot read the sorts of the instance as types.
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from random import Random
from typing import Any

from msgspec.structs import asdict

from ....impl.core import Persist, Receive, Send, TimerExpired
from ....impl.paxos.multi import messages, step
from ....impl.paxos.multi import server as real
from ....spec.lang import Set
from ....spec.lang.protocol import Disabled
from ....spec.lang.values import Universe
from ..side_by_side import Abstraction, Wire, require_same, seeds
from .multi_servers import Applied, Command, Group, Id, MultiPaxosCore, core, host, wire

__all__ = ["CONTRACT_TESTS"]

STEPS = 400
"""The length of a storm: enough for several ballots, snapshots and groups."""

Step = tuple[real.Server, real.Input | None, real.Server, real.Effects]
"""A server, its input (None for a restart), and what results."""


def tables(chance: Random) -> None:
    size = chance.choice((0, 1, 5, 80, 300))
    values = {chance.randrange(5000): chance.randrange(3) for _ in range(size)}
    assert dict(messages.by_slot(values)) == values
    assert messages.by_slot(values) == messages.by_slot(dict(reversed(values.items())))


def settings(chance: Random) -> None:
    """The model assumes only what ``Options`` and ``Reconfigure`` check."""
    sizes: list[Any] = [chance.randint(0, 3) for _ in range(5)]
    members = tuple(chance.choices(range(3), k=chance.randrange(4)))
    try:
        options: Any = real.Options(*sizes)
        assert MultiPaxosCore.options_valid(options)
    except ValueError:
        pass
    try:
        assert messages.Reconfigure(members).members == members
        assert len(set(members)) == len(members)
    except ValueError:
        pass


def image_of(through: int) -> bytes:
    """The state of the application after a slot, which is often empty."""
    return b"%d" % through if through % 2 else b""


def storm(chance: Random, nodes: list[int], options: real.Options) -> Iterator[Step]:
    """Run the core with every kind of input. Each group is in the order of ``nodes``."""

    def draw_group() -> tuple[int, ...]:
        members = chance.sample(nodes, chance.choice((len(nodes), chance.randint(1, len(nodes)))))
        return tuple(a for a in nodes if a in members)

    def give(a: int, given: real.Input | None) -> Step:
        s = servers[a]
        result = real.recover(a, s.durable, options) if given is None else step.step(s, given)
        servers[a], effects = result
        for e in effects:
            if isinstance(e, Send):
                network.send(a, e.to, e.message)
        return s, given, servers[a], effects

    disk, network = real.initial_durable_state(draw_group()), Wire(chance)
    servers = {a: real.recover(a, disk, options)[0] for a in nodes}
    while True:
        leaders, other = [a for a in nodes if servers[a].is_leader], chance.choice(nodes)
        a = chance.choice(leaders or nodes)
        through = chance.randint(1, max(1, servers[a].last_executed_slot))
        commands = [real.Propose(chance.randbytes(chance.randrange(2))) for _ in range(20)]
        events: list[tuple[int, list[Any]]] = [
            (other, [TimerExpired(real.Timer.ELECTION)]),
            (other, [chance.choice((None, commands[0]))]),
            (a, [TimerExpired(real.Timer.HEARTBEAT)]),
            (a, commands[: chance.choice((1, 1, 3, 20))]),
            (a, [real.ChangeMembership(draw_group())]),
            (
                a,
                [real.Compact(through, image_of(through))] if servers[a].last_executed_slot else [],
            ),
        ]
        (to, inputs), *_ = chance.choices(events, (1 if leaders else 15, 1, 4, 4, 2, 2))
        yield from (give(to, x) for x in inputs)
        if chance.random() < 0.15:
            network.isolated = set() if network.isolated else {other}
        for _ in range(chance.choice((0, 3, 12, 40))):
            if network.queue:
                sender, to, message = network.receive()
                yield give(to, Receive(sender, message))


class Recorded(MultiPaxosCore):
    """The model, which notes the effects that it carries out, in its order."""

    def carry_out(self, n: Id, effects: core.Effects) -> None:
        super().carry_out(n, effects)
        vars(self)["effects"].append(effects)

    def execute(self, entries: core.Effects) -> None:
        super().execute(entries)
        vars(self)["effects"].append(entries)


def make_abstraction() -> Abstraction:
    numbers: dict[bytes, int] = {}

    def convert_table(table: tuple[tuple[int, Any], ...], convert: Any) -> Any:
        assert len(dict(table)) == len(table), "a table has a slot twice"
        return frozenset((slot, convert(x)) for slot, x in table)

    def convert_votes(x: Any) -> Any:
        return frozenset(map(Id.element, x)) if type(x) is frozenset else convert_table(x, abstract)

    def convert_group(members: tuple[int, ...]) -> Any:
        return Group.subset(0, frozenset(map(Id.element, members)))

    def convert_snapshot(x: messages.Snapshot) -> Any:
        assert x.state == image_of(x.through), "a snapshot has another state"
        return abstract.convert_record(x, state=Applied(x.through))

    abstract = Abstraction(
        vars(wire) | vars(core),
        {
            **dict.fromkeys(("me", "leader", "sender", "to"), Id.element),
            **dict.fromkeys(
                ("votes", "reported", "promised_by", "silent", "backers", "informed"), convert_votes
            ),
            "members": convert_group,
            "groups": lambda x: convert_table(x, convert_group),
            bytes: lambda x: Command.element(numbers.setdefault(x, len(numbers))),
            messages.Snapshot: convert_snapshot,
        },
    )
    return abstract


def take_step(model: Any, n: Id, given: real.Input | None, abstract: Abstraction) -> core.Effects:
    """Take the model's actions for an input, and return the effects but for the record."""
    noted: list[core.Effects] = []
    vars(model).update(effects=noted, sent=Set(), executed=Set())
    match given:
        case None:
            model.restart(n)
            return noted[0] + noted[1]
        case Receive(sender, m):
            model.sent.add((Id.element(sender), abstract(m)))
            getattr(model, f"on_{type(m).__name__.lower()}")(n, Id.element(sender), abstract(m))
        case TimerExpired(timer):
            getattr(model, f"on_{timer.value}_timeout")(n)
        case real.Propose(command):
            model.propose(n, abstract(command))
        case real.ChangeMembership():
            model.change_membership(n, abstract(given).members)
        case real.Compact(through):
            model.compact(n, through, through)
    model.finish(n)
    handled, first, later, entries = noted
    return first + handled + later + entries


def without_addressing_order(effects: core.Effects) -> tuple[Any, ...]:
    """The model addresses servers in the order of their numbers, and the code in its group's."""
    sends = Counter(e for e in effects if isinstance(e, host.Send))
    return tuple(None if isinstance(e, host.Send) else e for e in effects), sends


@seeds(24)
def same_steps(chance: Random) -> None:
    """The model can take each step of a storm, with the same state, record and other effects."""
    count = chance.choice((2, 3, 3, 4, 4, 5))
    nodes, abstract = chance.sample(range(count), count), make_abstraction()
    options = real.Options(
        window=chance.choice((1, 2, 3, 16, 40)),
        most_entries=chance.choice((1, 3, 64)),
        most_waiting=chance.choice((2, 1024)),
    )
    constants = {**asdict(options), "image_names": range(1 << 30)}
    with Universe({Id: tuple(map(Id.element, range(count)))}, constants):
        model: Any = Recorded.__new__(Recorded)
        model.init(Group.subset(0, frozenset(Id)))
        steps = zip(range(STEPS), storm(chance, nodes, options), strict=False)
        for _, (before, given, after, effects) in steps:
            n, what = Id.element(before.me), given or "a restart"
            model.servers[n] = abstract(before)
            try:
                returned = take_step(model, n, given, abstract)
            except Disabled:
                raise AssertionError(f"the proved model cannot take {what!r:.200}") from None
            require_same(model.servers[n], abstract(after), "server", what)
            expected, disk = abstract(effects), before.durable
            if effects and isinstance(first := effects[0], Persist):
                expected, disk = expected[1:], real.apply_record(disk, first.record)
            require_same(model.servers[n].durable, abstract(disk), "disk", what)
            ours, theirs = map(without_addressing_order, (returned, expected))
            require_same(ours, theirs, "effects", what)


CONTRACT_TESTS = (tables, settings, same_steps)
