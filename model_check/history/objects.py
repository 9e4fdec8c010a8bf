"""The documented address of :mod:`..observed.history.objects`."""

from ..observed.history.objects import (
    KEY_VALUE,
    OBJECTS,
    QUEUE,
    REGISTER,
    SharedObject,
    UnknownOperation,
)

__all__ = ["KEY_VALUE", "OBJECTS", "QUEUE", "REGISTER", "SharedObject", "UnknownOperation"]
