"""Generate a certificate authority and certificates with trustme, for tests and single-machine
clusters. The authority's key is discarded, so no further certificates can be issued."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

from .cluster_identity import DOMAIN

__all__ = ["CLIENT", "generate_certificates"]

CLIENT = "client"


def generate_certificates(
    directory: Path, names: list[str], cluster: str | None = None, hosts: Sequence[str] = ()
) -> list[Path]:
    """Write ``ca.pem``, and ``NAME.pem`` and ``NAME.key`` for each name, and return the paths.

    The certificates are restricted to ``cluster`` if it is given. Those of servers are also valid
    for ``hosts``.

    **Errors** ImportError without trustme; OSError.
    """
    import trustme  # noqa: PLC0415 - an optional dependency

    directory.mkdir(parents=True, exist_ok=True)
    authority = trustme.CA(organization_name="ballotproof, for tests")
    made = [directory / "ca.pem"]
    authority.cert_pem.write_to_path(made[0])
    for name in names:
        certificate, key = directory / f"{name}.pem", directory / f"{name}.key"
        also = [] if cluster is None else [cluster + DOMAIN]
        also += [] if name == CLIENT else hosts
        issued = authority.issue_cert(name, *also, common_name=name)
        certificate.write_bytes(b"".join(x.bytes() for x in issued.cert_chain_pems))
        key.unlink(missing_ok=True)  # an existing file would keep its permissions
        handle = os.open(key, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with os.fdopen(handle, "wb") as file:
            file.write(issued.private_key_pem.bytes())
        made += [certificate, key]
    return made
