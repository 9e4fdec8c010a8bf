"""Twenty safe variants of Raft and Paxos, each with one rule changed or added, and no proof.

The first nine keep the lemmas of the shipped proof. The others break at least one, so that
inference must repair the proof.
"""

from __future__ import annotations

from ballotproof.spec.lang import action, require
from ballotproof.spec.paxos.flexible import Flexible
from ballotproof.spec.paxos.single_decree import Accept, Accepted, Prepare, Promise, SingleDecree
from ballotproof.spec.raft.election import Election, Quorum, RequestVote, Role, Server, Term, Vote
from ballotproof.spec.raft.replication import Raft
from ballotproof.spec.voting import Acceptor, Ballot
from ballotproof.spec.voting import Vote as BallotVote


class AsksEveryone(Election):
    """A candidate also asks the servers whose votes it has."""

    @action
    def request_vote(self, s: Server, r: Server) -> None:
        require(self.role[s] == Role.CANDIDATE)
        self.network.send(RequestVote(source=s, dest=r, term=self.term[s]))


class GrantsOldRequests(Election):
    """A request of an older term is granted, in the voter's own term."""

    def grants(self, s: Server, m: RequestVote) -> bool:
        return self.voted_for[s] is None or self.voted_for[s] == m.source


class StepsDown(Election):
    """A leader or a candidate may give up at any time."""

    @action
    def step_down(self, s: Server) -> None:
        self.role[s] = Role.FOLLOWER


class ReadsVotes(Election):
    """A candidate may read a stored vote directly."""

    @action
    def read_vote(self, s: Server, r: Server) -> None:
        require(self.term[r] == self.term[s] and self.voted_for[r] == s)
        self.votes[s] = self.votes[s] | {r}


class PromisesAgain(SingleDecree):
    """An acceptor answers again in the ballot that it is in."""

    @action
    def promise(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.sent)
        joined = self.promised[a]
        require(joined is None or m.ballot >= joined)
        self.promised[a] = m.ballot
        self.sent.add(Promise(a, m.ballot, self.vote[a]))


class AcceptsOnlyPromised(SingleDecree):
    """An acceptor votes only in the ballot that it has joined."""

    @action
    def accept(self, a: Acceptor, m: Accept) -> None:
        super().accept(a, m)
        require(self.has_joined(a, m.ballot))


class SkipsAhead(SingleDecree):
    """An acceptor may move to a higher ballot without telling anyone."""

    @action
    def skip(self, a: Acceptor, b: Ballot) -> None:
        joined = self.promised[a]
        require(joined is None or b > joined)
        self.promised[a] = b


class LeaderTimesOut(Raft):
    """With logs: a leader may time out too."""

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(t > self.term[s])
        self.term[s] = t
        self.voted_for[s] = s
        self.role[s] = Role.CANDIDATE
        self.votes[s] = frozenset({s})


class TakesNextTerm(Raft):
    """With logs: a candidate moves to the next term, and not to any higher one."""

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(not any(self.term[s] < u < t for u in Term))
        super().timeout(s, t)


# ------------------------------------------------------------------ variants that break a lemma
class VotesForInformant(Election):
    """A server that learns of a higher term from an answer gives its vote to the sender."""

    @action
    def handle_vote(self, m: Vote) -> None:
        self.network.receive(m)
        is_news = m.term > self.term[m.dest]
        super().handle_vote(m)
        if is_news:
            self.voted_for[m.dest] = m.source


class Volunteers(Election):
    """A server may give its vote without being asked."""

    @action
    def volunteer(self, s: Server, r: Server) -> None:
        require(self.voted_for[s] is None)
        self.voted_for[s] = r
        self.network.send(Vote(source=s, dest=r, term=self.term[s], granted=True))


class FollowsLeader(Election):
    """A server that hears of a leader takes its term, and records it as its vote."""

    @action
    def follow(self, s: Server, leader: Server) -> None:
        require(self.role[leader] == Role.LEADER and self.term[s] < self.term[leader])
        self.adopt(s, self.term[leader])
        self.voted_for[s] = leader


class Abstains(Election):
    """A follower may spoil its vote."""

    @action
    def abstain(self, s: Server) -> None:
        require(self.voted_for[s] is None)
        self.voted_for[s] = s


class AsksItself(Election):
    """A candidate does not start with its own vote, but must ask for it like any other."""

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require(t > self.term[s] and self.role[s] != Role.LEADER)
        self.adopt(s, t)
        self.role[s] = Role.CANDIDATE


class WinsAtOnce(Election):
    """The vote that completes a quorum may make the candidate a leader in the same step."""

    @action
    def win_with_vote(self, m: Vote) -> None:
        self.handle_vote(m)
        has_won = any(all(r in self.votes[m.dest] for r in q) for q in Quorum)
        if has_won and self.role[m.dest] == Role.CANDIDATE:
            self.role[m.dest] = Role.LEADER


class Nominates(Election):
    """A server may open a new term by voting for another."""

    @action
    def nominate(self, s: Server, r: Server, t: Term) -> None:
        require(t > self.term[s] and r != s)
        self.adopt(s, t)
        self.voted_for[s] = r
        self.network.send(Vote(source=s, dest=r, term=t, granted=True))


class FollowerTakesOffice(Election):
    """A server with the votes of a quorum leads, whatever its role."""

    @action
    def take_office(self, s: Server) -> None:
        require(any(all(r in self.votes[s] for r in q) for q in Quorum))
        self.role[s] = Role.LEADER


class ReportsFromLog(SingleDecree):
    """An acceptor finds its last vote among the messages that it sent, and frees its memory."""

    @action
    def promise(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.sent)
        joined = self.promised[a]
        require(joined is None or m.ballot > joined)
        own = frozenset(x for x in self.sent.of(Accepted) if x.acceptor == a)
        if not own:
            self.sent.add(Promise(a, m.ballot, None))
        for x in own:
            if all(y.ballot <= x.ballot for y in own):
                self.sent.add(Promise(a, m.ballot, BallotVote(x.ballot, x.value)))
        self.promised[a] = m.ballot
        self.vote[a] = None


class FlexibleFromLog(ReportsFromLog, Flexible):
    """The same with flexible quorums."""


class ForgetsWhenRetired(SingleDecree):
    """An acceptor that has joined the last ballot, and so will promise no more, may forget."""

    @action
    def retire(self, a: Acceptor) -> None:
        joined = self.promised[a]
        require(joined is not None and all(b <= joined for b in Ballot))
        self.vote[a] = None
