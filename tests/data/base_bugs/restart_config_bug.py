"""A restart falls back to the last configuration known to be committed.

Tracker: https://github.com/camunda/camunda/pull/62837 (backport of pull/58304)

Kind: safety bug.

Failing run: The leader s1 commits entry 1 and then {s1, s2} at index 2 with s2, which does not
hear that index 2 is committed; s1 goes on to commit {s1} at index 3 alone. s2 restarts, counts
all three servers as voters again, and wins term 2 with the vote of s3. It commits a command at
index 3 with s3, which violates state_machine_safety.

Note: The tracker saw a stall once the removed server was shut down. The unsafe run is my own,
from the same defect.
"""

from dataclasses import replace

from ballotproof import Cluster, Durable
from ballotproof.spec.nodes.raft import Entry, Id
from ballotproof.spec.nodes.raft_members import MODELS as KNOWN
from ballotproof.spec.nodes.raft_members import Configuration, MembersCluster, RaftMembers


class RestartConfigNode(RaftMembers):
    saved: Durable[int] = 0  # the index of the last configuration known to be committed
    active: int = 0  # the index of the configuration in force

    def voters(self) -> frozenset[Id]:
        return self.voters_at(self.active)

    def on_start(self) -> None:
        super().on_start()
        self.active = self.saved

    def commit(self, index: int) -> None:
        super().commit(index)
        self.saved = max(self.saved, self.last_change(self.commit_index))
        self.active = max(self.active, self.saved)

    def store(self, index: int, entry: Entry) -> None:
        is_new = self.term_at(index) != entry.term
        super().store(index, entry)
        if is_new and (isinstance(entry, Configuration) or self.active >= index):
            self.active = self.last_change(index)

    def append_configuration(self, configuration: Configuration) -> None:
        self.active = len(self.log) + 1
        super().append_configuration(configuration)


class RestartConfig(MembersCluster, Cluster[RestartConfigNode]): ...


MODELS = [replace(model, protocol=RestartConfig, expect=None) for model in KNOWN]
