"""Why reconfigurable Multi-Paxos is safe: all servers agree on the group that decides a slot.

**Theorem** No two servers execute different entries in one slot, and all who know the group of a
slot know the same (:mod:`ballotproof.spec.paxos.reconfiguration`). A slot's *group* is the set of
servers that vote on it, and a change of the group takes effect a fixed number of slots later.
Safety does not depend on that number, so the theorem is about ``AnyDelay``, which allows any fixed
rule for the delay.

**The argument**

1. *A slot has one group.* The ghost field ``deciders`` records the group that the slot's proposers
   used. A proposer has executed all slots that determine the group, so its view never changes
   (`proposers_know_deciders`). Servers agree on those slots, and so on the group
   (`deciders_known`).
2. *Within a slot it is Paxos*, with the majorities of that group as quorums (`proposals_safe`). A
   server that has forgotten its vote in a slot neither reports nor votes there again.
3. *Only chosen entries are executed* (`executed_chosen`), whether from votes or from a snapshot. So
   servers agree on this slot too, which step 1 needs for the later ones.
"""

from __future__ import annotations

from ...spec.lang import Map, Model, Proof, action, any_set, explicit, fill, invariant
from ...spec.paxos.multi import Command, Slot
from ...spec.paxos.reconfiguration import (
    Accept,
    Accepted,
    AnyDelay,
    Entry,
    Founders,
    Group,
    Heard,
    Promise,
    Server,
    Vote,
)
from ...spec.voting import Ballot


class ReconfigurationProof(AnyDelay):
    """Reconfigurable Multi-Paxos, with the group of each slot that has a proposal."""

    deciders: Map[Slot, frozenset[Server]]  # the group that the slot's first proposer used

    def init(self) -> None:
        super().init()
        self.deciders = fill(Slot, frozenset[Server]())

    def record_deciders(self, b: Ballot, s: Slot) -> None:
        """Record the group of the first proposal in a slot."""
        n = self.leader[b]
        if n is not None and not any(m.slot == s for m in self.sent.of(Accept)):
            self.deciders[s] = self.group(n, s)

    @action
    def repropose(self, b: Ballot, s: Slot, e: Entry) -> None:
        self.record_deciders(b, s)
        super().repropose(b, s, e)

    @action
    def fill_gap(self, b: Ballot, s: Slot) -> None:
        self.record_deciders(b, s)
        super().fill_gap(b, s)

    @action
    def propose(self, b: Ballot, s: Slot, c: Command) -> None:
        self.record_deciders(b, s)
        super().propose(b, s, c)

    @action
    def reconfigure(self, b: Ballot, s: Slot, g: Group) -> None:
        self.record_deciders(b, s)
        super().reconfigure(b, s, g)

    def is_majority(self, s: Slot, who: frozenset[Server]) -> bool:
        """They are more than half of the deciders of slot s."""
        return 2 * len(self.deciders[s] & who) > len(self.deciders[s])

    # ----------------------------------------------------------------------------- acceptors
    def has_joined(self, n: Server, b: Ballot) -> bool:
        """Server n has joined ballot b, or a higher one."""
        joined = self.promised[n]
        return joined is not None and b <= joined

    def was_proposed(self, s: Slot, vote: Vote | None) -> bool:
        """The vote, if there is one, is for a proposal in slot s."""
        return vote is None or Accept(vote.ballot, s, vote.entry) in self.sent

    def covers(self, vote: Vote | None, m: Accepted) -> bool:
        """The vote is in the ballot of m, or a higher one."""
        return vote is not None and m.ballot <= vote.ballot

    @invariant
    def votes_proposed(self) -> bool:
        """A server remembers only votes for proposals.

        Holds because it votes only on receiving one.
        """
        return all(self.was_proposed(s, self.vote[n, s]) for n in Server for s in Slot)

    @invariant
    def votes_ordered(self) -> bool:
        """Until a server executes a slot, it remembers its highest vote there.

        Holds because it joins each ballot in which it votes, and votes in no lower one. A snapshot
        drops only votes in slots that it executes (`snapshots_executed`).
        """
        return all(
            self.has_joined(m.server, m.ballot)
            and (
                self.executed[m.server, m.slot] is not None
                or self.covers(self.vote[m.server, m.slot], m)
            )
            for m in self.sent.of(Accepted)
        )

    @invariant
    def promises_kept(self) -> bool:
        """A server stays in or above a ballot that it promised, and reports an earlier proposal.

        Holds because it joins with the promise, and reports its own vote (`votes_proposed`).
        """
        return all(
            self.has_joined(m.server, m.ballot)
            and self.was_proposed(m.slot, m.vote)
            and (m.vote is None or m.vote.ballot < m.ballot)
            for m in self.sent.of(Promise)
        )

    @invariant
    def promises_truthful(self) -> bool:
        """A promise reports the sender's highest vote below its ballot.

        Holds because the sender remembers that vote (`votes_ordered`), and casts no lower one
        afterwards (`promises_kept`).
        """
        return all(
            self.covers(m.vote, x)
            for m in self.sent.of(Promise)
            for x in self.sent.of(Accepted)
            if x.server == m.server and x.slot == m.slot and x.ballot < m.ballot
        )

    @invariant
    def snapshots_executed(self) -> bool:
        """A server has executed all slots of its snapshots.

        Holds because it executes in order (`executed_in_order`).
        """
        return all(
            self.executed[n, t] is not None for n, s in self.snapshots for t in Slot if t <= s
        )

    # -------------------------------------------------------------------------------- groups
    @invariant
    def proposers_know_deciders(self) -> bool:
        """A leader that has proposed in a slot knows the slot's group, and that group equals the
        recorded deciders.

        Holds because a later proposer agrees with the first (`deciders_known`), and a snapshot
        changes no executed entry (`replicas_equal`, `snapshots_executed`).
        """
        return all(self.knows_deciders(self.leader[m.ballot], m.slot) for m in self.sent.of(Accept))

    def knows_deciders(self, n: Server | None, s: Slot) -> bool:
        """There is a server n, and the group that it knows for slot s is the deciders."""
        return n is not None and self.knows_group(n, s) and self.group(n, s) == self.deciders[s]

    @invariant
    def deciders_known(self) -> bool:
        """If a slot has a proposal, every server that knows the slot's group finds it equal to the
        recorded deciders.

        Holds because the server has executed the same earlier entries as the proposer. This uses
        `proposers_know_deciders` and `replicas_equal`.
        """
        return all(
            self.group(n, m.slot) == self.deciders[m.slot]
            for m in self.sent.of(Accept)
            for n in Server
            if self.knows_group(n, m.slot)
        )

    # ------------------------------------------------------------------------------- choices
    def abstainers(self, c: Ballot, s: Slot) -> frozenset[Server]:
        """The servers that have left ballot c behind without a vote in slot s."""
        return frozenset(
            n
            for n in Server
            if self.has_joined(n, c)
            and self.promised[n] != c
            and not any(
                x.server == n and x.ballot == c and x.slot == s for x in self.sent.of(Accepted)
            )
        )

    @invariant
    def proposals_safe(self) -> bool:
        """Each ballot below a proposal has proposed the same entry, or a majority abstains from it.

        Holds because the leader heard from a majority (`deciders_known`), which abstains above the
        highest vote reported (`promises_kept`, `promises_truthful`). That vote's proposal is safe.
        """
        return all(
            Accept(c, m.slot, m.entry) in self.sent
            or self.is_majority(m.slot, self.abstainers(c, m.slot))
            for m in self.sent.of(Accept)
            for c in Ballot
            if c < m.ballot
        )

    @invariant
    def majorities_bind(self) -> bool:
        """If a majority has voted for a proposal, every proposal for that slot in the same or a
        higher ballot has the same entry.

        Holds because another entry could be proposed only if a majority had left that ballot
        without voting, and two majorities of one group intersect. This uses `proposals_safe` and
        `one_entry_per_ballot`.
        """
        return all(
            x.entry == y.entry
            for x in self.sent.of(Accept)
            if self.is_majority(x.slot, self.voters(x))
            for y in self.sent.of(Accept)
            if x.slot == y.slot and x.ballot <= y.ballot
        )

    @invariant
    def executed_chosen(self) -> bool:
        """A majority of the deciders has voted for each executed entry.

        Holds because a server knows the group of its next slot (`deciders_known`), and a snapshot
        has only executed entries.
        """
        return all(
            any(
                m.slot == s
                and m.entry == self.executed[n, s]
                and self.is_majority(s, self.voters(m))
                for m in self.sent.of(Accept)
            )
            for n in Server
            for s in Slot
            if self.executed[n, s] is not None
        )


