"""Translate ``match`` statements to tests and bindings of captured names."""

from __future__ import annotations

import ast
from collections.abc import Iterable
from enum import Enum

from ....spec.lang.diagnostics import Diagnostic
from ....spec.lang.errors import Span
from ...ir import nodes as n
from ...ir import sorts as ir
from ...ir.walk import may_raise_error
from ..analysis.aliasing import is_mutable_set, note_locals_bound_to_sets
from ..analysis.local_type_inference import fit_to_local, widen_local
from ..analysis.narrowing import is_in_union, narrow_by_test, narrowable_path, sort_of_scalar_class
from ..coercion import join_sorts, narrow_to_sort, strip_optional, union_of_records, unwrap_optional
from ..context import MethodContext, getattr_static, is_record_class
from ..dispatch import (
    register_statement,
    translate_block,
    translate_condition,
    translate_expression,
    translate_without_narrowing,
)
from ..scope import LocalBinding, NameAllocator, Scope
from .assignments import declare_local, split_sequence_for_unpacking
from .control_flow import merge_branch_scopes
from .names import make_record_field_access
from .operators import make_equality_test, make_is_none_test

Alternative = ir.RecordSort | str | bool | None
"""One of the finitely many cases of a value: a record class, an enumeration member, a bool or
None."""

Captured = list[tuple[ast.pattern, str, n.Expr]]
"""The names that a pattern captures, each with its part of the subject."""


@register_statement(ast.Match)
def translate_match(m: MethodContext, node: ast.Match, scope: Scope) -> list[n.Stmt]:
    """Translate ``match`` to a chain of branches. If it is exhaustive, the last needs no test."""
    result: list[n.Stmt] = []
    subject = translate_expression(m, node.subject, scope)
    text = narrowable_path(m, node.subject)
    _check_subject_aliasing(m, node, subject, scope)
    declared = ir.record_alternatives(
        strip_optional(translate_without_narrowing(m, node.subject, scope).sort)
    )
    if not isinstance(subject, n.Var):
        name = scope.names.fresh("subject")
        if m.mutable_field_kind(subject) is not None:
            m.aliases[name] = m.referenced_field_name(subject) or ""
        result.append(n.Let(name, subject, span=m.span(node.subject)))
        subject = n.Var(name, subject.sort, span=m.span(node.subject))
    branches: list[tuple[n.Expr | None, tuple[n.Stmt, ...] | None]] = []
    open_: list[tuple[tuple[n.Stmt, ...], Scope]] = []
    rest = scope.fork()
    left = _enumerate_alternatives(subject.sort)
    for case in node.cases:
        ruled_out = set(declared).difference(_record_sorts_among(left or declared))
        chosen = _remove_ruled_out_classes(m, case.pattern, ruled_out)
        if chosen is None:
            continue  # unreachable; mypy skips it too
        inner = rest.fork()
        captured: Captured = []
        tests = _translate_pattern(m, chosen, subject, inner, text, captured)
        if case.guard is not None:
            tests.append(_translate_guard(m, case.guard, inner, captured))
        lets: list[n.Stmt] = []
        for pattern, name, e in captured:
            if name in inner.names.variables and m.method in m.declared.annotations.normal_forms:
                widen_local(m, name, inner.names.variables[name].sort, e.sort)
            stored = fit_to_local(m, name, e, inner)
            var = declare_local(m, name, stored.sort, inner, pattern)
            if stored is not e and isinstance(var.sort, ir.OptionSort | ir.UnionSort):
                inner.narrowed[name] = e.sort
            m.require_immutable(var, pattern)
            lets.append(n.Let(var.name, stored, span=m.span(pattern)))
        facts = narrow_by_test(m, case.guard, inner, True) if case.guard is not None else {}
        if case.guard is not None:
            rest.maybe_unassigned.update(name for _, name, _ in captured if name in rest.locals)
        elif left is not None:
            left = [x for x in left if x not in _covered_alternatives(m, chosen, left)]
        body: tuple[n.Stmt, ...] | None = None  # if the guard is never true
        if facts is not None:
            inner.narrowed.update(facts)
            body = (*lets, *translate_block(m, case.body, inner))
            open_.append((body, inner))
        whole = case.guard is None and (not tests or left == [])
        test = tests[0] if len(tests) == 1 else n.And(tuple(tests), span=m.span(chosen))
        if whole and _has_fallible_value_pattern(m, chosen, rest):
            branches.append((test, None))
        branches.append((None if whole else test, body))
        if whole:
            break
        if case.guard is None and _is_none_pattern(chosen):
            subject = unwrap_optional(subject)
            if text is not None:
                rest.narrowed[text] = subject.sort
        records = _record_sorts_among(left or ())
        others = [x for x in left or () if not isinstance(x, ir.RecordSort)]
        if text is not None and records and others in ([], [None]):
            known = union_of_records(records)
            rest.narrowed[text] = ir.OptionSort(known) if others else known
    if not branches or branches[-1][0] is not None:
        open_.append(((), rest))
    merge_branch_scopes(m, scope, open_, node)
    chain: tuple[n.Stmt, ...] = ()
    for condition, body in reversed(branches):
        if condition is None:
            chain = body or ()
        elif body is None:  # the test decides nothing, but it may raise an error
            chain = (n.Let(scope.names.fresh("test"), condition, span=condition.span), *chain)
        else:
            chain = (n.Branch(condition, body, chain, span=condition.span),)
    return [*result, *chain]


