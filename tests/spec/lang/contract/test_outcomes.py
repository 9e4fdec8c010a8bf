"""What a contract makes of many small clusters: `tests/golden/contracts.txt` has the answers.

They are the places of a command, the generated accessors and lemmas, and the choice of monitors.
`test_monitoring.py` runs those monitors.
"""

import inspect
from textwrap import indent

import pytest

from ballotproof.spec.lang.contract import monitoring
from ballotproof.spec.lang.contract.accessors import define_accessors
from ballotproof.spec.lang.contract.binding import bind_contract, is_agreement_misnamed
from ballotproof.spec.lang.contract.request_data import find_request_data
from ballotproof.spec.lang.contract.validity_lemmas import write_validity_lemmas
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.lang.nodes.description import roles_of
from ballotproof.spec.lang.protocol import methods_of

from ....agree.two_engines import loaded
from ....model_check.frontend.acceptance import describe
from ....model_check.golden import check

pytestmark = pytest.mark.critical

RECORDS = {
    "Put": "command: Command",
    "Done": "index: int; command: Command | None",
    "Skip": "count: int",
    "Other": "command: Command",
    "Pair": "key: Key; value: Command",
    "Paired": "index: int; value: Command | Key; key: Key",
    "Guessed": "index: int; key: Key; first: Command",
    "Twice": "a: int; b: int; command: Command",
    "Wider": "index: int; command: Command | None; term: int",
    "Listed": "commands: tuple[Command, ...]",
    "ListDone": "index: int; commands: tuple[Command, ...]",
    "Batch": "index: int; key: Key; values: tuple[Command, ...]",
    "Signed": "command: Command; client: Id",
    "Echo": "index: int; command: Command; server: Id",
    "Both": "index: int; old: Command; new: Command",
    "Move": "source: Command; target: Command",
    "Nested": "index: int; pair: Pair",
    "Chain": "command: Command; rest: Chain | None",
}
HEAD = """\
from __future__ import annotations
from dataclasses import replace
from ballotproof import *
from ballotproof import Cluster, Node, ReplicatedLog, SingleDecision
class Id(Sort): ...
class Command(Sort): ...
class Key(Sort): ...
"""
TEXT = """
class Base(Node[Id, {message}, {output}]):
    contract = {contract}
    applied: {count} = 0
{base}
    def on_request(self, request: {request}) -> None:
        self.applied = 1
        self.output(request)
{variant}
class C({bases}Cluster[{node}]):
    "The cluster."
{cluster}
MODELS = [C]
"""
PLAIN = {
    **dict.fromkeys(("base", "variant", "cluster", "bases"), ""),
    **{"message": "Done", "output": "Done", "request": "Put", "count": "int", "node": "Base"},
    "contract": 'ReplicatedLog(Put, Done, applied_count="applied")',
}


def log(request, output, more=""):
    contract = f"ReplicatedLog({request}, {output}, {more})"
    return {"request": request, "output": output, "contract": contract}


def variant(members, base="Base"):
    return {"variant": f"class Variant({base}):\n{indent(members, '    ')}", "node": "Variant"}


