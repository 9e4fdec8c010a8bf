"""The text log of a node of a local cluster. At a fixed size, ``s1.log`` becomes ``s1.log.1``."""

from __future__ import annotations

import logging
import os
from contextlib import suppress
from logging.handlers import RotatingFileHandler
from pathlib import Path

__all__: list[str] = []

MOST_BYTES = 4 << 20
"""The size of each of the two files: some 50,000 outputs."""


class _StandardStreamsHandler(RotatingFileHandler):
    """Standard output and standard error go to the same file, so they must move with it."""

    def doRollover(self) -> None:  # the name is the library's
        super().doRollover()
        assert self.stream is not None
        for descriptor in (1, 2):
            os.dup2(self.stream.fileno(), descriptor)


def log_with_rotation(path: Path) -> None:
    """Log to the file that this process was given as its standard output and error."""
    handler = _StandardStreamsHandler(
        path, maxBytes=MOST_BYTES, backupCount=1, encoding="utf-8", errors="backslashreplace"
    )
    logging.basicConfig(level=logging.INFO, format="%(message)s", handlers=[handler])


class LogReader:
    """Reads what is added to a log from now on, across a rotation, as ``tail -F`` does."""

    def __init__(self, path: Path) -> None:
        self.path, self._inode, self._offset = path, 0, 0
        with suppress(OSError):
            status = path.stat()
            self._inode, self._offset = status.st_ino, status.st_size

    def read_lines(self) -> list[str]:
        """Return the new whole lines."""
        lines: list[bytes] = []
        with suppress(OSError), self.path.open("rb") as file:
            status = os.fstat(file.fileno())
            if status.st_ino != self._inode or status.st_size < self._offset:
                lines = self._read_rest_of_rotated() if self._inode else []
                self._inode, self._offset = status.st_ino, 0
            file.seek(self._offset)
            new = [line for line in file if line.endswith(b"\n")]
            self._offset += sum(map(len, new))
            lines += new
        return [line.decode(errors="replace") for line in lines]

    def _read_rest_of_rotated(self) -> list[bytes]:
        with suppress(OSError), Path(f"{self.path}.1").open("rb") as file:
            if os.fstat(file.fileno()).st_ino == self._inode:
                file.seek(self._offset)
            return file.readlines()
        return []
