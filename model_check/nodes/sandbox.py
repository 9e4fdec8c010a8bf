"""Give running node code the model's clock and random draws, capture its prints, and stop its I/O.

While the guards are installed, they stand in place of functions of the standard library. Outside a
handler each calls the real function. This finds mistakes; it does not confine hostile code.
"""

from __future__ import annotations

import ast
import datetime
import io
import os
import random
import sys
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from contextvars import ContextVar
from functools import cache, partial, partialmethod
from types import BuiltinFunctionType, CodeType, FrameType, MethodType, MethodWrapperType
from typing import Any, NoReturn

from ...spec.lang.errors import Span, SpecError
from ...spec.lang.nodes.draws import delay_calls
from ...spec.lang.nodes.life_cycle import is_user_module
from ...spec.lang.nodes.random_outcomes import MAX_OUTCOMES
from ...spec.lang.nodes.shapes import SEEDED, Unique, describe_class, shape_of
from ...spec.lang.source import tree_of
from . import iteration_orders
from .effects import Surroundings

__all__ = [
    "ASYNCIO_ADVICE",
    "Refused",
    "Sandbox",
    "may_read_clock",
    "guard_callee",
    "installing_guards",
    "is_asynchronous",
    "substitute",
]

WALL_ORIGIN_S, MONOTONIC_ORIGIN_S = 1 << 30, 1 << 12
"""The first readings. As on real machines, the monotonic clocks of two nodes are far apart."""
CLOCKS = ("time", "monotonic", "perf_counter", "clock_gettime")
EXTREMES = (0.0, 1.0)
BELOW_ONE = 1 - 2**-20
MOST_DRAWS = 200
"""A call that draws more often presumably repeats a draw until it likes the result."""

OUTSIDE = {
    "builtins": ("open", "input"),
    "io": ("open",),
    "_thread": ("start_new_thread",),
    "threading": ("Thread.start",),
    "socket": ("socket.__init__", "getaddrinfo", "gethostbyname", "gethostname", "socketpair"),
    "select": ("select",),
    "signal": ("signal", "alarm", "setitimer"),
    "subprocess": ("Popen.__init__",),
    "sqlite3": ("connect",),
    "uuid": ("uuid1", "uuid4"),
    "random": ("_urandom",),
    "time": ("process_time", "thread_time"),
    "os": tuple(
        name
        for name, x in vars(os).items()
        if isinstance(x, BuiltinFunctionType) and name not in ("fspath", "strerror", "cpu_count")
    ),
}
"""The functions that no handler may call, by module."""
ASYNCIO_ADVICE = (
    "keep only the node's inputs, and replay them on a new event loop without sockets in each "
    'handler: see "Wrap a library that uses asyncio" in the manual (docs/how_to/library.md)'
)
INFRASTRUCTURE = frozenset({"importlib", "_frozen_importlib", "linecache", "weakref", "coverage"})
"""What these modules do in the middle of a handler is not a part of it."""
PASSING_ON = __name__, iteration_orders.__name__
"""Our modules that make a call for a handler."""


class Refused(BaseException):
    """Ends a call that has left the model. A library's ``except Exception`` does not catch it."""


class _Capture(Unique, io.TextIOBase):
    def write(self, text: str) -> int:
        if (sandbox := _active.get()) is not None:
            sandbox.printed.append(text)
        return len(text)


_active: ContextVar[Sandbox | None] = ContextVar("sandbox", default=None)
_CAPTURE: Any = _Capture()


