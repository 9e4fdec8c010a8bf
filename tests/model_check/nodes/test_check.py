"""`check` of node code, as a user runs it: any Python, the reductions, and the reports."""

import json
import re
from itertools import count
from textwrap import dedent, indent

import pytest
from click.testing import CliRunner

from ballotproof.model_check.checking.languages import node_code
from ballotproof.model_check.cli import main

HEAD = """
import random, time
from collections import defaultdict
from dataclasses import dataclass, field
from ballotproof import *
from ballotproof import Cluster, Node

class Id(Sort, prefix="s"):
    pass

@record
class Go:
    pass
"""

VOTE = """
@record
class Ask:
    colour: bool

@record
class Yes:
    colour: bool

class Peer(Node[Id, Ask | Yes, bool]):
    choice: Durable[bool | None] = None
    backers: frozenset[tuple[Id, bool]] = frozenset()

    def on_request(self, request: Ask) -> None:
        self.broadcast(request)

    def on_message(self, sender: Id, message: Ask | Yes) -> None:
        if isinstance(message, Ask):
            if self.choice is None:
                self.choice = message.colour
            self.send(sender, Yes(self.choice))
        else:
            self.backers |= {(sender, message.colour)}
            if 2 * len({n for n, c in self.backers if c == message.colour}) > len(Id):
                self.output(message.colour)

class Whole(Cluster[Peer]):
    @invariant
    def agreement(self) -> bool:
        return all(a == b for _, a in self.outputs for _n, b in self.outputs)
"""
FORGETFUL = VOTE.replace("Durable[bool | None]", "bool | None")
UNTRANSLATED = "    ratio: float = 0.5\n    backers:"
numbers = count()


