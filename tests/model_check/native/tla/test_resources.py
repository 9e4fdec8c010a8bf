"""The disk, checkpoints and fingerprints change no answer of a native TLA+ search.

Method: each model is checked by the evaluator, in memory, and with the feature under test. States
are forced to disk by pretending that memory is full after every 50 of them.
"""

import gc
import json
import operator
import os
import shutil
import subprocess
import sys
import threading
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

import pytest

from ballotproof.model_check.answers.verdict import violations_of
from ballotproof.model_check.checking.check import RuntimeErrorWithTrace, check
from ballotproof.model_check.discovery.system_loading import Engine
from ballotproof.model_check.discovery.tla_model import TlaModel
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.native.tla.compile import operators
from ballotproof.model_check.native.tla.search import checkpoint_tables
from ballotproof.model_check.native.tla.search.breadth_first import TlaSearch
from ballotproof.model_check.support.interruption import forward_interrupt_to_thread
from ballotproof.model_check.support.resources import Resources
from ballotproof.model_check.tla.evaluate.work_budget import DeadlineReached
from ballotproof.spec.lang.errors import CheckpointError, InternalError

from ...tla.test_command import run
from .test_native import outcome, put
from .test_threads import eager

DATA = Path(__file__).parents[3] / "data"
MODULE = r"""EXTENDS Naturals, TLC, FiniteSets
CONSTANT P
VARIABLES knows, last, count, a, b
vars == <<knows, last, count, a, b>>
Init == knows = [p \in P |-> {p}] /\ last = <<>> /\ count = 0 /\ a = "a" /\ b \in 1..2
Tell == \E p, q \in P : /\ knows' = [knows EXCEPT ![p] = @ \cup knows[q]]
                        /\ last' = <<[from |-> q]>> /\ UNCHANGED <<count, a, b>>
Tick == count < 4 /\ count' = count + 1 /\ UNCHANGED <<knows, last, a, b>>
Next == Tell \/ Tick
Spec == Init /\ [][Next]_vars /\ WF_vars(Tick)
All == Permutations(P)
View == <<knows, count, a, b, Cardinality(P)>>
Within == count + Cardinality({p \in P : knows[p] = P}) < 5
Allowed == count' > count => count < 2 \/ last # <<>>
Safe == count - b < 9
Unsafe == count < 3 \/ \E p \in P : Cardinality(knows[p]) < 2
Slow == [][count' = 3 => \E p \in P : knows[p] = {p}]_vars
Risky == count < 3 \/ knows[b] = {}
First == count = 4 => (CHOOSE p \in P : TRUE) \in P
Chosen == last = <<>> \/ (CHOOSE p \in knows[last[1].from] : TRUE) \in P
Ends == <>(count = 4)
Spreads == <>(\A p \in P : knows[p] = P)"""

REDUCTIONS = [
    "",
    "VIEW View",
    "SYMMETRY All",
    "SYMMETRY All VIEW View",
    "CONSTRAINT Within",
    "ACTION_CONSTRAINT Allowed",
    "VIEW View CONSTRAINT Within",
]


@pytest.fixture(scope="module", autouse=True)
def _freeze_the_objects_of_earlier_tests():
    gc.freeze()  # or each full collection that a search asks for takes seconds


def model_with(folder, more):
    given = f"CONSTANT P = {{p1, p2, p3}} SPECIFICATION Spec {more}"
    return TlaModel(put(folder, MODULE, given))


def natively(model, limits=Limits(), **resources):  # noqa: B008  # immutable
    return check(model, engine=Engine.NATIVE, limits=limits, resources=Resources(**resources))


def answer(verdict):
    """The length of each counterexample, or else all counts."""
    evidence = verdict.evidence
    if violations := violations_of(verdict):
        return {v.name: v.kind.value == "liveness" or v.counterexample.steps for v in violations}
    actions = [(a.transitions, a.enabled_in) for a in evidence.actions]
    discovered = sum(a.discovered for a in evidence.actions)
    return type(verdict), evidence.levels, evidence.outside, actions, discovered


