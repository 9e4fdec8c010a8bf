"""Whose a store is; and stores that were written by earlier versions."""

from __future__ import annotations

import json
import random
import shutil
from pathlib import Path

import msgspec
import pytest

from ballotproof.impl.host.live.stored_state import FORM, StoredState
from ballotproof.impl.host.storage.failures import StorageFailure
from ballotproof.impl.host.storage.files import RealFiles
from ballotproof.impl.host.storage.in_memory_files import InMemoryFiles
from ballotproof.impl.host.storage.kept import Kept
from ballotproof.impl.host.storage.owner import Owner, new_cluster
from ballotproof.impl.host.storage.store import Store

S1 = Owner("s1", "blue")
STORES = Path(__file__).parents[3] / "data" / "version_1" / "stores"
STATES = json.loads((STORES / "states.json").read_text())


def test_a_store_of_another_server_or_cluster_is_refused_by_name() -> None:
    files = InMemoryFiles()
    assert Store.create(files, b"raft", owner=S1).owner == S1
    assert Store.open(files, b"raft", owner=S1)[0].owner == S1
    assert Store.open(files, b"raft", owner=Owner("s1"))[0].owner == S1
    assert Store.open(files, b"raft")[0].owner == S1
    for other in (Owner("s2", "blue"), Owner("s1", "red"), Owner("s2")):
        with pytest.raises(StorageFailure) as error:
            Store.open(files, b"raft", owner=other)
        assert str(error.value) == (
            f"a modelled disk belongs to server s1 of cluster blue, not to {other}"
        )
    assert Store.open(files, b"raft", owner=S1)[0].owner == S1


def test_a_cluster_may_be_heard_of_later() -> None:
    files = InMemoryFiles()
    store = Store.create(files, b"raft", owner=Owner("s1"))
    store.append(b"x")
    store.sync()
    store.belongs_to("blue")
    store.belongs_to("blue")
    with pytest.raises(StorageFailure, match="of cluster blue, not to server s1 of cluster red"):
        store.belongs_to("red")
    store, found = Store.open(files, b"raft")
    assert (store.owner, found.records) == (S1, (b"x",))


def test_power_fails_while_a_store_takes_on_its_owner() -> None:
    """It has it or it has not, and it is there."""
    drawn = random.Random(1)
    seen = set()
    for _ in range(40):
        files = InMemoryFiles(sector_bytes=16)
        store = Store.create(files, b"raft", owner=Owner("s1"))
        store.append(b"x")
        store.sync()
        left = []

        def power_fails(_: str) -> None:
            left.append(files.sample_crash_image(drawn))  # noqa: B023

        files.before_change = power_fails
        store.belongs_to("blue")
        for disk in left:
            store, found = Store.open(InMemoryFiles(disk, 16), b"raft")
            assert found.records == (b"x",)
            seen.add(store.owner)
            assert Store.open(InMemoryFiles(disk, 16), b"raft", owner=S1)[0].owner == S1
    assert seen == {None, S1}


def test_names_of_clusters_differ() -> None:
    assert len({new_cluster() for _ in range(100)}) == 100


@pytest.mark.parametrize("name", STATES)
def test_stores_of_version_1_open_whole_and_take_on_an_owner(name: str, tmp_path: Path) -> None:
    """Made by servers of that version: fresh, with entries, killed while a group was being written,
    and with a snapshot."""
    identity = STATES[name]["identity"].encode()
    state = msgspec.convert(STATES[name]["state"], StoredState)
    folder = tmp_path / name
    shutil.copytree(STORES / name, folder)
    for owner in (None, Owner(identity.decode()[6:8], "blue"), None):
        kept = Kept.open(FORM, RealFiles(folder), identity, owner=owner)
        assert kept.state == state
        assert kept.store.owner == owner or owner is None
        kept.close()
    with pytest.raises(StorageFailure, match=f"{folder} belongs to server s. of cluster blue"):
        Kept.open(FORM, RealFiles(folder), identity, owner=Owner("s9", "blue"))
