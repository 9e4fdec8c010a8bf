"""Compare the code that the proof does not read with its contracts, on random inputs.

``prove impl.raft`` runs these tests first, so that an edit of such code cannot go unnoticed.
"""

from __future__ import annotations

import bisect
import inspect
from collections.abc import Iterable
from functools import cache
from random import Random
from types import FunctionType
from typing import Any, get_args

from msgspec.structs import replace

from .....impl.core import Deliver, Persist, Receive, Send, TimerExpired
from .....impl.raft import membership, placed, reads, requests, server, snapshots, step, transfer
from .....impl.raft.config import Config
from .....impl.raft.configuration import Configuration
from .....impl.raft.log import SIZE, Entry, Log, changed_after
from .....impl.raft.messages import Message
from .....impl.raft.placed import Placed
from .....impl.raft.progress import Sending
from .....impl.raft.records import Durable, Snapshot, written
from .....impl.raft.restart import recovered
from .....impl.raft.server import Effects, Incoming, Input, Pending, Reads, Role, Server, Timer
from . import instance
from .cluster import RaftCore
from .instance import Choices, Shape

__all__ = ["CONTRACT_TESTS"]

contract: Any = instance  # here it runs on numbers and bytes, in place of sorts


def abstract(x: Any) -> Any:
    """Convert an object of the shipped core to the contracts' classes."""
    match x:
        case tuple() | list():
            return tuple(map(abstract, x))
        case Entry():
            return contract.Entry(x.term, abstract(x.payload))
        case Placed():
            return contract.Placed(x.index, abstract(x.configuration))
        case Configuration():
            joint = Shape.AUTOMATIC if x.automatic else Shape.EXPLICIT
            shape = joint if x.outgoing else Shape.SIMPLE if x.voters else Shape.EMPTY
            return contract.Configuration(x.voters, x.outgoing or x.voters, shape)
        case Log():
            gone = (Entry(x.base_term, None),) * (x.base + 1)
            return contract.Log(x.base, abstract(gone + x.entries))
        case _:
            return x


def some_of(chance: Random, nodes: Iterable[int]) -> tuple[int, ...]:
    share = chance.random()
    return tuple(n for n in nodes if chance.random() < share)


def draw_configuration(chance: Random, *, joint: bool) -> Configuration:
    if joint:
        old, new = (draw_configuration(chance, joint=False) for _ in range(2))
        return old.joined_with(new, chance.random() < 0.5)
    voters = some_of(chance, range(9)) or (0,)
    return Configuration(voters, some_of(chance, (n for n in range(9) if n not in voters)))


def start(c: Configuration, config: Config, me: int = 0) -> Server:
    return recovered(me, c, Durable(), config)[0]


def chunked_log(chance: Random) -> None:
    log = Log()
    for _ in range(6):
        n = chance.randint(log.base, log.last_index)
        m, term = chance.randint(n, log.last_index), chance.randint(0, 3)
        limits = chance.choice((1, 2, 5, 2 * SIZE)), chance.choice((1, 4, 200))
        spans = tuple((i, i + len(x)) for i, x in log.batches(n, 3, *limits))
        model = replace(abstract(log), choices=Choices(cuts=(spans,) * (n + 1)))
        assert (model.last_index, model.term_at(n)) == (log.last_index, log.term_at(n))
        assert model.between(n, m) == abstract(tuple(log.between(n, m)))
        assert model.after(n, *limits) == abstract(log.after(n, *limits))
        assert model.batches(n, term, *limits) == abstract(log.batches(n, term, *limits))
        for i in (log.base - 1, m, log.last_index + 1):
            hint = log.last_up_to(i, term)
            assert replace(model, choices=Choices(hint=hint)).last_up_to(i, term) == hint
        if chance.random() < 0.3:
            n, term = chance.choice(((n, log.term_at(n)), (n + chance.randint(0, SIZE), term)))
            new, expected = log.compacted(n, term), model.compacted(n, term)
        else:
            n = chance.choice((n, log.last_index, max(log.base, n - n % SIZE)))
            edges = 0, 1, SIZE - 1, SIZE, SIZE + 1, 2 * SIZE, -n % SIZE, log.last_index - n
            sizes = chance.choices((1, 2, 3), k=chance.choice(edges))
            entries = tuple(Entry(term, b"x" * size) for size in sizes)
            new, expected = log.with_entries(n, entries), model.with_entries(n, abstract(entries))
            assert contract.changed_after(model, expected) == changed_after(log, new)
        assert (expected.base, expected.base_term) == (new.base, new.base_term)
        assert expected.slots[new.base + 1 :] == abstract(new.entries)
        log = new
    numbers, x = some_of(chance, range(9)), chance.randint(0, 9)
    assert contract.bisect_right(numbers, x) == bisect.bisect_right(numbers, x)


