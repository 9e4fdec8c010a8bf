"""What must hold at the end of a simulated run whose faults have ended."""

from __future__ import annotations

from ballotproof.impl.host.simulator.faults import FaultProfile
from ballotproof.impl.host.simulator.raft import RaftProgram
from ballotproof.impl.host.simulator.runs import RESTLESS, Kind, Run
from ballotproof.impl.refine.soak import find_violation

CHANGING = Kind(
    "raft, faults that end, and servers that take the places of others",
    lambda: RaftProgram(3, RESTLESS, spares=2, compact_every=7, words=("swap",)),
    FaultProfile(ticks=5000, longest=120, calls=10, cuts=12, crashes=8, asks=40),
)


def stuck(run: Run) -> str | None:
    """Check progress: report if the late client of a calm run gets no response without any
    fault."""
    simulator = run.simulator()
    result = simulator.run()
    wrong = find_violation(simulator, result)
    if wrong is not None:
        return wrong
    late = [op for op in result.history if op.client % 1000 == 99]
    answered = sum(op.returned is not None for op in late)
    behind = [h.node for h in simulator.hosts.values() if h.app.applied < result.applied]
    if answered < len(late) or len(late) < 10:
        return f"{answered} of {len(late)} late calls are answered"
    return f"servers {behind} stay behind" if behind else None


def unsettled(run: Run) -> str | None:
    """Report if a calm run ends in a joint configuration that should have been left automatically.

    The most advanced server's view counts. It does not matter who leads at the end, because with
    timeouts as short as the message delay a leader may step down at any time.
    """
    simulator = run.simulator()
    result = simulator.run()
    wrong = find_violation(simulator, result)
    if wrong is not None:
        return wrong
    last = max((h.core for h in simulator.hosts.values()), key=lambda s: s.commit)
    return f"server {last.me} stays in a joint configuration" if last.configuration.joint else None
