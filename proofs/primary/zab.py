"""Why Zab is safe: a new leader keeps all that a quorum can have acknowledged.

**Theorem** A leader begins with all that earlier epochs commit, and followers deliver in one order
(:mod:`ballotproof.spec.primary.zab`). The queues of ``ConnectedZab`` are not covered by this proof.

**Idea** An *epoch* is a period with one leader, and a *history* is a log of transactions. A new
leader collects the histories of a quorum and takes the best: the one from the latest epoch, and of
those the longest. That quorum includes a follower that acknowledged each committed transaction.

**The argument**

1. A follower's history is a prefix of its epoch's history, and includes that epoch's initial
   history (`histories_backed`). The same holds for a reported history, whose sender acknowledges
   nothing more in older epochs (`reports_truthful`).
2. Let the new leader take a history from epoch e. Its quorum has acknowledged nothing in later
   epochs, and no more than this history in e. Of earlier epochs, it keeps what e kept. So it keeps
   a prefix of each earlier epoch's history (`kept_agrees`), and some quorum never acknowledges more
   of it (`kept_suffices`).
3. A quorum has acknowledged each committed transaction (`committed_by_quorum`). It intersects the
   quorum of (2), which gives `primary_integrity`.
4. Every delivered transaction is committed in some epoch (`delivered_committed`), which gives
   `total_order`.
"""

from __future__ import annotations

from ...spec.consensus import Value
from ...spec.lang import Map, Model, Proof, action, fill, invariant
from ...spec.primary.zab import (
    AckEpoch,
    AckLeader,
    Epoch,
    Follower,
    History,
    Phase,
    Quorum,
    Zab,
)


class ZabProof(Zab):
    """Zab, remembering how much of each epoch a later one has kept."""

    kept: Map[tuple[Epoch, Epoch], int]  # how much of the second epoch the first began with

    def init(self) -> None:
        super().init()
        self.kept = fill((Epoch, Epoch), 0)

    @action
    def select(self, q: Quorum, best: AckEpoch) -> None:
        super().select(q, best)
        self.kept = Map(
            {
                (e, d): self.kept_by(best, d) if e == best.epoch else self.kept[e, d]
                for e in Epoch
                for d in Epoch
            }
        )

    def kept_by(self, m: AckEpoch, d: Epoch) -> int:
        if d < m.current:
            return self.kept[m.current, d]
        return len(m.history) if d == m.current else 0

    def is_backed(self, f: Follower, e: Epoch, history: History) -> bool:
        """It is what f has acknowledged of epoch e."""
        return (
            (e == Epoch.first() or self.phase[e] != Phase.DISCOVERY)
            and self.initial[e] <= len(history)
            and self.acknowledged[f, e] == len(history)
            and self.agree(history, self.proposed[e], len(history))
        )

    @invariant
    def leaders_in_bounds(self) -> bool:
        """A leader proposes nothing before it has chosen its initial history, and commits nothing
        before a quorum has acknowledged that history.

        Holds because guards require those phases to be over, and a leader never returns to an
        earlier phase.
        """
        return all(
            0 <= self.initial[e] <= len(self.proposed[e])
            and (self.phase[e] != Phase.DISCOVERY or len(self.proposed[e]) == 0)
            and (self.phase[e] == Phase.BROADCAST or self.committed[e] == 0)
            for e in Epoch
        )

    @invariant
    def histories_backed(self) -> bool:
        """A follower has a prefix of the history of its epoch, and has acknowledged no later one.

        Holds because a leader only appends (`leaders_in_bounds`), and the first epoch has none
        (`reports_truthful`).
        """
        return all(
            self.current[f] <= self.promised[f]
            and self.is_backed(f, self.current[f], self.history[f])
            and all(self.acknowledged[f, e] == 0 for e in Epoch if e > self.current[f])
            for f in Follower
        )

    @invariant
    def reports_truthful(self) -> bool:
        """A report carries a prefix of the history of its sender's last epoch, and the sender has
        acknowledged nothing in the epochs in between.

        Holds because this is true of the sender's history when it reports, and it never returns to
        those epochs (`histories_backed`).
        """
        return all(
            m.current < m.epoch <= self.promised[m.follower]
            and self.is_backed(m.follower, m.current, m.history)
            and all(self.acknowledged[m.follower, e] == 0 for e in Epoch if m.current < e < m.epoch)
            for m in self.sent.of(AckEpoch)
        )

    @invariant
    def initial_acknowledged(self) -> bool:
        """A follower that has accepted a new leader, with the message ACK-LD, has acknowledged all
        of that leader's initial history.

        Holds because it stores the history in the same step, and acknowledgements only grow
        (`histories_backed`).
        """
        return all(
            self.phase[m.epoch] != Phase.DISCOVERY
            and self.acknowledged[m.follower, m.epoch] >= self.initial[m.epoch]
            for m in self.sent.of(AckLeader)
        )

    @invariant
    def kept_agrees(self) -> bool:
        """The prefix that an epoch keeps of an earlier epoch's history is also a prefix of its own
        initial history.

        Holds because the leader adopts a reported history, which extends the initial history of the
        epoch that it comes from (`reports_truthful`, `leaders_in_bounds`).
        """
        return all(
            self.kept[e, d] <= self.initial[e]
            and self.agree(self.proposed[d], self.proposed[e], self.kept[e, d])
            for e in Epoch
            if self.phase[e] != Phase.DISCOVERY
            for d in Epoch
            if d < e
        )

    @invariant
    def kept_suffices(self) -> bool:
        """For each epoch before a leader's own, some quorum has left it and has acknowledged no
        more of its history than that leader kept.

        Holds because the leader adopts the longest history of the latest epoch that a quorum
        reports, and the reports are accurate (`reports_truthful`).
        """
        return all(
            any(
                all(self.promised[f] > d and self.acknowledged[f, d] <= self.kept[e, d] for f in q)
                for q in Quorum
            )
            for e in Epoch
            if self.phase[e] != Phase.DISCOVERY
            for d in Epoch
            if d < e
        )

    @invariant
    def committed_by_quorum(self) -> bool:
        """A quorum has acknowledged every committed transaction.

        Holds because the leader waits for a quorum before it commits its initial history or a
        proposal, and acknowledgements only grow. This uses `initial_acknowledged`,
        `histories_backed` and `leaders_in_bounds`.
        """
        return all(
            any(all(self.acknowledged[f, e] >= self.committed[e] for f in q) for q in Quorum)
            for e in Epoch
            if self.committed[e] > 0
        )

    @invariant
    def delivered_committed(self) -> bool:
        """Every delivered transaction was committed at the same position, in some epoch.

        Holds because a follower delivers only as far as its leader has committed, and its history
        is a prefix of that leader's. This uses `histories_backed` and `leaders_in_bounds`.
        """
        return all(
            any(
                i < self.committed[e]
                and i < len(self.proposed[e])
                and self.proposed[e][i] == self.delivered[f][i]
                for e in Epoch
            )
            for f in Follower
            for i in range(len(self.delivered[f]))
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=ZabProof,
        of=Zab,
        lemmas={
            "primary_integrity": (
                "kept_agrees",
                "kept_suffices",
                "committed_by_quorum",
                "leaders_in_bounds",
            ),
            "total_order": ("delivered_committed", "primary_integrity", "leaders_in_bounds"),
        },
        instances=[
            Model(
                name="2 followers, 2 epochs, history 1",
                protocol=ZabProof,
                sizes={Follower: 2, Epoch: 3, Value: 1},
                constants={"max_log": 1},
                lengths=1,
                integers=(0, 1),
                slow=True,
            )
        ],
        slow=True,
    ),
]
