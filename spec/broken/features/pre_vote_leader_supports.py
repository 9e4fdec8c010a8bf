"""Bug: a healthy leader supports a poll against itself.

**Mistake** A server refuses a poll only if it has heard from a leader lately. A leader never has.

**Tempting** because the rule is stated for followers, and one test seems to serve every role.

**Source** braft, issue 365 (2022), https://github.com/baidu/braft/issues/365, and again in issues
463 and 492.

**What goes wrong** One of three servers restarts or misses some heartbeats, and polls. With the
leader's support it has a quorum, so it starts an election and deposes that leader.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import PreVote


class LeaderSupportsNode(PreVote):
    """A server that knows of a leader only by its heartbeats."""

    def knows_leader(self) -> bool:
        return self.has_heard
