"""Inference with concepts that it derives, that an author gives, or that a base's proof has."""

import ast
import inspect
import os
import re
import shutil
import subprocess
import sys
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import pytest

from ballotproof.model_check.induction.inference.search import LemmaSearch
from ballotproof.model_check.runs.proving.refutation import Refuter
from ballotproof.model_check.runs.stages import inference
from ballotproof.proofs.nodes.abd import AbdProof
from ballotproof.spec.lang.values import Universe
from ballotproof.spec.nodes import lease
from ballotproof.spec.nodes.abd import Id

from .test_infer import CASES, answer_of, prove


def lemmas_in_new_process(file, hash_seed):
    written = file.with_stem(f"{file.stem}_proof")
    command = [sys.executable, "-m", "ballotproof", "prove", "--jobs=1", "--no-cache", "--write"]
    environment = os.environ | {"PYTHONHASHSEED": hash_seed}
    subprocess.run([*command, written, file], capture_output=True, env=environment, check=True)
    tree = ast.parse(written.read_text())
    return [ast.unparse(x) for x in ast.walk(tree) if isinstance(x, ast.Return)]


def test_the_lemmas_depend_on_neither_names_nor_hashes(tmp_path):
    """The new names are words of the generated source, and have its fields as prefixes."""
    names = {"holds": "any_in", "offers": "any_in_all", "taken": "len_or"}

    def rename(text):
        return re.sub(r"\b(holds|offers|taken)\b", lambda x: names[x[0]], text)

    (tmp_path / "renamed.py").write_text(rename((CASES / "epochs.py").read_text()))
    lemmas = lemmas_in_new_process(Path(shutil.copy(CASES / "epochs.py", tmp_path)), "1")
    assert len(lemmas) > 3
    renamed = lemmas_in_new_process(tmp_path / "renamed.py", "2")
    assert [rename(x) for x in lemmas] == renamed


@pytest.mark.slow
def test_pairs_are_compared_whole_and_a_count_of_what_may_still_happen_is_derived():
    run = prove(CASES / "stamps.py", "--details")
    assert run.exit_code == 0, run.output
    assert "stamp[" not in run.output


def test_a_bug_among_pairs_is_refuted(tmp_path):
    text = (CASES / "stamps.py").read_text().replace("op.stamp[0] + 1", "op.stamp[0]")
    (tmp_path / "same_counter.py").write_text(text)
    assert prove(tmp_path / "same_counter.py").exit_code == 12


# ---------------------------------------------------------------------------------- node code
def test_lemmas_name_the_roles_between_which_a_message_travels():
    run = prove(CASES / "two_roles.py", "--details")
    assert run.exit_code == 0, run.output
    assert "Granted" in run.output


def test_a_bug_between_roles_is_found_although_the_model_is_too_small(tmp_path):
    text = (CASES / "two_roles.py").read_text().replace("Durable[Client | None]", "Client | None")
    (tmp_path / "forgetful.py").write_text(text.replace("Client: 2", "Client: 1"))
    assert prove(tmp_path / "forgetful.py").exit_code == 12


def copy_of_lease(folder, promise_ms):
    text = (
        inspect.getsource(lease)
        .partition("COMPANIONS")[0]
        .replace("from ..lang", "from ballotproof.spec.lang")
    )
    (folder / "my_lease.py").write_text(text.replace("MS = 1200", f"MS = {promise_ms}"))
    return folder / "my_lease.py"


def test_the_time_left_on_two_clocks_is_compared_with_the_real_drift(tmp_path):
    run = prove(copy_of_lease(tmp_path, 1100), "--details")
    assert run.exit_code == 0, run.output
    assert "110 * (" in run.output


def test_a_counterexample_to_induction_says_what_stands_for_each_duration(tmp_path, monkeypatch):
    monkeypatch.setattr(LemmaSearch, "_open_tier", lambda _: False)
    monkeypatch.setattr(inference.Inference, "other_searches", lambda *_: iter(()))
    monkeypatch.setattr(inference.Inference, "add_instances_until_lemmas_fail", lambda *_, **k: k)
    monkeypatch.setattr(Refuter, "violation_in_models", None)
    monkeypatch.setattr(Refuter, "LAST_TURNS", 0)
    assert "2 for 1000 ms, 3 for 1200 ms`" in prove(copy_of_lease(tmp_path, 1200)).output


def test_a_promise_that_only_the_drift_makes_too_short_is_refuted(tmp_path):
    """An instance has only the order of the durations, which is right."""
    assert prove(copy_of_lease(tmp_path, 1040)).exit_code == 12


