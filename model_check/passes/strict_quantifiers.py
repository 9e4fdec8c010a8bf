"""Make ``all`` and ``any`` evaluate every element where their order could hide an error.

Python stops at the first element that decides the result. It iterates over a set in any order, and
over a sort in index order, so one state of an orbit can raise an error that another does not. A
strict quantifier evaluates all elements, and therefore raises if Python does in some order. A loop
with a guard in its body is a quantifier too: it stops at the first element that fails the guard.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from itertools import count

from ...spec.lang.errors import Span
from ..ir import nodes as n
from ..ir import sorts as s
from ..ir import walk
from .memoise import memoise_per_spec

__all__ = [
    "fallible_quantifiers",
    "has_fixed_order",
    "has_order_dependent_loop",
    "make_liveness_quantifiers_strict",
    "make_loop_guards_strict",
    "order_dependent_spans",
    "strict_quantifiers",
]

ZERO, ONE = n.Literal(0, s.INT), n.Literal(1, s.INT)
FALSE, TRUE = n.Literal(False, s.BOOL), n.Literal(True, s.BOOL)

Block = tuple[n.Stmt, ...]

Unordered = Callable[[n.Generator | n.Loop], bool]
"""Whether the elements of a generator or loop may come in another order."""

Fact = tuple[n.Expr, bool]
"""A test for None or for a record class, and its known value."""


@memoise_per_spec
def strict_quantifiers(spec: n.Spec, *, symmetric: bool) -> n.Spec | None:
    """Replace each quantifier over a set that can raise an error by a count, and postpone the
    guards of each such loop to its end. If ``symmetric``, also those over interchangeable elements.

    **In** a specification after ``inline``. **Out** None if there is no such quantifier. **Keeps**
    every value and every error; it adds the errors of the elements that Python would skip.
    """
    unordered = _has_undefined_or_permutable_order if symmetric else _iterates_in_undefined_order
    rewrite = partial(_make_quantifiers_strict, unordered)

    def rewrite_property(p: n.Property) -> n.Property:
        if p.kind in (n.PropertyKind.INVARIANT, n.PropertyKind.STEP_INVARIANT):
            return replace(p, body=(n.Return(rewrite(p.value, required=True), span=p.span),))
        if p.kind in (n.PropertyKind.CONSTRAINT, n.PropertyKind.TERMINAL):
            return replace(
                p, body=tuple(walk.map_statement_expressions(rewrite, x) for x in p.body)
            )
        return p

    flags = _fresh_enabled_flags()
    actions = tuple(
        replace(a, body=_make_loops_strict(a.body, flags, unordered)) for a in spec.actions
    )
    made = walk.map_spec_expressions(rewrite, replace(spec, actions=actions, properties=()))
    made = replace(made, init=spec.init, properties=tuple(map(rewrite_property, spec.properties)))
    if made == spec and not symmetric:
        return None
    # Actions that both sides of a refinement share must stay equal, so that they can be skipped.
    # With symmetry, an abstract step must also fit every state of an orbit without an error.
    refinements = (
        replace(r, abstract=strict_quantifiers(r.abstract, symmetric=symmetric) or r.abstract)
        for r in made.refinements
    )
    made = replace(made, refinements=tuple(refinements))
    return None if made == spec else made


def make_loop_guards_strict(body: Block) -> Block:
    """Postpone the guards of each loop over a set that can raise an error to the loop's end."""
    return _make_loops_strict(body, _fresh_enabled_flags(), _iterates_in_undefined_order)


def _fresh_enabled_flags() -> Iterator[n.Var]:
    return (n.Var(f"enabled!{i}", s.BOOL) for i in count())


def make_liveness_quantifiers_strict(spec: n.Spec) -> tuple[n.Property, ...]:
    """Return the liveness properties with a quantifier over a set that can raise, made strict."""
    strict = (
        replace(
            p,
            body=tuple(
                walk.map_statement_expressions(
                    partial(_make_quantifiers_strict, _iterates_in_undefined_order), x
                )
                for x in p.body
            ),
        )
        for p in spec.properties
        if p.kind in n.LIVENESS
    )
    return tuple(p for p in strict if p not in spec.properties)


