"""Translate ``match`` statements to tests and bindings of captured names."""

from __future__ import annotations

import ast
from collections.abc import Iterable
from enum import Enum

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir import sorts as ir
from ..aliasing import note_sets
from ..coercion import join, narrow, present, some, union_of
from ..facts import facts_of
from ..method import Method, getattr_static, is_record_class
from ..reading import block, boolean, expr, is_set, plain, statement
from ..scope import Local, Names, Scope, path_of
from .assignments import local_for
from .branches import merge
from .names import field_of
from .operators import equal, is_none

Alternative = ir.RecordSort | str | bool | None
"""One of the finitely many cases of a value: a record class, an enumeration member, a bool or
None."""

Captured = list[tuple[ast.pattern, str, n.Expr]]
"""The names that a pattern captures, each with its part of the subject."""


@statement(ast.Match)
def match(m: Method, node: ast.Match, scope: Scope) -> list[n.Stmt]:
    """Translate ``match`` to a chain of branches. If it is exhaustive, the last needs no test."""
    made: list[n.Stmt] = []
    text = path_of(node.subject)
    subject = expr(m, node.subject, scope)
    _check_subject(m, node, subject, scope)
    declared = ir.records_of(some(plain(m, node.subject, scope).sort))
    if not isinstance(subject, n.Var):
        name = scope.names.fresh("subject")
        if m.changing(subject) is not None:
            m.aliases[name] = m.field_name(subject) or ""
        made.append(n.Let(name, subject, span=m.span(node.subject)))
        subject = n.Var(name, subject.sort, span=m.span(node.subject))
    branches: list[tuple[n.Expr | None, tuple[n.Stmt, ...]]] = []
    open_: list[tuple[tuple[n.Stmt, ...], Scope]] = []
    rest = scope.fork()
    left = _alternatives(subject.sort)
    for case in node.cases:
        ruled_out = set(declared).difference(_records_in(left or declared))
        chosen = _possible(m, case.pattern, ruled_out)
        if chosen is None:
            continue  # unreachable; mypy skips it too
        inner = rest.fork()
        captured: Captured = []
        tests = _pattern(m, chosen, subject, inner, text, captured)
        if case.guard is not None:
            tests.append(_guard(m, case.guard, inner, captured))
        lets: list[n.Stmt] = []
        for pattern, name, e in captured:
            var = local_for(m, name, e.sort, inner, pattern)
            m.value(var, pattern)
            lets.append(n.Let(var.name, e, span=m.span(pattern)))
        facts = facts_of(m, case.guard, inner, True) if case.guard is not None else {}
        if case.guard is not None:
            rest.maybe.update(name for _, name, _ in captured if name in rest.locals)
        elif left is not None:
            left = [x for x in left if x not in _covered(m, chosen, left)]
        body: tuple[n.Stmt, ...] = ()
        if facts is not None:
            inner.narrowed.update(facts)
            body = (*lets, *block(m, case.body, inner))
            open_.append((body, inner))
        whole = case.guard is None and (not tests or left == [])
        test = tests[0] if len(tests) == 1 else n.And(tuple(tests), span=m.span(chosen))
        branches.append((None if whole else test, body))
        if whole:
            break
        if case.guard is None and _is_none(chosen):
            subject = present(subject)
            if text is not None:
                rest.narrowed[text] = subject.sort
        records = _records_in(left or ())
        others = [x for x in left or () if not isinstance(x, ir.RecordSort)]
        if text is not None and records and others in ([], [None]):
            known = union_of(records)
            rest.narrowed[text] = ir.OptionSort(known) if others else known
    if not branches or branches[-1][0] is not None:
        open_.append(((), rest))
    merge(m, scope, open_, node)
    chain: tuple[n.Stmt, ...] = ()
    for condition, body in reversed(branches):
        if condition is None:
            chain = body
        else:
            chain = (n.Branch(condition, body, chain, span=condition.span),)
    return [*made, *chain]


def _check_subject(m: Method, node: ast.Match, subject: n.Expr, scope: Scope) -> None:
    """Check for aliasing: a capture pattern gives a mutable subject a second name."""
    if any(_captures(case.pattern) for case in node.cases):
        m.value(subject, node.subject)
        if is_set(node.subject, scope):
            note_sets(node, scope)


