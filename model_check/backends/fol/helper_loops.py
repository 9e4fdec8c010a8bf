"""Inline the helpers of a specification in the way that gives their loops a first-order form.

A loop in a helper that returns a value usually becomes a fold, which can stand anywhere in a
formula. But most transformations of loops work on statements. So where the fold of a node's helper
has no first-order form, the helper is expanded into the statements of its callers instead.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import cache

from ....spec.lang.errors import Unsupported
from ...ir import nodes as n
from ...ir import walk
from ...ir.loop_invariants import is_arguments
from ...passes.expand_helpers import expand_helpers
from ...passes.inline import inline
from ...passes.inline_effects import inline_effects
from ...passes.memoise import memoise_per_spec
from .evaluate import SymbolicEnvironment, SymbolicEvaluator
from .execute import execute_symbolically
from .signature import EncodingOptions, NoFirstOrderEncodingError, Signature

__all__ = ["inline_for_prover", "list_refusals_of_actions"]


@memoise_per_spec
def inline_for_prover(spec: n.Spec) -> n.Spec:
    """Return a specification from the front end without helpers."""
    spec = inline_effects(spec)
    evaluator = SymbolicEvaluator(spec, Signature(EncodingOptions()), collecting=True)

    looping: list[n.Function] = []

    def list_looping_calls(body: tuple[n.Stmt, ...]) -> list[str]:
        calls = (x.function for x in walk.subexpressions(body) if isinstance(x, n.Call))
        return [x for x in calls if not x.startswith("dict.entry.") and has_loop(x)]

    @cache
    def has_loop(name: str) -> bool:
        f = spec.function(name)
        loops = (x for x in walk.statements_in(f.body) if isinstance(x, n.Loop))
        if is_looping := bool(list_looping_calls(f.body)) or any(loops):
            looping.append(f)
        return is_looping

    for action in (spec.init, *spec.actions) if evaluator.is_node_code else ():
        list_looping_calls(action.body)
    refused = {f.name for f in looping if not _has_formula(evaluator, f)}
    described = {f.name for f in looping if _has_loop_invariant(spec, f)}
    if described or (refused and any(list_refusals_of_actions(inline(spec)))):  # arguments may help
        spec = expand_helpers(spec, refused | described)
    return inline(spec)


def _has_loop_invariant(spec: n.Spec, f: n.Function) -> bool:
    calls = (
        spec.function(x.function) for x in walk.subexpressions(f.body) if isinstance(x, n.Call)
    )
    is_own = any(map(is_arguments, walk.statements_in(f.body)))
    return is_own or any(_has_loop_invariant(spec, x) for x in calls)


def list_refusals_of_actions(spec: n.Spec, *, is_final: bool = False) -> Iterator[str]:
    """Yield what has no first-order form in each action of a specification without helpers. If
    that ``is_final``, leave out the loops for which an invariant can stand."""
    evaluator = SymbolicEvaluator(spec, Signature(EncodingOptions()), collecting=True)
    evaluator.may_skip_termination = is_final
    for action in (spec.init, *spec.actions):
        try:
            execute_symbolically(evaluator, action, evaluator.unconstrained_symbolic_state())
        except Unsupported as refusal:
            yield str(refusal)


def _has_formula(evaluator: SymbolicEvaluator, f: n.Function) -> bool:
    assert f.result is not None
    call = n.Call(f.name, tuple(n.Var(*x) for x in f.parameters), f.result)
    alone = n.Action(f.name, tuple(n.Parameter(*x) for x in f.parameters), (n.Let("", call),))
    spec = replace(evaluator.spec, init=alone, actions=(), properties=(), refinements=())
    (value,) = walk.direct_expressions(inline(spec).init.body[0])
    try:
        given = {x: evaluator.signature.uninterpreted_value(x, sort) for x, sort in f.parameters}
        env = SymbolicEnvironment(given, evaluator.unconstrained_symbolic_state())
        evaluator.bind_local("result", value, env)
    except (Unsupported, NoFirstOrderEncodingError):
        return False
    return True
