"""Shrink a failing run in its steps, its nodes and its bounds, and put its steps into rounds.

**Source** C. Scott et al., "Minimizing Faulty Executions of Distributed Systems" (2016).
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import combinations, permutations
from typing import Any, NamedTuple

from ...spec.lang.errors import InternalError, SpecError, Unsupported
from ...spec.lang.model import Model
from .instances import Growth, is_admissible
from .players import Player, playing
from .scripts import OWN, Cue
from .simulator import Reading

__all__ = ["Round", "shrink", "split_into_rounds"]

MOST_STEPS = 150_000
"""The steps of all attempts to shorten a run in one instance."""
HIGH = 64
"""A bound that has risen by this much is no obstacle to a shrunk run."""


class Round(NamedTuple):
    """The node whose stimuli cause some consecutive steps."""

    actor: int
    cues: list[Cue]


def split_into_rounds(script: Sequence[Cue]) -> list[Round]:
    """A round lasts until a step is caused by another node, and does not involve its actor. Steps
    that cause no other, such as most starts, join the next round."""
    rounds, waiting, actors = list[Round](), list[Cue](), dict[int, int]()
    causes = {x.cause for x in script}
    for cue in script:
        actor = actors[cue.number] = actors.get(cue.cause, cue.node)
        waiting.append(cue)
        if cue.action in ("start", "restart", "tick", OWN) and cue.number not in causes:
            continue
        if not rounds or rounds[-1].actor not in (actor, cue.node, cue.sender):
            rounds.append(Round(actor, []))
        rounds[-1].cues.extend(waiting)
        waiting = []
    if rounds:
        rounds[-1].cues.extend(waiting)
    return rounds


class _Shortener:
    """Shortens a script within one instance. ``script`` always fails with ``name``."""

    def __init__(self, player: Player, script: Sequence[Cue], name: str) -> None:
        self._player, self.script, self._name = player, list(script), name
        self._left = MOST_STEPS

    @staticmethod
    def _cost(script: Sequence[Cue]) -> tuple[int, int, int]:
        fast = sum(x.outcome.bit_count() for x in script if x.action == "tick")
        return len(script), len(split_into_rounds(script)), fast

    def _accept(self, script: Sequence[Cue], *, lenient: bool = False) -> bool:
        self._left -= len(script)
        if self._left < 0:
            return False
        played = self._player.play(script, lenient=lenient)
        if played.failure != self._name:
            return False
        script = played.write_script()
        if is_better := self._cost(script) < self._cost(self.script):
            self.script = script
        return is_better

    def _drop(self, *dropped: Cue) -> bool:
        rest = [x for x in self.script if x not in dropped]
        has_orphans = any(x.cause == y.number for x in rest for y in dropped)
        return self._accept(rest) or (has_orphans and self._accept(rest, lenient=True))

    def drop_steps(self) -> None:
        """Drop single steps, each with those that it causes."""
        count = None
        while count != len(self.script):
            count = len(self.script)
            for i in reversed(range(count)):
                if i < len(self.script):
                    self._drop(self.script[i])

    def _list_rearrangements(self) -> Iterator[list[Cue]]:
        """Yield the script with two rounds of one actor joined, or with a simpler tick."""
        rounds, script = split_into_rounds(self.script), self.script
        for i, j in combinations(range(len(rounds)), 2):
            if rounds[i].actor == rounds[j].actor:
                both, between = [rounds[i], rounds[j]], rounds[i + 1 : j]
                for middle in (both + between, between + both):
                    yield [
                        x for each in (*rounds[:i], *middle, *rounds[j + 1 :]) for x in each.cues
                    ]
        ticks = [x for x in script if x.action == "tick"]
        for tick, following in zip(ticks, [*ticks[1:], None], strict=False):
            if following is not None:
                joined = tick._replace(choice=tick.choice + following.choice)
                yield [joined if x is tick else x for x in script if x is not following]
            for node in range(tick.outcome.bit_length()):
                slower = tick._replace(outcome=tick.outcome & ~(1 << node))
                yield [slower if x is tick else x for x in script]

    def polish(self) -> None:
        """Also drop pairs of stimuli, since a term may fall only together with its rival."""
        while True:
            self.drop_steps()
            if not any(map(self._accept, self._list_rearrangements())):
                stimuli = [x for x in self.script if x.action not in ("receive", "start")]
                if not any(self._drop(*x) for x in combinations(stimuli, 2)):
                    return


def shrink(
    growth: Growth,
    model: Model,
    reading: Reading,
    script: list[Cue],
    keep: Callable[[Model, list[Cue]], object] = lambda *_: None,
) -> tuple[Model, list[Cue]]:
    """Return a short failing run, and the least instance that it is known to fit. If this is
    interrupted, ``keep`` has got the shortest so far."""
    with playing(model, reading) as player:
        played = player.play(script, thorough=True)
        if (name := played.failure) is None:
            raise InternalError("a run of the search by rounds does not fail on new tables")
        shortener = _Shortener(player, played.write_script(), name)
        try:
            shortener.polish()
        finally:
            keep(model, shortener.script)
    script = shortener.script
    while smaller := _find_smaller_instance(growth, model, reading, script, name):
        model, script = smaller
        keep(model, script)
    return _fit_bounds(growth, model, reading, script)


def _find_smaller_instance(
    growth: Growth, model: Model, reading: Reading, script: list[Cue], name: str
) -> tuple[Model, list[Cue]] | None:
    for sort, size in model.sizes.items():
        for fewer in range(growth.written.sizes[sort], size):
            if not is_admissible(smaller := replace(model, sizes={**model.sizes, sort: fewer})):
                continue
            scripts = [script]
            if sort in growth.roles:
                first = sum(model.sizes[x] for x in growth.roles[: growth.roles.index(sort)])
                choices = combinations(reversed(range(first, first + size)), size - fewer)
                scripts = [_without_nodes(script, x) for x in choices]
                pairs = permutations(range(first, first + size), 2) if fewer == size - 1 else ()
                scripts += [_without_nodes(_handed_over(script, *x), x[:1]) for x in pairs]
            with suppress(SpecError, Unsupported), playing(smaller, reading) as player:
                for each in scripts:
                    played = player.play(each, thorough=True, lenient=True)
                    if played.failure == name:
                        shortener = _Shortener(player, played.write_script(), name)
                        shortener.polish()
                        return smaller, shortener.script
    return None


def _handed_over(script: Sequence[Cue], gone: int, heir: int) -> list[Cue]:
    """Let one node take the steps of another too."""
    moved = {gone: heir}
    return [
        x._replace(node=moved.get(x.node, x.node), sender=moved.get(x.sender, x.sender))
        for x in script
    ]


def _without_nodes(script: Sequence[Cue], gone: Sequence[int]) -> list[Cue]:
    def renumber(node: int) -> int:
        return node - sum(x < node for x in gone)

    kept = []
    for cue in script:
        if cue.action == "tick":
            fast = (x for x in range(cue.outcome.bit_length()) if cue.outcome >> x & 1)
            kept.append(
                cue._replace(node=0, outcome=sum(1 << renumber(x) for x in fast if x not in gone))
            )
        elif cue.node not in gone and cue.sender not in gone:
            kept.append(cue._replace(node=renumber(cue.node), sender=renumber(cue.sender)))
    return kept


def _fit_bounds(
    growth: Growth, model: Model, reading: Reading, script: list[Cue]
) -> tuple[Model, list[Cue]]:
    """Lower each bound towards its written value, as far as the run stays within it."""

    def replay(model: Model) -> tuple[list[Cue], set[str]] | None:
        with suppress(Unsupported), playing(model, reading) as player:
            if (played := player.play(script, thorough=True)).failure is not None:
                return played.write_script(), {*player.list_exceeded(script)}
        return None

    written = growth.written.constants
    choices: list[tuple[str, Sequence[Any]]] = []
    if "ticks_ms" in written:
        ticks = [x.choice for x in script if x.action == "tick"]
        known = frozenset(written["ticks_ms"])
        used = known if known.issuperset(ticks) else frozenset(ticks)
        choices.append(("ticks_ms", [used, used | known, used | {1}]))
        if "max_time_ms" in written:
            choices.append(("max_time_ms", [max(written["max_time_ms"], sum(ticks))]))
    choices += [(x, [written[x] + HIGH]) for x in growth.bounds if x != "max_calls"]
    choices += [(x, range(written[x], written[x] + HIGH)) for x in growth.bounds]
    best = replay(model)
    assert best is not None, "the run has failed in this instance before"
    for name, values in choices:
        for value in values:
            other = replace(model, constants={**model.constants, name: value})
            if is_admissible(other) and (found := replay(other)) and found[1] <= best[1]:
                model, best = other, found
                break
    return model, best[0]
