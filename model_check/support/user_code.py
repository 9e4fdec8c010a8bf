"""Find the user's line in a stack."""

from __future__ import annotations

import os
from collections.abc import Iterable
from functools import cache
from pathlib import Path
from typing import NamedTuple

__all__ = ["Call", "find_users_call", "is_bug_of_feature", "is_users_file"]


def is_bug_of_feature(file: Path) -> bool:
    """These known bugs have no models, and get every stage of a user's variant."""
    return file.parts[-4:-1] == ("spec", "broken", "features")


@cache
def is_users_file(file: str) -> bool:
    """Whether a source file is outside this package, or is checked as if it were."""
    if is_bug_of_feature(Path(file)):
        return True
    package = Path(__file__).parents[2]
    return not any(Path(file).is_relative_to(x) for x in (package, package.resolve()))


class Call(NamedTuple):
    file: str
    line: int
    function: str

    @property
    def place(self) -> str:
        from ...spec.lang.errors import shown_path  # noqa: PLC0415  # keeps --help quick

        return f"{shown_path(self.file)}:{self.line}"

    def describe(self) -> str:
        what = "the import" if self.function == "<module>" else f"{self.function}()"
        return f"{self.place}: {what} had not returned"


def find_users_call(stack: Iterable[Call]) -> Call | None:
    """Return the innermost call of a user's code that the checker has made. The stack begins with
    the innermost frame. A comprehension counts as the function around it."""
    checker = str(Path(__file__).parents[1]) + os.sep
    libraries = (str(Path(checker).parent) + os.sep, os.path.dirname(os.__file__), "<")
    found: Call | None = None
    for call in stack:
        if found is None:
            is_installed = {"site-packages", "dist-packages"} & {*Path(call.file).parts}
            if not (call.file.startswith(libraries) or is_installed):
                found = call
        elif call.file.startswith(checker):
            return found
        elif found.function.startswith("<") and call.file == found.file:
            found = found._replace(function=call.function)
    return None
