"""Which cluster a server or a client belongs to.

Servers of all clusters are called s1, s2 and so on, so a wrong address, or the directory of another
server, would make two clusters one, and lose what both have promised. So a cluster has a name. Its
stores carry it (:class:`~..storage.owner.Owner`), the greeting and the beats of each connection do,
and certificates may.

**Where it comes from** ``--cluster`` or the certificate, if they say; else from the store. If none
knows it, as in a cluster of earlier versions, the first leader draws a name and has it committed as
a command like any other, so that all servers learn the same one, whoever else was leader meanwhile.
What is not known yet agrees with everything.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from .frames import MalformedFrame

__all__ = [
    "DOMAIN",
    "ClusterIdentity",
    "ClusterMismatch",
    "find_certified_clusters",
]

NAME = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?", re.ASCII)
"""A label of a domain name (RFC 1035, section 2.3.1), so that a certificate can carry it."""

DOMAIN = ".ballotproof.internal"
"""A certificate for cluster ``blue`` has the DNS name ``blue.ballotproof.internal``. No name below
``internal`` is ever anybody's in the DNS (ICANN, resolution 2024.07.29.06)."""


class ClusterMismatch(MalformedFrame):
    """They are of two clusters."""


class ClusterIdentity:
    """``name`` is None until it is known; ``heard`` is what another server has called it."""

    def __init__(self, name: str | None = None) -> None:
        """**Errors** ValueError."""
        if name is not None and not NAME.fullmatch(name):
            raise ValueError(
                f"{name!r} is no name of a cluster; it has small letters, digits and -, 63 at most"
            )
        self.name = name
        self.heard: str | None = None

    def verify_peer(self, who: str, said: str | None, certificate: Iterable[str] = ()) -> None:
        """``who`` says that it is of this cluster, and has a certificate with these DNS names.

        **Errors** ClusterMismatch.
        """
        for names in (
            frozenset() if said is None else {said},
            find_certified_clusters(certificate),
        ):
            if self.name is not None and names and self.name not in names:
                raise ClusterMismatch(
                    f"{who} is of cluster {', '.join(sorted(names))}, not {self.name}"
                )


def find_certified_clusters(names: Iterable[str]) -> frozenset[str]:
    """The clusters that a certificate with these DNS names is for; none: it says nothing of it."""
    return frozenset(x.removesuffix(DOMAIN) for x in names if x.endswith(DOMAIN))
