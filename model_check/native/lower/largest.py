"""The largest number that each lane of a value may hold, for checked programs."""

from __future__ import annotations

from .shapes import (
    IntShape,
    ListShape,
    MapShape,
    OptionShape,
    ProductShape,
    ScalarShape,
    SeqShape,
    SetShape,
    Shape,
    SplitShape,
    UnionShape,
)

__all__ = ["most_in"]


def most_in(shape: Shape) -> tuple[int, ...]:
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
            return (1, *most_in(shape.of))
        case ProductShape():
            return tuple(most for part in shape.parts for most in most_in(part))
        case UnionShape():
            return (len(shape.records) - 1, *_full(shape)[1:])  # records share the other lanes
        case SeqShape():
            return (shape.room, *_full(shape)[1:])
        case SetShape() | ListShape():
            return _full(shape)
        case SplitShape():
            return tuple(most for part in shape.parts for most in most_in(part))
        case MapShape():
            return most_in(shape.of) * shape.keys


def _full(shape: Shape) -> tuple[int, ...]:
    """Return, for each lane, the value with all bits set."""
    return tuple((1 << lane.width) - 1 for lane in shape.lanes)
