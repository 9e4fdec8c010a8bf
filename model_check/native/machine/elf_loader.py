"""Load a cached object file without LLVM, whose import takes a tenth of a second and 50 MiB.

Only what LLVM usually emits for x86-64 Linux is handled: read-only sections that refer to each
other by absolute addresses. LLVM loads every other file.

**Source** System V Application Binary Interface, chapter 4, and its AMD64 supplement, section 4.4.
"""

from __future__ import annotations

import ctypes
import mmap
import struct
import sys
import weakref
from typing import NamedTuple

__all__ = ["LoadedObject", "load_elf"]

MAGIC = b"\x7fELF\x02\x01"  # 64 bits, little-endian
HEADER = struct.Struct("<16xHH20xQ12xH")
SECTION, SYMBOL, RELOCATION = map(struct.Struct, ("<4xIQ8xQQIIQ8x", "<IBxHQ8x", "<QIIq"))
ET_REL, EM_X86_64, R_X86_64_64, STB_LOCAL = 1, 62, 1, 0
SHT_PROGBITS, SHT_SYMTAB, SHT_RELA = 1, 2, 4
SHF_WRITE, SHF_ALLOC = 1, 2


class Section(NamedTuple):
    kind: int
    flags: int
    offset: int
    size: int
    link: int
    info: int
    alignment: int


class LoadedObject:
    """Machine code in memory, which stays valid for as long as this object exists."""

    def __init__(self, size: int) -> None:
        self.memory = mmap.mmap(-1, size, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
        self.address = ctypes.addressof(ctypes.c_char.from_buffer(self.memory))
        self.exported: dict[str, int] = {}
        # At exit a thread may still be running the code, so then the mapping is never freed.
        ctypes.pythonapi.Py_IncRef(held := ctypes.py_object(self.memory))
        weakref.finalize(self, ctypes.pythonapi.Py_DecRef, held).atexit = False

    def get_function_address(self, name: str) -> int:
        """Return the address of a function, or 0. LLVM's execution engine has the same method."""
        return self.exported.get(name, 0)

    def make_executable(self) -> bool:
        """Make the memory executable and read-only, and return whether the system allows that."""
        whole = ctypes.c_void_p(self.address), ctypes.c_size_t(len(self.memory))
        return not ctypes.CDLL(None).mprotect(*whole, mmap.PROT_READ | mmap.PROT_EXEC)


def load_elf(code: bytes) -> LoadedObject | None:
    """Load an object file that was compiled for this processor; None if LLVM has to."""
    if sys.platform != "linux" or not code.startswith(MAGIC):
        return None
    file_type, machine, first, count = HEADER.unpack_from(code)
    sections = [Section(*SECTION.unpack_from(code, first + SECTION.size * i)) for i in range(count)]
    places, size = _lay_out(sections)
    is_plain = all(
        sections[i].kind == SHT_PROGBITS and not sections[i].flags & SHF_WRITE for i in places
    )
    if (file_type, machine) != (ET_REL, EM_X86_64) or not is_plain or not size:
        return None

    def contents(section: Section) -> bytes:
        return code[section.offset : section.offset + section.size]

    loaded = LoadedObject(size)
    for i, place in places.items():
        loaded.memory[place : place + sections[i].size] = contents(sections[i])
    (table,) = (section for section in sections if section.kind == SHT_SYMTAB)
    names, addresses = contents(sections[table.link]), list[int]()
    for name, info, section, value in SYMBOL.iter_unpack(contents(table)):
        addresses.append(loaded.address + places[section] + value if section in places else 0)
        if info >> 4 != STB_LOCAL:
            loaded.exported[names[name : names.index(0, name)].decode()] = addresses[-1]
    for relocations in (s for s in sections if s.kind == SHT_RELA and s.info in places):
        for offset, kind, symbol, addend in RELOCATION.iter_unpack(contents(relocations)):
            if kind != R_X86_64_64 or not addresses[symbol]:
                return None
            place = places[relocations.info] + offset
            struct.pack_into("<Q", loaded.memory, place, addresses[symbol] + addend)
    return loaded if loaded.make_executable() else None


def _lay_out(sections: list[Section]) -> tuple[dict[int, int], int]:
    """Return the offset in memory of each section that is loaded, and the size of all."""
    places: dict[int, int] = {}
    size = 0
    for i, section in enumerate(sections):
        if section.flags & SHF_ALLOC:
            places[i] = size + -size % max(section.alignment, 1)
            size = places[i] + section.size
    return places, size
