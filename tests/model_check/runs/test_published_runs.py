"""One scripted run for each bug of ``tests/data/published_bugs``.

The same script is played on the correct twin. There, a step that has become impossible is skipped,
and no invariant may ever be false.
"""

from contextlib import suppress
from dataclasses import fields, replace
from importlib import import_module
from pathlib import Path

import pytest

from ballotproof.scenarios import Scenario
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.nodes import paxos, raft
from ballotproof.spec.nodes.raft import AppendEntries, RequestVote, Role, Submit, Vote

pytestmark = pytest.mark.slow

SCRIPTS = {}


@pytest.fixture(autouse=True)
def importable(monkeypatch):
    monkeypatch.syspath_prepend(Path(__file__).parents[2] / "data" / "published_bugs")


def script(nodes, violated=None, commands=1):
    def register(function):
        SCRIPTS[function.__name__] = (function, nodes, violated, commands)
        return function

    return register


class Twin:
    """A scenario that skips impossible steps, and asserts the invariants after each."""

    def __init__(self, run):
        self.run = run

    def __getattr__(self, name):
        member = getattr(self.run, name)
        if name not in ("deliver", "timeout", "request", "exchange", "restart", "tick", "step"):
            return member

        def step(*args, **kwargs):
            with suppress(UsageError):
                member(*args, **kwargs)
            assert self.run.violated == []

        return step


def elect(run, candidate, *voters, timeouts=1):
    for _ in range(timeouts):
        run.timeout(candidate)
    for voter in voters:
        run.deliver(candidate, voter, RequestVote)
        run.deliver(voter, candidate, Vote)


def catch_up(run, leader, follower):
    """As exchange, but also delivers a last message that repeats an earlier one."""
    run.exchange(leader, follower)
    while behind(run, leader, follower):
        before = run.nodes[follower].log
        prev = len(before)
        run.deliver(leader, follower, AppendEntries, prev_log_index=prev)
        run.exchange(leader, follower)
        if run.nodes[follower].log == before:
            break


def behind(run, leader, follower):
    ours, theirs = run.nodes[leader], run.nodes[follower]
    return ours.role == Role.LEADER and len(theirs.log) < len(ours.log)


def submit(run, node, which=0):
    run.request(node, Submit(list(raft.Command)[which]))


def spread(run, kind, senders, recipients, **match):
    for to in recipients:
        for sender in senders:
            run.deliver(sender, to, kind, **match)


# Reconfiguration
@script(4, "state_machine_safety")
def single_server_change(run, m):
    a, b, c, d = run.ids
    elect(run, a, b, c)
    run.request(a, m.Reconfigure(frozenset({a, b, c})))
    elect(run, b, c, d)
    run.request(b, m.Reconfigure(frozenset({a, b, d})))
    run.exchange(b, d)
    run.restart(a)
    run.lose_messages()
    elect(run, a, c, timeouts=2)
    catch_up(run, a, c)


@script(3, "state_machine_safety")
def direct_switch(run, m):
    a, b, c = run.ids
    elect(run, a, b)
    run.exchange(a, b)
    run.request(a, m.Reconfigure(frozenset({a})))
    elect(run, b, c)
    catch_up(run, b, c)


@script(4, "state_machine_safety")
def stale_membership(run, m):
    a, b, c, d = run.ids
    elect(run, a, b, c)
    run.exchange(a, b, c, d)
    run.request(a, m.Reconfigure(frozenset({a, b, c})))
    run.lose_messages()
    elect(run, b, c, d)
    run.exchange(a, b, d)
    run.request(b, m.Reconfigure(frozenset({a, b, d})))
    run.exchange(b, d)
    elect(run, a, c)
    catch_up(run, a, c)


# Snapshots and recovery
@script(2, "state_machine_safety", commands=2)
def append_after_snapshot(run, m):
    a, b = run.ids
    elect(run, a, b)
    submit(run, a)
    run.exchange(a, b)
    run.timeout(a)
    run.exchange(a, b)
    run.request(b, m.Compact())
    run.deliver(a, b, AppendEntries, prev_log_index=0)
    submit(run, a, 1)
    run.exchange(a, b)
    run.timeout(a)
    run.exchange(a, b)


@script(2, "state_machine_safety")
def watermark_truncation(run, m):
    a, b = run.ids
    elect(run, a, b)
    submit(run, a)
    run.exchange(a, b)
    run.restart(b)
    elect(run, b, a)
    submit(run, b)
    run.exchange(a, b)


@script(3, "state_machine_safety")
def corrupt_tail(run, m):
    a, b, c = run.ids
    elect(run, a, b)
    submit(run, a)
    run.exchange(a, b)
    run.request(b, m.Damage())
    run.restart(b)
    elect(run, c, b, timeouts=2)
    submit(run, c)
    run.exchange(b, c)


