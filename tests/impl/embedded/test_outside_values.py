"""A class is refused if a value of one process reaches its state or a result, and only then."""

import importlib
import sys

import pytest

from ballotproof.impl.embedded.replicated_class import ReplicatedClass
from ballotproof.raft import InvalidClass

SETTINGS = """import os, time
STARTED, NAME = time.time(), "app"
HOME = os.environ.get("HOME")
LIMIT = 5
"""
SOURCE = """import dataclasses, datetime, functools, heapq, logging, os, pathlib, random, sys, time
import types, uuid
import outside_settings
from ballotproof.raft import command, command_time
log = logging.getLogger(os.getenv("NAME"))
{}
class App:
    {}
    def __init__(self):
        self.v, self.q = 0, []
        {}
    @command
    def go(self, x="a"):
        {}
"""
RECORD = "@dataclasses.dataclass\nclass R:\n    n: int = 1\n    t: object = "
PLAIN = (
    "class S:\n    def __init__(self):\n        self.n = 1\n        self.t = os.getcwd()\nC = S()"
)
CLOCK = "class S:\n    def __init__(self, f): self.f = f\n    def now(self): return self.f()\n"
REGISTRY = "T = {}\ndef add(f): T[f.__name__] = f\n@add\ndef a(): return "


def case(body="pass", above="", attribute="", start=""):
    return pytest.param(
        SOURCE.format(above, attribute, start, body), id=f"{above}{attribute}{start}; {body}"[-60:]
    )


