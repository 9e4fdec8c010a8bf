"""A new leader puts its clients' next commands into the gaps of the log. Only the gaps that are
still open at its next heartbeat get no-ops.

Source: L. Lamport, "Paxos Made Simple" (2001), section 3: "The leader could take the next two
commands requested by clients to be commands 136 and 137."
"""

from ballotproof.spec.nodes.multi_paxos import Command, MultiPaxos, Proposal, Role


class CommandsInGaps(MultiPaxos):
    gaps: frozenset[int] = frozenset()  # free slots below last_slot

    def step_down(self) -> None:
        super().step_down()
        self.gaps = frozenset()

    def become_leader(self) -> None:
        self.role = Role.LEADER
        self.last_slot = max(self.reported, default=0)
        self.gaps = frozenset(
            s for s in range(self.applied + 1, self.last_slot + 1) if s not in self.reported
        )
        for slot, proposal in self.reported.items():
            if slot > self.applied:
                self.proposals[slot] = Proposal(self.ballot, proposal.command)
        self.promisers = frozenset()
        self.reported = {}
        self.send_heartbeats()

    def propose(self, command: Command | None) -> None:
        if self.gaps:
            slot = min(self.gaps)
            self.gaps -= {slot}
            self.proposals[slot] = Proposal(self.ballot, command)
            self.send_if_in_window(slot)
        else:
            super().propose(command)

    def on_timeout(self, timer: str) -> None:
        if self.role == Role.LEADER:
            for slot in self.gaps:
                self.proposals[slot] = Proposal(self.ballot, None)
            self.gaps = frozenset()
        super().on_timeout(timer)


from ballotproof.spec.machine.language import fact
from ballotproof.spec.machine.paxos import History


@fact
def gaps_are_free_and_unused(h: History, node: CommandsInGaps) -> bool:
    return all(
        node.role == Role.LEADER
        and 1 <= slot <= node.last_slot
        and slot not in node.proposals
        and h.is_free(node.ballot, slot)
        and not h.is_proposed(node.ballot, slot)
        for slot in node.gaps
    )
