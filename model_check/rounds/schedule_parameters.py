"""The probabilities of one random run, in percent.

A schedule that suits one protocol fails on the next, so each run draws its own. A calm run is a
sequence of successful quorums, which gets deep; a rough one has more of all faults.
``python -m benchmarks.checking.deep_bugs`` scores a change of these numbers.

**Source** A. Groce et al., "Swarm Testing" (2012).
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from ..native.step.linking import Machine

__all__ = ["store_profiles"]

ALL = 16
"""Within this many hops, a round usually has no messages left."""


class Profile(NamedTuple):
    """The values from which a run draws each parameter. The comment says what then happens with
    that probability. The order is that of the words at ``SCHEDULE`` in :mod:`.kernel.memory`."""

    restarts: Sequence[int]  # a node restarts before a round
    ticks: Sequence[int]  # time passes before a round
    late: Sequence[int]  # a round begins with old messages
    requests: Sequence[int]  # a request is tried before a timeout
    stays: Sequence[int]  # the actor has the next round too
    catches_up: Sequence[int]  # a new actor first gets a recent message
    persists: Sequence[int]  # an actor tries until a group answers, and then has another round
    regroups: Sequence[int]  # an actor that stays gets another group
    everyone: Sequence[int]  # a group has all nodes of a role
    shifts: Sequence[int]  # the group changes between two phases of a round
    noise: Sequence[int]  # a message is lost or repeated within the group, or a node interferes
    floods: Sequence[int]  # after a round, a node gets all its old messages
    own_steps: Sequence[int]  # a round begins with a step of an action that the user has added
    echoes: Sequence[int]  # such actions add their copies to the messages of a hop
    hops: Sequence[Sequence[int]]  # no probability: the lengths from which each round draws one


CALM = Profile(
    restarts=(0, 0, 0, 20),
    ticks=(0, 20, 50),
    late=(0, 0, 20),
    requests=(90,),
    stays=(20, 40),
    catches_up=(0, 80, 80),
    persists=(90,),
    regroups=(40, 80),
    everyone=(0, 0, 0, 50),
    shifts=(0, 30, 70),
    noise=(0,),
    floods=(0, 0, 80),
    own_steps=(15, 40, 70),
    echoes=(0, 50, 100, 100),
    hops=((2, 3, ALL, ALL), (ALL,)),
)
ROUGH = CALM._replace(
    restarts=(0, 10, 30),
    late=(0, 15, 40),
    requests=(30, 70),
    stays=(20, 50, 70),
    persists=(0, 50),
    everyone=(0, 0, 80),
    noise=(0, 15),
    hops=((0, 1, 2, 2, 3, 4, 6, ALL), (1, 2, 3, ALL, ALL)),
)
PROFILES = (CALM, CALM, CALM, ROUGH, ROUGH)


def store_profiles(machine: Machine) -> int:
    """Return the profiles as nested sequences in a machine's heap."""

    def store(value: object) -> int:
        if isinstance(value, int):
            return value
        assert isinstance(value, Sequence)
        return machine.intern([store(x) for x in value])

    return store(PROFILES)