PROPOSALS = ("repropose", "fill_gap", "propose", "reconfigure")

PROOFS = [
    Proof(
        name="any size",
        protocol=ReconfigurationProof,
        of=AnyDelay,
        instances=[
            Model(
                name=f"2 servers, 2 ballots, 2 slots, a window of {window}",
                protocol=ReconfigurationProof,
                sizes={Server: 2, Ballot: 2, Slot: 2, Command: 1},
                quorums={Founders: explicit({1}), Group: explicit({2}), Heard: any_set},
                constants={"window": window, "delayed": delayed},
            )
            for window, delayed in ((1, set[tuple[int, int]]()), (2, {(0, 1)}))
        ],
        slow=True,
        lemmas={
            "any state/deciders_known": ("proposers_know_deciders", "replicas_equal"),
            "any state/majorities_bind": ("proposals_safe", "one_entry_per_ballot"),
            "any state/replicas_equal": ("executed_chosen", "majorities_bind"),
            "any state/one_group_for_a_slot": ("replicas_equal",),
            "any state/choices_bind": ("majorities_bind", "deciders_known"),
            **{f"{x}/executed_chosen": ("executed_chosen",) for x in PROPOSALS},
            **{f"{x}/proposers_know_deciders": ("deciders_known",) for x in PROPOSALS},
            "execute/proposers_know_deciders": ("proposers_know_deciders",),
            "execution_stable": ("replicas_equal", "snapshots_executed"),
            "executed_in_order": ("snapshots_executed",),
        },
    ),
]
