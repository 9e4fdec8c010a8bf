"""The grammar of candidate lemmas: quantifier scopes, and the terms and literals over each.

A *scope* is what a candidate quantifies over: one message of a class, one node, one map entry, or a
pair of messages. Its *terms* are its variables, their fields, and up to two nested map lookups. A
*literal* compares two terms of one sort (``==``, ``<=``), tests for None, for an enumeration member
or for set membership, says that a record built from terms is in a set, or says that something holds
for all members of a quorum. A candidate lemma is a disjunction of a few literals over a scope.

Everything is generated as specification source, so that a suggestion can be pasted. Where the type
checker needs to see that a value is not None, the value is passed to a helper method.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterable, Iterator, Sequence

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir.sorts import (
    BoolSort,
    ElementSort,
    EnumSort,
    IntSort,
    MapSort,
    OptionSort,
    RecordSort,
    SetSort,
    Sort,
    SubsetSort,
    TupleSort,
    UnionSort,
)

__all__ = [
    "QUORUM_WEIGHT",
    "HelperMethod",
    "Literal",
    "QuantifierScope",
    "enumerate_literals",
    "enumerate_scopes",
]

MAX_RECORD_TERMS = 24
"""At most this many records of one class are built in one scope, simplest first."""

QUORUM_WEIGHT = 5
"""The weight of a literal about all members of a quorum."""

MAX_QUORUM_LITERALS = 40
"""At most this many literals about all members of a quorum are built in one scope."""


@dataclass(frozen=True, slots=True)
class QuantifierScope:
    """The variables that a candidate quantifies over.

    ``generators`` is the source that binds them, which is empty for a statement about the whole
    state. For a ``pair`` of records, only their own fields are compared.
    """

    name: str
    variables: tuple[tuple[str, Sort], ...]
    generators: str
    pair: bool = False


@dataclass(frozen=True, slots=True)
class HelperMethod:
    """The source of a method that a literal calls: its typed parameters and its result."""

    name: str
    parameters: str
    body: str

    def source_lines(self) -> list[str]:
        return [f"    def {self.name}({self.parameters}) -> bool:", f"        return {self.body}"]


@dataclass(frozen=True, slots=True)
class Literal:
    """An atomic formula and its negation, as source text.

    **Order** A low ``weight`` marks a simple literal, which makes a good premise. A high one makes
    a good conclusion.
    """

    text: str
    negation: str
    weight: int
    helpers: tuple[HelperMethod, ...] = ()


@dataclass(frozen=True, slots=True)
class Term:
    """An expression as source text. ``sort`` excludes None, which ``optional`` allows; ``level`` is
    the number of nested map lookups."""

    text: str
    sort: Sort
    optional: bool
    level: int


def _make_term(text: str, sort: Sort, level: int) -> Term:
    if isinstance(sort, OptionSort):
        return Term(text, sort.of, True, level)
    return Term(text, sort, False, level)


# ---------------------------------------------------------------------------------------- scopes
def enumerate_scopes(spec: n.Spec) -> list[QuantifierScope]:
    """Return all scopes of a protocol, in source order."""
    made = [QuantifierScope("state", (), "")]
    sorts = {s: _variable_name(s.name) for s in spec.sorts if isinstance(s, ElementSort)}
    made += [QuantifierScope(s.name, ((v, s),), f"for {v} in {s.name}") for s, v in sorts.items()]
    for f in spec.fields:
        if isinstance(f.sort, MapSort):
            made += _map_scopes(f, f.sort)
        for record, domain in _record_domains(f):
            m = _variable_name(record.name)
            other = _next_letter(m)
            made.append(QuantifierScope(record.name, ((m, record),), f"for {m} in {domain}"))
            pair = f"for {m} in {domain} for {other} in {domain}"
            made.append(
                QuantifierScope(f"{record.name}_pair", ((m, record), (other, record)), pair, True)
            )
        if isinstance(f.sort, SetSort) and isinstance(f.sort.of, ElementSort):
            v = _variable_name(f.sort.of.name)
            made.append(QuantifierScope(f.name, ((v, f.sort.of),), f"for {v} in self.{f.name}"))
    return list({s.generators: s for s in made}.values())


def _map_scopes(f: n.FieldDecl, sort: MapSort) -> Iterator[QuantifierScope]:
    keys = sort.key.items if isinstance(sort.key, TupleSort) else (sort.key,)
    if not all(isinstance(k, ElementSort) for k in keys):
        return
    names: list[str] = []
    for k in keys:
        v = _variable_name(str(k))
        names.append(_next_letter(v) if v in names else v)
    variables = tuple(zip(names, keys, strict=True))
    loops = " ".join(f"for {v} in {k}" for v, k in variables)
    if len(keys) > 1:
        yield QuantifierScope("_".join(map(str, keys)), variables, loops)
    if isinstance(sort.value, SetSort) and isinstance(sort.value.of, ElementSort):
        member = _variable_name(sort.value.of.name)
        member = _next_letter(member) if member in names else member
        inside = f"{loops} for {member} in self.{f.name}[{', '.join(names)}]"
        yield QuantifierScope(f.name, (*variables, (member, sort.value.of)), inside)


def _record_domains(f: n.FieldDecl) -> Iterator[tuple[RecordSort, str]]:
    """Yield each record class in a set or network, with the source of the set of those records."""
    of = f.sort.of if isinstance(f.sort, SetSort) else None
    if isinstance(of, UnionSort):
        yield from ((r, f"self.{f.name}.of({r.name})") for r in of.records)
    elif isinstance(of, RecordSort):
        yield of, f"self.{f.name}"


def _variable_name(name: str) -> str:
    return name[0].lower()


def _next_letter(name: str) -> str:
    """Return another one-letter variable name."""
    return chr(ord(name) + 1) if name != "z" else "y"


# --------------------------------------------------------------------------------------- literals
def enumerate_literals(spec: n.Spec, scope: QuantifierScope) -> list[Literal]:
    """Return all literals over a scope, without duplicates."""
    if scope.pair:
        terms = [t for v in scope.variables for t in _field_terms(Term(*v, False, 0))]
        return list({x.text: x for x in _comparison_literals(terms)}.values())
    terms = _enumerate_terms(spec, scope.variables)
    every = [
        *_comparison_literals(terms),
        *_membership_literals(spec, terms),
        *_quorum_literals(spec, scope),
    ]
    return list({x.text: x for x in every}.values())


def _enumerate_terms(spec: n.Spec, variables: Iterable[tuple[str, Sort]]) -> list[Term]:
    made: list[Term] = []
    for name, sort in variables:
        made += _field_terms(Term(name, sort, False, 0))
    made += [
        _make_term(f"self.{f.name}", f.sort, 1)
        for f in spec.fields
        if not isinstance(f.sort, MapSort) and _is_scalar_or_optional(f.sort)
    ]
    made += _map_lookups(spec, made, 0)
    made += _map_lookups(spec, made, 1)
    return made


def _field_terms(t: Term) -> Iterator[Term]:
    """Yield the term itself or, for a record, its fields, recursively."""
    if not isinstance(t.sort, RecordSort):
        yield t
        return
    for name, sort in t.sort.fields:
        made = _make_term(f"{t.text}.{name}", sort, t.level)
        if isinstance(made.sort, RecordSort) and not made.optional:
            yield from _field_terms(made)
        elif _is_scalar_or_optional(made.sort) or isinstance(made.sort, RecordSort):
            yield made


def _is_scalar_or_optional(sort: Sort) -> bool:
    if isinstance(sort, OptionSort):
        return _is_scalar_or_optional(sort.of) or isinstance(sort.of, RecordSort)
    return isinstance(sort, BoolSort | IntSort | ElementSort | EnumSort)


def _map_lookups(spec: n.Spec, terms: Sequence[Term], level: int) -> list[Term]:
    """Return the map lookups whose keys are among ``terms`` and have lookup depth ``level``."""
    made: list[Term] = []
    for f in spec.fields:
        if not isinstance(f.sort, MapSort):
            continue
        keys = f.sort.key.items if isinstance(f.sort.key, TupleSort) else (f.sort.key,)
        fitting = [
            [t for t in terms if t.sort == k and not t.optional and t.level <= level] for k in keys
        ]
        for chosen in itertools.product(*fitting):
            deepest = max(t.level for t in chosen)
            if deepest == level and sum(t.level for t in chosen) <= level:
                text = f"self.{f.name}[{', '.join(t.text for t in chosen)}]"
                made.append(_make_term(text, f.sort.value, level + 1))
    return made


def _comparison_literals(terms: Sequence[Term]) -> Iterator[Literal]:
    for t in terms:
        if t.optional:
            yield Literal(f"{t.text} is None", f"{t.text} is not None", 1)
        elif isinstance(t.sort, EnumSort):
            for member in t.sort.members:
                value = f"{t.sort.name}.{member}"
                yield Literal(f"{t.text} == {value}", f"{t.text} != {value}", 0)
        elif isinstance(t.sort, BoolSort):
            yield Literal(t.text, f"not {t.text}", 0)
    for t, u in itertools.combinations(terms, 2):
        if t.level + u.level > 3:
            continue
        if t.sort == u.sort and isinstance(t.sort, ElementSort | IntSort):
            yield Literal(f"{t.text} == {u.text}", f"{t.text} != {u.text}", 2)
            yield from _order_literals(t, u)
        elif isinstance(t.sort, RecordSort) or isinstance(u.sort, RecordSort):
            yield from (
                _optional_field_literals(t, u) if t.optional else _optional_field_literals(u, t)
            )


def _order_literals(t: Term, u: Term) -> Iterator[Literal]:
    if isinstance(t.sort, ElementSort) and not t.sort.ordered:
        return
    if not t.optional and not u.optional:
        yield Literal(f"{t.text} <= {u.text}", f"{t.text} > {u.text}", 3)
        yield Literal(f"{u.text} <= {t.text}", f"{u.text} > {t.text}", 3)
    elif t.optional != u.optional:
        x, y = (t, u) if t.optional else (u, t)
        yield from _optional_order_literals(x, y, "", "")


def _optional_field_literals(x: Term, y: Term) -> Iterator[Literal]:
    """Yield the literals that compare the fields of an optional record with another term."""
    if not x.optional or not isinstance(x.sort, RecordSort) or y.optional:
        return
    for name, sort in x.sort.fields:
        if sort == y.sort and isinstance(sort, ElementSort | IntSort):
            yield from _optional_order_literals(x, y, f".{name}", f"_{name}")
            helper = HelperMethod(
                f"same{'_' + name}", f"self, x: {x.sort} | None, y: {y.sort}",
                f"x is not None and x.{name} == y",
            )  # fmt: skip
            called = f"self.{helper.name}({x.text}, {y.text})"
            yield Literal(called, f"not {called}", 3, (helper,))


def _optional_order_literals(x: Term, y: Term, attribute: str, suffix: str) -> Iterator[Literal]:
    """Yield the literals that order an optional value against one that is not optional."""
    if isinstance(y.sort, ElementSort) and not y.sort.ordered:
        return
    parameters = f"self, x: {x.sort} | None, y: {y.sort}"
    of = str(y.sort).lower() + suffix
    for name, test in (
        (f"{of}_at_least", f"x is not None and x{attribute} >= y"),
        (f"{of}_at_most", f"x is None or x{attribute} <= y"),
    ):
        helper = HelperMethod(name, parameters, test)
        called = f"self.{name}({x.text}, {y.text})"
        yield Literal(called, f"not {called}", 3, (helper,))


# ------------------------------------------------------------------------------------ memberships
def _membership_literals(spec: n.Spec, terms: Sequence[Term]) -> Iterator[Literal]:
    sets = [t for t in terms if isinstance(t.sort, SetSort) and not t.optional]
    sets += [
        Term(f"self.{f.name}", f.sort, False, 1) for f in spec.fields if _is_set_of_elements(f.sort)
    ]
    for s in sets:
        assert isinstance(s.sort, SetSort)
        for t in terms:
            if t.sort == s.sort.of and not t.optional and t.level + s.level <= 2:
                yield Literal(f"{t.text} in {s.text}", f"{t.text} not in {s.text}", 1)
    for f in spec.fields:
        for record, _ in _record_domains(f):
            yield from _record_membership_literals(f"self.{f.name}", record, terms)


def _is_set_of_elements(sort: Sort) -> bool:
    return isinstance(sort, SetSort) and isinstance(sort.of, ElementSort)


def _record_membership_literals(
    home: str, record: RecordSort, terms: Sequence[Term]
) -> Iterator[Literal]:
    """Yield the literals that say a record built from terms is in a set, simplest first."""
    ways = [_field_arguments(sort, terms) for _, sort in record.fields]
    chosen = sorted(itertools.islice(itertools.product(*ways), 5_000), key=_argument_complexity)
    for arguments in chosen[:MAX_RECORD_TERMS]:
        made = f"{record.name}({', '.join(text for text, _ in arguments)})"
        yield Literal(f"{made} in {home}", f"{made} not in {home}", 4)
    for x in terms:
        if x.optional and isinstance(x.sort, RecordSort) and x.level <= 1:
            yield from _stored_record_literals(home, record, x, terms)


def _field_arguments(sort: Sort, terms: Sequence[Term]) -> list[tuple[str, int]]:
    """Return the possible arguments for one field of a record, each with its lookup depth."""
    of = sort.of if isinstance(sort, OptionSort) else sort
    made = [
        (t.text, t.level)
        for t in terms
        if t.sort == of and t.level <= 1 and t.optional == isinstance(sort, OptionSort)
    ]
    if isinstance(sort, OptionSort):
        made.append(("None", 1))
    if isinstance(sort, EnumSort):
        made += [(f"{sort.name}.{m}", 1) for m in sort.members]
    if isinstance(sort, BoolSort):
        made += [("True", 1), ("False", 1)]
    return made


def _argument_complexity(arguments: Sequence[tuple[str, int]]) -> tuple[int, bool]:
    texts = [text for text, _ in arguments]
    return sum(level for _, level in arguments), len(set(texts)) < len(texts)


def _stored_record_literals(
    home: str, record: RecordSort, x: Term, terms: Sequence[Term]
) -> Iterator[Literal]:
    """Yield the literals that say: ``x`` is None, or a record built from its fields is in a set."""
    assert isinstance(x.sort, RecordSort)
    fields = dict(x.sort.fields)
    ways: list[list[tuple[str, Term | None]]] = []
    for name, sort in record.fields:
        if fields.get(name) == sort:
            ways.append([(f"x.{name}", None)])
        else:
            ways.append(
                [(name, t) for t in terms if t.sort == sort and not t.optional and t.level == 0]
            )
    for chosen in itertools.islice(itertools.product(*ways), MAX_RECORD_TERMS):
        given = [(name, t) for name, t in chosen if t is not None]
        if len(given) == len(chosen):
            continue
        parameters = "".join(f", {name}: {t.sort}" for name, t in given)
        made = f"{record.name}({', '.join(text for text, _ in chosen)})"
        helper = HelperMethod(
            f"{record.name.lower()}_remembered", f"self, x: {x.sort} | None{parameters}",
            f"x is None or {made} in {home}",
        )  # fmt: skip
        called = f"self.{helper.name}({', '.join([x.text, *(t.text for _, t in given)])})"
        yield Literal(called, f"not {called}", 4, (helper,))


# ---------------------------------------------------------------------------------------- quorums
def _quorum_literals(spec: n.Spec, scope: QuantifierScope) -> Iterator[Literal]:
    """Yield the literals that say that something holds for all members of some quorum."""
    taken = {name for name, _ in scope.variables}
    for quorum in spec.sorts:
        if not isinstance(quorum, SubsetSort):
            continue
        of = next(x for x in "qkl" if x not in taken)
        member = next(x for x in "ranuvw" if x not in taken)
        more = _enumerate_terms(spec, [*scope.variables, (member, quorum.of)])
        told = [
            x.text
            for x in (*_comparison_literals(more), *_membership_literals(spec, more))
            if not x.helpers and _mentions_variable(x.text, member) and x.weight in (1, 2, 4)
        ]
        told.sort(key=len)
        for text in told[:MAX_QUORUM_LITERALS]:
            made = f"any(all({text} for {member} in {of}) for {of} in {quorum.name})"
            yield Literal(made, f"not {made}", QUORUM_WEIGHT)


def _mentions_variable(text: str, name: str) -> bool:
    return re.search(rf"(?<![\w.]){name}\b", text) is not None
