"""The predicates from which lemmas are built, and some that derive from others.

:mod:`.field_predicates`, :mod:`.quorum_predicates`, :mod:`.mining` and :mod:`.possibility` generate
the rest.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from enum import Enum, IntEnum
from itertools import combinations, product

from ....spec.lang.classes import dataclass
from ...ir import sorts as s
from . import terms as t
from .int_kinds import IntKind, IntKinds
from .term_source import format_term
from .terms import Term
from .whole_values import VariableSort, WholeValues, is_prefix, is_unbounded, parts_of_value

__all__ = [
    "VARIABLE_SORTS", "Predicate", "Role", "Stage", "arguments_with", "existential_projections",
    "join_predicates", "snake_case", "stateless_predicates",
]  # fmt: skip

VARIABLE_SORTS = (s.ElementSort, s.SubsetSort, s.IntSort)
FIRST, SECOND = t.argument(0), t.argument(1)


class Stage(IntEnum):
    """When the search starts to use a predicate."""

    BASIC = 0
    DERIVED = 1
    ALL = 2


class Role(Enum):
    """The place of a predicate in a Horn lemma."""

    CONDITION = "any"
    FACT = "a premise or the conclusion"
    PREMISE = "a premise"
    CONCLUSION = "the conclusion"


@dataclass(frozen=True, slots=True, eq=False)
class Predicate:
    """A formula about a state and some arguments.

    ``word`` names it in the names of lemmas, and has no other effect. Of two lemmas the search
    prefers the one whose predicates ``cost`` less. ``clauses``, if any, enumerate the arguments for
    which it is true.
    """

    sorts: tuple[VariableSort, ...]
    formula: Term
    word: str
    cost: int = 2
    clauses: tuple[Term, ...] = ()
    stage: Stage = Stage.BASIC
    role: Role = Role.CONDITION
    is_constant: bool = False
    is_comparison: bool = False
    """Whether it compares a part of the state with its last argument."""
    is_never_premise: bool = False
    """Whether a lemma of any language may only conclude it."""
    subject: str = ""
    """The class of messages that it is about, or else the field, as ``Class.field`` in a record."""
    recipients: frozenset[int] = frozenset()
    """The arguments that name the recipient of a message, or the owner of a set of nodes."""
    needs_recipient: str = ""
    """The class of envelopes whose recipient it speaks of, if any."""

    @property
    def bound(self) -> list[int]:
        """The arguments that the clauses enumerate, given the others."""
        return [x.parts[1].number for x in self.clauses if x.kind == "is"]

    @property
    def owners(self) -> set[int]:
        """The arguments that select a node's state."""
        entries = (x.parts for x in self.formula.subterms() if x.kind == "item")
        return {key.number for of, key in entries if of.kind == "field" and key.kind == "argument"}

    @property
    def loops(self) -> int:
        """The number of collections that the clauses enumerate."""
        return sum(x.kind == "for" for x in self.clauses)

    @property
    def text(self) -> str:
        """The formula as Python, with ``$0``, ``$1``, ... for the arguments."""
        return format_term(self.formula)


def arguments_with(count: int, values: dict[int, Term]) -> list[Term]:
    """Return ``count`` arguments: some values by position, and between them ``$0``, ``$1``, ..."""
    free = (t.argument(i) for i in range(count))
    return [values.get(i) or next(free) for i in range(count)]


def snake_case(name: str) -> str:
    """Convert the name of a class to that of a method.

    >>> snake_case("RequestVote"), snake_case("LEADER")
    ('request_vote', 'leader')
    """
    return re.sub(r"(?<=[a-z])(?=[A-Z])", "_", name).lower()


def stateless_predicates(
    sorts: Sequence[VariableSort], with_first: set[s.Sort], kinds: IntKinds
) -> Iterator[Predicate]:
    """Yield the predicates that read no state: the least element, membership in a quorum, and the
    parts of a whole value."""
    for sort in sorts:
        if isinstance(sort, s.SubsetSort):
            member = t.compare(FIRST, "in", SECOND)
            yield Predicate((sort.of, sort), member, "member", is_constant=True)
        elif isinstance(sort, IntKind):
            yield from _sign_tests(sort, FIRST, range(sort.low, 1))
            for offset in sort.offsets:
                is_step = offset == 1
                stage = Stage.DERIVED if is_step and not sort.is_index else Stage.BASIC
                added = t.field(offset) if isinstance(offset, str) else t.name(offset)
                clauses = (t.is_argument(total := t.arithmetic(FIRST, "+", added), SECOND),)
                yield Predicate((sort, sort), t.exists(clauses), "next", 4, clauses, stage)
                for op in () if is_step else (">", ">="):
                    yield Predicate((sort, sort), t.compare(total, op, SECOND), "within", 3)
        elif isinstance(sort, WholeValues):
            yield from _parts_of_whole_value(sort, with_first, kinds)
        elif sort in with_first:
            yield _is_first(sort, FIRST, sort)


