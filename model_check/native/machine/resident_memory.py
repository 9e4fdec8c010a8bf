"""Return to the system the memory that a shared library no longer needs.

The pages of LLVM that have been executed take as much memory as millions of states. Pages that are
unchanged from their file can be dropped at any time: Linux reads them again when they are used.
"""

from __future__ import annotations

import ctypes
import mmap
import re
import sys
from contextlib import suppress
from pathlib import Path

__all__ = ["release_library_pages"]

READ_ONLY = re.compile(
    r"\n(\w+)-(\w+) r-.p (.*)\n(?:.*\n)*?Anonymous: +(\d+)(?:.*\n)*?Swap: +(\d+)"
)


def release_library_pages(library: str) -> None:
    """Drop the clean pages of the mapped files whose name contains ``library``, and trim
    ``malloc``."""
    if sys.platform == "linux":
        with suppress(OSError, AttributeError):  # no /proc; a C library that cannot trim
            libc = ctypes.CDLL(None)
            text = Path("/proc/self/smaps").read_text(encoding="latin-1")
            for first, end, file, changed, swapped in READ_ONLY.findall(text):
                if library in file.rpartition("/")[2] and changed == swapped == "0":
                    start, size = int(first, 16), int(end, 16) - int(first, 16)
                    libc.madvise(ctypes.c_void_p(start), ctypes.c_size_t(size), mmap.MADV_DONTNEED)
            libc.malloc_trim(0)