class Sandbox:
    """Runs the calls of one model. ``samples`` are the declared fractions of a wide draw's range.

    ``omission`` is set once the model has left out a reading or a draw that can really occur, and
    the user has not asked for that. A violation is then still real, but nothing holds.
    """

    def __init__(
        self,
        error: Callable[[str, str, Span | None], SpecError],
        samples: Sequence[float] | None,
        *,
        is_timed: bool,
    ) -> None:
        self._error, self.samples, self._is_timed = error, samples, is_timed
        self.printed: list[str] = []
        self.omission: SpecError | None = None
        self.readings_ms: set[int] = set()
        self.clocks_read: set[str] = set()
        """``wall`` and ``monotonic``, once a handler has read such a clock."""
        self._refusal: SpecError | None = None
        self._around: Surroundings | None = None
        self._draws = 0

    def run(self, around: Surroundings | None, function: Callable[..., Any], *given: Any) -> Any:
        """Call a function; without surroundings, it has one outcome. **Errors** SpecError."""
        self._around, self._draws, self.printed = around, 0, []
        streams, token = (sys.stdout, sys.stderr, sys.stdin), _active.set(self)
        sys.stdout, sys.stderr, sys.stdin = _STREAMS
        try:
            return function(*given)
        finally:
            sys.stdout, sys.stderr, sys.stdin = streams
            _active.reset(token)
            refusal, self._refusal = self._refusal, None
            if refusal is not None:
                raise refusal.with_traceback(None) from None

    def _describe(self, problem: str, advice: str) -> SpecError:
        if (frame := _find_user_frame()) is None:
            return self._error(problem, advice, None)
        at = _span_at(frame.f_code, frame.f_lasti)
        return self._error(f"{problem} in {frame.f_code.co_name}()", advice, at)

    def refuse(self, problem: str, advice: str) -> NoReturn:
        self._refusal = self._refusal or self._describe(problem, advice)
        raise Refused

    def _omit(self, problem: str, advice: str) -> None:
        self.omission = self.omission or self._describe(problem, advice)

    def read_clock_ms(self, name: str, *, is_wall: bool) -> int:
        around = self._around
        if (ms := None if around is None else around.read_clock_ms()) is None:
            self._omit(
                f"reads the clock through `{name}`",
                "write `max_drift_percent = 10` and `now: int = 0` in the node class, and its "
                "handlers get the model's clock; or only `now`, and advance that yourself",
            )
        self.readings_ms.add(ms or 0)
        self.clocks_read.add("wall" if is_wall else "monotonic")
        place = 0 if around is None else around.place
        return 1000 * (WALL_ORIGIN_S if is_wall else MONOTONIC_ORIGIN_S * (1 + place)) + (ms or 0)

    def _choose(self, count: int) -> int:
        self._draws += 1
        if self._draws > MOST_DRAWS:
            self.refuse("draws random numbers without end", "choose once among the valid results")
        if count > 1 and self._around is not None and self._around.may_draw:
            return self._around.draw_below(count)
        if count > 1:
            self._omit("draws a random number outside a handler", "draw it in on_start()")
        return 0

    def _is_ignored_delay(self) -> bool:
        frame = None if self._is_timed else _find_user_frame()
        return frame is not None and _is_in_delay(frame.f_code, frame.f_lasti)

    def draw_fraction(self) -> float:
        if self._is_ignored_delay():
            return 0.0
        if self.samples is None:
            self._omit(
                "reads a random source through `random`, with too many results to try,",
                "write `random_samples = (0.0, 1.0)` in the cluster, to try only these fractions "
                "of its range; or use random.choice()",
            )
        samples = self.samples or EXTREMES
        return min(float(samples[self._choose(len(samples))]), BELOW_ONE)

    def draw_below(self, count: int) -> int:
        if count > MAX_OUTCOMES:
            return count * int(self.draw_fraction() * 2**20) >> 20
        return 0 if self._is_ignored_delay() else self._choose(count)


# ------------------------------------------------------------------------------------- frames
def _find_user_frame() -> FrameType | None:
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and frame.f_code is not Sandbox.run.__code__:
        if is_user_module(frame.f_globals.get("__name__", "")):
            return frame
        frame = frame.f_back
    return None


def _is_called_by_node(frame: FrameType | None) -> bool:
    """Whether a call is a handler's own, and not that of an import, a finaliser or a signal."""
    is_own = False
    while frame is not None and frame.f_code is not Sandbox.run.__code__:
        module = frame.f_globals.get("__name__", "")
        if module.partition(".")[0] in INFRASTRUCTURE or frame.f_code.co_name == "__del__":
            return False
        is_own = is_own or is_user_module(module)
        if not is_own and module not in PASSING_ON and module.startswith("ballotproof."):
            return False
        frame = frame.f_back
    return is_own


