"""The arithmetic of "Clock rates and the proof" in ``docs/reference/core.md``."""

from types import SimpleNamespace
from typing import Any

import pytest
import z3

from ballotproof.impl.cluster.settings import Tuning
from ballotproof.spec.raft.shared_reads import SharedLeases


def test_the_servers_lease_fits_the_documented_rate_and_the_proofs_assumption():
    for election in range(3, 3000):
        lease = Tuning(1, election, lease_reads=True).raft_config.lease_ticks
        assert 5 * lease <= 4 * (election - 2)
        constants: Any = SimpleNamespace(
            skew=1, lease=4 * election - 7, min_timeout=4 * election - 4
        )
        assert SharedLeases.clocks_suffice(constants)


@pytest.mark.parametrize(("margin", "is_safe"), [(2, True), (0, False)])
def test_the_documented_rate_implies_the_assumption_of_the_cores_proof(margin, is_safe):
    """A rounded clock measures a duration with an error of less than one of its ticks."""
    election, lease, timer, counted = z3.Ints("election lease timer counted")
    own, other = z3.Reals("own other")
    solver = z3.Solver()
    solver.add(5 * lease <= 4 * (election - margin), 4 * own <= 5 * other)
    solver.add(z3.Abs(timer - own) < 1, z3.Abs(counted - other) < 1)
    assert solver.check(timer >= election, counted < lease) == (z3.unsat if is_safe else z3.sat)
