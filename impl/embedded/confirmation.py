"""Compare receipts with the peers, and hold answers back until a majority has the same state.

This is the verification stage of Eve (Kapritsos et al., OSDI 2012), without its rollback. An answer
that a majority has confirmed is in the receipts of a majority, so no quorum can replay it
differently. That costs a round trip and a sync. So a busy replica whose peers run its version
answers at once, and compares its latest receipt at each heartbeat. A difference starts an audit,
which decides who stops.
"""

from __future__ import annotations

import logging
from collections import deque
from typing import Any, cast

from msgspec import Struct, msgpack

from ..address import format_server_name
from ..cluster.coroutine_tasks import Waiter
from ..cluster.errors import EtcdError
from ..cluster.messages import Pulse
from ..cluster.node import Node
from ..core import NodeId
from ..raft.configuration import majority
from .receipts import Receipt
from .state_machine import ObjectStateMachine
from .versions import VersionGate

__all__ = ["OutcomeConfirmation"]

log = logging.getLogger(__name__)

MOST_QUESTIONS = 64
PROBES = 16
"""How many earlier receipts are compared at once, after one has differed."""


class Greeting(Struct, frozen=True, array_like=True, tag=0):
    """The checksum of the sender's URL, and the URL itself until it is in the log."""

    checksum: int
    url: str


class AskReceipt(Struct, frozen=True, array_like=True, tag=1):
    """Ask for the receipt at ``index``. If a caller waits for it, it must be ``synced``."""

    index: int
    synced: bool


class TellReceipt(Struct, frozen=True, array_like=True, tag=2):
    receipt: Receipt


_decode = msgpack.Decoder(Greeting | AskReceipt | TellReceipt).decode


