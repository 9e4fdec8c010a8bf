"""Guess from runs where an acceptor keeps its promise and its votes, and what a proposal is."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice, product
from types import NoneType
from typing import Any, get_args, get_origin

from ....spec.lang.node import durable_fields
from ....spec.lang.source import show_type, written_hints_of
from ....spec.lang.stored_types import alternatives, nested_types
from ..inference.terms import Term, conjunction, fold, loop, test, tuple_of, variable
from .formulas import SERVER, ZERO, at_most, fields_in, is_instance, is_present, own
from .history import NODE, History, Meaning, Proposal
from .places import Clause, Place, element_of, join_fields, loops_over, parts_of, present
from .quorum_guess import guess_quorums
from .subject import Subject

__all__ = [
    "ONCE",
    "ONLY_SLOT",
    "as_table",
    "guess_slots",
    "list_ballot_types",
    "list_split_votes",
    "list_tables",
    "parts_of_ballot",
]

ONLY_SLOT = Place(ZERO, int, "slot")
"""The slot of a single decree."""
ONCE = loop(variable("_"), tuple_of([ZERO]))
"""A comprehension must begin with a loop, even if it is over one optional value."""
BALLOT = variable("t")


def list_tables(place: Place, ballot: Any, names: str, *, is_single: bool) -> Iterator[Clause]:
    """Yield the loops over a place. For a single decree, an optional value is a collection too."""
    for x in loops_over(place, ballot, names):
        yield x._replace(places=(ONLY_SLOT, *x.places)) if is_single else x
    if is_single and (found := present(place, ballot)):
        yield as_table(found)


def list_split_votes(
    places: Sequence[Place], ballot: Any, names: str, *, is_single: bool
) -> Iterator[Clause]:
    """Yield each way to read a vote from two places, of which the first has its ballot. For a
    single decree that is a test, and otherwise a loop over the slots of two dicts."""

    def content_of(x: Place) -> set[Any]:
        if is_single:
            return {*alternatives(x.type)} - {NoneType}
        return {get_args(x.type)[1]} if get_origin(x.type) is dict else set()

    ballots = [x for x in places if content_of(x) == {ballot}]
    values = [x for x in places if content_of(x) - {ballot, bool}]
    values = [x for x in values if not any(_is_mutable(y) or element_of(y) for y in content_of(x))]
    return filter(None, (join_fields(t, v, ballot, names) for t, v in product(ballots, values)))


def as_table(option: Clause) -> Clause:
    """Return the test of an optional vote as a loop over the only slot."""
    return Clause((ONCE, *option.parts), option.word, (ONLY_SLOT, *option.places))


def parts_of_ballot(term: Term, kind: Any) -> list[Place]:
    """Return the round and the owner."""
    return [*parts_of(Place(term, kind, ""))][1:]


def list_ballot_types(subject: Subject) -> list[Any]:
    """Return the types of a node's fields that are a pair of a round and a node."""
    kinds = dict.fromkeys(y for x in subject.places() for y in alternatives(x.type))
    pairs = [[int, x] for x in subject.sorts]
    return [k for k in kinds if [x.type for x in parts_of_ballot(BALLOT, k)] in pairs]


def guess_slots(subject: Subject, *, is_single: bool = False) -> Meaning | None:
    """Return the meaning under which most runs replace a vote only by a higher one."""
    ballots = list_ballot_types(subject)
    scored: list[tuple[tuple[int, int, bool], Meaning]] = []
    for is_split in (False, True):
        meanings = (x for k in ballots for x in _list_meanings(subject, k, is_single, is_split))
        scored += [(_score(subject, x), x) for x in meanings]
        (fitting, consistent, _), best = max(scored, key=lambda x: x[0], default=((0, 0, 0), None))
        if 0 < fitting == consistent or (is_split and fitting):
            return best
    return None


def _list_triples(places: Sequence[Place], ballot: Any) -> Iterator[tuple[Term, tuple[Any, ...]]]:
    """Yield each way to read some places as a ballot, a slot and a value, with two types."""
    ballots = [x for x in places if x.type == ballot]
    others = [x for x in places if all(x.term not in y.term.subterms() for y in ballots)]
    slots = [x for x in others if x.type is int] or others[:1]
    for t, i, v in product(ballots, slots, others):
        if v.type not in (i.type, bool) and not _is_mutable(i.type) and not _is_mutable(v.type):
            yield tuple_of((t.term, i.term, v.term)), (i.type, v.type)


