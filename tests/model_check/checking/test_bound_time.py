"""`bound --time` stops while the formula is built or solved, and says how far it has come.

No test depends on the speed of the machine: the clock is simulated, or the query is intractable.
"""

import time

import pytest
from click.testing import CliRunner

from ballotproof.model_check.backends.circuit import circuit as circuits
from ballotproof.model_check.backends.circuit.circuit import (
    GATES_PER_LIMIT_CHECK,
    Circuit,
    at_most_one_clauses,
)
from ballotproof.model_check.backends.circuit.solver import SolverName, create_solver
from ballotproof.model_check.backends.circuit.unroll import Unrolling
from ballotproof.model_check.commands.group import main

MODEL = "paxos.single_decree/3-acceptors-2-ballots"


@pytest.mark.parametrize("solver", ["z3", "cadical"])
def test_a_step_that_is_being_encoded_is_abandoned(solver, monkeypatch):
    """Two hours pass when the encoding of the third step begins."""
    clock, encode_step = time.monotonic, Unrolling.unroll_step
    begun, finished = [], []

    def step(self):
        begun.append(len(self.layers))
        encode_step(self)
        finished.append(begun[-1])

    monkeypatch.setattr(time, "monotonic", lambda: clock() + 7200 * (3 in begun))
    monkeypatch.setattr(Unrolling, "unroll_step", step)
    monkeypatch.setattr(circuits, "GATES_PER_LIMIT_CHECK", 16)
    arguments = ["bound", MODEL, "--depth", "5", "--time", "1h", "--solver", solver]
    result = CliRunner().invoke(main, [*arguments, "--details"])
    output = " ".join(result.output.split())
    assert result.exit_code == 20
    assert (begun, finished) == ([1, 2, 3], [1, 2])
    assert "stopped at the time limit" in output
    assert "at most 2 steps" in output
    assert "cross-checked" in output


@pytest.mark.parametrize("solver", ["z3", "cadical"])
def test_a_limit_that_is_not_reached_changes_nothing(solver):
    arguments = ["bound", MODEL, "--depth", "3", "--time", "1h", "--solver", solver]
    result = CliRunner().invoke(main, arguments)
    assert result.exit_code == 0
    assert "at most 3 steps" in " ".join(result.output.split())


def test_a_formula_stops_growing():
    circuit = Circuit()
    circuit.deadline_s = time.monotonic()
    with pytest.raises(TimeoutError):
        [
            circuit.and_(circuit.new_input(), circuit.new_input())
            for _ in range(GATES_PER_LIMIT_CHECK)
        ]


@pytest.mark.parametrize("name", SolverName)
def test_the_solver_stops_within_a_query(name, monkeypatch):
    """Thirty pigeons in twenty-nine holes take far longer than any test may."""
    monkeypatch.setattr(
        "ballotproof.model_check.backends.circuit.solver.CONFLICTS_PER_LIMIT_CHECK", 1_000
    )
    solver = create_solver(circuit := Circuit(), name)
    pigeons = [[circuit.new_input() for _ in range(29)] for _ in range(30)]
    solver.add_clauses(pigeons)
    for hole in zip(*pigeons, strict=True):
        solver.add_clauses(at_most_one_clauses(circuit, hole))
    circuit.deadline_s = time.monotonic() + 0.2
    with pytest.raises(TimeoutError):
        solver.solve()
