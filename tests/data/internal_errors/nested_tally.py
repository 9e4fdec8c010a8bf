"""Dicts in a dict have too many values to count. The invariant is false from nine nodes on."""

from ballotproof import Cluster, Model, Node, Sort, invariant, record


class Id(Sort): ...


@record
class Go: ...


class Tally(Node[Id, Go]):
    seen: dict[int, dict[int, int]] = {}
    least: int = 0

    def row(self) -> dict[int, int]:
        return self.seen.setdefault(0, {})

    def on_request(self, request: Go) -> None:
        if len(Id) >= 9:
            self.row()[1] = 2
            self.least = min(self.seen[0].values())


class Tallies(Cluster[Tally]):
    @invariant
    def never_two(self) -> bool:
        return all(self.nodes[n].least != 2 for n in Id)


MODELS = [Model(name="one", protocol=Tallies, sizes={Id: 1})]
