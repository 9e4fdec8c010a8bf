"""The kinds of simulated Paxos runs that are checked step by step, with their specifications.

They are the kinds of :mod:`...host.simulator.runs` without compaction, because the Multi-Paxos
specification keeps everything that was executed.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from msgspec.structs import replace

from ...host.simulator.multi_paxos import MultiPaxosProgram
from ...host.simulator.paxos import PaxosProgram
from ...host.simulator.runs import KINDS, TIGHT, Kind, run_of
from ..stepwise import Stepwise
from .multi import MultiPaxosSimulationRefinement
from .single_decree import SingleDecreeSimulationRefinement

__all__ = ["RefinementCheckedSimulation", "list_refinement_checked_simulations"]


@dataclass(frozen=True)
class RefinementCheckedSimulation:
    """One kind of run, with the specification against which it is checked."""

    specification: str
    kind: Kind

    def make_stepwise_refinement_checker(self) -> Stepwise:
        """Create the checker for one run."""
        program = self.kind.program()
        match program:
            case PaxosProgram():
                return Stepwise(SingleDecreeSimulationRefinement(len(program.nodes)), whole=True)
            case MultiPaxosProgram():
                cluster = MultiPaxosSimulationRefinement(
                    len(program.nodes), founders=program.founders, window=program.options.window
                )
                return Stepwise(cluster, whole=True)
            case _:
                raise TypeError(f"{self.kind.name}: no specification is known")

    def run(self, seed: int) -> Stepwise:
        """Simulate and check one run. **Errors** Deviates."""
        checker = self.make_stepwise_refinement_checker()
        run_of(seed, self.kind).run(checker)
        return checker


def list_refinement_checked_simulations() -> Iterator[RefinementCheckedSimulation]:
    for kind in KINDS:
        if isinstance(kind.program(), PaxosProgram):
            yield RefinementCheckedSimulation("paxos.single_decree", kind)
    first, groups, *_ = (k for k in KINDS if isinstance(k.program(), MultiPaxosProgram))
    yield RefinementCheckedSimulation("paxos.reconfiguration", first)
    changing = replace(
        groups, name="multi-paxos, groups change", program=_make_reconfiguring_multi_paxos
    )
    yield RefinementCheckedSimulation("paxos.reconfiguration", changing)


def _make_reconfiguring_multi_paxos() -> MultiPaxosProgram:
    return MultiPaxosProgram(3, TIGHT, spares=2, stored=True)
