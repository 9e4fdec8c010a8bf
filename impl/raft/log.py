"""A server's log: entries counted from 1, of which a prefix may have been compacted.

**Book** ``docs/book/01_state.md``. **Proof** ``proofs/impl/raft.py``, above all ``log_backed``.
"""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from .configuration import Configuration

__all__ = ["Command", "Entry", "Index", "Log", "Payload", "Term", "parting"]

Term = int
"""Terms count up from 0, in which all servers start and nobody leads."""

Index = int
"""A position in a log. Index 0 comes before the first entry, and has term 0."""

Command = bytes
"""A client's command for the state machine, which is opaque to the protocol. In the proof, a sort
stands for it."""

Data = bytes
"""A snapshot of the state machine, or a part of one, which is opaque to the protocol. In the proof,
a contract stands for it."""

Payload = Command | Configuration | None
"""The content of an entry. None is the no-op with which a leader begins its term (8)."""


class Entry(Struct, frozen=True):
    """One entry of the log, with the term of the leader that appended it."""

    term: Term
    payload: Payload


SIZE = 32
"""The number of entries in one piece of a log."""

GONE = Entry(0, None)
"""The placeholder for a compacted entry in a piece that still holds other entries."""

Piece = tuple[Entry, ...]


class Log(Struct, frozen=True):
    """An immutable log of the entries after index ``base``, whose entry had the term ``base_term``.

    **Shapes** The entry at index n is in piece (n - 1) // SIZE, counted from the piece of the first
    remaining entry. The pieces in ``full`` have SIZE entries each, and ``last`` has fewer. So equal
    logs are equal structures.

    **Cost** Reading is O(1). A change copies ``last``, and at most once per SIZE entries the tuple
    of pieces, but no other entry.

    In the proof, a contract stands for it, which keeps the rules for matching entries.
    """

    base: Index = 0
    base_term: Term = 0
    full: tuple[Piece, ...] = ()
    last: Piece = ()

    @property
    def offset(self) -> int:
        """The number of pieces that have been compacted."""
        return self.base // SIZE

    @property
    def last_index(self) -> Index:
        return (self.base // SIZE + len(self.full)) * SIZE + len(self.last)

    @property
    def last_term(self) -> Term:
        return self.term_at(self.last_index)

    @property
    def entries(self) -> tuple[Entry, ...]:
        """All remaining entries. **Cost** O(n)."""
        return tuple(self.between(self.base, self.last_index))

    def at(self, n: Index) -> Entry:
        """Return the entry at index n. **Errors** IndexError if there is none."""
        if n > self.base:
            piece, full = (n - 1) // SIZE - self.base // SIZE, self.full
            try:
                return (self.last if piece == len(full) else full[piece])[(n - 1) % SIZE]
            except IndexError:
                pass
        raise IndexError(f"no entry at index {n}: the log has {self.base + 1}..{self.last_index}")

    def term_at(self, n: Index) -> Term:
        """Return the term of the entry at index n. **Errors** IndexError if it is not known."""
        return self.base_term if n == self.base else self.at(n).term

    def holds(self, n: Index, term: Term) -> bool:
        """Whether the entry at index n has this term. A compacted entry always matches, because it
        was committed, so the asking server has the same one."""
        return n < self.base or (n <= self.last_index and self.term_at(n) == term)

    def between(self, n: Index, m: Index) -> Iterator[Entry]:
        """Yield the entries after index n up to m, which must be in the log."""
        if n >= self.base:
            first, last = (self.base // SIZE + len(self.full)) * SIZE, self.last
            if first <= n <= m <= first + len(last):  # as for nearly all new entries
                return iter(last[n - first : m - first])
        return map(self.at, range(n + 1, m + 1))

    def after(self, n: Index, most: int, most_bytes: int) -> tuple[Entry, ...]:
        """Return as many entries after index n as the limits allow, but at least one if any
        exists."""
        if most == 1 and n < self.last_index:
            return (self.at(n + 1),)
        found: list[Entry] = []
        size = 0
        for entry in self.between(n, min(n + most, self.last_index)):
            payload = entry.payload
            size += len(payload) if isinstance(payload, bytes) else 0
            if found and size > most_bytes:
                break
            found.append(entry)
        return tuple(found)

    def batches(
        self, n: Index, count: int, most: int, most_bytes: int
    ) -> list[tuple[Index, tuple[Entry, ...]]]:
        """Split the entries after index n as :meth:`after` does. Return the first ``count``
        batches, each with the index before it."""
        found: list[tuple[Index, tuple[Entry, ...]]] = []
        last = self.last_index
        while n < last and len(found) < count:
            entries = self.after(n, most, most_bytes)
            found.append((n, entries))
            n += len(entries)
        return found

    def with_entries(self, n: Index, new: tuple[Entry, ...]) -> Log:
        """Return the log with everything after index n replaced by these entries.

        **Errors** IndexError if index n is neither in the log nor its base.
        """
        if n == self.last_index and len(self.last) + len(new) < SIZE:
            return Log(self.base, self.base_term, self.full, self.last + new)
        if not self.base <= n <= self.last_index:
            raise IndexError(f"nothing can follow index {n} in {self.base}..{self.last_index}")
        whole, rest = divmod(n, SIZE)
        whole -= self.base // SIZE
        full = self.full
        if whole < len(full):
            last = full[whole][:rest] + new
            full = full[:whole]
        else:
            last = self.last[:rest] + new
        if len(last) >= SIZE:
            ends = range(SIZE, len(last) + 1, SIZE)
            full += tuple(last[end - SIZE : end] for end in ends)
            last = last[ends[-1] :]
        return Log(self.base, self.base_term, full, last)

    def compacted(self, n: Index, term: Term) -> Log:
        """Return the log compacted up to index n, whose entry had this term. Later entries are kept
        only if the log contains that entry."""
        if n <= self.base:
            return self
        if not self.holds(n, term):
            return Log(n, term, (), (GONE,) * (n % SIZE))
        whole, rest = divmod(n, SIZE)
        whole -= self.base // SIZE
        if whole < len(self.full):
            full = self.full[whole:]
            if rest:
                full = ((GONE,) * rest + full[0][rest:], *full[1:])
            return Log(n, term, full, self.last)
        return Log(n, term, (), (GONE,) * rest + self.last[rest:])

    def first_conflict(self, n: Index, new: tuple[Entry, ...]) -> Index | None:
        """Return the first index after n at which this log lacks the entry of ``new``, or None. By
        the Log Matching property, index and term identify an entry (5.3)."""
        for i, entry in enumerate(new, n + 1):
            if not self.holds(i, entry.term):
                return i
        return None

    def last_up_to(self, n: Index, term: Term) -> Index:
        """Return the last index up to n whose entry has at most this term. If the log begins after
        n, return n. Terms never decrease along a log.

        **Cost** One lookup for each entry of a later term.
        """
        n = min(n, self.last_index)
        while n > self.base and self.at(n).term > term:
            n -= 1
        return n


def changed_after(old: Log, new: Log) -> Index | None:
    """Return the index after which two logs with one base differ, or None if they are equal. In the
    proof, a contract stands for it."""
    if old is new:
        return None
    n = parting(old, new)
    return n if n < new.last_index or n < old.last_index else None


def parting(old: Log, new: Log) -> Index:
    """Return the last index of the common prefix of two logs.

    **Cost** If one log extends the other, one comparison for each entry of one piece.
    """
    if old.base == new.base and (new.full is old.full or new.full[: len(old.full)] == old.full):
        follows = new.last if len(new.full) == len(old.full) else new.full[len(old.full)]
        if follows[: len(old.last)] == old.last:
            return old.last_index
    n = max(old.base, new.base)
    last = min(old.last_index, new.last_index)
    while n < last and old.at(n + 1) == new.at(n + 1):
        n += 1
    return n
