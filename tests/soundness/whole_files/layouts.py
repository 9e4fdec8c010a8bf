"""Write a tiny replicated log and some variants of it, in one of many layouts.

The base is correct: one fixed node numbers the commands. Each feature has a correct and a faulty
form. Whether the result is unsafe is for `plain_search` to say, since one feature may hide another.
"""

from random import Random
from string import Template
from textwrap import indent

IMPORTS = """\
from dataclasses import replace
from ballotproof import Cluster, Durable, Model, Node, Protocol, ReplicatedLog, Sort, TotalOrder
from ballotproof import action, constraint, invariant, lemma, reachable, record, require
"""

BASE = """
class Id(TotalOrder, prefix="n"): ...
$sorts
@record
class Put:
$request_fields
@record
class Entry:
    number: int
$request_fields
@record
class Done:
    index: int
$output_fields
class Log(Node[Id, Entry, Done]):
    contract = ReplicatedLog(Put, Done, applied_count="applied").without("progress")
    numbered: Durable[int] = 0
    applied: Durable[int] = 0
    def leads(self) -> bool:
        return self.me == Id.first()
    def on_request(self, request: Put) -> None:
        if self.leads():
            self.numbered += 1
            self.broadcast(Entry(self.numbered, $of_request))
    def on_message(self, sender: Id, message: Entry) -> None:
        if message.number == self.applied + 1:
            self.applied += 1
            self.apply(message)
    def apply(self, message: Entry) -> None:
        self.output(Done(message.number, $of_message))
class Logs(Cluster[Log]):
    @constraint
    def short(self) -> bool:
        return sum(self.nodes[n].numbered for n in Id) <= 2
"""
OWNED = """
class Owned(Logs):
    @invariant
    def only_first_numbers(self) -> bool:
        return all(n == Id.first() or self.nodes[n].numbered == 0 for n in Id)
"""
SPECIFICATION = """
class Choice(Protocol):
    chosen: int
    def init(self) -> None:
        self.chosen = 0
    @action
    def choose(self) -> None:
        require(self.chosen == 0)
        self.chosen = 1
    @invariant
    def once(self) -> bool:
        return self.chosen <= 1
"""

# Each feature: its records, its members, and the correct and faulty texts of `$choice`.
FEATURES = {
    "leader": (
        "",
        "def leads(self) -> bool:\n    return $choice",
        ("not self.me > Id.first()", "True"),
    ),
    "request": (
        "@record\nclass $New: ...",
        """\
def on_request(self, request: Put | $New) -> None:
    if isinstance(request, $New):
        $choice
    else:
        super().on_request(request)""",
        ("self.numbered = max(self.numbered, 0)", *["self.numbered = 0"] * 4, "self.applied = 0"),
    ),
    "other request": (
        "@record\nclass $New:\n$request_fields",
        """\
def on_request(self, request: Put | $New) -> None:
    if not isinstance(request, $New):
        super().on_request(request)
    else:
        $choice""",
        ("self.numbered = max(self.numbered, 0)", "super().on_request(Put($of_request))"),
    ),
    "all have answered": (
        "@record\nclass $New: ...",
        """\
answered$n: frozenset[Id] = frozenset()
def apply(self, message: Entry) -> None:
    super().apply(message)
    self.send(Id.first(), $New())
def on_message(self, sender: Id, message: Entry | $New) -> None:
    if not isinstance(message, $New):
        super().on_message(sender, message)
    else:
        self.answered$n |= {sender}
        if all(x in self.answered$n for x in Id):
            $choice""",
        ("self.answered$n = frozenset()", "self.numbered = 0"),
    ),
    "notice": (
        "@record\nclass $New:\n    count: int",
        """\
def on_message(self, sender: Id, message: Entry | $New) -> None:
    if isinstance(message, $New):
        self.applied = $choice
    else:
        super().on_message(sender, message)
        if self.me == Id.first():
            self.broadcast($New(self.applied))""",
        ("max(self.applied, min(message.count, 0))", "max(self.applied, message.count)"),
    ),
    "own data": (
        "",
        """\
latest$n: Durable[$Last | None] = None
def on_request(self, request: Put) -> None:
    if isinstance(request, Put):
        self.latest$n = request.$last
    super().on_request(request)
def apply(self, message: Entry) -> None:
    own = message.$last if $choice else self.latest$n
    super().apply(Entry(message.number, $all_but_last message.$last if own is None else own))""",
        ("message.number > 0", "self.leads()"),
    ),
    "new output": (
        "@record\nclass $New:\n    position: int\n$output_fields",
        """\
contract = replace(Log.contract, output=$New)
def apply(self, message: Entry) -> None:
    super().apply(message)
    $choice""",
        (
            "self.output($New(message.number, $of_message))",
            "self.output($New(message.number, $of_message))\n"
            "def on_request(self, request: Put) -> None:\n"
            "    if isinstance(request, Put) and self.applied == 0 and not self.leads():\n"
            "        self.applied = 1\n"
            "        self.output($New(1, $of_request))\n"
            "    super().on_request(request)",
        ),
    ),
    "counting": (
        "",
        "def apply(self, message: Entry) -> None:\n    super().apply(message)\n"
        "    self.numbered = max(self.numbered, $choice)",
        ("0", "self.applied"),
    ),
}
WEIGHTS = [{"notice": 1, "other request": 1}.get(x, 4) for x in sorted(FEATURES)]
"""A bug of order or validity takes longer to show, since agreement has to be proved first."""

