"""Untranslated handlers: their state, their clocks and draws, and the mistakes that they hide."""

# ruff: noqa: E501  # one case in each row

import os
import random
import time
from collections import Counter

import pytest

from ballotproof.model_check.nodes.object_graphs import ObjectGraphs

from .test_check import plain, run

__all__ = ["run"]

pytestmark = pytest.mark.critical

X = "x: object = None"
XY = "x: object = None\n    y: object = None"
IMPORTS = """
import datetime, enum, functools, itertools, logging, os, queue, socket, sys, threading, uuid, weakref
from time import monotonic
from types import SimpleNamespace
"""
ROLE = "class Role(enum.Enum):\n    A = 'a'\n    B = 'b'"
HELPER = "def is_ready(self) -> bool: return False"
LIBRARY = """class Lib:
    def __init__(self, back=None, clock=time.time):
        self.back, self.clock, self.ids, self.inbox = back, clock, itertools.count(), queue.Queue()
        self.log, self.done, self.me = logging.getLogger("lib"), threading.Event(), weakref.ref(self)
    def serve(self):
        global PORT
        PORT = socket.socket(), threading.Thread().start(), unicode(random.random())"""
NOW = X + "\n    now: int = 0"


def case(code, said, body, fields=X, claim="True", before=""):  # a row
    text = plain(body, fields, claim, IMPORTS + before)
    return pytest.param(text, code, said, id=f"{body[:40]}-{claim[:20]}")


