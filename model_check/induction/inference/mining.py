"""Mine predicates from a protocol's own text: its helpers, quantified formulas and quorum tests.

A formula becomes a predicate when each term that comes from outside it, such as ``m.ballot``,
is replaced by an argument. What the author has written only for the proof is a *concept*: the
search tries it first, as a premise or as a conclusion.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from . import terms as t
from .expansion import conjuncts
from .ir_to_terms import MAX_ARITY, NoSourceFormError, TermBuilder, closed_term, counts_in
from .predicates import Predicate, Role, Stage, arguments_with, snake_case
from .quorum_test import QuorumTest
from .terms import HOLE, MEMBER, Term
from .whole_values import VariableSort, WholeValues

__all__ = ["MinedPredicates", "violated_initial_conditions"]

SIMPLE_TERM = 32
"""A formula of more nodes is complex, and is used only if the simple ones do not suffice."""

SIMPLE_HELPER = 20
"""So is a helper with more nodes of the IR."""

CONCEPT, SIMPLE, COMPLEX = 3, 5, 8
"""The costs of mined predicates."""


class MinedPredicates:
    """The ``predicates`` and quorum ``tests`` of a specification that is not inlined.

    Its actions and the properties ``claims`` are mined. ``lemmas`` names the author's lemmas and
    ``concepts`` has the author's further helpers. A quorum stays an argument only if its sort is
    among ``variables``; otherwise a predicate speaks of some quorum.
    """

    def __init__(
        self,
        spec: n.Spec,
        claims: Collection[str],
        lemmas: Collection[str],
        concepts: Sequence[Predicate],
        variables: Sequence[VariableSort],
    ) -> None:
        self._variables = variables
        self._wholes: dict[s.Sort, WholeValues] = {
            x.of: x for x in variables if isinstance(x, WholeValues)
        }
        self.tests: list[QuorumTest] = []
        self._statements = [p.body for p in spec.properties if p.name in claims]
        own = [p.body for p in spec.properties if p.name in claims and p.name in lemmas]
        bodies = [*(a.body for a in spec.actions), *(x for x in self._statements if x not in own)]
        helpers = _called_helpers(spec, bodies)
        own_helpers = [f for f in _called_helpers(spec, own) if f not in helpers]
        self._long = {f.name for f in helpers if _size_with_callees(spec, f) > SIMPLE_HELPER}
        authors = [*concepts, *self._mine(own, own_helpers)]
        made = [replace(p, cost=CONCEPT, role=Role.FACT) for p in authors]
        made += [
            replace(p, stage=Stage.BASIC if p.cost <= SIMPLE else Stage.ALL, role=Role.CONCLUSION)
            for p in self._mine(bodies, helpers)
        ]
        self.predicates = [
            p for p in made if len(p.sorts) <= MAX_ARITY and p.formula.labels("field")
        ]

    def _mine(
        self, bodies: Sequence[tuple[n.Stmt, ...]], helpers: Sequence[n.Function]
    ) -> Iterator[Predicate]:
        for f in helpers:
            if f.result == s.BOOL and not f.writes and f.name.isidentifier():
                sorts = tuple(self._wholes.get(sort, sort) for _, sort in f.parameters)
                formula = t.call(t.field(f.name), *arguments_with(len(sorts), {}))
                yield Predicate(sorts, formula, f.name, COMPLEX if f.name in self._long else 4)
        for body in (*bodies, *(f.body for f in helpers)):
            assigned = [x for x in walk.statements_in(body) if isinstance(x, n.Let)]
            times = Counter(x.name for x in assigned)
            definitions = {x.name: x.value for x in assigned if times[x.name] == 1}
            whole = walk.direct_expressions(body[-1]) if body in self._statements else ()
            for part in walk.subexpressions(body):
                e = _inline_counts(part, definitions)
                if e.sort == s.BOOL and part not in whole and _is_quantified(e):
                    with suppress(NoSourceFormError):
                        yield from self._from_formula(e, TermBuilder(definitions, self._wholes))

    def _from_formula(self, e: n.Expr, builder: TermBuilder) -> Iterator[Predicate]:
        formula, sorts = builder.convert(e), builder.sorts
        called = (x.parts for x in formula.subterms() if x.kind == "call")
        names = [x[-1] if x[0].label == "of" else x[0] for x in called]
        classes = [x.label for x in names if x.kind == "name" and x.label[0].isupper()]
        word = snake_case(next(iter([*classes, *formula.labels("field")]), "state"))
        is_short = formula.size <= SIMPLE_TERM and self._long.isdisjoint(formula.labels("field"))
        arity = sum(not isinstance(sort, s.SubsetSort) for sort in sorts)
        p = Predicate(sorts, formula, word, SIMPLE if is_short and arity <= 3 else COMPLEX)
        split = _split_quorum_test(e, formula)
        if split is not None and 0 < arity <= 3:
            nodes, frame, condition = split
            frame, kept = _for_some_quorums(frame, sorts)
            if all(sorts[int(x)] in kept for x in condition.labels("argument")):
                hidden = {i: t.NONE for i, x in enumerate(sorts) if x not in kept}
                condition = condition.apply(arguments_with(len(sorts), hidden))
                self.tests.append(QuorumTest(kept, nodes, frame, condition, word, Stage.BASIC))
        if _tests_a_quorum(e):
            p = replace(p, word=f"quorum_{word}")
            some, kept = _for_some_quorums(formula, sorts)
            yield from [p] if all(x in self._variables for x in sorts) else ()
            yield from [replace(p, sorts=kept, formula=some)] if kept != sorts else ()
        elif all(x in self._variables for x in sorts):
            yield replace(p, word=f"{'all' if formula.label == 'all' else 'some'}_{word}")


def violated_initial_conditions(spec: n.Spec, inlined: n.Spec) -> Iterator[Predicate]:
    """Negate what ``init`` requires of the arguments that it stores for good, such as a set of
    faulty nodes."""
    written = {x for a in inlined.actions for x in walk.fields_written(a.body)}
    stored: dict[n.Expr, n.Field] = {
        x.value: n.Field(x.field, x.value.sort)
        for x in spec.init.body
        if isinstance(x, n.Assign) and isinstance(x.value, n.Var) and x.field not in written
    }

    def substitute(e: n.Expr) -> n.Expr:
        return stored.get(e) or walk.map_children(substitute, e)

    for guard in (x for x in spec.init.body if isinstance(x, n.Require)):
        for e in map(substitute, conjuncts(guard.condition)):
            if (fields := walk.fields_read(e)) and (formula := closed_term(e)):
                yield Predicate((), t.negate(formula), f"{min(fields)}_invalid")


def _called_helpers(spec: n.Spec, bodies: Iterable[tuple[n.Stmt, ...]]) -> list[n.Function]:
    found: dict[str, n.Function] = {}
    work = list(bodies)
    for body in work:
        calls = [e.function for e in walk.subexpressions(body) if isinstance(e, n.Call)]
        calls += [x.function for x in walk.statements_in(body) if isinstance(x, n.EffectCall)]
        for name in calls:
            if name not in found:
                found[name] = spec.function(name)
                work.append(found[name].body)
    return list(found.values())


def _size_with_callees(spec: n.Spec, f: n.Function) -> int:
    bodies = [f.body, *(g.body for g in _called_helpers(spec, [f.body]))]
    return sum(1 for body in bodies for _ in walk.subexpressions(body))


def _is_quantified(e: n.Expr) -> bool:
    """Return whether a formula is a quantifier, an inclusion, or a comparison of a count."""
    is_comparison = isinstance(e, n.Lt | n.Le | n.Eq)
    return isinstance(e, n.Fold | n.IsSubset) or (is_comparison and bool(counts_in(e)))


def _inline_counts(e: n.Expr, definitions: Mapping[str, n.Expr]) -> n.Expr:
    """Replace the locals of an arithmetic formula by their definitions, if those count."""
    if isinstance(e, n.Binary) and e.left.sort == s.INT:
        return walk.map_children(lambda x: _inline_counts(x, definitions), e)
    if isinstance(e, n.Var) and e.sort == s.INT and e.name in definitions:
        rest = {name: x for name, x in definitions.items() if name != e.name}
        value = _inline_counts(definitions[e.name], rest)
        if counts_in(value) or any(isinstance(x, n.WholeSort) for x in walk.subexpressions(value)):
            return value
    return e


def _tests_a_quorum(e: n.Expr) -> bool:
    """Return whether a formula is about all members of a quorum, or compares one count with a
    threshold."""
    match e:
        case n.IsSubset(left=n.SubsetMembers()):
            return True
        case n.Fold(n.FoldOp.ALL, _, (n.Generator(domain=n.SubsetMembers(), where=None),)):
            return True
        case n.Lt(left, right) | n.Le(left, right):
            is_trivial = any(isinstance(x, n.Literal) and x.value in (0, 1) for x in (left, right))
            return len(counts_in(e)) == 1 and not is_trivial
        case _:
            return False


def _split_quorum_test(e: n.Expr, formula: Term) -> tuple[s.Sort, Term, Term] | None:
    """Return the sort of the nodes that a formula counts, its frame, and the condition on a node.
    All members of a set of nodes, such as a replica group, are a quorum too."""
    count = counts_in(e)[0] if _tests_a_quorum(e) and counts_in(e) else e
    match count.of if isinstance(count, n.Size) else count:
        case n.IsSubset(left=n.SubsetMembers(sort=s.SetSort(nodes))):
            pass
        case n.Fold(n.FoldOp.ALL, _, (n.Generator(sort=s.ElementSort() as nodes, where=None),)):
            pass
        case n.Fold(generators=(n.Generator(_, nodes, n.WholeSort(), n.Expr()),)) if count is not e:
            pass
        case _:
            return None
    folds = (x for x in formula.subterms() if x.kind == "fold")
    if (members := next(folds, None)) is None:
        return None
    member = members.parts[1].parts[0]
    if members.label == "all":
        condition, emptied = members.parts[0], t.fold("all", HOLE, *members.parts[1:])
    else:
        condition = members.parts[-1].parts[0]
        emptied = t.fold(members.label, *members.parts[:-1], t.test(HOLE))
    frame = formula.substitute({members: emptied.substitute({member: MEMBER})})
    return nodes, frame, condition.substitute({member: MEMBER})


def _for_some_quorums(
    formula: Term, sorts: Sequence[VariableSort]
) -> tuple[Term, tuple[VariableSort, ...]]:
    """Quantify over the arguments that are quorums, and return the sorts of the others too."""
    hidden = {i: t.variable(f"q{i}_") for i, x in enumerate(sorts) if isinstance(x, s.SubsetSort)}
    loops = [t.loop(x, t.name(sorts[i])) for i, x in hidden.items()]
    body = formula.apply(arguments_with(len(sorts), hidden))
    kept = tuple(x for i, x in enumerate(sorts) if i not in hidden)
    return t.fold("any", body, *loops) if loops else body, kept
