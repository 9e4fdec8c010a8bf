"""Hints for a proof that inherits lemmas, and adds some that most of their obligations need."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...spec.lang.protocol import methods_of

__all__ = ["RAFT_BY_POSITIONS", "RAFT_EXACTLY", "widen_hints"]

Hints = Mapping[str, tuple[str, ...]]

RAFT_IMPLIED = (
    "appends_decided", "commit_agrees", "decided_led", "log_terms_rise", "logs_match",
    "progress_recorded", "elected_once", "last_decided_recorded", "leader_commits_decided",
)  # fmt: skip
RAFT_BY_POSITIONS = {
    **{f"any state/{x}": () for x in RAFT_IMPLIED},
    "any state/election_safety": ("elected_once", "leaders_elected"),
    "commit_decided": ("leader_commits_decided",),
}
"""What a subclass of `RaftLemmas` with ``triggers="positions"`` adds to its hints."""

RAFT_EXACTLY = {
    "request/led_extends": (
        "leader_log_recorded", "leader_log_kept", "led_backed", "led_terms", "log_backed",
    ),
    "request/commit_decided": ("leader_commits_decided'", "commit_in_log"),
    "request/applied_decided": ("commit_decided'", "commit_in_log", "commit_in_log'"),
}  # fmt: skip
"""In such a subclass, further lemmas only slow these obligations down."""


def widen_hints(
    proof: type[Any],
    tables: Sequence[Hints],
    in_steps: Sequence[str] = (),
    everywhere: Sequence[str] = (),
    exact: Hints | None = None,
) -> Hints:
    """Return the ``lemmas`` of a proof with ``triggers="positions"``. They are not trusted.

    An obligation gets the lemmas that its invariant's docstring or a table names, and those of
    ``everywhere``. If it is about a step, it also gets the named ones after that step, and those of
    ``in_steps``. An entry of ``exact`` takes the place of all but ``everywhere``.
    """
    cited = dict(_list_citations(proof))

    def collect(key: str) -> Iterator[str]:
        name = key.rpartition("/")[2]
        listed = (x for table in tables for k in (name, key) for x in table.get(k, ()))
        named = [x.removesuffix("'") for x in (*cited.get(name, ()), *listed)]
        if exact and key in exact:
            yield from exact[key]
        elif key.startswith("any state/"):
            yield from named
        else:
            yield from (*named, *in_steps, *(f"{x}'" for x in named))
        yield from everywhere

    keys = (*cited, *(key for table in (*tables, exact or {}) for key in table))
    return {key: tuple(dict.fromkeys(collect(key))) for key in keys}


def _list_citations(proof: type[Any]) -> Iterator[tuple[str, list[str]]]:
    invariants = methods_of(proof, "invariant")
    for name, method in invariants.items():
        yield name, [x for x in re.findall(r"`(\w+)`", method.__doc__ or "") if x in invariants]
