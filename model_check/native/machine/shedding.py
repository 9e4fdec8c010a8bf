"""Memory that a library has needed and needs no more, given back to the system.

The code of LLVM that has run takes as much as millions of states. Pages that are as they stand in
their file can be dropped at any time: Linux brings them back when they are used again.
"""

from __future__ import annotations

import ctypes
import mmap
import re
import sys
from contextlib import suppress
from pathlib import Path

__all__ = ["shed"]

READ_ONLY = re.compile(
    r"\n(\w+)-(\w+) r-.p (.*)\n(?:.*\n)*?Anonymous: +(\d+)(?:.*\n)*?Swap: +(\d+)"
)


def shed(library: str) -> None:
    """Drop the unchanged pages of files with this in their name, and what ``malloc`` has spare."""
    if sys.platform == "linux":
        with suppress(OSError, AttributeError):  # no /proc; a C library that cannot trim
            libc = ctypes.CDLL(None)
            text = Path("/proc/self/smaps").read_text(encoding="latin-1")
            for first, end, file, changed, swapped in READ_ONLY.findall(text):
                if library in file.rpartition("/")[2] and changed == swapped == "0":
                    start, size = int(first, 16), int(end, 16) - int(first, 16)
                    libc.madvise(ctypes.c_void_p(start), ctypes.c_size_t(size), mmap.MADV_DONTNEED)
            libc.malloc_trim(0)
