""" "Did you mean" suggestions for misspelt names."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from difflib import get_close_matches

__all__ = ["did_you_mean_hint", "did_you_mean_hint_unquoted"]


def did_you_mean_hint(word: str, known: Iterable[str]) -> str:
    """Suggest the nearest known word, or list all of them if none is near.

    >>> did_you_mean_hint("sate", ["step", "with", "state"])
    'did you mean `state`?'
    >>> did_you_mean_hint("x", ["has", "lacks"])
    'there are has, lacks'
    """
    known = list(known)
    lower = {x.lower(): x for x in known}
    near = get_close_matches(word.lower(), lower, n=1)
    if near:
        return f"did you mean `{lower[near[0]]}`?"
    return f"there are {', '.join(known)}" if known else "there are none"


def did_you_mean_hint_unquoted(
    word: str, known: Sequence[str], otherwise: str = "there are"
) -> str:
    """Like :func:`did_you_mean_hint`, for a name on the command line, shown without backquotes."""
    near = get_close_matches(word, known, n=1)
    return f"did you mean {near[0]}?" if near else f"{otherwise} {', '.join(known)}"
