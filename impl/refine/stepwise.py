"""Check simulated runs against the specification, step by step.

Each step of a server must be a sequence of specification steps, or stuttering, by a mapping of
:mod:`.refinement`. A run sends thousands of messages, and a state with all
of them would be expensive, but a step needs only the message that it received. So it is checked in
a state whose network holds only that message, which must have been sent before. This suffices
because in a lossy network the absence of a message never enables anything: a step that is possible
with few messages is possible with all.

Some specifications have no network, and instead read everything ever sent, as a Paxos proposer
reads the promises of a quorum. For those, every step is checked with all messages (``whole``).
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Iterable, Sequence
from typing import Any, Protocol, runtime_checkable

from ...model_check.answers.state_diff import differences
from ..core import NodeId, Persist, Receive, Send
from ..host.observed import Observed
from .refinement import (
    CrashPoint,
    Deviation,
    Packet,
    Refinement,
    ServerInputEvent,
    spec_messages_of_packet,
)
from .specification_oracle import Action, SpecificationOracle

__all__ = ["Deviates", "Stepwise"]

REMEMBERED = 30
"""The number of preceding events that are reported with a deviation."""


class Deviates(Exception):
    """The implementation did something that the specification does not allow."""

    def __init__(self, deviation: Deviation) -> None:
        super().__init__(str(deviation))
        self.deviation = deviation


@runtime_checkable
class RefinementWithClientResponses(Protocol):
    """A refinement that also checks the responses to clients."""

    def client_response_sends(self, effects: Sequence[Any]) -> Sequence[Send[Any]]:
        """Return the packets to clients that these effects amount to."""
        ...


class Stepwise:
    """Checks one run step by step. Pass it to the simulator as ``observe``.

    With ``whole``, steps are checked with all messages ever sent, so their cost grows with that
    number. ``taken`` counts the actions of the specification that explained steps.

    **Errors** Deviates at the first step that the specification does not allow.
    """

    def __init__(
        self,
        refinement: Refinement,
        spec: SpecificationOracle | None = None,
        *,
        whole: bool = False,
    ) -> None:
        self.refinement = refinement
        self.whole = whole
        self.spec = spec or SpecificationOracle(refinement.model)
        self.sent: set[Any] = set()
        self.restarts = 0
        self.steps = 0
        self.taken: Counter[str] = Counter()
        self.recent: deque[ServerInputEvent] = deque(maxlen=REMEMBERED)
        blank = refinement.blank()
        self.locals: dict[NodeId, Any] = {
            n: refinement.local(refinement.recovered(n, blank)) for n in refinement.nodes
        }

    def __call__(self, x: Observed) -> None:
        crash = None if x.crashed is None else CrashPoint(x.crashed)
        event = ServerInputEvent(x.node, x.given, crash)
        self.recent.append(event)
        self.steps += 1
        received = []
        if isinstance(x.given, Receive):
            packet = Packet(x.given.sender, x.node, x.given.message)
            for message in spec_messages_of_packet(self.refinement, packet):
                received.append(message)
                if message not in self.sent:
                    self.deviates((), None, (f"nobody has sent {message}",))
        effects = x.effects
        if isinstance(self.refinement, RefinementWithClientResponses):
            effects = (*effects, *self.refinement.client_response_sends(effects))
        sends = [
            m
            for e in sends_counted_despite_crash(effects, x.crashed)
            for m in spec_messages_of_packet(self.refinement, Packet(x.node, e.to, e.message))
        ]
        known = self.sent.copy() if self.whole else received
        self.sent.update(sends)
        old, new = self.locals[x.node], self.refinement.local(x.after)
        if old == new and not sends:
            return
        before = self.state(known, self.restarts)
        self.locals[x.node] = new
        self.restarts += crash is not None and self.refinement.model.restarts > 0
        after = self.state([*known, *sends], self.restarts)
        self.judge(event, before, after, frozenset(sends))

    def state(self, messages: Iterable[Any], restarts: int) -> Any:
        """Build the specification's state from the servers' states and these messages."""
        spec = self.spec
        with spec.execution.universe:
            servers = [self.locals[n] for n in self.refinement.nodes]
            fields = self.refinement.abstract(servers, messages)
        return spec.make_state(fields, restarts)

    def judge(self, event: ServerInputEvent, before: Any, after: Any, sent: frozenset[Any]) -> None:
        """Check that some candidate steps lead from ``before`` to ``after``. **Errors**
        Deviates."""
        if before == after:
            return
        spec = self.spec
        claimed = self.claimed(event, before, after, sent)
        for actions in claimed:
            if spec.state_after_steps_or_disabled_index(before, actions) == after:
                self.taken.update(name for name, _ in actions)
                spec.taken.clear()  # states hardly ever recur in a run
                return
        nearest = min(
            (self.compared(before, after, actions) for actions in claimed or [()]),
            key=Deviation.distance_from_spec_sort_key,
        )
        raise Deviates(nearest)

    def claimed(
        self, event: ServerInputEvent, before: Any, after: Any, sent: frozenset[Any]
    ) -> list[tuple[Action, ...]]:
        """List the sequences of specification steps that an event may be."""
        old, new = (
            self.spec.state_to_protocol_object(before),
            self.spec.state_to_protocol_object(after),
        )
        with self.spec.execution.universe:
            return [tuple(x) for x in self.refinement.explanations(event, old, new, sent)]

    def compared(self, before: Any, after: Any, actions: tuple[Action, ...]) -> Deviation:
        """Describe how the result of these steps differs from ``after``."""
        led = self.spec.state_after_steps_or_disabled_index(before, actions)
        events = tuple(self.recent)
        if isinstance(led, int):
            return Deviation(events, actions, actions[led], ())
        shown = differences(self.spec.field_values(led), self.spec.field_values(after))
        return Deviation(events, actions, None, tuple(shown))

    def deviates(
        self, actions: tuple[Action, ...], refused: Action | None, why: tuple[str, ...]
    ) -> None:
        """Raise Deviates with the recent events."""
        raise Deviates(Deviation(tuple(self.recent), actions, refused, why))


def sends_counted_despite_crash(effects: Sequence[Any], crashed: int | None) -> Iterable[Send[Any]]:
    """Return the messages that a step sent, or that others must assume it sent: those before a
    crash, and those that follow the last persisted record."""
    if crashed is None:
        return [e for e in effects if isinstance(e, Send)]
    end = crashed
    if any(isinstance(e, Persist) for e in effects[:crashed]):
        while end < len(effects) and not isinstance(effects[end], Persist):
            end += 1
    return [e for e in effects[:end] if isinstance(e, Send)]
