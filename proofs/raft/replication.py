# One file however long: the lemmas rest on each other, and are read as one argument.
"""Why Raft is safe: a server cannot be elected without every entry that may be committed.

**Theorem** :mod:`ballotproof.spec.raft.replication` has the five safety properties of Figure 3 of
the Raft paper. They hold for any number of servers, terms and entries, even if servers restart and
messages are lost, repeated or reordered.

- *Election Safety*: at most one server is ever elected in a term (`elections_final`).
- *Leader Append-Only*: a leader only appends to its log (`leader_append_only`).
- *Log Matching*: logs with entries of one term at one index are equal up to there
  (`log_matching`).
- *Leader Completeness*: what a leader has committed is in the logs of all later leaders
  (`later_leaders_complete`).
- *State Machine Safety*: what any two servers ever apply at an index is the same
  (`decisions_agree`, `commit_agrees`).

**Idea** A leader commits an entry of its term when a quorum stores it, and a later leader needs the
votes of a quorum. Some server is in both. It votes only for a candidate whose log is at least as up
to date as its own, and such a log contains the entry. So no later leader overwrites it.

Raft forgets earlier votes and the logs of earlier leaders. The proof records them in ghost fields,
and states the properties in their terms. :mod:`ballotproof.proofs.raft.history` derives the paper's
own formulation.

**Definitions**

- The *five safety properties* say that a term has at most one leader, a leader only appends, logs
  that share an entry are equal up to it (Log Matching), later leaders have all committed entries,
  and no two servers apply different entries at one index.
- The *recorded log* of a term is the proof's copy of its leader's log. It remains when the leader
  steps down.
- A server has *stored* an entry in a term if it has acknowledged the entry to that term's leader,
  or is that leader.
- A leader's *matchIndex* for a follower is the index up to which their logs are known to match. Its
  *nextIndex* is the index of the entry to send next.
- In an AppendEntries message, *prevLogIndex* is the index of the entry before the new one.

**Elections** A server votes once in a term, a leader has the votes of a quorum, and quorums
intersect. :mod:`ballotproof.proofs.raft.election` has the details.

**Logs** The ghost `leader_log` holds the log of each term's leader, and only grows. A follower
accepts an entry only if the entry before it matches. So a log with an entry of term t at index n
equals the log of t's leader up to n. We call such a log *backed* (`log_backed`). Log Matching
follows, because two logs with that entry equal the same leader's log.

**Acknowledgements** Suppose that a server has stored index n in term t. While it stays in t, it
keeps the log of t's leader up to n (`stored_log`). The leader's matchIndex never exceeds what is
stored (`replies_truthful`, `match_stored`).

**Entries that may be committed** An entry of term t is *choosable* if each member of some quorum
has stored it in t, or has not left t and may still store it. An entry that its leader has committed
stays choosable for ever. Three lemmas say that a choosable entry is in the log of:

1. every server that has stored it (`choosable_kept`);
2. every candidate of a later term for which such a server has voted (`choosable_voted`);
3. every leader of a later term (`choosable_led`).

The three are proved together by induction. Lemma (1) is preserved because a server deletes an entry
only when a later leader sends a conflicting one, which (3) excludes.

Lemma (2) rests on the up-to-date check (section 5.4.1). By (1), the voter has the entry. If both
logs end in the same term, both are prefixes of one leader's log, and the candidate's is at least as
long. If the candidate's log ends in a later term, it comes from a leader that has the entry by (3).

Lemma (3) rests on **quorum intersection**. One of the leader's voters is in the quorum that makes
the entry choosable. That voter has left term t, so it has stored the entry, and (2) applies.

**Commits** The last entry that a leader commits is choosable. So every later leader has it, and by
Log Matching all entries before it. This is Leader Completeness. The entry must be of the leader's
own term, because an older entry can be on a quorum without being choosable (Figure 8).

A server's commit index covers only entries that some leader has committed (`commit_decided`,
`commit_agrees`), and any two leaders agree on those. This is State Machine Safety.
"""

from __future__ import annotations

from ...spec.lang import Map, Model, Proof, action, fill, invariant, step_invariant
from ...spec.raft.election import Quorum, Role, Server, Term, Vote
from ...spec.raft.replication import (
    AppendEntries,
    AppendReply,
    Log,
    Raft,
    RequestVote,
    Value,
)


