"""The record from which ``prove`` learns of an abstract machine. ``COMPANIONS`` names it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from types import ModuleType
from typing import Any, NamedTuple

from ..lang.values import Sort
from .language import State, View


class MachineDescription(NamedTuple):
    """A machine, its theorem, and what ties a family of node classes to them."""

    theorem: type[State]  # a subclass of the machine, with the lemmas
    ids: type[Sort]
    view: type[View]
    guesses: Sequence[ModuleType]  # the patterns of facts for what a variant adds
    entry: type[Any] | None = None  # the base class of log entries, which has the field `term`
    points: Any = None  # a subclass of `LinearizationPoints`, whose fields the machine fills
    types: Mapping[Any, Any] = {}  # the family's type for each that the machine leaves open
    only_values: Mapping[Any, object] = {}  # for a type of which the family uses one value
    phases: Sequence[Callable[[Any], bool]] = ()  # a guess about a node may hold in only one
    quorums: Sequence[str] = ()  # the methods of a node that test a set of servers
    facts: ModuleType | None = None  # those of node code that extends no class with facts
