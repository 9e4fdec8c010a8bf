"""A search with workers against one without: the same calls, results, work and report."""

import multiprocessing
import re
import sys
from concurrent.futures import BrokenExecutor, ProcessPoolExecutor, wait
from functools import partial
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from ballotproof.model_check.checking.languages import node_code, python
from ballotproof.model_check.cli import main
from ballotproof.model_check.explore import search as any_search
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import RuntimeErrorFound, SearchContext
from ballotproof.model_check.nodes import call_worker, prefetching
from ballotproof.model_check.nodes import search as reduced
from ballotproof.model_check.nodes.brief_search import BriefSearch
from ballotproof.model_check.nodes.handlers import Handlers
from ballotproof.model_check.nodes.kernel import load_kernel
from ballotproof.model_check.nodes.loading import tabulate
from ballotproof.model_check.support.worker_pool import can_fork

from .differential import generate_model
from .generated_nodes import LAYERED

pytestmark = [pytest.mark.critical, pytest.mark.skipif(not can_fork(), reason="needs fork")]

TEXT = """
import enum, msgspec, time
from msgspec.structs import replace
from ballotproof import Cluster, Const, Model, Node, Sort, invariant
class Id(Sort): ...
class Mood(enum.Enum):
    CALM = 1
class State(msgspec.Struct, frozen=True):
    a: int = 0
    b: int = 0
    c: object = None
    d: object = Mood.CALM
    e: object = (b"", 1.5, frozenset({True}))
    f: int = 0
class Peer(Node[Id, int]):
    size = Const[int]()
    s: State = State()
    seen: object = None
    def on_start(self) -> None:
        for n in range(3): self.send(self.me, n)
    def on_message(self, sender: Id, message: int) -> None:
        s = self.s
        if message == 0: self.s = replace(s, a=(s.a + 1) % self.size, c=sender)
        elif message == 1: self.s = replace(s, b=(s.a + s.b) % self.size)
        else:
            self.seen = {"sum": [(s.a * s.b + bool(self.seen)) % 3]}
            if (s.a, s.b) == (9, 8): pass
class Whole(Cluster[Peer]):
    @invariant
    def safe(self) -> bool: return all(x.seen != {} for x in self.nodes.values())
MODELS = [Model(name="one", protocol=Whole, sizes={Id: 1}, constants={"size": 2})]
"""


@pytest.fixture
def log(monkeypatch):
    """Start the completion and its workers at once, and list each call that a search learns."""
    log = SimpleNamespace(calls=[], used=0)
    learn, close = Handlers._learn, prefetching.Prefetcher.close

    def learn_and_log(handlers, fields, given):
        found = learn(handlers, fields, given)
        effects = [x._replace(error=str(x.error), choices=repr(x.choices)) for x in found]
        log.calls.append((fields, given, effects, [*dict.fromkeys(handlers.nodes.reads)]))
        return found

    def close_and_log(prefetcher):
        log.used += prefetcher.used
        close(prefetcher)

    monkeypatch.setattr(Handlers, "_learn", learn_and_log)
    monkeypatch.setattr(prefetching.Prefetcher, "close", close_and_log)
    monkeypatch.setattr(prefetching, "PATIENCE_S", 300)
    monkeypatch.setattr(node_code, "SMALL_STATES", 1)
    monkeypatch.setattr(reduced, "CALLS_ALONE", 0)
    monkeypatch.setattr(reduced, "TURN", 300)
    monkeypatch.setattr(reduced, "SHARED", 10)
    monkeypatch.setattr(reduced.ReducedSearch, "head_start", 0)
    return log


def search_generated(model, log, workers, *, is_translated):
    log.calls = []
    with model.universe() as universe:
        system = tabulate(model, universe, is_translated=is_translated)
        context = SearchContext(keep_going=True)
        search = BriefSearch(system, PropertyChecker(system), context, load_kernel())
        search.start_workers = partial(call_worker.fork_workers, workers)
        search.most_work = 60_000
        with system.graph.checks.applying():
            try:
                found = search.run()
            except RuntimeErrorFound as error:
                return str(error.error), log.calls
    return found.states, [x.name for x in found.findings], search._work(), log.calls


