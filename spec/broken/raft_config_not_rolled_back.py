"""Bug: a configuration stays in force when its entry is deleted.

**Mistake** A server keeps its configuration in a variable, which it sets when such an entry
arrives, and at no other time.

**Tempting** because searching the log for the configuration at every vote is slow, and deleting any
other kind of entry affects nothing outside the log.

**Source** Reported for canonical/raft (issue 250, 2021); the rule is in section 4.1 of Ongaro's
thesis (2014).

**What goes wrong** A leader begins a change, and the next leader overwrites the entry. The first
one goes on counting by a configuration that is in no log.
"""

from __future__ import annotations

from ..lang import BagNetwork, Durable, Map, Model, Violated, action, any_set, fill, invariant
from ..raft.election import Quorum, Server, Term
from ..raft.guided import GuidedSingleServerChange, guide
from ..raft.replication import AppendEntries, Entry, Value


class KeptConfiguration(GuidedSingleServerChange):
    """Raft with the configuration in a variable, as programs have it."""

    in_force: Durable[Map[Server, frozenset[Server]]]
    since: Durable[Map[Server, int]]  # the index of its entry

    def init(self) -> None:
        super().init()
        self.in_force = fill(Server, self.founders)
        self.since = fill(Server, 0)

    def quorum_among(self, s: Server, servers: frozenset[Server]) -> bool:
        return self.majority_of(self.in_force[s], servers)

    def refresh(self, s: Server) -> None:
        """Read the configuration off the log."""
        self.in_force[s] = self.configuration(self.log[s])
        self.since[s] = self.latest_change(self.log[s])

    @action
    def client_request(self, s: Server, v: Value) -> None:
        super().client_request(s, v)
        if self.is_configuration(v):
            self.refresh(s)

    @action
    def handle_append_entries(self, m: AppendEntries) -> None:
        super().handle_append_entries(m)
        if self.may_reconfigure(m.entry):
            self.refresh(m.dest)

    def may_reconfigure(self, entry: Entry | None) -> bool:
        """Any new entry may change the configuration, because it may overwrite a configuration
        entry."""
        return entry is not None

    @invariant
    def configuration_from_log(self) -> bool:
        """A server goes by the latest configuration in its log (CF4)."""
        return all(self.in_force[s] == self.configuration(self.log[s]) for s in Server)


class NotRolledBack(KeptConfiguration):
    """The variable is updated only when a configuration entry arrives."""

    def may_reconfigure(self, entry: Entry | None) -> bool:
        return entry is not None and self.is_configuration(entry.value)


MODELS = [
    Model(
        name="3 servers, 2 terms, log 2, guided",
        protocol=NotRolledBack,
        sizes={Server: 3, Term: 3, Value: 2},
        constants={
            "max_log": 2,
            "founders": {1, 2, 3},
            "members": {(2, 1), (2, 2)},
            **guide(stands={(1, 1), (2, 2)}, talks={(1, 2), (2, 1), (2, 3)}),
        },
        network=BagNetwork(capacity=1),
        quorums={Quorum: any_set},
        assume=False,
        properties=["configuration_from_log"],
        slow=True,
        expect=Violated("configuration_from_log", steps=19),
    ),
]
