"""Reads leave no results in the snapshot, and still end their client's earlier calls."""

from ballotproof.impl.host.key_value_store import KeyValueStore, encode_command


def test_readers_do_not_enlarge_the_snapshot():
    store = KeyValueStore()
    store.apply(1, encode_command(0, 1, "write", "k", "value"))
    before = store.snapshot()
    for client in (1, 2, 2):
        assert store.apply(1, encode_command(client, 1, "read", "k", None)) == (client, 1, "value")
    assert store.snapshot() == before


def test_a_write_that_was_given_up_does_not_run_after_a_later_read():
    store = KeyValueStore()
    store.apply(1, encode_command(0, 2, "read", "k", None))
    store.restore(store.snapshot())
    assert store.apply(2, encode_command(0, 1, "write", "k", "late")) is None
    assert store.values == {}
