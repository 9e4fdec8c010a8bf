"""Refuse the uses of ENABLED in an instance on which TLC departs from TLA+.

In TLA+, ENABLED is about the variables of the instantiated module, whatever WITH substitutes for
them. TLC agrees, except inside an argument or a LET definition that was written outside the
ENABLED. There it reads the substituted expression.

**Source** "Specifying Systems", section 17.8, and ``Context.branch`` of tlaplus/tlaplus.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from .. import syntax as s
from ..errors import TlaError
from ..names import (
    CachedExpression,
    DefinedOperator,
    FormalParameter,
    Meaning,
    Scope,
    Substitution,
)
from .levels import NEXT, PRIMED, LevelAnalysis, children

__all__ = ["refuse_captured_variables"]


def refuse_captured_variables(
    levels: LevelAnalysis,
    e: s.Expr,
    scope: Scope,
    replaced: Sequence[str],
    enclosing: tuple[Meaning, ...] = (),
) -> None:
    """Reject ``ENABLED e`` if it primes a ``replaced`` variable through a parameter or a LET."""
    home = scope.module_scope
    for name, meaning in names_in(e, scope):
        if name in home.declared or meaning in enclosing:
            continue
        if isinstance(meaning, DefinedOperator):
            # An operator of a LET may prime a parameter of the definition around it.
            body, around = meaning.definition.body, meaning.scope
            if around.module is None and not isinstance(body, s.Instance):
                hidden = [p.name for p in meaning.definition.parameters]
                inside = around.child_scope({n: FormalParameter(-1) for n in hidden})
                refuse_captured_variables(levels, body, inside, replaced, (*enclosing, meaning))
        elif isinstance(meaning, Substitution | CachedExpression):
            as_parameter = scope.child_scope({name: FormalParameter(0)})
            if not (
                levels.meaning_level(meaning) & NEXT or levels.level_of(e, as_parameter) & PRIMED
            ):
                continue
            reached = dependencies(meaning)
            for variable in (v for v in replaced if home.names[v] in reached):
                raise TlaError(
                    f"TLC departs from TLA+ on ENABLED of {name}, which primes {variable}, as the "
                    "INSTANCE substitutes an expression, or the same variable for two",
                    "apply ENABLED to the action itself or to a definition of the module, "
                    "and not to a parameter or a LET definition",
                    e.at,
                    "TLA200",
                )


def names_in(e: s.Expr, scope: Scope) -> Iterator[tuple[str, Meaning]]:
    """Yield the names of ``scope`` that an expression uses, with their meanings."""
    parts = [part for part, _ in children(e)]
    if isinstance(e, s.Subexpression):
        parts.append(e.whole)
    if isinstance(e, s.Apply):
        name = e.path[0][0] if e.path else e.name
        parts += [arg for _, args in e.path for arg in args]
        if (meaning := scope.find(name)) is not None:
            yield name, meaning
    for part in parts:
        yield from names_in(part, scope)


def dependencies(start: Meaning) -> set[Meaning]:
    """Return all the meanings that a meaning refers to, directly or not."""
    found, pending = {start}, [start]
    while pending:
        used: list[Meaning] = []
        match pending.pop():
            case Substitution(e, scope) | CachedExpression(_, e, scope):
                used = [meaning for _, meaning in names_in(e, scope)]
            case DefinedOperator(s.Definition(_, _, body), scope):
                if isinstance(body, s.Instance):  # it may substitute any variable implicitly
                    home = scope.module_scope
                    used = [home.names[name] for name in home.variables]
                else:
                    used = [meaning for _, meaning in names_in(body, scope)]
            case _:
                pass
        pending += set(used) - found
        found.update(used)
    return found
