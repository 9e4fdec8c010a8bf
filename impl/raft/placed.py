"""An index of the configurations in a log, so that a server need not search its entries.

**Book** ``docs/book/10_membership.md``. **Proof** ``proofs/impl/raft.py``, above all
``table_mirrors``.
"""

from __future__ import annotations

from msgspec import Struct

from .configuration import Configuration
from .log import Entry, Index


class Placed(Struct, frozen=True):
    """A configuration with the index of its log entry, which is 0 for the initial one."""

    index: Index
    configuration: Configuration


Configurations = tuple[Placed, ...]
"""The configuration of the snapshot, or the initial one, and then those of later entries. In the
proof, a contract stands for it."""


def only(first: Placed) -> Configurations:
    """Begin with one configuration. In the proof, a contract stands for it."""
    return (first,)


def latest(configurations: Configurations) -> Placed:
    """Return the one in effect. In the proof, a contract stands for it."""
    return configurations[-1]


def latest_up_to(configurations: Configurations, n: Index) -> Placed:
    """Return the one in effect at index n. In the proof, a contract stands for it."""
    return [p for p in configurations if p.index <= n][-1]


def followed_by(configurations: Configurations, last: Placed) -> Configurations:
    """Add a configuration. In the proof, a contract stands for it."""
    return (*configurations, last)


def rebased(configurations: Configurations, first: Placed, end: Index) -> Configurations:
    """Begin with ``first``, and keep the later configurations up to index ``end``. In the proof, a
    contract stands for it."""
    return (first, *[p for p in configurations if first.index < p.index <= end])


def configurations_with(
    configurations: Configurations, n: Index, entries: tuple[Entry, ...]
) -> Configurations:
    """Replace the configurations after index n with those among these entries. In the proof, a
    contract stands for it."""
    if configurations[-1].index > n:
        configurations = tuple([p for p in configurations if p.index <= n])
    for i, entry in enumerate(entries, n + 1):
        if isinstance(entry.payload, Configuration):
            configurations += (Placed(i, entry.payload),)
    return configurations
