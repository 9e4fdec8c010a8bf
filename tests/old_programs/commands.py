"""Run a variant on three nodes until it has applied 1,000 commands: ``commands.py FILE``.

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
    """Return how many are applied. Every node gets each command, since any may be the leader."""
    applied, progress_s, sent_s, waiting = set(), time.monotonic(), 0, set()
    while len(applied) < COMMANDS and time.monotonic() < progress_s + PATIENCE_S:
        if not waiting - applied or time.monotonic() > sent_s + RETRY_S:
            waiting = {*[n for n in range(1, COMMANDS + 1) if n not in applied][:BATCH]}
            for n in sorted(waiting):
                for name in cluster.names:
                    cluster.submit({"is": "Submit", "command": f"c{n}"}, name)
            sent_s = time.monotonic()
        time.sleep(0.05)
        outputs = str([cluster.outputs(name) for name in cluster.names])
        if new := {int(x) for x in re.findall(r"'c(\d+)'", outputs)} - applied:
            applied, progress_s = applied | new, time.monotonic()
    return len(applied)


if __name__ == "__main__":
    with (
        tempfile.TemporaryDirectory() as data,
        LocalCluster(sys.argv[1], 3, data, insecure=True) as running,
    ):
        count = apply_commands(running)
    sys.exit(f"{count} of {COMMANDS} commands are applied" if count < COMMANDS else 0)
