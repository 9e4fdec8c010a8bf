"""Compile all native code that is the same for every model: :mod:`.native.machine.prebuilt`.

``python -m ballotproof.model_check.build_kernels [FOLDER]``. The build hook runs this, and so can
anyone who has edited a kernel or changed the version of llvmlite. Current objects are kept, and all
others are removed.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

from .induction.inference import bit_parallel
from .native.machine import prebuilt
from .native.machine.compiler import Program, compile_to_object
from .native.machine.object_code import Tier
from .native.program.batch_store import build_store_program
from .native.search.fair_cycles import assemble_cycle_kernel
from .native.step.compiled_node import calls_kernel
from .native.step.linking import program_of_kernel, program_of_step
from .native.tla import kernel_loader
from .native.tla.kernel_parts import PARTS
from .nodes import kernel
from .rounds.python_steps import tables_source
from .rounds.sampler import sampler_kernel

__all__ = ["build_kernels", "list_kernels"]


def list_kernels() -> Iterator[tuple[str, Callable[[str], bytes]]]:
    """Yield the digest of each kernel, and what compiles it for a processor."""
    for part in PARTS:
        yield kernel_loader.digest_part(part), partial(kernel_loader.compile_part, part, Tier.BEST)
    programs = (
        *(build_store_program(3, 3, 1, size).program for size in (0, 8, 16)),  # for any state
        assemble_cycle_kernel(),
        Program(bit_parallel.assemble_kernels(), bit_parallel.FUNCTIONS),
        program_of_kernel(calls_kernel()),
        program_of_step(tables_source()),
    )
    for program in programs:
        yield program.digest(), partial(compile_to_object, program, Tier.BEST)
    reduced_search = Program(kernel.assemble_kernel(), kernel.FUNCTIONS)
    for program in (reduced_search, program_of_kernel(sampler_kernel())):
        yield program.digest(), partial(compile_to_object, program, Tier.FULL)


def build_kernels(folder: Path = prebuilt.FOLDER) -> None:
    """Bring the objects in a folder up to date, with one process for each processor."""
    folder.mkdir(parents=True, exist_ok=True)
    with ProcessPoolExecutor(2) as pool:
        built = pool.map(partial(_build_for_processor, folder), prebuilt.list_processors())
        current = {path for paths in built for path in paths}
    for path in {*folder.glob(f"*{prebuilt.SUFFIX}")} - current:
        path.unlink()


def _build_for_processor(folder: Path, cpu: str) -> list[Path]:
    return [
        prebuilt.store_if_missing(folder, digest, cpu, partial(compile_for, cpu))
        for digest, compile_for in list_kernels()
    ]


if __name__ == "__main__":
    build_kernels(*map(Path, sys.argv[1:]))
