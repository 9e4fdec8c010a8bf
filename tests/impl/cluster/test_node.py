"""What a cluster promises, in simulated time."""

from base64 import b64decode
from random import Random

import pytest
from msgspec import msgpack

from ballotproof.impl.cluster import maintenance, node, transactions
from ballotproof.impl.cluster.errors import StaleRequestRetry
from ballotproof.impl.cluster.gateway import request_context
from ballotproof.impl.cluster.key_store import KeyStore, KeyStoreSnapshot
from ballotproof.impl.cluster.request_types_and_json import Delete, KeyValue, Put
from ballotproof.impl.cluster.settings import Limits, Tuning
from ballotproof.impl.cluster.spans import ALL as SPAN
from ballotproof.impl.cluster.state_machine import ServedRange, StateMachine
from ballotproof.impl.host.simulator.cluster import SimulatedCluster
from ballotproof.impl.raft.messages import InstallSnapshot

ALL = {"key": b"\0", "range_end": b"\0"}


def started(servers=3, seed=0, **options):
    world = SimulatedCluster(servers, seed, **options)
    world.keeps_hints = True
    world.run_until(
        lambda: all(len(p.node.directory.voters()) == servers for p in world.up.values())
    )
    return world


def content(world, n=0, **more):
    kvs = world.call(n, "kv/range", **ALL, **more).get("kvs", [])
    return {b64decode(kv["key"]): b64decode(kv.get("value", "")) for kv in kvs}


def isolate(world, n):
    world.cuts |= {x for k in world.disks for x in ((n, k), (k, n))}


def watching(world, n, token="", **request):
    reply = world.ask(n, "watch", {"create_request": request}, token)
    world.run_until(lambda: reply.status)
    return reply


def events(reply):
    return [b64decode(e["kv"]["key"]) for x in reply.parts for e in x["result"].get("events", [])]


def sharded(**options):
    world = started(**options)
    world.call(0, "ranges/split", key=b"m")
    assert world.call(0, "ranges/move", key=b"m", group=1)["groups"] == "2"
    return world


def test_keys_are_what_a_copy_of_each_revision_says_after_compactions_and_snapshots():
    chance, keys, past = Random(1), KeyStore(KeyStoreSnapshot()), {1: {}}
    for revision in range(2, 600):
        now = past[revision] = dict(past[revision - 1])
        for key in chance.sample([b"%d" % n for n in range(50)], 2):
            gone = now.pop(key, None) and chance.random() < 0.4
            kv = KeyValue(key, 0, revision, int(not gone), b"", 0 if gone else chance.randrange(3))
            keys.add_version_with_watch_event(kv)
            now |= {} if gone else {key: kv}
        if chance.random() < 0.05:
            keys.compact(chance.randint(max(keys.compacted + 1, 1), revision))
        if chance.random() < 0.1:
            old, keys = (
                keys,
                KeyStore(msgpack.decode(msgpack.encode(keys.to_snapshot()), type=KeyStoreSnapshot)),
            )
            assert (keys.size, keys.changes, keys.leased) == (old.size, old.changes, old.leased)
        then = chance.randint(max(keys.compacted, 1), revision)
        assert keys.get_range(SPAN, then) == [kv for _, kv in sorted(past[then].items())]


# ------------------------------------------------------------------------------------- Raft
def test_writes_of_one_turn_share_an_entry_and_a_sync_and_the_rest_is_refused_at_once():
    world = started(limits=Limits(waiting_requests=500))
    leader, before = world.wait_for_leader(), dict(world.syncs)
    replies = [world.ask(leader, "kv/put", {"key": b"%d" % n}) for n in range(510)]
    world.run(50)
    assert [x.status for x in replies] == [200] * 500 + [429] * 10
    assert [world.syncs[n] - before[n] for n in range(3)] == [1, 1, 1]
    assert len(content(world)) == 500


