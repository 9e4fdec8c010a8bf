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
