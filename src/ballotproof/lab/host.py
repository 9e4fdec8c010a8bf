"""A solution's nodes on the simulated clock of the recovery test, with a history that replays."""

from __future__ import annotations

import random
from abc import abstractmethod
from collections.abc import Iterable
from contextlib import redirect_stdout
from enum import Enum
from io import StringIO
from typing import Any, NamedTuple

from ..impl.core import Receive, Send, SetTimer, TimerExpired
from ..impl.refine.recovery.timed_cluster import TimedCluster
from ..model_check.answers.counterexample import Behaviour, Step
from ..model_check.answers.node_steps import append_prints, format_node_step
from ..model_check.nodes.handlers import as_spec_error
from ..spec.lang.diagnostics import Diagnostic
from ..spec.lang.mistakes import innermost_span
from ..spec.lang.mutable_values import current_host, freeze_value
from ..spec.lang.node import recovered
from ..spec.lang.nodes.objects import copy_graph
from ..spec.lang.protocol import Disabled
from ..spec.lang.values import Map, Set, Sort

__all__ = ["Boot", "Event", "Host", "Solution"]


class Solution(NamedTuple):
    """A node class and its nodes. ``draws`` says whether its handlers may call ``random``."""

    cls: Any
    ids: tuple[Sort, ...]
    draws: bool


class Boot(Enum):
    START = "start"
    RESTART = "restart"


class Event(NamedTuple):
    """A node gets a Boot, a Receive, a TimerExpired or a request. ``seed`` decides its draws."""

    node: int
    given: Any
    seed: int


