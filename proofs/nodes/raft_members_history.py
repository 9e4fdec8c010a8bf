"""The history of Raft's membership: the configuration of each election, commit and change.

**Theorem** In :mod:`ballotproof.spec.nodes.raft_members`, each leader was elected by a majority of
the latest configuration in its log, and commits by the latest one at that moment. Each change adds
or removes one server, after a commit in its own term that includes the previous change.

**Idea** Ghost fields record these events, and the lemmas say that the records are accurate. Their
induction also uses the lemmas of :mod:`ballotproof.proofs.nodes.raft_members`, which derives safety
from them.

An *epoch* is a configuration with its place in a log. A *view* is the log of a leader at some
moment, with its latest epoch. The *basis* of a change is the leader's commit index before it.
Indices count from 1 and positions from 0.
"""

# Type checkers take each node for a `Raft`, since that is the first base's.
# mypy: disable-error-code="attr-defined"
# pyright: reportAttributeAccessIssue=false

from __future__ import annotations

from dataclasses import dataclass

from ...spec.lang import Map, Set, action, fill, invariant, record
from ...spec.nodes.raft import AppendEntries, Applied, Command, Entry, Id, Message, Submit
from ...spec.nodes.raft_members import AddServer, Configuration, MembersCluster, RemoveServer
from .raft import RaftLemmas

__all__: list[str] = []


@record
class Content:
    """An entry without its voters, which are recorded apart: a relation between sets is far harder
    for the solver."""

    term: int
    command: Command | None


@dataclass(frozen=True, order=True)
class Epoch:
    """The term and the index of a configuration. Both are 0 for the first."""

    term: int
    index: int


@record
class View:
    """The first ``length`` entries of the leader of a term."""

    term: int
    length: int
    epoch: Epoch


@record
class Change:
    """A leader has begun an epoch after the ``previous`` one, at the commit index ``basis``."""

    epoch: Epoch
    previous: Epoch
    basis: int


