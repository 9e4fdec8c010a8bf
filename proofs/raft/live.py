"""Why Raft elects a leader: in a term of its own, a candidate gets every vote that it asks for.

**Theorem** Suppose that time-outs *settle*: from some moment on only one server, the *quickest*,
times out, until it reaches a fresh term, the *final term*. Suppose also that one quorum is
*responsive*: its members keep answering. Then the quickest server eventually leads for ever
(:mod:`ballotproof.spec.raft.live`). Likewise, a leader that nobody deposes commits each entry that
it has proposed.

**The argument** uses a *rank*, a measure of the work that is left. No step raises it, and some step
that must eventually happen lowers it. For the election it counts, most significant first: the terms
left until the final one, whether the server has yet to win, and the votes that have yet to be
counted, granted and requested.

1. Nobody gets above the final term (`final_term_highest`), since a message is never ahead of its
   sender (`messages_behind`). So the quickest server is deposed only while it climbs to that term.
2. The final term belongs to the quickest server (`final_term_unrivalled`, `final_requests_own`): it
   is there first, nobody else stands in it, and so nobody votes for another.
3. So each responsive server grants its request, and with their votes it leads.

**The commit** A follower *lags* until the leader knows that it has the proposed entry. A message is
*useful* if it leads to a higher matchIndex or a lower nextIndex. Each follower that lags has a rank
of its own: the entries that it is not known to store, then nextIndex, then the reply and the
message that are still to be sent. A success raises matchIndex, and a refusal lowers nextIndex. Once
nextIndex is just above matchIndex, the server cannot refuse, since it stores what the leader knows
it to store. That is a part of Raft's safety, so this proof extends
:mod:`ballotproof.proofs.raft.replication`, and takes as long: ``prove raft.live --all`` runs it.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, Ranking, invariant
from ...spec.raft.election import RequestVote, Role, Server, Term, Vote
from ...spec.raft.live import (
    LEADER_AND_QUORUM_RESPOND,
    QUICKEST_AND_QUORUM_RESPOND,
    SettledElection,
    SettledRaft,
)
from ...spec.raft.replication import AppendEntries, AppendReply, Value
from . import replication
from .election import LEMMAS, ElectionProof
from .replication import RaftProof

Servers = frozenset[Server]


class SettledElectionProof(ElectionProof, SettledElection):
    """Elections, with the reasons why nothing stops the quickest server."""

    @invariant
    def quorum_named(self) -> bool:
        """Once time-outs have settled, there is a responsive quorum.

        Holds because the step in which time-outs settle also chooses that quorum.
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
        """If any server is in the final term, the quickest server is a candidate or the leader
        there. All others in that term are followers, and have voted for no other server.

        Holds because only the quickest server times out, so the others learn of the final term from
        it. There is no higher term that could make it step down. This uses `messages_behind`,
        `final_requests_own` and `final_term_highest`.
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
        """The work that remains until the quickest server wins the final term. Before time-outs
        settle, the rank only says that they have yet to settle."""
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


class SettledRaftProof(RaftProof, SettledRaft):
    """Raft, with the reasons why nothing stops the leader."""

    @invariant
    def messages_behind(self) -> bool:
        """No message is of a later term than its sender.

        Holds because it carries the sender's term, and terms do not decrease.
        """
        return all(m.term <= self.term[m.source] for m in self.network)

    @invariant
    def appends_leave_leader(self) -> bool:
        """AppendEntries goes from the leader of its term to another server.

        Holds because a leader sends it (`leaders_elected`), and a term has one (`winners_first`).
        """
        return all(
            self.leader_of[m.term] == m.source and m.dest != m.source
            for m in self.network.of(AppendEntries)
        )

    @invariant
    def leader_stays(self) -> bool:
        """Once time-outs have settled, the leader stays in office, no server has a higher term, and
        there is a responsive quorum.

        Holds because nobody times out, no message is of a higher term (`messages_behind`), and its
        own term has no other leader (`leaders_elected`, `appends_leave_leader`).
        """
        s = self.leader
        return s is None or (
            self.responsive is not None
            and self.role[s] == Role.LEADER
            and all(self.term[r] <= self.term[s] for r in Server)
        )

    @invariant
    def proposal_stays(self) -> bool:
        """The proposed entry is in the leader's log, and of its term.

        Holds because the leader stays in office, and so never replaces its entries with another
        server's. This uses `leader_stays`, `messages_behind`, `leaders_elected` and
        `appends_leave_leader`.
        """
        s, n = self.leader, self.proposed
        return s is None or (n > 0 and self.holds(self.log[s], n, self.term[s]))

    # ------------------------------------------------------------------------------ ranking
    def work_left(self, r: Server) -> tuple[int, int, int, bool, bool]:
        """The work that remains for server r before the leader can commit the proposed entry. The
        leader keeps its term and its indices (`leader_stays`, `messages_behind`, `leaders_elected`,
        `appends_leave_leader`, `next_above_match`, `match_not_negative`)."""
        s = self.leader
        if s is None:
            return 0, 0, 0, False, False
        if not self.lags(s, r):
            return self.proposed - self.commit[s], 0, 0, False, False
        return (
            self.proposed - self.commit[s],
            self.proposed - self.match_index[s, r],
            self.next_index[s, r],
            not self.has_useful_reply(s, r),
            not self.has_useful_append(s, r),
        )

    def lags(self, s: Server, r: Server) -> bool:
        """Leader s does not know that r stores the proposed entry."""
        return r != s and self.match_index[s, r] < self.proposed

    def is_useful_append(self, m: AppendEntries) -> bool:
        """The message follows nextIndex, and reaches beyond matchIndex."""
        s, r = m.source, m.dest
        # An equation would put arithmetic into the solver's trigger for this message.
        return (
            m.term == self.term[s]
            and m.prev_index < self.next_index[s, r] <= m.prev_index + 1
            and self.last_new(m) > self.match_index[s, r]
        )

    def is_useful_reply(self, m: AppendReply) -> bool:
        """The reply will raise matchIndex, or lower nextIndex."""
        s, r = m.dest, m.source
        match = self.match_index[s, r]
        is_news = m.match > match if m.success else self.next_index[s, r] > match + 1
        return m.term == self.term[s] and is_news

    def has_useful_append(self, s: Server, r: Server) -> bool:
        """Leader s has sent r a useful message."""
        appends = self.network.of(AppendEntries)
        return any(m.source == s and m.dest == r and self.is_useful_append(m) for m in appends)

    def has_useful_reply(self, s: Server, r: Server) -> bool:
        """Server r has sent leader s a useful reply."""
        replies = self.network.of(AppendReply)
        return any(m.source == r and m.dest == s and self.is_useful_reply(m) for m in replies)

    def must_send(self, s: Server, r: Server) -> bool:
        """Server r lags, and nothing useful is on its way to it. The leader has something to send
        (`proposal_stays`, `next_in_log`)."""
        return self.lags(s, r) and not self.has_useful_append(s, r)

    def must_append(self, m: AppendEntries) -> bool:
        """A server that lags has not usefully answered a useful message. It accepts any message
        whose entry comes directly after matchIndex (`match_stored`, `nothing_stored_ahead`,
        `stored_length`, `stored_log`, `appends_consistent`)."""
        s, r = m.source, m.dest
        return (
            s == self.leader
            and self.lags(s, r)
            and self.is_useful_append(m)
            and not self.has_useful_reply(s, r)
        )

    def must_hear(self, m: AppendReply) -> bool:
        """A server that lags has sent a useful reply."""
        return self.lags(m.dest, m.source) and self.is_useful_reply(m)

    def must_commit(self) -> bool:
        """No responsive server lags, so the entry can be committed (`proposal_stays`)."""
        s, q = self.leader, self.responsive
        return s is not None and q is not None and not any(self.lags(s, r) for r in q)


def lemmas_of_handlers() -> dict[str, tuple[str, ...]]:
    """Return the hints of Raft's safety proof, repeated for the actions that name fair steps."""
    aliases = {
        "append_entries": "leader_sends",
        "handle_append_entries": "quorum_appends",
        "advance_commit": "leader_commits",
    }
    return replication.LEMMAS | {
        key.replace(action, alias): lemmas
        for key, lemmas in replication.LEMMAS.items()
        for action, alias in aliases.items()
        if key.startswith(f"{action}/")
    }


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
    Proof(
        name="commit",
        protocol=SettledRaftProof,
        of=SettledRaft,
        lemmas=lemmas_of_handlers() | {"commits_can_progress": ("leader_stays", "proposal_stays")},
        fairness=LEADER_AND_QUORUM_RESPOND,
        timing=["the leader has the highest term", "nobody times out"],
        rankings=[
            Ranking(
                of=SettledRaft.commits,
                rank=SettledRaftProof.work_left,
                helpful={
                    SettledRaft.leader_sends: SettledRaftProof.must_send,
                    SettledRaft.quorum_appends: SettledRaftProof.must_append,
                    SettledRaft.leader_hears: SettledRaftProof.must_hear,
                    SettledRaft.leader_commits: SettledRaftProof.must_commit,
                },
            )
        ],
        instances=[
            Model(
                name="2 servers, 2 terms with leaders, log 2, 1 value",
                protocol=SettledRaftProof,
                sizes={Server: 2, Term: 3, Value: 1},
                constants={"max_log": 2},
                lengths=2,
                integers=(0, 3),
            ),
        ],
        slow=True,
    ),
]
