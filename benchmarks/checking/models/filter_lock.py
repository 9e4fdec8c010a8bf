"""Peterson's filter lock: shared memory and small steps, the kind of model that Spin is made for.

Of the processes that reach a level, the last to come waits until nobody else is that high.

**Source** the algorithm of ``petersonN.pml`` among Spin's examples, with levels that count from 1.
"""

from enum import Enum

from ballotproof import Map, Model, Protocol, TotalOrder, action, fill, invariant, require


class Id(TotalOrder):
    """A process, or a level: there are as many."""


class At(Enum):
    ANNOUNCE = 0
    DEFER = 1
    WAIT = 2
    ADVANCE = 3
    ENTER = 4
    LEAVE = 5


class FilterLock(Protocol):
    at: Map[Id, At]
    level: Map[Id, Id]
    victim: Map[Id, Id]  # by level
    round: Map[Id, Id]  # the level that a process asks for
    other: Map[Id, Id]  # whom it looks at

    def init(self) -> None:
        self.at = fill(Id, At.ANNOUNCE)
        self.level = fill(Id, Id.first())
        self.victim = fill(Id, Id.first())
        self.round = fill(Id, self.following(Id.first()))
        self.other = fill(Id, Id.first())

    def following(self, i: Id) -> Id:
        return min(j for j in Id if j > i)

    @action
    def announce(self, p: Id) -> None:
        require(self.at[p] == At.ANNOUNCE)
        self.level[p] = self.round[p]
        self.at[p] = At.DEFER

    @action
    def defer(self, p: Id) -> None:
        require(self.at[p] == At.DEFER)
        self.victim[self.round[p]] = p
        self.at[p] = At.WAIT

    @action
    def wait(self, p: Id) -> None:
        require(self.at[p] == At.WAIT)
        q = self.other[p]
        require(q == p or self.level[q] < self.round[p] or self.victim[self.round[p]] != p)
        self.at[p] = At.ADVANCE

    @action
    def advance(self, p: Id) -> None:
        require(self.at[p] == At.ADVANCE)
        if any(q > self.other[p] for q in Id):
            self.other[p] = self.following(self.other[p])
            self.at[p] = At.WAIT
        elif any(k > self.round[p] for k in Id):
            self.other[p] = Id.first()
            self.round[p] = self.following(self.round[p])
            self.at[p] = At.ANNOUNCE
        else:
            self.other[p] = Id.first()
            self.round[p] = self.following(Id.first())
            self.at[p] = At.ENTER

    @action
    def enter(self, p: Id) -> None:
        require(self.at[p] == At.ENTER)
        self.at[p] = At.LEAVE

    @action
    def leave(self, p: Id) -> None:
        require(self.at[p] == At.LEAVE)
        self.level[p] = Id.first()
        self.at[p] = At.ANNOUNCE

    @invariant
    def exclusion(self) -> bool:
        return sum(1 for p in Id if self.at[p] == At.LEAVE) <= 1


MODELS = [Model(name="3 processes", protocol=FilterLock, sizes={Id: 3})]
