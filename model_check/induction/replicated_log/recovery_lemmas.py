"""The local lemmas of servers that forget their log at a restart, and recover it from a peer.

A server counts its starts on disk, and sends the count as a nonce. An answer with its current nonce
was sent after the crash, so the leader's log in it has all that the server has held in that term.

**Source** B. Liskov and J. Cowling, "Viewstamped Replication Revisited" (2012), section 4.3.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product

from ....spec.lang.node import durable_fields
from ....spec.lang.protocol import field_names
from ..inference.terms import Term, compare, field, item, loop, name
from .candidates import Samples, Scope, Sieve
from .formulas import RECIPIENT, SENDER, SERVER, ZERO, at_most, equal, length, own
from .places import Clause, Place, element_of, loops_over, present

__all__ = ["add_recovery_candidates"]


def add_recovery_candidates(samples: Samples) -> None:
    """Add the lemmas about nonces and answers that the samples satisfy."""
    subject = samples.subject
    nodes = Scope("node", (Clause((loop(SERVER, name(subject.id)),), "node"),))
    for counter in _list_counters(samples, SERVER):
        sieve = Sieve(samples, nodes, [counter.term])
        sieve.keep_first("term", f"{counter.word}_least", compare(counter.term, ">=", ZERO))
        if "started" in field_names(subject.cluster) and not subject.roles[1:]:
            is_counted = equal(item(field("started"), SERVER), compare(counter.term, ">", ZERO))
            sieve.keep_first("term", f"{counter.word}_counted", is_counted)
    waiting = nodes.narrowed(Clause.testing(own("is_recovering", SERVER), "recovering"))
    for place in subject.places():
        for clause in filter(None, [present(place), *loops_over(place)]):
            _sift_answer(samples, waiting.narrowed(clause), SERVER)
    for scope in samples.message_scopes():
        for nonce, current in _find_nonces(samples, scope):
            is_fresh = Place(equal(nonce, current), bool, "fresh")
            is_awaited = Place(own("is_recovering", RECIPIENT), bool, "awaited")
            for option in (None, *filter(None, map(present, scope.places))):
                _sift_answer(samples, scope.where(is_fresh, is_awaited).narrowed(option), RECIPIENT)


def _list_counters(samples: Samples, server: Term) -> list[Place]:
    subject, meant = samples.subject, samples.history.meaning.expressions.values()
    places = (x for x in subject.places() if x.type is int and x.term not in meant)
    durable = (x for x in places if x.word in durable_fields(subject.node))
    return [x._replace(term=x.term.substitute({SERVER: server})) for x in durable]


def _find_nonces(samples: Samples, scope: Scope) -> Iterator[tuple[Term, Term]]:
    """Keep that no nonce is ahead of its counter. Yield those of the recipient, with that."""
    numbers = [x for x in scope.places if x.type is int]
    sieve = Sieve(samples, scope, [x.term for x in numbers])
    ends = [x.term for x in scope.clauses[0].places if x.type is samples.subject.types.id]
    for x, end in () if sieve.is_empty else product(numbers, ends):
        for counter in _list_counters(samples, end):
            is_used = sieve.keep_first("term", f"{x.word}_used", at_most(x.term, counter.term))
            if is_used and end != SENDER:
                yield x.term, counter.term


def _sift_answer(samples: Samples, scope: Scope, server: Term) -> None:
    entry = samples.history.meaning.entry
    logs = [length(x.term) for x in scope.places if element_of(x.type) == entry]
    numbers = [x for x in scope.places if x.type is int]
    sieve = Sieve(samples, scope, [*logs, *(x.term for x in numbers)])
    for t, n in () if sieve.is_empty else product(numbers, logs):
        if sieve.always(own("reaches", t.term, n)):
            sieve.keep_first("restore", f"{t.word}_restores", own("restores", server, t.term, n))
