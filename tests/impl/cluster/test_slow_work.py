"""Work that grows with the store leaves the first thread, and heartbeats go on until it ends."""

from base64 import b64decode
from collections import Counter
from functools import partial
from itertools import pairwise
from random import Random

import pytest

from ballotproof.impl.cluster import node, replica, slow_work, state_machine, watches
from ballotproof.impl.cluster.directory import Readdress, Split
from ballotproof.impl.cluster.gateway import large_responses
from ballotproof.impl.cluster.messages import Forward
from ballotproof.impl.cluster.request_types_and_json import Delete
from ballotproof.impl.cluster.settings import Limits, Tuning
from ballotproof.impl.refine.cluster.soak import DURATION_MS, SoakRun
from ballotproof.impl.refine.cluster.trace_validation import (
    convert_traces_to_spec_logs,
    validate_logs_against_specs,
)
from ballotproof.raft import Simulation
from tests.impl.embedded.objects import Item, Ledger

from .slow_threads import add_slow_threads, close_waiting_tasks
from .test_node import ALL, content, isolate, sharded, started, watching

KEYS = [b"%02d" % n for n in range(20)]
EXISTS = ALL | {"target": "VERSION", "result": "GREATER", "version": 0}
READ, PUT = {"request_range": ALL}, {"request_put": {"key": b"new"}}
PUT_LOW = {"request_put": {"key": b"0"}}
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


def start_filled_cluster(**options):
    world = started(**options)
    for lease in range(1, 13):
        world.call(0, "lease/grant", ID=lease, TTL=600)
    for key in KEYS:
        world.call(0, "kv/put", key=key, lease=1)
    world.run(200)
    return world


@pytest.fixture(autouse=True)
def no_tasks_are_left():
    yield
    close_waiting_tasks()


@pytest.fixture
def few_keys_are_slow(monkeypatch):
    monkeypatch.setattr(state_machine, "FEW_KEYS", 0)
    for module in (node, state_machine):
        monkeypatch.setattr(module, "SLOW_KEYS", 10)


def terms(world):
    return {x.node.first.core.term for x in world.up.values()}


def answer_of(reply):
    return {name: x for name, x in reply.parts[0].items() if name != "TTL"}


