"""The search of the cores as the hosts import them finds bugs that depend on their real values."""

from dataclasses import replace

import pytest

from ballotproof import check
from ballotproof.impl.raft import step
from ballotproof.model_check.commands.run_models import _add_real_cores
from ballotproof.model_check.runs.options import Options
from ballotproof.proofs.impl.searches import real_paxos, real_raft


def test_a_vote_for_server_0_that_counts_as_no_vote_elects_two_leaders(monkeypatch):
    def forgetful(s, sender, m, real=step.on_request_vote):
        return real(step.replace(s, voted_for=s.voted_for or None), sender, m)

    monkeypatch.setattr(step, "on_request_vote", forgetful)
    model = real_raft.MODELS[0]
    model = replace(model, constants=model.constants | {"max_term": 1, "max_entries": 1})
    result = check(replace(model, expect=None), properties=["election_safety"])
    assert "election_safety violated" in str(result)


@pytest.mark.parametrize("model", real_paxos.MODELS, ids=lambda x: x.name)
def test_one_ballot_of_paxos_reaches_every_server(model):
    result = check(replace(model, constants=model.constants | {"proposers": 1}))
    assert result, str(result)


@pytest.mark.parametrize(
    ("options", "targets"),
    [({}, ("impl.raft.real", "impl.raft")), ({"constants": ("in_flight=0",)}, ("impl.raft",))],
)
def test_check_of_a_core_includes_its_real_models(options, targets):
    assert _add_real_cores(Options(targets=("impl.raft",), **options)).targets == targets
