"""What the compiler of actions passes down: its mode, its position, and the code that follows."""

from __future__ import annotations

import ast
from collections.abc import Callable
from dataclasses import field, replace

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from .. import syntax as s
from .frames import Frame

__all__ = ["ActionContext", "ActionLabel", "CompileMode", "Continuation"]


@dataclass(frozen=True, slots=True)
class ActionLabel:
    """An action's name, the names of its parameters, and the location of its definition."""

    name: str
    parameters: tuple[str, ...]
    at: Span = field(default=s.NOWHERE, compare=False)


@dataclass(frozen=True, slots=True)
class ActionContext:
    """The action being compiled and the current loop depth. ``head`` is true as long as the formula
    has only chosen between actions. ``unfolding`` has the ids of the enclosing definitions."""

    name: str
    arguments: tuple[tuple[str, str], ...] = ()
    head: bool = True
    loops: int = 0
    at: Span = s.NOWHERE
    unfolding: tuple[int, ...] = ()

    def after_action_is_chosen(self) -> ActionContext:
        """Return the context after the formula has stopped choosing between actions."""
        return replace(self, head=False) if self.head else self


@dataclass(eq=False, slots=True)
class Continuation:
    """Generates the code that follows, given the variables assigned so far. A ``small``
    continuation may be duplicated."""

    make: Callable[[Frame, ActionContext], list[ast.stmt]]
    small: bool = False


@dataclass(eq=False, slots=True)
class CompileMode:
    """What is being compiled: initial states, successors, or an ENABLED test.

    With ``ordered``, states are generated in TLC's order. With ``duplicates``, a guard yields one
    step for each of its true disjuncts and witnesses, as in TLC. With ``delimited``, the code
    of each action that TLC's simulator can choose is the body of ``if "action":``.
    """

    initial: bool = False
    enabled: bool = False
    labels: list[ActionLabel] = field(default_factory=list)
    detailed: bool = False
    partial: bool = False
    ordered: bool = False
    duplicates: bool = False
    delimited: bool = False
