"""Why MongoDB's reconfiguration has one leader in a term: all configurations in use overlap.

**Theorem** No two servers lead one term (:mod:`ballotproof.spec.raft.logless`). The log of
operations is not covered by this proof.

**Idea** Each server keeps only its latest *configuration*, the set of servers whose votes count.
Configurations are ordered by a term and then a version, and a voter refuses a candidate with an
older one. At most two configurations can elect a leader at any time, and their quorums intersect.

**The argument** A configuration is *active* until a leader has moved on from a newer one. An
inactive one cannot elect a leader (`others_outdated`). Before a change, a leader makes two checks:
that a quorum has its configuration (Q1), and that a quorum is in its term (Q2).

1. The leader of a term has the latest configuration of that term (`leader_is_latest`), so term and
   version name a configuration (`stamps_unique`).
2. Active configurations overlap (`active_overlap`): when the two checks allow a change, the
   leader's is the only active one, and the next overlaps it.
3. Every quorum of an active configuration has a member that has reached the term of the latest
   election (`active_know_terms`).
4. So an election is for a term above that of every configuration, and by (1) above that of every
   leader: `one_leader_at_a_time`.
"""

from __future__ import annotations

from ...spec.lang import Map, Model, Proof, action, any_set, fill, invariant
from ...spec.raft.election import Server, Term
from ...spec.raft.logless import Group, Logless, majorities


