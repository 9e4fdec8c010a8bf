"""The ghost state of the proof of the Raft core: a history that only grows."""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from .....spec.lang import Set, action, record
from .cluster import RaftCore, Role
from .instance import (
    Command,
    Configuration,
    Entry,
    Group,
    Id,
    Shape,
    Value,
    core,
)


@record
class Change:
    """A configuration entry. ``anchor`` is the commit index of the leader that appended it. The
    founders count as a change at index 0."""

    index: int
    term: int
    anchor: int
    configuration: Configuration


@record
class Win:
    """A candidate has counted a quorum, when its log ended in this entry. ``horizon`` is its term
    if that already had a leader, and otherwise the term before."""

    term: int
    winner: Id
    last_index: int
    last_term: int
    configuration: Configuration
    horizon: int


@record
class Decision:
    """A leader has advanced its commit index, when its log ended at ``last_index``."""

    term: int
    index: int
    last_index: int
    configuration: Configuration


def end_of(m: core.AppendEntries) -> int:
    return m.prev_index + len(m.entries)


class RaftCoreWithHistory(RaftCore):
    """The Raft core with a record of its votes, entries, commits and rounds."""

    votes: Set[tuple[Id, int, Id]]
    """Each vote: its voter, term and candidate."""
    terms: Set[int]
    """The terms that have had a leader, and 0."""
    elected: Set[tuple[int, Id]]
    """The winner of each term."""
    wins: Set[Win]
    electors: Set[tuple[int, Id, Id]]
    """A term, its winner, and a voter that it has counted."""
    reelected: bool
    """Whether a term was won twice."""
    leader_log: Set[tuple[int, int, int]]
    """A leader's term, an index of its log, and the term of the entry there."""
    created: Set[tuple[int, Entry]]
    """Each entry that a leader has created, after its index."""
    acknowledged: Set[tuple[Id, int, int]]
    """A server, a term, and an index up to which it has stored the log of that term's leader."""
    chosen: Set[tuple[int, int]]
    """A term, and an index to which its leader has advanced the commit index."""
    decisions: Set[Decision]
    backers: Set[tuple[int, int, Id]]
    """The term and index of a decision, and a voter that it has counted."""
    changes: Set[Change]
    latest_change: Set[tuple[int, int, Change]]
    """The index and term of each entry, with the latest change up to there."""
    in_force: Set[tuple[int, int, Configuration]]
    """The index and term of each entry, with the configuration of a log that ends there."""
    adjacent: Set[tuple[Configuration, Configuration]]
    """Two configurations that are equal, or of which one has followed the other."""
    held: Set[tuple[Id, core.Snapshot]]
    """Each snapshot that a server has had."""
    rounds: Set[tuple[int, int]]
    """Each round of confirmation, after its term."""
    echoes: Set[tuple[Id, int, int]]
    """A server, and the term and round of a leader's message that it has answered."""

    def init(self, founders: Group, anyone: Id) -> None:
        super().init(founders, anyone)
        self.votes = Set()
        self.terms = Set({0})
        self.elected = Set()
        self.electors = Set()
        self.reelected = False
        self.leader_log = Set({(0, 0, 0)})
        self.created = Set()
        self.acknowledged = Set()
        self.chosen = Set({(0, 0)})
        first = Configuration(founders, founders, Shape.SIMPLE)
        self.wins = Set()
        self.decisions = Set()
        self.backers = Set()
        self.changes = Set({Change(0, 0, 0, first)})
        self.latest_change = Set({(0, 0, Change(0, 0, 0, first))})
        self.in_force = Set({(0, 0, first)})
        self.adjacent = Set({(first, first)})
        self.held = Set()
        self.rounds = Set()
        self.echoes = Set()

    # ----------------------------------------------------------------------------- ghost code
    def note_vote(self, node: Id, candidate: Id, before: core.Server) -> None:
        s = self.servers[node]
        if s.voted_for == candidate and (s.term > before.term or before.voted_for is None):
            self.votes.add((node, s.term, candidate))

    def note_election(self, node: Id, term: int, before: core.Server) -> None:
        """Only the first win of a term extends the history. `won_once` excludes a second."""
        last, last_term = before.log.last_index, before.log.slots[before.log.last_index].term
        if self.last_index(node) > last:
            horizon = term if term in self.terms else term - 1
            self.elected.add((term, node))
            self.wins.add(Win(term, node, last, last_term, before.configuration, horizon))
            for voter in self.servers[node].votes:
                self.electors.add((term, node, voter))
            if term in self.terms:
                self.reelected = True
            else:
                self.terms.add(term)
                self.rounds.add((term, 0))
                inherited = {
                    (term, i, t) for u, i, t in self.leader_log if u == last_term and i <= last
                }
                for x in inherited:
                    self.leader_log.add(x)
                self.note_command(Entry(term, None), before)
                self.note_commit(node, term, last + 1, before)

    def note_entry(self, i: int, entry: Entry, configuration: Configuration) -> None:
        self.leader_log.add((entry.term, i, entry.term))
        self.created.add((i, entry))
        self.in_force.add((i, entry.term, configuration))

    def note_command(self, entry: Entry, before: core.Server) -> None:
        last, last_term = before.log.last_index, before.log.slots[before.log.last_index].term
        self.note_entry(last + 1, entry, before.configuration)
        inherited = {g for i, t, g in self.latest_change if i == last and t == last_term}
        for g in inherited:
            self.latest_change.add((last + 1, entry.term, g))

    def note_change(self, node: Id, before: core.Server) -> None:
        i, new = before.log.last_index + 1, self.servers[node].configuration
        if self.last_index(node) == i:
            self.note_entry(i, Entry(before.term, new), new)
            change = Change(i, before.term, before.commit, new)
            self.changes.add(change)
            self.latest_change.add((i, before.term, change))
            self.adjacent.add((new, new))
            self.adjacent.add((before.configuration, new))
            self.adjacent.add((new, before.configuration))
            self.note_commit(node, before.term, i, before)

    def note_commit(self, node: Id, term: int, last: int, before: core.Server) -> None:
        """A leader vouches for its own copy only now, since it sends entries before it syncs."""
        n = before.log.choices.reached
        if self.commit(node) > before.commit:
            self.chosen.add((term, n))
            self.acknowledged.add((node, term, n))
            self.decisions.add(Decision(term, n, last, self.servers[node].configuration))
            for a in before.log.choices.backers:
                self.backers.add((term, n, a))

    def note_round(self, node: Id) -> None:
        if self.leads(node):
            self.rounds.add((self.term(node), self.servers[node].reads.round))

    def note_snapshot(self, node: Id, before: core.Server) -> None:
        snapshot = self.servers[node].snapshot
        if snapshot is not None and snapshot.index > before.snapshot_index:
            self.held.add((node, snapshot))

    @action
    def election_timeout(self, node: Id) -> None:
        before = self.servers[node]
        super().election_timeout(node)
        self.note_vote(node, node, before)
        self.note_election(node, before.term + 1, before)

    @action
    def on_pre_vote_reply(self, node: Id, sender: Id, m: core.PreVoteReply) -> None:
        before = self.servers[node]
        super().on_pre_vote_reply(node, sender, m)
        self.note_vote(node, node, before)
        self.note_election(node, before.term + 1, before)

    @action
    def on_timeout_now(self, node: Id, sender: Id, m: core.TimeoutNow) -> None:
        before = self.servers[node]
        super().on_timeout_now(node, sender, m)
        self.note_vote(node, node, before)
        self.note_election(node, m.term + 1, before)

    @action
    def on_request_vote(self, node: Id, sender: Id, m: core.RequestVote) -> None:
        before = self.servers[node]
        super().on_request_vote(node, sender, m)
        self.note_vote(node, sender, before)

    @action
    def on_vote_reply(self, node: Id, sender: Id, m: core.VoteReply) -> None:
        before = self.servers[node]
        super().on_vote_reply(node, sender, m)
        self.note_election(node, before.term, before)

    @action
    def propose(self, node: Id, value: Value) -> None:
        before = self.servers[node]
        super().propose(node, value)
        if self.last_index(node) > before.log.last_index:
            self.note_command(Entry(before.term, Command(value)), before)
            self.note_commit(node, before.term, before.log.last_index + 1, before)

    @action
    def change_membership(self, node: Id, voters: Group | None, how: core.Transition) -> None:
        before = self.servers[node]
        super().change_membership(node, voters, how)
        self.note_change(node, before)

    @action
    def follow_up(self, node: Id) -> None:
        before = self.servers[node]
        super().follow_up(node)
        self.note_change(node, before)

    @action
    def on_append_entries(self, node: Id, sender: Id, m: core.AppendEntries) -> None:
        before = self.servers[node]
        super().on_append_entries(node, sender, m)
        if m.term >= before.term and before.log.holds(m.prev_index, m.prev_term):
            self.acknowledged.add((node, m.term, end_of(m)))
        if m.term >= before.term:
            self.echoes.add((node, m.term, m.round))

    @action
    def on_append_reply(self, node: Id, sender: Id, m: core.AppendReply) -> None:
        before = self.servers[node]
        super().on_append_reply(node, sender, m)
        self.note_commit(node, before.term, before.log.last_index, before)

    @action
    def on_install_snapshot(self, node: Id, sender: Id, m: core.InstallSnapshot) -> None:
        before = self.servers[node]
        super().on_install_snapshot(node, sender, m)
        self.note_snapshot(node, before)
        if m.term >= before.term:
            self.echoes.add((node, m.term, m.round))
            if m.last_index <= self.commit(node):
                self.acknowledged.add((node, m.term, self.commit(node)))

    @action
    def compact(self, node: Id, index: int) -> None:
        before = self.servers[node]
        super().compact(node, index)
        self.note_snapshot(node, before)

    @action
    def read(self, node: Id) -> None:
        super().read(node)
        self.note_round(node)

    @action
    def confirm(self, node: Id) -> None:
        super().confirm(node)
        self.note_round(node)

    @action
    def heartbeat_timeout(self, node: Id) -> None:
        super().heartbeat_timeout(node)
        self.note_round(node)

    # ---------------------------------------------------------------------------- definitions
    def term(self, a: Id) -> int:
        return self.servers[a].term

    def commit(self, a: Id) -> int:
        return self.servers[a].commit

    def last_index(self, a: Id) -> int:
        return self.log(a).last_index

    def term_at(self, a: Id, i: int) -> int:
        return self.log(a).slots[i].term

    def last_term(self, a: Id) -> int:
        return self.term_at(a, self.last_index(a))

    def campaigns(self, a: Id, term: int) -> bool:
        return self.servers[a].role is Role.CANDIDATE and self.term(a) == term

    def has(self, leader: int, i: int, t: int) -> bool:
        """Whether the leader of a term has an entry of term t at index i."""
        return (leader, i, t) in self.leader_log

    def holds(self, a: Id, i: int, t: int) -> bool:
        """Whether a log has this entry, or had it before compaction."""
        return i <= self.last_index(a) and self.has(self.last_term(a), i, t)

    def has_stored(self, a: Id, i: int, t: int) -> bool:
        return any(b == a and u == t and j >= i for b, u, j in self.acknowledged)

    def is_committed(self, i: int, t: int, by: int) -> bool:
        """Whether an entry was committed in the term ``by`` or before."""
        return any(u <= by and i <= j and self.has(u, i, t) for u, j in self.chosen)

    def is_lost(self, i: int, t: int, by: int) -> bool:
        """Whether a later leader, up to the term ``by``, lacks this entry."""
        return any(t < u <= by and not self.has(u, i, t) for u in self.terms)