@contextmanager
def little_memory():
    has_room = TlaSearch._try_reserve_next_batch
    with (
        eager(7),
        patch("ballotproof.model_check.native.search.batch_shard.ROUND_CANDIDATES", 20),
        patch("ballotproof.model_check.native.search.store.WINDOW", 64),
        patch.object(
            TlaSearch,
            "_try_reserve_next_batch",
            lambda s: s.shard.resident_count < 50 and has_room(s),
        ),
    ):
        yield


def in_several_runs(model, folder, **resources):
    """Resume after every 150 states. Return the last verdict and the number of runs."""
    for runs in range(1, 99):
        limits = Limits(states=150 * runs)
        verdict = natively(model, limits, checkpoint=folder, resume=runs > 1, **resources)
        if getattr(verdict, "why", None) is not StopReason.STATES:
            return verdict, runs
    raise AssertionError


@pytest.mark.parametrize("reduction", REDUCTIONS)
@pytest.mark.parametrize("checks", ["INVARIANT Safe", "INVARIANT Unsafe", "PROPERTY Slow"])
def test_every_store_gives_the_answer_of_the_evaluator(reduction, checks, tmp_path):
    model = model_with(tmp_path, f"{reduction} {checks}")
    expected = answer(check(model, engine=Engine.INTERPRET))
    verdicts = [natively(model), natively(model, fingerprint=7, fingerprint_bits=64)]
    verdicts.append(in_several_runs(model, tmp_path / "in memory")[0])
    with little_memory():
        verdicts.append(natively(model, disk=tmp_path / "disk", threads=2))
        verdicts.append(in_several_runs(model, tmp_path / "on disk", threads=2)[0])
    assert [answer(verdict) for verdict in verdicts] == [expected] * 5
    assert verdicts[1].evidence.fingerprint.bits == 64
    assert verdicts[3].evidence.disk_bytes
    if "Safe" in checks:
        assert len({verdict.evidence.actions for verdict in verdicts}) == 1
        assert min(verdict.evidence.cross_checked for verdict in verdicts) > 5
    assert not [file for file in tmp_path.glob("*/*") if file.is_file()]


def test_the_counts_at_a_violation_are_those_of_the_evaluator(tmp_path):
    module = r"""EXTENDS Naturals VARIABLES x, y
Init == x = 0 /\ y = 0
Next == (x' = x + 1 /\ y' = y) \/ (y' = y + 1 /\ x' = x)
Inv == x # 7 \/ y # 5"""
    model = TlaModel(put(tmp_path, module, "INIT Init NEXT Next INVARIANT Inv"))
    slow, quick = check(model, engine=Engine.INTERPRET).evidence, natively(model).evidence
    assert (quick.states, quick.transitions) == (slow.states, slow.transitions) == (84, 142)


@pytest.mark.parametrize("resources", [{"fingerprint": 1}, {}])
def test_an_error_comes_with_its_behaviour(resources, tmp_path):
    model = model_with(tmp_path, "INVARIANT Risky")
    with (
        little_memory() if not resources else eager(),
        pytest.raises(RuntimeErrorWithTrace) as raised,
    ):
        natively(model, **resources)
    assert [state["count"] for state in raised.value.behaviour.states()] == [0, 1, 2, 3]


@pytest.mark.parametrize("name", ["Ends", "Spreads"])
def test_liveness_is_checked_after_a_resume_and_after_the_disk(name, tmp_path):
    model = model_with(tmp_path, f"PROPERTY {name}")
    expected = answer(check(model, engine=Engine.INTERPRET))
    verdict, runs = in_several_runs(model, tmp_path / "run")
    assert (answer(verdict), runs > 2) == (expected, True)
    with little_memory():
        verdict = natively(model)
    assert (verdict.why, verdict.evidence.unjudged) == (StopReason.MEMORY, (name,))


