"""The single-decree core makes progress, for any number of servers and ballots.

**Theorem** Let the faults end in any state, and lose all messages in flight. If a majority stays up
and connected, and only one of them has a client and a timer, that server delivers a value.

**The argument** Each timeout raises the leader's round, until its ballot is *fresh*: above all that
were known when the faults ended. Between timeouts the network drains, because a message causes only
messages of later phases. In a fresh ballot it cannot drain before the value is delivered: some
healthy server is not counted yet, and its request or its reply is in flight.
"""

# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from collections import Counter
from random import Random
from typing import Any

from ....impl.core import send_to_all
from ....spec.lang import Model, Proof, Ranking, action, at_least, invariant
from ....spec.lang.values import Universe
from ..paxos.single_decree import Group, Id, Value, same_steps
from .single_decree_model import FAIRNESS, SettlingPaxos, core, send_to_each

Packets = frozenset[tuple[Id, Id, core.Message]]


def round_of(b: core.Ballot | None) -> int:
    return 0 if b is None else b.round


def ballot_of(v: core.Vote | None) -> core.Ballot | None:
    return None if v is None else v.ballot


class SettlingPaxosProof(SettlingPaxos):
    """The reasons why nothing stops the leader."""

    top: int  # the highest round that was known when the faults ended

    def init(self, members: Group, value: Value) -> None:
        super().init(members, value)
        self.top = 0

    @action
    def settle(self, leader: Id, healthy: Group) -> None:
        super().settle(leader, healthy)
        self.top = max(
            self.servers[leader].durable.round,
            max((round_of(self.servers[a].durable.promised) for a in Id), default=0),
            max((round_of(ballot_of(self.servers[a].durable.vote)) for a in Id), default=0),
            max((v.ballot.round for _, v in self.servers[leader].votes), default=0),
        )

    def own(self) -> core.Server:
        return self.servers[self.leader]

    def ballot(self) -> core.Ballot:
        return core.Ballot(self.own().durable.round, self.leader)

    def is_waiting(self) -> bool:
        return self.settled and self.own().chosen is None

    def is_fresh(self) -> bool:
        return self.is_waiting() and self.own().durable.round > self.top

    def proposal(self) -> core.Vote | None:
        x = self.own().leading
        return core.Vote(x.ballot, x.value) if isinstance(x, core.ProposerInPhase2) else None

    @invariant
    def configured(self) -> bool:
        """A server keeps its settings, and has a ballot only for a client. Holds because only a
        request starts the first one."""
        return all(
            s.me == n
            and s.members == self.members
            and s.attempts >= 0
            and (s.wanted is not None or s.leading is None)
            for n, s in self.servers.items()
        )

    @invariant
    def timer_runs(self) -> bool:
        """A server whose client waits has a timer. Holds because each ballot sets it."""
        return all(
            n in self.armed or s.wanted is None or s.chosen is not None
            for n, s in self.servers.items()
        )

    @invariant
    def majority_healthy(self) -> bool:
        """The leader is in a healthy majority. Holds because `settle` requires it."""
        return not self.settled or (
            self.leader in self.healthy
            and self.healthy <= self.members
            and self.is_majority(self.healthy)
        )

    def is_expected(self, sender: Id, to: Id, m: core.Message) -> bool:
        match m:
            case core.Prepare(b):
                return sender == self.leader and b == self.ballot()
            case core.Promise(b):
                return to == self.leader and b == self.ballot()
            case core.Accept(b, value):
                return b == self.ballot() and self.is_old_or_proposed(core.Vote(b, value))
            case core.Accepted(b, value):
                return self.is_old_or_proposed(core.Vote(b, value))
            case core.Refused():
                return not self.is_fresh()
            case _:
                return True

    def is_old_or_proposed(self, v: core.Vote | None) -> bool:
        return v is None or v.ballot.round <= self.top or (self.is_fresh() and v == self.proposal())

    @invariant
    def messages_current(self) -> bool:
        """All messages belong to the leader's ballot, and none refuses a fresh one. Holds because
        a ballot starts in an empty network (`configured`, `no_rival`, `ballot_runs`)."""
        return not self.is_waiting() or all(
            self.own().wanted is not None and self.is_expected(a, to, m)
            for a, to, m in self.network
        )

    def is_old_or_own(self, b: core.Ballot | None) -> bool:
        return b is None or b.round <= self.top or b == self.ballot()

    @invariant
    def no_rival(self) -> bool:
        """Each promise and vote is old, or the leader's. Holds because a fresh ballot is the last
        (`configured`, `messages_current`, `ballot_runs`, `answers_coming`)."""
        return not self.is_waiting() or (
            all(self.is_old_or_proposed(v) for _, v in self.own().votes)
            and all(
                self.is_old_or_own(s.durable.promised) and self.is_old_or_proposed(s.durable.vote)
                for s in self.servers.values()
            )
        )

    def is_counted(self, a: Id) -> bool:
        x = self.own().leading
        if isinstance(x, core.ProposerInPhase1):
            return a in x.promised_by
        return x is not None and (a, core.Vote(x.ballot, x.value)) in self.own().votes

    @invariant
    def ballot_runs(self) -> bool:
        """The leader keeps a fresh ballot. Holds because nobody refuses it (`configured`,
        `messages_current`)."""
        x = self.own().leading
        return not self.is_fresh() or (x is not None and x.ballot == self.ballot())

    @invariant
    def answer_missing(self) -> bool:
        """Some healthy server is not counted in this phase. Holds because a majority ends it
        (`configured`, `majority_healthy`, `messages_current`, `no_rival`, `ballot_runs`)."""
        return not self.is_fresh() or any(not self.is_counted(a) for a in self.healthy)

    def is_under_way(self, a: Id) -> bool:
        v, me = self.proposal(), self.leader
        if v is None:
            return (me, a, core.Prepare(self.ballot())) in self.network or (
                (a, me, core.Promise(self.ballot(), self.servers[a].durable.vote)) in self.network
            )
        return (me, a, core.Accept(v.ballot, v.value)) in self.network or (
            (a, me, core.Accepted(v.ballot, v.value)) in self.network
        )

    @invariant
    def answers_coming(self) -> bool:
        """A request or a reply is in flight for each healthy server that is not counted. Holds
        because each is answered or counted (`configured`, `majority_healthy`, `messages_current`,
        `no_rival`, `ballot_runs`)."""
        return not self.is_fresh() or all(
            self.is_counted(a) or self.is_under_way(a) for a in self.healthy
        )

    # ------------------------------------------------------------------------------ ranking
    def work_left(self) -> tuple[bool, bool, int, Packets, Packets, Packets, Packets, Packets]:
        """The client's request, the rounds up to a fresh one, and the messages by phase. This uses
        `configured`, `timer_runs`, `answer_missing` and `answers_coming`."""
        return (
            self.own().chosen is None,
            self.own().wanted is None,
            self.top + 1 - self.own().durable.round,
            frozenset((a, b, m) for a, b, m in self.network if isinstance(m, core.Prepare)),
            frozenset((a, b, m) for a, b, m in self.network if isinstance(m, core.Promise)),
            frozenset((a, b, m) for a, b, m in self.network if isinstance(m, core.Accept)),
            frozenset((a, b, m) for a, b, m in self.network if isinstance(m, core.Accepted)),
            self.network,
        )

    def needs_request(self) -> bool:
        """The leader has no request, or would answer one at once."""
        return self.own().wanted is None or self.own().chosen is not None

    def has_request(self) -> bool:
        """The leader works on a request."""
        return not self.needs_request()