REFUSED = [
    case("self.v = os.environ.get('HOME')"),
    case("self.v = os.environ['HOME']"),
    case("self.v = open(x).read()"),
    case("return datetime.datetime.fromtimestamp(command_time())"),
    case("return min(KINDS, key=len)", "KINDS = {'a', 'b'}"),
    case("return next(k for k in KINDS if k not in self.q)", "KINDS = {'a', 'b'}"),
    case("return pathlib.Path(x).exists()", attribute="def exists(self): return True"),
    case("return zipfile.ZipFile(x).namelist()", "import zipfile"),
    case("return C.sections()", "from configparser import *\nC = ConfigParser()\nC.read('a')"),
    case(above="KINDS = {'a', 'b'}", start="self.q = list(KINDS)"),
    case("return C.n", "class S:\n  def load(self): self.n = os.getenv('N')\nC = S()\nC.load()"),
    case("return C.n", "C = types.SimpleNamespace()\nsetattr(C, 'n', os.getenv('N'))"),
    case("return N", "def configure(n):\n    global N\n    N = n\nconfigure(os.getenv('N'))"),
    case("return N", "match os.getenv('N'):\n    case 'a': N = 1\n    case _: N = 2"),
    case("return DECK[0]", "DECK = [1, 2]\nrandom.shuffle(DECK)"),
    case("return AT[x]", "KINDS = {'a', 'b'}\nAT = {k: i for i, k in enumerate(KINDS)}"),
    case("return ORDER[0]", "ORDER = []\nfor k in {'a', 'b'}: ORDER.append(k)"),
    case("return f'{KINDS}'", "KINDS = {'a', 'b'}"),
    case("out = [k for k in KINDS]; return out", "KINDS = {'a', 'b'}"),
    case("with open(x, 'rb') as f: self.v = f.read()"),
    case("self.v = pathlib.Path(x).read_text()"),
    case("return (BASE / x).exists()", "BASE = pathlib.Path('.')"),
    case("return os.path.getsize(x)"),
    case("self.q = sorted(os.listdir(x))"),
    case("self.v = TEXT", "TEXT = pathlib.Path(__file__).read_text()"),
    case("self.q = list(KINDS)", "KINDS = {'a', 'b'}"),
    case("for k in KINDS: self.q.append(k)", "KINDS = frozenset('ab')"),
    case("return next(iter(self.KINDS))", attribute="KINDS = frozenset('ab')"),
    case("self.v = ORDER[0]", "KINDS = {'a', 'b'}\nORDER = list(KINDS)"),
    case("self.v = ORDER[0]", "ORDER = [k for k in {'a', 'b'}]"),
    case("return os.getenv('HOME')"),
    case("if 'FAST' in env: self.v = 1", "from os import environ as env"),
    case("from os import getenv; y = getenv('HOME'); self.v = y"),
    case("self.v = sys.argv[1]"),
    case("self.v = str(pathlib.Path.home())"),
    case("self.v = limit()", "@functools.cache\ndef limit(): return int(os.getenv('N', 1))"),
    case("self.v = T['t']()", "T = {'t': time.time}"),
    case("self.v = T.get(x)()", "T = dict(a=lambda: time.time())"),
    case("for f in T: self.v = f()", "T = [time.time]"),
    case("self.v = T[x]()", REGISTRY + "time.time()"),
    case("self.v = C.now()", "C = types.SimpleNamespace(now=time.time)"),
    case("self.v = C.now()", CLOCK + "C = S(time.time)"),
    case("self.v = START", "START = time.time()"),
    case("self.v = END", "START = time.time()\nEND = START + 60"),
    case("self.v = ID", "def make(): return uuid.uuid4().hex\nID = make()"),
    case("self.v = SALT", "SALT = random.Random().random()"),
    case("self.v = START", "START = 0\ndef main():\n    global START\n    START = time.time()"),
    case("self.v = N", "N = 1\nif os.getenv('BIG'): N = 2"),
    case("self.v = T['t']", "T = {}\nT['t'] = time.time()"),
    case("self.v = T['t']", "T = {}\nT.update(os.environ)"),
    case("heapq.heappush(self.q, START)", "START = time.time()"),
    case("self.v = outside_settings.STARTED"),
    case("self.v = H", "from outside_settings import HOME as H"),
    case("self.v = HOME", "from outside_settings import *"),
    case("self.v = stamp()", "def stamp(t=time.time()): return t"),
    case("self.v = f()", "def make(t):\n  def f(): return t\n  return f\nf = make(time.time())"),
    case("self.v = R()", RECORD + "time.time()"),
    case("self.v = C.t", RECORD + "os.getenv('T')\nC = R()"),
    case("self.v = C.t", PLAIN),
    case("self.v = self.START", attribute="START = time.time()"),
    case(attribute="started: float = time.time()"),
    case(start="self.pid = os.getpid()"),
    case(start="self.day = datetime.date.today()"),
    case(above="START = time.time()", start="self.v = START"),
]  # fmt: skip
ACCEPTED = [
    case("self.v = command_time()"),
    case("log.info('%s %s', NAME, x); self.v = x", "NAME = os.getenv('NAME')"),
    case("if os.environ.get('DEBUG'): print(x, file=sys.stderr)"),
    case("name = os.getenv('NAME'); logging.getLogger(name).debug(x)"),
    case(start="t = time.time(); log.debug('%s', time.time() - t)"),
    case("self.log.info(os.getenv('NAME'))", attribute="log = log"),
    case("self.v = LIMIT", "LIMIT = 5\nSTART = time.time()"),
    case("START = 1; self.v = START", "START = time.time()"),
    case("self.v = outside_settings.LIMIT"),
    case("with open(os.devnull, 'a') as f: f.write(x)"),
    case("self.v = self.exists(x)", attribute="def exists(self, x): return x in self.q"),
    case("self.v = x in KINDS; self.q = sorted(KINDS)", "KINDS = {'a', 'b'}"),
    case("self.v = ORDER[0]", "KINDS = {'a', 'b'}\nORDER = sorted(KINDS)"),
    case("self.q = list(SIZES)", "SIZES = {1, 2}"),
    case("return datetime.datetime.fromtimestamp(command_time(), tz=datetime.UTC)"),
    case("return min(KINDS), min(KINDS, key=lambda k: (len(k), k))", "KINDS = {'a', 'b'}"),
    case("out = [k for k in KINDS]; return sorted(out), not out", "KINDS = {'a', 'b'}"),
    case("out = list(KINDS); out.sort(); return out", "KINDS = {'a', 'b'}"),
    case("return x.startswith(tuple(KINDS))", "KINDS = {'a', 'b'}"),
    case("return UPPER[x]", "UPPER = {k: k.upper() for k in {'a', 'b'}}"),
    case("return ORDER[0]", "ORDER = list({'a', 'b'})\nORDER.sort()"),
    case("logger = logging.getLogger(); logger.info(HOME)", "HOME = os.getenv('HOME')"),
    case("self.v = outside_settings.NAME"),
    case("self.v = T['n'] + T.get('n')", "T = {'t': time.time, 'h': os.getenv('H'), 'n': 1}"),
    case("self.v = T['n']", "T = dict(n=1, h=os.getenv('H'))\nT['t'] = time.time()"),
    case("self.v = T[x]()", REGISTRY + "1"),
    case("self.v = C.n", RECORD + "os.getenv('T')\nC = R()"),
    case("self.v = C.n", RECORD + "0\nC = R(t=time.time())"),
    case("self.v = C.n", PLAIN),
    case("self.v = R(1, x)", RECORD + "dataclasses.field(default_factory=time.time)"),
    case("self.v = TABLE[0]", "rng = random.Random(3)\nTABLE = [rng.random() for _ in 'ab']"),
    case("self.v = EPOCH", "EPOCH = datetime.datetime(2020, 1, 1)"),
    case("self.v = os.path.join(x, os.sep)"),
    case("self.v = N", "N = 1\nif __name__ == '__main__':\n    name = sys.argv[1]"),
]  # fmt: skip


@pytest.fixture
def load(tmp_path, monkeypatch):
    def load(source):
        (tmp_path / "outside_settings.py").write_text(SETTINGS)
        (tmp_path / "outside_app.py").write_text(source)
        monkeypatch.syspath_prepend(tmp_path)
        return ReplicatedClass(importlib.import_module("outside_app").App)

    yield load
    del sys.modules["outside_app"], sys.modules["outside_settings"]


@pytest.mark.parametrize("source", REFUSED)
def test_a_value_of_the_process_is_refused(load, source):
    with pytest.raises(InvalidClass, match=r"outside_\w+.py:\d+: App.\w+ .* on each replica"):
        load(source)


@pytest.mark.parametrize("source", ACCEPTED)
def test_a_deterministic_class_is_accepted(load, source):
    assert [*load(source).methods] == ["go"]