class Host(TimedCluster):
    """Use it inside the universe. **Units** milliseconds. **Errors** SpecError from a handler."""

    timeout = 1000
    is_model = True  # loggers are silent

    def __init__(self, solution: Solution, seed: int) -> None:
        self.solution, self.ids = solution, solution.ids
        self.history: list[Event] = []
        self.outputs: list[tuple[Sort, Any]] = []
        self.flying: list[tuple[int, int, Any]] = []
        """Until :meth:`connect`, no time passes, and new messages wait here."""
        self._is_timed = False
        self._messages: dict[tuple[int, int, type], list[Any]] = {}
        self._delays: dict[tuple[int, Any], SetTimer[Any]] = {}
        self._sends: list[Send[Any]] = []
        self._set: dict[Any, SetTimer[Any]] = {}
        self._replies: list[Any] = []
        self._shown: list[Step] | None = None
        self._printed = StringIO()  # by the latest handler, while steps are recorded
        self._initial: dict[str, Any] = {}
        super().__init__(random.Random(seed), len(self.ids))

    @abstractmethod
    def observe(self, n: int, given: Any, outputs: list[Any], replies: list[Any]) -> None:
        """Check what a client could see of a step."""

    # ----------------------------------------------------------------------------------- steps
    def recover(self, n: int, lost: bool) -> tuple[Any, Iterable[Any]]:
        if n in self.servers:
            return self.step(n, Boot.RESTART)
        return self.solution.cls(self.ids[n]), ()  # its start is an event of the history

    def start(self) -> None:
        for n in self.nodes:
            self.carry_out(n, *self._take(Event(n, Boot.START, n)))

    def step(self, n: int, given: Any) -> tuple[Any, Iterable[Any]]:
        return self._take(Event(n, given, self.rng.getrandbits(30)))

    def _take(self, event: Event) -> tuple[Any, Iterable[Any]]:
        n, given, seed = event
        self.history.append(event)
        self._sends, self._set, self._replies, known = [], {}, [], len(self.outputs)
        if self.solution.draws:
            random.seed(seed)
        token = current_host.set(self)
        try:
            if self._shown is None:
                self._call_handler(n, given)
            else:
                self._printed = StringIO()
                with redirect_stdout(self._printed):
                    self._call_handler(n, given)
        except Disabled as error:
            raise Diagnostic.NODE_CLASS.error(
                innermost_span(error),
                cls=self.solution.cls.__name__,
                problem="has a `require` that fails, and the grader cannot undo a step",
                advice="write `if not ...: return`",
            ) from None
        except (Exception, SystemExit) as error:
            raise as_spec_error(error) from None
        finally:
            current_host.reset(token)
        try:
            self.observe(n, given, [x for _, x in self.outputs[known:]], self._replies)
        finally:
            if self._shown is not None:
                action, arguments = self._describe_step(n, given)
                printed = tuple(self._printed.getvalue().splitlines())
                self._shown.append(Step(action, arguments, self.describe_state(), printed=printed))
        # A loop over a set of nodes has another order in each process.
        self._sends.sort(key=lambda x: x.to)
        return self.servers[n], [*self._sends, *(self._set[x] for x in sorted(self._set, key=repr))]

    def _call_handler(self, n: int, given: Any) -> None:
        if given is Boot.RESTART:
            self.timers = {key: x for key, x in self.timers.items() if key[0] != n}
            self.servers[n] = recovered(self.servers[n])
        node = self.servers[n]
        if type(given) is Receive:
            node.on_message(self.ids[given.sender], _detach(given.message))
        elif type(given) is TimerExpired:
            node.on_timeout(given.timer)
        elif type(given) is Boot:
            node.on_start()
        else:
            node.on_request(given)

    def replay(self, events: Iterable[Event]) -> None:
        """Take those events that are possible. A message that was not sent, because an earlier
        event has been removed, is replaced by the last one of its class on the same link."""
        for n, given, seed in events:
            possible = given
            if type(given) is Receive:
                sent = self._messages.get((given.sender, n, type(given.message)))
                if not sent:
                    continue
                if given.message not in sent:
                    possible = Receive(given.sender, sent[-1])
            elif type(given) is TimerExpired and self.timers.pop((n, given.timer), None) is None:
                continue
            self.carry_out(n, *self._take(Event(n, possible, seed)))

    def schedule(self, ticks: int, n: int, sender: int | None, content: Any) -> None:
        if self._is_timed:
            super().schedule(ticks, n, sender, content)
        elif sender is not None:
            self.flying.append((sender, n, content))

    def list_messages_to(self, n: int) -> list[Receive[Any]]:
        return [Receive(a, x) for (a, b, _), each in self._messages.items() if b == n for x in each]

    def repeat_messages(self, n: int) -> None:
        """Give a node the latest message of each class that it has had from each sender."""
        had = (x.given for x in self.history if x.node == n and type(x.given) is Receive)
        for given in {(x.sender, type(x.message)): x for x in had}.values():
            self.give(n, given)

    def connect(self, nodes: Iterable[int]) -> None:
        """Lose all messages, and run only these nodes from now on. Their timers start again."""
        self.up = self.healthy = frozenset(nodes)
        self._is_timed, self.events = True, []
        for n, timer in sorted(self.timers, key=repr):
            self.carry_out(n, self.servers[n], [self._delays[n, timer]])

    # --------------------------------------------------------------------------------- effects
    def send(self, node: Any, to: Any, message: Any) -> None:
        if to not in self.ids:
            raise TypeError(f"the recipient {to!r} is not a node")
        self._sends.append(Send(to.index, kept := _detach(message)))
        self._messages.setdefault((node.index, to.index, type(kept)), []).append(kept)

    def broadcast(self, node: Any, message: Any) -> None:
        for to in self.ids:
            self.send(node, to, message)

    def set_timer(self, node: Any, timer: Any, delay_ms: int) -> None:
        least = max(1, int(delay_ms))
        self._set[timer] = self._delays[node.index, timer] = SetTimer(timer, least, 2 * least)

    def cancel_timer(self, node: Any, timer: Any) -> None:
        self._set.pop(timer, None)
        self.timers.pop((node.index, timer), None)

    def output(self, node: Any, value: Any) -> None:
        self.deliver(node.index, value)

    def deliver(self, n: int, value: Any) -> None:
        self.outputs.append((self.ids[n], value))

    def reply(self, node: Any, result: Any) -> None:
        self._replies.append(result)

    # --------------------------------------------------------------------------------- reports
    def begin_recording(self) -> None:
        self._shown, self._initial = [], self.describe_state()

    @property
    def behaviour(self) -> Behaviour:
        """The steps since :meth:`begin_recording`."""
        shown = tuple(self._shown or ())
        if not (unfinished := self.history[len(shown) :]):
            return Behaviour(self._initial, shown)
        failing = format_node_step(*self._describe_step(unfinished[0].node, unfinished[0].given))
        failing = append_prints(failing, self._printed.getvalue().splitlines())
        return Behaviour(self._initial, shown, _failing=failing)

    def describe_state(self) -> dict[str, Any]:
        """Return the fields of the cluster model that a report shows."""
        ids, links = self.ids, self._messages.items()
        sent = [(ids[a], ids[b], freeze_value(x, cls)) for (a, b, cls), each in links for x in each]
        return {
            "nodes": Map({ids[n]: copy_graph(x) for n, x in self.servers.items()}),
            "sent": Set(sent),
            "outputs": Set(self.outputs),
        }

    def _describe_step(self, n: int, given: Any) -> tuple[str, dict[str, Any]]:
        """Return the action of the cluster model, and its arguments."""
        node: dict[str, Any] = {"node": self.ids[n]}
        if type(given) is Receive:
            message = freeze_value(given.message, type(given.message))
            return "receive", node | {"sender": self.ids[given.sender], "message": message}
        if type(given) is TimerExpired:
            return "timeout", node | {"timer": given.timer}
        if type(given) is Boot:
            return given.value, node
        return "request", node | {"request": given}


def _detach(message: Any) -> Any:
    """Return a value that later changes of this one do not affect."""
    try:
        hash(message)
    except TypeError:
        return copy_graph(message)
    return message
