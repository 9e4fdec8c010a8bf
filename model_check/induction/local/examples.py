"""Show in plain Python which fact is missing: find a counterexample to induction near a real run.

One of the user's fields, in a node or a message of a sampled state, gets a value that it has
elsewhere. If all known facts still hold, and the handler then breaks the goal, a fact must exclude
that value. Nothing here is trusted.
"""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from ....spec.lang.errors import SpecError
from ....spec.lang.nodes.life_cycle import is_users
from .facts import Fact
from .obligations import DEFINED
from .runs import Sampler, Step

RUNS, TRIES = 4, 300
"""A try takes some milliseconds."""


class Example(NamedTuple):
    """In this step, a ``field`` of the node or the message had a value that it has in no run."""

    step: Step
    field: str
    value: object


def find_example(
    sampler: Sampler, context: str, goal: str, facts: Sequence[Fact]
) -> Example | None:
    """Return a step of a context that breaks the goal, from a state in which the facts hold."""
    rng, (action, *details) = random.Random(0), context.partition(",")[0].split()
    with sampler.execution.universe:
        steps = [x for _ in range(RUNS) for x in sampler.draw_run()]
        if not steps or action not in sampler.execution.actions:
            return None
        for start in sorted(rng.choices(steps, k=TRIES), key=lambda x: len(x.trail)):
            if not (choices := [*_list_arguments(sampler, start, action, details)]):
                continue
            arguments = rng.choice(choices)
            found = _try_other_value(sampler, start, rng.choice(steps), action, arguments, rng)
            if found is None or any(sampler.list_false(found.step, facts, is_last=False)):
                continue
            changed = tuple(found.step.arguments.values())
            step = _find_harm(sampler, found.step, action, changed, goal, facts)
            if step and not _find_harm(sampler, start, action, arguments, goal, facts):
                return found._replace(step=step)
    return None


def _list_arguments(
    sampler: Sampler, start: Step, action: str, details: Sequence[str]
) -> Iterator[tuple[Any, ...]]:
    execution = sampler.execution
    state: Any = execution.thaw(start.snapshot)
    if action == "receive":
        every = sorted(((to, sender, m) for sender, to, m in state.sent), key=repr)
    else:
        every = [*execution.choices(execution.actions[action], lambda: state)]
    return (x for x in every if not details or details[0] in (x[-1], type(x[-1]).__name__))


def _try_other_value(
    sampler: Sampler,
    start: Step,
    other: Step,
    action: str,
    arguments: tuple[Any, ...],
    rng: random.Random,
) -> Example | None:
    """Return a step that only changes one field. It has the arguments of the action to follow."""
    states: list[Any] = [sampler.execution.thaw(x.snapshot) for x in (start, other)]
    node, message = states[0].nodes[arguments[0]], arguments[-1] if action == "receive" else None
    places: list[tuple[Any, str]] = [
        (x, name)
        for x in (node, message)
        for cls in filter(is_users, type(x).__mro__)
        for name in vars(cls).get("__annotations__", ())
        if hasattr(x, name)
    ]
    if not places:
        return None
    owner, name = rng.choice(places)
    records = [*states[1].nodes.values(), *sorted((m for *_, m in states[1].sent), key=repr)]
    value = getattr(rng.choice([owner, *(x for x in records if type(x) is type(owner))]), name)
    if type(value) is int:
        value += rng.choice((-1, 0, 1, 1))
    made = replace(owner, **{name: value})
    if owner is node:
        states[0].nodes[arguments[0]] = made
    else:
        arguments = (*arguments[:2], made)
        states[0].sent.add((arguments[1], arguments[0], made))
        name = f"{type(made).__name__}.{name}"
    snapshot = sampler.execution.freeze(states[0])
    step = sampler.describe_step(start, action, arguments, snapshot)
    return Example(step, name, value)


def _find_harm(
    sampler: Sampler,
    start: Step,
    action: str,
    arguments: tuple[Any, ...],
    goal: str,
    facts: Sequence[Fact],
) -> Step | None:
    """Take a step, and return it if it breaks the goal."""
    try:
        snapshot = sampler.take(start.snapshot, action, arguments)
    except SpecError:
        stays = sampler.describe_step(start, action, arguments, start.snapshot)
        return stays if goal == DEFINED else None
    if snapshot is None or goal == DEFINED:
        return None
    run: list[Any] = []  # a new one, since the history of the sampled run knows its own future
    for old in start.state.run[: start.state.run.index(start.state) + 1]:
        type(old)(run, replace(old.view, history=run[-1] if run else None), old.me)
    step = sampler.observe(
        sampler.describe_step(start._replace(state=run[-1]), action, arguments, snapshot)
    )
    wanted = [x for x in facts if x.name == goal]
    is_broken = goal in (
        *sampler.list_broken(step),
        *sampler.list_false(step, wanted, is_last=False),
    )
    return step if is_broken else None