@pytest.mark.parametrize("after", range(8))
def test_a_write_is_done_once_whenever_the_leader_dies(after):
    world = started()
    leader = world.wait_for_leader()
    other = (leader + 1) % 3
    content(world, other)
    reply = world.ask(other, "kv/put", {"key": b"a"})
    world.run(after)
    world.crash(leader)
    world.run(3000)
    assert reply.status == 200
    assert world.call(other, "kv/range", key=b"a")["kvs"][0]["version"] == "1"


@pytest.mark.parametrize("seed", range(10))
def test_there_is_a_new_leader_within_1_2_election_timeouts(seed):
    world = started(seed=seed)
    world.ask(world.wait_for_leader(), "kv/put", {"key": b"a"})
    world.run(seed)
    world.crash(world.wait_for_leader())
    began = world.now
    world.wait_for_leader()
    assert world.now - began < 1200


@pytest.mark.parametrize("lease_reads", [False, True])
def test_a_leader_that_was_paused_and_cut_off_gives_old_values_only_on_request(lease_reads):
    world = started(tuning=Tuning(lease_reads=lease_reads))
    old = world.wait_for_leader()
    world.call(old, "kv/put", key=b"a", value=b"old")
    isolate(world, old)
    world.up[old].resumes = world.now + 2000
    world.call((old + 1) % 3, "kv/put", key=b"a", value=b"new")
    assert world.call(old, "kv/range", key=b"a")["error"] == "etcdserver: request timed out"
    assert content(world, old, serializable=True) == {b"a": b"old"}


def test_servers_take_large_snapshots_in_turns_and_not_as_leaders(monkeypatch):
    monkeypatch.setattr(node, "LARGE_BYTES", 1000)
    world, times = started(tuning=Tuning(snapshot_entries=20)), []
    for n in range(20):
        world.call(0, "kv/put", key=b"%d" % n)
    for process in world.up.values():
        world.run_until(lambda first=process.node.first: first.core.snapshot)
        assert not process.node.first.is_leader
        times.append(world.now)
    assert min(times[1] - times[0], times[2] - times[1]) > 4000


def test_a_learner_gets_a_snapshot_in_parts_and_takes_the_place_of_the_leader():
    world, sent = sharded(tuning=Tuning(snapshot_entries=5, keep_entries=0, chunk_bytes=100)), []
    for key in b"abcdefuvwxyz":
        world.call(0, "kv/put", key=bytes([key]), value=b"x" * 50)
    world.tap = lambda _, __, letters: sent.extend(letters)
    added = world.call(0, "cluster/member/add", peerURLs=["https://s4.invalid:1"], isLearner=True)
    assert added["member"]["name"] == "s4"
    assert "in sync" in world.call(0, "cluster/member/promote", ID=4)["error"]
    world.start(3)
    world.run(3000)
    assert {g for g, m in sent if isinstance(m, InstallSnapshot) and m.offset} == {0, 1}
    assert world.call(3, "maintenance/status")["isLearner"]
    assert "isLearner" not in world.call(0, "cluster/member/promote", ID=4)["members"][3]
    old = world.wait_for_leader(1)  # it must still hear of group 0 when it gives up this one
    assert len(world.call(3, "cluster/member/remove", ID=old + 1)["members"]) == 3
    world.crash(old)
    world.crash((old + 1) % 3)
    assert len(content(world, 3)) == 12
    world.run(1000)
    assert "not enough started" in world.call(3, "cluster/member/remove", ID=4)["error"]


# ----------------------------------------------------------------------- leases and watches
def test_a_lease_outlasts_its_leader_and_then_takes_its_keys_from_all_groups():
    world = sharded()
    n = (world.wait_for_leader() + 1) % 3
    lease = world.call(n, "lease/grant", TTL=3)["ID"]
    for key in (b"a", b"z"):
        world.call(n, "kv/put", key=key, lease=lease)
    world.run(2500)
    world.crash(world.wait_for_leader())
    for _ in range(3):
        assert world.call(n, "lease/keepalive", ID=lease)["result"]["TTL"] == "3"
        world.run(2900)
    assert len(content(world, n)) == 2
    world.run(600)
    assert content(world, n) == {}
    assert "lease not found" in world.call(n, "kv/put", key=b"z", lease=lease)["error"]