def test_generated_classes_take_the_same_course(log, tmp_path):
    for seed in (*range(8), *range(LAYERED, LAYERED + 4)):
        model = generate_model(seed, tmp_path, draws=seed % 2 == 0)
        search = partial(search_generated, model, log, is_translated=seed % 2 == 0)
        assert search(1 + (seed % 3 == 0)) == search(0), seed
    assert log.used > 10


@pytest.fixture
def check(log, tmp_path):
    def run(*flags, rare="pass"):
        (file := tmp_path / "prefetched.py").write_text(TEXT.replace("pass", rare))
        log.calls = []
        result = CliRunner().invoke(main, ["check", str(file), "--const=size=11", *flags])
        return (
            result.exit_code,
            re.sub(r"[\d.]+ m?s\b|[\d,]+ states/s|.*ballotproof .*", "", result.stdout),
            log.calls,
        )

    return run


@pytest.mark.parametrize(
    ("rare", "code"),
    [("pass", 0), ("self.seen = {}", 12), ("1 / 0", 65), ("time.time()", 65), ("Peer.x = 1", 65)],
)
def test_a_rare_call_has_its_verdict(check, log, rare, code):
    alone = check("--threads=1", rare=rare)
    assert (alone[0], log.used) == (code, 0)
    assert check("--threads=2", rare=rare) == alone
    assert log.used


def test_the_look_for_unbounded_growth_leaves_the_course_as_it_is(check, monkeypatch):
    monkeypatch.setattr(python, "LOOK_S", 0)
    monkeypatch.setattr(any_search, "REPORT_EVERY_S", 0)
    monkeypatch.setattr(node_code, "GROWTH_S", 300)
    monkeypatch.setattr(node_code, "search_within_budget", lambda *_, **__: None)
    early = check("--threads=1")
    monkeypatch.setattr(python, "LOOK_S", 1e9)
    assert early == check("--threads=1")


def test_a_killed_worker_loses_nothing(check, log, monkeypatch):
    submit, links = call_worker.ForkedLink.submit, []

    def submit_and_kill(link, job):
        links.append(link)
        if len(links) == 8:
            next(iter(link._pool._processes.values())).kill()
        return submit(link, job)

    monkeypatch.setattr(call_worker.ForkedLink, "submit", submit_and_kill)
    assert check("--threads=3") == check("--threads=1")
    assert links[7] not in links[-3:]


def test_the_check_starts_again_if_a_worker_disagrees(check, monkeypatch):
    monkeypatch.setattr(call_worker, "outline_of", lambda *_: ((), ()))
    (code, said, calls), (*_, alone) = check("--threads=2"), check("--threads=1")
    assert (code, "searched again in one process" in said) == (0, True)
    assert calls[-len(alone) :] == alone


ACTOR = "import sys; sys.actor = cls(plan)"


@pytest.fixture
def ray(monkeypatch):
    """Ray with one actor in a new interpreter, which inherits no table, class or hash."""
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool:

        def call(name, *given):
            return pool.submit(eval, f"__import__('sys').actor.{name}(*given)", {"given": given})

        def start(cls, plan):
            ray.before_start()
            pool.submit(exec, ACTOR, {"cls": cls, "plan": plan})
            methods = {x: SimpleNamespace(remote=partial(call, x)) for x in ("load", "run")}
            return SimpleNamespace(**methods)

        ray = SimpleNamespace(
            before_start=lambda: None,
            is_initialized=lambda: True,
            remote=lambda x: SimpleNamespace(
                options=lambda **_: SimpleNamespace(remote=partial(start, x))
            ),
            wait=lambda x, **_: wait(x),
            get=lambda refs: [x.result() for x in refs],
            kill=lambda _: None,
            exceptions=SimpleNamespace(RayError=BrokenExecutor),
        )
        monkeypatch.setitem(sys.modules, "ray", ray)
        yield ray


def test_a_cluster_keeps_the_reductions(check, log, ray):
    assert check("--cluster=local", "--workers=1") == check("--threads=1")
    assert log.used > 50


def test_a_worker_with_another_text_is_refused(check, ray, tmp_path):
    ray.before_start = lambda: (tmp_path / "prefetched.py").write_text(TEXT.replace("% 3", "% 40"))
    code, _, calls = check("--cluster=local", "--workers=1")
    assert (code, bool(calls)) == (64, True)
