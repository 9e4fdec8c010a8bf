"""The local lemmas of leaders that take over each slot, and the order of their proof."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, permutations, product
from typing import Any, get_args, get_origin

from ....spec.lang.node import durable_fields, node_types
from ....spec.lang.stored_types import alternatives
from .candidates import Samples, Scope, Sieve, Stage, shifted
from .places import Clause, Place, loops_over, modes_of, present
from .slot_guess import ONLY_SLOT, list_tables, parts_of_ballot

__all__ = ["SLOT_STAGES", "add_slot_candidates"]

BASIC = "mode term index"
LED = f"{BASIC} ballots entries held_recorded"
COVERS = f"{LED} cover votes_cover_held"
SLOT_STAGES = {
    "mode": Stage([BASIC]),
    "term": Stage([BASIC, LED]),
    "index": Stage([BASIC, f"{LED} slots"]),
    "held_recorded": Stage([LED]),
    "entries": Stage([LED]),
    "ballots": Stage([LED]),
    "slots": Stage([f"{LED} slots"]),
    "one_proposal_per_slot": Stage([f"{LED} slots"], is_fact=True),
    "votes_cover_held": Stage([LED], is_fact=True),
    "ack": Stage([f"{LED} ack"]),
    "link": Stage([f"{BASIC} link"]),
    "quorum": Stage([BASIC]),
    "cover": Stage([BASIC, COVERS, f"{COVERS} link"]),
    "highest": Stage([""]),
    "taken": Stage([BASIC, COVERS, f"{BASIC} cover highest'"]),
    "leaders_take_over": Stage(
        [LED, f"{LED} slots taken", COVERS, f"{COVERS} quorum one_proposal_per_slot"], is_fact=True
    ),
    "chosen_held": Stage([""], is_derived=True),
    "drops_excused": Stage(["leaders_take_over"], is_derived=True),
    "no_first_drop": Stage(["chosen_held drops_excused"], is_derived=True, needs_laws=True),
    "chosen_kept": Stage(["no_first_drop"], is_derived=True),
    "decided": Stage(["decided", f"{LED} ack decided"]),
    "commit": Stage(
        [
            "commit",
            f"{LED} ack",
            f"{LED} ack commit one_proposal_per_slot",
            "entries held_recorded decided commit chosen_kept one_proposal_per_slot",
        ]
    ),
    "defined": Stage([BASIC, f"{LED} slots ack", f"{LED} one_proposal_per_slot"]),
    "goal": Stage(["commit chosen_kept one_proposal_per_slot", LED], is_derived=True),
}


def add_slot_candidates(samples: Samples) -> None:
    """Add the local lemmas that the samples satisfy."""
    keys = samples.history.meaning.term, samples.history.meaning.position
    if samples.history.meaning.is_single:
        for rows in ("for _, i, _ in self.led", "for _, _, i in self.held"):
            samples.add(
                Scope("history", (Clause(rows, rows.partition(".")[2]),)),
                "index",
                "one_slot",
                "i == 0",
            )
    for scope in _list_scopes(samples):
        sieve = Sieve(samples, scope, [x.text for x in scope.places if x.type in keys])
        if not sieve.is_empty:
            _sift(samples, sieve)
    if samples.has_doubts and keys[1] is int:
        for scope in samples.message_scopes(keys[0]):
            for end in scope.clauses[0].places:
                _sift_links(samples, scope, end)


def _list_places(samples: Samples, role: Any, s: str) -> tuple[list[Place], list[Place]]:
    """Return the ballots that a node can make of its rounds, and its parts."""
    subject, ballot = samples.subject, samples.history.meaning.term
    own = subject.places_with_modes(ballot, s, role)
    name = ballot.__name__ if isinstance(ballot, type) else ""
    proposes = parts_of_ballot("", ballot)[1].type is node_types(role).id
    rounds = [x for x in own if proposes and x.type is int and x.word in durable_fields(role)]
    mine = [Place(f"{name}({x.text}, {s})", ballot, x.word) for x in rounds]
    every = Scope("node", (Clause(f"for {s} in {node_types(role).id.__name__}", ""),))
    used = f"for w, _, _ in self.led if {parts_of_ballot('w', ballot)[1].text} == {s}"
    return [
        x for x in mine if Sieve(samples, every, [x.text]).always(f"all(w <= {x.text} {used})")
    ], own


def _sift_links(samples: Samples, scope: Scope, end: Place) -> None:
    """A proposer may ask only about the slots from some number on, which it remembers."""
    subject, ballot = samples.subject, samples.history.meaning.term
    mine, own = _list_places(samples, subject.roles[subject.sorts.index(end.type)], end.text)
    mine += [x for x in own if ballot in alternatives(x.type)]
    terms = [x for x in scope.places if x.type == ballot]
    loops = [y for x in scope.places for y in loops_over(x, ballot)]
    numbers = [x for x in own if x.type is int]
    for t, u, mode in product(terms[:1], mine, [None, *modes_of(own)]):
        linked = scope.narrowed(Clause(f"if {t.text} == {u.text}", end.word)).where(mode)
        sieve = Sieve(samples, linked, [x.text for x in numbers])
        for n in () if sieve.is_empty else numbers:
            for i in (x for x in scope.places if x.type is int and end.text == "a"):
                sieve.keep_first("link", n.word, *(f"{i.text} <= {shifted(n, d)}" for d in (0, 1)))
            for votes in _list_votes(loops, (ballot, int)) if end.text == "b" else ():
                _sift_cover(sieve, f"a, {t.text}, {votes}", [n])


def _sift_cover(sieve: Sieve, arguments: str, numbers: list[Place]) -> None:
    if not sieve.keep_first("cover", "covers", f"self.covers({arguments})"):
        for n in numbers:
            claims = (f"self.covers_from({arguments}, {shifted(n, d)})" for d in (0, 1))
            sieve.keep_first("cover", f"covers_from_{n.word}", *claims)


def _list_scopes(samples: Samples) -> Iterator[Scope]:
    subject, ballot = samples.subject, samples.history.meaning.term
    nodes, has_rounds = list[Scope](), False
    for role, sort in zip(subject.roles, subject.sorts, strict=True):
        mine, own = _list_places(samples, role, "s")
        places = (Place("s", sort, "node"), *mine, *own)
        nodes.append(Scope("node", (Clause(f"for s in {sort.__name__}", "node", places),)))
        has_rounds |= bool(mine)
    promise = samples.history.meaning.expressions["has_promised"]
    for scope in (*nodes, *samples.message_scopes(ballot), *samples.output_scopes(ballot)):
        # A proposer with a round of its own needs no lemma about its acceptor's promise.
        usable = [
            x for x in scope.places if not (has_rounds and f"{x.text} is not None" in promise)
        ]
        loops = [y for x in usable for y in loops_over(x, ballot)]
        options = [*filter(None, (present(x, ballot) for x in usable))]
        modes = [*modes_of(usable)]
        modes += [Place(x.text[3:].replace(" not ", " "), bool, f"no_{x.word}") for x in options]
        for a, b in combinations([x for x in usable if x.type == ballot], 2):
            modes.append(Place(f"{a.text} == {b.text}", bool, "current"))
        for loop, option, mode in product([None, *loops], [None, *options], [None, *modes]):
            yield scope.where(mode).narrowed(option, loop)


def _sift(samples: Samples, sieve: Sieve) -> None:
    meaning, scope, keep = samples.history.meaning, sieve.scope, sieve.keep_first
    kinds = meaning.term, meaning.position, meaning.entry
    terms, slots, values = (
        [x for x in scope.places if x.type in (k, *alternatives(k))] for k in kinds
    )
    if meaning.is_single:
        slots = [ONLY_SLOT]
    nodes = [x for x in scope.places if x.type in samples.subject.sorts]
    proposer = parts_of_ballot("w", meaning.term)[1]
    for i, v in product(slots, values):
        keep("commit", "chosen", f"self.is_chosen({i.text}, {v.text})")
    if scope.origin == "output":
        return
    for t, i in product(terms, slots) if scope.origin != "node" else ():
        keep("decided", f"{t.word}_chosen", f"self.is_decided({t.text}, {i.text})")
    sieve.keep_modes()
    terms = sieve.distinct("term", terms)
    for t, u in permutations(terms, 2):
        keep("term", f"{t.word}_below", f"{t.text} < {u.text}", f"{t.text} <= {u.text}")
    for i, j in permutations(sieve.distinct("index", [x for x in slots if x.type is int]), 2):
        keep("index", f"{i.word}_below", f"{i.text} < {j.text}", f"{i.text} <= {j.text}")
    for t, i, v in product(terms, slots, values):
        triple = f"({t.text}, {i.text}, {v.text})"
        is_kept = keep("entries", "proposed", f"{triple} in self.led")
        # A proposal leaves no trace if the proposer has no peer, and does not vote for it.
        if not is_kept and samples.has_doubts and sieve.always(f"{triple} in self.led"):
            keep("entries", "unopposed", f"self.is_unopposed{triple}")
            rows = Scope("history", (Clause("for _, t, i in self.held", "held"),))
            samples.add(rows, "ack", "proposed", "any(w == t and j == i for w, j, _ in self.led)")
    declared = dict.fromkeys(x for clause in scope.clauses for x in clause.places)
    loops = [
        y
        for x in declared
        for y in list_tables(x, meaning.term, "cdef", is_single=meaning.is_single)
    ]
    starts = [x for x in slots if x.type is int and samples.has_doubts and not meaning.is_single]
    for t, r in product(terms, nodes):
        owner = parts_of_ballot(t.text, t.type)[1].text
        owns = r.type is proposer.type and (
            t.text.endswith(f", {r.text})")
            or keep("term", f"{r.word}_owns", f"{owner} == {r.text}")
        )
        # Runs seldom show a proposer that has not promised its own ballot.
        if r.type is not samples.subject.types.id or (owns and not samples.has_doubts):
            continue
        if keep("term", f"{r.word}_promised", f"self.has_promised({r.text}, {t.text})"):
            for i in slots:
                keep("ack", "held", f"({r.text}, {t.text}, {i.text}) in self.held")
            if r.text not in ("s", "a") or not scope.has_loop:
                for votes in _list_votes(loops, kinds[:2]):
                    _sift_cover(sieve, f"{r.text}, {t.text}, {votes}", starts)
    if scope.origin == "node" and not scope.has_loop and nodes[0].type is proposer.type:
        for votes in _list_votes(
            [x for x in loops if ".items()" not in x.text and "(0,)" not in x.text], kinds[:2]
        ):
            # That a set has a highest vote in each slot is true, but the solver must be told.
            best = f"max((u for u, j in {votes} if j == i), default=w)"
            keep("highest", "has_highest", f"all(w <= {best} for w, i in {votes})")
        listed = [(x, y) for x in loops for y in x.places if y.type is meaning.position]
        has_quorum = samples.has_doubts and _sift_quorums(sieve, samples.subject.types.id)
        numbers = [x for x in slots if x.type is int]
        _sift_proposer(sieve, proposer.text, terms, numbers, listed, has_quorum=has_quorum)


def _sift_quorums(sieve: Sieve, acceptor: Any) -> bool:
    """A leader that takes over each slot only when it gets there keeps its promises."""
    found = False
    for text, kind, word in sieve.scope.places:
        if get_origin(kind) in (set, frozenset, dict) and get_args(kind)[0] is acceptor:
            servers = f"frozenset(r for r in {acceptor.__name__} if r in {text})"
            found |= sieve.keep_first("quorum", word, f"self.is_election_quorum({servers})")
    return found


def _list_votes(loops: list[Clause], kinds: tuple[Any, Any]) -> Iterator[str]:
    for loop in loops:
        for t, i in product(*([x for x in loop.places if x.type == k] for k in kinds)):
            yield f"frozenset(({t.text}, {i.text}) {loop.text})"


def _sift_proposer(
    sieve: Sieve,
    owner: str,
    terms: list[Place],
    slots: list[Place],
    listed: list[tuple[Clause, Place]],
    *,
    has_quorum: bool,
) -> None:
    """A proposer knows which ballots and slots it has used, and that the others are free."""
    keep = sieve.keep_first
    if keep("ballots", "silent", f"all({owner} != s for w, _, _ in self.led)"):
        return
    for t, _, word in terms:
        own = f"for w, _, _ in self.led if {owner} == s"
        if keep("ballots", f"{word}_unused", f"all(w < {t} {own})"):
            continue
        keep("ballots", f"{word}_highest", f"all(w <= {t} {own})")
        free = (f"self.is_free_from({t}, {shifted(i, d)})" for i in slots for d in (0, 1))
        if keep("taken", "taken_over", f"self.has_taken_over({t})", *free) or has_quorum:
            used = f"for w, j, _ in self.led if w == {t}"
            for i in slots:
                keep(
                    "slots", f"{i.word}_free", *(f"all(j {x} {i.text} {used})" for x in ("<", "<="))
                )
            for loop, i in listed:
                keep("slots", f"{loop.word}_listed", f"all(any({i.text} == j {loop.text}) {used})")
