"""The lemmas about the contents of snapshots, and about the configurations that servers use."""

# The core's instance exists only at run time, so type checkers cannot read its classes as types.
# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from .....spec.lang import invariant
from .instance import (
    Configuration,
    Data,
    Id,
    configuration_in,
    core,
    latest_up_to,
)
from .servers import ServerLemmas


class SnapshotLemmas(ServerLemmas):
    """A snapshot arrives whole, and a server counts by the configuration in force in its log."""

    def is_held(self, a: Id, x: core.Snapshot | None) -> bool:
        return x is None or (a, x) in self.held

    def is_sending_held(self, a: Id, sending: core.Sending | None) -> bool:
        return sending is None or (a, sending.snapshot) in self.held

    def is_right(self, i: int, t: int, c: Configuration) -> bool:
        """Whether a configuration is in force at an entry, or is the empty one of a new server."""
        return c.is_empty or (i, t, c) in self.in_force

    # ------------------------------------------------------------------------------ snapshots
    @invariant
    def snapshots_held(self) -> bool:
        """A server has at most one snapshot for each index.

        Holds because each new snapshot is later than the last, also after a restart. This uses
        `indices_ordered` and `stored`.
        """
        return (
            all(self.is_held(a, self.servers[a].snapshot) for a in Id)
            and all(x.index <= self.servers[a].snapshot_index for a, x in self.held)
            and all(
                x.data == y.data
                for a, x in self.held
                for b, y in self.held
                if (a, x.index) == (b, y.index)
            )
        )

    @invariant
    def sending_held(self) -> bool:
        """A leader sends only snapshots that it has had.

        Holds because a transfer starts from the leader's current snapshot. This uses
        `snapshots_held`, `indices_ordered` and `progress_true`.
        """
        return all(
            self.is_sending_held(a, p.sending)
            for a in Id
            if self.leads(a)
            for _, p in self.servers[a].progress
        )

    @invariant
    def chunks_held(self) -> bool:
        """A chunk in the network is a part of a snapshot that the leader of its term has had.

        Holds because the leader cuts it from the snapshot that it is sending. This uses
        `snapshots_held`, `sending_held`, `snapshots_true`, `indices_ordered`, `progress_true` and
        `leaders_elected`.
        """
        return all(
            (m.term, a) in self.elected
            and m.offset == m.data.start
            and m.data.end <= m.size
            and self.is_held(
                a,
                core.Snapshot(
                    m.last_index, m.last_term, m.configuration, Data(m.data.image, 0, m.size)
                ),
            )
            for a in Id
            for b in Id
            for m in self.sent[a, b]
            if isinstance(m, core.InstallSnapshot)
        )

    def is_prefix(self, x: core.Incoming | None) -> bool:
        """Equations would be solved for ``y``, which leaves the solver no pattern for it."""
        return x is None or any(
            (x.term, a) in self.elected
            and y.index <= x.last_index <= y.index
            and x.received <= y.data.end
            and len(x.parts) == len(x.ahead) == 1
            and x.parts[0].image == x.ahead[0][1].image
            and y.data.image <= x.parts[0].image <= y.data.image
            for a, y in self.held
        )

    @invariant
    def incoming_held(self) -> bool:
        """A follower collects the chunks of one snapshot.

        Holds because it starts afresh when a chunk has another term or last index (`chunks_held`).
        """
        return all(self.is_prefix(self.servers[a].incoming) for a in Id)

    @invariant
    def snapshots_true(self) -> bool:
        """A snapshot has a whole image, and the configuration at its last entry.

        Holds because a host takes whole images, and a follower installs one only when all its bytes
        have arrived. This uses `indices_ordered`, `chunks_held`, `incoming_held`, `snapshots_held`,
        `one_winner` and `table_in_force`.
        """
        return all(
            (x.index, x.data) in self.taken
            and 0 == x.data.start <= x.data.end
            and self.is_right(x.index, x.term, x.configuration)
            for _, x in self.held
        )

    # ------------------------------------------------------------------------- configurations
    def table(self, a: Id) -> core.Configurations:
        return self.servers[a].configurations

    @invariant
    def table_begins(self) -> bool:
        """A server's first configuration is that of its snapshot, or the initial one.

        Holds because taking, installing and recovering a snapshot each reset it (`stored`).
        """
        return all(self.begins_right(self.servers[a]) for a in Id)

    def begins_right(self, s: core.Server) -> bool:
        x, first = s.snapshot, s.configurations.first
        if x is None:
            return first.index == 0 and self.is_right(0, 0, first.configuration)
        return (first.index, first.configuration) == (x.index, x.configuration)

    @invariant
    def table_mirrors(self) -> bool:
        """After its snapshot, a server's table of configurations lists exactly the configuration
        entries of its log.

        Holds because each change of the log updates the table. This uses `indices_ordered`,
        `stored` and `table_begins`.
        """
        return all(
            len(self.table(a).slots) <= len(self.log(a).slots)
            and all(
                self.table(a).at(i) == configuration_in(self.log(a).slots[i])
                for i in range(self.table(a).first.index + 1, len(self.log(a).slots))
            )
            for a in Id
        )

    @invariant
    def table_ends(self) -> bool:
        """A server uses the last configuration in its table.

        Holds because each update of the table finds the last one again. This uses
        `indices_ordered`, `stored` and `table_begins`.
        """
        return all(ends_right(self.table(a)) for a in Id)

    @invariant
    def table_true(self) -> bool:
        """Each configuration in a server's table is in force at its own index, or is the empty one.

        Holds because other lemmas imply it: it comes from an entry, a snapshot or the founders.
        This uses `table_begins`, `table_mirrors`, `snapshots_held`, `snapshots_true`,
        `indices_ordered`, `log_created`, `log_backed`, `entries_originate` and `entries_in_force`.
        """
        return all(
            self.log(a).base <= self.table(a).first.index <= self.commit(a)
            and self.is_right(
                self.table(a).first.index,
                self.term_at(a, self.table(a).first.index),
                self.table(a).first.configuration,
            )
            and all(
                self.is_in_force(i, self.term_at(a, i), self.table(a).at(i))
                for i in range(self.table(a).first.index + 1, len(self.log(a).slots))
            )
            for a in Id
        )

    @invariant
    def table_complete(self) -> bool:
        """A server's table has every change that is in its log after the snapshot.

        Holds because other lemmas imply it: a change is a configuration entry. This uses
        `table_begins`, `table_mirrors`, `indices_ordered`, `changes_anchored`, `log_created`,
        `log_complete` and `one_entry`.
        """
        return all(
            self.term_at(a, g.index) == g.term and self.table(a).at(g.index) is not None
            for a in Id
            for g in self.changes
            if g.index > self.table(a).first.index and self.holds(a, g.index, g.term)
        )

    @invariant
    def table_in_force(self) -> bool:
        """The latest configuration up to an index in a server's table is in force at that index, or
        is the empty one.

        Holds because other lemmas imply it: no change lies between the two. This uses `table_true`,
        `table_complete`, `indices_ordered`, `log_backed`, `changes_recorded`, `changes_precede`,
        `changes_last`, `one_configuration`, `prefix_from_creator` and `prefix_complete`.
        """
        return all(
            self.is_right(i, self.term_at(a, i), latest_up_to(self.table(a), i).configuration)
            for a in Id
            for i in range(self.table(a).first.index, len(self.log(a).slots))
        )

    @invariant
    def latest_in_force(self) -> bool:
        """A server's configuration is in force at the end of its log, or is the empty one.

        Holds because other lemmas imply it: it is the last in its table. This uses
        `table_in_force`, `table_ends`, `table_begins`, `table_mirrors` and `indices_ordered`.
        """
        return all(
            self.is_right(self.last_index(a), self.last_term(a), self.servers[a].configuration)
            for a in Id
        )

    @invariant
    def leader_configured(self) -> bool:
        """A leader's configuration is not the empty one of a joining server.

        Holds because that has no quorum.
        """
        return all(not self.servers[a].configuration.is_empty for a in Id if self.leads(a))

    @invariant
    def anchor_ready(self) -> bool:
        """Once a leader has committed its latest configuration in its own term, it has committed
        all its changes.

        Holds because other lemmas imply it: its table has all its changes, and the latest comes
        last. This uses `table_in_force`, `table_complete`, `table_ends`, `table_begins`,
        `indices_ordered`, `leader_commits`, `leader_current`, `changes_anchored`,
        `one_configuration`, `chosen_own`, `log_backed` and `one_term`.
        """
        return all(
            self.term_at(a, self.commit(a)) == self.term(a)
            and self.is_right(
                self.commit(a), self.term_at(a, self.commit(a)), self.servers[a].configuration
            )
            and all(g.index <= self.commit(a) for g in self.changes if g.term == self.term(a))
            for a in Id
            if self.leads(a)
            and self.commit(a) >= max(self.table(a).last.index, self.servers[a].reads.first)
        )


def ends_right(table: core.Configurations) -> bool:
    first, last = table.first, table.last
    is_listed = last == first or (
        last.index > first.index and table.at(last.index) == last.configuration
    )
    return is_listed and all(
        table.slots[i] is None for i in range(last.index + 1, len(table.slots))
    )
