"""Assemble the ``ballotproof`` command from all its subcommands."""

from ...cluster_commands import cluster, serve
from ...impl_commands import impl, live
from . import proofs, running, searches, texts
from .shell import main

__all__ = ["main", "proofs", "running", "searches", "texts"]

for command in (serve, cluster, live, impl):
    main.add_command(command)

if __name__ == "__main__":
    main()
