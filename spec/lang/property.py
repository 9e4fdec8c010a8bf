"""Decorators that declare the properties of a protocol.

A property is a method without side effects that returns a bool. Its name is a statement
(``agreement``, ``log_matching``), and its docstring gives it in a sentence and names the source.

Liveness properties (``eventually`` and the three after it) must hold in every *fair* behaviour, see
:mod:`.fairness`. They may have parameters, which range over sorts, enumerations and bool; the
property is then checked separately for each choice of them.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar, overload

from .method_roles import with_role

__all__ = [
    "always_eventually",
    "assumption",
    "constraint",
    "eventually",
    "eventually_always",
    "invariant",
    "leads_to",
    "reachable",
    "refines",
    "step_invariant",
    "terminal",
]

F = TypeVar("F", bound=Callable[..., Any])
A = TypeVar("A")
P = TypeVar("P")


def invariant(f: F) -> F:
    """Declare an invariant: it is true in every reachable state."""
    return with_role("invariant", f)


def step_invariant(f: F) -> F:
    """Declare a property of every step from the state ``self`` to the state ``after``."""
    return with_role("step_invariant", f)


def reachable(f: F) -> F:
    """Declare that some reachable state satisfies this, which guards against a vacuous model."""
    return with_role("reachable", f)


def eventually(f: F) -> F:
    """Declare that this is true at some point in every fair behaviour: ``◇P``."""
    return with_role("eventually", f)


def leads_to(f: F) -> F:
    """Declare ``□(P ⇒ ◇Q)`` for a method that returns the pair ``P, Q``.

    In every fair behaviour, whenever the premise is true, the conclusion is true then or later.
    Both are evaluated in every state.
    """
    return with_role("leads_to", f)


def always_eventually(f: F) -> F:
    """Declare that this is true infinitely often in every fair behaviour: ``□◇P``."""
    return with_role("always_eventually", f)


def eventually_always(f: F) -> F:
    """Declare that this is true from some point on in every fair behaviour: ``◇□P``."""
    return with_role("eventually_always", f)


def assumption(f: F) -> F:
    """Declare an assumption on constants and quorums; it reads no state. Exit code 10 if false."""
    return with_role("assumption", f)


@overload
def constraint(f: F) -> F: ...
@overload
def constraint(*, assumed: bool) -> Callable[[F], F]: ...
def constraint(f: F | None = None, *, assumed: bool = False) -> F | Callable[[F], F]:
    """Declare a state constraint, which bounds the search and is not a guard. States that violate
    it are checked, but not counted or expanded.

    ``check`` samples runs of node code beyond its constraints, except for those that state an
    assumption: ``@constraint(assumed=True)``.
    """

    def mark(f: F) -> F:
        result = with_role("constraint", f)
        vars(result)["__assumed__"] = assumed
        return result

    return mark if f is None else mark(f)


def terminal(f: F) -> F:
    """Declare the states in which the protocol may stop: they are not deadlocks."""
    return with_role("terminal", f)


def refines(
    abstract: type[A], *, restarts: bool = False
) -> Callable[[Callable[[P], A]], Callable[[P], A]]:
    """Declare a refinement mapping: the method maps each state to a state of ``abstract``.

    Initial states must be mapped to initial states, and every step to a step of ``abstract`` or to
    no change at all (stuttering). With ``restarts``, the nodes of ``abstract`` may restart too, any
    number of times, in models that have restarts.
    """

    def mark(f: Callable[[P], A]) -> Callable[[P], A]:
        result = with_role("refines", f)
        result.__abstract__ = abstract  # type: ignore[attr-defined]  # read by the front end
        vars(result)["__restarts__"] = restarts
        return result

    return mark
