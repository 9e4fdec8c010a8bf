"""A store shares its directory with anything, and changes only what is its own."""

from __future__ import annotations

import random
from pathlib import Path

import pytest

from ballotproof.impl.host.storage.failures import Damaged, StorageFailure
from ballotproof.impl.host.storage.files import RealFiles
from ballotproof.impl.host.storage.in_memory_files import Image, InMemoryFiles, make_disk_image
from ballotproof.impl.host.storage.store import Store

OTHERS = {
    "thesis.txt": b"three years of work",
    ".profile": b"export EDITOR=vi",
    "s1.log": b'{"at":1}\n',
    "1.log": b"a log of something else",
    "notes.new": b"x",
    "a.draft": b"x",
    "b.snapshot": b"x",
    "zero.log": b"",
    "0000000000000007.log.bak": b"x",
    "٠٠٠٠٠٠٠٠٠٠٠٠٠٠٠٧.log": b"digits, but not ours",
}


def test_a_store_lives_beside_whatever_is_there(tmp_path: Path) -> None:
    """It is made, grows, is opened again and forgets old segments; nothing else changes."""
    for name, content in OTHERS.items():
        (tmp_path / name).write_bytes(content)
    (tmp_path / "lost+found").mkdir(mode=0o700)
    (tmp_path / "thesis").mkdir()
    (tmp_path / "thesis" / "0000000000000001.log").write_bytes(b"chapter 1")
    store = Store.create(RealFiles(tmp_path), b"s1", 100)
    for n in range(20):
        store.append(b"%d" % n)
        store.sync()
    store.snapshot(b"19")
    store.close()
    store, found = Store.open(RealFiles(tmp_path), b"s1")
    assert found.snapshot == b"19"
    store.close()
    assert {name: (tmp_path / name).read_bytes() for name in OTHERS} == OTHERS
    assert (tmp_path / "thesis" / "0000000000000001.log").read_bytes() == b"chapter 1"
    assert (tmp_path / "lost+found").is_dir()


NEEDED = ["0000000000000001.log", "0000000000000003.snapshot", "synced", "identity", "identity.new"]


@pytest.mark.parametrize("name", [*NEEDED, "0000000000000009.draft"])
@pytest.mark.parametrize("content", [b"mine", b"BPS1 and so on"])
def test_a_file_that_has_a_name_of_ours_is_told_and_kept(name: str, content: bytes) -> None:
    files = InMemoryFiles(make_disk_image({name: content, "other": b"x"}))
    with pytest.raises(StorageFailure, match=f"^{name} in a modelled disk is in the way"):
        Store.create(files, b"s1")
    assert (files.operations, files.read(name)) == (0, content)


def test_drafts_that_are_not_ours_outlive_a_snapshot() -> None:
    files = InMemoryFiles()
    store = Store.create(files, b"s1")
    mine = {"0000000000000009.draft": b"a draft of mine", "0000000000000000.log": b"mine"}
    for name, content in mine.items():
        files.create(name)
        files.append(name, content)
    store.append(b"x")
    store.snapshot(b"after x")
    Store.open(files, b"s1")
    assert {name: files.read(name) for name in mine} == mine


def test_a_note_that_is_called_like_the_next_segment_stays() -> None:
    """The store cannot go on beside it, and says where it is."""
    files = InMemoryFiles()
    store = Store.create(files, b"s1")
    store.append(b"x")
    store.sync()
    files.create("0000000000000002.log")
    files.append("0000000000000002.log", b"mine")
    with pytest.raises(Damaged, match=r"0000000000000002\.log:0"):
        Store.open(files, b"s1")
    assert files.read("0000000000000002.log") == b"mine"


def test_what_is_left_of_a_store_without_identity_is_not_made_anew() -> None:
    """Its server has run; whoever asks for a new one must say so with another directory."""
    files = InMemoryFiles()
    store = Store.create(files, b"s1")
    store.append(b"a vote")
    store.sync()
    files.remove("identity")
    before = {name: files.read(name) for name in files.names()}
    with pytest.raises(StorageFailure, match="part of a store whose identity is missing"):
        Store.create(files, b"s1")
    assert {name: files.read(name) for name in files.names()} == before


def test_power_fails_again_and_again_while_a_store_is_made() -> None:
    """Whatever is left of it, the next attempt makes room for itself, and leaves the rest."""
    drawn = random.Random(3)
    mine = (("1.log", b"mine"),)
    disks: set[Image] = {mine}
    for _ in range(4):
        left: list[Image] = []

        def power_fails(_: str) -> None:
            left.extend(files.sample_crash_image(drawn) for _ in range(8))  # noqa: B023

        for disk in sorted(disks):
            if not any(name == "identity" for name, _ in disk):
                files = InMemoryFiles(disk, 16, power_fails)
                Store.create(files, b"s1")
                assert files.read("1.log") == b"mine"
        disks = set(drawn.sample(left, 60))
    assert len(disks) > 10


def test_names_that_differ_in_case_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    """On a disk that takes them for the same, as those of macOS and Windows usually do."""
    files = InMemoryFiles((("Identity", b"a novel"),))
    same = InMemoryFiles.read

    def read(self: InMemoryFiles, name: str) -> bytes:
        return same(self, next((x for x in self.names() if x.lower() == name.lower()), name))

    monkeypatch.setattr(InMemoryFiles, "read", read)
    with pytest.raises(StorageFailure, match=r"^Identity in a modelled disk is in the way"):
        Store.create(files, b"s1")
    assert (files.names(), files.operations) == (["Identity"], 0)
