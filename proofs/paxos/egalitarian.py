"""Why EPaxos is safe: recovery preserves a fast commit, and dependencies come from a quorum.

**Theorem** An instance is committed with one set of dependencies, and of two committed commands one
depends on the other (:mod:`ballotproof.spec.paxos.egalitarian`).

**Idea** Each command has an *instance* of consensus on its list of dependencies. The slow path is
Paxos. A fast commit needs so many equal answers that every recovery finds them. Any two commands
ask a common replica, which makes the later one depend on the earlier.

**Definitions**

- The *leader* of an instance is the replica that received its command. It sends its *list* of the
  commands that it has seen in a PreAccept message. Each replica *answers* with that list and the
  commands that it has seen itself. It *agrees* if it adds nothing.
- On the *fast path*, a large *fast quorum* agrees, and the leader commits at once. On the *slow
  path*, it proposes the union of a quorum's answers, and the replicas vote.
- In a *recovery*, a replica finishes the instance in a higher ballot. The replicas that join this
  ballot *report* their latest vote, and whether they agreed.
- A ballot is *lost* if a quorum has left it without voting.

**The argument**

1. As in Paxos, a ballot adopts the highest reported vote. It collects dependencies afresh only if
   no vote is reported (`restarts_free`, `proposals_safe`).
2. If the fast path was taken, or is still possible, every proposal is the leader's list
   (`fast_binds`). A recovery that hears from the leader either finds its vote or makes the fast
   path impossible. Any other recovery finds that a quorum agreed with the leader.
3. Every commit comes from one of these two paths (`commits_earned`), which gives `consistency`.
4. A replica sees commands in some order (`seen_in_order`), and its answer lists all earlier ones
   (`answers_complete`). Every proposal contains the answers of a quorum (`proposals_complete`). The
   quorums of two commands share a replica, which saw one of them first. This gives `ordered`.
"""

from __future__ import annotations

from ...spec.lang import Model, Proof, Set, action, any_set, at_least, invariant, record
from ...spec.paxos.egalitarian import (
    Accept,
    AcceptOk,
    Commands,
    Commit,
    Egalitarian,
    FastQuorum,
    PreAccept,
    PreAcceptOk,
    PrepareOk,
    SlowQuorum,
    Vote,
)
from ...spec.paxos.multi import Command, Replica
from ...spec.voting import Ballot


@record
class Earlier:
    """A replica had seen the first command when it first saw the second."""

    replica: Replica
    first: Command
    second: Command


