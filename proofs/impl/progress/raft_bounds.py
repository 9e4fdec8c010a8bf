"""Test on the real Raft core the lower bounds that ``raft_model.py`` assumes of the contracts."""

from __future__ import annotations

from random import Random
from types import SimpleNamespace
from typing import Any

from msgspec.structs import replace

from ....impl.raft import elections, replication, server
from ....impl.raft.progress import Flow
from ..raft_core.instance import Choices, core
from ..raft_core.storms import Storm
from ..side_by_side import seeds
from .raft_model import has_median, has_sound_windows, keeps_bounds, tracks

__all__ = ["lower_bounds"]


@seeds(12)
def lower_bounds(chance: Random) -> None:
    """Each voter of a storm keeps them until it has a snapshot, for a random quorum."""
    storm = Storm(chance)
    storm.observe = lambda _before, _disk, _given, after, *_: _check_server(after, chance)
    storm.run(250)


def _check_server(s: server.Server, chance: Random) -> None:
    voters = s.configuration.voters
    if s.snapshot is not None or s.configuration.joint or s.me not in voters or len(voters) < 2:
        return
    others = [a for a in voters if a != s.me]
    healthy: Any = (s.me, *chance.sample(others, len(voters) // 2))
    stored = {a: replication.stored_by(s, a) for a in voters}
    median = server.reached_by_quorum(s, stored)
    batches = [replication.next_batches(s, n, 2) for n in range(s.log.last_index)]
    assert not replication.next_batches(s, s.log.last_index, 2)
    assert all(replication.next_entries(s, n) == x[0][1] for n, x in enumerate(batches))
    results: dict[str, Any] = {
        "members": server.members(s),
        "stands": elections.may_stand(s),
        "reached": median,
        "backers": frozenset(a for a in voters if stored[a] >= median),
        "cuts": tuple(tuple((n, n + len(entries)) for n, entries in x) for x in batches),
    }
    flows = {x: core.Flow[x.name] for x in Flow}
    seen = SimpleNamespace(
        me=s.me,
        log=s.log,
        config=s.config,
        configuration=s.configuration,
        progress=[(a, replace(p, flow=flows[p.flow])) for a, p in s.progress],
        choices=Choices(**results),
    )
    assert keeps_bounds(seen, healthy), "a voter is left out, or a batch is empty"
    if s.role is server.Role.LEADER:
        assert has_median(seen, healthy), "the median is too low"
        assert tracks(seen, healthy), "a leader has no record of a voter"
        assert has_sound_windows(seen), "a window holds an acknowledged entry"
