"""The bases of the journeys, each with a known bug, and the harmless edits that users make."""

import inspect
import re
import textwrap
from importlib import import_module
from typing import NamedTuple


class Base(NamedTuple):
    """`bug` replaces a text in `method`, and shows in the small instance `model`."""

    name: str
    method: str
    bug: tuple[str, str]
    model: tuple[str, ...]
    cls: str  # the protocol, or the node class
    request: str = ""  # of node code: its type, and one in JSON
    example: dict | None = None
    message: str = "Message"

    @property
    def is_node_code(self):
        return bool(self.request)


ANY_MEMBER = "any(all(", "any(any("
NO_PROMISE = "joined is None or m.ballot >= joined", "joined is None or joined == joined"
NO_REPORT = "m.ballot, self.accepted", "m.ballot, None"
ONE_VOTE = "require(all(", "require(any("
BASES = [
    Base(
        "nodes.paxos",
        "on_prepare",
        NO_REPORT,
        ("2-nodes-2-ballots",),
        "Paxos",
        "Propose",
        {"is": "Propose", "value": "v1"},
    ),
    Base(
        "nodes.raft",
        "is_election_quorum",
        ANY_MEMBER,
        ("2-servers-2-terms", "--const=max_term=1"),
        "Raft",
        "Submit",
        {"is": "Submit", "command": "c1"},
    ),
    Base(
        "nodes.abd",
        "is_quorum",
        ANY_MEMBER,
        ("3-replicas-2-calls", "--size=Id=2"),
        "Abd",
        "Read | Write",
        {"is": "Write", "value": "v1"},
    ),
    Base(
        "nodes.lease",
        "holds_lease",
        ANY_MEMBER,
        ("3-nodes-short-ticks", "--size=Id=2"),
        "Lease",
        "Acquire",
        {"is": "Acquire"},
        "Ask | Grant",
    ),
    Base("paxos.single_decree", "accept", NO_PROMISE, ("3-acceptors-2-ballots",), "SingleDecree"),
    Base("paxos.multi", "accept", NO_PROMISE, ("2-acceptors-2-ballots-2-slots",), "MultiDecree"),
    Base("raft.election", "become_leader", ONE_VOTE, ("2-servers-2-terms-1-restart",), "Election"),
    Base("raft.replication", "become_leader", ONE_VOTE, ("2-servers-2-terms-log-1",), "Raft"),
]


class Project:
    """The text of `mine.py` as `new` wrote it, and of any further file."""

    def __init__(self, base, text):
        self.base, self.text, self.others = base, text, {}
        self.own = "MineNode" if "class MineNode(" in text else "Mine"
        self.module = f"ballotproof.spec.{base.name}"

    def replace(self, old, new):
        assert old in self.text, old
        self.text = self.text.replace(old, new, 1)

    def define(self, text):
        """Add definitions before the user's class."""
        self.replace(f"class {self.own}(", f"{self.fill(text)}\n\nclass {self.own}(")

    def add(self, text):
        """Add members to the user's class."""
        doc = 'but for one rule."""\n'
        self.replace(doc, f"{doc}\n{textwrap.indent(self.fill(text), '    ')}\n")

    def fill(self, text):
        """Fill in the base's types, and import what the text names."""
        text = textwrap.dedent(text).replace("REQUEST", self.base.request)
        text = text.replace("MESSAGE", self.base.message)
        used = set(re.findall(r"\w+", text))
        ours = used & {"Const", "Durable", "Map", "Node", "Set", "Sort", "action", "fill"}
        ours |= used & {"invariant", "record", "require"}
        theirs = {x for x in used - ours if x[0].isupper()} & vars(
            import_module(self.module)
        ).keys()
        for module, names in (("ballotproof", ours), (self.module, theirs)):
            for name in sorted(names):
                self.import_line(f"from {module} import {name}")
        return text

    def import_line(self, line):
        self.replace("from ballotproof", f"{line}\nfrom ballotproof")

    def on_request(self, *lines):
        head = "def on_request(self, request: REQUEST) -> None:"
        self.add("\n    ".join([head, *lines, "super().on_request(request)"]))

    def add_state(self, declaration, initial, parameters, *lines):
        """Give a specification a field, and an action that changes only that."""
        name = declaration.partition(":")[0]
        self.add("\n    ".join([f"@action\ndef note(self{parameters}) -> None:", *lines]))
        self.add(f"def init(self) -> None:\n    super().init()\n    self.{name} = {initial}")
        self.add(declaration)

    def extend_models(self, field, entry):
        self.replace("expect=None", f"expect=None, {field}={{**model.{field}, {entry}}}")


