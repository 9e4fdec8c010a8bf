"""Measure and map memory on systems other than Linux. **Units** bytes."""

from __future__ import annotations

import ctypes
import mmap
import os
import shutil
import sys
import tempfile
from contextlib import suppress
from importlib import import_module
from typing import Any

__all__ = [
    "map_sparse_file",
    "read_macos_resident_bytes",
    "read_resident_bytes",
    "read_windows_physical_bytes",
]

FSCTL_SET_SPARSE = 0x900C4
PROC_PIDTASKINFO = 4


def _find_kernel32() -> Any:
    return getattr(getattr(ctypes, "windll", None), "kernel32", None)


def read_windows_physical_bytes() -> int | None:
    """Return the machine's memory, or None on another system."""
    status = (ctypes.c_uint64 * 8)(64)  # MEMORYSTATUSEX: its size, ullTotalPhys, ...
    kernel = _find_kernel32()
    return int(status[1]) if kernel and kernel.GlobalMemoryStatusEx(status) else None


def read_macos_resident_bytes(process: int) -> int | None:
    """Return the resident memory of a process, or None on another system."""
    words = (ctypes.c_uint64 * 12)()  # proc_taskinfo: virtual size, resident size, ...
    with suppress(AttributeError, OSError):
        describe, size = ctypes.CDLL(None).proc_pidinfo, ctypes.sizeof(words)
        if describe(process, PROC_PIDTASKINFO, ctypes.c_uint64(0), words, size) == size:
            return int(words[1])
    return None


def read_resident_bytes() -> int | None:
    """Return the resident memory of this process, or else its peak, without using ``/proc``."""
    words = (ctypes.c_uint64 * 12)()
    if kernel := _find_kernel32():  # PROCESS_MEMORY_COUNTERS: its size, the peak, WorkingSetSize
        is_known = kernel.K32GetProcessMemoryInfo(ctypes.c_void_p(-1), words, 72)
        return int(words[2]) if is_known else None
    if (resident := read_macos_resident_bytes(os.getpid())) is not None:
        return resident
    with suppress(ImportError):
        resource = import_module("resource")
        peak = int(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss)
        return peak if sys.platform == "darwin" else peak << 10
    return None


def map_sparse_file(size: int) -> mmap.mmap | None:
    """Map a temporary sparse file, or return None if the volume cannot hold one of this size.

    Windows charges all of an anonymous mapping against the machine's commit limit
    (CreateFileMappingW, SEC_COMMIT). A mapped file costs only the pages that are written.
    """
    with suppress(OSError), tempfile.TemporaryFile(buffering=0) as file:
        if shutil.disk_usage(tempfile.gettempdir()).free < 4 * size:  # a search has several
            return None
        if kernel := _find_kernel32():
            handle = ctypes.c_void_p(import_module("msvcrt").get_osfhandle(file.fileno()))
            count = ctypes.byref(ctypes.c_uint32())
            if not kernel.DeviceIoControl(handle, FSCTL_SET_SPARSE, None, 0, None, 0, count, None):
                return None
        file.seek(size - 1)  # on Windows, truncate would write all the zeros
        file.write(b"\0")
        return mmap.mmap(file.fileno(), size)
    return None
