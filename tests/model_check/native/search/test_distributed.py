"""A search spread over workers gives the figures of one that is not, whatever happens to them.

Method: everything with workers that are objects of this process (:mod:`.fake_ray`), with small
boxes, so that they meet all the time; and the same with Ray, on several nodes of a cluster on this
machine, some of whose workers are killed. The second part needs Ray: ``make test-scale``.
"""

from __future__ import annotations

import importlib.util
import os
import signal
import subprocess
import sys
from collections.abc import Iterator, Sequence
from functools import partial
from types import SimpleNamespace
from typing import Any

import pytest
from click.testing import CliRunner

from ballotproof.model_check.answers.progress import format_progress
from ballotproof.model_check.commands.group import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.explore import search
from ballotproof.model_check.explore.property_checks import PropertyChecker
from ballotproof.model_check.explore.search import (
    Exploration,
    Limits,
    Report,
    SearchContext,
    StopReason,
)
from ballotproof.model_check.native.search import distributed, ray_worker
from ballotproof.model_check.native.search.distributed import ClusterOptions, DistributedSearch
from ballotproof.model_check.native.search.ray_connection import NO_TPU, confined_to_this_machine
from ballotproof.spec.lang.errors import UsageError
from ballotproof.spec.lang.model import Model

from .. import fake_ray
from ..fake_ray import FakeRay
from ..kept import native, system_of

NEEDS_RAY = pytest.mark.skipif(
    importlib.util.find_spec("ray") is None, reason="Ray is not installed: make test-scale"
)


@pytest.fixture
def fake(monkeypatch: pytest.MonkeyPatch) -> FakeRay:
    made = FakeRay()
    monkeypatch.setitem(sys.modules, "ray", made)
    return made


def searched(
    identity: str | Model,
    spread: ClusterOptions | None,
    limits: Limits | None = None,
    *,
    symmetric: bool = False,
    report: Report | None = None,
) -> Exploration:
    """By one process, or by workers."""
    model = find_models(identity)[0].model if isinstance(identity, str) else identity
    system = system_of(model)
    selected = None if model.properties is None else set(model.properties)
    return native(
        system,
        PropertyChecker(system, selected, deadlock=model.deadlock),
        SearchContext(limits or Limits(), report=report),
        symmetry=system.symmetry() if symmetric else None,
        make=None if spread is None else partial(DistributedSearch, spread=spread),
    )


def figures(found: Exploration) -> dict[str, Any]:
    return {
        "initial": found.initial,
        "states": found.states,
        "outside": found.outside,
        "transitions": found.transitions,
        "levels": found.levels,
        "depth": found.depth,
        "actions": {
            a: (c.transitions, c.enabled_in, c.discovered) for a, c in found.actions.items()
        },
        "unreached": found.unreached,
        "vacuous": set(found.vacuous),
        "findings": {(f.kind, f.name) for f in found.findings},
        "stopped": found.stopped,
    }


def shortest(found: Exploration) -> list[int]:
    return [len(f.path.steps) for f in found.findings if f.path is not None]


SOUND = (
    "paxos.single_decree/3-acceptors-2-ballots",
    "commit.two_phase/5-resource-managers",
    "raft.ongaro/r2a-2-servers-term-2-log-1",  # a constraint, and an action that never happens
)


@pytest.mark.parametrize("identity", SOUND)
def test_one_two_and_four_workers(fake: FakeRay, identity: str) -> None:
    alone = figures(searched(identity, None))
    for workers in (1, 2, 4):
        assert figures(searched(identity, ClusterOptions(workers, box=64, every_s=0))) == alone, (
            workers
        )
    assert fake.sent


@pytest.mark.parametrize("workers", [1, 3])
def test_the_shortest_counterexample(fake: FakeRay, workers: int) -> None:
    for identity in ("broken.paxos_own_value", "broken.twopc_forgotten_decision"):
        alone = searched(identity, None)
        found = searched(identity, ClusterOptions(workers, box=64))
        assert found.halted
        assert shortest(found) == shortest(alone) != []


def test_symmetry(fake: FakeRay) -> None:
    alone = figures(searched(SOUND[0], None, symmetric=True))
    assert figures(searched(SOUND[0], ClusterOptions(3, box=64), symmetric=True)) == alone
    assert alone["states"] < 3_921
    here = searched("broken.paxos_own_value", None, symmetric=True)
    found = searched("broken.paxos_own_value", ClusterOptions(2, box=64), symmetric=True)
    assert shortest(found) == shortest(here)


