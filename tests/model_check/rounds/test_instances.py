"""Which constants keep a written model from growing."""

import pytest

from ballotproof import Cluster, Const, Model, Node, Sort
from ballotproof.model_check.rounds.instances import Growth


class Id(Sort): ...


class Peer(Node[Id, int]):
    witness = Const[Id]()
    quorum = Const[int]()

    def on_message(self, sender: Id, message: int) -> None:
        if sender != self.witness and message < self.quorum:
            self.send(sender, message + 1)


class Whole(Cluster[Peer]): ...


@pytest.mark.parametrize(("quorum", "tied"), [(2, "quorum"), (100, None)])
def test_a_number_may_count_nodes_but_the_index_of_a_node_does_not(quorum, tied):
    constants = {"witness": 1, "quorum": quorum}
    growth = Growth(Model(name="m", protocol=Whole, sizes={Id: 3}, constants=constants))
    assert growth.tied_to_size == tied
    assert (growth.for_sampling(5) is None) == bool(tied)
