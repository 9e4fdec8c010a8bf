"""The predicates from which lemmas are built, as Python source: here, those that read one field.

A field is flattened into relations over elements, one for each shape of its values. The set
``sent`` of ``Accept | Accepted`` gives ``Accept($0, $1) in self.sent`` and
``Accepted($0, $1, $2) in self.sent``. A map to an order gives ``self.term[$0] == $1`` and
``self.term[$0] > $1``. :mod:`.mining` adds the formulas that the protocol itself tests.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import combinations, islice, product

from ....spec.lang.classes import dataclass
from ...ir import nodes as n
from ...ir import sorts as s
from ...ir.sorts import Sort

__all__ = [
    "HelperMethod",
    "MembershipDefinition",
    "Predicate",
    "existential_projections",
    "fill_placeholders",
    "generate_field_predicates",
    "join_predicates",
    "snake_case",
    "stateless_predicates",
]

MAX_ARITY = 5
MAX_SHAPES = 48
PLACEHOLDER = re.compile(r"\$(\d)")
VARIABLE_SORTS = (s.ElementSort, s.SubsetSort, s.IntSort)


@dataclass(frozen=True, slots=True)
class HelperMethod:
    """A method that the text of a predicate calls. ``parameters`` follow ``self``."""

    name: str
    parameters: str
    body: str


@dataclass(frozen=True, slots=True)
class MembershipDefinition:
    """Says that a predicate is true exactly if some element of ``domain`` has its arguments.

    ``parts`` gives the path from the element to each argument that it holds, as ``(1, ".ballot")``.
    ``tests`` are further conditions on the element, which they call ``@``.
    """

    domain: str
    parts: tuple[tuple[int, str], ...]
    tests: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True, eq=False)
class Predicate:
    """A formula about a state, with the placeholders ``$0``, ``$1``, ... for its arguments.

    ``word`` names it in the names of lemmas. Of two lemmas the search prefers the one whose
    predicates ``cost`` less. ``term`` is set if the text says that this term equals the last
    argument. ``is_progress`` marks a predicate that may mean "this node has passed that ballot".
    """

    sorts: tuple[Sort, ...]
    text: str
    word: str
    cost: int = 2
    helpers: tuple[HelperMethod, ...] = ()
    membership: MembershipDefinition | None = None
    term: str | None = None
    is_constant: bool = False
    is_progress: bool = False

    def format_with_arguments(self, arguments: Sequence[str]) -> str:
        """Return the text with these arguments."""
        return fill_placeholders(self.text, arguments)


def fill_placeholders(text: str, arguments: Sequence[str]) -> str:
    """Replace the placeholders of a text.

    >>> fill_placeholders("self.term[$0] > $1", ["s", "t"])
    'self.term[s] > t'
    """
    return PLACEHOLDER.sub(lambda match: arguments[int(match[1])], text)


def snake_case(name: str) -> str:
    """Convert the name of a class to that of a method.

    >>> snake_case("RequestVote"), snake_case("LEADER")
    ('request_vote', 'leader')
    """
    return re.sub(r"(?<=[a-z])(?=[A-Z])", "_", name).lower()


# ---------------------------------------------------------------------------------------- shapes
@dataclass(frozen=True, slots=True)
class _ValueTemplate:
    """The values that differ only in their elements. ``text`` builds one, with ``?`` for each
    element; ``paths`` and ``tests`` take one apart, and ``paths`` is None if that needs a cast."""

    text: str
    sorts: tuple[Sort, ...] = ()
    paths: tuple[str, ...] | None = ()
    tests: tuple[str, ...] = ()
    word: str = ""

    def text_with_numbered_placeholders(self, first: int) -> str:
        numbers = iter(range(first, first + len(self.sorts)))
        return re.sub(r"\?", lambda _: f"${next(numbers)}", self.text)


def _value_templates_of_sort(sort: Sort) -> list[_ValueTemplate]:
    """Return the shapes of a sort; none if its values hold collections."""
    match sort:
        case s.ElementSort() | s.SubsetSort() | s.IntSort():
            return [_ValueTemplate("?", (sort,), ("",))]
        case s.BoolSort():
            return [_ValueTemplate("True", tests=("@",)), _ValueTemplate("False", tests=("not @",))]
        case s.EnumSort():
            members = {f"{sort.name}.{x}": snake_case(x) for x in sort.members}
            return [
                _ValueTemplate(x, tests=(f"@ == {x}",), word=word) for x, word in members.items()
            ]
        case s.OptionSort():
            present = [replace(x, paths=None) for x in _value_templates_of_sort(sort.of)]
            return [_ValueTemplate("None", tests=("@ is None",)), *present]
        case s.UnionSort():
            return [
                replace(x, paths=None)
                for record in sort.records
                for x in _value_templates_of_sort(record)
            ]
        case s.RecordSort():
            return _record_or_tuple_templates(
                sort.name, [(f".{x}", part) for x, part in sort.fields]
            )
        case s.TupleSort():
            return _record_or_tuple_templates(
                "", [(f"[{i}]", part) for i, part in enumerate(sort.items)]
            )
        case _:
            return []


def _record_or_tuple_templates(
    name: str, parts: Sequence[tuple[str, Sort]]
) -> list[_ValueTemplate]:
    made = []
    for chosen in islice(
        product(*(_value_templates_of_sort(sort) for _, sort in parts)), MAX_SHAPES
    ):
        pairs = [(path, x) for (path, _), x in zip(parts, chosen, strict=True)]
        paths = tuple(path + rest for path, x in pairs for rest in x.paths or ())
        comma = "," * (not name and len(chosen) == 1)
        made.append(
            _ValueTemplate(
                f"{name}({', '.join(x.text for x in chosen)}{comma})",
                tuple(sort for x in chosen for sort in x.sorts),
                None if any(x.paths is None for x in chosen) else paths,
                tuple(test.replace("@", f"@{path}") for path, x in pairs for test in x.tests),
                "_".join(filter(None, [snake_case(name), *(x.word for x in chosen)])),
            )
        )
    return made


# ---------------------------------------------------------------------------------------- fields
def generate_field_predicates(spec: n.Spec) -> list[Predicate]:
    """Return the relations into which the fields and the constants are flattened."""
    made = [
        p
        for f in spec.fields
        if f.network is not n.Network.FIFO
        for p in _predicates_of_value(f"self.{f.name}", f.sort, (), f.name)
    ]
    ordered = {p.sorts for p in made if p.is_progress}
    made = [
        replace(p, is_progress=True)
        if _has_unordered_then_ordered_argument(p) and p.sorts not in ordered
        else p
        for p in made
    ]
    made += [
        replace(p, is_constant=True, is_progress=False)
        for name, sort in spec.constants
        for p in _predicates_of_value(f"self.{name}", sort, (), name)
    ]
    return [p for p in made if len(p.sorts) <= MAX_ARITY]


def _has_unordered_then_ordered_argument(p: Predicate) -> bool:
    return [s.is_ordered(x) for x in p.sorts] == [False, True] and p.term is None


def _predicates_of_value(
    place: str, sort: Sort, known: tuple[Sort, ...], word: str
) -> Iterator[Predicate]:
    """Yield the predicates about the value at ``place``, which has ``known`` as its arguments."""
    new = f"${len(known)}"
    match sort:
        case s.BoolSort():
            yield Predicate(known, place, word)
        case s.ElementSort() | s.SubsetSort() | s.IntSort():
            yield Predicate((*known, sort), f"{place} == {new}", word, term=place)
            if s.is_ordered(sort):
                yield Predicate((*known, sort), f"{place} > {new}", word, 3, is_progress=True)
        case s.MapSort():
            for key in _value_templates_of_sort(sort.key):
                index = (
                    key.text_with_numbered_placeholders(len(known))
                    .removeprefix("(")
                    .removesuffix(")")
                )
                yield from _predicates_of_value(
                    f"{place}[{index}]", sort.value, (*known, *key.sorts), word
                )
        case s.RecordSort():
            for name, part in sort.fields:
                yield from _predicates_of_value(f"{place}.{name}", part, known, f"{word}_{name}")
        case s.TupleSort():
            for i, part in enumerate(sort.items):
                yield from _predicates_of_value(f"{place}[{i}]", part, known, word)
        case s.SetSort() | s.BagSort():
            yield from _predicates_of_collection_members(place, sort.of, known, word)
        case s.SeqSort():
            yield from _predicates_of_sequence(place, sort, known, word)
        case s.EnumSort() | s.UnionSort() | s.OptionSort():
            for x in _value_templates_of_sort(sort):
                text = f"{place} == {x.text_with_numbered_placeholders(len(known))}".replace(
                    "== None", "is None"
                )
                name = f"no_{word}" if x.text == "None" else x.word or word
                yield Predicate((*known, *x.sorts), text, name)
            if isinstance(sort, s.OptionSort):
                yield from _predicates_comparing_optional_value(place, sort.of, known, word)


def _predicates_comparing_optional_value(
    place: str, of: Sort, known: tuple[Sort, ...], word: str
) -> Iterator[Predicate]:
    """Compare an optional value by a helper, in which a type checker sees that it is not None."""
    for field, sort in of.fields if isinstance(of, s.RecordSort) else [("", of)]:
        if s.is_ordered(sort):
            name = "_".join(filter(None, [snake_case(str(of)), field, "is_above"]))
            value = f"x.{field}" if field else "x"
            helper = HelperMethod(
                name, f"x: {of} | None, y: {sort}", f"x is not None and {value} > y"
            )
            text = f"self.{name}({place}, ${len(known)})"
            yield Predicate((*known, sort), text, word, 3, (helper,), is_progress=not field)


def _predicates_of_collection_members(
    place: str, of: Sort, known: tuple[Sort, ...], word: str
) -> Iterator[Predicate]:
    is_union = isinstance(of, s.UnionSort)
    for kind in s.record_alternatives(of) or [of]:
        domain = f"{place}.of({kind})" if is_union else place
        shapes = _value_templates_of_sort(kind)
        for x in shapes:
            parts = tuple(enumerate(x.paths or (), len(known)))
            yield Predicate(
                (*known, *x.sorts),
                f"{x.text_with_numbered_placeholders(len(known))} in {place}",
                x.word if is_union else word,
                membership=None
                if x.paths is None
                else MembershipDefinition(domain, parts, x.tests),
            )
        if not shapes and isinstance(kind, s.RecordSort):
            yield from _predicates_of_nested_records(domain, kind, known)


def _predicates_of_nested_records(
    domain: str, record: s.RecordSort, known: tuple[Sort, ...]
) -> Iterator[Predicate]:
    """Describe records that hold collections: by their elements, and one fact about the rest."""
    plain = [(x, sort) for x, sort in record.fields if isinstance(sort, VARIABLE_SORTS)]
    parts = tuple(enumerate((f".{x}" for x, _ in plain), len(known)))
    sorts = (*known, *(sort for _, sort in plain))
    name, word = f"r{len(known)}", snake_case(record.name)
    equal = [f"{name}{path} == ${i}" for i, path in parts]
    text = f"any({' and '.join(equal) or True} for {name} in {domain})"
    yield Predicate(sorts, text, word, membership=MembershipDefinition(domain, parts))
    for field, sort in record.fields:
        if not isinstance(sort, VARIABLE_SORTS):
            for p in _predicates_of_value(f"{name}.{field}", sort, sorts, f"{word}_{field}"):
                text = f"any({' and '.join([*equal, p.text])} for {name} in {domain})"
                yield Predicate(p.sorts, text, p.word, 3, p.helpers)


def _predicates_of_sequence(
    place: str, sort: s.SeqSort, known: tuple[Sort, ...], word: str
) -> Iterator[Predicate]:
    index = f"${len(known)}"
    indices = MembershipDefinition(f"range(len({place}))", ((len(known), ""),))
    inside = f"0 <= {index} < len({place})"
    yield Predicate((*known, s.INT), inside, f"{word}_index", membership=indices)
    yield from _predicates_of_value(f"len({place})", s.INT, known, f"{word}_length")
    for p in _predicates_of_value(f"{place}[{index}]", sort.of, (*known, s.INT), word):
        rest = replace(indices, tests=(p.text,))
        yield Predicate(p.sorts, f"{inside} and {p.text}", p.word, 3, p.helpers, rest)


# ------------------------------------------------------------------------------ derived predicates
def stateless_predicates(sorts: Sequence[Sort], with_first: set[Sort]) -> Iterator[Predicate]:
    """Yield the predicates that read no state: the least element, and membership in a quorum."""
    for sort in sorts:
        if isinstance(sort, s.SubsetSort):
            yield Predicate((sort.of, sort), "$0 in $1", "member", is_constant=True)
        elif sort == s.INT:
            yield Predicate((sort,), "$0 > 0", "positive", is_constant=True)
            yield Predicate((sort,), "$0 < 0", "negative", 3, is_constant=True)
            yield Predicate((sort, sort), "$0 + 1 == $1", "next", 3, term="$0 + 1")
        elif sort in with_first:
            yield Predicate((sort,), f"$0 == {sort}.first()", "first", is_constant=True)


def existential_projections(p: Predicate) -> Iterator[Predicate]:
    """Yield the predicates that say: ``p`` holds for some values of some of its arguments."""
    places = range(len(p.sorts))
    for size in places:
        for kept in combinations(places, size):
            hidden = [i for i in places if i not in kept]
            if (p.term and hidden[-1] == places[-1]) or any(p.sorts[i] == s.INT for i in hidden):
                continue
            names = [
                f"${kept.index(i)}" if i in kept else _bound_variable_name(p, i) for i in places
            ]
            loops = " ".join(f"for {names[i]} in {p.sorts[i]}" for i in hidden)
            sorts = tuple(p.sorts[i] for i in kept)
            yield Predicate(
                sorts,
                f"any({p.format_with_arguments(names)} {loops})",
                f"some_{p.word}",
                5,
                p.helpers,
            )


def join_predicates(p: Predicate, q: Predicate) -> Iterator[Predicate]:
    """Yield the predicates that say: some element is an argument of both ``p`` and ``q``."""
    for i, j in product(range(len(p.sorts)), range(len(q.sorts))):
        sorts = (*p.sorts[:i], *p.sorts[i + 1 :], *q.sorts[:j], *q.sorts[j + 1 :])
        if p.sorts[i] == q.sorts[j] != s.INT and len(sorts) <= 2:
            name = _bound_variable_name(p, i)
            left = [f"${k}" for k in range(len(p.sorts) - 1)]
            right = [f"${k}" for k in range(len(left), len(sorts))]
            both = f"{p.format_with_arguments([*left[:i], name, *left[i:]])} and "
            both += q.format_with_arguments([*right[:j], name, *right[j:]])
            text = f"any({both} for {name} in {p.sorts[i]})"
            yield Predicate(sorts, text, f"{p.word}_{q.word}", 6, (*p.helpers, *q.helpers))


def _bound_variable_name(p: Predicate, place: int) -> str:
    return f"{str(p.sorts[place])[0].lower()}{place}_"