def test_a_slow_watch_catches_up_or_is_told_that_it_cannot():
    world = started(1, limits=Limits(keep_revisions=0, watches=2))
    slow, slower = watching(world, 0, **ALL), watching(world, 0, **ALL)
    assert "too many" in watching(world, 0, **ALL).parts[0]["result"]["cancel_reason"]
    slow.is_send_buffer_full = slower.is_send_buffer_full = True
    keys = [b"%d" % n for n in range(2500)]
    for key in keys:
        world.ask(0, "kv/put", {"key": key})
    world.run(200)
    assert events(slow) == []
    slow.is_send_buffer_full = False
    world.run(200)
    assert events(slow) == keys
    world.call(0, "kv/compaction", revision=100)
    slower.is_send_buffer_full = False
    world.run(200)
    assert (events(slower), slower.parts[-1]["result"]["compact_revision"]) == ([], "100")


@pytest.mark.parametrize("seed", range(3))
def test_watches_that_are_passed_over_are_told_what_they_are_when_all_are_fed(seed, monkeypatch):
    def told():
        world, chance, watches = started(1), Random(seed), []
        for _ in range(200):
            key, end = (bytes([x]) for x in sorted(chance.sample(b"abcdefg", 2)))
            span = {"key": key, "range_end": chance.choice([b"", end, b"\0"])}
            path = chance.choice(
                ["kv/put"] * 5 + ["kv/deleterange", "watch", "ranges/split", "ranges/move"]
            )
            reply = world.ask(
                0, path, span | {"create_request": span, "group": chance.randrange(2)}
            )
            watches += [reply] * (path == "watch")
            world.run(chance.choice([0, 200]))
        return [x.parts for x in watches]

    quick = told()
    monkeypatch.setattr(
        node, "notify_watches", lambda all_, machine, _: [x.send_new_events(machine) for x in all_]
    )
    assert told() == quick
    assert sum(map(len, quick)) > 200


def test_an_idle_watch_is_told_how_far_it_is():
    world = started(1)
    watch = watching(world, 0, key=b"a", progress_notify=True)
    world.call(0, "kv/put", key=b"b")
    world.run(6000)
    assert [x["result"]["header"]["revision"] for x in watch.parts] == ["1", "2"]


# ----------------------------------------------------------------------------------- ranges
def test_a_watch_follows_a_range_there_and_back(monkeypatch):
    monkeypatch.setattr(maintenance, "PIECE_BYTES", 1)
    world = started()
    watch, written = watching(world, 2, **ALL), []
    for verb, group in (("split", 0), ("move", 1), ("move", 2), ("move", 1), ("merge", 0)):
        doing = world.ask(0, f"ranges/{verb}", {"key": b"m", "group": group})
        while not doing.closed:
            for key in (b"a", b"y", b"z"):
                assert "error" not in world.call(1, "kv/put", key=key)
                written.append(key)
            world.run(40)
        assert doing.status == 200
    world.run(200)
    assert sorted(events(watch)) == sorted(written)
    assert [r.machine.keys.size for r in world.up[0].node.replicas.values()][1:] == [0, 0]
    assert "compacted" in world.call(0, "kv/range", key=b"z", revision=4)["error"]
    assert world.call(0, "kv/range", key=b"a", revision=4)["count"] == "1"


def test_what_holds_across_ranges():
    world = sharded()
    puts = [{"request_put": {"key": key}} for key in (b"a", b"y", b"z")]
    assert world.call(1, "kv/txn", success=puts)["code"] == 12
    assert content(world) == {}
    for some in (puts[:1], puts[1:]):
        assert world.call(1, "kv/txn", success=some)["succeeded"]
    assert list(content(world, limit=2)) == [b"a", b"y"]
    assert world.call(2, "kv/range", **ALL, revision=2)["code"] == 12
    assert watching(world, 0, **ALL, start_revision=1).parts[0]["result"]["canceled"]
    assert world.call(0, "lease/grant", ID=1, TTL=5)["code"] == 12
    assert world.call(0, "ranges/move", key=b"m", group=3)["error"].endswith("from 0 to 2")
    assert world.call(2, "kv/deleterange", **ALL)["deleted"] == "3"


