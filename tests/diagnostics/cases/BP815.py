"""A ranking whose helpful action is not assumed to be fair."""

from __future__ import annotations

from ballotproof.spec.lang import Proof, Protocol, Ranking, action, eventually


class Door(Protocol):
    is_open: bool

    def init(self) -> None:
        self.is_open = False

    @action
    def push(self) -> None:
        self.is_open = True

    def is_shut(self) -> bool:
        return not self.is_open

    @eventually
    def opens(self) -> bool:
        return self.is_open


PROOFS = [
    Proof(
        name="any size",
        protocol=Door,
        of=Door,
        rankings=[Ranking(of=Door.opens, rank=Door.is_shut, helpful={Door.push: Door.is_shut})],
    )
]
