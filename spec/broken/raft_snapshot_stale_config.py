"""Bug: a configuration survives the snapshot that replaces its log.

**Mistake** A server takes the configuration of a snapshot only if its own does not come from a
higher index.

**Tempting** because the later configuration is the one that counts. But this one was never
committed, and has just been discarded with the log.

**Source** Reported for openraft (issue 1808, 2026) and async-raft (issue 133, 2021).

**What goes wrong** A leader begins a change that reaches nobody. The next leader sends it a
snapshot, and it goes on counting by a configuration that is in no log.
"""

from __future__ import annotations

from ..lang import BagNetwork, Model, Violated, action, any_set
from ..raft.election import Quorum, Server, Term
from ..raft.guided import guide
from ..raft.replication import Value
from ..raft.snapshots import InstallSnapshot, SnapshotsWithHistory
from .raft_config_not_rolled_back import KeptConfiguration


class KeptWithSnapshots(KeptConfiguration, SnapshotsWithHistory):
    """Raft with snapshots, and the configuration in a variable."""

    @action
    def handle_install_snapshot(self, m: InstallSnapshot) -> None:
        super().handle_install_snapshot(m)
        if self.supersedes(m):
            self.refresh(m.dest)

    def supersedes(self, m: InstallSnapshot) -> bool:
        """Any snapshot may change the configuration."""
        return True


class StaleConfiguration(KeptWithSnapshots):
    """A server keeps its configuration if that has a higher index than the snapshot's."""

    def supersedes(self, m: InstallSnapshot) -> bool:
        return self.latest_change(m.data) >= self.since[m.dest]


MODELS = [
    Model(
        name="3 servers, 2 terms, log 2, guided",
        protocol=StaleConfiguration,
        sizes={Server: 3, Term: 3, Value: 2},
        constants={
            "max_log": 2,
            "founders": {1, 2, 3},
            "members": {(2, 1), (2, 2)},
            **guide(stands={(1, 1), (2, 2)}, talks={(1, 2), (2, 3)}),
        },
        network=BagNetwork(capacity=1),
        quorums={Quorum: any_set},
        assume=False,
        properties=["configuration_from_log"],
        slow=True,
        expect=Violated("configuration_from_log", steps=28),
    ),
]