def _sign_tests(sort: VariableSort, value: Term, limits: range) -> Iterator[Predicate]:
    for k in limits:
        yield Predicate((sort,), t.compare(value, ">", t.name(k)), "positive", 1, is_constant=True)


def _is_first(sort: VariableSort, value: Term, of: s.Sort) -> Predicate:
    first = t.call(t.attribute(t.name(of), "first"))
    return Predicate((sort,), t.compare(value, "==", first), "first", 1, is_constant=True)


def _parts_of_whole_value(
    sort: WholeValues, with_first: set[s.Sort], kinds: IntKinds
) -> Iterator[Predicate]:
    if isinstance(sort.of, s.SeqSort):
        yield Predicate((sort, sort), is_prefix(FIRST, SECOND), "prefix", 1)
        yield from _sign_tests(sort, t.call("len", FIRST), range(1))
        return
    parts = kinds.parts_of(sort.of, kinds.of_whole(sort.of))
    for value, (of, shape) in zip(parts_of_value(FIRST, sort.of), parts, strict=True):
        if of == s.INT:
            of = kind = kinds.kind_of(shape)  # noqa: PLW2901
            yield from _sign_tests(sort, value, range(kind.low - 1, 1))
        elif of in with_first:
            yield _is_first(sort, value, of)
        clauses = (t.is_argument(value, SECOND),)
        yield Predicate((sort, of), t.exists(clauses), value.label or "part", 2, clauses)


def existential_projections(p: Predicate) -> Iterator[Predicate]:
    """Yield the predicates that say: ``p`` holds for some values of some of its arguments, or
    for an element on one side of a given one."""
    if len(p.sorts) == 1 and isinstance(of := p.sorts[0], s.ElementSort) and of.ordered:
        x = _bound_variable(p, 0)
        has_sides = not p.bound or p.clauses[0].kind == "for"
        for op, word in (("<=", "up_to"), (">=", "from")) if has_sides else ():
            clauses = t.loop(x, t.name(of)), t.test(t.compare(x, op, FIRST))
            formula = t.fold("any", p.formula.apply([x]), *clauses)
            yield Predicate(p.sorts, formula, f"some_{p.word}_{word}", 6, stage=Stage.ALL)
    places = range(len(p.sorts))
    for kept in (x for size in places for x in combinations(places, size)):
        hidden = {i: _bound_variable(p, i) for i in places if i not in kept}
        if not any(i in p.bound or is_unbounded(p.sorts[i]) for i in hidden):
            loops = (t.loop(x, t.name(p.sorts[i])) for i, x in hidden.items())
            formula = t.fold("any", p.formula.apply(arguments_with(len(places), hidden)), *loops)
            sorts = tuple(p.sorts[i] for i in kept)
            yield Predicate(sorts, formula, f"some_{p.word}", 6, stage=Stage.ALL)


def join_predicates(p: Predicate, q: Predicate) -> Iterator[Predicate]:
    """Yield the predicates that say: some element is an argument of both ``p`` and ``q``."""
    for i, j in product(range(len(p.sorts)), range(len(q.sorts))):
        sorts = (*p.sorts[:i], *p.sorts[i + 1 :], *q.sorts[:j], *q.sorts[j + 1 :])
        if p.sorts[i] == q.sorts[j] and not is_unbounded(q.sorts[j]) and len(sorts) <= 2:
            x, split = _bound_variable(p, i), len(p.sorts)
            values = arguments_with(len(sorts) + 2, {i: x, split + j: x})
            both = t.conjunction(p.formula.apply(values), q.formula.apply(values[split:]))
            formula = t.fold("any", both, t.loop(x, t.name(p.sorts[i])))
            yield Predicate(sorts, formula, f"{p.word}_{q.word}", 7, stage=Stage.ALL)


def _bound_variable(p: Predicate, place: int) -> Term:
    return t.variable(f"{str(p.sorts[place])[0].lower()}0{place}_")