@script(3, "one_history")
def zab_epoch_first(run, m):
    a, b, c = run.ids
    x, y = m.Value

    def commit(leader, follower, value):
        run.request(leader, m.Lead())
        run.exchange(leader, follower)
        run.timeout(leader)
        run.timeout(follower)
        run.request(leader, m.Write(value))
        run.exchange(leader, follower)

    commit(a, b, x)
    run.request(b, m.Lead())
    run.deliver(b, c, m.NewEpoch)
    run.deliver(c, b, m.AckEpoch)
    run.deliver(b, c, m.Sync)
    run.restart(c)
    run.lose_messages()
    commit(c, a, y)


# Leaderless
@script(3, "linearizable")
def quorum_read(run, m):
    a, b, c = run.ids

    def call(node, value, quorum):
        run.request(node, m.Call(value))
        spread(run, m.Query, [node], quorum)
        spread(run, m.Answer, quorum, [node])

    call(a, next(iter(m.Value)), [a, b])
    run.deliver(a, a, m.Store)
    call(b, None, [a, b])
    call(c, None, [b, c])


@script(1, "no_lost_write")
def server_vectors(run, m):
    (a,) = run.ids
    run.request(a, m.Put())
    run.request(a, m.Put())


@script(2, "refused_is_absent")
def cas_false_refusal(run, m):
    a, b = run.ids
    run.request(a, paxos.Propose(next(iter(paxos.Value))))
    spread(run, paxos.Prepare, [a], [a, b])
    spread(run, paxos.Promise, [a, b], [a])
    run.deliver(a, a, paxos.Accept)
    run.lose_messages()
    run.timeout(a)
    run.exchange(a, b)


# Leases
def first_lease(run, leader, follower):
    run.tick(250)
    run.tick(250)
    run.timeout(leader)
    run.exchange(leader, follower)
    assert run.nodes[leader].serves_reads()


@script(3, "one_reader")
def lease_periodic_check(run, m):
    a, b, c = run.ids
    first_lease(run, a, b)
    run.tick(250)
    run.tick(250)
    run.timeout(b)
    run.exchange(b, c)


@script(3, "one_reader")
def lease_early_vote(run, m):
    a, b, c = run.ids
    run.tick(250)
    run.tick(250)
    run.timeout(a)
    run.timeout(c)
    run.exchange(a, b)
    run.tick(250)
    run.timeout(a)
    run.exchange(a, b)
    run.tick(250)
    run.timeout(c)
    run.exchange(b, c)


@script(3, "one_reader")
def lease_late_transfer(run, m):
    a, b, c = run.ids
    first_lease(run, a, b)
    run.request(a, b)
    run.tick(250)
    run.timeout(a)
    run.deliver(a, b, m.TimeoutNow)
    run.exchange(b, c)


# Byzantine
def decide(run, m, leader, group, view, value):
    spread(run, m.Proposal, [leader], group, view=view, value=value)
    spread(run, m.Prepare, group, group, view=view, value=value)
    spread(run, m.Commit, group, group[-1:], view=view, value=value)


def change_view(run, m, leader, group):
    for node in group:
        run.timeout(node)
    spread(run, m.ViewChange, group, [leader])


@script(5, "agreement")
def ibft_quorum(run, m):
    a, b, c, d, e = run.ids
    x, y = m.Value
    run.step("become_faulty", a)
    run.request(a, x)
    decide(run, m, a, [a, b, c], 0, x)
    run.step("roll_back", a, 0)
    run.request(a, y)
    decide(run, m, a, [a, d, e], 0, y)


def prepare_at_one(run, m, leader, group, view):
    spread(run, m.Proposal, [leader], group, view=view)
    spread(run, m.Prepare, group, [leader], view=view)


@script(4, "agreement")
def dbft_two_phases(run, m):
    a, b, c, d = run.ids
    x, y = m.Value
    run.request(a, x)
    prepare_at_one(run, m, a, [a, b, c], 0)
    run.request(b, y)
    change_view(run, m, b, [b, c, d])
    prepare_at_one(run, m, b, [b, c, d], 1)


@script(4, "agreement")
def zyzzyva_view_change(run, m):
    a, b, c, d = run.ids
    x, y = m.Value
    run.step("become_faulty", a)
    run.request(a, x)
    prepare_at_one(run, m, a, [a, b, c], 0)
    with_certificate = len(run.cluster.backups)  # the present disk is not listed yet
    run.step("roll_back", a, 0)
    run.request(a, y)
    spread(run, m.Proposal, [a], [a, d], value=y)
    change_view(run, m, b, [a, b, d])
    spread(run, m.Proposal, [b], [a, b, c, d], view=1)
    spread(run, m.Prepare, [a, b, c, d], [b], view=1)  # b decides y on the fast path
    run.step("roll_back", a, with_certificate)
    run.timeout(a)
    change_view(run, m, c, [a, c, d])
    decide(run, m, c, [a, c, d], 2, x)


