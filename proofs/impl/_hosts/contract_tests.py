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


@seeds(4)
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


HOST_TESTS = (servers_keep_their_duties, tickets_tell_the_outcome, messages_wait_for_the_sync)
SERVICE_TESTS = (machines_are_the_service, registers_are_written_once)
