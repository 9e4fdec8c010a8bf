"""The property `step_composed` of each core, without the rest of its proof."""

from ballotproof.proofs.impl.paxos.multi_stages import Outcomes as MultiOutcomes
from ballotproof.proofs.impl.paxos.multi_stages import is_composed as is_multi_composed
from ballotproof.proofs.impl.raft_core.stages import Outcomes, is_composed
from ballotproof.spec.lang import Const, Proof, Protocol, action, invariant


class Idle(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True


class Raft(Idle):
    outcomes = Const[Outcomes]()

    @invariant
    def step_composed(self) -> bool:
        return is_composed(self.outcomes)


class Multi(Idle):
    outcomes = Const[MultiOutcomes]()

    @invariant
    def step_composed(self) -> bool:
        return is_multi_composed(self.outcomes)


PROOFS = [Proof(name="any", protocol=x, of=x, triggers="reads") for x in (Raft, Multi)]
