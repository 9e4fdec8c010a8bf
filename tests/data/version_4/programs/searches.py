"""Subclasses of the finite clusters of both cores, with instances of their own."""
from ballotproof import Model
from ballotproof.proofs.impl.searches import multi_paxos, raft


class Pair(raft.RaftCluster):
    """Two servers of Raft."""


class Couple(multi_paxos.MultiPaxosCluster):
    """Two servers of Multi-Paxos."""


BOUNDS = {"max_restarts": 0, "max_requests": 1, "in_flight": 1, "window": 1}
OPTIONS = {"pre_vote": False, "check_quorum": False, "leases": False}
MODELS = [
    Model(name="pair", protocol=Pair, sizes={raft.Id: 2},
          constants={**BOUNDS, **OPTIONS, "candidates": 1, "max_term": 1}),
    Model(name="couple", protocol=Couple, sizes={multi_paxos.Id: 2, multi_paxos.Command: 1},
          constants={**BOUNDS, "max_ballots": 1}),
]
