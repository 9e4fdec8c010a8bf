"""The short report of a counterexample of node code, on small clusters with known bugs."""

import json
import re
import textwrap

import pytest

from ballotproof import check
from ballotproof.model_check.discovery.discover import find_models

COUNTER = """
from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort, prefix="s"): ...

@record
class Add:
    amount: int

class Counter(Node[Id, Add, int]):
    total: Durable[int] = 0
    seen: Durable[dict[Id, list[int]]] = {}
    has_asked: bool = False

    step = Const[int]()

    def on_request(self, request: bool) -> None:
        if not self.has_asked and self.total == 0:
            self.has_asked = True
            self.broadcast(Add(1))

    def is_new(self, sender: Id) -> bool:
        return sender not in self.seen

    def on_message(self, sender: Id, message: Add) -> None:
        if self.is_new(sender):
            self.seen[sender] = [message.amount]
            self.total += message.amount
            self.output(self.total)

class Mine(Counter):
CHANGE

class Counters(Cluster[Mine]):
    @invariant
    def once(self) -> bool:
        return all(self.nodes[n].total <= self.step * len(self.nodes[n].seen) for n in Id)
    MORE

MODELS = [Model(name="one", protocol=Counters, sizes={Id: 1}, constants={"step": 1})]
"""

ALWAYS_NEW = "def is_new(self, sender: Id) -> bool:\n    return True  # here"


def check_text(text, folder, name):
    (file := folder / f"{name}.py").write_text(text, "utf-8")
    return check(find_models(str(file))[0].model)


def write_counter(change, more=""):
    text = COUNTER.replace("CHANGE", textwrap.indent(change, "    "))
    return text.replace("    MORE", textwrap.indent(more, "    "))


def test_a_changed_predicate_and_a_repeated_message_are_marked(tmp_path):
    text = write_counter(ALWAYS_NEW)
    line = 1 + text[: text.index("# here")].count("\n")
    result = check_text(text, tmp_path, "twice")
    report = result.report()
    assert "\ns1 has total=2 and seen={s1: [1]}.\n" in report
    assert report[report.index("round 1") :].splitlines()[:9] == [
        "round 1: s1",
        "  1  client -> s1: False",
        "  2  s1 -> s1: Add(amount=1)",
        "       s1 outputs 1",
        "  3  s1 -> s1: Add(amount=1)  [again, sent in step 1]",
        f"     * is_new (twice.py:{line}) returns True; Counter returns False",
        "       s1 outputs 2",
        "     |     total  seen       has_asked",
        "     | s1  2      {s1: [1]}  True",
    ]
    assert "initial state" not in report
    assert "nodes[s1].total: 1 -> 2" in result.report(details=True)


def test_a_changed_handler_is_compared_by_its_fields_and_effects(tmp_path):
    change = (
        "def on_message(self, sender: Id, message: Add) -> None:\n"
        "    super().on_message(sender, Add(2))"
    )
    report = " ".join(check_text(write_counter(change), tmp_path, "doubled").report().split())
    assert ") leaves total=2 (Counter: 1) and outputs 2 (Counter would output 1)" in report


def test_a_field_that_is_no_longer_durable_is_marked_at_the_restart(tmp_path):
    report = check_text(write_counter("seen: dict[Id, list[int]] = {}"), tmp_path, "lost").report()
    assert re.search(
        r"restarts\n +\* seen \(lost.py:\d+\) is lost; in Counter it is durable", report
    )
    assert "seen: {s1: [1]} -> {}" in report


def test_an_action_of_the_cluster_shows_what_it_changes(tmp_path):
    more = (
        "is_wiped: bool\n"
        "def init(self) -> None:\n    super().init()\n    self.is_wiped = False\n"
        "@action\n"
        "def wipe(self, n: Id) -> None:\n    self.nodes[n].seen = {}\n    self.is_wiped = True"
    )
    report = check_text(write_counter("pass", more), tmp_path, "wiped").report()
    assert "3  wipe(s1)\n       s1.seen: {s1: [1]} -> {}\n       is_wiped: False -> True" in report
    assert "Counter returns" not in report


