"""Inline helpers with side effects: replace each ``EffectCall`` by the helper's statements."""

from __future__ import annotations

from collections.abc import Mapping
from typing import assert_never

from ...spec.lang.classes import replace
from ..ir import nodes as n
from ..ir import walk
from ..ir.early_choice import EarlyChoose
from ..ir.sorts import Sort
from ..ir.wellformed import always_returns
from .fresh_names import FreshNames
from .memoise import memoise_per_spec

__all__ = ["inline_effects"]

Block = tuple[n.Stmt, ...]
Renaming = Mapping[str, str]


@memoise_per_spec
def inline_effects(spec: n.Spec) -> n.Spec:
    """Inline every helper that is called for its effect.

    **In** any specification from the front end. **Out** actions without EffectCall or Return:
    the statements after a branch that returns move into its other paths, and these helpers are
    removed. **Keeps** the meaning of every action, its parameters, the order of its statements, and
    spans.

    A parameter of the helper is renamed to its argument if that is a variable, and otherwise
    becomes a local; locals get fresh names. A Choose for a drawn parameter that has no value yet
    remains a choice; any other becomes a guard that the value is in the domain, unless it is an
    EarlyChoose.
    """
    functions = {f.name: f for f in spec.functions}
    return replace(
        spec,
        init=_inline_in_action(spec.init, functions),
        actions=tuple(_inline_in_action(a, functions) for a in spec.actions),
        functions=tuple(f for f in spec.functions if f.result is not None),
        refinements=tuple(
            replace(r, abstract=inline_effects(r.abstract)) for r in spec.refinements
        ),
    )


def _inline_in_action(action: n.Action, functions: Mapping[str, n.Function]) -> n.Action:
    return replace(action, body=_EffectInliner(action, functions).inline_block(action.body, {}))


class _EffectInliner:
    def __init__(self, action: n.Action, functions: Mapping[str, n.Function]) -> None:
        self.functions = functions
        used = {p.name for p in action.parameters}
        used.update(walk.bound_names(action.body), walk.variable_names(action.body))
        self.names = FreshNames(used)
        self.undecided: dict[str, Sort] = {p.name: p.sort for p in action.parameters if p.drawn}

    def inline_block(self, body: Block, renaming: Renaming) -> Block:
        """Inline the statements of a block, up to its first return."""
        result: list[n.Stmt] = []
        for i, s in enumerate(body):
            match s:
                case n.Return():
                    return tuple(result)
                case n.Branch() if _may_return(s):
                    result.append(self.eliminate_early_return(s, body[i + 1 :], renaming))
                    return tuple(result)
                case _:
                    result += self.inline_statement(s, renaming)
        return tuple(result)

    def eliminate_early_return(self, s: n.Branch, rest: Block, renaming: Renaming) -> n.Stmt:
        """Move the ``rest`` of a block into those paths of a branch that do not return."""
        then = s.then if always_returns(s.then) else (*s.then, *rest)
        orelse = s.orelse if always_returns(s.orelse) else (*s.orelse, *rest)
        undecided = dict(self.undecided)
        made_then = self.inline_block(then, renaming)
        self.undecided = undecided
        made_else = self.inline_block(orelse, renaming)
        return replace(
            s, test=walk.rename_variables(s.test, renaming), then=made_then, orelse=made_else
        )

    def inline_statement(self, s: n.Stmt, renaming: Renaming) -> Block:
        match s:
            case n.Require() | n.Assign() | n.Let() if not renaming:
                return (s,)
            case n.Require() | n.Assign():
                return (
                    walk.map_statement_expressions(lambda e: walk.rename_variables(e, renaming), s),
                )
            case n.Let():
                name = renaming.get(s.name, s.name)
                return (replace(s, name=name, value=walk.rename_variables(s.value, renaming)),)
            case n.Choose():
                return self.inline_choose(s, renaming)
            case n.Branch():
                test = walk.rename_variables(s.test, renaming)
                then, orelse = (
                    self.inline_block(s.then, renaming),
                    self.inline_block(s.orelse, renaming),
                )
                return (replace(s, test=test, then=then, orelse=orelse),)
            case n.Loop():
                name = renaming.get(s.name, s.name)
                domain, body = (
                    walk.rename_variables(s.domain, renaming),
                    self.inline_block(s.body, renaming),
                )
                return (replace(s, name=name, domain=domain, body=body),)
            case n.EffectCall():
                return self.inline_call(s, renaming)
            case n.Return():
                return ()
            case _:
                assert_never(s)

    def inline_choose(self, s: n.Choose, renaming: Renaming) -> Block:
        name = renaming.get(s.name, s.name)
        domain = walk.rename_variables(s.domain, renaming)
        if name in self.undecided:
            return (n.Choose(name, self.undecided.pop(name), domain, span=s.span),)
        if isinstance(s, EarlyChoose):
            return ()
        var = n.Var(name, s.sort, span=s.span)
        return (n.Require(n.In(var, domain, span=s.span), span=s.span),)

    def inline_call(self, s: n.EffectCall, renaming: Renaming) -> Block:
        function = self.functions[s.function]
        reassigned = {x.name for x in walk.statements_in(function.body) if isinstance(x, n.Let)}
        inner: dict[str, str] = {}
        given: list[n.Stmt] = []
        for (parameter, _), argument in zip(function.parameters, s.args, strict=True):
            value = walk.rename_variables(argument, renaming)
            if isinstance(value, n.Var) and parameter not in reassigned:
                inner[parameter] = value.name
            else:
                inner[parameter] = self.names.fresh(parameter)
                given.append(n.Let(inner[parameter], value, span=argument.span))
        for local in walk.bound_names(function.body):
            if local not in inner:
                inner[local] = self.names.fresh(local)
        return (*given, *self.inline_block(function.body, inner))


def _may_return(s: n.Stmt) -> bool:
    return any(isinstance(x, n.Return) for x in walk.statements_in((s,)))