def test_a_promise_that_is_shorter_than_the_lease_is_refuted(tmp_path):
    assert prove(copy_of_lease(tmp_path, 900)).exit_code == 12


# ----------------------------------------------------------------------------- the author's part
AUTHORS = """
from {module} import *
from ballotproof import Proof


class Mine(Epochs):
{methods}

PROOFS = [
    Proof(
        name="mine",
        protocol=Mine,
        of=Epochs,
        instances=[Model(name="small", protocol=Mine, sizes={{Node: 2, Epoch: 3}})],
    )
]
"""


def write_proof(folder, module, methods):
    shutil.copy(CASES / "epochs.py", folder / f"{module}.py")
    file = folder / f"{module}_proof.py"
    file.write_text(AUTHORS.format(module=module, methods=methods))
    return file


@pytest.mark.critical
def test_a_true_lemma_of_the_author_is_proved_and_a_false_one_is_named(tmp_path):
    methods = """
    @invariant
    def one_holder(self) -> bool:
        return all(a == b for a in Node for b in Node if self.holds[a] and self.holds[b])

    @invariant
    def someone_holds(self) -> bool:
        return any(self.holds[a] for a in Node)
"""
    file = write_proof(tmp_path, "guided_epochs", methods)
    run = prove(file, "--auto")
    assert (run.exit_code, "someone_holds is not proved" in run.output) == (15, True), run.output
    assert "the lemmas that a reachable state violates: someone_holds" in run.output
    assert answer_of(prove(file, "--auto", "--json"))["inference"]["dropped"] == ["someone_holds"]


def test_a_helper_that_names_a_concept_is_used(tmp_path):
    methods = """
    def is_in_flight(self, n: Node, e: Epoch) -> bool:
        return Lease(n, e) in self.offers and e > self.epoch[n]
"""
    run = prove(write_proof(tmp_path, "named_epochs", methods), "--auto", "--details")
    assert run.exit_code == 0, run.output
    assert "self.is_in_flight(" in run.output


# -------------------------------------------------------------------------------------- variants
OTHER_QUORUMS = """
from ballotproof import Model, SubsetOf, action, assumption, at_least, require
from ballotproof.spec.raft.election import Quorum, Role, Server
from ballotproof.spec.raft.replication import MODELS as KNOWN, Raft
from dataclasses import replace


class Replication(SubsetOf[Server]):
    pass


class Flexible(Raft):
    @assumption
    def quorums_meet(self) -> bool:
        return all(any(s in q for s in r) for q in Quorum for r in Replication)

    @action
    def advance_commit(self, s: Server, q: Replication, n: int) -> None:
        require(n in range(self.commit[s] + 1, len(self.log[s]) + 1))
        require(self.role[s] == Role.LEADER)
        require(all(r == s or self.match_index[s, r] >= n for r in q))
        require(self.term_at(self.log[s], n) == self.term[s])
        self.commit[s] = n


MODELS = [
    replace(x, protocol=Flexible, expect=None, quorums={Replication: at_least(x.sizes[Server] - 1)})
    for x in KNOWN
    if x.protocol is Raft and not x.slow
]
MODELS.sort(key=lambda x: x.network is None)
"""


@pytest.mark.slow
def test_a_variant_with_another_sort_of_quorums_keeps_the_proof(tmp_path):
    (tmp_path / "other_quorums.py").write_text(OTHER_QUORUMS)
    file = tmp_path / "other_quorums_proof.py"
    run = prove(tmp_path / "other_quorums.py", "--write", file, "--details")
    assert run.exit_code == 0, run.output
    assert "adapted to the variant" in run.output
    assert "in Replication" in file.read_text()
    assert prove(file).exit_code == 0


RETRACTS = """
from ballotproof import Model, action, require
from ballotproof.spec.commit.two_phase import *


class Anticipates(TwoPhase):
    @action
    def say_yes_early(self, r: ResourceManager) -> None:
        require(self.status[r] == Status.WORKING and self.decision == Outcome.ABORT)
        self.sent.add(Prepared(r))


MODELS = [Model(name="small", protocol=Anticipates, sizes={ResourceManager: 2})]
"""


def stop(*_):
    raise TimeoutError


