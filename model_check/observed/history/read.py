"""Read histories from files in the event format that Jepsen made common.

::

    {"process": 0, "type": "invoke", "f": "write", "key": "x", "value": 1}
    {"process": 1, "type": "invoke", "f": "read", "key": "x"}
    {"process": 0, "type": "ok", "f": "write"}
    {"process": 1, "type": "ok", "f": "read", "value": 1}

``invoke`` is a call. Of the answers, ``ok`` says that it was done (for what gives something back,
``value`` is that), ``fail`` that it was not, and ``info`` that nobody knows; a call that nothing
follows is as one with ``info``. After ``info`` a client goes on as another process.

| operation | called with | answered with |
|---|---|---|
| ``read``, ``dequeue`` | nothing | ``value``, null for nothing |
| ``write``, ``append``, ``enqueue`` | ``value`` | nothing |
| ``cas`` | ``value``, a pair: what is expected, what to write | ``result``, true if left out |

An answer may repeat the key and the value of its call, and not contradict them. A process that is
no number, and of which all events are ``info``, is a nemesis: as by Jepsen's checkers, it is passed
over. Each value may be a pair of a key and a value, as ``jepsen.independent`` has them
(:mod:`.pairs`).
"""

from __future__ import annotations

import itertools
import unicodedata
from collections.abc import Hashable
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from ....spec.lang.errors import UsageError
from .events import Event, Events, value_of
from .objects import SharedObject, UnknownOperation
from .operation import GIVE_BACK, SILENT, History, Operation, Value
from .pairs import Unclear, is_pair, look_ahead
from .values import same, shown

__all__ = ["MOST_EVENTS", "Event", "Recorded", "read_history", "recorded"]

TAKE = SILENT | {"cas"}
"""The operations that are called with a value."""

MOST_EVENTS = 10_000_000
"""A longer history is refused."""

TOO_MANY = f"a history has {MOST_EVENTS:,} events at most; check the keys one by one"


@dataclass(frozen=True, slots=True)
class Recorded:
    """The history in a file, and the number of its last line if that is truncated."""

    history: History
    cut: int | None


def read_history(path: Path) -> History:
    """Read the history in a file.

    **Errors** UsageError with file and line.
    """
    return recorded(path).history


def recorded(path: Path, shared: SharedObject | None = None) -> Recorded:
    """Read the history in a file, checking its operations against ``shared`` if that is given.

    **Errors** UsageError with file and line, also for an operation that the object does not have.
    """
    found = Events(path)
    if found.more_than(MOST_EVENTS):
        raise UsageError(f"{path}: {TOO_MANY}")
    events = iter(found)
    try:
        ahead, paired = look_ahead(events, MOST_EVENTS)
    except Unclear as error:
        raise UsageError(f"{path}:{error.line}: {error}") from None
    reader = _Reader(path, shared, paired)
    for line, event in itertools.chain(ahead, events):
        reader.add(line, event)
    return Recorded(reader.history(), found.cut)


def _name(said: Value) -> Value:
    """Normalise a name to NFC, since some systems write an accented letter as two characters."""
    if type(said) is str and not said.isascii():
        return unicodedata.normalize("NFC", said)
    return said


class _Call(msgspec.Struct):
    """A call that awaits its response, with the index of its operation and its arguments."""

    number: int
    line: int
    place: int
    f: str
    key: Value
    value: Value


