"""Guess from runs where an acceptor keeps its promise and its votes, and what a proposal is."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import islice, product
from typing import Any, get_args, get_origin

from ....spec.lang.node import durable_fields
from ....spec.lang.source import show_type, written_hints_of
from ....spec.lang.stored_types import alternatives, nested_types
from .history import History, Meaning
from .places import Clause, Place, loops_over, parts_of, present
from .subject import Subject

__all__ = ["ONLY_SLOT", "guess_slots", "list_tables", "parts_of_ballot"]

ONLY_SLOT = Place("0", int, "slot")
"""The slot of a single decree."""


def list_tables(place: Place, ballot: Any, names: str, *, is_single: bool) -> Iterator[Clause]:
    """Yield the loops over a place. For a single decree, an optional value is a collection too."""
    loops = [*loops_over(place, ballot, names)]
    if is_single and (test := present(place, ballot)):
        loops.append(test._replace(text=f"for _ in (0,) {test.text}"))
    yield from (x._replace(places=(ONLY_SLOT, *x.places)) if is_single else x for x in loops)


def parts_of_ballot(text: str, kind: Any) -> list[Place]:
    """Return the round and the owner."""
    return [*parts_of(Place(text, kind, ""))][1:]


def guess_slots(subject: Subject, *, is_single: bool = False) -> Meaning | None:
    """Return the meaning under which most runs replace a vote only by a higher one."""
    kinds = dict.fromkeys(y for x in subject.places() for y in alternatives(x.type))
    pairs = [[int, x] for x in subject.sorts]
    ballots = [k for k in kinds if [x.type for x in parts_of_ballot("", k)] in pairs]
    scored = [
        (_score(subject, x), x)
        for kind in ballots
        for x in _list_meanings(subject, kind, is_single)
    ]
    score, best = max(scored, key=lambda x: x[0], default=(0, None))
    return best if score else None


def _list_triples(places: Sequence[Place], ballot: Any) -> Iterator[tuple[str, tuple[Any, ...]]]:
    """Yield each way to read some places as a ballot, a slot and a value, with two types."""
    ballots = [x for x in places if x.type == ballot]
    others = [x for x in places if not any(y.text.startswith(x.text) for y in ballots)]
    slots = [x for x in others if x.type is int] or others[:1]
    for t, i, v in product(ballots, slots, others):
        if v.type not in (i.type, bool) and not _is_mutable(i.type) and not _is_mutable(v.type):
            yield f"({t.text}, {i.text}, {v.text})", (i.type, v.type)


def _is_mutable(kind: Any) -> bool:
    return any((get_origin(x) or x).__hash__ is None for x in nested_types(kind))


def _list_meanings(subject: Subject, ballot: Any, is_single: bool) -> Iterator[Meaning]:
    durable = durable_fields(subject.node)
    places = sorted(subject.places(ballot), key=lambda x: x.word not in durable)
    promises = subject.declared("has_promised", "s", "t") or [
        f"{x.text} is not None and t <= {x.text}" if present(x) else f"t <= {x.text}"
        for x in places
        if ballot in alternatives(x.type)
    ]
    stores = [
        (x, get_args(get_args(written_hints_of(subject.cluster.votes_of)["return"])[0])[1:])
        for x in subject.declared("votes_of", "s")
    ] or [
        (f"frozenset({triple} {loop.text})", value)
        for x in places
        for loop in list_tables(x, ballot, "kvxy", is_single=is_single)
        for triple, value in _list_triples(loop.places, ballot)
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
                **subject.guess_quorums({x.__name__ for x in proposals}),
            },
            records={x: f"self.record_{x}(node)" for x in ("led", "held")},
            term=ballot,
            position=slot,
            entry=value,
            on_send=[*_record_proposals(proposals, given, ballot, (slot, value))],
            is_single=is_single,
        )


def _list_proposals(subject: Subject, votes: str) -> list[Any]:
    """A proposal is a message that makes its recipient vote."""
    voting = set[Any]()
    for steps, column in zip(subject.own_steps, subject.column(votes), strict=True):
        last: dict[Any, frozenset[Any]] = {}
        for step, now in zip(steps, column, strict=True):
            if now - last.get(step.node, frozenset()):
                voting.add(step.handler.message)
            last[step.node] = now
    return [x for x in subject.messages if x in voting]


def _record_proposals(
    proposals: list[Any], given: list[Place], ballot: Any, kinds: Any
) -> Iterator[str]:
    for kind in proposals:
        places = [*given, *parts_of(Place("message", kind, ""), ballot)]
        loops = (y for x in places for y in loops_over(x, ballot))
        for loop in (
            Clause("", ""),
            *(x for x in loops if ballot not in (y.type for y in x.places)),
        ):
            triples = _list_triples([*places, *loop.places], ballot)
            if triple := next((x for x, its in triples if its == kinds), None):
                heads = [
                    f"if isinstance(message, {kind.__name__})",
                    *re.split(" (?=for |if )", loop.text),
                ]
                lines = [*(f"{x}:" for x in heads if x), f"self.led.add({triple})"]
                yield from ("    " * depth + x for depth, x in enumerate(lines))
                break


def _score(subject: Subject, meaning: Meaning) -> int:
    history, count = History(subject, meaning), 0
    for run in subject.runs[::4]:
        with run.universe:
            fits = [
                x.votes_cover_held() and all(x.has_promised(s, t) for s, t, _ in x.held)
                for _, x in islice(history.replay(run), None, None, 8)
                if x.held
            ]
        if fits and all(fits):
            count += 1
    return count
