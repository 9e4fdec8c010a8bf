from ballotproof.spec.nodes.raft import Raft


class MyRaft(Raft):
    """Raft, but for one rule."""

    def may_commit(self, index: int) -> bool:
        """Section 5.4.2. An entry of an earlier term can be lost although a quorum stores it."""
        return self.term_at(index) == self.current_term