def _has_fallible_value_pattern(m: MethodContext, pattern: ast.pattern, scope: Scope) -> bool:
    """Return whether a pattern compares with a value that may raise, such as a property."""
    values = (x.value for x in ast.walk(pattern) if isinstance(x, ast.MatchValue))
    return any(may_raise_error(translate_expression(m, x, scope)) for x in values)


def _check_subject_aliasing(
    m: MethodContext, node: ast.Match, subject: n.Expr, scope: Scope
) -> None:
    """Check for aliasing: a capture pattern gives a mutable subject a second name."""
    if any(_has_captures(case.pattern) for case in node.cases):
        m.require_immutable(subject, node.subject)
        if is_mutable_set(node.subject, scope):
            note_locals_bound_to_sets(node, scope)


def _remove_ruled_out_classes(
    m: MethodContext, pattern: ast.pattern, ruled_out: set[ir.RecordSort]
) -> ast.pattern | None:
    """Remove from a pattern the classes that earlier tests or cases have ruled out."""
    match pattern:
        case ast.MatchClass():
            records = _pattern_records(m, pattern)
            return None if records and ruled_out.issuperset(records) else pattern
        case ast.MatchAs(pattern=ast.pattern() as inner):
            return None if _remove_ruled_out_classes(m, inner, ruled_out) is None else pattern
        case ast.MatchOr(patterns=patterns):
            result = [_remove_ruled_out_classes(m, p, ruled_out) for p in patterns]
            kept = [p for p in result if p is not None]
            if len(kept) < 2:
                return kept[0] if kept else None
            return ast.copy_location(ast.MatchOr(kept), pattern)
        case _:
            return pattern


def _pattern_records(m: MethodContext, pattern: ast.MatchClass) -> tuple[ir.RecordSort, ...]:
    """Return the sorts of the record that a class pattern names, and of its subclasses."""
    cls = m.resolve_class(pattern.cls, Scope({}, NameAllocator()))
    if not is_record_class(cls):
        sort = None if pattern.patterns or pattern.kwd_attrs else sort_of_scalar_class(m, cls)
        is_listed = isinstance(sort, ir.Taggable) and is_in_union(m, sort)
        return (ir.tag_element_sort(sort),) if isinstance(sort, ir.Taggable) and is_listed else ()
    return m.declared.annotations.translate_record_family(cls, m.error_factory(pattern))


def _translate_guard(m: MethodContext, guard: ast.expr, scope: Scope, captured: Captured) -> n.Expr:
    """Translate the guard of a case, substituting parts of the subject for captured names."""
    inner = scope.fork()
    for _, name, e in captured:
        inner.rebind(name, LocalBinding(e))
    return translate_condition(m, guard, inner)


def _covered_alternatives(
    m: MethodContext, pattern: ast.pattern, left: list[Alternative]
) -> list[Alternative]:
    """Return the alternatives that a pattern without a guard always matches."""
    match pattern:
        case ast.MatchAs(pattern=None):
            return left
        case ast.MatchAs(pattern=ast.pattern() as inner):
            return _covered_alternatives(m, inner, left)
        case ast.MatchOr(patterns=patterns):
            return [x for p in patterns for x in _covered_alternatives(m, p, left)]
        case ast.MatchSingleton(value=value):
            return [value]
        case ast.MatchValue(value=ast.Attribute() as value):
            cls = m.resolve_class(value.value, Scope({}, NameAllocator()))
            sort = sort_of_scalar_class(m, cls)
            if isinstance(sort, ir.EnumSort) and sort.members == (value.attr,):
                if (tagged := ir.tag_element_sort(sort)) in left:
                    return [tagged]
            return _enum_member_of_value_pattern(m, value)
        case ast.MatchClass():
            return [
                record
                for record in _pattern_records(m, pattern)
                if record in left
                if all(
                    _is_irrefutable(m, p, record.field(x))
                    for x, p in _field_subpatterns(m, pattern)
                )
            ]
        case _:
            return []


