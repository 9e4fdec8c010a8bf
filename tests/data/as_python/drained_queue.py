"""A primary drains a queue into slots, and sends them sorted; each node applies them in order."""

from ballotproof import (
    Cluster,
    Durable,
    Model,
    Node,
    Sort,
    TotalOrder,
    constraint,
    invariant,
    lemma,
    record,
)


class Id(TotalOrder):
    pass


class V(Sort):
    pass


@record
class Snap:
    items: tuple[tuple[int, V], ...]


@record
class Out:
    slot: int
    value: V


class N(Node[Id, Snap, Out]):
    store: Durable[dict[int, V]] = {}
    queue: list[V] = []
    nxt: Durable[int] = 0
    done: int = 0

    def on_request(self, r: V) -> None:
        self.queue.append(r)
        self.set_timer("t")

    def on_timeout(self, timer: str) -> None:
        if self.me == Id.first():
            while self.queue:
                v = self.queue.pop(0)
                self.store[self.nxt] = v
                self.nxt += 1
            self.broadcast(Snap(tuple(sorted(self.store.items(), key=lambda x: x[0]))))

    def on_message(self, sender: Id, message: Snap) -> None:
        if self.me != Id.first():
            for slot, v in message.items:
                self.store[slot] = v
        while True:
            x = self.store.get(self.done)
            if x is None:
                break
            self.output(Out(self.done, x))
            self.done += 1


class C(Cluster[N]):
    @invariant
    def agreement(self) -> bool:
        return all(
            a.value == b.value for _, a in self.outputs for _, b in self.outputs if a.slot == b.slot
        )

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].nxt + len(self.nodes[n].queue) <= 2 for n in Id)


class P(C):
    def ok(self, slot: int, v: V) -> bool:
        return slot in self.nodes[Id.first()].store and self.nodes[Id.first()].store[slot] == v

    @lemma
    def below(self) -> bool:
        return all(s < self.nodes[Id.first()].nxt for s in self.nodes[Id.first()].store)

    @lemma
    def stores(self) -> bool:
        return all(self.ok(s, v) for n in Id for s, v in self.nodes[n].store.items())

    @lemma
    def snaps(self) -> bool:
        return all(self.ok(s, v) for _, _, m in self.sent for s, v in m.items)

    @lemma
    def outs(self) -> bool:
        return all(self.ok(o.slot, o.value) for _, o in self.outputs)


MODELS = [Model(name="m", protocol=C, sizes={Id: 2, V: 2})]
