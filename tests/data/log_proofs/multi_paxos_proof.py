"""Why MultiPaxos is safe: lemmas that `ballotproof prove --auto` inferred.

`ballotproof prove` checks this file without searching.
"""

from __future__ import annotations

from ballotproof.spec.lang import Model, Proof, Set, action, invariant, require
from multi_paxos import (
    Ballot,
    Chosen,
    Majority,
    MultiPaxos,
    Peer,
    Phase1a,
    Phase1b,
    Phase2a,
    Phase2b,
    Value,
)


class MultiPaxosProof(MultiPaxos):
    """MultiPaxos, with an inductive invariant."""

    held: Set[tuple[Peer, Ballot, int]]  # a server, a term, a position
    led: Set[tuple[Ballot, int, Value]]  # all proposals

    def is_election_quorum(self, servers: frozenset[Peer]) -> bool:
        return any(all(s in servers for s in q) for q in Majority)

    def is_commit_quorum(self, servers: frozenset[Peer]) -> bool:
        return any(all(s in servers for s in q) for q in Majority)

    def has_promised(self, s: Peer, t: Ballot) -> bool:
        return self.nodes[s].max_bal is not None and t <= self.nodes[s].max_bal

    def votes_of(self, s: Peer) -> frozenset[tuple[Ballot, int, Value]]:
        return frozenset((v.ballot, k, v.value) for k, v in self.nodes[s].votes.items())

    def led_terms(self) -> frozenset[Ballot]:
        return frozenset(t for t, _, _ in self.led)

    def chosen(self) -> frozenset[tuple[Ballot, int]]:
        return frozenset((u, i) for u, i, _ in self.led if self.is_held_by_quorum(u, i))

    def drops(self, t: Ballot, u: Ballot, i: int) -> bool:
        return any(w == t and j == i and (u, i, v) not in self.led for w, j, v in self.led)

    def is_held_by_quorum(self, u: Ballot, i: int) -> bool:
        return self.is_commit_quorum(frozenset(s for s in Peer if (s, u, i) in self.held))

    def is_dropped_before(self, t: Ballot, u: Ballot, i: int) -> bool:
        return any(u < w < t and self.drops(w, u, i) for w in self.led_terms())

    def begin_history(self) -> None:
        self.led = Set()
        self.held = Set()

    def record_held(self, s: Peer) -> None:
        for t, i, _ in self.votes_of(s):
            self.held.add((s, t, i))

    def covers(self, s: Peer, t: Ballot, votes: frozenset[tuple[Ballot, int]]) -> bool:
        """In each slot, some votes are as high as all of this server's before ballot t."""
        return self.has_promised(s, t) and all(
            any(j == i and u <= w for w, j in votes) for r, u, i in self.held if r == s and u < t
        )

    def is_taken_over(self, s: Peer, t: Ballot) -> bool:
        """Ballot t has a proposal for each slot in which this server has voted before."""
        return self.has_promised(s, t) and all(
            any(w == t and j == i for w, j, _ in self.led)
            for r, u, i in self.held
            if r == s and u < t
        )

    def has_taken_over(self, t: Ballot) -> bool:
        """Any value is safe in the slots for which ballot t has no proposal yet."""
        return self.is_election_quorum(frozenset(s for s in Peer if self.is_taken_over(s, t)))

    def supports(self, s: Peer, t: Ballot, i: int, v: Value) -> bool:
        """The value was proposed in the ballot of this server's last vote before t, or since."""
        return self.has_promised(s, t) and all(
            any(u <= w < t and k == i and x == v for w, k, x in self.led)
            for r, u, j in self.held
            if r == s and j == i and u < t
        )

    def is_chosen(self, i: int, v: Value) -> bool:
        return any(j == i and x == v and self.is_held_by_quorum(u, i) for u, j, x in self.led)

    def init(self) -> None:
        super().init()
        self.begin_history()

    def send(self, node: Peer, to: Peer, message: Phase1a | Phase1b | Phase2a | Phase2b) -> None:
        self.sent.add((node, to, message))
        if isinstance(message, Phase2a):
            self.led.add((message.ballot, message.slot, message.value))

    def broadcast(self, node: Peer, message: Phase1a | Phase1b | Phase2a | Phase2b) -> None:
        for to in Peer:
            self.sent.add((node, to, message))
        if isinstance(message, Phase2a):
            self.led.add((message.ballot, message.slot, message.value))

    @action
    def receive(self, node: Peer, sender: Peer, message: Phase1a | Phase1b | Phase2a | Phase2b) -> None:
        require(message in self.inbox(node, sender))
        super().receive(node, sender, message)
        if isinstance(message, Phase2a):
            self.record_held(node)

    @invariant
    def node_leading_not_preparing(self) -> bool:
        return all(
            not self.nodes[s].preparing
            for s in Peer
            if self.nodes[s].leading
        )

    @invariant
    def node_votes_node_promised(self) -> bool:
        return all(
            self.has_promised(s, v.ballot)
            for s in Peer
            for k, v in self.nodes[s].votes.items()
        )

    @invariant
    def node_preparing_proposals_ballot_below(self) -> bool:
        return all(
            v.ballot < Ballot(self.nodes[s].attempt, s)
            for s in Peer
            if self.nodes[s].preparing
            for k, v in self.nodes[s].proposals.items()
        )

    @invariant
    def phase1b_votes_ballot_below(self) -> bool:
        return all(
            v.ballot < m.ballot
            for a, b, m in self.sent
            if isinstance(m, Phase1b)
            for k, v in m.votes.items()
        )

    @invariant
    def held_recorded(self) -> bool:
        """A server's votes are recorded."""
        return all(
            (s, t, i) in self.held and (t, i, v) in self.led
            for s in Peer
            for t, i, v in self.votes_of(s)
        )

    @invariant
    def node_proposals_proposed(self) -> bool:
        return all(
            (v.ballot, k, v.value) in self.led
            for s in Peer
            for k, v in self.nodes[s].proposals.items()
        )

    @invariant
    def node_leading_proposals_proposed(self) -> bool:
        return all(
            (Ballot(self.nodes[s].attempt, s), k, v.value) in self.led
            for s in Peer
            if self.nodes[s].leading
            for k, v in self.nodes[s].proposals.items()
        )

    @invariant
    def phase1b_votes_proposed(self) -> bool:
        return all(
            (v.ballot, k, v.value) in self.led
            for a, b, m in self.sent
            if isinstance(m, Phase1b)
            for k, v in m.votes.items()
        )

    @invariant
    def phase2a_proposed(self) -> bool:
        return all(
            (m.ballot, m.slot, m.value) in self.led
            for a, b, m in self.sent
            if isinstance(m, Phase2a)
        )

    @invariant
    def node_attempt_highest(self) -> bool:
        return all(
            all(w <= Ballot(self.nodes[s].attempt, s) for w, _, _ in self.led if w.owner == s)
            for s in Peer
        )

    @invariant
    def node_preparing_attempt_unused(self) -> bool:
        return all(
            all(w < Ballot(self.nodes[s].attempt, s) for w, _, _ in self.led if w.owner == s)
            for s in Peer
            if self.nodes[s].preparing
        )

    @invariant
    def node_leading_proposals_listed(self) -> bool:
        return all(
            all(any(c == j for c, d in self.nodes[s].proposals.items()) for w, j, _ in self.led if w == Ballot(self.nodes[s].attempt, s))
            for s in Peer
            if self.nodes[s].leading
        )

    @invariant
    def one_proposal_per_slot(self) -> bool:
        """A ballot has one value for each slot."""
        return all(v == x for t, i, v in self.led for u, j, x in self.led if t == u and i == j)

    @invariant
    def votes_cover_held(self) -> bool:
        """A server replaces a vote only by a higher one."""
        return all(any(j == i and u <= w for w, j, _ in self.votes_of(s)) for s, u, i in self.held)

    @invariant
    def node_acks_held(self) -> bool:
        return all(
            (k[1], Ballot(self.nodes[s].attempt, s), k[0]) in self.held
            for s in Peer
            for k in self.nodes[s].acks
        )

    @invariant
    def phase2b_held(self) -> bool:
        return all(
            (a, m.ballot, m.slot) in self.held
            for a, b, m in self.sent
            if isinstance(m, Phase2b)
        )

    @invariant
    def node_promisers_covers(self) -> bool:
        return all(
            self.covers(k, Ballot(self.nodes[s].attempt, s), frozenset((d.ballot, c) for c, d in self.nodes[s].proposals.items()))
            for s in Peer
            for k in self.nodes[s].promisers
        )

    @invariant
    def phase1b_covers(self) -> bool:
        return all(
            self.covers(a, m.ballot, frozenset((d.ballot, c) for c, d in m.votes.items()))
            for a, b, m in self.sent
            if isinstance(m, Phase1b)
        )

    @invariant
    def node_leading_taken_over(self) -> bool:
        return all(
            self.has_taken_over(Ballot(self.nodes[s].attempt, s))
            for s in Peer
            if self.nodes[s].leading
        )

    @invariant
    def leaders_take_over(self) -> bool:
        """A leader proposes the value of the highest vote in an election quorum, if any."""
        return all(
            self.is_election_quorum(frozenset(s for s in Peer if self.supports(s, t, i, v)))
            for t, i, v in self.led
        )

    @invariant
    def drops_excused(self) -> bool:
        """The first term to drop an entry has an election quorum that has never held it."""
        return all(
            self.is_election_quorum(frozenset(s for s in Peer if (s, u, i) not in self.held))
            for u, i in self.chosen()
            for t in self.led_terms()
            if u < t and self.drops(t, u, i) and not self.is_dropped_before(t, u, i)
        )

    @invariant
    def no_first_drop(self) -> bool:
        """No term is the first to drop a chosen entry."""
        return all(
            min((t for t in self.led_terms() if u < t and self.drops(t, u, i)), default=u) == u
            for u, i in self.chosen()
        )

    @invariant
    def chosen_kept(self) -> bool:
        """No term drops a chosen entry."""
        return all(
            not self.drops(t, u, i) for u, i in self.chosen() for t in self.led_terms() if u < t
        )

    @invariant
    def output_chosen_chosen(self) -> bool:
        return all(
            self.is_chosen(o.slot, o.value)
            for s, o in self.outputs
            if isinstance(o, Chosen)
        )


