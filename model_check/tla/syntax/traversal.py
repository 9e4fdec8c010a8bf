"""The tree walk that the analyses of TLA+ expressions share.

:func:`walk` serves those that need no scopes. The others recurse through
``LevelAnalysis.scoped_children``, or through :func:`children` if they bind names in their own way.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from .. import syntax as s
from ..errors import TlaError

__all__ = [
    "applications_in",
    "walk",
    "bound_names",
    "children",
    "select_part",
    "selectable_subexpressions",
    "selected_index",
]


def bound_names(e: s.Expr) -> tuple[str, ...]:
    """Return the names that a binder binds in its body."""
    match e:
        case s.Apply() | s.FieldAccess() | s.FunctionApplication():  # the frequent cases first
            return ()
        case s.Quantified(_, bounds) | s.SetMap(_, bounds) | s.FunctionLiteral(bounds):
            return tuple(n for b in bounds for n in b.names)
        case s.Choose(bound) | s.SetFilter(bound):
            return bound.names
        case s.Lambda(names):
            return names
        case s.Except():
            return (s.AT,)
        case _:
            return ()


def children(e: s.Expr) -> Iterator[tuple[s.Expr, bool]]:
    """Yield the direct subexpressions, each with whether it is inside the binder's scope."""
    match e:
        case s.Apply():  # the frequent cases come first, without subpatterns, which are slow
            for arg in e.args:
                yield arg, False
        case s.FieldAccess():
            yield e.record, False
        case s.FunctionApplication():
            for part in (e.function, *e.args):
                yield part, False
        case s.Number() | s.String():
            pass
        case s.SetLiteral(args) | s.TupleLiteral(args):
            yield from ((a, False) for a in args)
        case s.Lambda(_, body):
            yield body, True
        case (
            s.Quantified(_, bounds, body) | s.SetMap(body, bounds) | s.FunctionLiteral(bounds, body)
        ):
            yield from ((b.domain, False) for b in bounds if b.domain is not None)
            yield body, True
        case s.Choose(bound, body) | s.SetFilter(bound, body):
            if bound.domain is not None:
                yield bound.domain, False
            yield body, True
        case s.FunctionSet(a, b):
            yield from ((a, False), (b, False))
        case s.RecordLiteral(parts) | s.RecordSet(parts):
            yield from ((value, False) for _, value in parts)
        case s.Except(f, updates):
            yield f, False
            for update in updates:
                yield from ((p, False) for p in update.path)
                yield update.value, True
        case s.If(test, then, orelse):
            yield from ((test, False), (then, False), (orelse, False))
        case s.Case(arms, other):
            for test, value in arms:
                yield from ((test, False), (value, False))
            if other is not None:
                yield other, False
        case s.Let(definitions, body):
            for d in definitions:
                if not isinstance(d.body, s.Instance):
                    yield d.body, True
            yield body, True
        case s.SubscriptedAction(action, subscript) | s.Fairness(_, subscript, action):
            yield from ((action, False), (subscript, False))
        case _:
            pass


def walk(e: s.Expr) -> Iterator[s.Expr]:
    """Yield an expression and its parts in preorder, including the ``a`` of ``I(a)!Op`` and the
    ``Op`` of ``Op!1``. The substitutions of an INSTANCE in a LET are left out."""
    stack = [e]
    while stack:
        yield (part := stack.pop())
        if isinstance(part, s.Subexpression):
            stack.append(part.whole)
        elif isinstance(part, s.Apply):
            for _, args in reversed(part.path):
                stack += reversed(args)
            stack += reversed(part.args)
        else:
            stack += reversed([x for x, _ in children(part)])


def applications_in(e: s.Expr | s.Instance) -> Iterator[s.Apply]:
    """Yield the uses of names and operators in the body of a definition, bound names included."""
    if not isinstance(e, s.Instance):
        yield from (x for x in walk(e) if isinstance(x, s.Apply))


def selectable_subexpressions(e: s.Expr) -> list[s.Expr]:
    """Return what ``!1``, ``!2`` and so on select; nothing where that is not supported."""
    if e.bullets:
        return [replace(e, bullets=e.bullets - 1)]
    match e:
        case s.Apply(_, args) if e.infix and len(args) > 2:
            return [replace(e, args=args[:-1]), args[-1]]  # (a /\ b) /\ c
        case s.Apply(_, _, path) if any(given for _, given in path):
            return []
        case s.Fairness(_, subscript, action):
            return [subscript, action]
        case s.Case() | s.Let() | s.FunctionApplication(_, (_, _, *_)):
            return []
        case _:
            return [] if bound_names(e) else [x for x, _ in children(e)]


def select_part(e: s.Subexpression, step: str, parts: Sequence[s.Expr | None]) -> s.Expr:
    """Return the part that one step of a reference selects. **Errors** TlaError."""
    part = parts[selected_index(e, step, parts)]
    assert part is not None
    return part


def selected_index(e: s.Subexpression, step: str, parts: Sequence[object]) -> int:
    """Return the index that one step selects; None cannot be selected. **Errors** TlaError."""
    number = int(step) if step != ">>" else 2 if len(parts) == 2 else 0
    if not 0 < number <= len(parts) or parts[number - 1] is None:
        raise TlaError(
            f"{e.whole.name} has no part {step} that stands by itself",
            "give that part a definition of its own, and use its name",
            e.at,
            "TLA104",
        )
    return number - 1
