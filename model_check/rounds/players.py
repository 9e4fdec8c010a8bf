"""Play scripts in one instance, on whatever can take its steps."""

from __future__ import annotations

from collections.abc import Generator, Sequence
from contextlib import closing, contextmanager
from typing import Protocol

from ...spec.lang.model import Model
from .instances import list_exceeded_constraints, needs_whole_states
from .scripts import Cue, Outcome, play, write_script
from .simulator import Reading, Simulator, simulating
from .whole_states import WholeStatePlayer

__all__ = ["Player", "playing"]


class Player(Protocol):
    """What shrinking needs of an instance."""

    def play(
        self, script: Sequence[Cue], *, thorough: bool = False, lenient: bool = False
    ) -> Outcome:
        """See :func:`.scripts.play`."""
        ...

    def list_exceeded(self, script: Sequence[Cue]) -> list[str]:
        """Return the constraints that would have cut a run off."""
        ...


class _TablePlayer:
    def __init__(self, simulator: Simulator) -> None:
        self._simulator = simulator

    def play(
        self, script: Sequence[Cue], *, thorough: bool = False, lenient: bool = False
    ) -> Outcome:
        trail, _, failure = play(self._simulator, script, thorough=thorough, lenient=lenient)
        return Outcome(failure, lambda: write_script(self._simulator, trail))

    def list_exceeded(self, script: Sequence[Cue]) -> list[str]:
        simulator = self._simulator
        states = play(simulator, script, thorough=True).states[:-1]
        wholes = [*map(simulator.system.whole, states)]
        return list_exceeded_constraints(simulator.model.protocol, wholes)


@contextmanager
def playing(model: Model, reading: Reading) -> Generator[Player]:
    """**Errors** SpecError, Unsupported."""
    if needs_whole_states(model):
        with model.universe() as own, closing(WholeStatePlayer.load(model, own, reading)) as player:
            yield player
    else:
        with simulating(model, reading) as simulator:
            yield _TablePlayer(simulator)
