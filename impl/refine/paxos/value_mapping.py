"""Map the values that simulated clients propose to the elements of a sort."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TypeVar

__all__ = ["ValueToSpecMapping"]

Element = TypeVar("Element")


class ValueToSpecMapping(dict[bytes, Element]):
    """Assigns the next unused element to each new key.

    >>> named = ValueToSpecMapping(["v1", "v2"])
    >>> named[b"x"], named[b"y"], named[b"x"]
    ('v1', 'v2', 'v1')

    **Errors** IndexError if there are more keys than elements.
    """

    def __init__(self, elements: Iterable[Element]) -> None:
        super().__init__()
        self.elements = tuple(elements)

    def __missing__(self, key: bytes) -> Element:
        found = self[key] = self.elements[len(self)]
        return found