class RaftProof(Raft):
    """Raft, with a record of votes, of the logs of candidates and leaders, and of what was stored
    and decided in each term."""

    vote_in: Map[tuple[Server, Term], Server | None]  # for whom it voted in the term, if it did
    candidate_log: Map[tuple[Server, Term], Log]  # the log with which it stood for election
    leader_of: Map[Term, Server | None]  # who was elected in the term, if anyone
    leader_log: Map[Term, Log]  # the log of that leader, as long as it got in the term
    stored: Map[tuple[Server, Term], int]  # how much of it the server has said to have stored
    decided: Map[Term, int]  # how much of it the leader has committed, by counting

    def init(self) -> None:
        super().init()
        self.vote_in = fill((Server, Term), None)
        self.candidate_log = fill((Server, Term), ())
        self.leader_of = fill(Term, None)
        self.leader_log = fill(Term, ())
        self.stored = fill((Server, Term), 0)
        self.decided = fill(Term, 0)

    # -------------------------------------------------------------------------------- ghosts
    @action
    def timeout(self, s: Server, t: Term) -> None:
        super().timeout(s, t)
        self.vote_in[s, t] = s
        self.candidate_log[s, t] = self.log[s]

    @action
    def handle_request_vote(self, m: RequestVote) -> None:
        super().handle_request_vote(m)
        self.vote_in[m.dest, self.term[m.dest]] = self.voted_for[m.dest]

    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        super().become_leader(s, q)
        self.leader_of[self.term[s]] = s
        self.leader_log[self.term[s]] = self.log[s]
        self.stored[s, self.term[s]] = len(self.log[s])

    @action
    def client_request(self, s: Server, v: Value) -> None:
        super().client_request(s, v)
        self.leader_log[self.term[s]] = self.log[s]
        self.stored[s, self.term[s]] = len(self.log[s])

    @action
    def handle_append_entries(self, m: AppendEntries) -> None:
        super().handle_append_entries(m)
        s = m.dest
        if m.term == self.term[s] and self.consistent(m, self.log[s]):
            self.stored[s, m.term] = max(self.stored[s, m.term], self.last_new(m))

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        super().advance_commit(s, q, n)
        self.decided[self.term[s]] = max(self.decided[self.term[s]], n)

    # ------------------------------------------------------------------- elections: the votes
    @invariant
    def no_votes_ahead(self) -> bool:
        """Nobody has voted in a term that it has not reached.

        Holds because a vote is given in the voter's own term, and terms do not decrease.
        """
        return all(self.vote_in[s, t] is None for s in Server for t in Term if t > self.term[s])

    @invariant
    def votes_remembered(self) -> bool:
        """A server's votedFor equals the vote that it has cast in its current term.

        Holds because a server sets votedFor when it votes, and clears it on entering a new term, in
        which it has not yet voted (`no_votes_ahead`). The field is durable, so it survives a
        restart.
        """
        return all(self.vote_in[s, self.term[s]] == self.voted_for[s] for s in Server)

    @invariant
    def votes_granted(self) -> bool:
        """A message that grants a vote matches its sender's recorded vote.

        Holds because the step that sends the message also records the vote. A server never votes
        for a different candidate in the same term (`votes_remembered`, `no_votes_ahead`).
        """
        return all(
            self.vote_in[m.source, m.term] == m.dest for m in self.network.of(Vote) if m.granted
        )

    @invariant
    def votes_counted(self) -> bool:
        """Every vote that a candidate has counted was cast for it in its current term.

        Holds because a candidate counts only its own vote and the votes granted in messages
        (`votes_granted`), and resets its count in each new term. A recorded vote never changes
        (`no_votes_ahead`, `votes_remembered`).
        """
        return all(self.vote_in[r, self.term[s]] == s for s in Server for r in self.votes[s])

    @invariant
    def requests_not_ahead(self) -> bool:
        """A server that asks for votes in a term has reached it.

        Holds because a candidate asks in its own term, and terms do not decrease.
        """
        return all(m.term <= self.term[m.source] for m in self.network.of(RequestVote))

    @invariant
    def votes_for_candidates(self) -> bool:
        """A server that has received a vote in term t is in term t or a later one.

        Holds because a new vote is either the candidate's own, or answers a request that the
        candidate sent in t (`requests_not_ahead`). Any other vote repeats a recorded one
        (`votes_remembered`).
        """
        return all(self.reached(self.vote_in[r, t], t) for r in Server for t in Term)

    def reached(self, s: Server | None, t: Term) -> bool:
        """The server, if it is one, is in term t or above."""
        return s is None or t <= self.term[s]

    # ----------------------------------------------------------------- elections: the leaders
    @invariant
    def elected_by_quorum(self) -> bool:
        """A server that was elected in a term has the votes of a quorum there.

        Holds because it counted them when it was elected (`votes_counted`), and no vote changes
        (`no_votes_ahead`, `votes_remembered`).
        """
        return all(
            self.leader_of[t] is None
            or any(all(self.vote_in[r, t] == self.leader_of[t] for r in q) for q in Quorum)
            for t in Term
        )

    @invariant
    def leaders_elected(self) -> bool:
        """Every leader was elected in its term.

        Holds because it leads from its election on, until it moves to another term or restarts; and
        nobody else is elected there (`winners_first`).
        """
        return all(self.leader_of[self.term[s]] == s for s in Server if self.role[s] == Role.LEADER)

    @invariant
    def candidates_not_elected(self) -> bool:
        """A candidate has not yet been elected in its term.

        Holds because it ceases to be a candidate when it is elected, and stands for election only
        in terms that it has not reached before (`elected_by_quorum`, `votes_for_candidates`).
        """
        return all(
            self.leader_of[self.term[s]] != s for s in Server if self.role[s] == Role.CANDIDATE
        )

    @invariant
    def winners_first(self) -> bool:
        """If a candidate has the votes of a quorum, no leader has yet been elected in its term.

        Holds because an elected leader would also have the votes of a quorum (`elected_by_quorum`).
        The two quorums share a server, whose only vote in the term went to the candidate
        (`votes_counted`). So that leader would be the candidate itself, which has not been elected
        (`candidates_not_elected`).
        """
        return all(
            self.leader_of[self.term[s]] is None
            for s in Server
            if self.role[s] == Role.CANDIDATE
            for q in Quorum
            if all(r in self.votes[s] for r in q)
        )

    @step_invariant
    def elections_final(self, after: RaftProof) -> bool:
        """At most one server is ever elected in a term (R1): the recorded leader never changes.

        Holds because a candidate with a quorum is the first winner of its term (`winners_first`).
        """
        return all(
            self.leader_of[t] is None or after.leader_of[t] == self.leader_of[t] for t in Term
        )

    # ----------------------------------------------------------------------- logs: where from
    def backed(self, log: Log, i: int, j: int) -> bool:
        """The entry at place j is that of the leader who made the entry at place i."""
        made = self.leader_log[log[i].term]
        return j < len(made) and made[j] == log[j]

    def same(self, log: Log, other: Log, i: int) -> bool:
        """Both logs have an entry at place i, and it is the same."""
        return i < len(log) and i < len(other) and log[i] == other[i]

    @invariant
    def only_leaders_append(self) -> bool:
        """In a term without a leader, no entry has been appended or committed.

        Holds because both are done by leaders alone (`leaders_elected`).
        """
        return all(
            len(self.leader_log[t]) == 0 and self.decided[t] == 0
            for t in Term
            if self.leader_of[t] is None
        )

    @invariant
    def leader_log_terms(self) -> bool:
        """The leader of a term has no entries of later terms.

        Holds because its log at the election has none (`terms_along_log`), and what it appends is
        of its own term.
        """
        return all(
            self.leader_log[t][i].term <= t for t in Term for i in range(len(self.leader_log[t]))
        )

    @invariant
    def log_backed(self) -> bool:
        """A server's log with an entry of term t equals the log of t's leader up to that entry.

        Holds because a follower accepts an entry only if the previous one matches the sender's
        (`appends_consistent`). The sender's log is backed (`leader_log_backed`), and the new entry
        comes from it (`appends_truthful`). An election overwrites no recorded log (`winners_first`,
        `only_leaders_append`). A leader appends to its own log and to the recorded one together
        (`leaders_log_length`, `leaders_log`).
        """
        return all(
            self.backed(self.log[s], i, j)
            for s in Server
            for i in range(len(self.log[s]))
            for j in range(i + 1)
        )

    @invariant
    def leader_log_backed(self) -> bool:
        """If a leader's log has an entry of term u, it equals the log of u's leader up to that
        entry.

        Holds because a server's log is backed when the server is elected (`log_backed`), and an
        election overwrites no recorded log (`winners_first`, `only_leaders_append`). Entries that
        the leader appends have its own term, so for them the lemma compares its log with itself
        (`leaders_log_length`, `leaders_log`).
        """
        return all(
            self.backed(self.leader_log[t], i, j)
            for t in Term
            for i in range(len(self.leader_log[t]))
            for j in range(i + 1)
        )

    @invariant
    def candidate_log_backed(self) -> bool:
        """Up to an entry of term u, the log of a candidate is that of the leader of u.

        Holds because it is true of its log when it stands for election (`log_backed`), and the logs
        of leaders only grow (`winners_first`, `only_leaders_append`, `leaders_log_length`,
        `leaders_log`).
        """
        return all(
            self.backed(self.candidate_log[s, t], i, j)
            for s in Server
            for t in Term
            for i in range(len(self.candidate_log[s, t]))
            for j in range(i + 1)
        )

    @invariant
    def leaders_log_length(self) -> bool:
        """A leader's log has the length of the log recorded for its term.

        Holds because nobody but the leader appends in its term (`leaders_elected`,
        `winners_first`).
        """
        return all(
            len(self.log[s]) == len(self.leader_log[self.term[s]])
            for s in Server
            if self.role[s] == Role.LEADER
        )

    @invariant
    def leaders_log(self) -> bool:
        """A leader's log has the entries of the log recorded for its term.

        Holds because nobody but the leader appends in its term (`leaders_elected`,
        `winners_first`).
        """
        return all(
            self.same(self.log[s], self.leader_log[self.term[s]], i)
            for s in Server
            if self.role[s] == Role.LEADER
            for i in range(len(self.log[s]))
        )

    @invariant
    def candidates_log_length(self) -> bool:
        """A candidate's log has the length that it had when the election began.

        Holds because a candidate that accepts an entry becomes a follower.
        """
        return all(
            len(self.log[s]) == len(self.candidate_log[s, self.term[s]])
            for s in Server
            if self.role[s] == Role.CANDIDATE
        )

    @invariant
    def candidates_log(self) -> bool:
        """A candidate's log has the entries that it had when the election began.

        Holds because a candidate that accepts an entry becomes a follower.
        """
        return all(
            self.same(self.log[s], self.candidate_log[s, self.term[s]], i)
            for s in Server
            if self.role[s] == Role.CANDIDATE
            for i in range(len(self.log[s]))
        )

    # ------------------------------------------------------------------- logs: what is sent
    @invariant
    def requests_truthful(self) -> bool:
        """A request for a vote tells where the candidate's log ends.

        Holds because it is sent by a candidate, whose log has not changed (`candidates_log`,
        `candidates_log_length`), and nobody stands for election twice in a term
        (`requests_not_ahead`).
        """
        return all(
            m.last_index == len(self.candidate_log[m.source, m.term])
            and m.last_term == self.term_at(self.candidate_log[m.source, m.term], m.last_index)
            for m in self.network.of(RequestVote)
        )

    @invariant
    def appends_consistent(self) -> bool:
        """Every AppendEntries message comes from a leader. Its prevLogIndex is 0, or names an entry
        of that leader's log with the right term.

        Holds because nextIndex always lies between 1 and one past the end of the leader's log, and
        that log only grows. This uses `next_in_log`, `next_above_match`, `match_not_negative`,
        `leaders_elected`, `leaders_log`, `leaders_log_length` and `winners_first`.
        """
        return all(
            self.leader_of[m.term] is not None
            and 0 <= m.prev_index <= len(self.leader_log[m.term])
            and m.prev_term == self.term_at(self.leader_log[m.term], m.prev_index)
            for m in self.network.of(AppendEntries)
        )

    @invariant
    def appends_truthful(self) -> bool:
        """The entry in an AppendEntries message is the one after prevLogIndex in the leader's log.

        Holds because the leader copies the entry from its log (`leaders_log`, `leaders_log_length`,
        `next_above_match`, `match_not_negative`). That log only grows, since no second election in
        the message's term can replace it (`appends_consistent`, `winners_first`).
        """
        return all(self.is_next(m) for m in self.network.of(AppendEntries))

    def is_next(self, m: AppendEntries) -> bool:
        """The entry of m, if it has one, follows prev_index in the log of the leader."""
        log = self.leader_log[m.term]
        return m.entry is None or (m.prev_index < len(log) and log[m.prev_index] == m.entry)

    # ------------------------------------------------------------------------ what is stored
    @invariant
    def stored_in_leader_log(self) -> bool:
        """The index that a server has stored in a term lies within the log of that term's leader.

        Holds because a follower stores only entries that the leader has sent (`appends_consistent`,
        `appends_truthful`), and the leader stores its own log. A leader's log only grows
        (`winners_first`, `only_leaders_append`, `leaders_log_length`).
        """
        return all(0 <= self.stored[s, t] <= len(self.leader_log[t]) for s in Server for t in Term)

    @invariant
    def nothing_stored_ahead(self) -> bool:
        """Nobody has stored anything in a term that it has not reached.

        Holds because a server moves to the term of the leader that it answers.
        """
        return all(self.stored[s, t] == 0 for s in Server for t in Term if t > self.term[s])

    @invariant
    def stored_length(self) -> bool:
        """While a server stays in a term, its log is at least as long as it has acknowledged.

        Holds because a log is cut only where it differs from the leader's (`appends_consistent`,
        `appends_truthful`), which is not within what was stored (`stored_log`); and in a new term
        nothing is stored yet (`nothing_stored_ahead`).
        """
        return all(self.stored[s, self.term[s]] <= len(self.log[s]) for s in Server)

    @invariant
    def stored_log(self) -> bool:
        """While a server stays in a term, it keeps the leader's entries that it has acknowledged.

        Holds because a server acknowledges entries only after the consistency check. If its log and
        the leader's have the same term at prevLogIndex, they are equal up to that index
        (`log_backed`, `leader_log_backed`, `appends_consistent`). The next entry comes from the
        leader's log (`appends_truthful`). Later messages of the term carry the same entries, so
        they cause no truncation. A server that enters a term has stored nothing in it
        (`nothing_stored_ahead`), and the leader's log only grows (`winners_first`,
        `only_leaders_append`, `leaders_log_length`, `leaders_log`, `stored_in_leader_log`).
        """
        return all(
            self.same(self.log[s], self.leader_log[self.term[s]], i)
            for s in Server
            for i in range(self.stored[s, self.term[s]])
        )

    @invariant
    def leaders_store(self) -> bool:
        """A leader has stored all of its log.

        Holds because it stores what it appends.
        """
        return all(
            len(self.log[s]) <= self.stored[s, self.term[s]]
            for s in Server
            if self.role[s] == Role.LEADER
        )

    @invariant
    def replies_truthful(self) -> bool:
        """A successful reply acknowledges no more than its sender has stored.

        Holds because the step that sends the reply also records the index as stored, and the index
        stored in a term never decreases (`stored_in_leader_log`, `winners_first`,
        `only_leaders_append`, `leaders_log_length`). The acknowledged index is not negative
        (`appends_consistent`).
        """
        return all(
            0 <= m.match <= self.stored[m.source, m.term]
            for m in self.network.of(AppendReply)
            if m.success
        )

    @invariant
    def match_not_negative(self) -> bool:
        """matchIndex is never negative.

        Holds because it starts at 0, and no successful reply has a negative index
        (`replies_truthful`).
        """
        return all(self.match_index[s, r] >= 0 for s in Server for r in Server)

    @invariant
    def match_stored(self) -> bool:
        """A follower has stored, in the leader's term, every entry up to its matchIndex.

        Holds because matchIndex starts at 0, and only successful replies of the leader's term raise
        it (`replies_truthful`). The index stored in a term never decreases (`stored_in_leader_log`,
        `winners_first`, `only_leaders_append`, `leaders_log_length`, `leaders_elected`).
        """
        return all(
            self.match_index[s, r] <= self.stored[r, self.term[s]]
            for s in Server
            if self.role[s] == Role.LEADER
            for r in Server
        )

    @invariant
    def next_in_log(self) -> bool:
        """nextIndex is at most one above the end of the leader's log.

        Holds because nextIndex starts at that value, and rises only to the index after an entry
        that the follower has stored (`match_stored`, `replies_truthful`, `stored_in_leader_log`,
        `leaders_log_length`). A refusal lowers nextIndex, but keeps it above matchIndex
        (`next_above_match`).
        """
        return all(
            self.next_index[s, r] <= len(self.log[s]) + 1
            for s in Server
            if self.role[s] == Role.LEADER
            for r in Server
        )

    # ----------------------------------------------------------------- what may be committed
    def choosable(self, t: Term, n: int) -> bool:
        """The entry at index n of the log of the leader of t is of term t, and there is a quorum
        whose members have all stored it in t, or may yet do so."""
        return (
            n <= len(self.leader_log[t])
            and self.leader_log[t][n - 1].term == t
            and any(all(self.stored[r, t] >= n or self.term[r] <= t for r in q) for q in Quorum)
        )

    @invariant
    def choosable_kept(self) -> bool:
        """(1) A server that has stored a choosable entry still has it.

        Holds because the server keeps its stored entries while it stays in the entry's term
        (`stored_log`, `stored_length`). The leader of any later term also has the entry
        (`choosable_led`), so the two logs are equal up to it (`log_backed`, `leader_log_backed`).
        That leader's messages therefore cause no truncation at or before the entry
        (`appends_consistent`, `appends_truthful`). When a leader appends a new entry, no other
        server has stored it yet (`leaders_log`, `leaders_log_length`, `stored_in_leader_log`).
        """
        return all(
            self.holds(self.log[s], n, t)
            for s in Server
            for t in Term
            for n in range(1, self.stored[s, t] + 1)
            if self.choosable(t, n)
        )

    @invariant
    def choosable_voted(self) -> bool:
        """(2) If a server has stored a choosable entry and votes in a later term, its candidate had
        that entry.

        Holds because the voter still has the entry (`choosable_kept`), and has checked that the
        candidate's log is at least as up to date as its own (`requests_truthful`). If both logs end
        in the same term, the voter's log is a prefix of the candidate's (`candidate_log_backed`,
        `log_backed`). Otherwise the candidate's log ends in a later term, whose leader
        (`only_leaders_append`) had the entry (`choosable_led`). Terms never decrease along that
        leader's log, so the candidate's prefix of it includes the entry (`leader_log_backed`,
        `leader_log_terms`). The other steps preserve the lemma: a server that stores an entry has
        not yet voted in a later term (`no_votes_ahead`, `votes_remembered`), and no other server
        has voted for a new candidate (`votes_for_candidates`).
        """
        return all(
            self.holds(self.candidate_log[c, u], n, t)
            for s in Server
            for t in Term
            for u in Term
            if t < u
            for c in Server
            if self.vote_in[s, u] == c
            for n in range(1, self.stored[s, t] + 1)
            if self.choosable(t, n)
        )

    @invariant
    def choosable_led(self) -> bool:
        """(3) A choosable entry is in the log of every leader of a later term.

        Holds because the quorum that elects the later leader (`votes_counted`) shares a server with
        the quorum that makes the entry choosable. This server has left the entry's term
        (`no_votes_ahead`), so it must already have stored the entry. The candidate for which it
        voted therefore had the entry (`choosable_voted`), and still has it when elected
        (`candidates_log`, `candidates_log_length`). An entry that an earlier leader appends after
        this election is not choosable, because a quorum has left its term without storing it
        (`elected_by_quorum`, `stored_in_leader_log`, `leaders_log`, `leaders_log_length`). An
        election makes no entry choosable, because the new leader has no entry of its own term
        (`log_backed`, `winners_first`, `only_leaders_append`).
        """
        return all(
            self.holds(self.leader_log[u], n, t)
            for t in Term
            for u in Term
            if t < u and self.leader_of[u] is not None
            for n in range(1, len(self.leader_log[t]) + 1)
            if self.choosable(t, n)
        )

    # --------------------------------------------------------------------- what is committed
    @invariant
    def decided_by_quorum(self) -> bool:
        """What a leader has committed ends with an entry of its own term that a quorum has stored.

        Holds because the commit rule requires it (`match_stored`, `leaders_store`, `leaders_log`,
        `leaders_log_length`, `commit_not_negative`), and what was stored in a term remains so
        (`stored_in_leader_log`, `winners_first`, `only_leaders_append`).
        """
        return all(
            self.decided[t] == 0
            or (
                0 < self.decided[t] <= len(self.leader_log[t])
                and self.leader_log[t][self.decided[t] - 1].term == t
                and any(all(self.stored[r, t] >= self.decided[t] for r in q) for q in Quorum)
            )
            for t in Term
        )

    @invariant
    def later_leaders_complete(self) -> bool:
        """Every entry that a leader has committed is in the logs of all later leaders (R4).

        Holds because the last entry that the leader has committed is choosable
        (`decided_by_quorum`). Every later leader therefore has that entry (`choosable_led`), and
        all entries before it (`leader_log_backed`).
        """
        return all(
            self.same(self.leader_log[t], self.leader_log[u], i)
            for t in Term
            for u in Term
            if t <= u and self.leader_of[u] is not None
            for i in range(self.decided[t])
        )

    @invariant
    def decisions_agree(self) -> bool:
        """Any two leaders agree on every index that both have committed (R5).

        Holds because the later leader has every entry that the earlier one has committed
        (`later_leaders_complete`), and entries are committed only in terms that have a leader
        (`decided_by_quorum`, `only_leaders_append`). The lemmas below show that servers apply only
        these entries.
        """
        return all(
            self.same(self.leader_log[t], self.leader_log[u], i)
            for t in Term
            for u in Term
            if self.decided[t] <= self.decided[u]
            for i in range(self.decided[t])
        )

    @step_invariant
    def decided_stays(self, after: RaftProof) -> bool:
        """What was committed once, in whatever term, stays committed, and stays the same.

        Holds because the logs of leaders only grow (`decided_by_quorum`, `winners_first`,
        `only_leaders_append`, `leaders_log`, `leaders_log_length`).
        """
        return all(
            after.decided[t] >= self.decided[t]
            and all(
                self.same(self.leader_log[t], after.leader_log[t], i)
                for i in range(self.decided[t])
            )
            for t in Term
        )

    @invariant
    def commit_not_negative(self) -> bool:
        """commitIndex is never negative.

        Holds because it only grows, or is reset to 0.
        """
        return all(self.commit[s] >= 0 for s in Server)

    @invariant
    def commit_decided(self) -> bool:
        """What a server knows to be committed was committed by the leader of its term or of an
        earlier one.

        Holds because the server committed it as a leader, or learned it from a leader's message
        (`appends_decided`), whose indices are not negative (`appends_consistent`).
        """
        return all(self.was_decided(self.commit[s], self.term[s]) for s in Server)

    def was_decided(self, n: int, t: Term) -> bool:
        """A leader of term t or before has committed the entries up to index n, if there are any.

        A restarted server knows of none.
        """
        return n == 0 or any(n <= self.decided[u] for u in Term if u <= t)

    @invariant
    def commit_agrees(self) -> bool:
        """Up to its commit index, a server's log equals what leaders have committed.

        Holds because its log matches the leader's up to the new commit index (`stored_log`,
        `leaders_log`, `leaders_log_length`), and the leader has all earlier committed entries
        (`later_leaders_complete`, `commit_decided`). For the same reason, AppendEntries never
        conflicts with a committed entry, so it deletes none (`appends_consistent`,
        `appends_truthful`).
        """
        return all(
            self.same(self.log[s], self.leader_log[t], i)
            for s in Server
            for t in Term
            if self.commit[s] <= self.decided[t]
            for i in range(self.commit[s])
        )

    @invariant
    def commit_led(self) -> bool:
        """A server's committed entries are in the log of every leader of its term or a later one,
        so none of them overwrites these entries.

        Holds because these entries were committed by the leader of the server's term or of an
        earlier term (`commit_decided`, `commit_agrees`). Every later leader has the entries that
        this leader committed (`later_leaders_complete`).
        """
        return all(
            self.same(self.log[s], self.leader_log[t], i)
            for s in Server
            for t in Term
            if self.term[s] <= t and self.leader_of[t] is not None
            for i in range(self.commit[s])
        )

    @invariant
    def appends_decided(self) -> bool:
        """The entries up to the commit index in an AppendEntries message were committed by its
        sender or by an earlier leader.

        Holds because the message carries the sender's commit index, for which this is true
        (`commit_decided`, `commit_not_negative`), and committed entries stay committed.
        """
        return all(
            m.commit >= 0 and self.was_decided(m.commit, m.term)
            for m in self.network.of(AppendEntries)
        )