STATE = [
    case(12, "", "self.x = f'{self.heard}'", X, "n.x != '{s2, s1}'"),
    case(12, "", "self.x = str(self.heard)", X, "n.x != '{s1, s2}'"),
    case(12, "", "if self.x is None: self.x = self.y = []\nelse: self.x.append(1)", XY, "not n.y"),
    case(12, "", "self.x = [True if sender == self.me else 1]", X, "repr(n.x) != '[1]'"),
    case(12, "", "self.x = self.x or Lib(self.heard.add)\nself.y = next(self.x.me().ids)", XY, "not n.y", LIBRARY),
    case(12, "", "self.x = self.x or Lib()\nself.x.inbox.put(1)", X, "not n.x or n.x.inbox.qsize() < 2", LIBRARY),
    case(0, "", "self.x = Lib(self.is_ready)\nself.x.log.error('a')", f"{X}\n    {HELPER}", before=LIBRARY),
    case(0, "", "self.x = UNSET", X, "n.x is None or n.x is UNSET", "UNSET = object()"),
    case(65, "a generator in `self.x.peer['a']`", "self.x = SimpleNamespace(peer={'a': (i for i in Id)})"),
    case(65, "a lock that is held in `self.x`", "self.x = threading.Lock()\nself.x.acquire()"),
    case(65, "a threading.Thread in `self.x`", "self.x = threading.Thread()"),
]  # fmt: skip
PAIR = "import collections, heapq, json, pprint\nfrom itertools import chain as joined\nfrom functools import reduce\nAB = frozenset('ab')\n@record\nclass Box:\n    of: frozenset[str]"
ORDERED = [
    case(65, "order", f"self.x = {x}", before=PAIR)
    for x in (
        "(c := collections.Counter()).update(AB) or c.most_common(1)[0][0]",
        "next(itertools.chain.from_iterable([AB]))", "next(joined(AB))", "next(map(tuple, [AB]))[0]",
        "next(itertools.filterfalse(str.isdigit, AB))", "next(itertools.tee(AB)[0])", "next(heapq.merge(AB))",
        "json.dumps([AB], default=list)",
        "[a for a, _ in [AB]][0]", "min([AB, frozenset(['am'])], key=tuple) == AB", "[*dict([AB])][0]",
        "0\n*_, (self.x, _) = 1, 2, AB", "reduce(lambda x, y: x + y, AB)",
    )
] + [
    case(12, "", f"self.x = {x}", X, f"not n.x or {first!r} in n.x", PAIR)
    for x in ("repr((AB,))", "f'{[Box(AB)]}'", "'%s' % (AB,)", "'{x}'.format(x={1: AB})")
    for first in ("{'a'", "{'b'")
] + [
    case(0, "", f"self.x = {x}", X, "n.x is None or type(n.x) in (frozenset, set)", PAIR)
    for x in ("max(AB, AB)", "next(itertools.repeat(AB))", "dict.fromkeys('a', set(AB))['a']", "set(sorted(AB))",
              "0\n(_, _), self.x = (1, 2), set(AB)", "reduce(lambda x, _: x, 'a', set(AB))")
]  # fmt: skip
SHARED = [
    case(65, "changes `Peer.seen`", "self.seen[sender] = 1", "seen: ClassVar[dict] = {}", before="from typing import ClassVar"),
    case(65, "sqlite3.Connection", "DB.execute('select 1')", before="import sqlite3\nDB = sqlite3.connect(':memory:'); DB.close()"),
    case(65, "`take`", "self.x = take()", before="take = (i for i in range(999)).__next__"),
    case(15, "B differs between processes", "self.x = B", before="A = random.random()\nB = A + 1"),
    case(15, "x differs between processes", "self.weight = self.x", "x: float = time.time()"),
    case(15, "A differs between processes", "self.x = A", before="A = list({'a', 'b'})"),
    case(0, "", "self.x = A", before="A = sorted(list({'a', 'b'}))\nB = time.time()"),
    case(65, "changes `one()`", "one().setdefault(0, self.me)", before="@functools.cache\ndef one(): return {}"),
    case(0, "", "self.x = twice(2)", before="@functools.cache\ndef twice(n): return [n, n]"),
    case(65, "changes `add.__defaults__[0]`", "add()", before="def add(seen=[]): seen.append(1)"),
    case(65, "assigns Peer.last", "type(self).last = sender"),
    case(65, "changes `Peer.seen`", "self.seen.add(sender)", "seen = set()"),
    case(65, "changes `f", "f.calls += 1", before="def f(): pass\nf.calls = 0"),
    case(65, "changes `BOX`", "BOX.pop() if BOX else BOX.append(1)", before="BOX = []"),
    case(65, "changes `BOX`", "BY['a']()", before="BOX = []\nBY = {'a': lambda: BOX.append(1)}"),
    case(65, "`LOCAL` of the class", "LOCAL.a = 1", before="LOCAL = threading.local()"),
    case(65, "os.putenv", "os.environ['NODE_OF_A_TEST'] = 'a'"),
    case(65, "a live s", "self.x = message is HELLO", before="HELLO = 'hello'"),
]  # fmt: skip
OUTSIDE = [
    case(65, "`open`", "try: open(__file__).close()\nexcept: pass"),
    case(65, "`socket.socket`", "socket.socket().close()"),
    case(65, "`threading.Thread.start`", "threading.Thread().start()"),
    case(65, "`time.sleep`", "time.sleep(0.001)"),
    case(65, "`uuid.uuid4`", "self.x = uuid.uuid4()"),
    case(65, "`hash`", "self.x = hash(message)"),
    case(65, "reads the clock through `monotonic`", "self.x = monotonic()"),
    case(65, "reads the clock through `now`", "self.x = datetime.datetime.now()"),
    case(65, "reads the clock through `time`", "self.x = Lib().clock()", before=LIBRARY),
    case(15, "it never advances", "self.x = monotonic()", NOW),
    case(12, "", "a = monotonic()\nself.now += 1500\nself.x = monotonic() - a", NOW, "n.x != 1.5"),
    case(12, "", "self.x = [1, 2, 3]\nrandom.shuffle(self.x)", X, "n.x != [3, 1, 2]"),
    case(12, "", "self.x = random.random() > 0.99", X, "not n.x"),
    case(65, "random_samples", "self.x = int(3 * random.random())", X, "n.x != 1"),
    case(0, "", "self.x = random.Random(1).randrange(9)", X, "n.x in (None, 2)"),
    case(65, "without end", "while not random.getrandbits(1): pass"),
    case(0, "", "import colorsys\nprint(colorsys.ONE_THIRD, file=sys.stderr)"),
]  # fmt: skip
MISTAKES = [
    case(15, "true whenever it is not empty", "pass", X, "[a == b for a in Id for b in Id]"),
    case(65, "BP214", "pass", X, "not any(isinstance(m, str) for m in self.sent)"),
    case(65, "only those of a cluster", "pass", "@invariant\n    def safe(self) -> bool: return False"),
    case(15, "could not store x: expected int", "self.x /= 2", "x: Durable[int] = 1"),
    case(65, "BP324", "pass", X, "(a == b for a in Id for b in Id)"),
    case(65, "BP327", "pass", HELPER, "n.is_ready"),
    case(65, "BP327", "if not self.is_ready: self.weight = 1", HELPER),
    case(65, "BP215", "self.weight == 1"),
    case(65, "BP402", "pass", "role: Role = Role.A", "n.role != 'a'", ROLE),
    case(65, "BP402", "if sender == 's1': self.weight = 1"),
    case(65, "BP402", "match self.role:\n    case 'a': pass", "role: Role = Role.A", before=ROLE),
    case(65, "BP403", "pass", "", "'hello' not in self.sent"),
    case(0, "", "pass", "x: int | str = 0", "n.x != 'error'"),
    case(65, "BP140", "pass", "role: Role = Role.A", before=ROLE.replace("'b'", "'a'")),
    case(65, "cannot carry out set_timer()", "self.set_timer('a')"),
    case(65, "BP404", "try: self.send(sender, 1)\nexcept Exception: pass"),
    case(65, "BP123", "yield"),
    case(15, "did you mean 'leader'?", "self.x = 'leader'", X, "n.x != 'Leader'"),
    case(15, "claim is vacuous", "pass", X, "implies(n.weight > 1, n.x is None)"),
]  # fmt: skip


@pytest.mark.parametrize(("text", "code", "said"), [*STATE, *SHARED, *OUTSIDE, *MISTAKES])
def test_the_result_is_that_of_real_processes(run, text, code, said):
    real = time.time, random.random, open, os.stat, dict(vars(random.Random))
    result = run(text, "--strict", "--no-grow", nodes=2)
    assert (result.exit_code, said in result.output) == (code, True), result.output
    assert repr(real) == repr((time.time, random.random, open, os.stat, dict(vars(random.Random))))


