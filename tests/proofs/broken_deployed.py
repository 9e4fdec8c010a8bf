"""The specification of ``serve``, with one safety rule taken out at a time.

``ballotproof check tests/proofs/broken_deployed.py --all`` finds a counterexample for each, in a
guided instance. :mod:`.test_deployed` also shows which proof obligation each one breaks.
"""

from __future__ import annotations

from ballotproof.spec.lang import BagNetwork, Model, Violated, action, any_set, require
from ballotproof.spec.raft.deployed import NOTHING, Rationed
from ballotproof.spec.raft.election import Quorum, Server, Term
from ballotproof.spec.raft.guided import Guided, guide
from ballotproof.spec.raft.replication import Log, RequestVote, Value
from ballotproof.spec.raft.shared_reads import Mark, Pending


class Staged(Guided, Rationed):
    """The guide also says who polls whom, and who is sent entries. It only adds guards."""

    @action
    def request_pre_vote(self, s: Server, r: Server) -> None:
        require((s, r) in self.talks)
        super().request_pre_vote(s, r)

    @action
    def replicate(self, s: Server, r: Server, n: int, empty: bool) -> None:
        require(n in range(len(self.log[s])))
        require((s, r) in self.talks and not empty)
        super().replicate(s, r, n, empty)

    @action
    def append_entries(self, s: Server, r: Server) -> None:
        require(False)

    @action
    def lose_tail(self, s: Server, n: int) -> None:
        require(n in range(0))


class LengthOnly(Staged):
    """A voter compares only the lengths of logs."""

    def up_to_date(self, m: RequestVote, log: Log) -> bool:
        return m.last_index >= len(log)


class TermOnly(Staged):
    """A voter compares only the last terms of logs."""

    def up_to_date(self, m: RequestVote, log: Log) -> bool:
        return m.last_term >= self.term_at(log, len(log))


class WithoutCommit(Staged):
    """A leader begins a change before it has committed an entry of its term."""

    def own_entry_committed(self, s: Server) -> bool:
        return True


class PipelinedChanges(Staged):
    """A leader begins a change before the last one is committed."""

    def none_pending(self, s: Server) -> bool:
        return True


class TwoAtOnce(Staged):
    """A change may add or remove any number of servers."""

    def one_server(self, s: Server, v: Value) -> bool:
        return True


class Unconfirmed(Staged):
    """A leader grants a read without a confirmed round."""

    @action
    def grant(self, s: Server, p: Pending) -> None:
        require(p in self.pending)
        require(self.leads(s, p.term))
        require(self.commit[s] >= p.index)
        self.granted.add(Mark(p.question, p.index))


def staged(
    protocol: type[Staged], sizes: tuple[int, int, int], expect: Violated, **given: object
) -> Model:
    """Return a model with these numbers of servers, terms with leaders, and values."""
    servers, terms, values = sizes
    rations = {"heirs": set[int](), "compacts": set[int](), "readers": {1}, "in_flight": 1}
    founders = set(range(1, servers + 1))
    return Model(
        name=protocol.__name__,
        protocol=protocol,
        sizes={Server: servers, Term: terms + 1, Value: values},
        constants={**NOTHING, **guide(), **rations, "founders": founders, **given},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=1),
        assume=False,
        properties=["leader_completeness", "fresh_read"],
        slow=True,
        expect=expect,
    )


CHAIN = {"stands": {(1, 1), (2, 2)}, "talks": {(1, 2), (2, 3)}}

MODELS = [
    staged(
        LengthOnly,
        (3, 3, 1),
        Violated("leader_completeness", steps=35),
        max_log=1,
        stands={(1, 1), (2, 2), (3, 1)},
        talks={(1, 3), (2, 3)},
    ),
    staged(
        TermOnly,
        (3, 2, 1),
        Violated("leader_completeness", steps=32),
        max_log=2,
        stands={(1, 1), (2, 3)},
        talks={(1, 2), (1, 3), (3, 2)},
    ),
    staged(
        WithoutCommit,
        (4, 3, 2),
        Violated("leader_completeness", steps=46),
        max_log=1,
        members={(1, 1), (1, 2), (1, 3), (2, 2), (2, 3), (2, 4)},
        stands={(1, 1), (2, 4), (3, 1)},
        talks={(1, 2), (1, 3), (4, 2), (4, 3)},
        asked={(1, 1), (2, 2)},
    ),
    staged(
        PipelinedChanges,
        (3, 2, 3),
        Violated("leader_completeness", steps=27),
        max_log=3,
        members={(2, 1), (2, 2), (3, 1)},
        places={(1, 1), (2, 2), (3, 3)},
        **CHAIN,
    ),
    staged(
        TwoAtOnce,
        (3, 2, 2),
        Violated("leader_completeness", steps=26),
        max_log=2,
        members={(2, 1)},
        **CHAIN,
    ),
    staged(
        Unconfirmed, (3, 2, 1), Violated("fresh_read", steps=35), max_log=2, max_reads=1, **CHAIN
    ),
]
