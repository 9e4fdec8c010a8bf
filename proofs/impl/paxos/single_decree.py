"""The single-decree Paxos core: the code that runs is safe for any number of servers and ballots.

**Theorem** No two servers deliver different values, even across restarts, and a client has proposed
each delivered value.

The prover reads ``impl/paxos/single_decree.py`` itself. ``CoreNode`` calls its ``step`` and
``recover`` as a host does, and the cluster model supplies the network, the timers and the crashes.

**What is abstracted** Server numbers are a total order, values are opaque, and the members are any
set of the servers; the others run the core too. Any server may receive any message, whatever its
address, so one copy stands for all that ``impl.core.send_to_all`` makes. Inputs have no clock, so
the proof fails if the core reads it.

**The argument** A ballot consists of a round and its proposer's number. The proposer stores the
round before it uses it, so a ballot has one value. A proposer that has heard from a majority knows
of every vote that those servers cast in lower ballots. So each lower ballot with another value is
blocked: a majority has left it without voting. A value is delivered only after a majority has voted
for it in one ballot, and any two majorities share a server.
"""

from __future__ import annotations

from random import Random
from typing import TYPE_CHECKING, Any

from ....impl import core as host
from ....impl.paxos import ballot
from ....impl.paxos import single_decree as core
from ....spec.lang import (
    Durable,
    Model,
    Proof,
    Set,
    Sort,
    SubsetOf,
    TotalOrder,
    action,
    at_least,
    constraint,
    invariant,
)
from ....spec.lang.cluster import Cluster
from ....spec.lang.instantiation import instantiate
from ....spec.lang.node import Node
from ....spec.lang.nodes.overrides import declare_abstraction
from ....spec.lang.restriction import trust
from .single_decree_comparison import compare_steps

# Type checkers see the core with its own types, which the two sorts must therefore match.
# pyright: reportInvalidTypeForm=false
if TYPE_CHECKING:
    Id: Any = None
    Value: Any = None
else:

    class Id(TotalOrder, prefix="s"):
        """The number of a server."""

    class Value(Sort):
        """A value that a client proposes."""


class Group(SubsetOf[Id]):
    """The servers that may be the members."""


def send_once(members: host.Members, message: core.Message, but: Id | None = None) -> core.Effects:
    """Stands for ``send_to_all``, since every server can receive this one copy."""
    return (host.Send(Id.first(), message),)


if not TYPE_CHECKING:
    host, ballot, core = instantiate(
        host,
        ballot,
        core,
        without=("Receive.now", "TimerExpired.now"),
        replacing={
            host: {"NodeId": Id, "Members": frozenset[Id], "send_to_all": send_once},
            core: {"Value": Value},
        },
    )


class CoreNode(Node[Id, core.Message, Value]):
    """The core with its disk. ``server`` is None from a crash until the next input."""

    disk: Durable[core.Durable] = core.Durable()
    server: core.Server | None = None
    members: Durable[host.Members] = frozenset()  # type: ignore[assignment]  # a set in the instance

    def on_request(self, value: Value) -> None:
        self.step(core.Propose(value))

    def on_timeout(self, timer: core.Retry) -> None:
        self.step(host.TimerExpired(timer))

    def on_message(self, sender: Id, message: core.Message) -> None:
        self.step(host.Receive(sender, message))

    def step(self, given: core.Input) -> None:
        known = self.server
        before = core.recover(self.me, self.members, self.disk) if known is None else known
        after, effects = core.step(before, given)
        self.server = after
        assert len(effects) <= 3, "the loop over the effects is unrolled three times"
        self.carry_out(effects, 0)
        self.carry_out(effects, 1)
        self.carry_out(effects, 2)

    def carry_out(self, effects: core.Effects, i: int) -> None:
        if i < len(effects):
            match effects[i]:
                case host.Persist(record):
                    assert i == 0, "a crash could come between an effect and the record after it"
                    self.disk = record
                case host.Send(to, message):
                    self.send(to, message)
                case host.SetTimer(timer):
                    self.set_timer(timer)
                case host.Deliver(value):
                    self.output(value)


