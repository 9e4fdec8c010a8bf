"""The sorts of the service. The proofs hold for any number of elements in each."""

from __future__ import annotations

from ....spec.lang import Sort

__all__ = ["Call", "Command", "Host", "Query", "Response", "State"]


class Call(Sort):
    """One attempt of a client to have an operation executed. To a core it is a command's bytes."""


class Query(Sort):
    """One read of a client."""


class Host(Sort):
    """A server with its copy of the state machine."""


class State(Sort, prefix="x"):
    """A state of the state machine."""


class Command(Sort, prefix="do"):
    """An input of the state machine."""


class Response(Sort):
    """An output of the state machine."""
