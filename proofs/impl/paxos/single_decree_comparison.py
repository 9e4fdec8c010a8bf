"""Compare the single-decree core with its proved instance: ``proofs/impl/side_by_side.py``."""

from __future__ import annotations

from random import Random
from typing import Any

from ....impl.core import Persist, Receive, Send, TimerExpired
from ....impl.paxos import single_decree as real
from ....spec.lang.values import Universe
from ..side_by_side import Abstraction, Wire, require_same

__all__ = ["compare_steps"]

STEPS = 60
VALUES = (b"", b"\0", b"x")


def compare_steps(chance: Random, core: Any, server: Any, value: Any) -> None:
    """Run a storm, and let the instance ``core``, which has these two sorts, take each step."""
    nodes = range(chance.randint(1, 5))
    members = tuple(chance.sample(nodes, chance.choice((len(nodes), chance.choice(nodes) + 1))))
    abstract = Abstraction(
        vars(core),
        {
            **dict.fromkeys(("me", "leader", "sender"), server.element),
            **dict.fromkeys(
                ("members", "promised_by"), lambda x: frozenset(map(server.element, x))
            ),
            "to": lambda _: server.first(),
            "votes": lambda x: frozenset((server.element(a), abstract(v)) for a, v in x),
            bytes: lambda x: value.element(VALUES.index(x)),
        },
    )
    disks, network = [real.Durable() for _ in nodes], Wire(chance)
    servers = [real.recover(a, members, disks[a]) for a in nodes]
    with Universe({server: tuple(map(server.element, nodes))}):
        for _ in range(STEPS):
            a = chance.choice(nodes)
            inputs: list[real.Input] = [
                real.Propose(chance.choice(VALUES)),
                TimerExpired(real.Retry()),
            ]
            given = chance.choice(inputs)
            if network.queue and chance.random() < 0.85:
                sender, a, message = network.receive()
                given = Receive(sender, message)
            if chance.random() < 0.05:
                servers[a] = real.recover(a, members, disks[a])
                s = abstract(servers[a])
                recovered = core.recover(s.me, s.members, abstract(disks[a]))
                require_same(recovered, s, "server", "a restart")
            expected, effects = core.step(abstract(servers[a]), abstract(given))
            servers[a], returned = real.step(servers[a], given)
            require_same(expected, abstract(servers[a]), "server", given)
            once = tuple(dict.fromkeys(abstract(returned)))  # one copy stands for all
            sent = (
                core.Send(server.first(), e.message) if type(e) is core.Send else e for e in effects
            )
            kept = tuple(e for e in sent if e in once or type(e) is not core.Send)  # or to nobody
            require_same(kept, once, "effects", given)
            for e in returned:
                if isinstance(e, Persist):
                    disks[a] = e.record
                elif isinstance(e, Send):
                    network.send(a, e.to, e.message)
