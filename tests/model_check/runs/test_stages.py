"""`check` is one list of stages, and its report says how each has ended."""

import json
import re
import shlex
import shutil
from itertools import combinations
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.verdict import ExitCode
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.rounds.campaign import Campaign
from ballotproof.model_check.runs import models
from ballotproof.model_check.runs.plans.names import STAGES
from ballotproof.model_check.runs.variant_checks.node_growth import NodeGrowth
from ballotproof.model_check.runs.variant_checks.sampled_coverage import BranchCoverage
from ballotproof.model_check.support.stage_status import showing_stages
from ballotproof.spec.nodes import raft

from .test_node_growth import ENDLESS, SAFE, TEXT

DATA = Path(__file__).parents[2] / "data" / "stages"
SAFE_TEXT = TEXT.replace(*SAFE)
LATE_NO_OP = """from dataclasses import replace
from ballotproof import Cluster
from ballotproof.spec.nodes import raft

class Late(raft.Raft):
    def become_leader(self) -> None:
        super().become_leader()
        if len(self.log) > 900:
            self.append(None)

class Group(raft.RaftCluster, Cluster[Late]): ...

MODELS = [replace(raft.MODELS[1], protocol=Group)]
"""


def check(*words):
    result = CliRunner().invoke(main, ["check", *map(str, words), "--threads", "1"])
    return result.exit_code, result.output


@pytest.fixture(scope="module")
def data(tmp_path_factory):
    return shutil.copytree(DATA, tmp_path_factory.mktemp("stages") / "data")


@pytest.fixture
def safe(tmp_path, request):
    (file := tmp_path / f"safe_{abs(hash(request.node.name))}.py").write_text(SAFE_TEXT, "utf-8")
    return file


def stages_in_json(*words):
    models = json.loads(check(*words, "--json")[1])["models"]
    return {x["name"]: (x["status"], x["reason"]) for x in models[0]["stages"]}


@pytest.mark.parametrize(
    ("name", "code", "said"),
    [
        ("figure8_models", 12, "state_machine_safety"),
        ("endless_apply", 15, "BP521"),
        ("half_own_requests", 12, "one_leader violated"),
        ("own_variant", 12, "Id=8"),
        ("permits", 0, " random "),
    ],
)
def test_no_stage_drops_out_in_silence(data, name, code, said):
    result, out = check(data / f"{name}.py", "--strict", "--effort", 0.3)
    assert (result, said in out) == (code, True), out


def test_a_size_that_the_requests_do_not_fit_is_named(data, tmp_path):
    text = (data / "half_own_requests.py").read_text("utf-8")
    (file := tmp_path / "majority.py").write_text(text.replace(">= len(Id)", "> len(Id)"), "utf-8")
    result, out = check(file, "--strict", "--effort", 0.3)
    assert (result, "were not sampled" in out) == (15, True), out


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "code", "said"),
    [
        ("endless_transfer", 13, "fail to output a new command"),
        ("purged_log", 13, "fail to catch up while no client asks"),
        ("shrinking_group", 0, "no stall in a timed simulation"),
        ("two_removals", 12, "state_machine_safety violated"),
        ("removed_leader", 13, "does nothing on RequestVote"),
        ("cleared_vote", 12, "violated"),
        ("logless_bug", 12, "state_machine_safety violated"),
        ("tendermint_bug", 12, "lie("),
    ],
)
def test_published_bugs(data, name, code, said):
    result, out = check(data / f"{name}.py", "--effort", 1, *["--details"] * (not code))
    assert (result, said in out) == (code, True), out


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ("--no-grow", "--no-grow is given"),
        ("--size Id=2", "an option chooses one instance"),
        ("--restarts 0", "an option chooses one instance"),
        ("--network bag:1 --size Id=2", "--network chooses one instance"),
        ("--max-states 3", "the search of a written model did not end"),
    ],
)
def test_the_record_has_every_stage_with_its_reason(safe, options, reason):
    record = stages_in_json(safe, *options.split())
    assert (*record, "contract") == STAGES  # this protocol declares none
    assert record["larger searches"] == record["progress"] == ("not run", reason)
    if "--max-states" not in options:
        line = f"not run: sampling, recovery, larger searches, progress, since {reason}"
        assert line in check(safe, "--details", *options.split())[1]


WITH_PARAMETER = """from ballotproof import Const
from ballotproof.spec.nodes.raft import Raft

class Mine(Raft):
    limit = Const[int]()

    def may_commit(self, index: int) -> bool:
        return index < self.limit or super().may_commit(index)
"""


@pytest.mark.critical
def test_a_constant_that_the_models_leave_open_chooses_no_instance(tmp_path):
    (file := tmp_path / "with_parameter.py").write_text(WITH_PARAMETER, "utf-8")
    code, out = check(file, "--const", "limit=3")
    assert (code, "state_machine_safety violated" in out) == (12, True), out
    replay = shlex.split(re.search(r"to replay: ballotproof check (.*)", out)[1])
    assert "limit=3" in replay
    assert check(*replay)[0] == 12
    record = stages_in_json(file, "--const", "limit=3", "--const", "max_term=1")
    assert record["sampling"] == ("not run", "an option chooses one instance")


@pytest.mark.parametrize(
    ("expect", "advice"),
    [
        ("Holds(states=650)", "on purpose, write `expect=Holds()`"),
        ("Violated('election_safety')", "in larger instances too, leave out `expect`"),
    ],
)
def test_a_model_that_holds_otherwise_than_expected_says_what_to_write(tmp_path, expect, advice):
    text = Path(raft.__file__).read_text("utf-8").replace("Holds(states=651, depth=19)", expect)
    text = text.replace("\nMODELS = [", "\nfrom ballotproof import Violated\nMODELS = [")
    (file := tmp_path / f"copy_{expect[0]}.py").write_text(text, "utf-8")
    code, out = check(f"{file}/2-servers-2-terms")
    assert (code, advice in out) == (ExitCode.UNEXPECTED, True), out