class PaxosCore(Cluster[CoreNode]):
    """Servers that run the single-decree core."""

    requested: Set[Value]
    """The values that clients have proposed."""

    members: frozenset[Id]
    """The members, with which every server is configured."""

    def init(self, members: Group) -> None:
        super().init()
        self.members = frozenset(members)
        for n in Id:
            self.nodes[n].members = frozenset(members)  # type: ignore[assignment]  # as above
        self.requested = Set()

    @action
    def request(self, node: Id, request: Value) -> None:
        """A client proposes a value."""
        super().request(node, request)
        self.requested.add(request)

    def send(self, node: Id, to: Id, message: core.Message) -> None:
        """Addresses are ignored: a message is filed under its sender."""
        self.sent.add((node, node, message))

    def inbox(self, node: Id, sender: Id) -> frozenset[core.Message]:
        return frozenset(m for a, to, m in self.sent if a == sender and to == sender)

    @invariant
    def agreement(self) -> bool:
        """No two servers deliver different values, before or after a restart."""
        return all(v == w for _, v in self.outputs for _, w in self.outputs)

    @invariant
    def validity(self) -> bool:
        """Only a value that a client has proposed is delivered."""
        return all(v in self.requested for _, v in self.outputs)


declare_abstraction(PaxosCore.send, PaxosCore.inbox)  # every message may reach every server
trust(PaxosCore, send_to_all="its effects only send the message that it is given")


