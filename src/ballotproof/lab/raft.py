"""What a solution to the Raft lab imports. ``ballotproof new my_raft --lab raft`` writes one."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..spec.lang import Model
from ..spec.nodes.raft import Command, Id, Read, Register, Submit
from .raft_rules import Applied, Leads, RaftRules
from .stage import Stage

__all__ = ["Applied", "Command", "Id", "Leads", "RaftRules", "Read", "Register", "Submit", "stages"]


def stages(log: type[Any], register: type[Any]) -> list[Model]:
    """Return the four stages of this lab, for ``MODELS``. The last has its own cluster."""
    stage = partial(Stage, sizes={Id: 3, Command: 2})
    return [
        *(stage(name=x, protocol=log) for x in ("elections", "replication", "restarts")),
        stage(name="register", protocol=register, constants={"max_calls": 2}),
    ]
