"""Raft as ``ballotproof serve`` runs it: ``raft.production`` with three optimisations.

**Problem** A server that is to be fast does things that :class:`.production.Production` does not
allow. To validate its runs against a specification, these have to be written down and checked.

**Idea** The specification allows three optimisations.

- A leader sends any entry or snapshot that it has, whatever it believes of the follower. That
  covers pipelining, probing, and entries that are kept although a snapshot covers them.
- A snapshot travels in parts. Each part but the last acts like a heartbeat that fails the
  consistency check.
- A leader sends entries before they are on its own disk, so it may lose them in a crash. That does
  no harm as long as it stores an entry before it counts its own copy towards a commit.

**Source** D. Ongaro, "Consensus: Bridging Theory and Practice" (PhD thesis, Stanford, 2014),
sections 5.1, 10.2.1 and 10.2.2.

**Modelled** What :mod:`.production` models, with the reads and leases of :mod:`.shared_reads`. A
learner is a server outside the configuration. **Left out** Joint consensus; and sessions, which
look at the committed log only (:mod:`.pipelined_sessions`). The classes below add one feature
each; :mod:`.layers` makes a chain of refinements of them.
"""

from __future__ import annotations

from ..lang import (
    BagNetwork,
    Const,
    Holds,
    Model,
    action,
    any_set,
    constraint,
    require,
    step_invariant,
)
from .check_quorum import CheckQuorum, PoliteRaft
from .election import Quorum, Role, Server, Term
from .membership import ReconfigurableWithHistory
from .membership_single import SingleServerChange
from .pre_vote import PreVote
from .production import SAFETY, WithoutReads
from .replication import AppendEntries, AppendReply, Value
from .shared_reads import SharedLeases, SharedReads, SharedReadsWithHistory
from .snapshots import InstallSnapshot, Snapshots, SnapshotsWithHistory
from .transfer import Transfer


class Streaming(SingleServerChange, Snapshots):
    """Raft with changes and snapshots, pipelined, and with a leader that stores while it sends."""

    @action
    def replicate(self, s: Server, r: Server, n: int, empty: bool) -> None:
        """10.2.2. Send the entry after index n, or none."""
        require(n in range(len(self.log[s]) + 1))
        require(self.role[s] == Role.LEADER)
        require(r != s)
        log = self.log[s]
        self.network.send(
            AppendEntries(
                source=s,
                dest=r,
                term=self.term[s],
                prev_index=n,
                prev_term=self.term_at(log, n),
                entry=log[n] if n < len(log) and not empty else None,
                commit=self.commit[s],
            )
        )

    @action
    def send_snapshot(self, s: Server, r: Server, n: int) -> None:
        """5.1. A leader sends a snapshot. It need not be the latest, since a transfer in progress
        continues with the snapshot that it began with."""
        require(n in range(1, self.snapshot[s] + 1))
        require(self.role[s] == Role.LEADER)
        require(r != s)
        self.snapshots.send(
            InstallSnapshot(
                source=s,
                dest=r,
                term=self.term[s],
                last_index=n,
                last_term=self.term_at(self.log[s], n),
                data=self.log[s][:n],
            )
        )

    @action
    def handle_part(self, m: InstallSnapshot) -> None:
        """5.1. Receive a part that does not complete the snapshot. Its only effect is that the
        follower has heard from its leader."""
        self.snapshots.receive(m)
        s = m.dest
        self.adopt(s, m.term)
        self.follow(m)
        self.network.send(AppendReply(s, m.source, self.term[s], success=False, match=0))

    @action
    def handle_install_snapshot(self, m: InstallSnapshot) -> None:
        """5.1, 4.2.3. Install a complete snapshot, and note that the leader is alive."""
        super().handle_install_snapshot(m)
        self.follow(m)

    def follow(self, m: InstallSnapshot) -> None:
        """Hear from the leader, if it is that of the term."""
        if m.term == self.term[m.dest]:
            self.role[m.dest] = Role.FOLLOWER
            self.hear_snapshot(m.dest)

    def hear_snapshot(self, s: Server) -> None:
        """A hook that runs when server s receives a part of its leader's snapshot. The subclasses
        add their effects to it."""

    @action
    def lose_tail(self, s: Server, n: int) -> None:
        """10.2.1. A leader crashes, and what it has appended after index n was not stored yet."""
        require(n in range(self.commit[s], len(self.log[s])))
        require(self.role[s] == Role.LEADER)
        require(self.log[s][n].term == self.term[s])
        self.log[s] = self.log[s][:n]
        self.role[s] = Role.FOLLOWER


