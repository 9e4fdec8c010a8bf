"""Which engine searches a model: the evaluator while it is small, or else machine code."""

from __future__ import annotations

import gc
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from ...spec.lang.classes import dataclass
from ...spec.lang.errors import Unsupported
from ..native.search.memory import machine_bytes
from .errors import EvaluationError, TlaError
from .evaluate.haste import Outgrown, hastily, on_time
from .evaluate.machine import Machine
from .evaluate.registers import REGISTERS
from .report import Trace, trace_of
from .search import Search
from .side_effects import RepeatingSearch

__all__ = ["AUTO", "Engine", "MistakeInState", "finished"]

MOST_BYTES = 1 << 38
LEAST_BYTES = 1 << 26


class MistakeInState(TlaError):
    """An expression without a value, with the behaviour that leads there."""

    def __init__(self, error: EvaluationError, trace: Trace | None) -> None:
        super().__init__(error.message, error.advice, error.span, error.code)
        self.trace = trace


def finished(search: Search) -> Search:
    """The search, when it has run. **Errors** MistakeInState."""
    try:
        search.run()
    except EvaluationError as error:
        path = search.here()
        raise MistakeInState(error, trace_of(search.machine, path) if path else None) from error
    return search


@dataclass(frozen=True, slots=True)
class Engine:
    """``name`` is auto, native or interpret. ``memory_bytes`` is for what machine code keeps."""

    name: str = "auto"
    memory_bytes: int | None = None
    threads: int | None = None

    def search(self, machine: Machine, *, repeating: bool = False, **settings: Any) -> Search:
        """A search that has run, which is a RepeatingSearch if ``repeating``.

        **Errors** MistakeInState; Unsupported if native cannot."""
        if repeating:
            search: Search = RepeatingSearch(machine, **settings)
            if self.name == "native":
                raise Unsupported(
                    f"native code cannot take {search.found.slow}; the engine interpret can"
                )
            return finished(search)
        if self.name != "native":
            try:
                return finished(Search(machine, brief=self.name == "auto", **settings))
            except Outgrown:
                pass
        from .native.heap import Unfit  # noqa: PLC0415  # brings the kernel

        try:
            return finished(self.native(machine, settings))
        except Unfit as reason:
            if self.name == "native":
                raise Unsupported(
                    f"native code cannot take {reason}; the engine interpret can"
                ) from None
            search = Search(machine, **settings)
            search.found.slow = str(reason)
        return finished(search)

    @property
    def room(self) -> int:
        return min(self.memory_bytes or MOST_BYTES, machine_bytes())

    def holds(self, machine: Machine, assumption: Callable[[], object]) -> bool:
        """Machine code confirms an assumption that takes long; the evaluator has the last word."""
        if self.name != "interpret" and not machine.x.asks_level:
            registers = dict(REGISTERS)
            with suppress(Outgrown), hastily():
                return assumption() is True
            REGISTERS.update(registers)
            from .native.heap import Unfit  # noqa: PLC0415  # as above
            from .native.runner import Runner  # noqa: PLC0415  # as above

            with suppress(Unfit, MemoryError):
                if Runner(machine.x, self.room, on_time).confirms(assumption):
                    return True
        return assumption() is True

    def native(self, machine: Machine, settings: dict[str, Any]) -> Search:
        from .native.heap import Unfit  # noqa: PLC0415  # as above
        from .native.validated import ValidatedSearch  # noqa: PLC0415  # as above

        room = self.room
        while True:
            try:
                return ValidatedSearch(room, self.threads, machine, **settings)
            except MemoryError:  # the system does not give so many addresses
                room //= 4
                if room < LEAST_BYTES:
                    raise Unfit("so little memory") from None
            gc.collect()  # gives back those that it has got


AUTO = Engine()
