"""A method is compiled from other text than its file has."""

from __future__ import annotations

from pathlib import Path

from ballotproof.spec.lang import *


class Node(Sort):
    """A machine."""


class OtherText(Protocol):
    done: bool

    def init(self) -> None:
        self.done = False

    @action
    def finish(self) -> None:
        self.done = True

    @invariant
    def safe(self) -> bool:
        return True


if "COPY" not in globals():
    COPY = Path(__file__).read_text().replace("return " + "True", "return False")
    exec(compile(COPY, __file__, "exec"))

MODELS = [Model(name="three", protocol=OtherText, sizes={Node: 3})]
PROOFS = [Proof(name="any size", protocol=OtherText, of=OtherText, instances=MODELS)]
