"""Run the handler of a step once more, to learn what the states of a behaviour do not tell.

That is every message that it sends, also one that was sent before, and for a variant each call in
which a changed method does something other than its base. This is a best effort for the reader: a
step that does not lead to the recorded state again tells nothing, and no verdict depends on it.
"""

from __future__ import annotations

import inspect
import logging
import random
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, redirect_stderr, redirect_stdout, suppress
from enum import IntEnum
from io import StringIO
from pathlib import Path
from types import CodeType, FrameType, FunctionType, MethodType
from typing import Any, NamedTuple

from ...spec.lang.callees import names_in
from ...spec.lang.mutable_values import thaw_value
from ...spec.lang.node import Node, hosted_by, recovered
from ...spec.lang.nodes.life_cycle import field_hints, find_mistyped_part, nested_hints
from ...spec.lang.nodes.objects import copy_graph
from ...spec.lang.source import class_span, member_span
from .counterexample import Step
from .node_steps import HANDLERS
from .node_values import declared_type, format_fields, format_value
from .value_formatting import record_fields, render
from .variant_change import Override, change_of

__all__ = [
    "Departure",
    "Impact",
    "Replayed",
    "Trial",
    "holds_at_node",
    "impact_in_step",
    "replay_step",
    "retake_steps",
    "trace_step",
]

MOST_DIFFERENCES = 2
"""Of one call, so that its mark stays short."""


class Departure(NamedTuple):
    """What a variant does and its base would not. ``subject`` is the changed method or field, which
    stands in ``line`` of ``file``. ``names`` are the attributes that it concerns. ``depth`` counts
    the variant's own classes before the one that has the method."""

    subject: str
    file: str
    line: int
    difference: str
    names: frozenset[str]
    depth: int = 0

    @property
    def text(self) -> str:
        return f"{self.subject} ({Path(self.file).name}:{self.line}) {self.difference}"


class Replayed(NamedTuple):
    """``sent`` has the recipient and the text of each message."""

    sent: list[tuple[Any, str]]
    departures: list[Departure]


def replay_step(
    action: str, arguments: Mapping[str, Any], before: Mapping[Any, Any], after: Any
) -> Replayed | None:
    """Call it inside the universe. ``before`` has all nodes, and ``after`` is the one that acts.
    Without ``after``, the step is only tried, and may lead to any state."""
    with suppress(Exception, SystemExit), _without_side_effects():
        node, recorder = _revive(before[arguments["node"]]), _Recorder(list(before))
        watcher = _Watcher(type(node), recorder)
        if action == "restart":
            watcher.departures += _compare_durability(node)
        with watcher.watching():
            node = _take_step(node, action, arguments, recorder)
        if after is None or format_fields(node) == format_fields(after):
            return Replayed(recorder.sent, list(dict.fromkeys(watcher.departures)))
    return None


def trace_step(
    action: str, arguments: Mapping[str, Any], before: Mapping[Any, Any], after: Any
) -> dict[CodeType, set[int]]:
    """Return the methods of the node that a step calls, in that order, and their lines that ran."""
    with suppress(Exception, SystemExit), _without_side_effects():
        node, ran = _revive(before[arguments["node"]]), dict[CodeType, set[int]]()
        members = (x for cls in type(node).__mro__ if cls is not Node for x in vars(cls).items())
        functions = (getattr(x, "fget", x) for name, x in members if not name.startswith("__"))
        methods = {x.__code__ for x in functions if isinstance(x, FunctionType)}

        def observe(frame: FrameType, event: str, _: object) -> Any:
            if frame.f_code not in methods:
                return None
            ran.setdefault(frame.f_code, set()).update([frame.f_lineno] * (event == "line"))
            return observe

        previous = sys.gettrace()
        sys.settrace(observe)
        try:
            node = _take_step(node, action, arguments, _Recorder(list(before)))
        finally:
            sys.settrace(previous)
        if format_fields(node) == format_fields(after):
            return ran
    return {}


class Impact(IntEnum):
    """How much a changed method alters a whole step."""

    NONE = 0
    """For example, the vote is refused for another reason anyway."""
    SLIGHT = 1
    """Only fields that the variant adds, and timers whose delays are ignored."""
    PLAIN = 2


