"""Why Raft with messages refines Raft without: the ghosts of its proof are the abstract state.

**Theorem** Every behaviour of :mod:`ballotproof.spec.raft.membership_single` and of
:mod:`ballotproof.spec.raft.deployed` is one of :mod:`ballotproof.spec.raft.abstract`, up to steps
that change nothing there. This holds for every size, with restarts and with lost, repeated or
reordered messages. It says nothing about liveness.

**The argument** The abstract state consists of each server's term, each leader's log, and how much
of that log is stored and committed. The ghost fields of :mod:`ballotproof.proofs.raft.replication`
already record the last three. It remains to name the abstract step that each action takes:

- A time-out, or any message of a higher term, moves a server to a higher term. That is the abstract
  step ``join``.
- Becoming the leader is the abstract step ``elect``, whose guards hold: the term has no leader
  (`winners_first`), the candidate's log is a prefix of a leader's (`candidates_in_tree`), and each
  voter has compared the logs (`candidates_vouched`).
- Taking a client's command is the abstract step ``append``, and committing an entry is
  ``advance_commit``.
- Accepting entries or a snapshot is the abstract step ``store``, which sets how much of a leader's
  log a server has. So is a leader's loss of entries in a crash.
- Everything else changes nothing: sending, restarts, compaction, reads and leases.
"""

from __future__ import annotations

from ...spec.lang import invariant, refines
from ...spec.lang.proof import Method
from ...spec.raft.abstract import AbstractRaft
from ...spec.raft.election import Role, Server, Term
from ...spec.raft.membership import Reconfigurable
from ...spec.raft.replication import Log
from .replication import RaftProof


class AbstractView(RaftProof, Reconfigurable):
    """The abstract state, and the arguments of the abstract actions, read after the step."""

    @refines(AbstractRaft)
    def abstract_raft(self) -> AbstractRaft:
        """The ghosts remember what the abstract protocol keeps for each term."""
        return AbstractRaft(
            term=self.term,
            leader=self.leader_of,
            log=self.leader_log,
            stored=self.stored,
            commit=self.decided,
        )

    def joined_term(self, s: Server) -> Term:
        return self.term[s]

    def elected_prefix(self, s: Server) -> tuple[Term, int]:
        """The log of a new leader is a prefix of the log in which its last entry was made."""
        log = self.log[s]
        return self.term_at(log, len(log)), len(log)

    def stored_prefix(self, s: Server) -> tuple[Term, int]:
        return self.term[s], self.stored[s, self.term[s]]

    # ------------------------------------------------------------------ the guards of `elect`
    @invariant
    def candidates_in_tree(self) -> bool:
        """A candidate's log is a prefix of the log of the leader that created its last entry.

        Holds because any log with an entry of term t equals the log of t's leader up to that entry.
        This uses `log_backed` and `terms_along_log`.
        """
        return all(
            self.log[s] == self.branch_of(self.log[s])
            and self.term_at(self.log[s], len(self.log[s])) <= self.term[s]
            for s in Server
            if self.role[s] == Role.CANDIDATE
        )

    @invariant
    def branches_configuration(self) -> bool:
        """A candidate's log has the same configuration as the corresponding prefix of a leader's
        log.

        Holds because the two have the same entries (`candidates_in_tree`).
        """
        return all(
            self.configuration(self.log[s]) == self.configuration(self.branch_of(self.log[s]))
            for s in Server
            if self.role[s] == Role.CANDIDATE
        )

    def branch_of(self, log: Log) -> Log:
        return self.leader_log[self.term_at(log, len(log))][: len(log)]

    @invariant
    def candidates_vouched(self) -> bool:
        """In a term without a leader, a candidate has what its voters have stored in earlier terms,
        unless a leader in between lacks it.

        Holds because each counted vote was really cast, after the voter had checked that the
        candidate's log is up to date. That log has not changed since. This uses `votes_counted`,
        `choosable_voted`, `missed_by_leader`, `candidates_log` and `candidates_log_length`.
        """
        return all(
            self.holds(self.log[s], n, t) or self.is_abandoned(n, t, self.term[s])
            for s in Server
            if self.role[s] == Role.CANDIDATE and self.leader_of[self.term[s]] is None
            for r in self.votes[s]
            for t in Term
            if t < self.term[s]
            for n in range(1, self.stored[r, t] + 1)
            if self.holds(self.leader_log[t], n, t)
        )

    def is_abandoned(self, n: int, t: Term, u: Term) -> bool:
        return any(
            t < w < u and self.leader_of[w] is not None and not self.holds(self.leader_log[w], n, t)
            for w in Term
        )


STEPS: dict[Method, list[Method]] = {
    AbstractView.become_leader: [AbstractRaft.elect],
    AbstractView.client_request: [AbstractRaft.append],
    AbstractView.handle_append_entries: [AbstractRaft.join, AbstractRaft.store],
    AbstractView.advance_commit: [AbstractRaft.advance_commit],
}

WITNESSES: dict[Method, Method] = {
    AbstractRaft.join: AbstractView.joined_term,
    AbstractRaft.elect: AbstractView.elected_prefix,
    AbstractRaft.store: AbstractView.stored_prefix,
}

LEMMAS = {
    "any state/branches_configuration": (),
    "abstract_raft_step": (),
    "become_leader/abstract_raft_step": (
        "winners_first",
        "votes_given",
        "candidates_in_tree",
        "branches_configuration",
        "candidates_vouched",
    ),
    "client_request/abstract_raft_step": (
        "leaders_elected",
        "leaders_log",
        "leaders_log_length",
        "leaders_commit",
        "commit_in_log",
    ),
    "advance_commit/abstract_raft_step": (
        "leaders_elected",
        "leaders_log",
        "leaders_log_length",
        "leaders_commit",
        "leaders_store",
        "match_stored",
        "decided_in_log",
    ),
    "handle_append_entries/abstract_raft_step": ("stored_in_leader_log'",),
}
"""The lemmas from which each step follows."""
