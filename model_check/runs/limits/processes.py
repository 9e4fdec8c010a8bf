"""Measure and inspect the processes of a command. **Units** bytes."""

from __future__ import annotations

import os
import re
import signal
import time
from contextlib import suppress
from pathlib import Path

from ...support.user_code import Call

__all__ = ["list_family", "measure_memory", "read_stack_and_kill"]

STACK_S, POLL_S = 0.2, 0.01
"""How long a process may take to print its stack."""
FRAME = re.compile(r'File "(.*)", line (\d+) in (.*)')


def list_family(first: int) -> list[int]:
    """Return a process and, on Linux, its descendants."""
    family = [first]
    for process in family:  # the list grows during iteration
        with suppress(OSError):
            for thread in os.listdir(f"/proc/{process}/task"):
                family += map(int, _read(process, f"task/{thread}/children").split())
    return family


def measure_memory(family: list[int], limit: int) -> int:
    """Return the resident memory. Forked workers share pages, which take long to count once, so
    that is done only if the sum is above the limit."""
    sizes = {x: _measure_resident(x) for x in family}
    if len(sizes) == 1 or sum(sizes.values()) <= limit or max(sizes.values()) > limit:
        return sum(sizes.values())
    shares = (re.search(rb"\nPss: *(\d+)", _read(x, "smaps_rollup")) for x in family)
    return max(*sizes.values(), sum(int(x[1]) << 10 for x in shares if x))


def _measure_resident(process: int) -> int:
    if os.path.isdir("/proc/self"):
        pages = _read(process, "statm").split()
        return int(pages[1]) * os.sysconf("SC_PAGE_SIZE") if pages else 0
    from ...support.system_memory import read_macos_resident_bytes  # noqa: PLC0415  # not on Linux

    return read_macos_resident_bytes(process) or 0


def _read(process: int, name: str) -> bytes:
    try:
        return Path(f"/proc/{process}/{name}").read_bytes()
    except OSError:  # it has ended
        return b""


def read_stack_and_kill(process: int, stacks: int, request: int) -> list[Call]:
    """End a stopped process, and return the calls of its threads, the innermost first.

    On the signal ``request``, ``faulthandler`` writes them to the pipe ``stacks``, also from within
    native code.
    """
    text, end_s = b"", time.monotonic() + STACK_S
    with suppress(ProcessLookupError, PermissionError):
        os.kill(process, request)
        os.kill(process, signal.SIGCONT)
        while time.monotonic() < end_s:
            time.sleep(POLL_S)
            try:
                text += (more := os.read(stacks, 1 << 20))
            except BlockingIOError:
                more = None
            if more == b"" or (text and not more):
                break
        os.kill(process, signal.SIGKILL)
    frames = FRAME.findall(text.decode("unicode_escape", "replace"))
    return [Call(file, int(line), function) for file, line, function in frames]
