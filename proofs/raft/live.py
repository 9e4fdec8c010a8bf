"""Why Raft elects a leader: in a term of its own, a candidate gets every vote that it asks for.

**Claim** Once time-outs settle and a quorum responds, the quickest server leads from some time on
(:mod:`ballotproof.spec.raft.live`).

**The argument** The *rank* is the work that is left, most significant first: the terms up to the
final one, the victory, and the votes that are not counted, not granted, and not asked for.

1. Nobody gets above the final term (`final_term_highest`), since a message is never ahead of its
   sender (`messages_behind`). So the quickest server is deposed only while it climbs to that term.
2. The final term is its own (`final_term_unrivalled`, `final_requests_own`): it is there first,
   nobody else stands in it, and so nobody votes for another.
3. So each responsive server grants its request, and with their votes it leads.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, Ranking, invariant
from ...spec.raft.election import RequestVote, Role, Server, Term, Vote
from ...spec.raft.live import QUICKEST_AND_QUORUM_RESPOND, SettledElection
from .election import LEMMAS, ElectionProof

Servers = frozenset[Server]


class SettledElectionProof(ElectionProof, SettledElection):
    """Elections, with the reasons why nothing stops the quickest server."""

    @invariant
    def quorum_named(self) -> bool:
        """Once time-outs have settled, there is a responsive quorum.

        Holds because one step names both.
        """
        return self.quickest is None or self.responsive is not None

    @invariant
    def messages_behind(self) -> bool:
        """No message is of a later term than its sender.

        Holds because it carries the sender's term, and terms do not decrease.
        """
        return all(m.term <= self.term[m.source] for m in self.network)

    @invariant
    def final_term_highest(self) -> bool:
        """No server is above the final term.

        Holds because no time-out leads there, and no message does (`messages_behind`).
        """
        return self.quickest is None or all(self.term[r] <= self.final_term for r in Server)

    @invariant
    def final_requests_own(self) -> bool:
        """Only the quickest server asks for votes in the final term.

        Holds because the term was new (`messages_behind`), and no other is a candidate in it
        (`final_term_unrivalled`).
        """
        return self.quickest is None or all(
            m.source == self.quickest
            for m in self.network.of(RequestVote)
            if m.term == self.final_term
        )

    @invariant
    def final_term_unrivalled(self) -> bool:
        """In the final term the quickest server stands, and the others follow and elect no other.

        Holds because only it times out, the others learn of the term from it (`messages_behind`,
        `final_requests_own`), and it learns of none that is higher (`final_term_highest`).
        """
        s = self.quickest
        return s is None or all(
            self.term[s] == self.final_term
            and (self.role[r] == Role.FOLLOWER) == (r != s)
            and (self.voted_for[r] is None or self.voted_for[r] == s)
            for r in Server
            if self.term[r] == self.final_term
        )

    # ------------------------------------------------------------------------------ ranking
    def work_left(self) -> tuple[bool, frozenset[Term], bool, Servers, Servers, Servers]:
        """What stands between the quickest server and its victory in the final term. Before
        time-outs settle, only that does."""
        s = self.quickest
        return (
            s is None,
            frozenset(t for t in Term if s is not None and self.term[s] < t <= self.final_term),
            s is not None and self.role[s] != Role.LEADER,
            frozenset(r for r in Server if s is not None and r not in self.votes[s]),
            frozenset(r for r in Server if s is not None and not self.has_granted(r, s)),
            frozenset(r for r in Server if s is not None and not self.has_asked(s, r)),
        )

    def has_asked(self, s: Server, r: Server) -> bool:
        """Server s has asked r for its vote in the final term."""
        return RequestVote(source=s, dest=r, term=self.final_term) in self.network

    def has_granted(self, r: Server, s: Server) -> bool:
        """Server r has granted s its vote in the final term."""
        return Vote(source=r, dest=s, term=self.final_term, granted=True) in self.network

    def has_settled(self) -> bool:
        """Time-outs have settled, and with them the responsive quorum (`quorum_named`)."""
        return self.quickest is not None

    def must_ask(self, s: Server, r: Server) -> bool:
        """The candidate is in the final term (`final_term_highest`), and has not asked r."""
        return self.term[s] == self.final_term and not self.has_asked(s, r)

    def must_answer(self, m: RequestVote) -> bool:
        """A request of the final term has no answer. It will be granted (`final_term_highest`,
        `final_term_unrivalled`)."""
        return (
            m.source == self.quickest
            and m.term == self.final_term
            and not self.has_granted(m.dest, m.source)
        )

    def must_count(self, m: Vote) -> bool:
        """The candidate has not counted a vote of its term."""
        s = m.dest
        return (
            m.granted
            and m.term == self.term[s]
            and self.role[s] == Role.CANDIDATE
            and m.source not in self.votes[s]
        )


PROOFS = [
    Proof(
        name="election",
        protocol=SettledElectionProof,
        of=SettledElection,
        lemmas=LEMMAS,
        fairness=QUICKEST_AND_QUORUM_RESPOND,
        timing=["only the quickest server times out", "it waits for its votes in some new term"],
        rankings=[
            Ranking(
                of=SettledElection.elects,
                rank=SettledElectionProof.work_left,
                helpful={
                    SettledElection.timeout: SettledElectionProof.has_settled,
                    SettledElection.quickest_asks: SettledElectionProof.must_ask,
                    SettledElection.quorum_answers: SettledElectionProof.must_answer,
                    SettledElection.quickest_counts: SettledElectionProof.must_count,
                    SettledElection.quickest_leads: SettledElectionProof.has_settled,
                },
            )
        ],
        instances=[
            Model(
                name="3 servers, 3 terms",
                protocol=SettledElectionProof,
                sizes={Server: 3, Term: 3},
            ),
        ],
    ),
]
