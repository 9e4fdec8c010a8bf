"""Ranges split, move and merge by the traffic that the servers measure."""

from base64 import b64decode

from ballotproof.impl.cluster.settings import Tuning

from .test_node import content, started

SPLITTING = Tuning(balance_ms=500, split_requests=100)
KEYS = [bytes([x]) for x in b"abcdefghijkl"]


def loaded(world, tenths, requests):
    """These requests every tenth of a second; all must succeed."""
    replies = []
    for n in range(tenths):
        replies += [world.ask(n % len(world.up), *x) for x in requests]
        world.run(100)
    world.run_until(lambda: all(x.closed for x in replies))
    assert {x.status for x in replies} == {200}
    return world.up[0].node.directory


def puts(keys):
    return [("kv/put", {"key": key}) for key in keys]


def together(*keys):
    return {"success": [{"request_put": {"key": key, "value": b"1"}} for key in keys]}


def test_hot_ranges_split_and_spread_over_all_servers_and_cold_ones_merge():
    world = started(tuning=Tuning(balance_ms=1000, split_requests=100))
    world.call(0, "ranges/split", key=b"z")
    directory = loaded(world, 90, puts(KEYS * 3))
    assert set(directory.owners) == {world.wait_for_leader(g) for g in range(3)} == {0, 1, 2}
    world.run_until(lambda: directory.starts == (b"", b"z"))  # the operator's split stays
    assert {x["version"] for x in world.call(1, "kv/range", key=b"a", range_end=b"z")["kvs"]} == {
        "270"
    }


def test_a_steady_load_comes_to_rest():
    world = started(1, tuning=SPLITTING)
    starts = loaded(world, 20, puts(KEYS)).starts
    assert loaded(world, 30, puts(KEYS)).starts == starts == (b"", b"g")


def test_nothing_splits_unasked_nor_one_hot_key_nor_between_the_keys_of_transactions():
    assert len(loaded(started(1, tuning=Tuning(balance_ms=500)), 15, puts(KEYS)).starts) == 1
    for requests in (puts([b"a"] * 20 + [b"b"]), [*puts(KEYS), ("kv/txn", together(b"a", b"l"))]):
        assert len(loaded(started(1, tuning=SPLITTING), 15, requests).starts) == 1


def test_a_transaction_undoes_a_split_that_nobody_asked_for_and_no_other():
    world = started(1, tuning=SPLITTING)
    directory = loaded(world, 15, puts(KEYS))
    listed = world.call(0, "ranges/move", key=b"g", group=1)["ranges"]
    assert [x.get("automatic") for x in listed] == [None, True]
    assert world.call(0, "kv/txn", **together(b"a", b"l"))["succeeded"]
    assert (directory.starts, content(world)[b"l"]) == ((b"",), b"1")
    assert loaded(world, 15, puts(KEYS)).automatic == (b"g",)
    world.call(0, "ranges/split", key=b"g")
    assert "within one range" in world.call(0, "kv/txn", **together(b"a", b"l"))["error"]


def test_a_server_that_lags_in_one_group_does_not_go_back_when_a_range_returns_there():
    world = started()
    world.call(0, "ranges/move", group=1)
    n = min({0, 1, 2} - {world.wait_for_leader(0), world.wait_for_leader(1)})
    world.call(n, "kv/put", key=b"a", value=b"old")
    lagging = world.up[n].node.replicas[1]
    lagging.apply = lambda: None
    world.call(n, "ranges/move", group=0)
    world.call(n, "kv/put", key=b"a", value=b"new")
    world.call(n, "ranges/move", group=1)
    world.schedule_after(500, lambda: delattr(lagging, "apply"))
    (kv,) = world.call(n, "kv/range", key=b"a", serializable=True)["kvs"]
    assert b64decode(kv["value"]) == b"new"


def test_a_compaction_forgets_in_which_pieces_the_keys_have_come():
    world = started(1)
    for key in KEYS[:3]:
        for verb in ("split", "move", "merge"):
            world.call(0, f"ranges/{verb}", key=key, group=1)
    state = world.up[0].node.first_group_state
    assert len(state.held) == 4
    revision = world.call(0, "kv/put", key=b"b")["header"]["revision"]
    world.call(0, "kv/compaction", revision=revision)
    assert (len(state.held), list(content(world))) == (1, [b"b"])
