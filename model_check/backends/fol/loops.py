"""Encode a loop that changes locals, by recognising what it computes (idiom recognition).

================================================  ===============================================
each round that changes the local                 the local is
================================================  ===============================================
adds a number, or elements                        a sum, or a set comprehension
takes a larger or smaller value                   ``max`` or ``min``
takes the element if it is the first, or better   the element with the best key
assigns a value                                   the last such value; a lookup in a dict
adds the element to a copy of each set            the power set, as ``subsets`` builds it
================================================  ===============================================

Where the result would depend on the order of a set, a definedness obligation excludes that.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import BOOL, INT, ElementSort, SeqSort, SetSort, Sort, SubsetSort, TupleSort
from . import terms as t
from . import values as v
from .cardinality import conjuncts, rename_bound_variables
from .environment import Evaluator, SymbolicEnvironment
from .lists import by_position
from .loop_updates import LoopUpdates, Path, simplify
from .selection import choose_element, select_element
from .signature import NoFirstOrderEncodingError

__all__ = ["NODE_LOOPS", "REFUSAL", "as_comprehensions", "encode_loop", "is_lookup"]

REFUSAL = (
    "a local that is carried from one iteration to the next; compute it with `any`, `all`, "
    "`max`, `min` or a set comprehension, or make it a parameter of the action and `require` what "
    "it must be"
)
NODE_LOOPS = (
    "a loop whose rounds depend on each other. The prover reads loops that send, output, count, "
    "search, drain a queue, append to a log, or merge entries into a dict; for any other, write a "
    "`@loop_invariant` among the lemmas"
)

Key = tuple[n.Expr, bool]
"""A part of a lexicographic key, and whether the greatest is best."""


def encode_loop(
    evaluator: Evaluator, loop: LoopUpdates | None, env: SymbolicEnvironment
) -> list[v.Value]:
    """Return the locals after a loop. **Errors** NoFirstOrderEncodingError; Unsupported."""
    if loop is None:
        raise NoFirstOrderEncodingError(REFUSAL)
    if evaluator.collecting:
        evaluator.element_families(loop.rounds.domain, env)
        for check in loop.checks:
            evaluator.evaluate(check, env)
    return [_encode_local(evaluator, loop, i, env) for i in range(len(loop.first))]


def is_lookup(g: n.Generator) -> bool:
    """Return whether a generator selects the entry of a dict that has one key."""
    if not isinstance(g.domain.sort, SetSort) or not g.domain.sort.is_dict or g.where is None:
        return False
    match list(conjuncts(g.where)):
        case [n.Eq(n.TupleItem(n.Var(g.name), 0), key)]:
            return g.name not in walk.variable_names(key)
        case _:
            return False


def _encode_local(
    evaluator: Evaluator, loop: LoopUpdates, i: int, env: SymbolicEnvironment
) -> v.Value:
    if (summary := as_comprehensions(loop, i)) is not None:
        return evaluator.evaluate_operand(summary, env)
    changes, first = list(loop.changes(i)), evaluator.evaluate(loop.first[i], env)
    path, new = changes[0]
    if len(changes) > 1:
        raise NoFirstOrderEncodingError(REFUSAL)
    if not path and _builds_power_set(loop, i, first):
        whole = evaluator.evaluate_set(loop.rounds.domain, env)
        return _encode_power_set(evaluator, whole, loop.rounds.sort)
    keys: list[Key] = []
    is_last = True
    if (test := next(filter(loop.is_carried, path), None)) is not None:
        keys, is_last = _match_better(loop, test, path)
        path = tuple(_with_values(loop, x, loop.first) if x is test else x for x in path)
    if any(map(loop.is_carried, (*path, new))):
        raise NoFirstOrderEncodingError(REFUSAL)
    each = loop.rounds_where(path)
    best = _encode_best(evaluator, each, new, keys, is_last, env)
    return first if best.value is None else v.ite_value(best.some, best.value, first)


def as_comprehensions(loop: LoopUpdates, i: int) -> n.Expr | None:
    """Rewrite a local to which every change applies the same commutative operation."""
    if (merged := _as_extremum_of_entry(loop, i)) is not None:
        return merged
    old, result, kinds = loop.carried[i], loop.first[i], set[type[n.Expr]]()
    for path, new in loop.changes(i):
        each, at, operands = (loop.rounds_where(path),), new.span, walk.children(new)
        if len(operands) != 2 or old not in operands:
            return None
        other = operands[operands[0] == old]
        if any(map(loop.is_carried, (*path, other))):
            return None
        match new:
            case n.Add():
                result = n.Add(result, n.Fold(n.FoldOp.SUM, other, each, INT, span=at))
            case n.WithElement(sort=SetSort()):
                added = n.Fold(n.FoldOp.SET, other, each, new.sort, span=at)
                result = n.UnionOf(result, added, new.sort)
            case n.UnionOf(sort=SetSort(of)):
                inner = n.Generator("united element", of, other, None)
                added = n.Fold(n.FoldOp.SET, n.Var(inner.name, of), (*each, inner), new.sort)
                result = n.UnionOf(result, added, new.sort)
            case n.Max() | n.Min():
                op = n.FoldOp.MAX if isinstance(new, n.Max) else n.FoldOp.MIN
                extreme = n.Fold(op, other, each, new.sort, result, span=at)
                result = replace(new, left=result, right=extreme)
            case n.And() | n.Or():
                op = n.FoldOp.ALL if isinstance(new, n.And) else n.FoldOp.ANY
                result = replace(new, parts=(n.Fold(op, other, each, BOOL, span=at), result))
            case _:
                return None
        kinds.add(type(result))
    return result if len(kinds) <= 1 else None


def _as_extremum_of_entry(loop: LoopUpdates, i: int) -> n.Expr | None:
    """Rewrite ``d[k] = max(d.get(k, default), value)``, where the local stands for that entry."""
    local, first = loop.carried[i], loop.first[i]
    match list(loop.changes(i)):
        case [(path, n.Some(n.Max() | n.Min() as new))]:
            old, value = sorted((new.left, new.right), key=loop.is_carried, reverse=True)
        case _:
            return None
    match old:
        case n.If(n.Not(n.IsNone(a)), n.Unwrap(b), default) if a == b == local:
            is_fixed = isinstance(default, n.Literal)
        case _:
            return None
    if any(map(loop.is_carried, (*path, value))) or not (is_fixed or default == value):
        return None
    each, op = (loop.rounds_where(path),), n.FoldOp.MAX if isinstance(new, n.Max) else n.FoldOp.MIN
    best = n.Fold(op, value, each, new.sort, span=new.span)
    start = n.If(
        n.IsNone(first), default if is_fixed else best, n.Unwrap(first, new.sort), new.sort
    )
    some = n.Fold(n.FoldOp.ANY, n.Literal(True, BOOL), each, BOOL)
    return n.If(some, n.Some(replace(new, left=start, right=best), local.sort), first, local.sort)


# ------------------------------------------------------------------------------ the best element
def _with_values(loop: LoopUpdates, e: n.Expr, values: Sequence[n.Expr]) -> n.Expr:
    if isinstance(e, n.Var) and e in loop.carried:
        return values[loop.carried.index(e)]
    made = walk.map_children(lambda x: _with_values(loop, x, values), e)
    return simplify(made) if loop.is_carried(e) else e


def _match_better(loop: LoopUpdates, test: n.Expr, path: Path) -> tuple[list[Key], bool]:
    """Recognise ``[best is None or] key(best) < key(x)``, where the locals that it reads change on
    this path only. Return the key of ``x``, and whether the last of equal elements wins."""
    after: list[n.Expr] = list(loop.carried)
    for i, local in enumerate(loop.carried):
        if local.name in walk.variable_names(test):
            changes = list(loop.changes(i))
            if (
                len(changes) != 1
                or not _is_same_path(changes[0][0], path)
                or loop.is_carried(changes[0][1])
            ):
                raise NoFirstOrderEncodingError(REFUSAL)
            after[i] = changes[0][1]

    def is_never_true_again(e: n.Expr) -> bool:
        if e in loop.carried:  # the flag that `break` or `return` clears
            return _result_of(_with_values(loop, e, after)) == n.Literal(False, BOOL)
        if not isinstance(e, n.IsNone) or e.of not in loop.carried:
            return False
        new = _with_values(loop, e.of, after)
        return isinstance(new, n.Some) or n.Not(n.IsNone(new)) in path

    def key(less: n.Lt | n.Le) -> Key:
        for old, new, greatest in ((less.left, less.right, True), (less.right, less.left, False)):
            if loop.rounds.name in walk.variable_names(old):  # each round has its own order
                continue
            if not loop.is_carried(new) and _simplified(
                _with_values(loop, old, after)
            ) == _simplified(new):
                return new, greatest
        raise NoFirstOrderEncodingError(REFUSAL)

    if is_never_true_again(test):
        return [], False
    if isinstance(test, n.Or) and len(test.parts) == 2 and is_never_true_again(test.parts[0]):
        test = test.parts[1]
    keys = []
    while not isinstance(test, n.Lt | n.Le):
        match test:
            case n.Or((n.Lt(a, b) as less, n.And((tie, rest)))) if tie in (n.Eq(a, b), n.Eq(b, a)):
                keys.append(key(less))
                test = rest
            case _:
                raise NoFirstOrderEncodingError(REFUSAL)
    return [*keys, key(test)], isinstance(test, n.Le)


def _is_same_path(a: Path, b: Path) -> bool:
    return list(map(rename_bound_variables, a)) == list(map(rename_bound_variables, b))


def _result_of(e: n.Expr) -> n.Expr:
    """Look through the locals around a literal."""
    if not isinstance(e, n.LetIn):
        return e
    inner = _result_of(e.body)
    return _result_of(e.value) if inner == n.Var(e.name, e.value.sort) else inner


def _simplified(e: n.Expr) -> n.Expr:
    e = simplify(walk.map_children(_simplified, e))
    return replace(e, passed_on=False) if isinstance(e, n.Unwrap) else e


def _encode_best(
    evaluator: Evaluator,
    each: n.Generator,
    value: n.Expr,
    keys: Sequence[Key],
    is_last: bool,
    env: SymbolicEnvironment,
) -> v.OptionValue:
    """Encode the value in the round with the best key, and among those in the first or last."""
    parts = (value, *(x for x, _ in keys))
    row = n.Tuple(parts, TupleSort(tuple(x.sort for x in parts)))
    fold = by_position(n.Fold(n.FoldOp.SET, row, (each,), SetSort(row.sort)))
    (g,), extrema = fold.generators, evaluator.extremum_encoder
    is_ordered = isinstance(g.domain.sort, SeqSort) or (
        isinstance(g.domain, n.WholeSort)
        and not g.domain.as_set
        and getattr(g.sort, "ordered", False)
    )
    orders = [*((x.sort, greatest) for x, greatest in keys), *[(g.sort, is_last)] * is_ordered]

    def rounds(tops: Sequence[v.Value], column: int) -> list[v.ElementFamily]:
        """Return one column of the rounds whose first keys have these values."""
        found = []
        for f, inner in evaluator.symbolic_generator_bindings((g,), env):
            own = evaluator.evaluate(fold.body, inner)
            assert isinstance(own, v.TupleValue)
            columns = (*own.parts, inner.names[g.name])
            guard = t.conjunction((f.guard, *map(v.values_equal, columns[1:], tops)))
            found.append(replace(f, guard=guard, value=columns[column]))
        return found

    every, again = rounds((), 0), evaluator.wrap_to_skip_obligations(rounds)
    some = t.disjunction(t.exists(f.binders, f.guard, t.TRUE, f.patterns) for f in every)
    if each.name not in walk.variable_names(value):
        return v.OptionValue(some, every[0].value if every else None)
    tops: list[v.Value] = []
    if not keys and isinstance(g.domain, n.Range):
        # With -1 for no position, the test for a match needs no quantifier. The solver cannot match
        # two copies of that test if it has quantifiers itself, as in Raft's rule for committing.
        guards = (evaluator.unfold(f.guard) for f in every)
        binders = (x.binders for guard in guards for x in t.subterms(guard))
        if g.domain.low == n.Literal(0, INT) or any(binders):
            low = v.as_term(
                evaluator.wrap_to_skip_obligations(evaluator.evaluate)(g.domain.low, env)
            )
            offsets = [replace(f, value=t.add(v.as_term(f.value), low, -1)) for f in again((), 1)]
            _, offset = extrema.encode(
                offsets, INT, evaluator.unfold, greatest=is_last, default=t.int_literal(-1)
            )
            last = again((t.add(low, offset),), 0)
            found = select_element(last, value.sort, extrema, evaluator.unfold)
            return v.OptionValue(t.compare("<=", t.int_literal(0), offset), found.value)
    for column, (sort, greatest) in enumerate(orders, 1):
        tops.append(
            extrema.encode(again(tops, column), sort, evaluator.unfold, greatest=greatest)[1]
        )
    best = again(tops, 0)
    if is_ordered or is_lookup(each):
        return v.OptionValue(
            some, select_element(best, value.sort, extrema, evaluator.unfold).value
        )
    for other in again(tops, 0) if evaluator.collecting else ():
        for one in best:
            both = v.combine_nested_element_families(one, other)
            agree = t.forall(
                both.binders, both.guard, v.values_equal(one.value, other.value), both.patterns
            )
            evaluator.add_definedness_obligation(agree, each.domain)
    return v.OptionValue(some, choose_element(best, value.sort, extrema, evaluator.unfold).value)


# ---------------------------------------------------------------------------------- power sets
def _builds_power_set(loop: LoopUpdates, i: int, first: v.Value) -> bool:
    old, x = loop.carried[i], n.Var(loop.rounds.name, loop.rounds.sort)
    match loop.updates[i], first:
        case (
            n.UnionOf(kept, n.Fold(n.FoldOp.SET, n.WithElement(n.Var(part), added), (g,))),
            v.SetValue(v.EMPTY_SET, ((t.TRUE, v.SetValue(v.EMPTY_SET, ())),)),
        ):
            is_each = (g.name, g.domain, g.where, loop.rounds.where) == (part, old, None, None)
            return is_each and (kept, added) == (old, x)
        case _:
            return False


def _encode_power_set(evaluator: Evaluator, whole: v.SetValue, of: Sort) -> v.SetValue:
    """Encode the subsets of a set as elements of the sort of all sets of such values."""
    signature = evaluator.signature
    name = f"{of}/subset".replace(" ", "")
    sort = SubsetSort(name, of, False) if isinstance(of, ElementSort) else ElementSort(name)
    evaluator.power_sets[signature.sort_name(sort)] = of

    def members(q: t.Term) -> v.Value:
        if isinstance(sort, SubsetSort):
            return v.SetValue(evaluator.quorum_as_symbolic_set(q, sort))
        return signature.uninterpreted_value(f"in.{name}", SetSort(of), ((q, sort),))

    def is_subset(part: v.Value) -> t.Term:
        assert isinstance(part, v.SetValue)
        return v.subset_formula(part, whole)

    def families() -> list[v.ElementFamily]:
        f = signature.make_guarded_element_family("s", sort, lambda q: is_subset(members(q)))
        return [replace(f, value=members(v.as_term(f.value)))]

    return v.SetValue(v.SetMembershipAndElements(is_subset, families))
