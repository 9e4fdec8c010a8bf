"""A proof that names a refinement mapping which its class does not have."""

from __future__ import annotations

from ballotproof.spec.lang import Proof, Protocol, action


class Door(Protocol):
    is_open: bool

    def init(self) -> None:
        self.is_open = False

    @action
    def push(self) -> None:
        self.is_open = True


PROOFS = [Proof(name="any size", protocol=Door, of=Door, refinements=["gate"])]
