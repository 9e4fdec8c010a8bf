"""Split long functions into parts (outlining), since LLVM's time grows faster than a function.

A run of statements becomes a function of the locals that it shares with the rest. It leaves those
that it assigns in scratch memory, and returns :data:`GO_ON` unless the statements return. Runs end
where few locals are live, such as between two instances of an action.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import accumulate, zip_longest
from typing import NamedTuple

from ....spec.lang.errors import Span
from ...support.time_limit import poll_deadline
from .code_writer import GeneratedFunction, ProgramWriter

__all__ = ["split_long_functions"]

LONGEST = 24_000
"""The most characters of a part. LLVM optimises this many in about a quarter of a second."""

GO_ON = -(1 << 62)
"""No function returns this: results are conditions, addresses and small error codes."""

NAME = re.compile(r"\b[a-z_]\w*")
ASSIGNED = re.compile(r"(?:for )?(\w+) (?:[-+*&|^]?= |<<= |>>= |in range)")
NUMBERED = re.compile(r"[a-z]\d+")


class _Line(NamedTuple):
    depth: int
    text: str
    span: Span | None


class _Statement(NamedTuple):
    """A statement with its blocks. It stands for the original lines from ``first`` to ``end``."""

    lines: list[_Line]
    first: int
    end: int
    leaves_loop: bool = False
    """Whether it has a ``break`` or ``continue`` of a loop around it, and so has to stay there."""

    @property
    def size(self) -> int:
        return sum(len(x.text) for x in self.lines)


def split_long_functions(program: ProgramWriter) -> None:
    """Replace each long function of a program by parts, and a short function that calls them.
    Every function has the parameter ``tmp``."""
    made: list[GeneratedFunction] = []
    for function in program.functions:
        if len(function.text) > 2 * LONGEST:
            made += _Outliner(program, function).split()
        else:
            made.append(function)
    program.functions = made


class _Outliner:
    def __init__(self, program: ProgramWriter, function: GeneratedFunction) -> None:
        self._program, self._function = program, function
        self._parts: list[GeneratedFunction] = []
        self._lines = [
            _Line((len(x) - len(x.lstrip())) // 4, x.lstrip(), span)
            for x, span in zip_longest(function.text.split("\n"), function.spans)
        ]
        local = {*NAME.findall(self._lines[0].text.partition("(")[2]), *_assigned(self._lines)}
        self._mentions: dict[str, tuple[int, int]] = {}  # the first and last line of each local
        for i, line in enumerate(self._lines):
            for name in local.intersection(NAME.findall(line.text)):
                self._mentions[name] = self._mentions.get(name, (i,))[0], i
        changes = [0] * (len(self._lines) + 1)
        for first, last in self._mentions.values():
            changes[first + 1] += 1
            changes[last + 1] -= 1
        self._live_before = list(accumulate(changes))

    def split(self) -> list[GeneratedFunction]:
        body = self._split_block(1, len(self._lines), in_loop=False)
        whole = _assemble(self._function.name, [self._lines[0], *_lines_of(body)])
        return [*self._parts, replace(self._function, text=whole.text, spans=whole.spans)]

    def _split_block(self, first: int, end: int, *, in_loop: bool) -> list[_Statement]:
        depth = self._lines[first].depth
        heads = [i for i in range(first, end) if self._lines[i].depth == depth]
        block: list[_Statement] = []
        for head, after in zip(heads, [*heads[1:], end], strict=True):
            line = self._lines[head]
            made = _Statement([line], head, after, line.text in ("break", "continue"))
            if after > head + 1:
                is_loop = line.text.startswith(("while ", "for "))
                inner = self._split_block(head + 1, after, in_loop=in_loop or is_loop)
                leaves = not is_loop and any(x.leaves_loop for x in inner)
                made = _Statement([line, *_lines_of(inner)], head, after, leaves)
            if line.text.startswith(("else:", "elif ")):
                start = block.pop()
                leaves = start.leaves_loop or made.leaves_loop
                made = _Statement(start.lines + made.lines, start.first, after, leaves)
            block.append(made)
        if sum(x.size for x in block) <= LONGEST:
            return block
        return [
            x
            for run in self._group_into_runs(block)
            for x in (self._outline(run, in_loop) if _is_worth_outlining(run) else run)
        ]

    def _group_into_runs(self, block: list[_Statement]) -> Iterator[list[_Statement]]:
        start = 0
        while start < len(block):
            end, size, ends = start + 1, block[start].size, list[int]()
            while end < len(block) and not (block[end - 1].leaves_loop or block[end].leaves_loop):
                if 3 * size > LONGEST:
                    ends.append(end)
                size += block[end].size
                if size > LONGEST:
                    end = min(
                        ends[::-1], key=lambda i: self._live_before[block[i].first], default=end
                    )
                    break
                end += 1
            yield block[start:end]
            start = end

    def _outline(self, run: list[_Statement], in_loop: bool) -> list[_Statement]:
        """Move statements into a part, and return the call that replaces them."""
        poll_deadline()
        lines, first, end = _lines_of(run), run[0].first, run[-1].end
        depth, span, assigned = lines[0].depth, lines[0].span, _assigned(lines)
        given, results = list[str](), list[str]()
        for name in dict.fromkeys(x for line in lines for x in NAME.findall(line.text)):
            if name == "tmp" or name not in self._mentions:
                continue
            start, last = self._mentions[name]
            # Only a numbered local is known not to outlive an iteration: see ..machine.emit.
            if start < first or last >= end or (in_loop and not NUMBERED.fullmatch(name)):
                given += [name] * (start < first or in_loop or name not in assigned)
                results += [name] * (name in assigned)
        at = self._program.allocate_scratch(len(results))
        name = f"part_{len(self._parts)}_{self._function.name}"
        call = f"{name}({', '.join([*given, 'tmp'])})"
        stores = [f"sto(tmp, {at + i}, {x})" for i, x in enumerate(results)]
        part = [
            _Line(0, f"def {call}:", span),
            *(x._replace(depth=x.depth - depth + 1) for x in lines),
            *(_Line(1, x, span) for x in (*stores, f"return {GO_ON}")),
        ]
        self._parts.append(_assemble(name, part))
        made = [
            _Line(depth, f"outcome = {call}", span),
            _Line(depth, f"if outcome != {GO_ON}:", span),
            _Line(depth + 1, "return outcome", span),
            *(_Line(depth, f"{x} = ld(tmp, {at + i})", span) for i, x in enumerate(results)),
        ]
        return [_Statement(made, first, end)]


def _is_worth_outlining(run: list[_Statement]) -> bool:
    return not run[0].leaves_loop and 8 * sum(x.size for x in run) > LONGEST


def _assigned(lines: Iterable[_Line]) -> set[str]:
    return {found[1] for x in lines if (found := ASSIGNED.match(x.text))}


def _lines_of(block: Iterable[_Statement]) -> list[_Line]:
    return [line for x in block for line in x.lines]


def _assemble(name: str, lines: list[_Line]) -> GeneratedFunction:
    text = "\n".join("    " * x.depth + x.text for x in lines)
    return GeneratedFunction(name, text, spans=tuple(x.span for x in lines))
