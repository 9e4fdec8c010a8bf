"""Where a search of states takes over from the formula, the bound stays exact."""

from dataclasses import replace

import pytest

from ballotproof import invariant
from ballotproof.model_check.answers.verdict import Holds
from ballotproof.model_check.checking import bound_nodes
from ballotproof.model_check.support.time_limit import Deadline
from ballotproof.spec.nodes import abd


class Silent(abd.AbdCluster):
    @invariant
    def no_reply(self) -> bool:
        """False after a request, and two messages to and from each of two replicas."""
        return len(self.returns) == 0


@pytest.mark.critical
@pytest.mark.parametrize("steps", [8, 9, 12])
def test_a_violation_counts_exactly_from_its_length(steps, monkeypatch):
    monkeypatch.setattr(bound_nodes, "FORMULA_S", 0.01)
    model = replace(abd.MODELS[0], protocol=Silent)
    verdict = bound_nodes.check_bounded_cluster(model, steps, Deadline())
    assert "took over" in verdict.evidence.remarks.notes[0]
    assert verdict.evidence.bounds.steps == min(steps, 9)
    assert isinstance(verdict, Holds) == (steps < 9)
