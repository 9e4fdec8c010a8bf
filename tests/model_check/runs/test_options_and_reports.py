"""Options mean the same in every command, and reports fit a screen."""

import json
import re
import time
from pathlib import Path

import pytest

import ballotproof
from ballotproof.model_check.discovery.discover import import_file
from ballotproof.model_check.induction.solving.prover import Prover
from ballotproof.model_check.native.search import memory_budget
from ballotproof.model_check.runs import compare, models
from ballotproof.model_check.runs.limits import jobs
from ballotproof.model_check.runs.proving import bounded_proofs
from ballotproof.model_check.support import shell, worker_pool
from ballotproof.model_check.support.memory_share import sharing_memory

from .texts import NOT_INDUCTIVE, TEXT, UNSAFE, run, with_fields, with_invariant, with_method, write

__all__ = ["write"]

SECOND_MODEL = 'MODELS = [*MODELS, Model(name="n", protocol=P, sizes={Id: 3})]\n'
written_or_inferred = pytest.mark.parametrize("end", ["# nothing", "PROOFS"])


@written_or_inferred
def test_prove_selects_a_property(write, end):
    write(with_invariant("not self.noise").partition(end)[0])
    codes = [run(f"prove elect.py -j1 --property {x}").exit_code for x in ("one", "two", "three")]
    assert codes == [0, 12, 64]
    assert "The proof does not cover two." in run("prove elect.py -j1 --property one").stdout


@written_or_inferred
def test_prove_takes_restarts_and_sizes(write, end):
    text = TEXT.replace("    noise: bool", "    noise: bool\n    won: Volatile[dict[Id, bool]]")
    text = text.replace("role: dict", "role: Durable[dict").replace('"retired"]]', '"retired"]]]')
    text = text.replace("noise = False", "noise = False\n        self.won = {n: False for n in Id}")
    text = text.replace("self.noise = not self.noise", "self.won[n] = True")
    claim = 'return all(self.won[n] == (self.role[n] == "leader") for n in Id)'
    write(with_method("@invariant\ndef two(self) -> bool:", claim, text=text).partition(end)[0])
    assert run("prove elect.py -j1").exit_code == 0
    result = run("prove elect.py -j1 --restarts 1 --size Id=3")
    assert (result.exit_code, "Id=3" in result.stdout) == (12, True), result.output


def test_a_failed_proof_shows_only_the_fields_that_matter(write):
    write(with_fields(NOT_INDUCTIVE, other=("bool", "False")))
    lines = run("prove elect.py -j1").stdout.splitlines()
    assert lines[0].startswith("P is not proved, and not refuted: 1 proof obligation not proved")
    assert [x.split()[0] for x in lines if " = " in x] == ["role", "noise"]
    assert "  win is at elect.py:20:9" in lines
    assert lines[-1] == "  next: `ballotproof prove elect.py::P --auto` looks for lemmas"
    assert "other = " in run("prove elect.py -j1 --details").stdout


@pytest.mark.parametrize(("guard", "code"), [("self.t < 3", 15), ("self.t >= 0", 0)])
def test_a_guard_that_bounds_a_counter_is_a_warning(write, guard, code):
    text = with_method("@action\ndef tick(self) -> None:", f"require({guard})", "self.t += 1")
    write(with_fields(text, t=("int", 0)))
    result = run("prove elect.py -j1 --strict")
    assert (result.exit_code, "`self.t < 3` bounds t" in result.stdout) == (code, bool(code))


@pytest.mark.parametrize(
    ("claim", "warning"),
    [
        ('all(r != "Leader" for r in self.role.values())', "not a value of its type"),
        ('"Leader" not in self.role.values()', "not a value of its type"),
        ('all(self.role[n] in ("leader", "follower", "x") for n in Id)', "not a value of its type"),
        ("all([self.role[a] == self.role[b] for a in Id] for b in Id)", "every well-typed state"),
        ('sum(2 if self.role[n] == "leader" else 1 for n in Id) > 0', "every well-typed state"),
    ],
)
def test_other_forms_of_a_claim_that_says_little(write, claim, warning):
    write(with_invariant(claim))
    result = run("check elect.py --strict")
    assert (result.exit_code, warning in result.stdout) == (15, True), result.output


