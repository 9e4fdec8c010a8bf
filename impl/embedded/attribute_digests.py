"""Digests of single attributes, for a receipt that cannot cover the whole state.

A large attribute must not hide a difference in a small one beside it. So a replica remembers what
each attribute has cost, and digests the cheapest first. The costs only choose what is compared:
replicas that choose differently compare the attributes that both have chosen.
"""

from __future__ import annotations

import zlib
from collections import deque
from collections.abc import Callable, Collection
from typing import NamedTuple

from .receipts import MOST_STEPS
from .replicated_class import EncodedState
from .state_digest import LARGE_BYTES, AttributeDigest

__all__ = ["AttributeCosts", "Digester", "repeat_digests"]

FREE_STEPS = 500
"""Every receipt spends this much without credit, even under load: about half a millisecond."""

Digester = Callable[[str, object, int | None], AttributeDigest | None]
"""Digests the attribute with a name and a value, within a limit of steps."""


class _Cost(NamedTuple):
    steps: int
    size_bytes: int
    items: int

    @property
    def is_large(self) -> bool:
        return self.steps > MOST_STEPS or self.size_bytes > LARGE_BYTES


_UNKNOWN = _Cost(0, 0, 0)


def _count_items(value: object) -> int:
    is_sized = isinstance(value, str | bytes | bytearray | list | tuple | deque | dict | set)
    return len(value) if is_sized else 0  # type: ignore[arg-type]  # tested above


def _key(name: str) -> int:
    return zlib.crc32(name.encode(errors="surrogatepass"))


class AttributeCosts:
    """What it last cost to digest each attribute that a sample has only a part of."""

    def __init__(self) -> None:
        self._costs: dict[str, _Cost] = {}

    @property
    def is_state_large(self) -> bool:
        """Whether a digest of the whole state would be given up."""
        steps = sum(x.steps for x in self._costs.values())
        return _Cost(steps, sum(x.size_bytes for x in self._costs.values()), 0).is_large

    def note_state(self, state: EncodedState) -> None:
        """Learn from an encoding of the whole state, such as an audit's."""
        for name, x in state.attributes.items():
            cost, size = self._costs.get(name, _UNKNOWN), len(x.data)
            if size > LARGE_BYTES:
                self._costs[name] = cost._replace(steps=MOST_STEPS + 1, size_bytes=size)
            elif 2 * size < cost.size_bytes or cost.size_bytes > LARGE_BYTES:
                del self._costs[name]

    def forget_shrunk(self, attributes: dict[str, object]) -> None:
        """Keep the costs of these attributes only, unless they have lost half of their items."""
        self._costs = {
            name: x._replace(items=max(x.items, items))
            for name, x in self._costs.items()
            if name in attributes and 2 * (items := _count_items(attributes[name])) >= x.items
        }

    def digest_affordable(
        self, digest: Digester, attributes: dict[str, object], credit: int
    ) -> tuple[dict[int, bytes], int]:
        """Return the digests of the cheapest attributes, and the credit that they have used.

        Those that fit into ``FREE_STEPS`` need none. With enough credit, as many follow as a small
        state has. An attribute of unknown cost is always tried, so a large one is tried once.
        """
        chosen, free, total = list[str](), 0, _UNKNOWN
        for name in sorted(attributes, key=lambda x: self._costs.get(x, _UNKNOWN)):
            cost = self._costs.get(name, _UNKNOWN)
            more = _Cost(total.steps + cost.steps, total.size_bytes + cost.size_bytes, 0)
            if not more.is_large:
                chosen.append(name)
                total = more
                free += more.steps <= FREE_STEPS
        needed = total.steps if free < len(chosen) else 0
        if needed > credit:  # all or none, or the cheaper ones would take the dearest one's credit
            chosen, needed = chosen[:free], 0
        digests = {}
        for name in chosen:
            items = _count_items(attributes[name])
            if (made := digest(name, attributes[name], MOST_STEPS)) is None:
                self._costs[name] = _Cost(MOST_STEPS + 1, LARGE_BYTES + 1, items)
            else:
                self._costs[name] = _Cost(made.steps, made.size_bytes, items)
                digests[_key(name)] = made.digest
        return digests, needed


def repeat_digests(
    digest: Digester, attributes: dict[str, object], keys: Collection[int]
) -> dict[int, bytes]:
    """Return the digests of the attributes that an earlier receipt has, whatever they cost."""
    wanted = {name: x for name, x in attributes.items() if _key(name) in keys}
    made = {_key(name): digest(name, x, None) for name, x in wanted.items()}
    return {key: x.digest for key, x in made.items() if x is not None}
