"""Load the TLA+ kernel. It is the same for all models, so it comes compiled with the package.

Only the parts that a model needs are loaded (:mod:`.kernel_parts`). Where the package has none that
match (:mod:`..machine.prebuilt`), they are compiled and cached. They then start at the fair tier,
which takes a third of the time to compile, and is nearly as fast as the best.

Such a part is fully optimised after ten CPU seconds, or by the next search of some length that
finds it in the cache. That search takes about two seconds longer, once.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import cache
from pathlib import Path
from threading import RLock
from typing import Any

from ..machine import object_code, prebuilt
from ..machine.cache import Cache, find_cache_folder, hash_key_parts
from ..machine.object_code import Tier
from ..machine.runtime import bind_function
from .kernel_parts import CORE, PACKED, PART_OF, Part

__all__ = [
    "compile_part",
    "digest_part",
    "function_address",
    "is_cache_unproven",
    "native_function",
    "switch_to_best_tier",
    "switch_to_optimised_kernel",
]

_ENGINES: dict[tuple[Part, Tier], Any] = {}
_LOADING = RLock()
_COMPILED_AT_S: dict[Part, float] = {}  # in this process's processor time

PATIENCE_S = 10.0
"""The processor time from which the best tier pays within one process."""


@cache
def function_address(name: str) -> int:
    """Return the address of the best code that is available without a long wait."""
    with _LOADING:
        found: int = _load_part(PART_OF[name], _current_tier()).get_function_address(name)
    assert found, name
    return found


@cache
def native_function(name: str) -> Callable[..., int]:
    return bind_function(function_address(name))


def is_cache_unproven() -> bool:
    """Whether this process has only just had to compile the kernel. Its cache may then be thrown
    away, as in CI, so that no later run would gain from the best tier."""
    return CORE in _COMPILED_AT_S and time.process_time() < _COMPILED_AT_S[CORE] + PATIENCE_S


def switch_to_best_tier() -> None:
    """Hand out addresses of optimised code from now on. Earlier addresses stay valid."""
    with _LOADING:
        if (CORE, Tier.BEST) not in _ENGINES:
            _load_part(CORE, Tier.BEST)
            function_address.cache_clear()
            native_function.cache_clear()


def switch_to_optimised_kernel() -> None:
    """Put all parts but that for packed states into the cache, as before a benchmark."""
    switch_to_best_tier()
    for name in PART_OF.keys() - PACKED:
        function_address(name)


def _current_tier() -> Tier:
    if _ENGINES:
        return Tier.BEST if (CORE, Tier.BEST) in _ENGINES else Tier.FAIR
    built = prebuilt.find_object(digest_part(CORE))
    if built or Cache(find_cache_folder()).get(_cache_key(CORE, Tier.BEST)):
        return Tier.BEST
    return Tier.FAIR


def digest_part(part: Part) -> str:
    """Return a hash of all texts that a part is made from."""
    return hash_key_parts([_source_digest(), *part])


def compile_part(part: Part, tier: Tier, cpu: str | None = None) -> bytes:
    """Compile a part for one of LLVM's processors, or for this one."""
    from .kernel_source import translate_part  # noqa: PLC0415  # loads LLVM

    return object_code.compile_assembly(translate_part(part, cpu), tier, inlined=True, cpu=cpu)


@cache
def _source_digest() -> str:
    folder = Path(__file__).parent
    files = sorted([*folder.glob("kernel/*.py"), *folder.glob("kernel_*.py")])
    return hash_key_parts(file.read_text(encoding="utf-8") for file in files)


def _cache_key(part: Part, tier: Tier) -> str:
    return hash_key_parts([*object_code.toolchain_identity(), digest_part(part), tier.name])


def _load_part(part: Part, tier: Tier) -> Any:
    def compile_now() -> bytes:
        _COMPILED_AT_S.setdefault(part, time.process_time())
        return compile_part(part, tier)

    if (part, tier) not in _ENGINES:
        imported = () if part is CORE else CORE
        imports = {x: _load_part(CORE, tier).get_function_address(x) for x in imported}
        code = prebuilt.find_object(digest_part(part)) if tier is Tier.BEST else None
        code = code or Cache(find_cache_folder()).get_or_make(_cache_key(part, tier), compile_now)
        _ENGINES[part, tier] = object_code.load_object(code, imports)
    return _ENGINES[part, tier]
