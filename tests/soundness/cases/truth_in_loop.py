"""In the second round `x` is a tuple in Python, which is never equal to a bool."""

from ballotproof.spec.lang import *


class Spec(Protocol):
    log: tuple[int, ...]

    def init(self) -> None:
        self.log = ()

    @action
    def append(self) -> None:
        self.log = (1,)

    @invariant
    def safe(self) -> bool:
        x = len(self.log) > 0
        same = True
        for _ in range(2):
            same = same and (x and x) == (len(self.log) > 0)
            x = len(self.log) >= 0 and self.log
        return same


MODELS = [Model(name="truth in a loop", protocol=Spec)]
