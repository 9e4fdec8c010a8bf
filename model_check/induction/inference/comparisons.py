"""Compare the ordered places of a state with an argument, and with each other."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import permutations, product

from ...ir import sorts as s
from . import terms as t
from .generalisation import GeneralisedProtocol
from .int_kinds import IntKind, IntKinds
from .predicates import Predicate, Stage
from .terms import Term
from .whole_values import WholeValues, compare_values, is_ordered, is_prefix, parts_of_value

__all__ = ["at_current_value", "comparison_predicates", "is_one_place"]

ORDERS = {">": "above", ">=": "reaches"}


def comparison_predicates(
    facts: Sequence[Predicate], protocol: GeneralisedProtocol
) -> list[Predicate]:
    """Return the comparisons of the places that some facts name."""
    places = [p for p in facts if is_one_place(p)]
    if (clocks := protocol.clocks) is not None and clocks.kind not in protocol.stored_ints:
        places = [p for p in places if p.sorts[-1] != clocks.kind]  # see :mod:`.clocks`
    ordered = [p for p in places if protocol.is_ordered(p.sorts[-1])]
    logs = [p for p in places if p not in ordered and isinstance(p.sorts[-1], WholeValues)]
    made = [_compare_with_argument(p, op) for p in ordered for op in ORDERS]
    made += [x for p in logs for x in _compare_prefixes(p)]
    for group in (ordered, logs):
        made += [x for p, q in permutations(group, 2) for x in _compare_places(p, q)]
    made += [x for p, q in product(ordered, repeat=2) for x in _compare_deadlines(p, q)]
    wholes = dict.fromkeys(x for p in facts for x in p.sorts if isinstance(x, WholeValues))
    return made + [
        x for w in wholes for p in ordered for x in _compare_with_owner(w, p, protocol.kinds)
    ]


def is_one_place(p: Predicate) -> bool:
    """Return whether a fact says that one place, if it exists, has some value."""
    *guards, last = p.clauses
    read = set(last.subterms())

    def says_that_it_exists(guard: Term) -> bool:
        match guard.parts[0]:
            case Term("compare", "is not", (place, _)) | Term("compare", "in", (_, place)):
                return place in read
            case _:
                return False

    return last.kind == "is" and all(x.kind == "if" and says_that_it_exists(x) for x in guards)


def at_current_value(message: Predicate, place: Predicate) -> Iterator[Predicate]:
    """Yield "this message is of its recipient's current round", for a counter of the recipient."""
    is_envelope = message.needs_recipient and message.stage is Stage.BASIC
    if is_envelope and message.recipients == {1} and place.sorts == message.sorts[1:]:
        sender, to, number = map(t.argument, range(3))
        if len(place.clauses) == 1:
            own = place.clauses[0].parts[0].apply([to])
            clauses = tuple(
                t.test(t.compare(x.parts[0], "==", own))
                if x.parts[1:] == (number,)
                else x.substitute({number: own})
                for x in message.clauses
            )
            yield replace(
                message,
                sorts=message.sorts[:2],
                formula=message.formula.apply([sender, to, own]),
                word=f"current_{message.word}",
                cost=2,
                clauses=clauses,
            )


def _compare_with_argument(p: Predicate, op: str) -> Predicate:
    *guards, last = p.clauses
    test = compare_values(last.parts[0], op, last.parts[1], p.sorts[-1])
    return Predicate(
        p.sorts,
        t.exists([*guards, t.test(test)]),
        f"{p.word}_{ORDERS[op]}",
        is_constant=p.is_constant,
        is_comparison=True,
        subject=p.subject,
    )


def _compare_prefixes(p: Predicate) -> Iterator[Predicate]:
    *guards, last = p.clauses
    for pair, word in ((last.parts[::-1], "extends"), (last.parts, "begins")):
        formula = t.exists([*guards, t.test(is_prefix(*pair))])
        yield Predicate(p.sorts, formula, f"{p.word}_{word}", is_comparison=True, subject=p.subject)


def _exceeds(left: Sequence[Term], right: Sequence[Term], p: Predicate) -> Term:
    """Compare the places of two lists of clauses, whose sort is that of ``p``."""
    x, y, sort = left[-1].parts[0], right[-1].parts[0], p.sorts[-1]
    test = compare_values(x, ">", y, sort) if is_ordered(sort) else is_prefix(y, x)
    return t.exists([*left[:-1], *right[:-1], t.test(test)])


def _compare_places(p: Predicate, q: Predicate) -> Iterator[Predicate]:
    """Compare two places of one node, or one of a node with a global one."""
    if p.sorts == q.sorts or (p.sorts[-1] == q.sorts[-1] and 1 in (len(p.sorts), len(q.sorts))):
        sorts = max(p.sorts, q.sorts, key=len)[:-1]
        word = f"{p.word}_{'above' if is_ordered(p.sorts[-1]) else 'extends'}_{q.word}"
        yield Predicate(sorts, _exceeds(p.clauses, q.clauses, p), word, 3, subject=p.subject)


def _compare_deadlines(p: Predicate, q: Predicate) -> Iterator[Predicate]:
    """Compare the times of two nodes. A time is an int to which a duration is added."""
    sort = p.sorts[-1]
    is_time = isinstance(sort, IntKind) and not sort.is_index and set(sort.offsets) - {1}
    if is_time and sort == q.sorts[-1] and len(p.sorts) == len(q.sorts) == 2:
        theirs = [x.apply([t.argument(1), t.NONE]) for x in q.clauses]
        formula, word = _exceeds(p.clauses, theirs, p), f"{p.word}_after_{q.word}"
        yield Predicate((p.sorts[0], q.sorts[0]), formula, word, 3, stage=Stage.DERIVED)


def _compare_with_owner(whole: WholeValues, p: Predicate, kinds: IntKinds) -> Iterator[Predicate]:
    """Compare the round of a ballot with a counter of the node that the ballot names."""
    if isinstance(whole.of, s.SeqSort) or len(p.sorts) != 2:
        return
    shapes = kinds.parts_of(whole.of, kinds.of_whole(whole.of))
    sorts = [kinds.kind_of(shape) if x == s.INT else x for x, shape in shapes]
    parts = dict(zip(sorts, parts_of_value(t.argument(0), whole.of), strict=True))
    if p.sorts[0] in parts and p.sorts[1] in parts and isinstance(p.sorts[1], IntKind):
        for op in ORDERS:
            own = _compare_with_argument(p, op)
            formula = own.formula.apply([parts[p.sorts[0]], parts[p.sorts[1]]])  # type: ignore[index]  # tested above
            yield Predicate((whole,), formula, f"own_{own.word}")