@pytest.mark.parametrize("every_s", [0.0, 1e9])
def test_workers_that_are_lost(fake: FakeRay, every_s: float) -> None:
    """In the middle of a level, from time to time; copied at each level, or never."""
    alone = figures(searched(SOUND[0], None))
    spread = ClusterOptions(3, box=64, every_s=every_s)
    rounds = 0

    def lose(actors: Sequence[Any]) -> None:
        nonlocal rounds
        rounds += 1
        if rounds in (5, 12, 18):
            fake.kill(actors[rounds % 3])

    spread.on_round = lose
    assert figures(searched(SOUND[0], spread)) == alone
    assert len(fake.actors) == 3 * 4


def test_workers_that_are_lost_for_ever(fake: FakeRay) -> None:
    spread = ClusterOptions(2)
    spread.on_round = lambda actors: fake.kill(actors[0])
    found = searched(SOUND[0], spread)
    assert found.stopped is StopReason.WORKERS
    assert len(fake.actors) == 2 * 4


@pytest.mark.parametrize(
    ("died_of", "why", "by"),
    [
        (fake_ray.OutOfMemoryError("Task was killed"), StopReason.MEMORY, "Ray has killed workers"),
        (fake_ray.ObjectStoreFullError(), StopReason.MEMORY, "Ray has killed workers"),
        (fake_ray.NodeDiedError("The node has died"), StopReason.WORKERS, "The node has died"),
        (
            fake_ray.ActorUnschedulableError("It is not there"),
            StopReason.WORKERS,
            "It is not there",
        ),
        (fake_ray.RayActorError("One line.\n\tAnd a reason."), StopReason.WORKERS, "And a reason."),
        (fake_ray.RayTaskError(fake_ray.NodeDiedError("Lost")), StopReason.WORKERS, "Lost"),
    ],
)
def test_why_workers_are_lost(fake: FakeRay, died_of: Exception, why: StopReason, by: str) -> None:
    """Once, they are replaced; again and again, it is told what happens to them."""
    spread, left = ClusterOptions(2, box=64), 1

    def lose(actors: Sequence[Any]) -> None:
        nonlocal left
        if left:
            left -= 1
            fake.kill(actors[1], died_of)

    spread.on_round = lose
    assert searched(SOUND[0], spread).states == 3_921
    left = 100
    found = searched(SOUND[0], spread)
    assert found.stopped is why
    assert by in found.stopped_by


def test_what_no_other_worker_can_mend(fake: FakeRay) -> None:
    spread = ClusterOptions(2)
    spread.on_round = lambda actors: fake.kill(actors[0], fake_ray.OutOfDiskError())
    assert searched(SOUND[0], spread).stopped is StopReason.DISK
    spread.on_round = lambda actors: fake.kill(actors[0], fake_ray.RayTaskError(MemoryError()))
    assert searched(SOUND[0], spread).stopped is StopReason.MEMORY
    mistake = fake_ray.RayTaskError(KeyError("ours"))
    spread.on_round = lambda actors: fake.kill(actors[0], mistake)
    with pytest.raises(fake_ray.RayTaskError, match="ours"):
        searched(SOUND[0], spread)


