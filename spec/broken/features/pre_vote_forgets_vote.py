"""Bug: a server forgets its vote when it begins to poll.

**Mistake** An election timeout clears the vote, although with pre-vote the term stays the same.

**Tempting** because the server that got the vote seems to have failed, and without pre-vote a
timeout does end the vote.

**Source** canonical/raft, commit 98d8f51 (2021),
https://github.com/canonical/raft/commit/98d8f51231ce214ee5df2f68b406abb7f7dd254b

**What goes wrong** Two servers stand in one term. The third votes for one, times out, and then
votes for the other. Both lead.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import PreVote


class ForgetsVoteNode(PreVote):
    """A server that clears its vote at every election timeout."""

    def start_election(self) -> None:
        self.voted_for = None
        super().start_election()