class EgalitarianProof(Egalitarian):
    """EPaxos, remembering the order of arrival, and what took the fast path."""

    earlier: Set[Earlier]  # the order in which each replica saw the commands
    fast: Set[Command]  # the commands that were committed on the fast path

    def init(self) -> None:
        super().init()
        self.earlier = Set()
        self.fast = Set()

    def see(self, r: Replica, c: Command) -> None:
        for x in Command:
            if x in self.seen[r] and c not in self.seen[r]:
                self.earlier.add(Earlier(r, x, c))
        super().see(r, c)

    @action
    def commit_fast(self, r: Replica, m: PreAccept, f: FastQuorum) -> None:
        super().commit_fast(r, m, f)
        self.fast.add(m.command)

    # ----------------------------------------------------------------------- the slow path
    def is_proposed(self, c: Command, w: Vote | None) -> bool:
        return w is None or Accept(c, w.ballot, w.deps) in self.sent

    def covers(self, w: Vote | None, b: Ballot) -> bool:
        return w is not None and w.ballot >= b

    def is_lost(self, c: Command, b: Ballot) -> bool:
        """A quorum has left ballot b without a vote."""
        return any(
            all(self.promised[r, c] > b and AcceptOk(r, c, b) not in self.sent for r in q)
            for q in SlowQuorum
        )

    @invariant
    def begun_by_leader(self) -> bool:
        """Nothing happens in an instance before it has a leader.

        Holds because every step but the receipt of the command needs an earlier message of the
        instance, or its leader.
        """
        return (
            all(self.leader[m.command] is not None for m in self.sent.of(PreAccept))
            and all(self.leader[m.command] is not None for m in self.sent.of(PreAcceptOk))
            and all(self.leader[m.command] is not None for m in self.sent.of(Accept))
            and all(self.leader[m.command] is not None for m in self.sent.of(PrepareOk))
            and all(
                self.leader[c] is not None for r in Replica for c in Command if self.agreed[r, c]
            )
        )

    @invariant
    def one_proposal(self) -> bool:
        """All PreAccept messages of an instance carry the same list, and each ballot has at most
        one proposal.

        Holds because a command is received once (`begun_by_leader`), and recovery repeats its list.
        """
        return all(
            m.deps == n.deps
            for m in self.sent.of(PreAccept)
            for n in self.sent.of(PreAccept)
            if m.command == n.command
        ) and all(
            m.deps == n.deps
            for m in self.sent.of(Accept)
            for n in self.sent.of(Accept)
            if m.command == n.command and m.ballot == n.ballot
        )

    @invariant
    def votes_known(self) -> bool:
        """A replica remembers its highest vote, which is for a proposal, and has joined that ballot
        or a higher one.

        Holds because it never votes below the ballot that it is in.
        """
        return all(self.is_proposed(c, self.vote[r, c]) for r in Replica for c in Command) and all(
            self.covers(self.vote[m.replica, m.command], m.ballot)
            and self.promised[m.replica, m.command] >= m.ballot
            for m in self.sent.of(AcceptOk)
        )

    @invariant
    def reports_truthful(self) -> bool:
        """A report correctly describes its sender's votes in all lower ballots.

        Holds because a replica reports its highest vote, and afterwards never votes below the
        ballot that it has joined. This uses `votes_known` and `begun_by_leader`.
        """
        return all(
            Ballot.first() < m.ballot <= self.promised[m.replica, m.command]
            and m.agreed == self.agreed[m.replica, m.command]
            and self.is_proposed(m.command, m.vote)
            and all(
                self.covers(m.vote, b)
                for b in Ballot
                if b < m.ballot and AcceptOk(m.replica, m.command, b) in self.sent
            )
            for m in self.sent.of(PrepareOk)
        )

    @invariant
    def restarts_free(self) -> bool:
        """If a PreAccept is sent in some ballot, all lower ballots of that instance are lost.

        Holds because a recovery sends one only if a quorum has joined its ballot and reported no
        vote (`reports_truthful`).
        """
        return all(
            self.is_lost(m.command, b)
            for m in self.sent.of(PreAccept)
            for b in Ballot
            if b < m.ballot
        )

    @invariant
    def proposals_safe(self) -> bool:
        """Each ballot below a proposal has proposed the same value, or is lost.

        Holds because a proposal either follows a PreAccept, below which all ballots are lost, or
        repeats the highest vote that a quorum reports. In the second case the ballots above that
        vote are lost, and the induction hypothesis covers those below it. This uses `restarts_free`
        and `reports_truthful`.
        """
        return all(
            Accept(m.command, b, m.deps) in self.sent or self.is_lost(m.command, b)
            for m in self.sent.of(Accept)
            for b in Ballot
            if b < m.ballot
        )

    # ----------------------------------------------------------------------- the fast path
    @invariant
    def agreed_answered(self) -> bool:
        """A replica is marked as agreeing exactly if it answered with the leader's list. The leader
        is such a replica.

        Holds because a replica sets the mark when it answers, and all PreAccept messages of an
        instance carry the same list. This uses `one_proposal` and `begun_by_leader`.
        """
        return all(
            self.agreed[r, m.command]
            == (PreAcceptOk(r, m.command, Ballot.first(), m.deps) in self.sent)
            and (self.leader[m.command] != r or self.agreed[r, m.command])
            for m in self.sent.of(PreAccept)
            for r in Replica
        )

    @invariant
    def fast_earned(self) -> bool:
        """Where the fast path was taken, the leader has voted and a fast quorum has agreed.

        Holds because the leader votes in the step that takes the fast path, and that step needs
        answers from a fast quorum that equal its list (`agreed_answered`).
        """
        return all(
            any(
                self.leader[c] == r
                and AcceptOk(r, c, Ballot.first()) in self.sent
                and all(self.agreed[x, c] for x in f)
                for f in FastQuorum
                for r in f
            )
            and any(m.command == c and m.ballot == Ballot.first() for m in self.sent.of(Accept))
            for c in self.fast
        )

    def may_be_fast(self, c: Command, r: Replica, f: FastQuorum) -> bool:
        """Leader r has taken the fast path, or still can, and nobody in f stands in the way."""
        first = Ballot.first()
        unused = not any(m.command == c and m.ballot == first for m in self.sent.of(Accept))
        return (
            self.leader[c] == r
            and (c in self.fast or (self.promised[r, c] == first and unused))
            and all(self.agreed[x, c] or self.promised[x, c] == first for x in f)
        )

    @invariant
    def fast_shown(self) -> bool:
        """While the fast path is taken or possible, a replica that reports no vote is not the
        leader. If it is in the fast quorum, it has agreed with the leader.

        Holds because a replica that reports has left the first ballot. If the leader left it
        without a vote, or a member of the fast quorum without agreeing, the fast path would be
        impossible. This uses `fast_earned` and `reports_truthful`.
        """
        return all(
            m.replica != r and (m.agreed or m.replica not in f)
            for m in self.sent.of(PrepareOk)
            if m.vote is None
            for f in FastQuorum
            for r in f
            if self.may_be_fast(m.command, r, f)
        )

    @invariant
    def fast_large(self) -> bool:
        """Take a quorum without an instance's leader, and a fast quorum with it. Their common
        members and the leader together include a quorum.

        Holds because the specification assumes that fast quorums are this large. Stating it as a
        lemma lets the solver use it without the other axioms.
        """
        return all(
            any(all(x == r or (x in f and x in q) for x in p) for p in SlowQuorum)
            for c in Command
            for f in FastQuorum
            for q in SlowQuorum
            for r in f
            if self.leader[c] == r and r not in q
        )

    @invariant
    def fast_counted(self) -> bool:
        """Take a quorum without the leader, and a fast quorum with it. If all their common members
        report that they agreed, then a quorum has agreed, counting the leader.

        Holds because the common members and the leader together include a quorum (`fast_large`).
        """
        return all(
            self.quorum_agreed(c, b, q)
            for c in Command
            for b in Ballot
            for q in SlowQuorum
            for f in FastQuorum
            for r in f
            if self.leader[c] == r and r not in q
            if all(self.has_agreed(x, c, b) for x in q if x in f)
        )

    @invariant
    def fast_binds(self) -> bool:
        """While the fast path is taken or possible, no recovery collects dependencies afresh, and
        every proposal is the leader's list.

        Holds because a recovery either finds a vote, which is for the leader's list by induction,
        or finds that a quorum has agreed. In both cases it proposes that list. This uses
        `reports_truthful`, `fast_earned` and `begun_by_leader`.
        """
        return all(
            all(m.ballot == Ballot.first() for m in self.sent.of(PreAccept) if m.command == c)
            and all(
                m.deps is not None and PreAccept(c, Ballot.first(), m.deps) in self.sent
                for m in self.sent.of(Accept)
                if m.command == c
            )
            for c in Command
            for f in FastQuorum
            for r in f
            if self.may_be_fast(c, r, f)
        )

    @invariant
    def fast_final(self) -> bool:
        """Where the fast path was taken, all proposals are equal.

        Holds because each of them is then the leader's list, and there is only one such list. This
        uses `fast_earned`, `fast_binds` and `one_proposal`.
        """
        return all(
            m.deps == n.deps
            for m in self.sent.of(Accept)
            if m.command in self.fast
            for n in self.sent.of(Accept)
            if m.command == n.command
        )

    @invariant
    def chosen_not_lost(self) -> bool:
        """A ballot with the votes of a quorum is not lost.

        Holds because quorums intersect.
        """
        return all(
            not self.is_lost(c, b)
            for c in Command
            for b in Ballot
            if any(all(AcceptOk(r, c, b) in self.sent for r in q) for q in SlowQuorum)
        )

    @invariant
    def commits_earned(self) -> bool:
        """What is committed is a proposal, with the votes of a quorum or by the fast path.

        Holds because no other step commits.
        """
        return all(
            any(
                Accept(m.command, b, m.deps) in self.sent
                and (
                    m.command in self.fast
                    or any(
                        all(AcceptOk(r, m.command, b) in self.sent for r in q) for q in SlowQuorum
                    )
                )
                for b in Ballot
            )
            for m in self.sent.of(Commit)
        )

    # ------------------------------------------------------------------------ dependencies
    def accounts_for(self, deps: Commands | None, r: Replica, c: Command) -> bool:
        """It is the no-op, or has all that replica r saw before c."""
        return deps is None or (
            c in self.seen[r]
            and all(x in deps for x in Command if Earlier(r, x, c) in self.earlier)
        )

    @invariant
    def seen_in_order(self) -> bool:
        """For any two commands that a replica has seen, the proof has recorded which it saw first.

        Holds because it sees one at a time, and forgets none.
        """
        return all(e.first in self.seen[e.replica] for e in self.earlier) and all(
            c == x or Earlier(r, c, x) in self.earlier or Earlier(r, x, c) in self.earlier
            for r in Replica
            for c in self.seen[r]
            for x in self.seen[r]
        )

    @invariant
    def answers_complete(self) -> bool:
        """A replica's answer for a command lists every command that it saw before that one.

        Holds because the answer lists all commands that the replica has seen so far
        (`seen_in_order`).
        """
        return all(
            self.accounts_for(m.deps, m.replica, m.command) for m in self.sent.of(PreAcceptOk)
        )

    @invariant
    def proposals_complete(self) -> bool:
        """Unless it is a no-op, a proposal for a command lists every command that the members of
        some quorum saw before that one.

        Holds because it either contains the answers of a quorum, or repeats an earlier proposal.
        This uses `answers_complete`, `agreed_answered` and `reports_truthful`.
        """
        return all(
            m.deps is None
            or any(all(self.accounts_for(m.deps, r, m.command) for r in q) for q in SlowQuorum)
            for m in self.sent.of(Accept)
        )


