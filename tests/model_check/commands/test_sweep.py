"""`ballotproof sweep` grows until something breaks, and claims no more than it has covered."""

import json
import shlex
from dataclasses import replace
from itertools import islice

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.verdict import Unknown
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import FoundModel, find_models
from ballotproof.model_check.explore.search import Limits, StopReason
from ballotproof.model_check.runs.sweep_report import describe_search_extent
from ballotproof.model_check.sweep import exhaustive
from ballotproof.model_check.sweep.grid import NETWORKS, ParameterRange, build_grid
from ballotproof.model_check.sweep.known_bugs import known_bugs_needing_larger_instances
from ballotproof.model_check.sweep.large_instances import generate_large_instances
from ballotproof.model_check.sweep.strategy import Overrides, SearchAttempt
from ballotproof.spec.raft.election import MODELS, Election, Server, Term

from ...soundness.mutants import MUTANTS

SEATS = """\
from ballotproof import *

class Guest(Sort): ...

class Seats(Protocol):
    seated: Set[Guest]

    def init(self) -> None:
        self.seated = Set()

    @assumption
    def no_pair(self) -> bool:
        return len(Guest) != 2

    @action
    def sit(self, g: Guest) -> None:
        self.seated.add(g)

    @invariant
    def room(self) -> bool:
        return len(self.seated) <= 3

MODELS = [Model(name="one", protocol=Seats, sizes={Guest: 1})]
"""


def run(command):
    return CliRunner().invoke(main, shlex.split(command))


@pytest.fixture(autouse=True)
def seats(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "seats.py").write_text(SEATS)


@pytest.mark.parametrize(
    "few", [exhaustive.INTERPRETER_STATE_LIMIT, 4], ids=["interpreter", "machine code"]
)
def test_it_grows_past_what_is_no_instance_to_what_breaks(monkeypatch, few):
    monkeypatch.setattr(exhaustive, "INTERPRETER_STATE_LIMIT", few)
    swept = run("sweep seats.py --time 1h --details")
    assert swept.exit_code == 12
    assert "1 skipped, such as Guest=2: no_pair is false" in swept.output
    again = swept.output.partition("again: ballotproof ")[2]
    assert again == "check seats.py/one --size Guest=4\n"
    assert "room violated in 4 steps" in run(again).output


def test_a_constraint_that_leaves_no_step_is_told(tmp_path):
    empty = "@constraint\n    def empty(self) -> bool:\n        return len(self.seated) == 0\n"
    (tmp_path / "cut.py").write_text(SEATS.replace("@action", f"{empty}\n    @action"))
    said = run("sweep cut.py --size Guest=4..5 --time 1h").output
    assert "in 2 instances, within empty.\nwarning: every step was cut off" in said


def test_every_point_of_a_grid_is_checked():
    grid = "--size Server=1..2 --size Term=2 --restarts 0..1"
    found = json.loads(run(f"sweep raft.election {grid} --time 1h --json").stdout)
    points = {(*x["values"].values(), x["network"], x["verdict"]) for x in found["instances"]}
    assert points == {(s, 2, r, n, "holds") for s in (1, 2) for r in (0, 1) for n in NETWORKS}
    assert found["exit_code"] == 0
    assert "Server=3, Term=2, 1 restart" in found["not_covered"]["broken.raft_vote_not_durable"]
    assert not [name for name in found["not_covered"] if "paxos" in name]


def test_what_is_covered_is_not_warned_of():
    def missed(servers, restarts):
        model = replace(MODELS[0], sizes={Server: servers, Term: 3}, restarts=restarts)
        return {found.module for found in known_bugs_needing_larger_instances(Election, [model])}

    assert "broken.raft_double_vote" in missed(2, 0) - missed(3, 0)
    assert "broken.raft_vote_not_durable" in missed(3, 0) - missed(3, 1)
    assert "broken.raft_half_majority" in missed(5, 0) - missed(4, 0)


@pytest.mark.parametrize(
    ("options", "code", "said"),
    [
        ("--size Guest=1..3 --time 1e-9", 20, "raise --time"),
        ("--size Guest=2", 14, "No instance was checked"),
        ("--size Guest=3..2", 64, "2..4 for a range"),
        ("--size Gest=2", 64, "did you mean Guest?"),
        ("--size Guest=4 --size Guest=1", 64, "given more than once"),
        ("--restarts many", 64, "--restarts many: write 2 for"),
        ("--network pigeons", 64, "is not a network model"),
    ],
)
def test_what_is_not_green(options, code, said):
    swept = run(f"sweep seats.py {options}")
    assert (swept.exit_code, said in swept.output) == (code, True), swept.output


