"""The larger instances that a variant of Paxos or Raft inherits, chosen by the bugs they catch.

Each is written as overrides of one of the base's models, where a capitalised name is a sort. It
gets two turns of swarm search; one after ``once``, and exhaustive search after ``all``. Most Raft
instances have one message in flight, since a search then gets deepest.
``python -m benchmarks.inherited_models`` scores them against the known bugs and against mutants.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import islice

from ...spec.lang.errors import UsageError
from ...spec.lang.protocol import Protocol, can_restart
from ...spec.raft.logless import majorities
from ..discovery.discover import SPEC, FoundModel
from ..discovery.model_overrides import Overrides, apply_overrides
from .grid import build_grid, explain_invalid_instance, safety_property_names, strip_to_safety_model
from .large_instances import EnlargedInstance, generate_large_instances

__all__ = ["INSTANCES", "inherited_instances"]

ONE = "network=bag:1:lossy"
TWO = "network=bag:2:lossy:duplicating"
SHRINKING = "Server=3 Value=3 founders=1,2,3 members=2:1,2:2,3:1"
RIVAL_CHANGES = "Server=4 Value=3 founders=1,2,3,4 members=2:1,2:2,2:3,3:2,3:3,3:4"
GROWING = "Server=3 Value=3 founders=1 members=2:1,2:2,3:1,3:2,3:3"
REPLACING = "Server=4 Value=3 founders=1,2,3 members=2:1,2:2,2:3,2:4,3:1,3:3,3:4"
LEASES = "lease=1 min_timeout=3 skew=1 horizon=3"
IN_TURN = "stands=1:1,2:2,3:1,3:3 max_reads=0 max_rounds=0"

RAFT = (
    f"Server=3 Term=5 Value=2 max_log=2 restarts=1 {ONE}",
    f"Server=3 Term=4 Value=1 max_log=3 restarts=0 {TWO}",
    "Server=5 Term=4 Value=1 max_log=1 restarts=0 network=bag:1",
    f"Server=4 Term=3 Value=1 max_log=1 restarts=1 {TWO}",
)
ELECTION = (f"Server=4 Term=4 restarts=1 {TWO}", f"Server=5 Term=3 restarts=2 {TWO}")


def _majorities(servers: int) -> str:
    return "quorums=" + ",".join(f"{c}:{q}" for c, q in sorted(majorities(servers)))


INSTANCES: dict[str, tuple[str, ...]] = {
    "raft.deployed.Deployed": (
        f"{SHRINKING} Term=4 max_log=3 {IN_TURN} restarts=1",
        "Server=3 Term=3 max_log=2 stands=1:1,2:2 max_reads=1 max_rounds=1 readers=1,2 compacts=1",
        f"{RIVAL_CHANGES} Term=4 max_log=1 stands=1:1,2:4,3:1",
        f"Server=3 Term=3 max_log=0 stands=1:1,2:2 max_rounds=1 heirs=2 {LEASES} restarts=1",
    ),
    "raft.libraries.LibraryRaft": (),
    "raft.membership_joint.JointConsensus": (
        f"Server=3 Term=4 Value=3 max_log=3 founders=1,2,3 members=1:1,2:1 joint=1 {ONE}",
        "Server=5 Term=3 Value=2 max_log=2 founders=1,2,3 members=1:1,1:4,1:5,2:1,2:4,2:5 joint=1",
    ),
    "raft.membership.Reconfigurable": (
        f"{SHRINKING} Term=4 max_log=4 restarts=1 {ONE}",
        f"{GROWING} Term=4 max_log=4 restarts=1 {ONE}",
        f"{RIVAL_CHANGES} Term=4 max_log=2 restarts=0 {ONE}",
        f"{REPLACING} Term=3 max_log=4 restarts=0 {ONE}",
    ),
    "raft.lease_reads.LeaseReads": (f"Server=3 Term=3 max_log=0 {LEASES} {ONE}", *RAFT[:2]),
    "raft.reads.Reads": (
        f"Server=3 Term=3 max_log=2 restarts=0 {ONE}",
        f"all Server=1 Term=3 max_log=2 restarts=1 {ONE}",
        *RAFT[:2],
    ),
    "raft.replication.Raft": RAFT,
    "raft.election.Election": ELECTION,
    "raft.logless.Logless": (
        f"Server=3 Term=4 max_version=3 {_majorities(3)}",
        f"Server=4 Term=4 max_version=2 {_majorities(4)}",
    ),
    "paxos.single_decree.SingleDecree": (
        "all Acceptor=3 Ballot=3 Value=2",
        "once Acceptor=3 Ballot=4 Value=3",
        "all Acceptor=4 Ballot=2 Value=2",
        "once Acceptor=5 Ballot=3 Value=2",
    ),
    "paxos.state_machine_replication.StateMachineReplication": (
        "Replica=3 Ballot=2 Slot=2 Command=2",
        "Replica=3 Ballot=3 Slot=2 Command=2",
    ),
    "paxos.multi.MultiDecree": (
        "Acceptor=3 Ballot=3 Slot=2 Command=2 Replica=2",
        "once Acceptor=4 Ballot=2 Slot=3 Command=2 Replica=1",
    ),
    "paxos.fast.Fast": (
        "all Acceptor=3 Ballot=3 fast=0",
        "Acceptor=3 Ballot=4 fast=0,1",
        "once Acceptor=4 Ballot=3 fast=1",
    ),
    "paxos.disk.DiskPaxos": ("Disk=3 Ballot=4 owners=1:1,2:2,3:1",),
}
"""By base class. A variant gets the first entry for one of its ancestors."""

GENERATED = 3
"""A base without instances of its own gets this many of those that a sweep begins with."""


def inherited_instances(
    models: Sequence[FoundModel], base: type[Protocol], others: Sequence[FoundModel] = ()
) -> Iterator[EnlargedInstance]:
    """Yield the instances for a variant with these models. Those that do not fit its constants or
    assumptions are left out. The ``others`` are tried where none of the models fits."""
    ancestors = {f"{x.__module__}.{x.__name__}" for x in base.__mro__}
    rows = next((rows for name, rows in INSTANCES.items() if f"{SPEC}.{name}" in ancestors), ())
    ranked = sorted(models, key=lambda f: -len(safety_property_names(f.model)))
    protocol = ranked[0].model.protocol
    if can_restart(protocol) and not can_restart(base):  # the change may show only in a restart
        rows = tuple(f"{row} restarts=1".removeprefix("all ") for row in rows)
    fitting = [x for row in rows for x in islice(_apply_row(row, [*ranked, *others]), 1)]
    yield from fitting
    if not fitting:
        own = [f for f in models if f.model.protocol is protocol]
        generated = generate_large_instances(own, build_grid([f.model for f in own], (), ()), (), 0)
        yield from (x for x in islice(generated, GENERATED) if not x.varied)


def _apply_row(row: str, models: Sequence[FoundModel]) -> Iterator[EnlargedInstance]:
    """Yield the instance that a row makes of each model to which it applies."""
    given = dict(word.split("=") for word in row.split() if "=" in word)
    network, restarts = given.pop("network", None), given.pop("restarts", None)
    overrides = Overrides(
        sizes=[f"{name}={x}" for name, x in given.items() if name[0].isupper()],
        constants=[f"{name}={x}" for name, x in given.items() if name[0].islower()],
        network=network,
        restarts=None if restarts is None else int(restarts),
    )
    for found in models:
        with suppress(UsageError):  # the constant belongs to another class of the file
            model = apply_overrides(strip_to_safety_model(found.model), overrides)
            if not explain_invalid_instance(model):
                model = replace(model, name=overrides.describe(), symmetry=None)
                turns = 1 if row.startswith("once ") else 2
                yield EnlargedInstance(
                    found, overrides, model, False, row.startswith("all "), turns
                )
