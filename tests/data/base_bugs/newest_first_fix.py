"""Fixed: promises list entries newest first, so logs of different lengths are merged out of line.

Tracker: https://github.com/Cjen1/OCons/pull/21 (commit e6b6e52)

Kind: safety bug.

Failing run before the fix: n1 has c1 chosen in slot 1 by all and c2 in slot 2 by itself and n3,
and applies both. n2 runs phase 1 and merges its own list [c1] with the list [c2, c1] of n3
position by position; the ballots tie, so it gets [c1, c1]. It has c1 chosen in slot 2, which
violates agreement.

Note: The real lists have no gaps and begin after the candidate's commit index; these begin at
slot 1.

The fix: The lists run from the oldest entry to the newest, so that equal positions are equal
slots.
"""

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.multi_paxos import MODELS as KNOWN
from ballotproof.spec.nodes.multi_paxos import (
    Command,
    Id,
    MultiPaxos,
    MultiPaxosCluster,
    Prepare,
    Promise,
)


class NewestFirstNode(MultiPaxos):
    def counterpart(self, number: int, length: int) -> int:
        """Turn a slot into a position of a promised list, or back."""
        return number

    def on_prepare(self, sender: Id, m: Prepare) -> None:
        if self.may_join(m.ballot):
            self.join(m.ballot)
            length = max(self.accepted, default=0)
            listed = {
                position: self.accepted[self.counterpart(position, length)]
                for position in range(1, length + 1)
                if self.counterpart(position, length) in self.accepted
            }
            self.send(sender, Promise(m.ballot, listed))

    def recovered_command(self, slot: int) -> Command | None:
        return super().recovered_command(self.counterpart(slot, self.last_slot))


class NewestFirst(MultiPaxosCluster, Cluster[NewestFirstNode]): ...


MODELS = [replace(model, protocol=NewestFirst, expect=None) for model in KNOWN]
