"""Node code that once held although it is wrong, or ran differently from how it was checked.

Each file of ``node_cases`` says in its first line what it does.
"""

import json
from itertools import count
from pathlib import Path

import pytest
from click.testing import CliRunner

from ballotproof.impl.host.live.targets import load_program
from ballotproof.impl.host.nodes.node_class import NodeClass
from ballotproof.impl.host.nodes.stored_fields import SettingChanged, read_fields, write_fields
from ballotproof.model_check.checking.languages import node_code
from ballotproof.model_check.cli import main
from ballotproof.model_check.explore.fair_loss import StepFairness
from ballotproof.model_check.frontend.constructs import only_best
from ballotproof.model_check.nodes import any_python
from ballotproof.model_check.nodes.values import Values
from ballotproof.model_check.runs.plans.stage import Passed
from ballotproof.model_check.runs.variant_checks.node_growth import NodeGrowth
from ballotproof.spec.lang.errors import BallotproofError

numbers = count()


class Trees(Values):
    rank = staticmethod(repr)


@pytest.fixture
def write(tmp_path):
    def write(case, *edit):
        text = (Path(__file__).with_name("node_cases") / f"{case}.txt").read_text()
        assert not edit or edit[0] in text
        file = tmp_path / f"{case}_{next(numbers)}.py"
        file.write_text(text.replace(*edit) if edit else text)
        return str(file)

    return write


def check(file, *options):
    return CliRunner().invoke(main, ["check", file, "--strict", "--no-grow", *options])


CASES = {
    "stored_lambda": (12, "one_leader violated in 6 steps"),
    "stored_append": (12, "one_leader violated in 6 steps"),
    "stored_method": (12, "one_leader violated in 8 steps"),
    "locked": (12, "one_leader violated in 8 steps"),
    "shared_config": (12, "one_leader violated in 8 steps"),
    "default_object": (12, "one_leader violated in 6 steps"),
    "jitter": (12, "one_leader violated in 8 steps"),
    "prints": (12, "| standing"),
    "named_tuples": (12, "atomic violated in 2 steps"),
    "most_common": (12, "agreement violated in 8 steps"),
    "shared_namespace": (65, "changes `SETTINGS`"),
    "forgot_all": (65, "BP324"),
    "float_hides_mistake": (65, "BP402"),
    "class_as_message": (65, "BP303"),
    "reduced_misses_error": (65, "BP519"),
    "random_peer": (0, "729 states"),
    "timed_liveness": (13, "greeted violated in 5 steps"),
    "healthy_cluster_stalls": (13, "has_quorum violated in 3 steps"),
    "gives_up": (13, "faults end after step 2"),
    "nobody_is_down": (65, "cannot tell which Id takes any step"),
    "never_replies": (15, "no call Take returns"),
    "time_stops": (15, "time cannot advance past the timer 'watch'"),
    "init_not_run": (0, "the nodes begin as init() leaves them"),
    "swallowed_typo": (15, "this hides AttributeError: 'Peer' object has no attribute 'sned'"),
    "mixin_last": (15, "Eager.on_accept() never runs in MyNode"),
    "counts_a_string": (65, "str is never an element of a collection of Role"),
}
CATCH = """try:
                self.voted = True
                self.sned(sender, Grant())
            except Exception:
                logging.getLogger(__name__).debug("could not answer")"""
SUPPRESS = """import contextlib
            with contextlib.suppress(KeyError, Exception):
                self.sned(sender, Grant())"""
