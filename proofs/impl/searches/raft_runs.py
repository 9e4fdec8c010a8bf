"""Random runs of the Raft core, with the properties of its theorem; see :mod:`.random_runs`.

All clocks show the same time, and an election timer fires only when it is due.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from random import Random
from typing import Any

from msgspec.structs import replace

from ....impl.core import Receive, SetTimer, TimerExpired
from ....impl.raft import records, requests, step
from ....impl.raft.config import Config
from ....impl.raft.log import SIZE, Entry
from ....impl.raft.requests import AddLearner, AddVoter, ChangeMembership, Remove
from ....impl.raft.server import Role, Server, Timer
from ....impl.testing.cores import RaftAdapter
from .raft_rules import RaftRules
from .random_runs import MOST_CHANGES, RESTART, Violation, World, show

__all__ = ["RaftWorld"]

FEATURES = {
    "snapshots": ("snapshot", "compact", "chunk", "incoming"),
    "membership": ("change", "follow_up", "table", "anchor", "configur", "adjacent"),
    "reads": ("read", "confirm", "round", "stale"),
    "leases": ("lease", "loyal", "heartbeat", "revoke", "blocked"),
    "transfers": ("transfer", "timeout_now", "hand_over", "order", "revoke"),
    "restarts": ("restart", "finish_step", "stored"),
}
"""Each feature is in most runs if an open obligation's name has one of these words."""

ELECTION, HEARTBEAT = TimerExpired(Timer.ELECTION), TimerExpired(Timer.HEARTBEAT)
READ, COMPACT, WAIT = "read", "compact", "wait"


