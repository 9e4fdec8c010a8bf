"""The log that a running Raft server writes about itself, for ``ballotproof conform``.

It differs from :mod:`.log` in two ways. Commands are distinguished by a checksum with as many
values as the specification has commands, the first of which is the no-op. And a restarting server
reports its whole log, so that entries which the disk lost or invented show up at once.
"""

from __future__ import annotations

import zlib
from typing import Any

from ....model_check.observed.logs.json_values import encode_value
from ....spec.lang import Model
from ....spec.raft.election import Server, Term
from ....spec.raft.replication import Value
from ...host.observed import Observed
from ...raft import log
from .log import RaftLog
from .replication import ROLES, ReplicationCluster

__all__ = ["LiveServerLogFormat", "LiveServerRefinement", "TooManyTerms"]

TERMS, VALUES, RESTARTS = 1_000, 16, 1_000
"""The limits of such a log."""


class TooManyTerms(Exception):
    """The run has more terms than its log can express."""


class LiveServerRefinement(ReplicationCluster):
    """A running cluster. **Shapes** ``servers`` servers, TERMS terms, VALUES commands."""

    def __init__(self, servers: int) -> None:
        super().__init__(servers, terms=TERMS, crashes=RESTARTS)

    def instance(self) -> Model:
        return Model(
            name=f"{len(self.nodes)} servers",
            protocol=self.protocol,
            sizes={Server: len(self.nodes), Term: TERMS + 1, Value: VALUES},
            constants={"max_log": 0},
            restarts=RESTARTS,
        )

    def value(self, payload: log.Payload) -> Value:
        if not isinstance(payload, bytes):
            return self.nothing
        return self.values[1 + zlib.crc32(payload) % (VALUES - 1)]


class LiveServerLogFormat(RaftLog):
    """The log format to pass to a
    :class:`~ballotproof.impl.host.live.trace_file_writer.TraceFileWriter`."""

    def __init__(self, servers: int) -> None:
        super().__init__(LiveServerRefinement(servers))

    def lines_of(self, x: Observed) -> list[dict[str, Any]]:
        """Return the lines for one step. **Errors** TooManyTerms."""
        if x.after.term > TERMS:
            raise TooManyTerms(f"term {x.after.term}; a log has {TERMS} at most")
        return super().lines_of(x)

    def state_of(self, x: Observed) -> dict[str, Any]:
        """Return the server's state. **Cost** O(1), except at a restart."""
        cluster, after = self.cluster, x.after
        s = encode_value(cluster.server[x.node])
        voted_for = after.voted_for
        known = {
            "term": cluster.term[after.term],
            "voted_for": None if voted_for is None else cluster.server[voted_for],
            "role": ROLES[after.role],
            "commit": after.commit,
        }
        if x.crashed is not None:
            known["log"] = tuple(map(cluster.entry, after.log.entries))
        return {name: {s: encode_value(value)} for name, value in known.items()}
