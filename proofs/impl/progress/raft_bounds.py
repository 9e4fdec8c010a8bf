"""The lower bounds that progress needs of Raft's contracts, and their test on the real core.

The safety proof lets a contract return nearly anything, such as an empty batch. Each bound here is
about what one unread function returns.
"""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from random import Random
from types import SimpleNamespace
from typing import Any

from ....impl.raft import elections, replication, server, snapshots
from ....impl.raft.progress import Sending
from ..raft_core.instance import Choices, Id, core, next_chunks, size_of
from ..raft_core.storms import Storm
from ..side_by_side import seeds

__all__ = [
    "addresses_voters", "cuts_batches", "has_median", "lets_voter_stand", "lower_bounds",
    "repeats_chunks",
]  # fmt: skip


def lets_voter_stand(s: core.Server) -> bool:
    """`may_stand` is true of a voter."""
    return s.choices.stands or s.configuration.is_empty or not s.configuration.votes(s.me)


def addresses_voters(s: core.Server, servers: frozenset[Id]) -> bool:
    """`members` has each of these servers that votes, and none twice."""
    members = s.choices.members
    return all(a in members for a in servers if s.configuration.votes(a)) and all(
        members[i] != members[j] for i in range(len(members)) for j in range(i)
    )


def cuts_batches(s: core.Server) -> bool:
    """`next_batches` begins with the next entry if there is one, and no batch is empty."""
    cuts, base, last = s.choices.cuts, max(0, s.log.base), s.log.last_index
    return (
        len(cuts) == last
        and all(len(cuts[n]) > 0 and cuts[n][0][0] == n for n in range(base, last))
        and all(n <= start < end <= last for n in range(base, last) for start, end in cuts[n])
    )


def has_median(s: core.Server, quorum: frozenset[Id]) -> bool:
    """A quorum has reached the median, and not every server of this quorum is beyond it."""
    n, backers = s.choices.reached, s.choices.backers
    has_laggard = any(p.match <= n for a, p in s.progress if a in quorum and a != s.me)
    return (
        s.me in backers
        and n <= s.log.last_index
        and s.configuration.quorum(backers)
        and all(s.configuration.votes(a) for a in backers)
        and all(any(a == b for b, _ in s.progress) for a in backers)
        and all(p.counts and p.match >= n for a, p in s.progress if a in backers and a != s.me)
        and (has_laggard or n == s.log.last_index)
    )


def repeats_chunks(s: core.Server) -> bool:
    """At a heartbeat, `next_chunks` returns the first bytes that are not acknowledged."""
    x = s.snapshot
    return (x is None or _repeats_chunk(s, core.Sending(x))) and all(
        _repeats_chunk(s, p.sending) for _, p in s.progress
    )


def _repeats_chunk(s: core.Server, sending: core.Sending | None) -> bool:
    if sending is None:
        return True
    parts, at = next_chunks(s, sending, True, False)[0], sending.arrived
    is_whole = size_of(sending.snapshot.data) <= at
    return len(parts) > 0 and parts[0][0] == at and (parts[0][1].end > at or is_whole)


@seeds(12)
def lower_bounds(chance: Random) -> None:
    """Each server of a storm keeps them, for a random quorum."""
    storm = Storm(chance)
    storm.observe = lambda _before, _disk, _given, after, *_: _check_server(after, chance)
    storm.run(250)


def _check_server(s: server.Server, chance: Random) -> None:
    voters, log = s.configuration.voters, s.log
    members: Any = server.members(s)
    electorate: Any = frozenset(s.configuration.electorate)
    assert elections.may_stand(s) or not s.configuration.votes(s.me), "a voter may not stand"
    seen: Any = SimpleNamespace(
        me=s.me, log=log, configuration=s.configuration, progress=s.progress
    )
    seen.choices = Choices(members=members)
    assert addresses_voters(seen, electorate), "a voter is left out"
    if s.role is not server.Role.LEADER:
        return
    batches = {n: replication.next_batches(s, n, 2) for n in range(log.base, log.last_index)}
    assert not replication.next_batches(s, log.last_index, 2)
    assert all(replication.next_entries(s, n) == x[0][1] for n, x in batches.items())
    cuts = (tuple((i, i + len(x)) for i, x in batches.get(n, ())) for n in range(log.last_index))
    seen.choices = Choices(cuts=tuple(cuts))
    assert cuts_batches(seen), "a batch is empty"
    first = None if s.snapshot is None else Sending(s.snapshot)
    for sending in (first, *(p.sending for _, p in s.progress)):
        if sending is not None:
            parts, _ = snapshots.next_chunks(s, sending, True, True)
            assert parts, "a heartbeat has no chunk"
            assert parts[0][0] == sending.arrived, "a heartbeat skips a chunk"
            assert parts[0][1] or not sending.snapshot.data, "a chunk is empty"
    if s.me in voters and not s.configuration.joint:
        stored = {a: replication.stored_by(s, a) for a in voters}
        median = server.reached_by_quorum(s, stored)
        backers: Any = frozenset(a for a in voters if stored[a] >= median)
        seen.choices = Choices(reached=median, backers=backers)
        quorum: Any = (s.me, *chance.sample([a for a in voters if a != s.me], len(voters) // 2))
        assert has_median(seen, quorum), "the median is too low"
