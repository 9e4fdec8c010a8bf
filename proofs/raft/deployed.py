"""Why the deployed Raft is safe: its logs agree, and its reads are fresh, even under a lease.

**Theorem** :mod:`ballotproof.spec.raft.deployed` has the five safety properties in Figure 3 of the
Raft paper. Every read reflects all writes that were committed before it began (`fresh_read`). While
a leader has a lease, no server leads a later term (`lease_exclusive`). This holds for any number of
servers, terms, entries and configuration changes, with restarts, and with messages that are lost,
repeated or reordered.

Leases need two assumptions. Any two clocks differ by at most ``skew``, and a lease is shorter than
the minimum election time-out by at least twice that (`clocks_suffice`).

The protocol also refines :mod:`ballotproof.spec.raft.abstract`, and the last layer of
:mod:`ballotproof.spec.raft.layers`. That is, each of its steps is a step of those simpler
protocols, or changes nothing in them.

**The argument** has three parts. Each is a class, and adds ghosts and lemmas to the one before: the
logs (:mod:`ballotproof.proofs.raft.deployed_logs`), the reads
(:mod:`ballotproof.proofs.raft.deployed_reads`), and here the leases.

While a leader has a lease, a majority has promised not to vote until the lease has ended. That
stays true across changes of membership, because a server that helps to commit a new entry promises
too. The next leader would need the vote of one of these servers, so there is no next leader yet
(`lease_undisputed`).

**Definitions**

- A *lease* is a period in which a leader answers reads without contacting other servers. It counts
  from the start of a confirmed round. Its prefix is the leader's log when the lease was last
  recorded.
- A server that answers a leader makes a *promise* not to vote for one minimum election time-out.
  The promise *outlasts* a lease if it ends at least ``skew`` later, and so later by every clock.
- A leader *hands over* by sending TimeoutNow, which tells another server to start an election at
  once.
- The promises to a leader are *released* once it has handed over, or has a successor.

**Clocks that drift apart** Real clocks run at nearly the same rate, but their difference can grow
without bound. The theorem covers them, because the specification's clocks need not be the servers'
own. Let them all follow one reference clock, which runs at each moment as fast as the fastest real
one. By that clock a real promise is no shorter than the specification's, and a real lease no
longer. A server that waits longer only omits steps and ignores messages. This step is argued, not
machine-checked; the reference of the Raft core has it in full.

**Not proved** Liveness, the reachability properties, and two invariants on which the theorem does
not depend. `committed_at_quorum` says that each quorum of a later leader includes a server with a
given committed entry. `asked_first` says that a server starts an election only after a successful
pre-vote or a leadership transfer.
"""

from __future__ import annotations

from dataclasses import replace

from ...spec.lang import Map, Model, Proof, Set, action, any_set, fill, invariant, record, refines
from ...spec.lang.proof import properties_except
from ...spec.raft.deployed import NOTHING, DeployedWithHistory
from ...spec.raft.election import Quorum, Role, Server, Term
from ...spec.raft.layers import ReadIndexLayer
from ...spec.raft.replication import Value
from ...spec.raft.shared_reads import Round
from ...spec.raft.transfer import TimeoutNow
from . import deployed_logs, deployed_reads, refinement
from .deployed_reads import ReadsProof
from .layers import IN_RANGE, IndicesInRange, namesakes
from .membership_single import APPENDED, ELECTED, Prefix


@record
class Lease:
    """This leader's lease until ``ends`` rested on a majority of the members of ``prefix``."""

    server: Server
    prefix: Prefix
    ends: int