def has_fixed_order(g: n.Generator, *, symmetric: bool) -> bool:
    """Return whether Python defines the order of a generator and, if ``symmetric``, no permutation
    of elements changes it."""
    return not (_has_undefined_or_permutable_order if symmetric else _iterates_in_undefined_order)(
        g
    )


def fallible_quantifiers(body: Block) -> Iterator[n.Fold]:
    """Yield each ``all`` and ``any``, not only over sequences, that may raise for some elements."""
    for e in walk.subexpressions(body):
        if (
            isinstance(e, n.Fold)
            and e.op in (n.FoldOp.ALL, n.FoldOp.ANY)
            and _may_raise_for_some_elements(e)
        ):
            if not all(isinstance(g.domain.sort, s.SeqSort) for g in e.generators):
                yield e


def has_order_dependent_loop(action: n.Action) -> bool:
    """Return whether a permutation of elements can change which errors a loop of it raises."""
    statements = walk.statements_in(action.body)
    return any(_is_order_dependent_loop(x, _has_undefined_or_permutable_order) for x in statements)


def order_dependent_spans(spec: n.Spec) -> list[Span]:
    """Return the quantifiers and loops over sets that may raise an error in only some orders."""
    bodies = [a.body for a in (spec.init, *spec.actions)]
    bodies += [f.body for f in spec.functions] + [p.body for p in spec.properties]
    loops = (x for body in bodies for x in walk.statements_in(body))
    folds = (e for body in bodies for e in walk.subexpressions(body) if isinstance(e, n.Fold))
    quantifiers = (e for e in folds if e.op in (n.FoldOp.ALL, n.FoldOp.ANY))
    found = [x.span for x in loops if _is_order_dependent_loop(x, _iterates_in_undefined_order)]
    found += [
        e.span
        for e in quantifiers
        if _rewrite_quantifier_as_count(e, _iterates_in_undefined_order) is not e
    ]
    found += [at for r in spec.refinements for at in order_dependent_spans(r.abstract)]
    return list(dict.fromkeys(found))


def _is_order_dependent_loop(x: n.Stmt, unordered: Unordered) -> bool:
    return isinstance(x, n.Loop) and unordered(x) and _has_guard(x) and _loop_may_raise(x)


def _make_quantifiers_strict(
    unordered: Unordered, e: n.Expr, required: bool | None = None
) -> n.Expr:
    """Rewrite an expression. If it is ``required`` to have some value for an invariant to hold, a
    quantifier that stops early has found a violation, and may stay as it is."""
    rewrite = partial(_make_quantifiers_strict, unordered)
    match e:
        case n.Fold(op=n.FoldOp.ALL | n.FoldOp.ANY):
            exhaustive = required is (e.op is n.FoldOp.ALL)
            rewritten = walk.map_children(lambda x: x if x is e.body else rewrite(x), e)
            assert isinstance(rewritten, n.Fold)
            rewritten = replace(rewritten, body=rewrite(e.body, required if exhaustive else None))
            return rewritten if exhaustive else _rewrite_quantifier_as_count(rewritten, unordered)
        case n.Not() if required is not None:
            return replace(e, of=rewrite(e.of, not required))
        case n.And() | n.Or() if required is not None:
            each = required if required is isinstance(e, n.And) else None
            first = (rewrite(part, each) for part in e.parts[:-1])
            return replace(e, parts=(*first, *(rewrite(x, required) for x in e.parts[-1:])))
        case n.Implies() if required is not None:
            return replace(e, left=rewrite(e.left), right=rewrite(e.right, required))
        case n.If() if required is not None:
            then, orelse = rewrite(e.then, required), rewrite(e.orelse, required)
            return replace(e, test=rewrite(e.test), then=then, orelse=orelse)
        case n.LetIn() if required is not None:
            return replace(e, value=rewrite(e.value), body=rewrite(e.body, required))
        case _:
            return walk.map_children(rewrite, e)


