"""A run as a script, which names each message by the step that sent it.

A script therefore stays meaningful when earlier steps are dropped and terms fall, in a smaller
instance, and in another process. Its text is the argument of ``check --run``.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from ...spec.lang.errors import UsageError
from ..answers.value_formatting import render
from ..nodes.system import ClusterState
from .simulator import ERROR, LocalStep, Simulator, Tick

__all__ = [
    "OWN",
    "Cue",
    "Outcome",
    "PlainStep",
    "Played",
    "format_script",
    "parse_script",
    "play",
    "write_script",
]

OWN = "own"
"""Stands for any action that the user has added. The choice counts among the steps of all."""
LETTERS = {"start": "S", "restart": "X", "timeout": "T", "request": "R", "tick": "W", OWN: "A"}
CUE = re.compile(r"(z*[a-y])(?:([SXTRWA])|([0-9]{1,9}))(?:\.([0-9]{1,15}))?(?:_([0-9]{1,15}))?")


class Cue(NamedTuple):
    """One step of a script, with the action of the cluster model.

    ``choice`` counts among the node's timers or requests, or among the messages to it that the
    step with the number ``cause`` has sent. ``outcome`` counts among its random results. Of a tick,
    these two are its length and its fast clocks. ``hint`` finds the choice again in a changed run.
    """

    number: int
    node: int
    action: str
    choice: int = 0
    outcome: int = 0
    cause: int = 0
    sender: int = -1
    hint: str = ""


class PlainStep(NamedTuple):
    """An action of the cluster, and its arguments as Python values."""

    action: str
    arguments: tuple[Any, ...]


class Played(NamedTuple):
    """The steps that a script has taken, and what fails after them, if anything."""

    trail: list[LocalStep | Tick]
    states: list[ClusterState]  # only of a thorough replay, from the initial state on
    failure: str | None


class Outcome(NamedTuple):
    """What fails after a script, if anything, and a function that returns the steps taken."""

    failure: str | None
    write_script: Callable[[], list[Cue]]


def format_script(script: Sequence[Cue]) -> str:
    """Write each step as the letter of its node, and that of its stimulus or its cause.

    >>> format_script([Cue(1, 0, "request", 1), Cue(2, 1, "receive", cause=1)])
    'aR.1b1'
    """
    words = []
    for x in script:
        words += [
            "z" * (x.node // 25),
            chr(ord("a") + x.node % 25),
            LETTERS.get(x.action) or str(x.cause),
        ]
        words += [f".{x.choice}" if x.choice else "", f"_{x.outcome}" if x.outcome else ""]
    return "".join(words) or "-"


def parse_script(text: str) -> list[Cue]:
    """**Errors** UsageError."""
    if text != "-" and (not text or CUE.sub("", text)):
        raise UsageError(f"--run {text}: this is not a run; copy it from a report of `check`")
    actions, script = {y: x for x, y in LETTERS.items()}, list[Cue]()
    for name, letter, cause, choice, outcome in CUE.findall(text):
        node, action = sum(ord(x) - ord("a") for x in name), actions.get(letter, "receive")
        numbers = int(choice or 0), int(outcome or 0), int(cause or 0)
        script.append(Cue(len(script) + 1, node, action, *numbers))
    return script


def _hint(simulator: Simulator, event: int) -> str:
    """Return the class of a message, or the text of a timer or request."""
    if event not in simulator.hints:
        graph, (_, value) = simulator.graph, simulator.label_of(event)
        if event >= 0:
            hint = type(graph.values.copy(graph.messages[event].value)).__name__
        else:
            hint = "" if value < 0 else render(graph.values.shown(graph.values.packed[value]))
        simulator.hints[event] = hint
    return simulator.hints[event]


def write_script(simulator: Simulator, trail: Sequence[LocalStep | Tick]) -> list[Cue]:
    graph, script = simulator.graph, list[Cue]()
    locals_, origins = list(graph.initial), dict[int, tuple[int, int]]()
    for number, step in enumerate(trail, start=1):
        if isinstance(step, Tick):
            script.append(Cue(number, 0, "tick", *step))
            locals_ = simulator.after_tick(step, locals_, [*origins]) or locals_
            continue
        action, event = simulator.label_of(step.event).action, step.event
        outcome = simulator.admitted(
            simulator.steps(step.source, event), locals_, [*origins]
        ).index(step)
        if event >= 0:
            (cause, choice), sender = origins[event], graph.messages[event].source
        else:
            cause, choice, sender = 0, simulator.stimuli(step.source)[action].index(event), -1
        script.append(
            Cue(number, step.node, action, choice, outcome, cause, sender, _hint(simulator, event))
        )
        locals_[step.node] = step.target
        recipients = [graph.messages[x].to for x in step.sends]
        for i, message in enumerate(step.sends):
            origins.setdefault(message, (number, recipients[:i].count(recipients[i])))
    return script


def play(
    simulator: Simulator, script: Sequence[Cue], *, thorough: bool = False, lenient: bool = False
) -> Played:
    """Take those steps of a script that are possible, and judge the last.

    A ``thorough`` replay judges each, and ends at the first that fails. If a message has not been
    sent, a ``lenient`` one takes the latest of its class from the same sender.
    """
    player = _Player(simulator, lenient=lenient)
    states = [player.state()]
    failure = simulator.judge_state(player.locals, ()) if thorough else None
    for cue in script:
        if failure is None and player.take(cue):
            if thorough or simulator.step_invariants:
                states.append(player.state())
            if simulator.graph.errors and simulator.graph.error_of(player.locals[cue.node]):
                failure = ERROR
            elif thorough:
                failure = player.judge(states)
    return Played(player.trail, states, failure or player.judge(states))


class _Player:
    def __init__(self, simulator: Simulator, *, lenient: bool) -> None:
        self._simulator, self._lenient = simulator, lenient
        self.locals, self.trail = list(simulator.graph.initial), list[LocalStep | Tick]()
        self._sent, self._sent_by = list[int](), dict[int, Sequence[int]]()

    def state(self) -> ClusterState:
        return ClusterState(tuple(self.locals), frozenset(self._sent))

    def judge(self, states: Sequence[ClusterState]) -> str | None:
        simulator = self._simulator
        if (
            simulator.step_invariants
            and states[1:]
            and (name := simulator.judge_step(*states[-2:]))
        ):
            return name
        return simulator.judge_state(self.locals, self._sent)

    def _find_event(self, cue: Cue) -> int | None:
        simulator, messages = self._simulator, self._simulator.graph.messages
        if cue.action == "receive":
            options = [x for x in self._sent_by.get(cue.cause, ()) if messages[x].to == cue.node]
        else:
            options = simulator.stimuli(self.locals[cue.node]).get(cue.action, [])
        chosen = options[cue.choice : cue.choice + 1]
        if not cue.hint:
            return next(iter(chosen), None)
        if self._lenient and not options:
            options = [x for x in reversed(self._sent) if messages[x][:2] == (cue.sender, cue.node)]
        alike = (x for x in (*chosen, *options) if _hint(simulator, x) == cue.hint)
        return next(alike, options[-1] if options and cue.action != "receive" else None)

    def take(self, cue: Cue) -> bool:
        simulator = self._simulator
        if cue.node >= len(self.locals):
            return False
        if cue.action == "tick":
            tick = Tick(cue.choice, cue.outcome)
            if not simulator.graph.ticks_ms or not tick.ms:
                return False
            if (after := simulator.after_tick(tick, self.locals, self._sent)) is not None:
                self.locals = after
                self.trail.append(tick)
            return after is not None
        if (event := self._find_event(cue)) is None:
            return False
        steps = simulator.admitted(
            simulator.steps(self.locals[cue.node], event), self.locals, self._sent
        )
        if steps:
            step = steps[min(cue.outcome, len(steps) - 1)]
            self.locals[cue.node], self._sent_by[cue.number] = step.target, step.sends
            self._sent += step.sends
            self.trail.append(step)
        return bool(steps)