def test_steps_mean_the_same_in_check_and_bound(write):
    write(UNSAFE)
    codes = [run(f"{x} elect.py --steps {k}").exit_code for x in ("check", "bound") for k in (1, 2)]
    assert codes == [14, 12, 0, 12]
    assert len(run("check elect.py -q").output.splitlines()) == 1


@pytest.mark.parametrize("command", ["check", "ci -j1"])
def test_similar_counterexamples_are_shown_once(write, command):
    write(UNSAFE.partition("PROOFS")[0] + SECOND_MODEL)
    assert run(f"{command} elect.py").stdout.count("initial state") == 1
    assert run(f"{command} elect.py --details").stdout.count("initial state") == 2


@pytest.mark.parametrize(
    ("command", "module", "minutes"),
    [
        ("check elect.py", models, [180, 60]),
        ("ci elect.py -j1", models, [160, 60]),  # the proof has the rest
        ("compare elect.py -j1 --no-proof", compare, [180, 60]),
    ],
)
def test_searches_share_one_time_limit(write, monkeypatch, command, module, minutes):
    """Each search uses all the time that it is given."""
    write(TEXT + SECOND_MODEL)
    variant = "class V(P):\n    @invariant\n    def two(self) -> bool:\n        return self.one()\n"
    if module is compare:
        write(
            TEXT.partition("MODELS")[0]
            + variant
            + 'MODELS = [Model(name="v", protocol=V, sizes={Id: 2})]'
        )
    monkeypatch.setattr(worker_pool, "can_fork", lambda: False)
    monkeypatch.setattr(jobs, "_start", lambda *_: None)
    clock, check, given = time.monotonic, models.check, []

    def slow_check(model, **options):
        verdict = check(model, **options)
        given.append(options["limits"].seconds)
        return verdict

    monkeypatch.setattr(module, "check", slow_check)
    monkeypatch.setattr(time, "monotonic", lambda: clock() + sum(given))
    result = run(f"{command} --time 4h --no-cache")
    assert [round(x / 60) for x in given] == minutes, result.output


@pytest.mark.skipif(not worker_pool.can_fork(), reason="only a worker can be killed")
@pytest.mark.parametrize(("command", "code"), [("prove --bounded", 14), ("compare elect.py", 20)])
def test_work_that_ignores_the_deadline_is_killed(write, monkeypatch, command, code):
    write(TEXT + SECOND_MODEL)
    monkeypatch.setattr(bounded_proofs, "check_proof_on_instance", lambda *_, **__: time.sleep(60))
    monkeypatch.setattr(compare, "ProtocolComparison", lambda *_: time.sleep(60))
    monkeypatch.setattr(compare, "GRACE_S", 0)
    result = run(f"{command} elect.py -j1 --time 0.1")
    assert (result.exit_code, result.stdout[:7].lower()) == (code, "unknown"), result.output
    assert json.loads(run(f"{command} elect.py -j1 --time 0.1 --json").stdout)["exit_code"] == code


def test_a_bounded_proof_starts_with_its_verdict_and_shows_a_failure_once(write):
    write(NOT_INDUCTIVE.replace("PROOFS", SECOND_MODEL + "PROOFS"))
    text = run("prove --bounded elect.py -j1").stdout
    assert text.splitlines()[0].endswith("1 fail: not inductive")
    assert text.count("win/one fails") == 1
    assert run("prove --bounded elect.py -j1 --details").stdout.count("win/one fails") == 2


def test_a_bounded_proof_warns_of_a_tautology(write):
    write(with_invariant("self.noise or not self.noise"))
    assert [run(f"prove --bounded elect.py {x}").exit_code for x in ("", "--strict")] == [0, 15]


@pytest.mark.parametrize("command", ["prove", "prove --bounded", "ci", "compare elect.py"])
def test_json_has_the_version(write, command):
    write(UNSAFE)
    versions = json.loads(run(f"{command} elect.py --json").stdout)["versions"]
    assert versions["ballotproof"] == ballotproof.__version__


def test_a_written_proof_has_a_time_limit(write):
    write(TEXT)
    result = run("prove elect.py --time 0.000001")
    assert (result.exit_code, "the time limit was reached" in result.stdout) == (14, True)
    assert re.search(r"obligations proved; \d+ not tried\n", result.stdout), result.stdout
    assert "next: run this again with a larger --time" in result.stdout