LEMMAS = {
    # The claims of the protocol, whose reasons are given above
    "log_matching": ("log_backed",),
    "terms_along_log": (
        "log_backed",
        "leader_log_terms",
        "leader_log_backed",
        "appends_consistent",
        "appends_truthful",
        "only_leaders_append",
    ),
    "match_truthful": (
        "match_stored",
        "stored_length",
        "stored_log",
        "leaders_log",
        "next_in_log",
        "next_above_match",
    ),
    "votes_given": ("votes_counted", "votes_remembered", "no_votes_ahead"),
    "one_leader_at_a_time": ("leaders_elected",),
    "committed_agree": ("commit_agrees", "commit_decided", "commit_in_log"),
    "append_entries/defined": ("next_in_log", "next_above_match", "match_not_negative"),
    "handle_append_entries/defined": ("appends_consistent",),
    "appends_truthful/defined": ("appends_consistent",),
    "handle_append_entries/commit_in_log": (
        "commit_led",
        "appends_consistent",
        "appends_truthful",
    ),
    "advance_commit/decided_by_quorum": (
        "leaders_log",
        "stored_in_leader_log",
        "leaders_store",
        "match_stored",
        "commit_not_negative",
    ),
    # The steps that a solver does not find with all reasons at once
    "handle_request_vote/choosable_voted": (
        "choosable_kept",
        "choosable_led",
        "requests_truthful",
        "candidate_log_backed",
        "log_backed",
        "leader_log_backed",
        "leader_log_terms",
        "only_leaders_append",
        "votes_remembered",
    ),
    "become_leader/choosable_led": (
        "winners_first",
        "votes_counted",
        "no_votes_ahead",
        "choosable_voted",
        "candidates_log",
        "candidates_log_length",
        "log_backed",
        "only_leaders_append",
    ),
    "client_request/choosable_led": (
        "elected_by_quorum",
        "no_votes_ahead",
        "leaders_log",
        "leaders_log_length",
        "stored_in_leader_log",
    ),
    "client_request/choosable_voted": (
        "no_votes_ahead",
        "leaders_log",
        "leaders_log_length",
        "stored_in_leader_log",
    ),
    "handle_append_entries/choosable_kept": (
        "choosable_led",
        "log_backed",
        "leader_log_backed",
        "appends_consistent",
        "appends_truthful",
        "nothing_stored_ahead",
        "stored_log'",
    ),
    "advance_commit/commit_agrees": (
        "decisions_agree'",
        "leaders_log",
        "commit_decided",
    ),
    "handle_append_entries/commit_agrees": (
        "stored_log'",
        "commit_decided'",
        "commit_led",
        "later_leaders_complete",
        "decisions_agree",
        "appends_consistent",
        "appends_truthful",
    ),
}
"""What the solver is told beyond the reasons in the text of each claim."""

PROOFS = [
    Proof(
        name="any size",
        protocol=RaftProof,
        of=Raft,
        restarts=True,
        lemmas=LEMMAS,
        instances=[
            Model(
                name="3 servers, 2 terms with leaders, log 2, 1 value",
                protocol=RaftProof,
                sizes={Server: 3, Term: 3, Value: 1},
                constants={"max_log": 2},
                restarts=1,
                lengths=2,
                integers=(0, 3),
            ),
            Model(
                name="3 servers, 3 terms with leaders, log 2, 1 value",
                protocol=RaftProof,
                sizes={Server: 3, Term: 4, Value: 1},
                constants={"max_log": 2},
                restarts=1,
                lengths=2,
                integers=(0, 3),
                slow=True,
            ),
        ],
    ),
]
