"""Why Viewstamped Replication is safe: a new view keeps all that a quorum can have stored.

**Theorem** One operation is committed under a number, and it is in all logs of later views
(:mod:`ballotproof.spec.primary.viewstamped`). Recovery is not covered by this proof.

**Idea** A *view* is a period with one primary. A replica is *normal* in a view once it has taken
over that view's log, and sends its log to the next primary in a DoViewChange message. Each view has
one log, that of its primary, which only grows (`primaries_ahead`). A new primary collects the logs
of a quorum and takes the best: the one from the latest view, and of those the longest. That quorum
includes a replica that stored each committed operation.

**The argument**

1. A replica's log is a prefix of the log of its last normal view, and includes that view's initial
   log (`logs_backed`). The same holds for the log in a DoViewChange, whose sender stores nothing
   more in older views (`reports_truthful`).
2. Let the new primary take a log from view v. Its quorum has stored nothing in later views, and no
   more than this log in v. Of earlier views, it keeps what v kept. So it keeps a prefix of each
   earlier view's log (`kept_agrees`), and some quorum never stores more of that log
   (`kept_suffices`).
3. A quorum has stored each committed operation (`committed_by_quorum`). It intersects the quorum of
   (2), so every later view begins with that operation (`committed_kept`). This gives `agreement`
   and `committed_survive`.
"""

from __future__ import annotations

from ...spec.lang import Map, Model, Proof, action, fill, invariant
from ...spec.primary.viewstamped import (
    DoViewChange,
    Log,
    Operation,
    Prepare,
    PrepareOk,
    Quorum,
    Replica,
    StartView,
    View,
    Viewstamped,
)


