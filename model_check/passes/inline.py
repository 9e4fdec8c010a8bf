"""Inlining: replace each ``Call`` by the expression that the helper computes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from functools import partial

from ...spec.lang.classes import replace
from ...spec.lang.errors import InternalError
from ..ir import nodes as n
from ..ir import walk
from ..ir.show import show_stmt
from ..ir.sorts import BOOL, SeqSort, Sort, TupleSort, common_sort, is_made_of_scalars
from ..ir.wellformed import always_returns
from .fresh_names import FreshNames
from .known_values import KnownValues
from .memoise import memoise_per_spec

__all__ = ["inline", "largest_inlined_action"]

Block = tuple[n.Stmt, ...]
Substitution = Mapping[str, n.Expr]
"""A substitution for the names of a helper: renamed variables, or constants."""

NO_SUBSTITUTION: Substitution = {}
"""The identity substitution, for the caller's own names, which need no renaming."""

MOST_COPIES = 64
"""A branch is copied for each local that it assigns, unless nesting makes more copies than this."""

LARGE_BODY_NODES = 1_000
"""Calls may be left in an action or property whose full inlining would exceed this many nodes."""
SMALL_HELPER_NODES = 60
"""A helper of fewer nodes is always inlined. A comprehension counts as two thirds of this."""


@memoise_per_spec
def inline(spec: n.Spec, *, sparing: bool = False) -> n.Spec:
    """Inline every helper that is called for its value.

    **In** a specification after :func:`~.inline_effects.inline_effects`. **Out** no helper and no
    Call; a property is one Return, in which locals are LetIn, branches If and loops Fold. With
    ``sparing``, calls remain where inlining would make the code very large, and their helpers are
    one Return too. **Keeps** the meaning of actions and properties, their premises, single
    evaluation of arguments, and spans.

    A large dispatch on an argument whose class is known is reduced to the case that applies.
    """
    helpers = _HelperTable(spec, sparing)
    return replace(
        spec,
        init=_inline_in_action(spec.init, helpers),
        actions=tuple(_inline_in_action(a, helpers) for a in spec.actions),
        properties=tuple(_inline_in_property(p, helpers) for p in spec.properties),
        refinements=tuple(_inline_in_refinement(r, helpers) for r in spec.refinements),
        functions=tuple(_inline_in_function(helpers.functions[x], helpers) for x in helpers.spared),
    )


def largest_inlined_action(spec: n.Spec) -> int:
    """Return the most nodes that an action would have with all of its helpers inlined."""
    helpers = _HelperTable(spec, sparing=False)
    return max((helpers.inlined_size_of_block(a.body)[0] for a in spec.actions), default=0)


class _HelperTable:
    """The helpers of a specification, and their sizes after inlining."""

    def __init__(self, spec: n.Spec, sparing: bool) -> None:
        self.functions = {f.name: f for f in spec.functions}
        self.sparing = sparing
        self.spared: list[str] = []  # the list grows during iteration
        self._sizes: dict[str, tuple[int, int]] = {}

    def inlined_size_of_block(self, body: Block) -> tuple[int, int]:
        """Return a block's size with all helpers inlined, and its weight with only the small
        ones."""
        whole, weight = (
            0,
            SMALL_HELPER_NODES * any(isinstance(s, n.Loop) for s in walk.statements_in(body)),
        )
        for e in walk.subexpressions(body):
            nodes, its = (
                self.inlined_size_of_helper(e.function) if isinstance(e, n.Call) else (1, 1)
            )
            whole += nodes
            weight += (
                2 * SMALL_HELPER_NODES // 3
                if isinstance(e, n.Fold) or its >= SMALL_HELPER_NODES
                else its
            )
        return whole, weight

    def inlined_size_of_helper(self, name: str) -> tuple[int, int]:
        if name not in self._sizes:
            self._sizes[name] = self.inlined_size_of_block(self.functions[name].body)
        return self._sizes[name]

    def make_inliner(self, body: Block, used: Iterable[str]) -> _Inliner:
        return _Inliner(
            self, used, self.sparing and self.inlined_size_of_block(body)[0] > LARGE_BODY_NODES
        )