def impact_in_step(
    departure: Departure, action: str, arguments: Mapping[str, Any], before: Mapping[Any, Any]
) -> Impact:
    """Take a step with the changed method, and with the base's in its place. The impact is plain if
    that cannot be tried."""
    with suppress(Exception, SystemExit), _without_side_effects():
        results, essentials = [], []
        for is_restored in (False, True):
            node, recorder = _revive(before[arguments["node"]]), _Recorder(list(before))
            change, name = change_of(type(node)), departure.subject
            is_method = isinstance(inspect.getattr_static(node, name), FunctionType)
            if change is None or action == "restart" or not is_method:
                return Impact.PLAIN
            if is_restored:
                vars(node)[name] = MethodType(change.list_overrides()[name].original, node)
            _take_step(node, action, arguments, recorder)
            vars(node).pop(name, None)
            fields, effects = format_fields(node), recorder.effects
            results.append((fields, effects))
            if getattr(node, "max_drift_percent", None) is None:
                effects = [x for x in effects if not x.startswith("set timer ")]
            owner = next(x for x in type(node).__mro__ if name in vars(x))
            inherited = {y for x in owner.__bases__ for y in field_hints(x)}
            essentials.append(({k: x for k, x in fields.items() if k in inherited}, effects))
        if essentials[0] == essentials[1]:
            return Impact.NONE if results[0] == results[1] else Impact.SLIGHT
    return Impact.PLAIN


class Trial(NamedTuple):
    """What a node does in one step of :func:`retake_steps`, and its fields after that."""

    sent: list[tuple[Any, str]]
    effects: list[str]
    fields: dict[str, str]


def retake_steps(steps: Sequence[Step], before: Mapping[Any, Any], kept: str = "") -> list[Trial]:
    """Give one node its inputs again, as if the field ``kept`` were durable. Return nothing if that
    is not possible."""
    with suppress(Exception, SystemExit), _without_side_effects():
        node, trials = _revive(before[steps[0].arguments["node"]]), list[Trial]()
        for step in steps:
            recorder = _Recorder(list(before))
            node = _take_step(node, step.action, step.arguments, recorder, kept)
            trials.append(Trial(recorder.sent, recorder.effects, format_fields(node)))
        return trials
    return []


def holds_at_node(stored: Any, test: str, universe: Any) -> bool:
    """Call a method without arguments on a node of a state. Return False if that fails."""
    with suppress(Exception, SystemExit), _without_side_effects(), universe:
        return bool(getattr(_revive(stored), test)())
    return False


def _revive(stored: Any) -> Any:
    """Return a live copy of a node in a state."""
    hints = field_hints(type(stored))
    node = object.__new__(type(stored))
    vars(node).update({name: _thaw(x, hints[name]) for name, x in record_fields(stored)[1:]})
    node.me = stored.me
    return node


def _take_step(
    node: Any, action: str, arguments: Mapping[str, Any], recorder: _Recorder, kept: str = ""
) -> Any:
    """Return the node after a step. **Errors** KeyError if that is no handler or draws a number."""
    if "draw" in arguments:
        raise KeyError(action)
    given = [
        x if name == "sender" else _thaw(x, declared_type(node, name))
        for name, x in arguments.items()
        if name != "node"
    ]
    if action == "restart":
        old, node = node, recovered(node)
        vars(node).update({kept: vars(old)[kept]} if kept else {})
    with hosted_by(recorder):
        getattr(node, HANDLERS[action])(*given)
    return node


def _thaw(value: Any, hint: Any) -> Any:
    """**Errors** TypeError for an object that a state keeps only in a form for display."""
    live = copy_graph(thaw_value(value, hint))
    if Any in nested_hints(hint) or find_mistyped_part(live, hint) is not None:
        raise TypeError(hint)
    return live


@contextmanager
def _without_side_effects() -> Iterator[None]:
    """Hide what the user's code prints, logs and draws."""
    state, level = random.getstate(), logging.root.manager.disable
    logging.disable()
    try:
        with redirect_stdout(StringIO()), redirect_stderr(StringIO()):
            yield
    finally:
        logging.disable(level)
        random.setstate(state)


def _compare_durability(node: Any) -> Iterator[Departure]:
    if (change := change_of(cls := type(node))) is None:
        return
    old, new = format_fields(node), format_fields(recovered(node))
    for name, base in change.list_weakened_fields().items():
        if old[name] != new[name]:
            at = member_span(cls, name) or class_span(cls)
            text = f"is lost; in {base} it is durable"
            yield Departure(name, at.file, at.line, text, frozenset({name}))


