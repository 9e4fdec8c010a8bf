"""Running a generated program: as machine code, or by CPython, which the tests compare.

Machine code is kept between runs (:mod:`.cache`).
"""

from __future__ import annotations

import ctypes
import mmap
import re
import sys
import threading
import time
from array import array
from collections.abc import Callable
from contextlib import suppress
from functools import lru_cache, partial
from types import CodeType
from typing import Any, Protocol

from ....spec.lang.errors import InternalError
from ..kernels import intrinsics
from . import objects
from .broken import BoundBroken, Breach
from .cache import Cache, folder, key
from .compiler import Order, object_of
from .interface import EXPORTED, FIRST, SHARED
from .objects import Tier
from .shedding import shed

__all__ = ["Code", "Compiled", "Interpreted", "Memory"]

Function = Callable[..., int]


class Memory(Protocol):
    """So many words, zero at first."""

    def __getitem__(self, at: int, /) -> int: ...
    def __setitem__(self, at: int, value: int, /) -> None: ...
    def __len__(self) -> int: ...


class Code(Protocol):
    """A program that can be run, and memories for it. ``half`` memories hold half words.

    A memory that has ``grown`` replaces the one that it was made of. ``view`` is a memory as so
    many bytes from one on, to be released before the memory grows. ``release`` says that the bytes
    from ``first`` to ``end`` are needed no more, as was said of those up to ``before``. ``shed``
    gives back the memory of the compiler, and says whether that had run since the last time.
    ``expect`` says how many times the work so far is still to come.
    """

    def function(self, name: str) -> Function: ...
    def memory(self, words: int, *, half: bool = False) -> Any: ...
    def grown(self, memory: Any, words: int, *, half: bool = False) -> Any: ...
    def view(self, memory: Any, first: int, size: int) -> memoryview: ...
    def release(self, memory: Any, first: int, before: int, end: int) -> None: ...
    def shed(self) -> bool: ...
    def expect(self, times: float) -> None: ...


# --------------------------------------------------------------------------------- by CPython
class Interpreted:
    """The program run by CPython: for tests, and to see what it does."""

    def __init__(self, source: str) -> None:
        self._names: dict[str, Any] = {x: getattr(intrinsics, x) for x in intrinsics.__all__}
        for part in source.replace("\ndef ", "\n\0def ").split("\0"):
            if part.startswith("def ") and not UNINDENTED.search(part):
                name = part[4 : part.index("(")]
                self._names[name] = partial(self._first_call, name, part)
            else:
                exec(_compiled(part), self._names)  # made by kernel, of the IR alone

    def _first_call(self, name: str, text: str, *given: Any) -> int:
        """A small search calls few of the functions, so each is compiled when it is needed."""
        if isinstance(self._names[name], partial):
            exec(_compiled(text), self._names)
        return self.function(name)(*given)

    def function(self, name: str) -> Function:
        found: Function = self._names[name]
        return found

    def memory(self, words: int, *, half: bool = False) -> Any:
        return array("i" if half else "q", bytes((4 if half else 8) * words))

    def grown(self, memory: Any, words: int, *, half: bool = False) -> Any:
        made = self.memory(words, half=half)
        made[: len(memory)] = memory
        return made

    def view(self, memory: Any, first: int, size: int) -> memoryview:
        return memoryview(memory).cast("B")[first : first + size]

    def release(self, memory: Any, first: int, before: int, end: int) -> None:
        first = max(first, before)
        self.view(memory, first, end - first)[:] = bytes(end - first)

    def shed(self) -> bool:
        return False

    def expect(self, times: float) -> None:
        pass


UNINDENTED = re.compile(r"\n\w")
ASSIGNED = re.compile(r"^ +(\w+) = ", re.MULTILINE)


@lru_cache(maxsize=512)
def _compiled(part: str) -> CodeType:
    """Most functions are those of the search, which programs have in common."""
    return compile(_from_zero(part), "<native>", "exec")


