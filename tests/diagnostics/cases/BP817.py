"""Two lemmas that follow from each other."""

from __future__ import annotations

from ballotproof.spec.lang import Proof, Protocol, action, lemma


class Door(Protocol):
    is_open: bool

    def init(self) -> None:
        self.is_open = False

    @action
    def push(self) -> None:
        self.is_open = True


class Lemmas(Door):
    @lemma(follows_from=["never_open"])
    def always_shut(self) -> bool:
        return not self.is_open

    @lemma(follows_from=[always_shut])
    def never_open(self) -> bool:
        return not self.is_open


PROOFS = [Proof(name="any size", protocol=Lemmas, of=Door)]