@pytest.fixture
def run(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(text, *options, nodes=3, command="check", constants=None):
        name = f"nodes_{next(numbers)}.py"
        given = f"sizes={{Id: {nodes}}}, constants={constants or {}}"
        models = f"\nMODELS = [Model(name='m', protocol=Whole, {given})]\n"
        (tmp_path / name).write_text(HEAD + dedent(text) + models, encoding="utf-8")
        written = ["--no-grow"] if command == "check" else []
        return CliRunner().invoke(main, [command, name, *written, *options])

    return run


@pytest.fixture
def always_reduced(monkeypatch):
    monkeypatch.setattr(node_code, "SMALL_STATES", 0)


def test_three_nodes_of_a_vote_are_searched_to_the_end(run):
    result = run(VOTE, "--threads", "1", "--details")
    assert result.exit_code == 0
    assert result.output.startswith("holds for Id=3\n")
    assert "reduced search" in result.output


@pytest.mark.usefixtures("always_reduced")
@pytest.mark.parametrize("fields", ["    backers:", UNTRANSLATED])
def test_a_counterexample_of_the_reduced_search_is_shortened_and_reads_as_messages(run, fields):
    result = run(FORGETFUL.replace("    backers:", fields, 1), "--html", "run.html")
    assert result.exit_code == 12
    assert (
        int(re.match(r"Bug found in Whole: agreement violated in (\d+) steps", result.output)[1])
        <= 15
    )
    assert re.search(r"\d  s\d -> s\d: Ask\(colour=(True|False)\)\n", result.output)
    assert "round 1: " in result.output
    with open("run.html", encoding="utf-8") as page:
        text = page.read()
    assert "may not be the shortest" in text
    assert "def on_message(self, sender" in text


@pytest.mark.usefixtures("always_reduced")
@pytest.mark.parametrize("fields", ["    backers:", UNTRANSLATED])
def test_json_and_itf_have_the_counterexample(run, fields):
    result = run(FORGETFUL.replace("    backers:", fields, 1), "--json", "--itf", "run.json")
    assert result.exit_code == json.loads(result.stdout)["exit_code"] == 12
    with open("run.json", encoding="utf-8") as trace:
        assert len(json.load(trace)["states"]) > 10


@pytest.mark.usefixtures("always_reduced")
@pytest.mark.parametrize("options", [["--full"], ["--engine", "interpret"], ["--steps", "98"]])
def test_exact_counts_stay_available(run, options):
    assert "  16 states, depth 6" in run(VOTE, *options, "--details", nodes=1).output


def test_a_small_search_is_not_reduced(run):
    assert "  16 states, depth 6" in run(VOTE, "--details", nodes=1).output
    assert (
        "  16 states, depth 6"
        in run(VOTE.replace("    backers:", UNTRANSLATED, 1), "--details", nodes=1).output
    )


@pytest.mark.usefixtures("always_reduced")
@pytest.mark.parametrize(
    ("member", "reason"),
    [
        ("@constraint\ndef few(self) -> bool:\n    return len(self.sent) < 3", "few reads `sent`"),
        (
            "@step_invariant\ndef grows(self, after: 'Whole') -> bool:\n"
            "    return len(after.outputs) >= len(self.outputs)",
            "grows is a step invariant",
        ),
        (
            "def send(self, node: Id, to: Id, message: Ask | Yes) -> None:\n    pass",
            "overrides `send`",
        ),
    ],
)
def test_the_search_falls_back_and_says_why(run, member, reason):
    output = run(VOTE + "\n" + indent(member, "    "), "--details", nodes=1).output
    assert re.search(f"the search is not reduced: .*{reason}", output)


@pytest.mark.usefixtures("always_reduced")
@pytest.mark.parametrize(
    ("claim", "code"),
    [
        (
            "all((b, a, Ask(m.colour)) in self.sent "
            "for a, b, m in self.sent if isinstance(m, Yes))",
            12,
        ),
        ("all(m.colour == self.nodes[a].choice for a, _, m in self.sent if isinstance(m, Yes))", 0),
        ("all(any((a, b, Yes(v)) in self.sent for a in Id) for b, v in self.outputs)", 0),
    ],
)
def test_a_property_may_look_for_messages_of_a_class(run, claim, code):
    text = f"{VOTE.rpartition('return')[0]}return {claim}"
    reduced, full = run(text, "--details", nodes=2), run(text, "--full", nodes=2)
    assert reduced.exit_code == full.exit_code == code
    assert ("may not be the shortest" if reduced.exit_code else "reduced search:") in reduced.output


@pytest.mark.usefixtures("always_reduced")
def test_the_reduced_search_warns_of_a_premise_that_never_holds(run):
    never = "return all(a for _, a in self.outputs if len(self.outputs) > 99)"
    result = run(VOTE.rpartition("return")[0] + never, "--strict", nodes=2)
    assert result.exit_code == 15
    assert "agreement is vacuous" in result.output


@pytest.mark.usefixtures("always_reduced")
@pytest.mark.parametrize("fields", ["    backers:", UNTRANSLATED])
def test_an_error_in_a_handler_has_its_line_and_a_behaviour(run, fields):
    text = VOTE.replace("self.output(message.colour)", "assert message.colour")
    result = run(text.replace("    backers:", fields, 1), nodes=2)
    assert result.exit_code == 65
    assert "assert message.colour" in result.output
    assert "4  s" in result.output
    assert "5  s" not in result.output.partition("reached by")[2]


def plain(body, fields="", claim="True", before=""):
    """A node that only plain Python can run. It handles one message from each node."""
    return f"""
{before}

class Peer(Node[Id, str]):
    weight: float = 0.5
    heard: set[Id] = set()
    {fields}

    def on_request(self, request: Go) -> None:
        self.broadcast("hello")

    def on_message(self, sender: Id, message: str) -> None:
        if sender not in self.heard:
            self.heard.add(sender)
{indent(dedent(body), " " * 12)}

class Whole(Cluster[Peer]):
    restart = None

    @invariant
    def claim(self) -> bool:
        return all({claim} for n in self.nodes.values())
"""


TIMEOUT = "def on_timeout(self, timer: int) -> None: pass"
TAKE = """class Ids:
    taken = []
    @classmethod
    def take(cls): cls.taken.append(1)"""
ENTRY = "@dataclass\nclass Entry:\n    term: int = 0"
OBJECT = """class Log:
    def __init__(self): self.items = []
    def add(self, x): self.items.append(x)"""


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (plain("self.weight /= 2", claim="n.weight > 0.1"), 0),
        (plain("self.weight /= 4", claim="n.weight > 0.1"), 12),
        (
            plain(
                "self.by[f'{sender}'].append(1)", "by: dict = defaultdict(list)", "len(n.by) < 2"
            ),
            12,
        ),
        (
            plain(
                "self.log.add(sender)",
                "log: Log = field(default_factory=Log)",
                "len(n.log.items) < 2",
                OBJECT,
            ),
            12,
        ),
        (
            plain(
                "self.a = e = Entry(); self.b = [e]",
                "a: object = None\n    b: object = None",
                before=ENTRY,
            ),
            0,
        ),
        (plain("self.set_timer(1, int(random.uniform(1, 9)))", TIMEOUT), 0),
        (plain("self.by = {x: 0 for x in self.heard}", "by: dict = {}"), 0),
    ],
)
def test_any_deterministic_handler_is_checked(run, text, code):
    result = run(text, nodes=2)
    assert result.exit_code == code, result.output
    assert "`prove` and `bound` stop at" in result.output


