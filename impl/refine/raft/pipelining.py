"""The refinement mapping for Raft with pipelining and fast backtracking, to
:mod:`spec.raft.pipelining`, in which a follower's next index is only a guess."""

from __future__ import annotations

from collections.abc import Iterator
from typing import ClassVar

from msgspec.structs import replace

from ....spec.raft import pipelining as pipelined
from ....spec.raft import replication as text
from ....spec.raft.election import Role, Server
from ..cluster_transition_system import ServerInputEvent
from ..specification_oracle import Action
from .replication import Message, ReplicationCluster

__all__ = ["PipeliningRefinement"]


class PipeliningRefinement(ReplicationCluster):
    """Figure 2 with up to ``window`` messages in flight, and rejections that carry hints."""

    protocol: ClassVar[type[text.Raft]] = pipelined.Pipelining

    def __init__(
        self,
        servers: int = 3,
        terms: int = 1,
        commands: int = 0,
        crashes: int = 0,
        window: int = 2,
        backtrack: bool = True,
    ) -> None:
        super().__init__(servers, terms, commands, crashes)
        self.config = replace(self.config, window=window, backtrack=backtrack)

    def undisturbed(
        self,
        event: ServerInputEvent,
        s: Server,
        before: text.Raft,
        after: text.Raft,
        sent: frozenset[Message],
    ) -> Iterator[list[Action]]:
        """Yield the steps. The leader revises its guesses before each append and at the end."""
        leads = after.role[s] == Role.LEADER
        for steps in super().undisturbed(event, s, before, after, sent):
            aimed = [x for x in steps if x[0] != "append_entries"]
            for m in sorted(sent, key=repr):
                if isinstance(m, text.AppendEntries):
                    aimed.append(("aim", (s, m.dest, m.prev_index + 1)))
                    name = "heartbeat" if m.entry is None else "append_entries"
                    aimed.append((name, (s, m.dest)))
            if leads:
                aimed += [("aim", (s, r, after.next_index[s, r])) for r in self.server]
            yield aimed