def test_an_interrupted_proof_names_the_obligations_that_are_open(write, monkeypatch):
    attempt = Prover.prove_obligation

    def prove_only_initiation(self, cell, among=None):
        if among is None and cell.action_name != "init":
            raise TimeoutError
        return attempt(self, cell, among)

    monkeypatch.setattr(Prover, "prove_obligation", prove_only_initiation)
    write(TEXT)
    result = run("prove elect.py --jobs 1 --no-cache --details")
    late = re.findall(r"\n  (\w+)/\w+: it was stopped", result.stdout)
    assert (result.exit_code, bool(late), "init" in late) == (14, True, False), result.stdout


def test_without_a_target_the_project_is_meant(write):
    write(UNSAFE)
    Path("pyproject.toml").write_text('[tool.ballotproof]\nspecs = ["."]\n')
    assert run("list").stdout.startswith("elect.py")
    for command in ("check", "bound", "prove", "ci"):
        assert json.loads(run(f"{command} --json").stdout)["exit_code"] == 12


def test_the_api_takes_deadlock(write):
    write(TEXT)
    assert ballotproof.check(import_file(Path("elect.py")).MODELS[0], deadlock=True).exit_code == 11


def test_new_writes_into_a_folder(write):
    assert "check specs" in run("new specs/my_lock").stdout
    assert sorted(x.name for x in Path("specs").iterdir()) == ["my_lock.py", "test_my_lock.py"]


def test_histories_and_logs_have_json(monkeypatch):
    monkeypatch.chdir(Path(__file__).parents[3] / "docs" / "how_to")
    history = json.loads(run("linearize stale.ndjson --json").stdout)
    assert (history["exit_code"], history["verdict"], history["operations"]) == (12, "violated", 4)
    log = json.loads(run("conform raft-log.ndjson --json").stdout)
    assert (log["exit_code"], log["lines"], sum(log["steps"].values())) == (0, 89, 95)


def test_json_is_utf_8_on_any_console(write):
    write(TEXT.replace('name="m"', 'name="ö ≤"'))
    printed = run("check elect.py --json", charset="cp1252").stdout_bytes
    assert json.loads(printed)["models"][0]["model"] == "ö ≤"


def test_words_are_quoted_for_windows(monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr("sys.platform", "win32")
        said = shell.join_words(["out\\t", "a b\\", "a&b"])
    assert said == 'out\\t "a b\\\\" "a&b"'


def test_parallel_jobs_share_the_memory(monkeypatch):
    monkeypatch.setattr(memory_budget, "read_memory_limit", lambda: 1300 << 20)
    monkeypatch.setattr(memory_budget, "resident_memory_bytes", lambda: 100 << 20)
    assert memory_budget.divide_memory(8) == (2, 600 << 20)
    assert memory_budget.divide_memory(8, 300 << 20) == (1, 300 << 20)
    with sharing_memory(600 << 20):
        assert memory_budget.total_memory_bytes() == 600 << 20


@pytest.mark.parametrize(
    ("kind", "value", "key", "shown"),
    [
        ("dict[Id, S]", "{n: S() for n in Id}", "n", "i1"),
        ("dict[int, S]", "{7: S()}", "7", "7"),
        ("list[S]", "[S()]", "0", "0"),
    ],
)
def test_changed_fields_of_a_dataclass_are_named(write, kind, value, key, shown):
    declared = "from dataclasses import dataclass\n@dataclass\nclass S:\n a: int = 0\n b: int = 0\n"
    text = UNSAFE.replace("class P", declared + "class P")
    text = text.replace("self.noise = not self.noise", f"self.s[{key}].b = 1")
    write(with_fields(text, s=(kind, value)))
    said = run("check elect.py").output
    assert f"s[{shown}].b: 0 -> 1" in said, said


def test_conform_says_how_to_name_a_specification(write):
    write(TEXT)
    result = run("conform elect.py")
    assert (result.exit_code, "`--spec elect.py`" in result.stderr) == (64, True)


def test_ci_prints_a_warning_once(write):
    write(with_invariant("self.noise or not self.noise").partition("PROOFS")[0])
    for flag in ("", "--strict"):
        assert run(f"ci elect.py {flag}").stdout.count("in every well-typed state") == 1
