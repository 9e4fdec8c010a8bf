"""There are infinitely many numbers, so `all_values` needs a bound for them."""

from __future__ import annotations

from ballotproof.spec.lang import Model, Protocol, Set, action, all_values, record, require


@record
class Vote:
    term: int


class Liar(Protocol):
    sent: Set[Vote]

    def init(self) -> None:
        self.sent = Set()

    @action
    def lie(self, m: Vote) -> None:
        require(m in all_values(Vote))
        self.sent.add(m)


MODEL = Model(name="one liar", protocol=Liar, sizes={})