def test_an_error_in_an_assumption_is_reported_and_not_skipped(tmp_path):
    (tmp_path / "zero.py").write_text(
        SEATS.replace("len(Guest) != 2", "6 // (len(Guest) - 2) != 0")
    )
    swept = run("sweep zero.py --size Guest=1..3")
    assert (swept.exit_code, "BP515" in swept.output) == (65, True), swept.output


@pytest.mark.parametrize(
    ("mark", "code", "said"),
    [("eventually", 13, "never violated"), ("reachable", 64, "never is neither")],
)
def test_a_requested_property_is_swept_or_refused(tmp_path, mark, code, said):
    never = f"@{mark}\n    def never(self) -> bool:\n        return False\n"
    (tmp_path / f"{mark}.py").write_text(SEATS.replace("@action", f"{never}\n    @action"))
    swept = run(f"sweep {mark}.py --size Guest=3 --property room --property never")
    assert (swept.exit_code, said in swept.output) == (code, True), swept.output


# ------------------------------------------------------------------------------- the portfolio
def test_the_written_models_come_first_whatever_their_size_and_protocol(tmp_path):
    (tmp_path / "far.py").write_text(
        f"{SEATS}\nclass Other(Seats): ...\n"
        'MODELS += [Model(name="nine", protocol=Other, sizes={Guest: 9})]\n'
    )
    found = json.loads(run("sweep far.py --time 1h --json").stdout)
    assert (found["exit_code"], [x["values"] for x in found["instances"]]) == (12, [{"Guest": 9}])
    assert found["failure"]["again"] == "ballotproof check far.py::Other/nine"


def test_random_search_shortens_its_counterexample_and_can_be_repeated():
    swept = run("sweep seats.py --size Guest=30 --strategy random --time 1h")
    assert (swept.exit_code, "room violated in 4 steps" in swept.output) == (12, True)
    assert "instance: seats.py/one --size Guest=30" in swept.output
    again = swept.output.partition("again: ballotproof ")[2]
    assert run(again).exit_code == 12


def test_the_bounded_check_names_a_command_that_repeats_it():
    swept = run("sweep seats.py --size Guest=6 --strategy bounded --time 1h")
    again = swept.output.partition("again: ballotproof ")[2]
    assert again == "bound seats.py/one --size Guest=6 --depth 4 --property room\n"
    assert (swept.exit_code, run(again).exit_code) == (12, 12)


def test_sampling_alone_is_not_green():
    swept = run("sweep seats.py --size Guest=3 --strategy bounded --time 1h")
    assert swept.exit_code == 14
    assert "Bounded in depth:\n  Guest=3: all behaviours of up to 20 steps" in swept.output


def test_random_search_is_validated_against_plain_python(tmp_path):
    case, reverted = MUTANTS["or_of_sets"]
    (tmp_path / "sampled_sets.py").write_text(case.read_text(encoding="utf-8"), encoding="utf-8")
    with reverted():
        swept = run("sweep sampled_sets.py --strategy random --time 1h")
    assert (swept.exit_code, "translation validation failed" in swept.output) == (70, True)


def test_liveness_is_checked_in_larger_instances(tmp_path):
    text = SEATS.replace("@invariant\n    def room", "@eventually\n    def full")
    text = text.replace("<= 3", "== len(Guest)").replace("1})", "1}, fairness=FAIR)")
    text = text.replace("MODELS", 'FAIR = [weakly_fair(Seats.sit, each="g")]\nMODELS')
    text = text.replace("self.seated.add", "require(len(self.seated) < 3)\n        self.seated.add")
    (tmp_path / "live.py").write_text(text)
    swept = run("sweep live.py --time 1h")
    assert swept.exit_code == 13, swept.output
    assert swept.output.endswith("check live.py/one --size Guest=4 --property full\n")
    assert run("sweep live.py --size Guest=1..3 --time 1h").exit_code == 0


CROWDED = f"""{SEATS.replace("<= 3", "<= 9").replace("!= 2", "> 0").partition("MODELS")[0]}
class Crowded(Seats):
    @action
    def sit(self, g: Guest) -> None:
        super().sit(g)
        if len(self.seated) == 2:
            self.seated = Set()

MODELS = [Model(name="one", protocol=Crowded, sizes={{Guest: 1}})]
"""


