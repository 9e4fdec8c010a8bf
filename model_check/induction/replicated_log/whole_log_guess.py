"""Guess which fields are the term, the log, its stamp, the leader and the commit index."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import cache
from itertools import chain, combinations, product
from types import NoneType
from typing import Any, NamedTuple

from ....spec.lang.source import show_type, written_hints_of
from ....spec.lang.stored_types import alternatives
from ....spec.lang.values import TotalOrder
from ..inference.terms import (
    NONE,
    Term,
    arithmetic,
    call,
    compare,
    conjunction,
    fold,
    item,
    loop,
    name,
    variable,
)
from .formulas import ENTRY, SERVER, ZERO, equal, fields_in, length, own, shifted
from .history import NODE, OLD_COMMIT, PEER, History, Meaning
from .places import Place, element_of, modes_of, parts_of
from .quorum_guess import guess_quorums
from .subject import Subject

__all__ = ["guess_whole_log"]

Column = list[list[Any]]
TRIAL_RUNS = 12
"""A guess that fits none of these first runs is given up."""


class _Guess(NamedTuple):
    """``stamp`` is about an ``entry`` if it ``is_in_entries``. A leader meets all ``tests``."""

    term: Term
    log: Place
    stamp: Term
    is_in_entries: bool
    tests: tuple[Term, ...]


def guess_whole_log(subject: Subject) -> Meaning | None:
    """Return the meaning under which most runs have one leader a term, and logs that copy it."""
    column = cache(subject.column)
    scores = {x: _score(subject, x, column) for x in _list_guesses(subject, column)}
    best = max(scores, key=scores.__getitem__, default=None)
    if best is None or not (scores[best][0] or subject.declared("log_of", SERVER)):
        return None
    entry, leads = element_of(best.log.type), conjunction(*best.tests)
    first = 0 if best.is_in_entries else subject.initially(best.stamp)[0]
    fields = fields_in(leads) - fields_in(best.term)
    meaning = Meaning(
        module="whole_logs",
        templates=("StampedEntries" if best.is_in_entries else "StampedLogs",),
        names={
            "Id": subject.id,
            "Term": "int",
            "Position": "int",
            "Entry": show_type(entry),
            "FIRST": str(first),
        },
        expressions={
            "term_of": best.term,
            "log_of": best.log.term,
            "term_of_entry" if best.is_in_entries else "stamp_of": best.stamp,
            "is_leader": leads,
            "commit_of": ZERO,
            **guess_quorums(subject, fields),
        },
        records={
            "led": own("record_led", NODE),
            "held": own("record_held", NODE),
            "decided": own("record_decided", NODE, OLD_COMMIT),
        },
        entry=entry,
    )
    if not best.is_in_entries and (mode := _guess_recovery(subject, best.log.term, column)):
        meaning = _with(meaning, "RecoveredLogs", is_recovering=mode)
    meaning = _with(meaning, commit_of=_guess_commit(subject, meaning, column))
    announced = replace(
        meaning, records={**meaning.records, "decided": own("record_quorums", NODE)}
    )
    if meaning.expressions["commit_of"] == ZERO or (
        not _do_leaders_decide(subject, meaning) and _do_leaders_decide(subject, announced)
    ):
        meaning = announced
    counts = []
    for election in _list_elections(subject, meaning):
        counts.append((_count_unentitled(subject, election), election))
        if not counts[-1][0]:
            break
    return min(counts, key=lambda x: x[0])[1]


def _with(meaning: Meaning, *templates: str, **expressions: Term) -> Meaning:
    every = {**meaning.expressions, **expressions}
    return replace(meaning, templates=(*meaning.templates, *templates), expressions=every)


def _list_owners(subject: Subject, term: Term) -> list[Term]:
    declared, servers = subject.declared("owner_of", term), name(subject.id)
    if declared or not issubclass(subject.types.id, TotalOrder):
        return declared
    turns = (arithmetic(shifted(term, d), "%", length(servers)) for d in (0, -1))
    return [item(call("sorted", servers), x) for x in turns]


def _list_node_fields(subject: Subject) -> list[Term]:
    places = subject.places()
    return [x.term for x in places if {*alternatives(x.type)} - {NoneType} == {subject.types.id}]


def _list_guesses(subject: Subject, column: Callable[[Term], Column]) -> Iterator[_Guess]:
    places = subject.places()
    logs = [
        Place(x, written_hints_of(subject.cluster.log_of).get("return"), "log")
        for x in subject.declared("log_of", SERVER)
    ]
    if not (logs := [x for x in logs or places if element_of(x.type) is not None]):
        return
    numbers = [x.term for x in places if x.type is int]
    rising = [x for x in numbers if _only_rises(subject, column(x))]
    for log, term in product(logs, subject.declared("term_of", SERVER) or rising):
        parts = parts_of(Place(ENTRY, element_of(log.type), ""))
        stamps = [(x, False) for x in subject.declared("stamp_of", SERVER)]
        stamps += [(x, True) for x in subject.declared("term_of_entry", ENTRY)]
        until = "restart" if _is_forgotten(subject, log.term, column) else ""
        stamps = stamps or [
            *((x, False) for x in numbers if _only_rises(subject, column(x), until)),
            *((x.term, True) for x in parts if x.type is int),
        ]
        for stamp, is_in_entries in stamps:
            tests = [x.term for x in modes_of(subject.places_with_modes(), most=3)]
            if not is_in_entries and stamp != term:
                tests.append(equal(stamp, term))
            leaders = _list_owners(subject, term) + _list_node_fields(subject)
            tests += [equal(x, SERVER) for x in leaders]
            tests = subject.declared("is_leader", SERVER) or tests
            for some in (*combinations(tests, 1), *combinations(tests, 2)):
                yield _Guess(term, log, stamp, is_in_entries, some)


def _only_rises(subject: Subject, values: Column, until: str = "") -> bool:
    for steps, column in zip(subject.own_steps, values, strict=True):
        last: dict[Any, int] = {}
        for step, value in zip(steps, column, strict=True):
            if value < last.get(step.node, value) and step.handler.action != until:
                return False
            last[step.node] = value
    return len({x for column in values for x in column}) > 1


def _list_after_restarts(subject: Subject, values: Column) -> list[Any]:
    pairs = zip(chain(*subject.own_steps), chain(*values), strict=True)
    return [x for step, x in pairs if step.handler.action == "restart"]


def _is_forgotten(subject: Subject, log: Term, column: Callable[[Term], Column]) -> bool:
    after = _list_after_restarts(subject, column(log))
    return bool(after) and not any(after)


def _guess_recovery(subject: Subject, log: Term, column: Callable[[Term], Column]) -> Term | None:
    """Return the rarest mode in which each restart leaves a server that has lost its log."""
    if declared := subject.declared("is_recovering", SERVER):
        return declared[0]
    modes = modes_of(subject.places_with_modes()) if _is_forgotten(subject, log, column) else ()
    entered = [x.term for x in modes if all(_list_after_restarts(subject, column(x.term)))]
    later = (x for x in entered if not any(subject.initially(x)))
    return min(later, key=lambda x: sum(map(sum, column(x))), default=None)


def _score(subject: Subject, guess: _Guess, column: Callable[[Term], Column]) -> tuple[int, ...]:
    """Count the runs with entries that a guess fits. Then prefer high terms, leaders whose logs
    have their own stamp, few tests, and early leaders."""
    stamp, fitting, leading = guess.stamp, 0, 0
    if guess.is_in_entries:
        last = Term("slice", "", (guess.log.term, name(-1), NONE))
        stamp = fold("max", stamp, loop(ENTRY, last), Term("default", "", (ZERO,)))
    columns = map(column, (guess.term, guess.log.term, stamp, *guess.tests))
    for i, (its, *values) in enumerate(zip(subject.own_steps, *columns, strict=True)):
        if steps := _count_leading_steps([[x.node for x in its], *values]):
            fitting, leading = fitting + 1, leading + steps
        elif i >= TRIAL_RUNS and not fitting:
            break
    is_stamped = guess.is_in_entries or (fitting > 0 and _are_leaders_stamped(guess, column))
    return fitting, sum(map(sum, column(guess.term))), is_stamped, -len(guess.tests), leading


def _are_leaders_stamped(guess: _Guess, column: Callable[[Term], Column]) -> bool:
    columns = (chain(*column(x)) for x in (guess.term, guess.stamp, *guess.tests))
    return all(term == stamp for term, stamp, *tests in zip(*columns, strict=True) if all(tests))


def _count_leading_steps(columns: Sequence[Sequence[Any]]) -> int:
    leaders: dict[int, Any] = {}
    led: dict[int, tuple[Any, ...]] = {}
    count = 0
    for node, term, log, stamp, *tests in zip(*columns, strict=True):
        if all(tests):
            old = led.get(term, ())
            if leaders.setdefault(term, node) != node or log[: len(old)] != old:
                return 0
            led[term], count = log, count + 1
        if log and log != led.get(stamp, ())[: len(log)]:
            return 0
    is_promise = all(t >= u for t, u in zip(columns[1], columns[3], strict=True))
    return count if is_promise and any(led.values()) else 0


def _guess_commit(subject: Subject, meaning: Meaning, column: Callable[[Term], Column]) -> Term:
    """Return the number up to which the logs agree in most runs, and of those the largest."""
    logs = column(meaning.expressions["log_of"])

    def score(number: Term) -> tuple[int, int]:
        fitting = 0
        for counts, its in zip(column(number), logs, strict=True):
            pairs = [*zip(counts, its, strict=True)]
            longest = max((x[:n] for n, x in pairs), key=len, default=())
            if longest and all(0 <= n <= len(x) and x[:n] == longest[:n] for n, x in pairs):
                fitting += 1
            elif longest:
                fitting -= 10
        if not _only_rises(subject, column(number), until="restart"):
            fitting //= 2
        return fitting, sum(map(sum, column(number)))

    places = [x for x in subject.places() if x.term != meaning.expressions["log_of"]]
    numbers = [x.term for x in places if x.type is int]
    numbers = [shifted(x, 1) if subject.initially(x)[0] == -1 else x for x in numbers]
    numbers += [length(x.term) for x in places if element_of(x.type) is not None]
    return max(subject.declared("commit_of", SERVER) or [ZERO, *numbers], key=score)


def _do_leaders_decide(subject: Subject, meaning: Meaning) -> bool:
    """Whether the history has each decision before a follower commits it."""
    history = History(subject, meaning)
    for run in subject.runs[::3]:
        known = 0
        with run.universe:
            for step, state in history.replay(run):
                if not subject.is_own(step):
                    continue
                if state.commit_of(step.node) > known and not state.is_leader(step.node):
                    return False
                known = max((i + 1 for _, i in state.decided), default=0)
    return True


def _list_elections(subject: Subject, meaning: Meaning) -> Iterator[Meaning]:
    def with_votes(vote: Term, given: Meaning) -> Meaning:
        return replace(given, records={"voted": own("record_voted", NODE, vote), **given.records})

    for owner in _list_owners(subject, variable("t")):
        yield _with(meaning, "OwnedTerms", owner_of=owner)
    for vote in subject.declared("vote_of", SERVER) or _list_node_fields(subject):
        yield with_votes(own("vote_of", NODE), _with(meaning, "StoredVotes", vote_of=vote))
    yield with_votes(PEER, _with(meaning, "Elections"))
    term, places = meaning.expressions["term_of"], subject.places()
    numbers = [x.term for x in places if x.type is int and x.term != term]
    marks = [x.term for x in places if x.type is bool]
    marks += [conjunction(equal(x, term), compare(term, ">", ZERO)) for x in numbers]
    for mark in subject.declared("has_voted", SERVER) or marks:
        vote = Term("conditional", "", (own("has_voted", NODE), PEER, NONE))
        yield with_votes(vote, _with(meaning, "MarkedVotes", has_voted=mark))
    for mode in modes_of(subject.places_with_modes(server=NODE)):  # a message may start its term
        vote = Term("conditional", "", (mode.term, NODE, PEER))
        yield with_votes(vote, _with(meaning, "Elections"))


def _count_unentitled(subject: Subject, meaning: Meaning) -> int:
    history, count = History(subject, meaning), 0
    facts = [x for x in ("leaders_entitled", "votes_remembered") if x in history.members]
    for run in subject.runs[::3]:
        with run.universe:
            if not all(getattr(state, x)() for _, state in history.replay(run) for x in facts):
                count += 1
    return count
