"""`check` of a variant: larger instances, untested changes and auxiliary properties."""

import importlib
import json
import shlex

import pytest
from click.testing import CliRunner

from ballotproof import check
from ballotproof.model_check.answers.sequence_chart import SequenceChart
from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models, shipped_modules
from ballotproof.model_check.discovery.protocols import protocols_in
from ballotproof.model_check.sweep.inherited_instances import (
    declared_instances,
    inherited_instances,
)
from benchmarks.checking.inherited_models import modules_with_instances

BASE = """
from ballotproof import *
import abc
class Guest(Sort): ...
class Seats(Protocol, abc.ABC):
    seated: Set[Guest]
    bill: int
    def init(self) -> None:
        self.seated = Set()
        self.bill = 0
    @action
    def sit(self, g: Guest, n: int) -> None:
        require(n in range(1, 3))
        require(g not in self.seated)
        self.seated.add(g)
        self.bill += n
    @invariant
    def paid(self) -> bool:
        return self.bill >= 0
    @invariant
    def each_pays(self) -> bool:
        return self.bill >= len(self.seated)
AUXILIARY = ["each_pays"]
class Mine(Seats):
    @action
    def sit(self, g: Guest, n: int) -> None:
        {before}
        super().sit(g, n)
        {after}
MODELS = [Model(name=str(k), protocol=Mine, sizes={{Guest: k}}) for k in (1, 2)]
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return tmp_path


def run(command):
    return CliRunner().invoke(main, shlex.split(command))


def write(folder, after="pass", before="pass"):
    (folder / "mine.py").write_text(BASE.format(before=before, after=after))


def test_the_instance_grows_until_the_change_shows_at_every_entry_point(folder):
    write(folder, "if len(self.seated) == 4: self.bill = -1")
    checked = run("check mine.py")
    assert checked.exit_code == 12, checked.output
    instance = checked.output.partition("instance: mine.py/")[2].splitlines()[0]
    assert instance == "2 --size Guest=4"
    assert [x["verdict"] for x in json.loads(run("check mine.py --json").stdout)["models"]] == [
        "holds",
        "holds",
        "violated",
    ]
    in_ci = run("ci mine.py -j1")
    failed = [x.split()[1] for x in in_ci.stdout.splitlines() if x.startswith("FAIL")]
    assert (in_ci.exit_code, failed) == (12, ["mine.py/larger-instance:"])
    assert check(find_models("mine.py")[0].model).exit_code == 12
    for fixed in ("mine.py --no-grow", "mine.py --size Guest=3", "mine.py/1"):
        assert run(f"check {fixed}").exit_code == 0


def test_ci_names_the_class_and_the_model_that_the_failing_instance_is_made_of(folder):
    text = BASE.format(before="pass", after="if len(self.seated) == 3: self.bill = -1")
    text += 'class Other(Mine): ...\nMODELS[1] = Model(name="2", protocol=Other, sizes={Guest: 2})'
    (folder / "two.py").write_text(text)
    said = run("ci two.py -j1").output
    instances = sorted(x.splitlines()[0] for x in said.split("instance: two.py")[1:])
    assert instances == ["::Mine/1 --size Guest=3", "::Other/2 --size Guest=3"]
    for instance in instances:
        assert f"two.py{instance.partition('/')[0]}/larger-instance: " in said
        assert run(f"check two.py{instance}").exit_code == 12


@pytest.mark.parametrize(
    ("guests", "summary"),
    [
        (3, "2 passed; 1 note"),  # the written models do not reach the new line
        (9, "the change is untested: no violation in 2 models; 2 notes"),
    ],
)
def test_the_summary_says_whether_a_safe_change_was_tested(folder, guests, summary):
    write(folder, f"if len(self.seated) == {guests}: self.bill += 1")
    checked = run("check mine.py --details")
    assert (checked.exit_code, checked.stdout.splitlines()[-1]) == (0, summary)


def test_a_broken_auxiliary_invariant_can_be_dropped_as_the_report_says(folder):
    write(folder, "self.bill = 0")
    checked = run("check mine.py/2")
    assert checked.exit_code == 12
    assert "(auxiliary; the guarantees hold" in checked.stdout.splitlines()[0]
    assert "write `each_pays = None` in class Mine" in checked.output
    text = BASE.format(before="pass", after="self.bill = 0\n    each_pays = None")
    (folder / "dropped.py").write_text(text)
    assert run("check dropped.py").exit_code == 0


def test_a_guarantee_that_fails_later_is_named(folder):
    write(folder, "self.bill = 1 - len(self.seated)")
    said = run("check mine.py/2").stdout
    assert "(auxiliary; the guarantee paid fails too)" in said.splitlines()[0]
    assert "= None" not in said


@pytest.mark.parametrize("engine", ["python", "interpret"])
@pytest.mark.parametrize(("guard", "states"), [("n == 2", 2), ("n <= 7", 3)])
def test_a_guard_may_use_a_number_whose_range_the_base_gives(folder, engine, guard, states):
    write(folder, before=f"require({guard})")
    assert f" {states} states" in run(f"check mine.py/1 -q --engine {engine}").output


def test_the_range_is_not_moved_before_an_effect(folder):
    write(folder, before="self.bill = n")
    assert "BP109" in run("check mine.py").output


def test_an_instance_that_does_not_fit_the_first_class_is_made_of_another():
    run("new loose --base raft.deployed")
    first, *others = find_models("loose.py")
    instances = inherited_instances([first], first.model.protocol, others)
    assert [x.model.protocol.__name__ for x in instances].count("LooseRationed") == 4


def test_a_new_paxos_fails_on_a_bug_that_needs_a_third_ballot(folder):
    """A state that the file's model never reaches does not hide the bug."""
    run("new lowest --base paxos --change follows")
    file = folder / "lowest.py"
    text = file.read_text().replace("u.ballot <= w.ballot", "u.ballot >= w.ballot")
    never = "@reachable\n    def never(self) -> bool:\n        return len(Acceptor) > 3\n    "
    imports = "from ballotproof import reachable\n"
    imports += "from ballotproof.spec.paxos.single_decree import Acceptor\n"
    text = text.replace("def follows", never + "def follows")
    file.write_text(text.replace("class Lowest", imports + "class Lowest"))
    checked = run("check lowest.py")
    assert (checked.exit_code, checked.stdout[:39]) == (
        12,
        "Bug found in Lowest: agreement violated",
    ), checked.output


