"""Why replicated logs are safe: no leader can be the first to drop a chosen entry.

A server *holds* position i of term u if it stores what the leader of u has there, before it enters
a later term. A later term *drops* that entry if its leader takes over the position without it.

**Theorem** Let each election quorum meet each commit quorum. Then two facts, `chosen_held` and
`drops_excused`, imply `chosen_kept`: no term drops a chosen entry.

**Proof** Take the first term that does. No earlier one has, so no member of its election quorum has
held the entry. But a commit quorum has held it, and the two have a member in common.

**Source** This is the argument of L. Lamport, "Paxos Made Simple" (2001), section 2.2, and of D.
Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014),
section 5.4.3.
"""

from __future__ import annotations

from abc import abstractmethod
from typing import TypeAlias

from ...spec.lang import Set, Sort, invariant

Term: TypeAlias = int  # or any other total order
Position: TypeAlias = int  # or any sort of slots


class Id(Sort):
    """A server."""


class LogTheorem:
    """The theorem, for any history that defines these methods."""

    held: Set[tuple[Id, Term, Position]]  # a server, a term, a position

    @abstractmethod
    def is_election_quorum(self, servers: frozenset[Id]) -> bool: ...
    @abstractmethod
    def is_commit_quorum(self, servers: frozenset[Id]) -> bool: ...
    @abstractmethod
    def led_terms(self) -> frozenset[Term]: ...
    @abstractmethod
    def chosen(self) -> frozenset[tuple[Term, Position]]: ...
    @abstractmethod
    def drops(self, t: Term, u: Term, i: Position) -> bool: ...

    def is_held_by_quorum(self, u: Term, i: Position) -> bool:
        return self.is_commit_quorum(frozenset(s for s in Id if (s, u, i) in self.held))

    def is_dropped_before(self, t: Term, u: Term, i: Position) -> bool:
        return any(u < w < t and self.drops(w, u, i) for w in self.led_terms())

    @invariant
    def chosen_held(self) -> bool:
        """A commit quorum has held each chosen entry."""
        return all(self.is_held_by_quorum(u, i) for u, i in self.chosen())

    @invariant
    def drops_excused(self) -> bool:
        """The first term to drop an entry has an election quorum that has never held it."""
        return all(
            self.is_election_quorum(frozenset(s for s in Id if (s, u, i) not in self.held))
            for u, i in self.chosen()
            for t in self.led_terms()
            if u < t and self.drops(t, u, i) and not self.is_dropped_before(t, u, i)
        )

    @invariant
    def no_first_drop(self) -> bool:
        """No term is the first to drop a chosen entry."""
        return all(
            min((t for t in self.led_terms() if u < t and self.drops(t, u, i)), default=u) == u
            for u, i in self.chosen()
        )

    @invariant
    def chosen_kept(self) -> bool:
        """No term drops a chosen entry."""
        return all(
            not self.drops(t, u, i) for u, i in self.chosen() for t in self.led_terms() if u < t
        )
