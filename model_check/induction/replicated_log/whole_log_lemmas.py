"""The local lemmas of leaders that take over a whole log."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property
from itertools import combinations, permutations, product
from typing import Any

from ....spec.lang.stored_types import alternatives, nested_types
from .candidates import Samples, Scope, Sieve, shifted
from .places import (
    Clause,
    Place,
    element_of,
    loops_over,
    mode_pairs_of,
    modes_of,
    parts_of,
    present,
)

__all__ = ["add_whole_log_candidates"]


def add_whole_log_candidates(samples: Samples) -> None:
    """Add the local lemmas that the samples satisfy."""
    enumerator = _Enumerator(samples)
    for scope in enumerator.list_scopes():
        enumerator.sift(scope)


class _Enumerator:
    def __init__(self, samples: Samples) -> None:
        self._samples, self._subject = samples, samples.subject
        self._meaning = meaning = samples.history.meaning
        self._id, self._first = samples.subject.types.id, meaning.names["FIRST"]
        self._has_entry_terms = "term_of_entry" in meaning.expressions
        self._kinds: dict[tuple[object, str], tuple[bool, bool]] = {}
        for _, states in samples.states:
            for x in states:
                x.highest_term = max(x.term_of(s) for s in x.nodes if type(s) is self._id)
                x.longest_log = max(map(len, x.led.values()))

    # ---------------------------------------------------------------------------------- scopes
    def _meant(self, node: str) -> tuple[Place, ...]:
        kinds = {"term": int, "stamp": int, "log": list[self._meaning.entry], "commit": int}  # type: ignore[name-defined]  # made at run time
        return tuple(Place(f"self.{x}_of({node})", kind, x) for x, kind in kinds.items())

    def _modes(self) -> list[Place]:
        """Return the modes of a node, with that of a leader first."""
        leads = self._meaning.expressions["is_leader"]
        modes = [Place("self.is_leader(s)", bool, "leader")]
        modes += [x for x in modes_of(self._subject.places_with_modes()) if x.text != leads]
        if not self._has_entry_terms:
            for order, word in (("==", "current"), ("<", "stale")):
                modes.append(Place(f"self.stamp_of(s) {order} self.term_of(s)", bool, word))
        return modes

    def _loops(self, places: list[Place]) -> list[Clause]:
        others = (x for x in places if element_of(x.type) != self._meaning.entry)
        loops = [y for x in others for y in loops_over(x)]
        flagged = ((x, y) for x in loops for y in x.places if y.type is bool)
        return [*loops, *(x._replace(text=f"{x.text} if {y.text}") for x, y in flagged)]

    def _pairs(self, places: list[Place]) -> list[tuple[Place, Place]]:
        return [*mode_pairs_of(places)] if self._samples.has_doubts else []

    def _is_report(self, scope: Scope) -> bool:
        """Whether a message has no entries, and so may only say where its sender's log ends."""
        return not any(self._meaning.entry in nested_types(x.type) for x in scope.places)

    def _list_learner_scopes(self) -> Iterator[Scope]:
        """Of a node of another role, it only matters what it takes for committed."""
        subject = self._subject
        for role, sort in zip(subject.roles, subject.sorts, strict=True):
            if role is not subject.node:
                own = subject.places_with_modes(role=role)
                node = Scope("learner", (Clause(f"for s in {sort.__name__}", "learner", (*own,)),))
                yield from map(node.narrowed, [None, *(y for x in own for y in loops_over(x))])

    def list_scopes(self) -> Iterator[Scope]:
        """Yield each scope after the wider ones."""
        meant = self._meaning.expressions.values()
        own = [x for x in self._subject.places_with_modes() if x.text not in meant]
        places = (Place("s", self._id, "node"), *self._meant("s"), *own)
        node = Scope("node", (Clause(f"for s in {self._subject.id}", "node", places),))
        options = [None, *filter(None, map(present, own))]
        leading, *others = self._modes()
        for loop, option in product([None, *self._loops(own)], options):
            # What a former leader has left in a collection is seldom refuted by a sample.
            for mode in (leading, None, *others) if loop else (None, leading, *others):
                yield node.where(mode).narrowed(option, loop)
            yield from (node.where(*x).narrowed(option, loop) for x in self._pairs(own))
        yield from self._list_learner_scopes()
        for scope in (*self._samples.message_scopes(), *self._samples.output_scopes()):
            modes: list[tuple[Place, ...]] = [(x,) for x in modes_of(scope.places)] or [()]
            modes += mode_pairs_of(scope.places)
            options = [*filter(None, map(present, scope.places))]
            for flags, option in product(modes, [None, *options]):
                yield scope.where(*flags).narrowed(option)
            terms = [x for x in scope.places if self._kinds.get((scope.message, x.text), [0])[0]]
            ends = {x.type for x in scope.clauses[0].places}
            if scope.origin == "message" and terms and ends == {self._id}:
                for a, b in combinations(terms[:3], 2) if self._is_report(scope) else ():
                    yield scope.where(Place(f"{a.text} == {b.text}", bool, "current"))
                for flags, end in product(modes, "ab"):
                    same = f"if {terms[0].text} == self.term_of({end})"
                    link = Clause(same, "from" if end == "a" else "to", self._meant(end)[1:])
                    linked = Scope("link", scope.where(*flags).clauses, scope.message).narrowed(
                        link
                    )
                    its = self._subject.places_with_modes(variable=end)
                    yield from map(linked.where, modes_of(its))
                    yield from (linked.where(*x) for x in self._pairs(its))

    # ---------------------------------------------------------------------------------- claims
    def sift(self, scope: Scope) -> None:
        places, entry = scope.places, self._meaning.entry
        logs = [x for x in places if element_of(x.type) == entry]
        numbers = [x for x in places if x.type is int]
        sequences = [x for x in places if element_of(x.type) is not None]
        lengths = [Place(f"len({x.text})", int, f"{x.word}_length") for x in sequences]
        sieve = Sieve(self._samples, scope, [x.text for x in (*numbers, *lengths)])
        if sieve.is_empty:
            if scope.origin == "message":
                sieve.keep_first("mode", "never_sent", "False")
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
                sieve.keep_first("leadership", "leads", f"self.leader.get({t.text}) == s")
            self._sift_commits(sieve, [*self._meant("s")[:1]], indices, logs)
            return
        for log in _without_meant(logs):
            if scope.has_loop and log not in scope.clauses[-1].places:
                continue
            self._sift_sequence(sieve, log, terms, indices)
        terms, indices = sieve.distinct("term", terms), sieve.distinct("index", indices)
        if any(x.text == "if self.is_leader(s)" for x in scope.clauses):
            for test in self._meaning.expressions["is_leader"].split(" and "):
                self._samples.note(scope, test)
        sieve.keep_modes()
        self._sift_terms(sieve, terms, nodes)
        indices = self._sift_indices(sieve, indices)
        commits = self._sift_commits(sieve, terms, indices, logs)
        for i, r in product(commits, nodes):
            sieve.keep_first("index", f"{r.word}_commit", f"{i.text} <= self.commit_of({r.text})")
        self._sift_entries(sieve, terms, indices)
        self._sift_reports(sieve, terms, indices, nodes)

    def _kind_of(self, sieve: Sieve, x: Place) -> tuple[bool, bool]:
        """Return whether an int may be a term, and whether it may be an index."""
        owner = next(y.text for y in sieve.scope.clauses if x in y.places)
        key = sieve.scope.message or owner, x.text
        if x.text.startswith(("self.term_of(", "self.stamp_of(", "self.commit_of(")):
            return x.word != "commit", x.word == "commit"
        if key not in self._kinds:
            is_term = sieve.always(f"{x.text} <= self.highest_term + 1")  # as in a pre-vote
            is_index = sieve.always(f"{x.text} <= self.longest_log + 1")
            if is_term and sieve.scope.message and x.text in self._term_fields:
                is_index = False
            self._kinds[key] = is_term and not is_index, is_index
        return self._kinds[key]

    @cached_property
    def _term_fields(self) -> set[str]:
        """The fields that are too large for an index in some class of messages. In a rare class,
        the samples may not show that."""
        found = set[str]()
        for scope in self._samples.message_scopes():
            numbers = [x.text for x in scope.places if x.type is int]
            sieve = Sieve(self._samples, scope, numbers)
            found.update(x for x in numbers if not sieve.always(f"{x} <= self.longest_log + 1"))
        return found

    def _sift_link(
        self, sieve: Sieve, terms: list[Place], indices: list[Place], logs: list[Place]
    ) -> None:
        """A request for a vote describes its sender's log. A vote approves its recipient's, or
        has a better one from the recipient's commit index on."""
        stamp, log, commit = (x.text for x in sieve.scope.clauses[-2].places)
        keep, end, t, length = sieve.keep_first, log[-2], terms[0].text, f"len({log})"
        if not sieve.always(f"self.leader.get({t}) != {end}"):
            return
        if end == "a":
            for x in terms[1:]:
                keep("link", x.word, f"{x.text} == {stamp}")
            for x in (x for x in indices if x.text not in (length, commit)):
                keep(
                    "link",
                    x.word,
                    *(f"{shifted(x, d)} == {n}" for n in (length, commit) for d in (0, 1)),
                )
        elif not keep("cover", "covers", f"self.covers(a, {t}, {stamp}, {length})"):
            for (p, _, _), (part, _, word) in product(terms[1:], logs):
                worse, n = f"{p} < {stamp}", f"{commit} + len({part})"
                if keep("entries", word, f"{worse} or self.has_entries({p}, {commit}, {part})"):
                    keep(
                        "length",
                        "begun",
                        f"{worse} or {p} in self.led and self.begun.get({p}, 0) <= {n}",
                    )
                    keep("cover", "covers", f"{worse} or self.covers(a, {t}, {p}, {n})")
                    keep("cover", "worse", f"self.covers(a, {t}, {p} + 1, 0)")

    def _sift_terms(self, sieve: Sieve, terms: list[Place], nodes: list[Place]) -> None:
        keep = sieve.keep_first
        if self._has_entry_terms:  # the facts say all that is needed of a last term
            terms = [
                x for x in terms if x.text != "self.stamp_of(s)" and "last_term_in" not in x.text
            ]
        for a, b in combinations(nodes, 2):
            keep("mode", "ends", f"{a.text} == {b.text}", f"{a.text} != {b.text}")
        for t, u in permutations(terms, 2):
            keep("term", f"{t.word}_below", f"{t.text} < {u.text}", f"{t.text} <= {u.text}")
        for t in terms:
            keep("term", f"{t.word}_least", *(f"{t.text} {x} {self._first}" for x in (">", ">=")))
            keep("leadership", f"{t.word}_led", f"{t.text} in self.led")
        self._sift_supporters(sieve, terms, nodes)

    def _sift_supporters(self, sieve: Sieve, terms: list[Place], nodes: list[Place]) -> None:
        keep = sieve.keep_first
        for (t, _, _), (r, _, word) in product(terms[:1], nodes):
            if t != f"self.term_of({r})":
                keep("term", f"{word}_has_term", f"{t} <= self.term_of({r})")
            leader = f"self.leader.get({t})"
            if r == "s":
                keep("leadership", "not_elected", f"{leader} != s")
            if "owner_of" in self._meaning.expressions:
                keep("term", f"{word}_owns", f"self.owner_of({t}) == {r}")
                continue
            if r != "s":
                keep("leadership", f"{word}_leads", f"{leader} == {r}")
            for c in nodes:
                keep("vote", f"{word}_voted", f"self.voted.get(({r}, {t})) == {c.text}")

    def _sift_indices(self, sieve: Sieve, indices: list[Place]) -> list[Place]:
        """Keep the bounds of indices, and return those that vary."""
        keep = sieve.keep_first
        indices = [x for x in indices if not keep("index", f"{x.word}_zero", f"{x.text} == 0")]
        for x in indices:
            if not x.text.startswith("len("):
                keep("index", f"{x.word}_least", *(f"{x.text} >= {d}" for d in (1, 0, -1)))
        for x, y in permutations(indices, 2):
            is_fact = (x.text, y.text) == ("self.commit_of(s)", "len(self.log_of(s))")
            is_bound = sieve.scope.message or y.text.startswith("len(")
            if is_bound and not is_fact and not y.text.startswith(f"{x.text} + "):
                keep(
                    "index",
                    f"{x.word}_within",
                    *(f"{shifted(x, d)} <= {y.text}" for d in (1, 0, -1)),
                )
        return indices

    def _sift_sequence(
        self, sieve: Sieve, place: Place, terms: list[Place], indices: list[Place]
    ) -> None:
        """Find the leader whose log a sequence is, or is a part of. Its last term may join the
        terms, and the end of a part replaces its length among the indices."""
        keep, log, word = sieve.keep_first, place.text, f"{place.word}_copied"
        length = next(x for x in indices if x.text == f"len({log})")
        last = Place(f"self.last_term_in({log})", int, "last_term")
        starts = [shifted(i, d) for i in indices if i != length for d in (0, -1, 1)]
        is_found = sieve.always(f"len({log}) == 0")
        if sieve.scope.message:
            keep("index", f"{place.word}_single", f"len({log}) == 0", f"len({log}) <= 1")
        for t in () if is_found else (*terms, last):
            if t is last and (is_found or not self._has_entry_terms):
                return
            if t is last:
                terms.append(last)
            whole = f"self.is_copy({t.text}, {log})", f"self.shares({t.text}, {log}, len({log}))"
            if keep("entries", word, *whole):
                is_found = True
                continue
            for i in starts:
                if keep("entries", word, f"self.has_entries({t.text}, {i}, {log})"):
                    is_found, end = True, Place(f"{i} + len({log})", int, "end")
                    indices[:] = [end if x == length else x for x in indices]
                    break

    def _sift_entries(self, sieve: Sieve, terms: list[Place], indices: list[Place]) -> None:
        keep, entry = sieve.keep_first, self._meaning.entry
        if sieve.scope.origin == "node" and not (self._has_entry_terms or sieve.scope.has_loop):
            keep("length", "begun", "self.begun.get(self.term_of(s)) == len(self.log_of(s))")
        indices = _without_meant(indices)
        terms = [x for x in terms if x.text != "self.stamp_of(s)"]
        for (t, _, _), i in product(terms, indices):
            if t != "self.term_of(s)" and not sieve.scope.has_loop:
                keep(
                    "length",
                    f"{i.word}_reached",
                    *(f"self.reaches({t}, {shifted(i, d)})" for d in (1, 0, -1)),
                )
                claims = (
                    f"{t} in self.led and {i.text} {x} self.begun.get({t}, 0)" for x in ("==", ">=")
                )
                if not self._has_entry_terms:
                    keep("length", f"{i.word}_begun", *claims)
        for i in indices:
            at = [(t.text, shifted(i, d)) for t in terms for d in (0, -1)]
            entries = [x for x in sieve.scope.places if x.type == entry]
            for e in entries or _assemble(entry, sieve.scope.places):
                keep(
                    "entries",
                    f"{e.word}_led",
                    *(f"self.has_entry({t}, {j}, {e.text})" for t, j in at),
                )
            for u in terms[1:] if self._has_entry_terms else ():
                if not any(u.text.startswith(f"{e.text}.") for e in entries):
                    claims = (f"{j} < 0 or self.has_term({t}, {j}, {u.text})" for t, j in at)
                    if keep("entries", f"{u.word}_matches", *claims):
                        keep("index", f"{u.word}_first", f"{i.text} > 0 or {u.text} == 0")

    def _sift_reports(
        self, sieve: Sieve, terms: list[Place], indices: list[Place], nodes: list[Place]
    ) -> None:
        """An acknowledgement says what a server has held, and a promise what it has not."""
        keep = sieve.keep_first
        others = [x for x in nodes if x.text not in ("s", "b")]
        for r, t, i in product(others, terms, _without_meant(indices)):
            if t.text != "self.stamp_of(s)":
                claims = (f"self.has_held({r.text}, {t.text}, {shifted(i, d)})" for d in (1, 0))
                keep("ack", f"{i.word}_held", *claims)
        if self._samples.has_doubts and self._has_entry_terms:
            for r, t, i in product(nodes, terms[:1], _without_meant(indices)):
                if r.text != "s":
                    keep(
                        "match",
                        f"{i.word}_matched",
                        f"self.has_matched({r.text}, {t.text}, {i.text})",
                    )
        for r, t in product(others, terms[:1]):
            if not self._has_entry_terms and all(
                x.type is not int or x in terms for x in sieve.scope.clauses[-1].places
            ):
                held = f"self.has_held({r.text}, {t.text}, self.begun.get({t.text}, 0))"
                keep("ack", "synced", f"{t.text} in self.led and {held}")
        if sieve.scope.origin == "node" and sieve.always("self.is_leader(s)"):
            return
        for r, (t, p), n in product(
            [x for x in nodes if x.text != "b"], permutations(terms, 2), indices
        ):
            is_fact = r.text == "s" and not _without_meant([p, n])
            if is_fact or (r.text == "s" and sieve.scope.has_loop):
                continue
            if all(sieve.always(f"{u.text} <= {t.text}") for u in terms):
                claims = (
                    f"self.covers({r.text}, {t.text}, {p.text}, {shifted(n, d)})" for d in (0, 1)
                )
                keep("cover", "covers", *claims)

    def _sift_commits(
        self, sieve: Sieve, terms: list[Place], indices: list[Place], logs: list[Place]
    ) -> list[Place]:
        """Keep what is known to be committed, and return those indices."""
        keep, entry, found = sieve.keep_first, self._meaning.entry, list[Place]()
        is_output = sieve.scope.origin == "output"
        for i in _without_meant(indices):
            ends = [shifted(i, d) for d in (1, 0)]
            for t in terms:
                claims = (f"self.is_committed({t.text}, {n})" for n in ends)
                if not is_output and keep("commit", f"{i.word}_committed", *claims):
                    found.append(i)
                for log in logs:
                    claims = (f"self.is_committed_prefix({t.text}, {log.text}, {n})" for n in ends)
                    keep("commit", f"{log.word}_committed", *claims)
            is_applied = is_output or i.text == "k" or sieve.scope.origin == "message"
            for j in (shifted(i, -1), i.text) if is_applied else ():
                parts = parts_of(Place(f"self.led[u][{j}]", entry, ""))
                for part, x in product(parts, sieve.scope.places):
                    same = f"self.reaches(u, d + 1) and {part.text} == {x.text}"
                    claim = f"any(0 <= {j} <= d and {same} for u, d in self.decided)"
                    if (
                        part.type | None == x.type | None
                        and keep("commit", "committed", claim)
                        and part.type == entry
                    ):
                        break
        return found


def _assemble(kind: Any, places: list[Place]) -> Iterator[Place]:
    """Yield the records that a recipient can make of some places."""
    parts = [x for x in parts_of(Place("", kind, "")) if x.text.count(".") == 1]
    choices = ([y.text for y in places if y.type in (x.type, *alternatives(x.type))] for x in parts)
    for arguments in product(*choices) if parts else ():
        yield Place(f"{kind.__name__}({', '.join(arguments)})", kind, "entry")


def _without_meant(places: list[Place]) -> list[Place]:
    """Leave out a node's own term, stamp, log and commit index, of which the facts speak."""
    return [x for x in places if not re.fullmatch(r"(len\()?self\.\w+_of\(s\)\)?", x.text)]
