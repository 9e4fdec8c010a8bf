"""Make the record of a query from its finished search. Nothing here is trusted.

Z3 does not say which instances it has found by E-matching. The record in the cache then has only
the subgoal's lemmas, which costs nothing. For a lock file, the instances are chosen again by models
(:mod:`..argument.instantiation`). That is quick, since the few lemmas that matter are known.
"""

from __future__ import annotations

from collections.abc import Collection

from ..argument.goals import Subgoal
from ..argument.search import BRIEF, FULL, ProofSearch, ProvedSubgoal
from .format import MOST_STEPS, Part, Parts
from .steps import write_steps

__all__ = ["record_search"]

MOST_PATH_SPLITS = 3


def record_search(search: ProofSearch, *, is_for_lock: bool) -> Parts:
    """Return the parts of a search that has proved its query. Those for a lock file have instances
    wherever they can be found, and each has been replayed once."""
    parts: Parts = {}
    for proved in (*search.proved,):
        subgoal, part = proved.subgoal, _describe(search, proved)
        is_new = proved.recorded is None
        if is_for_lock and (part.steps is None or (is_new and not _replays(search, subgoal, part))):
            parts |= _find_instances(search, subgoal, proved.used, proved.attempt.hypotheses)
        else:
            parts[subgoal.address] = part
    return {k: x for k, x in parts.items() if not any(k.startswith(f"{y}/") for y in parts)}


def _describe(search: ProofSearch, proved: ProvedSubgoal) -> Part:
    """A part usually has only the lemmas that were used. But another one may have brought in an
    axiom that is needed, or have made a helper shared, and so hidden."""
    if proved.recorded is not None:
        return proved.recorded
    if proved.instances is not None:
        needed = {x for x, is_needed in proved.instances if is_needed}
        given = (*proved.attempt.hypotheses,)
        for lemmas in (given,) if proved.opaque else (proved.used, given):
            if scope := search.scope_of(proved.subgoal, lemmas, proved.opaque):
                steps = write_steps(scope, proved.instances)
                is_whole = len(scope.instances) >= len(needed) or lemmas is given
                if is_whole and len(steps) <= MOST_STEPS:
                    return Part(lemmas, steps, proved.opaque)
    return Part(proved.used)


def _replays(search: ProofSearch, subgoal: Subgoal, part: Part) -> bool:
    if holds := search.replay(subgoal, part):
        search.proved.pop()
    return holds


def _find_instances(
    search: ProofSearch, subgoal: Subgoal, used: Collection[str], given: Collection[str]
) -> Parts:
    """A hard subgoal is split further. If that does not help, its part has only the lemmas."""
    pieces = search.split(subgoal) if len(subgoal.path) < MOST_PATH_SPLITS else []
    tries = [(used, BRIEF), (given, BRIEF)] + [(used, FULL)] * (not pieces)
    for lemmas, effort in tries:
        if search.try_instances(subgoal, lemmas, effort):
            if _replays(search, subgoal, part := _describe(search, search.proved.pop())):
                return {subgoal.address: part}
    found: Parts = {}
    for piece in pieces:
        found |= _find_instances(search, piece, used, given)
        if piece.path and any(x.steps is None for x in found.values()):
            return {subgoal.address: Part((*used,))}
    return found or {subgoal.address: Part((*used,))}