class WithPreVote(PreVote, Streaming):
    """Adds pre-votes: a server asks whether it could win before it starts an election."""

    def hear_snapshot(self, s: Server) -> None:
        self.assent[s] = frozenset()


class WithCheckQuorum(PoliteRaft, WithPreVote):
    """Adds CheckQuorum: a leader that hears from no quorum steps down, and a server that hears from
    a leader ignores candidates."""

    def hear_snapshot(self, s: Server) -> None:
        self.hears[s] = True
        super().hear_snapshot(s)


class WithTransfer(WithoutReads, WithCheckQuorum):
    """Adds leadership transfer: a leader may tell another server to start an election."""

    @action
    def lose_tail(self, s: Server, n: int) -> None:
        """10.2.1, 3.10. A crash also cancels the leader's transfer of leadership."""
        super().lose_tail(s, n)
        self.transferee[s] = None

    @step_invariant
    def leaders_go_for_a_reason(self, after: CheckQuorum) -> bool:
        """A leader that stays in its term goes only if no quorum answers, if it is removed, or in a
        crash, which loses its votes or the end of its log."""
        return all(
            self.may_step_down(s) or len(after.log[s]) < len(self.log[s])
            for s in Server
            if self.role[s] == Role.LEADER and after.role[s] != Role.LEADER
            if after.term[s] == self.term[s] and after.votes[s] == self.votes[s]
        )


class WithReadIndex(WithTransfer, SharedReads, Transfer):
    """Adds reads by ReadIndex: a leader confirms with a quorum that it still leads before a read is
    answered."""

    @action
    def restore(self, s: Server, n: int) -> None:
        """5.1. The state machine becomes that of a snapshot."""
        require(n in range(self.executed_to[s] + 1, self.snapshot[s] + 1))
        self.executed_to[s] = n


class Deployed(WithReadIndex, SharedLeases):
    """Raft with all its features, pipelined, and with a leader that stores while it sends."""

    def hear_snapshot(self, s: Server) -> None:
        super().hear_snapshot(s)
        self.promise(s)


class DeployedWithHistory(
    SnapshotsWithHistory, ReconfigurableWithHistory, SharedReadsWithHistory, Deployed
):
    """Adds history variables, which record past elections and commits for the properties."""


class Rationed(DeployedWithHistory):
    """The deployed Raft with further bounds, which a search of three servers needs in order to
    finish. The bounds only remove behaviours, and a verdict says nothing about the removed ones."""

    stands = Const[frozenset[tuple[Term, Server]]]()  # who may stand in which term
    heirs = Const[frozenset[Server]]()  # to whom a leader may hand over
    compacts = Const[frozenset[Server]]()  # who may take a snapshot
    readers = Const[frozenset[Server]]()  # who has reads
    in_flight = Const[int]()  # how many messages may be under way, in all networks together

    @action
    def suspect(self, s: Server) -> None:
        require(any(t > self.term[s] and (t, s) in self.stands for t in Term))
        super().suspect(s)

    @action
    def timeout(self, s: Server, t: Term) -> None:
        require((t, s) in self.stands)
        super().timeout(s, t)

    @action
    def transfer_leadership(self, s: Server, r: Server) -> None:
        require(r in self.heirs)
        super().transfer_leadership(s, r)

    @action
    def take_snapshot(self, s: Server, n: int) -> None:
        require(s in self.compacts)
        super().take_snapshot(s, n)

    @action
    def ask(self, s: Server) -> None:
        require(s in self.readers)
        super().ask(s)

    @constraint
    def few_messages(self) -> bool:
        return (
            sum(1 for _ in self.network)
            + sum(1 for _ in self.polls)
            + sum(1 for _ in self.transfers)
            + sum(1 for _ in self.snapshots)
        ) <= self.in_flight


NOTHING = {
    **dict.fromkeys(("max_log", "max_reads", "max_rounds"), 0),
    **dict.fromkeys(("lease", "min_timeout", "skew", "horizon"), 0),
    "members": set[tuple[int, int]](),
}
ONE_READ = {"max_reads": 1, "max_rounds": 1}