class RaftWorld(World):
    def __init__(self, focus: str, chance: Random, most: int) -> None:
        super().__init__()
        has = {
            name: chance.random() < (0.8 if any(x in focus for x in words) else 0.25)
            for name, words in FEATURES.items()
        }
        count = chance.choice((3, 4, 4, 5) if has["membership"] else (3, 3, 3, 3, 4, 5))
        count = min(count, most)
        self.nodes = tuple(range(1, count + 1))
        spares = chance.choice((0, 1, 2)) if has["membership"] else 0
        self.founders = self.nodes[: count - spares]
        self.config = Config(
            most_entries=chance.choice((1, 1, 64)),
            window=chance.choice((0, 16, 16)),
            backtrack=chance.random() < 0.5,
            pre_vote=chance.random() < 0.15,
            check_quorum=has["leases"] or chance.random() < 0.1,
            lease_ticks=90 * has["leases"],
            chunk_bytes=chance.choice((2, 64)) if has["snapshots"] else Config().chunk_bytes,
            keep_entries=chance.choice((0, 0, 1)) if has["snapshots"] else Config().keep_entries,
        )
        self.has = has
        self.now, self.due = 0, dict[int, int]()
        self.machines = dict.fromkeys(self.nodes, 0)
        self.leaders: dict[int, int] = {}
        self.stored: dict[tuple[int, int], tuple[int, Entry]] = {}
        """Each entry of any log by index and term, after the term of the entry before it."""
        self.applied: list[tuple[Entry, int]] = []
        """Each applied entry, with the lowest term in which a server has applied it."""
        self.taken: set[tuple[int, bytes]] = set()
        self.needed: list[int] = []
        """For each read, the highest index that had been applied when it arrived."""
        self.commands = self.exploits = 0
        self.rules = RaftRules(self.founders)

    # ------------------------------------------------------------------------------ the host
    def empty_disk(self) -> records.Durable:
        return RaftAdapter.empty_disk(self.founders)

    def written(self, disk: records.Durable, record: records.Record) -> records.Durable:
        return records.written(disk, record)

    def recover(self, a: int) -> tuple[Server, Sequence[Any]]:
        self.machines[a], self.due[a] = 0, self.now
        founders = self.founders if a in self.founders else ()
        return RaftAdapter.recover(a, founders, self.disks[a], self.config)

    def step(self, a: int, what: Any) -> tuple[Server, Sequence[Any]]:
        if what is READ or what is WAIT:
            self.now += 60 * (what is WAIT)
            self.needed.append(len(self.applied))
            what = requests.Read(len(self.needed) - 1, self.now)
        elif what is COMPACT:
            what = requests.Compact(self.machines[a], b"%d@%03d" % (a, self.machines[a]))
            self.taken.add((what.index, what.data))
        elif type(what) is requests.Propose:
            self.commands = max(self.commands, int(what.command))
        elif self.config.lease_ticks and isinstance(what, TimerExpired | Receive):
            if what is ELECTION:
                self.now = max(self.now, self.due[a])
            what = replace(what, now=self.now)
        self.given = what
        return step.step(self.servers[a], what)

    def set_timer(self, a: int, timer: SetTimer[Timer]) -> None:
        if timer.timer is Timer.ELECTION:
            self.due[a] = self.now + timer.least

    # ------------------------------------------------------------------------- the properties
    def deliver(self, a: int, value: Any) -> None:
        applied, term = self.applied, self.servers[a].term
        match value:
            case requests.Applied(index, entry):
                if index != self.machines[a] + 1:
                    said = f"s{a} applies entry {index} after entry {self.machines[a]}"
                    raise Violation("delivery", said)
                self.machines[a] = index
                if index > len(applied):
                    applied.append((entry, term))
                    for s in self.servers.values():
                        self.check_leader(s, index - 1)
                elif applied[index - 1][0] != entry:
                    both = f"{show(applied[index - 1][0])} and as {show(entry)}"
                    raise Violation("state_machine_safety", f"entry {index} is applied as {both}")
            case requests.Restored(snapshot):
                if snapshot.index <= self.machines[a]:
                    raise Violation("delivery", f"s{a} goes back to entry {snapshot.index}")
                if (snapshot.index, snapshot.data) not in self.taken:
                    said = f"s{a} restores {snapshot.data!r}, which no host has taken"
                    raise Violation("snapshots_intact", said)
                self.machines[a] = snapshot.index
            case requests.ReadReady(name, index) if (
                min(index, self.machines[a]) < self.needed[name]
            ):
                said = (
                    f"s{a} may answer a read as of entry {min(index, self.machines[a])}, although "
                    f"entry {self.needed[name]} was applied before the read arrived"
                )
                raise Violation("reads_fresh", said)
            case _:
                pass

    def check(self, before: Server | None, after: Server) -> None:
        a, has_led = after.me, before is not None and before.role is Role.LEADER
        if self.machines[a] != after.commit:
            said = f"s{a} has commit index {after.commit}, but has applied {self.machines[a]}"
            raise Violation("delivery", said)
        is_same_term = has_led and before is not None and before.term == after.term
        if after.role is Role.LEADER and not is_same_term:
            if (other := self.leaders.setdefault(after.term, a)) != a:
                raise Violation("election_safety", f"s{other} and s{a} both lead term {after.term}")
            self.check_leader(after, 0)
        if before is None or after.log is not before.log:
            self.check_log(after, before if is_same_term and after.role is Role.LEADER else None)

    def check_leader(self, s: Server, checked: int) -> None:
        log, first = s.log, max(checked, s.log.base)
        for i, (entry, term) in enumerate(self.applied[first:], first + 1):
            if s.role is Role.LEADER and s.term >= term:
                if i > log.last_index or log.at(i) != entry:
                    said = f"s{s.me} leads term {s.term} without entry {i}, applied in term {term}"
                    raise Violation("leader_completeness", said)

    def check_log(self, s: Server, leader: Server | None) -> None:
        """If an index and a term determine the entry and the term before it, they determine the
        log up to there."""
        log, term = s.log, s.log.base_term
        entries = log.entries
        if leader is not None and log.base == leader.log.base:
            if entries[: leader.log.last_index - log.base] != leader.log.entries:
                raise Violation("leader_append_only", f"s{s.me} leads, and changes its log")
        for i, entry in enumerate(entries, log.base + 1):
            if self.stored.setdefault((i, entry.term), (term, entry)) != (term, entry):
                said = f"two logs have entry {i} of term {entry.term}, and differ up to there"
                raise Violation("log_matching", said)
            term = entry.term

    def list_broken_rules(
        self, before: Server | None, after: Server, effects: Sequence[Any]
    ) -> Iterator[str]:
        return self.rules.observe(self.given, before, after, self.disks[after.me], effects)

    # ----------------------------------------------------------------------------- the rounds
    def draw_weights(self, chance: Random) -> None:
        has = self.has
        self.weights = {
            self.elect: chance.choice((2, 4, 8)),
            self.propose: chance.choice((1, 3)),
            self.beat: 3,
            self.compact: 4 * has["snapshots"],
            self.change: 4 * has["membership"],
            self.read: 4 * (has["reads"] or has["leases"]),
            self.transfer: 2 * has["transfers"],
            self.crash: 2 * has["restarts"],
            self.disturb: 0.3,
        }
        self.crashes = chance.choice((0.05, 0.5)) * has["restarts"]
        self.ties = chance.choice((0.1, 0.6))

    def begin_round(self, chance: Random, group: list[int]) -> None:
        leaders = [a for a in group if self.servers[a].role is Role.LEADER]
        (event,) = chance.choices(list(self.weights), list(self.weights.values()))
        if not leaders and event != self.crash and chance.random() < 0.85:
            event = self.elect
        event(chance, chance.choice(leaders or group), group)

    def elect(self, chance: Random, _: int, group: list[int]) -> None:
        """A server campaigns, mostly in a term above those of the others."""
        is_tie = chance.random() < self.ties
        last = min(group, key=lambda b: self.servers[b].term)
        a, waits = last if is_tie else chance.choice(group), chance.random() < 0.6
        if self.config.lease_ticks and not waits:
            self.give(a, ELECTION)  # its wait is over, but the others then renew a lease
            self.renew_leases(chance, [b for b in self.nodes if b != a])
        for b in group:
            if chance.random() < self.crashes and (waits or b != a):
                self.give(b, RESTART)
        self.campaign(a, group, is_tie=is_tie, waits=waits)

    def renew_leases(self, chance: Random, group: list[int]) -> None:
        for a in group:
            if self.servers[a].role is Role.LEADER:
                self.give(a, HEARTBEAT)
        for _ in range(MOST_CHANGES):
            if not self.deliver_until_change(chance, group):
                break

    def campaign(self, a: int, group: list[int], *, is_tie: bool, waits: bool) -> None:
        servers = self.servers
        for b in group if self.config.check_quorum and waits else ():
            if servers[b].recent:
                self.give(b, ELECTION)
            for _ in range(2 * (servers[b].role is Role.LEADER)):
                self.give(b, TimerExpired(Timer.QUORUM))
        if servers[a].role is Role.LEADER:
            self.give(a, RESTART)
        highest = max(servers[b].term for b in group) - is_tie
        for _ in range(1 + servers[a].recent if self.config.pre_vote else 6):
            self.hold_messages()
            self.give(a, ELECTION)
            if servers[a].term > highest:
                break

    def exploit(self, chance: Random) -> None:
        """Read from a leader that is behind. Elect a server that lacks an applied entry, if the
        disks of a quorum are no more up to date than its own."""
        count = len(self.applied)
        if not count:
            return
        for a, s in list(self.servers.items()) if self.weights[self.read] else ():
            if s.role is Role.LEADER and s.commit < count and chance.random() < 0.5:
                self.give(a, READ)
        term = self.applied[-1][0].term
        ends = {a: (x.log.last_term, x.log.last_index) for a, x in self.disks.items()}
        for a in [a for a, x in self.disks.items() if not x.log.holds(count, term)]:
            group = [b for b in self.nodes if ends[b] <= ends[a]]
            if self.servers[a].configuration.quorum(frozenset(group)) and self.exploits < 3:
                self.exploits += 1
                for b in group:
                    self.give(b, RESTART)
                self.campaign(a, group, is_tie=False, waits=True)
                self.deliver_until_change(chance, group)

    def propose(self, chance: Random, a: int, _: list[int]) -> None:
        for _count in range(SIZE + 2 if chance.random() < 0.005 else chance.choice((1, 1, 2))):
            self.give(a, requests.Propose(b"%d" % (self.commands + 1)))

    def beat(self, _: Random, a: int, __: list[int]) -> None:
        self.give(a, HEARTBEAT)

    def compact(self, chance: Random, a: int, group: list[int]) -> None:
        for b in chance.choice(([a], [a], group)):
            self.give(b, COMPACT)
        self.give(a, HEARTBEAT)

    def change(self, chance: Random, a: int, _: list[int]) -> None:
        now = self.servers[a].configuration
        count = 0 if now.joint and chance.random() < 0.7 else chance.choice((1, 1, 1, 2, 2, 3))
        adds = AddLearner if chance.random() < 0.15 else AddVoter
        changes = (
            Remove(b) if b in now.voters else adds(b) for b in chance.sample(self.nodes, count)
        )
        how = chance.choice(list(requests.Transition)) if chance.random() < 0.2 else None
        self.give(a, ChangeMembership(tuple(changes), *[how] if how else ()))

    def read(self, chance: Random, a: int, _: list[int]) -> None:
        """Also ask the leaders that are cut off."""
        for b, s in list(self.servers.items()):
            if s.role is Role.LEADER and (b == a or chance.random() < 0.8):
                self.give(b, WAIT if self.config.lease_ticks and chance.random() < 0.1 else READ)

    def transfer(self, chance: Random, a: int, group: list[int]) -> None:
        """The leader may not hear of the election that it has asked for."""
        heir, has_leases = chance.choice(group), self.config.lease_ticks > 0
        if has_leases:
            self.renew_leases(chance, group)
        self.give(a, requests.Transfer(heir))
        orders = list(self.flying)
        if chance.random() < 0.3:
            self.give(a, TimerExpired(Timer.TRANSFER))
        if heir != a and chance.random() < 0.5:
            self.hold_messages()
            if has_leases and chance.random() < 0.5:
                self.renew_leases(chance, [b for b in self.nodes if b != heir])
            for order in orders:
                self.give(*order)
            group[:] = [b for b in self.nodes if b != a]

    def crash(self, chance: Random, _: int, group: list[int]) -> None:
        for b in chance.sample(group, chance.randint(1, len(group))):
            self.give(b, RESTART)

    def disturb(self, chance: Random, a: int, group: list[int]) -> None:
        b = chance.choice(group)
        self.give(*chance.choice(((a, requests.Unreachable(b)), (b, requests.ForgetLeader()))))

    # ----------------------------------------------------------------------------- the report
    def summarise(self, a: int) -> tuple[Any, ...]:
        s = self.servers[a]
        return s.role is Role.LEADER and s.term, s.log, s.commit, s.configuration, s.incoming

    def describe_change(self, before: tuple[Any, ...], after: tuple[Any, ...]) -> str:
        term, log, commit, configuration, _ = after
        terms = " ".join([*["..."] * bool(log.base), *(str(x.term) for x in log.entries[-9:])])
        parts = {
            f"leads term {term}": term and before[0] != term,
            f"log terms [{terms}]": before[1] != log,
            f"commit {commit}": before[2] != commit,
            show(configuration): before[3] != configuration,
        }
        return ", ".join(text for text, has_changed in parts.items() if has_changed)

    def describe_setting(self) -> str:
        founders = f", of which {len(self.founders)} are founders" * (self.founders != self.nodes)
        return f"{len(self.nodes)} servers{founders}, {show(self.config)}"