class DeployedProof(ReadsProof, IndicesInRange):
    """The third part: reads under a lease."""

    promised_to: Map[tuple[Server, Term], int]  # the latest promise to the leader of the term
    handed_over_in: Map[Term, bool]  # whether the leader of the term has told somebody to stand
    leases: Set[Lease]  # every lease that a leader has had
    lease_length: Map[Term, int]  # the prefix on which the leader's lease rests now
    lease_change: Map[Term, int]  # the index of the latest configuration in that prefix

    def init(self) -> None:
        super().init()
        self.promised_to = fill((Server, Term), 0)
        self.handed_over_in = fill(Term, False)
        self.leases = Set()
        self.lease_length = fill(Term, 0)
        self.lease_change = fill(Term, 0)

    def promise(self, s: Server) -> None:
        super().promise(s)
        self.promised_to[s, self.term[s]] = self.promised[s]

    @action
    def timeout_now(self, s: Server, r: Server) -> None:
        super().timeout_now(s, r)
        self.handed_over_in[self.term[s]] = True

    @action
    def become_leader(self, s: Server, q: Quorum) -> None:
        super().become_leader(s, q)
        self.move_lease(self.term[s])

    @action
    def confirm(self, s: Server, m: Round) -> None:
        super().confirm(s, m)
        self.move_lease(self.term[s])
        self.leases.add(self.lease_of(s))

    @action
    def advance_commit(self, s: Server, q: Quorum, n: int) -> None:
        super().advance_commit(s, q, n)
        if n > self.lease_length[self.term[s]]:
            self.move_lease(self.term[s])
            self.leases.add(self.lease_of(s))

    def move_lease(self, t: Term) -> None:
        """From now on the lease rests on the leader's whole log."""
        self.lease_length[t] = len(self.leader_log[t])
        self.lease_change[t] = self.leader_change[t]

    def lease_prefix(self, t: Term) -> Prefix:
        return Prefix(t, self.lease_length[t], self.lease_change[t])

    def lease_of(self, s: Server) -> Lease:
        return Lease(s, self.lease_prefix(self.term[s]), self.lease_ends[s])

    # -------------------------------------------------------------------------------- clocks
    @invariant
    def clocks_close(self) -> bool:
        """Clocks are not negative, and differ by at most the skew.

        Holds because a guard stops a clock from ticking further ahead of the others.
        """
        return all(0 <= self.clock[s] <= self.clock[r] + self.skew for s in Server for r in Server)

    @invariant
    def rounds_in_past(self) -> bool:
        """The start time of a round is no later than the current time on its leader's clock.

        Holds because clocks do not go back, and the term has no other leader (`leaders_elected`,
        `rounds_begun`, `winners_first`).
        """
        return all(
            m.began <= self.clock[s]
            for m in self.rounds
            for s in Server
            if self.leader_of[m.term] == s
        )

    @invariant
    def leases_short(self) -> bool:
        """A server's lease ends at most one lease duration after the current time on its clock.

        Holds because a lease counts from the start of a round, which is in the past. This uses
        `rounds_in_past`, `leaders_elected` and `clocks_close`.
        """
        return all(self.lease_ends[s] <= self.clock[s] + self.lease for s in Server)

    # ------------------------------------------------------------------------------ promises
    @invariant
    def promises_short(self) -> bool:
        """A server's promises end at most one minimum election time-out after the current time on
        its clock. It has made no promise in a term that it has not reached.

        Holds because it promises for that long and only in its current term, and neither clocks nor
        terms go back.
        """
        return all(
            self.promised_to[r, t] <= self.clock[r] + self.min_timeout
            and (t <= self.term[r] or self.promised_to[r, t] == 0)
            for r in Server
            for t in Term
        )

    def is_released(self, t: Term) -> bool:
        """Promises to the leader of term t may have been set aside."""
        return self.succeeded[t] or self.handed_over_in[t]

    @invariant
    def transfers_recorded(self) -> bool:
        """A TimeoutNow message comes from a leader that has handed over.

        Holds because the step that sends the message also records the hand-over
        (`leaders_elected`).
        """
        return all(
            self.handed_over_in[m.term] and self.leader_of[m.term] is not None
            for m in self.transfers.of(TimeoutNow)
        )

    @invariant
    def orders_release(self) -> bool:
        """When a leadership transfer starts an election, the promises of all earlier terms are
        released.

        Holds because the leader of the directly preceding term has handed over, and that leader's
        election gave every term before it a successor. This uses `transfers_recorded` and
        `later_leaders_succeed`.
        """
        return all(self.is_released(t) for o in self.ordered for t in Term if t < o.term)

    @invariant
    def handed_over_gave_up(self) -> bool:
        """A leader that has handed over has given up its lease, if leases are used.

        Holds because it does both in one step (`leaders_elected`, `winners_first`).
        """
        return all(self.leader_of[t] is not None for t in Term if self.handed_over_in[t]) and all(
            self.gave_up[s] or self.lease == 0
            for s in Server
            if self.role[s] == Role.LEADER and self.handed_over_in[self.term[s]]
        )

    @invariant
    def promises_remembered(self) -> bool:
        """The time until which a server refuses to vote is no earlier than the end of any of its
        promises that are not released.

        Holds because each new promise ends no earlier than the last. A server discards a promise
        only in a leadership transfer, which releases it. This uses `promises_short`,
        `orders_release`, `transfers_recorded` and `later_leaders_succeed`.
        """
        return all(
            self.promised_to[r, t] <= self.promised[r]
            for r in Server
            for t in Term
            if not self.is_released(t)
        )

    @invariant
    def promises_kept(self) -> bool:
        """If a server has voted in some term, each of its promises to an earlier leader has ended
        or is released.

        Holds because it looks at its clock before it votes (`promises_remembered`), and promises
        only in its own term (`no_votes_ahead`).
        """
        return all(
            self.promised_to[r, t] <= self.clock[r]
            for r in Server
            for u in Term
            if self.vote_in[r, u] is not None
            for t in Term
            if t < u and not self.is_released(t)
        )

    @invariant
    def deposers_waited(self) -> bool:
        """Each deposer's promise to the old leader has ended, unless that leader has handed over.

        Holds because the deposer voted before there was a successor, so only a hand-over could have
        released its promise. It has since left the old term, and promises nothing more there. This
        uses `promises_kept`, `votes_counted` and `deposers_left`.
        """
        return all(
            self.handed_over_in[t] or self.promised_to[r, t] <= self.clock[r]
            for t in Term
            for r in self.deposers[t]
        )

    # -------------------------------------------------------------------------------- leases
    def outlasts(self, r: Server, t: Term, ends: int) -> bool:
        """The promise of server r ends after that time, by any clock."""
        return ends + self.skew <= self.promised_to[r, t]

    @invariant
    def echoes_promised(self) -> bool:
        """If a server has echoed a round, its promise outlasts any lease that counts from that
        round or an earlier one.

        Holds because those rounds began before the echo, and a promise is longer than a lease by at
        least twice the skew. Later promises only extend it. This uses `rounds_in_past`,
        `rounds_begun`, `clocks_close`, `promises_short`, `echoes_in_time` and `leaders_round`.
        """
        return all(
            self.outlasts(e.source, e.term, m.began + self.lease)
            for e in self.echoes
            for m in self.rounds
            if m.term == e.term and m.number <= e.number
        )

    @invariant
    def echoed_promised(self) -> bool:
        """If a leader has noted a server's echo of a round, that server's promise outlasts a lease
        that counts from the round.

        Holds because the leader notes only echoes that were sent, and the previous lemma applies to
        those. This uses `echoes_promised`, `promises_short`, `echoed_in_time`, `leaders_round`,
        `rounds_begun` and `winners_first`.
        """
        return all(
            self.outlasts(r, m.term, m.began + self.lease)
            for m in self.rounds
            for s in Server
            if self.leads(s, m.term)
            for r in Server
            if m.number <= self.echoed[s, r]
        )

    @invariant
    def stored_promised(self) -> bool:
        """If a follower has stored an entry beyond the prefix of its leader's lease, its promise
        outlasts that lease.

        Holds because the entry was appended after the lease began, and the follower made a new
        promise when it stored the entry. This uses `stored_in_leader_log`, `leases_short`,
        `clocks_close`, `promises_short` and `leaders_elected`.
        """
        return all(
            self.outlasts(r, self.term[s], self.lease_ends[s])
            for s in Server
            if self.role[s] == Role.LEADER
            for r in Server
            if r != s and self.stored[r, self.term[s]] > self.lease_length[self.term[s]]
        )

    @invariant
    def lease_prefix_current(self) -> bool:
        """The prefix of a leader's lease is a current prefix.

        Holds because it is reset to the leader's whole log at the election, and whenever the leader
        commits beyond it. This uses `leaders_prefix`, `leaders_elected`, `leaders_log_length`,
        `decided_in_log` and `winners_first`.
        """
        return all(
            self.lease_prefix(t) in self.prefixes and self.is_current(self.lease_prefix(t))
            for t in Term
            if self.leader_of[t] is not None
        )

    @invariant
    def leases_recorded(self) -> bool:
        """Every leader's lease is in the proof's set of recorded leases.

        Holds because each step that renews a lease or moves its prefix records it. This uses
        `leaders_elected` and `winners_first`.
        """
        return all(
            self.lease_ends[s] == 0 or self.lease_of(s) in self.leases
            for s in Server
            if self.role[s] == Role.LEADER
        )

    @invariant
    def leases_in_logs(self) -> bool:
        """The configuration of a lease is in the log of its leader.

        Holds because it was there when the lease was recorded, and a leader's recorded log only
        grows. This uses `leaders_elected`, `leaders_prefix`, `prefixes_in_logs`,
        `leaders_log_length`, `winners_first` and `only_leaders_append`.
        """
        return all(x.prefix.change <= len(self.leader_log[x.prefix.term]) for x in self.leases)

    @invariant
    def leases_promised(self) -> bool:
        """For each lease, the servers whose promises outlast it, together with the leader, include
        a majority of the lease's configuration.

        Holds because a lease is recorded only when a majority has echoed its round, or has stored
        an entry beyond its previous prefix. Both make such a promise, and later promises only
        extend it (`promises_short`).
        """
        return all(
            self.majority_of(
                self.members_in(x.prefix),
                frozenset(
                    r for r in Server if r == x.server or self.outlasts(r, x.prefix.term, x.ends)
                ),
            )
            for x in self.leases
        )

    @invariant
    def lease_excludes_deposers(self) -> bool:
        """While a leader has a lease, neither it nor any server whose promise outlasts the lease is
        a deposer.

        Holds because a deposer's promise has ended unless the leader has handed over, and a leader
        that hands over gives up its lease. The leader itself has not left its term. This uses
        `deposers_waited`, `clocks_close`, `handed_over_gave_up`, `leases_short` and
        `deposers_left`.
        """
        return all(
            r != s and not self.outlasts(r, self.term[s], self.lease_ends[s])
            for s in Server
            if self.has_lease(s)
            for r in self.deposers[self.term[s]]
        )

    @invariant
    def lease_undisputed(self) -> bool:
        """A leader with a lease has no successor.

        Holds because with a successor, every majority of the lease's configuration would include a
        deposer. But the majority that has promised for the lease includes none. This uses
        `leases_recorded`, `leases_promised`, `clocks_close`, `leaders_elected`,
        `lease_prefix_current`, `deposers_in_majorities` and `lease_excludes_deposers`.
        """
        return all(not self.succeeded[self.term[s]] for s in Server if self.has_lease(s))

    # ---------------------------------------------------------------------------- refinement
    @invariant
    def lease_excludes_entries(self) -> bool:
        """While a leader has a lease, no log ends with an entry of a later term.

        Holds because only a later leader could have created such an entry, and there is none. This
        uses `log_backed`, `only_leaders_append`, `later_leaders_succeed` and `lease_undisputed`.
        """
        return all(
            self.term_at(self.log[r], len(self.log[r])) <= self.term[s]
            for s in Server
            if self.has_lease(s)
            for r in Server
        )

    @refines(ReadIndexLayer, restarts=True)
    def read_index_layer(self) -> ReadIndexLayer:
        """Forget the clocks, the promises and the leases."""
        return ReadIndexLayer(
            term=self.term,
            voted_for=self.voted_for,
            log=self.log,
            role=self.role,
            commit=self.commit,
            votes=self.votes,
            next_index=self.next_index,
            match_index=self.match_index,
            network=self.network,
            snapshot=self.snapshot,
            snapshots=self.snapshots,
            assent=self.assent,
            polls=self.polls,
            hears=self.hears,
            active=self.active,
            transferee=self.transferee,
            ordered=self.ordered,
            transfers=self.transfers,
            executed_to=self.executed_to,
            questions=self.questions,
            round=self.round,
            echoed=self.echoed,
            confirmed=self.confirmed,
            rounds=Set(self.without_time(m) for m in self.rounds),
            echoes=self.echoes,
            pending=self.pending,
            granted=self.granted,
            answers=self.answers,
        )

    def without_time(self, m: Round) -> Round:
        return Round(m.term, m.number, 0)