@pytest.mark.usefixtures("few_keys_are_slow")
@pytest.mark.parametrize("name", REQUESTS)
def test_a_slow_request_keeps_the_leader_and_gives_the_same_answer(name):
    path, request, count = REQUESTS[name]
    plain, world = start_filled_cluster(), start_filled_cluster()
    expected = plain.ask(plain.wait_for_leader(), path, request)
    plain.run(500)
    jobs = add_slow_threads(world, lambda: JOB_MS)
    leader = world.wait_for_leader()
    slow = world.ask(leader, path, request)
    world.run(JOB_MS // 2)
    read = world.ask(leader, "kv/range", {"key": b"00", "serializable": True})
    assert "leader" in world.call(leader, "maintenance/status")
    assert not any((slow.status, read.status))
    world.run(3 * JOB_MS)
    assert (len(jobs), read.status, slow.status) == (count, 200, 200)
    assert answer_of(slow) == answer_of(expected)
    assert terms(world) == {1}
    assert [content(world, n) for n in range(3)] == [content(plain, 0)] * 3


def test_a_large_revision_is_prepared_for_a_watch_as_slow_work(monkeypatch):
    monkeypatch.setattr(watches, "SLOW_KEYS", 10)
    world = start_filled_cluster()
    jobs = add_slow_threads(world, lambda: JOB_MS)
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


@pytest.mark.usefixtures("few_keys_are_slow")
def test_a_traced_entry_that_also_changes_members_and_ranges_is_slow_work():
    world = start_filled_cluster(traced=True)
    jobs, leader = add_slow_threads(world, lambda: JOB_MS), world.wait_for_leader()
    busy, results = world.up[leader].node, []
    for command in (Split(b"z"), Delete(**ALL), Readdress(0, "moved.invalid:1")):
        busy.start_task(write(busy.first, command), results.append, 2 * JOB_MS)
    world.run(JOB_MS // 2)
    assert (busy.directory.starts, busy.peer_addresses[0], results) == (
        (b"",),
        "s1.invalid:2380",
        [],
    )
    world.run(JOB_MS)
    assert (busy.directory.starts, busy.peer_addresses[0]) == ((b"", b"z"), "moved.invalid:1")
    assert (len(jobs), results[1]["deleted"], terms(world)) == (3, len(KEYS), {1})
    assert validate_logs_against_specs(convert_traces_to_spec_logs(list(world.pages.values())))[
        "execute"
    ] > len(KEYS)


async def write(group, command):
    return await group.write(command)


def keep_comparing(world, n, clients):
    """Let clients send slow reads to a server, each as soon as its last one is answered."""

    def compare(_=None):
        world.ask(n, "kv/txn", {"compare": [EXISTS]}).then = compare

    for _ in range(clients):
        compare()


@pytest.mark.usefixtures("few_keys_are_slow")
def test_a_series_of_slow_reads_starves_neither_writes_nor_snapshots():
    world = start_filled_cluster(tuning=Tuning(snapshot_entries=50, keep_entries=0))
    add_slow_threads(world, lambda: 200)
    keep_comparing(world, leader := world.wait_for_leader(), 100)
    for _ in range(40):
        assert "header" in world.call(leader, "kv/put", key=b"a")
    assert world.up[leader].node.first.core.snapshot.index >= 50


@pytest.mark.usefixtures("few_keys_are_slow")
def test_a_lost_write_is_sent_again_between_slow_reads():
    world = start_filled_cluster()
    add_slow_threads(world, lambda: 200)
    keep_comparing(world, follower := (world.wait_for_leader() + 1) % 3, 5)
    world.run(300)
    lost = []

    def lose_first_proposal(_sender, _to, letters):
        if not lost:
            lost.extend(x for x in letters if isinstance(x[1], Forward))
            letters[:] = [x for x in letters if x not in lost]

    world.tap = lose_first_proposal
    assert "header" in world.call(follower, "kv/put", key=b"a")
    assert len(lost) == 1


@pytest.mark.usefixtures("few_keys_are_slow")
def test_during_slow_reads_a_renewed_lease_lasts_and_an_abandoned_one_expires():
    world = start_filled_cluster()
    leader, other = world.wait_for_leader(), (world.wait_for_leader() + 1) % 3
    for lease in (21, 22):
        world.call(leader, "lease/grant", ID=lease, TTL=2)
    add_slow_threads(world, lambda: JOB_MS)
    keep_comparing(world, leader, 1)

    def renew():
        reply = world.ask(leader, "lease/keepalive", {"ID": 21})
        reply.then = lambda _: world.schedule_after(600, renew)

    renew()
    world.run(5 * JOB_MS)
    found = [world.call(other, "lease/timetolive", ID=n).get("grantedTTL") for n in (21, 22)]
    assert found == ["2", None]


@pytest.mark.usefixtures("few_keys_are_slow")
def test_during_a_job_requests_time_out_and_a_missing_leader_is_reported():
    world = start_filled_cluster(limits=Limits(request_ms=1000))
    add_slow_threads(world, lambda: 10 * JOB_MS)
    world.ask(leader := world.wait_for_leader(), "kv/txn", {"compare": [EXISTS]})
    world.run(100)
    isolate(world, leader)
    put, busy = world.ask(leader, "kv/put", {"key": b"a"}), world.up[leader].node
    world.run(2 * JOB_MS)
    assert (put.status, busy.slow_work.is_running, busy._sleeping) == (503, True, [])
    assert [x.kind for x in busy.health.problems] == ["no_leader"]


@pytest.mark.usefixtures("few_keys_are_slow")
def test_a_password_that_is_hashed_during_a_job_waits_for_its_end():
    world = start_filled_cluster()
    add_slow_threads(world, lambda: JOB_MS)
    leader = world.wait_for_leader()
    added = world.ask(leader, "auth/user/add", {"name": "a", "password": "b"})
    world.ask(leader, "kv/txn", {"compare": [EXISTS]})
    world.run(JOB_MS // 2)
    assert (added.status, world.up[leader].gateway.service.hashing) == (0, 0)
    world.run(JOB_MS)
    assert added.status == 200


def test_a_follower_that_loads_a_snapshot_counts_for_the_quorum(monkeypatch):
    monkeypatch.setattr(replica, "SLOW_SNAPSHOT_BYTES", 0)
    world = started(tuning=Tuning(snapshot_entries=8, keep_entries=0))
    leader = world.wait_for_leader()
    world.crash(late := (leader + 1) % 3)
    for key in KEYS:
        world.call(leader, "kv/put", key=key)
    jobs = add_slow_threads(world, lambda: JOB_MS)
    world.start(late)
    world.run_until(lambda: jobs)
    world.crash((leader + 2) % 3)
    world.run(JOB_MS // 2)
    assert "header" in world.call(leader, "kv/put", key=b"new")
    assert world.up[late].node.slow_work.is_running
    assert (list(content(world, late)), terms(world), len(jobs)) == ([*KEYS, b"new"], {1}, 1)


@pytest.mark.usefixtures("few_keys_are_slow")
def test_slow_entries_of_one_group_do_not_starve_another():
    world = sharded()
    for key in KEYS:
        world.call(0, "kv/put", key=key)
    add_slow_threads(world, lambda: 200)
    compare = EXISTS | {"range_end": b"a"}

    def write_slowly(n, _=None):
        reply = world.ask(n, "kv/txn", {"compare": [compare], "success": [PUT_LOW]})
        reply.then = partial(write_slowly, n)

    for n in range(3):
        write_slowly(n)
    world.run(1000)
    assert "header" in world.call(0, "kv/put", key=b"z")


@pytest.mark.usefixtures("few_keys_are_slow")
def test_the_backlog_after_a_job_is_applied_in_slices_before_the_next_slow_read(monkeypatch):
    monkeypatch.setattr(replica, "BACKLOG_BYTES", 10 * replica.ENTRY_BYTES)
    world = start_filled_cluster()
    jobs, leader = add_slow_threads(world, lambda: JOB_MS), world.wait_for_leader()
    for _ in range(2):
        world.ask(leader, "kv/txn", {"compare": [EXISTS]})
    world.run_until(lambda: jobs)
    busy, indices = world.up[leader].node, []
    for n in range(100):
        world.call((leader + 1) % 3, "kv/put", key=b"a", value=b"%d" % n)
    process_pending_inputs = busy.process_pending_inputs
    busy.process_pending_inputs = lambda now: (
        indices.append(busy.first.machine.index),
        process_pending_inputs(now),
    )[1]
    world.run_until(lambda: not busy.slow_work.is_running)
    read = world.ask(leader, "kv/range", {"key": b"a"})
    world.run(5)
    assert max(b - a for a, b in pairwise(indices)) == 20
    assert busy.first.machine.index - indices[0] == 100
    world.run_until(lambda: read.status)
    assert b64decode(read.parts[0]["kvs"][0]["value"]) == b"99"


def start_loading_follower(monkeypatch):
    """Return a cluster, and a restarted follower that has begun to load the leader's snapshot."""
    monkeypatch.setattr(replica, "SLOW_SNAPSHOT_BYTES", 0)
    world = started(tuning=Tuning(snapshot_entries=8, keep_entries=0))
    world.crash(late := (world.wait_for_leader() + 1) % 3)
    for key in KEYS:
        world.call(world.wait_for_leader(), "kv/put", key=key)
    jobs = add_slow_threads(world, lambda: 2 * JOB_MS)
    world.start(late)
    world.run_until(lambda: jobs)
    return world, late


def send_second_snapshot(world, late):
    follower = world.up[late].node.first
    first = follower.core.snapshot.index
    isolate(world, late)
    for key in KEYS:
        world.call(world.wait_for_leader(), "kv/put", key=key, value=b"new")
    if (leader := world.up[world.wait_for_leader()].node.first).can_compact:
        leader.compact()
    world.cuts.clear()
    world.run_until(lambda: follower.stable.snapshot.index > first)
    assert follower.machine.index < first


@pytest.mark.parametrize("crashes", [False, True])
def test_a_second_snapshot_may_arrive_while_the_first_is_loaded(monkeypatch, crashes):
    world, late = start_loading_follower(monkeypatch)
    send_second_snapshot(world, late)
    if crashes:
        world.crash(late)
        world.start(late)
    world.run(5 * JOB_MS)
    follower, leader = world.up[late].node, world.up[world.wait_for_leader()].node
    assert follower.first.machine.snapshot() == leader.first.machine.snapshot()
    assert follower.directory is follower.first_group_state.directory


def test_a_local_read_between_two_snapshots_reports_the_missing_leader(monkeypatch):
    world, late = start_loading_follower(monkeypatch)
    send_second_snapshot(world, late)
    assert len(world.up[late].node.first.committed) == 1
    isolate(world, late)
    answer = world.call(late, "kv/range", key=b"00", serializable=True)
    assert answer["message"] == "etcdserver: no leader"


def run_with_faults(seed, monkeypatch, *, traced):
    """Make much of the work slow in a run of the soak test, which checks what the clients see."""
    monkeypatch.setattr(
        state_machine.StateMachine, "may_be_slow_to_apply", lambda _, x: sum(x) % 7 == 0
    )
    monkeypatch.setattr(replica, "SLOW_SNAPSHOT_BYTES", 0)
    monkeypatch.setattr(replica, "BACKLOG_BYTES", 1)
    monkeypatch.setattr(node, "SLOW_KEYS", 1)
    run, chance = SoakRun(seed, traced=traced), Random(seed)
    world = run.world
    jobs = add_slow_threads(
        world, lambda: chance.choice((0, 1, 1, 5, 5, 20, 200)) * (world.now < DURATION_MS)
    )
    return run.run_and_check() + Counter(jobs=len(jobs))


def test_random_runs_with_slow_work_are_linearizable_and_replay(monkeypatch):
    runs = [run_with_faults(seed, monkeypatch, traced=False) for seed in (0, 1, 2, 3, 0)]
    assert all(x["jobs"] > 20 and x["answers"] > 20 for x in runs)
    assert runs[0] == runs[-1]


@pytest.mark.nightly
@pytest.mark.slow
def test_many_random_runs_with_slow_work_are_linearizable_and_conform(monkeypatch):
    runs = [run_with_faults(seed, monkeypatch, traced=seed % 10 == 0) for seed in range(4, 44)]
    assert {"jobs", "moves", "joins", "restore"} <= sum(runs, Counter()).keys()


def test_a_replicated_object_is_audited_and_loaded_as_slow_work(monkeypatch):
    monkeypatch.setattr(replica, "SLOW_SNAPSHOT_BYTES", 0)
    with Simulation(Ledger, seed=1) as cluster:
        durations = [JOB_MS // 2]
        jobs = add_slow_threads(cluster._cluster, lambda: durations[-1])
        leader = cluster.leader()
        cluster.crash(late := min(set(cluster.names) - {leader}))
        assert [cluster.call(leader, Ledger.append, Item(n)) for n in range(40)] == [*range(1, 41)]
        cluster.run(5)
        audits = len(jobs)
        cluster.restart(late)
        assert cluster.call(late, Ledger.read) == list(map(Item, range(40)))
        assert (audits > 2, len(jobs) - audits, cluster.leader()) == (True, 1, leader)
        durations.append(0)


def test_a_job_that_raises_system_exit_has_an_outcome():
    def leave():
        raise SystemExit

    work = slow_work.BackgroundJobQueue()
    work.start_thread = lambda job: job()
    work.submit(leave, slow_work.unwrap_job_result_or_raise)
    work.start_next(0)
    with pytest.raises(RuntimeError, match="slow work raised SystemExit"):
        work.finish_first_job()


def test_sorting_in_slices_is_sorting(monkeypatch):
    monkeypatch.setattr(slow_work, "SORTED_AT_ONCE", 4)
    for size in range(14):
        numbers = Random(size).choices(range(9), k=size)
        assert slow_work.sort_releasing_gil(numbers) == sorted(numbers)


def test_long_lists_of_keys_and_leases_are_large_responses():
    for answer in ({"keys": [b"k"] * 100_000}, {"leases": [{"ID": 1}] * 100_000}):
        assert large_responses.estimate_response_size(answer) > large_responses.PIECE_BYTES
