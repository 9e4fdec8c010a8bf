"""The proof of the Multi-Paxos core is about the code that runs, and fails for its mutants."""

import importlib
import inspect
from enum import Enum

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ballotproof import Model, Set, any_set
from ballotproof.impl.host.simulator.multi_paxos import MultiPaxosProgram
from ballotproof.impl.host.simulator.runs import KINDS, run_of
from ballotproof.impl.paxos.multi import messages, server
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.proofs.impl.paxos import multi as proof
from ballotproof.proofs.impl.paxos import multi_servers as model
from ballotproof.spec.lang.execute import Execution
from ballotproof.spec.lang.instantiation import instantiate

from ..docs.command import run_here
from .changed_files import edit


@pytest.mark.slow
def test_the_core_is_proved(tmp_path):
    code, text = run_here(["prove", "impl.paxos.multi"], tmp_path)
    assert code == 0, text
    assert "trusts: host, step, by_slot, members_of" in " ".join(text.split())


@given(st.dictionaries(st.integers(), st.lists(st.integers(0, 5)).map(tuple)))
def test_the_contracts_of_tables(groups):
    table = messages.by_slot(groups)
    assert dict(table) == groups
    assert table == messages.by_slot(dict(reversed(groups.items())))
    assert sorted(server.members_of(table)) == sorted({n for x in groups.values() for n in x})


def abstract(x, commands, field=""):
    """Convert an object of the shipped core to the proof's sorts."""
    if field == "members":
        return next(g for g in model.Group if {n.index for n in g} == set(x))
    if field == "groups":
        return frozenset((start, abstract(g, commands, "members")) for start, g in x)
    if isinstance(x, bytes):
        return model.Command.element(commands.setdefault(x, len(commands)))
    if isinstance(x, frozenset):
        return frozenset(map(model.Id.element, x))
    if isinstance(x, tuple):
        return (frozenset if field in ("votes", "reported") else tuple)(
            abstract(y, commands) for y in x
        )
    if isinstance(x, int) and field in ("me", "leader", "sender", "to"):
        return model.Id.element(x)
    if not isinstance(x, msgspec.Struct):
        return x.name.lower() if isinstance(x, Enum) else x
    cls = (vars(model.wire) | vars(model.core))[type(x).__name__]
    return cls(
        *(
            model.Applied(x.through)
            if name == "state"
            else abstract(getattr(x, name), commands, name)
            for name in cls.__struct_fields__
        )
    )


def action_for(event):
    match event:
        case model.host.Receive(sender, m):
            return f"on_{type(m).__name__.lower()}", (sender, m)
        case model.host.TimerExpired(timer):
            return f"on_{timer}_timeout", ()
        case model.core.Propose(command):
            return "propose", (command,)
        case model.core.Compact(through):
            return "compact", (through,)
        case _:
            return "change_membership", (event.members,)


def test_a_step_of_the_simulator_is_a_handler_and_a_finish_of_the_model(monkeypatch):
    """This tests the contract `step`, for one simulated step of each shape."""
    steps, step = {}, MultiPaxosProgram.step

    def recording(program, before, event):
        after, effects = step(program, before, event)
        parts = (getattr(x, "message", getattr(x, "value", x)) for x in (event, *effects))
        steps[*dict.fromkeys(map(type, parts)), getattr(event, "timer", 0)] = (
            before,
            event,
            after,
            effects,
        )
        return after, effects

    monkeypatch.setattr(MultiPaxosProgram, "step", recording)
    kind = next(k for k in KINDS if k.name.startswith("multi-paxos, groups change"))
    for seed in range(6):
        run_of(seed, kind).run()
    python = Execution(
        Model(
            name="simulated",
            protocol=model.MultiPaxosCore,
            sizes={model.Id: len(kind.program().nodes), model.Command: 100},
            quorums={model.Group: any_set},
            constants=msgspec.structs.asdict(kind.program().options),
        )
    )
    initial, taken = next(iter(python.initial())), set()
    for recorded in steps.values():
        with python.universe:
            before, event, after, effects = abstract(recorded, {})
            (action, arguments), me, state = action_for(event), before.me, python.thaw(initial)
            state.servers[me] = before
            state.sent = Set([arguments] if isinstance(event, model.host.Receive) else [])
            snapshot = python.freeze(state)
        handled = python.take(snapshot, action, (me, *arguments))
        reached = python.thaw(python.take(handled, "finish", (me,)))
        assert (reached.servers[me], reached.is_stored) == (after, True)
        sent = {(me, e.message) for e in effects if isinstance(e, model.host.Send)}
        assert {*reached.sent} == {*state.sent, *sent}
        values = (e.value for e in effects if isinstance(e, model.host.Deliver))
        assert {*reached.executed} == {(x.slot, x.entry) for x in values if hasattr(x, "slot")}
        assert not any(isinstance(e, model.host.Persist) for e in effects[1:])
        taken.add(action)
    assert len(taken) == 14  # nine messages, two timers and three requests


BUGS = {
    "on_install/votes_covered": (
        "learners",
        "votes, snapshot.through)",
        "votes, snapshot.through + 1)",
    ),
    "compact/snapshots_kept": (
        "step",
        "Snapshot(given.through, groups,",
        "Snapshot(given.through, s.groups,",
    ),
    "restart/groups_complete": (
        "server",
        "options, disk, groups)",
        "options, disk, snapshot.groups)",
    ),
    "finish/stored": ("step", "if stored.get(at) != vote}", "if at not in stored}"),
    "finish/overtaken_stops": ("leaders", "leading.overtaken or ", ""),
    "finish/within_window": ("leaders", "s.options.window + 1)", "s.options.window + 2)"),
    "on_election_timeout/own_ballots": (
        "leaders",
        "replace(s.durable, round=ballot.round)",
        "s.durable",
    ),
    "on_promise/leaders_informed": (
        "acceptor_reply_handlers",
        "s.last_executed_slot < m.through or ",
        "",
    ),
    "on_accepted/votes_counted": ("acceptor_reply_handlers", " or leading.ballot != m.ballot", ""),
    "on_accept/promises_copied": ("acceptors", "promised=m.ballot, votes=votes", "votes=votes"),
    "on_heartbeat/logs_agree": (
        "learners",
        "votes[at].ballot != ballot",
        "votes[at].ballot > ballot",
    ),
    "on_missing/entries_sent": (
        "learners",
        "Chosen(m.start, entries",
        "Chosen(m.start + 1, entries",
    ),
}
"""Bugs of which none affects the obligation of another, so that one reading serves them all."""


@pytest.mark.slow
def test_each_bug_breaks_its_obligation(tmp_path, monkeypatch):
    for name in {x[0] for x in BUGS.values()}:
        module = importlib.import_module(f"ballotproof.impl.paxos.multi.{name}")
        text = inspect.getsource(module)
        for _, old, new in (x for x in BUGS.values() if x[0] == name):
            assert text.count(old) == 1, old
            text = text.replace(old, new)
        edit(module, text, tmp_path, monkeypatch)
    conditions = generate_obligations(instantiate(model, proof)[1].PROOFS[0])
    prover = Prover(conditions, ProverSettings(thorough=False))
    expected = dict.fromkeys(BUGS, "UNKNOWN") | {"on_chosen/logs_agree": "PROVED"}
    cells = conditions.select_obligations(list(expected))
    assert {x.name: prover.prove_obligation(x).status.name for x in cells} == expected
