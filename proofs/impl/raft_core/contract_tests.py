"""Compare the code that the proof does not read with its contracts, on random inputs.

``prove impl.raft`` runs these tests first, so that an edit of such code cannot go unnoticed.
"""

from __future__ import annotations

import bisect
import inspect
from collections.abc import Callable, Iterable
from functools import cache, lru_cache
from random import Random
from types import SimpleNamespace
from typing import Any, get_args, get_type_hints

from msgspec.structs import replace

from ....impl.raft import (
    elections,
    membership,
    placed,
    reads,
    replication,
    requests,
    server,
    snapshots,
)
from ....impl.raft.config import Config
from ....impl.raft.configuration import Configuration
from ....impl.raft.log import SIZE, Entry, Log, changed_after, parting
from ....impl.raft.messages import Message
from ....impl.raft.placed import Placed
from ....impl.raft.progress import Sending
from ....impl.raft.records import Durable, Snapshot
from ....impl.raft.restart import recovered
from ....impl.raft.server import Incoming, Input, Pending, Reads, Server, Timer
from ..arguments import draw
from . import instance
from .cluster import ConfigFields, RaftCore
from .comparison import same_steps
from .instance import Choices, Shape
from .storms import draw_config

__all__ = ["CONTRACT_TESTS"]

LARGE = 1200
"""More entries or chunks than any default of ``Config`` counts. A few tests have this many."""

contract: Any = instance  # here it runs on numbers and bytes, in place of sorts


def abstract(x: Any) -> Any:
    """Convert an object of the shipped core to the contracts' classes."""
    match x:
        case Entry():
            return abstract_entry(x)
        case tuple() | list():
            return tuple(map(abstract, x))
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


@lru_cache(maxsize=64)  # the long logs repeat a few entries
def abstract_entry(x: Entry) -> Any:
    return contract.Entry(x.term, abstract(x.payload))


def some_of(chance: Random, nodes: Iterable[int]) -> tuple[int, ...]:
    share = chance.random()
    return tuple(n for n in nodes if chance.random() < share)


def draw_configuration(chance: Random, *, joint: bool) -> Configuration:
    if joint:
        old, new = (draw_configuration(chance, joint=False) for _ in range(2))
        return old.joined_with(new, chance.random() < 0.5)
    voters = some_of(chance, range(chance.choice((9, 9, 9, 40)))) or (0,)
    return Configuration(voters, some_of(chance, (n for n in range(9) if n not in voters)))


def raises(error: type[Exception], function: Callable[..., object], *arguments: object) -> bool:
    try:
        function(*arguments)
    except error:
        return True
    return False


def start(c: Configuration, config: Config, me: int = 0) -> Server:
    return recovered(me, c, Durable(), config)[0]


def _draw_server(chance: Random, c: Configuration, **settings: int) -> Server:
    """Draw all of a server but its latest configuration and these settings. A contract must hold
    whatever the rest is."""
    rules: dict[Any, Callable[[], Any]] = {
        Config: lambda: replace(draw_config(chance), **settings),
        Configuration: lambda: draw_configuration(chance, joint=chance.random() < 0.3),
        Log: lambda: Log().with_entries(0, (Entry(1, b""),) * chance.choice((0, 3, SIZE + 1))),
    }
    s: Server = draw(chance, Server, rules)
    return replace(s, configurations=(*s.configurations, Placed(draw(chance, int, {}), c)))


