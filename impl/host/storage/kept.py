"""The durable state of one core: its typed records in a store, and the state that they accumulate
to.

A host opens this once and passes the state to the core's recovery function. From then on it passes
the record of each ``Persist`` effect, in order. Later effects wait for ``sync``, which makes the
records of any number of steps durable at once (group commit).
"""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Generic, TypeVar

from msgspec import msgpack

from .failures import Damaged
from .files import Files
from .owner import Owner
from .store import SEGMENT_BYTES, Recovered, Store

if TYPE_CHECKING:
    from concurrent.futures import Executor, Future

__all__ = ["SNAPSHOT_BYTES", "Format", "Kept"]

Durable = TypeVar("Durable")
Record = TypeVar("Record")
T = TypeVar("T")

SNAPSHOT_BYTES = 4 * 1024 * 1024
"""A snapshot is taken when the records since the last one exceed both this size and the size of the
state. Total writes are thus at most about twice the size of the records."""


class Format(Generic[Durable, Record]):
    """The storage format of a core.

    ``blank`` is its state on an empty disk, ``record`` the class of its records, and ``written``
    the function that applies a record to a state.
    """

    def __init__(
        self, blank: Durable, record: type[Record], written: Callable[[Durable, Record], Durable]
    ) -> None:
        self.blank, self.written = blank, written
        self._record = msgpack.Decoder(record)
        self._durable = msgpack.Decoder(type(blank))
        self._encode = msgpack.Encoder().encode

    def packed(self, what: Durable | Record) -> bytes:
        """Serialise a state or a record."""
        return self._encode(what)

    def record(self, data: bytes) -> Record:
        """Decode a record. **Errors** ValueError if it is invalid or has unknown fields."""
        return self._verify_round_trip(self._record.decode(data), data)

    def durable(self, data: bytes) -> Durable:
        """Decode a state. **Errors** ValueError, as for :meth:`record`."""
        return self._verify_round_trip(self._durable.decode(data), data)

    def _verify_round_trip(self, found: T, data: bytes) -> T:
        """Reject data that does not re-encode to the same bytes. The decoder skips unknown fields,
        and a skipped field could be a vote."""
        if self._encode(found) != data:
            raise ValueError("there is more in it than is read, or less")
        return found


class Kept(Generic[Durable, Record]):
    """The durable state of one core. ``state`` includes all persisted records, also the unsynced
    ones. If a host sets the executor ``aside``, snapshots are written there in the background.

    **Errors** The store's StorageFailure; the host must then stop.
    """

    def __init__(
        self,
        form: Format[Durable, Record],
        store: Store,
        found: Recovered,
        snapshot_bytes: int = SNAPSHOT_BYTES,
    ) -> None:
        """**Errors** Damaged if the data is intact but not in this format, which means that another
        version of the program wrote it."""
        self.form, self.store, self.snapshot_bytes = form, store, snapshot_bytes
        state = form.blank
        try:
            if found.snapshot is not None:
                state = form.durable(found.snapshot)
            for data in found.records:
                state = form.written(state, form.record(data))
        except ValueError as error:
            raise Damaged("records", 0, f"these are of another program: {error}") from error
        self.state = state
        self.aside: Executor | None = None
        self._writing: Future[None] | None = None
        self._state_bytes = len(found.snapshot or b"")
        self._bytes = sum(map(len, found.records))

    @classmethod
    def create(
        cls,
        form: Format[Durable, Record],
        files: Files,
        identity: bytes,
        *,
        segment_bytes: int = SEGMENT_BYTES,
        snapshot_bytes: int = SNAPSHOT_BYTES,
        owner: Owner | None = None,
    ) -> Kept[Durable, Record]:
        """Create the store of a new server. **Errors** StorageFailure if one exists."""
        store = Store.create(files, identity, segment_bytes, owner)
        return cls(form, store, Recovered(0, None, ()), snapshot_bytes)

    @classmethod
    def open(
        cls,
        form: Format[Durable, Record],
        files: Files,
        identity: bytes,
        *,
        segment_bytes: int = SEGMENT_BYTES,
        snapshot_bytes: int = SNAPSHOT_BYTES,
        owner: Owner | None = None,
    ) -> Kept[Durable, Record]:
        """Open the store of a server that has run before. **Errors** Damaged, StorageFailure."""
        store, found = Store.open(files, identity, segment_bytes, owner)
        return cls(form, store, found, snapshot_bytes)

    def persist(self, record: Record) -> None:
        """Queue a record for the next sync."""
        data = self.form.packed(record)
        self.store.append(data)
        self._bytes += len(data)
        self.state = self.form.written(self.state, record)

    def sync(self) -> None:
        """Make all persisted records durable."""
        self.store.sync()
        if self._bytes >= max(self.snapshot_bytes, self._state_bytes):
            self._take_snapshot()

    def rewrite(self, record: Record, meanwhile: Record) -> None:
        """Persist a record that makes up most of the state by writing only a snapshot, not both.

        ``meanwhile`` is logged in its place, and applies until the snapshot is written
        (:meth:`wait`).
        """
        state = self.form.written(self.state, record)
        self.persist(meanwhile)
        self.state = state
        self._take_snapshot()

    def wait(self) -> None:
        """Wait for the background snapshot, if there is one."""
        writing, self._writing = self._writing, None
        if writing is not None:
            writing.result()

    def _take_snapshot(self) -> None:
        self.wait()
        state = self.form.packed(self.state)
        if self.aside is None:
            self.store.snapshot(state)
        else:
            number = self.store.begin_snapshot()
            self._writing = self.aside.submit(self.store.write_snapshot, number, state)
        self._state_bytes, self._bytes = len(state), 0

    def close(self) -> None:
        try:
            self.wait()
        finally:
            self.store.close()

    def discard(self) -> None:
        """Undo :meth:`create`; call this instead of :meth:`close` if the server could not start."""
        self.store.discard()
