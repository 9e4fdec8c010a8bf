"""The probabilities of one random run.

A schedule that suits one protocol fails on the next, so each run draws its own. A calm run is a
sequence of successful quorums, which gets deep; a rough one has more of all faults.
``python -m benchmarks.checking.deep_bugs`` scores a change of these numbers.

**Source** A. Groce et al., "Swarm Testing" (2012).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

__all__ = ["Habits", "draw_habits"]

ALL = 16
"""Within this many hops, a round usually has no messages left."""


class Habits(NamedTuple):
    """Each number is the probability of what its comment says."""

    restarts: float  # a node restarts before a round
    ticks: float  # time passes before a round
    late: float  # a round begins with old messages
    requests: float  # a request is tried before a timeout
    stays: float  # the actor has the next round too
    catches_up: float  # a new actor first gets a recent message
    persists: float  # an actor tries until a group answers, and then has another round
    regroups: float  # an actor that stays gets another group
    everyone: float  # a group has all nodes of a role
    shifts: float  # the group changes between two phases of a round
    noise: float  # a message is lost or repeated within the group, or another node interferes
    floods: float  # after a round, a node gets all its old messages
    hops: Sequence[int]  # the lengths of a round


CALM = {
    "restarts": (0, 0, 0, 0.2),
    "ticks": (0.2, 0.5),
    "late": (0, 0, 0.2),
    "requests": (0.9,),
    "stays": (0.2, 0.4),
    "catches_up": (0, 0.8, 0.8),
    "persists": (0.9,),
    "regroups": (0.4, 0.8),
    "everyone": (0, 0, 0, 0.5),
    "shifts": (0, 0.3, 0.7),
    "noise": (0,),
    "floods": (0, 0, 0.8),
    "hops": ((2, 3, ALL, ALL), (ALL,)),
}
ROUGH = CALM | {
    "restarts": (0, 0.1, 0.3),
    "late": (0, 0.15, 0.4),
    "requests": (0.3, 0.7),
    "stays": (0.2, 0.5, 0.7),
    "persists": (0, 0.5),
    "everyone": (0, 0, 0.8),
    "noise": (0, 0.15),
    "hops": ((0, 1, 2, 2, 3, 4, 6, ALL), (1, 2, 3, ALL, ALL)),
}


def draw_habits(pick: Callable[[Any], Any]) -> Habits:
    choices = pick((CALM, CALM, CALM, ROUGH, ROUGH))
    return Habits(**{name: pick(x) for name, x in choices.items()})