def _span_at(code: CodeType, instruction: int) -> Span | None:
    line, last, first, end = [*code.co_positions()][instruction // 2]
    if line is None or code.co_filename == "<string>":
        return None
    return Span(code.co_filename, line, first or 0, last or line, end or 0)


@cache
def _is_in_delay(code: CodeType, instruction: int) -> bool:
    """Whether a call's result only becomes the delay of a timer."""
    if "set_timer" not in code.co_names or (at := _span_at(code, instruction)) is None:
        return False
    functions = (x for x in ast.walk(tree_of(at.file)) if isinstance(x, ast.FunctionDef))
    delays = (y for x in functions if x.name == code.co_name for y in delay_calls(x))
    calls = (y for x in delays for y in ast.walk(x) if isinstance(y, ast.Call))
    return any((x.end_lineno, x.end_col_offset) == (at.end_line, at.end_column) for x in calls)


# ------------------------------------------------------------------------------------- guards
class _Guard(Unique):
    """Stands for ``real``. In a handler it calls ``model`` with the sandbox and ``real`` first."""

    def __init__(self, real: Any, model: Callable[..., Any]) -> None:
        self.real, self._model, self.__name__ = real, model, getattr(real, "__name__", "")
        self.__wrapped__ = real

    def __call__(self, /, *given: Any, **named: Any) -> Any:
        if (sandbox := _active.get()) is None or not _is_called_by_node(sys._getframe(1)):
            return self.real(*given, **named)
        return self._model(sandbox, self.real, *given, **named)

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        is_bound = instance is not None and hasattr(type(self.real), "__get__")
        return MethodType(self, instance) if is_bound else self

    def __eq__(self, other: object) -> bool:
        return other is self or other is self.real  # for sets such as `os.supports_fd`

    def __hash__(self) -> int:
        return hash(self.real)

    def __repr__(self) -> str:
        return f"<{self.__name__}>"


class _Tripwire(Unique):
    """Stands for a shared object whose state cannot be watched. A handler must not use it."""

    def __init__(self, real: Any, name: Callable[[], str]) -> None:
        vars(self).update(_real=real, _name=name)

    def __getattr__(self, attribute: str) -> Any:
        if (sandbox := _active.get()) is not None:
            what = "an iterator" if isinstance(self._real, Iterator) else "an object"
            sandbox.refuse(
                f"uses {what} outside the node, `{self._name()}` of the class "
                f"{describe_class(type(self._real))},",
                ASYNCIO_ADVICE
                if is_asynchronous(self._real)
                else "keep all that it depends on in fields",
            )
        return getattr(self._real, attribute)

    def _forward(self, method: str, /, *given: Any, **named: Any) -> Any:
        return self.__getattr__(method)(*given, **named)


for _name in "call setattr next iter len contains getitem setitem enter exit".split():  # noqa: SIM905
    setattr(_Tripwire, f"__{_name}__", partialmethod(_Tripwire._forward, f"__{_name}__"))
_STREAMS: Any = _CAPTURE, _CAPTURE, _Tripwire(sys.__stdin__, lambda: "sys.stdin")


def is_asynchronous(value: object) -> bool:
    """Return whether an object is a coroutine, or a loop, task, future or handle of asyncio."""
    kinds = (describe_class(x) for x in type(value).__mro__)
    return isinstance(value, Awaitable | AsyncIterator) or any(
        x.startswith("asyncio.") for x in kinds
    )


def _list_frames_of_asyncio() -> Iterator[FrameType]:
    """Yield the calls inside asyncio that lead from the node's own code to the current call."""
    frame, user = sys._getframe(1), _find_user_frame()
    while frame is not user and frame.f_back is not None:
        if frame.f_globals.get("__package__") == "asyncio":
            yield frame
        frame = frame.f_back


def _refuse_call(name: str, sandbox: Sandbox, /, *_: Any, **__: Any) -> NoReturn:
    advice = "replace that part with send(), set_timer(), a Durable field or a counter"
    for frame in _list_frames_of_asyncio():
        advice = ASYNCIO_ADVICE
        if frame.f_code.co_name == "_make_self_pipe":
            frame.f_locals["self"]._closed = True  # or the half-made loop prints a traceback
    sandbox.refuse(f"uses the operating system through `{name.removesuffix('.__init__')}`", advice)


def _read_clock(sandbox: Sandbox, real: Any, *clock: int) -> float:
    name = real.__name__
    is_wall = name in ("time", "time_ns") or clock == (getattr(time, "CLOCK_REALTIME", None),)
    ms = sandbox.read_clock_ms(name, is_wall=is_wall)
    return ms * 1_000_000 if name.endswith("_ns") else ms / 1000


def _convert_time(sandbox: Sandbox, real: Any, seconds: float | None = None) -> Any:
    if seconds is None:
        seconds = sandbox.read_clock_ms(real.__name__, is_wall=True) / 1000
    return real(seconds)


def _sleep(sandbox: Sandbox, _: Any, seconds: float) -> None:
    if seconds > 0:
        sandbox.refuse("waits through `time.sleep`", "call set_timer(), and go on in on_timeout()")


def _seed(_: Sandbox, real: Any, rng: Any, a: Any = None, version: int = 2) -> None:
    if a is not None:
        real(rng, a, version)
        setattr(rng, SEEDED, True)


def _draw(model: Any, sandbox: Sandbox, real: Any, rng: Any, /, *given: Any, **named: Any) -> Any:
    return real(rng, *given, **named) if SEEDED in vars(rng) else model(sandbox, *given, **named)


def _draw_normal(sandbox: Sandbox, mu: float = 0.0, sigma: float = 1.0) -> float:
    return mu + sigma * (6 * sandbox.draw_fraction() - 3)


DRAWS: dict[str, Callable[..., Any]] = {
    "random": Sandbox.draw_fraction,
    "getrandbits": lambda sandbox, k: sandbox.draw_below(1 << k),
    "gauss": _draw_normal,
    "normalvariate": _draw_normal,
    "_randbelow": Sandbox.draw_below,
}
"""All other methods of a ``Random`` call these."""


def _draw_globally(model: Any, sandbox: Sandbox, _: Any, /, *given: Any, **named: Any) -> Any:
    return model(sandbox, *given, **named)


def _list_guarded() -> Iterator[tuple[Any, str, Callable[..., Any]]]:
    """Yield the owner, the name and the model of each function that gets a guard."""
    for module in OUTSIDE.keys() & sys.modules.keys():
        for path in OUTSIDE[module]:
            cls, _, name = path.rpartition(".")
            owner = getattr(sys.modules[module], cls) if cls else sys.modules[module]
            shown = path if path in OUTSIDE["builtins"] else f"{module}.{path}"
            yield owner, name, partial(_refuse_call, shown)
    for name in CLOCKS:
        yield from ((time, x, _read_clock) for x in (name, f"{name}_ns"))
    yield from ((time, x, _convert_time) for x in ("localtime", "gmtime", "ctime"))
    yield time, "strftime", lambda _, real, form, at=None: real(form, at or time.localtime())
    yield time, "sleep", _sleep
    yield random.Random, "seed", _seed
    yield random, "seed", lambda *_, **__: None
    for name, model in DRAWS.items():
        yield from ((x, name, partial(_draw, model)) for x in (random.SystemRandom, random.Random))
        yield random, name, partial(_draw_globally, model)


_guards: dict[int, _Guard] = {}
"""By the ``id`` of the real function. A state may hold one, so there is only one for each."""


@contextmanager
def installing_guards() -> Iterator[None]:
    with ExitStack() as stack:
        for owner, name, model in _list_guarded():
            real = getattr(owner, name, None)
            if real is not None and not isinstance(real, _Guard):
                if name in vars(owner):
                    stack.callback(setattr, owner, name, real)
                else:
                    stack.callback(delattr, owner, name)
                setattr(owner, name, _guards.setdefault(id(real), _Guard(real, model)))
        if logging := sys.modules.get("logging"):  # the calls are not those of a behaviour
            stack.callback(logging.disable, logging.root.manager.disable)
            logging.disable()
        yield


def may_read_clock(is_reached: Callable[[object], bool]) -> bool:
    """Whether some code reaches a module, class or function that tells the time."""
    sources = (
        time,
        datetime,
        datetime.date,
        datetime.datetime,
        *filter(callable, vars(time).values()),
    )
    return any(is_reached(x.real if isinstance(x, _Guard) else x) for x in sources)


def substitute(path_to: Callable[[Any], str], value: Any) -> Any:
    """Return what stands for a shared value during a search, as after ``from time import time``."""
    if any(value is x for x in (sys.stdout, sys.stderr, sys.__stdout__, sys.__stderr__)):
        return None if value is None else _CAPTURE
    owner = value.__self__ if type(value) in (BuiltinFunctionType, MethodWrapperType) else value
    if shape_of(type(owner)) is None and not _is_code(owner):
        return _Tripwire(value, partial(path_to, value))
    return _guards.get(id(value)) or (guard_callee(value) if _is_calendar(value) else value)


def _is_code(value: Any) -> bool:
    return (callable(value) and hasattr(value, "__name__")) or hasattr(type(value), "__get__")


def _is_calendar(function: Any) -> bool:
    owner = function.__self__ if type(function) is BuiltinFunctionType else None
    is_date = isinstance(owner, type) and issubclass(owner, datetime.date)
    return is_date and function.__name__ in ("now", "utcnow", "today")


def _read_calendar(sandbox: Sandbox, real: Any, tz: Any = None) -> Any:
    seconds, cls = sandbox.read_clock_ms(real.__name__, is_wall=True) / 1000, real.__self__
    if real.__name__ == "utcnow":
        return cls.fromtimestamp(seconds, datetime.UTC).replace(tzinfo=None)
    return cls.fromtimestamp(seconds) if tz is None else cls.fromtimestamp(seconds, tz)


def _identify(sandbox: Sandbox, real: Any, value: Any) -> Any:
    parts = value if type(value) is tuple else (value,)
    if real is hash and all(type(x) in (int, bool, float) for x in parts):
        return hash(value)
    problem = f"reads a value that differs between processes through `{real.__name__}`"
    sandbox.refuse(problem, "use a counter, or zlib.crc32()")


def guard_callee(function: Any) -> Any:
    """Guard a function that cannot be replaced where it is defined, such as ``datetime.now``."""
    if function is id or function is hash:
        return _Guard(function, _identify)
    return _Guard(function, _read_calendar) if _is_calendar(function) else function
