"""How many nodes it takes to violate an invariant. Too small a number would hide violations."""

import pytest

from ballotproof import Const
from ballotproof.model_check.nodes.arity import find_arity

Id = ()


class Claims:
    limit = Const[int]()

    def term(self, node):
        return self.nodes[node].term

    def total(self):
        return sum(n.term for n in self.nodes.values())

    def leader_term(self, node):
        node = self.nodes[node].leader
        return self.nodes[node].term

    def is_1_with_a_constant(self):
        return all(self.nodes[n].term <= self.limit for n in Id)

    def is_1_as_the_other_is_only_named(self):
        return all(b not in self.nodes[a].votes for a in Id for b in Id)

    def is_2_through_a_helper(self):
        return all(self.term(a) == self.term(b) for a in Id for b in Id)

    def is_2_in_a_condition(self):
        return all(self.term(a) for a in Id for b in Id if self.term(b)) and all(
            n.term for n in self.nodes.values()
        )

    def is_2_over_outputs(self):
        return all(all(a == b for _, b in self.outputs) for _, a in self.outputs)

    def is_2_by_a_field(self):
        return all(self.term(v) for a in Id for v in self.nodes[a].votes)

    def is_none_with_any(self):
        return all(any(self.term(a) < self.term(b) for b in Id) for a in Id)

    def is_none_with_a_sum(self):
        return all(self.term(a) < self.total() for a in Id)

    def is_none_with_a_computed_node(self):
        return all(self.nodes[self.nodes[a].leader].term for a in Id)

    def is_none_with_a_variable_that_is_bound_again(self):
        return all(any(self.term(a) for a in Id) for a in Id)

    def is_none_with_a_parameter_that_is_assigned(self):
        return all(self.leader_term(a) for a in Id)

    def is_none_with_or(self):
        return all(self.term(a) for a in Id) or all(not self.term(a) for a in Id)

    def is_none_with_membership(self):
        return all((a, 1) in self.outputs for a in Id)


@pytest.mark.parametrize("name", [x for x in vars(Claims) if x.startswith("is_")])
def test_the_arity_is_the_one_in_the_name(name):
    assert str(find_arity(getattr(Claims, name), Claims)).lower() == name.split("_")[1]
