"""A leader has one proposal in flight, and goes on only when that has won in its own ballot. So a
new leader knows that all reported slots but the last are chosen, and runs phase 2 only for that one.

Source: the Paxos of Ceph's monitors (src/mon/Paxos.cc), where at most one value is uncommitted,
and recovery proposes only that value again.
"""

from ballotproof.spec.nodes.multi_paxos import Chosen, MultiPaxos, Proposal, Role, Submit


class OneInFlight(MultiPaxos):
    def on_request(self, request: Submit) -> None:
        if not self.proposals:  # otherwise the client tries again
            super().on_request(request)

    def is_slot_undecided(self, slot: int) -> bool:
        """To hear that another ballot has won the slot is not enough."""
        return slot in self.proposals

    def become_leader(self) -> None:
        last = max(self.reported, default=0)
        for slot in range(self.applied + 1, last):
            self.learn(Chosen(slot, self.recovered_command(slot)))
        self.role = Role.LEADER
        self.last_slot = last
        if last > 0:
            self.proposals[last] = Proposal(self.ballot, self.recovered_command(last))
        self.promisers = frozenset()
        self.reported = {}
        self.send_heartbeats()


from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.paxos import History


@fact
def slots_before_a_proposal_have_won(h: History, node: OneInFlight) -> bool:
    return all(
        any(c <= b and h.has_won(c, j) for c in h.ballots())
        for b in h.ballots()
        for i in h.slots()
        for j in h.slots()
        if b.proposer == node.me and 1 <= j < i and h.is_proposed(b, i)
    )


@fact
def used_slots_have_won_or_are_in_flight(h: History, node: OneInFlight) -> bool:
    return node.role != Role.LEADER or all(
        (i == node.last_slot and i in node.proposals)
        or any(c <= node.ballot and h.has_won(c, i) for c in h.ballots())
        for i in h.slots()
        if 1 <= i <= node.last_slot
    )
