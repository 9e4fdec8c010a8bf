"""The local lemmas of leaders that take over each slot, and the order of their proof."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, permutations, product
from typing import Any, get_args, get_origin

from ....spec.lang.node import durable_fields, node_types
from ....spec.lang.stored_types import alternatives
from ..inference.terms import (
    Term,
    call,
    compare,
    conjunction,
    field,
    fold,
    loop,
    name,
    negate,
    test,
    tuple_of,
    variable,
)
from .candidates import Samples, Scope, Sieve, Stage
from .formulas import (
    RECIPIENT,
    SENDER,
    SERVER,
    ZERO,
    at_most,
    below,
    equal,
    fields_in,
    is_among,
    is_present,
    own,
    shifted,
    variables,
)
from .places import Clause, Place, loops_over, modes_of, present
from .slot_guess import ONCE, ONLY_SLOT, as_table, list_split_votes, list_tables, parts_of_ballot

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
    "asked": Stage([f"{LED} asked"]),
    "link": Stage([f"{BASIC} link"]),
    "quorum": Stage([BASIC]),
    "cover": Stage([BASIC, COVERS, f"{COVERS} link"]),
    "highest": Stage([""]),
    "taken": Stage([BASIC, COVERS, f"{BASIC} cover highest'"]),
    "leaders_take_over": Stage(
        [
            LED,
            f"{LED} slots taken",
            COVERS,
            f"{COVERS} quorum one_proposal_per_slot",
            f"{COVERS} highest'",
        ],
        is_fact=True,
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
            f"{LED} ack asked slots",
        ]
    ),
    "defined": Stage(
        [BASIC, f"{LED} slots ack", f"{LED} one_proposal_per_slot", f"{LED} slots asked"]
    ),
    "goal": Stage(["commit chosen_kept one_proposal_per_slot", LED], is_derived=True),
}


BALLOT, SLOT, OTHER_BALLOT, OTHER_SLOT, ANY = variables("wjui_")
"""The variables of a claim's own quantifiers."""


def _rows(table: str, *targets: Term) -> Term:
    return loop(tuple_of(targets), field(table))


def add_slot_candidates(samples: Samples) -> None:
    """Add the local lemmas that the samples satisfy."""
    keys = samples.history.meaning.term, samples.history.meaning.position
    if samples.history.meaning.is_single:
        i = OTHER_SLOT
        for table, targets in (("led", (ANY, i, ANY)), ("held", (ANY, ANY, i))):
            scope = Scope("history", (Clause((_rows(table, *targets),), table),))
            samples.add(scope, "index", "one_slot", equal(i, ZERO))
    for scope, split in _list_scopes(samples):
        sieve = Sieve(samples, scope, [x.term for x in scope.places if x.type in keys])
        if not sieve.is_empty:
            _sift(samples, sieve, split)
    if samples.has_doubts and keys[1] is int:
        for scope in samples.message_scopes(keys[0]):
            for end in scope.clauses[0].places:
                _sift_links(samples, scope, end)


def _list_places(samples: Samples, role: Any, s: Term) -> tuple[list[Place], list[Place]]:
    """Return the ballots that a node can make of its rounds, and its parts."""
    subject, ballot = samples.subject, samples.history.meaning.term
    parts, owner = subject.places_with_modes(ballot, s, role), parts_of_ballot(BALLOT, ballot)[1]

    def make_ballot(number: Term) -> Term:
        is_class = isinstance(ballot, type)
        return call(ballot.__name__, number, s) if is_class else tuple_of((number, s))

    proposes = owner.type is node_types(role).id
    rounds = [x for x in parts if proposes and x.type is int and x.word in durable_fields(role)]
    every = Scope("node", (Clause((loop(s, name(node_types(role).id.__name__)),), ""),))
    used = _rows("led", BALLOT, ANY, ANY), test(equal(owner.term, s))
    mine = [
        x
        for x in (Place(make_ballot(y.term), ballot, y.word) for y in rounds)
        if Sieve(samples, every, [x.term]).always(fold("all", at_most(BALLOT, x.term), *used))
    ]
    return mine, parts


