"""Z3 takes its limits as unsigned 32-bit numbers, and ctypes wraps a larger one in silence."""

__all__ = ["fit_resource_limit"]

UNLIMITED = 0


def fit_resource_limit(resources: int) -> int:
    """Return the ``rlimit`` that grants at least these resources.

    >>> fit_resource_limit(2**32 - 1), fit_resource_limit(2**32 + 1)
    (4294967295, 0)
    """
    return resources if resources < 1 << 32 else UNLIMITED
