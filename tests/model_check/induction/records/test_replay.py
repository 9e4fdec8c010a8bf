"""A proof replays from its record without a search, and no record proves an unsafe protocol."""

import json
import random
import re
from textwrap import indent

import pytest

from ballotproof.model_check.induction.argument.instantiation import InstanceSearch
from ballotproof.model_check.induction.argument.search import ProofSearch
from ballotproof.model_check.induction.mutation import inductiveness
from ballotproof.model_check.runs.proving import prove as driver
from ballotproof.spec.lang.execute import Execution
from tests.agree.two_engines import loaded

from ....docs.command import run_here
from ..argument.drafts import RELAY, define, list_failures, prove, read_answer
from .forgery import mutate_queries

LEMMAS = define("high", "all(m.stamp.number >= -1 for m in self.notes)") + define(
    "begun",
    "all(any(n.name == m.name and n.stamp.number == -1 for n in self.notes) for m in self.notes)",
)
GUARD = "require(m in self.notes)"
UNSAFE = RELAY.replace("m.name, m.is_good)", "m.name, m.is_good and m.stamp.number != 77)")
"""No run of the small model finds this bug, so only the solver stands in its way."""


@pytest.fixture(scope="module")
def lock(tmp_path_factory):
    folder = tmp_path_factory.mktemp("lock")
    code, said = prove(folder, LEMMAS, "--lock", "--no-cache")
    assert code == 0, said
    assert re.search(r"wrote relay.lock: the instances of \d+ subgoals\n", said)
    return (folder / "relay.lock").read_text("utf-8")


@pytest.fixture
def folder(tmp_path, monkeypatch, lock):
    monkeypatch.setenv("BALLOTPROOF_CACHE", str(tmp_path / "cache"))
    (tmp_path / "relay.lock").write_text(lock, "utf-8")
    return tmp_path


@pytest.fixture
def searches(monkeypatch):
    """The calls of E-matching, and of the search for instances."""
    calls = []
    for cls, name in ((ProofSearch, "_attempt"), (InstanceSearch, "run")):
        plain = getattr(cls, name)
        monkeypatch.setattr(cls, name, lambda *x, plain=plain: calls.append(x) or plain(*x))
    return calls


def test_a_lock_file_replays_with_any_seed_and_gives_the_certificate(folder, searches):
    code, said = prove(folder, LEMMAS, "--seeds=5", "--certify=out", "--json")
    proof, _ = read_answer(said)
    assert (code, searches, proof["certificate"]["verified"]) == (0, [], True)
    assert prove(folder, LEMMAS, "--no-lock", "--no-cache")[0] == 0
    assert searches


def test_it_outlasts_an_edit_of_a_guard(folder, searches):
    edited = RELAY.replace(GUARD, f"{GUARD}; require(m.stamp.site != site or m.is_good)")
    code, said = prove(folder, LEMMAS, protocol=edited)
    assert (code, searches, "out of date" in said) == (0, [], False)


def test_ci_replays_it(folder, searches):
    prove(folder, LEMMAS, "--no-cache")
    code, said = run_here(["ci", "relay.py", "--jobs=1"], folder)
    assert (code, searches) == (0, []), said
    assert "proved" in said


def test_a_new_lemma_is_searched_and_the_file_is_renewed(folder, lock):
    more = LEMMAS + define("low", "all(m.stamp.number != -5 for m in self.notes)")
    code, said = prove(folder, more)
    assert code == 0
    assert "relay.lock is out of date; to renew it, add --lock" in said
    assert prove(folder, more, "--lock")[0] == 0
    assert "copy/low" in (folder / "relay.lock").read_text("utf-8")
    assert prove(folder, LEMMAS, "--lock")[0] == 0
    assert (folder / "relay.lock").read_text("utf-8") == lock


def test_a_damaged_file_is_named_and_the_search_runs(folder, lock):
    (folder / "relay.lock").write_text(lock[:-9], "utf-8")
    code, said = prove(folder, LEMMAS)
    assert code == 0
    assert "relay.lock is ignored, because it is damaged; to renew it, add --lock" in said
    code, said = prove(folder, LEMMAS, "--lock")
    assert (code, "its old contents are in relay.lock.bak" in " ".join(said.split())) == (0, True)
    assert (folder / "relay.lock.bak").read_text("utf-8") == lock[:-9]


def test_the_lock_file_of_another_program_is_neither_named_nor_replaced(folder):
    text = "# not a ballotproof record\nversion = 1\n"
    (folder / "relay.lock").write_text(text, "utf-8")
    code, said = prove(folder, LEMMAS)
    assert (code, "relay.lock" in said) == (0, False)
    assert prove(folder, LEMMAS, "--lock")[0] == 64
    assert (folder / "relay.lock").read_text("utf-8") == text


def test_only_a_whole_finished_proof_is_saved_and_no_other_file_is_replaced(folder, lock):
    code, said = prove(folder, LEMMAS, "--lock", protocol=UNSAFE)
    assert (code, "no lock file is written" in said) == (14, True)
    code, said = prove(folder, LEMMAS, "--lock", "--obligation=copy")
    assert (code, "--lock needs the whole proof" in said) == (64, True)
    code, said = prove(folder, "\npass", "--lock")
    assert (code, "save this one with `--write FILE.py`" in " ".join(said.split())) == (64, True)
    assert (folder / "relay.lock").read_text("utf-8") == lock
    (folder / "relay.lock").write_text("version = 1\n", "utf-8")
    code, said = prove(folder, LEMMAS, "--lock")
    assert (code, "relay.lock is not a lock file of ballotproof" in said) == (64, True)
    assert (folder / "relay.lock").read_text("utf-8") == "version = 1\n"


