"""The owner of a store: the names of its server and its cluster."""

from __future__ import annotations

import secrets
from dataclasses import dataclass

__all__ = ["Owner", "new_cluster"]


@dataclass(frozen=True, slots=True)
class Owner:
    """``cluster`` is None while it is unknown: before a new server has learned it, and in a store
    from before clusters had names."""

    server: str
    cluster: str | None = None

    def __str__(self) -> str:
        return f"server {self.server} of cluster {self.cluster or '(not known yet)'}"

    def agrees(self, other: Owner) -> bool:
        """Return whether two owners can be the same; an unknown cluster matches any."""
        return self.server == other.server and (
            self.cluster is None or other.cluster is None or self.cluster == other.cluster
        )


def new_cluster() -> str:
    """Return a random, unique cluster name of 16 hexadecimal digits."""
    return secrets.token_hex(8)
