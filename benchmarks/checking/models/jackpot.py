"""An integer that becomes large when nine tenths of the states are found, and that no sample sees.

Wheels are turned one at a time, and only one of their positions pays.
"""

from ballotproof import Const, Map, Model, Protocol, TotalOrder, action, fill, invariant, require


class Wheel(TotalOrder):
    """With positions from 0 to 7."""


class Jackpot(Protocol):
    prize = Const[int]()

    position: Map[Wheel, int]
    won: int

    def init(self) -> None:
        self.position = fill(Wheel, 0)
        self.won = 0

    @action
    def turn(self, w: Wheel) -> None:
        require(self.won == 0)
        self.position[w] = (self.position[w] + 1) % 8

    @action
    def pay(self) -> None:
        require(all(self.position[w] == (2 if w == Wheel.first() else 5) for w in Wheel))
        self.won = self.prize

    @invariant
    def all_or_nothing(self) -> bool:
        return self.won in (0, self.prize)


MODELS = [
    Model(name=name, protocol=Jackpot, sizes={Wheel: 8}, constants={"prize": prize})
    for name, prize in (("small", 1), ("large", 1_000_000))
]
