"""Compile functions of a generated program to an object file, at one of the optimisation tiers."""

from __future__ import annotations

import re
from typing import NamedTuple

from . import object_code
from .cache import hash_key_parts
from .interface import LOOPS, SWITCHES
from .object_code import Tier

__all__ = ["EXECUTIONS", "Program", "compile_to_object"]

EXECUTIONS = "EXECUTIONS"
"""With this parameter, quick code counts the calls of its entry point, and the iterations of its
loops, in the word at that address."""


class Program(NamedTuple):
    """A text, and those of its functions that are to be compiled with all that they call.
    ``parameters`` are the constants that it leaves open. The functions ``apart`` are never
    inlined."""

    source: str
    exported: tuple[str, ...]
    parameters: tuple[str, ...] = ()
    checked: bool = False
    apart: tuple[str, ...] = ()

    def digest(self) -> str:
        return hash_key_parts([self.source, repr(self[1:])])


def compile_to_object(program: Program, tier: Tier, cpu: str | None = None) -> bytes:
    """Compile a program for one of LLVM's processors, or for this one. Only the best tiers include
    the code that a program guards with ``TUNED``. **Errors** Unsupported."""
    from .emit import to_llvm  # noqa: PLC0415  # loads LLVM

    source = program.source
    if tier < Tier.BEST:
        source = source.replace("\nTUNED = 1\n", "\nTUNED = 0\n")
    if tier is Tier.QUICK and EXECUTIONS in program.parameters:
        heads = rf"(?m)^( *)(?:def {program.exported[0]}\(|while ).*:\n"
        count = f"sto({EXECUTIONS}, 0, ld({EXECUTIONS}, 0) + 1)"
        source = re.sub(heads, rf"\g<0>\1    {count}\n", source)
    assembly = to_llvm(
        source,
        program.exported,
        checked=program.checked,
        inlined=SWITCHES,
        apart=(*LOOPS, *program.apart),
        parameters=program.parameters,
        cpu=cpu,
    )
    return object_code.compile_assembly(assembly, tier, cpu=cpu)
