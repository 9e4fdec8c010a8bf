"""Runs that a faulty `ProductionRaft` does not survive. Each yields where to test invariants."""

from ballotproof.spec.nodes.features.joint_consensus import Reconfigure
from ballotproof.spec.nodes.features.read_index import AskIndex, Confirm, Confirmed
from ballotproof.spec.nodes.raft import Command, Read, Submit


def settle(run, *group):
    """Let some servers talk, write and apply. An entry takes three turns."""
    for _ in range(3):
        run.exchange(*group)
        for server in group:
            for timer in ("disk", "apply"):
                if (server, timer) in run.cluster.timers:
                    run.timeout(server, timer)


def elect(run, leader, *voters):
    run.timeout(leader, "timer")
    run.exchange(leader, *voters)


def submit(run, leader):
    run.request(leader, Submit(next(iter(Command))))


def lose_unwritten_entry(run):
    """A single server applies what it can without a write, and restarts."""
    (server,) = run.ids
    elect(run, server)
    submit(run, server)
    yield
    if (server, "apply") in run.cluster.timers:
        run.timeout(server, "apply")
    run.restart(server)
    elect(run, server)
    submit(run, server)
    settle(run, server)
    yield


def leave_two_behind(run):
    """A leader tries to become the only voter, while the other two elect one of themselves."""
    old, new, voter = run.ids
    elect(run, old, new)
    run.request(old, Reconfigure(frozenset({old})))
    run.timeout(old, "joint")
    yield
    settle(run, old)
    elect(run, new, voter)
    submit(run, new)
    settle(run, new, voter)
    yield


def read_at_old_leader(run):
    """One server becomes the only voter, and writes. The other two know nothing of that write."""
    old, learner, new = run.ids
    elect(run, old, new)
    run.request(old, Reconfigure(frozenset({new})))
    settle(run, old, new)
    run.timeout(old, "joint")
    settle(run, old, new)
    elect(run, new)
    submit(run, new)
    settle(run, new)
    run.lose_messages()
    run.request(old, Read())
    run.deliver(old, old, AskIndex)
    for server in (old, learner):
        run.deliver(old, server, Confirm)
        run.deliver(server, old, Confirmed)
    yield
    run.exchange(old)
    yield
