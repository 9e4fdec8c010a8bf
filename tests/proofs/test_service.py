"""The hosts of a replicated log refine the service, and do not with a bug in the sessions."""

import inspect
from dataclasses import replace
from random import Random
from types import SimpleNamespace
from typing import get_args

import pytest

from ballotproof import invariant
from ballotproof.impl.paxos.multi import server as paxos_server
from ballotproof.impl.raft import requests, sessions
from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.commands.proof_runs import make_target_to_proofs_resolver
from ballotproof.model_check.induction.obligations.proof_obligations import generate_obligations
from ballotproof.model_check.induction.obligations.refinement import add_refinement_obligations
from ballotproof.model_check.induction.solving.prover import ProofStatus, Prover, ProverSettings
from ballotproof.model_check.runs.options import Options
from ballotproof.model_check.runs.proving.composition import describe_composition, list_statement
from ballotproof.model_check.runs.proving.prove import prove
from ballotproof.proofs.impl import raft
from ballotproof.proofs.impl.paxos import multi
from ballotproof.proofs.impl.service import hosts, instance, lemmas, specification
from ballotproof.proofs.impl.service.contract_tests import forgets_in_order, same_outcomes
from ballotproof.proofs.impl.service.replicated_log import ReplicatedLog
from ballotproof.proofs.impl.service.sorts import Call, Command, Host, Query, Response, State
from ballotproof.spec.lang.instantiation import instantiate
from ballotproof.spec.lang.proof import properties_except
from ballotproof.spec.lang.protocol import Disabled, methods_of

from .changed_files import edit
from .counterexamples import find_violation


@pytest.mark.slow
def test_the_service_is_proved():
    result = prove(lemmas.SERVICE, ProverSettings())
    assert result.code is ExitCode.HOLDS
    assert "refines Service" in str(result.scope)
    assert result.validated.states
    assert instance.sessions.apply.__code__ == sessions.apply.__code__


@pytest.mark.parametrize("module", [raft, multi])
def test_each_core_proves_the_very_properties_that_the_hosts_assume(module):
    core = module.PROOFS[0]
    assert lemmas.SERVICE in module.PROOFS
    assert all(x.slow and x.goals is None for x in module.PROOFS)  # so all of it is always proved
    for name in properties_except(ReplicatedLog):
        codes = {getattr(x, name).__code__ for x in (ReplicatedLog, core.of, hosts.Hosts)}
        assert len(codes) == 1


@pytest.mark.parametrize(
    ("cell", "proof"), [("on_append_reply", "any size"), ("apply_open/service_step", "service")]
)
def test_a_cell_selects_the_proof_that_has_it(cell, proof):
    lookup = make_target_to_proofs_resolver(Options(targets=("impl.raft",), cells=(cell,)))
    assert [x.proof.name for x in lookup("impl.raft")] == [proof]


def result_of(proof, code=ExitCode.HOLDS, without=""):
    conditions = SimpleNamespace(proof=proof, goals=properties_except(proof.of, without))
    return SimpleNamespace(code=code, conditions=conditions)


@pytest.mark.parametrize("module", [raft, multi])
def test_only_a_proof_of_the_same_properties_discharges_the_assumption(module):
    def is_assumed(result):
        others = result_of(lemmas.SERVICE), result_of(raft.TURN_PROOF)
        return "replicated_log" in describe_composition([result, *others])[-1]

    core = module.PROOFS[0]

    class Weaker(core.protocol):
        @invariant
        def commands_agree(self) -> bool:
            return True

    assert not is_assumed(result_of(core))
    assert is_assumed(result_of(core, ExitCode.INCONCLUSIVE))
    assert is_assumed(result_of(core, without="history_grows"))
    assert is_assumed(result_of(replace(core, protocol=Weaker)))
    assert is_assumed(result_of(lemmas.SERVICE))


def test_the_hosts_require_only_properties_of_the_log():
    actions = methods_of(hosts.Hosts, "action").values()
    named = {name for x in actions for name in inspect.unwrap(x).__code__.co_names}
    required = named.intersection(properties_except(hosts.Hosts))
    assert required == set(properties_except(ReplicatedLog, "history_grows"))


def test_a_referee_is_sent_to_the_refinement_mapping():
    assert [x.removeprefix("service/") for x in list_statement(lemmas.SERVICE)] == [
        "hosts.py", "instance.py", "lemmas.py::HostsProof.service", "replicated_log.py", "sorts.py",
        "specification.py",
    ]  # fmt: skip


