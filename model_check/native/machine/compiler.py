"""From functions of a program to an object file, with one of three efforts."""

from __future__ import annotations

from typing import NamedTuple

from . import objects
from .interface import LOOPS, SWITCHES
from .objects import Tier

__all__ = ["Order", "assembly_of", "object_of"]


class Order(NamedTuple):
    """What is to be compiled: these functions of a program, and all that they call."""

    source: str
    functions: tuple[str, ...]
    checked: bool
    tier: Tier


def assembly_of(order: Order) -> str:
    """Only the best code has vectors, and what a program guards with ``TUNED``.
    **Errors** Unsupported."""
    from .emit import to_llvm  # noqa: PLC0415  # loads LLVM

    source, given = order.source, None
    if order.tier is not Tier.BEST:
        source = source.replace("\nTUNED = 1\n", "\nTUNED = 0\n")
    elif not order.checked:
        from .abreast import abreast  # noqa: PLC0415  # likewise

        source, given = abreast(source)
    return to_llvm(
        source, order.functions, checked=order.checked, inlined=SWITCHES, apart=LOOPS, given=given
    )


def object_of(order: Order) -> bytes:
    """**Errors** Unsupported."""
    return objects.object_code(assembly_of(order), order.tier)