def test_check_says_when_a_change_altered_no_step(tmp_path):
    (tmp_path / "crowded.py").write_text(CROWDED)
    said = "the change to sit altered no step of Seats in 1 model"
    checked = run("check crowded.py --no-grow")
    assert (checked.exit_code, said in checked.output) == (0, True)
    assert "`ballotproof sweep crowded.py`" in checked.output
    assert said in run("check crowded.py --no-grow --json").stdout
    assert run("check crowded.py --no-grow --strict").exit_code == 15
    assert "altered no step" not in run("check crowded.py --size Guest=2").output


COUNTED = """\
    rounds: int

    def init(self) -> None:
        super().init()
        self.rounds = 0

"""
PROPERTY = """\
    @invariant
    def few(self) -> bool:
        return len(self.seated) < 9

"""


@pytest.mark.parametrize(
    ("name", "old", "new", "warns"),
    [
        ("own_field", "(Seats):\n", f"(Seats):\n{COUNTED}", True),
        ("observer", "(Seats):\n", f"(Seats):\n{COUNTED}{PROPERTY}", False),
        ("inherited", "MODELS", f"class Last(Crowded):\n{PROPERTY}MODELS", True),
        ("combined", "MODELS", "class A(Seats): ...\nclass Last(A, Crowded): ...\nMODELS", True),
        (
            "new_action",
            "(Seats):\n    @action\n    def sit",
            "(Seats):\n    @action\n    def go",
            True,
        ),
    ],
)
def test_the_change_is_found_wherever_it_is_written(tmp_path, name, old, new, warns):
    text = CROWDED.replace(old, new)
    if "class Last" in text:
        text = text.replace("protocol=Crowded", "protocol=Last")
    (tmp_path / f"{name}.py").write_text(text)
    checked = run(f"check {name}.py --no-grow")
    assert (checked.exit_code, "altered no step" in checked.output) == (0, warns), checked.output


def test_a_file_without_models_gets_its_sizes_from_the_ranges(tmp_path):
    (tmp_path / "bare.py").write_text(SEATS.partition("MODELS")[0])
    assert run("sweep bare.py --size Guest=1..3 --time 1h").exit_code == 0
    for sizes in ("4", "3..4"):
        swept = run(f"sweep bare.py --size Guest={sizes} --time 1h")
        assert swept.exit_code == 12, swept.output
        assert run(swept.output.rpartition("again: ballotproof ")[2]).exit_code == 12


def test_a_protocol_that_is_not_swept_is_named(tmp_path):
    other = 'MODELS += [Model(name="other", protocol=Seats, sizes={Guest: 1})]\n'
    (tmp_path / "both.py").write_text(CROWDED + other)
    swept = run("sweep both.py --size Guest=1 --time 1h")
    assert "The ranges vary Crowded, not Seats; name " in swept.output
    assert "/other to sweep that." in swept.output


def test_the_axis_that_a_changed_line_needs_is_found(tmp_path):
    (tmp_path / "needs.py").write_text(CROWDED)
    grid = build_grid(
        [find_models("needs.py")[0].model], [ParameterRange("restarts", "restarts", 0)], []
    )
    assert exhaustive.find_axes_needed_for_coverage(grid, seconds=3600) == {"Guest"}


def test_tables_of_node_sets_are_varied_only_for_a_variant():
    def varied(target):
        models = find_models(target)[:1]
        instances = generate_large_instances(
            models, build_grid([models[0].model], [], []), [], seed=0
        )
        return [x.model for x in islice(instances, 3) if x.varied]

    assert varied("paxos.vertical") == []
    rows = {key for key, _ in varied("raft.membership_single")[0].constants["members"]}
    assert rows == {2, 3, 4, 5}, "the first value stays a plain command"


SWITCHED = """
from ballotproof.spec.lang import *
class Node(Sort): ...
class Few(Protocol):
    strict = Const[bool]()
    got: Set[Node]
    def init(self) -> None:
        self.got = Set()
    @action
    def take(self, a: Node) -> None:
        self.got.add(a)
    @invariant
    def few(self) -> bool:
        return self.strict or len(self.got) < 3
MODELS = [
    Model(name=name, protocol=Few, sizes={Node: 2}, constants={"strict": name == "a"})
    for name in "ab"
]
"""


def test_a_model_with_other_constants_is_swept_or_named(tmp_path):
    (file := tmp_path / "switched.py").write_text(SWITCHED, encoding="utf-8")
    sweep = ["sweep", "--size", "Node=1..3"]
    first = CliRunner().invoke(main, [*sweep, str(file)])
    assert (first.exit_code, first.output.endswith("switched.py/b --size Node=3\n")) == (12, True)
    assert "switched.py/b has other constants" in run("sweep switched.py --strategy models").output
    assert CliRunner().invoke(main, [*sweep, f"{file}/b"]).exit_code == 12


