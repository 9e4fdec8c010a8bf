"""The intermediate properties of Raft and Paxos: the steps of the papers' arguments for safety.

**Problem** A bug may do its damage long before two nodes disagree, and a search that reaches the
damage may still miss the few further rounds that expose it.

**Claim** The bases keep these properties. A variant need not, so a run that breaks one is only a
*near miss*: ``ballotproof check`` goes on from there, and fails only if a guarantee breaks.

**Source** D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014),
section 5.4.3. L. Lamport, "Paxos Made Simple" (2001), section 2.2.

**Modelled** These classes add no state and no step, so ``check`` combines them with each variant of
their base. They are no part of the bases' models or proofs.
"""

from __future__ import annotations

from ..lang import invariant
from . import multi_paxos, paxos, raft
from .raft_snapshots import SnapshotsCluster


class RaftIntermediate(raft.RaftCluster):
    """Why no later leader overwrites a committed entry."""

    def holds_entry(self, s: raft.Id, index: int, term: int) -> bool:
        return self.nodes[s].term_at(index) == term

    def lacks_committed_entry(self, s: raft.Id) -> bool:
        return any(
            isinstance(a, self.AppliedOutput) and not self.holds_entry(s, a.index, a.entry.term)
            for _, a in self.outputs
        )

    def would_vote_for(self, voter: raft.Id, s: raft.Id) -> bool:
        """Section 5.4.1: the candidate's log is at least as up to date."""
        own, other = len(self.nodes[voter].log), len(self.nodes[s].log)
        own_term, other_term = self.nodes[voter].term_at(own), self.nodes[s].term_at(other)
        return other_term > own_term or (other_term == own_term and other >= own)

    @invariant
    def leader_completeness(self) -> bool:
        """A leader of the latest term has every committed entry."""
        return not any(
            self.nodes[s].role == raft.Role.LEADER
            and all(self.nodes[x].current_term <= self.nodes[s].current_term for x in raft.Id)
            and self.lacks_committed_entry(s)
            for s in raft.Id
        )

    @invariant
    def committed_entry_stays_on_quorum(self) -> bool:
        """So many servers keep a committed entry that none without it can be elected."""
        return not any(
            self.lacks_committed_entry(s)
            and self.nodes[s].is_election_quorum(
                frozenset(x for x in raft.Id if self.would_vote_for(x, s))
            )
            for s in raft.Id
        )


class SnapshotsIntermediate(SnapshotsCluster, RaftIntermediate):
    """The same, where a snapshot stands for its entries."""

    def holds_entry(self, s: raft.Id, index: int, term: int) -> bool:
        compacted: int = self.nodes[s].snapshot.index  # type: ignore[attr-defined]  # the nodes have snapshots
        return index <= compacted or self.nodes[s].term_at(index) == term


class PaxosIntermediate(paxos.PaxosCluster):
    """Why every later proposal has the chosen value."""

    def has_accepted_value(self, n: paxos.Id, value: paxos.Value) -> bool:
        accepted = self.nodes[n].accepted
        return accepted is not None and accepted.value == value

    @invariant
    def chosen_value_stays_on_quorum(self) -> bool:
        """Every quorum of phase 1 has an acceptor that would report a learned value."""
        return not any(
            isinstance(v, self.ValueOutput)
            and self.nodes[n].is_phase_1_quorum(
                frozenset(x for x in paxos.Id if not self.has_accepted_value(x, v))
            )
            for n, v in self.outputs
        )


class MultiPaxosIntermediate(multi_paxos.MultiPaxosCluster):
    """The same for each slot."""

    def has_accepted_command(
        self, n: multi_paxos.Id, slot: int, command: multi_paxos.Command | None
    ) -> bool:
        return slot in self.nodes[n].accepted and self.nodes[n].accepted[slot].command == command

    @invariant
    def chosen_command_stays_on_quorum(self) -> bool:
        """Every quorum of phase 1 has an acceptor that would report an applied command."""
        return not any(
            isinstance(a, self.AppliedOutput)
            and self.nodes[n].is_phase_1_quorum(
                frozenset(
                    x for x in multi_paxos.Id if not self.has_accepted_command(x, a.slot, a.command)
                )
            )
            for n, a in self.outputs
        )
