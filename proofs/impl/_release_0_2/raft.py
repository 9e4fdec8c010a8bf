"""The Raft core: the code that runs is safe for any number of servers, terms and entries.

**Theorem** The handlers and the recovery code of ``impl/raft`` keep the five properties of Figure 3
of the Raft paper, and raise no error. A restored snapshot is intact, and a read sees all that
was applied before it arrived. That holds for any one ``Config`` that all servers keep, with
restarts, leadership transfer, snapshots, single and joint changes of membership, and leaders that
send entries before they sync.

**Not covered** Lost disks, sessions, liveness and the hosts. Reads under a lease are proved only
for clocks that agree; the other properties need no clock. ``raft_core/instance.py`` has the
contracts that replace data structures, and ``raft_core/cluster.py`` the model of the host.

**The argument** The ghost `leader_log` records the log of each term's leader. Every log is a prefix
of the leader's log of its last term, which gives Log Matching. An entry is *lost* if a later leader
lacks it. A server that has acknowledged an entry keeps it unless it is lost, and votes only for a
candidate that has it.

A *decision* is one advance of a leader's commit index. The entry there is *chosen*, and the voters
that were counted are its *backers*. Those counted in an election are its *electors*. A *change* is
a configuration entry, and its *anchor* is the entry that its leader had last chosen. Configurations
are *adjacent* if they are equal or one followed the other, and then their quorums intersect. Take
the first leader that lacks a decision, and the lowest decision that it lacks. Anchors are decisions
too, so each of the two logs contains the anchor of the other's latest change, which makes their
configurations adjacent. So some elector was a backer, and would have refused its vote.

A read is *stale* if its index is below one that was applied before it arrived. Its leader then has
a *successor*: the winner of a later term, whose log had no entry of a later term. The successor's
electors answer no new round of confirmation, and every quorum of the old leader includes one of
them. Under a lease, such an elector has promised to wait, so there is no successor yet.

**The lemmas** are in :mod:`ballotproof.proofs.impl.raft_core.history`,
:mod:`ballotproof.proofs.impl.raft_core.servers`,
:mod:`ballotproof.proofs.impl.raft_core.snapshots`,
:mod:`ballotproof.proofs.impl.raft_core.reads` and
:mod:`ballotproof.proofs.impl.raft_core.leases`.
"""

from __future__ import annotations

from msgspec.structs import asdict

from ....spec.lang import Model, Proof
from ....spec.lang.quorum import explicit
from ..raft_core.contract_tests import CONTRACT_TESTS as _CURRENT_TESTS
from .raft_core.cluster import RaftCore
from .raft_core.contract_tests import CONTRACT_TESTS
from .raft_core.hints import lemma_hints
from .raft_core.instance import Group, Id, Value, core
from .raft_core.leases import LeaseLemmas


class RaftCoreProof(LeaseLemmas):
    """The Raft core with its ghost state and all lemmas."""


CUTS = (((0, 1),), ((1, 2),))
CHOICES = {((1, 2), True, 1, frozenset({1}), CUTS, ((0, 1),), (), 0, 2, 0, 0)}
CONFIG = core.Config(window=2, keep_entries=0, lease_ticks=50)

STEPS = (
    "election_timeout s2", "election_timeout s2", "election_timeout s1", "on_pre_vote s1",
    "election_timeout s1", "compact s1 1", "read s1; confirm", "on_install_snapshot s2",
    "on_append_entries s2", "on_append_reply s1", "change_membership s1 {s1, s2}",
    "on_append_entries s2", "on_append_reply s1", "transfer s1 s2; hand_over",
    "on_timeout_now s2", "on_request_vote s1", "on_vote_reply s2",
)  # fmt: skip
"""A founder leads alone, adds a second server, and hands over to it."""

PROOFS = [
    Proof(
        name="any size",
        protocol=RaftCoreProof,
        of=RaftCore,
        instances=[
            Model(
                name="2 servers",
                protocol=RaftCoreProof,
                sizes={Id: 2, Value: 1},
                quorums={Group: explicit({1}, {1, 2})},
                constants={**asdict(CONFIG), "choices": CHOICES},
            )
        ],
        scenario=(
            "choose s1",
            "choose s2",
            *(x for step in STEPS for x in (*step.split("; "), "finish_step")),
        ),
        contract_tests=(*CONTRACT_TESTS, *_CURRENT_TESTS),
        triggers="reads",
        lemmas=lemma_hints(RaftCoreProof),
        slow=True,
    )
]
