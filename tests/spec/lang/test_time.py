"""Time in the cluster model: clocks, drift and delays, in the engines and in the host."""

import json
import time
from dataclasses import replace

import pytest

from ballotproof.model_check.frontend.read import read
from ballotproof.running import LocalCluster
from ballotproof.spec.lang.errors import SpecError
from ballotproof.spec.nodes import lease

from ...agree.two_engines import compare, loaded
from ...docs.command import run_here
from .nodes import timed_lease

FRAME = """
import random
from ballotproof import *
from ballotproof import Cluster, Node
class Id(Sort): pass
class N(Node[Id, int, int]):
    {limits}
    now: int = 0
    fired: int = 0
    def on_start(self) -> None:
        self.set_timer("t", {delay})
    def on_timeout(self, timer: str) -> None:
        self.fired = self.now
        self.output(self.now)
    def on_request(self, request: bool) -> None:
        self.output(self.now)
class C(Cluster[N]):
    request = None
    @invariant
    def fine(self) -> bool:
        return all({claim} for n in Id)
CONSTANTS = {{"ticks_ms": frozenset({{100}}), "max_time_ms": 600}}
MODELS = [Model(name="m", protocol=C, sizes={{Id: 1}}, constants=CONSTANTS)]
"""
DRIFT, PAUSE = "max_drift_percent = 10", "max_drift_percent = 10; max_pause_ms = 30"
IN_TIME = "self.nodes[n].fired > 0 or self.nodes[n].now <= {}"
CONTRACT = {
    "not early": (DRIFT, 200, "all(x >= 200 for _, x in self.outputs)", True),
    "at its delay": (DRIFT, 200, "self.nodes[n].fired != 200", False),
    "arbitrarily late": (DRIFT, 200, IN_TIME.format(500), False),
    "not late": (PAUSE, 200, IN_TIME.format(430), True),
    "at its deadline": (PAUSE, 200, IN_TIME.format(429), False),
    "bounded drift": (DRIFT, 200, "10 * self.nodes[n].now <= 11 * self.time_ms", True),
    "drift": (DRIFT, 200, "self.nodes[n].now <= self.time_ms", False),
    "a clock begins again": (DRIFT, 200, "self.nodes[n].now > 0 or not self.outputs", False),
    "a short timer does not stop time": (PAUSE, 20, "self.nodes[n].now < 100", False),
    "a node can stay down": (PAUSE, 200, "self.started[n] or not self.outputs", False),
}


def text(limits=DRIFT, delay=200, claim="True"):
    return FRAME.format(limits=limits, delay=delay, claim=claim)


@pytest.mark.parametrize(("limits", "delay", "claim", "holds"), CONTRACT.values(), ids=CONTRACT)
def test_the_model_has_exactly_the_timing_of_the_contract(limits, delay, claim, holds):
    with loaded(text(limits, delay, claim)) as (model,):
        found = compare(model, states=150)
    assert (found.broken, found.codes) == (set() if holds else {"fine"}, set())


@pytest.mark.parametrize("model", [timed_lease.MODELS[0], lease.MODELS[0]], ids=["timers", "clock"])
def test_the_translation_agrees_with_plain_python(model):
    found = compare(replace(model, sizes=dict.fromkeys(model.sizes, 2)), states=100)
    assert (found.broken, found.codes) == (set(), set())


@pytest.mark.parametrize(
    ("limits", "delay", "message"),
    [
        ("max_pause_ms = 5", 200, "add `max_drift_percent"),
        ("max_drift_percent = 0.5", 200, "whole number"),
        ("max_drift_percent: int = 5", 200, "without a type"),
        (DRIFT, "random.randint(1, 9)", "draws a delay"),
    ],
)
def test_a_wrong_declaration_is_refused(limits, delay, message):
    with pytest.raises(SpecError, match=message), loaded(text(limits, delay)) as (model,):
        read(model.protocol, model)


@pytest.mark.slow
@pytest.mark.parametrize(("least", "proved"), [(200, True), (201, False)])
def test_a_proof_reads_the_timers(least, proved, tmp_path):
    lemma = f"""
from dataclasses import replace
class P(C):
    @invariant
    def waiting(self) -> bool:
        return all(
            self.started[n] and self.nodes[n].now >= 0 and (
                self.nodes[n].now >= {least}
                or any(a == n and u == t and self.nodes[n].now + ms >= {least}
                       for a, u, ms in self.waits)
            )
            for n, t in self.timers
        ) and all(self.nodes[n].now >= 0 for n in Id)
PROOFS = [Proof(name="p", protocol=P, of=C, instances=[replace(MODELS[0], protocol=P)])]
"""
    source = text(PAUSE, claim=f"all(x >= {least} for _, x in self.outputs)") + lemma
    (tmp_path / "timed.py").write_text(source, "utf-8")
    code, said = run_here(["prove", "timed.py", "--jobs", "1"], tmp_path)
    assert (code == 0) == proved, said


@pytest.mark.slow
def test_a_running_node_follows_the_model_and_an_early_timer_would_not(tmp_path):
    (file := tmp_path / "timed.py").write_text(text().replace("    request = None\n", ""), "utf-8")
    with LocalCluster(file, 1, tmp_path / "data", trace=True) as cluster:
        for _ in range(2):
            while not cluster.outputs("s1"):
                time.sleep(0.05)
            assert 200 <= cluster.outputs("s1")[0] <= cluster.request(True)
            cluster.kill("s1")
            cluster.start("s1")
    (trace,) = cluster.traces
    code, said = run_here(["conform", str(trace)], tmp_path)
    assert code == 0, said
    lines = [*map(json.loads, trace.read_text("utf-8").splitlines())]
    at = next(i for i, x in enumerate(lines) if x.get("step") == "timeout")
    lines[at - 1]["with"]["ms"] = 199
    del lines[at]["state"], lines[at + 1 :]
    trace.write_text("".join(f"{json.dumps(x)}\n" for x in lines), "utf-8")
    code, said = run_here(["conform", str(trace)], tmp_path)
    assert (code, "timeout" in said) == (12, True), said
