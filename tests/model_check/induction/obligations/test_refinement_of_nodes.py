"""Node code refines a specification, with one handler for several of its steps."""

import pytest

from ballotproof import (
    Cluster,
    Durable,
    Map,
    Model,
    Node,
    Proof,
    Protocol,
    Sort,
    action,
    constraint,
    fill,
    record,
    refines,
    require,
)
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving.prove import prove
from tests.agree.failing_runs import fails_in_a_run


class Id(Sort):
    pass


class Terms(Protocol):
    term: Map[Id, int]
    voted: Map[Id, bool]

    def init(self) -> None:
        self.term = fill(Id, 0)
        self.voted = fill(Id, False)

    @action
    def advance(self, node: Id) -> None:
        self.term[node] += 1
        self.voted[node] = False

    @action
    def vote(self, node: Id) -> None:
        require(not self.voted[node])
        self.voted[node] = True


class WithSequences(Terms):
    @action
    def campaign(self, node: Id) -> None:
        self.advance(node)
        self.vote(node)


@record
class Campaign:
    pass


class Candidate(Node[Id, Campaign]):
    term: Durable[int] = 0
    voted: Durable[bool] = False

    def on_request(self, request: Campaign) -> None:
        self.term += 1
        self.voted = True


class Candidates(Cluster[Candidate]):
    @constraint
    def few(self) -> bool:
        return all(self.nodes[a].term < 2 for a in Id)

    @refines(Terms)
    def single(self) -> Terms:
        return Terms(
            term=Map({a: self.nodes[a].term for a in Id}),
            voted=Map({a: self.nodes[a].voted for a in Id}),
        )

    @refines(WithSequences)
    def several(self) -> WithSequences:
        return WithSequences(
            term=Map({a: self.nodes[a].term for a in Id}),
            voted=Map({a: self.nodes[a].voted for a in Id}),
        )


@pytest.mark.parametrize(
    ("mapping", "left"), [("several", []), ("single", ["request/single_step"])]
)
def test_a_handler_takes_a_sequence_of_steps(mapping, left):
    model = Model(name="one", protocol=Candidates, sizes={Id: 1})
    proof = Proof(
        name="nodes", protocol=Candidates, of=Candidates, instances=[model], refinements=[mapping]
    )
    assert fails_in_a_run(model, f"request/{mapping}_step", states=20) == bool(left)
    result = prove(proof, ProverSettings(thorough=False), cache=False)
    assert f"request/{mapping}_step" in result.results
    assert [x.name for x in result.unproved] == left