def _possible(m: Method, pattern: ast.pattern, ruled_out: set[ir.RecordSort]) -> ast.pattern | None:
    """Remove from a pattern the classes that earlier tests or cases have ruled out."""
    match pattern:
        case ast.MatchClass():
            return None if _record(m, pattern) in ruled_out else pattern
        case ast.MatchAs(pattern=ast.pattern() as inner):
            return None if _possible(m, inner, ruled_out) is None else pattern
        case ast.MatchOr(patterns=patterns):
            made = [_possible(m, p, ruled_out) for p in patterns]
            kept = [p for p in made if p is not None]
            if len(kept) < 2:
                return kept[0] if kept else None
            return ast.copy_location(ast.MatchOr(kept), pattern)
        case _:
            return pattern


def _record(m: Method, pattern: ast.MatchClass) -> ir.RecordSort | None:
    """Return the record sort that a class pattern names, or None if it names no record."""
    cls = m.class_of(pattern.cls, Scope({}, Names()))
    if not is_record_class(cls):
        return None
    return m.declared.annotations.record(cls, m.failing_at(pattern))


def _guard(m: Method, guard: ast.expr, scope: Scope, captured: Captured) -> n.Expr:
    """Translate the guard of a case, substituting parts of the subject for captured names."""
    inner = scope.fork()
    for _, name, e in captured:
        inner.rebind(name, Local(e))
    return boolean(m, guard, inner)


def _covered(m: Method, pattern: ast.pattern, left: list[Alternative]) -> list[Alternative]:
    """Return the alternatives that a pattern without a guard always matches."""
    match pattern:
        case ast.MatchAs(pattern=None):
            return left
        case ast.MatchAs(pattern=ast.pattern() as inner):
            return _covered(m, inner, left)
        case ast.MatchOr(patterns=patterns):
            return [x for p in patterns for x in _covered(m, p, left)]
        case ast.MatchSingleton(value=value):
            return [value]
        case ast.MatchValue(value=ast.Attribute() as value):
            return _member(m, value)
        case ast.MatchClass():
            record = _record(m, pattern)
            if record in left and record is not None:
                if all(_always(m, p, record.field(x)) for x, p in _parts(m, pattern)):
                    return [record]
            return []
        case _:
            return []


def _member(m: Method, value: ast.Attribute) -> list[Alternative]:
    """Return the enumeration member of a value pattern, if it is the same in every state."""
    cls, scope = m.class_of(value.value, Scope({}, Names())), Scope({}, Names())
    if cls is not None and issubclass(cls, Enum):
        return [f"member {value.attr}"]
    found = None
    if m.is_self(value.value, scope) and value.attr not in m.declared.fields:
        found = getattr_static(m.declared.protocol, value.attr)
    return [f"member {found.name}"] if isinstance(found, Enum) else []


def _always(m: Method, pattern: ast.pattern, sort: ir.Sort | None) -> bool:
    """Return whether a pattern without a guard matches every value of a sort."""
    match pattern:
        case ast.MatchAs(pattern=None):
            return True
        case _:
            forms = _alternatives(sort) if sort is not None else None
            return forms is not None and set(forms) <= set(_covered(m, pattern, forms))


def _pattern(
    m: Method, pattern: ast.pattern, e: n.Expr, scope: Scope, text: str | None, captured: Captured
) -> list[n.Expr]:
    """Return the tests under which a pattern matches ``e``, and add its captures to
    ``captured``."""
    span = m.span(pattern)
    match pattern:
        case ast.MatchAs(pattern=None, name=None):
            return []
        case ast.MatchAs(pattern=inner, name=str(name)):
            tests = []
            if inner is not None:
                tests = _pattern(m, inner, e, scope, text, captured)
            if isinstance(inner, ast.MatchClass):
                e = _as(present(e), _record(m, inner))
            elif inner is None and text is not None and text in scope.narrowed:
                e = narrow(e, scope.narrowed[text])
            captured.append((pattern, name, e))
            return tests
        case ast.MatchSingleton(value=None):
            return [is_none(e)]
        case ast.MatchSingleton(value=bool(b)):
            return [equal(m, e, n.Literal(b, ir.BOOL, span=span), pattern)]
        case ast.MatchValue(value=value):
            return [equal(m, e, expr(m, value, scope), pattern)]
        case ast.MatchOr(patterns=patterns) if not any(_captures(p) for p in patterns):
            return _either(m, patterns, e, scope, text, span)
        case ast.MatchClass():
            return _class_pattern(m, pattern, e, scope, text, captured)
        case _:
            raise m.fail(Diagnostic.MATCH_PATTERN, pattern)


