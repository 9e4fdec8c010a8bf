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


from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.paxos import History


@fact
def tail_is_free(h: History, sender: Id, to: Id, m: StartView) -> bool:
    return all(h.is_free(m.ballot, i) for i in h.slots() if i > m.last)


@fact
def only_dead_votes_are_forgotten(h: History, node: TruncateTail) -> bool:
    return all(
        (i in node.accepted and node.accepted[i].ballot >= c)
        or any(c < b and h.has_joined(node.me, b) and h.is_free(b, i) for b in h.ballots())
        for i in h.slots()
        for c in h.ballots()
        if h.has_voted(node.me, c, i)
    )
