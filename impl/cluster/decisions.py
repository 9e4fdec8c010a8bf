"""What a server decides about batches, retries, timers and leases, as pure functions.

A server is a client of the sessions in :mod:`..raft.sessions`, and its :class:`Outbox` keeps the
duties of one. :mod:`.replica` carries out these decisions.

**Units** milliseconds of the node's clock. **Proof** ``proofs/impl/hosts/decisions.py``.
"""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from ..raft.log import Command
from ..raft.sessions import Perform

MOST_FLIGHTS = 8
"""The most proposals that one server has in flight. Later commands enlarge the next proposal."""
HOLD_MS = 2
WORTH = 128
"""While a proposal is in flight, fewer than WORTH commands wait up to HOLD_MS for its commit."""
WINDOW = 32
"""A session holds the responses of at most this many batches."""


# ----------------------------------------------------------------------------------- batches
class Outbox(Struct, frozen=True):
    """The numbers of one server's batches."""

    session: int = 0
    """The latest session that the log has opened for this server."""
    is_open: bool = False
    """Whether new batches may use it."""
    sequence: int = 0
    """The number of the last batch. It continues from one session to the next."""
    awaited: frozenset[int] = frozenset()
    """The batches whose responses the session must keep."""


def with_session(o: Outbox, name: int) -> Outbox:
    """Use a session that was opened for this server, unless it has one."""
    return o if o.is_open or name <= o.session else replace(o, session=name, is_open=True)


def without_session(o: Outbox, name: int) -> Outbox:
    """Send nothing new in this session. It then keeps its responses until it is evicted."""
    return replace(o, is_open=False) if name == o.session else o


def may_batch(o: Outbox, flights: int) -> bool:
    has_room = all(o.sequence + 1 - n < WINDOW for n in o.awaited)
    return o.is_open and flights < MOST_FLIGHTS and has_room


def with_batch(o: Outbox, commands: Command) -> tuple[Outbox, Perform]:
    """Number a batch. A retry must send the same operation."""
    sequence = o.sequence + 1
    oldest = min((n for n in o.awaited), default=sequence)
    after = replace(o, sequence=sequence, awaited=o.awaited | {sequence})
    return after, Perform(o.session, sequence, oldest, commands)


def without_batch(o: Outbox, sequence: int) -> Outbox:
    """Let the next batch acknowledge this one, for which nobody waits any more."""
    return replace(o, awaited=o.awaited - {sequence})


def hold_until(earlier: int | None, queued: int, flights: int, now: int) -> int | None:
    """Return until when the queued commands wait for more, or None to propose them now."""
    until = now + HOLD_MS if earlier is None else earlier
    return until if 0 < queued < WORTH and 0 < flights < MOST_FLIGHTS and now < until else None


def is_retry_due(sent_term: int, term: int, again: int, now: int, is_busy: bool) -> bool:
    """While a server is busy with slow work, a proposal may only be waiting to be applied."""
    return sent_term != term or (again <= now and not is_busy)


# ------------------------------------------------------------------------------------ timers
def after_stall(at: int, now: int, stalled: int, timeout: int) -> int:
    """Return the new time of a timer. The longer a stall, the more its length differs between the
    servers, and the longer they wait for each other."""
    latest = now + min(max(timeout, stalled // 2), 3 * timeout)
    return min(at + stalled, latest) if at < latest else at


def may_fire(at: int, now: int, loyal_until: int) -> bool:
    return at <= now and loyal_until <= now


# ------------------------------------------------------------------------------------ leases
def suspension_after_reply(until: int, now: int, timeout: int, announced: int) -> int:
    """Return until when leases are suspended, after a reply of a peer with the ``announced``
    timeout. A lease that rests on it began before now, and is shorter than our ``timeout``."""
    return until if announced >= timeout else now + timeout


def may_use_lease(suspended_until: int, now: int) -> bool:
    return now >= suspended_until
