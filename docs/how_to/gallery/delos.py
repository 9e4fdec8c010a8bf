"""The virtual log of Delos (Balakrishnan et al., 2020) over native loglets.

The log is a chain of loglets, of which only the last takes appends. To replace it, a client seals
it, finds its tail, and extends the chain in the metastore, with itself as the new sequencer.
Left out: the repair of entries that too few servers hold, and reads of the open loglet.
"""

from ballotproof import (
    Cluster,
    Durable,
    Holds,
    Model,
    Node,
    Sort,
    assumption,
    constraint,
    invariant,
    record,
)


class Client(Sort): ...


class Server(Sort): ...


class Meta(Sort): ...


class Command(Sort, prefix="x"): ...


@record
class Segment:
    start: int  # the virtual position of the loglet's offset 0
    sequencer: Client


@record
class Append:
    command: Command


@record
class Reconfigure: ...


@record
class Read:
    position: int


@record
class Entry:
    """An output: an append has returned this position, or a read has returned this command."""

    position: int
    command: Command


@record
class Store:
    loglet: int
    offset: int
    command: Command


@record
class Stored:
    loglet: int
    offset: int


@record
class Seal:
    loglet: int


@record
class Sealed:
    loglet: int
    tail: int


@record
class Fetch:
    loglet: int
    offset: int


@record
class Fetched:
    loglet: int
    offset: int
    command: Command


@record
class Extend:
    version: int  # the length of the chain that the client has seen
    start: int


@record
class Layout:
    chain: tuple[Segment, ...]


Message = Store | Stored | Seal | Sealed | Fetch | Fetched | Extend | Layout


class MetaStore(Node[Meta, Message]):
    chain: Durable[tuple[Segment, ...]] = ()

    def on_message(self, sender: Client, message: Extend) -> None:
        if message.version == len(self.chain):
            self.chain += (Segment(message.start, sender),)
        self.send(sender, Layout(self.chain))


class LogServer(Node[Server, Message]):
    entries: Durable[dict[tuple[int, int], Command]] = {}
    tails: Durable[dict[int, int]] = {}
    sealed: Durable[frozenset[int]] = frozenset()

    def on_message(self, sender: Client, message: Store | Seal | Fetch) -> None:
        match message:
            case Store(loglet, offset, command):
                if loglet not in self.sealed:
                    self.entries[loglet, offset] = command
                    self.tails[loglet] = max(self.tails.get(loglet, 0), offset + 1)
                    self.send(sender, Stored(loglet, offset))
            case Seal(loglet):
                self.sealed |= {loglet}
                self.send(sender, Sealed(loglet, self.tails.get(loglet, 0)))
            case Fetch(loglet, offset):
                if (loglet, offset) in self.entries:
                    self.send(sender, Fetched(loglet, offset, self.entries[loglet, offset]))


class VirtualLog(Node[Client, Message, Entry]):
    chain: Durable[tuple[Segment, ...]] = ()
    issued: Durable[tuple[Command, ...]] = ()  # as the sequencer of the last loglet
    acks: frozenset[tuple[int, Server]] = frozenset()
    tail: int = 0  # the offsets below are acknowledged
    seals: dict[Server, int] = {}

    def on_request(self, request: Append | Reconfigure | Read) -> None:
        last = len(self.chain) - 1
        match request:
            case Append(command):
                if self.chain and self.chain[last].sequencer == self.me:
                    for s in Server:
                        self.send(s, Store(last, len(self.issued), command))
                    self.issued += (command,)
            case Reconfigure():
                if self.chain:
                    for s in Server:
                        self.send(s, Seal(last))
                else:
                    self.extend(0)
            case Read(position):
                for i in range(last):
                    if self.chain[i].start <= position < self.chain[i + 1].start:
                        for s in Server:
                            self.send(s, Fetch(i, position - self.chain[i].start))

    def extend(self, start: int) -> None:
        for meta in Meta:
            self.send(meta, Extend(len(self.chain), start))

    def is_stored(self, offset: int) -> bool:
        return 2 * len({s for s in Server if (offset, s) in self.acks}) > len(Server)

    def on_message(
        self, sender: Server | Meta, message: Stored | Sealed | Fetched | Layout
    ) -> None:
        last = len(self.chain) - 1
        match message:
            case Layout(chain):
                if len(chain) > len(self.chain):
                    self.chain = chain
                    self.issued = ()
                    self.acks = frozenset()
                    self.tail = 0
                    self.seals = {}
            case Stored(loglet, offset):
                if loglet == last and isinstance(sender, Server):
                    self.acks |= {(offset, sender)}
                    while self.tail < len(self.issued) and self.is_stored(self.tail):
                        self.output(
                            Entry(self.chain[last].start + self.tail, self.issued[self.tail])
                        )
                        self.tail += 1
            case Sealed(loglet, tail):
                if loglet == last and isinstance(sender, Server):
                    self.seals[sender] = tail
                    if 2 * len(self.seals) > len(Server):
                        self.extend(self.chain[last].start + max(self.seals.values()))
            case Fetched(loglet, offset, command):
                self.output(Entry(self.chain[loglet].start + offset, command))


class Delos(Cluster[VirtualLog, LogServer, MetaStore]):
    @assumption
    def one_metastore(self) -> bool:
        return len(Meta) == 1

    def requests(self, node: Client) -> frozenset[Append | Reconfigure | Read]:
        return frozenset({Reconfigure(), Read(0), Read(1)}) | frozenset(Append(c) for c in Command)

    @invariant
    def one_command_per_position(self) -> bool:
        return all(
            a.command == b.command
            for _, a in self.outputs
            for _, b in self.outputs
            if a.position == b.position
        )

    @constraint
    def short_run(self) -> bool:
        return all(len(self.nodes[m].chain) <= 2 for m in Meta) and all(
            len(self.nodes[c].issued) <= 1 for c in Client
        )


MODELS = [
    Model(
        name="2 clients, 3 servers",
        protocol=Delos,
        sizes={Client: 2, Server: 3, Meta: 1, Command: 2},
        expect=Holds(),
    )
]