class PaxosCoreProof(PaxosCore):
    """The lemmas, from the disk up to the delivered values."""

    def proposed(self, v: core.Vote | None) -> bool:
        return v is None or self.has_sent(v.ballot.leader, core.Accept(v.ballot, v.value))

    def has_sent(self, a: Id, m: core.Message) -> bool:
        return (a, a, m) in self.sent

    def proposals(self) -> frozenset[core.Accept]:
        return frozenset(m for _, _to, m in self.sent if isinstance(m, core.Accept))

    def voted(self, a: Id, b: core.Ballot, v: Value) -> bool:
        return self.has_sent(a, core.Accepted(b, v))

    def joined(self, a: Id, b: core.Ballot) -> bool:
        promised = self.nodes[a].disk.promised
        return promised is not None and promised >= b

    def abstained(self, a: Id, m: core.Accept) -> bool:
        """Whether a server has left a proposal's ballot without voting for it."""
        promised = self.nodes[a].disk.promised
        return promised is not None and promised > m.ballot and not self.voted(a, m.ballot, m.value)

    def covers(self, v: core.Vote | None, b: core.Ballot) -> bool:
        return v is not None and b <= v.ballot

    def reports(self, a: Id, b: core.Ballot, v: core.Vote | None) -> bool:
        """Whether a server has joined ``b``, and cast no vote between ``v`` and ``b``."""
        return self.joined(a, b) and all(
            self.covers(v, m.ballot)
            for voter, _, m in self.sent
            if isinstance(m, core.Accepted) and voter == a and m.ballot < b
        )

    def is_quorum(self, servers: frozenset[Id]) -> bool:
        strangers = frozenset(Id) - self.members
        return len(servers - strangers) >= len(self.members) // 2 + 1

    def chosen(self, v: Value) -> bool:
        return any(
            self.is_quorum(frozenset(a for a in Id if self.voted(a, m.ballot, v)))
            for m in self.proposals()
            if m.value == v
        )

    def is_stored(self, n: Id) -> bool:
        s = self.nodes[n].server
        return s is None or (
            s.me == n
            and frozenset(s.members) == self.members
            and s.durable == self.nodes[n].disk
            and s.attempts >= 0
        )

    def has_unused_ballot(self, s: core.Server | None) -> bool:
        if s is None or s.leading is None or isinstance(s.leading, core.ProposerInPhase2):
            return True
        b = s.leading.ballot
        is_own = b.leader == s.me and b.round <= s.durable.round
        return is_own and s.wanted is not None and all(m.ballot != b for m in self.proposals())

    def is_informed(self, s: core.Server | None) -> bool:
        if s is None or s.leading is None or isinstance(s.leading, core.ProposerInPhase2):
            return True
        p = s.leading
        return self.proposed(p.highest) and all(
            a in self.members and self.reports(a, p.ballot, p.highest) for a in p.promised_by
        )

    def has_valid_vote(self, a: Id) -> bool:
        v = self.nodes[a].disk.vote
        return v is None or (self.proposed(v) and self.joined(a, v.ballot))

    def counts_real_votes(self, s: core.Server | None) -> bool:
        return s is None or all(
            a in self.members and self.voted(a, v.ballot, v.value) for a, v in s.votes
        )

    def has_delivered(self, n: Id) -> bool:
        s = self.nodes[n].server
        return s is None or s.chosen is None or (n, s.chosen) in self.outputs

    def wants_requested(self, s: core.Server | None) -> bool:
        return s is None or s.wanted is None or s.wanted in self.requested

    @invariant
    def stored(self) -> bool:
        """A server's memory agrees with its disk. Holds because each change is persisted."""
        return all(
            frozenset(self.nodes[n].members) == self.members and self.is_stored(n) for n in Id
        )

    @invariant
    def own_ballots(self) -> bool:
        """A server proposes only in its own ballots, whose rounds it has stored.

        Holds because it puts its own number into each new ballot, and persists the round first.
        This uses `stored` and `ballot_unused`.
        """
        return all(
            m.ballot.leader == a and to == a and m.ballot.round <= self.nodes[a].disk.round
            for a, to, m in self.sent
            if isinstance(m, core.Accept)
        )

    @invariant
    def ballot_unused(self) -> bool:
        """A ballot that is still in phase 1 has no proposal.

        Holds because its round is higher than any that its proposer has used before. This uses
        `stored` and `own_ballots`.
        """
        return all(self.has_unused_ballot(self.nodes[n].server) for n in Id)

    @invariant
    def one_value(self) -> bool:
        """A ballot has at most one value.

        Holds because its proposer picks a value only once, at the end of phase 1 (`ballot_unused`).
        """
        return all(
            m.value == k.value
            for m in self.proposals()
            for k in self.proposals()
            if m.ballot == k.ballot
        )

    @invariant
    def last_vote(self) -> bool:
        """A stored vote is for a proposal, and not above the promise.

        Holds because a server votes only on receiving a proposal, and raises its promise to that
        ballot. This uses `stored` and `own_ballots`.
        """
        return all(self.has_valid_vote(a) for a in Id)

    @invariant
    def votes_covered(self) -> bool:
        """Each vote is for a proposal, and the stored vote is the latest.

        Holds because a server never votes below its promise, so each new vote is its highest. This
        uses `stored`, `own_ballots` and `last_vote`.
        """
        return all(
            self.proposed(core.Vote(m.ballot, m.value))
            and self.covers(self.nodes[a].disk.vote, m.ballot)
            for a, _, m in self.sent
            if isinstance(m, core.Accepted)
        )

    @invariant
    def promises_true(self) -> bool:
        """A promise reports its sender's last vote below the ballot, and stays true.

        Holds because the sender reports its highest vote, and afterwards never votes in a lower
        ballot. This uses `stored`, `last_vote` and `votes_covered`.
        """
        return all(
            self.proposed(m.vote) and self.reports(a, m.ballot, m.vote)
            for a, _, m in self.sent
            if isinstance(m, core.Promise)
        )

    @invariant
    def proposer_informed(self) -> bool:
        """A proposer keeps the highest of the reported votes.

        Holds because it replaces a reported vote only by a higher one. This uses `stored` and
        `promises_true`.
        """
        return all(self.is_informed(self.nodes[n].server) for n in Id)

    @invariant
    def quorum_joined(self) -> bool:
        """A majority has joined the ballot of each proposal.

        Holds because a proposer waits for the promises of a majority. This uses `stored`,
        `promises_true` and `proposer_informed`.
        """
        return all(
            self.is_quorum(frozenset(a for a in Id if self.joined(a, m.ballot)))
            for m in self.proposals()
        )

    @invariant
    def lower_blocked(self) -> bool:
        """If two proposals have different values, a majority has left the lower ballot without
        voting.

        Holds because the higher proposer adopts the highest vote that a majority reports. That
        majority has not voted in the ballots in between, and the induction hypothesis covers the
        lower ones. This uses `stored`, `promises_true`, `proposer_informed`, `quorum_joined`,
        `one_value`, `ballot_unused` and `votes_covered`.
        """
        return all(
            self.is_quorum(frozenset(a for a in Id if self.abstained(a, m)))
            for m in self.proposals()
            for k in self.proposals()
            if m.ballot < k.ballot and m.value != k.value
        )

    @invariant
    def counted_votes(self) -> bool:
        """A learner counts only votes that members have cast. Holds because it takes them from
        messages, and knows the members (`stored`)."""
        return all(self.counts_real_votes(self.nodes[n].server) for n in Id)

    @invariant
    def learned_delivered(self) -> bool:
        """A server has delivered the value that it has learned, or that it announces. Holds because
        it delivers a value in the step in which it learns it."""
        return all(self.has_delivered(n) for n in Id) and all(
            (a, m.value) in self.outputs for a, _, m in self.sent if isinstance(m, core.Learned)
        )

    @invariant
    def outputs_chosen(self) -> bool:
        """A majority has voted for each delivered value in one ballot.

        Holds because a server learns a value either by counting such a majority, or from a server
        that has delivered it. This uses `stored`, `learned_delivered`, `counted_votes` and
        `votes_covered`.
        """
        return all(self.chosen(v) for _, v in self.outputs)

    @invariant
    def proposals_requested(self) -> bool:
        """A proposal has a client's value or that of an earlier proposal.

        Holds because a proposer takes the highest reported vote, or its client's value if there is
        none. This uses `promises_true`, `ballot_unused` and `proposer_informed`.
        """
        return all(self.wants_requested(self.nodes[n].server) for n in Id) and all(
            m.value in self.requested for m in self.proposals()
        )


