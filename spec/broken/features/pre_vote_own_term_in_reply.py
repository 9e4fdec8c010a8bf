"""Bug: a server supports a poll in its own term, and not in the term of the poll.

**Mistake** The reply is made from the term of its sender, which a poll does not raise. If that term
is behind, the server that polls drops the reply as an old one.

**Tempting** because every other message has its sender's term, and for a real vote that is right.

**Source** etcd-io/raft, commit d4471b2 (2017),
https://github.com/etcd-io/raft/commit/d4471b2e41706c66e18f579ebe80d26f45dc7c19

**What goes wrong** A server that has missed a term returns just as the leader fails. The third
server ignores its support, and refuses its polls. Two of three are up, and nobody is elected.
"""

from __future__ import annotations

from ballotproof.spec.nodes.features import PreVote
from ballotproof.spec.nodes.features.pre_vote import Support
from ballotproof.spec.nodes.raft import Id, RequestVote


class OwnTermInReplyNode(PreVote):
    """A server that answers every poll as if its sender were in the same term."""

    def on_poll(self, sender: Id, request: RequestVote) -> None:
        if self.supports(request):
            self.send(sender, Support(self.current_term + 1))
