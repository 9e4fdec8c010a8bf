"""The rules from which the safety of Paxos follows, checked along a run of either core.

A bug usually breaks one of them many steps before it breaks the theorem, which tells
:mod:`.run_search` where to look. No verdict depends on them.

**Source** L. Lamport, "Paxos Made Simple" (2001): P1a and P2c.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ....impl.paxos.ballot import Ballot

__all__ = ["PaxosRules"]

Votes = Mapping[int, Ballot]
"""The ballot of a vote in each slot. Single-decree Paxos has only slot 1."""


class PaxosRules:
    """What has really happened in a run. Each method notes an event, and yields the rules that it
    breaks. ``group`` has the acceptors of the slot."""

    def __init__(self) -> None:
        self.joined: dict[int, Ballot] = {}
        """The highest ballot in which each server has promised or voted."""
        self.last_votes: dict[int, dict[int, Ballot]] = {}
        self.voters: dict[tuple[int, Ballot], set[int]] = {}
        self.proposals: dict[int, dict[Ballot, object]] = {}

    def promise(self, a: int, ballot: Ballot, reported: Votes, through: int) -> Iterator[str]:
        """``through`` is the last slot that the server knows to be chosen."""
        self.joined[a] = max(self.joined.get(a, ballot), ballot)
        if not self.has_last_votes(a, reported, through):
            yield "A promise reports the acceptor's last votes."

    def vote(self, a: int, slot: int, ballot: Ballot) -> Iterator[str]:
        if ballot < (joined := self.joined.get(a, ballot)):
            yield "An acceptor votes in no ballot below one that it has joined."
        self.joined[a], last = max(joined, ballot), self.last_votes.setdefault(a, {})
        last[slot] = max(last.get(slot, ballot), ballot)
        self.voters.setdefault((slot, ballot), set()).add(a)

    def store(self, a: int, promised: Ballot | None, votes: Votes, through: int) -> Iterator[str]:
        if a in self.joined and (promised is None or promised < self.joined[a]):
            yield "An acceptor stores the highest ballot that it has joined."
        if not self.has_last_votes(a, votes, through):
            yield "An acceptor stores its last vote until it knows the outcome."

    def has_last_votes(self, a: int, votes: Votes, through: int) -> bool:
        last = self.last_votes.get(a, {})
        return all(slot <= through or votes.get(slot) == last[slot] for slot in last)

    def propose(
        self, slot: int, ballot: Ballot, value: object, group: Collection[int]
    ) -> Iterator[str]:
        proposals = self.proposals.setdefault(slot, {})
        if ballot in proposals:
            if proposals[ballot] != value:
                yield "One value is proposed in a ballot."
            return
        proposals[ballot] = value
        if not _is_quorum([b for b, x in self.joined.items() if x >= ballot], group):
            yield "A quorum has joined a ballot before a value is proposed in it."
        for lower in (x for x in proposals if x < ballot and proposals[x] != value):
            free = {b for b in group if self.joined.get(b, lower) <= lower}
            if _is_quorum(free | self.voters.get((slot, lower), set()), group):
                yield "A value is proposed only if no other can be chosen in a lower ballot."

    def learn(self, slot: int, value: object, group: Collection[int]) -> Iterator[str]:
        ballots = (x for x, proposed in self.proposals.get(slot, {}).items() if proposed == value)
        if not any(_is_quorum(self.voters.get((slot, x), ()), group) for x in ballots):
            yield "A learned value has the votes of a quorum in one ballot."


def _is_quorum(servers: Collection[int], group: Collection[int]) -> bool:
    return 2 * sum(b in servers for b in group) > len(group)