def _inline_in_action(a: n.Action, helpers: _HelperTable) -> n.Action:
    if not helpers.functions:
        return a
    used = {p.name for p in a.parameters}.union(
        walk.bound_names(a.body), walk.variable_names(a.body)
    )
    expander = helpers.make_inliner(a.body, used)
    expander.bound_once = _locals_bound_once(a)
    return replace(a, body=tuple(map(expander.inline_statement, a.body)))


def _locals_bound_once(a: n.Action) -> set[str]:
    """Return the locals of an action that have one assignment, and no namesake."""
    every = list(walk.statements_in(a.body))
    counts = Counter(s.name for s in every if isinstance(s, n.Let | n.Choose | n.Loop))
    counts.update(p.name for p in a.parameters)
    counts.update(x for s in every for e in walk.direct_expressions(s) for x in walk.bound_names(e))
    return {name for name, count in counts.items() if count == 1}


def _inline_in_property(p: n.Property, helpers: _HelperTable) -> n.Property:
    parameters = {x.name: n.Var(x.name, x.sort, span=x.span) for x in p.parameters}
    expander = helpers.make_inliner(p.body, parameters)
    value = expander.block_to_expression(p.body, parameters, p.result)
    if expander.sparing and p.kind is n.PropertyKind.INVARIANT:
        value = expander.inline_calls_in_premise(value)
    return replace(p, body=(n.Return(value, span=value.span),))


def _inline_in_function(f: n.Function, helpers: _HelperTable) -> n.Function:
    assert f.result is not None
    parameters = {x: n.Var(x, sort, span=f.span) for x, sort in f.parameters}
    value = _Inliner(helpers, parameters, sparing=True).block_to_expression(
        f.body, parameters, f.result
    )
    return replace(f, body=(n.Return(value, span=value.span),))


def _inline_in_refinement(r: n.Refinement, helpers: _HelperTable) -> n.Refinement:
    values = [n.Let(name, value) for name, value in r.mapping]
    body = (*r.bindings, *values)
    expander = helpers.make_inliner(body, {*walk.bound_names(body), *walk.variable_names(body)})
    return replace(
        r,
        abstract=inline(r.abstract, sparing=helpers.sparing),
        bindings=tuple(
            replace(b, value=expander.inline_keeping_sort(b.value, NO_SUBSTITUTION))
            for b in r.bindings
        ),
        mapping=tuple(
            (name, expander.inline_expression(value, NO_SUBSTITUTION)) for name, value in r.mapping
        ),
    )


