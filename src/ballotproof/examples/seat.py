"""Several offices sell one seat. Both protocols here can sell it twice."""

from ballotproof import (
    Map,
    Model,
    Network,
    Protocol,
    Sort,
    Violated,
    action,
    fill,
    invariant,
    reachable,
    record,
    require,
)


class Office(Sort):
    """Sells tickets."""


class Seat(Protocol):
    """Each office sells the seat, if it has not done so yet."""

    sold: Map[Office, bool]

    def init(self) -> None:
        self.sold = fill(Office, False)

    @action
    def sell(self, o: Office) -> None:
        require(not self.sold[o])
        self.sold[o] = True

    @invariant
    def sold_once(self) -> bool:
        """The seat is sold once."""
        return sum(1 for o in Office if self.sold[o]) <= 1


@record
class Key:
    """The right to sell, on its way. The number grows each time that it is sent."""

    dest: Office
    number: int


class OneKey(Protocol):
    """There is one key. The office that has it may sell, or send it on."""

    sold: Map[Office, bool]
    has_key: Map[Office, bool]
    number: Map[Office, int]  # of the last key that the office had
    network: Network[Key]

    def init(self, first: Office) -> None:
        self.sold = fill(Office, False)
        self.has_key = fill(Office, False)
        self.has_key[first] = True
        self.number = fill(Office, 0)
        self.network = Network()

    @action
    def sell(self, o: Office) -> None:
        """Sell the seat, and throw the key away."""
        require(self.has_key[o] and not self.sold[o])
        self.has_key[o] = False
        self.sold[o] = True

    @action
    def send(self, o: Office, to: Office) -> None:
        """Send the key to another office."""
        require(self.has_key[o] and to != o)
        require(self.number[o] < 4)
        self.has_key[o] = False
        self.network.send(Key(to, self.number[o] + 1))

    @action
    def take(self, m: Key) -> None:
        """A key arrives."""
        self.network.receive(m)
        self.has_key[m.dest] = True
        self.number[m.dest] = m.number

    @invariant
    def sold_once(self) -> bool:
        """The seat is sold once."""
        return sum(1 for o in Office if self.sold[o]) <= 1

    @reachable
    def key_travels(self) -> bool:
        """An office can sell after the key has been sent twice."""
        return any(self.sold[o] and self.number[o] == 2 for o in Office)


MODELS = [
    Model(
        name="two offices",
        protocol=Seat,
        sizes={Office: 2},
        expect=Violated("sold_once", steps=2),
    ),
    Model(
        name="two offices and a key",
        protocol=OneKey,
        sizes={Office: 2},
        expect=Violated("sold_once", steps=7),
    ),
]
