"""Weak and strong fairness: the assumptions under which a model's liveness is checked.

A protocol does not require any step to be taken: a behaviour may stop anywhere. Liveness properties
are checked only on the behaviours that are *fair* by the model's assumptions, so one protocol can
be checked under several assumptions.

*Weak* fairness: an action that is continuously enabled is eventually taken. *Strong* fairness: an
action that is enabled infinitely often is taken infinitely often. A stuttering step, which changes
nothing, counts neither as enabling the action nor as taking it.

**Source** L. Lamport, "The Temporal Logic of Actions" (ACM TOPLAS 16(3), 1994), section 5: WF and
SF of an action, with the whole state as the subscript.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable
from dataclasses import field
from enum import Enum
from typing import Any

from .classes import dataclass
from .diagnostics import Diagnostic
from .errors import Span
from .protocol import Protocol, methods_of
from .source import hints_of

__all__ = ["Fairness", "Strength", "strongly_fair", "weakly_fair"]


class Strength(Enum):
    """Whether fairness needs an action to be enabled continuously (weak) or infinitely often."""

    WEAK = "weak"
    STRONG = "strong"


@dataclass(frozen=True)
class Fairness:
    """A fairness assumption: one of the actions is taken if it is enabled often enough.

    ``actions`` are names; they count as one action, their disjunction. ``each`` names parameters:
    the assumption is made separately for every choice of them, and the other parameters are
    existentially quantified.
    """

    strength: Strength
    actions: tuple[str, ...]
    each: tuple[str, ...] = ()
    functions: tuple[object, ...] = field(default=(), compare=False, repr=False)  # as given

    def __str__(self) -> str:
        return f"{self.strength.value} fairness of {self.subject}"

    def __reduce__(self) -> tuple[Any, ...]:
        return Fairness, (self.strength, self.actions, self.each)  # a closure cannot be pickled

    @property
    def subject(self) -> str:
        """What is fair: ``release``, ``each promise(a, m)``, ``each prepare(r) or refuse(r)``."""
        each = f"({', '.join(self.each)})" if self.each else ""
        return "each " * bool(each) + " or ".join(f"{name}{each}" for name in self.actions)

    def places(
        self, protocol: type[Protocol], at: Span | None = None
    ) -> dict[str, tuple[int, ...]]:
        """Return, for each action, the positions of the parameters named in ``each``.

        **Errors** BP617 and BP618, at ``at``, for an action or parameter that the protocol lacks.
        """
        known = methods_of(protocol, "action")
        sorts: dict[str, Any] = {}
        found: dict[str, tuple[int, ...]] = {}
        self._check_functions(protocol, at)
        for name in self.actions or ("",):
            if name not in known:
                raise Diagnostic.FAIR_ACTION.error(
                    at,
                    name=name or "nothing",
                    protocol=protocol.__name__,
                    example=f"{protocol.__name__}.{next(iter(known), 'step')}",
                )
            parameters = list(inspect.signature(known[name]).parameters)[1:]
            hints = hints_of(known[name])
            for each in self.each:
                if each not in parameters or sorts.setdefault(each, hints.get(each)) != hints.get(
                    each
                ):
                    raise Diagnostic.FAIR_PARAMETER.error(
                        at, name=each, action=name, known=", ".join(parameters) or "none"
                    )
            found[name] = tuple(parameters.index(each) for each in self.each)
        return found

    def _check_functions(self, protocol: type[Protocol], at: Span | None) -> None:
        """Refuse an action whose ``__name__`` differs from its name in the class, as that of a
        function from a factory, or of an overridden action that is kept under another name."""
        actions = methods_of(protocol, "action")
        members = [member for cls in protocol.__mro__ for member in vars(cls).items()]
        for name, function in zip(self.actions, self.functions, strict=False):
            names = [x for x, member in actions.items() if member is function]
            names = names or [x for x, member in members if member is function]
            if names and name not in names:
                error = Diagnostic.FAIR_ACTION.error(
                    at, name=name, protocol=protocol.__name__, example=names[0]
                )
                raise error.advised(
                    f"the function of {names[0]} is called {name}; "
                    f"write `def {names[0]}(...)` in the class, or set its `__name__`"
                )


def weakly_fair(*actions: Callable[..., Any], each: str | Iterable[str] = ()) -> Fairness:
    """Assume weak fairness: an action that stays enabled is eventually taken.

    An example is ``weakly_fair(Paxos.promise, each="a")``, which is fair for every ``a``. Without
    ``each``, a step with any arguments will do, which is the weakest assumption. Several actions
    count as one: a step of any of them will do.
    """
    return _make_fairness(Strength.WEAK, actions, each)


def strongly_fair(*actions: Callable[..., Any], each: str | Iterable[str] = ()) -> Fairness:
    """Assume strong fairness: an action that is enabled infinitely often is eventually taken.

    The parameters are those of :func:`weakly_fair`. Strong fairness implies weak fairness.
    """
    return _make_fairness(Strength.STRONG, actions, each)


def _make_fairness(
    strength: Strength, actions: tuple[Callable[..., Any], ...], each: str | Iterable[str]
) -> Fairness:
    names = tuple(getattr(a, "__name__", str(a)) for a in actions)
    return Fairness(strength, names, (each,) if isinstance(each, str) else tuple(each), actions)
