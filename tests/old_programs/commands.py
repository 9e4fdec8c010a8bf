"""Run a variant on one node until it has applied 1,000 commands: ``commands.py FILE``.

Earlier releases run this file too, so it uses only public names.
"""

import re
import sys
import tempfile
import time

from ballotproof.running import LocalCluster

COMMANDS, BATCH = 1000, 50
PATIENCE_S, RETRY_S = 10, 1


def apply_commands(cluster):
    """Return how many are applied. The node ignores commands until it leads.

    A running sort has only 100 values, so commands repeat, and are told apart by their positions.
    """
    applied, progress_s, (name,) = set(), time.monotonic(), cluster.names
    while len(applied) < COMMANDS and time.monotonic() < progress_s + PATIENCE_S:
        before = len(applied)
        for n in range(BATCH):
            cluster.submit({"is": "Submit", "command": f"c{n + 1}"}, name)
        retry_s = time.monotonic() + RETRY_S
        while len(applied) < before + BATCH and time.monotonic() < retry_s:
            time.sleep(0.05)
            applied |= {x for x in map(str, cluster.outputs(name)) if re.search(r"'c\d+'", x)}
        if len(applied) > before:
            progress_s = time.monotonic()
    return len(applied)


if __name__ == "__main__":
    with (
        tempfile.TemporaryDirectory() as data,
        LocalCluster(sys.argv[1], 1, data, insecure=True) as running,
    ):
        count = apply_commands(running)
    sys.exit(f"{count} of {COMMANDS} commands are applied" if count < COMMANDS else 0)
