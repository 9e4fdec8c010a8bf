"""Random runs of the simulated cluster are right, and the judges notice when they are not."""

from collections import Counter

import pytest
from msgspec.structs import replace

from ballotproof.impl.cluster.commands import Install
from ballotproof.impl.cluster.machine import Machine
from ballotproof.impl.cluster.replica import Replica
from ballotproof.impl.cluster.watches import Watch
from ballotproof.impl.host.simulator.cluster import World
from ballotproof.impl.raft import check_quorum, sessions, step
from ballotproof.impl.raft.configuration import Configuration
from ballotproof.impl.refine.cluster.soak import Run
from ballotproof.impl.refine.cluster.traces import Nonconforming, explained, logs_of
from ballotproof.impl.refine.cluster.workload import Wrong


def test_random_runs():
    counts = sum((Run(seed, traced=seed < 2).judged() for seed in range(12)), Counter())
    happened = {"crashes", "outages", "pauses", "cuts", "jumps", "joins", "removals", "moves"}
    assert happened | {"handle_part", "handle_install_snapshot", "adopt", "drop"} <= counts.keys()
    assert {"take", "take_by_lease", "answer", "execute", "skip", "restore"} <= counts.keys()


async def at_once(_):
    pass


def forgetting(self, command, hand_over=Machine._hand_over):
    hand_over(
        self, replace(command, kvs=command.kvs[:-1]) if isinstance(command, Install) else command
    )


@pytest.mark.parametrize(
    ("where", "name", "mistake", "said"),
    [
        (Replica, "current", at_once, "linearizable"),
        (sessions, "used", lambda s, *_: replace(s, responses=()), "done twice"),
        (Machine, "_hand_over", forgetting, "are lost"),
        (Watch, "_events", lambda w, m, x, tell=Watch._events: tell(w, m, x[:1]), "a watch was"),
    ],
    ids=["reads ask nobody", "sessions forget", "a move forgets a key", "a watch skips"],
)
def test_clients_see_a_mistake(monkeypatch, where, name, mistake, said):
    monkeypatch.setattr(where, name, mistake)
    for seed in range(30):
        try:
            Run(seed, traced=False).judged()
        except Wrong as wrong:
            if said in str(wrong):
                return
    pytest.fail("nobody notices")


def short_run():
    """A move; a write during whose sync all lose power; a leader that is cut off."""
    world = World(traced=True)
    world.call(0, "kv/put", key=b"a")
    world.call(0, "ranges/move", group=1)
    world.sync = (50, 50)
    world.ask(world.leader(1), "kv/put", {"key": b"a"})
    world.run(20)
    for n in range(3):
        world.up[n].storing = None
        world.crash(n)
        world.start(n)
    world.call(0, "kv/put", key=b"a")
    world.cuts = {(a, b) for a in range(3) for b in range(3)}
    world.run(2200)
    return explained(logs_of(list(world.pages.values())))


def test_a_leader_that_loses_what_it_has_sent_conforms():
    assert short_run()["lose_tail"] == 1


@pytest.mark.parametrize(
    ("where", "name", "mistake", "said"),
    [
        (Machine, "_hand_over", forgetting, "moves-1:.*adopt"),
        (
            Configuration,
            "reached",
            lambda c, by: max(map(by, c.voters)),
            "group-0:.*advance_commit",
        ),
        (step, "quorum_timeout", lambda s: (s, check_quorum.quorum_timer(s)), "check_quorum"),
    ],
    ids=["a move forgets a key", "one copy commits", "a leader stays without a quorum"],
)
def test_a_trace_shows_a_mistake(monkeypatch, where, name, mistake, said):
    monkeypatch.setattr(where, name, mistake)
    with pytest.raises(Nonconforming, match=said):
        short_run()