def test_an_open_variant_names_the_broken_lemma_and_prints_its_override(tmp_path, monkeypatch):
    (tmp_path / "anticipates.py").write_text(RETRACTS)
    with monkeypatch.context() as patch:
        patch.setattr(LemmaSearch, "_block_cti_or_drop_claim", stop)
        said = " ".join(prove(tmp_path / "anticipates.py", "--no-cache").output.split())
    assert "working_are_silent no longer holds after say_yes_early. A resource manager in" in said
    assert "@invariant def working_are_silent(self) -> bool: return all(" in said
    assert prove(tmp_path / "anticipates.py").exit_code == 0


def test_an_open_proof_names_the_lemma_that_no_instance_breaks(tmp_path, monkeypatch):
    each = " ".join(f"for {x} in ResourceManager" for x in "abc")
    among_four = f"any(r != a != b != c != r != b and a != c {each}) and self.decision =="
    (tmp_path / "anticipates.py").write_text(RETRACTS.replace("self.decision ==", among_four))
    monkeypatch.setattr(Refuter, "LAST_TURNS", 0)
    monkeypatch.setattr(inference.Inference, "infer_and_prove_lemmas", stop)
    done = prove(tmp_path / "anticipates.py", "--no-cache")
    assert done.exit_code == 14
    assert "working_are_silent is no longer proved after say_yes_early" in done.output


# --------------------------------------------------------------------------------------- reports
def test_an_open_obligation_is_shown_once_while_the_search_goes_on(monkeypatch):
    monkeypatch.setattr(inference, "SHOW_AFTER", 0)
    run = prove(CASES / "epochs.py", "--no-cache", "--details")
    assert run.exit_code == 0
    assert run.stderr.count("not proved so far; the search goes on") == 1
    assert "a counterexample to induction for one_per_epoch" in run.stderr
    assert "counterexample to induction for" not in run.stdout


def test_the_report_leads_from_the_property_to_the_open_lemma(monkeypatch):
    block = LemmaSearch._block_cti_or_drop_claim

    def stop_at_lemma(search, cti):
        return block(search, cti) if cti.claim in search.goals else stop()

    monkeypatch.setattr(LemmaSearch, "_block_cti_or_drop_claim", stop_at_lemma)
    assert "one_per_epoch rests on " in prove(CASES / "epochs.py", "--no-cache").output


def test_more_time_is_not_advised_once_the_languages_are_exhausted(monkeypatch):
    monkeypatch.setattr(LemmaSearch, "_find_lemma", lambda *x: (x[3] + 1, None))
    monkeypatch.setattr(Refuter, "LAST_TURNS", 0)
    run = prove(CASES / "epochs.py", "--no-cache")
    assert run.exit_code == 14
    assert "--time" not in run.output
    assert "One lemma often suffices" in run.output


IGNORES_CALLS = """
from dataclasses import replace

from ballotproof import Cluster
from ballotproof.spec.nodes.abd import MODELS as KNOWN
from ballotproof.spec.nodes.abd import Abd, AbdCluster, Id, Read, Write


class Picky(Abd):
    def on_request(self, request: Read | Write) -> None:
        if {}:
            super().on_request(request)


class Mine(AbdCluster, Cluster[Picky]): ...


MODELS = [replace(x, protocol=Mine, expect=None) for x in KNOWN if not x.slow]
"""


@pytest.mark.slow
def test_a_handler_that_is_switched_off_for_some_nodes_keeps_the_proof(tmp_path):
    (tmp_path / "one_client.py").write_text(IGNORES_CALLS.format("self.me == Id.first()"))
    file = tmp_path / "one_client_proof.py"
    run = prove(tmp_path / "one_client.py", "--write", file)
    assert run.exit_code == 0, run.output
    assert "asked_stays_unless_switch_1" in file.read_text()
    assert "stays_if_switch" not in file.read_text()


@pytest.mark.slow
def test_a_busy_node_that_ignores_a_call_is_refuted(tmp_path):
    """Its reply to the earlier call answers the later one."""
    (tmp_path / "busy_abd.py").write_text(IGNORES_CALLS.format("self.asked is None"))
    run = prove(tmp_path / "busy_abd.py")
    assert run.exit_code == 12, run.output
    assert "violates linearizable" in run.output


def test_without_a_switch_a_pending_call_means_a_busy_node():
    """Proofs that extend that of ABD may rest on this."""
    state = SimpleNamespace(
        nodes={0: SimpleNamespace(asked=None, is_updating=False)}, pending={}, call_count=1
    )
    state._has_switch = partial(AbdProof._has_switch, state)
    with Universe({Id: ()}, {}):
        assert not AbdProof.is_at_work(state, 0, 0)