class OutcomeConfirmation:
    """The :class:`~..cluster.node.PulseListener` of a replicated object."""

    def __init__(self, node: Node, gate: VersionGate) -> None:
        self.node, self.gate, node.listener = node, gate, self
        self.book = self.machine.receipts
        self.agreed_index = 0
        """The last entry after which a majority is known to have had this replica's state."""
        self.problem: str | None = None
        self._disputed_index = self._asked_index = 0
        self._disputes: set[int] = set()
        self._adopted_index = 0
        self._caught_up_index: int | None = None
        self._may_skip = False
        self._eager_until = 0
        """Until when a peer is assumed to have callers that wait for receipts."""
        self._held: deque[tuple[int, Waiter, Any]] = deque()
        self._questions: deque[tuple[NodeId, AskReceipt]] = deque(maxlen=MOST_QUESTIONS)
        self._delayed: list[tuple[NodeId, TellReceipt]] = []
        """Replies that share the frame of the next heartbeat."""
        self._deferred: deque[tuple[NodeId, bytes]] = deque(maxlen=MOST_QUESTIONS)
        """What arrived while slow work had the state machine."""
        self._replies: dict[int, dict[NodeId, Receipt]] = {}

    @property
    def machine(self) -> ObjectStateMachine:
        return cast("ObjectStateMachine", self.node.first.machine)

    @property
    def needs_audit(self) -> bool:
        return self._disputed_index > self.agreed_index or self.machine.is_in_doubt

    @property
    def is_established(self) -> bool:
        """Whether a majority has confirmed what this replica applied to catch up at its start."""
        return self._caught_up_index is not None and self.agreed_index >= self._caught_up_index

    # ------------------------------------------------------------------------------ answers
    def may_answer(self) -> bool:
        if self._may_skip and self.book.is_busy:
            return True
        return self.machine.changed_index <= self.agreed_index

    def hold(self, call: Waiter, answer: Any) -> None:
        """End a call with this answer once the present state is confirmed."""
        index = self.machine.changed_index
        self._held.append((index, call, answer))
        if index > self._asked_index:
            self._asked_index = index
            self._ask_voters(index)

    def _release_answers(self, index: int) -> None:
        held = self._held
        while held and (held[0][0] <= index or held[0][1].over):
            _, call, answer = held.popleft()
            call.end_with_result(answer)

    def _advance(self, index: int) -> None:
        self.agreed_index = max(self.agreed_index, index)
        self._may_skip = self.is_established and not (self.gate.others or self.needs_audit)
        if self._held:
            self._release_answers(self.agreed_index)

    # ------------------------------------------------------------------------------- events
    def on_heartbeat(self) -> None:
        machine = self.machine
        self.book.on_heartbeat()
        while self._delayed:
            self._send(*self._delayed.pop(0))
        if self._caught_up_index is None and self.node.first.session is not None:
            self._caught_up_index = machine.changed_index
        self._advance(machine.confirmed.index)
        for index in sorted({self.book.common_index, machine.changed_index}):
            if index > self.agreed_index:
                self._ask_voters(index)

    def on_state_machine_changed(self) -> None:
        machine = self.machine
        if machine.adopted_index > self._adopted_index:
            self._adopted_index = machine.adopted_index
            while self._held:  # these answers come from a state that is discarded
                self._held.popleft()[1].end_with_result(EtcdError.TIMEOUT())
        if self.node.first.flights or self.node.now < self._eager_until:
            machine.issue_receipt()
        if machine.versions is not self.gate.versions:
            self.gate.refresh(machine.versions)
        self._advance(machine.confirmed.index)
        for _ in range(len(self._deferred)):
            self.on_attachment(*self._deferred.popleft())
        for _ in range(len(self._questions)):
            self._answer_question(*self._questions.popleft())

    def make_attachment(self) -> bytes:
        gate = self.gate
        return msgpack.encode(Greeting(gate.checksum, "" if gate.is_announced else gate.url))

    def on_attachment(self, sender: NodeId, attachment: bytes) -> None:
        message = _decode(attachment) if attachment else None
        if isinstance(message, AskReceipt | TellReceipt) and self.node.slow_work.is_running:
            self._deferred.append((sender, attachment))
        elif isinstance(message, AskReceipt):
            self._answer_question(sender, message)
        elif isinstance(message, TellReceipt):
            if (index := message.receipt.index) in self._replies:
                self._replies[index][sender] = message.receipt
                self._compare_receipts(index)
        elif message is not None:
            self.gate.record_greeting(sender, message.checksum, message.url)

    # --------------------------------------------------------------------------- comparison
    def _send(self, to: NodeId, message: AskReceipt | TellReceipt) -> None:
        pulse = Pulse({}, attachment=msgpack.encode(message), is_extra=True)
        self.node.queue_message(to, 0, pulse, early=True)

    def _ask_voters(self, index: int) -> None:
        replica = self.node.first
        self.machine.issue_receipt()
        if self._held:
            self.book.store.sync()
            replica.send_commit_notices()
        self._replies.setdefault(index, {})
        if len(self._replies) > MOST_QUESTIONS:
            del self._replies[next(iter(self._replies))]
        for voter in replica.core.configuration.voters:
            if voter != self.node.me:
                self._send(voter, AskReceipt(index, bool(self._held)))
        self._compare_receipts(index)

    def _answer_question(self, sender: NodeId, question: AskReceipt) -> None:
        if question.synced:
            self._eager_until = self.node.now + self.node.tuning.heartbeat_ms
        if question.index == self.machine.changed_index:
            self.machine.issue_receipt()
        if question.index > self.machine.index:
            self._questions.append((sender, question))
        elif (receipt := self.book.by_index.get(question.index)) is not None:
            receipt = self.book.update_digest(receipt)
            if question.synced:
                self.book.store.sync()
            if question.synced or not self.book.is_busy:
                self._send(sender, TellReceipt(receipt))
            else:
                self._delayed.append((sender, TellReceipt(receipt)))

    @property
    def first_disputed_index(self) -> int | None:
        """The first entry after ``agreed_index`` for which a peer has another receipt."""
        return min((x for x in self._disputes if x > self.agreed_index), default=None)

    def _narrow_dispute(self, index: int) -> None:
        """Search for the first entry that differs, so that the error can name its command."""
        first = self.first_disputed_index
        if index <= self.agreed_index or (first is not None and first <= index):
            return
        self._disputes = {index, *(x for x in self._disputes if x > index)}
        between = sorted(x for x in self.book.by_index if self.agreed_index < x < index)
        for earlier in between[:: len(between) // PROBES + 1]:
            self._ask_voters(earlier)

    def _compare_receipts(self, index: int) -> None:
        me, voters = self.node.me, self.node.first.core.configuration.voters
        ours = self.book.by_index.get(index)
        if ours is None or not voters or self.machine.recovery is not None:
            return
        told = (self._replies[index] | {me: ours}).items()
        known = {n: self.book.update_digest(x) for n, x in told if n in voters}
        stored, ours = ours, self.book.update_digest(ours)
        same = {n: x for n, x in known.items() if x.has_state_of(ours)}
        needed, was_in_doubt = majority(voters), self.machine.is_in_doubt
        if ours.state and sum(x.state == ours.state for x in same.values()) >= needed:
            self.book.verified_index = max(self.book.verified_index, index)
        if len(same) >= needed and not self.machine.is_in_doubt:
            if was_in_doubt:
                self.book.store.append(stored)
            self._advance(index)
        elif len(same) < len(known):
            self._disputed_index, self._may_skip = max(self._disputed_index, index), False
            self._narrow_dispute(index)
        others = [format_server_name(n) for n, x in same.items() if x.results != ours.results]
        if others and self.problem is None:
            self.problem = (
                f"a command of {self.gate.definition.name} left the same state on {others[0]}, but "
                "had another result. It is not deterministic, or the replicas' settings differ"
            )
            log.error("%s: %s", format_server_name(me), self.problem)
