"""The seat is sold once, however many offices there are: a first proof."""

from ballotproof import Map, Model, Proof, Protocol, Sort, action, fill, invariant, require


class Office(Sort):
    """Sells tickets."""


class ByHand(Protocol):
    """There is one key, and it passes from hand to hand."""

    sold: Map[Office, bool]
    has_key: Map[Office, bool]

    def init(self, first: Office) -> None:
        self.sold = fill(Office, False)
        self.has_key = fill(Office, False)
        self.has_key[first] = True

    @action
    def hand_over(self, o: Office, to: Office) -> None:
        require(self.has_key[o])
        self.has_key[o] = False
        self.has_key[to] = True

    @action
    def sell(self, o: Office) -> None:
        require(self.has_key[o])
        self.has_key[o] = False
        self.sold[o] = True

    @invariant
    def sold_once(self) -> bool:
        """No two offices sell the seat."""
        return all(o == p for o in Office for p in Office if self.sold[o] and self.sold[p])


class NoLemma(ByHand):
    """The property by itself."""


class Lemmas(ByHand):
    """The property, and the reasons why it is true."""

    @invariant
    def no_key_after_sale(self) -> bool:
        """Once the seat is sold, nobody has a key."""
        return not any(self.sold[o] and self.has_key[p] for o in Office for p in Office)

    # Your lemma goes here.


PROOFS = [
    Proof(
        name=name,
        protocol=attempt,
        of=ByHand,
        instances=[Model(name="two offices", protocol=attempt, sizes={Office: 2})],
    )
    for name, attempt in [("no lemma", NoLemma), ("lemmas", Lemmas)]
]

MODELS = [Model(name="three offices", protocol=ByHand, sizes={Office: 3})]