def _is_mutable(kind: Any) -> bool:
    return any((get_origin(x) or x).__hash__ is None for x in nested_types(kind))


def _list_meanings(
    subject: Subject, ballot: Any, is_single: bool, is_split: bool
) -> Iterator[Meaning]:
    """A vote that ``is_split`` has its ballot and its value in two fields. No vote lies in a
    field that a restart erases, as the promises that a leader has collected do."""
    durable = durable_fields(subject.node)
    places = sorted(subject.places(ballot), key=lambda x: x.word not in durable)
    promises = subject.declared("has_promised", SERVER, BALLOT) or [
        conjunction(*[is_present(x.term)] * bool(present(x)), at_most(BALLOT, x.term))
        for x in places
        if ballot in alternatives(x.type)
    ]
    has_restarts = any(x.handler.action == "restart" for run in subject.runs for x in run.steps)
    kept = [x for x in places if fields_in(x.term) & {*durable} or not has_restarts] or places
    tables = [y for x in kept for y in list_tables(x, ballot, "kvxy", is_single=is_single)]
    if is_split:
        split = list_split_votes(kept, ballot, "kv", is_single=is_single)
        tables = [as_table(x) if is_single else x for x in split]
    stores = [
        (x, get_args(get_args(written_hints_of(subject.cluster.votes_of)["return"])[0])[1:])
        for x in subject.declared("votes_of", SERVER)
    ] or [
        (fold("frozenset", triple, *table.parts), value)
        for table in tables
        for triple, value in _list_triples(table.places, ballot)
    ]
    for promise, (votes, (slot, value)) in product(promises, stores):
        proposals = _list_proposals(subject, votes)
        given = [ONLY_SLOT] if is_single else []
        yield Meaning(
            module="slots",
            templates=("Slots",),
            names={
                "Id": subject.id,
                "Term": show_type(ballot),
                "Position": show_type(slot),
                "Entry": show_type(value),
            },
            expressions={
                "has_promised": promise,
                "votes_of": votes,
                **guess_quorums(subject, {x.__name__ for x in proposals}),
            },
            records={x: own(f"record_{x}", NODE) for x in ("led", "held")},
            term=ballot,
            position=slot,
            entry=value,
            proposals=[*_read_proposals(proposals, given, ballot, (slot, value))],
            is_single=is_single,
        )


def _list_proposals(subject: Subject, votes: Term) -> list[Any]:
    """A proposal is a message that makes its recipient vote."""
    voting = set[Any]()
    for steps, column in zip(subject.own_steps, subject.column(votes), strict=True):
        last: dict[Any, frozenset[Any]] = {}
        for step, now in zip(steps, column, strict=True):
            if now - last.get(step.node, frozenset()):
                voting.add(step.handler.message)
            last[step.node] = now
    return [x for x in subject.messages if x in voting]


def _read_proposals(
    proposals: list[Any], given: list[Place], ballot: Any, kinds: Any
) -> Iterator[Proposal]:
    message = variable("message")
    for kind in proposals:
        places = [*given, *parts_of(Place(message, kind, ""), ballot)]
        loops = (y for x in places for y in loops_over(x, ballot))
        batches = (x for x in loops if ballot not in (y.type for y in x.places))
        for batch in (Clause((), ""), *batches):
            triples = _list_triples([*places, *batch.places], ballot)
            if triple := next((x for x, its in triples if its == kinds), None):
                yield Proposal((test(is_instance(message, kind)), *batch.parts), triple)
                break


def _score(subject: Subject, meaning: Meaning) -> tuple[int, int, bool]:
    """Count the runs that a meaning fits, and of those the ones with one value for each ballot and
    slot. Then prefer a promise that is not the ballot of the vote."""
    history, fitting, consistent = History(subject, meaning), 0, 0
    for run in subject.runs[::4]:
        with run.universe:
            fits, state = list[bool](), None
            for _, state in islice(history.replay(run), None, None, 8):
                if state.held:
                    is_promised = all(state.has_promised(s, t) for s, t, _ in state.held)
                    fits.append(is_promised and state.votes_cover_held())
            if state and fits and all(fits):
                fitting += 1
                consistent += len(state.led) == len({(t, i) for t, i, _ in state.led})
    promise, votes = (fields_in(meaning.expressions[x]) for x in ("has_promised", "votes_of"))
    return fitting, consistent, promise.isdisjoint(votes)
