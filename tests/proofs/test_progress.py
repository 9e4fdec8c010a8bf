"""The theorems of progress hold, fail for cores that stall, and assume nothing impossible."""

import importlib
import inspect
from contextlib import suppress
from copy import deepcopy
from dataclasses import replace
from random import Random

import pytest
from msgspec import structs

from ballotproof.model_check.discovery.discover import find_proofs
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.proofs.impl.progress import raft_bounds
from ballotproof.proofs.impl.raft_core.instance import Choices
from ballotproof.spec.lang import explicit
from ballotproof.spec.lang.instantiation import instantiate
from ballotproof.spec.lang.protocol import Disabled, methods_of

from ..docs.command import run_here
from ..impl.refine.progress_bugs import REPORTED, SHIPPED
from .changed_files import edit


@pytest.mark.slow
@pytest.mark.nightly
@pytest.mark.parametrize("core", ["paxos.single_decree", "paxos.multi", "raft"])
def test_progress_is_proved(core, tmp_path):
    code, text = run_here(["prove", f"impl.{core}/progress"], tmp_path)
    assert code == 0, text
    assert "left to simulation" in " ".join(text.split())


def test_the_real_raft_core_keeps_the_lower_bounds():
    for seed in range(4):
        raft_bounds.lower_bounds(Random(seed))


# --------------------------------------------------------------- runs that meet the assumptions
def instance(core):
    """Return a blank state of the proof's class, a universe with three servers, and its module."""
    (found,) = find_proofs(f"impl.{core}/progress")
    model, module = found.proof.instances[0], inspect.getmodule(found.proof.protocol)
    quorums = {module.Group: explicit({1, 2}, {1, 2, 3})}
    model = replace(model, sizes={**model.sizes, module.Id: 3}, quorums=quorums)
    return model.protocol.__new__(model.protocol), model.universe(), module


def run_until(s, is_done, list_steps):
    """Take the first step that keeps the assumptions, and check the lemmas of progress after it."""
    lemmas = [x for x in methods_of(type(s), "invariant") if x in vars(type(s))]
    for _ in range(300):
        for state, name, *arguments in list_steps(s):
            after = deepcopy(state)
            with suppress(Disabled):
                getattr(after, name)(*arguments)
                if after.settled:
                    break
        else:
            pytest.fail("no step keeps the assumptions")
        s = after
        assert [x for x in lemmas if not getattr(s, x)()] == []
        if is_done(s):
            return s
    pytest.fail("the goal is not reached")


def test_a_run_of_single_decree_paxos():
    s, universe, m = instance("paxos.single_decree")
    with universe:
        (a, b, _), (two, three), (value,) = m.Id, sorted(m.Group, key=len), m.Value
        s.init(three, value)
        s.propose(b, value)
        s.receive(b, b, m.core.Prepare(m.core.Ballot(1, b)))
        s.settle(a, two)

        def list_steps(s):
            yield from ((s, "receive", to, sender, x) for sender, to, x in s.network)
            yield from ((s, "leader_timeout"), (s, "retry"))

        assert run_until(s, lambda s: s.is_answered, list_steps).own().durable.round == 2


def test_a_run_of_multi_paxos():
    s, universe, m = instance("paxos.multi")
    with universe:
        (a, b, c), (two, three), (command,) = m.Id, sorted(m.Group, key=len), m.Command
        s.init(three)
        s.on_election_timeout(c)
        s.finish(c)
        s.on_prepare(b, c, m.wire.Prepare(m.ballot.Ballot(1, c), 1))
        s.finish(b)
        s.settle(a, two, three, command)

        def list_steps(s):
            yield from ((s, "finish", n) for n in two)
            for sender, to, x in s.due:
                yield s, f"on_{type(x).__name__.lower()}", to, sender, x
            yield from ((s, "begin_period"), (s, "propose", a, command))
            yield from ((s, "on_heartbeat_timeout", a), (s, "on_election_timeout", a))

        assert run_until(s, lambda s: s.is_executed(), list_steps).own().durable.round == 2


