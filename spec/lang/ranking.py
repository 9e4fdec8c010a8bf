"""A ranking argument: the reason why a liveness property holds for every size."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import field
from typing import Any

from .classes import dataclass
from .errors import Span
from .source import called_from, part_of_call

__all__ = ["Ranking"]


@dataclass(frozen=True, kw_only=True)
class Ranking:
    """Proves the liveness property ``of`` by a rank that no step raises and fair steps lower.

    ``rank``, ``pending`` and the values of ``helpful`` are plain methods of the proof's class. Each
    takes the parameters of the property first, if it has any.

    ``rank`` returns the work that is left: a bool (lower when False), an int (lower when it was
    positive and is smaller), a frozenset (lower when a proper subset), or a tuple of these, which
    is compared lexicographically. With a further parameter, such as a server, it is one rank for
    each value: none may rise, and the whole falls if one does.

    ``helpful`` maps fair actions to the conditions under which they lower the rank. A condition
    also takes the ``each`` parameters of the action's fairness assumption, in that order. While the
    property's conclusion is awaited, some action must be enabled and helpful, and it must stay so
    until the rank falls.

    ``pending`` must be true from the moment that the premise holds until the conclusion does. The
    conditions on the rank apply only in those states. The default is the premise of ``leads_to``,
    and every state for the other forms. ``eventually_always`` has no ``pending``: its rank must not
    rise in any state.
    """

    of: Callable[..., Any]
    rank: Callable[..., Any]
    helpful: Mapping[Callable[..., Any], Callable[..., bool]]
    pending: Callable[..., bool] | None = None
    span: Span | None = field(default=None, compare=False, repr=False)  # where it is written

    def __post_init__(self) -> None:
        if self.span is None:
            object.__setattr__(self, "span", called_from())

    def at(self, argument: str) -> Span | None:
        """Return the span of an argument."""
        return part_of_call(self.span, argument) or self.span
