"""Our answers held against etcd's: those that it once gave, and those of a running one."""

import json
import os
import shutil
from contextlib import closing, suppress
from pathlib import Path

import pytest

from ballotproof.impl.cluster.gateway import kv, large_responses
from ballotproof.impl.cluster.gateway.request_dispatch import PATHS
from ballotproof.impl.host.simulator.cluster import SimulatedCluster
from benchmarks.serving.servers import Etcd

from .script import FIXED, Drawn, compared

RECORDED = Path(__file__).parents[2] / "data" / "etcd_gateway" / "answers.ndjson"


def differences(exchanges):
    """Each request goes to the next of three servers."""
    world, tokens, found = SimulatedCluster(), {}, []
    for n, (user, path, request, theirs) in enumerate(exchanges):
        reply = world.ask(n % 3, path, request, tokens.get(user, user))
        world.run_until(lambda reply=reply: reply.status)
        reply.closed = True
        if "token" in reply.parts[0]:
            tokens[request["name"]] = reply.parts[0]["token"]
        ours = compared(path, reply.status, reply.parts)
        if ours != theirs:
            found.append(f"{n} {user} {path} {request}\n  etcd {theirs}\n  ours {ours}")
    return found


def asked_of_etcd(folder, seed, count):
    drawn, tokens = Drawn(seed), {}
    with Etcd(folder, 1) as etcd, closing(etcd.client(0).connect()) as connection:
        for n in range(count + len(FIXED)):
            user, path, request = drawn.request() if n < count else FIXED[n - count]
            headers = {"Authorization": tokens.get(user, user)} if user else {}
            connection.request("POST", f"/v3/{path}", json.dumps(request), headers)
            connection.sock.settimeout(60)
            response, parts = connection.getresponse(), []
            if path == "watch":  # etcd serves watches of the past ten times a second
                connection.sock.settimeout(0.5)
                with suppress(TimeoutError):
                    parts.extend(map(json.loads, response))
                connection.close()
            else:
                parts = [json.loads(response.read())]
            if "token" in parts[0]:
                tokens[request["name"]] = parts[0]["token"]
            if (path, response.status) == ("kv/compaction", 200):
                drawn.compacted = request["revision"]
            drawn.revision = int(parts[0].get("header", {}).get("revision", drawn.revision))
            # For a failed precondition, Debian's build of 3.4.23 sends 412, and 3.4.16 sends 400.
            status = 400 if response.status == 412 else response.status
            yield user, path, request, compared(path, status, parts)


@pytest.mark.parametrize("way", ["as usual", "every answer poured, and every put a task"])
def test_answers_are_those_that_etcd_gave(way, monkeypatch):
    if way != "as usual":
        monkeypatch.setattr(large_responses, "PIECE_BYTES", 100)
        monkeypatch.setattr(kv, "parse_fast_path_put", lambda _: None)
    exchanges = [json.loads(line) for line in RECORDED.read_text().splitlines()]
    assert len(exchanges) == 600 + len(FIXED)
    assert not (found := differences(exchanges)), "\n".join(found[:8])


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("etcd"), reason="there is no etcd (3.4) on the PATH")
@pytest.mark.parametrize(("seed", "count"), [(0, 600), (1, 5000), (2, 5000)])
@pytest.mark.nightly
def test_answers_are_those_of_a_running_etcd(tmp_path, seed, count):
    exchanges = list(asked_of_etcd(tmp_path, seed, count))
    text = "".join(json.dumps(x, separators=(",", ":")) + "\n" for x in exchanges)
    (
        RECORDED if os.environ.get("UPDATE_GOLDEN") and not seed else tmp_path / RECORDED.name
    ).write_text(text)
    assert not (found := differences(exchanges)), "\n".join(found[:8])


def test_an_unknown_path_is_not_found():
    world = SimulatedCluster(1)
    reply = world.ask(0, "kv/putt", {})
    world.run_until(lambda: reply.status)
    assert reply.status == 404


ODD = [None, True, -1, -(2**63), 2**63 - 1, 2**70, 1.5, "", "?", "\ud800", "A" * 6000, [], [[]], {}]


def test_no_request_is_answered_with_an_internal_error():
    drawn, world = Drawn(3), SimulatedCluster(1)
    paths = sorted(x[4:] for x in PATHS if x.startswith("/v3/") and "auth/user" not in x)

    def spoilt(x):
        if drawn.random() < 0.15:
            return drawn.choice(ODD)
        if isinstance(x, dict):
            return {name: spoilt(value) for name, value in x.items()}
        return list(map(spoilt, x)) if isinstance(x, list) else x

    statuses = set()
    for _ in range(2500):
        _, path, request = drawn.request()
        path = drawn.choice(paths) if drawn.random() < 0.3 else path
        body = json.dumps(spoilt(request)).encode()
        if drawn.random() < 0.1:
            body = body[: drawn.randint(0, len(body))] + drawn.choice([b"", b'\xff"}', b"[" * 5000])
        reply = world.ask(0, path, body)
        world.run_until(lambda reply=reply: reply.status)
        assert reply.status not in (500, 503), (path, body[:300], reply.parts)
        reply.closed = True
        statuses.add(reply.status)
    assert statuses == {200, 400, 404, 501}
