"""The scopes of the local lemmas of leaders that take over a whole log."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import combinations, product

from ....spec.lang.stored_types import nested_types
from ..inference.terms import Term, loop, name, test
from .candidates import Samples, Scope
from .formulas import RECIPIENT, SENDER, SERVER, below, equal, fields_in, own
from .history import Meaning
from .places import (
    Clause,
    Place,
    element_of,
    implicit_modes_of,
    loops_over,
    mode_pairs_of,
    modes_of,
    present,
)

__all__ = ["IS_LEADER", "STAMP", "TERM", "list_meant_places", "list_modes", "list_scopes"]

TERM, STAMP, IS_LEADER = (own(x, SERVER) for x in ("term_of", "stamp_of", "is_leader"))


def list_meant_places(meaning: Meaning, server: Term) -> tuple[Place, ...]:
    """Return a server's term, stamp, log and commit index."""
    kinds = {"term": int, "stamp": int, "log": list[meaning.entry], "commit": int}  # type: ignore[name-defined]  # made at run time
    return tuple(Place(own(f"{x}_of", server), kind, x) for x, kind in kinds.items())


def list_scopes(samples: Samples, terms_in: Callable[[Scope], list[Place]]) -> Iterator[Scope]:
    """Yield each scope after the wider ones. ``terms_in`` is asked about a scope of messages once
    that has been yielded."""
    yield from _list_node_scopes(samples)
    yield from _list_learner_scopes(samples)
    for scope in (*samples.message_scopes(), *samples.output_scopes()):
        modes: list[tuple[Place, ...]] = [(x,) for x in modes_of(scope.places)] or [()]
        modes += mode_pairs_of(scope.places)
        options = [*filter(None, map(present, scope.places))]
        for flags, option in product(modes, [None, *options]):
            yield scope.where(*flags).narrowed(option)
        ends = {x.type for x in scope.clauses[0].places}
        if ends == {samples.subject.types.id} and (terms := terms_in(scope)):
            # A message without entries may only say where its sender's log ends.
            entry = samples.history.meaning.entry
            is_report = not any(entry in nested_types(x.type) for x in scope.places)
            for a, b in combinations(terms[:3], 2) if is_report else ():
                yield scope.where(Place(equal(a.term, b.term), bool, "current"))
            for flags, end in product(modes, (SENDER, RECIPIENT)):
                yield from _list_links(samples, scope.where(*flags), terms[0].term, end)


def _list_node_scopes(samples: Samples) -> Iterator[Scope]:
    subject, meaning = samples.subject, samples.history.meaning
    parts = [x for x in subject.places_with_modes() if x.term not in meaning.expressions.values()]
    places = (Place(SERVER, subject.types.id, "node"), *list_meant_places(meaning, SERVER), *parts)
    node = Scope("node", (Clause((loop(SERVER, name(subject.id)),), "node", places),))
    leading, leads = Place(IS_LEADER, bool, "leader"), meaning.expressions["is_leader"]
    others = [x for x in list_modes(samples, SERVER) if x.term != leads]
    if "term_of_entry" not in meaning.expressions:
        others.append(Place(equal(STAMP, TERM), bool, "current"))
        others.append(Place(below(STAMP, TERM), bool, "stale"))
    loops = [y for x in parts if element_of(x.type) != meaning.entry for y in loops_over(x)]
    flagged = [(x, y) for x in loops for y in x.places if y.type is bool]
    loops += [x._replace(parts=(*x.parts, test(y.term))) for x, y in flagged]
    for table, option in product([None, *loops], [None, *filter(None, map(present, parts))]):
        # What a former leader has left in a collection is seldom refuted by a sample.
        for mode in (leading, None, *others) if table else (None, leading, *others):
            yield node.where(mode).narrowed(option, table)
        yield from (node.where(*x).narrowed(option, table) for x in _list_pairs(samples, parts))


def list_modes(samples: Samples, server: Term) -> list[Place]:
    """Return the tests of a server's mode. If an enumeration tells who leads, it most likely has
    the other roles too, so that those which are implicit in other fields can wait."""
    subject, leads = samples.subject, samples.history.meaning.expressions["is_leader"]
    places = subject.places_with_modes(server=server)
    enumerations = {x.word for x in places if x.type is not bool and any(modes_of([x]))}
    if samples.has_doubts or enumerations.isdisjoint(fields_in(leads)):
        return [*modes_of(places), *implicit_modes_of(places, server, subject.types.id)]
    return [*modes_of(places)]


def _list_pairs(samples: Samples, places: list[Place]) -> list[tuple[Place, Place]]:
    return [*mode_pairs_of(places)] if samples.has_doubts else []


def _list_learner_scopes(samples: Samples) -> Iterator[Scope]:
    """Of a node of another role, it only matters what it takes for committed."""
    subject = samples.subject
    for role, sort in zip(subject.roles, subject.sorts, strict=True):
        if role is not subject.node:
            parts = subject.places_with_modes(role=role)
            every = Clause((loop(SERVER, name(sort.__name__)),), "learner", (*parts,))
            loops = (y for x in parts for y in loops_over(x))
            yield from map(Scope("learner", (every,)).narrowed, [None, *loops])


def _list_links(samples: Samples, scope: Scope, term: Term, end: Term) -> Iterator[Scope]:
    """Yield the scopes of messages whose sender, or recipient, is still in their term."""
    meant, word = list_meant_places(samples.history.meaning, end), "from" if end == SENDER else "to"
    link = Clause.testing(equal(term, meant[0].term), word, meant[1:])
    linked = Scope("link", (*scope.clauses, link), scope.message)
    parts = samples.subject.places_with_modes(server=end)
    yield from map(linked.where, list_modes(samples, end))
    yield from (linked.where(*x) for x in _list_pairs(samples, parts))
