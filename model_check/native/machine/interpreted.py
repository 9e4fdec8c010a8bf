"""Run a generated program in CPython: for the tests, and where there is no LLVM."""

from __future__ import annotations

import ast
import re
from array import array
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, nullcontext
from functools import lru_cache, partial
from types import CodeType
from typing import Any

from ..kernels import address_intrinsics, intrinsics
from .parsing import parse_generated

__all__ = ["InterpretedProgram"]

Function = Callable[..., int]


class InterpretedProgram:
    """A program run by CPython."""

    poll: Callable[[], None] | None = None

    def __init__(self, source: str, parameters: Mapping[str, int] | None = None) -> None:
        self._names: dict[str, Any] = {x: getattr(intrinsics, x) for x in intrinsics.__all__}
        if parameters:  # they are addresses
            self._names |= {x: getattr(address_intrinsics, x) for x in address_intrinsics.__all__}
            self._names |= parameters
        for part in source.replace("\ndef ", "\n\0def ").split("\0"):
            if part.startswith("def ") and not UNINDENTED.search(part):
                name = part[4 : part.index("(")]
                self._names[name] = partial(self._compile_lazily_and_call, name, part)
            else:
                exec(_compile_to_bytecode(part), self._names)  # made by kernel, of the IR alone

    def _compile_lazily_and_call(self, name: str, text: str, *given: Any) -> int:
        """Compile a function when it is first called: a small search calls few of them."""
        if isinstance(self._names[name], partial):
            exec(_compile_to_bytecode(text), self._names)
        return self.function(name)(*given)

    def function(self, name: str) -> Function:
        found: Function = self._names[name]
        return found

    def allocate(self, words: int, *, half: bool = False) -> Any:
        return array("i" if half else "q", bytes((4 if half else 8) * words))

    def grow(self, memory: Any, words: int, *, half: bool = False) -> Any:
        made = self.allocate(words, half=half)
        made[: len(memory)] = memory
        return made

    def view(self, memory: Any, first: int, size: int) -> memoryview:
        return memoryview(memory).cast("B")[first : first + size]

    def release(self, memory: Any, first: int, before: int, end: int) -> None:
        first = max(first, before)
        self.view(memory, first, end - first)[:] = bytes(end - first)

    def free_compiler_memory(self) -> bool:
        return False

    def set_remaining_work_estimate(self, times: float) -> None:
        pass

    def optimising_in_background(self) -> AbstractContextManager[None]:
        return nullcontext()


UNINDENTED = re.compile(r"\n\w")


@lru_cache(maxsize=512)
def _compile_to_bytecode(part: str) -> CodeType:
    """Compile a piece of a program for CPython. Cached, because programs share the kernels."""
    tree = parse_generated(part)
    for s in tree.body:
        if isinstance(s, ast.FunctionDef):  # as in native code, every local starts at 0
            own = {*_assigned_names(s.body)} - {a.arg for a in s.args.args}
            s.body[:0] = parse_generated(" = ".join([*own, "0"])).body
    return compile(tree, "<native>", "exec")  # which inherits this module's lazy annotations


def _assigned_names(body: list[ast.stmt]) -> Iterator[str]:
    for s in body:
        match s:
            case ast.Assign([ast.Name(name)]) | ast.AugAssign(ast.Name(name)):
                yield name
            case ast.For(ast.Name(name)):
                yield from (name, *_assigned_names(s.body))
            case ast.If() | ast.While():
                yield from _assigned_names(s.body + s.orelse)
            case _:
                pass