def configurations(chance: Random) -> None:
    old, final = (draw_configuration(chance, joint=False) for _ in range(2))
    automatic, votes = chance.random() < 0.5, frozenset(some_of(chance, range(9)))
    joint = old.joined_with(final, automatic)
    assert abstract(joint) == abstract(old).joined_with(abstract(final), automatic)
    assert abstract(joint.left()) == abstract(joint).left()
    for c in (old, joint, Configuration(())):
        assert (c.joint, c.quorum(votes)) == (abstract(c).joint, abstract(c).quorum(votes))
        assert set(c.electorate) == {n for n in range(9) if abstract(c).votes(n)}
    kinds = requests.AddVoter, requests.AddLearner, requests.Remove
    changes = tuple(chance.choice(kinds)(chance.randrange(9)) for _ in range(3))
    new = membership.with_changes(old, changes)
    assert new is None or (not new.joint and len(set(new.voters)) == len(new.voters))


def configuration_table(chance: Random) -> None:
    first, end = Placed(chance.randint(0, 2), draw_configuration(chance, joint=False)), 2
    real, model = placed.only(first), contract.only(abstract(first))
    for _ in range(8):
        n, c = chance.randint(real[0].index, end), draw_configuration(chance, joint=end % 2 == 1)
        assert abstract(placed.latest_up_to(real, n)) == contract.latest_up_to(model, n)
        entries = tuple(Entry(1, x) for x in chance.choices((c, b"", None), k=chance.randrange(5)))
        kept = chance.choice((n, end))
        name, given, end = chance.choice(
            (
                ("configurations_with", (n, entries), n + len(entries)),
                ("followed_by", (Placed(end + 1, c),), end + 1),
                ("rebased", (Placed(n, c), kept), kept),
            )
        )
        real = getattr(placed, name)(real, *given)
        model = getattr(contract, name)(model, *abstract(given))
        assert abstract(placed.latest(real)) == contract.latest(model)


def median(chance: Random) -> None:
    for joint in (False, True):
        c = draw_configuration(chance, joint=joint)
        by = {n: chance.randint(0, 9) for n in c.electorate}
        reached = server.reached_by_quorum(start(c, Config()), by)
        assert c.quorum([n for n in by if by[n] >= reached])


def chunks(chance: Random) -> None:
    data, c = chance.randbytes(chance.choice((0, 1, 9, 40, 150))), Configuration((0,))
    s = start(c, Config(chunk_bytes=chance.randint(1, 5), window=chance.choice((0, 3, 80))))
    assert snapshots.size_of(data) == len(data)
    x = Incoming(1, 1)
    for _ in range(4):
        arrived = chance.randint(0, x.received)
        sending = Sending(Snapshot(1, 1, c, data), arrived, arrived + chance.randint(0, 1))
        parts, _ = snapshots.next_chunks(s, sending, chance.random() < 0.3, False)
        for at, part in chance.sample(parts, len(parts)):
            assert part == data[at : at + len(part)]
            x = snapshots.add_snapshot_chunk(x, at, part)
            assert x.received <= len(data)
            assert snapshots.join_chunks(x) == data[: x.received]


def selections(chance: Random) -> None:
    pending = tuple(Pending(n, chance.randrange(4), chance.randrange(4)) for n in range(4))
    s = replace(start(Configuration((0,)), Config()), commit=2, reads=Reads(1, 2, 1, pending))
    assert set(reads.still_pending(s)) <= set(pending)


def settings(chance: Random) -> None:
    """The model has every field and input, and assumes only what ``Config`` checks."""
    assert not unmodelled_names(), unmodelled_names()
    lease, keep = chance.randint(-1, 8), chance.randint(-1, 1)
    try:
        config: Any = Config(
            1, 4, check_quorum=chance.random() < 0.7, lease_ticks=lease, keep_entries=keep
        )
    except ValueError:
        return
    assert RaftCore.valid_config(config)


