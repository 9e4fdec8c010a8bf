"""Raft itself, with deliberately false invariants: how to ask for the runs of the lessons."""

from ballotproof import BagNetwork, Holds, Model, Violated, invariant
from ballotproof.spec.raft.election import Election, Role, Server, Term
from ballotproof.spec.raft.replication import Raft, Value


class NoSplitVote(Election):
    """Elections, with the false invariant that candidates never share the votes."""

    @invariant
    def no_split_vote(self) -> bool:
        """Never has each server voted for itself in one term."""
        return not all(self.voted_for[s] == s for s in Server)


class NothingCommitted(Raft):
    """Logs, with the false invariant that no command gets anywhere."""

    @invariant
    def nothing_committed(self) -> bool:
        """No follower ever knows of a committed command."""
        return not any(self.commit[s] > 0 and self.role[s] == Role.FOLLOWER for s in Server)


MODELS = [
    Model(
        name="an election to walk about in",
        protocol=Election,
        sizes={Server: 3, Term: 2},
        network=BagNetwork(capacity=1, loses=True),
        expect=Holds(states=287, depth=10),
    ),
    Model(
        name="a split vote",
        protocol=NoSplitVote,
        sizes={Server: 3, Term: 2},
        properties=["no_split_vote"],
        expect=Violated("no_split_vote", steps=3),
    ),
    Model(
        name="a command is committed",
        protocol=NothingCommitted,
        sizes={Server: 3, Term: 2, Value: 1},
        constants={"max_log": 1},
        network=BagNetwork(capacity=1),
        properties=["nothing_committed"],
        expect=Violated("nothing_committed", steps=12),
    ),
]
