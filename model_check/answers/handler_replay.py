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
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from io import StringIO
from pathlib import Path
from types import CodeType, FrameType, FunctionType
from typing import Any, NamedTuple

from ...spec.lang.callees import names_in
from ...spec.lang.mutable_values import thaw_value
from ...spec.lang.node import Node, durable_fields, hosted_by, recovered
from ...spec.lang.nodes.life_cycle import field_hints, find_mistyped_part, nested_hints
from ...spec.lang.nodes.objects import copy_graph
from ...spec.lang.source import class_span, member_span
from .node_steps import HANDLERS
from .node_values import declared_type, format_fields, format_value
from .value_formatting import record_fields, render

__all__ = ["Departure", "Replayed", "base_of", "replay_step"]

MOST_DIFFERENCES = 2
"""Of one call, so that its mark stays short."""


class Departure(NamedTuple):
    """What a variant does and its base would not. ``subject`` is the changed method or field, which
    stands in ``line`` of ``file``. ``names`` are the attributes that it concerns."""

    subject: str
    file: str
    line: int
    difference: str
    names: frozenset[str]

    @property
    def text(self) -> str:
        return f"{self.subject} ({Path(self.file).name}:{self.line}) {self.difference}"


class Replayed(NamedTuple):
    """``sent`` has the recipient and the text of each message."""

    sent: list[tuple[Any, str]]
    departures: list[Departure]


def base_of(cls: type[Any]) -> type[Any] | None:
    """Return the node class that a variant changes: the first of another file, or its parent."""
    bases = [x for x in cls.__mro__[1:] if issubclass(x, Node) and x is not Node]
    return next((x for x in bases if x.__module__ != cls.__module__), bases[0] if bases else None)


def replay_step(
    action: str, arguments: Mapping[str, Any], before: Mapping[Any, Any], after: Any
) -> Replayed | None:
    """Call it inside the universe. ``before`` has all nodes, and ``after`` is the one that acts."""
    if action not in HANDLERS or "draw" in arguments:
        return None
    try:
        with _without_side_effects():
            return _replay(action, arguments, before, after)
    except (Exception, SystemExit):  # the step is shown without marks
        return None


def _replay(
    action: str, arguments: Mapping[str, Any], before: Mapping[Any, Any], after: Any
) -> Replayed | None:
    stored = before[arguments["node"]]
    hints = field_hints(type(stored))
    node = object.__new__(type(stored))
    vars(node).update({name: _thaw(x, hints[name]) for name, x in record_fields(stored)[1:]})
    node.me = stored.me
    given = [
        x if name == "sender" else _thaw(x, declared_type(stored, name))
        for name, x in arguments.items()
        if name != "node"
    ]
    recorder = _Recorder(list(before))
    watcher = _Watcher(type(node), recorder)
    if action == "restart":
        watcher.departures += _compare_durability(node)
        node = recovered(node)
    with hosted_by(recorder), watcher.watching():
        getattr(node, HANDLERS[action])(*given)
    if format_fields(node) != format_fields(after):
        return None
    return Replayed(recorder.sent, list(dict.fromkeys(watcher.departures)))


def _thaw(value: Any, hint: Any) -> Any:
    """**Errors** TypeError for an object that a state keeps only in a form for display."""
    live = copy_graph(thaw_value(value, hint))
    if Any in nested_hints(hint) or find_mistyped_part(live, hint) is not None:
        raise TypeError(hint)
    return live


@contextmanager
def _without_side_effects() -> Iterator[None]:
    state, level = random.getstate(), logging.root.manager.disable
    logging.disable()
    try:
        with redirect_stdout(StringIO()), redirect_stderr(StringIO()):
            yield
    finally:
        logging.disable(level)
        random.setstate(state)


def _compare_durability(node: Any) -> Iterator[Departure]:
    cls, base = type(node), base_of(type(node))
    if base is None:
        return
    old, new = format_fields(node), format_fields(recovered(node))
    for name in durable_fields(base):
        if old[name] != new[name]:
            at = member_span(cls, name) or class_span(cls)
            text = f"is lost; in {base.__name__} it is durable"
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
        self._recorder, self._base = recorder, base_of(cls)
        self._originals: dict[CodeType, FunctionType] = {}
        self._open: list[tuple[_Outcome | None, int]] = []
        self.departures: list[Departure] = []
        if self._base is None:
            return
        for name in dir(self._base):
            own, original = _find_function(cls, name), _find_function(self._base, name)
            if own and original and own is not original and not name.startswith("__"):
                self._originals[own.__code__] = original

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
        if (original := self._originals.get(code := frame.f_code)) is None:
            return
        if event == "call":
            given = [frame.f_locals[x] for x in code.co_varnames[: code.co_argcount]]
            self._open.append((self._try(original, given), len(self._recorder.effects)))
        elif event == "return":
            expected, known = self._open.pop()
            if expected is None:
                return
            fields = format_fields(frame.f_locals[code.co_varnames[0]])
            actual = _Outcome(format_value(result), fields, self._recorder.effects[known:])
            self._compare(frame, original, actual, expected)

    def _try(self, method: Callable[..., Any], given: list[Any]) -> _Outcome | None:
        given, recorder = copy_graph(given), _Recorder(self._recorder.ids)
        try:
            with hosted_by(recorder):
                result = method(*given)
        except Exception:  # the base does not know this input
            return None
        return _Outcome(format_value(result), format_fields(given[0]), recorder.effects)

    def _compare(
        self, frame: FrameType, original: FunctionType, actual: _Outcome, expected: _Outcome
    ) -> None:
        assert self._base is not None
        code, base = frame.f_code, self._base.__name__
        changed = [x for x in field_hints(self._base) if actual.fields[x] != expected.fields[x]]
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
            self.departures.append(Departure(code.co_name, code.co_filename, line, text, names))


def _compare_effects(actual: list[str], expected: list[str], base: str) -> list[str]:
    added, missing = sorted({*actual} - {*expected}), sorted({*expected} - {*actual})
    said = list[str]()
    for verb, _, rest in (x.partition(" ") for x in added):
        instead = f"would {missing.pop(0)}" if missing else "does not"
        said.append(f"{'replies' if verb == 'reply' else verb + 's'} {rest} ({base} {instead})")
    return said + [f"does not {x} ({base} does)" for x in missing]


def _find_function(cls: type[Any], name: str) -> FunctionType | None:
    """Return a plain method or the getter of a property."""
    member = inspect.getattr_static(cls, name, None)
    member = member.fget if isinstance(member, property) else member
    if not isinstance(member, FunctionType) or member.__code__.co_flags & inspect.CO_GENERATOR:
        return None
    return member
