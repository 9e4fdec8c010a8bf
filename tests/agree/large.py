"""A small search that takes the ways of a large one, against the interpreter.

A seed draws the thresholds, the threads, symmetry, and whether it goes to disk or is resumed.
It is cut off by depth, since near a limit on states the shards take turns. Counts would not show a
wrong parent, so the paths to some of the last states are taken again.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from unittest.mock import patch

from ballotproof.model_check.explore.breadth_first import breadth_first
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import Limits, StopReason, path_through_states
from ballotproof.model_check.native.machine.object_code import Tier
from ballotproof.model_check.native.machine.runtime import CompiledProgram
from ballotproof.model_check.native.search import breadth_first_search, store
from ballotproof.model_check.native.search.program_search import GeneratedProgramSearch
from ballotproof.model_check.support.resources import Resources

from .settings import as_if_large
from .test_native import counted, outcome, shortest

__all__ = ["IMPROVING", "agree"]


class Improving(CompiledProgram):
    """Each tier of code has its turn, whatever the clock says, unless the program is long."""

    rounds = 0

    def _ensure_compiled(self, name):
        self.rounds += name == "run"
        super()._ensure_compiled(name)

    def _choose_tier(self):
        return Tier(min(self.rounds // 4, Tier.BEST)) if len(self._source) < 100_000 else self.tier


IMPROVING = partial(Improving, cache=False)


class Audited(GeneratedProgramSearch):
    def finish(self):
        if self.starts and not any(s.marks or s.base for s in self.shards):
            for shard, start, end in zip(self.shards, *self.starts[-2:], strict=True):
                for i in range(0, end - start, (end - start) // 3 + 1):
                    place = i * len(self.shards) + shard.number
                    path_through_states(
                        self.system, self.stored.reconstruct_trace_to(len(self.starts) - 2, place)
                    )
        super().finish()


def agree(system, seed, states, code):
    """**Errors** AssertionError where the engines differ; Unsupported."""
    chance = Random(seed)
    selected = chance.choice(((), (), None))
    symmetry = system.symmetry() if chance.random() < 0.25 else None
    symmetry = symmetry if symmetry and 1 < symmetry.order <= 24 else None

    def interpreted(limits):
        orbit = symmetry and symmetry.orbit
        return outcome(
            lambda: breadth_first(system, PropertyChecker(system, selected), limits, orbit=orbit)
        )

    def natively(limits, **given):
        resources = Resources(threads=chance.choice((None, None, 1, 2, 3)), **given)
        given = {"code": code, "symmetry": symmetry, "resources": resources}
        return outcome(
            lambda: breadth_first_search.explore_natively(
                system, PropertyChecker(system, selected), limits, **given
            )
        )

    limits, theirs = Limits(), interpreted(Limits(states=states))
    if not isinstance(theirs, str) and theirs.stopped:
        theirs = interpreted(limits := Limits(depth=max(1, theirs.depth - 1)))
    if isinstance(theirs, str) or theirs.depth < 3:
        return
    with (
        as_if_large(chance),
        patch.object(breadth_first_search, "GeneratedProgramSearch", Audited),
        TemporaryDirectory() as at,
    ):
        if chance.random() < 0.3:
            early = replace(limits, states=chance.randint(theirs.initial, theirs.states))
            mine = natively(early, checkpoint=Path(at))
            if not isinstance(mine, str) and mine.stopped is StopReason.STATES:
                mine = natively(limits, checkpoint=Path(at), resume=bool(mine.checkpoint))
        elif chance.random() < 0.15:
            with patch.object(store, "MOST_HELD", theirs.states // 4 + 1):
                mine = natively(limits)
        else:
            mine = natively(limits, fingerprint=seed if chance.random() < 0.1 else None)
    if isinstance(mine, str):  # within the last level, either may come first
        assert not theirs.complete
    elif theirs.complete:
        assert mine.complete
        assert counted(mine) == counted(theirs)
    elif theirs.halted:
        assert shortest(mine) == shortest(theirs)
    elif mine.halted:
        assert shortest(mine) >= theirs.depth
    else:
        assert (mine.stopped, mine.levels) == (StopReason.DEPTH, theirs.levels)
