"""Dining philosophers who take their forks in any order, and may keep one while they think.

They can starve with one fork each, which is not what is asked here.

**Source** the transition system of the first model in Rumur's ``doc/intro-to-murphi.rst``.
"""

from enum import Enum

from ballotproof import Map, Model, Protocol, TotalOrder, action, fill, invariant, require


class Seat(TotalOrder):
    """A philosopher, or the fork on their left."""


class Mood(Enum):
    THINKING = 0
    HUNGRY = 1
    EATING = 2


class Hand(Enum):
    LEFT = 0
    RIGHT = 1


class Philosophers(Protocol):
    mood: Map[Seat, Mood]
    holds: Map[tuple[Seat, Hand], bool]
    taken: Map[Seat, bool]

    def init(self) -> None:
        self.mood = fill(Seat, Mood.HUNGRY)
        self.holds = Map({(p, hand): False for p in Seat for hand in Hand})
        self.taken = fill(Seat, False)

    def fork(self, p: Seat, hand: Hand) -> Seat:
        if hand == Hand.LEFT:
            return p
        return min(q for q in Seat if q > p) if any(q > p for q in Seat) else Seat.first()

    @action
    def take(self, p: Seat, hand: Hand) -> None:
        require(self.mood[p] == Mood.HUNGRY and not self.taken[self.fork(p, hand)])
        self.taken[self.fork(p, hand)] = True
        self.holds[p, hand] = True

    @action
    def eat(self, p: Seat) -> None:
        require(
            self.mood[p] == Mood.HUNGRY and self.holds[p, Hand.LEFT] and self.holds[p, Hand.RIGHT]
        )
        self.mood[p] = Mood.EATING

    @action
    def think(self, p: Seat) -> None:
        require(self.mood[p] == Mood.EATING)
        self.mood[p] = Mood.THINKING

    @action
    def hunger(self, p: Seat) -> None:
        require(self.mood[p] == Mood.THINKING)
        self.mood[p] = Mood.HUNGRY

    @action
    def drop(self, p: Seat, hand: Hand) -> None:
        require(self.mood[p] == Mood.THINKING and self.holds[p, hand])
        self.taken[self.fork(p, hand)] = False
        self.holds[p, hand] = False

    @invariant
    def no_fork_shared(self) -> bool:
        return not any(
            self.holds[p, Hand.RIGHT] and self.holds[self.fork(p, Hand.RIGHT), Hand.LEFT]
            for p in Seat
        )


MODELS = [Model(name="5 philosophers", protocol=Philosophers, sizes={Seat: 5})]
