"""Raft in layers: from logs with messages to the deployed Raft, one feature at a time.

**Problem** Raft with one more feature does not refine Raft without it, because a feature adds
steps. With CheckQuorum, for example, a leader steps down within its term, which Figure 2 never
does.

**Idea** An early layer allows such a step at any time and for no reason. A later layer replaces
that nondeterministic action by the mechanism that decides when it happens. Each layer refines the
one before it: :mod:`.abstract`, :class:`LogLayer`, :class:`PreVoteLayer`,
:class:`CheckQuorumLayer`, :class:`TransferLayer`, :class:`ReadIndexLayer`, and
:class:`.deployed.Deployed`, which adds leases and has none of these actions left. The last step is
proved of :class:`.deployed.DeployedWithHistory`, which adds only history variables.

**Source** This project's own decomposition.

**Modelled** The rules are those of :mod:`.deployed`. Changes of membership, restarts, snapshots,
pipelining and sending before syncing come together in the first layer. They cannot be added one at
a time, because each changes logs in a new way: a snapshot brings many entries in one step, and a
crash removes some. A layer without such a feature would have no step to match it.
"""

from __future__ import annotations

from ..lang import BagNetwork, Holds, Model, action, any_set, require
from .deployed import Streaming, WithCheckQuorum, WithPreVote, WithReadIndex, WithTransfer
from .election import Quorum, Role, Server, Term, Vote
from .pre_vote import PreVoteReply, RequestPreVote
from .replication import Raft, RequestVote, Value
from .shared_reads import Pending, Question
from .snapshots import Snapshots

# ------------------------------------------------------------- steps that need no reason yet


class MayRefuse(Raft):
    """Lets a server refuse its vote at any time. In later layers, CheckQuorum and leases decide
    when it does."""

    @action
    def refuse_vote(self, m: RequestVote) -> None:
        """Answer a candidate with a no."""
        self.network.receive(m)
        s = m.dest
        self.adopt(s, m.term)
        self.network.send(Vote(source=s, dest=m.source, term=self.term[s], granted=False))


class MayStand(Snapshots):
    """Lets any follower start an election at once. In later layers, only a leadership transfer
    causes that."""

    @action
    def stand(self, s: Server, t: Term) -> None:
        """Stand in a higher term, with the snapshot loaded, even from outside the configuration."""
        require(self.role[s] == Role.FOLLOWER and t > self.term[s])
        require(self.commit[s] >= self.snapshot[s])
        self.adopt(s, t)
        self.voted_for[s] = s
        self.role[s] = Role.CANDIDATE
        self.votes[s] = frozenset({s})


class MayDesert(Raft):
    """Lets a server vote although it hears from a leader. In later layers, only a leadership
    transfer allows that. This class comes last among the bases of a layer, so that ``super()``
    skips CheckQuorum's guard."""

    @action
    def desert(self, m: RequestVote) -> None:
        """Answer a request for a vote, even while hearing from a leader."""
        super().handle_request_vote(m)


class MayStepDown(Raft):
    """Lets a leader step down at any time. In later layers, CheckQuorum decides when."""

    @action
    def step_down(self, s: Server) -> None:
        """Become a follower in the same term."""
        require(self.role[s] == Role.LEADER)
        self.role[s] = Role.FOLLOWER


# ---------------------------------------------------------------------------------- the layers


class LogLayer(MayRefuse, MayStand, MayStepDown, Streaming):
    """Layer 1: every feature that changes logs. It implements :class:`.abstract.AbstractRaft` by
    messages."""

    @action
    def withdraw(self, s: Server) -> None:
        """Give up a candidacy. With pre-votes, a server does so when it begins a poll."""
        require(self.role[s] != Role.LEADER)
        self.role[s] = Role.FOLLOWER
        self.votes[s] = frozenset()

    @action
    def join(self, s: Server, t: Term) -> None:
        """Move to a higher term. With pre-votes, the answer to a poll tells of one."""
        require(t > self.term[s])
        self.adopt(s, t)


class PreVoteLayer(MayRefuse, MayStand, MayStepDown, WithPreVote):
    """Layer 2: a server polls the others before it times out."""

    @action
    def refuse_pre_vote(self, m: RequestPreVote) -> None:
        """Answer a poll with a no. With CheckQuorum, a server does so while it has a leader."""
        self.polls.receive(m)
        self.polls.send(PreVoteReply(m.dest, m.source, self.term[m.dest], granted=False))


class CheckQuorumLayer(MayRefuse, MayStand, WithCheckQuorum, MayDesert):
    """Layer 3: a leader steps down when no quorum answers, and keeps the followers that hear it."""


class TransferLayer(MayRefuse, WithTransfer):
    """Layer 4: only a leadership transfer lets a server skip the pre-vote, and lets others vote for
    it while they hear from a leader."""


class ReadIndexLayer(MayRefuse, WithReadIndex):
    """Layer 5: reads, which wait for a round of heartbeats unless the leader is known to be the
    latest."""

    @action
    def take_at_once(self, s: Server, r: Server, n: int) -> None:
        """Accept a read without a round of heartbeats, if no log has an entry of a later term. No
        real server can test that condition. In the next layer, a lease guarantees it."""
        require(n in range(1, self.questions[r] + 1))
        require(self.role[s] == Role.LEADER and self.read_index(s) > 0)
        require(all(self.term_at(self.log[x], len(self.log[x])) <= self.term[s] for x in Server))
        self.pending.add(Pending(Question(r, n), self.term[s], self.read_index(s), 0))


def small(name: str, layer: type[Raft], expect: Holds, servers: int = 2, **bounds: int) -> Model:
    """One term with a leader, one entry, and one message in each network."""
    founders = set(range(1, servers + 1))
    return Model(
        name=f"{name}, {servers} server{'s' * (servers > 1)}, 1 term, log 1",
        protocol=layer,
        sizes={Server: servers, Term: 2, Value: 1},
        constants={"max_log": 1, "founders": founders, "members": set(), **bounds},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1),
        assume=False,
        properties=["one_leader_at_a_time", "log_matching", "committed_agree", "leader_elected"],
        symmetry=True,
        expect=expect,
    )


MODELS = [
    small("logs", LogLayer, Holds(states=306, depth=20)),
    small("pre-vote", PreVoteLayer, Holds(states=8_734, depth=27)),
    small("CheckQuorum", CheckQuorumLayer, Holds(states=13_935, depth=29)),
    small("transfer", TransferLayer, Holds(states=28_257, depth=35)),
    small("ReadIndex", ReadIndexLayer, Holds(states=275, depth=16), 1, max_reads=1, max_rounds=1),
]

COMPANIONS = {LogLayer: {"proof": "ballotproof.proofs.raft.layers"}}