def _enum_member_of_value_pattern(m: MethodContext, value: ast.Attribute) -> list[Alternative]:
    """Return the enumeration member of a value pattern, if it is the same in every state."""
    cls, scope = (
        m.resolve_class(value.value, Scope({}, NameAllocator())),
        Scope({}, NameAllocator()),
    )
    if cls is not None and issubclass(cls, Enum):
        return [f"member {value.attr}"]
    found = None
    if m.is_self(value.value, scope) and value.attr not in m.declared.fields:
        found = getattr_static(m.declared.protocol, value.attr)
    return [f"member {found.name}"] if isinstance(found, Enum) else []


def _is_irrefutable(m: MethodContext, pattern: ast.pattern, sort: ir.Sort | None) -> bool:
    """Return whether a pattern without a guard matches every value of a sort."""
    match pattern:
        case ast.MatchAs(pattern=None):
            return True
        case _:
            forms = _enumerate_alternatives(sort) if sort is not None else None
            return forms is not None and set(forms) <= set(_covered_alternatives(m, pattern, forms))


def _translate_pattern(
    m: MethodContext,
    pattern: ast.pattern,
    e: n.Expr,
    scope: Scope,
    text: str | None,
    captured: Captured,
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
                tests = _translate_pattern(m, inner, e, scope, text, captured)
            if isinstance(inner, ast.MatchClass):
                e = _cast_to_records(unwrap_optional(e), _pattern_records(m, inner))
            elif inner is None and text is not None and text in scope.narrowed:
                e = narrow_to_sort(e, scope.narrowed[text])
            captured.append((pattern, name, e))
            return tests
        case ast.MatchSingleton(value=None):
            return [make_is_none_test(e)]
        case ast.MatchSingleton(value=bool(b)):
            return [make_equality_test(m, e, n.Literal(b, ir.BOOL, span=span), pattern)]
        case ast.MatchValue(value=value):
            return [make_equality_test(m, e, translate_expression(m, value, scope), pattern)]
        case ast.MatchOr(patterns=patterns):
            return _translate_or_pattern(m, patterns, e, scope, text, span, captured)
        case ast.MatchClass():
            return _translate_class_pattern(m, pattern, e, scope, text, captured)
        case ast.MatchSequence() if isinstance(e.sort, ir.SeqSort | ir.TupleSort):
            return _translate_sequence_pattern(m, pattern, e, scope, captured)
        case _:
            raise m.make_error(Diagnostic.MATCH_PATTERN, pattern)


def _translate_sequence_pattern(
    m: MethodContext, pattern: ast.MatchSequence, e: n.Expr, scope: Scope, captured: Captured
) -> list[n.Expr]:
    """Translate ``case Role.LEADER, Ack():`` or ``case [*_, last]:``."""
    parts = pattern.patterns
    stars = [i for i, x in enumerate(parts) if isinstance(x, ast.MatchStar)]
    tests: list[n.Expr] = []
    if isinstance(e.sort, ir.SeqSort):
        fits, items = split_sequence_for_unpacking(m, e, len(parts), next(iter(stars), None))
        tests.append(fits)
    elif isinstance(e.sort, ir.TupleSort) and not stars and len(parts) == len(e.sort.items):
        items = tuple(n.TupleItem(e, i, x, span=e.span) for i, x in enumerate(e.sort.items))
    else:
        raise m.make_error(Diagnostic.MATCH_PATTERN, pattern)
    for part, item in zip(parts, items, strict=True):
        if not isinstance(part, ast.MatchStar):
            tests += _translate_pattern(m, part, item, scope, None, captured)
        elif part.name is not None:
            captured.append((part, part.name, item))
    return tests


def _translate_or_pattern(
    m: MethodContext,
    patterns: list[ast.pattern],
    e: n.Expr,
    scope: Scope,
    text: str | None,
    span: Span,
    captured: Captured,
) -> list[n.Expr]:
    """Translate an or-pattern, such as ``case Prepare(ballot) | Accept(ballot, _):``."""
    bindings: list[Captured] = []
    parts: list[n.Expr] = []
    shown: list[ir.Sort] = []
    for p in patterns:
        inner = scope.fork()
        bindings.append([])
        tests = _translate_pattern(m, p, e, inner, text, bindings[-1])
        if text is not None and text in inner.narrowed:
            shown.append(inner.narrowed[text])
        parts.append(tests[0] if len(tests) == 1 else n.And(tuple(tests), span=span))
    for at, name, value in bindings[-1]:  # Python requires the same names in each alternative
        chosen = value
        for test, own in zip(parts[-2::-1], bindings[-2::-1], strict=True):
            first = next(x for _, its, x in own if its == name)
            if (common := join_sorts(first.sort, chosen.sort)) is None:
                raise m.type_change_error(at, name, first.sort, chosen.sort)
            a, b = (m.coerce(x, common, at) for x in (first, chosen))
            chosen = n.If(test, a, b, common, span=span)
        captured.append((at, name, chosen))
    if text is not None and len(shown) == len(patterns):
        sort = shown[0]
        for other in shown[1:]:
            sort = join_sorts(sort, other) or sort
        scope.narrowed[text] = sort
    return [n.Or(tuple(parts), span=span)]


def _cast_to_records(e: n.Expr, records: tuple[ir.RecordSort, ...]) -> n.Expr:
    """Narrow a value to those of some records that its sort allows."""
    possible = tuple(x for x in ir.record_alternatives(e.sort) if x in records)
    sort = union_of_records(possible) if possible else e.sort
    if isinstance(sort, ir.Taggable):
        return narrow_to_sort(e, sort)
    return e if sort == e.sort else n.Cast(e, sort, span=e.span)


def _translate_class_pattern(
    m: MethodContext,
    pattern: ast.MatchClass,
    e: n.Expr,
    scope: Scope,
    text: str | None,
    captured: Captured,
) -> list[n.Expr]:
    span = m.span(pattern)
    m.check_global_name_defined(pattern.cls, scope)
    records = _pattern_records(m, pattern)
    if not records:
        raise m.make_error(Diagnostic.MATCH_PATTERN, pattern)
    tests: list[n.Expr] = []
    if isinstance(e.sort, ir.OptionSort):
        tests.append(n.Not(n.IsNone(e, span=span), span=span))
        e = unwrap_optional(e)
    if set(records).isdisjoint(ir.record_alternatives(e.sort)):
        raise m.make_error(Diagnostic.MATCH_SUBJECT, pattern, type=e.sort, cls=records[0].name)
    matched = _cast_to_records(e, records)
    if matched is not e:
        possible = (x for x in ir.record_alternatives(e.sort) if x in records)
        each = tuple(n.IsRecord(e, x, span=span) for x in possible)
        tests.append(n.Or(each, span=span) if each[1:] else each[0])
    if text is not None:
        scope.narrowed[text] = matched.sort
    _check_pattern_fields(m, pattern, records[0])
    for name, inner in _field_subpatterns(m, pattern):
        part = make_record_field_access(m, matched, name, inner)
        tests += _translate_pattern(m, inner, part, scope, None, captured)
    return tests


def _check_pattern_fields(m: MethodContext, pattern: ast.MatchClass, record: ir.RecordSort) -> None:
    """Raise BP318 unless the subpatterns match distinct fields of the record."""
    names = [f for f, _ in record.fields]
    named = {name for name, _ in _field_subpatterns(m, pattern) if name in names}
    if len(named) < len(pattern.patterns) + len(pattern.kwd_attrs):
        fields = ", ".join(names)
        raise m.make_error(Diagnostic.RECORD_FIELDS, pattern, record=record.name, fields=fields)


def _enumerate_alternatives(sort: ir.Sort) -> list[Alternative] | None:
    """Enumerate the cases of a value of this sort, or return None if they are not enumerable."""
    match sort:
        case ir.OptionSort(of=of):
            inner = _enumerate_alternatives(of)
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


def _record_sorts_among(alternatives: Iterable[Alternative]) -> tuple[ir.RecordSort, ...]:
    return tuple(x for x in alternatives if isinstance(x, ir.RecordSort))


def _field_subpatterns(m: MethodContext, pattern: ast.MatchClass) -> list[tuple[str, ast.pattern]]:
    """Pair each subpattern of a class pattern with the name of its field."""
    cls = m.resolve_object(pattern.cls, Scope({}, NameAllocator()))
    positional = getattr(cls, "__match_args__", ())  # absent with ``match_args=False``
    return [
        *zip(positional, pattern.patterns, strict=False),
        *zip(pattern.kwd_attrs, pattern.kwd_patterns, strict=True),
    ]


def _is_none_pattern(pattern: ast.pattern) -> bool:
    return isinstance(pattern, ast.MatchSingleton) and pattern.value is None


def _has_captures(pattern: ast.pattern) -> bool:
    return any(isinstance(p, ast.MatchAs | ast.MatchStar) and p.name for p in ast.walk(pattern))
