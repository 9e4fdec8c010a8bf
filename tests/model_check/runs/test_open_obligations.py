"""An open obligation is shown as one step, from a state that need not be reachable."""

from ballotproof import Model, Proof, Protocol, action, invariant, require
from ballotproof.model_check.induction.solving.prover import ProverSettings
from ballotproof.model_check.runs.proving.open_obligations import find_cti_in_tiny_instance
from ballotproof.model_check.runs.proving.prove import prove


class Twins(Protocol):
    n: int
    twin: int

    def init(self) -> None:
        self.n = 0
        self.twin = 0

    @action
    def grow(self) -> None:
        require(self.n < 2)
        self.n += 1
        self.twin += 1

    @action
    def look(self) -> None:
        require(self.n == self.twin or 1 // (self.n - self.n) > 0)

    @invariant
    def small(self) -> bool:
        return self.twin <= 2


def test_an_error_of_another_step_in_that_state_is_not_reported():
    proof = Proof(name="p", protocol=Twins, of=Twins, instances=[Model(name="m", protocol=Twins)])
    found = find_cti_in_tiny_instance(prove(proof, ProverSettings(thorough=False), cache=False))
    assert [x.action for x in found.behaviour.steps] == ["grow"]
