"""Search random runs of a core by rounds, as ``prove`` does when a proof fails, and show one."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from random import Random
from types import CodeType
from typing import Any

from book_differences import find_guided_trail
from book_runs import Failure, Line, Recording, describe_server, record_calls, show

from ballotproof.impl.core import Send
from ballotproof.proofs.impl.searches.paxos_runs import MultiPaxosWorld, SingleDecreeWorld
from ballotproof.proofs.impl.searches.raft_runs import FEATURES, RaftWorld
from ballotproof.proofs.impl.searches.random_runs import Violation, World
from ballotproof.proofs.impl.searches.run_search import Trail, find_trail
from ballotproof.proofs.impl.searches.session_runs import SessionWorld

WORLDS: dict[str, Callable[[str, Random, int], World]] = {
    "raft.sessions.": SessionWorld,
    "raft.": RaftWorld,
    "paxos.single_decree.": SingleDecreeWorld,
    "paxos.multi.": MultiPaxosWorld,
}
"""A function is run in the first world whose key begins its path."""


def search_by_rounds(function: str, edited: CodeType, steps: int) -> Failure | None:
    """Return a run that violates a property, or else one that breaks a rule of the protocol."""
    trail = find_trail(_world_of(function), function, steps)
    return None if trail is None else describe_trail(trail, edited)


def search_differences(
    function: str, original: Any, steps: int, edited: CodeType
) -> Failure | None:
    """The same, but most runs go on from a call whose result the edit has changed."""
    trail = find_guided_trail(partial(_make_eventful_world, function), original, steps)
    return None if trail is None else describe_trail(trail, edited)


def _make_eventful_world(function: str, rng: Random, most: int) -> World:
    """An edit may concern a feature that the function's name does not mention."""
    words = rng.choice(list(FEATURES.values()))
    return _world_of(function)(" ".join((function, *words)), rng, most)


def _world_of(function: str) -> Callable[[str, Random, int], World]:
    return next(x for start, x in WORLDS.items() if function.startswith(start))


def describe_trail(trail: Trail, edited: CodeType, missed_goal: str = "") -> Failure:
    """Take the steps of a failing run again, for the player."""
    world, recording = trail.make(), Recording(edited)
    where = f"The run has {world.describe_setting()}."
    world.start()
    recording.begin(_describe_servers(world))
    try:
        for a, what in trail.events:
            world.effects[a] = ()
            calls: list[CodeType] = []
            try:
                with record_calls(calls):
                    world.give(a, what)
            finally:
                sends = (x for x in world.effects[a] if type(x) is Send and x.to in world.nodes)
                sent = [(a, x.to, x.message) for x in sends]
                recording.add(a, world.given, calls, sent, _describe_servers(world))
    except Violation as found:
        title = f"{found.name} is false after {len(recording.calls)} steps"
        error = found.__context__ if found.raised_at else None
        return Failure(recording.finish(title, found.text), where, error)
    if missed_goal:
        return Failure(recording.finish("no progress", missed_goal), where)
    trace = recording.finish("a rule of the protocol is broken", next(iter(world.broken)))
    return Failure(trace, where, is_certain=False)


def _describe_servers(world: World) -> list[list[Line]]:
    if isinstance(world, SessionWorld):
        return [[("commands run", str(world.count)), ("outcome", show(world.outcome))]]
    return [list(describe_server(s)) for s in world.servers.values()]