class _Inliner:
    def __init__(self, helpers: _HelperTable, used: Iterable[str], sparing: bool) -> None:
        self.helpers = helpers
        self.names = FreshNames(used)
        self.sparing = sparing
        self.known = KnownValues()
        self.bound_once: set[str] = set()

    def inline_calls_in_premise(self, e: n.Expr) -> n.Expr:
        """Inline the calls where :func:`~.premise.extract_vacuity_premise` looks."""
        match e:
            case n.Call():
                return self.inline_calls_in_premise(self.inline_call(e, e.args))
            case n.Fold(op=n.FoldOp.ALL) | n.LetIn():
                return replace(e, body=self.inline_calls_in_premise(e.body))
            case n.Implies():
                return replace(e, right=self.inline_calls_in_premise(e.right))
            case n.And():
                return walk.map_children(self.inline_calls_in_premise, e)
            case n.If():
                return replace(
                    e,
                    then=self.inline_calls_in_premise(e.then),
                    orelse=self.inline_calls_in_premise(e.orelse),
                )
            case _:
                return e

    # ------------------------------------------------------------------------- expressions
    def inline_expression(self, e: n.Expr, meaning: Substitution) -> n.Expr:
        """Inline the calls in ``e``, and apply the substitution ``meaning`` to its names."""
        match e:
            case n.Var():
                new = meaning.get(e.name)
                if new is None:
                    return e
                return n.Var(new.name, e.sort, span=e.span) if isinstance(new, n.Var) else new
            case n.Call():
                args = tuple(self.inline_expression(a, meaning) for a in e.args)
                if (
                    not self.sparing
                    or self.helpers.inlined_size_of_helper(e.function)[1] < SMALL_HELPER_NODES
                ):
                    return self.inline_call(e, args)
                if e.function not in self.helpers.spared:
                    self.helpers.spared.append(e.function)
                return replace(e, args=args)
            case n.IsRecord() | n.Cast():
                return replace(e, of=self.inline_keeping_sort(e.of, meaning))
            case n.Fold():
                return self.inline_fold(e, meaning)
            case n.MapComprehension():
                inner, names = self.freshen_names(meaning, e.names)
                return replace(e, names=names, value=self.inline_expression(e.value, inner))
            case n.LetIn():
                value = self.inline_expression(e.value, meaning)
                inner, (name,) = self.freshen_names(meaning, (e.name,))
                return replace(
                    e, name=name, value=value, body=self.inline_expression(e.body, inner)
                )
            case _:
                return walk.map_children(lambda x: self.inline_expression(x, meaning), e)

    def inline_keeping_sort(self, e: n.Expr, meaning: Substitution) -> n.Expr:
        """Inline where the sort must stay as declared, as in a local that may get other values. A
        helper may return a subsort, such as one class of a union."""
        value = self.inline_expression(e, meaning)
        if value.sort == e.sort:
            return value
        name, at = self.names.fresh("record"), value.span
        return n.LetIn(name, value, n.Var(name, e.sort, span=at), e.sort, span=at)

    def freshen_names(
        self, meaning: Substitution, names: tuple[str, ...]
    ) -> tuple[Substitution, tuple[str, ...]]:
        """Give fresh names to variables that are bound inside a helper."""
        if meaning is NO_SUBSTITUTION:
            return meaning, names
        fresh = tuple(map(self.names.fresh, names))
        variables = {old: n.Var(new, BOOL) for old, new in zip(names, fresh, strict=True)}
        return {**meaning, **variables}, fresh

    def inline_fold(self, e: n.Fold, meaning: Substitution) -> n.Expr:
        generators = []
        default = None if e.default is None else self.inline_expression(e.default, meaning)
        for g in e.generators:
            domain = self.inline_expression(g.domain, meaning)
            meaning, (name,) = self.freshen_names(meaning, (g.name,))
            where = None if g.where is None else self.inline_expression(g.where, meaning)
            generators.append(replace(g, name=name, domain=domain, where=where))
        body = self.inline_expression(e.body, meaning)
        return replace(e, generators=tuple(generators), body=body, default=default)

    def inline_call(self, e: n.Call, args: tuple[n.Expr, ...]) -> n.Expr:
        function = self.helpers.functions[e.function]
        meaning: dict[str, n.Expr] = {}
        given: list[tuple[str, n.Expr]] = []
        for (parameter, _), argument in zip(function.parameters, args, strict=True):
            if isinstance(argument, n.Var | n.Literal | n.LeastElement | n.Constant):
                meaning[parameter] = argument
            else:
                name = self.names.fresh(parameter)
                given.append((name, argument))
                self.known.bind(name, argument)
                meaning[parameter] = n.Var(name, argument.sort, span=argument.span)
        assert function.result is not None
        result = self.block_to_expression(function.body, meaning, function.result)
        for name, argument in reversed(given):
            result = n.LetIn(name, argument, result, result.sort, span=e.span)
        return result

    # -------------------------------------------------------------------------- statements
    def inline_statement(self, s: n.Stmt) -> n.Stmt:
        """Inline the calls in a statement of an action."""
        inline_here = partial(self.inline_expression, meaning=NO_SUBSTITUTION)
        match s:
            case n.Let():
                value = self.inline_keeping_sort(s.value, NO_SUBSTITUTION)
                if s.name in self.bound_once:
                    self.known.bind(s.name, value)
                return replace(s, value=value)
            case n.Branch():
                then, orelse = (tuple(map(self.inline_statement, x)) for x in (s.then, s.orelse))
                return replace(s, test=inline_here(s.test), then=then, orelse=orelse)
            case n.Loop():
                domain = inline_here(s.domain)
                return replace(s, domain=domain, body=tuple(map(self.inline_statement, s.body)))
            case _:
                return walk.map_statement_expressions(inline_here, s)

    def block_to_expression(self, body: Block, meaning: Substitution, result: Sort) -> n.Expr:
        """Convert a block to the expression that it returns, of sort ``result`` or a subsort."""
        for i, s in enumerate(body):
            rest = body[i + 1 :]
            match s:
                case n.Return() if s.value is not None:
                    return self.inline_expression(s.value, meaning)
                case n.Let():
                    return self.let_to_expression(s, rest, meaning, result)
                case n.Branch():
                    return self.branch_to_expression(s, rest, meaning, result)
                case n.Loop():
                    return self.loop_to_fold(s, rest, meaning, result)
                case _:
                    raise InternalError(f"{s.span}: `{show_stmt(s)}` in a helper with a value")
        raise InternalError("a helper with a value ends without one")

    def let_to_expression(
        self, s: n.Let, rest: Block, meaning: Substitution, result: Sort
    ) -> n.Expr:
        value = self.inline_keeping_sort(s.value, meaning)
        name = self.names.fresh(s.name)
        var = n.Var(name, value.sort, span=s.span)
        self.known.bind(name, value)
        body = self.block_to_expression(rest, {**meaning, s.name: var}, result)
        return n.LetIn(name, value, body, body.sort, span=s.span)

    def branch_to_expression(
        self, s: n.Branch, rest: Block, meaning: Substitution, result: Sort, is_large: bool = False
    ) -> n.Expr:
        """``is_large`` says that the branch is a later case of a large dispatch."""
        if not any(isinstance(x, n.Return) for x in walk.statements_in((s,))):
            return self.merge_branch_assignments(s, rest, meaning, result)
        test = self.inline_expression(s.test, meaning)
        if (outcome := self.known.decide(test)) is not None:
            if is_large or self.helpers.inlined_size_of_block((s,))[0] > LARGE_BODY_NODES:
                taken = s.then if outcome else s.orelse
                if not outcome and len(taken) == 1 and isinstance(taken[0], n.Branch):
                    return self.branch_to_expression(taken[0], rest, meaning, result, True)
                return self.block_to_expression((*taken, *rest), meaning, result)
        then = self.block_to_expression(
            s.then if always_returns(s.then) else (*s.then, *rest), meaning, result
        )
        orelse = self.block_to_expression(
            s.orelse if always_returns(s.orelse) else (*s.orelse, *rest), meaning, result
        )
        return _make_conditional(test, then, orelse, result, s)

    def merge_branch_assignments(
        self, s: n.Branch, rest: Block, meaning: Substitution, result: Sort
    ) -> n.Expr:
        """Convert a branch that only assigns locals: each local becomes its own conditional.
        That copies the branch for each local, and so on at each level of nesting. If those copies
        would be many, one conditional gives a tuple of all locals."""
        kept = _locals_defined_after(s, meaning)
        if len(kept) ** _nesting_depth(s) > MOST_COPIES and all(
            map(is_made_of_scalars, kept.values())
        ):
            return self.merge_assignments_in_tuple(s, kept, rest, meaning, result)
        test = self.inline_expression(s.test, meaning)
        chosen = self.names.fresh("test")
        given: list[tuple[str, n.Expr]] = [(chosen, test)]
        after = dict(meaning)
        if not kept and (s.then or s.orelse):
            then, orelse = (
                self.block_to_error_check_expression(x, meaning, s) for x in (s.then, s.orelse)
            )
            given = [(chosen, _make_conditional(test, then, orelse, BOOL, s))]
        for name, sort in kept.items():
            ending = n.Return(n.Var(name, sort, span=s.span), span=s.span)
            then = _simplify_trivial_let(self.block_to_expression((*s.then, ending), meaning, sort))
            orelse = _simplify_trivial_let(
                self.block_to_expression((*s.orelse, ending), meaning, sort)
            )
            var = n.Var(chosen, test.sort, span=s.test.span)
            value = _make_conditional(var, then, orelse, sort, s)
            fresh = self.names.fresh(name)
            given.append((fresh, value))
            after[name] = n.Var(fresh, value.sort, span=s.span)
        built = self.block_to_expression(rest, after, result)
        for name, value in reversed(given):
            built = n.LetIn(name, value, built, built.sort, span=s.span)
        return built

    def merge_assignments_in_tuple(
        self, s: n.Branch, kept: dict[str, Sort], rest: Block, meaning: Substitution, result: Sort
    ) -> n.Expr:
        at, sort = s.span, TupleSort(tuple(kept.values()))
        now = n.Tuple(tuple(n.Var(x, kept[x], span=at) for x in kept), sort, span=at)
        test = self.inline_expression(s.test, meaning)
        then, orelse = (
            self.block_to_expression((*x, n.Return(now, span=at)), meaning, sort)
            for x in (s.then, s.orelse)
        )
        whole = n.Var(self.names.fresh("after"), sort, span=at)
        after = {x: n.TupleItem(whole, i, kept[x], span=at) for i, x in enumerate(kept)}
        value = self.block_to_expression(rest, {**meaning, **after}, result)
        merged = _make_conditional(test, then, orelse, sort, s)
        return n.LetIn(whole.name, merged, value, value.sort, span=at)

    def block_to_error_check_expression(
        self, body: Block, meaning: Substitution, s: n.Stmt
    ) -> n.Expr:
        """Convert a block without results to True, keeping the run-time errors that it may
        raise."""
        ending = n.Return(n.Literal(True, BOOL, span=s.span), span=s.span)
        return self.block_to_expression((*body, ending), meaning, BOOL)

    def loop_to_fold(self, s: n.Loop, rest: Block, meaning: Substitution, result: Sort) -> n.Expr:
        """Convert a loop to a fold, whose accumulator is the tuple of the locals that it
        changes."""
        at = s.span
        inner, (name,) = self.freshen_names({**meaning}, (s.name,))
        rounds = n.Generator(name, s.sort, self.inline_expression(s.domain, meaning), None, span=at)
        kept = _reassigned_locals(s.body, meaning)
        sort = TupleSort(tuple(kept.values()))
        before, after = self.names.fresh("before"), self.names.fresh("after")

        def unpack_accumulator(whole: str) -> Substitution:
            var = n.Var(whole, sort, span=at)
            return {x: n.TupleItem(var, i, kept[x], span=at) for i, x in enumerate(kept)}

        if kept:
            now = n.Tuple(tuple(n.Var(x, kept[x], span=at) for x in kept), sort, span=at)
            first = n.Seq((self.inline_expression(now, meaning),), SeqSort(sort), span=at)
            carried = n.Generator(before, sort, first, None, span=at)
            block = (*s.body, n.Return(now, span=at))
            body = self.block_to_expression(block, {**inner, **unpack_accumulator(before)}, sort)
            built = n.Fold(n.FoldOp.LOOP, body, (carried, rounds), sort, span=at)
        else:
            built = n.Fold(
                n.FoldOp.ALL,
                self.block_to_error_check_expression(s.body, inner, s),
                (rounds,),
                BOOL,
                span=at,
            )
        value = self.block_to_expression(rest, {**meaning, **unpack_accumulator(after)}, result)
        return n.LetIn(after, built, value, value.sort, span=at)


