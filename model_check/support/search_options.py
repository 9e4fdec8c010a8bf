"""The options that reach a search unchanged from the command line and the Python API."""

from __future__ import annotations

from dataclasses import field, fields
from typing import Any

from ...spec.lang.classes import dataclass

__all__ = ["SearchOptions"]


@dataclass(frozen=True, slots=True, kw_only=True)
class SearchOptions:
    """Each field is a flag of ``ballotproof check``, a keyword of :func:`ballotproof.check`, and an
    attribute of the search's ``resources``. Its metadata are the arguments of ``click.option``.
    Checkpoints store the field names."""

    forget_outside: bool = field(
        default=False,
        metadata={
            "is_flag": True,
            "help": "Check states outside a constraint without storing them, as TLC does. This "
            "saves time and memory in native code, but these states are not counted.",
        },
    )

    full: bool = field(
        default=False,
        metadata={
            "is_flag": True,
            "help": "Search node code without its reductions: count every state, and find a "
            "shortest counterexample.",
        },
    )

    def search_options(self) -> dict[str, Any]:
        """Return these options by name, without the fields of a subclass."""
        return {x.name: getattr(self, x.name) for x in fields(SearchOptions)}
