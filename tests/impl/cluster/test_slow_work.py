"""Work that grows with the store leaves the first thread, and heartbeats go on until it ends."""

from base64 import b64decode
from random import Random

import pytest

from ballotproof.impl.cluster import node, slow_work, state_machine, watches
from ballotproof.impl.cluster.gateway import large_responses

from .test_node import ALL, content, started, watching

KEYS = [b"%02d" % n for n in range(20)]
EXISTS = ALL | {"target": "VERSION", "result": "GREATER", "version": 0}
READ, PUT = {"request_range": ALL}, {"request_put": {"key": b"new"}}
REQUESTS = {
    "comparison": ("kv/txn", {"compare": [EXISTS]}, 1),
    "overlapping reads": ("kv/txn", {"success": [READ, READ]}, 1),
    "keys of a lease": ("lease/timetolive", {"ID": 1, "keys": True}, 1),
    "list of leases": ("lease/leases", {}, 1),
    "writing comparison": ("kv/txn", {"compare": [EXISTS], "success": [PUT]}, 3),
    "deletion": ("kv/deleterange", ALL, 3),
    "revocation": ("lease/revoke", {"ID": 1}, 4),
    "compaction": ("kv/compaction", {"revision": 21}, 3),
}
JOB_MS = 3000


def start_filled_cluster():
    world = started()
    for lease in range(1, 13):
        world.call(0, "lease/grant", ID=lease, TTL=600)
    for key in KEYS:
        world.call(0, "kv/put", key=key, lease=1)
    world.run(200)
    return world


def add_slow_threads(world, jobs):
    """Each job takes three election timeouts. Its state machine is out of reach until it runs."""
    for server in world.up.values():

        def start_thread(job, server=server):
            machine = server.node.first.machine
            versions, machine.keys.versions = machine.keys.versions, None

            def run_job():
                machine.keys.versions = versions
                job()

            jobs.append(job)
            world.schedule_after(JOB_MS, lambda: world._run_on_server(server, run_job))

        server.node.slow_work.start_thread = start_thread


def answer_of(reply):
    return {name: x for name, x in reply.parts[0].items() if name != "TTL"}


@pytest.mark.parametrize("name", REQUESTS)
def test_a_slow_request_keeps_the_leader_and_gives_the_same_answer(name, monkeypatch):
    path, request, count = REQUESTS[name]
    monkeypatch.setattr(state_machine, "FEW_KEYS", 0)
    for module in (node, state_machine):
        monkeypatch.setattr(module, "SLOW_KEYS", 10)
    plain, world, jobs = start_filled_cluster(), start_filled_cluster(), []
    expected = plain.ask(plain.leader(), path, request)
    plain.run(500)
    add_slow_threads(world, jobs)
    leader = world.leader()
    slow = world.ask(leader, path, request)
    world.run(JOB_MS // 2)
    read = world.ask(leader, "kv/range", {"key": b"00", "serializable": True})
    assert "leader" in world.call(leader, "maintenance/status")
    assert not any((slow.status, read.status))
    world.run(3 * JOB_MS)
    assert (len(jobs), read.status, slow.status) == (count, 200, 200)
    assert answer_of(slow) == answer_of(expected)
    assert {x.node.first.core.term for x in world.up.values()} == {1}
    assert [content(world, n) for n in range(3)] == [content(plain, 0)] * 3


def test_a_large_revision_is_prepared_for_a_watch_as_slow_work(monkeypatch):
    monkeypatch.setattr(watches, "SLOW_KEYS", 10)
    world, jobs = start_filled_cluster(), []
    add_slow_threads(world, jobs)
    watch = watching(world, 0, **ALL, prev_kv=True)
    world.ask(1, "kv/deleterange", ALL)
    world.run(100)
    world.call(1, "kv/put", key=b"later")
    world.run(JOB_MS // 2)
    assert (len(jobs), len(watch.parts)) == (1, 1)
    world.run(JOB_MS)
    found = [x for part in watch.parts[1:] for x in part["result"]["events"]]
    assert [b64decode(x["kv"]["key"]) for x in found] == [*KEYS, b"later"]
    assert (len(jobs), sum("prev_kv" in x for x in found)) == (1, len(KEYS))


def test_sorting_in_slices_is_sorting(monkeypatch):
    monkeypatch.setattr(slow_work, "SORTED_AT_ONCE", 4)
    for size in range(14):
        numbers = Random(size).choices(range(9), k=size)
        assert slow_work.sort_in_slices(numbers) == sorted(numbers)


def test_long_lists_of_keys_and_leases_are_large_responses():
    for answer in ({"keys": [b"k"] * 100_000}, {"leases": [{"ID": 1}] * 100_000}):
        assert large_responses.response_size(answer) > large_responses.PIECE_BYTES