@pytest.mark.critical
def test_a_doubt_about_symmetry_survives_a_checkpoint(tmp_path):
    """The search without SYMMETRY is resumed too, and the counts stay those with it."""
    model = model_with(tmp_path, "SYMMETRY All INVARIANT Chosen")
    whole, (resumed, runs) = natively(model), in_several_runs(model, tmp_path / "run")
    assert "may tell the values of SYMMETRY apart" in whole.evidence.remarks.notes[0]
    assert (answer(resumed), resumed.evidence.remarks) == (answer(whole), whole.evidence.remarks)
    assert runs > whole.evidence.states // 150 + 2


@pytest.mark.parametrize("resources", [{"fingerprint": 1}, {"disk": None}])
def test_translation_validation_still_runs(resources, tmp_path):
    model = model_with(tmp_path, "CONSTRAINT Within")
    with (
        little_memory() if "disk" in resources else eager(),
        patch.dict(operators.DIRECT, {operator.add: "times"}),
        pytest.raises(InternalError, match="native code and the evaluator disagree"),
    ):
        natively(model, **resources)


def stopped_early(model, folder):
    assert natively(model, Limits(states=100), checkpoint=folder).why is StopReason.STATES


@pytest.mark.parametrize(("file", "old", "new"), [
    ("It.tla", "count < 4", "count < 5"), ("It.cfg", "p3", "p4"), ("It.cfg", "Safe", "First"),
])  # fmt: skip
def test_a_changed_model_is_refused(file, old, new, tmp_path):
    model = model_with(tmp_path, "INVARIANT Safe")
    stopped_early(model, tmp_path / "run")
    (tmp_path / file).write_text((tmp_path / file).read_text().replace(old, new))
    with pytest.raises(CheckpointError, match="the module, its configuration or what is checked"):
        natively(model, checkpoint=tmp_path / "run", resume=True)


@pytest.mark.parametrize("new", ["x + Step", "IF x = Step THEN x + 5 ELSE x + 6"])
def test_a_constant_that_is_drawn_again_is_refused(new, tmp_path):
    """In the second case, the terms have the same constants after either draw."""
    module = rf"""EXTENDS Naturals, TLC VARIABLE x
Step == RandomElement(1..100000)
Init == x = 0
Next == x' = {new}"""
    model = TlaModel(put(tmp_path, module, "INIT Init NEXT Next"))
    with patch("random.choice", side_effect=[5, 6]):
        stopped_early(model, tmp_path / "run")
        with pytest.raises(CheckpointError, match="a constant has another value"):
            natively(model, Limits(states=200), checkpoint=tmp_path / "run", resume=True)


@pytest.mark.parametrize(("strict", "why"), [
    ('IOEnv.STRICT = "1"', "an environment variable"),
    ('"ADDED" \\in DOMAIN IOEnv', "an environment variable"),
    ('JsonDeserialize("given.json").strict', "given.json has changed"),
    ('JsonDeserialize(IF x >= 0 THEN "given.json" ELSE "").strict', "given.json has changed"),
    ('CSVRecords("added.csv") > 0', "added.csv has changed"),
])  # fmt: skip
def test_a_changed_input_is_refused(strict, why, tmp_path, monkeypatch):
    module = rf"""EXTENDS Naturals, CSV, IOUtils, Json VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 200
Inv == {strict} => x # 1"""
    model = TlaModel(put(tmp_path, module, "INIT Init NEXT Next INVARIANT Inv"))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("STRICT", "0")
    Path("given.json").write_text('{"strict": false}')
    stopped_early(model, tmp_path / "run")
    monkeypatch.setenv("UNRELATED", "1")
    again = natively(model, Limits(states=150), checkpoint=tmp_path / "run", resume=True)
    assert again.why is StopReason.STATES
    monkeypatch.setenv("STRICT", "1")
    monkeypatch.setenv("ADDED", "1")
    Path("given.json").write_text('{"strict": true}')
    Path("added.csv").write_text("1\n")
    with pytest.raises(CheckpointError, match=why):
        natively(model, checkpoint=tmp_path / "run", resume=True)