def field(p):
    if p.base.is_node_code:
        p.on_request("self.was_asked = True")
        p.add("was_asked: bool = False")
    else:
        p.add_state("was_noted: bool", "False", "", "self.was_noted = not self.was_noted")


def durable_list(p):
    if p.base.is_node_code:
        p.on_request("if len(self.marks) == 0:", "    self.marks.append(1)")
        p.add("marks: Durable[list[int]] = []")
    else:
        lines = "require(len(self.marks) == 0)", "self.marks.append(1)"
        p.add_state("marks: Durable[list[int]]", "[]", "", *lines)


def message(p):
    p.define("@record\nclass Ping: ...")
    if p.base.is_node_code:
        p.on_request("self.broadcast(Ping())")
        p.add("""
            def on_message(self, sender: Id, message: MESSAGE | Ping) -> None:
                if not isinstance(message, Ping):
                    super().on_message(sender, message)""")
    else:
        p.add_state("pings: Set[Ping]", "Set()", "", "self.pings.add(Ping())")


def request(p):
    if not p.base.is_node_code:
        p.add_state("wish: bool", "False", ", wish: bool", "self.wish = wish and not self.wish")
    elif p.base.name == "nodes.abd":  # each request is a call, which the register must take
        p.define("@record\nclass Status(Read): ...")
        p.add("""
            def on_request(self, request: REQUEST | Status) -> None:
                super().on_request(request)""")
    else:
        p.define("@record\nclass Status: ...")
        p.add("""
            def on_request(self, request: REQUEST | Status) -> None:
                if not isinstance(request, Status):
                    super().on_request(request)""")


def output(p):
    if not p.base.is_node_code:
        p.add_state("said: Set[int]", "Set()", "", "self.said.add(1)")
    elif p.base.name == "nodes.lease":  # the prover reads no union of ints and records
        p.on_request("if self.holds_lease():", "    self.output(0)")
    else:
        p.define("@record\nclass Asked: ...")
        p.on_request("news = Asked()", "self.output(news)")


def timer(p):
    if p.base.is_node_code:
        p.on_request('self.set_timer("idle", 900)')
        p.add("""
            def on_timeout(self, timer: str) -> None:
                if timer != "idle":
                    super().on_timeout(timer)""")
    else:
        p.add_state("left: int", "1", "", "require(self.left > 0)", "self.left -= 1")


def role(p):
    p.define('class Watcher(Sort, prefix="w"): ...')
    p.extend_models("sizes", "Watcher: 1")
    if p.base.is_node_code:
        p.define("""
            @record
            class News: ...

            class Watching(Node[Watcher, News]):
                has_heard: bool = False

                def on_message(self, sender: Id, message: News) -> None:
                    self.has_heard = True""")
        p.on_request("for w in Watcher:", "    self.send(w, News())")
        p.replace("Cluster[MineNode]", "Cluster[MineNode, Watching]")
    else:
        lines = "require(not self.awake[w])", "self.awake[w] = True"
        p.add_state("awake: Map[Watcher, bool]", "fill(Watcher, False)", ", w: Watcher", *lines)


