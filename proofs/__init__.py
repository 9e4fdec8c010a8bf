"""Proofs that the protocols are safe at every size, with one file for each protocol.

A file states its theorem, explains the argument, and then gives each lemma with its reason.
``ballotproof prove`` checks it. :mod:`.replicated_log` has the general theorem, which ``prove``
applies to a user's own protocol.
"""

import sys

from ..spec.lang import moved_modules

__all__: list[str] = []

INTERNAL = (
    "replicated_log",
    "nodes.features",
    "nodes.hints",
    "impl.arguments",
    "impl.hosts",
    "impl.progress",
    "impl.releases",
    "impl.restarts",
    "impl.targets",
)
"""The modules and packages that are not public, and that are no targets of ``prove``."""

# A user's copy of a shipped proof of 0.4.0 imports these under their earlier names.
_MOVED = {
    "_logs": "replicated_log",
    "impl._arguments": "impl.arguments",
    "impl._hosts": "impl.hosts",
    "impl._progress": "impl.progress",
    "impl._releases": "impl.releases",
    "impl._restarts": "impl.restarts",
    "impl._targets": "impl.targets",
}
sys.meta_path.insert(0, moved_modules.MovedModuleFinder(f"{__name__}.", _MOVED))
