"""Why the virtual log of Delos is safe: each loglet begins after what the last one acknowledged.

**Theorem** A position of the log has one command (`one_command_per_position`). The protocol has
three roles: clients, servers and a metastore.

**Idea** Within a loglet, only the sequencer issues entries, one for each offset. An entry is
acknowledged once a majority has stored it. A client extends the chain only after a majority has
sealed the last loglet, and starts the next beyond their tails. The two majorities share a server,
whose tail no longer moves. So each acknowledged entry lies before the next loglet.
"""

from delos import (
    Client,
    Delos,
    Extend,
    Fetch,
    Fetched,
    Layout,
    Meta,
    Seal,
    Sealed,
    Segment,
    Server,
    Store,
    Stored,
)

from ballotproof import lemma


def most(n: int) -> bool:
    return 2 * n > len(Server)


class Lemmas(Delos):
    def is_current(self, chain: tuple[Segment, ...]) -> bool:
        """It is a prefix of the metastore's chain."""
        return any(
            len(chain) <= len(self.nodes[k].chain)
            and all(chain[i] == self.nodes[k].chain[i] for i in range(len(chain)))
            for k in Meta
        )

    def was_issued(self, m: Store) -> bool:
        return any(n == m for _, _, n in self.sent)

    def has_stored(self, s: Server, loglet: int, offset: int) -> bool:
        return any(r == s and m == Stored(loglet, offset) for r, _, m in self.sent)

    def has_sealed(self, s: Server, loglet: int, tail: int) -> bool:
        """It has sealed the loglet, at this tail or below."""
        return any(
            r == s and isinstance(m, Sealed) and m.loglet == loglet and m.tail <= tail
            for r, _, m in self.sent
        )

    def may_follow(self, k: Meta, loglet: int, start: int) -> bool:
        """A majority has sealed the loglet, at this virtual position or below."""
        chain = self.nodes[k].chain
        return 0 <= loglet < len(chain) and most(
            len({s for s in Server if self.has_sealed(s, loglet, start - chain[loglet].start)})
        )

    def is_closed_over(self, c: Client, loglet: int, offset: int) -> bool:
        chain = self.nodes[c].chain
        return (
            0 <= loglet < len(chain) - 1 and chain[loglet].start + offset < chain[loglet + 1].start
        )

    def is_inside(self, k: Meta, m: Store) -> bool:
        chain = self.nodes[k].chain
        if m.loglet + 1 < len(chain):
            return chain[m.loglet].start + m.offset < chain[m.loglet + 1].start
        return most(len({s for s in Server if self.has_stored(s, m.loglet, m.offset)}))

    @lemma
    def chains_are_prefixes(self) -> bool:
        """Every copy of the chain is a prefix of the metastore's."""
        return all(self.is_current(self.nodes[c].chain) for c in Client) and all(
            self.is_current(m.chain) for _, _, m in self.sent if isinstance(m, Layout)
        )

    @lemma
    def stores_from_clients(self) -> bool:
        """Only clients send a Store."""
        return all(isinstance(sender, Client) for sender, _, m in self.sent if isinstance(m, Store))

    @lemma(uses=[chains_are_prefixes])
    def stores_from_sequencer(self) -> bool:
        """Only a loglet's sequencer stores, and it remembers what it has issued."""
        return all(
            0 <= m.loglet < len(self.nodes[c].chain)
            and self.nodes[c].chain[m.loglet].sequencer == c
            and m.offset >= 0
            and (m.loglet < len(self.nodes[c].chain) - 1 or m.offset < len(self.nodes[c].issued))
            for sender, _, m in self.sent
            for c in Client
            if isinstance(m, Store) and sender == c
        )

    @lemma
    def loglets_exist(self) -> bool:
        """Nothing is issued or sealed before the first loglet."""
        return all(self.nodes[c].chain or not self.nodes[c].issued for c in Client) and all(
            m.loglet >= 0 for _, _, m in self.sent if isinstance(m, Seal | Sealed)
        )

    @lemma
    def issued_were_sent(self) -> bool:
        """A sequencer has sent what it has issued."""
        return all(
            self.was_issued(Store(len(self.nodes[c].chain) - 1, i, self.nodes[c].issued[i]))
            for c in Client
            for i in range(len(self.nodes[c].issued))
        )

    @lemma(uses=[chains_are_prefixes, stores_from_clients, stores_from_sequencer])
    def stored_once(self) -> bool:
        """An offset of a loglet has one command."""
        return all(
            m == n
            for _, _, m in self.sent
            for _, _, n in self.sent
            if isinstance(m, Store)
            and isinstance(n, Store)
            and m.loglet == n.loglet
            and m.offset == n.offset
        )

    @lemma
    def entries_were_issued(self) -> bool:
        """A server holds only what was issued."""
        return all(
            self.was_issued(Store(k[0], k[1], x))
            for s in Server
            for k, x in self.nodes[s].entries.items()
        )

    @lemma
    def tails_cover(self) -> bool:
        """A server's tail is beyond what it has stored."""
        return all(t >= 0 for s in Server for t in self.nodes[s].tails.values()) and all(
            m.offset < self.nodes[s].tails.get(m.loglet, 0)
            for sender, _, m in self.sent
            for s in Server
            if isinstance(m, Stored) and sender == s
        )

    @lemma
    def seals_last(self) -> bool:
        """A seal stays, and the tail no longer moves."""
        return all(
            m.loglet in self.nodes[s].sealed and m.tail == self.nodes[s].tails.get(m.loglet, 0)
            for sender, _, m in self.sent
            for s in Server
            if isinstance(m, Sealed) and sender == s
        )

    @lemma
    def replies_were_sent(self) -> bool:
        """A client counts only replies about its last loglet."""
        return all(
            self.nodes[c].tail >= 0
            and all(
                self.has_stored(s, len(self.nodes[c].chain) - 1, i) for i, s in self.nodes[c].acks
            )
            and all(
                self.has_sealed(s, len(self.nodes[c].chain) - 1, t)
                for s, t in self.nodes[c].seals.items()
            )
            for c in Client
        )

    @lemma
    def extensions_sealed(self) -> bool:
        """A client extends the chain only after a seal, and beyond the tail."""
        return all(
            m.version == 0 or self.may_follow(k, m.version - 1, m.start)
            for _, _, m in self.sent
            if isinstance(m, Extend)
            for k in Meta
        )

    @lemma
    def chain_sealed(self) -> bool:
        """So each loglet begins beyond the tail of the one before."""
        return all(
            self.may_follow(k, i - 1, self.nodes[k].chain[i].start)
            for k in Meta
            for i in range(1, len(self.nodes[k].chain))
        )

    @lemma
    def starts_rise(self) -> bool:
        """The segments are in order."""
        return all(
            self.nodes[k].chain[i].start <= self.nodes[k].chain[j].start
            for k in Meta
            for j in range(len(self.nodes[k].chain))
            for i in range(j)
        )

    @lemma(uses=[chains_are_prefixes, entries_were_issued])
    def reads_are_inside(self) -> bool:
        """A read asks within a closed segment, and gets what was issued."""
        return all(
            self.is_closed_over(c, m.loglet, m.offset)
            for sender, _, m in self.sent
            for c in Client
            if isinstance(m, Fetch) and sender == c
        ) and all(
            self.is_closed_over(c, m.loglet, m.offset)
            and self.was_issued(Store(m.loglet, m.offset, m.command))
            for _, to, m in self.sent
            for c in Client
            if isinstance(m, Fetched) and to == c
        )

    @lemma(follows_from=[chain_sealed, seals_last, tails_cover])
    def acknowledged_are_inside(self) -> bool:
        """What a majority has stored lies before the start of the next loglet."""
        return all(
            self.nodes[k].chain[m.loglet].start + m.offset < self.nodes[k].chain[m.loglet + 1].start
            for _, _, m in self.sent
            for k in Meta
            if isinstance(m, Store) and 0 <= m.loglet < len(self.nodes[k].chain) - 1
            if most(len({s for s in Server if self.has_stored(s, m.loglet, m.offset)}))
        )

    @lemma(
        uses=[
            chains_are_prefixes,
            issued_were_sent,
            replies_were_sent,
            acknowledged_are_inside,
            reads_are_inside,
        ]
    )
    def outputs_are_inside(self) -> bool:
        """An output was issued at its position, and lies within its segment."""
        return all(
            any(
                isinstance(m, Store)
                and m.command == e.command
                and 0 <= m.loglet < len(self.nodes[k].chain)
                and e.position == self.nodes[k].chain[m.loglet].start + m.offset
                and self.is_inside(k, m)
                for _, _, m in self.sent
                for k in Meta
            )
            for _, e in self.outputs
        )