def _nesting_depth(s: n.Stmt) -> int:
    if not isinstance(s, n.Branch):
        return 0
    return 1 + max(map(_nesting_depth, (*s.then, *s.orelse)), default=0)


def _reassigned_locals(body: Block, meaning: Substitution) -> dict[str, Sort]:
    """Return the locals that a block reassigns, each with the common sort of its values."""
    found: dict[str, Sort] = {}
    for x in walk.statements_in(body):
        if isinstance(x, n.Let) and x.name in meaning:
            sort = common_sort(found.get(x.name, meaning[x.name].sort), x.value.sort)
            if sort is not None:  # else the name is left over from a block that has ended
                found[x.name] = sort
    return found


def _locals_defined_after(s: n.Branch, meaning: Substitution) -> dict[str, Sort]:
    """Return the locals that a branch assigns and that are defined after it, with their sorts."""
    then = [x for x in walk.statements_in(s.then) if isinstance(x, n.Let)]
    orelse = [x for x in walk.statements_in(s.orelse) if isinstance(x, n.Let)]
    in_both = walk.definitely_assigned_locals((s,))
    found: dict[str, Sort] = {}
    for x in (*then, *orelse):
        if x.name in meaning:
            found[x.name] = meaning[x.name].sort
        elif x.name in in_both:
            found.setdefault(x.name, x.value.sort)
    return found


def _simplify_trivial_let(e: n.Expr) -> n.Expr:
    """Simplify ``let x = e in x`` to ``e``."""
    match e:
        case n.LetIn(body=n.Var(name=name)) if name == e.name:
            return e.value
        case _:
            return e


def _make_conditional(test: n.Expr, then: n.Expr, orelse: n.Expr, sort: Sort, s: n.Stmt) -> n.Expr:
    """Build ``then if test else orelse``; it has ``sort`` if the sorts of the two differ."""
    joined = then.sort if then.sort == orelse.sort else sort
    return n.If(test, then, orelse, joined, span=s.span)
