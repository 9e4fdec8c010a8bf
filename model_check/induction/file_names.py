"""File names for proofs and proof obligations, so that no file replaces another."""

from __future__ import annotations

from collections.abc import Callable, Iterable

__all__ = ["unique_file_names"]


def unique_file_names(names: Iterable[str], simplified: Callable[[str], str]) -> dict[str, str]:
    """Give each name a file name of its own, also on file systems that ignore case.

    >>> unique_file_names(["a/safe", "a/Safe", "a safe"], lambda x: x.replace("/", " "))
    {'a/safe': 'a safe', 'a/Safe': 'a Safe~2', 'a safe': 'a safe~3'}
    """
    made: dict[str, str] = {}
    taken: set[str] = set()
    for name in names:
        stem = chosen = simplified(name)
        number = 1
        while chosen.casefold() in taken:
            number += 1
            chosen = f"{stem}~{number}"
        taken.add(chosen.casefold())
        made[name] = chosen
    return made
