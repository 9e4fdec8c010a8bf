"""Why Bracha's broadcast is safe: only one value collects a quorum of echoes.

**Theorem** If at most *f* of *n* > 3 *f* nodes are faulty, then correct replicas deliver the same
value, which is the sender's if that is correct (:mod:`ballotproof.spec.byzantine.bracha`).

**Idea** A replica *echoes* the sender's value to all. It announces that it is *ready* for a value
that is *supported*: a quorum has echoed it, or *f* + 1 replicas are ready for it. Two sets of more
than (*n* + *f*) / 2 replicas share a correct one, which echoes only once. The prover derives that
from the thresholds.

**The argument**

1. A correct replica echoes one value (`one_echo`), the sender's if that is correct
   (`echoes_follow_sender`).
2. The first correct replica that is ready for a value has seen a quorum of echoes
   (`ready_after_echoes`).
3. Of the 2 *f* + 1 replicas that are ready for a delivered value, *f* + 1 are correct (`totality`).
   So each delivered value has a quorum of echoes, and there is only one such value (`agreement`).
"""

from __future__ import annotations

from ...spec.byzantine.bracha import Bracha, Echo, Ready, Replica
from ...spec.consensus import Value
from ...spec.lang import Model, Proof, invariant


class BrachaProof(Bracha):
    """Bracha's broadcast, with the origin of each message."""

    @invariant
    def one_echo(self) -> bool:
        """A correct replica echoes at most one value.

        Holds because it echoes only if it has not done so yet.
        """
        return all(
            m.value == n.value
            for m in self.sent.of(Echo)
            for n in self.sent.of(Echo)
            if m.sender == n.sender
        )

    @invariant
    def ready_after_echoes(self) -> bool:
        """A correct replica is ready only for a value that a quorum has echoed.

        Holds because it has seen that quorum, or f + 1 ready replicas, of which one is correct.
        """
        return all(self.has_echo_quorum(m.value) for m in self.sent.of(Ready))

    @invariant
    def echoes_follow_sender(self) -> bool:
        """If the sender is correct, correct replicas echo only its value.

        Holds because a supported value has an earlier correct echo, by `ready_after_echoes`.
        """
        return self.sender in self.faulty or all(
            self.initial == m.value for m in self.sent.of(Echo)
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=BrachaProof,
        of=Bracha,
        lemmas={
            "agreement": ("totality", "ready_after_echoes", "one_echo"),
            "integrity": ("totality", "ready_after_echoes", "echoes_follow_sender"),
        },
        instances=[
            Model(
                name="4 replicas",
                protocol=BrachaProof,
                sizes={Replica: 4, Value: 2},
                constants={"f": 1, "faulty": {4}, "sender": 1},
            )
        ],
    ),
]