class ViewstampedProof(Viewstamped):
    """The protocol, remembering the log of each view and who has had how much of it."""

    started: Map[View, bool]  # whether the view's primary has started it
    whole: Map[View, Log]  # the log of its primary
    initial: Map[View, int]  # how long that was when the view began
    stored: Map[tuple[Replica, View], int]  # how much of the view's log the replica has stored
    kept: Map[tuple[View, View], int]  # how much of the second view the first began with

    def init(self) -> None:
        super().init()
        self.started = Map({v: v == View.first() for v in View})
        self.whole = fill(View, ())
        self.initial = fill(View, 0)
        self.stored = fill((Replica, View), 0)
        self.kept = fill((View, View), 0)

    @action
    def request(self, p: Replica, o: Operation) -> None:
        super().request(p, o)
        self.whole[self.view[p]] = self.whole[self.view[p]] + (o,)
        self.stored[p, self.view[p]] = len(self.log[p])

    @action
    def prepare(self, r: Replica, m: Prepare) -> None:
        super().prepare(r, m)
        self.stored[r, m.view] = m.number

    @action
    def start_view(self, p: Replica, q: Quorum, best: DoViewChange) -> None:
        super().start_view(p, q, best)
        self.started[best.view] = True
        self.whole[best.view] = best.log
        self.initial[best.view] = len(best.log)
        self.stored[p, best.view] = len(best.log)
        self.kept = Map(
            {
                (v, u): self.kept_by(best, u) if v == best.view else self.kept[v, u]
                for v in View
                for u in View
            }
        )

    def kept_by(self, m: DoViewChange, u: View) -> int:
        if u < m.last_normal:
            return self.kept[m.last_normal, u]
        return len(m.log) if u == m.last_normal else 0

    @action
    def enter_view(self, r: Replica, m: StartView) -> None:
        super().enter_view(r, m)
        self.stored[r, m.view] = len(m.log)

    def agree(self, one: Log, other: Log, n: int) -> bool:
        return n <= len(one) and n <= len(other) and all(one[i] == other[i] for i in range(n))

    def is_backed(self, v: View, log: Log) -> bool:
        """It is a prefix of the log of view v, with all that the view began with."""
        return (
            self.started[v]
            and self.initial[v] <= len(log)
            and self.agree(log, self.whole[v], len(log))
        )

    def holds(self, v: View, n: int, o: Operation) -> bool:
        return 0 < n <= len(self.whole[v]) and self.whole[v][n - 1] == o

    @invariant
    def views_once(self) -> bool:
        """A view has no log before it is started, and after that its primary has been normal in it.

        Holds because the primary starts it, and replicas only go forward (`logs_backed`).
        """
        return (
            all(self.last_normal[r] <= self.view[r] for r in Replica)
            and all(self.started[v] or len(self.whole[v]) == 0 for v in View)
            and all(
                self.last_normal[p] >= v
                for v in View
                if self.started[v]
                for p in Replica
                if (v, p) in self.primaries
            )
        )

    @invariant
    def primaries_ahead(self) -> bool:
        """A primary has the whole log of its view.

        Holds because only the primary appends to the log of its view, so no message of that view
        has an operation that it lacks (`messages_backed`, `views_once`).
        """
        return all(
            len(self.log[p]) == len(self.whole[self.view[p]]) for p in Replica if self.leads(p)
        )

    @invariant
    def messages_backed(self) -> bool:
        """What a primary has sent is in the log of its view.

        Holds because that log only grows (`primaries_ahead`, `views_once`).
        """
        return all(
            self.holds(m.view, m.number, m.operation) for m in self.sent.of(Prepare)
        ) and all(self.is_backed(m.view, m.log) for m in self.sent.of(StartView))

    @invariant
    def logs_backed(self) -> bool:
        """A replica has a prefix of the log of its last normal view, and nothing of a later one.

        Holds because a backup takes its log only from the messages of its view's primary, which
        carry parts of that view's log. This uses `messages_backed`, `primaries_ahead` and
        `views_once`.
        """
        return all(
            self.is_backed(self.last_normal[r], self.log[r])
            and self.stored[r, self.last_normal[r]] == len(self.log[r])
            and all(self.stored[r, v] == 0 for v in View if v > self.last_normal[r])
            for r in Replica
        )

    @invariant
    def reports_truthful(self) -> bool:
        """A DoViewChange carries a prefix of the log of its sender's last normal view, and the
        sender has stored nothing in the views in between.

        Holds because this is true of the sender's log when it sends the message, and it never
        returns to those views. This uses `logs_backed` and `views_once`.
        """
        return all(
            m.last_normal < m.view <= self.view[m.replica]
            and self.is_backed(m.last_normal, m.log)
            and self.stored[m.replica, m.last_normal] == len(m.log)
            and all(self.stored[m.replica, v] == 0 for v in View if m.last_normal < v < m.view)
            for m in self.sent.of(DoViewChange)
        )

    @invariant
    def answers_truthful(self) -> bool:
        """A backup has stored every operation that it has acknowledged.

        Holds because within a view its log only grows (`logs_backed`, `views_once`).
        """
        return all(m.number <= self.stored[m.replica, m.view] for m in self.sent.of(PrepareOk))

    @invariant
    def kept_agrees(self) -> bool:
        """The prefix that a view keeps of an earlier view's log is also a prefix of its own initial
        log.

        Holds because the primary adopts a reported log, which extends the initial log of the view
        that it comes from (`reports_truthful`, `views_once`).
        """
        return all(
            self.kept[v, u] <= self.initial[v]
            and self.agree(self.whole[u], self.whole[v], self.kept[v, u])
            for v in View
            if self.started[v]
            for u in View
            if u < v
        )

    @invariant
    def kept_suffices(self) -> bool:
        """For each view before a started one, some quorum has left it and has stored no more of its
        log than the later view kept.

        Holds because the primary adopts the longest log of the latest normal view that a quorum
        reports, and the reports are accurate (`reports_truthful`).
        """
        return all(
            any(
                all(self.view[r] > u and self.stored[r, u] <= self.kept[v, u] for r in q)
                for q in Quorum
            )
            for v in View
            if self.started[v]
            for u in View
            if u < v
        )

    @invariant
    def committed_by_quorum(self) -> bool:
        """What is committed is in the log of its view, and a quorum has stored it there.

        Holds because the primary commits only an operation that a quorum has acknowledged, and a
        backup acknowledges only what it has stored. This uses `answers_truthful`, `logs_backed` and
        `views_once`.
        """
        return all(
            self.started[c.view]
            and self.holds(c.view, c.number, c.operation)
            and any(all(self.stored[r, c.view] >= c.number for r in q) for q in Quorum)
            for c in self.committed
        )

    @invariant
    def committed_kept(self) -> bool:
        """A committed operation is in the initial log of every later view.

        Holds because the quorum that stored the operation intersects a quorum that has stored no
        more than the later view kept. This uses `committed_by_quorum`, `kept_suffices` and
        `kept_agrees`.
        """
        return all(
            c.number <= self.initial[v] and self.holds(v, c.number, c.operation)
            for c in self.committed
            for v in View
            if v > c.view and self.started[v]
        )


PROOFS = [
    Proof(
        name="any size",
        protocol=ViewstampedProof,
        of=Viewstamped,
        lemmas={
            "agreement": ("committed_kept", "committed_by_quorum"),
            "committed_survive": ("committed_kept", "logs_backed"),
        },
        instances=[
            Model(
                name="2 replicas, 2 views, log 1",
                protocol=ViewstampedProof,
                sizes={Replica: 2, View: 2, Operation: 2},
                constants={"max_log": 1, "primaries": {(0, 1), (1, 2)}},
                lengths=1,
                integers=(0, 1),
                slow=True,
            )
        ],
        slow=True,
    ),
]
