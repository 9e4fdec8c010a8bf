"""Make the record of a query from its finished search. Nothing here is trusted.

Z3 does not say which instances it has found by E-matching. The record in the cache then has only
the subgoal's lemmas, which costs nothing. For a lock file, the instances are chosen again by models
(:mod:`..argument.instantiation`). That is quick, since the few lemmas that matter are known.
"""

from __future__ import annotations

from collections.abc import Sequence

from ..argument.goals import Subgoal
from ..argument.search import BRIEF, FULL, MODERATE, ProofSearch, ProvedSubgoal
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
            parts |= _find_instances(search, subgoal, part.lemmas)
        else:
            parts[subgoal.address] = part
    return {k: x for k, x in parts.items() if not any(k.startswith(f"{y}/") for y in parts)}


def _describe(search: ProofSearch, proved: ProvedSubgoal) -> Part:
    if proved.recorded is not None:
        return proved.recorded
    # Which helpers are shared, and so hidden, depends on all lemmas of the problem.
    lemmas = (*proved.attempt.hypotheses,) if proved.opaque else proved.used
    scope = proved.instances is not None and search.scope_of(proved.subgoal, lemmas, proved.opaque)
    if scope and len(steps := write_steps(scope, proved.instances or ())) <= MOST_STEPS:
        return Part(lemmas, steps, proved.opaque)
    return Part(proved.used)


def _replays(search: ProofSearch, subgoal: Subgoal, part: Part) -> bool:
    if holds := search.replay(subgoal, part):
        search.proved.pop()
    return holds


def _find_instances(search: ProofSearch, subgoal: Subgoal, lemmas: Sequence[str]) -> Parts:
    """A hard subgoal is split further. If nothing helps, its part has only the lemmas."""
    pieces = search.split(subgoal) if len(subgoal.path) < MOST_PATH_SPLITS else []
    for effort in (BRIEF,) if pieces else (MODERATE, FULL):
        if search.try_instances(subgoal, lemmas, effort):
            part = _describe(search, search.proved.pop())
            if _replays(search, subgoal, part):
                return {subgoal.address: part}
            if len(part.lemmas) < len(lemmas):  # another lemma has brought in a symbol or an axiom
                return _find_instances(search, subgoal, part.lemmas)
    found = {k: x for piece in pieces for k, x in _find_instances(search, piece, lemmas).items()}
    return found or {subgoal.address: Part((*lemmas,))}