@dataclass(slots=True)
class _Reader:
    """Pairs calls with their responses, and rejects inconsistent events."""

    path: Path
    shared: SharedObject | None
    paired: bool
    open: dict[Hashable, _Call] = field(default_factory=dict)
    given_up: dict[Hashable, int] = field(default_factory=dict)
    clients: set[Hashable] = field(default_factory=set)
    silent: dict[Hashable, int] = field(default_factory=dict)
    operations: list[Operation | None] = field(default_factory=list)
    events: int = 0
    place: int = 0  # position of the last event; its line, if there is one event per line

    def wrong(self, line: int, what: str) -> UsageError:
        return UsageError(f"{self.path}:{line}: {what}")

    def add(self, line: int, event: Event) -> None:
        self.events += 1
        if self.events > MOST_EVENTS:
            raise self.wrong(line, TOO_MANY)
        self.place = max(line, self.place + 1)
        process = _name(event.process)
        if event.type == "invoke":
            self.call(line, event, process)
            return
        call = self.open.pop(process, None)
        if call is None:
            if event.type != "info" or type(process) is not str or process in self.clients:
                raise self.wrong(line, f"process {process} is answered, and has called nothing")
            self.silent.setdefault(process, line)  # a nemesis, if it goes on so
            return
        if call.f != event.f:
            raise self.wrong(
                line,
                f"process {process} gets an answer to {event.f}, and has called {call.f} on line "
                f"{call.line}",
            )
        if event.type != "ok" and event.result is not msgspec.UNSET:
            raise self.wrong(line, f"only what is done has a result, and this is {event.type}")
        if event.type == "fail":
            self.operations[call.number] = None
        elif event.type == "info":
            self.given_up[process] = call.line
        else:
            key, value = self.parts(line, event)
            self.check_same(line, event, call, key, value)
            self.operations[call.number] = Operation(
                process,
                call.f,
                call.value,
                call.place,
                self.place,
                self.answer(line, event, value),
                call.key,
            )

    def call(self, line: int, event: Event, process: Hashable) -> None:
        f = event.f
        if process in self.open:
            call = self.open[process]
            raise self.wrong(
                line,
                f"process {process} calls {f} while its call of {call.f} on line {call.line} is "
                "open",
            )
        if process in self.given_up:
            raise self.wrong(
                line,
                f"process {process} did not learn what became of its call on line "
                f"{self.given_up[process]}: from there on it is to be another process",
            )
        if process in self.silent:
            at = self.silent[process]
            raise self.wrong(at, f"process {process} is answered, and has called nothing")
        if type(process) is str:
            self.clients.add(process)
        key, value = self.parts(line, event)
        self.check_call(line, event, value)
        found = Operation(process, f, value, self.place, key=key)
        if self.shared is not None:
            try:
                self.shared.check(found)
            except UnknownOperation as error:
                raise self.wrong(line, str(error)) from None
        self.open[process] = _Call(len(self.operations), line, self.place, f, key, value)
        self.operations.append(found)

    def parts(self, line: int, event: Event) -> tuple[Value, Value]:
        """Return the key and the value of an event; None for one that is absent."""
        if not self.paired:
            return _name(value_of(event.key)), value_of(event.value)
        if event.value is msgspec.UNSET and event.type == "ok":
            return None, None
        if not is_pair(event.value):
            raise self.wrong(
                line,
                "the value is not a key-value pair, but clients call with such pairs "
                "(jepsen.independent)",
            )
        key, value = event.value
        return _name(value_of(key)), value_of(value)

    def check_call(self, line: int, event: Event, value: Value) -> None:
        """Check that a call has exactly the arguments that its operation takes."""
        what = event.f
        if event.result is not msgspec.UNSET:
            raise self.wrong(line, f"{what} is called with a result, which only an answer has")
        if what in TAKE and event.value is msgspec.UNSET:
            raise self.wrong(line, f"{what} is called without a value")
        if what == "cas" and not is_pair(value):
            raise self.wrong(line, "the value of cas is a pair: what is expected, what to write")
        if what in GIVE_BACK and value is not None:
            raise self.wrong(line, f"{what} is called with a value, {shown(value)}; it takes none")

    def check_same(self, line: int, event: Event, call: _Call, key: Value, value: Value) -> None:
        """Check that the key and value of a response, where given, match those of its call."""
        called = f"and process {event.process} has called {event.f}"
        if key is not None and not same(key, call.key):
            of = "no key" if call.key is None else f"key {shown(call.key)}"
            raise self.wrong(
                line, f"the answer is of key {shown(key)}, {called} of {of} on line {call.line}"
            )
        if event.f in TAKE and value is not None and not same(value, call.value):
            hint = "; whether it wrote is its `result`" if event.f == "cas" else ""
            raise self.wrong(
                line,
                f"the answer is of value {shown(value)}, {called} with {shown(call.value)} on line "
                f"{call.line}{hint}",
            )

    def answer(self, line: int, event: Event, value: Value) -> Value:
        """Return the result of an operation from its ``ok`` event."""
        what, result = event.f, event.result
        if what in GIVE_BACK:
            if result is not msgspec.UNSET:
                raise self.wrong(line, f"the answer of {what} is its `value`, and not a `result`")
            if event.value is msgspec.UNSET:
                nothing = "nothing was there" if what == "dequeue" else "nothing was written"
                raise self.wrong(
                    line, f"{what} is answered without a value; if {nothing}, it is null"
                )
            return value
        if what != "cas" and result is not msgspec.UNSET:
            raise self.wrong(line, f"{what} gives nothing back, and has no result")
        if what == "cas" and result is not msgspec.UNSET and not isinstance(result, bool):
            raise self.wrong(line, f"the result of cas is true or false, not {result}")
        return result is not False if what == "cas" else None

    def history(self) -> History:
        return History(tuple(op for op in self.operations if op is not None))
