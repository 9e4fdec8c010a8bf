"""The contract tests that run the shipped hosts. Each loads its host only when it is called, so
that importing a proof needs neither TLS nor the services."""

# ruff: noqa: PLC0415

from __future__ import annotations

from random import Random

from ..side_by_side import seeds


@seeds(8)
def servers_keep_their_duties(chance: Random) -> None:
    from .serve_storms import ServeStorm

    ServeStorm(chance).run_and_check()


@seeds(3)
def tickets_tell_the_outcome(chance: Random) -> None:
    from .object_storms import run_object_storm

    run_object_storm(chance)


@seeds(8)
def messages_wait_for_the_sync(chance: Random) -> None:
    from .sync_storms import run_sync_storm

    run_sync_storm(chance)


@seeds(8)
def registers_are_written_once(chance: Random) -> None:
    from .register_storms import run_register_storms

    run_register_storms(chance)


@seeds(30)
def machines_are_the_service(chance: Random) -> None:
    from .machines import check_machines

    check_machines(chance)


@seeds(30)
def registers_are_the_service(chance: Random) -> None:
    from .machines import check_old_clients, check_register_snapshots, check_registers

    check_old_clients(chance)
    check_registers(chance)
    check_register_snapshots(chance)


@seeds(30)
def snapshots_are_whole(chance: Random) -> None:
    from .machines import check_key_snapshots, check_whole_snapshots

    check_whole_snapshots(chance)
    check_key_snapshots(chance)


@seeds(100)
def encodings_lose_nothing(chance: Random) -> None:
    from .encodings import CHECKS

    for check in CHECKS:
        check(chance)


@seeds(100)
def objects_lose_nothing(chance: Random) -> None:
    from .object_encodings import CHECKS

    for check in CHECKS:
        check(chance)


def leases_rest_on_promises(chance: Random) -> None:
    from .promises import check_lease_guard

    check_lease_guard(chance)


HOST_TESTS = (
    servers_keep_their_duties,
    tickets_tell_the_outcome,
    messages_wait_for_the_sync,
    leases_rest_on_promises,
)
SERVICE_TESTS = (
    encodings_lose_nothing,
    objects_lose_nothing,
    registers_are_the_service,
    snapshots_are_whole,
    machines_are_the_service,
    registers_are_written_once,
)
