"""Hand-over: a key moves from one replicated group to another, and no write is lost.

**Problem** One group orders only so many writes, so the keys are divided among several. When a key
moves, two logs are involved, and no entry can stand in both. In between, the key must not be served
twice, nor from an old copy.

**Idea** The owner stops first. It *freezes* the key, names an heir and a higher *epoch*, and offers
the frozen value until the heir has it. A group remembers the highest epoch of each key, also of one
that it has given away, and adopts only what is newer: an offer that comes late or twice does
nothing. The old owner drops its copy on a receipt for that very epoch.

**Source** This project's own protocol, by which ``ballotproof serve`` moves ranges of keys.

**Modelled** Each replicated group is modelled as one machine that never loses its state, and each
step stands for applying one entry of its log. Messages are lost, repeated and reordered. Moving a
range means moving each of its keys, so splitting or merging ranges within a group changes nothing
here.

**Left out** Who decides what moves, and how clients find the owner: a group refuses keys that it
does not serve, so a wrong route costs time only. A hand-over cannot be called off; the heir can
hand the key back.
"""

from __future__ import annotations

from ..lang import (
    Holds,
    Map,
    Model,
    Network,
    Protocol,
    Sort,
    TotalOrder,
    action,
    fill,
    invariant,
    reachable,
    record,
    require,
)


class Group(Sort):
    """Servers that share a log."""


class Key(Sort):
    """The name of a value."""


class Value(Sort):
    """What clients write."""


class Epoch(TotalOrder):
    """A period in which a key has one owner."""


@record
class Offer:
    """Take this key, with the last value that it had here."""

    source: Group
    dest: Group
    key: Key
    epoch: Epoch
    value: Value | None


@record
class Receipt:
    """The offer of this epoch was adopted."""

    source: Group
    dest: Group
    key: Key
    epoch: Epoch


class Handover(Protocol):
    """Groups that serve keys and pass them on."""

    serves: Map[tuple[Group, Key], bool]  # whether the group answers reads and writes of the key
    value: Map[tuple[Group, Key], Value | None]  # its copy
    epoch: Map[tuple[Group, Key], Epoch]  # the highest that it knows
    heir: Map[tuple[Group, Key], Group | None]  # for whom it keeps a frozen copy, if it does
    network: Network[Offer | Receipt]
    written: Map[Key, Value | None]  # the last write, wherever it was made; only claims read it

    def init(self, first: Group) -> None:
        self.serves = Map({(g, k): g == first for g in Group for k in Key})
        self.value = fill((Group, Key), None)
        self.epoch = fill((Group, Key), Epoch.first())
        self.heir = fill((Group, Key), None)
        self.network = Network()
        self.written = fill(Key, None)

    # ------------------------------------------------------------------------------ actions
    @action
    def write(self, g: Group, k: Key, v: Value | None) -> None:
        """A client writes or deletes a key, at the group that serves it."""
        require(self.serves[g, k])
        self.value[g, k] = v
        self.written[k] = v

    @action
    def freeze(self, g: Group, k: Key, heir: Group, e: Epoch) -> None:
        """Stop serving. From here on the value is final, so it can be sent any number of times."""
        require(self.serves[g, k])
        require(heir != g and e > self.epoch[g, k])
        self.serves[g, k] = False
        self.epoch[g, k] = e
        self.heir[g, k] = heir

    @action
    def offer(self, g: Group, k: Key, heir: Group) -> None:
        """Send the frozen copy to the heir, again and again until there is a receipt."""
        require(self.heir[g, k] == heir)
        self.network.send(Offer(g, heir, k, self.epoch[g, k], self.value[g, k]))

    @action
    def adopt(self, m: Offer) -> None:
        """Serve the key if the offer is new. Answer in any case: the first receipt may be lost."""
        self.network.receive(m)
        if self.is_new(m):
            self.serves[m.dest, m.key] = True
            self.value[m.dest, m.key] = m.value
            self.epoch[m.dest, m.key] = m.epoch
            self.heir[m.dest, m.key] = None
        self.network.send(Receipt(m.dest, m.source, m.key, m.epoch))

    def is_new(self, m: Offer) -> bool:
        """The offer's epoch is new. Not serving the key is no evidence, since it may have moved
        on."""
        return m.epoch > self.epoch[m.dest, m.key]

    @action
    def drop(self, m: Receipt) -> None:
        """Forget the frozen copy, and keep its epoch. An earlier hand-over's receipt is ignored."""
        self.network.receive(m)
        if m.epoch == self.epoch[m.dest, m.key]:
            self.value[m.dest, m.key] = None
            self.heir[m.dest, m.key] = None

    # --------------------------------------------------------------------------- properties
    @invariant
    def one_owner(self) -> bool:
        """No two groups serve one key."""
        return all(
            g == h
            for g in Group
            for h in Group
            for k in Key
            if self.serves[g, k] and self.serves[h, k]
        )

    @invariant
    def reads_fresh(self) -> bool:
        """The group that serves a key has its last write."""
        return all(
            self.value[g, k] == self.written[k] for g in Group for k in Key if self.serves[g, k]
        )

    @invariant
    def nothing_lost(self) -> bool:
        """Every key is served, or its last write is kept for an heir that will adopt it."""
        return all(
            any(
                self.serves[g, k] or (self.awaited(g, k) and self.value[g, k] == self.written[k])
                for g in Group
            )
            for k in Key
        )

    def awaited(self, g: Group, k: Key) -> bool:
        """The group has frozen the key, and its heir has not adopted it yet."""
        heir = self.heir[g, k]
        return heir is not None and self.epoch[heir, k] < self.epoch[g, k]

    @reachable
    def moved(self) -> bool:
        """A key is served in a later epoch, and no frozen copy of it is left."""
        return any(
            self.serves[g, k]
            and self.epoch[g, k] > Epoch.first()
            and all(self.heir[h, k] is None for h in Group)
            for g in Group
            for k in Key
        )


MODELS = [
    Model(
        name="2 groups, 3 moves",
        protocol=Handover,
        sizes={Group: 2, Key: 1, Value: 1, Epoch: 4},
        expect=Holds(states=396, depth=15),
    ),
    Model(
        name="3 groups, 2 keys, 1 move each",
        protocol=Handover,
        sizes={Group: 3, Key: 2, Value: 1, Epoch: 2},
        expect=Holds(states=2_028, depth=13),
    ),
]

COMPANIONS = {Handover: {"proof": "ballotproof.proofs.sharding.handover"}}
