"""List the parts of a node, a message or an output, as terms with their types."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import fields, is_dataclass
from enum import Enum
from itertools import combinations, product
from types import NoneType
from typing import Annotated, Any, Literal, NamedTuple, get_args, get_origin

from ....spec.lang.source import valid_hints_and_errors
from ....spec.lang.stored_types import alternatives, is_named_tuple, union_of
from ....spec.lang.values import Map, Set
from ..inference.terms import (
    Term,
    attribute,
    call,
    conjunction,
    item,
    loop,
    name,
    negate,
    test,
    tuple_of,
)
from .formulas import equal, is_among, is_present, length, variables

__all__ = [
    "Clause",
    "Place",
    "element_of",
    "implicit_modes_of",
    "join_fields",
    "loops_over",
    "mode_pairs_of",
    "modes_of",
    "parts_of",
    "present",
]


class Place(NamedTuple):
    """An expression, its type, and a word for it in the names of lemmas."""

    term: Term
    type: Any
    word: str


class Clause(NamedTuple):
    """Some loops and tests of a comprehension, and the places that they make available."""

    parts: tuple[Term, ...]
    word: str
    places: tuple[Place, ...] = ()

    @classmethod
    def testing(cls, condition: Term, word: str = "", places: Sequence[Place] = ()) -> Clause:
        return cls((test(condition),), word, (*places,))

    @property
    def is_loop(self) -> bool:
        return self.parts[0].kind == "for"

    @property
    def head(self) -> Term:
        """The domain of a clause that begins with a loop, and otherwise its first condition."""
        return self.parts[0].parts[-1]

    @property
    def tables(self) -> list[Term]:
        """The dicts over whose items it loops."""
        domains = (x.parts[1] for x in self.parts if x.kind == "for")
        functions = (x.parts[0] for x in domains if x.kind == "call")
        return [x.parts[0] for x in functions if x.kind == "attribute"]


def _bare(kind: Any) -> Any:
    return get_args(kind)[0] if get_origin(kind) is Annotated else kind


def element_of(kind: Any) -> Any:
    """Return the type of the elements of a sequence, and None for any other type."""
    origin, arguments = get_origin(kind), get_args(kind)
    return arguments[0] if origin is list or (origin is tuple and ... in arguments) else None


def parts_of(place: Place, whole: Any = None) -> Iterator[Place]:
    """Yield a place and all that it always has. Values of the type ``whole`` are not split."""
    term, kind, word = place
    yield place._replace(term=call("tuple", term)) if get_origin(kind) is list else place
    if kind == whole:
        return
    if is_dataclass(kind) or is_named_tuple(kind):
        hints, _ = valid_hints_and_errors(kind)
        for label in [x.name for x in fields(kind)] if is_dataclass(kind) else hints:
            if label in hints and label not in ("me", "now"):
                part = Place(attribute(term, label), _bare(hints[label]), label)
                yield from parts_of(part, whole)
    elif get_origin(kind) is tuple and element_of(kind) is None:
        for i, own in enumerate(get_args(kind)):
            yield from parts_of(Place(item(term, name(i)), own, f"{word}_{i}"), whole)


def present(place: Place, whole: Any = None) -> Clause | None:
    """Return the test that an optional place has a value, with the parts of that."""
    if NoneType not in (kinds := alternatives(place.type)) or len(kinds) == 1:
        return None
    value = place._replace(type=union_of(x for x in kinds if x is not NoneType))
    return Clause.testing(is_present(place.term), place.word, [*parts_of(value, whole)])


def join_fields(first: Place, second: Place, whole: Any, names: str = "kv") -> Clause | None:
    """Return the clause that reads two places as one record, as ``voted_in`` and ``voted_for``.
    They are two dicts with the same keys, or two values of which at least one is optional."""
    if get_origin(first.type) is get_origin(second.type) is dict:
        (keys, _), (others, kind) = get_args(first.type), get_args(second.type)
        table, key = next(loops_over(first, whole, names)), variables(names)[0]
        value = Place(item(second.term, key), kind, second.word)
        parts = *table.parts, test(is_among(key, second.term))
        return Clause(parts, first.word, (*table.places, value)) if keys == others else None
    one, other = (present(x, whole) or Clause((), "", (x,)) for x in (first, second))
    parts = *one.parts, *other.parts
    return Clause(parts, first.word, (one.places[0], other.places[0])) if parts else None


def loops_over(place: Place, whole: Any = None, names: str = "kvxy") -> Iterator[Clause]:
    """Yield the loop over a collection, and over each collection in its elements."""
    term, kind, word = place
    origin, arguments = get_origin(kind), get_args(kind)
    if not names:
        return
    key, value = variables(names[:2])
    if origin in (dict, Map):
        head = loop(tuple_of((key, value)), call(attribute(term, "items")))
        bound = [Place(key, arguments[0], "key"), Place(value, arguments[1], "value")]
    elif origin in (set, frozenset, Set):
        head, bound = loop(key, term), [Place(key, arguments[0], "member")]
        if arguments[0] == whole and get_origin(whole) is tuple:  # or a slot and a node
            bound = [*parts_of(bound[0])]
    elif (element := element_of(kind)) is not None:
        head = loop(key, call("range", length(term)))
        bound = [Place(key, int, "position"), Place(item(term, key), element, "entry")]
    else:
        return
    places = tuple(y for x in bound for y in parts_of(x, whole))
    yield Clause((head,), word, places)
    for x in places:
        if element_of(x.type) is None or whole is not None:
            for inner in filter(None, [*loops_over(x, whole, names[2:]), present(x, whole)]):
                yield Clause((head, *inner.parts), word, (*places, *inner.places))


def modes_of(places: Sequence[Place], most: int = 1) -> Iterator[Place]:
    """Yield the tests of flags and enumerations. Each allows up to ``most`` members."""
    for term, kind, word in places:
        members: dict[Term, str] = {}
        if kind is bool:
            yield from (Place(term, bool, word), Place(negate(term), bool, f"not_{word}"))
        elif isinstance(kind, type) and issubclass(kind, Enum):
            members = {attribute(name(kind.__name__), x.name): x.name.lower() for x in kind}
        elif get_origin(kind) is Literal:
            members = {name(repr(x)): str(x).lower() for x in get_args(kind)}
        yield from (Place(equal(term, x), bool, label) for x, label in members.items())
        for count in range(2, min(most + 1, len(members))):
            for some in combinations(members, count):
                yield Place(is_among(term, tuple_of(some)), bool, word)


def implicit_modes_of(places: Sequence[Place], server: Term, sort: type) -> Iterator[Place]:
    """Yield the tests by which a node without a field for its role may know that role: a field
    names the node itself, as ``leader`` does, or a collection of nodes has it, as ``votes``."""
    for place in places:
        option = present(place)
        term, kind, word = option.places[0] if option else place
        if kind is sort:
            yield Place(equal(term, server), bool, f"is_{word}")
        elif get_origin(kind) in (set, frozenset, dict) and get_args(kind)[0] is sort:
            tests = [option.head] if option else []
            yield Place(conjunction(*tests, is_among(server, term)), bool, f"in_{word}")


def mode_pairs_of(places: Sequence[Place]) -> Iterator[tuple[Place, Place]]:
    """Yield the tests of two different flags or enumerations, such as a role and a phase."""
    for a, b in combinations(places, 2):
        yield from product(modes_of([a]), modes_of([b]))
