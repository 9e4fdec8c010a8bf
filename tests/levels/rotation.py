"""Seeds that change with the commit, so that successive releases test different random inputs.

Only nightly tests use them: a push must not fail for a fault that it has not caused.
"""

import os
import zlib

import pytest

from ballotproof import __version__

from ..affected import ROOT, git


def rotate(seeds, root=ROOT):
    """Shift a range of seeds by ``BALLOTPROOF_SEED``, or else by a hash of the commit."""
    try:
        commit = git("rev-parse", "HEAD", root=root)
    except pytest.UsageError:  # an archive has no commits
        commit = __version__
    shift = int(os.environ.get("BALLOTPROOF_SEED", zlib.crc32(commit.encode())))
    print(f"BALLOTPROOF_SEED={shift} repeats these inputs")
    return range(seeds.start + shift, seeds.stop + shift)