ROLES = '[self.nodes[n].role for n in Id].count("leader")'
EDITS = {
    "suppress": ("swallowed_typo", (CATCH, SUPPRESS), 15, "this hides AttributeError"),
    "bare except": ("swallowed_typo", ("except Exception", "except"), 15, "this hides Attr"),
    "expected": ("swallowed_typo", ("except Exception", "except AttributeError"), 0, "holds"),
    "other error": ("swallowed_typo", ("sned(sender, Grant())", "voted = 1 / 0 > 0"), 0, "holds"),
    "mixin first": ("mixin_last", ("(Paxos, Eager)", "(Eager, Paxos)"), 12, "agreement"),
    "member": ("counts_a_string", ('count("leader")', "count(Role.LEADER)"), 12, "one_leader"),
    "get": (
        "counts_a_string",
        (ROLES, '{self.nodes[n].role: 2 for n in Id}.get("leader".lower(), 0)'),
        65,
        "str is never an element",
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_the_verdict_is_right(write, case):
    result, (code, said) = check(write(case)), CASES[case]
    assert (result.exit_code, said in " ".join(result.output.split())) == (code, True), (
        result.output
    )


@pytest.mark.parametrize("name", EDITS)
def test_the_verdict_is_right_after_an_edit(write, name):
    case, edit, code, said = EDITS[name]
    result = check(write(case, *edit))
    assert (result.exit_code, said in " ".join(result.output.split())) == (code, True), (
        result.output
    )


@pytest.mark.parametrize(
    ("line", "code", "label"), [("pass", 15, "gap"), ("self.reply(0)", 0, "note")]
)
def test_it_is_a_gap_if_no_code_replies(write, line, code, label):
    late = f"if self.issued > 9:\n            {line}"
    file = write("never_replies", "self.output(self.issued)", late)
    result = CliRunner().invoke(main, ["check", file, "--no-grow"])
    (said,) = (x for x in result.output.splitlines() if "no call Take returns" in x)
    assert (result.exit_code, said.split()[0]) == (code, f"{label}:"), result.output


@pytest.mark.parametrize("engine", ["reduced", "untranslated", "python", "native"])
@pytest.mark.parametrize("case", ["never_replies", "time_stops"])
def test_every_engine_warns_of_an_empty_check(write, monkeypatch, case, engine):
    edit, options = (), ()
    if engine == "reduced":
        monkeypatch.setattr(node_code, "SMALL_STATES", 0)
    elif engine == "untranslated":
        edit = "    def on_request", "    weight: float = 0.5\n    def on_request"
    else:
        options = "--engine", engine
    result = check(write(case, *edit), *options)
    assert (result.exit_code, CASES[case][1] in result.output) == (15, True), result.output


def test_a_timer_beyond_the_end_of_time_is_named(write):
    result = check(
        write("time_stops", '"watch", 200', '"watch", 300'), "--const", "max_time_ms=250"
    )
    assert "time ends before any timer 'watch' can expire" in result.output


def test_a_liveness_check_without_a_fair_behaviour_warns(write, monkeypatch):
    """A planted fault makes fairness ask for receipts that have no effect, and are no steps."""
    monkeypatch.setattr(StepFairness, "ignored", lambda *_: set())
    resending = "self.broadcast(True)", 'self.broadcast(True); self.set_timer("greet", 10)'
    assert (
        "no behaviour is fair"
        in check(write("timed_liveness", *resending), "--size", "Id=1").output
    )


@pytest.mark.parametrize(
    ("case", "code", "said"),
    [("progress_swallows_error", 65, "BP504"), ("progress_skipped", 15, "not checked with Id=3")],
)
def test_the_check_of_progress_hides_nothing(write, monkeypatch, case, code, said):
    monkeypatch.setattr(NodeGrowth, "sample", lambda *_: Passed(""))
    monkeypatch.setattr(NodeGrowth, "search_completely", lambda *_: None)
    monkeypatch.setattr(NodeGrowth, "has_sampled", True)
    result = CliRunner().invoke(main, ["check", write(case), "--strict"])
    assert (result.exit_code, said in result.output) == (code, True), result.output


def test_prints_stay_out_of_json(write):
    assert json.loads(check(write("prints"), "--json").stdout)["exit_code"] == 12


@pytest.mark.parametrize("small", [0, node_code.SMALL_STATES], ids=["reduced", "exact"])
@pytest.mark.parametrize(
    "case", ["stored_lambda", "stored_append", "named_tuples", "most_common", "shared_namespace"]
)
def test_validation_alone_voids_a_wrong_verdict(write, monkeypatch, case, small):
    """The tables compare trees by ==, no call is repeated, and nothing watches the globals."""
    monkeypatch.setattr(node_code, "SMALL_STATES", small)
    monkeypatch.setattr(any_python, "ObjectGraphs", Trees)
    monkeypatch.setattr(any_python.PythonChecks, "check_outside_state", lambda *_, **__: None)
    monkeypatch.setattr(any_python.PythonChecks, "run_handler", lambda _, call, *__: call())
    monkeypatch.setattr(only_best, "match_most_common_value", lambda _: None)  # not translated
    result = check(write(case))
    assert (result.exit_code, "a live " in result.output) == (65, True), result.output
    monkeypatch.setattr(node_code, "validate_tables", lambda _: 0)
    assert check(write(case)).output.startswith("No bug found")


@pytest.mark.parametrize("case", ["post_init", "default_dict"])
def test_run_refuses_what_a_restart_would_change(write, case):
    with pytest.raises(BallotproofError, match="a restart would lose"):
        load_program(write(case), 1)


def test_run_refuses_a_cluster_whose_init_it_would_not_call(write):
    with pytest.raises(BallotproofError, match=r"after its init\(\), which no host runs"):
        load_program(write("init_not_run"), 2)


@pytest.mark.parametrize(
    ("edit", "said"),
    [
        (("(2, 2), (1, 3)", "(1, 3), (2, 2)"), "first=2, and now first=1"),
        (("sizes=", "quorums={paxos.Quorum: quorum.at_least(3)}, sizes="), "Quorum=3 sets"),
    ],
)
def test_a_store_keeps_its_constants_and_quorums(write, edit, said):
    old, new = NodeClass(write("flexible"), 3), NodeClass(write("flexible", *edit), 3)
    with old.universe:
        stored = write_fields(old, old.cls(old.ids[0]))
        assert read_fields(old, stored)[1]
    assert old.layout != new.layout  # which peers compare
    with new.universe:
        with pytest.raises(SettingChanged, match=said):
            read_fields(new, stored)
        del (of_version_3 := json.loads(stored))[""]["settings"]
        assert not read_fields(new, json.dumps(of_version_3))[1]  # it opens, and is written anew


@pytest.mark.parametrize("fairness", ["", "random_timing()"])
@pytest.mark.parametrize("engine", ["interpret", "python", "tables"])
def test_liveness_does_not_count_an_output_that_a_crash_loses(write, engine, fairness):
    def check_with(*edit):
        file = Path(write("output_once", *edit))
        text = file.read_text().replace("fairness=[]", f"fairness=[{fairness}]")
        if engine == "tables":
            text = text.replace("output(1)", "output(int('1'.strip()))")
        file.write_text(text)
        return check(str(file), *([] if engine == "tables" else ["--engine", engine]))

    lost = check_with()
    assert (lost.exit_code, "but loses an output" in lost.output) == (13, True), lost.output
    repeated = check_with("Durable[bool]", "bool")
    assert repeated.exit_code == 0, repeated.output
    assert ("run as plain Python" in repeated.output) == (engine == "tables")
    recorded = check_with("    @eventually", "    loses_outputs = False\n\n    @eventually")
    assert recorded.exit_code == 0, recorded.output


def test_a_proof_of_liveness_does_not_silently_count_such_an_output(write):
    def run_both(*edit):
        file = write("output_once_proved", *edit)
        proved = CliRunner().invoke(main, ["prove", file, "--strict", "--jobs=1"])
        return check(file).exit_code, proved.exit_code, "no crash loses" in proved.output

    assert run_both() == (13, 15, True)
    assert run_both("    @eventually", "    loses_outputs = False\n    @eventually") == (
        0,
        0,
        False,
    )