def test_traffic_spreads_ranges_over_groups_and_groups_over_servers_and_then_rests():
    world = sharded(tuning=Tuning(balance_ms=1000))
    world.call(0, "ranges/split", key=b"f")
    world.call(
        world.wait_for_leader(1),
        "maintenance/transfer-leadership",
        group=1,
        targetID=world.wait_for_leader() + 1,
    )
    assert world.wait_for_leader(0) == world.wait_for_leader(1)
    for n in range(80):
        for key in [b"a", b"g"] * 10:
            world.ask(n % 3, "kv/put", {"key": key})
        world.run(100)
    directory = world.up[0].node.directory
    assert (sorted(directory.owners[:2]), directory.epoch) == ([0, 1], 2)
    assert world.wait_for_leader(0) != world.wait_for_leader(1)


# -------------------------------------------------------------------------- limits and users
def test_a_full_store_takes_writes_again_after_deleting_and_compacting():
    world = started(1, limits=Limits(store_bytes=2000))
    assert "error" not in world.call(0, "kv/put", key=b"a", value=b"x" * 1000)
    assert "space exceeded" in world.call(0, "kv/put", key=b"b", value=b"x" * 1000)["error"]
    revision = world.call(0, "kv/deleterange", key=b"a")["header"]["revision"]
    world.call(0, "kv/compaction", revision=revision)
    assert "error" not in world.call(0, "kv/put", key=b"b", value=b"x" * 1000)


def test_a_store_that_is_full_of_empty_values_can_be_emptied():
    world = started(1, limits=Limits(store_bytes=2000))
    answers = [world.call(0, "kv/put", key=b"%d" % n) for n in range(10)]
    assert "space exceeded" in answers[-1]["error"]
    revision = world.call(0, "kv/deleterange", **ALL)["header"]["revision"]
    world.call(0, "kv/compaction", revision=revision)
    assert "error" not in world.call(0, "kv/put", key=b"a")


def test_nesting_does_not_multiply_the_operations_of_a_transaction():
    world, reads = started(1), [{"request_range": ALL}] * 128
    assert "error" not in world.call(0, "kv/txn", compare=[ALL] * 128, success=reads, failure=reads)
    nested = [{"request_txn": {"success": reads[:20]}}] * 20
    assert "too many operations" in world.call(0, "kv/txn", success=nested)["error"]


def test_a_transaction_does_not_multiply_the_store_in_its_answer(monkeypatch):
    monkeypatch.setattr(transactions, "REREAD_BYTES", 2000)
    world, keys = started(1), (b"a", b"b", b"c")
    puts = [{"request_put": {"key": key, "value": bytes(1000)}} for key in keys]
    reads = [{"request_range": {"key": key}} for key in keys]
    assert "same keys" in world.call(0, "kv/txn", success=puts + reads * 2)["error"]
    assert not content(world)
    assert "error" not in world.call(0, "kv/txn", success=puts + reads)
    assert "same keys" in world.call(0, "kv/txn", success=reads * 2)["error"]


@pytest.mark.parametrize(
    "host", ["[::1]@]", "[::1]@]]", "me@host", "a b", "a\0", "0.0.0.0", "[::]"]
)
def test_what_is_no_address_of_a_member_stays_out_of_the_log(host):
    world = started(1)
    for verb in ("add", "update"):
        said = world.call(0, f"cluster/member/{verb}", ID=1, peerURLs=[f"https://{host}:2380"])
        assert "URLs are invalid" in said["error"]
    assert "member" in world.call(0, "cluster/member/add", peerURLs=["https://[::1]:2380"])


