"""Where the time of a search goes: by function, as ``perf`` sees it, and by thread.

``python -m benchmarks.cycles MODEL`` is the process that perf watches. It names its machine code in
the file in which perf looks for that of programs which compile as they run.
"""

from __future__ import annotations

import os
import re
import shutil
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any
from unittest.mock import patch

from ballotproof.model_check.native.machine import object_code
from ballotproof.model_check.native.search import rounds
from ballotproof.model_check.native.search.store import Shard
from ballotproof.model_check.native.search.thread_pool import ShardThreads

from ..process import run
from ..row import Row, Settings
from .models.shipped import MODELS
from .search import measured

__all__ = ["by_function", "by_thread"]

PARTS = {
    "actions": r"act_.*|apply_action_to_group|list_changing_steps",
    "packing and hashing": r"run|expand_group|unpack_group|make_successor_records|canonical",
    "looking up and storing": (
        r"insert_records|probe_table_for_tag_matches|filter_duplicates|store_new_states"
        r"|store_states_as_keys|try_admit_batch|admit_one_by_one|compare_with_compressed_states"
        r"|compressed_key_equals|sort_records_by_source"
    ),
    "renewing the table": r"rehash|decompress_states|clear_table|sort_level",
    "compressing": r"compress_blocks",
    "properties": r".*",
}
"""The native functions of each part. Inlined functions count where they are called."""


def by_function(settings: Settings) -> list[Row]:
    del settings
    if not (shutil.which("perf") and shutil.which("nm")):
        return [Row("where the cycles go", "not measured: needs perf and nm")]
    rows = []
    for name in ("paxos-4", "two-phase-8", "raft-3x2", "raft-3x3"):
        with tempfile.TemporaryDirectory(prefix="ballotproof-perf-") as folder:
            data = Path(folder, "perf.data")
            told = run(["perf", "record", "-qNo", data, sys.executable, "-m", __name__, name])
            samples = run(["perf", "script", "-i", data, "-F", "ip,sym,dso"]).output
        Path(told.output.splitlines()[-1]).unlink()
        shares = Counter(
            next(part for part, names in PARTS.items() if re.fullmatch(names, function))
            for function in re.findall(r"([\w.]+) \(/tmp/perf-\d+\.map\)", samples)
        )
        said = ", ".join(f"{x} {100 * shares[x] / shares.total():.0f} %" for x in PARTS)
        rows.append(Row(f"{name}: where the cycles of the machine code go", said))
    return rows


def by_thread(settings: Settings) -> list[Row]:
    """What threads would gain with a processor each: every phase takes the CPU time of its slowest
    shard, and what lies between phases is serial. Shards take turns here, so nothing is said of
    what they would cost each other in memory, or in waiting for Python."""
    del settings
    phases: list[list[float]] = []

    def timed(_: ShardThreads, task: Callable[[Any], Any], items: Sequence[Any]) -> list[Any]:
        results = []
        phases.append([])
        for item in items:
            start_s = time.thread_time()
            results.append(task(item))
            phases[-1].append(time.thread_time() - start_s)
        return results

    def each_its_own(shards: Sequence[Shard], team: ShardThreads) -> object:
        """Taking turns, the first would be done first, and freeze for all."""
        return team.run_each(Shard.expand, shards)

    rows = []
    alone_s = measured(MODELS["paxos-4x4"], 1, False, "all").search_s
    for threads in (2, 8, 64):
        phases.clear()
        with (
            patch.object(ShardThreads, "run_each", timed),
            patch.object(rounds, "_expand_in_parallel", each_its_own),
        ):
            all_s = measured(MODELS["paxos-4x4"], threads, False, "all").search_s
        serial_s = all_s - sum(map(sum, phases))
        gain = alone_s / (serial_s + sum(map(max, phases)))
        said = (
            f"work {all_s / alone_s:.2f} times that of one, {100 * serial_s / all_s:.1f} % serial"
        )
        what = f"Paxos (paxos-4x4), {threads} threads over one, computed from CPU times"
        rows.append(Row(what, f"{gain:.2f} times; {said}, {len(phases)} phases"))
    return rows


def main() -> None:
    names = Path(f"/tmp/perf-{os.getpid()}.map")
    load = object_code.load_object

    def named(code: bytes, imports: dict[str, int]) -> Any:
        engine = load(code, imports)
        with tempfile.NamedTemporaryFile() as file:
            Path(file.name).write_bytes(code)
            found = re.findall(r"(\w+) (\w+) [tT] ([\w.]+)", run(["nm", "-S", file.name]).output)
        shift = engine.get_function_address("run") - next(
            int(x[0], 16) for x in found if x[2] == "run"
        )
        lines = (f"{int(at, 16) + shift:x} {size} {name}\n" for at, size, name in found)
        names.write_text("".join(lines), encoding="ascii")
        return engine

    with patch.object(object_code, "load_object", named):
        measured(MODELS[sys.argv[1]], 1, False, "all")
    print(names)


if __name__ == "__main__":
    main()
