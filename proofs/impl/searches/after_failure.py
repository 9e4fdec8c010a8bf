"""Where ``prove`` looks for a real violation when the proof of a core fails.

Each function takes the name of the proved protocol, and ``focus``: the open obligations' names.
"""

from __future__ import annotations

from collections.abc import Callable
from random import Random

from ....spec.lang import Model
from . import real_paxos, real_raft
from .paxos_runs import MultiPaxosWorld, SingleDecreeWorld
from .raft_runs import FEATURES, RaftWorld
from .random_runs import World
from .run_search import RULE, Run, search
from .session_runs import SessionWorld

__all__ = ["RULE", "WORLDS", "choose_model", "find_random_run"]

WORLDS: dict[str, Callable[[str, Random, int], World]] = {
    "RaftCore": RaftWorld,
    "MultiPaxosCore": MultiPaxosWorld,
    "PaxosCore": SingleDecreeWorld,
    "Hosts": SessionWorld,
}


def find_random_run(protocol: str, focus: str, steps: int) -> Run | None:
    return search(WORLDS[protocol], focus, steps // 20 if protocol == "Hosts" else steps)


def choose_model(protocol: str, focus: str) -> Model | None:
    """Return the node code of the real core that has the feature in question."""
    if protocol == "RaftCore":
        words = {**FEATURES, "pre-vote": ("pre_vote",)}
        named = (m for m in real_raft.MODELS if m.name.partition(",")[0] in words)
        fitting = (m for m in named if any(x in focus for x in words[m.name.partition(",")[0]]))
        return next(fitting, real_raft.MODELS[0])
    single_decree, multi = real_paxos.MODELS
    return {"PaxosCore": single_decree, "MultiPaxosCore": multi}.get(protocol)
