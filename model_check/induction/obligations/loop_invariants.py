"""Put the ``@loop_invariant`` methods of a proof into the loops that they describe."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ....spec.lang.loop_invariants import loop_invariants_of
from ....spec.lang.model import Model
from ....spec.lang.source import span_of
from ...frontend.loop_invariants import list_argument_names, misuse_of, translate_loop_invariant
from ...frontend.read import translate_single_helper
from ...ir import nodes as n
from ...ir import walk
from ...ir.loop_invariants import FINISHED, PROGRESS, is_arguments, make_invariant
from ...ir.sorts import BOOL, INT, SeqSort, SetSort, is_subsort
from ...passes.inline import inline

__all__ = ["attach_empty_invariants", "attach_loop_invariants"]

Block = tuple[n.Stmt, ...]


def attach_loop_invariants(model: Model, spec: n.Spec) -> n.Spec:
    """Replace the arguments of each invariant, in a specification without helpers, by its formula.

    **Errors** SpecError, also for an invariant that no loop would use.
    """
    methods = {span_of(x): x for x in loop_invariants_of(model.protocol)}
    formulas = {x: _translate(model, spec, x) for x in methods.values()}
    unused = dict.fromkeys(methods.values())

    def attach(body: Block) -> Block:
        result, waiting = list[n.Stmt](), list[n.Let]()
        for s in body:
            if isinstance(s, n.Let) and is_arguments(s):
                waiting.append(s)
            elif isinstance(s, n.Loop):
                own = {methods[x.span]: x.value for x in waiting}
                earlier: dict[n.Stmt, None] = {}
                claims = (_apply(x, formulas[x], own[x], s) for x in own)
                first = [make_invariant(_save_fields(x, s, earlier)) for x in claims]
                result += earlier
                result.append(replace(s, body=(*first, *attach(s.body))))
                waiting = []
                for method in own:
                    unused.pop(method, None)
            elif isinstance(s, n.Branch):
                result.append(replace(s, then=attach(s.then), orelse=attach(s.orelse)))
            else:
                result.append(s)
        return tuple(result)

    init, *actions = (replace(x, body=attach(x.body)) for x in (spec.init, *spec.actions))
    for method in unused:
        fix = "remove it: the loop is never run, only searches, or is called in a comprehension"
        raise misuse_of(method, "is for a loop that takes no invariant", fix)
    return replace(spec, init=init, actions=tuple(actions))


def attach_empty_invariants(spec: n.Spec) -> n.Spec:
    """Give the invariant True to each loop that has any, so that only the others are refused."""
    true = n.LetIn(FINISHED, n.Literal(0, INT), n.Literal(True, BOOL), BOOL)

    def attach(body: Block) -> Block:
        result, is_waiting = list[n.Stmt](), False
        for s in body:
            if isinstance(s, n.Loop):
                first = [make_invariant(true)] if is_waiting else []
                result.append(replace(s, body=(*first, *attach(s.body))))
            elif isinstance(s, n.Branch):
                result.append(replace(s, then=attach(s.then), orelse=attach(s.orelse)))
            else:
                result.append(s)
            is_waiting = is_arguments(s) or (is_waiting and not isinstance(s, n.Loop))
        return tuple(result)

    init, *actions = (replace(x, body=attach(x.body)) for x in (spec.init, *spec.actions))
    return replace(spec, init=init, actions=tuple(actions))


def _translate(model: Model, spec: n.Spec, method: Callable[..., Any]) -> n.Property:
    """Return an invariant without helpers. Its names are none that an action has."""
    own, *helpers = translate_single_helper(model.protocol, model, method, translate_loop_invariant)
    parameters = tuple(n.Parameter(*x) for x in own.parameters)
    claim = n.Property(own.name, n.PropertyKind.STEP_INVARIANT, own.body, parameters=parameters)
    alone = replace(spec, actions=(), refinements=(), functions=(*helpers,), properties=(claim,))
    value = inline(alone).properties[0].value
    names = {x: f"{x} of {own.name}" for x in (*walk.bound_names(value), *dict(own.parameters))}
    return replace(claim, body=(n.Return(walk.rename_variables(value, names)),))


def _apply(method: Callable[..., Any], claim: n.Property, given: n.Expr, loop: n.Loop) -> n.Expr:
    assert isinstance(given, n.Tuple)
    values = dict(zip(list_argument_names(method), given.items, strict=True))
    name, first = _describe_progress(loop)
    result, at = claim.value, span_of(method)
    values[name] = n.Var(FINISHED, first.sort)
    for p in claim.parameters:
        if p.name in PROGRESS and p.name != name:
            problem = f"has the parameter {p.name}, which does not fit the order of its loop"
            raise misuse_of(method, problem, f"take `{name}` instead")
        if not is_subsort((value := values[p.name]).sort, p.sort):
            problem = f"takes {p.name} as {p.sort}, but its loop has {value.sort}"
            raise misuse_of(method, problem, "correct the annotation")
        result = n.LetIn(f"{p.name} of {claim.name}", value, result, BOOL, span=at)
    return n.LetIn(FINISHED, first, result, BOOL, span=at)


def _save_fields(e: n.Expr, loop: n.Loop, earlier: dict[n.Stmt, None]) -> n.Expr:
    """Read ``before`` from locals, and add the statements that assign them ahead of the loop."""
    if not isinstance(e, n.NextField):
        return walk.map_children(lambda x: _save_fields(x, loop, earlier), e)
    name = f"{e.name} at the entry of {loop.name}"
    earlier[n.Let(name, n.Field(e.name, e.sort))] = None
    return n.Var(name, e.sort, span=e.span)


def _describe_progress(loop: n.Loop) -> tuple[str, n.Expr]:
    """Return the parameter that says how far a loop has come, and its first value."""
    if isinstance(loop.domain.sort, SeqSort):
        return PROGRESS[0], n.Literal(0, INT)
    return PROGRESS[1], n.SetOf((), SetSort(loop.sort))