PROOFS = [
    Proof(
        name="inferred",
        protocol=MultiPaxosProof,
        of=MultiPaxos,
        triggers="positions",
        lemmas={
            "receive/node_preparing_proposals_ballot_below": ("phase1b_votes_ballot_below",),
            "request/node_preparing_proposals_ballot_below": ("node_leading_not_preparing",),
            "receive/phase1b_votes_ballot_below": ("node_votes_node_promised",),
            "receive/held_recorded": ("phase2a_proposed",),
            "receive/node_proposals_proposed": ("phase1b_votes_proposed",),
            "receive/node_leading_proposals_proposed": ("node_leading_not_preparing",),
            "receive/phase1b_votes_proposed": ("held_recorded",),
            "timeout/node_preparing_attempt_unused": ("node_attempt_highest",),
            "request/node_preparing_attempt_unused": ("node_leading_not_preparing",),
            "receive/node_leading_proposals_listed": (
                "node_attempt_highest",
                "node_leading_not_preparing",
                "node_preparing_attempt_unused",
            ),
            "receive/one_proposal_per_slot": ("node_preparing_attempt_unused",),
            "request/one_proposal_per_slot": ("node_leading_proposals_listed",),
            "receive/votes_cover_held": ("node_votes_node_promised",),
            "receive/node_acks_held": ("phase2b_held",),
            "receive/node_promisers_covers": ("held_recorded", "phase1b_covers"),
            "receive/phase1b_covers": ("held_recorded", "votes_cover_held"),
            "receive/node_leading_taken_over": (
                "held_recorded",
                "node_promisers_covers",
                "phase1b_covers",
            ),
            "receive/leaders_take_over": (
                "held_recorded",
                "node_preparing_proposals_ballot_below",
                "node_promisers_covers",
                "node_proposals_proposed",
                "phase1b_covers",
                "phase1b_votes_ballot_below",
                "phase1b_votes_proposed",
            ),
            "request/leaders_take_over": (
                "node_leading_proposals_listed",
                "node_leading_taken_over",
            ),
            "any state/drops_excused": ("leaders_take_over",),
            "any state/no_first_drop": ("drops_excused",),
            "any state/chosen_kept": ("no_first_drop",),
            "receive/output_chosen_chosen": (
                "node_acks_held",
                "node_leading_proposals_proposed",
                "phase2b_held",
            ),
            "any state/one_value_per_slot": (
                "chosen_kept",
                "one_proposal_per_slot",
                "output_chosen_chosen",
            ),
        },
        instances=[
            Model(
                name="small",
                protocol=MultiPaxosProof,
                sizes={Peer: 2, Value: 2},
                constants={"max_ballots": 2, "max_slot": 2},
            ),
            Model(
                name="larger",
                protocol=MultiPaxosProof,
                sizes={Peer: 3, Value: 2},
                constants={"max_ballots": 2, "max_slot": 1},
            ),
        ],
    ),
]
