"""``python -m benchmarks.slowed MILLISECONDS FILE``: a new server whose syncs are slowed."""

from __future__ import annotations

import sys
import time
from pathlib import Path

from ballotproof.cluster_commands import read_config
from ballotproof.impl.host.cluster.server_process import serve_until_signal
from ballotproof.impl.host.storage.files import RealFiles


def main(milliseconds: str, file: str) -> None:
    sync = RealFiles.sync

    def slow(self: RealFiles, name: str) -> None:
        sync(self, name)
        time.sleep(float(milliseconds) / 1000)

    RealFiles.sync = slow  # type: ignore[method-assign]  # as a slower disk does
    serve_until_signal(read_config(Path(file)), new=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
