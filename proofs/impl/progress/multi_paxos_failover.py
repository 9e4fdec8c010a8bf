"""The lemmas of Multi-Paxos's progress until the grace ends: timers, and former leaders."""

# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import invariant
from ..paxos.multi import MultiPaxosCoreProof
from ..paxos.multi_servers import Id, ballot, core, wire
from .multi_paxos_model import PATIENCE, SettlingMultiPaxos, has_only, is_majority_of, is_outdated


def round_of(b: ballot.Ballot | None) -> int:
    return 0 if b is None else b.round


class FailoverLemmas(MultiPaxosCoreProof, SettlingMultiPaxos):
    """Why no other server's ballot is left when the grace ends."""

    def is_calm(self) -> bool:
        return self.settled and self.grace <= 0

    # ------------------------------------------------------------------------------ at all times
    @invariant
    def timers_run(self) -> bool:
        """Each server has an election timer, and one with a ballot has a heartbeat timer. Holds
        because each timeout sets its timer again."""
        return all(
            (n, core.Timer.ELECTION) in self.armed
            and (s.leading is None or (n, core.Timer.HEARTBEAT) in self.armed)
            for n, s in self.servers.items()
        )

    @invariant
    def ballots_latest(self) -> bool:
        """A server leads only its latest ballot. Holds because a new one replaces the old."""
        return all(x.ballot == ballot.Ballot(s.durable.round, s.me) for s, x in self.leaders())

    def is_issued(self, sender: Id, m: wire.Message) -> bool:
        if isinstance(m, wire.Prepare | wire.Accept | wire.Heartbeat):
            return (
                m.ballot.leader == sender and m.ballot.round <= self.servers[sender].durable.round
            )
        if isinstance(m, wire.Refused):
            return m.ballot.round <= self.servers[m.ballot.leader].durable.round
        return True

    @invariant
    def ballots_issued(self) -> bool:
        """A message names only a ballot that its leader has begun. Holds because a leader names its
        own, and a refusal repeats that."""
        return all(self.is_issued(a, m) for a, m in self.sent)

    @invariant
    def messages_sent(self) -> bool:
        """What is in flight was sent. Holds because the host notes both."""
        return all((a, m) in self.sent for a, _, m in self.due | self.later)

    # -------------------------------------------------------------------------- after the faults
    @invariant
    def majority_healthy(self) -> bool:
        """The leader is in a healthy majority. Holds because `settle` requires it."""
        return not self.settled or is_majority_of(self.healthy, self.group)

    @invariant
    def group_fixed(self) -> bool:
        """The leader knows one group, and only healthy members of it take steps. Holds because the
        model says so."""
        return not self.settled or (
            has_only(self.own(), self.group)
            and self.leader in self.healthy
            and all(a in self.group and a in self.audible for a in self.healthy)
            and all(a in self.audible and to in self.healthy for a, to, _ in self.due | self.later)
            and (self.before is None or self.before.me in self.healthy)
            and len(self.retried) > 0
            and all(wire.Execute(c) == self.wanted for c in self.retried)
            and (not self.has_polled or (self.own().leading is None and self.grace == 0))
            and self.grace >= 0
        )

    @invariant
    def rivals_outdated(self) -> bool:
        """Another server's ballot is below the leader's promise. Holds because promises only rise,
        and nobody else begins a ballot."""
        return not self.settled or all(
            is_outdated(self.servers[a], self.own(), self.group) for a in self.rivals()
        )

    def is_refusal(self, a: Id, sender: Id, to: Id, m: wire.Message, hops: int) -> bool:
        """Whether a message ends the ballot of this rival within `hops` message delays."""
        own = ballot.Ballot(self.servers[a].durable.round, a)
        if isinstance(m, wire.Heartbeat):
            return hops >= 2 and (sender, to) == (a, self.leader) and m.ballot == own
        return isinstance(m, wire.Refused) and hops >= 1 and to == a and m.ballot == own

    @invariant
    def rivals_refused(self) -> bool:
        """An outdated leader steps down a period before the grace ends. Holds because its next
        heartbeat is refused."""
        left = self.grace - 1
        return not self.settled or all(
            left >= PATIENCE
            or (left == PATIENCE - 1 and a in self.beating)
            or any(self.is_refusal(a, b, to, m, left) for b, to, m in self.due)
            or any(self.is_refusal(a, b, to, m, left - 1) for b, to, m in self.later)
            for a in self.rivals()
            if self.is_elected(a)
        )

    def is_foreign(self, sender: Id, m: wire.Message) -> bool:
        is_leaders = isinstance(m, wire.Prepare | wire.Accept | wire.Heartbeat)
        return sender not in self.healthy or (is_leaders and sender != self.leader)

    @invariant
    def others_silenced(self) -> bool:
        """The messages of other ballots all arrive in the last period of the grace. Holds because
        nobody else has a ballot by then."""
        return not (self.settled and self.grace == 1) or (
            not self.rivals() and not any(self.is_foreign(a, m) for a, _, m in self.later)
        )
