"""The host of a core that takes requests and emits outputs, with no fixed relation between them.

A call ``request`` passes one input to the core, and is answered when that step is durable. A call
``ask`` is answered with the first output from that step on. ``outputs`` lists the latest outputs.
"""

from __future__ import annotations

import json
import logging
from abc import abstractmethod
from collections import deque
from typing import Any, TypeVar

from ...address import format_server_name
from .core_host import CoreHost, Environment, Reply
from .trace_file_writer import TimestampedTraceLines
from .wire import Answer, Call

__all__ = ["RequestHost", "RequestRefused"]

log = logging.getLogger(__name__)

MOST_OUTPUTS = 1000
MOST_ANSWER_BYTES = 1 << 19

Core = TypeVar("Core")


class RequestRefused(Exception):
    """The core has not taken the step of a request. The message says why."""


class RequestHost(CoreHost[Core]):
    """``outputs`` holds the latest outputs since the start, as JSON."""

    def __init__(self, given: Environment) -> None:
        self.outputs: deque[str] = deque(maxlen=MOST_OUTPUTS)
        self.waiting: dict[Reply, int] = {}
        super().__init__(given)

    @abstractmethod
    def parse_request(self, text: str, *, is_json: bool) -> Any:
        """Return the core's input for a request, in JSON or as typed. **Errors** ValueError."""

    @abstractmethod
    def output_to_json(self, value: Any) -> Any:
        """Return the JSON form of an output."""

    def handle_client_call(self, call: Call, reply: Reply) -> None:
        if call.name in ("read", "write"):
            reply(Answer(call.number, invalid="this node has no registers; send it a request"))
        elif call.name == "outputs":
            while sum(map(len, self.outputs)) > MOST_ANSWER_BYTES:
                self.outputs.popleft()
            reply(Answer(call.number, f"[{','.join(self.outputs)}]"))
        else:
            self.handle_request(call, reply)

    def handle_request(self, call: Call, reply: Reply) -> None:
        try:
            given = self.parse_request(call.value or "", is_json=call.key == "json")
        except (ValueError, RecursionError) as error:
            reply(Answer(call.number, invalid=str(error)[:1000]))
            return
        self.commit(TimestampedTraceLines())  # the outputs of earlier steps are not its answer
        if call.name == "ask":
            self.waiting[reply] = call.number
        try:
            self.step_core(given)
        except RequestRefused as error:
            self.waiting.pop(reply, None)
            reply(Answer(call.number, refused=f"the request had no effect: {error}"))
            return
        if call.name == "request":
            self.commit(TimestampedTraceLines())
            reply(Answer(call.number))

    def drop_client_calls(self, reply: Reply) -> None:
        self.waiting.pop(reply, None)

    def handle_core_output(self, value: Any) -> None:
        text = json.dumps(self.output_to_json(value))
        log.info("%s outputs %s", format_server_name(self.me), text)
        self.outputs.append(text)
        self.answer_output(text)

    def answer_output(self, text: str) -> None:
        """Give an output to the clients that wait for one."""
        waiting, self.waiting = self.waiting, {}
        for reply, number in waiting.items():
            if len(text) > MOST_ANSWER_BYTES:
                reply(Answer(number, invalid="the output is too long; see the node's log"))
            else:
                reply(Answer(number, text))
