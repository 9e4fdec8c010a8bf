"""The rules from which Raft's safety follows, checked along a run of the core.

A bug usually breaks one of them many steps before it breaks the theorem, which tells
:mod:`.run_search` where to look. No verdict depends on them.

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), chapters 3, 4 and 6.4.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import combinations
from typing import Any

from ....impl.core import Deliver, Receive, Send
from ....impl.raft.configuration import Configuration
from ....impl.raft.log import Log
from ....impl.raft.messages import AppendEntries, AppendReply, InstallSnapshot, VoteReply
from ....impl.raft.records import Durable
from ....impl.raft.requests import Read, ReadReady
from ....impl.raft.server import Role, Server

__all__ = ["RaftRules"]


class RaftRules:
    """What has really happened in a run, beside which each server's beliefs are checked."""

    def __init__(self, founders: tuple[int, ...]) -> None:
        self.steps = self.commit = 0
        self.votes: dict[tuple[int, int], int] = {}
        """Whom each server has voted for, by term and server."""
        self.led: dict[int, Log] = {}
        """The latest log of each term's leader."""
        self.copied: dict[tuple[int, int], int] = {}
        """How much of that log a server has had in that term."""
        self.followed: dict[tuple[int, int], int] = {}
        """The last step in which a server heard from the leader of its term."""
        self.asked: dict[int, int] = {}
        """The step in which each read arrived."""
        self.used: dict[int, dict[Configuration, int]] = {}
        """The configurations of each term's leader, with the last step in which it had each."""
        self.in_force = {(0, 0): (0, Configuration(founders))}
        """The last configuration and its index, in a log that ends at an index and a term."""

    def observe(
        self, given: Any, before: Server | None, s: Server, disk: Durable, effects: Sequence[Any]
    ) -> Iterator[str]:
        """Note a step, and yield the rules that it breaks."""
        self.steps += 1
        if (disk.term, disk.voted_for, disk.log) != (s.term, s.voted_for, s.log):
            yield "A server stores its term, its vote and its log before it replies."
        if before is not None and s.term < before.term:
            yield "A server's term never decreases."
        yield from self.check_votes(given, s, effects)
        has_led = before is not None and before.role is Role.LEADER and before.term == s.term
        if s.role is Role.LEADER or has_led:  # a leader may step down when it commits
            yield from self.check_leader(before, s)
        elif s.commit > self.commit:
            yield "A follower commits only what a leader has committed."
        yield from self.check_copy(s, effects)
        yield from self.check_reads(given, s, effects)
        known = self.in_force.get((s.log.last_index, s.log.last_term))
        if known is not None and s.configuration.voters and s.configuration != known[1]:
            yield "A server uses the last configuration in its log."
        if (x := s.snapshot) and (known := self.in_force.get((x.index, x.term))):
            if x.configuration.voters and x.configuration != known[1]:
                yield "A snapshot has the configuration at its last entry."

    def check_votes(self, given: Any, s: Server, effects: Sequence[Any]) -> Iterator[str]:
        if s.voted_for is not None:
            if self.votes.setdefault((s.term, s.me), s.voted_for) != s.voted_for:
                yield "A server votes for one candidate in a term."
        elif (s.term, s.me) in self.votes:
            yield "A server keeps its vote until the term ends."
        if any(x.granted for x in _list_sent(effects, VoteReply)):
            m = given.message
            if (m.last_term, m.last_index) < (s.log.last_term, s.log.last_index):
                yield "A server votes only for a log that is as up to date as its own."
            if self.votes.get((m.term, s.me)) != given.sender:
                yield "A server records the vote that it grants."

    def check_leader(self, before: Server | None, s: Server) -> Iterator[str]:
        term, log, voters = s.term, s.log, s.configuration.electorate
        if (old := self.led.get(term)) is None:
            if not s.configuration.quorum([b for b in voters if self.votes.get((term, b)) == s.me]):
                yield "A leader has the votes of a quorum in its term."
        self.led[term], self.copied[term, s.me] = log, log.last_index
        for x in (before or s, s):
            self.used.setdefault(term, {})[x.configuration] = self.steps
        for i in range(log.base + 1, log.last_index + 1) if old is not log else ():
            if (i, log.term_at(i)) not in self.in_force:
                yield from self.check_new_entry(s, i)
        if any(p.match > self.copied.get((term, b), 0) for b, p in s.progress):
            yield "A leader counts only entries that were acknowledged in its term."
        if before is not None and s.commit > before.commit:
            self.commit = max(self.commit, s.commit)
            holders = [b for (t, b), n in self.copied.items() if t == term and n >= s.commit]
            if not log.holds(s.commit, term):
                yield "A leader commits only by an entry of its own term."
            if not (before.configuration.quorum(holders) or s.configuration.quorum(holders)):
                yield "A quorum has acknowledged what a leader commits."

    def check_new_entry(self, s: Server, i: int) -> Iterator[str]:
        log, entry = s.log, s.log.at(i)
        if (last := self.in_force.get((i - 1, log.term_at(i - 1)))) is None:
            return
        if isinstance(new := entry.payload, Configuration):
            if last[0] > s.commit or not log.holds(s.commit, s.term):
                yield "A change waits for the last one, and for a commit in its term."
            if not _have_intersecting_quorums(last[1], new):
                yield "The quorums of successive configurations intersect."
            last = i, new
        self.in_force[i, entry.term] = last

    def check_copy(self, s: Server, effects: Sequence[Any]) -> Iterator[str]:
        if (led := self.led.get(s.term)) is None:
            return
        key, log = (s.term, s.me), s.log
        n = min(log.last_index, led.last_index)
        while n > max(log.base, led.base) and log.term_at(n) != led.term_at(n):
            n -= 1
        if n < self.copied.get(key, 0):
            yield "A follower keeps what it has acknowledged until the term ends."
        for reply in _list_sent(effects, AppendReply):
            if reply.success and reply.match > n:
                yield "A follower acknowledges only entries of its leader's log."
            elif reply.success:
                self.copied[key] = max(self.copied.get(key, 0), reply.match)

    def check_reads(self, given: Any, s: Server, effects: Sequence[Any]) -> Iterator[str]:
        if type(given) is Read:
            self.asked[given.name] = self.steps
        elif type(given) is Receive and isinstance(given.message, AppendEntries | InstallSnapshot):
            if given.message.term == s.term:
                self.followed[s.term, s.me] = self.steps
        for e in effects:
            if type(e) is Deliver and type(e.value) is ReadReady:
                since = 0 if s.config.lease_ticks else self.asked[e.value.name]
                loyal = [b for (t, b), at in self.followed.items() if t == s.term and at > since]
                used = (x for x, at in self.used.get(s.term, {}).items() if at >= since)
                if not any(x.quorum([s.me, *loyal]) for x in used):
                    yield "A quorum confirms the leader before it answers a read."
                if e.value.index < s.reads.first:
                    yield "A read waits for an entry of the leader's term."


def _list_sent(effects: Sequence[Any], kind: type) -> list[Any]:
    return [e.message for e in effects if type(e) is Send and type(e.message) is kind]


def _have_intersecting_quorums(old: Configuration, new: Configuration) -> bool:
    servers = {*old.electorate, *new.electorate}
    parts = (set(x) for n in range(len(servers)) for x in combinations(servers, n))
    return not any(old.quorum(x) and new.quorum(servers - x) for x in parts)
