"""Tags lack the operation's number, so an interrupted writer gives one tag to two values.

Needs 2 nodes. Breaks linearizable.

Source: the "Departures" of nodes.abd.
"""

from __future__ import annotations

from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.abd import MODELS as KNOWN
from ballotproof.spec.nodes.abd import Abd, AbdCluster, Tag, Version


class AbdTagReuseNode(Abd):
    """Abd, but for one rule."""

    def update(self, version: Version) -> None:
        super().update(Version(Tag(version.tag.count, version.tag.writer, 0), version.value))


class AbdTagReuse(AbdCluster, Cluster[AbdTagReuseNode]):
    """The properties of AbdCluster, for these nodes."""


MODELS = [
    replace(model, protocol=AbdTagReuse, expect=None)
    for model in KNOWN
    if model.protocol is AbdCluster and not model.slow
]
