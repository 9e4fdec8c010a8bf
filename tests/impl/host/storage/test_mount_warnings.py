"""What a file system does not promise is told when a store is opened, in a line each."""

from __future__ import annotations

import logging
from pathlib import Path

import pytest

from ballotproof.impl.host.storage import files
from ballotproof.impl.host.storage.files import RealFiles
from ballotproof.impl.host.storage.mount_warnings import (
    MOUNTS,
    find_mount,
    list_durability_warnings,
)

MOUNTINFO = r"""22 28 0:21 / /proc rw,relatime - proc proc rw
28 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw,errors=remount-ro
29 28 0:26 / /run rw,nosuid shared:2 master:1 - tmpfs tmpfs rw,size=4k
30 28 0:30 / /srv/of\040others rw - nfs4 server:/export rw,vers=4.2
31 28 8:1 / /srv/hidden rw - tmpfs tmpfs rw
32 28 8:1 / /srv/hidden rw - ext4 /dev/sdb rw,nobarrier,data=journal
33 28 0:33 / /box rw - overlay overlay rw,lowerdir=/a,upperdir=/b,workdir=/c,volatile
34 28 8:2 / /stick rw - vfat /dev/sdc1 rw,fmask=0022
35 28 0:35 / /phone rw - f2fs /dev/sdd1 rw,checkpoint=disable:0,fsync_mode=nobarrier
36 28 0:36 / /many rw - bcachefs /dev/sde1 rw,journal_flush_disabled
37 28 0:37 / /desktop rw - fakeowner /run/host_mark/Users rw,fakeowner
no line of a mount
"""


@pytest.mark.parametrize(
    ("path", "kind", "said"),
    [
        ("/home/me/s1", "ext4", []),
        ("/runs", "ext4", []),
        ("/run/s1", "tmpfs", ["in memory (tmpfs): all of it is gone when the machine stops"]),
        ("/srv/of others/s1", "nfs4", ["on another machine (nfs4): only that one knows whether"]),
        ("/srv/hidden", "ext4", ["without barriers", "mounted with data=journal"]),
        ("/box/s1", "overlay", ["mounted with volatile, and syncing does nothing"]),
        ("/stick/s1", "vfat", ["vfat has no journal"]),
        ("/phone/s1", "f2fs", ["without barriers", "all that is written is gone"]),
        ("/many/s1", "bcachefs", ["what was synced last may be lost"]),
        ("/desktop/s1", "fakeowner", ["on another machine (fakeowner)"]),
    ],
)
def test_each_is_a_line(tmp_path: Path, path: str, kind: str, said: list[str]) -> None:
    mount = find_mount(Path(path), MOUNTINFO)
    assert mount is not None
    assert mount[0] == kind
    file = tmp_path / "mountinfo"
    file.write_text(MOUNTINFO)
    told = list_durability_warnings(Path(path), file)
    assert len(told) == len(said)
    assert all(part in line and "\n" not in line for part, line in zip(said, told, strict=True))


def test_they_are_told_at_the_start(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr(
        files, "list_durability_warnings", lambda directory: [f"{directory.name} is lost"]
    )
    RealFiles(tmp_path / "s1").close()
    assert caplog.record_tuples == [
        (files.__name__, logging.WARNING, f"{tmp_path / 's1'}: s1 is lost")
    ]


def test_where_there_is_no_such_file_nothing_is_known(tmp_path: Path) -> None:
    assert list_durability_warnings(tmp_path, tmp_path / "none") == []


@pytest.mark.skipif(not Path("/dev/shm").is_dir() or not MOUNTS.exists(), reason="Linux's")
def test_this_machine() -> None:
    mount = find_mount(Path("/dev/shm"), MOUNTS.read_text())
    assert mount is not None
    assert (mount[0] == "tmpfs") == any(
        "in memory" in x for x in list_durability_warnings(Path("/dev/shm"))
    )