def _rewrite_quantifier_as_count(e: n.Fold, unordered: Unordered) -> n.Expr:
    """Make a quantifier strict in those of its generators whose order may change."""
    if not any(map(unordered, e.generators)) or not _may_raise_for_some_elements(e):
        return e
    first, *rest = e.generators
    body = (
        _rewrite_quantifier_as_count(replace(e, generators=tuple(rest)), unordered)
        if rest
        else e.body
    )
    if not unordered(first):
        return replace(e, generators=(first,), body=body)
    exists = e.op is n.FoldOp.ANY
    witness = n.If(body, ONE, ZERO, s.INT) if exists else n.If(body, ZERO, ONE, s.INT)
    some = n.Lt(ZERO, n.Fold(n.FoldOp.SUM, witness, (first,), s.INT, span=e.span), span=e.span)
    return some if exists else n.Not(some, span=e.span)


def _make_loops_strict(body: Block, flags: Iterator[n.Var], unordered: Unordered) -> Block:
    """Let each unordered loop that can raise an error run all iterations."""
    result: list[n.Stmt] = []
    for x in body:
        if isinstance(x, n.Loop) and _is_order_dependent_loop(x, unordered):
            result += _postpone_guards(x, flags, unordered)
        elif isinstance(x, n.Loop):
            result.append(replace(x, body=_make_loops_strict(x.body, flags, unordered)))
        elif isinstance(x, n.Branch):
            then, orelse = (
                _make_loops_strict(x.then, flags, unordered),
                _make_loops_strict(x.orelse, flags, unordered),
            )
            result.append(replace(x, then=then, orelse=orelse))
        else:
            result.append(x)
    return tuple(result)


def _postpone_guards(x: n.Loop | n.Branch, flags: Iterator[n.Var], unordered: Unordered) -> Block:
    """Replace the guards inside a statement by one after it, on a flag that they clear.

    A false guard ends its iteration, and a loop whose order is fixed.
    """
    flag = next(flags)
    if isinstance(x, n.Branch):
        then, orelse = (_guards_to_branches(b, flag, flags, unordered) for b in (x.then, x.orelse))
        x = replace(x, then=then, orelse=orelse)
    else:
        body = _guards_to_branches(x.body, flag, flags, unordered)
        x = replace(x, body=body if unordered(x) else (n.Branch(flag, body, (), span=x.span),))
    return n.Let(flag.name, TRUE, span=x.span), x, n.Require(flag, span=x.span)


def _guards_to_branches(
    body: Block, flag: n.Var, flags: Iterator[n.Var], unordered: Unordered
) -> Block:
    """Make each false guard of a block clear the flag and skip the rest of the block."""
    at = next((i for i, x in enumerate(body) if _has_guard(x)), None)
    if at is None:
        return body
    before, x, rest = body[:at], body[at], body[at + 1 :]
    if isinstance(x, n.Require):
        # Earlier iterations fill a network, so in another order this one would have gone on.
        cleared = (n.Let(flag.name, FALSE),)
        if rest and _is_bag_capacity_guard(x, rest[0]):
            send = n.Branch(x.condition, rest[:1], cleared, span=x.span)
            return *before, send, *_guards_to_branches(rest[1:], flag, flags, unordered)
        then = _guards_to_branches(rest, flag, flags, unordered)
        return *before, n.Branch(x.condition, then, cleared, span=x.span)
    if isinstance(x, n.Branch) and any(isinstance(y, n.Let) for y in walk.statements_in((x,))):
        # The rest may read a local that is assigned after a guard, so it moves into both branches.
        taken, other = (
            _guards_to_branches((*b, *rest), flag, flags, unordered) for b in (x.then, x.orelse)
        )
        return *before, replace(x, then=taken, orelse=other)
    assert isinstance(x, n.Loop | n.Branch), "a Choose is at the top level"
    return *before, *_guards_to_branches(
        (*_postpone_guards(x, flags, unordered), *rest), flag, flags, unordered
    )