@pytest.mark.parametrize("strict", [
    'IOEnv["STR" \\o "ICT"] = "1"',
    '"AD" \\o "DED" \\in DOMAIN IOEnv',
    'LET all == IOEnv IN all["STR" \\o "ICT"] = "1"',
])  # fmt: skip
def test_a_changed_variable_with_a_computed_name_is_refused(strict, tmp_path, monkeypatch):
    module = rf"""EXTENDS Naturals, Sequences, IOUtils VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 200
Inv == ({strict}) => x # 1"""
    model = TlaModel(put(tmp_path, module, "INIT Init NEXT Next INVARIANT Inv"))
    monkeypatch.setenv("STRICT", "0")
    stopped_early(model, tmp_path / "run")
    again = natively(model, Limits(states=150), checkpoint=tmp_path / "run", resume=True)
    assert again.why is StopReason.STATES
    monkeypatch.setenv("STRICT", "1")
    monkeypatch.setenv("ADDED", "1")
    with pytest.raises(CheckpointError, match="the module may read any"):
        natively(model, checkpoint=tmp_path / "run", resume=True)


def test_damaged_values_are_refused(tmp_path):
    model = model_with(tmp_path, "")
    stopped_early(model, tmp_path / "run")
    (file,) = (tmp_path / "run").glob("*.values")
    file.write_bytes(b"x" + file.read_bytes()[1:])
    with pytest.raises(CheckpointError, match=r"\.values is damaged"):
        natively(model, checkpoint=tmp_path / "run", resume=True)


def test_ctrl_c_waits_for_a_checkpoint(tmp_path):
    model, begin_level = model_with(tmp_path, ""), TlaSearch._begin_level

    def interrupted(search):
        begin_level(search)
        if search.result.depth == 5:
            assert forward_interrupt_to_thread(threading.current_thread())

    with patch.object(TlaSearch, "_begin_level", interrupted):
        assert natively(model, checkpoint=tmp_path / "run").why is StopReason.INTERRUPTED
    resumed = natively(model, checkpoint=tmp_path / "run", resume=True)
    assert answer(resumed) == answer(natively(model))


@pytest.mark.parametrize("more", ["", "CONSTRAINT Small"])
def test_a_time_limit_during_the_check_of_a_state_hides_no_violation(more, tmp_path):
    module = """EXTENDS Naturals VARIABLE x
Init == x = 0
Next == x' = (x + 1) % 9
Small == x < 5
Inv == x # 5"""
    model = TlaModel(put(tmp_path, module, f"INIT Init NEXT Next INVARIANT Inv {more}"))
    with patch.object(TlaSearch, "_report_violation", side_effect=DeadlineReached):
        stopped = natively(model, checkpoint=tmp_path / "run")
    assert (stopped.why, stopped.evidence.levels) == (StopReason.TIME, (1,) * 5)
    resumed = natively(model, checkpoint=tmp_path / "run", resume=True)
    assert answer(resumed) == answer(natively(model)) == {"Inv": 5}


@pytest.mark.critical
@pytest.mark.parametrize("stored", ["tla_checkpoint", "tla_checkpoint_2"])
def test_a_stored_checkpoint_is_resumed(stored, tmp_path):
    """If this fails, the meaning of a stored state has changed: raise ``saved_tables.FORMAT``, keep
    reading the earlier formats, and add a sample, which UPDATE_GOLDEN=1 writes."""
    model = model_with(tmp_path, "SYMMETRY All VIEW View CONSTRAINT Within INVARIANT Safe")
    given = tmp_path / "It.cfg"  # with model values that no other test has numbered
    given.write_text(given.read_text().replace("p1, p2, p3", "kept1, kept2, kept3"))
    if os.environ.get("UPDATE_GOLDEN") and not (DATA / stored).exists():
        stopped_early(model, DATA / stored)
    folder = shutil.copytree(DATA / stored, tmp_path / "run")
    further = natively(model, Limits(states=110), checkpoint=folder, resume=True)
    assert further.why is StopReason.STATES
    assert answer(natively(model, checkpoint=folder, resume=True)) == answer(natively(model))