@pytest.mark.parametrize("first", ["s1", "s2"])
def test_the_order_of_a_dict_counts_where_a_handler_observes_it(run, first):
    body = "self.by[sender] = 1\nself.first = next(iter(self.by))"
    claim = f"len(n.by) < 2 or repr(n.first) == '{first}'"
    assert (
        run(plain(body, "by: dict = {}\n    first: object = None", claim), nodes=2).exit_code == 12
    )


@pytest.mark.critical
@pytest.mark.parametrize(
    ("text", "said"),
    [
        (plain("self.first = next(iter(self.heard))", "first: object = None"), "order of a set"),
        (plain("self.first = set(self.heard).pop()", "first: object = None"), "order of a set"),
        (plain("self.first = max(self.heard, key=bool)", "first: object = None"), "order of a set"),
        (plain("self.weight = time.time() // 1e9"), "reads the clock through `time`"),
        (plain("self.weight = random.random() > 1e-9"), "reads a random source through `random`"),
        (plain("SEEN.append(1)", before="SEEN = []"), "not in a field of the node"),
        (plain("global SEEN\nSEEN = 1", before="SEEN = 0"), "assigns the global `SEEN`"),
        (plain("self.weight = next(IDS)", before="IDS = iter(range(9999))"), "uses an iterator"),
        (plain("Ids.last += 1", before="class Ids:\n    last = 0"), "assigns Ids.last"),
        (plain("Ids.take()", before=TAKE), "not in a field of the node"),
        (plain("self.weight = DICE.random()", before="DICE = random.Random()"), "a random source"),
        (
            plain(
                "self.log = EMPTY; self.log.add(1)",
                "log: object = None",
                before=f"{OBJECT}\nEMPTY = Log()",
            ),
            "changes `EMPTY.items`",
        ),
        (plain("self.typo = 1"), "declares no such field"),
        (plain("self.send(sender, [1])"), "expected str, found the list [1]"),
    ],
)
def test_a_handler_that_is_no_function_of_its_node_is_refused(run, text, said):
    result = run(text, nodes=2)
    assert (result.exit_code, said in result.output) == (65, True), result.output


def test_simulate_and_liveness_work_without_a_translation(run):
    assert (
        run(plain("self.weight /= 4", claim="n.weight > 0.1"), command="simulate").exit_code == 12
    )
    stuck = plain("pass").replace("@invariant", "@eventually").replace("True", "n.heard")
    assert run(stuck, nodes=1).exit_code == 13


def test_the_time_limit_ends_a_handler_that_loops(run):
    assert run(plain("while True:\n    pass"), "--time", "0.2", nodes=1).exit_code == 20


def test_ci_checks_untranslated_code_every_time(run, tmp_path):
    text = plain("self.weight /= 4", claim="n.weight > 0.1")
    assert run(text, nodes=2, command="ci").exit_code == 12
    again = CliRunner().invoke(main, ["ci", str(tmp_path)])
    assert (again.exit_code, "cached" in again.output) == (12, False)


@pytest.mark.usefixtures("always_reduced")
def test_a_step_out_of_the_constraint_comes_last_even_if_nothing_was_sent(run):
    text = """
    class Peer(Node[Id, int]):
        count: int = 0
        def on_request(self, request: Go) -> None:
            self.count += 1

    class Whole(Cluster[Peer]):
        @constraint
        def few(self) -> bool:
            return all(n.count <= 1 for n in self.nodes.values())

        @invariant
        def total(self) -> bool:
            return sum(n.count for n in self.nodes.values()) <= 2
    """
    assert run(text, nodes=2).output.startswith("Bug found in Whole: total violated in 3 steps")


def test_bound_still_needs_the_translation(run):
    result = run(plain("pass"), command="bound")
    assert (result.exit_code, "BP105" in result.output) == (65, True)


@pytest.mark.parametrize("small", [0, node_code.SMALL_STATES])
@pytest.mark.parametrize(("restarts", "code"), [(0, 0), (1, 0), (2, 12)])
def test_restarts_are_limited(run, monkeypatch, small, restarts, code):
    """With two nodes, both have to forget their votes."""
    monkeypatch.setattr(node_code, "SMALL_STATES", small)
    result = run(FORGETFUL, "--restarts", str(restarts), nodes=2)
    assert result.exit_code == code, result.output
    assert ("no node restarts", "at most 1 time", "at most 2 times")[restarts] in result.output