def three(
    name: str, expect: Holds, bounds: dict[str, object], *, terms: int = 1, restarts: int = 0
) -> Model:
    """Three servers, with none of what is not named. Server n stands in term n; server 1 reads."""
    cast = {"founders": {1, 2, 3}, "stands": {(t, t) for t in range(1, terms + 1)}}
    rations = {"heirs": set[int](), "compacts": set[int](), "readers": {1}, "in_flight": 1}
    return Model(
        name=f"3 servers, {name}",
        protocol=Rationed,
        sizes={Server: 3, Term: terms + 1, Value: 2 if "members" in bounds else 1},
        constants={**NOTHING, **cast, **rations, **bounds},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1, loses=True),
        restarts=restarts,
        assume=False,
        properties=[*SAFETY, "lease_exclusive", "leaders_go_for_a_reason"],
        symmetry=terms == 1,
        slow=True,
        expect=expect,
    )


# Terms are counted without the first, in which nobody leads. Logs are held against the protocol of
# the first model, which needs no memory for that.
MODELS = [
    Model(
        name="1 server, 1 term, log 1, 1 read",
        protocol=Deployed,
        sizes={Server: 1, Term: 2, Value: 1},
        constants={**NOTHING, **ONE_READ, "max_log": 1, "founders": {1}},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1),
        assume=False,
        properties=["commit_in_log", "snapshot_of_log", "leader_elected"],
        expect=Holds(states=129, depth=15),
    ),
    Model(
        name="1 server, 2 terms, log 2, 1 read, 1 restart",
        protocol=DeployedWithHistory,
        sizes={Server: 1, Term: 3, Value: 1},
        constants={**NOTHING, **ONE_READ, "max_log": 2, "founders": {1}},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1),
        restarts=1,
        assume=False,
        properties=SAFETY,
        slow=True,
        expect=Holds(states=149_545, depth=35),
    ),
    Model(
        name="2 servers, 1 term, log 1",
        protocol=DeployedWithHistory,
        sizes={Server: 2, Term: 2, Value: 1},
        constants={**NOTHING, "max_log": 1, "founders": {1, 2}},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1),
        assume=False,
        properties=SAFETY,
        symmetry=True,
        slow=True,
        expect=Holds(states=28_214, depth=35),
    ),
    three("2 terms, log 1", Holds(states=519_442, depth=49), {"max_log": 1}, terms=2),
    three("1 term, log 1, 1 read", Holds(states=4_697_382, depth=44), {"max_log": 1, **ONE_READ}),
    three(
        "1 term, log 1, a snapshot, 1 restart",
        Holds(states=109_811, depth=36),
        {"max_log": 1, "compacts": {1}},
        restarts=1,
    ),
    three(
        "1 term, log 2, the leader is removed",
        Holds(states=413_008, depth=41),
        {"max_log": 2, "members": {(2, 2), (2, 3)}},
    ),
    three(
        "2 terms, a leader with a lease hands over",
        Holds(states=565_589, depth=47),
        {"max_rounds": 1, "lease": 1, "min_timeout": 1, "stands": {(1, 1)}, "heirs": {2}},
        terms=2,
    ),
]

FOR_VARIANTS = ["2 servers, 1 term, log 1", "3 servers, 2 terms, log 1"]
"""The models that ``ballotproof new`` gives a variant. They check the safety properties."""

# What a variant may break and still be safe. The other safety properties are the guarantees.
AUXILIARY = ["leaders_go_for_a_reason"]

# What `check` goes on to, for a variant.
COMPANIONS = {
    Deployed: {
        "proof": "ballotproof.proofs.raft.deployed",
        "instances": [
            (
                "Server=3 Value=3 founders=1,2,3 members=2:1,2:2,3:1 Term=4 max_log=3 "
                "stands=1:1,2:2,3:1,3:3 max_reads=0 max_rounds=0 restarts=1"
            ),
            (
                "Server=3 Term=3 max_log=2 stands=1:1,2:2 max_reads=1 max_rounds=1 readers=1,2 "
                "compacts=1"
            ),
            (
                "Server=4 Value=3 founders=1,2,3,4 members=2:1,2:2,2:3,3:2,3:3,3:4 Term=4 "
                "max_log=1 stands=1:1,2:4,3:1"
            ),
            (
                "Server=3 Term=3 max_log=0 stands=1:1,2:2 max_rounds=1 heirs=2 lease=1 "
                "min_timeout=3 skew=1 horizon=3 restarts=1"
            ),
        ],
    },
    DeployedWithHistory: {"proof": "ballotproof.proofs.raft.deployed"},
}
