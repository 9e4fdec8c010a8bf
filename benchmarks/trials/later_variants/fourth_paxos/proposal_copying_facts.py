"""Proposal copying: a proposer that hears of a higher proposal runs phase 2 for it, in the rival's
ballot, and does not outbid it.

Source: H. Howard, "Distributed consensus revised" (thesis, 2019), chapter 3, proposal copying.
"""

from ballotproof import record
from ballotproof.spec.nodes.paxos import Accept, Accepted, Id, Message, Paxos, Prepare, Propose


@record
class Outbid:
    proposal: Accept  # the sender has voted for it


class ProposalCopying(Paxos):
    copied: Accept | None = None  # a rival's proposal that this node drives on
    holders: frozenset[Id] = frozenset()  # who has voted for it

    def on_request(self, request: Propose) -> None:
        self.copied = None
        self.holders = frozenset()
        super().on_request(request)

    def on_prepare(self, sender: Id, m: Prepare) -> None:
        if self.accepted is not None and self.accepted.ballot > m.ballot:
            self.send(sender, Outbid(self.accepted))
        else:
            super().on_prepare(sender, m)

    def on_outbid(self, sender: Id, m: Outbid) -> None:
        if self.wanted is None or m.proposal.ballot <= self.ballot:
            return
        self.wanted = None
        self.highest = None
        self.replies = frozenset()
        self.copied = m.proposal
        self.holders = frozenset({sender})
        self.broadcast(m.proposal)

    def on_accepted(self, sender: Id, m: Accepted) -> None:
        if self.copied is not None and m.ballot == self.copied.ballot:
            self.holders |= {sender}
            if self.is_phase_2_quorum(self.holders):
                self.output(self.copied.value)
                self.copied = None
                self.holders = frozenset()
        else:
            super().on_accepted(sender, m)

    def on_message(self, sender: Id, message: Message | Outbid) -> None:
        if isinstance(message, Outbid):
            self.on_outbid(sender, message)
        else:
            super().on_message(sender, message)


from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.paxos import History


@fact
def outbid_is_a_vote(h: History, sender: Id, to: Id, m: Outbid) -> bool:
    p = m.proposal
    return h.proposes(p.ballot, 1, p.value) and h.has_voted(sender, p.ballot, 1)


@fact
def holders_have_voted_for_the_copy(h: History, node: ProposalCopying) -> bool:
    p = node.copied
    return p is None or (
        h.proposes(p.ballot, 1, p.value) and all(h.has_voted(s, p.ballot, 1) for s in node.holders)
    )
