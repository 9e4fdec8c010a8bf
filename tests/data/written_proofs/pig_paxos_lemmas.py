"""Why PigPaxos is safe. All but the assumption and the last three lemmas are from `--write`."""

from __future__ import annotations

from ballotproof.spec.lang import action, assumption, lemma
from ballotproof.proofs.nodes.multi_paxos import Set, require
from ballotproof.spec.nodes.multi_paxos import (
    Accept,
    Accepted,
    Applied,
    Ballot,
    CatchUp,
    Chosen,
    Command,
    Heartbeat,
    Id,
    MultiPaxos,
    Prepare,
    Promise,
    Proposal,
    Quorum,
    Role,
    Submit,
)
from pig_paxos import Pig, PigNode, Relay, Votes


class PigWithRelay(Pig):
    @assumption
    def has_relay(self) -> bool:
        """A leader without peers has no relay to choose."""
        return len(Id) >= 2


class PigLemmas(PigWithRelay):
    proposed: Set[tuple[Ballot, int, Command | None]]

    voted: Set[tuple[Id, Ballot, int]]

    learned: Set[tuple[int, Command | None]]

    def init(self) -> None:
        super().init()
        self.proposed = Set()
        self.voted = Set()
        self.learned = Set()

    def observe(self, n: Id) -> None:
        for slot, proposal in self.nodes[n].proposals.items():
            self.proposed.add((self.ballot(n), slot, proposal.command))
        for slot, proposal in self.nodes[n].accepted.items():
            self.voted.add((n, proposal.ballot, slot))
        for slot, chosen in self.nodes[n].chosen.items():
            self.learned.add((slot, chosen.command))

    @action
    def receive(
        self,
        node: Id,
        sender: Id,
        message: Prepare
        | Promise
        | Accept
        | Accepted
        | Heartbeat
        | CatchUp
        | Chosen
        | Relay
        | Votes,
    ) -> None:
        require(message in self.inbox(node, sender))
        super().receive(node, sender, message)
        self.observe(node)

    @action
    def timeout(self, node: Id, timer: str) -> None:
        super().timeout(node, timer)
        self.observe(node)

    @action
    def request(self, node: Id, request: Submit, draw: int) -> None:
        super().request(node, request, draw)
        self.observe(node)

    def ballot(self, n: Id) -> Ballot:
        return Ballot(self.nodes[n].round, n)

    def has_joined(self, a: Id, ballot: Ballot) -> bool:
        """The acceptor has promised this ballot or a higher one."""
        promised = self.nodes[a].promised
        return promised is not None and ballot <= promised

    def is_blocked(self, ballot: Ballot, slot: int) -> bool:
        return any(
            (
                all(
                    (
                        self.has_joined(a, ballot)
                        and self.nodes[a].promised != ballot
                        and ((a, ballot, slot) not in self.voted)
                        for a in q
                    )
                )
                for q in Quorum
            )
        )

    @lemma
    def proposals_recorded(self) -> bool:
        """Only a leader has open proposals. They are recorded, and lie in slots that it has used.

        Holds because each step records them, and a node drops them when it steps down.
        """
        return all(
            (
                self.nodes[n].role == Role.LEADER
                and slot <= self.nodes[n].last_slot
                and ((self.ballot(n), slot, proposal.command) in self.proposed)
                for n in Id
                for slot, proposal in self.nodes[n].proposals.items()
            )
        )

    @lemma(uses=["proposals_recorded"])
    def ballots_fresh(self) -> bool:
        """No proposal has a ballot whose phase 1 has not ended, or a slot beyond its leader's last.

        Holds because the round is durable, and a leader's last slot only rises
        (`proposals_recorded`).
        """
        return all(
            (
                b.round < self.nodes[b.proposer].round
                or (
                    b.round == self.nodes[b.proposer].round
                    and self.nodes[b.proposer].role != Role.CANDIDATE
                    and (
                        self.nodes[b.proposer].role != Role.LEADER
                        or slot <= self.nodes[b.proposer].last_slot
                    )
                )
                for b, slot, _ in self.proposed
            )
        )

    @lemma(uses=["ballots_fresh", "proposals_recorded"])
    def proposals_unique(self) -> bool:
        """A ballot has at most one command for a slot.

        Holds because its leader uses each slot once (`ballots_fresh`, `proposals_recorded`).
        """
        return all(
            (
                c == d
                for b, i, c in self.proposed
                for other, j, d in self.proposed
                if b == other and i == j
            )
        )

    @lemma(uses=["proposals_recorded"])
    def accepts_proposed(self) -> bool:
        """An Accept message carries a recorded proposal.

        Holds because the leader sends its own (`proposals_recorded`).
        """
        return all(
            (
                (m.ballot, m.slot, m.command) in self.proposed
                for _, _, m in self.sent
                if isinstance(m, Accept)
            )
        )

    @lemma(uses=["accepts_proposed"])
    def accepted_proposed(self) -> bool:
        """What an acceptor has accepted is recorded, and was proposed in a ballot that it has
        joined.

        Holds because it copies the proposal from a message (`accepts_proposed`), and its promise
        only rises.
        """
        return all(
            (
                (p.ballot, slot, p.command) in self.proposed
                and (a, p.ballot, slot) in self.voted
                and self.has_joined(a, p.ballot)
                for a in Id
                for slot, p in self.nodes[a].accepted.items()
            )
        )

    @lemma(uses=["accepted_proposed"])
    def votes_remembered(self) -> bool:
        """For each of its votes, an acceptor remembers one in that slot that is at least as high.

        Holds because they are durable, and it accepts nothing below its promise
        (`accepted_proposed`).
        """
        return all(
            (
                slot in self.nodes[a].accepted and b <= self.nodes[a].accepted[slot].ballot
                for a, b, slot in self.voted
            )
        )

    @lemma(uses=["accepted_proposed"])
    def votes_proposed(self) -> bool:
        """An acceptor votes only for a proposal.

        Holds because it records what it has accepted (`accepted_proposed`).
        """
        return all(
            (
                any((other == b and j == i for other, j, _ in self.proposed))
                for _, b, i in self.voted
            )
        )

    @lemma
    def replies_voted(self) -> bool:
        """The sender of an Accepted message has voted.

        Holds because one step does both.
        """
        return all(
            (
                (a, m.ballot, m.slot) in self.voted
                for a, _, m in self.sent
                if isinstance(m, Accepted)
            )
        )

    @lemma(uses=["accepted_proposed"])
    def promises_kept(self) -> bool:
        """The sender of a promise has joined its ballot, and reports real proposals of no higher
        one.

        Holds because it reports what it has accepted (`accepted_proposed`).
        """
        return all(
            (
                self.has_joined(a, m.ballot)
                and all(
                    (
                        (p.ballot, slot, p.command) in self.proposed and p.ballot <= m.ballot
                        for slot, p in m.accepted.items()
                    )
                )
                for a, _, m in self.sent
                if isinstance(m, Promise)
            )
        )

    @lemma(uses=["votes_remembered", "promises_kept", "accepted_proposed"])
    def promises_complete(self) -> bool:
        """In each slot, a promise reports a proposal at least as high as any vote of its sender
        below its ballot.

        Holds because the sender remembers earlier votes (`votes_remembered`), and casts no later
        ones (`promises_kept`, `accepted_proposed`).
        """
        return all(
            (
                slot in m.accepted and b <= m.accepted[slot].ballot
                for a, _, m in self.sent
                if isinstance(m, Promise)
                for voter, b, slot in self.voted
                if voter == a and b < m.ballot
            )
        )

    @lemma(uses=["promises_kept"])
    def reported_proposed(self) -> bool:
        """What is reported to a candidate was proposed, in no higher ballot.

        Holds because it comes from a promise for the candidate's ballot (`promises_kept`).
        """
        return all(
            (
                (p.ballot, slot, p.command) in self.proposed and p.ballot <= self.ballot(n)
                for n in Id
                for slot, p in self.nodes[n].reported.items()
            )
        )

    @lemma(uses=["promises_kept"])
    def promises_counted(self) -> bool:
        """Each acceptor that has answered a candidate has joined its ballot.

        Holds because it has sent a promise (`promises_kept`).
        """
        return all(
            (self.has_joined(a, self.ballot(n)) for n in Id for a in self.nodes[n].promisers)
        )

    @lemma(uses=["promises_complete", "promises_counted", "accepted_proposed"])
    def reported_complete(self) -> bool:
        """In each slot, a candidate knows a proposal at least as high as any lower vote of those
        acceptors.

        Holds because each promise is complete (`promises_complete`), and they cast no later such
        votes (`promises_counted`, `accepted_proposed`).
        """
        return all(
            (
                slot in self.nodes[n].reported and b <= self.nodes[n].reported[slot].ballot
                for n in Id
                for a, b, slot in self.voted
                if a in self.nodes[n].promisers and b < self.ballot(n)
            )
        )

    @lemma(
        uses=[
            "reported_complete",
            "promises_complete",
            "promises_counted",
            "promises_kept",
            "accepted_proposed",
        ]
    )
    def later_slots_free(self) -> bool:
        """A quorum has joined a leader's ballot, and has no lower vote beyond its last slot.

        Holds because it has reported all of them (`reported_complete`, `promises_complete`,
        `promises_counted`, `promises_kept`), and casts no more (`accepted_proposed`).
        """
        return all(
            (
                any((all((self.leaves_free(a, n) for a in q)) for q in Quorum))
                for n in Id
                if self.nodes[n].role == Role.LEADER
            )
        )

    def leaves_free(self, a: Id, n: Id) -> bool:
        return self.has_joined(a, self.ballot(n)) and all(
            (
                slot <= self.nodes[n].last_slot
                for voter, b, slot in self.voted
                if voter == a and b < self.ballot(n)
            )
        )

    @lemma(uses=["proposals_recorded", "later_slots_free"])
    def proposals_prepared(self) -> bool:
        """A quorum has joined the ballot of each proposal.

        Holds because a leader has made it (`proposals_recorded`, `later_slots_free`).
        """
        return all(
            (
                any((all((self.has_joined(a, b) for a in q)) for q in Quorum))
                for b, _, _ in self.proposed
            )
        )

    @lemma(follows_from=["proposals_prepared", "votes_proposed", "ballots_fresh"])
    def overtaken_blocked(self) -> bool:
        """If a node has no proposal yet in a slot where a higher ballot has one, its ballot is
        blocked there.

        Holds because a quorum has joined the higher ballot (`proposals_prepared`), and nobody has
        voted without a proposal (`votes_proposed`, `ballots_fresh`).
        """
        return all(
            (
                self.is_blocked(self.ballot(n), i)
                for high, i, _ in self.proposed
                for n in Id
                if self.ballot(n) < high
                and (
                    self.nodes[n].role == Role.CANDIDATE
                    or (self.nodes[n].role == Role.LEADER and self.nodes[n].last_slot < i)
                )
            )
        )

    @lemma(follows_from=["later_slots_free"])
    def later_slots_blocked(self) -> bool:
        """Beyond a leader's last slot, every lower ballot is blocked.

        Holds because a quorum has no vote there (`later_slots_free`).
        """
        return all(
            (
                self.is_blocked(low, i)
                for low, i, _ in self.proposed
                for n in Id
                if self.nodes[n].role == Role.LEADER
                and low < self.ballot(n)
                and (self.nodes[n].last_slot < i)
            )
        )

    @lemma(
        uses=[
            "promises_counted",
            "promises_kept",
            "later_slots_blocked",
            "reported_complete",
            "promises_complete",
            "reported_proposed",
            "proposals_unique",
            "overtaken_blocked",
        ]
    )
    def proposals_safe(self) -> bool:
        """If two proposals for a slot differ, the lower ballot is blocked there.

        Holds because a quorum has joined the higher ballot (`promises_counted`, `promises_kept`).
        If no member has voted for the lower, it is blocked (`later_slots_blocked`). Otherwise the
        higher command comes from a proposal between the two (`reported_complete`,
        `promises_complete`, `reported_proposed`, `proposals_unique`), and induction applies. If the
        lower proposal is made last, it is blocked already (`overtaken_blocked`).
        """
        return all(
            (
                self.is_blocked(low, i)
                for low, i, c in self.proposed
                for high, j, d in self.proposed
                if i == j and low < high and (c != d)
            )
        )

    @lemma(uses=["replies_voted"])
    def acks_counted(self) -> bool:
        """A leader counts only votes for its own ballot.

        Holds because they come from replies (`replies_voted`), and it forgets them with the ballot.
        """
        return all(
            ((a, self.ballot(n), slot) in self.voted for n in Id for slot, a in self.nodes[n].acks)
        )

    @lemma
    def chosen_recorded(self) -> bool:
        """What a node has learned is recorded.

        Holds because each step records it.
        """
        return all(
            (
                chosen.slot == slot and (slot, chosen.command) in self.learned
                for n in Id
                for slot, chosen in self.nodes[n].chosen.items()
            )
        )

    @lemma(uses=["chosen_recorded"])
    def announcements_learned(self) -> bool:
        """A node announces only what it has learned.

        Holds because it learns it first (`chosen_recorded`).
        """
        return all(
            ((m.slot, m.command) in self.learned for _, _, m in self.sent if isinstance(m, Chosen))
        )

    @lemma(uses=["chosen_recorded"])
    def applied_learned(self) -> bool:
        """A node applies only what it has learned.

        Holds because it takes the command from there (`chosen_recorded`).
        """
        return all(
            (
                (a.slot, a.command) in self.learned
                for _, a in self.outputs
                if isinstance(a, self.AppliedOutput)
            )
        )

    @lemma(
        uses=[
            "acks_counted",
            "replies_voted",
            "proposals_recorded",
            "announcements_learned",
            "chosen_recorded",
        ]
    )
    def learned_chosen(self) -> bool:
        """A quorum has voted for a proposal of each learned command.

        Holds because a leader has counted the votes (`acks_counted`, `replies_voted`,
        `proposals_recorded`), and others learn from it (`announcements_learned`,
        `chosen_recorded`).
        """
        return all(
            (
                any(
                    (
                        j == i and d == c and all(((a, b, i) in self.voted for a in q))
                        for b, j, d in self.proposed
                        for q in Quorum
                    )
                )
                for i, c in self.learned
            )
        )

    @lemma(follows_from=["learned_chosen", "proposals_safe", "proposals_unique"])
    def learned_unique(self) -> bool:
        """At most one command is learned for a slot.

        Holds because a ballot for which a quorum has voted is not blocked (`learned_chosen`,
        `proposals_safe`, `proposals_unique`).
        """
        return all((c == d for i, c in self.learned for j, d in self.learned if i == j))

    @lemma
    def relays_proposed(self) -> bool:
        """A relay is asked to pass on only what its leader has proposed."""
        return all(
            (m.accept.ballot, m.accept.slot, m.accept.command) in self.proposed
            for _, _, m in self.sent
            if isinstance(m, Relay)
        )

    def have_voted(self, votes: Votes) -> bool:
        return all((a, votes.ballot, votes.slot) in self.voted for a in votes.voters)

    @lemma
    def collected_voted(self) -> bool:
        """A relay collects only votes that were cast, under their slot."""
        return all(
            votes.slot == slot and self.have_voted(votes)
            for n in Id
            for slot, votes in self.nodes[n].relaying.items()
        )

    @lemma
    def returned_voted(self) -> bool:
        """It returns only those."""
        return all(self.have_voted(m) for _, _, m in self.sent if isinstance(m, Votes))
