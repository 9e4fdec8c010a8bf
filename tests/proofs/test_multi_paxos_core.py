"""The proof of the Multi-Paxos core is about the code that runs, and fails for its mutants."""

import importlib
import inspect

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ballotproof.impl.paxos.multi import messages, server
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.solving.prover import Prover, ProverSettings
from ballotproof.proofs.impl.paxos import multi as proof
from ballotproof.proofs.impl.paxos import multi_servers as model
from ballotproof.proofs.impl.paxos import multi_stages
from ballotproof.spec.lang.instantiation import instantiate

from ..docs.command import run_here
from .changed_files import edit


@pytest.mark.slow
def test_the_core_is_proved(tmp_path):
    code, text = run_here(["prove", "impl.paxos.multi", "--details"], tmp_path)
    assert code == 0, text
    assert "trusts: host, by_slot, members_of" in " ".join(text.split())


@given(st.dictionaries(st.integers(), st.lists(st.integers(0, 5)).map(tuple)))
def test_the_contracts_of_tables(groups):
    table = messages.by_slot(groups)
    assert dict(table) == groups
    assert table == messages.by_slot(dict(reversed(groups.items())))
    assert sorted(server.members_of(table)) == sorted({n for x in groups.values() for n in x})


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
    "restart/defined": ("server", "deliver_entries(disk, 0)", "deliver_entries(disk, 1)"),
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
    conditions = generate_obligations(instantiate(multi_stages, model, proof)[-1].PROOFS[0])
    prover = Prover(conditions, ProverSettings(thorough=False))
    expected = dict.fromkeys(BUGS, "UNKNOWN") | {"on_chosen/logs_agree": "PROVED"}
    cells = conditions.select_obligations(list(expected))
    assert {x.name: prover.prove_obligation(x).status.name for x in cells} == expected
