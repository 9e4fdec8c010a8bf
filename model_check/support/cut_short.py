"""Count the searches that time or memory has ended, and whose callers have gone on without them.

Another machine might have finished such a search, so a result that includes one is not cached.
"""

from __future__ import annotations

__all__ = ["count_searches_cut_short", "note_search_cut_short"]

_count = [0]


def note_search_cut_short() -> None:
    _count[0] += 1


def count_searches_cut_short() -> int:
    return _count[0]