SNAPSHOT = log("Put", "Done", 'snapshot=Skip, applied_count="applied"') | {"output": "Done | Skip"}
STARTS = "def on_start(self) -> None: pass"
SETS_COUNT = "def on_message(self, sender: Id, message: Done | Skip) -> None: self.applied = 1"
OWN = "@invariant\ndef same(self) -> bool: return True"
FEATURES = """
class Short(Base):
    contract = Base.contract.without("validity")
class Long(Base, Node[Id, Done, Done | Skip]):
    contract = replace(Base.contract, snapshot=Skip)
class Variant(Short, Long): pass
"""
CASES = {
    "plain": {},
    "a single decision": {"contract": "SingleDecision(Put, Done)"},
    "no count": log("Put", "Done"),
    "a durable count": {"count": "Durable[int]"},
    "a snapshot": SNAPSHOT,
    "a snapshot and a start": SNAPSHOT | {"base": STARTS},
    "two features": {"variant": FEATURES, "node": "Variant"},
    "a dict from 0": log("Put", "Done", "first_index=0")
    | {"base": "log: dict[int, Command | None] = {}\nterms: dict[int, int] = {}"},
    "a list": {"base": "log: list[Done] = []\nterms: tuple[int, ...] = ()", "message": "Skip"},
    "no place for a no-op": log("Put", "Twice", 'index="a"') | {"message": "Skip"},
    "stored commands": {
        "base": "pair: tuple[int, Command] | None = None\n"
        "seen: dict[Command, int] = {}\nmixed: list[Put | Skip | Other] = []\n"
        "rows: set[tuple[int, Put]] = set()\nchain: Chain | None = None",
        "cluster": "by: Map[Key, Command | None]",
    },
    "two parts": log("Pair", "Paired") | {"base": "last: tuple[Key, Command | None] | None = None"},
    "a guessed part": log("Pair", "Guessed"),
    "a tuple as a command": log("Listed", "ListDone"),
    "a transfer of state": variant(SETS_COUNT, "Base, Node[Id, Done | Skip, Done]"),
    "another request": {"request": "Put | Other"},
    "a field of the monitor": {"base": "misapplied: bool = False"},
    "an output of its own": variant("def output(self, value: Done) -> None: pass"),
    "a cluster that changes nodes": {
        "cluster": "@action\ndef forget(self, n: Id) -> None: self.nodes[n].applied = 0"
    },
    "rollbacks": {"base": "max_faulty_nodes = 1"},
    "a wider output": variant("pass", "Base, Node[Id, Done, Wider]"),
    "two outputs with the same fields": {"output": "Done | Wider"},
    "a lost output": variant("pass", "Base, Node[Id, Done, Skip]"),
    "an unknown output": {"output": "Skip"},
    "an unknown count": log("Put", "Done", 'applied_count="done"'),
    "an unknown index": log("Put", "Twice"),
    "no place for the command": log("Put", "Skip"),
    "no agreement": {"contract": 'ReplicatedLog(Put, Done).without("agreement")'},
    "agreement dropped later": variant('contract = Base.contract.without("agreement")')
    | {"bases": "D, ", "contract": "ReplicatedLog(Put, Done)"},
    "agreement removed": {"cluster": "agreement = None"},
    "the name agreement is taken": {"cluster": OWN.replace("same", "agreement")},
    "an own agreement": log("Put", "Done", 'agreement="same"') | {"cluster": OWN},
    "a helper as agreement": log("Put", "Done", 'agreement="same"')
    | {"cluster": OWN.removeprefix("@invariant\n")},
    "a missing agreement": log("Put", "Done", 'agreement="same"'),
}
CASES["agreement dropped later"]["variant"] += "\nclass D(Cluster[Base]): pass"


def write_records(text):
    used = (x for x in RECORDS if x in text or (x == "Pair" and "Nested" in text))
    return "".join(f"@record\nclass {x}:\n    {RECORDS[x]}\n" for x in used)


def write(case):
    slots = PLAIN | case
    text = TEXT.format(**slots | {x: indent(slots[x], "    ") for x in ("base", "cluster")})
    return HEAD + write_records(text) + text


def list_layers(cluster):
    classes = (*roles_of(cluster)[0].__bases__, *cluster.__bases__[:-2])
    return " ".join(x.__name__ for x in classes)


def describe_accessors(binding):
    types = dict.fromkeys(("Submit", "Applied", "Restored", "Server", "Message"), object)
    made = define_accessors(binding, None, list(binding.data.parts), types)
    yield from (f"{k}: {x}" for k in made if k != "Command" and (x := read_result(made[k])))


def read_result(function):
    return inspect.getsource(function).partition("return ")[2].strip()