@cache
def unmodelled_names() -> list[str]:
    names = [f"core.{x.__name__}" for x in (*get_args(Input), *get_args(Message))]
    names += [*map(str, Timer), *(f"self.{x}" for x in Config.__struct_fields__)]
    source = inspect.getsource(RaftCore)
    return [x for x in names if x not in source]


def assert_delivered_in_order(applied: int, after: Server, effects: Effects) -> None:
    for x in (e.value for e in effects if isinstance(e, Deliver)):
        if isinstance(x, requests.Restored):
            assert x.snapshot.index > applied
            applied = x.snapshot.index
        elif isinstance(x, requests.Applied):
            assert x.index == applied + 1
            applied = x.index
        elif isinstance(x, requests.ReadReady):
            assert x.index <= applied
    assert applied == after.commit


def by_stages(before: Server, given: Input) -> tuple[Server, Effects]:
    """Take a step by actions of the cluster model, each under its guard there."""
    s, effects = step.handle_input(before, given)
    has_led = s.role is Role.LEADER
    for _ in range(2):
        if s.role is Role.LEADER and (before.role is not Role.LEADER or s.commit > before.commit):
            s, more = membership.follow_up(s)
            effects += more
    effects += transfer.hand_over(before, s) if has_led else ()
    for _ in range(2 * (s.role is Role.LEADER)):
        s, more = reads.confirm(s)
        effects += more
    marker = server.heartbeat_timer(before)
    finish_step: Any = step.finish_step  # in the form of 0.2.0
    s, around = finish_step(before, s, (marker,))
    return s, tuple(x for e in around for x in (effects if e is marker else (e,)))


def stages(chance: Random) -> None:
    """``step`` does what its stages do, in a random run of three servers."""
    founders = Configuration(some_of(chance, range(3)) or (0,))
    config = Config(
        keep_entries=0, pre_vote=chance.random() < 0.5, lease_ticks=chance.choice((0, 9))
    )
    servers, disks = [start(founders, config, a) for a in range(3)], [Durable()] * 3
    network: list[tuple[int, Input]] = []
    for now in range(150):
        a, peer = chance.randrange(3), chance.randrange(3)
        if network and chance.random() < 0.7:
            a, given = network.pop(chance.randrange(len(network)))
        elif chance.random() < 0.02:
            servers[a], effects = recovered(a, founders, disks[a], config)
            assert_delivered_in_order(0, servers[a], effects)
            continue
        elif servers[a].role is not Role.LEADER:
            given = TimerExpired(Timer.ELECTION, now)
        else:
            change = chance.choice((requests.AddVoter(peer), requests.Remove(peer)))
            inputs: list[Input] = [
                requests.ChangeMembership((change,), chance.choice(list(requests.Transition))),
                requests.Propose(b"x"),
                requests.Read(now, now),
                requests.Compact(servers[a].commit, b"x"),
                requests.Transfer(peer),
                TimerExpired(chance.choice(list(Timer)), now),
            ]
            given = chance.choice(inputs)
        after, effects = step.step(servers[a], given)
        assert (after, effects) == by_stages(servers[a], given)
        assert_delivered_in_order(servers[a].commit, after, effects)
        servers[a] = after
        for e in effects:
            if isinstance(e, Persist):
                disks[a] = written(disks[a], e.record)
            elif isinstance(e, Send):
                network.append((e.to, Receive(a, e.message)))


def guards(chance: Random) -> None:
    """Whatever its stages do, ``step`` calls them under their guards and keeps their effects."""
    first, emitted = start(Configuration((0,)), Config()), list[int]()

    def stage(s: Server) -> tuple[Server, Any]:
        assert s.role is Role.LEADER
        emitted.append(len(emitted))
        role, commit = chance.choice((Role.LEADER, Role.FOLLOWER)), s.commit + chance.randrange(2)
        rounds = Reads(round=s.reads.round + chance.randrange(2))
        return replace(s, role=role, commit=commit, reads=rounds), (emitted[-1],)

    code = step.advance_membership_transfer_and_reads.__code__
    advance = FunctionType(code, vars(step) | {"follow_up": stage, "confirm": stage})
    for _ in range(10):
        emitted.clear()
        assert advance(first, replace(first, role=Role.LEADER))[1] == tuple(emitted)


CONTRACT_TESTS = (
    chunked_log,
    configurations,
    configuration_table,
    median,
    chunks,
    selections,
    settings,
    stages,
    guards,
)