class BoundedPaxosCore(PaxosCore):
    """The core within a bound, for a search."""

    @constraint
    def first_round(self) -> bool:
        """Each server leads at most one ballot."""
        return all(self.nodes[n].disk.round <= 1 for n in Id)


def same_steps(chance: Random) -> None:
    """The instance takes each step of a storm, with the same state and effects."""
    compare_steps(chance, core, Id, Value)


MODELS = [Model(name="2 servers, 1 round", protocol=BoundedPaxosCore, sizes={Id: 2, Value: 2})]

PROOFS = [
    Proof(
        name="any size",
        protocol=PaxosCoreProof,
        of=PaxosCore,
        instances=[
            Model(
                name="2 servers",
                protocol=PaxosCoreProof,
                sizes={Id: 2, Value: 2},
                quorums={Group: at_least(2)},
            )
        ],
        contract_tests=[same_steps],
        triggers="reads",
        lemmas={
            "receive/defined": ("stored", "ballot_unused"),
            "request/defined": ("stored",),
            "timeout/defined": ("stored",),
            "any state/agreement": ("outputs_chosen", "lower_blocked", "one_value"),
            "any state/validity": ("outputs_chosen", "proposals_requested"),
        },
    )
]

COMPANIONS = {
    PaxosCore: {"searches": "ballotproof.proofs.impl.searches.after_failure::_SINGLE_DECREE"}
}
