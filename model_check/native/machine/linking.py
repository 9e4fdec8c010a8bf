"""An object file put into memory without LLVM, whose import takes a fifth of a short check.

This knows only what our objects for Linux on x86-64 are made of: code, constants, and absolute
addresses of these. LLVM loads all others.

**Source** the layouts in ``elf.h`` of the GNU C library.
"""

from __future__ import annotations

import ctypes
import mmap
import os
import re
import struct
import sys
import weakref
from contextlib import suppress
from pathlib import Path

__all__ = ["Linked", "linked", "processor"]

HEADER = struct.Struct("<6s12xH20xQ12xH")  # magic, machine, place and number of sections
SECTION = struct.Struct("<4xIQ8xQQIIQ8x")  # type, flags, place, size, link, info, alignment
SYMBOL = struct.Struct("<IBxHQ8x")  # name, binding and type, section, place
RELOCATION = struct.Struct("<QIIq")  # place, type, symbol, addend
MAGIC, X86_64, ABSOLUTE, GLOBAL_FUNCTION = b"\x7fELF\2\1", 62, 1, 0x12
PROGBITS, SYMTAB, RELA = 1, 2, 4
WRITE, ALLOC = 1, 2


class Linked:
    """Code in memory, for as long as this lives."""

    def __init__(self, memory: mmap.mmap, functions: dict[bytes, int]) -> None:
        self._functions = functions
        # When Python ends after Ctrl-C, another thread may still be running it: it stays then.
        held = ctypes.py_object(memory)
        ctypes.pythonapi.Py_IncRef(held)
        weakref.finalize(self, ctypes.pythonapi.Py_DecRef, held).atexit = False

    def get_function_address(self, name: str) -> int:
        """0 if there is none, as LLVM's engine says."""
        return self._functions.get(name.encode(), 0)


def processor() -> str:
    """What Linux says of its model and instructions; empty where LLVM must be asked."""
    if sys.platform == "linux" and os.uname().machine == "x86_64" and sys.maxsize >> 32:
        with suppress(OSError), Path("/proc/cpuinfo").open("rb", buffering=0) as file:
            first = file.read(4096).decode("latin-1").partition("\n\n")[0]
            said = re.findall(r"(?m)^(?:vendor_id|cpu family|model|flags)\s*:.*\n", first)
            return "".join(said) if len(said) == 4 else ""
    return ""


def linked(code: bytes) -> Linked | None:
    """None for an object of another kind, or if the system refuses."""
    magic, machine, first, count = HEADER.unpack_from(code)
    if sys.platform != "linux" or (magic, machine) != (MAGIC, X86_64):
        return None
    sections = [SECTION.unpack_from(code, first + i * SECTION.size) for i in range(count)]
    memory = mmap.mmap(-1, len(code), flags=mmap.MAP_PRIVATE)
    memory[:] = code
    base = ctypes.addressof(ctypes.c_char.from_buffer(memory))
    starts: dict[int, int] = {}
    for i, (kind, flags, place, _, _, _, alignment) in enumerate(sections):
        if flags & ALLOC:
            if kind != PROGBITS or flags & WRITE or (base + place) % (alignment or 1):
                return None
            starts[i] = base + place
    _, _, place, size, names, _, _ = next(s for s in sections if s[0] == SYMTAB)
    symbols = list(SYMBOL.iter_unpack(code[place : place + size]))
    for kind, _, place, size, _, target, _ in sections:
        if kind == RELA:
            for at, how, symbol, addend in RELOCATION.iter_unpack(code[place : place + size]):
                _, _, section, offset = symbols[symbol]
                if how != ABSOLUTE or section not in starts:
                    return None
                address = starts[section] + offset + addend
                struct.pack_into("<q", memory, sections[target][2] + at, address)
    protection = mmap.PROT_READ | mmap.PROT_EXEC
    if ctypes.CDLL(None).mprotect(ctypes.c_void_p(base), ctypes.c_size_t(len(code)), protection):
        return None
    text = code[sections[names][2] :]
    functions = {
        text[name : text.index(0, name)]: starts[section] + offset
        for name, what, section, offset in symbols
        if what == GLOBAL_FUNCTION
    }
    return Linked(memory, functions)
