"""The base of the lab's stages, by which the checker knows them without importing the lab."""

from __future__ import annotations

from abc import ABC, abstractmethod
from typing import Any

from .model import Model

__all__ = ["GradedModel"]


class GradedModel(Model, ABC):
    """A model that ``check`` grades in place of a search. For other commands it is a plain one."""

    @abstractmethod
    def grade(self, seed: int, effort: float) -> Any:
        """Return a verdict that depends only on the code and the arguments."""