def _is_bag_capacity_guard(guard: n.Require, following: n.Stmt) -> bool:
    """Return whether a guard tests the capacity of the bag that the next statement adds to."""
    match guard.condition, following:
        case n.Lt(left=n.Size(of=tested)), n.Assign(
            value=n.WithElement(collection=n.Field() as bag)
        ):
            return tested == bag
        case _:
            return False


def _has_guard(x: n.Stmt) -> bool:
    return any(walk.guard_statements_in((x,)))


def _loop_may_raise(loop: n.Loop) -> bool:
    parts = (e for x in walk.statements_in(loop.body) for e in walk.direct_expressions(x))
    return any(_may_raise(e, frozenset()) for e in parts)


def _iterates_in_undefined_order(g: n.Generator | n.Loop) -> bool:
    """Return whether Python defines no order for a generator."""
    if isinstance(g.domain, n.WholeSort | n.SubsetMembers):
        return g.domain.as_set
    return isinstance(g.domain.sort, s.SetSort | s.BagSort)


def _has_undefined_or_permutable_order(g: n.Generator | n.Loop) -> bool:
    return _iterates_in_undefined_order(g) or _has_permutation_dependent_order(g)


def _has_permutation_dependent_order(g: n.Generator | n.Loop) -> bool:
    """Return whether a generator has a fixed order, which a permutation of elements changes."""
    in_order = isinstance(g.domain, n.WholeSort | n.SubsetMembers) or isinstance(
        g.domain.sort, s.SubsetSort
    )
    element = g.sort.of if isinstance(g.sort, s.SubsetSort) else g.sort
    return in_order and isinstance(element, s.ElementSort) and not element.ordered


def _may_raise_for_some_elements(e: n.Fold) -> bool:
    """Return whether a quantifier may raise an error for some elements and not for others."""
    (first, *rest), compared = e.generators, e.body
    if not rest and first.where is None and isinstance(compared, n.Eq | n.Lt | n.Le):
        varying = (x for x in walk.children(compared) if first.name in walk.variable_names(x))
        return any(_may_raise(x, frozenset()) for x in varying)
    return _may_raise(e, frozenset())


def _may_raise(e: n.Expr, known: frozenset[Fact]) -> bool:
    """Return whether an expression may raise an error where these facts are known."""
    match e:
        case n.Unwrap() if (n.IsNone(e.of), False) in known:
            return _may_raise(e.of, known)
        case n.Cast(sort=s.RecordSort() as record) if (n.IsRecord(e.of, record), True) in known:
            return _may_raise(e.of, known)
        case _ if walk.is_partial_operation(e):
            return True
        case n.And() | n.Or():
            for part in e.parts:
                if _may_raise(part, known):
                    return True
                known = known.union(_facts_implied_by(part, isinstance(e, n.And)))
            return False
        case n.Implies():
            return _may_raise(e.left, known) or _may_raise(
                e.right, known.union(_facts_implied_by(e.left, True))
            )
        case n.If():
            branches = ((e.then, True), (e.orelse, False))
            return _may_raise(e.test, known) or any(
                _may_raise(x, known.union(_facts_implied_by(e.test, value)))
                for x, value in branches
            )
        case n.Fold():
            if e.default is not None and _may_raise(e.default, known):
                return True
            for g in e.generators:
                if any(_may_raise(x, known) for x in (g.domain, g.where) if x is not None):
                    return True
                known = known.union(() if g.where is None else _facts_implied_by(g.where, True))
            return _may_raise(e.body, known)
        case _:
            return any(_may_raise(x, known) for x in walk.children(e))


def _facts_implied_by(test: n.Expr, value: bool) -> Iterator[Fact]:
    """Yield what is known where a test has this value. Names are bound once, so it stays true."""
    match test:
        case n.IsNone() | n.IsRecord():
            yield test, value
        case n.Not():
            yield from _facts_implied_by(test.of, not value)
        case n.And() | n.Or() if value is isinstance(test, n.And):
            for part in test.parts:
                yield from _facts_implied_by(part, value)
        case _:
            pass
