"""The interned values of a model, and the Python side of :mod:`...kernels.memo_table`."""

from __future__ import annotations

import ctypes
import weakref
from collections.abc import Callable, Hashable, Iterable
from functools import partial
from threading import Lock
from typing import TYPE_CHECKING, Any, cast

from ....backends.codec import Value
from ...machine.callbacks import Interruption
from ..static_evaluation import EVALUATION_ERRORS

if TYPE_CHECKING:
    from ...machine.runtime import Code, Function, NativeMemory

__all__ = [
    "EMPTY_SET",
    "EMPTY_TUPLE",
    "END",
    "ID_BITS",
    "SMALL_INTS",
    "MemoTable",
    "item_or_end",
]

ID_BITS = 24
SMALL_INTS = 1024
"""The ints below this number are their own identifiers. So are bools and the elements of sorts."""
EMPTY_SET, EMPTY_TUPLE, END = range(SMALL_INTS, SMALL_INTS + 3)
FIRST_ENTRIES = 1 << 14
DIRECT_ENTRIES = 1 << 24
VALUE_BYTES = 400
"""An estimate of the memory that one value does not share with others."""
LOW_HALF = (1 << 32) - 1

Callback = ctypes.CFUNCTYPE(ctypes.c_int64, ctypes.c_int64, ctypes.c_int64)


def item_or_end(items: tuple[Value, ...], i: int) -> Value:
    """Return an item of a tuple, or after the last one the value whose identifier is END."""
    return items[i] if i < len(items) else ...


class MemoTable:
    """Values by identifier, and the results of *sites*: numbered functions of two values."""

    def __init__(self) -> None:
        from ...machine import runtime  # noqa: PLC0415  # it needs LLVM, which a browser lacks

        self._memory = runtime.NativeMemory
        self.values: list[Value] = [*range(SMALL_INTS), frozenset(), (), ...]
        self._ids = {x: i for i, x in enumerate(self.values)}
        self._functions: list[Callable[[Value, Value], Value]] = []
        self._sites: dict[Hashable, int] = {}
        self._lock = Lock()
        self._interruption = Interruption()
        self._tables: list[NativeMemory] = []  # another thread may still be reading an old one
        self._context = self._memory(5)
        self._direct = self._memory(DIRECT_ENTRIES, half=True, sparse=True)
        table = weakref.proxy(self)
        self._callbacks = (
            Callback(lambda site, operands: table._evaluate(site, operands)),  # noqa: PLW0108  # no cycle
            Callback(lambda entries, _: table._allocate(entries)),
        )
        self._allocate(FIRST_ENTRIES)
        self._context[0] = self._context[4]
        for i, callback in enumerate(self._callbacks, 1):
            self._context[i] = ctypes.cast(callback, ctypes.c_void_p).value or 0

    @property
    def used_bytes(self) -> int:
        direct = 4 * min(DIRECT_ENTRIES, len(self.values) * len(self._functions))
        return VALUE_BYTES * len(self.values) + direct + 8 * sum(map(len, self._tables))

    def intern(self, value: Value) -> int:
        """Return the identifier of a value. **Errors** MemoryError if none is left."""
        with self._lock:
            if (found := self._ids.get(value)) is None:
                if (found := len(self.values)) >> ID_BITS:
                    raise MemoryError
                self.values.append(value)
                self._ids[value] = found
            return found

    def add_sites(
        self, key: Hashable, build: Callable[[], Iterable[Callable[[Value, Value], Value]]]
    ) -> int:
        """Return the first number of consecutive sites, which are built once for each key."""
        if (first := self._sites.setdefault(key, len(self._functions))) == len(self._functions):
            self._functions += build()
        return first

    def kernel_constants(self) -> dict[str, int]:
        """Return the constants of the kernel, once all sites are added."""
        sites = max(1, len(self._functions))
        return {"SITES": sites, "DIRECT_ROWS": DIRECT_ENTRIES // sites}

    def _evaluate(self, site: int, operands: int) -> int:
        """Replace the low half of ``site`` by the identifier of its result. Return -1 for an error
        of the specification, which the interpreter explains later."""
        try:
            a, b = self.values[operands & LOW_HALF], self.values[operands >> 32]
            return site & ~LOW_HALF | self.intern(self._functions[site & LOW_HALF](a, b))
        except EVALUATION_ERRORS:
            pass
        except BaseException as stop:
            self._interruption.error = stop
        return -1

    def _allocate(self, entries: int) -> int:
        """Put the address of an empty hash table into the context."""
        try:
            table = self._memory(2 * entries + 2)
        except (OSError, MemoryError):
            self._interruption.error = MemoryError()
            return 0
        table[0] = entries - 1
        self._tables.append(table)
        self._context[4] = table.address
        return 0

    def link(self, compile_program: Callable[..., Code], text: str) -> Code:
        """Compile a program that uses this table."""
        code = compile_program(
            text, parameters={"MEMO": self._context.address, "DIRECT": self._direct.address}
        )
        return cast("Code", _LinkedCode(code, self))

    def call(self, function: Function, *args: Any) -> int:
        """Call native code, and raise what could not be raised through it."""
        return self._interruption.call(function, *args)


class _LinkedCode:
    """A :class:`Code` that keeps its table alive, and calls its functions through that."""

    def __init__(self, code: Code, table: MemoTable) -> None:
        self._code, self._table = code, table

    def function(self, name: str) -> Function:
        return partial(self._table.call, self._code.function(name))

    def __getattr__(self, name: str) -> Any:
        return getattr(self._code, name)