def test_a_busy_cluster_is_waited_for_with_a_word(
    fake: FakeRay, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(distributed, "PATIENCE_S", 0)
    monkeypatch.setattr(search, "REPORT_EVERY_S", 0)
    fake.busy = 3
    said: list[str] = []
    found = searched(
        SOUND[0], ClusterOptions(2), report=lambda so_far: said.append(format_progress(so_far))
    )
    assert said[1].startswith("the cluster is busy: 2 of 2 workers wait for a processor")
    assert "busy" not in said[-1]
    assert found.complete


def test_what_was_sent_is_not_sent_again(fake: FakeRay, monkeypatch: pytest.MonkeyPatch) -> None:
    def received() -> int:
        fake.sent.clear()
        searched(SOUND[0], ClusterOptions(2, box=1 << 12))
        return sum(fake.sent)

    with_filter = received()
    monkeypatch.setattr(ray_worker, "FILTER", 1)
    assert with_filter < 0.85 * received()


def test_limits_and_interruption(fake: FakeRay) -> None:
    found = searched(SOUND[0], ClusterOptions(2, box=64), Limits(states=500))
    assert found.stopped is StopReason.STATES
    assert 500 <= found.states <= 3_921
    found = searched(SOUND[0], ClusterOptions(2), Limits(depth=7))
    assert (found.stopped, found.depth) == (StopReason.DEPTH, 7)
    spread = ClusterOptions(2)
    spread.on_round = lambda actors: signal.raise_signal(signal.SIGINT)
    assert searched(SOUND[0], spread).stopped is StopReason.INTERRUPTED
    assert not any(actor.is_alive for actor in fake.actors)


def test_the_command_without_ray(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "ray", None)
    target = ["check", "paxos.single_decree", "--cluster", "local"]
    result = CliRunner().invoke(main, [*target, "--engine", "native"])
    assert result.exit_code == 64
    assert "pip install 'ballotproof[scale]'" in result.output
    result = CliRunner().invoke(main, target)
    assert result.exit_code == 64
    assert "add --engine native" in result.output
    result = CliRunner().invoke(main, [*target, "--engine", "native", "--checkpoint", "x"])
    assert result.exit_code == 64


@pytest.mark.parametrize(
    ("address", "said"),
    [("local", "Ray does not start on this machine: "), ("auto", "no Ray cluster at auto: ")],
)
def test_a_cluster_that_does_not_start(address: str, said: str) -> None:
    """Ray says so with no class of its own."""

    def init(**_: Any) -> None:
        is_confined = not parts.ray_constants.ENABLE_RAY_CLUSTER and not node.start_api_server()
        assert is_confined == (address == "local")
        raise Exception("The current node timed out")

    node = SimpleNamespace(start_api_server=lambda: "started")
    parts = SimpleNamespace(
        node=SimpleNamespace(Node=node), ray_constants=SimpleNamespace(ENABLE_RAY_CLUSTER=True)
    )
    ray = SimpleNamespace(is_initialized=lambda: False, init=init, _private=parts)
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(sys.modules, "ray", ray)
        with pytest.raises(UsageError, match=f"{said}The current node timed out"):
            searched(SOUND[0], ClusterOptions(2, address))


# ----------------------------------------------------------------------------------- with Ray
@pytest.fixture(scope="module")
def nodes() -> Iterator[None]:
    """A cluster of three nodes on this machine."""
    ray = importlib.import_module("ray")
    cluster_utils = importlib.import_module("ray.cluster_utils")
    small = {"num_cpus": 2, "object_store_memory": 100 << 20, "resources": dict(NO_TPU)}
    with confined_to_this_machine(ray):
        cluster = cluster_utils.Cluster(
            initialize_head=True, head_node_args={**small, "include_dashboard": False}
        )
        for _ in range(2):
            cluster.add_node(**small)
        ray.init(address=cluster.address, log_to_driver=False, logging_level="error")
        yield
        ray.shutdown()
        cluster.shutdown()


@NEEDS_RAY
@pytest.mark.slow
@pytest.mark.filterwarnings("default")
@pytest.mark.usefixtures("nodes")
@pytest.mark.nightly
def test_ray_gives_the_same_figures_on_one_two_and_four_workers() -> None:
    alone = figures(searched(SOUND[0], None))
    for workers in (1, 2, 4):
        assert figures(searched(SOUND[0], ClusterOptions(workers))) == alone, workers
    found = searched("broken.paxos_own_value", ClusterOptions(2), symmetric=True)
    assert shortest(found) == shortest(searched("broken.paxos_own_value", None))


@NEEDS_RAY
@pytest.mark.slow
@pytest.mark.filterwarnings("default")
@pytest.mark.usefixtures("nodes")
@pytest.mark.nightly
def test_a_worker_that_is_killed_is_replaced() -> None:
    """By SIGKILL, in the middle of a level of a model of 185,369 states."""
    ray = importlib.import_module("ray")
    model = find_models("paxos.single_decree/3-acceptors-3-ballots")[0].model
    alone = figures(searched(model, None))
    spread = ClusterOptions(3, every_s=0)
    rounds = 0

    def kill(actors: Sequence[Any]) -> None:
        nonlocal rounds
        rounds += 1
        if rounds == 17:
            os.kill(ray.get(actors[1].process_id.remote()), signal.SIGKILL)

    spread.on_round = kill
    assert figures(searched(model, spread)) == alone
    assert rounds > 17


@NEEDS_RAY
@pytest.mark.slow
@pytest.mark.filterwarnings("default")
@pytest.mark.usefixtures("nodes")
@pytest.mark.nightly
def test_processors_that_others_use_are_left_to_them() -> None:
    """One of six is free."""
    ray = importlib.import_module("ray")
    others = [ray.remote(Idle).options(num_cpus=1).remote() for _ in range(5)]
    ray.get([other.here.remote() for other in others])
    spread = ClusterOptions(address="auto")
    assert searched(SOUND[0], spread).states == 3_921
    assert spread.workers == 1
    for other in others:
        ray.kill(other)


class Idle:
    """Work of others."""

    def here(self) -> bool:
        return True


@NEEDS_RAY
@pytest.mark.slow
@pytest.mark.nightly
def test_workers_killed_for_memory_are_told_as_that() -> None:
    """Ray takes the machine for full at one hundredth."""
    command = [sys.executable, "-m", "ballotproof", "check", SOUND[0], "--no-cache"]
    command += ["--engine", "native", "--cluster", "local", "--workers", "2"]
    told = subprocess.run(
        command,
        env={**os.environ, "RAY_memory_usage_threshold": "0.01"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert told.returncode == 20, told.stderr
    assert "out of memory (Ray has killed workers" in told.stdout
