"""Real servers use every feature of Raft, and balance themselves, while clients write. What clients
saw is judged, and the traces conform. With ``-s`` the counts are printed."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import msgspec
import pytest

from benchmarks.serving.cluster import counted
from benchmarks.serving.cost import CASES, cost
from benchmarks.serving.servers import Ours, eventually

from .clients import Clients

pytestmark = [pytest.mark.slow, pytest.mark.nightly]


def test_ranges_split_move_and_merge_under_load(tmp_path):
    tables = "[raft]\nbalance_ms = 2000\nsplit_requests = 50\n"
    with Ours(tmp_path, tables=tables, trace=True) as cluster, ThreadPoolExecutor(12) as pool:
        clients = Clients(cluster, 1)

        def ranges():
            return cluster.client(0).ask("ranges/list")["ranges"]

        running = clients.started(pool, [0, 1, 2] * 2)
        try:
            eventually(lambda: len({x["leader"] for x in ranges() if "leader" in x}) > 1)
            print(ranges())
        finally:
            clients.over.set()
        assert not any(x.result() for x in running)
        eventually(lambda: len(ranges()) == 1)
        print(clients.judged(range(3)))
    print(taken := clients.conformed())
    assert {"adopt", "drop", "answer", "execute"} <= taken.keys()


def test_members_change_and_a_leader_stops_while_clients_write(tmp_path):
    tables = (
        "[raft]\nlease_reads = true\nsnapshot_entries = 10\nkeep_entries = 2\nchunk_bytes = 200\n"
    )
    with Ours(tmp_path, 3, tables, spare=1, trace=True) as cluster, ThreadPoolExecutor(6) as pool:
        clients, ask = Clients(cluster, 2), cluster.client(1).ask
        running = clients.started(pool, range(3))
        try:
            eventually(lambda: clients.workload.done > 60)
            ask(
                "cluster/member/add",
                peerURLs=[f"https://{cluster.addresses[3][1]}"],
                isLearner=True,
            )
            cluster.start(3, "--new")
            eventually(lambda: ask("cluster/member/promote", ID=4))
            eventually(lambda: ask("cluster/member/remove", ID=1))
            assert cluster.processes[0].wait(120) == 0
            cluster.kill(0)
            leader = cluster.leader()
            cluster.processes[leader].terminate()
            assert cluster.processes[leader].wait(120) == 0
            cluster.start(leader)
            cluster.ready(leader)
        finally:
            clients.over.set()
        assert not any(x.result() for x in running)
        print(clients.judged([1, 2, 3]))
    print(taken := clients.conformed())
    assert taken.keys() >= {
        "handle_pre_vote_reply", "check_quorum", "take_by_lease", "answer", "execute",
        "take_snapshot", "handle_part", "handle_install_snapshot", "handle_timeout_now",
    }  # fmt: skip


def test_a_value_travels_as_often_as_the_specification_says(tmp_path):
    size, writes = 100_000, 20
    body = msgspec.json.encode({"key": b"a", "value": bytes(size)})
    with Ours(tmp_path, tables="[raft]\nheartbeat_ms = 1000\nelection_ms = 3000\n") as cluster:
        with closing(cluster.client(cluster.leader()).connect()) as connection:
            before = counted(cluster)
            for _ in range(writes):
                connection.request("POST", "/v3/kv/put", body)
                assert b"revision" in connection.getresponse().read()
        sent = (counted(cluster) - before)["ballotproof_sent_bytes_total"] / writes
    *_, said = cost(next(x for x in CASES if x.what == "a commit with all options"), 3, size)
    print(sent, said)
    assert sent == pytest.approx(said, rel=0.1)