def _sift_links(samples: Samples, scope: Scope, end: Place) -> None:
    """A proposer may ask only about the slots from some number on, which it remembers."""
    subject, ballot = samples.subject, samples.history.meaning.term
    mine, parts = _list_places(samples, subject.roles[subject.sorts.index(end.type)], end.term)
    mine += [x for x in parts if ballot in alternatives(x.type)]
    terms = [x for x in scope.places if x.type == ballot]
    loops = [y for x in scope.places for y in loops_over(x, ballot)]
    numbers = [x for x in parts if x.type is int]
    for t, u, mode in product(terms[:1], mine, [None, *modes_of(parts)]):
        linked = scope.narrowed(Clause.testing(equal(t.term, u.term), end.word)).where(mode)
        sieve = Sieve(samples, linked, [x.term for x in numbers])
        for n in () if sieve.is_empty else numbers:
            for i in (x for x in scope.places if x.type is int and end.term == SENDER):
                claims = (at_most(i.term, shifted(n.term, d)) for d in (0, 1))
                sieve.keep_first("link", n.word, *claims)
            for votes in _list_votes(loops, (ballot, int)) if end.term == RECIPIENT else ():
                _sift_cover(sieve, (SENDER, t.term, votes), [n])


def _sift_cover(sieve: Sieve, arguments: tuple[Term, ...], numbers: list[Place]) -> None:
    if not sieve.keep_first("cover", "covers", own("covers", *arguments)):
        for n in numbers:
            claims = (own("covers_from", *arguments, shifted(n.term, d)) for d in (0, 1))
            sieve.keep_first("cover", f"covers_from_{n.word}", *claims)


def _list_scopes(samples: Samples) -> Iterator[tuple[Scope, list[Clause]]]:
    """Yield each scope, with the votes that its node or message keeps in two fields."""
    subject, ballot = samples.subject, samples.history.meaning.term
    nodes, has_rounds = list[Scope](), False
    for role, sort in zip(subject.roles, subject.sorts, strict=True):
        mine, parts = _list_places(samples, role, SERVER)
        places = (Place(SERVER, sort, "node"), *mine, *parts)
        nodes.append(Scope("node", (Clause((loop(SERVER, name(sort.__name__)),), "node", places),)))
        has_rounds |= bool(mine)
    promise = {*samples.history.meaning.expressions["has_promised"].subterms()}
    for scope in (*nodes, *samples.message_scopes(ballot), *samples.output_scopes(ballot)):
        # A proposer with a round of its own needs no lemma about its acceptor's promise.
        usable = [x for x in scope.places if not (has_rounds and is_present(x.term) in promise)]
        loops = [y for x in usable for y in loops_over(x, ballot)]
        options = [*filter(None, (present(x, ballot) for x in usable))]
        modes = [*modes_of(usable)]
        modes += [Place(negate(x.head), bool, f"no_{x.word}") for x in options]
        for a, b in combinations([x for x in usable if x.type == ballot], 2):
            modes.append(Place(equal(a.term, b.term), bool, "current"))
        split = [*_sift_split_votes(samples, scope, usable)]
        for table, option, mode in product([None, *loops], [None, *options], [None, *modes]):
            yield scope.where(mode).narrowed(option, table), split
        for vote, mode in product(split, [None, *modes]):
            yield scope.where(mode).narrowed(vote), split


def _sift_split_votes(samples: Samples, scope: Scope, places: list[Place]) -> Iterator[Clause]:
    """Yield the pairs of places that always hold a proposal, and keep that its ballot is never
    there without its value. A proposer may keep such a pair even if an acceptor does not."""
    meaning = samples.history.meaning
    if not samples.has_doubts and len(fields_in(meaning.expressions["votes_of"])) < 2:
        return
    for vote in list_split_votes(places, meaning.term, "kv", is_single=meaning.is_single):
        ballot = next(x for x in vote.places if x.type == meaning.term)
        slot, value = ONLY_SLOT if meaning.is_single else vote.places[0], vote.places[-1]
        if (slot.type, value.type) != (meaning.position, meaning.entry):
            continue
        sieve = Sieve(samples, scope.narrowed(vote), [ballot.term])
        is_proposed = is_among(tuple_of((ballot.term, slot.term, value.term)), field("led"))
        if not sieve.is_empty and sieve.always(is_proposed):
            first, *others = vote.parts
            half = Sieve(samples, scope.narrowed(Clause((first,), vote.word)), [])
            for x in others:
                half.keep_first("mode", value.word, *x.parts)
            yield vote