# Progress: each script returns the nodes that stay up, and a test of whether they have recovered
def commits_more(run, up):
    before = max(run.nodes[n].commit_index for n in run.ids)
    return up, lambda: any(run.nodes[n].commit_index > before for n in up)


@script(3)
def learner_vote(run, m):
    a, b, c = run.ids
    elect(run, a, b)
    run.exchange(a, b, c)
    run.request(a, m.Reconfigure(frozenset({a, b})))
    run.exchange(a, b, c)
    run.request(a, m.Reconfigure(frozenset({a, b, c})))
    run.exchange(a, b)
    assert run.nodes[a].commit_index == 3
    assert c in run.nodes[b].logged_members()
    assert c not in run.nodes[c].logged_members()
    return commits_more(run, [b, c])


@script(3)
def snapshot_refused(run, m):
    a, b, c = run.ids
    elect(run, a, b)
    submit(run, a)
    submit(run, a)
    elect(run, b, c)
    submit(run, b)
    run.exchange(b, c)
    run.request(b, m.Compact())
    assert run.nodes[b].compacted == 1
    assert len(run.nodes[a].log) == 2
    return commits_more(run, [b, a])


@script(3)
def prevote_lower_term(run, m):
    a, b, c = run.ids
    run.timeout(a)
    run.exchange(a, b)
    submit(run, a)
    run.restart(a)
    for _ in range(3):
        run.timeout(c)
        run.deliver(c, b, m.PreVote)
        run.deliver(b, c)
    run.timeout(c)
    assert run.nodes[c].current_term == 3
    assert run.nodes[c].log == ()
    assert run.nodes[a].current_term == 1
    assert len(run.nodes[a].log) == 1
    return commits_more(run, [a, c])


@script(4)
def ibft_locks(run, m):
    a, b, c, d = run.ids
    x, y = m.Value
    run.request(a, x)
    prepare_at_one(run, m, a, [a, b, c], 0)
    run.request(b, y)
    change_view(run, m, b, [b, c, d])
    prepare_at_one(run, m, b, [b, c, d], 1)
    assert (run.nodes[a].lock.value, run.nodes[b].lock.value) == (x, y)
    return [a, b, c], lambda: len(run.cluster.outputs) > 0


def try_to_recover(run, m, up):
    """Eight rounds without faults. The nodes take turns to time out, until the first leads."""
    run.lose_messages()
    lost = set(run.cluster.sent)
    for turn in range(8):
        node = up[turn % len(up)]
        if hasattr(m, "Validator"):
            run.request(node, next(iter(m.Value)))
        else:
            node = next((n for n in up if run.nodes[n].role == Role.LEADER and n == up[0]), node)
            submit(run, node)
        run.timeout(node)
        for to in up:  # its last message may equal a lost one
            if to != node and any(s == node and t == to for s, t, _ in run.cluster.sent):
                run.deliver(node, to)
        run.exchange(*up)
        if hasattr(m, "Server"):  # exchange skips a message that is sent again, so repeat them
            for sender, to, message in sorted(set(run.cluster.sent) - lost, key=repr):
                if sender in up and to in up:
                    values = {f.name: getattr(message, f.name) for f in fields(message)}
                    run.deliver(sender, to, type(message), **values)
            run.exchange(*up)


def instance(m, nodes, commands):
    model = m.MODELS[0]
    sizes = {**model.sizes, m.Id: nodes}
    if raft.Command in sizes:
        sizes[raft.Command] = commands
    constants = dict(model.constants)
    if "max_calls" in constants:
        constants["max_calls"] = 3
    return replace(model, sizes=sizes, constants=constants)


@pytest.mark.parametrize("name", SCRIPTS)
def test_bug(name):
    play, nodes, violated, commands = SCRIPTS[name]
    m = import_module(f"{name}_bug")
    with Scenario(instance(m, nodes, commands)) as run:
        result = play(run, m)
        if violated:
            assert run.violated == [violated]
        else:
            up, recovered = result
            try_to_recover(run, m, up)
            assert not recovered()
            assert run.violated == []


@pytest.mark.parametrize("name", SCRIPTS)
def test_twin(name):
    play, nodes, violated, commands = SCRIPTS[name]
    m = import_module(name)
    with Scenario(instance(m, nodes, commands)) as run:
        twin = Twin(run)
        result = play(twin, m)
        if not violated:
            up, recovered = result
            try_to_recover(run, m, up)
            assert recovered()
            assert run.violated == []