class _Recorder:
    """A host that describes each effect, as in ``send Vote(1) to s2``."""

    def __init__(self, ids: Sequence[Any]) -> None:
        self.ids = ids
        self.sent: list[tuple[Any, str]] = []
        self.effects: list[str] = []

    def send(self, node: Any, to: Any, message: Any) -> None:
        self.sent.append((to, format_value(message)))
        self.effects.append(f"send {format_value(message)} to {render(to)}")

    def broadcast(self, node: Any, message: Any) -> None:
        self.sent += [(to, format_value(message)) for to in self.ids]
        self.effects.append(f"broadcast {format_value(message)}")

    def set_timer(self, node: Any, timer: Any, delay_ms: int) -> None:
        self.effects.append(f"set timer {format_value(timer)} to {delay_ms} ms")

    def cancel_timer(self, node: Any, timer: Any) -> None:
        self.effects.append(f"cancel timer {format_value(timer)}")

    def output(self, node: Any, value: Any) -> None:
        self.effects.append(f"output {format_value(value)}")

    def reply(self, node: Any, result: Any) -> None:
        self.effects.append(f"reply {format_value(result)}")


class _Outcome(NamedTuple):
    """What a call returns, the node's fields after it, and its effects, all as text."""

    result: str
    fields: dict[str, str]
    effects: list[str]


class _Watcher:
    """Runs the base's method on a copy of the node whenever a changed method is called."""

    def __init__(self, cls: type[Any], recorder: _Recorder) -> None:
        self._recorder, self._change = recorder, change_of(cls)
        overrides = self._change.list_overrides().values() if self._change else ()
        self._originals = {x.own.__code__: x for x in overrides}
        self._open: list[tuple[_Outcome | None, int]] = []
        self.departures: list[Departure] = []

    @contextmanager
    def watching(self) -> Iterator[None]:
        """Unlike a wrapper, a profile function also sees properties, and the line of a return."""
        previous = sys.getprofile()
        if previous is not None or not self._originals:
            yield
            return
        sys.setprofile(self._observe)
        try:
            yield
        finally:
            sys.setprofile(None)

    def _observe(self, frame: FrameType, event: str, result: Any) -> None:
        if (override := self._originals.get(code := frame.f_code)) is None:
            return
        if event == "call":
            given = [frame.f_locals[x] for x in code.co_varnames[: code.co_argcount]]
            self._open.append((self._try(override.original, given), len(self._recorder.effects)))
        elif event == "return":
            expected, known = self._open.pop()
            if expected is None:
                return
            fields = format_fields(frame.f_locals[code.co_varnames[0]])
            actual = _Outcome(format_value(result), fields, self._recorder.effects[known:])
            self._compare(frame, override, actual, expected)

    def _try(self, method: Callable[..., Any], given: list[Any]) -> _Outcome | None:
        given, recorder = copy_graph(given), _Recorder(self._recorder.ids)
        try:
            with hosted_by(recorder):
                result = method(*given)
        except Exception:  # the base does not know this input
            return None
        return _Outcome(format_value(result), format_fields(given[0]), recorder.effects)

    def _compare(
        self, frame: FrameType, override: Override, actual: _Outcome, expected: _Outcome
    ) -> None:
        assert self._change is not None
        code, (_, original, base), own = frame.f_code, override, self._change.own
        parent = next((x for x in own[1:] if x.__name__ == base), None)
        compared = self._change.base_fields if parent is None else field_hints(parent)
        changed = [x for x in compared if actual.fields[x] != expected.fields[x]]
        line = code.co_firstlineno
        if actual.result != expected.result:
            line = frame.f_lineno
            said = [f"returns {actual.result}; {base} returns {expected.result}"]
        else:
            fields = [
                f"leaves {x}={actual.fields[x]} ({base}: {expected.fields[x]})" for x in changed
            ]
            effects = _compare_effects(actual.effects, expected.effects, base)
            said = [*fields[:1], *effects, *fields[1:]]
        if said:
            text = " and ".join(said[:MOST_DIFFERENCES]) + ", ..." * bool(said[MOST_DIFFERENCES:])
            names = frozenset((*changed, *names_in(code), *names_in(original.__code__)))
            depth = next((i for i, x in enumerate(own) if code.co_name in vars(x)), 0)
            self.departures.append(
                Departure(code.co_name, code.co_filename, line, text, names, depth)
            )


def _compare_effects(actual: list[str], expected: list[str], base: str) -> list[str]:
    added, missing = sorted({*actual} - {*expected}), sorted({*expected} - {*actual})
    said = list[str]()
    for verb, _, rest in (x.partition(" ") for x in added):
        instead = f"would {missing.pop(0)}" if missing else "does not"
        said.append(f"{'replies' if verb == 'reply' else verb + 's'} {rest} ({base} {instead})")
    return said + [f"does not {x} ({base} does)" for x in missing]