def _either(
    m: Method, patterns: list[ast.pattern], e: n.Expr, scope: Scope, text: str | None, span: Span
) -> list[n.Expr]:
    """Translate an or-pattern, such as ``case Prepare() | Accept():``."""
    parts: list[n.Expr] = []
    shown: list[ir.Sort] = []
    for p in patterns:
        inner = scope.fork()
        tests = _pattern(m, p, e, inner, text, [])
        if text is not None and text in inner.narrowed:
            shown.append(inner.narrowed[text])
        parts.append(tests[0] if len(tests) == 1 else n.And(tuple(tests), span=span))
    if text is not None and len(shown) == len(patterns):
        sort = shown[0]
        for other in shown[1:]:
            sort = join(sort, other) or sort
        scope.narrowed[text] = sort
    return [n.Or(tuple(parts), span=span)]


def _as(e: n.Expr, record: ir.RecordSort | None) -> n.Expr:
    return e if record in (None, e.sort) else n.As(e, record, span=e.span)


def _class_pattern(
    m: Method,
    pattern: ast.MatchClass,
    e: n.Expr,
    scope: Scope,
    text: str | None,
    captured: Captured,
) -> list[n.Expr]:
    span = m.span(pattern)
    m.known(pattern.cls, scope)
    record = _record(m, pattern)
    if record is None:
        raise m.fail(Diagnostic.MATCH_PATTERN, pattern)
    tests: list[n.Expr] = []
    if isinstance(e.sort, ir.OptionSort):
        tests.append(n.Not(n.IsNone(e, span=span), span=span))
        e = present(e)
    if record not in ir.records_of(e.sort):
        raise m.fail(Diagnostic.MATCH_SUBJECT, pattern, type=e.sort, cls=record.name)
    if e.sort != record:
        tests.append(n.IsRecord(e, record, span=span))
    if text is not None:
        scope.narrowed[text] = record
    _check_fields(m, pattern, record)
    for name, inner in _parts(m, pattern):
        part = field_of(m, _as(e, record), name, inner)
        tests += _pattern(m, inner, part, scope, None, captured)
    return tests


def _check_fields(m: Method, pattern: ast.MatchClass, record: ir.RecordSort) -> None:
    """Raise BP318 unless the subpatterns match distinct fields of the record."""
    names = [f for f, _ in record.fields]
    named = {name for name, _ in _parts(m, pattern) if name in names}
    if len(named) < len(pattern.patterns) + len(pattern.kwd_attrs):
        fields = ", ".join(names)
        raise m.fail(Diagnostic.RECORD_FIELDS, pattern, record=record.name, fields=fields)


def _alternatives(sort: ir.Sort) -> list[Alternative] | None:
    """Enumerate the cases of a value of this sort, or return None if they are not enumerable."""
    match sort:
        case ir.OptionSort(of=of):
            inner = _alternatives(of)
            return [None, *inner] if inner is not None else None
        case ir.UnionSort(records=records):
            return [*records]
        case ir.RecordSort():
            return [sort]
        case ir.EnumSort(members=members):
            return [f"member {m}" for m in members]
        case ir.BoolSort():
            return [False, True]
        case _:
            return None


def _records_in(alternatives: Iterable[Alternative]) -> tuple[ir.RecordSort, ...]:
    return tuple(x for x in alternatives if isinstance(x, ir.RecordSort))


def _parts(m: Method, pattern: ast.MatchClass) -> list[tuple[str, ast.pattern]]:
    """Pair each subpattern of a class pattern with the name of its field."""
    positional = m.denotes(pattern.cls, Scope({}, Names())).__match_args__
    return [
        *zip(positional, pattern.patterns, strict=False),
        *zip(pattern.kwd_attrs, pattern.kwd_patterns, strict=True),
    ]


def _is_none(pattern: ast.pattern) -> bool:
    return isinstance(pattern, ast.MatchSingleton) and pattern.value is None


def _captures(pattern: ast.pattern) -> bool:
    return any(isinstance(p, ast.MatchAs) and p.name is not None for p in ast.walk(pattern))
