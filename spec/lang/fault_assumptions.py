"""What liveness may assume about faults and timing: entries of a model's ``fairness``.

**Source** Fair loss: C. Cachin, R. Guerraoui, L. Rodrigues, "Reliable and Secure Distributed
Programming" (2011), section 2.4.2. Faults that end: C. Dwork, N. Lynch, L. Stockmeyer, "Consensus
in the Presence of Partial Synchrony" (JACM 35(2), 1988). Random timing: A. Pnueli, "On the
Extremely Fair Treatment of Probabilistic Algorithms" (STOC 1983).
"""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum
from typing import Any

from .classes import dataclass
from .diagnostics import Diagnostic
from .errors import Span
from .fairness import Fairness, Strength
from .protocol import Protocol, methods_of
from .source import called_from
from .values import Sort, SubsetOf

__all__ = ["FaultAssumption", "Kind", "fair_loss", "faults_end", "no_loss", "random_timing"]


class Kind(Enum):
    """The function that made an assumption. The values appear in traces."""

    FAIR_LOSS = "fair loss"
    NO_LOSS = "no loss"
    FAULTS_END = "faults end"
    RANDOM_TIMING = "random timing"


@dataclass(frozen=True)
class FaultAssumption(Fairness):
    """An assumption that makes no action fair by name.

    ``methods`` are the further faults of ``faults_end``, or the constraint of ``random_timing``.
    ``nodes`` names the sort of which ``down`` elements may stay down; None means any minority.
    With ``only``, the element of that number stays down, and no other.
    """

    kind: Kind = Kind.NO_LOSS
    methods: tuple[str, ...] = ()
    nodes: str = ""
    down: int | None = None
    only: int | None = None

    def __reduce__(self) -> tuple[Any, ...]:
        own = self.kind, self.methods, self.nodes, self.down, self.only
        return FaultAssumption, (self.strength, (), (), (), *own)

    def __str__(self) -> str:
        names = ", ".join(self.methods)
        match self.kind:
            case Kind.FAIR_LOSS:
                return "fair loss"
            case Kind.NO_LOSS:
                return "no message is lost"
            case Kind.RANDOM_TIMING:
                return "random timing" + f" within {names}" * bool(names)
            case Kind.FAULTS_END:
                up = "a majority stays" if self.down is None else f"all but {self.down} stay"
                up = up if self.nodes and self.down != 0 else "all stay"
                return f"faults{f' ({names})' * bool(names)} end, and {up} up"

    def places(
        self, protocol: type[Protocol], at: Span | None = None
    ) -> dict[str, tuple[int, ...]]:
        """Check the names of its methods. **Errors** BP624."""
        kind = "constraint" if self.kind is Kind.RANDOM_TIMING else "action"
        known = methods_of(protocol, kind)
        for name in self.methods:
            if name not in known:
                raise Diagnostic.FAULT_ASSUMPTION.error(
                    at,
                    assumption=self.kind.value,
                    problem=f"names {name}, which is no @{kind} of {protocol.__name__}",
                    advice=f"mark it `@{kind}`, or name one of: {', '.join(known) or 'none'}",
                )
        return {}


def fair_loss() -> Fairness:
    """Assume that a message which is sent again and again arrives at last.

    One that is sent finitely often may never arrive, and arrives at most finitely often. This is
    the fairness of every action that has a message as a parameter.
    """
    return FaultAssumption(Strength.WEAK, (), kind=Kind.FAIR_LOSS)


def no_loss() -> Fairness:
    """Declare that fair receipt on the set network is meant: every message that was sent arrives,
    and does so again whenever that has an effect."""
    return FaultAssumption(Strength.WEAK, (), kind=Kind.NO_LOSS)


def faults_end(*nodes_and_faults: Any, down: int | None = None) -> Fairness:
    """Assume finitely many faults, after which a majority of the nodes stays up and connected.

    An example is ``faults_end(Server, P.crash)``: the sort of the nodes, and the actions that are
    faults besides restarts. Fairness then covers only the nodes that stay up. ``down`` is the
    number of the others, in place of a minority. Without a sort, all nodes of a specification stay
    up.
    """
    sorts = [x for x in nodes_and_faults if isinstance(x, type)]
    is_sort = all(issubclass(x, Sort) and not issubclass(x, SubsetOf) for x in sorts)
    if len(sorts) > 1 or not is_sort or not (down is None or (type(down) is int and down >= 0)):
        raise Diagnostic.FAULT_ASSUMPTION.error(
            called_from(),
            assumption="faults end",
            problem="takes one sort, actions, and a number of nodes that stay down",
            advice="write `faults_end(Server)` or `faults_end(Server, P.crash, down=1)`",
        )
    return FaultAssumption(
        Strength.WEAK,
        (),
        kind=Kind.FAULTS_END,
        methods=tuple(getattr(x, "__name__", str(x)) for x in nodes_and_faults if x not in sorts),
        nodes=sorts[0].__name__ if sorts else "",
        down=down,
    )


def random_timing(*, within: Callable[..., Any] | None = None) -> Fairness:
    """Assume that faults end, and that the steps then come in a random order, as Raft does.

    A property holds if its goal stays reachable from every state within the constraints, although
    the messages in flight are lost. The way to the goal may leave the constraints. ``within`` is a
    wider ``@constraint``: a goal that is not reachable within it counts as never reached.
    """
    names = () if within is None else (getattr(within, "__name__", str(within)),)
    return FaultAssumption(Strength.WEAK, (), kind=Kind.RANDOM_TIMING, methods=names)
