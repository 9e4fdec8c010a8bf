"""Search random runs of a core, guided by where an edited function differs from the proved one.

A run in which both always return the same is safe. So a run in which they differ is kept as a lead,
as :mod:`ballotproof.proofs.impl.searches.run_search` keeps one that breaks a rule. For a handler of
messages, each round also looks one step ahead: it delivers an old message on which they differ.

**Source** T. Petsios et al., "NEZHA: Efficient Domain-Independent Differential Testing" (S&P 2017).
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from itertools import count
from random import Random
from typing import Any

from ballotproof.impl.core import Receive
from ballotproof.proofs.impl.searches.random_runs import Violation, World
from ballotproof.proofs.impl.searches.run_search import (
    FURTHER_ROUNDS,
    MOST_SERVERS,
    RULE,
    Leads,
    Trail,
    shrink,
)

DIFFERS = "differs in "
"""Begins a key of ``World.broken`` that is no rule."""
MOST_DIFFERENCES = 3
"""Of one run. More would outweigh a broken rule."""
CONTINUED = 0.5
OLD_MESSAGES = 8
"""This many are tried after a round."""


def find_guided_trail(
    kind: Callable[[Random, int], World], original: Any, steps: int
) -> Trail | None:
    """Return a run that violates a property or else breaks a rule. The edit must be in place."""
    comparison = _Comparison(kind, original)
    with comparison.installed():
        found = _search(comparison, steps)
    return found and shrink(*found)


def _search(comparison: _Comparison, steps: int) -> tuple[Trail, str] | None:
    leads, rng = Leads(), Random(0)
    doubt: tuple[Trail, str] | None = None
    seeds = count(1 << 20)  # beyond those of the unguided search
    while steps > 0:
        lead = leads.draw(rng) if rng.random() < CONTINUED else None
        make, events = lead or (partial(comparison.make_world, next(seeds)), [])
        world = make()
        try:
            world.replay(events)
            vars(world)["exploit"] = comparison.look_ahead
            world.run(rng, rng.choice(FURTHER_ROUNDS if lead else world.rounds))
        except Violation as found:
            return Trail(make, world.events), found.name
        if not all(x.startswith(DIFFERS) for x in world.broken):
            doubt = doubt or (Trail(make, world.events), RULE)
        if max(world.broken.values(), default=0) > len(events):
            lead = Trail(make, world.events[: max(world.broken.values())])
            leads.similar.setdefault((frozenset(world.broken), len(world.nodes)), []).append(lead)
        steps -= len(world.events) + 1
    return doubt


class _Comparison:
    """Calls both functions, which are pure, and notes a difference in the latest world."""

    def __init__(self, kind: Callable[[Random, int], World], original: Any) -> None:
        self._kind, self._original = kind, original
        self._edited = original.__globals__[original.__name__]
        self._world = kind(Random(0), MOST_SERVERS)

    def make_world(self, seed: int) -> World:
        self._world = self._kind(Random(seed), MOST_SERVERS)
        return self._world

    @contextmanager
    def installed(self) -> Iterator[None]:
        name = self._original.__name__
        modules = [vars(x) for key, x in sys.modules.items() if key.startswith("ballotproof.impl")]
        users = [x for x in modules if x.get(name) is self._edited]
        for names in users:
            names[name] = self._call_both
        try:
            yield
        finally:
            for names in users:
                names[name] = self._edited

    def look_ahead(self, rng: Random) -> None:
        """Stands for :meth:`World.exploit`, which ends a round. **Errors** Violation."""
        world, handled = self._world, self._original.__annotations__.get("m")
        old = [
            (sender, to, message)
            for (sender, to, kind), messages in world.sent.items()
            if kind.__name__ == handled
            for message in messages[-OLD_MESSAGES:]
        ]
        for sender, to, message in rng.sample(old, min(len(old), OLD_MESSAGES)):
            given = world.servers[to], sender, message
            if _try(self._edited, *given) != _try(self._original, *given):
                world.give(to, Receive(sender, message))
                break
        type(world).exploit(world, rng)

    def _call_both(self, *arguments: Any, **keywords: Any) -> Any:
        result, world = self._edited(*arguments, **keywords), self._world
        if len(world.broken) < MOST_DIFFERENCES:
            expected = _try(self._original, *arguments, **keywords)
            if result != expected:
                world.broken.setdefault(DIFFERS + _locate(result, expected), len(world.events))
        return result


def _try(function: Any, *arguments: Any, **keywords: Any) -> Any:
    try:
        return function(*arguments, **keywords)
    except Exception as error:  # the edit may lead to states that the original refuses
        return type(error)


def _locate(a: Any, b: Any) -> str:
    """Name the parts in which two unequal values differ."""
    if type(a) is type(b) is tuple and len(a) == len(b):
        return " ".join(sorted({_locate(x, y) for x, y in zip(a, b, strict=True) if x != y}))
    if type(a) is type(b) and (fields := getattr(a, "__match_args__", ())):
        return " ".join(x for x in fields if getattr(a, x) != getattr(b, x))
    return repr(a) if isinstance(a, bool) else type(a).__name__