def test_the_rate_is_limited_second_by_second():
    world = started(1, limits=Limits(requests_per_second=3))
    for _ in range(2):
        replies = [world.ask(0, "kv/range", ALL) for _ in range(4)]
        world.run(1200)
        assert [x.status for x in replies] == [200, 200, 200, 429]


def test_rights_end_also_at_a_server_that_has_not_heard_of_it():
    world = sharded(limits=Limits(token_seconds=20))
    leader = world.wait_for_leader()
    (late, *_) = {0, 1, 2} - {leader, world.wait_for_leader(1)}
    for name in ("root", "app"):
        world.call(leader, "auth/user/add", name=name, password="sesame")
        world.call(leader, "auth/user/grant", user=name, role="root")
    world.call(leader, "auth/enable")
    root, app = (
        world.call(late, "auth/authenticate", name=x, password="sesame")["token"]
        for x in ("root", "app")
    )
    assert b"sesame" not in msgpack.encode(world.disks[0])
    watch = watching(world, late, app, **ALL)
    isolate(world, late)
    world.call(leader, "auth/user/revoke", root, name="app", role="root")
    replies = [
        world.ask(late, path, {"key": k, "value": b"v"}, app)
        for path in ("kv/put", "kv/range")
        for k in (b"a", b"z")
    ]
    world.cuts.clear()
    world.run(2000)
    assert [x.status for x in replies] == [403] * 4
    world.call(late, "kv/put", root, key=b"a")
    assert (events(watch), watch.parts[-1]["result"]["canceled"]) == ([], True)
    world.keeps_hints = False
    world.crash(late)
    world.start(late)  # with an empty state machine, in which authentication is off
    assert "user name is empty" in world.call(late, "kv/range", **ALL, serializable=True)["error"]
    world.run(20_000)
    assert world.call(late, "kv/range", root, **ALL)["code"] == 16


# ---------------------------------------------------------------------------------- limits
@pytest.mark.parametrize("end", ["time", "password"])
def test_a_watch_ends_with_its_token(end):
    world = started(1, limits=Limits(token_seconds=10))
    world.call(0, "auth/user/add", name="root", password="a")
    world.call(0, "auth/user/grant", user="root", role="root")
    world.call(0, "auth/enable")
    token = world.call(0, "auth/authenticate", name="root", password="a")["token"]
    watch = watching(world, 0, token, **ALL)
    world.call(0, "kv/put", token, key=b"before")
    if end == "time":
        world.run(15_200)
    else:
        world.call(0, "auth/user/changepw", token, name="root", password="b")
        token = world.call(0, "auth/authenticate", name="root", password="b")["token"]
        world.call(0, "kv/put", token, key=b"after")
    assert (events(watch), watch.closed) == ([b"before"], True)
    assert "invalid auth token" in watch.parts[-1]["result"]["cancel_reason"]


def test_a_watch_is_told_large_changes_in_several_messages_and_no_revision_in_two():
    world, keys = started(1), [b"%d" % n for n in range(6)]
    for pair in zip(keys[::2], keys[1::2], strict=True):
        puts = [{"request_put": {"key": key, "value": bytes(300_000)}} for key in pair]
        world.call(0, "kv/txn", success=puts)
    watch = watching(world, 0, **ALL, start_revision=1)
    assert [len(x["result"].get("events", [])) for x in watch.parts] == [0, 2, 2, 2]
    assert events(watch) == keys


def test_large_answers_wait_for_their_readers_and_further_ones_are_refused():
    world, keys = started(1, limits=Limits(answer_bytes=1_000_000)), (b"a", b"b", b"c")
    for key in keys:
        world.call(0, "kv/put", key=key, value=bytes(300_000))
    slow = [world.ask(0, "kv/range", ALL) for _ in range(3)]
    for reply in slow:
        reply.is_send_buffer_full = True
    world.run(100)
    assert [(x.status, x.poured) for x in slow] == [(0, b""), (0, b""), (429, b"")]
    assert world.call(0, "maintenance/snapshot")["code"] == 8
    assert world.call(0, "kv/range", **ALL, keys_only=True)["count"] == "3"
    assert len(world.call(0, "kv/deleterange", **ALL, prev_kv=True)["prev_kvs"]) == 3
    slow[0].is_send_buffer_full, slow[1].closed = False, True
    world.run(100)
    assert [b64decode(kv["value"]) for kv in slow[0].parts[0]["kvs"]] == [bytes(300_000)] * 3
    assert (world.up[0].gateway.service.owed, world.up[0].gateway.waiting) == (0, 0)


