"""Five hundred clusters in which much goes wrong: nothing that must never happen does, and what
clients saw is linearizable. ``python -m ballotproof.impl.refine.soak --runs 100000`` goes on."""

from __future__ import annotations

import pytest
from click.testing import CliRunner

from ballotproof.impl.host.simulator.runs import KINDS, calm, lasting, run_of
from ballotproof.impl.paxos.multi.server import Options
from ballotproof.impl.refine.soak import judged, main, stalled

from .calm_runs import CHANGING, stuck, unsettled


@pytest.mark.parametrize("kind", range(len(KINDS)), ids=lambda k: KINDS[k].name)
def test_runs(kind: int, sample: bool) -> None:
    answered = 0
    for seed in range(kind, 90 if sample else 540, len(KINDS)):
        run = run_of(seed)
        result, wrong = judged(run)
        assert wrong is None, f"seed {seed}: {wrong}"
        answered += sum(op.returned is not None for op in result.history)
    assert answered > (10 if sample else 200)


@pytest.mark.parametrize("seed", range(60))
def test_once_faults_have_ended_clients_are_answered_and_changes_come_to_an_end(seed: int) -> None:
    assert stuck(calm(seed)) is None
    assert unsettled(calm(seed, CHANGING)) is None


@pytest.mark.parametrize("seed", range(12))
def test_a_healthy_majority_of_raft_commits_under_lasting_faults(seed: int) -> None:
    assert stalled(lasting(seed))[1] is None


def test_a_deaf_server_stalls_only_undefended_multi_paxos(monkeypatch):
    arguments = ["--lasting", "--kind", "3", "--first", "13", "--runs", "1"]
    assert CliRunner().invoke(main, arguments).exit_code == 0
    undefended = Options(pre_vote=False, check_quorum=False)
    monkeypatch.setattr("ballotproof.impl.host.simulator.multi_paxos.Options", lambda: undefended)
    result = CliRunner().invoke(main, arguments)
    assert result.exit_code == 13
    assert "[0, 1] cannot send to [2]" in result.output