class LoglessProof(Logless):
    """The protocol, with what is true of the configurations that can still elect."""

    active: Map[Server, bool]  # whether the server's configuration is active
    old: Group  # the latest change was from this configuration
    new: Group  # to this one
    won: Term  # the term of the latest election

    def init(self, first: Group) -> None:
        super().init(first)
        self.active = fill(Server, True)
        self.old = first
        self.new = first
        self.won = Term.first()

    @action
    def elect(self, s: Server, q: Group, t: Term) -> None:
        super().elect(s, q, t)
        self.won = t

    @action
    def reconfigure(self, s: Server, new: Group) -> None:
        self.active = Map({r: not self.is_newer(s, r) for r in Server})
        self.old = self.config[s]
        self.new = new
        super().reconfigure(s, new)

    @action
    def send_config(self, s: Server, r: Server) -> None:
        super().send_config(s, r)
        self.active[r] = self.active[s]

    @invariant
    def leader_is_latest(self) -> bool:
        """A leader's configuration has the leader's term, and the highest version of that term.

        Holds because no configuration has that term before the election (`winner_is_latest`), and
        only the leader creates one afterwards (`one_leader_at_a_time`, `active_are_two`).
        """
        return all(
            self.config_term[s] == self.term[s]
            and all(
                self.version[r] <= self.version[s]
                for r in Server
                if self.config_term[r] == self.term[s]
            )
            for s in Server
            if self.leads[s]
        )

    @invariant
    def stamps_unique(self) -> bool:
        """Configurations of one term and version are equal.

        Holds because an election gives a configuration a term that none had before, and a change
        gives it a version that is new in that term. This uses `leader_is_latest`,
        `winner_is_latest` and `active_are_two`.
        """
        return all(
            self.config[s] == self.config[r]
            for s in Server
            for r in Server
            if self.config_term[s] == self.config_term[r] and self.version[s] == self.version[r]
        )

    @invariant
    def others_outdated(self) -> bool:
        """Each quorum of an inactive configuration has a member with a newer configuration, which
        would refuse its vote.

        Holds because check Q1 establishes this before a change makes the configuration inactive,
        and a server only ever moves to newer configurations. This uses `checked_outdates`,
        `winner_is_latest`, `leader_is_latest` and `active_are_two`.
        """
        return all(
            any(self.is_newer(r, s) for r in q)
            for s in Server
            if not self.active[s]
            for q in Group
            if self.is_quorum(s, q)
        )

    @invariant
    def active_are_two(self) -> bool:
        """An active configuration has the members from just before or just after the latest change.
        No configuration has a term above that of the latest election.

        Holds because a leader that makes a change has the newest configuration, so all others
        become inactive. Only an election introduces a new term. This uses `checked_is_latest`,
        `winner_is_latest`, `leader_is_latest` and `stamps_unique`.
        """
        return all(
            self.config_term[s] <= self.won
            and (not self.active[s] or self.config[s] == self.old or self.config[s] == self.new)
            for s in Server
        )

    @invariant
    def active_overlap(self) -> bool:
        """The quorums of the configurations before and after the latest change intersect (CF7).

        Holds because a guard of the change requires it.
        """
        return self.overlap(self.old, self.new)

    @invariant
    def active_know_terms(self) -> bool:
        """Each quorum of an active configuration has a member that has reached the term of the
        latest election (CF7).

        Holds because it intersects the quorum of that election (`active_overlap`, `active_are_two`,
        `winner_is_latest`), or that of Q2 (`checked_is_latest`).
        """
        return all(
            any(self.term[r] >= self.won for r in q)
            for q in Group
            if (self.old, q) in self.quorums or (self.new, q) in self.quorums
        )

    @invariant
    def winner_is_latest(self) -> bool:
        """A server can be elected only with an active configuration, and only in a term above that
        of the latest election.

        Holds because each quorum of an inactive configuration has a member that refuses its vote.
        Each quorum of an active one has a member that has reached the term of the latest election,
        and so votes only in a higher term. This uses `others_outdated`, `active_are_two` and
        `active_know_terms`.
        """
        return all(
            self.active[s] and self.won < t
            for s in Server
            for q in Group
            if self.is_quorum(s, q)
            for t in Term
            if all(self.term[r] < t and self.supports(r, s) for r in q)
        )

    @invariant
    def checked_is_latest(self) -> bool:
        """A leader that passes checks Q1 and Q2 won the latest election, and its configuration is
        active and the newest.

        Holds because an inactive configuration would fail Q1, since each of its quorums has a
        member with a newer one. An earlier leader would fail Q2, since each of its quorums has a
        member in a later term. This uses `others_outdated`, `active_are_two`, `active_know_terms`
        and `leader_is_latest`.
        """
        return all(
            self.active[s] and self.term[s] == self.won and not self.is_newer(r, s)
            for s in Server
            if self.leads[s] and self.config_spread(s) and self.term_spread(s)
            for r in Server
        )

    @invariant
    def checked_outdates(self) -> bool:
        """Once a quorum has a server's configuration (Q1), each quorum of every older configuration
        has a member with a newer one.

        Holds because this is already true of inactive configurations, and each quorum of an active
        one intersects the quorum of Q1. This uses `active_overlap`, `active_are_two` and
        `others_outdated`.
        """
        return all(
            any(self.is_newer(r, other) for r in q)
            for s in Server
            if self.config_spread(s)
            for other in Server
            if self.is_newer(s, other)
            for q in Group
            if self.is_quorum(other, q)
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=LoglessProof,
        of=Logless,
        lemmas={
            "elect/others_outdated": ("winner_is_latest", "active_are_two"),
            "send_config/others_outdated": ("others_outdated",),
            "reconfigure/leader_is_latest": ("one_leader_at_a_time",),
            "reconfigure/stamps_unique": ("leader_is_latest",),
            "reconfigure/others_outdated": ("checked_outdates", "leader_is_latest"),
            "reconfigure/active_know_terms": ("checked_is_latest",),
            "one_leader_at_a_time": ("leader_is_latest", "winner_is_latest", "active_are_two"),
        },
        instances=[
            Model(
                name="3 servers, 2 terms, 2 changes",
                protocol=LoglessProof,
                sizes={Server: 3, Term: 3},
                quorums={Group: any_set},
                constants={"quorums": majorities(3), "max_version": 2},
                integers=(0, 2),
                slow=True,
            )
        ],
        slow=True,
    ),
]