def constant(p):
    p.extend_models("constants", '"is_open": True')
    if p.base.is_node_code:
        p.on_request("if not self.is_open:", "    return")
    else:
        p.replace("        require(", "        require(self.is_open)\n        require(")
    p.add("is_open = Const[bool]()")


RECORDS = {
    "nodes.paxos": ("Prepare", "self.broadcast(Marked(self.ballot, True))"),
    "nodes.raft": ("Entry", ""),
    "nodes.abd": ("Query", "self.broadcast(Marked(self.operation, True))"),
    "nodes.lease": ("Ask", "self.broadcast(Marked(self.round, True))"),
}


def extended_record(p):
    """A kind of entry for Raft, and a further field of a message for the other node bases."""
    if not p.base.is_node_code:
        p.define("@record\nclass Mark:\n    is_set: bool")
        p.add_state("mark: Mark", "Mark(False)", "", "self.mark = Mark(not self.mark.is_set)")
        return
    base, send = RECORDS[p.base.name]
    p.define(f"@record\nclass Marked({base}):\n    is_urgent: bool")
    if send:
        p.add(f"""
            def on_request(self, request: REQUEST) -> None:
                super().on_request(request)
                {send}""")
    else:
        p.add("""
            def append(self, command: Command | None) -> None:
                self.log += (Marked(self.current_term, command, True),)
                self.advance_commit(len(self.log))
                self.replicate()""")


def choice(p):
    if p.base.is_node_code:
        p.import_line("import random")
        p.on_request("if random.choice([True, False]):", "    self.is_lucky = True")
        p.add("is_lucky: bool = False")
    else:
        lines = "require(side in range(2))", "require(side != self.coin)", "self.coin = side"
        p.add_state("coin: int", "0", ", side: int", *lines)


def renaming(p):
    """The new names are those that the checker once decided by."""
    p.text = p.text.replace("MineNode", "NetworkNode").replace("Mine", "Nodes")


def helper(p):
    p.add("def is_willing(self) -> bool:\n    return True")
    if p.base.is_node_code:
        p.on_request("if not self.is_willing():", "    return")
    else:
        p.replace("        require(", "        require(self.is_willing())\n        require(")


def second_file(p):
    end = p.text.index("class Mine(" if p.base.is_node_code else "MODELS = [")
    head = p.text[: p.text.index(f"class {p.own}(")]
    p.others["rules.py"] = p.text[:end]
    p.text = f"{head}from rules import {p.own}\n\n{p.text[end:]}"


def variant_of_variant(p):
    field(p)
    p.others["first.py"] = p.text.replace("Mine", "First")
    classes = "class Mine(First): ..."
    if p.base.is_node_code:
        classes = "class MineNode(FirstNode): ...\nclass Mine(First, Cluster[MineNode]): ..."
    p.text = (
        f"from first import *\nimport first\n\n{classes}\n\n"
        "MODELS = [replace(x, protocol=Mine) for x in first.MODELS]\n"
    )


def logging(p):
    p.import_line("import logging")
    p.define("logger = logging.getLogger(__name__)")
    if p.base.is_node_code:
        p.on_request('logger.info("%s got %s", self.me, request)')
    else:
        p.replace("\n\n\nMODELS = [", '\n        logger.info("done")\n\n\nMODELS = [')


def edited_copy(p):
    """The base's own file, with the user's method in place of the original."""
    module = import_module(p.module)
    original = inspect.getsource(getattr(getattr(module, p.base.cls), p.base.method))
    is_broken = p.base.bug[0] not in p.text
    p.text = re.sub(r"Holds\([^()]*\)", "Holds()", inspect.getsource(module))
    p.replace(original, original.replace(*p.base.bug) if is_broken else original)


EDITS = {
    x.__name__: x
    for x in (
        field, durable_list, message, request, output, timer, role, constant, extended_record,
        choice, renaming, helper, second_file, variant_of_variant, logging, edited_copy,
    )
}  # fmt: skip
