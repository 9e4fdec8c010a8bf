"""Flatten the fields of a protocol into relations over elements and ints, however they are nested.

A *view* says that a value has some form, and names some of its parts as arguments. The set ``sent``
has the view ``Accepted($0, $1, $2) in self.sent``, and *projections* of it that leave parts out.
Objects, optional values, dicts, sets and logs are all taken apart in this one way, except for the
values that are kept whole (:mod:`.whole_values`).
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import count
from typing import NamedTuple

from ...ir import nodes as n
from ...ir import sorts as s
from ...ir import walk
from . import terms as t
from .generalisation import GeneralisedProtocol
from .int_kinds import ELEMENT, INDEX, IntKind, Shape
from .predicates import VARIABLE_SORTS, Predicate, Role, Stage, snake_case
from .terms import Term
from .whole_values import VariableSort, component_sorts, parts_of_value

__all__ = ["FieldPredicates"]

MAX_ARITY = 5
MANY_CLASSES = 4
MAX_VIEWS = 96
"""The most views of one record; those that say least are kept."""

_Part = tuple[Term, s.Sort, Shape]


class _View(NamedTuple):
    """Clauses that match a value. ``built`` constructs it, if they determine it. ``said`` parts of
    it are mentioned, and ``hidden`` ones are not."""

    clauses: tuple[Term, ...] = ()
    built: tuple[Term, ...] | None = None
    words: tuple[str, ...] = ()
    said: int = 0
    hidden: int = 0
    formula: Term | None = None
    """A formula without loops that means the same."""
    classes: tuple[str, ...] = ()
    """The classes that it selects from unions."""
    is_wide: bool = False
    """Whether the value has so many parts that a premise must leave some out."""
    is_partial: bool = False
    """Whether it mentions only a part of a record that identifies something."""

    def then(self, other: _View) -> _View:
        return _View(
            self.clauses + other.clauses,
            None if self.built is None or other.built is None else self.built + other.built,
            self.words + other.words,
            self.said + other.said,
            self.hidden + other.hidden,
            None if self.clauses else other.formula,
            self.classes + other.classes,
            is_partial=self.is_partial or other.is_partial,
        )


ANYTHING = _View(hidden=1)


def _test(condition: Term, value: Term | None = None, *words: str) -> _View:
    return _View((t.test(condition),), (value,) if value else (), words, said=bool(value))


def _is_instance(value: Term, kind: s.Sort) -> _View:
    test = _test(t.call("isinstance", value, t.name(kind)), None, "", snake_case(str(kind)))
    is_role = isinstance(kind, s.ElementSort)
    return test._replace(words=()) if is_role else test._replace(classes=(str(kind),))


def _loop(target: Term, domain: Term) -> _View:
    return _View((t.loop(target, domain),))


class FieldPredicates:
    """The predicates of the fields of a specification.

    ``facts`` are the views, and each of ``underflows`` says that some int is below the least
    literal of its kind.
    """

    def __init__(
        self, protocol: GeneralisedProtocol, constants: set[str], filterable: set[str]
    ) -> None:
        """``constants`` are those in use, and the fields ``filterable`` have the method ``of``."""
        spec, self._protocol = protocol.source, protocol
        self._filterable = set(map(t.field, filterable))
        self._kinds, self._numbers = protocol.kinds, count()
        self._counts_from_one = any(
            _is_one_based(e) for a in spec.actions for e in walk.subexpressions(a.body)
        )
        self._identifiers = _find_identifiers(spec) - protocol.wholes.keys()
        self._sorts: list[VariableSort] = []
        self._recipients: set[Term] = set()
        self._keys: set[Term] = set()
        self._dict_values: set[Term] = set()
        self.facts: list[Predicate] = []
        fields = [(f.name, f.sort) for f in spec.fields if f.network is not n.Network.FIFO]
        for name, sort in (*fields, *(x for x in spec.constants if x[0] in constants)):
            whole = t.field(name), sort, self._kinds.of_field(name)
            for word, subject, views in self._parts(whole, name, name):
                for view in (x for x in views if x.clauses):
                    p = self._to_predicate(view, word, subject, is_constant=name in constants)
                    self.facts += [p] * (len(p.sorts) <= MAX_ARITY)
        self.facts = [self._postpone_if_vague(p) for p in self.facts]
        self.underflows = list(self._underflows())

    def _postpone_if_vague(self, p: Predicate) -> Predicate:
        """A projection that leaves out the ballot of its message gives many lemmas that are true,
        but too weak to help."""
        if p.stage is Stage.BASIC or not p.loops:
            return p
        same = (q for q in self.facts if q.clauses[0] == p.clauses[0] and q.subject == p.subject)
        whole = max(same, key=lambda q: len(q.sorts))
        pairs = (x.parts for x in whole.clauses if x.kind == "is")
        ballots = [x for x, y in pairs if self._protocol.is_ballot(whole.sorts[y.number])]
        is_vague = ballots and {x.parts[0] for x in p.clauses}.isdisjoint(ballots[:1])
        return replace(p, stage=Stage.ALL) if is_vague else p

    def _argument(self, sort: s.Sort, shape: Shape) -> Term:
        kind = self._kinds.kind_of(shape) if sort == s.INT else sort
        self._sorts.append(self._protocol.wholes.get(sort, kind))
        return t.argument(len(self._sorts) - 1)

    def _variable(self, letter: str) -> Term:
        return t.variable(f"{letter}{next(self._numbers)}_")

    def _to_predicate(self, view: _View, word: str, subject: str, is_constant: bool) -> Predicate:
        order = [int(x) for x in t.tuple_of(view.clauses).labels("argument")]
        numbers = {t.argument(x): t.argument(i) for i, x in enumerate(order)}
        words = [word, *view.words][view.words[:1] == ("",) :]
        cost, role = 2, Role.CONDITION
        has_loop = any(x.kind == "for" for x in view.clauses)
        if is_constant and len(order) == 1:
            cost = 1
        elif len(order) > 2 or ((len(order) > 1 or view.hidden) and has_loop):
            cost = 4 + bool(view.hidden)
            role = Role.CONCLUSION if view.hidden and not view.is_wide else Role.FACT
        sorts = tuple(self._sorts[x] for x in order)
        pairs = [x.parts for x in view.clauses if x.kind == "is"]
        addressees = {x: y for x, y in pairs if x in self._recipients}
        recipients, subject = [*addressees.values()], next(iter(view.classes), subject)
        if has_loop or view.clauses[0].parts[0].label == "in":  # a node's own set of nodes
            owners = (x for x in numbers if x in self._keys)
            recipients += [x for x in owners if sorts.count(self._sorts[x.number]) > 1]
        return Predicate(
            sorts,
            (view.formula or t.exists(view.clauses)).substitute(numbers),
            re.sub(r"\W", "_", "_".join(filter(None, words))),
            cost,
            clauses=tuple(x.substitute(numbers) for x in view.clauses),
            stage=Stage.ALL if view.is_partial else Stage(min(view.hidden, Stage.DERIVED)),
            role=role,
            is_constant=is_constant,
            subject=subject,
            recipients=frozenset(numbers[x].number for x in recipients),
            needs_recipient=subject * any(x.kind == "variable" for x in addressees),
        )

    def _parts_of(
        self, values: Sequence[Term], sort: s.RecordSort | s.TupleSort, shape: Shape
    ) -> list[_Part]:
        self._recipients |= {
            x for i, x in enumerate(values) if (sort, i) in self._protocol.recipients
        }
        return [(x, *y) for x, y in zip(values, self._kinds.parts_of(sort, shape), strict=True)]

    def _parts(
        self, part: _Part, word: str, subject: str
    ) -> Iterator[tuple[str, str, list[_View]]]:
        """Yield the word, the subject and the views of each part that a value always has."""
        place, sort, shape = part
        if isinstance(sort, s.MapSort):
            for key in self._views(t.NONE, sort.key, Shape()):
                if key.built is not None:
                    self._keys.add(key.built[0])
                    entry = t.item(place, key.built[0]), sort.value, shape.part(ELEMENT)
                    yield from self._parts(entry, word, subject)
        elif pair := _entry_of_dict_by_elements(sort, self._protocol):
            x, values = self._argument(pair[0], Shape()), shape.part(ELEMENT).part(1)
            yield f"in_{word}", subject, [has := _test(t.compare(x, "in", place))]
            for *names, views in self._parts((t.item(place, x), pair[1], values), word, subject):
                yield names[0], names[1], [has.then(y) for y in views if y.clauses]
        elif isinstance(sort, s.RecordSort | s.TupleSort) and sort not in self._protocol.wholes:
            for inner in self._parts_of(parts_of_value(place, sort), sort, shape):
                name = inner[0].label
                yield from self._parts(inner, name or word, f"{sort}.{name}" if name else subject)
        elif sort == s.BOOL:
            yield word, subject, [_test(place)]
        else:
            views = self._views(place, sort, shape)
            if isinstance(sort, s.OptionSort | s.UnionSort):
                views = [
                    x._replace(formula=t.compare(place, "==", x.built[0]))
                    if x.built and x.built != (t.NONE,)
                    else x
                    for x in views
                ]
            yield word, subject, views

    def _views(self, place: Term, sort: s.Sort, shape: Shape) -> list[_View]:
        """Return the views of the value at a place; the first matches any value."""
        made: list[_View] = []
        match sort:
            case s.SeqSort() if whole := self._protocol.wholes.get(sort):
                x = self._argument(sort, shape)
                value = t.call("tuple", place) if whole.needs_tuple else place
                built = None if whole.needs_tuple else (x,)
                made = [_View((t.is_argument(value, x),), built, said=1)]
                if self._kinds.kind_of(shape.part(INDEX)) in self._protocol.stored_ints:
                    made += self._views_of_sequence(place, sort, shape)
                return [ANYTHING, *made]
            case s.SetSort(s.TupleSort([key, value_sort]), is_dict=True):
                k, v, pair = self._variable("k"), self._variable("v"), shape.part(ELEMENT)
                self._dict_values.add(v)
                both = self._product([(k, key, pair.part(0)), (v, value_sort, pair.part(1))])
                each = _loop(t.tuple_of([k, v]), t.call(t.attribute(place, "items")))
                made = [each.then(x) for x in both]
                keys = [each.then(x) for x in both if v not in t.tuple_of(x.clauses).subterms()]
                made += self._negate_views(place, [x for x in keys if x.said])
            case _ if isinstance(sort, VARIABLE_SORTS) or sort in self._protocol.wholes:
                x = self._argument(sort, shape)
                made = [_View((t.is_argument(place, x),), (x,), said=1)]
            case s.BoolSort():
                made = [_test(place, t.TRUE), _test(t.negate(place), t.FALSE)]
            case s.EnumSort():
                for member in sort.members:
                    is_string = sort.name == s.STRINGS
                    word = s.string_for_enum_member(member) if is_string else member
                    x = t.name(repr(word)) if is_string else t.attribute(t.name(sort), member)
                    made.append(_test(t.compare(place, "==", x), x, "", snake_case(str(word))))
            case s.OptionSort():
                made = [_test(is_none := t.compare(place, "is", t.NONE), t.NONE, "none")]
                made += map(_test(t.negate(is_none)).then, self._views(place, sort.of, shape)[1:])
            case s.UnionSort() if place.kind != "variable":  # isinstance narrows only a name
                u = self._variable("u")
                made = [
                    _loop(u, t.tuple_of([place])).then(x)._replace(built=x.built)
                    for x in self._views(u, sort, shape)[1:]
                ]
            case s.UnionSort():
                for kind in map(s.untag, sort.records):
                    made += map(_is_instance(place, kind).then, self._views(place, kind, shape))
            case s.RecordSort() | s.TupleSort():
                parts = self._parts_of(parts_of_value(place, sort), sort, shape)
                views = [_construct(x, sort) for x in self._product(parts)]
                if sort in self._identifiers:
                    views = [x._replace(is_partial=bool(x.said and x.hidden)) for x in views]
                return views
            case s.SetSort() | s.BagSort():
                made = list(self._views_of_members(place, sort.of, shape.part(ELEMENT)))
                made += self._negate_views(place, [x for x in made if x.formula])
            case s.SeqSort():
                made = self._views_of_sequence(place, sort, shape)
            case _:
                pass
        is_collection = isinstance(sort, s.SetSort | s.BagSort | s.SeqSort)
        return [_View() if is_collection else ANYTHING, *made]

    def _views_of_sequence(self, place: Term, sort: s.SeqSort, shape: Shape) -> list[_View]:
        i, length, one = self._variable("i"), t.call("len", place), t.name(1)
        index = i, s.INT, shape.part(INDEX)

        def entries(at: Term) -> list[_View]:
            return self._product([index, (t.item(place, at), sort.of, shape.part(ELEMENT))])

        made = [_loop(i, t.call("range", length)).then(x) for x in entries(i) if x.clauses]
        size = self._views(length, s.INT, shape.part(INDEX))[1]
        made += self._negate_views(place, [x for x in made if not x.hidden])
        if self._counts_from_one and place.root.kind == "field":
            each = _loop(i, t.call("range", one, t.arithmetic(length, "+", one)))
            views = entries(t.arithmetic(i, "-", one))
            made += [each.then(x) for x in views if x.said > 1 and x.clauses[0].parts[0] == i]
        return [*made, size._replace(built=None, words=("length",))]

    def _views_of_members(self, place: Term, of: s.Sort, shape: Shape) -> Iterator[_View]:
        for kind in map(s.untag, s.record_alternatives(of) or [of]):
            m = self._variable("m")
            each = _loop(m, place)
            if isinstance(of, s.UnionSort):
                each = each.then(_is_instance(m, kind))
                if place in self._filterable:
                    members = t.call(t.attribute(place, "of"), t.name(kind))
                    each = each._replace(clauses=(t.loop(m, members),))
            is_unpacked = isinstance(kind, s.TupleSort) and kind not in self._protocol.wholes
            if is_unpacked and isinstance(kind, s.TupleSort) and len(kind.items) > 1:
                names = [
                    self._variable("m" if s.record_alternatives(x) else "x") for x in kind.items
                ]
                each, parts = _loop(t.tuple_of(names), place), self._parts_of(names, kind, shape)
                items = self._views_of_items(parts) if kind not in self._protocol.routes else []
                for route in self._protocol.routes.get(kind, ()):
                    items += self._views_of_route(parts, route)
                views = [_construct(x, kind) for x in items]
            else:
                views = self._views(m, kind, shape)
            is_wide = all(x.hidden for x in views) or any(x.said > 4 for x in views)
            for x in views:
                formula = t.compare(x.built[0], "in", place) if x.built else None
                yield each.then(x)._replace(formula=formula, is_wide=is_wide)

    def _views_of_items(self, parts: Sequence[_Part]) -> list[_View]:
        """Return the views of a tuple. In an *envelope*, a message with its sender and recipient,
        a view that leaves out only those still says all about the message."""
        *ends, message = parts
        if not (s.record_alternatives(message[1]) and any(x[0] in self._recipients for x in ends)):
            return self._product(parts, 2 * MAX_VIEWS)
        contents = self._views(*message)[isinstance(message[1], s.UnionSort) :]
        return [
            x._replace(hidden=0).then(y._replace(formula=None))
            for y in contents
            for x in self._product(ends)
            if x.said + y.said <= MAX_ARITY
        ]

    def _views_of_route(self, parts: Sequence[_Part], route: Sequence[s.Sort]) -> list[_View]:
        """Return the views of the envelopes with one class of messages between two roles."""
        tests, narrowed = _View(built=()), list[_Part]()
        for (place, sort, shape), kind in zip(parts, map(s.untag, route), strict=True):
            tests = tests.then(_is_instance(place, kind)) if sort != kind else tests
            narrowed.append((place, kind, shape))
        *ends, message = narrowed
        return [
            tests.then(x._replace(hidden=0)).then(y._replace(formula=None))
            for y in self._views(*message)
            for x in self._product(ends)
            if x.said + y.said <= MAX_ARITY
        ]

    def _product(self, parts: Sequence[_Part], most: int = MAX_VIEWS) -> list[_View]:
        made = [_View(built=())]
        for part in parts:
            views = [x._replace(formula=None) for x in self._views(*part)]
            made = [x.then(y) for x in made for y in views]
            made = [x for x in made if sum(y.kind == "is" for y in x.clauses) <= MAX_ARITY]
            made.sort(key=lambda x: x.said if x.hidden else min(x.said, 2))
            del made[most:]
        return made

    def _negate_views(self, place: Term, members: Sequence[_View]) -> list[_View]:
        """Negate the views of a collection inside a message. That one message lacks an element is
        not the negation of "some message has it"."""
        if place.root.kind == "field" or place.root in self._dict_values:
            return []
        return [
            _View((t.test(t.negate(x.formula or t.exists(x.clauses))),), None, ("without",), x.said)
            for x in members
        ]

    def _underflows(self) -> Iterator[Predicate]:
        seen: set[Term] = set()
        for p in sorted(self.facts, key=lambda p: len(p.clauses)):
            *rest, last = p.clauses
            if p.bound != [len(p.sorts) - 1] or last.kind != "is" or p.is_constant:
                continue
            value, sort = last.parts[0], p.sorts[-1]
            is_negated = any(x.parts[0].kind == "not" or x.parts[0].label == "not in" for x in rest)
            is_index = value.kind == "call" or any(
                x.kind == "for"
                and x.parts[0] == value
                and x.parts[1].parts[:1] == (t.name("range"),)
                for x in rest
            )
            if isinstance(sort, IntKind) and not (is_negated or is_index or value in seen):
                seen.add(value)
                clauses = (*rest, t.test(t.compare(value, "<", t.name(sort.low))))
                yield Predicate(p.sorts[:-1], t.exists(clauses), f"{p.word}_too_low", 2, clauses)


def _construct(view: _View, sort: s.RecordSort | s.TupleSort) -> _View:
    """Make one value of the parts that a view builds."""
    if view.built is None:
        return view
    value = t.call(sort.name, *view.built) if isinstance(sort, s.RecordSort) else None
    return view._replace(built=(value or t.tuple_of(view.built),))


def _entry_of_dict_by_elements(
    sort: s.Sort, protocol: GeneralisedProtocol
) -> tuple[s.Sort, s.Sort] | None:
    """Return the sorts of the keys and values of a dict that is a partial map of nodes."""
    match sort:
        case s.SetSort(s.TupleSort([s.ElementSort() as key, value]), is_dict=True):
            return (key, value) if not key.ordered or key in protocol.node_sorts else None
        case _:
            return None


def _find_identifiers(spec: n.Spec) -> set[s.Sort]:
    """Return the records that many classes of messages carry, such as the name of a transaction."""
    unions = {x for f in spec.fields for x in component_sorts(f.sort) if isinstance(x, s.UnionSort)}
    found: set[s.Sort] = set()
    for union in unions:
        uses = Counter(x for kind in union.records for x in {part for _, part in kind.fields})
        found |= {x for x, k in uses.items() if isinstance(x, s.RecordSort) and k >= MANY_CLASSES}
    return found


def _is_one_based(e: n.Expr) -> bool:
    """Return whether an expression is like ``log[m.index - 1]`` or ``i == len(log) + 1``."""
    match e:
        case n.SeqItem(_, n.Sub(n.Attr(), n.Literal(1))):
            return True
        case n.Eq(_, n.Add(n.Size(of), n.Literal(1))) | n.Eq(n.Add(n.Size(of), n.Literal(1))):
            return isinstance(of.sort, s.SeqSort)
        case _:
            return False
