"""Compile LLVM assembly to an object file for this processor, and load it.

**Source** llvmlite provides LLVM.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from enum import IntEnum
from functools import cache
from importlib import import_module
from pathlib import Path
from threading import Lock
from typing import Any

from ....spec.lang.errors import Unsupported
from .cache import hash_key_parts
from .elf_loader import describe_x86_linux_cpu, try_load_elf

try:
    import llvmlite  # type: ignore[import-untyped]  # it has no type annotations
except ImportError:  # as in a browser; the default engine then goes on interpreting
    raise Unsupported("native code needs the package llvmlite: `pip install llvmlite`") from None
__all__ = ["Tier", "compile_assembly", "compiler_identity", "load_object", "toolchain_identity"]


class Tier(IntEnum):
    """The optimisation level of native code."""

    QUICK = 0
    """No optimisation."""
    FAIR = 1
    """Values stay in registers: most of the possible gain, for a fifth of the best tier's cost."""
    BEST = 2
    FULL = 3
    """All of LLVM's level 2, with vectors. It pays only in a kernel that is built ahead of time."""


PASSES: tuple[Callable[[Any], None], ...] = (
    lambda p: p.add_sroa_pass(),  # first, so that it is not repeated for each inlined copy
    lambda p: p.add_always_inliner_pass(),
    lambda p: p.add_global_dead_code_eliminate_pass(),
    lambda p: p.add_simplify_cfg_pass(),
    lambda p: p.add_instruction_combine_pass(),
    lambda p: p.add_jump_threading_pass(),
    lambda p: p.add_simplify_cfg_pass(),
    lambda p: p.add_instruction_combine_pass(),
    lambda p: p.add_aggressive_dce_pass(),
)
"""The passes that pay for generated programs. The code runs as fast as with LLVM's full level 2,
and compiles in a third of the time. NewGVN is left out because it aborts on large programs."""

TRANSLATOR = (
    "emit.py",
    "assembly.py",
    "llvm_intrinsics.py",
    "../kernels/__init__.py",
    "../kernels/address_intrinsics.py",
    "../kernels/software_pext_pdep.py",
    "interface.py",
    "object_code.py",
    "compiler.py",
)
"""The modules that determine the native code of a program."""

_LINKING = Lock()


def import_llvm() -> Any:
    """Import LLVM, which is slow, on first use."""
    return import_module("llvmlite.binding")


def compile_assembly(
    assembly: str, tier: Tier, *, inlined: bool = False, cpu: str | None = None
) -> bytes:
    """Compile assembly to an object file, for one of LLVM's processors or for this one."""
    llvm, target = import_llvm(), create_target_machine(min(tier.value, 2), cpu)
    if tier is Tier.FULL:  # or loops become calls of the C library, which is not linked
        assembly = re.sub(r"(?m)^(define .*) \{$", r'\1 "no-builtins" {', assembly)
    module = llvm.parse_assembly(assembly)
    module.verify()
    options = llvm.create_pipeline_tuning_options(speed_level=2)
    if tier is Tier.FULL:
        options.loop_vectorization, options.loop_unrolling = True, False  # most loops are short
        builder = llvm.create_pass_builder(target, options)
        builder.getModulePassManager().run(module, builder)
    elif inlined or tier is not Tier.QUICK:
        passes = llvm.create_new_module_pass_manager()
        for add in PASSES if tier is Tier.BEST else PASSES[:4]:
            add(passes)
        passes.run(module, llvm.create_pass_builder(target, options))
    if tier is Tier.FAIR:  # fast instruction selection, but the good register allocator
        for function in module.functions:
            if not function.is_declaration:
                function.add_function_attribute("noinline")
                function.add_function_attribute("optnone")
    code: bytes = target.emit_object(module)
    return code


@cache
def compiler_identity() -> tuple[str, ...]:
    """Return what native code depends on besides its source and processor: the translator and
    LLVM."""
    texts = ((Path(__file__).parent / name).read_text(encoding="utf-8") for name in TRANSLATOR)
    return hash_key_parts(texts), llvmlite.__version__


@cache
def toolchain_identity() -> tuple[str, ...]:
    """Return what code for this processor depends on besides its source."""
    return (*compiler_identity(), describe_x86_linux_cpu() or describe_host_cpu())


def list_host_features() -> str:
    """Return the processor's features for LLVM, which turns on whatever a listed one implies. Linux
    guests on an Apple M4 have listed ``sve2`` without ``sve``, so such extensions are dropped."""
    features = import_llvm().get_host_cpu_features()
    for base in (x for x in ("sve", "sme") if not features.get(x)):
        features.update({x: False for x in features if x.startswith(base)})
    return str(features.flatten())


def describe_host_cpu() -> str:
    llvm = import_llvm()
    features = list_host_features()
    return f"{llvm.get_default_triple()} {llvm.get_host_cpu_name()} {features}"


def create_target_machine(level: int = 2, cpu: str | None = None) -> Any:
    llvm = import_llvm()
    llvm.initialize_native_target()
    llvm.initialize_native_asmprinter()
    return llvm.Target.from_default_triple().create_target_machine(
        cpu=cpu or llvm.get_host_cpu_name(),
        features="" if cpu else list_host_features(),
        opt=level,
        jit=True,
    )


def load_object(code: bytes, imports: Mapping[str, int] | None = None) -> Any:
    """Load an object file, given the addresses of its undefined symbols. The result holds the code,
    and has the method ``get_function_address``."""
    return try_load_elf(code, imports or {}) or _load_with_llvm(code, imports or {})


def _load_with_llvm(code: bytes, imports: Mapping[str, int]) -> Any:
    llvm, target = import_llvm(), create_target_machine()
    empty = llvm.parse_assembly(f'target triple = "{llvm.get_default_triple()}"')
    engine = llvm.create_mcjit_compiler(empty, target)
    with _LINKING:  # LLVM has one symbol table for the whole process
        for name, address in imports.items():
            llvm.add_symbol(name, address)
        engine.add_object_file(llvm.ObjectFileRef.from_data(code))
        engine.finalize_object()
    return engine
