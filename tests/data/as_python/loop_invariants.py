"""A node with loops that have no closed form, and their invariants."""

from __future__ import annotations

from ballotproof import Cluster, Model, Node, Sort, constraint, invariant, lemma, loop_invariant


class Id(Sort): ...


class Ledger(Node[Id, int, int]):
    unique: list[int] = []
    balance: int = 0
    payers: set[int] = set()

    def on_request(self, amount: int) -> None:
        self.payers.add(amount)
        for x in (*self.unique, amount):
            if x not in self.unique:
                self.unique.append(x)
                self.output(self.round_up(x))
        for x in self.payers:
            if x > 0:
                self.balance += x

    def round_up(self, limit: int) -> int:
        power = 1
        while power < limit:
            power *= 2
        return power


class Ledgers(Cluster[Ledger]):
    def requests(self, node: Id) -> frozenset[int]:
        return frozenset({1, 3})

    @invariant
    def outputs_are_positive(self) -> bool:
        return all(x > 0 for _, x in self.outputs)

    @constraint
    def short_run(self) -> bool:
        return all(self.nodes[n].balance < 6 for n in Id)


class Argument(Ledgers):
    @lemma
    def no_debt(self) -> bool:
        return all(self.nodes[n].balance >= 0 for n in Id)

    @loop_invariant(Ledger.on_request)
    def only_positive_outputs(self) -> bool:
        return self.outputs_are_positive()

    @loop_invariant(Ledger.on_request, 2)
    def balance_grows(self, before: Argument, me: Id, visited: frozenset[int]) -> bool:
        gain = self.nodes[me].balance - before.nodes[me].balance
        return gain >= 0 and all(gain >= x for x in visited)

    @loop_invariant(Ledger.round_up)
    def power_grows(self, power: int, rounds: int) -> bool:
        return power > rounds


MODELS = [Model(name="one node", protocol=Ledgers, sizes={Id: 1})]
