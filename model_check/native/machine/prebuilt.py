"""Kernels that were compiled ahead of time, when the package was built or installed.

An object's name is a hash of all that it was made from: the kernel's text, the translator, the
version of llvmlite, the system and the processor. So one that does not match is never found, and
the caller compiles the kernel instead. The objects are part of the package, and trusted as its
modules are. A digest in each file detects damage.

**Source** the x86-64 psABI, "Micro-Architecture Levels".
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable
from functools import cache
from pathlib import Path

from . import object_code
from .cache import DIGEST, hash_key_parts
from .elf_loader import describe_x86_linux_cpu

__all__ = ["FOLDER", "SUFFIX", "find_object", "list_processors", "store_if_missing"]

FOLDER = Path(__file__).with_name("objects")
SUFFIX = ".kernel"

_V2 = ("cx16", "popcnt", "sahf", "sse3", "sse4.1", "sse4.2", "ssse3")
_V3 = (*_V2, "avx", "avx2", "bmi", "bmi2", "f16c", "fma", "lzcnt", "movbe", "xsave")
PROCESSORS: dict[str, dict[str, tuple[str, ...]]] = {
    "x86_64": {"x86-64-v3": _V3, "x86-64-v2": _V2},
    "aarch64": {"generic": ()},
    "arm64": {"generic": ()},
}
"""By architecture, LLVM's processors with the features that each needs, the fastest first."""

LINUX_FLAGS = {
    "abm": "lzcnt", "bmi1": "bmi", "lahf_lm": "sahf", "pni": "sse3", "sse4_1": "sse4.1",
    "sse4_2": "sse4.2",
}  # fmt: skip
"""LLVM's names for the flags that Linux calls otherwise."""


def list_processors() -> dict[str, tuple[str, ...]]:
    """Return the processors for which this system's kernels are built, with their features."""
    return PROCESSORS.get(_describe_host()[0].partition("-")[0], {})


def find_object(digest: str) -> bytes | None:
    """Return the kernel with this digest, built for the best processor that this one can stand in
    for; None if there is none."""
    for cpu, features in list_processors().items():
        if _describe_host()[1].issuperset(features):
            if (code := _read(_locate(FOLDER, digest, cpu))) is not None:
                return code
    return None


def store_if_missing(folder: Path, digest: str, cpu: str, make: Callable[[], bytes]) -> Path:
    """Return the file of a kernel, which is compiled unless it is there and undamaged."""
    path = _locate(folder, digest, cpu)
    if _read(path) is None:
        code = make()
        path.write_bytes(_seal(path, code) + code)
    return path


def _locate(folder: Path, digest: str, cpu: str) -> Path:
    name = hash_key_parts([*object_code.compiler_identity(), _describe_host()[0], cpu, digest])
    return folder / f"{name[:32]}{SUFFIX}"  # paths on Windows are short


def _seal(path: Path, code: bytes) -> bytes:
    return hashlib.sha256(path.name.encode() + code).digest()


def _read(path: Path) -> bytes | None:
    try:
        kept = path.read_bytes()
    except OSError:
        return None
    return kept[DIGEST:] if kept[:DIGEST] == _seal(path, kept[DIGEST:]) else None


@cache
def _describe_host() -> tuple[str, frozenset[str]]:
    """Return the system and the processor's features. Linux on x86-64 tells them without LLVM."""
    if described := describe_x86_linux_cpu():
        flags = described.partition("\nflags")[2].split()
        return "x86_64-linux", frozenset(LINUX_FLAGS.get(x, x) for x in flags)
    features = object_code.list_host_features().split(",")
    # On macOS and the BSDs the triple ends in a release, which an update changes.
    system = object_code.import_llvm().get_default_triple().rstrip("0123456789.")
    return system, frozenset(x[1:] for x in features if x.startswith("+"))
