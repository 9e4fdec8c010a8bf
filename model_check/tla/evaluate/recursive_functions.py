"""The name of a recursive function inside its own definition.

It denotes the entries for the step in which the function was built. ENABLED considers other steps.
"""

from __future__ import annotations

from ....spec.lang.classes import dataclass
from ....spec.lang.errors import Span
from ..errors import unsupported_construct_error
from ..names import LocalBinding
from .frames import CLOSED, Frame, PartialState
from .levels import ENABLES, NEXT, NOW

__all__ = ["bind_recursive_function", "refuse_entries_of_other_step"]


@dataclass(eq=False, slots=True)
class RecursiveFunctionBinding(LocalBinding):
    frame: Frame = CLOSED


def bind_recursive_function(code: str, level: int, frame: Frame) -> LocalBinding:
    """Bind a function of this level, which is built in ``frame``, to a Python name."""
    if not level & ENABLES:
        return LocalBinding(code)
    return RecursiveFunctionBinding(code, level=level & (NOW | NEXT), frame=frame)


def refuse_entries_of_other_step(binding: LocalBinding, frame: Frame, at: Span) -> None:
    """**Errors** TlaError if a recursive function may have other entries in this step."""
    if not isinstance(binding, RecursiveFunctionBinding):
        return
    own, now = binding.frame, frame.now
    if frame.then in (None, own.then) or now is None or own.now is None:
        return
    # In an instance, ENABLED may copy the current state to add variables.
    has_moved = now is not own.now and (isinstance(now, PartialState) or now.ahead != own.now.ahead)
    if has_moved or binding.level & NEXT:
        what = "a recursive function that applies itself in another step"
        raise unsupported_construct_error(what, "define the action outside the function", at)