@pytest.mark.costly
def test_a_run_of_raft():
    s, universe, m = instance("raft")
    with universe:
        (a, b, _), (two, three), (call,) = m.Id, sorted(m.Group, key=len), m.Call
        s.init(three, a, *s.configs)
        s.settle(a, two, call)
        handlers = {x.replace("_", ""): x for x in methods_of(type(s), "action")}

        def list_actions(s):
            yield from (("finish_step", n) for n in two if s.running == n)
            for sender, to, x in s.in_flight():
                yield handlers[f"on{type(x).__name__.lower()}"], to, sender, x
            yield from (("begin_period",), ("propose", a, call), ("heartbeat_timeout", a))
            yield from (("election_timeout", n) for n in two)

        def list_steps(s):
            for step in list_actions(s):
                match = max(s.own().progress_of(b).match, getattr(step[-1], "match", 0))
                for last in (s.last_index(a), s.last_index(a) + 1):
                    cuts = tuple(((n, last),) for n in range(last))
                    choices = Choices(tuple(m.Id), True, match, frozenset(two), cuts)
                    s.servers[a] = structs.replace(s.own(), choices=choices)
                    yield s, *step

        assert run_until(s, lambda s: s.is_executed(), list_steps).own().term == 1


# ------------------------------------------------------------------------------ cores that stall
BUGS = {
    "paxos.single_decree progress.single_decree_model progress.single_decree": {
        "receive/answers_coming": (
            "paxos.single_decree",
            "durable), Send(sender, Promise",
            "durable), Send(s.me, Promise",
        ),
        "propose/timer_runs": (
            "paxos.single_decree",
            "Persist(durable), timer, ",
            "Persist(durable), ",
        ),
    },
    "paxos.multi_stages paxos.multi_servers paxos.multi "
    "progress.multi_paxos_model progress.multi_paxos": {
        "on_accept/help_coming": SHIPPED["0.3.0: no answer for a compacted slot"],
        "on_heartbeat_timeout/help_coming": ("paxos.multi.leaders", ", *recount)", ")"),
    },
    "raft_core.instance raft_core.stages raft_core.cluster raft_core.ghosts raft_core.history "
    "raft_core.servers raft_core.snapshots raft_core.reads raft_core.leases raft "
    "progress.raft_model progress.raft": {
        "on_pre_vote/answers_coming": REPORTED["etcd 8501: an outdated poll gets no answer"],
        "on_pre_vote_reply/answers_coming": REPORTED[
            "openraft 1796: a refused poll does not spread the term"
        ],
        "on_request_vote/answers_coming": REPORTED["raft-rs 57: a learner does not vote"],
        "election_timeout/candidate_armed": REPORTED[
            "akka-raft 31: a repeated candidacy sets no timer"
        ],
        "heartbeat_timeout/help_coming": ("raft.step", "now), anyway=True)", "now), anyway=False)"),
    },
}
"""By the modules of a proof: bugs, of which none affects the obligation of another."""


@pytest.mark.slow
@pytest.mark.nightly_cases("raft")
@pytest.mark.parametrize("files", BUGS, ids=lambda x: x.rpartition(".")[2])
def test_each_stall_breaks_its_obligation(files, tmp_path, monkeypatch):
    bugs = BUGS[files]
    for name in {x[0] for x in bugs.values()}:
        module = importlib.import_module(f"ballotproof.impl.{name}")
        text = inspect.getsource(module)
        for _, old, new in (x for x in bugs.values() if x[0] == name):
            assert text.count(old) == 1, old
            text = text.replace(old, new)
        edit(module, text, tmp_path, monkeypatch)
    modules = [importlib.import_module(f"ballotproof.proofs.impl.{x}") for x in files.split()]
    conditions = generate_obligations(instantiate(*modules)[-1].PROOFS[0])
    prover = Prover(conditions, ProverSettings(thorough=False))
    expected = dict.fromkeys(bugs, "UNKNOWN") | {"settle/no_rival": "PROVED"}
    cells = conditions.select_obligations(list(expected))
    assert {x.name: prover.prove_obligation(x).status.name for x in cells} == expected