MEANINGS = {
    (raft, requests.Output): {
        "Accepted": "accepted_identifies", "Rejected": "only_accepted",
        "Applied": "state_machine_safety", "Restored": "snapshots_intact",
        "ReadReady": "reads_fresh",
    },
    (multi, paxos_server.Output): {
        "SlotChosen": "agreement", "SnapshotInstalled": "snapshots_match", "Rejected": "validity",
    },
}  # fmt: skip


@pytest.mark.parametrize(("module", "outputs"), MEANINGS, ids=["raft", "multi"])
def test_each_kind_of_output_has_a_property(module, outputs):
    meanings, model = MEANINGS[module, outputs], module.PROOFS[0].of
    assert set(meanings) == {x.__name__ for x in get_args(outputs)}
    assert set(meanings.values()) <= set(properties_except(model))
    assert all(f"core.{x}" in inspect.getsource(inspect.getmodule(model)) for x in meanings)


def test_a_retry_and_a_read_are_answered():
    """The theorem is not vacuous: the model runs in plain Python, on a counter modulo 2."""
    with lemmas.SERVICE.instances[0].universe():
        (a, b), (q,), (do,), calls = Host, Query, Command, list(Call)
        model = hosts.Hosts.__new__(hosts.Hosts)
        model.init()
        asked = instance.sessions.Perform(1, 1, 1, do)
        for c, operation in zip(calls, (instance.sessions.Open(), asked, asked), strict=True):
            model.call(c, operation)
        for x in sorted(model.additions, key=lambda x: len(x[2]))[:4]:
            model.replicate(x)
        model.apply_open(a, calls[0])
        for c in calls[1:]:
            model.apply_perform(a, c, asked)
        told = {x for c, x in model.outcomes if c in calls[1:]}
        assert told == {instance.sessions.Answered(min(Response, key=str), x) for x in (0, 1)}
        model.apply_nothing(a)
        model.begin_read(q)
        with pytest.raises(Disabled):
            model.end_read(q, b)
        model.end_read(q, a)
        assert list(model.seen) == [(q, list(State)[1])]


BUGS = {
    "a late retry runs again": (
        "asked.sequence < session.answered:", "asked.sequence < session.answered - 1:",
        "apply_perform/service_step",
    ),
    "a retry gets a stale reply": (
        "Answered(responses[place][1],", "Answered(responses[0][1],", "apply_perform/service_step"
    ),
    "an acknowledgement is forgotten": (
        "max(answered, session.answered)", "max(answered, 1)", "apply_perform/service_step"
    ),
    "a closed session stays": ("table.without(name),", "table,", "apply_close/sessions_open"),
    "a session is shared": ("Opened(index)", "Opened(index - 1)", "apply_open/service_step"),
}  # fmt: skip


@pytest.mark.slow
@pytest.mark.parametrize(("old", "new", "obligation"), BUGS.values(), ids=BUGS)
def test_a_bug_leaves_its_obligation_open(old, new, obligation, monkeypatch, tmp_path):
    text = inspect.getsource(sessions)
    assert text.count(old) == 1
    assert find_violation("raft.sessions", old, new) == "service"
    edit(sessions, text.replace(old, new), tmp_path, monkeypatch)
    proof = instantiate(instance, specification, hosts, lemmas)[-1].SERVICE
    conditions = add_refinement_obligations(generate_obligations(proof))
    (cell,) = conditions.select_obligations([obligation])
    result = Prover(conditions, ProverSettings(thorough=False)).prove_obligation(cell)
    assert result.status is ProofStatus.UNKNOWN


def without_responses(table, saved=sessions.saved):
    bare = (sessions.Session(x.name, x.used, x.answered) for x in table.open)
    return saved(sessions.Sessions(table.most, tuple(bare)))


@pytest.mark.parametrize(
    ("name", "wrong"),
    [
        ("saved", without_responses),
        ("run", lambda machine, *given: (machine(*given), machine(*given))[0]),
        ("_name", lambda x: x.used),
    ],
)
def test_a_bug_in_unread_code_fails_the_contract_test(name, wrong, monkeypatch):
    monkeypatch.setattr(sessions, name, wrong)
    with pytest.raises(AssertionError, match=r"not restored|in the proved model"):
        list(map(same_outcomes, map(Random, range(20))))


def test_the_order_of_eviction_is_tested(monkeypatch):
    list(map(forgets_in_order, map(Random, range(forgets_in_order.seeds))))
    monkeypatch.setattr(sessions.Sessions, "least_recently_used", lambda x: x.open[0].name)
    with pytest.raises(AssertionError, match="another session is closed"):
        list(map(forgets_in_order, map(Random, range(forgets_in_order.seeds))))
