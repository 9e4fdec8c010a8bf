"""What earlier releases wrote at real sizes opens whole. `generate.py` has stored the samples."""

import tarfile

import pytest

from ballotproof.impl.embedded import state_machine
from ballotproof.raft import IncompatibleClass

from .cases import opens_whole
from .common import SAMPLES
from .releases import RELEASES

pytestmark = pytest.mark.critical


def extract(release, name, folder):
    with tarfile.open(SAMPLES / f"{release}.tar.xz") as archive:
        for member in archive:
            if member.isfile() and member.name.startswith(f"{name}/"):
                (folder / member.name).parent.mkdir(parents=True, exist_ok=True)
                (folder / member.name).write_bytes(archive.extractfile(member).read())
            elif (folder / name).exists() and not member.name.startswith(f"{name}/"):
                break
    return folder / name


def list_samples(release):
    return (SAMPLES / f"{release}.txt").read_text(encoding="utf-8").split()


@pytest.mark.parametrize(("release", "name"), [(x, y) for x in RELEASES for y in list_samples(x)])
def test_a_sample_opens_whole(release, name, tmp_path):
    assert opens_whole(extract(release, name, tmp_path))


@pytest.mark.parametrize(("release", "lacking"), [("0.3.0", 1), ("0.4.0", 0)])
def test_the_samples_need_both_digests(release, lacking, tmp_path, monkeypatch):
    def digest_in_one_way(*arguments):
        digests, steps = real(*arguments)
        return (digests[1 - lacking],), steps

    real = state_machine.digest_state
    monkeypatch.setattr(state_machine, "digest_state", digest_in_one_way)
    with pytest.raises(IncompatibleClass, match="another state"):
        opens_whole(extract(release, "objects_items-65_kill_0", tmp_path))
