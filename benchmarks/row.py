"""A row of the table, and how much time it may take to measure one."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

__all__ = ["RELATIVE_TUNED", "TUNED", "Row", "Settings"]

TUNED, RELATIVE_TUNED = "tuned", "tuned on a relative"
"""The marks of a row whose model had a part in tuning the engine, or another instance, version or
variant of it. Such a row is no evidence of the speed on other models."""


@dataclass(frozen=True)
class Settings:
    """How much time to take. ``mypyvy`` and ``examples`` (of tlaplus) are where checkouts lie.

    **Units** ``tlc_s`` is what TLC gets for each rate.
    """

    repeats: int = 3
    tlc_s: float = 66.0
    seeds: int = 10
    mypyvy: Path | None = None
    examples: Path | None = None
    checkouts: Path | None = None
    tlc_class_path: str | None = None
    duoai: Path | None = None


@dataclass(frozen=True)
class Row:
    """One line of the table; ``bar`` is what was to be reached, ``stretch`` what was hoped for."""

    what: str
    figure: str
    bar: str = ""
    stretch: str = ""
    note: str = ""
