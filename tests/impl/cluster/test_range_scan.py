"""Indexed and sliced reads give what a full sorted copy of the keys gives, at a bounded cost."""

from base64 import b64decode
from random import Random

import pytest
from msgspec import msgpack
from msgspec.structs import replace

from ballotproof.impl.cluster import key_index, range_scan, transactions
from ballotproof.impl.cluster.errors import RequestError
from ballotproof.impl.cluster.gateway import request_context
from ballotproof.impl.cluster.key_store import KeyStore, KeyStoreSnapshot, estimate_version_size
from ballotproof.impl.cluster.request_types_and_json import (
    Delete,
    KeyValue,
    Operation,
    Put,
    Range,
    Txn,
)
from ballotproof.impl.cluster.spans import span_from_etcd_range
from ballotproof.impl.cluster.state_machine import StateMachine

from .test_node import ALL, started

KEYS = [b"%02d" % n for n in range(40)]


def list_naively(keys, request):
    start, end = span_from_etcd_range(request.key, request.range_end)
    found = (keys.get(key, request.revision) for key in sorted(keys.versions) if start <= key < end)
    return [kv for kv in found if kv is not None]


def read_naively(keys, request):
    every = list_naively(keys, request)
    found = [
        kv
        for kv in every
        if kv.mod_revision >= request.min_mod_revision and not request.count_only
        if kv.create_revision <= (request.max_create_revision or keys.revision)
    ]
    field = range_scan.SORTED_BY[request.sort_target]
    found.sort(key=lambda kv: getattr(kv, field), reverse=request.sort_order == 2)
    kvs = found[: request.limit or None]
    return {
        "header": {"revision": keys.revision},
        "kvs": [replace(kv, value=b"") for kv in kvs] if request.keys_only else kvs,
        "more": len(kvs) < len(found),
        "count": len(every),
    }


def draw_read(chance, keys):
    def draw_revision():
        return chance.choice((0, 0, chance.randint(max(keys.compacted, 1), keys.revision)))

    return Range(
        chance.choice(KEYS),
        chance.choice((b"", b"\0", b"\0", chance.choice(KEYS))),
        limit=chance.choice((0, 1, 3, 8)),
        revision=draw_revision(),
        sort_order=chance.choice((0, 0, 1, 2)),
        sort_target=chance.choice((0, 0, chance.randrange(5))),
        keys_only=chance.random() < 0.2,
        count_only=chance.random() < 0.1,
        min_mod_revision=draw_revision(),
        max_create_revision=draw_revision(),
    )


def change_randomly(chance, machine):
    keys, key, luck = machine.keys, chance.choice(KEYS), chance.random()
    if luck < 0.8:
        machine.execute_command(Put(key, bytes([chance.randrange(3)]), prev_kv=luck < 0.2))
    elif luck < 0.95:
        machine.execute_command(Delete(key, key[:1] + b"9" if luck < 0.83 else b""))
    elif luck < 0.96:
        keys.erase_range_with_history((key, key[:1] + b"9"))
    elif luck < 0.98:
        machine.keys = KeyStore(
            msgpack.decode(msgpack.encode(keys.to_snapshot()), type=KeyStoreSnapshot)
        )
    elif keys.compacted < keys.revision:
        keys.compact(chance.randint(max(keys.compacted + 1, 1), keys.revision))


@pytest.mark.parametrize("seed", range(2))
def test_reads_sizes_and_prepared_snapshots_agree_with_the_naive_ones(seed, monkeypatch):
    monkeypatch.setattr(key_index, "LEAF_KEYS", 2)
    monkeypatch.setattr(range_scan, "SLICE_KEYS", 5)
    chance, machine = Random(seed), StateMachine(0)
    for _ in range(50):
        snapshot, prepared = machine.snapshot(), machine.make_snapshot_encoder()
        for _ in range(20):
            change_randomly(chance, machine)
            keys, request = machine.keys, draw_read(chance, machine.keys)
            assert machine.execute_request(request) == read_naively(keys, request), request
        assert prepared() == snapshot
        assert keys.history_size == sum(
            estimate_version_size(x) for v in keys.versions.values() for x in v[:-1]
        )


def test_rereading_is_measured_as_with_full_copies(monkeypatch):
    """The limit is part of the state machine, so all versions must agree on it to the byte."""
    chance, machine, refused = Random(0), StateMachine(0), 0
    for _ in range(300):
        change_randomly(chance, machine)
        reads, put = [draw_read(chance, machine.keys) for _ in range(3)], Put(chance.choice(KEYS))
        seen, size = set(), 0
        for read in (x for x in reads if not x.count_only):
            start, end = span_from_etcd_range(read.key, read.range_end)
            found = list_naively(machine.keys, read)
            found += [KeyValue(put.key, version=1)] * (start <= put.key < end)
            size += sum(estimate_version_size(kv) for kv in found if kv.key in seen)
            seen |= {kv.key for kv in found}
        txn = Txn(success=(Operation(request_put=put), *map(Operation, reads)))
        if size:
            monkeypatch.setattr(transactions, "REREAD_BYTES", size - 1)
            with pytest.raises(RequestError, match="same keys"):
                machine.execute_request(txn)
            refused += 1
        monkeypatch.setattr(transactions, "REREAD_BYTES", size)
        machine.execute_request(txn)
    assert refused > 100


@pytest.mark.parametrize("revision", [0, 5001])
def test_a_page_looks_only_at_its_own_keys(revision):
    machine = StateMachine(0)
    for n in range(5000):
        machine.keys.put_without_lease(b"%04d" % n, b"")
    machine.keys.put_without_lease(b"0001", b"new")
    page = Range(b"0", b"\0", limit=10, revision=revision)
    assert machine.execute_request(page)["count"] == 5000
    machine.execute_request(Txn(success=(Operation(page), Operation(Range(b"!", b"0")))))
    assert machine.keys.scanned == 22


@pytest.mark.parametrize("in_txn", [False, True])
@pytest.mark.parametrize(("compacts", "value"), [(False, b"old"), (True, b"new")])
def test_a_long_read_gives_way_to_writes_and_sees_one_revision(
    monkeypatch, compacts, value, in_txn
):
    monkeypatch.setattr(range_scan, "SLICE_KEYS", 2)
    monkeypatch.setattr(request_context, "TURN_BYTES", 1)
    world = started(1)

    def put_all(value):
        puts = [{"request_put": {"key": key, "value": value}} for key in KEYS]
        return world.call(0, "kv/txn", success=puts)["header"]["revision"]

    put_all(b"old")
    txn = {"success": [{"request_range": ALL}, {"request_range": {"key": KEYS[0]}}]}
    read = world.ask(0, "kv/txn", txn) if in_txn else world.ask(0, "kv/range", ALL)
    world.run(30)
    revision = put_all(b"new")
    if compacts:
        world.call(0, "kv/compaction", revision=revision)
    assert not read.closed
    world.run_until(lambda: read.closed)
    said = read.parts[0]
    answers = [x["response_range"] for x in said["responses"]] if in_txn else [said]
    assert [b64decode(kv["value"]) for x in answers for kv in x["kvs"]] == [value] * (40 + in_txn)
    assert {int(x["header"]["revision"]) for x in (said, *answers)} == {2 + compacts}
