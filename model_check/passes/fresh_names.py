"""Fresh names, which keep an inlined helper from capturing its caller's variables."""

from __future__ import annotations

from collections.abc import Iterable

__all__ = ["FreshNames"]


class FreshNames:
    """The names in use in one action, property or helper.

    >>> names = FreshNames({"m"})
    >>> names.fresh("m"), names.fresh("m"), names.fresh("vote")
    ('m_1', 'm_2', 'vote')
    """

    def __init__(self, used: Iterable[str]) -> None:
        self._used = set(used)
        self._last_suffix: dict[str, int] = {}

    def fresh(self, name: str) -> str:
        """Return ``name`` if it is unused, and otherwise add the least suffix that makes it
        unique."""
        result, count = name, self._last_suffix.get(name, 0)
        while result in self._used:
            count += 1
            result = f"{name}_{count}"
        self._used.add(result)
        self._last_suffix[name] = count
        return result
