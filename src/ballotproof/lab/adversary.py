"""Draw a past full of faults, as a sequence of *reigns*.

In a reign, one node campaigns until a bare majority follows it, and then serves clients within
other groups. The next majority tends to be the nodes that saw least of that. These are the rounds
of :mod:`..model_check.rounds`, but the outputs tell when a node has won or committed, and a run can
stop at that very step. Timers expire only when the adversary says so.
"""

from __future__ import annotations

from collections.abc import Callable, Collection

from ..impl.core import Receive
from .clients import Clients

__all__ = ["Adversary"]

DUELS = 0.65
"""The share of the pasts that have the shape of most known bugs, such as Figure 8."""
MOST_HOPS, MOST_IN_FLIGHT = 8, 40
"""Further messages are held back, since a faulty solution may never fall silent."""


class Adversary:
    """Each draws its own probabilities, since a mix that suits one bug hides another."""

    def __init__(self, world: Clients, *, restarts: bool) -> None:
        self._world, self._rng = world, (rng := world.rng)
        self._majority = len(world.nodes) // 2 + 1
        self._crashes = rng.choice((0, 0.2, 0.5)) if restarts else 0
        self._late, self._haste = rng.choice((0, 0.1, 0.5, 0.9)), 0.0
        self._actors: list[int] = []
        self._informed: set[int] = set()
        """The nodes that the latest leader could reach after its election."""

    def run(self, reigns: int) -> list[int]:
        """Return the bare majority that has to go on afterwards."""
        if reigns and self._rng.random() < DUELS:
            return self._duel(min(reigns, 4))
        rng, minorities = self._rng, self._rng.choice((0.3, 0.7))
        self._haste = rng.choice((0, 0.4))
        for _ in range(reigns):
            actor = self._elect()
            for _ in range(rng.choice((1, 1, 2, 3))):
                self._serve(actor, rng.choice((0, 1, 1, 3)), is_minority=rng.random() < minorities)
                self._crash()
            self._deliver_late()
            if self._actors[1:] and rng.random() < self._world.asks_old_leaders:
                self._visit(self._actors[-2])
        return sorted(self._rank_voters()[: self._majority])

    def _duel(self, reigns: int) -> list[int]:
        """Let rivals leave different data on minorities, until the last one reaches a majority.
        After the first decision, hand over to the nodes that know least of it."""
        rng = self._rng
        self._crashes /= 2
        for left in reversed(range(reigns)):
            actor = self._elect()
            requests = rng.choice((1, 1, 2) if left else (0, 0, 1))
            if self._serve(actor, requests, is_minority=left > 0):
                break
        self._crash()
        self._deliver_late()
        nodes = sorted(self._shuffled(), key=lambda x: (x in self._informed, x == self._actors[-1]))
        return sorted(nodes[: self._majority])

    def run_repair(self, reigns: int) -> list[int]:
        """Let logs diverge after a common beginning, and a busy leader repair them."""
        world, rng = self._world, self._rng
        actor = self._elect()
        self._serve_all(actor)
        self._serve(actor, rng.randint(1, 3), is_minority=True)
        for _ in range(reigns // 2):
            self._serve(actor := self._elect(), rng.randint(1, 3), is_minority=rng.random() < 0.2)
        self._serve_all(actor)
        return sorted(rng.sample(world.nodes, self._majority))

    def run_comeback(self, reigns: int) -> list[int]:
        """Let a leader crash and lead again, before the messages of its first life arrive."""
        world, rng = self._world, self._rng
        for _ in range(1 + reigns // 4):
            self._serve(self._elect(), 1, is_minority=True)
        actor = self._actors[-1]
        old = [(n, x) for n in world.nodes for x in world.list_messages_to(n) if x.sender == actor]
        world.restart(actor)
        others = [x for x in self._rank_voters() if x != actor]
        self._campaign(actor, [actor, *others[: self._majority - rng.randint(0, 1)]])
        self._serve(actor, 1, is_minority=False)
        for n, message in old[-MOST_IN_FLIGHT:]:
            world.give(n, message)
        return sorted(rng.sample(others, self._majority))

    def _serve_all(self, actor: int) -> None:
        world = self._world
        world.load(actor, self._rng.randint(1, 5))
        for _ in range(3):
            world.expire_timer(actor)
            self._exchange(world.nodes, MOST_HOPS)
            if self._rng.random() < self._late:
                self._deliver_old_messages(actor)

    def _deliver_late(self) -> None:
        for n in self._shuffled():
            if self._rng.random() < self._late:
                self._deliver_old_messages(n)

    def _shuffled(self) -> list[int]:
        return sorted(self._world.nodes, key=lambda _: self._rng.random())

    def _rank_voters(self) -> list[int]:
        nodes = self._shuffled()
        return sorted(nodes, key=self._informed.__contains__) if self._rng.random() < 0.7 else nodes

    def _elect(self) -> int:
        """A node that loses, perhaps for its short log, leaves its turn to one of its voters."""
        rng, voters = self._rng, self._rank_voters()
        if self._actors[1:] and rng.random() < 0.6:
            voters.sort(key=lambda x: x != self._actors[-2])
        group, actor = voters[: self._majority], voters[0]
        for actor in group:
            if self._campaign(actor, group):
                break
        if self._actors[-1:] != [actor]:
            self._actors.append(actor)
        self._informed = {actor}
        return actor

    def _campaign(self, actor: int, group: list[int]) -> bool:
        world, rng = self._world, self._rng
        for attempt in range(4):
            if attempt == 2:  # with pre-vote, voters must first give up their leader
                for other in group:
                    world.expire_timer(other)
            self._crash()
            self._exchange((), 1)
            has_won = world.campaign(actor)
            if rng.random() < self._haste:
                self._exchange(group[: rng.randint(1, len(group))], rng.choice((0, 1, 2)))
                self._deliver_old_messages(actor)
                return True
            if self._late and rng.random() < 0.3:
                world.repeat_messages(actor)
            if has_won() or self._exchange(group, MOST_HOPS, has_won):
                return True
        return False

    def _serve(self, actor: int, requests: int, *, is_minority: bool) -> bool:
        """Return whether something new was decided."""
        world, rng, known = self._world, self._rng, self._world.count_decisions()
        sizes = (1, *[self._majority - 1] * 3) if is_minority else (*[self._majority] * 3, 9)
        nodes = self._shuffled()
        if self._actors[1:] and rng.random() < 0.4:
            nodes.sort(key=lambda x: x != self._actors[-2])
        group = sorted(nodes, key=lambda x: x != actor)[: rng.choice(sizes)]
        self._informed.update(group)
        stops = is_minority or rng.random() < 0.7

        def has_decided() -> bool:
            return stops and world.count_decisions() > known

        world.load(actor, requests)
        for beat in range(rng.choice(world.heartbeats) + 1):
            if beat:
                world.expire_timer(actor)
            if self._exchange(group, rng.choice((1, *[MOST_HOPS] * 5)), has_decided):
                break
        if is_minority and self._late:
            world.repeat_messages(actor)
        if rng.random() < self._late:
            self._deliver_old_messages(actor)
        return world.count_decisions() > known

    def _visit(self, old: int) -> None:
        """Ask an earlier leader, among the nodes that may still follow it."""
        self._exchange((), 1)
        self._world.ask(old)
        if self._rng.random() < 0.5:
            self._deliver_old_messages(old)
        self._exchange([old, *self._rank_voters()[:2]], MOST_HOPS)

    def _crash(self) -> None:
        while self._rng.random() < self._crashes:
            self._world.restart(self._rng.choice(self._world.nodes))

    def _exchange(
        self, group: Collection[int], hops: int, until: Callable[[], bool] = bool
    ) -> bool:
        """Deliver the messages within a group, and hold back the others. Return whether that has
        stopped because ``until`` is true."""
        world = self._world
        for _ in range(hops):
            flying, world.flying = world.flying, []
            if self._late and self._rng.random() < 0.3:
                flying.reverse()
            for i, (a, b, message) in enumerate(flying):
                if a in group and b in group and i < MOST_IN_FLIGHT:
                    world.give(b, Receive(a, message))
                    if until():
                        return True
            if not world.flying:
                break
        return False

    def _deliver_old_messages(self, n: int) -> None:
        """Deliver some of all that were ever sent to a node, mostly of one class."""
        rng = self._rng
        old = self._world.list_messages_to(n)
        if old and rng.random() < 0.7:
            cls = rng.choice([*dict.fromkeys(type(x.message) for x in old)])
            old = [x for x in old if type(x.message) is cls]
        for x in rng.sample(old, min(len(old), rng.choice((1, 3, 12, 12)))):
            self._world.give(n, x)
