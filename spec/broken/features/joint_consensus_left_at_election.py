"""Bug: a new leader leaves a joint configuration that is not committed.

**Mistake** A leader that finds a joint configuration in its log appends the new one at once.

**Tempting** because both majorities have just elected it, and somebody must complete the change.

**Source** Camunda, issue 60086 (2026), https://github.com/camunda/camunda/issues/60086. There it
did no harm to safety yet, since each change was of one server.

**What goes wrong** A leader of three appends a change to itself alone, which reaches nobody. It is
elected again, leaves the joint configuration, and commits by itself. The other two still have the
old configuration, elect one of them, and commit other entries.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import JointConsensus
from ballotproof.spec.nodes.raft_members import Configuration


class LeftAtElectionNode(JointConsensus):
    """A server that ends a joint configuration as soon as it is elected."""

    def become_leader(self) -> None:
        super().become_leader()
        if self.is_joint():
            self.append_configuration(Configuration(self.current_term, None, self.voters()))
