"""The disks of some servers, and the effects of their steps. A driver adds the schedule."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Sequence
from typing import Any

from ..core import Deliver, Persist, Send, SetTimer

__all__ = ["UntimedWorld"]


class UntimedWorld(ABC):
    """``disks`` has each server's durable state, by its number."""

    disks: Any

    @abstractmethod
    def written(self, disk: Any, record: Any) -> Any: ...

    @abstractmethod
    def _transmit(self, a: int, to: int, message: Any) -> None: ...

    def deliver(self, a: int, value: Any) -> None:  # noqa: B027 - an optional hook
        """Give a value to a server's application."""

    def set_timer(self, a: int, timer: SetTimer[Any]) -> None:  # noqa: B027 - an optional hook
        """Note a timer. By default any timer may fire at any time."""

    def _note_late_record(self, a: int) -> None:  # noqa: B027 - an optional hook
        """An effect has preceded a record, which ``impl.core`` forbids."""

    def perform(self, a: int, effects: Sequence[Any]) -> None:
        for effect in effects:
            if type(effect) is Send:
                self._transmit(a, effect.to, effect.message)
            elif type(effect) is Persist:
                if effect is not effects[0]:
                    self._note_late_record(a)
                self.disks[a] = self.written(self.disks[a], effect.record)
            elif type(effect) is Deliver:
                self.deliver(a, effect.value)
            else:
                self.set_timer(a, effect)
