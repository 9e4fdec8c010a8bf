"""Folders of `run`, around the thresholds of `impl/host/live` and `impl/host/nodes`."""

import io
import json
import zlib
from contextlib import redirect_stderr

from ballotproof.running import LocalCluster

from .common import PATIENCE_S, SAMPLES, expect, free_port, random_text

SHAPES = [
    "impl.raft-60",  # a client opens a session again after 64 calls
    "impl.raft-70",
    "impl.paxos.multi-480",  # a snapshot after 500 entries
    "impl.paxos.multi-520",
    "journal-3000",  # a patch compares blocks of 4,096 characters
    "journal-6000",
    "journal-5000000",  # a snapshot after 4 MiB
]
NAMES = [f"key {n}" for n in range(12)]
JOURNAL = str(SAMPLES / "journal.py")


def append(cluster, text, count):
    return cluster.request({"is": "Append", "text": text, "count": count})


def write(folder, shape, rng, kills):
    target, _, size = shape.partition("-")
    (folder / "target").write_text(target, encoding="utf-8")
    with open_cluster(folder) as cluster:
        if target == "journal":
            lines, counts, length = [], {}, min(int(size) // 20, 10_000)
            for _ in range(10):
                text, count = random_text(rng, length), int(size) // length // 10
                append(cluster, text, count)
                lines += [text] * count
                counts[text[:8]] = len(lines)
            expect(folder, zlib.crc32(repr((lines, sorted(counts.items()))).encode()))
        else:
            model = dict.fromkeys(NAMES)
            for _ in range(int(size)):
                name, length = rng.choice(NAMES), rng.choice([1, 10, 10, 10, 16_000])
                model[name] = random_text(rng, length)
                cluster.put(name, model[name])
            expect(folder, model)
        if kills:
            cluster.kill("s1")


def open_cluster(folder):
    target = (folder / "target").read_text(encoding="utf-8")
    target = JOURNAL if target == "journal" else target
    with redirect_stderr(io.StringIO()):  # the warnings that the checker cannot translate it
        return LocalCluster(target, 1, folder / "run", insecure=True, timeout=PATIENCE_S)


def read(folder):
    file = folder / "run" / "cluster.json"
    settings = json.loads(file.read_bytes()) | {"ports": [free_port()]}
    file.write_text(json.dumps(settings), encoding="utf-8")
    with open_cluster(folder) as cluster:
        if cluster.target == JOURNAL:
            contents = append(cluster, "", 0)
            assert append(cluster, "new", 1) != contents
        else:
            contents = {name: cluster.get(name) for name in NAMES}
            cluster.put("new", "new")
            assert cluster.get("new") == "new"
    return contents
