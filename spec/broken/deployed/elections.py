"""Bugs of elections in ``raft.deployed``. Each model has the name of the bug's own file."""

from __future__ import annotations

from ...lang import Durable, Map, Violated, Volatile, action, fill, require
from ...raft.election import Role, Server, Term, Vote
from ...raft.replication import Raft, RequestVote
from .. import (
    raft_duplicate_votes_counted,
    raft_no_up_to_date_check,
    raft_up_to_date_length_only,
    raft_up_to_date_term_only,
)
from .staged import Staged, staged


class LengthOnly(Staged, raft_up_to_date_length_only.UpToDateLengthOnly):
    """A voter compares only the lengths of logs."""


class TermOnly(Staged, raft_up_to_date_term_only.UpToDateTermOnly):
    """A voter compares only the last terms of logs."""


class NoUpToDateCheck(Staged, raft_no_up_to_date_check.NoUpToDateCheck):
    """A voter does not compare logs."""


class DuplicateVotesCounted(Staged, raft_duplicate_votes_counted.DuplicateVotesCounted):
    """A candidate counts answers, and not voters."""


class VoteNotDurable(Staged):
    """A restart loses the vote."""

    voted_for: Volatile[Map[Server, Server | None]]


class TermNotDurable(Staged):
    """A restart loses the term."""

    term: Volatile[Map[Server, Term]]


class OwnVoteNotRecorded(Staged):
    """A candidate counts its own vote, and can still give it to another."""

    @action
    def timeout(self, s: Server, t: Term) -> None:
        super().timeout(s, t)
        self.voted_for[s] = None


class ForgedVote(Staged):
    """A stranger sends votes in the names of servers."""

    @action
    def forge(self, voter: Server, candidate: Server) -> None:
        require((candidate, voter) in self.talks)
        self.network.send(Vote(voter, candidate, self.term[candidate], granted=True))


# The following bugs replace a rule of Figure 2, on which the features build through super().
class DoubleVoteRule(Raft):
    def grants(self, s: Server, m: RequestVote) -> bool:
        return m.term == self.term[s] and self.up_to_date(m, self.log[s])


class DoubleVote(Staged, DoubleVoteRule):
    """A server votes for every candidate of its term."""


class NoStepDownRule(Raft):
    def adopt(self, s: Server, t: Term) -> None:
        if t > self.term[s]:
            self.term[s] = t
            self.voted_for[s] = None


class NoStepDown(Staged, NoStepDownRule):
    """A server takes its role and its votes into a higher term."""


class VoteForLowerTermRule(Raft):
    @action
    def handle_request_vote(self, m: RequestVote) -> None:
        self.network.receive(m)
        s = m.dest
        self.adopt(s, m.term)
        granted = self.grants(s, m)
        if granted:
            self.voted_for[s] = m.source
        self.network.send(Vote(s, m.source, m.term if granted else self.term[s], granted))

    def grants(self, s: Server, m: RequestVote) -> bool:
        voted_for = self.voted_for[s]
        return (voted_for is None or voted_for == m.source) and self.up_to_date(m, self.log[s])


class VoteForLowerTerm(Staged, VoteForLowerTermRule):
    """A server votes in a term that it has left."""


class TwoTermVariablesRule(Raft):
    proposed: Durable[Map[Server, Term]]  # the latest term in which it has voted for another

    def init(self) -> None:
        super().init()
        self.proposed = fill(Server, Term.first())

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(t > self.proposed[s])
        super().timeout(s, t)

    @action
    def handle_request_vote(self, m: RequestVote) -> None:
        self.network.receive(m)
        s = m.dest
        is_new = m.term > self.proposed[s] and m.term > self.term[s]
        granted = is_new and self.up_to_date(m, self.log[s])
        if granted:
            self.proposed[s] = m.term
            self.role[s] = Role.FOLLOWER
        self.network.send(Vote(s, m.source, m.term, granted))


class TwoTermVariables(Staged, TwoTermVariablesRule):
    """A vote does not raise the term by which a server accepts entries."""


RIVALS = {(1, 1), (1, 3)}
BOTH_ASK_2 = {(1, 2), (3, 2)}

MODELS = [
    staged(
        "raft_up_to_date_length_only",
        LengthOnly,
        (3, 3, 1),
        Violated("leader_completeness", steps=35),
        max_log=1,
        stands={(1, 1), (2, 2), (3, 1)},
        talks={(1, 3), (2, 3)},
    ),
    staged(
        "raft_up_to_date_term_only",
        TermOnly,
        (3, 2, 1),
        Violated("leader_completeness", steps=32),
        max_log=2,
        stands={(1, 1), (2, 3)},
        talks={(1, 2), (1, 3), (3, 2)},
    ),
    staged(
        "raft_no_up_to_date_check",
        NoUpToDateCheck,
        (3, 2, 1),
        Violated("leader_completeness", steps=24),
        max_log=1,
        stands={(1, 1), (2, 3)},
        talks=BOTH_ASK_2,
    ),
    staged(
        "raft_duplicate_votes_counted",
        DuplicateVotesCounted,
        (4, 1, 1),
        Violated("election_safety", steps=30),
        in_flight=2,
        stands={(1, 1), (1, 4)},
        talks={(1, 2), (1, 3), (4, 2), (4, 3)},
    ),
    staged(
        "raft_vote_not_durable",
        VoteNotDurable,
        (3, 1, 1),
        Violated("election_safety", steps=19),
        restarts=1,
        stands=RIVALS,
        talks=BOTH_ASK_2,
    ),
    staged(
        "raft_term_not_durable",
        TermNotDurable,
        (3, 1, 1),
        Violated("election_safety", steps=19),
        restarts=1,
        stands=RIVALS,
        talks=BOTH_ASK_2,
    ),
    staged(
        "raft_own_vote_not_recorded",
        OwnVoteNotRecorded,
        (3, 1, 1),
        Violated("election_safety", steps=18),
        stands=RIVALS,
        talks={(1, 3), (3, 2)},
    ),
    staged(
        "raft_forged_vote",
        ForgedVote,
        (3, 1, 1),
        Violated("election_safety", steps=16),
        stands=RIVALS,
        talks=BOTH_ASK_2,
    ),
    staged(
        "raft_double_vote",
        DoubleVote,
        (3, 1, 1),
        Violated("election_safety", steps=18),
        stands=RIVALS,
        talks=BOTH_ASK_2,
    ),
    staged(
        "raft_no_step_down",
        NoStepDown,
        (3, 2, 1),
        Violated("election_safety", steps=18),
        stands={(1, 1), (2, 3)},
        talks={*BOTH_ASK_2, (3, 1)},
    ),
    staged(
        "raft_vote_for_lower_term",
        VoteForLowerTerm,
        (3, 2, 1),
        Violated("election_safety", steps=28),
        stands={*RIVALS, (2, 2), (2, 3)},
        talks={*BOTH_ASK_2, (2, 3)},
    ),
    staged(
        "raft_two_term_variables",
        TwoTermVariables,
        (3, 2, 1),
        Violated("leader_completeness", steps=23),
        max_log=1,
        stands={(1, 1), (2, 3)},
        talks=BOTH_ASK_2,
    ),
]
