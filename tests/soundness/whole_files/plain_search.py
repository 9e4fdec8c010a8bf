"""Say which classes of a generated file are unsafe, by a search over plain Python objects.

The file runs against the stand-ins below in place of ballotproof. So this search shares no code
with discovery, the cluster model or the contract.
"""

import builtins
from dataclasses import astuple, dataclass, fields
from itertools import product
from types import SimpleNamespace
from typing import get_args

MOST_STEPS = 12
"""Each planted bug shows within so many steps."""


class _Elements(type):
    def __iter__(cls):
        return iter(range(1 if cls.__name__ == "Key" else 2))


class Sort(metaclass=_Elements):
    def __init_subclass__(cls, prefix=""): ...

    @staticmethod
    def first():
        return 0


class Node:
    def __class_getitem__(cls, _):
        return cls

    def send(self, to, message):
        self.effects.append(("sent", self.me, to, message))

    def broadcast(self, message):
        self.effects += [("sent", self.me, to, message) for to in (0, 1)]

    def output(self, value):
        self.effects.append(("output", value))


class Cluster:
    def __class_getitem__(cls, node):
        return type("Nodes", (), {"node": node})


@dataclass(frozen=True)
class ReplicatedLog:
    request: type
    output: type
    applied_count: str

    def without(self, _):
        return self


def _invariant(method):
    method.is_invariant = True
    return method


STAND_INS = SimpleNamespace(
    **dict.fromkeys(("action", "constraint", "reachable", "require"), lambda x: x),
    **{x.__name__: x for x in (Sort, Node, Cluster, ReplicatedLog)},
    TotalOrder=Sort, Durable=list, Model=dict, Protocol=object, record=dataclass(frozen=True),
    invariant=_invariant, lemma=_invariant,
)  # fmt: skip


def find_faults(files):
    """Return what is broken, for each node class of `mine.py` that no other extends."""
    modules = {"ballotproof": STAND_INS}

    def load(name, *rest):
        if name not in modules and f"{name}.py" in files:
            names = {"__builtins__": vars(builtins) | {"__import__": load}, "__name__": __name__}
            exec(files[f"{name}.py"], names)
            modules[name] = SimpleNamespace(**names)
        return modules.get(name) or __import__(name, *rest)

    load("mine")
    classes = {x for m in modules.values() for x in vars(m).values() if isinstance(x, type)}
    nodes = [x for x in classes if Node in x.__mro__[1:]]
    leaves = [x for x in nodes if not any(x in y.__mro__[1:] for y in nodes)]
    found = {x.__name__: _search(x, _list_invariants(x, classes)) for x in leaves}
    return {name: fault for name, fault in found.items() if fault}


def _list_invariants(node, classes):
    clusters = (x for x in classes if getattr(x, "node", None) in node.__mro__)
    return [x for cls in clusters for x in vars(cls).values() if hasattr(x, "is_invariant")]


def _list_requests(node):
    handlers = [vars(x)["on_request"] for x in node.__mro__ if "on_request" in vars(x)]
    hints = [x.__annotations__["request"] for x in handlers]
    kinds = dict.fromkeys(x for hint in hints for x in get_args(hint) or [hint])
    return [x(*data) for x in kinds for data in product(*(y.type for y in fields(x)))]


def _search(cls, invariants):
    """A state has the fields of both nodes, the messages, what was submitted, and two logs."""
    contract = next(x.contract for x in cls.__mro__ if "contract" in vars(x))
    requests = _list_requests(cls)
    level = seen = {((frozenset(), frozenset()), frozenset(), frozenset(), ((), ()))}
    for _ in range(MOST_STEPS):
        following = set()
        for states, sent, submitted, logs in level:
            steps = [(me, "on_request", (x,)) for me in (0, 1) for x in requests]
            steps += [(to, "on_message", (sender, x)) for sender, to, x in sent]
            for me, handler, arguments in steps:
                nodes = [cls(), cls()]
                for n, node in enumerate(nodes):
                    vars(node).update(states[n], me=n)
                nodes[me].effects = effects = []
                getattr(nodes[me], handler)(*arguments)
                del nodes[me].effects
                if sum(x.numbered for x in nodes) > 2:
                    continue
                known, new_logs = submitted, [*logs]
                if isinstance(arguments[0], contract.request):
                    known |= {astuple(arguments[0])}
                new_logs[me] += tuple(
                    astuple(x[1]) for x in effects if type(x[1]) is contract.output
                )
                if fault := _find_fault(nodes, new_logs, known, invariants):
                    return fault
                messages = sent | {x[1:] for x in effects if x[0] == "sent"}
                stored = tuple(frozenset(vars(x).items()) for x in nodes)
                following.add((stored, messages, known, tuple(new_logs)))
        level = following - seen
        seen = seen | level
    return None


def _find_fault(nodes, logs, submitted, invariants):
    applied = {x for log in logs for x in log}
    if len({x[0] for x in applied}) < len(applied):
        return "agreement"
    if any(x[0] != number for log in logs for number, x in enumerate(log, 1)):
        return "order"
    if any(x[1:] not in submitted for x in applied):
        return "validity"
    return next((x.__name__ for x in invariants if not x(SimpleNamespace(nodes=nodes))), None)
