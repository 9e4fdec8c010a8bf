"""SingleDecree, with another prepare."""

from __future__ import annotations

from dataclasses import replace

from ballotproof import action
from ballotproof.spec.paxos.single_decree import MODELS as KNOWN
from ballotproof.spec.paxos.single_decree import Prepare, SingleDecree
from ballotproof.spec.voting import Ballot


class MySingleDecree(SingleDecree):
    """SingleDecree, but for one rule."""

    @action
    def prepare(self, b: Ballot) -> None:
        """Phase 1a. Anyone may start any ballot at any time: that alone decides nothing."""
        self.sent.add(Prepare(b))


MODELS = [
    replace(model, protocol=MySingleDecree, expect=None)
    for model in KNOWN
    if model.protocol is SingleDecree and not model.slow
]
