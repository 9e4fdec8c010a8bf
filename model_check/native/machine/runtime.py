"""Run a generated program: as native code with tiered compilation, or in CPython.

Native code is cached between runs (:mod:`.cache`).
"""

from __future__ import annotations

import ctypes
import mmap
import re
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, suppress
from functools import partial
from operator import itemgetter
from typing import Any, NamedTuple, Protocol

from ....spec.lang.errors import InternalError
from ...explore.search import LimitReached, StopReason
from ...support.background import BackgroundCall
from ...support.time_limit import poll_deadline
from . import object_code, prebuilt
from .bounds_violation import BoundsCheckKind, BoundsViolation
from .cache import Cache, find_cache_folder, hash_key_parts
from .compiler import EXECUTIONS, Program, compile_to_object
from .interface import EXPORTED, FIRST, SHARED
from .interpreted import InterpretedProgram
from .object_code import Tier
from .resident_memory import release_library_pages
from .units import Units

__all__ = ["Code", "CompiledProgram", "InterpretedProgram", "Memory", "bind_function"]

Function = Callable[..., int]


class Memory(Protocol):
    """An array of words, initially zero."""

    def __getitem__(self, at: int, /) -> int: ...
    def __setitem__(self, at: int, value: int, /) -> None: ...
    def __len__(self) -> int: ...


class Code(Protocol):
    """A runnable program, and an allocator for its memories. ``half`` memories hold 32-bit words.

    The result of ``grow`` replaces the memory passed to it. ``view`` exposes a byte range of a
    memory, and must be released before the memory grows. ``release`` declares the bytes from
    ``first`` to ``end`` unused; those up to ``before`` were released earlier.
    ``free_compiler_memory`` returns whether code was loaded since the last call. The remaining work
    is estimated as a multiple of the work done so far.
    """

    poll: Callable[[], None] | None
    """Called before each call and while code is optimised. It may raise, to end a search."""

    def function(self, name: str) -> Function: ...
    def allocate(self, words: int, *, half: bool = False) -> Any: ...
    def grow(self, memory: Any, words: int, *, half: bool = False) -> Any: ...
    def view(self, memory: Any, first: int, size: int) -> memoryview: ...
    def release(self, memory: Any, first: int, before: int, end: int) -> None: ...
    def free_compiler_memory(self) -> bool: ...
    def set_remaining_work_estimate(self, times: float) -> None: ...
    def optimising_in_background(self) -> AbstractContextManager[None]: ...