def chunked_log(chance: Random) -> None:
    log, large = Log(), LARGE if chance.random() < 0.05 else 0
    for _ in range(6):
        n = chance.randint(log.base, log.last_index)
        m, term = chance.randint(n, log.last_index), chance.randint(0, 3)
        limits = chance.choice((1, 2, 5, 2 * SIZE + large)), chance.choice((1, 4, 200 + 9 * large))
        spans = tuple((i, i + len(x)) for i, x in log.batches(n, 3, *limits))
        s = _draw_server(chance, Configuration((0,)), most_entries=limits[0], most_bytes=limits[1])
        s, model = replace(s, log=log), abstract(log)
        t = SimpleNamespace(log=model, choices=Choices(cuts=(spans,) * (n + 1)))
        assert (model.last_index, model.term_at(n)) == (log.last_index, log.term_at(n))
        assert model.between(n, m) == abstract(tuple(log.between(n, m)))
        assert contract.next_entries(t, n) == abstract(replication.next_entries(s, n))
        assert contract.next_batches(t, n, term) == abstract(replication.next_batches(s, n, term))
        assert tuple(log.between(log.base - 1, log.base - 1)) == model.between(-1, -1) == ()
        assert log.offset * SIZE <= log.base
        for outside in (log.base - 1, log.last_index + 1, log.last_index + 2 * SIZE):
            assert raises(IndexError, log.at, outside)
            assert raises(IndexError, log.with_entries, outside, ())
        for i in (log.base - 1, m, log.last_index + 1):
            assert model.holds(i, term) == log.holds(i, term)
            t.choices = Choices(hint=replication.backtrack(s, i, term))
            assert contract.backtrack(t, i, term) == t.choices.hint
        if chance.random() < 0.3:
            n, term = chance.choice(((n, log.term_at(n)), (n + chance.randint(0, SIZE), term)))
            new, expected = log.compacted(n, term), model.compacted(n, term)
            assert parting(log, new) >= min(new.base, log.last_index)
        else:
            n = chance.choice((n, log.last_index, max(log.base, n - n % SIZE)))
            edges = 0, 1, SIZE - 1, SIZE, SIZE + 1, 2 * SIZE, -n % SIZE, log.last_index - n
            sizes = chance.choices((1, 2, 3), k=chance.choice(edges) + large)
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
    automatic, votes = chance.random() < 0.5, frozenset(some_of(chance, range(40)))
    joint = old.joined_with(final, automatic)
    assert abstract(joint) == abstract(old).joined_with(abstract(final), automatic)
    assert abstract(joint.left()) == abstract(joint).left()
    for c in (old, joint, Configuration(())):
        assert (c.joint, c.quorum(votes)) == (abstract(c).joint, abstract(c).quorum(votes))
        assert set(c.electorate) == {n for n in range(40) if abstract(c).votes(n)}
    kinds = requests.AddVoter, requests.AddLearner, requests.Remove
    changes = tuple(chance.choice(kinds)(chance.randrange(9)) for _ in range(3))
    new = membership.with_changes(old, changes)
    assert new is None or (not new.joint and len(set(new.voters)) == len(new.voters))
    roles = {**dict.fromkeys(old.voters, kinds[0]), **dict.fromkeys(old.learners, kinds[1])}
    roles |= {x.node: type(x) for x in changes}
    for kind, found in zip(kinds, ((new or old).voters, (new or old).learners), strict=False):
        assert set(found) == {n for n in roles if roles[n] is kind}, "a change is not carried out"


def configuration_table(chance: Random) -> None:
    first, end = Placed(chance.randint(0, 2), draw_configuration(chance, joint=False)), 2
    real, model = placed.only(first), contract.only(abstract(first))
    is_long = chance.random() < 0.03
    for i in range(80 if is_long else 8):
        n = end if is_long and i < 72 else chance.randint(real[0].index, end)
        c = draw_configuration(chance, joint=end % 2 == 1)
        assert abstract(placed.latest_up_to(real, n)) == contract.latest_up_to(model, n)
        entries = tuple(Entry(1, x) for x in chance.choices((c, b"", None), k=chance.randrange(5)))
        kept = chance.choice((n, end))
        name, given, end = chance.choice(
            (
                ("configurations_with", (n, entries), n + len(entries)),
                ("followed_by", (Placed(end + 1, c),), end + 1),
                ("rebased", (Placed(n, c), kept), kept),
            )[: 2 if is_long and i < 72 else 3]
        )
        real = getattr(placed, name)(real, *given)
        model = getattr(contract, name)(model, *abstract(given))
        assert abstract(placed.latest(real)) == contract.latest(model)
        later = enumerate(model.slots[model.first.index + 1 :], model.first.index + 1)
        assert abstract(real) == (model.first, *(contract.Placed(*x) for x in later if x[1]))


