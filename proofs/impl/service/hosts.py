"""Hosts that apply a replicated log with the real ``sessions.apply``, and answer clients.

``sessions.apply`` is a pure function, so hosts that apply the same entries compute the same table,
state and outcomes. The model therefore computes them once, and a host is the number of entries that
it has applied. `same_entries` and `same_images` show that this loses no behaviour.

A host applies only its next entry. The shipped hosts assert that, so the theorem does not rest on
the order of deliveries; the proofs of the cores show that the assertion never fails.
"""

# The sessions' instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from ....spec.lang import Const, Map, action, assumption, fill, invariant, require
from ....spec.lang.restriction import assume_properties, trust
from .instance import sessions
from .replicated_log import History, ReplicatedLog
from .sorts import Call, Command, Host, Query, Response, State
from .specification import Clients

__all__ = ["Hosts"]

Pairs = frozenset[tuple[int, int]]
HistoryFields = tuple[frozenset[Call], frozenset[tuple[int, Call | None]], Pairs, Pairs, int, Pairs]
"""``History`` as a tuple, since a constant cannot be a record."""


class Hosts(Clients, ReplicatedLog):
    """Hosts and their clients, over any replicated log."""

    most = Const[int]()  # the capacity of each table of sessions
    additions = Const[frozenset[HistoryFields]]()  # any set

    log: History
    entries: tuple[Call | None, ...]  # all that any host has applied
    states: tuple[State, ...]  # the result of each prefix of them
    table: sessions.Sessions  # after the last one
    applied: Map[Host, int]
    images: tuple[int, ...]  # the number of entries in each; its position is its name
    arrived: dict[Query, int]

    @assumption
    def has_room(self) -> bool:
        """A table can hold a session."""
        return self.most >= 1

    def init(self) -> None:
        super().init()
        self.log = History(frozenset(), frozenset(), frozenset(), frozenset(), 0, frozenset())
        self.entries = ()
        self.states = (self.initial,)
        self.table = sessions.Sessions(self.most)
        self.applied = fill(Host, 0)
        self.images = ()
        self.arrived = {}

    def history(self) -> History:
        return self.log

    @action
    def replicate(self, x: HistoryFields) -> None:
        """The cores do anything that `ReplicatedLog` allows, with the hosts' calls and images. A
        call is rejected only if all cores that get it reject it."""
        require(x in self.additions)
        require(all(c in self.calls and c not in self.rejected for c in x[0]))
        require(all(self.is_image(k, i) for i, k in x[2]))
        h = self.log
        self.log = History(
            h.accepted | x[0], h.delivered | x[1], h.taken | x[2], h.restored | x[3], x[4],
            h.answered | x[5],
        )  # fmt: skip
        require(self.commands_agree() and self.only_accepted())
        require(self.images_taken() and self.reads_fresh())

    @action
    def reject(self, c: Call) -> None:
        require(c in self.calls and c not in self.log.accepted)
        self.rejected.add(c)

    def is_first(self, a: Host, c: Call | None) -> bool:
        """Whether a host is the first to apply its next entry, which is ``c``."""
        return (
            self.applied[a] == len(self.entries) and (self.applied[a] + 1, c) in self.log.delivered
        )

    @action
    def apply_again(self, a: Host) -> None:
        require(self.applied[a] < len(self.entries))
        self.applied[a] += 1

    @action
    def apply_nothing(self, a: Host) -> None:
        require(self.is_first(a, None))
        self.applied[a] += 1
        self.entries += (None,)
        self.states += (self.states[-1],)

    @action
    def apply_open(self, a: Host, c: Call) -> None:
        require(self.is_first(a, c) and isinstance(self.calls[c], sessions.Open))
        self.apply(a, c, sessions.Open())

    @action
    def apply_close(self, a: Host, c: Call, x: sessions.Close) -> None:
        require(x in set(self.calls.values()))
        require(self.is_first(a, c) and self.calls[c] == x)
        self.apply(a, c, x)

    @action
    def apply_perform(self, a: Host, c: Call, x: sessions.Perform) -> None:
        require(x in set(self.calls.values()))
        require(self.is_first(a, c) and self.calls[c] == x)
        self.apply(a, c, x)

    def function(self) -> dict[tuple[State, Command], tuple[State, Response]]:
        return {(x, y): self.machine[x, y] for x in State for y in Command}

    def apply(self, a: Host, c: Call, operation: sessions.Operation) -> None:
        self.applied[a] += 1
        self.entries += (c,)
        table, state, outcome = sessions.apply(
            self.table, self.states[-1], len(self.entries), operation, self.function()
        )
        self.table = table
        self.states += (state,)
        self.outcomes.add((c, outcome))

    @action
    def take_image(self, a: Host) -> None:
        self.images += (self.applied[a],)

    @action
    def restore(self, a: Host, k: int) -> None:
        require(k in {k for _, k in self.log.restored})
        self.applied[a] = self.images[k]

    @action
    def restart(self, a: Host) -> None:
        self.applied[a] = 0

    @action
    def begin_read(self, q: Query) -> None:
        require(q not in self.arrived)
        self.arrived[q] = self.log.highest

    @action
    def end_read(self, q: Query, a: Host) -> None:
        """Any host may answer, once it has applied the index that a core has named."""
        require(q in self.arrived)
        require(any(n == self.arrived[q] and i <= self.applied[a] for n, i in self.log.answered))
        self.seen.add((q, self.states[self.applied[a]]))

    def is_image(self, k: int, index: int) -> bool:
        return 0 <= k < len(self.images) and self.images[k] == index

    @invariant
    def same_entries(self) -> bool:
        """A host that applies an entry after another host applies the same one."""
        n = len(self.entries)
        return all(self.entries[i - 1] == c for i, c in self.log.delivered if 0 < i <= n)

    @invariant
    def same_images(self) -> bool:
        """A restored image is the result of the log up to the index that the core gives it."""
        return all(self.is_image(k, i) for i, k in self.log.restored)


assume_properties(Hosts, "replicated_log", ReplicatedLog)
trust(
    Hosts,
    encodings="operations, tables and states are decoded as they were encoded",
    functions="bisect_left searches a sorted table by name, and `run` calls the state machine once",
)

COMPANIONS = {Hosts: {"searches": "ballotproof.proofs.impl.searches.after_failure::_SERVICE"}}
