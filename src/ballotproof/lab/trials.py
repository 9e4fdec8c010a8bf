"""A trial of a solution: a past full of faults, after which a bare majority must make progress.

A failing trial is shrunk by delta debugging.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import NamedTuple

from ..impl.host.simulator.minimise import minimise
from ..impl.refine.recovery.timed_cluster import Limits, Stalled
from ..model_check.answers.counterexample import Behaviour
from ..spec.lang.errors import SpecError
from .adversary import Adversary
from .clients import Broken, Clients
from .host import Event, Solution

__all__ = ["PATIENCE", "Failure", "Past", "Trial"]

Past = Callable[[Adversary, int], list[int]]

PATIENCE = Limits(timeouts=60, messages=20_000)
"""For each goal, in seconds. Random timers all but never fail to elect for so long."""
BRIEF = Limits(timeouts=8, messages=1000)
"""For the attempts to shrink a stall. The result is confirmed with the full patience."""
LATENCY_MS = 5
SHRINKING_STEPS = 300_000
SHOWN_AFTER_FAULTS = 12
MOST_SHOWN = 200
"""A stall is shown up to its second election, if that comes within so many steps."""


class Failure(NamedTuple):
    """A failing run. Of a stall, it has ``faulty_steps`` and then only a few more."""

    error: Broken | Stalled | SpecError
    behaviour: Behaviour
    faulty_steps: int
    last: Clients


class Trial:
    """Its course depends only on the arguments. Use it inside the universe."""

    def __init__(self, kind: type[Clients], solution: Solution, seed: int) -> None:
        self._kind, self._solution, self._seed = kind, solution, seed
        self._world = kind(solution, seed)
        self.healthy: list[int] = []
        self.steps = 0
        self._past: list[Event] = []

    def run(self, draw: Past, reigns: int, *, restarts: bool) -> Failure | None:
        def cause_faults(world: Clients) -> None:
            self.healthy = draw(Adversary(world, restarts=restarts), reigns)

        error = self._attempt(cause_faults, PATIENCE)
        if error is None:
            return None
        error, events = self._shrink(error)
        last, faulty = self._world, len(self._world.nodes) + len(events)
        shown = self._kind(self._solution, self._seed)
        shown.begin_recording()
        elected = [x for x in last.list_elections_after(faulty) if x <= faulty + MOST_SHOWN]
        with suppress(Broken, SpecError):
            shown.replay(last.history[: max([faulty + SHOWN_AFTER_FAULTS, *elected[:2]])])
        return Failure(error, shown.behaviour, faulty, last)

    def _attempt(
        self, past: Callable[[Clients], None], limits: Limits | None
    ) -> Broken | Stalled | SpecError | None:
        """Run a past in a new world and, with ``limits``, the future after it."""
        world = self._world = self._kind(self._solution, self._seed)
        try:
            world.start()
            past(world)
            self._past = world.history[len(world.nodes) :]
            if limits is not None:
                world.rng.seed(self._seed)  # the same future after a replay
                world.limits, world.longest_delay = limits, LATENCY_MS
                world.connect(self.healthy)
                world.serve()
        except (Broken, SpecError) as error:
            self._past = world.history[len(world.nodes) :]
            return error
        except Stalled as error:
            return error
        finally:
            self.steps += len(world.history)
        return None

    def _shrink(
        self, error: Broken | Stalled | SpecError
    ) -> tuple[Broken | Stalled | SpecError, list[Event]]:
        """Return a failure of the same kind with a short past, and leave its world."""
        world, original, is_stall = self._world, self._past, isinstance(error, Stalled)
        found = [original]

        def replay(events: Sequence[Event], limits: Limits) -> Broken | Stalled | SpecError | None:
            other = self._attempt(lambda x: x.replay(events), limits if is_stall else None)
            names = {getattr(x, "name", None) for x in (other, error)}
            return other if type(other) is type(error) and len(names) == 1 else None

        def fails(events: Sequence[Event]) -> bool:
            if self.steps > SHRINKING_STEPS or replay(events, BRIEF) is None:
                return False
            found.append(self._past)
            return True

        while (events := found[-1]) and not fails([]):
            minimise(events, fails)
            if len(found[-1]) >= len(events):
                break
        for events in sorted(found, key=len):
            if (confirmed := replay(events, PATIENCE)) is not None:
                return confirmed, self._past
        self._world = world
        return error, original
