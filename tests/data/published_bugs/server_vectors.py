"""A store like Dynamo: any replica takes a write, and concurrent writes are kept as siblings. A
write's causal past is held as a set of dots, not as a vector.

Source: Preguica, Baquero, Almeida, Fonte and Goncalves, "Dotted Version Vectors: Logical Clocks
for Optimistic Replication" (2010), on vectors with one entry for each server.

Avoided here: a write's own counter is taken to cover all lower ones of its server, so it
overwrites a write that its client never read.
"""

from ballotproof import Cluster, Const, Durable, Model, Node, Sort, constraint, invariant, record


class Id(Sort, prefix="n"): ...


@record
class Dot:
    server: Id
    counter: int


@record
class Version:
    dot: Dot
    context: frozenset[Dot]  # the writes that its client knew of


@record
class Get:
    """The node's client reads, and keeps the context."""


@record
class Put:
    """The node's client writes, with the context of its last read."""


def replaces(a: Version, b: Version) -> bool:
    return b.dot in a.context


class Replica(Node[Id, Version, Dot]):
    counter: Durable[int] = 0
    siblings: Durable[frozenset[Version]] = frozenset()
    context: frozenset[Dot] = frozenset()

    def on_request(self, request: Get | Put) -> None:
        if isinstance(request, Get):
            past = frozenset(d for v in self.siblings for d in v.context)
            self.context = past | frozenset(v.dot for v in self.siblings)
        else:
            self.counter += 1
            version = Version(Dot(self.me, self.counter), self.context)
            self.merge(version)
            self.output(version.dot)
            self.broadcast(version)

    def on_message(self, sender: Id, message: Version) -> None:
        self.merge(message)

    def merge(self, new: Version) -> None:
        if not any(replaces(v, new) for v in self.siblings):
            self.siblings = frozenset(v for v in self.siblings if not replaces(new, v)) | {new}


class Group(Cluster[Replica]):
    max_writes = Const[int]()

    @invariant
    def no_lost_write(self) -> bool:
        """A replica keeps each write that it acknowledged, or one whose client knew of it."""
        return all(
            any(v.dot == dot or dot in v.context for v in self.nodes[n].siblings)
            for n, dot in self.outputs
        )

    @constraint
    def few_writes(self) -> bool:
        return sum(self.nodes[n].counter for n in Id) <= self.max_writes


MODELS = [Model(name="2 nodes", protocol=Group, sizes={Id: 2}, constants={"max_writes": 2})]
