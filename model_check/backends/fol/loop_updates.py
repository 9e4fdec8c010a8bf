"""Bring a loop that changes locals into a normal form: one update expression for each local."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from ...ir import nodes as n
from ...ir import walk
from ...ir.sorts import BOOL, Sort
from .cardinality import rename_bound_variables

__all__ = ["LoopUpdates", "Path", "simplify"]

Path = tuple[n.Expr, ...]
"""Conditions, in the order in which they are tested."""

Meaning = Mapping[str, n.Expr]


class _NoNormalFormError(Exception):
    """Substituting for the locals would capture a variable, or lose a run-time error."""


class LoopUpdates:
    """A loop over ``rounds``. Local ``i`` starts as ``first[i]``. It is ``carried[i]`` before a
    round and ``updates[i]`` after it, and no ``let`` stands between the two.

    ``checks`` are formulas that raise the errors of the locals that were substituted.
    """

    def __init__(self, rounds: n.Generator, first: Sequence[n.Expr]) -> None:
        self.rounds, self.first = rounds, first
        self.carried = [n.Var(f"local {i} of {rounds.name}", x.sort) for i, x in enumerate(first)]
        self.updates: list[n.Expr] = []
        self.checks: list[n.Expr] = []

    @classmethod
    def of_fold(cls, e: n.Fold) -> LoopUpdates | None:
        """Normalise a LOOP fold, if that is possible."""
        name, start, rounds = walk.split_loop_fold(e)
        if not isinstance(start, n.Tuple):
            return None
        made = cls(rounds, start.items)
        try:
            after = made._inline(e.body, {name: n.Tuple(tuple(made.carried), e.sort)}, ())
        except _NoNormalFormError:
            return None
        made.updates = [simplify(n.TupleItem(after, i, x.sort)) for i, x in enumerate(made.carried)]
        return made

    @classmethod
    def of_statement(cls, s: n.Loop, sorts: Mapping[str, Sort]) -> LoopUpdates | None:
        """Normalise a loop that has no effect but on these locals, if that is possible."""
        rounds = n.Generator(s.name, s.sort, s.domain, None, span=s.span)
        made = cls(rounds, [n.Var(*x) for x in sorts.items()])
        try:
            after = made._execute(s.body, dict(zip(sorts, made.carried, strict=True)), ())
        except _NoNormalFormError:
            return None
        made.updates = [after[x] for x in sorts]
        return made

    def is_carried(self, e: n.Expr) -> bool:
        """Return whether an expression depends on earlier rounds."""
        return not walk.variable_names(e).isdisjoint(x.name for x in self.carried)

    def rounds_where(self, path: Path) -> n.Generator:
        """Return the generator of the rounds that take a path."""
        tests = path if self.rounds.where is None else (self.rounds.where, *path)
        return replace(self.rounds, where=n.And(tests) if tests else None)

    def changes(self, i: int) -> Iterator[tuple[Path, n.Expr]]:
        """Yield the new values of a local, each with the path to it."""
        work: list[tuple[Path, n.Expr]] = [((), self.updates[i])]
        for path, e in work:
            if isinstance(e, n.If) and self.is_carried(e):
                tests = e.test.parts if isinstance(e.test, n.And) else (e.test,)
                work += (((*path, *tests), e.then), ((*path, n.Not(e.test)), e.orelse))
            elif e != self.carried[i]:
                yield path, e

    def inserted_elements(self, i: int) -> n.Expr | None:
        """If a local is the list of an insertion sort, return the unsorted list."""
        match self.first[i], list(self.changes(i)):
            case n.Seq(()), [(path, n.Concat(n.Concat(n.Fold() as a, n.Seq((x,))), n.Fold() as b))]:
                h = b.generators[0]
                if h.where is None or any(map(self.is_carried, (x, *path))):
                    return None
                later = n.Generator(h.name, h.sort, self.carried[i], h.where)
                whole = n.Fold(n.FoldOp.SEQ, n.Var(h.name, h.sort), (later,), b.sort)
                rest = replace(whole, generators=(replace(later, where=n.Not(h.where)),))
                if b != whole or rename_bound_variables(a) != rename_bound_variables(rest):
                    return None
                found: n.Expr = n.Fold(
                    n.FoldOp.SEQ, x, (self.rounds_where(path),), b.sort, span=b.span
                )
                for check in self.checks:
                    found = n.LetIn("checked list", check, found, found.sort, span=b.span)
                return found
            case _:
                return None

    def sorts_descending(self, i: int) -> bool | None:
        """Given :meth:`inserted_elements`, return the direction; None if it sorts by a key."""
        match next(self.changes(i))[1]:
            case n.Concat(n.Concat(_, n.Seq((x,))), n.Fold(generators=(g,))):
                other = n.Var(g.name, g.sort)
                directions: dict[n.Expr | None, bool] = {
                    n.Lt(other, x): True,
                    n.Lt(x, other): False,
                }
                return directions.get(g.where)
            case _:
                return None

    def _execute(self, body: Sequence[n.Stmt], meaning: Meaning, path: Path) -> Meaning:
        for s in body:
            if isinstance(s, n.Let):
                meaning = {**meaning, s.name: self._inline_checked(s.value, meaning, path)}
            elif isinstance(s, n.Branch):
                test = self._inline_checked(s.test, meaning, path)
                a = self._execute(s.then, meaning, (*path, test))
                b = self._execute(s.orelse, meaning, (*path, n.Not(test)))
                meaning = {x: simplify(n.If(test, a[x], b[x], a[x].sort)) for x in a if x in b}
            else:
                raise _NoNormalFormError
        return meaning

    def _inline_checked(self, e: n.Expr, meaning: Meaning, path: Path) -> n.Expr:
        found = self._inline(e, meaning, path)
        self._check(found, path)
        return found

    def _inline(self, e: n.Expr, meaning: Meaning, path: Path) -> n.Expr:
        used = [meaning[x] for x in walk.variable_names(e) if x in meaning]
        if not used or isinstance(e, n.Var):
            return used[0] if used else e
        if not any(map(self.is_carried, used)):
            return _substitute(e, meaning)
        if isinstance(e, n.LetIn):
            value = self._inline_checked(e.value, meaning, path)
            return self._inline(e.body, {**meaning, e.name: value}, path)
        if isinstance(e, n.If):
            test = self._inline_checked(e.test, meaning, path)
            then = self._inline(e.then, meaning, (*path, test))
            orelse = self._inline(e.orelse, meaning, (*path, n.Not(test)))
            return simplify(replace(e, test=test, then=then, orelse=orelse))
        if isinstance(e, n.And | n.Or):
            parts = []
            for x in e.parts:
                parts.append(self._inline(x, meaning, path))
                path += (parts[-1] if isinstance(e, n.And) else n.Not(parts[-1]),)
            return replace(e, parts=tuple(parts))
        _require_no_capture(e, meaning)
        return simplify(walk.map_children(lambda x: self._inline(x, meaning, path), e))

    def _check(self, e: n.Expr, path: Path) -> None:
        """Keep the errors of an expression, whose value may be dropped or used less often."""
        if not walk.may_raise_error(e):
            return
        if not self.is_carried(e):
            each = self.rounds_where(tuple(x for x in path if not self.is_carried(x)))
            body = n.LetIn("checked value", e, n.Literal(True, BOOL), BOOL)
            self.checks.append(n.Fold(n.FoldOp.ALL, body, (each,), BOOL))
        elif isinstance(e, n.If):
            self._check(e.test, path)
            self._check(e.then, (*path, e.test))
            self._check(e.orelse, (*path, n.Not(e.test)))
        elif not (
            isinstance(e, n.Unwrap) and e.of in self.carried and n.Not(n.IsNone(e.of)) in path
        ):
            if walk.is_partial_operation(e) or isinstance(e, n.Fold):
                raise _NoNormalFormError
            for x in walk.children(e):
                self._check(x, path)
                if isinstance(e, n.And | n.Or):
                    path += (x if isinstance(e, n.And) else n.Not(x),)


def _require_no_capture(e: n.Expr, meaning: Meaning) -> None:
    free = (walk.variable_names(x) - walk.bound_names(x).keys() for x in meaning.values())
    if not set(meaning).union(*free).isdisjoint(walk.bound_names(e)):
        raise _NoNormalFormError


def _substitute(e: n.Expr, meaning: Meaning) -> n.Expr:
    def substitute(x: n.Expr) -> n.Expr:
        if isinstance(x, n.Var):
            return meaning.get(x.name, x)
        made = walk.map_children(substitute, x)
        base = x
        while isinstance(base, n.TupleItem):
            base = base.of
        return simplify(made) if isinstance(base, n.Var) else made  # a local's errors are kept

    _require_no_capture(e, meaning)
    return substitute(e)


def simplify(e: n.Expr) -> n.Expr:
    """Cancel a projection against the constructor of its operand."""
    match e:
        case n.TupleItem(n.Tuple(items), i):
            return items[i]
        case n.TupleItem(n.If(test, a, b)):
            then, orelse = (simplify(replace(e, of=x)) for x in (a, b))
            return simplify(n.If(test, then, orelse, e.sort, span=e.span))
        case n.Unwrap(n.Some(of)):
            return of
        case n.If(_, a, b) if a == b:
            return a
        case _:
            return e
