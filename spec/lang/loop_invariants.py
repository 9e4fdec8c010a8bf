"""The decorator ``@loop_invariant``, with which a proof describes a loop of a node's method."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable
from typing import Any, NamedTuple, TypeVar

from .diagnostics import Diagnostic
from .source import called_from, method_ast

__all__ = ["loop_invariant"]

F = TypeVar("F", bound=Callable[..., Any])


class LoopOfMethod(NamedTuple):
    """A ``for`` or ``while`` statement, by its method and the line on which it begins."""

    method: Callable[..., Any]
    line: int


def loop_invariant(method: Callable[..., Any], loop: int = 1) -> Callable[[F], F]:
    """State what holds before each round of a loop in ``method``, a method of a node class.
    ``loop`` counts that method's loops in the order of its text.

    ``prove`` shows that it holds when the loop begins, and that each round preserves it. After the
    loop, it knows nothing else of what the loop changes, except that a set which is only added to
    has kept its elements. It does not show that the loop ends.

    ``self`` is the cluster before the round. The other parameters are optional, and found by name:

    * ``before``: the cluster when the loop began;
    * ``me``: the node that runs the loop;
    * ``rounds``: the number of finished rounds, unless the loop is over a set or dict;
    * ``visited``: the elements of the finished rounds, if it is over a set;
    * any local or parameter of ``method`` that has a value when the loop begins.
    """
    if not inspect.isfunction(method) or type(loop) is not int:
        raise _misuse("names no method", "write `@loop_invariant(MyNode.apply)`")
    loops = (x for x in ast.walk(method_ast(method)) if isinstance(x, ast.For | ast.While))
    lines = sorted(x.lineno for x in loops)
    if not 1 <= loop <= len(lines):
        problem = f"names loop {loop} of {method.__name__}(), which has {len(lines)}"
        raise _misuse(problem, "name the method that has the `for` or `while` in its own text")

    def mark(f: F) -> F:
        vars(f)["__loop__"] = LoopOfMethod(method, lines[loop - 1])
        return f

    return mark


def loop_invariants_of(protocol: type[Any]) -> dict[Callable[..., Any], LoopOfMethod]:
    """Return each loop invariant of a class, with its loop."""
    members = {k: x for cls in reversed(protocol.__mro__) for k, x in vars(cls).items()}
    functions = filter(inspect.isfunction, members.values())
    return {x: vars(x)["__loop__"] for x in functions if "__loop__" in vars(x)}


def _misuse(problem: str, fix: str) -> Exception:
    return Diagnostic.LEMMA.error(called_from(), problem=f"of a loop {problem}", fix=fix)
