"""Detect TLA+ models whose result depends on how often, or at which level, a formula is evaluated.

The usual search evaluates constraints and invariants once for each distinct state. TLC evaluates
the constraints for each generated state, and the invariants for each that is new or outside them.
The two agree unless these formulas use TLCSet or ``TLCGet("level")``.

**Source** ``Worker.addElement`` of TLC, in tlaplus/tlaplus.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import Any

from .errors import TlaError
from .evaluate.evaluator import Evaluator
from .evaluate.registers import unsupported_error
from .model import NamedFormula

__all__ = ["needs_reevaluation", "refuse_tlcget_in_liveness"]

Compiled = Callable[..., Any] | None


def names_in_reachable_code(machine: Evaluator, *trees: ast.AST) -> Iterator[ast.Name]:
    """Yield the names in some generated code, and in the functions that it calls."""
    sources, waiting, seen = machine.x.sources, list(trees), set[str]()
    for tree in waiting:  # grows while it is read
        for node in ast.walk(tree):
            if isinstance(node, ast.Name):
                yield node
                if node.id in sources and node.id not in seen:
                    seen.add(node.id)
                    waiting.append(sources[node.id])


def find_helper_call(machine: Evaluator, helper: str, *functions: Compiled) -> ast.Name | None:
    """Find a call of the helper ``level``, ``get_register`` or ``set_register``."""
    trees = [machine.x.sources[f.__name__] for f in functions if f is not None]
    return next(
        (name for name in names_in_reachable_code(machine, *trees) if name.id == helper), None
    )


def needs_reevaluation(
    machine: Evaluator, invariants: Sequence[NamedFormula], step_claims: Sequence[NamedFormula]
) -> bool:
    """Whether TLC's result needs formulas evaluated again for every generated state.

    **Errors** TlaError if even that would not give it.
    """
    model, x = machine.model, machine.x
    if "TLCGet" not in model.root.facts.used:
        return False
    holds, steps_hold = (
        machine.compile_conjunction(invariants),
        machine.compile_conjunction(step_claims, steps=True),
    )
    within = machine.compile_conjunction(model.constraints)
    allowed = machine.compile_conjunction(model.action_constraints, steps=True)
    successors, starts = machine.successors()[0], machine.compile_initial()
    view = machine.compile_function((model.view.formula, model.view.scope)) if model.view else None
    checks = holds, within, allowed
    end = model.postcondition
    impure = x.impure  # of the search, which the postcondition is no part of
    after = None
    with suppress(TlaError):  # reported if the search gets that far
        after = machine.compile_assumption(end.formula, end.scope) if end else None
    x.impure = impure
    others = successors, view, steps_hold
    if find_helper_call(machine, "get_register", starts, after, *others, *checks):
        written = find_helper_call(machine, "set_register", *checks)
        read = written and find_helper_call(machine, "get_register", *others)
        if found := find_helper_call(machine, "set_register", *others) or read:
            raise unsupported_error(
                f"{'TLCGet' if found is read else 'TLCSet'} in an action or a VIEW, of a register "
                "that is both read and changed during the search,",
                "its value would depend on TLC's order of evaluation; use a variable, or use the "
                "register in invariants and constraints only",
                x.code.span_of_line(found.lineno),
            )
        if written:
            return True
    if not x.asks_level or not (within or allowed):
        return False
    return bool(find_helper_call(machine, "level", holds)) or not (
        within is None or only_bounds_level(machine, x.sources[within.__name__])
    )


def only_bounds_level(machine: Evaluator, code: ast.AST | None) -> bool:
    """Whether a predicate that is false of a state is false of it at every deeper level too."""

    def is_level_free(tree: ast.AST) -> bool:
        return all(name.id != "level" for name in names_in_reachable_code(machine, tree))

    def is_level(e: ast.expr) -> bool:
        match e:
            case ast.Call(ast.Name("number"), [inner]):
                return is_level(inner)
            case ast.Call(ast.Name(name), []) if name not in machine.x.recursive:
                match machine.x.sources.get(name):
                    case ast.FunctionDef(body=[ast.Return(ast.expr() as value)]):
                        return is_level(value)
                    case _:
                        return name == "level"
            case _:
                return False

    match code:
        case ast.AST() if is_level_free(code):
            return True
        case ast.FunctionDef(body=[ast.Return(value)]) | ast.Call(ast.Name("truth"), [value]):
            return only_bounds_level(machine, value)
        case ast.Call(ast.Name(name), args) if name in machine.x.sources and all(
            map(is_level_free, args)
        ):
            simple = name not in machine.x.recursive
            return simple and only_bounds_level(machine, machine.x.sources[name])
        case ast.BoolOp(_, values):
            return all(only_bounds_level(machine, value) for value in values)
        case ast.Compare(small, [ast.Lt() | ast.LtE()], [large]) | ast.Compare(
            large, [ast.Gt() | ast.GtE()], [small]
        ):
            return is_level(small) and is_level_free(large)
        case _:
            return False


def refuse_tlcget_in_liveness(machine: Evaluator, *functions: Compiled) -> None:
    """Check the compiled parts of temporal formulas and of fairness.

    **Errors** TlaError if one depends on more than a state or a step."""
    for helper, what in (("level", 'TLCGet("level")'), ("get_register", "TLCGet")):
        if found := find_helper_call(machine, helper, *functions):
            raise unsupported_error(
                f"{what} in a liveness property or a fairness condition",
                "count the steps in a variable, or check the safety properties alone",
                machine.x.code.span_of_line(found.lineno),
            )
