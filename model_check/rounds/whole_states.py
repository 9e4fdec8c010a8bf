"""Scripts for a cluster that tables of local steps cannot express, as one with its own actions.

The compiled step plays them. Plain Python then repeats a run on whole states of the cluster, which
confirms a counterexample and validates the compiled code.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any, NamedTuple

from ...spec.lang.errors import SpecError
from ...spec.lang.execute import Execution, Snapshot
from ...spec.lang.model import Model
from ...spec.lang.values import Universe
from ..answers.value_formatting import render, sort_key
from ..discovery.system_loading import Engine, build_transition_system
from ..explore.search import Path
from ..explore.system import Transition
from ..native.step import layout as at
from ..native.step.compiled_node import compile_steps
from ..native.step.linking import has_llvm
from ..native.step.program import ACTION_NAMES, ACTIONS
from .compiled_steps import CompiledSteps, Disagreement
from .instances import list_exceeded_constraints
from .kernel import memory as mem
from .sampler import Capacity, Event
from .scripts import OWN, Cue, Outcome
from .simulator import ERROR, Reading

__all__ = ["Repeated", "WholeStatePlayer"]

CAPACITY = Capacity(values=1 << 18, keys=1 << 10, heap_words=1 << 22)
"""Enough for the values of all attempts to shrink a run."""


class _Option(NamedTuple):
    """A payload of the kernel, with its action and its values in Python. ``hint`` is that of a
    :class:`Cue`."""

    payload: int
    action: str
    values: tuple[Any, ...]
    hint: str


class _Taken(NamedTuple):
    cue: Cue
    event: Event
    option: _Option


class Repeated(NamedTuple):
    """A run in plain Python, and the error of the step ``failing`` that would follow it."""

    path: Path
    error: SpecError | None = None
    failing: Transition | None = None


class WholeStatePlayer:
    """Plays scripts on a machine that has begun its search. Use it inside the model's universe."""

    def __init__(self, steps: CompiledSteps) -> None:
        self._steps, self._machine, self._words = steps, steps.machine, steps.words
        self._known: dict[tuple[int, int], _Option] = {}
        self._listed: dict[tuple[int, tuple[int, ...]], list[_Option]] = {}
        self._taken: list[_Taken] = []
        self._sent_by: dict[int, list[Event]] = {}

    @staticmethod
    def load(model: Model, universe: Universe, reading: Reading) -> WholeStatePlayer:
        """Return a player with a machine of its own. **Errors** SpecError, Unsupported."""
        program = compile_steps(model)
        steps = CompiledSteps(model, universe, reading, program, CAPACITY, is_native=has_llvm())
        steps.machine.call("mark_initial_state")
        return WholeStatePlayer(steps)

    def close(self) -> None:
        self._machine.close()

    # ------------------------------------------------------------------------------------ choices
    def _read_option(self, action: int, payload: int) -> _Option:
        if (option := self._known.get((action, payload))) is not None:
            return option
        steps, name, values = self._steps, ACTION_NAMES.get(action, ""), list[Any]()
        if action == at.OWN:
            number, *words = self._machine.items(payload)
            own = steps.program.own_actions[number]
            sorts, name = [x.sort for x in own.parameters], own.name
            values += map(steps.codec.decode, sorts, map(steps.values.decode, sorts, words))
        elif (sort := steps.program.payload_sorts.get(action)) is not None:
            values.append(steps.codec.decode(sort, steps.read_payload(action, payload)))
        is_message = action == at.RECEIVE
        hint = type(values[0]).__name__ if is_message else " ".join([name, *map(render, values)])
        self._known[action, payload] = _Option(payload, name, tuple(values), hint)
        return self._known[action, payload]

    def _list_options(self, cue: Cue) -> list[_Option]:
        """Return what a cue chooses from, in an order that is the same on every machine."""
        action, payloads = ACTIONS.get(cue.action, at.OWN), [0]
        if action == at.RECEIVE:
            payloads = [x.payload for x in self._sent_by.get(cue.cause, ()) if x.node == cue.node]
        elif action in (at.TIMEOUT, at.REQUEST, at.OWN):
            asked = range(len(self._steps.program.own_actions)) if action == at.OWN else [cue.node]
            lists = (self._machine.call("ask_program", action, x) for x in asked)
            payloads = [x for each in lists for x in self._machine.items(each)]
        if (key := (action, tuple(payloads))) not in self._listed:
            options = [self._read_option(action, x) for x in dict.fromkeys(payloads)]
            self._listed[key] = sorted(options, key=lambda x: (x.action, sort_key(x.values)))
        return self._listed[key]

    def _choose(self, cue: Cue) -> _Option | None:
        if cue.action == "tick":
            return _Option(cue.choice, "tick", (), "") if cue.choice else None
        options = self._list_options(cue)
        chosen = options[cue.choice : cue.choice + 1]
        if not cue.hint:
            return next(iter(chosen), None)
        alike = (x for x in (*chosen, *options) if x.hint == cue.hint)
        if cue.action == "receive":
            return next(alike, None)
        same_action = (x for x in reversed(options) if cue.hint.split()[0] == x.action)
        return next(alike, None) or next(same_action, None)

    # -------------------------------------------------------------------------------------- steps
    def _restart(self) -> None:
        self._machine.call("go_back_to", self._words[mem.ROOT])
        self._words[at.JUDGES_AGAIN] = True
        self._taken, self._sent_by = [], {0: self._list_sent(0)}

    def _list_sent(self, first: int) -> list[Event]:
        end = at.SENT + self._words[at.SENT_COUNT]
        return [*map(Event.unpack, self._words[at.SENT + first : end])]

    def _take(self, cue: Cue, option: _Option) -> bool:
        """Take a step, unless it is disabled. It may leave a failure in ``STATUS``."""
        action, sender, node = ACTIONS.get(cue.action, at.OWN), 0, cue.node
        if action == at.RECEIVE:
            sent = self._sent_by[cue.cause]
            sender = next(x.sender for x in sent if (x.node, x.payload) == (node, option.payload))
        event = Event(action, 0 if action == at.OWN else node, sender, option.payload)
        choice = cue.choice if action == at.TICK else self._list_options(cue).index(option)
        first = self._words[at.SENT_COUNT]
        status = self._machine.call("replay_admitted_step", event.pack(), cue.outcome)
        if status not in (0, at.ERROR, at.VIOLATED):
            self._words[at.STATUS] = 0
            return False
        if action == at.OWN:
            ids = self._steps.ids
            node = next((ids.index(x) for x in option.values if x in ids), 0)
        sender = sender if action == at.RECEIVE else -1
        cue = cue._replace(node=node, choice=choice, sender=sender, hint=option.hint)
        self._taken.append(_Taken(cue, event, option))
        self._sent_by[cue.number] = self._list_sent(first)
        return True

    def _name_failure(self) -> str | None:
        status, broken = self._words[at.STATUS], self._words[at.BROKEN]
        if status == at.VIOLATED:
            return self._steps.program.spec.properties[broken].name
        return ERROR if status == at.ERROR else None

    def play(
        self, script: Sequence[Cue], *, thorough: bool = False, lenient: bool = False
    ) -> Outcome:
        """See :func:`.scripts.play`."""
        self._restart()
        for cue in script:
            if thorough:
                self._machine.call("judge_current_state")
            if self._words[at.STATUS]:
                break
            if lenient and cue.action == "receive" and cue.cause not in self._sent_by:
                cue = cue._replace(cause=self._find_latest_cause(cue))  # noqa: PLW2901  # the same cue
            if cue.node < len(self._steps.ids) and (option := self._choose(cue)) is not None:
                self._take(cue, option)
        self._machine.call("judge_current_state")
        taken = [x.cue for x in self._taken]
        return Outcome(self._name_failure(), lambda: _renumber(taken))

    def _find_latest_cause(self, cue: Cue) -> int:
        for number, events in reversed(self._sent_by.items()):
            sent = (x.payload for x in events if (x.sender, x.node) == (cue.sender, cue.node))
            if any(self._read_option(at.RECEIVE, x).hint == cue.hint for x in sent):
                return number
        return cue.cause

    def write_script(self, trail: Sequence[tuple[Event, int]]) -> list[Cue]:
        """Return a run of this machine's search as a script. **Errors** Disagreement."""
        self._restart()
        causes = dict.fromkeys(self._sent_by[0], 0)
        for number, (event, draw) in enumerate(trail, start=1):
            cue = Cue(number, event.node, ACTION_NAMES.get(event.action, OWN))
            if event.action == at.TICK:
                cue = cue._replace(choice=event.payload, outcome=draw)
                option = _Option(event.payload, "tick", (), "")
            else:
                outcome = draw % self._steps.description.outcome_count
                cue = cue._replace(cause=causes.get(event, 0), outcome=outcome)
                option = self._read_option(event.action, event.payload)
            if not self._take(cue, option):
                raise Disagreement("a step of compiled code cannot be repeated")
            causes = dict.fromkeys(self._sent_by[number], number) | causes
        return [x.cue for x in self._taken]

    # ------------------------------------------------------------------------------- plain Python
    def repeat_in_python(self) -> Repeated:
        """Repeat the latest run, and compare each state with the machine's.

        **Errors** Disagreement.
        """
        taken, model = self._taken, self._steps.model
        if ticks := {x.event.payload for x in taken if x.event.action == at.TICK}:
            ticks |= {*model.constants["ticks_ms"]}
            model = replace(model, constants={**model.constants, "ticks_ms": frozenset(ticks)})
        execution = Execution(model)
        self._restart()
        state = next(execution.initial())
        path = Path(state)
        for cue, event, option in taken:
            status = self._machine.call("replay_step", event.pack(), cue.outcome)
            choices = self._list_arguments(cue, event, option)
            try:
                if status:  # the machine's state is then incomplete
                    _raise_error_of_step(model, execution, state, option.action, choices)
                step = (
                    None
                    if status
                    else self._find_same_step(execution, state, option.action, choices)
                )
            except SpecError as error:
                return Repeated(path, error, Transition(option.action, choices[0], state))
            if step is None:
                raise Disagreement(f"compiled code and Python differ in a step `{option.action}`")
            target: Any = step.target  # a snapshot
            path, state = path.extended_by(step), target
        return Repeated(path)

    def _list_arguments(self, cue: Cue, event: Event, option: _Option) -> list[tuple[Any, ...]]:
        """The cluster model has one draw for each outcome, where compiled code takes any."""
        ids = self._steps.ids
        if event.action == at.OWN:
            return [option.values]
        if event.action == at.TICK:
            fast = frozenset(x for i, x in enumerate(ids) if cue.outcome >> i & 1)
            return [(event.payload, fast)]
        senders = [ids[event.sender]] if event.action == at.RECEIVE else []
        given = (ids[event.node], *senders, *option.values)
        action = next(x for x in self._steps.program.spec.actions if x.name == option.action)
        if len(action.parameters) == len(given):
            return [given]
        return [(*given, x) for x in range(cue.outcome, -1, -1)]

    def _find_same_step(
        self, execution: Execution, state: Snapshot, action: str, choices: list[tuple[Any, ...]]
    ) -> Transition | None:
        compiled = self._steps.read_state()
        for arguments in choices:
            target = execution.take(state, action, arguments)
            if target is not None and tuple(self._steps.codec.encode_state(target)) == compiled:
                return Transition(action, arguments, target)
        return None

    def list_exceeded(self, script: Sequence[Cue]) -> list[str]:
        self.play(script, thorough=True)
        execution, snapshots = Execution(self._steps.model), list[Any]()
        with suppress(Disagreement):  # the confirmation reports it
            snapshots += self.repeat_in_python().path.states()[:-1]
        return list_exceeded_constraints(execution.protocol, [*map(execution.thaw, snapshots)])


def _raise_error_of_step(
    model: Model, execution: Execution, state: Snapshot, action: str, choices: list[tuple[Any, ...]]
) -> None:
    """Find out why compiled code has failed. Plain Python goes on after some errors, such as a tie
    in ``min``, which only the interpreter reports."""
    for arguments in choices:
        execution.take(state, action, arguments)
    system: Any = build_transition_system(model, Engine.INTERPRET)
    system.successors(system.encode(state))


def _renumber(script: Sequence[Cue]) -> list[Cue]:
    numbers = {x.number: i for i, x in enumerate(script, start=1)}
    return [x._replace(number=numbers[x.number], cause=numbers.get(x.cause, 0)) for x in script]