def _from_zero(source: str) -> str:
    """The program, with every local of a function given the value that it has in machine code
    before any other."""
    first, *functions = re.split(r"^(?=def )", source, flags=re.MULTILINE)
    made = [first]
    for text in functions:
        head, _, body = text.partition("\n")
        parameters = set(head[head.index("(") + 1 : head.rindex(")")].split(", "))
        found = [x for x in dict.fromkeys(ASSIGNED.findall(body)) if x not in parameters]
        zeros = f"    {' = '.join(found)} = 0\n" if found else ""
        made.append(f"{head}\n{zeros}{body}")
    return "".join(made)


# ---------------------------------------------------------------------------- by the machine
class NativeMemory:
    """Words outside of Python's heap. They are given by the system when they are first written, so
    that room which is not used costs nothing."""

    HEADER = 8  # words before the first, a line of the cache; the last says how many follow

    def __init__(self, words: int, *, half: bool = False) -> None:
        self._kind: Any = ctypes.c_int32 if half else ctypes.c_int64
        size = self._bytes(words)
        if hasattr(mmap, "MAP_PRIVATE"):
            self._map = mmap.mmap(-1, size, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
        else:
            self._map = mmap.mmap(-1, size)
        self._seat(words)

    def _bytes(self, words: int) -> int:
        whole = -(-words * ctypes.sizeof(self._kind) // 8)
        size = 8 * (whole + self.HEADER)
        # Linux keeps a memory of whole huge pages on their borders, also when it is moved.
        return size if size < LARGE_BYTES else -(-size // HUGE_PAGE) * HUGE_PAGE

    def _seat(self, words: int) -> None:
        """Learn where the memory lies."""
        self._held: Any = ctypes.c_char.from_buffer(self._map)
        self.address = ctypes.addressof(self._held) + 8 * self.HEADER
        self._words = (self._kind * words).from_address(self.address)
        header = ctypes.c_int64.from_address(self.address - 8)
        header.value = -(-ctypes.sizeof(self._words) // 8)
        self._size = words
        if len(self._map) >= LARGE_BYTES and hasattr(mmap, "MADV_HUGEPAGE"):
            with suppress(OSError):  # a kernel without huge pages
                self._map.madvise(mmap.MADV_HUGEPAGE)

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
        """More room, without a copy; False where the system cannot do that.
        **Errors** OSError, ValueError when there is none."""
        if sys.platform != "linux":
            return False
        self._held = None
        try:
            self._map.resize(self._bytes(words))
        except SystemError:
            words = self._size
            return False
        finally:
            self._seat(words if len(self._map) >= self._bytes(words) else self._size)
        return True

    def release(self, first: int, before: int, end: int) -> None:
        """Give whole huge pages back to the system."""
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
"""Memories of this size are asked for in huge pages: they are reached into at random."""


PATIENCE_S = 3e-6
"""For each character of a program, how much time it must have before it to win back fair code."""
FOR_BEST = 14
"""And how many times as much for the best."""
AGAIN = 3
"""The best code of a program that is run again from the cache needs this many times less."""
GAIN = 0.6
"""The time of fair code, as a part of that of quick code."""
AHEAD = 4.5
MOST_AHEAD = 20.0
"""How many times its work so far a program is thought to have before it, unless told, and at most.
Half of that work is always added, so that no wrong forecast keeps it from being optimised."""


class Compiled:
    """The program as code of this machine.

    Most searches are over before LLVM could have optimised them. So the first code is made
    ``quick``, and replaced between two calls once that is likely to pay; a program keeps nothing
    but in its memories. Until it is the best, what only large searches need is compiled when it is
    called.
    """

    def __init__(
        self,
        source: str,
        *,
        checked: bool = False,
        cache: bool = True,
        exported: tuple[str, ...] = EXPORTED,
        quick: bool = True,
    ) -> None:
        self._sizes = {
            line[4 : line.index("(")]: line.count(",") + 1
            for line in source.splitlines()
            if line.startswith("def ") and line[4 : line.index("(")] in exported
        }
        self._source, self._checked, self._exported = source, checked, exported
        self._cache = Cache(folder() if cache else None)
        self._name = key([*objects.identity(), *exported, str(checked), source])
        self._engines: list[Any] = []  # another thread may still be running the one before
        self._calls: dict[str, tuple[Function, Function | None]] = {}  # each with its `broken`
        self._shed_at = 0
        self._lock = threading.Lock()
        self._patience_s, self._spent_s, self._ahead = PATIENCE_S * len(source), 0.0, AHEAD
        self.tier, self._again = Tier.QUICK, False
        for tier in reversed(Tier) if quick else [Tier.BEST]:
            order = self._order(tier)
            if (kept := self._cache.get(self._named(order))) is not None:
                self._again = tier is Tier.FAIR
                self._install(order, kept)
                break
        else:
            self._load(self._order(Tier.QUICK if quick else Tier.BEST))
        if not quick:  # LLVM is not needed again, and a memory limit should not count its pages
            self.shed()

    def _order(self, tier: Tier, *functions: str) -> Order:
        if not functions:
            whole = tier is Tier.BEST or "run" not in self._sizes
            wanted = self._exported if whole else FIRST + SHARED * (tier is Tier.FAIR)
            functions = tuple(x for x in wanted if x in self._sizes)
        return Order(self._source, functions, self._checked, tier)

    def _named(self, order: Order) -> str:
        return key([self._name, order.tier.name, *order.functions])

    def _load(self, order: Order) -> None:
        name = self._named(order)
        if (code := self._cache.get(name)) is None:
            code = object_of(order)
            self._cache.put(name, code)
        self._install(order, code)

    def _install(self, order: Order, code: bytes) -> None:
        engine = objects.loaded(code)
        self._engines.append(engine)

        def called(x: str, size: int) -> Function:
            word = ctypes.c_int64
            return ctypes.CFUNCTYPE(word, *[word] * size)(engine.get_function_address(x))

        broken = called("broken", 1) if self._checked else None
        self._calls |= {x: (called(x, self._sizes[x]), broken) for x in order.functions}
        if order.tier > self.tier:
            self.tier = order.tier
            self._spent_s *= GAIN

    def _improve(self) -> None:
        """Take better code if it is ready, or have it made if it would pay."""
        coming_s, fair_s = self._spent_s * (0.5 + self._ahead), self._patience_s
        quick = self.tier is Tier.QUICK
        sure_s = self._spent_s * (0.5 + min(self._ahead, AHEAD))  # to wait costs little by now
        if sure_s * (GAIN if quick else AGAIN if self._again else 1) > FOR_BEST * fair_s:
            self._load(self._order(Tier.BEST))
        elif quick and coming_s > fair_s:
            self._load(self._order(Tier.FAIR))

    def _provide(self, name: str) -> None:
        with self._lock:
            if self.tier is not Tier.BEST:
                self._improve()
            if name not in self._calls:
                self._load(self._order(self.tier, name))

    def function(self, name: str) -> Function:
        if name not in self._sizes:
            raise InternalError(f"the program has no function {name}")

        def run(*args: Any) -> int:
            if self.tier is not Tier.BEST:
                self._provide(name)
            call, broken = self._calls[name]
            given = [x.address if isinstance(x, NativeMemory) else x for x in args]
            if self.tier is not Tier.BEST:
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
                    raise BoundBroken(self._source, line, Breach(breach), number, limit)
            return result

        return run

    def expect(self, times: float) -> None:
        self._ahead = min(times, MOST_AHEAD)

    def shed(self) -> bool:
        loaded, self._shed_at = self._shed_at, len(self._engines)
        if loaded < self._shed_at:
            if emit := sys.modules.get(f"{__package__}.emit"):
                emit.forget()
            shed("llvmlite")
        return loaded < self._shed_at

    def memory(self, words: int, *, half: bool = False) -> NativeMemory:
        try:
            return NativeMemory(words, half=half)
        except (OSError, ValueError, OverflowError) as error:
            raise MemoryError from error

    def grown(self, memory: NativeMemory, words: int, *, half: bool = False) -> NativeMemory:
        try:
            if memory.resize(words):
                return memory
        except (OSError, ValueError, OverflowError) as error:
            raise MemoryError from error
        made = self.memory(words, half=half)
        made.copy_from(memory)
        return made

    def view(self, memory: NativeMemory, first: int, size: int) -> memoryview:
        return memory.view(first, size)

    def release(self, memory: NativeMemory, first: int, before: int, end: int) -> None:
        memory.release(first, before, end)
