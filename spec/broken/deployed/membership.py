"""Bugs of configurations and quorums in ``raft.deployed``. Each model has the name of the bug's own
file."""

from __future__ import annotations

from ...lang import Violated
from ...raft.election import Server
from ...raft.replication import Value
from .. import (
    raft_config_at_apply,
    raft_learner_counted,
    raft_pipelined_changes,
    raft_single_change_without_commit,
    raft_two_servers_at_once,
    raft_wiped_identity_reused,
)
from .staged import Staged, staged


class WithoutCommit(raft_single_change_without_commit.WithoutCommit, Staged):
    """A leader begins a change before it has committed an entry of its term."""


class PipelinedChanges(raft_pipelined_changes.PipelinedChanges, Staged):
    """A leader begins a change before the last one is committed."""


class TwoAtOnce(raft_two_servers_at_once.TwoAtOnce, Staged):
    """A change may add or remove any number of servers."""


class ConfigAtApply(raft_config_at_apply.ConfigAtApply, Staged):
    """A server counts by the latest configuration that it knows to be committed."""


class LearnerCounted(raft_learner_counted.LearnerCounted, Staged):
    """Servers outside the configuration count towards its majority."""


class IdentityReused(raft_wiped_identity_reused.IdentityReused, Staged):
    """A server that is added has lost its disk, but keeps its name."""


class DirectSwitch(Staged):
    """A leader may append any configuration at any time."""

    def may_change(self, s: Server, v: Value) -> bool:
        return True


class HalfMajority(Staged):
    """Half of a configuration is called a majority."""

    def majority_of(self, members: frozenset[Server], servers: frozenset[Server]) -> bool:
        return 2 * len(members & servers) >= len(members)


SUCCESSION = {(1, 1), (2, 2)}
CHAIN = {(1, 2), (2, 3)}

MODELS = [
    staged(
        "raft_single_change_without_commit",
        WithoutCommit,
        (4, 3, 2),
        Violated("leader_completeness", steps=46),
        max_log=1,
        members={(1, 1), (1, 2), (1, 3), (2, 2), (2, 3), (2, 4)},
        stands={(1, 1), (2, 4), (3, 1)},
        talks={(1, 2), (1, 3), (4, 2), (4, 3)},
        asked={(1, 1), (2, 2)},
    ),
    staged(
        "raft_pipelined_changes",
        PipelinedChanges,
        (3, 2, 3),
        Violated("leader_completeness", steps=27),
        max_log=3,
        members={(2, 1), (2, 2), (3, 1)},
        places={(1, 1), (2, 2), (3, 3)},
        stands=SUCCESSION,
        talks=CHAIN,
    ),
    staged(
        "raft_two_servers_at_once",
        TwoAtOnce,
        (3, 2, 2),
        Violated("leader_completeness", steps=26),
        max_log=2,
        members={(2, 1)},
        stands=SUCCESSION,
        talks=CHAIN,
    ),
    staged(
        "raft_config_at_apply",
        ConfigAtApply,
        (3, 2, 3),
        Violated("leader_completeness", steps=36),
        restarts=1,
        max_log=4,
        members={(2, 1), (2, 2), (3, 1)},
        asked={(1, 1), (1, 2), (1, 3)},
        places={(1, 1), (2, 2), (3, 3), (4, 1)},
        stands=SUCCESSION,
        talks=CHAIN,
    ),
    staged(
        "raft_learner_counted",
        LearnerCounted,
        (4, 1, 1),
        Violated("election_safety", steps=18),
        founders={1, 2},
        stands={(1, 1), (1, 2)},
        talks={(1, 3), (2, 4)},
    ),
    staged(
        "raft_wiped_identity_reused",
        IdentityReused,
        (2, 1, 2),
        Violated("term_monotone", steps=8),
        max_log=2,
        founders={1},
        members={(2, 1), (2, 2)},
        stands={(1, 1)},
        talks={(1, 2)},
    ),
    staged(
        "raft_direct_config_switch",
        DirectSwitch,
        (3, 2, 1),
        Violated("leader_completeness", steps=20),
        max_log=1,
        members={(1, 1)},
        stands=SUCCESSION,
        talks=CHAIN,
    ),
    staged(
        "raft_half_majority",
        HalfMajority,
        (2, 1, 1),
        Violated("election_safety", steps=6),
        stands={(1, 1), (1, 2)},
        talks={(1, 2)},
    ),
]