OPTIONS = (
    "--no-grow", "--strict", "--property one_leader", "--restarts 0", "--time 1h", "--details",
    "--seed 1", "--all",
)  # fmt: skip
LAYOUTS = ("one file", "two files", "a class", "one of two models")


@pytest.mark.slow
@pytest.mark.parametrize("layout", LAYOUTS)
def test_no_pair_of_options_and_layouts_leaves_a_stage_out_in_silence(safe, layout):
    code, _, listed = SAFE_TEXT.replace("Id: 3", "Id: 2").partition("MODELS =")
    safe.write_text(f"{code}MODELS ={listed}", "utf-8")
    target = {"a class": f"{safe}::Election", "one of two models": f"{safe}/small"}.get(
        layout, safe
    )
    if layout == "two files":
        safe.with_stem(f"{safe.stem}_code").write_text(code, "utf-8")
        safe.write_text(f"from {safe.stem}_code import *\nMODELS ={listed}", "utf-8")
    elif layout == "one of two models":
        more = "MODELS += [Model(name='one', protocol=Election, sizes={Id: 1})]"
        safe.write_text(f"{code}MODELS ={listed}{more}", "utf-8")
    pairs = combinations(OPTIONS, 2) if layout == "one file" else zip(OPTIONS)
    for words in (" ".join(x).split() for x in pairs):
        record, (_, out) = stages_in_json(target, *words), check(target, *words)
        assert (*record, "contract") == STAGES  # this protocol declares none
        assert record["sampling"][0] == "passed" or "random runs" not in " ".join(out.split())
        if "--details" not in words:
            _, out = check(target, *words, "--details")
        for name, (status, reason) in record.items():
            said = re.search(rf"{status}: .*{name}.*, since {re.escape(reason[:20])}", out)
            assert status == "passed" or said, (words, name, out)
        may_grow = layout != "one of two models" and not {"--no-grow", "--restarts"} & {*words}
        assert (record["sampling"][0] == "passed") == may_grow, (words, record)


def test_a_pass_says_how_deep_it_went_and_what_never_ran(safe):
    dead = "if len(self.votes) > 9:\n                self.voted = False"
    safe.write_text(text := SAFE_TEXT.replace("# counted", dead), "utf-8")
    line = text[: text.index("self.voted = False")].count("\n") + 1
    code, out = check(safe, "--details")
    assert code == 0
    assert f"never ran: {safe}:{line}\n" in out or f"{safe.name}:{line}\n" in out
    assert " times Ask\n" in out
    assert "not run: recovery, progress, since the file states no goal" in out


def test_a_branch_that_only_calls_the_base_is_the_users(tmp_path):
    (file := tmp_path / "late_no_op.py").write_text(LATE_NO_OP, "utf-8")
    campaign = Campaign([find_models(str(file))[0].model], is_translated=True)
    campaign.run(0.02)
    never = next(BranchCoverage(campaign).describe())
    assert re.fullmatch(r"branches of your code that never ran: \S*late_no_op.py:9", never)


def test_a_branch_beyond_the_models_is_named(safe):
    deep = "if len(self.votes) > 4:\n                self.voted = True"
    safe.write_text(SAFE_TEXT.replace("# counted", deep), "utf-8")
    assert "branches that were seen only in samples" in check(safe, "--effort", 0.05)[1]


@pytest.mark.parametrize(
    ("error", "code", "reason"),
    [
        (TimeoutError, 20, "the time limit was reached"),
        (KeyboardInterrupt, 130, "it was interrupted"),
    ],
)
def test_an_interrupted_stage_reports_what_was_covered(safe, monkeypatch, error, code, reason):
    def stop(*_):
        raise error

    monkeypatch.setattr(NodeGrowth, "_grow", stop)
    result, out = check(safe, "--details")
    assert (result, f"cut short: larger searches, since {reason}" in out) == (code, True), out
    assert "sampled: " in out
    assert "searched completely: Id=3" in out


def test_a_goal_in_the_file_tests_progress_on_a_clock(safe):
    safe.write_text(f'{SAFE_TEXT}\nPROGRESS = "output"\n', "utf-8")
    code, out = check(safe)
    assert (code, "fail to output anything" in out) == (13, True), out


def test_a_search_that_never_ends_does_not_hide_a_stall(safe, monkeypatch):
    monkeypatch.setattr(models, "AFTER_FAILURE_S", 0)
    text = SAFE_TEXT.replace(*ENDLESS[0]).replace(*ENDLESS[1])
    text += "\nfrom dataclasses import replace\nMODELS += [replace(MODELS[0], name='again')]"
    safe.write_text(f'{text}\nPROGRESS = "output"\n', "utf-8")
    code, out = check(safe, "--details")
    assert (code, "stopped since another stage has failed" in out) == (13, True), out
    assert "time limit" not in out


def test_a_variable_that_names_no_goal_is_the_users_own(safe):
    safe.write_text(f'{SAFE_TEXT}\nPROGRESS = "soon"\n', "utf-8")
    code, out = check(safe, "--details")
    assert (code, "states no goal" in " ".join(out.split())) == (0, True)


def test_sampling_reports_its_share():
    shown = []
    with showing_stages(shown.append):
        Campaign([raft.MODELS[1]], is_translated=True).run(0.01)
    assert (shown[0], shown[-1]) == ("sampling, 0% done", "sampling, 100% done")