def test_the_cache_has_a_record_too_and_an_unchanged_proof_is_not_checked_again(
    folder, monkeypatch
):
    (folder / "relay.lock").unlink()
    replays, checks = [], []
    replay, search = ProofSearch.replay, driver.find_non_vacuity_witnesses
    monkeypatch.setattr(ProofSearch, "replay", lambda *x: replays.append(replay(*x)) or replays[-1])
    monkeypatch.setattr(
        driver, "find_non_vacuity_witnesses", lambda x: checks.append(x) or search(x)
    )
    first, again = (read_answer(prove(folder, LEMMAS, "--json")[1])[0] for _ in range(2))
    assert (replays, len(checks)) == ([], 1)
    varying = {"seconds", "cpu_seconds", "conditions", "stages"}
    assert {x for x in first if first[x] != again[x]} <= varying
    assert prove(folder, LEMMAS, "--certify=out")[0] == 0
    replays.clear()
    edited = RELAY.replace(GUARD, f"{GUARD}; require(m.stamp.site != site or m.is_good)")
    assert prove(folder, LEMMAS, protocol=edited)[0] == 0
    assert ({*replays}, len(checks)) == ({True}, 2)


@pytest.mark.critical
@pytest.mark.parametrize(
    ("old", "new"),
    [("Name: 1", "Name: 1, Site: 1"), ("len(self.notes) <= 2", "len(self.notes) <= 0")],
    ids=["instance", "constraint"],
)
def test_the_checks_are_repeated_after_an_edit_that_changes_no_obligation(
    folder, monkeypatch, old, new
):
    assert prove(folder, LEMMAS)[0] == 0
    checks, search = [], driver.find_non_vacuity_witnesses
    monkeypatch.setattr(
        driver, "find_non_vacuity_witnesses", lambda x: checks.append(x) or search(x)
    )
    prove(folder, LEMMAS, protocol=RELAY.replace(old, new))
    assert len(checks) == 1


def test_an_undecided_query_is_tried_with_further_seeds(folder, monkeypatch):
    for name in ("_attempt", "try_instances"):
        plain = getattr(ProofSearch, name)

        def fail_unless_seeded(search, *given, plain=plain, **named):
            is_lucky = search._seed == 2 or search.query.name != "copy/high"
            return is_lucky and plain(search, *given, **named)

        monkeypatch.setattr(ProofSearch, name, fail_unless_seeded)
    assert prove(folder, LEMMAS, "--no-lock")[0] == 0


def mutate(lock, rng):
    data = json.loads(lock)
    mutate_queries(
        data["proofs"]["Lemmas/lemmas"]["queries"], ("high", "begun", "goal", "other"), rng
    )
    return json.dumps(data)


def test_the_unsafe_twin_fails_after_80_steps():
    with loaded(UNSAFE.replace("Site: 2", "Site: 1")) as (model,):
        execution = Execution(model)
        (state,) = execution.initial()
        for action in ("begin", *["copy"] * 79):
            assert execution.holds("goal", state)
            state = next(x.state for x in execution.steps_of(action, state) if x.state != state)
        assert not execution.holds("goal", state)


@pytest.mark.critical
@pytest.mark.parametrize("seed", [None, *range(8)])
def test_an_unsafe_twin_is_not_proved_from_the_record_or_a_mutant_of_it(folder, lock, seed):
    """Most mutants also claim lemmas after the step, among them the one that is to be proved."""
    if seed is not None:
        (folder / "relay.lock").write_text(mutate(lock, random.Random(seed)), "utf-8")
    code, said = prove(folder, LEMMAS, "--json", "--no-cache", protocol=UNSAFE)
    _, lemmas = read_answer(said)
    assert code == 14
    assert list_failures(lemmas["goal"])["copy(Note)"] in ("undecided", "not inductive")
    assert prove(folder, LEMMAS, "--no-cache")[0] == 0


def test_mutate_replays_the_record_of_the_unmutated_proof(folder, monkeypatch):
    replays, replay = [], ProofSearch.replay
    monkeypatch.setattr(ProofSearch, "replay", lambda *x: replays.append(replay(*x)) or replays[-1])
    monkeypatch.setattr(inductiveness._KnownHintsOnlyProver, "strategies", lambda *_: ())
    needless = RELAY.replace(GUARD, f"{GUARD}; require(m.stamp.site != site)")
    text = f"{needless}\n\nclass Lemmas(Relay):{indent(LEMMAS, '    ')}"
    (folder / "relay.py").write_text(text, "utf-8")
    code, said = run_here(["mutate", "relay.py", "--action=copy", "--jobs=1"], folder)
    assert (code, any(replays)) == (0, True), said
    assert re.search(r"m.stamp.site != site\)\n +still proved", said)


def test_a_proof_continues_from_its_cache_where_the_inherited_record_is_stale(
    folder, lock, searches
):
    """The first run replaces the empty instances that the subclass inherits."""
    (folder / "relay.lock").write_text(re.sub(r'"steps":\[[^]]*]', '"steps":[]', lock), "utf-8")
    prove(folder, LEMMAS, "--no-cache")
    more = define("low", "all(m.stamp.number != -5 for m in self.notes)")
    text = f"from relay import *\n\n\nclass More(Lemmas):{indent(more, '    ')}"
    (folder / "more_relay.py").write_text(text, "utf-8")
    for expects_search in (True, False):
        searches.clear()
        code, said = run_here(["prove", "more_relay.py", "--jobs=1", "--lock"], folder)
        assert (code, bool(searches)) == (0, expects_search), said
        (folder / "more_relay.lock").unlink()
