"""A library written with asyncio, checked by replaying a node's inputs on a new loop."""

import asyncio
from functools import partial
from types import SimpleNamespace
from typing import Any

from ballotproof import Cluster, Model, Node, Sort, Violated, constraint, invariant


class Id(Sort, prefix="s"): ...


class Library:
    def __init__(self, ask: Any, won: Any) -> None:
        self.term, self.ask, self.won = 0, ask, won

    async def campaign(self) -> None:
        self.term += 1
        await self.ask(self.term)  # of three servers, one further vote suffices
        self.won(self.term)  # the bug: the term may have changed meanwhile

    def grants(self, term: int) -> bool:
        is_new, self.term = term > self.term, max(term, self.term)
        return is_new


class Loop(asyncio.BaseEventLoop):
    """An event loop without sockets, whose clock is ``now_s``."""

    now_s = 0.0
    _selector = SimpleNamespace(select=lambda timeout: [])

    def _process_events(self, events: Any) -> None: ...

    def time(self) -> float:
        return self.now_s

    def run_until_idle(self) -> None:
        self.call_soon(lambda: None)  # the first iteration also finds the timers that are due
        while self._ready:  # type: ignore[attr-defined]
            self.stop()
            self.run_forever()


class Peer(Node[Id, tuple[str, int], int]):
    inputs: tuple[tuple[Id, str, int], ...] = ()

    def on_request(self, request: bool) -> None:
        self.replay_with((self.me, "campaign", 0))

    def on_message(self, sender: Id, message: tuple[str, int]) -> None:
        if sender != self.me and (sender, *message) not in self.inputs:
            self.replay_with((sender, *message))

    def replay_with(self, latest: tuple[Id, str, int]) -> None:
        self.inputs += (latest,)
        loop, tasks = Loop(), []
        votes: dict[int, Any] = {}
        effects: list[Any] = []

        def ask(term: int) -> Any:
            effects.append(partial(self.broadcast, ("ask", term)))
            return votes.setdefault(term, loop.create_future())

        library = Library(ask, lambda term: effects.append(partial(self.output, term)))
        for sender, kind, term in self.inputs:
            effects.clear()  # those of earlier inputs have happened
            if kind == "campaign":
                tasks.append(loop.create_task(library.campaign()))
            elif kind == "ask" and library.grants(term):
                effects.append(partial(self.send, sender, ("vote", term)))
            elif kind == "vote" and term in votes:
                votes.pop(term).set_result(None)
            loop.run_until_idle()
        for effect in effects:
            effect()
        ended = [task for task in tasks if not task.cancel()]
        loop.run_until_idle()
        loop.close()
        for task in ended:
            task.result()  # raises the exception that has ended the task, if any


class Peers(Cluster[Peer]):
    restart = None  # type: ignore[assignment]

    @constraint
    def few_inputs(self) -> bool:
        return all(len(self.nodes[n].inputs) <= 3 for n in Id)

    @invariant
    def one_leader_per_term(self) -> bool:
        return all(a == b for a, t in self.outputs for b, u in self.outputs if t == u)


MODELS = [
    Model(name="three", protocol=Peers, sizes={Id: 3}, expect=Violated("one_leader_per_term"))
]
