"""A shard that is sent to a worker as JSON gives what it gives here. Ray is replaced by calls."""

from functools import partial
from types import SimpleNamespace

from click.testing import CliRunner

from ballotproof.model_check.cli import main
from ballotproof.model_check.discovery.discover import find_models
from ballotproof.model_check.rounds.campaign import Campaign
from ballotproof.model_check.sweep import rounds_on_ray

from ..runs.test_node_growth import TEXT


def test_workers_find_the_same_run(tmp_path, monkeypatch):
    ray = SimpleNamespace(remote=lambda f: SimpleNamespace(remote=f), get=bytes, cancel=bytes)
    monkeypatch.setattr(rounds_on_ray, "connect_to_ray", lambda _: ray)
    (file := tmp_path / "on_workers.py").write_text(TEXT, "utf-8")
    found = find_models(str(file))
    spread = partial(rounds_on_ray.spread_over_ray, rounds_on_ray.ClusterOptions(2), found)
    here, there = (Campaign([found[0].model], is_translated=True) for _ in range(2))
    assert there.run(0.1, spread).failure.script == here.run(0.1).failure.script
    assert there.sampling.steps == here.sampling.steps

    asked = []
    monkeypatch.setattr(rounds_on_ray, "connect_to_ray", lambda x: asked.append(x.address) or ray)
    result = CliRunner().invoke(main, ["check", str(file), "--cluster", "local", "--effort", "0.1"])
    assert (result.exit_code, asked) == (12, ["local"])
