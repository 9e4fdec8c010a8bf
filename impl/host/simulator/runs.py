"""Map each seed to a simulated run: its protocol, cluster size, options and faults.

Consecutive seeds cycle through the kinds of runs, so a few hundred seeds cover each kind many
times.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from random import Random

from msgspec import Struct, structs

from ...paxos.multi.server import Options
from ...raft.config import FIGURE_2, Config
from .faults import Call, Crash, Cut, DiskFails, FaultProfile, Item, Pause, Plan, SyncFails
from .multi_paxos import MultiPaxosProgram
from .paxos import PaxosProgram
from .raft import RaftProgram
from .random_decisions import Decision, RandomDecisions, RecordedDecisions, ReplayedDecisions
from .simulator import Observed, Program, Result, Simulator

__all__ = ["KINDS", "LASTING", "Kind", "Run", "calm", "lasting", "run_of"]


class Kind(Struct, frozen=True):
    """A kind of run. ``program`` creates a fresh cluster, and ``dose`` is its fault profile."""

    name: str
    program: Callable[[], Program]
    dose: FaultProfile


SMALL = Config(keep_entries=3, chunk_bytes=32, most_entries=4, most_bytes=48, window=3)
RESTLESS = structs.replace(SMALL, heartbeat_ticks=8, election_ticks=24)
HASTY = structs.replace(FIGURE_2, heartbeat_ticks=8, election_ticks=24)
TIGHT = Options(window=2, most_entries=3)
HURRIED = Options(heartbeat_ticks=8, election_ticks=24, window=4, most_entries=4)
LEASE = Config(lease_ticks=90)
LONG_LEASE = Config(election_ticks=400, lease_ticks=390)

KINDS: Sequence[Kind] = (
    Kind("raft, 3 servers", lambda: RaftProgram(3, Config()), FaultProfile()),
    Kind("raft, 5 servers", lambda: RaftProgram(5, Config()), FaultProfile(crashes=4, cuts=5)),
    Kind(
        "raft as in Figure 2, crashes between effects",
        lambda: RaftProgram(3, FIGURE_2),
        FaultProfile(sync=0, crashes=4, disks=0),
    ),
    Kind(
        "raft, snapshots in small pieces",
        lambda: RaftProgram(3, SMALL, compact_every=5, stored=True),
        FaultProfile(calls=16, crashes=3, errors=3),
    ),
    Kind(
        "raft, members come and go",
        lambda: RaftProgram(3, SMALL, spares=2, compact_every=7),
        FaultProfile(asks=14, crashes=1, cuts=2),
    ),
    Kind(
        "raft, leases and clocks of different rates",
        lambda: RaftProgram(3, LEASE, compact_every=20),
        FaultProfile(skew=30, pauses=3, asks=3),
    ),
    Kind(
        "raft, a disk is lost, and one rots",
        lambda: RaftProgram(5, SMALL, compact_every=9, stored=True),
        FaultProfile(lost_disks=1, rots=1, disks=2, crashes=2, errors=2),
    ),
    Kind(
        "raft, a bad network",
        lambda: RaftProgram(3, Config(), compact_every=20),
        FaultProfile(loss=200, copies=150, spread=60, sync=10),
    ),
    Kind(
        "raft as in Figure 2, in a storm",
        lambda: RaftProgram(5, HASTY),
        FaultProfile(
            longest=100, calls=16, sync=0, disks=0, crashes=25, cuts=20, loss=200, spread=6
        ),
    ),
    Kind("paxos, 3 servers", PaxosProgram, FaultProfile(calls=2, clients=4, sync=0, ticks=1500)),
    Kind("multi-paxos, 3 servers", MultiPaxosProgram, FaultProfile()),
    Kind(
        "multi-paxos, groups change and entries are compacted",
        lambda: MultiPaxosProgram(3, TIGHT, spares=2, compact_every=7, stored=True),
        FaultProfile(asks=14, crashes=2, cuts=2, errors=3),
    ),
    Kind(
        "multi-paxos, where much goes wrong",
        lambda: MultiPaxosProgram(5, HURRIED, compact_every=9),
        FaultProfile(
            longest=100, calls=16, sync=0, disks=0, crashes=25, cuts=20, loss=200, spread=6
        ),
    ),
    Kind(
        "raft, long leases and leaders that hand over",
        lambda: RaftProgram(3, LONG_LEASE, words=("transfer",)),
        FaultProfile(
            ticks=5000,
            longest=350,
            clients=4,
            calls=30,
            asks=30,
            cuts=14,
            crashes=0,
            pauses=2,
            disks=0,
            loss=30,
            spread=8,
        ),
    ),
    Kind(
        "paxos, 5 servers",
        lambda: PaxosProgram(5, stored=True),
        FaultProfile(calls=2, crashes=5, loss=150, errors=3),
    ),
)


class Run(Struct, frozen=True):
    """One run. It is determined by ``seed`` and its kind or, after shrinking, by a plan and
    decisions."""

    seed: int
    kind: Kind
    plan: Plan
    decisions: tuple[Decision, ...] | None = None

    def again(self, items: Sequence[Item | Decision]) -> Run:
        """Return a run with only these plan items and decisions, and defaults for the rest."""
        return Run(
            self.seed,
            self.kind,
            tuple(x for x in items if not isinstance(x, Decision)),
            tuple(x for x in items if isinstance(x, Decision)),
        )

    def noted(self) -> Run:
        """Return the same run with all its decisions recorded."""
        chance = RecordedDecisions(self.seed, self.kind.dose)
        Simulator(self.kind.program(), self.plan, chance, self.kind.dose).run()
        return structs.replace(self, decisions=tuple(chance.decisions))

    def simulator(
        self, observe: Callable[[Observed], None] | None = None, journal: bool = False
    ) -> Simulator:
        dose = self.kind.dose
        chance: RandomDecisions
        if self.decisions is None:
            chance = RandomDecisions(self.seed, dose)
        else:
            chance = ReplayedDecisions(self.decisions)
        return Simulator(self.kind.program(), self.plan, chance, dose, observe, journal)

    def run(
        self, observe: Callable[[Observed], None] | None = None, journal: bool = False
    ) -> Result:
        return self.simulator(observe, journal).run()


def run_of(seed: int, kind: Kind | None = None) -> Run:
    """Return the run of this seed."""
    kind = kind or KINDS[seed % len(KINDS)]
    program = kind.program()
    return Run(seed, kind, kind.dose.generate_plan(program.nodes, Random(seed), program.words))


CALM = Kind(
    "raft, faults that end",
    lambda: RaftProgram(3, SMALL, compact_every=5),
    FaultProfile(ticks=5000, longest=300, calls=10),
)
LAST_FAULT = 2500
"""The time by which all faults of a calm run have ended."""


def calm(seed: int, kind: Kind = CALM) -> Run:
    """Return a run for liveness tests: its faults end, and a client makes calls after that."""
    run = run_of(seed, kind)
    kept = tuple(
        x for x in run.plan if not isinstance(x, Call) and _fault_end_time(x) <= LAST_FAULT
    )
    calls = tuple(x for x in run.plan if isinstance(x, Call))
    late = tuple(Call(LAST_FAULT + 500 + 20 * n, 99, "write", "z", n) for n in range(10))
    quiet = structs.replace(kind.dose, loss=20, copies=5)
    return Run(seed, structs.replace(kind, dose=quiet), (*kept, *calls, *late))


LONG = FaultProfile(ticks=9000, longest=300, calls=10)
LASTING: Sequence[Kind] = (
    Kind("raft, 3 servers, lasting faults", lambda: RaftProgram(3, Config()), LONG),
    Kind("raft, 5 servers, lasting faults", lambda: RaftProgram(5, SMALL, compact_every=5), LONG),
    Kind("raft, leases, lasting faults", lambda: RaftProgram(5, LEASE, compact_every=20), LONG),
    Kind("multi-paxos, 3 servers, lasting faults", MultiPaxosProgram, LONG),
    Kind(
        "multi-paxos, 5 servers, lasting faults",
        lambda: MultiPaxosProgram(5, TIGHT, compact_every=7),
        LONG,
    ),
)
TOLERATED = 3
"""A seed without a kind chooses among so many of the first kinds, those of Raft."""
RECOVERY_TICKS = 2000
"""The time that a healthy majority gets to settle, after the last fault has begun."""


def lasting(seed: int, kind: Kind | None = None) -> Run:
    """Return a run in which a healthy majority must commit while faults last.

    After the faults of a calm run, a majority stays up and connected. Each other server is down for
    good, or each of its links is broken in one direction, in both, or not at all.

    **Source** The liveness mode of TigerBeetle's simulator.
    """
    kind = kind or LASTING[seed % TOLERATED]
    run, random = calm(seed, kind), Random(f"lasting {seed}")
    nodes, never = kind.program().nodes, 2 * kind.dose.ticks
    broken = random.sample(nodes, (len(nodes) - 1) // 2)
    items: list[Item] = [  # a fault that waits for a write could strike the majority at any time
        structs.replace(x, effects=None) if isinstance(x, Crash) else x
        for x in run.plan
        if not isinstance(x, SyncFails) and not (isinstance(x, Call) and x.at >= LAST_FAULT)
    ]
    for node in broken:
        at, share = random.randint(0, LAST_FAULT), random.choice((0.25, 0.5, 0.75))
        others = tuple(x for x in nodes if x != node)
        match random.randrange(6):
            case 0:
                items.append(Crash(LAST_FAULT + 1, node, never))
            case 1:
                items.append(Cut(at, never, others, (node,)))
            case 2:
                items.append(Cut(at, never, (node,), others))
            case 3:
                some = tuple(x for x in others if random.random() < share)
                items += Cut(at, never, some, (node,)), Cut(at, never, (node,), some)
            case _:
                links = [x for other in others for x in ((node, other), (other, node))]
                items += [Cut(at, never, (a,), (b,)) for a, b in links if random.random() < share]
    late = LAST_FAULT + RECOVERY_TICKS
    items += [Call(late + 20 * n, 99, "write", "z", n) for n in range(10)]
    return structs.replace(run, plan=tuple(items))


def _fault_end_time(x: Item) -> int:
    match x:
        case Crash() | SyncFails():
            return x.at + x.down
        case Cut() | Pause():
            return x.until
        case DiskFails():
            return LAST_FAULT + 1  # it fails when it is used, whenever that is
        case _:
            return 0