def _sift(samples: Samples, sieve: Sieve, split: list[Clause]) -> None:
    meaning, scope, keep = samples.history.meaning, sieve.scope, sieve.keep_first
    kinds = meaning.term, meaning.position, meaning.entry
    terms, slots, values = (
        [x for x in scope.places if x.type in (k, *alternatives(k))] for k in kinds
    )
    if meaning.is_single:
        slots = [ONLY_SLOT]
    for i, v in product(slots, values):
        keep("commit", "chosen", own("is_chosen", i.term, v.term))
    if scope.origin == "output":
        return
    for t, i in product(terms, slots) if scope.origin != "node" else ():
        keep("decided", f"{t.word}_chosen", own("is_decided", t.term, i.term))
    sieve.keep_modes()
    terms = sieve.distinct("term", terms)
    for t, u in permutations(terms, 2):
        keep("term", f"{t.word}_below", below(t.term, u.term), at_most(t.term, u.term))
    for i, j in permutations(sieve.distinct("index", [x for x in slots if x.type is int]), 2):
        keep("index", f"{i.word}_below", below(i.term, j.term), at_most(i.term, j.term))
    for t, i, v in product(terms, slots, values):
        _sift_proposal(samples, sieve, t.term, i.term, v.term)
    for t, i in product(terms, slots) if scope.origin == "message" and not values else ():
        keep("asked", "asked", _has_proposal(t.term, i.term))  # so its proposer knows the value
    declared = dict.fromkeys(x for clause in scope.clauses for x in clause.places)
    loops = [
        y
        for x in declared
        for y in list_tables(x, meaning.term, "cdef", is_single=meaning.is_single)
    ]
    if meaning.is_single:  # a ballot that is never None is a vote only together with a value
        loops += [as_table(x) for x in split if x.head != is_present(x.places[0].term)]
    _sift_promises(samples, sieve, terms, slots, loops)
    owner = parts_of_ballot(BALLOT, meaning.term)[1]
    if scope.origin == "node" and not scope.has_loop and scope.places[0].type is owner.type:
        sets = [x for x in loops if not x.tables and ONCE not in x.parts]
        for votes in _list_votes(sets, kinds[:2]):
            keep("highest", "has_highest", _has_highest(votes))
        listed = [(x, y) for x in loops for y in x.places if y.type is meaning.position]
        has_quorum = samples.has_doubts and _sift_quorums(sieve, samples.subject.types.id)
        numbers = [x for x in slots if x.type is int]
        _sift_proposer(sieve, owner.term, terms, numbers, listed, has_quorum=has_quorum)


def _has_highest(votes: Term) -> Term:
    """That a set has a highest vote in each slot is true, but the solver must be told."""
    rivals = loop(tuple_of((OTHER_BALLOT, SLOT)), votes), test(equal(SLOT, OTHER_SLOT))
    best = fold("max", OTHER_BALLOT, *rivals, Term("default", "", (BALLOT,)))
    return fold("all", at_most(BALLOT, best), loop(tuple_of((BALLOT, OTHER_SLOT)), votes))


def _sift_proposal(samples: Samples, sieve: Sieve, *triple: Term) -> None:
    is_proposed = is_among(tuple_of(triple), field("led"))
    is_kept = sieve.keep_first("entries", "proposed", is_proposed)
    # A proposal leaves no trace if the proposer has no peer, and does not vote for it.
    if not is_kept and samples.has_doubts and sieve.always(is_proposed):
        sieve.keep_first("entries", "unopposed", own("is_unopposed", *triple))
        t, i = variables("ti")
        scope = Scope("history", (Clause((_rows("held", ANY, t, i),), "held"),))
        samples.add(scope, "ack", "proposed", _has_proposal(t, i))