# ------------------------------------------------------------------------------- native code
class NativeMemory:
    """An array of words in an anonymous memory mapping. The system provides pages when they are
    first written, so unused capacity costs nothing."""

    HEADER = 8  # one cache line before the data; its last word holds the word count

    def __init__(
        self, words: int, *, half: bool = False, sparse: bool = False, reserved: bool = False
    ) -> None:
        """A ``sparse`` memory is filled from its start, and mostly not far. It begins with small
        pages. A ``reserved`` one has the size of the worst case, and never grows."""
        self._small_bytes = HUGE_PAGE * sparse
        self._kind: Any = ctypes.c_int32 if half else ctypes.c_int64
        size = self._mapping_size(words)
        if hasattr(mmap, "MAP_PRIVATE"):
            self._map = mmap.mmap(-1, size, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
        else:
            from ...support.system_memory import map_sparse_file  # noqa: PLC0415  # only on Windows

            file = map_sparse_file(size) if reserved and size >= 4 * LARGE_BYTES else None
            self._map = file or mmap.mmap(-1, size)
        self._update_address_and_header(words)

    def _mapping_size(self, words: int) -> int:
        whole = -(-words * ctypes.sizeof(self._kind) // 8)
        size = 8 * (whole + self.HEADER)
        # Linux keeps a mapping of whole huge pages aligned, even when it is moved.
        return size if size < LARGE_BYTES else -(-size // HUGE_PAGE) * HUGE_PAGE

    def _update_address_and_header(self, words: int) -> None:
        """Look up the address of the mapping, and write the size into its header."""
        self._held: Any = ctypes.c_char.from_buffer(self._map)
        self.address = ctypes.addressof(self._held) + 8 * self.HEADER
        self._words = (self._kind * words).from_address(self.address)
        header = ctypes.c_int64.from_address(self.address - 8)
        header.value = -(-ctypes.sizeof(self._words) // 8)
        self._size = words
        if len(self._map) >= LARGE_BYTES and hasattr(mmap, "MADV_HUGEPAGE"):
            with suppress(OSError):  # a kernel without huge pages
                self._map.madvise(mmap.MADV_HUGEPAGE, self._small_bytes)

    def __getitem__(self, at: int) -> int:
        value: int = self._words[at]
        return value

    def __setitem__(self, at: int, value: int) -> None:
        self._words[at] = value

    def __len__(self) -> int:
        return self._size

    def view(self, first: int, size: int) -> memoryview:
        first += 8 * self.HEADER
        return memoryview(self._map)[first : first + size]

    def resize(self, words: int) -> bool:
        """Grow the memory without copying, or return False where the system cannot do that.
        **Errors** OSError or ValueError when memory is exhausted."""
        if sys.platform != "linux":
            return False
        self._held = None
        try:
            self._map.resize(self._mapping_size(words))
        except SystemError:
            words = self._size
            return False
        finally:
            self._update_address_and_header(
                words if len(self._map) >= self._mapping_size(words) else self._size
            )
        return True

    def release(self, first: int, before: int, end: int) -> None:
        """Return the whole huge pages of a byte range to the system."""
        if sys.platform == "linux":
            at = self.address
            start = max(-(-(at + first) // HUGE_PAGE), (at + before) // HUGE_PAGE) * HUGE_PAGE
            size = (at + end) // HUGE_PAGE * HUGE_PAGE - start
            if size > 0:
                self._map.madvise(mmap.MADV_DONTNEED, start - at + 8 * self.HEADER, size)

    def copy_from(self, other: NativeMemory) -> None:
        size = min(ctypes.sizeof(self._words), ctypes.sizeof(other._words))
        ctypes.memmove(self.address, other.address, size)


HUGE_PAGE = 1 << 21
LARGE_BYTES = 1 << 22
"""Memories of this size use huge pages, because they are accessed at random."""


def bind_function(address: int) -> Function:
    """Return a callable for the native function at an address. All its arguments are words."""
    bound: dict[int, Function] = {}

    def call(*words: int) -> int:
        if (count := len(words)) not in bound:
            bound[count] = ctypes.CFUNCTYPE(*[ctypes.c_int64] * (count + 1))(address)
        return bound[count](*words)

    return call


DEFINED = re.compile(r"\ndef (\w+)")
PATIENCE_S = 8e-6
"""Per character of a program, the expected remaining run time at which the fair tier pays off.
Compiling takes a quarter of that, and forecasts tend to be too high."""
FOR_BEST = 5
"""The best tier needs this many times as much."""
AGAIN = 3
"""A program that is run again from the cache needs this many times less for the best tier."""
GAIN = 0.6
"""The run time of fair code as a fraction of that of quick code."""
AHEAD = 4.5
MOST_AHEAD = 20.0
"""The default and the maximum forecast of the remaining work, as a multiple of the work so far.
Half of the work so far is always added, so that a wrong forecast cannot prevent optimisation."""
HOT = 30_000
"""After this many calls and iterations, a unit has lost about what optimising it costs."""
PAUSE_S = 0.25
"""No further unit is optimised before the next call once this much time has passed."""


class _Unit:
    """The state of a separately compiled function: see :mod:`.units`."""

    def __init__(self, program: Program) -> None:
        self.program = program._replace(parameters=(*program.parameters, EXECUTIONS))
        self.tier = Tier.QUICK
        self.address = ctypes.c_int64()
        self.executions = ctypes.c_int64()  # which only quick code counts
        self.counter = ctypes.c_int64(ctypes.addressof(self.executions))

    @property
    def is_hot(self) -> bool:
        return self.tier is not Tier.QUICK or self.executions.value >= HOT


class _Request(NamedTuple):
    """What to compile: a unit, or else some entry points."""

    program: Program
    tier: Tier
    unit: _Unit | None = None


def _cache_key(request: _Request) -> str:
    identity = object_code.toolchain_identity()
    return hash_key_parts([*identity, request.program.digest(), request.tier.name])


class CompiledProgram:
    """A program as native code, with tiered compilation.

    Most searches end before LLVM could have optimised them. So the first code is compiled
    ``quick``, and replaced between two calls once that is likely to pay. This is safe because a
    program keeps all its state in its memories. Long functions are replaced one at a time, and only
    if they run often. ``tier`` is that of the rest. Below the best tier, entry points that only
    large searches need are compiled when they are first called. ``parameters`` are constants that
    the source leaves open; their values are no part of the compiled code.

    **Errors** Unsupported; TimeoutError within :func:`...support.time_limit.polling`.
    """

    def __init__(
        self,
        source: str,
        *,
        checked: bool = False,
        cache: bool = True,
        exported: tuple[str, ...] = EXPORTED,
        quick: bool = True,
        parameters: Mapping[str, int] | None = None,
    ) -> None:
        self._defined = {*DEFINED.findall(f"\n{source}")}.intersection(exported)
        self._parameters = {k: ctypes.c_int64(x) for k, x in (parameters or {}).items()}
        self._source, self._checked, self._exported = source, checked, exported
        self._cache = Cache(find_cache_folder() if cache else None)
        self._engines: list[Any] = []  # another thread may still be running the one before
        self._calls: dict[str, tuple[Function, Function | None]] = {}  # each with its `broken`
        self._loaded: dict[str, _Unit] = {}
        self._shed_at = 0
        self._may_use_background = False
        self._coming: tuple[_Request, BackgroundCall[bytes]] | None = None
        self.poll: Callable[[], None] | None = None
        self._lock = threading.Lock()
        self._spent_s, self._ahead, self._fair_pays = 0.0, AHEAD, False
        self._tiers = [*reversed(Tier)] if quick else [Tier.BEST]
        self.tier, self._is_final = Tier.QUICK, False
        present = tuple(x for x in exported if x in self._defined)
        whole = Program(source, present, (*self._parameters,), checked)
        self._units = Units(whole)
        if (built := prebuilt.find_object(whole.digest())) is not None:
            self._install(_Request(whole, Tier.BEST), built)
        else:
            self._load_best_available(self._request_entry_points)
        self._again = self.tier is not Tier.QUICK
        if not quick:  # LLVM is not needed again, and a memory limit should not count its pages
            self.free_compiler_memory()

    # ------------------------------------------------------------------------------ loading
    def _request_entry_points(self, tier: Tier, *functions: str) -> _Request:
        if not functions:
            whole = tier is Tier.BEST or "run" not in self._defined
            wanted = self._exported if whole else FIRST + SHARED * (tier is Tier.FAIR)
            functions = tuple(x for x in wanted if x in self._defined)
        return _Request(self._units.extract(functions), tier)

    def _load_best_available(self, request_at: Callable[[Tier], _Request]) -> None:
        """Load the highest tier that is cached, or else compile the lowest."""
        for request in map(request_at, self._tiers[:-1]):
            if (kept := self._cache.get(_cache_key(request))) is not None:
                self._install(request, kept)
                return
        self._load_or_compile(request_at(self._tiers[-1]))

    def _load_or_compile(self, request: _Request) -> None:
        self._install(request, self._get_object_code(request))

    def _get_object_code(self, request: _Request) -> bytes:
        poll_deadline()
        make = partial(compile_to_object, request.program, request.tier)
        return self._cache.get_or_make(_cache_key(request), make)

    def _install(self, request: _Request, code: bytes) -> None:
        """Load an object, after the units that it calls, and use it from now on."""
        program, tier, unit = request
        words = dict(self._parameters)
        for name in self._units.list_called(program):
            words[name] = self._load_unit(name).address
        if unit is not None:
            words[EXECUTIONS] = unit.counter
        engine = object_code.load_object(code, {k: ctypes.addressof(x) for k, x in words.items()})
        self._engines.append(engine)
        address = engine.get_function_address
        if unit is not None:
            unit.address.value, unit.tier = address(*program.exported), tier
        else:
            broken = bind_function(address("broken")) if self._checked else None
            self._calls |= {x: (bind_function(address(x)), broken) for x in program.exported}
            if self.tier is Tier.QUICK and tier is not Tier.QUICK:
                self._spent_s *= GAIN
            self.tier = max(self.tier, tier)
        self._is_final = {self.tier, *(x.tier for x in self._loaded.values())} == {Tier.BEST}

    def _load_unit(self, name: str) -> _Unit:
        if name not in self._loaded:
            unit = self._loaded[name] = _Unit(self._units.extract((name,)))
            try:
                self._load_best_available(lambda tier: _Request(unit.program, tier, unit))
            except BaseException:  # nothing may call a unit without code
                del self._loaded[name]
                raise
        return self._loaded[name]

    # --------------------------------------------------------------------------- optimising
    def _choose_tier(self) -> Tier:
        """Return the tier that the expected remaining work pays for, for all hot code."""
        sizes, quick = self._units.sizes, self.tier is Tier.QUICK
        hot = len(self._source) - sum(sizes.values())
        unoptimised = hot if quick else 0
        for name, unit in self._loaded.items():
            hot += sizes[name] if unit.is_hot else 0
            unoptimised += sizes[name] if unit.tier is Tier.QUICK else 0  # it may yet become hot
        sure_s = self._spent_s * (0.5 + min(self._ahead, AHEAD))  # waiting costs little by now
        if sure_s * (GAIN if quick else AGAIN if self._again else 1) > FOR_BEST * PATIENCE_S * hot:
            return Tier.BEST
        self._fair_pays |= self._spent_s * (0.5 + self._ahead) > PATIENCE_S * unoptimised
        return Tier.FAIR if self._fair_pays else Tier.QUICK

    def _optimise(self, tier: Tier) -> None:
        """Raise the hot code to a tier, or as much of it as a short pause allows. Quick code is too
        slow to go on with, but fair code runs while another thread compiles."""
        units = [x for x in self._loaded.values() if x.tier < tier and x.is_hot]
        pending = [(x.tier, _Request(x.program, tier, x)) for x in units]
        if self.tier < tier:
            pending.insert(0, (self.tier, self._request_entry_points(tier)))
        until_s = time.monotonic() + PAUSE_S
        for present, request in sorted(pending, key=itemgetter(0)):
            poll_deadline()
            self._coming = request, BackgroundCall(partial(self._get_object_code, request))
            if self._may_use_background and present is not Tier.QUICK:
                break
            self._await_background_compilation()
            if time.monotonic() > until_s:
                break

    def _await_background_compilation(self) -> None:
        coming, self._coming = self._coming, None
        if coming is not None:
            self._install(coming[0], coming[1].wait(self.poll or poll_deadline))

    def _ensure_compiled(self, name: str) -> None:
        with self._lock:
            if self._coming is not None and (self._coming[1].is_done or name not in self._calls):
                self._await_background_compilation()
            if self._coming is None:
                self._optimise(self._choose_tier())
            if name not in self._calls:
                self._await_background_compilation()
            if name not in self._calls:
                self._load_or_compile(self._request_entry_points(self.tier, name))

    def function(self, name: str) -> Function:
        if name not in self._defined:
            raise InternalError(f"the program has no function {name}")

        def call_native(*args: Any) -> int:
            if self.poll is not None:
                self.poll()
            if not self._is_final:
                self._ensure_compiled(name)
            call, broken = self._calls[name]
            given = [x.address if isinstance(x, NativeMemory) else x for x in args]
            if not self._is_final:
                start_s = time.thread_time()
                result = call(*given)
                used_s = time.thread_time() - start_s
                self._spent_s += used_s
            else:
                result = call(*given)
            if broken is not None:
                noted, number, limit = map(broken, range(3))
                if noted:
                    line, breach = divmod(noted, 4)
                    raise BoundsViolation(
                        self._source, line, BoundsCheckKind(breach), number, limit
                    )
            return result

        return call_native

    def switch_to_best_tier(self) -> None:
        """Switch the entry points to the best tier now."""
        with self._lock:
            self._await_background_compilation()
            if self.tier is not Tier.BEST:
                self._load_or_compile(self._request_entry_points(Tier.BEST))

    @contextmanager
    def optimising_in_background(self) -> Iterator[None]:
        """Within the block, fair code keeps running while another thread compiles the best tier.
        Leaving the block waits for the unit that the thread is compiling, except after Ctrl-C or
        the time limit."""
        self._may_use_background = True
        try:
            yield
        except (KeyboardInterrupt, LimitReached) as stop:
            if not isinstance(stop, LimitReached) or stop.why is StopReason.TIME:
                self._coming = None
            raise
        finally:
            self._may_use_background = False
            with self._lock:
                self._await_background_compilation()

    def set_remaining_work_estimate(self, times: float) -> None:
        self._ahead = min(times, MOST_AHEAD)

    def free_compiler_memory(self) -> bool:
        if self._coming is not None:
            return False
        loaded, self._shed_at = self._shed_at, len(self._engines)
        if loaded < self._shed_at:
            if f"{__package__}.emit" in sys.modules:
                from .emit import clear_translation_cache  # noqa: PLC0415  # only if it has run

                clear_translation_cache()
            release_library_pages("llvmlite")
        return loaded < self._shed_at

    def allocate(self, words: int, *, half: bool = False) -> NativeMemory:
        try:
            return NativeMemory(words, half=half)
        except (OSError, ValueError, OverflowError) as error:
            raise MemoryError from error

    def grow(self, memory: NativeMemory, words: int, *, half: bool = False) -> NativeMemory:
        try:
            if memory.resize(words):
                return memory
        except (OSError, ValueError, OverflowError) as error:
            raise MemoryError from error
        made = self.allocate(words, half=half)
        made.copy_from(memory)
        return made

    def view(self, memory: NativeMemory, first: int, size: int) -> memoryview:
        return memory.view(first, size)

    def release(self, memory: NativeMemory, first: int, before: int, end: int) -> None:
        memory.release(first, before, end)
