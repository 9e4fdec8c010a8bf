"""What can be wrong, and where: spans, and the one base class of our errors."""

from __future__ import annotations

import linecache
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from .classes import dataclass

__all__ = [
    "BallotproofError",
    "CheckpointError",
    "InternalError",
    "Mistakes",
    "Span",
    "SpecError",
    "SpecErrors",
    "Unsupported",
    "UsageError",
]


@dataclass(frozen=True, slots=True)
class Span:
    """A stretch of source text.

    **Units** Lines count from 1 and columns from 0, in characters, as in ``ast``; ``end_column``
    is exclusive. People are shown columns from 1.
    """

    file: str
    line: int
    column: int
    end_line: int
    end_column: int

    def __str__(self) -> str:
        shown = self.original()
        return f"{shown_path(shown.file)}:{shown.line}:{shown.column + 1}"

    def original(self) -> Span:
        """The span itself; in a generated file, the span of the text that it was generated from."""
        return SOURCE_MAPS[self.file](self) if self.file in SOURCE_MAPS else self

    def excerpt(self) -> str:
        """The first source line of the span, with a caret under every character meant."""
        if self.file in SOURCE_MAPS:
            return self.original().excerpt()
        source = linecache.getline(self.file, self.line).rstrip("\n")
        end = self.end_column if self.end_line == self.line else len(source.rstrip())
        indent = len(source) - len(source.lstrip())
        carets = " " * (self.column - indent) + "^" * max(1, end - self.column)
        return f"    {source.strip()}\n    {carets}"


SOURCE_MAPS: dict[str, Callable[[Span], Span]] = {}
"""For each generated file, a function from its spans to those that messages show instead."""


def shown_path(file: str) -> str:
    """The real path of a source file, relative to the working directory when it lies below it; of a
    cell of a notebook, its number: ``In[3]``."""
    if file.startswith("<ipython-input-"):
        return f"In[{file.split('-')[2]}]"
    ipython = sys.modules.get("IPython")
    shell = None if ipython is None else ipython.get_ipython()
    named = getattr(getattr(shell, "compile", None), "format_code_name", None)  # since IPython 8
    cell = None if named is None else named(file)
    if cell is not None:
        return str(cell[1])
    path = Path(file).resolve()
    try:
        return str(path.relative_to(Path.cwd()))
    except ValueError:
        return str(path)


class BallotproofError(Exception):
    """Base of every error that ballotproof reports to a person."""

    def _render_traceback_(self) -> list[str]:
        """What a notebook shows: where the mistake is made is said, and how we noticed is not."""
        return str(self).splitlines()


class SpecError(BallotproofError):
    """The author of a specification made a mistake; exit code 65.

    ``code`` is stable (``BP203``), ``advice`` says what to write instead, ``again`` where else the
    same mistake is made.
    """

    again: tuple[Span, ...] = ()

    def __init__(self, code: str, message: str, advice: str, span: Span | None) -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        self.advice = advice
        self.span = span

    @property
    def each(self) -> tuple[SpecError, ...]:
        """The mistakes one by one: here, this one."""
        return (self,)

    def advised(self, advice: str | None) -> SpecError:
        """The same mistake with better advice, if there is any."""
        self.advice = advice or self.advice
        return self

    def __str__(self) -> str:
        head = f"error[{self.code}]: {self.message}"
        if self.span is None:
            return f"{head}\n    = {self.advice}"
        text = f"{self.span}: {head}\n{self.span.excerpt()}\n    = {self.advice}"
        return f"{text}\n    the same {self._elsewhere(self.span)}" if self.again else text

    def _elsewhere(self, first: Span) -> str:
        lines = [str(x.line) for x in self.again if x.file == first.file and x.line != first.line]
        places = [str(x) for x in self.again if x.file != first.file]
        if lines:
            places.insert(0, f"line{'s' * (len(lines) > 1)} {', '.join(dict.fromkeys(lines))}")
        return f"in {', '.join(places)}" if places else "again in this line"


class SpecErrors(SpecError):
    """Several mistakes of which none follows from another. Code, message, advice and place are
    those of the first."""

    def __init__(self, mistakes: Sequence[SpecError]) -> None:
        first = mistakes[0]
        super().__init__(first.code, first.message, first.advice, first.span)
        self._mistakes = tuple(mistakes)

    @property
    def each(self) -> tuple[SpecError, ...]:
        return self._mistakes

    def __str__(self) -> str:
        return "\n\n".join(map(str, self._mistakes))


class Mistakes:
    """The mistakes of one text, collected so that all are reported in one run.

    The same mistake in several places is one, with the places.
    """

    def __init__(self) -> None:
        self._found: dict[tuple[str, str], SpecError] = {}

    def __len__(self) -> int:
        return len(self._found)

    def add(self, error: SpecError) -> None:
        for one in error.each:
            known = self._found.setdefault((one.code, one.message), one)
            for span in (one.span, *one.again):
                if span is not None and span not in (known.span, *known.again):
                    known.again += (span,)

    def into(self, others: Mistakes) -> None:
        """Add these to others."""
        for error in self._found.values():
            others.add(error)

    @contextmanager
    def noted(self) -> Iterator[None]:
        """Collect the mistake for which this block ends early."""
        try:
            yield
        except SpecError as error:
            self.add(error)

    def report(self) -> None:
        """**Errors** SpecError if there are mistakes: all of them, in the order of the text."""
        files = list(dict.fromkeys(e.span.file for e in self._found.values() if e.span is not None))

        def place(error: SpecError) -> tuple[int, int, int]:
            at = error.span
            return (-1, 0, 0) if at is None else (files.index(at.file), at.line, at.column)

        found = sorted(self._found.values(), key=place)
        if found:
            raise found[0] if len(found) == 1 else SpecErrors(found)


class UsageError(BallotproofError):
    """The command was asked for something that does not exist; exit code 64."""


class CheckpointError(BallotproofError):
    """A checkpoint that is damaged, or is of another search than the one to be taken up."""


class Unsupported(BallotproofError):
    """A backend cannot express this specification; the message names one that can."""


class InternalError(BallotproofError):
    """A mistake of ours, or two engines that disagree; exit code 70. Please report it."""
