"""Why changes of membership are safe: competing quorums belong to adjacent configurations.

**Theorem** When Raft's membership changes, every leader has all entries that were committed in
earlier terms (Leader Completeness), and a term has at most one leader (Election Safety). This page
derives both from one lemma about configurations, `covering_prefixes_adjacent`.
:mod:`ballotproof.proofs.raft.membership_single` and :mod:`ballotproof.proofs.raft.membership_joint`
each prove that lemma for their kind of change.

**Idea** Quorums of different configurations need not intersect, so the usual argument for Raft
fails. But if a candidate lacks committed entries, the earliest of those commits used a
configuration so close to the candidate's that their quorums do intersect. The common server has the
entry, and refuses its vote.

**Definitions**

- Two configurations are *adjacent* if they are so close that their quorums intersect, for example
  because they differ by one server.
- A decision *precedes* a prefix if the prefix's latest change may depend on it. With single-server
  changes, this means that one leader made first the decision and then the change.
- A prefix *covers* another if it contains the entries of all decisions that precede the other.
- A leader or candidate is *complete* if its log has the entries of all decisions of earlier terms.
- An entry is *missed* up to term u if some leader after the entry's term, and no later than u,
  lacks it. Such a leader may have overwritten the entry on other servers.

**The argument** uses the records of :mod:`ballotproof.proofs.raft.membership_tree`. Induction shows
that a candidate has the entries of its voters, unless they are missed. The rest is reasoning about
a single state:

1. If two prefixes cover each other, their configurations are adjacent
   (`covering_prefixes_adjacent`). This is where the conditions of a change are needed.
2. Let the leaders before term u be complete, and let a candidate of u lack some earlier decision.
   Take a first one, which no other such decision precedes. By (1), its configuration is adjacent to
   the candidate's (`lacking_is_adjacent`).
3. If the candidate was elected, one of its voters has therefore stored that decision. The voter
   still had it, since no earlier leader lacks it, so the candidate had it too (`choosable_led`). So
   there is no first leader that lacks a decision: Leader Completeness (`leaders_complete`).
4. In the same way, any candidate with a quorum is complete (`majority_is_complete`). By (1), two
   such candidates of one term have adjacent configurations, and so a common voter: Election Safety
   (`winners_first`).
"""

from __future__ import annotations

from ...spec.lang import Set, action, invariant, record
from ...spec.raft.election import Quorum, Role, Server, Term
from ...spec.raft.replication import Log, RequestVote, Value
from . import membership_tree
from .membership_tree import APPENDED, ELECTED, Candidacy, Decision, LogTreeProof, Prefix


@record
class Missed:
    """Some leader after ``term``, up to the term ``until``, lacks the entry that the leader of
    ``term`` has at this place. Places count from 0."""

    term: Term
    place: int
    until: Term


