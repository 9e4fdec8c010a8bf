"""`check --effort` grows the instances until something breaks."""

import shlex

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.verdict import Violated
from ballotproof.model_check.checking.check import check
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.sweep.admissible_instances import generate_admissible_instances
from ballotproof.model_check.sweep.further_instances import list_further_instances
from ballotproof.model_check.sweep.grid import build_grid
from ballotproof.model_check.sweep.swarm_turns import ResumableSwarmSearch
from ballotproof.spec.lang.errors import BallotproofError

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


def repeat(output):
    return run(f"check {output.partition('instance: ')[2].splitlines()[0]}")


def test_it_grows_past_what_is_no_instance_to_what_breaks():
    assert run("check seats.py").exit_code == 0
    checked = run("check seats.py --effort 2")
    assert (checked.exit_code, "room violated in 4 steps" in checked.output) == (12, True)
    assert "instance: seats.py/one --size Guest=4\n" in checked.output
    assert repeat(checked.output).exit_code == 12


@pytest.mark.parametrize("option", ["--no-grow", "--size Guest=3"])
def test_an_option_that_chooses_the_instances_is_obeyed(option):
    checked = run(f"check seats.py --effort 2 {option}")
    assert (checked.exit_code, "--effort searched no larger instance" in checked.output) == (
        0,
        True,
    )
    assert "Tests that passed" not in checked.output


def test_it_grows_far_beyond_the_written_model(tmp_path):
    (tmp_path / "hall.py").write_text(SEATS.replace("<= 3", "<= 7"))
    checked = run("check hall.py --effort 2")
    assert (checked.exit_code, "--size Guest=8\n" in checked.output) == (12, True), checked.output


def test_the_growth_ends_before_quorums_are_too_many_to_list():
    instances = list_further_instances([find_models("seats.py")], 100, 0)
    assert max(size for x in instances for size in x.model.sizes.values()) == 8


def test_a_pass_says_what_was_searched(tmp_path):
    (tmp_path / "roomy.py").write_text(SEATS.replace("<= 3", "<= len(Guest)"))
    checked = run("check roomy.py --effort 2")
    assert (checked.exit_code, "search of 6 larger instances" in checked.output) == (0, True)


def test_an_error_in_an_assumption_is_reported_and_not_skipped(tmp_path):
    (tmp_path / "zero.py").write_text(
        SEATS.replace("len(Guest) != 2", "6 // (len(Guest) - 2) != 0")
    )
    checked = run("check zero.py --effort 2")
    assert (checked.exit_code, "BP515" in checked.output) == (65, True), checked.output


def test_swarm_search_is_validated_against_plain_python(tmp_path):
    case, reverted = MUTANTS["or_of_sets"]
    (tmp_path / "sampled_sets.py").write_text(case.read_text(encoding="utf-8"), encoding="utf-8")
    with reverted(), pytest.raises(BallotproofError, match="translation validation failed"):
        ResumableSwarmSearch(find_models("sampled_sets.py")[0].model, 0).search_for_time_slice(600)


BASE = "from abc import ABC\n" + SEATS.replace("(Protocol)", "(Protocol, ABC)")
CROWDED = f"""{BASE.replace("<= 3", "<= 9").replace("!= 2", "> 0").partition("MODELS")[0]}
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
    assert "`ballotproof check crowded.py --effort 10`" in checked.output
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
        (
            "combined",
            "MODELS",
            "class A(Seats, ABC): ...\nclass Last(A, Crowded): ...\nMODELS",
            True,
        ),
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
        text = text.replace("Crowded(Seats)", "Crowded(Seats, ABC)").replace(
            "protocol=Crowded", "protocol=Last"
        )
    (tmp_path / f"{name}.py").write_text(text)
    checked = run(f"check {name}.py --no-grow")
    assert (checked.exit_code, "altered no step" in checked.output) == (0, warns), checked.output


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


def test_a_model_with_other_constants_grows_too(tmp_path):
    (tmp_path / "switched.py").write_text(SWITCHED, encoding="utf-8")
    checked = run("check switched.py --effort 2")
    assert (checked.exit_code, "switched.py/b --size Node=3" in checked.output) == (12, True)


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
    (found,) = find_models(f"{what}{code}.py")
    models = (x.model for x in generate_admissible_instances(found, build_grid([found.model]), 0))
    same_size = [x for x in models if 4 in x.sizes.values()]
    assert same_size
    assert any(isinstance(check(x), Violated) for x in same_size) == bool(code)


def test_other_constants_are_checked_and_can_be_repeated(tmp_path):
    kind, value, assumed, wins = OPEN["size"]
    source = VOTES.format(kind=kind, value=value, assumed=assumed, wins=wins)
    (tmp_path / "halves.py").write_text(source.replace("OP", ">="))
    checked = run("check halves.py --effort 2")
    assert "instance: halves.py/m --size Node=4 --const x=2" in checked.output
    assert (checked.exit_code, repeat(checked.output).exit_code) == (12, 12)


@pytest.mark.parametrize(
    ("text", "code"),
    [("1:1,2:1,3:1,4:1", 12), ('{"1":1,"2":1,"3":1,"n4":2}', 0), ("1:1,1:2", 64), ("7", 64)],
)
def test_a_map_on_the_command_line(tmp_path, text, code):
    kind, value, assumed, wins = OPEN["weights"]
    source = VOTES.format(kind=kind, value=value, assumed=assumed, wins=wins)
    (tmp_path / "mapped.py").write_text(source.replace("OP", ">="))
    assert run(f"check mapped.py --const 'x={text}'").exit_code == code


def test_an_error_in_a_larger_instance_has_its_steps_and_its_instance(tmp_path):
    fails = "def share(self) -> None:\n        require(1 // max(0, 3 - len(self.seated)) > 5)\n"
    text = SEATS.replace("<= 3", "<= 99").replace("@action", f"@action\n    {fails}\n    @action")
    (tmp_path / "fails.py").write_text(text)
    checked = run("check fails.py --effort 2")
    assert (checked.exit_code, checked.output.count("  sit(")) == (65, 3), checked.output
    assert "instance: fails.py/one --size Guest=3" in checked.output