def test_reads_of_many_keys_take_turns(monkeypatch):
    monkeypatch.setattr(request_context, "TURN_BYTES", 1000)
    world, times = started(1), set()
    world.call(0, "kv/txn", success=[{"request_put": {"key": b"%d" % n}} for n in range(5)])
    for _ in range(4):
        world.ask(0, "kv/range", ALL).then = lambda _: times.add(world.now)
    world.run(100)
    assert len(times) == 4


def test_a_write_waits_for_the_one_before_it_only_briefly():
    world = started()
    leader = world.wait_for_leader()
    content(world, leader)
    world.run(500)
    world.delay, first = (30, 30), world.up[leader].node.first
    for _ in range(4):
        world.ask(leader, "kv/put", {"key": b"a", "value": b"b"})
        world.run(6)
    assert first.core.log.last_index - first.core.commit == 4


def test_a_batch_of_plain_puts_changes_a_machine_as_its_commands_do():
    chance, quick, slow = Random(3), StateMachine(0), StateMachine(0)
    for _ in range(500):
        quick.state.held = slow.state.held = [
            ServedRange(chance.choice([SPAN, SPAN, (b"1", b"3")]))
        ]
        batch = []
        for key in chance.choices([b"0", b"1", b"2"], k=chance.randint(1, 3)):
            rare = [Put(key), Put(key, prev_kv=True), Put(key, lease=1), Delete(key)]
            command = chance.choice([*[Put(key, chance.randbytes(2))] * 12, *rare])
            revision = quick.state.access.revision
            batch.append((chance.choice([*[revision] * 10, revision + 1, None]), command))
        data = msgpack.encode(batch)
        found = quick._apply_batch(StateMachine.execute_command, [], data)
        assert repr(found) == repr(slow._apply_batch(lambda m, x: m.execute_command(x), [], data))
    assert quick.snapshot() == slow.snapshot()
    assert StateMachine(0)._try_apply_plain_puts(msgpack.encode([(revision, Put(b"a"))]))


def test_a_plain_put_changes_a_machine_as_any_put_does():
    chance, quick, slow = Random(2), StateMachine(1), StateMachine(1)
    quick.state.held = slow.state.held = [ServedRange((b"1", b"3")), ServedRange((b"4", b"6"))]
    for _ in range(1000):
        key = b"%d" % chance.randrange(7)
        request = chance.choice([Put(key, chance.randbytes(2)), Put(key, lease=1), Delete(key)])
        if key in b"036":
            with pytest.raises(StaleRequestRetry):
                quick.execute_command(request)
        else:
            assert quick.execute_command(request) == slow.execute_request(request)
        assert (quick.keys.size, quick.keys.leased) == (slow.keys.size, slow.keys.leased)
    assert quick.snapshot() == slow.snapshot()


def test_progress_and_cancellation_carry_the_revision():
    world, progress = started(), b'{"progress_request": {}}'
    world.call(0, "kv/put", key=b"a", value=b"b")
    create = b'{"create_request": {"key": "YQ==", "start_revision": 9}}'
    both = world.ask(0, "watch", create + progress + b'{"cancel_request": {}}')
    alone = world.ask(0, "watch", progress)
    world.run(100)
    results = [x["result"] for x in both.parts + alone.parts]
    assert [x["header"]["revision"] for x in results] == ["2"] * 4
    assert [x.get("watch_id") for x in results] == [None, "-1", None, "-1"]
