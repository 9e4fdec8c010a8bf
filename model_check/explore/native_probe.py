"""The interface through which translation validation runs the native code of a search."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple, Protocol

from .system import State

__all__ = ["NativeCodeProbe", "NativeExpansion"]


class NativeExpansion(NamedTuple):
    """The result of expanding some states in native code: the number of steps of each action, and
    the successors that it would store, each with whether it satisfies the constraint."""

    steps: Mapping[str, int]
    targets: dict[State, bool]


class NativeCodeProbe(Protocol):
    """The native code of a finished search. States are those of the interpreter."""

    def expand(self, states: Sequence[State]) -> NativeExpansion | None:
        """Expand different states of the search. None if the code stops at one of them: for a
        violation, a run-time error, or a value that does not fit the state layout."""
        ...

    def actions_reporting_no_violation(self, state: State, actions: Sequence[int]) -> Sequence[int]:
        """Return those of the numbered actions after which the code finds no invariant violated in
        a state. There are none if the state does not fit the state layout."""
        ...

    def representative(self, state: State) -> State | None:
        """The state that is stored for this one: itself, unless symmetry is used. None if it does
        not fit the state layout."""
        ...