FUSED = r"""EXTENDS Integers, TLC
CONSTANT P
VARIABLES r, m, n
Init == /\ r = [p \in P |-> [a |-> 0, b |-> {}, c |-> [q \in P |-> FALSE]]]
        /\ m = {} /\ n = 0
Next == n < 3 /\ n' = n + 1 /\ \E p, q \in P :
  \/ r' = [r EXCEPT ![p].a = (@ + 1) % 3, ![p].b = @ \cup {{p, q}}, ![p].c[q] = ~@] /\ m' = m
  \/ m' = m \cup {[s |-> p, d |-> (q :> r[p].b)]} /\ r' = r
  \/ /\ [s |-> q, d |-> (p :> {})] \notin m /\ m' = m
     /\ r' = [r EXCEPT ![q].a = 2, ![q].a = @ - 1, ![q] = [@ EXCEPT !.b = {}], ![p].a = 0]
All == Permutations(P)"""
FUSED_GIVEN = "CONSTANT P = {old1, old2, old3, old4} INIT Init NEXT Next SYMMETRY All"


def test_a_checkpoint_from_before_clauses_were_fused_is_resumed(tmp_path):
    """The sample has the format tla-1. With fused clauses, the loop in Next would be unrolled, and
    the terms would have other constants than the checkpoint lists."""
    model = TlaModel(put(tmp_path, FUSED, f"{FUSED_GIVEN} CHECK_DEADLOCK FALSE"))
    folder = shutil.copytree(DATA / "tla_checkpoint_unfused", tmp_path / "run")
    assert answer(natively(model, checkpoint=folder, resume=True)) == answer(natively(model))


def test_another_format_is_refused(tmp_path):
    model = model_with(tmp_path, "")
    with patch.object(checkpoint_tables, "FORMAT", "tla-0"):
        stopped_early(model, tmp_path / "run")
    with pytest.raises(CheckpointError, match="with another format wrote it"):
        natively(model, checkpoint=tmp_path / "run", resume=True)


def test_more_actions_than_fit_into_a_byte(tmp_path):
    numbers = range(300)
    lines = [f"A{i} == x % 3 = {i % 3} /\\ x < 400 /\\ x' = x + {300 - i}" for i in numbers]
    lines += ["Init == x = 0", "Next == " + r" \/ ".join(f"A{i}" for i in numbers)]
    module = "\n".join(["EXTENDS Naturals VARIABLE x", *lines])
    path = put(tmp_path, module, "INIT Init NEXT Next CHECK_DEADLOCK FALSE")
    expected = outcome(path, "interpret")
    assert any(expected[4][256:])
    assert outcome(path, "native") == expected
    with little_memory():
        verdict, _ = in_several_runs(TlaModel(path), tmp_path / "run")
    assert [action.discovered for action in verdict.evidence.actions] == expected[4]


@pytest.mark.critical
def test_another_process_resumes(tmp_path):
    """It has met fewer model values than this one, and hashes strings differently."""
    path, folder = str(model_with(tmp_path, "SYMMETRY All INVARIANT Safe").path), tmp_path / "run"
    assert run("check", path, "--checkpoint", str(folder), "--max-states", "99").exit_code == 20
    command = [sys.executable, "-m", "ballotproof", "resume", str(folder), "--json"]
    variables = {**os.environ, "PYTHONHASHSEED": "1"}
    resumed = subprocess.run(command, capture_output=True, check=True, cwd=folder, env=variables)
    whole = run("check", path, "--engine", "native", "--json")
    ours, theirs = (json.loads(x.stdout)["models"][0] for x in (resumed, whole))
    for field in ("verdict", "states", "transitions", "depth", "actions"):
        assert ours[field] == theirs[field]
