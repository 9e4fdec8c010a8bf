"""Emit conditions as statements: the guards of actions, and the results of properties.

A quantifier is normally an expression, ``all(...)`` or ``any(...)``. For a property that consists
of nested quantifiers, loops with an early return take a third less time, and most properties have
that form.
"""

from __future__ import annotations

from ...ir import nodes as n
from ...ir.sorts import BOOL
from .collections import conditions_outwards, conjuncts, domain_of, is_emptiness
from .function import CONTINUE, Fail, Function, python
from .text import joined
from .values import opposite

__all__ = ["guard", "result"]

FALSE = Fail(("return False",), leaves=True)


def guard(e: n.Expr, f: Function, fail: Fail) -> None:
    """Emit code that continues if ``e`` holds, and otherwise executes ``fail``."""
    match e:
        case n.Literal(value=True):
            pass
        case n.Literal(value=False):
            for line in fail.lines:
                f.write(line)
        case n.And():
            _guard_each(conjuncts(e), f, fail)
        case _ if not (fail.leaves and _loops(e)):
            f.unless(python(e, f), fail)
        case n.Not():
            _guard_not(e.of, f, fail)
        case n.Or():
            _guard_some(list(e.parts), f, fail)
        case n.Implies():
            _guard_some([n.Not(e.left, span=e.span), e.right], f, fail)
        case n.Bind():
            f.write(f"{f.bound(e.name)} = {python(e.value, f)}")
            guard(e.body, f, fail)
        case n.Fold(op=n.Op.ALL):
            _guard_all(e, f, fail)
        case n.Fold():
            _guard_any(e, f, fail)
        case _:
            f.unless(python(e, f), fail)


def result(e: n.Expr, f: Function) -> None:
    """Emit ``return e``."""
    while isinstance(e, n.Bind):
        f.write(f"{f.bound(e.name)} = {python(e.value, f)}")
        e = e.body
    if e.sort == BOOL and _loops(e):
        guard(e, f, FALSE)
        f.write("return True")
    else:
        f.write(f"return {python(e, f)}")


def _loops(e: n.Expr) -> bool:
    """Return whether a condition contains a quantifier that can be emitted as a loop."""
    match e:
        case n.Fold(op=n.Op.ALL):
            return not is_emptiness(e)
        case n.Fold(op=n.Op.ANY):
            return not is_emptiness(e) and len(e.generators) == 1  # ``break`` leaves one loop
        case n.And() | n.Or():
            return any(map(_loops, e.parts))
        case n.Implies():
            return _loops(e.left) or _loops(e.right)
        case n.Not():
            return _loops(e.of)
        case n.Bind():
            return _loops(e.body)
        case _:
            return False


def _guard_each(parts: list[n.Expr], f: Function, fail: Fail) -> None:
    """Emit a conjunction in order, combining adjacent parts without loops into one test."""
    simple: list[str] = []
    for p in [*parts, None]:
        if p is not None and not _loops(p):
            simple.append(python(p, f))
            continue
        if simple:
            f.unless(joined("and", simple), fail)
            simple = []
        if p is not None:
            guard(p, f, fail)


def _guard_some(parts: list[n.Expr], f: Function, fail: Fail) -> None:
    """Emit a disjunction: the last part is a guard if no earlier part holds."""
    *first, last = parts
    if not first:
        guard(last, f, fail)
        return
    f.write(f"if (not {joined('or', [python(p, f) for p in first])}):")
    with f.indented():
        guard(last, f, fail)


def _guard_not(e: n.Expr, f: Function, fail: Fail) -> None:
    match e:
        case n.Or():
            _guard_each([opposite(p) for p in e.parts], f, fail)
        case n.And():
            _guard_some([opposite(p) for p in e.parts], f, fail)
        case n.Implies():
            _guard_each([e.left, opposite(e.right)], f, fail)
        case n.Fold():
            guard(opposite(e), f, fail)
        case _:
            f.unless(python(n.Not(e, span=e.span), f), fail)


def _guard_all(e: n.Fold, f: Function, fail: Fail) -> None:
    depth = f.depth
    with f.scope():
        _open(e, f)
        start = len(f.lines)
        guard(e.body, f, fail)
        if len(f.lines) == start:
            f.write("pass")
    f.depth = depth


def _guard_any(e: n.Fold, f: Function, fail: Fail) -> None:
    """Emit a loop that breaks at the first witness; its ``else`` handles the failure."""
    depth = f.depth
    with f.scope():
        _open(e, f)
        f.write(f"if {python(e.body, f)}:")
        f.do(Fail(("break",)))
    f.depth = depth
    f.write("else:")
    f.do(fail)


def _open(e: n.Fold, f: Function) -> None:
    """Emit the loop headers for the generators of a quantifier."""
    for g in conditions_outwards(e.generators):
        domain = domain_of(g.domain, f)
        f.write(f"for {domain.target(f.bound(g.name))} in {domain.text}:")
        f.depth += 1
        if g.where is not None:
            guard(g.where, f, CONTINUE)
