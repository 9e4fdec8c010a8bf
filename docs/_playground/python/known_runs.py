"""Runs that expose known bugs of node code, and that a browser's sampling finds late or never.

Each is the line ``to replay`` of ``ballotproof check`` for the bug in its comment.
tests/docs/test_variant_editors.py shows that each still exposes it.
"""

from __future__ import annotations

from typing import NamedTuple


class KnownRun(NamedTuple):
    """A run for the subclasses of ``base``: one of its models, and the options that follow it."""

    base: str
    model: str
    sizes: tuple[str, ...]
    constants: tuple[str, ...]
    script: str


KNOWN_RUNS = (
    KnownRun(  # Figure 8: `may_commit` returns True
        "Raft",
        "3-servers-2-terms",
        (),
        ("max_term=4",),
        "aSbSbTa3b4bRaTcSc7a9b10aRbTc13b14c15b16c17b18a15aTc21a22c23a24c25a26",
    ),
    KnownRun(  # the thesis: `has_committed_in_term` returns True
        "RaftMembers",
        "3-servers-1-change",
        ("Id=4",),
        ("max_term=3", "max_log=3"),
        "aSbScSdScTa5d5c6c7cR.5aTb11a12d11a14aR.6b16a17cR.8c11cTd21c22d23c24d25c26d27cR.8d25c30d31c32",
    ),
    KnownRun(  # broken.features.joint_consensus_left_at_election
        "JointConsensus",
        "2-servers-2-entries",
        ("Id=3",),
        ("max_term=5",),
        "aSbScScTb4c5cR.12bTa8b9bR.5aTb12bT.1c14b15cT.1a17c18a19c20a21a19.1c23",
    ),
    KnownRun(  # every new leader appends a configuration, without waiting for a commit
        "JointConsensus",
        "2-servers-2-entries",
        ("Id=3",),
        ("max_term=4", "max_log=3"),
        "aSbScSaTc4a5c6.1a7b6bTaR.4a10aT.1c13a14cTb16c17a18.1c19",
    ),
    KnownRun(  # broken.features.read_index_too_early
        "ReadIndex",
        "2-servers-2-calls",
        ("Command=2",),
        ("max_term=2", "max_log=2", "max_calls=3"),
        "aSbSaTb3a4aR.1b6a7aR.2b9a10bTa12b13bRb15a16b16b17b18b20",
    ),
    KnownRun(  # broken.features.async_disk_stale_written_index
        "AsyncDisk",
        "2-servers-2-terms",
        ("Id=3",),
        ("max_term=3",),
        "aSbSbTa3b4bRbTaTcSc8cTa11c12cRb14c15",
    ),
)
