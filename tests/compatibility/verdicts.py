"""The verdicts of a release on a quick sample of `tests/data`.

``python -m tests.compatibility.verdicts`` prints them, as `version_7/verdicts.json` has them.
"""

import json
import shutil
import tempfile
from contextlib import chdir

from .samples import DATA, run

QUICK = "--effort 0.2 --jobs 1"
COMMANDS = (
    *(f"check stages/{x}.py {QUICK} --strict" for x in ("half_own_requests", "permits")),
    *(f"check stages/{x}.py {QUICK}" for x in ("own_variant", "figure8_models")),
    f"check deep_bugs/raft_duplicate_votes.py {QUICK}",
    f"check deep_bugs/paxos_small_phase_2.py {QUICK}",
    f"check deep_bugs/own_three_phase_commit.py {QUICK}",
    f"check base_bugs/accept_no_promise_bug.py {QUICK}",
    f"check base_bugs/empty_log_term_fix.py {QUICK}",
    "prove stages/figure8.py --jobs 1 --no-cache",
    "sweep deep_bugs/paxos_small_phase_2.py --time 1h",
)


def verdict_of(command, folder):
    """Return the exit code of a command, and the properties that it reports as violated."""
    name = command.split()[1].partition("/")[0]
    shutil.copytree(DATA / name, f"{folder}/{name}")
    with chdir(folder):
        done = run(f"{command} --json")
    models = json.loads(done.stdout).get("models", ()) if command.startswith("check") else ()
    return [done.exit_code, *sorted({y["name"] for x in models for y in x["violations"]})]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as top:
        found = {x: verdict_of(x, f"{top}/{i}") for i, x in enumerate(COMMANDS)}
    print(json.dumps(found, indent=1))