# A claim that is named among its own lemmas is tried early without the laws of quorums.
LEMMAS = {
    "one_proposal": ("one_proposal", "begun_by_leader"),
    "votes_known": ("votes_known",),
    "reports_truthful": ("reports_truthful", "votes_known", "begun_by_leader"),
    "restarts_free": ("restarts_free", "reports_truthful"),
    "proposals_safe": ("proposals_safe", "restarts_free", "reports_truthful"),
    "fast_earned": ("fast_earned", "agreed_answered"),
    "fast_binds": ("fast_binds", "reports_truthful", "fast_earned", "begun_by_leader"),
    "recover/fast_binds": ("fast_binds", "fast_shown", "fast_counted"),
    "commits_earned": ("commits_earned",),
    "proposals_complete": (
        "proposals_complete",
        "answers_complete",
        "agreed_answered",
        "reports_truthful",
    ),
    "consistency": (
        "commits_earned",
        "fast_final",
        "chosen_not_lost",
        "proposals_safe",
        "one_proposal",
    ),
    "ordered": ("commits_earned", "proposals_complete", "seen_in_order"),
}

PROOFS = [
    Proof(
        name="any size",
        protocol=EgalitarianProof,
        of=Egalitarian,
        lemmas=LEMMAS,
        instances=[
            Model(
                name="2 replicas, 2 commands, 2 ballots",
                protocol=EgalitarianProof,
                sizes={Replica: 2, Command: 2, Ballot: 2},
                quorums={Commands: any_set, FastQuorum: at_least(2)},
                slow=True,
            )
        ],
        slow=True,
    ),
]