class ReconfigurationProof(LogTreeProof):
    """The argument that both kinds of membership change share."""

    missed: Set[Missed]  # the entries that some later leader lacks

    def init(self) -> None:
        super().init()
        self.missed = Set()

    # -------------------------------------------------------------------------------- ghosts
    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        super().become_leader(s, q)
        for t in Term:
            for i in range(len(self.leader_log[t])):
                for u in Term:
                    if t < self.term[s] <= u and not self.holds(self.log[s], i + 1, t):
                        self.missed.add(Missed(t, i, u))

    @action
    def client_request(self, s: Server, v: Value) -> None:
        super().client_request(s, v)
        t, n = self.term[s], len(self.log[s])
        for u in Term:
            if any(t < w <= u and self.leader_of[w] is not None for w in Term):
                self.missed.add(Missed(t, n - 1, u))

    # ------------------------------------------------------------------ what a voter vouches for
    def choosable(self, t: Term, n: int) -> bool:
        """The entry at index n of the log of the leader of t is of term t, so that it may be
        committed by counting."""
        return n <= len(self.leader_log[t]) and self.leader_log[t][n - 1].term == t

    @invariant
    def missed_stays(self) -> bool:
        """An entry that is missed up to some term is also missed up to every later term.

        Holds because a step that records an entry as missed does so for all later terms at once.
        """
        return all(
            Missed(x.term, x.place, u) in self.missed
            for x in self.missed
            for u in Term
            if x.until <= u
        )

    @invariant
    def missed_by_leader(self) -> bool:
        """If an entry is recorded as missed up to term u, some leader after the entry's term, and
        no later than u, really lacks it.

        Holds because a leader that is elected without an entry of an earlier term never gets it: it
        appends only entries of its own term (`leader_log_backed`).
        """
        return all(
            any(
                x.term < u <= x.until
                and self.leader_of[u] is not None
                and not self.holds(self.leader_log[u], x.place + 1, x.term)
                for u in Term
            )
            for x in self.missed
        )

    @invariant
    def unmissed_led(self) -> bool:
        """The leader of term u has every entry of an earlier term that is not recorded as missed up
        to u.

        Holds because its election records every existing entry that it lacks. An entry that an
        earlier leader appends after that election is recorded at once. This uses `log_backed`,
        `winners_first` and `only_leaders_append`.
        """
        return all(
            self.holds(self.leader_log[u], n, t)
            for t in Term
            for u in Term
            if t < u and self.leader_of[u] is not None
            for n in range(1, len(self.leader_log[t]) + 1)
            if self.choosable(t, n) and Missed(t, n - 1, u) not in self.missed
        )

    @invariant
    def missed_earlier(self) -> bool:
        """If an entry is missed up to a term that has no leader, it is already missed up to an
        earlier term.

        Holds because the leader that lacks the entry must belong to an earlier term. This uses
        `missed_by_leader` and `unmissed_led`.
        """
        return all(
            any(Missed(x.term, x.place, w) in self.missed for w in Term if w < x.until)
            for x in self.missed
            if self.leader_of[x.until] is None
            if x.place >= 0 and self.choosable(x.term, x.place + 1)
        )

    @invariant
    def later_logs_have(self) -> bool:
        """If a candidate's log ends in a later term than that of some entry, the log has that
        entry, unless it is missed up to the candidate's term.

        Holds because the candidate's log is a prefix of the log of that later term's leader. This
        leader has the entry, and has it before all entries of its own term. This uses
        `candidate_log_backed`, `candidate_log_terms`, `only_leaders_append`, `missed_stays`,
        `unmissed_led` and `leader_logs_sorted`.
        """
        return all(
            self.holds(self.candidate_log[c, u], n, t)
            for c in Server
            for u in Term
            for t in Term
            if t < self.term_at(self.candidate_log[c, u], len(self.candidate_log[c, u]))
            for n in range(1, len(self.leader_log[t]) + 1)
            if self.choosable(t, n) and Missed(t, n - 1, u) not in self.missed
        )

    @invariant
    def longer_logs_have(self) -> bool:
        """A candidate whose log ends in the same term as a server's, and is no shorter, has all of
        that log.

        Holds because both are prefixes of the log of that term's leader. This uses `log_backed` and
        `candidate_log_backed`.
        """
        return all(
            self.same(self.log[m.dest], self.candidate_log[m.source, m.term], i)
            for m in self.network.of(RequestVote)
            if self.ends_no_earlier(self.candidate_log[m.source, m.term], self.log[m.dest])
            for i in range(len(self.log[m.dest]))
        )

    def ends_no_earlier(self, log: Log, other: Log) -> bool:
        last = self.term_at(other, len(other))
        return len(log) >= len(other) and self.term_at(log, len(log)) == last

    @invariant
    def logs_end_latest(self) -> bool:
        """The last entry of a log has its highest term.

        Holds because a log that ends in term t is a prefix of the log of t's leader, which has no
        entries of later terms. This uses `log_backed` and `leader_log_terms`.
        """
        return all(
            self.log[s][i].term <= self.term_at(self.log[s], len(self.log[s]))
            for s in Server
            for i in range(len(self.log[s]))
        )

    @invariant
    def up_to_date_has(self) -> bool:
        """If a candidate's log passes a server's up-to-date check, it has each of the server's
        entries that is not missed up to the candidate's term.

        Holds because the check passes in two cases: the candidate's log ends in a later term, or it
        ends in the same term and is no shorter. A lemma above covers each case. This uses
        `requests_truthful`, `logs_end_latest`, `later_logs_have` and `longer_logs_have`.
        """
        return all(
            self.holds(self.candidate_log[m.source, m.term], i + 1, self.log[m.dest][i].term)
            or Missed(self.log[m.dest][i].term, i, m.term) in self.missed
            for m in self.network.of(RequestVote)
            if self.up_to_date(m, self.log[m.dest])
            for i in range(len(self.log[m.dest]))
            if self.choosable(self.log[m.dest][i].term, i + 1)
        )

    @invariant
    def choosable_kept(self) -> bool:
        """A server that stored an entry in the entry's own term still has it, unless the entry is
        missed up to the server's current term.

        Holds because a server deletes an entry only when a leader that lacks it sends a conflicting
        one. This uses `unmissed_led` and `missed_stays`.
        """
        return all(
            self.holds(self.log[s], n, t)
            for s in Server
            for t in Term
            for n in range(1, self.stored[s, t] + 1)
            if self.choosable(t, n) and Missed(t, n - 1, self.term[s]) not in self.missed
        )

    @invariant
    def choosable_voted(self) -> bool:
        """If a server has stored an entry and votes in a later term, its candidate has that entry,
        unless the entry is missed up to the candidate's term.

        Holds because the voter still has the entry, and the candidate has passed its up-to-date
        check. After voting, a server stores nothing more in earlier terms. This uses
        `choosable_kept`, `missed_stays`, `no_votes_ahead` and `votes_for_candidates`.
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
            if self.choosable(t, n) and Missed(t, n - 1, u) not in self.missed
        )

    @invariant
    def choosable_led(self) -> bool:
        """A leader has each entry that one of its electors stored in an earlier term, unless some
        leader strictly in between lacks it.

        Holds because this was true of it as a candidate, when its own term had no leader that could
        lack the entry. Its electors store nothing more in earlier terms. This uses
        `choosable_voted`, `missed_earlier`, `electors_voted` and `no_votes_ahead`.
        """
        return all(
            self.holds(self.leader_log[u], n, t)
            or any(Missed(t, n - 1, w) in self.missed for w in Term if w < u)
            for u in Term
            for s in self.electors[u]
            for t in Term
            if t < u
            for n in range(1, self.stored[s, t] + 1)
            if self.choosable(t, n)
        )

    # ---------------------------------------------------------- step 1: adjacent configurations
    def adjacent(self, a: frozenset[Server], b: frozenset[Server]) -> bool:
        """The two configurations differ in at most one server."""
        return len((a - b) | (b - a)) <= 1

    def are_adjacent(self, p: Prefix, other: Prefix) -> bool:
        """The configurations of the two prefixes are so close that their quorums intersect."""
        return self.adjacent(self.members_in(p), self.members_in(other))

    def precedes(self, e: Decision, p: Prefix) -> bool:
        """The leader who made the latest change of the prefix had made this decision before."""
        log = self.leader_log[p.term]
        return e.prefix.length < p.change and self.holds(log, p.change, e.prefix.term)

    def includes(self, p: Prefix, e: Decision) -> bool:
        return self.contains(p, e.index, e.prefix.term)

    def covers(self, p: Prefix, other: Prefix) -> bool:
        """Prefix p includes the decisions that precede the other."""
        return all(self.includes(p, e) for e in self.decisions if self.precedes(e, other))

    @invariant
    def covering_prefixes_adjacent(self) -> bool:
        """Prefixes that cover each other have adjacent configurations.

        Holds because a leader may append a change only after the previous one is committed. The
        details depend on the kind of change, and are in the proofs for single-server changes and
        for joint consensus.
        """
        return all(
            self.are_adjacent(p, other)
            for p in self.prefixes
            for other in self.prefixes
            if self.covers(p, other) and self.covers(other, p)
        )

    # ------------------------------------------------------ step 2: what a candidate may lack
    def is_complete(self, u: Term) -> bool:
        """The leader of term u, if there is one, has all decisions of earlier terms."""
        return all(
            self.holds(self.leader_log[u], e.index, e.prefix.term)
            for e in self.decisions
            if e.prefix.term < u and self.leader_of[u] is not None
        )

    def complete_before(self, u: Term) -> bool:
        return all(self.is_complete(w) for w in Term if w < u)

    def lacks(self, k: Candidacy, e: Decision) -> bool:
        """The decision is of an earlier term, and the candidate does not have it."""
        return e.prefix.term < k.term and not self.includes(k.prefix, e)

    def lacks_none(self, k: Candidacy) -> bool:
        return not any(self.lacks(k, e) for e in self.decisions)

    def is_first_lacking(self, k: Candidacy, e: Decision) -> bool:
        """No decision that the candidate lacks has a shorter log than this one."""
        shortest = min((e.prefix.length for e in self.decisions if self.lacks(k, e)), default=0)
        return e.prefix.length <= shortest

    @invariant
    def lacking_covers_candidate(self) -> bool:
        """Let all leaders before a candidate's term be complete. If the candidate lacks a decision,
        that decision's prefix covers the candidate's log.

        Holds because the candidate's latest change has no later term than the decision. Otherwise a
        complete leader would have made the change, and the candidate would have received the
        decision's entry with it. So the deciding leader already had every decision that precedes
        this change. This uses `leader_logs_match`, `leader_log_backed`, `leader_logs_sorted`,
        `leader_log_terms`, `decisions_in_logs`, `only_leaders_append`, `candidacies_recorded` and
        `prefixes_in_logs`.
        """
        return all(
            self.covers(e.prefix, k.prefix)
            for k in self.candidacies
            if self.complete_before(k.term)
            for e in self.decisions
            if self.lacks(k, e)
        )

    @invariant
    def lacking_has_first(self) -> bool:
        """If a candidate lacks any decisions, one of them is the first. With single-server changes,
        that is one with the shortest prefix.

        Holds because there are only finitely many decisions (`decisions_recorded`).
        """
        return all(
            self.lacks_none(k)
            or any(self.lacks(k, e) and self.is_first_lacking(k, e) for e in self.decisions)
            for k in self.candidacies
        )

    @invariant
    def candidate_covers_lacking(self) -> bool:
        """A candidate's log covers the prefix of the first decision that it lacks.

        Holds because any decision that precedes this prefix comes before the first missing one, so
        the candidate has it. This uses `decisions_recorded`, `decisions_in_logs`,
        `prefixes_in_logs` and `leader_log_terms`.
        """
        return all(
            self.covers(k.prefix, e.prefix)
            for k in self.candidacies
            for e in self.decisions
            if self.lacks(k, e) and self.is_first_lacking(k, e)
        )

    @invariant
    def lacking_is_adjacent(self) -> bool:
        """Let all leaders before a candidate's term be complete. If the candidate lacks any
        decision, it lacks one whose configuration is adjacent to its own.

        Holds because its log and the prefix of the first missing decision cover each other. This
        uses `lacking_has_first`, `lacking_covers_candidate`, `candidate_covers_lacking`,
        `covering_prefixes_adjacent`, `decisions_recorded` and `candidacies_recorded`.
        """
        return all(
            self.lacks_none(k)
            or any(
                self.lacks(k, e) and self.are_adjacent(k.prefix, e.prefix) for e in self.decisions
            )
            for k in self.candidacies
            if self.complete_before(k.term)
        )

    # ------------------------------------------------------------ step 3: Leader Completeness
    @invariant
    def electors_vouch(self) -> bool:
        """If all earlier leaders are complete, a leader was elected with every earlier decision
        whose entry one of its electors has stored.

        Holds because it could lack such an entry only if an earlier leader lacked it too. This uses
        `choosable_led`, `missed_by_leader`, `decisions_in_logs`, `winners_keep_log` and
        `winners_append_own`.
        """
        return all(
            self.stored[r, e.prefix.term] < e.index
            for k in self.candidacies
            if self.has_won(k) and self.complete_before(k.term)
            for e in self.decisions
            if self.lacks(k, e)
            for r in self.electors[k.term]
        )

    @invariant
    def winners_lack_none(self) -> bool:
        """If all earlier leaders are complete, a leader was elected with all decisions of earlier
        terms.

        Holds because it would otherwise lack a decision of an adjacent configuration. Its electors
        and the servers that stored that decision would be **quorums of adjacent configurations**,
        and so share a server. But the leader has every decision that an elector has stored. This
        uses `elected_by_quorum`, `decisions_stored`, `lacking_is_adjacent` and `electors_vouch`.
        """
        return all(
            self.lacks_none(k)
            for k in self.candidacies
            if self.has_won(k) and self.complete_before(k.term)
        )

    @invariant
    def completeness_continues(self) -> bool:
        """If the leaders of all earlier terms are complete, so is the leader of this term.

        Holds because it was then elected with all earlier decisions, and a leader deletes no entry.
        This uses `leaders_stood`, `winners_lack_none`, `winners_keep_log` and `decisions_in_logs`.
        """
        return all(self.is_complete(u) for u in Term if self.complete_before(u))

    @invariant
    def none_first_incomplete(self) -> bool:
        """There is no first term whose leader is not complete.

        Holds because all leaders before such a term would be complete, which makes its own leader
        complete too (`completeness_continues`).
        """
        first = min((u for u in Term if not self.is_complete(u)), default=Term.first())
        return self.is_complete(first)

    @invariant
    def leaders_complete(self) -> bool:
        """Every leader's log has the entries of all decisions of earlier terms.

        Holds because if any leader were incomplete there would be a first one, and there is none
        (`none_first_incomplete`).
        """
        return all(self.is_complete(u) for u in Term)

    @invariant
    def later_leaders_complete(self) -> bool:
        """Every entry that a leader has committed is in the logs of all later leaders (R4).

        Holds because they have the entry of its last decision, and by Log Matching all entries
        before it. This uses `decided_by_quorum`, `decided_in_log`, `leaders_complete` and
        `leader_logs_match`.
        """
        return super().later_leaders_complete()

    # ---------------------------------------------------------------- step 4: Election Safety
    def has_majority(self, k: Candidacy) -> bool:
        """A quorum of its configuration has voted for the candidate."""
        voters = frozenset(r for r in Server if self.vote_in[r, k.term] == k.server)
        return self.is_quorum(k.prefix, voters)

    @invariant
    def voters_vouch(self) -> bool:
        """A candidate has every earlier decision that one of its voters has stored.

        Holds because it could lack such an entry only if some leader in between lacked it, and all
        leaders are complete. This uses `leaders_complete`, `missed_by_leader`, `choosable_voted`,
        `decisions_in_logs`, `candidacies_recorded` and `candidacies_logs`.
        """
        return all(
            self.stored[r, e.prefix.term] < e.index
            for k in self.candidacies
            for e in self.decisions
            if self.lacks(k, e)
            for r in Server
            if self.vote_in[r, k.term] == k.server
        )

    @invariant
    def majority_is_complete(self) -> bool:
        """A candidate with the votes of a quorum has all decisions of earlier terms.

        Holds because it would otherwise lack a decision of an adjacent configuration. One of its
        voters would have stored that decision, so the candidate would have it after all. This uses
        `leaders_complete`, `lacking_is_adjacent`, `decisions_stored` and `voters_vouch`.
        """
        return all(self.lacks_none(k) for k in self.candidacies if self.has_majority(k))

    @invariant
    def complete_rivals_adjacent(self) -> bool:
        """Candidates of one term that lack no decision have adjacent configurations.

        Holds because every decision that precedes either log has an earlier term. Both candidates
        have all of those, so their logs cover each other. This uses `candidacies_recorded`,
        `leader_log_terms`, `decisions_in_logs` and `covering_prefixes_adjacent`.
        """
        return all(
            self.are_adjacent(k.prefix, rival.prefix)
            for k in self.candidacies
            for rival in self.candidacies
            if k.term == rival.term and self.lacks_none(k) and self.lacks_none(rival)
        )

    @invariant
    def one_majority(self) -> bool:
        """If a term has a leader, no other candidate has a quorum in it.

        Holds because the leader and such a candidate would both be complete, and so have **adjacent
        configurations**. Their quorums would share a server, which votes only once in a term. This
        uses `majority_is_complete`, `winners_lack_none`, `leaders_complete`,
        `complete_rivals_adjacent`, `elected_by_quorum` and `electors_voted`.
        """
        return all(
            k.server == winner.server
            for winner in self.candidacies
            if self.has_won(winner)
            for k in self.candidacies
            if k.term == winner.term and self.has_majority(k)
        )

    @invariant
    def candidates_with_majority(self) -> bool:
        """If a candidate has counted the votes of a quorum, a quorum of its configuration has
        really voted for it.

        Holds because it counts only votes that were cast for it, and uses the configuration with
        which it stood for election. This uses `votes_counted` and `candidates_configuration`.
        """
        return all(
            self.has_majority(k)
            for k in self.candidacies
            if self.role[k.server] == Role.CANDIDATE and self.term[k.server] == k.term
            if self.quorum_among(k.server, self.votes[k.server])
        )

    @invariant
    def winners_first(self) -> bool:
        """If a candidate has counted the votes of a quorum, its term has no leader yet.

        Holds because no server but a term's leader has a quorum in that term. So the leader would
        be the candidate itself, which has not been elected yet. This uses `candidates_stood`,
        `leaders_stood`, `candidates_with_majority`, `one_majority` and `candidates_not_elected`.
        """
        return all(
            self.leader_of[self.term[s]] is None
            for s in Server
            if self.role[s] == Role.CANDIDATE and self.quorum_among(s, self.votes[s])
        )


SENT = ("appends_consistent", "appends_truthful")

LEMMAS = {
    **membership_tree.LEMMAS,
    "any state/covering_prefixes_adjacent": (),
    "any state/lacking_is_adjacent": (),
    "any state/winners_lack_none": (),
    "any state/majority_is_complete": (),
    "any state/one_majority": (),
    "handle_request_vote/choosable_voted": (
        "choosable_kept",
        "missed_stays",
        "votes_remembered",
        "up_to_date_has",
    ),
    **{
        f"become_leader/{name}": (*ELECTED, *more)
        for name, more in {
            "missed_by_leader": (),
            "choosable_kept": ("stored_in_leader_log",),
            "choosable_voted": ("stored_in_leader_log", "no_votes_ahead"),
            "choosable_led": (
                "stored_in_leader_log",
                "no_votes_ahead",
                "electors_voted",
                "votes_counted",
                "choosable_voted",
                "candidates_log",
                "candidates_log_length",
                "missed_earlier",
            ),
        }.items()
    },
    **{
        f"client_request/{name}": (*APPENDED, *more)
        for name, more in {
            "missed_by_leader": ("leader_log_backed",),
            "unmissed_led": (),
            "choosable_kept": ("stored_in_leader_log",),
            "choosable_voted": ("stored_in_leader_log", "no_votes_ahead"),
            "choosable_led": ("stored_in_leader_log", "no_votes_ahead", "electors_voted"),
        }.items()
    },
    "handle_append_entries/choosable_kept": (
        *SENT,
        "unmissed_led",
        "missed_stays",
        "log_backed",
        "leader_log_backed",
        "nothing_stored_ahead",
        "stored_log'",
    ),
}
"""What the solver is told beyond the reasons in the text of each lemma."""
