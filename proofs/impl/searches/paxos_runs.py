"""Random runs of the two Paxos cores, with their theorems' properties; see :mod:`.random_runs`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from random import Random
from typing import Any

from ....impl.core import Send, TimerExpired
from ....impl.paxos import single_decree
from ....impl.paxos.ballot import Ballot
from ....impl.paxos.multi import messages, server, step
from ....impl.paxos.multi.messages import Execute, Noop, Reconfigure
from ....impl.testing.cores import MultiPaxosAdapter, SingleDecreeAdapter
from .paxos_rules import PaxosRules
from .random_runs import RESTART, Violation, World, show

__all__ = ["MultiPaxosWorld", "SingleDecreeWorld"]

COMPACT = "compact"


class SingleDecreeWorld(World):
    rounds = (3, 4, 6)

    def __init__(self, focus: str, chance: Random, most: int) -> None:
        super().__init__()
        self.nodes = tuple(range(1, min(most, chance.choice((3, 3, 3, 4, 5))) + 1))
        self.restarts = chance.choice((0.2, 0.6) if "restart" in focus else (0.0, 0.2, 0.6))
        self.proposed: set[bytes] = set()
        self.chosen: bytes | None = None
        self.rules = PaxosRules()

    def empty_disk(self) -> single_decree.Durable:
        return SingleDecreeAdapter.empty_disk(self.nodes)

    def written(self, disk: Any, record: single_decree.Durable) -> single_decree.Durable:
        return record

    def recover(self, a: int) -> tuple[single_decree.Server, Sequence[Any]]:
        return SingleDecreeAdapter.recover(a, self.nodes, self.disks[a], None)

    def step(self, a: int, what: Any) -> tuple[single_decree.Server, Sequence[Any]]:
        if isinstance(what, single_decree.Propose):
            self.proposed.add(what.value)
        return single_decree.step(self.servers[a], what)

    def deliver(self, a: int, value: bytes) -> None:
        if value not in self.proposed:
            raise Violation("validity", f"s{a} delivers {value!r}, which nobody has proposed")
        if self.chosen not in (None, value):
            raise Violation(
                "agreement", f"s{a} delivers {value!r} after {self.chosen!r} was chosen"
            )
        self.chosen = value

    def list_broken_rules(
        self, before: Any, after: single_decree.Server, effects: Sequence[Any]
    ) -> Iterator[str]:
        a, rules, disk = after.me, self.rules, self.disks[after.me]
        for m in {e.message: None for e in effects if type(e) is Send}:
            if type(m) is single_decree.Promise:
                yield from rules.promise(a, m.ballot, {1: m.vote.ballot} if m.vote else {}, 0)
            elif type(m) is single_decree.Accepted:
                yield from rules.vote(a, 1, m.ballot)
            elif type(m) is single_decree.Accept:
                yield from rules.propose(1, m.ballot, m.value, self.nodes)
        yield from rules.store(a, disk.promised, {1: disk.vote.ballot} if disk.vote else {}, 0)
        if after.chosen is not None:
            yield from rules.learn(1, after.chosen, self.nodes)

    def begin_round(self, chance: Random, group: list[int]) -> None:
        a = chance.choice(group)
        for b in group:
            if chance.random() < self.restarts or (b == a and self.servers[a].chosen is not None):
                self.give(b, RESTART)
        for _ in range(chance.choice((1, 1, 2, 3))):
            self.hold_messages()
            is_new = self.servers[a].wanted is None
            value = single_decree.Propose(b"%d" % len(self.proposed))
            self.give(a, value if is_new else TimerExpired(single_decree.Retry()))

    def summarise(self, a: int) -> tuple[Any, ...]:
        s = self.servers[a]
        return s.durable.vote, s.chosen, type(s.leading)

    def describe_change(self, before: tuple[Any, ...], after: tuple[Any, ...]) -> str:
        parts = zip(("casts", "learns"), before, after, strict=False)
        return ", ".join(
            f"{verb} {show(new)}" for verb, old, new in parts if new not in (old, None)
        )

    def describe_setting(self) -> str:
        return f"{len(self.nodes)} servers"


class MultiPaxosWorld(World):
    rounds = (8, 14, 24)

    def __init__(self, focus: str, chance: Random, most: int) -> None:
        super().__init__()

        def has(*words: str) -> bool:
            return chance.random() < (0.8 if any(x in focus for x in words) else 0.3)

        changes = has("change", "group")
        count = min(most, chance.choice((4, 5) if changes else (3, 3, 3, 3, 4, 5)))
        self.nodes = tuple(range(1, count + 1))
        self.founders = self.nodes[:3] if changes else self.nodes
        self.options = server.Options(
            window=chance.choice((1, 2, 4)),
            most_entries=chance.choice((1, 64)),
            pre_vote=False,
            check_quorum=False,
        )
        self.weights = {
            "elect": chance.choice((2, 5)),
            "propose": 4,
            "beat": 2,
            "compact": 3 * has("compact", "install", "snapshot"),
            "change": 2 * changes,
            "restart": 2 * has("restart", "finish_step", "stored"),
        }
        self.executed = dict.fromkeys(self.nodes, 0)
        self.log: list[Any] = []
        self.proposed: set[Any] = {Noop()}
        self.taken: set[tuple[int, bytes]] = set()
        self.rules = PaxosRules()

    def empty_disk(self) -> server.Durable:
        return MultiPaxosAdapter.empty_disk(self.founders)

    def written(self, disk: server.Durable, record: server.DurableStateUpdate) -> server.Durable:
        return server.apply_record(disk, record)

    def recover(self, a: int) -> tuple[server.Server, Sequence[Any]]:
        self.executed[a] = 0
        return MultiPaxosAdapter.recover(a, self.founders, self.disks[a], self.options)

    def step(self, a: int, what: Any) -> tuple[server.Server, Sequence[Any]]:
        if what is COMPACT:
            self.given = what = server.Compact(self.executed[a], b"%d" % self.executed[a])
            self.taken.add((what.through, what.state))
        elif isinstance(what, server.Propose):
            self.proposed.add(Execute(what.command))
        elif isinstance(what, server.ChangeMembership):
            self.proposed.add(Reconfigure(what.members))
        return step.step(self.servers[a], what)

    def deliver(self, a: int, value: Any) -> None:
        match value:
            case server.SlotChosen(slot, entry):
                if slot != self.executed[a] + 1:
                    said = f"s{a} executes slot {slot} after slot {self.executed[a]}"
                    raise Violation("delivery", said)
                if entry not in self.proposed:
                    raise Violation("validity", f"nobody has proposed {show(entry)}")
                self.executed[a] = slot
                self.log += [entry] * (slot > len(self.log))
                if self.log[slot - 1] != entry:
                    both = f"{show(self.log[slot - 1])} and as {show(entry)}"
                    raise Violation("agreement", f"slot {slot} is executed as {both}")
            case server.SnapshotInstalled(snapshot):
                if (snapshot.through, snapshot.state) not in self.taken:
                    raise Violation("delivery", f"s{a} installs a snapshot that nobody has taken")
                self.executed[a] = snapshot.through
            case _:
                pass

    def check(self, before: server.Server | None, after: server.Server) -> None:
        if (executed := self.executed[after.me]) != after.last_executed_slot:
            said = f"s{after.me} knows slot {after.last_executed_slot}, but has executed {executed}"
            raise Violation("delivery", said)

    def list_broken_rules(
        self, before: server.Server | None, after: server.Server, effects: Sequence[Any]
    ) -> Iterator[str]:
        a, rules, disk = after.me, self.rules, self.disks[after.me]
        for m in {e.message: None for e in effects if type(e) is Send}:
            if type(m) is messages.Promise:
                yield from rules.promise(a, m.ballot, _list_ballots(m.votes), m.through)
            elif type(m) is messages.Accepted:
                yield from rules.vote(a, m.slot, m.ballot)
            elif type(m) is messages.Accept:
                if m.slot > len(self.log) + self.options.window:
                    yield "A value is proposed only in a slot whose acceptors are known."
                yield from rules.propose(m.slot, m.ballot, m.entry, self.group_of(m.slot))
            if type(m) is messages.Accept or type(m) is messages.Heartbeat:
                for slot, entry in enumerate(self.log[: m.through], 1):
                    if rules.proposals.get(slot, {}).get(m.ballot, entry) != entry:
                        yield "A leader announces a slot only if its proposal was chosen."
        through = disk.snapshot.through + len(disk.chosen)
        yield from rules.store(a, disk.promised, _list_ballots(disk.votes), through)
        if disk.round < after.durable.round:
            yield "A proposer stores its ballot before it uses it."
        last = after.last_executed_slot
        if before is None or before.last_executed_slot != last:
            if after.acceptors_for_slot(last + 1) != self.group_of(last + 1):
                yield "The log determines the acceptors of a slot."
            if last:
                yield from rules.learn(last, self.log[last - 1], self.group_of(last))

    def group_of(self, slot: int) -> tuple[int, ...]:
        earlier = reversed(self.log[: max(0, slot - self.options.window)])
        return next((x.members for x in earlier if type(x) is Reconfigure), self.founders)

    def begin_round(self, chance: Random, group: list[int]) -> None:
        leaders = [a for a in group if self.servers[a].is_leader]
        (event,) = chance.choices(list(self.weights), list(self.weights.values()))
        a = chance.choice(leaders or group)
        if event in (RESTART, COMPACT):
            for b in chance.sample(group, chance.randint(1, len(group))):
                self.give(b, RESTART if event == RESTART else COMPACT)
        elif event == "elect" or not leaders:
            a = chance.choice(group)
            if self.servers[a].is_leader:
                self.give(a, RESTART)
            highest = max(self.round_of(b) for b in group) - (chance.random() < 0.2)
            for _ in range(5):
                self.hold_messages()
                self.give(a, TimerExpired(server.Timer.ELECTION))
                if self.servers[a].durable.round > highest:
                    break
        elif event == "propose":
            for _ in range(chance.choice((1, 1, 2))):
                self.give(a, server.Propose(b"%d" % len(self.events)))
        elif event == "change":
            members = sorted(chance.sample(self.nodes, chance.randint(1, 3)))
            self.give(a, server.ChangeMembership(tuple(members)))
        else:
            self.give(a, TimerExpired(server.Timer.HEARTBEAT))

    def round_of(self, a: int) -> int:
        promised = self.disks[a].promised
        return 0 if promised is None else int(promised.round)

    def summarise(self, a: int) -> tuple[Any, ...]:
        s = self.servers[a]
        return s.is_leader and s.leading.ballot, s.last_executed_slot, s.durable.votes

    def describe_change(self, before: tuple[Any, ...], after: tuple[Any, ...]) -> str:
        ballot, executed, votes = after
        parts = [f"leads {show(ballot)}"] * (bool(ballot) and ballot != before[0])
        parts += [f"votes in slot {at}" for at, vote in votes if (at, vote) not in before[2]]
        return ", ".join(parts + [f"has executed slot {executed}"] * (executed != before[1]))

    def describe_setting(self) -> str:
        founders = f", of which {len(self.founders)} are founders" * (self.founders != self.nodes)
        return f"{len(self.nodes)} servers{founders}, {show(self.options)}"


def _list_ballots(votes: messages.Votes) -> dict[int, Ballot]:
    return {slot: vote.ballot for slot, vote in votes}
