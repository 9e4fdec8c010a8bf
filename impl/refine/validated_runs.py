"""Validate every kind of simulated run against a specification with all of its features."""

from __future__ import annotations

import traceback
from collections import Counter
from collections.abc import Sequence

from msgspec.structs import replace

from ..host.simulator.faults import FaultProfile
from ..host.simulator.multi_paxos import MultiPaxosProgram
from ..host.simulator.paxos import PaxosProgram
from ..host.simulator.raft import RaftProgram
from ..host.simulator.results import Violation
from ..host.simulator.runs import HURRIED, KINDS, RESTLESS, Kind, run_of
from ..paxos.multi.server import Options
from ..raft.config import Config
from .paxos.simulated_runs import validate_multi_paxos_run
from .paxos.single_decree import SingleDecreeSimulationRefinement
from .raft.replication import ReplicationCluster
from .raft.simulated_runs import validate_raft_run
from .recorded_runs import RecordingSimulator
from .soak import find_violation
from .stepwise import Deviates, Stepwise

__all__ = ["VALIDATED_KINDS", "validate_run"]

STORM = FaultProfile(
    ticks=2400, longest=90, clients=5, calls=12, crashes=10, cuts=14, pauses=4, asks=60, spread=5
)
LONG = FaultProfile(ticks=2000, longest=900, clients=12, calls=22, crashes=3, loss=20, spread=4)
DUEL = FaultProfile(
    ticks=1500, longest=30, clients=30, calls=1, crashes=40, cuts=8, loss=300, copies=200, spread=60
)
LEASED = replace(RESTLESS, election_ticks=30, lease_ticks=26)
RIVALS = replace(HURRIED, pre_vote=False, check_quorum=False)  # so that many ballots overlap
SINGLE = ("transfer", "learner", "voter", "remove", "unreachable")

VALIDATED_KINDS: Sequence[Kind] = (
    *KINDS,
    Kind(
        "raft, 5 servers with leases, snapshots, transfers and changes, in a storm",
        lambda: RaftProgram(5, LEASED, compact_every=5, words=SINGLE),
        replace(STORM, skew=30),
    ),
    Kind(
        "raft, 5 servers with joint consensus and snapshots, in a storm",
        lambda: RaftProgram(4, RESTLESS, 1, 4, ("swap", "swap", "voter", "transfer", "forget")),
        STORM,
    ),
    Kind(
        "raft, 5 servers and messages that outlive their terms",
        lambda: RaftProgram(5, RESTLESS, compact_every=9, words=("transfer",)),
        replace(STORM, spread=16, copies=200),
    ),
    Kind(
        "raft, 5 servers and a long log",
        lambda: RaftProgram(5, Config(keep_entries=70), compact_every=130),
        LONG,
    ),
    Kind(
        "multi-paxos, 5 servers with changes and compaction, in a storm",
        lambda: MultiPaxosProgram(4, RIVALS, spares=1, compact_every=3),
        STORM,
    ),
    Kind(
        "multi-paxos, 5 servers and messages that outlive their ballots",
        lambda: MultiPaxosProgram(5, RIVALS, compact_every=9),
        replace(STORM, spread=30, copies=200, asks=0),
    ),
    Kind(
        "multi-paxos, 5 servers that miss half of all messages",
        lambda: MultiPaxosProgram(5, RIVALS),
        replace(STORM, clients=24, calls=3, crashes=2, cuts=24, loss=450, asks=0),
    ),
    Kind(
        "multi-paxos, 5 servers and a long log",
        lambda: MultiPaxosProgram(5, Options(), compact_every=100),
        replace(LONG, calls=10),
    ),
    Kind("paxos, 5 servers that compete", lambda: PaxosProgram(5), DUEL),
)


def validate_run(kind: Kind, seed: int) -> tuple[str, Counter[str]]:
    """Simulate a run, and check its disks, its history and its steps. Return the specification that
    explains it, and how often each action was taken. **Errors** Violation."""
    run = run_of(seed, kind)
    simulator = RecordingSimulator(run)
    try:
        result = simulator.run()
    except Exception as error:
        at = traceback.extract_tb(error.__traceback__)[-1]
        raise Violation(f"at tick {simulator.time}: {at.filename}:{at.lineno}: {error!r}") from None
    if (wrong := find_violation(simulator, result)) is not None:
        raise Violation(wrong)
    program = simulator.program
    if isinstance(program, MultiPaxosProgram):
        return validate_multi_paxos_run(program, simulator.recorded)
    if not isinstance(program, RaftProgram):
        name = "paxos.single_decree"
        checker = Stepwise(SingleDecreeSimulationRefinement(len(program.nodes)), whole=True)
    elif program.config.pre_vote:
        return validate_raft_run(program, simulator.recorded)
    else:
        name = "raft.replication"
        checker = Stepwise(ReplicationCluster(len(program.nodes), 200, 100, 1000))
    try:
        run.run(checker)
    except Deviates as deviation:
        raise Violation(str(deviation)) from None
    return name, checker.taken