@pytest.mark.parametrize("base", modules_with_instances())
def test_every_inherited_instance_fits_its_base(base):
    models = find_models(base)
    protocol = models[0].model.protocol
    assert len(list(inherited_instances(models, protocol))) == len(declared_instances(protocol))


def test_auxiliary_lists_name_properties_of_their_module():
    for name in (x for x in shipped_modules() if x.startswith(("raft.", "paxos."))):
        module = importlib.import_module(f"ballotproof.spec.{name}")
        defined = {x for cls in protocols_in(module) for x in vars(cls)}
        assert set(getattr(module, "AUXILIARY", ())) <= defined, name


ROLES = """
from ballotproof import *
class Node(Sort): ...
class Proposer(Sort): ...
@record
class Offer:
    source: Node
    proposer: Proposer
class Roles(Protocol):
    heard: Map[Proposer, int]
    offered: Map[Node, bool]
    net: Network[Offer]
    def init(self) -> None:
        self.heard = fill(Proposer, 0)
        self.offered = fill(Node, False)
        self.net = Network()
    @action
    def offer(self, n: Node, p: Proposer) -> None:
        self.offered[n] = True
        self.net.send(Offer(n, p))
    @action
    def hear(self, m: Offer) -> None:
        self.net.receive(m)
        self.heard[m.proposer] += 1
    @invariant
    def minority(self) -> bool:
        return all(2 * self.heard[p] < len(Node) for p in Proposer)
"""


def test_each_role_has_its_lanes_and_a_counted_sort_is_suggested_with_three(folder):
    (folder / "roles.py").write_text(ROLES)
    said = run("check roles.py").output
    assert ("--size Node=3" in said, "--size Proposer=2" in said) == (True, True)
    models = 'MODELS = [Model(name="m", protocol=Roles, sizes={Node: 1, Proposer: 1})]'
    (folder / "lanes.py").write_text(ROLES + models)
    found = check(find_models("lanes.py")[0].model).counterexample
    chart = SequenceChart.from_behaviour(found.behaviour)
    assert [type(x.node).__name__ for x in chart.events] == ["Node", "Proposer"]
    assert None not in chart.nodes
