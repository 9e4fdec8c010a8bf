"""The histories that are judged beside Porcupine are what they are said to be."""

from __future__ import annotations

from pathlib import Path
from random import Random

from ballotproof.model_check.observed.history.linearize import Linearizable, linearize
from ballotproof.model_check.observed.history.objects import KEY_VALUE
from ballotproof.model_check.observed.history.operation import Operation
from ballotproof.model_check.observed.history.read import read_history
from benchmarks.recordings.histories import write_history
from benchmarks.recordings.porcupine import public_histories


def test_histories_of_a_store_and_spoiled_ones(tmp_path: Path) -> None:
    file = tmp_path / "drawn.ndjson"
    fits = []
    for lies in (0, 2):
        for seed in range(5):
            write_history(file, Random(seed), 200, clients=5, keys=2, values=1000, lies=lies)
            history = read_history(file)
            assert (len(history), len(history.clients)) == (200, 5)
            fits.append(isinstance(linearize(history, KEY_VALUE), Linearizable))
    assert fits[:5] == [True] * 5
    assert not all(fits[5:])


def test_public_histories_are_read(tmp_path: Path) -> None:
    """Both kinds of lines, as they stand in the files. Nobody knows what became of a timeout."""
    data = tmp_path / "test_data"
    data.mkdir()
    (data / "etcd.log").write_text(
        "INFO  jepsen.util - 0\t:invoke\t:cas\t[3 1]\n"
        "INFO  jepsen.util - 1\t:invoke\t:write\t4\n"
        "INFO  jepsen.util - 0\t:fail\t:cas\t[3 1]\n"
        "INFO  jepsen.util - 1\t:info\t:write\t:timed-out\n"
        "INFO  jepsen.util - 0\t:invoke\t:read\tnil\n"
        "INFO  jepsen.util - 0\t:fail\t:read\t:timed-out\n"
    )
    (data / "kv.txt").write_text(
        '{:process 9, :type :invoke, :f :append, :key "0", :value "x"}\n'
        '{:process 9, :type :ok, :f :append, :key "0", :value "x"}\n'
        '{:process 9, :type :invoke, :f :get, :key "0", :value nil}\n'
        '{:process 9, :type :ok, :f :get, :key "0", :value "x"}\n'
    )
    etcd, store = map(read_history, public_histories(tmp_path, tmp_path))
    assert list(etcd) == [
        Operation(0, "cas", (3, 1), 1, 3, False),
        Operation(1, "write", 4, 2),
    ]
    assert [str(op) for op in store] == ['append("0", x)', 'read("0") = x']