def _has_proposal(ballot: Term, slot: Term) -> Term:
    same = conjunction(equal(BALLOT, ballot), equal(SLOT, slot))
    return fold("any", same, _rows("led", BALLOT, SLOT, ANY))


def _sift_promises(
    samples: Samples, sieve: Sieve, terms: list[Place], slots: list[Place], loops: list[Clause]
) -> None:
    """Keep who owns a ballot, who has joined it, and what that acceptor has voted for before."""
    meaning, scope, keep = samples.history.meaning, sieve.scope, sieve.keep_first
    starts = [x for x in slots if x.type is int and samples.has_doubts and not meaning.is_single]
    for t, r in product(terms, (x for x in scope.places if x.type in samples.subject.sorts)):
        owner = parts_of_ballot(t.term, t.type)[1].term
        is_made = t.term.kind in ("call", "tuple") and t.term.parts[-1] == r.term
        owns = r.type is parts_of_ballot(BALLOT, meaning.term)[1].type and (
            is_made or keep("term", f"{r.word}_owns", equal(owner, r.term))
        )
        # Runs seldom show a proposer that has not promised its own ballot.
        if r.type is not samples.subject.types.id or (owns and not samples.has_doubts):
            continue
        if keep("term", f"{r.word}_promised", own("has_promised", r.term, t.term)):
            for i in slots:
                keep("ack", "held", is_among(tuple_of((r.term, t.term, i.term)), field("held")))
            if r.term not in (SERVER, SENDER) or not scope.has_loop:
                for votes in _list_votes(loops, (meaning.term, meaning.position)):
                    _sift_cover(sieve, (r.term, t.term, votes), starts)


def _sift_quorums(sieve: Sieve, acceptor: Any) -> bool:
    """A leader that takes over each slot only when it gets there keeps its promises."""
    found, r = False, variable("r")
    for term, kind, word in sieve.scope.places:
        if get_origin(kind) in (set, frozenset, dict) and get_args(kind)[0] is acceptor:
            members = loop(r, name(acceptor.__name__)), test(is_among(r, term))
            servers = fold("frozenset", r, *members)
            found |= sieve.keep_first("quorum", word, own("is_election_quorum", servers))
    return found


def _list_votes(loops: list[Clause], kinds: tuple[Any, Any]) -> Iterator[Term]:
    for table in loops:
        for t, i in product(*([x for x in table.places if x.type == k] for k in kinds)):
            yield fold("frozenset", tuple_of((t.term, i.term)), *table.parts)


def _sift_proposer(
    sieve: Sieve,
    owner: Term,
    terms: list[Place],
    slots: list[Place],
    listed: list[tuple[Clause, Place]],
    *,
    has_quorum: bool,
) -> None:
    """A proposer knows which ballots and slots it has used, and that the others are free."""
    keep, ballots = sieve.keep_first, _rows("led", BALLOT, ANY, ANY)
    if keep("ballots", "silent", fold("all", compare(owner, "!=", SERVER), ballots)):
        return
    for t, _, word in terms:
        mine = ballots, test(equal(owner, SERVER))
        if keep("ballots", f"{word}_unused", fold("all", below(BALLOT, t), *mine)):
            continue
        keep("ballots", f"{word}_highest", fold("all", at_most(BALLOT, t), *mine))
        free = (own("is_free_from", t, shifted(i.term, d)) for i in slots for d in (0, 1))
        if keep("taken", "taken_over", own("has_taken_over", t), *free) or has_quorum:
            used = _rows("led", BALLOT, SLOT, ANY), test(equal(BALLOT, t))
            for i in slots:
                claims = (fold("all", x(SLOT, i.term), *used) for x in (below, at_most))
                keep("slots", f"{i.word}_free", *claims)
            for table, i in listed:
                is_listed = fold("any", equal(i.term, SLOT), *table.parts)
                keep("slots", f"{table.word}_listed", fold("all", is_listed, *used))
