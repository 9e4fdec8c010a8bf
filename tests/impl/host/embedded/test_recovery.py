"""A replicated object after a command that is not deterministic, and after edits of its types."""

import heapq
import itertools
import time
from dataclasses import dataclass
from typing import NamedTuple

import pytest

from ballotproof.impl.embedded import recovery
from ballotproof.impl.embedded.receipts import ReceiptBook
from ballotproof.raft import (
    Diverged,
    IncompatibleClass,
    OutcomeUnknown,
    Simulation,
    command,
    command_random,
    command_time,
    query,
)

from .test_replica import Cluster

TICKETS = {"next": itertools.count(1).__next__}


class Orders:
    def __init__(self):
        self.orders = {}

    @command
    def put(self, key, value):
        self.orders[key] = value

    @command
    def order(self, key):
        self.orders[key] = TICKETS["next"]()
        return self.orders[key]

    @query
    def read(self):
        return self.orders


class Corrected(Orders):
    @command
    def order(self, key, amount):
        self.orders[key] = amount, command_time(), command_random().random()
        return self.orders[key]


def test_the_documented_step_continues_with_what_the_source_acknowledged(tmp_path, monkeypatch):
    cluster = Cluster(tmp_path, 3)
    monkeypatch.setattr(recovery, "PART_BYTES", 16)
    with cluster.running(Orders) as replicas:
        source = replicas[1]
        source.call(Orders.put, "before", 1)
        with pytest.raises(OutcomeUnknown, match=r"after command 2 \(Orders.order\).*recover_from"):
            source.call(Orders.order, "x")
        with pytest.raises(Diverged):
            source.wait()
        state = dict(source._replica._host.service.machine.instance.orders)
    with pytest.raises(IncompatibleClass, match='recover_from="s2"'):
        cluster.replica("s2", Corrected).start()
    with cluster.running(Corrected, recover_from="s2") as replicas:
        assert [x.call(Corrected.read) for x in replicas] == [state] * 3
        state["y"] = replicas[0].call(Corrected.order, "y", 5)
        assert abs(state["y"][1] - time.time()) < 3600
    for options in ({"recover_from": "s2"}, {}):  # an option that is left on does no harm
        with cluster.running(Corrected, **options) as replicas:
            assert [x.call(Corrected.read) for x in replicas] == [state] * 3
    with cluster.running(Corrected) as replicas:
        name = replicas[0].add_member(cluster.spare)
        with cluster.replica(
            name, Corrected, cluster.peers | {name: cluster.spare}, join=True
        ) as x:
            assert x.call(Corrected.read) == state


def test_a_value_that_a_busy_source_acknowledged_survives(tmp_path, monkeypatch):
    cluster = Cluster(tmp_path, 3)
    monkeypatch.setattr(ReceiptBook, "on_heartbeat", lambda _: None)  # the load never decays
    with cluster.running(Orders) as replicas:
        for n in range(40):
            replicas[0].call(Orders.put, "n", n)
        ticket = replicas[0].call(Orders.order, "x")
        with pytest.raises(Diverged, match=r"41 \(.*Orders.order"):
            replicas[0].wait()
    with cluster.running(Corrected, recover_from="s1") as replicas:
        assert replicas[2].call(Corrected.read) == {"n": 39, "x": ticket}


def test_the_seed_of_a_simulation_gives_the_time_and_the_random_values():
    def run(seed):
        with Simulation(Corrected, seed=seed) as cluster:
            return [cluster.call(x, Corrected.order, "k", 1) for x in ("s1", "s2")]

    (_, early, a), (_, late, b) = run(1)
    assert (early < late, a != b) == (True, True)
    assert run(1) == [(1, early, a), (1, late, b)] != run(2)
    assert Corrected().order("k", 1)[1] > late


def make_class(initial, tags):
    @dataclass
    class Member:
        tags: list

    Member.__annotations__["tags"] = tags

    class Members:
        def __init__(self):
            self.members = initial()

        @command
        def add(self, member: Member):
            self.members = [member]

    return Members, Member


@pytest.mark.parametrize(
    ("initial", "tags", "refusal"),
    [
        (set, list[str], "Members.members is now set"),
        (list, set[str], r"Member.tags is now set\[str\]"),
        (list, list[int], r"Member.tags is now list\[int\]"),
        (list, list[str | int] | None, None),
    ],
)
def test_a_type_may_change_only_if_the_stored_values_have_it(initial, tags, refusal, tmp_path):
    cluster, (old, member) = Cluster(tmp_path, 1), make_class(list, list[str])
    with cluster.replica("s1", old) as replica:
        replica.call(old.add, member(["a"]))
    replica = cluster.replica("s1", make_class(initial, tags)[0])
    if refusal is None:
        with replica:
            assert replica.status().commands == 1
    else:
        with pytest.raises(IncompatibleClass, match=refusal):
            replica.start()


def make_jobs(*fields):
    job = NamedTuple("Job", [(x, int) for x in fields])

    class Jobs:
        def __init__(self):
            self.jobs = []

        @command
        def push(self, new: job):
            heapq.heappush(self.jobs, new)

        @command
        def clear(self):
            self.jobs = []

    return Jobs, job


def test_a_command_that_compares_waits_until_all_replicas_have_one_order(tmp_path):
    (old, job), (new, reordered) = make_jobs("priority", "number"), make_jobs("number", "priority")
    cluster = Cluster(tmp_path, 3)
    with cluster.running(old) as replicas:
        for x in replicas:
            x.call(old.push, job(priority=5, number=1))
        replicas[0].close()
        with cluster.replica("s1", new) as upgraded:
            with pytest.raises(IncompatibleClass, match="orders Job differently"):
                upgraded.call(new.push, reordered(priority=0, number=9))
            upgraded.call(new.clear)