def addresses(chance: Random) -> None:
    """``send_to_each`` sends what ``send_to_all`` does."""
    servers = tuple(map(Id.element, range(chance.choice((1, 3, 9, 80)))))
    members: Any = tuple(chance.sample(servers, chance.randint(0, len(servers))))
    but = chance.choice((None, *servers))
    with Universe({Id: servers}):
        both = send_to_all(members, "m", but), send_to_each(frozenset(members), "m", but)
    real, proved = (Counter((e.to, e.message) for e in x) for x in both)
    assert real == proved


LEMMAS = (
    *("configured", "majority_healthy", "messages_current", "no_rival", "ballot_runs"),
    *("answer_missing", "answers_coming"),
)

PROOFS = [
    Proof(
        name="progress",
        protocol=SettlingPaxosProof,
        of=SettlingPaxos,
        instances=[
            Model(
                name="2 servers",
                protocol=SettlingPaxosProof,
                sizes={Id: 2, Value: 1},
                quorums={Group: at_least(2)},
                fairness=FAIRNESS,
            )
        ],
        contract_tests=[same_steps, addresses],
        triggers="reads",
        lemmas={
            **dict.fromkeys(LEMMAS[2:], LEMMAS),
            **{
                f"{x}/defined": ("configured",)
                for x in ("propose", "retry", "timeout", "leader_timeout", "receive")
            },
        },
        fairness=FAIRNESS,
        timing=[
            "in the end one server proposes, and its timer is slower than the messages; "
            "competing proposers and one-way links are left to simulation",
        ],
        rankings=[
            Ranking(
                of=SettlingPaxos.decides,
                rank=SettlingPaxosProof.work_left,
                helpful={
                    SettlingPaxos.retry: SettlingPaxosProof.needs_request,
                    SettlingPaxos.leader_timeout: SettlingPaxosProof.has_request,
                    SettlingPaxos.receive: SettlingPaxosProof.has_request,
                },
            )
        ],
    )
]
