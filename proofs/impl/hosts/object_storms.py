"""Random runs of a replicated object, whose callers resolve each unknown outcome elsewhere."""

from __future__ import annotations

from random import Random

from msgspec.structs import replace

from ....impl.cluster.decisions import without_session
from ....impl.embedded.errors import (
    EncodingError,
    InvalidSettings,
    OutcomeUnknown,
    ReplicationError,
    Stopped,
    Unavailable,
)
from ....impl.embedded.replicated_class import command, query
from ....impl.embedded.tickets import decode_ticket, encode_ticket
from ....impl.host.simulator.replicated_objects import SimulatedCall, Simulation
from ....impl.raft.sessions import Sessions


class Ledger:
    def __init__(self) -> None:
        self.items: list[int] = []

    @command
    def add(self, item: int, padding: int = 0) -> tuple[int, bytes]:
        self.items.append(item)
        return len(self.items) - 1, bytes(padding)

    @query
    def read(self) -> list[int]:
        return self.items


def run_object_storm(chance: Random) -> None:
    """An item is in the ledger once, where its caller was told; or never, if it was told that."""
    world = Simulation(Ledger, seed=chance.getrandbits(32), timeout=0.8)
    calls: list[SimulatedCall[tuple[int, bytes]]] = []
    reads: list[tuple[int, SimulatedCall[list[int]]]] = []
    for _ in range(6):
        world.settle()
        world.run(0.3)
        for _ in range(3):
            for name in chance.choices(world.names, k=5):
                calls.append(world.submit(name, Ledger.add, len(calls)))
            world.run(chance.choice((0, 0.005, 0.02)))
        chance.choice((world.partition, world.partition, world.restart))(chance.choice(world.names))
        for _ in range(2):
            world.run(1)
            acknowledged = sum(x.succeeded for x in calls)
            for name in world.names:
                reads.append((acknowledged, world.submit(name, Ledger.read)))
                calls.append(world.submit(name, Ledger.add, len(calls)))
    for name in world.names:  # some callers of a batch give up before it commits
        world.settle()
        world.run(0.5)
        world.partition(name)
        for timeout in (0.3, 9, 0.3, 9, 0.8):
            world.timeout = timeout
            calls.append(world.submit(name, Ledger.add, len(calls)))
        world.run(0.6)
    world.settle()
    assert all(len(x.result()) >= n for n, x in reads if x.succeeded), "a read is stale"
    told, tickets = {}, [x.error.ticket for x in calls if isinstance(x.error, OutcomeUnknown)]
    if ticket := next(filter(None, reversed(tickets)), None):
        check_without_quorum(world, ticket)
    world.timeout = 10
    for item, x in enumerate(calls):
        try:
            if isinstance(x.error, OutcomeUnknown):
                assert x.error.ticket is not None, "an unknown outcome has no ticket"
                told[item] = world.resolve(chance.choice(world.names), x.error.ticket)[0]
            else:
                told[item] = x.result()[0]
        except (Unavailable, Stopped):
            pass
    items = world.call(world.leader(), Ledger.read)
    assert len(set(items)) == len(items), "a command runs twice"
    assert told == {x: i for i, x in enumerate(items)}, "a caller is told another outcome"
    for how in ("kept", "held", "too large", "foreign", "acknowledged", "evicted"):
        check_unconfirmed_command(world, how)


def check_unconfirmed_command(world: Simulation[Ledger], how: str) -> None:
    """A command runs, but its answer is held back until it times out. Whatever happens to its
    response, nobody is told that it had no effect."""
    world.run(0.5)
    services, world.timeout = world._cluster.services, 4 if how == "acknowledged" else 1
    withheld = vars(services[0].confirmation)
    withheld.update(may_answer=lambda: False, hold=lambda *_: None)
    if how == "held":  # the command first waits for a session
        replica = services[0].replica
        replica._outbox = without_session(replica._outbox, replica._outbox.session)
    call = world.submit("s1", Ledger.add, -1, 70_000 * (how == "too large"))
    for _ in range(30 if how == "acknowledged" else 3):
        world.run(0.06)
        world.submit("s1", Ledger.add, -2)
    world.settle()
    del withheld["may_answer"], withheld["hold"]
    if how == "evicted":
        for service in services.values():
            service.machine.state.table = Sessions()
    assert isinstance(call.error, OutcomeUnknown), "a command that ran is said to have failed"
    told: object = None
    if how == "foreign" and call.error.ticket:
        call.error.ticket = encode_ticket(replace(decode_ticket(call.error.ticket), disks=(99,)))
    try:
        told = call.error.ticket and type(world.resolve("s2", call.error.ticket))
    except ReplicationError as error:
        told = type(error)
    expected = {
        "kept": tuple,
        "held": tuple,
        "too large": EncodingError,
        "foreign": InvalidSettings,
        "evicted": OutcomeUnknown,
    }
    assert told == expected.get(how), f"a response that is {how} gives {told}"


def check_without_quorum(world: Simulation[Ledger], ticket: str) -> None:
    world.partition("s1")
    world.run(2)
    try:
        world.resolve("s1", ticket)
    except OutcomeUnknown as error:
        again = error.ticket
    else:
        again = None
    assert again == ticket, "a ticket is resolved without a quorum"
    world.settle()
