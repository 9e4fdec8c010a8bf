"""Dynamic voting: a group is primary if it has a majority of the last primary.

Bug: members do not record attempts that others may have completed. Source: Yeger Lotem, Keidar
and Dolev, "Dynamic Voting for Consistent Primary Components" (1997).

Needs 4 nodes.
"""

from ballotproof import (
    Cluster,
    Durable,
    Holds,
    Model,
    Node,
    TotalOrder,
    constraint,
    invariant,
    record,
)


class Id(TotalOrder, prefix="n"): ...


@record
class Regroup:
    members: frozenset[Id]


@record
class Invite:
    session: int


@record
class Install:
    session: int
    members: frozenset[Id]


@record
class Report:
    session: int
    last: Install


Message = Invite | Install | Report


class DynamicVoting(Node[Id, Message]):
    session: Durable[int] = 0
    last: Durable[Install | None] = None
    group: frozenset[Id] = frozenset()
    heard: frozenset[Id] = frozenset()
    best: Install | None = None

    def latest(self) -> Install:
        return Install(0, frozenset(Id)) if self.last is None else self.last

    def on_request(self, request: Regroup) -> None:
        if self.me in request.members:
            self.session += 1
            self.group = request.members
            self.heard = frozenset({self.me})
            self.best = self.latest()
            for n in request.members:
                self.send(n, Invite(self.session))

    def on_message(self, sender: Id, m: Message) -> None:
        if isinstance(m, Invite) and m.session > self.session:
            self.session = m.session
            self.best = None
            self.send(sender, Report(m.session, self.latest()))
        elif isinstance(m, Report) and m.session == self.session and self.best is not None:
            self.heard |= {sender}
            if m.last.session > self.best.session:
                self.best = m.last
            old = self.best.members
            if self.heard == self.group and 2 * len(self.group & old) > len(old):
                for n in self.group:
                    self.send(n, Install(m.session, self.group))  # BUG: no attempt step
        elif isinstance(m, Install) and m.session == self.session:
            self.last = m


class DynamicVotingCluster(Cluster[DynamicVoting]):
    @invariant
    def one_primary(self) -> bool:
        """At most one group is installed at all of its members."""
        known = {self.nodes[n].latest() for n in Id}
        return sum(1 for p in known if all(self.nodes[n].latest() == p for n in p.members)) <= 1

    @constraint
    def small(self) -> bool:
        return all(self.nodes[n].session <= 2 for n in Id)


MODELS = [
    Model(
        name="small",
        protocol=DynamicVotingCluster,
        sizes={Id: 3},
        expect=Holds(),
    )
]
