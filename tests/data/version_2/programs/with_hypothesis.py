from collections import defaultdict
from dataclasses import dataclass

from hypothesis import given, settings

from ballotproof import Model
from ballotproof.spec.raft.election import Election, Server, Term
from ballotproof.strategies import Behaviour, behaviours

THREE = Model(name="three", protocol=Election, sizes={Server: 3, Term: 4})


@dataclass
class Voter:
    term: int = 0
    voted_for: object = None

    def hear(self, term: int, candidate: object = None) -> None:
        if term > self.term:
            self.term, self.voted_for = term, None
        if term == self.term and self.voted_for is None:
            self.voted_for = candidate


@settings(max_examples=20)
@given(behaviours(THREE, max_steps=30))
def test_votes_as_raft_does(run: Behaviour) -> None:
    voters: dict[Server, Voter] = defaultdict(Voter)
    for step in run.steps:
        match step.action, step.arguments:
            case "timeout", {"s": s, "t": t}:
                voters[s].hear(t.index, s)
            case "handle_request_vote", {"m": m}:
                voters[m.dest].hear(m.term.index, m.source)
            case "handle_vote", {"m": m}:
                voters[m.dest].hear(m.term.index)
            case _:
                pass
        for s, voter in voters.items():
            assert voter.voted_for == step.state["voted_for"][s]


test_votes_as_raft_does()
