"""Create the shards of one process, with the buffers through which they exchange states."""

from __future__ import annotations

from array import array

from ..lower.fingerprints import Fingerprinter
from ..machine.interface import APART, Meta
from ..machine.runtime import Code
from .store import Shard
from .store_interfaces import ProgramBufferSizes

__all__ = ["create_shards"]


def create_shards(
    code: Code,
    source: ProgramBufferSizes,
    number: int,
    box: int,
    marks: Fingerprinter | None = None,
    home: int = 0,
) -> list[Shard]:
    """Create ``number`` shards that share their buffers. Each sends up to ``box`` records in a
    round, to all others together. ``home`` masks the bits of a key that select its shard."""
    made = [Shard(code, source, i, number, box // max(1, number - 1), marks) for i in range(number)]
    boxes = code.allocate(number * len(made[0].boxes))
    sent = code.allocate(number * (number + APART))
    width = 64 * source.packing.words
    data = home.to_bytes(2 * width // 8, "little")
    for shard in made:
        shard.boxes, shard.sent, shard.meta[Meta.ROW] = boxes, sent, shard.number
        shard.meta[Meta.HOMED] = int(home % (1 << width) != 0)
        shard.meta[Meta.HALVED] = int(number == 2 and home >> width != 0)
        for k, bits in enumerate(array("q", data)):
            code.function("set_partition_mask")(shard.scratch, k, bits)
    return made
