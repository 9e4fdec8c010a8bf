"""The proof of ``nodes.raft`` from which the search for the lemmas of its variants starts.

It is generated. To renew it, run ``test_the_inferred_proof_of_a_base_holds`` with UPDATE_GOLDEN=1.
"""

# The method `inbox` is added to a cluster when its class is created.
# mypy: disable-error-code="attr-defined"

from __future__ import annotations

from ballotproof.spec.lang import Model, Proof, Set, action, invariant, require
from ballotproof.spec.nodes.raft import (
    AppendEntries,
    AppendReply,
    Applied,
    Command,
    Entry,
    Id,
    Quorum,
    RaftCluster,
    RequestVote,
    Role,
    Submit,
    Vote,
)


class RaftClusterProof(RaftCluster):
    """RaftCluster, with an inductive invariant."""

    held: Set[tuple[Id, int, int]]  # a server, a term, a position
    led: dict[int, tuple[Entry, ...]]  # the log of each term's leader
    begun: dict[int, int]  # its length after the election
    leader: dict[int, Id]
    decided: Set[tuple[int, int]]  # a term, and a position that was committed in it
    voted: dict[tuple[Id, int], Id]  # a server's first vote in a term

    def is_election_quorum(self, servers: frozenset[Id]) -> bool:
        return any(all(s in servers for s in q) for q in Quorum)

    def is_commit_quorum(self, servers: frozenset[Id]) -> bool:
        return any(all(s in servers for s in q) for q in Quorum)

    def term_of(self, s: Id) -> int:
        return self.nodes[s].current_term

    def log_of(self, s: Id) -> tuple[Entry, ...]:
        return self.nodes[s].log

    def is_leader(self, s: Id) -> bool:
        return self.nodes[s].role == Role.LEADER

    def commit_of(self, s: Id) -> int:
        return self.nodes[s].commit_index

    def term_of_entry(self, entry: Entry) -> int:
        return entry.term

    def vote_of(self, s: Id) -> Id | None:
        return self.nodes[s].voted_for

    def led_terms(self) -> frozenset[int]:
        return frozenset(t for t in self.led)

    def chosen(self) -> frozenset[tuple[int, int]]:
        return frozenset(self.decided)

    def drops(self, t: int, u: int, i: int) -> bool:
        return not (i < self.begun.get(t, 0) and self.has_term(t, i, u))

    def is_held_by_quorum(self, u: int, i: int) -> bool:
        return self.is_commit_quorum(frozenset(s for s in Id if (s, u, i) in self.held))

    def is_dropped_before(self, t: int, u: int, i: int) -> bool:
        return any(u < w < t and self.drops(w, u, i) for w in self.led_terms())

    def stamp_of(self, s: Id) -> int:
        return self.last_term_in(self.log_of(s))

    def last_followed(self, s: Id) -> int:
        return self.term_of(s)

    def holds(self, s: Id, i: int) -> bool:
        return self.term_of_entry(self.log_of(s)[i]) == self.term_of(s)

    def can_be_held(self, t: int, i: int) -> bool:
        return self.has_term(t, i, t)

    def is_excused(self, t: int, u: int, i: int) -> bool:
        return self.is_dropped_before(t + 1, u, i)

    def begin_history(self) -> None:
        self.led = {0: ()}
        self.begun = {}
        self.leader = {}
        self.held = Set()
        self.decided = Set()

    def record_led(self, s: Id) -> None:
        t, log = self.term_of(s), self.log_of(s)
        if self.is_leader(s) and t not in self.led:
            self.begun[t] = len(log)
            self.leader[t] = s
        if self.is_leader(s):
            self.led[t] = self.led[t] + log[len(self.led[t]) :] if t in self.led else log

    def record_held(self, s: Id) -> None:
        for i in range(len(self.log_of(s))):
            if self.holds(s, i):
                self.held.add((s, self.term_of(s), i))

    def record_decided(self, s: Id, old_commit: int) -> None:
        t, n = self.term_of(s), self.commit_of(s)
        if n > old_commit and self.can_be_held(t, n - 1) and self.is_held_by_quorum(t, n - 1):
            self.decided.add((t, n - 1))

    def reaches(self, t: int, n: int) -> bool:
        """The leader of t has at least n entries."""
        return t in self.led and n <= len(self.led[t])

    def shares(self, t: int, log: tuple[Entry, ...], n: int) -> bool:
        """The first n entries of a log are those of the leader of t."""
        return (
            self.reaches(t, n) and n <= len(log) and all(log[j] == self.led[t][j] for j in range(n))
        )

    def is_copy(self, t: int, log: tuple[Entry, ...]) -> bool:
        """A log is a prefix of that of t's leader, with all that this leader has taken over."""
        return self.begun.get(t, 0) <= len(log) and self.shares(t, log, len(log))

    def has_entry(self, t: int, i: int, entry: Entry) -> bool:
        """The leader of t has this entry at position i."""
        return i >= 0 and self.reaches(t, i + 1) and self.led[t][i] == entry

    def has_held(self, s: Id, t: int, n: int) -> bool:
        """A server has held the first n positions of term t."""
        return n <= 0 or (
            self.reaches(t, n)
            and all((s, t, i) in self.held for i in range(n) if self.can_be_held(t, i))
        )

    def covers(self, s: Id, t: int, stamp: int, n: int) -> bool:
        """A log with this stamp and length is as good as all that a server has held before t."""
        return t <= self.term_of(s) and all(
            (u, i) < (stamp, n) or self.is_excused(t, u, i)
            for r, u, i in self.held
            if r == s and u < t
        )

    def supports(self, s: Id, t: int) -> bool:
        """int t is not the first to drop an entry that this server has held."""
        return t <= self.term_of(s) and all(
            not self.drops(t, u, i) or self.is_dropped_before(t, u, i)
            for r, u, i in self.held
            if r == s and u < t
        )

    def is_committed(self, t: int, n: int) -> bool:
        """The first n positions were committed in term t or before."""
        return n <= 0 or any(u <= t and n <= k + 1 for u, k in self.decided)

    def is_committed_prefix(self, t: int, log: tuple[Entry, ...], n: int) -> bool:
        """The first n entries of a log were committed in term t or before."""
        return n <= 0 or any(
            u <= t and n <= k + 1 and self.shares(u, log, n) for u, k in self.decided
        )

    def last_term_in(self, log: tuple[Entry, ...]) -> int:
        return self.term_of_entry(log[len(log) - 1]) if len(log) > 0 else 0

    def has_term(self, t: int, i: int, u: int) -> bool:
        """The leader of t has an entry of term u at position i."""
        return i >= 0 and self.reaches(t, i + 1) and self.term_of_entry(self.led[t][i]) == u

    def is_backed(self, log: tuple[Entry, ...], i: int) -> bool:
        """Up to position i, a log is a copy of that of the leader that has made the entry there."""
        u = self.term_of_entry(log[i])
        return self.begun.get(u, 0) <= i + 1 and self.shares(u, log, i + 1)

    def record_voted(self, s: Id, candidate: Id | None) -> None:
        if candidate is not None and (s, self.term_of(s)) not in self.voted:
            self.voted[s, self.term_of(s)] = candidate

    def init(self) -> None:
        super().init()
        self.begin_history()
        self.voted = {}

    @action
    def receive(
        self, node: Id, sender: Id, message: RequestVote | Vote | AppendEntries | AppendReply
    ) -> None:
        require(message in self.inbox(node, sender))
        old_commit = self.commit_of(node)
        super().receive(node, sender, message)
        if isinstance(message, RequestVote):
            self.record_voted(node, self.vote_of(node))
        if isinstance(message, Vote):
            self.record_led(node)
        if isinstance(message, AppendEntries | Vote):
            self.record_held(node)
        if isinstance(message, AppendReply | Vote):
            self.record_decided(node, old_commit)

    @action
    def timeout(self, node: Id, timer: str) -> None:
        old_commit = self.commit_of(node)
        super().timeout(node, timer)
        self.record_voted(node, self.vote_of(node))
        self.record_led(node)
        self.record_held(node)
        self.record_decided(node, old_commit)

    @action
    def request(self, node: Id, request: Submit) -> None:
        old_commit = self.commit_of(node)
        super().request(node, request)
        self.record_led(node)
        self.record_held(node)
        self.record_decided(node, old_commit)

    @invariant
    def node_leader_next_index_total(self) -> bool:
        return all(all(r in self.nodes[s].next_index for r in Id) for s in Id if self.is_leader(s))

    @invariant
    def node_leader_match_index_total(self) -> bool:
        return all(all(r in self.nodes[s].match_index for r in Id) for s in Id if self.is_leader(s))

    @invariant
    def node_term_least(self) -> bool:
        return all(self.term_of(s) >= 0 for s in Id)

    @invariant
    def node_leader_term_least(self) -> bool:
        return all(self.term_of(s) > 0 for s in Id if self.is_leader(s))

    @invariant
    def request_vote_term_least(self) -> bool:
        return all(m.term > 0 for a, b, m in self.sent if isinstance(m, RequestVote))

    @invariant
    def request_vote_sender_has_term(self) -> bool:
        return all(m.term <= self.term_of(a) for a, b, m in self.sent if isinstance(m, RequestVote))

    @invariant
    def vote_term_least(self) -> bool:
        return all(m.term > 0 for a, b, m in self.sent if isinstance(m, Vote))

    @invariant
    def vote_recipient_has_term(self) -> bool:
        return all(m.term <= self.term_of(b) for a, b, m in self.sent if isinstance(m, Vote))

    @invariant
    def append_entries_entry_term_below(self) -> bool:
        return all(
            m.entry.term <= m.term
            for a, b, m in self.sent
            if isinstance(m, AppendEntries)
            if m.entry is not None
        )

    @invariant
    def append_entries_entry_term_least(self) -> bool:
        return all(
            m.entry.term > 0
            for a, b, m in self.sent
            if isinstance(m, AppendEntries)
            if m.entry is not None
        )

    @invariant
    def terms_begun(self) -> bool:
        """A leader still has what it began with."""
        return (
            0 in self.led
            and 0 not in self.begun
            and all(t >= 0 and 0 <= self.begun.get(t, 0) <= len(self.led[t]) for t in self.led)
        )

    @invariant
    def terms_have_leaders(self) -> bool:
        """Each log of the history is that of a leader."""
        return all(t == 0 or t in self.leader for t in self.led)

    @invariant
    def leaders_have_terms(self) -> bool:
        """A leader has reached its term."""
        return all(t in self.led and 0 < t <= self.term_of(s) for t, s in self.leader.items())

    @invariant
    def voters_have_terms(self) -> bool:
        """A voter has reached the term of its vote."""
        return all(t <= self.term_of(s) for s, t in self.voted)

    @invariant
    def votes_remembered(self) -> bool:
        """A server keeps its vote throughout the term."""
        return all(self.voted.get((s, self.term_of(s))) == self.vote_of(s) for s in Id)

    @invariant
    def node_votes_member_voted(self) -> bool:
        return all(
            self.voted.get((k, self.term_of(s))) == s for s in Id for k in self.nodes[s].votes
        )

    @invariant
    def vote_sender_voted(self) -> bool:
        return all(self.voted.get((a, m.term)) == b for a, b, m in self.sent if isinstance(m, Vote))

    @invariant
    def leaders_entitled(self) -> bool:
        """An election quorum has voted for each leader."""
        return all(
            self.is_election_quorum(frozenset(s for s in Id if self.voted.get((s, t)) == c))
            for t, c in self.leader.items()
        )

    @invariant
    def one_leader_per_term(self) -> bool:
        """A term has one leader."""
        return all(
            self.term_of(s) == 0 or self.leader.get(self.term_of(s)) == s
            for s in Id
            if self.is_leader(s)
        )

    @invariant
    def node_leader_term_led(self) -> bool:
        return all(self.term_of(s) in self.led for s in Id if self.is_leader(s))

    @invariant
    def node_candidate_not_elected(self) -> bool:
        return all(
            self.leader.get(self.term_of(s)) != s
            for s in Id
            if self.nodes[s].role == Role.CANDIDATE
        )

    @invariant
    def leaders_only_append(self) -> bool:
        """A leader only appends to its log."""
        return all(
            self.shares(self.term_of(s), self.log_of(s), len(self.log_of(s)))
            and len(self.log_of(s)) == len(self.led[self.term_of(s)])
            for s in Id
            if self.is_leader(s)
        )

    @invariant
    def node_commit_least(self) -> bool:
        return all(self.commit_of(s) >= 0 for s in Id)

    @invariant
    def node_leader_next_index_value_least(self) -> bool:
        return all(
            v >= 1 for s in Id if self.is_leader(s) for k, v in self.nodes[s].next_index.items()
        )

    @invariant
    def node_leader_next_index_value_within(self) -> bool:
        return all(
            v - 1 <= len(self.log_of(s))
            for s in Id
            if self.is_leader(s)
            for k, v in self.nodes[s].next_index.items()
        )

    @invariant
    def append_entries_prev_log_index_least(self) -> bool:
        return all(m.prev_log_index >= 0 for a, b, m in self.sent if isinstance(m, AppendEntries))

    @invariant
    def append_entries_prev_log_term_first(self) -> bool:
        return all(
            m.prev_log_index > 0 or m.prev_log_term == 0
            for a, b, m in self.sent
            if isinstance(m, AppendEntries)
        )

    @invariant
    def append_reply_success_index_least(self) -> bool:
        return all(m.index >= 0 for a, b, m in self.sent if isinstance(m, AppendReply) if m.success)

    @invariant
    def append_reply_not_success_index_least(self) -> bool:
        return all(
            m.index >= 1 for a, b, m in self.sent if isinstance(m, AppendReply) if not m.success
        )

    @invariant
    def append_entries_prev_log_index_reached(self) -> bool:
        return all(
            self.reaches(m.term, m.prev_log_index)
            for a, b, m in self.sent
            if isinstance(m, AppendEntries)
        )

    @invariant
    def append_reply_success_index_reached(self) -> bool:
        return all(
            self.reaches(m.term, m.index)
            for a, b, m in self.sent
            if isinstance(m, AppendReply)
            if m.success
        )

    @invariant
    def append_entries_prev_log_term_matches(self) -> bool:
        return all(
            m.prev_log_index - 1 < 0 or self.has_term(m.term, m.prev_log_index - 1, m.prev_log_term)
            for a, b, m in self.sent
            if isinstance(m, AppendEntries)
        )

    @invariant
    def append_entries_entry_entry_led(self) -> bool:
        return all(
            self.has_entry(m.term, m.prev_log_index, m.entry)
            for a, b, m in self.sent
            if isinstance(m, AppendEntries)
            if m.entry is not None
        )

    @invariant
    def log_terms_reached(self) -> bool:
        """A server has no entry of a later term than its own."""
        return all(
            0 < self.term_of_entry(self.log_of(s)[i]) <= self.term_of(s)
            for s in Id
            for i in range(len(self.log_of(s)))
        )

    @invariant
    def led_terms_reached(self) -> bool:
        """A leader has no entry of a later term than its own."""
        return all(
            0 < self.term_of_entry(self.led[t][i]) <= t
            for t in self.led
            for i in range(len(self.led[t]))
        )

    @invariant
    def logs_are_prefixes(self) -> bool:
        """Each log is a prefix of some leader's."""
        return all(
            any(self.shares(t, self.log_of(s), len(self.log_of(s))) for t in self.led) for s in Id
        )

    @invariant
    def led_backed(self) -> bool:
        """Up to an entry of term u, a leader's log equals that of u's leader."""
        return all(
            self.is_backed(self.led[t], i) for t in self.led for i in range(len(self.led[t]))
        )

    @invariant
    def logs_backed(self) -> bool:
        """Up to an entry of term u, a log equals that of u's leader."""
        return all(
            self.is_backed(self.log_of(s), i) for s in Id for i in range(len(self.log_of(s)))
        )

    @invariant
    def logs_are_copies(self) -> bool:
        """Each log is a copy of the log of its stamp's leader."""
        return all(self.is_copy(self.stamp_of(s), self.log_of(s)) for s in Id)

    @invariant
    def logs_match(self) -> bool:
        """A log that shares the term of an entry with a leader's equals it up to there."""
        return all(
            self.shares(t, self.log_of(s), i + 1)
            for s in Id
            for t in self.led
            for i in range(len(self.log_of(s)))
            if self.has_term(t, i, self.term_of_entry(self.log_of(s)[i]))
        )

    @invariant
    def held_led(self) -> bool:
        """A server holds only a leader's entries, in a term that it has reached."""
        return all(u <= self.term_of(s) and self.can_be_held(u, i) for s, u, i in self.held)

    @invariant
    def held_recorded(self) -> bool:
        """What a server holds is recorded."""
        return all(
            (s, self.term_of(s), i) in self.held
            for s in Id
            for i in range(len(self.log_of(s)))
            if self.holds(s, i)
        )

    @invariant
    def node_match_index_value_held(self) -> bool:
        return all(
            self.has_held(k, self.term_of(s), v)
            for s in Id
            for k, v in self.nodes[s].match_index.items()
        )

    @invariant
    def append_reply_success_index_held(self) -> bool:
        return all(
            self.has_held(a, m.term, m.index)
            for a, b, m in self.sent
            if isinstance(m, AppendReply)
            if m.success
        )

    @invariant
    def held_kept(self) -> bool:
        """A server keeps what it has held, unless a leader drops it."""
        return all(
            (0 <= i < len(self.log_of(s)) and self.term_of_entry(self.log_of(s)[i]) == u)
            or self.is_excused(self.term_of(s), u, i)
            for s, u, i in self.held
        )

    @invariant
    def logs_cover_held(self) -> bool:
        """A server's log is as good as all that it has held."""
        return all(
            (u, i) < (self.stamp_of(s), len(self.log_of(s)))
            or self.is_excused(self.term_of(s), u, i)
            for s, u, i in self.held
        )

    @invariant
    def request_vote_from_candidate_last_log_term(self) -> bool:
        return all(
            m.last_log_term == self.stamp_of(a)
            for a, b, m in self.sent
            if isinstance(m, RequestVote)
            if m.term == self.term_of(a)
            if self.nodes[a].role == Role.CANDIDATE
        )

    @invariant
    def request_vote_from_candidate_last_log_index(self) -> bool:
        return all(
            m.last_log_index == len(self.log_of(a))
            for a, b, m in self.sent
            if isinstance(m, RequestVote)
            if m.term == self.term_of(a)
            if self.nodes[a].role == Role.CANDIDATE
        )

    @invariant
    def node_votes_covers(self) -> bool:
        return all(
            self.covers(k, self.term_of(s), self.stamp_of(s), len(self.log_of(s)))
            for s in Id
            for k in self.nodes[s].votes
        )

    @invariant
    def vote_to_candidate_covers(self) -> bool:
        return all(
            self.covers(a, m.term, self.stamp_of(b), len(self.log_of(b)))
            for a, b, m in self.sent
            if isinstance(m, Vote)
            if m.term == self.term_of(b)
            if self.nodes[b].role == Role.CANDIDATE
        )

    @invariant
    def leaders_take_over(self) -> bool:
        """A new leader has what an election quorum has held, unless another has dropped it."""
        return all(
            self.is_election_quorum(frozenset(s for s in Id if self.supports(s, t)))
            for t in self.leader
        )

    @invariant
    def decided_led(self) -> bool:
        """A committed position is in its leader's log."""
        return all(self.can_be_held(u, i) for u, i in self.decided)

    @invariant
    def chosen_held(self) -> bool:
        """A commit quorum has held each chosen entry."""
        return all(self.is_held_by_quorum(u, i) for u, i in self.chosen())

    @invariant
    def drops_excused(self) -> bool:
        """The first term to drop an entry has an election quorum that has never held it."""
        return all(
            self.is_election_quorum(frozenset(s for s in Id if (s, u, i) not in self.held))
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
    def leaders_complete(self) -> bool:
        """A leader begins with all that is committed in earlier terms."""
        return all(
            k < self.begun.get(t, 0) and self.shares(u, self.led[t], k + 1)
            for u, k in self.decided
            for t in self.led
            if u < t
        )

    @invariant
    def commits_chosen(self) -> bool:
        """A server commits only what a commit quorum has held in one term."""
        return all(
            any(
                self.shares(t, self.log_of(s), self.commit_of(s))
                for t in self.led
                if t <= self.last_followed(s) and self.is_committed(t, self.commit_of(s))
            )
            for s in Id
            if self.commit_of(s) > 0
        )

    @invariant
    def commits_decided(self) -> bool:
        """It is a prefix of the log in which it was chosen."""
        return all(
            self.is_committed_prefix(self.last_followed(s), self.log_of(s), self.commit_of(s))
            for s in Id
        )

    @invariant
    def commits_agree(self) -> bool:
        """What a server has committed, the leaders of its term and of later ones have too."""
        return all(
            self.shares(t, self.log_of(s), self.commit_of(s))
            and (t == self.last_followed(s) or self.commit_of(s) <= self.begun.get(t, 0))
            for s in Id
            for t in self.led
            if self.last_followed(s) <= t and self.commit_of(s) > 0
        )

    @invariant
    def append_entries_leader_commit_committed(self) -> bool:
        return all(
            self.is_committed(m.term, m.leader_commit)
            for a, b, m in self.sent
            if isinstance(m, AppendEntries)
        )

    @invariant
    def output_applied_committed(self) -> bool:
        return all(
            any(
                o.index - 1 >= 0
                and o.index - 1 <= d
                and self.reaches(u, d + 1)
                and self.led[u][o.index - 1] == o.entry
                for u, d in self.decided
            )
            for s, o in self.outputs
            if isinstance(o, Applied)
        )


PROOFS = [
    Proof(
        name="inferred",
        protocol=RaftClusterProof,
        of=RaftCluster,
        triggers="positions",
        lemmas={
            "receive/node_leader_term_least": ("vote_term_least",),
            "timeout/node_leader_term_least": ("node_term_least",),
            "timeout/request_vote_term_least": ("node_term_least",),
            "receive/vote_term_least": ("request_vote_term_least",),
            "receive/vote_recipient_has_term": ("request_vote_sender_has_term",),
            "receive/append_entries_entry_term_below": (
                "append_reply_not_success_index_least",
                "append_reply_success_index_least",
                "log_terms_reached",
            ),
            "timeout/append_entries_entry_term_below": (
                "log_terms_reached",
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
            "request/append_entries_entry_term_below": (
                "log_terms_reached",
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
            "receive/append_entries_entry_term_least": (
                "append_reply_not_success_index_least",
                "append_reply_success_index_least",
                "log_terms_reached",
            ),
            "timeout/append_entries_entry_term_least": (
                "log_terms_reached",
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
            "request/append_entries_entry_term_least": (
                "log_terms_reached",
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
                "node_leader_term_least",
            ),
            "receive/terms_begun": ("vote_term_least",),
            "timeout/terms_begun": ("node_term_least",),
            "request/terms_begun": ("node_term_least",),
            "receive/leaders_have_terms": ("vote_term_least",),
            "timeout/leaders_have_terms": ("node_leader_term_least", "node_term_least"),
            "request/leaders_have_terms": ("node_leader_term_least",),
            "receive/votes_remembered": ("voters_have_terms",),
            "timeout/votes_remembered": ("voters_have_terms",),
            "receive/node_votes_member_voted": ("vote_sender_voted",),
            "timeout/node_votes_member_voted": ("voters_have_terms",),
            "receive/vote_sender_voted": ("voters_have_terms", "votes_remembered"),
            "receive/leaders_entitled": (
                "node_votes_member_voted",
                "one_leader_per_term",
                "vote_sender_voted",
                "vote_term_least",
            ),
            "timeout/leaders_entitled": (
                "node_leader_term_least",
                "one_leader_per_term",
                "voters_have_terms",
                "votes_remembered",
            ),
            "request/leaders_entitled": ("node_leader_term_least", "one_leader_per_term"),
            "receive/one_leader_per_term": (
                "leaders_entitled",
                "node_votes_member_voted",
                "terms_have_leaders",
                "vote_sender_voted",
                "vote_term_least",
            ),
            "timeout/one_leader_per_term": (
                "leaders_entitled",
                "node_leader_term_least",
                "terms_have_leaders",
                "voters_have_terms",
            ),
            "timeout/node_candidate_not_elected": (
                "leaders_have_terms",
                "node_leader_term_least",
                "one_leader_per_term",
            ),
            "receive/leaders_only_append": (
                "node_candidate_not_elected",
                "node_leader_term_least",
                "one_leader_per_term",
                "one_leader_per_term'",
                "vote_term_least",
            ),
            "timeout/leaders_only_append": (
                "leaders_have_terms",
                "node_leader_term_least",
                "node_term_least",
                "one_leader_per_term",
                "one_leader_per_term'",
            ),
            "request/leaders_only_append": ("node_leader_term_least", "one_leader_per_term"),
            "receive/node_leader_next_index_value_least": (
                "append_reply_not_success_index_least",
                "append_reply_success_index_least",
            ),
            "receive/node_leader_next_index_value_within": (
                "append_reply_success_index_reached",
                "leaders_only_append'",
                "node_leader_next_index_total",
            ),
            "receive/append_entries_prev_log_index_least": (
                "append_reply_not_success_index_least",
                "append_reply_success_index_least",
            ),
            "timeout/append_entries_prev_log_index_least": (
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
            "request/append_entries_prev_log_index_least": (
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
            "receive/append_reply_success_index_least": ("append_entries_prev_log_index_least",),
            "receive/append_reply_not_success_index_least": ("append_entries_prev_log_term_first",),
            "receive/append_entries_prev_log_index_reached": (
                "append_reply_success_index_reached",
                "leaders_only_append",
            ),
            "timeout/append_entries_prev_log_index_reached": (
                "leaders_only_append'",
                "node_leader_next_index_total",
                "node_leader_next_index_value_within",
            ),
            "request/append_entries_prev_log_index_reached": (
                "leaders_only_append'",
                "node_leader_next_index_total",
                "node_leader_next_index_value_within",
            ),
            "receive/append_reply_success_index_reached": (
                "append_entries_entry_entry_led",
                "append_entries_prev_log_index_reached",
            ),
            "receive/append_entries_prev_log_term_matches": (
                "leaders_only_append",
                "leaders_only_append'",
            ),
            "timeout/append_entries_prev_log_term_matches": (
                "leaders_only_append",
                "leaders_only_append'",
                "node_leader_next_index_total",
                "node_leader_next_index_value_within",
            ),
            "request/append_entries_prev_log_term_matches": (
                "leaders_only_append",
                "leaders_only_append'",
                "node_leader_next_index_total",
                "node_leader_next_index_value_within",
            ),
            "receive/append_entries_entry_entry_led": (
                "append_reply_not_success_index_least",
                "append_reply_success_index_least",
                "append_reply_success_index_reached",
                "leaders_only_append",
            ),
            "timeout/append_entries_entry_entry_led": (
                "leaders_only_append",
                "leaders_only_append'",
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
            "request/append_entries_entry_entry_led": (
                "leaders_only_append",
                "leaders_only_append'",
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
            "receive/log_terms_reached": (
                "append_entries_entry_term_below",
                "append_entries_entry_term_least",
            ),
            "request/log_terms_reached": ("node_leader_term_least",),
            "receive/led_terms_reached": (
                "leaders_only_append",
                "log_terms_reached",
                "log_terms_reached'",
            ),
            "timeout/led_terms_reached": ("leaders_only_append'", "log_terms_reached'"),
            "request/led_terms_reached": ("leaders_only_append'", "log_terms_reached'"),
            "receive/logs_are_prefixes": (
                "append_entries_entry_entry_led",
                "append_entries_prev_log_term_matches",
                "logs_match",
            ),
            "request/logs_are_prefixes": ("leaders_only_append", "leaders_only_append'"),
            "receive/led_backed": ("leaders_only_append", "leaders_only_append'", "logs_backed"),
            "timeout/led_backed": ("leaders_only_append", "leaders_only_append'", "logs_backed"),
            "request/led_backed": ("leaders_only_append", "leaders_only_append'", "terms_begun"),
            "any state/logs_backed": ("led_backed", "logs_are_prefixes"),
            "any state/logs_are_copies": ("logs_backed", "terms_begun"),
            "any state/logs_match": ("led_backed", "logs_backed"),
            "receive/held_led": ("logs_backed'",),
            "timeout/held_led": ("logs_backed'",),
            "request/held_led": ("logs_backed'",),
            "receive/held_recorded": ("log_terms_reached",),
            "receive/node_match_index_value_held": (
                "append_reply_success_index_held",
                "append_reply_success_index_reached",
                "leaders_only_append",
                "leaders_only_append'",
            ),
            "receive/append_reply_success_index_held": (
                "append_entries_entry_entry_led",
                "append_entries_prev_log_index_reached",
                "append_entries_prev_log_term_matches",
                "logs_match",
            ),
            "receive/held_kept": (
                "append_entries_entry_entry_led",
                "append_entries_prev_log_index_least",
                "held_led",
                "logs_match",
                "terms_begun",
            ),
            "timeout/held_kept": ("held_led", "terms_begun"),
            "request/held_kept": ("held_led", "terms_begun"),
            "any state/logs_cover_held": ("held_kept", "led_terms_reached", "logs_are_copies"),
            "timeout/request_vote_from_candidate_last_log_term": ("request_vote_sender_has_term",),
            "timeout/request_vote_from_candidate_last_log_index": ("request_vote_sender_has_term",),
            "receive/node_votes_covers": ("terms_begun", "vote_to_candidate_covers"),
            "timeout/node_votes_covers": ("logs_cover_held", "terms_begun"),
            "request/node_votes_covers": ("terms_begun",),
            "receive/vote_to_candidate_covers": (
                "logs_cover_held",
                "request_vote_from_candidate_last_log_index",
                "request_vote_from_candidate_last_log_term",
                "terms_begun",
            ),
            "timeout/vote_to_candidate_covers": ("terms_begun", "vote_recipient_has_term"),
            "request/vote_to_candidate_covers": ("terms_begun",),
            "receive/leaders_take_over": (
                "held_led",
                "leaders_have_terms",
                "log_terms_reached",
                "logs_are_copies",
                "node_leader_term_led",
                "node_votes_covers",
                "terms_begun",
                "vote_term_least",
                "vote_to_candidate_covers",
            ),
            "timeout/leaders_take_over": (
                "held_led",
                "leaders_have_terms",
                "log_terms_reached",
                "logs_are_copies",
                "logs_cover_held",
                "node_leader_term_led",
                "node_term_least",
                "terms_begun",
            ),
            "request/leaders_take_over": (
                "held_led",
                "leaders_have_terms",
                "node_leader_term_led",
                "terms_begun",
            ),
            "any state/drops_excused": (
                "decided_led",
                "leaders_take_over",
                "terms_begun",
                "terms_have_leaders",
            ),
            "any state/no_first_drop": ("chosen_held", "drops_excused"),
            "any state/chosen_kept": ("no_first_drop",),
            "any state/leaders_complete": ("chosen_kept", "decided_led", "led_backed"),
            "receive/commits_chosen": (
                "append_entries_entry_entry_led",
                "append_entries_leader_commit_committed",
                "append_entries_prev_log_index_least",
                "append_entries_prev_log_index_reached",
                "append_entries_prev_log_term_matches",
                "append_reply_success_index_held",
                "commits_agree",
                "held_recorded",
                "leaders_only_append",
                "leaders_only_append'",
                "logs_match",
                "node_leader_match_index_total",
                "node_match_index_value_held",
            ),
            "request/commits_chosen": (
                "leaders_only_append",
                "leaders_only_append'",
                "node_commit_least",
                "node_leader_match_index_total",
                "node_match_index_value_held",
            ),
            "any state/commits_decided": ("commits_chosen", "leaders_complete"),
            "any state/commits_agree": ("commits_decided", "leaders_complete"),
            "receive/append_entries_leader_commit_committed": (
                "commits_decided",
                "commits_decided'",
            ),
            "timeout/append_entries_leader_commit_committed": ("commits_decided",),
            "request/append_entries_leader_commit_committed": (
                "commits_decided",
                "commits_decided'",
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
                "node_leader_next_index_value_within",
            ),
            "receive/output_applied_committed": (
                "commits_decided'",
                "decided_led",
                "decided_led'",
                "node_commit_least",
            ),
            "request/output_applied_committed": (
                "commits_decided",
                "commits_decided'",
                "decided_led'",
                "node_commit_least",
            ),
            "any state/election_safety": ("node_leader_term_least", "one_leader_per_term"),
            "any state/state_machine_safety": ("leaders_complete", "output_applied_committed"),
            "receive/defined": (
                "append_entries_prev_log_index_least",
                "append_reply_not_success_index_least",
                "append_reply_success_index_least",
                "node_commit_least",
                "node_leader_match_index_total",
                "node_leader_next_index_total",
                "node_leader_term_least",
            ),
            "timeout/defined": (
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
            "request/defined": (
                "node_commit_least",
                "node_leader_match_index_total",
                "node_leader_next_index_total",
                "node_leader_next_index_value_least",
            ),
        },
        instances=[
            Model(
                name="2 servers, 2 terms",
                protocol=RaftClusterProof,
                sizes={Id: 2, Command: 1},
                constants={"max_term": 2, "max_log": 1},
            ),
            Model(
                name="3 servers, 2 terms",
                protocol=RaftClusterProof,
                sizes={Id: 3, Command: 1},
                constants={"max_term": 2, "max_log": 1},
            ),
        ],
    ),
]
