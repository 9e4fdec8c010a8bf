"""What a search may use of the machine."""

from __future__ import annotations

import os
from dataclasses import field
from pathlib import Path
from typing import Any

from ...spec.lang.classes import dataclass
from .cgroup import read_processor_limit

__all__ = ["NO_RESOURCES", "Resources", "bytes_in", "processors"]


@dataclass(frozen=True, slots=True, kw_only=True)
class Resources:
    """None means: as the search sees fit. **Units** ``memory_bytes`` is for the whole process.

    What does not fit into memory goes to the directory ``disk``; None means that of the checkpoint,
    or a temporary one.

    With ``checkpoint`` the search is put down in that directory every ``every_s`` seconds, and when
    a limit ends it; with ``resume`` it is first taken up from there. ``options`` are put down with
    it, for whoever takes it up. With ``cluster``, the address of a Ray cluster or "local", the
    search is spread over so many ``workers``.

    With ``fingerprint``, fingerprints are kept in the place of states that are longer, of the
    function that this seed of 128 bits draws; then nothing goes to disk. ``fingerprint_bits`` is 64
    or 128.

    With ``forget_outside``, states beyond the constraint are checked whenever they are met, but
    only the first are kept and counted.
    """

    threads: int | None = None
    memory_bytes: int | None = None
    disk: Path | None = None
    checkpoint: Path | None = None
    every_s: float = 600.0
    resume: bool = False
    cluster: str | None = None
    workers: int | None = None
    fingerprint: int | None = None
    fingerprint_bits: int = 128
    forget_outside: bool = False
    options: dict[str, Any] = field(default_factory=dict, compare=False)

    @property
    def need_machine_code(self) -> bool:
        """Whether something is asked of this machine that only the engine native can give."""
        asked = self.threads, self.memory_bytes, self.disk, self.checkpoint, self.fingerprint
        return any(x is not None for x in asked)


NO_RESOURCES = Resources()


def bytes_in(text: str) -> int | None:
    """An amount of memory such as ``500MiB`` or ``4G``; None unless it is one, of 1 MiB or more."""
    text = text.strip().lower().removesuffix("b").removesuffix("i")
    power = {"k": 10, "m": 20, "g": 30, "t": 40}.get(text[-1:])
    try:
        amount = float(text if power is None else text[:-1]) * (1 << (power or 0))
    except ValueError:
        return None
    return int(amount) if (1 << 20) <= amount < float("inf") else None


def processors() -> int:
    """How many threads or processes can run at once, within a container's quota."""
    count = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count()
    return min(count or 1, read_processor_limit() or count or 1)