@pytest.mark.parametrize(("text", "code", "said"), ORDERED)
def test_the_order_of_a_set_is_seen_wherever_it_is_passed(run, text, code, said):
    result = run(text, "--no-grow", nodes=1)
    assert (result.exit_code, said in result.output) == (code, True), result.output


@pytest.mark.parametrize(
    ("clock", "said"),
    [("time.time", "the wall clocks begin equal and never jump"), ("monotonic", "begin at fixed")],
)
def test_a_verdict_says_how_the_clocks_begin(run, clock, said):
    result = run(plain(f"self.x = {clock}()", NOW, before=IMPORTS), "--no-grow", nodes=2)
    assert (result.exit_code, said in " ".join(result.stdout.partition("\n  ")[0].split())) == (
        15,
        True,
    )
    assert "the handlers read the clock, but it never advances" in result.stdout


@pytest.mark.parametrize("kind", ["invariant", "constraint", "reachable", "eventually"])
def test_a_property_must_return_a_bool(run, kind):
    text = plain("pass").replace("@invariant", f"@{kind}").replace("return all(", "return list(")
    assert "expected a bool, found list" in run(text, nodes=1).output


def test_the_clock_of_a_timed_model_goes_on_through_a_restart(run):
    text = """
    class Peer(Node[Id, bool, bool]):
        max_drift_percent = 0
        now: int = 0
        born: Durable[float] = 0.0

        def on_start(self) -> None:
            self.born = self.born or time.time()
            self.output(time.time() - self.born >= 2)

    class Whole(Cluster[Peer]):
        @invariant
        def young(self) -> bool:
            return not any(x for _, x in self.outputs)
    """
    for last_ms, code in ((1000, 0), (2000, 12)):
        constants = {"ticks_ms": frozenset({1000}), "max_time_ms": last_ms}
        assert run(text, "--no-grow", nodes=1, constants=constants).exit_code == code


@pytest.mark.parametrize(("claim", "code"), [("True", 0), ("n.x != 'a'", 12), ("n.x != 'b'", 12)])
def test_a_library_may_take_a_set_in_any_order(run, tmp_path, claim, code):
    (tmp_path / f"{tmp_path.name}.py").write_text("def pick(x): return next(iter(x))")
    text = plain("self.x = pick({'a', 'b'})", X, claim, f"from {tmp_path.name} import pick")
    assert run(text, "--no-grow", nodes=1).exit_code == code


def test_what_a_property_prints_stays_out_of_json(run):
    assert run(plain("pass", X, "print('a') or not n.heard"), "--json", nodes=1).stdout[0] == "{"


@pytest.mark.parametrize("target", ["def on_message", "def double"])
def test_decorated_code_is_searched(run, target):
    before = """import functools
def logged(f):
    @functools.wraps(f)
    def wrapper(*given): return f(*given)
    return wrapper"""
    text = plain(
        "self.weight = self.double(random.choice([1, 2]))",
        "def double(self, n: int) -> int: return 2 * n",
        "n.weight < 4",
        before,
    )
    result = run(
        text.replace("float = 0.5", "int = 0").replace(target, f"@logged\n    {target}"), nodes=1
    )
    assert result.exit_code == 12, result.output


def test_a_constraint_that_every_receipt_leaves_is_named(run):
    text = (
        plain("pass")
        + "\n    @constraint\n    def few(self) -> bool:\n        return not any(n.heard for n in self.nodes.values())"
    )
    assert "every receive leaves the constraints" in run(text, "--no-grow", nodes=1).output


def test_a_field_that_refers_to_its_node_can_be_copied_alone():
    node, values = Counter(), ObjectGraphs()
    node.callbacks = [node.total]
    (callback,) = values.copy(values.number_fields(node)["callbacks"])
    assert (callback.__func__, callback.__self__ is node) == (Counter.total, False)


COROUTINE = """import types
@types.coroutine
def pause(): yield
async def answer():
    await pause()
    return 7
def finish(coroutine):
    try:
        while True: coroutine.send(None)
    except StopIteration as end:
        return end.value"""
NO_MODULE = "class Odd: pass\nOdd.__module__ = None"


@pytest.mark.parametrize(
    ("body", "before"),
    [
        ("self.x = finish(answer())", COROUTINE),
        ("self.x = parse_url(b'a://b:7').port", "from httptools import parse_url"),  # Cython
        ("self.x = httptools.parse_url(b'a://b:7').port", "import httptools"),
        ("self.y = parse_url\nself.x = self.y(b'a://b:7').port", "from httptools import parse_url"),
        ("self.y = Odd()\nself.x = 7", NO_MODULE),
    ],
    ids=["types.coroutine", "compiled function", "compiled module", "kept", "no module"],
)
def test_code_that_python_runs_is_searched(run, body, before):
    for claim, code in (("n.x in (None, 7)", 0), ("n.x is None", 12)):
        result = run(plain(body, XY, claim, before), nodes=1)
        assert result.exit_code == code, result.output
