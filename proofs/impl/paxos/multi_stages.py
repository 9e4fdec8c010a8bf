"""The core's ``step``, with uninterpreted functions for the two stages that it calls.

``multi_servers.py`` has an action for each stage, where the prover reads it. Here the prover reads
the code between them. A server is opaque, and a stage returns arbitrary effects. If ``step`` reads
a server or an effect, the proof is refused: move that code into a stage.
"""

from __future__ import annotations

from msgspec import Struct

from ....impl.paxos.multi import server, step
from ....spec.lang.instantiation import instantiate

__all__ = ["OUTCOMES", "Outcomes", "is_composed"]

Effects = tuple[int, ...]
Outcomes = tuple[Effects, Effects, Effects, Effects]
"""The effects of the handler, and the three kinds that ``finish_step`` returns."""

OUTCOMES = (1,), (2,), (3,), (4,)
"""An example, for the instance of the proof."""


class Request(Struct, frozen=True):
    """The input."""


class Path(Struct, frozen=True):
    """A server after some stages."""

    outcomes: Outcomes
    stages: int


def handle_input(s: Path, given: Request) -> tuple[Path, Effects]:
    assert s.stages == 0
    return Path(s.outcomes, 1), s.outcomes[0]


def finish_step(before: Path, s: Path) -> tuple[Path, Effects, Effects, Effects]:
    assert before.stages == 0
    assert s.stages == 1
    return Path(s.outcomes, 2), s.outcomes[1], s.outcomes[2], s.outcomes[3]


composed_step = instantiate(
    step,
    replacing={
        server: {"Server": Path, "Input": Request, "Effects": Effects},
        step: {"handle_input": handle_input, "finish_step": finish_step},
    },
)[0].step


def is_composed(outcomes: Outcomes) -> bool:
    after, effects = composed_step(Path(outcomes, 0), Request())
    handled, first, messages, entries = outcomes
    return bool(after.stages == 2 and effects == first + handled + messages + entries)
