"""The largest number that each lane of a value may hold, for checked programs."""

from __future__ import annotations

from .shapes import (
    BitSetShape,
    IntShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetSplitByClassShape,
    Shape,
    SortedListShape,
    UnionShape,
)

__all__ = ["max_lane_values"]


def max_lane_values(shape: Shape) -> tuple[int, ...]:
    """Return the largest packed value of each lane of a shape. The least is 0.

    This can be less than the lane's bits could hold: three elements take two bits, but there is no
    fourth element.
    """
    match shape:
        case ScalarShape():
            return (shape.size - 1,)
        case IntShape():
            return (shape.high - shape.low,)
        case OptionShape():
            return (1, *max_lane_values(shape.of))
        case ProductShape():
            return tuple(most for part in shape.parts for most in max_lane_values(part))
        case UnionShape():
            # The first lane is the tag, and the records share the others.
            return (len(shape.records) - 1, *_all_ones_per_lane(shape)[1:])
        case SeqShape():
            return (shape.room, *_all_ones_per_lane(shape)[1:])
        case BitSetShape() | SortedListShape():
            return _all_ones_per_lane(shape)
        case SetSplitByClassShape():
            return tuple(most for part in shape.parts for most in max_lane_values(part))
        case MapShape():
            return max_lane_values(shape.of) * shape.keys


def _all_ones_per_lane(shape: Shape) -> tuple[int, ...]:
    """Return, for each lane, the value with all bits set."""
    return tuple((1 << lane.width) - 1 for lane in shape.lanes)