OBJECTS = """
from typing import Any
from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort, prefix="s"): ...

class Library:
    def __init__(self) -> None:
        self.term = 0

class Peer(Node[Id, dict[str, Any], int]):
    library: Any = None

    def on_start(self) -> None:
        self.library = Library()
        self.broadcast({"type": "vote", "term": 1})

    def on_message(self, sender: Id, message: dict[str, Any]) -> None:
        self.library.term = message["term"]
        self.output(message["term"])

class Peers(Cluster[Peer]):
    @invariant
    def silent(self) -> bool:
        return len(self.outputs) == 0

MODELS = [Model(name="one", protocol=Peers, sizes={Id: 1})]
"""


def test_a_dict_is_a_dict_and_an_object_has_named_fields(tmp_path):
    report = check_text(OBJECTS, tmp_path, "objects").report()
    assert "s1 -> s1: {'term': 1, 'type': 'vote'}" in report
    assert "|     library.term\n     | s1  1\n" in report


STALL = """
from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort, prefix="s"): ...

class Peer(Node[Id, bool, bool]):
    def on_start(self) -> None:
        self.broadcast(True)

    def on_message(self, sender: Id, message: bool) -> None:
        if not message:
            self.output(True)

class Peers(Cluster[Peer]):
    restart = None

    @eventually
    def done(self) -> bool:
        return len(self.outputs) > 0

MODELS = [Model(name="two", protocol=Peers, sizes={Id: 2})]
"""


def test_a_failure_of_progress_ends_with_what_each_node_waits_for(tmp_path):
    report = check_text(STALL, tmp_path, "stall").report()
    assert "\nThe cluster of s1 and s2 stalls.\n" in report
    assert "s2 waits for a message, and has no timer" in report.partition("the stall:")[2]


@pytest.mark.slow
def test_figure_8_fits_60_lines_of_100_columns(monkeypatch):
    monkeypatch.setenv("COLUMNS", "100")
    report = check(find_models("broken.node_raft_figure_8/3-servers-4-terms")[0].model).report()
    assert re.search(r"\* may_commit \(.*\) returns True; Raft returns False", report)
    assert len(report.splitlines()) <= 60
    assert max(map(len, report.splitlines())) <= 100


def test_the_page_has_a_row_for_each_field_and_says_what_each_step_does(tmp_path):
    result = check_text(write_counter(ALWAYS_NEW), tmp_path, "page")
    result.write_page(tmp_path / "run.html", "ballotproof explore page.py")
    page = (tmp_path / "run.html").read_text("utf-8")
    story = json.loads(re.search(r'<script type="application/json">(.*?)</script>', page)[1])
    last = story["moments"][-1]
    assert ["seen[s1]", "{s1: [1]}"] in last["state"]
    assert last["caption"].startswith("The message arrives again, sent in step 1. is_new (page.py:")
    assert story["explore"] == "ballotproof explore page.py"


LIBRARY = """
from typing import Any
from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort, prefix="s"): ...

class Server:
    def __init__(self):
        self.__term, self.keepalive = 0, (16, 3, 5)

    def campaign(self):
        self.__term += 1
        for i in range(20):
            setattr(self, f"counter_{i}", self.__term)
        return self.__term

class Peer(Node[Id, bool, int]):
    server: Any = None

    def on_start(self) -> None:
        self.server = Server()

    def on_request(self, request: bool) -> None:
        self.output(self.server.campaign())

class Peers(Cluster[Peer]):
    @invariant
    def one_term(self) -> bool:
        return len(self.outputs) < 2

MODELS = [Model(name="one", protocol=Peers, sizes={Id: 1})]
"""


def test_the_table_of_a_library_has_the_fields_that_change_after_its_start(tmp_path):
    report = " ".join(check_text(LIBRARY, tmp_path, "wrapped").report().split())
    assert "| server.__term server.counter_0" in report
    assert "keepalive" not in report
    assert "server.counter_10, 9 other fields; see --details" in report