def median(chance: Random) -> None:
    for joint in (False, True):
        c = draw_configuration(chance, joint=joint)
        by = {n: chance.randint(0, 9) for n in c.electorate}
        reached = server.reached_by_quorum(_draw_server(chance, c), by)
        assert c.quorum([n for n in by if by[n] >= reached])
        assert c.reached(by.__getitem__) == reached


def chunks(chance: Random) -> None:
    size, most, window = chance.choice((0, 1, 9, 40, 150)), chance.randint(1, 5), (0, 3, 80)
    if chance.random() < 0.05:
        most = chance.choice((most, Config().chunk_bytes))
        size, window = most * (LARGE // 4 if most < SIZE else 20) + size, (16, 80, LARGE)
    data, c = chance.randbytes(size), Configuration((0,))
    s = _draw_server(chance, c, chunk_bytes=most, window=chance.choice(window))
    assert snapshots.size_of(data) == len(data)
    x = Incoming(1, 1)
    for _ in range(4):
        arrived = chance.randint(0, x.received)
        sending = Sending(Snapshot(1, 1, c, data), arrived, arrived + chance.randint(0, 1))
        parts, _ = snapshots.next_chunks(s, sending, *chance.choices((False, True), k=2))
        shuffled = chance.sample(parts, len(parts))
        for at, part in (*shuffled, *chance.choice(((), parts))):
            assert part == data[at : at + len(part)]
            x = snapshots.add_snapshot_chunk(x, at, part)
            assert x.received <= len(data)
            assert snapshots.join_chunks(x) == data[: x.received]


def selections(chance: Random) -> None:
    pending = tuple(Pending(n, chance.randrange(4), chance.randrange(4)) for n in range(4))
    s = replace(start(Configuration((0,)), Config()), commit=2, reads=Reads(1, 2, 1, pending))
    assert set(reads.still_pending(s)) <= set(pending)
    other = replace(start(Configuration((1,)), Config()), commit=-1, counts=chance.random() < 0.5)
    assert elections.may_stand(other) in (False, True)
    s = _draw_server(chance, draw_configuration(chance, joint=chance.random() < 0.5))
    assert set(reads.still_pending(s)) <= set(s.reads.pending)


def settings(chance: Random) -> None:
    """The model has every field and input, and assumes only what ``Config`` checks."""
    assert not unmodelled_names(), unmodelled_names()
    sizes = ("heartbeat_ticks", "most_entries", "most_bytes", "chunk_bytes", "keep_entries")
    drawn: dict[str, Any] = {x: chance.choice((-1, 0, 1, 1, 1, 2, 2, 2, 3, 4)) for x in sizes}
    drawn |= {"lease_ticks": chance.randint(-1, 5), "election_ticks": 4}
    drawn |= {"check_quorum": chance.random() < 0.7}
    try:
        config: Any = Config(**drawn)
    except ValueError:
        return
    assert all(getattr(config, name) == x for name, x in drawn.items())
    alone: Any = SimpleNamespace(longest_lease=config.lease_ticks)
    assert RaftCore.allows(alone, config)


@cache
def unmodelled_names() -> list[str]:
    names = [f"core.{x.__name__}" for x in (*get_args(Input), *get_args(Message))]
    assert get_args(ConfigFields) == tuple(get_type_hints(Config).values())
    source = inspect.getsource(RaftCore)
    return [x for x in (*names, *map(str, Timer)) if x not in source]


CONTRACT_TESTS = (
    chunked_log,
    configurations,
    configuration_table,
    median,
    chunks,
    selections,
    settings,
    same_steps,
)
