"""The supervisor of `serve --nodes`, with stand-ins for the server processes."""

from types import SimpleNamespace

import pytest

from ballotproof.cluster_commands import read_config
from ballotproof.impl.host.cluster import local_cluster
from ballotproof.impl.host.cluster.client import RequestFailed
from benchmarks.serving.servers import Ours


def supervise_with_a_failing_server(tmp_path, monkeypatch, *, outdated):
    """The third server exits with an error at once, and the others when the cluster is ready."""
    configs = {file: read_config(file) for file in Ours(tmp_path, 3).files}
    failing, said = list(configs)[2], []
    if outdated:
        configs[failing].data.mkdir(exist_ok=True)
        configs[failing].stale_data_marker_path.touch()

    def spawn(file, log):
        log.write_text("Error: the disk is full\n")
        code = 1 if file == failing else 0
        return SimpleNamespace(
            pid=0,
            returncode=code,
            poll=lambda: code if code or "ready" in said else None,
            terminate=lambda: None,
            wait=lambda _: None,
        )

    monkeypatch.setattr(local_cluster, "spawn_server", spawn)
    monkeypatch.setattr(local_cluster, "_is_healthy", lambda *_: True)
    monkeypatch.setattr(local_cluster.signal, "signal", lambda *_: None)
    local_cluster.run_server_processes(configs, None, said.append, lambda _: "ready")
    return said


def test_a_server_on_an_older_copy_does_not_stop_the_others(tmp_path, monkeypatch):
    said = supervise_with_a_failing_server(tmp_path, monkeypatch, outdated=True)
    assert "ready" in said
    assert sum(line.startswith("s3 has ended, because its data") for line in said) == 1


def test_any_other_failure_at_the_start_is_reported_once(tmp_path, monkeypatch):
    with pytest.raises(RequestFailed, match=r"^the disk is full$"):
        supervise_with_a_failing_server(tmp_path, monkeypatch, outdated=False)
