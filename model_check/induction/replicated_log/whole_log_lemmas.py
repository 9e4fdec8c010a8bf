"""The local lemmas of leaders that take over a whole log."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from itertools import combinations, permutations, product
from typing import Any

from ....spec.lang.stored_types import alternatives
from ..inference.terms import (
    FALSE,
    Term,
    arithmetic,
    call,
    compare,
    conjunction,
    disjunction,
    field,
    fold,
    item,
    loop,
    name,
    negate,
    tuple_of,
    variable,
)
from .candidates import Samples, Scope, Sieve
from .formulas import (
    ENTRY,
    RECIPIENT,
    SENDER,
    SERVER,
    ZERO,
    at_most,
    below,
    equal,
    get,
    is_among,
    length,
    own,
    shifted,
    variables,
)
from .places import Place, element_of, parts_of
from .recovery_lemmas import add_recovery_candidates
from .whole_log_scopes import IS_LEADER, STAMP, TERM, list_meant_places, list_modes, list_scopes

__all__ = ["add_whole_log_candidates"]

LOG, COMMIT = own("log_of", SERVER), own("commit_of", SERVER)
MEANT = (TERM, STAMP, COMMIT, length(LOG), LOG)
"""What the facts of the templates speak of already."""

TERM_BOUND, INDEX_BOUND = (shifted(field(x), 1) for x in ("highest_term", "longest_log"))
"""The bounds of terms and of indices in a sampled state. A pre-vote names the next term."""


def add_whole_log_candidates(samples: Samples) -> None:
    """Add the local lemmas that the samples satisfy."""
    enumerator = _Enumerator(samples)
    for scope in list_scopes(samples, enumerator.list_terms):
        enumerator.sift(scope)
    if "is_recovering" in samples.history.meaning.expressions:
        add_recovery_candidates(samples)


class _Enumerator:
    def __init__(self, samples: Samples) -> None:
        self._samples, self._subject = samples, samples.subject
        self._meaning = meaning = samples.history.meaning
        self._id, self._first = samples.subject.types.id, name(meaning.names["FIRST"])
        self._has_entry_terms = "term_of_entry" in meaning.expressions
        self._kinds: dict[tuple[object, Term], tuple[bool, bool]] = {}
        self._ends: dict[Place, None] = {}
        """Where the parts of a log end that a node keeps in its fields."""
        meant = (x for s in (SERVER, SENDER, RECIPIENT) for x in list_meant_places(meaning, s))
        self._meant_kinds = {x.term: (x.word != "commit", x.word == "commit") for x in meant}
        for _, states in samples.states:
            for x in states:
                x.highest_term = max(x.term_of(s) for s in x.nodes if type(s) is self._id)
                x.longest_log = max(map(len, x.led.values()))

    def list_terms(self, scope: Scope) -> list[Place]:
        """Return the fields of a message that were found to be terms."""
        return [x for x in scope.places if self._kinds.get((scope.message, x.term), [False])[0]]

    def sift(self, scope: Scope) -> None:
        places, entry = scope.places, self._meaning.entry
        logs = [x for x in places if element_of(x.type) == entry]
        numbers = [x for x in places if x.type is int]
        sequences = [x for x in places if element_of(x.type) is not None]
        lengths = [Place(length(x.term), int, f"{x.word}_length") for x in sequences]
        sieve = Sieve(self._samples, scope, [x.term for x in (*numbers, *lengths)])
        if sieve.is_empty:
            if scope.origin == "message":
                sieve.keep_first("mode", "never_sent", FALSE)
            return
        kinds = [self._kind_of(sieve, x) for x in numbers]
        terms = [x for x, kind in zip(numbers, kinds, strict=True) if kind[0]]
        indices = [*lengths, *(x for x, kind in zip(numbers, kinds, strict=True) if kind[1])]
        nodes = [x for x in places if x.type is self._id]
        if scope.origin == "link":
            self._sift_link(sieve, terms[:-1], indices, logs[:-1])
            return
        if scope.origin == "learner" or (scope.origin == "output" and self._subject.roles[1:]):
            self._sift_commits(sieve, [], self._sift_indices(sieve, indices), logs)
            return
        if scope.origin == "output":
            for t in terms:
                sieve.keep_first("leadership", "leads", equal(get("leader", t.term), SERVER))
            self._sift_commits(sieve, [Place(TERM, int, "term")], indices, logs)
            return
        for log in _without_meant(logs):
            if scope.has_loop and log not in scope.clauses[-1].places:
                continue
            self._sift_sequence(sieve, log, terms, indices)
        terms, indices = sieve.distinct("term", terms), sieve.distinct("index", indices)
        if any(x.head == IS_LEADER for x in scope.clauses):
            leads = self._meaning.expressions["is_leader"]
            for condition in leads.parts if leads.kind == "and" else [leads]:
                self._samples.note(scope, condition)
        sieve.keep_modes()
        if scope.origin == "node" and scope.has_loop:  # "is not empty" then implies a role
            for x in list_modes(self._samples, SERVER):
                sieve.keep_first("mode", x.word, x.term)
        self._sift_terms(sieve, terms, nodes)
        indices = self._sift_indices(sieve, indices)
        commits = self._sift_commits(sieve, terms, indices, logs)
        for i, r in product(commits, nodes):
            sieve.keep_first("index", f"{r.word}_commit", at_most(i.term, own("commit_of", r.term)))
        self._sift_entries(sieve, terms, indices)
        if self._samples.has_doubts and self._has_entry_terms:
            self._sift_branches(sieve, terms, indices)
        self._sift_acknowledgements(sieve, terms, indices, nodes)
        if scope.origin == "node" and scope.has_loop and self._samples.has_doubts:
            indices = [*indices, *self._ends]  # the best suffix so far covers each promise
        self._sift_promises(sieve, terms, indices, nodes)

    def _kind_of(self, sieve: Sieve, x: Place) -> tuple[bool, bool]:
        """Return whether an int may be a term, and whether it may be an index."""
        owner = next(y.parts for y in sieve.scope.clauses if x in y.places)
        key = sieve.scope.message or owner, x.term
        if x.term in self._meant_kinds:
            return self._meant_kinds[x.term]
        if key not in self._kinds:
            is_term = sieve.always(at_most(x.term, TERM_BOUND))
            is_index = sieve.always(at_most(x.term, INDEX_BOUND))
            if is_term and sieve.scope.message and x.word in self._term_fields:
                is_index = False
            self._kinds[key] = is_term and not is_index, is_index
        return self._kinds[key]

    @cached_property
    def _term_fields(self) -> set[str]:
        """The fields that are too large for an index in some class of messages. In a rare class,
        the samples may not show that."""
        found = set[str]()
        for scope in self._samples.message_scopes():
            numbers = [x for x in scope.places if x.type is int]
            sieve = Sieve(self._samples, scope, [x.term for x in numbers])
            found.update(x.word for x in numbers if not sieve.always(at_most(x.term, INDEX_BOUND)))
        return found

    def _sift_link(
        self, sieve: Sieve, terms: list[Place], indices: list[Place], logs: list[Place]
    ) -> None:
        """A request for a vote describes its sender's log. A vote approves its recipient's, or
        has a better one from the recipient's commit index on."""
        link = next(x for x in reversed(sieve.scope.clauses) if x.places)
        stamp, log, commit = (x.term for x in link.places)
        keep, end, t, size = sieve.keep_first, log.parts[-1], terms[0].term, length(log)
        if not sieve.always(compare(get("leader", t), "!=", end)):
            return
        if end == SENDER:
            for x in terms[1:]:
                keep("link", x.word, equal(x.term, stamp))
            for x in (x for x in indices if x.term not in (size, commit)):
                claims = (equal(shifted(x.term, d), n) for n in (size, commit) for d in (0, 1))
                keep("link", x.word, *claims)
        elif not keep("cover", "covers", own("covers", SENDER, t, stamp, size)):
            for (p, _, _), (part, _, word) in product(terms[1:], logs):
                worse, n = below(p, stamp), arithmetic(commit, "+", length(part))
                if keep("entries", word, disjunction(worse, own("has_entries", p, commit, part))):
                    is_whole = _is_led_and(p, at_most(_begun(p), n))
                    keep("length", "begun", disjunction(worse, is_whole))
                    keep("cover", "covers", disjunction(worse, own("covers", SENDER, t, p, n)))
                    keep("cover", "worse", own("covers", SENDER, t, shifted(p, 1), ZERO))

    def _sift_terms(self, sieve: Sieve, terms: list[Place], nodes: list[Place]) -> None:
        keep = sieve.keep_first
        if self._has_entry_terms:  # the facts say all that is needed of a last term
            is_doubted = self._samples.has_doubts and sieve.scope.origin == "message"
            last = [x for x in terms if field("last_term_in") in x.term.parts and not is_doubted]
            terms = [x for x in terms if x.term != STAMP and x not in last]
        for a, b in combinations(nodes, 2):
            keep("mode", "ends", equal(a.term, b.term), compare(a.term, "!=", b.term))
        for t, u in permutations(terms, 2):
            keep("term", f"{t.word}_below", below(t.term, u.term), at_most(t.term, u.term))
        for t in terms:
            keep("term", f"{t.word}_least", *(compare(t.term, x, self._first) for x in (">", ">=")))
            keep("leadership", f"{t.word}_led", is_among(t.term, field("led")))
        self._sift_supporters(sieve, terms, nodes)

    def _sift_supporters(self, sieve: Sieve, terms: list[Place], nodes: list[Place]) -> None:
        keep = sieve.keep_first
        for (t, _, _), (r, _, word) in product(terms[:1], nodes):
            if t != own("term_of", r):
                keep("term", f"{word}_has_term", at_most(t, own("term_of", r)))
            if r == SERVER:
                keep("leadership", "not_elected", compare(get("leader", t), "!=", r))
            if "owner_of" in self._meaning.expressions:
                keep("term", f"{word}_owns", equal(own("owner_of", t), r))
                continue
            if r != SERVER:
                keep("leadership", f"{word}_leads", equal(get("leader", t), r))
            for c in nodes:
                keep("vote", f"{word}_voted", equal(get("voted", tuple_of((r, t))), c.term))

    def _sift_indices(self, sieve: Sieve, indices: list[Place]) -> list[Place]:
        """Keep the bounds of indices, and return those that vary."""
        keep = sieve.keep_first
        indices = [x for x in indices if not keep("index", f"{x.word}_zero", equal(x.term, ZERO))]
        for x in indices:
            if not _is_length(x.term):
                claims = (compare(x.term, ">=", name(d)) for d in (1, 0, -1))
                keep("index", f"{x.word}_least", *claims)
        for x, y in permutations(indices, 2):
            is_fact = (x.term, y.term) == (COMMIT, length(LOG))
            is_bound = sieve.scope.message or _is_length(y.term)
            is_start = y.term.kind == "arithmetic" and y.term.parts[0] in (
                x.term,
                shifted(x.term, 1),
            )
            if is_bound and not is_fact and not is_start:
                claims = (at_most(shifted(x.term, d), y.term) for d in (1, 0, -1))
                keep("index", f"{x.word}_within", *claims)
        return indices

    def _sift_sequence(
        self, sieve: Sieve, place: Place, terms: list[Place], indices: list[Place]
    ) -> None:
        """Find the leader whose log a sequence is, or is a part of. Its last term may join the
        terms, and the end of a part replaces its length among the indices."""
        keep, log, word = sieve.keep_first, place.term, f"{place.word}_copied"
        size, last = length(log), Place(own("last_term_in", log), int, "last_term")
        starts = [shifted(i.term, d) for i in indices if i.term != size for d in (0, -1, 1)]
        is_found = sieve.always(equal(size, ZERO))
        if sieve.scope.message:
            keep("index", f"{place.word}_single", equal(size, ZERO), at_most(size, name(1)))
        for t in () if is_found else (*terms, last):
            if t is last and (is_found or not self._has_entry_terms):
                return
            if t is last:
                terms.append(last)
            if keep("entries", word, own("is_copy", t.term, log), own("shares", t.term, log, size)):
                is_found = True
                continue
            for i in starts:
                if keep("entries", word, own("has_entries", t.term, i, log)):
                    is_found, end = True, Place(arithmetic(i, "+", size), int, "end")
                    indices[:] = [end if x.term == size else x for x in indices]
                    if sieve.scope.origin == "node" and not sieve.scope.has_loop:
                        self._ends[end] = None
                    break

    def _sift_entries(self, sieve: Sieve, terms: list[Place], indices: list[Place]) -> None:
        keep, entry, scope = sieve.keep_first, self._meaning.entry, sieve.scope
        if scope.origin == "node" and not (self._has_entry_terms or scope.has_loop):
            keep("length", "begun", equal(get("begun", TERM), length(LOG)))
        indices, terms = _without_meant(indices), [x for x in terms if x.term != STAMP]
        for (t, _, _), (i, _, word) in product(terms, indices):
            if t != TERM and not scope.has_loop:
                claims = (own("reaches", t, shifted(i, d)) for d in (1, 0, -1))
                keep("length", f"{word}_reached", *claims)
                if not self._has_entry_terms:
                    claims = (_is_led_and(t, compare(i, x, _begun(t))) for x in ("==", ">="))
                    keep("length", f"{word}_begun", *claims)
        entries = [x for x in scope.places if x.type == entry]
        of_entries = {y.term for x in entries for y in parts_of(x)}
        for i, _, _ in indices:
            at = [(t.term, shifted(i, d)) for t in terms for d in (0, -1)]
            for e in entries or _assemble(entry, scope.places):
                keep("entries", f"{e.word}_led", *(own("has_entry", t, j, e.term) for t, j in at))
            for u, _, word in terms[1:] if self._has_entry_terms else ():
                claims = (disjunction(below(j, ZERO), own("has_term", t, j, u)) for t, j in at)
                if u not in of_entries and keep("entries", f"{word}_matches", *claims):
                    is_first = disjunction(compare(i, ">", ZERO), equal(u, ZERO))
                    keep("index", f"{word}_first", is_first)

    def _sift_branches(self, sieve: Sieve, terms: list[Place], indices: list[Place]) -> None:
        """A follower that answers another speaks of the leader that has made its last entry. That
        leader has the entry which was asked about, or it has dropped it. So a follower may commit
        only up to an entry of the term in which that was decided."""
        if sieve.scope.origin == "node":
            term = own("term_of_entry", item(LOG, shifted(COMMIT, -1)))
            is_own = conjunction(
                at_most(COMMIT, length(LOG)), own("is_committed_prefix", term, LOG, COMMIT)
            )
            if not sieve.scope.clauses[1:]:
                sieve.keep_first("commit", "on_branch", disjunction(at_most(COMMIT, ZERO), is_own))
            return
        for (t, u), i in product(permutations(terms[1:], 2), indices):
            j = shifted(i.term, -1)
            is_there, is_start = own("has_term", t.term, j, u.term), below(j, ZERO)
            if not sieve.always(disjunction(is_start, own("has_term", u.term, j, u.term))):
                continue
            if not sieve.keep_first(
                "entries", f"{u.word}_follows", disjunction(is_start, is_there)
            ):
                lacks = disjunction(at_most(t.term, u.term), _is_led_and(t.term, negate(is_there)))
                sieve.keep_first("branch", f"{u.word}_dropped", lacks)

    def _sift_acknowledgements(
        self, sieve: Sieve, terms: list[Place], indices: list[Place], nodes: list[Place]
    ) -> None:
        """An acknowledgement says what a server has held."""
        keep, indices = sieve.keep_first, _without_meant(indices)
        others = [x.term for x in nodes if x.term not in (SERVER, RECIPIENT)]
        for r, t, i in product(others, terms, indices):
            if t.term != STAMP:
                claims = (own("has_held", r, t.term, shifted(i.term, d)) for d in (1, 0))
                keep("ack", f"{i.word}_held", *claims)
        if self._samples.has_doubts and self._has_entry_terms:
            for (r, _, _), t, i in product(nodes, terms[:1], indices):
                if r != SERVER:
                    keep("match", f"{i.word}_matched", own("has_matched", r, t.term, i.term))
        is_bare = all(x.type is not int or x in terms for x in sieve.scope.clauses[-1].places)
        for r, t in product(others, terms[:1]) if is_bare and not self._has_entry_terms else ():
            keep("ack", "synced", _is_led_and(t.term, own("has_held", r, t.term, _begun(t.term))))

    def _sift_promises(
        self, sieve: Sieve, terms: list[Place], indices: list[Place], nodes: list[Place]
    ) -> None:
        """A promise says what a server has not held."""
        if sieve.scope.origin == "node" and sieve.always(IS_LEADER):
            return
        servers = [x.term for x in nodes if x.term != RECIPIENT]
        for r, (t, p), n in product(servers, permutations(terms, 2), indices):
            if r == SERVER and (sieve.scope.has_loop or not _without_meant([p, n])):
                continue
            if all(sieve.always(at_most(u.term, t.term)) for u in terms):
                claims = (own("covers", r, t.term, p.term, shifted(n.term, d)) for d in (0, 1))
                sieve.keep_first("cover", "covers", *claims)

    def _sift_commits(
        self, sieve: Sieve, terms: list[Place], indices: list[Place], logs: list[Place]
    ) -> list[Place]:
        """Keep what is known to be committed, and return those indices."""
        keep, origin, found = sieve.keep_first, sieve.scope.origin, list[Place]()
        for i in _without_meant(indices):
            ends = [shifted(i.term, d) for d in (1, 0)]
            for t in terms:
                claims = (own("is_committed", t.term, n) for n in ends)
                if origin != "output" and keep("commit", f"{i.word}_committed", *claims):
                    found.append(i)
                for log in logs:
                    claims = (own("is_committed_prefix", t.term, log.term, n) for n in ends)
                    keep("commit", f"{log.word}_committed", *claims)
            if origin in ("output", "message") or i.term == variable("k"):
                self._sift_applied(sieve, shifted(i.term, -1))
                self._sift_applied(sieve, i.term)
        return found

    def _sift_applied(self, sieve: Sieve, j: Term) -> None:
        """Find the place that has the committed entry at a position, or else parts of that."""
        entry, (u, d) = self._meaning.entry, variables("ud")
        parts = parts_of(Place(item(item(field("led"), u), j), entry, ""))
        is_decided = at_most(ZERO, j), at_most(j, d), own("reaches", u, shifted(d, 1))
        for part, x in product(parts, sieve.scope.places):
            if part.type | None == x.type | None:
                same = conjunction(*is_decided, equal(part.term, x.term))
                claim = fold("any", same, loop(tuple_of((u, d)), field("decided")))
                if sieve.keep_first("commit", "committed", claim) and part.type == entry:
                    return


def _begun(term: Term) -> Term:
    return get("begun", term, ZERO)


def _is_led_and(term: Term, claim: Term) -> Term:
    return conjunction(is_among(term, field("led")), claim)


def _is_length(number: Term) -> bool:
    """Whether a number is a length, or the end of a part that starts at one."""
    if number.kind == "arithmetic":
        return _is_length(number.parts[0])
    return number == length(number.parts[-1]) if number.parts else False


def _assemble(kind: Any, places: list[Place]) -> Iterator[Place]:
    """Yield the records that a recipient can make of some places."""
    parts = [x for x in parts_of(Place(ENTRY, kind, "")) if x.term.parts == (ENTRY,)]
    choices = ([y.term for y in places if y.type in (x.type, *alternatives(x.type))] for x in parts)
    for arguments in product(*choices) if parts else ():
        yield Place(call(kind.__name__, *arguments), kind, "entry")


def _without_meant(places: list[Place]) -> list[Place]:
    return [x for x in places if x.term not in MEANT]
