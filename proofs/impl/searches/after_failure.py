"""Where ``prove`` looks for a real violation when the proof of a core fails.

Each core names its searches in its ``COMPANIONS``. ``focus`` has the open obligations' names.
"""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import NamedTuple

from ....spec.lang import Model
from . import real_paxos, real_raft
from .paxos_runs import MultiPaxosWorld, SingleDecreeWorld
from .raft_runs import FEATURES, RaftWorld
from .random_runs import World
from .run_search import RULE, Run, search
from .session_runs import SessionWorld

__all__ = ["RULE", "WORLDS", "choose_model", "find_random_run"]


class _Searches(NamedTuple):
    """Random runs of a core in a world, and then a model of the real core as node code."""

    world: Callable[[str, Random, int], World]
    choose_model: Callable[[str], Model | None]
    step_cost: int = 1

    def find_random_run(self, focus: str, steps: int) -> Run | None:
        return search(self.world, focus, steps // self.step_cost)

    def breaks_only_rule(self, run: Run) -> bool:
        return run.violated == RULE


def _choose_raft_model(focus: str) -> Model:
    """Return the model that has the feature in question."""
    words = {**FEATURES, "pre-vote": ("pre_vote",)}
    named = (m for m in real_raft.MODELS if m.name.partition(",")[0] in words)
    fitting = (m for m in named if any(x in focus for x in words[m.name.partition(",")[0]]))
    return next(fitting, real_raft.MODELS[0])


_RAFT = _Searches(RaftWorld, _choose_raft_model)
_SINGLE_DECREE = _Searches(SingleDecreeWorld, lambda _: real_paxos.MODELS[0])
_MULTI_PAXOS = _Searches(MultiPaxosWorld, lambda _: real_paxos.MODELS[1])
_SERVICE = _Searches(SessionWorld, lambda _: None, step_cost=20)

# The same by the names of the protocols, for programs. The checker does not use these.
_NAMED = {
    "RaftCore": _RAFT,
    "MultiPaxosCore": _MULTI_PAXOS,
    "PaxosCore": _SINGLE_DECREE,
    "Hosts": _SERVICE,
}
WORLDS = {name: x.world for name, x in _NAMED.items()}


def find_random_run(protocol: str, focus: str, steps: int) -> Run | None:
    return _NAMED[protocol].find_random_run(focus, steps)


def choose_model(protocol: str, focus: str) -> Model | None:
    """Return the node code of the real core that has the feature in question."""
    return _NAMED[protocol].choose_model(focus) if protocol in _NAMED else None
