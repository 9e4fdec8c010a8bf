"""A vote is no promise: an acceptor may vote below its own highest vote, which it keeps.

Source: L. Lamport, "Paxos Made Simple" (2001), rule P1a read literally: an acceptor can accept a
proposal iff it has not responded to a prepare request with a greater number. It remembers the
highest-numbered proposal that it has ever accepted.
"""

from ballotproof.spec.nodes.paxos import Accept, Accepted, Id, Paxos


class PromiseOnlyOnPrepare(Paxos):
    def is_highest(self, m: Accept) -> bool:
        return self.accepted is None or m.ballot > self.accepted.ballot

    def on_accept(self, sender: Id, m: Accept) -> None:
        if self.promised is not None and m.ballot < self.promised:
            return
        if self.is_highest(m):
            self.accepted = m
        self.send(sender, Accepted(m.ballot))