class MembersHistory(RaftLemmas, MembersCluster):
    """Raft with changes of membership, and the view of each election, commit and change."""

    led: Set[tuple[int, int, Content]]  # type: ignore[assignment]  # see `recorded`
    epochs: Set[Epoch]
    members: Set[tuple[Epoch, Id]]  # the voters of each epoch but the first
    epoch: Map[Id, Epoch]  # the latest in each server's log
    views: Set[View]
    elections: Set[tuple[View, Id]]  # with the leader
    decisions: Set[tuple[View, int]]  # with the position that the leader has committed
    changes: Set[Change]
    blocks: Set[tuple[int, int, View]]  # a term, a position, and an election without that entry

    def init(self) -> None:
        super().init()
        self.epochs = Set()
        self.epochs.add(Epoch(0, 0))
        self.members = Set()
        self.epoch = fill(Id, Epoch(0, 0))
        self.views = Set()
        self.elections = Set()
        self.decisions = Set()
        self.changes = Set()
        self.blocks = Set()

    @action
    def receive(self, node: Id, sender: Id, message: Message) -> None:
        view, led, commit = self.view(node), self.leads(node), self.known_commit(node)
        super().receive(node, sender, message)
        if self.leads(node):
            self.observe_leader(node, view, led, commit)
        else:
            self.observe_follower(node)

    @action
    def timeout(self, node: Id, timer: str) -> None:
        view, led, commit = self.view(node), self.leads(node), self.known_commit(node)
        super().timeout(node, timer)
        if self.leads(node):
            self.observe_leader(node, view, led, commit)

    @action
    def request(self, node: Id, request: Submit | AddServer | RemoveServer) -> None:
        view, led, commit = self.view(node), self.leads(node), self.known_commit(node)
        super().request(node, request)
        self.observe(node)
        if self.leads(node):
            self.observe_leader(node, view, led, commit)

    def observe_follower(self, s: Id) -> None:
        self.epoch[s] = self.find_epoch(s)

    def observe_leader(self, s: Id, before: View, has_led: bool, commit: int) -> None:
        """Record a leader's step. The arguments describe the server before that step."""
        self.observe_new_entry(s, before, commit)
        if not has_led:
            self.observe_election(s)
        self.observe_decisions(s, commit)

    def observe_new_entry(self, s: Id, before: View, commit: int) -> None:
        term, log = self.term(s), self.nodes[s].log
        added = log[before.length] if before.length < len(log) else None
        if isinstance(added, Configuration):
            self.epoch[s] = Epoch(term, before.length + 1)
            self.epochs.add(self.epoch[s])
            self.changes.add(Change(self.epoch[s], before.epoch, commit))
            for voter in added.voters:
                self.members.add((self.epoch[s], voter))
        self.views.add(self.view(s))
        if added is not None:
            for w, _ in self.elections:
                if self.precedes(w, term, before.length):
                    self.blocks.add((term, before.length, w))

    def observe_election(self, s: Id) -> None:
        self.elections.add((self.view(s), s))
        for t, i in self.newly_blocked(s):
            self.blocks.add((t, i, self.view(s)))

    def observe_decisions(self, s: Id, commit: int) -> None:
        for k in range(commit, self.known_commit(s)):
            if self.has(s, k, self.term(s)):
                self.decisions.add((self.view(s), k))

    def newly_blocked(self, s: Id) -> frozenset[tuple[int, int]]:
        """The entries of earlier terms that a new leader is the first to lack."""
        return frozenset(
            (t, i)
            for t, i, e in self.led
            if e.term == t < self.term(s) and not self.has(s, i, t) and not self.is_blocked(t, i)
        )

    def precedes(self, w: View, term: int, i: int) -> bool:
        """An election is of a later term than an entry, but by a configuration from before it."""
        return term < w.term and w.epoch <= Epoch(term, i)

    def view(self, s: Id) -> View:
        return View(self.term(s), len(self.nodes[s].log), self.epoch[s])

    def find_epoch(self, s: Id) -> Epoch:
        n = len(self.nodes[s].log)
        i = max((j for j in range(n) if isinstance(self.entry(s, j), Configuration)), default=-1)
        return Epoch(self.entry(s, i).term, i + 1) if i >= 0 else Epoch(0, 0)

    # ----------------------------------------------------------------------------- vocabulary
    def recorded(self, entry: Entry) -> Content:  # type: ignore[override]  # `led` has this type
        return Content(entry.term, entry.command)

    def is_committed(self, term: int, j: int, e: Content) -> bool:  # type: ignore[override]  # too
        return any(t <= term and j <= i and (t, j, e) in self.led for t, i in self.decided)

    def founders(self) -> frozenset[Id]:
        return frozenset(s for s in Id if s in self.nodes[s].first_voters())

    def voters_of(self, epoch: Epoch) -> frozenset[Id]:
        return frozenset(s for s in Id if self.is_voter(epoch, s))

    def is_voter(self, epoch: Epoch, s: Id) -> bool:
        return (epoch, s) in self.members if epoch.index > 0 else s in self.founders()

    def is_majority(self, epoch: Epoch, servers: frozenset[Id]) -> bool:
        voters = self.voters_of(epoch)
        return 2 * len(servers & voters) > len(voters)

    def are_adjacent(self, a: Epoch, b: Epoch) -> bool:
        return len({s for s in Id if self.is_voter(a, s) != self.is_voter(b, s)}) <= 1

    def is_faithful(self, entry: Entry, index: int) -> bool:
        """The records say whether the entry at this index is a configuration, and which."""
        epoch = Epoch(entry.term, index)
        if isinstance(entry, Configuration):
            return epoch in self.epochs and entry.voters == self.voters_of(epoch)
        return epoch not in self.epochs

    def is_led(self, term: int, epoch: Epoch) -> bool:
        """The leader of a term has this configuration."""
        return epoch == Epoch(0, 0) or self.leader_has(term, epoch.index - 1, epoch.term)

    def voters_for(self, term: int, c: Id) -> frozenset[Id]:
        return frozenset(s for s in Id if (s, term, c) in self.voted)

    def is_blocked(self, term: int, i: int) -> bool:
        return any(t == term and j == i for t, j, _ in self.blocks)

    # ---------------------------------------------------------------- the records are accurate
    @invariant
    def epochs_latest(self) -> bool:
        """A server's recorded epoch is the latest configuration in its log.

        Holds because each step that changes the log records it (`commit_in_log`).
        """
        return all(
            (self.epoch[s] == Epoch(0, 0) or self.has_configuration(s, self.epoch[s]))
            and not any(
                isinstance(self.entry(s, j), Configuration)
                for j in range(self.epoch[s].index, len(self.nodes[s].log))
            )
            for s in Id
        )

    def has_configuration(self, s: Id, epoch: Epoch) -> bool:
        i = epoch.index - 1
        return self.has(s, i, epoch.term) and isinstance(self.entry(s, i), Configuration)

    @invariant
    def members_known(self) -> bool:
        """Only epochs have voters, and the first is an epoch.

        Holds because one step records both (`terms_positive`, `leaders_elected`).
        """
        return Epoch(0, 0) in self.epochs and all(epoch in self.epochs for epoch, _ in self.members)

    @invariant
    def next_epoch_new(self) -> bool:
        """No epoch begins beyond the log of its leader.

        Holds because it is in that log (`changes_recorded`, `changes_anchored`, `leader_log_kept`,
        `terms_positive`, `leaders_elected`, `views_in_logs`).
        """
        return all(
            Epoch(self.term(s), len(self.nodes[s].log) + 1) not in self.epochs
            for s in Id
            if self.leads(s)
        )

    @invariant
    def next_entry_new(self) -> bool:
        """No leader has an entry beyond the log of the leader that makes the entries of that term.

        Holds because it would be in that log (`led_backed`, `leader_log_kept`).
        """
        return all(
            i < len(self.nodes[s].log)
            for _, i, e in self.led
            for s in Id
            if self.leads(s) and self.term(s) == e.term
        )

    @invariant
    def logs_faithful(self) -> bool:
        """Each configuration in a log is recorded with its voters, and no other entry is.

        Holds because it is recorded when it is appended, at a new place (`log_backed`,
        `next_entry_new`), and then only copied (`appends_faithful`, `appends_truthful`).
        """
        return all(
            self.is_faithful(self.entry(s, i), i + 1)
            for s in Id
            for i in range(len(self.nodes[s].log))
        )

    @invariant
    def appends_faithful(self) -> bool:
        """The same is true of an entry in a message.

        Holds because it is copied from a log (`logs_faithful`, `progress_in_log`), and its place is
        taken (`appends_truthful`, `next_entry_new`).
        """
        return all(
            m.entry is None or self.is_faithful(m.entry, m.prev_log_index + 1)
            for _, _, m in self.sent
            if isinstance(m, AppendEntries)
        )

    @invariant
    def applied_faithful(self) -> bool:
        """The same is true of an applied entry.

        Holds because it is copied from a log (`logs_faithful`, `commit_in_log`), and its place is
        taken (`applied_decided`, `next_entry_new`).
        """
        return all(
            self.is_faithful(a.entry, a.index) for _, a in self.outputs if isinstance(a, Applied)
        )

    @invariant
    def voters_current(self) -> bool:
        """A server counts by its recorded epoch.

        Holds because both are the latest configuration in its log (`epochs_latest`,
        `logs_faithful`, `members_known`).
        """
        return all(
            self.nodes[s].voters() == self.voters_of(self.epoch[s])
            and self.nodes[s].last_change(len(self.nodes[s].log)) >= self.epoch[s].index
            for s in Id
        )

    @invariant
    def epochs_known(self) -> bool:
        """A server's epoch is recorded.

        Holds because it is in its log (`epochs_latest`, `logs_faithful`, `members_known`).
        """
        return all(self.epoch[s] in self.epochs for s in Id)

    @invariant
    def views_known(self) -> bool:
        """Each election and each decision has a recorded view, and each view a recorded epoch.

        Holds because one step records them (`epochs_known`).
        """
        return (
            all(w in self.views for w, _ in self.elections)
            and all(v in self.views for v, _ in self.decisions)
            and all(w in self.views for _, _, w in self.blocks)
            and all(v.epoch in self.epochs for v in self.views)
        )

    @invariant
    def candidates_behind(self) -> bool:
        """A candidate has no entry of its own term.

        Holds because it has entered a new term (`log_terms`), and stops standing before it takes an
        entry.
        """
        return all(
            self.entry(s, i).term < self.term(s)
            for s in Id
            if self.stands(s)
            for i in range(len(self.nodes[s].log))
        )

    @invariant
    def elected_by_quorum(self) -> bool:
        """A majority of its configuration has voted for each leader.

        Holds because it has counted the votes (`votes_counted`, `votes_granted`, `voters_current`,
        `epochs_latest`).
        """
        return all(self.is_majority(w.epoch, self.voters_for(w.term, c)) for w, c in self.elections)

    @invariant
    def elections_recorded(self) -> bool:
        """Each leader has an election.

        Holds because one step records both (`leaders_elected`).
        """
        return all(any(w.term == t and d == c for w, d in self.elections) for t, c in self.elected)

    @invariant
    def elections_won(self) -> bool:
        """Each election has made a leader, whose configuration was of an earlier term.

        Holds because a candidate has only such entries (`candidates_behind`, `log_terms`,
        `epochs_latest`, `terms_positive`).
        """
        return all((w.term, c) in self.elected and w.epoch.term < w.term for w, c in self.elections)

    # ------------------------------------------------------------------------ election safety
    @invariant
    def leaders_have_bases(self) -> bool:
        """A leader has the basis of each change of an earlier term.

        Holds because a basis is committed (`changes_anchored`, `bases_ready`), a winner has all
        that is committed (`winners_complete`, `votes_counted`, `votes_granted`, `voters_current`),
        and a leader keeps it (`leaders_complete`, `commit_in_log`).
        """
        return all(
            self.has(s, g.basis - 1, g.epoch.term)
            for s in Id
            if self.leads(s)
            for g in self.changes
            if g.epoch.term < self.term(s)
        )

    @invariant
    def rivals_adjacent(self) -> bool:
        """Two elections of one term have adjacent configurations.

        Holds because the second winner has all earlier bases (`leaders_have_bases`,
        `informed_adjacent`, `candidates_behind`, `log_terms`, `epochs_latest`, `terms_positive`).
        """
        return all(
            self.are_adjacent(v.epoch, w.epoch)
            for v, _ in self.elections
            for w, _ in self.elections
            if v.term == w.term
        )

    @invariant
    def winners_unique(self) -> bool:
        """Two elections of one term have the same winner.

        Holds because majorities of adjacent configurations intersect (`rivals_adjacent`,
        `elected_by_quorum`, `votes_unique`).
        """
        return all(c == d for v, c in self.elections for w, d in self.elections if v.term == w.term)

    @invariant
    def elected_once(self) -> bool:
        """A term has at most one leader.

        Holds because each has an election (`elections_recorded`, `winners_unique`).
        """
        return super().elected_once()

    # ---------------------------------------------------------------------- views and changes
    @invariant
    def views_recorded(self) -> bool:
        """A leader's view is recorded.

        Holds because each step records it.
        """
        return all(self.view(s) in self.views for s in Id if self.leads(s))

    @invariant
    def views_in_logs(self) -> bool:
        """A view lies within its leader's log, which has the view's epoch.

        Holds because it is that of a server (`epochs_latest`, `leader_log_recorded`,
        `leaders_elected`).
        """
        return all(
            0 <= v.epoch.index <= v.length
            and any(t == v.term for t, _ in self.elected)
            and self.is_led(v.term, v.epoch)
            for v in self.views
        )

    @invariant
    def views_kept(self) -> bool:
        """A leader's log is as long as each view of its term.

        Holds because it only appends, and nobody else leads that term (`views_in_logs`,
        `elected_once`, `candidates_not_elected`, `leaders_elected`).
        """
        return all(
            v.length <= len(self.nodes[s].log)
            for v in self.views
            for s in Id
            if self.leads(s) and self.term(s) == v.term
        )

    @invariant
    def views_latest(self) -> bool:
        """A view has no configuration after its epoch.

        Holds because the leader's log had none (`epochs_latest`, `logs_faithful`,
        `leader_log_kept`, `next_entry_new`), and later entries lie beyond the view (`views_kept`,
        `views_in_logs`, `leader_log_recorded`, `elected_once`, `candidates_not_elected`,
        `leaders_elected`).
        """
        return all(
            Epoch(e.term, j + 1) not in self.epochs
            for v in self.views
            for t, j, e in self.led
            if t == v.term and v.epoch.index <= j < v.length
        )

    @invariant
    def elections_begin_terms(self) -> bool:
        """A leader's entries of earlier terms are those with which it was elected.

        Holds because it appends only its own (`leader_log_kept`, `leader_log_recorded`,
        `elections_won`, `elected_once`, `candidates_not_elected`, `leaders_elected`).
        """
        return all(
            j < w.length
            for w, _ in self.elections
            for t, j, e in self.led
            if t == w.term and e.term < t
        )

    @invariant
    def bases_ready(self) -> bool:
        """If a leader finds an entry of its term at its commit index, that commit is recorded.

        Holds because its term is not 0 (`terms_positive`, `leaders_elected`), so there is such an
        entry (`last_decided_recorded`).
        """
        return all(
            (self.term(s), self.known_commit(s) - 1) in self.decided
            for s in Id
            if self.leads(s) and self.nodes[s].term_at(self.known_commit(s)) == self.term(s)
        )

    @invariant
    def changes_adjacent(self) -> bool:
        """A change adds or removes one server.

        Holds because the leader starts from its voters (`voters_current`), and later changes begin
        other epochs (`changes_anchored`, `epochs_known`).
        """
        return all(self.are_adjacent(g.previous, g.epoch) for g in self.changes)

    @invariant
    def changes_anchored(self) -> bool:
        """The basis of a change is committed in its own term, and includes the previous change.

        Holds because the leader tests both (`voters_current`, `views_recorded`, `bases_ready`,
        `commit_in_log`).
        """
        return all(
            View(g.epoch.term, g.epoch.index - 1, g.previous) in self.views
            and View(g.epoch.term, g.epoch.index, g.epoch) in self.views
            and g.previous.index <= g.basis < g.epoch.index
            and (g.epoch.term, g.basis - 1) in self.decided
            for g in self.changes
        )

    @invariant
    def changes_recorded(self) -> bool:
        """Each epoch but the first comes from a change.

        Holds because one step records both.
        """
        return all(
            epoch == Epoch(0, 0) or any(g.epoch == epoch for g in self.changes)
            for epoch in self.epochs
        )

    @invariant
    def bases_committed(self) -> bool:
        """A leader's commit index has passed the basis of each of its changes.

        Holds because it only rises, and nobody else leads that term (`changes_anchored`,
        `led_by_leader`, `elected_once`, `candidates_not_elected`, `leaders_elected`,
        `views_in_logs`).
        """
        return all(
            g.basis <= self.known_commit(s)
            for g in self.changes
            for s in Id
            if self.leads(s) and self.term(s) == g.epoch.term
        )

    @invariant
    def bases_led(self) -> bool:
        """The log of each later leader has the basis of a change.

        Holds because the leader has it (`leaders_have_bases`, `leader_log_recorded`), and a new
        basis is committed (`bases_ready`, `decided_kept`, `leaders_elected`).
        """
        return all(
            self.leader_has(u, g.basis - 1, g.epoch.term)
            for g in self.changes
            for u, _ in self.elected
            if g.epoch.term < u
        )

    # ------------------------------------------------------------------------------ decisions
    @invariant
    def decisions_recorded(self) -> bool:
        """Each committed position has a decision.

        Holds because one step records both (`decided_recorded`), and a new leader has no entry of
        its term (`log_backed`, `led_by_leader`, `elected_once`, `candidates_not_elected`,
        `commit_in_log`).
        """
        return all(any(v.term == t and k == i for v, k in self.decisions) for t, i in self.decided)

    @invariant
    def decisions_in_views(self) -> bool:
        """A decision is about an entry of its leader's term, within its view.

        Holds because the leader records only those (`leader_log_recorded`).
        """
        return all(
            (v.term, k) in self.decided and 0 <= k < v.length and self.leader_has(v.term, k, v.term)
            for v, k in self.decisions
        )

    @invariant
    def decisions_held(self) -> bool:
        """A majority of its configuration has held the entry of a decision.

        Holds because the leader counts the match indices (`matches_held`, `progress_in_log`,
        `voters_current`, `epochs_latest`, `commit_in_log`).
        """
        return all(
            self.is_majority(v.epoch, frozenset(s for s in Id if (s, v.term, k) in self.held))
            for v, k in self.decisions
        )

    @invariant
    def decisions_follow_bases(self) -> bool:
        """A leader's decision comes after the basis of each of its own changes in that view.

        Holds because its commit index has passed them (`bases_committed`), and later changes lie
        beyond the view (`views_kept`, `decisions_in_views`).
        """
        return all(
            g.basis <= k
            for v, k in self.decisions
            for g in self.changes
            if g.epoch.term == v.term and g.epoch.index <= v.length
        )