LEMMAS = {
    **deployed_reads.LEMMAS,
    "lease_exclusive": ("lease_undisputed", "later_leaders_succeed", "leaders_elected"),
    "any state/lease_undisputed": (),
    "handle_request_vote/promises_kept": ("promises_remembered'", "votes_remembered"),
    "handle_timeout_now/promises_kept": ("orders_release'",),
    "become_leader/stored_promised": (*ELECTED, "stored_in_leader_log", "leaders_elected"),
    "become_leader/lease_prefix_current": ELECTED,
    "become_leader/leases_promised": (*ELECTED, "leases_in_logs"),
    "client_request/lease_prefix_current": APPENDED,
    "client_request/leases_promised": (*APPENDED, "leases_in_logs"),
    "advance_commit/leases_promised": ("leaders_configuration", "match_stored", "stored_promised"),
    "confirm/leases_promised": ("leaders_configuration", "echoed_promised"),
    "read_index_layer_step": (*IN_RANGE, "executed_not_negative"),
    "take_by_lease/read_index_layer_step": (*IN_RANGE, "lease_excludes_entries"),
    "take_by_lease/defined": ("commit_in_log",),
    "take_by_lease/pending_fresh": ("lease_undisputed", "read_index_suffices", "owed_acknowledged"),
}
"""What the solver is told beyond the reasons in the text of each lemma."""