COUNTS = "return all(self.nodes[n].applied >= 0 for n in Id)"
MEMBERS = [
    "...",
    f"@invariant\ndef counts(self) -> bool:\n    {COUNTS}",
    f"@invariant\ndef agreement(self) -> bool:\n    {COUNTS}",
    f"@lemma\ndef agreement(self) -> bool:\n    {COUNTS}",
    f"@invariant\ndef applies_in_order(self) -> bool:\n    {COUNTS}",
    "@reachable\ndef agreement(self) -> bool:\n    return len(self.outputs) > 0",
]
"""The bodies of a variant's own cluster. Most take a name of the contract."""

DATA = [
    {"command": ("Command", "command")},
    {"command": ("Command", "chosen")},
    {"key": ("Key", "key"), "value": ("Value", "written")},
    {"key": ("Key", "key"), "value": ("Value", "value")},
    {"clé": ("Key", "clé"), "wert": ("Value", "größe")},
]
"""The fields of a request, each with its sort and its name in the output."""
CLASS_NAMES = ["Fast", "Lazy", "Über", "快", "LogCluster", "Both"]
RECORD_NAMES = ["Nudge", "Reset", "Réponse", "通知"]


def write_files(seed):
    """Return the texts of some files by their names. The commands get `mine.py`."""
    rng = Random(seed)
    data = rng.choice(DATA)
    words = _describe_data(data)
    names, records = rng.sample(CLASS_NAMES, 3), rng.sample(RECORD_NAMES, 2)
    layout = rng.choice(["alone", "siblings", "combined", "combined", "mixin", "chain"])
    kinds = rng.sample(sorted(FEATURES), 1 if layout == "alone" else 2, counts=WEIGHTS)
    kinds = kinds if kinds != ["new output"] * 2 else ["new output", "leader"]
    if layout in ("combined", "mixin") and rng.random() < 0.4:
        kinds = ["request", "request"]
    faulty = rng.choice([None, *range(len(kinds)), *range(len(kinds))])

    classes = []
    for n, kind in enumerate(kinds):
        declared, members, choices = FEATURES[kind]
        choice = rng.choice(choices[1:]) if n == faulty else choices[0]
        base = "" if (layout, n) == ("mixin", 0) else "(Log)"
        if (layout, n) == ("chain", 1) and "on_request" not in members:
            base = f"({names[0]})"
        body = members.replace("$choice", choice)
        if not base:  # a mixin has no fields
            base = "(Log)" if "$n:" in body else ""
        text = f"\n{declared}\nclass {names[n]}{base}:\n{indent(body, '    ')}\n"
        classes.append(Template(text).substitute(words, New=records[n], n=n))
    leaves = names[: len(kinds)] if f"({names[0]})" not in classes[-1] else names[1:2]
    mine = ""
    if layout in ("combined", "mixin"):
        mine, leaves = f"\nclass {names[2]}({names[0]}, {names[1]}): ...\n", names[2:]

    sizes = ", ".join(["Id: 2", *(f"{x}: {1 if x == 'Key' else 2}" for x, _ in data.values())])
    is_owned = "counting" in kinds or rng.random() < 0.1
    base = Template(BASE).substitute(words) + OWNED * is_owned
    modelled = ["Logs", "Owned"][: 1 + is_owned]
    own_models = []
    if rng.random() < 0.5:
        cluster = rng.choice(["Mine", f"{rng.choice(names)}Cluster"])
        cluster = "Mine" if cluster in names else cluster
        body = indent(rng.choice(MEMBERS), "    ")
        mine += f"\nclass {cluster}({modelled[-1]}, Cluster[{rng.choice(leaves)}]):\n{body}\n"
        own_models += [cluster] * (rng.random() < 0.5)

    def list_models(protocols, more=""):
        models = (
            f'Model(name="m{i}", protocol={x}, sizes={{{sizes}}})' for i, x in enumerate(protocols)
        )
        return f"\nMODELS = [{', '.join([*models, *filter(None, [more])])}]\n"

    choice = ""
    if rng.random() < 0.15:
        mine, choice = mine + SPECIFICATION, 'Model(name="choice", protocol=Choice)'
    if rng.random() < 0.15:
        models = list_models(modelled + own_models, choice)
        return {"mine.py": IMPORTS + base + "".join(classes) + mine + models}
    files = {"log_base.py": IMPORTS + base + list_models(modelled)}
    head = IMPORTS + f"from log_base import {words['exported']}{', Owned' * is_owned}\n"
    if layout in ("combined", "mixin") and rng.random() < 0.4:
        files["log_features.py"] = head + "".join(classes)
        classes = [f"from log_features import {names[0]}, {names[1]}\n"]
    models = list_models(own_models, choice) if own_models or choice else ""
    return files | {"mine.py": head + "".join(classes) + mine + models}


def _describe_data(data):
    *others, last = data
    sorts = [sort for sort, _ in data.values()]
    return {
        "sorts": "\n".join(f"class {x}(Sort): ..." for x in sorts),
        "request_fields": "\n".join(f"    {name}: {sort}" for name, (sort, _) in data.items()),
        "output_fields": "\n".join(f"    {name}: {sort}" for sort, name in data.values()),
        "of_request": ", ".join(f"request.{x}" for x in data),
        "of_message": ", ".join(f"message.{x}" for x in data),
        "all_but_last": "".join(f"message.{x}," for x in others),
        "last": last,
        "Last": data[last][0],
        "exported": ", ".join(["Done", "Entry", "Id", "Log", "Logs", "Put", *sorts]),
    }