def test_a_random_search_without_a_walk_says_why():
    model = MODELS[0]
    evidence = replace(check(model, limits=Limits(states=1)).evidence, transitions=0)
    verdict = Unknown(evidence, StopReason.TIME)
    attempt = SearchAttempt("random", FoundModel("m", model), Overrides(), model, verdict, False)
    assert describe_search_extent(attempt) == "no walk was taken: stopped at the time limit"


# ------------------------------------------------------------------- what assumptions leave open
VOTES = """
from ballotproof.spec.lang import *
class Node(Sort): ...
class Yes(SubsetOf[Node]): ...
class Votes(Protocol):
    x = Const[{kind}]()
    vote: Map[Node, bool | None]
    def init(self) -> None:
        self.vote = fill(Node, None)
    @assumption
    def fits(self) -> bool:
        return {assumed}
    @action
    def cast(self, n: Node, v: bool) -> None:
        require(self.vote[n] is None)
        self.vote[n] = v
    def wins(self, v: bool) -> bool:
        return {wins}
    @invariant
    def one_wins(self) -> bool:
        return not (self.wins(True) and self.wins(False))
MODELS = [Model(name="m", protocol=Votes, sizes={{Node: 4}}, constants={{"x": {value}}})]
"""
COUNT = "sum(1 for n in Node if self.vote[n] == v)"
OPEN = {
    "size": ("int", 3, "2 * self.x OP len(Node)", f"{COUNT} >= self.x"),
    "weights": (
        "Map[Node, int]",
        {1: 2, 2: 1, 3: 1, 4: 1},
        "all(self.x[n] > 0 for n in Node)",
        "2 * sum(self.x[n] for n in Node if self.vote[n] == v) OP sum(self.x[n] for n in Node)",
    ),
    "rare": (  # one assignment in thousands is unsafe
        "Map[Node, int]",
        dict.fromkeys(range(1, 5), 9),
        "all(self.x[n] == self.x[m] and self.x[n] OP 2 for n in Node for m in Node)",
        f"all({COUNT} >= self.x[m] for m in Node)",
    ),
    "faulty": ("frozenset[Node]", set(), "1 OP len(self.x)", f"{COUNT} + len(self.x) >= 3"),
    "quorums": (
        "int",
        0,
        "all(2 * len(q) OP len(Node) for q in Yes)",
        "any(all(self.vote[n] == v for n in q) for q in Yes)",
    ),
}


@pytest.mark.parametrize(("op", "code"), [(">=", 12), (">", 0)])
@pytest.mark.parametrize("what", OPEN)
def test_constants_vary_exactly_as_far_as_the_assumptions_allow(tmp_path, what, op, code):
    kind, value, assumed, wins = OPEN[what]
    text = VOTES.format(kind=kind, value=value, assumed=assumed, wins=wins).replace("OP", op)
    (tmp_path / f"{what}{code}.py").write_text(text)
    swept = run(f"sweep {what}{code}.py --size Node=4 --time 1h")
    assert swept.exit_code == code, swept.output
    assert swept.stdout.startswith("one_wins violated" if code else "no violation found")
    if code:
        assert run(swept.output.rpartition("again: ballotproof ")[2]).exit_code == 12


@pytest.mark.parametrize(
    ("text", "code"),
    [("1:1,2:1,3:1,4:1", 12), ('{"1":1,"2":1,"3":1,"n4":2}', 0), ("1:1,1:2", 64), ("7", 64)],
)
def test_a_map_on_the_command_line(tmp_path, text, code):
    kind, value, assumed, wins = OPEN["weights"]
    source = VOTES.format(kind=kind, value=value, assumed=assumed, wins=wins)
    (tmp_path / "mapped.py").write_text(source.replace("OP", ">="))
    assert run(f"check mapped.py --const 'x={text}'").exit_code == code


def test_an_error_of_a_random_walk_has_its_steps_and_its_instance(tmp_path):
    fails = "def share(self) -> None:\n        require(1 // max(0, 3 - len(self.seated)) > 5)\n"
    text = SEATS.replace("<= 3", "<= 99").replace("@action", f"@action\n    {fails}\n    @action")
    (tmp_path / "fails.py").write_text(text)
    swept = run("sweep fails.py --size Guest=12 --strategy random --time 1h")
    assert (swept.exit_code, swept.output.count("  sit(")) == (65, 3), swept.output
    assert "instance: fails.py/one --size Guest=12" in swept.output
