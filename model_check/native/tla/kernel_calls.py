"""Call the kernel for one module, and serve its callbacks."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from ctypes import c_void_p, cast
from threading import Lock

from ...support.interruption import deferred_interrupts
from ..kernels.address_intrinsics import BINARY
from ..kernels.intrinsics import ld32
from .compile.program import NodeProgram
from .compile.python_to_terms import TermTranslator
from .heap import Heap
from .kernel import layout as at
from .kernel_loader import is_cache_unproven, native_function

__all__ = ["KernelRunner"]

WORTH_OPTIMISING = 3 * at.BETWEEN_POLLS


class KernelRunner:
    """Runs the kernel. ``look`` is called about thirty times a second, and stops it by raising.

    ``widen`` gives a leaf of the packed layout another bit.
    """

    def __init__(self, terms: TermTranslator, room: int, look: Callable[[], None]) -> None:
        self.look, self.order = look, terms.x.root.order
        self.add_bit_to_leaf: Callable[[int], bool] = lambda _: False
        self.error: BaseException | None = None
        self._interrupted = False
        self.callback = BINARY(self.handle_callback)
        self.heap = heap = Heap(room)
        heap.words[at.HOST_CALLBACK] = cast(self.callback, c_void_p).value or 0
        self.threads = [heap.words]  # the registers of each
        self.evaluator = Lock()
        self.computed = 0
        self.optimises_early = False  # under a memory limit, while there is room for the compiler
        self.specialiser = terms
        self.program = NodeProgram(heap, self.specialiser.t, self.specialiser.width)

    @property
    def total_work_units(self) -> int:
        return sum(words[at.WORK] for words in self.threads)

    def call(self, name: str, *args: int) -> int:
        """Call a function of the kernel, and raise any exception that a callback has deferred."""
        with self.deferring_interrupts():
            found = native_function(name)(self.heap.m, *args)
        self.raise_deferred_exception()
        return found

    @contextmanager
    def deferring_interrupts(self) -> Iterator[None]:
        """Let Ctrl-C wait for the kernel's next poll, or for the end of the block.

        Python would raise it on entry to a callback, before any handler. ctypes would then print
        and discard it, and the kernel would continue with an undefined result.
        """
        with deferred_interrupts(self._set_interrupt_flag):
            yield
        if self._interrupted:
            raise KeyboardInterrupt

    def _set_interrupt_flag(self) -> None:
        self._interrupted = True

    def raise_deferred_exception(self) -> None:
        """Raise what has stopped a thread, once none is in the kernel any more."""
        if self.error is not None:
            raise self.error
        if any(words[at.FULL] for words in self.threads):
            raise MemoryError

    def disable_limits_and_clear_error(self) -> Callable[[], None]:
        """Make the kernel callable again after a limit has stopped it, and stop checking limits.

        Return the ``look`` that is replaced.
        """
        look, self.look, self.error = self.look, lambda: None, None
        self._interrupted = False
        for words in self.threads:
            words[at.FULL] = False
        return look

    def confirms_assumption(self, assumption: Callable[[], object]) -> bool:
        """Whether a constant expression is certainly TRUE. **Errors** NotCompilable."""
        return (
            self.call(
                "evaluate_constant",
                self.program.compile_operand(self.specialiser.translate_function(assumption)),
            )
            == at.TRUE
        )

    def handle_callback(self, what: int, of: int) -> int:
        """Serve a callback. An exception cannot cross native code, so it is deferred."""
        try:
            return 0 if self.heap.words[at.FULL] else self.dispatch_callback_request(what, of)
        except BaseException as error:
            self.error = self.error or error
            for words in self.threads:
                words[at.FULL] = True
            return 0

    def dispatch_callback_request(self, what: int, of: int) -> int:
        """Answer a request of the kernel.

        A thread that allocates may hold a lock that the evaluator needs, so allocation must not
        wait for the evaluator.
        """
        heap = self.heap
        match what:
            case at.ALLOCATE:
                return heap.allocate_prefaulted(of) if of <= heap.largest_table else 0
            case at.RELEASE:
                heap.release(of)
            case at.COMPUTE:
                with self.evaluator:
                    self.computed += 1
                    return self.program.serve_python_call_from_kernel(ld32(of, 0), of + 4)
            case at.RANK:
                with self.evaluator:
                    word = heap.decode(of)
                    return self.order.rank(word if isinstance(word, str) else word.name)
            case at.PIN:
                heap.pin(of)
            case at.POLL:
                if self._interrupted:
                    raise KeyboardInterrupt
                with self.evaluator:
                    self.look()
                    if self.total_work_units > WORTH_OPTIMISING and (
                        self.optimises_early or not is_cache_unproven()
                    ):
                        self.program.switch_to_optimised_code()
            case _:
                return self.add_bit_to_leaf(of)
        return 1
