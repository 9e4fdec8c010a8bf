"""A new leader announces where the recovered log ends, and acceptors delete their older votes
beyond that slot, so that these do not come back as ghost entries under a later leader.

Source: STARTVIEW in B. Liskov and J. Cowling, "Viewstamped Replication Revisited" (2012); the
StartWorking record of OceanBase's Multi-Paxos has the same purpose.
"""

from ballotproof import record
from ballotproof.spec.nodes.multi_paxos import Ballot, Id, Message, MultiPaxos


@record
class StartView:
    ballot: Ballot
    last: int  # phase 1 has found no vote after this slot


class TruncateTail(MultiPaxos):
    def become_leader(self) -> None:
        super().become_leader()
        self.broadcast(StartView(self.ballot, self.last_slot))

    def on_start_view(self, m: StartView) -> None:
        if self.may_join(m.ballot):
            self.join(m.ballot)
            self.accepted = {
                slot: vote
                for slot, vote in self.accepted.items()
                if slot <= m.last or vote.ballot >= m.ballot
            }

    def on_message(self, sender: Id, message: Message | StartView) -> None:
        if isinstance(message, StartView):
            self.on_start_view(message)
        else:
            super().on_message(sender, message)
