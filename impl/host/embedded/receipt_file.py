"""The file ``receipts`` in a replica's directory (:mod:`ballotproof.impl.embedded.receipts`).

It has a line with the store's ID, and then each receipt after its length and checksum. It is apart
from the store because an append must not wait for a sync. A torn end is dropped. The length has
one byte, so a receipt with many attributes is written several times, each with some of them.
"""

from __future__ import annotations

import zlib
from pathlib import Path
from typing import BinaryIO

from msgspec import msgpack
from msgspec.structs import replace

from ...embedded.receipts import Receipt, ReceiptStore
from ..storage.system_calls import sync_directory, sync_to_disk

__all__ = ["ReceiptFile"]

MARK = b"ballotproof receipts 1 "
_encode, _decode = msgpack.Encoder().encode, msgpack.Decoder(Receipt).decode


ATTRIBUTES_PER_FRAME = 12


def _frame(receipt: Receipt) -> bytes:
    if len(receipt.attributes) > ATTRIBUTES_PER_FRAME:
        items, size = [*receipt.attributes.items()], ATTRIBUTES_PER_FRAME
        parts = (dict(items[i : i + size]) for i in range(0, len(items), size))
        return b"".join(_frame(replace(receipt, attributes=x)) for x in parts)
    data = _encode(receipt)
    return len(data).to_bytes(1) + zlib.crc32(data).to_bytes(4) + data


def _continues(frame: Receipt, last: Receipt) -> bool:
    return bool(frame.attributes) and replace(frame, attributes=last.attributes) == last


class ReceiptFile(ReceiptStore):
    """The receipts of the store with the ID ``disk``. **Errors** OSError, from any method."""

    def __init__(self, folder: Path, disk: int) -> None:
        super().__init__()
        self._path, self._header = folder / "receipts", b"%s%d\n" % (MARK, disk)
        content = self._path.read_bytes() if self._path.exists() else b""
        if not MARK.startswith(content[: len(MARK)]):
            raise FileExistsError(f"{self._path} is not a file of receipts; move it elsewhere")
        at = len(self._header) if content.startswith(self._header) else len(content)
        while at < len(content):
            data = content[at + 5 : at + 5 + content[at]]
            if not data or zlib.crc32(data).to_bytes(4) != content[at + 1 : at + 5]:
                break
            frame = _decode(data)
            if self.stored and _continues(frame, self.stored[-1]):
                self.stored[-1].attributes.update(frame.attributes)
            else:
                self.stored.append(frame)
            at += 5 + len(data)
        self._file, self._is_synced = self._rewrite(), True

    def _rewrite(self) -> BinaryIO:
        draft = self._path.with_suffix(".new")
        draft.touch(0o600)
        with draft.open("wb") as file:
            file.write(self._header + b"".join(map(_frame, self.stored)))
            file.flush()
            sync_to_disk(file.fileno(), times=False)
        draft.replace(self._path)
        sync_directory(self._path.parent)
        return self._path.open("ab")

    def append(self, receipt: Receipt) -> None:
        super().append(receipt)
        self._file.write(_frame(receipt))
        self._file.flush()
        self._is_synced = False

    def sync(self) -> None:
        if not self._is_synced:
            sync_to_disk(self._file.fileno(), times=False)
            self._is_synced = True

    def replace(self, receipts: list[Receipt]) -> None:
        super().replace(receipts)
        self._file.close()
        self._file = self._rewrite()

    def close(self) -> None:
        self._file.close()
