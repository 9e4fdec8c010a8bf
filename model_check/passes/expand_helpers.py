"""Expand some helpers that return a value into statements, so that their loops stay loops."""

from __future__ import annotations

from collections.abc import Collection

from ...spec.lang.classes import replace
from ..ir import nodes as n
from ..ir import walk
from ..ir.sorts import BOOL
from ..ir.wellformed import always_returns
from .fresh_names import FreshNames

__all__ = ["expand_helpers"]

Block = tuple[n.Stmt, ...]


def expand_helpers(spec: n.Spec, names: Collection[str]) -> n.Spec:
    """Move each call of these helpers ahead of its statement, and replace it by their statements.

    **In** a specification after :func:`~.inline_effects.inline_effects`. **Out** actions that call
    these helpers only inside comprehensions. **Keeps** the meaning of every action, and which calls
    it evaluates.
    """

    def expand(action: n.Action) -> n.Action:
        return replace(action, body=_Expander(spec, action, names).expand_block(action.body))

    return replace(spec, init=expand(spec.init), actions=tuple(map(expand, spec.actions)))


class _Expander:
    def __init__(self, spec: n.Spec, action: n.Action, names: Collection[str]) -> None:
        self.functions = {f.name: f for f in spec.functions if f.name in names}
        used = (*walk.bound_names(action.body), *walk.variable_names(action.body))
        self.names = FreshNames((*used, *(p.name for p in action.parameters)))

    def expand_block(self, body: Block) -> Block:
        result: list[n.Stmt] = []
        for s in body:
            if isinstance(s, n.Branch):
                test = self.lift(s.test, result)
                then, orelse = self.expand_block(s.then), self.expand_block(s.orelse)
                result.append(replace(s, test=test, then=then, orelse=orelse))
            elif isinstance(s, n.Loop):
                domain = self.lift(s.domain, result)
                result.append(replace(s, domain=domain, body=self.expand_block(s.body)))
            elif isinstance(s, n.Let | n.Assign):
                value = self.lift(s.value, result)
                result.append(replace(s, value=value))
            else:
                result.append(s)
        return tuple(result)

    def lift(self, e: n.Expr, before: list[n.Stmt]) -> n.Expr:
        """Return an expression without the calls, and add the statements that must precede it."""
        calls = (x.function for x in walk.subexpressions(e) if isinstance(x, n.Call))
        if self.functions.keys().isdisjoint(calls):
            return e
        match e:
            case n.Call(name, given) if name in self.functions:
                return self.expand_call(self.functions[name], given, e, before)
            case n.And((first, *rest)) | n.Or((first, *rest)) if rest:
                others, known = replace(e, parts=tuple(rest)), isinstance(e, n.Or)
                sides = (n.Literal(known, BOOL), others)[:: 1 if known else -1]
                return self.lift(n.If(first, sides[0], sides[1], BOOL, span=e.span), before)
            case n.If(test, a, b):
                result = n.Var(self.names.fresh("chosen"), e.sort, span=e.span)
                branch = n.Branch(test, self.store(result, a), self.store(result, b), span=e.span)
                before += self.expand_block((branch,))
                return result
            case n.LetIn(name, value, body):
                own = self.names.fresh(name)
                before += self.expand_block((n.Let(own, value, span=e.span),))
                return self.lift(walk.rename_variables(body, {name: own}), before)
            case n.Fold(generators=(g, *rest)):
                return replace(
                    e, generators=(replace(g, domain=self.lift(g.domain, before)), *rest)
                )
            case n.Implies() | n.MapComprehension():
                return e
            case _:
                return walk.map_children(lambda x: self.lift(x, before), e)

    def store(self, target: n.Var, value: n.Expr) -> Block:
        """Assign a value, which may have a subsort, to a local."""
        if value.sort != target.sort:
            name = self.names.fresh("record")
            value = n.LetIn(name, value, n.Var(name, target.sort), target.sort, span=value.span)
        return (n.Let(target.name, value, span=value.span),)

    def expand_call(
        self, f: n.Function, given: tuple[n.Expr, ...], call: n.Expr, before: list[n.Stmt]
    ) -> n.Expr:
        own = (*(name for name, _ in f.parameters), *walk.bound_names(f.body))
        renaming = {x: self.names.fresh(x) for x in own}
        result = n.Var(self.names.fresh("result"), call.sort, span=call.span)

        def convert(body: Block) -> Block:
            done: list[n.Stmt] = []
            for i, s in enumerate(body):
                if isinstance(s, n.Return):
                    assert s.value is not None
                    return *done, *self.store(result, s.value)
                if isinstance(s, n.Branch) and any(map(_is_return, walk.statements_in((s,)))):
                    then, orelse = (
                        convert(x if always_returns(x) else (*x, *body[i + 1 :]))
                        for x in (s.then, s.orelse)
                    )
                    return *done, replace(s, then=then, orelse=orelse)
                done.append(s)
            return tuple(done)

        pairs = zip(f.parameters, given, strict=True)
        start = (s for (x, sort), e in pairs for s in self.store(n.Var(renaming[x], sort), e))
        before += self.expand_block((*start, *convert(_rename(f.body, renaming))))
        return result


def _is_return(s: n.Stmt) -> bool:
    return isinstance(s, n.Return)


def _rename(body: Block, renaming: dict[str, str]) -> Block:
    def rename_target(s: n.Stmt) -> n.Stmt:
        return replace(s, name=renaming[s.name]) if isinstance(s, n.Let | n.Loop) else s

    def rename_reads(e: n.Expr) -> n.Expr:
        return walk.rename_variables(e, renaming)

    return walk.rewrite_statements(
        rename_target, (walk.map_statement_expressions(rename_reads, s) for s in body)
    )
