"""A guided instance of ``raft.deployed``, in which a search reaches deep counterexamples."""

from __future__ import annotations

from ...lang import BagNetwork, Const, Model, Violated, action, any_set, require
from ...raft.deployed import NOTHING, Rationed
from ...raft.election import Quorum, Server, Term
from ...raft.guided import Guided, guide
from ...raft.replication import Value


class Staged(Guided, Rationed):
    """The guide also says who polls whom, and who is sent entries. It only adds guards."""

    heartbeats = Const[bool]()  # whether AppendEntries may be empty
    loses_tail = Const[bool]()  # whether a leader may lose entries in a crash

    @action
    def request_pre_vote(self, s: Server, r: Server) -> None:
        require((s, r) in self.talks)
        super().request_pre_vote(s, r)

    @action
    def replicate(self, s: Server, r: Server, n: int, empty: bool) -> None:
        require(n in range(len(self.log[s]) + 1))
        require((s, r) in self.talks)
        require(self.heartbeats if empty else n < len(self.log[s]))
        super().replicate(s, r, n, empty)

    @action
    def append_entries(self, s: Server, r: Server) -> None:
        require(False)

    @action
    def lose_tail(self, s: Server, n: int) -> None:
        require(n in range(self.commit[s], len(self.log[s])))
        require(self.loses_tail)
        super().lose_tail(s, n)


def staged(
    bug: str,
    protocol: type[Staged],
    sizes: tuple[int, int, int],
    expect: Violated,
    *,
    restarts: int = 0,
    in_flight: int = 1,
    **given: object,
) -> Model:
    """Return the model of a bug, with these numbers of servers, terms with leaders, and values."""
    servers, terms, values = sizes
    rations = {"heirs": set[int](), "compacts": set[int](), "readers": {1}, "in_flight": in_flight}
    cast = {"founders": set(range(1, servers + 1)), "heartbeats": False, "loses_tail": False}
    return Model(
        name=bug,
        protocol=protocol,
        sizes={Server: servers, Term: terms + 1, Value: values},
        constants={**NOTHING, **guide(), **rations, **cast, **given},
        quorums={Quorum: any_set},
        network=BagNetwork(capacity=in_flight),
        restarts=restarts,
        assume=False,
        properties=[expect.property],
        slow=True,
        expect=expect,
    )