def describe_cluster(cluster):
    yield f"invariants: {' '.join(methods_of(cluster, 'invariant'))}"
    reasons = {x: monitoring.why_not_monitored(cluster, x) for x in monitoring.INVARIANTS}
    yield from (f"no monitor of {k}: {x}" for k, x in reasons.items() if x)
    doubts = {x: monitoring.find_doubt(cluster, x) for x in monitoring.INVARIANTS}
    yield from (f"doubt of {k}: {x.reason}" for k, x in doubts.items() if x)
    if (binding := bind_contract(roles_of(cluster))) is None:
        return
    yield f"dropped: {binding.contract.dropped}"
    if is_agreement_misnamed(cluster, binding.contract):
        yield "agreement is misnamed"
    for name in ("agreement", "another property"):
        yield from (f"{name}: {x}" for x in monitoring.explain_guesses(cluster, name))
    yield from describe_accessors(binding)


def describe_monitors(cluster):
    binding = bind_contract(roles_of(cluster))
    for clauses in (("order",), ("validity",)):
        yield f"{clauses[0]}: {list_layers(monitoring.monitored(cluster, clauses))}"
    if getattr(binding.contract, "applied_count", None):
        yield f"proof of order: {list_layers(monitoring.with_order_lemmas(cluster, 'applied'))}"


def describe_lemmas(cluster):
    parts = bind_contract(roles_of(cluster)).data.parts
    command = type("Whole", (), {}) if parts[1:] else parts[0].kind
    lines = write_validity_lemmas(cluster, command, parts)[0].splitlines()
    yield from (x.replace("return", "lemma:").strip() for x in lines if "return" in x)


WITH_MONITORS = {
    *("plain", "no count", "a durable count", "a snapshot", "a snapshot and a start", "a list"),
    *("no place for a no-op", "a transfer of state"),
}
WITH_LEMMAS = {"stored commands", "two parts"}


def describe_case(name):
    """Leave out what is the same as in the plain case."""
    try:
        with loaded(write(CASES[name])) as (cluster,):
            yield from describe_cluster(cluster)
            yield from describe_monitors(cluster) if name in WITH_MONITORS else ()
            yield from describe_lemmas(cluster) if name in WITH_LEMMAS else ()
    except SpecError as error:
        yield f"{error.code} {describe(error)}"


def test_each_cluster_has_its_recorded_binding_and_monitors():
    plain, lines = [*describe_case("plain")], ["# After `plain`, only the lines that differ."]
    for name in CASES:
        own = plain if name == "plain" else [x for x in describe_case(name) if x not in plain]
        lines += [name, *(f"  {x.strip()}" for x in own)]
    check("\n".join(lines) + "\n", "contracts.txt")


@pytest.fixture(scope="module")
def records():
    with loaded(HEAD + write_records(" ".join(RECORDS)) + "MODELS = globals()") as names:
        yield names


@pytest.mark.parametrize(
    ("request_", "output", "declared", "found"),
    [
        ("Put", "Done", None, "command>command"),
        ("Put", "Skip", None, None),
        ("Put", "Done", "index", None),
        ("Put", "Both", None, None),
        ("Put", "Both", "new", "command>new"),
        ("Pair", "Nested", None, ">pair"),
        ("Pair", "Guessed", None, "key>key value>first?"),
        ("Pair", "Guessed", ("key",), "key>key; excused value"),
        ("Pair", "Guessed", "first", "key>key value>first"),
        ("Pair", "Batch", None, "key>key; containers values; contained value"),
        ("Pair", "Done", None, "value>command; missing key"),
        ("Move", "Both", None, "source>old target>new"),
        ("Signed", "Echo", None, "command>command; missing client"),
        ("Signed", "Done", None, "command>command; excused client"),
    ],
)
def test_an_output_has_these_data_of_a_request(request_, output, declared, found, records):
    kinds = records[request_], records[output]
    data = find_request_data(*kinds, ("index",), declared, [records["Id"]])
    if data is not None:
        parts = (f"{'.'.join(x.source)}>{'.'.join(x.target)}{'?' * x.is_guess}" for x in data.parts)
        others = (f"{k} {'.'.join(*x)}" for k, x in [*data._asdict().items()][1:] if x)
        data = "; ".join([" ".join(parts), *others])
    assert data == found
