"""The Raft core makes progress, for any number of servers, terms and entries.

**Theorem** Let the faults end in any state, with any messages in flight. If a quorum stays up and
connected, the members stay fixed, and its most up-to-date server is left alone, then a client that
retries a command there is answered, and every server of the quorum applies the command. That holds
for any ``Config``, if no other client writes. ``raft_model.py`` has the exact assumptions.

**The argument**

1. *Former leaders.* The chosen server answers their heartbeats with a higher term, so they step
   down (`rivals_refused`). Without a leader the old messages run out, and the chosen server's timer
   fires (`candidate_armed`).
2. *Elections.* Each attempt raises its term, until that is above `top`, the highest from before.
   Then every healthy server votes for it (`answers_coming`), and it passes each quorum check
   (`contact_coming`).
3. *Log repair.* Within eight periods, a follower's match index rises, the search for it takes a
   step back (`help_coming`), or its part of a snapshot grows (`chunks_coming`). A late chunk of
   another snapshot may displace that part, but such chunks run out. So do the leader's compactions,
   because it commits nothing beyond the client's command until the client is answered.
4. *Commitment.* The last follower that reaches the backlog commits it (`backlog_awaited`), and
   likewise the command (`target_awaited`). Heartbeats then carry the commit index to all.
"""

# mypy: disable-error-code="name-defined, no-any-return, valid-type"
# pyright: reportInvalidTypeForm=false

from __future__ import annotations

from dataclasses import replace

from ....spec.lang import Ranking
from ..hosts.raft_settings import raft_hosts_are_covered
from ..raft import PROOFS as SAFETY_PROOFS
from ..raft_core.cluster import Role, Timer
from ..raft_core.instance import Id, core
from .raft_bounds import lower_bounds
from .raft_hints import list_hints
from .raft_model import FAIRNESS, SettlingRaft
from .raft_repair import Packets, RepairLemmas, Stage

Servers = frozenset[Id]


def is_reply(m: core.Message) -> bool:
    return isinstance(m, core.PreVoteReply | core.VoteReply | core.AppendReply | core.SnapshotReply)


class SettlingRaftProof(RepairLemmas):
    """The work that is left."""

    def count_old_roles(self) -> int:
        """Until its first timeout, the chosen server only moves on to the next of these roles."""
        role = self.own().role
        if self.is_quiet:
            return 0
        if role is Role.PRE_CANDIDATE:
            return 4
        return 3 if role is Role.CANDIDATE else 2 if role is Role.LEADER else 1

    def draining(self, replies: bool) -> Packets:
        """The requests or the replies in flight while nobody leads."""
        return frozenset(
            (a, b, m)
            for a in Id
            for b in self.healthy
            for m in self.sent[a, b]
            if self.is_leaderless and is_reply(m) == replies
        )

    def work_left(
        self,
    ) -> tuple[
        tuple[int, Servers, int, bool, bool, int],
        tuple[Packets, Servers, Packets],
        tuple[bool, bool, int, int, Stage, bool, Packets, int],
        tuple[int, int, Servers, bool, bool, Packets, bool],
    ]:
        """What is left until the last election, until the next timeout, until the end of the last
        pass, and until the next advance."""
        me, is_leaderless = self.leader, self.is_leaderless
        stage, missing_bytes = self.distance()
        return (
            (
                self.count_old_roles(),
                self.rivals(),
                self.top + 1 - self.term(me) if self.is_quiet else 0,
                not self.leads(me),
                not self.is_polling(),
                self.grace,
            ),
            (
                self.draining(False),
                frozenset(a for a in self.healthy if is_leaderless and self.servers[a].recent),
                self.draining(True),
            ),
            (
                self.answered_at == 0,
                self.target == 0,
                self.goal() - self.own().snapshot_index if self.leads(me) else 0,
                len(self.own().progress) - self.place,
                stage,
                not self.is_counting,
                self.earlier,
                missing_bytes if self.is_counting else 0,
            ),
            (
                self.countdown,
                self.spare,
                self.beating,
                self.is_retry_due,
                (me, Timer.TRANSFER) in self.armed,
                frozenset((a, b, m) for a in Id for b in Id for m in self.arriving[a, b]),
                self.running is not None,
            ),
        )

    def is_any_step(self) -> bool:
        """Every fair step lowers the rank."""
        return True


_SAFETY = SAFETY_PROOFS[0]

PROOFS = [
    replace(
        _SAFETY,
        name="progress",
        protocol=SettlingRaftProof,
        of=SettlingRaft,
        instances=[
            replace(
                x,
                protocol=SettlingRaftProof,
                constants={
                    **x.constants,
                    "healthy": {1, 2},
                    "audible": {1, 2},
                    "leader": 2,
                    "slack": 1,
                },
                fairness=FAIRNESS,
            )
            for x in _SAFETY.instances
        ],
        scenario=(*_SAFETY.scenario, "begin_period"),
        lemmas=list_hints(SettlingRaftProof),
        contract_tests=(*_SAFETY.contract_tests, lower_bounds, raft_hosts_are_covered),
        fairness=FAIRNESS,
        timing=[
            "in the end delays are bounded, and only the most up-to-date healthy server stands",
            "its timeouts are slower than the messages; competing candidates, one-way links, lost "
            "disks and changes of members are left to simulation",
        ],
        rankings=[
            Ranking(
                of=SettlingRaft.executes,
                rank=SettlingRaftProof.work_left,
                helpful={SettlingRaft.begin_period: SettlingRaftProof.is_any_step},
            )
        ],
        span=None,
    )
]