COUNTER = """
class Peer(Node[Id, int]):
    asked: bool = False
    got: list[int] = []

    def on_request(self, request: Go) -> None:
        if not self.asked:
            self.asked = True
            self.send(self.me, 1)
            self.send(self.me, 2)

    def on_message(self, sender: Id, message: int) -> None:
        self.got.append(message)

class Whole(Cluster[Peer]):
    restart = None

    @invariant
    def once(self) -> bool:
        return all(len(n.got) <= 2 for n in self.nodes.values())

    @invariant
    def in_order(self) -> bool:
        return all(len(n.got) == 0 or n.got[0] == 1 for n in self.nodes.values())
"""


@pytest.mark.parametrize(
    ("network", "violated"),
    [
        ("set", {"once", "in_order"}),
        ("bag", {"in_order"}),
        ("fifo", set()),
        ("fifo:lossy", {"in_order"}),
    ],
)
def test_the_network_is_an_option(run, network, violated):
    options = ("--network", network, "--property")
    codes = {x: run(COUNTER, *options, x, nodes=1).exit_code for x in ("once", "in_order")}
    assert codes == {x: 12 * (x in violated) for x in codes}


def test_another_network_is_refused_where_a_property_reads_the_set(run):
    result = run(
        COUNTER.replace("all(len(n.got) <= 2", "all(len(self.sent) < 9"), "--network", "bag"
    )
    assert (result.exit_code, "uses the set `sent`" in result.output) == (64, True)


@pytest.mark.parametrize("field", ["    backers:", UNTRANSLATED], ids=["translated", "plain"])
@pytest.mark.parametrize("small_states", [0, 1000], ids=["reduced", "all states"])
def test_an_error_names_the_step_that_fails(field, small_states, run, monkeypatch):
    monkeypatch.setattr(node_code, "SMALL_STATES", small_states)
    text = VOTE.replace("self.output(message.colour)", "assert message.colour")
    result = run(text.replace("    backers:", field), nodes=1)
    assert result.exit_code == 65
    assert "the step that fails: s1 -> s1: Yes(colour=False)" in result.output


def test_one_assignment_may_empty_several_fields(run):
    text = VOTE.replace("self.broadcast(request)", "self.choice, self.backers = None, frozenset()")
    result = run(text, nodes=1)
    assert result.exit_code == 0
    assert "plain Python" not in result.output


def test_a_handler_may_return_a_call(run):
    send = "self.send(sender, Yes(self.choice))\n        "
    text = VOTE.replace(f"{send}else:", f"return {send}if isinstance(message, Ask | Yes):")
    assert text != VOTE
    plain, returning = (run(x, "--details", nodes=2).output for x in (VOTE, text))
    assert "as plain Python" not in returning
    counts = [re.search(r"[\d,]+ states, depth \d+", x)[0] for x in (plain, returning)]
    assert counts[0] == counts[1]


@pytest.mark.parametrize(
    ("old", "new", "advice"),
    [
        ("self.choice = message", "self.choise = self.choice = message", "did you mean `choice`?"),
        ("self.broadcast(request)", "self.broadcast(eval('Go()'))", "add Go to that type"),
    ],
)
def test_a_slip_in_plain_python_gets_the_right_advice(old, new, advice, run):
    result = run(VOTE.replace(old, new).replace("    backers:", UNTRANSLATED), nodes=1)
    assert result.exit_code == 65
    assert advice in result.output


TYPOS = """
from ballotproof import Cluster, Model, Node, Sort, invariant, record
class Id(Sort): ...
@record
class Ask:
    value: bool
class Peer(Node[Id, int]):
    wanted: bool = False
    def on_request(self, request: Ask) -> None:
        self.keep(request)
    def keep(self, request: Ask) -> None:
        {line}
class Whole(Cluster[Peer]):
    @invariant
    def safe(self) -> bool: return len(self.sent) == 0
MODELS = [Model(name="one", protocol=Whole, sizes={{Id: 1}})]
"""


@pytest.mark.parametrize(
    ("line", "meant"),
    [("self.wnated = request.value", "wanted"), ("self.wanted = request.valeu", "value")],
)
def test_a_misspelt_field_is_shown_at_its_line_with_the_right_name(line, meant, tmp_path):
    (file := tmp_path / f"typo_{meant}.py").write_text(TYPOS.format(line=line), "utf-8")
    run = CliRunner().invoke(main, ["check", str(file), "--no-grow"])
    assert run.exit_code == 65
    assert f"{file.name}:12:" in run.output
    assert f"did you mean `{meant}`" in run.output