STEPS = namesakes(DeployedWithHistory, ReadIndexLayer)
STEPS[DeployedWithHistory.handle_request_vote].append(ReadIndexLayer.refuse_vote)
STEPS[DeployedWithHistory.take_by_lease] = [ReadIndexLayer.take_at_once]
for concrete, abstract in deployed_logs.STEPS.items():
    STEPS[getattr(DeployedWithHistory, concrete.__name__)] += abstract

EVERY_FEATURE = Model(
    name="2 servers, 2 terms with leaders, log 2, 1 change, 1 read",
    protocol=DeployedProof,
    sizes={Server: 2, Term: 3, Value: 2},
    constants={
        **{"max_log": 2, "founders": {1, 2}, "members": {(2, 2)}},
        **{"max_reads": 1, "max_rounds": 1},
        **{"lease": 1, "min_timeout": 3, "skew": 1, "horizon": 3},
    },
    quorums={Quorum: any_set},
    assume=False,
    restarts=1,
    slow=True,
)
ELECTIONS = replace(
    EVERY_FEATURE,
    name="3 servers, 2 terms with leaders, no entries",
    sizes={Server: 3, Term: 3, Value: 1},
    constants={**NOTHING, "founders": {1, 2, 3}},
)

PROOFS = [
    Proof(
        name="any size",
        protocol=DeployedProof,
        of=DeployedWithHistory,
        restarts=True,
        quorums_intersect=False,
        goals=properties_except(DeployedWithHistory, "committed_at_quorum", "asked_first"),
        candidates=["committed_at_quorum"],
        lemmas=LEMMAS,
        refinements=["abstract_raft", "read_index_layer"],
        abstract_steps=STEPS,
        witnesses={
            **refinement.WITNESSES,
            ReadIndexLayer.echo: DeployedProof.without_time,
            ReadIndexLayer.confirm: DeployedProof.without_time,
        },
        last=["commit_agrees", "snapshot_agrees", "applied_is_decided"],
        instances=[EVERY_FEATURE, ELECTIONS],
        slow=True,
    ),
]
