"""The names of the cores on the command line. Reading them loads no core."""

from typing import NamedTuple


class Core(NamedTuple):
    """``models`` is the module of ``proofs`` with the clusters that the front end reads, with sorts
    in place of some types. ``real`` is the target of the core as hosts import it."""

    source: str
    models: str
    real: str


CORES = {
    "impl.raft": Core("impl/raft", "impl.searches.raft", "impl.raft.real"),
    "impl.paxos.multi": Core(
        "impl/paxos/multi",
        "impl.searches.multi_paxos",
        "impl.paxos.real/multi-paxos-3-servers-2-ballots",
    ),
    "impl.paxos.single_decree": Core(
        "impl/paxos/single_decree.py",
        "impl.paxos.single_decree",
        "impl.paxos.real/single-decree-3-servers-2-ballots",
    ),
}
MODULES = {
    **{name: core.models for name, core in reversed(CORES.items())},
    "impl.paxos.real": "impl.searches.real_paxos",
    "impl.raft.real": "impl.searches.real_raft",
}
PROGRESS = {
    "impl.raft/progress": "impl.progress.raft",
    "impl.paxos.multi/progress": "impl.progress.multi_paxos",
    "impl.paxos.single_decree/progress": "impl.progress.single_decree",
}
"""The module of each proof of progress. It runs only if it is named, since it takes minutes."""
